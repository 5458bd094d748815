//! Disaster recovery: for each data set, what is lost and for how long when replicas fail or are destroyed.
//!
//! Rates and restores are calculated by [`crate::scenario::data_set`]. The loss of a site that leaves
//! a replica is simulated here. See docs/explanation/methods.md#disaster-recovery.

use super::data_loss::systems_of;
use super::failover_loss::{self, Losses};
use super::without_causes;
use crate::automaton::{Distribution, Nanos};
use crate::diagnostic::{Diagnostic, message};
use crate::engine::simulate::Simulator;
use crate::estimate::sample_quantile;
use crate::model::{Model, build, with_width};
use crate::runner::target::TargetStatus;
use crate::scenario::ages::Ages;
use crate::scenario::data_set::{COVERED, DataSet, Hazard, HazardKind};
use crate::scenario::{Component, ComponentKind, Files, ProtocolSpec, Scenario};
use crate::sort::sort_numbers;
use serde::{Deserialize, Serialize};
use std::sync::atomic::AtomicBool;

/// A cause that is rarer than this, per year, does not decide the RPO and the RTO.
pub(crate) const NEGLIGIBLE_PER_YEAR: f64 = 1e-4;
/// Smaller changes are within the error of the drills and the formulas.
const MATERIAL_FACTOR: f64 = 1.25;
/// Simulated losses of each site. RPO and RTO are 90th percentiles, so ten samples lie beyond them.
const DRILLS: u64 = 100;
/// The time before that loss, in which the cluster settles.
const BEFORE_S: f64 = 3600.0;

/// The recovery of one data set. Its field names are JSON keys.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DisasterRecovery {
    /// The name of the data set, or of a service that states an RPO and needs none.
    pub data: String,
    /// The RPO of the worst cause. None if that is unknown, or restores fail too often.
    pub rpo_s: Option<f64>,
    /// The RTO of the worst cause. None in the same cases as `rpo_s`.
    pub rto_s: Option<f64>,
    /// The RPO that the scenario asks for.
    pub rpo_target_s: Option<f64>,
    /// The RTO that it asks for.
    pub rto_target_s: Option<f64>,
    /// The probability that it is lost for good within a year; NaN for a service.
    #[serde(deserialize_with = "nan_if_null")]
    pub permanent_loss_per_year: f64,
    /// The causes of lost writes.
    pub causes: Vec<DisasterCause>,
    /// Why its failovers could not be simulated.
    #[serde(skip)]
    failure: Option<String>,
}

fn nan_if_null<'de, D: serde::Deserializer<'de>>(from: D) -> Result<f64, D::Error> {
    Ok(Option::deserialize(from)?.unwrap_or(f64::NAN))
}

/// One cause in a [`DisasterRecovery`]. RPO and RTO hold in nine of ten disasters; the RPO of
/// failovers is exceeded once in a century.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DisasterCause {
    /// Which cause it is.
    pub cause: DisasterKind,
    /// The lost site, if it has a name.
    pub site: Option<String>,
    /// How often it happens.
    pub per_year: f64,
    /// Whether it destroys all replicas, so that a backup is needed.
    pub needs_backup: bool,
    /// The age of the newest writes that are left.
    pub rpo_s: Option<f64>,
    /// For failovers, the 95% confidence interval of that. An unknown end is None.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rpo_interval_s: Option<[Option<f64>; 2]>,
    /// The time until the services work again.
    pub rto_s: Option<f64>,
    /// The mean length of the lost writes.
    pub mean_loss_s: Option<f64>,
    /// The probability that nothing is left to restore.
    pub permanent_loss: f64,
}

pub fn cause_name(cause: &DisasterCause) -> Diagnostic {
    match (cause.cause, &cause.site) {
        (DisasterKind::Failover, _) => message("disaster-failovers"),
        (DisasterKind::Mistake, _) => message("disaster-mistake"),
        (DisasterKind::NodeFailures, _) => message("disaster-node-failures"),
        (DisasterKind::SiteLoss, None) => message("disaster-only-site"),
        (DisasterKind::SiteLoss, Some(site)) => message("disaster-site").value("site", site),
    }
}

/// A kind of event that loses writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum DisasterKind {
    /// An operator destroys all replicas.
    Mistake,
    /// Failures destroy all copies before one is rebuilt.
    NodeFailures,
    /// A site is destroyed.
    SiteLoss,
    /// Failovers, partitions and restarts lose writes that were not yet replicated or on disk.
    Failover,
}

/// The two recovery objectives.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Objective {
    Rpo,
    Rto,
}

impl Objective {
    pub const BOTH: [Objective; 2] = [Objective::Rpo, Objective::Rto];

