//! Cheaper evaluations, for callers that read only a part of a record.
//!
//! The *central values* of a design are the best guesses of its uncertain inputs. To *refine* a
//! simulated mean is to replace it by a more precise one, from slower methods that share a budget.

use super::Evaluator;
use crate::design::Design;
use crate::design::part::Read;
use crate::execution::{ProgressObserver, RunError};
use crate::plan::{Budget, Plan};
use crate::record::{RunOutcome, paired, precision};
use quorate_core::scenario::Scenario;

/// The size of the short run that ranks services. It borrows the smallest sample from which a paired
/// comparison judges a change.
const RANKING_REPLICATIONS: u64 = paired::FEWEST;

impl Evaluator {
    /// Like [`Self::availability`], but evaluates only the slice that `read` selects if that gives
    /// the same figures.
    pub fn availability_of(
        &self,
        read: &Read,
        design: Design<'_>,
        observer: &dyn ProgressObserver,
    ) -> Result<RunOutcome, RunError> {
        if is_sampled_jointly(design.scenario) {
            return self.availability(design, observer);
        }
        let part = read.of(design.scenario, design.files);
        let refines = self.task.refines();
        // If the slice needs refinement, the whole design must be run after it. A slice with most of
        // the protocols saves too little to risk that.
        if refines && 2 * part.protocols.len() > design.scenario.protocols.len() {
            return self.availability(design, observer);
        }
        // All imprecise services are refined from one budget, so a refined slice would get other figures
        // than the whole design. Run it with no budget, and keep it only if it needs none.
        let mut unrefined = self.clone();
        unrefined.task.budget.events = 0;
        let record = unrefined.availability(design.with_scenario(&part), observer)?;
        let is_final = record.services.iter().all(|(_, service)| {
            precision::is_precise(service) && !precision::needs_incidents(service)
        });
        if is_final || record.interrupted || !refines {
            return Ok(record);
        }
        self.availability(design, observer)
    }

    /// A run at the central values that is just precise enough to tell which service is down longest:
    /// a short one if that measures the worst service well, and otherwise one of full size.
    pub fn ranking(
        &self,
        design: Design<'_>,
        observer: &dyn ProgressObserver,
    ) -> Result<RunOutcome, RunError> {
        let mut short = self.sized(self.config().replications.min(RANKING_REPLICATIONS));
        // Take the small budget of one variant among the many of a search, without any further
        // simulation. What remains is the solving of small Markov chains.
        short.task.budget = Budget {
            events: 0,
            ..Budget::AMONG_MANY
        };
        let run = short.central_values(design, observer)?;
        let mut shares = (run.services.iter()).map(|(_, service)| service.unavailability);
        let highest = (shares.clone()).fold(0.0, |highest, share| share.high.max(highest));
        if shares.any(|share| share.high == highest && precision::is_narrow(&share)) {
            return Ok(run);
        }
        self.central_values(design, observer)
    }

    /// Estimates the design at its central values, and adds labels and warnings. It skips the forecast
    /// over the ranges of the inputs and the experiments, which a ranking does not read.
    fn central_values(
        &self,
        design: Design<'_>,
        observer: &dyn ProgressObserver,
    ) -> Result<RunOutcome, RunError> {
        let plan = Plan::new(&self.task, design.scenario);
        let run = self.central(design, observer).estimate(&plan)?;
        Ok(run.described(design.scenario, plan.warnings))
    }
}

/// Whether the services of a design are sampled together. Leaving out one of them, or the lost
/// writes, then changes the random numbers of the others.
pub fn is_sampled_jointly(scenario: &Scenario) -> bool {
    // Uncertain inputs call for a forecast, and an environment (realistic sources of downtime, such as
    // deploys, from a failure profile) for incident sampling. Both follow all services in one sample,
    // and divide their work by what they see in any of them.
    let has_uncertain_inputs = !scenario.ranges().is_empty();
    let has_environment = !scenario.environment.applied.is_empty();
    has_uncertain_inputs || has_environment
}
