//! The summary of `solve-for`: the value that reaches the target, among some that were tried.

use super::Summary;
use super::design::yearly;
use super::targets;
use crate::analysis::solve_for::result::{SolveForReport, TriedReport};
use crate::report::document::{Table, Tone};
use crate::report::settings;
use crate::report::text::layout::first_items;
use crate::report::text::numbers;
use crate::report::text::solve_for;
use quorate_core::diagnostic::{Diagnostic, Wording, message};
use quorate_core::scenario::read::settings::LOAD_SCALE;
use quorate_core::scenario::read::settings::ranges;
use quorate_core::sort::Sort;
use quorate_engine::estimate::Estimate;
use quorate_runner::record::target::TargetStatus;

/// Tried values in the table at most.
const ROWS: usize = 7;
/// Settings that a sentence names at most.
const NAMED: usize = 4;

/// `date` is the day on which growth reaches the highest demand.
pub fn of(report: &SolveForReport, date: Option<&str>, wording: Wording) -> Summary {
    let language = wording.language();
    let design = &report.design.clone().unwrap_or_default();
    let service = design.label(&report.service, language);
    let has = |code: &str| report.diagnostics.iter().any(|note| note.is(code));
    let about = |code: &str| {
        message(code)
            .value("service", service)
            .value(
                "target",
                targets::stated(report.target, report.target_means, report.latency),
            )
            .value("what", variable(report, wording))
    };
    let mut summary = Summary::new(wording);
    targets::note_interruption(&mut summary, report.interrupted);
    if let Some(reason) = targets::unreachable(&report.diagnostics) {
        summary.verdict(Tone::Bad, reason);
        return summary;
    }
    let answer = report.failed_share.or(report.unavailability);
    let closest = report.closest().map(|(tried, missed)| {
        let availability = numbers::availability(&tried.judged());
        message("solve-closest")
            .value("value", tried_value(report, tried, wording))
            .value(
                "reached",
                targets::reached(availability, report.latency, missed, wording),
            )
    });
    let is_missed = has("solve-for-not-reached") || has("solve-for-latency-not-reached");
    let (tone, headline, figures) = match (answer.filter(|_| report.reached), report.demand) {
        (Some(_), Some(demand)) => (
            if demand.factor < 1.0 {
                Tone::Bad
            } else {
                Tone::Good
            },
            about("solve-demand").value("demand", solve_for::demand_in_words(&demand)),
            demand
                .days
                .map(|days| solve_for::when_reached(days, date, report.series_end.as_deref())),
        ),
        (Some(down), None) => {
            let headline = about("solve-reached").value("values", new_values(report, wording));
            let availability = targets::availability(&down, report.target);
            let reached =
                targets::reached(availability, report.latency, report.missed_share, wording);
            let gives = match report.latency {
                Some(_) => message("solve-gives-targets"),
                None => message("solve-gives"),
            };
            (Tone::Good, headline, Some(gives.value("reached", reached)))
        }
        _ if has("solve-for-always-met") => (Tone::Good, about("solve-always-met"), None),
        _ if is_missed && !report.interrupted => (Tone::Bad, about("solve-not-reached"), closest),
        _ => (Tone::Undecided, about("solve-undecided"), closest),
    };
    summary.verdict(tone, &headline);
    summary.add_verdicts(tone, figures);
    summary.table(table(report, &summary, wording));
    if let Some(kind) = report
        .binding
        .filter(|_| targets::has_availability(report.latency))
    {
        summary.finding(&targets::binding(kind));
    }
    if report.demand.is_some() && design.demands > 1 {
        summary.finding(&message("solve-demand-of-all"));
    }
    if has("solve-for-default-service") {
        summary.finding(&message("solve-for-chosen-service").value("service", service));
    }
    targets::add_warnings(&mut summary, &report.diagnostics, design);
    let is_caution =
        |note: &&Diagnostic| note.is("solve-for-over-budget") || note.is("solve-for-placement");
    summary.add_cautions(report.diagnostics.iter().filter(is_caution));
    targets::caution_if_static(&mut summary, design);
    summary
}

