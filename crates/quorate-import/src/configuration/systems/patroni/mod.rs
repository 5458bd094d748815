//! PostgreSQL with Patroni, and the store that it names.

use super::descriptor::{Program, Script, System};
use super::haproxy::looks_for_postgres;
use super::parameters;
use super::{etcd, postgresql};
use crate::configuration::draft::{Backend, Draft, Part, Protocol, quoted};
use crate::configuration::item::Item;
use crate::configuration::machines::{is_address, is_distinctive, port_of};
use crate::configuration::site::{File, Host};
use crate::configuration::syntax::shape::contains_any;
use crate::sort::Sort;
use std::collections::BTreeMap;

mod container;
mod entry;
mod stored;

pub const SYSTEM: System = System {
    write,
    refine: stored::apply,
    finish: entry::write,
    supersedes: &["postgresql"],
    own_names,
    instance,
    from_container: container::files,
    check_script,
    programs: &[Program {
        units: &["patroni"],
        restart: "on-failure",
        start: "3s",
        ..Program::named("patroni")
    }],
    ..System::named("patroni")
};

/// A setting that is kept in the store. Those of PostgreSQL in the file itself win; only old
/// releases read the others there.
fn dynamic<'a>(host: &'a Host, path: &[&str]) -> Option<&'a Item> {
    let (stored, own) = (
        host.setting("patroni", &[&["bootstrap", "dcs"], path].concat()),
        host.setting("patroni", path),
    );
    if path[0] == "postgresql" {
        own.or(stored)
    } else {
        let is_current = [["bootstrap", "dcs"], ["postgresql", "authentication"]]
            .iter()
            .any(|path| host.setting("patroni", path).is_some());
        stored.or(own.filter(|_| !is_current))
    }
}

/// Writes a cluster for each scope and Citus group. Standby clusters follow the first.
fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let hosts = site.with("patroni").map(|(at, _)| at);
    let (mut standby, mut main): (Vec<usize>, Vec<usize>) =
        hosts.partition(|at| dynamic(&site.hosts[*at], &["standby_cluster"]).is_some());
    if main.is_empty() {
        main = std::mem::take(&mut standby);
    }
    let said = |at: usize, path: &[&str]| {
        site.hosts[at]
            .setting("patroni", path)
            .map(|item| &item.used("protocol.postgresql.on").value)
    };
    let usual = main.iter().find_map(|at| said(*at, &["scope"]));
    let mut clusters: BTreeMap<_, Vec<usize>> = BTreeMap::new();
    for at in main {
        clusters
            .entry((
                said(at, &["scope"]).or(usual),
                said(at, &["citus", "group"]),
            ))
            .or_default()
            .push(at);
    }
    let is_only = clusters.len() < 2;
    if !is_only {
        draft.assume_about("patroni-scopes", clusters.len());
    }
    let sections = site.items("haproxy");
    let asks_rest_api = sections
        .flat_map(|one| &one.items)
        .any(|line| line.text("port") == Some("8008") || line.value.contains("port 8008"));
    let has_other_manager = site
        .with("repmgr")
        .chain(site.with("postgresql").filter(|(_, host)| {
            !asks_rest_api || host.files.iter().any(|file| file.root.is_in_container)
        }))
        .next()
        .is_some();
    if clusters.is_empty()
        && !has_other_manager
        && let Some((at, _)) = site
            .with("haproxy")
            .find(|(_, host)| looks_for_postgres(host))
    {
        write_cluster(draft, at, &[], &[], true);
    }
    for main in clusters.into_values() {
        // Often only the member that creates the cluster has its settings.
        let first = main.iter().find(|at| {
            site.hosts[**at]
                .setting("patroni", &["bootstrap", "dcs"])
                .is_some()
        });
        write_cluster(
            draft,
            *first.unwrap_or(&main[0]),
            &main,
            &std::mem::take(&mut standby),
            is_only,
        );
    }
}

/// Whether an address is to be filled in, as in `x.x.x.x:5432` or `NODE_IP:5432`.
fn is_blank(address: &str) -> bool {
    let address = address.to_lowercase();
    contains_any(
        &address,
        &["x.x", "xxx", ".x:", "_ip", "-ip:", "ip_", "your"],
    )
}

