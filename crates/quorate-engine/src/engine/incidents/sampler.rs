//! One replication: samples the usual incidents of each initiator, and then their deviations.

use super::allocation::Allocation;
use super::incident::{Deviation, Ending, IncidentSimulator};
use super::starts::{Initiator, Start, Starts};
use super::totals::{Course, IncidentTotals, Losses, Spread, Stratum, StratumTotals};
use super::trajectory::Trajectory;
use super::variates::{Decision, Point};
use crate::automaton::fnv::fnv1a;
use crate::automaton::{Nanos, StreamId};
use crate::engine::SimulationError;
use crate::engine::causes::Sources;
use crate::engine::observation::ServiceTotals;
use crate::engine::streams::split_mix;
use crate::model::Model;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

/// Starting an incident costs as much as this many events, and one more for each
/// [`TIMERS_PER_EVENT`] timers that it copies.
const START_EVENTS: u64 = 6;
const TIMERS_PER_EVENT: u64 = 100;

/// Below this share of healthy time, faults overlap so often that plain simulation does as well.
const MIN_HEALTHY: f64 = 0.4;
/// An outage that the sample lacks is assumed to last as long as its incident, up to the slowest
/// repair, but at least as long as an operator takes to respond: an hour.
const SHORTEST_UNSEEN: Nanos = Nanos(3_600 * Nanos::SECOND.0);

/// Simulates replications of one model in sequence.
pub struct IncidentSampler<'m, const W: usize> {
    simulator: IncidentSimulator<'m, W>,
    starts: Starts<'m, W>,
    sources: Arc<Sources<W>>,
    seed: u64,
    horizon: Nanos,
}

/// A point at which a usual course could deviate.
#[derive(Clone, Copy)]
struct Opportunity {
    snapshot: usize,
    /// The random numbers of the usual course.
    course: Point,
    deviation: Deviation,
    /// The weight by which it is selected, and the part of that which only guides the selection.
    weight: f64,
    guide: f64,
}

/// The samples of one stratum: some of `items`, selected in proportion to their weights.
struct Selection<T> {
    chosen: Vec<(T, Point)>,
    /// The weight that each stands for.
    each: f64,
}

impl<T: Copy> Selection<T> {
    /// A `count` below one is the probability of a single sample.
    fn of(items: &[T], weight: fn(&T) -> f64, count: f64, seed: u64) -> Selection<T> {
        let sums = items.iter().scan(0.0, |sum, item| {
            *sum += weight(item);
            Some(*sum)
        });
        let sums = Vec::from_iter(sums);
        let total = sums.last().copied().unwrap_or(0.0);
        let points = (0..count.ceil() as u32).map(|index| Point { seed, index });
        let points = points.filter(|point| point.decide(Decision::Roulette) < count.min(1.0));
        let select = |point: Point| {
            let wanted = point.decide(Decision::Origin) * total;
            let index = sums.partition_point(|sum| *sum <= wanted);
            (items[index.min(items.len() - 1)], point)
        };
        Selection {
            chosen: points.filter(|_| total > 0.0).map(select).collect(),
            each: total / count,
        }
    }
}

impl<'m, const W: usize> IncidentSampler<'m, W> {
    /// `max_events` limits one replication, with all its incidents.
    pub fn new(
        model: &'m Model<W>,
        sources: Arc<Sources<W>>,
        seed: u64,
        horizon: Nanos,
        max_events: u64,
    ) -> Self {
        let trajectory = Trajectory::new(model, &sources, max_events);
        IncidentSampler {
            simulator: IncidentSimulator::new(trajectory, horizon),
            starts: Starts::default(),
            sources,
            seed,
            horizon,
        }
    }

    /// Sets the cancellation flag, which ends a replication with [`SimulationError::Stopped`].
    #[must_use]
    pub fn heeding(mut self, stop: &'m AtomicBool) -> Self {
        self.simulator.trajectory.watchdog.heed(stop);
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
        let seed = split_mix(split_mix(!self.seed) ^ replication);
        let trajectory = &mut self.simulator.trajectory;
        trajectory.begin(self.seed, replication)?;
        if !trajectory.is_healthy() {
            return Ok(None);
        }
        (self.starts).collect(trajectory, &self.sources, self.horizon, seed)?;
        if self.starts.healthy.seconds() < MIN_HEALTHY * self.horizon.seconds() {
            return Ok(None);
        }
        let mut totals = IncidentTotals {
            strata: Vec::new(),
            plain_events: trajectory.events,
            events: 0,
            longest_open: Nanos::ZERO,
        };
        for (initiator, starts) in std::mem::take(&mut self.starts.by_initiator) {
            let deviations = self.usual(initiator, &starts, (allocation, seed), &mut totals)?;
            for (course, opportunities) in deviations {
                let stratum = Stratum { initiator, course };
                self.deviated(stratum, &opportunities, (allocation, seed), &mut totals)?;
            }
        }
        totals.events = self.simulator.trajectory.events;
        Ok(Some(totals))
    }

