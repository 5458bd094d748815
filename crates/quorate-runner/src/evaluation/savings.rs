//! What variants of a design save of the downtime of each service, at the central values: paired
//! comparisons that stop once their interval is decisive.
//!
//! Variants are ordered by what they save of one service, the *ranked* one, so that gets most of the
//! work. The central values are the best guesses of uncertain inputs. For each service of a variant:
//! 1. If the slice of the model that the service depends on is unchanged, it saves exactly nothing.
//! 2. If the baseline's downtime came from *incident sampling*, the variant meets the same incidents.
//!    An incident lasts from an injected fault until the sampled services are healthy again.
//! 3. Otherwise a short pilot simulation pairs with the baseline's, and goes on for the ranked service.

use super::sequential::ChangeEvaluator;
use super::variants::Sampling;
use crate::design::Design;
use crate::design::part::{Read, told as canonical_text};
use crate::estimators::incidents::Incidents;
use crate::estimators::simulation::{self, InterimAnalysis, PartialRun, run_until};
use crate::execution::{ProgressObserver, RunConfig, RunError};
use crate::record::incident_sample::IncidentSample;
use crate::record::{RunOutcome, ServiceOutcome, paired};
use quorate_core::automaton::Nanos;
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::estimate::Estimate;

/// The pilot run uses the requested replications divided by this. Its interval is then about three
/// times as wide.
const PILOT_DIVISOR: u64 = 10;

/// Minutes in a year.
pub const MINUTES: f64 = Nanos::SECONDS_PER_YEAR / 60.0;

/// The effect of a change on one service.
#[derive(Clone, Debug)]
pub struct Saving {
    /// The service.
    pub service: String,
    /// Minutes down in a year, with the change.
    pub downtime_minutes: Estimate,
    /// Minutes in a year that the change saves: paired, replication by replication.
    pub saved_minutes: Estimate,
}

/// Compares variants with the record of their baseline.
pub struct Savings<'a> {
    files: &'a (dyn Files + Sync),
    /// The configuration for the ranked service; `pilot` is that for the others.
    config: &'a RunConfig,
    pilot: RunConfig,
    record: &'a RunOutcome,
    /// A plain simulation of the baseline, with which the pilot runs of variants pair. `record` cannot
    /// serve, because other methods may have replaced its simulated means. None if no unranked service
    /// needs it, as when all are compared by incidents.
    pilot_run: Option<RunOutcome>,
    /// The name of the ranked service.
    ranked: String,
    /// The name of each service, and the canonical text of the baseline's slice for it.
    slices: Vec<(String, String)>,
}

