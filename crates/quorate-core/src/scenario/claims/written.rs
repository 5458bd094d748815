//! Serialises fault scripts to TOML, so that a modified script can be run with `replay`.

use crate::automaton::{KillTarget, Nanos};
use crate::scenario::error::Origin;
use crate::scenario::fault_words;
use crate::scenario::faults::{Action, Fault, FaultScript, Names, Verb, When};
use crate::scenario::gray::read::{KINDS, Kind};
use crate::scenario::gray::script::{Change, Injection};
use crate::scenario::gray::{Direction, Disk, Effect};
use std::fmt::Write;

/// The text of a fault script; reading it gives the same script.
pub fn script(script: &FaultScript) -> String {
    let mut text = format!(
        "name = {}\nuntil = \"{}\"\n",
        quoted(&script.name),
        script.until
    );
    for fault in &script.faults {
        let _ = write!(
            text,
            "\n[[fault]]\n{}\n{}\n",
            when(fault),
            action(&fault.action)
        );
    }
    text
}

fn when(fault: &Fault) -> String {
    match &fault.when {
        When::At { low, high } if low == high => format!("at = \"{low}\""),
        When::At { low, high } => format!("at = [\"{low}\", \"{high}\"]"),
        When::After {
            signal, is, plus, ..
        } => format!(
            "after = {{ signal = {}, is = {}, plus = \"{plus}\" }}",
            quoted(signal),
            list(is)
        ),
    }
}

fn action(action: &Action) -> String {
    if let Some(injection) = action.gray() {
        return gray(&injection);
    }
    match action {
        Action::Do {
            verb,
            nodes,
            process,
        } => {
            let word = fault_words::of_nodes(*verb);
            let mut text = format!("do = \"{word}\"\nnodes = {}", list(nodes));
            if let Some((process, _)) = process {
                let _ = write!(text, "\nprocess = {}", quoted(process));
            }
            match verb {
                Verb::Kill(KillTarget::Parent) => text += "\nwhich = \"parent\"",
                Verb::Kill(KillTarget::Child) => text += "\nwhich = \"child\"",
                _ => {}
            }
            text
        }
        Action::CutNodes { nodes, carrier } => {
            format!("do = \"cut\"\nnodes = {}\ncarrier = {carrier}", list(nodes))
        }
        Action::CutLink(a, b) => format!("do = \"cut\"\nlink = {}", link(a, b)),
        Action::HealLink(a, b) => format!("do = \"heal\"\nlink = {}", link(a, b)),
        Action::Heal(nodes) if nodes.is_empty() => "do = \"heal\"".to_owned(),
        Action::Heal(nodes) => format!("do = \"heal\"\nnodes = {}", list(nodes)),
        Action::Partition(groups) => {
            let groups: Vec<String> = groups.iter().map(list).collect();
            format!("do = \"partition\"\ngroups = [{}]", groups.join(", "))
        }
        Action::Happen((event, _)) => format!("do = \"happen\"\nevent = {}", quoted(event)),
        Action::Maintain { name, bad } => {
            format!("do = \"maintain\"\nname = {}\nbad = {bad}", quoted(&name.0))
        }
        Action::Operator {
            protocol,
            action,
            nodes,
        } => {
            let mut text = format!("do = \"operator\"\naction = {}", quoted(&action.0));
            if let Some((protocol, _)) = protocol {
                let _ = write!(text, "\nprotocol = {}", quoted(protocol));
            }
            if !nodes.is_empty() {
                let _ = write!(text, "\nnodes = {}", list(nodes));
            }
            text
        }
    }
}

fn gray(injection: &Injection) -> String {
    let is_link = injection.place.is_link;
    let mut keys = match &injection.change {
        Change::Begin { effect, lasts_s } => effect_keys(effect, *lasts_s, is_link),
        Change::DiskOk => vec![("do", quoted("disk")), ("state", quoted("ok"))],
        Change::Fix(_) => vec![("do", quoted("fix"))],
    };
    if let Some(name) = injection.change.process() {
        keys.push(("process", quoted(name)));
    }
    if !injection.place.names.is_empty() {
        let key = if is_link { "link" } else { "nodes" };
        keys.insert(1, (key, list(&injection.place.names)));
    }
    Vec::from_iter(keys.iter().map(|(key, value)| format!("{key} = {value}"))).join("\n")
}

