//! The summary of `load`: how many lost nodes the capacity covers, the headroom and the bottleneck.

use super::design::listed;
use super::targets;
use super::{Summary, latency};
use crate::analysis::load::{CapacityAnalysis, OverRange};
use crate::analysis::planning_year::BusiestDay;
use crate::report::document::{Table, Tone};
use crate::report::text::layout::NONE;
use crate::report::text::numbers::exact_percent as percent;
use crate::report::text::{forecast, recovery};
use quorate_core::diagnostic::{Diagnostic, Language, Wording, message};
use quorate_runner::design::description::Description;
use quorate_runner::experiments::load::Row;
use quorate_runner::experiments::load::state::{State, exceeds, first_problem};

pub(super) fn label(state: State) -> Diagnostic {
    message(match state {
        State::WithinLimit => "load-within-limit",
        State::AboveLimit => "load-above-limit",
        State::Overloaded => "load-overloaded",
        State::TooSlow => "latency-load-state",
        State::ServiceDown => "load-service-down",
        State::Sampled | State::NoWork => "target-undecided",
    })
}

fn too_slow(row: &Row) -> Option<Diagnostic> {
    row.services.iter().find_map(latency::shortfall)
}

/// The service that misses its latency objective before a node reaches the utilisation limit, and
/// the factor on the demand at which it does.
fn latency_limit(row: &Row) -> Option<(&str, f64)> {
    let all = row.services.iter();
    let all = all
        .filter_map(|service| Some((service.service.as_str(), service.latency_objective?.factor?)));
    let first = all.min_by(|a, b| a.1.total_cmp(&b.1));
    first.filter(|(_, factor)| *factor < row.capacity.factor)
}

/// By how much demand may grow, in whole percent, rounded down. None if no demand is low enough for
/// a latency objective.
fn headroom(row: &Row) -> Option<f64> {
    let of_latency = latency_limit(row).map(|(_, factor)| factor);
    let factor = of_latency.unwrap_or(row.capacity.factor);
    let is_known = factor.is_finite() && row.down().is_empty() && of_latency != Some(0.0);
    is_known.then(|| (100.0 * (factor - 1.0) + 1e-6).floor())
}

fn bottleneck(row: &Row) -> Option<Diagnostic> {
    headroom(row)?;
    if let Some((service, _)) = latency_limit(row) {
        return Some(message("capacity-of-latency").value("service", service));
    }
    let resource = message("load-bottleneck").value("node", row.capacity.node.as_ref()?);
    Some(resource.value("is_cpu", row.capacity.resource? == "cpu"))
}

fn on_busiest_day(busiest: BusiestDay, text: Diagnostic) -> Diagnostic {
    message("load-in-planning-year")
        .value("day", busiest.day)
        .value("factor", busiest.factor)
        .value("text", text)
}