    pub fn of(self, cause: &DisasterCause) -> Option<f64> {
        [cause.rpo_s, cause.rto_s][self as usize]
    }
}

impl DisasterCause {
    fn of_failovers(losses: &Losses) -> DisasterCause {
        let [low, rpo_s, high] = losses.rpo_s();
        DisasterCause {
            cause: DisasterKind::Failover,
            site: None,
            per_year: losses.per_year(),
            needs_backup: false,
            rpo_s,
            rpo_interval_s: Some([low, high]),
            rto_s: None,
            mean_loss_s: losses.mean_s(),
            permanent_loss: 0.0,
        }
    }

    fn status(&self, objective: Objective, target_s: f64) -> TargetStatus {
        match self.rpo_interval_s.unwrap_or([objective.of(self); 2]) {
            [_, Some(high)] if high <= target_s => TargetStatus::Met,
            [low, _] if low > Some(target_s) || self.is_unprotected() => TargetStatus::Missed,
            _ => TargetStatus::Undecided,
        }
    }

    /// Whether restores fail too often for any RPO or RTO to hold.
    #[doc(hidden)]
    pub fn is_unprotected(&self) -> bool {
        self.needs_backup && self.rpo_s.is_none()
    }
}

impl DisasterRecovery {
    /// The causes that count. The time of a failover has targets of its own.
    fn deciding(&self, objective: Objective) -> impl Iterator<Item = &DisasterCause> {
        self.causes.iter().filter(move |cause| match cause.cause {
            DisasterKind::Failover => objective == Objective::Rpo,
            _ => cause.per_year >= NEGLIGIBLE_PER_YEAR,
        })
    }

    /// Whether it is about a service, whose disasters are not described.
    #[doc(hidden)]
    pub fn is_of_service(&self) -> bool {
        self.permanent_loss_per_year.is_nan()
    }

    /// The cause that sets an objective: an unprotected one, an unknown one, or the longest.
    #[doc(hidden)]
    pub fn worst(&self, objective: Objective) -> Option<&DisasterCause> {
        let rank = |cause: &DisasterCause| match objective.of(cause) {
            _ if cause.is_unprotected() => f64::INFINITY,
            value => value.unwrap_or(f64::MAX),
        };
        self.deciding(objective)
            .min_by(|a, b| rank(b).total_cmp(&rank(a)))
    }

    #[doc(hidden)]
    pub fn value_s(&self, objective: Objective) -> Option<f64> {
        [self.rpo_s, self.rto_s][objective as usize]
    }

    #[doc(hidden)]
    pub fn target_s(&self, objective: Objective) -> Option<f64> {
        [self.rpo_target_s, self.rto_target_s][objective as usize]
    }

    #[doc(hidden)]
    pub fn status(&self, objective: Objective, target_s: f64) -> TargetStatus {
        self.deciding(objective)
            .map(|cause| cause.status(objective, target_s))
            .max()
            .unwrap_or(TargetStatus::Met)
    }

    /// Its RPO or RTO as a multiple of the target, whichever is larger; infinite if that is unknown.
    #[doc(hidden)]
    pub fn share_of_targets(&self) -> f64 {
        let shares = self.targets().map(|(objective, target_s, _)| {
            self.value_s(objective).unwrap_or(f64::INFINITY) / target_s
        });
        shares.fold(0.0, f64::max)
    }

    /// Whether it protects its data less than an earlier design did.
    #[doc(hidden)]
    pub fn is_worse_than(&self, before: &DisasterRecovery) -> bool {
        let exceeds = |now: f64, before: f64| now > MATERIAL_FACTOR * before;
        let is_longer = |objective: Objective| {
            let [now, before] = [self, before].map(|data| data.value_s(objective));
            before.is_some_and(|before| now.is_none_or(|now| exceeds(now, before)))
        };
        exceeds(self.permanent_loss_per_year, before.permanent_loss_per_year)
            || Objective::BOTH.into_iter().any(is_longer)
    }

    /// Whether it is further from a target that it misses than an earlier design was.
    #[doc(hidden)]
    pub fn breaks_targets_of(&self, before: &DisasterRecovery) -> bool {
        self.targets().any(|(objective, target_s, status)| {
            status > before.status(objective, target_s)
                || status != TargetStatus::Met && self.is_worse_than(before)
        })
    }

    /// Each objective that has a target, with that target and its status.
    #[doc(hidden)]
    pub fn targets(&self) -> impl Iterator<Item = (Objective, f64, TargetStatus)> {
        Objective::BOTH.into_iter().filter_map(|objective| {
            let target_s = self.target_s(objective)?;
            Some((objective, target_s, self.status(objective, target_s)))
        })
    }
}

