//! Time zones, from the bundled database: the zone of the machine never matters.

use super::{DAY_S, leading};
use jiff::Timestamp;
use jiff::tz::{AmbiguousOffset, Offset, TimeZone, TimeZoneDatabase};

/// Abbreviations with one common meaning, and their offsets in minutes. CST and IST have several.
#[rustfmt::skip]
const ABBREVIATIONS: [(&str, i32); 38] = [
    ("Z", 0), ("UT", 0), ("UTC", 0), ("GMT", 0), ("WET", 0), ("WEST", 60), ("BST", 60),
    ("CET", 60), ("CEST", 120), ("MEZ", 60), ("MESZ", 120), ("EET", 120), ("EEST", 180),
    ("SAST", 120), ("MSK", 180), ("WIB", 420), ("ICT", 420), ("SGT", 480), ("HKT", 480),
    ("AWST", 480), ("KST", 540), ("JST", 540), ("ACST", 570), ("ACDT", 630), ("AEST", 600),
    ("AEDT", 660), ("NZST", 720), ("NZDT", 780), ("BRT", -180), ("EST", -300), ("EDT", -240),
    ("CDT", -300), ("MST", -420), ("MDT", -360), ("PST", -480), ("PDT", -420), ("AKST", -540),
    ("HST", -600),
];

/// Abbreviations that stand for both standard time and daylight saving time.
const REGIONS: [(&str, &str); 4] = [
    ("ET", "America/New_York"),
    ("CT", "America/Chicago"),
    ("MT", "America/Denver"),
    ("PT", "America/Los_Angeles"),
];

/// A time zone. The default is UTC.
#[derive(Clone, Debug)]
pub enum Zone {
    /// Seconds ahead of UTC.
    Fixed(i32),
    Region(TimeZone),
}

impl Default for Zone {
    fn default() -> Zone {
        Zone::Fixed(0)
    }
}

impl Zone {
    /// From `Asia/Seoul`, `KST`, `+09:00` or `UTC+9`.
    pub fn named(name: &str) -> Option<Zone> {
        let name = name.trim();
        let (letters, rest) = leading(name, |c| c.is_ascii_alphabetic());
        let is_utc = |word: &&str| letters.eq_ignore_ascii_case(word);
        if let Some((offset_s, "")) = offset(rest).filter(|_| ["", "utc", "gmt"].iter().any(is_utc))
        {
            return Some(Zone::Fixed(offset_s));
        }
        Zone::abbreviated(name).or_else(|| Zone::region(name))
    }

    pub(super) fn abbreviated(word: &str) -> Option<Zone> {
        let is_match = |name: &str| name.eq_ignore_ascii_case(word);
        if let Some((_, minutes)) = ABBREVIATIONS.iter().find(|(name, _)| is_match(name)) {
            return Some(Zone::Fixed(minutes * 60));
        }
        Zone::region(REGIONS.iter().find(|(name, _)| is_match(name))?.1)
    }

    pub(super) fn region(name: &str) -> Option<Zone> {
        let zone = TimeZoneDatabase::bundled().get(name).ok()?;
        (!zone.is_unknown()).then_some(Zone::Region(zone))
    }

    /// What an abbreviation means to those who live in this zone, in either season.
    pub(super) fn meaning_of(&self, word: &str, wall_s: f64) -> Option<Zone> {
        let in_season = |days: f64| {
            let Zone::Region(zone) = self else {
                return None;
            };
            let info = zone.to_offset_info(timestamp(wall_s + days * DAY_S));
            let is_match = info.abbreviation().eq_ignore_ascii_case(word);
            is_match.then(|| Zone::Fixed(info.offset().seconds()))
        };
        let local = [0.0, -120.0, 120.0].into_iter().find_map(in_season);
        local.or_else(|| Zone::abbreviated(word))
    }

    /// The instant of a wall time; the earlier one if the clocks showed it twice.
    pub fn instant(&self, wall_s: f64) -> f64 {
        self.instants(wall_s).0
    }

    /// The instant of a wall time by the offsets before and after a change of the clocks. They
    /// differ only in the hour that is repeated or skipped.
    pub fn instants(&self, wall_s: f64) -> (f64, f64) {
        let (before, after) = match self {
            Zone::Fixed(offset_s) => (*offset_s, *offset_s),
            Zone::Region(zone) => {
                let wall = Offset::UTC.to_datetime(timestamp(wall_s));
                match zone.to_ambiguous_timestamp(wall).offset() {
                    AmbiguousOffset::Unambiguous { offset } => (offset.seconds(), offset.seconds()),
                    AmbiguousOffset::Gap { before, after }
                    | AmbiguousOffset::Fold { before, after } => {
                        (before.seconds(), after.seconds())
                    }
                }
            }
        };
        (wall_s - f64::from(before), wall_s - f64::from(after))
    }

    /// The local date of an instant: `2024-03-05`.
    pub fn date(&self, instant_s: f64) -> String {
        self.wall(instant_s).date().to_string()
    }

    /// The local date and time of an instant: `2024-03-05 14:30`.
    pub fn date_and_time(&self, instant_s: f64) -> String {
        let wall = self.wall(instant_s);
        format!("{} {:02}:{:02}", wall.date(), wall.hour(), wall.minute())
    }

    /// The wall time of an instant.
    pub fn wall_s(&self, instant_s: f64) -> f64 {
        let offset_s = match self {
            Zone::Fixed(offset_s) => *offset_s,
            Zone::Region(zone) => zone.to_offset(timestamp(instant_s)).seconds(),
        };
        instant_s + f64::from(offset_s)
    }

    /// `UTC`, `UTC+09:00` or `Asia/Seoul`.
    pub fn name(&self) -> String {
        match self {
            Zone::Fixed(0) => "UTC".to_owned(),
            Zone::Fixed(offset_s) => {
                let (sign, minutes) = (if *offset_s < 0 { '-' } else { '+' }, offset_s.abs() / 60);
                format!("UTC{sign}{:02}:{:02}", minutes / 60, minutes % 60)
            }
            Zone::Region(zone) => zone.iana_name().unwrap_or("UTC").to_owned(),
        }
    }

    fn wall(&self, instant_s: f64) -> jiff::civil::DateTime {
        match self {
            Zone::Fixed(offset_s) => {
                Offset::UTC.to_datetime(timestamp(instant_s + f64::from(*offset_s)))
            }
            Zone::Region(zone) => zone.to_datetime(timestamp(instant_s)),
        }
    }
}

fn timestamp(seconds: f64) -> Timestamp {
    Timestamp::from_second(seconds.floor().clamp(-1e11, 1e11) as i64).unwrap_or_default()
}

/// A leading `+09:00`, `-0500` or `+9` in seconds, and the rest of the text.
pub(super) fn offset(text: &str) -> Option<(i32, &str)> {
    let rest = text.strip_prefix(['+', '-', '−'])?;
    let (digits, rest) = leading(rest, |c| c.is_ascii_digit());
    let (hours, (minutes, rest)) = match (digits.len(), rest.strip_prefix(':')) {
        (1 | 2, Some(rest)) => (digits, leading(rest, |c| c.is_ascii_digit())),
        (1 | 2, None) => (digits, ("0", rest)),
        (4, _) => (&digits[..2], (&digits[2..], rest)),
        _ => return None,
    };
    let (hours, minutes) = (hours.parse::<i32>().ok()?, minutes.parse::<i32>().ok()?);
    let sign = if text.starts_with('+') { 1 } else { -1 };
    let exists = hours <= 14 && matches!(minutes, 0 | 30 | 45);
    exists.then(|| (sign * (hours * 3600 + minutes * 60), rest))
}
