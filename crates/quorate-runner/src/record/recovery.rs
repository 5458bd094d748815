//! RPO, RTO and permanent loss of a data set, and whether they meet their targets. Field names are JSON keys.
//!
//! A *data set* is data whose copies and backups the scenario describes. A *store* is a replicated
//! system that holds data. An uncertain input is a *range*: figures hold either at the central values
//! of the ranges, or as means over them.

use super::target::TargetStatus;
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::scenario::range;
use quorate_engine::estimate::Estimate;
use serde::{Deserialize, Serialize};

/// A cause that is rarer than this, per year, does not decide the RPO and the RTO.
pub(crate) const NEGLIGIBLE_PER_YEAR: f64 = 1e-4;

/// A figure is worse only if it grows by more than this factor. Smaller changes are within the error of
/// the simulated disasters and the formulas.
const MATERIAL_FACTOR: f64 = 1.25;

/// The recovery of one data set. Its field names are JSON keys.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DisasterRecovery {
    /// The name of the data set. A service with an RPO target whose data the scenario does not describe gets a record
    /// too, under its own name.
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
    /// The 95% confidence interval of that, if it is a mean over the ranges.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub permanent_loss_interval: Option<[f64; 2]>,
    /// The causes of lost writes.
    pub causes: Vec<DisasterCause>,
    /// What the scenario says of a data set. None for a service, and in results of earlier releases.
    #[doc(hidden)]
    #[serde(rename = "inputs", default, skip_serializing_if = "Option::is_none")]
    pub facts: Option<DataFacts>,
    /// With ranges: the same figures over them, by which targets are judged. Those above hold at the central values.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected: Option<Box<DisasterRecovery>>,
    /// Why its failovers could not be simulated.
    #[serde(skip)]
    pub(crate) failure: Option<String>,
    /// The warning that its permanent loss rests on inputs beyond their stated ends.
    #[serde(skip)]
    pub(crate) beyond_ranges: Option<Diagnostic>,
}

