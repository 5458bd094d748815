//! VRRP on paths that lose packets or work in one direction only.
//!
//! An advertisement is a datagram that nobody acknowledges, and a backup sends nothing. So a holder
//! that receives nothing keeps the address, and one that cannot send gets a rival. Under loss a
//! backup takes over after `down_timer_adverts` losses in a row, and steps down at the next
//! advertisement that arrives (M `quorate-analysis/tests/measure/gray/keepalived.csv`).
//!
//! Such a false failover turns the ARP caches to the backup. The better holder turns them back only
//! if one of the backup's advertisements reaches it (KS vrrp_state_master_rx). An address that
//! `notify_master` has moved does not return that way, because the better holder never changed state.
//!
//! NOT modelled: the extra advertisement with which the better holder answers, so two holders last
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
    /// Holders that do not hear a better holder.
    struct Rivals {
        /// Holders that the better one has heard.
        noticed: SetId,
        /// The others, until their next advertisement.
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

    /// The next advertisement is sent when the election settles.
    pub fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        self.rivals.advertisement.over(timer, step);
    }

    /// Whether a node's gratuitous ARP can reach the clients.
    pub fn reaches_clients(&self, node: Node, step: &Step<'_, W>) -> bool {
        step.has(self.wired.clients, node)
            && self.gray.path(Some(node), None, step).forward.loss < 1.0
    }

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
            _ => step.has(self.hears.at(to), from),
        }
    }

    /// The nodes that clients cannot use because of a gray failure.
    pub(super) fn unusable(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.impaired.as_ref().map_or(NodeSet::EMPTY, |net| {
            step.get(net.wired.clients) - step.get(self.world.clients)
        })
    }

    fn better_holders(&self, holder: Node, step: &Step<'_, W>) -> NodeSet<W> {
        self.advertising(step)
            .filter(|other| self.rank(other, step) > self.rank(holder, step))
    }

    /// Holders step down that hear a better one which does not hear them, or whose silence has just
    /// ended. The others meet as usual.
    pub(super) fn yield_to_better(&self, step: &mut Step<'_, W>) {
        if self.impaired.is_none() {
            return;
        }
        for holder in self.advertising(step) {
            let heard = self.better_holders(holder, step) & step.get(self.hears.at(holder));
            let yields = heard.iter().any(|better| {
                let is_back = !step.has(self.seen.reach.at(holder), better);
                !step.has(self.hears.at(better), holder)
                    || is_back && self.is_lossy(better, holder, step)
            });
            if !yields {
                continue;
            }
            if step.has(self.vars.notified, holder) && !step.has(self.address, holder) {
                // Its script runs to the end all the same.
                self.announce(holder, step);
            }
            self.step_down(holder, step);
        }
    }

    /// A holder that hears a lower one keeps announcing the address.
    pub(super) fn answer_rivals(&self, step: &mut Step<'_, W>) {
        let (Some(net), None) = (&self.impaired, self.settings.notify) else {
            return;
        };
        let (mut noticed, mut unnoticed) = (NodeSet::EMPTY, NodeSet::EMPTY);
        for holder in self.advertising(step) {
            let listening = self
                .better_holders(holder, step)
                .filter(|better| net.loss(holder, better, step) < 1.0);
            let Some(best) = listening.iter().max_by_key(|node| self.rank(*node, step)) else {
                continue;
            };
            let is_deaf = !step.has(self.hears.at(holder), best);
            let sends = is_deaf && !net.rivals.advertisement.nodes(step).contains(holder);
            if step.has(net.rivals.noticed, holder) || sends && self.arrives(holder, best, step) {
                noticed.insert(holder);
                self.announce(best, step);
            } else if is_deaf {
                unnoticed.insert(holder);
            }
        }
        step.put(net.rivals.noticed, noticed);
        let interval = Delay::Fixed(self.settings.advert_int);
        net.rivals.advertisement.keep(unnoticed, interval, step);
    }
}
