//! The figures that a study asks for.

use super::formula::{amount, at_points};
use super::{RECOMMENDED, Study, axis, value};
use crate::figures::optional_measures;
use crate::scenario::document::Item;
use crate::scenario::error::{Origin, Result, ScenarioError};
use crate::scenario::nearest::suggestion;
use crate::scenario::reader::{self, Reader};

/// Lines in a panel, and panels or maps of a figure, that can be told apart.
const MAX_GROUPS: usize = 12;
/// The decision maps that fit on a sheet.
const MAX_MAPS: usize = 16;

/// A figure of some of the points. Paths and values are given by their indices.
#[derive(Clone, Debug, PartialEq)]
pub struct FigureSpec {
    pub kind: FigureKind,
    /// What is shown.
    pub measure: &'static str,
    /// A line, a colour or a map for each value of this path.
    pub by: Option<usize>,
    /// Only points at which these paths have these values.
    pub at: Vec<(usize, u32)>,
}

/// What stands on the axes.
#[derive(Clone, Debug, PartialEq)]
pub enum FigureKind {
    /// The measure over a path, in a panel for each value of another one. Samples are not joined.
    Lines { x: usize, panels: Option<usize> },
    /// The measure over two paths; for `recommended`, a decision map.
    Heat { x: usize, y: usize },
    /// How far each path moves the measure.
    Tornado,
    /// The measure over what each point costs.
    Pareto { unit: String, costs: Vec<f64> },
}

/// What a study sets in place of a figure's defaults. Pairs are for x and y.
#[derive(Clone, Debug, Default)]
pub struct FigureStyle {
    pub title: Option<String>,
    /// An empty one leaves it out.
    pub subtitle: Option<String>,
    pub labels: [Option<String>; 2],
    /// In the numbers of [`axis::number_in`].
    pub limits: [Option<[f64; 2]>; 2],
    pub bands: Option<bool>,
}

pub(super) fn read(item: &Item, study: &Study) -> Result<(FigureSpec, FigureStyle)> {
    let reader = Reader::new(item, "a figure")?;
    let spec = spec(&reader, item, study)?;
    let style = style(&reader, &spec, study)?;
    reader.finish()?;
    Ok((spec, style))
}

/// Reads only the keys that affect this kind of figure, so that the others are refused.
fn style(reader: &Reader<'_>, spec: &FigureSpec, study: &Study) -> Result<FigureStyle> {
    let text = |key: &str| reader.text_if_any(key).map(|text| text.map(str::to_owned));
    let mut style = FigureStyle {
        title: text("title")?,
        subtitle: text("subtitle")?,
        labels: [text("x_label")?, None],
        ..FigureStyle::default()
    };
    if spec.kind != FigureKind::Tornado {
        style.labels[1] = text("y_label")?;
    }
    let x_unit = match spec.kind {
        FigureKind::Lines { x, .. } => {
            style.bands = reader.flag_if_any("bands")?;
            axis::unit_of(&study.dimensions[x].values[0])
        }
        FigureKind::Pareto { .. } => "",
        _ => return Ok(style),
    };
    let read = |key: &str, unit: &str| reader.item(key).map(|item| limits(item, unit)).transpose();
    style.limits = [read("x_limits", x_unit)?, read("y_limits", "")?];
    Ok(style)
}

fn limits(item: &Item, unit: &str) -> Result<[f64; 2]> {
    let number = |end: &Item| axis::number_in(unit, &value(end)).or(reader::number(end).ok());
    match Vec::from_iter(reader::list(item)?.iter().map(number))[..] {
        [Some(low), Some(high)] if low < high => Ok([low, high]),
        _ => Err(item
            .error("limits are two values in ascending order", "here")
            .help("write them like the values on the axis, e.g. [0, \"2h\"]")),
    }
}

fn check_map(item: &Item, study: &Study, axes: [Option<usize>; 3]) -> Result<()> {
    let is_size = |path: &usize| axis::is_size(&study.dimensions[*path].path);
    let has_sizes = (0..study.dimensions.len())
        .any(|path| is_size(&path) && study.dimensions[path].values.len() > 1);
    let [x, y, panels] = axes;
    if has_sizes
        && study.faults.is_empty()
        && !axes.iter().flatten().any(is_size)
        && x != y
        && ![x, y].contains(&panels)
    {
        return Ok(());
    }
    let help = "vary `nodes`, without `faults`, and name two other paths as `x` and `y`";
    let message = "a decision map chooses among sizes, over two other inputs";
    Err(item.error(message, "this figure").help(help))
}

