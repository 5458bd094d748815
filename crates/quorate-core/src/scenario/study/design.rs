//! The design of the experiment: lists and ranges of values, and grids or samples over them.

use super::{Dimension, MAX_POINTS, axis, value};
use crate::automaton::fnv::fnv1a;
use crate::scenario::defaults::on_one_line;
use crate::scenario::document::{Item, Value};
use crate::scenario::error::{Origin, Result, ScenarioError};
use crate::scenario::range::{is_range, rounded};
use crate::scenario::reader::{self, Reader};
use crate::sort::Sort;
use rand::{Rng, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use std::collections::HashSet;

/// Steps of a range unless the file says how many.
const DEFAULT_STEPS: i64 = 5;
/// The length of a Sobol sequence; further points come from one with another seed.
const SOBOL_POINTS: u32 = 1 << 16;

/// How the points are chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Method {
    Sobol,
    LatinHypercube,
}

/// The values that a path takes.
pub(super) enum Spread {
    List(Vec<String>),
    Range(Range),
}

pub(super) struct Range {
    low: f64,
    high: f64,
    steps: usize,
    is_log: bool,
    unit: Unit,
}

#[derive(PartialEq, Eq)]
enum Unit {
    Whole,
    Number,
    Seconds,
    Percent,
    /// That of a rate, a price or an amount of data.
    Named(String),
}

/// Adds the paths of a table. TOML parses an unquoted dotted path as nested tables.
pub(super) fn varied(
    prefix: &str,
    table: &Item,
    spreads: &mut Vec<(String, Spread)>,
) -> Result<()> {
    for (key, origin, item) in Reader::new(table, "`vary`")?.entries() {
        let path = format!("{prefix}{key}");
        let inner = Reader::new(item, "a range")
            .ok()
            .filter(|_| !is_range(item));
        if inner.is_some_and(|range| range.item("from").is_none() && range.item("to").is_none()) {
            varied(&format!("{path}."), item, spreads)?;
        } else if spreads.iter().any(|(other, _)| *other == path) {
            let message = format!("`{path}` is varied twice");
            return Err(ScenarioError::at(origin, message, "again"));
        } else if spreads.len() >= sobol_burley::NUM_DIMENSIONS as usize {
            let message = format!("a study can vary at most {} paths", spreads.len());
            return Err(ScenarioError::at(origin, message, "over the limit"));
        } else {
            spreads.push((path, spread(item)?));
        }
    }
    Ok(())
}

fn spread(item: &Item) -> Result<Spread> {
    if let Value::Array(items) = &item.value {
        let mut values: Vec<String> = Vec::new();
        let mut seen = HashSet::new();
        for item in items {
            let value = value(item);
            if !seen.insert(value.clone()) {
                return Err(item.error("duplicate value", "again"));
            }
            values.push(value);
        }
        if values.is_empty() {
            return Err(item.error("this list is empty", "needs at least one value"));
        }
        return Ok(Spread::List(values));
    }
    if is_range(item) {
        return Ok(Spread::List(vec![on_one_line(item)]));
    }
    if !matches!(item.value, Value::Table(_)) {
        return Ok(Spread::List(vec![value(item)]));
    }
    let reader = Reader::new(item, "a range")?;
    let (from, to) = (reader.required("from")?, reader.required("to")?);
    let first = value(from);
    let named = axis::unit_of(&first);
    let ((low, unit), (high, other)) = (end(from, named)?, end(to, named)?);
    let unit = match (&unit, &other) {
        (Unit::Whole, Unit::Number) | (Unit::Number, Unit::Whole) => Unit::Number,
        _ if unit == other => unit,
        _ => {
            let label = "`to` and `from` are different kinds of value";
            let message = "both ends need the same kind of unit";
            return Err(to.error(message, label));
        }
    };
    let is_log = reader.word_if_any("scale", &[("linear", false), ("log", true)])?;
    let is_log = is_log.unwrap_or(false);
    if high <= low || is_log && low <= 0.0 {
        let message = if high <= low {
            "`to` must be greater than `from`"
        } else {
            "a logarithmic scale needs values greater than 0"
        };
        return Err(from.error(message, "here"));
    }
    let steps = reader.integer_if_any("steps", 2, MAX_POINTS as i64)?;
    let steps = steps.unwrap_or(match unit {
        Unit::Whole if !is_log => (high - low).min(MAX_POINTS as f64) as i64 + 1,
        _ => DEFAULT_STEPS,
    });
    reader.finish()?;
    Ok(Spread::Range(Range {
        low,
        high,
        steps: steps as usize,
        is_log,
        unit,
    }))
}

