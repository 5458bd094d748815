//! Latency percentiles and objectives as text.

use super::narrow;
use crate::analysis::load::CapacityAnalysis;
use crate::diagnostic::{Diagnostic, message};
use crate::engine::load::latency::Percentiles;
use crate::estimate::Estimate;
use crate::experiment::load::ServiceRow;
use crate::report::text::digits;
use crate::report::text::layout::{folded, plain_table};
use crate::runner::RunOutcome;
use crate::runner::latency::LatencyObjectiveOutcome;
use crate::runner::target::TargetStatus;
use std::fmt::Write;

/// A queueing model is never more accurate than this share.
const MODEL_ERROR: f64 = 0.02;

/// A latency with the digits that its interval supports. One without a bound is no number.
pub(crate) fn time(seconds: f64, [low, high]: [f64; 2]) -> Diagnostic {
    if seconds.is_infinite() {
        return message("latency-unbounded");
    }
    let (code, high) = match high.is_finite() {
        true => ("latency-time", high),
        false => ("latency-time-or-more", seconds),
    };
    let known = Estimate {
        low: low.max(0.8 * seconds).min(seconds * (1.0 - MODEL_ERROR)),
        high: high.min(1.2 * seconds).max(seconds * (1.0 + MODEL_ERROR)),
        ..digits::exact(seconds)
    };
    message(code).value("time", digits::duration(&known))
}

/// A latency without sampling error.
pub(crate) fn computed(seconds: f64) -> Diagnostic {
    time(seconds, [seconds; 2])
}

/// `99% under 300 ms`.
pub(crate) fn objective(share: f64, under_s: f64) -> Diagnostic {
    message("latency-stated-objective")
        .value("share", format!("{}%", (share * 1e10).round() / 1e8))
        .value("time", digits::duration(&digits::exact(under_s)))
}

/// Whether an objective is met; `None` if the interval leaves it open.
pub(crate) fn is_met(found: &LatencyObjectiveOutcome) -> Option<bool> {
    let status = TargetStatus::of(&found.judged_share(), found.share);
    (status != TargetStatus::Undecided).then_some(status == TargetStatus::Met)
}

/// Whether a service meets its objective, in a sentence.
pub(crate) fn verdict(service: &str, found: &LatencyObjectiveOutcome) -> Diagnostic {
    let sentence = match is_met(found) {
        Some(true) => message("latency-run-meets"),
        Some(false) => message("latency-run-misses"),
        None => message("latency-run-undecided"),
    };
    (sentence.value("service", service))
        .value("objective", objective(found.share, found.under_s))
        .value("missed", digits::percent(&found.judged_share()))
}

fn cautions(all: impl Iterator<Item = Diagnostic>) -> String {
    folded(&String::from_iter(all.map(|one| format!("Note: {one}.\n"))))
}

/// The latency of each service of a run, its objective, and the cautions.
pub(super) fn of_run(outcome: &RunOutcome) -> String {
    let demands = || {
        let services = outcome.services.iter();
        services.filter_map(|(name, service)| Some((name, service.load.as_ref()?)))
    };
    let mut table = plain_table();
    table.set_header(["latency", "p50", "p95", "p99"]);
    let mut verdicts = String::new();
    for (name, load) in demands() {
        if let Some(found) = load.latency_s() {
            let cells = found.with_intervals().map(|(seconds, ends)| {
                let [value, low, high] = [seconds, ends[0], ends[1]].map(computed);
                match low == high {
                    true => value.to_string(),
                    false => format!("{value} ({low} to {high})"),
                }
            });
            table.add_row(std::iter::once(name.clone()).chain(cells));
        }
        if let Some(found) = &load.latency_objective {
            let _ = writeln!(verdicts, "{}.", verdict(name, found));
        }
    }
    let table = match table.is_empty() {
        true => String::new(),
        false => format!("{}\n", narrow(table)),
    };
    let mut notes: Vec<(&Diagnostic, Vec<&String>)> = Vec::new();
    for (name, load) in demands() {
        for caution in &load.latency_cautions {
            match notes.iter_mut().find(|(known, _)| *known == caution) {
                Some((_, names)) => names.push(name),
                None => notes.push((caution, vec![name])),
            }
        }
    }
    let notes = (notes.into_iter()).map(|(caution, names)| caution.clone().services(names));
    table + &folded(&verdicts) + &cautions(notes)
}

/// The latency of each service after each loss, and the cautions.
pub(super) fn of_losses(survey: &CapacityAnalysis) -> String {
    let mut table = plain_table();
    let has_peak = survey.peak_factor > 1.0;
    let has_objective = (survey.rows.iter().flat_map(|row| &row.services))
        .any(|service| service.latency_objective.is_some());
    let header = ["latency,\nworst case", "lost", "p50", "p95", "p99"].into_iter();
    table.set_header(header.chain(has_objective.then_some("miss the objective")));
    let both = |mean: String, peak: String| match has_peak {
        true => format!("{mean}\npeak {peak}"),
        false => mean,
    };
    let times = |found: Option<Percentiles>| match found {
        Some(found) => [found.p50, found.p95, found.p99].map(|one| computed(one).to_string()),
        None => ["none served"; 3].map(str::to_owned),
    };
    for index in 0..survey.rows.first().map_or(0, |row| row.services.len()) {
        for row in &survey.rows {
            let service = &row.services[index];
            if service.latency_s.is_none() && service.latency_objective.is_none() {
                continue;
            }
            let pairs = times(service.latency_s)
                .into_iter()
                .zip(times(service.peak_latency_s));
            let missed = service.latency_objective.map(|found| {
                let share = |share| super::share(&digits::exact(f64::max(share, 1e-12)));
                let verdict = if found.holds { "met" } else { "not met" };
                let shares = both(share(found.missed_share), share(found.peak_missed_share));
                format!("{shares} ({verdict})")
            });
            let cells = [service.service.clone(), row.lost.to_string()].into_iter();
            table.add_row(
                cells
                    .chain(pairs.map(|(mean, peak)| both(mean, peak)))
                    .chain(missed),
            );
        }
    }
    match table.is_empty() {
        true => String::new(),
        false => {
            format!("{}\n", narrow(table)) + &cautions(survey.latency_cautions.iter().cloned())
        }
    }
}

/// The cells of the CSV columns from `latency_p50_s` on; empty where a value is unbounded.
pub(super) fn cells(service: &ServiceRow) -> impl Iterator<Item = String> {
    let times = [service.latency_s, service.peak_latency_s].into_iter();
    let times = times.flat_map(|one| one.map_or([f64::NAN; 3], |one| [one.p50, one.p95, one.p99]));
    let missed = (service.latency_objective).map_or([f64::NAN; 2], |one| {
        [one.missed_share, one.peak_missed_share]
    });
    times.chain(missed).map(|value| match value.is_finite() {
        true => value.to_string(),
        false => String::new(),
    })
}
