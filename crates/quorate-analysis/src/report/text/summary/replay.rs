//! The summary of a replay: which services went down, for how long, and why.

use super::Summary;
use super::timeline::{
    self, Entry, Labels, Layout, MAX_LINES, Rank, at_most, lost_writes, split_brains,
};
use crate::analysis::replay::Replay;
use crate::report::document::{Table, Tone};
use crate::report::text::replay_load::{self, Moment};
use crate::report::text::{assumptions, numbers};
use quorate_core::diagnostic::{Diagnostic, Language, Wording, message};
use quorate_core::sort::{Sort, sort_numbers};
use quorate_engine::engine::load::dynamics::OUTAGE_SHARE;
use quorate_runner::experiments::load::state::exceeds;
use quorate_runner::experiments::replay::text::{localised, reason};
use quorate_runner::experiments::replay::{Event, RuleLine, TimeInStates, Timeline, is_selected};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

/// Reasons for services that are still down, before the others are counted.
const FINAL_REASONS: usize = 2;

/// The shares of failed requests that users notice, but that are no outage.
const PARTIAL_FAILURE: RangeInclusive<f64> = 0.05..=OUTAGE_SHARE;

/// The timeline of a single simulation run, or the figures of several.
pub fn of(replay: &Replay, labels: Labels<'_>, has_operators: bool, wording: Wording) -> Summary {
    let names = replay.timelines.first().map(Timeline::services);
    let names = names.into_iter().flatten();
    let selected = names.filter(|name| is_selected(&replay.services, name));
    let view = View {
        replay,
        services: selected.map(str::to_owned).collect(),
        labels,
        has_operators,
        language: wording.language(),
    };
    match &replay.timelines[..] {
        [timeline] => view.one_run(timeline, wording),
        timelines => view.several_runs(timelines, wording),
    }
}

/// A shutdown that a cluster manager holds up interrupts nothing, and would look like a success.
fn add_hanging_shutdowns(summary: &mut Summary, timeline: &Timeline) {
    let held_up = timeline.events().filter_map(|(_, event)| match event {
        Event::Signal(name, nodes) if name.ends_with(".shutting_down") => Some(nodes),
        _ => None,
    });
    for node in BTreeSet::from_iter(held_up.flatten()) {
        let verdict = message("replay-shutdown-hangs").value("nodes", node);
        summary.verdict(Tone::Bad, &verdict);
    }
}

struct View<'a> {
    replay: &'a Replay,
    /// The services to show.
    services: Vec<String>,
    labels: Labels<'a>,
    /// Whether the scenario has operators, whom a replay disables.
    has_operators: bool,
    language: Language,
}

/// The display name of a service, and its outages during the replay.
type ServiceHistory = (String, TimeInStates);

