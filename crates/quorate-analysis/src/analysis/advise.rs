//! Ranks single changes of a design by the downtime they save: paired comparisons with common
//! random numbers.
//!
//! Every variant is simulated on the random streams of the baseline, so the saving is estimated
//! from per-replication differences. A variant stops early once its interval is decisive.
//!
//! Reference: A. M. Law, *Simulation Modeling and Analysis*, 5th ed., 2015 (comparing alternative
//! system configurations; common random numbers).

pub mod over_ranges;
pub(crate) mod overload;
pub mod ranking;
mod requests;
mod timeouts;

use super::modification::new_refusal;
use super::weigh::ChangeEvaluator;
use crate::automaton::Nanos;
use crate::estimate::Estimate;
use crate::experiment::inspect;
use crate::experiment::part::{Read, told};
use crate::runner::incidents::{Incidents, Sample};
use crate::runner::main_service::least_available;
use crate::runner::outcome::ServiceOutcome;
use crate::runner::select::{self, Budget};
use crate::runner::share::Shares;
use crate::runner::{
    InterimAnalysis, PartialRun, ProgressObserver, RunConfig, RunError, RunOutcome, paired,
    parallel, run_until,
};
use crate::scenario::snapshot::Snapshot;
use crate::scenario::{Files, Scenario};
use std::sync::atomic::Ordering;

/// The pilot run uses the requested replications divided by this.
const PILOT_DIVISOR: u64 = 10;

/// Minutes in a year.
const MINUTES: f64 = Nanos::SECONDS_PER_YEAR / 60.0;

/// A variant to compare with the baseline.
pub struct Candidate {
    /// A short name.
    pub id: String,
    /// What is different, in words.
    pub text: String,
    /// Yearly cost relative to the baseline, if known.
    pub cost_per_year: Option<f64>,
    /// The changed scenario, or why there is none.
    pub scenario: Result<Scenario, String>,
}

/// Results for the baseline and each candidate.
pub struct Advice {
    /// The run of the unchanged design.
    pub baseline: RunOutcome,
    /// The candidates, in their order.
    pub tried: Vec<Tried>,
    /// Was it stopped before it was complete?
    pub interrupted: bool,
    /// The share of requests of the ranked service that fail, where it has a demand.
    pub failed_share: Option<Estimate>,
    /// Whether changes are ranked by failed requests, because downtime does not show them all.
    pub ranks_by_requests: bool,
}

/// What a change does to the requests of the ranked service.
#[derive(Clone, Copy, Debug)]
pub struct Requests {
    /// The share that fails with the change.
    pub failed_share: Estimate,
    /// The share that it saves from failing: paired, replication by replication.
    pub saved_share: Estimate,
}

/// The result for one candidate.
pub struct Tried {
    /// A short name.
    pub id: String,
    /// What is different, in words.
    pub text: String,
    /// Yearly cost relative to the baseline, if known.
    pub cost_per_year: Option<f64>,
    /// Replications simulated for this candidate.
    pub replications: u64,
    /// The saving for each service, or why the candidate could not be evaluated.
    pub found: Result<Vec<Worth>, String>,
    /// What it does to requests, where they were simulated.
    pub requests: Option<Requests>,
}

/// The effect of a change on one service.
#[derive(Clone, Debug)]
pub struct Worth {
    /// The service.
    pub service: String,
    /// Minutes down in a year, with the change.
    pub downtime_minutes: Estimate,
    /// Minutes in a year that the change saves: paired, replication by replication.
    pub saved_minutes: Estimate,
}

/// Runs the design and every candidate, and ranks by the service that is down longest.
pub fn advise(
    baseline: &Scenario,
    candidates: Vec<Candidate>,
    files: &dyn Files,
    config: &RunConfig,
    progress: &dyn ProgressObserver,
) -> Result<Advice, RunError> {
    advise_for(None, baseline, candidates, files, config, progress)
}

/// Like [`advise`], ranked by `service` (default: the one with the most downtime). Only that
/// service's estimate is [refined](select::refine) by other engines; the others come from simulation
/// alone.
pub fn advise_for(
    service: Option<&str>,
    baseline: &Scenario,
    candidates: Vec<Candidate>,
    files: &dyn Files,
    config: &RunConfig,
    progress: &dyn ProgressObserver,
) -> Result<Advice, RunError> {
    search(
        service, baseline, candidates, files, config, false, progress,
    )
}

