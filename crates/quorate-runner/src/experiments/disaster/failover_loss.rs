//! The RPO of failures that leave the replicas intact: the loss of writes that is exceeded once in a century. A
//! percentile of all losses would let many small ones hide those of a partition.
//!
//! The losses are sampled either with each uncertain input at its *central value*, or *over the ranges* of the
//! inputs. The sampling has fixed settings instead of the user's, so that every command gives the same verdict on
//! an RPO. A system *follows writes* if its model tracks which replicas hold them.
//!
//! See docs/contributing/algorithms.md#disaster-recovery.

use crate::design::Design;
use crate::design::part::{for_incidents, without_requests};
use crate::estimators::forecaster::Forecaster;
use crate::estimators::incidents::Incidents;
use crate::estimators::simulation;
use crate::execution::{ProgressObserver, RunConfig, RunError};
use crate::record::RunOutcome;
use crate::record::data_loss::LostWrites;
use crate::record::loss_sizes::{CenturyLoss, LossSizes};
use crate::record::precision::MOSTLY_UP;
use quorate_core::automaton::Nanos;
use quorate_core::scenario::Scenario;
use std::collections::BTreeMap;
use std::sync::OnceLock;
use std::sync::atomic::AtomicBool;

/// The size of the sample at an effort of 1, which is that of a normal run of the built-in designs: 3,000 years, or
/// 30 centuries.
const REPLICATIONS: u64 = 300;
const YEARS_PER_RUN: f64 = 10.0;
/// A short plain simulation of this many replications tells which services follow writes, and which are down too
/// often for incident sampling.
const TRIAL_REPLICATIONS: u64 = 4;

/// The losses of the systems that one service depends on. The default value stands for unknown losses.
#[derive(Clone, Copy, Default)]
pub(super) struct FailoverLosses {
    /// How often writes are lost.
    pub per_year: f64,
    /// The mean loss, in seconds of writes.
    pub mean_s: Option<f64>,
    pub century: CenturyLoss,
}

impl FailoverLosses {
    fn new(lost: Option<LostWrites>, sizes: &LossSizes) -> Option<FailoverLosses> {
        let (per_year, lost_s) = (lost?.data_loss_events.estimate, lost?.lost_seconds.estimate);
        Some(FailoverLosses {
            per_year,
            mean_s: (per_year > 0.0).then(|| lost_s / per_year),
            century: sizes.century,
        })
    }
}

/// By service. One that is missing has no system that follows writes.
pub(super) type ByService = BTreeMap<String, FailoverLosses>;

/// The losses, or why they could not be simulated.
pub(super) type Sampled = Result<ByService, String>;

pub(super) struct LossSampler<'a> {
    /// Its scenario must have `counts_data_loss` set.
    design: Design<'a>,
    seed: u64,
    stop: &'a AtomicBool,
    /// The part of the scenario that the services depend on, without requests.
    part: Scenario,
    /// Simulated when it is first needed.
    trial: OnceLock<Result<RunOutcome, String>>,
}

/// The sampler observes itself: it shows no progress, and can be stopped.
impl ProgressObserver for LossSampler<'_> {
    fn progress(&self, _: u64, _: u64) {}

    fn stop(&self) -> &AtomicBool {
        self.stop
    }

    fn reads_rows(&self) -> bool {
        false
    }
}

impl<'a> LossSampler<'a> {
    pub fn new(design: Design<'a>, services: &[String], seed: u64, stop: &'a AtomicBool) -> Self {
        let part = Scenario {
            traces_causes: false,
            ..for_incidents(&without_requests(design.scenario), services)
        };
        LossSampler {
            design,
            seed,
            stop,
            part,
            trial: OnceLock::new(),
        }
    }

    /// The losses at the central values. `effort` is a factor on the size of the sample.
    ///
    /// It prefers incident sampling, which simulates only the periods from a fault to the recovery and so sees many
    /// more rare faults. That needs services that are mostly up. Otherwise it uses plain simulation.
    pub fn at_central_values(&self, effort: u64) -> Sampled {
        let (trial, config) = (self.trial()?, self.config(effort * REPLICATIONS));
        if of_run(trial).is_empty() {
            return Ok(ByService::new());
        }
        let incidents = Incidents {
            scenario: &self.part,
            files: self.design.files,
            config: &config,
            observer: self,
        };
        // Without the plan of another design, the sampler allocates its work by a pilot of its own. It returns an
        // inner error if the method does not apply, and plain simulation then takes over.
        let shared_plan = None;
        let mut services = trial.services.iter();
        if services.all(|(_, service)| service.unavailability.estimate < MOSTLY_UP)
            && let Ok(estimates) = incidents.estimate(shared_plan).map_err(reason)?
        {
            let all = estimates.services.into_iter().filter_map(|(name, means)| {
                let found = means.breakdown;
                Some((
                    name,
                    FailoverLosses::new(found.lost_writes, &found.loss_sizes)?,
                ))
            });
            return Ok(all.collect());
        }
        Ok(of_run(&self.simulate(config.replications)?))
    }

