//! [`reproduce`]: computes one point of a saved study again.

use super::merge::{CommandReader, reopen};
use super::points::{Collector, SweepPoint};
use super::{Diagnostic, Error, Manifest, Progress, Settings, SweepTable, settings};
use crate::study::{Host, history};
use quorate_analysis::analysis::assumptions::Assumed;
use serde::{Deserialize, Serialize};
use std::path::Path;

/// Options of [`reproduce`].
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct ReproduceOptions {
    /// The point, counted from 1 (the default).
    pub point: usize,
    /// `point` counts the rows of `sweep.csv` below its header instead.
    pub row: bool,
    #[serde(skip)]
    pub(crate) command_reader: Option<CommandReader>,
}

impl Default for ReproduceOptions {
    fn default() -> Self {
        ReproduceOptions {
            point: 1,
            row: false,
            command_reader: None,
        }
    }
}

impl ReproduceOptions {
    /// The position of `point` among `count` points or rows. Its limit depends on the study, so
    /// these options have no `validate`.
    fn position(&self, count: usize) -> Result<usize, Error> {
        if (1..=count).contains(&self.point) {
            return Ok(self.point - 1);
        }
        let error = if self.row {
            Diagnostic::error("study-has-no-such-row")
        } else {
            Diagnostic::error("study-has-no-such-point")
        };
        Err(Error::invalid(error.value("count", count)))
    }
}

/// The result of [`reproduce`].
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Reproduction {
    /// The point as it was computed now.
    #[serde(flatten)]
    pub point: SweepPoint,
    /// Whether its rows equal the saved ones; none if the folder does not have the point.
    pub agrees: Option<bool>,
    /// Any notes about the folder, followed by `agrees` as a message.
    pub diagnostics: Vec<Diagnostic>,
    /// The folder, and the options that differ from their defaults.
    pub settings: Settings,
    /// What the result assumes and leaves out. In JSON its two lists are at the top level.
    #[serde(flatten)]
    pub assumed: Assumed,
    /// The point's rows with their columns.
    #[serde(skip)]
    pub table: SweepTable,
}

/// Computes one point of a study again from its `study.json`, and compares it with the saved rows.
///
/// `saved` is the study's folder, or an earlier manifest in it such as `study.previous.json`.
pub fn reproduce(
    saved: &Path,
    options: &ReproduceOptions,
    progress: &dyn Progress,
) -> Result<Reproduction, Error> {
    let is_earlier = saved.is_file();
    let manifest = if is_earlier {
        Manifest::read_file(saved)?
    } else {
        Manifest::read(saved)?
    };
    manifest.is_of_this_version()?;
    let opened = reopen(&manifest, options.command_reader)?;
    let (mut batch, host) = (opened.batch(), Collector::new(progress));
    let plans = batch.check(&host)?;
    let mut store = history::open_store(None, &batch.columns, &plans, &host)?;
    if is_earlier {
        store.add_earlier_from(&Path::new(".").join(saved).with_file_name(""));
    } else {
        store.add_from(&[saved.to_owned()])?;
    }
    let mut indices = Vec::new();
    if options.row {
        let read = store.each(&mut |index, _| {
            indices.push(index);
            Ok(())
        });
        read.map_err(|error| format!("cannot read the saved rows: {error}"))?;
    } else {
        indices.extend(0..plans.len());
    }
    if let Some(warning) = store.earlier_model_warning() {
        host.tell(&warning);
    }
    let index = indices[options.position(indices.len())?];
    let point = batch.point(index, &host)?;
    let stored = store.rows(index)?;
    let agrees = store.has(index).then(|| {
        let mut pairs = point.rows.iter().zip(&stored);
        stored.len() == point.rows.len() && pairs.all(|(new, old)| new.reproduces(old))
    });
    let verdict = match agrees {
        None => Diagnostic::note("reproduce-not-saved"),
        Some(true) => Diagnostic::note("reproduce-agrees"),
        Some(false) => Diagnostic::warning("reproduce-differs"),
    };
    let mut diagnostics = host.into_diagnostics();
    diagnostics.push(verdict);
    Ok(Reproduction {
        point: SweepPoint::new(&batch, index, &point),
        agrees,
        diagnostics,
        settings: settings::of_paths(&[saved], options),
        assumed: batch.assumed_at(index)?,
        table: batch.table(&[index], point.rows, 1),
    })
}
