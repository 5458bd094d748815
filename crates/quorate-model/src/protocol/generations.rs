//! Monotonic numbers of which only the order matters, such as terms and log positions. Each member
//! stores an age: the count of newer numbers in use. This form is canonical, and members that have
//! the newest number cost no time.

use crate::automaton::variables::Variable;
use crate::automaton::{Counters, Node, NodeSet, Registry, SetId, Step};

/// One generation number for each member.
#[derive(Clone, Copy)]
pub struct Generations {
    pub row: Counters,
    /// The members that do not have the newest one.
    pub old: SetId,
}

impl Variable for Generations {
    fn register<const W: usize>(instance: &str, what: &str, registry: &mut Registry<W>) -> Self {
        Generations {
            row: Variable::register(instance, what, registry),
            old: Variable::register(instance, what, registry),
        }
    }
}

impl Generations {
    fn age<const W: usize>(self, node: Node, step: &Step<'_, W>) -> u64 {
        step.count(self.row.at(node))
    }

    fn put<const W: usize>(self, node: Node, age: u64, step: &mut Step<'_, W>) {
        step.set_count(self.row.at(node), age);
        if age == 0 {
            step.remove_private(self.old, node);
        } else {
            step.insert_private(self.old, node);
        }
    }

    /// Whether `node` has a newer number than `other`.
    pub fn is_newer<const W: usize>(self, node: Node, other: Node, step: &Step<'_, W>) -> bool {
        self.age(node, step) < self.age(other, step)
    }

    /// The members of `others` with a newer number than `node`, and those with the same.
    pub fn against<const W: usize>(
        self,
        node: Node,
        others: NodeSet<W>,
        step: &Step<'_, W>,
    ) -> (NodeSet<W>, NodeSet<W>) {
        let (node_age, old) = (self.age(node, step), step.get(self.old));
        let newest = others - old;
        if node_age == 0 {
            return (NodeSet::EMPTY, newest);
        }
        let (mut newer, mut same) = (newest, NodeSet::EMPTY);
        for other in others & old {
            let age = self.age(other, step);
            if age < node_age {
                newer.insert(other);
            } else if age == node_age {
                same.insert(other);
            }
        }
        (newer, same)
    }

    /// The members of `nodes` that have the newest number among them.
    pub fn newest<const W: usize>(self, nodes: NodeSet<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let newest = nodes - step.get(self.old);
        if !newest.is_empty() {
            return newest;
        }
        let min_age = nodes.iter().map(|node| self.age(node, step)).min();
        nodes.filter(|node| Some(self.age(node, step)) == min_age)
    }

    /// Gives `node` the number of `other` if that is newer, and returns whether it was.
    pub fn follow<const W: usize>(self, node: Node, other: Node, step: &mut Step<'_, W>) -> bool {
        let is_newer = self.is_newer(other, node, step);
        if is_newer {
            self.put(node, self.age(other, step), step);
        }
        is_newer
    }

    /// Gives the number of `node` to the members `to`.
    pub fn copy<const W: usize>(self, node: Node, to: NodeSet<W>, step: &mut Step<'_, W>) {
        let age = self.age(node, step);
        let others = if age == 0 {
            to & step.get(self.old)
        } else {
            to
        };
        for other in others {
            self.put(other, age, step);
        }
    }

    /// Gives `nodes` a number that is newer than all others.
    pub fn renew<const W: usize>(
        self,
        nodes: NodeSet<W>,
        members: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) {
        if step.get(self.old) == members {
            // No member has age 0, so a newer age is free.
            let ages = members.iter().map(|node| self.age(node, step));
            let newest = ages.min().unwrap_or(1) - 1;
            return nodes.iter().for_each(|node| self.put(node, newest, step));
        }
        for other in members - nodes {
            self.put(other, self.age(other, step) + 1, step);
        }
        for node in nodes & step.get(self.old) {
            self.put(node, 0, step);
        }
    }

