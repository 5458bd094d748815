//! A role whose node is independent of a database's primary, such as etcd's leader.
//!
//! Failures alone would drive both to the same survivors, but restarts and load also move a real one. So it is
//! placed at random, without an interruption, whenever a node has joined. Under a fault script it stays.

use crate::automaton::{Node, NodeSet, Registry, SetId, Step, Timer, TimerClass};
use crate::world::step::StepExt;

pub(super) struct RandomPlacement {
    /// The nodes among which it was last placed, and that have been available since.
    candidates: SetId,
    /// Never expires: it tells whether random events are enabled.
    luck: Timer,
}

impl RandomPlacement {
    pub fn new<const W: usize>(name: &str, registry: &mut Registry<W>) -> Self {
        RandomPlacement {
            candidates: registry.private_set(&format!("{name}.candidates")),
            luck: registry.timer(name, "luck", TimerClass::Chance),
        }
    }

    /// Draws the role's new node, if a placement is due.
    pub fn draw<const W: usize>(
        &self,
        available: NodeSet<W>,
        can_move: bool,
        step: &mut Step<'_, W>,
    ) -> Option<Node> {
        step.retain(self.candidates, available);
        if !can_move || step.get(self.candidates) == available {
            return None;
        }
        step.put_private(self.candidates, available);
        let is_random = step.chance_has_a_say(self.luck);
        step.choose_node(available.when(is_random))
    }
}
