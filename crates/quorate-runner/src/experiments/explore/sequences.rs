//! Counterexamples: turns fault sequences into lines of text and into fault scripts that can be replayed.
//!
//! A *cut sequence* stops a service. It has *stages* of simultaneous faults, and between them the cluster becomes
//! *quiescent*: its software finishes reacting.

use super::losses::worst_of;
use super::outcome::CutSequence;
use quorate_core::automaton::{Nanos, Timer};
use quorate_core::scenario::Scenario;
use quorate_engine::engine::explore::cuts::{Cuts, Sequence, Stage};
use quorate_engine::engine::explore::survive::{LossOrder, Outcomes};
use quorate_model::model::Model;
use quorate_model::model::measure::Condition;
use std::fmt::Write;

/// A script waits this multiple of the longest observed time to a quiescent state.
const SLACK: f64 = 1.25;
/// Seconds that a script waits in addition.
const SLACK_S: f64 = 60.0;

/// Simultaneous faults, and the time that the cluster then needs to become quiescent.
#[derive(Clone, Debug)]
pub struct FaultStep {
    description: String,
    /// The fields of one `[[fault]]` table per fault.
    actions: Vec<String>,
    /// The longest time to a quiescent state.
    after: Nanos,
}

impl FaultStep {
    /// The loss of the nodes `lost`, out of `all`. A loss in sequence takes one such step for each node, so a step
    /// itself is always simultaneous.
    pub fn loss(how: LossOrder, lost: &[&str], all: &[&str], after: Nanos) -> FaultStep {
        let of_nodes = |verb: &str| format!("do = \"{verb}\"\nnodes = [{}]\n", quoted(lost));
        let rest: Vec<&str> = all
            .iter()
            .copied()
            .filter(|node| !lost.contains(node))
            .collect();
        let split = |lost: &[&str], rest: &[&str]| {
            let (lost, rest) = (quoted(lost), quoted(rest));
            format!("do = \"partition\"\ngroups = [[{lost}], [{rest}]]\n")
        };
        // In a partition of a script, this name stands for the users.
        let users = ["clients"];
        let ([singular, plural], action) = match how {
            LossOrder::AtOnce | LossOrder::InSequence => (["fails", "fail"], of_nodes("power_off")),
            LossOrder::Stopped => (["is shut down", "are shut down"], of_nodes("stop")),
            LossOrder::CutOff => (
                ["is isolated", "are isolated"],
                split(lost, &[&rest[..], &users].concat()),
            ),
            LossOrder::WithUsers => (
                [
                    "is isolated with the clients",
                    "are isolated with the clients",
                ],
                split(&[lost, &users].concat(), &rest),
            ),
        };
        FaultStep {
            description: format!(
                "{} {}",
                listed(lost),
                if lost.len() > 1 { plural } else { singular }
            ),
            actions: vec![action],
            after,
        }
    }

    /// The return of lost nodes.
    pub fn back(how: LossOrder, nodes: &[&str], after: Nanos) -> FaultStep {
        let action = match how {
            LossOrder::AtOnce | LossOrder::InSequence | LossOrder::Stopped => {
                format!("do = \"start\"\nnodes = [{}]\n", quoted(nodes))
            }
            LossOrder::CutOff | LossOrder::WithUsers => "do = \"heal\"\n".to_owned(),
        };
        let verb = if nodes.len() > 1 { "are" } else { "is" };
        FaultStep {
            description: format!("{} {verb} back", listed(nodes)),
            actions: vec![action],
            after,
        }
    }

    /// A copy after which the cluster needs this long to become quiescent.
    pub(super) fn lasting(&self, after: Nanos) -> FaultStep {
        FaultStep {
            after,
            ..self.clone()
        }
    }

    /// The kill of a process.
    pub fn kill(process: &str, nodes: &[&str], after: Nanos) -> FaultStep {
        FaultStep {
            description: format!("{process} on {} is killed", listed(nodes)),
            actions: vec![kill(process, nodes)],
            after,
        }
    }
}

fn quoted(names: &[&str]) -> String {
    let names: Vec<String> = names.iter().map(|name| format!("\"{name}\"")).collect();
    names.join(", ")
}

fn kill(process: &str, nodes: &[&str]) -> String {
    let nodes = quoted(nodes);
    format!("do = \"kill\"\nprocess = \"{process}\"\nnodes = [{nodes}]\n")
}

