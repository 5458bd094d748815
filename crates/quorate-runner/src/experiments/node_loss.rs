//! Finds how many nodes a service may lose, by cutting the power of ever larger sets of nodes.
//!
//! Nothing else fails, and nothing is repaired. A service *survives* a loss if it recovers by itself within the
//! scenario's recovery deadline. Losses start from the initial state, and also from the state after a *round* of
//! maintenance (one pass over the nodes, such as a rolling reboot), which can leave roles on other nodes.

use super::choices::{self, binomial};
use crate::design::inventory::tier_of;
use crate::execution::RunError;
use crate::experiments::error::as_run_error;
use crate::record::failover::Crashes;
use crate::record::node_losses::Tolerance;
use quorate_core::automaton::{Nanos, NodeSet};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::event_loop::SimulationError;
use quorate_engine::engine::loss::Injector;
pub use quorate_engine::engine::loss::ROUND;
use quorate_model::model::{Model, build, with_width};
use std::sync::atomic::AtomicBool;

/// The maximum number of losses tried for each size. The search ends at a size with more. Enough for any
/// 2 of 28 nodes at once, or 3 of 14.
const MAX_LOSSES: usize = 400;
/// A round of maintenance costs as much as many losses, so this many of each size are tried after one.
const MAX_LOSSES_AFTER_ROUND: usize = 24;
/// The nodes of each group that are tried for a late recovery. It is a heuristic: more cost more simulations, and
/// fewer may miss a node with a special role.
const PER_GROUP: usize = 8;
/// A trial's number selects the offsets of the periodic timers. A loss that is tried only once uses this one.
const ONLY_TRIAL: u64 = 0;

/// The node losses that `service` tolerates. `crashes` are its measured failovers.
pub(super) fn tolerance(
    scenario: &Scenario,
    files: &dyn Files,
    service: usize,
    crashes: &Crashes,
    seed: u64,
    stop: &AtomicBool,
) -> Result<Tolerance, RunError> {
    with_width!(scenario, W => {
        let model: Model<W> = build::model(scenario, files)?;
        let trials = Trials::new(scenario, Injector::new(&model, seed, stop), service);
        trials.tolerance(crashes).map_err(as_run_error)
    })
}

/// A warning for each service that recovers from the loss of one server, but only after the deadline.
///
/// It accompanies capacity analyses, which look at the load once the failover is over, however long that takes.
/// They cover only the services with a demand (a stream of requests), so this does too.
pub fn late_recoveries(
    scenario: &Scenario,
    files: &dyn Files,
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
        let model: Model<W> = build::model(scenario, files)?;
        let mut injector = Injector::new(&model, seed, stop);
        let first = |service| first_late(&mut injector, scenario, service, &losses).transpose();
        services.filter_map(first).collect()
    })
}

