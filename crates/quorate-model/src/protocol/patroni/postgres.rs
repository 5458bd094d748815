//! Patroni starts and stops its PostgreSQL.

use super::Patroni;
use crate::automaton::{Delay, KillTarget, Node, NodeSet, ProcessCommand, Step};
use crate::world::step::StepExt;

impl<const W: usize> Patroni<W> {
    /// Handles exits of Patroni and PostgreSQL. Returns the members that were shut down gracefully
    /// and could tell the store first.
    pub(super) fn follow_exits(&self, step: &mut Step<'_, W>) -> NodeSet<W> {
        let vars = &self.vars;
        let (paused, up) = (step.get(vars.idle), step.get(self.agents.world.up));
        // A Patroni that has just been stopped shuts its PostgreSQL down, unless it is paused.
        let leaving = self.agents.stopped(step) - step.get(vars.left) - paused;
        step.put(vars.left, self.agents.stopped(step));
        let (ended, stopped) = (self.db.servers.ended(step), self.db.servers.stopped(step));
        // In a pause, a server that is started by hand comes back in the role that it had.
        let exited = (step.get(vars.present) & ended) - (paused & up);
        // A server closes with its process, its Patroni or its node.
        let closed = exited | leaving | (step.get(vars.started) - up);
        step.put(vars.present, self.agents.members - ended);
        // Only a requested stop is graceful, but every closed server loses the primary role.
        self.db.step_down(closed & (leaving | stopped), step);
        self.db.demote(closed, step);
        step.remove_all(vars.started, closed);
        let recovering = self.waits.recovery.nodes(step) - closed;
        self.waits
            .recovery
            .keep(recovering, self.settings.recovery, step);
        let announced = leaving & step.get(vars.connected);
        // A departing leader deletes its key when the `shutdown` wait ends.
        step.insert_all(vars.parting, announced & step.get(self.signals.key));
        // Only a clean stop closes the watchdog, but any exit of Patroni loses its memory.
        step.remove_all(vars.guarded, leaving);
        step.remove_all(vars.believing, self.agents.ended(step));
        step.remove_all(vars.starting, self.agents.ended(step) | paused);
        announced
    }

    /// A primary that cannot extend its log panics.
    pub(super) fn crash_without_space(&self, step: &mut Step<'_, W>) {
        let full = self.db.full(step) & step.get(self.db.signals.primary);
        if !full.is_empty() {
            let kill = ProcessCommand::Kill(KillTarget::All);
            step.order_process(kill, &self.postgres, full);
        }
    }

    /// Servers that accept connections.
    pub(super) fn running(&self, step: &Step<'_, W>) -> NodeSet<W> {
        (self.db.servers.live(step) & step.get(self.vars.started)) - self.waits.recovery.nodes(step)
    }

    /// Schedules a start wherever PostgreSQL does not run. Members in `was_connected` sleep until
    /// their next loop; the others have just reached the store and act at once.
    pub(super) fn update_postgres(&self, was_connected: NodeSet<W>, step: &mut Step<'_, W>) {
        let (waits, settings, acting) = (&self.waits, &self.settings, self.acting(step));
        let started = step.get(self.vars.started);
        step.remove_all(self.vars.starting, self.running(step));
        waits.start.keep_each(
            acting - (started & step.get(self.vars.present)),
            &|node, _| {
                if was_connected.contains(node) {
                    settings.next_loop()
                } else {
                    settings.cycle
                }
            },
            step,
        );
        let key = step.get(self.signals.key);
        // A leader whose server is still starting times out only if a peer could take over.
        let late = ((acting & key & started) - self.readable(step))
            .filter(|node| (self.eligible(step) - key).intersects(self.peers(node)));
        waits
            .start_timeout
            .keep(late, Delay::Fixed(settings.primary_start_timeout), step);
    }

    /// Starts PostgreSQL as a replica. If the previous start has failed, only gives up the key.
    pub(super) fn recover(&self, node: Node, step: &mut Step<'_, W>) {
        let member = NodeSet::single(node);
        if step.has(self.vars.starting, node) {
            step.remove(self.vars.starting, node);
            return self.release(member, step);
        }
        self.db.demote(member, step);
        step.insert(self.vars.starting, node);
        step.insert(self.vars.started, node);
        let recovering = self.waits.recovery.nodes(step).with(node);
        self.waits
            .recovery
            .keep(recovering, self.settings.recovery, step);
        step.order_process(ProcessCommand::Start, &self.postgres, member);
    }
}
