//! Warnings about inputs that cannot affect any result, found without simulating.

mod clients;
mod traffic;

use super::document::{Item, Value};
use super::expression::{SetExpression, words};
use super::{ComponentKind, NodeSpec, ProtocolSpec, Scenario, ServiceSpec};
use crate::automaton::Distribution;
use crate::data::parameters::{self, Pool, Unused};
use crate::diagnostic::Diagnostic;
use std::collections::BTreeSet;

/// `document` is what `scenario` was read from.
pub(super) fn warnings(scenario: &Scenario, document: &Item) -> Vec<Diagnostic> {
    let mut read = BTreeSet::new();
    collect_words(document, &mut read);
    // A group of VMs may give the name of its storage in place of the signal.
    let mut names = Vec::new();
    let of_vms = scenario.vms.groups.iter().flat_map(|group| &group.storage);
    of_vms.for_each(|located| located.expression.names(&mut names));
    read.extend(names.iter().map(|name| name.text.as_str()));
    let mut warnings = Vec::new();
    for protocol in &scenario.protocols {
        let pool = parameters::of(&protocol.kind).pool.as_ref();
        let pool = pool.map(|pool| (pool, placed_on(scenario, protocol, pool)));
        let mut derived = Vec::new();
        if let Some((pool, services)) =
            pool.filter(|(_, services)| !services.is_empty() || scenario.is_on_paths(protocol))
        {
            derived.extend(
                pool.reads
                    .iter()
                    .map(|signal| format!("{}.{signal}", protocol.name)),
            );
            warnings.extend(
                services
                    .iter()
                    .find_map(|service| late_retries(protocol, pool, service)),
            );
        }
        let mut read = read.clone();
        read.extend(derived.iter().map(String::as_str));
        warnings.extend(parameters(protocol, &read));
    }
    warnings.extend(clients::warnings(scenario, document));
    for coverage in &scenario.coverages {
        let name = coverage.name.as_str();
        if !read.iter().any(|word| word.split('.').next() == Some(name)) {
            warnings.push(Diagnostic::warning("design-coverage-unused").value("name", name));
        }
    }
    for spec in &scenario.dependencies {
        let is_of_data = scenario.data_sets.iter().any(|data| data.name == spec.name);
        if !is_of_data && !read.contains(spec.signal().as_str()) {
            let warning = if spec.is_component {
                Diagnostic::warning("design-storage-unused")
            } else {
                Diagnostic::warning("design-dependency-unused")
            };
            warnings.push(warning.value("name", &spec.name));
        }
    }
    let has_demand = scenario.has_demand();
    if document.child("load").is_some() && !has_demand && scenario.load.base.is_empty() {
        warnings.push(Diagnostic::warning("design-load-unused"));
    }
    warnings.extend(traffic::warnings(scenario, document, &read));
    for (index, crew) in scenario.crews.iter().enumerate() {
        if scenario.nodes.iter().all(|node| node.crew != Some(index)) {
            warnings.push(Diagnostic::warning("design-crew-unused").value("crew", &crew.name));
        }
    }
    warnings.extend(outside_of_sites(scenario));
    let is_repaired = |node: &NodeSpec| node.repair != Distribution::Never;
    let fails = |node: &NodeSpec| node.failure != Distribution::Never;
    let is_harmed = !(scenario.shocks.is_empty() && scenario.human_errors.is_empty());
    let nodes = || scenario.nodes.iter();
    if nodes().any(is_repaired)
        && !nodes().any(fails)
        && !is_harmed
        && scenario.components.is_empty()
    {
        warnings.push(Diagnostic::warning("design-repair-unused"));
    }
    warnings
}

