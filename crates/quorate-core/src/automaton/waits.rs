//! Timers that run while a condition holds.

use super::variables::Variable;
use super::{Delay, Node, NodeSet, Registry, SetId, Step, Timer, Timers};

/// A timer for each node, and the set of nodes whose timer runs. After each change a protocol
/// states which nodes wait; only the difference is armed or cancelled.
#[derive(Clone, Copy)]
pub struct Waits {
    timers: Timers,
    waiting: SetId,
}

impl Variable for Waits {
    fn register<const W: usize>(instance: &str, what: &str, registry: &mut Registry<W>) -> Self {
        Waits {
            timers: Variable::register(instance, what, registry),
            waiting: Variable::register(instance, &format!("awaiting_{what}"), registry),
        }
    }
}

impl Waits {
    /// Sets the waiting nodes. A node that was already waiting keeps its remaining time.
    #[inline(never)]
    pub fn keep<const W: usize>(self, nodes: NodeSet<W>, delay: Delay, step: &mut Step<'_, W>) {
        self.keep_each(nodes, &|_, _| delay, step);
    }

    /// Sets the waiting nodes, with a delay for each that is computed when its wait begins.
    #[inline(never)]
    pub fn keep_each<const W: usize>(
        self,
        nodes: NodeSet<W>,
        delay: &dyn Fn(Node, &Step<'_, W>) -> Delay,
        step: &mut Step<'_, W>,
    ) {
        let before = step.get(self.waiting);
        for node in before - nodes {
            step.cancel(self.timers.at(node));
        }
        for node in nodes - before {
            step.arm(self.timers.at(node), delay(node, step));
        }
        step.put(self.waiting, nodes);
    }

    /// The variable that holds the waiting nodes.
    #[inline]
    pub fn set(self) -> SetId {
        self.waiting
    }

    /// The waiting nodes.
    pub fn nodes<const W: usize>(self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.waiting)
    }

    /// The node that this timer belongs to; `None` for another timer.
    #[doc(hidden)]
    #[inline]
    pub fn node(self, timer: Timer) -> Option<Node> {
        self.timers.node(timer)
    }

    /// Ends the wait that this timer belongs to and returns its node; `None` for another timer.
    #[inline(never)]
    pub fn over<const W: usize>(self, timer: Timer, step: &mut Step<'_, W>) -> Option<Node> {
        let node = self.timers.node(timer)?;
        step.remove(self.waiting, node);
        Some(node)
    }
}
