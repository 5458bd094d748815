//! MySQL Group Replication.

use super::descriptor::System;
use super::mysql::members::{self, Cluster};
use super::mysql::options::{candidates, contained, facts, is_server, option, port};
use super::mysql::peers::{self, MAX_PEERS};
use super::mysql::routed;
use super::parameters;
use crate::configuration::draft::{Backend, Draft, Part};
use crate::configuration::formats::mysql::SETUP;
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::machines::{bare, is_self};
use crate::configuration::site::{ClusterConfig, Host};
use crate::configuration::syntax::tokens::is_host;
use std::collections::BTreeSet;

pub const SYSTEM: System = System {
    write,
    own_names,
    ..System::named("group_replication")
};

fn own<'a>(host: &'a Host, key: &str) -> Option<&'a Item> {
    option(host, &format!("group_replication_{key}"))
}

/// MySQL Router's section for an InnoDB Cluster.
fn metadata_cache(site: &ClusterConfig) -> Option<&Item> {
    let cache = site.setting("mysqlrouter", &["metadata_cache"]);
    cache.filter(|cache| {
        cache.text("cluster_type") != Some("rs") && facts(site, "replica_set").next().is_none()
    })
}

/// Whether several servers load the plugin, and no command sets up another kind of replication.
fn is_prepared(site: &ClusterConfig) -> bool {
    let loads = |host: &&Host| {
        let mut options = host.items("mysql").flat_map(|group| &group.items);
        options
            .any(|item| item.key.starts_with("plugin") && item.value.contains("group_replication"))
    };
    site.hosts.iter().filter(loads).count() > 1
        && facts(site, "source")
            .chain(facts(site, "replica_set"))
            .next()
            .is_none()
}

/// The members that scripts and proxies name: the longest of their lists.
fn named_members(site: &ClusterConfig) -> Vec<&str> {
    let mut seen = BTreeSet::new();
    let instances = facts(site, "seed")
        .chain(facts(site, "added"))
        .at_most(MAX_PEERS, "MySQL servers");
    let instances = instances.map(|item| item.used("protocol.group.on").value.as_str());
    let instances = instances
        .filter(|who| is_host(who) && !is_self(who) && seen.insert(bare(who)))
        .collect();
    let routers = site.items("mysqlrouter");
    let lists = routers
        .filter_map(|section| section.get("bootstrap_server_addresses"))
        .chain(facts(site, "group_replication_group_seeds"));
    let proxied = routed::cluster(site, "mysql_group_replication_hostgroups", "grmon");
    lists
        .map(peers::peers)
        .chain([instances, proxied])
        .max_by_key(Vec::len)
        .unwrap_or_default()
}

fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let views = site.with("mysql").filter_map(|(index, host)| {
        let [name, seeds, address] =
            ["group_name", "group_seeds", "local_address"].map(|key| own(host, key));
        seeds.or(name).or(address)?.used("protocol.group.on");
        Some(Cluster {
            name: name.map(|item| item.used("protocol.group").value.as_str()),
            hosts: vec![index],
            peers: seeds.map(peers::peers).unwrap_or_default(),
        })
    });
    let mut groups = members::clusters(draft, views.collect());
    let is_set_up = facts(site, "group")
        .next()
        .or(metadata_cache(site))
        .is_some()
        || !routed::cluster(site, "mysql_group_replication_hostgroups", "grmon").is_empty();
    let is_dormant = |group: &Cluster<'_>| {
        let stays_off = |host: &usize| {
            own(&site.hosts[*host], "start_on_boot").is_some_and(|item| !item.is_on())
        };
        group.hosts.iter().all(stays_off)
    };
    if !is_set_up
        && facts(site, "source").next().is_some()
        && matches!(&groups[..], [group] if is_dormant(group))
        && draft
            .hints
            .is_none_or(|hints| !hints.members.contains_key("group_replication"))
    {
        return draft.assume_that("group-not-started");
    }
    let is_implied = groups.is_empty();
    if is_implied && (is_set_up || is_prepared(site)) && routed::databases(draft).is_empty() {
        groups.push(Cluster {
            hosts: candidates(site),
            ..Cluster::default()
        });
    }
    if let [group] = &mut groups[..] {
        if group.peers.is_empty() {
            group.peers = named_members(site);
        }
        group.complete(
            draft,
            routed::cluster(site, "mysql_group_replication_hostgroups", "grmon"),
        );
        let named = hosts_among(draft, &group.hosts, &group.peers);
        if is_implied && named.len() > 1 && named.len() == added(site).len() + 1 {
            group
                .hosts
                .retain(|host| named.contains(host) || is_server(&site.hosts[*host]));
        }
    }
    let is_set = facts(site, "replica_cluster").next().is_some();
    if is_set && let [all] = &groups[..] {
        draft.assume_that("group-cluster-set");
        groups = cluster_set(draft, all).unwrap_or(groups);
    }
    for group in &groups {
        let (machines, mut is_doubtful) = group.machines(draft);
        if is_implied && groups.len() == 1 {
            is_doubtful |= !is_confirmed(site, group, machines.len());
        }
        let machines =
            members::settled(draft, "group_replication", "mysql", (machines, is_doubtful));
        if !machines.is_empty() {
            write_group(draft, &group.hosts, machines);
        }
    }
}

