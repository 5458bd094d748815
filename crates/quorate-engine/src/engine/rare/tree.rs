//! Importance splitting: simulates the tree of trajectories of one replication, depth first.
//!
//! Reference: M. and J. Villén-Altamirano, "RESTART: a method for accelerating rare event
//! simulations" (1991).

use super::forced::{self, Window};
use super::levels::Levels;
use super::pilot::Pilot;
use super::timers::{Timers, TrajectoryDriver};
use super::transient::Transient;
use super::variates::Variates;
use crate::automaton::{Nanos, State, Timer};
use crate::engine::SimulationError;
use crate::engine::causes::{Origin, Sources, Tracer};
use crate::engine::event_queue::FEW_TIMERS;
use crate::engine::memo::CallCache;
use crate::engine::observation::{Observation, Totals, WeightedTotals};
use crate::engine::readings::ReadingCache;
use crate::engine::watchdog::{Halt, Watchdog};
use crate::model::{Cause, Model};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

/// Maximum number of clones waiting to be simulated.
const MAX_WAITING: usize = 100_000;
/// Number of events after which the pilot run starts no further replication. A longer pilot tunes the
/// levels better, but adds nothing to the estimate.
const PILOT_EVENTS: u64 = 100_000;
/// Maximum number of replications in the pilot run.
const PILOT_REPLICATIONS: u64 = 200;

/// Reason why a splitting replication cannot continue.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TreeError {
    /// An error that plain simulation can also have.
    #[error("{0}")]
    Play(#[from] SimulationError),
    /// The clones exceed the event limit or the size of the waiting list.
    #[error(
        "its clones have more than {events} events, or more than {MAX_WAITING} of them are pending; the splitting \
         levels do not suit this scenario. Use the engine `simulate` or `solve`, or raise \
         run.max_events"
    )]
    TooLarge {
        /// The limit that was in force.
        events: u64,
    },
}

/// Action when a trajectory returns to the level at which it was split.
#[derive(Clone, Copy)]
enum OnReturn {
    /// A clone ends.
    Ends,
    /// An original, whose weight was zero, regains this weight.
    RegainsWeight(f64),
}

/// A split from which a trajectory has not yet returned. Nested splits form a stack.
#[derive(Clone, Copy)]
struct Frame {
    distance: u32,
    on_return: OnReturn,
}

/// A weighted sample path.
#[derive(Clone)]
struct Trajectory<const W: usize> {
    state: State<W>,
    timers: Timers,
    observation: Observation,
    /// Last external event, saved while the trajectory waits.
    origin: Origin,
    transient: Transient,
    /// Fingerprints of the call cache, saved while the trajectory waits.
    views: Vec<u128>,
    frames: Vec<Frame>,
    /// Weight; 0 while clones represent the trajectory.
    weight: f64,
    /// The possible events from which `distance` was computed.
    possible: u128,
    distance: u32,
    /// The events that would reduce `distance`, one bit each.
    nearer: u128,
    /// Whether the trajectory was split and has not yet reached the awaited event.
    leaving: bool,
    /// Pilot only: the possible events for which an unsplit window was already counted.
    idle: Option<u128>,
    /// Pilot only: time of arrival at this distance; `None` for a new clone.
    arrived: Option<Nanos>,
    /// Pilot only: the distance at which it was cloned, until it gets closer to an outage.
    cloned_at: Option<u32>,
}

impl<const W: usize> Trajectory<W> {
    /// Makes this a new clone of `other`, reusing the allocations.
    fn copy_from(&mut self, other: &Trajectory<W>) {
        self.state.copy_from(&other.state);
        self.timers.copy_from(&other.timers);
        self.observation.copy_from(&other.observation);
        self.transient = other.transient;
        self.frames.clear();
        self.weight = other.weight;
        self.possible = other.possible;
        self.distance = other.distance;
        self.nearer = other.nearer;
        self.idle = other.idle;
        self.leaving = true;
        self.arrived = None;
        self.cloned_at = None;
    }

