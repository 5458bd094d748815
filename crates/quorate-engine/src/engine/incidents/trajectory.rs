//! An event loop whose state can be saved and restored.

mod queues;

use super::background::Background;
use super::driver::{IncidentDriver, Mode, Sampling};
use super::inputs::{Draws, IncidentInputs};
use super::requests::RequestCounter;
use super::timers::{Period, Timers};
use crate::automaton::{Disturbance, Nanos, State, Timer};
use crate::engine::SimulationError;
use crate::engine::causes::Sources;
use crate::engine::event_queue::FEW_TIMERS;
use crate::engine::load::dynamics::Dynamics;
use crate::engine::load::recorder::Checkpoint;
use crate::engine::memo::CallCache;
use crate::engine::replication_lag::LagTracker;
use crate::engine::watchdog::Watchdog;
use crate::model::measure::Condition;
use crate::model::{Cause, Model};

/// Brief faults are forced for this long after a fault, a repair or a step of a maintenance. That covers
/// a failover, and the boot and return of a node.
const RACE: Nanos = Nanos(600 * Nanos::SECOND.0);

/// All that the future of a trajectory depends on, apart from random numbers.
#[derive(Clone)]
pub(super) struct Snapshot<'m, const W: usize> {
    pub state: State<W>,
    pub timers: Timers,
    pub ledgers: Vec<LagTracker<'m, W>>,
    pub queues: Option<Box<Dynamics<'m, W>>>,
    /// In a saved snapshot: the fingerprints of the call cache, and the backlogs of requests.
    views: Vec<u128>,
    backlogs: Checkpoint,
}

impl<const W: usize> Snapshot<'_, W> {
    fn copy_from(&mut self, other: &Self) {
        self.state.copy_from(&other.state);
        self.timers.copy_from(&other.timers);
        self.ledgers.clone_from(&other.ledgers);
        self.queues.clone_from(&other.queues);
    }
}

pub(super) struct Trajectory<'m, const W: usize> {
    pub model: &'m Model<W>,
    pub background: Background,
    pub current: Snapshot<'m, W>,
    pub sampling: Sampling,
    pub watchdog: Watchdog<'m>,
    /// Events of all trajectories of the replication.
    pub events: u64,
    /// The mask of the services that are measured. The others only add load.
    pub measured: u64,
    pub requests: Option<RequestCounter<'m, W>>,
    calls: Option<Box<CallCache<W>>>,
    /// Until when brief faults are forced.
    race_ends: Nanos,
    /// Whether all other faults are also left to chance after that.
    pub is_in_long_repair: bool,
}

impl<'m, const W: usize> Trajectory<'m, W> {
    pub fn new(model: &'m Model<W>, sources: &Sources<W>, warm_up: Nanos, max_events: u64) -> Self {
        let (registry, background) = (model.registry(), Background::new(model, sources));
        Trajectory {
            model,
            current: Snapshot {
                state: registry.blank_state(),
                timers: Timers::new(&background),
                ledgers: LagTracker::all(model, warm_up),
                queues: Dynamics::of(model, true),
                views: Vec::new(),
                backlogs: Checkpoint::default(),
            },
            background,
            sampling: Sampling::new(registry, sources),
            watchdog: Watchdog::new(registry.timer_count(), max_events),
            events: 0,
            race_ends: Nanos::ZERO,
            is_in_long_repair: false,
            measured: model.service_bits(),
            requests: RequestCounter::new(model, warm_up),
            calls: (registry.timer_count() > FEW_TIMERS)
                .then(|| CallCache::new(model))
                .flatten(),
        }
    }

    /// Lets its incidents draw these inputs.
    pub fn set_inputs(&mut self, inputs: &IncidentInputs) {
        self.sampling.draws = Draws::new(self.model.registry(), inputs);
    }

    /// Starts a plain simulation in the initial state.
    pub fn begin(&mut self, seed: u64, replication: u64) -> Result<(), SimulationError> {
        self.events = 0;
        self.watchdog.begin();
        self.sampling.mode = Mode::Plain;
        self.sampling.draws.take_start_factors();
        self.sampling.streams.seed(seed, replication);
        let Snapshot { state, timers, .. } = &mut self.current;
        state.clear();
        *timers = Timers::new(&self.background);
        let mut driver = IncidentDriver {
            timers,
            sampling: &mut self.sampling,
            background: &self.background,
        };
        let step = self.model.step(state, Cause::Begin, &mut driver);
        self.calls.take_if(|calls| !calls.is_worth_it());
        if let Some(calls) = &mut self.calls {
            calls.synchronise(self.model, state, &driver);
        }
        if let Some(queues) = &mut self.current.queues {
            queues.begin(&self.current.state, seed, replication);
            self.follow_queues()?;
            self.schedule_queues();
        }
        for tracker in &mut self.current.ledgers {
            tracker.begin(&self.current.state);
        }
        self.restore_requests(&Checkpoint::default());
        self.checked(step).map(drop)
    }

    /// Overwrites a snapshot with the current state, reusing its allocations.
    pub fn save(&self, snapshot: &mut Snapshot<'m, W>) {
        snapshot.copy_from(&self.current);
        if let Some(calls) = &self.calls {
            calls.save(&mut snapshot.views);
        }
        if let Some(requests) = &self.requests {
            requests.save(&mut snapshot.backlogs);
        }
    }

    pub fn restore(&mut self, snapshot: &Snapshot<'m, W>) {
        self.current.copy_from(snapshot);
        if let Some(calls) = &mut self.calls {
            calls.restore(&snapshot.views);
        }
        self.watchdog.jump(self.now(), self.events);
        self.restore_requests(&snapshot.backlogs);
    }

