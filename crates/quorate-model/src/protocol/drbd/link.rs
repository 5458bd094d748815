//! Connections between peers: how they are lost, noticed and made again.

use super::Drbd;
use super::settings::{Fencing, Quorum};
use crate::automaton::{Delay, Node, NodeSet, Step};
use crate::world::step::StepExt;

impl<const W: usize> Drbd<W> {
    /// Whether two nodes can exchange packets.
    fn can_talk(&self, a: Node, b: Node, step: &Step<'_, W>) -> bool {
        let running = step.get(self.world.running);
        running.contains(a)
            && running.contains(b)
            && step.has(self.world.reach.at(a), b)
            && step.has(self.world.reach.at(b), a)
    }

    /// Nodes that have come up or gone down, and pairs that can or cannot talk.
    pub(super) fn follow_links(&self, step: &mut Step<'_, W>) {
        let (before, now) = (step.get(self.vars.up), self.up(step));
        for node in before - now {
            self.on_down(node, step);
        }
        step.put_private(self.vars.up, now);
        for node in now - before {
            self.on_up(node, step);
        }
        for (index, &a) in self.order.iter().enumerate() {
            for &b in &self.order[index + 1..] {
                self.follow_pair(a, b, now - before, step);
            }
        }
        self.follow_joining(now - before, step);
        self.follow_waiting(step);
        self.follow_unfenced(step);
    }

    fn on_down(&self, node: Node, step: &mut Step<'_, W>) {
        let is_graceful = step.has(self.world.up, node) || self.stopped.value(step).contains(node);
        let peers = step.get(self.vars.linked.at(node));
        let mut survivors = step.get(self.vars.survivors).without(node);
        if step.has(self.signals.primary, node) && !is_graceful {
            step.insert_private(self.vars.hot, node);
            survivors |= peers & self.up(step);
            self.crashed(node, step);
        }
        step.put_private(self.vars.survivors, survivors);
        // Only the last member keeps its quorum. A graceful shutdown disconnects the others first.
        if peers.intersects(if is_graceful { self.data } else { self.members }) {
            step.put_private(self.vars.quorumless.at(node), NodeSet::EMPTY);
        }
        step.put_private(self.vars.linked.at(node), NodeSet::EMPTY);
        step.remove_private(self.vars.unfenced, node);
        step.remove_private(self.vars.waiting, node);
        for timers in [self.timers.sync, self.timers.fence_peer, self.timers.wait] {
            step.cancel(timers.at(node));
        }
        step.set_node(self.vars.source.at(node), None);
        for peer in self.members.without(node) {
            step.cancel(self.pairs.loss.nth(self.pair(node, peer)));
        }
        if is_graceful {
            for peer in peers {
                self.disconnect_gracefully(node, peer, step);
            }
        }
    }

    /// With a fencing policy or quorum, a secondary that leaves a primary outdates itself (DS
    /// outdate_on_disconnect).
    fn disconnect_gracefully(&self, node: Node, peer: Node, step: &mut Step<'_, W>) {
        let is_notified = step.has(self.world.running, peer)
            && step.has(self.world.reach.at(node), peer)
            && step.has(self.vars.linked.at(peer), node);
        if !is_notified {
            return;
        }
        let leaves_primary = step.has(self.signals.primary, peer)
            && self.up(step).contains(peer)
            && !step.has(self.signals.primary, node);
        let outdates =
            self.settings.fencing != Fencing::DontCare || self.settings.quorum != Quorum::Off;
        if leaves_primary && outdates && self.data.contains(node) {
            step.insert(self.signals.outdated, node);
        }
        self.unlink(peer, node, step);
    }

    fn on_up(&self, node: Node, step: &mut Step<'_, W>) {
        let Some((normal, degraded)) = self.settings.wait else {
            return;
        };
        step.insert_private(self.vars.waiting, node);
        let was_alone = !step.get(self.vars.behind.at(node)).is_empty();
        let limit = if was_alone { degraded } else { normal };
        if limit.0 > 0 {
            step.arm(self.timers.wait.at(node), Delay::Fixed(limit));
        }
    }

