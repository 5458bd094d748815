//! Shocks (common-cause failures of several nodes at one instant) and random network partitions.
//!
//! Shocks only send commands to the nodes, as a fault script does. Partitions keep their own sides,
//! which the network combines with all other cuts.

use super::network::apart;
use crate::automaton::{
    Alike, Automaton, Command, Delay, Mark, Node, NodeCommand, NodeSet, Registry, SetId, Sets,
    Step, StreamId, Timer, TimerClass,
};
use crate::scenario::{Hits, PartitionSpec, Scenario, Shock, Split};
use crate::world::sets::union_of;

/// The automaton of all shocks.
pub struct Shocks<const W: usize> {
    shocks: Vec<(Timer, Delay, Vec<Node>, Hits)>,
}

impl<const W: usize> Shocks<W> {
    /// The shocks of a scenario.
    pub fn new(registry: &mut Registry<W>, shocks: &[Shock]) -> Self {
        let shocks = shocks
            .iter()
            .map(|shock| {
                (
                    registry.timer(&shock.name, "shock", TimerClass::Chance),
                    registry.delay(&shock.every),
                    shock.nodes.iter().map(|&i| Node(i as u16)).collect(),
                    shock.hits.clone(),
                )
            })
            .collect();
        Shocks { shocks }
    }

    fn victims(&self, nodes: &[Node], hits: &Hits, step: &mut Step<'_, W>) -> NodeSet<W> {
        match hits {
            Hits::Each(probability) => nodes
                .iter()
                .copied()
                .filter(|_| step.chance(*probability))
                .collect(),
            Hits::Sizes(sizes) => {
                let weights: Vec<f64> = sizes.iter().map(|(_, weight)| *weight).collect();
                let size = sizes[step.choose(&weights)].0;
                let taken = step.choose_some(nodes.len(), size).into_iter();
                taken.map(|index| nodes[index]).collect()
            }
        }
    }
}

impl<const W: usize> Automaton<W> for Shocks<W> {
    fn name(&self) -> &str {
        "shock"
    }

    fn reads(&self) -> Vec<SetId> {
        Vec::new()
    }

    fn commands(&self) -> Vec<&str> {
        vec!["node"]
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        for (timer, every, ..) in &self.shocks {
            step.arm(*timer, *every);
        }
    }

    fn react(&self, _step: &mut Step<'_, W>) {}

    fn fire(&self, fired: Timer, step: &mut Step<'_, W>) {
        for (timer, every, nodes, hits) in &self.shocks {
            if *timer == fired {
                step.arm(fired, *every);
                let victims = self.victims(nodes, hits, step);
                step.order(Command::Nodes(NodeCommand::Crash, victims));
            }
        }
    }

    fn treats_alike(&self, alike: &mut Alike<W>, _: &Registry<W>) -> bool {
        for (_, _, nodes, _) in &self.shocks {
            alike.tell_apart(nodes.iter().copied().collect());
        }
        true
    }

    fn hears(&self, _: &Command<W>) -> bool {
        false
    }
}

/// The automaton of spontaneous partitions: one at a time of each kind. It keeps
/// the sides on which nodes and users are; the network adds what people and
/// scripts cut, so that the end of one trouble does not undo another.
pub struct Partitions<const W: usize> {
    all: NodeSet<W>,
    /// The nodes that are not VMs.
    machines: NodeSet<W>,
    sides: Sets,
    clients: SetId,
    /// With VMs: the nodes that have a side of their own, while the network is split.
    listed: Option<SetId>,
    partitions: Vec<RandomPartition<W>>,
}

struct RandomPartition<const W: usize> {
    /// The next partition, or its end.
    timer: Timer,
    every: Delay,
    lasts: Delay,
    lasts_stream: StreamId,
    /// Not empty while the network is split; the isolated node, if there is one.
    split_now: SetId,
    split: Split,
    groups: Vec<NodeSet<W>>,
    /// Whether its two groups lose only each other.
    is_link: bool,
}

fn halves<const W: usize>(nodes: NodeSet<W>) -> Vec<NodeSet<W>> {
    let half = nodes.at_most(nodes.len().div_ceil(2));
    vec![half, nodes - half]
}

impl<const W: usize> Partitions<W> {
    /// The spontaneous partitions of a scenario; what they do to the network goes
    /// to `sides` and `clients`.
    pub fn new(
        registry: &mut Registry<W>,
        sides: Sets,
        clients: SetId,
        partitions: &[PartitionSpec],
    ) -> Self {
        let all = registry.all_nodes();
        let partitions = partitions
            .iter()
            .map(|spec| RandomPartition {
                timer: registry.timer(&spec.name, "partition", TimerClass::Chance),
                every: registry.delay(&spec.every),
                lasts: registry.delay(&spec.lasts),
                lasts_stream: registry.stream(&spec.name, "lasts"),
                split_now: registry.private_set(&format!("{}.split", spec.name)),
                split: spec.split.clone(),
                is_link: false,
                groups: match &spec.split {
                    Split::OneNode => Vec::new(),
                    Split::Halves => halves(all),
                    Split::Groups(groups) => {
                        let nodes =
                            |group: &Vec<usize>| group.iter().map(|&i| Node(i as u16)).collect();
                        apart(groups.iter().map(nodes))
                    }
                },
            })
            .collect();
        Partitions {
            all,
            machines: all,
            sides,
            clients,
            listed: None,
            partitions,
        }
    }

