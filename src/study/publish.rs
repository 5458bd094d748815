//! Derives figures, a page and Parquet from the rows in a folder. Stale files of an earlier result
//! are removed, so that they are not mistaken for the current one's.
//!
//! A *point* is one design of a sweep or study, with a row per service. The store's *survey*, if
//! any, recommends a cluster size at each combination of its *inputs*, the other varied settings.

use super::Host;
use super::points::Points;
use super::store::Store;
use quorate_analysis::analysis::assumptions::Assumed;
use quorate_analysis::analysis::decision::survey::Survey;
use quorate_analysis::report::files::replace::{replace, replace_with};
use quorate_analysis::report::page::study::page_assuming;
use quorate_analysis::report::pictures::plot::{Chart, Size};
use quorate_analysis::report::pictures::study::Samples;
use quorate_analysis::report::pictures::{self, data, survey};
use quorate_analysis::report::text::survey::sentences;
use quorate_core::diagnostic::{Diagnostic, Language};
use quorate_core::scenario::study::{FigureKind, FigureSpec, RECOMMENDED, Study};
use quorate_runner::execution::Failure;
use std::fs;
use std::io::{self, Write};
use std::path::Path;

const PAGE: &str = "study.html";
const PARQUET: &str = "sweep.parquet";
/// Lines and heat maps of a sweep have no room for more points.
const MAX_DRAWN_POINTS: usize = 120 * 120;

/// Why a program cannot write Parquet, if it cannot.
pub const NO_PARQUET: Option<&str> = if cfg!(feature = "parquet") {
    None
} else {
    Some(
        "this program was built without Parquet: install it with --features parquet, \
         or use the archive or the wheel that docs/install.md describes",
    )
};

/// Writes all rows as Parquet.
pub fn parquet(
    points: &dyn Points,
    store: &Store<'_>,
    file: &mut (dyn Write + Send),
) -> io::Result<()> {
    #[cfg(feature = "parquet")]
    {
        let mut writer = quorate_analysis::report::files::parquet::Writer::new(
            store.columns(),
            &points.values(),
            file,
        )?;
        store.each(&mut |_, row| writer.add(row))?;
        writer.finish()
    }
    #[cfg(not(feature = "parquet"))]
    {
        let _ = (points, store, file);
        Err(io::Error::other(NO_PARQUET.unwrap_or_default()))
    }
}

/// Writes `sweep.parquet` if it is requested or already exists, and removes stale figures.
pub fn renew(points: &dyn Points, store: &Store<'_>, with_parquet: bool) -> Result<(), Failure> {
    let Some(folder) = store.folder() else {
        return Ok(());
    };
    let path = folder.join(PARQUET);
    if with_parquet || (path.exists() && NO_PARQUET.is_none()) {
        replace_with(&path, |file| parquet(points, store, file))
            .map_err(|error| write_error(&path, error))?;
    }
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        let endings = [".svg", ".png", data::ENDING];
        let figure = endings.iter().find_map(|ending| name.strip_suffix(ending));
        let is_old = name == PAGE
            || (name == PARQUET && NO_PARQUET.is_some() && store.has_changed())
            || figure.is_some_and(|stem| is_figure(stem, store));
        if is_old {
            fs::remove_file(entry.path()).map_err(|error| {
                format!(
                    "cannot remove {} of an earlier result: {error}",
                    entry.path().display()
                )
            })?;
        }
    }
    Ok(())
}

/// Whether this module could have written the figure. The folder may also hold the user's pictures.
fn is_figure(stem: &str, store: &Store<'_>) -> bool {
    // A study's figures are named `study-NUMBER-SERVICE[-...]`, and a sweep's `sweep[-SERVICE]`.
    let of_study = stem
        .strip_prefix("study-")
        .and_then(|rest| rest.split_once('-'));
    let of_study = of_study.filter(|(number, _)| number.parse::<u8>().is_ok());
    ["sweep", survey::MAP, survey::TOTAL_COST].contains(&stem)
        || of_study.is_some_and(|(_, rest)| rest == survey::MAP)
        || store.services().iter().any(|service| {
            let rest = of_study.and_then(|(_, rest)| rest.strip_prefix(service));
            stem.strip_prefix("sweep-") == Some(service)
                || rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
        })
}

