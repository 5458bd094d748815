//! Reads the value of an input as people type it: `6 months`, `4 nines`, `2-4`, `1,5h`, `$5,000/h`.
//!
//! It is returned in the spelling of an *override* (`--set PATH=VALUE`), which the stricter reader of scenario
//! files understands. A comma may group thousands, mark decimals or separate the values of a list; what cannot be
//! told apart is refused.

use super::{Input, Lost};
use crate::automaton::Nanos;
use crate::data::words::Text;
use crate::diagnostic::{Diagnostic, Language, Wording, message};
use crate::grouping::distinct;
use crate::scenario::size::Size;
use crate::scenario::units::UnitError;
use crate::scenario::{amount, units};
use std::fmt;

/// The kind of quantity that an input takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// A number of nodes, perhaps with a witness, or a range of such.
    Size,
    Sites,
    /// A time that is greater than zero.
    MeanTime,
    Time,
    Data,
    DataRate,
    Availability,
    Rate,
    PricePerHour,
    PricePerYear,
    Failover,
    /// What a design must survive the loss of: a number of servers, `zone` or `region`.
    Lost,
}

/// Why a text is no value of an input.
#[derive(Clone, Debug)]
pub struct Refusal(pub Box<Diagnostic>);

impl From<Diagnostic> for Refusal {
    fn from(why: Diagnostic) -> Refusal {
        Refusal(Box::new(why))
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl std::error::Error for Refusal {}

type Read<T = String> = Result<T, Refusal>;

/// The decimals that nobody would mean as the second value of a list.
const USUAL_DECIMALS: [&str; 3] = ["5", "25", "75"];
/// What may stand between the ends of a range of sizes.
const RANGE_SIGNS: [&str; 5] = ["..", "-", "–", "~", " to "];
/// The abbreviations that stand for `/s` in a rate of requests.
const REQUESTS_PER_SECOND: [&str; 6] = ["rps", "qps", "tps", "RPS", "QPS", "TPS"];

/// The significant digits of a write rate: more than people type, and few enough to drop the floating-point noise of
/// converting it to one per second.
const WRITE_RATE_DIGITS: usize = 7;

impl Input {
    /// One value, or those of a list, each as an override takes it.
    pub fn read_all(&self, text: &str) -> Read<Vec<String>> {
        let text = text.trim();
        let as_one = match self.kind.read(text) {
            Ok(value) => return Ok(vec![value]),
            Err(why) => why,
        };
        if !text.contains(',') || text.starts_with(',') {
            return Err(as_one);
        }
        let as_list = self.kind.read_list(text);
        let Some(comma) = Comma::in_number(text).filter(|_| self.kind.has_decimals()) else {
            return as_list;
        };
        // One comma between digits may be a decimal one. Availabilities need no unit, so both readings are valid
        // and the digits decide. Other values need a unit each, so a valid list goes first.
        let is_decimal = match self.kind {
            Kind::Availability => comma.is_decimal_in_availability(),
            _ => as_list.is_err() && comma.is_usual_decimal(),
        };
        match (self.kind.read(&comma.with_point()), as_list) {
            (Ok(value), _) if is_decimal => Ok(vec![value]),
            (Ok(_), Err(_)) => Err(comma.ambiguity().into()),
            (Err(_), Err(_)) => Err(as_one),
            (_, list) => list,
        }
    }

    /// One value, where a list has no place.
    pub fn read_one(&self, text: &str) -> Read {
        match &self.read_all(text)?[..] {
            [value] => Ok(value.clone()),
            values => Err(list_refusal(values)),
        }
    }

    /// The value of an override in a spelling that the reader of scenarios understands.
    ///
    /// A text that it understands already stays as it is, because stored results are matched by these texts. So
    /// does an invalid one without a comma, for which that reader has the better error message.
    pub(in crate::scenario) fn respelled(&self, text: &str) -> Read {
        let bare = unquoted(text);
        // A table or an array, such as a range.
        if bare.starts_with(['{', '[']) || self.kind.is_plain(bare) {
            return Ok(text.to_owned());
        }
        match self.read_one(bare) {
            Err(_) if !bare.contains(',') => Ok(text.to_owned()),
            read => read,
        }
    }

    /// A value from [`Self::read_all`], to be repeated to the user with an unmistakable unit: `6m` becomes `6min`.
    pub fn spelled_out(&self, value: &str) -> String {
        match (self.kind, units::mean_s(value)) {
            (Kind::MeanTime | Kind::Time, Ok(0.0)) => "0s".to_owned(),
            // The shortest form of `2.7h` is `9720s`, which nobody would recognise.
            (Kind::MeanTime | Kind::Time, Ok(_)) if has_plain_decimal(value) => value.to_owned(),
            (Kind::MeanTime | Kind::Time, Ok(seconds)) => units::written(seconds),
            _ => value.to_owned(),
        }
    }
}

/// Whether a time has decimals, and a unit that cannot be misread.
fn has_plain_decimal(time: &str) -> bool {
    let unit = time.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
    time.contains('.') && ["y", "d", "h", "min", "s"].contains(&unit)
}

fn list_refusal(values: &[String]) -> Refusal {
    message("input-is-list").value("values", values).into()
}

/// A text such as `1,5h`: two whole numbers around its only comma, and perhaps a unit.
struct Comma<'a> {
    before: &'a str,
    after: &'a str,
    unit: &'a str,
}

impl<'a> Comma<'a> {
    fn in_number(text: &'a str) -> Option<Comma<'a>> {
        let (before, rest) = text.split_once(',')?;
        let digits = rest.find(|c: char| !c.is_ascii_digit());
        let (after, unit) = rest.split_at(digits.unwrap_or(rest.len()));
        let is_number = before.ends_with(|c: char| c.is_ascii_digit())
            && !before.contains('.')
            && !after.is_empty()
            && !unit.contains([',', '.']);
        is_number.then_some(Comma {
            before,
            after,
            unit,
        })
    }

    fn with_point(&self) -> String {
        format!("{}.{}{}", self.before, self.after, self.unit)
    }

    /// Whether it looks like a decimal, as `0,3` and `1,5` do, and not like a list that lacks its first unit.
    fn is_usual_decimal(&self) -> bool {
        self.before == "0" || USUAL_DECIMALS.contains(&self.after)
    }

    /// Whether this is a decimal comma in an availability. It separates a list only between bare two-digit
    /// percentages, of which the first is not 0 or 99: `95,99` is a list, but `99,95`, `98,5` and `95,99%` are not.
    fn is_decimal_in_availability(&self) -> bool {
        ["0", "99"].contains(&self.before) || self.after.len() != 2 || self.unit.trim() == "%"
    }

    fn ambiguity(&self) -> Diagnostic {
        let Comma {
            before,
            after,
            unit,
        } = self;
        message("input-comma-ambiguous")
            .value("decimal", self.with_point())
            .value("list", format!("{before}{unit},{after}{unit}"))
    }
}

impl Kind {
    fn has_decimals(self) -> bool {
        !matches!(self, Kind::Size | Kind::Sites | Kind::Lost)
    }

