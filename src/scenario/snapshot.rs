//! The files that some work has read, in memory: threads can share these, which not all [`Files`] allow.

use super::{Files, encoding};
use std::cell::RefCell;

/// Each path, whether it was typed on the command line, and what came of reading it.
#[derive(Default)]
pub struct Snapshot(Vec<(String, bool, Content)>);

type Content = Result<Vec<u8>, String>;

impl Snapshot {
    /// Keeps all that `work` reads of these files.
    pub fn of(files: &dyn Files, work: &dyn Fn(&dyn Files)) -> Snapshot {
        let taking = Taking(files, RefCell::default());
        work(&taking);
        taking.1.into_inner()
    }

    fn find(&self, path: &str, typed: bool) -> Option<Content> {
        let found = self.0.iter().find(|one| one.0 == path && one.1 == typed);
        found.map(|one| one.2.clone())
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
}

struct Taking<'a>(&'a dyn Files, RefCell<Snapshot>);

impl Files for Taking<'_> {
    fn read(&self, path: &str) -> Result<String, String> {
        encoding::text_of(path, self.bytes(path, false)?)
    }

    fn bytes(&self, path: &str, typed: bool) -> Content {
        let mut taken = self.1.borrow_mut();
        taken.find(path, typed).unwrap_or_else(|| {
            let content = self.0.bytes(path, typed);
            taken.0.push((path.to_owned(), typed, content.clone()));
            content
        })
    }
}
