//! Evaluates one design at points of its input space, with one of the three engines.

use super::space::{self, Sequence};
use crate::automaton::Nanos;
use crate::engine::causes::{CauseTimes, Mechanism, Root, Sources};
use crate::engine::incidents::StratumTotals;
use crate::engine::record::ReplicationRecord;
use crate::engine::simulate::Simulator;
use crate::engine::solve::Limits;
use crate::estimate::surface::Observations;
use crate::model::{Model, build, with_width};
use crate::runner::rare::{self, Guide};
use crate::runner::refine::Refiner;
use crate::runner::solve;
use crate::runner::{ProgressObserver, RunConfig, RunError, parallel};
use crate::scenario::{Files, Scenario, read};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// The most points of one design. Point `p` has the replications `p`, `p + MAX_POINTS` and so on,
/// so that designs share random numbers whatever their sample size.
pub(super) const MAX_POINTS: usize = 256;

/// One service at one point, as shares of the time.
#[derive(Clone, Default)]
pub(super) struct Sample {
    /// Downtime by root cause and mechanism; a solution has one entry for all.
    down: CauseTimes,
    /// Failed requests.
    failed: f64,
    /// Requests that miss the latency objective, including those that fail.
    missed: f64,
    /// Its index in [`Evaluation::strata`], and the factor from their seconds to shares.
    pub strata: Option<(usize, f64)>,
}

impl Sample {
    pub fn down(&self) -> f64 {
        self.down.0.iter().map(|(_, share)| share).sum()
    }

    pub fn add(&mut self, down: &CauseTimes, failed: f64) {
        self.down.add_all(down);
        self.failed += failed;
    }

    pub fn divide(&mut self, seconds: f64) {
        (self.down.0.iter_mut()).for_each(|(_, time)| *time /= seconds);
        self.failed /= seconds;
        self.missed /= seconds;
    }
}

/// The samples of some services by name, and the events or states that they cost.
pub(super) struct Evaluation {
    pub services: BTreeMap<String, Sample>,
    pub work: u64,
    /// Empty unless incidents were sampled.
    pub strata: Vec<StratumTotals>,
}

/// Evaluations at several points.
pub(super) struct Samples {
    numbers: Vec<usize>,
    points: Vec<Vec<f64>>,
    pub evaluations: Vec<Evaluation>,
    /// Why the other points could not be evaluated.
    pub failures: Vec<RunError>,
}

impl Samples {
    fn of<'a>(&'a self, service: &'a str) -> impl Iterator<Item = &'a Sample> {
        (self.evaluations.iter()).map(move |evaluation| &evaluation.services[service])
    }

    pub fn observations(&self, parts: Vec<Vec<f64>>, is_exact: bool) -> Observations {
        Observations {
            numbers: self.numbers.clone(),
            points: self.points.clone(),
            parts,
            is_exact,
        }
    }

    /// A service's downtime, with one part for each root cause and mechanism. Each of those is
    /// close to a power law in a few inputs, which their sum is not.
    pub fn downtime(&self, service: &str, is_exact: bool, keep: fn(&Root) -> bool) -> Observations {
        let mut parts: BTreeMap<(Root, Mechanism), Vec<f64>> = BTreeMap::new();
        for (index, sample) in self.of(service).enumerate() {
            for (key, share) in sample.down.0.iter().filter(|((root, _), _)| keep(root)) {
                let zeros = || vec![0.0; self.points.len()];
                parts.entry(*key).or_insert_with(zeros)[index] = *share;
            }
        }
        self.observations(parts.into_values().collect(), is_exact)
    }

    /// A service's failed requests: the fraction of its downtime in which they fail, and those
    /// that fail while it is up.
    pub fn failed_requests(&self, service: &str, is_exact: bool) -> (f64, Observations) {
        let sum = |value: fn(&Sample) -> f64| self.of(service).map(value).sum::<f64>();
        let (down, failed) = (sum(Sample::down), sum(|one| one.failed.min(one.down())));
        let excess = self.of(service).map(|one| {
            let excess = one.failed - one.down();
            // Anything less is rounding.
            excess * f64::from(excess > 1e-6 * one.failed)
        });
        let fraction = if down > 0.0 { failed / down } else { 1.0 };
        (
            fraction,
            self.observations(vec![excess.collect()], is_exact),
        )
    }

