//! Components of a cluster (the basic events of a fault tree), each with a name and a state test.
//!
//! A process counts as failed only while its node is up; otherwise the failure is the node's.
//! Failures inside a protocol, such as a disk or a cluster resource, are not components. See
//! `docs/contributing/algorithms.md`.

use crate::automaton::{Node, NodeSet, SetId, State};
use crate::model::Model;
use crate::scenario::Scenario;
use crate::scenario::dependency::DEPENDENCY;
use crate::sort::Sort;

/// Kind of component.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A node.
    Node,
    /// A process on a node.
    Process,
    /// A power feed, a switch, a room, a common cause, a dependency.
    Shared,
    /// The network, which fails by partitioning.
    Network,
}

impl Kind {
    /// The word used in tables and JSON.
    pub fn word(self) -> &'static str {
        match self {
            Kind::Node => "node",
            Kind::Process => "process",
            Kind::Shared => "shared",
            Kind::Network => "network",
        }
    }
}

enum Test {
    /// Works while the node is in the set.
    In(SetId, Node),
    /// Works while the node is in the second set or outside the first.
    InBoth(SetId, SetId, Node),
    /// Works while the set is not empty.
    Filled(SetId),
    /// Works while the set is empty.
    Empty(SetId),
}

struct Component {
    name: String,
    kind: Kind,
    test: Test,
}

/// All components of one model.
pub struct Components {
    list: Vec<Component>,
    /// The index of the first dependency; they come last.
    dependencies: usize,
}

impl Components {
    /// Finds the components of a scenario in its model.
    pub fn new<const W: usize>(model: &Model<W>, scenario: &Scenario) -> Components {
        let registry = model.registry();
        let up = model.node_up();
        let mut list = Vec::new();
        let mut add = |name: String, kind, test| list.push(Component { name, kind, test });
        for node in registry.all_nodes().iter() {
            let name = registry.node_name(node).to_owned();
            add(name, Kind::Node, Test::In(up, node));
        }
        for component in &scenario.components {
            if let Some(works) = model
                .registry()
                .set_named(&format!("component.{}", component.name))
            {
                add(component.name.clone(), Kind::Shared, Test::Filled(works));
            }
        }
        for partition in &scenario.partitions {
            if let Some(split) = model
                .registry()
                .set_named(&format!("{}.split", partition.name))
            {
                add(partition.name.clone(), Kind::Network, Test::Empty(split));
            }
        }
        for process in &scenario.processes {
            let Some(works) = registry.signal_named(&format!("proc.{}", process.name)) else {
                continue;
            };
            for node in process.nodes.iter().map(|&index| Node(index as u16)) {
                let name = format!("{} on {}", process.name, registry.node_name(node));
                add(name, Kind::Process, Test::InBoth(up, works, node));
            }
        }
        let (internal, external): (Vec<_>, Vec<_>) = scenario
            .dependencies
            .iter()
            .partition(|spec| spec.is_component);
        let dependencies = list.len() + internal.len();
        list.extend(internal.into_iter().chain(external).filter_map(|spec| {
            Some(Component {
                name: spec.name.clone(),
                kind: Kind::Shared,
                test: Test::Filled(registry.signal_named(&spec.signal())?),
            })
        }));
        Components { list, dependencies }
    }

    /// Number of components.
    pub fn len(&self) -> usize {
        self.list.len()
    }

    /// Whether there are no components.
    pub fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// Name of a component.
    pub fn name(&self, index: usize) -> &str {
        &self.list[index].name
    }

    /// Kind of a component.
    pub fn kind(&self, index: usize) -> Kind {
        self.list[index].kind
    }

    /// [`Kind::word`] of a component, or `dependency`.
    #[doc(hidden)]
    pub fn kind_word(&self, index: usize) -> &'static str {
        if index >= self.dependencies {
            DEPENDENCY
        } else {
            self.kind(index).word()
        }
    }

    /// Component index of the node that a process runs on.
    pub fn host(&self, index: usize) -> Option<usize> {
        match self.list[index].test {
            // Nodes come first, so node and component indices agree.
            Test::InBoth(_, _, node) => Some(node.index()),
            _ => None,
        }
    }

    /// Index of the component with this name.
    pub fn named(&self, name: &str) -> Option<usize> {
        self.list.iter().position(|part| part.name == name)
    }

    /// Whether a component works in this state.
    pub fn works<const W: usize>(&self, index: usize, state: &State<W>) -> bool {
        match self.list[index].test {
            Test::In(set, node) => state.set(set).contains(node),
            Test::InBoth(up, works, node) => {
                !state.set(up).contains(node) || state.set(works).contains(node)
            }
            Test::Filled(set) => !state.set(set).is_empty(),
            Test::Empty(set) => state.set(set).is_empty(),
        }
    }

    /// The node sets that the component tests read.
    pub fn sets(&self) -> Vec<SetId> {
        let sets_of = |test: &Test| match *test {
            Test::In(set, _) | Test::Filled(set) | Test::Empty(set) => vec![set],
            Test::InBoth(up, works, _) => vec![up, works],
        };
        let mut sets: Vec<SetId> = self
            .list
            .iter()
            .flat_map(|part| sets_of(&part.test))
            .collect();
        sets.order();
        sets.dedup();
        sets
    }
}

/// Tracks incrementally which components work.
pub struct Watch<'c, const W: usize> {
    components: &'c Components,
    sets: Vec<(SetId, NodeSet<W>)>,
    works: Vec<bool>,
}

impl<'c, const W: usize> Watch<'c, W> {
    /// Starts tracking from this state.
    pub fn new(components: &'c Components, state: &State<W>) -> Self {
        let value = |id: SetId| (id, state.set(id));
        Watch {
            components,
            sets: components.sets().into_iter().map(value).collect(),
            works: (0..components.len())
                .map(|index| components.works(index, state))
                .collect(),
        }
    }

    /// Whether a component may have failed or recovered since the last update.
    #[inline]
    pub fn is_behind(&self, state: &State<W>) -> bool {
        let differs = |any, (id, seen): &(SetId, NodeSet<W>)| any | (state.set(*id) != *seen);
        self.sets.iter().fold(false, differs)
    }

    /// Updates from the state after an event and calls `changed` for each component that failed or
    /// recovered. Returns whether any did.
    pub fn look(&mut self, state: &State<W>, mut changed: impl FnMut(usize, bool)) -> bool {
        if !self.is_behind(state) {
            return false;
        }
        for (id, seen) in &mut self.sets {
            *seen = state.set(*id);
        }
        let mut any = false;
        for (index, works) in self.works.iter_mut().enumerate() {
            let now = self.components.works(index, state);
            if now != *works {
                *works = now;
                any = true;
                changed(index, now);
            }
        }
        any
    }

    /// Whether each component works.
    pub fn works(&self) -> &[bool] {
        &self.works
    }
}