pub fn of(analysis: &CapacityAnalysis, wording: Wording) -> Summary {
    let design = &analysis.design.clone().unwrap_or_default();
    let language = wording.language();
    let mut summary = Summary::new(wording);
    // Row k is the state after the loss of k nodes.
    let problem = first_problem(&analysis.rows, analysis.limit);
    let first_failing = problem.map_or(analysis.rows.len(), |(row, _)| row.lost);
    let tolerated = first_failing
        .checked_sub(1)
        .and_then(|lost| analysis.rows.get(lost));
    let about = |code: &str, row: &Row| about_loss(analysis, code, row);
    let why = |row: &Row, state| {
        let slow = too_slow(row).filter(|_| state == State::TooSlow);
        slow.unwrap_or_else(|| shortfall(row, analysis.limit, design, language))
    };
    let year = analysis.planning_year.as_ref();
    let problem_in_year = year.and_then(|year| first_problem(&year.rows, analysis.limit));
    let problem_in_year = problem_in_year.filter(|(row, _)| row.lost < first_failing);
    if let Some((year, (row, state))) = year.zip(problem_in_year) {
        let code = match row.lost {
            0 => "load-lacks-capacity",
            _ => "load-lacks-spare",
        };
        let text = about(code, row).value("problem", why(row, state));
        summary.verdict(Tone::Bad, &on_busiest_day(year.busiest, text));
    }
    let dated = |sentence: Diagnostic| match analysis.planning_year {
        Some(_) => message("load-on-day-0").value("text", sentence),
        None => sentence,
    };
    match (tolerated, problem) {
        (Some(row), _) if row.lost > 0 => {
            summary.verdict(Tone::Good, &dated(about("load-has-spare", row)))
        }
        (Some(row), None) => summary.verdict(Tone::Neutral, &about("load-all-up-only", row)),
        _ => {}
    }
    // After a shortfall within the year, the next larger loss of day 0 is of no interest.
    if let Some((row, state)) = problem.filter(|_| problem_in_year.is_none()) {
        let (tone, code) = match (state, row.lost) {
            (State::NoWork, _) => (Tone::Undecided, "load-no-work"),
            (State::Sampled, _) => (Tone::Undecided, "load-unconfirmed"),
            (_, 0) => (Tone::Bad, "load-lacks-capacity"),
            _ => (Tone::Bad, "load-lacks-spare"),
        };
        let verdict = dated(about(code, row).value("problem", why(row, state)));
        summary.verdict(tone, &verdict);
    }
    add_recovery(&mut summary, analysis);
    summary.table(table(analysis, &summary));
    if let Some(row) = tolerated.or(analysis.rows.first()) {
        add_headroom(&mut summary, analysis, row);
    }
    for note in &analysis.diagnostics {
        if note.is("load-vm-allocation") {
            summary.finding(note);
        }
    }
    if let Some(year) = year.filter(|_| problem_in_year.is_none())
        && let Some(row) = tolerated.and_then(|row| year.rows.get(row.lost))
        && let Some(margin) = headroom(row)
    {
        let text = about("load-holds-in-year", row).value("percent", margin);
        summary.finding(&on_busiest_day(year.busiest, text));
    }
    add_ranges(&mut summary, analysis, tolerated);
    targets::caution_if_demand_unplaced(&mut summary, &analysis.diagnostics);

    summary.add_cautions(analysis.loss_scope.as_ref().map(|scope| scope.caution()));
    if let Some(row) = analysis.rows.iter().find(|row| row.is_sample()) {
        summary.caution(&about("load-sampled", row));
    }
    summary.add_cautions(latency::legend(&analysis.latency_cautions).1);
    targets::add_warnings(&mut summary, &analysis.diagnostics, design);
    summary
}

/// An overload that would not end by itself at today's demand is part of the verdict.
fn add_recovery(summary: &mut Summary, analysis: &CapacityAnalysis) {
    let Some(sentence) = recovery::sentence(analysis) else {
        return;
    };
    match analysis.recovers_below {
        Some(limit) if limit.factor > 1.0 => summary.finding(&sentence),
        _ => summary.verdict(Tone::Bad, &sentence),
    }
}

/// A message with the lost nodes and the utilisation of a row.
fn about_loss(analysis: &CapacityAnalysis, code: &str, row: &Row) -> Diagnostic {
    let nodes = match &analysis.loss_scope {
        Some(scope) => scope.nodes(row.lost),
        None => message("loss-of-nodes").value("lost", row.lost),
    };
    message(code)
        .value("nodes", nodes)
        .value("design", &analysis.scenario)
        .value("lost", row.lost)
        .value("busiest", percent(row.busiest()))
        .value("limit", percent(analysis.limit))
}

fn add_headroom(summary: &mut Summary, analysis: &CapacityAnalysis, row: &Row) {
    let (Some(margin), Some(bottleneck)) = (headroom(row), bottleneck(row)) else {
        return;
    };
    let code = match (margin < 0.0, row.lost) {
        (true, _) => "load-must-fall",
        (false, 0) if margin == 0.0 => "load-no-headroom",
        (false, _) if margin == 0.0 => "load-no-headroom-after-loss",
        (false, 0) => "load-headroom",
        (false, _) => "load-headroom-after-loss",
    };
    let finding = about_loss(analysis, code, row).value("percent", margin.abs());
    summary.finding(&finding.value("bottleneck", bottleneck));
}

