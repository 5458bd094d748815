//! The summary of an exploration: the node failures that each service tolerates, the single points
//! of failure, the smallest cut of each service with its reason, and the harm that other faults do.

use super::Summary;
use super::timeline::{Labels, at_most};
use crate::analysis::explore::Exploration;
use crate::analysis::explore::harm::{HarmFinding, HarmKind, HarmSearch};
use crate::report::document::{Table, Tone};
use crate::report::text::explore::{late_losses, select, sets};
use crate::report::text::harm;
use crate::report::text::layout::if_any;
use quorate_core::diagnostic::{Diagnostic, Language, Severity, Wording, message};
use quorate_core::grouping::distinct;
use quorate_core::sort::Sort;
use quorate_engine::engine::explore::survive::LossOrder;
use quorate_model::model::measure::Condition;
use quorate_runner::experiments::explore::{CutSequence, DeadEnd, Return};
use quorate_runner::experiments::replay::text::{localised, reason};

/// The ways in which nodes fail, as opposed to being shut down or cut off.
const FAILURES: [LossOrder; 2] = [LossOrder::AtOnce, LossOrder::InSequence];

const MAX_ROWS: usize = 18;

/// How many node failures a service tolerates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Tolerance {
    /// Every loss of this many nodes was tried, and leaves the service up.
    count: usize,
    /// False if no loss of one more node is known to stop it.
    is_exact: bool,
}

impl Tolerance {
    /// `2`, `at least 2` or `unknown`.
    fn number(self) -> Diagnostic {
        let number = match (self.is_exact, self.count) {
            (true, _) => message("explore-count"),
            (false, 0) => message("explore-unknown"),
            (false, _) => message("explore-at-least"),
        };
        number.value("count", self.count)
    }

    /// `2 node failures`; none if no failure is known to be tolerated.
    fn failures(self) -> Option<Diagnostic> {
        let failures = match (self.is_exact, self.count) {
            (_, 0) => return None,
            (true, _) => message("explore-failures"),
            (false, _) => message("explore-at-least-failures"),
        };
        Some(failures.value("count", self.count))
    }
}

/// `harm` is `None` if only node losses were tried.
pub fn of(
    report: &Exploration,
    harm: Option<&HarmSearch>,
    labels: Labels<'_>,
    wording: Wording,
) -> Summary {
    let (up, down): (Vec<_>, Vec<_>) = report.start.iter().partition(|(_, state)| !stops(*state));
    let mut services = Vec::from_iter(
        up.iter()
            .map(|(name, _)| (name.as_str(), tolerance(report, name))),
    );
    services.order_by_key(|(_, tolerance)| *tolerance);
    let view = View {
        report,
        services,
        labels,
        language: wording.language(),
    };
    let mut summary = Summary::new(wording).with_max_rows(MAX_ROWS);
    if !down.is_empty() {
        let list = view.list(down.iter().map(|(name, _)| name.as_str()));
        summary.verdict(
            Tone::Bad,
            &message("explore-down-at-start").value("list", list),
        );
    }
    if !view.services.is_empty() {
        view.add_verdict(&mut summary, harm);
        summary.table(view.table(&summary));
        view.add_worse_losses(&mut summary);
    }
    if let Some(harm) = harm {
        view.add_harm(&mut summary, harm);
    }
    for remark in report
        .diagnostics
        .iter()
        .filter(|note| is_of_overload(note))
    {
        let mut remark = remark.clone();
        remark.services = view.list(remark.services.iter().map(String::as_str));
        summary.verdict(Tone::Undecided, &remark);
    }
    if report.interrupted {
        summary.verdict(Tone::Undecided, &message("explore-interrupted"));
    } else if !report.complete {
        summary.verdict(Tone::Undecided, &message("explore-incomplete"));
    }
    for mut warning in DeadEnd::warnings(&report.dead_ends) {
        warning.services = view.list(warning.services.iter().map(String::as_str));
        summary.caution(&warning);
    }
    // The verdict stands for the omissions after a loss and return, which nearly every search has.
    let is_omission = |note: &Diagnostic| {
        report.left_out.contains(&note.to_string()) && !note.code.starts_with("histories")
    };
    let remarks = report
        .diagnostics
        .iter()
        .filter(|note| !note.is_about_input());
    remarks
        .filter(|note| !is_of_overload(note))
        .filter(|note| note.severity != Severity::Note || is_omission(note))
        .for_each(|note| summary.caution(note));
    summary
}

