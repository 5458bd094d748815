//! The keys of `[[node]]` that make a group virtual, and those that say what a host offers.

mod homes;

use super::names::{NodeNames, named_tables};
use super::nodes;
use super::vm_tables::{HOSTS, SIZES};
use crate::automaton::{Distribution, Nanos};
use crate::data::operations;
use crate::diagnostic::Diagnostic;
use crate::scenario::document::Item;
use crate::scenario::error::{Result, ScenarioError};
use crate::scenario::expression::{Name, SetExpression};
use crate::scenario::maintenance::{MaintenanceSpec, Work};
use crate::scenario::nearest::suggestion;
use crate::scenario::parameters::{LocatedSet, located_set};
use crate::scenario::reader::{self, Reader};
use crate::scenario::vms::{AntiAffinity, Resources, Restart, VmGroup, Vms};
use crate::scenario::{Files, Group, Scenario, delay};
use crate::sort::Sort;

/// Each group has timers for every node.
const MAX_GROUPS: usize = 64;
/// Keeps the sum over all VMs within 64 bits.
const MAX_AMOUNT: f64 = 1e15;

/// Assumed: an operator rebalances the cluster a day after a repair.
const FAILBACK: Distribution = Distribution::Deterministic { value: 86_400.0 };
/// Assumed: a guest survives a storage failover, but not an outage.
const STORAGE_TIMEOUT: Nanos = Nanos(60 * Nanos::SECOND.0);

const ANTI_AFFINITIES: [(&str, AntiAffinity); 3] = [
    ("none", AntiAffinity::None),
    ("soft", AntiAffinity::Soft),
    ("hard", AntiAffinity::Hard),
];

/// The number of VMs in these groups, which are those of the `[[node]]` tables.
pub(super) fn count(reader: &Reader<'_>, groups: &[Group]) -> Result<usize> {
    let all = nodes::tables(reader)?.iter().zip(groups);
    let of_vms = all.filter(|(table, _)| table.child(HOSTS).is_some());
    Ok(of_vms.map(|(_, group)| group.members.len()).sum())
}

/// Adds the VMs to a scenario that has its nodes, protocols and storage. Returns the warnings.
pub(super) fn read(
    reader: &Reader<'_>,
    scenario: &mut Scenario,
    node_sets: &[Group],
    files: &dyn Files,
) -> Result<Vec<Diagnostic>> {
    let tables = nodes::tables(reader)?;
    let resolver = NodeNames {
        nodes: &scenario.nodes,
        groups: node_sets,
    };
    let (mut capacity, mut groups) = (Vec::new(), Vec::new());
    for (table, group) in tables.iter().zip(&scenario.groups) {
        let fields = Reader::new(table, "a node")?;
        let Some(hosts) = fields.item(HOSTS) else {
            capacity.extend(vec![offered(&fields)?; group.members.len()]);
            continue;
        };
        if groups.len() == MAX_GROUPS {
            let label = format!("the limit is {MAX_GROUPS}");
            let error = ScenarioError::at(fields.origin(), "too many groups of VMs", label);
            return Err(error.help("put VMs of the same size into one table with `count`"));
        }
        let hosts = physical_nodes(hosts, &resolver, capacity.len())?;
        groups.push((vm_group(&fields, group, hosts, scenario, files)?, table));
    }
    groups.order_by_key(|(group, _)| std::cmp::Reverse((group.priority, group.size)));
    let (groups, of_groups): (Vec<_>, Vec<_>) = groups.into_iter().unzip();
    let mut vms = Vms {
        groups,
        capacity,
        homes: Vec::new(),
    };
    let mut warnings = unused_keys(tables, &scenario.groups, &vms);
    if !vms.is_empty() {
        check_software(reader)?;
        vms.homes = homes::assign(&vms, &of_groups, scenario)?;
        warnings.extend(homes::without_one_host(&vms, scenario));
        warnings.extend(homes::majorities(&vms, scenario));
        scenario.vms = vms;
    }
    Ok(warnings)
}

/// Takes the VMs out of the faults of hardware, which reach them through their hosts.
pub(super) fn remove_from_hardware(scenario: &mut Scenario, document: &Item) {
    let reboots_all = |task: &&mut MaintenanceSpec| {
        let nodes = document.at(&format!("maintenance.{}.nodes", task.name));
        task.work == Work::Reboot && nodes.is_none()
    };
    for task in scenario.maintenances.iter_mut().filter(reboots_all) {
        scenario.vms.remove_guests(&mut task.nodes);
        task.batch = task.batch.min(task.nodes.len());
    }
    let components = scenario.components.iter_mut().map(|spec| &mut spec.nodes);
    let shocks = scenario.shocks.iter_mut().map(|spec| &mut spec.nodes);
    let errors = scenario.human_errors.iter_mut().map(|spec| &mut spec.nodes);
    for nodes in components.chain(shocks).chain(errors) {
        scenario.vms.remove_guests(nodes);
    }
}

