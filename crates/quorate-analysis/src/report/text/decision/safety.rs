//! The sentences of a decision on unsafe settings and lost writes.

use super::name;
use crate::analysis::decision::{
    Decision, DesignFigures, Remedy, TargetStatus, loses_clearly_more,
};
use crate::report::changes;
use crate::report::text::fact::{Fact, Shown, Topic};
use crate::report::text::layout::listed;
use crate::report::text::{disaster, forecast, lost_writes, numbers};
use quorate_core::diagnostic::{Diagnostic, Language, message};
use quorate_core::sort::Sort;
use quorate_runner::record::loss_sizes::{RARE_PER_YEAR, StoreLosses};

/// The risks that get a sentence, and the stores that get a clause.
const NAMED: usize = 2;
/// A design avoids a kind of loss if it has it this many times less often.
const AVOIDS: f64 = 4.0;
/// A permanent loss that is less likely than this in a year is not worth another server.
const REMOTE_PER_YEAR: f64 = 1e-5;

/// A design with up to this many times the total cost of the choice looks as good in a table.
const TEMPTING: f64 = 1.25;

/// The risks of the subject with their fixes, and what the riskier designs would save.
pub(super) fn risks(decision: &Decision, subject: &DesignFigures) -> Vec<Fact> {
    let mut facts = Vec::new();
    for risk in subject.data_risks.iter().take(NAMED) {
        let designs = decision
            .designs
            .iter()
            .filter(|design| design.data_risks.contains(risk));
        let sentence =
            message("decision-unsafe").value("designs", listed(&Vec::from_iter(designs.map(name))));
        let sentences = [sentence.value("risk", risk.consequence()), risk.fix()];
        facts.extend(sentences.map(|text| Topic::Data.always(text)));
    }
    let mut riskier = Vec::from_iter(decision.designs.iter().filter_map(|design| {
        Some((
            design,
            design
                .data_risks
                .iter()
                .find(|risk| !subject.data_risks.contains(risk))?,
        ))
    }));
    riskier.retain(|(design, _)| {
        decision.recommended.is_some() || design.judged_s() < subject.judged_s()
    });
    riskier.order_by(|(a, of_a), (b, of_b)| {
        of_a.code
            .cmp(&of_b.code)
            .then(a.judged_s().total_cmp(&b.judged_s()))
    });
    riskier.dedup_by_key(|(_, risk)| risk.code.clone());
    for (design, risk) in riskier.iter().take(NAMED) {
        let sentence = with_savings(message("decision-ruled-out"), decision, design, subject);
        let shown = Shown::always_if(is_tempting(design, subject), Shown::IfRoom);
        facts.push(Topic::Why.with(shown, sentence.value("risk", risk.consequence())));
        // With its fix, a larger design may well be the better one.
        if design.cost_per_year > subject.cost_per_year {
            let shown = Shown::always_if(is_tempting(design, subject), Shown::InDetails);
            facts.push(Topic::Why.with(shown, risk.fix()));
        }
    }
    facts
}

/// Whether the figures of a design would lead a reader to prefer it to the `subject`.
pub(crate) fn is_tempting(design: &DesignFigures, subject: &DesignFigures) -> bool {
    let totals = design.total_cost_per_year.zip(subject.total_cost_per_year);
    design.judged_s() <= subject.judged_s()
        || totals.is_none_or(|(own, other)| own <= TEMPTING * other)
}

/// Adds the name of a design, and what it saves beside another.
fn with_savings(
    sentence: Diagnostic,
    decision: &Decision,
    design: &DesignFigures,
    other: &DesignFigures,
) -> Diagnostic {
    let saved_s = other.judged_s() - design.judged_s();
    let time = (saved_s > 0.0)
        .then(|| message("decision-saved-downtime").value("time", forecast::duration(saved_s)));
    let costs = other
        .cost_per_year
        .zip(design.cost_per_year)
        .filter(|(other, cost)| other > cost);
    let money = costs.map(|(other, cost)| {
        message("decision-named").value("name", numbers::money_in(other - cost, &decision.currency))
    });
    let savings = match Vec::from_iter(time.into_iter().chain(money)) {
        none if none.is_empty() => message("decision-saves-nothing"),
        list => message("decision-saves").value("list", list),
    };
    sentence
        .value("design", name(design))
        .value("savings", savings)
}

