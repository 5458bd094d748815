//! Simulates and measures one incident.

use super::background::RandomTimer;
use super::driver::Mode;
use super::starts::Initiator;
use super::totals::Losses;
use super::trajectory::{Snapshot, Trajectory};
use super::variates::{Decision, Point};
use crate::automaton::{Nanos, Timer};
use crate::engine::SimulationError;
use crate::engine::causes::{Origin, Sources, Tracer};
use crate::engine::delays::pick;
use crate::engine::observation::{Observation, ServiceTotals, WeightedTotals};
use crate::engine::readings::ReadingCache;
use std::sync::Arc;

/// Where an incident leaves its usual course.
#[derive(Clone, Copy)]
pub(super) enum Deviation {
    /// At the unlikely branch with this index.
    Branch(usize),
    /// By a second fault, at a random moment of a usual course that lasts this long.
    Fault(Nanos),
}

/// How an incident ended.
pub(super) struct Ending {
    pub duration: Nanos,
    /// The likelihood ratio of its measures; zero for a usual course that met a second fault, since
    /// the deviations stand for that.
    pub likelihood: f64,
    /// Whether it lasted to the end of the horizon.
    pub is_cut_off: bool,
}

pub(super) struct IncidentSimulator<'m, const W: usize> {
    pub trajectory: Trajectory<'m, W>,
    end: Nanos,
    began: Nanos,
    observation: Observation,
    measures: WeightedTotals,
    readings: ReadingCache<W>,
    tracer: Option<Box<Tracer<'m, W>>>,
    /// For each replicated system, the losses before the incident, and after it those in it.
    pub losses: Vec<Losses>,
    /// Scratch space: for each random timer its hazard, and its weight in the choice of a fault.
    hazards: Vec<f64>,
    weights: Vec<f64>,
}

impl<'m, const W: usize> IncidentSimulator<'m, W> {
    pub fn new(trajectory: Trajectory<'m, W>, end: Nanos) -> Self {
        let mut measures = WeightedTotals::new(Nanos::ZERO, end);
        IncidentSimulator {
            observation: measures.begin_up(trajectory.model),
            measures,
            trajectory,
            end,
            began: Nanos::ZERO,
            readings: ReadingCache::default(),
            tracer: None,
            losses: Vec::new(),
            hazards: Vec::new(),
            weights: Vec::new(),
        }
    }

    pub fn trace(&mut self, sources: Arc<Sources<W>>) {
        self.tracer = Some(Tracer::new(self.trajectory.model, sources, Nanos::ZERO));
    }

    /// The measures of the incident that has just ended.
    pub fn services(&self) -> &[ServiceTotals] {
        &self.measures.totals.services
    }

    /// Prepares an incident, whose initiating event is then the next one. The same arguments give
    /// the same usual course.
    pub fn begin(&mut self, start: &Snapshot<'m, W>, initiator: Initiator, point: Point) {
        let trajectory = &mut self.trajectory;
        trajectory.restore(start);
        trajectory.sampling.begin(Mode::Usual, point);
        if !initiator.is_scheduled {
            let (timers, background) = (&mut trajectory.current.timers, &trajectory.background);
            let period = timers.quiet_period(self.end);
            let slots = background.slots_of(initiator.source);
            let hazard = |slot| timers.hazard(background, slot, period);
            self.hazards.clear();
            self.hazards.extend(slots.clone().map(hazard));
            let slot = slots.start + pick(&self.hazards, point.decide(Decision::Timer));
            timers.force(background, slot, period, point.decide(Decision::Time));
        }
        self.began = (trajectory.next_event(self.end)).map_or(self.end, |(time, _)| time);
        self.measures.clear(&mut self.observation);
        self.readings.begin();
        if let Some(tracer) = &mut self.tracer {
            tracer.resume(Origin::START);
        }
        let ledgers = trajectory.current.ledgers.iter();
        self.losses.clear();
        (self.losses).extend(ledgers.map(|ledger| Losses::until(ledger, Nanos::ZERO)));
    }

    /// Simulates the usual course.
    pub fn run(&mut self) -> Result<Ending, SimulationError> {
        self.step_if_due()?;
        self.run_to_end()
    }

    /// Simulates the usual course up to a deviation, and goes on from there with the random numbers
    /// of `point`. Also returns the factor by which the deviation's prior weight must be corrected.
    pub fn run_with(
        &mut self,
        deviation: Deviation,
        point: Point,
    ) -> Result<(Ending, f64), SimulationError> {
        let duration = match deviation {
            Deviation::Fault(duration) => duration,
            Deviation::Branch(index) => {
                self.trajectory.sampling.fork = Some((index, point));
                return Ok((self.run()?, 1.0));
            }
        };
        let after = (point.decide(Decision::Moment) * duration.0 as f64) as u64;
        let moment = self.began + Nanos(after.min(duration.0 - 1));
        while let Some((time, timer)) = self.trajectory.next_event(moment + Nanos(1)) {
            self.step(time, timer)?;
        }
        let correction = self.trajectory.sampling.likelihood * self.force_fault(point);
        self.trajectory.sampling.begin(Mode::Deviated, point);
        Ok((self.run_to_end()?, correction))
    }

