//! TCP's retransmissions on a busy connection whose peer has stopped acknowledging.
//!
//! The sender learns that the path is back, or that another server holds the address and resets the
//! connection, only when it next retransmits. The interval doubles up to 120 s, so this takes longer
//! the longer the silence has lasted.

use crate::automaton::{
    Counters, Delay, Nanos, Node, NodeSet, Registry, SetId, Step, Timer, Waits,
};
use quorate_core::variables;

/// Linux's minimum of 200 ms, and the slack of its timers. It passes twice, because a tail loss probe
/// comes first: measured connections resumed after 6.7, 13.5, 26.9 and 54 s (`tests/measure/stack`).
const FIRST_INTERVAL: Nanos = Nanos(210_000_000);
const LONGEST_INTERVAL: Nanos = Nanos(120_000_000_000);
/// The count stops here, where the interval has reached its cap: 210 ms * 2^10 exceeds 120 s.
const MAX_COUNT: u64 = 11;

variables! {
    /// The retransmissions of one connection for each node.
    pub struct Retransmissions {
        sent: Counters,
        /// The nodes whose data are not acknowledged.
        retransmitting: SetId,
        retransmission: Waits,
    }
}

impl Retransmissions {
    pub fn new<const W: usize>(name: &str, registry: &mut Registry<W>) -> Self {
        Retransmissions::register(name, registry)
    }

    /// Sets the nodes whose data are not acknowledged.
    pub fn keep<const W: usize>(&self, stalled: NodeSet<W>, step: &mut Step<'_, W>) {
        for node in step.get(self.retransmitting) - stalled {
            step.set_count(self.sent.at(node), 0);
        }
        step.put_private(self.retransmitting, stalled);
        let interval = |node, step: &Step<'_, W>| {
            let doublings = step.count(self.sent.at(node)).saturating_sub(1);
            let doubled = FIRST_INTERVAL.times(1 << doublings);
            Delay::Fixed(doubled.min(LONGEST_INTERVAL))
        };
        self.retransmission.keep_each(stalled, &interval, step);
    }

    /// Returns the node that retransmits, if this is its timer.
    pub fn fire<const W: usize>(&self, timer: Timer, step: &mut Step<'_, W>) -> Option<Node> {
        let node = self.retransmission.over(timer, step)?;
        let sent = self.sent.at(node);
        step.set_count(sent, (step.count(sent) + 1).min(MAX_COUNT));
        Some(node)
    }
}
