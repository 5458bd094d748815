//! A file lock that lets one command at a time write into a folder.
//!
//! The operating system releases the lock when the process ends. The lock file is removed on drop;
//! a file left by a killed process can be locked again.

use std::fs::{self, File, TryLockError};
use std::io::{self, Read, Seek, Write};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

/// The polling interval while another process holds the lock.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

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
    /// The program was interrupted while it waited.
    Stopped,
    /// The file system does not support or permit locking.
    Impossible(io::Error),
}

impl Lock {
    /// Blocks until the lock is acquired. If it must wait, calls `on_wait` once with the holder.
    pub fn take(
        path: &Path,
        stop: &AtomicBool,
        on_wait: impl FnOnce(&str),
    ) -> Result<Lock, NoLock> {
        let mut on_wait = Some(on_wait);
        loop {
            let mut options = File::options();
            let opened = options.read(true).write(true).create(true).truncate(false);
            let mut file = opened.open(path).map_err(NoLock::Impossible)?;
            match file.try_lock() {
                // The previous holder may have removed the file since it was opened.
                Ok(()) if is_same_file(&file, path) => {
                    let _ = write_owner(&mut file);
                    return Ok(Lock {
                        path: path.to_owned(),
                        _file: file,
                    });
                }
                Ok(()) => continue,
                Err(TryLockError::Error(error)) => return Err(NoLock::Impossible(error)),
                Err(TryLockError::WouldBlock) => {}
            }
            if let Some(on_wait) = on_wait.take() {
                let mut owner = String::new();
                let _ = file.read_to_string(&mut owner);
                on_wait(owner.trim());
            }
            if stop.load(Ordering::Relaxed) {
                return Err(NoLock::Stopped);
            }
            std::thread::sleep(POLL_INTERVAL);
        }
    }
}

impl Drop for Lock {
    fn drop(&mut self) {
        // If removal fails, the next process reuses the file.
        let _ = fs::remove_file(&self.path);
    }
}

fn write_owner(file: &mut File) -> io::Result<()> {
    file.set_len(0)?;
    file.rewind()?;
    write!(file, "process {}", std::process::id())
}

/// Whether `path` still refers to the open file.
#[cfg(unix)]
fn is_same_file(file: &File, path: &Path) -> bool {
    use std::os::unix::fs::MetadataExt;
    let inode = |metadata: fs::Metadata| (metadata.dev(), metadata.ino());
    match (file.metadata(), fs::metadata(path)) {
        (Ok(open), Ok(named)) => inode(open) == inode(named),
        _ => false,
    }
}

#[cfg(not(unix))]
fn is_same_file(_: &File, path: &Path) -> bool {
    path.exists()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::atomic::AtomicUsize;

    #[test]
    fn the_lock_is_exclusive_and_removes_its_file() {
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
