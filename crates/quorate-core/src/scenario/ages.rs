//! How old things are when the clock starts: machines that are bought together, or those of a
//! cluster that has long been running.

use super::{ProcessSpec, RestartRule, Scenario};
use crate::automaton::Distribution;

/// How old things are at the beginning.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ages {
    /// All begin a life.
    New,
    /// Each is somewhere in its life, as it is found after a long time.
    Mixed,
}

impl Ages {
    /// The ages of things that do not say their own: what `all` says, and without that mixed
    /// where lives are constant. Else equal machines would fail at one instant, for ever. What is
    /// not `renewed` by chance has no equilibrium: a mission begins with its start.
    pub fn of(life: &Distribution, renewed: bool, all: Option<Ages>) -> Ages {
        match all {
            _ if !renewed => Ages::New,
            None if life.constant().is_some() => Ages::Mixed,
            _ => all.unwrap_or(Ages::New),
        }
    }
}

impl Scenario {
    /// Settles the ages of everything that does not say its own. How old a process gets that is
    /// restarted by plan is a matter of the calendar, which begins with the clock.
    pub(super) fn settle_ages(&mut self) {
        let all = self.ages;
        let processes: Vec<Ages> = (self.processes.iter().zip(self.renewed_by_plan()))
            .map(|(process, by_plan)| {
                let renewed = !by_plan && self.starts_again(process);
                Ages::of(&process.failure, renewed, all)
            })
            .collect();
        for (process, ages) in self.processes.iter_mut().zip(processes) {
            process.ages.get_or_insert(ages);
        }
        for node in &mut self.nodes {
            let ages = Ages::of(&node.failure, !node.repair.is_never(), all);
            node.ages.get_or_insert(ages);
        }
        for component in &mut self.components {
            let ages = Ages::of(&component.failure, !component.repair.is_never(), all);
            component.ages.get_or_insert(ages);
        }
        for one in &mut self.dependencies {
            let ages = Ages::of(&one.failure, !one.repair.is_never(), all);
            one.ages.get_or_insert(ages);
        }
    }

    /// What fails by the calendar, at constant intervals from a random age on. No chance is left
    /// that could be made likely.
    pub fn fails_by_calendar(&self) -> impl Iterator<Item = &str> {
        let is = |life: &Distribution, ages: Option<Ages>| {
            ages == Some(Ages::Mixed) && life.constant().is_some()
        };
        let nodes = self.nodes.iter().filter(move |n| is(&n.failure, n.ages));
        let components = self
            .components
            .iter()
            .filter(move |c| is(&c.failure, c.ages));
        let processes = self
            .processes
            .iter()
            .filter(move |p| is(&p.failure, p.ages));
        let dependencies = (self.dependencies.iter()).filter(move |d| is(&d.failure, d.ages));
        (nodes.map(|node| node.name.as_str()))
            .chain(dependencies.map(|dependency| dependency.name.as_str()))
            .chain(components.map(|component| component.name.as_str()))
            .chain(processes.map(|process| process.name.as_str()))
    }

    /// Does anything start a process again that has crashed: its rule, people, or the boot of
    /// a node that was repaired?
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
