//! Redis Cluster: its members, and the master of each replica.

use super::allocation;
use super::instances::{self, Instance, MAX_INSTANCES, endpoint};
use super::replication::REPLICA_NAMES;
use crate::configuration::draft::{Backend, Draft, Part, Protocol, list, quoted};
use crate::configuration::formats::redis::SETUP;
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::machines::{bare, is_self, port_of};
use crate::configuration::site::ClusterConfig;
use crate::configuration::syntax::tokens::is_host;
use crate::configuration::systems::parameters;
use crate::sort::Sort;
use std::collections::{BTreeMap, BTreeSet};

/// The members as one file lists them.
struct Listing<'a> {
    host: usize,
    nodes: Vec<&'a Item>,
    master_of: Vec<Option<usize>>,
}

/// The output of `cluster nodes`, or a nodes.conf.
fn printed(host: usize, root: &Item) -> Listing<'_> {
    let is_gone = |node: &Item| {
        let flags = node.text("flags").unwrap_or_default();
        flags.contains("noaddr") || flags.contains("handshake")
    };
    let mut seen = BTreeSet::new();
    let nodes = root
        .items
        .iter()
        .filter(|node| !is_gone(node) && seen.insert(&node.name));
    let nodes: Vec<&Item> = nodes.at_most(MAX_INSTANCES, "Redis instances").collect();
    let master = |node: &&Item| {
        node.get("flags")?.used("protocol.redis.masters");
        let id = &node
            .get("replica-of")?
            .used("protocol.redis.replicas")
            .value;
        nodes
            .iter()
            .position(|one| one.name == *id && one.get("replica-of").is_none())
    };
    let master_of = nodes.iter().map(master).collect();
    Listing {
        host,
        nodes,
        master_of,
    }
}

/// The `--cluster create` commands, each with its host.
pub fn creations(site: &ClusterConfig) -> impl Iterator<Item = (usize, &Item)> {
    let items = site
        .with(SETUP.name)
        .flat_map(|(index, host)| host.items(SETUP.name).map(move |item| (index, item)));
    items.filter(|(_, item)| item.is("create"))
}

fn replicas(create: &Item) -> Option<usize> {
    create
        .get("replicas")?
        .used("protocol.redis.replicas")
        .value
        .parse()
        .ok()
}

/// The result of a command whose arguments are all known, except perhaps a host that all have.
fn created((host, create): (usize, &Item)) -> Option<Listing<'_>> {
    let nodes: Vec<&Item> = create
        .all("node")
        .at_most(MAX_INSTANCES, "Redis instances")
        .collect();
    let hosts: Vec<String> = nodes.iter().map(|node| bare(&node.value)).collect();
    let ports = BTreeSet::from_iter(nodes.iter().filter_map(|node| port_of(&node.value)));
    let is_one_host = ports.len() == nodes.len() && hosts.iter().all(|host| *host == hosts[0]);
    if nodes.len() < 3 || !is_one_host && !nodes.iter().all(|node| is_host(&node.value)) {
        return None;
    }
    let master_of = allocation::masters(&hosts, replicas(create)?);
    Some(Listing {
        host,
        nodes,
        master_of,
    })
}

/// The longest list of members. A running cluster's own list is preferred to a command.
fn listing<'a>(draft: &mut Draft<'a>) -> Option<Listing<'a>> {
    let site = draft.site;
    let hosts = site.with("cluster-nodes");
    let lists = hosts.flat_map(|(index, host)| {
        host.of("cluster-nodes")
            .map(move |file| printed(index, &file.root))
    });
    let mut all: Vec<Listing<'_>> = lists.collect();
    // An instance that has not joined yet lists only itself.
    all.retain(|one| one.nodes.len() > usize::from(site.has("redis")));
    if all.is_empty() {
        all.extend(creations(site).filter_map(created));
        let is_literal = |one: &Listing<'_>| is_host(&one.nodes[0].value);
        if all.iter().any(is_literal) {
            all.retain(is_literal);
        }
    }
    all.order_by_key(|one| one.nodes.len());
    let longest = all.pop()?;
    let addresses: BTreeSet<&String> = longest.nodes.iter().map(|node| &node.value).collect();
    if all.iter().any(|one| {
        one.nodes
            .iter()
            .all(|node| !addresses.contains(&node.value))
    }) {
        draft.assume_that("redis-cluster-left-out");
    }
    Some(longest)
}

