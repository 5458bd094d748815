//! Estimates as single short values, with only the digits that their confidence intervals support.
//!
//! The last digit shown is the first one that the interval leaves uncertain. An estimate has at most
//! two significant digits, and an exact result three. No value has an exponent.

use quorate_core::diagnostic::numbers::{
    ALLOWANCE, LEAST, grouped, missing_units, percent_up, unit_for,
};
use quorate_core::diagnostic::{Diagnostic, Language, message};
use quorate_engine::estimate::Estimate;

/// Decimals of a percentage at most: twelve nines, or 32 microseconds a year.
pub(crate) const MAX_DECIMALS: usize = 10;

/// Stands for an estimate without data.
const UNKNOWN: &str = "?";

/// Relative error of floating-point arithmetic that rounding ignores.
const NOISE: f64 = 1e-9;

/// A number without sampling error, such as a target.
pub fn exact(value: f64) -> Estimate {
    Estimate::exact(value, 0.95)
}

/// Whether only the upper bound is shown: nothing was observed, or not even one digit is known.
pub fn is_bound(value: &Estimate) -> bool {
    !is_exact(value) && value.relative_half_width() > 1.0
}

fn is_exact(value: &Estimate) -> bool {
    value.half_width() <= NOISE * value.estimate.abs()
}

fn is_unknown(value: &Estimate) -> bool {
    !value.estimate.is_finite() || !value.high.is_finite()
}

/// A non-negative number: `43`, `0.057`, `1,200`, `< 0.004`.
pub fn number(value: &Estimate) -> String {
    if is_unknown(value) {
        return UNKNOWN.to_owned();
    }
    if is_bound(value) {
        return format!("< {}", Place::of_bound(value.high).up(value.high));
    }
    supported_digits(value)
}

/// The estimate, rounded to the last digit that its interval supports.
fn supported_digits(value: &Estimate) -> String {
    let text = Place::of(value).nearest(value.estimate);
    if is_exact(value) { trimmed(text) } else { text }
}

/// A share in percent: `24%`, `0.0012%`. Only an exact 1 is `100%`.
pub fn percentage(share: &Estimate) -> String {
    match number(&share.scaled(100.0)).as_str() {
        UNKNOWN => UNKNOWN.to_owned(),
        "100" if share.low < 1.0 && share.low > 0.99 => "> 99%".to_owned(),
        "100" if share.low < 1.0 => format!("> {}%", Place(0).down(100.0 * share.low)),
        text => format!("{text}%"),
    }
}

/// A length of time: `3.6 d`, `33 min`, `< 2 min`.
pub fn duration(seconds: &Estimate) -> String {
    if is_unknown(seconds) {
        return UNKNOWN.to_owned();
    }
    let shown = shown_value(seconds);
    if shown > 0.0 && shown < LEAST {
        return "< 1 us".to_owned();
    }
    let (unit, name) = unit_for(shown);
    format!("{} {name}", number(&seconds.scaled(1.0 / unit)))
}

/// A length of time whose interval may be wide: `11 s`. An imprecise one has one digit, and a very rough one is `~10 s`.
pub(crate) fn rough_duration(seconds: Estimate) -> String {
    let sign = if seconds.relative_half_width() > 0.5 {
        "~"
    } else {
        ""
    };
    format!("{sign}{}", duration(&with_error_of_at_most(seconds, 0.5)))
}

/// One of several compared figures. It gets two digits if one could misstate a difference.
pub(crate) fn among(value: Estimate, all: &[Estimate]) -> Estimate {
    let near = all
        .iter()
        .filter(|other| (0.5..=2.0).contains(&(other.estimate / value.estimate)));
    if near.count() > 1 && !is_bound(&value) {
        with_error_of_at_most(value, 0.001)
    } else {
        value
    }
}

