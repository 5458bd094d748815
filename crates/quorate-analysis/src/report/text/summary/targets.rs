//! What the summaries of `advise`, `plan`, `solve-for`, `slo` and `load` share: targets, prices and
//! cautions.

use super::Summary;
use super::design::{IMPORTANT_NOTES, is_unplaced_demand, listed, merge_by_code, short_form};
use crate::analysis::latency_target::LatencyGoal;
use crate::analysis::meaning::Meaning;
use crate::analysis::plan::TargetKind;
use crate::analysis::planning_year::BusiestDay;
use crate::report::document::Tone;
use crate::report::text::numbers::{self, trimmed_percent};
use crate::report::text::target;
use quorate_core::diagnostic::{Diagnostic, Severity, Wording, message};
use quorate_core::sort::Sort;
use quorate_engine::estimate::Estimate;
use quorate_runner::design::description::Description;

/// A target as it was typed: `99.99% availability`.
pub(super) fn target(share: f64, means: Meaning) -> Diagnostic {
    message("target-availability")
        .value("percent", trimmed_percent(share))
        .value("is_time", means == Meaning::Time)
}

/// The availability target unless it is only implied, and the latency objective.
pub(super) fn stated(share: f64, means: Meaning, latency: Option<LatencyGoal>) -> Vec<Diagnostic> {
    let availability = has_availability(latency).then(|| target(share, means));
    let latency = latency.map(|goal| goal.objective.phrase());
    availability.into_iter().chain(latency).collect()
}

pub(super) fn has_availability(latency: Option<LatencyGoal>) -> bool {
    latency.is_none_or(|goal| !goal.is_only_target)
}

/// What a design reaches: its `availability`, the requests in time, or both.
pub(super) fn reached(
    availability: String,
    latency: Option<LatencyGoal>,
    missed: Option<Estimate>,
    wording: Wording,
) -> String {
    let Some((goal, missed)) = latency.zip(missed) else {
        return availability;
    };
    let words = reached_in_time(goal);
    let in_time = self::availability(&missed, goal.objective.share);
    words
        .value("availability", availability)
        .value("in_time", in_time)
        .text(wording)
}

/// The phrase of [`reached`] with a latency objective. It takes `in_time` and `availability`.
pub(super) fn reached_in_time(goal: LatencyGoal) -> Diagnostic {
    goal.objective.about(if goal.is_only_target {
        "target-reached-latency"
    } else {
        "target-reached-both"
    })
}

/// Says which of several targets decides the answer.
pub(super) fn binding(kind: TargetKind) -> Diagnostic {
    match kind {
        TargetKind::Latency => message("target-latency-binds"),
        TargetKind::PeakLatency => message("target-peak-latency-binds"),
        _ => message("target-availability-binds"),
    }
}

/// Says for which day the busiest hour is judged.
pub(super) fn busiest_day(busiest: BusiestDay) -> Diagnostic {
    message("year-busiest-day")
        .value("day", busiest.day)
        .value("factor", busiest.factor)
}

/// The reason why a latency objective cannot be met, if there is one.
pub(super) fn unreachable(diagnostics: &[Diagnostic]) -> Option<&Diagnostic> {
    diagnostics
        .iter()
        .find(|note| note.is("latency-unreachable"))
}

/// The header of a column of availabilities.
pub(super) fn availability_header(means: Meaning) -> Diagnostic {
    match means {
        Meaning::Time => message("column-availability"),
        Meaning::Requests => message("target-column-request-availability"),
    }
}

/// An availability, with more digits where rounding would put it below a target that it meets.
pub(crate) fn availability(down: &Estimate, goal: f64) -> String {
    let text = numbers::availability(down);
    if down.high <= 1.0 - goal {
        target::not_below(text, down, goal)
    } else {
        text
    }
}

/// Says first of all that a result is partial.
pub(super) fn note_interruption(summary: &mut Summary, is_interrupted: bool) {
    if is_interrupted {
        summary.verdict(Tone::Undecided, &message("target-interrupted"));
    }
}

/// Adds the warnings among `diagnostics`, in their short forms.
pub(super) fn add_warnings<'a>(
    summary: &mut Summary,
    diagnostics: impl IntoIterator<Item = &'a Diagnostic>,
    design: &Description,
) {
    let language = summary.language();
    let matters = |note: &&Diagnostic| {
        // The verdict has said that an objective is unreachable.
        note.severity != Severity::Note && !note.is("latency-unreachable")
            || note.is("target-service-applies")
            || IMPORTANT_NOTES.contains(&note.code.as_str()) && !note.is_about_input()
    };
    let mut merged = merge_by_code(diagnostics.into_iter().filter(matters));
    // Warnings about the input were printed when it was read.
    merged.order_by_key(|note| note.is_about_input() && !is_unplaced_demand(note));
    for warning in merged {
        let names = warning.services.iter();
        let mut labels: Vec<&str> = names.map(|name| design.label(name, language)).collect();
        labels.dedup();
        match short_form(&warning).filter(|_| !labels.is_empty()) {
            Some(short) => summary.caution(&short.value("subject", listed(&labels))),
            None if warning.is("overload-assumes-cancelling")
                || warning.is("design-risks-data") =>
            {
                summary.grave_caution(&warning)
            }
            None => summary.caution(&warning),
        }
    }
}

/// Says that the load may be on the wrong nodes, ahead of what follows from that.
pub(super) fn caution_if_demand_unplaced(summary: &mut Summary, diagnostics: &[Diagnostic]) {
    let warnings = diagnostics.iter().filter(|note| is_unplaced_demand(note));
    summary.add_cautions(warnings);
}

/// Says that the figures of a static k-of-n model are no basis for a decision.
pub(super) fn caution_if_static(summary: &mut Summary, design: &Description) {
    if design.is_static {
        summary.caution(&message("target-static-model"));
    }
}
