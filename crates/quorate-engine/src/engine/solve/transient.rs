//! Transient solution of a CTMC by uniformisation.
//!
//! If the chain mixes well before the horizon, the expected time in each state is its steady-state
//! share of the horizon plus a constant, from two hitting-time solves ([`super::mixing`]).
//! Otherwise a small chain uses scaling and squaring of the uniformised series, in which no term is
//! negative. A larger one uses plain uniformisation, if that needs few enough steps. All sojourn
//! times are treated as exponential.
//!
//! Reference: Stewart, *Introduction to the Numerical Solution of Markov Chains* (1994), chapter 8.

use super::chain::{Chain, positions, support};
use super::eliminate::Reduction;
use super::mixing::{Followed, Mixing};
use super::stationary::SteadyState;
use super::stop::{NEVER_CANCELLED, Stopped, check_cancelled};
use std::sync::atomic::AtomicBool;

/// Maximum number of tangible states for scaling and squaring, whose cost is cubic: 3.4 million
/// multiplications per matrix product at this size.
const DOUBLING_STATES: usize = 150;
/// The mixing shortcut is tried if the horizon exceeds this many shortest mean sojourn times. Up to
/// there, uniformisation needs a single piece.
const LONG_SPAN: f64 = 100.0;
/// Estimated relative error below which uniformisation extrapolates to the horizon.
const EXTRAPOLATION_TOLERANCE: f64 = 1e-11;
/// Maximum number of multiplications for plain uniformisation.
const MAX_WORK: f64 = 3e9;

/// Transient solution over a time interval.
#[derive(Clone, Debug)]
pub struct Span {
    /// Mean share of the span in each state.
    pub share: Vec<f64>,
    /// Expected visits of each state per second of the span.
    pub visits_per_s: Vec<f64>,
    /// Probability of each state at its end.
    pub at_end: Vec<f64>,
}

/// Solves the interval of `length_s` seconds after a warm-up of `warm_up_s` seconds. `run` is the
/// chain's steady state. Returns `None` if that would take too long.
pub fn span(chain: &Chain, run: &SteadyState, warm_up_s: f64, length_s: f64) -> Option<Span> {
    span_cancellable(chain, run, warm_up_s, length_s, &NEVER_CANCELLED).expect("never cancelled")
}

/// Cancellable form of [`span`].
pub fn span_cancellable(
    chain: &Chain,
    run: &SteadyState,
    warm_up_s: f64,
    length_s: f64,
    stop: &AtomicBool,
) -> Result<Option<Span>, Stopped> {
    let tangible = TangibleChain::of(chain, stop)?;
    let steady: Vec<f64> = tangible
        .states
        .iter()
        .map(|state| run.share[*state as usize])
        .collect();
    let mut at = tangible.start.clone();
    // Plain uniformisation is just as fast for a short interval.
    let is_long = tangible.largest_rate() * length_s > LONG_SPAN;
    let mixing = if is_long {
        Mixing::of(&tangible.rates, &steady, stop)?
    } else {
        None
    };
    let evolve = |at: &[f64], time_s: f64, wanted| -> Result<Option<Followed>, Stopped> {
        if let Some(mixing) = &mixing
            && let Some(settled) = mixing.from(at, time_s)?
        {
            return Ok(Some(settled));
        }
        tangible.evolve(at, time_s, wanted, stop)
    };
    let is_mixed = mixing
        .as_ref()
        .is_some_and(|mixing| mixing.may_forget(length_s));
    if !is_mixed && !tangible.is_affordable(length_s) {
        return Ok(None);
    }
    if warm_up_s > 0.0 {
        let Some((_, later)) = evolve(&at, warm_up_s, Wanted::End)? else {
            return Ok(None);
        };
        at = later;
    }
    let Some((time, at_end)) = evolve(&at, length_s, Wanted::Time)? else {
        return Ok(None);
    };
    let mut span = Span {
        share: vec![0.0; chain.len()],
        visits_per_s: vec![0.0; chain.len() + 1],
        at_end: vec![0.0; chain.len()],
    };
    for (index, state) in tangible.states.iter().enumerate() {
        let state = *state as usize;
        span.share[state] = time[index] / length_s;
        span.visits_per_s[state] = span.share[state] / chain.sojourn_s[state];
        span.at_end[state] = at_end[index];
    }
    if warm_up_s == 0.0 {
        // The start itself may pass through vanishing states.
        span.visits_per_s[chain.len()] = 1.0 / length_s;
    }
    tangible.reduction.count_back(&mut span.visits_per_s);
    span.visits_per_s.truncate(chain.len());
    Ok(Some(span))
}