    /// The events of cut sets whose components are in service.
    fn in_service(&self) -> u128 {
        self.timers.possible & !self.transient.recovering
    }
}

/// Whether a trajectory continues.
#[derive(PartialEq)]
enum Continuation {
    Continues,
    Ends,
}

/// Simulates replications of one model with importance splitting.
pub struct Splitter<'m, const W: usize> {
    model: &'m Model<W>,
    levels: Levels,
    variates: Variates,
    accumulator: WeightedTotals,
    /// Root-cause tracer. Trajectories split only while the services are up, so they can share one.
    tracer: Option<Box<Tracer<'m, W>>>,
    /// Call cache, used for large designs.
    calls: Option<Box<CallCache<W>>>,
    readings: ReadingCache<W>,
    /// Random timers, which include all cut-set events.
    random_timers: Vec<Timer>,
    /// All other timers.
    reactions: Vec<Timer>,
    seed: u64,
    from: Nanos,
    end: Nanos,
    watchdog: Watchdog<'m>,
    events: u64,
    waiting: Vec<Trajectory<W>>,
    spare: Vec<Trajectory<W>>,
    window: Window,
    pilot: Option<Pilot>,
    failure: Option<TreeError>,
}

impl<'m, const W: usize> Splitter<'m, W> {
    /// Replications of length `horizon`, after a `warm_up` that is not counted.
    pub fn new(
        model: &'m Model<W>,
        levels: Levels,
        seed: u64,
        (warm_up, horizon): (Nanos, Nanos),
        max_events: u64,
    ) -> Self {
        let registry = model.registry();
        let timers = registry.timers();
        let is_random = |timer: &Timer| registry.is_random(*timer);
        let (random_timers, reactions) = timers.partition(is_random);
        Splitter {
            model,
            levels,
            variates: Variates::new(registry.distributions()),
            accumulator: WeightedTotals::new(warm_up, warm_up + horizon),
            calls: (registry.timer_count() > FEW_TIMERS)
                .then(|| CallCache::new(model))
                .flatten(),
            readings: ReadingCache::default(),
            tracer: None,
            random_timers,
            reactions,
            seed,
            from: warm_up,
            end: warm_up + horizon,
            watchdog: Watchdog::new(registry.timer_count(), max_events),
            events: 0,
            waiting: Vec::new(),
            spare: Vec::new(),
            window: Window::default(),
            pilot: None,
            failure: None,
        }
    }

    /// Sets the cancellation flag.
    #[doc(hidden)]
    pub fn cancellable(mut self, stop: &'m AtomicBool) -> Self {
        self.watchdog.set_cancellation(stop);
        self
    }

    #[doc(hidden)] // The released name.
    pub fn heeding(self, stop: &'m AtomicBool) -> Self {
        self.cancellable(stop)
    }

    /// Enables root-cause tracing for the requested services.
    #[doc(hidden)]
    pub fn tracing(mut self, sources: Arc<Sources<W>>) -> Self {
        self.tracer = Some(Tracer::new(self.model, sources, self.from));
        self
    }

    /// Disables memoisation, for comparison.
    pub fn without_memory(mut self) -> Self {
        self.calls = None;
        self
    }

    /// Tunes the levels in a pilot run and returns them. The pilot's replications are not part of
    /// any estimate.
    pub fn tune(mut self) -> Result<Levels, TreeError> {
        self.pilot = Some(Pilot::default());
        let mut events = 0;
        for replication in 0..PILOT_REPLICATIONS {
            if events >= PILOT_EVENTS {
                break;
            }
            self.replicate(u64::MAX - replication)?;
            events += self.events;
            if let Some(pilot) = &self.pilot {
                self.levels.tune(pilot.counts());
            }
        }
        Ok(self.levels)
    }