impl View<'_> {
    fn one_run(&self, timeline: &Timeline, wording: Wording) -> Summary {
        let mut summary = timeline::without_limit(wording);
        self.add_outages(&mut summary, timeline);
        self.add_failed_requests(&mut summary);
        self.add_partial_overloads(&mut summary, timeline);
        add_hanging_shutdowns(&mut summary, timeline);
        timeline::add_damage(&mut summary, timeline.incidents());
        self.add_intact_data(&mut summary, std::slice::from_ref(timeline));
        timeline::add_fencing(&mut summary, timeline.incidents());
        self.add_cautions(&mut summary);
        self.add_final_reasons(&mut summary, self.final_reasons(timeline).collect());
        if self
            .services
            .iter()
            .any(|name| timeline.course(name).ends_in_outage)
        {
            self.add_idle_operators(&mut summary);
        }

        let steps = timeline.events().filter_map(|(t_s, event)| match event {
            Event::Fault(fault) => Some(Entry {
                t_s,
                rank: Rank::Change,
                kind: message("timeline-script"),
                text: timeline.fault_in(fault, self.language).to_owned(),
            }),
            _ => None,
        });
        let mut entries: Vec<Entry> = steps.collect();
        // The last step often explains how the services end.
        if let Some(last) = entries.last_mut() {
            last.rank = Rank::Essential;
        }
        // A script that fills the screen by itself gets room for its effects too.
        let max_lines = match entries.len() {
            steps if steps >= MAX_LINES => MAX_LINES + 2 * steps,
            // The lines of assumptions follow.
            _ => MAX_LINES - 1 - usize::from(assumptions::clients(&self.replay.assumed).is_some()),
        };
        entries.extend(timeline::entries(
            timeline,
            &self.services,
            self.labels,
            self.language,
        ));
        // The load is that before an instant, so it comes first within it.
        let load = self.load_entries(timeline, entries.len());
        entries.splice(..0, load);
        let layout = Layout {
            max_lines,
            time: |t_s| format!("{t_s:.3} s"),
            legend: message("replay-one-run"),
        };
        layout.fill(summary, &entries)
    }

    /// For each instant, the load of the service whose nodes are the busiest. Among many other
    /// entries, only overloads.
    fn load_entries(&self, timeline: &Timeline, others: usize) -> Vec<Entry> {
        let moments = replay_load::moments(timeline, &self.services);
        let instants = moments.chunk_by(|a, b| a.sample.t_s == b.sample.t_s);
        let busiest = instants.filter_map(|all| {
            all.iter()
                .rev()
                .max_by(|a, b| a.sample.utilisation.total_cmp(&b.sample.utilisation))
        });
        let is_overloaded = |moment: &Moment<'_>| exceeds(moment.sample.utilisation, 1.0);
        let entry = |moment: &Moment<'_>| Entry {
            t_s: moment.sample.t_s,
            rank: if is_overloaded(moment) {
                Rank::Explanation
            } else {
                Rank::Detail
            },
            kind: moment.kind.clone(),
            text: localised(
                &replay_load::sentence(&(self.labels)(moment.service), moment.sample),
                self.language,
            ),
        };
        let shown = busiest.filter(|moment| others <= MAX_LINES / 3 || is_overloaded(moment));
        shown.map(entry).collect()
    }

    fn add_outages(&self, summary: &mut Summary, timeline: &Timeline) {
        let outcome = |service: &String| ((self.labels)(service), timeline.course(service));
        let mut outcomes: Vec<ServiceHistory> = self.services.iter().map(outcome).collect();
        outcomes.order_by(|(_, a), (_, b)| b.outage_s().total_cmp(&a.outage_s()));
        let (hit, spared): (Vec<&ServiceHistory>, Vec<&ServiceHistory>) =
            outcomes.iter().partition(|(_, course)| course.has_outage());
        let (still_down, recovered): (Vec<&ServiceHistory>, Vec<&ServiceHistory>) =
            hit.iter().partition(|(_, course)| course.ends_in_outage);
        let degraded = Vec::from_iter(
            spared
                .into_iter()
                .filter(|(_, course)| course.degraded_s > 0.0),
        );
        let is_damaged = !lost_writes(timeline.incidents()).is_empty()
            || !split_brains(timeline.incidents()).is_empty();
        let tone = if is_damaged || !still_down.is_empty() {
            Tone::Bad
        } else if hit.is_empty() && degraded.is_empty() && self.failed_requests().is_empty() {
            Tone::Good
        } else {
            Tone::Neutral
        };
        let counted = |sentence: Diagnostic| {
            sentence
                .value("count", hit.len())
                .value("all", outcomes.len())
        };
        let sentence = match hit[..] {
            [] if self.replay.services.is_empty() => message("replay-no-outage"),
            [] => message("replay-no-selected-outage")
                .services(outcomes.iter().map(|(label, _)| label)),
            [(label, course)] => only_outage(label, course),
            _ if still_down.is_empty() => {
                counted(message("replay-all-recovered")).value("list", self.list(&hit))
            }
            _ => counted(message("replay-some-not-recovered"))
                .value("left", still_down.len())
                .value("list", self.list(&still_down)),
        };
        summary.verdict(tone, &sentence.value("until", timeline.until_s()));
        if !still_down.is_empty() && !recovered.is_empty() {
            let others = message("replay-others-recovered");
            summary.verdict(tone, &others.value("list", self.list(&recovered)));
        }
        if !degraded.is_empty() {
            let verdict = message("replay-degraded").value("list", self.list(&degraded));
            summary.verdict(tone, &verdict);
        }
    }

    /// Writes are known to have survived only once the services are back.
    fn add_intact_data(&self, summary: &mut Summary, timelines: &[Timeline]) {
        let courses = Vec::from_iter(
            timelines
                .iter()
                .flat_map(|run| self.services.iter().map(|name| run.course(name))),
        );
        let is_intact =
            |run: &Timeline| !run.losses().is_empty() && lost_writes(run.incidents()).is_empty();
        if timelines.iter().all(is_intact)
            && courses.iter().any(TimeInStates::has_outage)
            && !courses.iter().any(|course| course.ends_in_outage)
        {
            summary.verdict(Tone::Neutral, &message("replay-no-lost-writes"));
        }
    }

    /// An item for each service with a demand that fails a request, in the mean over the runs.
    fn failed_requests(&self) -> Vec<String> {
        let item = |service: &String| {
            let runs = Vec::from_iter(
                self.replay
                    .timelines
                    .iter()
                    .filter_map(|run| run.requests(service)),
            );
            let total = runs.first()?.total;
            let failed = runs.iter().map(|run| run.failed).sum::<f64>() / runs.len() as f64;
            let item = message("replay-requests-of-service")
                .value("service", (self.labels)(service))
                .value("failed", failed.round() as u64)
                .value("total", total.round() as u64)
                .value("share", failed / total);
            (failed >= 1.0).then(|| localised(&item, self.language))
        };
        self.services.iter().filter_map(item).collect()
    }

    fn add_failed_requests(&self, summary: &mut Summary) {
        let items = self.failed_requests();
        if !items.is_empty() {
            let sentence =
                message("replay-failed-requests").value("runs", self.replay.timelines.len());
            let verdict = sentence.value("list", at_most(items, self.language));
            summary.verdict(Tone::Bad, &verdict);
        }
    }

    /// A service counts as up while overload fails up to half of its requests.
    fn add_partial_overloads(&self, summary: &mut Summary, timeline: &Timeline) {
        let overloaded = timeline.load().iter().filter(|(service, samples)| {
            self.services.contains(service)
                && samples
                    .iter()
                    .any(|sample| exceeds(sample.utilisation, 1.0))
        });
        for (service, _) in overloaded {
            let mut spans = timeline.failed_shares(service);
            spans.retain(|(_, share)| PARTIAL_FAILURE.contains(share));
            let Some((last, _)) = spans.last() else {
                continue;
            };
            let worst_share = spans.iter().map(|(_, share)| *share).fold(0.0, f64::max);
            let time_s: f64 = spans.iter().map(|(span, _)| span.end - span.start).sum();
            let sentence = message("replay-partial-overload")
                .value("service", (self.labels)(service))
                .value("share", worst_share)
                .value("time", time_s)
                .value("lasts", last.end >= timeline.until_s());
            summary.verdict(Tone::Bad, &sentence);
        }
    }

    /// Services with the length of their outages, or else of their degradation.
    fn list(&self, outcomes: &[&ServiceHistory]) -> Vec<String> {
        let item = |(label, course): &&ServiceHistory| {
            let item = if course.has_outage() && course.down_s == 0.0 {
                message("replay-read-only-time-of-service")
            } else {
                message("replay-time-of-service")
            };
            let time = length(course);
            localised(
                &item.value("service", label).value("time", time),
                self.language,
            )
        };
        at_most(outcomes.iter().map(item).collect(), self.language)
    }

    fn add_cautions(&self, summary: &mut Summary) {
        let all = self.replay.diagnostics.iter();
        for warning in all.filter(|note| {
            note.is("replay-interrupted")
                || note.code.starts_with("replay-round-stalled")
                || note.code.starts_with("overload-assumes-")
        }) {
            let verdict = message("summary-caution").value("text", warning);
            summary.verdict(Tone::Undecided, &verdict);
        }
    }

    fn add_idle_operators(&self, summary: &mut Summary) {
        if self.has_operators {
            summary.finding(&message("replay-operators-need-script"));
        }
    }

    fn final_reasons<'t>(&'t self, timeline: &'t Timeline) -> impl Iterator<Item = &'t RuleLine> {
        timeline.rules(&self.services).filter(|rule| rule.at_end)
    }

    fn add_final_reasons(&self, summary: &mut Summary, rules: Vec<&RuleLine>) {
        let named = match rules.len() {
            count if count <= FINAL_REASONS + 1 => count,
            _ => FINAL_REASONS,
        };
        for rule in &rules[..named] {
            let shown = rule
                .services
                .iter()
                .filter(|name| self.services.contains(name));
            let names = at_most(
                shown.map(|name| (self.labels)(name)).collect(),
                self.language,
            );
            let why = message("replay-why-still-down").services(names);
            summary.finding(&why.value("reason", reason(rule, self.language)));
        }
        if rules.len() > named {
            summary.finding(&message("replay-more-reasons").value("count", rules.len() - named));
        }
    }

    fn several_runs(&self, timelines: &[Timeline], wording: Wording) -> Summary {
        let mut summary = Summary::new(wording);
        let of_service = |name: &String| timelines.iter().map(|run| run.course(name)).collect();
        let courses: Vec<Vec<TimeInStates>> = self.services.iter().map(of_service).collect();
        let runs_with = |test: fn(&TimeInStates) -> bool| {
            let has = |run: &usize| courses.iter().any(|runs| test(&runs[*run]));
            (0..timelines.len()).filter(has).count()
        };
        let (hit, still_down) = (
            runs_with(TimeInStates::has_outage),
            runs_with(|run| run.ends_in_outage),
        );
        let damage = damage(timelines);
        let (tone, sentence) = match (hit, still_down) {
            (0, _) if !self.failed_requests().is_empty() => {
                (Tone::Neutral, message("replay-runs-without-outage"))
            }
            (0, _) => (Tone::Good, message("replay-runs-without-outage")),
            (_, 0) => (Tone::Neutral, message("replay-runs-recovered")),
            _ => (Tone::Bad, message("replay-runs-not-recovered")),
        };
        let tone = if damage.is_empty() { tone } else { Tone::Bad };
        let sentence = sentence.value("runs", timelines.len()).value("count", hit);
        summary.verdict(tone, &sentence.value("left", still_down));
        self.add_failed_requests(&mut summary);
        summary.add_verdicts(tone, &damage);
        self.add_intact_data(&mut summary, timelines);
        let fencings = |run: &Timeline| timeline::fenced(run.incidents()).count();
        let repeated = Vec::from_iter(timelines.iter().map(fencings).filter(|count| *count > 1));
        if let Some(max) = repeated.iter().max() {
            let sentence = message("replay-runs-fencing").value("count", repeated.len());
            summary.verdict(tone, &sentence.value("most", *max));
        }
        self.add_cautions(&mut summary);
        summary.table(self.figures(&summary, &courses));
        let mut rules: Vec<&RuleLine> = Vec::new();
        for rule in timelines.iter().flat_map(|run| self.final_reasons(run)) {
            let is_known =
                |other: &&RuleLine| other.says == rule.says && other.services == rule.services;
            if !rules.iter().any(is_known) {
                rules.push(rule);
            }
        }
        self.add_final_reasons(&mut summary, rules);
        if still_down > 0 {
            self.add_idle_operators(&mut summary);
        }
        summary
    }

    /// A row for each service, the one with the longest downtime first.
    fn figures(&self, summary: &Summary, courses: &[Vec<TimeInStates>]) -> Table {
        let row = |(service, runs): (&String, &Vec<TimeInStates>)| {
            let mut times: Vec<f64> = runs.iter().map(TimeInStates::outage_s).collect();
            sort_numbers(&mut times);
            let last = times.len() - 1;
            let median = (times[last / 2] + times[times.len() / 2]) / 2.0;
            let count =
                |test: fn(&TimeInStates) -> bool| runs.iter().filter(|run| test(run)).count();
            let counts = [
                count(TimeInStates::has_outage),
                count(|run| run.ends_in_outage),
            ];
            let mut cells = vec![(self.labels)(service)];
            cells.extend(counts.map(|count| count.to_string()));
            cells.extend([times[0], median, times[last]].map(numbers::length));
            (times[last], cells)
        };
        let mut rows: Vec<_> = self.services.iter().zip(courses).map(row).collect();
        rows.order_by(|a, b| b.0.total_cmp(&a.0));
        let header = [
            message("timeline-service"),
            message("replay-column-outages"),
            message("replay-column-not-recovered"),
            message("replay-column-shortest"),
            message("replay-column-median"),
            message("replay-column-longest"),
        ];
        Table {
            numeric: (1..header.len()).collect(),
            legend: vec![summary.text(&message("replay-runs-legend"))],
            ..Table::of_texts(
                summary.texts(&header),
                rows.into_iter().map(|(_, cells)| cells).collect(),
            )
        }
    }
}