/// Requires `on` for all software: with VMs, the default of all nodes is never intended.
fn check_software(reader: &Reader<'_>) -> Result<()> {
    for key in ["process", "protocol"] {
        let mut tables = named_tables(reader, key)?.into_iter();
        if let Some((name, origin, _)) = tables.find(|(.., item)| item.child("on").is_none()) {
            let message = format!("the {key} `{name}` would run on both the hosts and the VMs");
            return Err(ScenarioError::at(origin, message, "`on` is missing")
                .help("say where it runs with on = \"GROUP\""));
        }
    }
    Ok(())
}

fn physical_nodes(item: &Item, resolver: &NodeNames<'_>, machines: usize) -> Result<Vec<usize>> {
    let mut hosts = resolver.resolve(Some(item))?;
    hosts.order();
    match hosts.iter().find(|host| **host >= machines) {
        None => Ok(hosts),
        Some(vm) => {
            let message = format!("`{}` is a virtual machine", resolver.nodes[*vm].name);
            Err(item
                .error(message, "cannot be a host")
                .help("name a group without `hosts`; nested virtualisation is not modelled"))
        }
    }
}

/// `memory` and `cores`, each multiplied by its factor.
fn resources(table: &Reader<'_>, factors: [f64; 2], unstated: u64) -> Result<Resources> {
    let amount = |item: Option<&Item>, read: fn(&Item) -> Result<f64>, factor: f64| {
        let Some(item) = item else {
            return Ok(unstated);
        };
        let amount = (read(item)? * factor).round();
        if !(1.0..=MAX_AMOUNT).contains(&amount) {
            let error = item.error("this size is not possible", "out of range");
            return Err(error.help("write e.g. memory = \"64GiB\" and cores = 16"));
        }
        Ok(amount as u64)
    };
    Ok(Resources {
        memory: amount(table.item("memory"), reader::bytes, factors[0])?,
        millicores: amount(table.item("cores"), reader::positive, 1000.0 * factors[1])?,
    })
}

fn offered(table: &Reader<'_>) -> Result<Resources> {
    let mut factors = [1.0; 2];
    if let Some(item) = table.item("overcommit") {
        let help = "write e.g. overcommit = { memory = 1.2, cores = 4 }";
        let overcommit = Reader::new(item, "an overcommit").map_err(|error| error.or_help(help))?;
        for (key, factor) in SIZES.into_iter().zip(&mut factors) {
            let Some(item) = overcommit.item(key) else {
                continue;
            };
            if table.item(key).is_none() {
                let message = format!("these nodes have no `{key}` to overcommit");
                let error = item.error(message, "no effect");
                return Err(error.help(format!("add `{key}` to this table")));
            }
            *factor = reader::positive(item)?;
        }
        overcommit.finish()?;
    }
    resources(table, factors, Resources::UNLIMITED)
}

fn vm_group(
    table: &Reader<'_>,
    group: &Group,
    hosts: Vec<usize>,
    scenario: &Scenario,
    files: &dyn Files,
) -> Result<VmGroup> {
    let (restart, migrates) = match (table.item("restart_after"), table.item("manager")) {
        (None, None) => (Restart::Pinned, false),
        (Some(item), None) => (Restart::After(delay::distribution(item, files)?), true),
        (None, Some(item)) => manager(item, &hosts, scenario)?,
        (Some(_), Some(item)) => {
            let message = "`manager` and `restart_after` both say when a VM is restarted";
            return Err(item
                .error(message, "set a second time")
                .help("keep one of them"));
        }
    };
    let anti_affinity = table.word_if_any("anti_affinity", &ANTI_AFFINITIES)?;
    let failback = table.item("failback");
    let storage = table.item("storage");
    let system = |key| {
        let name = reader::text(table.item(key)?).ok()?.split('.').next()?;
        Some(operations::of(
            &scenario.systems().find(|system| system.name == name)?.kind,
        ))
    };
    let rules = system("manager").and_then(|manager| manager.vms.as_ref());
    // The client of a storage system waits without limit.
    let waits = rules.is_some_and(|rules| rules.pauses)
        || system("storage").is_some_and(|ops| ops.storage.is_some());
    Ok(VmGroup {
        preempts: rules.is_some_and(|rules| rules.preempts),
        replicate_every: replication_interval(table)?,
        name: group.name.clone(),
        nodes: group.members.clone(),
        hosts,
        size: resources(table, [1.0; 2], 0)?,
        priority: table.integer_if_any("priority", -1000, 1000)?.unwrap_or(0),
        anti_affinity: anti_affinity.unwrap_or(AntiAffinity::None),
        restart,
        migrates: table.flag_if_any("migrate")?.unwrap_or(migrates),
        failback: failback.map_or(Ok(FAILBACK), |item| delay::distribution(item, files))?,
        storage: storage.map(|item| storage_of(item, scenario)).transpose()?,
        storage_timeout: table
            .duration_if_any("storage_timeout")?
            .or((!waits).then_some(STORAGE_TIMEOUT)),
    })
}

