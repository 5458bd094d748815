//! Clients with a list of servers: when they go to another one, and when they return.

use super::MariadbReplication;
use crate::automaton::{Delay, Node, NodeSet, Step};
use crate::world::step::StepExt;

impl<const W: usize> MariadbReplication<W> {
    /// The server that a client node uses.
    fn server(&self, client: Node, step: &Step<'_, W>) -> Option<Node> {
        step.node(self.vars.server.at(client))
    }

    /// Clients whose server has gone begin to notice.
    pub(super) fn follow_clients(&self, step: &mut Step<'_, W>) {
        let alive = self.clients(step);
        for node in self.client_nodes - alive {
            step.cancel(self.timers.detect.at(node));
            step.cancel(self.timers.away.at(node));
            // A program that starts anew tries the first server first.
            step.insert_private(self.vars.home, node);
            step.remove_private(self.vars.established, node);
            step.remove_private(self.vars.refused, node);
            step.remove_private(self.vars.exiled, node);
            step.set_node(self.vars.server.at(node), Some(self.order[0]));
        }
        for node in alive {
            if let Some(away) = self.settings.away
                && step.has(self.vars.exiled, node)
                && self.can_use(node, self.order[0], step)
            {
                step.remove_private(self.vars.exiled, node);
                step.arm(self.timers.away.at(node), Delay::phase(away));
            }
            let server = self.server(node, step);
            let detect = self.timers.detect.at(node);
            match server {
                Some(server) if self.can_use(node, server, step) => {
                    step.cancel(detect);
                    step.remove_private(self.vars.refused, node);
                    step.insert_private(self.vars.established, node);
                }
                Some(server) => self.notice(node, server, step),
                None => self.fail_over(node, step),
            }
        }
    }

    /// A client begins to notice that its server does not answer.
    fn notice(&self, client: Node, server: Node, step: &mut Step<'_, W>) {
        let (detect, refused) = (
            self.timers.detect.at(client),
            step.has(self.vars.refused, client),
        );
        let refuses = self.refuses(client, server, step);
        // A machine that is back resets the old connections.
        if !step.is_armed(detect) || refuses && !refused {
            step.arm(detect, self.detection_delay(client, server, step));
            if refuses {
                step.insert_private(self.vars.refused, client);
            }
        }
    }

    /// How long a client waits for a server that does not answer.
    fn detection_delay(&self, client: Node, server: Node, step: &Step<'_, W>) -> Delay {
        if self.refuses(client, server, step) {
            self.settings.refused
        } else if step.has(self.vars.established, client) {
            self.settings.silent
        } else {
            self.settings.connect
        }
    }

    /// A client gives its server up and takes the next one that answers.
    pub(super) fn fail_over(&self, client: Node, step: &mut Step<'_, W>) {
        let current = self.server(client, step);
        if current.is_some_and(|server| self.can_use(client, server, step)) {
            return;
        }
        step.remove_private(self.vars.established, client);
        step.remove_private(self.vars.refused, client);
        let next = self
            .order
            .iter()
            .copied()
            .find(|server| self.can_use(client, *server, step));
        step.set_node(self.vars.server.at(client), next);
        let Some(next) = next else {
            return;
        };
        step.insert_private(self.vars.established, client);
        step.remove_private(self.vars.exiled, client);
        let home = next == self.order[0];
        step.assign_private(self.vars.home, client, home);
        if home {
            step.cancel(self.timers.away.at(client));
        } else {
            self.schedule_failback(client, step);
        }
    }

    /// Connections stay where they are until they may try the first server again.
    fn schedule_failback(&self, client: Node, step: &mut Step<'_, W>) {
        if let Some(away) = self.settings.away {
            step.arm(self.timers.away.at(client), Delay::Fixed(away));
        }
    }

    /// The slowest connection has been away long enough to try the first server again.
    pub(super) fn fail_back(&self, client: Node, step: &mut Step<'_, W>) {
        let first = self.order[0];
        if self.can_use(client, first, step) {
            step.set_node(self.vars.server.at(client), Some(first));
            step.insert_private(self.vars.home, client);
        } else {
            step.insert_private(self.vars.exiled, client);
        }
    }

    /// Publishes the servers that get writes, and the clients that are connected and can write.
    pub(super) fn publish_clients(&self, step: &mut Step<'_, W>) {
        let (mut written, mut connected, mut writing) =
            (NodeSet::EMPTY, NodeSet::EMPTY, NodeSet::EMPTY);
        let first = self.order[0];
        let waiting = step.get(self.vars.waiting);
        for client in self.clients(step) {
            let home = step.has(self.vars.home, client);
            // New connections go to the first server as soon as it answers.
            let new = self.can_use(client, first, step)
                && (!home || self.server(client, step) == Some(first));
            if new {
                written.insert(first);
                if !waiting.contains(first) {
                    writing.insert(client);
                }
                connected.insert(client);
            }
            if let Some(server) = self.server(client, step)
                && self.can_use(client, server, step)
            {
                connected.insert(client);
                if server == first || !self.settings.read_only {
                    written.insert(server);
                    if !waiting.contains(server) {
                        writing.insert(client);
                    }
                }
            }
        }
        step.put(self.signals.written, written);
        step.put(self.signals.connected, connected);
        step.put(self.signals.writing, writing);
    }
}
