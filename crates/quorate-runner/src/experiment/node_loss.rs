//! How many nodes one service may lose. Nothing else fails or is repaired. The losses are power
//! losses, as in `explore`.

use crate::automaton::{Node, NodeSet};
use crate::engine::event_loop::SimulationError;
use crate::engine::loss::{Injector, LONGEST_FAILOVER};
use crate::experiment::choices::{self, binomial};
use crate::model::{Model, build, with_width};
use crate::runner::RunOutcome;
use crate::runner::failover_time::FailoverTime;
use crate::scenario::{Files, Scenario};
use std::sync::atomic::AtomicBool;

/// Larger losses are not tried.
const MAX_LOSSES: usize = 400;

#[derive(Default)]
pub struct NodeLoss {
    pub at_once: Option<u64>,
    pub in_sequence: Option<u64>,
    pub may_tolerate_more: bool,
    pub tolerates_only_crashes: bool,
    pub failover: FailoverTime,
}

/// Nothing is known of a design that cannot be examined.
pub fn examine(
    (scenario, files): (&Scenario, &dyn Files),
    (outcome, service): (&RunOutcome, &str),
    stop: &AtomicBool,
) -> NodeLoss {
    let found =
        with_width!(scenario, W => with_width::<W>((scenario, files), (outcome, service), stop));
    found.unwrap_or_default()
}

fn with_width<const W: usize>(
    (scenario, files): (&Scenario, &dyn Files),
    (outcome, service): (&RunOutcome, &str),
    stop: &AtomicBool,
) -> Option<NodeLoss> {
    let crashes = outcome
        .service(service)?
        .crashes
        .as_ref()
        .filter(|_| scenario.has_nodes)?;
    let model: Model<W> = build::model(scenario, files).ok()?;
    let mut names = model.services().iter().map(|one| &one.name);
    let mut trials = Trials {
        service: names.position(|name| name == outcome.own_name(service))?,
        injector: Injector::new(&model, outcome.seed, stop),
        nodes: scenario.machines(),
    };
    // A single loss is the same at once and in sequence.
    let [at_once, in_sequence] = match !crashes.is_any_fatal && trials.survives(1, false).ok()? {
        true => [trials.tolerated(false).ok()?, trials.tolerated(true).ok()?],
        false => [(0, false); 2],
    };
    let slowest_s = crashes.times_s.last().filter(|_| !crashes.is_any_fatal);
    let tolerates_crashes = slowest_s.is_some_and(|time| *time <= LONGEST_FAILOVER.seconds());
    Some(NodeLoss {
        tolerates_only_crashes: tolerates_crashes && at_once.0 == 0,
        at_once: Some(at_once.0),
        in_sequence: Some(in_sequence.0),
        may_tolerate_more: at_once.1 || in_sequence.1,
        failover: crashes.failover,
    })
}

struct Trials<'m, const W: usize> {
    injector: Injector<'m, W>,
    service: usize,
    nodes: usize,
}

impl<const W: usize> Trials<'_, W> {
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
        let set = |nodes: &Vec<usize>| NodeSet::from_iter(nodes.iter().map(|n| Node(*n as u16)));
        for (trial, rounds) in (0..).zip(losses) {
            let rounds = Vec::from_iter(rounds.iter().map(set));
            if !self.injector.survives(self.service, &rounds, trial)? {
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
