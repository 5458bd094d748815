//! An in-memory copy of the files that were read. Unlike some [`Files`], threads can share it.

use super::series::{SeriesAnswer, SeriesRequest};
use super::{Files, encoding};
use std::cell::RefCell;

/// The results of reading files and of fitting series.
#[derive(Default)]
pub struct Snapshot {
    files: Vec<FileRead>,
    fits: Vec<(SeriesRequest, SeriesAnswer)>,
}

struct FileRead {
    path: String,
    /// Whether the path comes from the command line.
    typed: bool,
    content: Content,
}

type Content = Result<Vec<u8>, String>;

impl Snapshot {
    /// Keeps all that `work` reads of these files.
    pub fn of(files: &dyn Files, work: &dyn Fn(&dyn Files)) -> Snapshot {
        let recorder = Recorder {
            files,
            snapshot: RefCell::default(),
        };
        work(&recorder);
        recorder.snapshot.into_inner()
    }

    /// `None` if the work did not ask for this file.
    pub fn find(&self, path: &str, typed: bool) -> Option<Content> {
        let is_wanted = |file: &&FileRead| file.path == path && file.typed == typed;
        Some(self.files.iter().find(is_wanted)?.content.clone())
    }
}

impl Files for Snapshot {
    fn read(&self, path: &str) -> Result<String, String> {
        encoding::text_of(path, self.bytes(path, false)?)
    }

    fn bytes(&self, path: &str, typed: bool) -> Content {
        self.find(path, typed)
            .unwrap_or_else(|| Err(format!("{path} was not read with the scenario")))
    }

    fn series(&self, request: &SeriesRequest) -> SeriesAnswer {
        let entry = self.fits.iter().find(|(key, _)| key == request);
        let unread = || Err(format!("{} was not read with the scenario", request.path));
        entry.map_or_else(unread, |(_, fit)| fit.clone())
    }
}

struct Recorder<'a> {
    files: &'a dyn Files,
    snapshot: RefCell<Snapshot>,
}

impl Files for Recorder<'_> {
    fn read(&self, path: &str) -> Result<String, String> {
        encoding::text_of(path, self.bytes(path, false)?)
    }

    fn bytes(&self, path: &str, typed: bool) -> Content {
        let mut snapshot = self.snapshot.borrow_mut();
        snapshot.find(path, typed).unwrap_or_else(|| {
            let content = self.files.bytes(path, typed);
            snapshot.files.push(FileRead {
                path: path.to_owned(),
                typed,
                content: content.clone(),
            });
            content
        })
    }

    fn series(&self, request: &SeriesRequest) -> SeriesAnswer {
        // A design that is given the snapshot fits the series again, from its file.
        drop(self.bytes(&request.path, request.typed));
        let fit = self.files.series(request);
        let fits = &mut self.snapshot.borrow_mut().fits;
        if fits.iter().all(|(key, _)| key != request) {
            fits.push((request.clone(), fit.clone()));
        }
        fit
    }
}