    /// A node that has just come up learns the age of its data from the handshakes with its
    /// reachable peers. It cannot be promoted until then.
    fn follow_joining(&self, fresh: NodeSet<W>, step: &mut Step<'_, W>) {
        let joining = (step.get(self.vars.joining) | fresh) & step.get(self.vars.up);
        let meets = |node: Node, peer: Node, step: &Step<'_, W>| {
            let (a, b) = if self.position[node.index()] < self.position[peer.index()] {
                (node, peer)
            } else {
                (peer, node)
            };
            step.is_armed(self.pairs.connect.nth(self.pair(a, b)))
        };
        let is_joining = |node: Node| {
            let peers = self.data.without(node);
            peers.iter().any(|peer| meets(node, peer, step))
        };
        let still_joining = joining.filter(is_joining);
        step.put_private(self.vars.joining, still_joining);
    }

    /// The init script waits no longer once all peers are there.
    fn follow_waiting(&self, step: &mut Step<'_, W>) {
        for node in step.get(self.vars.waiting) {
            let missing = self.members.without(node) - step.get(self.vars.linked.at(node));
            if missing.is_empty() {
                step.remove_private(self.vars.waiting, node);
                step.cancel(self.timers.wait.at(node));
            }
        }
    }

    fn follow_pair(&self, a: Node, b: Node, fresh: NodeSet<W>, step: &mut Step<'_, W>) {
        let up = step.get(self.vars.up);
        let talk = up.contains(a) && up.contains(b) && self.can_talk(a, b, step);
        for (node, peer) in [(a, b), (b, a)] {
            let loss = self.pairs.loss.nth(self.pair(node, peer));
            let linked = step.has(self.vars.linked.at(node), peer);
            let gone = !step.has(self.vars.linked.at(peer), node);
            if linked {
                step.arm_while(loss, !talk || gone, self.settings.loss);
            }
        }
        let connect = self.pairs.connect.nth(self.pair(a, b));
        let disconnected =
            !step.has(self.vars.linked.at(a), b) && !step.has(self.vars.linked.at(b), a);
        let refused = step.has(self.vars.refused.at(a), b);
        let stuck = self.stuck(step);
        if !talk || !disconnected || refused || stuck.contains(a) || stuck.contains(b) {
            step.cancel(connect);
        } else if !step.is_armed(connect) {
            let new = fresh.contains(a) || fresh.contains(b);
            step.arm(
                connect,
                if new {
                    self.settings.connect
                } else {
                    self.settings.retry
                },
            );
        }
    }

    /// A node has noticed that a peer is silent.
    pub(super) fn lost(&self, node: Node, peer: Node, step: &mut Step<'_, W>) {
        self.unlink(node, peer, step);
        if self.settings.fencing != Fencing::DontCare
            && step.has(self.signals.primary, node)
            && self.data.contains(peer)
        {
            step.arm(self.timers.fence_peer.at(node), self.settings.fence_peer);
        }
    }

    /// A promotion also calls the handler, for peers that are up but not connected.
    pub(super) fn fence_at_promotion(&self, node: Node, step: &mut Step<'_, W>) {
        let disconnected = self.up_to_date(step) - step.get(self.vars.linked.at(node)).with(node);
        if self.settings.fencing != Fencing::DontCare && !disconnected.is_empty() {
            step.arm(self.timers.fence_peer.at(node), self.settings.fence_peer);
        }
    }

    fn unlink(&self, node: Node, peer: Node, step: &mut Step<'_, W>) {
        step.remove_private(self.vars.linked.at(node), peer);
        step.cancel(self.pairs.loss.nth(self.pair(node, peer)));
        let stale = step.get(self.vars.inconsistent) | step.get(self.signals.outdated);
        self.record_outdated(node, stale & NodeSet::single(peer), step);
        for (target, source) in [(node, peer), (peer, node)] {
            if step.node(self.vars.source.at(target)) == Some(source) {
                self.cancel_resync(target, step);
            }
        }
    }

    /// Completes the fence-peer handler, which outdates the peers that it reaches.
    pub(super) fn peers_outdated(&self, node: Node, step: &mut Step<'_, W>) {
        let lost = (self.data.without(node)) - step.get(self.vars.linked.at(node));
        for peer in lost & step.get(self.world.running) {
            if self.can_talk(node, peer, step) && !step.has(self.signals.primary, peer) {
                step.insert(self.signals.outdated, peer);
                self.record_outdated(node, NodeSet::single(peer), step);
            }
        }
        step.insert_private(self.vars.unfenced, node);
        self.follow_unfenced(step);
    }

    /// The constraint of the handler keeps a peer that is down from being promoted until it has
    /// been resynchronised (UG, resource-level fencing in Pacemaker clusters).
    pub(super) fn ban_absent_peers(&self, primary: Node, step: &mut Step<'_, W>) {
        if self.settings.fencing != Fencing::DontCare
            && !step.is_armed(self.timers.fence_peer.at(primary))
        {
            let absent = self.data - self.up(step) - step.get(self.vars.linked.at(primary));
            step.insert_all(self.signals.outdated, absent);
        }
    }

    /// Under resource-and-stonith writes wait until every lost peer is off or outdated.
    fn follow_unfenced(&self, step: &mut Step<'_, W>) {
        for node in step.get(self.vars.unfenced) {
            let lost = self.data.without(node) - step.get(self.vars.linked.at(node));
            let dangerous = lost & step.get(self.world.up);
            if (dangerous - step.get(self.signals.outdated)).is_empty() {
                step.remove_private(self.vars.unfenced, node);
            }
        }
    }
}
