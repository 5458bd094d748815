//! The date on a report, as `YYYY-MM-DD`.

use std::time::{SystemTime, UNIX_EPOCH};

const SECONDS_PER_DAY: u64 = 86_400;
const LAST_YEAR: u64 = 9999;

fn month_lengths(year: u64) -> [u64; 12] {
    let is_leap = year.is_multiple_of(4) && (!year.is_multiple_of(100) || year.is_multiple_of(400));
    let february = 28 + u64::from(is_leap);
    [31, february, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31]
}

/// Checks a date that the user typed.
pub(super) fn parse(text: &str) -> Result<String, String> {
    let parts: Option<Vec<u64>> = text.split('-').map(|part| part.parse().ok()).collect();
    match parts.as_deref() {
        Some(&[year @ 1000..=LAST_YEAR, month @ 1..=12, day @ 1..=31])
            if day <= month_lengths(year)[month as usize - 1] =>
        {
            Ok(format!("{year}-{month:02}-{day:02}"))
        }
        _ => Err("expected a date such as 2025-03-31".to_owned()),
    }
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
    let invalid = || format!("SOURCE_DATE_EPOCH must be a number of seconds, not `{fixed}`");
    let later = |seconds: u64| seconds.checked_add(days.checked_mul(SECONDS_PER_DAY)?);
    seconds
        .and_then(later)
        .and_then(of_unix_time)
        .ok_or_else(invalid)
}

/// The date `days` after `date`, which must be in 1970 or later.
pub(in crate::cli) fn after(date: &str, days: u64) -> Option<String> {
    let parts: Option<Vec<u64>> = date.split('-').map(|part| part.parse().ok()).collect();
    let &[year @ 1970..=LAST_YEAR, month @ 1..=12, day @ 1..=31] = parts.as_deref()? else {
        return None;
    };
    let this_year = month_lengths(year).into_iter().take(month as usize - 1);
    let before: u64 = (1970..year).flat_map(month_lengths).chain(this_year).sum();
    of_unix_time(
        days.checked_add(before + day - 1)?
            .checked_mul(SECONDS_PER_DAY)?,
    )
}

fn of_unix_time(seconds: u64) -> Option<String> {
    let mut days = seconds / SECONDS_PER_DAY;
    for year in 1970..=LAST_YEAR {
        for (month, length) in (1..).zip(month_lengths(year)) {
            if days < length {
                return Some(format!("{year}-{month:02}-{:02}", days + 1));
            }
            days -= length;
        }
    }
    None
}
