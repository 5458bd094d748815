//! Atomic file replacement.
//!
//! A file is written beside its destination with the suffix `.part`, then renamed. It is locked
//! meanwhile, so that cleanup on any machine can distinguish it from a killed process's leftover.

use std::fs::{self, File};
use std::io::{self, BufWriter, ErrorKind, Write};
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};

/// A concurrent [`tidy`] may remove a temporary file before it is locked, so writes are retried.
const TRIES: usize = 3;

/// Writes `bytes` beside `path` and renames: an interruption leaves the old file or
/// the new one, and so does every failure.
pub fn replace(path: &Path, bytes: &[u8]) -> io::Result<()> {
    replace_with(path, |file| file.write_all(bytes))
}

/// Like [`replace`], for streamed content. `write` may be called more than once.
pub fn replace_with(
    path: &Path,
    write: impl Fn(&mut BufWriter<&File>) -> io::Result<()>,
) -> io::Result<()> {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let temporary = path.with_file_name(part(&name));
    let mut tries = 0;
    loop {
        tries += 1;
        let written =
            write_whole(&temporary, &write).and_then(|_file| fs::rename(&temporary, path));
        match written {
            Err(error) if error.kind() == ErrorKind::NotFound && tries < TRIES => continue,
            Err(error) => {
                // Nothing is left to report if the temporary file is already gone.
                let _ = fs::remove_file(&temporary);
                return Err(error);
            }
            Ok(()) => return Ok(()),
        }
    }
}

/// Creates a results folder and checks that it is writable, so as to fail before a long run.
pub fn prepare(folder: &Path) -> Result<(), String> {
    fs::create_dir_all(folder)
        .map_err(|error| format!("cannot make the folder {}: {error}", folder.display()))?;
    probe(folder).map_err(|error| format!("cannot write into {}: {error}", folder.display()))?;
    tidy(folder);
    Ok(())
}

/// A name that no other process, and no other thread, uses at the same time.
fn part(name: &str) -> String {
    static NEXT: AtomicU64 = AtomicU64::new(0);
    let number = NEXT.fetch_add(1, Ordering::Relaxed);
    format!(".{name}.{}-{number}.part", std::process::id())
}

/// Writes a file and returns it open, because its lock ends with it.
fn write_whole(
    path: &Path,
    write: &impl Fn(&mut BufWriter<&File>) -> io::Result<()>,
) -> io::Result<File> {
    let file = File::create(path)?;
    // Without lock support, `tidy` cannot lock the file either, and leaves it alone.
    let _ = file.try_lock();
    let mut buffered = BufWriter::new(&file);
    write(&mut buffered)?;
    buffered.flush()?;
    drop(buffered);
    file.sync_all()?;
    Ok(file)
}

/// Checks that a folder is writable.
pub fn probe(folder: &Path) -> io::Result<()> {
    let path = folder.join(part("probe"));
    File::create(&path)?;
    match fs::remove_file(&path) {
        // Another command has tidied up.
        Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

/// Removes the temporary files that killed processes left in a folder.
pub fn tidy(folder: &Path) {
    let Ok(entries) = fs::read_dir(folder) else {
        return;
    };
    // Leftovers are harmless, so errors are ignored.
    let paths = entries.filter_map(|entry| Some(entry.ok()?.path()));
    for path in paths.filter(|path| is_part(path)) {
        if is_abandoned(&path) {
            let _ = fs::remove_file(path);
        }
    }
}

/// `.NAME.PID.part` or `.NAME.PID-NUMBER.part`, as [`part`] makes it.
fn is_part(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let writer = name
        .strip_prefix('.')
        .and_then(|name| name.strip_suffix(".part"))
        .and_then(|name| name.rsplit_once('.'));
    writer.is_some_and(|(_, writer)| {
        let mut parts = writer.splitn(2, '-');
        parts.all(|part| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit()))
    })
}

fn is_abandoned(path: &Path) -> bool {
    // Some file systems lock only what can be written.
    let file = File::options().write(true).open(path);
    file.is_ok_and(|file| file.try_lock().is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::PathBuf;

    fn folder(name: &str) -> PathBuf {
        let folder = std::env::temp_dir().join(format!("quorate-{name}-{}", std::process::id()));
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder).expect("a folder");
        folder
    }

    #[test]
    fn tidy_removes_only_unlocked_temporary_files() {
        let folder = folder("tidy");
        let make = |name: &str| File::create(folder.join(name)).expect("a file");
        for left in [".run.json.123.part", ".a.svg.123-7.part"] {
            make(left);
        }
        let others = [
            "run.json",
            ".hidden.part",
            ".a.b.part",
            "a.1.part",
            ".a.1-b.part",
        ];
        for other in others {
            make(other);
        }
        let written = make(".sweep.csv.5-1.part");
        written.lock().expect("a lock");
        tidy(&folder);
        assert_eq!(fs::read_dir(&folder).expect("it").count(), others.len() + 1);
        drop(written);
        tidy(&folder);
        assert_eq!(fs::read_dir(&folder).expect("it").count(), others.len());
        fs::remove_dir_all(&folder).expect("it was ours");
    }

    #[test]
    fn a_failure_leaves_the_old_file() {
        let folder = folder("replace");
        let path = folder.join("a.txt");
        replace(&path, b"old").expect("written");
        let failed = replace_with(&path, |file| {
            file.write_all(b"half")?;
            Err(io::Error::other("the disk is full"))
        });
        assert_eq!(failed.expect_err("fails").to_string(), "the disk is full");
        assert_eq!(fs::read(&path).expect("there"), b"old");
        assert_eq!(fs::read_dir(&folder).expect("it").count(), 1);
        fs::remove_dir_all(&folder).expect("it was ours");
    }
}
