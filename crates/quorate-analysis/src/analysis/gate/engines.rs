//! Estimates for a gate from the engines besides plain simulation: the exact solution, importance
//! splitting, and the forecast over ranges.

use super::designs::Designs;
use super::result::{GateCheck, GateMeasure};
use super::rule::{Series, Unseen};
use crate::analysis::uncertain::DesignForecast;
use crate::diagnostic::Severity;
use crate::engine::solve::Limits;
use crate::estimate::Estimate;
use crate::experiment::bad_shares::lasting_bound;
use crate::runner::forecast::{FORECAST_CONFIDENCE, Forecast};
use crate::runner::forecaster::Forecaster;
use crate::runner::outcome::EngineKind;
use crate::runner::rare::{self, Method};
use crate::runner::refine::Refiner;
use crate::runner::select::{self, Budget};
use crate::runner::{ProgressObserver, RunConfig, RunError, RunOutcome, parallel, solve};
use crate::scenario::Scenario;
use std::ops::Range;
use std::sync::atomic::Ordering;

/// Enough to tell a forecast which services are often down.
const CENTRAL_RUNS: u64 = 8;

/// Runs engines on one design of a gate at a time. `side` is its place in [`Designs`].
pub(super) struct Engines<'a> {
    pub designs: &'a Designs<'a>,
    /// With the confidence level of a single interval.
    pub config: RunConfig,
    pub observer: &'a dyn ProgressObserver,
}

