//! GTH elimination (state reduction).
//!
//! States are eliminated one at a time and their transitions redistributed; back-substitution then
//! recovers their visit counts. There are no subtractions, so even tiny probabilities keep their
//! relative accuracy.
//!
//! Reference: Grassmann, Taksar and Heyman, "Regenerative analysis and steady state distributions
//! for Markov chains" (1985).

use super::stop::{Stopped, check_cancelled};
use std::sync::atomic::AtomicBool;

/// A sparse chain under elimination. Self-loops are implicit.
pub struct Reduction {
    rows: Vec<Vec<(u32, f64)>>,
    /// Predecessors of each state; may contain stale entries.
    predecessors: Vec<Vec<u32>>,
    alive: Vec<bool>,
    left: usize,
    /// Eliminated states in order, each with its predecessors and their multipliers.
    removed: Vec<(u32, Vec<(u32, f64)>)>,
    /// Scratch index of each state in the current row; `u32::MAX` if absent.
    position: Vec<u32>,
}

/// Marks a state that is not in the current row.
const NOWHERE: u32 = u32::MAX;

impl Reduction {
    /// Starts an elimination on these rows.
    pub fn new(rows: Vec<Vec<(u32, f64)>>) -> Reduction {
        let count = rows.len();
        let mut predecessors = vec![Vec::new(); count];
        for (from, row) in rows.iter().enumerate() {
            for (to, _) in row {
                predecessors[*to as usize].push(from as u32);
            }
        }
        Reduction {
            rows,
            predecessors,
            alive: vec![true; count],
            left: count,
            removed: Vec::new(),
            position: vec![NOWHERE; count],
        }
    }

    /// Number of remaining states.
    pub fn left(&self) -> usize {
        self.left
    }

    /// The remaining states.
    pub fn alive(&self) -> impl Iterator<Item = u32> + '_ {
        let states = self.alive.iter().enumerate();
        states.filter(|(_, alive)| **alive).map(|(i, _)| i as u32)
    }

    /// The row of a remaining state.
    pub fn row(&self, state: u32) -> &[(u32, f64)] {
        &self.rows[state as usize]
    }

    /// Upper bound on the fill-in from eliminating a state (Markowitz cost).
    pub fn cost(&self, state: u32) -> usize {
        self.rows[state as usize].len() * self.predecessors[state as usize].len()
    }

    /// Eliminates a state, which must not be absorbing.
    pub fn remove(&mut self, state: u32) {
        let row = std::mem::take(&mut self.rows[state as usize]);
        let leaves: f64 = row.iter().map(|(_, p)| p).sum();
        let mut predecessors = std::mem::take(&mut self.predecessors[state as usize]);
        predecessors.sort_unstable();
        predecessors.dedup();
        let mut shares = Vec::with_capacity(predecessors.len());
        for predecessor in predecessors {
            if !self.alive[predecessor as usize] || predecessor == state {
                continue;
            }
            let steps = &mut self.rows[predecessor as usize];
            let Some(at) = steps.iter().position(|(to, _)| *to == state) else {
                continue;
            };
            let (_, inflow) = steps.swap_remove(at);
            let share = inflow / leaves;
            shares.push((predecessor, share));
            for (index, (to, _)) in steps.iter().enumerate() {
                self.position[*to as usize] = index as u32;
            }
            for (to, probability) in &row {
                if *to == predecessor {
                    continue;
                }
                match self.position[*to as usize] {
                    NOWHERE => {
                        steps.push((*to, share * probability));
                        self.predecessors[*to as usize].push(predecessor);
                    }
                    index => steps[index as usize].1 += share * probability,
                }
            }
            for (to, _) in steps.iter() {
                self.position[*to as usize] = NOWHERE;
            }
        }
        self.alive[state as usize] = false;
        self.left -= 1;
        self.removed.push((state, shares));
    }

    /// Back-substitution: computes the visits of the eliminated states from those of the remaining
    /// ones.
    pub fn count_back(&self, visits: &mut [f64]) {
        for (state, shares) in self.removed.iter().rev() {
            visits[*state as usize] = shares
                .iter()
                .map(|(predecessor, share)| visits[*predecessor as usize] * share)
                .sum();
            keep_in_range(visits, *state as usize);
        }
    }
}

