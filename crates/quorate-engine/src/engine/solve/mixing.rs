//! Interval measures of a rapidly mixing chain, by a deviation-matrix correction to the steady
//! state.
//!
//! Let `p` be the steady-state distribution, `a` its likeliest state, and `T(v)` the expected time
//! in each state before hitting `a` from the initial distribution `v`. Over a long horizon `L`, the
//! expected time in each state is
//!
//! `time(v, L) = p L + T(v) - T(p) + p (sum T(p) - sum T(v))`
//!
//! because chains started from `v` and from `p` behave alike after hitting `a`. Each `T` is solved
//! without subtraction, on the chain that restarts from `v` at `a`. The final subtraction is per
//! state and of the order of a few repair times, so rare states keep their relative accuracy.
//!
//! Mixing is proved, not assumed. Let `h` be the longest mean hitting time of `a` and `q` its exit
//! rate. From any state the chain is in `a` after `2h` with probability `m >= exp(-2hq) / 2`
//! (Markov's inequality). So after `k` such periods two initial distributions differ by at most
//! `(1 - m)^k` (Doeblin's condition). The method declines unless that is far below the smallest
//! state probability.
//!
//! Reference: Meyer, "The role of the group generalized inverse in the theory of finite Markov
//! chains" (1975).

use super::chain::support;
use super::stationary::{Components, visits_around};
use super::stop::Stopped;
use std::sync::atomic::AtomicBool;

/// Expected seconds in each state, and the distribution at the end.
pub type Followed = (Vec<f64>, Vec<f64>);

/// Maximum number of states, limited because the restart row is dense.
const MAX_STATES: usize = 5000;
/// Largest allowed mixing error, as a fraction of the smallest state probability. It is close to
/// the rounding error of `f64`.
const MAX_MIXING_ERROR: f64 = 1e-15;
/// Largest allowed ratio of the sum of absolute terms to their result: two digits may cancel.
const MAX_CANCELLATION: f64 = 100.0;

/// Precomputed hitting times and mixing bound of a chain.
pub struct Mixing<'c> {
    rates: &'c [Vec<(u32, f64)>],
    steady: &'c [f64],
    /// The state with the highest steady-state probability.
    anchor: u32,
    /// Expected time in each state before hitting `anchor`, starting from the steady state.
    from_steady: Vec<f64>,
    /// Time after which the chain is in `anchor` with probability at least `reached`, in seconds.
    step_s: f64,
    reached: f64,
    stop: &'c AtomicBool,
}

impl<'c> Mixing<'c> {
    /// Analyses a chain with these rates and steady-state probabilities. Returns `None` if it is
    /// too large, absorbing, or has several closed classes.
    pub fn of(
        rates: &'c [Vec<(u32, f64)>],
        steady: &'c [f64],
        stop: &'c AtomicBool,
    ) -> Result<Option<Self>, Stopped> {
        let states = 0..rates.len();
        let Some(anchor) = states.max_by(|a, b| steady[*a].total_cmp(&steady[*b])) else {
            return Ok(None);
        };
        let anchor = anchor as u32;
        let leaves: f64 = rates[anchor as usize].iter().map(|(_, rate)| rate).sum();
        let one_part = Components::of(rates).closed.len() == 1;
        if rates.len() > MAX_STATES || leaves == 0.0 || !one_part {
            return Ok(None);
        }
        let step_s = 2.0 * max_hitting_time(rates, anchor, stop)?;
        Ok(Some(Mixing {
            rates,
            steady,
            anchor,
            from_steady: times_until_hit(rates, anchor, steady, stop)?,
            step_s,
            reached: 0.5 * (-step_s * leaves).exp(),
            stop,
        }))
    }

    /// Whether the chain has mixed after `time_s`, judged by the steady-state probabilities alone.
    pub fn may_forget(&self, time_s: f64) -> bool {
        let shares = self.steady.iter().filter(|share| **share > 0.0);
        let smallest = shares.copied().fold(1.0, f64::min);
        self.log_mixing_error(time_s) < (MAX_MIXING_ERROR * smallest).ln()
    }

    /// Expected seconds in each state during `time_s`, and the final distribution. `None` if the
    /// chain has not mixed by then.
    pub fn from(&self, start: &[f64], time_s: f64) -> Result<Option<Followed>, Stopped> {
        let from_start = times_until_hit(self.rates, self.anchor, start, self.stop)?;
        let sum_start: f64 = from_start.iter().sum();
        let sum_steady: f64 = self.from_steady.iter().sum();
        let longer = sum_steady - sum_start;
        let mut time = vec![0.0; start.len()];
        for state in 0..start.len() {
            let (p, once) = (self.steady[state], from_start[state]);
            time[state] = p * (time_s + longer) + (once - self.from_steady[state]);
            let terms = p * (time_s + sum_steady + sum_start) + once + self.from_steady[state];
            if terms > MAX_CANCELLATION * time[state] {
                return Ok(None);
            }
        }
        let seen = time.iter().map(|time| time / time_s);
        let smallest = seen
            .chain(self.steady.iter().copied())
            .filter(|share| *share > 0.0)
            .fold(1.0, f64::min);
        let mixed = self.log_mixing_error(time_s) < (MAX_MIXING_ERROR * smallest).ln();
        Ok(mixed.then(|| (time, self.steady.to_vec())))
    }

