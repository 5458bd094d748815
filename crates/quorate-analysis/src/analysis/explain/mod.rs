//! Why a service is down, in three stages:
//!
//! 1. estimate its downtime, with root causes;
//! 2. rank components and minimal cut sequences by their share of it ([`importance`]);
//! 3. perturb every setting on common random numbers ([`sensitivity`]).
//!
//! The lost writes in the first stage get their causes and fault scripts ([`lost_writes`]).
//! A design with ranges then gets a forecast, and the inputs on which it depends (`uncertainty`).
//! `outage` reconstructs one outage instead. Each stage cites its method; docs/contributing/algorithms.md has an
//! overview.

mod elasticity;
pub mod outage;
pub mod uncertainty;

use super::objective;
use super::uncertain::{DesignForecast, unless_interrupted};
use crate::analysis::assumptions::Assumed;
use quorate_core::automaton::Nanos;
use quorate_core::data::words::Text;
#[cfg(feature = "terminal")]
use quorate_core::diagnostic::Language;
use quorate_core::diagnostic::{Diagnosed, Diagnostic, diagnosed};
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::estimate::Estimate;
use quorate_runner::design::part::Read;
use quorate_runner::execution::{ProgressObserver, RunConfig, RunError};
use quorate_runner::experiments::error::AnalysisError;
use quorate_runner::experiments::explain::Subject;
use quorate_runner::experiments::explain::importance::{
    self, Cut, Importance, ServiceImportance, Waited,
};
use quorate_runner::experiments::explain::lost_writes::{self, ExplainedLosses};
use quorate_runner::experiments::explain::sensitivity::{
    self, Flip, ScenarioSource, Sensitivity, ServiceSensitivity,
};
use quorate_runner::experiments::explore::{self, ShortCuts};
use quorate_runner::record::breakdown::Breakdown;
use quorate_runner::record::causes::Causes;
use quorate_runner::record::loss_sizes::StoreLosses;
use quorate_runner::record::requests::ExcessFailures;
use quorate_runner::record::risks::Risk;
use quorate_runner::record::{CauseShare, RunOutcome, SCHEMA};
use quorate_runner::serde_adapters::{self, Word};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::sync::atomic::Ordering;
use uncertainty::{Query, Uncertainty};

/// Explains the downtime of the service that `subject` selects. If interrupted after the first
/// stage, it returns what is known by then.
pub fn run(
    query: &Query<'_>,
    source: &ScenarioSource<'_>,
    subject: &Subject,
    config: &RunConfig,
    progress: &dyn ProgressObserver,
) -> Result<Explanation, RunError> {
    let (scenario, files) = (query.design.scenario, source.around.files);
    let service = scenario.services[subject.index].name.as_str();
    let slice = &Read::downtime_of(service).with_causes().of(scenario, files);

    progress.about("1 of 3, downtime and root causes");
    let read = objective::read_by_target(scenario, service).with_causes();
    // A slice counts no lost writes.
    let run = if lost_writes::has_stores(query.design)? {
        query.evaluator.availability(query.design, progress)?
    } else {
        (query.evaluator).availability_of(&read, query.design, progress)?
    };
    let warning = run.failed_requests_warning(service);
    let run = run.with_diagnostics(warning);

    let stores = unless_interrupted(explain_losses(query, &run, subject, progress))?;

    progress.about("2 of 3, component importance");
    let cuts = cut_sequences(scenario, files, service, config.seed, progress)?;
    let importance = importance::run(slice, files, service, &cuts.sequences, config, progress)?;

    progress.about("3 of 3, sensitivity to settings");
    let sample = run
        .service(service)
        .and_then(|result| result.incidents.as_deref());
    let mut effects = sensitivity::run_from(sample, scenario, source, service, config, progress)?;
    if let Some(estimate) = run.service(service) {
        effects.tell_of(estimate.downtime_s_per_year.estimate);
    }

    let diagnostics = run
        .remarks_on(service)
        .into_iter()
        .chain(subject.note.clone())
        .chain(std::mem::take(&mut effects.diagnostics))
        .chain(cuts.left_out);
    let interrupted = progress.stop().load(Ordering::Relaxed);
    let mut explanation = Explanation::new(&run, service, importance, effects, interrupted);
    explanation.excess_failures = run.excess_failures(service);
    explanation.lost_writes_by_store = stores.unwrap_or_default();
    explanation.diagnose(diagnostics);
    if !interrupted {
        let answered = query.answer(&mut explanation, &run, config.replications, progress);
        explanation.interrupted = unless_interrupted(answered)?.is_none();
    }
    if explanation.interrupted && explanation.forecast.is_none() && !scenario.ranges().is_empty() {
        explanation
            .edit_diagnostics(|all| all.retain(|earlier| !earlier.is("forecast-interrupted")));
        explanation.diagnose_first(Diagnostic::warning("forecast-interrupted"));
    }
    Ok(explanation)
}

