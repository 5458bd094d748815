//! Durations, shares and plain numbers with as many digits as a reader needs.

/// Units of time, largest first: the length in seconds, and the symbol.
const UNITS: [(f64, &str); 6] = [
    (86_400.0, "d"),
    (3600.0, "h"),
    (60.0, "min"),
    (1.0, "s"),
    (1e-3, "ms"),
    (1e-6, "us"),
];

/// The shortest time that is shown, in seconds.
pub const LEAST: f64 = 1e-6;

/// A single length of time, e.g. `3.11 s`.
pub fn length(seconds: f64) -> String {
    if seconds > 0.0 && seconds < LEAST {
        return "< 1 us".to_owned();
    }
    let (unit, name) = unit_for(seconds.abs());
    format!("{} {name}", significant(seconds / unit, 3))
}

/// The largest unit that does not exceed `seconds`.
pub fn unit_for(seconds: f64) -> (f64, &'static str) {
    UNITS
        .iter()
        .find(|(unit, _)| seconds >= *unit)
        .copied()
        .unwrap_or((1.0, "s"))
}

/// `value` with `digits` significant digits; very small and large values get an exponent.
pub fn significant(value: f64, digits: i32) -> String {
    if value == 0.0 {
        return "0".to_owned();
    }
    if !value.is_finite() {
        return "unknown".to_owned();
    }
    let magnitude = value.abs().log10().floor() as i32;
    if !(-2..=7).contains(&magnitude) {
        return format!("{value:.*e}", (digits - 1).max(0) as usize);
    }
    let decimals = (digits - 1 - magnitude).max(0) as usize;
    format!("{value:.decimals$}")
}

/// A share in percent, without an exponent: `83%`, `0.40%`, `0.000017%`.
pub fn percent(share: f64) -> String {
    if (0.995..1.0).contains(&share) {
        format!("{}%", percent_up(1.0 - share, 1))
    } else if share >= 0.1 {
        format!("{:.0}%", 100.0 * share)
    } else if share > 0.0 && share < 1e-12 {
        "< 0.0000000001%".to_owned()
    } else if share > 0.0 && share < 1e-4 {
        let decimals = (1.0 - (100.0 * share).log10().floor()) as usize;
        format!("{:.decimals$}%", 100.0 * share)
    } else {
        format!("{}%", significant(100.0 * share, 2))
    }
}

/// The part of the last digit that rounding down ignores, so that the binary representation
/// does not turn 99.99 into 99.98.
pub const ALLOWANCE: f64 = 1e-3;

/// An unavailability in units of the last of `digits` decimals of a percentage.
pub fn missing_units(unavailability: f64, digits: usize) -> f64 {
    unavailability * 10f64.powi(digits as i32 + 2)
}

/// The availability in percent, rounded down to `digits` decimals, and always below 100.
pub fn percent_up(unavailability: f64, digits: usize) -> String {
    let scale = 10f64.powi(digits as i32);
    let missing = (missing_units(unavailability, digits) - ALLOWANCE).ceil();
    let units = 100.0 * scale - missing.clamp(1.0, 100.0 * scale);
    format!("{:.digits$}", units / scale)
}

/// A count with thousands apart, e.g. `1,234,567`.
pub fn grouped(count: u64) -> String {
    let digits = count.to_string();
    let mut out = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            out.push(',');
        }
        out.push(digit);
    }
    out
}
