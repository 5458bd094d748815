//! The sentences of a decision: the choice, the prices at which it holds, and the remedy.

use super::{Standing, Verdict, band, capacity, label, name, safety, steps};
use crate::analysis::decision::{
    Decision, DecisionRule, DesignFigures, TargetStatus, downtime_cost,
};
use crate::report::changes;
use crate::report::text::fact::{Fact, Shown, Topic};
use crate::report::text::{forecast, numbers};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnostic, Language, Wording, message};
use quorate_runner::record::crash_outages::FailoverObstacle;

pub(super) fn of(decision: &Decision, wording: Wording) -> Verdict {
    let language = wording.language();
    let (mut verdict, subject) = answer(decision, language);
    let Some(subject) = subject else {
        return verdict;
    };
    let is_chosen = decision.recommended.is_some();
    verdict.lead.extend(needed_change(subject, language));
    let others = designs_with_change(decision, subject);
    verdict
        .facts
        .extend(others.map(|text| Topic::Note.always(text)));
    let band = band::sentence(decision);
    verdict
        .lead
        .extend(band.or_else(|| is_chosen.then(|| rule(decision))));

    let facts = &mut verdict.facts;
    let reasons = missed_goals(subject).chain(overridden(decision));
    facts.extend(reasons.map(|text| Topic::Why.always(text)));
    facts.extend(others_stopped_by_site_loss(subject).map(|text| Topic::Outage.always(text)));
    facts.extend(safety::risks(decision, subject));
    // Prices do not matter between designs that cannot serve their demand.
    if !subject.lacks_capacity() {
        facts.extend(steps::facts(decision, subject, language));
    }
    let peer = steps::same_price(decision, subject).filter(|_| is_chosen);
    facts.extend(peer.map(|text| Topic::Why.always(text)));
    let load = capacity::sentences(decision, subject).into_iter();
    facts.extend(load.map(|text| Topic::Load.always(text)));
    facts.extend(remedy(decision, language));
    facts.extend(safety::lost_writes(decision, subject, language));
    verdict
}

/// The first sentences, and the design that the others are about: the chosen one, or the one in its place.
fn answer(decision: &Decision, language: Language) -> (Verdict, Option<&DesignFigures>) {
    let ranked = || decision.designs.iter().filter(|design| design.is_ranked);
    let named = |name: &Option<String>| decision.design(name.as_ref()?);
    let disagreement = disagreement(decision, language);
    if let Some(chosen) = named(&decision.recommended) {
        let verdict = recommendation(decision, chosen, disagreement, language);
        return (verdict, Some(chosen));
    }
    if decision.interrupted {
        return (Verdict::open(vec![message("compare-partial")]), None);
    }
    if let Some(open) = named(&decision.needs_price) {
        let sentence = message("decision-needs-price")
            .value("design", name(open))
            .value("parts", &open.unpriced);
        return (Verdict::open(vec![sentence]), Some(open));
    }
    if ranked().count() < 2 {
        let alone = match ranked().next() {
            Some(only) => message("compare-alone").value("designs", [name(only)]),
            None => message("compare-incomparable"),
        };
        return (Verdict::open(vec![alone]), ranked().next());
    }
    // Earlier releases stored no closest design.
    let closest = named(&decision.closest)
        .or(ranked().min_by_key(|design| (design.targets, design.judged_s().to_bits())));
    let has_unsafe = ranked().any(|design| !design.data_risks.is_empty() && design.meets_targets());
    let (standing, sentence) = match closest.and_then(|design| design.targets) {
        Some(TargetStatus::Undecided) => (Standing::Open, message("decision-none-proven")),
        Some(TargetStatus::Missed) if has_unsafe => {
            (Standing::Missed, message("decision-no-safe-one-meets"))
        }
        Some(TargetStatus::Missed) => (Standing::Missed, message("decision-none-meets")),
        _ if decision.closest.is_none() => {
            let sentences = disagreement.into_iter();
            let sentences = sentences.chain([message("decision-name-service")]);
            return (Verdict::open(sentences.collect()), None);
        }
        _ => (Standing::Missed, message("decision-none-will-do")),
    };
    let verdict = Verdict {
        standing,
        ..Verdict::open(vec![sentence.value("design", closest.map(name))])
    };
    (verdict, closest)
}

/// What makes the choice the best, where no band of prices says so.
fn rule(decision: &Decision) -> Diagnostic {
    let mut ranked = decision.designs.iter().filter(|design| design.is_ranked);
    let sound = ranked.clone().filter(|design| design.is_sound()).count();
    match decision.rule {
        _ if sound == 1 => {
            let is_by_load = ranked.all(|design| design.is_sound() || design.lacks_capacity());
            message("decision-only-one-left").value("is_by_load", is_by_load)
        }
        DecisionRule::TotalCost => message("decision-by-total"),
        DecisionRule::Targets => message("decision-by-targets"),
        DecisionRule::Value => message("decision-rule-value"),
    }
}

/// Names the chosen design, and the reasons to doubt the choice.
fn recommendation(
    decision: &Decision,
    chosen: &DesignFigures,
    disagreement: Option<Diagnostic>,
    language: Language,
) -> Verdict {
    let choice = match disagreement {
        Some(_) => {
            let service = label(&decision.service, &decision.label, language);
            message("decision-choose-for").value("service", service)
        }
        None => message("decision-choose"),
    };
    let doubts = Vec::from_iter(disagreement.into_iter().chain(doubts(decision)));
    let standing = if doubts.is_empty() && capacity::overload_after_loss(chosen).is_none() {
        Standing::Clear
    } else {
        Standing::Open
    };
    // A column has no room to say what a witness is.
    let design = match chosen.size.filter(|_| chosen.has_witness) {
        Some(count) => message("decision-witness-explained").value("count", count),
        None => name(chosen),
    };
    Verdict {
        standing,
        lead: [vec![choice.value("design", design)], doubts].concat(),
        facts: Vec::new(),
    }
}

