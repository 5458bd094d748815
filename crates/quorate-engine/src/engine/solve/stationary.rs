//! Steady-state solution by sparse GTH elimination, with dense elimination or Gauss-Seidel
//! iteration for the remaining core.
//!
//! References: Grassmann, Taksar and Heyman, "Regenerative analysis and steady state distributions
//! for Markov chains" (1985); Stewart, *Introduction to the Numerical Solution of Markov Chains*
//! (1994).

use super::chain::{Chain, positions};
use super::eliminate::{Reduction, dense_visits};
use super::stop::{NEVER_CANCELLED, Stopped, check_cancelled};
use crate::grouping::add_to_entry;
use crate::sort::sort_numbers;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::sync::atomic::AtomicBool;

/// Maximum fill-in for which a state is eliminated from the sparse chain. A higher limit leaves a
/// smaller core, but a denser one.
const MAX_FILL_IN: usize = 64;
/// Maximum size of a core that is solved as a dense matrix; 1,500 states take about a second.
const DENSE_STATES: usize = 1500;
/// From this core size on, a short iteration is tried before dense elimination. Below it, the cubic
/// elimination costs under 1% of what it does at `DENSE_STATES`.
const TRY_SWEEPS_FROM: usize = 300;
/// Maximum number of sweeps in that short iteration. They reach `PRECISION` if each cuts the error by
/// 15%.
const TRIAL_SWEEPS: usize = 200;
/// Name of the iterative method in results.
const SWEEPS: &str = "state reduction and Gauss-Seidel sweeps";
/// Maximum number of sweeps for a core too large for dense elimination.
const MAX_SWEEPS: usize = 20_000;
/// Estimated relative error at which the iteration stops. At 45 times `f64::EPSILON`, it leaves room for
/// rounding.
const PRECISION: f64 = 1e-14;

/// Steady-state solution of a chain.
#[derive(Clone, Debug)]
pub struct SteadyState {
    /// Share of time in each state.
    pub share: Vec<f64>,
    /// Visits of each state per second.
    pub visits_per_s: Vec<f64>,
    /// Estimated relative error of the iteration; 0 if none was needed.
    pub error: f64,
    /// Name of the solution method.
    pub method: &'static str,
}

/// Steady state reached from the initial distribution. Each closed class is weighted by its
/// absorption probability.
pub fn long_run(chain: &Chain) -> SteadyState {
    long_run_cancellable(chain, &NEVER_CANCELLED).expect("never cancelled")
}

/// Cancellable form of [`long_run`].
pub fn long_run_cancellable(chain: &Chain, stop: &AtomicBool) -> Result<SteadyState, Stopped> {
    let rows = chain.to_rows();
    let parts = Components::of(&rows);
    let weights = parts.absorption_heeding(&rows, &chain.start, stop)?;
    let mut run = SteadyState {
        share: vec![0.0; chain.len()],
        visits_per_s: vec![0.0; chain.len()],
        error: 0.0,
        method: "state reduction",
    };
    for (part, weight) in parts.closed.iter().zip(weights) {
        if weight > 0.0 {
            solve_closed_class(part, &rows, &chain.sojourn_s, weight, &mut run, stop)?;
        }
    }
    Ok(run)
}

/// Expected occupancy of the transient states before absorption.
pub struct TransientOccupancy {
    /// Mean seconds in each state.
    pub time_s: Vec<f64>,
    /// Mean visits of each state.
    pub visits: Vec<f64>,
}

/// Expected times and visits from the start until a closed class is entered.
pub fn on_the_way(chain: &Chain, stop: &AtomicBool) -> Result<TransientOccupancy, Stopped> {
    let rows = chain.to_rows();
    let parts = Components::of(&rows);
    // Merge all closed classes into one state that restarts the chain.
    let end = 0;
    let mut position = vec![end; chain.len()];
    let transient: Vec<usize> = (0..chain.len())
        .filter(|state| parts.closed_of[*state].is_none())
        .collect();
    for (index, state) in transient.iter().enumerate() {
        position[*state] = index as u32 + 1;
    }
    let joined = |steps: &[(u32, f64)]| sum_by(steps, |to| position[to as usize]);
    let mut begins = joined(&chain.start);
    begins.retain(|(to, _)| *to != end);
    let mut occupancy = TransientOccupancy {
        time_s: vec![0.0; chain.len()],
        visits: vec![0.0; chain.len()],
    };
    if begins.is_empty() {
        return Ok(occupancy);
    }
    let mut joined_rows = vec![begins];
    joined_rows.extend(transient.iter().map(|state| joined(&rows[*state])));
    let solved = visits_around(joined_rows, end, stop)?;
    for (state, visits) in transient.into_iter().zip(&solved.visits[1..]) {
        occupancy.visits[state] = *visits;
        occupancy.time_s[state] = visits * chain.sojourn_s[state];
    }
    Ok(occupancy)
}

