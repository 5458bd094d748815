//! Enumerates losses of nodes, and merges their outcomes into the survivability table.
//!
//! A loss has a kind ([`LossOrder`]) and is followed until the cluster is *quiescent*: its software has finished
//! reacting. It can have several outcomes, depending on where it falls between heartbeats (the timer offsets).
//! Services that depend on the same parts are explored as one *group*, and a service's `position` is its index
//! there. `W` is the number of 64-bit words in a set of nodes.

use super::outcome::{Possible, Survival};
use quorate_core::automaton::special::combinations;
use quorate_core::automaton::{Nanos, Node, NodeSet};
use quorate_core::grouping::push_new;
use quorate_core::sort::Sort;
use quorate_engine::engine::explore::survive::{self, Loss, LossOrder, Outcomes};
use quorate_engine::engine::explore::{
    ExploreError, Explorer, QuiescentConditions, QuiescentStates,
};
use quorate_model::model::measure::Condition;
use std::cmp::Reverse;
use std::collections::HashMap;

/// Maximum number of sets of lost nodes for each kind of loss. Enough for up to 3 of 32 nodes.
pub const MAX_SETS: usize = 6_000;
/// Maximum number of ordered selections for each sequential kind of loss. Enough for 3 of 13 nodes.
pub const MAX_ORDERS: usize = 2_000;
/// The kinds of loss that hit a set at one instant: a power loss, and a partition with the users on either side.
pub const SIMULTANEOUS_KINDS: usize = 3;
/// The kinds that hit one node after another: power losses, and clean shutdowns.
pub const SEQUENTIAL_KINDS: usize = 2;

/// The maximum number of lost nodes.
#[derive(Clone, Copy)]
pub struct MaxLost {
    pub at_once: usize,
    pub in_sequence: usize,
}

impl MaxLost {
    pub const ONE: MaxLost = MaxLost {
        at_once: 1,
        in_sequence: 1,
    };
}

/// An independent unit of work.
#[derive(Clone, Debug)]
pub enum LossTask<const W: usize> {
    /// A set that is lost at one instant.
    Simultaneous(LossOrder, NodeSet<W>),
    /// All orders that begin with this node, up to the given length.
    InOrder(LossOrder, Node, usize),
}

impl<const W: usize> LossTask<W> {
    /// Explores the losses of this task from the states `from`.
    pub fn run<'m>(
        &self,
        explorer: &mut Explorer<'m, W>,
        from: &QuiescentStates<W>,
    ) -> Result<TaskResult<'m, W>, ExploreError> {
        let begin = explorer.work();
        let (how, losses, back) = match *self {
            LossTask::Simultaneous(how, lost) => {
                let (loss, back) = survive::lose_and_return(explorer, from, how, lost)?;
                (how, vec![loss], back)
            }
            LossTask::InOrder(how, first, max_lost) => {
                let (losses, back) =
                    survive::in_order_and_return(explorer, from, how, first, max_lost)?;
                (how, losses, back)
            }
        };
        // Further exploration from this state has its own budget.
        explorer.allow(u64::MAX);
        // `back` is the state after the return from the first loss, which in a sequential task is that of its
        // first node alone. It is kept after single losses, but not for `InSequence`, which repeats `AtOnce`
        // there, nor in clusters of over 64 nodes, whose states need too much memory.
        let first = &losses[0];
        let keep = first.order.len() == 1 && how != LossOrder::InSequence && W == 1;
        let returned = keep.then(|| Returned {
            how,
            node: first.order[0],
            after: first.after,
            rests: back,
            explorer: explorer.clone(),
        });
        Ok(TaskResult {
            how,
            losses,
            returned,
            work: explorer.work() - begin,
        })
    }
}

/// The result of a task.
pub struct TaskResult<'m, const W: usize> {
    pub how: LossOrder,
    pub losses: Vec<Loss>,
    pub returned: Option<Returned<'m, W>>,
    pub work: u64,
}

/// The number of sets of 1 to `max_lost` nodes.
pub fn sets(nodes: usize, max_lost: usize) -> usize {
    counts(nodes, max_lost, |k| k)
}

/// The number of ordered selections of 1 to `max_lost` nodes.
pub fn orders(nodes: usize, max_lost: usize) -> usize {
    counts(nodes, max_lost, |_| 1)
}

