//! Computes the points of a sweep or study. A *point* is one design: a scenario with one value for
//! each varied *path* (setting). Each equals a single run with the same overrides, regardless of
//! order and parallelism, so points can be reused from an earlier run and split among machines.
//!
//! A point gives one row per service. Besides the usual columns, rows can have optional figures
//! (`Extras`), among them the *verdict* (the cost, and whether the targets are met) and the
//! *choice* (whether this size of the cluster is recommended). *Twins* are points that differ only
//! in prices and targets, and so share one simulation.

use super::fingerprints::Fingerprints;
use super::points::Points;
use super::record;
use super::store::Plan;
use super::twins::Twins;
use quorate_analysis::report::files::sweep::{Columns, Provenance, Row};
use quorate_analysis::report::files::sweep_extras::{Extras, PRICE_OF_DOWNTIME};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::figures::{ColumnGroup, Figure, Needs};
use quorate_core::scenario::disk::{DiskFiles, read_text};
use quorate_core::scenario::error::Result as ScenarioResult;
use quorate_core::scenario::faults::FaultScript;
use quorate_core::scenario::nearest::no_such_service;
use quorate_core::scenario::study::{LOSS_MEASURES, RECOMMENDED, axis};
use quorate_core::scenario::{Files, Scenario, read};
use quorate_engine::engine::streams;
use quorate_model::protocol::CATALOGUE;
use quorate_runner::design::Design;
use quorate_runner::design::description::is_static_model;
use quorate_runner::evaluation::{self, Evaluator, Experiments};
use quorate_runner::execution::{Failure, ProgressObserver, RunConfig, RunError, parallel};
use quorate_runner::experiments::{false_failovers, inspect, scripted};
use quorate_runner::plan::Purpose;
use quorate_runner::plan::request::{EngineName, RareMethod, Request};
use quorate_runner::record::RunOutcome;
use std::collections::HashSet;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;

/// Points are checked in chunks of this size, after each of which equal lists are interned. A
/// larger chunk holds more duplicates in memory; a smaller one leaves threads idle more often.
const CHECK_CHUNK: usize = 1024;

/// Figures that belong to the verdict but not to its column group. They were added later, and new
/// columns must come last so that stored files still resume.
const LATE_VERDICT_FIGURES: [&str; 3] =
    ["data_destroyed_per_year", "carries_peak", PRICE_OF_DOWNTIME];

/// Points that are ready to be computed.
pub struct Batch<'a> {
    /// The points to compute.
    pub points: &'a dyn Points,
    /// The scenarios and fault scripts, as indexed by [`Points::scenario`] and [`Points::script`].
    pub sources: &'a [Source],
    pub scripts: &'a [Script],
    /// The failure profile of points that name none.
    pub profile: Option<&'a str>,
    /// How much is simulated.
    pub request: Request,
    /// The services that get rows; empty for all.
    pub services: &'a [String],
    /// The columns of the rows.
    pub columns: Columns,
}

/// A scenario before any overrides.
pub struct Source {
    /// The name in error messages.
    pub name: String,
    /// The TOML text.
    pub text: String,
    /// The files that it names.
    pub files: Box<dyn Files + Sync>,
}

/// A fault script with its text.
pub struct Script {
    pub text: String,
    pub faults: FaultScript,
}

/// A finished point.
pub struct Point {
    pub rows: Vec<Row>,
    /// The full outcome; `None` for stored and scripted points.
    pub run: Option<Box<RunOutcome>>,
}

/// Receives each finished point with its index.
pub type Show<'a> = dyn FnMut(usize, &Point) -> Result<(), Failure> + 'a;

impl Source {
    /// Reads a scenario file, or a shipped design.
    pub fn read(path: &Path) -> Result<Source, String> {
        Ok(Source {
            name: path.display().to_string(),
            text: read_text(path)?,
            files: Box::new(DiskFiles::around(path)),
        })
    }
}

