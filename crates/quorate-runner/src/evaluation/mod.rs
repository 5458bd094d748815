//! Evaluates a design. [`Evaluator::evaluate`] is the whole path from a scenario to its record.
//!
//! Uncertain inputs have *ranges*. The *central values* are the best guesses within them, and a
//! *forecast* is the distribution of a figure over the ranges. To *refine* a simulated mean is to
//! replace it by a more precise one, from a slower method.
//!
//! A search for a better design first estimates its many [`variants`] or their [`savings`] roughly,
//! within an [`Allowance`], and takes the whole record only of its answer.
//!
//! See docs/contributing/architecture.md#from-scenario-to-figures.

mod allowance;
pub mod savings;
mod sequential;
mod shortcuts;
pub mod typical_outage;
pub mod variants;

pub use allowance::Allowance;
pub use shortcuts::is_sampled_jointly;

use crate::design::Design;
use crate::estimators::central::CentralEstimator;
use crate::estimators::few_runs;
use crate::estimators::forecaster::{Baseline, Forecaster};
use crate::execution::{ProgressObserver, RunConfig, RunError, SplitProgress};
use crate::experiments::{disaster, failover};
use crate::plan::request::Request;
use crate::plan::{Budget, Plan, Purpose, RangeMethod, Task};
use crate::record::RunOutcome;
use crate::record::assembly::RecordParts;
use crate::record::forecasts::{ForecastResult, ServiceForecast};
use quorate_core::scenario::Scenario;

/// Four times the work halves the sampling error.
pub const HALVING: u64 = 4;
/// Enough replications to tell a service that is down for months from one that is down for hours.
const TOKEN_REPLICATIONS: u64 = 4;
/// The full sample is this many times as large as a preview's.
const PREVIEW_RATIO: u64 = 30;
/// Fewer replications give no interval worth showing.
const MIN_PREVIEW_REPLICATIONS: u64 = 8;

/// The experiments whose results a record contains.
#[derive(Clone, Copy)]
pub struct Experiments {
    /// The failover time of each service.
    pub failover: bool,
    /// RPO, RTO and permanent loss of each data set.
    pub recovery: bool,
}

impl Experiments {
    const ALL: Experiments = Experiments {
        failover: true,
        recovery: true,
    };
    const NONE: Experiments = Experiments {
        failover: false,
        recovery: false,
    };
}

/// Evaluates some designs with the same effort, random numbers and drawn inputs.
#[derive(Clone)]
pub struct Evaluator {
    task: Task,
    /// Present exactly if the task needs a forecast.
    forecaster: Option<Forecaster>,
}