fn with_error_of_at_most(value: Estimate, share: f64) -> Estimate {
    let error = value.half_width().min(share * value.estimate);
    Estimate {
        low: value.estimate - error,
        high: value.estimate + error,
        ..value
    }
}

/// The interval of [`duration`], rounded outwards: `6.3 to 6.9 min`. Empty for an exact result.
pub fn duration_interval(seconds: &Estimate, language: Language) -> String {
    if is_unknown(seconds) || is_exact(seconds) || seconds.high < LEAST {
        return String::new();
    }
    let (unit, name) = unit_for(shown_value(seconds));
    let value = seconds.scaled(1.0 / unit);
    let place = if is_bound(&value) {
        Place::of_bound(value.high)
    } else {
        Place::of(&value)
    };
    // A lower bound that is small beside the estimate keeps one digit, unless it is negligible.
    let low = if value.low >= 0.01 {
        place.min(Place::leading(value.low)).down(value.low)
    } else {
        "0".to_owned()
    };
    format!("{} {name}", range(&low, &place.up(value.high), language))
}

/// A difference of two lengths of time: `+1.7 h`, `-27 min`.
pub(crate) fn signed_duration(seconds: &Estimate) -> String {
    if !seconds.estimate.is_finite() {
        return UNKNOWN.to_owned();
    }
    if seconds.estimate.abs() < LEAST {
        return "0 s".to_owned();
    }
    let (unit, name) = unit_for(seconds.estimate.abs());
    let value = seconds.scaled(1.0 / unit);
    format!("{} {name}", signed(supported_digits(&value)))
}

/// An availability, from the unavailability: `99.9987%`, `> 99.9995%`. It is rounded down, so it
/// never gains a nine and is never 100%.
pub fn availability(unavailability: &Estimate) -> String {
    if is_unknown(unavailability) {
        return UNKNOWN.to_owned();
    }
    let shown = shown_value(unavailability);
    if missing_units(shown, MAX_DECIMALS) < 1.0 - ALLOWANCE {
        return format!("> {}%", percent_up(0.0, MAX_DECIMALS));
    }
    let (above, place) = if is_bound(unavailability) {
        ("> ", Place::leading(100.0 * shown))
    } else {
        ("", Place::of(&unavailability.scaled(100.0)))
    };
    let text = percent_up(shown, place.decimals().min(MAX_DECIMALS));
    let text = if is_exact(unavailability) {
        trimmed(text)
    } else {
        text
    };
    format!("{above}{text}%")
}

/// The number of nines, from the unavailability, rounded down: `4.9`, `> 5.3`.
pub fn nines(unavailability: &Estimate) -> String {
    if is_unknown(unavailability) {
        return UNKNOWN.to_owned();
    }
    let shown = shown_value(unavailability);
    if shown <= 0.0 {
        return format!("> {}", MAX_DECIMALS + 2);
    }
    let above = if is_bound(unavailability) { "> " } else { "" };
    format!("{above}{}", rounded_nines(shown))
}

/// The nines of an unavailability above zero, rounded down.
pub(super) fn rounded_nines(unavailability: f64) -> String {
    let tenths = (ALLOWANCE - 10.0 * unavailability.min(1.0).log10()).floor();
    format!("{:.1}", tenths / 10.0)
}

/// How often something happens: `43 times a year`, `once in 360 years`.
pub(crate) fn frequency(per_year: &Estimate) -> Diagnostic {
    let shown = shown_value(per_year);
    if shown == 0.0 {
        return message("frequency-never");
    }
    if is_unknown(per_year) || shown > 0.5 {
        let times = number(per_year);
        let (text, times) = match times.strip_prefix("< ") {
            Some(bound) => (message("frequency-up-to"), bound),
            None if times == "1" => (message("frequency-yearly"), "1"),
            None => (message("frequency-per-year"), &times[..]),
        };
        return text.value("times", times);
    }
    let years = 1.0 / shown;
    if is_bound(per_year) {
        return message("frequency-less-than-once")
            .value("years", Place::of_bound(years).down(years));
    }
    let extent = years * per_year.relative_half_width();
    let years = Estimate {
        low: years - extent,
        high: years + extent,
        ..exact(years)
    };
    message("frequency-once").value("years", number(&years))
}

