//! Where the VMs run while all hosts are up, and after the loss of one.

use crate::diagnostic::Diagnostic;
use crate::scenario::Scenario;
use crate::scenario::document::Item;
use crate::scenario::error::Result;
use crate::scenario::vms::{Allocation, AntiAffinity, Resources, Strategy, VmGroup, Vms};
use crate::sort::Sort;
use std::collections::BTreeMap;

const GIB: f64 = 1_073_741_824.0;
const KEYS: [&str; 2] = ["memory", "cores"];

/// An amount of the resource with this index in [`Resources::amounts`].
fn amount(resource: usize, amount: u64) -> String {
    let (unit, name) = [(GIB, "GiB"), (1000.0, "cores")][resource];
    format!("{} {name}", (amount as f64 / unit * 100.0).round() / 100.0)
}

/// The host of each node. `tables` are those of the groups.
pub(super) fn assign(vms: &Vms, tables: &[&Item], scenario: &Scenario) -> Result<Vec<usize>> {
    let nodes = scenario.nodes.len();
    let placed = place(vms, nodes, Strategy::Spread).or_else(|_| place(vms, nodes, Strategy::Pack));
    placed.map_err(|(index, node, allocation)| {
        let group = &vms.groups[index];
        let (key, message, help) = anti_affinity_refusal(group)
            .or_else(|| capacity_refusal(vms, group))
            .unwrap_or_else(|| {
                fragmentation_refusal(group, &scenario.nodes[node].name, &allocation)
            });
        let item = tables[index].child(key).unwrap_or(tables[index]);
        item.error(message, "does not fit with all hosts up")
            .help(help)
    })
}

/// The group and the node of the first VM without a host, and what is in use by then.
type Unplaced<'a> = (usize, usize, Allocation<'a>);

fn place(
    vms: &Vms,
    nodes: usize,
    strategy: Strategy,
) -> std::result::Result<Vec<usize>, Unplaced<'_>> {
    let (mut homes, mut allocation) = (Vec::from_iter(0..nodes), Allocation::empty(vms));
    // The most constrained groups go first.
    let mut groups = Vec::from_iter(vms.groups.iter().enumerate());
    groups.order_by_key(|(_, group)| {
        let is_free = group.anti_affinity != AntiAffinity::Hard;
        (group.hosts.len(), is_free, std::cmp::Reverse(group.size))
    });
    for (index, group) in groups {
        for node in &group.nodes {
            let Some(host) = allocation.choose(index, group.hosts.iter().copied(), strategy) else {
                return Err((index, *node, allocation));
            };
            allocation.add(index, host);
            homes[*node] = host;
        }
    }
    Ok(homes)
}