/// The machines of the members on `hosts`, and of those that only HAProxy names.
fn members(draft: &mut Draft<'_>, hosts: &[usize], is_only: bool) -> Vec<usize> {
    let site = draft.site;
    let is_container = |at: &usize| {
        site.started()
            .any(|(_, one)| one.name == site.hosts[*at].name)
    };
    let has_address = |at: &usize| {
        own_names(&site.hosts[*at])
            .iter()
            .any(|name| port_of(name).is_some() && is_distinctive(name) && !is_blank(name))
    };
    let unnamed: Vec<usize> = hosts
        .iter()
        .copied()
        .filter(|at| !is_container(at) && !has_address(at))
        .collect();
    let mut named = if is_only {
        postgresql::evidence::balanced_servers(draft, &unnamed)
    } else {
        Vec::new()
    };
    let mut machines: Vec<usize> = hosts
        .iter()
        .flat_map(|at| draft.running(*at, "patroni"))
        .collect();
    let are_containers = !hosts.is_empty() && hosts.iter().all(is_container);
    // Where HAProxy misses a member, its other servers may be that member under another address.
    let is_complete = machines.iter().all(|one| named.contains(one)) && !are_containers;
    named.retain(|one| !machines.contains(one));
    if is_complete {
        machines.append(&mut named);
    }
    machines.order();
    machines.dedup();
    if is_only && let Some(stated) = draft.stated_members("patroni", &machines) {
        return stated;
    }
    for at in hosts {
        let name = &site.hosts[*at].name;
        if site
            .started()
            .any(|(_, one)| one.name == *name && container::is_plain_postgres(one))
        {
            draft.assume_about("patroni-not-in-image", name);
            let machines = draft.running(*at, "patroni");
            draft.mark_guessed(&machines, "patroni");
        }
    }
    if !named.is_empty() {
        draft.assume_that("patroni-other-servers");
    } else if hosts.is_empty() {
        draft.assume_that("patroni-from-check");
        draft.mark_guessed(&machines, "patroni");
    } else if machines.len() == 1 && is_only && are_containers {
        draft.assume_that("patroni-alone");
    } else if machines.len() == 1 && is_only {
        return guess_members(draft, hosts[0], machines[0]);
    } else if is_only && postgresql::evidence::add_listed(draft, &mut machines, hosts[0], "patroni")
    {
        draft.assume_about("members-from-status", "patroni");
    }
    machines
}

/// The members of a cluster of which one file is known.
fn guess_members(draft: &mut Draft<'_>, host: usize, own: usize) -> Vec<usize> {
    let section = store_section(draft, draft.host(host));
    let known = draft
        .backends
        .iter()
        .find(|one| section.starts_with(&one.process));
    let store = known
        .map(|one| one.machines.clone())
        .unwrap_or_else(|| asked_servers(draft, section, &[host]));
    let names = own_names(draft.host(host));
    // A member that asks etcd on its own machine runs beside one of its servers.
    if section.starts_with("etcd")
        && store.len() > 1
        && !draft.takes_part(own)
        && !names.iter().any(|name| is_address(name))
        && asked_servers(draft, section, &[host])
            .iter()
            .all(|one| *one == own)
    {
        draft.machines.absorb(store[0], own);
    }
    let machines = match postgresql::evidence::members(draft, host, &names, &store) {
        Some((machines, kind)) => {
            draft.assume_about("patroni-members-from", kind);
            machines
        }
        None => {
            draft.assume_that("patroni-replica");
            vec![own, draft.machines.invent("replica")]
        }
    };
    for machine in machines.iter().filter(|one| **one != own) {
        draft.mark_guessed(&[*machine], "patroni");
        draft.mark_guessed(&[*machine], "postgres");
    }
    machines
}

