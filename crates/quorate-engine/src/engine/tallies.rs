//! Time-weighted statistics: the time that each tally spends at each value.
//!
//! While the step cache indexes states, it suffices to accumulate the time per state and evaluate
//! the tallies once per state. Otherwise a tally is re-evaluated after each event that touches it.
//! Both methods give the same nanoseconds.
//!
//! Reference: Law, *Simulation Modeling and Analysis*, 5th ed. (2015), chapter 1.

use super::event_loop::EventLoop;
use crate::automaton::Nanos;

/// Marks a state that has not been visited in this replication.
const UNSEEN: u64 = u64::MAX;

/// Occupancy times of a discrete variable, with its current value and the time of its last update.
#[derive(Clone, Debug)]
struct Occupancy {
    now_at: usize,
    since: Nanos,
    at_ns: Vec<u64>,
}

/// Accumulates the occupancy times of all tallies during simulation.
pub struct Tallies {
    from: Nanos,
    /// Occupancy of each tally.
    levels: Vec<Occupancy>,
    /// Bit index of the first tally among the measures.
    first: usize,
    /// The tallies among the measures, one bit each.
    bits: u64,
    /// Time per state, while states have indices.
    state_times: Option<StateTimes>,
}

/// Occupancy times by state index.
#[derive(Clone, Debug)]
struct StateTimes {
    /// Epoch of the event loop in which the indices are valid.
    epoch: u32,
    states: Occupancy,
    /// Indices of the visited states.
    seen: Vec<usize>,
    /// Tally values, one row per visited state.
    readings: Vec<usize>,
}

impl Tallies {
    /// Tallies that count from `warm_up` on.
    pub fn new(warm_up: Nanos) -> Tallies {
        Tallies {
            from: warm_up,
            levels: Vec::new(),
            first: 0,
            bits: 0,
            state_times: None,
        }
    }

    /// Starts a replication from the initial state.
    pub fn begin<const W: usize>(&mut self, event_loop: &EventLoop<'_, W>) {
        let model = event_loop.model();
        self.levels = model
            .tallies()
            .iter()
            .map(|tally| Occupancy {
                now_at: tally.of.value(event_loop.state()) as usize,
                since: self.from,
                at_ns: vec![0; tally.limit as usize + 1],
            })
            .collect();
        self.first = model.services().len();
        self.bits = model.tally_bits();
        self.state_times = None;
        if event_loop.counts_states() && self.bits != 0 {
            self.state_times = Some(StateTimes {
                epoch: event_loop.epoch(),
                states: Occupancy {
                    now_at: 0,
                    since: self.from,
                    at_ns: Vec::new(),
                },
                seen: Vec::new(),
                readings: Vec::new(),
            });
            self.enter(event_loop);
        }
    }

    /// Updates the times after an event that touched these measures.
    // Always inlined: this is the hottest code after the event itself.
    #[inline(always)]
    pub fn follow<const W: usize>(&mut self, event_loop: &EventLoop<'_, W>, touched: u64) {
        let Some(state_times) = &mut self.state_times else {
            if touched & self.bits != 0 {
                self.read(event_loop, touched & self.bits);
            }
            return;
        };
        state_times.states.accumulate_until(event_loop.now());
        let number = event_loop.number();
        if is_seen(&state_times.states.at_ns, number) && state_times.epoch == event_loop.epoch() {
            state_times.states.now_at = number;
        } else {
            self.enter(event_loop);
        }
    }

    /// Simulates cached renewals in the fast loop, where only tallies need updating.
    #[inline(never)]
    pub(super) fn renew<const W: usize>(&mut self, event_loop: &mut EventLoop<'_, W>, end: Nanos) {
        let Some(StateTimes { states, .. }) = &mut self.state_times else {
            return event_loop.renew(end, |_, _| true);
        };
        let (at_ns, mut now_at, mut since) = (&mut states.at_ns[..], states.now_at, states.since.0);
        event_loop.renew(
            end,
            #[inline(always)]
            |now, next| {
                if !is_seen(at_ns, next) {
                    return false;
                }
                let now = since.max(now.0);
                at_ns[now_at] += now - since;
                (now_at, since) = (next, now);
                true
            },
        );
        (states.now_at, states.since) = (now_at, Nanos(since));
    }

    /// Handles a state not yet visited in this replication, or the end of an epoch.
    #[cold]
    #[inline(never)]
    fn enter<const W: usize>(&mut self, event_loop: &EventLoop<'_, W>) {
        let Some(mut state_times) = self.state_times.take() else {
            return;
        };
        if state_times.epoch != event_loop.epoch() {
            state_times.flush(&mut self.levels);
            state_times.epoch = event_loop.epoch();
        }
        let tallies = event_loop.model().tallies();
        let number = event_loop.number();
        if event_loop.counts_states() {
            let at_ns = &mut state_times.states.at_ns;
            at_ns.resize(at_ns.len().max(number + 1), UNSEEN);
            at_ns[number] = 0;
            state_times.seen.push(number);
            for tally in tallies {
                state_times
                    .readings
                    .push(tally.of.value(event_loop.state()) as usize);
            }
            state_times.states.now_at = number;
            self.state_times = Some(state_times);
        } else {
            state_times.flush(&mut self.levels);
            for (level, tally) in self.levels.iter_mut().zip(tallies) {
                level.now_at = tally.of.value(event_loop.state()) as usize;
                level.since = state_times.states.since;
            }
        }
    }

    /// Reads the tallies that an event has touched.
    #[inline(never)]
    fn read<const W: usize>(&mut self, event_loop: &EventLoop<'_, W>, mut touched: u64) {
        while touched != 0 {
            let index = touched.trailing_zeros() as usize - self.first;
            touched &= touched - 1;
            let value = event_loop.model().tallies()[index]
                .of
                .value(event_loop.state()) as usize;
            self.levels[index].change(value, event_loop.now());
        }
    }

    /// Ends the replication and returns the time at each value of each tally.
    pub fn finish(&mut self, end: Nanos) -> Vec<Vec<u64>> {
        match self.state_times.take() {
            Some(mut state_times) => {
                state_times.states.accumulate_until(end);
                state_times.flush(&mut self.levels);
            }
            None => self
                .levels
                .iter_mut()
                .for_each(|level| level.accumulate_until(end)),
        }
        let levels = self.levels.drain(..);
        levels.map(|level| level.at_ns).collect()
    }
}

#[inline(always)]
fn is_seen(at_ns: &[u64], state: usize) -> bool {
    state < at_ns.len() && at_ns[state] != UNSEEN
}

impl Occupancy {
    fn change(&mut self, value: usize, now: Nanos) {
        if value != self.now_at {
            self.accumulate_until(now);
            self.now_at = value;
        }
    }

    #[inline]
    fn accumulate_until(&mut self, now: Nanos) {
        self.at_ns[self.now_at] += now.since(self.since).0;
        // Time before the measured period does not count.
        self.since = self.since.max(now);
    }
}

impl StateTimes {
    /// Adds the time of each state to the values that the tallies have in it.
    fn flush(&mut self, levels: &mut [Occupancy]) {
        let readings = self.readings.chunks(levels.len());
        for (state, readings) in self.seen.iter().zip(readings) {
            for (level, value) in levels.iter_mut().zip(readings) {
                level.at_ns[*value] += self.states.at_ns[*state];
            }
        }
        self.states.at_ns.clear();
        self.readings.clear();
        self.seen.clear();
    }
}
