//! What more servers would do, where no step to a dearer design says so.

use super::Compared;
use crate::analysis::decision::{Decision, DecisionRule, DesignFigures};
use crate::report::text::decision::table::has_data_costs;
use crate::report::text::decision::{floor, name};
use crate::report::text::fact::{Fact, Topic};
use crate::report::text::{forecast, numbers};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_engine::estimate::independent_difference;
use quorate_runner::record::RunOutcome;

/// The root cause that a further server may well remove.
const OVERLAPPING_CRASHES: &str = "overlapping_crashes";
/// A gain below this share of a design's cost is no reason to revisit the choice.
const SMALL_GAIN: f64 = 0.1;

/// That the design of a refuted claim has more downtime than the same software on fewer servers.
pub(super) fn is_worse(compared: &Compared<'_>, decision: &Decision) -> Option<Diagnostic> {
    let index = compared.refuted_design()?;
    let (claimed, nodes) = (&decision.designs[index], compared.designs[index].nodes);
    let is_smaller = |(design, run): &(&DesignFigures, &RunOutcome)| {
        design.is_ranked && design.systems == claimed.systems && run.nodes < nodes
    };
    let smaller = decision
        .designs
        .iter()
        .zip(compared.designs)
        .filter(is_smaller);
    let (smallest, _) = smaller.min_by_key(|(_, run)| run.nodes)?;
    let (more, less) = (claimed.downtime_s_per_year?, smallest.downtime_s_per_year?);
    let factor = more.estimate / less.estimate;
    (independent_difference(&more, &less).low > 0.0 && factor.is_finite()).then(|| {
        message("compare-more-is-worse")
            .value("larger", name(claimed))
            .value("smaller", name(smallest))
            .value("factor", forecast::number(factor))
    })
}

/// If the recommended design is the dearest of several sizes: why it is enough, and when a larger one may pay.
pub(super) fn not_compared(compared: &Compared<'_>, decision: &Decision) -> Vec<Fact> {
    let Some(index) = decision.recommended_index() else {
        return Vec::new();
    };
    let (chosen, run) = (&decision.designs[index], &compared.designs[index]);
    let has_dearer = (decision.designs.iter()).any(|it| it.cost_per_year > chosen.cost_per_year);
    let has_sizes = compared.designs.iter().any(|it| it.nodes != run.nodes);
    if has_dearer || !has_sizes {
        return Vec::new();
    }
    if decision.rule == DecisionRule::Targets {
        return vec![Topic::Why.always(message("compare-no-larger-needed"))];
    }
    let Some(most) = most_to_save(compared, decision, index) else {
        return Vec::new();
    };
    let losses = money(most, decision);
    if Some(most / SMALL_GAIN) < chosen.cost_per_year {
        let sentence = message("compare-larger-saves-little");
        return vec![Topic::Why.always(sentence.value("losses", losses))];
    }
    let is_enough = (chosen.failures_tolerated > Some(0)).then(|| {
        let carries_peak = chosen.utilisation_one_lost.is_some_and(|load| load <= 1.0);
        let sentence = message("compare-large-enough").value("design", name(chosen));
        Topic::Why.always(sentence.value("carries_peak", carries_peak))
    });
    let limit = message("compare-no-larger").value("losses", losses);
    let limit = limit.value("has_data", has_data_costs(decision));
    let gain = gain_from_overlaps(decision, chosen, run).unwrap_or(limit);
    is_enough
        .into_iter()
        .chain([Topic::Revisit.always(gain)])
        .collect()
}

/// The yearly cost of a design's lost data, and of the downtime that more nodes could remove.
fn most_to_save(compared: &Compared<'_>, decision: &Decision, index: usize) -> Option<f64> {
    let chosen = &decision.designs[index];
    let remaining = cost_of(floor::seconds(decision, compared.designs, index)?, decision)?;
    Some((chosen.total_cost_per_year? - chosen.cost_per_year? - remaining).max(0.0))
}

/// What surviving a second loss would be worth, if such losses are the main cause.
fn gain_from_overlaps(
    decision: &Decision,
    chosen: &DesignFigures,
    run: &RunOutcome,
) -> Option<Diagnostic> {
    let causes = run.service(&decision.service)?.expected_causes();
    let main_cause = causes.root_causes.first()?;
    if main_cause.kind != OVERLAPPING_CRASHES || chosen.failures_tolerated != Some(1) {
        return None;
    }
    let seconds = main_cause.share * chosen.downtime_s_per_year?.estimate;
    let worth = money(cost_of(seconds, decision)?, decision);
    let sentence = message("compare-larger-may-pay").value("worth", worth);
    Some(sentence.value("time", forecast::duration(seconds)))
}

fn cost_of(downtime_s: f64, decision: &Decision) -> Option<f64> {
    Some(
        decision
            .prices?
            .of_downtime(downtime_s / Nanos::SECONDS_PER_YEAR),
    )
}

fn money(amount: f64, decision: &Decision) -> String {
    numbers::money_in(numbers::rounded(amount, 2), &decision.currency)
}
