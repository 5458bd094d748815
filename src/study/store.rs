//! Saves the rows of sweeps in a folder, so that finished points are not computed again.
//!
//! A *point* is one design of a sweep, with a row per service. Its [`Plan`] says what a stored row
//! must show to belong to it: the swept values, the run's settings, and the *fingerprint*, a hash
//! of the inputs. That is a hash of their *meaning*, the parsed content; earlier builds hashed
//! their text.
//!
//! `sweep.csv` belongs to the latest sweep. A different sweep renames it to `sweep.previous.csv` or
//! a numbered variant, and looks for its own rows in all such files (`load`). So a sweep started by
//! mistake destroys nothing, and every sweep can resume. The folder is locked meanwhile.
//!
//! A *study* is a sweep that is defined in a file. Its [`Manifest`] keeps copies of its inputs
//! beside the rows. It can be computed in parts (shards) in separate folders, which are then
//! *merged* into one.
//!
//! Rows are *of an earlier model* if a release has corrected the built-in models since they were
//! computed (`earlier`).

mod earlier;
mod load;
mod previous;

use super::Host;
use super::fingerprints::{self, Fingerprints, Meanings, OfStudies};
use super::manifest::Manifest;
use super::spool::Spool;
use quorate_analysis::analysis::decision::candidate::Terms;
use quorate_analysis::analysis::decision::survey::Survey;
use quorate_analysis::report::files::lock::{Lock, NoLock};
use quorate_analysis::report::files::replace::{prepare, replace_with};
use quorate_analysis::report::files::sweep::{Columns, Provenance, Row};
use quorate_analysis::report::files::sweep_extras::Extras;
use quorate_core::automaton::fnv::fnv1a;
use quorate_core::diagnostic::Diagnostic;
use quorate_runner::execution::Failure;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

pub(crate) const NAME: &str = "sweep.csv";
const LOCK: &str = ".sweep.lock";
/// The pause between saves as a multiple of the last save's duration, so saving takes about 5%.
const SAVE_PAUSE_FACTOR: u32 = 20;

/// The identity and settings of a point, which stored rows must match.
pub struct Plan {
    /// The fingerprint, engine, seed and sample size.
    pub making: Provenance,
    /// The services that get rows, in order.
    pub services: Arc<[String]>,
    /// The scenario's notes and warnings.
    pub(super) remarks: Arc<[Diagnostic]>,
    /// The cost of the design, and the prices and targets by which it is judged.
    pub(super) terms: Terms,
    /// The optional columns that its rows fill.
    pub(super) extras: Extras,
    /// The revision in which one of its models last changed.
    pub(super) revision: u32,
    /// Finds the point by its fingerprint and values.
    key: u64,
    /// Finds the point by its values alone.
    values_key: u64,
    fingerprints: Fingerprints,
    /// Finds the point however its scenario and values are spelled.
    meaning_key: Option<u64>,
    /// The swept values, if one is a list or table that a stored row may format differently. A row
    /// that is found is rewritten in this spelling.
    spelling: Box<[String]>,
}

impl Plan {
    /// The plan of the point with these values.
    pub fn new(making: Provenance, values: &[String], services: Vec<String>) -> Plan {
        Plan {
            key: key(&making.fingerprint, values.iter().map(String::as_str)),
            values_key: values_key(values.iter().map(String::as_str)),
            revision: 0,
            making,
            services: services.into(),
            remarks: Arc::default(),
            terms: Terms::default(),
            extras: Extras::default(),
            fingerprints: Fingerprints::default(),
            meaning_key: None,
            spelling: Box::default(),
        }
    }

    /// Makes the plan also match rows whose inputs are spelled differently but mean the same.
    pub(super) fn with_fingerprints(self, fingerprints: Fingerprints, values: &[String]) -> Plan {
        let texts = || values.iter().map(String::as_str);
        Plan {
            fingerprints,
            meaning_key: Some(fingerprints::key(fingerprints.meaning, texts())),
            spelling: if texts().any(fingerprints::has_layout) {
                values.into()
            } else {
                Box::default()
            },
            ..self
        }
    }
}

/// The hash of the fingerprints of all points. A study's manifest keeps it, to notice later that
/// the inputs or the built-in models have changed. It does not identify any point.
pub(super) fn hash_of(plans: &[Plan]) -> String {
    let bytes = plans
        .iter()
        .flat_map(|plan| plan.making.fingerprint.bytes());
    format!("{:016x}", fnv1a(bytes))
}

/// The key from a row to its point. It includes the values, because two points may have the same
/// fingerprint. Each text ends with 0xff, which UTF-8 never contains.
fn key<'a>(fingerprint: &'a str, values: impl Iterator<Item = &'a str>) -> u64 {
    fnv1a(
        values
            .chain([fingerprint])
            .flat_map(|text| text.bytes().chain([0xff])),
    )
}

