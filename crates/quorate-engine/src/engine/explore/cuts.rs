//! Breadth-first search for minimal cut sequences: fault sequences that leave a service down in a
//! quiescent state, and of which no subsequence does.
//!
//! A fault is a random event that is enabled in the healthy cluster, breaks something and is not
//! planned. Faults are simultaneous or separated by a quiescent state. Every order and grouping is
//! tried, without repairs in between.
//!
//! [`search_further`] starts from a cluster with a history and looks only for sequences that the
//! fresh cluster lacks.
//!
//! Reference: Vesely et al., *Fault Tree Handbook with Aerospace Applications* (NASA, 2002).

use super::quiescent::{Act, Explorer, QuiescentConditions, QuiescentStates};
use super::watchdog::ExploreError;
use crate::automaton::special::combinations;
use crate::automaton::{Nanos, Timer, TimerClass};
use crate::engine::branch::Wait;
use crate::model::measure::Condition;
use crate::sort::Sort;
use std::sync::atomic::{AtomicBool, Ordering};

/// A fault: a timer with the delay that identifies it, since the same timer may also time the
/// repair.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fault {
    /// The timer.
    pub timer: Timer,
    /// Its delay in the healthy cluster.
    pub wait: Wait,
}

/// Indices of simultaneous faults, ascending.
pub type Stage = Vec<usize>;

/// A minimal cut sequence.
#[derive(Clone, Debug, PartialEq)]
pub struct Sequence {
    /// Groups of simultaneous faults, separated by quiescent states.
    pub stages: Vec<Stage>,
    /// Longest time to quiescence after each stage.
    pub after: Vec<Nanos>,
    /// Worst resulting condition of the service.
    pub worst: Condition,
    /// Probability that the service is down, over timer offsets and random choices.
    pub probability: f64,
}

/// Result of the search.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Cuts {
    /// The faults that are possible.
    pub faults: Vec<Fault>,
    /// Cut sequences of each of the explorer's services, shortest first.
    pub sequences: Vec<Vec<Sequence>>,
    /// All sequences of up to this many faults were tried.
    pub complete_to: usize,
    /// Number of sequences tried.
    pub tries: usize,
}

/// Search node: a sequence after which some service still works.
struct SearchNode<const W: usize> {
    stages: Vec<Stage>,
    after: Vec<Nanos>,
    states: QuiescentStates<W>,
}

/// Searches sequences of up to `order` faults, trying at most `tries` of them. Cancellation returns
/// the results so far.
pub fn search<const W: usize>(
    explorer: &mut Explorer<'_, W>,
    start: &QuiescentStates<W>,
    order: usize,
    tries: usize,
    stop: &AtomicBool,
) -> Result<Cuts, ExploreError> {
    let cuts = Cuts {
        faults: if order == 0 {
            Vec::new()
        } else {
            faults(explorer, start)?
        },
        ..Cuts::default()
    };
    let stops = || stop.load(Ordering::Relaxed);
    let sequence_search = SequenceSearch::new(explorer, start, cuts, &[]);
    sequence_search.run(order, |cuts, _, _| cuts.tries >= tries || stops())
}

/// Searches from another start for sequences that are not in `known`. A length is tried only if the
/// projected total [work](Explorer::work) stays within `work`.
pub fn search_further<const W: usize>(
    explorer: &mut Explorer<'_, W>,
    start: &QuiescentStates<W>,
    faults: &[Fault],
    known: &[Vec<Vec<Stage>>],
    order: usize,
    work: u64,
) -> Result<Cuts, ExploreError> {
    let cuts = Cuts {
        faults: faults.to_vec(),
        ..Cuts::default()
    };
    let begin = explorer.work();
    let sequence_search = SequenceSearch::new(explorer, start, cuts, known);
    sequence_search.run(order, |cuts, explorer, upcoming| {
        let spent = explorer.work() - begin;
        let per_try = spent as f64 / cuts.tries.max(1) as f64;
        spent as f64 + per_try * upcoming as f64 > work as f64
    })
}