impl Batch<'_> {
    /// Reads the scenario at every point before anything is computed, and completes the columns.
    pub fn check(&mut self, progress: &dyn ProgressObserver) -> Result<Vec<Plan>, Failure> {
        let count = self.points.count();
        let mut plans = Vec::with_capacity(count);
        let mut lists: HashSet<Arc<[String]>> = HashSet::new();
        let mut remarks: HashSet<Arc<[Diagnostic]>> = HashSet::new();
        let mut risks: Vec<Arc<_>> = Vec::new();
        let twins = Twins::of(self.points);
        if self.has_sizes()? {
            self.columns.add(Extras::those(|figure| {
                figure.columns == ColumnGroup::Choice
            }));
        }
        for first in (0..count).step_by(CHECK_CHUNK) {
            let plan = |offset| {
                if progress.stop().load(Ordering::Relaxed) {
                    Err(Failure::Interrupted)
                } else {
                    self.plan(first + offset, twins.is_first(first + offset))
                }
            };
            for mut plan in parallel::try_count(CHECK_CHUNK.min(count - first), &plan)? {
                // Most points have equal lists, so they share one copy to save memory.
                plan.services = lists.get(&plan.services).unwrap_or(&plan.services).clone();
                lists.insert(plan.services.clone());
                plan.remarks = remarks.get(&plan.remarks).unwrap_or(&plan.remarks).clone();
                remarks.insert(plan.remarks.clone());
                if let Some(shared) = risks
                    .iter()
                    .find(|shared| **shared == plan.terms.data_risks)
                {
                    plan.terms.data_risks = Arc::clone(shared);
                } else {
                    risks.push(plan.terms.data_risks.clone());
                }
                plans.push(plan);
            }
        }
        plans.iter().for_each(|plan| self.columns.add(plan.extras));
        let is_unknown = |name: &&String| !lists.iter().any(|list| list.contains(name));
        match self.services.iter().find(is_unknown) {
            Some(name) => Err(no_service(name, &self.scenario(0)?).into()),
            None => Ok(plans),
        }
    }

    /// Whether one of several sizes is to be recommended. That takes a full grid with a varied
    /// size, random failures, and a measure of downtime.
    fn has_sizes(&self) -> Result<bool, Failure> {
        let points = self.points;
        if !(points.is_grid()
            && points.wants(RECOMMENDED)
            && self.scripts.is_empty()
            && self.columns.can_be_forecast())
        {
            return Ok(false);
        }
        let scenario = self.scenario(0)?;
        Ok(points
            .paths()
            .iter()
            .zip(points.values())
            .any(|(path, values)| values.len() > 1 && is_size(path, &scenario)))
    }

    /// Validates a point, and records what identifies its rows and what they are judged by. Twins
    /// have the same model, so it is built only for the first, which saves time.
    fn plan(&self, index: usize, is_first_twin: bool) -> Result<Plan, Failure> {
        let (scenario, fingerprints) = self.fingerprinted(index)?;
        let built = match self.script(index) {
            _ if !is_first_twin => Ok(()),
            Some(script) => inspect::check_script(&scenario, self.files(index), &script.faults),
            None => inspect::check(&scenario, self.files(index)),
        };
        built.map_err(|error| error.at_point(&self.points.name(index)))?;
        let services = scenario.services.iter().map(|service| &service.name);
        let services: Vec<String> = services.filter(|name| self.keeps(name)).cloned().collect();
        if services.is_empty() {
            let why = match self.services.first() {
                Some(name) => no_service(name, &scenario),
                None => "the scenario has no service; a sweep needs at least one".to_owned(),
            };
            return Err(format!("{}: {why}", self.points.name(index)).into());
        }
        let values = self.points.point(index);
        let making = self.provenance(index, &scenario, fingerprints);
        let mut plan =
            Plan::new(making, &values, services).with_fingerprints(fingerprints, &values);
        plan.remarks = scenario.diagnostics.as_slice().into();
        // Releases number their changes to the built-in models and failure profiles. Stored rows
        // are out of date if either has changed since, so the later revision counts.
        plan.revision = scenario
            .revision()
            .max(scenario.environment.profile_revision);
        plan.extras = self.extras(&scenario);
        // The terms are the design's cost, and the prices and targets by which it is judged.
        plan.terms = record::terms(&scenario, &plan.services)?;
        Ok(plan)
    }

    /// The optional columns of a point. Costly ones are included if they are wanted and its design
    /// can give them. Those of forecasts and latency belong to the design's main result, so they
    /// need not be wanted. Fault scripts have none.
    fn extras(&self, scenario: &Scenario) -> Extras {
        if !self.scripts.is_empty() {
            return Extras::default();
        }
        // A sweep wants every figure but names none; a study wants those that it names. Figures
        // come in groups (`ColumnGroup`), and one member selects the whole group.
        let wanted =
            Extras::those(|figure| figure.group().any(|member| self.points.wants(&member.key)));
        let named = Extras::those(|figure| {
            figure
                .group()
                .any(|member| self.points.asks_for(&member.key))
        });
        let is_wanted = |figure: &Figure| wanted.figures().any(|other| other.key == figure.key);
        let has_choice = self.columns.has(ColumnGroup::Choice);
        // `can_be_forecast` says that the columns include a measure of downtime, which a verdict
        // prices and judges.
        let has_verdict = self.columns.can_be_forecast()
            && (has_choice || wanted.has(ColumnGroup::Verdict) || self.varies_price_or_target());
        // Disaster recovery is shown only if the scenario describes it or the user names it.
        let has_recovery = scenario.describes_recovery()
            || named.has(ColumnGroup::Recovery)
            || named.has(ColumnGroup::RpoInterval);
        let is_included = |figure: &Figure| match figure.columns {
            // A forecast is over the ranges of uncertain inputs, so it needs some.
            ColumnGroup::Forecast | ColumnGroup::Expected => {
                !scenario.ranges().is_empty() && self.columns.can_be_forecast()
            }
            ColumnGroup::Latency => scenario
                .behaviours()
                .any(|(_, demand)| demand.clients.latency.is_some()),
            ColumnGroup::Recovery | ColumnGroup::RpoInterval => has_recovery,
            // The choice reads the lost writes, and the verdict the utilisation.
            ColumnGroup::LostWrites => has_choice || is_wanted(figure),
            ColumnGroup::Utilisation => has_verdict || is_wanted(figure),
            ColumnGroup::Verdict => has_verdict,
            ColumnGroup::Choice => has_choice,
            _ if LATE_VERDICT_FIGURES.contains(&figure.key.as_str()) => has_verdict,
            _ => is_wanted(figure),
        };
        Extras::those(|figure| is_included(figure) && can_compute(figure.needs, scenario))
    }

    /// Whether a price or a target is varied, whose effect would show only in the verdict.
    fn varies_price_or_target(&self) -> bool {
        self.columns
            .paths()
            .iter()
            .any(|path| axis::only_judges(path))
    }

    /// How much is simulated at a point. The scenario's number of replications is not capped.
    pub(super) fn run_config(&self, scenario: &Scenario) -> RunConfig {
        const NO_CAP: u64 = u64::MAX;
        self.request.effort(scenario, NO_CAP)
    }

    fn keeps(&self, service: &str) -> bool {
        self.services.is_empty() || self.services.iter().any(|name| name == service)
    }

    /// The files that the scenario at a point can name.
    pub fn files(&self, index: usize) -> &dyn Files {
        self.sources[self.points.scenario(index)].files.as_ref()
    }

    /// The fault script of a point; `None` if its failures are random.
    pub fn script(&self, index: usize) -> Option<&Script> {
        self.points
            .script(index)
            .map(|script| &self.scripts[script])
    }

    /// The scenario with the overrides of a point.
    pub fn scenario(&self, index: usize) -> Result<Scenario, Failure> {
        self.read(index, read::scenario)
    }

    /// The scenario of a point, and the hashes of its inputs by which stored rows are recognised.
    /// They also cover the inputs that no column records: the fault script, and the limit on the
    /// states of the exact solver.
    pub(super) fn fingerprinted(&self, index: usize) -> Result<(Scenario, Fingerprints), Failure> {
        let (scenario, inputs) = self.read(index, read::scenario_and_inputs)?;
        let plain = Fingerprints::new(&inputs, scenario.fingerprint);
        let fingerprints = match (self.script(index), self.request.states) {
            (Some(Script { text, .. }), _) => plain.with_script(text),
            (None, Some(states)) if self.request.engine == EngineName::Solve => {
                plain.with_state_limit(states)
            }
            _ => plain,
        };
        Ok((scenario, fingerprints))
    }

    fn read<T>(
        &self,
        index: usize,
        read: fn(&str, &str, &read::ReadContext<'_>) -> ScenarioResult<T>,
    ) -> Result<T, Failure> {
        let source = &self.sources[self.points.scenario(index)];
        let context = read::ReadContext {
            files: self.files(index),
            catalogue: CATALOGUE,
            profile: self.points.profile(index).or(self.profile),
            overrides: &self.points.overrides(index),
        };
        read(&source.name, &source.text, &context)
            .map_err(|error| Failure::Scenario(error.at_point(&self.points.name(index))))
    }

    /// How the rows of a point are made: its fingerprint, engine, seed and sample size. A stored
    /// row is reused only if it shows the same, so this must predict what the run will really do.
    fn provenance(
        &self,
        index: usize,
        scenario: &Scenario,
        fingerprints: Fingerprints,
    ) -> Provenance {
        let effort = self.run_config(scenario);
        let mut provenance = Provenance {
            fingerprint: format!("{:016x}", fingerprints.meaning),
            engine: self.request.engine.in_results(),
            generator: streams::GENERATOR,
            seed: effort.seed,
            horizon_years: effort.horizon.years(),
            warm_up_s: effort.warm_up.seconds(),
            rel_err: effort.relative_error,
            replications: effort.replications,
            confidence: effort.confidence,
        };
        match (self.request.engine, self.request.method) {
            // The exact solver draws no random numbers.
            (EngineName::Solve, _) => {
                (provenance.generator, provenance.replications) = ("none", 0);
            }
            // A failure at fixed intervals cannot be made more likely, so the run falls back to
            // plain simulation.
            (EngineName::Rare, _) if scenario.fails_by_calendar().next().is_some() => {
                provenance.engine = "simulate"
            }
            // Failure biasing samples regenerative cycles instead of replications.
            (EngineName::Rare, Some(RareMethod::Biasing)) => provenance.replications = 0,
            _ => {}
        }
        let Some(script) = self.script(index) else {
            return provenance;
        };
        Provenance {
            engine: "replay",
            horizon_years: script.faults.until.years(),
            warm_up_s: 0.0,
            ..provenance
        }
    }

    /// Computes one point.
    pub fn point(&self, index: usize, progress: &dyn ProgressObserver) -> Result<Point, Failure> {
        if progress.stop().load(Ordering::Relaxed) {
            return Err(Failure::Interrupted);
        }
        let failed = |error: RunError| match error.into() {
            Failure::Other(why) => format!("{}: {why}", self.points.name(index)).into(),
            other => other,
        };
        let mut measures = self.columns.measures().iter();
        let counts_data_loss =
            self.points.counts_data_loss() || measures.any(|name| LOSS_MEASURES.contains(name));
        let (scenario, fingerprints) = self.fingerprinted(index)?;
        let extras = self.extras(&scenario);
        // Counting lost writes takes time, so it is done only if a column needs them, or if leaving
        // them out would change the random numbers of the services (they are "sampled jointly").
        // The point would then differ from a single run.
        let scenario = &Scenario {
            counts_data_loss: counts_data_loss
                || extras.need(Needs::LostWrites)
                || extras.need(Needs::DataSets)
                || evaluation::is_sampled_jointly(&scenario),
            ..scenario
        };
        let files = self.files(index);
        let values = self.points.point(index);
        let making = self.provenance(index, scenario, fingerprints);
        let effort = &self.run_config(scenario);
        if let Some(script) = self.script(index) {
            let mut scripted =
                scripted::run(scenario, files, &script.faults, effort, progress).map_err(failed)?;
            scripted
                .services
                .retain(|service| self.keeps(&service.name));
            let rows = self.columns.scripted_rows(&values, &making, &scripted);
            return Ok(Point { rows, run: None });
        }
        let source = &self.sources[self.points.scenario(index)];
        let design = Design::new(scenario, source.files.as_ref());
        let mut evaluator = Evaluator::new(&self.request, &[design], Purpose::Point)?;
        if !extras.has(ColumnGroup::Forecast) {
            evaluator = evaluator.without_forecast();
        }
        let experiments = Experiments {
            failover: extras.need(Needs::Crashes) || extras.need(Needs::Tolerance),
            recovery: extras.need(Needs::DataSets),
        };
        let run = evaluator
            .evaluate(design, experiments, progress)
            .map_err(failed)?;
        // Services are dropped only after the run, for the same reason.
        let run = run.with_services(|name| self.keeps(name));
        let mut rows = self.columns.rows(&values, &making, &run);
        record::add_experiments(
            &mut rows,
            &self.columns,
            extras,
            design,
            &run,
            effort,
            progress.stop(),
        )
        .map_err(failed)?;
        let services = Vec::from_iter(run.services.iter().map(|(name, _)| name.clone()));
        record::add_verdict(
            &mut rows,
            &self.columns,
            &record::terms(scenario, &services)?,
        );
        // A stop may also have cut short what follows the replications.
        if run.interrupted || progress.stop().load(Ordering::Relaxed) {
            return Err(Failure::Interrupted);
        }
        Ok(Point {
            rows,
            run: Some(Box::new(run)),
        })
    }
}

/// Whether a design has the parts that an experiment works on.
fn can_compute(needs: Needs, scenario: &Scenario) -> bool {
    let has_software = || scenario.systems().next().is_some();
    match needs {
        Needs::Run => true,
        Needs::Crashes => scenario.has_nodes && !is_static_model(scenario),
        Needs::LostWrites => has_software(),
        Needs::DataSets => !scenario.data_sets.is_empty() || scenario.has_recovery_targets(),
        Needs::Tolerance => scenario.has_nodes,
        Needs::Load => scenario.has_demand(),
        Needs::FalseFailovers => {
            has_software() && false_failovers::causes(scenario).next().is_some()
        }
    }
}

/// Whether a path is a size to recommend, such as `nodes` or `node.GROUP.count`. The number of VMs
/// is a requirement, not a choice.
pub(super) fn is_size(path: &str, scenario: &Scenario) -> bool {
    axis::is_size(path)
        && !path
            .split('.')
            .nth(1)
            .is_some_and(|group| scenario.vms.has_group(group))
}

fn no_service(name: &str, scenario: &Scenario) -> String {
    let names = scenario
        .services
        .iter()
        .map(|service| service.name.as_str());
    no_such_service(name, names, scenario.service_labelled(name)).to_string()
}
