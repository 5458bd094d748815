//! A timeline as the table of a summary, reduced to the entries that matter most.

use super::{Screen, Summary};
use crate::report::document::{Table, Tone};
use crate::report::text::layout::display_width;
use quorate_core::diagnostic::{Diagnostic, Language, Wording, message};
use quorate_core::sort::Sort;
use quorate_engine::engine::chronicle::{Incident, IncidentKind};
use quorate_runner::experiments::replay::text::{
    incident, incident_kind, localised, reason, state,
};
use quorate_runner::experiments::replay::{ServiceChange, Timeline};
use std::collections::BTreeMap;

/// Lines of a summary.
pub(super) const MAX_LINES: usize = 30;
/// Incidents, and reasons, that are kept before the later ones.
const LEADING: usize = 3;
/// Names in a list, before the others are counted.
const NAMED: usize = 8;
/// Columns of a text that fits on one line of the table.
const ONE_LINE: usize = 68;

/// The display name of a service.
pub type Labels<'a> = &'a dyn Fn(&str) -> String;

/// The priority of an entry, if not all fit.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    /// The last change of a service. It is shown even if it does not fit.
    Final,
    Essential,
    /// Faults and states of services. They are cut by time, so no fault is shown without its effect.
    Change,
    Explanation,
    Detail,
}

/// One row.
pub(super) struct Entry {
    pub t_s: f64,
    pub rank: Rank,
    pub kind: Diagnostic,
    pub text: String,
}

/// The incidents, the changes of these services, and their reasons: in this order within an instant.
pub(super) fn entries(
    timeline: &Timeline,
    services: &[String],
    labels: Labels<'_>,
    language: Language,
) -> Vec<Entry> {
    let mut entries = Vec::new();
    let mut kinds = Vec::new();
    for event in timeline.incidents() {
        let rank = match kinds.iter().filter(|kind| **kind == event.kind).count() {
            _ if event.kind == IncidentKind::SplitBrainEnd => Rank::Detail,
            0 => Rank::Essential,
            1..LEADING => Rank::Explanation,
            _ => Rank::Detail,
        };
        kinds.extend((rank != Rank::Detail).then_some(event.kind));
        entries.push(Entry {
            t_s: event.t_s,
            rank,
            kind: incident_kind(event),
            text: incident(event, language),
        });
    }
    entries.extend(service_entries(timeline, services, labels, language));
    let mut reported = Vec::new();
    for rule in timeline.rules(services).filter(|rule| !rule.at_end) {
        let is_leading = reported.len() < LEADING && !reported.contains(&&rule.says);
        reported.extend(is_leading.then_some(&rule.says));
        entries.push(Entry {
            t_s: rule.t_s,
            rank: match (is_leading, reported.len()) {
                (true, 1) => Rank::Change,
                (true, _) => Rank::Explanation,
                (false, _) => Rank::Detail,
            },
            kind: message("timeline-reason"),
            text: reason(rule, language),
        });
    }
    entries
}

/// One entry for each instant at which services change.
fn service_entries(
    timeline: &Timeline,
    services: &[String],
    labels: Labels<'_>,
    language: Language,
) -> Vec<Entry> {
    let mut changes: Vec<ServiceChange<'_>> = Vec::new();
    let mut final_times = Vec::new();
    for service in services {
        let history = timeline.changes_of(service);
        let begins_up = history.first().is_some_and(|first| first.state == "up");
        let history = &history[usize::from(begins_up)..];
        final_times.extend(history.last().map(|last| last.t_s));
        changes.extend(history);
    }
    changes.order_by(|a, b| a.t_s.total_cmp(&b.t_s).then(a.state.cmp(b.state)));
    let of_state = |group: &[ServiceChange<'_>]| {
        let names = group.iter().map(|change| labels(change.service)).collect();
        let state = localised(&state(group[0].state, group[0].success), language);
        format!("{}: {state}", at_most(names, language).join(", "))
    };
    let entry = |instant: &[ServiceChange<'_>]| {
        let groups = instant.chunk_by(|a, b| (a.state, a.success) == (b.state, b.success));
        Entry {
            t_s: instant[0].t_s,
            rank: if final_times.contains(&instant[0].t_s) {
                Rank::Final
            } else {
                Rank::Change
            },
            kind: message("timeline-service"),
            text: Vec::from_iter(groups.map(of_state)).join("; "),
        }
    };
    changes.chunk_by(|a, b| a.t_s == b.t_s).map(entry).collect()
}

/// The first items of a list, and the number of the others.
pub fn at_most(mut items: Vec<String>, language: Language) -> Vec<String> {
    if items.len() > NAMED {
        let more = items.split_off(NAMED - 1).len();
        items.push(localised(
            &message("timeline-more-names").value("count", more),
            language,
        ));
    }
    items
}

/// Adds lost writes and split brains to the verdict.
pub(super) fn add_damage(summary: &mut Summary, incidents: &[Incident]) {
    for (part, lost_s) in lost_writes(incidents) {
        let lost = message("replay-lost-writes").value("part", part);
        summary.verdict(Tone::Bad, &lost.value("lost", lost_s));
    }
    let parts = split_brains(incidents);
    if !parts.is_empty() {
        let verdict = message("replay-split-brain").value("parts", parts);
        summary.verdict(Tone::Bad, &verdict);
    }
}

