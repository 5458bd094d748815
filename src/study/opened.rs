//! A study with its scenarios and fault scripts, from the disk or from a manifest.
//!
//! A *study* is a file that lists designs (*points*) to compute. Its *manifest*, `study.json`, has
//! copies of all inputs, so that the study can be repeated without the original files.

use super::batch::{Batch, Script, Source};
use super::manifest::{Content, Input, Manifest, SCHEMA};
use super::points::Points;
use super::store::{Plan, hash_of};
use quorate_analysis::report::files::sweep::Columns;
use quorate_core::scenario::disk::{DiskFiles, read_text};
use quorate_core::scenario::study::Study;
use quorate_core::scenario::{Files, encoding, faults};
use quorate_runner::execution::Failure;
use quorate_runner::plan::request::{EngineName, Request};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// For [`Files::bytes`]: the path is written in a scenario, and not "typed" as an override or a
/// profile option. On the disk, a typed path would be relative to the working directory.
const NOT_TYPED: bool = false;

/// A study that is ready to be checked.
pub struct Opened {
    /// The study.
    pub study: Study,
    request: Request,
    sources: Vec<Source>,
    scripts: Vec<Script>,
    name: String,
    text: String,
    /// For each source, the files that it has read, which the manifest stores.
    seen: Vec<FileCache>,
}

impl Opened {
    /// Reads a study file. The paths in it are relative to its folder.
    pub fn read(path: &Path, given: Request) -> Result<Opened, Failure> {
        let folder = path.parent().unwrap_or(Path::new(""));
        Opened::of_text(
            &path.display().to_string(),
            &read_text(path)?,
            folder,
            given,
        )
    }

    /// Reads a study from a text. The paths in it are relative to `folder`.
    pub fn of_text(
        name: &str,
        text: &str,
        folder: &Path,
        given: Request,
    ) -> Result<Opened, Failure> {
        let mut opened = Opened::new(name, text, given)?;
        let locate = |file: &str| {
            // `@` marks a file that is built into the program, which `read_text` finds by name.
            if file.starts_with('@') {
                PathBuf::from(file)
            } else {
                folder.join(file)
            }
        };
        let read = |path: &Path| read_text(path).map_err(|why| format!("{name}: {why}"));
        for file in opened.study.scenarios.clone() {
            let path = quorate_core::scenario::disk::scenario_in(folder, &file);
            let input = Input {
                name: path.display().to_string(),
                text: read(&path)?,
                files: BTreeMap::new(),
            };
            let disk = Disk {
                around_scenario: DiskFiles::around(&path),
                study_folder: folder.to_owned(),
                is_first_named_by_study: Mutex::default(),
            };
            opened.add(input, Some(disk));
        }
        for file in &opened.study.faults {
            opened.scripts.push(script(file, read(&locate(file))?)?);
        }
        Ok(opened)
    }

    /// Restores a study from the copies in its manifest.
    pub fn again(manifest: &Manifest) -> Result<Opened, Failure> {
        let request = manifest.request.unwrap_or_default();
        let mut opened = Opened::new(&manifest.name, &manifest.study, request)?;
        let Study {
            scenarios, faults, ..
        } = &opened.study;
        if (scenarios.len(), faults.len()) != (manifest.scenarios.len(), manifest.faults.len()) {
            return Err("study.json lacks files that its study names"
                .to_owned()
                .into());
        }
        for (name, text) in faults.iter().zip(&manifest.faults) {
            opened.scripts.push(script(name, text.clone())?);
        }
        for input in &manifest.scenarios {
            opened.add(input.clone(), None);
        }
        Ok(opened)
    }

    /// Parses a study, whose settings fill in the options that `given` leaves open.
    fn new(name: &str, text: &str, given: Request) -> Result<Opened, Failure> {
        let mut study = Study::read(name, text)?;
        let stated = &study.effort;
        // The option `years` is another way to give the sample size, so it replaces the study's.
        let stated_runs = stated.replications.filter(|_| given.years.is_none());
        let request = Request {
            seed: given.seed.or(stated.seed),
            // `level` (quick, normal or thorough) scales the number that the study states.
            replications: given
                .replications
                .or(stated_runs.map(|count| given.level.of(count))),
            rel_err: given.rel_err.or(stated.rel_err),
            horizon_ns: given.horizon_ns.or(stated.horizon.map(|time| time.0)),
            engine: match (given.engine, stated.engine) {
                (EngineName::Auto, Some("simulate")) => EngineName::Simulate,
                (EngineName::Auto, Some("rare")) => EngineName::Rare,
                (EngineName::Auto, Some("solve")) => EngineName::Solve,
                (engine, _) => engine,
            },
            ..given
        };
        let has_sampling_options =
            !matches!(request.engine, EngineName::Auto | EngineName::Simulate)
                || request.rel_err.is_some()
                || request.horizon_ns.is_some();
        if has_sampling_options && !study.faults.is_empty() {
            return Err(format!(
                "{name}: fault scripts are replayed to their end, as often as `replications` \
                 says; leave out engine, rel_err and horizon"
            )
            .into());
        }
        // Whether a precision was reached is read from the rows.
        if request.rel_err.is_some() && !study.measures.contains(&"unavailability") {
            study.measures.push("unavailability");
        }
        Ok(Opened {
            study,
            request,
            sources: Vec::new(),
            scripts: Vec::new(),
            name: name.to_owned(),
            text: text.to_owned(),
            seen: Vec::new(),
        })
    }