/// The stores of a service that the user has chosen, or else those of all services.
fn explain_losses(
    query: &Query<'_>,
    run: &RunOutcome,
    subject: &Subject,
    progress: &dyn ProgressObserver,
) -> Result<Vec<ExplainedLosses>, RunError> {
    let chosen = &query.design.scenario.services[subject.index].name;
    let services = run.services.iter();
    let services = services.filter(|(name, _)| subject.note.is_some() || name == chosen);
    let stores = StoreLosses::of_services(services.map(|(_, service)| service));
    let config = query.evaluator.config();
    let explain = |store| lost_writes::explain(query.design, store, config, progress);
    stores.into_iter().map(explain).collect()
}

/// The shortest sequences of faults that stop the service. They only add a table, so a search that
/// is refused or interrupted does not end the explanation.
fn cut_sequences(
    scenario: &Scenario,
    files: &dyn Files,
    service: &str,
    seed: u64,
    progress: &dyn ProgressObserver,
) -> Result<ShortCuts, RunError> {
    if progress.stop().load(Ordering::Relaxed) {
        return Ok(ShortCuts::default());
    }
    let warning = Diagnostic::warning("no-cut-sequences").service(service);
    let warning = match explore::short_cuts(scenario, files, service, seed, progress) {
        Ok(cuts) => return Ok(cuts),
        Err(AnalysisError::Refused(reason)) => warning.value("reason", reason),
        Err(AnalysisError::Run(RunError::Explore(reason))) => warning.value("reason", reason),
        Err(AnalysisError::Run(RunError::Interrupted)) => return Ok(ShortCuts::default()),
        Err(AnalysisError::Run(error)) => return Err(error),
    };
    progress.diagnostic(&warning);
    Ok(ShortCuts {
        sequences: Vec::new(),
        left_out: vec![warning],
    })
}

/// Why a service is down: root causes, component importance and sensitivity to settings.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Explanation {
    /// Version of this format.
    pub schema: u32,
    /// Version of the program.
    #[serde(deserialize_with = "serde_adapters::word")]
    pub version: Word,
    /// The name of the scenario.
    pub scenario: String,
    /// The engine that estimated the downtime.
    #[serde(deserialize_with = "serde_adapters::word")]
    pub engine: Word,
    /// The seed of all random streams.
    pub seed: u64,
    /// Replications of the run that estimated the downtime.
    pub replications: u64,
    /// Simulated years of that run.
    pub simulated_years: f64,
    /// Confidence level of all intervals.
    pub confidence: f64,
    /// Whether it was interrupted. The lists below are then incomplete.
    pub interrupted: bool,
    /// The service.
    pub service: String,
    /// Its display name, if the scenario gives one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) label: Option<Text>,
    /// Its downtime in seconds per year.
    pub downtime_s_per_year: Option<Estimate>,
    /// Its forecasts, if the design has ranges.
    #[serde(flatten)]
    pub forecast: Option<DesignForecast>,
    /// The inputs on which those depend.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub uncertainty: Option<Uncertainty>,
    /// The failed requests that downtime does not explain, if they are the majority.
    #[serde(skip)]
    pub(crate) excess_failures: Option<ExcessFailures>,
    /// Downtime by root cause and by mechanism.
    #[serde(flatten)]
    pub causes: Causes,
    /// The risk table, largest downtime first; empty unless incidents were sampled.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub risks: Vec<Risk>,
    /// The stores that lose acknowledged writes, with the causes; with ranges, over them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lost_writes_by_store: Vec<ExplainedLosses>,
    /// Downtime by the part of the service's rule that was false, largest share first.
    pub attribution: Vec<CauseShare>,
    /// Downtime by what the service waited for, largest share first.
    pub waited_for: Vec<Waited>,
    /// The components that were ever down, the most important first.
    pub importance: Vec<Importance>,
    /// The shortest sequences of faults that stop the service, largest share of downtime first.
    pub cut_sequences: Vec<Cut>,
    /// Continuous parameters with a significant effect, largest elasticity first.
    pub sensitivity: Vec<Sensitivity>,
    /// Options and counts with a significant effect, largest difference first.
    pub flips: Vec<Flip>,
    /// The number of settings without a statistically significant effect.
    pub without_effect: usize,
    /// The English texts of the diagnostics, except warnings from reading the design.
    pub notes: Vec<String>,
    /// All notes and warnings.
    pub diagnostics: Vec<Diagnostic>,
    /// The inputs and options that produced it.
    #[serde(default, skip_serializing_if = "Map::is_empty")]
    pub settings: Map<String, Value>,
    /// What the result assumes and leaves out. In JSON its two lists are at the top level.
    #[serde(flatten)]
    pub assumed: Assumed,
}

