//! Patroni starts and stops its PostgreSQL.

use super::Patroni;
use crate::automaton::{Command, Delay, KillTarget, Node, NodeSet, ProcessCommand, Step};

impl<const W: usize> Patroni<W> {
    /// Processes that have ended. Returns the members that were shut down gracefully and could tell
    /// the store first.
    pub(super) fn follow_ends(&self, step: &mut Step<'_, W>) -> NodeSet<W> {
        let own = &self.own;
        let (idle, up) = (step.get(own.idle), step.get(self.agents.world.up));
        let leaving = self.agents.stopped(step) - step.get(own.left) - idle;
        step.put(own.left, self.agents.stopped(step));
        let (ended, stopped) = (self.db.servers.ended(step), self.db.servers.stopped(step));
        // In a pause, a server that is started by hand comes back in the role that it had.
        let gone = (step.get(own.present) & ended) - (idle & up);
        let closed = gone | leaving | (step.get(own.opened) - up);
        step.put(own.present, self.agents.members - ended);
        self.db.step_down(closed & (leaving | stopped), step);
        self.db.demote(closed, step);
        step.remove_all(own.opened, closed);
        let recovering = self.waits.recovery.nodes(step) - closed;
        self.waits
            .recovery
            .keep(recovering, self.settings.recovery, step);
        let announced = leaving & step.get(own.connected);
        step.insert_all(own.parting, announced & step.get(self.signals.key));
        step.remove_all(own.guarded, leaving);
        step.remove_all(own.believing, self.agents.ended(step));
        step.remove_all(own.starting, self.agents.ended(step) | idle);
        announced
    }

    /// A primary that cannot extend its log panics.
    pub(super) fn crash_without_space(&self, step: &mut Step<'_, W>) {
        let full = self.db.full(step) & step.get(self.db.signals.primary);
        if !full.is_empty() {
            let kill = ProcessCommand::Kill(KillTarget::All);
            step.order(Command::Process(kill, self.postgres.clone(), full));
        }
    }

    /// Servers that accept connections.
    pub(super) fn running(&self, step: &Step<'_, W>) -> NodeSet<W> {
        (self.db.servers.live(step) & step.get(self.own.opened)) - self.waits.recovery.nodes(step)
    }

    /// Starts PostgreSQL where it does not run. Those that were connected before are `asleep`; the
    /// others have just come to the store and act at once.
    pub(super) fn tend_postgres(&self, asleep: NodeSet<W>, step: &mut Step<'_, W>) {
        let (w, s, acting) = (&self.waits, &self.settings, self.acting(step));
        let opened = step.get(self.own.opened);
        step.remove_all(self.own.starting, self.running(step));
        w.start.keep_each(
            acting - (opened & step.get(self.own.present)),
            &|node, _| match asleep.contains(node) {
                true => s.next_loop(),
                false => s.cycle,
            },
            step,
        );
        let key = step.get(self.signals.key);
        let late = ((acting & key & opened) - self.readable(step))
            .filter(|node| (self.eligible(step) - key).intersects(self.peers(node)));
        w.start_timeout
            .keep(late, Delay::Fixed(s.primary_start_timeout), step);
    }

    /// A loop finds that PostgreSQL does not run. After a failed start it only gives up the key.
    pub(super) fn recover(&self, node: Node, step: &mut Step<'_, W>) {
        let own = NodeSet::single(node);
        if step.has(self.own.starting, node) {
            step.remove(self.own.starting, node);
            return self.release(own, step);
        }
        self.db.demote(own, step);
        step.insert(self.own.starting, node);
        step.insert(self.own.opened, node);
        let recovering = self.waits.recovery.nodes(step).with(node);
        self.waits
            .recovery
            .keep(recovering, self.settings.recovery, step);
        step.order(Command::Process(
            ProcessCommand::Start,
            self.postgres.clone(),
            own,
        ));
    }
}