/// What was varied, in words.
fn variable(report: &SolveForReport, wording: Wording) -> String {
    match &report.turned[..] {
        [only] if only.path == LOAD_SCALE => message("solve-what-demand").text(wording),
        [only] => settings::name(&only.path, wording.language()),
        _ => match report.what.as_str() {
            "repair" | "mttr" => "MTTR".to_owned(),
            "failure" | "mtbf" => "MTBF".to_owned(),
            what => settings::name(what, wording.language()),
        },
    }
}

/// A value for people. A distribution is shown by its mean, where that is written in it.
fn value(written: &str) -> String {
    let table = toml::from_str::<toml::Table>(&format!("value = {written}")).unwrap_or_default();
    let mean = table
        .get("value")
        .and_then(|value| value.get("mean").unwrap_or(value).as_str());
    settings::value(mean.unwrap_or(written))
}

/// The settings of the answer, each with its present value.
fn new_values(report: &SolveForReport, wording: Wording) -> Diagnostic {
    let mut values = Vec::new();
    for setting in &report.turned {
        let then = ranges::shown(&setting.path, setting.then.as_ref().unwrap_or(&setting.now));
        let sentence = if then == setting.now {
            message("solve-value-unchanged")
        } else {
            message("solve-value").value("now", value(&setting.now))
        };
        let sentence = sentence.value("setting", settings::name(&setting.path, wording.language()));
        values.push((then == setting.now, sentence.value("value", value(&then))));
    }
    values.order_by_key(|(is_unchanged, _)| *is_unchanged);
    let values = Vec::from_iter(values.into_iter().map(|(_, sentence)| sentence));
    first_items(&values, NAMED)
}

/// The cell for a set of values, from the value of each path that differs from the present one.
fn cell<'a>(
    report: &'a SolveForReport,
    factor: f64,
    value_of: impl Fn(&str) -> Option<&'a str>,
    wording: Wording,
) -> String {
    let values = report
        .turned
        .iter()
        .map(|setting| (setting, value_of(&setting.path).unwrap_or(&setting.now)));
    let values = Vec::from_iter(values);
    match &values[..] {
        [(setting, _)] if setting.path == LOAD_SCALE => {
            let scaled = message("solve-factor").value("factor", solve_for::rate(factor));
            scaled.text(wording)
        }
        [(setting, only)] => value(&ranges::shown(&setting.path, only)),
        _ if report.is_count() => {
            let sizes = values.iter().map(|(setting, count)| {
                let group = setting
                    .path
                    .trim_start_matches("node.")
                    .trim_end_matches(".count");
                let size = message("plan-group-size").value("group", group);
                size.value("count", count).text(wording)
            });
            Vec::from_iter(sizes).join(", ")
        }
        _ => message("solve-factor")
            .value("factor", numbers::exact_number(factor))
            .text(wording),
    }
}

fn tried_value(report: &SolveForReport, tried: &TriedReport, wording: Wording) -> String {
    let value_of = |path: &str| {
        let mut set = tried.set.iter();
        set.find_map(|entry| entry.strip_prefix(path)?.strip_prefix('='))
    };
    cell(report, tried.at, value_of, wording)
}

/// The least and the greatest factor by which the answer changes a setting.
fn applied_factors(report: &SolveForReport) -> Option<(f64, f64)> {
    let changed = report.turned.iter().filter_map(|setting| {
        let then = setting
            .then
            .as_deref()
            .filter(|then| *then != setting.now)?;
        Some(settings::ratio(
            &setting.now,
            &ranges::shown(&setting.path, then),
        ))
    });
    let factors: Vec<f64> = changed.collect::<Option<_>>()?;
    let extreme = |pick: fn(f64, f64) -> f64| factors.iter().copied().reduce(pick);
    extreme(f64::min).zip(extreme(f64::max))
}