/// Like [`advise_for`]. If `adaptive`, the other services get only a pilot run, and the ranked one
/// stops as soon as the saving is decided.
pub fn search(
    service: Option<&str>,
    baseline: &Scenario,
    candidates: Vec<Candidate>,
    files: &dyn Files,
    config: &RunConfig,
    adaptive: bool,
    progress: &dyn ProgressObserver,
) -> Result<Advice, RunError> {
    let (baseline, sampling) = ((baseline, None), (config, adaptive));
    search_from(service, baseline, candidates, files, sampling, progress)
}

/// [`search`] with the baseline's [`pilot_run`], if that exists already.
fn search_from(
    service: Option<&str>,
    (baseline, pilot): (&Scenario, Option<RunOutcome>),
    candidates: Vec<Candidate>,
    files: &dyn Files,
    (config, adaptive): (&RunConfig, bool),
    progress: &dyn ProgressObserver,
) -> Result<Advice, RunError> {
    let files = &files_of(baseline, &candidates, files);
    let shares = Shares::new(progress, 0, 1 + candidates.len()).of_at_least(config.replications);
    let baseline_progress = shares.begin("as it is");
    let variants = VariantRunner::new(
        service,
        (baseline, pilot),
        files,
        config,
        adaptive,
        &baseline_progress,
    )?;
    baseline_progress.end();
    let is_interrupted = variants.all.interrupted || variants.ranked.interrupted;
    let is_stopped = || is_interrupted || progress.stop().load(Ordering::Relaxed);
    // Parallel over changes rather than replications, so each variant fills one memoisation cache.
    let tried = parallel::map(&candidates, |candidate| {
        if is_stopped() {
            return None;
        }
        let share = shares.begin(&candidate.id);
        let tried = variants.evaluate(candidate, &share);
        share.end();
        // Discard a partial evaluation.
        (!is_stopped()).then_some(tried)
    });
    let interrupted = is_interrupted || tried.iter().any(Option::is_none);
    let tried = tried.into_iter().flatten().collect();
    let advice = Advice {
        baseline: variants.baseline(),
        interrupted,
        tried,
        failed_share: None,
        ranks_by_requests: false,
    };
    Ok(advice)
}

/// The run configuration of a pilot run.
fn pilot_config(config: &RunConfig, adaptive: bool) -> RunConfig {
    let mut pilot = *config;
    if adaptive && config.replications / PILOT_DIVISOR >= paired::FEWEST {
        pilot.replications /= PILOT_DIVISOR;
    }
    pilot
}

/// A pilot run of all services. If `picks_service` and no outage was observed, refines the
/// estimates so that the service with the most downtime can be identified.
fn pilot_run(
    baseline: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    adaptive: bool,
    picks_service: bool,
    progress: &dyn ProgressObserver,
) -> Result<RunOutcome, RunError> {
    if adaptive && select::takes_incidents(baseline, config) {
        let names = baseline.services.iter().map(|one| one.name.as_str());
        let part = Read::downtimes_of(names).with_causes().of(baseline, files);
        return select::estimate(
            &part,
            files,
            config,
            &|_| true,
            &Budget::AMONG_MANY,
            progress,
        );
    }
    let mut all = crate::runner::run(baseline, files, &pilot_config(config, adaptive), progress)?;
    let is_down = |(_, found): &(_, ServiceOutcome)| found.unavailability.estimate > 0.0;
    if picks_service && !all.services.iter().any(is_down) {
        let (budget, every) = (&Budget::AMONG_MANY, &|_: &str| true);
        select::refine(&mut all, baseline, files, config, every, budget, progress)?;
    }
    Ok(all)
}

