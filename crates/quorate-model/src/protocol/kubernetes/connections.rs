//! The connections of kubelets to API servers under loss, delay and one-way cuts.
//!
//! A kubelet uses one API server at a time; they are assumed to be spread evenly. It gives a
//! heartbeat until the next one is due, and then closes its connections (pull request 63492).
//!
//! Before 1.11 it kept a connection whose packets vanish until the kernel gave up, although other
//! API servers answered (issue 48638). Backports of the fix are not modelled.

use crate::automaton::gray::{Detector, Gray, Transport};
use crate::automaton::{
    Counters, Delay, Nanos, Node, NodeSet, Registry, SetId, Sets, Step, Timer, Waits,
};
use crate::protocol::ProtocolContext;
use crate::protocol::daemons::Daemons;
use crate::scenario::error::Result;
use crate::world::step::StepExt;
use quorate_core::variables;

/// When Linux gives up a connection with `tcp_retries2` = 15.
const TCP_TIMEOUT: Nanos = Nanos(924_600_000_000);

pub(super) struct Connections<const W: usize> {
    gray: Gray<W>,
    kubelets: Daemons<W>,
    /// The paths on which heartbeats succeed.
    reach: Sets,
    /// Only for releases that keep dead connections.
    kept: Option<Kept>,
}

variables! {
    struct Kept {
        /// The API server of each kubelet.
        server: Counters,
        dead_connection: Waits,
    }
}

impl<const W: usize> Connections<W> {
    /// None if no path can be impaired.
    pub fn new(
        ctx: &ProtocolContext<'_>,
        kubelets: Daemons<W>,
        api_servers: NodeSet<W>,
        registry: &mut Registry<W>,
    ) -> Result<Option<Self>> {
        if registry.gray.impairments.is_empty() {
            return Ok(None);
        }
        let params = ctx.parameters;
        let interval = params.positive_duration("node_lease_renewal")?;
        let detector = Detector {
            transport: Transport::Connect(interval),
            interval,
            timeout: params.positive_duration("node_monitor_grace_period")?,
        };
        let is_old = params
            .release()
            .is_some_and(|release| matches!(release.order().1, [1, 0..=10, ..]));
        Ok(Some(Connections {
            gray: registry.gray.clone(),
            kubelets,
            reach: ctx
                .channel("heartbeat", detector, api_servers, registry)
                .reach,
            kept: is_old.then(|| Kept::register(ctx.name, registry)),
        }))
    }

    pub fn reads(&self) -> Vec<SetId> {
        let reach = self.reach.of(self.kubelets.members);
        reach.chain(self.gray.network_reads()).collect()
    }

    /// The one of `servers` that a node connects to. It prefers those on usable paths.
    fn choose(&self, node: Node, servers: NodeSet<W>, step: &Step<'_, W>) -> Option<Node> {
        let usable = servers & self.kubelets.reach(node, step);
        let choices = usable.or(servers);
        choices.iter().nth(node.index().checked_rem(choices.len())?)
    }

    /// The kubelets that wait on a dead connection.
    pub fn hanging(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.kept
            .as_ref()
            .map_or(NodeSet::EMPTY, |kept| kept.dead_connection.nodes(step))
    }

    /// The nodes whose heartbeats would reach one of `servers`.
    pub fn in_reach(&self, servers: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        (self.kubelets.members - self.hanging(step)).filter(|node| {
            let server = self.choose(node, servers, step);
            server.is_some_and(|server| step.has(self.reach.at(node), server))
        })
    }

    pub fn reconcile(&self, servers: NodeSet<W>, step: &mut Step<'_, W>) {
        let Some(kept) = &self.kept else {
            return;
        };
        let (ended, mut hanging) = (self.kubelets.ended(step), NodeSet::EMPTY);
        for node in self.kubelets.members {
            let runs = !ended.contains(node);
            let is_dead = |server: Node| {
                let path = self.gray.path(Some(node), Some(server), step);
                runs && path.round_trip().loss >= 1.0
            };
            if step.node(kept.server.at(node)).is_some_and(is_dead) {
                hanging.insert(node);
                continue;
            }
            let usable = (servers & self.kubelets.reach(node, step)).when(runs);
            let server = self.choose(node, usable, step);
            step.set_node(kept.server.at(node), server);
        }
        kept.dead_connection
            .keep(hanging, Delay::Fixed(TCP_TIMEOUT), step);
    }

    pub fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        if let Some(kept) = &self.kept
            && let Some(node) = kept.dead_connection.over(timer, step)
        {
            step.set_node(kept.server.at(node), None);
        }
    }
}
