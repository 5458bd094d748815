//! Demand from a measured series: its weekly shape, mean, peak and growth, with ranges.
//!
//! [`rates`] turns files into one series of requests per second, [`events`] sets outages and one-off
//! peaks aside, [`shape`] and [`trend`] fit the rest, and [`peak`] finds what servers must carry.
//! See docs/reference/history.md#traffic-series.

mod bins;
mod events;
mod fitting;
mod fragment;
mod options;
mod overlap;
mod peak;
mod rates;
mod result;
mod shape;
mod trend;

pub use fitting::Fitting;
pub use options::DemandOptions;
pub use result::{DemandDay, DemandFit, DemandGrowth, OneOffPeak};

use super::fit::Ranged;
use bins::{Bins, Mark};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnosed, Diagnostic};
use quorate_core::scenario::range::UPPER_SCORE;
use quorate_history::history::time::DAY_S;
use trend::Trend;

const HOUR_S: f64 = 3600.0;
const WEEK_S: f64 = 7.0 * DAY_S;
/// Enough to hold the end of a month.
const RECENT_WEEKS: usize = 5;
const RECENT_S: f64 = RECENT_WEEKS as f64 * WEEK_S;
const YEAR_S: f64 = Nanos::SECONDS_PER_YEAR;

/// Fits files, each given by its name and its content.
pub fn fit(files: &[(&str, &[u8])], options: &DemandOptions) -> Result<DemandFit, Diagnostic> {
    let mut diagnostics = Vec::new();
    let rates = rates::read(files, &options.parsed()?, &mut diagnostics)?;
    let mut bins = Bins::of(&rates, &mut diagnostics)?;
    let events = events::mark(&mut bins, &mut diagnostics);
    let shape = shape::fit(&bins, &mut diagnostics);
    let trend = Trend::fit(&bins, &shape, &mut diagnostics);
    let busiest = shape.iter().map(|slot| slot.estimate).fold(0.0, f64::max);
    let busiest = busiest * trend.mean.estimate;
    let peak = peak::fit(&bins, &trend, busiest, &mut diagnostics);
    let one_off_peaks = peak::one_off(&bins, &events, &trend, peak.estimate, &mut diagnostics);
    let by_value = |a: &&(f64, f64), b: &&(f64, f64)| a.1.total_cmp(&b.1);
    let highest = rates
        .points
        .iter()
        .max_by(by_value)
        .copied()
        .unwrap_or_default();
    let mut fit = DemandFit {
        files: files.iter().map(|(name, _)| (*name).to_owned()).collect(),
        from: bins.zone.date_and_time(bins.start_s()),
        to: bins.zone.date_and_time(bins.end_s()),
        time_zone: bins.zone.name(),
        samples: rates.points.len(),
        series: rates.series,
        unit: rates.unit,
        step_s: rates.step_s,
        mean_per_s: trend.mean,
        busiest_per_s: busiest,
        peak_per_s: peak,
        peak_window_s: bins.width_s,
        highest_sample_per_s: highest.1,
        highest_sample_at: bins.zone.date_and_time(highest.0 - rates.shift_s),
        growth: trend.growth,
        shape,
        shape_step_hours: bins.slot_hours,
        one_off_peaks,
        days: days(&bins, &trend),
        toml: String::new(),
        diagnostics: Vec::new(),
        notes: Vec::new(),
        warnings: Vec::new(),
        zone: bins.zone,
    };
    fit.diagnose(diagnostics);
    fit.toml = fragment::text(&fit);
    Ok(fit)
}

/// Whether files hold evenly spaced measurements, which no outage record does.
pub fn is_series(files: &[(&str, &[u8])]) -> bool {
    let options = DemandOptions {
        unit: Some("/s".to_owned()),
        value_column: Some("all".to_owned()),
        ..DemandOptions::default()
    };
    let read = |options| rates::read(files, &options, &mut Vec::new());
    options.parsed().and_then(read).is_ok_and(|rates| {
        let is_step = |pair: &&[(f64, f64)]| (pair[1].0 - pair[0].0) / rates.step_s < 1.2;
        let steps = rates.points.windows(2).filter(is_step).count();
        let is_flag = rates.points.iter().all(|(_, value)| *value <= 1.0);
        steps >= 20 && 10 * steps > 8 * rates.points.len() && !is_flag
    })
}

fn days(bins: &Bins, trend: &Trend) -> Vec<DemandDay> {
    let day = |day: &[bins::Bin]| {
        let time_s = day[0].time_s.midpoint(day[day.len() - 1].time_s);
        DemandDay {
            date: bins.zone.date(time_s),
            time_s,
            mean_per_s: mean_of(day, |bin| bin.value),
            highest_per_s: day.iter().map(|bin| bin.value).fold(0.0, f64::max),
            trend_per_s: trend.at(time_s),
            has_outage: day.iter().any(|bin| bin.mark == Mark::Outage),
        }
    };
    bins.all.chunk_by(|a, b| a.day == b.day).map(day).collect()
}

/// The central 90% of a lognormal distribution with median `estimate`.
fn ranged(estimate: f64, sigma: f64) -> Ranged {
    let factor = libm::exp(UPPER_SCORE * sigma);
    Ranged {
        estimate,
        low: estimate / factor,
        high: estimate * factor,
    }
}

fn mean_of<T>(items: &[T], value: impl Fn(&T) -> f64) -> f64 {
    items.iter().map(value).sum::<f64>() / items.len() as f64
}

/// The lower of two middle values, so that one peak among two values does not count.
fn median(values: &mut [f64]) -> Option<f64> {
    let middle = values.len().checked_sub(1)? / 2;
    Some(*values.select_nth_unstable_by(middle, f64::total_cmp).1)
}
