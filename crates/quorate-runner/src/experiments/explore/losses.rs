//! Enumeration of node losses, and aggregation of their outcomes over orders and services into the
//! survivability table. See docs/contributing/algorithms.md for the exploration.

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
        // Keep the state after a single loss. A sequential loss of one node duplicates the
        // simultaneous one, and wide models need too much memory.
        let keep = losses[0].order.len() == 1 && how != LossOrder::InSequence && W == 1;
        let returned = keep.then(|| Returned {
            how,
            node: losses[0].order[0],
            after: losses[0].after,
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
        // The orders that begin with a node include its loss alone.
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
            row.exhaustive &= loss.every;
        }
        for (position, service) in services.iter().enumerate() {
            let name = service_names[*service].clone();
            let ends = ends(losses, position, names);
            worst_by_service.push((*service, worst(&ends), name.clone()));
            if ends.len() > 1 || ends[0].states.len() > 1 {
                row.alternatives.push((name.clone(), ends));
            }
            let repaired = worst_of(losses.iter().map(|loss| &loss.repaired), position);
            if repaired > Condition::Up {
                row.stays_after_repair.push((name, repaired));
            }
        }
    }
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

/// The distinct outcomes of one service over all orders, the best first.
fn ends(losses: &[&Loss], position: usize, names: &dyn Fn(Node) -> String) -> Vec<Possible> {
    let mut ends: Vec<(QuiescentConditions, f64, Vec<usize>)> = Vec::new();
    for (index, loss) in losses.iter().enumerate() {
        for (seen, probability) in &loss.left {
            let share = probability / losses.len() as f64;
            match ends.iter_mut().find(|(other, ..)| *other == seen[position]) {
                Some((_, sum, orders)) => {
                    *sum += share;
                    push_new(orders, index);
                }
                None => ends.push((seen[position], share, vec![index])),
            }
        }
    }
    ends.order_by_key(|(seen, ..)| *seen);
    ends.into_iter()
        .map(|(seen, probability, orders)| Possible {
            states: seen.all().collect(),
            probability,
            orders: if orders.len() == losses.len() {
                Vec::new()
            } else {
                orders
                    .iter()
                    .map(|order| {
                        losses[*order]
                            .order
                            .iter()
                            .map(|node| names(*node))
                            .collect()
                    })
                    .collect()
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
        .map(|(seen, _)| seen[position].worst())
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
