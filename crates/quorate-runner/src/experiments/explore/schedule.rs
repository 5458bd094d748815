//! Allocation of the work budget to losses of nodes, by a pilot run.
//!
//! The losses of single nodes run first and measure the cost of a loss, which determines the maximum number of lost
//! nodes. The others then run from small sets to large ones until the budget is spent.
//!
//! A task is either one set that is lost at once, or all *orders* (sequences of losses) that begin with one node.
//! Each group of services, which depend on the same parts of the model, runs all tasks with a budget of its own.

use super::losses::{
    self, GroupLosses, LossTask, MaxLost, SEQUENTIAL_KINDS, SIMULTANEOUS_KINDS, TaskResult,
};
use super::{FailureSearch, unless_stopped};
use crate::execution::{RunError, parallel};
use quorate_core::automaton::{Node, NodeSet};
use quorate_core::sort::Sort;
use quorate_engine::engine::budget;
use quorate_engine::engine::explore::survive::LossOrder;
use quorate_engine::engine::explore::{Explorer, QuiescentStates};
use std::sync::atomic::{AtomicU64, Ordering};

/// The initial states of one group of services.
type Start<'m, const W: usize> = (Explorer<'m, W>, QuiescentStates<W>);

/// The outcome of the losses of all groups.
pub(super) struct LossResults<'m, const W: usize> {
    pub(super) groups: Vec<GroupLosses<'m, W>>,
    /// The largest losses that fit the budget.
    pub(super) max_lost: MaxLost,
    /// Whether the budget ran out before all losses up to `max_lost` were tried.
    pub(super) cut_short: bool,
}

/// The finished tasks of one group, and the work of all that were begun.
#[derive(Default)]
struct Tried<'m, const W: usize> {
    done: Vec<TaskResult<'m, W>>,
    work: u64,
}