/// The key from a row to its point by the text of the values alone, for rows whose fingerprint is
/// out of date.
fn values_key<'a>(values: impl Iterator<Item = &'a str>) -> u64 {
    key("", values)
}

/// Why a folder is opened, which decides what becomes of the rows of an earlier model in it.
#[derive(Clone, Copy)]
pub(crate) enum Purpose<'a> {
    /// Merging this study, which keeps such rows.
    Merge(&'a Manifest),
    /// Resuming this study, which sets such rows aside and computes them again.
    Resume(&'a Manifest),
    /// Without a manifest, such rows are set aside like those of any other sweep.
    Other,
}

/// Finished points by their index. Their rows collect in a `Spool`, which moves from memory to a
/// temporary file when it grows. They are saved for good only if there is a folder.
pub struct Store<'a> {
    columns: &'a Columns,
    pub(super) plans: &'a [Plan],
    /// The index of each point by `Plan::key`, and by `Plan::meaning_key`.
    index_of: HashMap<u64, usize>,
    index_of_meaning: HashMap<u64, usize>,
    /// Translates hashes of text into hashes of meaning.
    meanings: Meanings,
    /// The points that an earlier model computed, with the fingerprint of their rows.
    earlier: BTreeMap<usize, String>,
    /// The points that were found with the rows of several models.
    superseded: BTreeSet<usize>,
    /// The first line of the file.
    header: String,
    folder: Option<PathBuf>,
    /// The CSV lines of the finished points.
    spool: Spool,
    discards_rows: bool,
    /// Points of which some rows were read, but not all.
    partial_points: BTreeSet<usize>,
    /// Points with an interval that is wider than was asked for.
    imprecise: BTreeSet<usize>,
    /// The services of this sweep and of others in the folder.
    services: BTreeSet<String>,
    /// The choice among the sizes, once it is made.
    pub(crate) survey: Option<Survey>,
    has_changed: bool,
    next_save: Instant,
    _lock: Option<Lock>,
}

impl<'a> Store<'a> {
    /// Locks the folder, and loads the matching rows of earlier runs.
    pub fn open(
        folder: Option<&Path>,
        columns: &'a Columns,
        plans: &'a [Plan],
        host: &dyn Host,
    ) -> Result<Self, Failure> {
        Store::open_with(Purpose::Other, folder, columns, plans, host, |_| Vec::new())
    }

    /// [`Store::open`] for a study too. `of_studies` computes both hashes of the points from the
    /// copies of the inputs that studies keep in a folder. With them, rows that show a hash of text
    /// are still recognised after the user has edited a comment.
    pub(super) fn open_with(
        purpose: Purpose<'_>,
        folder: Option<&Path>,
        columns: &'a Columns,
        plans: &'a [Plan],
        host: &dyn Host,
        of_studies: OfStudies,
    ) -> Result<Self, Failure> {
        let mut store = Store {
            columns,
            plans,
            index_of: plans.iter().map(|plan| plan.key).zip(0..).collect(),
            index_of_meaning: plans
                .iter()
                .zip(0..)
                .filter_map(|(plan, index)| Some((plan.meaning_key?, index)))
                .collect(),
            meanings: Meanings::of(plans.iter().map(|plan| plan.fingerprints), of_studies),
            earlier: BTreeMap::new(),
            superseded: BTreeSet::new(),
            header: columns.csv(std::iter::empty()),
            folder: folder.map(Path::to_owned),
            spool: Spool::new(plans.len(), folder),
            discards_rows: false,
            partial_points: BTreeSet::new(),
            imprecise: BTreeSet::new(),
            services: BTreeSet::new(),
            survey: None,
            has_changed: false,
            next_save: Instant::now(),
            _lock: None,
        };
        // Neighbouring points mostly have the same services, so one of each run is enough.
        for group in plans.chunk_by(|a, b| a.services == b.services) {
            store.services.extend(group[0].services.iter().cloned());
        }
        if let Some(folder) = folder {
            prepare(folder)?;
            store._lock = lock(folder, host)?;
            store.load_folder(purpose, folder, host)?;
        }
        Ok(store)
    }

    /// Stops keeping the rows of new points, unless there is a folder. This saves memory for a
    /// caller that prints them as they come.
    pub fn forget_new_points(&mut self) {
        self.discards_rows = self.folder.is_none();
    }

    /// The point that has exactly the fingerprint and the values of a row.
    fn index(&self, row: &Row) -> Option<usize> {
        self.index_of
            .get(&key(row.fingerprint(), row.values()))
            .copied()
    }

    /// Stores the rows of a point, and notes whether they miss the requested precision.
    pub(super) fn put(&mut self, index: usize, rows: &[Row]) -> io::Result<()> {
        let limit = self.plans[index].making.rel_err.unwrap_or(f64::INFINITY);
        if rows
            .iter()
            .any(|row| row.unavailability().relative_half_width() > limit)
        {
            self.imprecise.insert(index);
        }
        if self.discards_rows {
            return Ok(());
        }
        let mut lines = Vec::new();
        self.columns.write_on(&mut lines, rows.iter())?;
        self.spool.put(index, &lines)
    }