/// `a`, `a and b`, `a, b and c`.
fn listed(names: &[&str]) -> String {
    match names.split_last() {
        Some((last, [])) => (*last).to_owned(),
        Some((last, others)) => format!("{} and {last}", others.join(", ")),
        None => String::new(),
    }
}

/// The outcome for one service.
#[derive(Clone, Copy, Debug)]
pub struct End<'a> {
    /// The service.
    pub service: &'a str,
    /// Its worst condition.
    pub worst: Condition,
    /// The probability of that condition over timer offsets and random outcomes.
    pub probability: f64,
}

impl<'a> End<'a> {
    /// The worst condition of the service at `position`, and its probability.
    pub(super) fn of(outcomes: &Outcomes, position: usize, service: &'a str) -> End<'a> {
        let worst = worst_of(std::iter::once(outcomes), position);
        let matching = outcomes
            .iter()
            .filter(|(seen, _)| seen[position].worst() == worst);
        let probability = matching.map(|(_, probability)| probability).sum();
        End {
            service,
            worst,
            probability,
        }
    }

    /// Whether its condition is worse, or equally bad and more likely.
    pub(super) fn is_worse_than(&self, other: &End<'_>) -> bool {
        (self.worst, self.probability) > (other.worst, other.probability)
    }
}

/// Describes the steps and the outcome, one line each.
pub fn timeline(steps: &[FaultStep], end: End<'_>) -> Vec<String> {
    let mut lines = Vec::new();
    for step in steps {
        lines.push(step.description.clone());
        let line = format!("the cluster settles within {:.1} s", step.after.seconds());
        lines.push(line);
    }
    let (service, word) = (end.service, end.worst.word().replace('_', "-"));
    // The tolerance absorbs the rounding of a sum of probabilities that is really 1.
    lines.push(if end.probability < 1.0 - 1e-9 {
        format!(
            "{service}: {word}, with a probability of {:.3}%",
            100.0 * end.probability
        )
    } else {
        format!("{service}: {word}")
    });
    lines
}

/// A fault script for these steps, in a cluster that first becomes quiescent after `begin`.
pub fn script(
    (title, name): (&str, &str),
    begin: Nanos,
    steps: &[FaultStep],
    timeline: &[String],
) -> String {
    let mut at = pause_s(begin);
    let mut body = String::new();
    for step in steps {
        for action in &step.actions {
            let _ = write!(body, "\n[[fault]]\nat = \"{at}s\"\n{action}");
        }
        at += pause_s(step.after);
    }
    let mut text = format!("# {title}:\n");
    for line in timeline {
        let _ = writeln!(text, "#   {line}");
    }
    let _ = writeln!(text, "schema = 1\nname = \"{name}\"\nuntil = \"{at}s\"");
    text + &body
}

/// A fault, with its names for descriptions and scripts.
struct Fault {
    /// What fails, e.g. `server1` or `mariadb on server1`.
    what: String,
    /// What happens to it.
    verb: &'static str,
    kind: Kind,
}

enum Kind {
    Node(String),
    Process { process: String, node: String },
    Event(String),
}

impl Kind {
    /// The kind of fault, whichever node it hits, so that reports can group the sequences that differ only in their
    /// nodes. The failure of a node has the empty string, which no process or event can be named.
    fn name(&self) -> &str {
        match self {
            Kind::Node(_) => "",
            Kind::Process { process: name, .. } | Kind::Event(name) => name,
        }
    }
}

/// Names for the sequences of one search.
pub struct Naming<'a> {
    faults: Vec<Fault>,
    scenario: &'a Scenario,
    /// The time until the cluster first becomes quiescent.
    begin: Nanos,
}

