//! The studies that were computed in a folder before: whether one is the same as another, where its
//! manifest is kept, and which of its rows still hold.
//!
//! A *manifest* (`study.json`) has copies of all inputs of a study. Each *point* (design) has a
//! fingerprint of its inputs, which its rows show. It is a hash of their *meaning*: the parsed
//! content, without comments and layout. Earlier builds hashed the texts instead; their manifests
//! are not marked `by_meaning`.
//!
//! A release may correct the built-in models, or the scenarios and profiles that are *shipped* with
//! the program. A manifest records the `revision` of the models that computed its rows, and lists
//! the exceptions, rows of still earlier models, in `earlier_fingerprints`.

use super::Host;
use super::batch::Source;
use super::fingerprints::Fingerprints;
use super::manifest::{Manifest, NAME};
use super::opened::Opened;
use super::store::{Plan, Purpose, Store};
use quorate_analysis::report::files::json;
use quorate_analysis::report::files::replace::replace;
use quorate_analysis::report::files::sweep::Columns;
use quorate_analysis::report::files::version;
use quorate_core::scenario::{meaning, read};
use quorate_core::sort::Sort;
use quorate_model::protocol::CATALOGUE;
use quorate_runner::execution::{Failure, parallel};
use quorate_runner::plan::request::Request;
use std::fs;
use std::path::{Path, PathBuf};

/// [`Store::open`] for a study. It also keeps the rows of an earlier build whose files have been edited
/// since without a change of meaning.
pub fn open_store<'a>(
    folder: Option<&Path>,
    columns: &'a Columns,
    plans: &'a [Plan],
    host: &dyn Host,
) -> Result<Store<'a>, Failure> {
    open_store_for(Purpose::Other, folder, columns, plans, host)
}

/// [`open_store`] with a [`Purpose`], which decides whether rows of earlier models are kept.
pub(crate) fn open_store_for<'a>(
    purpose: Purpose<'_>,
    folder: Option<&Path>,
    columns: &'a Columns,
    plans: &'a [Plan],
    host: &dyn Host,
) -> Result<Store<'a>, Failure> {
    Store::open_with(
        purpose,
        folder,
        columns,
        plans,
        host,
        fingerprints_in_folder,
    )
}

/// The fingerprints of the points of all manifests in a folder. With them the store translates the
/// hashes of texts in old rows into hashes of meaning.
fn fingerprints_in_folder(folder: &Path) -> Vec<Fingerprints> {
    let manifests = earlier_manifests(folder)
        .into_iter()
        .chain([folder.join(NAME)]);
    manifests
        .filter_map(|path| fingerprints_in_manifest(&path))
        .flatten()
        .collect()
}

/// Both hashes of each point of a manifest. `None` if it is unreadable, or if its rows show hashes
/// of meaning and so need no translation.
fn fingerprints_in_manifest(path: &Path) -> Option<Vec<Fingerprints>> {
    let manifest = Manifest::read_file(path)
        .ok()
        .filter(|stored| !stored.by_meaning)?;
    let opened = Opened::again(&manifest).ok()?;
    let batch = opened.batch();
    let points: Vec<usize> = (0..batch.points.count()).collect();
    let hashes = parallel::map(&points, |index| {
        let (_scenario, fingerprints) = batch.fingerprinted(*index).ok()?;
        Some(fingerprints)
    });
    Some(hashes.into_iter().flatten().collect())
}

impl Manifest {
    /// Writes the manifest into a folder. An existing one is first renamed if it belongs to another
    /// study, or is the only record that an earlier model computed some rows.
    pub fn put(&self, folder: &Path) -> Result<(), Failure> {
        let path = folder.join(NAME);
        let failed = |error| format!("cannot write {}: {error}", path.display());
        if path.exists() && !Manifest::read(folder).is_ok_and(|old| self.may_overwrite(&old)) {
            put_aside(&path, folder).map_err(failed)?;
        }
        Ok(replace(&path, json::indented(self).as_bytes()).map_err(failed)?)
    }

    /// Whether `old` is of the same study, and says nothing about earlier models that this one omits.
    fn may_overwrite(&self, old: &Manifest) -> bool {
        let keeps_exceptions = old
            .earlier_fingerprints
            .is_subset(&self.earlier_fingerprints);
        // A run that keeps rows of the old revision lists them, so that fact is not lost.
        let accounts_for_revision =
            old.revision == self.revision || !self.earlier_fingerprints.is_empty();
        old.schema == self.schema
            && old.difference(self).is_none()
            && keeps_exceptions
            && accounts_for_revision
    }

    /// Whether a folder holds this study, whichever models computed it. A corrected shipped file
    /// counts as a change of the models, so those files are made equal before the comparison.
    pub(crate) fn is_stored_in(&self, folder: &Path) -> bool {
        Manifest::read(folder).is_ok_and(|stored| {
            stored
                .with_shipped_files_of(self)
                .difference(self)
                .is_none()
        })
    }

