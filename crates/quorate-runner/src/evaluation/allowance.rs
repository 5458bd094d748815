//! The work that a search over variants may do at quick effort. It counts events, so the search ends
//! at the same design on every machine.

use crate::plan::request::STEP as QUICK_TO_DEFAULT_REPLICATIONS;
use crate::record::RunOutcome;
use quorate_core::diagnostic::Diagnostic;
use std::cell::Cell;

/// A search gets this many times the events of one run of its design at default effort. The value is a
/// heuristic: more tries more variants, and makes the command slower. It leaves room for the command's
/// other work (evaluating the design and the answer in full, and finishing the variant that crosses
/// the limit) within the time of about five default runs.
const DEFAULT_RUNS: f64 = 1.25;
/// The least budget, about two seconds of work, so that the search of a small design is complete.
const MIN_EVENTS: u64 = 2_000_000;
/// Reading a variant, building its models and searching its cut sets cost about this many events.
const VARIANT_EVENTS: u64 = 20_000;

/// A budget of events for one search. The default has no limit.
#[derive(Default)]
pub struct Allowance {
    limit: Option<u64>,
    spent: Cell<u64>,
    has_refused: Cell<bool>,
}

impl Allowance {
    /// Derives the budget from the design's record at quick effort.
    pub fn quick(record: &RunOutcome) -> Allowance {
        // Extrapolate the record's work to default effort. The events of plain simulation grow in
        // proportion to the replications. The `further_events`, those of the more precise estimators
        // and of forecasts over uncertain inputs, grow with their square root.
        let growth = QUICK_TO_DEFAULT_REPLICATIONS as f64;
        let default_run =
            growth * record.events as f64 + growth.sqrt() * record.further_events as f64;
        Allowance {
            limit: Some(MIN_EVENTS.max((DEFAULT_RUNS * default_run) as u64)),
            ..Allowance::default()
        }
    }

    pub fn charge(&self, events: u64) {
        self.spent.set(self.spent.get() + events);
    }

    /// Charges for one more variant, and returns whether the budget allows it.
    pub fn permits_variant(&self) -> bool {
        self.has_refused
            .set(self.limit.is_some_and(|limit| self.spent.get() > limit));
        self.charge(VARIANT_EVENTS);
        !self.has_refused.get()
    }

    /// The warning that variants were left out.
    pub fn warning(&self) -> Option<Diagnostic> {
        self.has_refused
            .get()
            .then(|| Diagnostic::warning("search-cut-short"))
    }
}
