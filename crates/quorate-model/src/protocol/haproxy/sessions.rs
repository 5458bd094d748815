//! Connections that clients keep, such as those of a pool to a database. They stay where they are
//! when the balancer marks a server DOWN, unless it is told to end them.

use super::Haproxy;
use super::servers::ServerStates;
use crate::automaton::{Delay, Nanos, Node, NodeSet, Step};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use crate::world::step::StepExt;

/// The rules that close persistent connections.
pub struct Sessions {
    /// Whether the scenario tracks sessions.
    pub followed: bool,
    /// `on-marked-down shutdown-sessions`.
    end_when_down: bool,
    /// `on-marked-up shutdown-backup-sessions`.
    leave_backups: bool,
    /// `timeout server`: ends a session that gets no answer.
    pub server_timeout: Nanos,
}

impl Sessions {
    pub fn read(ctx: &ProtocolContext<'_>) -> Result<Sessions> {
        let params = ctx.parameters;
        let word = |path, word| params.word(path, &[("", false), (word, true)]);
        Ok(Sessions {
            followed: params.flag("sessions")?,
            end_when_down: word("on_marked_down", "shutdown-sessions")?,
            leave_backups: word("on_marked_up", "shutdown-backup-sessions")?,
            server_timeout: params.positive_duration("timeout.server")?,
        })
    }
}

impl<const W: usize> Haproxy<W> {
    /// The servers whose connections a balancer leaves open, now that `used` get the new ones.
    pub(super) fn kept(&self, believed: NodeSet<W>, used: NodeSet<W>) -> NodeSet<W> {
        let down = (self.all_servers - believed).when(self.sessions.end_when_down);
        let is_back = self.sessions.leave_backups && !used.intersects(self.backups);
        self.all_servers - down - self.backups.when(is_back)
    }

    /// Which servers hold such connections, now that `used` get the new ones.
    pub(super) fn follow_sessions(
        &self,
        view: usize,
        used: NodeSet<W>,
        actual: ServerStates<W>,
        step: &mut Step<'_, W>,
    ) {
        if !self.sessions.followed {
            return;
        }
        let balancer = &self.views[view];
        // A disconnected client reconnects at once, to a server that accepts connections.
        let mut held = step.get(balancer.held) | used & actual.open;
        // A process that has ended has closed them.
        held &= actual.open | actual.vanished | self.behind.only_refusing(actual, step);
        held &= step.get(balancer.kept);
        step.put(balancer.held, held);
        for server in self.all_servers {
            let Some(timer) = self.session_timer(self.pair(view, server)) else {
                return;
            };
            let waits = held.contains(server) && (actual.vanished | actual.silent).contains(server);
            step.arm_while(timer, waits, Delay::Fixed(self.sessions.server_timeout));
        }
    }

    /// No answer came: the balancer ends the connections to this server.
    pub(super) fn sessions_time_out(&self, view: usize, server: Node, step: &mut Step<'_, W>) {
        step.remove(self.views[view].held, server);
    }
}