/// The factor or count by which the answer is sorted among the trials, and its cell.
fn answer_value(report: &SolveForReport, solved_at: f64, wording: Wording) -> (f64, String) {
    let value_of = |path: &str| {
        let mut turned = report.turned.iter();
        turned.find(|setting| setting.path == path)?.then.as_deref()
    };
    let factors = applied_factors(report).filter(|_| !report.is_count() && !report.is_of_load);
    let at = factors.map_or(solved_at, |(low, high)| (low + high) / 2.0);
    let shown = numbers::exact_number;
    let value = match factors.map(|(low, high)| (shown(low), shown(high))) {
        _ if report.turned.len() == 1 || report.is_count() || report.is_of_load => {
            cell(report, at, value_of, wording)
        }
        Some((low, high)) if low == high => cell(report, at, value_of, wording),
        Some((low, high)) => message("solve-factors")
            .value("low", low)
            .value("high", high)
            .text(wording),
        None => message("solve-answer-values").text(wording),
    };
    (at, value)
}

fn table(report: &SolveForReport, summary: &Summary, wording: Wording) -> Table {
    let has_availability = targets::has_availability(report.latency);
    let row = |value: String,
               [judged, down]: [Estimate; 2],
               missed: Option<Estimate>,
               verdict: Option<Diagnostic>| {
        let status = TargetStatus::of(&report.judged(judged, missed), report.target);
        let result = verdict.unwrap_or_else(|| match status {
            TargetStatus::Met => message("target-met"),
            TargetStatus::Missed => message("target-not-met"),
            TargetStatus::Undecided => message("target-undecided"),
        });
        let in_time = report.latency.zip(missed);
        let cells = [
            Some(value),
            has_availability.then(|| targets::availability(&judged, report.target)),
            in_time.map(|(goal, missed)| targets::availability(&missed, goal.objective.share)),
            Some(numbers::duration(&yearly(down))),
            Some(summary.text(&result)),
        ];
        Vec::from_iter(cells.into_iter().flatten())
    };
    let mut rows: Vec<(f64, Vec<String>)> = Vec::new();
    let answer = report.at.zip(report.unavailability).map(|(at, down)| {
        let (at, value) = answer_value(report, at.estimate, wording);
        let judged = report.failed_share.unwrap_or(down);
        let verdict = Some(message("solve-met-answer"));
        (at, row(value, [judged, down], report.missed_share, verdict))
    });
    // Next to the capacity, a few percent of load decide.
    let near = if report.is_of_load { 0.02 } else { 0.1 };
    for (tried, missed) in report.trials() {
        // The search ends with several runs at almost the same value.
        let is_near = |at: f64| !report.is_count() && (tried.at / at - 1.0).abs() < near;
        let value = tried_value(report, tried, wording);
        let mut listed = rows.iter().chain(&answer);
        if !listed.any(|(at, row)| is_near(*at) || row[0] == value) {
            let misses_recovery = report.misses_recovery_at.contains(&tried.at);
            let verdict = misses_recovery.then(|| message("solve-misses-recovery"));
            let shares = [tried.judged(), tried.unavailability];
            rows.push((tried.at, row(value, shares, missed, verdict)));
        }
    }
    // Keep the trials that are nearest to the answer on a logarithmic scale.
    let centre = answer.as_ref().map(|(at, _)| *at);
    let centre = centre
        .or(report.closest().map(|(trial, _)| trial.at))
        .unwrap_or(1.0);
    rows.order_by(|(a, _), (b, _)| (a / centre).ln().abs().total_cmp(&(b / centre).ln().abs()));
    rows.truncate(ROWS);
    rows.extend(answer);
    rows.order_by(|a, b| a.0.total_cmp(&b.0).then(a.1.cmp(&b.1)));
    let header = [
        Some(message("solve-column-value").value("what", variable(report, wording))),
        has_availability.then(|| targets::availability_header(report.target_means)),
        report
            .latency
            .map(|goal| goal.objective.about("target-column-in-time")),
        Some(message("column-downtime")),
        Some(message("target-column-result")),
    ];
    let header = summary.texts(header.iter().flatten());
    Table {
        numeric: (1..header.len() - 1).collect(),
        legend: vec![summary.text(&message("solve-legend"))],
        ..Table::of_texts(header, rows.into_iter().map(|(_, row)| row).collect())
    }
}