    /// Simulates one replication with all its clones. The totals do not depend on earlier
    /// replications.
    pub fn replicate(&mut self, replication: u64) -> Result<Totals, TreeError> {
        self.variates.seed(self.seed, replication);
        self.events = 0;
        self.watchdog.begin();
        self.failure = None;
        let mut trajectory = self.begin(replication);
        let mut trajectories = 0;
        loop {
            trajectories += 1;
            self.readings.begin();
            if let Some(tracer) = &mut self.tracer {
                tracer.resume(trajectory.origin);
            }
            self.simulate(&mut trajectory);
            if self.failure.is_some() {
                self.spare.append(&mut self.waiting);
            }
            let Some(next) = self.waiting.pop() else {
                break;
            };
            self.spare.push(std::mem::replace(&mut trajectory, next));
            if let Some(calls) = &mut self.calls {
                calls.restore(&trajectory.views);
            }
            self.watchdog.jump(trajectory.timers.now(), self.events);
        }
        self.spare.push(trajectory);
        if let Some(failure) = self.failure.take() {
            return Err(failure);
        }
        let mut totals = std::mem::take(&mut self.accumulator.totals);
        let traced = self.tracer.iter_mut().flat_map(|tracer| tracer.take());
        for (service, times) in totals.services.iter_mut().zip(traced) {
            service.root_causes = times;
        }
        totals.events = self.events;
        totals.trajectories = trajectories;
        Ok(totals)
    }