/// State distribution at the start of a random one of `count` consecutive intervals of `length_s`
/// seconds, after a warm-up. Returns `None` if that would take too long.
pub fn starts(
    chain: &Chain,
    run: &SteadyState,
    warm_up_s: f64,
    length_s: f64,
    count: u32,
    stop: &AtomicBool,
) -> Result<Option<Vec<f64>>, Stopped> {
    let mut at = chain.clone();
    let mut mean = vec![0.0; chain.len()];
    let mut add = |probabilities: &[(u32, f64)], spans: f64| {
        for (state, p) in probabilities {
            mean[*state as usize] += p * spans / f64::from(count);
        }
    };
    if warm_up_s > 0.0 {
        let Some(warm_up) = span_cancellable(&at, run, 0.0, warm_up_s, stop)? else {
            return Ok(None);
        };
        at.start = Vec::from_iter(support(&warm_up.at_end));
    }
    for passed in 0..count {
        add(&at.start, 1.0);
        let Some(span) = span_cancellable(&at, run, 0.0, length_s, stop)? else {
            return Ok(None);
        };
        let next = Vec::from_iter(support(&span.at_end));
        if next == at.start || passed + 1 == count {
            add(&next, f64::from(count - 1 - passed));
            break;
        }
        at.start = next;
    }
    Ok(Some(mean))
}

/// State distribution `time_s` seconds after the start. Returns `None` if that would take too long.
pub fn after(chain: &Chain, time_s: f64, stop: &AtomicBool) -> Result<Option<Vec<f64>>, Stopped> {
    let tangible = TangibleChain::of(chain, stop)?;
    let Some((_, at_end)) = tangible.evolve(&tangible.start, time_s, Wanted::End, stop)? else {
        return Ok(None);
    };
    let mut probabilities = vec![0.0; chain.len()];
    for (state, p) in tangible.states.iter().zip(at_end) {
        probabilities[*state as usize] = p;
    }
    Ok(Some(probabilities))
}

/// Results required from a transient solution.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Wanted {
    /// Expected time in each state, and the final distribution.
    Time,
    /// The final distribution only.
    End,
}

/// The CTMC on the tangible states, those with a positive sojourn time.
struct TangibleChain {
    states: Vec<u32>,
    /// Outgoing rates of each state, per second.
    rates: Vec<Vec<(u32, f64)>>,
    start: Vec<f64>,
    /// Elimination record of the vanishing states. Its last state is the start.
    reduction: Reduction,
}

impl TangibleChain {
    /// Eliminates the vanishing states.
    fn of(chain: &Chain, stop: &AtomicBool) -> Result<TangibleChain, Stopped> {
        let count = chain.len();
        let mut rows = chain.to_rows();
        rows.push(chain.start.clone());
        let mut reduction = Reduction::new(rows);
        for state in (0..count).filter(|i| chain.sojourn_s[*i] == 0.0) {
            check_cancelled(stop)?;
            reduction.remove(state as u32);
        }
        let states: Vec<u32> = (0..count as u32)
            .filter(|i| chain.sojourn_s[*i as usize] > 0.0)
            .collect();
        let local = positions(&states, count, 0);
        let rates = states
            .iter()
            .map(|state| {
                let sojourn_s = chain.sojourn_s[*state as usize];
                let row = reduction.row(*state).iter();
                row.map(|(to, p)| (local[*to as usize], p / sojourn_s))
                    .collect()
            })
            .collect();
        let mut start = vec![0.0; states.len()];
        for (to, p) in reduction.row(count as u32) {
            start[local[*to as usize] as usize] += p;
        }
        Ok(TangibleChain {
            states,
            rates,
            start,
            reduction,
        })
    }

    fn largest_rate(&self) -> f64 {
        let leaving = |row: &Vec<(u32, f64)>| row.iter().map(|(_, rate)| rate).sum::<f64>();
        self.rates.iter().map(leaving).fold(0.0, f64::max)
    }

    /// Whether `time_s` is affordable without the mixing shortcut.
    fn is_affordable(&self, time_s: f64) -> bool {
        let entries: usize = self.rates.iter().map(Vec::len).sum();
        let steps = self.largest_rate() * time_s;
        self.states.len() <= DOUBLING_STATES
            || steps * (entries + self.states.len()) as f64 <= MAX_WORK
    }

