//! Reads values out of saved results. What an earlier release did not record is absent, never zero.

use crate::estimate::Estimate;
use crate::report::ranking::Experienced;
use crate::runner::analysis::loss_scope::LossScope;
use crate::runner::description::Description;
use serde::Deserialize;
use serde_json::Value;

pub fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

pub fn entries(value: &Value) -> impl Iterator<Item = (&str, &Value)> {
    let entries = value.as_object().into_iter().flatten();
    entries.map(|(key, value)| (key.as_str(), value))
}

pub fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

pub fn texts(value: &Value) -> Vec<String> {
    list(value).map(|one| text(one).to_owned()).collect()
}

/// An estimate. JSON has `null` for an open end of its interval.
pub fn estimate(value: &Value) -> Option<Estimate> {
    Some(Estimate {
        estimate: value["estimate"].as_f64()?,
        low: value["low"].as_f64().unwrap_or(f64::NEG_INFINITY),
        high: value["high"].as_f64().unwrap_or(f64::INFINITY),
        confidence: value["confidence"].as_f64().unwrap_or(f64::NAN),
    })
}

/// What the users of a service see.
pub fn experienced(service: &Value) -> Option<Experienced> {
    let failed = estimate(&service["load"]["failed_share"]);
    // Overload may begin only towards the pessimistic end of the ranges.
    let high = |key: &str| Some(Estimate::exact(service[key]["high"].as_f64()?, 0.95));
    let at_worst = high("forecast").map(|down| Experienced::new(down, high("request_forecast")));
    if let Some(share) = failed.filter(|_| at_worst.is_some_and(|one| one.is_by_requests)) {
        return Some(Experienced {
            share,
            is_by_requests: true,
        });
    }
    Some(Experienced::new(
        estimate(&service["unavailability"])?,
        failed,
    ))
}

/// Whether some input of a result is a range.
pub fn has_ranges(result: &Value) -> bool {
    list(&result["assumptions"]).any(|one| one["code"] == "assumed-range")
}

pub fn description(result: &Value) -> Option<Description> {
    Description::deserialize(result.get("design")?).ok()
}

pub fn loss_scope(result: &Value) -> Option<LossScope> {
    LossScope::deserialize(result.get("loss_scope")?).ok()
}
