//! Where the clients' packets for Keepalived's virtual IP go: the ARP caches of clients and routers
//! name the machine that sent the last gratuitous ARP (GARP). A *holder* is a node that has the
//! address configured, and `world.clients` holds the nodes that clients can reach.
//!
//! A daemon sends a GARP when it becomes master, and when it hears a lower master (keepalived's
//! `vrrp_state_master_rx`, `garp_lower_prio_repeat`). If the lower one hears the higher first, it
//! steps down silently, and the caches still name it. Then nobody reaches the address until they
//! expire or, if `garp_master_refresh` is set, until the next periodic GARP. This happens when a
//! master was frozen, or cut off with its link up, and goes on as master.
//!
//! While two holders reach the clients but not each other, the clients stay with the one that sent
//! the last GARP, even if it has nothing to serve (measured in `tests/measure/stack`). With
//! `garp_master_refresh` they alternate.

use super::Keepalived;
use crate::automaton::{
    Counter, Delay, Nanos, Node, NodeSet, Registry, SetId, Step, Timer, TimerClass,
};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use crate::world::step::StepExt;
use quorate_core::variables;

/// The caches, and the holders that clients reach.
pub struct Caches {
    /// The holders that a stale cache does not bypass. Services that name the address read this
    /// set.
    pub reached: SetId,
    state: Cached,
    /// What ends a stale entry; whichever comes first.
    corrections: Vec<Correction>,
}

variables! {
    struct Cached {
        /// The node that the caches name. Without one, clients ask by ARP and find any holder.
        named: Counter,
        /// Runs until the next periodic GARP, or without one until the entry expires.
        stale: Timer = "arp_cache",
    }
}

/// An event that turns the caches to another holder.
struct Correction {
    timer: Timer,
    delay: Delay,
    /// Whether it is the periodic GARP of `garp_master_refresh`, rather than the expiry of the entry.
    is_refresh: bool,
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
        let reached = registry.for_clients(address);
        let state = Cached::register(ctx.name, registry);
        let expiry = |timer| Correction {
            timer,
            delay: cache,
            is_refresh: false,
        };
        let mut corrections = Vec::new();
        if refresh == Nanos::ZERO {
            corrections.push(expiry(state.stale));
        } else {
            corrections.push(Correction {
                timer: state.stale,
                // The next refresh comes at a uniformly random time within its period.
                delay: Delay::phase(refresh),
                is_refresh: true,
            });
            let timer = registry.timer(ctx.name, "arp_expiry", TimerClass::Reaction);
            // An entry that outlasts the period never expires, and running its timer would only add states.
            if !matches!(cache, Delay::Fixed(lifetime) if lifetime >= refresh) {
                corrections.push(expiry(timer));
            }
        }
        Ok(Caches {
            reached,
            state,
            corrections,
        })
    }
}

impl<const W: usize> Keepalived<W> {
    /// Sends a gratuitous ARP. If it reaches the clients, their caches name `node` from now on.
    pub(super) fn send_garp(&self, node: Node, step: &mut Step<'_, W>) {
        let clients = step.get(self.world.clients);
        if clients.contains(node)
            || self
                .impaired
                .as_ref()
                .is_some_and(|net| net.reaches_clients(node, step))
        {
            step.set_node(self.caches.state.named, Some(node));
        } else if clients.is_empty() {
            // The clients are cut off from every node. The model assumes that they ask anew when
            // they are back, instead of keeping a stale entry.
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

    /// The holders to which the caches turn with this `correction`.
    fn successors(&self, correction: &Correction, step: &Step<'_, W>) -> NodeSet<W> {
        let (Some(named), answering) = (self.cached_holder(step), self.answering(step)) else {
            return NodeSet::EMPTY;
        };
        if answering.contains(named) {
            // The named holder still answers, so an expired entry would find it again. Only the
            // periodic GARP of a rival turns the caches. That needs a master whose daemon works (is
            // `advertising`): a killed daemon leaves its address behind, which answers ARP but
            // announces nothing.
            (answering & self.advertising(step))
                .without(named)
                .when(correction.is_refresh)
        } else {
            // The entry leads nowhere, so clients take any holder that answers their ARP request.
            answering
        }
    }

    /// The holders that get no packets, because the caches name a node that no longer has the
    /// address, or that packet loss or a one-way cut makes `unusable`.
    pub(super) fn bypassed_holders(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let holders = step.get(self.address);
        match self.cached_holder(step) {
            Some(node) if !(holders - self.unusable(step)).contains(node) => holders.without(node),
            _ => NodeSet::EMPTY,
        }
    }

    /// Runs the timer of each correction while its end would change the caches, and publishes two sets.
    ///
    /// `reached` says whether the address works at all, so it can have both holders of a split
    /// brain. `receiver` is the one holder that gets the packets, for services that follow a
    /// request from there to a backend.
    pub(super) fn update_arp_caches(&self, step: &mut Step<'_, W>) {
        let bypassed = self.bypassed_holders(step);
        for correction in &self.caches.corrections {
            let is_stale = !bypassed.is_empty() || !self.successors(correction, step).is_empty();
            step.arm_while(correction.timer, is_stale, correction.delay);
        }
        step.put(self.caches.reached, step.get(self.address) - bypassed);
        let receiver = match self.cached_holder(step) {
            Some(named) => step.get(self.address) & NodeSet::single(named),
            // Any holder may answer the ARP request first; take the first in node order.
            None => self.answering(step).at_most(1),
        };
        step.put(self.signals.receiver, receiver);
    }

    /// If `timer` is that of a correction, turns the caches to a successor, or empties them if there is
    /// none. Returns whether it was.
    pub(super) fn on_arp_cache_timer(&self, timer: Timer, step: &mut Step<'_, W>) -> bool {
        let mut corrections = self.caches.corrections.iter();
        let Some(due) = corrections.find(|correction| correction.timer == timer) else {
            return false;
        };
        let next = self.successors(due, step).first();
        step.set_node(self.caches.state.named, next);
        true
    }
}
