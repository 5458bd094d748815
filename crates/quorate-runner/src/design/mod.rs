//! A design, and what follows from its scenario without a run: its description and cost, the part of it
//! that one figure depends on, and the words for its conditions and timers.

pub(crate) mod absorbing;
pub mod conditions;
pub mod description;
pub mod inventory;
pub mod part;
pub mod waits;
pub mod without_causes;

use quorate_core::scenario::{Files, Scenario};

/// A scenario with the files that it names.
#[derive(Clone, Copy)]
pub struct Design<'a> {
    pub scenario: &'a Scenario,
    pub files: &'a (dyn Files + Sync),
}

impl<'a> Design<'a> {
    pub fn new(scenario: &'a Scenario, files: &'a (dyn Files + Sync)) -> Design<'a> {
        Design { scenario, files }
    }

    /// A variant or a part of this design, which names the same files.
    #[must_use]
    pub fn with_scenario(self, scenario: &'a Scenario) -> Design<'a> {
        Design { scenario, ..self }
    }
}
