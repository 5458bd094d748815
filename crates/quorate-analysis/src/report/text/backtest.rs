//! A backtest in full: every service with its intervals, and the outages of one run.

use super::digits;
use super::forecast::{self, Spread};
use super::layout::{WIDTH, fit, folded, plain_table};
use super::numbers::{self, grouped};
use crate::analysis::backtest::{
    Backtest, BacktestMethod, BacktestOutage, BacktestRun, BacktestService, BacktestVerdict,
};
use crate::diagnostic::{Diagnostic, Language, Severity, Wording, message};
use crate::estimate::Estimate;
use crate::report::escape::table_row;
use crate::report::escape::{self, csv_cell};
use crate::report::files::csv::Rows;
use crate::sort::Sort;
use std::fmt::{self, Write};

/// The outages of one service that the text lists, and the names in one list.
const LISTED: usize = 50;
const NAMED: usize = 5;

/// A length of time without sampling error.
pub(crate) fn length(seconds: f64) -> String {
    digits::duration(&digits::exact(seconds))
}

/// The first few names, and the number of the others.
pub(crate) fn some_of(names: impl IntoIterator<Item = String>) -> String {
    let mut names = Vec::from_iter(names);
    if names.len() > NAMED + 1 {
        let others = names.drain(NAMED..).count();
        names.push(format!("+{others}"));
    }
    names.join(", ")
}

/// The nodes whose outages lie behind an outage of a service, each with its cause.
pub(crate) fn causes(outage: &BacktestOutage) -> String {
    let mut causes: Vec<String> = Vec::new();
    for one in &outage.caused_by {
        let text = match &one.cause {
            Some(cause) => format!("{} ({cause})", one.node),
            None => one.node.clone(),
        };
        if !causes.contains(&text) {
            causes.push(text);
        }
    }
    some_of(causes)
}

/// The recorded nodes of a run.
pub(crate) fn members(run: &BacktestRun) -> String {
    some_of(run.nodes.iter().flatten().cloned())
}

/// What was replayed, and how the groups were chosen.
pub(crate) fn method(result: &Backtest) -> Diagnostic {
    let how = message(match result.method {
        BacktestMethod::Named => "backtest-method-named",
        BacktestMethod::AllGroups => "backtest-method-all",
        BacktestMethod::Sample => "backtest-method-sample",
        BacktestMethod::Borrowed => "backtest-method-borrowed",
    });
    let groups = match result.groups {
        ..1e12 => grouped(result.groups as u64),
        f64::INFINITY => "> 1e308".to_owned(),
        groups => format!("{groups:.0e}"),
    };
    (message("backtest-method").value("how", how.value("groups", groups)))
        .value("outages", result.recorded_outages)
        .value("fleet", result.fleet)
        .value("replications", result.replications)
}

pub(crate) fn verdict(verdict: BacktestVerdict) -> Diagnostic {
    message(match verdict {
        BacktestVerdict::Within => "backtest-within",
        BacktestVerdict::Above => "backtest-above",
        BacktestVerdict::Below => "backtest-below",
        BacktestVerdict::Undecided => "backtest-undecided",
        BacktestVerdict::Unknown => "backtest-no-forecast",
    })
}

/// A yearly downtime with its interval, if it has one.
fn with_interval(seconds: &Estimate) -> String {
    let interval = digits::duration_interval(seconds, Language::English);
    match interval.is_empty() || digits::is_bound(seconds) {
        true => digits::duration(seconds),
        false => format!("{} ({interval})", digits::duration(seconds)),
    }
}

fn english(text: &Diagnostic, wording: Wording) -> String {
    text.text(wording.in_language(Language::English))
}

/// The table of services, with its header first.
fn rows(result: &Backtest, wording: Wording) -> Vec<Vec<String>> {
    let mut header = vec!["service", "downtime/year", "availability", "outages/year"];
    header.extend((result.planned_outages > 0).then_some("planned part"));
    header.push("no downtime");
    let row = |(name, one): &(String, BacktestService)| {
        let mut row = vec![
            name.clone(),
            with_interval(&one.downtime_s_per_year),
            digits::availability(&one.unavailability),
            digits::number(&one.outages_per_year),
        ];
        let planned = digits::duration(&one.planned_downtime_s_per_year);
        row.extend((result.planned_outages > 0).then_some(planned));
        row.push(digits::percent(&one.share_without_downtime));
        if let Some(found) = one.verdict {
            let range = one.forecast.as_ref().map(|range| {
                let median = forecast::downtime(range.median);
                format!(
                    "{median} ({})",
                    Spread::from(range).downtime(Language::English)
                )
            });
            row.extend([range.unwrap_or_default(), english(&verdict(found), wording)]);
        }
        row
    };
    header.extend(result.split.iter().flat_map(|_| ["forecast", "replay is"]));
    let header = header.into_iter().map(str::to_owned).collect();
    std::iter::once(header)
        .chain(result.ranked().into_iter().map(row))
        .collect()
}