/// Sums, for k up to `max_lost`, the ways to pick k nodes. A `divisor` of k counts sets, and one of 1 counts
/// orders.
fn counts(nodes: usize, max_lost: usize, divisor: impl Fn(usize) -> usize) -> usize {
    let mut sum: usize = 0;
    let mut ways: usize = 1;
    for k in 1..=max_lost.min(nodes) {
        ways = ways.saturating_mul(nodes - k + 1) / divisor(k);
        sum = sum.saturating_add(ways);
    }
    sum
}

/// All sets of 1 to `max_lost` of the first `nodes` nodes, the small ones first.
pub fn all_sets<const W: usize>(nodes: usize, max_lost: usize) -> Vec<NodeSet<W>> {
    let sets = (1..=max_lost.min(nodes)).flat_map(|size| combinations(nodes, size));
    sets.map(|set| NodeSet::of_indices(&set)).collect()
}

/// A cluster that has lost one node and has it back.
pub struct Returned<'m, const W: usize> {
    /// How it was lost.
    pub how: LossOrder,
    /// The node.
    pub node: Node,
    /// The longest time to a quiescent state after the loss.
    pub after: Nanos,
    /// The quiescent states after the return.
    pub rests: QuiescentStates<W>,
    /// The explorer whose tables the pending timers of these states refer to.
    pub explorer: Explorer<'m, W>,
}

/// The results of all losses for one group of services.
pub struct GroupLosses<'m, const W: usize> {
    /// The indices of the services.
    pub services: Vec<usize>,
    /// The kind of loss and the losses of each task.
    pub losses: Vec<(LossOrder, Vec<Loss>)>,
    /// The states after the loss and return of one node.
    pub returned: Vec<Returned<'m, W>>,
    /// The work spent.
    pub work: u64,
}

impl<'m, const W: usize> GroupLosses<'m, W> {
    /// Collects finished tasks, in an order that does not depend on when they ran.
    pub fn of(services: &[usize], mut done: Vec<TaskResult<'m, W>>) -> Self {
        done.order_by_key(|done| {
            let first = &done.losses[0].order;
            (
                done.how,
                first.len(),
                first.clone(),
                Reverse(done.losses.len()),
            )
        });
        // A task with longer orders begins with the loss of its first node alone, which an earlier task may have
        // covered. The sort has put the longer one first, so that one is kept.
        done.dedup_by(|a, b| a.how == b.how && a.losses[0].order == b.losses[0].order);
        let mut group = GroupLosses {
            services: services.to_vec(),
            losses: Vec::new(),
            returned: Vec::new(),
            work: 0,
        };
        for done in done {
            group.losses.push((done.how, done.losses));
            group.returned.extend(done.returned);
            group.work += done.work;
        }
        group
    }

    pub(super) fn by_set(&self) -> BySet<'_, W> {
        let mut by_set = BySet::new();
        for (how, losses) in &self.losses {
            for loss in losses {
                let set = loss.order.iter().copied().collect();
                by_set.entry((*how, set)).or_default().push(loss);
            }
        }
        by_set
    }
}

/// The losses of a group by kind and set: one, or one per order.
pub(super) type BySet<'l, const W: usize> = HashMap<(LossOrder, NodeSet<W>), Vec<&'l Loss>>;

