//! Where writes go: to the disks that are connected and up to date.

use super::Drbd;
use super::settings::Protocol;
use crate::automaton::{Flow, Nanos, Node, NodeSet, Replication, SetId, State};

impl<const W: usize> Replication<W> for Drbd<W> {
    fn watched(&self) -> Vec<SetId> {
        let signals = &self.signals;
        let mut watched = vec![
            signals.primary,
            signals.writable,
            signals.up_to_date,
            signals.alone,
            signals.syncing,
            self.world.running,
        ];
        watched.extend(self.world.reach.of(self.members));
        watched
    }

    fn flows(&self, state: &State<W>, flows: &mut Vec<Flow<W>>) {
        let (current, writable) = (
            state.set(self.signals.up_to_date),
            state.set(self.signals.writable),
        );
        let running = state.set(self.world.running);
        // The primaries that do not wait for their peers. Their last writes arrive when they are demoted.
        let ahead = state
            .set(self.signals.primary)
            .when(self.settings.protocol == Protocol::A);
        // These disks are equal, also if one has just caught up and the other is off.
        if (ahead | writable).is_empty() {
            flows.push(Flow::among(state.set(self.vars.newest), NodeSet::EMPTY));
        }
        for node in current | writable {
            let linked =
                state.set(self.vars.linked.at(node)) & state.set(self.world.reach.at(node));
            let copies = linked.with(node) & current & running;
            if (ahead & current).contains(node) {
                flows.push(Flow::of(
                    node,
                    copies.when(running.contains(node)),
                    writable,
                ));
            } else if !copies.intersects(ahead) {
                flows.push(Flow::among(copies, writable & NodeSet::single(node)));
            }
        }
    }

    fn lag(&self, _: Node) -> Nanos {
        self.settings.lag
    }
}