/// Like [`frequency`], for a narrow cell: `43 a year`, `1 in 360 years`. A bound stops at 10,000
/// years.
pub(crate) fn brief_frequency(per_year: &Estimate) -> Diagnostic {
    let high = if is_bound(per_year) {
        per_year.high.max(1e-4)
    } else {
        per_year.high
    };
    let long = frequency(&Estimate { high, ..*per_year });
    let mut brief = if long.values.contains_key("years") {
        message("frequency-brief-rare")
    } else {
        message("frequency-brief-often")
    };
    brief.values = long.values;
    brief.value("bound", is_bound(per_year))
}

/// A number that has no sampling error, to three significant digits.
pub(crate) fn exact_number(value: f64) -> String {
    number(&exact(value))
}

/// A length of time that has no sampling error.
pub(crate) fn exact_duration(seconds: f64) -> String {
    duration(&exact(seconds))
}

/// A non-negative number, rounded to an integer: `1,234`.
pub(crate) fn whole(value: f64) -> String {
    grouped(value.round() as u64)
}

/// A non-negative number, in whole units from 100 on: `2.57`, `1,234`.
pub(crate) fn amount(value: f64) -> String {
    if value >= 100.0 {
        whole(value)
    } else {
        exact_number(value)
    }
}

/// A share that has no sampling error, in percent.
pub(crate) fn exact_percent(share: f64) -> String {
    percentage(&exact(share))
}

/// A utilisation in whole percent. An overload never reads `100%`.
pub(crate) fn utilisation(share: f64) -> String {
    let min = if share > 1.0 { 101.0 } else { 0.0 };
    format!("{}%", Place(0).nearest((100.0 * share).max(min)))
}

/// A factor: `×1.33`.
pub(crate) fn factor(value: f64) -> String {
    format!("×{}", exact_number(value))
}

/// An amount of money, in whole units from 100 on: `10,500`, `-2.5`.
pub fn money(amount: f64) -> String {
    let sign = if amount < 0.0 { "-" } else { "" };
    format!("{sign}{}", self::amount(amount.abs()))
}

/// An amount of money with its currency, which may be empty.
pub fn money_in(amount: f64, currency: &str) -> String {
    format!("{} {currency}", money(amount))
        .trim_end()
        .to_owned()
}

/// A number with this many significant digits.
pub(crate) fn rounded(value: f64, digits: i32) -> f64 {
    let step = 10f64.powi(Place::leading(value).0 + 1 - digits);
    (value / step).round() * step
}

/// A number with at most three digits, the last of which this error moves by three at most.
pub(crate) fn supported(value: f64, error: f64) -> f64 {
    let error = (3.0 * error).max(1e-3 * value).min(value);
    rounded(
        value,
        (Place::leading(value).0 - Place::leading(error).0 + 1).min(3),
    )
}

/// The estimate, or the upper bound where that is shown instead.
pub fn shown_value(value: &Estimate) -> f64 {
    if is_bound(value) {
        value.high
    } else {
        value.estimate
    }
}

pub fn range(low: &str, high: &str, language: Language) -> String {
    match language {
        Language::Korean => format!("{low}~{high}"),
        _ => format!("{low} to {high}"),
    }
}

fn signed(text: String) -> String {
    if text.starts_with('-') || text == "0" {
        text
    } else {
        format!("+{text}")
    }
}

/// Without zeros at the end of the decimals.
pub(crate) fn trimmed(text: String) -> String {
    if text.contains('.') {
        text.trim_end_matches('0').trim_end_matches('.').to_owned()
    } else {
        text
    }
}

/// The decimal place of the last digit shown, as a power of ten.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Place(i32);

