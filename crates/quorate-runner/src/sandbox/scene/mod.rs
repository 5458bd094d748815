//! What the board shows besides signals: roles, votes, messages, the nodes that serve clients,
//! their utilisation, and harm to data. All of it is read from the model's state.
//!
//! The board is the lab's picture of the cluster, and a signal is a named set of nodes. A frame is the
//! JSON of one instant of its animation, and holds only what has changed.

mod daemons;
mod meters;
mod route;

use super::load;
use super::rounding::rounded_json;
pub(super) use daemons::named_nodes;
use daemons::{Activity, Daemon, Ends, Messages};
use meters::Meter;
use quorate_core::automaton::evaluate::Test;
use quorate_core::automaton::{Nanos, NodeSet, Registry, State, Step};
use quorate_core::diagnostic::Language;
use quorate_core::scenario::Scenario;
use quorate_engine::engine::chronicle::Chronicle;
use quorate_engine::engine::load::chart::HOUR;
use quorate_engine::engine::replication_lag::RunningLoss;
use quorate_model::model::Model;
use serde_json::{Value, json};

/// Messages between more pairs of nodes are left out: no board could show them.
const MAX_PAIRS: usize = 1024;

/// Follows one simulation.
pub(super) struct Scene<'a, const W: usize> {
    model: &'a Model<W>,
    scenario: &'a Scenario,
    language: Language,
    daemons: Vec<Daemon<'a, W>>,
    meters: Vec<Meter<'a, W>>,
    activities: Vec<Activity<W>>,
    /// By service: the nodes of each step of a request.
    routes: Vec<Option<Vec<NodeSet<W>>>>,
    utilisations: Vec<f64>,
    harm: Option<HarmToData>,
}

/// The harm to data so far.
#[derive(PartialEq)]
struct HarmToData {
    /// The lost writes of each system that tracks them.
    losses: Vec<RunningLoss>,
    /// Whether there is a split brain. `None` if nothing in the model could detect one.
    split_brain: Option<bool>,
}

impl<'a, const W: usize> Scene<'a, W> {
    pub fn new(model: &'a Model<W>, scenario: &'a Scenario, language: Language) -> Self {
        Scene {
            model,
            scenario,
            language,
            daemons: daemons::all(model, scenario, language),
            meters: meters::all(model, scenario, language),
            activities: Vec::new(),
            routes: vec![None; model.services().len()],
            utilisations: Vec::new(),
            harm: None,
        }
    }