/// The recovery of each data set, and of each other service with an RPO, at the central values of all ranges.
pub fn of(design: (&Scenario, &dyn Files), seed: u64, stop: &AtomicBool) -> Vec<DisasterRecovery> {
    let Scenario {
        data_sets,
        rpo_targets_s,
        ..
    } = design.0;
    let services = services_without_data(design.0);
    let mut lists = Vec::from_iter(data_sets.iter().map(|data| &data.services[..]));
    lists.extend(services.iter().map(|(name, _)| std::slice::from_ref(*name)));
    if lists.is_empty() {
        return Vec::new();
    }
    let (mut losses, failure) = match failover_loss::sample(design, &lists, seed, stop) {
        Ok(losses) => (losses, None),
        // An empty sample leaves every target undecided.
        Err(reason) => (vec![Some(Losses::default()); lists.len()], Some(reason)),
    };
    let of_services = services
        .into_iter()
        .zip(losses.split_off(data_sets.len()))
        .map(|((name, target_s), losses)| {
            let cause = DisasterCause::of_failovers(&losses.unwrap_or_default());
            DisasterRecovery {
                data: name.clone(),
                rpo_s: cause.rpo_s,
                rto_s: None,
                rpo_target_s: Some(*target_s),
                rto_target_s: None,
                permanent_loss_per_year: f64::NAN,
                causes: vec![cause],
                failure: failure.clone(),
            }
        });
    let of_data = |(data, losses): (&DataSet, Option<Losses>)| {
        let disasters = data
            .hazards
            .iter()
            .map(|hazard| cause(design, data, hazard, seed, stop));
        let causes =
            Vec::from_iter(disasters.chain(losses.as_ref().map(DisasterCause::of_failovers)));
        let targets_s = data
            .services
            .iter()
            .filter_map(|name| rpo_targets_s.get(name).copied());
        let rate: f64 = causes
            .iter()
            .map(|cause| cause.per_year * cause.permanent_loss)
            .sum();
        let mut recovery = DisasterRecovery {
            data: data.name.clone(),
            rpo_s: None,
            rto_s: None,
            rpo_target_s: targets_s.chain(data.rpo_target_s).reduce(f64::min),
            rto_target_s: data.rto_target_s,
            permanent_loss_per_year: -libm::expm1(-rate),
            causes,
            failure: failure.clone(),
        };
        [recovery.rpo_s, recovery.rto_s] = Objective::BOTH.map(|objective| {
            recovery
                .worst(objective)
                .map_or(Some(0.0), |cause| objective.of(cause))
        });
        recovery
    };
    data_sets
        .iter()
        .zip(losses)
        .map(of_data)
        .chain(of_services)
        .collect()
}

/// Warns if the failovers could not be simulated, or if the verdict on an RPO relies on an assumed lag.
pub fn cautions(scenario: &Scenario, all: &[DisasterRecovery]) -> Vec<Diagnostic> {
    if let Some(reason) = all.iter().find_map(|recovery| recovery.failure.as_ref()) {
        return vec![Diagnostic::warning("recovery-not-simulated").value("reason", reason)];
    }
    let allows_losses = |recovery: &DisasterRecovery| {
        recovery
            .causes
            .iter()
            .any(|cause| cause.cause == DisasterKind::Failover && cause.rpo_s > Some(0.0))
            && recovery.rpo_target_s.is_some()
    };
    if !all.iter().any(allows_losses) {
        return Vec::new();
    }
    let assumed_lag = |protocol: &ProtocolSpec| {
        protocol
            .parameters
            .iter()
            .find(|(path, parameter)| *path == "lag" && !parameter.overridden)?;
        Some(
            Diagnostic::warning("recovery-assumed-lag")
                .value("system", &protocol.name)
                .value("lag", protocol.parameters.text_if_any("lag")?),
        )
    };
    scenario.protocols.iter().filter_map(assumed_lag).collect()
}

/// The RPO that applies to all data of a scenario, if that is its only recovery target.
pub fn common_rpo_s(scenario: &Scenario) -> Option<f64> {
    let targets_s = &scenario.rpo_targets_s;
    let first = targets_s.values().next()?;
    let inherits = |data: &DataSet| {
        data.rpo_target_s.or(data.rto_target_s).is_none()
            && data
                .services
                .iter()
                .any(|name| targets_s.contains_key(name))
    };
    (targets_s.values().all(|target_s| target_s == first)
        && scenario.data_sets.iter().all(inherits))
    .then_some(*first)
}

/// Says what the RPO of a service without a data set leaves out.
pub fn scope_warning(scenario: &Scenario) -> Option<Diagnostic> {
    let services = services_without_data(scenario);
    (!services.is_empty()).then(|| {
        Diagnostic::warning("recovery-without-disasters")
            .services(services.into_iter().map(|(name, _)| name))
    })
}