/// The lost writes that decide against another design, and those of the subject.
pub(super) fn lost_writes(
    decision: &Decision,
    subject: &DesignFigures,
    language: Language,
) -> Vec<Fact> {
    let mut facts = Vec::new();
    let mut candidates = Vec::from_iter(&decision.designs);
    candidates.order_by(|a, b| a.judged_s().total_cmp(&b.judged_s()));
    if let Some(tempting) = candidates.iter().find(|design| design.loses_by_lost_writes) {
        facts.extend(less_safe(decision, tempting, subject).map(|text| Topic::Why.always(text)));
    }
    if decision.adds_commit_latency {
        let limit = message("decision-latency-not-modelled").value("design", name(subject));
        // The verdict has the side effects of a setting that the RPO needs.
        let shown = Shown::always_if(subject.needed_change.is_none(), Shown::InDetails);
        facts.push(Topic::Note.with(shown, limit));
    }
    let safer = candidates.iter().find(|design| {
        design.is_sound()
            && design.cost_per_year <= subject.cost_per_year
            && design.judged_s() > subject.judged_s()
            && loses_clearly_more(subject.lost_writes(), design.lost_writes())
    });
    let sentence = match safer {
        _ if subject.rpo_status() == Some(TargetStatus::Met) => {
            message("decision-loses-within-rpo")
        }
        Some(safer) if is_tempting(safer, subject) => {
            with_savings(message("decision-trade"), decision, subject, safer)
                .value("other", name(safer))
        }
        _ => message("decision-loses-writes"),
    };
    if let Some(sentence) = with_loss(sentence, subject) {
        // The summary gives a rare loss a shorter sentence.
        let is_needed = safer.is_some() || loses_writes_often(subject);
        let shown = Shown::always_if(is_needed, Shown::InDetails);
        facts.push(Topic::Data.with(shown, sentence));
        facts.extend(decision.lost_writes_remedy.as_ref().map(|remedy| {
            let sentence = match changes::risk(&remedy.id, language) {
                Some(effect) => message("decision-limit-losses-with").value("effect", effect),
                None => message("decision-limit-losses"),
            };
            let sentence = sentence.value("count", remedy.set.len());
            Topic::Data.with(shown, sentence.value("set", settings(remedy)))
        }));
    }
    facts.extend(avoided_losses(decision, subject).map(|text| Topic::Data.if_room(text)));
    facts
}

/// Whether a design is known to lose writes more than once a century.
pub(crate) fn loses_writes_often(design: &DesignFigures) -> bool {
    let events = design.lost_writes_per_year;
    events.is_some_and(|events| events.estimate > RARE_PER_YEAR && !numbers::is_bound(&events))
}

/// The overrides of a change, as users write them.
pub(super) fn settings(change: &Remedy) -> Vec<&str> {
    let set = change.set.iter();
    set.map(|setting| setting.trim_start_matches("protocol."))
        .collect()
}

/// What a design would save, and the loss of data for which it is not chosen.
fn less_safe(
    decision: &Decision,
    tempting: &DesignFigures,
    subject: &DesignFigures,
) -> Option<Diagnostic> {
    let with_savings = |sentence| with_savings(sentence, decision, tempting, subject);
    if loses_clearly_more(tempting.lost_writes(), subject.lost_writes()) {
        return with_loss(with_savings(message("decision-loses-more")), tempting);
    }
    let worth = numbers::rounded(tempting.data_cost_per_year?.estimate, 2);
    let sentence = with_savings(message("decision-loses-data"));
    Some(sentence.value("worth", numbers::money_in(worth, &decision.currency)))
}

