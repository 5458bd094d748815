//! Finds the rows of a sweep in the files of a result folder, and sets other sweeps' files aside.
//!
//! A *point* is one design of the sweep, with a row per service. A row belongs to it if it shows
//! its swept values, its run settings and its *fingerprint*, a hash of the parsed inputs (their
//! *meaning*). Any other row is *foreign*. `sweep.csv` holds the latest sweep, and
//! `sweep.previous*.csv` those that were *set aside*.
//!
//! A release may correct the built-in models. Rows from before are *of an earlier model*: a merge
//! keeps them, and a resumed run computes them again. A [`RowOrigin`] tells which rows of a file
//! these are, from the folder's manifest, the record of a study's inputs. A point is *superseded*
//! if it was found with the rows of several models, so that some were dropped.

use super::earlier::RowOrigin;
use super::previous::{set_aside, set_aside_files};
use super::{NAME, Purpose, Store};
use crate::study::{Host, fingerprints};
use quorate_analysis::report::files::sweep::Row;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::sort::Sort;
use quorate_runner::execution::Failure;
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

/// What was found in a file of an earlier run.
#[derive(Default)]
pub(super) struct StoredFile {
    path: PathBuf,
    pub(super) rows: usize,
    /// Rows of other points or runs.
    pub(super) foreign: usize,
    /// Rows that were taken under another fingerprint than they have in the file.
    relabelled: usize,
    /// Points of which there are rows.
    points: BTreeSet<usize>,
}

impl StoredFile {
    /// Reports why the file was renamed.
    fn report_renamed(&self, new_path: &Path, superseded: Option<Diagnostic>, host: &dyn Host) {
        let reason = match self.foreign {
            0 => superseded.unwrap_or_else(|| Diagnostic::note("sweep-incomplete-points")),
            foreign => Diagnostic::note("sweep-foreign-rows")
                .value("foreign", foreign)
                .value("rows", self.rows),
        };
        host.tell(
            &Diagnostic::note("sweep-file-set-aside")
                .value("file", self.path.to_string_lossy())
                .value("reason", reason)
                .value(
                    "renamed",
                    new_path.file_name().unwrap_or_default().to_string_lossy(),
                ),
        );
    }
}

