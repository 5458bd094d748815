//! What several nodes share: power feeds, switches, rooms, common causes.
//!
//! A component fails and is repaired by itself; while it is down its nodes have
//! no power, no network, or neither. A battery bridges the first minutes of a
//! power outage, unless it fails on demand. Redundant components (two feeds, two
//! switches) stand in for each other: a node is without only while all those that
//! supply it are down.

use crate::automaton::{
    Alike, Automaton, Command, Delay, Life, Mark, Nanos, NodeSet, Probability, Registry, SetId,
    Step, StreamId, Timer, TimerClass,
};
use crate::scenario::{Component, ComponentKind};

/// The automaton of all shared components.
pub struct Components<const W: usize> {
    all: NodeSet<W>,
    powered: SetId,
    connected: SetId,
    parts: Vec<Part<W>>,
}

struct Part<const W: usize> {
    nodes: NodeSet<W>,
    kind: ComponentKind,
    /// `component.NAME`: its nodes while it works, else empty.
    works: SetId,
    /// Not empty while it supplies its nodes, possibly from a battery.
    gives: SetId,
    /// Failure while it works, repair while not.
    next_event: Timer,
    failure: Life,
    repair: Delay,
    repair_stream: StreamId,
    battery: Option<Battery>,
    /// The index of the first component in its redundancy group; its own if it has no group.
    leader: usize,
}

#[derive(Clone, Copy)]
struct Battery {
    autonomy: Nanos,
    fails_on_demand: Probability,
    /// Runs while the battery supplies the nodes.
    timer: Timer,
}

impl<const W: usize> Components<W> {
    /// The shared components of a scenario.
    pub fn new(
        registry: &mut Registry<W>,
        powered: SetId,
        connected: SetId,
        components: &[Component],
    ) -> Self {
        let stands_in = |a: &Component, b: &Component| {
            a.kind == b.kind && a.redundancy.is_some() && a.redundancy == b.redundancy
        };
        let parts = components
            .iter()
            .enumerate()
            .map(|(index, component)| {
                let name = &component.name;
                let nodes = NodeSet::of_indices(&component.nodes);
                Part {
                    nodes,
                    kind: component.kind,
                    leader: components
                        .iter()
                        .position(|other| stands_in(other, component))
                        .unwrap_or(index),
                    works: registry.signal(&format!("component.{name}"), nodes),
                    gives: registry.private_set(&format!("{name}.gives")),
                    next_event: registry.timer(name, "failure", TimerClass::Chance),
                    failure: registry.life(&component.failure, component.ages),
                    repair: registry.delay(&component.repair),
                    repair_stream: registry.stream(name, "repair"),
                    battery: component.battery.map(|battery| Battery {
                        autonomy: battery.autonomy,
                        fails_on_demand: registry.probability(battery.fail_on_demand),
                        timer: registry.timer(name, "battery", TimerClass::Reaction),
                    }),
                }
            })
            .collect();
        Components {
            all: registry.all_nodes(),
            powered,
            connected,
            parts,
        }
    }

    fn update(&self, step: &mut Step<'_, W>) {
        let (mut powered, mut connected) = (self.all, self.all);
        for (index, part) in self.parts.iter().enumerate() {
            if part.leader != index {
                continue;
            }
            let mut without = NodeSet::EMPTY;
            let mut supplied = NodeSet::EMPTY;
            for other in self.parts.iter().filter(|other| other.leader == index) {
                without |= other.nodes;
                supplied |= step.get(other.gives);
            }
            without -= supplied;
            match part.kind {
                ComponentKind::Power => powered -= without,
                ComponentKind::Switch => connected -= without,
                ComponentKind::Site => {
                    powered -= without;
                    connected -= without;
                }
            }
        }
        step.put(self.powered, powered);
        step.put(self.connected, connected);
    }

    fn toggle(&self, part: &Part<W>, step: &mut Step<'_, W>) {
        if step.get(part.works).is_empty() {
            step.put(part.works, part.nodes);
            step.put(part.gives, part.nodes);
            if let Some(battery) = part.battery {
                step.cancel(battery.timer);
            }
            step.arm(part.next_event, part.failure.next);
            step.mark(Mark::Return);
            return;
        }
        step.put(part.works, NodeSet::EMPTY);
        step.arm_from(part.next_event, &part.repair, part.repair_stream);
        match part.battery {
            Some(battery) if !step.happens(battery.fails_on_demand) => {
                step.arm(battery.timer, Delay::Fixed(battery.autonomy));
            }
            _ => self.cut_supply(part, step),
        }
    }

    fn cut_supply(&self, part: &Part<W>, step: &mut Step<'_, W>) {
        step.put(part.gives, NodeSet::EMPTY);
        step.mark(Mark::Fault);
    }
}

impl<const W: usize> Automaton<W> for Components<W> {
    fn name(&self) -> &str {
        "component"
    }

    fn reads(&self) -> Vec<SetId> {
        Vec::new()
    }

    fn writes(&self) -> Vec<SetId> {
        vec![self.powered, self.connected]
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        for part in &self.parts {
            step.put(part.works, part.nodes);
            step.put(part.gives, part.nodes);
            step.arm(part.next_event, part.failure.first);
        }
        self.update(step);
    }

    fn react(&self, _step: &mut Step<'_, W>) {}

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        for part in &self.parts {
            if part.next_event == timer {
                self.toggle(part, step);
            } else if part.battery.is_some_and(|battery| battery.timer == timer) {
                self.cut_supply(part, step);
            }
        }
        self.update(step);
    }

    fn treats_alike(&self, alike: &mut Alike<W>, _: &Registry<W>) -> bool {
        for part in &self.parts {
            alike.tell_apart(part.nodes);
            alike.sets.extend([part.works, part.gives]);
        }
        alike.sets.extend(self.writes());
        true
    }

    fn hears(&self, _: &Command<W>) -> bool {
        false
    }
}