/// The servers that `addInstance` names.
fn added(site: &ClusterConfig) -> BTreeSet<&str> {
    facts(site, "added")
        .map(|item| item.value.as_str())
        .filter(|who| is_host(who))
        .collect()
}

fn hosts_among(draft: &Draft<'_>, hosts: &[usize], peers: &[&str]) -> Vec<usize> {
    let is_named = |host: &usize| {
        peers
            .iter()
            .any(|who| draft.machines.find(who) == Some(draft.machines.of_host(*host)))
    };
    hosts.iter().copied().filter(is_named).collect()
}

/// The groups of a ClusterSet, if its commands name their servers. Each `addInstance` belongs to the
/// cluster that was created last.
fn cluster_set<'a>(draft: &Draft<'a>, all: &Cluster<'a>) -> Option<Vec<Cluster<'a>>> {
    let commands = draft.site.items(SETUP.name);
    let commands = commands.filter(|item| item.is("added") || item.is("replica_cluster"));
    let mut groups = vec![Cluster::of(all.hosts.clone(), all.peers.clone())];
    let mut seen = BTreeSet::new();
    for item in commands
        .filter(|item| is_host(&item.value) && seen.insert(bare(&item.value)))
        .at_most(MAX_PEERS, "MySQL servers")
    {
        groups.extend(item.is("replica_cluster").then(Cluster::default));
        if let [first, .., last] = &mut groups[..] {
            last.peers.push(&item.value);
            last.hosts
                .extend(hosts_among(draft, &all.hosts, &[&item.value]));
            first.peers.retain(|who| bare(who) != bare(&item.value));
            first.hosts.retain(|host| !last.hosts.contains(host));
        }
    }
    (groups.len() > 1).then_some(groups)
}

/// Whether a script or a router confirms the size of a group that no option file describes.
fn is_confirmed(site: &ClusterConfig, group: &Cluster<'_>, size: usize) -> bool {
    let added = added(site);
    let awaited = metadata_cache(site).and_then(|cache| cache.text("members")?.parse().ok());
    // The server on which a cluster is created is not added to it, and may have no name in the script.
    let may_lack_seed = added.len() == size
        && group
            .hosts
            .iter()
            .all(|host| contained(&site.hosts[*host]).is_none());
    awaited == Some(size) || added.len() + 1 == size || group.peers.len() == size && !may_lack_seed
}

fn write_group(draft: &mut Draft<'_>, hosts: &[usize], machines: Vec<usize>) {
    let site = draft.site;
    let of = |key: &str| {
        let name = format!("group_replication_{key}");
        let set = facts(site, &name).last();
        set.or_else(|| hosts.iter().find_map(|host| own(&site.hosts[*host], key)))
    };
    let mut weights = Vec::new();
    for (machine, node) in machines.iter().zip(draft.nodes(&machines)) {
        draft.role(*machine, "mysql", "group member");
        let weight = (draft.files_of(*machine)).and_then(|host| own(host, "member_weight"));
        let weight = weight.and_then(|item| {
            item.used("protocol.group.member_weight")
                .value
                .parse::<u8>()
                .ok()
        });
        weights.extend(weight.map(|weight| format!("{node} = {}", weight.min(100))));
    }
    draft.process("mysql", &machines);
    let name = draft.name("group");
    let mut protocol = draft.protocol(&name, "group_replication", &machines);
    parameters::write(&mut protocol, "group_replication", of);
    if !weights.is_empty() {
        protocol.put("member_weight", format!("{{ {} }}", weights.join(", ")), "");
    }
    draft.add(Part::Protocols, protocol.table);
    draft.person(
        &format!("any({name}.outside) or any({name}.blocked) and not any({name}.online)"),
        &name,
        "recover",
    );
    draft.backends.push(Backend {
        reads: Some(format!("{name}.readable")),
        healthy: format!("{name}.primary"),
        ..Backend::new(
            "database",
            hosts
                .first()
                .map_or(3306, |host| port(&site.hosts[*host], 3306)),
            machines,
            "mysql",
            format!("{name}.writable"),
        )
    });
}

fn own_names(host: &Host) -> Vec<&str> {
    let groups = host.items("mysql");
    groups
        .filter_map(|group| group.get("group_replication_local_address"))
        .map(|item| item.value.as_str())
        .collect()
}