/// The cheapest dearer design that avoids large losses of the chosen one. Such losses are so rare that they
/// add little to a total, but some users cannot afford a single one.
fn avoided_losses(decision: &Decision, chosen: &DesignFigures) -> Option<Diagnostic> {
    decision.recommended.as_ref()?;
    let cost = chosen.cost_per_year?;
    let mut dearer = Vec::from_iter(decision.designs.iter().filter(|design| {
        design.cost_per_year > Some(cost) && design.is_sound() && design.meets_targets()
    }));
    let extra_cost = |design: &DesignFigures| design.cost_per_year.unwrap_or_default() - cost;
    dearer.order_by(|a, b| extra_cost(a).total_cmp(&extra_cost(b)));
    dearer.into_iter().find_map(|safer| {
        let stores = chosen.lost_writes_by_store.iter();
        let of_writes = stores
            .filter_map(|store| avoided_large_loss(store, safer))
            .next();
        let losses = Vec::from_iter(
            of_writes
                .into_iter()
                .chain(avoided_destruction(chosen, safer)),
        );
        let sentence = message("decision-avoids-losses")
            .value("safer", name(safer))
            .value(
                "cost",
                numbers::money_in(extra_cost(safer), &decision.currency),
            )
            .value("design", name(chosen));
        (!losses.is_empty()).then(|| sentence.value("losses", losses))
    })
}

fn avoided_large_loss(store: &StoreLosses, safer: &DesignFigures) -> Option<Diagnostic> {
    let large = store.large.filter(lost_writes::is_known)?;
    let same = safer
        .lost_writes_by_store
        .iter()
        .find(|other| other.store == store.store);
    let left = same.map_or(0.0, |same| same.most_per_year_of(large.median_s.estimate));
    // Without the losses of the safer design, nothing is known to be avoided.
    safer.lost_writes_per_year?;
    (large.per_year.estimate > AVOIDS * left && large.per_year.low > left).then(|| {
        message("decision-avoided-writes")
            .value("store", &store.store)
            .value("size", lost_writes::size(&large))
            .value("frequency", numbers::frequency(&large.per_year))
    })
}

fn avoided_destruction(chosen: &DesignFigures, safer: &DesignFigures) -> Option<Diagnostic> {
    let worst = |design: &DesignFigures| {
        let data_sets = design
            .disaster_recovery
            .iter()
            .filter(|data| !data.is_of_service());
        let all = data_sets.map(|data| data.expected_permanent_loss());
        all.max_by(|a, b| a.estimate.total_cmp(&b.estimate))
    };
    let (now, left) = (worst(chosen)?, worst(safer)?);
    (now.estimate > REMOTE_PER_YEAR && now.low > AVOIDS * left.high).then(|| {
        message("decision-avoided-destruction")
            .value("probability", disaster::probability(now.estimate))
    })
}

/// None if losses are too rare to estimate.
fn with_loss(sentence: Diagnostic, design: &DesignFigures) -> Option<Diagnostic> {
    let events = design
        .lost_writes_per_year
        .filter(|events| events.estimate > 0.0 && !numbers::is_bound(events))?;
    // Beside the store that loses most often, another matters only if it does so once a century.
    let stores = design.lost_writes_by_store.iter().enumerate();
    let stores = stores.filter_map(|(rank, store)| {
        (rank == 0 || store.usual.per_year.estimate > RARE_PER_YEAR).then_some(store)
    });
    let mut losses = lost_writes::clauses(stores);
    losses.truncate(NAMED);
    // The results of earlier releases have no sizes.
    if losses.is_empty() {
        losses.push(message("loss-without-size").value("frequency", numbers::frequency(&events)));
    }
    Some(
        sentence
            .value("design", name(design))
            .value("losses", losses),
    )
}
