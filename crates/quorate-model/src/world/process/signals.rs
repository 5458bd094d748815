//! The signals of a process.

use crate::automaton::{Node, NodeSet, Registry, SetId, State};

/// The signals of one process, which protocols may read.
#[derive(Clone, Copy, Debug)]
pub struct ProcessSignals {
    /// Nodes where it does its work.
    pub works: SetId,
    /// Nodes where it exists, working or not.
    pub present: SetId,
    /// Nodes where systemd calls it active.
    pub active: SetId,
    /// Nodes where it hangs.
    pub frozen: SetId,
    /// Nodes where its last end was an orderly stop.
    pub stopped: SetId,
}

impl ProcessSignals {
    /// Whether the process can finish pending work: it works, or was stopped gracefully.
    pub fn has_time<const W: usize>(&self, node: Node, state: &State<W>) -> bool {
        state.has(self.works, node) || state.has(self.stopped, node)
    }

    /// Registers the signals of the process `name`.
    pub fn register<const W: usize>(
        registry: &mut Registry<W>,
        name: &str,
        nodes: NodeSet<W>,
    ) -> Self {
        let mut signal = |suffix: &str| registry.signal(&format!("proc.{name}{suffix}"), nodes);
        ProcessSignals {
            works: signal(""),
            present: signal(".present"),
            active: signal(".active"),
            frozen: signal(".frozen"),
            stopped: signal(".stopped"),
        }
    }
}
