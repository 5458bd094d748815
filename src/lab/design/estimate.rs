//! The response to `estimate`: a short simulation for an immediate result, or a full run.

use super::cost::Cost;
use super::{figures, localise};
use crate::api::{self, Design, Progress, RunOptions, RunOutcome, SimulationOptions};
use crate::lab::context::Context;
use crate::lab::diagnostics;
use crate::lab::failed::Failed;
use crate::lab::language::Language;
use crate::lab::loaded::LoadedCluster;
use quorate_analysis::analysis::assumptions::{Assumed, Basis, readable};
use quorate_analysis::analysis::decision::availability_status;
use quorate_analysis::report::causes::main_cause;
use quorate_analysis::report::text::summary;
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnostic, Wording, message};
use quorate_core::grouping::push_new;
use quorate_core::scenario::{ComponentKind, Scenario};
use quorate_runner::estimators::first_estimate;
use quorate_runner::evaluation::Evaluator;
use quorate_runner::plan::Purpose;
use quorate_runner::record::ServiceOutcome;
use quorate_runner::record::causes::UNKNOWN;
use quorate_runner::sandbox::rounding::{rounded, rounded_json};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// How many omitted causes are named beside the nines.
const NAMED_OMISSIONS: usize = 4;

#[derive(Clone, Copy, Debug, PartialEq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Stage {
    First,
    Refined,
}

pub(crate) fn estimate(
    loaded: &LoadedCluster,
    stage: Stage,
    context: &Context<'_>,
) -> Result<Value, Failed> {
    let (design, scenario, language) = (loaded.design(), loaded.scenario(), context.language);
    let (outcome, assumed) = match stage {
        Stage::First => {
            let outcome = first(design, context.progress)?;
            let basis = if is_central(scenario, &outcome) {
                Basis::Central
            } else {
                Basis::Forecast
            };
            (outcome, Assumed::of(scenario, basis))
        }
        Stage::Refined => {
            let run = api::run(design, &RunOptions::default(), context.progress)?;
            (run.outcome, run.assumed)
        }
    };
    let omitted = omitted(scenario, &assumed);
    let main = scenario
        .main_service()
        .or(scenario.services.first())
        .map_or("", |service| &service.name);
    let services = outcome.services.iter().map(|(name, result)| {
        let [middle, low, high] = unavailability(result);
        // A simulation without outages gives only a bound.
        let middle = (middle > 0.0 || high == 0.0).then_some(middle);
        let nines = [middle, Some(high), Some(low)].map(|share| rounded(-share?.log10()));
        let downtime =
            [middle, Some(low), Some(high)].map(|share| rounded(share? * Nanos::SECONDS_PER_YEAR));
        let cause = leading_cause(result, stage, language);
let target = scenario.targets.get(name).copied();
        json!({
            "name": name,
            "label": outcome.label(name, language.of_texts()),
            "nines": nines,
            "downtime_s_per_year": downtime,
            "shown": figures::shown(result, language.of_texts()),
            "main_cause": cause,
            "requests": requests(&outcome, name, result, language),
            "causes": rounded_json(causes(result, &omitted)),
            "risks": rounded_json(risks(name, result, language)),
            "is_main": *name == main,
            "target": target,
            "target_status": availability_status(result, target).filter(|_| stage == Stage::Refined),
        })
    });
    // A first estimate leaves out requests and lost writes, so it gives no verdict.
    let wording = Wording::neutral(language.of_texts());
    let summary = (stage == Stage::Refined)
        .then(|| summary::run::of(&outcome, wording).without_causes().parts());
    let texts = |entries: &[Diagnostic]| -> Vec<String> {
        entries
            .iter()
            .map(|entry| localise(&readable(entry), language))
            .collect()
    };
    Ok(json!({
        "stage": stage,
        "is_central": stage == Stage::First && is_central(scenario, &outcome),
        "years": rounded(outcome.simulated_years),
        "confidence": outcome.confidence,
        "services": services.collect::<Value>(),
        "cost": Cost::of(scenario)?.json(language),
        "subject": { "name": design.source().name(), "text": design.text() },
        "summary": summary,
        "scope": localise(&readable(&scope(scenario, &assumed, &omitted)), language),
        "range_means": localise(&range_meaning(design, &outcome), language),
        "assumptions": texts(&assumed.assumptions),
        "not_modelled": texts(&assumed.not_modelled),
        "diagnostics": diagnostics::with_texts(&outcome.diagnostics),
    }))
}

