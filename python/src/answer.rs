//! Calls the `quorate::api` function that a question names, and serialises its result or error.

use crate::error::Error;
use crate::input::{DesignInput, Document, outage_records};
use crate::question::{OfDesign, Question};
use quorate::api::{self, Design, Diagnostic, Manifest, Progress, RunOutcome, Severity, Sweep};
use quorate::report::text::audit;
use serde::Serialize;
use serde_json::{Value, json};
use std::fmt::Display;

/// A result as JSON, and as the text of the command line.
struct Answer {
    json: String,
    text: String,
}

impl Answer {
    fn new(result: &impl Serialize, text: String) -> Result<Answer, Error> {
        let json = serde_json::to_string(result);
        let json = json.map_err(|error| api::Error::Failed(error.to_string()))?;
        Ok(Answer { json, text })
    }

    fn with_extras(result: &impl Serialize, extras: Value, text: String) -> Result<Answer, Error> {
        Answer::new(&Extended { result, extras }, text)
    }
}

/// A result, and beside its keys those that only Python needs.
#[derive(Serialize)]
struct Extended<'a, T> {
    #[serde(flatten)]
    result: &'a T,
    #[serde(flatten)]
    extras: Value,
}

/// Answers a question with `result` and `text`, or with `error`; `warnings` is there in both cases.
pub fn answer(question: &str, progress: &dyn Progress) -> String {
    let mut call = Call {
        progress,
        warnings: Vec::new(),
    };
    let answer = serde_json::from_str(question)
        .map_err(|error| Error::Argument(format!("invalid argument: {error}")))
        .and_then(|question| call.dispatch(question));
    let warnings = json!(call.warnings);
    match answer {
        // Long timelines would take much memory as a `Value`.
        Ok(Answer { json, text }) => {
            let text = json!(text);
            format!(r#"{{"result":{json},"text":{text},"warnings":{warnings}}}"#)
        }
        Err(error) => json!({ "error": error.to_json(), "warnings": warnings }).to_string(),
    }
}

struct Call<'a> {
    progress: &'a dyn Progress,
    /// The diagnostics that Python raises as warnings.
    warnings: Vec<Diagnostic>,
}

