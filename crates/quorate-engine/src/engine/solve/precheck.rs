//! Pre-check for an exact chain, by random walks instead of state-space generation.
//!
//! Engine selection asks for an exact chain for every scenario, and usually there is none, so
//! refusal must be cheap. A few walks reveal distributions that are not phase-type and timeouts
//! that can be interrupted. Independent timers give a lower bound on the number of states, and a
//! birthday-collision test detects larger state spaces. See `docs/contributing/algorithms.md`.

use super::diagnosis::{ChainError, approximations};
use super::generate::{Limits, rates, total};
use super::stop::check_cancelled;
use crate::automaton::{Nanos, Timer};
use crate::engine::branch::hash::BuildWordHasher;
use crate::engine::branch::{
    Successor, SuccessorGenerator, Symmetry, TimedState, Wait, Waiting, uniform,
};
use crate::engine::budget;
use crate::model::Model;
use std::collections::HashSet;
use std::hash::BuildHasher;
use std::sync::atomic::AtomicBool;

/// Maximum number of timers examined. Without symmetry, 64 independent ones give 2^64 states.
const MAX_TIMERS: usize = 64;
/// Number of random orders in which timers must behave independently. With fewer, a dependence that
/// shows only in some orders is more easily missed.
const MIN_ORDERS: usize = 8;
/// Number of clock expiries after which a walk counts as never quiescent.
const MAX_CLOCK_STEPS: usize = 100;
/// An interruption counts only if its probability exceeds `Limits::patience` by this factor.
const INTERRUPTION_MARGIN: f64 = 100.0;
/// With at most this many repeated end states, the state space exceeds the limit (error probability
/// about 1e-4).
const MAX_COLLISIONS: usize = 6;
/// Expected number of repeated end states if the state space is exactly at the limit. It sets the
/// sample size: `n` draws from `N` states collide about `n^2 / 2N` times.
const EXPECTED_COLLISIONS: f64 = 25.0;

/// Fails if a quick check shows that there is no exact chain within the limits.
pub fn check_exact<const W: usize>(
    model: &Model<W>,
    limits: &Limits,
    stop: &AtomicBool,
) -> Result<(), ChainError> {
    let mut walker = Walker::new(model, limits, stop);
    walker.exact = true;
    if walker.exceeds_state_limit()? {
        return Err(ChainError::too_many_states(limits.states));
    }
    if walker.bytes > limits.bytes as f64 {
        Err(ChainError::out_of_memory(limits.bytes))
    } else {
        Ok(())
    }
}

/// Whether a quick check shows that the state space exceeds the limits. `false` is inconclusive.
pub fn exceeds_limits<const W: usize>(
    model: &Model<W>,
    limits: &Limits,
    stop: &AtomicBool,
) -> Result<bool, ChainError> {
    Walker::new(model, limits, stop).exceeds_state_limit()
}

/// A timer with its delay in the initial state.
type InitialTimer = (Timer, Wait);

struct Walker<'m, 'l, const W: usize> {
    generator: SuccessorGenerator<'m, W>,
    symmetry: Option<Symmetry<W>>,
    limits: &'l Limits,
    /// Whether any approximation is an error.
    exact: bool,
    stop: &'l AtomicBool,
    seed: u64,
    /// Estimated memory of the counted states, in bytes.
    bytes: f64,
}

impl<'m, 'l, const W: usize> Walker<'m, 'l, W> {
    fn new(model: &'m Model<W>, limits: &'l Limits, stop: &'l AtomicBool) -> Self {
        // Every reaction is a clock here, however long: a phase-type fit would not be exact either.
        let distributions = model.registry().distributions();
        let waiting = Waiting::timed(distributions, Nanos::NEVER, 1, limits.stages);
        let mut generator = SuccessorGenerator::new(model, waiting, 1);
        generator.meter.allow(budget::of_model(model));
        Walker {
            symmetry: Symmetry::of(model),
            generator,
            limits,
            exact: false,
            stop,
            seed: 0,
            bytes: 0.0,
        }
    }

    /// Returns `false` if the work budget ends the check.
    fn exceeds_state_limit(&mut self) -> Result<bool, ChainError> {
        match self.count() {
            Err(ChainError::Interrupted) if self.generator.meter.is_exhausted() => Ok(false),
            result => result,
        }
    }

    fn count(&mut self) -> Result<bool, ChainError> {
        let first = self.generator.begin_drawn(0)?;
        let Some(start) = self.settle(first, 1.0)? else {
            return Ok(false);
        };
        let independent = self.independent(&start)?;
        let mut states = f64::INFINITY;
        let mut ends = HashSet::new();
        let mut drawn = 0;
        let wanted = (2.0 * EXPECTED_COLLISIONS * self.limits.states as f64).sqrt() as usize;
        while drawn < MIN_ORDERS || (drawn < wanted && drawn - ends.len() <= MAX_COLLISIONS) {
            let order = self.shuffled(&independent);
            let Some(mut end) = self.fire_in_order(&start, &order)? else {
                return Ok(false);
            };
            let local_states = independent
                .iter()
                .map(|timer| (*timer, self.local_states(*timer, &end)));
            states = states.min(self.combinations(&start, local_states.collect()));
            self.bytes = states * start.bytes() as f64;
            if let Some(symmetry) = &self.symmetry {
                symmetry.settle(&mut end);
            }
            ends.insert(BuildWordHasher::default().hash_one(&end));
            drawn += 1;
            if drawn >= MIN_ORDERS && states > self.limits.states as f64 {
                return Ok(true);
            }
        }
        // Few collisions mean many end states, e.g. because a queue remembers the order of arrival.
        Ok(drawn - ends.len() <= MAX_COLLISIONS)
    }