/// Takes the listed instances out of `rest`, in the order of the list.
fn listed<'a>(
    draft: &mut Draft<'a>,
    listing: &Listing<'_>,
    rest: &mut Vec<Instance<'a>>,
) -> Vec<Instance<'a>> {
    let mut members: Vec<Option<Instance<'a>>> = Vec::new();
    let mut homes: BTreeMap<String, usize> = BTreeMap::new();
    for node in &listing.nodes {
        let (who, port) = endpoint(&node.used("protocol.redis.on").value);
        let machine = draft.machines.find(who).filter(|_| !is_self(who));
        let is_there = |one: &Instance<'_>| Some(one.machine) == machine;
        let index = instances::only(rest, |one| is_there(one) && one.port == port)
            .or_else(|| instances::only(rest, |one| is_there(one) && one.is_container))
            .or_else(|| instances::published(draft, rest, who, port));
        homes.extend(machine.map(|machine| (bare(who), machine)));
        members.push(index.map(|index| rest.remove(index)));
    }
    for (node, member) in listing
        .nodes
        .iter()
        .zip(&mut members)
        .filter(|(_, member)| member.is_none())
    {
        let (who, port) = endpoint(&node.value);
        let home = homes.get(&bare(who)).copied();
        let is_free = |machine: usize| homes.values().all(|taken| *taken != machine);
        let fitting = (0..rest.len())
            .filter(|&at| rest[at].is_container || rest[at].port == port && rest[at].may_be(who));
        let best = fitting.min_by_key(|&at| {
            let one = &rest[at];
            (
                one.port != port,
                Some(one.machine) != home,
                !is_free(one.machine),
            )
        });
        let instance = best.map(|index| rest.remove(index));
        if instance.as_ref().is_some_and(|one| one.is_container) {
            *member = instance;
            continue;
        }
        let own = instance
            .as_ref()
            .map(|one| one.machine)
            .filter(|machine| is_free(*machine));
        let machine = home
            .or(own)
            .unwrap_or_else(|| draft.machines.meet(who, listing.host));
        draft.machines.call(machine, who);
        homes.insert(bare(who), machine);
        let files = instance.map(|one| one.files).unwrap_or_default();
        *member = Some(Instance {
            files,
            host: listing.host,
            machine,
            port,
            is_container: false,
        });
    }
    members.into_iter().flatten().collect()
}

/// Appends the nodes of `--cluster add-node` to those of `create`, up to the number of known instances.
fn add_nodes<'a>(draft: &mut Draft<'a>, listing: &mut Listing<'a>, instances: usize) {
    let site = draft.site;
    let commands = site.items(SETUP.name);
    for node in commands
        .filter(|item| item.is("add-node"))
        .at_most(MAX_INSTANCES, "Redis instances")
    {
        if listing.nodes.len() >= instances
            || listing.nodes.iter().any(|one| one.value == node.value)
        {
            continue;
        }
        let master = allocation::least_replicated(&listing.master_of);
        listing.master_of.push(node.get("replica").and(master));
        listing.nodes.push(node);
        draft.assume_that("redis-cluster-added");
    }
}