impl Place {
    /// The place of the first digit of a number.
    fn leading(value: f64) -> Place {
        if value == 0.0 {
            Place(0)
        } else {
            Place((value.abs().log10() + NOISE).floor() as i32)
        }
    }

    fn of(value: &Estimate) -> Place {
        let Place(first) = Place::leading(value.estimate);
        if is_exact(value) {
            return Place(first - 2);
        }
        // Three digits before the point stay whole: 365 days must not become 370.
        let finest = if first == 2 { 0 } else { first - 1 };
        Place(Place::leading(value.half_width()).0.clamp(finest, first))
    }

    fn of_bound(bound: f64) -> Place {
        Place(Place::leading(bound).0 - 1)
    }

    fn decimals(self) -> usize {
        (-self.0).max(0) as usize
    }

    fn nearest(self, value: f64) -> String {
        self.text(value, f64::round)
    }

    fn down(self, value: f64) -> String {
        self.text(value, |steps| (steps + NOISE).floor())
    }

    fn up(self, value: f64) -> String {
        self.text(value, |steps| (steps - NOISE).ceil())
    }

    fn text(self, value: f64, round: fn(f64) -> f64) -> String {
        let step = 10f64.powi(self.0);
        let steps = round(value / step);
        if steps == 0.0 {
            return "0".to_owned();
        }
        // 9.96 rounds to 10, not to 10.0, which would have one digit more.
        let has_grown = Place::leading(steps * step) > Place::leading(value);
        let decimals = Place(self.0 + i32::from(has_grown && steps.abs() >= 10.0)).decimals();
        let (sign, size) = (if steps < 0.0 { "-" } else { "" }, steps.abs() * step);
        if decimals == 0 && size < 1e18 {
            format!("{sign}{}", grouped(size.round() as u64))
        } else {
            format!("{sign}{size:.decimals$}")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    const EN: Language = Language::English;

    fn within(estimate: f64, low: f64, high: f64) -> Estimate {
        Estimate {
            low,
            high,
            ..exact(estimate)
        }
    }

    #[test]
    fn a_wider_interval_leaves_fewer_digits() {
        let minutes = |low, high| within(6.44, low, high).scaled(60.0);
        for (value, text, interval) in [
            (minutes(6.44, 6.44), "6.44 min", ""),
            (minutes(6.43, 6.45), "6.4 min", "6.4 to 6.5 min"),
            (minutes(6.31, 6.88), "6.4 min", "6.3 to 6.9 min"),
            (minutes(0.52, 9.3), "6 min", "0.5 to 10 min"),
            (minutes(2.0, 41.5), "< 42 min", "2 to 42 min"),
            (within(0.0, 0.0, 132.6), "< 2.3 min", "0 to 2.3 min"),
            (
                within(365.2, 365.1, 365.25).scaled(86_400.0),
                "365 d",
                "365 to 366 d",
            ),
            (within(9.97, 9.9, 10.1), "10 s", "9.9 to 10.1 s"),
            (exact(0.0), "0 s", ""),
            (exact(1e-9), "< 1 us", ""),
            (exact(f64::NAN), "?", ""),
        ] {
            assert_eq!(duration(&value), text);
            assert_eq!(duration_interval(&value, EN), interval);
        }
    }

    #[test]
    fn differences_keep_their_signs() {
        let unclear = within(5.21, -11.5, 23.0).scaled(60.0);
        assert_eq!(signed_duration(&unclear), "+5 min");
        let saving = within(-26.8, -51.8, -0.42).scaled(60.0);
        assert_eq!(signed_duration(&saving), "-30 min");
    }

    #[test]
    fn availability_never_gains_a_nine() {
        for (value, text, count) in [
            (within(1.22e-5, 1.2e-5, 1.3e-5), "99.9987%", "4.9"),
            (within(0.0395, 0.039, 0.04), "96.0%", "1.4"),
            (within(1.004e-4, 0.99e-4, 1.02e-4), "99.989%", "3.9"),
            (within(0.0, 0.0, 4.2e-6), "> 99.9995%", "> 5.3"),
            (exact(1.0 - 0.999_999_99), "99.999999%", "8.0"),
            (exact(0.0), "> 99.9999999999%", "> 12"),
            (exact(1.0), "0%", "0.0"),
        ] {
            assert_eq!(availability(&value), text);
            assert_eq!(nines(&value), count);
        }
    }

    #[test]
    fn rates_and_shares_have_no_exponent() {
        let often = |value| frequency(&value).to_string();
        assert_eq!(often(within(43.0, 42.5, 43.6)), "43 times a year");
        assert_eq!(often(within(2.8e-3, 2.6e-3, 3e-3)), "once in 360 years");
        assert_eq!(
            often(within(0.0, 0.0, 3.7e-3)),
            "less than once in 270 years"
        );
        assert_eq!(often(exact(0.0)), "never");
        assert_eq!(often(exact(1.0)), "once a year");
        assert_eq!(often(within(1.0, 0.95, 1.05)), "1.0 times a year");
        assert_eq!(often(within(1.4, 0.2, 2.6)), "once a year");
        assert_eq!(percentage(&exact(1.7e-7)), "0.000017%");
        assert_eq!(percentage(&within(0.9999, 0.9998, 1.0)), "> 99%");
        assert_eq!(number(&exact(3_928_851.0)), "3,930,000");
    }

    fn parsed(text: &str) -> f64 {
        let digits = text.trim_matches(['<', '>', ' ', '%']).replace(',', "");
        digits.parse().expect("a number")
    }

    /// Estimates between 1e-9 and 1, with intervals from very narrow to very wide.
    fn estimates() -> impl Strategy<Value = Estimate> {
        (-9.0..0.0, -4.0..0.0, -4.0..1.5).prop_map(|(size, below, above): (f64, f64, f64)| {
            let [size, below, above] = [size, below, above].map(|power| 10f64.powf(power));
            within(size, size * (1.0 - below), size * (1.0 + above))
        })
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            cases: 4000,
            rng_seed: RngSeed::Fixed(1),
            failure_persistence: None,
            ..ProptestConfig::default()
        })]