    /// Forces a fault before the next event, and returns the rate per second that it stands for.
    fn force_fault(&mut self, point: Point) -> f64 {
        let Trajectory {
            current,
            background,
            ..
        } = &mut self.trajectory;
        let period = current.timers.quiet_period(self.end);
        let hazard = |slot| current.timers.hazard(background, slot, period);
        self.hazards.clear();
        (self.hazards).extend((0..background.random.len()).map(hazard));
        // Rare sources tend to do more harm, so each is chosen by the square root of its rate.
        self.weights.clear();
        let is_same = |a: &RandomTimer, b: &RandomTimer| a.source == b.source;
        for same in background.random.chunk_by(is_same) {
            let hazards = &self.hazards[self.weights.len()..][..same.len()];
            let root = hazards.iter().sum::<f64>().sqrt().max(f64::MIN_POSITIVE);
            (self.weights).extend(hazards.iter().map(|hazard| hazard / root));
        }
        let total: f64 = self.weights.iter().sum();
        if total <= 0.0 {
            return 0.0;
        }
        let slot = pick(&self.weights, point.decide(Decision::Timer));
        (current.timers).force(background, slot, period, point.decide(Decision::Time));
        self.hazards[slot] * total / self.weights[slot] / period.seconds()
    }

    fn run_to_end(&mut self) -> Result<Ending, SimulationError> {
        while !self.trajectory.is_healthy() {
            let Some((time, timer)) = self.trajectory.next_event(self.end) else {
                return Ok(self.finish(self.end, self.trajectory.sampling.likelihood));
            };
            if self.trajectory.sampling.mode == Mode::Usual && self.trajectory.is_fault(timer) {
                return Ok(self.finish(time, 0.0));
            }
            self.step(time, timer)?;
        }
        Ok(self.finish(self.trajectory.now(), self.trajectory.sampling.likelihood))
    }

    fn step_if_due(&mut self) -> Result<(), SimulationError> {
        let next = self.trajectory.next_event(self.end);
        next.map_or(Ok(()), |(time, timer)| self.step(time, timer))
    }

    fn step(&mut self, time: Nanos, timer: Timer) -> Result<(), SimulationError> {
        let mut tracer = self.tracer.as_mut().filter(|tracer| tracer.watches(timer));
        if let Some(tracer) = &mut tracer {
            let before = &self.trajectory.current;
            tracer.before(timer, time, &before.timers.queue, &before.state);
        }
        let step = self.trajectory.step(time, timer)?;
        let Trajectory { model, current, .. } = &self.trajectory;
        if let Some(tracer) = tracer {
            tracer.after(timer, &step, &current.timers.queue, &current.state);
        }
        let observation = &mut self.observation;
        let mut touched = (step.measures | step.blames & observation.down) & model.service_bits();
        if let Some(served) = self.trajectory.served().filter(|_| touched != 0) {
            let changed = (self.readings).changed_snapshot(model, &current.state, served);
            touched &= changed.map_or(0, |snapshot| observation.differing(&snapshot.services));
        }
        if touched != 0 {
            (self.measures).update(observation, (model, &current.state), time, touched, 1.0);
            if let Some(tracer) = &mut self.tracer {
                tracer.follow(observation.down, time, 1.0);
            }
        }
        Ok(())
    }

    fn finish(&mut self, at: Nanos, likelihood: f64) -> Ending {
        let current = &self.trajectory.current;
        self.measures.close(&self.observation, at, 1.0);
        let services = &mut self.measures.totals.services;
        let was_down = services.iter().any(|service| service.outages > 0.0);
        if let Some(tracer) = self.tracer.as_mut().filter(|_| was_down) {
            // Finding out what an open outage waits for is slow, and wasted without a weight.
            if likelihood > 0.0 {
                tracer.cut_off(&current.state, at, 1.0);
                for (service, times) in services.iter_mut().zip(tracer.take()) {
                    service.root_causes = times;
                }
            } else {
                tracer.begin(0);
            }
        }
        for (losses, ledger) in self.losses.iter_mut().zip(&current.ledgers) {
            *losses = Losses::until(ledger, at).since(*losses);
        }
        Ending {
            duration: at.since(self.began),
            likelihood,
            is_cut_off: at == self.end,
        }
    }
}
