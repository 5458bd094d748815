//! The summary of `backtest`: the replayed downtime of each service, beside its forecast.

use super::Summary;
use super::design::shortened;
use super::targets;
use crate::analysis::backtest::{Backtest, BacktestMethod, BacktestService, BacktestVerdict};
use crate::analysis::spread::Spread;
use crate::report::document::{Table, Tone};
use crate::report::text::backtest::{causes, members, method, some_of, verdict};
use crate::report::text::layout::NONE;
use crate::report::text::numbers;
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnostic, Wording, message};
use quorate_core::scenario::Scenario;
use quorate_core::sort::Sort;
use quorate_engine::estimate::Estimate;
use quorate_runner::design::description::Description;

/// The outages of named nodes that are listed.
const LISTED: usize = 5;

pub fn of(result: &Backtest, scenario: &Scenario, wording: Wording) -> Summary {
    let services = result.ranked();
    let mut summary = Summary::new(wording);
    targets::note_interruption(&mut summary, result.interrupted);
    if let Some((name, worst)) = services.first() {
        if result.split.is_some() {
            compare(&mut summary, result);
        }
        let label = scenario.label(name, wording.language());
        let verdict = headline(result, worst).value("service", label);
        summary.verdict(Tone::Neutral, &verdict);
        describe_example(&mut summary, result, label, worst);
    }
    let table = table(&summary, result, scenario);
    summary.table(table);
    if !result.not_replayed.is_empty() {
        let causes = some_of(result.not_replayed.iter().cloned());
        summary.finding(&message("backtest-left-out").value("causes", causes));
    }
    let applies = |note: &&Diagnostic| services.iter().any(|(name, _)| note.concerns(name));
    let diagnostics = result.diagnostics.iter().filter(applies);
    let diagnostics = diagnostics.filter(|note| !note.is("backtest-interrupted"));
    // Which rows count as outages decides every figure, and there is room for few cautions.
    let mut diagnostics = Vec::from_iter(diagnostics);
    diagnostics.order_by_key(|note| !note.code.starts_with("record-severities"));
    let design = Description::of(scenario);
    targets::add_warnings(&mut summary, diagnostics, &design);
    targets::caution_if_static(&mut summary, &design);
    summary
}

fn headline(result: &Backtest, service: &BacktestService) -> Diagnostic {
    let (from, to) = result.dates();
    let sentence = match result.method {
        _ if service.unavailability.high == 0.0 => message("backtest-never-down"),
        BacktestMethod::Named => {
            let total = service.downtime_s_per_year.scaled(result.years);
            message("backtest-named").value("downtime", numbers::duration(&total))
        }
        _ => message("backtest-average")
            .value("nodes", result.nodes.len())
            .value("downtime", numbers::duration(&service.downtime_s_per_year)),
    };
    sentence.value("from", from).value("to", to)
}

/// How many of the replayed values the forecasts contain.
fn compare(summary: &mut Summary, result: &Backtest) {
    let services = result.ranked();
    let count = |verdict| {
        let with_verdict = services
            .iter()
            .filter(|(_, service)| service.verdict == Some(verdict));
        with_verdict.count()
    };
    let (within, above) = (
        count(BacktestVerdict::Within),
        count(BacktestVerdict::Above),
    );
    let tone = match above {
        0 if within == services.len() => Tone::Good,
        0 => Tone::Undecided,
        _ => Tone::Bad,
    };
    let sentence = message("backtest-contained").value("split", result.dates().0);
    let verdict = sentence
        .value("count", within)
        .value("total", services.len());
    summary.verdict(tone, &verdict);
}

