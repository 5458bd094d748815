//! How Galera behaves under gray failures: packet loss, delay, pauses and disk faults.
//!
//! A *view* is the membership that members have agreed on, and a *component* is a set of members
//! that reach each other. `serving` members are those that are Synced in a view with quorum.
//!
//! **Network.** Members talk over TCP, so a one-way cut stops both directions, and loss stalls a
//! connection. One that stalls for gmcast.peer_timeout is closed and opened again (gmcast.cpp
//! `check_liveness`). A stall is a cut of that path: writes hang, a third member relays, and a member
//! whose paths all stall for evs.suspect_timeout leaves the view. Every COMMIT waits for a round trip
//! to each member, so one distant member delays all.
//!
//! **Disks.** A member whose disk is slow, stalled or full still answers on the network. It stays in
//! the view and stops all writes by flow control, unless it is a donor (gcs.cpp `gcs_fc_stop_begin`;
//! galera issue 510, mysql-wsrep issue 281). An applier writes one commit at a time, so a slow disk
//! limits the whole cluster to that pace: most writes fail below half of `commit_rate`.
//!
//! A refused client connection does not concern the group, which has ports of its own.
//!
//! Not modelled: a smaller loss of throughput (`slow` can say so),
//! and a member that aborts on a full disk, as it does if a table or the cache cannot grow.

use super::Galera;
use crate::automaton::gray::{Channel, Detector, Transport, union};
use crate::automaton::{Delay, Nanos, Node, NodeSet, Registry, SetId, Step, TimerClass, Timers};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;

/// Registers the connections between the members, arbitrators included. In the result, a lossy path
/// counts as cut during each stall that outlasts the timeout of the detector.
pub(super) fn channel<const W: usize>(
    ctx: &ProtocolContext<'_>,
    members: NodeSet<W>,
    registry: &mut Registry<W>,
) -> Result<Channel> {
    let params = ctx.parameters;
    let peer_timeout = params.duration("gmcast.peer_timeout")?;
    let detector = Detector {
        transport: Transport::Reconnecting(peer_timeout),
        interval: if params.flag("traffic")? {
            Detector::BUSY_INTERVAL
        } else {
            params.duration("evs.keepalive_period")?
        },
        // Shorter stalls are not simulated, so this is the shortest one that has any effect: on the
        // connection, on the view, or on a client whose COMMIT waits.
        timeout: peer_timeout
            .min(params.duration("evs.suspect_timeout")?)
            .min(registry.gray.client_timeout),
    };
    Ok(ctx.channel("gmcast", detector, members, registry))
}

/// Tells brief pauses of a node, such as that of a VM, from long ones.
///
/// When a frozen member resumes, writes stay blocked for a further time (the parameter
/// `hang.thaw`), which was measured after a freeze of 3 s. A pause within one keepalive period is
/// assumed to cost only its own length.
pub(super) struct Pauses {
    /// For each cause of pauses, the nodes that it is pausing now.
    pub nodes: Vec<SetId>,
    timers: Timers,
    keepalive: Delay,
}

impl Pauses {
    /// None if nothing can pause.
    pub fn new<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Option<Self>> {
        let keepalive = Delay::Fixed(ctx.parameters.duration("evs.keepalive_period")?);
        let (nodes, purpose) = (
            registry.gray.pauses.clone(),
            format!("{}.keepalive", ctx.name),
        );
        Ok((!nodes.is_empty()).then(|| Pauses {
            nodes,
            timers: registry.timers_per_node(&purpose, TimerClass::Reaction),
            keepalive,
        }))
    }

    /// Starts to time the pause, if that is why `peer` has gone missing.
    pub fn goes_missing<const W: usize>(&self, peer: Node, step: &mut Step<'_, W>) {
        if union(&self.nodes, step).contains(peer) {
            step.arm(self.timers.at(peer), self.keepalive);
        }
    }

    /// Whether the pause of a returning peer began less than one keepalive period ago.
    pub fn was_brief<const W: usize>(&self, peer: Node, step: &Step<'_, W>) -> bool {
        step.is_armed(self.timers.at(peer))
    }
}

impl<const W: usize> Galera<W> {
    /// Synced members whose disk makes them send flow control.
    pub(super) fn throttling(&self, serving: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        self.gray.as_ref().map_or(NodeSet::EMPTY, |gray| {
            // Such a disk manages less than half of `commit_rate` writes per second.
            let too_slow =
                gray.disks_slower_than(Nanos::from_seconds(2.0 / gray.commit_rate), step);
            ((gray.disks_failing(step) | too_slow) & serving) - self.donors(step)
        })
    }

    /// The members on which a disk or a delay holds a COMMIT for longer than a client waits: those
    /// whose own disk fails, and all that share a view with a throttling or distant member.
    pub(super) fn blocked_by_gray_failure(
        &self,
        serving: NodeSet<W>,
        step: &Step<'_, W>,
    ) -> NodeSet<W> {
        let Some(gray) = &self.gray else {
            return NodeSet::EMPTY;
        };
        let is_distant = |node| {
            let direct = self.view_peers(node, step) & step.get(self.reach.at(node));
            !gray.too_far(node, direct, step).is_empty()
        };
        // Only a node with some network impairment can have a slow path, so only those are tested.
        let impaired = gray.impaired(step) & step.get(self.vars.alive);
        let awaited = self.throttling(serving, step) | impaired.filter(is_distant);
        awaited.iter().fold(gray.disks_failing(step), |all, node| {
            // `with` gives those of `serving` whose view contains `node`.
            all | self.vars.view.with(node, serving, step.state())
        })
    }

    /// Handles paths from `node` to `peers` that have just come back. If one had only stalled from
    /// packet loss, and all members reach each other directly again, writes stop waiting for a
    /// relay. Such a stall ends when a TCP retransmission gets through, so the old connection works
    /// again at once. After a real cut it is still backing off, and the measured wait for the relay
    /// runs to its end.
    pub(super) fn end_hang_if_connections_recovered(
        &self,
        node: Node,
        peers: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) {
        let Some(gray) = &self.gray else { return };
        let component = self.component(node, step);
        // `path` describes the lasting impairment, and `reach` whether packets get through now.
        let is_impaired = |peer| !gray.path(Some(node), Some(peer), step).is_healthy();
        let is_connected = |member| component.is_subset(step.get(self.reach.at(member)));
        if peers.iter().any(is_impaired) && component.iter().all(is_connected) {
            self.end_hang(component, step);
        }
    }
}
