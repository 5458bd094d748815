//! Fits a mixture of exponential distributions to a long-tailed one, which makes its queue solvable.
//!
//! References: Feldmann and Whitt, Performance Evaluation 31 (1998), for the idea; Lawson and
//! Hanson, *Solving Least Squares Problems* (1974), chapter 23, for the method.

use crate::automaton::special::exp;
use crate::automaton::survival::Survival;

/// The ratio of neighbouring candidate means, and of the times at which the fit is checked. That gives
/// about six per decade; a smaller ratio adds nearly collinear columns.
const SPACING: f64 = 1.5;
/// The fit minimises the relative error down to this probability.
const MIN_TAIL_PROBABILITY: f64 = 1e-5;
/// The weight of the total and of the first two moments, against that of one time.
const MOMENT_WEIGHT: f64 = 10.0;

/// One exponential distribution of a mixture.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Phase {
    pub weight: f64,
    pub rate: f64,
}

/// The phases by ascending rate, scaled to have this mean.
pub(super) fn fit(target: &Survival, mean: f64) -> Vec<Phase> {
    let target_mean = target.mean();
    let first = target.exceeded_by(0.8).min(target_mean);
    let last = target.exceeded_by(MIN_TAIL_PROBABILITY);
    let times = std::iter::successors(Some(last), |time| Some(time / SPACING));
    let times: Vec<f64> = times.take_while(|time| *time > first).take(60).collect();
    let half_second_moment = 0.5 * target_mean * target_mean * (1.0 + target.scv());
    let target_tails: Vec<f64> = times.iter().map(|time| target.above(*time)).collect();
    // One column for each candidate mean. Rows are divided by their targets, so errors are relative.
    let column = |scale: &f64| -> Vec<f64> {
        let tails = times.iter().zip(&target_tails);
        let tails = tails.map(|(time, size)| exp(-time / scale) / size.max(MIN_TAIL_PROBABILITY));
        let moments = [1.0, scale / target_mean, scale * scale / half_second_moment];
        tails
            .chain(moments.map(|moment| MOMENT_WEIGHT * moment))
            .collect()
    };
    let mut wanted = vec![1.0; times.len()];
    wanted.extend([MOMENT_WEIGHT; 3]);
    let columns: Vec<Vec<f64>> = times.iter().map(column).collect();
    let weights = non_negative_least_squares(&columns, &wanted);
    let kept = || {
        weights
            .iter()
            .zip(&times)
            .filter(|(weight, _)| **weight > 1e-13)
    };
    let total: f64 = kept().map(|(weight, _)| weight).sum();
    let fitted: f64 = kept().map(|(weight, scale)| weight * scale).sum();
    let phase = |(weight, scale): (&f64, &f64)| Phase {
        weight: weight / total,
        rate: fitted / (total * mean * scale),
    };
    kept().map(phase).collect()
}

fn dot(a: &[f64], b: &[f64]) -> f64 {
    a.iter().zip(b).map(|(a, b)| a * b).sum()
}

/// The active-set method of Lawson and Hanson. `active` holds the columns with a positive weight.
fn non_negative_least_squares(columns: &[Vec<f64>], wanted: &[f64]) -> Vec<f64> {
    let mut weights = vec![0.0; columns.len()];
    let mut active: Vec<usize> = Vec::new();
    for _ in 0..3 * columns.len() {
        let mut residual = wanted.to_vec();
        for &index in &active {
            subtract(&mut residual, &columns[index], weights[index]);
        }
        let gain = |column: &Vec<f64>| dot(column, &residual) / dot(column, column).sqrt();
        let inactive = (0..columns.len()).filter(|index| !active.contains(index));
        let best = inactive.map(|index| (gain(&columns[index]), index));
        match best.max_by(|a, b| a.0.total_cmp(&b.0)) {
            Some((gain, index)) if gain > 1e-3 => active.push(index),
            _ => break,
        }
        // Move towards the unconstrained solution, and drop each weight that reaches zero.
        loop {
            let optimum = least_squares(active.iter().map(|index| &columns[*index]), wanted);
            let pairs = || active.iter().zip(&optimum);
            let blocked = pairs().filter(|(_, optimum)| **optimum < 0.0);
            let steps = blocked.map(|(at, optimum)| (weights[*at] / (weights[*at] - optimum), *at));
            let first = steps.min_by(|a, b| a.0.total_cmp(&b.0));
            for (at, optimum) in pairs() {
                weights[*at] += first.map_or(1.0, |(step, _)| step) * (optimum - weights[*at]);
            }
            let Some((_, dropped)) = first else { break };
            weights[dropped] = 0.0;
            active.retain(|index| *index != dropped);
        }
    }
    weights
}

fn subtract(from: &mut [f64], column: &[f64], times: f64) {
    for (value, part) in from.iter_mut().zip(column) {
        *value -= times * part;
    }
}

/// By modified Gram-Schmidt orthogonalisation.
fn least_squares<'a>(columns: impl Iterator<Item = &'a Vec<f64>>, wanted: &[f64]) -> Vec<f64> {
    let mut augmented: Vec<Vec<f64>> = columns.cloned().chain([wanted.to_vec()]).collect();
    let count = augmented.len() - 1;
    let mut upper = vec![vec![0.0; count + 1]; count];
    for (row, upper) in upper.iter_mut().enumerate() {
        let (done, later) = augmented.split_at_mut(row + 1);
        let length = dot(&done[row], &done[row]).max(f64::MIN_POSITIVE);
        for (other, part) in later.iter_mut().zip(&mut upper[row + 1..]) {
            *part = dot(&done[row], other) / length;
            subtract(other, &done[row], *part);
        }
    }
    let mut solution = vec![0.0; count];
    for row in (0..count).rev() {
        solution[row] = upper[row][count] - dot(&upper[row][row + 1..], &solution[row + 1..]);
    }
    solution
}
