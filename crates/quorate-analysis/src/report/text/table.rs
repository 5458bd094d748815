//! Tables for people, at most 100 columns wide.

use super::disaster;
use super::forecast::{self, Spread};
use super::forecast_table::{self, AT_CENTRAL_VALUES};
use super::layout::{self, WIDTH, all_services, folded, plain_table};
use super::load::requests;
use super::{by_cause, data_loss};
use crate::diagnostic::{Diagnostic, Language, Wording};
use crate::estimate::Estimate;
use crate::report::failovers::Failovers;
use crate::report::ranking::{ClaimStatus, Experienced};
use crate::report::text::comparison::{Comparison, is_claim};
use crate::report::text::load;
use crate::report::text::numbers::{self, TwoLines};
use crate::report::text::{planned, sentence};
use crate::runner::RunOutcome;
use crate::runner::outcome::{EngineKind, ServiceOutcome, marks_static_model};
use comfy_table::{Cell, ColumnConstraint, Table, Width};
use std::fmt::Write;

/// The widest first column; longer names are wrapped between their words.
const FIRST: u16 = 20;

/// What to do about a scenario that measures nothing.
pub(crate) const ADD_A_SERVICE: &str =
    "Availability is computed for services. Add one, e.g. [service.web] up = \"any(node.up)\"";

/// The result of one run.
pub fn run(outcome: &RunOutcome) -> String {
    run_worded(outcome, Wording::NEUTRAL)
}

/// [`run`], with diagnostics in this wording.
pub fn run_worded(outcome: &RunOutcome, wording: Wording) -> String {
    if outcome.services.is_empty() && outcome.tallies.is_empty() && outcome.data_loss.is_empty() {
        let name = &outcome.scenario;
        return format!(
            "{name}: no result, because the scenario has no service.\n{ADD_A_SERVICE}\n"
        );
    }
    let mut text = String::new();
    text.push_str(&folded(&format!("{}: {}", outcome.scenario, how(outcome))));
    text.push_str(&forecasts(std::slice::from_ref(outcome), String::new()));
    if !outcome.services.is_empty() {
        let mut table = new_table("service");
        for (name, service) in &outcome.services {
            table.add_row(row(name, service));
            table.add_rows(requests_row(service));
        }
        layout::fit(&mut table, WIDTH);
        let _ = writeln!(text, "{table}");
    }
    text.push_str(&planned::tables(std::slice::from_ref(outcome)));
    text.push_str(&data_loss::table(std::slice::from_ref(outcome)));
    text.push_str(&disaster::table(std::slice::from_ref(outcome), wording));
    text.push_str(&load::of_run(outcome));
    text.push_str(&tallies(outcome));
    text.push_str(&folded(&remarks(std::slice::from_ref(outcome), wording)));
    text
}

/// Several designs, service by service.
pub fn comparison(comparison: &Comparison) -> String {
    comparison_worded(comparison, Wording::NEUTRAL)
}

/// [`comparison`], with diagnostics in this wording.
pub fn comparison_worded(comparison: &Comparison, wording: Wording) -> String {
    let mut text = String::new();
    let Some(first) = comparison.designs.first() else {
        return text;
    };
    let count = numbers::counted(comparison.designs.len(), "design");
    text.push_str(&folded(&format!("{count}, each with {}", how(first))));
    text.push_str(&forecasts(
        &comparison.designs,
        forecast_table::odds(comparison).text(),
    ));
    let mut table = new_table("design");
    for service in all_services(&comparison.designs) {
        table.add_row([Cell::new(service)]);
        for design in &comparison.designs {
            if let Some((_, found)) = design.services.iter().find(|(name, _)| name == service) {
                table.add_row(row(&format!(" {}", design.scenario), found));
                table.add_rows(requests_row(found));
            }
        }
    }
    layout::fit(&mut table, WIDTH);
    let _ = writeln!(text, "{table}");
    text.push_str(&by_cause::tables(&comparison.designs));
    text.push_str(&planned::tables(&comparison.designs));
    text.push_str(&data_loss::table(&comparison.designs));
    text.push_str(&disaster::table(&comparison.designs, wording));
    text.push_str(&differences(comparison));
    text.push_str(&requests::comparison(comparison));
    text.push_str(&folded(&remarks(&comparison.designs, wording)));
    for sentence in sentence::more_is_worse(comparison) {
        text.push_str(&folded(&sentence));
    }
    text
}