/// The service to judge where none is named: of these `candidates` the main one, or else the one
/// that is down longest. Also returns the pilot run that told it, if that can serve again.
#[doc(hidden)]
pub fn default_service(
    (baseline, files): (&Scenario, &dyn Files),
    candidates: &[&str],
    (config, adaptive): (&RunConfig, bool),
    progress: &dyn ProgressObserver,
) -> Result<(String, Option<RunOutcome>), RunError> {
    let main = baseline.main_service().map(|main| main.name.as_str());
    let only = candidates
        .first()
        .copied()
        .filter(|_| candidates.len() == 1);
    if let Some(service) = main.filter(|main| candidates.contains(main)).or(only) {
        return Ok((service.to_owned(), None));
    }
    let pilot = pilot_run(baseline, files, config, adaptive, true, progress)?;
    let service = worst_of(&pilot, |name| candidates.contains(&name));
    // Any other pilot run may be refined here, and then no longer pairs with the variants.
    let is_sampled = adaptive && select::takes_incidents(baseline, config);
    Ok((service, is_sampled.then_some(pilot)))
}

/// The files that the models of these designs read.
fn files_of(baseline: &Scenario, candidates: &[Candidate], files: &dyn Files) -> Snapshot {
    Snapshot::of(files, &|files| {
        let changed = candidates.iter().flat_map(|candidate| &candidate.scenario);
        for scenario in changed.chain([baseline]) {
            // A model that does not build is reported when its candidate is evaluated.
            drop(inspect::check(scenario, files));
        }
    })
}

/// Evaluates variants against the baseline.
struct VariantRunner<'a> {
    files: &'a Snapshot,
    /// The configuration for the ranked service; `pilot` is that for the others.
    config: &'a RunConfig,
    pilot: RunConfig,
    /// The pilot run of all services; `ranked` is the refined run of the ranked service `name`.
    all: RunOutcome,
    ranked: RunOutcome,
    name: String,
    /// For each service, the model slice that it depends on, as comparable text.
    parts: Vec<(String, String)>,
    /// The design as it is.
    scenario: &'a Scenario,
}

/// What was simulated of a variant.
#[derive(Default)]
struct Work {
    replications: u64,
}

impl<'a> VariantRunner<'a> {
    fn new(
        service: Option<&str>,
        (baseline, pilot): (&'a Scenario, Option<RunOutcome>),
        files: &'a Snapshot,
        config: &'a RunConfig,
        adaptive: bool,
        progress: &dyn ProgressObserver,
    ) -> Result<VariantRunner<'a>, RunError> {
        let picks_service = service.is_none();
        let all = match pilot {
            Some(pilot) => pilot,
            None => pilot_run(baseline, files, config, adaptive, picks_service, progress)?,
        };
        let fingerprint = |name: &str| told(&Read::downtime_of(name).of(baseline, files));
        let services = baseline.services.iter();
        let mut variants = VariantRunner {
            files,
            config,
            pilot: pilot_config(config, adaptive),
            name: service.map_or_else(|| worst(&all), str::to_owned),
            parts: services
                .map(|one| (one.name.clone(), fingerprint(&one.name)))
                .collect(),
            scenario: baseline,
            ranked: all.clone(),
            all,
        };
        if variants.sample_of(&variants.name).is_some() {
            return Ok(variants);
        }
        match variants.estimate_ranked(baseline, progress) {
            Ok(ranked) => variants.ranked = ranked,
            // Fall back to the pilot run.
            Err(RunError::Interrupted) => variants.ranked.interrupted = true,
            Err(other) => return Err(other),
        }
        Ok(variants)
    }

    /// The baseline's incidents, if the downtime of a service comes from them.
    fn sample_of(&self, service: &str) -> Option<&Sample> {
        self.all.service(service)?.incidents.as_deref()
    }

    /// The savings of those `affected` services that the baseline's plan of incidents can tell.
    fn by_incidents(
        &self,
        scenario: &Scenario,
        affected: &[&str],
        progress: &dyn ProgressObserver,
    ) -> Result<Vec<Worth>, RunError> {
        let ranked = affected.iter().filter(|name| **name == self.name);
        let mut names = ranked.chain(affected);
        let Some(first) = names.find_map(|name| Some((*name, self.sample_of(name)?))) else {
            return Ok(Default::default());
        };
        // With all sampled services, an incident ends where it does in the baseline.
        let names = scenario.services.iter().map(|one| one.name.as_str());
        let names = names.filter(|name| self.sample_of(name).is_some());
        let incidents = Incidents {
            scenario: &Read::downtimes_of(names).of(scenario, self.files),
            files: self.files,
            config: self.config,
            observer: progress,
        };
        let samples = incidents.of_variant(first)?;
        let worth = |name: &&str| {
            let (before, after) = (self.sample_of(name)?, samples.get(*name)?);
            Some(Worth {
                service: (*name).to_owned(),
                downtime_minutes: before.mean_of(after).scaled(MINUTES),
                saved_minutes: before.minus(after).scaled(MINUTES),
            })
        };
        Ok(affected.iter().filter_map(worth).collect())
    }