/// Draws all points of a sweep in the folder, also those of other runs.
pub fn sweep(points: &dyn Points, store: &Store<'_>, host: &dyn Host) -> Result<(), Failure> {
    sweep_assuming(points, store, host, Size::DEFAULT, &Assumed::default)
}

/// [`sweep()`] with the *assumptions* of the points: which causes of failure they model. If only
/// machines fail, `with_scope` says so below each figure. They are computed only if there is a
/// folder.
pub(crate) fn sweep_assuming(
    points: &dyn Points,
    store: &Store<'_>,
    host: &dyn Host,
    size: Size,
    assumed: &dyn Fn() -> Assumed,
) -> Result<(), Failure> {
    let Some(folder) = store.folder() else {
        return Ok(());
    };
    let mut figures = default_figures(points, store, host.language())?;
    figures.extend(default_decision(points, store, host)?);
    let figures = pictures::sweep::with_scope(figures, &assumed(), host.language());
    if figures.is_empty() {
        host.tell(&Diagnostic::note("sweep-no-figure"));
    }
    draw(folder, &figures, size, host)
}

/// Draws the figures of a study, and a page with all of them. Returns their names.
pub fn study(study: &Study, store: &Store<'_>, host: &dyn Host) -> Result<Vec<String>, Failure> {
    study_assuming(study, store, host, Size::DEFAULT, &Assumed::default)
}

/// [`study()`] with the assumptions of the points, which are computed only if there is a folder.
pub(crate) fn study_assuming(
    study: &Study,
    store: &Store<'_>,
    host: &dyn Host,
    size: Size,
    assumed: &dyn Fn() -> Assumed,
) -> Result<Vec<String>, Failure> {
    let Some(folder) = store.folder() else {
        return Ok(Vec::new());
    };
    let mut samples = Samples::new(study);
    samples.language = host.language();
    if let Some(survey) = &store.survey {
        samples.recommendation = sentences(survey);
        // Whether the recommended sizes head the page, in place of the point with least downtime.
        samples.recommendation_leads = survey.leads();
    }
    // Points that are less safe than others, or miss an RPO, must not be named as the best.
    let every_point = |_index: usize| true;
    samples.ruled_out = super::screening::ruled_out(store, study.paths(), &every_point)?;
    store
        .each(&mut |point, row| {
            samples.add(point, row);
            Ok(())
        })
        .map_err(|error| error.to_string())?;
    let mut figures = if study.figures.is_empty() {
        default_study_figures(study, &samples, store, host)?
    } else {
        Vec::new()
    };
    for measure in samples.empty_measures() {
        host.tell(&Diagnostic::warning("study-measure-empty").value("measure", measure));
    }
    for (number, spec) in (1..).zip(&study.figures) {
        let drawn = match spec.measure {
            RECOMMENDED => Vec::from_iter(decision(study, store, host, |figures| {
                figures.of_study(study, number, spec)
            })?),
            _ => samples.figures(number, spec),
        };
        if drawn.is_empty() {
            host.tell(&Diagnostic::note("study-figure-not-drawn").value("number", number));
        }
        figures.extend(drawn);
    }
    let assumed = assumed();
    let figures = pictures::sweep::with_scope(figures, &assumed, host.language());
    draw(folder, &figures, size, host)?;
    let (done, warning) = (store.finished().count(), store.earlier_model_warning());
    let text = page_assuming(&samples, done, &figures, &assumed, warning.as_ref())
        .map_err(|error| error.to_string())?;
    let path = folder.join(PAGE);
    replace(&path, text.as_bytes()).map_err(|error| write_error(&path, error))?;
    Ok(figures.into_iter().map(|(name, _)| name).collect())
}

