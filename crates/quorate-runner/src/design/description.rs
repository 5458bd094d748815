//! A compact description of a design, saved with its results: what a report needs for a diagram,
//! a cost and the failure assumptions. Its size does not grow with the number of nodes.

use quorate_core::automaton::Distribution;
use quorate_core::data::words::Text;
use quorate_core::diagnostic::Language;
use quorate_core::scenario::defaults::presets;
use quorate_core::scenario::safety::{self, DataRisk};
use quorate_core::scenario::vms::HOST_SUFFIX;
use quorate_core::scenario::{Component, ComponentKind, Group, ProtocolSpec, Scenario, zones};
use quorate_core::sort::Sort;
use quorate_model::protocol::{self, CATALOGUE};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// With more sites than this, nodes are not listed by site.
const MAX_SITES: usize = 6;
/// A longer title of a protocol is a sentence, not the name of a product.
const MAX_TITLE_WORDS: usize = 3;

/// The structure of a design and its failure model. Times are means; `None` is never.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Description {
    pub profile: Option<String>,
    /// The failure rates that the scenario sets in place of its profile's. A saved result has them
    /// in another section, its list of assumptions. So they are left empty here, and the HTML
    /// report copies them from there for its diagram.
    #[serde(skip)]
    pub own_rates: Option<serde_json::Value>,
    pub nodes: Vec<Nodes>,
    pub components: Vec<Components>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub dependencies: Vec<Dependency>,
    /// The sites beyond the first, without those that state a price.
    pub further_sites: u64,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub paid_parts: Vec<PaidPart>,
    pub correlated_failures: Vec<Recurring>,
    pub partitions: Vec<Recurring>,
    /// The time that each operator takes to notice and act.
    pub operator_response_s: Vec<f64>,
    /// Further sources of downtime that the scenario has, e.g. `maintenance`.
    pub includes: Vec<String>,
    /// The display names of the services that have one.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub labels: BTreeMap<String, Text>,
    /// The availability targets of the services that have one.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub targets: BTreeMap<String, f64>,
    /// Whether it states an RPO or an RTO.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_recovery_targets: bool,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub data_risks: Vec<DataRisk>,
    /// The service that is marked as the main one, or the only one.
    pub main_service: Option<String>,
    /// The number of services with a demand.
    pub demands: usize,
    /// Whether it is a static k-of-n model.
    pub is_static: bool,
}

/// Nodes with identical properties.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Nodes {
    pub group: String,
    pub count: u64,
    pub site: Option<String>,
    /// Whether they cast a tie-breaking vote for some system, or are named as witnesses.
    pub witness: bool,
    /// Whether they are members of a system that hold none of its data.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_arbiter: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_virtual: bool,
    /// The host of imported containers or instances.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub host: Option<String>,
    /// The name of the cluster that this node is a member of, if the scenario lists the members one
    /// by one. Reports can then count them together.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    pub systems: Vec<String>,
    /// Processes that belong to none of the systems.
    pub processes: Vec<String>,
    pub mtbf_s: Option<f64>,
    pub mttr_s: Option<f64>,
}

/// Shared components with identical properties.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Components {
    /// `power`, `switch`, `site` or `region`.
    pub kind: String,
    pub count: u64,
    pub mtbf_s: Option<f64>,
    pub mttr_s: Option<f64>,
}

/// An external or managed service.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Dependency {
    pub name: String,
    pub mtbf_s: Option<f64>,
    pub mttr_s: Option<f64>,
}

/// A managed service, shared storage, or any other component that states a price.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PaidPart {
    pub name: String,
    /// Whether it is a part of the design itself, such as shared storage, and no external service.
    pub is_component: bool,
    pub price_per_year: Option<f64>,
}

/// An event that affects several nodes at once.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Recurring {
    pub name: String,
    pub every_s: f64,
}

impl Description {
    pub fn of(scenario: &Scenario) -> Description {
        Description {
            data_risks: safety::data_risks(scenario),
            ..Description::without_data_risks(scenario)
        }
    }

