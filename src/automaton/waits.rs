//! Timers that run for as long as something is so.

use super::variables::Variable;
use super::{Blueprint, Delay, Node, NodeSet, SetId, Step, Timer, Timers};

/// A timer for each node, and the set of those that run. A protocol says after every change who
/// waits; the work is that of the difference.
#[derive(Clone, Copy)]
pub struct Waits {
    timers: Timers,
    waiting: SetId,
}

impl Variable for Waits {
    fn register<const W: usize>(instance: &str, what: &str, blueprint: &mut Blueprint<W>) -> Self {
        Waits {
            timers: Variable::register(instance, what, blueprint),
            waiting: Variable::register(instance, &format!("awaiting_{what}"), blueprint),
        }
    }
}

impl Waits {
    /// These nodes wait and no others. Who has been waiting goes on with the time that is left.
    #[inline(never)]
    pub fn keep<const W: usize>(self, nodes: NodeSet<W>, delay: Delay, step: &mut Step<'_, W>) {
        self.keep_each(nodes, &|_, _| delay, step);
    }

    /// The same with a delay for each node, which is asked for when its wait begins.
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

    /// The set that holds those that wait.
    pub fn set(self) -> SetId {
        self.waiting
    }

    /// Those that wait.
    pub fn nodes<const W: usize>(self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.waiting)
    }

    /// Whose wait has ended with this timer, if it is one of these.
    #[inline(never)]
    pub fn over<const W: usize>(self, timer: Timer, step: &mut Step<'_, W>) -> Option<Node> {
        let node = self.timers.node(timer)?;
        step.remove(self.waiting, node);
        Some(node)
    }
}