impl<'a> Savings<'a> {
    /// If `adaptive`, services other than the `ranked` one get only a pilot run.
    pub fn new(
        Design {
            scenario: baseline,
            files,
        }: Design<'a>,
        record: &'a RunOutcome,
        ranked: &str,
        Sampling { config, adaptive }: Sampling<'a>,
        progress: &dyn ProgressObserver,
    ) -> Result<Savings<'a>, RunError> {
        let mut pilot = *config;
        // `paired::FEWEST` is the smallest sample from which a change can be judged.
        if adaptive && config.replications / PILOT_DIVISOR >= paired::FEWEST {
            pilot.replications /= PILOT_DIVISOR;
        }
        // After an interruption, no further work starts.
        let needs_pilot = !record.interrupted
            && record
                .services
                .iter()
                .any(|(name, service)| name != ranked && service.incidents.is_none());
        let slice = |name: &str| canonical_text(&Read::downtime_of(name).of(baseline, files));
        Ok(Savings {
            files,
            config,
            pilot,
            record,
            pilot_run: needs_pilot
                .then(|| simulation::run(baseline, files, &pilot, progress))
                .transpose()?,
            ranked: ranked.to_owned(),
            slices: baseline
                .services
                .iter()
                .map(|spec| (spec.name.clone(), slice(&spec.name)))
                .collect(),
        })
    }

    /// Without a pilot run, only the ranked service is simulated. Its result here is then provisional:
    /// `ChangeEvaluator` judges it again, and allows for means that were replaced.
    fn pilot_run(&self) -> &RunOutcome {
        self.pilot_run.as_ref().unwrap_or(self.record)
    }

    /// The baseline's incidents, if the downtime of a service comes from them.
    fn sample_of(&self, service: &str) -> Option<&IncidentSample> {
        self.record.service(service)?.incidents.as_deref()
    }

    /// The savings of the `affected` services whose baseline downtime came from incident sampling.
    fn by_incidents(
        &self,
        scenario: &Scenario,
        affected: &[&str],
        progress: &dyn ProgressObserver,
    ) -> Result<Vec<Saving>, RunError> {
        // One service decides how many incidents are sampled: enough to make its own saving precise.
        // Prefer the ranked one.
        let ranked = affected.iter().filter(|name| **name == self.ranked);
        let mut names = ranked.chain(affected);
        let Some(deciding) = names.find_map(|name| Some((*name, self.sample_of(name)?))) else {
            return Ok(Default::default());
        };
        // Keep every sampled service in the slice, affected or not. With fewer, an incident could end
        // earlier than it did in the baseline, and the two would not pair.
        let names = scenario.services.iter().map(|spec| spec.name.as_str());
        let names = names.filter(|name| self.sample_of(name).is_some());
        let incidents = Incidents {
            scenario: &Read::downtimes_of(names).of(scenario, self.files),
            files: self.files,
            config: self.config,
            observer: progress,
        };
        let samples = incidents.of_variant(deciding)?;
        let saving = |name: &&str| {
            let (before, after) = (self.sample_of(name)?, samples.get(*name)?);
            Some(Saving {
                service: (*name).to_owned(),
                downtime_minutes: before.mean_of(after).scaled(MINUTES),
                saved_minutes: before.minus(after).scaled(MINUTES),
            })
        };
        Ok(affected.iter().filter_map(saving).collect())
    }

    /// The saving for each service, and the replications that it took. Services whose model slice is
    /// unchanged are not simulated.
    pub fn of(
        &self,
        scenario: &Scenario,
        progress: &dyn ProgressObserver,
    ) -> Result<(Vec<Saving>, u64), RunError> {
        let exists = |name: &str| scenario.service(name).is_some();
        let slices = || self.slices.iter().filter(|(name, _)| exists(name));
        let is_affected = |(name, part): &&(String, String)| {
            canonical_text(&Read::downtime_of(name).of(scenario, self.files)) != *part
        };
        let mut affected: Vec<&str> = slices()
            .filter(is_affected)
            .map(|(name, _)| &**name)
            .collect();
        let sampled = self.by_incidents(scenario, &affected, progress)?;
        affected.retain(|name| sampled.iter().all(|saving| saving.service != *name));
        let (simulated, replications) = if !affected.is_empty() {
            self.by_simulation(scenario, &affected, progress)?
        } else if !sampled.is_empty() {
            // The incidents were sampled with the baseline's effort, which is stated in replications.
            (Vec::new(), self.record.replications)
        } else {
            (Vec::new(), 0)
        };
        let of_service = |(name, _): &(String, String)| {
            let mut estimated = sampled.iter().chain(&simulated);
            let saving = estimated.find(|saving| saving.service == *name);
            saving.map_or_else(|| self.unaffected(name), Saving::clone)
        };
        Ok((slices().map(of_service).collect(), replications))
    }

    /// The savings of the `affected` services from a pilot run, which continues for the ranked one until
    /// its saving is clear. Also returns the replications.
    fn by_simulation(
        &self,
        scenario: &Scenario,
        affected: &[&str],
        progress: &dyn ProgressObserver,
    ) -> Result<(Vec<Saving>, u64), RunError> {
        let (screened, decided) = self.screen(scenario, affected, progress)?;
        let is_open = |name: &&str| !decided.iter().any(|saving| saving.service == *name);
        let open: Vec<&str> = affected.iter().copied().filter(is_open).collect();
        let partial = match screened {
            Some(screened) if open.is_empty() => screened,
            partial => {
                self.simulate(scenario, &open, partial, self.pilot.replications, progress)?
            }
        };
        let run = partial.so_far();
        let mut results = savings(self.pilot_run(), &run);
        results.extend(decided);
        let Some(ranked) = results
            .iter()
            .position(|saving| saving.service == self.ranked)
        else {
            return Ok((results, run.replications));
        };
        let evaluator = ChangeEvaluator {
            service: &self.ranked,
            before: self.record,
            files: self.files,
            config: self.config,
        };
        let part = Read::downtime_of(&self.ranked).of(scenario, self.files);
        let first_analysis = Some(run.replications);
        // There is no target for the remaining downtime, so a clear saving alone ends the run.
        let accepts_any_downtime = &|_: &Estimate| true;
        let evaluation = evaluator.evaluate(
            &part,
            Some(partial),
            first_analysis,
            accepts_any_downtime,
            progress,
        )?;
        let service = evaluation.run.service(&self.ranked);
        if let (Some(service), Some(saved)) = (service, evaluation.saved) {
            results[ranked] = Saving::of(&self.ranked, service, saved);
        }
        Ok((results, evaluation.run.replications))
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
        // An interim analysis that always says "enough" stops the run at `replications`, in a form that
        // can be continued.
        let is_in_steps = partial.is_some() || replications < self.pilot.replications;
        let interim = InterimAnalysis {
            partial,
            first: replications,
            is_enough: &|_| true,
        };
        run_until(
            &part,
            self.files,
            &self.pilot,
            is_in_steps.then_some(interim),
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
    ) -> Result<(Option<PartialRun>, Vec<Saving>), RunError> {
        // "Even" means that all replications have nearly the same downtime. The few of `paired::GLANCE`
        // then suffice to measure it.
        let is_even = |name: &str| name != self.ranked && paired::is_even(self.pilot_run(), name);
        let is_adaptive = self.pilot.replications < self.config.replications;
        if !is_adaptive
            // So short a run could not reach a precision that the user has asked for.
            || self.config.relative_error.is_some()
            || !affected.iter().any(|name| is_even(name))
        {
            return Ok((None, Vec::new()));
        }
        let partial = self.simulate(scenario, affected, None, paired::GLANCE, progress)?;
        let mut results = savings(self.pilot_run(), &partial.so_far());
        results.retain(|saving| {
            let before = self.unaffected(&saving.service).downtime_minutes;
            is_even(&saving.service) && paired::is_clear(&saving.saved_minutes, before.estimate)
        });
        Ok((Some(partial), results))
    }

    /// The result for a service that the change cannot affect: a saving of exactly zero.
    fn unaffected(&self, name: &str) -> Saving {
        let nothing = Estimate::exact(0.0, self.config.confidence);
        let down = self
            .record
            .service(name)
            .map(|result| result.unavailability);
        Saving {
            service: name.to_owned(),
            downtime_minutes: down.map_or(nothing, |down| down.scaled(MINUTES)),
            saved_minutes: nothing,
        }
    }
}

impl Saving {
    /// `saved` is the reduction in unavailability.
    fn of(name: &str, service: &ServiceOutcome, saved: Estimate) -> Saving {
        Saving {
            service: name.to_owned(),
            downtime_minutes: service.unavailability.scaled(MINUTES),
            saved_minutes: saved.scaled(MINUTES),
        }
    }
}

/// The paired saving of each service of `changed` that the baseline has too.
fn savings(baseline: &RunOutcome, changed: &RunOutcome) -> Vec<Saving> {
    let of_service = |(name, service): &(String, ServiceOutcome)| {
        let saved = paired::unavailability(baseline, changed, name)?;
        Some(Saving::of(name, service, saved))
    };
    changed.services.iter().filter_map(of_service).collect()
}