/// Merges groups and orders into one row per set and kind of loss.
pub fn rows<const W: usize>(
    groups: &[GroupLosses<'_, W>],
    sets: &[NodeSet<W>],
    names: &dyn Fn(Node) -> String,
    service_names: &[String],
) -> Vec<Survival> {
    let groups: Vec<_> = groups
        .iter()
        .map(|group| (&group.services[..], group.by_set()))
        .collect();
    let mut rows = Vec::new();
    for set in sets {
        for how in LossOrder::ALL {
            if let Some(row) = row(&groups, *set, how, names, service_names) {
                rows.push(row);
            }
        }
    }
    rows
}

/// The row of one set and kind of loss. None unless every group has tried it in all its orders.
fn row<const W: usize>(
    groups: &[(&[usize], BySet<'_, W>)],
    set: NodeSet<W>,
    how: LossOrder,
    names: &dyn Fn(Node) -> String,
    service_names: &[String],
) -> Option<Survival> {
    let mut row = Survival {
        lost: set.iter().map(names).collect(),
        how: how.words(),
        services: Vec::new(),
        alternatives: Vec::new(),
        stays_after_repair: Vec::new(),
        rests_within_s: 0.0,
        exhaustive: true,
    };
    let mut worst_by_service = Vec::new();
    for (services, by_set) in groups {
        let losses = by_set.get(&(how, set))?;
        // All orders, or none: the search may have ended early.
        let orders = if how.in_order() {
            (1..=set.len()).product()
        } else {
            1
        };
        if losses.len() < orders {
            return None;
        }
        for loss in losses {
            row.rests_within_s = row.rests_within_s.max(loss.after.seconds());
            // `every` says that all combinations of timer offsets were tried, and not a sample.
            row.exhaustive &= loss.every;
        }
        for (position, service) in services.iter().enumerate() {
            let name = service_names[*service].clone();
            let ends = ends(losses, position, names);
            worst_by_service.push((*service, worst(&ends), name.clone()));
            // The worst condition does not tell all if there are several outcomes, or one in which the service
            // cycles through several conditions, as in endless restarts.
            if ends.len() > 1 || ends[0].states.len() > 1 {
                row.alternatives.push((name.clone(), ends));
            }
            let repaired = worst_of(losses.iter().map(|loss| &loss.repaired), position);
            if repaired > Condition::Up {
                row.stays_after_repair.push((name, repaired));
            }
        }
    }
    // Restore the order of the scenario, which the groups do not keep.
    worst_by_service.order_by_key(|(service, ..)| *service);
    row.services = worst_by_service
        .into_iter()
        .map(|(_, worst, name)| (name, worst))
        .collect();
    let position = |name: &String| service_names.iter().position(|other| other == name);
    row.alternatives.order_by_key(|(name, _)| position(name));
    row.stays_after_repair
        .order_by_key(|(name, _)| position(name));
    Some(row)
}

/// One outcome of a service, summed over the orders of a loss.
struct MergedOutcome {
    conditions: QuiescentConditions,
    probability: f64,
    /// The indices of the losses (orders) that can lead to it.
    orders: Vec<usize>,
}

/// The distinct outcomes of one service over all orders, the best first. The orders count as equally likely.
fn ends(losses: &[&Loss], position: usize, names: &dyn Fn(Node) -> String) -> Vec<Possible> {
    let mut ends: Vec<MergedOutcome> = Vec::new();
    for (index, loss) in losses.iter().enumerate() {
        // `left` lists the conditions in which the loss can leave the group's services, before any repair.
        for (of_services, probability) in &loss.left {
            let (conditions, share) = (of_services[position], probability / losses.len() as f64);
            match ends.iter_mut().find(|end| end.conditions == conditions) {
                Some(end) => {
                    end.probability += share;
                    push_new(&mut end.orders, index);
                }
                None => ends.push(MergedOutcome {
                    conditions,
                    probability: share,
                    orders: vec![index],
                }),
            }
        }
    }
    ends.order_by_key(|end| end.conditions);
    let named = |index: &usize| {
        losses[*index]
            .order
            .iter()
            .map(|node| names(*node))
            .collect()
    };
    ends.into_iter()
        .map(|end| Possible {
            states: end.conditions.all().collect(),
            probability: end.probability,
            // In the result, an empty list means that every order can lead to it.
            orders: if end.orders.len() == losses.len() {
                Vec::new()
            } else {
                end.orders.iter().map(named).collect()
            },
        })
        .collect()
}

fn worst(ends: &[Possible]) -> Condition {
    let all = ends.iter().flat_map(|end| &end.states);
    all.max().copied().unwrap_or(Condition::Up)
}

/// The worst condition of the service at `position` in any of these outcomes.
pub fn worst_of<'o>(outcomes: impl Iterator<Item = &'o Outcomes>, position: usize) -> Condition {
    outcomes
        .flatten()
        .map(|(of_services, _probability)| of_services[position].worst())
        .max()
        .unwrap_or(Condition::Up)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sets_and_orders_are_counted() {
        assert_eq!(sets(4, 3), 4 + 6 + 4);
        assert_eq!(orders(4, 3), 4 + 12 + 24);
        assert_eq!(all_sets::<1>(4, 3).len(), 14);
        assert_eq!(sets(1000, 3), 1000 + 499_500 + 166_167_000);
        assert_eq!(sets(2, 3), 3);
    }
}