    /// Whether a text goes to the reader of scenarios as it is, without being respelled.
    fn is_plain(self, text: &str) -> bool {
        match self {
            // These have readers of their own, which take a single value and report their own errors, so only a comma
            // needs to be interpreted. A range such as `2-4` is no single value: the commands that take one expand it
            // beforehand.
            Kind::Size | Kind::Sites | Kind::Lost | Kind::Failover => !text.contains(','),
            Kind::MeanTime | Kind::Time => units::mean_s(text).is_ok(),
            Kind::Data => units::bytes(text).is_ok(),
            // The reader wants a unit of time, as in `1MB/s`. Respelling adds it to a bare `1MB`.
            Kind::DataRate => !text.contains(',') && text.contains('/'),
            Kind::Availability => units::share(text).is_ok(),
            Kind::Rate => units::rate_per_s(text).is_ok(),
            Kind::PricePerHour | Kind::PricePerYear => units::money_per_hour(text).is_ok(),
        }
    }

    /// Checks one value, and spells it as an override takes it.
    fn read(self, text: &str) -> Read {
        match self {
            Kind::Size => sizes(text),
            Kind::Sites if text.contains(',') => Err(message("sites-invalid").into()),
            Kind::Sites => Ok(with_range_sign(text)),
            Kind::MeanTime => mean_time(text),
            Kind::Time => time(text),
            Kind::Data => data_size(text),
            Kind::DataRate => write_rate(text),
            Kind::Availability => availability(text),
            Kind::Rate => rate(text),
            Kind::PricePerHour => price(text, "h", |per_hour| per_hour),
            Kind::PricePerYear => price(text, "y", |per_hour| {
                cents(per_hour * Nanos::SECONDS_PER_YEAR / 3600.0)
            }),
            Kind::Failover => FailoverLimit::parse(text).map(|_| text.to_owned()),
            Kind::Lost => match text.parse::<Lost>() {
                Ok(lost) => Ok(lost.to_string()),
                Err(_) => Err(message("input-lost-invalid").into()),
            },
        }
    }