    /// Adds a scenario's links between sites, and its VMs if there is a set for the `listed` nodes.
    pub(crate) fn within(mut self, scenario: &Scenario, listed: Option<SetId>) -> Self {
        (self.machines, self.listed) = (NodeSet::first_n(scenario.machines()), listed);
        for (partition, spec) in self.partitions.iter_mut().zip(&scenario.partitions) {
            partition.is_link = scenario.environment.site_links.contains(&spec.name);
            if spec.split == Split::Halves {
                partition.groups = halves(self.machines);
            }
        }
        self
    }

    fn begin_split(&self, partition: &RandomPartition<W>, step: &mut Step<'_, W>) {
        step.arm_from(partition.timer, &partition.lasts, partition.lasts_stream);
        let mark = match partition.split {
            Split::OneNode => {
                let nodes: Vec<Node> = self.machines.iter().collect();
                let even = vec![1.0; nodes.len()];
                NodeSet::single(nodes[step.choose(&even)])
            }
            _ => self.all,
        };
        step.put(partition.split_now, mark);
        step.mark(Mark::Fault);
    }

    /// Computes the side of each node under all active partitions.
    fn update(&self, step: &mut Step<'_, W>) {
        let (mut clients, mut listed) = (self.all, NodeSet::EMPTY);
        let mut sides = vec![self.all; self.all.len()];
        for partition in &self.partitions {
            let mark = step.get(partition.split_now);
            let groups = match partition.split {
                _ if mark.is_empty() => continue,
                Split::OneNode => vec![self.machines - mark, mark],
                _ => partition.groups.clone(),
            };
            let named = union_of(&groups, |group| *group);
            listed |= named | self.machines;
            if partition.is_link {
                for (group, node) in groups
                    .iter()
                    .flat_map(|group| group.iter().map(move |node| (group, node)))
                {
                    sides[node.index()] -= named - *group;
                }
                continue;
            }
            for node in self.all {
                let side = groups.iter().find(|group| group.contains(node));
                sides[node.index()] &= side.copied().unwrap_or(self.all - named);
            }
            clients &= groups.first().copied().unwrap_or(self.all);
        }
        for node in self.all {
            step.put(self.sides.at(node), sides[node.index()]);
        }
        step.put(self.clients, clients);
        if let Some(id) = self.listed {
            step.put(id, listed);
        }
    }
}

impl<const W: usize> Automaton<W> for Partitions<W> {
    fn name(&self) -> &str {
        "partition"
    }

    fn reads(&self) -> Vec<SetId> {
        Vec::new()
    }

    fn writes(&self) -> Vec<SetId> {
        let sides = self.all.iter().map(|node| self.sides.at(node));
        sides.chain([self.clients]).chain(self.listed).collect()
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        for partition in &self.partitions {
            step.arm(partition.timer, partition.every);
        }
    }

    fn react(&self, _step: &mut Step<'_, W>) {}

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        for partition in self.partitions.iter().filter(|other| other.timer == timer) {
            if step.get(partition.split_now).is_empty() {
                self.begin_split(partition, step);
            } else {
                step.put(partition.split_now, NodeSet::EMPTY);
                step.arm(partition.timer, partition.every);
                step.mark(Mark::Return);
            }
        }
        self.update(step);
    }

    fn hears(&self, _: &Command<W>) -> bool {
        false
    }
}
