//! PostgreSQL with Patroni, and the store that it names.

use super::descriptor::{Program, Script, System};
use super::haproxy::looks_for_postgres;
use super::{etcd, postgresql};
use crate::configuration::amount;
use crate::configuration::draft::{Backend, Draft, Part, Protocol, quoted};
use crate::configuration::item::Item;
use crate::configuration::site::Host;

pub const SYSTEM: System = System {
    write,
    supersedes: &["postgresql"],
    own_names,
    check_script,
    programs: &[Program {
        units: &["patroni"],
        restart: "on-failure",
        start: "3s",
        ..Program::named("patroni")
    }],
    ..System::named("patroni")
};

/// A setting that is kept in the store. Those of PostgreSQL in the file itself win; old releases have
/// the others there.
fn dynamic<'a>(host: &'a Host, path: &[&str]) -> Option<&'a Item> {
    let (stored, own) = (
        host.setting("patroni", &[&["bootstrap", "dcs"], path].concat()),
        host.setting("patroni", path),
    );
    if path[0] == "postgresql" {
        own.or(stored)
    } else {
        stored.or(own)
    }
}

/// Writes the members, if there are any.
fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let hosts: Vec<usize> = site.with("patroni").map(|(at, _)| at).collect();
    let asked = site
        .with("haproxy")
        .find(|(_, host)| looks_for_postgres(host));
    let Some(first) = hosts.first().copied().or(asked.map(|(at, _)| at)) else {
        return;
    };
    let mut machines = servers(draft);
    for host in hosts {
        // A file that belongs to no host is that of all members.
        if machines.is_empty() || !site.hosts[host].name.is_empty() {
            machines.extend(draft.running(host, "patroni"));
        }
    }
    machines.sort_unstable();
    machines.dedup();
    if machines.len() == 1 {
        draft.assume_that("patroni-replica");
        machines.push(draft.machines.invent("replica"));
    }
    draft.process("patroni", &machines);
    draft.process("postgres", &machines);
    let (host, name) = (&site.hosts[first], draft.name("postgresql"));
    let mut protocol = draft.protocol(&name, "patroni", &machines);
    protocol.put("release", quoted("4.1"), "assumed");
    write_store(draft, &mut protocol, first);
    write_settings(&mut protocol, host);
    write_tags(draft, &mut protocol, &machines);
    let parameter = |key| {
        dynamic(host, &["postgresql", "parameters", key]).or_else(|| postgresql::setting(host, key))
    };
    postgresql::standbys(
        draft,
        &mut protocol,
        &machines,
        parameter("synchronous_standby_names"),
        parameter("synchronous_commit"),
    );
    protocol.time(
        "link_timeout",
        parameter("wal_sender_timeout").filter(|item| item.seconds() != Some(0.0)),
    );
    if let Some(item) = dynamic(host, &["standby_cluster"]) {
        item.used(format!("protocol.{name}"));
        draft.assume_that("patroni-standby");
    }
    draft.add(Part::Protocols, protocol.table);
    draft.person(
        &format!("any({name}.broken) and any({name}.primary)"),
        &name,
        "reinit",
    );
    draft.backends.push(Backend {
        reads: Some(format!("{name}.readable")),
        healthy: format!("{name}.leader"),
        ..Backend::new(
            "postgresql",
            5432,
            machines,
            "patroni",
            format!("{name}.writable"),
        )
    });
}

/// The store that has files of its own, or else the members that Patroni asks.
fn write_store(draft: &mut Draft<'_>, protocol: &mut Protocol, first: usize) {
    let site = draft.site;
    let stores = ["etcd3", "etcd", "consul", "zookeeper", "kubernetes"];
    let section = stores
        .into_iter()
        .find(|key| site.hosts[first].setting("patroni", &[key]).is_some())
        .unwrap_or("etcd");
    let program = section.trim_end_matches('3');
    protocol.put("dcs", quoted(program), "");
    let store = etcd::known(draft)
        .filter(|_| program == "etcd")
        .or_else(|| {
            let mut members = Vec::new();
            for (place, host) in site.with("patroni") {
                let said = host
                    .setting("patroni", &[section])
                    .into_iter()
                    .flat_map(|store| &store.items);
                members.extend(etcd::members(
                    draft,
                    said.filter(|item| ["hosts", "host", "url"].contains(&item.key.as_str())),
                    place,
                ));
            }
            if program == "consul" {
                draft.assume_that("patroni-consul");
                members = (0..3).map(|_| draft.machines.invent("consul")).collect();
            }
            (!members.is_empty() && program != "kubernetes")
                .then(|| etcd::write_store(draft, program, members, &|_| None))
        });
    if store.is_none() {
        draft.assume_that("patroni-store");
    }
    protocol.put(
        "store",
        quoted(store.as_deref().unwrap_or("net.clients")),
        "",
    );
}