    /// Samples the usual course of an initiator's incidents, and returns where they could deviate.
    fn usual(
        &mut self,
        initiator: Initiator,
        starts: &[Start],
        (allocation, seed): (&Allocation, u64),
        totals: &mut IncidentTotals,
    ) -> Result<Vec<(Course, Vec<Opportunity>)>, SimulationError> {
        let course = Course::Usual;
        let mut sums = self.empty(Stratum { initiator, course });
        let (count, seed) = (allocation.count(&sums.name), seed_of(seed, &sums.name));
        let selection = Selection::of(starts, |start| start.incidents, count, seed);
        sums.incidents = starts.iter().map(|start| start.incidents).sum();
        let mut branches: BTreeMap<Result<usize, usize>, (StreamId, Vec<_>)> = BTreeMap::new();
        let mut faults = Vec::new();
        for (Start { snapshot, .. }, point) in selection.chosen {
            let before = self.simulator.trajectory.events;
            (self.simulator).begin(&self.starts.snapshots[snapshot], initiator, point);
            let ending = self.simulator.run()?;
            self.add(&mut sums, totals, (&ending, selection.each), before);
            let sampling = &self.simulator.trajectory.sampling;
            let opportunity = |deviation, size: f64, guide: f64| Opportunity {
                snapshot,
                course: point,
                deviation,
                weight: selection.each * size * guide,
                guide,
            };
            for (index, branch) in sampling.branches.iter().enumerate() {
                let of_stream = branches.entry(branch.stream.place());
                let (_, same) = of_stream.or_insert((branch.stream, Vec::new()));
                same.push(opportunity(
                    Deviation::Branch(index),
                    branch.probability,
                    1.0,
                ));
            }
            if ending.duration > Nanos::ZERO {
                let (deviation, seconds) =
                    (Deviation::Fault(ending.duration), ending.duration.seconds());
                let guide = sampling.likelihood.max(f64::EPSILON);
                faults.push(opportunity(deviation, seconds, guide));
            }
        }
        totals.strata.push(sums);
        let model = self.simulator.trajectory.model;
        let branches = (branches.into_values())
            .map(|(stream, opportunities)| (Course::branch(model, stream), opportunities));
        let faults = (!faults.is_empty()).then_some((Course::SecondFault, faults));
        Ok(branches.chain(faults).collect())
    }

    fn deviated(
        &mut self,
        stratum: Stratum,
        opportunities: &[Opportunity],
        (allocation, seed): (&Allocation, u64),
        totals: &mut IncidentTotals,
    ) -> Result<(), SimulationError> {
        let initiator = stratum.initiator;
        let mut sums = self.empty(stratum);
        let (count, seed) = (allocation.count(&sums.name), seed_of(seed, &sums.name));
        let selection = Selection::of(opportunities, |one| one.weight, count, seed);
        for (one, point) in selection.chosen {
            let before = self.simulator.trajectory.events;
            (self.simulator).begin(&self.starts.snapshots[one.snapshot], initiator, one.course);
            let (ending, correction) = self.simulator.run_with(one.deviation, point)?;
            let weight = selection.each * correction / one.guide;
            sums.incidents += weight;
            self.add(&mut sums, totals, (&ending, weight), before);
        }
        totals.strata.push(sums);
        Ok(())
    }

    fn empty(&self, stratum: Stratum) -> StratumTotals {
        let trajectory = &self.simulator.trajectory;
        let services = trajectory.model.services();
        StratumTotals {
            name: stratum.name(&self.sources),
            stratum,
            incidents: 0.0,
            samples: 0,
            work: 0,
            services: services.iter().map(ServiceTotals::of).collect(),
            losses: vec![Losses::default(); trajectory.current.ledgers.len()],
            failed: vec![Spread::default(); services.len()],
            outages: vec![0.0; services.len()],
            lost_seconds: Spread::default(),
            lost_events: Spread::default(),
            unseen: Spread::default(),
        }
    }

    /// Adds the incident that has just ended. It began after `before` events of the replication.
    fn add(
        &self,
        sums: &mut StratumTotals,
        totals: &mut IncidentTotals,
        (ending, weight): (&Ending, f64),
        before: u64,
    ) {
        let trajectory = &self.simulator.trajectory;
        let timers = trajectory.background.timer_count() as u64;
        sums.samples += 1;
        sums.work += trajectory.events - before + START_EVENTS + timers / TIMERS_PER_EVENT;
        if ending.is_cut_off {
            totals.longest_open = totals.longest_open.max(ending.duration);
        }
        let weight = weight * ending.likelihood;
        if weight <= 0.0 {
            return;
        }
        let duration = ending.duration.min(trajectory.model.slowest_repair());
        sums.unseen
            .add(weight * duration.max(SHORTEST_UNSEEN).seconds());
        for (index, service) in self.simulator.services().iter().enumerate() {
            sums.services[index].add(service, weight);
            sums.failed[index].add(weight * service.failed_s.max(service.down_s));
            sums.outages[index] = sums.outages[index].max(weight * service.outages);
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
