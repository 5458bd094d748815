//! What a result keeps of its incidents, for paired differences.
//!
//! *Incident sampling* injects each kind of fault into a healthy cluster, and simulates until it is
//! healthy again. A *variant* is a changed design. It is sampled with the same plan and random numbers,
//! so most of the noise cancels in the difference of each replication.

use crate::execution::RunConfig;
use quorate_engine::engine::incidents::{Allocation, BadRequests, IncidentTotals};
use quorate_engine::estimate::{Estimate, independent_difference, open_difference};
use std::sync::Arc;

/// A difference allows for an unobserved incident of this fraction of the largest one. Most of an
/// incident is the same in both designs.
const UNPAIRED: f64 = 0.1;
/// A difference is precise enough within this fraction of itself.
const ERROR_OF_DIFFERENCE: f64 = 0.2;
/// This fraction of the downtime also suffices, or a difference near zero would never be resolved.
const ERROR_OF_DOWNTIME: f64 = 0.005;

/// How the work of an estimate is divided. Variants of a design share one, which pairs their
/// incidents.
#[derive(Debug)]
pub struct IncidentPlan {
    /// The small first sample, from which the work is allocated to the kinds of faults.
    pub(crate) pilot: Arc<[IncidentTotals]>,
    /// Events of the incidents of the first stage.
    pub(crate) events: f64,
    /// The allocation and the replications of each stage.
    pub(crate) stages: Vec<(Allocation, u64)>,
    /// Whether it has only the first replications of another plan, for an early look at a difference.
    pub(crate) is_interim: bool,
}

/// The replications behind a service's means, as shares of the time.
#[derive(Debug)]
pub struct IncidentSample {
    pub plan: Arc<IncidentPlan>,
    pub mean: Estimate,
    pub(crate) shares: Vec<f64>,
    /// One sample for each kind of [`BadRequests`]; empty without a demand.
    pub(crate) requests: Vec<IncidentSample>,
    /// The largest contribution of one incident, in seconds.
    pub(crate) largest_s: f64,
    pub(crate) config: RunConfig,
}

impl IncidentSample {
    /// The sample of one kind of bad requests. None if the service has no demand, or if no request was
    /// bad, since such a sample gives no bound.
    pub(crate) fn requests(&self, kind: BadRequests) -> Option<&IncidentSample> {
        self.requests
            .get(kind as usize)
            .filter(|sample| sample.mean.estimate > 0.0)
    }

    /// This share minus the other's, replication by replication.
    pub fn minus(&self, other: &IncidentSample) -> Estimate {
        let is_interim = self.plan.is_interim || other.plan.is_interim;
        // Different lengths mean different plans, which do not pair. An interim sample is shorter too,
        // but pairs with the beginning of the other.
        if self.shares.len() != other.shares.len() && !is_interim {
            return independent_difference(&self.mean, &other.mean);
        }
        let paired = self.shares.iter().zip(&other.shares).map(|(a, b)| a - b);
        let unobserved_s = self.unobserved_s().max(other.unobserved_s());
        let unobserved = unobserved_s / self.config.horizon.seconds();
        // The mean of the differences, with an interval that allows for one unobserved incident.
        open_difference(paired, unobserved, self.config.confidence).clamped(-1.0, 1.0)
    }

    /// Whether the difference from a `variant` needs no more replications.
    pub fn resolves_difference(&self, variant: &IncidentSample) -> bool {
        let difference = self.minus(variant);
        let allowed = (ERROR_OF_DIFFERENCE * difference.estimate.abs())
            .max(ERROR_OF_DOWNTIME * self.mean.estimate);
        difference.half_width() <= allowed
    }

    /// The unavailability of a `variant`: its own, or this one plus their difference if that is more
    /// precise.
    pub fn mean_of(&self, variant: &IncidentSample) -> Estimate {
        // The variant is this mean minus the difference. Their errors are added as if independent,
        // which is an approximation. A result that may be zero or negative is of no use as an
        // unavailability.
        let shifted = independent_difference(&self.mean, &self.minus(variant));
        if shifted.low > 0.0 && shifted.half_width() < variant.mean.half_width() {
            shifted
        } else {
            variant.mean
        }
    }

    /// The factor on the work of this sample's plan that suits `config`. The configured replications
    /// only set the effort of incident sampling, and the minimum work of a plan grows with their square
    /// root, so this factor does too.
    pub(crate) fn relative_effort(&self, config: &RunConfig) -> f64 {
        (config.replications as f64 / self.config.replications as f64).sqrt()
    }

    /// The seconds by which one unobserved incident could change a difference from this sample.
    pub fn unobserved_s(&self) -> f64 {
        UNPAIRED * self.largest_s
    }
}