impl Call<'_> {
    fn dispatch(&mut self, question: Question) -> Result<Answer, Error> {
        let progress = self.progress;
        match question {
            Question::Run(asked) => {
                let run = self.call(api::run, &asked)?;
                self.warn_of_input(&run.outcome.diagnostics);
                let extras = json!({ "curves": curves(&run.outcome) });
                Answer::with_extras(&run, extras, run.to_string())
            }
            Question::Compare { designs, options } => {
                let designs = designs.iter().map(|design| self.load(design));
                let designs = designs.collect::<Result<Vec<_>, _>>()?;
                self.compare(&designs, &options)
            }
            Question::CompareValues {
                scenario,
                profile,
                set,
                mut options,
            } => {
                let variants = match &scenario {
                    Document::Path(name) => Design::reference_variants(name, &mut options.service),
                    _ => None,
                };
                let sources = match variants {
                    Some(paths) => paths
                        .iter()
                        .map(api::Source::from_path)
                        .collect::<Result<_, _>>()?,
                    None => vec![scenario.source("scenario")?],
                };
                let designs =
                    Design::to_compare(Design::variants(&sources, profile.as_deref(), &set)?);
                for design in &designs {
                    self.warn(design.diagnostics());
                }
                self.compare(&designs, &options)
            }
            Question::Gate {
                design,
                baseline,
                options,
            } => {
                let design = design.load_for_gate(progress)?;
                let baseline = (baseline.map(|input| input.load_for_gate(progress))).transpose()?;
                let result = api::gate(&design, baseline.as_ref(), &options, progress)?;
                self.warn(&result.diagnostics);
                let extras = json!({
                    "markdown": result.markdown(api::Wording::NEUTRAL),
                    "junit": result.junit(api::Wording::NEUTRAL),
                });
                Answer::with_extras(&result, extras, result.to_string())
            }
            Question::Sweep { scenario, options } => {
                let sweep = api::sweep(&scenario.source("scenario")?, &options, progress)?;
                self.warn_of_input(&sweep.diagnostics);
                let of_points = Vec::from_iter(sweep.points.iter().map(point_extras));
                Answer::with_extras(&sweep, json!({ "extras": of_points }), String::new())
            }
            Question::Study { study, options } => {
                let source = study.source("study")?;
                self.folder(&api::study_into(&source, &options, &mut (), progress)?)
            }
            Question::Manifest { study, options } => {
                let manifest = api::study_manifest(&study.source("study")?, &options, progress)?;
                Answer::new(&manifest, String::new())
            }
            Question::Shard {
                manifest,
                shard,
                out,
            } => {
                let manifest = Manifest::parse(&manifest).map_err(Error::Argument)?;
                let part = api::study_shard(&manifest, shard, &out, progress)?;
                Answer::new(&part, String::new())
            }
            Question::Merge { parts, options } => {
                self.folder(&api::merge_into(&parts, &options, &mut (), progress)?)
            }
            Question::Replay {
                design,
                faults,
                options,
            } => {
                let (design, script) = (self.load(&design)?, faults.source("fault script")?);
                let replay = api::replay(&design, &script, &options, progress)?;
                self.warn_of_input(&replay.diagnostics);
                let extras = json!({
                    "scenario": replay.scenario,
                    "script": replay.script,
                    "seed": replay.seed,
                    "nodes": replay.nodes,
                    "settings": replay.settings,
                });
                Answer::with_extras(&replay, extras, replay.to_string())
            }
            Question::ReplayMeasured {
                design,
                faults,
                log,
                options,
            } => {
                let (design, script) = (self.load(&design)?, faults.source("fault script")?);
                let log = &outage_records(vec![log])?[0];
                let result = api::replay_measured(&design, &script, log, &options, progress)?;
                self.report(&result, &result.diagnostics)
            }
            Question::Explore(asked) => {
                let result = self.call(api::explore_with_harm, &asked)?;
                self.warn_of_input(&result.exploration.diagnostics);
                Answer::new(&result, result.to_string())
            }
            Question::Explain(asked) => {
                let result = self.call(api::explain, &asked)?;
                self.warn_of_input(&result.diagnostics);
                self.warn(
                    (result.diagnostics.iter())
                        .filter(|diagnostic| diagnostic.is("no-cut-sequences")),
                );
                Answer::new(&result, result.to_string())
            }
            Question::Outage(asked) => {
                let result = self.call(api::outage, &asked)?;
                self.report(&result, &result.diagnostics)
            }
            Question::Verify(asked) => {
                let result = self.call(api::verify, &asked)?;
                self.report(&result, &result.diagnostics)
            }
            Question::Slo(asked) => {
                let result = self.call(api::slo, &asked)?;
                self.report(&result, &result.diagnostics)
            }
            Question::Load(asked) => {
                let result = self.call(api::load, &asked)?;
                self.report(&result, &result.diagnostics)
            }
            Question::Capacity(asked) => {
                let result = self.call(api::capacity, &asked)?;
                self.report(&result, &result.diagnostics)
            }
            Question::Advise(asked) => {
                let result = self.call(api::advise, &asked)?;
                fail_if(result.failure.as_ref())?;
                self.report(&result, &result.diagnostics)
            }
            Question::Plan(asked) => {
                let result = self.call(api::plan, &asked)?;
                fail_if(result.failure.as_ref())?;
                self.report(&result, &result.diagnostics)
            }
            Question::SolveFor(asked) => {
                let result = self.call(api::solve_for, &asked)?;
                self.report(&result, &result.diagnostics)
            }
            Question::Claims { places, options } => {
                let result = api::claims(&places, &options, progress)?;
                self.report(&result, &result.diagnostics)
            }
            Question::Fit { records, options } => {
                let result = api::fit(&outage_records(records)?, &options)?;
                self.report(&result, &result.diagnostics)
            }
            Question::FitDemand { records, options } => {
                let result = api::fit_demand(&outage_records(records)?, &options)?;
                self.report(&result, &result.diagnostics)
            }
            Question::Backtest {
                design,
                records,
                options,
            } => {
                let (design, records) = (self.load(&design)?, outage_records(records)?);
                let result = api::backtest(&design, &records, &options, progress)?;
                self.report(&result, &result.diagnostics)
            }
            Question::Import { files, options } => {
                let result = api::import(&files, &options, progress)?;
                self.warn(&result.diagnostics);
                let text = result
                    .scenario()
                    .map_or_else(|why| why.to_string(), str::to_owned);
                Answer::new(&result, text)
            }
            Question::Audit { files, options } => {
                let result = api::audit(&files, &options, progress)?;
                self.warn(&result.diagnostics);
                Answer::new(&result, audit::human(&result.report))
            }
        }
    }

    fn load(&mut self, input: &DesignInput) -> Result<Design, Error> {
        let design = input.load()?;
        // At once, because a refused value may be why the question then fails.
        self.warn(design.diagnostics());
        Ok(design)
    }

    fn compare(
        &mut self,
        designs: &[Design],
        options: &api::CompareOptions,
    ) -> Result<Answer, Error> {
        let compared = api::compare(designs, options, self.progress)?;
        self.warn_of_input(compared.diagnostics());
        let curves = Vec::from_iter(compared.comparison.designs.iter().map(curves));
        let extras = json!({ "settings": compared.settings, "curves": curves });
        Answer::with_extras(&compared, extras, compared.to_string())
    }

    fn call<Options, Output>(
        &mut self,
        function: fn(&Design, &Options, &dyn Progress) -> Result<Output, api::Error>,
        asked: &OfDesign<Options>,
    ) -> Result<Output, Error> {
        let design = self.load(&asked.design)?;
        Ok(function(&design, &asked.options, self.progress)?)
    }

    /// The answer for a result whose warnings are all raised.
    fn report(
        &mut self,
        result: &(impl Serialize + Display),
        diagnostics: &[Diagnostic],
    ) -> Result<Answer, Error> {
        self.warn(diagnostics);
        Answer::new(result, result.to_string())
    }

    /// Describes the folder of a study, from which Python reads the rows and figures.
    fn folder(&mut self, study: &Sweep) -> Result<Answer, Error> {
        self.warn_of_input(&study.diagnostics);
        let assumed = json!(study.assumed);
        let json = json!({
            "assumptions": assumed["assumptions"],
            "not_modelled": assumed["not_modelled"],
            "paths": study.columns.paths(),
            "measures": study.columns.measures(),
            "figures": study.figures,
            "diagnostics": study.diagnostics,
        });
        Answer::new(&json, String::new())
    }

    fn warn<'d>(&mut self, diagnostics: impl IntoIterator<Item = &'d Diagnostic>) {
        for diagnostic in diagnostics {
            if diagnostic.severity != Severity::Note && !self.warnings.contains(diagnostic) {
                self.warnings.push(diagnostic.clone());
            }
        }
    }

    /// Leaves out statistical caveats, which the result lists: nearly every short run has one, and
    /// existing programs run with warnings as errors.
    fn warn_of_input<'d>(&mut self, diagnostics: impl IntoIterator<Item = &'d Diagnostic>) {
        self.warn(
            diagnostics
                .into_iter()
                .filter(|diagnostic| diagnostic.is_about_input()),
        );
    }
}

/// A search in which a variant could not be built is an error, not a verdict.
fn fail_if(failure: Option<&Diagnostic>) -> Result<(), api::Error> {
    failure.map_or(Ok(()), |why| Err(api::Error::Failed(why.to_string())))
}

/// The distributions of outage and failover times by service, which the JSON of a run leaves out.
fn curves(outcome: &RunOutcome) -> Value {
    let curves = outcome.services.iter().map(|(name, service)| {
        let curves =
            json!({ "failover_s": service.failover_steps, "outage_s": service.outage_steps });
        (name.clone(), curves)
    });
    curves.collect()
}

/// The curves of a sweep's point, and the optional columns of its rows.
fn point_extras(point: &api::SweepPoint) -> Value {
    let cells = Vec::from_iter(point.rows.iter().map(api::Row::extras_as_json));
    json!({ "curves": point.run.as_ref().map(curves), "cells": cells })
}
