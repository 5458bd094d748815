//! Saved forecasts and uncertain inputs, in the words of a page.

use super::saved::text;
use super::sheet::{Tone, Words};
use crate::diagnostic::{Diagnostic, message};
use crate::report::ranking::ClaimStatus;
use crate::report::settings;
use crate::report::text::forecast::{self, DECISIVE, Spread};
use serde::Deserialize;
use serde_json::Value;

pub fn spread(value: &Value) -> Option<Spread> {
    Spread::deserialize(value).ok()
}

/// The forecast of a service or a planned design: of its failed requests if they are asked for and
/// it has them, else of its unavailability.
pub fn judged_forecast(result: &Value, by_requests: bool) -> Option<Spread> {
    let failed = spread(&result["request_forecast"]).filter(|_| by_requests);
    failed.or(spread(&result["forecast"]))
}

pub fn status(probability: f64) -> ClaimStatus {
    match probability {
        p if p >= DECISIVE => ClaimStatus::Holds,
        p if 1.0 - p >= DECISIVE => ClaimStatus::Fails,
        _ => ClaimStatus::Undecided,
    }
}

pub fn tone(probability: f64) -> Tone {
    match status(probability) {
        ClaimStatus::Holds => Tone::Good,
        ClaimStatus::Undecided => Tone::Open,
        ClaimStatus::Fails => Tone::Bad,
    }
}

/// Downtime per year from one unavailability to another.
pub fn downtime_between(low: f64, high: f64, words: Words) -> String {
    between(forecast::downtime(low), forecast::downtime(high), words)
}

/// A forecast as downtime per year.
pub fn downtime(spread: Spread, words: Words) -> String {
    downtime_between(spread.low, spread.high, words)
}

/// Two quantities; a unit that they share is named once.
fn between(low: String, high: String, words: Words) -> String {
    let least = match (low.rsplit_once(' '), high.rsplit_once(' ')) {
        _ if low == high => return words.with_unit(low),
        (Some((number, unit)), Some((_, other))) if unit == other && unit != "us" => {
            number.to_owned()
        }
        _ => words.with_unit(low),
    };
    let text = message("report-between").value("least", least);
    words.text(text.value("most", words.with_unit(high)))
}

pub fn input_name(name: &str, words: Words) -> String {
    settings::name(name, words.language())
}

pub fn input_value(value: &str, words: Words) -> String {
    words.with_unit(settings::value(value))
}

/// The range of an entry of `inputs`.
pub fn input_range(input: &Value, words: Words) -> String {
    let [low, high] = [0, 1].map(|end| settings::value(text(&input["between"][end])));
    between(low, high, words)
}

/// The value of one input at which a decision flips.
pub fn break_even(found: &Value, words: Words) -> Option<Diagnostic> {
    let condition = match found["above"].as_bool()? {
        true => message("report-input-above"),
        false => message("report-input-below"),
    };
    let probability = forecast::probability(found["probability"].as_f64()?);
    let condition = (condition.value("input", input_name(found["input"].as_str()?, words)))
        .value("value", input_value(found["value"].as_str()?, words));
    Some(condition.value("probability", probability))
}