    fn next_seed(&mut self) -> u64 {
        self.seed += 1 << 32;
        self.seed
    }

    /// Runs clocks until the state is quiescent; `None` if that takes too long. `weight` is the
    /// probability of the path so far.
    fn settle(
        &mut self,
        first: Successor<W>,
        mut weight: f64,
    ) -> Result<Option<TimedState<W>>, ChainError> {
        let mut now = first;
        for _ in 0..MAX_CLOCK_STEPS {
            check_cancelled(self.stop)?;
            weight *= now.probability;
            let left = now.situation.next_clock().map(|(left, _)| left);
            if self.exact {
                let rate = total(&rates(&self.generator, &now.situation));
                let interrupted = weight * rate * left.map_or(0.0, Nanos::seconds);
                let clearly = interrupted > INTERRUPTION_MARGIN * self.limits.patience;
                let reasons = approximations(self.generator.waiting(), clearly);
                if let Some(reason) = reasons.into_iter().next() {
                    return Err(ChainError::Inexact(reason));
                }
            }
            if left.is_none() {
                return Ok(Some(now.situation));
            }
            let seed = self.next_seed();
            now = self.generator.run_clock_drawn(&now.situation, seed)?;
        }
        Ok(None)
    }

    /// Fires a timer and follows one random path to a quiescent state.
    fn fire(
        &mut self,
        from: &TimedState<W>,
        timer: Timer,
    ) -> Result<Option<TimedState<W>>, ChainError> {
        let rates = rates(&self.generator, from);
        let entry = rates.iter().find(|(other, _)| *other == timer);
        let weight = entry.map_or(0.0, |(_, rate)| rate / total(&rates));
        let seed = self.next_seed();
        let fired = self.generator.fire_drawn(from, timer, seed)?;
        self.settle(fired, weight)
    }

    /// Collects timers whose delay changes once they fire, until their combinations exceed the
    /// state limit.
    fn independent(&mut self, start: &TimedState<W>) -> Result<Vec<InitialTimer>, ChainError> {
        let mut independent = Vec::new();
        for (timer, _) in rates(&self.generator, start).into_iter().take(MAX_TIMERS) {
            let Some(wait) = start.wait_of(timer) else {
                continue;
            };
            let Some(after) = self.fire(start, timer)? else {
                continue;
            };
            if is_same(after.wait_of(timer), wait) {
                continue;
            }
            independent.push(((timer, wait), self.local_states((timer, wait), &after)));
            if self.combinations(start, independent.clone()) > self.limits.states as f64 {
                break;
            }
        }
        Ok(independent.into_iter().map(|(timer, _)| timer).collect())
    }

    /// Fires the timers in this order and returns the final state; `None` if they are not
    /// independent.
    fn fire_in_order(
        &mut self,
        start: &TimedState<W>,
        order: &[InitialTimer],
    ) -> Result<Option<TimedState<W>>, ChainError> {
        let mut now = start.clone();
        for (at, (timer, _)) in order.iter().enumerate() {
            let Some(next) = self.fire(&now, *timer)? else {
                return Ok(None);
            };
            now = next;
            let mut all = order.iter().enumerate();
            let is_independent = all
                .all(|(index, (timer, wait))| is_same(now.wait_of(*timer), *wait) == (index > at));
            if !is_independent {
                return Ok(None);
            }
        }
        Ok(Some(now))
    }

    /// Number of states spanned by independent timers, given the local state count of each. Timers
    /// of interchangeable nodes count as a multiset over their whole symmetry class.
    fn combinations(&self, start: &TimedState<W>, independent: Vec<(InitialTimer, f64)>) -> f64 {
        let kind = |timer| self.symmetry.as_ref()?.kind(timer);
        let mut seen = HashSet::new();
        let local_states = independent
            .into_iter()
            .map(|((timer, wait), local_states)| {
                let Some(class) = kind(timer) else {
                    return local_states;
                };
                if !seen.insert(class) {
                    return 1.0;
                }
                let all = start.pending.iter();
                let symmetric =
                    all.filter(|p| is_same(Some(p.wait), wait) && kind(p.timer) == Some(class));
                let count = symmetric.count() as f64;
                (1..local_states as u32)
                    .map(|i| (count + f64::from(i)) / f64::from(i))
                    .product()
            });
        local_states.product()
    }

    /// Number of phases of a timer before it fires, plus those after.
    fn local_states(&self, (timer, wait): InitialTimer, after: &TimedState<W>) -> f64 {
        let stages = |wait| match wait {
            Some(Wait::Stage(fit, _)) => self.generator.waiting().fit(fit).phases.stages.len(),
            _ => 1,
        };
        (stages(Some(wait)) + stages(after.wait_of(timer))) as f64
    }

    fn shuffled(&mut self, independent: &[InitialTimer]) -> Vec<InitialTimer> {
        let mut state = self.next_seed();
        let mut order = independent.to_vec();
        for last in (1..order.len()).rev() {
            let other = (uniform(&mut state) * (last + 1) as f64) as usize;
            order.swap(last, other);
        }
        order
    }
}

/// Whether both are phases of the same fit.
fn is_same(wait: Option<Wait>, start: Wait) -> bool {
    match (wait, start) {
        (Some(Wait::Stage(fit, _)), Wait::Stage(other, _)) => fit == other,
        _ => false,
    }
}