/// The services without a `success` share that have a tier on the pool of a load balancer.
fn placed_on<'a>(
    scenario: &'a Scenario,
    protocol: &ProtocolSpec,
    pool: &Pool,
) -> Vec<&'a ServiceSpec> {
    let mut signals = vec![format!("{}.{}", protocol.name, pool.signal)];
    let reads = |set: &SetExpression, signals: &[String]| {
        let mut names = Vec::new();
        set.names(&mut names);
        names.iter().any(|name| signals.contains(&name.text))
    };
    for named in &scenario.signals {
        if reads(&named.expression, &signals) {
            signals.push(named.name.clone());
        }
    }
    let is_placed = |service: &&ServiceSpec| {
        let Some(demand) = service
            .demand
            .as_ref()
            .filter(|_| service.success.is_none())
        else {
            return false;
        };
        let first = demand.on.as_ref().map(|on| &on.expression);
        let behaviour = scenario.traffic.demands.get(&service.name);
        let further = behaviour.into_iter().flat_map(|demand| &demand.further);
        let mut sets = further
            .map(|tier| &tier.on.expression)
            .chain(first.or(service.up.single_set()));
        sets.any(|set| reads(set, &signals))
    };
    scenario.services.iter().filter(is_placed).collect()
}

/// Warns if clients give up before a request to an unreachable server is retried on another.
fn late_retries(protocol: &ProtocolSpec, pool: &Pool, service: &ServiceSpec) -> Option<Diagnostic> {
    let timeout = service.demand.as_ref()?.timeout?;
    let after = protocol.parameters.duration(&pool.retries_after).ok()?;
    (protocol.parameters.flag(&pool.retries).ok()? && after >= timeout).then(|| {
        Diagnostic::warning("design-retries-too-late")
            .value("retries", format!("{}.{}", protocol.name, pool.retries))
            .value(
                "parameter",
                format!("{}.{}", protocol.name, pool.retries_after),
            )
            .value("after_s", after.seconds())
            .value("service", &service.name)
            .value("timeout_s", timeout.seconds())
    })
}

/// The words of all texts that may be expressions.
pub(super) fn collect_words<'a>(item: &'a Item, out: &mut BTreeSet<&'a str>) {
    const NO_EXPRESSION: [&str; 4] = ["name", "description", "claim", "kind"];
    match &item.value {
        Value::Text(text) => out.extend(words(text).map(|span| &text[span])),
        Value::Array(items) => items.iter().for_each(|item| collect_words(item, out)),
        Value::Table(table) => {
            for entry in &table.entries {
                let is_target = entry.key == "protocol" && table.get("action").is_some();
                if !NO_EXPRESSION.contains(&entry.key.as_str()) && !is_target {
                    collect_words(&entry.item, out);
                }
            }
        }
        Value::Integer(_) | Value::Float(_) | Value::Boolean(_) => {}
    }
}

/// One warning for each rule that applies to parameters which the scenario sets.
fn parameters(protocol: &ProtocolSpec, read: &BTreeSet<&str>) -> Vec<Diagnostic> {
    let name = &protocol.name;
    let mut reported: Vec<&str> = Vec::new();
    let mut warnings = Vec::new();
    let rules = parameters::of(&protocol.kind).unused.iter();
    for rule in &Vec::from_iter(rules.flat_map(|rule| for_each_name(rule, protocol))) {
        let has_value = |(path, value): (&String, &toml::Value)| {
            let parameter = protocol.parameters.get(path);
            parameter.is_some_and(|param| param.item.toml() == value.to_string())
        };
        let signals: Vec<String> = rule
            .unread
            .iter()
            .map(|signal| format!("{name}.{signal}"))
            .collect();
        if !rule.values.iter().all(has_value)
            || signals.iter().any(|signal| read.contains(signal.as_str()))
        {
            continue;
        }
        let stated = protocol
            .parameters
            .iter()
            .filter(|(_, param)| param.overridden);
        let paths: Vec<&str> = stated
            .map(|(path, _)| path)
            .filter(|path| covers(rule, path) && !reported.contains(path))
            .collect();
        if paths.is_empty() {
            continue;
        }
        let value_is = |(path, value): (&String, &toml::Value)| {
            Diagnostic::note("design-parameter-has-value")
                .value("parameter", format!("{name}.{path}"))
                .value("value", value.to_string())
        };
        let mut reasons: Vec<Diagnostic> = rule.values.iter().map(value_is).collect();
        if !signals.is_empty() {
            reasons.push(Diagnostic::note("design-signals-unread").value("signals", signals));
        }
        let full: Vec<String> = paths.iter().map(|path| format!("{name}.{path}")).collect();
        let warning = Diagnostic::warning("design-parameters-unused").value("parameters", full);
        warnings.push(warning.value("reasons", reasons));
        reported.extend(paths);
    }
    warnings
}

