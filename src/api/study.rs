//! [`study`]: many designs from one file, on one machine or in shards on many.

use super::points::{self, Collector, PointSink, Sweep};
use super::settings;
use super::{DesignOptions, Error, Manifest, Progress, Settings, SimulationOptions, Source};
use crate::study::opened::Opened;
use crate::study::store::Purpose;
use crate::study::{Host, history, publish, shard};
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

/// Options of [`study`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct StudyOptions {
    /// How much is simulated at each point. What it leaves open comes from the study file.
    pub simulation: SimulationOptions,
    /// Compute only part K of N, counted from 1. The parts take about the same time, and
    /// [`merge`](super::merge()) joins their folders.
    pub shard: Option<(usize, usize)>,
    /// A folder for `sweep.csv`, `study.json`, figures and a page. Points that it already has are
    /// not computed again.
    pub out: Option<PathBuf>,
    /// Also write `sweep.parquet` into the folder. Needs the `parquet` feature.
    pub parquet: bool,
    /// The words of the call, which `study.json` records for its readers.
    pub command: Vec<String>,
}

impl StudyOptions {
    /// Checks all limits and conflicts that do not depend on the study file.
    pub fn validate(&self) -> Result<(), Error> {
        self.simulation.validate_limits()?;
        points::check_shard(self.shard)?;
        points::check_parquet(self.parquet)
    }
}

/// Computes the points of a study file. The files that it names are read from the source's folder.
pub fn study(
    source: &Source,
    options: &StudyOptions,
    progress: &dyn Progress,
) -> Result<Sweep, Error> {
    points::collected(|sink| study_into(source, options, sink, progress))
}

/// [`study`], with the points handed to `sink` instead of being kept in the result.
pub fn study_into(
    source: &Source,
    options: &StudyOptions,
    sink: &mut dyn PointSink,
    progress: &dyn Progress,
) -> Result<Sweep, Error> {
    let opened = open(source, options)?;
    let settings = settings::of_sources(&[source.name()], &DesignOptions::default(), options);
    compute(&opened, options, settings, sink, progress)
}

/// Checks every point of a study, and returns its manifest: all that another machine needs for
/// [`study_shard`]. Computes and writes nothing.
pub fn study_manifest(
    source: &Source,
    options: &StudyOptions,
    progress: &dyn Progress,
) -> Result<Manifest, Error> {
    let opened = open(source, options)?;
    let plans = opened.batch().check(progress)?;
    Ok(opened.manifest(&plans, options.command.clone()))
}

/// Computes part K of N of a study from its manifest into the folder `out`. The result has no
/// points.
pub fn study_shard(
    manifest: &Manifest,
    shard: (usize, usize),
    out: &Path,
    progress: &dyn Progress,
) -> Result<Sweep, Error> {
    manifest.is_of_this_version()?;
    let options = StudyOptions {
        shard: Some(shard),
        out: Some(out.to_owned()),
        command: manifest.command.clone(),
        ..StudyOptions::default()
    };
    options.validate()?;
    let settings = settings::of_sources(&[], &DesignOptions::default(), &options);
    let opened = Opened::again(manifest)?;
    compute(&opened, &options, settings, &mut (), progress)
}

pub(super) fn open(source: &Source, options: &StudyOptions) -> Result<Opened, Error> {
    options.validate()?;
    let request = options.simulation.request();
    let opened = Opened::of_text(source.name(), source.text(), source.folder(), request)?;
    let in_force = SimulationOptions {
        engine: opened.batch().request.engine,
        ..options.simulation
    };
    in_force.validate()?;
    Ok(opened)
}

fn compute(
    opened: &Opened,
    options: &StudyOptions,
    settings: Settings,
    sink: &mut dyn PointSink,
    progress: &dyn Progress,
) -> Result<Sweep, Error> {
    let (mut batch, host) = (opened.batch(), Collector::new(progress));
    let plans = batch.check(&host)?;
    let chosen = shard::points(&batch, options.shard, &host)?;
    let mut manifest = opened.manifest(&plans, options.command.clone());
    let (purpose, out) = (Purpose::Resume(&manifest), options.out.as_deref());
    let mut store = history::open_store_for(purpose, out, &batch.columns, &plans, &host)?;
    if let Some(warning) = store.earlier_model_warning() {
        host.tell(&warning);
    }
    if let Some(folder) = out {
        manifest.earlier_fingerprints = store.earlier_fingerprints();
        manifest.put(folder)?;
    }
    let interrupted = points::compute(&batch, &chosen, &mut store, options.parquet, sink, &host)?;
    let figures = match options.shard {
        None => publish::study_assuming(&opened.study, &store, &host, sink.figure_size(), &|| {
            batch.assumed()
        })?,
        Some(_) => Vec::new(),
    };
    Ok(Sweep {
        figures,
        ..host.into_sweep(&batch, &store, interrupted, settings)
    })
}