    /// Expected seconds in each state during `time_s` (if wanted), and the final distribution.
    fn evolve(
        &self,
        from: &[f64],
        time_s: f64,
        wanted: Wanted,
        stop: &AtomicBool,
    ) -> Result<Option<Followed>, Stopped> {
        let largest = self.largest_rate();
        if largest == 0.0 {
            let stays = from.iter().map(|p| p * time_s).collect();
            return Ok(Some((stays, from.to_vec())));
        }
        if self.states.len() <= DOUBLING_STATES {
            check_cancelled(stop)?;
            return Ok(Some(self.scale_and_square(from, time_s, largest, wanted)));
        }
        if self.is_affordable(time_s) {
            self.uniformise(from, time_s, largest, wanted, stop)
                .map(Some)
        } else {
            Ok(None)
        }
    }

    /// One step of the uniformised chain, from row vector to row vector.
    fn step(&self, from: &[f64], largest: f64) -> Vec<f64> {
        let mut to = vec![0.0; from.len()];
        for (state, row) in self.rates.iter().enumerate() {
            let mut leaves = 0.0;
            for (next, rate) in row {
                to[*next as usize] += from[state] * rate / largest;
                leaves += rate;
            }
            to[state] += from[state] * (1.0 - leaves / largest).max(0.0);
        }
        to
    }

    /// Uniformisation in pieces of at most 100 expected steps, so that no Poisson weight
    /// underflows.
    ///
    /// The distribution soon changes only by a constant factor per piece: 1 in steady state, or the
    /// survival probability in a quasi-stationary distribution (Darroch and Seneta 1967). The
    /// remaining pieces are then extrapolated.
    fn uniformise(
        &self,
        from: &[f64],
        time_s: f64,
        largest: f64,
        wanted: Wanted,
        stop: &AtomicBool,
    ) -> Result<Followed, Stopped> {
        let pieces = (largest * time_s / 100.0).ceil().max(1.0);
        let piece_s = time_s / pieces;
        let ends = self.rates.iter().filter(|row| row.is_empty()).count();
        let mut at = from.to_vec();
        let mut time = vec![0.0; from.len()];
        let mut spread_before = f64::INFINITY;
        for piece in 1..=pieces as u64 {
            check_cancelled(stop)?;
            let (now, later) = self.piece(&at, largest * piece_s, largest);
            for (sum, value) in time.iter_mut().zip(&now) {
                *sum += value;
            }
            let left = pieces - piece as f64;
            // The factor gives neither the time in an absorbing state nor the split among several.
            if left > 0.0 && (ends == 0 || ends == 1 && wanted == Wanted::End) {
                let (factor, spread) = self.factor(&at, &later);
                let shrinks = (spread / spread_before).min(1.0);
                spread_before = spread;
                let (factor, error) = match ends {
                    0 => (1.0, spread / (1.0 - shrinks)),
                    _ => (factor, spread * left),
                };
                if error < EXTRAPOLATION_TOLERANCE {
                    return Ok(self.extrapolate((time, later), &now, factor, left));
                }
            }
            at = later;
        }
        Ok((time, at))
    }

    /// Overall factor by which the non-absorbing probabilities changed, and the relative spread of
    /// their individual factors.
    fn factor(&self, before: &[f64], after: &[f64]) -> (f64, f64) {
        let (mut sums, mut min, mut max) = ((0.0, 0.0), f64::INFINITY, 0.0f64);
        for ((row, a), b) in self.rates.iter().zip(before).zip(after) {
            if !row.is_empty() && (*a > 0.0 || *b > 0.0) {
                sums = (sums.0 + a, sums.1 + b);
                min = min.min(b / a);
                max = max.max(b / a);
            }
        }
        (sums.1 / sums.0, max / min - 1.0)
    }

    /// Extrapolates `pieces` more pieces, each `factor` times the previous one.
    fn extrapolate(
        &self,
        (time, at): Followed,
        last: &[f64],
        factor: f64,
        pieces: f64,
    ) -> Followed {
        let log = factor.ln();
        let end = (pieces * log).exp();
        // Sum of the geometric series.
        let all = if log == 0.0 {
            pieces
        } else {
            factor * (pieces * log).exp_m1() / log.exp_m1()
        };
        let time = time.iter().zip(last).map(|(sum, last)| sum + last * all);
        let lost: f64 = self
            .rates
            .iter()
            .zip(&at)
            .filter(|(row, _)| !row.is_empty())
            .map(|(_, p)| p * -(pieces * log).exp_m1())
            .sum();
        let ended: f64 = self
            .rates
            .iter()
            .zip(&at)
            .filter(|(row, _)| row.is_empty())
            .map(|(_, p)| p)
            .sum();
        let at = self.rates.iter().zip(&at).map(|(row, p)| {
            if row.is_empty() {
                p * (1.0 + lost / ended)
            } else {
                p * end
            }
        });
        (time.collect(), at.collect())
    }

