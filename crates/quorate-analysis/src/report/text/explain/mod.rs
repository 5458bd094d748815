//! An [`Explanation`] as text, CSV and Markdown.

pub mod outage;
pub(crate) mod uncertainty;

use crate::analysis::explain::Explanation;
use crate::diagnostic::{Language, Wording};
use crate::estimate::Estimate;
use crate::experiment::explain::importance::Waited;
use crate::report::causes::{condition, with_mechanism};
use crate::report::escape::{csv_cell, markdown_cell};
use crate::report::text::layout::{folded, plain_table};
use crate::report::text::{layout, numbers, risks};
use crate::runner::incidents::risks::Risk;
use std::fmt::{self, Write};

/// The maximum number of rows in each table for people.
const SHOWN: usize = 12;

impl fmt::Display for Explanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&human(self))?;
        write!(f, "{}", self.assumed)
    }
}

fn risk_table(all: &[Risk]) -> String {
    if all.is_empty() {
        return String::new();
    }
    let header = risks::header(Wording::NEUTRAL);
    let header = Vec::from_iter(header.iter().map(String::as_str));
    let rows = risks::rows(all, all.len(), Wording::NEUTRAL);
    table(&header, rows.into_iter()) + &folded(&format!("{}.\n", risks::floor(all)))
}

/// The tables for people, in the order of the stages, and the notes.
pub fn human(explanation: &Explanation) -> String {
    let mut text = String::new();
    if explanation.forecast.is_some() {
        text = folded(&over_ranges(explanation).join("\n"));
        let inputs = uncertainty::rows(explanation).into_iter().take(SHOWN);
        text = format!(
            "{}\n{}",
            text.trim_end(),
            table(&uncertainty::HEADER, inputs)
        );
        text += &risk_table(&explanation.expected().1.risks);
        let all = explanation
            .uncertainty
            .iter()
            .flat_map(|found| &found.sensitivity);
        let rows = all.map(|found| {
            let Estimate {
                estimate,
                low,
                high,
                ..
            } = found.elasticity;
            vec![
                found.parameter.clone(),
                format!("{estimate:+.2}"),
                format!("{low:+.2}..{high:+.2}"),
            ]
        });
        text += &table(
            &[
                "setting",
                "elasticity of the\nexpected downtime",
                "interval",
            ],
            rows,
        );
        text.push_str("With every input at its central value:\n");
    }
    text += &format!(
        "{}: why {} is down",
        explanation.scenario, explanation.service
    );
    if let Some(down) = &explanation.downtime_s_per_year {
        let (value, interval) = numbers::duration(down);
        let _ = write!(text, " {value} per year ({interval})");
    }
    text.push('\n');
    if explanation.forecast.is_none() {
        text += &risk_table(&explanation.risks);
    }
    let down = explanation
        .downtime_s_per_year
        .map_or(0.0, |down| down.estimate);
    let roots = explanation
        .causes
        .root_causes
        .iter()
        .take(SHOWN)
        .map(|root| {
            let time = numbers::length(root.share * down);
            vec![with_mechanism(root), numbers::percent(root.share), time]
        });
    text.push_str(&table(
        &["root cause and longest wait", "share", "per year"],
        roots,
    ));
    let causes = explanation
        .attribution
        .iter()
        .filter(|cause| cause.share > 0.0);
    let causes = causes.take(SHOWN).map(|cause| {
        let time = numbers::length(cause.share * down);
        let words = condition(cause, Language::English);
        vec![
            format!("{}: {words}", cause.cause),
            numbers::percent(cause.share),
            time,
        ]
    });
    text.push_str(&table(&["failed condition", "share", "per year"], causes));
    let waited = explanation.waited_for.iter().take(SHOWN).map(|one| {
        let time = numbers::length(one.share.estimate * down);
        vec![waited_for(one), share(&one.share), time]
    });
    text.push_str(&table(&["recovery waits for", "share", "per year"], waited));
    let importance = explanation.importance.iter().take(SHOWN).map(|one| {
        let name = format!("{} ({})", one.component, one.kind);
        vec![name, share(&one.fussell_vesely), share(&one.birnbaum)]
    });
    let header = [
        "component",
        "Fussell-Vesely importance",
        "Birnbaum importance",
    ];
    text.push_str(&table(&header, importance));
    let cuts = explanation
        .cut_sequences
        .iter()
        .filter(|cut| cut.share.estimate > 0.0);
    let cuts = cuts.take(SHOWN).map(|cut| {
        let stages: Vec<String> = cut.stages.iter().map(|stage| stage.join(" + ")).collect();
        vec![stages.join(", then "), share(&cut.share)]
    });
    let header = ["minimal cut sequence", "share of the downtime"];
    text.push_str(&table(&header, cuts));
    let sensitivity = explanation.sensitivity.iter().take(SHOWN).map(|one| {
        let e = &one.elasticity;
        let two = |value: f64| format!("{value:+.2}");
        let interval = format!("{} ({}..{})", two(e.estimate), two(e.low), two(e.high));
        vec![one.parameter.clone(), short(&one.value), interval]
    });
    text.push_str(&table(
        &["setting", "current value", "elasticity of the downtime"],
        sensitivity,
    ));
    let flips = explanation.flips.iter().take(SHOWN).map(|one| {
        let (value, interval) = numbers::signed_duration(&one.minutes_per_year.scaled(60.0));
        let change = format!("{} -> {}", one.value, one.to);
        vec![
            one.parameter.clone(),
            change,
            format!("{value} ({interval})"),
        ]
    });
    text.push_str(&table(
        &["option or count", "change", "downtime per year"],
        flips,
    ));
    let mut remarks = format!(
        "Settings without a statistically significant effect: {}.\nElasticity: +1 means that a 1% \
         higher value gives 1% more downtime ({} simulation runs with common random numbers).\n\
         Fussell-Vesely: the share of the downtime during which the component was down too, even \
         if only as a consequence. Birnbaum: how much more likely the service is to be down while \
         the component is down.\nAn option that reduces downtime may risk data loss or a split \
         brain, which these numbers do not show.\n",
        explanation.without_effect,
        numbers::grouped(explanation.replications)
    );
    for note in &explanation.notes {
        let _ = writeln!(remarks, "note: {note}");
    }
    if explanation.interrupted {
        remarks.push_str("interrupted: not every setting was varied\n");
    }
    text.push_str(&folded(&remarks));
    text
}