/// The verdict if a single service had an outage.
fn only_outage(label: &str, course: &TimeInStates) -> Diagnostic {
    let state = match (course.down_s > 0.0, course.read_only_s > 0.0) {
        (true, true) => message("state-down-or-read-only"),
        (false, true) => message("state-read-only"),
        (_, false) => message("state-down"),
    };
    let sentence = if course.ends_in_outage {
        message("replay-service-not-recovered")
    } else {
        message("replay-service-recovered")
    };
    let sentence = sentence.value("service", label).value("state", state);
    sentence.value("time", length(course))
}

/// The length of the outages, and their number if there are several; or else of the degradation.
fn length(course: &TimeInStates) -> Diagnostic {
    match course.outages {
        0 => message("replay-length").value("time", course.degraded_s),
        1 => message("replay-length").value("time", course.outage_s()),
        count => message("replay-length-of-outages")
            .value("time", course.outage_s())
            .value("count", count),
    }
}

/// Sentences on the runs with lost writes or a split brain.
fn damage(timelines: &[Timeline]) -> Vec<Diagnostic> {
    let mut losses: BTreeMap<&str, (usize, f64)> = BTreeMap::new();
    for (part, lost_s) in timelines
        .iter()
        .flat_map(|run| lost_writes(run.incidents()))
    {
        let (runs, max) = losses.entry(part).or_default();
        (*runs, *max) = (*runs + 1, max.max(lost_s));
    }
    let lost = losses.into_iter().map(|(part, (runs, max))| {
        let sentence = message("replay-runs-lost-writes").value("part", part);
        sentence.value("count", runs).value("lost", max)
    });
    let split = timelines
        .iter()
        .filter(|run| !split_brains(run.incidents()).is_empty());
    let split = Some(split.count()).filter(|runs| *runs > 0);
    lost.chain(split.map(|runs| message("replay-runs-split-brain").value("count", runs)))
        .collect()
}