    /// The description without the audit for risks to data, which counting and pricing do not need.
    pub(super) fn without_data_risks(scenario: &Scenario) -> Description {
        let recurring = |name: &str, every: &Distribution| {
            let name = name.to_owned();
            mean(every).map(|every_s| Recurring { name, every_s })
        };
        let (shocks, partitions) = (scenario.shocks.iter(), scenario.partitions.iter());
        let operators = scenario.operators.iter();
        Description {
            profile: scenario.profile.clone(),
            own_rates: None,
            data_risks: Vec::new(),
            nodes: nodes(scenario),
            components: components(scenario),
            dependencies: scenario
                .dependencies
                .iter()
                .map(|spec| Dependency {
                    name: spec.name.clone(),
                    mtbf_s: mean(&spec.failure),
                    mttr_s: mean(&spec.repair),
                })
                .collect(),
            further_sites: further_sites(scenario),
            paid_parts: paid_parts(scenario),
            correlated_failures: shocks
                .filter_map(|spec| recurring(&spec.name, &spec.every))
                .collect(),
            partitions: partitions
                .filter_map(|spec| recurring(&spec.name, &spec.every))
                .collect(),
            operator_response_s: operators
                .map(|spec| spec.notices.mean() + spec.acts.mean())
                .filter(|seconds| seconds.is_finite())
                .map(rounded)
                .collect(),
            includes: includes(scenario),
            labels: scenario.labels.clone(),
            targets: scenario.targets.clone(),
            has_recovery_targets: scenario.has_recovery_targets(),
            main_service: scenario.main_service().map(|main| main.name.clone()),
            // There is one behaviour (how clients act) for each service with a demand.
            demands: scenario.behaviours().count(),
            // `arithmetic` is the scenario's own statement of whether it is a static model.
            is_static: scenario
                .arithmetic
                .unwrap_or_else(|| is_static_model(scenario)),
        }
    }

    /// The display name of a service, or else its identifier.
    pub fn label<'a>(&'a self, service: &'a str, language: Language) -> &'a str {
        self.labels
            .get(service)
            .map_or(service, |label| label.get(language))
    }
}

fn mean(time: &Distribution) -> Option<f64> {
    Some(time.mean())
        .filter(|mean| mean.is_finite())
        .map(rounded)
}

/// To the millisecond, so that the last bits of a mean do not reach the result.
fn rounded(seconds: f64) -> f64 {
    (seconds * 1e3).round() / 1e3
}

/// The sites by which nodes are listed, smallest first, so that the first one that holds a node is
/// its innermost. Of too many, it keeps only the zones, else only the regions, else none.
fn listed_sites(scenario: &Scenario) -> Vec<&Component> {
    let components = scenario.components.iter();
    let mut sites: Vec<_> = components
        .filter(|part| part.kind == ComponentKind::Site)
        .collect();
    if sites.len() > MAX_SITES {
        let regions = scenario.regions();
        let is_region = |name: &str| regions.iter().any(|region| region.name == name);
        // Zones tell more than regions, but regions are fewer.
        let shows_regions = scenario.zones().len() > MAX_SITES;
        sites.retain(|site| is_region(&site.name) == shows_regions);
    }
    if sites.len() > MAX_SITES {
        sites.clear();
    }
    sites.order_by_key(|site| site.nodes.len());
    sites
}