/// How uncertain inputs move the utilisation after the largest tolerated loss.
fn add_ranges(summary: &mut Summary, analysis: &CapacityAnalysis, tolerated: Option<&Row>) {
    let lost = tolerated.map_or(0, |row| row.lost);
    for range in analysis.over_ranges.iter().take(2) {
        let Some([a, b]) = range.utilisation.get(lost) else {
            continue;
        };
        let finding = match lost {
            0 => message("load-over-range"),
            _ => message("load-over-range-after-loss"),
        };
        let finding = finding
            .value("input", forecast::input(&range.input, &range.between))
            .value("lost", lost)
            .value("limit", percent(analysis.limit))
            .value("low", percent(a.min(*b)));
        summary.finding(&finding.value("high", percent(a.max(*b))));
    }
    let crosses = |range: &&OverRange| {
        range
            .utilisation
            .get(lost)
            .is_some_and(|[a, b]| exceeds(a.max(*b), analysis.limit))
    };
    if let Some(range) = tolerated.and(analysis.over_ranges.iter().find(crosses)) {
        summary.caution(&message("load-depends-on-range").value("input", &range.input));
    }
}

/// What goes wrong after a loss.
fn shortfall(row: &Row, limit: f64, design: &Description, language: Language) -> Diagnostic {
    let down = Vec::from_iter(
        row.down()
            .into_iter()
            .map(|name| design.label(name, language)),
    );
    if down.is_empty() {
        message("load-too-busy")
            .value("busiest", percent(row.busiest()))
            .value("is_cpu", row.cpu.peak_worst >= row.memory.peak_worst)
            .value("limit", percent(limit))
    } else {
        message("load-can-be-down").value("services", listed(&down))
    }
}

fn table(analysis: &CapacityAnalysis, summary: &Summary) -> Table {
    let has_memory = analysis.rows.iter().any(|row| row.memory.worst > 0.0);
    let has_latency = analysis
        .rows
        .iter()
        .any(|row| latency::peak_p99(row).is_some());
    let header = [
        Some("load-column-lost"),
        analysis.has_cpu().then_some("load-column-cpu"),
        has_memory.then_some("load-column-memory"),
        has_latency.then_some("latency-load-column"),
        Some("load-column-headroom"),
        Some("load-column-bottleneck"),
        Some("load-column-state"),
    ];
    let header = header.into_iter().flatten();
    let header = Vec::from_iter(header.map(|code| summary.text(&message(code))));
    let cells = |row: &Row| {
        // Work that no node takes is missing from the utilisation.
        let busy = |share| {
            if row.unserved.is_empty() {
                percent(share)
            } else {
                NONE.to_owned()
            }
        };
        let p99 = latency::peak_p99(row).filter(|_| row.down().is_empty());
        let cells = [
            Some(row.lost.to_string()),
            analysis.has_cpu().then(|| busy(row.cpu.peak_worst)),
            has_memory.then(|| busy(row.memory.peak_worst)),
            has_latency.then(|| p99.map_or(NONE.to_owned(), |text| summary.text(&text))),
            Some(headroom(row).map_or(NONE.to_owned(), |margin| format!("{margin:+}%"))),
            Some(bottleneck(row).map_or(NONE.to_owned(), |text| summary.text(&text))),
            Some(summary.text(&label(row.state(analysis.limit)))),
        ];
        cells.into_iter().flatten().collect()
    };
    let mut services = analysis.rows.iter().flat_map(|row| &row.services);
    let headroom_legend = if services.any(|service| service.latency_objective.is_some()) {
        message("load-legend-headroom-latency")
    } else {
        message("load-legend-headroom")
    };
    let legend = [
        message("load-legend")
            .value("is_at_once", analysis.how == "at once")
            .value("has_year", analysis.planning_year.is_some()),
        headroom_legend.value("limit", percent(analysis.limit)),
    ];
    let of_latency = has_latency.then(|| latency::legend(&analysis.latency_cautions).0);
    Table {
        numeric: (1..header.len() - 2).collect(),
        legend: summary.texts(legend.iter().chain(&of_latency)),
        ..Table::of_texts(header, analysis.rows.iter().map(cells).collect())
    }
}
