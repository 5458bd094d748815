//! The labelled lines of a comparison that its decision alone does not give.

use super::weak_point::LoneServer;
use super::{Compared, change, larger};
use crate::analysis::decision::{Decision, DesignFigures, TargetStatus};
use crate::report::causes;
use crate::report::document::Tone;
use crate::report::text::decision::table::{
    clients_s, lost_writes_decide, manual_share, partial_loss,
};
use crate::report::text::decision::{floor, loses_writes_often, name, reversals};
use crate::report::text::summary::{Fact, Shown, Summary, Topic, run};
use crate::report::text::{crashes, forecast, numbers};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnostic, Language, message};
use quorate_core::sort::Sort;
use quorate_runner::record::main_service::MAIN;

/// A smaller share of the downtime that no node removes is not worth a line.
const NOTABLE_FLOOR: f64 = 0.1;

/// `in_table` is the part of the decision that the table shows, and `of_decision` are the facts of the verdict.
pub(super) fn add(
    summary: &mut Summary,
    compared: &Compared<'_>,
    decision: &Decision,
    in_table: &Decision,
    mut of_decision: Vec<Fact>,
) {
    let language = summary.language();
    // What to do next is the first to get any spare room.
    of_decision.order_by_key(|fact| fact.shown != Shown::Always && fact.topic != Topic::Improve);
    of_decision.into_iter().for_each(|fact| summary.fact(fact));
    let mut has_floor = false;
    if let Some((index, subject)) = decision.featured() {
        let record = &compared.designs[index];
        let floor_s = floor::seconds(decision, compared.designs, index);
        add_missed_target(summary, decision, subject, floor_s);
        summary.add_facts(
            Topic::Revisit,
            Shown::Always,
            lower_goals(decision, subject),
        );
        summary.add_facts(
            Topic::Why,
            Shown::Always,
            larger::is_worse(compared, decision),
        );
        for fact in larger::not_compared(compared, decision) {
            summary.fact(fact);
        }
        let floor = floor_sentence(compared, decision, index, language);
        has_floor = floor.is_some();
        summary.add_facts(Topic::Why, Shown::Always, floor);
        summary.add_facts(
            Topic::Change,
            Shown::Always,
            change::sentences(compared, decision, subject),
        );
        add_outages(summary, subject);
        summary.add_facts(Topic::Data, Shown::Always, rare_losses(subject, in_table));
        summary.add_facts(Topic::Data, Shown::IfRoom, partial_loss(decision));
        let site = subject.witness_site.as_ref();
        summary.add_findings(site.map(|site| message("compare-witness-site").value("site", site)));
        let witness = record.diagnostics.iter();
        let witness = witness.filter(|note| note.is("board-witness-added"));
        summary.add_facts(Topic::Note, Shown::IfRoom, witness);
    }
    // The verdict names a lone server.
    let has_cause = has_floor || LoneServer::of(compared, decision).is_some();
    let needs_cause = !has_cause || compared.refuted_design().is_some();
    let shown = Shown::always_if(needs_cause, Shown::IfRoom);
    add_main_cause(summary, compared, shown);
    summary.add_findings(main_services(compared, decision));
    summary.has_room_for_search = decision.recommended.is_some();
    // These are for improving the choice, which `advise` does next. After a refuted claim they are the answer.
    if decision.recommended.is_some() && compared.refuted_design().is_none() {
        summary.deferrable = &[Topic::Cause, Topic::Improve];
    }
    summary.found = reversals::brief(decision, language);
}

