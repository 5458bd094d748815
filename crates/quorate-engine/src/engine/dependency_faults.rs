//! The faults of a script that begin or end an outage of a dependency.

use crate::automaton::{Command, NodeSet};
use crate::scenario::error::{Origin, Result, ScenarioError};
use crate::scenario::faults::{Action, Verb};
use crate::scenario::nearest::suggestion;
use crate::scenario::{Scenario, dependency};
use crate::world::dependency::{START, STOP};

/// One command for each dependency; none if the action is about anything else. To the design, a
/// crash, a hang and a lost connection of a dependency are the same.
pub(super) fn of_dependencies<const W: usize>(
    action: &Action,
    scenario: &Scenario,
) -> Result<Vec<Command<W>>> {
    let (names, action) = match action {
        Action::Do {
            verb,
            nodes,
            process: None,
        } => match verb {
            Verb::Start | Verb::Thaw => (nodes, START),
            _ => (nodes, STOP),
        },
        Action::CutNodes { nodes, .. } => (nodes, STOP),
        Action::Heal(nodes) => (nodes, START),
        _ => return Ok(Vec::new()),
    };
    let named = names
        .iter()
        .map(|(name, origin)| Some((dependency::of_signal(name)?, origin)));
    let named: Vec<(&str, &Origin)> = named.collect::<Option<_>>().unwrap_or_default();
    let command = |(name, origin): (&str, &Origin)| {
        let all = || scenario.dependencies.iter();
        let spec = all().find(|spec| spec.name == name).ok_or_else(|| {
            let help = suggestion(name, all().map(|spec| &spec.name))
                .unwrap_or_else(|| format!("add [dependency.{name}] to the scenario"));
            let message = format!("there is no dependency `{name}`");
            ScenarioError::at(origin, message, "unknown").help(help)
        })?;
        Ok(Command::Operator {
            protocol: spec.signal(),
            action: action.to_owned(),
            nodes: NodeSet::EMPTY,
        })
    };
    named.into_iter().map(command).collect()
}