    /// Estimates the downtime of the ranked service with the most suitable engine.
    fn estimate_ranked(
        &self,
        scenario: &Scenario,
        progress: &dyn ProgressObserver,
    ) -> Result<RunOutcome, RunError> {
        let part = &Read::downtime_of(&self.name)
            .with_causes()
            .of(scenario, self.files);
        let (budget, asked) = (&Budget::AMONG_MANY, &|name: &str| name == self.name);
        select::simulate_refined(part, self.files, self.config, asked, budget, progress)
    }

    /// The pilot run, with the refined estimate in place of the ranked service's.
    fn baseline(&self) -> RunOutcome {
        let best = |(name, found): &(String, ServiceOutcome)| {
            let ranked = self.ranked.service(name).filter(|_| *name == self.name);
            (name.clone(), ranked.unwrap_or(found).clone())
        };
        RunOutcome {
            services: self.all.services.iter().map(best).collect(),
            ..self.ranked.clone()
        }
    }

    fn evaluate(&self, candidate: &Candidate, progress: &dyn ProgressObserver) -> Tried {
        let mut work = Work::default();
        let scenario = candidate.scenario.as_ref().map_err(String::clone);
        let found = scenario.and_then(|scenario| {
            match new_refusal(self.scenario, scenario) {
                Some(refusal) => Err(refusal),
                // A variant that fails to run is reported with its candidate, not as an error.
                None => self
                    .compare(scenario, &mut work, progress)
                    .map_err(|error| error.to_string()),
            }
        });
        Tried {
            id: candidate.id.clone(),
            text: candidate.text.clone(),
            cost_per_year: candidate.cost_per_year,
            replications: work.replications,
            found,
            requests: None,
        }
    }

    /// The saving for each service. Services whose model slice is unchanged are not simulated.
    fn compare(
        &self,
        scenario: &Scenario,
        work: &mut Work,
        progress: &dyn ProgressObserver,
    ) -> Result<Vec<Worth>, RunError> {
        let is_there = |name: &str| scenario.services.iter().any(|one| one.name == name);
        let parts = || self.parts.iter().filter(|(name, _)| is_there(name));
        let is_affected = |(name, part): &&(String, String)| {
            told(&Read::downtime_of(name).of(scenario, self.files)) != *part
        };
        let mut affected: Vec<&str> = parts()
            .filter(is_affected)
            .map(|(name, _)| &**name)
            .collect();
        let sampled = self.by_incidents(scenario, &affected, progress)?;
        if !sampled.is_empty() {
            work.replications = self.all.replications;
        }
        affected.retain(|name| sampled.iter().all(|worth| worth.service != *name));
        let mut found = Vec::new();
        if !affected.is_empty() {
            let (screened, decided) = self.screen(scenario, &affected, progress)?;
            let is_open = |name: &&str| !decided.iter().any(|worth| worth.service == *name);
            let open: Vec<&str> = affected.iter().copied().filter(is_open).collect();
            let partial = match screened {
                Some(screened) if open.is_empty() => screened,
                partial => {
                    self.simulate(scenario, &open, partial, self.pilot.replications, progress)?
                }
            };
            let run = partial.so_far();
            work.replications = run.replications;
            found = savings(&self.all, &run);
            found.extend(decided);
            if let Some(ranked) = found.iter_mut().find(|worth| worth.service == self.name) {
                let evaluator = ChangeEvaluator {
                    service: &self.name,
                    before: &self.ranked,
                    files: self.files,
                    config: self.config,
                };
                let part = Read::downtime_of(&self.name).of(scenario, self.files);
                let evaluation = evaluator.evaluate(
                    &part,
                    Some(partial),
                    Some(run.replications),
                    &|_| true,
                    progress,
                )?;
                work.replications = evaluation.run.replications;
                let service = evaluation.run.service(&self.name);
                if let (Some(service), Some(saved)) = (service, evaluation.saved) {
                    *ranked = Worth::of(&self.name, service, saved);
                }
            }
        }
        let of_service = |(name, _): &(String, String)| {
            let simulated = sampled
                .iter()
                .chain(&found)
                .find(|worth| worth.service == *name);
            simulated.map_or_else(|| self.unaffected(name), Worth::clone)
        };
        Ok(parts().map(of_service).collect())
    }