impl Evaluator {
    /// Creates an evaluator. The first design supplies the defaults of the request.
    pub fn new(
        request: &Request,
        designs: &[Design<'_>],
        purpose: Purpose,
    ) -> Result<Evaluator, RunError> {
        let task = Task::new(request, designs[0].scenario, purpose)?;
        Ok(Evaluator::of_task(task, designs))
    }

    /// An evaluator of a baseline, for callers without a request.
    pub fn of_config(config: &RunConfig, designs: &[Design<'_>]) -> Evaluator {
        Evaluator::of_task(Task::of_baseline(config), designs)
    }

    fn of_task(task: Task, designs: &[Design<'_>]) -> Evaluator {
        let forecaster = Forecaster::new(designs, &task.config);
        Evaluator {
            task: Task {
                needs_forecast: forecaster.is_some(),
                ..task
            },
            forecaster,
        }
    }

    /// Plans, estimates, runs the experiments, and assembles the record.
    pub fn evaluate(
        &self,
        design: Design<'_>,
        experiments: Experiments,
        observer: &dyn ProgressObserver,
    ) -> Result<RunOutcome, RunError> {
        let plan = Plan::new(&self.task, design.scenario);
        let (central, forecasts) = self.estimate(&plan, design, observer)?;
        let seed = central.seed;
        // The recovery experiment normally adds samples until it can tell whether the RPO and RTO
        // targets are met. A quick run does not pay for that, and the record of a point of a sweep
        // must not depend on the targets, because it serves several.
        let is_sweep_point = self.task.purpose == Purpose::Point;
        let growth = if self.task.is_quick || is_sweep_point {
            disaster::SampleGrowth::Fixed
        } else {
            disaster::SampleGrowth::UntilDecided
        };
        let parts = RecordParts {
            central,
            forecasts,
            failover: (experiments.failover).then(|| failover::examine(design, seed, observer)),
        };
        let record = RunOutcome::assemble(parts, design.scenario, plan.warnings);
        if !experiments.recovery {
            return Ok(record);
        }
        let recovery = disaster::examine(design, &record, growth, observer);
        Ok(record.with_recovery(recovery))
    }

    /// The whole record.
    pub fn record(
        &self,
        design: Design<'_>,
        observer: &dyn ProgressObserver,
    ) -> Result<RunOutcome, RunError> {
        self.evaluate(design, Experiments::ALL, observer)
    }

    /// The record with only what random failures cause: downtime, failed requests and lost writes.
    pub fn availability(
        &self,
        design: Design<'_>,
        observer: &dyn ProgressObserver,
    ) -> Result<RunOutcome, RunError> {
        self.evaluate(design, Experiments::NONE, observer)
    }

    /// The run at the central values, and the forecasts if the plan has any.
    fn estimate(
        &self,
        plan: &Plan,
        design: Design<'_>,
        observer: &dyn ProgressObserver,
    ) -> Result<(RunOutcome, Option<ForecastResult>), RunError> {
        if plan.ranges == RangeMethod::Skip {
            observer.about("downtime");
            return Ok((self.central(design, observer).estimate(plan)?, None));
        }
        // If a forecast would cost too much, a few plain runs stand in for it, with a warning.
        if plan.ranges == RangeMethod::ForecastIfAffordable
            && let Some(few) = few_runs::instead_of_forecast(design, self.config(), observer)?
        {
            return Ok((few.run, Some(ForecastResult::LeftOut(Some(few.warning)))));
        }
        let (stages_done, stage_count) = (0, 2);
        let stages = SplitProgress::new(observer, stages_done, stage_count);
        let first = stages.begin("central values");
        let central = self.central(design, &first).estimate(plan)?;
        first.end();
        let forecasts = self.forecast(&central, design, &stages.begin("forecast"))?;
        Ok((central, forecasts))
    }

    fn central<'a>(
        &'a self,
        design: Design<'a>,
        observer: &'a dyn ProgressObserver,
    ) -> CentralEstimator<'a> {
        CentralEstimator {
            scenario: design.scenario,
            files: design.files,
            config: self.config(),
            observer,
        }
    }

    /// The forecasts of the services of a run at the `central` values. None without ranges.
    fn forecast(
        &self,
        central: &RunOutcome,
        design: Design<'_>,
        observer: &dyn ProgressObserver,
    ) -> Result<Option<ForecastResult>, RunError> {
        let Some(forecaster) = &self.forecaster else {
            return Ok(None);
        };
        if central.interrupted {
            return Ok(Some(ForecastResult::LeftOut(None)));
        }
        let names = Vec::from_iter(central.services.iter().map(|(name, _)| name.clone()));
        match forecaster.forecast(design, &names, central, observer) {
            Err(RunError::Interrupted) => Ok(Some(ForecastResult::Interrupted)),
            forecasts => Ok(Some(ForecastResult::Complete(forecasts?))),
        }
    }

    /// A run at the `central` values with the forecasts of its services, if the design has ranges.
    pub fn forecasted(
        &self,
        central: RunOutcome,
        design: Design<'_>,
        observer: &dyn ProgressObserver,
    ) -> Result<RunOutcome, RunError> {
        if self.has_ranges() {
            observer.about("forecast");
        }
        Ok(match self.forecast(&central, design, observer)? {
            Some(forecasts) => central.with_forecasts(forecasts),
            None => central,
        })
    }

    /// Forecasts with half the sampling error of a record's, for a close decision. None if it has none.
    pub fn sharper_forecast(
        &self,
        record: &RunOutcome,
        design: Design<'_>,
        observer: &dyn ProgressObserver,
    ) -> Result<Option<ForecastResult>, RunError> {
        let mut services = record.services.iter();
        if services.all(|(_, service)| service.forecast.is_none()) {
            return Ok(None);
        }
        observer.about("forecast");
        self.sized(self.config().replications.saturating_mul(HALVING))
            .forecast(record, design, observer)
    }

    /// The forecast of a variant, which shares its sampling error with the record of its baseline.
    pub fn forecast_variant(
        &self,
        variant: Design<'_>,
        service: &str,
        baseline: Baseline<'_>,
        observer: &dyn ProgressObserver,
    ) -> Result<Option<ServiceForecast>, RunError> {
        let Some(forecaster) = &self.forecaster else {
            return Ok(None);
        };
        forecaster.forecast_variant(variant, service, baseline, observer)
    }

    /// A design with its inputs at their `index`th plausible values.
    pub fn plausible(&self, design: Design<'_>, index: usize) -> Result<Scenario, RunError> {
        match &self.forecaster {
            Some(forecaster) => forecaster.plausible(design, index),
            None => Ok(design.scenario.clone()),
        }
    }

    pub fn config(&self) -> &RunConfig {
        &self.task.config
    }

    pub fn has_ranges(&self) -> bool {
        self.forecaster.is_some()
    }

    /// An evaluator of a variant, with the draws that it gets when it is run alone.
    #[must_use]
    pub fn of_variant(&self, variant: Design<'_>) -> Evaluator {
        Evaluator::of_task(self.task, &[variant])
    }

    /// A copy with its budgets scaled to this many replications.
    #[must_use]
    pub fn sized(&self, replications: u64) -> Evaluator {
        let forecaster = self.forecaster.clone();
        Evaluator {
            task: self.task.sized(replications),
            forecaster: forecaster.map(|forecaster| forecaster.sized(replications)),
        }
    }

    /// A cheaper evaluator, for checks whose figures are not shown. It runs plain simulation, which
    /// with `refines` is then refined within the small budget of a search's variant.
    #[must_use]
    pub fn rough(mut self, refines: bool) -> Evaluator {
        // `counted` fixes the number of replications, which rules out refinement.
        self.task.choice.counted = !refines;
        self.task.budget = Budget::AMONG_MANY;
        // Unless the user named an engine, the plan for a point of a sweep is plain simulation.
        self.task.purpose = Purpose::Point;
        self
    }

    /// For callers that read only the means over the ranges, if there are any. The run at the central
    /// values is then just long enough to tell the forecaster which services are often down.
    #[must_use]
    pub fn for_forecasts(mut self) -> Evaluator {
        if self.has_ranges() {
            // Fix the number of replications, so that the token run is neither extended nor refined.
            self.task.choice.counted = true;
            self.task.config = RunConfig {
                replications: TOKEN_REPLICATIONS,
                limit: TOKEN_REPLICATIONS,
                relative_error: None,
                ..self.task.config
            };
        }
        self
    }

    /// An evaluator of the same downtime from a small sample. None if the full one is hardly larger.
    pub fn preview(&self) -> Option<Evaluator> {
        let full = self.config().replications;
        let small = (full / PREVIEW_RATIO).max(MIN_PREVIEW_REPLICATIONS);
        (full >= 2 * small).then(|| self.sized(small).for_forecasts())
    }

    /// Skips the forecast, for callers that read no mean over the ranges.
    #[must_use]
    pub fn without_forecast(self) -> Evaluator {
        // Without designs there are no ranges, and so no forecaster.
        Evaluator::of_task(self.task, &[])
    }
}
