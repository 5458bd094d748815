//! Model slicing (cone-of-influence reduction): removes from a scenario everything that the
//! requested measures do not depend on. The slice gives the same values for those measures with
//! less work. A measure is a service, or a *tally*: a count whose distribution over time is wanted.
//!
//! Reference: E. M. Clarke, O. Grumberg and D. A. Peled, *Model Checking*, 1999, chapter 13.

use quorate_core::automaton::evaluate::Term;
use quorate_core::automaton::{Node, NodeSet};
use quorate_core::scenario::claims::language::{Measure, Quantity};
use quorate_core::scenario::{Files, NodeSpec, Scenario, Target};
use quorate_model::model::{Model, build, with_width};
use std::collections::BTreeSet;

/// A slicing criterion: the results that the caller reads.
#[derive(Clone, Debug, Default)]
pub struct Read {
    /// Services and tallies by name.
    names: BTreeSet<String>,
    /// Whether request-level results are not needed.
    no_requests: bool,
    /// Whether root causes are needed.
    causes: bool,
}

impl Read {
    /// Selects the downtime and outages of one service, without its requests.
    pub fn downtime_of(service: &str) -> Read {
        Read::downtimes_of(std::iter::once(service))
    }

    /// Selects the downtime and outages of several services.
    pub fn downtimes_of<'a>(services: impl Iterator<Item = &'a str>) -> Read {
        Read {
            names: services.map(str::to_owned).collect(),
            no_requests: true,
            causes: false,
        }
    }

    /// Adds the root causes of the downtime.
    pub fn with_causes(self) -> Read {
        Read {
            causes: true,
            ..self
        }
    }

    /// Adds the service or tally that a measure reads.
    pub fn add(&mut self, measure: &Measure) {
        let name = match &measure.what {
            Quantity::OfService(_, name)
            | Quantity::Lengths(_, name, _)
            | Quantity::Tally(name) => name,
            // Utilisations and the times in the course of a fault script come from experiments on
            // the whole scenario, not from the slice.
            Quantity::Load(..) | Quantity::Course(..) => return,
        };
        self.names.insert(name.text.clone());
    }

    /// The slice of `scenario` for this criterion.
    pub fn of(&self, scenario: &Scenario, files: &dyn Files) -> Scenario {
        let mut kept = if self.no_requests {
            without_requests(scenario)
        } else {
            scenario.clone()
        };
        (kept.counts_data_loss, kept.traces_causes) = (false, self.causes);
        // A criterion without names stands for all measures. With a demand, no service can be
        // dropped: requests of one wait for those of another.
        if self.names.is_empty() || kept.has_demand() {
            return kept;
        }
        kept.services.retain(|spec| self.names.contains(&spec.name));
        kept.tallies.retain(|spec| self.names.contains(&spec.name));
        let part = with_width!(scenario, W => slice::<W>(&kept, files));
        part.unwrap_or(kept)
    }
}

/// The scenario without its demands, unless their load affects the cluster.
pub(crate) fn without_requests(scenario: &Scenario) -> Scenario {
    let mut part = scenario.clone();
    if !part.load_feeds_back() {
        part.services
            .iter_mut()
            .for_each(|service| service.demand = None);
    }
    part
}

/// The scenario with only these services, and without other measures.
pub fn restricted_to(scenario: &Scenario, services: &[String]) -> Scenario {
    with_services(scenario, services, false)
}

/// Like [`restricted_to`], for incident sampling, which also measures two further things: the
/// writes that are lost, and the requests that fail. If one of the services has a demand, all
/// demands are kept, because they compete for the same servers.
pub(crate) fn for_incidents(scenario: &Scenario, services: &[String]) -> Scenario {
    let has_demand = scenario
        .services
        .iter()
        .any(|spec| spec.demand.is_some() && services.contains(&spec.name));
    Scenario {
        counts_data_loss: scenario.counts_data_loss,
        ..with_services(scenario, services, has_demand)
    }
}