fn replication_interval(table: &Reader<'_>) -> Result<Option<Nanos>> {
    let interval = table.duration_if_any("replicate_every")?;
    match table.item("replicate_every") {
        Some(item) if interval == Some(Nanos::ZERO) || table.item("storage").is_some() => {
            let message = "`replicate_every` needs local disks and an interval above zero";
            Err(item
                .error(message, "here")
                .help("write e.g. replicate_every = \"15min\", without `storage`"))
        }
        _ => Ok(interval),
    }
}

/// The manager that an item names, and whether it migrates VMs off a host that shuts down.
fn manager(item: &Item, hosts: &[usize], scenario: &Scenario) -> Result<(Restart, bool)> {
    let name = reader::text(item)?;
    let protocols = scenario.protocols.iter();
    let managers =
        protocols.filter_map(|spec| Some((spec, operations::of(&spec.kind).vms.as_ref()?)));
    let Some((protocol, rules)) = managers.clone().find(|(spec, _)| spec.name == name) else {
        let message = format!("there is no cluster manager `{name}`");
        let help = suggestion(name, managers.map(|(spec, _)| &spec.name)).unwrap_or_else(|| {
            "name the [protocol.NAME] of a cluster manager, or write e.g. restart_after = \"2min\""
                .to_owned()
        });
        return Err(item.error(message, "unknown").help(help));
    };
    if let Some(host) = hosts.iter().find(|host| !protocol.nodes.contains(host)) {
        let message = format!("`{name}` does not run on `{}`", scenario.nodes[*host].name);
        return Err(item
            .error(message, "not on all hosts")
            .help(format!("add the hosts to `on` of [protocol.{name}]")));
    }
    let has_value = |(path, value): (&String, &toml::Value)| {
        protocol.parameters.item(path).toml() == value.to_string()
    };
    let migrates = rules
        .migrates
        .as_ref()
        .is_some_and(|all| all.iter().all(has_value));
    Ok((Restart::Manager(name.to_owned()), migrates))
}

/// The name of a storage component, a dependency or a storage system, or any node set.
fn storage_of(item: &Item, scenario: &Scenario) -> Result<LocatedSet> {
    let name = reader::text(item)?;
    let mut located = located_set(item)?;
    let dependency = scenario.dependencies.iter().find(|spec| spec.name == name);
    let system = scenario.protocols.iter().find(|spec| spec.name == name);
    let of_system = system.and_then(|spec| operations::of(&spec.kind).storage.as_ref());
    let signal = dependency
        .map(|spec| spec.signal())
        .or_else(|| of_system.map(|signal| format!("{name}.{signal}")));
    if let Some(text) = signal {
        let span = 0..name.len();
        located.expression = SetExpression::Name(Name { text, span });
    } else if scenario.node_sets().any(|group| group.name == name)
        || scenario.nodes.iter().any(|node| node.name == name)
    {
        let message = format!("`{name}` names nodes, so this storage would never fail");
        return Err(item.error(message, "not a storage").help(
            "name a [[component]] of kind \"storage\", a [dependency.NAME] or a storage protocol",
        ));
    }
    Ok(located)
}

/// Warnings about sizes and rules that decide nothing.
fn unused_keys(tables: &[Item], groups: &[Group], vms: &Vms) -> Vec<Diagnostic> {
    let limits = |group: &VmGroup, host: usize, resource: usize| {
        group.size.amounts()[resource] > 0
            && vms.capacity[host].amounts()[resource] != Resources::UNLIMITED
    };
    let mut warnings = Vec::new();
    for (table, group) in tables.iter().zip(groups) {
        let guests = vms.groups.iter().find(|vm| vm.name == group.name);
        let is_used = |resource: usize| match guests {
            Some(guests) => guests
                .hosts
                .iter()
                .any(|host| limits(guests, *host, resource)),
            None => vms.groups.iter().any(|vm| {
                let mut hosts = vm.hosts.iter().filter(|host| group.members.contains(host));
                hosts.any(|host| limits(vm, *host, resource))
            }),
        };
        let mut warn = |code: &str, mut keys: Vec<&str>| {
            keys.retain(|key| table.child(key).is_some());
            if !keys.is_empty() {
                let warning = Diagnostic::warning(code).value("group", &group.name);
                warnings.push(warning.value("keys", keys));
            }
        };
        let unused = (0..SIZES.len()).filter(|resource| !is_used(*resource));
        warn(
            "design-vm-limit-unused",
            unused.map(|at| SIZES[at]).collect(),
        );
        let Some(guests) = guests else { continue };
        if guests.is_pinned() && !guests.migrates {
            warn(
                "design-vm-never-moves",
                vec!["priority", "failback", "replicate_every"],
            );
        }
        if guests.storage.is_none() {
            warn("design-vm-without-storage", vec!["storage_timeout"]);
        }
    }
    warnings
}
