//! The figures that a study asks for.

use super::formula::{amount, at_points};
use super::{Study, value};
use crate::scenario::document::Item;
use crate::scenario::error::{Origin, Result, ScenarioError};
use crate::scenario::nearest::suggestion;
use crate::scenario::reader::{self, Reader};

/// Lines in a panel, and panels or maps of a figure, that can be told apart.
const MOST_GROUPS: usize = 12;

/// A figure of some of the points. Paths and values are given by their places.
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
    /// Nines over two paths.
    Heat { x: usize, y: usize },
    /// How far each path moves the measure.
    Tornado,
    /// The measure over what each point costs.
    Pareto { unit: String, costs: Vec<f64> },
}

pub(super) fn read(item: &Item, study: &Study) -> Result<FigureSpec> {
    let r = Reader::new(item, "a figure")?;
    let path = |item: &Item| place_of(reader::text(item)?, &item.origin, study);
    let group = |key: &str| {
        r.item(key)
            .map(|item| {
                let place = path(item)?;
                match study.dimensions[place].values.len() {
                    ..=MOST_GROUPS => Ok(place),
                    count => Err(ScenarioError::at(
                        &item.origin,
                        format!("`{key}` takes a path with at most {MOST_GROUPS} values"),
                        format!("this has {count}"),
                    )),
                }
            })
            .transpose()
    };
    let measures: Vec<_> = study.measures.iter().map(|name| (*name, *name)).collect();
    let measure = r
        .word_if_any("measure", &measures)?
        .unwrap_or(study.measures[0]);
    let kinds = ["lines", "heat", "tornado", "pareto"].map(|kind| (kind, kind));
    let kind = match r
        .word_if_any("kind", &kinds)?
        .or_else(|| r.item("y").map(|_| "heat"))
    {
        Some("tornado") => FigureKind::Tornado,
        Some("pareto") => FigureKind::Pareto {
            unit: r.text_if_any("unit")?.unwrap_or_default().to_owned(),
            costs: costs(r.required("cost")?, study)?,
        },
        Some("heat") if study.is_sampled || measure != "unavailability" => {
            let message = "a heat map needs a full grid, and shows only unavailability";
            let help = "for samples and other measures, use `by` or `panels` instead of `y`";
            return Err(ScenarioError::at(&item.origin, message, "this figure").help(help));
        }
        Some("heat") => FigureKind::Heat {
            x: path(r.required("x")?)?,
            y: path(r.required("y")?)?,
        },
        _ => FigureKind::Lines {
            x: path(r.required("x")?)?,
            panels: group("panels")?,
        },
    };
    let by = if kind == FigureKind::Tornado {
        None
    } else {
        group("by")?
    };
    let mut at = r.item("at").map_or(Ok(Vec::new()), |at| fixed(at, study))?;
    r.finish()?;
    let axes = match kind {
        FigureKind::Lines { x, panels } if !study.is_sampled => [Some(x), panels, by],
        FigureKind::Heat { x, y } => [Some(x), Some(y), by],
        _ => {
            return Ok(FigureSpec {
                kind,
                measure,
                by,
                at,
            });
        }
    };
    // A line has one point at each place: other paths stay as in the first point that is shown.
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
    Ok(FigureSpec {
        kind,
        measure,
        by,
        at,
    })
}

fn place_of(path: &str, origin: &Origin, study: &Study) -> Result<usize> {
    study
        .paths()
        .position(|known| known == path)
        .ok_or_else(|| {
            let help = suggestion(path, study.dimensions.iter().map(|one| &one.path));
            ScenarioError::at(
                origin,
                format!("the study does not vary `{path}`"),
                "unknown",
            )
            .maybe_help(help)
        })
}

fn fixed(item: &Item, study: &Study) -> Result<Vec<(usize, u32)>> {
    let mut at = Vec::new();
    for (name, origin, item) in Reader::new(item, "`at`")?.entries() {
        let (path, wanted) = (place_of(name, origin, study)?, value(item));
        let values = &study.dimensions[path].values;
        let is_it = |known: &String| {
            *known == wanted || amount(known).is_some_and(|n| Some(n) == amount(&wanted))
        };
        let Some(place) = values.iter().position(is_it) else {
            let message = format!("`{name}` is never {wanted} in this study");
            return Err(ScenarioError::at(&item.origin, message, "unknown")
                .maybe_help(suggestion(&wanted, values.iter())));
        };
        at.push((path, place as u32));
    }
    Ok(at)
}

fn costs(item: &Item, study: &Study) -> Result<Vec<f64>> {
    let found = at_points(item, "cost", &study.dimensions, &study.points)?;
    (1..)
        .zip(found)
        .map(|(point, cost): (usize, _)| {
            f64::try_from(cost)
                .ok()
                .filter(|cost| cost.is_finite())
                .ok_or_else(|| {
                    ScenarioError::at(
                        &item.origin,
                        format!("the cost of point {point} is not a number"),
                        "here",
                    )
                })
        })
        .collect()
}