/// Writes one cluster with the settings of the host `first`.
fn write_cluster(
    draft: &mut Draft<'_>,
    first: usize,
    main: &[usize],
    standby: &[usize],
    is_only: bool,
) {
    let site = draft.site;
    let standby_section = |at: usize| dynamic(&site.hosts[at], &["standby_cluster"]);
    let machines = members(draft, &[main, standby].concat(), is_only);
    draft.process("patroni", &machines);
    draft.process("postgres", &machines);
    let (host, name) = (&site.hosts[first], draft.name("postgresql"));
    let mut protocol = draft.protocol(&name, "patroni", &machines);
    protocol.put("release", quoted("4.1"), "assumed");
    let section = store_section(draft, host);
    if section != "raft" {
        protocol.put("dcs", quoted(section), "");
    }
    let store = write_store(draft, section, main);
    protocol.put("store", quoted(&store), "");
    let mut follows = Vec::new();
    for at in standby {
        follows.extend(draft.running(*at, "patroni"));
    }
    follows.retain(|machine| machines.contains(machine));
    let is_apart = (1..machines.len()).contains(&follows.len());
    let described = standby.first().and_then(|at| standby_section(*at));
    if let Some(item) = described.filter(|_| is_apart) {
        protocol.from("standby_cluster.on", quoted(&draft.set(&follows)), item);
        draft.roles(&follows, "patroni", "standby cluster");
        let own = write_store(draft, section, standby);
        if own != store {
            protocol.put("standby_cluster.store", quoted(&own), "");
        }
        if let Some(slot) = item
            .get("primary_slot_name")
            .filter(|_| archive(host).is_none())
        {
            protocol.from(
                "standby_cluster.primary_slot_name",
                quoted(&slot.value),
                slot,
            );
        }
        draft.assume_that("patroni-standby");
    }
    parameters::write(&mut protocol, "patroni", |name| {
        match Vec::from_iter(name.split('/'))[..] {
            [.., "restore_command"] => archive(host),
            ref path @ ["watchdog", _] => host.setting("patroni", path),
            ref path => dynamic(host, path),
        }
    });
    if archive(host).is_none() && site.has("patroni") {
        protocol.put("archive", "false", "no restore_command");
    }
    write_tags(draft, &mut protocol, &machines);
    write_priorities(draft, &mut protocol, &machines);
    let parameter = |key: &str| {
        dynamic(host, &["postgresql", "parameters", key]).or_else(|| postgresql::setting(host, key))
    };
    postgresql::standbys(
        draft,
        &mut protocol,
        &machines,
        parameter("synchronous_standby_names"),
        parameter("synchronous_commit"),
    );
    parameters::write(&mut protocol, "postgresql", parameter);
    if let Some(item) = dynamic(host, &["standby_cluster"]) {
        item.used(format!("protocol.{name}"));
        draft.assume_that("patroni-only-standby");
    }
    draft.add(Part::Protocols, protocol.table);
    draft.person(
        &format!("any({name}.broken) and any({name}.primary)"),
        &name,
        "reinit",
    );
    let port = ["connect_address", "listen"]
        .iter()
        .find_map(|key| port_of(&host.setting("patroni", &["postgresql", key])?.value));
    draft.add_backend_with_host_list(Backend {
        reads: Some(format!("{name}.readable")),
        healthy: format!("{name}.leader"),
        ..Backend::new(
            "postgresql",
            port.unwrap_or(5432),
            machines,
            "patroni",
            format!("{name}.writable"),
        )
    });
}

