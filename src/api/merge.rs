//! [`merge`]: joins the shards of a study.

use super::points::{self, Collector, PointSink, Sweep};
use super::{Diagnostic, Error, Manifest, Progress, SimulationOptions, settings};
use crate::study::batch::Batch;
use crate::study::opened::Opened;
use crate::study::store::{self, Purpose};
use crate::study::{Host, history, publish, shard};
use serde::{Deserialize, Serialize};
use std::fs::File;
use std::path::PathBuf;

/// Missing points that a warning names.
const MAX_NAMED: usize = 5;

/// Reads the options from the command in a `study.json` of version 1, which has them nowhere else.
pub(crate) type CommandReader = fn(&[String]) -> Option<SimulationOptions>;

/// Options of [`merge`].
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct MergeOptions {
    /// The folder for the whole study.
    pub out: Option<PathBuf>,
    /// Also write `sweep.parquet` into the folder. Needs the `parquet` feature.
    pub parquet: bool,
    /// Compute the points that no part has, instead of warning of them.
    pub complete: bool,
    #[serde(skip)]
    pub(crate) command_reader: Option<CommandReader>,
}

impl MergeOptions {
    /// Checks that this build can write what is asked for.
    pub fn validate(&self) -> Result<(), Error> {
        points::check_parquet(self.parquet)
    }
}

/// Joins the folders of a study's shards. The rows are those of a single run, byte for byte.
///
/// Rows that an earlier model computed are kept. The warning `study-rows-of-earlier-models` lists
/// their `points`.
pub fn merge(
    parts: &[PathBuf],
    options: &MergeOptions,
    progress: &dyn Progress,
) -> Result<Sweep, Error> {
    points::collected(|sink| merge_into(parts, options, sink, progress))
}

/// [`merge`], with the points handed to `sink` instead of being kept in the result.
pub fn merge_into(
    parts: &[PathBuf],
    options: &MergeOptions,
    sink: &mut dyn PointSink,
    progress: &dyn Progress,
) -> Result<Sweep, Error> {
    options.validate()?;
    let host = Collector::new(progress);
    let (manifest, with_rows) = shard::gather(parts, &host)?;
    let opened = reopen(&manifest, options.command_reader)?;
    let mut batch = opened.batch();
    let plans = batch.check(&host)?;
    batch.columns.keep_released();
    let mut merged = opened.manifest(&plans, manifest.command);
    let continued = options.out.iter().filter(|out| merged.is_stored_in(out));
    for folder in with_rows.iter().chain(continued) {
        // The store reports a file that cannot be read.
        if let Ok(mut file) = File::open(folder.join(store::NAME)) {
            batch.columns.add_those_of(&mut file);
        }
    }
    let (purpose, out) = (Purpose::Merge(&merged), options.out.as_deref());
    let mut store = history::open_store_for(purpose, out, &batch.columns, &plans, &host)?;
    store.add_from(&with_rows)?;
    let remarks = [store.superseded_note(), store.earlier_model_warning()];
    remarks
        .iter()
        .flatten()
        .for_each(|remark| host.tell(remark));
    if let Some(folder) = out {
        merged.earlier_fingerprints = store.earlier_fingerprints();
        merged.put(folder)?;
    }
    let (chosen, missing): (Vec<usize>, Vec<usize>) =
        (0..plans.len()).partition(|index| options.complete || store.has(*index));
    let interrupted = points::compute(&batch, &chosen, &mut store, options.parquet, sink, &host)?;
    let figures =
        publish::study_assuming(&opened.study, &store, &host, sink.figure_size(), &|| {
            batch.assumed()
        })?;
    if !missing.is_empty() {
        host.tell(&missing_points(&batch, &missing));
    }
    let settings = settings::of_paths(parts, options);
    Ok(Sweep {
        figures,
        ..host.into_sweep(&batch, &store, interrupted, settings)
    })
}

fn missing_points(batch: &Batch<'_>, missing: &[usize]) -> Diagnostic {
    let first = missing.iter().take(MAX_NAMED);
    let first: Vec<String> = first.map(|index| batch.points.name(*index)).collect();
    Diagnostic::warning("study-points-missing")
        .value("missing", missing.len())
        .value("points", batch.points.count())
        .value("first", first)
}

/// The study of a manifest. Without a reader, one of version 1 is taken to have default options.
pub(super) fn reopen(manifest: &Manifest, reader: Option<CommandReader>) -> Result<Opened, Error> {
    let mut manifest = manifest.clone();
    if let (None, Some(read)) = (manifest.request, reader) {
        let unreadable = || "the command in study.json cannot be read".to_owned();
        manifest.request = Some(read(&manifest.command).ok_or_else(unreadable)?.request());
    }
    Ok(Opened::again(&manifest)?)
}