fn is_of_overload(remark: &Diagnostic) -> bool {
    remark.is("explore-overload-can-stop") || remark.is("explore-demand-not-checked")
}

/// Whether overload, which the search does not model, can stop a service.
pub fn misses_outages(report: &Exploration) -> bool {
    report
        .diagnostics
        .iter()
        .any(|note| note.is("explore-overload-can-stop"))
}

/// Whether the failure of a single node is known to stop a service.
fn is_fragile((_, tolerance): &(&str, Tolerance)) -> bool {
    tolerance.is_exact && tolerance.count == 0
}

fn stops(state: Condition) -> bool {
    state > Condition::Degraded
}

/// The fewest nodes whose loss in one of these ways stops a service, also after an earlier loss.
fn min_lost(report: &Exploration, service: &str, ways: &[LossOrder]) -> Option<usize> {
    let is_selected = |how: &str| ways.iter().any(|way| way.words() == how);
    let fresh = report.survivability.iter();
    let fresh = fresh.filter(|row| is_selected(row.how) && row.worst(service).is_some_and(stops));
    let later = report.after_return.iter();
    let later =
        later.filter(|row| is_selected(row.how) && row.service == service && stops(row.ends));
    fresh
        .map(|row| row.lost.len())
        .chain(later.map(|row| row.lost.len()))
        .min()
}

fn tolerance(report: &Exploration, service: &str) -> Tolerance {
    // The failure of a whole node has an empty kind.
    let of_nodes = |cut: &&CutSequence| cut.kinds.iter().flatten().all(String::is_empty);
    let cuts = cuts_of(report, service)
        .map(|(_, cut)| cut)
        .filter(of_nodes);
    let losses = min_lost(report, service, &FAILURES);
    let slow = late_losses(report, service).map(Vec::len);
    let fatal = cuts.map(|cut| cut.order).chain(losses).chain(slow).min();
    let is_complete = |lost: &usize| {
        FAILURES.map(LossOrder::words).iter().all(|how| {
            let rows = select(report, how, *lost).into_iter();
            rows.filter(|row| row.worst(service).is_some()).count() == sets(report, how, *lost)
        })
    };
    let tried = (1..=report.lost).take_while(is_complete).count();
    let count = fatal.map_or(tried, |fatal| tried.min(fatal.saturating_sub(1)));
    Tolerance {
        count,
        is_exact: fatal == Some(count + 1) || count == report.nodes.len(),
    }
}

/// The cut sequences of a service, each with the loss and return that it needs first.
fn cuts_of<'a>(
    report: &'a Exploration,
    service: &'a str,
) -> impl Iterator<Item = (Option<&'a Return>, &'a CutSequence)> {
    let minimal = report.minimal_cut_sequences.iter().map(|cut| (None, cut));
    let further = report.further_cut_sequences.iter();
    let all = minimal.chain(further.map(|entry| (entry.after.as_ref(), &entry.cut)));
    all.filter(move |(_, cut)| cut.service == service)
}

/// The cut with the fewest faults; of those, one that always stops the service.
pub fn smallest_cut<'a>(
    report: &'a Exploration,
    service: &'a str,
) -> Option<(Option<&'a Return>, &'a CutSequence)> {
    cuts_of(report, service).min_by_key(|(after, cut)| {
        (
            cut.order + usize::from(after.is_some()),
            cut.depends_on_chance(),
        )
    })
}

