//! The evaluation of a design: it chooses the engines and fills in the record, a [`RunOutcome`].
//!
//! See docs/contributing/architecture.md#from-scenario-to-figures.

use super::forecaster::{Design, Forecaster};
use super::request::Request;
use super::select::{self, EngineChoice};
use super::share::Shares;
use super::{ProgressObserver, RunConfig, RunError, RunOutcome, disaster, failover, main_service};
use crate::scenario::{Files, Scenario};

/// The work of a [`glance`]. It is counted in events, so the result is the same on every machine.
const GLANCE_EVENTS: u64 = 25_000;
/// The simulation runs that measure the events per run. Fewer give no confidence interval.
const PILOT_RUNS: u64 = 2;

/// What an evaluation is for. This sets the work at the central values, and does not affect a forecast.
#[derive(Clone, Copy, PartialEq)]
pub enum Purpose {
    /// A single design.
    Alone,
    /// One of several designs on common random numbers.
    Compared,
    /// The same, but a small Markov chain is solved in full, also with a fixed sample size.
    Claim,
    /// A single design, whose Markov chain is solved also with a fixed sample size.
    UndecidedClaim,
    /// A point of a sweep, whose row has all the configured replications.
    Point,
}

/// Evaluates some designs with the same effort, random numbers and drawn inputs.
pub struct Evaluator {
    choice: EngineChoice,
    config: RunConfig,
    purpose: Purpose,
    forecaster: Option<Forecaster>,
}

impl Evaluator {
    /// The first design supplies what the request leaves open.
    pub fn new(
        request: &Request,
        designs: &[Design<'_>],
        purpose: Purpose,
    ) -> Result<Evaluator, RunError> {
        let config = request.effort(designs[0].0, u64::MAX);
        Ok(Evaluator {
            choice: request.asked()?,
            forecaster: Forecaster::new(designs, &config),
            config,
            purpose,
        })
    }

    /// For a caller that reads no mean over the ranges.
    #[must_use]
    pub fn without_forecast(self) -> Evaluator {
        Evaluator {
            forecaster: None,
            ..self
        }
    }

    /// The whole record.
    pub fn record(
        &self,
        design: Design<'_>,
        observer: &dyn ProgressObserver,
    ) -> Result<RunOutcome, RunError> {
        let mut record = self.availability(design, observer)?;
        add_failover(&mut record, (design.0, design.1), observer);
        add_recovery(&mut record, (design.0, design.1), observer);
        Ok(record)
    }

    /// The record with what random failures cause: downtime, failed requests and lost writes.
    pub fn availability(
        &self,
        design: Design<'_>,
        observer: &dyn ProgressObserver,
    ) -> Result<RunOutcome, RunError> {
        let Some(forecaster) = &self.forecaster else {
            observer.about("downtime");
            return self.central(design, observer);
        };
        let stages = Shares::new(observer, 0, 2);
        let first = stages.begin("central values");
        let mut record = self.central(design, &first)?;
        first.end();
        forecaster.complete(&mut record, design, &stages.begin("forecast"))?;
        Ok(record)
    }

    /// Halves the sampling error of a record's forecasts, for a close decision. False if it has none.
    pub fn sharpen(
        &self,
        record: &mut RunOutcome,
        design: Design<'_>,
        observer: &dyn ProgressObserver,
    ) -> Result<bool, RunError> {
        if let Some(forecaster) = &self.forecaster {
            observer.about("forecast");
            forecaster
                .clone()
                .with_more_effort()
                .complete(record, design, observer)?;
            main_service::renew(record);
        }
        Ok(self.forecaster.is_some())
    }

    fn central(
        &self,
        (scenario, files): Design<'_>,
        observer: &dyn ProgressObserver,
    ) -> Result<RunOutcome, RunError> {
        let (choice, config) = (self.choice, &self.config);
        match self.purpose {
            Purpose::UndecidedClaim if choice.counted => {
                select::auto(scenario, files, config, false, observer)
            }
            Purpose::Alone | Purpose::UndecidedClaim => {
                choice.alone(scenario, files, config, observer)
            }
            Purpose::Claim if select::has_small_chain(scenario, files, config, observer)? => {
                select::auto(scenario, files, config, false, observer)
            }
            Purpose::Compared | Purpose::Claim => {
                choice.side_by_side(scenario, files, config, observer)
            }
            Purpose::Point => choice.among_many(scenario, files, config, observer),
        }
    }
}

/// Adds the failover time of each service to a record.
pub fn add_failover(
    record: &mut RunOutcome,
    design: (&Scenario, &dyn Files),
    observer: &dyn ProgressObserver,
) {
    observer.about("failover time");
    failover::add(record, design, observer.stop());
}

/// Adds RPO, RTO and permanent loss of each data set.
pub fn add_recovery(
    record: &mut RunOutcome,
    design: (&Scenario, &dyn Files),
    observer: &dyn ProgressObserver,
) {
    if !design.0.data_sets.is_empty() {
        observer.about("disaster recovery");
        record.disaster_recovery = disaster::of(design, record.seed, observer.stop());
    }
}

/// Whether the services of a design are sampled together. Leaving out one of them, or the lost
/// writes, then changes the random numbers of the others.
pub fn is_sampled_jointly(scenario: &Scenario) -> bool {
    !scenario.ranges().is_empty() || !scenario.environment.applied.is_empty()
}

/// A first estimate of the downtime at the central values: a few incidents, or a plain simulation with
/// fewer runs. Their length is kept, because downtime can depend on it.
pub fn glance(
    (scenario, files): Design<'_>,
    observer: &dyn ProgressObserver,
) -> Result<RunOutcome, RunError> {
    let mut scenario = scenario.clone();
    scenario.counts_data_loss = false;
    if !scenario.load_feeds_back() {
        scenario
            .services
            .iter_mut()
            .for_each(|spec| spec.demand = None);
    }
    let config = |runs: u64| Request::default().effort(&scenario, runs);
    if let Some(record) = select::at_a_glance(&scenario, files, &config(PILOT_RUNS), observer)? {
        return Ok(record);
    }
    let simulate = |runs: u64| super::run(&scenario, files, &config(runs), observer);
    let pilot = simulate(PILOT_RUNS)?;
    let runs = PILOT_RUNS * GLANCE_EVENTS.saturating_sub(pilot.events) / pilot.events.max(1);
    if runs > PILOT_RUNS {
        simulate(runs)
    } else {
        Ok(pilot)
    }
}
