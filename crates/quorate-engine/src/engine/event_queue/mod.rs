//! Event queue: a 4-ary tournament tree with one leaf per timer.
//!
//! The number of timers is fixed, so arming, re-arming and cancelling each update one path from a
//! leaf to the root and leave no stale entries. Four children per node halve the depth, and the
//! minimum of the three siblings does not depend on the new key. `cargo bench` compares the tree
//! with a binary heap with lazy cancellation.
//!
//! In a large design nearly all events come from a few short timers. They bypass the tree in a
//! small sorted list.
//!
//! A key holds the time and then the arming number, so simultaneous events fire in insertion order.
//!
//! A timer with a rate multiplier has a side record of its remaining time at the normal rate. The
//! record names its arming, so re-arming invalidates it at no cost. A suspended timer stays in the
//! queue at time `NEVER`.
//!
//! Reference: Knuth, *The Art of Computer Programming*, vol. 3, 2nd ed. (1998), section 5.4.1
//! (selection trees).

mod key;
mod short_list;
mod tournament;

use crate::automaton::{Nanos, Timer};
use crate::model::MAX_TIMERS;
use key::Key;
use short_list::ShortDelayList;
use tournament::{min_of_four, update_path};

/// The timer index must fit in the lower 24 bits of a key.
const _: () = assert!(MAX_TIMERS == 1 << 24);
/// Maximum number of armings in one replication: a key has 40 bits for their number.
pub const MAX_ARMINGS: u64 = 1 << 40;

/// Sentinel for "no timer".
const NO_TIMER: Timer = Timer(u32::MAX);

/// Models with more timers than this use the short-delay list, and memoise calls instead of whole
/// steps. Up to 16, the tree has only two levels.
pub(super) const FEW_TIMERS: usize = 16;
/// Delays below this go into the short-delay list while it has room. Ten minutes lies above the usual
/// protocol timeouts, and below the usual repair times.
const SHORT_DELAY: Nanos = Nanos(600 * Nanos::SECOND.0);

/// Rate multiplier of a timer, with its remaining time.
#[derive(Clone, Copy, Debug, Default)]
struct RateChange {
    /// Arming that this record belongs to; any later arming invalidates it.
    arming: u64,
    /// Rate multiplier; 0 suspends the timer.
    factor: f64,
    /// Remaining time at the normal rate, as of `since`.
    rest: Nanos,
    since: Nanos,
}

/// The pending timers of one replication.
#[derive(Clone, Debug)]
pub struct EventQueue {
    /// Tree nodes, root first. The winner of match `m > 0` is stored at position `m - 1`, and the
    /// leaves start at `leaves`. Position `p` is slot `p % 4` of match `p / 4`.
    matches: Vec<[Key; 4]>,
    leaves: usize,
    /// Smallest key in the tree.
    winner: Key,
    /// Short-delay list. The leaves of listed timers are idle.
    short_list: ShortDelayList,
    /// Whether each timer is in that list.
    in_short_list: Vec<bool>,
    /// Delays below this go into that list.
    short_below: Nanos,
    /// Timer whose event is being handled. It is not armed, but still occupies its leaf.
    firing: Timer,
    armings: u64,
    now: Nanos,
    /// Rate records, indexed by timer and grown on demand: most queues have none to copy.
    rate_changes: Vec<RateChange>,
}

impl EventQueue {
    /// Creates an empty queue for `timers` timers, at time zero.
    pub fn new(timers: usize) -> EventQueue {
        // Each match consumes four positions and fills one.
        let matches = timers.saturating_sub(1).div_ceil(3).max(1);
        let has_list = timers > FEW_TIMERS;
        let mut queue = EventQueue {
            matches: vec![[Key::idle(0); 4]; matches],
            leaves: matches - 1,
            winner: Key::idle(0),
            short_list: ShortDelayList::new(),
            in_short_list: vec![false; if has_list { timers } else { 0 }],
            short_below: if has_list { SHORT_DELAY } else { Nanos::ZERO },
            firing: NO_TIMER,
            armings: 0,
            now: Nanos::ZERO,
            rate_changes: Vec::new(),
        };
        queue.clear();
        queue
    }

    /// Copies a queue with the same number of timers, reusing the allocations.
    pub fn copy_from(&mut self, other: &EventQueue) {
        self.matches.clone_from(&other.matches);
        self.rate_changes.clone_from(&other.rate_changes);
        self.leaves = other.leaves;
        self.winner = other.winner;
        self.short_list.copy_from(&other.short_list);
        self.in_short_list.clone_from(&other.in_short_list);
        self.short_below = other.short_below;
        self.firing = other.firing;
        self.armings = other.armings;
        self.now = other.now;
    }