impl<'a> Naming<'a> {
    /// Names the faults of `cuts`.
    pub fn new<const W: usize>(
        cuts: &Cuts,
        model: &Model<W>,
        scenario: &'a Scenario,
        begin: Nanos,
    ) -> Naming<'a> {
        let faults = cuts.faults.iter();
        Naming {
            faults: faults
                .map(|fault| fault_of(fault.timer, model, scenario))
                .collect(),
            scenario,
            begin,
        }
    }

    /// The fault that takes down a node, if it ever fails.
    pub fn loss_of(&self, name: &str) -> Option<usize> {
        let mut faults = self.faults.iter();
        faults.position(|fault| matches!(&fault.kind, Kind::Node(node) if node == name))
    }

    /// The sequences of one service.
    pub fn all(&self, sequences: &[Sequence], service: &str) -> Vec<CutSequence> {
        let sequences = sequences.iter();
        sequences
            .map(|sequence| self.named(sequence, service, &[]))
            .collect()
    }

    /// One sequence. If it does not start from the initial state, `before` has the steps that lead to its start, such
    /// as the loss of a node and its return. Those are its history and do not count as its faults, and the first of
    /// them gives the script its name.
    pub fn named(&self, sequence: &Sequence, service: &str, before: &[FaultStep]) -> CutSequence {
        let stages = sequence.stages.iter().zip(&sequence.after);
        let stages = stages.map(|(stage, after)| self.step(stage, *after));
        let steps: Vec<FaultStep> = before.iter().cloned().chain(stages).collect();
        let order = sequence.stages.iter().map(Vec::len).sum();
        let timeline = timeline(
            &steps,
            End {
                service,
                worst: sequence.worst,
                probability: sequence.probability,
            },
        );
        let title = format!(
            "A minimal cut sequence of `{service}` in {}",
            self.scenario.name
        );
        let name = match before.first() {
            None if order == 1 => format!("1 fault stops {service}"),
            None => format!("{order} faults stop {service}"),
            Some(first) => format!("{service} stops after {}", first.description),
        };
        CutSequence {
            service: service.to_owned(),
            order,
            stages: self.labels(sequence, |fault| &fault.what),
            kinds: self.labels(sequence, |fault| fault.kind.name()),
            script: script((&title, &name), self.begin, &steps, &timeline),
            timeline,
            ends: sequence.worst,
            probability: sequence.probability,
            // The rule of the software that keeps the service down is found later, by replaying the script.
            reason: None,
        }
    }

    /// One label for each fault of a sequence, stage by stage.
    fn labels(&self, sequence: &Sequence, label: fn(&Fault) -> &str) -> Vec<Vec<String>> {
        let of_fault = |fault: &usize| label(&self.faults[*fault]).to_owned();
        let of_stage = |stage: &Stage| stage.iter().map(of_fault).collect();
        sequence.stages.iter().map(of_stage).collect()
    }

    fn step(&self, stage: &Stage, after: Nanos) -> FaultStep {
        let faults = || stage.iter().map(|fault| &self.faults[*fault]);
        let description = faults().map(|fault| format!("{} {}", fault.what, fault.verb));
        let description: Vec<String> = description.collect();
        let together = if description.len() > 1 {
            ", at once"
        } else {
            ""
        };
        let action = |fault: &Fault| match &fault.kind {
            Kind::Node(node) => format!("do = \"power_off\"\nnodes = [\"{node}\"]\n"),
            Kind::Process { process, node } => kill(process, &[node]),
            Kind::Event(event) => format!("do = \"happen\"\nevent = \"{event}\"\n"),
        };
        FaultStep {
            description: format!("{}{together}", description.join(" and ")),
            actions: faults().map(action).collect(),
            after,
        }
    }
}

/// Derives the fault from the name of its timer, `component.purpose`.
fn fault_of<const W: usize>(timer: Timer, model: &Model<W>, scenario: &Scenario) -> Fault {
    let name = &model.registry().timer_info(timer).name;
    let (component, purpose) = name.split_once('.').unwrap_or((name, ""));
    let is_node = scenario.nodes.iter().any(|node| node.name == component);
    let process = purpose
        .strip_suffix(".crash")
        .filter(|process| scenario.processes.iter().any(|spec| spec.name == *process));
    match process {
        Some(process) if is_node => Fault {
            what: format!("{process} on {component}"),
            verb: "crashes",
            kind: Kind::Process {
                process: process.to_owned(),
                node: component.to_owned(),
            },
        },
        // A node's `fate` timer is the one that makes it fail.
        _ if is_node && purpose == "fate" => Fault {
            what: component.to_owned(),
            verb: "fails",
            kind: Kind::Node(component.to_owned()),
        },
        _ => Fault {
            what: name.clone(),
            verb: "happens",
            kind: Kind::Event(name.clone()),
        },
    }
}

/// The wait in a script after a step. A replay may settle later than any state of the search, so it has slack.
fn pause_s(settling: Nanos) -> f64 {
    (settling.seconds() * SLACK + SLACK_S).ceil()
}