/// Maps transition targets through `joined` and sums those that coincide.
pub(super) fn sum_by(steps: &[(u32, f64)], joined: impl Fn(u32) -> u32) -> Vec<(u32, f64)> {
    let mut sums: Vec<(u32, f64)> = Vec::new();
    for (to, p) in steps {
        let to = joined(*to);
        add_to_entry(&mut sums, to, *p);
    }
    sums
}

/// Adds the steady state of one closed class, scaled by `weight`.
fn solve_closed_class(
    part: &[u32],
    rows: &[Vec<(u32, f64)>],
    sojourn_s: &[f64],
    weight: f64,
    run: &mut SteadyState,
    stop: &AtomicBool,
) -> Result<(), Stopped> {
    if let [only] = part {
        run.share[*only as usize] += weight;
        return Ok(());
    }
    let solved = visits(class_rows(rows, part), stop)?;
    let times: Vec<f64> = part
        .iter()
        .zip(&solved.visits)
        .map(|(state, visits)| visits * sojourn_s[*state as usize])
        .collect();
    let total = ascending_sum(&times);
    for ((state, visits), time) in part.iter().zip(&solved.visits).zip(times) {
        run.share[*state as usize] += weight * time / total;
        run.visits_per_s[*state as usize] += weight * visits / total;
    }
    // The least accurate class decides.
    if solved.error >= run.error {
        run.method = solved.method;
        run.error = solved.error;
    }
    Ok(())
}

/// The rows of a closed class, with its states numbered from zero.
pub(super) fn class_rows(rows: &[Vec<(u32, f64)>], class: &[u32]) -> Vec<Vec<(u32, f64)>> {
    let local = positions(class, rows.len(), 0);
    let renumbered = class.iter().map(|state| {
        let row = rows[*state as usize].iter();
        row.map(|(to, p)| (local[*to as usize], *p)).collect()
    });
    renumbered.collect()
}

/// Sums in ascending order to reduce rounding error.
fn ascending_sum(values: &[f64]) -> f64 {
    let mut sorted = values.to_vec();
    sort_numbers(&mut sorted);
    sorted.iter().sum()
}

/// Stationary vector of the embedded chain.
pub struct Visits {
    /// Visits of each state, up to a common factor.
    pub visits: Vec<f64>,
    /// Estimated relative error.
    pub error: f64,
    /// Name of the solution method.
    pub method: &'static str,
}

/// Relative visit counts of an irreducible chain.
pub fn visits(rows: Vec<Vec<(u32, f64)>>, stop: &AtomicBool) -> Result<Visits, Stopped> {
    reduce(rows, None, stop)
}

/// Visits of each state per visit of `state`, which must be reachable from all others. If the rows
/// hold rates and the row of `state` is an initial distribution, these are the expected times in
/// each state before hitting it.
pub fn visits_around(
    rows: Vec<Vec<(u32, f64)>>,
    state: u32,
    stop: &AtomicBool,
) -> Result<Visits, Stopped> {
    let mut solved = reduce(rows, Some(state), stop)?;
    let once = solved.visits[state as usize];
    solved.visits.iter_mut().for_each(|visits| *visits /= once);
    Ok(solved)
}

/// Eliminates cheap states other than `keep`, then solves the remaining core.
fn reduce(
    rows: Vec<Vec<(u32, f64)>>,
    keep: Option<u32>,
    stop: &AtomicBool,
) -> Result<Visits, Stopped> {
    let count = rows.len();
    let mut reduction = Reduction::new(rows);
    remove_cheap(&mut reduction, keep, stop)?;
    let others = reduction.alive().filter(|state| Some(*state) != keep);
    let left: Vec<u32> = keep.into_iter().chain(others).collect();
    let local = positions(&left, count, u32::MAX);
    let sparse = |reduction: &Reduction| -> Vec<Vec<(u32, f64)>> {
        let rows = left.iter().map(|state| {
            let row = reduction.row(*state).iter();
            row.map(|(to, p)| (local[*to as usize], *p)).collect()
        });
        rows.collect()
    };
    // An iteration that converges quickly is cheaper than a large dense elimination.
    let trial = if (TRY_SWEEPS_FROM..=DENSE_STATES).contains(&left.len()) {
        Some(sweep(&sparse(&reduction), TRIAL_SWEEPS, stop)?)
    } else {
        None
    };
    let (core, error, method) =
        if let Some((core, _)) = trial.filter(|(_, error)| *error < PRECISION) {
            (core, 0.0, SWEEPS)
        } else if left.len() <= DENSE_STATES {
            let n = left.len();
            let mut matrix = vec![0.0; n * n];
            for (i, state) in left.iter().enumerate() {
                for (to, p) in reduction.row(*state) {
                    matrix[i * n + local[*to as usize] as usize] = *p;
                }
            }
            (dense_visits(&mut matrix, n, stop)?, 0.0, "state reduction")
        } else {
            let (core, error) = sweep(&sparse(&reduction), MAX_SWEEPS, stop)?;
            (core, error, SWEEPS)
        };
    let mut visits = vec![0.0; count];
    for (state, value) in left.iter().zip(core) {
        visits[*state as usize] = value;
    }
    reduction.count_back(&mut visits);
    Ok(Visits {
        visits,
        error,
        method,
    })
}

