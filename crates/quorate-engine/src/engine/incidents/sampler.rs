//! One replication: samples the usual incidents of each initiator, and then their deviations.

use super::allocation::Allocation;
use super::incident::{Deviation, Ending, IncidentSimulator, MAX_DEVIATIONS};
use super::later_faults::{FaultWindows, Stakes};
use super::selection::{Opportunity, Path, Selection, total_weight};
use super::starts::{Initiator, Start, Starts};
use super::totals::{Course, IncidentTotals, Losses, Stratum, StratumTotals, unseen_outage_s};
use super::trajectory::Trajectory;
use crate::automaton::fnv::fnv1a;
use crate::automaton::{Nanos, StreamId};
use crate::engine::SimulationError;
use crate::engine::causes::{Kind, Sources};
use crate::engine::streams::split_mix;
use crate::model::Model;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

/// Starting an incident costs as much as this many events, and one more for each
/// [`TIMERS_PER_EVENT`] timers that it copies.
const START_EVENTS: u64 = 6;
const TIMERS_PER_EVENT: u64 = 100;

/// Below this share of healthy time, faults overlap so often that plain simulation does as well.
const MIN_HEALTHY: f64 = 0.4;

/// A course with later faults is likely from this fraction of the mean weight in its stratum.
const MIN_LIKELY_WEIGHT: f64 = 0.1;

/// Cap on the emphasis, which would overflow with hundreds of unlikely victims.
const MAX_EMPHASIS: f64 = 1e30;

/// A deviating course, and the opportunities at which usual courses could switch to it.
type Deviations = (Course, Vec<Opportunity>);

/// Simulates replications of one model in sequence.
pub struct IncidentSampler<'m, const W: usize> {
    simulator: IncidentSimulator<'m, W>,
    starts: Starts<'m, W>,
    sources: Arc<Sources<W>>,
    seed: u64,
    end: Nanos,
    /// The rate of faults in the healthy states of the current replication.
    faults_per_s: f64,
    may_stay_down: bool,
}

impl<'m, const W: usize> IncidentSampler<'m, W> {
    /// `max_events` limits one replication, with all its incidents.
    pub fn new(
        model: &'m Model<W>,
        sources: Arc<Sources<W>>,
        seed: u64,
        (warm_up, horizon): (Nanos, Nanos),
        max_events: u64,
    ) -> Self {
        let trajectory = Trajectory::new(model, &sources, warm_up, max_events);
        let end = warm_up + horizon;
        IncidentSampler {
            simulator: IncidentSimulator::new(trajectory, warm_up, end),
            starts: Starts::default(),
            sources,
            seed,
            end,
            faults_per_s: 0.0,
            may_stay_down: false,
        }
    }

    /// Sets the cancellation flag, which ends a replication with [`SimulationError::Stopped`].
    #[must_use]
    pub fn cancellable(mut self, stop: &'m AtomicBool) -> Self {
        self.simulator.trajectory.watchdog.set_cancellation(stop);
        self
    }

    /// Measures only the services in this mask. The others add load, but their outages prolong no incident.
    #[must_use]
    pub fn measuring(mut self, services: u64) -> Self {
        self.simulator.trajectory.measured &= services;
        self
    }

    /// Sets whether enough faults stop a service until the horizon. Later faults then matter
    /// although they are very rare.
    #[must_use]
    pub fn staying_down(mut self, may_stay_down: bool) -> Self {
        self.may_stay_down = may_stay_down;
        self
    }

    /// Enables root-cause tracing.
    #[must_use]
    pub fn tracing(mut self) -> Self {
        self.simulator.trace(self.sources.clone());
        self
    }

    /// Simulates one replication. Returns none if the cluster is not healthy at the start, or
    /// seldom: incidents would then be endless.
    pub fn replicate(
        &mut self,
        replication: u64,
        allocation: &Allocation,
    ) -> Result<Option<IncidentTotals>, SimulationError> {
        let is_suitable = self.begin(replication)?;
        is_suitable
            .then(|| self.sample(replication, allocation))
            .transpose()
    }

    /// Collects the start states of a replication, and returns whether the cluster was healthy at
    /// the start and for enough of the time.
    pub fn begin(&mut self, replication: u64) -> Result<bool, SimulationError> {
        let seed = self.seed_of(replication);
        let trajectory = &mut self.simulator.trajectory;
        trajectory.begin(self.seed, replication)?;
        if !trajectory.is_healthy() {
            return Ok(false);
        }
        self.starts
            .collect(trajectory, &self.sources, self.end, seed)?;
        Ok(self.starts.healthy.seconds() >= MIN_HEALTHY * self.end.seconds())
    }

