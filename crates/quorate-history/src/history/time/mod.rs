//! Dates, times of day, time zones and durations as people and programs write them.
//!
//! An instant is in seconds since 1970-01-01 00:00 UTC. A wall time is counted in the same way from
//! the local date and time of day, and needs a [`Zone`] to become an instant.

pub(crate) mod duration;
pub mod number;
mod stamp;
mod zone;

pub(crate) use stamp::{Stamp, time_of_day_s};
pub use zone::Zone;

use jiff::civil::Date;
use serde::{Deserialize, Serialize};

pub const DAY_S: f64 = 86_400.0;
const EPOCH: Date = Date::constant(1970, 1, 1);

/// The order of the numbers in a date such as `03/04/24`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum DateOrder {
    /// Day, month, year.
    Dmy,
    /// Month, day, year.
    Mdy,
    /// Year, month, day.
    Ymd,
}

impl DateOrder {
    #[doc(hidden)]
    pub const ALL: [DateOrder; 3] = [DateOrder::Dmy, DateOrder::Mdy, DateOrder::Ymd];

    #[doc(hidden)]
    pub fn name(self) -> &'static str {
        ["dmy", "mdy", "ymd"][self as usize]
    }
}

/// The wall time of a date and a time of day, if they exist.
pub(crate) fn civil_s(
    year: i32,
    month: u32,
    day: u32,
    hour: u32,
    minute: u32,
    second: f64,
) -> Option<f64> {
    let is_time = hour <= 23 && minute <= 59 && (0.0..61.0).contains(&second);
    if !(1900..=2200).contains(&year) || !is_time {
        return None;
    }
    let date = Date::new(year as i16, month.try_into().ok()?, day.try_into().ok()?).ok()?;
    let midnight_s = date.duration_since(EPOCH).as_secs_f64();
    Some(midnight_s + f64::from(hour * 3600 + minute * 60) + second)
}

/// The date of an instant in UTC: `2024-03-05`.
pub(crate) fn date(instant_s: f64) -> String {
    Zone::default().date(instant_s)
}

/// A word in small letters and without accents, for comparison with a list of words.
pub(super) fn folded(text: &str) -> impl Iterator<Item = char> {
    let plain = |letter| match letter {
        'à' | 'â' | 'ä' => 'a',
        'é' | 'è' | 'ê' | 'ë' => 'e',
        'î' | 'ï' => 'i',
        'ô' | 'ö' => 'o',
        'ù' | 'û' | 'ü' => 'u',
        'ç' => 'c',
        other => other,
    };
    let is_accent = |c: &char| ('\u{300}'..='\u{36f}').contains(c);
    let lowercase = text.chars().flat_map(char::to_lowercase);
    lowercase.filter(move |c| !is_accent(c)).map(plain)
}

/// Splits a text after its leading characters of a kind.
fn leading(text: &str, is_of_kind: impl Fn(char) -> bool) -> (&str, &str) {
    text.split_at(text.find(|c| !is_of_kind(c)).unwrap_or(text.len()))
}
