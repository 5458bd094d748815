//! The sentences of a decision on why another size, or another design of the same price, is not chosen.

use super::name;
use super::table::{break_even, has_step_row};
use crate::analysis::decision::{Decision, DesignFigures, loses_clearly_more};
use crate::report::text::fact::{Fact, Shown, Topic};
use crate::report::text::{forecast, numbers};
use quorate_core::diagnostic::{Diagnostic, Language, message};
use quorate_core::sort::Sort;
use quorate_engine::estimate::{Estimate, independent_difference};

/// A design adds capacity if it lowers the utilisation below this share of the other's.
const ADDS_CAPACITY: f64 = 0.99;
/// Downtimes that differ by less than this fraction count as equal.
const EQUAL_WITHIN: f64 = 1e-6;
/// From this factor on the downtime, a step is called worse and not just useless.
const WORSE: f64 = 1.5;

/// Every step from a cheaper to a dearer design; with many designs, the steps to and from the `subject`.
pub(super) fn facts(decision: &Decision, subject: &DesignFigures, language: Language) -> Vec<Fact> {
    let mut designs = Vec::from_iter(&decision.designs);
    let cost = |design: &DesignFigures| design.cost_per_year.unwrap_or_default();
    designs.order_by(|a, b| {
        cost(a)
            .total_cmp(&cost(b))
            .then(a.judged_s().total_cmp(&b.judged_s()))
    });
    let next = designs.iter().find(|design| cost(design) > cost(subject));
    let next = next.copied();
    if has_step_row(decision) {
        designs = [subject].into_iter().chain(next).collect();
    }
    let fact = |to: &DesignFigures| {
        // Every reader asks why the next size is not chosen.
        let is_next = next.is_some_and(|next| next.name == to.name);
        let shown = if is_next {
            Shown::Always
        } else if to.name == subject.name && decision.recommended.is_some() {
            Shown::IfRoom
        } else {
            Shown::InDetails
        };
        let is_from_subject = to
            .step
            .as_ref()
            .is_some_and(|step| step.from == subject.name);
        let sentence = if is_next && !is_from_subject {
            beyond_choice(decision, subject, to)?
        } else {
            sentence(decision, to, is_next, language)?
        };
        Some(Topic::Why.with(shown, sentence))
    };
    designs.into_iter().filter_map(fact).collect()
}

/// The step from the choice to the next size, where the stored step begins at another design.
fn beyond_choice(
    decision: &Decision,
    from: &DesignFigures,
    to: &DesignFigures,
) -> Option<Diagnostic> {
    if decision.is_by_requests || to.lacks_capacity() {
        return None;
    }
    let saved = independent_difference(&from.downtime_s_per_year?, &to.downtime_s_per_year?);
    let sentence = if saved.low > 0.0 {
        saving(decision, from, to, saved.estimate)?
    } else {
        without_gain(from, to, saved)
    };
    Some(sentence.value("from", name(from)).value("to", name(to)))
}

fn saving(
    decision: &Decision,
    from: &DesignFigures,
    to: &DesignFigures,
    saved_s: f64,
) -> Option<Diagnostic> {
    let extra = to.cost_per_year? - from.cost_per_year?;
    let sentence = message("decision-step-saves").value("saved", forecast::duration(saved_s));
    Some(sentence.value("cost", numbers::money_in(extra, &decision.currency)))
}

/// What the step to a design gains. `is_next` marks the step beyond the choice.
fn sentence(
    decision: &Decision,
    to: &DesignFigures,
    is_next: bool,
    language: Language,
) -> Option<Diagnostic> {
    let step = to.step.as_ref().filter(|_| !to.lacks_capacity())?;
    // A step from a design that is ruled out is no choice.
    let from = decision
        .design(&step.from)
        .filter(|from| !from.lacks_capacity())?;
    let saved = step.saved_s_per_year;
    let sentence = match break_even(step, language) {
        // The band has the price at which it pays.
        Some(_) if decision.price_band.is_some() && is_next && saved.low > 0.0 => {
            saving(decision, from, to, saved.estimate)?
        }
        Some(_) if decision.price_band.is_some() && !is_next => return None,
        // Beside a target, it is the data that makes this step pay.
        Some(_) if from.loses_by_lost_writes => return None,
        Some(price) => message("decision-step-pays")
            .value("price", price)
            .value("currency", &decision.currency),
        None => without_gain(from, to, saved),
    };
    Some(sentence.value("from", name(from)).value("to", name(to)))
}

/// A step that is not shown to save any downtime.
fn without_gain(from: &DesignFigures, to: &DesignFigures, saved: Estimate) -> Diagnostic {
    let loads = to.utilisation_one_lost.zip(from.utilisation_one_lost);
    let adds_capacity = loads.is_some_and(|(to, from)| to < ADDS_CAPACITY * from);
    let factor = to.judged_s() / from.judged_s();
    let sentence = if saved.estimate != 0.0 && saved.high > 0.0 {
        message("decision-step-unmeasured")
    } else if saved.high < 0.0 && factor.is_finite() && factor >= WORSE {
        message("decision-step-worse").value("factor", forecast::number(factor))
    } else {
        message("decision-step-useless")
    };
    sentence.value("capacity", adds_capacity)
}

/// The best other design of the same price.
pub(super) fn same_price(decision: &Decision, chosen: &DesignFigures) -> Option<Diagnostic> {
    chosen.cost_per_year?;
    let is_peer = |design: &&DesignFigures| {
        design.cost_per_year == chosen.cost_per_year
            && design.name != chosen.name
            && design.is_sound()
            && !loses_clearly_more(design.lost_writes(), chosen.lost_writes())
    };
    let peers = decision.designs.iter().filter(is_peer);
    let peer = peers.min_by(|a, b| a.judged_s().total_cmp(&b.judged_s()))?;
    let ratio = peer.judged_s() / chosen.judged_s();
    let sentence = match ratio {
        _ if decision.close_rival.is_some() => return None,
        _ if ratio.is_nan() || (ratio - 1.0).abs() < EQUAL_WITHIN => message("decision-same"),
        1.0..2.0 => message("decision-peer-share").value("share", forecast::percent(ratio - 1.0)),
        2.0..f64::INFINITY => {
            message("decision-peer-factor").value("factor", forecast::number(ratio))
        }
        _ => return None,
    };
    Some(sentence.value("design", name(peer)))
}