/// The store that a host names, or else the one that the files describe.
fn store_section(draft: &Draft<'_>, host: &Host) -> &'static str {
    let named = container::STORES
        .into_iter()
        .find(|key| host.setting("patroni", &[key]).is_some());
    let known = container::STORES
        .into_iter()
        .find(|key| draft.backends.iter().any(|one| one.process == *key));
    named.or(known).unwrap_or("etcd")
}

/// The servers of the store that these hosts name.
fn asked_servers(draft: &mut Draft<'_>, section: &str, hosts: &[usize]) -> Vec<usize> {
    let site = draft.site;
    let mut asked = Vec::new();
    for place in hosts {
        let said = site.hosts[*place]
            .setting("patroni", &[section])
            .into_iter()
            .flat_map(|store| &store.items);
        let keys = ["hosts", "host", "url", "self_addr", "partner_addrs"];
        let lists = said
            .filter(|item| keys.contains(&item.key.as_str()) && !item.value.contains(['$', '{']));
        asked.extend(etcd::members(draft, lists, *place));
    }
    asked.order();
    asked.dedup();
    asked
}

/// Whether these machines have files, none of which is of etcd or of a proxy that may lead to it.
fn lack_etcd(draft: &Draft<'_>, machines: &[usize]) -> bool {
    let lacks = |host: &Host| !host.has("etcd") && !host.has("haproxy");
    !machines.is_empty() && (machines.iter()).all(|one| draft.files_of(*one).is_some_and(lacks))
}

/// The signal of the store that these hosts ask. It is written unless its own files have done that.
fn write_store(draft: &mut Draft<'_>, section: &str, hosts: &[usize]) -> String {
    let (site, program) = (draft.site, section.trim_end_matches('3'));
    let mut asked = asked_servers(draft, section, hosts);
    let mut known = draft.backends.iter().filter(|one| one.process == program);
    let exact = known
        .clone()
        .find(|one| asked.iter().any(|it| one.machines.contains(it)));
    // Clients may reach it through an agent or a proxy.
    let is_described = program != "etcd" || site.has(program) || asked.len() < 2;
    let is_doubtful = program == "etcd"
        && asked.len()
            > exact
                .or(known.clone().next())
                .map_or(0, |one| one.machines.len());
    let is_astray = program == "etcd" && exact.is_none() && lack_etcd(draft, &asked);
    // Only the client of etcd discovers other members, and `use_proxies` turns that off.
    let keeps_to_list = |at: &usize| {
        let proxies = site.hosts[*at].setting("patroni", &[section, "use_proxies"]);
        ["consul", "zookeeper"].contains(&program) || proxies.is_some_and(Item::is_on)
    };
    // A lone file may stand for members that each ask their local server.
    let is_limited = hosts.iter().all(keeps_to_list)
        && exact.is_some_and(|one| {
            asked.len() < one.machines.len().min(hosts.len())
                && asked.iter().all(|it| one.machines.contains(it))
        });
    if let Some(store) = exact
        .or(known.next().filter(|_| is_described))
        .map(|one| one.writes.clone())
    {
        if is_astray && draft.stated_members(program, &[]).is_none() {
            let names = Vec::from_iter(
                asked
                    .iter()
                    .map(|one| draft.machines.get(*one).name.clone()),
            );
            draft.assume_about("patroni-store-elsewhere", names.join(", "));
        } else if is_doubtful && draft.stated_members(program, &[]).is_none() {
            draft.assume_that("etcd-members");
        }
        if is_limited {
            return format!("{store} & {}", draft.set(&asked));
        }
        return store;
    }
    // Consul is asked through local agents, which have no vote.
    if program == "consul" {
        asked.retain(|one| hosts.iter().all(|at| draft.machines.of_host(*at) != *one));
    }
    let stated = draft
        .stated_members(program, &asked)
        .filter(|_| program != "kubernetes");
    if program == "kubernetes" {
        draft.assume_that("patroni-store");
        return "net.clients".to_owned();
    } else if stated.is_none() && asked.is_empty() {
        if let Some(host) = hosts.first() {
            asked = postgresql::evidence::named_after(draft, program, *host);
        }
        if asked.is_empty() {
            draft.assume_about("patroni-store-unknown", program);
            return "net.clients".to_owned();
        }
        draft.assume_about("patroni-store-by-name", program);
        draft.mark_guessed(&asked, program);
    } else if stated.is_none() && program != "raft" && (asked.len() < 3 || program == "consul") {
        draft.assume_about("patroni-store-members", program);
        draft.mark_guessed(&asked, program);
    }
    etcd::write_store(draft, program, stated.unwrap_or(asked), &|_| None)
}

/// The command with which replicas fetch WAL from an archive.
fn archive(host: &Host) -> Option<&Item> {
    ["recovery_conf", "parameters"]
        .into_iter()
        .find_map(|section| dynamic(host, &["postgresql", section, "restore_command"]))
        .or_else(|| postgresql::setting(host, "restore_command"))
}

fn write_tags(draft: &mut Draft<'_>, protocol: &mut Protocol, members: &[usize]) {
    let site = draft.site;
    for (tag, priority) in [
        ("nofailover", Some("failover_priority")),
        ("nosync", Some("sync_priority")),
        ("noloadbalance", None),
    ] {
        let (mut tagged, mut place) = (Vec::new(), None);
        for (at, host) in site.with("patroni") {
            let said = |tag| host.setting("patroni", &["tags", tag]);
            // The tag itself wins over a priority that contradicts it.
            let no_priority = priority
                .and_then(said)
                .filter(|item| said(tag).is_none() && item.number().is_some_and(|it| it <= 0.0));
            if let Some(item) = said(tag).filter(|item| item.is_on()).or(no_priority) {
                tagged.extend(draft.running(at, "patroni"));
                place = Some(item);
            }
        }
        tagged.retain(|machine| members.contains(machine));
        // A file that stands for all members is not that of their primary.
        if let Some(item) = place.filter(|_| (1..members.len()).contains(&tagged.len())) {
            protocol.from(&format!("tags.{tag}"), quoted(&draft.set(&tagged)), item);
            tagged
                .iter()
                .filter(|_| tag == "nofailover")
                .for_each(|one| draft.role(*one, "patroni", tag));
        }
    }
}

/// The tags that have a value for each member.
fn write_priorities(draft: &mut Draft<'_>, protocol: &mut Protocol, members: &[usize]) {
    let site = draft.site;
    for tag in ["failover_priority", "sync_priority", "replicatefrom"] {
        let (mut entries, mut place) = (Vec::new(), None);
        for (at, host) in site.with("patroni") {
            let Some(item) = host.setting("patroni", &["tags", tag]) else {
                continue;
            };
            let value = if tag == "replicatefrom" {
                let is_named = |(_, other): &(usize, &Host)| {
                    let name = other.setting("patroni", &["name"]);
                    name.is_some_and(|name| name.value == item.value)
                };
                let source = site.with("patroni").find(is_named);
                let source = source.map_or(Vec::new(), |(at, _)| draft.running(at, "patroni"));
                let source = Vec::from_iter(source.into_iter().filter(|it| members.contains(it)));
                draft.nodes(&source).first().map(|name| quoted(name))
            } else {
                let priority = item.value.parse::<i32>().ok();
                priority.filter(|it| *it > 1).map(|it| it.to_string())
            };
            let mut own = draft.running(at, "patroni");
            own.retain(|machine| members.contains(machine));
            if let Some(value) = value.filter(|_| own.len() < members.len()) {
                entries.extend(
                    draft
                        .nodes(&own)
                        .iter()
                        .map(|node| format!("{node} = {value}")),
                );
                item.used(format!("{}.tags.{tag}", protocol.table.header()));
                place = Some(item);
            }
        }
        if let Some(item) = place.filter(|_| !entries.is_empty()) {
            let table = format!("{{ {} }}", entries.join(", "));
            protocol.from(&format!("tags.{tag}"), table, item);
        }
    }
}

fn instance(file: &File) -> Option<String> {
    let paths = [&["name"][..], &["postgresql", "connect_address"]];
    let values = paths
        .iter()
        .filter_map(|path| Some(file.root.below(path)?.value.as_str()));
    let values: Vec<&str> = values.filter(|value| !value.contains(['$', '{'])).collect();
    (file.format.name == "patroni" && !values.is_empty()).then(|| values.join(" "))
}

fn own_names(host: &Host) -> Vec<&str> {
    let paths = [
        &["name"][..],
        &["postgresql", "connect_address"],
        &["restapi", "connect_address"],
        &["raft", "self_addr"],
    ];
    paths
        .iter()
        .filter_map(|path| Some(host.setting("patroni", path)?.value.as_str()))
        .filter(|name| !name.to_lowercase().contains("x.x"))
        .collect()
}

/// A script that asks the REST API, or for a role, passes on the leader.
fn check_script(draft: &mut Draft<'_>, script: &Script<'_>) -> Option<String> {
    const REST_PORT: u16 = 8008;
    if script.port != Some(REST_PORT) && !script.mentions(&["leader", "primary", "master"]) {
        return None;
    }
    let mut databases = draft.backends.iter();
    let database =
        databases.find(|one| one.process == "patroni" && script.runs_on(&one.machines))?;
    Some(database.healthy.clone())
}
