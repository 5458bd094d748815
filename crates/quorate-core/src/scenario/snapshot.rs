//! An in-memory copy of the files that were read. Unlike some [`Files`], threads can share it.

use super::series::{SeriesAnswer, SeriesRequest};
use super::{Files, encoding};
use std::cell::RefCell;

/// Each path, whether it was typed on the command line, and what came of reading it; then the fits.
#[derive(Default)]
pub struct Snapshot(
    Vec<(String, bool, Content)>,
    Vec<(SeriesRequest, SeriesAnswer)>,
);

type Content = Result<Vec<u8>, String>;

impl Snapshot {
    /// Keeps all that `work` reads of these files.
    pub fn of(files: &dyn Files, work: &dyn Fn(&dyn Files)) -> Snapshot {
        let recorder = Recorder(files, RefCell::default());
        work(&recorder);
        recorder.1.into_inner()
    }

    /// `None` if the work did not ask for this file.
    pub fn find(&self, path: &str, typed: bool) -> Option<Content> {
        let entry = self.0.iter().find(|file| file.0 == path && file.1 == typed);
        entry.map(|file| file.2.clone())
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
        let entry = self.1.iter().find(|(key, _)| key == request);
        let unread = || Err(format!("{} was not read with the scenario", request.path));
        entry.map_or_else(unread, |(_, fit)| fit.clone())
    }
}

struct Recorder<'a>(&'a dyn Files, RefCell<Snapshot>);

impl Files for Recorder<'_> {
    fn read(&self, path: &str) -> Result<String, String> {
        encoding::text_of(path, self.bytes(path, false)?)
    }

    fn bytes(&self, path: &str, typed: bool) -> Content {
        let mut snapshot = self.1.borrow_mut();
        snapshot.find(path, typed).unwrap_or_else(|| {
            let content = self.0.bytes(path, typed);
            snapshot.0.push((path.to_owned(), typed, content.clone()));
            content
        })
    }

    fn series(&self, request: &SeriesRequest) -> SeriesAnswer {
        // A design that is given the snapshot fits the series again, from its file.
        drop(self.bytes(&request.path, request.typed));
        let (fit, fits) = (self.0.series(request), &mut self.1.borrow_mut().1);
        if fits.iter().all(|(key, _)| key != request) {
            fits.push((request.clone(), fit.clone()));
        }
        fit
    }
}
