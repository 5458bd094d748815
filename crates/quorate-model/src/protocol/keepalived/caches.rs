//! Where the packets of the clients go: the ARP caches of clients and routers name the machine
//! that announced the address last.
//!
//! A daemon announces it (gratuitous ARP) when it becomes holder, and when it hears a lower
//! holder (KS vrrp_state_master_rx, `garp_lower_prio_repeat`). Where the lower one hears the
//! better one first, it steps down without a word, and the caches still name it: nobody reaches
//! the address until they expire, or until `garp_master_refresh`. So it is after a machine stood
//! still, or was cut off with its link up, and goes on as holder.
//!
//! While two holders reach the clients but not each other, the clients stay with the one that
//! announced last, even if it has nothing to serve (M `tests/measure/stack`). With
//! `garp_master_refresh` they alternate.

use super::Keepalived;
use crate::automaton::{Counter, Delay, Nanos, Node, NodeSet, Registry, SetId, Step, Timer};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use crate::world::step::StepExt;
use quorate_core::variables;

/// The caches, and the holders that clients reach.
pub struct Caches {
    /// Holders of the address that get its packets: what services mean by the address.
    pub reached: SetId,
    state: Cached,
    /// The time until the caches expire or are refreshed.
    stale: Delay,
    is_refreshed: bool,
}

variables! {
    struct Cached {
        /// The cached node, if any.
        named: Counter,
        expiry: Timer = "arp_cache",
    }
}

impl Caches {
    /// `address` is the signal of the configured address.
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        address: SetId,
        registry: &mut Registry<W>,
    ) -> Result<Caches> {
        let params = ctx.parameters;
        let refresh = params.duration("garp_master_refresh")?;
        let cache = ctx.delay("arp_cache", registry)?;
        Ok(Caches {
            reached: registry.for_clients(address),
            state: Cached::register(ctx.name, registry),
            is_refreshed: refresh > Nanos::ZERO,
            stale: if refresh > Nanos::ZERO {
                Delay::phase(refresh)
            } else {
                cache
            },
        })
    }
}

impl<const W: usize> Keepalived<W> {
    /// All caches that hear it name this machine from now on.
    pub(super) fn announce(&self, node: Node, step: &mut Step<'_, W>) {
        let clients = step.get(self.world.clients);
        if clients.contains(node)
            || self
                .impaired
                .as_ref()
                .is_some_and(|net| net.reaches_clients(node, step))
        {
            step.set_node(self.caches.state.named, Some(node));
        } else if clients.is_empty() {
            step.set_node(self.caches.state.named, None);
        }
    }

    fn cached_holder(&self, step: &Step<'_, W>) -> Option<Node> {
        step.node(self.caches.state.named)
    }

    /// The holders that answer an ARP request of the clients.
    fn answering(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.address) & step.get(self.world.running) & step.get(self.world.clients)
    }

    /// The holders to which the caches turn when they expire or are refreshed.
    fn successors(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let (Some(named), answering) = (self.cached_holder(step), self.answering(step)) else {
            return NodeSet::EMPTY;
        };
        if answering.contains(named) {
            (answering & self.advertising(step))
                .without(named)
                .when(self.caches.is_refreshed)
        } else {
            answering
        }
    }

    /// Holders whose packets go to a machine that no longer has the address, or cannot answer.
    pub(super) fn bypassed_holders(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let holders = step.get(self.address);
        match self.cached_holder(step) {
            Some(node) if !(holders - self.unusable(step)).contains(node) => holders.without(node),
            _ => NodeSet::EMPTY,
        }
    }

    pub(super) fn follow_caches(&self, step: &mut Step<'_, W>) {
        let missed = self.bypassed_holders(step);
        let expiry = self.caches.state.expiry;
        let is_stale = !missed.is_empty() || !self.successors(step).is_empty();
        step.arm_while(expiry, is_stale, self.caches.stale);
        step.put(self.caches.reached, step.get(self.address) - missed);
        let receiver = match self.cached_holder(step) {
            Some(named) => step.get(self.address) & NodeSet::single(named),
            None => self.answering(step).at_most(1),
        };
        step.put(self.signals.receiver, receiver);
    }

    /// True if this was the timer of the caches.
    pub(super) fn caches_expire(&self, timer: Timer, step: &mut Step<'_, W>) -> bool {
        let due = timer == self.caches.state.expiry;
        if due {
            let next = self.successors(step).first();
            step.set_node(self.caches.state.named, next);
        }
        due
    }
}
