//! The schema of a distribution: its kinds and their fields.

use super::{Kind, or_range, range_fields, reference, values};
use serde_json::{Value, json};

/// Each `dist` with the fields that it takes.
const KINDS: [(&str, &[&str]); 10] = [
    ("exponential", &["mean", "rate"]),
    ("weibull", &["shape", "mean", "scale"]),
    ("lognormal", &["sigma", "median", "mean"]),
    ("gamma", &["shape", "mean"]),
    ("deterministic", &["value"]),
    ("uniform", &["low", "high"]),
    ("empirical", &["file", "column", "unit", "decimal"]),
    ("mixture", &["components"]),
    ("scaled", &["factor", "of"]),
    ("never", &[]),
];

/// A time alone, or a table. Any field may be missing, because `extends` can supply it.
pub(super) fn schema() -> Value {
    let only = KINDS.map(|(kind, fields)| {
        let names = [&["dist"], fields].concat();
        json!({
            "if": { "properties": { "dist": { "const": kind } }, "required": ["dist"] },
            "then": { "propertyNames": { "enum": names } },
        })
    });
    json!({
        "type": ["string", "object"],
        "properties": fields(),
        "additionalProperties": false,
        "allOf": only,
    })
}

/// What a distribution needs where nothing is inherited.
pub(super) fn complete() -> Value {
    json!({ "anyOf": [{ "required": ["dist"] }, { "required": ["between"] }] })
}

fn fields() -> Value {
    let text = |help: &str| json!({ "type": "string", "description": help });
    let time = |help: &str| or_range(json!({ "type": ["string", "object"], "description": help }));
    let number = |low: f64, high: f64, help: &str| {
        or_range(
            json!({ "type": ["number", "object"], "minimum": low, "maximum": high, "description": help }),
        )
    };
    let kinds = KINDS.map(|(kind, keys)| match keys {
        [] => kind.to_owned(),
        _ => format!("{kind}: {}", keys.join(", ")),
    });
    let part = json!({
        "type": "object",
        "properties": { "weight": values(&Kind::Share), "of": reference("distribution") },
        "required": ["weight", "of"],
        "additionalProperties": false,
    });
    json!({
        "dist": { "enum": KINDS.map(|(kind, _)| kind), "description": kinds.join("\n") },
        "mean": time("the mean time, e.g. \"990h\""),
        "rate": time("events per unit of time, e.g. \"2/y\""),
        "median": time("the median time"),
        "scale": time("the scale of a Weibull distribution, a time"),
        "shape": number(0.05, 1000.0, "the shape; 1 is exponential"),
        "sigma": number(0.0, 10.0, "the standard deviation of the natural logarithm"),
        "value": time("the constant time"),
        "low": time("the shortest time"),
        "high": time("the longest time"),
        "between": range_fields()["between"],
        "name": range_fields()["name"],
        "file": text("a CSV file of recorded times"),
        "column": text("the name of the column in that file"),
        "unit": text("the unit of that column, e.g. \"h\""),
        "decimal": { "enum": [".", ","], "description": "the decimal separator of that column" },
        "components": { "type": "array", "items": part, "description": "the distributions of a mixture; their weights sum to 1" },
        "factor": number(1e-6, 1e6, "the factor by which all times of `of` are multiplied"),
        "of": { "allOf": [reference("distribution")], "description": "the distribution to scale" },
    })
}
