//! Rows that an *earlier model* computed: a release has since corrected a built-in model or
//! profile.
//!
//! A *point* is one design of a study, with a row per service; its `Plan` has its *fingerprint*, a
//! hash of its inputs. A study's *manifest* has copies of all inputs. If they now give other
//! fingerprints than they did, a model has changed, whether or not its revision number was raised.
//! A merge then finds the points of the rows by their varied values. The rows keep their old
//! fingerprints, so resuming computes them again.

use super::previous::free_name;
use super::{NAME, Plan, Store, hash_of, key, save_error, values_key};
use crate::study::fingerprints;
use crate::study::manifest::Manifest;
use quorate_analysis::report::files::sweep::Row;
use quorate_core::diagnostic::Diagnostic;
use quorate_runner::execution::Failure;
use std::collections::{BTreeSet, HashMap};
use std::fs;
use std::path::{Path, PathBuf};

/// The maximum number of point ranges that a message lists.
const MAX_RANGES: usize = 12;

/// What a manifest says about the models behind the rows of its folder.
#[derive(Default)]
pub(super) struct RowOrigin {
    revision: Option<u32>,
    /// The fingerprints of rows that were already out of date when the manifest was written.
    listed: BTreeSet<String>,
    /// Whether the inputs now give other fingerprints.
    is_outdated: bool,
    /// Whether the manifest states the seed. One of version 1 has it only in the text of its
    /// command, so plans that are rebuilt from it may have the wrong seed, and rows are not held to
    /// theirs.
    has_seed: bool,
    /// The points by a hash of their values as written, and by one of their parsed values if these
    /// include a list or table. Empty unless rows with other fingerprints are wanted.
    points: HashMap<u64, usize>,
}

impl RowOrigin {
    pub fn of(folder: &Path, plans: &[Plan]) -> RowOrigin {
        let Ok(stored) = Manifest::read(folder) else {
            return RowOrigin::default();
        };
        RowOrigin {
            revision: Some(stored.revision),
            // Merges up to commit 13ca2ad4 wrote the new hash with the old revision.
            is_outdated: stored.hash != hash_of(plans)
                || plans.iter().any(|plan| plan.revision > stored.revision),
            listed: stored.earlier_fingerprints,
            // The `request` has the options of the simulation, with the seed. Version 2 added it.
            has_seed: stored.request.is_some(),
            points: HashMap::new(),
        }
    }

    /// For a file without a manifest, in which these fingerprints are known to be out of date.
    pub fn listing(listed: BTreeSet<String>) -> RowOrigin {
        RowOrigin {
            listed,
            ..RowOrigin::default()
        }
    }

    /// Also accepts rows with other fingerprints. The folder must hold the study of these plans.
    pub fn adopting(mut self, plans: &[Plan]) -> RowOrigin {
        if !self.has_earlier_rows() {
            return self;
        }
        for (index, plan) in plans.iter().enumerate() {
            self.points.insert(plan.values_key, index);
            // `spelling` has the values if one is a list or table, which a row may format
            // differently.
            if !plan.spelling.is_empty() {
                let values = plan.spelling.iter().map(String::as_str);
                self.points
                    .insert(fingerprints::hash_of_parsed_values(values), index);
            }
        }
        self
    }

    pub fn has_earlier_rows(&self) -> bool {
        self.is_outdated || !self.listed.is_empty()
    }

    /// Whether a model of this point was revised later, which its fingerprint need not show.
    pub fn predates(&self, plan: &Plan) -> bool {
        self.revision.is_some_and(|stored| stored < plan.revision)
            || self.listed.contains(&plan.making.fingerprint)
    }

    /// The point of a row that the present models would not give, found by its values as written or
    /// else as parsed. Its engine and effort are not compared, because their defaults depend on the
    /// models.
    pub fn point_of(&self, row: &Row, plans: &[Plan]) -> Option<usize> {
        let index = *self.points.get(&values_key(row.values())).or_else(|| {
            self.points
                .get(&fingerprints::hash_of_parsed_values(row.values()))
        })?;
        let seed_fits = !self.has_seed || row.made("seed") == plans[index].making.seed.to_string();
        ((self.is_outdated && seed_fits) || self.listed.contains(row.fingerprint()))
            .then_some(index)
    }
}