/// The roles of a cluster whose members no file lists.
fn unlisted(draft: &mut Draft<'_>, members: &mut Vec<Instance<'_>>) -> Vec<Option<usize>> {
    let machines: BTreeSet<usize> = members.iter().map(|one| one.machine).collect();
    if let Some(stated) = draft.stated_members("redis", &Vec::from_iter(machines.clone())) {
        let files = members
            .first()
            .map(|one| one.files.clone())
            .unwrap_or_default();
        members.retain(|one| stated.contains(&one.machine));
        for machine in stated.into_iter().filter(|one| !machines.contains(one)) {
            let index = instances::add(members, machine, 6379);
            members[index].files.clone_from(&files);
        }
    } else if members.len() < 3 {
        draft.assume_about("redis-cluster-members", members.len());
    }
    let stated = creations(draft.site).find_map(|(_, create)| replicas(create));
    let named = members
        .iter()
        .filter(|one| one.is_called(draft, &REPLICA_NAMES))
        .count();
    let masters = members.len() - named;
    let replicas = stated.unwrap_or_else(|| {
        if named > 0 && masters > 2 && named.is_multiple_of(masters) {
            draft.assume_that("redis-cluster-named");
            return named / masters;
        }
        draft.assume_that("redis-cluster-roles");
        usize::from(members.len() >= 6)
    });
    members.order_by_key(|one| one.is_called(draft, &REPLICA_NAMES));
    allocation::masters(
        &Vec::from_iter(members.iter().map(|one| one.machine)),
        replicas,
    )
}

/// Writes the cluster, if there is one, from the instances that have `cluster-enabled`.
pub fn write<'a>(draft: &mut Draft<'a>, mut enabled: Vec<Instance<'a>>) {
    for item in enabled.iter().filter_map(|one| one.get("cluster-enabled")) {
        item.used("protocol.redis.on");
    }
    let (members, master_of) = match listing(draft) {
        Some(mut listing) => {
            let is_created = draft.site.with("cluster-nodes").next().is_none();
            if is_created {
                add_nodes(draft, &mut listing, enabled.len());
            }
            let mut members = listed(draft, &listing, &mut enabled);
            for replica in Vec::from_iter(
                enabled.extract_if(.., |one| is_created && one.is_called(draft, &REPLICA_NAMES)),
            ) {
                listing
                    .master_of
                    .push(allocation::least_replicated(&listing.master_of));
                members.push(replica);
                draft.assume_that("redis-cluster-named");
            }
            if !enabled.is_empty() {
                draft.assume_that("redis-cluster-left-out");
            } else if members.iter().all(|one| one.is_container) {
                // Any other list has the same containers under other addresses.
                draft.withdraw("redis-cluster-left-out", "");
            }
            let is_spread = members.iter().any(|one| one.machine != members[0].machine);
            if is_spread && draft.withdraw("instances-on-one-machine", "redis") {
                // Beside `docker run`, the addresses are those of containers.
                let ports = BTreeSet::from_iter(members.iter().map(|one| one.port));
                if ports.len() == members.len()
                    && listing.nodes[0].place.source.text.contains("docker run")
                {
                    let host = members[0].machine;
                    members.iter_mut().for_each(|one| one.machine = host);
                    draft.assume_about("instances-on-one-machine", "redis");
                } else {
                    draft.assume_that("redis-cluster-spread");
                }
            }
            (members, listing.master_of)
        }
        None if enabled.is_empty() => return,
        None => {
            let master_of = unlisted(draft, &mut enabled);
            (enabled, master_of)
        }
    };
    let mut nodes: Vec<usize> = members.iter().map(|one| one.machine).collect();
    let is_split = draft.inside.iter().any(|(_, outer)| nodes.contains(outer));
    let (barred, eligible): (Vec<usize>, Vec<usize>) =
        (0..members.len()).partition(|at| no_failover(&members[*at]).is_some());
    // The model bars whole nodes, so an instance that differs from its neighbours needs its own.
    let is_mixed = barred
        .iter()
        .any(|at| eligible.iter().any(|other| nodes[*other] == nodes[*at]));
    if is_split || is_mixed || !is_expressible(&nodes, &master_of) {
        nodes = members
            .iter()
            .map(|one| instances::part(draft, one))
            .collect();
    }
    let machines = Vec::from_iter(BTreeSet::from_iter(nodes.iter().copied()));
    let name = draft.name("redis");
    let mut protocol = draft.protocol(&name, "redis_cluster", &machines);
    layout(draft, &mut protocol, &nodes, &master_of);
    if let Some(one) = members.iter().find(|one| !one.files.is_empty()) {
        settings(&mut protocol, one);
    }
    if !barred.is_empty() {
        for item in members.iter().filter_map(no_failover) {
            item.used(format!("protocol.{name}.never_promoted"));
        }
        let barred = BTreeSet::from_iter(barred.iter().map(|at| nodes[*at]));
        protocol.put(
            "never_promoted",
            quoted(&draft.set(&Vec::from_iter(barred))),
            "cluster-replica-no-failover",
        );
    }
    draft.add(Part::Protocols, protocol.table);
    let port = members.first().map_or(6379, |one| one.port);
    let serving = format!("{name}.serving");
    draft.backends.push(Backend {
        writes: format!("{name}.whole"),
        ..Backend::new("redis_cluster", port, machines, "redis_server", serving)
    });
}

