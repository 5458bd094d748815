//! Fault-tolerance analysis: enumerates node losses, and records the services' conditions after the
//! loss and after repair. See `docs/contributing/algorithms.md`.

use super::quiescent::{Act, Explorer, QuiescentConditions, QuiescentStates};
use super::watchdog::ExploreError;
use crate::automaton::{Command, Nanos, Node, NodeCommand, NodeSet};

/// Manner in which nodes are lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum LossOrder {
    /// All at the same instant.
    AtOnce,
    /// One at a time, each after the cluster has become quiescent.
    InSequence,
    /// Shut down cleanly, one at a time.
    Stopped,
    /// Cut off from the others and from the users.
    CutOff,
    /// Cut off from the others, together with the users.
    WithUsers,
}

impl LossOrder {
    /// All variants, in the order of the output tables.
    pub const ALL: [LossOrder; 5] = [
        LossOrder::AtOnce,
        LossOrder::InSequence,
        LossOrder::Stopped,
        LossOrder::CutOff,
        LossOrder::WithUsers,
    ];

    /// The name used in tables and JSON.
    pub fn words(self) -> &'static str {
        match self {
            LossOrder::AtOnce => "at once",
            LossOrder::InSequence => "in sequence",
            LossOrder::Stopped => "stopped",
            LossOrder::CutOff => "cut off",
            LossOrder::WithUsers => "cut off with the users",
        }
    }

    /// Whether the order of the lost nodes matters.
    pub fn in_order(self) -> bool {
        matches!(self, LossOrder::InSequence | LossOrder::Stopped)
    }

    /// The command that takes the nodes `lost` out of `all`.
    pub fn command<const W: usize>(self, lost: NodeSet<W>, all: NodeSet<W>) -> Command<W> {
        let split = |clients| Command::Partition {
            groups: vec![lost, all - lost],
            clients,
        };
        match self {
            LossOrder::AtOnce | LossOrder::InSequence => {
                Command::Nodes(NodeCommand::PowerOff, lost)
            }
            LossOrder::Stopped => Command::Nodes(NodeCommand::Stop, lost),
            LossOrder::CutOff => split(all - lost),
            LossOrder::WithUsers => split(lost),
        }
    }

    /// The command that reverses the loss.
    pub fn undo<const W: usize>(self, lost: NodeSet<W>) -> Command<W> {
        match self {
            LossOrder::AtOnce | LossOrder::InSequence | LossOrder::Stopped => {
                Command::Nodes(NodeCommand::Start, lost)
            }
            LossOrder::CutOff | LossOrder::WithUsers => Command::Heal(NodeSet::EMPTY),
        }
    }
}

/// Combinations of service conditions, each with its probability.
pub type Outcomes = Vec<(Vec<QuiescentConditions>, f64)>;

/// One loss and its outcomes.
#[derive(Clone, Debug)]
pub struct Loss {
    /// The nodes, in the order in which they were lost.
    pub order: Vec<Node>,
    /// Quiescent conditions after the loss, in the order of the explorer's services.
    pub left: Outcomes,
    /// Quiescent conditions after the loss is reversed, without operator action.
    pub repaired: Outcomes,
    /// Whether the search was exhaustive: it tried every combination of timer offsets.
    pub every: bool,
    /// Longest time to quiescence after the last loss.
    pub after: Nanos,
}

/// Explores the simultaneous loss of a set of nodes.
pub fn together<const W: usize>(
    explorer: &mut Explorer<'_, W>,
    start: &QuiescentStates<W>,
    how: LossOrder,
    lost: NodeSet<W>,
) -> Result<Loss, ExploreError> {
    lose_and_return(explorer, start, how, lost).map(|(loss, _)| loss)
}

/// Like [`together`], but also returns the states after the nodes are back.
pub fn lose_and_return<const W: usize>(
    explorer: &mut Explorer<'_, W>,
    start: &QuiescentStates<W>,
    how: LossOrder,
    lost: NodeSet<W>,
) -> Result<(Loss, QuiescentStates<W>), ExploreError> {
    let all = explorer.model().registry().machines();
    let states = explorer.after(start, &[Act::Order(how.command(lost, all))])?;
    loss(explorer, &states, how, lost.iter().collect())
}

/// What is left of the services after one loss, without repair.
#[derive(Clone, Debug)]
pub struct Left {
    /// The nodes, in the order in which they were lost.
    pub order: Vec<Node>,
    /// Longest time to quiescence after each node; a single entry for a simultaneous loss.
    pub after: Vec<Nanos>,
    /// Quiescent conditions of the services.
    pub outcomes: Outcomes,
}