/// The services that have an RPO target but no data set, each with that target.
fn services_without_data(scenario: &Scenario) -> Vec<(&String, &f64)> {
    scenario
        .rpo_targets_s
        .iter()
        .filter(|(name, _)| {
            scenario
                .data_sets
                .iter()
                .all(|data| !data.services.contains(name))
        })
        .collect()
}

/// Like [`of`], but empty if the design has no recovery targets.
pub fn with_targets(
    design: (&Scenario, &dyn Files),
    seed: u64,
    stop: &AtomicBool,
) -> Vec<DisasterRecovery> {
    if design.0.has_recovery_targets() {
        of(design, seed, stop)
    } else {
        Vec::new()
    }
}

/// For an answer on downtime: a warning for each data set that does not meet its targets.
pub fn missed_targets(all: &[DisasterRecovery]) -> Vec<Diagnostic> {
    let warning = |recovery: &DisasterRecovery| {
        let open = recovery
            .targets()
            .filter(|(.., status)| *status != TargetStatus::Met);
        let names = Vec::from_iter(open.map(|(objective, ..)| ["RPO", "RTO"][objective as usize]));
        let warning = Diagnostic::warning("advise-recovery-missed").value("data", &recovery.data);
        (!names.is_empty()).then(|| warning.value("objectives", names))
    };
    all.iter().filter_map(warning).collect()
}

fn cause(
    design: (&Scenario, &dyn Files),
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
        cause: kind,
        site: site
            .map(|site| site.name.clone())
            .filter(|name| !name.is_empty()),
        per_year: hazard.rate_per_s * Nanos::SECONDS_PER_YEAR,
        needs_backup: hazard.restore.is_some(),
        rpo_interval_s: None,
        rpo_s: None,
        rto_s: None,
        mean_loss_s: None,
        permanent_loss: 0.0,
    };
    if let Some(restore) = &hazard.restore {
        [cause.rpo_s, cause.rto_s] = restore
            .objectives_s()
            .map_or([None; 2], |times| times.map(Some));
        (cause.mean_loss_s, cause.permanent_loss) = (restore.mean_loss_s(), restore.permanent);
    } else if let Some(site) = site {
        let drills = lose_site(design, data, &site.members, seed, stop).unwrap_or_default();
        let lost_s = Vec::from_iter(drills.iter().filter_map(|drill| drill.lost_s));
        cause.rpo_s = covered(&lost_s);
        if !lost_s.is_empty() {
            cause.mean_loss_s = Some(lost_s.iter().sum::<f64>() / lost_s.len() as f64);
        }
        cause.rto_s = covered(&Vec::from_iter(drills.iter().map(|drill| drill.down_s)));
    }
    cause
}

/// The [`COVERED`] quantile of the times.
fn covered(times_s: &[f64]) -> Option<f64> {
    let mut sorted = times_s.to_vec();
    sort_numbers(&mut sorted);
    (!sorted.is_empty()).then(|| sample_quantile(&sorted, COVERED, 0.95).estimate)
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
    (scenario, files): (&Scenario, &dyn Files),
    data: &DataSet,
    nodes: &[usize],
    seed: u64,
    stop: &AtomicBool,
) -> Option<Vec<Drill>> {
    let mut drilled = scenario.clone();
    let transitions = without_causes::spontaneous_transitions(scenario, files).ok()?;
    without_causes::remove(&mut drilled, &transitions);
    drilled.counts_data_loss = true;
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
    with_width!(&drilled, W => drills::<W>((&drilled, files), data, seed, stop))
}

fn drills<const W: usize>(
    (scenario, files): (&Scenario, &dyn Files),
    data: &DataSet,
    seed: u64,
    stop: &AtomicBool,
) -> Option<Vec<Drill>> {
    let model: Model<W> = build::model(scenario, files).ok()?;
    let needs_data = |service: &usize| data.services.contains(&model.services()[*service].name);
    let services = Vec::from_iter((0..model.services().len()).filter(needs_data));
    let systems = Vec::from_iter(services.iter().flat_map(|index| systems_of(&model, *index)));
    let horizon = Nanos::from_seconds(BEFORE_S + data.replace_site_s);
    let mut simulator = Simulator::new(&model, seed, Nanos::ZERO, horizon, scenario.run.max_events)
        .cancellable(stop);
    let drill = |trial: u64| {
        let record = simulator.replicate(trial).ok()?;
        let records = || services.iter().map(|index| &record.services[*index]);
        let down = Nanos(records().map(|service| service.down_ns).max()?);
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