fn table(rows: Vec<Vec<String>>) -> String {
    let mut rows = rows.into_iter().map(|row| -> Vec<String> {
        row.iter()
            .map(|cell| escape::terminal(cell).into())
            .collect()
    });
    let mut table = plain_table();
    table.set_header(rows.next().unwrap_or_default());
    table.add_rows(rows);
    for column in table.column_iter_mut() {
        column.set_padding((0, 1));
    }
    fit(&mut table, WIDTH);
    format!("{table}\n")
}

fn paragraph(text: &str) -> String {
    folded(&format!("{}\n", escape::terminal(text)))
}

fn heading(result: &Backtest, wording: Wording) -> String {
    let (from, to) = result.dates();
    let (years, method) = (
        numbers::years(result.years),
        english(&method(result), wording),
    );
    format!(
        "{}: backtest from {from} to {to} ({years}). {method}",
        result.scenario
    )
}

fn remarks(result: &Backtest, wording: Wording) -> Vec<String> {
    let remark = |one: &Diagnostic| match one.severity {
        Severity::Note => format!("note: {}", one.text(wording)),
        _ => format!("warning: {}", one.text(wording)),
    };
    result.diagnostics.iter().map(remark).collect()
}

/// All tables and notes.
pub fn human(result: &Backtest, wording: Wording) -> String {
    let mut text = paragraph(&heading(result, wording));
    let named = result
        .nodes
        .iter()
        .filter_map(|node| Some(format!("{} is {}", node.name, node.recorded_as.as_ref()?)));
    if let named @ [_, ..] = &Vec::from_iter(named)[..] {
        text += &paragraph(&format!("In the record, {}.", named.join(", ")));
    }
    text += &table(rows(result, wording));
    text += &paragraph(
        "(in parentheses: confidence interval of the sampling error; no downtime: probability that \
         a group has none in the period)",
    );
    if let Some(split) = &result.split {
        text += &paragraph(&format!(
            "(forecast: median and 90% range of the expected downtime without planned outages, \
             fitted on {} before {})",
            numbers::counted(split.failures, "failure"),
            result.dates().0,
        ));
    }
    for (name, service) in result.ranked() {
        text += &outages(result, name, &service.example);
    }
    for remark in remarks(result, wording) {
        text += &paragraph(&remark);
    }
    text
}

fn outages(result: &Backtest, service: &str, run: &BacktestRun) -> String {
    if run.outages.is_empty() {
        return String::new();
    }
    let which = match result.method {
        BacktestMethod::Named => "the median run".to_owned(),
        _ => format!("the worst run ({})", members(run)),
    };
    let (count, total) = (
        numbers::counted(run.outage_count, "outage"),
        length(run.downtime_s),
    );
    let mut title = format!("{service} in {which}: {count}, {total} in total");
    let mut listed = run.longest(LISTED);
    if listed.len() < run.outage_count {
        let _ = write!(title, "; the {LISTED} longest");
    }
    listed.order_by(|a, b| a.start_s.total_cmp(&b.start_s));
    let row = |one: &BacktestOutage| {
        let kind = if one.planned { "planned: " } else { "" };
        let start = result.zone.date_and_time(one.start_s);
        vec![
            start,
            length(one.duration_s),
            format!("{kind}{}", causes(one)),
        ]
    };
    let header = ["start", "length", "recorded outages behind it"].map(str::to_owned);
    let rows = std::iter::once(header.into()).chain(listed.into_iter().map(row));
    format!("\n{}{}", paragraph(&title), table(rows.collect()))
}

impl fmt::Display for Backtest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", human(self, Wording::NEUTRAL), self.assumed)
    }
}

/// The table of services, and the notes.
pub fn markdown(result: &Backtest, wording: Wording) -> String {
    let mut rows = rows(result, wording);
    rows.insert(1, vec!["---".to_owned(); rows[0].len()]);
    let mut text = format!("{}\n\n", escape::markdown_cell(&heading(result, wording)));
    text.extend(rows.iter().map(table_row));
    for remark in remarks(result, wording) {
        let _ = write!(text, "\n{}\n", escape::markdown_cell(&remark));
    }
    text
}

/// One row for each listed outage of each service.
pub fn csv(result: &Backtest) -> String {
    let mut rows = Rows::new(["service", "start", "duration_s", "planned", "caused_by"]);
    for (name, service) in &result.services {
        for one in &service.example.outages {
            let (length, planned) = (one.duration_s.to_string(), one.planned.to_string());
            let cells = [name, &one.start, &length, &planned, &causes(one)];
            rows.add(cells.map(|cell| csv_cell(cell)));
        }
    }
    rows.text()
}
