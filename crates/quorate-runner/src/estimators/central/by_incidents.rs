//! The means from incident sampling, beside as little plain simulation as the distributions need.
//!
//! 1. A short simulation shows which services are mostly up. Only their incidents come to an end.
//! 2. Their incidents are sampled.
//! 3. If that leaves a service without a precise mean, the simulation goes on to its full length, and
//!    the other engines are tried.

use super::{CentralEstimator, Wanted, mostly_up, service_names};
use crate::estimators::simulation::{InterimAnalysis, PartialRun, run_until};
use crate::execution::RunError;
use crate::plan::{Budget, IncidentPrecision};
use crate::record::RunOutcome;
use crate::record::incident_sample::IncidentPlan;
use crate::record::precision::is_narrow;
use crate::record::refinement::Refinement;
use std::sync::Arc;

/// The fewest replications of a simulation beside incident sampling. With fewer, Student's 95% quantile
/// rises steeply: from 2.4 at eight to 3.2 at four.
const FEW_REPLICATIONS: u64 = 8;
/// That simulation doubles until it has this many events per configured replication.
const SHORT_EVENTS: u64 = 1_500;
/// Coarse means get the incidents of the replications divided by this.
const COARSE: u64 = 20;

#[derive(Clone, Copy)]
pub(crate) struct IncidentEffort<'a> {
    /// For services whose means do not come from incidents.
    pub budget: Budget,
    /// The plan of the design that this one is compared with.
    pub plan: Option<&'a Arc<IncidentPlan>>,
    /// Whether distributions are read, such as that of failover times.
    pub with_distributions: bool,
    pub precision: IncidentPrecision,
}

impl IncidentEffort<'_> {
    pub fn new(budget: Budget) -> Self {
        IncidentEffort {
            budget,
            plan: None,
            with_distributions: true,
            precision: IncidentPrecision::Full,
        }
    }

    /// The replications whose effort the incidents get, of those that are `configured`.
    fn replications(&self, configured: u64) -> u64 {
        match self.precision {
            IncidentPrecision::Full => configured,
            IncidentPrecision::Coarse => {
                (configured / COARSE).max(configured.min(FEW_REPLICATIONS))
            }
        }
    }

    /// Whether the incidents have given a service a mean that needs no more work.
    fn is_answered(&self, sampled: Option<&Refinement>, service: &str) -> bool {
        let Some(Refinement::Incidents(all, _)) = sampled else {
            return false;
        };
        all.services.iter().any(|(name, means)| {
            name == service
                && means.unavailability.estimate > 0.0
                && (self.precision == IncidentPrecision::Coarse || is_narrow(&means.unavailability))
        })
    }
}

impl CentralEstimator<'_> {
    pub fn by_incidents(
        &self,
        wanted: Wanted<'_>,
        effort: IncidentEffort<'_>,
    ) -> Result<RunOutcome, RunError> {
        let configured = self.config.replications;
        let events = SHORT_EVENTS * configured * u64::from(effort.with_distributions);
        let partial = self.simulate_until(InterimAnalysis {
            partial: None,
            first: FEW_REPLICATIONS,
            is_enough: &|run| run.events >= events,
        })?;
        let short = partial.in_full();

        let refiner = self.refiner().sized(effort.replications(configured));
        let names = mostly_up(&short, wanted);
        let sampled = if names.is_empty() || short.interrupted {
            None
        } else {
            refiner.incidents_by_plan(&names, effort.plan)?
        };

        let unanswered = service_names(&short, |name, _| {
            wanted(name) && !effort.is_answered(sampled.as_ref(), name)
        });
        let simulated = if unanswered.is_empty() || short.interrupted || self.is_stopped() {
            short
        } else {
            let rest = InterimAnalysis {
                partial: Some(partial),
                first: configured,
                is_enough: &|_| false,
            };
            self.simulate_until(rest)?.finish()
        };
        self.refined_by_sampling(simulated.refined_by(sampled), wanted, &effort.budget)
    }

    fn simulate_until(&self, rule: InterimAnalysis<'_>) -> Result<PartialRun, RunError> {
        run_until(
            self.scenario,
            self.files,
            self.config,
            Some(rule),
            self.observer,
        )
    }
}
