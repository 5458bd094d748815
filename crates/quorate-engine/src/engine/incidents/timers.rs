//! The timers of a trajectory, with the ages from which a fault can be forced.

use super::background::Background;
use super::inputs::{Draws, ScalingId};
use crate::automaton::{Delay, Nanos, StreamId, Timer};
use crate::engine::event_queue::{EventQueue, within_clock};

/// How far a running lifetime has advanced.
struct Age {
    delay: Delay,
    age_s: f64,
    /// The rate multiplier.
    pace: f64,
}

/// A running time to failure that has a hazard function.
#[derive(Clone, Copy)]
struct Lifetime {
    delay: Delay,
    /// Its sampled length at the normal rate.
    drawn: Nanos,
}

#[derive(Clone)]
pub(super) struct Timers {
    pub queue: EventQueue,
    /// For each timer, whether it runs and is not background.
    is_pending: Vec<bool>,
    pending: usize,
    /// The pending timers that are random: repairs and other recoveries.
    pub recoveries: usize,
    /// By [`Background::slot`].
    lifetimes: Vec<Option<Lifetime>>,
    /// Also by slot: the uncertain rate at which a timer runs.
    rates: Vec<Option<ScalingId>>,
}

/// A period in which no timer expires.
#[derive(Clone, Copy)]
pub(super) struct Period {
    pub from: Nanos,
    pub to: Nanos,
}

impl Period {
    pub fn seconds(self) -> f64 {
        self.to.since(self.from).seconds()
    }
}

impl Timers {
    pub fn new(background: &Background) -> Timers {
        Timers {
            queue: EventQueue::new(background.timer_count()),
            is_pending: vec![false; background.timer_count()],
            pending: 0,
            recoveries: 0,
            lifetimes: vec![None; background.random.len()],
            rates: vec![None; background.random.len()],
        }
    }

    pub fn copy_from(&mut self, other: &Timers) {
        self.queue.copy_from(&other.queue);
        self.is_pending.clone_from(&other.is_pending);
        (self.pending, self.recoveries) = (other.pending, other.recoveries);
        self.lifetimes.clone_from(&other.lifetimes);
        self.rates.clone_from(&other.rates);
    }

    /// Whether only background timers run.
    #[inline]
    pub fn are_at_rest(&self) -> bool {
        self.pending == 0
    }

    /// Arms a timer to expire after `drawn`, and returns whether it runs.
    #[inline]
    pub fn start(
        &mut self,
        background: &Background,
        timer: Timer,
        delay: Delay,
        stream: StreamId,
        drawn: Nanos,
    ) -> bool {
        self.forget(background, timer);
        let is_background = background.includes(timer, delay, stream);
        let slot = background.slot(timer);
        if let Some(slot) = slot.filter(|_| is_background && background.delays.has_hazard(delay)) {
            let drawn = within_clock(drawn, self.queue.now());
            self.lifetimes[slot] = Some(Lifetime { delay, drawn });
            return self.queue.start(timer, drawn);
        }
        let runs = self.queue.start(timer, drawn);
        if runs && !is_background {
            self.is_pending[timer.0 as usize] = true;
            self.pending += 1;
            self.recoveries += usize::from(slot.is_some());
        }
        runs
    }

    /// Takes note that a timer has expired or was cancelled.
    #[inline]
    pub fn forget(&mut self, background: &Background, timer: Timer) {
        let ended = usize::from(std::mem::take(&mut self.is_pending[timer.0 as usize]));
        self.pending -= ended;
        if let Some(slot) = background.slot(timer) {
            self.recoveries -= ended;
            self.lifetimes[slot] = None;
            self.rates[slot] = None;
        }
    }

    /// The uncertain rate at which a timer runs.
    #[inline]
    pub fn rate_of(&self, background: &Background, timer: Timer) -> Option<ScalingId> {
        self.rates[background.slot(timer)?]
    }

    /// Makes a timer that has just been armed run at an uncertain rate.
    pub fn set_rate(&mut self, slot: usize, rate: ScalingId) {
        self.rates[slot] = Some(rate);
    }

    /// Changes the timers of a start state, at the moment of its next event, to the drawn rates.
    pub fn take_drawn_rates(&mut self, background: &Background, draws: &mut Draws, now: Nanos) {
        self.queue.advance_to(now);
        for (random, rate) in background.random.iter().zip(&self.rates) {
            let Some(rate) = rate else { continue };
            if let Some((_, pace)) = self.queue.rest(random.timer) {
                let factor = draws.relative_factor(*rate);
                self.queue.pace(random.timer, pace * factor);
            }
        }
    }

    /// Whether a timer is a random fault: a running time to failure with a hazard function.
    #[inline]
    pub fn is_fault(&self, background: &Background, timer: Timer) -> bool {
        background
            .slot(timer)
            .is_some_and(|slot| self.lifetimes[slot].is_some())
    }

    /// When the last running recovery ends; now if there is none.
    pub fn end_of_recoveries(&self, background: &Background) -> Nanos {
        self.recovery_ends(background)
            .fold(self.queue.now(), Nanos::max)
    }

    /// When each running recovery ends.
    pub fn recovery_ends(&self, background: &Background) -> impl Iterator<Item = Nanos> {
        let pending = background
            .random
            .iter()
            .filter(|random| self.is_pending[random.timer.0 as usize]);
        pending
            .take(self.recoveries)
            .filter_map(|random| self.queue.time_of(random.timer))
    }

    /// The period from now to the next event, or to `end`.
    pub fn quiet_period(&self, end: Nanos) -> Period {
        Period {
            from: self.queue.now(),
            to: self.queue.peek_before(end).map_or(end, |(time, _)| time),
        }
    }

    /// The cumulative hazard of a random timer over a period that begins now.
    #[inline]
    pub fn hazard(&self, background: &Background, slot: usize, period: Period) -> f64 {
        self.age(background, slot)
            .map_or(0.0, |Age { delay, age_s, pace }| {
                let life = background.delays.distribution(delay);
                (life.hazard(age_s + pace * period.seconds()) - life.hazard(age_s)).max(0.0)
            })
    }

    /// Makes a timer with a positive hazard the next to expire, at the point of the period where
    /// this `fraction` of its hazard has accumulated.
    pub fn force(&mut self, background: &Background, slot: usize, period: Period, fraction: f64) {
        let hazard = self.hazard(background, slot, period);
        let Age { delay, age_s, pace } = self.age(background, slot).expect("it has a hazard");
        let life = background.delays.distribution(delay);
        let wait_s = (life.age_at(life.hazard(age_s) + fraction * hazard) - age_s) / pace;
        let latest = period.to.since(period.from).since(Nanos(1));
        let wait = Nanos::from_seconds(wait_s).min(latest);
        self.queue.arm(background.random[slot].timer, wait);
    }

    #[inline]
    fn age(&self, background: &Background, slot: usize) -> Option<Age> {
        let life = self.lifetimes[slot]?;
        let (rest, pace) = self.queue.rest(background.random[slot].timer)?;
        Some(Age {
            delay: life.delay,
            age_s: life.drawn.since(rest).seconds(),
            pace,
        })
    }
}
