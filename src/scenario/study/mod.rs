//! Studies: many designs out of one file.
//!
//! ```toml
//! schema = 1
//! scenarios = ["@full-copy/3-node", "@full-copy/4-node"]
//!
//! [vary]
//! "protocol.keepalived.advert_int" = ["1s", "2s", "5s"]
//! "node.server.repair" = { from = "1h", to = "3d", steps = 6, scale = "log" }
//! ```
//!
//! A point is a scenario with a value for each path. Points have a fixed order, so that a number
//! means the same one on every machine.

use super::document::{self, Item, Value};
use super::error::{Origin, Result, ScenarioError};
use super::reader::{self, Reader};
use super::units;
use crate::automaton::Nanos;
use crate::automaton::fnv::fnv1a;
use crate::sort::OrderBy;
use minijinja::{Environment, UndefinedBehavior};
use rand::{Rng, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use std::collections::{BTreeMap, HashSet};

/// More points than this are a mistake, or work for several studies.
pub const MAX_POINTS: usize = 100_000;
/// Steps of a range unless the file says how many.
const STEPS: i64 = 5;
/// Columns of the dimensions that are no paths.
pub const SCENARIO: &str = "scenario";
/// See [`SCENARIO`].
pub const PROFILE: &str = "profile";

/// A study that has been read.
#[derive(Clone, Debug)]
pub struct Study {
    /// What it is called.
    pub name: String,
    /// Files and shipped designs; the file of the study may lie elsewhere than the program runs.
    pub scenarios: Vec<String>,
    /// The services that are kept; none: all.
    pub services: Vec<String>,
    /// How much is simulated, where the file says it.
    pub effort: StudyEffort,
    /// What is to be drawn; nothing: what suits the dimensions.
    pub figures: Vec<FigureSpec>,
    dimensions: Vec<Dimension>,
    /// For each point the places of its values.
    points: Vec<Box<[u32]>>,
}

/// What the command line may say otherwise.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct StudyEffort {
    /// See `--seed`.
    pub seed: Option<u64>,
    /// See `--replications`.
    pub replications: Option<u64>,
    /// See `--rel-err`.
    pub rel_err: Option<f64>,
    /// See `--horizon`.
    pub horizon: Option<Nanos>,
}

/// A figure of some of the points.
#[derive(Clone, Debug, PartialEq)]
pub struct FigureSpec {
    /// The path along the axis.
    pub x: String,
    /// For a heat map: the other axis.
    pub y: Option<String>,
    /// A line, or a map, for each of its values.
    pub by: Option<String>,
    /// Values of the others; without a word the first one.
    pub at: BTreeMap<String, String>,
}

/// A path with all its values.
#[derive(Clone, Debug, PartialEq)]
struct Dimension {
    path: String,
    values: Vec<String>,
}

/// How the points are chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Method {
    Sobol,
    LatinHypercube,
}

/// What a path may be.
enum Spread {
    List(Vec<String>),
    Range(Range),
}