/// An end of a range, and what it counts. `named` is the unit of the first end, if it has such a unit.
fn end(item: &Item, named: &str) -> Result<(f64, Unit)> {
    if !named.is_empty() {
        let number = axis::number_in(named, &value(item)).ok_or_else(|| {
            let message = "both ends need the same kind of unit";
            item.error(message, format!("`from` is in {named}"))
        })?;
        return Ok((number, Unit::Named(named.to_owned())));
    }
    match &item.value {
        Value::Integer(number) => Ok((*number as f64, Unit::Whole)),
        Value::Text(text) if text.trim().ends_with('%') => {
            Ok((100.0 * reader::share(item)?, Unit::Percent))
        }
        Value::Text(_) => Ok((reader::duration_s(item)?, Unit::Seconds)),
        _ => Ok((reader::number(item)?, Unit::Number)),
    }
}

impl Range {
    /// The value at a share of the way, with four digits or as many as tell it from the next step:
    /// the same text on every platform.
    fn at(&self, share: f64) -> String {
        let at = |share: f64| {
            if self.is_log {
                self.low * libm::pow(self.high / self.low, share)
            } else {
                self.low + share * (self.high - self.low)
            }
        };
        let (value, step) = (
            at(share),
            at(share + 1.0 / (self.steps - 1) as f64) - at(share),
        );
        let decimals = (libm::log10(value.abs() / step).ceil() + 1.0).clamp(3.0, 15.0) as usize;
        let short = rounded(value, decimals + 1);
        match &self.unit {
            Unit::Named(unit) => format!("{short}{unit}"),
            Unit::Whole => format!("{}", value.round()),
            Unit::Number => format!("{short}"),
            Unit::Seconds => time(value, decimals),
            Unit::Percent => format!("{short}%"),
        }
    }
}

/// A time in the unit in which people say it.
fn time(seconds: f64, decimals: usize) -> String {
    let units = [
        (172_800.0, 86_400.0, "d"),
        (7200.0, 3600.0, "h"),
        (120.0, 60.0, "min"),
    ];
    let unit = units.into_iter().find(|(from, ..)| seconds >= *from);
    let (size, name) = unit.map_or((1.0, "s"), |(_, size, name)| (size, name));
    let short = rounded(seconds / size, decimals + 1);
    format!("{short}{name}")
}

impl Spread {
    /// The value at a share of the way from the first to the last.
    fn at(&self, share: f64) -> String {
        match self {
            Spread::List(values) => {
                let index = (share * values.len() as f64) as usize;
                values[index.min(values.len() - 1)].clone()
            }
            // Each whole number has the same part of the way.
            Spread::Range(range) if range.unit == Unit::Whole && !range.is_log => {
                let count = range.high - range.low + 1.0;
                format!("{}", (range.low + (share * count).floor()).min(range.high))
            }
            Spread::Range(range) => range.at(share),
        }
    }

    fn all(&self) -> Vec<String> {
        match self {
            Spread::List(values) => values.clone(),
            Spread::Range(range) => {
                let last = (range.steps - 1) as f64;
                let mut all: Vec<String> = (0..range.steps)
                    .map(|step| range.at(step as f64 / last))
                    .collect();
                all.dedup();
                all
            }
        }
    }
}

type Points = (Vec<Dimension>, Vec<Box<[u32]>>);

/// The Cartesian product of some lists, numbered with the last list changing fastest.
pub struct Combinations {
    sizes: Vec<usize>,
    count: usize,
}

impl Combinations {
    /// For lists of these sizes; none if there would be more than `max` combinations.
    pub fn new(sizes: Vec<usize>, max: usize) -> Option<Combinations> {
        let count = sizes.iter().copied().try_fold(1, usize::checked_mul)?;
        (count <= max).then_some(Combinations { sizes, count })
    }