diagnosed!(Explanation, notes; listed as in RunOutcome);

impl Explanation {
    /// The causes as means over the ranges, if there are any.
    pub(crate) fn breakdown(&self) -> Option<&Breakdown> {
        self.forecast.as_ref()?.expected.as_ref()
    }

    /// The display name of the service, or else its identifier.
    #[cfg(feature = "terminal")]
    pub(crate) fn label(&self, language: Language) -> &str {
        self.label
            .as_ref()
            .map_or(&self.service, |label| label.get(language))
    }

    /// The headline in seconds per year, and what it consists of.
    pub(crate) fn expected(&self) -> (Option<Estimate>, Breakdown) {
        if let Some(DesignForecast {
            forecast,
            expected: Some(expected),
            ..
        }) = &self.forecast
        {
            return (
                Some(
                    forecast
                        .expected(self.confidence)
                        .scaled(Nanos::SECONDS_PER_YEAR),
                ),
                expected.clone(),
            );
        }
        let central = Breakdown {
            causes: self.causes.clone(),
            attribution: self.attribution.clone(),
            risks: self.risks.clone(),
            ..Breakdown::default()
        };
        (self.downtime_s_per_year, central)
    }

    /// Combines the results of the three stages.
    #[doc(hidden)]
    pub fn new(
        run: &RunOutcome,
        service: &str,
        importance: ServiceImportance,
        effects: ServiceSensitivity,
        interrupted: bool,
    ) -> Explanation {
        let estimate = run.service(service);
        Explanation {
            schema: SCHEMA,
            version: run.version,
            scenario: run.scenario.clone(),
            engine: run.engine,
            seed: run.seed,
            replications: run.replications,
            simulated_years: run.simulated_years,
            confidence: run.confidence,
            interrupted,
            service: service.to_owned(),
            label: estimate.and_then(|service| service.label.clone()),
            downtime_s_per_year: estimate.map(|service| service.downtime_s_per_year),
            causes: estimate.map_or_else(Causes::default, |service| service.causes.clone()),
            attribution: estimate.map_or(Vec::new(), |service| service.attribution.clone()),
            risks: estimate.map_or(Vec::new(), |service| service.risks.clone()),
            lost_writes_by_store: Vec::new(),
            forecast: None,
            uncertainty: None,
            excess_failures: None,
            waited_for: importance.waited,
            importance: importance.components,
            cut_sequences: importance.cuts,
            sensitivity: effects.sensitivity,
            flips: effects.flips,
            without_effect: effects.without_effect,
            notes: effects.notes,
            diagnostics: effects.diagnostics,
            settings: Map::new(),
            assumed: Assumed::default(),
        }
    }
}