/// The forecast and what follows from it, in sentences.
fn over_ranges(explanation: &Explanation) -> Vec<String> {
    let lead = uncertainty::lead(explanation, &explanation.service, Language::English);
    let all = lead
        .into_iter()
        .chain(uncertainty::sentences(explanation, Language::English));
    all.map(|sentence| format!("{sentence}.")).collect()
}

/// The rule with the part that it belongs to.
fn waited_for(one: &Waited) -> String {
    match &one.rule {
        Some(rule) => rule.to_string(),
        None => "(still down at the end of the simulation run)".to_owned(),
    }
}

/// A value that fits a cell; JSON has all of it.
fn short(value: &str) -> String {
    const LONGEST: usize = 48;
    match value.chars().count() {
        long if long > LONGEST => value.chars().take(LONGEST - 3).collect::<String>() + "...",
        _ => value.to_owned(),
    }
}

fn share(estimate: &Estimate) -> String {
    let one = |value: f64| numbers::percent(value.max(0.0));
    format!(
        "{} ({}..{})",
        one(estimate.estimate),
        one(estimate.low),
        one(estimate.high)
    )
}

fn table(header: &[&str], rows: impl Iterator<Item = Vec<String>>) -> String {
    let mut table = plain_table();
    table.set_header(header);
    let mut any = false;
    for row in rows {
        table.add_row(row);
        any = true;
    }
    for column in table.column_iter_mut() {
        column.set_padding((0, 1));
    }
    layout::fit(&mut table, 100);
    if any {
        format!("{table}\n")
    } else {
        String::new()
    }
}

/// One row for each importance measure, elasticity and option, and three for each risk.
pub fn csv(explanation: &Explanation) -> String {
    let mut text = String::from("kind,name,estimate,low,high\n");
    let mut row = |kind: &str, name: &str, e: &Estimate| {
        let _ = writeln!(text, "{kind},{name},{},{},{}", e.estimate, e.low, e.high);
    };
    for one in &explanation.importance {
        row("fussell_vesely", &one.component, &one.fussell_vesely);
        row("birnbaum", &one.component, &one.birnbaum);
    }
    for one in &explanation.sensitivity {
        row("elasticity", &one.parameter, &one.elasticity);
    }
    for one in &explanation.flips {
        row(
            "flip_minutes_per_year",
            &one.parameter,
            &one.minutes_per_year,
        );
    }
    for one in &explanation.risks {
        let (cause, downtime) = (csv_cell(&one.cause), &one.downtime_s_per_year);
        let cause = format!("\"{}\"", cause.replace('"', "\"\""));
        let per_year = Estimate::exact(one.per_year, downtime.confidence);
        row("risk_per_year", &cause, &per_year);
        row(
            "risk_downtime_s_each",
            &cause,
            &downtime.scaled(1.0 / one.per_year),
        );
        row("risk_downtime_s_per_year", &cause, downtime);
    }
    text
}

/// The elasticities and the risks as Markdown tables.
pub fn markdown(explanation: &Explanation) -> String {
    let mut text = String::from(
        "| setting | current value | elasticity | low | high |\n| --- | --- | --- | --- | --- |\n",
    );
    for one in &explanation.sensitivity {
        let e = &one.elasticity;
        let _ = writeln!(
            text,
            "| {} | {} | {:+.2} | {:+.2} | {:+.2} |",
            markdown_cell(&one.parameter),
            markdown_cell(&one.value),
            e.estimate,
            e.low,
            e.high
        );
    }
    let all = explanation.expected().1.risks;
    if !all.is_empty() {
        let header = risks::header(Wording::NEUTRAL);
        let rule = vec!["---".to_owned(); header.len()];
        let rows = risks::rows(&all, all.len(), Wording::NEUTRAL);
        text.push('\n');
        for row in [header, rule].into_iter().chain(rows) {
            let cells = Vec::from_iter(row.iter().map(|cell| markdown_cell(cell)));
            let _ = writeln!(text, "| {} |", cells.join(" | "));
        }
    }
    for sentence in over_ranges(explanation) {
        let _ = writeln!(text, "\n{}", markdown_cell(&sentence));
    }
    text
}