/// Eliminates states with little fill-in, cheapest first.
fn remove_cheap(
    reduction: &mut Reduction,
    keep: Option<u32>,
    stop: &AtomicBool,
) -> Result<(), Stopped> {
    let states = reduction.alive().filter(|state| Some(*state) != keep);
    let states: Vec<u32> = states.collect();
    let mut heap: BinaryHeap<Reverse<(usize, u32)>> = states
        .into_iter()
        .map(|state| Reverse((reduction.cost(state), state)))
        .collect();
    while let Some(Reverse((queued_cost, state))) = heap.pop() {
        if reduction.left() <= 1 || queued_cost > MAX_FILL_IN {
            break;
        }
        check_cancelled(stop)?;
        let cost = reduction.cost(state);
        if cost > queued_cost {
            heap.push(Reverse((cost, state)));
        } else {
            reduction.remove(state);
        }
    }
    Ok(())
}

/// Alternating forward and backward Gauss-Seidel sweeps, with the first state fixed at 1. All terms
/// are positive, so small values converge in relative terms too.
fn sweep(
    rows: &[Vec<(u32, f64)>],
    max_sweeps: usize,
    stop: &AtomicBool,
) -> Result<(Vec<f64>, f64), Stopped> {
    let count = rows.len();
    let mut incoming: Vec<Vec<(u32, f64)>> = vec![Vec::new(); count];
    let mut leaves = vec![0.0; count];
    for (from, row) in rows.iter().enumerate() {
        for (to, p) in row {
            incoming[*to as usize].push((from as u32, *p));
            leaves[from] += p;
        }
    }
    let mut visits = vec![0.0; count];
    visits[0] = 1.0;
    let mut before = f64::INFINITY;
    let mut ratio_before = 0.0;
    let mut expected = f64::INFINITY;
    for number in 0..max_sweeps {
        check_cancelled(stop)?;
        let mut change: f64 = 0.0;
        let mut step = |state: usize, visits: &mut Vec<f64>| {
            let inflow: f64 = incoming[state]
                .iter()
                .map(|(from, p)| visits[*from as usize] * p)
                .sum();
            let new = inflow / leaves[state];
            let old = visits[state];
            let moved = if new > 0.0 {
                (new - old).abs() / new
            } else {
                0.0
            };
            change = change.max(moved);
            visits[state] = new;
        };
        if number % 2 == 0 {
            (1..count).for_each(|state| step(state, &mut visits));
        } else {
            (1..count).rev().for_each(|state| step(state, &mut visits));
        }
        // Convergence is about geometric, so the slower of the last two ratios estimates the
        // remaining error.
        let ratio = (change / before).min(0.999_999);
        let factor = ratio.max(ratio_before);
        ratio_before = ratio;
        expected = change * factor / (1.0 - factor);
        if change == 0.0 || (number > 3 && expected < PRECISION) {
            return Ok((visits, expected.max(0.0)));
        }
        before = change;
    }
    Ok((visits, expected))
}

/// The closed classes (bottom strongly connected components) of a chain.
pub struct Components {
    /// The closed classes, each a sorted list of states.
    pub closed: Vec<Vec<u32>>,
    /// The closed class of each recurrent state.
    closed_of: Vec<Option<u32>>,
}

