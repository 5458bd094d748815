//! The `simulate` engine: discrete-event Monte Carlo simulation with independent replications.
//!
//! Reference: Law, *Simulation Modeling and Analysis*, 5th ed. (2015). See also `docs/contributing/algorithms.md`.

use super::causes::{Sources, Tracer};
use super::event_loop::{EventLoop, SimulationError, Touched};
use super::load::recorder::LoadRecorder;
use super::readings::ReadingCache;
use super::record::{Recorder, ReplicationRecord};
use super::replication_lag::LagTracker;
use crate::automaton::Nanos;
use crate::model::Model;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

/// Simulates and records replications of one model in sequence.
pub struct Simulator<'m, const W: usize> {
    event_loop: EventLoop<'m, W>,
    recorder: Recorder,
    readings: ReadingCache<W>,
    /// Load recorder, if the scenario has demands.
    load: Option<LoadRecorder<W>>,
    ledgers: Vec<LagTracker<'m, W>>,
    seed: u64,
    warm_up: Nanos,
    end: Nanos,
}

impl<'m, const W: usize> Simulator<'m, W> {
    /// Replications of length `horizon`, after a `warm_up` that is not counted.
    pub fn new(
        model: &'m Model<W>,
        seed: u64,
        warm_up: Nanos,
        horizon: Nanos,
        max_events: u64,
    ) -> Self {
        Simulator {
            event_loop: EventLoop::new(model, true, max_events),
            recorder: Recorder::new(warm_up),
            readings: ReadingCache::default(),
            load: model.load().map(|load| LoadRecorder::new(load, warm_up)),
            ledgers: LagTracker::all(model, warm_up),
            seed,
            warm_up,
            end: warm_up + horizon,
        }
    }

    /// Sets the cancellation flag, which ends a replication with [`SimulationError::Stopped`].
    #[doc(hidden)]
    pub fn cancellable(mut self, stop: &'m AtomicBool) -> Self {
        self.event_loop = self.event_loop.cancellable(stop);
        self
    }

    #[doc(hidden)] // The released name.
    pub fn heeding(self, stop: &'m AtomicBool) -> Self {
        self.cancellable(stop)
    }

    /// Enables root-cause tracing.
    #[doc(hidden)]
    pub fn tracing(mut self, sources: Arc<Sources<W>>) -> Self {
        self.event_loop.tracer = Some(Tracer::new(self.event_loop.model(), sources, self.warm_up));
        self
    }

    /// Disables memoisation, for comparison.
    pub fn without_memory(mut self) -> Self {
        self.event_loop = self.event_loop.without_memory();
        self
    }

    /// Sets the horizon of later replications. A shorter replication is a prefix of the longer one
    /// with the same index.
    #[doc(hidden)]
    pub fn set_horizon(&mut self, horizon: Nanos) {
        self.end = self.warm_up + horizon;
    }

    /// Simulates to the horizon, pausing after the warm-up if maintenance rounds are counted.
    // One loop for all cases: with a second one the compiler stops inlining the step, and every
    // event pays for a call.
    #[inline(always)]
    fn simulate(&mut self) {
        let model = self.event_loop.model();
        let mut watched = model.service_bits() | model.load_bit();
        watched |= self
            .ledgers
            .iter()
            .fold(0, |all, tracker| all | tracker.bit);
        let pauses = self.warm_up > Nanos::ZERO && !model.rounds().is_empty();
        let mut until = if pauses { self.warm_up } else { self.end };
        loop {
            while let Some(touched) = self.advance(until) {
                let touched = touched.measures | touched.blames & self.recorder.down();
                self.recorder.follow(&self.event_loop, touched);
                if touched & watched != 0 {
                    self.update_measures(touched & watched);
                    let now = self.event_loop.now();
                    if let Some(tracer) = &mut self.event_loop.tracer {
                        tracer.follow(self.recorder.down(), now, 1.0);
                    }
                }
            }
            if until == self.end {
                return;
            }
            self.recorder.begin_counting(&self.event_loop);
            until = self.end;
        }
    }

    /// Simulates up to the next event that may affect a measure.
    #[inline(always)]
    fn advance(&mut self, end: Nanos) -> Option<Touched> {
        if self.event_loop.counts_states() {
            self.recorder.tallies.renew(&mut self.event_loop, end);
            return self.event_loop.advance(end);
        }
        let watched = Touched {
            measures: u64::MAX,
            blames: self.recorder.down(),
        };
        self.event_loop
            .advance_without_step_cache(end, Some(watched))
    }

    /// Updates the services, data-loss trackers and load that an event has touched.
    // Never inlined: most events touch no measure, and this would take registers from the loop.
    #[inline(never)]
    fn update_measures(&mut self, touched: u64) {
        let (event_loop, model) = (&self.event_loop, self.event_loop.model());
        for tracker in &mut self.ledgers {
            if touched & tracker.bit != 0 {
                tracker.follow(event_loop.state(), event_loop.now());
            }
        }
        let load = model
            .load()
            .zip(self.load.as_mut())
            .filter(|_| touched & model.load_bit() != 0);
        let Some(served) = event_loop.served() else {
            self.recorder
                .update(event_loop, touched & model.service_bits());
            if let Some((load, recorder)) = load {
                recorder.update(load, event_loop, &self.recorder);
            }
            return;
        };
        if let Some(snapshot) = self
            .readings
            .changed_snapshot(model, event_loop.state(), served)
        {
            self.recorder.update_to(event_loop, &snapshot.services);
            if let Some((load, recorder)) = load {
                recorder.update_to(load, &snapshot.work, event_loop.now());
            }
        }
    }

    /// Simulates one replication. The record does not depend on earlier replications.
    #[inline(never)]
    pub fn replicate(&mut self, replication: u64) -> Result<ReplicationRecord, SimulationError> {
        self.event_loop.begin(self.seed, replication)?;
        self.recorder.begin(&self.event_loop, replication, self.end);
        self.readings.begin();
        if let Some(tracer) = &mut self.event_loop.tracer {
            tracer.begin(self.recorder.down());
        }
        let load = self.event_loop.model().load();
        if let (Some(load), Some(recorder)) = (load, &mut self.load) {
            recorder.begin(load, &self.event_loop, &self.recorder);
        }
        for tracker in &mut self.ledgers {
            tracker.begin(self.event_loop.state());
        }
        self.simulate();
        self.event_loop.failure()?;
        let mut record = self.recorder.finish(&self.event_loop, self.end);
        if let Some(mut tracer) = self.event_loop.tracer.take() {
            tracer.cut_off(self.event_loop.state(), self.end, 1.0);
            for (service, times) in record.services.iter_mut().zip(tracer.take()) {
                service.root_causes = times;
            }
            self.event_loop.tracer = Some(tracer);
        }
        record.load = match (load, &mut self.load) {
            (Some(load), Some(recorder)) => Some(recorder.finish(load, self.end)),
            _ => None,
        };
        for tracker in &mut self.ledgers {
            record
                .ledgers
                .push(tracker.finish(self.event_loop.state(), self.end));
        }
        Ok(record)
    }
}
