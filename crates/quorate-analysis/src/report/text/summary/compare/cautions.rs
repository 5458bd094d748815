//! The cautions of a comparison: those that could change the choice, each once for all its designs.

use super::Compared;
use crate::analysis::decision::Decision;
use crate::report::text::decision::table::limits;
use crate::report::text::layout::all_services;
use crate::report::text::summary::{Summary, design};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::grouping::group_entry;
use quorate_core::sort::Sort;
use quorate_runner::record::RunOutcome;

/// Delayed requests get a caution if, counted as failed, they would add this share of the downtime, and this
/// many seconds a year.
const DELAYED_SHARE: f64 = 0.25;
const DELAYED_S: f64 = 60.0;
/// Cautions that the designs do not answer the same question.
const UNEQUAL: [&str; 9] = [
    "compare-spared-causes",
    "compare-availability-stated",
    "compare-unpaid-on-call",
    "compare-unpaid-staff",
    "compare-missing-operator",
    "compare-missing-rules",
    "compare-without-client-path",
    "compare-main-service-guessed",
    "design-resized-differs",
];

/// Effects of a resize that involve no guess.
const ROUTINE_EFFECTS: [&str; 4] = [
    "design-resized-hosts-added",
    "design-resized-hosts-removed",
    "design-resized-has-all",
    "design-resized-parameter",
];

impl Compared<'_> {
    /// Whether a caution about a design bears on the choice. `--details` has the others too.
    fn could_change_choice(&self, design: usize, caution: &Diagnostic) -> bool {
        match caution.code.as_str() {
            // Its effect is in the figures.
            "primary-keeps-moving" => false,
            // The choice rests on the means, not on the ends of the ranges.
            "forecast-imprecise" => false,
            // The design that it suggests is in the table.
            "design-resized-differs" => !self
                .decision
                .is_some_and(|decision| decision.designs.iter().any(|design| design.has_witness)),
            "design-resized" if self.is_far_behind(design) => false,

            "design-resized" => {
                let list = caution.values.get("effects");
                let mut effects = list.and_then(|list| list.as_array()).into_iter().flatten();
                effects.any(|effect| !ROUTINE_EFFECTS.iter().any(|code| effect["code"] == *code))
            }
            "short-few-outages"
            | "short-long-outage"
            | "chain-unsolved"
            | "refined-to-bounds"
            | "forecast-mean-imprecise" => !self.is_far_behind(design),
            _ => true,
        }
    }
}

/// `shown` is the decision with only the designs of the table.
pub(super) fn add(summary: &mut Summary, compared: &Compared<'_>, shown: &Decision) {
    for limit in limits_of_choice(shown) {
        summary.grave_caution(&limit);
    }
    let designs = compared.designs;
    let mut order = Vec::from_iter(0..designs.len());
    let focus = compared.focus().map(|(index, _)| index);
    order.order_by_key(|index| Some(*index) != focus);
    let is_missing_designs = |note: &&Diagnostic| note.is("compare-interrupted");
    let remarks = designs.iter().flat_map(RunOutcome::remarks);
    summary.add_cautions(remarks.filter(is_missing_designs));
    caution_if_ranges_differ(summary, compared);
    // Designs with the same caution share a line.
    let mut cautions: Vec<(Diagnostic, Vec<usize>)> = Vec::new();
    for index in order {
        let notes = design::cautions(&designs[index], summary.language()).into_iter();
        for caution in notes
            .filter(|note| !is_missing_designs(&note) && compared.could_change_choice(index, note))
        {
            group_entry(&mut cautions, caution).push(index);
        }
    }
    let line = |(caution, concerned): &(Diagnostic, Vec<usize>)| {
        let names = compared.names(concerned);
        // A list that is cut short would hide that no design is exempt.
        let line = if concerned.len() == designs.len() && names.is("list-cut") {
            message("compare-caution-of-all")
        } else {
            message("compare-caution").value("designs", names)
        };
        line.value("text", caution)
    };
    // These say that the figures may not apply, or that the designs do not answer the same question.
    let (unequal, others): (Vec<_>, Vec<_>) = cautions
        .into_iter()
        .partition(|(note, _)| design::is_grave(note) || UNEQUAL.iter().any(|code| note.is(code)));
    unequal
        .iter()
        .for_each(|note| summary.grave_caution(&line(note)));
    caution_if_delayed(summary, compared);
    others.iter().for_each(|note| summary.caution(&line(note)));
    for service in all_services(designs) {
        let demands = designs
            .iter()
            .filter_map(|run| run.service(service)?.load.as_ref());
        let judged = demands.filter(|load| load.latency_objective.is_some());
        summary.add_cautions(judged.flat_map(|load| &load.latency_cautions));
    }
    if designs.iter().all(RunOutcome::is_arithmetic) {
        summary.caution(&message("run-static-model"));
    }
}

/// The limits of the figures, apart from an overload that the table gives as the reason against a design.
fn limits_of_choice(shown: &Decision) -> Vec<Diagnostic> {
    limits(shown, |design, warning| {
        let is_ruled_out = shown.recommended.is_some() && design.lacks_capacity();
        !(is_ruled_out && warning.is("decision-tolerance-ignores-load"))
    })
}

/// Names the designs without uncertainty, if others have a forecast.
fn caution_if_ranges_differ(summary: &mut Summary, compared: &Compared<'_>) {
    let designs = compared.designs;
    let real = (0..designs.len()).filter(|index| !designs[*index].is_claim_among(designs));
    let is_certain = |index: &usize| {
        let mut services = designs[*index].services.iter();
        services.all(|(_, service)| {
            service
                .experienced_forecast()
                .is_some_and(|range| range.low == range.high)
        })
    };
    let (certain, uncertain): (Vec<_>, Vec<_>) = real.partition(is_certain);
    if !certain.is_empty() && design::has_forecast(uncertain.iter().map(|index| &designs[*index])) {
        summary
            .caution(&message("compare-without-ranges").value("designs", compared.names(&certain)));
    }
}

/// Names the designs that would be notably worse if delayed requests counted as failed.
fn caution_if_delayed(summary: &mut Summary, compared: &Compared<'_>) {
    let designs = compared.designs;
    let is_delayed = |index: &usize| {
        let figures = compared.decision.map(|decision| &decision.designs[*index]);
        let downtime = figures.map_or(0.0, |figures| figures.judged_s() / Nanos::SECONDS_PER_YEAR);
        let notable = (DELAYED_SHARE * downtime).max(DELAYED_S / Nanos::SECONDS_PER_YEAR);
        // The verdict names an overloaded design, and a few delayed requests decide nothing.
        !figures.is_some_and(|figures| figures.is_overloaded())
            && design::delayed_without_limit(&designs[*index])
                .is_some_and(|delayed| delayed.high > notable)
    };
    let delayed = Vec::from_iter((0..designs.len()).filter(is_delayed));
    if !delayed.is_empty() {
        summary.caution(&message("compare-delayed").value("designs", compared.names(&delayed)));
    }
}