/// A warning about the first of these losses from which a service recovers after the deadline.
pub(super) fn first_late<const W: usize>(
    injector: &mut Injector<'_, W>,
    scenario: &Scenario,
    service: usize,
    losses: &[Vec<usize>],
) -> Result<Option<Diagnostic>, RunError> {
    for lost in losses {
        let time = injector
            .power_off(service, &[NodeSet::of_indices(lost)], ONLY_TRIAL)
            .map_err(as_run_error)?;
        if let Some(time) = time.filter(|time| !is_in_time(scenario, Some(*time))) {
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

/// The names of the recurring maintenances. Without a protocol there are no roles or workloads for a round to move,
/// so the list is then empty.
pub fn rounds(scenario: &Scenario) -> Vec<&str> {
    let recurring = scenario
        .maintenances
        .iter()
        .filter(|spec| spec.every.mean().is_finite() && !scenario.protocols.is_empty());
    recurring.map(|spec| spec.name.as_str()).collect()
}

/// The losses that a service survives at the start but not after the [`rounds`] of maintenance, as pairs of an
/// index into `losses` and the index of the service.
pub fn fatal_after_rounds(
    scenario: &Scenario,
    files: &dyn Files,
    losses: &[Vec<usize>],
    seed: u64,
    stop: &AtomicBool,
) -> Result<Vec<(usize, usize)>, RunError> {
    if rounds(scenario).is_empty() {
        return Ok(Vec::new());
    }
    with_width!(scenario, W => {
        let model: Model<W> = build::model(scenario, files)?;
        after_rounds(&mut Injector::new(&model, seed, stop), scenario, losses)
            .map_err(as_run_error)
    })
}

/// [`fatal_after_rounds`] on an existing injector. Of many losses, it tries an evenly spaced sample.
pub(super) fn after_rounds<const W: usize>(
    injector: &mut Injector<'_, W>,
    scenario: &Scenario,
    losses: &[Vec<usize>],
) -> Result<Vec<(usize, usize)>, SimulationError> {
    let (rounds, mut fatal) = (rounds(scenario), Vec::new());
    if rounds.is_empty() {
        return Ok(fatal);
    }
    let step = losses.len().div_ceil(MAX_LOSSES_AFTER_ROUND).max(1);
    for (index, lost) in losses.iter().enumerate().step_by(step) {
        for (service, time) in injector.power_off_after(&rounds, NodeSet::of_indices(lost))? {
            // A loss that is fatal in the initial state too is not owed to the maintenance.
            if !is_in_time(scenario, time)
                && is_in_time(
                    scenario,
                    injector.power_off(service, &[NodeSet::of_indices(lost)], ONLY_TRIAL)?,
                )
            {
                fatal.push((index, service));
            }
        }
    }
    Ok(fatal)
}

pub(super) fn fatal_after_rounds_warning(
    scenario: &Scenario,
    service: usize,
    lost: &[usize],
) -> Diagnostic {
    Diagnostic::warning("loss-fatal-after-maintenance")
        .service(&scenario.services[service].name)
        .value(
            "nodes",
            Vec::from_iter(lost.iter().map(|node| &scenario.nodes[*node].name)),
        )
}

/// Whether a service has survived a loss. `recovery` is its time to recover, or None if it stays down.
pub fn is_in_time(scenario: &Scenario, recovery: Option<Nanos>) -> bool {
    recovery.is_some_and(|time| time <= scenario.recovery_deadline)
}

/// The sets of nodes that lose power together: each physical node alone, but the containers of one host as one.
fn servers(scenario: &Scenario) -> Vec<Vec<usize>> {
    let nodes_of = |node| match scenario.shared_host(node) {
        Some(host) => (host.nodes[0] == node).then(|| host.nodes.clone()),
        None => Some(vec![node]),
    };
    (0..scenario.machines()).filter_map(nodes_of).collect()
}

#[derive(Clone, Copy, PartialEq)]
enum Timing {
    AtOnce,
    /// Each loss follows when the cluster has finished reacting to the one before.
    InSequence,
}

/// The result of the search with one [`Timing`].
#[derive(Default)]
struct ToleratedLosses {
    /// Every loss of this many servers is survived.
    count: u64,
    /// Whether the search ended at its limit, and not at a fatal loss.
    may_be_more: bool,
}

/// The search for the tolerance of one service.
struct Trials<'m, const W: usize> {
    injector: Injector<'m, W>,
    service: usize,
    /// The nodes that are lost with each server.
    servers: Vec<Vec<usize>>,
    scenario: &'m Scenario,
    /// The simultaneous loss that the service has not survived.
    fatal: Vec<usize>,
    /// Whether that loss is fatal only after a round of maintenance.
    is_fatal_after_round: bool,
}

impl<'m, const W: usize> Trials<'m, W> {
    fn new(scenario: &'m Scenario, injector: Injector<'m, W>, service: usize) -> Self {
        Trials {
            injector,
            service,
            servers: servers(scenario),
            scenario,
            fatal: Vec::new(),
            is_fatal_after_round: false,
        }
    }

    /// Tries single losses, then larger ones at once and in sequence, and then the loss of each site.
    fn tolerance(mut self, crashes: &Crashes) -> Result<Tolerance, SimulationError> {
        // A single loss is the same at once and in sequence. The crash trials have covered many more timer
        // offsets, so a fatal crash among them counts too.
        let survives_one = self.survives(1, Timing::AtOnce)? && !crashes.is_any_fatal;
        let (at_once, in_sequence) = if survives_one {
            (
                self.tolerated(Timing::AtOnce)?,
                self.tolerated(Timing::InSequence)?,
            )
        } else {
            Default::default()
        };
        Ok(Tolerance {
            tolerates_only_crashes: self.survives_crashes(crashes) && at_once.count == 0,
            survives_site_loss: self.survives_site_loss()?,
            at_once: at_once.count,
            in_sequence: in_sequence.count,
            may_tolerate_more: at_once.may_be_more || in_sequence.may_be_more,
            warning: self
                .is_fatal_after_round
                .then(|| fatal_after_rounds_warning(self.scenario, self.service, &self.fatal)),
            // The group of servers in which the fatal loss lies, if the design has several.
            tier: tier_of(self.scenario, &self.fatal),
        })
    }

    /// Whether the service survives the crash of any one node. A crash is milder than a power loss, which can
    /// also take down the node's fence device and so block the failover.
    fn survives_crashes(&self, crashes: &Crashes) -> bool {
        // The failover times are in ascending order.
        let slowest_s = crashes.times_s.last().filter(|_| !crashes.is_any_fatal);
        // The crash trials hit single nodes in the initial state. They say nothing about the state after
        // maintenance, or about a host with several containers.
        let has_shared_hosts = self.servers.len() != self.scenario.machines();
        !self.is_fatal_after_round
            && !has_shared_hosts
            && is_in_time(self.scenario, slowest_s.copied().map(Nanos::from_seconds))
    }

    /// Whether the service survives the loss of any one site. None without a second site.
    fn survives_site_loss(&mut self) -> Result<Option<bool>, SimulationError> {
        let sites = self.scenario.sites();
        if sites.len() < 2 {
            return Ok(None);
        }
        for mut site in sites {
            // Virtual machines come after the physical ones, and go down with their hosts.
            site.members.retain(|node| *node < self.scenario.machines());
            if !is_in_time(
                self.scenario,
                self.injector.power_off(
                    self.service,
                    &[NodeSet::of_indices(&site.members)],
                    ONLY_TRIAL,
                )?,
            ) {
                return Ok(Some(false));
            }
        }
        Ok(Some(true))
    }

    /// Raises the number of lost servers until a loss is fatal, or there are too many losses to try them all.
    /// Assumes that a single loss is survived.
    fn tolerated(&mut self, timing: Timing) -> Result<ToleratedLosses, SimulationError> {
        for lost in 2..=self.servers.len() {
            let survives = self.survives(lost, timing)?;
            if !survives || !self.is_complete(lost, timing) {
                return Ok(ToleratedLosses {
                    count: lost as u64 - 1,
                    may_be_more: survives,
                });
            }
        }
        Ok(ToleratedLosses {
            count: self.servers.len() as u64,
            may_be_more: false,
        })
    }

    /// Whether all losses of this size are tried.
    fn is_complete(&self, lost: usize, timing: Timing) -> bool {
        let orders: f64 = match timing {
            Timing::AtOnce => 1.0,
            Timing::InSequence => (1..=lost).map(|k| k as f64).product(),
        };
        binomial(self.servers.len(), lost) * orders <= MAX_LOSSES as f64
    }

    /// Whether the service survives the losses of this size that are tried. Records a fatal simultaneous loss.
    fn survives(&mut self, lost: usize, timing: Timing) -> Result<bool, SimulationError> {
        let is_complete = self.is_complete(lost, timing);
        let sets = choices::of(self.servers.len(), lost, MAX_LOSSES);
        // A loss is a list of steps, each with the servers that fail together. If not all orders are affordable,
        // each set is lost in ascending order only.
        let losses = sets.iter().cloned().flat_map(|set| match timing {
            Timing::InSequence if is_complete => permutations(&set),
            Timing::InSequence => vec![set.iter().map(|node| vec![*node]).collect()],
            Timing::AtOnce => vec![vec![set]],
        });
        let nodes_of = |lost: &Vec<usize>| {
            Vec::from_iter(
                lost.iter()
                    .flat_map(|server| &self.servers[*server])
                    .copied(),
            )
        };
        for (trial, steps) in (0..).zip(losses) {
            let steps = Vec::from_iter(steps.iter().map(nodes_of));
            let sets = Vec::from_iter(steps.iter().map(NodeSet::of_indices));
            let time = self.injector.power_off(self.service, &sets, trial)?;
            if !is_in_time(self.scenario, time) {
                if timing == Timing::AtOnce {
                    self.fatal = steps.concat();
                }
                return Ok(false);
            }
        }
        // Only simultaneous losses are repeated after maintenance, which is costly to simulate.
        if timing == Timing::InSequence {
            return Ok(true);
        }
        let sets = Vec::from_iter(sets.iter().map(nodes_of));
        let fatal = after_rounds(&mut self.injector, self.scenario, &sets)?;
        if let Some((loss, _)) = fatal.iter().find(|(_, service)| *service == self.service) {
            (self.fatal, self.is_fatal_after_round) = (sets[*loss].clone(), true);
        }
        Ok(!self.is_fatal_after_round)
    }
}

/// Every order of these nodes, as steps of one node each.
fn permutations(nodes: &[usize]) -> Vec<Vec<Vec<usize>>> {
    let Some((first, others)) = nodes.split_first() else {
        return vec![Vec::new()];
    };
    let insertions = |order: Vec<Vec<usize>>| {
        (0..=order.len()).map(move |at| [&order[..at], &[vec![*first]], &order[at..]].concat())
    };
    permutations(others)
        .into_iter()
        .flat_map(insertions)
        .collect()
}