        #[test]
        fn a_printed_duration_lies_in_its_printed_interval(share in estimates()) {
            let seconds = share.scaled(3e7);
            let (text, interval) = (duration(&seconds), duration_interval(&seconds, EN));
            let (value, name) = text.rsplit_once(' ').expect("a unit");
            let (unit, expected) = unit_for(shown_value(&seconds));
            let words: Vec<&str> = interval.split(' ').collect();
            prop_assert_eq!((name, words[3]), (expected, expected));
            let (low, high) = (parsed(words[0]), parsed(words[2]));
            prop_assert!(low <= parsed(value) && parsed(value) <= high, "{} in {}", text, interval);
            prop_assert!(low * unit <= seconds.low * (1.0 + 1e-6));
            prop_assert!(high * unit >= seconds.high * (1.0 - 1e-6));
            // Rounding moves an estimate by less than its uncertainty, or in its third digit.
            let error = (parsed(value) * unit - seconds.estimate).abs();
            let allowed = seconds.half_width().max(0.05 * seconds.estimate);
            prop_assert!(text.starts_with('<') || error <= allowed, "{}", text);
        }

        #[test]
        fn a_printed_availability_is_never_too_high(share in estimates()) {
            let share = share.clamped(0.0, 1.0);
            let text = availability(&share);
            let printed = 1.0 - parsed(&text) / 100.0;
            let actual = if text.starts_with('>') { share.high } else { share.estimate };
            prop_assert!(printed >= actual * 0.998 && printed <= actual * 2.001, "{}", text);
            prop_assert!(parsed(&nines(&share)) <= 1e-3 - actual.log10());
        }
    }
}