    /// The rows of the nodes' cards.
    pub fn daemons(&self) -> Value {
        let row = |daemon: &Daemon<'a, W>| {
            json!({
                "name": daemon.name, "nodes": numbers(daemon.nodes),
                "protocol": daemon.protocol.map(|spec| &spec.name), "process": daemon.process,
            })
        };
        self.daemons.iter().map(row).collect()
    }

    /// The vote meters.
    pub fn quorums(&self) -> Value {
        let meter = |meter: &Meter<'a, W>| json!({ "name": meter.name, "protocol": meter.protocol.map(|spec| &spec.name) });
        self.meters.iter().map(meter).collect()
    }

    /// Writes what has changed since the last call into `frame`.
    pub fn update(
        &mut self,
        step: &Step<'_, W>,
        chronicle: &Chronicle<'_, W>,
        now: Nanos,
        frame: &mut Value,
    ) {
        self.update_daemons(step, frame);
        for (index, meter) in self.meters.iter_mut().enumerate() {
            if let Some(sides) = meter.update(step, self.language) {
                frame["votes"][index.to_string()] = sides;
            }
        }
        self.update_routes(step.state(), frame);
        self.update_utilisations(step.state(), now, frame);
        self.update_harm(chronicle, now, frame);
    }

    /// Writes the nodes at which clients enter each service, and the calls that follow. For a service
    /// that is not up, it shows the nodes that still serve reads.
    fn update_routes(&mut self, state: &State<W>, frame: &mut Value) {
        let registry = self.model.registry();
        for (service, last) in self.model.services().iter().zip(&mut self.routes) {
            let reads = service
                .read_only
                .as_ref()
                .filter(|_| !service.up.holds(state));
            let test = reads.unwrap_or(&service.up);
            let route = route::of(&service.name, test, state, registry);
            let steps = route.as_ref().map_or_else(
                || vec![serving(test, state, registry)],
                |route| route.steps.clone(),
            );
            if last.as_ref() != Some(&steps) {
                let entry_nodes = steps[0];
                frame["serving"][&service.name] = numbers(entry_nodes);
                if let Some(route) = route {
                    frame["calls"][&service.name] = json!(route.calls());
                }
                *last = Some(steps);
            }
        }
    }

    /// Writes the utilisation of each node under the demand of the current hour.
    fn update_utilisations(&mut self, state: &State<W>, now: Nanos, frame: &mut Value) {
        let hourly_factors = &self.scenario.load.day;
        let factor = hourly_factors[(now.0 / HOUR.0) as usize % hourly_factors.len()];
        let utilisations = load::utilisations(self.model, state, factor);
        if utilisations != self.utilisations {
            frame["utilisation"] = rounded_json(json!(utilisations));
            self.utilisations = utilisations;
        }
    }

    /// Writes lost writes and split brain, which the `chronicle` of incidents or a daemon's role reports.
    fn update_harm(&mut self, chronicle: &Chronicle<'_, W>, now: Nanos, frame: &mut Value) {
        let mut roles = self.activities.iter().flat_map(|activity| &activity.roles);
        let is_split = chronicle.has_split_brain() || roles.any(|(_, role)| role.split_brain);
        let harm = HarmToData {
            losses: chronicle.running_losses(),
            split_brain: (is_split || self.detects_split_brain()).then_some(is_split),
        };
        if self.harm.as_ref() != Some(&harm) {
            frame["harm"] = describe_harm(&harm, now);
            self.harm = Some(harm);
        }
    }

    /// Whether the model would notice a split brain, so that the board may say that there is none. That
    /// takes a system whose replicated writes are tracked, or a protocol with a *narrator*, which
    /// reports its incidents to the chronicle.
    fn detects_split_brain(&self) -> bool {
        let is_protocol = |name: &str| self.scenario.protocols.iter().any(|spec| spec.name == name);
        !self.model.replicated().is_empty()
            || self
                .model
                .automata()
                .any(|part| part.narrator().is_some() && is_protocol(part.name()))
    }

    fn update_daemons(&mut self, step: &Step<'_, W>, frame: &mut Value) {
        let now = self
            .daemons
            .iter()
            .map(|daemon| daemon.activity(self.model, step))
            .collect();
        let before = std::mem::replace(&mut self.activities, now);
        for (index, activity) in self.activities.iter().enumerate() {
            if before
                .get(index)
                .is_none_or(|old| old.roles != activity.roles)
            {
                let row = &mut frame["roles"][index.to_string()];
                for (nodes, role) in &activity.roles {
                    let says = if self.language == Language::Korean {
                        &role.ko
                    } else {
                        &role.en
                    };
                    for node in *nodes {
                        row[node.0.to_string()] =
                            json!({ "says": says, "tone": role.tone, "leads": role.leads });
                    }
                }
            }
            if before
                .get(index)
                .is_none_or(|old| old.messages != activity.messages)
                && let Some(spec) = self.daemons[index].protocol
            {
                let heartbeats = self.pairs(&spec.name, |messages| messages.heartbeats);
                let requests = self.pairs(&spec.name, |messages| messages.vote_requests);
                frame["messages"][&spec.name] =
                    json!({ "heartbeats": heartbeats, "vote_requests": requests });
            }
        }
    }

    /// The sorted, distinct `[sender, receiver]` pairs of the kind of a protocol's messages that `kind` picks.
    fn pairs(
        &self,
        protocol: &str,
        kind: fn(&Messages<Ends<NodeSet<W>>>) -> Ends<NodeSet<W>>,
    ) -> Vec<[u16; 2]> {
        let mut pairs = Vec::new();
        for (daemon, activity) in self.daemons.iter().zip(&self.activities) {
            let Ends { senders, receivers } = kind(&activity.messages);
            let is_match = daemon.protocol.is_some_and(|spec| spec.name == protocol);
            for from in senders.when(is_match && senders.len() * receivers.len() <= MAX_PAIRS) {
                for to in receivers.without(from) {
                    if let Err(index) = pairs.binary_search(&[from.0, to.0]) {
                        pairs.insert(index, [from.0, to.0]);
                    }
                }
            }
        }
        pairs
    }
}

