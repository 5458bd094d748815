//! Where garbd, Galera's arbitrator, differs from a server. It votes but holds no data.
//!
//! A *primary view* is an agreed membership with quorum. The file gvwstate.dat keeps a member's
//! identity (its UUID) and its last primary view across a crash.
//!
//! Sources: Debian 12's galera-arbitrator-4 26.4.23 (garb.service, garb-systemd) and its code
//! (`garb_config.cpp`, `garb_gcs.cpp`, `pc.cpp`, `gcs_state_msg.cpp`, `gcs_group.cpp`).
//!
//! **Its view.** It writes gvwstate.dat into WORK_DIR, or else into its working directory. The unit
//! runs it as `nobody` in `/`, where it cannot (measured: no recovery from a power outage in 6 of 6
//! trials). Like any member without that file, it exits with status 1 unless it finds a primary
//! component within pc.wait_prim_timeout. The unit has no `Restart=`.
//!
//! **Left alone** in a primary view, as when the servers stop one after the other, it raises the
//! protocol version of the group to its own, 127. The group never lowers that again, so every server
//! that joins aborts (`group_check_proto_ver`; measured in 2 of 2 trials) until garbd is restarted.

use super::Galera;
use crate::automaton::{KillTarget, NodeSet, ProcessCommand, Step};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use crate::world::step::StepExt;

/// Whether garbd has a directory for gvwstate.dat.
pub(super) fn saves_view(ctx: &ProtocolContext<'_>) -> Result<bool> {
    Ok(!ctx.parameters.text("garbd.work_dir")?.is_empty())
}

impl<const W: usize> Galera<W> {
    pub(super) fn arbitrators(&self) -> NodeSet<W> {
        self.members - self.servers
    }

    /// The running arbitrators whose primary view has no server.
    pub(super) fn lone_arbitrators(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let primary = step.get(self.vars.in_primary) & step.get(self.vars.alive);
        (primary - self.servers)
            .filter(|node| !self.last_primary(node, step).intersects(self.servers))
    }

    /// Returns those of `nodes` that can continue the primary view `last`. If that had no server,
    /// the servers abort instead.
    pub(super) fn abort_servers_if_garbd_was_alone(
        &self,
        nodes: NodeSet<W>,
        last: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) -> NodeSet<W> {
        if last.intersects(self.servers) {
            return nodes;
        }
        for server in nodes & self.servers {
            // It closes its connection to the group first, which deletes gvwstate.dat.
            step.remove(self.vars.has_gvwstate, server);
            self.order_process(server, ProcessCommand::Kill(KillTarget::All), step);
        }
        nodes - self.servers
    }

    /// Makes lone arbitrators give up their primary view, so that a server can begin a new one.
    pub(super) fn restart_lone_arbitrators(&self, step: &mut Step<'_, W>) {
        let lone = self.lone_arbitrators(step);
        if !lone.is_empty() {
            step.order_process(ProcessCommand::Restart, &self.garbd_process, lone);
        }
    }

    /// The arbitrators of `nodes` that have lost their identity: they cannot save gvwstate.dat, as
    /// every server can, and the process that remembered their primary view has ended. They return
    /// as new members, so a cluster that needs all its old members back waits in vain.
    pub(super) fn without_identity(&self, nodes: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        nodes - self.saves_gvwstate - step.get(self.vars.remembers_primary)
    }
}