/// Keeps `services`, and any other that still has a demand, because its load affects them.
fn with_services(scenario: &Scenario, services: &[String], keeps_demands: bool) -> Scenario {
    let mut part = if keeps_demands {
        scenario.clone()
    } else {
        without_requests(scenario)
    };
    part.services
        .retain(|spec| services.contains(&spec.name) || spec.demand.is_some());
    part.tallies.clear();
    part.counts_data_loss = false;
    part
}

/// A slice as canonical text, for comparison: equal for equal slices, whatever the design's name and
/// source.
pub fn told(part: &Scenario) -> String {
    let mut part = part.clone();
    (part.name, part.description) = (String::new(), String::new());
    part.claims.clear();
    part.labels.clear();
    part.targets.clear();
    part.rpo_targets_s.clear();
    part.diagnostics.clear();
    part.fingerprint = 0;
    // A slice is simulated at its central values.
    part.uncertainty = None;
    format!("{part:?}")
}

/// Removes the parts that no measure needs. `None` if the remainder is not a valid model.
fn slice<const W: usize>(scenario: &Scenario, files: &dyn Files) -> Option<Scenario> {
    let model: Model<W> = build::model(scenario, files).ok()?;
    let measures = scenario.services.len() + scenario.tallies.len();
    // A bit set of the automata (the parts of the model) that some measure depends on.
    let needed = (0..measures).fold(0, |all, measure| all | model.needed_by(measure));
    let is_needed = |name: &str| model.names_in(needed).any(|other| other == name);
    let irrelevant = irrelevant_protocols(scenario, &model);
    let mut part = scenario.clone();
    part.protocols
        .retain(|spec| is_needed(&spec.name) && !irrelevant.contains(&spec.name));
    // A coverage is a simple stand-in for a protocol: a failover that works with some probability.
    // An operator can act on either, by its name.
    part.coverages.retain(|spec| is_needed(&spec.name));
    part.signals.retain(|spec| is_needed(&spec.name));
    part.dependencies.retain(|spec| is_needed(&spec.signal()));
    // One automaton runs all processes, and one all transitions with their counters.
    if !is_needed("proc") {
        part.processes.clear();
    }
    if !is_needed("transition") {
        part.transitions.clear();
        part.counters.clear();
    }
    let (protocols, coverages) = (&part.protocols, &part.coverages);
    let processes = &part.processes;
    // An operator stays only if what it acts on does.
    part.operators.retain(|spec| match &spec.target {
        Target::Protocol(name) => {
            protocols.iter().any(|spec| spec.name == *name)
                || coverages.iter().any(|spec| spec.name == *name)
        }
        Target::Process(name) => processes.iter().any(|spec| spec.name == *name),
    });
    build::model::<W>(&part, files).ok().map(|_| part)
}

/// The protocols that can be removed although the model counts them as needed.
///
/// A measure depends on an automaton in one of two ways: it reads its signals, directly or
/// indirectly (`Model::read_by`), or the automaton sends commands that switch nodes on and off, as
/// fencing does. `Model::needed_by` counts both, whichever nodes the commands go to. A protocol that
/// is not read, and has no node on which anything relevant runs, cannot affect a measure.
fn irrelevant_protocols<const W: usize>(scenario: &Scenario, model: &Model<W>) -> Vec<String> {
    let set = |nodes: &[usize]| -> NodeSet<W> { nodes.iter().map(|&n| Node(n as u16)).collect() };
    // A pace is a multiplier of a rate that depends on the state.
    let has_pace = |node: &NodeSpec| !node.failure_pace.is_empty() || !node.repair_pace.is_empty();
    // Any of these could depend on the state of any node, and then no node is known to be irrelevant.
    let nodes_are_independent = scenario.crews.is_empty()
        && scenario.coverages.is_empty()
        && scenario.environment.failover.is_none()
        && scenario.transitions.is_empty()
        && scenario.maintenances.is_empty()
        && scenario.human_errors.is_empty()
        && !scenario.nodes.iter().any(has_pace)
        && !scenario
            .processes
            .iter()
            .any(|spec| !spec.failure_pace.is_empty());
    if !nodes_are_independent {
        return Vec::new();
    }
    let measures = scenario.services.len() + scenario.tallies.len();
    let read = (0..measures).fold(0, |all, measure| all | model.read_by(measure));
    let read: BTreeSet<&str> = model.names_in(read).collect();
    let mut relevant = relevant_nodes(model);
    for protocol in scenario
        .protocols
        .iter()
        .filter(|spec| read.contains(spec.name.as_str()))
    {
        relevant |= set(&protocol.nodes);
    }
    for process in &scenario.processes {
        relevant |= set(&process.nodes);
    }
    let protocols = scenario.protocols.iter();
    let unread = protocols.filter(|spec| !read.contains(spec.name.as_str()));
    unread
        .filter(|spec| !set(&spec.nodes).intersects(relevant))
        .map(|spec| spec.name.clone())
        .collect()
}