impl Store<'_> {
    /// Takes the finished points that lie in other folders of the same study, whose files stay as
    /// they are.
    pub fn add_from(&mut self, folders: &[PathBuf]) -> Result<(), Failure> {
        self.has_changed = true;
        let own_earlier_points = Vec::from_iter(self.earlier.keys().copied());
        for folder in folders {
            let path = folder.join(NAME);
            // Earlier builds hashed the text of the inputs instead of their parsed content. Let
            // `read` translate such fingerprints with the help of this folder's manifests.
            self.meanings.look_in(folder);
            let origin = RowOrigin::of(folder, self.plans).adopting(self.plans);
            let stored = self
                .read(&path, &origin)
                .map_err(|error| format!("{} cannot be used: {error}", path.display()))?;
            if stored.foreign > 0 {
                return Err(Failure::Other(format!(
                    "{}: {} of {} rows belong to other points or runs",
                    path.display(),
                    stored.foreign,
                    stored.rows
                )));
            }
        }
        self.drop_partial();
        // If new rows have replaced some of this folder's own, the next save overwrites what may be
        // their only copy. Back the file up.
        if let Some(folder) = &self.folder
            && !own_earlier_points
                .iter()
                .all(|index| self.is_of_earlier_model(*index))
        {
            let path = folder.join(NAME);
            let copy = free_name(&path, folder);
            fs::copy(&path, &copy).map_err(|error| save_error(&copy, &error))?;
        }
        Ok(())
    }

    /// Whether `row` may join the `kept` rows of its point, which must all be of one model. The
    /// present model replaces an earlier one; of two earlier ones, the first stays.
    pub(super) fn admit(
        &mut self,
        index: usize,
        row: &Row,
        is_earlier: bool,
        kept: &mut Vec<Row>,
    ) -> bool {
        if !is_earlier {
            if self.earlier.remove(&index).is_some() {
                kept.clear();
                // The dropped rows may have marked the point as missing the requested precision.
                self.imprecise.remove(&index);
                self.superseded.insert(index);
            }
            return true;
        }
        if kept.is_empty() {
            self.earlier.insert(index, row.fingerprint().to_owned());
        }
        let is_sibling = |other: &Row| {
            other.fingerprint() == row.fingerprint() && other.service() != row.service()
        };
        // An exact copy of a kept row, as from a second folder, is no conflict. The caller keeps
        // only one of them.
        let fits =
            kept.contains(row) || (self.is_of_earlier_model(index) && kept.iter().all(is_sibling));
        if fits {
            // The row keeps its old fingerprint, under which its point must be found later.
            self.index_of
                .insert(key(row.fingerprint(), row.values()), index);
        } else {
            self.superseded.insert(index);
        }
        fits
    }

    /// Whether an earlier model computed the rows of this point.
    pub(crate) fn is_of_earlier_model(&self, index: usize) -> bool {
        self.earlier.contains_key(&index)
    }

    /// The fingerprints of the rows that an earlier model computed.
    pub(crate) fn earlier_fingerprints(&self) -> BTreeSet<String> {
        self.earlier.values().cloned().collect()
    }

    /// A warning that names the points of earlier models, if there are any.
    pub(crate) fn earlier_model_warning(&self) -> Option<Diagnostic> {
        let warning = Diagnostic::warning("study-rows-of-earlier-models");
        with_points(warning, self.earlier.keys())
    }

    /// The note that names the points which were found with the rows of several models.
    pub(crate) fn superseded_note(&self) -> Option<Diagnostic> {
        let note = Diagnostic::note("study-rows-superseded");
        with_points(note, self.superseded.iter())
    }
}

/// Adds points to a diagnostic: all as `points`, and the first for its text as `ranges`.
fn with_points<'a>(
    diagnostic: Diagnostic,
    indices: impl Iterator<Item = &'a usize>,
) -> Option<Diagnostic> {
    let points = Vec::from_iter(indices.map(|index| index + 1));
    let runs = points.chunk_by(|point, next| point + 1 == *next);
    let mut ranges = Vec::from_iter(runs.take(MAX_RANGES + 1).map(|run| match run {
        [first, .., last] => format!("{first}..{last}"),
        _ => run[0].to_string(),
    }));
    if let Some(rest) = ranges.get_mut(MAX_RANGES) {
        *rest = "…".to_owned();
    }
    (!points.is_empty()).then(|| diagnostic.value("ranges", ranges).value("points", points))
}
