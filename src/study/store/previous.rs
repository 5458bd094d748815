//! The files to which the results of other sweeps are *set aside*, so that a new sweep in the same folder destroys
//! nothing: `sweep.previous.csv`, `sweep.previous-2.csv` and so on.

use quorate_core::sort::Sort;
use quorate_runner::execution::Failure;
use std::fs;
use std::path::{Path, PathBuf};

/// The name of the file of an earlier sweep.
fn name_of(number: usize) -> String {
    match number {
        1 => "sweep.previous.csv".to_owned(),
        _ => format!("sweep.previous-{number}.csv"),
    }
}

/// The files of earlier sweeps, by number. The folder is listed, because a sweep that is resumed takes its file back
/// and leaves a gap in the numbers. A folder that cannot be read has none.
pub(super) fn set_aside_files(folder: &Path) -> Vec<PathBuf> {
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
    numbers.order();
    let paths = numbers.into_iter().map(|n| folder.join(name_of(n)));
    // Another spelling of a number, such as `-02`, is not one of these files.
    paths.filter(|path| path.exists()).collect()
}

/// The first name under which the file at `path` can be set aside. If it is set aside already, its own name counts as
/// free.
pub(super) fn free_name(path: &Path, folder: &Path) -> PathBuf {
    let mut names = (1..).map(|number| folder.join(name_of(number)));
    let free = names.find(|name| !name.exists() || name == path);
    free.expect("there is no last number")
}

/// Gives the file of another sweep the first name that is free, and returns it.
pub(super) fn set_aside(path: &Path, folder: &Path) -> Result<PathBuf, Failure> {
    let name = free_name(path, folder);
    fs::rename(path, &name).map_err(|error| {
        let (from, to) = (path.display(), name.display());
        format!("cannot move {from} to {to}: {error}")
    })?;
    Ok(name)
}
