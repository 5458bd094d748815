//! Service level objectives and their error budgets, as text.

mod lines;

pub use lines::Line;
pub use lines::by_risk;

use crate::analysis::slo::{Objective, Period, SloReport};
use crate::diagnostic::Language;
use crate::estimate::Estimate;
use crate::report::escape::table_row;
use crate::report::text::forecast;
use crate::report::text::layout::{self, folded, plain_table};
use crate::report::text::numbers::{self, percent};
use std::fmt::{self, Write};

const HEADER: [&str; 8] = [
    "service", "SLO", "period", "budget", "breach", "consumed", "p95", "p99",
];

const FORECAST_HEADER: [&str; 6] = [
    "service",
    "expected availability (90% range)",
    "meets SLO",
    "breach (month)",
    "breach (quarter)",
    "breach (year)",
];
const FORECAST_LEGEND: &str = "(meets SLO: share of plausible cases in which the expected \
    availability meets it; breach: probability that a single period exceeds its error budget, over \
    all plausible cases)";
const AT_CENTRAL_VALUES: &str = "With every input at its central value:";

/// A table for people, and a sentence for each service.
pub fn human(report: &SloReport) -> String {
    let mut text = format!(
        "{}: monthly and yearly error budgets ({} simulation runs of {})\n",
        report.scenario,
        numbers::grouped(report.replications),
        numbers::years(report.horizon_years)
    );
    if !report.forecasts.is_empty() {
        let mut table = plain_table();
        table
            .set_header(FORECAST_HEADER)
            .add_rows(forecast_rows(report));
        for column in table.column_iter_mut() {
            column.set_padding((0, 1));
        }
        layout::fit(&mut table, 100);
        let _ = writeln!(text, "{table}");
        text += &folded(&format!("{FORECAST_LEGEND}\n{AT_CENTRAL_VALUES}\n"));
    }
    let mut table = plain_table();
    table.set_header(HEADER);
    for row in rows(report) {
        table.add_row(row);
    }
    for column in table.column_iter_mut() {
        column.set_padding((0, 1));
    }
    let _ = writeln!(text, "{table}");
    text.push_str(
        "(breach: probability that a period exceeds its error budget; consumed: mean downtime as a share\n \
         of that budget; p95, p99: percentiles of the downtime in a period)\n",
    );
    let mut remarks = String::new();
    remarks.push_str(&measures(report));
    for (name, objective) in &report.services {
        remarks.push_str(&sentence(name, objective));
    }
    for note in &report.notes {
        let _ = writeln!(remarks, "note: {note}");
    }
    text.push_str(&folded(&remarks));
    if report.interrupted {
        text.push_str("interrupted: fewer simulation runs than requested\n");
    }
    text
}

impl fmt::Display for SloReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&human(self))?;
        write!(f, "{}", self.assumed)
    }
}

fn rows(report: &SloReport) -> Vec<Vec<String>> {
    let mut rows = Vec::new();
    for line in lines::all(report) {
        for (index, (word, period)) in line.periods().enumerate() {
            let (name, target) = match index {
                0 => (line.service.to_owned(), line.cell().to_string()),
                _ => (String::new(), String::new()),
            };
            let mut row = vec![name, target, word.to_owned()];
            row.extend(cells(period));
            rows.push(row);
        }
    }
    rows
}

fn forecast_rows(report: &SloReport) -> Vec<Vec<String>> {
    let row = |line: &Line<'_>| {
        let periods = line.over_ranges.map(|_| line.risks())?;
        let (range, odds) = line.expected(Language::English).unzip();
        let name = match line.latency {
            Some(_) => format!("{} (latency)", line.service),
            None => line.service.to_owned(),
        };
        let cells = [Some(name), range, odds.map(forecast::probability_cell)];
        let cells = cells
            .into_iter()
            .chain(periods.map(|one| one.as_ref().map(share)));
        Some(Vec::from_iter(
            cells.map(|cell| cell.unwrap_or("-".to_owned())),
        ))
    };
    lines::all(report).iter().filter_map(row).collect()
}

fn share(estimate: &Estimate) -> String {
    match estimate.estimate {
        value if !value.is_finite() => "unknown".to_owned(),
        0.0 => format!("< {}", percent(estimate.high)),
        value => format!(
            "{} ({}..{})",
            percent(value),
            percent(estimate.low),
            percent(estimate.high)
        ),
    }
}