    /// Reads a list: split at every comma, or else only at those that follow a unit. If both fail, the error is
    /// that of the first wrong value in the first attempt. Prices in several currencies are refused, as they cannot
    /// be compared.
    fn read_list(self, text: &str) -> Read<Vec<String>> {
        let read_each = |parts: Vec<&str>| {
            let values = parts.into_iter().map(|part| self.read(part.trim()));
            values.collect::<Read<Vec<_>>>()
        };
        let values = read_each(text.split(',').collect())
            .or_else(|first| read_each(split_after_units(text)).map_err(|_| first))?;
        let currencies = values
            .iter()
            .filter_map(|value| units::money_per_hour(value).ok()?.1);
        match &distinct(currencies)[..] {
            several @ [_, _, ..] => {
                let refusal = message("input-several-currencies").value("currencies", several);
                Err(refusal.into())
            }
            _ => Ok(values),
        }
    }
}

/// Splits at the commas that follow no digit, so that values may group their thousands.
fn split_after_units(text: &str) -> Vec<&str> {
    let (mut parts, mut start) = (Vec::new(), 0);
    for (at, _) in text.match_indices(',') {
        if !text[..at].ends_with(|c: char| c.is_ascii_digit()) {
            parts.push(&text[start..at]);
            start = at + 1;
        }
    }
    parts.push(&text[start..]);
    parts
}

/// Turns the error of a unit into a refusal. Its details exist only in English, so the Korean text is the `general`
/// message.
fn with_details(general: Diagnostic) -> impl Fn(UnitError) -> Refusal {
    move |error| {
        let text = Text {
            en: format!("{}; {}", error.message, error.help),
            ko: general.text(Wording::neutral(Language::Korean)),
        };
        // The template of this message is just `{name}`, so it passes any text through.
        message("decision-named").value("name", text).into()
    }
}

/// A range with `..`, however it was written. A sign with nothing before it, such as a minus, makes no range.
fn with_range_sign(text: &str) -> String {
    let ends = RANGE_SIGNS.iter().find_map(|sign| text.split_once(sign));
    match ends.filter(|(from, _)| !from.is_empty()) {
        Some((from, to)) => format!("{}..{}", from.trim(), to.trim()),
        None => text.to_owned(),
    }
}

/// Reads one size, such as `2+witness`, or a range of sizes.
fn sizes(text: &str) -> Read {
    let size = |text: &str| match Size::parse(text) {
        Some(Size { nodes: 0, .. }) => Err(message("input-no-nodes").into()),
        Some(size) => Ok(size.to_string()),
        None => Err(message("input-size-invalid").into()),
    };
    let ends: Read<Vec<_>> = with_range_sign(text).split("..").map(size).collect();
    Ok(ends?.join(".."))
}

/// The text without the commas that group its thousands. It refuses `5.000`, which is five thousand in much of
/// Europe.
fn unambiguous(text: &str) -> Read {
    if amount::may_group_with_point(text) {
        Err(message("amount-point-refused").into())
    } else {
        Ok(amount::ungrouped(text))
    }
}

fn time(text: &str) -> Read {
    // Zero is the same in every unit, so it needs none.
    let text = unambiguous(if text == "0" { "0s" } else { text })?;
    units::mean_s(&text).map_err(with_details(message("input-time-invalid")))?;
    Ok(text)
}

fn mean_time(text: &str) -> Read {
    let text = time(text)?;
    match units::mean_s(&text) {
        Ok(0.0) => Err(message("input-mean-time-zero").into()),
        _ => Ok(text),
    }
}

/// Checks an availability, and returns it as it is written into a scenario.
pub fn availability(text: &str) -> Read {
    let text = amount::nines(text).unwrap_or_else(|| text.trim().to_owned());
    // More than 1 can only be meant as a percentage.
    let is_bare = text.parse::<f64>().is_ok_and(|percent| percent > 1.0);
    let text = format!("{text}{}", if is_bare { "%" } else { "" });
    match units::share(&text) {
        Ok(share) if share > 0.0 && share < 1.0 => Ok(text),
        _ => Err(message("input-availability-invalid").into()),
    }
}

fn rate(text: &str) -> Read {
    let text = unambiguous(text)?;
    let mut units = REQUESTS_PER_SECOND.iter();
    let count = units.find_map(|unit| text.strip_suffix(unit));
    let text = count.map_or(text.clone(), |count| format!("{count}/s"));
    match units::rate_per_s(&text).map_err(with_details(message("input-rate-invalid")))? {
        0.0 => Err(message("input-rate-zero").into()),
        rate => Ok(format!("{rate}/s")),
    }
}

/// Reads an amount of data. It refuses any comma: `100,200GB` could be one size or two, which differ by a factor of
/// 500.
fn data_size(text: &str) -> Read {
    if text.contains(',') {
        return Err(message("amount-of-data-has-comma").into());
    }
    let text = unambiguous(text)?;
    units::bytes(&text).map_err(with_details(message("input-data-invalid")))?;
    Ok(text)
}

/// Reads an amount of data per time, by default per second, and writes it per second.
fn write_rate(text: &str) -> Read {
    if text == "0" {
        return Ok("0B/s".to_owned());
    }
    let invalid = with_details(message("input-data-invalid"));
    let (amount, per) = text.split_once('/').unwrap_or((text, "s"));
    let bytes = units::bytes(&data_size(amount)?).map_err(&invalid)?;
    let per_second = units::rate_per_s(&format!("1/{per}")).map_err(&invalid)?;
    Ok(format!(
        "{}/s",
        units::bytes_text(bytes * per_second, WRITE_RATE_DIGITS)
    ))
}

/// Reads a price per any time, and writes it per `unit`. `from_hourly` converts the price of an hour to that unit.
fn price(text: &str, unit: &str, from_hourly: impl Fn(f64) -> f64) -> Read {
    // A shell expands an unquoted `$5` to nothing, which leaves `,000/h` of `$5,000/h`, `/h` of `$5/h`, and `k/h`
    // of `$5k/h`.
    if text.starts_with([',', '/', 'k']) {
        return Err(message("price-lost-digit").into());
    }
    if !text.contains('/') && !text.contains(" per ") {
        return Err(message("input-price-without-time").into());
    }
    let (per_hour, currency) = units::money_per_hour(&unambiguous(text)?)
        .map_err(with_details(message("input-price-without-time")))?;
    Ok(written_price(from_hourly(per_hour), currency, unit))
}

/// A price of an hour, as an override takes it.
pub fn hourly(amount: f64, currency: &str) -> String {
    written_price(amount, Some(currency), "h")
}

/// Writes a price per `unit`. EUR is left out: it is the currency of the built-in prices, and so the default.
fn written_price(amount: f64, currency: Option<&str>, unit: &str) -> String {
    match currency {
        None | Some("EUR") => format!("{amount}/{unit}"),
        Some(currency) => format!("{amount} {currency}/{unit}"),
    }
}

/// Rounds to cents. That removes the floating-point error of converting a yearly price to an hourly one and back.
pub(super) fn cents(amount: f64) -> f64 {
    (amount * 100.0).round() / 100.0
}

/// A value without its quotes.
pub fn unquoted(value: &str) -> &str {
    let bare = |quote| value.strip_prefix(quote)?.strip_suffix(quote);
    bare('"').or(bare('\'')).unwrap_or(value)
}

/// A limit on the outage after a crash.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FailoverLimit {
    pub seconds: f64,
    /// The share of all crashes that must be within it. None for the 99th percentile of automatic failovers.
    pub share: Option<f64>,
}

impl FailoverLimit {
    /// Reads `5s` or `95% under 30s`.
    pub fn parse(text: &str) -> Result<FailoverLimit, Refusal> {
        let invalid = || Refusal::from(message("input-failover-invalid"));
        let (share, time) = match text.split_once("under") {
            Some((share, time)) => (units::share(&availability(share)?).ok(), time),
            None => (None, text),
        };
        match units::duration_s(time) {
            Ok(seconds) if seconds > 0.0 => Ok(FailoverLimit { seconds, share }),
            _ => Err(invalid()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::INPUTS;
    use super::*;
    use proptest::prelude::*;

    fn read(path: &str, text: &str) -> Result<String, String> {
        let values = Input::named(path).expect(path).read_all(text);
        Ok(values.map_err(|why| why.to_string())?.join(" | "))
    }

    #[test]
    fn ordinary_spellings_are_read() {
        for (path, text, values) in [
            ("mtbf", "6 months", "6 months"),
            ("mtbf", "1,5y", "1.5y"),
            ("mtbf", "1,000h", "1000h"),
            ("mtbf", "90d, 5y", "90d | 5y"),
            ("mttr", "0,3h", "0.3h"),
            ("nodes", "2-4", "2..4"),
            ("nodes", "2 to 4,2+w", "2..4 | 2+witness"),
            ("sites", "1,2-3", "1 | 2..3"),
            ("target", "4 nines", "99.99%"),
            ("target", "three nines,five nines", "99.9% | 99.999%"),
            ("target", "99,9", "99.9%"),
            ("target", "99,95", "99.95%"),
            ("target", "99,95 %", "99.95 %"),
            ("target", "0,999", "0.999"),
            ("target", "95,99", "95% | 99%"),
            ("target", "99,99.9", "99% | 99.9%"),
            ("rpo", "0,5s", "0s | 5s"),
            ("peak", "1,500/s,2k/s", "1500/s | 2000/s"),
            ("data_size", "1,5TB", "1.5TB"),
            ("downtime_cost", "$10/h,$100k/h", "10 USD/h | 100000 USD/h"),
            ("downtime_cost", "€5,000/h,€50,000/h", "5000/h | 50000/h"),
            ("downtime_cost", "5000 CAD/h", "5000 CAD/h"),
            ("server_cost", "300/month", "3600/y"),
            ("lost", "0,1,zone", "0 | 1 | zone"),
            ("failover", "95% under 30s,5s", "95% under 30s | 5s"),
        ] {
            assert_eq!(read(path, text).as_deref(), Ok(values), "{path} {text}");
        }
    }

    #[test]
    fn a_time_is_repeated_in_a_unit_that_people_recognise() {
        let repeated = |time| Input::named("mttr").unwrap().spelled_out(time);
        assert_eq!(
            ["6m", "2.7h", "1.2d"].map(repeated),
            ["6min", "2.7h", "1.2d"]
        );
    }

    #[test]
    fn a_refusal_names_the_cause() {
        for (path, text, cause) in [
            ("mttr", "4,8h", "4.8h or 4h,8h"),
            ("mtbf", "1y,2 parsecs", "`parsecs` is not a unit"),
            ("downtime_cost", "$10/h,£10/h", "USD and GBP"),
            ("server_cost", "8000", "300/month"),
            ("target", "100", "between 0 and 100%"),
            ("nodes", "0-3", "at least one node"),
        ] {
            let refusal = read(path, text).expect_err(text);
            assert!(refusal.contains(cause), "{path} {text}: {refusal}");
        }
    }

    proptest! {
        #[test]
        fn a_value_that_was_read_is_read_as_itself(
            text in "([0-9,.$ -]{1,5}(h|y|%|/s|/h|GB| nines|\\+w|\\PC)?,?){1,3}",
        ) {
            for input in &INPUTS {
                for value in input.read_all(&text).unwrap_or_default() {
                    // A small decimal can look like a grouped number, which only typed text is checked for.
                    let is_checked = !amount::may_group_with_point(&value);
                    let again = input.read_all(&value).ok();
                    prop_assert!(!is_checked || again.is_some_and(|all| all.len() == 1), "{} {value}", input.path);
                }
            }
        }
    }
}
