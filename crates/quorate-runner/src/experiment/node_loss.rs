//! How many nodes one service may lose. Nothing else fails or is repaired. The losses are power
//! losses, as in `explore`, and the scenario's recovery deadline judges them.

use crate::automaton::{Nanos, Node, NodeSet};
use crate::diagnostic::Diagnostic;
use crate::engine::event_loop::SimulationError;
use crate::engine::loss::Injector;
use crate::experiment::choices::{self, binomial};
use crate::model::{Model, build, with_width};
use crate::runner::RunError;
use crate::runner::failover_time::Crashes;
use crate::scenario::{Files, Scenario};
use std::sync::atomic::AtomicBool;

/// Larger losses are not tried.
const MAX_LOSSES: usize = 400;
/// Nodes of one group that are tried for a late recovery.
const PER_GROUP: usize = 8;

pub struct Tolerance {
    pub at_once: u64,
    pub in_sequence: u64,
    pub may_tolerate_more: bool,
    pub tolerates_only_crashes: bool,
    /// The smallest simultaneous loss that it does not survive, if one was found.
    pub fatal: Vec<usize>,
}

/// `crashes` are those of the service with this index.
pub fn tolerance(
    (scenario, files): (&Scenario, &dyn Files),
    (service, crashes): (usize, &Crashes),
    seed: u64,
    stop: &AtomicBool,
) -> Result<Tolerance, RunError> {
    with_width!(scenario, W => {
        let model: Model<W> = build::model(scenario, files).map_err(RunError::Scenario)?;
        let trials = Trials::new(scenario, Injector::new(&model, seed, stop), service);
        trials.tolerance(crashes).map_err(|error| RunError::of_replication(0, error))
    })
}

/// A warning for each service with a demand that recovers from the loss of a node, but too late.
pub fn late_recoveries(
    (scenario, files): (&Scenario, &dyn Files),
    seed: u64,
    stop: &AtomicBool,
) -> Result<Vec<Diagnostic>, RunError> {
    let nodes = scenario
        .groups
        .iter()
        .flat_map(|group| group.members.iter().take(PER_GROUP));
    let losses = Vec::from_iter(
        nodes
            .filter(|node| scenario.is_server(**node))
            .map(|node| vec![*node]),
    );
    let services =
        (0..scenario.services.len()).filter(|index| scenario.services[*index].demand.is_some());
    with_width!(scenario, W => {
        let model: Model<W> = build::model(scenario, files).map_err(RunError::Scenario)?;
        let mut injector = Injector::new(&model, seed, stop);
        let first = |service| first_late(&mut injector, (scenario, service), &losses).transpose();
        services.filter_map(first).collect()
    })
}

/// A warning about the first of these losses from which a service recovers after the deadline.
pub(super) fn first_late<const W: usize>(
    injector: &mut Injector<'_, W>,
    (scenario, service): (&Scenario, usize),
    losses: &[Vec<usize>],
) -> Result<Option<Diagnostic>, RunError> {
    for lost in losses {
        let time = injector
            .power_off(service, &[set_of(lost)], 0)
            .map_err(|error| RunError::of_replication(0, error))?;
        if let Some(time) = time.filter(|time| *time > scenario.recovery_deadline) {
            let warning = Diagnostic::warning("explore-slow-recovery")
                .service(&scenario.services[service].name)
                .value(
                    "nodes",
                    Vec::from_iter(lost.iter().map(|node| &scenario.nodes[*node].name)),
                )
                .value("count", lost.len())
                .value("recovery_s", time.seconds())
                .value("deadline_s", scenario.recovery_deadline.seconds());
            return Ok(Some(warning));
        }
    }
    Ok(None)
}

fn set_of<const W: usize>(nodes: &[usize]) -> NodeSet<W> {
    nodes.iter().map(|node| Node(*node as u16)).collect()
}

struct Trials<'m, const W: usize> {
    injector: Injector<'m, W>,
    service: usize,
    nodes: usize,
    deadline: Nanos,
    /// The simultaneous loss that the service has not survived.
    fatal: Vec<usize>,
}

impl<'m, const W: usize> Trials<'m, W> {
    fn new(scenario: &Scenario, injector: Injector<'m, W>, service: usize) -> Self {
        Trials {
            injector,
            service,
            nodes: scenario.machines(),
            deadline: scenario.recovery_deadline,
            fatal: Vec::new(),
        }
    }

    fn tolerance(mut self, crashes: &Crashes) -> Result<Tolerance, SimulationError> {
        // A single loss is the same at once and in sequence.
        let [at_once, in_sequence] = match self.survives(1, false)? && !crashes.is_any_fatal {
            true => [self.tolerated(false)?, self.tolerated(true)?],
            false => [(0, false); 2],
        };
        let slowest_s = crashes.times_s.last().filter(|_| !crashes.is_any_fatal);
        let tolerates_crashes = slowest_s.is_some_and(|time| *time <= self.deadline.seconds());
        Ok(Tolerance {
            tolerates_only_crashes: tolerates_crashes && at_once.0 == 0,
            at_once: at_once.0,
            in_sequence: in_sequence.0,
            may_tolerate_more: at_once.1 || in_sequence.1,
            fatal: self.fatal,
        })
    }

    /// The most nodes of which any may be lost, given that one may, and whether the search ended at
    /// its limit.
    fn tolerated(&mut self, in_sequence: bool) -> Result<(u64, bool), SimulationError> {
        for lost in 2..=self.nodes {
            let survives = self.survives(lost, in_sequence)?;
            if !survives || !self.is_complete(lost, in_sequence) {
                return Ok((lost as u64 - 1, survives));
            }
        }
        Ok((self.nodes as u64, false))
    }

    /// Whether all losses of this size are tried.
    fn is_complete(&self, lost: usize, in_sequence: bool) -> bool {
        let orders: f64 = (1..=lost)
            .map(|k| if in_sequence { k as f64 } else { 1.0 })
            .product();
        binomial(self.nodes, lost) * orders <= MAX_LOSSES as f64
    }

    /// Whether the service survives the losses of this size that are tried.
    fn survives(&mut self, lost: usize, in_sequence: bool) -> Result<bool, SimulationError> {
        let is_complete = self.is_complete(lost, in_sequence);
        let sets = choices::of(self.nodes, lost, MAX_LOSSES);
        let losses = sets.into_iter().flat_map(|set| match in_sequence {
            true if is_complete => permutations(&set),
            true => vec![set.iter().map(|node| vec![*node]).collect()],
            false => vec![vec![set]],
        });
        for (trial, rounds) in (0..).zip(losses) {
            let sets = Vec::from_iter(rounds.iter().map(|nodes| set_of(nodes)));
            let time = self.injector.power_off(self.service, &sets, trial)?;
            if time.is_none_or(|time| time > self.deadline) {
                if !in_sequence {
                    self.fatal = rounds.concat();
                }
                return Ok(false);
            }
        }
        Ok(true)
    }
}

/// Every order of these nodes, as rounds of one.
fn permutations(nodes: &[usize]) -> Vec<Vec<Vec<usize>>> {
    let Some((first, others)) = nodes.split_first() else {
        return vec![Vec::new()];
    };
    let insertions = |order: Vec<Vec<usize>>| {
        (0..=order.len())
            .map(move |place| [&order[..place], &[vec![*first]], &order[place..]].concat())
    };
    permutations(others)
        .into_iter()
        .flat_map(insertions)
        .collect()
}