/// The figures of a study that names none: the recommended sizes, then those of a sweep if
/// possible, or else its first measure.
fn default_study_figures(
    study: &Study,
    samples: &Samples<'_>,
    store: &Store<'_>,
    host: &dyn Host,
) -> Result<Vec<(String, Chart)>, Failure> {
    // A sweep's figures need a full grid of points. A *sampled* study has only a random selection
    // of them.
    let mut figures = if study.is_sampled {
        Vec::new()
    } else {
        default_figures(study, store, host.language())?
    };
    if figures.is_empty() {
        // `x: 0` puts the only varied setting on the x axis. A tornado chart can show any number.
        let kind = match study.paths().count() {
            1 => FigureKind::Lines { x: 0, panels: None },
            _ => FigureKind::Tornado,
        };
        let spec = FigureSpec {
            kind,
            measure: study.measures[0],
            by: None,
            at: Vec::new(),
        };
        figures = samples.figures(1, &spec);
    }
    figures.splice(..0, default_decision(study, store, host)?);
    Ok(figures)
}

/// Lets `draw` make a figure of the recommended sizes. `None` without a survey or a finished point.
fn decision(
    points: &dyn Points,
    store: &Store<'_>,
    host: &dyn Host,
    draw: impl FnOnce(&survey::Figures<'_>) -> Option<(String, Chart)>,
) -> Result<Option<(String, Chart)>, Failure> {
    let Some((survey, first)) = store.survey.as_ref().zip(store.finished().next()) else {
        return Ok(None);
    };
    // The caption states the engine, seed and number of runs, for which any row will do.
    let row = &store.rows(first)?[0];
    // The figure is named after its scenario, or after the study if it has several. A survey needs
    // a full grid, whose first and last points then have different ones.
    let is_one_scenario = points.scenario(0) == points.scenario(points.count() - 1);
    let name = points
        .title()
        .filter(|_| !is_one_scenario)
        .unwrap_or(row.scenario());
    Ok(draw(&survey::Figures {
        survey,
        name,
        row,
        language: host.language(),
    }))
}

/// The default figure of the recommended sizes: the total cost of each size over one input, or a
/// map of the best size over two. The total cost includes downtime, so without a price of downtime
/// a note replaces that figure.
fn default_decision(
    points: &dyn Points,
    store: &Store<'_>,
    host: &dyn Host,
) -> Result<Option<(String, Chart)>, Failure> {
    let lacks_price =
        |survey: &Survey| survey.inputs.len() == 1 && survey.price_in_force().is_none();
    if store.survey.as_ref().is_some_and(lacks_price) {
        host.tell(&Diagnostic::note("survey-needs-price"));
    }
    decision(points, store, host, |figures| figures.usual())
}

/// Lines over one varied setting, or heat maps over two. More settings or points cannot be drawn.
fn default_figures(
    points: &dyn Points,
    store: &Store<'_>,
    language: Language,
) -> Result<Vec<(String, Chart)>, Failure> {
    if points.paths().len() > 2 || points.count() > MAX_DRAWN_POINTS {
        return Ok(Vec::new());
    }
    let rows = store.rows_of(&store.finished().collect::<Vec<_>>())?;
    Ok(pictures::sweep::all_in(
        &points.paths(),
        &points.values(),
        &rows.iter().collect::<Vec<_>>(),
        language,
    ))
}

fn draw(
    folder: &Path,
    figures: &[(String, Chart)],
    size: Size,
    host: &dyn Host,
) -> Result<(), Failure> {
    for (name, chart) in figures {
        let (_, warnings) = chart
            .write_at(folder, name, size)
            .map_err(|error| format!("cannot draw {name}: {error}"))?;
        warnings.iter().for_each(|warning| host.tell(warning));
        if let Some(csv) = chart.data() {
            let path = folder.join(format!("{name}{}", data::ENDING));
            replace(&path, csv.as_bytes()).map_err(|error| write_error(&path, error))?;
        }
    }
    Ok(())
}

fn write_error(path: &Path, error: io::Error) -> String {
    format!("cannot write {}: {error}", path.display())
}
