//! Operations on a [`Step`] that many automata share.

use crate::automaton::{
    Command, Counter, Delay, Node, NodeCommand, NodeSet, ProcessCommand, SetId, Step, Timer, Timers,
};

pub(crate) trait StepExt<const W: usize> {
    /// Starts a timer, unless it is running.
    fn arm_if_idle(&mut self, timer: Timer, delay: Delay);
    /// Keeps a timer running exactly while it is wanted.
    fn arm_while(&mut self, timer: Timer, is_wanted: bool, delay: Delay);
    /// Stops the timer of each of these nodes.
    fn cancel_all(&mut self, timers: Timers, nodes: NodeSet<W>);
    /// Adds nodes to a private set.
    fn insert_all_private(&mut self, id: SetId, nodes: NodeSet<W>);
    /// Takes nodes out of a private set.
    fn remove_all_private(&mut self, id: SetId, nodes: NodeSet<W>);
    /// Puts a node into a private set or takes it out.
    fn assign_private(&mut self, id: SetId, node: Node, is_member: bool);
    /// The node that [`set_node`](Self::set_node) has stored in a counter.
    fn node(&self, id: Counter) -> Option<Node>;
    /// Stores a node as its index plus one, so that a counter initially holds none.
    fn set_node(&mut self, id: Counter, node: Option<Node>);
    /// One of these nodes, uniformly at random. Nothing is drawn unless there are several.
    fn choose_node(&mut self, nodes: NodeSet<W>) -> Option<Node>;
    /// Issues a command to one node.
    fn order_node(&mut self, command: NodeCommand, node: Node);
    /// Issues a command to a process on these nodes.
    fn order_process(&mut self, command: ProcessCommand, process: &str, nodes: NodeSet<W>);
}

impl<const W: usize> StepExt<W> for Step<'_, W> {
    #[inline]
    fn arm_if_idle(&mut self, timer: Timer, delay: Delay) {
        if !self.is_armed(timer) {
            self.arm(timer, delay);
        }
    }

    #[inline]
    fn arm_while(&mut self, timer: Timer, is_wanted: bool, delay: Delay) {
        if is_wanted {
            self.arm_if_idle(timer, delay);
        } else {
            self.cancel(timer);
        }
    }

    #[inline]
    fn cancel_all(&mut self, timers: Timers, nodes: NodeSet<W>) {
        nodes.iter().for_each(|node| self.cancel(timers.at(node)));
    }

    #[inline]
    fn insert_all_private(&mut self, id: SetId, nodes: NodeSet<W>) {
        self.put_private(id, self.get(id) | nodes);
    }

    #[inline]
    fn remove_all_private(&mut self, id: SetId, nodes: NodeSet<W>) {
        self.put_private(id, self.get(id) - nodes);
    }

    #[inline]
    fn assign_private(&mut self, id: SetId, node: Node, is_member: bool) {
        if is_member {
            self.insert_private(id, node);
        } else {
            self.remove_private(id, node);
        }
    }

    #[inline]
    fn node(&self, id: Counter) -> Option<Node> {
        let index = self.count(id).checked_sub(1)?;
        Some(Node(index as u16))
    }

    #[inline]
    fn set_node(&mut self, id: Counter, node: Option<Node>) {
        self.set_count(id, node.map_or(0, |node| u64::from(node.0) + 1));
    }

    fn choose_node(&mut self, nodes: NodeSet<W>) -> Option<Node> {
        match nodes.len() {
            0 | 1 => nodes.first(),
            count => nodes.iter().nth(self.choose(&vec![1.0; count])),
        }
    }

    fn order_node(&mut self, command: NodeCommand, node: Node) {
        self.order(Command::Nodes(command, NodeSet::single(node)));
    }

    fn order_process(&mut self, command: ProcessCommand, process: &str, nodes: NodeSet<W>) {
        self.order(Command::Process(command, process.to_owned(), nodes));
    }
}
