//! The environment of the protocols: nodes, shared components, the network, processes and
//! operators. Protocols see it only through signals.

pub mod calendar;
pub mod component;
pub mod coverage;
pub mod dependency;
pub(crate) mod failover;
pub mod feedback;
pub mod gray;
pub mod hang;
pub mod human_error;
pub mod load;
pub mod maintenance;
pub mod network;
pub mod node;
pub mod operator;
pub mod overload;
pub mod pace;
pub mod planned;
pub mod process;
pub(crate) mod runbook;
pub(crate) mod sets;
pub mod shock;
mod start_limit;
pub(crate) mod step;
pub mod transition;
mod versions;
pub(crate) mod vms;
pub mod workload;

use crate::automaton::SetId;

/// The signals of the world that protocols read.
#[derive(Clone, Copy, Debug)]
pub struct WorldSignals {
    /// `node.up`: nodes whose kernel runs (a frozen one counts as up).
    pub up: SetId,
    /// `node.frozen`: nodes that hang.
    pub frozen: SetId,
    /// `node.running`: up and not frozen.
    pub running: SetId,
    /// `net.carrier`: nodes whose network card sees a link.
    pub carrier: SetId,
    /// `net.clients`: nodes to which clients have a path, running or not.
    pub clients: SetId,
    /// `reach[i]`: the nodes to which node `i` has a path, itself included. Paths go both ways.
    /// Whether the nodes run is another question: `running`.
    pub reach: crate::automaton::Sets,
    /// Nodes that lack a path to some node: only their `reach` has to be looked at.
    pub severed: SetId,
    /// Nodes that get power from what they share with others.
    pub powered: SetId,
    /// Nodes whose own power was taken away, until they are started or repaired.
    pub unplugged: SetId,
}
