//! The table of a comparison: the designs that are worth a look, and the figures that decide.

use super::Compared;
use super::weak_point::LoneServer;
use crate::analysis::decision::{Decision, DesignFigures};
use crate::report::document::{Cell, Table, Tone};
use crate::report::text::decision::table::rows;
use crate::report::text::decision::{Row, Weight, is_tempting, label, name, sentences};
use crate::report::text::layout::listed;
use crate::report::text::summary::{Summary, design};
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::grouping::distinct;
use quorate_core::sort::Sort;
use quorate_runner::record::RunOutcome;

/// The designs that stand side by side in a small terminal.
const SIDE_BY_SIDE: usize = 4;
/// Up to this many designs that the user has named are all shown.
const MAX_NAMED: usize = 6;

/// The indices of the designs that the summary shows, in their order.
pub(super) fn shown_designs(compared: &Compared<'_>, decision: &Decision) -> Vec<usize> {
    let all = Vec::from_iter(0..decision.designs.len());
    let index_of = |name: &String| (decision.designs.iter()).position(|one| one.name == *name);
    let of_cases = decision.cases.iter();
    let of_cases = of_cases.filter_map(|case| index_of(&case.decision.featured()?.1.name));
    let mut shown = Vec::from_iter(of_cases);
    if let Some((subject, _)) = decision.featured() {
        // These are named in the sentences.
        let band = decision.price_band.iter();
        let ends = band.flat_map(|band| band.from.iter().chain(&band.to));
        let named = ends.map(|end| &end.design).chain(&decision.close_rival);
        shown.extend(named.filter_map(index_of).chain([subject]));
        shown.extend(compared.claims().first().map(|(design, _)| *design));
        // Those that do not lose clearly come next, and then the neighbours, the next size first.
        let mut others = all.clone();
        others.order_by_key(|index| {
            let distance = (2 * index).abs_diff(2 * subject + 1);
            (*index != subject + 1, *index > subject, distance)
        });
        let is_open = |index: &usize| !loses_clearly(compared, decision, *index);
        shown.extend(others.iter().copied().filter(is_open));
        shown.order();
        shown.dedup();
        others.retain(|index| !shown.contains(index));
        others.truncate(SIDE_BY_SIDE.saturating_sub(shown.len()));
        shown.extend(others);
    }
    // A design that the user has named is no size that may be skipped.
    let has_room = all.len() <= MAX_NAMED && !decision.designs.iter().all(DesignFigures::is_size);
    if shown.is_empty() || has_room && decision.cases.is_empty() {
        return all;
    }
    shown.order();
    shown.dedup();
    shown
}

/// Whether a design is ruled out, misses its targets or costs more than the choice beyond doubt.
fn loses_clearly(compared: &Compared<'_>, decision: &Decision, index: usize) -> bool {
    let design = &decision.designs[index];
    let is_dearer = |(_, subject): (usize, &DesignFigures)| {
        subject.cost_per_year.is_some() && design.cost_per_year > subject.cost_per_year
    };
    // A reader will ask about a cheaper design that loses only by its data.
    let is_cheap_but_unsafe = |(_, subject): (usize, &DesignFigures)| {
        !design.data_risks.is_empty()
            && design.cost_per_year < subject.cost_per_year
            && is_tempting(design, subject)
    };
    let is_passed_over =
        design.loses_by_lost_writes || decision.featured().is_some_and(is_cheap_but_unsafe);
    !is_passed_over
        && (!design.is_sound()
            || !design.meets_targets()
            || decision.featured().is_some_and(is_dearer)
            || compared.is_far_behind(index))
}