    pub fn count(&self) -> usize {
        self.count
    }

    /// The position in each list of the combination with this index.
    pub fn positions(&self, mut index: usize) -> Vec<u32> {
        let mut positions = vec![0; self.sizes.len()];
        for (position, size) in positions.iter_mut().zip(&self.sizes).rev() {
            *position = (index % size) as u32;
            index /= size;
        }
        positions
    }
}

/// Every combination, the last path fastest.
pub(super) fn grid(spreads: &[(String, Spread)], origin: &Origin) -> Result<Points> {
    let dimensions: Vec<Dimension> = spreads
        .iter()
        .map(|(path, spread)| Dimension {
            path: path.clone(),
            values: spread.all(),
        })
        .collect();
    let sizes = dimensions.iter().map(|dim| dim.values.len());
    let Some(all) = Combinations::new(sizes.collect(), MAX_POINTS) else {
        let message = format!("the study has more than {MAX_POINTS} points");
        let help = "add [sample] with `points` to simulate a sample of the combinations";
        return Err(ScenarioError::at(origin, message, "this study").help(help));
    };
    let points = (0..all.count()).map(|index| all.positions(index).into());
    Ok((dimensions, points.collect()))
}

/// A Sobol or Latin hypercube sample of the combinations.
pub(super) fn sampled(spreads: &[(String, Spread)], item: &Item) -> Result<Points> {
    let reader = Reader::new(item, "`sample`")?;
    let count = reader::integer(reader.required("points")?, 1, MAX_POINTS as i64)? as usize;
    let methods = [
        ("sobol", Method::Sobol),
        ("latin-hypercube", Method::LatinHypercube),
    ];
    let method = reader
        .word_if_any("method", &methods)?
        .unwrap_or(Method::Sobol);
    let seed = reader
        .integer_if_any("seed", 0, i64::from(u32::MAX))?
        .unwrap_or(1) as u32;
    reader.finish()?;
    let mut dimensions: Vec<Dimension> = Vec::new();
    let mut columns: Vec<Vec<u32>> = Vec::new();
    for (axis, (path, spread)) in spreads.iter().enumerate() {
        let shares: Vec<f64> = match method {
            Method::Sobol => (0..count as u32)
                .map(|index| {
                    let seed = seed.wrapping_add(index / SOBOL_POINTS);
                    f64::from(sobol_burley::sample(
                        index % SOBOL_POINTS,
                        axis as u32,
                        seed,
                    ))
                })
                .collect(),
            Method::LatinHypercube => latin(count, path, seed),
        };
        // List the values in the order of their axis, not of sampling.
        let mut order: Vec<usize> = (0..count).collect();
        order.order_by(|a, b| shares[*a].total_cmp(&shares[*b]));
        let (mut values, mut column) = (Vec::new(), vec![0; count]);
        for index in order {
            let value = spread.at(shares[index]);
            if values.last() != Some(&value) {
                values.push(value);
            }
            column[index] = values.len() as u32 - 1;
        }
        columns.push(column);
        dimensions.push(Dimension {
            path: path.clone(),
            values,
        });
    }
    let points = (0..count).map(|index| columns.iter().map(|column| column[index]).collect());
    let mut points: Vec<Box<[u32]>> = points.collect();
    // Whole numbers and lists may meet the same combination again.
    let mut seen = HashSet::new();
    points.retain(|point| seen.insert(point.clone()));
    Ok((dimensions, points))
}

/// One point in each of `count` equal strata, in random order.
fn latin(count: usize, path: &str, seed: u32) -> Vec<f64> {
    let key = fnv1a(path.bytes()) ^ u64::from(seed);
    let mut generator = Xoshiro256PlusPlus::seed_from_u64(key);
    let mut uniform = || (generator.next_u64() >> 11) as f64 / (1u64 << 53) as f64;
    let mut parts: Vec<usize> = (0..count).collect();
    for last in (1..count).rev() {
        let other = (uniform() * (last + 1) as f64) as usize;
        parts.swap(last, other);
    }
    let within = |part: usize| (part as f64 + uniform()) / count as f64;
    parts.into_iter().map(within).collect()
}