/// The key to point at, what is wrong, and what to do.
type Refusal = (&'static str, String, String);

fn anti_affinity_refusal(group: &VmGroup) -> Option<Refusal> {
    let (count, hosts) = (group.nodes.len(), group.hosts.len());
    (group.anti_affinity == AntiAffinity::Hard && count > hosts).then(|| {
        let name = &group.name;
        let message = format!("the {count} VMs of `{name}` need a host each, but have {hosts}");
        let help = "add hosts, or write anti_affinity = \"soft\"";
        ("anti_affinity", message, help.to_owned())
    })
}

/// The VMs that can run only on the hosts of `group` need more than those have.
fn capacity_refusal(vms: &Vms, group: &VmGroup) -> Option<Refusal> {
    let is_confined = |other: &&VmGroup| other.hosts.iter().all(|host| group.hosts.contains(host));
    let confined = || vms.groups.iter().filter(is_confined);
    (0..KEYS.len()).find_map(|resource| {
        let of_group = |other: &VmGroup| other.size.amounts()[resource] * other.nodes.len() as u64;
        let needed: u64 = confined().map(of_group).sum();
        let of_hosts = group
            .hosts
            .iter()
            .map(|host| vms.capacity[*host].amounts()[resource]);
        let offered = of_hosts.fold(0, u64::saturating_add);
        let (key, hosts) = (KEYS[resource], group.hosts.len());
        let message = format!(
            "{} VMs need {}, but their {} only {}",
            confined().map(|other| other.nodes.len()).sum::<usize>(),
            amount(resource, needed),
            match hosts {
                1 => "host offers".to_owned(),
                _ => format!("{hosts} hosts offer"),
            },
            amount(resource, offered),
        );
        let factor = needed as f64 / offered as f64;
        let help = format!(
            "that takes at least {} such hosts; or raise their `{key}` or `overcommit.{key}` by a \
             factor of {}",
            (factor * hosts as f64).ceil(),
            (factor * 100.0).ceil() / 100.0,
        );
        (needed > offered).then_some((key, message, help))
    })
}

fn fragmentation_refusal(group: &VmGroup, vm: &str, allocation: &Allocation<'_>) -> Refusal {
    let max_free = |resource: usize| {
        let free = group.hosts.iter().map(|host| allocation.free(*host));
        free.map(|free| free.amounts()[resource]).max().unwrap_or(0)
    };
    let needs = group.size.amounts();
    let message = match (0..KEYS.len()).find(|at| needs[*at] > max_free(*at)) {
        Some(at) => format!(
            "`{vm}` needs {}, but beside the other VMs no host has more than {} free",
            amount(at, needs[at]),
            amount(at, max_free(at)),
        ),
        None => format!("no host that may take `{vm}` has both its memory and its cores free"),
    };
    let help = "add a host, or raise `memory`, `cores` or `overcommit` of the hosts";
    ("count", message, help.to_owned())
}

/// A warning if the loss of one host leaves VMs without room that would be restarted elsewhere.
pub(super) fn without_one_host(vms: &Vms, scenario: &Scenario) -> Option<Diagnostic> {
    let is_limited = |host: &Resources| host.amounts() != [Resources::UNLIMITED; 2];
    if !vms.capacity.iter().any(is_limited) {
        return None;
    }
    let hosts = (0..vms.capacity.len()).rev();
    let losses = hosts.map(|host| (host, left_down(vms, host)));
    let (host, down) = losses.max_by_key(|(_, down)| down.len())?;
    let mut groups = Vec::from_iter(down.iter().map(|group| &group.name));
    groups.dedup();
    (!down.is_empty()).then(|| {
        Diagnostic::warning("design-vms-lack-spare-host")
            .value("host", &scenario.nodes[host].name)
            .value(
                "hosts",
                (0..vms.capacity.len())
                    .filter(|node| vms.is_host(*node))
                    .count(),
            )
            .value("count", down.len())
            .value("groups", groups)
    })
}

/// The groups of the VMs that lack memory or cores after the loss of a host.
fn left_down(vms: &Vms, lost: usize) -> Vec<&VmGroup> {
    let homes = after_loss(vms, lost);
    // With a host for each VM, a hard rule leaves one down on purpose.
    let can_move = |group: &&VmGroup| {
        let is_hard = group.anti_affinity == AntiAffinity::Hard;
        !group.is_pinned() && group.hosts.len() > if is_hard { group.nodes.len() } else { 1 }
    };
    let mut down = Vec::new();
    for group in vms.groups.iter().filter(can_move) {
        down.extend(
            group
                .nodes
                .iter()
                .filter(|node| homes[**node] == lost)
                .map(|_| group),
        );
    }
    down
}

/// The host of each node after the restarts that follow the loss of one. A VM that stays down keeps
/// the lost host.
fn after_loss(vms: &Vms, lost: usize) -> Vec<usize> {
    let (mut allocation, mut homes) = (Allocation::empty(vms), vms.homes.clone());
    let groups = || vms.groups.iter().enumerate();
    for (index, group) in groups() {
        group
            .nodes
            .iter()
            .for_each(|node| allocation.add(index, vms.homes[*node]));
    }
    for (index, group) in groups().filter(|(_, group)| !group.is_pinned()) {
        for node in group.nodes.iter().filter(|node| vms.homes[**node] == lost) {
            let others = group.hosts.iter().copied().filter(|host| *host != lost);
            if let Some(host) = allocation.choose(index, others, Strategy::Balance) {
                allocation.add(index, host);
                homes[*node] = host;
            }
        }
    }
    homes
}

/// A warning for each cluster of VMs of which one host has a majority, at once or after a failover.
pub(super) fn majorities(vms: &Vms, scenario: &Scenario) -> Vec<Diagnostic> {
    let mut clusters: BTreeMap<&[usize], Vec<&str>> = BTreeMap::new();
    for spec in scenario.systems().filter(|spec| spec.nodes.len() > 1) {
        clusters.entry(&spec.nodes).or_default().push(&spec.name);
    }
    let name = |node: usize| &scenario.nodes[node].name;
    let warning = |(members, systems): (&[usize], Vec<&str>)| {
        let majority_warning = |homes: &[usize], code: &str, lost: Option<usize>| {
            let on = |host: usize| members.iter().filter(|node| homes[**node] == host).count();
            let mut hosts = members.iter().map(|node| homes[*node]);
            let host = hosts.find(|host| Some(*host) != lost && 2 * on(*host) > members.len())?;
            let warning = Diagnostic::warning(code).value("systems", &systems);
            let warning = warning.value("host", name(host)).value("count", on(host));
            Some(warning.value("members", members.len()))
        };
        let after_failover = |lost: usize| {
            let homes = after_loss(vms, lost);
            let warning = majority_warning(&homes, "design-majority-after-failover", Some(lost))?;
            Some(warning.value("lost", name(lost)))
        };
        // With two members, a failover is expected to put both on one host.
        let hosts = members.iter().filter(|_| members.len() > 2);
        let mut hosts = hosts.filter(|node| vms.group_of(**node).is_some());
        majority_warning(&vms.homes, "design-majority-on-one-host", None)
            .or_else(|| hosts.find_map(|node| after_failover(vms.homes[*node])))
    };
    clusters.into_iter().filter_map(warning).collect()
}