/// What precedes the usual tables if there are forecasts.
fn forecasts(designs: &[RunOutcome], odds: String) -> String {
    let ranges = forecast_table::ranges(designs).text();
    if ranges.is_empty() {
        return ranges;
    }
    let (inputs, methods) = (
        forecast_table::inputs(designs),
        forecast_table::methods(designs),
    );
    format!(
        "{ranges}{odds}{}{}{AT_CENTRAL_VALUES}\n",
        inputs.text(),
        methods.text()
    )
}

/// What follows every table: claims, root causes and warnings.
fn remarks(designs: &[RunOutcome], wording: Wording) -> String {
    let mut text = String::new();
    for sentence in designs.iter().flat_map(requests::headlines) {
        let _ = writeln!(text, "{sentence}");
    }
    for design in designs {
        claims(design, &mut text);
    }
    let real = || designs.iter().filter(|design| !is_claim(design, designs));
    for sentence in real().filter_map(sentence::what_costs_most) {
        let _ = writeln!(text, "{sentence}");
    }
    for sentence in real().filter_map(sentence::one_year) {
        let _ = writeln!(text, "{sentence}");
    }
    for sentence in sentence::arithmetic(designs) {
        let _ = writeln!(text, "{sentence}");
    }
    for design in designs {
        for remark in notes(design, wording) {
            let _ = writeln!(text, "Note, {}: {remark}.", design.scenario);
        }
    }
    text
}

/// The warnings of a run, and its notes except those that nearly every run has.
pub(crate) fn notes(design: &RunOutcome, wording: Wording) -> impl Iterator<Item = String> {
    let is_usual = |note: &Diagnostic| marks_static_model(note) || note.is("auto-took-simulate");
    let shown = design.remarks().filter(move |note| !is_usual(note));
    shown.map(move |note| note.text(wording))
}

/// Downtime per year that each design has more than the one before it, from the
/// differences within the replications: a row for each service, and as many tables
/// as the width asks for.
fn differences(comparison: &Comparison) -> String {
    let services = all_services(&comparison.designs);
    let first = services.iter().map(|name| name.chars().count());
    let first = first.fold(FIRST.into(), usize::max);
    let mut columns: Vec<Vec<String>> = Vec::new();
    let mut text = String::new();
    let mut used = first;
    for pair in comparison.designs.windows(2) {
        let column = difference_column(comparison, &pair[0].scenario, &pair[1].scenario, &services);
        let lines = column.iter().flat_map(|cell| cell.lines());
        let width = lines
            .map(|line| line.chars().count() + 2)
            .max()
            .unwrap_or(0);
        if used + width > WIDTH.into() && !columns.is_empty() {
            text += &difference_table(&services, &std::mem::take(&mut columns));
            used = first;
        }
        used += width;
        columns.push(column);
    }
    if !columns.is_empty() {
        text += &difference_table(&services, &columns);
    }
    text
}

/// The header of a pair of designs, and how much more the second has of each service.
fn difference_column(comparison: &Comparison, a: &str, b: &str, services: &[&str]) -> Vec<String> {
    let cell = |service: &&str| {
        let found = comparison
            .differences
            .iter()
            .find(|d| d.a == a && d.b == b && d.service == **service);
        found.map_or(String::new(), |d| {
            let more = d
                .unavailability
                .scaled(-crate::automaton::Nanos::SECONDS_PER_YEAR);
            let (value, interval) = numbers::signed_duration(&more);
            format!("{value}\n{interval}")
        })
    };
    std::iter::once(format!("{b}\nminus {a}"))
        .chain(services.iter().map(cell))
        .collect()
}

