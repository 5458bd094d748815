//! Keepalived's VRRP on paths that lose packets or work in one direction only (gray failures).
//!
//! An advertisement is a datagram that nobody acknowledges, and a backup sends nothing. So a master
//! that receives nothing keeps the address, and one that cannot send gets a rival. Under loss a
//! backup takes over after `down_timer_adverts` losses in a row, and steps down at the next
//! advertisement that arrives (measured in `quorate-analysis/tests/measure/gray/keepalived.csv`).
//!
//! Such a false failover turns the clients' ARP caches to the backup. The higher master turns them
//! back with a gratuitous ARP (GARP) only if one of the rival's advertisements reaches it
//! (keepalived's `vrrp_state_master_rx`). An address that a `notify_master` script has moved does
//! not return that way, because the higher master never changed state.
//!
//! `receives_from` lacks a lossy path during a *silence*, a run of losses that outlasts the
//! master-down timer. `wired` is the network with its ordinary cuts only, without gray failures.
//!
//! Not modelled: the extra advertisement with which the higher master answers, so two masters last
//! 0.15 to 0.35 s longer than measured; the loss of a whole burst of gratuitous ARP.

use super::Keepalived;
use crate::automaton::gray::{Gray, Wired};
use crate::automaton::{Delay, Node, NodeSet, Registry, SetId, Step, Timer, Waits};
use quorate_core::variables;

/// Exists only if the network can have gray failures.
pub(super) struct Impaired<const W: usize> {
    gray: Gray<W>,
    wired: Wired,
    rivals: Rivals,
}

variables! {
    /// Masters that do not hear a higher master, and so stay.
    struct Rivals {
        /// Rivals that the higher master has heard.
        noticed: SetId,
        /// The other rivals, each until its next advertisement.
        advertisement: Waits,
    }
}

impl<const W: usize> Impaired<W> {
    pub fn new(name: &str, registry: &mut Registry<W>) -> Option<Self> {
        Some(Impaired {
            wired: registry.gray.wired?,
            gray: registry.gray.clone(),
            rivals: Rivals::register(name, registry),
        })
    }

    pub fn reads(&self, members: NodeSet<W>) -> Vec<SetId> {
        let mut reads = self.gray.network_reads();
        reads.push(self.wired.clients);
        reads.extend(self.wired.reach.of(members));
        reads
    }

    /// Ends a rival's wait. `repeat_garp_on_lower_advert`, which runs after every timer, then sends
    /// its advertisement.
    pub fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        self.rivals.advertisement.over(timer, step);
    }

    /// Whether a node's gratuitous ARP can reach the clients.
    pub fn reaches_clients(&self, node: Node, step: &Step<'_, W>) -> bool {
        step.has(self.wired.clients, node)
            && self.gray.path(Some(node), None, step).forward.loss < 1.0
    }

    /// The probability that a packet is lost in this direction.
    fn loss(&self, from: Node, to: Node, step: &Step<'_, W>) -> f64 {
        if step.has(self.wired.reach.at(from), to) {
            self.gray.path(Some(from), Some(to), step).forward.loss
        } else {
            1.0
        }
    }
}

impl<const W: usize> Keepalived<W> {
    /// Whether the path falls silent at random. Such a silence lasts from one advertisement to
    /// another, whereas a cut begins and ends at any time.
    pub(super) fn is_lossy(&self, from: Node, to: Node, step: &Step<'_, W>) -> bool {
        let loss = self.impaired.as_ref().map(|net| net.loss(from, to, step));
        loss.is_some_and(|loss| loss > 0.0 && loss < 1.0)
    }

    /// Draws whether a single advertisement arrives.
    pub(super) fn arrives(&self, from: Node, to: Node, step: &mut Step<'_, W>) -> bool {
        match &self.impaired {
            Some(net) if self.is_lossy(from, to, step) => !step.chance(net.loss(from, to, step)),
            _ => step.has(self.receives_from.at(to), from),
        }
    }

    /// The nodes that clients cannot use because of a gray failure.
    pub(super) fn unusable(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.impaired.as_ref().map_or(NodeSet::EMPTY, |net| {
            step.get(net.wired.clients) - step.get(self.world.clients)
        })
    }

    fn higher_masters(&self, master: Node, step: &Step<'_, W>) -> NodeSet<W> {
        self.advertising(step)
            .filter(|other| self.rank(other, step) > self.rank(master, step))
    }

    /// Makes a master step down at once if it hears a higher one, in two cases:
    ///
    /// - The higher one does not hear it.
    /// - A silence of the higher one has just ended, which means that an advertisement has arrived.
    ///
    /// The election covers neither: it handles masters that hear each other, and waits for their
    /// next advertisement.
    pub(super) fn yield_to_higher_master(&self, step: &mut Step<'_, W>) {
        if self.impaired.is_none() {
            return;
        }
        for master in self.advertising(step) {
            let heard = self.higher_masters(master, step) & step.get(self.receives_from.at(master));
            let yields = heard.iter().any(|higher| {
                // `seen` holds the inputs at the last reaction.
                let was_silent = !step.has(self.seen.receives_from.at(master), higher);
                !step.has(self.receives_from.at(higher), master)
                    || was_silent && self.is_lossy(higher, master, step)
            });
            if !yields {
                continue;
            }
            if step.has(self.vars.notify_started, master) && !step.has(self.address, master) {
                // Its `notify_master` script has started but not finished. It runs to the end all
                // the same, and turns the clients to this node.
                self.send_garp(master, step);
            }
            self.step_down(master, step);
        }
    }

    /// With two masters of which the lower does not hear the higher, the higher repeats its
    /// gratuitous ARP whenever it receives an advertisement from the lower. One advertisement is
    /// drawn per interval until one arrives; from then on the higher is taken to keep the clients.
    pub(super) fn repeat_garp_on_lower_advert(&self, step: &mut Step<'_, W>) {
        let (Some(net), None) = (&self.impaired, self.settings.notify) else {
            return;
        };
        let (mut noticed, mut unnoticed) = (NodeSet::EMPTY, NodeSet::EMPTY);
        for master in self.advertising(step) {
            let reachable = self
                .higher_masters(master, step)
                .filter(|higher| net.loss(master, higher, step) < 1.0);
            let Some(highest) = reachable.iter().max_by_key(|node| self.rank(*node, step)) else {
                continue;
            };
            let misses_its_adverts = !step.has(self.receives_from.at(master), highest);
            let sends =
                misses_its_adverts && !net.rivals.advertisement.nodes(step).contains(master);
            if step.has(net.rivals.noticed, master) || sends && self.arrives(master, highest, step)
            {
                noticed.insert(master);
                self.send_garp(highest, step);
            } else if misses_its_adverts {
                unnoticed.insert(master);
            }
        }
        step.put(net.rivals.noticed, noticed);
        let interval = Delay::Fixed(self.settings.advert_int);
        net.rivals.advertisement.keep(unnoticed, interval, step);
    }
}
