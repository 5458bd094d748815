//! Forced transitions: samples the lifetimes of several timers conditional on at least one expiring
//! within a window.
//!
//! Reference: Lewis and Böhm, "Monte Carlo simulation of Markov unreliability models" (1984).

use super::timers::{Age, Timers};
use super::variates::Variates;
use crate::automaton::special::{exp, expm1, log1p};
use crate::automaton::{Nanos, Timer};

/// A timer whose event would reduce the failure distance.
#[derive(Clone, Copy)]
pub(super) struct Candidate {
    timer: Timer,
    age: Age,
    /// Its cumulative hazard at the age that it is known to reach.
    from: f64,
    /// Increase of the cumulative hazard up to the end of the window.
    gain: f64,
}

/// The candidate timers of a window, with their total hazard.
#[derive(Default)]
pub(super) struct Window {
    pub candidates: Vec<Candidate>,
    hazard: f64,
}

impl Window {
    pub fn clear(&mut self) {
        self.candidates.clear();
        self.hazard = 0.0;
    }

    /// Adds a timer to a window of `length_s` seconds.
    pub fn add(&mut self, variates: &Variates, timer: Timer, age: Age, length_s: f64) {
        let lifetime = variates.delays.distribution(age.delay);
        let from = lifetime.hazard(age.floor_s);
        let to = lifetime.hazard(age.age_s + age.pace * length_s);
        let gain = (to - from).max(0.0);
        if gain > 0.0 {
            self.hazard += gain;
            self.candidates.push(Candidate {
                timer,
                age,
                from,
                gain,
            });
        }
    }

    /// Probability that at least one candidate expires in the window.
    pub fn probability(&self) -> f64 {
        -expm1(-self.hazard)
    }

    /// Earliest scheduled expiry of a candidate, if it is before `end`.
    pub fn first(&self, timers: &Timers, end: Nanos) -> Option<Nanos> {
        self.candidates
            .iter()
            .filter_map(|candidate| timers.queue.time_of(candidate.timer))
            .min()
            .filter(|time| *time < end)
    }

    /// Resamples all candidates conditional on at least one expiring in the window, and returns the
    /// earliest expiry.
    ///
    /// First the lowest-index candidate that expires is drawn. Those before it are conditioned to
    /// outlast the window, and those after it are unconstrained. This gives the exact conditional
    /// joint distribution.
    pub fn force(&self, variates: &mut Variates, timers: &mut Timers) -> Nanos {
        let ends = self.draw_first(variates);
        let now = timers.now();
        let mut first = Nanos::NEVER;
        for (index, candidate) in self.candidates.iter().enumerate() {
            let beyond = variates.exponential();
            let hazard = match index.cmp(&ends) {
                std::cmp::Ordering::Less => candidate.from + candidate.gain + beyond,
                std::cmp::Ordering::Equal => {
                    let within = -expm1(-candidate.gain);
                    candidate.from - log1p(-variates.uniform() * within)
                }
                std::cmp::Ordering::Greater => candidate.from + beyond,
            };
            let lifetime = variates.delays.distribution(candidate.age.delay);
            let age_s = lifetime.age_at(hazard).max(candidate.age.floor_s);
            timers.run_out_at(candidate.timer, &candidate.age, age_s);
            first = first.min(timers.queue.time_of(candidate.timer).unwrap_or(first));
        }
        first.max(now)
    }

    fn draw_first(&self, variates: &mut Variates) -> usize {
        let mut left = variates.uniform() * self.probability();
        let mut before = 0.0f64;
        for (index, candidate) in self.candidates.iter().enumerate() {
            let here = exp(-before) * -expm1(-candidate.gain);
            if left < here {
                return index;
            }
            left -= here;
            before += candidate.gain;
        }
        self.candidates.len() - 1
    }
}

/// Resamples the remaining lifetime of a timer, conditional on surviving to `until`.
pub(super) fn resample(variates: &mut Variates, timers: &mut Timers, timer: Timer, until: Nanos) {
    let Some(age) = timers.age(timer) else {
        return;
    };
    let length_s = until.since(timers.now()).seconds();
    let reached_s = (age.age_s + age.pace * length_s).max(age.floor_s);
    let more = variates.exponential();
    let lifetime = variates.delays.distribution(age.delay);
    let age_s = lifetime
        .age_at(lifetime.hazard(reached_s) + more)
        .max(reached_s);
    timers.run_out_at(timer, &age, age_s);
}
