//! The files of sweeps in a folder: what is in them need not be computed again.
//!
//! `sweep.csv` belongs to the sweep that was computed last. If another one finds it there, it
//! gives it a name of its own, `sweep.previous.csv` or one with a number, and looks for its own
//! rows in all of them. So no sweep is lost by one that was started by mistake, and each goes on
//! where it was. The folder is locked meanwhile.

use super::lock::{Lock, NoLock};
use super::{Failure, output, say};
use crate::report::replace::replace_with;
use crate::report::sweep::{Columns, Making, Row};
use crate::sort::OrderBy;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::fs::{self, File};
use std::io::BufReader;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

const NAME: &str = "sweep.csv";
const LOCK: &str = ".sweep.lock";
/// Writing takes at most about this share of the time.
const SHARE: u32 = 20;

/// What one point must look like.
pub struct Plan {
    /// How its numbers are made.
    pub making: Making,
    /// Its services, in order.
    pub services: Vec<String>,
}

/// Finished points by their index, on the disk if there is a folder.
pub struct SweepFile {
    columns: Columns,
    folder: Option<PathBuf>,
    points: BTreeMap<usize, Vec<Row>>,
    /// Services of other sweeps that were found in the folder.
    strangers: BTreeSet<String>,
    not_before: Instant,
    /// The widest interval, relative to its estimate, among rows that were let go.
    widest: f64,
    _lock: Option<Lock>,
}

/// What was found in a file of an earlier run.
#[derive(Default)]
struct Earlier {
    path: PathBuf,
    rows: usize,
    /// Rows of other points or runs.
    foreign: usize,
    /// Points of which there are rows.
    points: BTreeSet<usize>,
}

impl Earlier {
    /// Says why the file has another name.
    fn tell(&self, now: &Path) {
        let what = match self.foreign {
            0 => "some points are not whole".to_owned(),
            rows => format!("{rows} of {} rows are of other points or runs", self.rows),
        };
        say::note(&format!(
            "note: {}: {what}; the old file is now {}, and goes on when its command comes again",
            self.path.display(),
            now.file_name().unwrap_or_default().display(),
        ));
    }
}

impl SweepFile {
    /// Takes over what earlier runs have left in the folder.
    pub fn open(
        folder: Option<&Path>,
        columns: Columns,
        plans: &[Plan],
    ) -> Result<SweepFile, Failure> {
        let mut file = SweepFile {
            columns,
            folder: folder.map(Path::to_owned),
            points: BTreeMap::new(),
            strangers: BTreeSet::new(),
            not_before: Instant::now(),
            widest: 0.0,
            _lock: None,
        };
        if let Some(folder) = folder {
            output::prepare(folder)?;
            file._lock = lock(folder)?;
            file.take_over(folder, plans)?;
        }
        Ok(file)
    }

    fn take_over(&mut self, folder: &Path, plans: &[Plan]) -> Result<(), Failure> {
        let index_of = index_of(plans);
        let path = folder.join(NAME);
        let current = match path.exists() {
            true => Some(self.read(&path, plans, &index_of).map_err(|error| {
                format!(
                    "{} cannot be continued: {error}; choose another --out or move it away",
                    path.display()
                )
            })?),
            false => None,
        };
        let mut earlier = Vec::new();
        for path in previous(folder) {
            // Sweeps over other paths have other columns, and are left alone.
            earlier.extend(self.read(&path, plans, &index_of).ok());
        }
        let halves = self.drop_halves(plans);
        let is_ours = |file: &Earlier| file.foreign == 0 && file.points.is_disjoint(&halves);
        earlier.retain(is_ours);
        let stranger = current.filter(|file| !is_ours(file));
        // At every instant each row stands in a file: one goes only when another one has it.
        let mut aside = match &stranger {
            Some(file) => Some(rename(&file.path, folder)?),
            None => None,
        };
        if aside.is_some() || !earlier.is_empty() {
            self.write()?;
        }
        for file in &earlier {
            fs::remove_file(&file.path)
                .map_err(|error| format!("cannot take away {}: {error}", file.path.display()))?;
        }
        if let Some(name) = aside.as_mut().filter(|_| !earlier.is_empty()) {
            // Two sweeps that take turns need no third name.
            *name = rename(name, folder)?;
        }
        if let (Some(file), Some(name)) = (&stranger, &aside) {
            file.tell(name);
        }
        if earlier.iter().any(|file| file.rows > 0) {
            say::note(&format!(
                "note: an earlier run of this sweep was found in {}",
                folder.display()
            ));
        }
        Ok(())
    }