struct View<'a> {
    report: &'a Exploration,
    /// The services that are up without faults, the least tolerant first.
    services: Vec<(&'a str, Tolerance)>,
    labels: Labels<'a>,
    language: Language,
}

impl View<'_> {
    fn list<'n>(&self, services: impl Iterator<Item = &'n str>) -> Vec<String> {
        at_most(services.map(self.labels).collect(), self.language)
    }

    /// The first finding of each kind of harm, and the extent of the search.
    fn add_harm(&self, summary: &mut Summary, search: &HarmSearch) {
        let list = |names: &[String]| self.list(names.iter().map(String::as_str));
        let (mut harms, mut hidden) = (Vec::new(), search.findings.len());
        for findings in search.findings.chunk_by(|a, b| a.harm == b.harm) {
            let first = &findings[0];
            let is_same =
                |case: &&HarmFinding| case.script == first.script && case.reason == first.reason;
            let subjects = Vec::from_iter(
                findings
                    .iter()
                    .filter(is_same)
                    .map(|case| case.subject.clone()),
            );
            hidden -= subjects.len();
            summary.finding(&harm::finding(first, &list(&subjects)));
            let name = match first.harm {
                HarmKind::LostWrites => message("harm-verdict-lost-writes"),
                HarmKind::SplitBrain => message("harm-verdict-split-brain"),
                HarmKind::Outage => message("harm-verdict-outage"),
            };
            if first.not_modelled.is_empty() {
                harms.push(name.value("count", first.kinds.len()));
            }
        }
        if !harms.is_empty() {
            summary.verdict(Tone::Bad, &message("harm-verdict").value("harms", harms));
        }
        let more = if_any(message("harm-more"), hidden);
        let extent = harm::extent(search, self.report.nodes.len(), &list);
        summary.add_findings(more);
        summary.add_findings(harm::no_lost_writes(search));
        summary.add_findings(extent);
    }

    /// How many node failures each service tolerates. There must be a service.
    fn tolerance_sentence(&self) -> Diagnostic {
        let groups: Vec<_> = self.services.chunk_by(|a, b| a.1 == b.1).collect();
        let shared = self.services[0].1.failures().filter(|_| groups.len() == 1);
        match (shared, &self.services[..]) {
            _ if self.report.nodes.is_empty() => message("explore-without-nodes"),
            (_, [only]) if is_fragile(only) => {
                message("explore-service-stops").value("service", (self.labels)(only.0))
            }
            (_, all) if all.len() == self.report.start.len() && all.iter().all(is_fragile) => {
                message("explore-all-stop").value("count", all.len())
            }
            (Some(failures), [(only, _)]) => message("explore-service-tolerates")
                .value("service", (self.labels)(only))
                .value("failures", failures),
            (Some(failures), all) if all.len() == self.report.start.len() => {
                message("explore-all-tolerate")
                    .value("count", all.len())
                    .value("failures", failures)
            }
            _ => {
                let group = |group: &&[(&str, Tolerance)]| {
                    message("explore-tolerance-of-services")
                        .value("count", group[0].1.number())
                        .value("list", self.list(group.iter().map(|(name, _)| *name)))
                };
                message("explore-tolerances")
                    .value("groups", Vec::from_iter(groups.iter().map(group)))
            }
        }
    }

    fn add_verdict(&self, summary: &mut Summary, harm: Option<&HarmSearch>) {
        let has_cuts = harm.is_some();
        let is_harmed = harm
            .iter()
            .flat_map(|search| &search.findings)
            .any(|case| case.not_modelled.is_empty());
        let is_exhaustive = |search: &HarmSearch| {
            search.complete
                && search
                    .faults
                    .iter()
                    .all(|fault| fault.not_modelled.is_empty())
        };
        let (points, events) = (self.single_faults(false), self.single_faults(true));
        let tone = if is_harmed || !points.is_empty() || !events.is_empty() {
            Tone::Bad
        } else if misses_outages(self.report) {
            Tone::Undecided
        } else if self.report.complete && harm.is_some_and(is_exhaustive) {
            Tone::Good
        } else {
            Tone::Neutral
        };
        let qualified = |sentence: Diagnostic| {
            if misses_outages(self.report) {
                message("explore-ignoring-overload").value("text", sentence)
            } else {
                sentence
            }
        };
        let sentence = self.tolerance_sentence();
        if self.services.iter().all(is_fragile) {
            summary.verdict(tone, &sentence);
        } else {
            summary.verdict(tone, &qualified(sentence));
        }
        if !points.is_empty() {
            let points = at_most(points, self.language);
            let sentence = message("explore-single-points").value("faults", points);
            summary.verdict(tone, &sentence);
        } else if has_cuts && events.is_empty() {
            let mut findings = harm.iter().flat_map(|search| &search.findings);
            let sentence =
                if findings.any(|case| case.harm == HarmKind::Outage && case.kinds.len() == 1) {
                    message("explore-no-single-crash")
                } else {
                    message("explore-no-single-point")
                };
            summary.verdict(tone, &qualified(sentence));
        }
        if !events.is_empty() {
            let events = at_most(events, self.language);
            let sentence = message("explore-single-events").value("faults", events);
            summary.verdict(tone, &sentence);
        }
        if !has_cuts {
            summary.verdict(tone, &message("explore-only-nodes-tried"));
        }
    }

    /// The faults that stop a service by themselves: either the correlated failures and partitions,
    /// or the others, with shared components before nodes.
    fn single_faults(&self, of_events: bool) -> Vec<String> {
        let is_event = |cut: &CutSequence| {
            let kind = cut.stages[0][0].split_once('.').map(|(_, kind)| kind);
            matches!(kind, Some("shock" | "partition"))
        };
        let mut points = Vec::new();
        for (service, _) in &self.services {
            let cuts = cuts_of(self.report, service);
            let single = cuts.filter(|(after, cut)| after.is_none() && cut.order == 1);
            let single = single.filter(|(_, cut)| is_event(cut) == of_events);
            points.extend(
                single.map(|(_, cut)| (cut.kinds[0][0].is_empty(), self.faults(None, cut))),
            );
            let losses = select(self.report, LossOrder::AtOnce.words(), 1).into_iter();
            let fatal = losses.filter(|row| !of_events && row.worst(service).is_some_and(stops));
            points.extend(fatal.map(|row| (true, row.lost.join(" + "))));
            let late =
                late_losses(self.report, service).filter(|nodes| !of_events && nodes.len() == 1);
            points.extend(late.filter_map(|nodes| Some((true, nodes[0].as_str()?.to_owned()))));
        }
        points.order_by_key(|(is_node, _)| *is_node);
        distinct(points.into_iter().map(|(_, name)| name))
    }

    /// The faults of a cut: `db1 + db2, then nginx on db3`.
    fn faults(&self, after: Option<&Return>, cut: &CutSequence) -> String {
        let stage = |(names, kinds): (&Vec<String>, &Vec<String>)| {
            let faults = names.iter().zip(kinds);
            Vec::from_iter(faults.map(|(name, kind)| self.fault(name, kind))).join(" + ")
        };
        let earlier =
            after.map(|after| message("explore-node-returned").value("node", &after.lost));
        let earlier = earlier.map(|earlier| localised(&earlier, self.language));
        let stages = earlier
            .into_iter()
            .chain(cut.stages.iter().zip(&cut.kinds).map(stage));
        let then = |first: String, second: String| {
            let both = message("explore-then").value("first", first);
            localised(&both.value("second", second), self.language)
        };
        stages.reduce(then).unwrap_or_default()
    }

    /// One fault, from its name and its [kind](CutSequence::kinds).
    fn fault(&self, name: &str, kind: &str) -> String {
        let node = name
            .strip_prefix(kind)
            .and_then(|rest| rest.strip_prefix(" on "));
        let words = match (node, name.split_once('.')) {
            (Some(node), _) => message("explore-process")
                .value("process", kind)
                .value("node", node),
            (_, Some((name, "shock"))) => message("explore-shock").value("name", name),
            (_, Some((name, "partition"))) => message("explore-partition").value("name", name),
            (_, Some((component, "failure"))) => return component.to_owned(),
            _ => return name.to_owned(),
        };
        localised(&words, self.language)
    }

    /// The smallest cut and its reason. Where the search for cuts has missed the smallest loss of
    /// nodes, as with nodes that have no failure rate, that loss.
    fn cut_cells(&self, service: &str) -> [String; 2] {
        let rows = self.report.survivability.iter();
        let loss = rows
            .filter(|row| {
                row.how == LossOrder::AtOnce.words() && row.worst(service).is_some_and(stops)
            })
            .min_by_key(|row| row.lost.len());
        let cut = smallest_cut(self.report, service);
        let cut = cut.filter(|(_, cut)| loss.is_none_or(|loss| cut.order <= loss.lost.len()));
        match (cut, loss) {
            (Some((after, cut)), _) => {
                let mark = if cut.depends_on_chance() { " ?" } else { "" };
                let why = cut
                    .reason
                    .as_ref()
                    .map(|why| reason(&why.rule, self.language));
                [
                    self.faults(after, cut) + mark,
                    why.unwrap_or_else(|| "-".to_owned()),
                ]
            }
            (None, Some(loss)) => [loss.lost.join(" + "), "-".to_owned()],
            (None, None) => [
                localised(&message("explore-no-cut"), self.language),
                "-".to_owned(),
            ],
        }
    }

    /// Services with identical cells share a row.
    fn table(&self, summary: &Summary) -> Table {
        let mut rows: Vec<Vec<String>> = Vec::new();
        for (service, tolerance) in &self.services {
            let [cut, why] = self.cut_cells(service);
            let row = vec![
                (self.labels)(service),
                if self.report.nodes.is_empty() {
                    "-".to_owned()
                } else {
                    summary.text(&tolerance.number())
                },
                cut,
                why,
            ];
            match rows.iter_mut().find(|other| other[1..] == row[1..]) {
                Some(other) => other[0] += &format!(", {}", row[0]),
                None => rows.push(row),
            }
        }
        let header = [
            message("timeline-service"),
            message("explore-column-tolerates"),
            message("explore-column-cut"),
            message("explore-column-reason"),
        ];
        let is_used = |mark: &str| rows.iter().any(|row| row[2].contains(mark));
        let legend = [
            Some(message("explore-legend")),
            is_used(" + ").then(|| message("explore-legend-together")),
            is_used(" ?").then(|| message("explore-legend-sometimes")),
        ];
        Table {
            legend: summary.texts(legend.iter().flatten()),
            ..Table::of_texts(summary.texts(&header), rows)
        }
    }

    /// Shutdowns and partitions that stop a service although as many failures do not.
    fn add_worse_losses(&self, summary: &mut Summary) {
        for (way, sentence) in [
            (LossOrder::Stopped, message("explore-shutdown-is-worse")),
            (LossOrder::CutOff, message("explore-partition-is-worse")),
        ] {
            let worse = self.services.iter().filter_map(|(service, tolerance)| {
                let lost = min_lost(self.report, service, &[way])?;
                (lost <= tolerance.count).then_some((lost, *service))
            });
            let Some((min_lost, _)) = worse.clone().min() else {
                continue;
            };
            let names = worse
                .filter(|(lost, _)| *lost == min_lost)
                .map(|(_, name)| name);
            summary.finding(
                &sentence
                    .value("count", min_lost)
                    .value("list", self.list(names)),
            );
        }
    }
}