    /// The reason why `other` is not part of the same study, if any. File locations are ignored.
    pub fn difference(&self, other: &Manifest) -> Option<String> {
        let differ = |a: &String, b: &String| a != b && meaning::of_text(a) != meaning::of_text(b);
        // The study lists its scenarios and scripts, so equal studies have equally many of each.
        let mut faults = self.faults.iter().zip(&other.faults);
        // This program continues the results of its own version and of earlier patch releases of
        // it.
        let are_continued =
            version::is_continued(&self.version) && version::is_continued(&other.version);
        Some(if self.version != other.version && !are_continued {
            format!(
                "the version of the program differs ({} and {})",
                self.version, other.version
            )
        } else if differ(&self.study, &other.study) {
            "the studies differ".to_owned()
        } else if let Some(name) = self.scenario_that_differs(other) {
            format!("a scenario differs ({name})")
        } else if faults.any(|(a, b)| differ(a, b)) {
            "a fault script differs".to_owned()
        } else if self.schema == other.schema && self.seed != other.seed {
            // Schema 1 has its seed only in the command line, so it cannot be compared with schema
            // 2.
            format!("the seeds differ ({} and {})", self.seed, other.seed)
        } else {
            let seedless = |request: Request| Request {
                seed: None,
                ..request
            };
            // Schema 1 has no request either, so `?` then reports no difference.
            if seedless(self.request?) == seedless(other.request?) {
                return None;
            }
            "the engine, or how much was simulated, differs".to_owned()
        })
    }

    /// The first scenario that means something else in another manifest of the same study. Edits of
    /// comments and layout do not count, so scenarios whose texts differ are parsed and compared.
    fn scenario_that_differs(&self, other: &Manifest) -> Option<&str> {
        let mut pairs = self.scenarios.iter().zip(&other.scenarios);
        let (edited, _) = pairs.find(|(a, b)| a.text != b.text || a.files != b.files)?;
        let (Ok(ours), Ok(theirs)) = (Opened::again(self), Opened::again(other)) else {
            return Some(&edited.name);
        };
        let (ours, mut theirs) = (ours.batch(), theirs.batch());
        // Scenarios differ even if only in a value that every point overrides.
        let mut sources = ours.sources.iter().zip(theirs.sources).zip(&self.scenarios);
        if let Some((_, input)) =
            sources.find(|((a, b), _)| base_fingerprint(a) != base_fingerprint(b))
        {
            return Some(&input.name);
        }
        // `hash` covers the fingerprints of all points, so equal ones save comparing point by
        // point.
        if self.by_meaning && other.by_meaning && self.hash == other.hash {
            return None;
        }
        // The effort and the fault scripts are compared separately.
        (theirs.request, theirs.scripts) = (ours.request, ours.scripts);
        let differs = |index: &usize| {
            let [a, b] = [&ours, &theirs].map(|batch| batch.fingerprinted(*index).ok());
            a.zip(b)
                .is_none_or(|((_, a), (_, b))| a.meaning != b.meaning)
        };
        let index = (0..ours.points.count().min(theirs.points.count())).find(differs)?;
        Some(&self.scenarios[ours.points.scenario(index)].name)
    }
}

/// The fingerprint of a scenario without the study's overrides, if it is valid without them.
fn base_fingerprint(source: &Source) -> Option<u64> {
    let context = read::ReadContext {
        files: source.files.as_ref(),
        catalogue: CATALOGUE,
        profile: None,
        overrides: &[],
    };
    let parsed = read::scenario(&source.name, &source.text, &context);
    parsed.ok().map(|scenario| scenario.fingerprint)
}

/// The manifests of the studies that were computed in a folder before the last one.
fn earlier_manifests(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
    let names = names.filter(|name| name.starts_with("study.previous") && name.ends_with(".json"));
    let mut paths: Vec<PathBuf> = names.map(|name| folder.join(name)).collect();
    paths.order();
    paths
}

/// Gives a manifest the first free name, unless it was put aside before.
fn put_aside(path: &Path, folder: &Path) -> std::io::Result<()> {
    let bytes = fs::read(path)?;
    let is_copy = |other: &PathBuf| fs::read(other).is_ok_and(|other| other == bytes);
    if earlier_manifests(folder).iter().any(is_copy) {
        return Ok(());
    }
    let numbered = (2..).map(|number| format!("study.previous-{number}.json"));
    let names = std::iter::once("study.previous.json".to_owned()).chain(numbered);
    let free = names.map(|name| folder.join(name)).find(|to| !to.exists());
    fs::rename(path, free.expect("there is no last number"))
}
