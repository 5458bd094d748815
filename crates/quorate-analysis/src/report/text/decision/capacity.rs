//! The sentences of a decision on designs that do not carry their demand.

use super::name;
use crate::analysis::decision::{Decision, DesignFigures, ServersNeeded, TargetStatus};
use crate::analysis::stated_goals::PeakAfterLoss;
use crate::report::text::layout::listed;
use crate::report::text::{forecast, numbers};
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::scenario::question::Lost;
use quorate_runner::experiments::load::state::exceeds;

/// The designs that the peak rules out, and what the `subject` lacks.
pub(super) fn sentences(decision: &Decision, subject: &DesignFigures) -> Vec<Diagnostic> {
    let ranked = || decision.designs.iter().filter(|design| design.is_ranked);
    let overloaded = Vec::from_iter(ranked().filter(|design| design.is_overloaded()).map(name));
    let mut sentences = Vec::from_iter(match overloaded.len() {
        0 => None,
        count if count == ranked().count() => Some(message("decision-all-overloaded")),
        _ => Some(message("decision-overloaded").value("designs", listed(&overloaded))),
    });
    if subject.lacks_capacity() {
        sentences.extend(shortfall(subject).filter(|_| !subject.is_overloaded()));
        sentences.extend(cure(decision, subject));
        return sentences;
    }
    // Of the designs that fail only after the loss, the largest is the one that the reader will ask about.
    let is_tempting = |design: &&DesignFigures| {
        design.lacks_capacity()
            && !design.is_overloaded()
            && design.cost_per_year < subject.cost_per_year
    };
    let cost = |design: &DesignFigures| design.cost_per_year.unwrap_or_default();
    let nearest = ranked()
        .filter(is_tempting)
        .max_by(|a, b| cost(a).total_cmp(&cost(b)));
    if let Some((nearest, sentence)) = nearest.zip(nearest.and_then(shortfall)) {
        // That smaller designs fall short too needs no sentence.
        let mut overloaded = ranked().filter(|design| design.is_overloaded());
        if overloaded.all(|design| cost(design) < cost(nearest)) {
            sentences.clear();
        }
        sentences.push(sentence);
    }
    sentences.extend(overload_after_loss(subject).map(|share| {
        let sentence = match &subject.busiest_tier {
            Some(tier) => message("decision-tier-overloaded").value("tier", tier),
            None => message("decision-overloaded-one-lost").value("design", name(subject)),
        };
        sentence.value("share", numbers::utilisation(share))
    }));
    sentences
}

/// The utilisation with one node lost, if it exceeds the capacity.
pub(super) fn overload_after_loss(design: &DesignFigures) -> Option<f64> {
    design
        .utilisation_one_lost
        .filter(|share| exceeds(*share, 1.0))
}

/// A loss as the end of a sentence.
pub(super) fn loss(lost: Lost) -> Diagnostic {
    match lost {
        Lost::Nodes(0) => message("decision-loss-none"),
        Lost::Nodes(count) => message("decision-loss-servers").value("count", count),
        area => message("decision-loss-area").value("is_zone", area == Lost::Zone),
    }
}

/// Why a design does not carry its peak after the loss.
fn shortfall(design: &DesignFigures) -> Option<Diagnostic> {
    let peak = design
        .peak_after_loss
        .filter(|peak| peak.status != TargetStatus::Met)?;
    let sentence = match peak.utilisation {
        _ if peak.status == TargetStatus::Undecided => message("decision-peak-unknown"),
        None => message("decision-peak-down"),
        Some(share) if exceeds(share, peak.limit) => above_limit(design)
            .value("share", numbers::utilisation(share))
            .value("limit", peak.limit),
        Some(_) => message("decision-peak-too-slow"),
    };
    Some(
        sentence
            .value("design", name(design))
            .value("loss", loss(peak.lost)),
    )
}

/// The table has today's peak, so the sentence must say if its figure is that of a higher one to come.
fn above_limit(design: &DesignFigures) -> Diagnostic {
    match design.utilisation_in_planning_year.zip(design.utilisation) {
        Some((later, today)) if exceeds(later, today) => message("decision-later-peak-above-limit"),
        _ => message("decision-peak-above-limit"),
    }
}

fn cure(decision: &Decision, design: &DesignFigures) -> Option<Diagnostic> {
    let factor = |peak: PeakAfterLoss| Some(peak.utilisation? / peak.limit);
    match (&decision.servers_needed, design.peak_after_loss) {
        (Some(ServersNeeded::More(groups)), _) => {
            let is_only_tier = groups.len() == 1 && design.busiest_tier.is_none();
            let size = |(group, count): &(String, u64)| {
                if is_only_tier {
                    return message("plan-size").value("count", *count);
                }
                message("decision-group-size")
                    .value("count", *count)
                    .value("group", group)
            };
            Some(
                message("decision-needs-servers")
                    .value("sizes", Vec::from_iter(groups.iter().map(size))),
            )
        }
        (Some(ServersNeeded::Larger), Some(peak)) if factor(peak) > Some(1.0) => {
            // Rounding down would name a server that is still too small.
            let factor = (factor(peak)? * 10.0).ceil() / 10.0;
            Some(message("decision-needs-larger").value("factor", forecast::number(factor)))
        }
        (_, Some(peak)) if peak.is_down() && !design.is_overloaded() => {
            Some(message("decision-accept-loss"))
        }
        _ => {
            let share = design.utilisation_in_planning_year.or(design.utilisation);
            let sentence = match &design.busiest_tier {
                Some(tier) => message("decision-relieve-tier").value("tier", tier),
                None => message("decision-relieve"),
            };
            Some(sentence.value(
                "share",
                numbers::utilisation(share.filter(|_| design.is_overloaded())?),
            ))
        }
    }
}
