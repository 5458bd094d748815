//! The sentences of a decision: the choice, the price of each step, overload and lost writes.

use super::table::{break_even, has_step_row};
use super::{Standing, label, name};
use crate::analysis::decision::{Decision, DesignFigures, TargetStatus};
use crate::diagnostic::{Diagnostic, Language, message};
use crate::report::text::layout::listed;
use crate::report::text::{digits, forecast};
use crate::sort::Sort;

/// Two designs whose downtimes differ by less than this share are alike.
const ALIKE: f64 = 1e-6;
/// From this factor on the downtime, a step is called worse and not just useless.
const WORSE: f64 = 1.5;

pub(super) fn of(decision: &Decision, language: Language) -> (Standing, Vec<Diagnostic>) {
    let ranked = || decision.designs.iter().filter(|one| one.is_ranked);
    let chosen = (decision.recommended.as_ref()).and_then(|name| decision.design(name));
    let disagreement = disagreement(decision, language);
    let (standing, mut sentences, subject) = match chosen {
        Some(chosen) => {
            let choice = match disagreement {
                Some(_) => message("decision-choose-for").value(
                    "service",
                    label(&decision.service, &decision.label, language),
                ),
                None => message("decision-choose"),
            };
            let doubts = Vec::from_iter(disagreement.into_iter().chain(doubts(decision, chosen)));
            let standing = match doubts.is_empty() && overload(decision, Some(chosen)).is_empty() {
                true => Standing::Clear,
                false => Standing::Open,
            };
            let choice = choice.value("design", name(chosen));
            (standing, [vec![choice], doubts].concat(), Some(chosen))
        }
        None if disagreement.is_some() => {
            let sentences = disagreement
                .into_iter()
                .chain([message("decision-name-service")]);
            let sentences = sentences.chain(overload(decision, None));
            return (
                Standing::Open,
                sentences
                    .chain(ranked().filter_map(lost_writes).take(2))
                    .collect(),
            );
        }
        None if decision.interrupted => return (Standing::Open, vec![message("compare-partial")]),
        None if decision.needs_price.is_some() => {
            let open = decision
                .needs_price
                .as_ref()
                .and_then(|name| decision.design(name));
            let sentence = |design: &DesignFigures| {
                message("decision-needs-price")
                    .value("design", name(design))
                    .value("parts", &design.unpriced)
            };
            (Standing::Open, Vec::from_iter(open.map(sentence)), open)
        }
        None if ranked().count() < 2 => {
            let names = Vec::from_iter(ranked().map(name));
            let alone = match names.is_empty() {
                true => message("compare-incomparable"),
                false => message("compare-alone").value("designs", names),
            };
            (Standing::Open, vec![alone], ranked().next())
        }
        None => {
            let key = |one: &&DesignFigures| {
                let recovery = one.disaster_recovery.iter().flat_map(|data| data.targets());
                let missed = recovery.filter(|(.., status)| *status != TargetStatus::Met);
                (one.targets, missed.count(), share(decision, one).to_bits())
            };
            let closest = ranked().min_by_key(key);
            let (standing, sentence) = match closest.and_then(|one| one.targets) {
                Some(TargetStatus::Undecided) => (Standing::Open, message("decision-none-proven")),
                _ => (Standing::Missed, message("decision-none-meets")),
            };
            (
                standing,
                vec![sentence.value("design", closest.map(name))],
                closest,
            )
        }
    };
    sentences.extend(steps(decision, subject, language));
    sentences.extend(chosen.and_then(|chosen| same_price(decision, chosen)));
    sentences.extend(overload(decision, subject));
    sentences.extend(subject.and_then(lost_writes));
    (standing, sentences)
}

/// The downtime by which a design is judged, in any unit.
fn share(decision: &Decision, design: &DesignFigures) -> f64 {
    let judged = match decision.is_by_requests {
        true => design.failed_share,
        false => design.downtime_s_per_year,
    };
    judged.map_or(f64::INFINITY, |one| one.estimate.abs())
}

/// Two services that prefer different designs.
fn disagreement(decision: &Decision, language: Language) -> Option<Diagnostic> {
    let named = |design: &Option<String>| decision.design(design.as_ref()?).map(name);
    let other = decision
        .other_services
        .iter()
        .find(|other| other.prefers.is_some())?;
    let sentence = (message("compare-disagree-example")
        .value("design", named(&decision.best_for_service)?))
    .value(
        "service",
        label(&decision.service, &decision.label, language),
    )
    .value("other_design", named(&other.prefers)?);
    Some(sentence.value(
        "other_service",
        label(&other.service, &other.label, language),
    ))
}

