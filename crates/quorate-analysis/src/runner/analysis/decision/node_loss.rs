//! What the loss of nodes does to one service: how many it tolerates, and how long a failover takes.
//! Nothing else fails or is repaired. Tolerance is that of power losses, as in `explore`; those can
//! also take the fence device, so failovers are timed after crashes.

use super::FailoverTime;
use crate::automaton::{Node, NodeCommand, NodeSet};
use crate::engine::event_loop::SimulationError;
use crate::engine::loss::Injector;
use crate::estimate::sample_quantile;
use crate::model::{Model, build, with_width};
use crate::runner::analysis::choices::{self, binomial};
use crate::scenario::{Files, Scenario};
use std::sync::atomic::AtomicBool;

/// Each node is lost with this many offsets of the timers, to find the active one.
const PILOT: u64 = 4;
/// The failovers of the active node. The largest of 368 bounds the 99th percentile.
const TRIALS: u64 = 400;
const FOR_P99: usize = 368;
/// Larger designs get no figures, and larger losses are not tried.
const MAX_LOSSES: usize = 400;
/// The events after which no further failover is simulated.
const MAX_EVENTS: u64 = 3_000_000;

#[derive(Default)]
pub(super) struct NodeLoss {
    pub at_once: Option<u64>,
    pub in_sequence: Option<u64>,
    pub may_tolerate_more: bool,
    pub failover: FailoverTime,
}

/// Nothing is known of a design that cannot be examined.
pub(super) fn examine(
    (scenario, files): (&Scenario, &dyn Files),
    service: &str,
    seed: u64,
    stop: &AtomicBool,
) -> NodeLoss {
    let found = with_width!(scenario, W => with_width::<W>((scenario, files), service, seed, stop));
    found.unwrap_or_default()
}

fn with_width<const W: usize>(
    (scenario, files): (&Scenario, &dyn Files),
    service: &str,
    seed: u64,
    stop: &AtomicBool,
) -> Option<NodeLoss> {
    let groups = Vec::from_iter(scenario.nodes.iter().map(|node| node.group));
    (groups.len() <= MAX_LOSSES).then_some(())?;
    let model: Model<W> = build::model(scenario, files).ok()?;
    let service = model
        .services()
        .iter()
        .position(|one| one.name == service)?;
    let injector = Injector::new(&model, service, seed, stop);
    Trials { injector, groups }.run().ok()
}

struct Trials<'m, const W: usize> {
    injector: Injector<'m, W>,
    /// The group of each node.
    groups: Vec<usize>,
}

/// For each offset of the timers, the interruption in seconds; None if the service stays down.
type Pilot = Vec<Option<f64>>;