    /// Expected seconds in each state during a piece of `expected` steps, and the final
    /// distribution.
    fn piece(&self, from: &[f64], expected: f64, largest: f64) -> Followed {
        let mut time = vec![0.0; from.len()];
        let mut at = vec![0.0; from.len()];
        let mut vector = from.to_vec();
        for (weight, later) in poisson_weights(expected) {
            for ((time, at), p) in time.iter_mut().zip(&mut at).zip(&vector) {
                *time += later / largest * p;
                *at += weight * p;
            }
            vector = self.step(&vector, largest);
        }
        (time, at)
    }

    fn scale_and_square(
        &self,
        from: &[f64],
        time_s: f64,
        largest: f64,
        wanted: Wanted,
    ) -> Followed {
        let n = from.len();
        let doublings = (largest * time_s).log2().ceil().max(0.0) as u32;
        let short_s = time_s / f64::from(doublings).exp2();
        let mut step = vec![0.0; n * n];
        let mut time = vec![0.0; n * n];
        for state in 0..n {
            let mut unit = vec![0.0; n];
            unit[state] = 1.0;
            let (times, at_end) = self.piece(&unit, largest * short_s, largest);
            time[state * n..(state + 1) * n].copy_from_slice(&times);
            step[state * n..(state + 1) * n].copy_from_slice(&at_end);
        }
        if wanted == Wanted::End {
            time.clear();
        }
        let mut passed_s = short_s;
        for _ in 0..doublings {
            passed_s *= 2.0;
            // Each squaring would double the rounding error, so rows are rescaled to their known
            // sums.
            if wanted == Wanted::Time {
                let more = multiply(&step, &time, n);
                for (sum, value) in time.iter_mut().zip(more) {
                    *sum += value;
                }
                time.chunks_mut(n).for_each(|row| scale_to(row, passed_s));
            }
            step = multiply(&step, &step, n);
            step.chunks_mut(n).for_each(|row| scale_to(row, 1.0));
        }
        let time = match wanted {
            Wanted::Time => through(from, &time),
            Wanted::End => time,
        };
        (time, through(from, &step))
    }
}

fn scale_to(row: &mut [f64], wanted: f64) {
    let sum: f64 = row.iter().sum();
    row.iter_mut().for_each(|value| *value *= wanted / sum);
}

fn multiply(a: &[f64], b: &[f64], n: usize) -> Vec<f64> {
    let mut product = vec![0.0; a.len()];
    for (row, out) in a.chunks(n).zip(product.chunks_mut(n)) {
        for (value, b_row) in row.iter().zip(b.chunks(n)) {
            if *value != 0.0 {
                for (sum, b) in out.iter_mut().zip(b_row) {
                    *sum += value * b;
                }
            }
        }
    }
    product
}

fn through(vector: &[f64], matrix: &[f64]) -> Vec<f64> {
    multiply(vector, matrix, vector.len())
}