/// The keys of a gray failure with their values, `do` first.
fn effect_keys(
    effect: &Effect,
    lasts_s: Option<f64>,
    is_link: bool,
) -> Vec<(&'static str, String)> {
    let time = |seconds: f64| quoted(&Nanos::from_seconds(seconds).to_string());
    let state = |word| ("state", quoted(word));
    let (kind, mut keys) = match *effect {
        Effect::Cut(_) => (Kind::Cut, vec![]),
        Effect::Degrade { loss, delay_s, .. } => (
            Kind::Degrade,
            vec![("loss", format!("{loss:?}")), ("delay", time(delay_s))],
        ),
        Effect::Flap { cycle, carrier } => {
            let mut keys = vec![("down", time(cycle.on_s)), ("up", time(cycle.off_s))];
            if !is_link {
                keys.push(("carrier", carrier.to_string()));
            }
            (Kind::Flap, keys)
        }
        Effect::Disk(Disk::Slow { latency_s }) => (
            Kind::Disk,
            vec![state("slow"), ("latency", time(latency_s))],
        ),
        Effect::Disk(Disk::Stalled) => (Kind::Disk, vec![state("stalled")]),
        Effect::Disk(Disk::Full) => (Kind::Disk, vec![state("full")]),
        Effect::Pause { cycle, .. } => {
            let keys = cycle.iter().flat_map(|cycle| {
                [
                    ("length", time(cycle.on_s)),
                    ("every", time(cycle.on_s + cycle.off_s)),
                ]
            });
            (Kind::Pause, keys.collect())
        }
        Effect::Process {
            fault, stagger_s, ..
        } => (
            Kind::Process(fault),
            Vec::from_iter(stagger_s.map(|gap| ("stagger", time(gap)))),
        ),
    };
    keys.extend(match (effect.direction(), is_link) {
        // Without the key it would be read as a plain cut.
        (Some(Direction::Both), _) if kind == Kind::Cut => Some(("one_way", false.to_string())),
        (None | Some(Direction::Both), _) => None,
        (_, true) => Some(("one_way", true.to_string())),
        (Some(Direction::Incoming), _) => Some(("direction", quoted("incoming"))),
        (Some(Direction::Outgoing), _) => Some(("direction", quoted("outgoing"))),
    });
    let is_one_pause = matches!(effect, Effect::Pause { cycle: None, .. });
    let length = if is_one_pause { "length" } else { "lasts" };
    keys.extend(lasts_s.map(|seconds| (length, time(seconds))));
    let word = KINDS.iter().find(|(_, other)| *other == kind);
    word.map(|(word, _)| ("do", quoted(word)))
        .into_iter()
        .chain(keys)
        .collect()
}

fn link(a: &(String, Origin), b: &(String, Origin)) -> String {
    format!("[{}, {}]", quoted(&a.0), quoted(&b.0))
}

fn list(names: &Names) -> String {
    let quoted: Vec<String> = names.iter().map(|(name, _)| quoted(name)).collect();
    format!("[{}]", quoted.join(", "))
}

/// A basic string of TOML.
fn quoted(text: &str) -> String {
    let mut out = String::from("\"");
    for c in text.chars() {
        match c {
            '"' | '\\' => out.extend(['\\', c]),
            c if c.is_control() => {
                let _ = write!(out, "\\u{:04X}", u32::from(c));
            }
            c => out.push(c),
        }
    }
    out.push('"');
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::faults;

    #[test]
    fn scripts_round_trip() {
        let text = r#"
            name = "a \"quoted\" name \\ with\nlines"
            until = "1h"
            [[fault]]
            at = ["60s", "62.5s"]
            do = "kill"
            process = "nginx"
            which = "parent"
            nodes = ["a", "b"]
            [[fault]]
            after = { signal = "vip", is = [], plus = "10ms" }
            do = "partition"
            groups = [["a", "clients"], ["b"]]
            [[fault]]
            at = "10min"
            do = "cut"
            link = ["a", "clients"]
            [[fault]]
            at = "11min"
            do = "heal"
            link = ["a", "clients"]
            [[fault]]
            at = "12min"
            do = "cut"
            nodes = ["a"]
            carrier = true
            [[fault]]
            at = "13min"
            do = "heal"
            [[fault]]
            at = "14min"
            do = "operator"
            protocol = "galera"
            action = "bootstrap"
            [[fault]]
            at = "15min"
            do = "maintain"
            name = "update"
            bad = true
            [[fault]]
            at = "16min"
            do = "happen"
            event = "rack1.failure"
            [[fault]]
            at = "17min"
            do = "restart"
            process = "nginx"
            nodes = ["a"]
        "#;
        let once = script(&faults::script("a.toml", text).expect("valid"));
        let again = script(&faults::script("b.toml", &once).expect("valid"));
        assert_eq!(once, again);
        for word in [
            "\"62.5s\"",
            "which = \"parent\"",
            "plus = \"0.01s\"",
            "carrier = true",
            "bad = true",
            "event = \"rack1.failure\"",
            "[[\"a\", \"clients\"], [\"b\"]]",
        ] {
            assert!(once.contains(word), "{word}: {once}");
        }
    }
}