impl<const W: usize> Trials<'_, W> {
    fn run(&mut self) -> Result<NodeLoss, SimulationError> {
        let mut pilots: Vec<Pilot> = Vec::new();
        for node in 0..self.groups.len() {
            let times = (0..PILOT).map(|trial| self.crash(node, trial));
            pilots.push(times.collect::<Result<_, _>>()?);
        }
        let active = self.active(&pilots);
        let (failover, has_failed) = self.failovers(&active)?;
        if has_failed || pilots.iter().flatten().any(Option::is_none) {
            return Ok(NodeLoss {
                at_once: Some(0),
                in_sequence: Some(0),
                may_tolerate_more: false,
                failover,
            });
        }
        let (at_once, in_sequence) = (self.tolerated(false)?, self.tolerated(true)?);
        Ok(NodeLoss {
            at_once: Some(at_once.0),
            in_sequence: Some(in_sequence.0),
            may_tolerate_more: at_once.1 || in_sequence.1,
            failover,
        })
    }

    fn crash(&mut self, node: usize, trial: u64) -> Result<Option<f64>, SimulationError> {
        self.lose(NodeCommand::Crash, &[vec![node]], trial)
    }

    fn lose(
        &mut self,
        fault: NodeCommand,
        rounds: &[Vec<usize>],
        trial: u64,
    ) -> Result<Option<f64>, SimulationError> {
        let set = |nodes: &Vec<usize>| NodeSet::from_iter(nodes.iter().map(|n| Node(*n as u16)));
        let rounds = Vec::from_iter(rounds.iter().map(set));
        Ok(self
            .injector
            .interruption(fault, &rounds, trial)?
            .map(|time| time.seconds()))
    }

    /// The node whose loss interrupts the service longest; all candidates if that role moves with
    /// the timers. A group that cannot lose one of its nodes has no failover.
    fn active(&self, pilots: &[Pilot]) -> Vec<usize> {
        let nodes = 0..self.groups.len();
        let is_fatal = |node: &usize| pilots[*node].iter().all(Option::is_none);
        let fatal = Vec::from_iter(nodes.clone().filter(is_fatal).map(|node| self.groups[node]));
        let viable = Vec::from_iter(nodes.filter(|node| !fatal.contains(&self.groups[*node])));
        let time = |node: usize, trial: usize| pilots[node][trial].unwrap_or_default();
        let longest = |trial| {
            viable
                .iter()
                .map(|node| time(*node, trial))
                .fold(0.0, f64::max)
        };
        let is_long = |node: usize, trial: usize| time(node, trial) >= 0.5 * longest(trial);
        let trials = || 0..PILOT as usize;
        // Losing a standby or a witness is no failover.
        if !fatal.is_empty() && trials().all(|trial| longest(trial) == 0.0) {
            return Vec::new();
        }
        let total = |node: &usize| trials().map(|trial| time(*node, trial)).sum::<f64>();
        let always = (viable.iter().copied()).filter(|node| trials().all(|t| is_long(*node, t)));
        if let Some(node) = always.max_by(|a, b| total(a).total_cmp(&total(b))) {
            return vec![node];
        }
        let ever = viable
            .iter()
            .filter(|node| trials().any(|t| is_long(**node, t)));
        let groups = Vec::from_iter(ever.map(|node| self.groups[*node]));
        let is_candidate = |node: &usize| groups.contains(&self.groups[*node]);
        viable.iter().copied().filter(is_candidate).collect()
    }

    /// Also returns whether the service stayed down in any trial.
    fn failovers(&mut self, active: &[usize]) -> Result<(FailoverTime, bool), SimulationError> {
        let (mut times, mut has_failed) = (Vec::new(), false);
        for trial in 0..TRIALS {
            if active.is_empty() || self.injector.events() > MAX_EVENTS {
                break;
            }
            let all = active.iter().map(|node| self.crash(*node, trial));
            match all.collect::<Result<Option<Vec<f64>>, _>>()? {
                Some(all) => times.push(all.into_iter().fold(0.0, f64::max)),
                None => has_failed = true,
            }
        }
        times.sort_by(f64::total_cmp);
        let quantile = |rank| sample_quantile(&times, rank, 0.95).estimate;
        let failover = FailoverTime {
            p50: (!times.is_empty()).then(|| quantile(0.5)),
            p99: (times.len() >= FOR_P99).then(|| quantile(0.99)),
            count: times.len() as u64,
        };
        Ok((failover, has_failed))
    }

    /// The most nodes of which any may be lost, and whether the search ended at its limit.
    fn tolerated(&mut self, in_sequence: bool) -> Result<(u64, bool), SimulationError> {
        let nodes = self.groups.len();
        for lost in 1..=nodes {
            let orders: f64 = (1..=lost)
                .map(|k| if in_sequence { k as f64 } else { 1.0 })
                .product();
            let is_complete = binomial(nodes, lost) * orders <= MAX_LOSSES as f64;
            let sets = choices::of(nodes, lost, MAX_LOSSES);
            let losses = sets.into_iter().flat_map(|set| match in_sequence {
                true if is_complete => permutations(&set),
                true => vec![set.iter().map(|node| vec![*node]).collect()],
                false => vec![vec![set]],
            });
            for (trial, rounds) in (0..).zip(losses) {
                if self.lose(NodeCommand::PowerOff, &rounds, trial)?.is_none() {
                    return Ok((lost as u64 - 1, false));
                }
            }
            if !is_complete {
                return Ok((lost as u64 - 1, true));
            }
        }
        Ok((nodes as u64, false))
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