    /// Expiry time of a pending timer.
    #[inline]
    pub fn time_of(&self, timer: Timer) -> Option<Nanos> {
        let key = self.key(timer);
        (!key.is_idle()).then_some(Nanos(key.time))
    }

    /// Cancels all timers and resets the clock to zero.
    pub fn clear(&mut self) {
        for (index, key) in self.matches.as_flattened_mut().iter_mut().enumerate() {
            *key = Key::idle(index);
        }
        for number in (1..self.matches.len()).rev() {
            let winner = min_of_four(&self.matches[number]);
            let index = number - 1;
            self.matches[index / 4][index % 4] = winner;
        }
        self.winner = min_of_four(&self.matches[0]);
        self.short_list.clear();
        self.in_short_list.fill(false);
        self.firing = NO_TIMER;
        self.rate_changes.clear();
        self.armings = 0;
        self.now = Nanos::ZERO;
    }

    /// Time of the current event.
    #[inline]
    pub fn now(&self) -> Nanos {
        self.now
    }

    /// Moves the clock without an event, e.g. to an entry of a fault script.
    pub fn advance_to(&mut self, time: Nanos) {
        self.now = self.now.max(time);
    }

    /// Arms a timer to expire after `delay`. A delay of `NEVER` leaves it unarmed.
    // Always inlined into the few call sites: a call would spill all registers.
    #[inline(always)]
    pub fn arm(&mut self, timer: Timer, delay: Nanos) {
        self.start(timer, delay);
    }

    /// Arms a timer and returns whether it is now pending.
    #[inline(always)]
    pub(super) fn start(&mut self, timer: Timer, delay: Nanos) -> bool {
        if self.firing == timer {
            self.firing = NO_TIMER;
        }
        self.armings += 1;
        // The sum of two times cannot overflow.
        let time = self.now.0 + delay.0;
        if time >= Nanos::NEVER.0 {
            self.dequeue(timer);
            return false;
        }
        let key = Key::new(time, self.armings, timer);
        self.unlist(timer);
        if delay < self.short_below && self.short_list.has_room() {
            self.list(timer, key);
        } else {
            self.set_leaf(timer, key);
        }
        true
    }

    /// Fast path of [`Self::start`] for a timer known to be unarmed.
    #[inline(always)]
    pub(super) fn start_idle(&mut self, timer: Timer, delay: Nanos) -> bool {
        debug_assert!(!self.is_armed(timer));
        let time = self.now.0 + delay.0;
        let is_usual = delay < self.short_below && time < Nanos::NEVER.0 && timer != self.firing;
        if !(is_usual && self.short_list.has_room()) {
            return self.start_slow(timer, delay);
        }
        self.armings += 1;
        self.in_short_list[timer.0 as usize] = true;
        self.short_list.insert(Key::new(time, self.armings, timer));
        true
    }

    #[inline(never)]
    fn start_slow(&mut self, timer: Timer, delay: Nanos) -> bool {
        self.start(timer, delay)
    }

    #[inline(always)]
    fn list(&mut self, timer: Timer, key: Key) {
        if !self.slot(timer).is_idle() {
            self.clear_leaf(timer);
        }
        self.in_short_list[timer.0 as usize] = true;
        self.short_list.insert(key);
    }

    #[inline]
    fn is_listed(&self, timer: Timer) -> bool {
        self.in_short_list.get(timer.0 as usize) == Some(&true)
    }

    /// Removes a timer from the short-delay list; returns false if it was not there.
    #[inline(always)]
    fn unlist(&mut self, timer: Timer) -> bool {
        if !self.is_listed(timer) {
            return false;
        }
        self.in_short_list[timer.0 as usize] = false;
        self.short_list.remove(timer);
        true
    }

    /// Cancels a timer if it is armed.
    #[inline]
    pub fn cancel(&mut self, timer: Timer) {
        if self.is_armed(timer) {
            self.dequeue(timer);
        }
    }

    // Never inlined: nearly all timers that a protocol cancels are not armed.
    #[inline(never)]
    fn dequeue(&mut self, timer: Timer) {
        if !self.unlist(timer) {
            self.clear_leaf(timer);
        }
    }

    #[inline(never)]
    fn clear_leaf(&mut self, timer: Timer) {
        let index = self.leaves + timer.0 as usize;
        self.set_leaf(timer, Key::idle(index));
    }

    /// Whether a timer is pending. The timer that is firing is not.
    #[inline]
    pub fn is_armed(&self, timer: Timer) -> bool {
        self.firing != timer && (self.is_listed(timer) || !self.slot(timer).is_idle())
    }

