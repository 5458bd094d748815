//! The effect of changes over the ranges of the inputs: paired forecasts on the same draws and
//! random numbers. See docs/contributing/algorithms.md#decisions-over-ranges.

use super::{Advice, MINUTES, Tried};
use crate::analysis::numeric::percentiles;
use crate::analysis::uncertain::{DesignForecast, ServiceForecaster, unless_interrupted};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::Scenario;
use quorate_core::sort::Sort;
use quorate_runner::execution::{ProgressObserver, RunError, SplitProgress, parallel};
use quorate_runner::forecast::{BreakEven, Forecast};
use serde::{Deserialize, Serialize};

/// The maximum number of changes that get a forecast.
/// Each costs a paired forecast; with fewer, a change that helps only off centre may be missed.
const MAX_CHANGES: usize = 12;
/// "Every plausible case" allows for this share of exceptions: the tails of a range have no end.
const EXCEPTIONS: f64 = 0.01;

/// What a change does over the ranges of the inputs, to the measure by which changes are ranked.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ChangeForecast {
    /// The share of plausible cases in which it helps.
    pub probability_helps: f64,
    /// Whether that depends on the inputs.
    pub helps: Helps,
    /// Minutes in a year that it saves; negative where it adds some.
    pub saved_minutes_per_year: SavingRange,
    /// The forecasts with the change.
    #[serde(flatten)]
    pub design: DesignForecast,
    /// If it depends on the inputs: the values of single inputs at which the effect is reversed.
    pub break_evens: Vec<BreakEven>,
    /// Whether it helps at the central values, which `break_evens` reverse.
    pub(crate) helps_centrally: bool,
}

/// In which plausible cases a change helps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Helps {
    /// In over 99%.
    Always,
    /// In some; in others it does harm.
    Depends,
    /// In under 1%.
    Never,
    /// Sampling error could account for the cases on one side.
    Unclear,
}

/// The 5th, 50th and 95th percentile of a saving over the uncertain inputs.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SavingRange {
    /// The 5th percentile: the smallest saving to expect.
    pub low: f64,
    /// The 50th percentile.
    pub median: f64,
    /// The 95th percentile.
    pub high: f64,
    /// The mean, by which a saving is priced.
    #[serde(default)]
    pub mean: f64,
}

/// The forecasts of the unchanged design and of the changes that matter.
#[derive(Default)]
pub struct OverRanges {
    pub baseline: Option<DesignForecast>,
    /// By the id of the change.
    pub changes: Vec<(String, ChangeForecast)>,
    pub diagnostics: Vec<Diagnostic>,
}

/// Empty without ranges. `changed` follows `advice.tried`.
pub(super) fn forecast(
    advice: &mut Advice,
    changed: &[Option<&Scenario>],
    forecaster: &ServiceForecaster<'_>,
    progress: &dyn ProgressObserver,
) -> Result<OverRanges, RunError> {
    let Some(before) = DesignForecast::in_record(&advice.baseline, forecaster.service) else {
        return Ok(OverRanges::default());
    };
    let chosen = leading_changes(advice, forecaster.service, changed);
    let shares = SplitProgress::new(progress, 0, chosen.len());
    let changes = unless_interrupted(parallel::try_map(&chosen, |(tried, changed)| {
        let share = shares.begin(&format!("{}, forecast", tried.id));
        let after = forecaster.paired(changed, &before, &share)?;
        share.end();
        Ok(after.map(|after| {
            (
                tried.id.clone(),
                ChangeForecast::of(&before, after, advice.ranks_by_requests),
            )
        }))
    }))?;
    advice.interrupted |= changes.is_none();
    Ok(OverRanges {
        diagnostics: Vec::from_iter(
            changes
                .is_none()
                .then(|| Diagnostic::warning("forecast-interrupted")),
        ),
        baseline: changes.is_some().then_some(before),
        changes: changes.into_iter().flatten().flatten().collect(),
    })
}

/// The changes that help significantly at the central values, then the others with the largest
/// effect: at other values those may help.
fn leading_changes<'a>(
    advice: &'a Advice,
    service: &str,
    changed: &'a [Option<&'a Scenario>],
) -> Vec<(&'a Tried, &'a Scenario)> {
    let with_gain = |(tried, scenario): (&'a Tried, &'a Option<&'a Scenario>)| {
        let mut services = tried.found.iter().flatten();
        let gain = if advice.ranks_by_requests {
            tried.requests?.saved_share
        } else {
            services
                .find(|saving| saving.service == service)?
                .saved_minutes
        };
        (gain.estimate != 0.0).then_some((gain, tried, (*scenario)?))
    };
    let mut all = Vec::from_iter(advice.tried.iter().zip(changed).filter_map(with_gain));
    all.order_by(|(a, ..), (b, ..)| {
        let by_size = b.estimate.abs().total_cmp(&a.estimate.abs());
        (b.low > 0.0).cmp(&(a.low > 0.0)).then(by_size)
    });
    let first = all.into_iter().take(MAX_CHANGES);
    first.map(|(_, tried, design)| (tried, design)).collect()
}

impl ChangeForecast {
    /// Compares two paired forecasts, case by case.
    pub(crate) fn of(
        baseline: &DesignForecast,
        changed: DesignForecast,
        by_requests: bool,
    ) -> ChangeForecast {
        let [before, after] = &baseline.of(by_requests).pair(changed.of(by_requests));
        let probability = after.probability_better(before);
        let helps = match probability {
            p if p > 1.0 - EXCEPTIONS => Helps::Always,
            p if p < EXCEPTIONS => Helps::Never,
            _ if helps_and_harms(before, after) => Helps::Depends,
            _ => Helps::Unclear,
        };
        let saved = |before, after| MINUTES * (before - after);
        let [low, median, high] = effect_percentiles(before, after, saved, [0.05, 0.5, 0.95]);
        ChangeForecast {
            probability_helps: probability,
            helps,
            saved_minutes_per_year: SavingRange {
                low,
                median,
                high,
                mean: saved(before.mean, after.mean),
            },
            break_evens: match helps {
                Helps::Depends => before.break_evens_with(after),
                _ => Vec::new(),
            },
            helps_centrally: after.central() < before.central(),
            design: changed,
        }
    }
}

/// Whether a change helps in some cases and harms in others, each by more than sampling error.
fn helps_and_harms(before: &Forecast, after: &Forecast) -> bool {
    let tiny = f64::MIN_POSITIVE;
    let gain = |before: f64, after: f64| libm::log((before + tiny) / (after + tiny));
    let [worst, best] = effect_percentiles(before, after, gain, [EXCEPTIONS, 1.0 - EXCEPTIONS]);
    let error = libm::log1p(before.sampling_error().max(after.sampling_error())).max(1e-3);
    worst < -error && best > error
}

fn effect_percentiles<const N: usize>(
    before: &Forecast,
    after: &Forecast,
    effect: impl Fn(f64, f64) -> f64,
    ranks: [f64; N],
) -> [f64; N] {
    let cases = before.cases().iter().zip(after.cases());
    let effects = cases.map(|(before, after)| effect(*before, *after));
    percentiles(effects.collect(), ranks)
}