struct Range {
    low: f64,
    high: f64,
    steps: usize,
    is_log: bool,
    unit: Unit,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Unit {
    Whole,
    Number,
    Seconds,
    Percent,
}

impl Study {
    /// Reads the file of a study.
    pub fn read(name: &str, text: &str) -> Result<Study> {
        let item = document::parse(name, text)?;
        let r = Reader::new(&item, "a study")?;
        reader::integer(r.required("schema")?, 1, 1)?;
        let title = r.text_if_any("name")?.unwrap_or(name).to_owned();
        let scenarios = names(r.required("scenarios")?)?;
        let profiles = r.item("profiles").map_or(Ok(Vec::new()), names)?;
        let services = r.item("services").map_or(Ok(Vec::new()), names)?;
        let effort = StudyEffort {
            seed: r.integer_if_any("seed", 0, i64::MAX)?.map(|n| n as u64),
            replications: r
                .integer_if_any("replications", 1, 1_000_000_000)?
                .map(|n| n as u64),
            rel_err: r.share_if_any("rel_err")?.filter(|share| *share > 0.0),
            horizon: r.duration_if_any("horizon")?,
        };
        let mut spreads: Vec<(String, Spread)> = Vec::new();
        if scenarios.len() > 1 {
            spreads.push((SCENARIO.to_owned(), Spread::List(scenarios.clone())));
        }
        if !profiles.is_empty() {
            spreads.push((PROFILE.to_owned(), Spread::List(profiles)));
        }
        if let Some(vary) = r.item("vary") {
            for (path, _, item) in Reader::new(vary, "`vary`")?.entries() {
                spreads.push((path.to_owned(), spread(item)?));
            }
        }
        let (dimensions, mut points) = match r.item("sample") {
            None => grid(&spreads, &item.origin)?,
            Some(sample) => sampled(&spreads, sample)?,
        };
        if let Some(condition) = r.item("where") {
            keep(&mut points, &dimensions, condition)?;
        }
        let figures = r.list_if_any("figure")?.iter();
        let figures = figures
            .map(|item| figure(item, &dimensions))
            .collect::<Result<_>>()?;
        r.finish()?;
        if points.is_empty() {
            let message = "the study has no point";
            return Err(ScenarioError::at(
                &item.origin,
                message,
                "nothing to compute",
            ));
        }
        Ok(Study {
            name: title,
            scenarios,
            services,
            effort,
            figures,
            dimensions,
            points,
        })
    }

    /// How many points there are.
    pub fn count(&self) -> usize {
        self.points.len()
    }

    /// What differs among the points: paths, `scenario`, `profile`.
    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.dimensions.iter().map(|one| one.path.as_str())
    }

    /// All values of each of them.
    pub fn values(&self) -> Vec<Vec<String>> {
        self.dimensions
            .iter()
            .map(|one| one.values.clone())
            .collect()
    }

    /// The values at a point, counted from 0.
    pub fn point(&self, index: usize) -> impl Iterator<Item = (&str, &str)> {
        let places = self.points[index].iter().zip(&self.dimensions);
        places.map(|(place, one)| (one.path.as_str(), one.values[*place as usize].as_str()))
    }

    /// The value of one path at a point.
    pub fn value(&self, index: usize, path: &str) -> Option<&str> {
        let mut values = self.point(index);
        values
            .find(|(known, _)| *known == path)
            .map(|(_, value)| value)
    }
}

fn names(item: &Item) -> Result<Vec<String>> {
    let texts = reader::texts(item)?;
    if texts.is_empty() {
        return Err(ScenarioError::at(
            &item.origin,
            "this list is empty",
            "at least one",
        ));
    }
    Ok(texts.into_iter().map(|(text, _)| text.to_owned()).collect())
}

fn spread(item: &Item) -> Result<Spread> {
    if let Value::Array(items) = &item.value {
        let mut values: Vec<String> = Vec::new();
        for item in items {
            let value = match &item.value {
                Value::Text(text) => text.clone(),
                _ => item.origin.written().to_owned(),
            };
            if values.contains(&value) {
                return Err(ScenarioError::at(
                    &item.origin,
                    "this value is there twice",
                    "again",
                ));
            }
            values.push(value);
        }
        if values.is_empty() {
            return Err(ScenarioError::at(
                &item.origin,
                "this list is empty",
                "at least one",
            ));
        }
        return Ok(Spread::List(values));
    }
    let r = Reader::new(item, "a range")?;
    let (from, to) = (r.required("from")?, r.required("to")?);
    let ((low, unit), (high, other)) = (end(from)?, end(to)?);
    let unit = match (unit, other) {
        (Unit::Whole, Unit::Number) | (Unit::Number, Unit::Whole) => Unit::Number,
        _ if unit == other => unit,
        _ => {
            let label = "another kind of value than `from`";
            return Err(ScenarioError::at(&to.origin, "a range has one unit", label));
        }
    };
    let is_log = r.word_if_any("scale", &[("linear", false), ("log", true)])?;
    let is_log = is_log.unwrap_or(false);
    if high <= low || is_log && low <= 0.0 {
        let message = if high <= low {
            "`to` is not above `from`"
        } else {
            "a logarithm needs numbers above 0"
        };
        return Err(ScenarioError::at(&from.origin, message, "here"));
    }
    let steps = r.integer_if_any("steps", 2, MAX_POINTS as i64)?;
    let steps = steps.unwrap_or(match unit {
        Unit::Whole if !is_log => (high - low) as i64 + 1,
        _ => STEPS,
    });
    r.finish()?;
    Ok(Spread::Range(Range {
        low,
        high,
        steps: steps as usize,
        is_log,
        unit,
    }))
}