    /// Takes the finished points that lie in other folders, whose files stay as they are.
    pub fn add_from(&mut self, folders: &[PathBuf], plans: &[Plan]) -> Result<(), Failure> {
        let index_of = index_of(plans);
        for folder in folders {
            let path = folder.join(NAME);
            let found = self.read(&path, plans, &index_of);
            let found =
                found.map_err(|error| format!("{} cannot be used: {error}", path.display()))?;
            if found.foreign > 0 {
                return Err(Failure::Other(format!(
                    "{}: {} of {} rows are of other points or runs",
                    path.display(),
                    found.foreign,
                    found.rows
                )));
            }
        }
        self.drop_halves(plans);
        Ok(())
    }

    /// The rows of a point, in place of those that are there.
    pub fn put(&mut self, index: usize, rows: Vec<Row>) {
        self.points.insert(index, rows);
    }

    /// Takes the rows that belong to this sweep out of a file.
    fn read(
        &mut self,
        path: &Path,
        plans: &[Plan],
        index_of: &HashMap<&str, usize>,
    ) -> Result<Earlier, String> {
        let file = File::open(path).map_err(|error| error.to_string())?;
        let mut found = Earlier {
            path: path.to_owned(),
            ..Earlier::default()
        };
        let columns = self.columns.clone();
        columns.read_each(BufReader::new(file), |row| {
            found.rows += 1;
            let index = index_of.get(row.fingerprint()).copied();
            let index = index.filter(|index| row.is_made_by(&plans[*index].making));
            let Some(index) = index else {
                found.foreign += 1;
                if !self.strangers.contains(row.service()) {
                    self.strangers.insert(row.service().to_owned());
                }
                return;
            };
            found.points.insert(index);
            let kept = self.points.entry(index).or_default();
            match kept.iter().find(|other| other.service() == row.service()) {
                None => kept.push(row),
                Some(other) if *other == row => {}
                Some(_) => found.foreign += 1,
            }
        })?;
        Ok(found)
    }

    /// Half a point is no point. Returns those that were dropped.
    fn drop_halves(&mut self, plans: &[Plan]) -> BTreeSet<usize> {
        let mut halves = BTreeSet::new();
        self.points.retain(|index, rows| {
            let services = &plans[*index].services;
            let place = |row: &Row| services.iter().position(|name| name == row.service());
            rows.order_by_key(place);
            rows.shrink_to_fit();
            let is_whole = rows.iter().map(Row::service).eq(services.iter());
            if !is_whole {
                halves.insert(*index);
            }
            is_whole
        });
        halves
    }

    /// Is this point finished?
    pub fn has(&self, index: usize) -> bool {
        self.points.contains_key(&index)
    }

    /// The rows of a finished point.
    pub fn rows(&self, index: usize) -> &[Row] {
        self.points.get(&index).map_or(&[], Vec::as_slice)
    }

    /// All finished points in the order of the grid.
    pub fn all(&self) -> impl Iterator<Item = &Row> {
        self.points.values().flatten()
    }

    /// Services of other sweeps that were in the folder: their figures may lie there.
    pub fn strangers(&self) -> &BTreeSet<String> {
        &self.strangers
    }

