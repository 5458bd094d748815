//! Which uncertain input makes a forecast wide, and the values at which a decision would flip. See
//! docs/contributing/algorithms.md#decisions-over-ranges.

use super::Explanation;
use super::elasticity::{self, Paired};
use crate::analysis::advise::over_ranges::ChangeForecast;
use crate::analysis::uncertain::{DesignForecast, ServiceForecaster};
use crate::analysis::{modification, objective};
use quorate_core::scenario::Scenario;
use quorate_core::scenario::advice::Variant;
use quorate_runner::design::Design;
use quorate_runner::evaluation::Evaluator;
use quorate_runner::execution::{ProgressObserver, RunError};
use quorate_runner::experiments::explain::sensitivity::Sensitivity;
use quorate_runner::forecast::{BreakEven, Forecast, InputShare};
use quorate_runner::record::RunOutcome;
use quorate_runner::serde_adapters::{self, Word};
use serde::{Deserialize, Serialize};

/// The maximum number of nines of a default target.
const MAX_NINES: f64 = 12.0;

/// What the ranges of the inputs mean for a service.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Uncertainty {
    /// What the figures are shares of: `requests` if the service has a demand, else `time`.
    #[serde(deserialize_with = "serde_adapters::word")]
    pub measure: Word,
    /// The inputs that contribute to the range of the forecast, the largest share first.
    pub inputs: Vec<InputShare>,
    /// The input with the largest share.
    pub measure_next: Option<String>,
    /// The forecast if that input were known to have its central value.
    pub forecast_if_measured: Option<Forecast>,
    /// Whether the service meets its target, and what would flip that.
    pub decision: Decision,
    /// Without a target: the designs with one node more and one fewer.
    pub alternatives: Vec<Alternative>,
    /// The elasticities of the expected downtime for the leading settings, the strongest first.
    pub sensitivity: Vec<Sensitivity>,
}

/// An availability target, judged over the ranges.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Decision {
    /// The availability to reach.
    pub target: f64,
    /// Where it comes from.
    pub target_source: TargetSource,
    /// The probability that the expected availability meets it.
    pub target_probability: f64,
    /// Whether it is met at the central values.
    pub is_met: bool,
    /// The values of single inputs at which `is_met` flips, the most probable first.
    pub break_evens: Vec<BreakEven>,
}

/// Where a target comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum TargetSource {
    /// The option `target`.
    Option,
    /// The availability that the service claims.
    Claimed,
    /// Neither: the whole number of nines that is nearest to the central estimate.
    Nines,
}

/// The design with another size of its first node group.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Alternative {
    /// The node group.
    pub group: String,
    /// Its size.
    pub nodes: u64,
    /// Its effect, as in `advise`.
    #[serde(flatten)]
    pub effect: ChangeForecast,
}

impl Uncertainty {
    pub(crate) fn counts_requests(&self) -> bool {
        self.measure == "requests"
    }
}

/// The design, and the target that the user gave.
pub struct Query<'a> {
    pub design: Design<'a>,
    pub evaluator: Evaluator,
    pub variant: Variant<'a>,
    pub target: Option<f64>,
}

impl Query<'_> {
    /// Adds the forecast and what follows from it, if the design has ranges.
    pub(super) fn answer(
        &self,
        explanation: &mut Explanation,
        record: &RunOutcome,
        variant_replications: u64,
        progress: &dyn ProgressObserver,
    ) -> Result<(), RunError> {
        let (scenario, service) = (self.design.scenario, &explanation.service.clone());
        let spec = scenario.service(service);
        let given = self.target.map(|target| (target, TargetSource::Option));
        let given = given.or_else(|| Some((spec?.claimed?, TargetSource::Claimed)));
        let Some(forecasts) = DesignForecast::in_record(record, service) else {
            return Ok(());
        };
        progress.about("sensitivity of the forecast");
        let forecaster = ServiceForecaster {
            evaluator: self.evaluator.sized(variant_replications),
            files: self.design.files,
            service,
        };
        let by_requests = objective::has_demand(scenario, service);
        let forecast = forecasts.of(by_requests);
        let (target, target_source) =
            given.unwrap_or((nearest_nines(forecast.central()), TargetSource::Nines));
        let inputs = forecast.input_shares();
        let largest = inputs.first().filter(|_| forecast.has_significant_width());
        let measure_next = largest.map(|first| first.input.clone());
        let uncertainty = explanation.uncertainty.insert(Uncertainty {
            measure: if by_requests { "requests" } else { "time" },
            forecast_if_measured: measure_next.as_ref().map(|name| forecast.if_known(name)),
            measure_next,
            inputs,
            decision: Decision {
                target,
                target_source,
                target_probability: forecast.probability_within(1.0 - target),
                is_met: forecast.central() <= 1.0 - target,
                break_evens: forecast.break_evens(1.0 - target),
            },
            alternatives: Vec::new(),
            sensitivity: Vec::new(),
        });
        let baseline = &*explanation.forecast.insert(forecasts);
        let paired = |design: &Scenario| forecaster.paired(design, baseline, progress);
        uncertainty.sensitivity = elasticity::over_ranges(
            scenario,
            &self.variant,
            &baseline.forecast,
            &explanation.sensitivity,
            &paired,
            record.confidence,
        )?;
        if given.is_none() {
            uncertainty.alternatives = self.alternatives(baseline, &paired, by_requests)?;
        }
        Ok(())
    }

    /// Sizes that are impossible or ambiguous are left out.
    fn alternatives(
        &self,
        baseline: &DesignForecast,
        paired: &Paired<'_>,
        by_requests: bool,
    ) -> Result<Vec<Alternative>, RunError> {
        let scenario = self.design.scenario;
        let Some((group, now)) = modification::group_sizes(scenario).into_iter().next() else {
            return Ok(Vec::new());
        };
        let mut all = Vec::new();
        for nodes in [now + 1, now - 1].into_iter().filter(|nodes| *nodes > 0) {
            let variant = self.variant.with(&[modification::resize(&group, nodes)]);
            let Ok(resized) = modification::accepted(&variant, scenario) else {
                continue;
            };
            all.extend(paired(&resized)?.map(|changed| Alternative {
                group: group.clone(),
                nodes,
                effect: ChangeForecast::of(baseline, changed, by_requests),
            }));
        }
        Ok(all)
    }
}

/// The availability of the whole number of nines that is nearest to an unavailability.
fn nearest_nines(unavailability: f64) -> f64 {
    let nines = (-libm::log10(unavailability)).round().clamp(1.0, MAX_NINES);
    1.0 - libm::pow(10.0, -nines)
}