fn difference_table(services: &[&str], columns: &[Vec<String>]) -> String {
    let mut table = plain_table();
    let row = |index: usize| columns.iter().map(move |column| column[index].clone());
    table.set_header(std::iter::once("difference in\ndowntime/year".to_owned()).chain(row(0)));
    for (index, service) in services.iter().enumerate() {
        table.add_row(std::iter::once((*service).to_owned()).chain(row(index + 1)));
    }
    for column in table.column_iter_mut() {
        column.set_padding((0, 2));
    }
    format!("{table}\n")
}

fn how(outcome: &RunOutcome) -> String {
    let method = outcome.method.as_deref().unwrap_or_default();
    if outcome.replications == 0 {
        return format!("{}: {method}", outcome.engine);
    }
    let simulated = format!(
        "{} of {}, seed {}",
        numbers::counted(outcome.replications as usize, "simulation run"),
        numbers::years(outcome.horizon_years),
        outcome.seed,
    );
    if outcome.engine_kind() == EngineKind::Solve {
        return format!("solve: {method}; outage durations from {simulated}");
    }
    let intervals = numbers::percent(outcome.confidence);
    let engine = match outcome.engine_kind() {
        EngineKind::Rare => format!("rare, {method}: "),
        _ => String::new(),
    };
    format!("{engine}{simulated}, {intervals} confidence intervals")
}

fn new_table(first: &str) -> Table {
    let mut table = plain_table();
    table.set_header([
        first,
        "availability",
        "nines",
        "downtime/year",
        "outages/year",
        "failover p50, p99",
    ]);
    // Numbers stay whole; only long names are wrapped.
    table.set_constraints(
        std::iter::once(ColumnConstraint::UpperBoundary(Width::Fixed(FIRST)))
            .chain([ColumnConstraint::ContentWidth; 5]),
    );
    for column in table.column_iter_mut() {
        column.set_padding((0, 1));
    }
    if let Some(last) = table.column_iter_mut().last() {
        last.set_padding((0, 0));
    }
    table
}

fn row(first: &str, service: &ServiceOutcome) -> Vec<Cell> {
    let numbers = [
        numbers::availability(&service.unavailability),
        numbers::nines(&service.unavailability),
        numbers::duration(&service.downtime_s_per_year),
        numbers::plain(&service.outages_per_year),
        failover(service),
    ];
    std::iter::once(Cell::new(first))
        .chain(
            numbers
                .iter()
                .map(|(value, interval): &TwoLines| Cell::new(format!("{value}\n{interval}"))),
        )
        .collect()
}

/// The median and the 99th percentile of the failover time, and the success rate.
pub(crate) fn failover(service: &ServiceOutcome) -> TwoLines {
    let time = match service.failover_time() {
        None => "-".to_owned(),
        measured => super::decision::table::failover_time(measured, Wording::NEUTRAL),
    };
    let failovers = Failovers::of(service).filter(|failovers| failovers.count > 0);
    let rate = failovers.map(|failovers| format!("{} succeed", failovers.share_text()));
    (time, rate.unwrap_or_default())
}

/// The availability by requests, where it is clearly below that by time.
fn requests_row(service: &ServiceOutcome) -> Option<Vec<String>> {
    let failed = service.failures_beyond_downtime()?;
    let numbers = [numbers::availability(&failed), numbers::nines(&failed)];
    let cells = numbers.map(|(value, interval)| format!("{value}\n{interval}"));
    Some(
        std::iter::once("  by requests".to_owned())
            .chain(cells)
            .collect(),
    )
}

/// A tally with more levels than this shows only those that were seen.
const MANY_LEVELS: usize = 50;

