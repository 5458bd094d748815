//! Judges the availability of a design over the ranges of the inputs: by its expected value, or by
//! the probability that it meets the target. See docs/contributing/algorithms.md#decisions-over-ranges.

use super::assessed::CentralRun;
use super::verdict::{Judgement, Verdict};
use super::{NEGLIGIBLE, Simulated, Targets};
use crate::analysis::latency_target::{self, Missed};
use crate::analysis::objective;
use crate::analysis::uncertain::{DesignForecast, ServiceForecaster};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::Scenario;
use quorate_engine::estimate::Estimate;
use quorate_runner::execution::{ProgressObserver, RunError};
use quorate_runner::record::RunOutcome;

/// A design that misses the target at the central values does not meet it with this probability.
/// Downtime is close to a sum of power laws, so the inputs that meet a target form a convex set,
/// and a convex set without the centre has a probability below one half. For the same reason the
/// mean lies above the central value.
const BEYOND_CENTRAL: f64 = 0.6;

/// How a design with ranges has to meet the availability target.
pub struct Requirement<'a> {
    /// Without it, the mean over the plausible cases has to meet it.
    pub probability: Option<f64>,
    pub forecaster: ServiceForecaster<'a>,
}

impl CentralRun {
    pub(crate) fn is_slow(&self) -> bool {
        super::pruning::is_slow(&self.run)
    }
}

impl Requirement<'_> {
    /// `change` is the same size without changes, and what the changes save of its unavailability.
    pub(super) fn judge(
        &self,
        targets: &Targets,
        scenario: &Scenario,
        run: &RunOutcome,
        change: Option<(&Simulated, Estimate)>,
        progress: &dyn ProgressObserver,
    ) -> Result<Judgement, RunError> {
        let central = run.service(&targets.service);
        let allowed = 1.0 - targets.availability;
        let misses_centrally = central
            .is_some_and(|service| objective::joint_unavailability(service, allowed).low > allowed);
        if misses_centrally && self.probability.is_none_or(|min| min >= BEYOND_CENTRAL) {
            return Ok(Judgement::without_forecast(Verdict::Missed));
        }
        // A second forecast of practically the same design could pass by sampling error alone.
        let has_one_target = targets.failover_s.is_none() && targets.utilisation.is_none();
        if let Some((base, saved)) = change
            && let Some(before) = &base.judgement
            && has_one_target
            && (saved.low <= 0.0 || saved.estimate < NEGLIGIBLE * base.judged.estimate)
            && (before.verdict != Verdict::Met || saved.high >= 0.0 || allowed == 1.0)
        {
            return Ok(Judgement::without_forecast(before.verdict.clone()));
        }
        let completed = self.forecaster.complete((scenario, run), progress)?;
        Ok(Judgement {
            events: completed.work() - run.work(),
            ..self.by_forecast(targets, scenario, &completed)
        })
    }

    /// Judges a run that has its forecast, or the reason why there is none.
    pub(super) fn by_forecast(
        &self,
        targets: &Targets,
        scenario: &Scenario,
        run: &RunOutcome,
    ) -> Judgement {
        let by_requests = objective::has_demand(scenario, &targets.service);
        let forecast = DesignForecast::in_record(run, &targets.service)
            .map(|range| range.against_both(targets.availability, by_requests));
        let mut diagnostics = run.forecast_warnings();
        diagnostics.retain(|warning| warning.concerns(&targets.service));
        let verdict = match (&forecast, self.probability) {
            (Some(range), Some(min)) if range.target_probability >= min => Verdict::Met,
            (Some(_), Some(_)) => Verdict::Missed,
            (Some(range), None) => {
                let down = range.design.of(by_requests).expected(run.confidence);
                let missed = run.service(&targets.service).and_then(Missed::of);
                Verdict::of(
                    &latency_target::joint(down, 1.0 - targets.availability, missed),
                    targets.availability,
                )
            }
            (None, _) => {
                let reason = diagnostics.last().cloned();
                Verdict::Unknown(reason.unwrap_or(Diagnostic::warning("forecast-without-outages")))
            }
        };
        Judgement {
            verdict,
            forecast,
            diagnostics,
            events: 0,
        }
    }
}