fn no_failover<'a>(one: &Instance<'a>) -> Option<&'a Item> {
    one.get("cluster-replica-no-failover")
        .filter(|item| item.is_on())
}

/// Whether `replicas` can state this layout: there, the nth mention of a node means its nth master.
fn is_expressible(nodes: &[usize], master_of: &[Option<usize>]) -> bool {
    let mut followed: BTreeMap<(usize, usize), Vec<usize>> = BTreeMap::new();
    for (node, master) in nodes.iter().zip(master_of) {
        if let Some(master) = *master {
            followed
                .entry((*node, nodes[master]))
                .or_default()
                .push(master);
        }
    }
    followed.into_iter().all(|((_, home), mut masters)| {
        masters.order();
        let there = (0..nodes.len()).filter(|at| nodes[*at] == home && master_of[*at].is_none());
        there.take(masters.len()).eq(masters)
    })
}

/// Writes the roles, and one process for each instance of a node. The model numbers masters first.
fn layout(
    draft: &mut Draft<'_>,
    protocol: &mut Protocol,
    nodes: &[usize],
    master_of: &[Option<usize>],
) {
    let names = draft.nodes(nodes);
    let mut order: Vec<usize> = (0..nodes.len()).collect();
    order.order_by_key(|index| master_of[*index]);
    let mut counts: BTreeMap<usize, usize> = BTreeMap::new();
    let mut masters = Vec::new();
    let mut replicas: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for index in order {
        let count = counts.entry(nodes[index]).or_default();
        let process = instances::process(*count);
        *count += 1;
        draft.process(&process, &[nodes[index]]);
        if draft.assumes("redis-cluster-roles") {
            draft.mark_guessed(&[nodes[index]], &process);
        }
        draft.role(
            nodes[index],
            &process,
            master_of[index].map_or("master", |_| "replica"),
        );
        match master_of[index] {
            Some(master) => replicas
                .entry(&names[index])
                .or_default()
                .push(&names[master]),
            None => masters.push(&names[index]),
        }
    }
    if let Some(most) = counts.into_values().max().filter(|most| *most > 1) {
        protocol.put(
            "process",
            list((0..most).map(instances::process)),
            "one for each instance of a node",
        );
    }
    protocol.put("masters", list(masters), "");
    let pairs = replicas.iter().map(|(node, masters)| match masters[..] {
        [master] => format!("{node} = {}", quoted(master)),
        _ => format!("{node} = {}", list(masters)),
    });
    protocol.put(
        "replicas",
        format!("{{ {} }}", Vec::from_iter(pairs).join(", ")),
        "each with its master",
    );
}

fn settings(protocol: &mut Protocol, one: &Instance<'_>) {
    parameters::write(protocol, "redis_cluster", |name| one.get(name));
    instances::persistence(protocol, one);
    let has = |key: &str| one.get(key).is_some_and(|item| !item.value.is_empty());
    if has("requirepass") && !has("masterauth") && !has("primaryauth") {
        protocol.put("masterauth", "false", "requirepass without masterauth");
    }
}
