//! One command at a time writes into a folder.
//!
//! The lock is one of the operating system, so it ends with the process, however that ends. The
//! file that carries it goes when the lock is given back; one that a killed process has left
//! behind is free to be taken.

use std::fs::{self, File, TryLockError};
use std::io::{self, Read, Seek, Write};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

/// How long somebody who waits sleeps before he looks again.
const PAUSE: Duration = Duration::from_millis(100);

/// A lock that is held, until it is dropped.
#[derive(Debug)]
pub struct Lock {
    path: PathBuf,
    /// Locked as long as it is open.
    _file: File,
}

/// Why there is no lock.
#[derive(Debug)]
pub enum NoLock {
    /// Somebody stopped the program while it waited.
    Stopped,
    /// This file system has none, or does not let us have one.
    Impossible(io::Error),
}

impl Lock {
    /// Takes a lock, after whoever has it. The first time that it has to wait it says so with
    /// the process that has it.
    pub fn take(path: &Path, stop: &AtomicBool, say: impl FnOnce(&str)) -> Result<Lock, NoLock> {
        let mut say = Some(say);
        loop {
            let mut options = File::options();
            let opened = options.read(true).write(true).create(true).truncate(false);
            let mut file = opened.open(path).map_err(NoLock::Impossible)?;
            match file.try_lock() {
                // Whoever had it may have taken the file away in the meantime.
                Ok(()) if is_there(&file, path) => {
                    let _ = sign(&mut file);
                    return Ok(Lock {
                        path: path.to_owned(),
                        _file: file,
                    });
                }
                Ok(()) => continue,
                Err(TryLockError::Error(error)) => return Err(NoLock::Impossible(error)),
                Err(TryLockError::WouldBlock) => {}
            }
            if let Some(say) = say.take() {
                let mut owner = String::new();
                let _ = file.read_to_string(&mut owner);
                say(owner.trim());
            }
            if stop.load(Ordering::Relaxed) {
                return Err(NoLock::Stopped);
            }
            std::thread::sleep(PAUSE);
        }
    }
}

impl Drop for Lock {
    fn drop(&mut self) {
        // If it cannot be taken away the next one takes it over.
        let _ = fs::remove_file(&self.path);
    }
}

/// Writes down who has the lock.
fn sign(file: &mut File) -> io::Result<()> {
    file.set_len(0)?;
    file.rewind()?;
    write!(file, "process {}", std::process::id())
}

/// Is this open file still the one of that name?
#[cfg(unix)]
fn is_there(file: &File, path: &Path) -> bool {
    use std::os::unix::fs::MetadataExt;
    let place = |found: fs::Metadata| (found.dev(), found.ino());
    match (file.metadata(), fs::metadata(path)) {
        (Ok(open), Ok(named)) => place(open) == place(named),
        _ => false,
    }
}

#[cfg(not(unix))]
fn is_there(_: &File, path: &Path) -> bool {
    path.exists()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::atomic::AtomicUsize;

    #[test]
    fn one_at_a_time_and_nothing_is_left() {
        let folder = std::env::temp_dir().join(format!("quorate-lock-{}", std::process::id()));
        fs::create_dir_all(&folder).expect("a folder");
        let path = folder.join(".lock");
        let (inside, done) = (AtomicUsize::new(0), AtomicUsize::new(0));
        std::thread::scope(|scope| {
            for _ in 0..3 {
                scope.spawn(|| {
                    for _ in 0..3 {
                        let lock =
                            Lock::take(&path, &AtomicBool::new(false), |_| {}).expect("a lock");
                        assert_eq!(inside.fetch_add(1, Ordering::SeqCst), 0);
                        std::thread::yield_now();
                        inside.fetch_sub(1, Ordering::SeqCst);
                        done.fetch_add(1, Ordering::SeqCst);
                        drop(lock);
                    }
                });
            }
        });
        assert_eq!(done.load(Ordering::SeqCst), 9);
        assert_eq!(fs::read_dir(&folder).expect("a folder").count(), 0);
        fs::remove_dir(&folder).expect("it was ours");
    }
}
