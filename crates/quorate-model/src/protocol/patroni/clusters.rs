//! The primary cluster and its standby cluster: each has its own keys, and an operator changes
//! their roles.

use super::Patroni;
use super::settings::protocol_in;
use crate::automaton::evaluate::Set;
use crate::automaton::{Node, NodeSet, Registry, SetId, Step};
use crate::protocol::optional_set::OptionalSet;
use crate::protocol::{ProtocolContext, Resolver};
use crate::scenario::error::Result;
use crate::scenario::expression::parse_set;
use crate::scenario::parameters::LocatedSet;
use crate::world::sets::union_of;

/// The members that share a leader key.
pub struct Cluster<const W: usize> {
    pub members: NodeSet<W>,
    pub store: OptionalSet<W>,
    /// The store's signal `leases`, which only some stores have, and its name.
    leases: Option<Set<W>>,
    leases_name: Option<LocatedSet>,
    /// Its last value; none without disk faults, which alone revoke all leases.
    leased: Option<SetId>,
}

impl<const W: usize> Cluster<W> {
    fn read(
        ctx: &ProtocolContext<'_>,
        members: NodeSet<W>,
        path: &str,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        let help = "add [process.etcd] and [protocol.etcd] with kind = \"raft\", and write store = \"etcd.writable\" here";
        let leases = protocol_in(ctx, path)
            .and_then(|store| parse_set(&format!("{}.leases", store.name)).ok());
        let origin = ctx.parameters.item(path).origin.clone();
        Ok(Cluster {
            members,
            store: OptionalSet::required(ctx, path, help)?,
            leases: None,
            leased: (!registry.gray.disk_reads().is_empty())
                .then(|| registry.private_set(&format!("{}.{path}.leased", ctx.name))),
            leases_name: leases.map(|expression| LocatedSet { expression, origin }),
        })
    }

    pub fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.leases = self
            .leases_name
            .as_ref()
            .and_then(|name| resolve(name).ok());
        self.store.link(resolve)
    }

    pub fn signals(&self, reads: &mut Vec<SetId>) {
        self.store.signals(reads);
        if let Some(leases) = &self.leases {
            leases.signals(reads);
        }
    }

    /// Whether the store has just revoked its leases. Patroni then asks for a new one at once.
    pub fn notices_revocation(&self, step: &mut Step<'_, W>) -> bool {
        let (Some(leases), Some(leased)) = (&self.leases, self.leased) else {
            return false;
        };
        let (before, now) = (step.get(leased), step.value(leases));
        step.put(leased, now);
        now.is_empty() && !before.is_empty()
    }
}

const STANDBY: &str = "standby_cluster.on";
const STANDBY_STORE: &str = "standby_cluster.store";

/// The cluster that begins as the primary one, and the standby cluster if there is one.
pub fn read<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &mut Registry<W>,
) -> Result<Vec<Cluster<W>>> {
    let (params, all) = (ctx.parameters, ctx.members());
    let standby = ctx.nodes_or(STANDBY, NodeSet::EMPTY, registry)?;
    if !standby.is_subset(all) || standby == all {
        let message = format!(
            "`{STANDBY}` must name some, but not all, members of `{}`",
            ctx.name
        );
        return Err(params
            .error(STANDBY, message)
            .help("list the nodes of both clusters in the protocol's `on`"));
    }
    let mut clusters = vec![Cluster::read(ctx, all - standby, "store", registry)?];
    if !standby.is_empty() {
        let path = params
            .set(STANDBY_STORE)?
            .map_or("store", |_| STANDBY_STORE);
        clusters.push(Cluster::read(ctx, standby, path, registry)?);
    }
    Ok(clusters)
}

impl<const W: usize> Patroni<W> {
    /// All members of the clusters that contain any of `nodes`.
    pub(super) fn clusters_of(&self, nodes: NodeSet<W>) -> NodeSet<W> {
        union_of(&self.clusters, |cluster| {
            cluster.members.when(cluster.members.intersects(nodes))
        })
    }

    /// The members of a node's cluster.
    pub(super) fn peers(&self, node: Node) -> NodeSet<W> {
        self.clusters_of(NodeSet::single(node))
    }

    /// The cluster whose writes count.
    pub(super) fn main(&self, step: &Step<'_, W>) -> NodeSet<W> {
        self.agents.members - step.get(self.signals.standby) - step.get(self.signals.replaced)
    }

    /// The member of a node's cluster that was promoted last; none in a standby cluster.
    pub(super) fn last_promoted(&self, peer: Node, step: &Step<'_, W>) -> Option<Node> {
        (step.get(self.vars.promoted) & self.peers(peer)).first()
    }

    /// The clusters of these nodes, or `otherwise`, as far as their DCS accepts a change.
    pub(super) fn addressed(
        &self,
        nodes: NodeSet<W>,
        otherwise: NodeSet<W>,
        step: &Step<'_, W>,
    ) -> NodeSet<W> {
        let targets = nodes.or(otherwise);
        self.clusters_of(self.clusters_of(targets) & step.get(self.vars.connected))
    }

    /// Promotes a standby cluster. The other cluster is not told, so its primary keeps running.
    pub(super) fn promote_cluster(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let standby = step.get(self.signals.standby);
        let other = standby - self.peers(self.db.newest(step));
        let default = other.or(standby);
        if let Some(member) = (self.addressed(nodes, default, step) & standby).first() {
            step.insert_all(self.signals.replaced, self.main(step));
            step.remove_all(self.signals.standby, self.peers(member));
        }
    }

    pub(super) fn demote_cluster(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let chosen = self
            .addressed(nodes, step.get(self.signals.replaced), step)
            .when(self.clusters.len() > 1);
        step.insert_all(self.signals.standby, chosen);
        for id in [
            self.signals.replaced,
            self.vars.promoted,
            self.vars.outdated,
        ] {
            step.remove_all(id, chosen);
        }
    }
}