/// An end of a range, and what it counts.
fn end(item: &Item) -> Result<(f64, Unit)> {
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
    /// The value at a share of the way, with four digits: the same text on every platform.
    fn at(&self, share: f64) -> String {
        let value = match self.is_log {
            true => self.low * (self.high / self.low).powf(share),
            false => self.low + share * (self.high - self.low),
        };
        let short: f64 = format!("{value:.3e}").parse().unwrap_or(value);
        match self.unit {
            Unit::Whole => format!("{}", value.round()),
            Unit::Number => format!("{short}"),
            Unit::Seconds => time(value),
            Unit::Percent => format!("{short}%"),
        }
    }
}

/// A time in the unit in which people say it.
fn time(seconds: f64) -> String {
    let units = [
        (172_800.0, 86_400.0, "d"),
        (7200.0, 3600.0, "h"),
        (120.0, 60.0, "min"),
    ];
    let unit = units.into_iter().find(|(from, ..)| seconds >= *from);
    let (size, name) = unit.map_or((1.0, "s"), |(_, size, name)| (size, name));
    let short: f64 = format!("{:.3e}", seconds / size).parse().unwrap_or(seconds);
    format!("{short}{name}")
}

impl Spread {
    /// The value at a share of the way from the first to the last.
    fn at(&self, share: f64) -> String {
        match self {
            Spread::List(values) => {
                let place = (share * values.len() as f64) as usize;
                values[place.min(values.len() - 1)].clone()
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

/// Every combination, the last path fastest.
fn grid(spreads: &[(String, Spread)], origin: &Origin) -> Result<Points> {
    let dimensions: Vec<Dimension> = spreads
        .iter()
        .map(|(path, spread)| Dimension {
            path: path.clone(),
            values: spread.all(),
        })
        .collect();
    let sizes = dimensions.iter().map(|one| one.values.len());
    let count = sizes.clone().try_fold(1usize, usize::checked_mul);
    let Some(count) = count.filter(|count| *count <= MAX_POINTS) else {
        let message = format!("the study has more than {MAX_POINTS} points");
        let help = "write [sample] with `points` to spread some over all combinations";
        return Err(ScenarioError::at(origin, message, "this study").help(help));
    };
    let sizes: Vec<usize> = sizes.collect();
    let point = |index: usize| {
        let mut rest = index;
        let mut places: Vec<u32> = Vec::with_capacity(sizes.len());
        for size in sizes.iter().rev() {
            places.push((rest % size) as u32);
            rest /= size;
        }
        places.reverse();
        places.into()
    };
    Ok((dimensions, (0..count).map(point).collect()))
}

/// So many points, spread over all combinations.
fn sampled(spreads: &[(String, Spread)], item: &Item) -> Result<Points> {
    let r = Reader::new(item, "`sample`")?;
    let count = reader::integer(r.required("points")?, 1, MAX_POINTS as i64)? as usize;
    let methods = [
        ("sobol", Method::Sobol),
        ("latin-hypercube", Method::LatinHypercube),
    ];
    let method = r.word_if_any("method", &methods)?.unwrap_or(Method::Sobol);
    let seed = r
        .integer_if_any("seed", 0, i64::from(u32::MAX))?
        .unwrap_or(1) as u32;
    r.finish()?;
    let mut dimensions: Vec<Dimension> = Vec::new();
    let mut columns: Vec<Vec<u32>> = Vec::new();
    for (place, (path, spread)) in spreads.iter().enumerate() {
        let shares: Vec<f64> = match method {
            Method::Sobol => (0..count)
                .map(|index| f64::from(sobol_burley::sample(index as u32, place as u32, seed)))
                .collect(),
            Method::LatinHypercube => latin(count, path, seed),
        };
        let mut known: BTreeMap<String, u32> = BTreeMap::new();
        let mut values: Vec<String> = Vec::new();
        let column = shares.into_iter().map(|share| {
            let value = spread.at(share);
            *known.entry(value.clone()).or_insert_with(|| {
                values.push(value);
                values.len() as u32 - 1
            })
        });
        columns.push(column.collect());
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

/// One point in each of so many equal parts, in a random order.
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

/// Leaves out the points for which a condition does not hold. Paths stand for their values: numbers,
/// times in seconds, shares, texts.
fn keep(points: &mut Vec<Box<[u32]>>, dimensions: &[Dimension], item: &Item) -> Result<()> {
    let text = reader::text(item)?;
    let wrong = |error: minijinja::Error| {
        let message = format!("this is no condition: {error}");
        let paths: Vec<&str> = dimensions.iter().map(|one| one.path.as_str()).collect();
        let paths = paths.join(", ");
        let help = format!("compare paths of the study with numbers: it varies {paths}");
        ScenarioError::at(&item.origin, message, "here").help(help)
    };
    let mut places: Vec<usize> = (0..dimensions.len()).collect();
    places.order_by_key(|place| std::cmp::Reverse(dimensions[*place].path.len()));
    let mut written = text.to_owned();
    for place in &places {
        written = written.replace(&dimensions[*place].path, &format!("value_{place}"));
    }
    let mut environment = Environment::new();
    environment.set_undefined_behavior(UndefinedBehavior::Strict);
    let condition = environment.compile_expression(&written).map_err(wrong)?;
    let mut failed = None;
    points.retain(|point| {
        let values = point.iter().zip(dimensions).enumerate();
        let values: BTreeMap<String, minijinja::Value> = values
            .map(|(place, (value, one))| {
                (
                    format!("value_{place}"),
                    meant(&one.values[*value as usize]),
                )
            })
            .collect();
        match condition.eval(values) {
            Ok(value) => value.is_true(),
            Err(error) => {
                failed.get_or_insert(error);
                false
            }
        }
    });
    failed.map_or(Ok(()), |error| Err(wrong(error)))
}

/// A value as conditions compare it.
fn meant(text: &str) -> minijinja::Value {
    let number = text.parse::<f64>().ok();
    let number = number.or_else(|| units::mean_s(text).ok());
    let number = number.or_else(|| units::share(text).ok());
    number.map_or_else(|| text.into(), minijinja::Value::from)
}

fn figure(item: &Item, dimensions: &[Dimension]) -> Result<FigureSpec> {
    let r = Reader::new(item, "a figure")?;
    let path = |item: &Item| {
        let text = reader::text(item)?;
        let known = dimensions.iter().map(|one| &one.path);
        if known.clone().any(|path| path == text) {
            return Ok(text.to_owned());
        }
        let message = format!("the study does not vary `{text}`");
        let help = super::nearest::suggestion(text, known);
        Err(ScenarioError::at(&item.origin, message, "unknown").maybe_help(help))
    };
    let mut at = BTreeMap::new();
    if let Some(item) = r.item("at") {
        for (name, _, value) in Reader::new(item, "`at`")?.entries() {
            let value = match &value.value {
                Value::Text(text) => text.clone(),
                _ => value.origin.written().to_owned(),
            };
            at.insert(name.to_owned(), value);
        }
    }
    let spec = FigureSpec {
        x: path(r.required("x")?)?,
        y: r.item("y").map(path).transpose()?,
        by: r.item("by").map(path).transpose()?,
        at,
    };
    r.finish()?;
    Ok(spec)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn study(more: &str) -> Result<Study> {
        Study::read("s", &format!("schema = 1\nscenarios = [\"a\"]\n{more}"))
    }

    fn told(study: &Study, index: usize) -> Vec<String> {
        study
            .point(index)
            .map(|(path, value)| format!("{path}={value}"))
            .collect()
    }

    #[test]
    fn a_grid_has_every_combination_and_the_last_path_is_the_fastest() {
        let study = study(
            "[vary]\nnodes = { from = 2, to = 4 }\n\
             \"node.a.repair\" = { from = \"1h\", to = \"100h\", steps = 3, scale = \"log\" }\n",
        )
        .expect("a study");
        assert_eq!(study.count(), 9);
        assert_eq!(told(&study, 0), ["nodes=2", "node.a.repair=60min"]);
        assert_eq!(told(&study, 1), ["nodes=2", "node.a.repair=10h"]);
        assert_eq!(told(&study, 8), ["nodes=4", "node.a.repair=4.167d"]);
    }

    #[test]
    fn conditions_name_paths_and_leave_points_out() {
        let study = study(
            "where = \"nodes < 4 or node.a.repair <= 3600\"\n[vary]\nnodes = [2, 4]\n\
             \"node.a.repair\" = [\"1h\", \"2h\"]\n",
        )
        .expect("a study");
        assert_eq!(study.count(), 3);
        assert_eq!(told(&study, 2), ["nodes=4", "node.a.repair=1h"]);
        let wrong = super::Study::read(
            "s",
            "schema = 1\nscenarios = [\"a\"]\nwhere = \"nods > 2\"\n[vary]\nnodes = [2, 4]\n",
        );
        assert!(wrong.is_err_and(|error| error.to_string().contains("no condition")));
    }

    #[test]
    fn samples_are_spread_evenly_and_are_the_same_each_time() {
        for method in ["sobol", "latin-hypercube"] {
            let text = format!(
                "[vary]\n\"x\" = {{ from = 0.0, to = 1.0 }}\n\"y\" = {{ from = 1.0, to = 100.0, scale = \"log\" }}\n\
                 [sample]\npoints = 64\nmethod = \"{method}\"\n"
            );
            let one = study(&text).expect("a study");
            assert_eq!(one.count(), 64);
            let again = study(&text).expect("a study");
            assert!((0..64).all(|index| told(&one, index) == told(&again, index)));
            // Each eighth of both ranges has its eighth of the points.
            for path in ["x", "y"] {
                let mut eighths = [0; 8];
                for index in 0..64 {
                    let value: f64 = one
                        .value(index, path)
                        .expect("value")
                        .parse()
                        .expect("number");
                    let share = if path == "x" {
                        value
                    } else {
                        value.log10() / 2.0
                    };
                    eighths[((share * 8.0) as usize).min(7)] += 1;
                }
                assert!(
                    eighths.iter().all(|count| (7..=9).contains(count)),
                    "{method} {path}: {eighths:?}"
                );
            }
        }
    }

    #[test]
    fn several_scenarios_and_profiles_are_dimensions() {
        let text = "schema = 1\nscenarios = [\"a\", \"b\"]\nprofiles = [\"p\", \"q\"]\n[vary]\nnodes = [1]\n";
        let study = Study::read("s", text).expect("a study");
        assert_eq!(study.count(), 4);
        assert_eq!(told(&study, 1), ["scenario=a", "profile=q", "nodes=1"]);
    }

    #[test]
    fn what_makes_no_sense_is_refused_where_it_stands() {
        for (text, says) in [
            ("[vary]\na = []\n", "empty"),
            ("[vary]\na = [1, 1]\n", "twice"),
            ("[vary]\na = { from = 3, to = 2 }\n", "not above"),
            (
                "[vary]\na = { from = 0, to = 2, scale = \"log\" }\n",
                "logarithm",
            ),
            ("[vary]\na = { from = 1, to = \"2s\" }\n", "one unit"),
            (
                "[vary]\na = { from = 1, to = 400 }\nb = { from = 1, to = 400 }\n",
                "more than",
            ),
            ("[vary]\na = [1]\n[[figure]]\nx = \"b\"\n", "does not vary"),
            ("what = 1\n", "what"),
        ] {
            let error = study(text).expect_err(text).to_string();
            assert!(error.contains(says), "{text}: {error}");
        }
    }
}