fn write_settings(protocol: &mut Protocol, host: &Host) {
    let said = |key| dynamic(host, &[key]);
    for key in ["ttl", "loop_wait", "retry_timeout"] {
        protocol.time(key, said(key));
    }
    protocol.time(
        "primary_start_timeout",
        said("primary_start_timeout").or(said("master_start_timeout")),
    );
    if let Some(item) = said("maximum_lag_on_failover")
        && let Ok(bytes) = item.value.parse::<u64>()
    {
        protocol.from(
            "maximum_lag_on_failover",
            quoted(&format!("{bytes}B")),
            item,
        );
    }
    match said("synchronous_mode") {
        Some(item) if item.value == "quorum" => {
            protocol.from("synchronous_mode", quoted("quorum"), item)
        }
        item => protocol.flag("synchronous_mode", item),
    };
    protocol.number("synchronous_node_count", said("synchronous_node_count"));
    for key in ["synchronous_mode_strict", "failsafe_mode", "pause"] {
        protocol.flag(key, said(key));
    }
    for key in [
        "use_pg_rewind",
        "remove_data_directory_on_diverged_timelines",
    ] {
        protocol.flag(key, dynamic(host, &["postgresql", key]));
    }
    let modes = [
        ("off", "off"),
        ("false", "off"),
        ("automatic", "automatic"),
        ("required", "required"),
    ];
    protocol.word(
        "watchdog.mode",
        host.setting("patroni", &["watchdog", "mode"]),
        &modes,
    );
    match host.setting("patroni", &["watchdog", "safety_margin"]) {
        Some(item) if item.value == "-1" => {
            let half = said("ttl").and_then(Item::seconds).unwrap_or(30.0) / 2.0;
            protocol.from(
                "watchdog.safety_margin",
                quoted(&amount::written(half)),
                item,
            )
        }
        item => protocol.time("watchdog.safety_margin", item),
    };
}

fn write_tags(draft: &mut Draft<'_>, protocol: &mut Protocol, members: &[usize]) {
    let site = draft.site;
    for tag in ["nofailover", "nosync", "noloadbalance"] {
        let (mut tagged, mut place) = (Vec::new(), None);
        for (at, host) in site.with("patroni") {
            let said = |tag| host.setting("patroni", &["tags", tag]);
            let no_priority =
                said("failover_priority").filter(|item| tag == "nofailover" && item.value == "0");
            if let Some(item) = said(tag).filter(|item| item.is_on()).or(no_priority) {
                tagged.extend(draft.running(at, "patroni"));
                place = Some(item);
            }
        }
        tagged.retain(|machine| members.contains(machine));
        // A file that stands for all members is not that of their primary.
        if let Some(item) = place.filter(|_| (1..members.len()).contains(&tagged.len())) {
            protocol.from(&format!("tags.{tag}"), quoted(&draft.set(&tagged)), item);
        }
    }
}

/// Members that only HAProxy names.
fn servers(draft: &mut Draft<'_>) -> Vec<usize> {
    let site = draft.site;
    let mut found = Vec::new();
    for (place, host) in site.with("haproxy") {
        let servers = host
            .items("haproxy")
            .flat_map(|section| section.all("server"));
        for server in servers.filter(|server| server.value.ends_with(":5432")) {
            found.push(draft.machines.meet(&server.value, place));
        }
    }
    found
}

fn own_names(host: &Host) -> Vec<&str> {
    let names = host.items("patroni").flat_map(|item| {
        [
            Some(item).filter(|item| item.key == "name"),
            item.get("connect_address"),
        ]
    });
    names.flatten().map(|item| item.value.as_str()).collect()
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