    /// Whether a point is finished.
    pub fn has(&self, index: usize) -> bool {
        self.spool.has(index)
    }

    /// The indices of the finished points.
    pub fn finished(&self) -> impl Iterator<Item = usize> {
        (0..self.plans.len()).filter(|index| self.has(*index))
    }

    /// The rows of a point; none where it is not finished.
    pub fn rows(&self, index: usize) -> Result<Vec<Row>, Failure> {
        if self.has(index) {
            self.rows_of(&[index])
        } else {
            Ok(Vec::new())
        }
    }

    /// The rows of several points.
    pub fn rows_of(&self, points: &[usize]) -> Result<Vec<Row>, Failure> {
        let text = io::read_to_string(self.file(points.iter().copied()));
        Ok(self
            .columns
            .read(&text.map_err(|error| format!("cannot read rows again: {error}"))?)?)
    }

    /// Visits every row with the index of its point, in the order of the file.
    pub fn each(&self, each: &mut dyn FnMut(usize, Row) -> io::Result<()>) -> io::Result<()> {
        let mut with_point = |row| each(self.index(&row).expect("it was kept for a point"), row);
        self.columns
            .read_each(&mut self.file(self.finished()), &mut with_point)
    }

    /// Writes all rows as CSV.
    pub fn write(&self, to: &mut dyn Write) -> io::Result<()> {
        io::copy(&mut self.file(self.finished()), to).map(drop)
    }

    /// Writes the CSV lines of these points without a header, for the command line, which prints
    /// the header once and then the rows as they are finished.
    #[cfg(feature = "terminal")]
    pub(crate) fn write_rows(&self, points: &[usize], to: &mut dyn Write) -> io::Result<()> {
        io::copy(&mut self.spool.reader(points.iter().copied()), to).map(drop)
    }

    /// The rows of these points as a CSV file, with its header.
    fn file(&self, points: impl Iterator<Item = usize>) -> impl Read {
        self.header.as_bytes().chain(self.spool.reader(points))
    }

    /// The columns of its rows.
    pub fn columns(&self) -> &Columns {
        self.columns
    }

    /// The result folder, if there is one.
    pub fn folder(&self) -> Option<&Path> {
        self.folder.as_deref()
    }

    /// The services whose figures may lie in the folder.
    pub fn services(&self) -> &BTreeSet<String> {
        &self.services
    }

    /// Whether the rows may differ from those that were in the folder.
    pub fn has_changed(&self) -> bool {
        self.has_changed
    }

    /// Whether any of these points missed the requested precision.
    pub fn is_imprecise(&self, points: &[usize]) -> bool {
        points.iter().any(|index| self.imprecise.contains(index))
    }

    /// Adds a point.
    pub fn add(&mut self, index: usize, rows: &[Row]) -> Result<(), Failure> {
        self.has_changed = true;
        self.put(index, rows).map_err(|error| {
            save_error(
                // Without a folder, only the spool's temporary file can have failed.
                &self.folder.clone().unwrap_or_else(std::env::temp_dir),
                &error,
            )
        })
    }

    /// Saves a checkpoint if one is due. Slow saves are made less often, so that rewriting a file
    /// of 100,000 points does not dominate the run.
    pub fn save_if_due(&mut self) -> Result<(), Failure> {
        let begin = Instant::now();
        if self.has_changed && begin >= self.next_save {
            self.save()?;
            self.next_save = Instant::now() + begin.elapsed() * SAVE_PAUSE_FACTOR;
        }
        Ok(())
    }

    /// Saves all rows now.
    pub fn save(&self) -> Result<(), Failure> {
        let Some(folder) = &self.folder else {
            return Ok(());
        };
        let path = folder.join(NAME);
        replace_with(&path, |file| self.write(file)).map_err(|error| save_error(&path, &error))
    }
}

fn save_error(path: &Path, error: &io::Error) -> Failure {
    let then = "earlier results are intact, and the same command resumes from them";
    format!("cannot write {}: {error}; {then}", path.display()).into()
}

/// Waits until no other sweep is at work in the folder.
fn lock(folder: &Path, host: &dyn Host) -> Result<Option<Lock>, Failure> {
    let tell = |note: Diagnostic| host.tell(&note.value("folder", folder.to_string_lossy()));
    let taken = Lock::take(&folder.join(LOCK), host.stop(), |owner| {
        tell(Diagnostic::note("sweep-waits-for-lock").value("owner", owner.to_string()));
    });
    match taken {
        Ok(lock) => Ok(Some(lock)),
        Err(NoLock::Stopped) => Err(Failure::Interrupted),
        Err(NoLock::Impossible(error)) => {
            tell(Diagnostic::note("sweep-folder-not-locked").value("reason", error.to_string()));
            Ok(None)
        }
    }
}
