//! A scripted gray failure in words.

use super::script::{Change, Injection};
use super::{Direction, Disk, Effect, ProcessFault};
use crate::diagnostic::numbers::{percent, unit_for};

/// A duration without trailing zeros, as a script would give it.
pub(crate) fn time(seconds: f64) -> String {
    let (size, unit) = unit_for(seconds);
    format!("{} {unit}", (seconds / size * 100.0).round() / 100.0)
}

/// The key in `[faults]` of `models/common/words.toml`, and its values, the place first.
pub(crate) fn describe(injection: &Injection) -> (&'static str, Vec<String>) {
    let process = injection.change.process().map(str::to_owned);
    let (key, values) = match &injection.change {
        Change::Begin { effect, .. } => of_effect(effect),
        Change::DiskOk => ("disk_ok", vec![]),
        Change::Fix(None) => ("fix", vec![]),
        Change::Fix(Some(_)) => ("fix_process", vec![]),
    };
    let values = [place(injection)].into_iter().chain(process).chain(values);
    (key, values.collect())
}

/// Nodes, or paths such as `a -> b`; empty for all nodes.
fn place(injection: &Injection) -> String {
    let names = Vec::from_iter(injection.place.names.iter().map(|(name, _)| name.as_str()));
    let direction = match &injection.change {
        Change::Begin { effect, .. } => effect.direction(),
        _ => None,
    };
    match (injection.place.is_link, direction) {
        (true, Some(Direction::Both)) => names.join(" <-> "),
        (true, _) => names.join(" -> "),
        (_, Some(Direction::Outgoing)) => format!("{} -> *", names.join(", ")),
        (_, Some(Direction::Incoming)) => format!("* -> {}", names.join(", ")),
        _ => names.join(", "),
    }
}

fn of_effect(effect: &Effect) -> (&'static str, Vec<String>) {
    match *effect {
        Effect::Cut(Direction::Both) => ("cut_both_ways", vec![]),
        Effect::Cut(_) => ("cut_one_way", vec![]),
        Effect::Degrade {
            loss, delay_s: 0.0, ..
        } => ("loss", vec![percent(loss)]),
        Effect::Degrade {
            loss: 0.0, delay_s, ..
        } => ("delay", vec![time(delay_s)]),
        Effect::Degrade { loss, delay_s, .. } => {
            ("loss_and_delay", vec![percent(loss), time(delay_s)])
        }
        Effect::Flap { cycle, .. } => ("flap", vec![time(cycle.on_s), time(cycle.off_s)]),
        Effect::Disk(Disk::Slow { latency_s }) => ("disk_slow", vec![time(latency_s)]),
        Effect::Disk(Disk::Stalled) => ("disk_stalled", vec![]),
        Effect::Disk(Disk::Full) => ("disk_full", vec![]),
        Effect::Pause { ref process, cycle } => {
            let key = match (process, cycle) {
                (None, None) => "pause",
                (Some(_), None) => "pause_process",
                (None, Some(_)) => "pauses",
                (Some(_), Some(_)) => "pauses_process",
            };
            let times = cycle
                .iter()
                .flat_map(|cycle| [cycle.on_s, cycle.on_s + cycle.off_s]);
            (key, times.map(time).collect())
        }
        Effect::Process {
            fault, stagger_s, ..
        } => {
            let (at_once, staged) = match fault {
                ProcessFault::FailsToStart => ("fail_start", "fail_start_staged"),
                ProcessFault::CrashLoop => ("crash_loop", "crash_loop_staged"),
                ProcessFault::Refuses => ("refuse", "refuse_staged"),
                ProcessFault::ExpiredCertificate => ("expire", "expire_staged"),
                ProcessFault::BadConfiguration => ("misconfigure", "misconfigure_staged"),
            };
            stagger_s.map_or((at_once, vec![]), |gap| (staged, vec![time(gap)]))
        }
    }
}