    /// The simulated model.
    pub fn model(&self) -> &'m Model<W> {
        self.model
    }

    fn begin(&mut self, replication: u64) -> Trajectory<W> {
        let registry = self.model.registry();
        let mut state = registry.blank_state();
        let mut timers = Timers::new(registry.timer_count(), &self.random_timers);
        let mut driver = TrajectoryDriver {
            timers: &mut timers,
            variates: &mut self.variates,
            levels: &self.levels,
        };
        let disturbance = self.model.step(&mut state, Cause::Begin, &mut driver);
        self.calls.take_if(|calls| !calls.is_worth_it());
        if let Some(calls) = &mut self.calls {
            calls.synchronise(self.model, &state, &driver);
        }
        if let Some(automaton) = disturbance.runaway() {
            self.run_away(Nanos::ZERO, automaton);
        }
        let observation = self.accumulator.begin(self.model, &state, replication);
        if let Some(tracer) = &mut self.tracer {
            tracer.begin(observation.down & self.levels.services);
        }
        let possible = timers.possible;
        let (distance, nearer) = self.levels.of(possible);
        if let Some(pilot) = &mut self.pilot {
            pilot.at(distance).arrivals += 1;
        }
        Trajectory {
            state,
            timers,
            observation,
            origin: Origin::START,
            transient: Transient::default(),
            views: Vec::new(),
            frames: Vec::new(),
            weight: 1.0,
            possible,
            distance,
            nearer,
            leaving: false,
            idle: None,
            arrived: Some(Nanos::ZERO),
            cloned_at: None,
        }
    }

    /// Simulates a trajectory to its end.
    fn simulate(&mut self, trajectory: &mut Trajectory<W>) {
        if trajectory.timers.now() == Nanos::ZERO && trajectory.frames.is_empty() {
            self.return_or_split(trajectory);
        }
        // Windows that are far too short for their level pass without any event.
        let mut empty_windows = 0;
        while self.failure.is_none() {
            let timers = &mut trajectory.timers;
            let next = timers.queue.peek_before(self.end);
            let checkpoint = Some(timers.wait_until)
                .filter(|until| *until > timers.now() && *until < self.end)
                .filter(|until| next.is_none_or(|(time, _)| *until < time));
            if let Some(until) = checkpoint {
                timers.queue.advance_to(until);
                empty_windows += 1;
                if empty_windows > self.watchdog.max_events() {
                    self.failure = Some(self.too_large());
                }
            } else if let Some((time, timer)) = next {
                self.step(trajectory, time, timer);
            } else {
                self.accumulator
                    .finish(&trajectory.observation, trajectory.weight);
                if let Some(tracer) = &mut self.tracer {
                    tracer.cut_off(&trajectory.state, self.end, trajectory.weight);
                }
                return;
            }
            if self.return_or_split(trajectory) == Continuation::Ends {
                return;
            }
        }
    }

    #[inline]
    fn step(&mut self, trajectory: &mut Trajectory<W>, time: Nanos, timer: Timer) {
        self.events += 1;
        if self.events > self.watchdog.due()
            && let Err(halt) = self.watchdog.check(self.events, time, timer)
        {
            self.halt(halt, time, timer);
            return;
        }
        let possible = trajectory.timers.possible;
        let in_cut = trajectory.timers.event(timer) != 0;
        let mut tracer = self.tracer.as_mut().filter(|tracer| tracer.watches(timer));
        if let Some(tracer) = &mut tracer {
            tracer.before(timer, time, &trajectory.timers.queue, &trajectory.state);
        }
        trajectory.timers.begin_event(time, timer);
        let mut driver = TrajectoryDriver {
            timers: &mut trajectory.timers,
            variates: &mut self.variates,
            levels: &self.levels,
        };
        let (model, state, clock) = (self.model, &mut trajectory.state, &mut driver);
        let disturbance = CallCache::fire(self.calls.as_deref_mut(), model, state, clock, timer);
        trajectory.timers.queue.end_event();
        if let Some(tracer) = tracer {
            tracer.after(
                timer,
                &disturbance,
                &trajectory.timers.queue,
                &trajectory.state,
            );
        }
        let (timers, transient) = (&trajectory.timers, &mut trajectory.transient);
        if in_cut || timers.possible != possible || transient.is_active() {
            transient.follow(&timers.queue, &self.reactions, timers.possible & !possible);
        }
        let touched = disturbance.measures | disturbance.blames & trajectory.observation.down;
        self.update_measures(trajectory, time, touched);
        if let Some(automaton) = disturbance.runaway() {
            self.run_away(time, automaton);
        }
    }

    /// Accumulates the `touched` measures, except services whose cached reading is unchanged.
    #[inline(always)]
    fn update_measures(&mut self, trajectory: &mut Trajectory<W>, time: Nanos, mut touched: u64) {
        let model = self.model;
        if let Some(calls) = &self.calls
            && touched & model.service_bits() != 0
        {
            let changed_snapshot =
                self.readings
                    .changed_snapshot(model, &trajectory.state, calls.served());
            touched &= !model.service_bits()
                | changed_snapshot.map_or(0, |snapshot| {
                    trajectory.observation.differing(&snapshot.services)
                });
        }
        if touched != 0 {
            self.accumulator.update(
                &mut trajectory.observation,
                self.model,
                &trajectory.state,
                time,
                touched,
                trajectory.weight,
            );
            if let Some(tracer) = &mut self.tracer {
                tracer.follow(
                    trajectory.observation.down & self.levels.services,
                    time,
                    trajectory.weight,
                );
            }
        }
    }

    #[cold]
    fn halt(&mut self, halt: Halt, at: Nanos, timer: Timer) {
        self.failure = Some(match halt {
            Halt::TooManyEvents => self.too_large(),
            _ => {
                let error =
                    SimulationError::halted(halt, &mut self.watchdog, at, timer, self.model);
                TreeError::Play(error)
            }
        });
    }

    fn too_large(&self) -> TreeError {
        TreeError::TooLarge {
            events: self.watchdog.max_events(),
        }
    }

    #[cold]
    fn run_away(&mut self, at: Nanos, automaton: u8) {
        let runaway = self.model.runaway(automaton);
        self.failure = Some(TreeError::Play(SimulationError::Runaway { at, runaway }));
    }

    /// Checks whether the trajectory has returned to its splitting level, and splits it if that
    /// pays.
    ///
    /// A clone opens windows of its own and the original does not, but both must detect the return
    /// at the same events.
    #[inline]
    fn return_or_split(&mut self, trajectory: &mut Trajectory<W>) -> Continuation {
        let open = trajectory.timers.wait_until > trajectory.timers.now();
        if open && (trajectory.leaving || trajectory.frames.is_empty()) {
            return Continuation::Continues;
        }
        trajectory.leaving = false;
        let up = trajectory.observation.down & self.levels.services == 0;
        if trajectory.in_service() != trajectory.possible {
            self.find_distance(trajectory);
        }
        while let Some(frame) = trajectory.frames.last()
            && up
            && trajectory.distance >= frame.distance
        {
            if trajectory.transient.is_active() {
                // The outage may still follow, after a timeout.
                return Continuation::Continues;
            }
            let now = trajectory.timers.now();
            match frame.on_return {
                OnReturn::Ends => {
                    self.accumulator
                        .close(&trajectory.observation, now, trajectory.weight);
                    return Continuation::Ends;
                }
                OnReturn::RegainsWeight(weight) => {
                    trajectory.weight = weight;
                    trajectory.observation.restart(now);
                    trajectory.arrived = Some(now);
                    trajectory.frames.pop();
                }
            }
        }
        if self.pilot.is_some() {
            self.note_success(trajectory, up);
        }
        if open {
            return Continuation::Continues;
        }
        let worth_it = up
            && trajectory.weight > 0.0
            && trajectory.nearer != 0
            && !self.levels.is_likely(trajectory.distance);
        if worth_it {
            self.split(trajectory);
        } else if self.pilot.is_some() && up && trajectory.idle != Some(trajectory.possible) {
            self.count_likely(trajectory);
        }
        Continuation::Continues
    }

    fn find_distance(&mut self, trajectory: &mut Trajectory<W>) {
        let before = trajectory.distance;
        trajectory.possible = trajectory.in_service();
        (trajectory.distance, trajectory.nearer) = self.levels.of(trajectory.possible);
        let counts = trajectory.distance != before && trajectory.weight > 0.0;
        let Some(pilot) = self.pilot.as_mut().filter(|_| counts) else {
            return;
        };
        let now = trajectory.timers.now();
        if let Some(arrived) = trajectory.arrived {
            let left = pilot.at(before);
            left.departures += 1;
            left.sojourn_s += now.since(arrived).seconds();
        }
        trajectory.arrived = Some(now);
        if trajectory.distance < before {
            pilot.at(trajectory.distance).arrivals += 1;
        }
    }

    fn note_success(&mut self, trajectory: &mut Trajectory<W>, up: bool) {
        let Some(at) = trajectory.cloned_at else {
            return;
        };
        let nearer = trajectory.distance < at && trajectory.distance > 0;
        if let Some(pilot) = self.pilot.as_mut().filter(|_| nearer || !up) {
            pilot.at(at).successes += 1;
            trajectory.cloned_at = None;
        }
    }

    /// Opens a window and makes clones in which an awaited event occurs.
    fn split(&mut self, trajectory: &mut Trajectory<W>) {
        let now = trajectory.timers.now();
        let distance = trajectory.distance;
        // This decision must not depend on the sampled expiry times.
        let longest = now + self.levels.window(distance);
        if longest <= self.from {
            // The window lies within the warm-up.
            trajectory.timers.open_blind_window(longest);
            return;
        }
        let end = self.collect_window(trajectory);
        let probability = self.window.probability();
        if self.pilot.is_some() {
            self.note_window(trajectory, probability);
        }
        if probability > 0.0 {
            self.make_clones(trajectory, probability);
        }
        match self.window.first(&trajectory.timers, end) {
            None => trajectory.timers.open_window(end),
            Some(first) => {
                // The clones represent this case.
                self.accumulator
                    .close(&trajectory.observation, now, trajectory.weight);
                trajectory.frames.push(Frame {
                    distance,
                    on_return: OnReturn::RegainsWeight(trajectory.weight),
                });
                trajectory.weight = 0.0;
                trajectory.leaving = true;
                trajectory.arrived = None;
                trajectory.timers.open_window(first);
            }
        }
    }

    fn note_window(&mut self, trajectory: &Trajectory<W>, probability: f64) {
        if let Some(pilot) = &mut self.pilot {
            let counts = pilot.at(trajectory.distance);
            counts.probability += probability;
            // The short windows of a recovery would make every level look unlikely.
            counts.windows +=
                u64::from(trajectory.transient.recovering == 0 || counts.windows == 0);
            self.levels.tune(pilot.counts());
        }
    }

    /// Pilot only: counts a window at a level that is not split.
    fn count_likely(&mut self, trajectory: &mut Trajectory<W>) {
        trajectory.idle = Some(trajectory.possible);
        if trajectory.weight > 0.0 && trajectory.nearer != 0 {
            self.collect_window(trajectory);
            self.note_window(trajectory, self.window.probability());
        }
    }

    /// Collects the awaited timers of a new window and returns its end.
    fn collect_window(&mut self, trajectory: &Trajectory<W>) -> Nanos {
        let timers = &trajectory.timers;
        let now = timers.now();
        let mut end = self.end.min(now + self.levels.window(trajectory.distance));
        if let Some(due) = trajectory.transient.recovery_due(&timers.queue) {
            end = end.min(due);
        }
        self.window.clear();
        for timer in &self.random_timers {
            let awaited = timers.event(*timer) & trajectory.nearer != 0;
            if !(awaited && timers.age(*timer).is_some())
                && let Some(time) = timers.queue.time_of(*timer)
            {
                end = end.min(time);
            }
        }
        let length_s = end.since(now).seconds();
        for timer in &self.random_timers {
            if timers.event(*timer) & trajectory.nearer != 0
                && let Some(age) = timers.age(*timer)
            {
                self.window.add(&self.variates, *timer, age, length_s);
            }
        }
        end
    }

    fn make_clones(&mut self, trajectory: &Trajectory<W>, probability: f64) {
        let is_recovering = trajectory.transient.recovering != 0;
        let factor = self
            .levels
            .factor(trajectory.distance, probability, is_recovering);
        // Random rounding keeps the expected total weight of the clones exact.
        let clones = (probability / factor + self.variates.uniform()) as u64;
        if let Some(pilot) = &mut self.pilot {
            pilot.at(trajectory.distance).clones += clones;
        }
        for _ in 0..clones {
            if self.waiting.len() >= MAX_WAITING {
                self.failure = Some(self.too_large());
                return;
            }
            let mut clone = self.spare.pop().unwrap_or_else(|| trajectory.clone());
            clone.copy_from(trajectory);
            clone.origin = self
                .tracer
                .as_ref()
                .map_or(Origin::START, |tracer| tracer.origin());
            clone.weight = trajectory.weight * factor;
            clone.observation.restart(trajectory.timers.now());
            clone.frames.push(Frame {
                distance: trajectory.distance,
                on_return: OnReturn::Ends,
            });
            clone.cloned_at = Some(trajectory.distance);
            let first = self.window.force(&mut self.variates, &mut clone.timers);
            for timer in &self.random_timers {
                let awaited = clone.timers.event(*timer) & trajectory.nearer != 0;
                if !awaited && clone.timers.queue.time_of(*timer).is_some() {
                    forced::resample(&mut self.variates, &mut clone.timers, *timer, first);
                }
            }
            clone.timers.open_window(first);
            if let Some(calls) = &self.calls {
                calls.save(&mut clone.views);
            }
            self.waiting.push(clone);
        }
    }
}
