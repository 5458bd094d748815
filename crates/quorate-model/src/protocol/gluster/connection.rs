//! The connections of each client to the bricks: how they break, and how they
//! come back.

use super::Gluster;
use crate::automaton::{Delay, Node, NodeSet, Step, Timer};
use crate::world::step::StepExt;

/// The state of the bricks, independent of any client.
#[derive(Clone, Copy)]
pub(super) struct Bricks<const W: usize> {
    /// On a machine that runs.
    running: NodeSet<W>,
    pub working: NodeSet<W>,
}

impl<const W: usize> Gluster<W> {
    pub(super) fn brick_states(&self, step: &Step<'_, W>) -> Bricks<W> {
        Bricks {
            running: self.all_bricks & step.get(self.world.running),
            working: self.working(step),
        }
    }

    /// One timer for each client and brick: until a silent brick is given up, or
    /// until one that is not connected answers.
    pub(super) fn link_timer(&self, client: usize, brick: Node) -> Timer {
        let pair = client * self.bricks.len() + self.position[brick.index()];
        self.links.nth(pair)
    }

    /// Follows a mount and what it can reach; true where something has changed.
    /// `ended` are bricks whose process has just ended.
    pub(super) fn follow_client(
        &self,
        client: usize,
        bricks: Bricks<W>,
        ended: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) -> bool {
        let conn = &self.clients[client];
        let mounted = step.has(self.vars.mounted, conn.node);
        if !self.is_mounted(conn.node, step) {
            if mounted {
                self.unmount(client, step);
            }
            return mounted;
        }
        let awake = self.is_awake(conn.node, step);
        let (path, answers) = self.connectivity(conn.node, awake, bricks, step);
        let same = path == step.get(conn.path)
            && answers == step.get(conn.answers)
            && awake == step.has(self.vars.awake, conn.node);
        if mounted && same && ended.is_empty() {
            return false;
        }
        step.put(conn.path, path);
        step.put(conn.answers, answers);
        step.assign(self.vars.awake, conn.node, awake);
        step.insert_all(conn.stale, ended);
        if !mounted {
            step.insert(self.vars.mounted, conn.node);
            step.insert(self.vars.starting, conn.node);
        }
        self.update_links(client, awake, step);
        true
    }

    /// The bricks to which there is a path, and those that answer on it. A client
    /// that stands still sees nothing.
    pub(super) fn connectivity(
        &self,
        client: Node,
        awake: bool,
        bricks: Bricks<W>,
        step: &Step<'_, W>,
    ) -> (NodeSet<W>, NodeSet<W>) {
        if !awake {
            return (NodeSet::EMPTY, NodeSet::EMPTY);
        }
        let path = bricks.running & step.get(self.world.reach.at(client));
        (path, path & bricks.working)
    }

    /// Breaks what is known to be broken, and keeps one timer running for each
    /// brick that is silent or could be connected.
    fn update_links(&self, client: usize, awake: bool, step: &mut Step<'_, W>) {
        let conn = &self.clients[client];
        let mount = self.timers.mount.at(conn.node);
        if !awake {
            step.cancel(mount);
            for brick in self.all_bricks {
                step.cancel(self.link_timer(client, brick));
            }
            return;
        }
        if step.has(self.vars.starting, conn.node) {
            step.arm_if_idle(mount, self.settings.connect_mount);
            return;
        }
        // A running kernel resets the connections of a process that has ended.
        let absent = step.get(conn.stale) | (self.all_bricks - step.get(self.vars.present));
        for brick in step.get(conn.linked) & step.get(conn.path) & absent {
            self.disconnect(client, brick, step);
        }
        let (linked, answers) = (step.get(conn.linked), step.get(conn.answers));
        step.put(conn.silent, linked - answers);
        let waits = (linked - answers) | (answers - linked);
        for brick in self.all_bricks {
            let timer = self.link_timer(client, brick);
            if !waits.contains(brick) {
                step.cancel(timer);
            } else if !step.is_armed(timer)
                && let Some(delay) = self.link_delay(client, brick, step)
            {
                step.arm(timer, delay);
            }
        }
    }

    fn link_delay(&self, client: usize, brick: Node, step: &Step<'_, W>) -> Option<Delay> {
        let (conn, settings) = (&self.clients[client], &self.settings);
        if step.has(conn.linked, brick) {
            return settings.ping;
        }
        Some(if !step.has(conn.stale, brick) {
            settings.connect_link
        } else if step.has(self.vars.node_failed, brick) {
            settings.connect_boot
        } else {
            settings.connect_restart
        })
    }

    /// A connection ends; one that ended in silence leaves locks behind.
    fn disconnect(&self, client: usize, brick: Node, step: &mut Step<'_, W>) {
        let conn = &self.clients[client];
        if step.has(conn.silent, brick) {
            step.insert(conn.quiet, brick);
        }
        step.remove(conn.linked, brick);
        step.remove(conn.silent, brick);
        step.cancel(self.link_timer(client, brick));
    }

    /// A brick has been silent for too long, or a lost one is connected again.
    pub(super) fn link_expires(&self, client: usize, brick: Node, step: &mut Step<'_, W>) {
        let conn = &self.clients[client];
        if step.has(conn.linked, brick) {
            return self.disconnect(client, brick, step);
        }
        let (stale, quiet) = (step.has(conn.stale, brick), step.has(conn.quiet, brick));
        step.insert(conn.linked, brick);
        step.remove(conn.stale, brick);
        step.remove(conn.quiet, brick);
        if stale || quiet {
            step.assign(self.vars.same_process, brick, !stale);
        }
        if quiet {
            let settings = &self.settings;
            let stall = if stale {
                settings.stall_boot
            } else {
                settings.stall_link
            };
            step.insert(self.vars.settling, conn.node);
            step.arm(self.timers.settle.at(conn.node), stall);
        }
    }

    /// A new mount waits until every brick has answered or refused, and then has
    /// all that answer.
    pub(super) fn mount(&self, client: usize, step: &mut Step<'_, W>) {
        let conn = &self.clients[client];
        step.remove(self.vars.starting, conn.node);
        step.put(conn.linked, step.get(conn.answers));
        step.put(conn.stale, self.all_bricks - step.get(self.vars.present));
        let awake = step.has(self.vars.awake, conn.node);
        self.update_links(client, awake, step);
    }

    fn unmount(&self, client: usize, step: &mut Step<'_, W>) {
        let conn = &self.clients[client];
        for id in [
            conn.path,
            conn.answers,
            conn.linked,
            conn.silent,
            conn.stale,
            conn.quiet,
        ] {
            step.put(id, NodeSet::EMPTY);
        }
        let vars = &self.vars;
        for id in [vars.mounted, vars.awake, vars.starting, vars.settling] {
            step.remove(id, conn.node);
        }
        step.cancel(self.timers.mount.at(conn.node));
        step.cancel(self.timers.settle.at(conn.node));
        for brick in self.all_bricks {
            step.cancel(self.link_timer(client, brick));
        }
    }
}