/// What decides a choice that no price of downtime limits: the goal that rules out the next cheaper design.
fn lower_goals(decision: &Decision, subject: &DesignFigures) -> Option<Diagnostic> {
    if decision.recommended.is_none() || decision.price_band.is_some() {
        return None;
    }
    let rival = next_cheaper(decision, subject)?;
    if rival.lacks_capacity() {
        // Less demand does not help a design that would lose by its downtime anyway.
        let share = rival.downtime_s_per_year?.estimate / Nanos::SECONDS_PER_YEAR;
        let total = rival.cost_per_year? + decision.prices?.of_downtime(share);
        let could_win = Some(total) < subject.total_cost_per_year;
        return could_win.then(|| message("compare-if-lower-demand"));
    }
    let sentence = message("compare-if-lower-targets").value("design", name(rival));
    // At the user's own price of downtime, cheaper machines save only what their outages do not cost.
    let saving = if decision.downtime_cost_per_hour.is_some() {
        let amount = subject.total_cost_per_year? - rival.total_cost_per_year?;
        (amount > 0.0)
            .then(|| numbers::money_in(numbers::rounded(amount, 2), &decision.currency))?
    } else {
        saving(decision, rival, subject)?
    };
    (!rival.meets_targets()).then(|| sentence.value("saving", saving))
}

/// The dearest design that costs less than the `subject`.
fn next_cheaper<'a>(decision: &'a Decision, subject: &DesignFigures) -> Option<&'a DesignFigures> {
    let cost = |design: &DesignFigures| design.cost_per_year.unwrap_or_default();
    let designs = decision.designs.iter();
    let cheaper =
        designs.filter(|design| design.is_ranked && design.cost_per_year < subject.cost_per_year);
    cheaper.max_by(|a, b| cost(a).total_cmp(&cost(b)))
}

fn saving(decision: &Decision, cheaper: &DesignFigures, dearer: &DesignFigures) -> Option<String> {
    let amount = dearer.cost_per_year? - cheaper.cost_per_year?;
    Some(numbers::money_in(amount, &decision.currency))
}

/// Whether a design would do if its availability did.
fn meets_other_goals(design: &DesignFigures) -> bool {
    let recovery = design
        .disaster_recovery
        .iter()
        .flat_map(|data| data.targets());
    let statuses = recovery
        .map(|(.., status)| status)
        .chain(design.goals.worst());
    design.is_sound() && statuses.max() <= Some(TargetStatus::Met)
}

/// The availability at which a cheaper design would do in place of the closest one.
fn lower_target(decision: &Decision, subject: &DesignFigures) -> Option<Diagnostic> {
    let rival = next_cheaper(decision, subject).filter(|rival| meets_other_goals(rival))?;
    let share = (rival.downtime_s_per_year?).scaled(1.0 / Nanos::SECONDS_PER_YEAR);
    let sentence = message("compare-lower-target").value("design", name(rival));
    let sentence = sentence.value("availability", numbers::availability(&share));
    Some(sentence.value("saving", saving(decision, rival, subject)?))
}

/// How far the closest design is from its availability target. `floor_s` is the downtime that any size has.
fn add_missed_target(
    summary: &mut Summary,
    decision: &Decision,
    subject: &DesignFigures,
    floor_s: Option<f64>,
) {
    let Some((target, downtime)) = subject.availability_target.zip(subject.downtime_s_per_year)
    else {
        return;
    };
    let share = downtime.scaled(1.0 / Nanos::SECONDS_PER_YEAR);
    if decision.is_by_requests || share.low <= 1.0 - target {
        return;
    }
    let advice = message("compare-start-from").value("design", name(subject));
    let advice = advice.value("availability", numbers::availability(&share));
    summary.add_verdicts(Tone::Bad, meets_other_goals(subject).then_some(advice));
    let allowed = message("compare-target-allows")
        .value("target", numbers::trimmed_percent(target))
        .value("time", forecast::downtime(1.0 - target));
    let is_beyond_nodes = floor_s > Some((1.0 - target) * Nanos::SECONDS_PER_YEAR);
    summary.fact(Topic::Why.always(allowed.value("is_beyond_nodes", is_beyond_nodes)));
    summary.add_facts(
        Topic::Revisit,
        Shown::Always,
        lower_target(decision, subject),
    );
}

/// The part of the downtime of a size that no larger one removes, and its largest cause.
fn floor_sentence(
    compared: &Compared<'_>,
    decision: &Decision,
    index: usize,
    language: Language,
) -> Option<Diagnostic> {
    let subject = &decision.designs[index];
    let total =
        (subject.downtime_s_per_year).filter(|_| subject.is_size() && !decision.is_by_requests)?;
    let floor_s = floor::seconds(decision, compared.designs, index)?;
    let largest = floor::common_risks(&compared.designs[index], &decision.service).next()?;
    (floor_s >= NOTABLE_FLOOR * total.estimate).then(|| {
        message("compare-floor")
            .value("floor", forecast::duration(floor_s))
            .value("cause", largest.text().get(language))
    })
}