    /// Samples the incidents of the replication that has just begun in a healthy state.
    pub fn sample(
        &mut self,
        replication: u64,
        allocation: &Allocation,
    ) -> Result<IncidentTotals, SimulationError> {
        let seed = self.seed_of(replication);
        self.faults_per_s = self.fault_rate();
        let mut totals = IncidentTotals {
            plain_events: self.simulator.trajectory.events,
            healthy_requests_s: self.starts.requests_s.clone(),
            ..IncidentTotals::default()
        };
        let mut later = Vec::new();
        for (initiator, starts) in std::mem::take(&mut self.starts.by_initiator) {
            let (usual, deviations) = self.usual(initiator, &starts, allocation, seed)?;
            totals.strata.push(usual);
            for (course, candidates) in deviations {
                let mut sums = self.empty(
                    Stratum { initiator, course },
                    total_weight(&candidates),
                    allocation,
                );
                let (count, seed) = (sums.count, seed_of(seed, &sums.name));
                let mut windows = FaultWindows::default();
                (sums.samples, sums.incidents) =
                    self.deviate(&candidates, count, seed, &mut sums, &mut windows)?;
                later.push((totals.strata.len(), windows));
                totals.strata.push(sums);
            }
        }
        for depth in 1..MAX_DEVIATIONS {
            later.retain(|(_, windows)| !windows.is_empty());
            let stakes = Stakes {
                faults_per_s: self.faults_per_s,
                slowest_repair: self.simulator.trajectory.model.slowest_repair(),
                permanent_s: f64::from(self.may_stay_down) * 0.5 * self.end.seconds(),
                downtime_s: totals.least_downtime_s(self.simulator.trajectory.measured),
            };
            for (index, windows) in &mut later {
                let sums = &mut totals.strata[*index];
                for (open_faults, candidates, count) in windows.take(sums, &stakes) {
                    let seed = seed_of(seed ^ (depth << 8 | open_faults) as u64, &sums.name);
                    self.deviate(&candidates, count, seed, sums, windows)?;
                }
            }
        }
        totals.events = self.simulator.trajectory.events;
        Ok(totals)
    }

    fn seed_of(&self, replication: u64) -> u64 {
        split_mix(split_mix(!self.seed) ^ replication)
    }

    fn fault_rate(&self) -> f64 {
        let faults = self.starts.by_initiator.iter().filter(|(initiator, _)| {
            !initiator.is_scheduled
                && self.sources.list()[initiator.source as usize].kind != Kind::Maintenance
        });
        let faults: f64 = faults
            .flat_map(|(_, starts)| starts)
            .map(|start| start.incidents)
            .sum();
        faults / self.starts.healthy.max(Nanos(1)).seconds()
    }

    /// Samples the usual course of an initiator's incidents, and returns where they could deviate.
    fn usual(
        &mut self,
        initiator: Initiator,
        starts: &[Start],
        allocation: &Allocation,
        seed: u64,
    ) -> Result<(StratumTotals, Vec<Deviations>), SimulationError> {
        let (course, weights) = (Course::Usual, starts.iter().map(|start| start.incidents));
        let mut sums = self.empty(
            Stratum { initiator, course },
            weights.clone().sum(),
            allocation,
        );
        let selection = Selection::of(weights, sums.count, seed_of(seed, &sums.name));
        (sums.samples, sums.incidents) = (selection.chosen.len() as u32, sums.exposure);
        let mut branches: BTreeMap<Result<usize, usize>, (StreamId, Vec<_>)> = BTreeMap::new();
        let mut faults = FaultWindows::default();
        for (index, usual) in selection.chosen {
            let path = Rc::new(Path {
                snapshot: starts[index].snapshot,
                usual,
                deviations: Vec::new(),
                emphasis: 1.0,
            });
            self.simulate(&path, selection.each, &mut sums, &mut faults)?;
            let passed = &self.simulator.trajectory.sampling.branches;
            for (index, branch) in passed.iter().enumerate() {
                let entry = branches.entry(branch.stream.place());
                let (_, opportunities) = entry.or_insert((branch.stream, Vec::new()));
                opportunities.push(Opportunity {
                    path: path.clone(),
                    deviation: Deviation::Branch(index),
                    weight: selection.each * branch.probability,
                    guide: 1.0,
                    emphasis: 1.0,
                });
            }
        }
        let model = self.simulator.trajectory.model;
        let branches = branches
            .into_values()
            .map(|(stream, opportunities)| (Course::branch(model, stream), opportunities));
        let faults = (!faults.is_empty()).then(|| (Course::SecondFault, faults.into_all()));
        Ok((sums, branches.chain(faults).collect()))
    }