/// Rescales the relative visit counts by a power of two before they overflow, as they can when
/// counted from a very rare state. The smallest then underflow to 0.
fn keep_in_range(visits: &mut [f64], latest: usize) {
    /// 2^512: half the exponent range of `f64`. Dividing by a power of two does not round.
    const LARGE: f64 = f64::from_bits((1023 + 512) << 52);
    if visits[latest] > LARGE {
        visits.iter_mut().for_each(|visits| *visits /= LARGE);
    }
}

/// Dense GTH elimination on a row-major matrix of transition probabilities, whose diagonal is
/// ignored. Visits are relative to the first state, unless that would overflow.
pub fn dense_visits(
    matrix: &mut [f64],
    states: usize,
    stop: &AtomicBool,
) -> Result<Vec<f64>, Stopped> {
    let n = states;
    for k in (1..n).rev() {
        check_cancelled(stop)?;
        let (above, row) = matrix.split_at_mut(k * n);
        let row = &row[..k];
        let leaves: f64 = row.iter().sum();
        for i in 0..k {
            let share = above[i * n + k] / leaves;
            above[i * n + k] = share;
            if share == 0.0 {
                continue;
            }
            for (to, from) in above[i * n..i * n + k].iter_mut().zip(row) {
                *to += share * from;
            }
        }
    }
    let mut visits = vec![0.0; n];
    visits[0] = 1.0;
    for k in 1..n {
        visits[k] = (0..k).map(|i| visits[i] * matrix[i * n + k]).sum();
        keep_in_range(&mut visits, k);
    }
    Ok(visits)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::solve::stop::NEVER_CANCELLED;
    use proptest::prelude::*;

    /// Visits by removing every state but the first, one by one.
    fn sparse_visits(rows: &[Vec<(u32, f64)>]) -> Vec<f64> {
        let mut reduction = Reduction::new(rows.to_vec());
        for state in (1..rows.len() as u32).rev() {
            reduction.remove(state);
        }
        let mut visits = vec![0.0; rows.len()];
        visits[0] = 1.0;
        reduction.count_back(&mut visits);
        visits
    }

    #[test]
    fn rare_states_keep_their_relative_accuracy() {
        // Birth-death chain: one step down with probability 1e-9, otherwise up.
        let rare = 1e-9;
        let rows = vec![
            vec![(1, 1.0)],
            vec![(2, rare), (0, 1.0 - rare)],
            vec![(3, rare), (1, 1.0 - rare)],
            vec![(2, 1.0)],
        ];
        let visits = sparse_visits(&rows);
        // Detailed balance between neighbouring states.
        let exact = [
            1.0,
            1.0 / (1.0 - rare),
            rare / (1.0 - rare) / (1.0 - rare),
            rare * rare / (1.0 - rare) / (1.0 - rare),
        ];
        for (result, exact) in visits.iter().zip(exact) {
            assert!((result / exact - 1.0).abs() < 1e-14, "{visits:?}");
        }
    }

    proptest! {
        #[test]
        fn sparse_and_dense_agree_and_visits_balance(
            weights in proptest::collection::vec(0.01..1.0f64, 30)
        ) {
            let n = 6;
            let mut matrix = vec![0.0; n * n];
            let mut rows = vec![Vec::new(); n];
            let mut weights = weights.into_iter();
            for i in 0..n {
                let row: Vec<f64> = (0..n - 1).map(|_| weights.next().expect("30 weights")).collect();
                let total: f64 = row.iter().sum();
                let others = (0..n).filter(|j| *j != i);
                for (j, weight) in others.zip(row) {
                    matrix[i * n + j] = weight / total;
                    rows[i].push((j as u32, weight / total));
                }
            }
            let steps = matrix.clone();
            let dense = dense_visits(&mut matrix, n, &NEVER_CANCELLED).expect("never cancelled");
            let sparse = sparse_visits(&rows);
            for j in 0..n {
                prop_assert!((dense[j] / sparse[j] - 1.0).abs() < 1e-12);
                let comes: f64 = (0..n).map(|i| dense[i] * steps[i * n + j]).sum();
                prop_assert!((comes / dense[j] - 1.0).abs() < 1e-12);
            }
        }
    }
}
