//! The summary of `slo`: the probability of a breach, and the error budget consumed.

use super::Summary;
use super::design::{shortened, simulated};
use super::targets;
use crate::analysis::meaning::Meaning;
use crate::analysis::plan::TargetKind;
use crate::analysis::slo::SloReport;
use crate::report::document::{Table, Tone};
use crate::report::text::forecast;
use crate::report::text::layout::NONE;
use crate::report::text::numbers::{self, trimmed_percent};
use crate::report::text::slo::{Line, by_risk};
use crate::report::text::target::latency;
use quorate_core::diagnostic::{Diagnostic, Wording, message};
use quorate_engine::estimate::Estimate;
use quorate_runner::design::description::Description;
use quorate_runner::record::target::TargetStatus;
use std::collections::BTreeSet;

/// From this many error budgets on, a multiple is easier to read than a percentage.
const MANY_BUDGETS: f64 = 3.0;
/// The measure of an SLO that does not count requests.
const TIME: &str = "time";

pub fn of(report: &SloReport, wording: Wording) -> Summary {
    let design = &report.design.clone().unwrap_or_default();
    let lines = &by_risk(report);
    let has_target = report.settings.contains_key("target");
    let mut summary = Summary::new(wording);
    targets::note_interruption(&mut summary, report.interrupted);
    let has_ranges = !report.forecasts.is_empty();
    let mut table = if has_ranges {
        add_forecast_verdict(&mut summary, lines, design);
        forecast_table(&summary, lines, design)
    } else {
        add_central_verdict(&mut summary, lines, design);
        central_table(&summary, lines, design)
    };
    summary.add_verdicts(Tone::Bad, targets::unreachable(&report.diagnostics));
    if let Some(worst) = lines.first() {
        add_latency(&mut summary, report, worst.service);
    }
    let counts_requests = lines.iter().any(|line| line.measure != TIME);
    let method = simulated(report.replications, report.horizon_years);
    let legend = [
        Some(if has_ranges {
            message("slo-legend-ranges")
        } else {
            message("slo-legend")
        }),
        counts_requests.then(|| message("slo-legend-requests")),
        (!has_target).then(|| message("slo-legend-default")),
        (!has_ranges).then(|| message("slo-legend-method").value("method", method)),
    ];
    table.legend = summary.texts(legend.iter().flatten());
    summary.table(table);
    let diagnostics = || report.diagnostics.iter();
    summary.add_cautions(diagnostics().filter(|note| note.is("horizon-below-month")));
    targets::caution_if_static(&mut summary, design);
    let applies = |note: &&Diagnostic| lines.iter().any(|line| note.concerns(line.service));
    targets::add_warnings(&mut summary, diagnostics().filter(applies), design);
    summary
}

/// Adds how a service does against its latency objective, if it has one, and which target binds.
fn add_latency(summary: &mut Summary, report: &SloReport, service: &str) {
    let Some(budget) = report.latency(service) else {
        return;
    };
    let in_time = targets::availability(&budget.missed_share, budget.target.share);
    let sentence = budget.target.about("slo-in-time").value("in_time", in_time);
    let sentence = sentence.value("p99", latency(budget.p99_s));
    summary.finding(&sentence.value("is_central", !report.forecasts.is_empty()));
    if report.stated_targets.iter().any(|name| name == service) {
        summary.finding(&targets::binding(if budget.binds {
            TargetKind::Latency
        } else {
            TargetKind::RequestAvailability
        }));
    }
}

/// A table whose header has these message codes.
fn headed(summary: &Summary, codes: [&str; 6], rows: Vec<Vec<String>>) -> Table {
    Table::of_texts(summary.texts(&codes.map(message)), rows).with_text_columns(2)
}

