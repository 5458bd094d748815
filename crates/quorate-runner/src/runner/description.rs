//! A compact description of a design, saved with its results: what a report needs for a diagram,
//! a cost and the failure assumptions. Its size does not grow with the number of nodes.

use super::outcome::is_static_model;
use crate::automaton::Distribution;
use crate::data::words::Text;
use crate::diagnostic::Language;
use crate::protocol::{self, CATALOGUE};
use crate::scenario::advice::Costs;
use crate::scenario::defaults::presets;
use crate::scenario::{ComponentKind, ProtocolSpec, Scenario, zones};
use crate::sort::Sort;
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
    /// The rates that the scenario sets in place of the profile. A page takes it from the assumptions.
    #[serde(skip)]
    pub own_rates: Option<serde_json::Value>,
    pub nodes: Vec<Nodes>,
    pub components: Vec<Components>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub dependencies: Vec<Dependency>,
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
    /// Whether a data set has a target for its RPO or RTO.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_recovery_targets: bool,
    /// The service that is marked as the main one, or the only one.
    pub main_service: Option<String>,
    /// The number of services with a demand.
    pub demands: usize,
    /// Whether it is a static k-of-n model.
    pub is_static: bool,
}

/// Nodes that are alike.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Nodes {
    pub group: String,
    pub count: u64,
    pub site: Option<String>,
    pub witness: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_virtual: bool,
    pub systems: Vec<String>,
    /// Processes that belong to none of the systems.
    pub processes: Vec<String>,
    pub mtbf_s: Option<f64>,
    pub mttr_s: Option<f64>,
}

/// Shared components that are alike.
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

/// An event that affects several nodes at once.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Recurring {
    pub name: String,
    pub every_s: f64,
}

