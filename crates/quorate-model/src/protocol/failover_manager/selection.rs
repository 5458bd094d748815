//! MaxScale: which server the monitor treats as the primary.
//!
//! It keeps its primary while that is valid, even if it sees a better one. A primary is invalid if it is
//! read-only, or has been down for more than `monitor.attempts` passes and has no running replica. Any
//! running server that is writable and no replica then replaces it, however stale (X `master_is_valid`,
//! `find_topology_master_server`). Once every monitor has left the newest primary, that server is the
//! newest, and the writes that it lacks are lost.
//!
//! A primary that fails `master_conditions` gets no writes (X `assign_server_roles`).

use super::FailoverManager;
use crate::automaton::{Delay, Node, NodeSet, Reason, Registry, Step, Timer, Waits};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use crate::scenario::nearest::suggestion;
use quorate_core::variables;
use std::cmp::Reverse;

const CONDITIONS: [&str; 6] = [
    "none",
    "connecting_slave",
    "connected_slave",
    "running_slave",
    "primary_monitor_master",
    "disk_space_ok",
];

/// `master_conditions`. One replica has to meet all that concern replicas.
#[derive(Clone, Copy)]
struct Conditions {
    connecting: bool,
    connected: bool,
    running: bool,
    locked: bool,
}

variables! {
    pub(super) struct Selection(conditions: Conditions) {
        reselect: Waits,
    }
}

impl Selection {
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Option<Self>> {
        let (params, path) = (ctx.parameters, "master_conditions");
        let words = params.text(path)?.split(',').map(str::trim);
        let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
        if let Some(word) = words.iter().find(|word| !CONDITIONS.contains(word)) {
            let all = || format!("separate any of these by commas: {}", CONDITIONS.join(", "));
            let error = params.error(path, format!("there is no condition `{word}`"));
            return Err(error.help(suggestion(word, CONDITIONS).unwrap_or_else(all)));
        }
        let conditions = Conditions {
            connecting: words.contains(&"connecting_slave"),
            connected: words.contains(&"connected_slave"),
            running: words.contains(&"running_slave"),
            locked: words.contains(&"primary_monitor_master"),
        };
        let is_on = params.flag("selects_primary")?;
        Ok(is_on.then(|| Self::register(ctx.name, conditions, registry)))
    }
}

impl<const W: usize> FailoverManager<W> {
    /// The server that replaces a manager's invalid primary.
    fn replacement(&self, manager: Node, step: &Step<'_, W>) -> Option<Node> {
        let (db, primary) = (&self.db, self.view(manager, step));
        let answering = self.answering(manager, step);
        let is_invalid = if answering.contains(primary) {
            !db.primaries(step).contains(primary)
        } else {
            step.has(self.signals.suspecting, manager)
                && !db.followers(primary, step).intersects(answering)
        };
        let candidates = (answering & step.get(db.signals.primary)).when(is_invalid);
        let replicas = |node: &Node| Reverse((db.followers(*node, step) & answering).len());
        candidates.iter().min_by_key(replicas)
    }

    pub(super) fn update_selection(&self, step: &mut Step<'_, W>) {
        let (settings, Some(selection)) = (&self.settings, self.selection) else {
            return;
        };
        let is_quiet = self.waits.promote.nodes(step).is_empty();
        let managers = step.get(self.signals.acting).when(is_quiet);
        let leaving = managers.filter(|manager| self.replacement(manager, step).is_some());
        let next_pass = |manager, step: &Step<'_, W>| {
            let silent = self.db.servers.silent(manager, step);
            let is_silent = silent.contains(self.view(manager, step));
            Delay::Fixed(if is_silent {
                settings.pass
            } else {
                settings.interval
            })
        };
        selection.reselect.keep_each(leaving, &next_pass, step);
    }

    pub(super) fn fire_selection(&self, timer: Timer, step: &mut Step<'_, W>) {
        if let Some(selection) = self.selection
            && let Some(manager) = selection.reselect.over(timer, step)
            && let Some(primary) = self.replacement(manager, step)
        {
            self.set_view(manager, primary, step);
            step.remove(self.signals.suspecting, manager);
        }
    }

    /// Makes the server that gets the clients' writes the newest primary, if no monitor uses the
    /// newest one any more. Returns whether it did.
    pub(super) fn adopt_selected(&self, step: &mut Step<'_, W>) -> bool {
        let (db, managers) = (&self.db, step.get(self.signals.acting));
        let is_quiet = self.waits.promote.nodes(step).is_empty();
        if self.selection.is_none() || !is_quiet || !managers.is_subset(step.get(self.vars.unaware))
        {
            return false;
        }
        let serving = managers & step.get(db.servers.world.clients);
        let used = serving.iter().find_map(|manager| {
            let working = self.answering(manager, step) & step.get(db.signals.primary);
            Some(self.view(manager, step)).filter(|primary| working.contains(*primary))
        });
        if let Some(primary) = used {
            self.make_newest(primary, NodeSet::EMPTY, step);
        }
        used.is_some()
    }

    /// Why no monitor sends writes to a primary.
    pub(super) fn withheld(&self, primary: Node, step: &Step<'_, W>) -> Option<Reason<'_, W>> {
        let (db, conditions) = (&self.db, self.selection?.conditions);
        let primary_set = NodeSet::single(primary);
        let monitors = self.running_managers(step);
        if monitors.is_empty() {
            return None;
        }
        if conditions.locked && !self.has_primary_lock(primary, step) {
            return Some(Reason::keyed("failover_manager.no_lock_majority", monitors));
        }
        if !(conditions.connecting || conditions.connected || conditions.running) {
            return None;
        }
        let stopped = step.get(self.signals.disconnected) | step.get(db.signals.broken);
        let replicas = db.followers(primary, step) - stopped;
        let is_met = monitors.iter().any(|monitor| {
            let answering = self.answering(monitor, step);
            let running = replicas & answering;
            // A replica that is down counts as it was last seen.
            let connected = running & db.connected(primary, step) | (replicas - answering);
            let mut meeting = replicas;
            if conditions.connected {
                meeting &= connected;
            }
            if conditions.running {
                meeting &= running;
            }
            self.view(monitor, step) == primary && !meeting.is_empty()
        });
        (!is_met).then(|| Reason::keyed("failover_manager.master_conditions", primary_set))
    }
}