/// Adds the verdict of a design without ranges.
fn add_central_verdict(summary: &mut Summary, lines: &[Line<'_>], design: &Description) {
    let Some(objective) = lines.first() else {
        return;
    };
    let name = objective.service;
    let budgets = || lines.iter().map(|line| line.month.budget_used);
    let exceeded = budgets().filter(|used| used.low > 1.0).count();
    let is_known = objective.month.breach_probability.estimate.is_finite();
    let tone = match exceeded {
        0 if is_known && budgets().all(|used| used.high <= 1.0) => Tone::Neutral,
        0 => Tone::Undecided,
        _ => Tone::Bad,
    };
    let target = match objective.latency {
        Some(latency) => latency.phrase(),
        None => targets::target(objective.target, Meaning::of(objective.measure != TIME)),
    };
    let headline = message(if is_known {
        "slo-breach"
    } else {
        "slo-breach-unknown"
    })
    .value("service", design.label(name, summary.language()))
    .value("target", target)
    .value(
        "probability",
        numbers::percentage(&objective.month.breach_probability),
    );
    summary.verdict(tone, &headline);
    let used = &objective.month.budget_used;
    let consumed = if is_many(used) {
        message("slo-consumes-times").value("times", multiple(used))
    } else {
        message("slo-consumes").value("share", numbers::percentage(used))
    };
    summary.verdict(tone, &consumed);
    let count = |is_counted: fn(&Line<'_>) -> bool| {
        let counted = lines.iter().filter(|line| is_counted(line));
        BTreeSet::from_iter(counted.map(|line| line.service)).len()
    };
    if count(|_| true) > 1 {
        let others = message("slo-services").value("total", count(|_| true));
        summary.finding(&others.value("count", count(|line| line.month.budget_used.low > 1.0)));
    }
}

fn central_table(summary: &Summary, lines: &[Line<'_>], design: &Description) -> Table {
    let row = |objective: &Line<'_>| {
        let name = objective.service;
        let (month, used) = (objective.month, &objective.month.budget_used);
        let year = objective
            .year
            .map(|year| numbers::percentage(&year.breach_probability));
        vec![
            shortened(design.label(name, summary.language())),
            target_cell(objective),
            numbers::exact_duration(month.budget_s),
            if is_many(used) {
                summary.text(&message("slo-times").value("times", multiple(used)))
            } else {
                numbers::percentage(used)
            },
            numbers::percentage(&month.breach_probability),
            year.unwrap_or(NONE.to_owned()),
        ]
    };
    let header = [
        "column-service",
        "slo-column-target",
        "slo-column-budget",
        "slo-column-consumed",
        "slo-column-month",
        "slo-column-year",
    ];
    headed(summary, header, lines.iter().map(row).collect())
}

/// Adds the verdict of a design with ranges.
fn add_forecast_verdict(summary: &mut Summary, lines: &[Line<'_>], design: &Description) {
    let language = summary.language();
    let Some(objective) = lines.first() else {
        return;
    };
    let label = design.label(objective.service, language);
    let mean = |line: &Line<'_>| line.mean(line.month.budget_used.confidence);
    let status = |line: &Line<'_>| {
        mean(line).map_or(TargetStatus::Undecided, |share| {
            TargetStatus::of(&share, line.target)
        })
    };
    let tone = match lines.iter().map(status).max() {
        Some(TargetStatus::Missed) => Tone::Bad,
        Some(TargetStatus::Met) => Tone::Neutral,
        _ => Tone::Undecided,
    };
    if let Some(share) = mean(objective) {
        let sentence = match status(objective) {
            TargetStatus::Met => message("slo-mean-met"),
            TargetStatus::Undecided => message("slo-mean-undecided"),
            TargetStatus::Missed => message("slo-mean-missed"),
        };
        let figure = if objective.measure == TIME {
            forecast::expected_downtime(share, true)
        } else {
            message("slo-mean-requests").value("share", forecast::percent(share.estimate))
        };
        let sentence = sentence.value("service", label).value("figure", figure);
        summary.verdict(tone, &sentence.value("target", objective.cell()));
    }
    let headline = match objective.expected(language) {
        Some((range, odds)) => objective
            .latency
            .map_or(message("slo-forecast"), |goal| {
                goal.about("slo-forecast-latency")
            })
            .value("is_time", objective.measure == TIME)
            .value("range", range)
            .value("probability", forecast::probability(odds)),
        None => message("slo-no-forecast"),
    };
    let headline = headline.value("percent", trimmed_percent(objective.target));
    summary.verdict(tone, &headline.value("service", label));
    if let [Some(month), ..] = objective.risks() {
        let single = message("slo-single-month");
        let verdict = single.value("probability", numbers::percentage(&month));
        summary.verdict(tone, &verdict);
        let central = numbers::percentage(&objective.month.breach_probability);
        let central = message("slo-central").value("probability", central);
        summary.finding(&central.value("service", label));
    }
}

fn forecast_table(summary: &Summary, lines: &[Line<'_>], design: &Description) -> Table {
    let language = summary.language();
    let row = |objective: &Line<'_>| {
        let name = objective.service;
        let (range, odds) = objective.expected(language).unzip();
        let [month, _, year] = objective
            .risks()
            .map(|risk| risk.as_ref().map(numbers::percentage));
        let cells = [
            Some(shortened(design.label(name, language))),
            Some(target_cell(objective)),
            range,
            odds.map(forecast::probability_cell),
            month,
            year,
        ];
        Vec::from(cells.map(|cell| cell.unwrap_or(NONE.to_owned())))
    };
    let header = [
        "column-service",
        "slo-column-target",
        "slo-column-expected",
        "slo-column-meets",
        "slo-column-month",
        "slo-column-year",
    ];
    headed(summary, header, lines.iter().map(row).collect())
}

fn target_cell(line: &Line<'_>) -> String {
    let mark = if line.measure == TIME { "" } else { " *" };
    format!("{}{mark}", line.cell())
}

/// An imprecise consumption that certainly exceeds the budget is shown by its lower bound.
fn lower_bound(budgets: &Estimate) -> Option<f64> {
    (numbers::is_bound(budgets) && budgets.low > 1.0).then(|| {
        let scale = 10f64.powf(budgets.low.log10().floor());
        (budgets.low / scale).floor() * scale
    })
}

fn multiple(budgets: &Estimate) -> String {
    let bound = lower_bound(budgets).map(|low| format!("> {}", numbers::exact_number(low)));
    bound.unwrap_or_else(|| numbers::number(budgets))
}

fn is_many(budgets: &Estimate) -> bool {
    budgets.estimate >= MANY_BUDGETS || lower_bound(budgets).is_some()
}
