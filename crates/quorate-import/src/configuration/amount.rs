//! Times and numbers as daemons write them.

/// What a time without a unit is counted in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    Milliseconds,
    /// DRBD counts some of its times so.
    Tenths,
    Seconds,
    Minutes,
    Hours,
}

/// Units by what stands behind the number, with their seconds.
const SUFFIXES: [(&str, f64); 24] = [
    ("ns", 1e-9),
    ("us", 1e-6),
    ("usec", 1e-6),
    ("ms", 1e-3),
    ("msec", 1e-3),
    ("ds", 0.1),
    ("s", 1.0),
    ("sec", 1.0),
    ("secs", 1.0),
    ("second", 1.0),
    ("seconds", 1.0),
    ("m", 60.0),
    ("min", 60.0),
    ("mins", 60.0),
    ("minute", 60.0),
    ("minutes", 60.0),
    ("h", 3600.0),
    ("hr", 3600.0),
    ("hour", 3600.0),
    ("hours", 3600.0),
    ("d", 86_400.0),
    ("day", 86_400.0),
    ("days", 86_400.0),
    ("w", 604_800.0),
];

impl Unit {
    /// As it is written behind a number.
    pub fn name(self) -> &'static str {
        match self {
            Unit::Milliseconds => "ms",
            Unit::Tenths => "ds",
            Unit::Seconds => "s",
            Unit::Minutes => "min",
            Unit::Hours => "h",
        }
    }

    fn seconds(self) -> f64 {
        suffix(self.name()).unwrap_or(1.0)
    }
}

fn suffix(name: &str) -> Option<f64> {
    let found = SUFFIXES
        .iter()
        .find(|(one, _)| one.eq_ignore_ascii_case(name));
    found.map(|(_, seconds)| *seconds)
}

/// Numbers with what stands behind each: `5min 20s` has two. None where anything else is written.
fn parts(text: &str) -> Option<Vec<(f64, &str)>> {
    // ISO 8601, as in the options of Galera: PT5S, P1DT2H.
    let iso = text.strip_prefix(['P', 'p']);
    let mut rest = iso.unwrap_or(text).trim();
    let mut parts = Vec::new();
    while !rest.is_empty() {
        if iso.is_some() {
            rest = rest.trim_start_matches(['T', 't']);
        }
        let digits = rest.find(|c: char| !c.is_ascii_digit() && c != '.');
        let (number, behind) = rest.split_at(digits.unwrap_or(rest.len()));
        let behind = behind.trim_start();
        let letters = behind.find(|c: char| !c.is_ascii_alphabetic());
        let letters = if iso.is_some() {
            behind.len().min(1)
        } else {
            letters.unwrap_or(behind.len())
        };
        let unit = behind.get(..letters)?;
        parts.push((number.parse().ok()?, unit));
        rest = behind[letters..].trim_start();
    }
    (!parts.is_empty()).then_some(parts)
}

/// A time in seconds; `unit` is what a plain number is counted in.
pub fn seconds(text: &str, unit: Unit) -> Option<f64> {
    let in_seconds = |(number, name): &(f64, &str)| match *name {
        "" => Some(number * unit.seconds()),
        name => Some(number * suffix(name)?),
    };
    parts(text.trim())?.iter().map(in_seconds).sum()
}

/// The number of a time and its unit, where it has one of each: `30s` is 30 and s.
pub fn number_and_unit(text: &str, unit: Unit) -> Option<(f64, &str)> {
    match parts(text.trim())?.as_slice() {
        [(number, "")] => Some((*number, unit.name())),
        [(number, "m" | "minute" | "minutes")] => Some((*number, "min")),
        [(number, name)] => suffix(name).map(|_| (*number, *name)),
        _ => None,
    }
}

/// Seconds as scenarios write them: `1500ms`, `30s`, `15min`.
pub fn written(seconds: f64) -> String {
    let whole = |unit: f64| {
        let many = seconds / unit;
        (many >= 1.0 && (many - many.round()).abs() < 1e-9).then(|| many.round())
    };
    if seconds == 0.0 {
        return "0s".to_owned();
    }
    for (unit, name) in [(3600.0, "h"), (60.0, "min"), (1.0, "s"), (1e-3, "ms")] {
        // 90 s and 120 s are said in seconds, an hour is not.
        let is_short = unit > 1.0 && seconds < 5.0 * unit && seconds < 3600.0;
        if let Some(many) = whole(unit).filter(|_| !is_short) {
            return format!("{many}{name}");
        }
    }
    format!("{}us", (seconds * 1e6).round())
}

/// The same for a setting. People write a huge timeout for "never", which a scenario cannot hold.
pub(crate) fn duration(seconds: f64) -> String {
    const CENTURY: f64 = 36_500.0 * 86_400.0;
    written(seconds.min(CENTURY))
}

/// Does this word switch something on?
pub fn is_on(text: &str) -> bool {
    ["yes", "on", "true", "1", "enabled", "enable"]
        .iter()
        .any(|word| word.eq_ignore_ascii_case(text.trim()))
}

/// Whether a word switches something on or off; None for any other, such as a variable.
pub(crate) fn switch(text: &str) -> Option<bool> {
    let word = text.trim().to_ascii_lowercase();
    let is_off = [
        "no", "n", "off", "false", "0", "disabled", "disable", "null",
    ]
    .contains(&word.as_str());
    (is_on(text) || word == "y")
        .then_some(true)
        .or(is_off.then_some(false))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_read_as_daemons_write_them() {
        let ms = |text| seconds(text, Unit::Milliseconds);
        assert_eq!(ms("5000"), Some(5.0));
        assert_eq!(ms("10s"), Some(10.0));
        assert_eq!(ms("PT15S"), Some(15.0));
        assert_eq!(ms("PT0.5S"), Some(0.5));
        assert_eq!(ms("P1DT1M"), Some(86_460.0));
        assert_eq!(ms("5min 20s"), Some(320.0));
        assert_eq!(ms("1h30m"), Some(5400.0));
        assert_eq!(seconds("60", Unit::Tenths), Some(6.0));
        for wrong in ["", "soon", "$TIMEOUT", "1.2.3", "5 apples", "s"] {
            assert_eq!(ms(wrong), None, "{wrong}");
        }
    }

    #[test]
    fn seconds_are_written_as_scenarios_read_them() {
        for (seconds, text) in [
            (0.0, "0s"),
            (0.5, "500ms"),
            (1.5, "1500ms"),
            (30.0, "30s"),
            (90.0, "90s"),
            (900.0, "15min"),
            (3600.0, "1h"),
            (0.000_25, "250us"),
        ] {
            assert_eq!(written(seconds), text);
        }
    }
}
