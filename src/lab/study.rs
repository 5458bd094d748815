//! The page's "How many nines?": [`api::run`], reduced to what the page shows.

use super::bench::{Bench, Subject};
use super::diagnostics;
use super::failed::Failed;
use super::language::Language;
use super::opened::Opened;
use super::rounding::rounded;
use crate::api::{self, Estimate, NoProgress, RunOptions};
use quorate_analysis::report::causes;
use quorate_analysis::report::failovers::Failovers;
use quorate_analysis::report::text::numbers::percent;
use quorate_analysis::runner::causes::RootCause;
use serde::Deserialize;
use serde_json::{Map, Value, json};

/// The most steps of a distribution function.
const STEPS: usize = 200;

/// The fields of the question `study`.
#[derive(Debug, Deserialize)]
pub(super) struct Request {
    subject: Subject,
    /// Overrides by path, applied in this order.
    #[serde(default)]
    set: Map<String, Value>,
    /// Also return the whole result, as `raw`.
    #[serde(default)]
    raw: bool,
    /// The fields of [`api::SimulationOptions`], which rejects unknown ones. Flattening that type
    /// itself would ignore them.
    #[serde(flatten)]
    simulation: Map<String, Value>,
}

/// Answers the question `study`.
pub(super) fn study(
    request: &Request,
    language: &Language,
    opened: Option<&Opened>,
) -> Result<Value, Failed> {
    let simulation = serde_json::from_value(Value::Object(request.simulation.clone()));
    let simulation = simulation.map_err(|error| Failed::invalid_question(&error))?;
    let overrides = request.set.iter().map(|(path, value)| {
        let text = value
            .as_str()
            .map_or_else(|| value.to_string(), str::to_owned);
        (path.clone(), text)
    });
    let bench = Bench::load(&request.subject, overrides.collect(), opened)?;
    let options = RunOptions { simulation };
    let run = api::run(bench.design(), &options, &NoProgress::default())?;
    let outcome = &run.outcome;
    let services = outcome.services.iter().map(|(name, found)| {
        let down = found.unavailability;
        let nines = [down.estimate, down.high, down.low].map(|share| rounded(-share.log10()));
        let steps = found.failover_time_steps();
        let reached = |share| rounded(steps.iter().find(|step| step.1 >= share)?.0);
        let failover = (!steps.is_empty()).then(|| [0.5, 0.95, 0.99].map(reached));
        let failovers = Failovers::of(found).map(|seen| {
            let median = seen.p50.and_then(rounded);
            json!({ "faults": seen.faults, "count": seen.count, "p50_s": median })
        });
        json!({
            "name": name,
            "label": outcome.label(name, language.of_texts()),
            "nines": nines,
            "unavailability": interval(down),
            "downtime_s_per_year": interval(found.downtime_s_per_year),
            "outages_per_year": interval(found.outages_per_year),
            "failover_s": failover,
            "failover_steps": thinned(&steps),
            "failovers": failovers,
            "because": found.attribution.first().map(|first| &first.cause),
            "main_cause": causes::main_cause(&found.causes, language.of_texts()),
            "root_cause": found.causes.root_causes.first().map(|root| root_cause(root, language)),
        })
    });
    let mut answer = json!({
        "scenario": outcome.scenario,
        "engine": outcome.engine,
        "years": rounded(outcome.simulated_years),
        "confidence": outcome.confidence,
        "services": services.collect::<Vec<_>>(),
        "notes": outcome.notes,
        "warnings": outcome.warnings,
        "diagnostics": diagnostics::with_texts(&outcome.diagnostics),
    });
    if request.raw {
        answer["raw"] = json!(run);
    }
    Ok(answer)
}

/// The largest root cause, and what its outages mostly wait for.
fn root_cause(root: &RootCause, language: &Language) -> Value {
    let says = causes::with_share_of_wait(root, language.of_texts());
    json!({
        "kind": root.kind,
        "share": rounded(root.share),
        "says": format!("{} {says}", percent(root.share)),
    })
}

fn interval(found: Estimate) -> Value {
    json!([found.estimate, found.low, found.high].map(rounded))
}

/// At most [`STEPS`] evenly spaced steps, and the last one.
fn thinned(steps: &[(f64, f64)]) -> Vec<[Option<f64>; 2]> {
    let every = steps.len().div_ceil(STEPS).max(1);
    let last = steps.len().saturating_sub(1);
    let kept = steps.iter().enumerate();
    let kept = kept.filter(|(place, _)| place % every == 0 || *place == last);
    kept.map(|(_, (at, share))| [rounded(*at), rounded(*share)])
        .collect()
}