/// A rule about `family.NAME.key` stands for one rule for each name that the scenario gives.
fn for_each_name(rule: &Unused, protocol: &ProtocolSpec) -> Vec<Unused> {
    let with = |name: &str| {
        let named = |path: &String| path.replace(".NAME.", &format!(".{name}."));
        let values = rule.values.iter();
        Unused {
            parameters: rule.parameters.iter().map(named).collect(),
            values: values
                .map(|(path, value)| (named(path), value.clone()))
                .collect(),
            unread: rule.unread.clone(),
        }
    };
    let mut paths = rule.parameters.iter();
    match paths.find_map(|path| path.split_once(".NAME.")) {
        Some((family, _)) => {
            let names = protocol.parameters.names(family).iter();
            names.map(|name| with(name)).collect()
        }
        None => vec![with("")],
    }
}

fn covers(rule: &Unused, path: &str) -> bool {
    let names = |key: &String| key == path || key.ends_with('.') && path.starts_with(key);
    rule.parameters.iter().any(names) && !rule.values.contains_key(path)
}

/// A `count` that was raised by hand leaves the new nodes out of the lists of the sites, and a
/// witness in none of them is a hidden further site.
fn outside_of_sites(scenario: &Scenario) -> Vec<Diagnostic> {
    let mut is_placed = vec![false; scenario.nodes.len()];
    for site in scenario
        .components
        .iter()
        .filter(|part| part.kind == ComponentKind::Site)
    {
        site.nodes.iter().for_each(|node| is_placed[*node] = true);
    }
    // Declared zones have warnings of their own.
    let has_own_sites = scenario.placement.zones.is_empty()
        && !scenario.placement.is_declared
        && scenario.zones().len() > 1;
    let of_group = |group: &super::Group| {
        let outside = group.members.iter().filter(|node| !is_placed[**node]);
        let names: Vec<&str> = outside
            .map(|node| scenario.nodes[*node].name.as_str())
            .collect();
        let warning = match names.len() {
            0 => return None,
            count if count < group.members.len() => {
                Diagnostic::warning("design-nodes-outside-sites").value("nodes", names)
            }
            _ if has_own_sites && scenario.is_server(group.members[0]) => {
                Diagnostic::warning("design-group-outside-sites")
            }
            _ => return None,
        };
        Some(warning.value("group", &group.name))
    };
    let physical = scenario
        .groups
        .iter()
        .filter(|group| !scenario.vms.has_group(&group.name));
    physical
        .filter_map(of_group)
        .chain(vms_in_other_sites(scenario))
        .collect()
}

fn vms_in_other_sites(scenario: &Scenario) -> impl Iterator<Item = Diagnostic> {
    let sites = scenario
        .components
        .iter()
        .filter(|part| part.kind == ComponentKind::Site);
    sites.filter_map(|site| {
        let is_apart = |vm: &&usize| {
            **vm >= scenario.machines() && !site.nodes.contains(&scenario.vms.homes[**vm])
        };
        let apart = site.nodes.iter().filter(is_apart);
        let names = Vec::from_iter(apart.map(|vm| scenario.nodes[*vm].name.as_str()));
        let warning = Diagnostic::warning("design-vm-in-other-site").value("site", &site.name);
        (!names.is_empty()).then(|| warning.value("nodes", names))
    })
}