    /// Sets the rate multiplier of an armed timer and rescales its remaining time; 0 suspends it.
    /// Arming a timer resets its multiplier to 1.
    pub fn pace(&mut self, timer: Timer, factor: f64) {
        debug_assert!(factor >= 0.0 && factor.is_finite());
        if !self.is_armed(timer) {
            return;
        }
        let key = self.key(timer);
        let Some((rest, before)) = self.rest(timer) else {
            return;
        };
        if factor == before {
            return;
        }
        let time = if factor == 1.0 {
            self.now + rest
        } else {
            // `min` maps an infinite or NaN quotient (0/0) to `NEVER`.
            let stretched = (rest.0 as f64 / factor + 0.5).min(Nanos::NEVER.0 as f64);
            self.now + Nanos(stretched as u64)
        };
        if self.rate_changes.len() <= timer.0 as usize {
            self.rate_changes
                .resize(timer.0 as usize + 1, RateChange::default());
        }
        self.rate_changes[timer.0 as usize] = RateChange {
            arming: key.number(),
            factor,
            rest,
            since: self.now,
        };
        let key = Key {
            time: time.0,
            ..key
        };
        self.unlist(timer);
        self.set_leaf(timer, key);
    }

    /// Remaining time of a pending timer at the normal rate, and its rate multiplier.
    pub fn rest(&self, timer: Timer) -> Option<(Nanos, f64)> {
        let key = self.key(timer);
        if key.is_idle() {
            return None;
        }
        let pace = self.rate_changes.get(timer.0 as usize);
        let Some(pace) = pace.filter(|pace| pace.arming == key.number()) else {
            return Some((Nanos(key.time).since(self.now), 1.0));
        };
        let passed = self.now.since(pace.since);
        let used = if pace.factor == 1.0 {
            passed.0
        } else {
            (passed.0 as f64 * pace.factor + 0.5) as u64
        };
        Some((pace.rest.since(Nanos(used)), pace.factor))
    }

    /// Time and timer of the next event.
    #[inline]
    pub fn peek(&self) -> Option<(Nanos, Timer)> {
        self.peek_before(Nanos::NEVER)
    }

    /// Arming number of the next event.
    pub fn next_arming(&self) -> u64 {
        self.next().number()
    }

    /// Number of armings so far. They are numbered from 1.
    pub fn armings(&self) -> u64 {
        self.armings
    }

    /// Time and timer of the next event, if it is before `end` (at most `NEVER`).
    #[inline]
    pub fn peek_before(&self, end: Nanos) -> Option<(Nanos, Timer)> {
        debug_assert!(end <= Nanos::NEVER);
        let next = self.next();
        (Nanos(next.time) < end).then_some((Nanos(next.time), next.timer()))
    }

    #[inline(always)]
    fn next(&self) -> Key {
        let short_list = self.short_list.next();
        let is_first = short_list.time < self.winner.time
            || short_list.time == self.winner.time && short_list.arming < self.winner.arming;
        if is_first { short_list } else { self.winner }
    }

    /// Advances the clock to the event returned by [`Self::peek`]. The timer keeps its leaf until
    /// it is re-armed or [`Self::end_event`] is called: most events re-arm their own timer, which
    /// then costs one tree update instead of two.
    #[inline]
    pub fn begin_event(&mut self, time: Nanos, timer: Timer) {
        self.now = time;
        self.firing = timer;
    }

    /// Pops the firing timer from the short-delay list at once, so that insertions during the event
    /// need not shift it.
    #[inline(always)]
    pub(super) fn pop_firing(&mut self, timer: Timer) {
        if let Some(in_short_list @ true) = self.in_short_list.get_mut(timer.0 as usize) {
            *in_short_list = false;
            self.short_list.pop();
            self.firing = NO_TIMER;
        }
    }

    /// Removes the timer that has just fired, unless the event re-armed it.
    #[inline(always)]
    pub fn end_event(&mut self) {
        if self.firing != NO_TIMER {
            let timer = std::mem::replace(&mut self.firing, NO_TIMER);
            if !self.unlist(timer) {
                self.clear_leaf(timer);
            }
        }
    }

