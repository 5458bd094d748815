//! A primary that stops itself.
//!
//! With `isolation_timeout` it does so when it reaches neither a replica nor a manager; its own
//! repmgrd does not count. A primary that needs an API server has the rule of `api_server.rs`.
//!
//! repmgrd runs `child_nodes_disconnect_command`, which is taken to stop PostgreSQL, when too few
//! children have been attached for `child_nodes_disconnect_timeout`. A silent standby stays attached
//! for `link_timeout`. At least one child must have detached since repmgrd began to monitor, so an old
//! primary that boots is not fenced (R `execute_child_nodes_disconnect_command`).

use super::FailoverManager;
use crate::automaton::narration::Remark;
use crate::automaton::{Delay, NodeSet, Registry, Sets, Step, Timer, Waits};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use quorate_core::variables;

/// When too few children are attached.
#[derive(Clone, Copy)]
enum Threshold {
    FewerAttached(usize),
    Detached(usize),
}

variables! {
    pub(super) struct ChildNodes(threshold: Threshold, counts_witness: bool, delay: Delay) {
        /// For each primary: the children that its repmgrd has seen attached.
        seen: Sets,
        child_nodes: Waits,
    }
}

impl ChildNodes {
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Option<Self>> {
        let params = ctx.parameters;
        let threshold = match (
            params.integer("child_nodes_connected_min_count", -1, 1024)?,
            params.integer("child_nodes_disconnect_min_count", -1, 1024)?,
        ) {
            (attached @ 1.., _) => Threshold::FewerAttached(attached as usize),
            (_, detached @ 1..) => Threshold::Detached(detached as usize),
            _ => Threshold::FewerAttached(1),
        };
        let counts_witness = params.flag("child_nodes_connected_include_witness")?;
        let delay = Delay::after(
            params.duration("child_nodes_disconnect_timeout")?,
            params.positive_duration("child_nodes_check_interval")?,
        );
        let is_on = !params.text("child_nodes_disconnect_command")?.is_empty()
            && params.flag("election")?;
        Ok(is_on.then(|| Self::register(ctx.name, threshold, counts_witness, delay, registry)))
    }
}

impl<const W: usize> FailoverManager<W> {
    pub(super) fn update_fencing(&self, step: &mut Step<'_, W>) {
        let (db, primaries) = (&self.db, step.get(self.db.signals.primary));
        let limit = self.settings.isolation_timeout;
        if let Some(limit) = limit.filter(|_| db.servers.members.len() > 1) {
            let managers = self.running_managers(step);
            let isolated = self.failing_probe(step).unwrap_or_else(|| {
                primaries.filter(|node| {
                    let others = managers - NodeSet::single(node).when(self.election.is_some());
                    !db.servers.reach(node, step).intersects(others)
                        && self.answering(node, step).len() == 1
                })
            });
            self.waits.isolation.keep(isolated, limit, step);
        }
        self.update_shutdowns(step);
        if let Some(children) = self.child_nodes {
            self.count_children(children, step);
        }
    }

    fn count_children(&self, check: ChildNodes, step: &mut Step<'_, W>) {
        let db = &self.db;
        let gone = db.servers.ended(step) | step.get(self.signals.fenced);
        let monitored = (db.primaries(step) - gone) & self.started_daemons(step);
        for node in db.servers.members - monitored {
            step.put(check.seen.at(node), NodeSet::EMPTY);
        }
        let witnesses = self.settings.witness.when(check.counts_witness);
        let mut deserted = NodeSet::EMPTY;
        for primary in step.get(db.signals.primary) & step.get(self.signals.acting) {
            let registered = db.followers(primary, step) | witnesses;
            let answering = self.databases(step) & db.servers.reach(primary, step);
            let attached = ((registered & answering) - step.get(db.signals.broken))
                | db.connected(primary, step);
            step.insert_all(check.seen.at(primary), attached);
            let seen = step.get(check.seen.at(primary));
            let are_too_few = match check.threshold {
                Threshold::FewerAttached(count) => attached.len() < count,
                Threshold::Detached(count) => ((registered | seen) - attached).len() >= count,
            };
            deserted |= NodeSet::single(primary).when(are_too_few && seen != attached);
        }
        check.child_nodes.keep(deserted, check.delay, step);
    }

    pub(super) fn fire_fencing(&self, timer: Timer, step: &mut Step<'_, W>) {
        let children = self
            .child_nodes
            .and_then(|check| check.child_nodes.over(timer, step));
        let Some(node) = children.or_else(|| self.waits.isolation.over(timer, step)) else {
            return;
        };
        if self.election.is_some() {
            self.db.flush(node, step);
            step.insert(self.signals.fenced, node);
        } else if !self.begin_shutdown(node, step) {
            self.db.demote(NodeSet::single(node), step);
        }
    }

    pub(super) fn fencing_remark(&self, timer: Timer) -> Option<Remark<'_, W>> {
        let (code, node) = match self
            .child_nodes
            .and_then(|check| check.child_nodes.node(timer))
        {
            Some(node) => ("primary-without-children-fences-itself", node),
            None if self.api.is_some() => (
                "primary-fails-liveness-probe",
                self.waits.isolation.node(timer)?,
            ),
            None => (
                "isolated-primary-fences-itself",
                self.waits.isolation.node(timer)?,
            ),
        };
        let primary = NodeSet::single(node);
        Some(Remark::new(code, primary).by(primary))
    }
}