/// Why the chosen design may not be the right one.
fn doubts(decision: &Decision, chosen: &DesignFigures) -> impl Iterator<Item = Diagnostic> {
    let rival = (decision.close_rival.as_ref()).and_then(|rival| decision.design(rival));
    let close = |rival| message("decision-close-call").value("design", name(rival));
    let cost = |one: &DesignFigures| one.total_cost_per_year.or(one.cost_per_year);
    let may_do = |one: &&DesignFigures| {
        one.targets == Some(TargetStatus::Undecided) && cost(one) < cost(chosen)
    };
    let undecided = (decision.designs.iter().find(may_do))
        .map(|one| message("decision-cheaper-undecided").value("design", name(one)));
    rival.map(close).into_iter().chain(undecided)
}

/// Every step, or with many designs the steps to and from the `subject`.
fn steps(
    decision: &Decision,
    subject: Option<&DesignFigures>,
    language: Language,
) -> Vec<Diagnostic> {
    let mut designs = Vec::from_iter(&decision.designs);
    let cost = |one: &DesignFigures| one.cost_per_year.unwrap_or_default();
    designs.order_by(|a, b| {
        (cost(a).total_cmp(&cost(b))).then(share(decision, a).total_cmp(&share(decision, b)))
    });
    if has_step_row(decision) {
        let next = designs
            .iter()
            .find(|one| subject.is_some_and(|own| cost(one) > cost(own)));
        designs = subject.into_iter().chain(next.copied()).collect();
    }
    let sentence = |to: &DesignFigures| {
        let step = to.step.as_ref()?;
        let from = decision.design(&step.from)?;
        let loads = to.utilisation_one_lost.zip(from.utilisation_one_lost);
        let adds_capacity = loads.is_some_and(|(to, from)| to < 0.99 * from);
        let factor = share(decision, to) / share(decision, from);
        let sentence = match break_even(step, language) {
            Some(price) => (message("decision-step-pays").value("price", price))
                .value("currency", &decision.currency),
            None if step.saved_s_per_year.estimate != 0.0 && step.saved_s_per_year.high > 0.0 => {
                message("decision-step-unmeasured").value("capacity", adds_capacity)
            }
            None if step.saved_s_per_year.high < 0.0 && factor.is_finite() && factor >= WORSE => {
                (message("decision-step-worse").value("capacity", adds_capacity))
                    .value("factor", forecast::number(factor))
            }
            None => message("decision-step-useless").value("capacity", adds_capacity),
        };
        Some(sentence.value("from", name(from)).value("to", name(to)))
    };
    designs.into_iter().filter_map(sentence).collect()
}

/// The best other design of the same price.
fn same_price(decision: &Decision, chosen: &DesignFigures) -> Option<Diagnostic> {
    chosen.cost_per_year?;
    let is_peer =
        |one: &&DesignFigures| one.cost_per_year == chosen.cost_per_year && one.name != chosen.name;
    let peers = decision.designs.iter().filter(is_peer);
    let peer = peers.min_by(|a, b| share(decision, a).total_cmp(&share(decision, b)))?;
    let ratio = share(decision, peer) / share(decision, chosen);
    let sentence = match ratio {
        _ if decision.close_rival.is_some() => return None,
        _ if ratio.is_nan() || (ratio - 1.0).abs() < ALIKE => message("decision-same"),
        1.0..2.0 => message("decision-peer-share").value("share", forecast::percent(ratio - 1.0)),
        2.0..f64::INFINITY => {
            message("decision-peer-factor").value("factor", forecast::number(ratio))
        }
        _ => return None,
    };
    Some(sentence.value("design", name(peer)))
}

/// The designs that are overloaded with all nodes up, or else the `subject` with one node lost.
fn overload(decision: &Decision, subject: Option<&DesignFigures>) -> Vec<Diagnostic> {
    let overloaded = decision.designs.iter().filter(|one| one.is_overloaded());
    let overloaded = Vec::from_iter(overloaded.map(name));
    let always = match overloaded.len() {
        0 => None,
        count if count == decision.designs.iter().filter(|one| one.is_ranked).count() => {
            Some(message("decision-all-overloaded"))
        }
        _ => Some(message("decision-overloaded").value("designs", listed(&overloaded))),
    };
    let after_loss = subject.filter(|one| !one.is_overloaded()).and_then(|one| {
        let share = one.utilisation_one_lost.filter(|share| *share > 1.0)?;
        let sentence = match &one.busiest_tier {
            Some(tier) => message("decision-tier-overloaded").value("tier", tier),
            None => message("decision-overloaded-one-lost").value("design", name(one)),
        };
        Some(sentence.value("share", digits::utilisation(share)))
    });
    always.into_iter().chain(after_loss).collect()
}

fn lost_writes(design: &DesignFigures) -> Option<Diagnostic> {
    let per_year = design
        .lost_writes_per_year
        .filter(|one| one.estimate > 0.0)?;
    let sentence = message("decision-loses-writes").value("design", name(design));
    Some(sentence.value("frequency", digits::frequency(&per_year)))
}