/// The nodes, with identical ones merged into one counted entry.
fn nodes(scenario: &Scenario) -> Vec<Nodes> {
    let sites = listed_sites(scenario);
    let systems: Vec<System<'_>> = scenario.systems().map(System::of).collect();
    let is_standalone =
        |process: &str| !systems.iter().any(|system| system.texts.contains(&process));
    let mut all: Vec<Nodes> = Vec::new();
    for (index, node) in scenario
        .nodes
        .iter()
        .enumerate()
        // A design of dependencies alone has one stand-in node for its clients, which is not shown.
        .filter(|_| scenario.has_nodes)
    {
        let group = scenario
            .groups
            .get(node.group)
            .map_or(&node.name, |group| &group.name);
        let processes = scenario.declared_processes().iter();
        let processes = processes.filter(|process| process.nodes.contains(&index));
        let processes: Vec<&str> = processes.map(|process| process.name.as_str()).collect();
        let is_this = |name: &&str| name == group || *name == node.name || processes.contains(name);
        let votes_in = |system: &System<'_>| system.witnesses.iter().any(is_this);
        let is_in = |system: &&System<'_>| system.nodes.contains(&index) || votes_in(system);
        let site = sites
            .iter()
            .find(|site| site.nodes.contains(&scenario.machine_of(index)));
        let entry = Nodes {
            group: group.clone(),
            count: 0,
            site: site.map(|site| site.name.clone()),
            witness: systems.iter().any(votes_in) || zones::is_witness_name(group),
            is_arbiter: systems
                .iter()
                .any(|system| system.arbiters.contains(&node.name.as_str())),
            is_virtual: !scenario.is_server(index),
            host: scenario
                .shared_host(index)
                .map(|host| host.name.trim_end_matches(HOST_SUFFIX).to_owned()),
            cluster: scenario
                .placement
                .cluster
                .as_ref()
                .filter(|cluster| cluster.members.contains(&index))
                .map(|cluster| cluster.name.clone()),
            systems: systems
                .iter()
                .filter(is_in)
                .map(|system| system.title.to_owned())
                .collect(),
            processes: processes
                .iter()
                .filter(|name| is_standalone(name))
                .map(|name| (*name).to_owned())
                .collect(),
            mtbf_s: mean(&node.failure),
            mttr_s: mean(&node.repair),
        };
        tally(&mut all, entry, |nodes| &mut nodes.count);
    }
    all
}

/// Increments the element that equals `entry` except for its count, or appends `entry`.
fn tally<T: PartialEq>(all: &mut Vec<T>, mut entry: T, count: fn(&mut T) -> &mut u64) {
    for existing in all.iter_mut() {
        *count(&mut entry) = *count(existing);
        if *existing == entry {
            *count(existing) += 1;
            return;
        }
    }
    *count(&mut entry) = 1;
    all.push(entry);
}

/// A protocol instance as a diagram shows it.
struct System<'a> {
    title: &'a str,
    nodes: &'a [usize],
    /// The values of its text parameters, among which are its processes.
    texts: Vec<&'a str>,
    /// Nodes, groups or processes that only vote.
    witnesses: Vec<&'a str>,
    /// The witnesses that are members without data.
    arbiters: Vec<&'a str>,
}