/// Explores how the cluster runs without some nodes, which are not repaired.
///
/// - If [`LossOrder::in_order`], it loses every sequence of up to `max_nodes`, and ignores `sets`.
/// - Otherwise it loses each of `sets` at once, and ignores `max_nodes`.
pub fn without<const W: usize>(
    explorer: &mut Explorer<'_, W>,
    from: &QuiescentStates<W>,
    how: LossOrder,
    sets: &[NodeSet<W>],
    max_nodes: usize,
) -> Result<Vec<Left>, ExploreError> {
    let mut result = Vec::new();
    if how.in_order() {
        let mut prefix = Prefix::default();
        one_by_one(explorer, from, how, &mut prefix, max_nodes, &mut result)?;
        return Ok(result);
    }
    let all = explorer.model().registry().machines();
    for &lost in sets {
        let states = explorer.after(from, &[Act::Order(how.command(lost, all))])?;
        result.push(Left {
            order: lost.iter().collect(),
            after: vec![states.after],
            outcomes: states.outcomes,
        });
    }
    Ok(result)
}

/// The nodes lost so far, and the time to quiescence after each.
#[derive(Default)]
struct Prefix {
    order: Vec<Node>,
    after: Vec<Nanos>,
}

/// Adds every sequence that extends `prefix`, depth first.
fn one_by_one<const W: usize>(
    explorer: &mut Explorer<'_, W>,
    from: &QuiescentStates<W>,
    how: LossOrder,
    prefix: &mut Prefix,
    max_nodes: usize,
    result: &mut Vec<Left>,
) -> Result<(), ExploreError> {
    if prefix.order.len() == max_nodes {
        return Ok(());
    }
    let all = explorer.model().registry().machines();
    for node in all {
        if prefix.order.contains(&node) {
            continue;
        }
        let command = how.command(NodeSet::single(node), all);
        let states = explorer.after(from, &[Act::Order(command)])?;
        prefix.order.push(node);
        prefix.after.push(states.after);
        result.push(Left {
            order: prefix.order.clone(),
            after: prefix.after.clone(),
            outcomes: states.outcomes.clone(),
        });
        one_by_one(explorer, &states, how, prefix, max_nodes, result)?;
        prefix.order.pop();
        prefix.after.pop();
    }
    Ok(())
}

/// Explores, depth first, all sequences of up to `max_nodes` nodes that begin with `first`.
pub fn in_order<const W: usize>(
    explorer: &mut Explorer<'_, W>,
    start: &QuiescentStates<W>,
    how: LossOrder,
    first: Node,
    max_nodes: usize,
) -> Result<Vec<Loss>, ExploreError> {
    in_order_and_return(explorer, start, how, first, max_nodes).map(|(losses, _)| losses)
}

/// Like [`in_order`], but also returns the states after `first` alone was lost and is back.
pub fn in_order_and_return<const W: usize>(
    explorer: &mut Explorer<'_, W>,
    start: &QuiescentStates<W>,
    how: LossOrder,
    first: Node,
    max_nodes: usize,
) -> Result<(Vec<Loss>, QuiescentStates<W>), ExploreError> {
    let mut losses = Vec::new();
    let back = descend(
        explorer,
        start,
        how,
        &mut vec![first],
        max_nodes,
        &mut losses,
    )?;
    Ok((losses, back))
}

fn descend<const W: usize>(
    explorer: &mut Explorer<'_, W>,
    from: &QuiescentStates<W>,
    how: LossOrder,
    order: &mut Vec<Node>,
    max_nodes: usize,
    losses: &mut Vec<Loss>,
) -> Result<QuiescentStates<W>, ExploreError> {
    let all = explorer.model().registry().machines();
    let last = NodeSet::single(order[order.len() - 1]);
    let states = explorer.after(from, &[Act::Order(how.command(last, all))])?;
    let (result, back) = loss(explorer, &states, how, order.clone())?;
    losses.push(result);
    if order.len() == max_nodes {
        return Ok(back);
    }
    for node in all {
        if !order.contains(&node) {
            order.push(node);
            descend(explorer, &states, how, order, max_nodes, losses)?;
            order.pop();
        }
    }
    Ok(back)
}

fn loss<const W: usize>(
    explorer: &mut Explorer<'_, W>,
    states: &QuiescentStates<W>,
    how: LossOrder,
    order: Vec<Node>,
) -> Result<(Loss, QuiescentStates<W>), ExploreError> {
    let lost: NodeSet<W> = order.iter().copied().collect();
    let repaired = explorer.after(states, &[Act::Order(how.undo(lost))])?;
    let loss = Loss {
        order,
        left: states.outcomes.clone(),
        repaired: repaired.outcomes.clone(),
        every: states.every,
        after: states.after,
    };
    Ok((loss, repaired))
}