/// State of one search.
struct SequenceSearch<'e, 'm, const W: usize> {
    explorer: &'e mut Explorer<'m, W>,
    start: &'e QuiescentStates<W>,
    cuts: Cuts,
    /// For each service, the sequences to skip, along with any that contain them.
    known: &'e [Vec<Vec<Stage>>],
    /// The services that work at the start.
    healthy: Vec<bool>,
}

impl<'e, 'm, const W: usize> SequenceSearch<'e, 'm, W> {
    fn new(
        explorer: &'e mut Explorer<'m, W>,
        start: &'e QuiescentStates<W>,
        mut cuts: Cuts,
        known: &'e [Vec<Vec<Stage>>],
    ) -> Self {
        let services = explorer.services().len();
        cuts.sequences = vec![Vec::new(); services];
        SequenceSearch {
            explorer,
            start,
            cuts,
            known,
            healthy: (0..services)
                .map(|index| down_probability(start, index).1 == 0.0)
                .collect(),
        }
    }

    /// Tries sequences of growing length until `should_stop` holds. Its last argument is the number of
    /// sequences about to be tried.
    fn run(
        mut self,
        order: usize,
        should_stop: impl Fn(&Cuts, &Explorer<'m, W>, usize) -> bool,
    ) -> Result<Cuts, ExploreError> {
        // Indexed by the number of faults.
        let mut nodes: Vec<Vec<SearchNode<W>>> = vec![vec![SearchNode {
            stages: Vec::new(),
            after: Vec::new(),
            states: self.start.clone(),
        }]];
        for total in 1..=order {
            let mut next = Vec::new();
            if total > 1 && should_stop(&self.cuts, self.explorer, self.count_extensions(&nodes)) {
                return Ok(self.cuts);
            }
            for (before, shorter) in nodes.iter().enumerate() {
                for node in shorter {
                    for stage in self.stages(node, total - before) {
                        if should_stop(&self.cuts, self.explorer, 0) {
                            return Ok(self.cuts);
                        }
                        match self.attempt(node, stage) {
                            Ok(result) => next.extend(result),
                            Err(ExploreError::Interrupted) => return Ok(self.cuts),
                            Err(error) => return Err(error),
                        }
                    }
                }
            }
            nodes.push(next);
            self.cuts.complete_to = total;
        }
        Ok(self.cuts)
    }

    /// Upper bound on the sequences of the next length, given the search nodes of each shorter one.
    fn count_extensions(&self, nodes: &[Vec<SearchNode<W>>]) -> usize {
        let mut count = 0;
        for (length, parents) in nodes.iter().enumerate() {
            for parent in parents {
                count += binomial(self.possible(parent).len(), nodes.len() - length);
            }
        }
        count
    }

    /// The services for which this sequence contains no known cut sequence.
    fn uncut_services(&self, stages: &[Stage]) -> Vec<usize> {
        let is_new = |index: &usize| {
            let known = self.known.get(*index).into_iter().flatten();
            let result = self.cuts.sequences[*index].iter().map(|cut| &cut.stages);
            !known.chain(result).any(|cut| is_subsequence(cut, stages))
        };
        (0..self.healthy.len())
            .filter(|index| self.healthy[*index])
            .filter(is_new)
            .collect()
    }

    /// Appends a stage. Returns the new search node, if it is worth extending.
    fn attempt(
        &mut self,
        node: &SearchNode<W>,
        stage: Stage,
    ) -> Result<Option<SearchNode<W>>, ExploreError> {
        let mut stages = node.stages.clone();
        stages.push(stage);
        let uncut_services = self.uncut_services(&stages);
        if uncut_services.is_empty() {
            return Ok(None);
        }
        self.cuts.tries += 1;
        let acts: Vec<Act<W>> = stages[stages.len() - 1]
            .iter()
            .map(|number| self.cuts.faults[*number])
            .map(|fault| Act::Happen(fault.timer, fault.wait))
            .collect();
        let states = self.explorer.after(&node.states, &acts)?;
        let mut after = node.after.clone();
        after.push(states.after);
        let mut survives = false;
        for index in uncut_services {
            let (worst, probability) = down_probability(&states, index);
            if probability == 0.0 {
                survives = true;
                continue;
            }
            self.cuts.sequences[index].push(Sequence {
                stages: stages.clone(),
                after: after.clone(),
                worst,
                probability,
            });
        }
        // If the stage changed nothing, its extensions are not minimal.
        let is_extensible = survives && !states.are_among(&node.states);
        Ok(is_extensible.then_some(SearchNode {
            stages,
            after,
            states,
        }))
    }

    /// The faults enabled at this search node.
    fn possible(&self, node: &SearchNode<W>) -> Vec<usize> {
        let is_enabled = |number: &usize| {
            let (fault, mut states) = (&self.cuts.faults[*number], node.states.list.iter());
            states.any(|state| state.situation.wait_of(fault.timer) == Some(fault.wait))
        };
        (0..self.cuts.faults.len()).filter(is_enabled).collect()
    }

    /// All combinations of `size` enabled faults.
    fn stages(&self, node: &SearchNode<W>, size: usize) -> Vec<Stage> {
        let mut possible = self.possible(node);
        // A fault that completes a cut sequence alone cannot be in a larger stage of a minimal one.
        possible.retain(|fault| {
            let stages = [&node.stages[..], &[vec![*fault]]].concat();
            !self.uncut_services(&stages).is_empty()
        });
        let faults = |indices: Vec<usize>| indices.iter().map(|index| possible[*index]).collect();
        Vec::from_iter(combinations(possible.len(), size).into_iter().map(faults))
    }
}

/// Worst condition of a service, and the probability that it is down.
#[doc(hidden)]
pub fn down_probability<const W: usize>(
    states: &QuiescentStates<W>,
    index: usize,
) -> (Condition, f64) {
    let works = |seen: &QuiescentConditions| seen.worst() <= Condition::Degraded;
    let bad = states
        .outcomes
        .iter()
        .filter(|(seen, _)| !works(&seen[index]));
    bad.fold((Condition::Up, 0.0), |(worst, sum), (seen, probability)| {
        (worst.max(seen[index].worst()), sum + probability)
    })
}

/// Finds the faults that are enabled in the healthy cluster.
fn faults<const W: usize>(
    explorer: &mut Explorer<'_, W>,
    start: &QuiescentStates<W>,
) -> Result<Vec<Fault>, ExploreError> {
    let mut faults: Vec<Fault> = Vec::new();
    let mut tried: Vec<Fault> = Vec::new();
    for state in &start.list {
        for pending in &state.situation.pending {
            let info = explorer.model().registry().timer_info(pending.timer);
            let fault = Fault {
                timer: pending.timer,
                wait: pending.wait,
            };
            if info.class != TimerClass::Chance || pending.pace() == 0.0 || tried.contains(&fault) {
                continue;
            }
            tried.push(fault);
            let states = explorer.after(start, &[Act::Happen(fault.timer, fault.wait)])?;
            if states.breaks && !states.planned {
                faults.push(fault);
            }
        }
    }
    faults.order_by_key(|fault| fault.timer);
    Ok(faults)
}

fn binomial(n: usize, k: usize) -> usize {
    (0..k).fold(1, |ways: usize, i| {
        ways.saturating_mul(n.saturating_sub(i)) / (i + 1)
    })
}

/// Whether `part` results from `whole` by leaving out faults.
fn is_subsequence(part: &[Stage], whole: &[Stage]) -> bool {
    let mut rest = whole.iter();
    part.iter()
        .all(|stage| rest.any(|longer| stage.iter().all(|fault| longer.contains(fault))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn subsequences_omit_faults_without_reordering() {
        let whole = [vec![1, 2], vec![3]];
        assert!(is_subsequence(&[vec![2], vec![3]], &whole));
        assert!(is_subsequence(&[vec![3]], &whole));
        assert!(is_subsequence(&[], &whole));
        assert!(!is_subsequence(&[vec![1], vec![2]], &whole));
        assert!(!is_subsequence(&[vec![3], vec![1]], &whole));
        assert!(!is_subsequence(&[vec![1, 3]], &whole));
    }
}