    /// The losses averaged over the ranges, from a forecast. `effort` is a factor on the size of the sample.
    pub fn over_ranges(&self, effort: u64) -> Sampled {
        let trial = self.trial()?;
        let services = Vec::from_iter(of_run(trial).into_keys());
        let forecaster = Forecaster::new(&[self.design], &self.config(effort * REPLICATIONS));
        // There is no forecaster if the design has no ranges, but callers only come here if it has. So an empty result
        // means that no service follows writes.
        let Some(forecaster) = forecaster.filter(|_| !services.is_empty()) else {
            return Ok(ByService::new());
        };
        let forecasts = forecaster
            .forecast(self.design, &services, trial, self)
            .map_err(reason)?;
        let of_service = |name: String| {
            let found = forecasts
                .services
                .get(&name)
                .and_then(|all| all.expected.as_ref());
            let losses =
                found.and_then(|all| FailoverLosses::new(all.lost_writes, &all.loss_sizes));
            // Without a forecast, the RPO is unknown.
            (name, losses.unwrap_or_default())
        };
        Ok(services.into_iter().map(of_service).collect())
    }

    fn trial(&self) -> Result<&RunOutcome, String> {
        let trial = self.trial.get_or_init(|| self.simulate(TRIAL_REPLICATIONS));
        trial.as_ref().map_err(String::clone)
    }

    /// Replaces the user's horizon, warm-up and confidence by fixed ones, so that the verdict does not depend on
    /// them.
    fn config(&self, replications: u64) -> RunConfig {
        RunConfig {
            horizon: Nanos::from_seconds(YEARS_PER_RUN * Nanos::SECONDS_PER_YEAR),
            warm_up: Nanos::ZERO,
            seed: self.seed,
            confidence: 0.95,
            ..RunConfig::counted(&self.design.scenario.run, replications)
        }
    }

    /// A plain simulation. An interrupted one is an error, because a partial sample could give another verdict.
    fn simulate(&self, replications: u64) -> Result<RunOutcome, String> {
        let config = self.config(replications);
        let run = simulation::run(&self.part, self.design.files, &config, self).map_err(reason)?;
        if run.interrupted {
            return Err(reason(RunError::Interrupted));
        }
        Ok(run)
    }
}

fn reason(error: RunError) -> String {
    error.to_string()
}

/// The losses at the central values of each service that follows writes.
fn of_run(run: &RunOutcome) -> ByService {
    let all = run.services.iter().filter_map(|(name, service)| {
        let losses = FailoverLosses::new(service.lost_writes, &service.loss_sizes)?;
        Some((name.clone(), losses))
    });
    all.collect()
}

/// The losses at the central values in the result of an earlier run, which saves a sample. None if that run cannot
/// tell them.
pub(super) fn at_central_values_of(record: &RunOutcome) -> Option<ByService> {
    Some(of_run(record)).filter(is_complete)
}

/// The losses over the ranges in the result of an earlier run. None if that run cannot tell them, or has no
/// forecast.
pub(super) fn over_ranges_of(record: &RunOutcome) -> Option<ByService> {
    let services = record.services.iter();
    let with_writes = services.filter(|(_, service)| service.lost_writes.is_some());
    let all = with_writes.map(|(name, service)| {
        let expected = service.expected.as_ref()?;
        let losses = FailoverLosses::new(expected.lost_writes, &expected.loss_sizes)?;
        Some((name.clone(), losses))
    });
    all.collect::<Option<ByService>>().filter(is_complete)
}

/// Whether each service has its century's loss. A run that was solved as a Markov chain follows no writes, so an
/// empty result does not prove that none are lost.
fn is_complete(all: &ByService) -> bool {
    !all.is_empty()
        && all
            .values()
            .all(|losses| losses.century.estimate_s.is_some())
}
