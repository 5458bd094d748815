//! Counts the bad requests of a trajectory, period by period.

use crate::automaton::{Nanos, State};
use crate::engine::load::dynamics::Fluid;
use crate::engine::load::recorder::{Checkpoint, LoadRecorder};
use crate::engine::load::work::Work;
use crate::engine::readings::ReadingCache;
use crate::model::Model;
use crate::world::load::Load;

/// A way in which a request is bad; an index into the pairs of results that a demand has.
#[derive(Clone, Copy)]
pub enum BadRequests {
    Failed,
    /// Failed or slower than the latency objective. None are counted without an objective.
    Missed,
}

pub(super) struct RequestCounter<'m, const W: usize> {
    model: &'m Model<W>,
    load: &'m Load<W>,
    recorder: LoadRecorder<W>,
    readings: ReadingCache<W>,
    work: Work<W>,
    warm_up: Nanos,
    /// For each demand: the recorder's counts at the start of the period, and the sum of the periods.
    before: Vec<[f64; 2]>,
    counted: Vec<[f64; 2]>,
    /// The mean time between the requests of each demand, once a plain simulation has finished.
    seconds_each: Vec<f64>,
}

impl<'m, const W: usize> RequestCounter<'m, W> {
    /// Returns `None` if the model has no demand.
    pub fn new(model: &'m Model<W>, warm_up: Nanos) -> Option<Self> {
        let load = model.load()?;
        Some(RequestCounter {
            model,
            load,
            recorder: LoadRecorder::new(load, warm_up),
            readings: ReadingCache::default(),
            work: Work::default(),
            warm_up,
            before: vec![[0.0; 2]; load.demands.len()],
            counted: vec![[0.0; 2]; load.demands.len()],
            seconds_each: Vec::new(),
        })
    }

    pub fn save(&self, checkpoint: &mut Checkpoint) {
        self.recorder.save(checkpoint);
    }

    /// Resets the counts to zero at a checkpoint. The caller must then pass in its state.
    pub fn restore(&mut self, checkpoint: &Checkpoint) {
        self.counted.fill([0.0; 2]);
        self.recorder.resume(checkpoint);
        self.readings.begin();
    }

    pub fn follow_queues(&mut self, fluid: &Fluid<'_>, now: Nanos) {
        self.recorder.update_to_queues(self.load, fluid, now);
    }

    /// Follows an event that may have moved work. `served` is the key of [`ReadingCache`].
    pub fn follow(&mut self, state: &State<W>, served: Option<u128>, now: Nanos) {
        let Some(served) = served else {
            self.work.read(self.load, state, |service| {
                self.model.services()[service].read(state)
            });
            return self.recorder.update_to(self.load, &self.work, now);
        };
        if let Some(snapshot) = self.readings.changed_snapshot(self.model, state, served) {
            self.recorder.update_to(self.load, &snapshot.work, now);
        }
    }

    /// Starts a period that may lie years after the restored state.
    pub fn start_incident(&mut self, now: Nanos) {
        self.recorder.skip(self.load, now);
        self.start_period(now);
    }

    pub fn start_period(&mut self, now: Nanos) {
        self.recorder.advance(self.load, now);
        for (demand, before) in self.before.iter_mut().enumerate() {
            *before = self.recorder.bad_requests(demand);
        }
    }

    pub fn end_period(&mut self, now: Nanos) {
        self.recorder.advance(self.load, now);
        for (demand, counted) in self.counted.iter_mut().enumerate() {
            for (kind, total) in self.recorder.bad_requests(demand).into_iter().enumerate() {
                counted[kind] += (total - self.before[demand][kind]).max(0.0);
            }
        }
    }

    /// Ends a plain simulation, and counts the backlog that is never served.
    pub fn finish(&mut self, end: Nanos) {
        self.start_period(end);
        let demands = self.recorder.finish(self.load, end).demands;
        self.end_period(end);
        let horizon = end.since(self.warm_up);
        self.seconds_each = demands
            .iter()
            .map(|demand| seconds_each(demand.requests, horizon))
            .collect();
    }

    /// The bad requests of each demand in all periods, in seconds of its mean rate. Those of
    /// services outside this mask count as zero.
    pub fn seconds(&self, services: u64) -> impl Iterator<Item = [f64; 2]> {
        self.load
            .demands
            .iter()
            .enumerate()
            .map(
                move |(index, demand)| match services >> demand.service & 1 {
                    1 => self.counted[index].map(|count| count * self.seconds_each[index]),
                    _ => [0.0; 2],
                },
            )
    }
}

pub(super) fn seconds_each(requests: f64, horizon: Nanos) -> f64 {
    if requests > 0.0 {
        horizon.seconds() / requests
    } else {
        0.0
    }
}