fn leading_cause(result: &ServiceOutcome, stage: Stage, language: &Language) -> Option<String> {
    if stage == Stage::Refined {
        return main_cause(result.expected_causes(), language.of_texts());
    }
    let roots = &result.expected_causes().root_causes;
    let root = roots.first().filter(|root| root.kind != UNKNOWN)?;
    let sentence = message("board-cause-so-far").value("cause", root.text());
    Some(localise(&sentence, language))
}

/// With ranges it is their mean, like the refined estimate. The central values would give far less.
fn first(design: &Design, progress: &dyn Progress) -> Result<RunOutcome, Failed> {
    let evaluator = design.evaluator(&SimulationOptions::default(), Purpose::Compared)?;
    let outcome = match evaluator.preview().filter(Evaluator::has_ranges) {
        Some(preview) => preview.availability(design.for_runner(), progress)?,
        None => first_estimate::first_estimate(design.for_runner(), progress)?,
    };
    // Advice to simulate more is of no use: the refined estimate follows.
    Ok(outcome.with_only_diagnostics(design.diagnostics().to_vec()))
}

/// Whether the scenario has ranges, but the outcome only figures at their central values.
fn is_central(scenario: &Scenario, outcome: &RunOutcome) -> bool {
    let mut services = outcome.services.iter();
    !scenario.ranges().is_empty() && services.any(|(_, service)| service.forecast.is_none())
}

/// The value, lower end and upper end that the summary of a run leads with.
fn unavailability(result: &ServiceOutcome) -> [f64; 3] {
    let down = result.unavailability;
    match &result.forecast {
        Some(forecast) => [forecast.mean, forecast.low, forecast.high],
        None => [down.estimate, down.low, down.high],
    }
}

/// The failed requests, if downtime does not explain them. They then decide the target.
fn requests(
    outcome: &RunOutcome,
    name: &str,
    result: &ServiceOutcome,
    language: &Language,
) -> Option<Value> {
    let shares @ [share, low, high] = match result.forecast_beyond_downtime() {
        Some(forecast) => [forecast.mean, forecast.low, forecast.high],
        None => result
            .failures_beyond_downtime()
            .map(|ci| [ci.estimate, ci.low, ci.high])?,
    };
    let cause = summary::run::cause_of_failed_requests(outcome, name, language.of_texts());
    Some(json!({
        "nines": ([share, high, low].map(|share| rounded(-share.log10()))),
        "shown": figures::shown_requests(shares, language.of_texts()),
        "cause": cause.map(|cause| localise(&cause, language)),
    }))
}

