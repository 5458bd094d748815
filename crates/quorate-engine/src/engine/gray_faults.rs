//! The commands that begin or end the gray failures of a script.

use crate::automaton::{Command, Node, ProcessCommand};
use crate::scenario::Scenario;
use crate::scenario::error::{Result, ScenarioError};
use crate::scenario::gray::script::Injection;
use crate::scenario::gray::{Effect, ProcessFault};
use crate::world::gray::faults::{begin, end};

pub(super) fn commands<const W: usize>(
    injection: &Injection,
    scenario: &Scenario,
) -> Result<Vec<Command<W>>> {
    let faults = &scenario.gray.faults;
    if let Some(fault) = injection.fault(scenario)? {
        let index = faults.iter().position(|other| *other == fault);
        let commands = |index| match fault.effect {
            // A restart cures a refusal without ending its episode, so that has to end first.
            Effect::Process {
                fault: ProcessFault::Refuses,
                ..
            } => {
                let nodes = fault.nodes.iter().map(|node| Node(*node as u16));
                vec![end(index, nodes.collect()), begin(index)]
            }
            _ => vec![begin(index)],
        };
        return index.map(commands).ok_or_else(|| {
            let message = "the model was built without this gray failure";
            ScenarioError::at(&injection.origin, message, "this fault")
                .help("build the model from `Scenario::for_script`")
        });
    }
    let nodes = injection
        .place
        .nodes(injection.change.process(), scenario, &injection.origin)?;
    let nodes = nodes.into_iter().map(|node| Node(node as u16)).collect();
    let ended = (0..faults.len()).filter(|index| injection.change.ends(&faults[*index].effect));
    // No fault has the last index. That command only advances the clock if nothing ends.
    Ok(ended
        .chain([faults.len()])
        .map(|index| end(index, nodes))
        .collect())
}

/// A frozen parent process is modelled as a refusal, so a scripted `thaw` ends refusals.
pub(super) fn ended_by<const W: usize>(
    command: &Command<W>,
    scenario: &Scenario,
) -> Vec<Command<W>> {
    let Command::Process(ProcessCommand::Thaw, name, nodes) = command else {
        return Vec::new();
    };
    let is_refusal = |effect: &Effect| matches!(effect, Effect::Process { process, fault: ProcessFault::Refuses, .. } if process == name);
    scenario
        .gray
        .faults
        .iter()
        .enumerate()
        .filter(|(_, fault)| is_refusal(&fault.effect))
        .map(|(index, _)| end(index, *nodes))
        .collect()
}
