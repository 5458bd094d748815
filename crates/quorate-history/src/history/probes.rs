//! A client's log: the time of each probe, and whether it succeeded.

use super::time::{DAY_S, Zone, duration, number, time_of_day_s};
use super::{ReadOptions, read::excerpt};
use crate::diagnostic::Diagnostic;
use crate::sort::sort_numbers;

/// A drill is taken to have no more long outages than this.
const MAX_OUTAGES: usize = 10;

/// What the times of a log count from.
#[derive(Clone, Debug)]
pub enum Clock {
    /// The start of the log. Holds the unit of bare numbers, in seconds.
    Elapsed(f64),
    /// Midnight of the first day.
    TimeOfDay,
    /// 1970. The zone is the one that the log states.
    Instant(Option<Zone>),
}

/// The probes of one client.
pub struct ProbeLog {
    pub file: String,
    /// `(time_s, is_success)` on the log's clock, sorted, with at least two distinct times.
    pub probes: Vec<(f64, bool)>,
    pub clock: Clock,
    pub diagnostics: Vec<Diagnostic>,
}

impl ProbeLog {
    /// The times of the first and the last probe.
    pub fn span(&self) -> (f64, f64) {
        (self.probes[0].0, self.probes[self.probes.len() - 1].0)
    }

    /// The usual time between probes, or between the bursts of several threads.
    /// Failed probes are used only as a fallback, because timeouts and fast retries change the
    /// spacing.
    pub fn interval_s(&self) -> f64 {
        let usual = |only_successes: bool| {
            let gaps = self.probes.windows(2).filter_map(|pair| {
                let ((from_s, from_ok), (to_s, to_ok)) = (pair[0], pair[1]);
                (!only_successes || (from_ok && to_ok)).then_some(to_s - from_s)
            });
            usual_gap(gaps.filter(|gap_s| *gap_s > 0.0).collect())
        };
        usual(true).or_else(|| usual(false)).unwrap_or_default()
    }

    /// The time on its clock that the value of an option names.
    pub fn time(&self, option: &str, text: &str, options: &ReadOptions) -> Result<f64, Diagnostic> {
        let (first_s, numeric) = (self.span().0, number::any(text));
        let time_s = match &self.clock {
            Clock::Elapsed(unit_s) => numeric
                .map(|count| count * unit_s)
                .or_else(|| duration::seconds(text)),
            Clock::TimeOfDay => time_of_day_s(text).map(|time_s| nearest_day(time_s, first_s)),
            Clock::Instant(_) if numeric.is_some() => {
                numeric.and_then(|count| Some(count * options.numbers_in_unit(count, None)?.1))
            }
            Clock::Instant(stated) => {
                let mut options = options.clone();
                if let Some(zone) = stated.as_ref().filter(|_| !options.has_zone) {
                    options.zone = zone.clone();
                }
                options.time(text)
            }
        };
        time_s.ok_or_else(|| {
            let error = Diagnostic::error("probes-option-not-a-time").value("option", option);
            error
                .value("value", excerpt(text))
                .value("file", &self.file)
                .value("example", self.written(first_s))
        })
    }

    /// A time on its clock, as [`ProbeLog::time`] reads it.
    pub fn written(&self, time_s: f64) -> String {
        let instant = jiff::Timestamp::from_millisecond((time_s * 1e3).round() as i64);
        match (&self.clock, instant) {
            (Clock::TimeOfDay, Ok(instant)) => instant.strftime("%H:%M:%S%.f").to_string(),
            (Clock::Instant(_), Ok(instant)) => instant.to_string(),
            _ => format!("{time_s}s"),
        }
    }
}

/// A time of day, on the day that brings it nearest to another time.
pub(super) fn nearest_day(time_s: f64, other_s: f64) -> f64 {
    time_s + DAY_S * ((other_s - time_s) / DAY_S).round()
}

/// The median, unless gaps of that length cover hardly any of the time.
fn usual_gap(mut gaps: Vec<f64>) -> Option<f64> {
    sort_numbers(&mut gaps);
    let median = gaps[gaps.len().checked_sub(1)? / 2];
    // The longest gaps may be outages. Drop at most a quarter, so that a short log keeps most.
    gaps.truncate(gaps.len() - (gaps.len() / 4).min(MAX_OUTAGES));
    // The lower quartile, weighted by time: it skips the many tiny gaps within bursts.
    let mut left_s = 0.25 * gaps.iter().sum::<f64>();
    let by_time = gaps.into_iter().find(|gap_s| {
        left_s -= gap_s;
        left_s <= 0.0
    });
    by_time.map(|gap_s| gap_s.max(median))
}
