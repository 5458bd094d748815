//! The date on a report, as `YYYY-MM-DD`.

use jiff::Span;
use jiff::civil::Date;
use std::time::{SystemTime, UNIX_EPOCH};

const SECONDS_PER_DAY: u64 = 86_400;
const EPOCH: Date = Date::constant(1970, 1, 1);

/// Checks a date that the user typed.
pub(super) fn parse(text: &str) -> Result<String, String> {
    let date = read(text).filter(|date| date.year() >= 1000);
    date.map(|date| date.to_string())
        .ok_or_else(|| "expected a date such as 2025-03-31".to_owned())
}

/// Today in UTC, or the day of `SOURCE_DATE_EPOCH` in a reproducible build.
pub(super) fn today() -> Result<String, String> {
    in_days(0)
}

/// The date `days` after [`today`].
pub(in crate::cli) fn in_days(days: u64) -> Result<String, String> {
    let fixed = std::env::var("SOURCE_DATE_EPOCH").unwrap_or_default();
    let now = || SystemTime::now().duration_since(UNIX_EPOCH).ok();
    let seconds = match fixed.trim() {
        "" => Some(now().unwrap_or_default().as_secs()),
        fixed => fixed.parse().ok(),
    };
    seconds
        .and_then(|seconds| later(EPOCH, days.checked_add(seconds / SECONDS_PER_DAY)?))
        .ok_or_else(|| format!("SOURCE_DATE_EPOCH must be a number of seconds, not `{fixed}`"))
}

/// The date `days` after `date`, which must be in 1970 or later.
pub(in crate::cli) fn after(date: &str, days: u64) -> Option<String> {
    later(read(date).filter(|&date| date >= EPOCH)?, days)
}

/// Unlike `Date::from_str`, accepts a month or day without its leading zero.
fn read(text: &str) -> Option<Date> {
    let parts: Vec<&str> = text.split('-').collect();
    let &[year, month, day] = parts.as_slice() else {
        return None;
    };
    Date::new(year.parse().ok()?, month.parse().ok()?, day.parse().ok()?).ok()
}

fn later(date: Date, days: u64) -> Option<String> {
    let span = Span::new().try_days(i64::try_from(days).ok()?).ok()?;
    Some(date.checked_add(span).ok()?.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn adding_days_counts_leap_days_and_stops_at_the_year_9999() {
        assert_eq!(after("2024-02-28", 2).as_deref(), Some("2024-03-01"));
        assert_eq!(after("2100-02-28", 2).as_deref(), Some("2100-03-02"));
        assert_eq!(after("9999-12-30", 1).as_deref(), Some("9999-12-31"));
        assert_eq!(after("9999-12-30", 2), None);
        assert_eq!(after("2024-01-01", u64::MAX), None);
    }
}