/// What the usual outage in the table does not show.
fn add_outages(summary: &mut Summary, subject: &DesignFigures) {
    let language = summary.language();
    let mut add = |shown, sentence: Diagnostic| {
        summary.fact(Topic::Outage.with(shown, sentence.value("design", name(subject))));
    };
    if subject.survives_site_loss == Some(false) {
        add(Shown::Always, message("decision-site-stops"));
    }
    let Some(clients) = clients_s(subject) else {
        return;
    };
    if let Some(share) = manual_share(subject) {
        let time = crashes::manual_time(subject.figure("failover_manual_s"), language);
        // The sentence says that it is rough.
        let sentence =
            message("compare-failed-failovers").value("time", time.trim_start_matches('~'));
        let share = crashes::manual_share(share, language);
        add(Shown::Always, sentence.value("share", share));
    }
    if let Some(cluster) = subject.figure("failover_cluster_s")
        && cluster.estimate < clients.estimate
    {
        let sentence = message("compare-clients-slower");
        add(
            Shown::IfRoom,
            sentence.value("time", crashes::time(cluster, language)),
        );
    }
}

/// That writes are seldom or never lost, unless the table says so, and that only failed servers count.
/// Frequent losses have a sentence in the decision.
fn rare_losses(subject: &DesignFigures, in_table: &Decision) -> Vec<Diagnostic> {
    let events = subject.lost_writes_per_year;
    if events.is_none() && subject.disaster_recovery.is_empty() {
        return vec![message("compare-no-data")];
    }
    let writes = events
        // A single node has no failover, and its risk is that of losing everything.
        .filter(|events| events.estimate > 0.0 || subject.size != Some(1))
        .filter(|_| !loses_writes_often(subject) && !lost_writes_decide(in_table))
        .map(|events| {
            if events.estimate == 0.0 {
                return message("compare-no-lost-writes");
            }
            message("compare-rare-lost-writes").value("frequency", numbers::frequency(&events))
        });
    let mut facts = subject
        .disaster_recovery
        .iter()
        .filter_map(|data| data.facts);
    let counts_disasters = facts.any(|facts| facts.counts_disasters);
    let has_data_set = (subject.disaster_recovery.iter()).any(|data| !data.is_of_service());
    let backups = message("compare-backups").value("counts_disks", has_data_set);
    let backups = (!counts_disasters).then_some(backups);
    writes.into_iter().chain(backups).collect()
}

/// Which service `main` is in each design, if that decides.
fn main_services(compared: &Compared<'_>, decision: &Decision) -> Option<Diagnostic> {
    let repeated = compared.designs.iter().filter_map(|design| {
        let main = message("compare-main-of").value("design", &design.scenario);
        Some(main.value("service", design.repeated_service()?))
    });
    let repeated = Vec::from_iter(repeated);
    (decision.service == MAIN && !repeated.is_empty())
        .then(|| message("compare-legend-main").value("list", repeated))
}

fn add_main_cause(summary: &mut Summary, compared: &Compared<'_>, shown: Shown) {
    let language = summary.language();
    let Some((index, (name, service))) = compared.focus() else {
        return;
    };
    let about = message("compare-main-cause").value("design", compared.name(index));
    let of_requests = run::cause_of_failed_requests(&compared.designs[index], name, language);
    let of_requests = of_requests.map(|cause| about.clone().value("cause", cause));
    let of_downtime = causes::main_cause(service.expected_causes(), language);
    let of_downtime = of_downtime.map(|cause| about.value("cause", cause));
    summary.add_facts(Topic::Cause, Shown::Always, &of_requests);
    let shown = of_requests.map_or(shown, |_| Shown::IfRoom);
    summary.add_facts(Topic::Cause, shown, of_downtime);
}
