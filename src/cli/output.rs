//! Writes results to stdout and to a folder. Each file is written under a temporary name and then
//! renamed, so an interruption leaves the old or the new version.

use super::retention::{self, Destination};
use super::{Failure, Invocation, interrupted, overwrite, progress, record_files, say};
use quorate_analysis::analysis::decision::Decision;
use quorate_analysis::report::files::lock::Lock;
use quorate_analysis::report::files::replace::prepare;
use quorate_analysis::report::pictures;
use quorate_analysis::report::pictures::plot::Chart;
use quorate_runner::record::RunOutcome;
use std::cell::OnceCell;
use std::fs;
use std::io::{BufWriter, ErrorKind, Write};
use std::path::{Path, PathBuf};

/// All figures of a run or a comparison. Those that a result lacks are removed, so that the figures
/// of an earlier result are not mistaken for its own.
const FIGURES: [&str; 7] = [
    "availability",
    "attribution",
    "planned-unplanned",
    "yearly-downtime",
    "failover",
    "outage-length",
    "claim",
];
/// The first line of the files of [`Output::marked_text`].
const MARK: &str = "<!-- Written by quorate, which replaces this file with the next result. -->\n";
/// A command locks this file while it writes into the folder.
const LOCK: &str = ".quorate.lock";

/// The file that the value of `-o` names; none for `-`, which stands for stdout.
pub(super) fn as_file(target: &Path) -> Option<&Path> {
    (target != Path::new("-")).then_some(target)
}

/// Prints a result. A reader that has gone away (`| head`) is no error; a full
/// disk is.
pub fn print(text: &str) -> Result<(), Failure> {
    print_with(|stdout| stdout.write_all(text.as_bytes()))
}

/// Prints a result that is never in memory as a whole.
pub fn print_with(
    write: impl FnOnce(&mut dyn Write) -> std::io::Result<()>,
) -> Result<(), Failure> {
    progress::hold();
    interrupted::note_printed();
    let mut stdout = BufWriter::new(std::io::stdout().lock());
    match write(&mut stdout).and_then(|()| stdout.flush()) {
        Err(error) if error.kind() != ErrorKind::BrokenPipe => {
            Err(Failure::Other(format!("cannot print the result: {error}")))
        }
        _ => Ok(()),
    }
}

/// A folder for results.
pub struct Output {
    folder: PathBuf,
    /// Whether this command made the folder.
    is_new: bool,
    /// The locked destination folder, which is chosen when the first file is written.
    open: OnceCell<Open>,
    /// Gives the language and size of figures, and the inputs that must not be overwritten.
    invocation: Invocation,
}

struct Open {
    folder: PathBuf,
    _lock: Option<Lock>,
}

/// A command that fails before it has a result leaves no empty folder behind.
impl Drop for Output {
    fn drop(&mut self) {
        if self.is_new && self.open.get().is_none() {
            let _ = fs::remove_dir(&self.folder);
        }
    }
}

impl Output {
    /// See [`prepare`].
    pub(super) fn create(folder: &Path, invocation: &Invocation) -> Result<Output, Failure> {
        let is_new = !folder.exists();
        prepare(folder)?;
        Ok(Output {
            folder: folder.to_owned(),
            is_new,
            open: OnceCell::new(),
            invocation: invocation.clone(),
        })
    }

    /// The folder of `--out`, if that was given.
    pub(super) fn requested(
        out: Option<&Path>,
        invocation: &Invocation,
    ) -> Result<Option<Output>, Failure> {
        out.map(|folder| Output::create(folder, invocation))
            .transpose()
    }

    /// Writes a text file. Write the JSON result first: it determines whether this command may
    /// replace the result in the folder.
    pub fn text(&self, name: &str, text: &str) -> Result<(), Failure> {
        let result = name.ends_with(".json").then_some(text);
        self.put(name, text.as_bytes(), result)
    }

    /// Writes Markdown or SVG under a name that users give their own files too, or removes that of an
    /// earlier result. A file without [`MARK`] is neither replaced nor removed.
    pub(super) fn marked_text(&self, name: &str, text: Option<String>) -> Result<(), Failure> {
        let path = self.written_folder()?.join(name);
        if fs::read_to_string(&path).is_ok_and(|old| old.starts_with(MARK)) {
            forget(&path)?;
        }
        match text {
            Some(_) if path.exists() => {
                say::note(&format!(
                    "note: {} is no earlier result and is kept",
                    path.display()
                ));
                Ok(())
            }
            Some(text) => self.text(name, &format!("{MARK}{text}")),
            None => Ok(()),
        }
    }

    /// Writes a binary file.
    pub fn bytes(&self, name: &str, bytes: &[u8]) -> Result<(), Failure> {
        self.put(name, bytes, None)
    }

    fn put(&self, name: &str, bytes: &[u8], result: Option<&str>) -> Result<(), Failure> {
        let path = self.open_folder(name, result)?.join(name);
        overwrite::refuse_input(&path, &self.invocation)?;
        overwrite::write(&path, bytes)
    }