impl Engines<'_> {
    /// The exact bad share, in a plausible case or at the central values, if the chain is small.
    pub fn solve(
        &self,
        (side, case): (usize, Option<usize>),
        check: &GateCheck,
        states: usize,
    ) -> Result<Option<Estimate>, RunError> {
        let Ok(scenario) = self.designs.at(side, case) else {
            return Ok(None);
        };
        let part = self.part(side, &scenario, check);
        if self.designs.needs_load(check) || solve::omission(&part).is_some() {
            return Ok(None);
        }
        let limits = Limits {
            states,
            exact: true,
            ..Limits::default()
        };
        let files = self.designs.files(side);
        let solved = self.answer(solve::run(
            &part,
            files,
            &self.config,
            &limits,
            self.observer,
        ))?;
        Ok(solved.and_then(|run| bad_share(&run, check)))
    }

    /// Adds the exact bad shares of these plausible cases. False if one of them has none.
    pub fn solve_cases(
        &self,
        cases: Range<usize>,
        check: &GateCheck,
        sides: &mut [Series],
    ) -> Result<bool, RunError> {
        for (side, series) in sides.iter_mut().enumerate() {
            let solved = parallel::try_map(&Vec::from_iter(cases.clone()), |case| {
                match self.solve((side, Some(*case)), check, Budget::AMONG_MANY.states) {
                    Ok(Some(found)) => Ok(found.estimate),
                    // The other cases are then of no use.
                    other => Err(other.err()),
                }
            });
            match solved {
                Ok(values) => series.values.extend(values),
                Err(error) => return error.map_or(Ok(false), Err),
            }
            series.unseen = Unseen::Nothing;
        }
        Ok(true)
    }

    /// The number of failures that an outage needs at least, if splitting can make use of that.
    pub fn splitting_order(
        &self,
        side: usize,
        check: &GateCheck,
    ) -> Result<Option<usize>, RunError> {
        let (scenario, files) = (self.designs.at(side, None)?, self.designs.files(side));
        if self.designs.needs_load(check) || !select::can_split(&scenario) {
            return Ok(None);
        }
        let mut notes = RunOutcome::empty(&scenario, &self.config, EngineKind::Rare);
        let refiner = Refiner::new(&scenario, files, &self.config, self.observer);
        let cuts = refiner.shortest_cuts(&mut notes, std::slice::from_ref(&check.service))?;
        // If one event takes a service down, splitting makes no clones and is a slow simulation.
        Ok(cuts.first().map(|cut| cut.order).filter(|order| *order > 1))
    }

    /// The bad share by importance splitting if its interval can be trusted, and the events spent.
    pub fn split(
        &self,
        (side, order): (usize, usize),
        check: &GateCheck,
        replications: u64,
    ) -> Result<(Option<Estimate>, u64), RunError> {
        let part = self.part(side, &self.designs.at(side, None)?, check);
        let files = self.designs.files(side);
        let config = RunConfig {
            replications,
            ..self.config
        };
        let run = rare::run(&part, files, &config, Method::Splitting, self.observer);
        let Some(mut run) = self.answer(run)? else {
            return Ok((None, 0));
        };
        let services = std::slice::from_ref(&check.service);
        Refiner::new(&part, files, &config, self.observer).check_splitting(
            &mut run,
            services,
            replications,
        )?;
        let is_doubtful = (run.diagnostics.iter())
            .any(|one| one.severity != Severity::Note && one.concerns(&check.service));
        let lasting = lasting_bound((&part, files), &check.service, order, &config)?;
        let found = bad_share(&run, check).filter(|_| !is_doubtful);
        let widened = found.map(|found| Estimate {
            high: (found.high + lasting).min(1.0),
            ..found
        });
        Ok((widened, run.events))
    }

    /// The forecast of the bad share as `slo` makes it, if there is one, and the events spent.
    pub fn forecast(
        &self,
        side: usize,
        check: &GateCheck,
        replications: u64,
    ) -> Result<(Option<Forecast>, u64), RunError> {
        let config = RunConfig {
            replications,
            confidence: FORECAST_CONFIDENCE,
            ..self.config
        };
        let forecaster = Forecaster::new(&self.designs.all, &config);
        let Some(forecaster) = forecaster.filter(|_| check.measure != GateMeasure::Latency) else {
            return Ok((None, 0));
        };
        let (scenario, files) = (self.designs.at(side, None)?, self.designs.files(side));
        let (few, observer) = (
            RunConfig {
                replications: CENTRAL_RUNS,
                ..config
            },
            self.observer,
        );
        let central = crate::runner::run(&scenario, files, &few, observer)?;
        if central.interrupted {
            return Err(RunError::Interrupted);
        }
        let services = std::slice::from_ref(&check.service);
        let design = self.designs.all[side];
        let mut all = forecaster.forecast(design, services, &central, observer)?;
        let found = DesignForecast::take(&mut all, &check.service);
        let found = found.map(|found| found.of(check.measure == GateMeasure::Requests).clone());
        let events = central.events + all.events;
        Ok((found.filter(|one| one.sampling_error().is_finite()), events))
    }

    /// The share of its plausible cases that are at most `limit`.
    pub fn share_within(&self, forecast: &Forecast, limit: f64) -> Estimate {
        let margin = forecast.margin(self.config.confidence);
        Estimate {
            low: forecast.probability_within(limit / margin),
            high: forecast.probability_within(limit * margin),
            ..Estimate::exact(forecast.probability_within(limit), self.config.confidence)
        }
    }

    fn part(&self, side: usize, scenario: &Scenario, check: &GateCheck) -> Scenario {
        let refiner = Refiner::new(
            scenario,
            self.designs.files(side),
            &self.config,
            self.observer,
        );
        refiner.restricted_to(std::slice::from_ref(&check.service))
    }

    /// None if the engine does not apply. A fault of the design shows again in the simulation.
    fn answer(&self, run: Result<RunOutcome, RunError>) -> Result<Option<RunOutcome>, RunError> {
        match self.observer.stop().load(Ordering::Relaxed) {
            true => Err(RunError::Interrupted),
            false => Ok(run.ok()),
        }
    }
}

fn bad_share(run: &RunOutcome, check: &GateCheck) -> Option<Estimate> {
    let service = run.service(&check.service)?;
    let found = match check.measure {
        GateMeasure::Time => service.unavailability,
        _ => service.request_availability.complement(),
    };
    found.estimate.is_finite().then_some(found)
}
