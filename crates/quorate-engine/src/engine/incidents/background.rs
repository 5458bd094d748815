//! Separates background timers, which run in a healthy cluster, from those of an incident.
//!
//! Any rule gives an unbiased estimate. A poor one only makes incidents too long or too short.

use crate::automaton::{Delay, Driver, Nanos, StreamId, Timer};
use crate::engine::causes::{Kind, Sources};
use crate::engine::delays::{Delays, pick};
use crate::model::{Cause, Model};
use crate::sort::Sort;

/// A timer that alternates between failure and repair counts as a time to failure if its mean is at
/// least this fraction of the shortest initial one.
const MIN_LIFETIME_FRACTION: f64 = 0.1;
/// Smallest mean at which a random timer that is unarmed at the start is a time to failure.
const MIN_LIFETIME_S: f64 = 30.0 * 86_400.0;

pub(super) struct Background {
    pub delays: Delays,
    /// For each timer, the mean delay from which it counts as background.
    min_mean_s: Vec<f64>,
    /// For a node's timer, the stream of its times to failure. Its repairs may be just as long.
    failure_streams: Vec<Option<StreamId>>,
    /// The random timers, ordered by source.
    pub random: Vec<RandomTimer>,
    /// For each timer, its index in `random`.
    slots: Vec<Option<u32>>,
    /// For each timer, whether a reaction may follow it with which a brief fault could race.
    starts_race: Vec<bool>,
}

#[derive(Clone, Copy)]
pub(super) struct RandomTimer {
    pub timer: Timer,
    /// See [`Sources::list`].
    pub source: u32,
    pub kind: Kind,
    /// See [`Sources::is_brief`].
    pub is_brief: bool,
}

impl RandomTimer {
    /// Maintenance that comes due during an incident is no fault.
    pub fn is_routine(&self) -> bool {
        self.kind == Kind::Maintenance
    }
}

impl Background {
    pub fn new<const W: usize>(model: &Model<W>, sources: &Sources<W>) -> Background {
        let registry = model.registry();
        let delays = Delays::new(registry.distributions());
        let timers = || registry.timers();
        let is_random = |timer| registry.is_random(timer);

        let mut initial = InitialTimers(vec![None; registry.timer_count()]);
        model.step(&mut registry.blank_state(), Cause::Begin, &mut initial);
        let mut shortest_s = vec![f64::INFINITY; sources.rows().len()];
        for (timer, armed) in timers().zip(&initial.0) {
            let row = &mut shortest_s[sources.row_index(timer)];
            *row = row.min(armed.map_or(f64::INFINITY, |(delay, _)| delays.mean_s(delay)));
        }
        let min_mean_s = timers().map(|timer| {
            let shortest_s = shortest_s[sources.row_index(timer)];
            match sources.kind(timer) {
                _ if shortest_s.is_infinite() && is_random(timer) => MIN_LIFETIME_S,
                _ if shortest_s.is_infinite() => f64::INFINITY,
                Kind::Maintenance | Kind::Load | Kind::Process | Kind::Unknown => 0.0,
                _ => MIN_LIFETIME_FRACTION * shortest_s,
            }
        });

        let failure_streams = timers().zip(&initial.0).map(|(timer, armed)| {
            armed
                .filter(|_| sources.kind(timer) == Kind::Node)
                .map(|(_, stream)| stream)
        });

        let with_source = |timer| RandomTimer {
            timer,
            source: sources.source_of(timer),
            kind: sources.kind(timer),
            is_brief: sources.is_brief(sources.source_of(timer)),
        };
        let mut random =
            Vec::from_iter(timers().filter(|timer| is_random(*timer)).map(with_source));
        random.order_by_key(|entry| entry.source);
        let mut slots = vec![None; registry.timer_count()];
        for (slot, entry) in (0..).zip(&random) {
            slots[entry.timer.0 as usize] = Some(slot);
        }
        let starts_race = timers().map(|timer| {
            sources.kind(timer) == Kind::Maintenance
                || is_random(timer) && !sources.is_brief(sources.source_of(timer))
        });
        Background {
            starts_race: starts_race.collect(),
            min_mean_s: min_mean_s.collect(),
            failure_streams: failure_streams.collect(),
            delays,
            random,
            slots,
        }
    }

    pub fn timer_count(&self) -> usize {
        self.slots.len()
    }

    #[inline]
    pub fn includes(&self, timer: Timer, delay: Delay, stream: StreamId) -> bool {
        let min_s = self.min_mean_s[timer.0 as usize];
        min_s.is_finite()
            && self.delays.mean_s(delay) >= min_s
            && self.failure_streams[timer.0 as usize].is_none_or(|id| id == stream)
    }

    #[inline]
    pub fn starts_race(&self, timer: Timer) -> bool {
        self.starts_race[timer.0 as usize]
    }

    /// The index of a random timer in [`Background::random`].
    #[inline]
    pub fn slot(&self, timer: Timer) -> Option<usize> {
        self.slots[timer.0 as usize].map(|slot| slot as usize)
    }

    /// The slots of one source's random timers.
    pub fn slots_of(&self, source: u32) -> std::ops::Range<usize> {
        let from = self.random.partition_point(|entry| entry.source < source);
        from..self.random.partition_point(|entry| entry.source <= source)
    }
}

/// Records the delays of the timers that run in the initial state.
struct InitialTimers(Vec<Option<(Delay, StreamId)>>);

impl Driver for InitialTimers {
    fn arm(&mut self, timer: Timer, delay: Delay, stream: StreamId) {
        self.0[timer.0 as usize] = (delay != Delay::Fixed(Nanos::NEVER)).then_some((delay, stream));
    }

    fn cancel(&mut self, timer: Timer) {
        self.0[timer.0 as usize] = None;
    }

    fn pace(&mut self, _: Timer, _: f64) {}

    fn is_armed(&self, timer: Timer) -> bool {
        self.0[timer.0 as usize].is_some()
    }

    fn choose(&mut self, _: StreamId, weights: &[f64]) -> usize {
        pick(weights, 0.5)
    }
}