impl Components {
    /// Finds the closed classes with an iterative form of Tarjan's algorithm (1972).
    pub fn of(rows: &[Vec<(u32, f64)>]) -> Components {
        let part_of = strong_components(rows);
        let parts = part_of.iter().max().map_or(0, |last| *last as usize + 1);
        let mut closed = vec![true; parts];
        for (from, row) in rows.iter().enumerate() {
            for (to, _) in row {
                if part_of[*to as usize] != part_of[from] {
                    closed[part_of[from] as usize] = false;
                }
            }
        }
        let mut lists: Vec<Vec<u32>> = Vec::new();
        let mut position = vec![None; parts];
        let mut closed_of = vec![None; rows.len()];
        for (state, part) in part_of.iter().enumerate() {
            let part = *part as usize;
            if !closed[part] {
                continue;
            }
            let index = *position[part].get_or_insert_with(|| {
                lists.push(Vec::new());
                lists.len() as u32 - 1
            });
            lists[index as usize].push(state as u32);
            closed_of[state] = Some(index);
        }
        Components {
            closed: lists,
            closed_of,
        }
    }

    /// Absorption probability of each closed class.
    pub fn absorption(&self, rows: &[Vec<(u32, f64)>], start: &[(u32, f64)]) -> Vec<f64> {
        let absorbed = self.absorption_heeding(rows, start, &NEVER_CANCELLED);
        absorbed.expect("never cancelled")
    }

    /// Cancellable form of [`Self::absorption`].
    pub fn absorption_heeding(
        &self,
        rows: &[Vec<(u32, f64)>],
        start: &[(u32, f64)],
        stop: &AtomicBool,
    ) -> Result<Vec<f64>, Stopped> {
        if self.closed.len() == 1 {
            return Ok(vec![1.0]);
        }
        // The reduced chain has the transient states, one state per closed class, and a start
        // state.
        let count = rows.len();
        let end = |part: u32| (count + part as usize) as u32;
        let target = |state: u32| self.closed_of[state as usize].map_or(state, end);
        let beginning = count + self.closed.len();
        let mut reduced: Vec<Vec<(u32, f64)>> = vec![Vec::new(); beginning + 1];
        let merged = |steps: &[(u32, f64)]| sum_by(steps, target);
        for (state, row) in rows.iter().enumerate() {
            if self.closed_of[state].is_none() {
                reduced[state] = merged(row);
            }
        }
        reduced[beginning] = merged(start);
        let mut reduction = Reduction::new(reduced);
        for state in 0..count as u32 {
            if self.closed_of[state as usize].is_none() {
                check_cancelled(stop)?;
                reduction.remove(state);
            }
        }
        let mut weights = vec![0.0; self.closed.len()];
        for (to, p) in reduction.row(beginning as u32) {
            weights[*to as usize - count] += p;
        }
        Ok(weights)
    }
}

/// The states that lie on a cycle of two or more states.
pub fn states_on_cycles(rows: &[Vec<(u32, f64)>]) -> Vec<u32> {
    let part_of = strong_components(rows);
    let mut sizes = vec![0; rows.len()];
    for part in &part_of {
        sizes[*part as usize] += 1;
    }
    (0..rows.len() as u32)
        .filter(|state| sizes[part_of[*state as usize] as usize] > 1)
        .collect()
}