/// The nodes on whose state services and tallies depend.
fn relevant_nodes<const W: usize>(model: &Model<W>) -> NodeSet<W> {
    let mut nodes = NodeSet::EMPTY;
    let mut add = |term: Term<'_, W>| nodes |= term.domain(model.registry());
    for service in model.services() {
        service.each_term(&mut add);
    }
    for tally in model.tallies() {
        tally.of.each_term(&mut add);
    }
    nodes
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::estimators::simulation::run;
    use crate::record::RunOutcome;
    use crate::testing::{self, NoProgress};
    use quorate_core::scenario::NoFiles;
    use std::sync::atomic::AtomicBool;

    const TWO: &str = r#"
schema = 1
name = "two services"
[[node]]
name = "db"
count = 3
failure = "300h"
repair = "10h"
[process.mariadb]
restart = "on-abnormal"
failure = "90d"
ready = "galera.ready"
[process.redis_server]
restart = "always"
failure = "30d"
[protocol.galera]
kind = "galera"
[protocol.redis]
kind = "redis_cluster"
[service.sessions]
up = "any(redis.whole)"
demand = { rate = "5/s", busy = 0.5 }
[service.write]
up = "any(galera.writable)"
demand = { rate = "5/s", busy = 0.5 }
"#;

    #[test]
    fn an_unrelated_change_does_not_alter_a_service_submodel() {
        let of =
            |text: &str| told(&Read::downtime_of("write").of(&testing::scenario(text), &NoFiles));
        let elsewhere = "[protocol.redis]\ncluster_node_timeout = \"5s\"";
        let here = "[protocol.galera]\nevs.suspect_timeout = \"2s\"";
        assert_eq!(of(TWO), of(&TWO.replace("[protocol.redis]", elsewhere)));
        assert_ne!(of(TWO), of(&TWO.replace("[protocol.galera]", here)));
    }

    #[test]
    fn a_custom_signal_keeps_only_the_protocols_that_it_reads() {
        let text = TWO.replace("any(galera.writable)", "any(db_ok)")
            + "[signals]\ndb_ok = 'galera.writable'";
        let part = Read::downtime_of("write").of(&testing::scenario(&text), &NoFiles);
        assert_eq!(
            Vec::from_iter(part.protocols.iter().map(|spec| &spec.name)),
            ["galera"]
        );
    }

    #[test]
    fn a_service_submodel_has_the_same_outages_as_the_full_model() {
        let whole = testing::scenario(TWO);
        let part = Read::downtime_of("write").of(&whole, &NoFiles);
        assert_eq!(part.protocols.len(), 1, "Redis is of no use");
        let played = |scenario: &Scenario| -> RunOutcome {
            let effort = testing::effort(20, scenario.run.horizon);
            let alone = NoProgress(AtomicBool::new(false));
            run(scenario, &NoFiles, &effort, &alone).expect("it plays")
        };
        let (whole, part) = (played(&whole), played(&part));
        let (name, write) = &whole.services[1];
        let (same, alone) = &part.services[0];
        assert_eq!((name, part.services.len()), (same, 1));
        assert!(write.outages_per_year.estimate > 1.0);
        assert_eq!(
            format!("{:?}", write.outage_s),
            format!("{:?}", alone.outage_s)
        );
        assert_eq!(write.unavailability.estimate, alone.unavailability.estimate);
    }
}