    /// Draws one figure.
    pub fn chart(&self, name: &str, chart: &Chart) -> Result<(), Failure> {
        let folder = self.written_folder()?;
        let size = self.invocation.figures.size(self.invocation.wording())?;
        let (_, warnings) = chart
            .write_at(folder, name, size)
            .map_err(|error| format!("cannot draw {name}: {error}"))?;
        warnings.iter().for_each(say::diagnostic);
        Ok(())
    }

    /// Where the files of this result went.
    pub(super) fn written_folder(&self) -> Result<&Path, Failure> {
        self.open_folder("", None)
    }

    /// Draws a figure, or removes that of an earlier result.
    pub(super) fn figure(&self, name: &str, chart: Option<&Chart>) -> Result<(), Failure> {
        match chart {
            Some(chart) => self.chart(name, chart),
            None => forget_figure(self.written_folder()?, name),
        }
    }

    /// Draws figures by name, and removes those of an earlier result that this one lacks.
    pub(super) fn charts(&self, charts: &[(&str, Option<Chart>)]) -> Result<(), Failure> {
        let folder = self.written_folder()?;
        for (name, chart) in charts {
            self.figure(name, chart.as_ref())?;
        }
        say::note(&format!("results are in {}", folder.display()));
        Ok(())
    }

    /// Draws the figures of one or several designs.
    pub fn plots(&self, designs: &[RunOutcome]) -> Result<(), Failure> {
        self.plots_of(designs, None)
    }

    /// [`Self::plots`] with the names that a decision gives the designs.
    pub(super) fn plots_of(
        &self,
        designs: &[RunOutcome],
        decision: Option<&Decision>,
    ) -> Result<(), Failure> {
        let drawn = pictures::designs::all_in(designs, decision, self.invocation.language);
        let folder = self.written_folder()?;
        for name in FIGURES {
            if !drawn.iter().any(|(other, _)| *other == name) {
                forget_figure(folder, name)?;
            }
        }
        for (name, chart) in &drawn {
            self.chart(name, chart)?;
        }
        say::note(&format!("results are in {}", folder.display()));
        Ok(())
    }

    /// The folder into which the files go; `result` is the text of the first, if it is JSON.
    fn open_folder(&self, name: &str, result: Option<&str>) -> Result<&Path, Failure> {
        if let Some(open) = self.open.get() {
            return Ok(&open.folder);
        }
        progress::hold();
        // Another command that made the folder may have failed and removed it.
        prepare(&self.folder)?;
        // Other commands hold the lock only briefly, so waiting is not reported. If the wait is
        // interrupted, the result is written all the same.
        let lock = Lock::take(
            &self.folder.join(LOCK),
            &progress::catch_interrupt(),
            |_| {},
        )
        .ok();
        let folder = match result {
            Some(text) => self.choose_folder(name, text)?,
            None => self.folder.clone(),
        };
        let open = self.open.get_or_init(|| Open {
            folder,
            _lock: lock,
        });
        Ok(&open.folder)
    }

    /// Chooses the folder for a result, and moves or removes the files of the previous one.
    fn choose_folder(&self, name: &str, text: &str) -> Result<PathBuf, Failure> {
        let old = self.folder.join(name);
        let destination = retention::destination(&self.folder, name, text);
        if let Destination::WriteNewTo(beside) = destination {
            say::note(&format!(
                "note: {} is a longer or finished result and is kept; this partial result is in {}",
                old.display(),
                beside.display()
            ));
            fs::create_dir_all(&beside).map_err(|error| {
                format!("cannot create the folder {}: {error}", beside.display())
            })?;
            return Ok(beside);
        }
        if let Destination::MoveOldTo(earlier) = &destination {
            self.set_aside(name, earlier).map_err(|error| {
                format!(
                    "cannot move {} to {}: {error}",
                    old.display(),
                    earlier.display()
                )
            })?;
            say::note(&format!(
                "note: {} was a longer run; it is kept in {}",
                old.display(),
                earlier.display()
            ));
        } else if let Some(old) = retention::read(&old) {
            retention::remove_scripts(&self.folder, &old);
        }
        Ok(self.folder.clone())
    }

    /// Moves a result with its figures into another folder.
    fn set_aside(&self, name: &str, earlier: &Path) -> std::io::Result<()> {
        fs::create_dir_all(earlier)?;
        let mut files = vec![name.to_owned(), "replications.csv".to_owned()];
        files.extend(FIGURES.into_iter().flat_map(files_of));
        if name == "compare.json" {
            files.extend(files_of(pictures::decision::NAME));
            files.extend(record_files::all_in(&self.folder));
        }
        for file in files {
            let from = self.folder.join(&file);
            if from.exists() {
                fs::rename(from, earlier.join(file))?;
            }
        }
        Ok(())
    }
}

/// The files of a figure.
fn files_of(figure: &str) -> [String; 2] {
    ["svg", "png"].map(|kind| format!("{figure}.{kind}"))
}

/// Removes the files of a figure that belongs to an earlier result.
pub fn forget_figure(folder: &Path, name: &str) -> Result<(), Failure> {
    let files = files_of(name);
    files.iter().try_for_each(|file| forget(&folder.join(file)))
}

/// Removes a file of an earlier result, if it exists.
pub(super) fn forget(path: &Path) -> Result<(), Failure> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(Failure::Other(format!(
            "cannot remove {} of an earlier result: {error}",
            path.display()
        ))),
        _ => Ok(()),
    }
}
