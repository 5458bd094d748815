//! Data that can be destroyed, and its backups. Such events are too rare to sample, so their rates
//! and outcomes are calculated. See docs/contributing/algorithms.md#disaster-recovery.

mod copy_loss;
mod placement;
mod restore;

use super::dependency::Dependency;
use super::{Group, Scenario};
use crate::automaton::{Distribution, Nanos};
pub(super) use placement::Placement;
pub use restore::{Restore, Restored, covering};

/// RPO and RTO hold for this share of the events of one cause.
pub const COVERED: f64 = 0.9;
/// The share of a node's failures that destroy its replica, where a scenario states none.
pub const ASSUMED_DESTROYED: &str = "5%";
/// Less downtime a year than this is left out: so rare an outage would only widen every interval.
const NEGLIGIBLE_S: f64 = 0.1;

/// One `[data.NAME]` table.
#[derive(Clone, Debug)]
pub struct DataSet {
    pub name: String,
    /// The physical nodes that hold replicas; none if a storage component holds the only one.
    pub nodes: Vec<usize>,
    /// How many of them hold each piece.
    pub copies: usize,
    pub(super) placement: Placement,
    /// The time to make a new copy.
    pub rebuild_s: f64,
    /// Whether a destroyed replica is rebuilt on another node, without waiting for the repair.
    pub has_spare: bool,
    /// The services that are down while it is restored.
    pub services: Vec<String>,
    /// The share of the failures of a node that destroy its replica.
    pub destroyed: f64,
    /// How often that happens to its least reliable node.
    pub destroyed_per_year: f64,
    /// The freshest first.
    pub backups: Vec<Backup>,
    pub hazards: Vec<Hazard>,
    /// The time until servers stand in place of a lost site.
    pub replace_site_s: f64,
    /// The downtime after a permanent loss, until the services go on without the data.
    pub start_over_s: f64,
    /// Whether that and the restores count as downtime of the services.
    pub adds_downtime: bool,
    /// Whether it stands in for a description of the user's own.
    pub is_fallback: bool,
    /// The share of the failures of all copies that are correlated failures.
    pub share_correlated: f64,
    pub rpo_target_s: Option<f64>,
    pub rto_target_s: Option<f64>,
    /// The keys that have their assumed default, and its text.
    pub defaults: Vec<(&'static str, &'static str)>,
}

/// A periodic copy.
#[derive(Clone, Debug)]
pub struct Backup {
    pub name: String,
    pub every_s: f64,
    pub restore_s: f64,
    pub works: f64,
    /// The nodes whose site it is in; none for a place of its own.
    pub near: Vec<usize>,
    /// False for periodic replication, which repeats a mistake.
    pub keeps_history: bool,
}

/// What can destroy replicas.
#[derive(Clone, Debug)]
pub enum HazardKind {
    /// An operator destroys all of them.
    Mistake,
    /// Failures destroy all copies of a piece before one is rebuilt.
    NodeFailures,
    /// A site is destroyed with all that is in it.
    SiteLoss(Group),
}

#[derive(Clone, Debug)]
pub struct Hazard {
    pub kind: HazardKind,
    pub rate_per_s: f64,
    /// `None` if a replica survives.
    pub restore: Option<Restore>,
}

impl DataSet {
    /// Whether mistakes or the loss of a site are among its hazards.
    pub fn has_disasters(&self) -> bool {
        let mut kinds = self.hazards.iter().map(|hazard| &hazard.kind);
        kinds.any(|kind| !matches!(kind, HazardKind::NodeFailures))
    }

    /// The share of it that is gone when failures have destroyed all copies of a piece.
    pub fn share_of_one_piece(&self) -> f64 {
        1.0 / self.copy_sets_within(&self.nodes).max(1.0)
    }

    /// How many sets of these nodes hold all copies of some piece.
    fn copy_sets_within(&self, nodes: &[usize]) -> f64 {
        self.placement.copy_sets(&self.nodes, self.copies, nodes)
    }

    /// The probability that it is lost for good within a year.
    pub fn permanent_loss_per_year(&self) -> f64 {
        -libm::expm1(-self.permanent_loss_rate_per_s(|_| 1.0) * Nanos::SECONDS_PER_YEAR)
    }

    /// The mean share of it that such a loss takes.
    pub fn share_of_permanent_loss(&self) -> f64 {
        let taken = self.permanent_loss_rate_per_s(|hazard| match hazard.kind {
            HazardKind::NodeFailures => self.share_of_one_piece(),
            HazardKind::Mistake | HazardKind::SiteLoss(_) => 1.0,
        });
        let all = self.permanent_loss_rate_per_s(|_| 1.0);
        if all > 0.0 { taken / all } else { 1.0 }
    }

    fn permanent_loss_rate_per_s(&self, weight: impl Fn(&Hazard) -> f64) -> f64 {
        let of_hazard = |hazard: &Hazard| {
            Some(weight(hazard) * hazard.rate_per_s * hazard.restore.as_ref()?.permanent)
        };
        let rates = self.hazards.iter().filter_map(of_hazard);
        rates.fold(0.0, |sum, rate| sum + rate)
    }

    /// Its restores as a component that fails at random; `None` if their downtime is negligible. With
    /// ranges it never is, because the part must exist at all inputs or at none.
    pub(super) fn restores(&self, has_ranges: bool) -> Option<Dependency> {
        if !self.adds_downtime {
            return None;
        }
        let mut parts = Vec::new();
        for hazard in &self.hazards {
            let outages = hazard
                .restore
                .iter()
                .flat_map(|restore| restore.outages(self.start_over_s));
            let outages = outages.map(|(share, value)| (share * hazard.rate_per_s, value));
            parts.extend(outages.filter(|(rate, value)| *rate > 0.0 && *value > 0.0));
        }
        let total: f64 = parts.iter().map(|(rate, _)| rate).sum();
        let part = |(rate, value)| (rate / total, Distribution::Deterministic { value });
        let share_down: f64 = parts.iter().map(|(rate, value)| rate * value).sum();
        let negligible_s = if has_ranges { 0.0 } else { NEGLIGIBLE_S };
        (share_down * Nanos::SECONDS_PER_YEAR > negligible_s).then(|| Dependency {
            name: self.name.clone(),
            failure: Distribution::Exponential { mean: 1.0 / total },
            repair: Distribution::Mixture {
                parts: parts.into_iter().map(part).collect(),
            },
            ages: None,
            is_component: true,
            is_data: true,
        })
    }
}

impl Scenario {
    /// The mean time to failure of the least reliable of these nodes.
    #[doc(hidden)]
    pub fn shortest_life_s(&self, nodes: &[usize]) -> f64 {
        let lives_s = nodes.iter().map(|node| self.nodes[*node].failure.mean());
        lives_s.fold(f64::INFINITY, f64::min)
    }

    /// Whether it says more of recovery than a template does: a target, a backup, a disaster or its own data set.
    #[doc(hidden)]
    pub fn describes_recovery(&self) -> bool {
        let is_own =
            |data: &DataSet| !data.is_fallback || data.has_disasters() || !data.backups.is_empty();
        self.has_recovery_targets() || self.data_sets.iter().any(is_own)
    }

    /// Whether a data set or a service states an RPO or an RTO.
    #[doc(hidden)]
    pub fn has_recovery_targets(&self) -> bool {
        !self.rpo_targets_s.is_empty()
            || self
                .data_sets
                .iter()
                .any(|set| set.rpo_target_s.or(set.rto_target_s).is_some())
    }
}