    /// The requests of a service that miss its latency objective: the slow and the failed ones.
    pub fn missed_requests(&self, service: &str) -> Observations {
        let slow = self
            .of(service)
            .map(|one| (one.missed - one.failed).max(0.0));
        let failed = self.of(service).map(|one| one.failed.min(one.missed));
        self.observations(vec![slow.collect(), failed.collect()], false)
    }
}

/// One design with its place in the input space.
pub(super) struct Sampler<'a> {
    pub scenario: &'a Scenario,
    pub files: &'a (dyn Files + Sync),
    pub dimensions: Vec<usize>,
    pub config: RunConfig,
    pub observer: &'a dyn ProgressObserver,
}

impl Sampler<'_> {
    /// The design with its inputs at one point.
    pub fn at(&self, point: usize) -> Result<Scenario, RunError> {
        let scores = space::scores(Sequence::Design, point, &self.dimensions);
        let score = |name: &str| {
            let place = self.scenario.ranges().iter().position(|r| r.name == name);
            place.map_or(0.0, |place| scores[place])
        };
        read::drawn(self.scenario, self.files, &score).map_err(RunError::Scenario)
    }

    /// Evaluates the first `count` points.
    pub fn sample(
        &self,
        count: usize,
        evaluate: &(dyn Fn(usize, &Scenario) -> Result<Evaluation, RunError> + Sync),
    ) -> Result<Samples, RunError> {
        let done = AtomicU64::new(0);
        let results = parallel::try_count(count, &|point| {
            let result = self.at(point).and_then(|drawn| evaluate(point, &drawn));
            if self.observer.stop().load(Ordering::Relaxed) {
                return Err(RunError::Interrupted);
            }
            (self.observer).progress(done.fetch_add(1, Ordering::Relaxed) + 1, count as u64);
            Ok(result)
        })?;
        let mut samples = Samples {
            numbers: Vec::new(),
            points: Vec::new(),
            evaluations: Vec::new(),
            failures: Vec::new(),
        };
        for (point, result) in results.into_iter().enumerate() {
            match result {
                Ok(evaluation) => {
                    samples.numbers.push(point);
                    (samples.points).push(space::scores(Sequence::Design, point, &self.dimensions));
                    samples.evaluations.push(evaluation);
                }
                Err(error) => samples.failures.push(error),
            }
        }
        Ok(samples)
    }

    /// A scenario with only these services, and without other measures.
    pub fn part(&self, scenario: &Scenario, services: &[String]) -> Scenario {
        Refiner::new(scenario, self.files, &self.config, self.observer).restricted_to(services)
    }

    pub fn solve(
        &self,
        scenario: &Scenario,
        services: &[String],
        limits: &Limits,
    ) -> Result<Evaluation, RunError> {
        let part = self.part(scenario, services);
        let (shares, states) =
            solve::steady_state(&part, self.files, &self.config, limits, self.observer)?;
        let services = shares.into_iter().map(|(name, shares)| {
            let all = (Root::UNKNOWN, Mechanism::Unknown);
            let sample = Sample {
                down: CauseTimes(vec![(all, shares.down)]),
                failed: shares.failed,
                ..Sample::default()
            };
            (name, sample)
        });
        Ok(Evaluation {
            services: services.collect(),
            work: states as u64,
            strata: Vec::new(),
        })
    }

    /// Simulates `rounds` replications of one point; `with_load` also follows requests.
    pub fn simulate(
        &self,
        (point, scenario): (usize, &Scenario),
        (services, with_load): (&[String], bool),
        rounds: u64,
    ) -> Result<Evaluation, RunError> {
        let mut part = self.part(scenario, services);
        if with_load {
            part.services.clone_from(&scenario.services);
        }
        with_width!(&part, W => self.simulate_part::<W>(&part, point, with_load, rounds))
    }

    fn simulate_part<const W: usize>(
        &self,
        part: &Scenario,
        point: usize,
        with_load: bool,
        rounds: u64,
    ) -> Result<Evaluation, RunError> {
        let model: Model<W> = build::model(part, self.files).map_err(RunError::Scenario)?;
        let model = match with_load {
            true => model.for_measures(),
            false => model.without_load().for_measures(),
        };
        let RunConfig { seed, horizon, .. } = self.config;
        let (warm_up, max_events) = (self.config.warm_up, self.config.max_events);
        let mut simulator = Simulator::new(&model, seed, warm_up, horizon, max_events)
            .heeding(self.observer.stop())
            .tracing(Arc::new(Sources::new(&model, part)));
        let mut samples = vec![Sample::default(); part.services.len()];
        let mut events = 0;
        for replication in replications(point).take(rounds as usize) {
            let record = (simulator.replicate(replication))
                .map_err(|error| RunError::of_replication(replication, error))?;
            events += record.events;
            for (index, sample) in samples.iter_mut().enumerate() {
                let (failed_s, missed_s) = requests_s(&model, &record, index, horizon);
                sample.missed += missed_s;
                sample.add(&record.services[index].root_causes, failed_s);
            }
        }
        Ok(self.averaged(part, samples, rounds, events))
    }

    /// Simulates the first `count` points by importance splitting, each for about `events` events.
    ///
    /// A point takes at least one whole replication, whose clones can cost far more than that.
    /// Returns none if all points together exceed `limit`, which does not depend on the order in
    /// which threads finish.
    pub fn split(
        &self,
        count: usize,
        target: (&[String], &Guide),
        events: u64,
        limit: u64,
    ) -> Result<Option<Samples>, RunError> {
        let spent = AtomicU64::new(0);
        let is_over = || spent.load(Ordering::Relaxed) > limit;
        let samples = self.sample(count, &|point, drawn| {
            let over_budget = || RunError::Rare("over budget".to_owned());
            if is_over() {
                return Err(over_budget());
            }
            let done = self.split_point((point, drawn), target, events, limit)?;
            let work = done.as_ref().map_or(limit + 1, |done| done.work);
            spent.fetch_add(work, Ordering::Relaxed);
            done.ok_or_else(over_budget)
        })?;
        Ok((!is_over()).then_some(samples))
    }

    fn split_point(
        &self,
        (point, scenario): (usize, &Scenario),
        (services, guide): (&[String], &Guide),
        events: u64,
        limit: u64,
    ) -> Result<Option<Evaluation>, RunError> {
        let part = self.part(scenario, services);
        let config = RunConfig {
            max_events: self.config.max_events.min(limit),
            ..self.config
        };
        let run = (&config, self.observer);
        let guided = rare::guided(&part, self.files, guide, replications(point), events, run)?;
        let Some((all, tuning_events)) = guided else {
            return Ok(None);
        };
        let mut samples = vec![Sample::default(); part.services.len()];
        for totals in &all {
            for (sample, service) in samples.iter_mut().zip(&totals.services) {
                sample.add(&service.root_causes, service.failed_s);
            }
        }
        let events = tuning_events + all.iter().map(|totals| totals.events).sum::<u64>();
        Ok(Some(self.averaged(
            &part,
            samples,
            all.len() as u64,
            events,
        )))
    }

    fn averaged(&self, part: &Scenario, sums: Vec<Sample>, rounds: u64, work: u64) -> Evaluation {
        let services = part.services.iter().zip(sums).map(|(spec, mut sample)| {
            sample.divide(rounds as f64 * self.config.horizon.seconds());
            (spec.name.clone(), sample)
        });
        Evaluation {
            services: services.collect(),
            work,
            strata: Vec::new(),
        }
    }
}

fn replications(point: usize) -> impl Iterator<Item = u64> {
    (point as u64..).step_by(MAX_POINTS)
}

/// The requests of a service that fail, and those that miss its latency objective, as seconds of
/// full outage.
fn requests_s<const W: usize>(
    model: &Model<W>,
    record: &ReplicationRecord,
    service: usize,
    horizon: Nanos,
) -> (f64, f64) {
    let demand = model
        .load()
        .zip(record.load.as_ref())
        .and_then(|(load, seen)| {
            let place = load.demands.iter().position(|one| one.service == service)?;
            Some(&seen.demands[place])
        });
    demand.map_or((record.services[service].failed_s, 0.0), |demand| {
        let seconds =
            |count: f64| horizon.seconds() * count / demand.requests.max(f64::MIN_POSITIVE);
        (seconds(demand.failed), seconds(demand.missed))
    })
}
