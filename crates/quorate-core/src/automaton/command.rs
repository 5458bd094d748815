//! Commands of fault scripts, operators and maintenance.

use super::{Node, NodeSet};

/// A command to whole nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum NodeCommand {
    /// Power gone: no process, no packet, until started.
    PowerOff,
    /// The kernel stops: as silent as a power-off.
    Crash,
    /// Graceful shutdown: every process is stopped first.
    Stop,
    /// Repaired and switched on; boots.
    Start,
    /// Graceful shutdown of a healthy node, which stays off and keeps ageing until it is released.
    Hold,
    /// Power-off of a healthy node, as by fencing, until it is released.
    SwitchOff,
    /// A machine that was held or switched off may boot.
    Release,
    /// The node hangs, like a paused virtual machine.
    Freeze,
    /// The node resumes.
    Thaw,
}

/// Which of a daemon's processes a kill hits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum KillTarget {
    /// All of them at once.
    All,
    /// The supervising parent alone.
    Parent,
    /// The working child alone.
    Child,
}

/// A command to one process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ProcessCommand {
    /// SIGKILL.
    Kill(KillTarget),
    /// `systemctl stop`.
    Stop,
    /// `systemctl start`.
    Start,
    /// `systemctl restart`.
    Restart,
    /// It exits cleanly, with a status other than 0.
    Exit,
    /// SIGSTOP.
    Freeze,
    /// SIGCONT.
    Thaw,
    /// A version is installed that does nothing useful although it runs.
    Spoil,
    /// A version is installed that ends as soon as it has started.
    SpoilStart,
    /// A version is installed that works.
    Mend,
}

/// A command. Every automaton that [subscribes](super::Automaton::hears) handles its part of it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Command<const W: usize> {
    /// To whole nodes.
    Nodes(NodeCommand, NodeSet<W>),
    /// To the process with this name on these nodes.
    Process(ProcessCommand, String, NodeSet<W>),
    /// Disconnect nodes: an unplugged cable, or with `carrier` a packet filter or a dead uplink.
    CutNodes {
        /// The nodes that lose their connection.
        nodes: NodeSet<W>,
        /// Whether their network cards still see a link.
        carrier: bool,
    },
    /// Cut the path between two places (`None` is where the clients are).
    CutLink(Option<Node>, Option<Node>),
    /// Partition the network.
    Partition {
        /// The sides of the partition.
        groups: Vec<NodeSet<W>>,
        /// The nodes that clients still reach.
        clients: NodeSet<W>,
    },
    /// Undo cuts: of these nodes only, or everything where empty.
    Heal(NodeSet<W>),
    /// Undo the cut of one path.
    HealLink(Option<Node>, Option<Node>),
    /// An operator action on a protocol.
    Operator {
        /// The protocol instance; empty for all.
        protocol: String,
        /// The name of the action, e.g. `bootstrap`.
        action: String,
        /// The nodes to act on.
        nodes: NodeSet<W>,
    },
}

impl<const W: usize> Command<W> {
    /// The action and its nodes, if this is an operator action for the automaton `name` or for all.
    pub fn action_for(&self, name: &str) -> Option<(&str, NodeSet<W>)> {
        match self {
            Command::Operator {
                protocol,
                action,
                nodes,
            } if protocol.is_empty() || protocol == name => Some((action, *nodes)),
            _ => None,
        }
    }
}