    fn restore_requests(&mut self, backlogs: &Checkpoint) {
        if let Some(requests) = &mut self.requests {
            requests.restore(backlogs);
        }
        self.follow_requests(backlogs.since);
    }

    fn follow_requests(&mut self, now: Nanos) {
        let served = self.served();
        match (&mut self.requests, &self.current.queues) {
            (Some(requests), Some(queues)) => requests.follow_queues(&queues.fluid, now),
            (Some(requests), None) => requests.follow(&self.current.state, served, now),
            (None, _) => {}
        }
    }

    #[inline]
    pub fn now(&self) -> Nanos {
        self.current.timers.queue.now()
    }

    /// Time and timer of the next event, if it is before `end`.
    #[inline]
    pub fn next_event(&self, end: Nanos) -> Option<(Nanos, Timer)> {
        self.current.timers.queue.peek_before(end)
    }

    /// See [`Timers::is_fault`].
    #[inline]
    pub fn is_fault(&self, timer: Timer) -> bool {
        self.current.timers.is_fault(&self.background, timer)
    }

    /// Whether a timer that expires at this time of an incident is a fault of the kind that is forced.
    #[inline]
    pub fn is_further_fault(&self, timer: Timer, time: Nanos) -> bool {
        let slot = self.background.slot(timer);
        self.is_fault(timer) && slot.is_some_and(|slot| time < self.forced_until(slot))
    }

    /// The part of a period of an incident in which the faults of a random timer are forced.
    pub fn forced_part(&self, slot: usize, period: Period) -> Period {
        Period {
            to: self.forced_until(slot).clamp(period.from, period.to),
            ..period
        }
    }

    fn forced_until(&self, slot: usize) -> Nanos {
        match self.background.random[slot] {
            random if random.is_routine() => Nanos::ZERO,
            random if random.is_brief => self.race_ends,
            _ => self.any_forced_until(),
        }
    }

    /// Until when any fault is forced, unless another event comes first.
    pub fn any_forced_until(&self) -> Nanos {
        if self.is_in_long_repair {
            self.race_ends
        } else {
            Nanos::NEVER
        }
    }

    /// Takes note of an event with whose consequences a brief fault could race.
    #[inline]
    pub fn start_race(&mut self, time: Nanos) {
        self.race_ends = time + RACE;
    }

    /// Estimates the number of unrepaired faults. A node that waits for a crew has no timer.
    pub fn open_faults(&self) -> usize {
        let up = self.current.state.set(self.model.node_up()).len();
        (self.model.registry().nodes() - up).max(self.current.timers.recoveries)
    }

    #[inline]
    pub fn is_healthy(&self) -> bool {
        let Snapshot {
            state,
            timers,
            ledgers,
            queues,
            ..
        } = &self.current;
        let mut services = self.model.services().iter().enumerate();
        timers.are_at_rest()
            && queues
                .as_ref()
                .is_none_or(|queues| queues.fluid.is_at_rest())
            && services.all(|(index, service)| {
                self.measured >> index & 1 == 0 || service.read(state).condition == Condition::Up
            })
            && !ledgers.iter().any(LagTracker::is_losing)
    }

    /// A fingerprint of the signals that services read, if calls are memoised.
    #[inline]
    pub fn served(&self) -> Option<u128> {
        self.calls.as_ref().map(|calls| calls.served())
    }

    /// Simulates the event that [`Self::next_event`] has returned.
    pub fn step(&mut self, time: Nanos, timer: Timer) -> Result<(), SimulationError> {
        self.fire(time, timer)?;
        self.schedule_queues();
        Ok(())
    }

    /// The first part of [`Self::step`].
    pub fn fire(&mut self, time: Nanos, timer: Timer) -> Result<Disturbance, SimulationError> {
        self.events += 1;
        if self.events > self.watchdog.due()
            && let Err(halt) = self.watchdog.check(self.events, time, timer)
        {
            let (watchdog, model) = (&mut self.watchdog, self.model);
            return Err(SimulationError::halted(halt, watchdog, time, timer, model));
        }
        let Snapshot { state, timers, .. } = &mut self.current;
        timers.queue.begin_event(time, timer);
        timers.queue.pop_firing(timer);
        timers.forget(&self.background, timer);
        let mut driver = IncidentDriver {
            timers,
            sampling: &mut self.sampling,
            background: &self.background,
        };
        let calls = self.calls.as_deref_mut();
        let mut step = CallCache::fire(calls, self.model, state, &mut driver, timer);
        timers.queue.end_event();
        self.sampling.end_event();
        // Retries of an election or a postponed round go on throughout an outage, but nothing reacts to them.
        let reacting = step.woken() & !(1 << (self.model.owner(timer) % 64));
        if self.background.starts_race(timer) && reacting != 0 {
            self.start_race(time);
        }
        if let Some(queues) = &mut self.current.queues {
            if queues.owns(timer) {
                queues.fluid.wake();
                step.measures |= self.model.load_bit();
            }
            if step.measures & self.model.load_bit() != 0 {
                step.join(self.follow_queues()?);
            }
        }
        for tracker in &mut self.current.ledgers {
            if step.measures & tracker.bit != 0 {
                tracker.follow(&self.current.state, time);
            }
        }
        if step.measures & self.model.load_bit() != 0 {
            self.follow_requests(time);
        }
        self.checked(step)
    }

    #[inline]
    fn checked(&self, step: Disturbance) -> Result<Disturbance, SimulationError> {
        match step.runaway() {
            None => Ok(step),
            Some(automaton) => Err(SimulationError::Runaway {
                at: self.now(),
                runaway: self.model.runaway(automaton),
            }),
        }
    }
}