/// Adds the number of fencing actions to the verdict, if there are several.
pub(super) fn add_fencing(summary: &mut Summary, incidents: &[Incident]) {
    let language = summary.language();
    let mut counts: BTreeMap<&String, usize> = BTreeMap::new();
    fenced(incidents).for_each(|node| *counts.entry(node).or_default() += 1);
    let total: usize = counts.values().sum();
    if total > 1 {
        let items = counts.into_iter().map(|(node, count)| {
            let item = message("replay-fencings-of-node").value("node", node);
            localised(&item.value("count", count), language)
        });
        let sentence = message("replay-repeated-fencing").value("count", total);
        let list = at_most(items.collect(), language);
        summary.verdict(Tone::Neutral, &sentence.value("list", list));
    }
}

/// The target of each fencing action. Assuming that a watchdog has acted is no action.
pub(super) fn fenced(incidents: &[Incident]) -> impl Iterator<Item = &String> {
    let all = incidents.iter();
    all.filter(|event| event.kind == IncidentKind::Fencing && !event.sentence.is("fencing-assumed"))
        .flat_map(|event| &event.nodes)
}

/// The seconds of writes that each part has lost, if any.
pub(super) fn lost_writes(incidents: &[Incident]) -> Vec<(&str, f64)> {
    let mut totals: Vec<(&str, f64)> = Vec::new();
    for event in incidents {
        let Some(lost_s) = event.lost_s else { continue };
        match totals.iter_mut().find(|(part, _)| *part == event.part) {
            Some((_, total)) => *total += lost_s,
            None => totals.push((&event.part, lost_s)),
        }
    }
    totals
}

/// The parts in which a split brain has occurred.
pub(super) fn split_brains(incidents: &[Incident]) -> Vec<&str> {
    let all = incidents.iter();
    let all = all.filter(|event| event.kind == IncidentKind::SplitBrain);
    let mut parts: Vec<&str> = all.map(|event| event.part.as_str()).collect();
    parts.order();
    parts.dedup();
    parts
}

/// A summary whose table [`Layout::fill`] is going to fit.
pub(super) fn without_limit(wording: Wording) -> Summary {
    Summary::new(wording).with_max_rows(usize::MAX)
}

/// How entries become a table.
pub(super) struct Layout {
    pub max_lines: usize,
    pub time: fn(f64) -> String,
    /// It gets the value `left_out`.
    pub legend: Diagnostic,
}

impl Layout {
    /// Adds as many entries as fit, by rank and then by time, and marks where others are left out.
    pub fn fill(&self, mut summary: Summary, entries: &[Entry]) -> Summary {
        let mut entries = Vec::from_iter(entries);
        entries.order_by(|a, b| a.t_s.total_cmp(&b.t_s));
        let mut order: Vec<usize> = (0..entries.len()).collect();
        order.order_by_key(|index| entries[*index].rank);
        let min_rows = entries.iter().filter(|entry| entry.rank == Rank::Final);
        let min_rows = min_rows.count().max(1);
        order.truncate(self.max_lines.max(min_rows));
        loop {
            let mut is_shown = vec![false; entries.len()];
            order.iter().for_each(|index| is_shown[*index] = true);
            summary.table(self.table(&summary, &entries, &is_shown));
            let lines = summary
                .render(Some("quorate"), Screen::PIPE)
                .lines()
                .count();
            if lines <= self.max_lines || order.len() <= min_rows {
                return summary;
            }
            // Entries are rarely taller than 8 lines, and a long timeline takes few rounds.
            let surplus = (lines - self.max_lines).div_ceil(8);
            order.truncate(order.len().saturating_sub(surplus).max(min_rows));
        }
    }

    fn table(&self, summary: &Summary, entries: &[&Entry], is_shown: &[bool]) -> Table {
        let row = |entry: &&Entry| {
            vec![
                (self.time)(entry.t_s),
                summary.text(&entry.kind),
                entry.text.clone(),
            ]
        };
        let (mut rows, mut hidden, mut rest) = (Vec::new(), 0, entries);
        for marks in is_shown.chunk_by(|a, b| a == b) {
            let stretch;
            (stretch, rest) = rest.split_at(marks.len());
            // A single short entry takes no more room than the mark of a gap.
            let is_short = matches!(stretch, [only] if display_width(&only.text) <= ONE_LINE);
            if marks[0] || is_short {
                rows.extend(stretch.iter().map(row));
            } else {
                hidden += stretch.len();
                let gap = message("timeline-gap").value("count", stretch.len());
                rows.push(vec!["...".to_owned(), String::new(), summary.text(&gap)]);
            }
        }
        let left_out = match hidden {
            0 => message("timeline-signals-left-out"),
            count => message("timeline-entries-left-out").value("count", count),
        };
        let header = [
            message("timeline-column-time"),
            message("timeline-column-kind"),
            message("timeline-column-what"),
        ];
        Table {
            numeric: vec![0],
            legend: vec![summary.text(&self.legend.clone().value("left_out", left_out))],
            ..Table::of_texts(summary.texts(&header), rows)
        }
    }
}