/// `part` is the decision with only the `shown` designs.
pub(super) fn add(
    summary: &mut Summary,
    compared: &Compared<'_>,
    decision: &Decision,
    part: &Decision,
    shown: &[usize],
) {
    let wording = summary.wording;
    let names = Vec::from_iter(
        part.designs
            .iter()
            .map(|design| summary.text(&name(design))),
    );
    let chosen = part.recommended_index();
    let name_cell = |(index, name): (usize, String)| {
        let tone = if chosen == Some(index) {
            Tone::Chosen
        } else {
            Tone::Neutral
        };
        Cell::new(name).tone(tone)
    };
    let names = design::shortened_together(&names).into_iter().enumerate();
    let service = label(&decision.service, &decision.label, wording.language());
    let corner = message("compare-corner")
        .value("service", design::shortened(&service))
        .value("has_label", service != decision.service);
    let header = [corner.into()].into_iter().chain(names.map(name_cell));

    let mut figures = rows(part, wording);
    figures.retain(|row| matches!(row.weight, Weight::Decisive | Weight::Digest));
    let line = |row: Row| {
        let cells = if row.narrow.is_empty() {
            row.cells
        } else {
            row.narrow
        };
        Vec::from_iter([row.brief].into_iter().chain(cells).map(Cell::new))
    };
    let outage = summary.text(&message("decision-outage"));
    let outage_row = figures.iter().position(|row| row.brief == outage);
    let mut lines = Vec::from_iter(figures.into_iter().map(line));
    if let Some((server, above)) = LoneServer::of(compared, decision).zip(outage_row) {
        let runs = shown.iter().map(|index| &compared.designs[*index]);
        lines.insert(above + 1, server.row(runs, wording.language()));
    }
    let mut table = Table::new(header.collect(), lines);
    let legend = left_out(decision, shown).filter(|_| decision.cases.is_empty());
    let legend = Vec::from_iter(legend.into_iter().chain(other_nodes(compared, decision)));
    table.legend = Vec::from_iter((!legend.is_empty()).then(|| sentences(&legend, wording)));
    // Many designs fit better with a row each.
    if shown.len() > SIDE_BY_SIDE.max(table.rows.len()) {
        table = table.transposed();
        summary.keep_row(chosen);
    } else {
        // Every one of these figures bears on the choice.
        summary.max_rows = table.rows.len();
    }
    summary.table(table);
}

/// The nodes that every design has beside those in its name. Without them, its cost seems too high.
fn other_nodes(compared: &Compared<'_>, decision: &Decision) -> Option<Diagnostic> {
    let uncounted = |(design, run): (&DesignFigures, &RunOutcome)| {
        let named = design.size? + u64::from(design.has_witness);
        (run.nodes as u64).checked_sub(named)
    };
    match distinct(decision.designs.iter().zip(compared.designs).map(uncounted))[..] {
        [Some(count @ 1..)] => Some(message("compare-other-nodes").value("count", count)),
        _ => None,
    }
}

/// Names the designs that the table leaves out.
fn left_out(decision: &Decision, shown: &[usize]) -> Option<Diagnostic> {
    let designs = decision.designs.iter().enumerate();
    let (kept, others): (Vec<_>, Vec<_>) = designs.partition(|(index, _)| shown.contains(index));
    let costs = kept.iter().filter_map(|(_, design)| design.cost_per_year);
    let highest_cost = costs.reduce(f64::max);
    let is_useless = |(_, design): &(usize, &DesignFigures)| {
        let saves_nothing =
            (design.step.as_ref()).is_some_and(|step| step.saved_s_per_year.low <= 0.0);
        saves_nothing && design.cost_per_year > highest_cost
    };
    let sentence = if others.iter().all(is_useless) {
        message("compare-left-out-useless")
    } else {
        let is_eligible = |design: &DesignFigures| design.is_sound() && design.meets_targets();
        let lose_by_cost = others.iter().all(|(_, design)| is_eligible(design));
        message("compare-left-out").value("by_cost", lose_by_cost && decision.recommended.is_some())
    };
    let names = Vec::from_iter(others.iter().map(|(_, design)| name(design)));
    (!names.is_empty()).then(|| sentence.value("designs", listed(&names)))
}
