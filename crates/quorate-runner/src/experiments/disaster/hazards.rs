//! What each hazard (a kind of disaster) does to a data set: how often it strikes, and its RPO and RTO.
//!
//! Where all replicas are gone, the restore from a backup is calculated, by [`quorate_core::scenario::data_set`].
//! Where the loss of a site leaves a replica, the outcome depends on the failover, so it is simulated in *drills*.

use crate::design::without_causes;
use crate::estimators::simulation::loss_sum::stores_of;
use crate::record::recovery::{DisasterCause, DisasterKind};
use quorate_core::automaton::{Distribution, Nanos};
use quorate_core::scenario::ages::Ages;
use quorate_core::scenario::data_set::{COVERED, DataSet, Hazard, HazardKind};
use quorate_core::scenario::{Component, ComponentKind, Files, Scenario};
use quorate_core::sort::sort_numbers;
use quorate_engine::engine::simulate::Simulator;
use quorate_engine::estimate::sample_quantile;
use quorate_model::model::{Model, build, with_width};
use std::sync::atomic::AtomicBool;

/// The simulated losses of each site. RPO and RTO are 90th percentiles, so ten samples lie beyond them.
const DRILLS: u64 = 100;
/// The time before the site is lost, in which the cluster settles.
const BEFORE_S: f64 = 3600.0;

/// The rate, RPO and RTO of one hazard, with every uncertain input at its central value.
pub(super) fn cause(
    scenario: &Scenario,
    files: &dyn Files,
    data: &DataSet,
    hazard: &Hazard,
    seed: u64,
    stop: &AtomicBool,
) -> DisasterCause {
    let (kind, site) = match &hazard.kind {
        HazardKind::Mistake => (DisasterKind::Mistake, None),
        HazardKind::NodeFailures => (DisasterKind::NodeFailures, None),
        HazardKind::SiteLoss(site) => (DisasterKind::SiteLoss, Some(site)),
    };
    let mut cause = DisasterCause {
        site: site
            .map(|site| site.name.clone())
            .filter(|name| !name.is_empty()),
        needs_backup: hazard.restore.is_some(),
        // If the data is spread in pieces (shards) over more nodes than it has copies, node failures destroy all
        // copies of only one piece.
        share_lost: Some(data.share_of_one_piece())
            .filter(|share| kind == DisasterKind::NodeFailures && *share < 1.0),
        // The share of these losses that come from one correlated failure, and not from independent ones that
        // overlap.
        share_correlated: (kind == DisasterKind::NodeFailures && data.copies > 1)
            .then_some(data.share_correlated),
        ..DisasterCause::new(kind, hazard.rate_per_s * Nanos::SECONDS_PER_YEAR)
    };
    if let Some(restore) = &hazard.restore {
        let objectives = restore.objectives();
        (cause.rpo_s, cause.rto_s) = objectives.map(|held| (held.rpo_s, held.rto_s)).unzip();
        (cause.mean_loss_s, cause.permanent_loss) = (restore.mean_loss_s(), restore.permanent);
    } else if let Some(site) = site {
        // If the drills fail or are cancelled, RPO and RTO stay None, so that no figure is claimed for this hazard.
        let drills =
            lose_site(scenario, files, data, &site.members, seed, stop).unwrap_or_default();
        let lost_s = Vec::from_iter(drills.iter().filter_map(|drill| drill.lost_s));
        cause.rpo_s = covered(&lost_s);
        if !lost_s.is_empty() {
            cause.mean_loss_s = Some(lost_s.iter().sum::<f64>() / lost_s.len() as f64);
        }
        cause.rto_s = covered(&Vec::from_iter(drills.iter().map(|drill| drill.down_s)));
    }
    cause
}

/// The [`COVERED`] quantile of the times: the 90th percentile, by which RPO and RTO are defined.
fn covered(times_s: &[f64]) -> Option<f64> {
    let mut sorted = times_s.to_vec();
    sort_numbers(&mut sorted);
    // The interval is not used, so its level has no effect.
    let confidence = 0.95;
    (!sorted.is_empty()).then(|| sample_quantile(&sorted, COVERED, confidence).estimate)
}

/// One simulated loss of a site.
struct Drill {
    /// The downtime of the worst service, until the site is replaced at the latest.
    down_s: f64,
    /// The lost writes. Those of a replicated system are known only once it takes writes again.
    lost_s: Option<f64>,
}

/// Destroys a site while nothing else fails. Failovers and operators work as usual.
fn lose_site(
    scenario: &Scenario,
    files: &dyn Files,
    data: &DataSet,
    nodes: &[usize],
    seed: u64,
    stop: &AtomicBool,
) -> Option<Vec<Drill>> {
    let mut drilled = scenario.clone();
    // Remove all random faults, including the scenario's own state changes that fire by themselves.
    let transitions = without_causes::spontaneous_transitions(scenario, files).ok()?;
    without_causes::remove(&mut drilled, &transitions);
    drilled.counts_data_loss = true;
    // The loss is a site that fails at a fixed time and is never repaired. It is new at the start, so that this
    // time is not shortened by a random age.
    drilled.components.push(Component {
        name: "lost site".to_owned(),
        kind: ComponentKind::Site,
        nodes: nodes.to_vec(),
        failure: Distribution::Deterministic { value: BEFORE_S },
        ages: Some(Ages::New),
        repair: Distribution::Never,
        battery: None,
        redundancy: None,
    });
    with_width!(&drilled, W => drills::<W>(&drilled, files, data, seed, stop))
}

/// Simulates the loss [`DRILLS`] times, each until the site would be replaced. None if a simulation fails.
fn drills<const W: usize>(
    scenario: &Scenario,
    files: &dyn Files,
    data: &DataSet,
    seed: u64,
    stop: &AtomicBool,
) -> Option<Vec<Drill>> {
    let model: Model<W> = build::model(scenario, files).ok()?;
    let needs_data = |service: &usize| data.services.contains(&model.services()[*service].name);
    let services = Vec::from_iter((0..model.services().len()).filter(needs_data));
    let systems = Vec::from_iter(services.iter().flat_map(|index| stores_of(&model, *index)));
    let horizon = Nanos::from_seconds(BEFORE_S + data.replace_site_s);
    let warm_up = Nanos::ZERO;
    let mut simulator =
        Simulator::new(&model, seed, warm_up, horizon, scenario.run.max_events).cancellable(stop);
    let drill = |trial: u64| {
        let record = simulator.replicate(trial).ok()?;
        let records = || services.iter().map(|index| &record.services[*index]);
        let down = Nanos(records().map(|service| service.down_ns).max()?);
        // A system's ledger lists the acknowledged writes that it has lost.
        let lost = |system: &usize| {
            let losses = record.ledgers[*system].losses.iter();
            losses.map(|loss| loss.lost.seconds()).sum::<f64>()
        };
        let is_known = systems.is_empty() || records().all(|service| service.up_at_end);
        Some(Drill {
            down_s: down.seconds().min(data.replace_site_s),
            lost_s: is_known.then(|| systems.iter().map(lost).fold(0.0, f64::max)),
        })
    };
    (0..DRILLS).map(drill).collect()
}
