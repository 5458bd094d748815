//! The group that each member has joined last: its view, its last primary view, or its component.
//!
//! Members that have joined the same group and no other one since are a *cohort*, and the group is
//! stored once, with the first of them. So a new view costs the same for a hundred members as for
//! three, and the representation is canonical.

use crate::automaton::variables::{Variable, full_name};
use crate::automaton::{Node, NodeSet, Registry, SetId, Sets, State, Step};
use crate::world::step::StepExt;
use quorate_core::variables;

variables! {
    pub struct Groups {
        /// Members that have a group.
        pub all: SetId,
        /// The first of each cohort of two or more.
        heads: SetId,
        /// Both are empty for all but the first of a cohort.
        cohort: Sets,
        group: Sets,
    }
}

impl Variable for Groups {
    fn register<const W: usize>(instance: &str, what: &str, registry: &mut Registry<W>) -> Self {
        Groups::register(&full_name(instance, what), registry)
    }
}

impl Groups {
    /// The member with which the group of `node` is stored.
    #[inline(always)]
    fn head<const W: usize>(&self, node: Node, state: &State<W>) -> Node {
        if state.has(self.cohort.at(node), node) {
            node
        } else {
            self.other_head(node, state)
        }
    }

    fn other_head<const W: usize>(&self, node: Node, state: &State<W>) -> Node {
        if !state.has(self.all, node) {
            return node;
        }
        let mut heads = state.set(self.heads).iter();
        heads
            .find(|head| state.has(self.cohort.at(*head), node))
            .unwrap_or(node)
    }

    /// The group of a node as it was formed; empty if it has none.
    #[inline]
    pub fn of<const W: usize>(&self, node: Node, state: &State<W>) -> NodeSet<W> {
        state.set(self.group.at(self.head(node, state)))
    }

    /// The members of a node's group that have not left it or joined another one.
    #[inline]
    pub fn cohort<const W: usize>(&self, node: Node, state: &State<W>) -> NodeSet<W> {
        state.set(self.cohort.at(self.head(node, state)))
    }

    /// Whether exactly `nodes` formed a group, and all are still in it.
    pub fn is_whole<const W: usize>(&self, nodes: &NodeSet<W>, state: &State<W>) -> bool {
        nodes.first().is_some_and(|head| {
            state.set(self.cohort.at(head)) == *nodes && state.set(self.group.at(head)) == *nodes
        })
    }

    /// The members of `among` whose group contains `node`.
    pub fn with<const W: usize>(
        &self,
        node: Node,
        among: NodeSet<W>,
        state: &State<W>,
    ) -> NodeSet<W> {
        let (mut members, mut rest) = (NodeSet::EMPTY, among & state.set(self.all));
        while let Some(member) = rest.first() {
            let head = self.head(member, state);
            let cohort = state.set(self.cohort.at(head));
            if state.has(self.group.at(head), node) {
                members |= cohort & rest;
            }
            rest -= cohort;
        }
        members
    }

    /// Moves `nodes` from their groups into a new, common one.
    pub fn form<const W: usize>(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        self.leave(nodes, step);
        self.keep(&nodes, &nodes, step);
        step.insert_all_private(self.all, nodes);
    }

    /// Clears the groups of `nodes`. They stay in the groups of the others.
    pub fn leave<const W: usize>(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let mut rest = nodes & step.get(self.all);
        while let Some(node) = rest.first() {
            let head = self.head(node, step.state());
            let (cohort, group) = (
                step.get(self.cohort.at(head)),
                step.get(self.group.at(head)),
            );
            step.put_private(self.cohort.at(head), NodeSet::EMPTY);
            step.put_private(self.group.at(head), NodeSet::EMPTY);
            step.remove_private(self.heads, head);
            self.keep(&(cohort - nodes), &group, step);
            rest -= cohort;
        }
        step.remove_all_private(self.all, nodes);
    }

    fn keep<const W: usize>(
        &self,
        cohort: &NodeSet<W>,
        group: &NodeSet<W>,
        step: &mut Step<'_, W>,
    ) {
        let mut members = cohort.iter();
        let Some(head) = members.next() else { return };
        step.put_private(self.cohort.at(head), *cohort);
        step.put_private(self.group.at(head), *group);
        if members.next().is_some() {
            step.insert_private(self.heads, head);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::automaton::Interest;
    use crate::protocol::generations::tests::Idle;
    use proptest::prelude::*;

    /// Few, so that groups overlap, and on both sides of the end of a word.
    const MEMBERS: [Node; 6] = [Node(0), Node(1), Node(63), Node(64), Node(65), Node(129)];

    fn some(bits: u8) -> NodeSet<16> {
        (0..6)
            .filter(|i| bits >> i & 1 == 1)
            .map(|i| MEMBERS[i])
            .collect()
    }

    proptest! {
        #[test]
        fn groups_match_a_naive_per_member_implementation(
            acts in proptest::collection::vec((any::<bool>(), 0..64u8), 0..30),
        ) {
            let mut registry = Registry::<16>::new((0..130).map(|i| format!("n{i}")).collect());
            let groups = Groups::register("g", &mut registry);
            let (mut state, mut driver) = (registry.blank_state(), Idle);
            let interest = vec![Interest::default(); state.sets().len()];
            let mut step = Step::new(&mut state, &interest, &mut driver);
            let (mut plain, all) = ([NodeSet::EMPTY; 130], some(63));
            for (forms, bits) in acts {
                let nodes = some(bits);
                if forms {
                    groups.form(nodes, &mut step);
                } else {
                    groups.leave(nodes, &mut step);
                }
                nodes.iter().for_each(|node| plain[node.index()] = nodes.when(forms));
                for node in all {
                    let (group, state) = (plain[node.index()], step.state());
                    let cohort = group.filter(|other| plain[other.index()] == group);
                    let with = all.filter(|other| plain[other.index()].contains(node));
                    prop_assert_eq!(groups.of(node, state), group);
                    prop_assert_eq!(groups.cohort(node, state), cohort);
                    prop_assert_eq!(groups.with(node, all, state), with);
                    prop_assert_eq!(groups.is_whole(&group, state), cohort == group && !group.is_empty());
                }
            }
            groups.leave(all, &mut step);
            prop_assert!(state == registry.blank_state());
        }
    }
}
