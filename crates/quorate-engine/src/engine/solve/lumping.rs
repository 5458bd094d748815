//! Ordinary lumping by partition refinement.
//!
//! If the states of each block have the same rewards and the same rate into every other block, the
//! blocks form a chain with exactly the same measures. The coarsest such partition is found by
//! starting from equal rewards and splitting blocks until all rates agree. The usual rule of
//! skipping the largest sub-block relies on subtracting rates, which would lose the rare ones. Here
//! every sub-block is used as a splitter.
//!
//! References: Kemeny and Snell, *Finite Markov Chains* (1960); Valmari and Franceschinis, "Simple
//! O(m log n) time Markov chain lumping" (2010).

use super::chain::{Chain, without_self_loop};
use super::stationary::sum_by;
use super::stop::{NEVER_CANCELLED, Stopped, check_cancelled};
use std::collections::{HashMap, VecDeque};
use std::sync::atomic::AtomicBool;

/// Relative tolerance for neighbouring rates in sorted order. It covers the rounding of reordered
/// sums and is far below any printed digit.
const RATE_TOLERANCE: f64 = 1e-13;
/// Work limit, as a multiple of the chain's size. Beyond it the chain is left unlumped.
const WORK_FACTOR: usize = 40;

/// Returns the lumped chain, or the chain itself if nothing can be lumped. The first state of each
/// block represents it.
pub fn merged(chain: Chain) -> Chain {
    merged_cancellable(chain, &NEVER_CANCELLED).expect("never cancelled")
}

/// Cancellable form of [`merged`].
pub fn merged_cancellable(chain: Chain, stop: &AtomicBool) -> Result<Chain, Stopped> {
    let mut partition = Partition::by_rewards(&chain);
    if partition.blocks() < chain.len() && partition.refine(&chain, stop)? {
        return Ok(partition.quotient(&chain));
    }
    Ok(chain)
}

/// Kind of sojourn time.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sojourn {
    /// Zero.
    Zero,
    /// Exponential: only the rates into other blocks must agree.
    Exponential,
    /// A timeout: the rates into all blocks must agree, and hence the duration.
    Clock,
    /// Infinite.
    Infinite,
}

fn kind(chain: &Chain, state: usize) -> Sojourn {
    if chain.next(state).is_empty() {
        Sojourn::Infinite
    } else if chain.sojourn_s[state] == 0.0 {
        Sojourn::Zero
    } else if chain.clocks[state] {
        Sojourn::Clock
    } else {
        Sojourn::Exponential
    }
}

/// Key of the initial partition: the sojourn kind and rewards of a state.
fn rewards(chain: &Chain, state: usize) -> Vec<u64> {
    let beyond = chain.beyond == Some(state as u32);
    let mut key = vec![kind(chain, state) as u64, u64::from(beyond)];
    for service in 0..chain.services {
        let reading = chain.look(state, service);
        key.extend([
            reading.condition as u64,
            reading.success.to_bits(),
            u64::from(reading.cause),
        ]);
    }
    key.extend((0..chain.tallies).map(|tally| u64::from(chain.level(state, tally))));
    key
}

/// Partition of the states into blocks.
struct Partition {
    block_of: Vec<u32>,
    /// The states, block by block.
    order: Vec<u32>,
    /// Position of each state in `order`.
    position: Vec<usize>,
    /// Range of each block in `order`.
    range: Vec<(usize, usize)>,
    /// Blocks still to be used as splitters.
    waiting: VecDeque<u32>,
    is_waiting: Vec<bool>,
}