impl<'a> System<'a> {
    fn of(spec: &'a ProtocolSpec) -> System<'a> {
        let parameters = &spec.parameters;
        let texts = || {
            let paths = parameters.iter().map(|(path, _)| path);
            paths.filter_map(|path| Some((path, parameters.text_if_any(path)?)))
        };
        // A model with presets stands for several products; only the instance name tells which.
        let is_one_product = CATALOGUE
            .iter()
            .any(|(kind, model)| *kind == spec.kind && presets(model).next().is_none());
        // `system` is the product's name, which a comma and a description may follow.
        let title = protocol::about(&spec.kind).and_then(|about| about.system.split(',').next());
        let title =
            title.filter(|name| is_one_product && name.split(' ').count() <= MAX_TITLE_WORDS);
        System {
            title: title.unwrap_or(&spec.name),
            nodes: &spec.nodes,
            texts: texts().map(|(_, text)| text).collect(),
            arbiters: texts()
                .filter(|(path, _)| path.ends_with("arbiters"))
                .flat_map(|(path, text)| zones::witnesses_in(path, text))
                .collect(),
            witnesses: texts()
                .flat_map(|(path, text)| zones::witnesses_in(path, text))
                .collect(),
        }
    }
}

/// The shared components, with identical ones merged into one counted entry.
fn components(scenario: &Scenario) -> Vec<Components> {
    let mut all = Vec::new();
    for component in &scenario.components {
        let kind = match component.kind {
            _ if scenario.placement.declares_region(&component.name) => "region",
            ComponentKind::Power => "power",
            ComponentKind::Switch => "switch",
            ComponentKind::Site => "site",
        };
        let entry = Components {
            kind: kind.to_owned(),
            count: 0,
            mtbf_s: mean(&component.failure),
            mttr_s: mean(&component.repair),
        };
        tally(&mut all, entry, |components| &mut components.count);
    }
    all
}

/// The number of sites that cost the price list's site fee: the innermost ones that state no price
/// of their own, less one that is free.
fn further_sites(scenario: &Scenario) -> u64 {
    // Zones that a profile adds are included in the price of the nodes.
    if !scenario.placement.is_declared && !scenario.placement.zones.is_empty() {
        return 0;
    }
    let all = scenario.sites();
    let encloses = |outer: &Group, inner: &Group| {
        inner.members.len() < outer.members.len()
            && inner
                .members
                .iter()
                .all(|node| outer.members.contains(node))
    };
    let sites = Vec::from_iter(
        all.iter()
            .filter(|site| !all.iter().any(|other| encloses(site, other))),
    );
    let unpriced = sites
        .iter()
        .filter(|site| !scenario.prices.contains_key(&site.name));
    unpriced.count().saturating_sub(1) as u64
}

/// What is paid for besides servers and sites: dependencies, components with a price, and
/// autoscaling. Power and switches are in the price of a server, unless they state their own.
fn paid_parts(scenario: &Scenario) -> Vec<PaidPart> {
    let part = |name: &String, is_component| PaidPart {
        name: name.clone(),
        is_component,
        price_per_year: scenario.prices.get(name).copied(),
    };
    // A dependency with `is_data` only models the time that restoring a data set takes. Nobody buys it.
    let services = scenario
        .dependencies
        .iter()
        .filter(|service| !service.is_data);
    let components = scenario
        .components
        .iter()
        .map(|component| part(&component.name, true));
    services
        .map(|service| part(&service.name, service.is_component))
        .chain(components.filter(|part| part.price_per_year.is_some()))
        .chain(
            (!scenario.autoscaled_services().is_empty())
                .then(|| part(&"autoscaling".to_owned(), false)),
        )
        .collect()
}

/// The names of the further sources of downtime that the scenario models.
fn includes(scenario: &Scenario) -> Vec<String> {
    let crashes = scenario
        .processes
        .iter()
        .any(|spec| mean(&spec.failure).is_some());
    let maintenances = &scenario.maintenances;
    let bad_releases = maintenances.iter().any(|spec| spec.bad.is_some());
    // A coverage is a set of nodes whose take-over succeeds with the probability `works`.
    let failed_failovers = scenario.coverages.iter().any(|spec| spec.works < 1.0)
        || scenario.environment.failover.is_some();
    let all = [
        ("process_crashes", crashes),
        ("hangs", scenario.environment.hangs.is_some()),
        ("maintenance", !maintenances.is_empty()),
        ("bad_releases", bad_releases),
        (
            "human_errors",
            !scenario.human_errors.is_empty()
                || maintenances.iter().any(|spec| spec.wrong_node > 0.0),
        ),
        ("failed_failovers", failed_failovers),
        ("gray_failures", scenario.gray.occurring().next().is_some()),
        // State changes that the scenario itself defines, such as the stages of wear of a part.
        ("transitions", !scenario.transitions.is_empty()),
    ];
    let present = all.into_iter().filter(|(_, is_present)| *is_present);
    present.map(|(name, _)| name.to_owned()).collect()
}

/// Whether a scenario is a static k-of-n model, like the arithmetic of a design document: machines
/// and their network fail and are repaired, and the service only counts what is up. Each feature
/// that is tested below goes beyond that, and makes it a real design.
pub fn is_static_model(scenario: &Scenario) -> bool {
    // Request queues that are simulated through time can stop a service by overload, which no count
    // of machines shows.
    if scenario.follows_queues() {
        return false;
    }
    scenario.protocols.is_empty()
        && scenario.processes.is_empty()
        && scenario.coverages.is_empty()
        && scenario.environment.failover.is_none()
        && scenario.gray.faults.is_empty()
        && scenario.transitions.is_empty()
        && scenario.operators.is_empty()
        && scenario.maintenances.is_empty()
        && scenario.human_errors.is_empty()
        && scenario.dependencies.is_empty()
        && scenario.data_sets.is_empty()
        && scenario.vms.is_empty()
        && !scenario.placement.is_declared
}