/// For each number of steps its Poisson probability and the probability of more steps.
fn poisson_weights(expected: f64) -> Vec<(f64, f64)> {
    // Truncate more than ten standard deviations above the mean.
    let last = (expected + 10.0 * expected.sqrt() + 30.0) as usize;
    let mut weights = Vec::with_capacity(last + 1);
    let mut weight = (-expected).exp();
    for k in 0..=last {
        weights.push((weight, 0.0));
        weight *= expected / (k + 1) as f64;
    }
    // Sum from the far end, so that small tails stay accurate.
    let mut tail = 0.0;
    for (weight, later) in weights.iter_mut().rev() {
        *later = tail;
        tail += *weight;
    }
    weights
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::solve::stationary::long_run;

    fn unit(mttf: f64, mttr: f64) -> Chain {
        let mut chain = Chain {
            start: vec![(0, 1.0)],
            ..Chain::default()
        };
        chain.push_row(mttf, [(1, 1.0)]);
        chain.push_row(mttr, [(0, 1.0)]);
        chain
    }

    #[test]
    fn first_day_availability_matches_reference_case_i01() {
        // Reference case I01: times in hours, initially up, 24 h horizon.
        let chain = unit(990.0, 10.0);
        let span = span(&chain, &long_run(&chain), 0.0, 24.0).expect("small");
        assert!((span.at_end[0] - 0.990_885_451_733_163).abs() < 1e-14);
        assert!((span.share[0] - 0.993_759_751_160_070).abs() < 1e-14);
    }

    #[test]
    fn a_stiff_chain_stays_accurate_over_a_long_interval() {
        let chain = unit(3e6, 3.0);
        let span = span(&chain, &long_run(&chain), 1e4, 3e8).expect("small");
        assert!((span.share[1] * 1_000_001.0 - 1.0).abs() < 1e-12);
        assert!((span.at_end[1] * 1_000_001.0 - 1.0).abs() < 1e-12);
    }

    #[test]
    fn mixing_and_squaring_agree_in_rare_states() {
        // Birth-death chain with rare steps down, started at either end.
        let rare = 1e-3;
        for start in [0, 3] {
            let mut chain = Chain {
                start: vec![(start, 1.0)],
                ..Chain::default()
            };
            chain.push_row(1.0 / rare, [(1, 1.0)]);
            chain.push_row(1.0, [(2, rare), (0, 1.0 - rare)]);
            chain.push_row(1.0, [(3, rare), (1, 1.0 - rare)]);
            chain.push_row(1.0, [(2, 1.0)]);
            let result = span(&chain, &long_run(&chain), 0.0, 9000.0).expect("small");
            let tangible = TangibleChain::of(&chain, &NEVER_CANCELLED).expect("never cancelled");
            let largest = tangible.largest_rate();
            let (time, end) =
                tangible.scale_and_square(&tangible.start, 9000.0, largest, Wanted::Time);
            for state in 0..4 {
                let (a, b) = (result.share[state] * 9000.0, time[state]);
                assert!((a / b - 1.0).abs() < 1e-10, "{state}: {a:e} {b:e}");
                assert!((result.at_end[state] / end[state] - 1.0).abs() < 1e-10);
            }
        }
    }

    #[test]
    fn extrapolation_agrees_with_squaring() {
        // States: up, degraded and, if `ends` is positive, absorbing.
        for ends in [0.0, 1e-4, 0.02] {
            let mut chain = Chain {
                start: vec![(0, 1.0)],
                ..Chain::default()
            };
            chain.push_row(5.0, [(1, 1.0)]);
            chain.push_row(
                1.0,
                [(0, 1.0 - ends), (2, ends)]
                    .into_iter()
                    .take(if ends > 0.0 { 2 } else { 1 }),
            );
            if ends > 0.0 {
                chain.push_row(f64::INFINITY, []);
            }
            let tangible = TangibleChain::of(&chain, &NEVER_CANCELLED).expect("never cancelled");
            let (largest, time_s) = (tangible.largest_rate(), 30_000.0);
            let (time, exact) =
                tangible.scale_and_square(&tangible.start, time_s, largest, Wanted::Time);
            let steps = tangible.uniformise(
                &tangible.start,
                time_s,
                largest,
                Wanted::End,
                &NEVER_CANCELLED,
            );
            let (steps_time, result) = steps.expect("never cancelled");
            for (a, b) in result.iter().zip(&exact) {
                assert!((a / b - 1.0).abs() < 1e-9, "{ends}: {result:?} {exact:?}");
            }
            for (a, b) in steps_time.iter().zip(&time).take(2) {
                assert!(
                    (a / b - 1.0).abs() < 1e-9,
                    "{ends}: {steps_time:?} {time:?}"
                );
            }
        }
    }

    #[test]
    fn squaring_and_uniformisation_agree() {
        let tangible =
            TangibleChain::of(&unit(30.0, 2.0), &NEVER_CANCELLED).expect("never cancelled");
        let (a, b) = tangible.scale_and_square(&[1.0, 0.0], 77.0, 0.5, Wanted::Time);
        let steps = tangible.uniformise(&[1.0, 0.0], 77.0, 0.5, Wanted::Time, &NEVER_CANCELLED);
        let (c, d) = steps.expect("never cancelled");
        for (x, y) in a.iter().chain(&b).zip(c.iter().chain(&d)) {
            assert!((x - y).abs() < 1e-11 * y.abs(), "{x} {y}");
        }
    }
}
