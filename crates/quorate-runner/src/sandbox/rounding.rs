//! Rounds estimates, whose last digits differ between platforms, so that a browser and the program
//! give the same bytes.

use serde_json::Value;

/// Significant digits that are kept.
const DIGITS: usize = 8;

/// `None` if the number is not finite.
pub fn rounded(number: f64) -> Option<f64> {
    let text = format!("{number:.*e}", DIGITS - 1);
    text.parse().ok().filter(|number: &f64| number.is_finite())
}

/// Rounds every number in a document, except integers.
pub fn rounded_json(value: Value) -> Value {
    match value {
        Value::Number(number) if number.is_f64() => number.as_f64().and_then(rounded).into(),
        Value::Array(items) => items.into_iter().map(rounded_json).collect(),
        Value::Object(fields) => fields
            .into_iter()
            .map(|(name, value)| (name, rounded_json(value)))
            .collect(),
        other => other,
    }
}