fn tallies(outcome: &RunOutcome) -> String {
    let mut text = String::new();
    for (name, levels) in &outcome.tallies {
        let mut table = plain_table();
        table.set_header([name.as_str(), "share of time", "confidence interval"]);
        // A queue could be of any length: what was never seen is no row of its own.
        let seen = levels.iter().filter(|level| level.share.estimate > 0.0);
        let many = levels.len() > MANY_LEVELS;
        let longest = seen.map(|level| level.value).max().unwrap_or(0);
        for level in levels
            .iter()
            .rev()
            .filter(|level| level.share.high > 0.0 && !(many && level.value > longest))
        {
            table.add_row([
                level.value.to_string(),
                numbers::significant(level.share.estimate, 6),
                format!(
                    "{} .. {}",
                    numbers::significant(level.share.low, 6),
                    numbers::significant(level.share.high, 6)
                ),
            ]);
        }
        if let Some(found) = outcome.tally_means.get(name) {
            let mean = &found.mean;
            table.add_row([
                "mean".to_owned(),
                numbers::significant(mean.estimate, 6),
                format!(
                    "{} .. {}",
                    numbers::significant(mean.low, 6),
                    numbers::significant(mean.high, 6)
                ),
            ]);
            if let Some(time) = &found.mean_time_s {
                table.add_row([
                    "mean time".to_owned(),
                    numbers::length(time.estimate),
                    format!(
                        "{} .. {}",
                        numbers::length(time.low),
                        numbers::length(time.high)
                    ),
                ]);
            }
        }
        let _ = writeln!(text, "{table}");
    }
    text
}

/// What was claimed, beside what was found: one line for each claimed value.
fn claims(design: &RunOutcome, text: &mut String) {
    let claimed = |service: &ServiceOutcome| service.claimed.map(f64::to_bits);
    let mut done = Vec::new();
    for (_, service) in &design.services {
        let Some(claim) = service
            .claimed
            .filter(|_| !done.contains(&claimed(service)))
        else {
            continue;
        };
        done.push(claimed(service));
        let found: Vec<String> = design
            .services
            .iter()
            .filter(|(_, other)| claimed(other) == claimed(service))
            .map(|(name, other)| {
                if other.has_ranges {
                    return format!("{name} {}", uncertain_verdict(other));
                }
                let judged = Experienced::of(other);
                let verdict = verdict(&judged.share, claim);
                let (by_time, _) = numbers::availability(&other.unavailability);
                match judged.is_by_requests {
                    true => format!("{name} {verdict} by requests, with {by_time} by time"),
                    false => format!("{name} {verdict}"),
                }
            })
            .collect();
        let _ = writeln!(
            text,
            "Claimed for {}: {}% ({} of downtime per year). Result: {}.",
            design.scenario,
            numbers::trimmed_percent(claim),
            numbers::length((1.0 - claim) * crate::automaton::Nanos::SECONDS_PER_YEAR),
            found.join("; "),
        );
    }
}

fn uncertain_verdict(service: &ServiceOutcome) -> String {
    let Some((range, probability)) = service
        .experienced_forecast()
        .zip(service.claim_probability)
    else {
        return "undecided (no forecast)".to_owned();
    };
    let measure = service
        .forecast_beyond_downtime()
        .map_or("", |_| " by requests");
    format!(
        "meets it in {} of plausible cases ({}{measure})",
        forecast::probability(probability),
        Spread::from(range).availability(Language::English),
    )
}

fn verdict(found: &Estimate, claim: f64) -> String {
    let (reached, _) = numbers::availability(found);
    match ClaimStatus::of(found, claim) {
        ClaimStatus::Holds => format!("meets it ({reached})"),
        ClaimStatus::Fails => format!("misses it ({reached})"),
        ClaimStatus::Undecided => {
            let downtime = found.scaled(crate::automaton::Nanos::SECONDS_PER_YEAR);
            let (low, high) = (
                numbers::length(downtime.low),
                numbers::length(downtime.high),
            );
            format!("undecided ({low} to {high} per year)")
        }
    }
}
