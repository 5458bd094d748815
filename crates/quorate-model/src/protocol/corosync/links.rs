//! knet links between each pair of members. Each end tracks the link's state independently.
//!
//! A link is up after `pong_count` answered pings and at the next answer after them,
//! and down when no answer has come for `ping_timeout` (kronosnet 1.25
//! `threads_heartbeat.c`, `threads_rx.c`). A thread that wakes every 200 ms sends the
//! pings, so the interval is rounded up to that: 800 ms with two nodes, 1.2 s with
//! four. A process that has just started pings at once; for one that runs, the phase of
//! its next ping is unknown. Packets pass between two members if both call their link
//! up; a link that goes down never changes a membership by itself.

use super::settings::Timing;
use crate::automaton::{Node, NodeSet, Registry, Sets, Step, Timer, TimerClass, Timers};

/// The links of all members.
pub struct Links {
    members: Vec<Node>,
    /// The peers to which each member calls its link up.
    up: Sets,
    /// A change of one link, by pair of member indices.
    change: Timers,
    /// The transpose of `up`.
    up_at_peer: Sets,
}

/// A link that one end has just called up or down.
pub struct Toggled {
    pub ends: [Node; 2],
    /// Whether that changes where packets pass.
    pub changes_passing: bool,
}

impl Links {
    /// Registers the links between these members.
    pub fn new<const W: usize>(name: &str, members: &[Node], registry: &mut Registry<W>) -> Links {
        let pairs = members.len() * members.len();
        Links {
            members: members.to_vec(),
            up: registry.private_sets(&format!("{name}.links")),
            up_at_peer: registry.private_sets(&format!("{name}.links_at_peer")),
            change: registry.timer_row(name, "link", pairs, TimerClass::Reaction),
        }
    }

    /// Marks the links from `node` to `peers` as up.
    pub fn begin<const W: usize>(&self, node: Node, peers: NodeSet<W>, step: &mut Step<'_, W>) {
        self.set(node, peers.without(node), true, step);
    }

    fn set<const W: usize>(
        &self,
        node: Node,
        peers: NodeSet<W>,
        is_up: bool,
        step: &mut Step<'_, W>,
    ) {
        for peer in peers {
            step.assign(self.up.at(node), peer, is_up);
            step.assign(self.up_at_peer.at(peer), node, is_up);
        }
    }

    /// Resets the links of a member whose process has ended.
    pub fn forget<const W: usize>(&self, node: Node, step: &mut Step<'_, W>) {
        self.set(node, step.get(self.up.at(node)), false, step);
        for (row, member) in self.members.iter().enumerate() {
            if *member == node {
                for peer in 0..self.members.len() {
                    step.cancel(self.change.nth(row * self.members.len() + peer));
                }
            }
        }
    }

    /// Arms and cancels the link timers after a change of connectivity:
    /// `answering` run, `reach` says where packets go, `fresh` has just started.
    pub fn watch<const W: usize>(
        &self,
        answering: NodeSet<W>,
        reach: Sets,
        fresh: NodeSet<W>,
        timing: &Timing,
        step: &mut Step<'_, W>,
    ) {
        for (row, node) in self.members.iter().enumerate() {
            let reachable = (step.get(reach.at(*node)) & answering).when(answering.contains(*node));
            let up = step.get(self.up.at(*node));
            for (column, peer) in self.members.iter().enumerate() {
                let timer = self.change.nth(row * self.members.len() + column);
                let (is_up, answers) = (up.contains(*peer), reachable.contains(*peer));
                if node == peer || is_up == answers {
                    step.cancel(timer);
                } else if !step.is_armed(timer) && (is_up || answering.contains(*node)) {
                    let delay = if is_up {
                        timing.link_down
                    } else if fresh.contains(*node) {
                        timing.link_up_fresh
                    } else if fresh.contains(*peer) {
                        timing.link_up
                    } else {
                        timing.link_healed
                    };
                    step.arm(timer, delay);
                }
            }
        }
    }

    /// Toggles the link that owns `timer`, if any.
    pub fn fire<const W: usize>(
        &self,
        timer: Timer,
        answering: NodeSet<W>,
        reach: Sets,
        step: &mut Step<'_, W>,
    ) -> Option<Toggled> {
        let pair = self.change.position(timer)?;
        let (node, peer) = (
            self.members[pair / self.members.len()],
            self.members[pair % self.members.len()],
        );
        let is_up = !step.has(self.up.at(node), peer);
        self.set(node, NodeSet::single(peer), is_up, step);
        let has_path = step.has(reach.at(node), peer) || step.has(reach.at(peer), node);
        Some(Toggled {
            ends: [node, peer],
            changes_passing: has_path
                && answering.contains(node)
                && answering.contains(peer)
                && step.has(self.up.at(peer), node),
        })
    }

    /// The peers with which packets pass both ways.
    pub fn passing<const W: usize>(
        &self,
        node: Node,
        answering: NodeSet<W>,
        reach: Sets,
        step: &Step<'_, W>,
    ) -> NodeSet<W> {
        step.get(self.up.at(node))
            & step.get(self.up_at_peer.at(node))
            & step.get(reach.at(node))
            & answering
    }
}
