//! What `quorate verify` found, as text.

use crate::analysis::verify::{Comparison, EngineReport, Finding, Verification};
use crate::report::escape::table_row;
use crate::report::text::layout::{folded, plain_table};
use crate::report::text::numbers::{percent, significant};
use std::fmt::{self, Write};

/// A table with a column for each engine, for people.
pub fn human(found: &Verification) -> String {
    let verdict = match (found.agrees, answering(found).len()) {
        (true, 0 | 1) => "only one engine has a result: nothing was verified",
        (true, _) => "the engines agree within their confidence intervals",
        (false, _) => "the engines DISAGREE",
    };
    let mut text = format!("{}: {verdict}\n", found.scenario);
    let engines = answering(found);
    if !found.comparisons.is_empty() {
        let mut table = plain_table();
        let names = engines.iter().map(|report| report.engine.to_owned());
        let header = ["", "quantity"].map(str::to_owned).into_iter();
        table.set_header(header.chain(names).chain([String::new()]));
        for comparison in &found.comparisons {
            table.add_row(row(comparison, &engines));
        }
        let _ = writeln!(text, "{table}");
    }
    text.push_str(&folded(&remarks(found)));
    text
}

impl fmt::Display for Verification {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&human(self))?;
        write!(f, "{}", self.assumed)
    }
}

fn row(comparison: &Comparison, engines: &[&EngineReport]) -> Vec<String> {
    let mut cells = vec![
        comparison.of.clone(),
        in_words(comparison.quantity).to_owned(),
    ];
    cells.extend(engines.iter().map(|report| {
        let mut found = comparison.found.iter();
        found
            .find(|finding| finding.engine == report.engine)
            .map_or(String::new(), |finding| number(finding, report.exact))
    }));
    cells.push(match comparison.disagree.is_empty() {
        true => String::new(),
        false => "DISAGREE".to_owned(),
    });
    cells
}

fn in_words(quantity: &str) -> &str {
    match quantity {
        "outages_per_year" => "outages/year",
        other => other,
    }
}

/// The number, and below it how far off it may be.
fn number(finding: &Finding, is_exact: bool) -> String {
    let value = &finding.value;
    if value.estimate == 0.0 {
        let zero = if is_exact { "0" } else { "none seen" };
        return format!("{zero}\nbelow {}", significant(value.high, 2));
    }
    let width = value.relative_half_width();
    let width = match width {
        w if w < 1e-9 && is_exact => "exact".to_owned(),
        w if w < 1e-9 => "± 0%".to_owned(),
        w if w < 0.01 => format!("± {}%", significant(100.0 * w, 1)),
        w => format!("± {}", percent(w)),
    };
    format!("{}\n{width}", significant(value.estimate, 4))
}

fn answering(found: &Verification) -> Vec<&EngineReport> {
    let engines = found.engines.iter();
    engines.filter(|report| report.method.is_some()).collect()
}

fn remarks(found: &Verification) -> String {
    let mut text = String::new();
    for report in &found.engines {
        match (&report.method, &report.because) {
            (Some(method), _) => {
                let _ = writeln!(text, "{}: {method}.", report.engine);
                for note in &report.notes {
                    let _ = writeln!(text, "  {note}.");
                }
            }
            (None, because) => {
                let because = because.as_deref().unwrap_or("it was not run");
                let _ = writeln!(text, "{} has no result: {because}", report.engine);
            }
        }
    }
    if answering(found).len() < 2 {
        let _ = writeln!(
            text,
            "A second engine may be able to solve a smaller version of the scenario."
        );
    }
    for comparison in &found.comparisons {
        for (a, b) in &comparison.disagree {
            let _ = writeln!(
                text,
                "{} of {}: {a} and {b} differ significantly. An engine or a model may have a \
                 defect; please report it.",
                in_words(comparison.quantity),
                comparison.of
            );
        }
    }
    let _ = writeln!(
        text,
        "The confidence level is {}, so correct engines disagree in at most 1% of verifications.",
        percent(found.confidence)
    );
    text
}

/// One row for each quantity and engine.
pub fn csv(found: &Verification) -> String {
    let mut text = String::from("of,quantity,engine,estimate,low,high,confidence\n");
    for comparison in &found.comparisons {
        for finding in &comparison.found {
            let value = &finding.value;
            let _ = writeln!(
                text,
                "{},{},{},{},{},{},{}",
                comparison.of,
                comparison.quantity,
                finding.engine,
                value.estimate,
                value.low,
                value.high,
                value.confidence
            );
        }
    }
    text
}

/// A Markdown table.
pub fn markdown(found: &Verification) -> String {
    let engines = answering(found);
    let mut text = String::from("| of | quantity |");
    for report in &engines {
        let _ = write!(text, " {} |", report.engine);
    }
    text.push_str(" agree |\n| --- | --- |");
    text.push_str(&" --- |".repeat(engines.len() + 1));
    text.push('\n');
    for comparison in &found.comparisons {
        let cells = row(comparison, &engines);
        let (last, cells) = cells.split_last().expect("a row has cells");
        let agree = if last.is_empty() { "yes" } else { "no" };
        text += &table_row(cells.iter().map(String::as_str).chain([agree]));
    }
    text
}
