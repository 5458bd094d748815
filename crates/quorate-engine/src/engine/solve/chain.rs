//! Finite semi-Markov chain with a reward structure. It is a CTMC if all sojourn times are
//! exponential.
//!
//! Reference: Trivedi and Bobbio, *Reliability and Availability Engineering* (2017).

use crate::model::measure::Condition;

/// Reading of one service in one state.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ServiceState {
    /// Its condition.
    pub condition: Condition,
    /// The share of requests that succeed.
    pub success: f64,
    /// Index of the cause, if it is down.
    pub cause: u16,
}

impl ServiceState {
    /// Whether the service is down or read-only.
    pub fn is_down(&self) -> bool {
        matches!(self.condition, Condition::Down | Condition::ReadOnly)
    }
}

/// Folds any self-loop of a state into a longer sojourn time.
pub(super) fn without_self_loop(
    state: u32,
    sojourn_s: f64,
    mut next: Vec<(u32, f64)>,
) -> (f64, Vec<(u32, f64)>) {
    let Some(self_loop) = next.iter().position(|(to, _)| *to == state) else {
        return (sojourn_s, next);
    };
    next.remove(self_loop);
    if next.is_empty() {
        return (f64::INFINITY, next);
    }
    let leaves: f64 = next.iter().map(|(_, p)| p).sum();
    next.iter_mut().for_each(|(_, p)| *p /= leaves);
    (sojourn_s / leaves, next)
}

/// For each of `count` states: its index in `subset`, or else `absent`.
pub(super) fn positions(subset: &[u32], count: usize, absent: u32) -> Vec<u32> {
    let mut positions = vec![absent; count];
    for (index, state) in subset.iter().enumerate() {
        positions[*state as usize] = index as u32;
    }
    positions
}

/// The states with a positive probability, and that probability.
pub(super) fn support(probabilities: &[f64]) -> impl Iterator<Item = (u32, f64)> {
    (0..)
        .zip(probabilities.iter().copied())
        .filter(|(_, p)| *p > 0.0)
}

/// A semi-Markov chain: the embedded chain in compressed sparse rows, and mean sojourn times.
#[derive(Clone, Debug, Default)]
pub struct Chain {
    /// Start of each state's row in `steps`, plus a final entry for the end.
    pub rows: Vec<usize>,
    /// Transitions as target state and probability, without self-loops.
    pub steps: Vec<(u32, f64)>,
    /// Mean sojourn time of each state in seconds; infinite for an absorbing state.
    pub sojourn_s: Vec<f64>,
    /// Whether each sojourn is ended by a clock, and so nearly deterministic. Others are
    /// exponential.
    pub clocks: Vec<bool>,
    /// Initial distribution.
    pub start: Vec<(u32, f64)>,
    /// Service readings, one row per state.
    pub looks: Vec<ServiceState>,
    /// Length of a row of `looks`.
    pub services: usize,
    /// Tally values, one row per state.
    pub levels: Vec<u32>,
    /// Length of a row of `levels`.
    pub tallies: usize,
    /// The state that represents all unexplored states, if the state space was truncated.
    pub beyond: Option<u32>,
    /// Descriptions of the approximations made; empty if the chain is exact.
    pub approximations: Vec<String>,
}

impl Chain {
    /// The number of states.
    pub fn len(&self) -> usize {
        self.sojourn_s.len()
    }

    /// Whether the chain has no states. A generated chain has at least one.
    pub fn is_empty(&self) -> bool {
        self.sojourn_s.is_empty()
    }

    /// Outgoing transitions of a state.
    pub fn next(&self, state: usize) -> &[(u32, f64)] {
        &self.steps[self.rows[state]..self.rows[state + 1]]
    }

    /// The outgoing transitions of each state.
    pub(super) fn to_rows(&self) -> Vec<Vec<(u32, f64)>> {
        Vec::from_iter((0..self.len()).map(|state| self.next(state).to_vec()))
    }

    /// Reading of a service in a state.
    pub fn look(&self, state: usize, service: usize) -> ServiceState {
        self.looks[state * self.services + service]
    }

    /// Value of a tally in a state.
    pub fn level(&self, state: usize, tally: usize) -> u32 {
        self.levels[state * self.tallies + tally]
    }

    /// The longest time-out, in seconds.
    pub fn longest_clock_s(&self) -> f64 {
        let clocks = self.sojourn_s.iter().zip(&self.clocks);
        let lasting = clocks.filter(|(time_s, is_clock)| **is_clock && time_s.is_finite());
        lasting.fold(0.0, |longest, (time_s, _)| longest.max(*time_s))
    }

    /// Returns the chain with each timeout replaced by an Erlang distribution of `stages` phases.
    pub fn with_stages(&self, stages: usize) -> Chain {
        let phases = |state: usize| {
            if self.clocks[state] && self.sojourn_s[state] > 0.0 {
                stages
            } else {
                1
            }
        };
        let mut first = vec![0];
        for state in 0..self.len() {
            first.push(first[state] + phases(state) as u32);
        }
        let moved = |steps: &[(u32, f64)]| -> Vec<(u32, f64)> {
            let steps = steps.iter();
            steps.map(|(to, p)| (first[*to as usize], *p)).collect()
        };
        let mut chain = Chain {
            start: moved(&self.start),
            services: self.services,
            tallies: self.tallies,
            beyond: self.beyond.map(|state| first[state as usize]),
            approximations: self.approximations.clone(),
            ..Chain::default()
        };
        for (state, begins) in first.iter().enumerate().take(self.len()) {
            let parts = phases(state);
            for part in 1..=parts {
                let next = if part == parts {
                    moved(self.next(state))
                } else {
                    vec![(begins + part as u32, 1.0)]
                };
                chain.push_row(self.sojourn_s[state] / parts as f64, next);
                chain.push_rewards_of(self, state);
            }
        }
        chain
    }

    /// Appends the service readings and tally values of a state of another chain.
    pub(super) fn push_rewards_of(&mut self, other: &Chain, state: usize) {
        self.looks
            .extend_from_slice(&other.looks[state * other.services..][..other.services]);
        self.levels
            .extend_from_slice(&other.levels[state * other.tallies..][..other.tallies]);
    }

    /// Appends a state with an exponential sojourn time.
    pub fn push_row(&mut self, sojourn_s: f64, next: impl IntoIterator<Item = (u32, f64)>) {
        if self.rows.is_empty() {
            self.rows.push(0);
        }
        self.steps.extend(next);
        self.rows.push(self.steps.len());
        self.sojourn_s.push(sojourn_s);
        self.clocks.push(false);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn erlang_phases_preserve_the_mean_and_targets_of_a_timeout() {
        let mut chain = Chain {
            start: vec![(1, 1.0)],
            tallies: 1,
            levels: vec![7, 8],
            ..Chain::default()
        };
        chain.push_row(5.0, [(1, 1.0)]);
        chain.push_row(6.0, [(0, 1.0)]);
        chain.clocks[1] = true;
        assert_eq!(chain.longest_clock_s(), 6.0);
        let staged = chain.with_stages(3);
        assert_eq!(staged.sojourn_s, [5.0, 2.0, 2.0, 2.0]);
        assert_eq!(staged.levels, [7, 8, 8, 8]);
        assert_eq!(staged.steps, [(1, 1.0), (2, 1.0), (3, 1.0), (0, 1.0)]);
        assert_eq!(staged.longest_clock_s(), 0.0);
    }
}