/// Index of the strongly connected component of each state.
fn strong_components(rows: &[Vec<(u32, f64)>]) -> Vec<u32> {
    const UNSEEN: u32 = u32::MAX;
    let count = rows.len();
    let (mut index, mut low) = (vec![UNSEEN; count], vec![0; count]);
    let mut part = vec![UNSEEN; count];
    let (mut stack, mut parts, mut next) = (Vec::new(), 0, 0);
    let mut path: Vec<(usize, usize)> = Vec::new();
    for root in 0..count {
        if index[root] != UNSEEN {
            continue;
        }
        path.push((root, 0));
        while let Some((state, edge)) = path.pop() {
            if edge == 0 {
                index[state] = next;
                low[state] = next;
                next += 1;
                stack.push(state);
            } else {
                let (child, _) = rows[state][edge - 1];
                low[state] = low[state].min(low[child as usize]);
            }
            let unseen = (edge..rows[state].len()).find(|e| {
                let to = rows[state][*e].0 as usize;
                if index[to] != UNSEEN && part[to] == UNSEEN {
                    low[state] = low[state].min(index[to]);
                }
                index[to] == UNSEEN
            });
            if let Some(e) = unseen {
                path.push((state, e + 1));
                path.push((rows[state][e].0 as usize, 0));
            } else if low[state] == index[state] {
                while let Some(member) = stack.pop() {
                    part[member] = parts;
                    if member == state {
                        break;
                    }
                }
                parts += 1;
            }
        }
    }
    part
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::solve::Chain;

    fn chain(rows: &[(f64, &[(u32, f64)])], start: &[(u32, f64)]) -> Chain {
        let mut chain = Chain {
            start: start.to_vec(),
            ..Chain::default()
        };
        for (sojourn_s, next) in rows {
            chain.push_row(*sojourn_s, next.iter().copied());
        }
        chain
    }

    #[test]
    fn steady_state_of_a_repairable_unit_matches_the_closed_form() {
        let run = long_run(&chain(
            &[(990.0, &[(1, 1.0)]), (10.0, &[(0, 1.0)])],
            &[(0, 1.0)],
        ));
        assert!((run.share[1] - 0.01).abs() < 1e-16);
        assert!((run.visits_per_s[1] - 1e-3).abs() < 1e-16);
    }

    #[test]
    fn closed_classes_are_weighted_by_absorption_probability() {
        let forever = f64::INFINITY;
        let run = long_run(&chain(
            &[
                (1.0, &[(1, 0.25), (2, 0.75)]),
                (forever, &[]),
                (1.0, &[(3, 1.0)]),
                (3.0, &[(2, 1.0)]),
            ],
            &[(0, 1.0)],
        ));
        let exact = [0.0, 0.25, 0.75 * 0.25, 0.75 * 0.75];
        for (result, exact) in run.share.iter().zip(exact) {
            assert!((result - exact).abs() < 1e-15, "{:?}", run.share);
        }
    }

    /// A closed class for each failure rate: 11 independent machines, too many states for dense elimination.
    fn error_of_classes(failure_rates: &[f64]) -> f64 {
        const MACHINES: u32 = 11;
        let mut chain = Chain::default();
        for &failure_rate in failure_rates {
            let first = chain.len() as u32;
            chain.start.push((first, 1.0 / failure_rates.len() as f64));
            for state in 0..1u32 << MACHINES {
                let rate = |machine: u32| {
                    if state >> machine & 1 == 0 {
                        failure_rate
                    } else {
                        1.0
                    }
                };
                let total: f64 = (0..MACHINES).map(rate).sum();
                let step = |machine: u32| (first + (state ^ 1 << machine), rate(machine) / total);
                chain.push_row(1.0 / total, (0..MACHINES).map(step));
            }
        }
        long_run(&chain).error
    }

    #[test]
    fn the_error_is_that_of_the_least_accurate_class() {
        let (rare, frequent) = (error_of_classes(&[0.1]), error_of_classes(&[0.2]));
        assert!(
            rare > 0.0 && frequent > 0.0 && rare != frequent,
            "{rare:e} {frequent:e}"
        );
        assert_eq!(error_of_classes(&[0.1, 0.2]), rare.max(frequent));
        assert_eq!(error_of_classes(&[0.2, 0.1]), rare.max(frequent));
    }

    #[test]
    fn time_to_absorption_is_visits_times_sojourn() {
        // Half of the initial probability is already absorbed.
        let chain = chain(
            &[
                (2.0, &[(1, 1.0)]),
                (3.0, &[(0, 0.5), (2, 0.5)]),
                (f64::INFINITY, &[]),
            ],
            &[(0, 0.5), (2, 0.5)],
        );
        let result = on_the_way(&chain, &NEVER_CANCELLED).expect("never cancelled");
        assert_eq!(result.time_s, [2.0, 3.0, 0.0]);
        assert_eq!(result.visits, [1.0, 1.0, 0.0]);
    }

    #[test]
    fn gauss_seidel_keeps_rare_states_accurate() {
        // 13 independent machines, each down 1% of the time: 8,192 states.
        let n = 13;
        let rows: Vec<Vec<(u32, f64)>> = (0..1u32 << n)
            .map(|state| {
                let rate = |bit: u32| if state >> bit & 1 == 0 { 0.01 } else { 0.99 };
                let total: f64 = (0..n).map(rate).sum();
                (0..n)
                    .map(|bit| (state ^ 1 << bit, rate(bit) / total))
                    .collect()
            })
            .collect();
        let (visits, _) = sweep(&rows, MAX_SWEEPS, &NEVER_CANCELLED).expect("never cancelled");
        let time = |state: u32| {
            let rate = |bit: u32| if state >> bit & 1 == 0 { 0.01 } else { 0.99 };
            visits[state as usize] / (0..n).map(rate).sum::<f64>()
        };
        let all_down = time((1 << n) - 1) / time(0);
        let exact = (0.01f64 / 0.99).powi(n as i32);
        let error = all_down / exact - 1.0;
        assert!(error.abs() < 1e-11, "{error:e}");
    }
}