    /// Has any interval of these points, or of those let go, a larger half width than this part of
    /// its estimate?
    pub fn is_wider_than(&self, limit: f64, points: &[usize]) -> bool {
        let rows = points.iter().flat_map(|index| self.rows(*index));
        let widths = rows.map(|row| row.unavailability().relative_half_width());
        widths.fold(self.widest, f64::max) > limit
    }

    /// Forgets a point that was printed, unless there is a folder: there it is drawn and written.
    pub fn let_go(&mut self, index: usize) {
        if self.folder.is_none() {
            for row in self.points.remove(&index).iter().flatten() {
                self.widest = (self.widest).max(row.unavailability().relative_half_width());
            }
        }
    }

    /// Adds a point and puts it on the disk. A file that takes long to write is
    /// written more rarely, so that 100,000 points cost no day of writing.
    pub fn add(&mut self, index: usize, rows: Vec<Row>) -> Result<(), Failure> {
        self.points.insert(index, rows);
        if Instant::now() >= self.not_before {
            let begin = Instant::now();
            self.write()?;
            let took: Duration = begin.elapsed();
            self.not_before = Instant::now() + took * SHARE;
        }
        Ok(())
    }

    /// Puts everything on the disk.
    pub fn write(&mut self) -> Result<(), Failure> {
        let Some(folder) = &self.folder else {
            return Ok(());
        };
        let path = folder.join(NAME);
        replace_with(&path, |file| self.columns.write(file, self.all()))
            .map_err(|error| format!("cannot write {}: {error}", path.display()))?;
        Ok(())
    }
}

/// The point of each fingerprint.
fn index_of(plans: &[Plan]) -> HashMap<&str, usize> {
    let plans = plans.iter().enumerate();
    plans
        .map(|(index, plan)| (plan.making.fingerprint.as_str(), index))
        .collect()
}

/// Waits until no other sweep is at work in the folder.
fn lock(folder: &Path) -> Result<Option<Lock>, Failure> {
    let place = folder.display();
    let taken = Lock::take(&folder.join(LOCK), |owner| {
        say::note(&format!(
            "note: another sweep ({owner}) is at work in {place}; this one waits for its end. Sweeps \
             with a folder each work at the same time"
        ));
    });
    match taken {
        Ok(lock) => Ok(Some(lock)),
        Err(NoLock::Stopped) => Err(Failure::Interrupted),
        Err(NoLock::Impossible(error)) => {
            say::note(&format!(
                "note: {place} cannot be locked ({error}): let no other sweep write into it meanwhile"
            ));
            Ok(None)
        }
    }
}

/// The name of the file of an earlier sweep.
fn name_of(number: usize) -> String {
    match number {
        1 => "sweep.previous.csv".to_owned(),
        _ => format!("sweep.previous-{number}.csv"),
    }
}

/// Names that are there may have gaps, because sweeps that go on leave one.
fn previous(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten();
    let names = entries.filter_map(|entry| entry.ok()?.file_name().into_string().ok());
    let mut numbers: Vec<usize> = names
        .filter_map(|name| {
            let number = name.strip_prefix("sweep.previous")?.strip_suffix(".csv")?;
            match number {
                "" => Some(1),
                _ => number.strip_prefix('-')?.parse().ok(),
            }
        })
        .collect();
    numbers.sort_unstable();
    let paths = numbers.into_iter().map(|n| folder.join(name_of(n)));
    paths.filter(|path| path.exists()).collect()
}

/// Gives the file of another sweep the first name that is free, and returns it.
fn rename(path: &Path, folder: &Path) -> Result<PathBuf, Failure> {
    let mut names = (1..).map(|number| folder.join(name_of(number)));
    let free = names.find(|name| !name.exists() || name == path);
    let name = free.expect("there is no last number");
    fs::rename(path, &name).map_err(|error| {
        let (from, to) = (path.display(), name.display());
        format!("cannot move {from} to {to}: {error}")
    })?;
    Ok(name)
}