/// The setting that a design was given to meet its RPO.
fn needed_change(design: &DesignFigures, language: Language) -> Option<Diagnostic> {
    let change = design.needed_change.as_ref()?;
    let sentence = match changes::risk(&change.id, language) {
        Some(effect) => message("decision-with-effect").value("effect", effect),
        None => message("decision-named"),
    };
    let set = sentence.value("name", safety::settings(change));
    Some(message("decision-needs-change").value("set", set))
}

/// The designs that have that setting too, if not all do.
fn designs_with_change(decision: &Decision, design: &DesignFigures) -> Option<Diagnostic> {
    let change = design.needed_change.as_ref()?;
    let has_it = |other: &&DesignFigures| {
        (other.needed_change.as_ref()).is_some_and(|own| own.set == change.set)
    };
    let with_it = Vec::from_iter(decision.designs.iter().filter(has_it).map(name));
    (with_it.len() < decision.designs.len())
        .then(|| message("decision-some-need-change").value("designs", with_it))
}

fn others_stopped_by_site_loss(design: &DesignFigures) -> Option<Diagnostic> {
    let others = &design.others_stopped_by_site_loss;
    (!others.is_empty()).then(|| {
        message("decision-site-stops-others")
            .value("design", name(design))
            .value("others", others)
    })
}

/// The stated goals on failovers and losses that a design misses. No row of the table says so.
fn missed_goals(design: &DesignFigures) -> impl Iterator<Item = Diagnostic> {
    let failover = design.goals.failover_obstacle.map(failover_obstacle);
    let lost =
        (design.goals.lost == Some(TargetStatus::Missed)).then(|| message("decision-misses-lost"));
    let missed = failover.into_iter().chain(lost);
    missed.map(|sentence| sentence.value("design", name(design)))
}

fn failover_obstacle(obstacle: FailoverObstacle) -> Diagnostic {
    match obstacle {
        FailoverObstacle::Manual { share: 1.0.. } => message("decision-no-failover-for-limit"),
        FailoverObstacle::Manual { share } => {
            message("decision-failovers-manual").value("share", forecast::percent(share))
        }
        FailoverObstacle::Slow {
            outage_s,
            cluster_s,
        } => {
            let sentence = match cluster_s {
                Some(own_s) => {
                    message("decision-clients-slow").value("own", forecast::duration(own_s))
                }
                None => message("decision-failovers-slow"),
            };
            sentence.value("time", forecast::duration(outage_s))
        }
    }
}

/// The first design with a value that the software would not take as it is.
fn overridden(decision: &Decision) -> Option<Diagnostic> {
    let all = Vec::from_iter(
        decision
            .designs
            .iter()
            .filter(|design| design.overridden.is_some()),
    );
    let sentence = message("decision-overridden").value("reason", &all.first()?.overridden);
    Some(sentence.value("designs", Vec::from_iter(all.into_iter().map(name))))
}

fn remedy(decision: &Decision, language: Language) -> Option<Fact> {
    let Some(remedy) = &decision.remedy else {
        let (_, design) = decision.featured()?;
        return (design.targets == Some(TargetStatus::Missed) && !design.is_overloaded())
            .then(|| Topic::Improve.always(message("decision-try-plan")));
    };
    let saved = remedy.saved_s_per_year?;
    let money = |amount| numbers::money_in(amount, &decision.currency);
    let sentence = |text: Diagnostic| {
        let text = text.value("change", changes::title(&remedy.id, &remedy.set, language)?);
        Some(
            text.value("saved", numbers::duration(&saved))
                .value("cost", money(remedy.cost_per_year)),
        )
    };
    if decision.recommended.is_none() {
        return Some(Topic::Improve.always(sentence(message("decision-would-help"))?));
    }
    // It beats the next size, which does not mean that it pays.
    let hours = downtime_cost(1.0, saved.estimate / Nanos::SECONDS_PER_YEAR);
    let break_even = remedy.cost_per_year / hours;
    let pays = (decision.prices).is_some_and(|prices| prices.downtime_per_hour >= break_even);
    let text =
        message("decision-better-than-node").value("price", money(numbers::rounded(break_even, 2)));
    let text = text.value("pays", pays);
    Some(Topic::Improve.with(Shown::always_if(pays, Shown::IfRoom), sentence(text)?))
}

/// Two services that prefer different designs.
fn disagreement(decision: &Decision, language: Language) -> Option<Diagnostic> {
    let named = |design: &Option<String>| decision.design(design.as_ref()?).map(name);
    let other = decision
        .other_services
        .iter()
        .find(|other| other.prefers.is_some())?;
    let sentence = message("compare-disagree-example")
        .value("design", named(&decision.best_for_service)?)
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
fn doubts(decision: &Decision) -> impl Iterator<Item = Diagnostic> {
    let rival = decision
        .close_rival
        .as_ref()
        .and_then(|rival| decision.design(rival));
    let close = |rival| message("decision-close-call").value("design", name(rival));
    let may_do = |design: &&DesignFigures| decision.wins_if_targets_are_met(design);
    let undecided = decision
        .designs
        .iter()
        .find(may_do)
        .map(|design| message("decision-cheaper-undecided").value("design", name(design)));
    rival.map(close).into_iter().chain(undecided)
}