    /// Adds a scenario. Its files are read through a cache, which starts with those in the input
    /// and is shared with `self.seen` for the manifest.
    fn add(&mut self, Input { name, text, files }: Input, disk: Option<Disk>) {
        let seen = FileCache(Arc::new(Mutex::new(files)));
        self.seen.push(seen.clone());
        let files = ReadOnce { disk, seen };
        // A scenario can fit its demand to a file of measured traffic. `Fitting` does that once per
        // file, and reads it through the cache, so that the manifest has it too.
        #[cfg(feature = "history")]
        let files = quorate_analysis::analysis::fit_demand::Fitting::new(files);
        let files = Box::new(files);
        self.sources.push(Source { name, text, files });
    }

    /// The batch that computes the study's points.
    pub fn batch(&self) -> Batch<'_> {
        Batch {
            points: &self.study,
            sources: &self.sources,
            scripts: &self.scripts,
            profile: None,
            request: self.request,
            services: &self.study.services,
            columns: Columns::new(Points::paths(&self.study)).keeping(&self.study.measures),
        }
    }

    /// The manifest of the inputs that were read for `plans`, which must cover all points.
    pub fn manifest(&self, plans: &[Plan], command: Vec<String>) -> Manifest {
        let scenarios = self
            .sources
            .iter()
            .zip(&self.seen)
            .map(|(source, seen)| Input {
                name: source.name.clone(),
                text: source.text.clone(),
                files: seen.files().clone(),
            });
        Manifest {
            schema: SCHEMA,
            version: env!("CARGO_PKG_VERSION").to_owned(),
            command,
            hash: hash_of(plans),
            // A plan says how the result rows of one point are made. A manifest has room for one
            // seed, and records that of the first point.
            seed: plans[0].making.seed,
            // This build hashes the parsed inputs; earlier ones hashed their texts.
            by_meaning: true,
            // The latest revision of the built-in models that any point uses. A later release can
            // tell from it whether it has corrected one of them.
            revision: plans.iter().map(|plan| plan.revision).max().unwrap_or(0),
            // The output folder may hold result rows that a model computed before it was corrected.
            // The caller reads that folder later, and lists the hashes of their inputs here.
            earlier_fingerprints: BTreeSet::new(),
            request: Some(self.request),
            name: self.name.clone(),
            study: self.text.clone(),
            scenarios: scenarios.collect(),
            faults: self.scripts.iter().map(|file| file.text.clone()).collect(),
        }
    }
}

fn script(name: &str, text: String) -> Result<Script, Failure> {
    let faults = faults::script(name, &text)?;
    Ok(Script { text, faults })
}

#[derive(Clone)]
struct FileCache(Arc<Mutex<BTreeMap<String, Content>>>);

impl FileCache {
    fn files(&self) -> MutexGuard<'_, BTreeMap<String, Content>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Where the files of a scenario lie.
struct Disk {
    around_scenario: DiskFiles,
    study_folder: PathBuf,
    /// For each path that was read, whether the study or the scenario named it first.
    is_first_named_by_study: Mutex<HashMap<String, bool>>,
}

impl Disk {
    /// Fails if the study and the scenario mean different files by one path. The cache and the
    /// manifest know a file only by its path, so one would silently stand for both.
    fn check_unambiguous(&self, path: &str, is_named_by_study: bool) -> Result<(), String> {
        let mut first_uses =
            (self.is_first_named_by_study.lock()).unwrap_or_else(PoisonError::into_inner);
        let first_use = *first_uses
            .entry(path.to_owned())
            .or_insert(is_named_by_study);
        if first_use != is_named_by_study
            && let Ok(first) = self.bytes(path, first_use)
            && self
                .bytes(path, is_named_by_study)
                .is_ok_and(|second| second != first)
        {
            return Err(format!(
                "the study and its scenario each have a different file called {path}; rename one of them"
            ));
        }
        Ok(())
    }

    /// Reads a file. A path that the study gives is relative to the study, if the file exists
    /// there; any other is relative to the scenario.
    fn bytes(&self, path: &str, is_named_by_study: bool) -> Result<Vec<u8>, String> {
        if is_named_by_study && self.study_folder.join(path).exists() {
            // `around` uses only the folder of its argument, so any file name will do.
            DiskFiles::around(&self.study_folder.join("study")).bytes(path, NOT_TYPED)
        } else {
            self.around_scenario.bytes(path, NOT_TYPED)
        }
    }
}

/// Caches each file when it is first read, so that edits during a long study have no effect.
struct ReadOnce {
    /// `None` if all files come from a manifest.
    disk: Option<Disk>,
    seen: FileCache,
}

impl Files for ReadOnce {
    fn read(&self, path: &str) -> Result<String, String> {
        encoding::text_of(path, self.bytes(path, NOT_TYPED)?)
    }

    /// `typed` marks a path that comes from an override or a profile option, which here means from
    /// the study.
    fn bytes(&self, path: &str, typed: bool) -> Result<Vec<u8>, String> {
        if let Some(disk) = &self.disk {
            disk.check_unambiguous(path, typed)?;
        }
        let mut files = self.seen.files();
        let bytes = match (files.get(path), &self.disk) {
            (Some(Content::Text(text)), _) => return Ok(text.clone().into_bytes()),
            (Some(Content::Bytes(bytes)), _) => return Ok(bytes.clone()),
            (None, None) => return Err(format!("{path} was not read when the study was computed")),
            (None, Some(disk)) => disk.bytes(path, typed)?,
        };
        let content = String::from_utf8(bytes.clone())
            .map_or_else(|other| Content::Bytes(other.into_bytes()), Content::Text);
        files.insert(path.to_owned(), content);
        Ok(bytes)
    }
}
