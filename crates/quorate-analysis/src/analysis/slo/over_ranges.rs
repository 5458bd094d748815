//! Objectives over the ranges of the inputs: the probability that the expected availability meets
//! one, and the predictive probability that a single period breaches it.
//!
//! The second mixes simulations of plausible designs, so it includes both the uncertainty of the
//! inputs and chance. See docs/contributing/algorithms.md#decisions-over-ranges.

use super::{Months, SloReport, downtimes, whole_months};
use crate::analysis::uncertain::{DesignForecast, TargetForecast};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnosed, Diagnostic};
use quorate_engine::engine::record::MONTHS;
use quorate_engine::estimate::{Estimate, Moments, rare_total};
use quorate_runner::design::Design;
use quorate_runner::estimators::simulation;
use quorate_runner::evaluation::Evaluator;
use quorate_runner::execution::{ProgressObserver, RunConfig, RunError, SplitProgress, parallel};
use quorate_runner::record::RunOutcome;
use serde::{Deserialize, Serialize};

/// The minimum and maximum number of plausible designs that are simulated.
const MIN_POINTS: u64 = 32;
const MAX_POINTS: u64 = 128;
/// Together, the points get the replications of the plain run divided by this.
const DIVISOR: u64 = 2;
/// A month, a quarter and a year, in months.
const PERIODS: [usize; 3] = [1, 3, MONTHS];

/// One service and its objective, over the ranges of the inputs.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ObjectiveForecast {
    /// The expected unavailability; none if the service was never seen down.
    #[serde(flatten)]
    pub expected: Option<TargetForecast>,
    /// The risk of a single period.
    pub over_ranges: BreachRisk,
}

/// The probability that one period exceeds its error budget, whatever the inputs turn out to be.
/// None for a period that is longer than the horizon.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct BreachRisk {
    /// The probability for a month.
    pub month_breach_probability: Option<Estimate>,
    /// The probability for a quarter.
    pub quarter_breach_probability: Option<Estimate>,
    /// The probability for a year.
    pub year_breach_probability: Option<Estimate>,
}

/// For each period, the share of them that were breached, and how many were simulated.
type Breaches = [Option<(f64, usize)>; 3];

/// Adds the forecasts of a record to its report.
pub(super) fn add(
    report: &mut SloReport,
    design: Design<'_>,
    record: &RunOutcome,
    evaluator: &Evaluator,
    progress: &dyn ProgressObserver,
) -> Result<(), RunError> {
    let (config, replications) = (evaluator.config(), record.replications / DIVISOR);
    // A power of two of Sobol points covers the inputs evenly.
    let points = 1 << replications.clamp(MIN_POINTS, MAX_POINTS).ilog2();
    let shares = SplitProgress::new(progress, 0, points);
    let simulate = |point: usize| {
        let mut scenario = evaluator.plausible(design, point)?;
        (scenario.counts_data_loss, scenario.traces_causes) = (false, false);
        let config = RunConfig {
            replications: (replications / points as u64).max(1),
            relative_error: None,
            seed: config.seed.wrapping_add(1 + point as u64),
            ..*config
        };
        let share = shares.begin("single months and years");
        let run = simulation::run(&scenario, design.files, &config, &share)?;
        if run.interrupted {
            return Err(RunError::Interrupted);
        }
        Ok(breaches_by_objective(report, &run))
    };
    let results = parallel::try_count(points, &|point| match simulate(point) {
        Err(RunError::Interrupted) => Err(RunError::Interrupted),
        result => Ok(result),
    })?;
    let mut mixed: Vec<&Vec<Breaches>> = results.iter().flatten().collect();
    if let Some(reason) = results.iter().find_map(|result| result.as_ref().err()) {
        let share = 1.0 - mixed.len() as f64 / points as f64;
        let warning = Diagnostic::warning("slo-cases-left-out").value("share", share);
        report.diagnose([warning.value("reason", reason.to_string())]);
        if share >= 0.5 {
            mixed.clear();
        }
    }
    let risk = |index: usize| {
        let [month, quarter, year] = [0, 1, 2].map(|period| {
            let points = mixed.iter().filter_map(|point| point[index][period]);
            mixture(points, config.confidence)
        });
        BreachRisk {
            month_breach_probability: month,
            quarter_breach_probability: quarter,
            year_breach_probability: year,
        }
    };
    for (index, (_, budget)) in report.latency.iter_mut().enumerate() {
        budget.over_ranges = Some(risk(report.services.len() + index));
    }
    for (index, (name, objective)) in report.services.iter().enumerate() {
        let expected = DesignForecast::in_record(record, name);
        let forecast = ObjectiveForecast {
            expected: expected
                .map(|design| design.against(objective.target, objective.counts_requests())),
            over_ranges: risk(index),
        };
        report.forecasts.push((name.clone(), forecast));
    }

    Ok(())
}

/// The breaches in one run: of each availability target of the report, then of each latency objective.
fn breaches_by_objective(report: &SloReport, run: &RunOutcome) -> Vec<Breaches> {
    let of_availability = report.services.iter().map(|(name, objective)| {
        let service = run.service(name);
        let months = service.map(|service| {
            service
                .load
                .as_ref()
                .map_or(&service.months, |load| &load.months)
        });
        breaches(run, months, objective.target)
    });
    let of_latency = report.latency.iter().map(|(name, budget)| {
        let objective = run
            .service(name)
            .and_then(|service| service.load.as_ref()?.latency_objective.as_ref());
        breaches(run, objective.map(|goal| &goal.months), budget.target.share)
    });
    of_availability.chain(of_latency).collect()
}

fn breaches(run: &RunOutcome, months: Option<&Months>, target: f64) -> Breaches {
    PERIODS.map(|length| {
        let periods = downtimes(months?, whole_months(run), length).concat();
        let length_s = Nanos::SECONDS_PER_YEAR / (MONTHS / length) as f64;
        let budget_s = (1.0 - target) * length_s;
        let breached = periods.iter().filter(|down| **down > budget_s).count();
        (!periods.is_empty()).then(|| (breached as f64 / periods.len() as f64, periods.len()))
    })
}

/// The mean over the points. Its interval treats them as independent, which is conservative.
fn mixture(points: impl Iterator<Item = (f64, usize)>, confidence: f64) -> Option<Estimate> {
    let (mut shares, mut periods) = (Moments::new(), None);
    for (share, count) in points {
        shares.push(share);
        periods = Some(count);
    }
    Some(rare_total(&shares, 1.0 / periods? as f64, confidence).clamped(0.0, 1.0))
}