    /// Fast loop for events before `end` that only re-arm their own timer. Runs while `renew`
    /// returns the next delay. Requires a queue without a short-delay list.
    #[inline(always)]
    pub(super) fn renew(
        &mut self,
        end: Nanos,
        mut renew: impl FnMut(Nanos, Timer) -> Option<Nanos>,
    ) {
        debug_assert!(self.in_short_list.is_empty());
        let (mut next, mut now, mut armings) = (self.winner, self.now, self.armings);
        let (matches, leaves) = (&mut self.matches[..], self.leaves);
        while next.time < end.0
            && let Some(delay) = renew(Nanos(next.time), next.timer())
        {
            now = Nanos(next.time);
            armings += 1;
            let (timer, time) = (next.timer().0, next.time + delay.0);
            let index = leaves + timer as usize;
            let key = if time < Nanos::NEVER.0 {
                Key::new(time, armings, Timer(timer))
            } else {
                Key::idle(index)
            };
            next = update_path(matches, index, key).unwrap_or(next);
        }
        (self.winner, self.now, self.armings) = (next, now, armings);
    }

    /// Key of a timer, from the list or the tree.
    #[inline]
    fn key(&self, timer: Timer) -> Key {
        if !self.is_listed(timer) {
            return self.slot(timer);
        }
        self.short_list.key(timer)
    }

    /// Key in the leaf of a timer.
    #[inline]
    fn slot(&self, timer: Timer) -> Key {
        let index = self.leaves + timer.0 as usize;
        self.matches[index / 4][index % 4]
    }

    /// Writes the leaf of a timer and updates its path to the root.
    #[inline(always)]
    fn set_leaf(&mut self, timer: Timer, key: Key) {
        if let Some(winner) = update_path(&mut self.matches, self.leaves + timer.0 as usize, key) {
            self.winner = winner;
        }
    }
}