/// The nodes that make a service's condition true. Of several requirements, the one that asks for
/// a path to the clients is their entry point.
fn serving<const W: usize>(test: &Test<W>, state: &State<W>, registry: &Registry<W>) -> NodeSet<W> {
    let of = |part: &Test<W>| serving(part, state, registry);
    let signals = |part: &Test<W>| {
        let mut ids = Vec::new();
        part.signals(&mut ids);
        ids
    };
    match test {
        _ if !test.holds(state) => NodeSet::EMPTY,
        Test::Any(set) | Test::AtLeast(set, _) | Test::Holds(set, _) => {
            // An external set is filled by an outside dependency, so its members are no serving nodes.
            set.value(state).when(!set.is_external(registry))
        }
        Test::And(parts) | Test::Or(parts) => {
            let clients = registry
                .signal_named("net.clients")
                .filter(|_| matches!(test, Test::And(_)));
            let entry =
                clients.and_then(|id| parts.iter().find(|part| signals(part).contains(&id)));
            entry.map_or_else(
                || {
                    parts
                        .iter()
                        .fold(NodeSet::EMPTY, |all, part| all | of(part))
                },
                of,
            )
        }
        // In `count(a & b) >= n`, the nodes that serve are those in all of the signals; other arithmetic is
        // treated alike, as an approximation. An upper bound or an equality is not met by having nodes,
        // so it names none.
        Test::Compare(_, comparison, _) if comparison.sign().starts_with('>') => {
            // Skip the sets that only announce changes of a level (an integer of the model).
            let sets = signals(test)
                .into_iter()
                .filter(|id| registry.level_behind(*id).is_none());
            sets.map(|id| state.set(id))
                .reduce(|a, b| a & b)
                .unwrap_or_default()
        }
        _ => NodeSet::EMPTY,
    }
}

/// Sums the losses of all systems, with those still running counted up to `now`. If no system tracks
/// its writes, the figures are unknown and not zero.
fn describe_harm(harm: &HarmToData, now: Nanos) -> Value {
    let systems = &harm.losses;
    let (mut losses, mut lost, mut rate) = (0, 0.0, 0.0);
    for loss in systems {
        losses += loss.count;
        lost += loss.lost.seconds() + loss.rate * now.since(loss.since).seconds();
        rate += loss.rate;
    }
    let is_known = !systems.is_empty();
    json!({
        "losses": is_known.then_some(losses), "lost_s": is_known.then_some(lost),
        "losing": rate, "split_brain": harm.split_brain,
    })
}

/// The failure domains for the board to outline: regions, zones, and the nodes of each shock (a
/// correlated failure). It omits shared components, such as sites and switches, which the board draws
/// already, and groups of no or all nodes, whose outline would tell nothing.
pub fn domains(scenario: &Scenario) -> Value {
    let mut domains = Vec::new();
    let mut add = |kind: &str, name: &str, nodes: &[usize]| {
        let is_component = scenario.components.iter().any(|spec| spec.name == name);
        if !is_component && (1..scenario.nodes.len()).contains(&nodes.len()) {
            domains.push(json!({ "name": name, "kind": kind, "nodes": nodes }));
        }
    };
    for (kind, groups) in [
        ("region", &scenario.placement.regions),
        ("zone", &scenario.placement.zones),
    ] {
        for group in groups {
            add(kind, &group.name, &group.members);
        }
    }
    for shock in &scenario.shocks {
        add("shock", &shock.name, &shock.nodes);
    }
    domains.into()
}

/// Nodes by their indices.
pub(super) fn numbers<const W: usize>(nodes: NodeSet<W>) -> Value {
    nodes.iter().map(|node| node.0).collect()
}