    /// Simulates `services` of a variant up to `replications`, continuing a partial run if given.
    fn simulate(
        &self,
        scenario: &Scenario,
        services: &[&str],
        partial: Option<PartialRun>,
        replications: u64,
        progress: &dyn ProgressObserver,
    ) -> Result<PartialRun, RunError> {
        let part = Read::downtimes_of(services.iter().copied()).of(scenario, self.files);
        let is_in_steps = partial.is_some() || replications < self.pilot.replications;
        let looks = InterimAnalysis {
            partial,
            first: replications,
            is_enough: &|_| true,
        };
        run_until(
            &part,
            self.files,
            &self.pilot,
            is_in_steps.then_some(looks),
            progress,
        )
    }

    /// Screens unranked services whose downtime varies little between replications with a very
    /// short run. Returns that run and the savings it already decides, which need no more
    /// simulation.
    fn screen(
        &self,
        scenario: &Scenario,
        affected: &[&str],
        progress: &dyn ProgressObserver,
    ) -> Result<(Option<PartialRun>, Vec<Worth>), RunError> {
        let is_even = |name: &str| name != self.name && paired::is_even(&self.all, name);
        let is_adaptive = self.pilot.replications < self.config.replications;
        if !is_adaptive
            || self.config.relative_error.is_some()
            || !affected.iter().any(|name| is_even(name))
        {
            return Ok((None, Vec::new()));
        }
        let partial = self.simulate(scenario, affected, None, paired::GLANCE, progress)?;
        let mut found = savings(&self.all, &partial.so_far());
        found.retain(|worth| {
            let before = self.unaffected(&worth.service).downtime_minutes;
            is_even(&worth.service) && paired::is_clear(&worth.saved_minutes, before.estimate)
        });
        Ok((Some(partial), found))
    }

    /// The result for a service that the change cannot affect: a saving of exactly zero.
    fn unaffected(&self, name: &str) -> Worth {
        let run = if name == self.name {
            &self.ranked
        } else {
            &self.all
        };
        let nothing = Estimate::exact(0.0, self.config.confidence);
        let down = run.service(name).map(|found| found.unavailability);
        Worth {
            service: name.to_owned(),
            downtime_minutes: down.map_or(nothing, |down| down.scaled(MINUTES)),
            saved_minutes: nothing,
        }
    }
}

impl Worth {
    /// `saved` is the reduction in unavailability.
    fn of(name: &str, service: &ServiceOutcome, saved: Estimate) -> Worth {
        Worth {
            service: name.to_owned(),
            downtime_minutes: service.unavailability.scaled(MINUTES),
            saved_minutes: saved.scaled(MINUTES),
        }
    }
}

/// The service that is down longest.
pub fn worst(run: &RunOutcome) -> String {
    worst_of(run, |_| true)
}

fn worst_of(run: &RunOutcome, is_candidate: impl Fn(&str) -> bool + Clone) -> String {
    let mut services = run
        .services
        .iter()
        .filter(move |(name, _)| is_candidate(name));
    let worst = least_available(services.clone().map(|(_, one)| one.unavailability.estimate));
    let worst = worst.and_then(|place| services.nth(place));
    worst.map_or(String::new(), |(name, _)| name.clone())
}

fn savings(baseline: &RunOutcome, changed: &RunOutcome) -> Vec<Worth> {
    let of_service = |(name, service): &(String, ServiceOutcome)| {
        let saved = paired::unavailability(baseline, changed, name)?;
        Some(Worth::of(name, service, saved))
    };
    changed.services.iter().filter_map(of_service).collect()
}
