//! Distributions as they are written in a scenario:
//! `{ dist = "weibull", shape = 0.7, mean = "3140h" }`, or just `"5s"`.

use super::Files;
use super::document::{Item, Value};
use super::error::{Result, ScenarioError};
use super::reader::{self, Reader};
use super::recorded::Column;
use crate::automaton::Distribution;
use crate::sort::sort_numbers;

const KINDS: [(&str, Kind); 10] = [
    ("exponential", Kind::Exponential),
    ("weibull", Kind::Weibull),
    ("lognormal", Kind::Lognormal),
    ("gamma", Kind::Gamma),
    ("deterministic", Kind::Deterministic),
    ("uniform", Kind::Uniform),
    ("empirical", Kind::Empirical),
    ("mixture", Kind::Mixture),
    ("scaled", Kind::Scaled),
    ("never", Kind::Never),
];

#[derive(Clone, Copy)]
enum Kind {
    Exponential,
    Weibull,
    Lognormal,
    Gamma,
    Deterministic,
    Uniform,
    Empirical,
    Mixture,
    Scaled,
    Never,
}

/// Mixtures of mixtures may go no deeper than this.
const MAX_DEPTH: usize = 8;
/// Factors of a scaled distribution lie between one over this and this.
const MAX_FACTOR: f64 = 1e6;
/// At most this many components of one mixture.
const MAX_PARTS: usize = 100;

/// Reads a distribution. `files` finds the CSV file of an empirical one.
pub fn distribution(item: &Item, files: &dyn Files) -> Result<Distribution> {
    at_depth(item, files, 0)
}

/// Reads the time until something happens again. Events without any time
/// between them would keep the clock from moving.
pub fn interval(item: &Item, files: &dyn Files) -> Result<Distribution> {
    let interval = distribution(item, files)?;
    if interval.mean() > 0.0 {
        return Ok(interval);
    }
    let message = "the time between two occurrences must be greater than zero";
    Err(item
        .error(message, "always zero")
        .help("for an event that never happens write \"never\""))
}

/// No delay.
pub(super) const NOW: Distribution = Distribution::Deterministic { value: 0.0 };

/// The distribution under a key; without the key, no delay.
pub(super) fn or_now(table: &Reader<'_>, key: &str, files: &dyn Files) -> Result<Distribution> {
    table
        .item(key)
        .map_or(Ok(NOW), |item| distribution(item, files))
}

fn at_depth(item: &Item, files: &dyn Files, depth: usize) -> Result<Distribution> {
    if let Value::Text(text) = &item.value {
        if text == "never" {
            return Ok(Distribution::Never);
        }
        let value = reader::duration_s(item)?;
        return Ok(Distribution::Deterministic { value });
    }
    if depth > MAX_DEPTH {
        let message = format!("distributions are nested more than {MAX_DEPTH} deep");
        return Err(item.error(message, "too deep"));
    }
    if let Value::Integer(_) | Value::Float(_) = item.value {
        // A forgotten unit is likelier than a forgotten table.
        reader::duration_s(item)?;
    }
    let reader = Reader::new(item, "a distribution")?;
    let kind = reader::word(reader.required("dist")?, &KINDS)?;
    let result = match kind {
        Kind::Never => Distribution::Never,
        Kind::Deterministic => Distribution::Deterministic {
            value: reader::duration_s(reader.required("value")?)?,
        },
        Kind::Exponential => Distribution::Exponential {
            mean: exponential_mean(&reader)?,
        },
        Kind::Weibull => weibull(&reader)?,
        Kind::Lognormal => lognormal(&reader)?,
        Kind::Gamma => Distribution::Gamma {
            shape: gamma_shape(reader.required("shape")?)?,
            mean: positive_mean(reader.required("mean")?)?,
        },
        Kind::Uniform => uniform(&reader)?,
        Kind::Empirical => empirical(&reader, files)?,
        Kind::Mixture => mixture(&reader, files, depth)?,
        Kind::Scaled => Distribution::Scaled {
            factor: factor(reader.required("factor")?)?,
            base: Box::new(at_depth(reader.required("of")?, files, depth + 1)?),
        },
    };
    reader.finish()?;
    Ok(result)
}

pub(super) fn positive_mean(item: &Item) -> Result<f64> {
    let seconds = reader::mean_s(item)?;
    if seconds > 0.0 {
        return Ok(seconds);
    }
    Err(item.error("this duration must be longer than zero", "zero"))
}

fn gamma_shape(item: &Item) -> Result<f64> {
    let shape = reader::positive(item)?;
    if (0.05..=1000.0).contains(&shape) {
        return Ok(shape);
    }
    let message = format!("a gamma shape of {shape} cannot be simulated");
    Err(item
        .error(message, "must be between 0.05 and 1000")
        .help("a shape of 1 is exponential; above 1000 use a constant time"))
}

fn factor(item: &Item) -> Result<f64> {
    let factor = reader::positive(item)?;
    if (1.0 / MAX_FACTOR..=MAX_FACTOR).contains(&factor) {
        return Ok(factor);
    }
    let message = format!("a factor of {factor} is out of range");
    Err(item.error(message, "must be between 0.000001 and 1000000"))
}