/// The codes of the causes that are left out, regardless of the number and placement of machines.
/// Otherwise a second machine or site would seem to change what is modelled.
fn omitted(scenario: &Scenario, assumed: &Assumed) -> Vec<String> {
    let mut codes = Vec::from_iter(assumed.not_modelled.iter().map(|note| note.code.clone()));
    // Keep one machine in each site, because two would count as a correlated failure.
    let mut independent = scenario.clone();
    // Drop the links between sites, which would count as partitions.
    independent
        .partitions
        .retain(|partition| !scenario.environment.site_links.contains(&partition.name));
    for component in &mut independent.components {
        if component.kind == ComponentKind::Site {
            component.nodes.truncate(1);
        }
    }
    for entry in Assumed::of(&independent, Basis::Central).not_modelled {
        push_new(&mut codes, entry.code);
    }
    if scenario.nodes.len() == 1 && scenario.profile.is_none() {
        let of_clusters = [
            (
                "not-modelled-failed-failovers",
                scenario.coverages.is_empty() && scenario.environment.failover.is_none(),
            ),
            (
                "not-modelled-correlated-failures",
                scenario.shocks.is_empty(),
            ),
            ("not-modelled-partitions", scenario.partitions.is_empty()),
        ];
        let absent = of_clusters.into_iter().filter(|(_, is_absent)| *is_absent);
        codes.extend(absent.map(|(code, _)| code.to_owned()));
    }
    let of_structure = [
        "not-modelled-system",
        "not-modelled-client-path",
        "not-modelled-cross-site-failures",
    ];
    codes.retain(|code| !of_structure.contains(&code.as_str()));
    codes
}

fn causes(result: &ServiceOutcome, omitted: &[String]) -> Value {
    let roots = result
        .expected_causes()
        .root_causes
        .iter()
        .filter(|root| root.kind != UNKNOWN);
    let roots =
        roots.map(|root| json!({ "kind": root.kind, "text": root.text(), "share": root.share }));
    json!({
        "roots": roots.collect::<Value>(),
        "omitted": omitted,
        "requests_fail": result.failures_beyond_downtime().is_some(),
    })
}

/// The rows of the risk table that cause downtime, each with the `risk` that the request `incident` takes.
fn risks(service: &str, result: &ServiceOutcome, language: &Language) -> Value {
    let rows = result
        .expected_risks()
        .iter()
        .filter(|row| row.downtime_s_per_year.estimate > 0.0);
    let rows = rows.map(|row| {
        let down = row.downtime_s_per_year;
        json!({
            "cause": row.text().get(language.of_texts()),
            "per_year": row.per_year,
            "downtime_s_per_year": [down.estimate, down.low, down.high],
            "risk": { "service": service, "kind": row.kind, "subject": row.subject, "with_second_fault": row.with_second_fault },
        })
    });
    rows.collect()
}

/// What fails in the estimate, and what does not.
fn scope(scenario: &Scenario, assumed: &Assumed, omitted: &[String]) -> Diagnostic {
    let omits = |code: &str| omitted.iter().any(|other| other == code);
    let has_others = scenario.profile.is_some()
        || scenario.components.len() != scenario.zones().len()
        || !(scenario.maintenances.is_empty()
            && scenario.transitions.is_empty()
            && scenario.dependencies.is_empty())
        || ![
            "not-modelled-software-crashes",
            "not-modelled-hangs",
            "not-modelled-failed-failovers",
            "not-modelled-operator-error",
            "not-modelled-correlated-failures",
            "not-modelled-partitions",
            "not-modelled-gray-failures",
        ]
        .into_iter()
        .all(omits);
    let sentence = match (
        has_others || omits("not-modelled-node-failures"),
        omits("not-modelled-site-failures"),
    ) {
        (true, _) => message("board-scope-scenario"),
        (false, true) => message("board-scope-machines"),
        (false, false) => message("board-scope-sites"),
    };
    let named: Vec<&Diagnostic> = assumed.not_modelled.iter().take(NAMED_OMISSIONS).collect();
    message("board-scope")
        .value("included", sentence)
        .value("omitted", named)
}

fn range_meaning(design: &Design, outcome: &RunOutcome) -> Diagnostic {
    let with_forecast = outcome
        .services
        .iter()
        .filter(|(_, result)| result.forecast.is_some());
    let names: Vec<&String> = with_forecast.map(|(name, _)| name).collect();
    let sentence = match names.len() {
        0 if design.scenario().ranges().is_empty() => message("board-range-sampling"),
        0 => message("board-range-central"),
        count if count == outcome.services.len() => message("board-range-forecast"),
        _ => message("board-range-partly-forecast").services(names),
    };
    sentence.value("confidence", outcome.confidence)
}