fn cells(period: &Period) -> [String; 5] {
    let length = |estimate: &Estimate| match estimate.estimate.is_nan() {
        true => "unknown".to_owned(),
        false => numbers::length(estimate.estimate),
    };
    [
        numbers::length(period.budget_s),
        share(&period.breach_probability),
        share(&period.budget_used),
        length(&period.p95_s),
        length(&period.p99_s),
    ]
}

/// What the targets are shares of, and both availabilities where that is requests.
fn measures(report: &SloReport) -> String {
    let (by_requests, by_time): (Vec<_>, Vec<_>) =
        (report.services.iter()).partition(|(_, objective)| objective.counts_requests());
    let mut text = String::new();
    for (name, objective) in &by_requests {
        let _ = writeln!(
            text,
            "{name}: the target is a share of requests. Request availability is {}, time \
             availability {}.",
            numbers::availability(&objective.request_availability.complement()).0,
            numbers::availability(&objective.availability.complement()).0,
        );
    }
    for (name, budget) in &report.latency {
        let _ = writeln!(
            text,
            "{name}: {} of requests succeed within {}; slow and failed ones use the budget alike.",
            numbers::availability(&budget.missed_share).0,
            numbers::length(budget.target.under_s),
        );
    }
    if !by_requests.is_empty() {
        text += "Failed requests are shown as the equivalent time of full outage.\n";
    }
    match (by_time.is_empty(), by_requests.is_empty()) {
        (true, _) => text,
        (false, true) => "Targets are shares of time: no demand is given.\n".to_owned(),
        (false, false) => text + "The other targets are shares of time.\n",
    }
}

fn sentence(name: &str, objective: &Objective) -> String {
    let mut text = String::new();
    if let Some(outages) = &objective.outages_in_year {
        let at_most = |estimate: &Estimate| match estimate.estimate as u64 {
            0 => "no outage".to_owned(),
            count => format!("at most {}", numbers::counted(count as usize, "outage")),
        };
        let _ = write!(
            text,
            "{name}: half of all years have {}, 95% have {}, and {} have none",
            at_most(&outages.p50),
            at_most(&outages.p95),
            percent(outages.none.estimate)
        );
    }
    if let Some(lengths) = &objective.outage_s {
        let lead = if text.is_empty() {
            format!("{name}: half")
        } else {
            "; half".to_owned()
        };
        let _ = write!(
            text,
            "{lead} of all outages last at most {}, and 95% at most {}",
            numbers::length(lengths.p50),
            numbers::length(lengths.p95)
        );
    }
    if !text.is_empty() {
        text.push('\n');
    }
    text
}

/// The table for documents.
pub fn markdown(report: &SloReport) -> String {
    let mut text = String::new();
    if !report.forecasts.is_empty() {
        text = table_row(FORECAST_HEADER.map(str::to_owned).to_vec());
        let _ = writeln!(text, "|{}", " --- |".repeat(FORECAST_HEADER.len()));
        text.extend(forecast_rows(report).into_iter().map(table_row));
        let _ = writeln!(text, "\n{FORECAST_LEGEND}\n\n{AT_CENTRAL_VALUES}\n");
    }
    text += &format!(
        "| {} |\n|{}\n",
        HEADER.join(" | "),
        " --- |".repeat(HEADER.len())
    );
    for row in rows(report) {
        text += &table_row(row);
    }
    let verdict = super::summary::slo::of(report, crate::diagnostic::Wording::NEUTRAL).lead();
    for line in measures(report).lines().chain([&*verdict]) {
        let _ = writeln!(text, "\n{}", crate::report::escape::markdown_cell(line));
    }
    text
}

/// A row for each service and period, in seconds and shares.
pub fn csv(report: &SloReport) -> String {
    let mut text = String::from(
        "service,target,period,budget_s,breach_probability,breach_low,breach_high,budget_used,\
         p50_s,p95_s,p99_s,measure\n",
    );
    for line in lines::all(report) {
        let name = line.service;
        for (word, period) in line.periods() {
            let breach = &period.breach_probability;
            let _ = writeln!(
                text,
                "{name},{},{word},{},{},{},{},{},{},{},{},{}",
                line.target,
                period.budget_s,
                breach.estimate,
                breach.low,
                breach.high,
                period.budget_used.estimate,
                period.p50_s.estimate,
                period.p95_s.estimate,
                period.p99_s.estimate,
                line.measure
            );
        }
    }
    text
}