/// Shortens a remaining lifetime that would outlast the clock, so that its timer stays in the queue, beyond the end
/// of any run. Otherwise the sampled value would decide whether the timer can be forced, which biases the estimate.
#[inline]
pub(super) fn within_clock(rest: Nanos, elapsed: Nanos) -> Nanos {
    rest.min(Nanos(Nanos::NEVER.0 - 1).since(elapsed))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn drain(queue: &mut EventQueue) -> Vec<(u64, u32)> {
        let mut seen = Vec::new();
        while let Some((time, timer)) = queue.peek() {
            queue.begin_event(time, timer);
            queue.end_event();
            seen.push((time.0, timer.0));
        }
        seen
    }

    #[test]
    fn ties_are_broken_by_insertion_order() {
        let mut queue = EventQueue::new(5);
        for timer in [3, 1, 4, 0] {
            queue.arm(Timer(timer), Nanos(10));
        }
        queue.arm(Timer(2), Nanos(5));
        assert_eq!(
            drain(&mut queue),
            vec![(5, 2), (10, 3), (10, 1), (10, 4), (10, 0)]
        );
    }

    #[test]
    fn a_timer_that_has_just_fired_runs_only_if_it_is_armed_again() {
        let mut queue = EventQueue::new(6);
        queue.arm(Timer(0), Nanos(1));
        queue.arm(Timer(5), Nanos(9));
        queue.begin_event(Nanos(1), Timer(0));
        assert!(!queue.is_armed(Timer(0)));
        queue.cancel(Timer(0));
        queue.pace(Timer(0), 2.0);
        queue.end_event();
        assert_eq!(queue.peek(), Some((Nanos(9), Timer(5))));
        queue.begin_event(Nanos(9), Timer(5));
        queue.arm(Timer(5), Nanos(2));
        assert!(queue.is_armed(Timer(5)));
        queue.end_event();
        assert_eq!(queue.peek(), Some((Nanos(11), Timer(5))));
    }

    #[test]
    fn a_suspended_timer_keeps_its_remaining_time() {
        let mut queue = EventQueue::new(2);
        queue.arm(Timer(0), Nanos(10));
        queue.advance_to(Nanos(4));
        queue.pace(Timer(0), 0.0);
        assert_eq!(queue.peek(), None);
        assert!(queue.is_armed(Timer(0)));
        queue.advance_to(Nanos(100));
        assert_eq!(queue.rest(Timer(0)), Some((Nanos(6), 0.0)));
        queue.pace(Timer(0), 1.0);
        assert_eq!(queue.peek(), Some((Nanos(106), Timer(0))));
    }

    #[test]
    fn a_rate_change_rescales_the_remaining_time() {
        let mut queue = EventQueue::new(1);
        queue.arm(Timer(0), Nanos(100));
        queue.advance_to(Nanos(40));
        queue.pace(Timer(0), 2.0);
        assert_eq!(queue.peek(), Some((Nanos(70), Timer(0))));
        queue.advance_to(Nanos(60));
        queue.pace(Timer(0), 0.1);
        assert_eq!(queue.peek(), Some((Nanos(260), Timer(0))));
        queue.advance_to(Nanos(110));
        queue.pace(Timer(0), 1.0);
        assert_eq!(queue.peek(), Some((Nanos(125), Timer(0))));
        // A tiny multiplier must not overflow.
        queue.pace(Timer(0), 1e-300);
        assert_eq!(queue.peek(), None);
        queue.pace(Timer(0), 1.0);
        assert_eq!(queue.peek(), Some((Nanos(125), Timer(0))));
    }

    #[test]
    fn arming_resets_the_rate_multiplier() {
        let mut queue = EventQueue::new(2);
        queue.pace(Timer(0), 3.0);
        queue.arm(Timer(0), Nanos(9));
        assert_eq!(queue.peek(), Some((Nanos(9), Timer(0))));
        queue.pace(Timer(0), 3.0);
        assert_eq!(queue.peek(), Some((Nanos(3), Timer(0))));
        queue.arm(Timer(0), Nanos(9));
        assert_eq!(queue.peek(), Some((Nanos(9), Timer(0))));
        queue.pace(Timer(0), 0.0);
        queue.cancel(Timer(0));
        assert!(!queue.is_armed(Timer(0)));
        queue.pace(Timer(0), 1.0);
        assert_eq!(queue.peek(), None);
        // A timer armed with `NEVER` has no remaining time to rescale.
        queue.arm(Timer(1), Nanos::NEVER);
        queue.pace(Timer(1), 5.0);
        assert_eq!(queue.peek(), None);
    }

    proptest! {
        /// Elapsed time weighted by the rate multiplier adds up to the delay.
        #[test]
        fn rate_weighted_time_adds_up_to_the_delay(
            delay in 1u64..10_000_000,
            steps in proptest::collection::vec((1u64..1_000_000, 0usize..6), 0..12),
        ) {
            const FACTORS: [f64; 6] = [0.0, 0.25, 0.5, 1.0, 2.0, 3.7];
            let mut queue = EventQueue::new(1);
            queue.arm(Timer(0), Nanos(delay));
            let (mut age, mut factor) = (0.0, 1.0);
            for (pause, next) in &steps {
                let end = Nanos(queue.now().0 + pause);
                if queue.peek_before(end).is_some() {
                    break;
                }
                queue.advance_to(end);
                age += *pause as f64 * factor;
                factor = FACTORS[*next];
                queue.pace(Timer(0), factor);
            }
            if let Some((time, _)) = queue.peek() {
                age += time.since(queue.now()).0 as f64 * factor;
                // Each rate change rounds once.
                let rounding = 4.0 * (steps.len() as f64 + 1.0);
                prop_assert!((age - delay as f64).abs() <= rounding, "{age}");
            } else {
                prop_assert!(factor == 0.0 && age < delay as f64 + 1.0);
            }
        }

        #[test]
        fn the_short_delay_list_does_not_change_the_event_order(
            operations in proptest::collection::vec((0..9, 0u32..70, 0u64..8), 1..400),
        ) {
            let mut both = [EventQueue::new(70), EventQueue::new(70)];
            both[1].short_below = Nanos::ZERO;
            for (operation, timer, size) in operations {
                let (timer, delay) = (Timer(timer), Nanos(size * SHORT_DELAY.0 / 6));
                let [with, without] = both.each_mut().map(|queue| {
                    match (operation, queue.peek()) {
                        (0, _) => queue.cancel(timer),
                        (1, _) => queue.pace(timer, size as f64 / 2.0),
                        (2 | 3, Some((time, next))) => {
                            queue.begin_event(time, next);
                            queue.arm(if operation == 2 { next } else { timer }, delay);
                            queue.end_event();
                        }
                        _ => queue.arm(timer, delay),
                    }
                    (queue.peek(), queue.is_armed(timer), queue.rest(timer))
                });
                prop_assert_eq!(with, without);
            }
            prop_assert_eq!(drain(&mut both[0]), drain(&mut both[1]));
        }

        #[test]
        fn events_come_in_the_order_of_a_sorted_list(
            delays in proptest::collection::vec(0u64..50, 1..40),
            cancelled in proptest::collection::vec(any::<bool>(), 40),
        ) {
            let mut queue = EventQueue::new(delays.len());
            let mut expected = Vec::new();
            for (timer, delay) in delays.iter().enumerate() {
                queue.arm(Timer(timer as u32), Nanos(*delay));
            }
            for (timer, delay) in delays.iter().enumerate() {
                if cancelled[timer] {
                    queue.cancel(Timer(timer as u32));
                } else {
                    expected.push((*delay, timer as u32));
                }
            }
            expected.sort();
            prop_assert_eq!(drain(&mut queue), expected);
        }
    }
}