impl<const W: usize> FailureSearch<'_, W> {
    /// Runs the pilot, and then the larger losses that the budget affords.
    pub(super) fn losses<'m>(
        &self,
        starts: &[Start<'m, W>],
    ) -> Result<LossResults<'m, W>, RunError> {
        let nodes = self.scenario.machines();
        let mut pilot = self.tasks(MaxLost::ONE);
        // A task with longer orders repeats the loss of its first node. A small cluster can nearly always afford
        // such tasks, so it saves that repetition by leaving all sequential tasks to the second round.
        let defers_sequential = budget::is_small(nodes);
        if defers_sequential {
            pilot.retain(|task| matches!(task, LossTask::Simultaneous(..)));
        }
        let mut groups: Vec<Tried<'m, W>> = starts.iter().map(|_| Tried::default()).collect();
        let mut complete = self.run_tasks(starts, &pilot, &mut groups)?;
        let costliest = groups.iter().map(|group| group.work).max().unwrap_or(0);
        let max_lost = if complete {
            self.affordable(costliest / pilot.len() as u64)
        } else {
            MaxLost::ONE
        };
        let mut tasks = self.tasks(max_lost);
        // Skip what the pilot has done.
        tasks.retain(|task| match task {
            LossTask::Simultaneous(_, set) => set.len() > 1,
            LossTask::InOrder(_, _, length) => *length > 1 || defers_sequential,
        });
        complete &= self.run_tasks(starts, &tasks, &mut groups)?;
        let groups = starts.iter().zip(groups);
        let groups = groups.map(|(start, tried)| GroupLosses::of(start.0.services(), tried.done));
        Ok(LossResults {
            groups: groups.collect(),
            max_lost,
            cut_short: !complete,
        })
    }

    /// Runs the tasks in each group within its remaining budget. Returns whether all finished.
    fn run_tasks<'m>(
        &self,
        starts: &[Start<'m, W>],
        tasks: &[LossTask<W>],
        groups: &mut [Tried<'m, W>],
    ) -> Result<bool, RunError> {
        let (all, finished) = ((starts.len() * tasks.len()) as u64, AtomicU64::new(0));
        let spent: Vec<u64> = groups.iter().map(|group| group.work).collect();
        let results = parallel::try_count(starts.len(), &|group| {
            let left = self.budget.saturating_sub(spent[group]);
            parallel::try_within(left, tasks.len(), &|number| {
                let (done, work) = self.lose(&starts[group], &tasks[number])?;
                let finished = finished.fetch_add(1, Ordering::Relaxed) + 1;
                self.progress.progress(finished, all);
                Ok::<_, RunError>(((done, work), work))
            })
        })?;
        let mut complete = true;
        for (group, results) in groups.iter_mut().zip(results) {
            complete &= results.len() == tasks.len();
            for (done, work) in results {
                complete &= done.is_some();
                group.work += work;
                group.done.extend(done);
            }
        }
        Ok(complete)
    }

    /// Runs a task and returns its result and work. The result is `None` if the task was interrupted or alone exceeds
    /// half the budget. Tasks run in parallel and are charged only when they end, so that heuristic cap bounds how far
    /// one can overshoot the budget.
    fn lose<'m>(
        &self,
        (explorer, states): &Start<'m, W>,
        task: &LossTask<W>,
    ) -> Result<(Option<TaskResult<'m, W>>, u64), RunError> {
        let mut explorer = explorer.clone();
        let before = explorer.spent();
        explorer.allow(self.budget / 2);
        let done = unless_stopped(task.run(&mut explorer, states))?;
        Ok((done, explorer.spent() - before))
    }

    /// The largest sets and orders that the budget covers. Orders are far more numerous than sets, so they are
    /// shortened by one before the sets shrink.
    fn affordable(&self, work_per_loss: u64) -> MaxLost {
        let nodes = self.scenario.machines();
        let fits = |max: &MaxLost| {
            let losses = SIMULTANEOUS_KINDS * losses::sets(nodes, max.at_once)
                + SEQUENTIAL_KINDS * losses::orders(nodes, max.in_sequence);
            work_per_loss.saturating_mul(losses as u64) <= self.budget
        };
        (1..=self.max_lost.at_once)
            .rev()
            .flat_map(|size| [(size, size), (size, size - 1)])
            .map(|(at_once, length)| MaxLost {
                at_once,
                in_sequence: length.clamp(1, self.max_lost.in_sequence),
            })
            .find(fits)
            .unwrap_or(MaxLost::ONE)
    }

    /// All tasks up to these sizes, in the order in which they should run.
    fn tasks(&self, max: MaxLost) -> Vec<LossTask<W>> {
        let nodes = self.scenario.machines();
        let mut tasks = Vec::new();
        for how in LossOrder::ALL {
            if how.in_order() {
                tasks.extend(
                    (0..nodes)
                        .map(|node| LossTask::InOrder(how, Node(node as u16), max.in_sequence)),
                );
            } else {
                // The simultaneous kinds other than `AtOnce` are partitions, which need nodes on both sides.
                let is_possible = |set: &NodeSet<W>| how == LossOrder::AtOnce || set.len() < nodes;
                let sets = losses::all_sets(nodes, max.at_once)
                    .into_iter()
                    .filter(is_possible);
                tasks.extend(sets.map(|set| LossTask::Simultaneous(how, set)));
            }
        }
        let ranks = self.ranks();
        tasks.order_by_key(|task| priority(task, &ranks));
        tasks
    }

    /// The position of each node in its group of nodes, such as the databases.
    fn ranks(&self) -> Vec<usize> {
        let mut ranks = vec![0; self.scenario.nodes.len()];
        for group in &self.scenario.groups {
            for (rank, node) in group.members.iter().enumerate() {
                ranks[*node] = rank;
            }
        }
        ranks
    }
}

/// The sort key of a task: its size, then sets before longer orders, then the ranks of its nodes. A search that is
/// cut short has so tried the small losses, and the first nodes of every group.
fn priority<const W: usize>(task: &LossTask<W>, ranks: &[usize]) -> (usize, bool, usize) {
    match task {
        LossTask::Simultaneous(_, set) => (
            set.len(),
            false,
            set.iter().map(|node| ranks[node.index()]).sum(),
        ),
        LossTask::InOrder(_, first, length) => (*length, *length > 1, ranks[first.index()]),
    }
}
