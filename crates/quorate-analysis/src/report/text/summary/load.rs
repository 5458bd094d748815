//! The summary of `load`: how many lost nodes the capacity covers, the headroom and the bottleneck.

use super::design::listed;
use super::targets::{self, LINES, NONE};
use super::{Summary, SummaryTable, Tone, digits, latency};
use crate::diagnostic::{Diagnostic, Language, Wording, message};
use crate::report::text::forecast;
use crate::runner::analysis::load::{CapacityAnalysis, OverRange, Row};
use crate::scenario::Scenario;

/// The relative rounding error allowed where a utilisation equals its limit.
const ROUNDING: f64 = 1e-9;

/// The state of the design after the worst loss of some number of nodes.
#[derive(Clone, Copy, PartialEq)]
pub enum State {
    WithinLimit,
    AboveLimit,
    Overloaded,
    /// Within the utilisation limit, but a service misses its latency objective.
    TooSlow,
    ServiceDown,
    /// Within the limit after the losses that were tried, which are not all.
    Sampled,
    /// Requests cause no work, so utilisation says nothing.
    NoWork,
}

impl State {
    fn of(row: &Row, limit: f64) -> State {
        let exceeds = |bound: f64| busiest(row) > bound * (1.0 + ROUNDING);
        match () {
            () if !down(row).is_empty() => State::ServiceDown,
            () if exceeds(1.0) => State::Overloaded,
            () if exceeds(limit) => State::AboveLimit,
            () if too_slow(row).is_some() => State::TooSlow,
            () if row.capacity.factor.is_infinite() => State::NoWork,
            () if is_sample(row) => State::Sampled,
            () => State::WithinLimit,
        }
    }

    fn label(self) -> Diagnostic {
        message(match self {
            State::WithinLimit => "load-within-limit",
            State::AboveLimit => "load-above-limit",
            State::Overloaded => "load-overloaded",
            State::TooSlow => "latency-load-state",
            State::ServiceDown => "load-service-down",
            State::Sampled | State::NoWork => "target-undecided",
        })
    }
}

/// The smallest loss that the design is not known to carry.
pub fn first_problem(analysis: &CapacityAnalysis) -> Option<(&Row, State)> {
    let mut states = (analysis.rows.iter()).map(|row| (row, State::of(row, analysis.limit)));
    states.find(|(_, state)| *state != State::WithinLimit)
}

fn busiest(row: &Row) -> f64 {
    row.cpu.peak_worst.max(row.memory.peak_worst)
}

fn too_slow(row: &Row) -> Option<Diagnostic> {
    row.services.iter().find_map(latency::shortfall)
}

fn is_sample(row: &Row) -> bool {
    (row.choices as f64) < row.of_choices.round()
}

/// The services that some loss stops, or leaves without a node for their requests.
fn down(row: &Row) -> Vec<&str> {
    let unserved = (row.unserved.iter()).filter(|name| !row.capacity.not_up.contains(name));
    let all = row.capacity.not_up.iter().chain(unserved);
    all.map(String::as_str).collect()
}

fn percent(share: f64) -> String {
    digits::percent(&digits::exact(share))
}

/// The service that misses its latency objective before a node reaches the utilisation limit, and
/// the factor on the demand at which it does.
fn latency_limit(row: &Row) -> Option<(&str, f64)> {
    let all = row.services.iter();
    let all = all.filter_map(|one| Some((one.service.as_str(), one.latency_objective?.factor?)));
    let first = all.min_by(|a, b| a.1.total_cmp(&b.1));
    first.filter(|(_, factor)| *factor < row.capacity.factor)
}