/// The longest outages of named nodes, or the worst group of a fleet.
fn describe_example(
    summary: &mut Summary,
    result: &Backtest,
    label: &str,
    service: &BacktestService,
) {
    let run = &service.example;
    if run.outage_count == 0 {
        return;
    }
    let sentence = match result.method {
        BacktestMethod::Named => message("backtest-median-run"),
        _ => message("backtest-worst-group").value("nodes", members(run)),
    };
    let sentence = sentence
        .value("service", label)
        .value("count", run.outage_count);
    summary.finding(&sentence.value("downtime", numbers::exact_duration(run.downtime_s)));
    if result.method != BacktestMethod::Named {
        return;
    }
    for outage in run.longest(LISTED) {
        let line = message(if outage.planned {
            "backtest-outage-planned"
        } else {
            "backtest-outage"
        });
        let line = line.value("start", result.zone.date_and_time(outage.start_s));
        let causes = Some(causes(outage)).filter(|text| !text.is_empty());
        let line = line.value("causes", causes.as_deref().unwrap_or(NONE));
        summary.finding(&line.value("length", numbers::exact_duration(outage.duration_s)));
    }
}

type Column<'a> = (Diagnostic, Box<dyn Fn(&BacktestService) -> String + 'a>);

fn column<'a>(header: Diagnostic, cell: impl Fn(&BacktestService) -> String + 'a) -> Column<'a> {
    (header, Box::new(cell))
}

fn table(summary: &Summary, result: &Backtest, scenario: &Scenario) -> Table {
    let language = summary.language();
    let services = result.ranked();
    // A forecast covers only unplanned downtime.
    let downtime = |service: &BacktestService| -> Estimate {
        match result.split {
            Some(_) => service
                .unplanned_unavailability
                .scaled(Nanos::SECONDS_PER_YEAR),
            None => service.downtime_s_per_year,
        }
    };
    let interval =
        |service: &BacktestService| numbers::duration_interval(&downtime(service), language);
    let (mut columns, mut legend) = (Vec::new(), vec![method(result)]);
    if let Some(split) = &result.split {
        columns.push(column(message("backtest-column-forecast"), |service| {
            let range = service.forecast.as_ref().map(Spread::from);
            range.map_or(NONE.to_owned(), |range| range.downtime(language))
        }));
        legend.push(message("backtest-legend-forecast").value("failures", split.failures));
        legend.extend((result.planned_outages > 0).then(|| message("backtest-legend-unplanned")));
    }
    let header = match result.split {
        Some(_) => message("backtest-column-replayed"),
        None => message("column-downtime"),
    };
    columns.push(column(header, |service| {
        numbers::duration(&downtime(service))
    }));
    if services
        .iter()
        .any(|(_, service)| !interval(service).is_empty())
    {
        let level = numbers::exact_number(100.0 * scenario.run.confidence);
        columns.push(column(
            message("column-interval").value("level", level),
            interval,
        ));
    }
    if result.split.is_some() {
        columns.push(column(message("backtest-column-verdict"), |service| {
            summary.text(&verdict(
                service.verdict.unwrap_or(BacktestVerdict::Unknown),
            ))
        }));
    } else {
        columns.push(column(message("column-availability"), |service| {
            if service.unavailability.high > 0.0 {
                numbers::availability(&service.unavailability)
            } else {
                NONE.to_owned()
            }
        }));
        columns.push(column(message("column-outages"), |service| {
            numbers::number(&service.outages_per_year)
        }));
    }
    if result.planned_outages > 0 && result.split.is_none() {
        columns.push(column(message("column-planned"), |service| {
            numbers::duration(&service.planned_downtime_s_per_year)
        }));
    }
    if result.method != BacktestMethod::Named {
        columns.push(column(message("backtest-column-spared"), |service| {
            numbers::percentage(&service.share_without_downtime)
        }));
        legend.push(message("backtest-legend-spared"));
    }
    let row = |(name, service): &&(String, BacktestService)| {
        let cells = columns.iter().map(|(_, cell)| cell(service));
        let label = shortened(scenario.label(name, language));
        std::iter::once(label).chain(cells).collect()
    };
    let first = message("column-service");
    let header = std::iter::once(&first).chain(columns.iter().map(|(header, _)| header));
    Table {
        numeric: (1..=columns.len()).collect(),
        legend: summary.texts(&legend),
        ..Table::of_texts(summary.texts(header), services.iter().map(row).collect())
    }
}