/// The inputs that decide how the figures of a data set are to be read. Its field names are JSON keys.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DataFacts {
    /// The machines that hold each piece.
    pub copies: usize,
    pub backups: usize,
    /// Whether mistakes or the loss of a site are among its causes.
    pub counts_disasters: bool,
    /// At the central values.
    pub rebuild_s: f64,
    /// Whether restores and permanent losses count as downtime.
    pub adds_downtime: bool,
    /// Disasters that are rarer than this do not decide its RPO and its RTO.
    pub negligible_per_year: f64,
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
    /// The system whose only copy is destroyed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub store: Option<String>,
    /// How often it happens.
    pub per_year: f64,
    /// The 95% confidence interval of that, if it is a calculated mean over the ranges.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub per_year_interval: Option<[f64; 2]>,
    /// The share of the data that it destroys, if that is not all of it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub share_lost: Option<f64>,
    /// Of the failures of all copies: the share that are correlated failures, at the central values.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub share_correlated: Option<f64>,
    /// Whether it destroys all replicas, so that a backup is needed.
    pub needs_backup: bool,
    /// The age of the newest writes that are left.
    pub rpo_s: Option<f64>,
    /// The 95% confidence interval of that, where it is sampled. An unknown end is None.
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
        (DisasterKind::OnlyCopy, _) => message("disaster-only-copy"),
        (DisasterKind::ServerLoss, _) => message("disaster-server"),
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
    /// A failure destroys the only copy of a store that has no data set, and so no backup.
    OnlyCopy,
    /// A failure destroys one server, with the writes that no replica has yet.
    ServerLoss,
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
    /// A cause whose outcome is unknown.
    pub(crate) fn new(cause: DisasterKind, per_year: f64) -> DisasterCause {
        DisasterCause {
            cause,
            site: None,
            store: None,
            per_year,
            per_year_interval: None,
            share_lost: None,
            share_correlated: None,
            needs_backup: false,
            rpo_s: None,
            rpo_interval_s: None,
            rto_s: None,
            mean_loss_s: None,
            permanent_loss: 0.0,
        }
    }

    /// Gives it a mean rate over the ranges.
    pub(crate) fn set_rate(&mut self, per_year: Estimate) {
        self.per_year = per_year.estimate;
        self.per_year_interval =
            (per_year.low < per_year.high).then_some([per_year.low, per_year.high]);
    }

    /// Whether no threshold on the rate applies to it. The RPO of failovers is already defined by a
    /// frequency, once in a century. And users expect any RPO to cover at least the loss of one server,
    /// with or without a replica.
    fn counts_however_rare(&self) -> bool {
        matches!(
            self.cause,
            DisasterKind::Failover | DisasterKind::OnlyCopy | DisasterKind::ServerLoss
        )
    }

    /// The ends of the interval of its rate.
    fn rates_per_year(&self) -> [f64; 2] {
        self.per_year_interval.unwrap_or([self.per_year; 2])
    }

    /// Whether it decides an objective, or may do so within the interval of its rate.
    fn counts_for(&self, objective: Objective, negligible_per_year: f64) -> bool {
        if self.counts_however_rare() {
            // These causes have no RTO. The time of a failover, also after the loss of a server, has
            // targets of its own, and an only copy has no backup to restore.
            return objective == Objective::Rpo;
        }
        let [_, most] = self.rates_per_year();
        most >= negligible_per_year
    }

    /// Whether sampling error leaves it open that it is too rare to count.
    fn may_be_negligible(&self, negligible_per_year: f64) -> bool {
        let [least, _] = self.rates_per_year();
        least < negligible_per_year && !self.counts_however_rare()
    }

    /// Whether this cause meets a target. Only an RPO can have an interval; an unknown end decides
    /// nothing.
    pub(crate) fn status(&self, objective: Objective, target_s: f64) -> TargetStatus {
        let interval_s = self.rpo_interval_s.filter(|_| objective == Objective::Rpo);
        match interval_s.unwrap_or([objective.of(self); 2]) {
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
    /// The figures that verdicts and tables use: with ranges, those over them.
    #[doc(hidden)]
    pub fn judged(&self) -> &DisasterRecovery {
        self.expected.as_deref().unwrap_or(self)
    }

    /// The yearly probability of a permanent loss; with ranges, its mean over them.
    #[doc(hidden)]
    pub fn expected_permanent_loss(&self) -> Estimate {
        let judged = self.judged();
        let exact = Estimate::exact(judged.permanent_loss_per_year, 0.95);
        let [low, high] = judged
            .permanent_loss_interval
            .unwrap_or([exact.estimate; 2]);
        Estimate { low, high, ..exact }
    }

    /// The expected share of it that is lost for good within a year. None for a service.
    #[doc(hidden)]
    pub fn share_destroyed(&self) -> Option<Estimate> {
        // A loss may take only a part of the data, so the probability is scaled by the mean part. That mix of causes is
        // taken at the central values, which is simpler and changes little over the ranges.
        let weight = |cause: &DisasterCause| cause.per_year * cause.permanent_loss;
        let taken = |cause: &DisasterCause| weight(cause) * cause.share_lost.unwrap_or(1.0);
        let causes = self.causes.iter();
        // An only copy belongs to another store, and is no part of this data set's permanent loss.
        let causes = causes.filter(|cause| cause.cause != DisasterKind::OnlyCopy);
        let (taken, all): (f64, f64) = (causes.clone().map(taken).sum(), causes.map(weight).sum());
        let share = if all > 0.0 { taken / all } else { 1.0 };
        (!self.is_of_service()).then(|| self.expected_permanent_loss().scaled(share))
    }

    /// Whether a store has one copy and no backup: another store of its services, or the data set
    /// itself.
    #[doc(hidden)]
    pub fn has_single_copy(&self) -> bool {
        let is_alone = self
            .facts
            .is_some_and(|facts| facts.copies == 1 && facts.backups == 0);
        self.deciding(Objective::Rpo).any(|cause| {
            cause.cause == DisasterKind::OnlyCopy
                || cause.cause == DisasterKind::NodeFailures && is_alone
        })
    }

    /// The warning that no RPO holds because failed servers can destroy all copies, and there is no backup.
    #[doc(hidden)]
    pub fn lack_of_backup(&self) -> Option<Diagnostic> {
        let warning = if self.has_single_copy() {
            Diagnostic::warning("disaster-single-copy")
        } else {
            let facts = self.facts.filter(|facts| facts.backups == 0)?;
            let mut causes = self.deciding(Objective::Rpo);
            let cause = causes.find(|cause| cause.cause == DisasterKind::NodeFailures)?;
            let warning = Diagnostic::warning("disaster-few-copies").value("copies", facts.copies);
            // The mean years between two events, to two significant digits.
            let years = |per_year: f64| range::rounded(1.0 / per_year, 2) as u64;
            warning
                .value("years", years(cause.per_year))
                .value("covered_years", years(facts.negligible_per_year))
        };
        // The default data set of a built-in design also answers for the other stores of its services,
        // such as a cache. The warning then names the store at risk.
        let store = self
            .deciding(Objective::Rpo)
            .find_map(|cause| cause.store.as_ref());
        // For a service, the warning keeps the name under which the user has set its target.
        let store = store.filter(|_| !self.is_of_service());
        Some(warning.value("data", store.unwrap_or(&self.data)))
    }

    /// Whether its permanent loss is all that is asked: it has no target, no backup and no disaster.
    #[doc(hidden)]
    pub fn is_only_about_servers(&self) -> bool {
        let is_bare = |facts: DataFacts| facts.backups == 0 && !facts.counts_disasters;
        self.facts.is_some_and(is_bare) && self.targets().next().is_none()
    }

    /// Whether failed servers destroy its copies mostly together, which faster rebuilds do not prevent.
    #[doc(hidden)]
    pub fn is_lost_together(&self) -> bool {
        let mut shares = self
            .causes
            .iter()
            .filter_map(|cause| cause.share_correlated);
        shares.any(|share| share > 0.5)
    }

    /// The share of the data that failed servers destroy at a time, if that is not all of it.
    #[doc(hidden)]
    pub fn share_lost(&self) -> Option<f64> {
        self.causes.iter().find_map(|cause| cause.share_lost)
    }

    /// The RPO with its interval. It reads this value's own figures, so that a sweep can report both: the central RPO
    /// from `self`, and the one that verdicts use from [`Self::judged`]. The worst cause sets each end. What is unknown
    /// or unprotected is infinite.
    #[doc(hidden)]
    pub fn rpo_estimate_s(&self) -> Estimate {
        let exact = Estimate::exact(self.rpo_s.unwrap_or(f64::INFINITY), 0.95);
        let ends_s = |cause: &DisasterCause| {
            let ends_s = cause.rpo_interval_s.unwrap_or([cause.rpo_s; 2]);
            ends_s.map(|end_s| end_s.unwrap_or(f64::INFINITY))
        };
        let all = self.own_deciding(Objective::Rpo).map(ends_s);
        let longest = all.reduce(|[low, high], [other_low, other_high]| {
            [low.max(other_low), high.max(other_high)]
        });
        longest.map_or(exact, |[low, high]| Estimate { low, high, ..exact })
    }

    /// The causes that decide an objective, in the figures that verdicts use.
    fn deciding(&self, objective: Objective) -> impl Iterator<Item = &DisasterCause> {
        self.judged().own_deciding(objective)
    }

    /// The same among its own causes, whether or not it has `expected`.
    fn own_deciding(&self, objective: Objective) -> impl Iterator<Item = &DisasterCause> {
        self.causes
            .iter()
            .filter(move |cause| cause.counts_for(objective, self.negligible_per_year()))
    }

    fn negligible_per_year(&self) -> f64 {
        self.facts
            .map_or(NEGLIGIBLE_PER_YEAR, |facts| facts.negligible_per_year)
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
            // Unlike `max_by`, this gives a tie to the cause that is listed first.
            .min_by(|a, b| rank(b).total_cmp(&rank(a)))
    }

    #[doc(hidden)]
    pub fn value_s(&self, objective: Objective) -> Option<f64> {
        [self.judged().rpo_s, self.judged().rto_s][objective as usize]
    }

    #[doc(hidden)]
    pub fn target_s(&self, objective: Objective) -> Option<f64> {
        [self.rpo_target_s, self.rto_target_s][objective as usize]
    }

    /// The worst verdict of the deciding causes. A miss stays undecided if its cause may be too rare to
    /// count.
    #[doc(hidden)]
    pub fn status(&self, objective: Objective, target_s: f64) -> TargetStatus {
        self.deciding(objective)
            .map(|cause| match cause.status(objective, target_s) {
                TargetStatus::Missed if cause.may_be_negligible(self.negligible_per_year()) => {
                    TargetStatus::Undecided
                }
                status => status,
            })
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
        let [lost_now, lost_before] =
            [self, before].map(|data| data.judged().permanent_loss_per_year);
        exceeds(lost_now, lost_before) || Objective::BOTH.into_iter().any(is_longer)
    }

    /// Whether it is a step back from an earlier design: the verdict on a target is worse, or a target
    /// is not met and the protection is worse in any respect.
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