impl Partition {
    /// Initial partition by sojourn kind and rewards.
    fn by_rewards(chain: &Chain) -> Partition {
        let mut numbers: HashMap<Vec<u64>, u32> = HashMap::new();
        let block_of: Vec<u32> = (0..chain.len())
            .map(|state| {
                let next = numbers.len() as u32;
                *numbers.entry(rewards(chain, state)).or_insert(next)
            })
            .collect();
        let mut order: Vec<u32> = (0..chain.len() as u32).collect();
        order.sort_by_key(|state| block_of[*state as usize]);
        let mut position = vec![0; chain.len()];
        let mut range = vec![(0, 0); numbers.len()];
        for (at, state) in order.iter().enumerate() {
            position[*state as usize] = at;
            let (begin, end) = &mut range[block_of[*state as usize] as usize];
            if *end == 0 {
                *begin = at;
            }
            *end = at + 1;
        }
        Partition {
            block_of,
            order,
            position,
            waiting: (0..range.len() as u32).collect(),
            is_waiting: vec![true; range.len()],
            range,
        }
    }

    fn blocks(&self) -> usize {
        self.range.len()
    }

    /// Refines the partition until it is stable. Returns `false` if that takes too long or only
    /// singletons remain.
    fn refine(&mut self, chain: &Chain, stop: &AtomicBool) -> Result<bool, Stopped> {
        let predecessors = Predecessors::of(chain);
        let mut budget = WORK_FACTOR * (chain.steps.len() + chain.len());
        let mut rate_into = vec![0.0; chain.len()];
        let mut touched: Vec<u32> = Vec::new();
        while let Some(splitter) = self.waiting.pop_front() {
            check_cancelled(stop)?;
            self.is_waiting[splitter as usize] = false;
            let (begin, end) = self.range[splitter as usize];
            for to in &self.order[begin..end] {
                let incoming = predecessors.of_state(*to);
                if incoming.len() > budget {
                    return Ok(false);
                }
                budget -= incoming.len();
                for (from, rate) in incoming {
                    // Exponential transitions within a block do not affect lumpability.
                    let inside = self.block_of[*from as usize] == splitter;
                    if inside && kind(chain, *from as usize) == Sojourn::Exponential {
                        continue;
                    }
                    if rate_into[*from as usize] == 0.0 {
                        touched.push(*from);
                    }
                    rate_into[*from as usize] += rate;
                }
            }
            self.compare(&mut touched, &rate_into);
            for state in touched.drain(..) {
                rate_into[state as usize] = 0.0;
            }
            if self.blocks() == chain.len() {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Splits the blocks of the touched states by their rates; all others have rate 0.
    fn compare(&mut self, touched: &mut [u32], rate_into: &[f64]) {
        let block_of = &self.block_of;
        let rate = |state: &u32| rate_into[*state as usize];
        touched.sort_unstable_by(|a, b| {
            let blocks = block_of[*a as usize].cmp(&block_of[*b as usize]);
            blocks.then(rate(a).total_cmp(&rate(b))).then(a.cmp(b))
        });
        let mut at = 0;
        while at < touched.len() {
            let block = self.block_of[touched[at] as usize];
            let of_block = touched[at..]
                .iter()
                .take_while(|state| self.block_of[**state as usize] == block)
                .count();
            self.split(block, &touched[at..at + of_block], rate);
            at += of_block;
        }
    }

    /// Splits one block by rate. `with_rate` lists its states with a non-zero rate, in ascending
    /// order of rate.
    fn split(&mut self, block: u32, with_rate: &[u32], rate: impl Fn(&u32) -> f64) {
        let (begin, end) = self.range[block as usize];
        let all = with_rate.len() == end - begin;
        let same = |a: &u32, b: &u32| rate(b) - rate(a) <= RATE_TOLERANCE * rate(a);
        // If every state has a rate, the first sub-block keeps the block's index.
        let parts = with_rate.chunk_by(same).skip(usize::from(all));
        let mut any = false;
        for part in parts {
            any = true;
            let new = self.separate(block, part);
            self.is_waiting.push(true);
            self.waiting.push_back(new);
        }
        if any && !std::mem::replace(&mut self.is_waiting[block as usize], true) {
            self.waiting.push_back(block);
        }
    }

    /// Moves the states `part` into a new block and returns its index.
    fn separate(&mut self, block: u32, part: &[u32]) -> u32 {
        let new = self.range.len() as u32;
        let whole_end = self.range[block as usize].1;
        let mut end = whole_end;
        for state in part {
            end -= 1;
            let (from, last) = (self.position[*state as usize], self.order[end]);
            self.order.swap(from, end);
            self.position[last as usize] = from;
            self.position[*state as usize] = end;
            self.block_of[*state as usize] = new;
        }
        self.range[block as usize].1 = end;
        self.range.push((end, whole_end));
        new
    }

    /// Builds the quotient chain.
    fn quotient(&self, chain: &Chain) -> Chain {
        let mut number = vec![u32::MAX; self.blocks()];
        let mut first = Vec::with_capacity(self.blocks());
        for (state, block) in self.block_of.iter().enumerate() {
            if number[*block as usize] == u32::MAX {
                number[*block as usize] = first.len() as u32;
                first.push(state);
            }
        }
        let merged = |state: u32| number[self.block_of[state as usize] as usize];
        let mut quotient = Chain {
            start: sum_by(&chain.start, merged),
            services: chain.services,
            tallies: chain.tallies,
            beyond: chain.beyond.map(merged),
            approximations: chain.approximations.clone(),
            ..Chain::default()
        };
        for (block, state) in first.into_iter().enumerate() {
            quotient.push_rewards_of(chain, state);
            let (sojourn_s, next) = without_self_loop(
                block as u32,
                chain.sojourn_s[state],
                sum_by(chain.next(state), merged),
            );
            quotient.push_row(sojourn_s, next);
            quotient.clocks[block] = chain.clocks[state];
        }
        quotient
    }
}

/// Incoming transitions of each state: rates per second, or probabilities from vanishing states.
struct Predecessors {
    begin: Vec<usize>,
    incoming: Vec<(u32, f64)>,
}

impl Predecessors {
    fn of(chain: &Chain) -> Predecessors {
        let mut begin = vec![0; chain.len() + 1];
        for (to, _) in &chain.steps {
            begin[*to as usize + 1] += 1;
        }
        for state in 0..chain.len() {
            begin[state + 1] += begin[state];
        }
        let mut free = begin.clone();
        let mut incoming = vec![(0, 0.0); chain.steps.len()];
        for from in 0..chain.len() {
            let time_s = match kind(chain, from) {
                Sojourn::Exponential | Sojourn::Clock => chain.sojourn_s[from],
                Sojourn::Zero | Sojourn::Infinite => 1.0,
            };
            for (to, p) in chain.next(from) {
                incoming[free[*to as usize]] = (from as u32, p / time_s);
                free[*to as usize] += 1;
            }
        }
        Predecessors { begin, incoming }
    }

    fn of_state(&self, state: u32) -> &[(u32, f64)] {
        &self.incoming[self.begin[state as usize]..self.begin[state as usize + 1]]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::solve::chain::ServiceState;
    use crate::engine::solve::stationary;
    use crate::model::measure::Condition;
    use proptest::prelude::*;

    /// A k-of-n system with these failure and repair rates. A state is the set of failed machines.
    fn machines(rates: &[(f64, f64)], needed: u32) -> Chain {
        let all = (1u32 << rates.len()) - 1;
        let mut chain = Chain {
            services: 1,
            start: vec![(0, 1.0)],
            ..Chain::default()
        };
        for state in 0..=all {
            let up = all - state;
            let leaves = |bit: usize| match up >> bit & 1 {
                1 => rates[bit].0,
                _ => rates[bit].1,
            };
            let total: f64 = (0..rates.len()).map(leaves).sum();
            let next: Vec<(u32, f64)> = (0..rates.len())
                .map(|bit| (state ^ 1 << bit, leaves(bit) / total))
                .collect();
            chain.push_row(1.0 / total, next);
            let condition = if up.count_ones() >= needed {
                Condition::Up
            } else {
                Condition::Down
            };
            chain.looks.push(ServiceState {
                condition,
                success: 1.0,
                cause: 0,
            });
        }
        chain
    }

    fn down(chain: &Chain) -> (f64, f64) {
        let run = stationary::long_run(chain);
        let is_down = |state: usize| chain.look(state, 0).is_down();
        let states = (0..chain.len()).filter(|state| is_down(*state));
        let time = states.map(|state| run.share[state]).sum();
        let up = (0..chain.len()).filter(|state| !is_down(*state));
        let falls = up.map(|state| {
            let falls = chain.next(state).iter();
            let falls = falls.filter(|(to, _)| is_down(*to as usize));
            run.visits_per_s[state] * falls.map(|(_, p)| p).sum::<f64>()
        });
        (time, falls.sum())
    }

    fn same(a: f64, b: f64) -> bool {
        (a - b).abs() <= 1e-12 * b.abs()
    }

    #[test]
    fn identical_machines_lump_to_a_count() {
        let chain = machines(&[(1.0 / 990.0, 0.1); 10], 8);
        assert_eq!(chain.len(), 1024);
        let small = merged(chain.clone());
        assert_eq!(small.len(), 11);
        let (time, outages) = down(&small);
        let (whole_time, whole_outages) = down(&chain);
        assert!(same(time, whole_time), "{time:e} {whole_time:e}");
        assert!(same(outages, whole_outages));
    }

    #[test]
    fn machines_with_slightly_different_rates_are_not_lumped() {
        let mut rates = [(1.0 / 990.0, 0.1); 4];
        assert_eq!(merged(machines(&rates, 1)).len(), 5);
        rates[2].0 *= 1.0 + 1e-9;
        assert_eq!(merged(machines(&rates, 1)).len(), 8);
        let differ = [(1.0, 2.0), (1.5, 2.5), (1.7, 2.2)];
        assert_eq!(merged(machines(&differ, 2)).len(), 8);
    }

    #[test]
    fn a_rare_rate_is_not_lost_behind_a_common_one() {
        // Both states have exit rate 1 up to rounding, but one fails three times as often.
        let reading = |condition| ServiceState {
            condition,
            success: 1.0,
            cause: 0,
        };
        let mut chain = Chain {
            services: 1,
            start: vec![(0, 0.5), (1, 0.5)],
            ..Chain::default()
        };
        for (home, falls) in [(1, 1e-20), (0, 3e-20)] {
            chain.push_row(1.0, [(home, 0.5), (2, 0.5), (3, falls)]);
            chain.looks.push(reading(Condition::Up));
        }
        chain.push_row(1.0, [(0, 0.5), (1, 0.5)]);
        chain.looks.push(reading(Condition::Degraded));
        chain.push_row(1.0, [(0, 1.0)]);
        chain.looks.push(reading(Condition::Down));
        assert_eq!(merged(chain).len(), 4);
    }

    #[test]
    fn an_unobservable_cycle_lumps_to_an_absorbing_state() {
        let mut chain = Chain {
            start: vec![(0, 1.0)],
            ..Chain::default()
        };
        chain.push_row(3.0, [(1, 1.0)]);
        chain.push_row(5.0, [(0, 1.0)]);
        let lumped = merged(chain);
        assert_eq!((lumped.len(), lumped.next(0).len()), (1, 0));
        assert_eq!(lumped.sojourn_s[0], f64::INFINITY);
    }

    proptest! {
        #[test]
        fn lumping_preserves_the_measures(
            kinds in proptest::collection::vec(0..3usize, 6),
            rates in proptest::collection::vec((1e-4..1e-2f64, 0.05..0.5f64), 3),
            needed in 1..7u32,
        ) {
            let machine: Vec<(f64, f64)> = kinds.iter().map(|kind| rates[*kind]).collect();
            let chain = machines(&machine, needed);
            let small = merged(chain.clone());
            let counts = (0..3).map(|kind| 1 + kinds.iter().filter(|k| **k == kind).count());
            prop_assert!(small.len() <= counts.product());
            let ((a, b), (c, d)) = (down(&small), down(&chain));
            prop_assert!(same(a, c), "{a:e} {c:e}");
            prop_assert!(same(b, d), "{b:e} {d:e}");
        }
    }
}