    /// Logarithm of a bound on the influence of the initial distribution after `time_s`: on any
    /// state probability, and on the later time in a state as a fraction of `time_s`.
    fn log_mixing_error(&self, time_s: f64) -> f64 {
        let steps = (time_s / self.step_s).floor();
        let beyond = self.step_s / self.reached / time_s;
        steps * (-self.reached).ln_1p() + beyond.max(1.0).ln()
    }
}

/// Expected seconds in each state before hitting `state`, from the distribution `start`.
fn times_until_hit(
    rates: &[Vec<(u32, f64)>],
    state: u32,
    start: &[f64],
    stop: &AtomicBool,
) -> Result<Vec<f64>, Stopped> {
    let mut rows = rates.to_vec();
    rows[state as usize] = others(start, state);
    if rows[state as usize].is_empty() {
        return Ok(vec![0.0; rates.len()]);
    }
    let mut times = visits_around(rows, state, stop)?.visits;
    times[state as usize] = 0.0;
    Ok(times)
}

fn others(start: &[f64], state: u32) -> Vec<(u32, f64)> {
    support(start).filter(|(to, _)| *to != state).collect()
}

/// Longest mean hitting time of `state` from any other state.
///
/// Uses the time reversal of the chain that restarts uniformly at `state`. With `y` its expected
/// times, the reversed chain goes from `i` to `j` at rate `y_j r_ji / y_i`. The hitting time from
/// `i` is its expected time in `i`, started from `y`, divided by `y_i`.
fn max_hitting_time(
    rates: &[Vec<(u32, f64)>],
    state: u32,
    stop: &AtomicBool,
) -> Result<f64, Stopped> {
    let anywhere = vec![1.0 / rates.len() as f64; rates.len()];
    let times = times_until_hit(rates, state, &anywhere, stop)?;
    let mut reversed: Vec<Vec<(u32, f64)>> = vec![Vec::new(); rates.len()];
    for (from, row) in rates.iter().enumerate() {
        for (to, rate) in row {
            if from as u32 != state && *to != state {
                let rate = times[from] * rate / times[*to as usize];
                reversed[*to as usize].push((from as u32, rate));
            }
        }
    }
    for (to, p) in others(&anywhere, state) {
        reversed[to as usize].push((state, p / times[to as usize]));
    }
    reversed[state as usize] = others(&times, state);
    let ways = visits_around(reversed, state, stop)?.visits;
    let longest = ways.iter().zip(&times).enumerate();
    Ok(longest
        .filter(|(from, _)| *from as u32 != state)
        .map(|(_, (sum, time))| sum / time)
        .fold(0.0, f64::max))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::solve::stop::NEVER_CANCELLED;

    #[test]
    fn the_hitting_time_of_a_ladder_is_the_sum_of_its_sojourns() {
        // A ladder that descends at rates 5, 3 and 2, and returns to the top from the bottom.
        let rates = vec![
            vec![(3, 1.0)],
            vec![(0, 2.0)],
            vec![(1, 3.0)],
            vec![(2, 5.0)],
        ];
        let exact = 1.0 / 2.0 + 1.0 / 3.0 + 1.0 / 5.0;
        let result = max_hitting_time(&rates, 0, &NEVER_CANCELLED).expect("never cancelled");
        assert!((result / exact - 1.0).abs() < 1e-14);
    }

    #[test]
    fn a_two_state_chain_mixes_at_the_sum_of_its_rates() {
        let (fails, repairs) = (1e-3, 0.1);
        let rates = vec![vec![(1, fails)], vec![(0, repairs)]];
        let down = fails / (fails + repairs);
        let steady = [1.0 - down, down];
        let mixing = Mixing::of(&rates, &steady, &NEVER_CANCELLED).expect("never cancelled");
        let mixing = mixing.expect("one part");
        let follow = |start: &[f64], time_s| mixing.from(start, time_s).expect("never cancelled");
        assert!(follow(&[1.0, 0.0], 500.0).is_none(), "too early");
        for (begins_up, sign) in [(1.0, -1.0), (0.0, 1.0)] {
            let start = [begins_up, 1.0 - begins_up];
            let (time, end) = follow(&start, 20_000.0).expect("late");
            let share = if sign < 0.0 { down } else { 1.0 - down };
            let exact = down * 20_000.0 + sign * share / (fails + repairs);
            assert!((time[1] / exact - 1.0).abs() < 1e-14, "{time:?} {exact}");
            assert_eq!(end, steady);
        }
    }
}
