//! Gray failures.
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

/// The connections between the members, arbitrators included.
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
        timeout: peer_timeout
            .min(params.duration("evs.suspect_timeout")?)
            .min(registry.gray.client_timeout),
    };
    Ok(ctx.channel("gmcast", detector, members, registry))
}

/// `hang.thaw` was measured after 3 s. A pause within one keepalive period is assumed to cost only
/// its own length.
pub(super) struct Pauses {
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

    pub fn goes_missing<const W: usize>(&self, peer: Node, step: &mut Step<'_, W>) {
        if union(&self.nodes, step).contains(peer) {
            step.arm(self.timers.at(peer), self.keepalive);
        }
    }

    pub fn was_brief<const W: usize>(&self, peer: Node, step: &Step<'_, W>) -> bool {
        step.is_armed(self.timers.at(peer))
    }
}

impl<const W: usize> Galera<W> {
    /// Synced members whose disk makes them send flow control.
    pub(super) fn throttling(&self, serving: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        self.gray.as_ref().map_or(NodeSet::EMPTY, |gray| {
            let too_slow =
                gray.disks_slower_than(Nanos::from_seconds(2.0 / gray.commit_rate), step);
            ((gray.disks_failing(step) | too_slow) & serving) - self.donors(step)
        })
    }

    /// Members on which a disk or a delay holds a COMMIT for longer than a client waits.
    pub(super) fn held_up(&self, serving: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let Some(gray) = &self.gray else {
            return NodeSet::EMPTY;
        };
        let is_distant = |node| {
            let direct = self.view_peers(node, step) & step.get(self.reach.at(node));
            !gray.too_far(node, direct, step).is_empty()
        };
        let impaired = gray.impaired(step) & step.get(self.vars.alive);
        let awaited = self.throttling(serving, step) | impaired.filter(is_distant);
        awaited.iter().fold(gray.disks_failing(step), |all, node| {
            all | self.vars.view.with(node, serving, step.state())
        })
    }

    /// Stalled connections to `peers` flow again. If no other is stalled, no relay is waited for.
    pub(super) fn end_stalls(&self, node: Node, peers: NodeSet<W>, step: &mut Step<'_, W>) {
        let Some(gray) = &self.gray else { return };
        let component = self.component(node, step);
        let has_stalled = |peer| !gray.path(Some(node), Some(peer), step).is_healthy();
        let is_connected = |member| component.is_subset(step.get(self.reach.at(member)));
        if peers.iter().any(has_stalled) && component.iter().all(is_connected) {
            self.end_hang(component, step);
        }
    }
}