/// By how much demand may grow, in whole percent, rounded down. None if no demand is low enough for
/// a latency objective.
fn headroom(row: &Row) -> Option<f64> {
    let of_latency = latency_limit(row).map(|(_, factor)| factor);
    let factor = of_latency.unwrap_or(row.capacity.factor);
    let is_known = factor.is_finite() && down(row).is_empty() && of_latency != Some(0.0);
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

pub fn of(analysis: &CapacityAnalysis, scenario: &Scenario, wording: Wording) -> Summary {
    let language = wording.language();
    let mut summary = Summary::new(wording, LINES);
    let problem = first_problem(analysis);
    let carried = problem.map_or(analysis.rows.len(), |(row, _)| row.lost);
    let last = carried
        .checked_sub(1)
        .and_then(|lost| analysis.rows.get(lost));
    let about = |code: &str, row: &Row| {
        let nodes = match &analysis.loss_scope {
            Some(scope) => scope.nodes(row.lost),
            None => message("loss-of-nodes").value("lost", row.lost),
        };
        message(code)
            .value("nodes", nodes)
            .value("design", &analysis.scenario)
            .value("lost", row.lost)
            .value("busiest", percent(busiest(row)))
            .value("limit", percent(analysis.limit))
    };
    match (last, problem) {
        (Some(row), _) if row.lost > 0 => {
            summary.verdict(Tone::Good, &about("load-has-spare", row))
        }
        (Some(row), None) => summary.verdict(Tone::Neutral, &about("load-all-up-only", row)),
        _ => {}
    }
    if let Some((row, state)) = problem {
        let (tone, code) = match (state, row.lost) {
            (State::NoWork, _) => (Tone::Undecided, "load-no-work"),
            (State::Sampled, _) => (Tone::Undecided, "load-unconfirmed"),
            (_, 0) => (Tone::Bad, "load-lacks-capacity"),
            _ => (Tone::Bad, "load-lacks-spare"),
        };
        let why = (too_slow(row).filter(|_| state == State::TooSlow))
            .unwrap_or_else(|| shortfall(row, analysis.limit, scenario, language));
        summary.verdict(tone, &about(code, row).value("problem", why));
    }
    if let Some(sentence) = crate::report::text::recovery::sentence(analysis) {
        match analysis
            .recovers_below
            .is_some_and(|limit| limit.factor > 1.0)
        {
            true => summary.finding(&sentence),
            false => summary.verdict(Tone::Bad, &sentence),
        }
    }
    summary.table(table(analysis, &summary));
    if let Some(row) = last.or(analysis.rows.first())
        && let (Some(room), Some(bottleneck)) = (headroom(row), bottleneck(row))
    {
        let finding = match (room < 0.0, row.lost) {
            (true, _) => "load-must-fall",
            (false, 0) if room == 0.0 => "load-no-headroom",
            (false, _) if room == 0.0 => "load-no-headroom-after-loss",
            (false, 0) => "load-headroom",
            (false, _) => "load-headroom-after-loss",
        };
        let finding = about(finding, row).value("percent", room.abs());
        summary.finding(&finding.value("bottleneck", bottleneck));
    }
    let judged = last.map_or(0, |row| row.lost);
    for range in analysis.over_ranges.iter().take(2) {
        let Some([a, b]) = range.utilisation.get(judged) else {
            continue;
        };
        let finding = match judged {
            0 => message("load-over-range"),
            _ => message("load-over-range-after-loss"),
        };
        let finding = (finding.value("input", forecast::input(&range.input, &range.between)))
            .value("lost", judged)
            .value("limit", percent(analysis.limit))
            .value("low", percent(a.min(*b)));
        summary.finding(&finding.value("high", percent(a.max(*b))));
    }
    let limit = analysis.limit * (1.0 + ROUNDING);
    let exceeds = |range: &&OverRange| {
        range
            .utilisation
            .get(judged)
            .is_some_and(|[a, b]| a.max(*b) > limit)
    };
    if let Some(range) = last.and(analysis.over_ranges.iter().find(exceeds)) {
        summary.caution(&message("load-depends-on-range").value("input", &range.input));
    }
    targets::caution_if_demand_unplaced(&mut summary, scenario);
    if let Some(scope) = &analysis.loss_scope {
        summary.caution(&scope.caution());
    }
    if let Some(row) = analysis.rows.iter().find(|row| is_sample(row)) {
        summary.caution(&about("load-sampled", row));
    }
    for caution in latency::legend(&analysis.latency_cautions).1 {
        summary.caution(caution);
    }
    targets::add_cautions(&mut summary, &analysis.diagnostics, scenario, language);
    summary
}

/// What goes wrong after a loss.
fn shortfall(row: &Row, limit: f64, scenario: &Scenario, language: Language) -> Diagnostic {
    let down = Vec::from_iter(
        down(row)
            .into_iter()
            .map(|name| scenario.label(name, language)),
    );
    match down.is_empty() {
        true => message("load-too-busy")
            .value("busiest", percent(busiest(row)))
            .value("is_cpu", row.cpu.peak_worst >= row.memory.peak_worst)
            .value("limit", percent(limit)),
        false => message("load-can-be-down").value("services", listed(&down)),
    }
}

fn table(analysis: &CapacityAnalysis, summary: &Summary) -> SummaryTable {
    let has_memory = analysis.rows.iter().any(|row| row.memory.worst > 0.0);
    let has_latency = (analysis.rows.iter()).any(|row| latency::peak_p99(row).is_some());
    let header = [
        Some("load-column-lost"),
        Some("load-column-cpu"),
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
        let busy = |share| match row.unserved.is_empty() {
            true => percent(share),
            false => NONE.to_owned(),
        };
        let p99 = latency::peak_p99(row).filter(|_| down(row).is_empty());
        let cells = [
            Some(row.lost.to_string()),
            Some(busy(row.cpu.peak_worst)),
            has_memory.then(|| busy(row.memory.peak_worst)),
            has_latency.then(|| p99.map_or(NONE.to_owned(), |one| summary.text(&one))),
            Some(headroom(row).map_or(NONE.to_owned(), |room| format!("{room:+}%"))),
            Some(bottleneck(row).map_or(NONE.to_owned(), |one| summary.text(&one))),
            Some(summary.text(&State::of(row, analysis.limit).label())),
        ];
        cells.into_iter().flatten().collect()
    };
    let mut services = analysis.rows.iter().flat_map(|row| &row.services);
    let headroom_legend = match services.any(|one| one.latency_objective.is_some()) {
        true => message("load-legend-headroom-latency"),
        false => message("load-legend-headroom"),
    };
    let legend = [
        message("load-legend").value("is_at_once", analysis.how == "at once"),
        headroom_legend.value("limit", percent(analysis.limit)),
    ];
    let of_latency = has_latency.then(|| latency::legend(&analysis.latency_cautions).0);
    SummaryTable {
        numeric: (1..header.len() - 2).collect(),
        header,
        rows: analysis.rows.iter().map(cells).collect(),
        legend: legend
            .iter()
            .chain(&of_latency)
            .map(|line| summary.text(line))
            .collect(),
    }
}
