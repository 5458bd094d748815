//! Warnings about gray failures to which a design's reaction is not modelled.

use super::{Direction, Disk, Effect, GrayFault, Peer, ProcessFault};
use crate::automaton::gray::{Path, Quality};
use crate::data::parameters::GrayKind;
use crate::diagnostic::{Diagnostic, message};
use crate::grouping::push_new;
use crate::scenario::{ProtocolSpec, Scenario};

/// A smaller share of late requests is not worth a warning.
const NOTABLE_SHARE: f64 = 0.001;

impl Effect {
    /// What a system's model needs a rule for. The other faults are cuts, hangs and crashes, which
    /// every model knows.
    pub fn kind(&self) -> Option<GrayKind> {
        match self {
            Effect::Cut(Direction::Outgoing | Direction::Incoming) => Some(GrayKind::OneWay),
            Effect::Degrade { .. } => Some(GrayKind::Loss),
            Effect::Disk(Disk::Slow { .. }) => Some(GrayKind::SlowDisk),
            Effect::Disk(Disk::Stalled) => Some(GrayKind::StalledDisk),
            Effect::Disk(Disk::Full) => Some(GrayKind::FullDisk),
            Effect::Process {
                fault: ProcessFault::Refuses,
                ..
            } => Some(GrayKind::Refusal),
            Effect::Process {
                fault: ProcessFault::ExpiredCertificate | ProcessFault::BadConfiguration,
                ..
            } => Some(GrayKind::Malfunction),
            _ => None,
        }
    }
}

impl Scenario {
    /// Whether a system or an expression may depend on the disk of a node.
    #[doc(hidden)]
    pub fn uses_disk(&self, node: usize) -> bool {
        let mut systems = self
            .protocols
            .iter()
            .filter(|spec| spec.nodes.contains(&node));
        self.gray.reads_disks
            || systems.any(|spec| spec.parameters.basis().is_none_or(|basis| !basis.diskless))
    }
}

fn concerns(fault: &GrayFault, spec: &ProtocolSpec) -> bool {
    match fault.effect.process() {
        Some(process) => spec.parameters.iter().any(|(path, _)| {
            let text = spec.parameters.text_if_any(path).unwrap_or_default();
            let mut words = text.split(|c: char| !c.is_alphanumeric() && !"_-".contains(c));
            match fault.effect.kind() {
                // An expression such as a health check sees the malfunction by itself.
                Some(GrayKind::Malfunction) => text == process,
                _ => words.any(|word| word == process),
            }
        }),
        // A system also talks to nodes that are not its members.
        None if fault.effect.is_of_network() => fault.peer != Peer::Clients,
        None => fault.nodes.iter().any(|node| spec.nodes.contains(node)),
    }
}

/// The systems that a fault concerns and that have no rule for it.
pub fn unmodelled<'s>(fault: &GrayFault, scenario: &'s Scenario) -> Vec<&'s str> {
    let Some(kind) = fault.effect.kind() else {
        return Vec::new();
    };
    let has_rule = |spec: &ProtocolSpec| {
        spec.parameters
            .basis()
            .is_some_and(|basis| basis.gray.contains(&kind))
    };
    let concerned = scenario
        .protocols
        .iter()
        .filter(|spec| concerns(fault, spec));
    let lacking = concerned.filter(|spec| !has_rule(spec));
    lacking.map(|spec| spec.name.as_str()).collect()
}

/// What the model does in place of a missing rule.
#[doc(hidden)]
pub fn substitute(kind: GrayKind) -> Diagnostic {
    message(match kind {
        GrayKind::OneWay => "gray-instead-one-way",
        GrayKind::Loss => "gray-instead-loss",
        GrayKind::SlowDisk => "gray-instead-slow-disk",
        GrayKind::StalledDisk => "gray-instead-stalled-disk",
        GrayKind::FullDisk => "gray-instead-full-disk",
        GrayKind::Refusal => "gray-instead-refusal",
        GrayKind::Malfunction => "gray-instead-malfunction",
    })
}

/// Each system that lacks a rule for some of these faults, and what the model does instead.
pub fn substitutes<'s>(
    faults: &[&GrayFault],
    scenario: &'s Scenario,
) -> Vec<(&'s str, Vec<Diagnostic>)> {
    let of_system = |spec: &'s ProtocolSpec| {
        let lacks = |fault: &&&GrayFault| unmodelled(fault, scenario).contains(&&*spec.name);
        let kinds = faults
            .iter()
            .filter(lacks)
            .filter_map(|fault| fault.effect.kind());
        let kinds = std::collections::BTreeSet::from_iter(kinds);
        (!kinds.is_empty()).then(|| {
            (
                &*spec.name,
                Vec::from_iter(kinds.into_iter().map(substitute)),
            )
        })
    };
    scenario.protocols.iter().filter_map(of_system).collect()
}

/// One warning for each system that lacks a rule for some of these faults.
pub(crate) fn of_systems(faults: &[&GrayFault], scenario: &Scenario) -> Vec<Diagnostic> {
    let warnings = substitutes(faults, scenario)
        .into_iter()
        .map(|(system, instead)| {
            Diagnostic::warning("gray-reaction-not-modelled")
                .value("system", system)
                .value("faults", instead)
        });
    warnings.collect()
}

/// All warnings about faults that the user has written.
pub fn all(faults: &[&GrayFault], scenario: &Scenario) -> Vec<Diagnostic> {
    let mut warnings = of_systems(faults, scenario);
    for warning in faults
        .iter()
        .filter_map(|fault| of_clients(fault, scenario))
    {
        push_new(&mut warnings, warning);
    }
    warnings
}

/// Harm to clients that does not show as downtime.
fn of_clients(fault: &GrayFault, scenario: &Scenario) -> Option<Diagnostic> {
    match &fault.effect {
        Effect::Disk(_) if !fault.nodes.iter().any(|node| scenario.uses_disk(*node)) => {
            Some(Diagnostic::warning("gray-disk-unread"))
        }
        &Effect::Disk(Disk::Slow { latency_s }) => {
            (latency_s <= scenario.gray.client_timeout.seconds()).then(|| {
                Diagnostic::warning("gray-slow-writes")
                    .value("latency", latency_s)
                    .value("rate", 1.0 / latency_s)
            })
        }
        Effect::Process {
            process,
            fault: ProcessFault::Refuses,
            ..
        } if !scenario.gray.reads_refusals && !scenario.has_paths() => {
            Some(Diagnostic::warning("gray-refusal-unread").value("process", process))
        }
        &Effect::Degrade {
            loss: 0.0, delay_s, ..
        } => (delay_s < scenario.gray.client_timeout.seconds())
            .then(|| Diagnostic::warning("gray-slow-path").value("delay", delay_s)),
        &Effect::Degrade {
            direction,
            loss,
            delay_s,
        } if !matches!(fault.peer, Peer::Node(_)) => {
            let unless = |spared| {
                if direction == spared {
                    Quality::default()
                } else {
                    Quality { loss, delay_s }
                }
            };
            let path = Path {
                forward: unless(Direction::Outgoing),
                back: unless(Direction::Incoming),
            };
            let timeout = scenario.gray.client_timeout;
            let late = 1.0 - path.connects_within(timeout.seconds());
            (late >= NOTABLE_SHARE && path.is_usable(timeout)).then(|| {
                Diagnostic::warning("gray-late-requests")
                    .value("loss", loss)
                    .value("share", late)
                    .value("timeout", timeout.seconds())
            })
        }
        _ => None,
    }
}
