//! The progress of the requests that are being answered, by the name that the page gives each.

use crate::api::Progress;
use crate::lab::progress::Reporter;
use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

#[derive(Default)]
pub(super) struct Jobs(Mutex<BTreeMap<String, f64>>);

impl Jobs {
    /// Runs `work` and tracks its progress under `name`. `caller` can cancel it.
    pub fn run(
        &self,
        name: &str,
        caller: &dyn Progress,
        work: impl FnOnce(&dyn Progress) -> String,
    ) -> String {
        let report = |done| {
            self.shares().insert(name.to_owned(), done);
        };
        let answer = work(&Reporter::new(&report, caller.stop()));
        self.shares().remove(name);
        answer
    }

    /// The share of a job that is done.
    pub fn done(&self, name: &str) -> f64 {
        self.shares().get(name).copied().unwrap_or_default()
    }

    fn shares(&self) -> MutexGuard<'_, BTreeMap<String, f64>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
