//! The initial ages of parts: new machines, or those of a long-running cluster.

use super::{ProcessSpec, RestartRule, Scenario};
use crate::automaton::Distribution;

/// The ages of parts at time zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ages {
    /// All parts are new.
    New,
    /// Each part has a random age, as in steady state.
    Mixed,
}

impl Ages {
    /// The ages of a part that states none: `default`, or else mixed for a constant lifetime,
    /// because equal machines would always fail together. A part that is not `renewed` after random
    /// failures has no steady state and starts new.
    pub fn of(life: &Distribution, renewed: bool, default: Option<Ages>) -> Ages {
        match default {
            _ if !renewed => Ages::New,
            None if life.constant().is_some() => Ages::Mixed,
            _ => default.unwrap_or(Ages::New),
        }
    }
}

impl Scenario {
    /// Fills in the ages of all parts that state none. A process that maintenance restarts is new:
    /// its age follows the maintenance calendar, which starts at time zero.
    pub(super) fn resolve_ages(&mut self) {
        let default = self.ages;
        let processes: Vec<Ages> = self
            .processes
            .iter()
            .zip(self.renewed_by_plan())
            .map(|(process, by_plan)| {
                let renewed = !by_plan && self.starts_again(process);
                Ages::of(&process.failure, renewed, default)
            })
            .collect();
        for (process, ages) in self.processes.iter_mut().zip(processes) {
            process.ages.get_or_insert(ages);
        }
        for node in &mut self.nodes {
            let ages = Ages::of(&node.failure, !node.repair.is_never(), default);
            node.ages.get_or_insert(ages);
        }
        for component in &mut self.components {
            let ages = Ages::of(&component.failure, !component.repair.is_never(), default);
            component.ages.get_or_insert(ages);
        }
        for dependency in &mut self.dependencies {
            let ages = Ages::of(&dependency.failure, !dependency.repair.is_never(), default);
            dependency.ages.get_or_insert(ages);
        }
    }

    /// The parts that fail at constant intervals from a random initial age. Failure biasing has
    /// nothing to act on for them.
    pub fn fails_by_calendar(&self) -> impl Iterator<Item = &str> {
        let nodes = self
            .nodes
            .iter()
            .map(|spec| (&spec.name, &spec.failure, spec.ages));
        nodes
            .chain(
                self.dependencies
                    .iter()
                    .map(|spec| (&spec.name, &spec.failure, spec.ages)),
            )
            .chain(
                self.components
                    .iter()
                    .map(|spec| (&spec.name, &spec.failure, spec.ages)),
            )
            .chain(
                self.processes
                    .iter()
                    .map(|spec| (&spec.name, &spec.failure, spec.ages)),
            )
            .filter(|(_, life, ages)| *ages == Some(Ages::Mixed) && life.constant().is_some())
            .map(|(name, ..)| name.as_str())
    }

    /// Whether a crashed process is restarted by its rule, an operator or a repaired node's boot.
    fn starts_again(&self, process: &ProcessSpec) -> bool {
        let boots = |node: &usize| {
            let node = &self.nodes[*node];
            !node.failure.is_never() && !node.repair.is_never()
        };
        process.restart != RestartRule::No
            || !self.operators.is_empty()
            || process.enabled && process.nodes.iter().any(boots)
    }

    /// The processes that some maintenance stops and starts.
    fn renewed_by_plan(&self) -> Vec<bool> {
        let mut renewed = vec![false; self.processes.len()];
        for maintenance in &self.maintenances {
            for (any, stopped) in renewed.iter_mut().zip(self.stopped_by(maintenance)) {
                *any |= stopped;
            }
        }
        renewed
    }
}