    /// The number of `node` grows by one.
    pub fn advance<const W: usize>(self, node: Node, members: NodeSet<W>, step: &mut Step<'_, W>) {
        match self.age(node, step) {
            0 => self.renew(NodeSet::single(node), members, step),
            age => self.put(node, age - 1, step),
        }
    }

    /// Forgets numbers that nobody has any more.
    pub fn close_gaps<const W: usize>(self, members: NodeSet<W>, step: &mut Step<'_, W>) {
        let old = step.get(self.old);
        let nobody_is_newest = old == members;
        let (mut seen, mut oldest) = (0u64, 0);
        for node in old {
            let age = self.age(node, step);
            seen |= 1 << age.min(63);
            oldest = oldest.max(age);
        }
        // The ages 1..=oldest are all in use, so there is no gap.
        if !nobody_is_newest && oldest < 63 && seen == (1 << (oldest + 1)) - 2 {
            return;
        }
        let mut ages: Vec<u64> = old.iter().map(|node| self.age(node, step)).collect();
        ages.sort_unstable();
        ages.dedup();
        for node in old {
            let age = self.age(node, step);
            let rank = ages.partition_point(|other| *other < age);
            self.put(node, (rank + usize::from(!nobody_is_newest)) as u64, step);
        }
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use crate::automaton::{Delay, Driver, Interest, StreamId, Timer};
    use proptest::prelude::*;

    pub struct Idle;

    impl Driver for Idle {
        fn arm(&mut self, _: Timer, _: Delay, _: StreamId) {}
        fn cancel(&mut self, _: Timer) {}
        fn pace(&mut self, _: Timer, _: f64) {}
        fn is_armed(&self, _: Timer) -> bool {
            false
        }
        fn choose(&mut self, _: StreamId, _: &[f64]) -> usize {
            0
        }
    }

    const MEMBERS: usize = 5;

    proptest! {
        #[test]
        fn generation_order_matches_unbounded_counters(
            acts in proptest::collection::vec((0..5u8, 0..MEMBERS, 0..MEMBERS), 0..60),
        ) {
            let names = (0..MEMBERS).map(|i| format!("n{i}")).collect();
            let mut registry = Registry::<1>::new(names);
            let numbers = Generations {
                row: registry.counters(MEMBERS),
                old: registry.private_set("old"),
            };
            let members = registry.all_nodes();
            let mut state = registry.blank_state();
            let interest = [Interest::default()];
            let mut driver = Idle;
            let mut step = Step::new(&mut state, &interest, &mut driver);
            let mut plain = [0u64; MEMBERS];
            for (act, a, b) in acts {
                let (node, other) = (Node(a as u16), Node(b as u16));
                match act {
                    0 => {
                        numbers.advance(node, members, &mut step);
                        plain[a] += 1;
                    }
                    1 => {
                        let newer = numbers.follow(node, other, &mut step);
                        prop_assert_eq!(newer, plain[b] > plain[a]);
                        plain[a] = plain[a].max(plain[b]);
                    }
                    2 => {
                        numbers.copy(node, NodeSet::single(other), &mut step);
                        plain[b] = plain[a];
                    }
                    3 => {
                        numbers.renew(NodeSet::single(node).with(other), members, &mut step);
                        let newest = plain.iter().max().unwrap() + 1;
                        (plain[a], plain[b]) = (newest, newest);
                    }
                    _ => {
                        numbers.close_gaps(members, &mut step);
                        let mut order = plain.to_vec();
                        order.sort_unstable();
                        order.dedup();
                        plain = plain.map(|n| order.partition_point(|other| *other < n) as u64);
                    }
                }
                for node in members {
                    let (newer, same) = numbers.against(node, members, &step);
                    for other in members {
                        let (a, b) = (plain[node.index()], plain[other.index()]);
                        prop_assert_eq!(newer.contains(other), b > a);
                        prop_assert_eq!(same.contains(other), b == a);
                        let both = NodeSet::single(node).with(other);
                        prop_assert_eq!(numbers.newest(both, &step).contains(node), a >= b);
                    }
                }
            }
        }
    }
}
