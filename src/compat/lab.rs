//! Released methods that the lab no longer calls.

use crate::lab::language::Language;
use quorate_core::automaton::Reason;
use quorate_runner::sandbox::text;

impl Language {
    /// Why something does not work.
    pub fn reason<const W: usize>(&self, reason: &Reason<'_, W>) -> String {
        text::reason(reason, self.of_texts())
    }
}