    /// Forces `count` deviations among `candidates`. Returns the number of samples, and of the
    /// incidents that they represent.
    fn deviate(
        &mut self,
        candidates: &[Opportunity],
        count: f64,
        seed: u64,
        sums: &mut StratumTotals,
        windows: &mut FaultWindows,
    ) -> Result<(u32, f64), SimulationError> {
        let weights = candidates.iter().map(|candidate| candidate.weight);
        let selection = Selection::of(weights, count, seed);
        let mut incidents = 0.0;
        for &(index, point) in &selection.chosen {
            let candidate = &candidates[index];
            let mut path = Path::clone(&candidate.path);
            path.deviations.push((candidate.deviation, point));
            path.emphasis = candidate.emphasis;
            let weight = selection.each / candidate.guide;
            incidents += self.simulate(&Rc::new(path), weight, sums, windows)?;
        }
        Ok((selection.chosen.len() as u32, incidents))
    }

    fn empty(&self, stratum: Stratum, exposure: f64, allocation: &Allocation) -> StratumTotals {
        let name = stratum.name(&self.sources);
        StratumTotals {
            exposure,
            count: allocation.count(&name, exposure),
            ..StratumTotals::new(stratum, name, self.simulator.trajectory.model)
        }
    }

    /// Simulates an incident with this prior weight, and returns the incidents that it stands for.
    fn simulate(
        &mut self,
        path: &Rc<Path>,
        weight: f64,
        sums: &mut StratumTotals,
        windows: &mut FaultWindows,
    ) -> Result<f64, SimulationError> {
        let simulator = &mut self.simulator;
        let before = simulator.trajectory.events;
        simulator.begin(
            &self.starts.snapshots[path.snapshot],
            sums.stratum.initiator,
            path.usual,
        );
        let (ending, correction) = simulator.run(&path.deviations)?;
        let (trajectory, weight) = (&simulator.trajectory, weight * correction);
        let timers = trajectory.background.timer_count() as u64;
        sums.work += trajectory.events - before + START_EVENTS + timers / TIMERS_PER_EVENT;
        // A very long repair meets many faults. Its windows end at the first, but stand for them all.
        let end = trajectory
            .current
            .timers
            .end_of_recoveries(&trajectory.background)
            .min(self.end);
        let faults = 1.0 + self.faults_per_s * end.since(trajectory.now()).seconds();
        let guide = faults * trajectory.sampling.likelihood;
        let emphasis = (path.emphasis * trajectory.sampling.emphasis).min(MAX_EMPHASIS);
        windows.add(path, &simulator.windows, weight, guide, emphasis);
        windows.discarded += u32::from(ending.likelihood == 0.0);
        // Enough forced faults stop any cluster for good, so only likely courses count.
        let is_likely = path.deviations.len() < 2
            || weight * f64::from(sums.samples) > MIN_LIKELY_WEIGHT * sums.incidents;
        if ending.is_cut_off && is_likely {
            sums.longest_open = sums.longest_open.max(ending.duration);
        }
        if weight * ending.likelihood > 0.0 {
            self.add(sums, &ending, weight * ending.likelihood);
        }
        Ok(weight)
    }

    /// Adds the measures of the incident that has just ended.
    fn add(&self, sums: &mut StratumTotals, ending: &Ending, weight: f64) {
        let slowest_repair = self.simulator.trajectory.model.slowest_repair();
        sums.unseen
            .add(weight * unseen_outage_s(ending.duration, slowest_repair));
        sums.largest_weight = sums.largest_weight.max(weight);
        for (index, service) in self.simulator.services().iter().enumerate() {
            sums.services[index].add(service, weight);
            sums.failed[index].add(weight * service.failed_s.max(service.down_s));
            sums.outages[index] = sums.outages[index].max(weight * service.outages);
        }
        let Trajectory {
            requests, measured, ..
        } = &self.simulator.trajectory;
        let bad_s = requests
            .iter()
            .flat_map(|requests| requests.seconds(*measured))
            .flatten();
        for (sum, seconds) in sums.requests.iter_mut().flatten().zip(bad_s) {
            sum.add(weight * seconds);
        }
        let mut all = Losses::default();
        for (sum, losses) in sums.losses.iter_mut().zip(&self.simulator.losses) {
            sum.add(*losses, weight);
            all.add(*losses, weight);
        }
        sums.lost_seconds.add(all.seconds);
        sums.lost_events.add(all.events);
    }
}

/// Seeds by name, so that designs share the random numbers of their common strata.
fn seed_of(replication: u64, name: &str) -> u64 {
    split_mix(replication ^ fnv1a(name.bytes()))
}
