//! Pgpool-II: a proxy that follows the primary, and may promote a standby.

use crate::configuration::container::Container;
use crate::configuration::draft::{Address, Backend, Draft, Part, Protocol, Proxy, quoted};
use crate::configuration::formats::postgresql::PGPOOL;
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::site::{File, Host};
use crate::configuration::systems::descriptor::{Program, Role, System};
use crate::configuration::systems::pools::behind;
use crate::sort::Sort;
use std::collections::{BTreeMap, BTreeSet};

pub const SYSTEM: System = System {
    write,
    from_container,
    own_names: |host| Vec::from_iter(setting(host, "wd_hostname").map(|item| item.value.as_str())),
    programs: &[Program {
        units: &["pgpool", "pgpool2"],
        start: "1s",
        role: Role::Balancer,
        ..Program::named("pgpool")
    }],
    ..System::named("pgpool")
};

/// Numbered settings, such as `backend_hostname0`, are read up to this number.
const MAX_NUMBER: usize = 128;
/// Settings with their variables and defaults in Bitnami's image.
const BITNAMI: [(&str, &str, &str); 5] = [
    ("port", "PGPOOL_PORT_NUMBER", "5432"),
    ("health_check_period", "PGPOOL_HEALTH_CHECK_PERIOD", "30"),
    ("health_check_timeout", "PGPOOL_HEALTH_CHECK_TIMEOUT", "10"),
    (
        "health_check_max_retries",
        "PGPOOL_HEALTH_CHECK_MAX_RETRIES",
        "5",
    ),
    (
        "health_check_retry_delay",
        "PGPOOL_HEALTH_CHECK_RETRY_DELAY",
        "5",
    ),
];

fn from_container(container: &Container) -> Vec<File> {
    let mut items = Vec::new();
    // The servers may share an environment file with it.
    if container.runs("postgresql") && !container.runs("pgpool")
        || container.is_other_than("pgpool")
    {
        return Vec::new();
    }
    if let Some(list) = container.first_variable(&["PGPOOL_BACKEND_NODES", "PGPOOL_BACKENDS"]) {
        for (number, node) in list
            .value
            .split([',', ';'])
            .at_most(MAX_NUMBER, "Pgpool backends")
            .enumerate()
        {
            let keys = ["hostname", "port", "weight", "data_directory", "flag"];
            for (key, value) in keys.iter().zip(node.trim().split(':').skip(1)) {
                items.push(Item::at(
                    &format!("backend_{key}{number}"),
                    value,
                    &list.place,
                ));
            }
        }
        items.extend(container.settings(&BITNAMI));
    }
    items.extend(container.environment.iter().filter_map(|item| {
        let key = item.key.strip_prefix("PGPOOL_PARAMS_")?.to_lowercase();
        Some(Item::at(&key, &item.value, &item.place))
    }));
    Vec::from_iter((!items.is_empty()).then(|| container.file(&PGPOOL, items)))
}

fn setting<'a>(host: &'a Host, key: &str) -> Option<&'a Item> {
    host.setting("pgpool", &[key])
        .filter(|item| !item.value.is_empty())
}

fn numbered<'a>(host: &'a Host, key: &'a str) -> impl Iterator<Item = (usize, &'a Item)> {
    (0..MAX_NUMBER)
        .filter_map(move |number| Some((number, setting(host, &format!("{key}{number}"))?)))
}

/// The database servers of the Pgpool on a host, of which `databases` have files.
pub fn servers(draft: &mut Draft<'_>, place: usize, databases: &[usize]) -> Vec<usize> {
    let host = draft.host(place);
    let endpoint = |(number, name): (usize, &Item)| {
        let port =
            setting(host, &format!("backend_port{number}")).map_or("5432", |item| &item.value);
        format!("{}:{port}", name.used("protocol.pgpool.servers").value)
    };
    let endpoints: Vec<String> = numbered(host, "backend_hostname").map(endpoint).collect();
    let endpoints: Vec<&str> = endpoints.iter().map(String::as_str).collect();
    draft.machines.meet_all(&endpoints, databases);
    draft.instances_at(&endpoints, place)
}

/// The command with which Pgpool promotes a standby.
pub fn promotion(host: &Host) -> Option<&Item> {
    let is_allowed =
        setting(host, "backend_flag0").is_none_or(|flag| !flag.value.contains("DISALLOW"));
    let acts = |item: &Item| {
        let program = item.words().next().and_then(|path| path.rsplit('/').next());
        program.is_some_and(|name| !["echo", "true", "logger"].contains(&name))
    };
    setting(host, "failover_command").filter(|item| is_allowed && acts(item))
}

/// Writes the health check under a model's keys for its interval, timeout and number of failures.
pub fn write_check(protocol: &mut Protocol, host: &Host, [interval, timeout, failures]: [&str; 3]) {
    let positive = |key| setting(host, key).filter(|item| item.number() > Some(0.0));
    protocol.time(
        interval,
        positive("health_check_retry_delay")
            .filter(|_| positive("health_check_max_retries").is_some())
            .or(positive("health_check_period")),
    );
    protocol.time(timeout, positive("health_check_timeout"));
    if let Some(item) = setting(host, "health_check_max_retries")
        && let Ok(retries) = item.value.parse::<u8>()
    {
        protocol.from(failures, (u32::from(retries) + 1).to_string(), item);
    }
}

fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    // The hosts of the proxies, by their servers.
    let mut groups = BTreeMap::<_, Vec<usize>>::new();
    for (place, _) in site.with("pgpool") {
        let all = BTreeSet::from_iter(servers(draft, place, &[]));
        groups.entry(Vec::from_iter(all)).or_default().push(place);
    }
    for (all, hosts) in groups.into_iter().filter(|(all, _)| !all.is_empty()) {
        let host = draft.host(hosts[0]);
        let mut machines = Vec::new();
        let has_watchdog = setting(host, "use_watchdog").is_some_and(Item::is_on);
        if has_watchdog {
            let peers = numbered(host, "hostname").chain(numbered(host, "other_pgpool_hostname"));
            let peers = setting(host, "wd_hostname")
                .into_iter()
                .chain(peers.map(|(_, item)| item));
            let peers: Vec<&str> = peers
                .map(|item| item.used("protocol.pgpool.on").value.as_str())
                .collect();
            machines = draft.machines.meet_all(&peers, &hosts);
        }
        machines.extend(
            hosts
                .iter()
                .flat_map(|place| draft.running(*place, "pgpool")),
        );
        machines.order();
        machines.dedup();
        let machines = draft
            .stated_members("pgpool", &machines)
            .unwrap_or(machines);
        draft.process("pgpool", &machines);
        let is_behind = |one: &&Backend| {
            one.name == "postgresql" && all.iter().any(|it| one.machines.contains(it))
        };
        let known = draft.backends.iter().find(is_behind).cloned();
        let work = known.unwrap_or_else(|| behind(draft, "postgresql", 5432, &all));
        draft.process("postgres", &all);
        let name = draft.name("pgpool");
        let mut protocol = draft.protocol(&name, "router", &machines);
        protocol.put("process", quoted("pgpool"), "");
        protocol.put("servers", quoted(&draft.set(&all)), "");
        protocol.put("primary", quoted(&work.healthy), "");
        if let Some(item) =
            setting(host, "health_check_period").filter(|item| item.number() > Some(0.0))
        {
            protocol.from("monitors", "true", item);
            if setting(host, "health_check_max_retries").is_some() {
                protocol.put("silent_timeout", quoted(""), "its health check decides");
            }
            write_check(
                &mut protocol,
                host,
                ["retry", "check_timeout", "failed_checks"],
            );
        }
        draft.assume_that("pgpool-reattach");
        draft.add(Part::Protocols, protocol.table);
        let needs = has_watchdog
            .then(|| write_watchdog(draft, host, &machines))
            .flatten();
        let port = setting(host, "port").map_or("9999", |item| &item.value);
        let mut binds = vec![format!("*:{port}")];
        // A pool with PostgreSQL's health check counts as one on its usual port.
        if !machines.iter().any(|one| all.contains(one)) {
            binds.push("*:5432".to_owned());
        }
        draft.proxies.push(Proxy {
            binds,
            needs,
            ..Proxy::router(name, machines, work)
        });
    }
}

/// Writes the watchdog's virtual IP, and returns the quorum without which its holder releases it.
fn write_watchdog(draft: &mut Draft<'_>, host: &Host, machines: &[usize]) -> Option<String> {
    let Some(address) = setting(host, "delegate_ip").filter(|_| machines.len() > 1) else {
        draft.assume_that("pgpool-watchdog");
        return None;
    };
    let (name, signal) = (draft.name("watchdog"), draft.name("delegate_ip"));
    let mut protocol = draft.protocol(&name, "keepalived", machines);
    protocol.put("process", quoted("pgpool"), "");
    protocol.from("address", quoted(&signal), address);
    protocol.put("state.first", quoted("BACKUP"), "");
    protocol.put("nopreempt", "true", "the leader keeps its role");
    let deadtime = setting(host, "wd_heartbeat_deadtime").and_then(|item| {
        item.used(format!("protocol.{name}"))
            .value
            .parse::<u32>()
            .ok()
    });
    protocol.put(
        "down_timer_adverts",
        deadtime.unwrap_or(30).clamp(1, 100).to_string(),
        "wd_heartbeat_deadtime",
    );
    draft.add(Part::Protocols, protocol.table);
    draft.assume_that("pgpool-virtual-ip");
    draft.addresses.push(Address {
        signal,
        addresses: vec![address.value.clone()],
        machines: machines.to_vec(),
    });
    // Half of the votes sufficed before this setting existed, when peers were still `other_pgpool_hostname`.
    let accepts_half = setting(host, "enable_consensus_with_half_votes")
        .map_or(setting(host, "hostname0").is_none(), Item::is_on);
    let quorum = if accepts_half {
        machines.len().div_ceil(2)
    } else {
        machines.len() / 2 + 1
    };
    Some(format!(
        "count(proc.pgpool & {} & net.clients) >= {quorum}",
        draft.set(machines)
    ))
}