fn exponential_mean(reader: &Reader<'_>) -> Result<f64> {
    match (reader.item("mean"), reader.item("rate")) {
        (Some(mean), None) => positive_mean(mean),
        (None, Some(rate)) => {
            let per_s = reader::rate(rate)?;
            if per_s > 0.0 {
                return Ok(1.0 / per_s);
            }
            Err(rate
                .error("this rate must be greater than zero", "zero")
                .help("for an event that never happens write \"never\""))
        }
        _ => Err(one_of(
            reader,
            "an exponential distribution",
            "mean",
            "rate",
        )),
    }
}

fn one_of(reader: &Reader<'_>, what: &str, a: &str, b: &str) -> Box<ScenarioError> {
    let message = format!("{what} needs either `{a}` or `{b}`, and not both");
    reader.error(message, "this distribution")
}

fn weibull(reader: &Reader<'_>) -> Result<Distribution> {
    let shape_item = reader.required("shape")?;
    let shape = reader::positive(shape_item)?;
    if !(0.05..=50.0).contains(&shape) {
        let message = format!("a Weibull shape of {shape} is out of range");
        return Err(shape_item.error(message, "must be between 0.05 and 50"));
    }
    match (reader.item("mean"), reader.item("scale")) {
        (Some(mean), None) => Ok(Distribution::weibull_with_mean(shape, positive_mean(mean)?)),
        (None, Some(scale)) => Ok(Distribution::Weibull {
            shape,
            scale: positive_mean(scale)?,
        }),
        _ => Err(one_of(reader, "a Weibull distribution", "mean", "scale")),
    }
}

fn lognormal(reader: &Reader<'_>) -> Result<Distribution> {
    let sigma_item = reader.required("sigma")?;
    let sigma = reader::positive(sigma_item)?;
    if sigma > 10.0 {
        let message = format!("a sigma of {sigma} is out of range");
        return Err(sigma_item.error(message, "must not exceed 10").help(
            "sigma is the standard deviation of the natural logarithm, 0.5 to 3 for repairs",
        ));
    }
    match (reader.item("median"), reader.item("mean")) {
        (Some(median), None) => Ok(Distribution::Lognormal {
            median: positive_mean(median)?,
            sigma,
        }),
        (None, Some(mean)) => Ok(Distribution::lognormal_with_mean(
            positive_mean(mean)?,
            sigma,
        )),
        _ => Err(one_of(reader, "a lognormal distribution", "median", "mean")),
    }
}

fn uniform(reader: &Reader<'_>) -> Result<Distribution> {
    let low = reader::duration_s(reader.required("low")?)?;
    let high_item = reader.required("high")?;
    let high = reader::duration_s(high_item)?;
    if low <= high {
        return Ok(Distribution::Uniform { low, high });
    }
    let message = "`high` is shorter than `low`";
    Err(high_item.error(message, "must not be shorter than `low`"))
}

fn mixture(reader: &Reader<'_>, files: &dyn Files, depth: usize) -> Result<Distribution> {
    let components = reader.required("components")?;
    let mut parts = Vec::new();
    for item in reader::list_up_to(components, MAX_PARTS)? {
        let component = Reader::new(item, "a component of a mixture")?;
        let weight = reader::share(component.required("weight")?)?;
        let of = at_depth(component.required("of")?, files, depth + 1)?;
        component.finish()?;
        if weight > 0.0 {
            parts.push((weight, of));
        }
    }
    let total: f64 = parts.iter().map(|(weight, _)| weight).sum();
    if (total - 1.0).abs() > 1e-6 {
        let message = format!("the weights of a mixture must sum to 1, not to {total}");
        return Err(components.error(message, "these weights"));
    }
    for part in &mut parts {
        part.0 /= total;
    }
    Ok(Distribution::Mixture { parts })
}

/// Column of a CSV file: `{ dist = "empirical", file = "repairs.csv", column = "hours", unit = "h" }`.
fn empirical(reader: &Reader<'_>, files: &dyn Files) -> Result<Distribution> {
    let file_item = reader.required("file")?;
    let path = reader::text(file_item)?;
    let column = reader.text("column")?;
    let unit_item = reader.required("unit")?;
    let unit = super::units::unit_s(reader::text(unit_item)?).map_err(|error| {
        unit_item
            .error(error.message, "not a unit of time")
            .help(error.help)
    })?;
    let decimal = reader.item("decimal").map(decimal_sign).transpose()?;
    let bytes = files.bytes(path, file_item.origin.is_typed());
    let bytes = bytes.map_err(|why| {
        file_item.error(format!("cannot read the recorded times in `{path}`"), why)
    })?;
    let column = Column {
        path,
        name: column,
        unit_s: unit,
        decimal,
    };
    let mut sorted = column
        .read(bytes)
        .map_err(|(message, help)| file_item.error(message, "this file").maybe_help(help))?;
    sort_numbers(&mut sorted);
    Ok(Distribution::Empirical {
        sorted: sorted.into(),
    })
}

fn decimal_sign(item: &Item) -> Result<char> {
    const SIGNS: [(&str, char); 2] = [(".", '.'), (",", ',')];
    reader::word(item, &SIGNS)
}