impl Description {
    pub fn of(scenario: &Scenario) -> Description {
        let recurring = |name: &str, every: &Distribution| {
            let name = name.to_owned();
            mean(every).map(|every_s| Recurring { name, every_s })
        };
        let (shocks, partitions) = (scenario.shocks.iter(), scenario.partitions.iter());
        let operators = scenario.operators.iter();
        Description {
            profile: scenario.profile.clone(),
            own_rates: None,
            nodes: nodes(scenario),
            components: components(scenario),
            dependencies: (scenario.dependencies.iter())
                .map(|one| Dependency {
                    name: one.name.clone(),
                    mtbf_s: mean(&one.failure),
                    mttr_s: mean(&one.repair),
                })
                .collect(),
            correlated_failures: (shocks.filter_map(|one| recurring(&one.name, &one.every)))
                .collect(),
            partitions: (partitions.filter_map(|one| recurring(&one.name, &one.every))).collect(),
            operator_response_s: (operators.map(|one| one.notices.mean() + one.acts.mean()))
                .filter(|seconds| seconds.is_finite())
                .map(rounded)
                .collect(),
            includes: includes(scenario),
            labels: scenario.labels.clone(),
            targets: scenario.targets.clone(),
            has_recovery_targets: scenario.has_recovery_targets(),
            main_service: scenario.main_service().map(|main| main.name.clone()),
            demands: scenario.behaviours().count(),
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

    /// The size of each group.
    pub fn sizes(&self) -> Vec<(String, u64)> {
        let mut groups = Vec::from_iter(self.nodes.iter().map(|one| &one.group));
        groups.dedup();
        groups
            .into_iter()
            .map(|group| (group.clone(), self.size_of(group)))
            .collect()
    }

    /// The number of nodes in a group.
    fn size_of(&self, group: &str) -> u64 {
        let parts = self.nodes.iter().filter(|one| one.group == group);
        parts.map(|one| one.count).sum()
    }

    /// Whether a group is a single machine that does nothing but vote, or is named so.
    pub fn is_witness(&self, group: &str) -> bool {
        let only_votes = |one: &Nodes| {
            one.group == group && one.witness && one.systems.len() <= 1 && one.processes.is_empty()
        };
        let is_named = zones::is_witness_name(group);
        self.size_of(group) == 1 && (is_named || self.nodes.iter().any(only_votes))
    }

    fn machines(&self) -> impl Iterator<Item = &Nodes> {
        self.nodes.iter().filter(|one| !one.is_virtual)
    }

    /// The numbers of servers and of witnesses that must be bought.
    pub fn servers_and_witnesses(&self) -> (usize, usize) {
        let witnesses = self.machines().filter(|one| self.is_witness(&one.group));
        let (all, witnesses) = (
            self.machines().map(|one| one.count as usize),
            witnesses.count(),
        );
        (all.sum::<usize>() - witnesses, witnesses)
    }

    /// The size of the first group of several servers, or else the number of single servers.
    pub fn servers(&self) -> u64 {
        let servers = self.machines().filter(|one| !self.is_witness(&one.group));
        let sizes = Vec::from_iter(servers.map(|one| self.size_of(&one.group)));
        let several = sizes.iter().copied().find(|size| *size > 1);
        several.unwrap_or_else(|| sizes.iter().sum())
    }

    /// The item of the price list for a machine of this group.
    pub fn item(&self, group: &str, costs: &Costs) -> String {
        match self.machines().any(|one| one.group == group) {
            true => costs.machine_item(group, self.is_witness(group)),
            false => costs.vm_item(group),
        }
    }

    /// The yearly cost of all machines; an error names an item that the price list lacks.
    pub fn cost_per_year(&self, costs: &Costs) -> Result<f64, String> {
        let item = |one: &Nodes| (self.item(&one.group, costs), one.count as f64);
        costs.per_year(&Vec::from_iter(self.nodes.iter().map(item)))
    }
}

fn mean(time: &Distribution) -> Option<f64> {
    Some(time.mean()).filter(|s| s.is_finite()).map(rounded)
}

/// To the millisecond, so that the last bits of a mean do not reach the result.
fn rounded(seconds: f64) -> f64 {
    (seconds * 1e3).round() / 1e3
}

fn nodes(scenario: &Scenario) -> Vec<Nodes> {
    let components = scenario.components.iter();
    let mut sites: Vec<_> = (components.filter(|one| one.kind == ComponentKind::Site)).collect();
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
    let systems: Vec<System<'_>> = scenario.systems().map(System::of).collect();
    let is_own = |process: &str| !systems.iter().any(|one| one.texts.contains(&process));
    let mut all: Vec<Nodes> = Vec::new();
    for (index, node) in (scenario.nodes.iter().enumerate()).filter(|_| scenario.has_nodes) {
        let group = (scenario.groups.get(node.group)).map_or(&node.name, |group| &group.name);
        let processes = scenario.declared_processes().iter();
        let processes = processes.filter(|process| process.nodes.contains(&index));
        let processes: Vec<&str> = processes.map(|process| process.name.as_str()).collect();
        let is_this = |name: &&str| name == group || *name == node.name || processes.contains(name);
        let votes_in = |system: &System<'_>| system.witnesses.iter().any(is_this);
        let is_in = |system: &&System<'_>| system.nodes.contains(&index) || votes_in(system);
        let site = sites
            .iter()
            .find(|site| site.nodes.contains(&scenario.machine_of(index)));
        let one = Nodes {
            group: group.clone(),
            count: 0,
            site: site.map(|site| site.name.clone()),
            witness: systems.iter().any(votes_in) || zones::is_witness_name(group),
            is_virtual: !scenario.is_server(index),
            systems: (systems.iter().filter(is_in))
                .map(|system| system.title.to_owned())
                .collect(),
            processes: (processes.iter().filter(|name| is_own(name)))
                .map(|name| (*name).to_owned())
                .collect(),
            mtbf_s: mean(&node.failure),
            mttr_s: mean(&node.repair),
        };
        tally(&mut all, one, |nodes| &mut nodes.count);
    }
    all
}

/// Counts `one` with an entry that differs only in its count, or adds it.
fn tally<T: PartialEq>(all: &mut Vec<T>, mut one: T, count: fn(&mut T) -> &mut u64) {
    for known in all.iter_mut() {
        *count(&mut one) = *count(known);
        if *known == one {
            *count(known) += 1;
            return;
        }
    }
    *count(&mut one) = 1;
    all.push(one);
}

/// A protocol instance as a diagram shows it.
struct System<'a> {
    title: &'a str,
    nodes: &'a [usize],
    /// The values of its text parameters, among which are its processes.
    texts: Vec<&'a str>,
    /// Nodes, groups or processes that only vote.
    witnesses: Vec<&'a str>,
}

impl<'a> System<'a> {
    fn of(spec: &'a ProtocolSpec) -> System<'a> {
        let parameters = &spec.parameters;
        let texts = || {
            let paths = parameters.iter().map(|(path, _)| path);
            paths.filter_map(|path| Some((path, parameters.text_if_any(path)?)))
        };
        // A model with presets stands for several products; only the instance name tells which.
        let is_one_product = (CATALOGUE.iter())
            .any(|(kind, model)| *kind == spec.kind && presets(model).next().is_none());
        let title = protocol::about(&spec.kind).and_then(|about| about.system.split(',').next());
        let title = title.filter(|t| is_one_product && t.split(' ').count() <= MAX_TITLE_WORDS);
        System {
            title: title.unwrap_or(&spec.name),
            nodes: &spec.nodes,
            texts: texts().map(|(_, text)| text).collect(),
            witnesses: texts()
                .flat_map(|(path, text)| zones::witnesses_in(path, text))
                .collect(),
        }
    }
}

fn components(scenario: &Scenario) -> Vec<Components> {
    let mut all = Vec::new();
    for component in &scenario.components {
        let kind = match component.kind {
            _ if scenario.placement.declares_region(&component.name) => "region",
            ComponentKind::Power => "power",
            ComponentKind::Switch => "switch",
            ComponentKind::Site => "site",
        };
        let one = Components {
            kind: kind.to_owned(),
            count: 0,
            mtbf_s: mean(&component.failure),
            mttr_s: mean(&component.repair),
        };
        tally(&mut all, one, |components| &mut components.count);
    }
    all
}

fn includes(scenario: &Scenario) -> Vec<String> {
    let crashes = (scenario.processes.iter()).any(|one| mean(&one.failure).is_some());
    let maintenances = &scenario.maintenances;
    let bad_releases = maintenances.iter().any(|one| one.bad.is_some());
    let failed_failovers = scenario.coverages.iter().any(|one| one.works < 1.0)
        || scenario.environment.failover.is_some();
    let all = [
        ("process_crashes", crashes),
        ("hangs", scenario.environment.hangs.is_some()),
        ("maintenance", !maintenances.is_empty()),
        ("bad_releases", bad_releases),
        (
            "human_errors",
            !scenario.human_errors.is_empty()
                || maintenances.iter().any(|one| one.wrong_node > 0.0),
        ),
        ("failed_failovers", failed_failovers),
        ("gray_failures", scenario.gray.occurring().next().is_some()),
        ("transitions", !scenario.transitions.is_empty()),
    ];
    let present = all.into_iter().filter(|(_, is_present)| *is_present);
    present.map(|(name, _)| name.to_owned()).collect()
}