fn spec(reader: &Reader<'_>, item: &Item, study: &Study) -> Result<FigureSpec> {
    let path = |item: &Item| index_of(reader::text(item)?, &item.origin, study);
    let group = |key: &str, max: usize| {
        reader
            .item(key)
            .map(|item| {
                let index = path(item)?;
                match study.dimensions[index].values.len() {
                    count if count <= max => Ok(index),
                    count => Err(item.error(
                        format!("`{key}` takes a path with at most {max} values"),
                        format!("this has {count}"),
                    )),
                }
            })
            .transpose()
    };
    let optional = optional_measures()
        .iter()
        .filter(|name| study.faults.is_empty() && **name != RECOMMENDED);
    let measures: Vec<_> = study
        .measures
        .iter()
        .chain(optional)
        .map(|name| (*name, *name))
        .collect();
    let kinds = ["lines", "heat", "tornado", "pareto", "map"].map(|kind| (kind, kind));
    let kind = reader
        .word_if_any("kind", &kinds)?
        .or_else(|| reader.item("y").map(|_| "heat"));
    let first = study
        .named_measures
        .iter()
        .copied()
        .find(|name| *name != RECOMMENDED);
    let measure = match kind {
        Some("map") => RECOMMENDED,
        _ => reader
            .word_if_any("measure", &measures)?
            .or(first)
            .unwrap_or("unavailability"),
    };
    let kind = match kind {
        Some("tornado") => FigureKind::Tornado,
        Some("pareto") => FigureKind::Pareto {
            unit: reader.text_if_any("unit")?.unwrap_or_default().to_owned(),
            costs: costs(reader.required("cost")?, study)?,
        },
        Some("heat" | "map") if study.is_sampled => {
            let message = "a map needs a full grid";
            let help = "for samples, use `by` or `panels` instead of `y`";
            return Err(item.error(message, "this figure").help(help));
        }
        Some("heat" | "map") => FigureKind::Heat {
            x: path(reader.required("x")?)?,
            y: path(reader.required("y")?)?,
        },
        _ => FigureKind::Lines {
            x: path(reader.required("x")?)?,
            panels: group("panels", MAX_GROUPS)?,
        },
    };
    let by = match kind {
        FigureKind::Tornado => None,
        FigureKind::Heat { x, y } if measure == RECOMMENDED => {
            let panels = group("panels", MAX_MAPS)?;
            check_map(item, study, [Some(x), Some(y), panels])?;
            panels
        }
        _ => group("by", MAX_GROUPS)?,
    };
    let mut at = reader
        .item("at")
        .map_or(Ok(Vec::new()), |at| fixed(at, study))?;
    match kind {
        FigureKind::Lines { x, panels } if !study.is_sampled => {
            fix_other_paths(&mut at, [Some(x), panels, by], study)
        }
        FigureKind::Heat { x, y } => fix_other_paths(&mut at, [Some(x), Some(y), by], study),
        _ => {}
    }
    Ok(FigureSpec {
        kind,
        measure,
        by,
        at,
    })
}

/// A line has one point for each x, so paths on no axis are fixed as in the first point that is shown.
fn fix_other_paths(at: &mut Vec<(usize, u32)>, axes: [Option<usize>; 3], study: &Study) {
    let fits = |point: &&[u32]| at.iter().all(|(path, value)| point[*path] == *value);
    let first = study
        .points
        .iter()
        .map(|point| &point[..])
        .find(fits)
        .unwrap_or_default();
    for (path, value) in first.iter().enumerate() {
        if !axes.contains(&Some(path)) && !at.contains(&(path, *value)) {
            at.push((path, *value));
        }
    }
}

fn index_of(path: &str, origin: &Origin, study: &Study) -> Result<usize> {
    study
        .paths()
        .position(|other| other == path)
        .ok_or_else(|| {
            let help = suggestion(path, study.dimensions.iter().map(|dim| &dim.path));
            let message = format!("the study does not vary `{path}`");
            ScenarioError::at(origin, message, "unknown").maybe_help(help)
        })
}

fn fixed(item: &Item, study: &Study) -> Result<Vec<(usize, u32)>> {
    let mut at = Vec::new();
    for (name, origin, item) in Reader::new(item, "`at`")?.entries() {
        let (path, wanted) = (index_of(name, origin, study)?, value(item));
        let values = &study.dimensions[path].values;
        let matches = |other: &String| {
            *other == wanted || amount(other).is_some_and(|n| Some(n) == amount(&wanted))
        };
        let Some(index) = values.iter().position(matches) else {
            let message = format!("`{name}` is never {wanted} in this study");
            return Err(item
                .error(message, "unknown")
                .maybe_help(suggestion(&wanted, values.iter())));
        };
        at.push((path, index as u32));
    }
    Ok(at)
}

fn costs(item: &Item, study: &Study) -> Result<Vec<f64>> {
    let values = at_points(item, "cost", &study.dimensions, &study.points)?;
    (1..)
        .zip(values)
        .map(|(point, cost): (usize, _)| {
            f64::try_from(cost)
                .ok()
                .filter(|cost| cost.is_finite())
                .ok_or_else(|| {
                    item.error(format!("the cost of point {point} is not a number"), "here")
                })
        })
        .collect()
}
