//! Diagnostics about the parts of an exploration that exceeded a limit. See
//! docs/contributing/searches.md#the-work-budget for the work budget.

use super::GroupCuts;
use super::losses::MaxLost;
use quorate_core::diagnostic::Diagnostic;

/// The losses that were `wanted` but not `tried`. `cut_short`: the budget ran out even within
/// `tried`.
pub(super) fn of_losses(
    nodes: usize,
    wanted: MaxLost,
    tried: MaxLost,
    cut_short: bool,
) -> Vec<Diagnostic> {
    let mut notes = Vec::new();
    let mut add = |note: Diagnostic, lost: usize| {
        notes.push(note.value("lost", lost).value("nodes", nodes));
    };
    if tried.at_once < wanted.at_once {
        add(Diagnostic::note("larger-losses-over-budget"), tried.at_once);
    }
    // Sequences are never longer than the sets that are lost at once. The note above covers that
    // cause.
    if tried.in_sequence < wanted.in_sequence.min(tried.at_once) {
        add(
            Diagnostic::note("longer-losses-over-budget"),
            tried.in_sequence,
        );
    }
    if cut_short {
        add(Diagnostic::note("some-losses-over-budget"), tried.at_once);
    }
    notes
}

/// What the search for the cut sequences of `services`, up to `order` faults, has omitted.
pub(super) fn of_cuts(services: &[&str], result: &GroupCuts, order: usize) -> Vec<Diagnostic> {
    let cuts = &result.cuts;
    let mut notes = Vec::new();
    if cuts.complete_to < order {
        let note = match (result.over_budget, cuts.complete_to) {
            (true, 0) => Diagnostic::note("single-faults-over-budget"),
            (true, 1) => Diagnostic::note("fault-pairs-over-budget"),
            (true, order) => Diagnostic::note("cut-sequences-over-budget").value("order", order),
            (false, order) => Diagnostic::note("cut-sequences-too-many")
                .value("tried", cuts.tries)
                .value("faults", cuts.faults.len())
                .value("order", order),
        };
        notes.push(note.services(services));
    }
    if !result.sampled.is_empty() {
        let note = Diagnostic::note("fault-outcomes-sampled").services(services);
        notes.push(note.value("events", &result.sampled));
    }
    notes
}
