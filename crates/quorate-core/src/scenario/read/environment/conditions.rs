//! The conditions that the environment adds. They are built as trees, because the text of one for a
//! thousand nodes would be too long for the parser.

use super::roles::Usage;
use crate::data::operations;
use crate::scenario::error::{Result, ScenarioError};
use crate::scenario::expression::{
    Comparison, Condition, CountExpression, Name, SetExpression, parse_condition,
};
use crate::scenario::{ProtocolSpec, Scenario};

/// A health check tolerates one missing node in this many. A large fleet is never complete.
const NODES_PER_TOLERATED_LOSS: usize = 32;

fn name(text: &str) -> Name {
    Name {
        text: text.to_owned(),
        span: 0..0,
    }
}

pub(in crate::scenario::read) fn signal(text: &str) -> SetExpression {
    SetExpression::Name(name(text))
}

pub(in crate::scenario::read) fn both(a: SetExpression, b: SetExpression) -> SetExpression {
    SetExpression::Meet(Box::new(a), Box::new(b))
}

pub(super) fn without(a: SetExpression, b: SetExpression) -> SetExpression {
    SetExpression::Without(Box::new(a), Box::new(b))
}

/// The running subset of `nodes`.
pub(super) fn running(scenario: &Scenario, nodes: &[usize]) -> SetExpression {
    let names = nodes.iter().map(|node| name(&scenario.nodes[*node].name));
    both(
        signal("node.running"),
        SetExpression::Literal(names.collect()),
    )
}

/// The running subset of `nodes` that clients can reach.
pub(super) fn reachable(scenario: &Scenario, nodes: &[usize]) -> SetExpression {
    both(running(scenario, nodes), signal("net.clients"))
}

/// A condition of a system's `operations.toml`, for one instance.
pub(super) fn of_instance(text: &str, protocol: &ProtocolSpec, each: &str) -> Result<Condition> {
    let pieces: Vec<String> = text
        .split("NAME")
        .map(|piece| piece.replace("EACH", each))
        .collect();
    parse_condition(&pieces.join(&protocol.name)).map_err(|error| {
        let origin = protocol.parameters.origin();
        let message = format!(
            "[environment] cannot watch this protocol: {}",
            error.message
        );
        ScenarioError::at(origin, message, "this protocol")
    })
}

/// What a team checks before the rolling round `round` takes its next node from `nodes`.
pub(super) fn healthy(
    scenario: &Scenario,
    usage: &Usage,
    nodes: &[usize],
    round: &str,
) -> Result<Condition> {
    let nearly_all = |set, size: usize| {
        let needed = CountExpression::Number((size - size / NODES_PER_TOLERATED_LOSS) as u64, 0..0);
        Condition::Compare(CountExpression::Count(set), Comparison::AtLeast, needed)
    };
    // Many VMs must not make up for a missing host.
    let (machines, vms) = nodes.split_at(nodes.partition_point(|node| *node < scenario.machines()));
    let kinds = [machines, vms].into_iter().filter(|kind| !kind.is_empty());
    let mut parts =
        Vec::from_iter(kinds.map(|kind| nearly_all(reachable(scenario, kind), kind.len())));
    if nodes.len() >= NODES_PER_TOLERATED_LOSS {
        let away = Condition::Any(signal(&format!("maintenance.{round}")));
        parts.push(Condition::Not(Box::new(away)));
    }
    let is_touched =
        |members: &[usize]| members.iter().any(|node| nodes.binary_search(node).is_ok());
    for process in &scenario.processes {
        let is_used = usage.software.contains_key(&process.name);
        if process.enabled && is_used && is_touched(&process.nodes) {
            let works = format!("proc.{}", process.name);
            let set = both(signal(&works), signal(&format!("{works}.active")));
            parts.push(nearly_all(set, process.nodes.len()));
        }
    }
    let used = scenario
        .protocols
        .iter()
        .filter(|spec| usage.protocols.contains(&spec.name));
    for protocol in used.filter(|spec| is_touched(&spec.nodes)) {
        if let Some(text) = &operations::of(&protocol.kind).healthy {
            parts.push(of_instance(text, protocol, "")?);
        }
    }
    Ok(Condition::And(parts))
}
