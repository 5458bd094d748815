//! Slow and stalled disks.
//!
//! A node with such a disk still answers pings. A primary waits for its own disk without limit,
//! because `disk-timeout` is off by default. It waits for a peer's disk for `ko-count` x `timeout`
//! and then drops the connection (`request_timer_fn` and `net_timeout_reached` in Linux's
//! drbd_req.c).
//!
//! Assumed: the dropped peer reconnects only when its disk is back, and a stalled peer fills the
//! buffers of protocols A and B at once.

use super::Drbd;
use super::settings::Protocol;
use crate::automaton::gray::Gray;
use crate::automaton::variables::Variable;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Registry, Step, Timer, Waits};

/// The default of `ko-count` (`DRBD_KO_COUNT_DEF` in drbd_limits.h).
const KO_COUNT: u64 = 7;

/// Exists only if disks can have gray failures.
pub(super) struct SlowDisks<const W: usize> {
    pub gray: Gray<W>,
    /// How long a peer may take for a write.
    limit: Nanos,
    /// The peers that are about to be dropped.
    overdue: Waits,
}

impl<const W: usize> SlowDisks<W> {
    pub fn new(name: &str, timeout: Nanos, registry: &mut Registry<W>) -> Option<Self> {
        (!registry.gray.disk_reads().is_empty()).then(|| SlowDisks {
            gray: registry.gray.clone(),
            limit: timeout.times(KO_COUNT),
            overdue: Waits::register(name, "ko_count", registry),
        })
    }
}

impl<const W: usize> Drbd<W> {
    /// The nodes whose disk is too slow to keep a connection.
    pub(super) fn stuck(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.slow_disks.as_ref().map_or(NodeSet::EMPTY, |slow| {
            slow.gray.disks_slower_than(slow.limit, step) & self.disks(step)
        })
    }

    /// The disks for which the writes of a primary wait longer than its clients do.
    pub(super) fn awaited_disks(&self, primary: Node, step: &Step<'_, W>) -> NodeSet<W> {
        let Some(SlowDisks { gray, .. }) = &self.slow_disks else {
            return NodeSet::EMPTY;
        };
        let slow = gray.disks_slower_than(gray.client_timeout, step) & self.disks(step);
        let mut peers = step.get(self.vars.linked.at(primary));
        if self.settings.protocol != Protocol::C {
            peers &= self.stuck(step);
        }
        slow & peers.with(primary)
    }

    pub(super) fn follow_slow_disks(&self, step: &mut Step<'_, W>) {
        let Some(slow) = &self.slow_disks else { return };
        let overdue = self
            .stuck(step)
            .filter(|peer| !self.writing_to(peer, step).is_empty());
        slow.overdue.keep(overdue, Delay::Fixed(slow.limit), step);
    }

    /// Disconnects the peer that this timer belongs to, if any.
    pub(super) fn drop_overdue(&self, timer: Timer, step: &mut Step<'_, W>) {
        let slow = self.slow_disks.as_ref();
        if let Some(peer) = slow.and_then(|slow| slow.overdue.over(timer, step)) {
            for primary in self.writing_to(peer, step) {
                self.lost(primary, peer, step);
                self.lost(peer, primary, step);
            }
        }
    }

    fn writing_to(&self, peer: Node, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.linked.at(peer))
            & step.get(self.signals.primary)
            & step.get(self.world.running)
    }
}
