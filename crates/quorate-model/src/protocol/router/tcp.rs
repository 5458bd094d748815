//! TCP's retransmissions to a server that has stopped acknowledging.
//!
//! A client learns that the path is back, or that another server holds the address and resets the
//! connection, only when it next retransmits. The interval doubles from 200 ms to 120 s, so this takes
//! longer the longer the silence has lasted.

use crate::automaton::{
    Blueprint, Counters, Delay, Nanos, Node, NodeSet, Sets, Step, Timer, Waits,
};
use quorate_core::variables;

/// The first intervals are one stage, which ends with the fourth retransmission.
const FIRST_STAGE: Nanos = Nanos(3_000_000_000);
const FIRST_INTERVAL: Nanos = Nanos(1_600_000_000);
const LAST_STAGE: u64 = 6;
const LONGEST_INTERVAL: Nanos = Nanos(120_000_000_000);

variables! {
    pub struct Tcp {
        /// For each router: the servers that have not acknowledged its data.
        unacknowledged: Sets,
        stage: Counters,
        backoff: Waits,
        retransmission: Waits,
    }
}

impl Tcp {
    pub fn new<const W: usize>(name: &str, blueprint: &mut Blueprint<W>) -> Self {
        Tcp::register(name, blueprint)
    }

    /// The servers of a router that have not acknowledged its data.
    pub fn stalled<const W: usize>(&self, router: Node, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.unacknowledged.at(router))
    }

    pub fn stall<const W: usize>(&self, router: Node, servers: NodeSet<W>, step: &mut Step<'_, W>) {
        step.put(self.unacknowledged.at(router), servers);
        if servers.is_empty() {
            step.set_count(self.stage.at(router), 0);
        }
    }

    /// The routers whose next retransmission will be answered.
    pub fn recovering<const W: usize>(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.retransmission.nodes(step)
    }

    /// `stalled` retransmit, and `answered` of them will get an answer.
    pub fn keep_timers<const W: usize>(
        &self,
        stalled: NodeSet<W>,
        answered: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) {
        let stage = |router, step: &Step<'_, W>| step.count(self.stage.at(router));
        let interval = |router, step: &Step<'_, W>| match stage(router, step) {
            LAST_STAGE => LONGEST_INTERVAL,
            earlier => FIRST_INTERVAL.times(1 << earlier),
        };
        let slowing = (stalled - answered).filter(|router| stage(router, step) < LAST_STAGE);
        let length =
            |router, step: &Step<'_, W>| Delay::Fixed(interval(router, step).max(FIRST_STAGE));
        self.backoff.keep_each(slowing, &length, step);
        // The connections of a pool stall at different times, so the phase is unknown.
        let phase = |router, step: &Step<'_, W>| Delay::phase(interval(router, step));
        self.retransmission.keep_each(answered, &phase, step);
    }

    /// Returns the router whose retransmission has been answered, if there is one.
    pub fn fire<const W: usize>(&self, timer: Timer, step: &mut Step<'_, W>) -> Option<Node> {
        if let Some(router) = self.backoff.over(timer, step) {
            let stage = self.stage.at(router);
            step.set_count(stage, step.count(stage) + 1);
        }
        self.retransmission.over(timer, step)
    }
}