impl Store<'_> {
    /// Gathers this sweep's rows from all files of the folder into `sweep.csv`:
    ///
    /// 1. Read `sweep.csv`, and then the set-aside files.
    /// 2. Set `sweep.csv` aside if it has rows that this sweep does not keep.
    /// 3. Save the gathered rows, and remove the set-aside files that have no others.
    pub(super) fn load_folder(
        &mut self,
        purpose: Purpose<'_>,
        folder: &Path,
        host: &dyn Host,
    ) -> Result<(), Failure> {
        let path = folder.join(NAME);
        // An *earlier build* is a version of the program that hashed the text of the inputs. Some
        // of its results were corrected since, and its rows do not show that, so the user gets a
        // note if any of them are reused.
        let is_of_earlier_build = fingerprints::is_of_earlier_build(folder);
        // The folder's manifests may be needed to translate the fingerprints of earlier builds.
        self.meanings.look_in(folder);
        let mut origin = RowOrigin::of(folder, self.plans);
        if matches!(purpose, Purpose::Merge(study) if study.is_stored_in(folder)) {
            // A merge of the same study also accepts the rows of earlier models.
            origin = origin.adopting(self.plans);
        }
        let current = if path.exists() {
            Some(self.read(&path, &origin).map_err(|error| {
                format!(
                    "{} cannot be continued: {error}; choose another folder or move it away",
                    path.display()
                )
            })?)
        } else {
            None
        };
        // Set-aside files that hold only rows of this sweep are absorbed into `sweep.csv`.
        let mut absorbed = Vec::new();
        // The manifest describes only `sweep.csv`. Of the set-aside files, all that is known is
        // that the fingerprints which were just found to be of an earlier model are so there too.
        let of_previous = RowOrigin::listing(self.earlier_fingerprints());
        for path in set_aside_files(folder) {
            // A file of a sweep over other settings has other columns, and is left alone.
            absorbed.extend(self.read(&path, &of_previous).ok());
        }
        let partial = self.drop_partial();
        let is_ours = |file: &StoredFile| {
            file.foreign == 0
                && file.points.is_disjoint(&partial)
                && file.points.is_disjoint(&self.superseded)
        };
        absorbed.retain(is_ours);
        let is_relabelled = current.as_ref().is_some_and(|file| file.relabelled > 0);
        if is_of_earlier_build && self.finished().next().is_some() {
            host.tell(&fingerprints::earlier_build_note(folder));
        }
        let foreign_file = current.filter(|file| !is_ours(file));
        if foreign_file.as_ref().is_some_and(|file| file.foreign > 0)
            && self.were_models_corrected(purpose, folder, &origin)
        {
            let note = Diagnostic::note("study-models-corrected");
            host.tell(&note.value("folder", folder.to_string_lossy()));
        }
        // For crash safety, a file is removed only after its rows have been saved in another.
        let mut aside = match &foreign_file {
            Some(file) => Some(set_aside(&file.path, folder)?),
            None => None,
        };
        if aside.is_some() || !absorbed.is_empty() || is_relabelled {
            self.has_changed = true;
            self.save()?;
        }
        for file in &absorbed {
            fs::remove_file(&file.path)
                .map_err(|error| format!("cannot remove {}: {error}", file.path.display()))?;
        }
        if let Some(name) = aside.as_mut().filter(|_| !absorbed.is_empty()) {
            // A removed file may have freed a lower number. So two sweeps that take turns in one
            // folder need no third name.
            *name = set_aside(name, folder)?;
        }
        if let (Some(file), Some(name)) = (&foreign_file, &aside) {
            file.report_renamed(name, self.superseded_note(), host);
        }
        if absorbed.iter().any(|file| file.rows > 0) {
            let note = Diagnostic::note("sweep-earlier-run-found");
            host.tell(&note.value("folder", folder.to_string_lossy()));
        }
        Ok(())
    }

    /// Whether a correction of the models explains why the rows in the folder are computed again.
    fn were_models_corrected(
        &self,
        purpose: Purpose<'_>,
        folder: &Path,
        origin: &RowOrigin,
    ) -> bool {
        match purpose {
            // A merge computes nothing.
            Purpose::Merge(_) => false,
            // The inputs are the same, so any change of the fingerprints comes from the models.
            Purpose::Resume(study) if study.is_stored_in(folder) => origin.has_earlier_rows(),
            // The inputs may differ too, so only a recorded revision shows a correction.
            _ => self.plans.iter().any(|plan| origin.predates(plan)),
        }
    }

    /// Takes the rows of this sweep from all files of a folder in which it ran earlier, and changes
    /// none of them. Only rows that match their point count: the default origin accepts no other
    /// fingerprints.
    pub(crate) fn add_earlier_from(&mut self, folder: &Path) {
        self.meanings.look_in(folder);
        for path in set_aside_files(folder)
            .into_iter()
            .chain([folder.join(NAME)])
        {
            // A file of a sweep over other settings has other columns, and fails to read.
            let _ = self.read(&path, &RowOrigin::default());
        }
        self.drop_partial();
    }

    /// Stores the rows of a file that belong to this sweep, and counts the others.
    pub(super) fn read(&mut self, path: &Path, origin: &RowOrigin) -> io::Result<StoredFile> {
        let mut stored = StoredFile {
            path: path.to_owned(),
            ..StoredFile::default()
        };
        // `rows` collects those of the current `point`. They are adjacent unless the user has
        // sorted the file, so a point that comes up again continues with what was stored for it.
        let (mut point, mut rows) = (None, Vec::new());
        self.columns.read_each(&mut File::open(path)?, &mut |row| {
            // A sweep over cluster sizes recommends one of them, and marks that *choice* in a cell
            // of its row. The choice depends on the other points, so the cell is cleared and
            // decided again. The choice of an earlier release, made by another rule, is kept,
            // because its rows may lack the numbers that the present rule needs.
            let mut row = if row.has_earlier_choice() {
                row
            } else {
                row.with_choice(self.columns, None)
            };
            stored.rows += 1;
            // The files of plots are named after services. This set lets the plots of a foreign
            // sweep be recognised too, when outdated ones are removed from the folder.
            if !self.services.contains(row.service()) {
                self.services.insert(row.service().to_owned());
            }
            let plans = self.plans;
            let of_present_model = self.match_point(&mut row, &mut stored);
            // A row of an earlier model has another fingerprint. If `origin` accepts such rows, it
            // finds the point by the swept values alone.
            let Some(index) = of_present_model.or_else(|| origin.point_of(&row, plans)) else {
                stored.foreign += 1;
                return Ok(());
            };
            if point != Some(index) {
                if let Some(before) = point.replace(index) {
                    self.put_read(before, &mut rows)?;
                }
                stored.points.insert(index);
                rows = self
                    .rows(index)
                    .map_err(|error| io::Error::other(error.to_string()))?;
            }
            let is_of_earlier_model = of_present_model.is_none() || origin.predates(&plans[index]);
            // All rows of a point must be of one model. `admit` lets the present one replace an
            // earlier one, and refuses any other mixture.
            if !self.admit(index, &row, is_of_earlier_model, &mut rows) {
                return Ok(());
            }
            // A second row of a service is foreign unless it has the same results. Then the one
            // with more optional figures is kept.
            match rows
                .iter_mut()
                .find(|other| other.service() == row.service())
            {
                None => rows.push(row),
                Some(other) if other.reproduces(&row) => {}
                Some(other) if row.reproduces(other) => *other = row,
                Some(_) => stored.foreign += 1,
            }
            Ok(())
        })?;
        if let Some(last) = point {
            self.put_read(last, &mut rows)?;
        }
        Ok(stored)
    }

    /// The point whose plan produces this row. A row that matches only in meaning is relabelled. It
    /// gets the fingerprint of the plan, and its `spelling` of the swept values. `making` is the
    /// fingerprint with the run settings.
    fn match_point(&mut self, row: &mut Row, stored: &mut StoredFile) -> Option<usize> {
        let plans = self.plans;
        if let Some(index) = self.index(row)
            && row.is_made_by(&plans[index].making)
        {
            return Some(index);
        }
        let index = self.index_by_meaning(row)?;
        let plan = &plans[index];
        let relabelled = row.relabelled(self.columns, &plan.making.fingerprint, &plan.spelling);
        if !relabelled.is_made_by(&plan.making) {
            return None;
        }
        *row = relabelled;
        stored.relabelled += 1;
        Some(index)
    }

    /// The point of a row whose inputs are spelled differently. The row's fingerprint is tried as a
    /// hash of meaning, and then as a hash of the inputs' text, which earlier builds wrote.
    fn index_by_meaning(&mut self, row: &Row) -> Option<usize> {
        let indices = &self.index_of_meaning;
        let find = |meaning| {
            indices
                .get(&fingerprints::key(meaning, row.values()))
                .copied()
        };
        let shown = u64::from_str_radix(row.fingerprint(), 16).ok()?;
        find(shown).or_else(|| find(self.meanings.of_text(shown)?))
    }

    /// Stores the rows read so far for a point, and records whether any service is missing.
    fn put_read(&mut self, index: usize, rows: &mut [Row]) -> io::Result<()> {
        let services = &self.plans[index].services;
        rows.order_by_key(|row| services.iter().position(|name| name == row.service()));
        // An earlier model includes earlier versions of the built-in scenarios, which may have had
        // other services. So its points count as complete with whichever rows they have.
        if self.is_of_earlier_model(index) || rows.iter().map(Row::service).eq(services.iter()) {
            self.partial_points.remove(&index)
        } else {
            self.partial_points.insert(index)
        };
        self.put(index, rows)
    }

    /// Drops the points that lack some of their rows, and returns them.
    pub(super) fn drop_partial(&mut self) -> BTreeSet<usize> {
        self.partial_points
            .iter()
            .for_each(|index| self.spool.remove(*index));
        std::mem::take(&mut self.partial_points)
    }
}
