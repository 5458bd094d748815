//! MaxScale: a monitor that may promote, and a router that follows it.

use super::descriptor::{Program, Role, System};
use super::mysql::members::{self, Cluster};
use super::mysql::options::candidates;
use super::mysql::routers::Router;
use super::mysql::topology::{self, Topology};
use super::mysql::{managed, routed, unmanaged};
use crate::configuration::draft::{Backend, Draft, Part, Proxy, quoted};
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::site::Host;
use crate::sort::Sort;

pub const SYSTEM: System = System {
    write,
    programs: &[Program {
        units: &["maxscale"],
        restart: "on-abort",
        start: "1s",
        role: Role::Balancer,
        ..Program::named("maxscale")
    }],
    ..System::named("maxscale")
};

/// The `master_conditions` that the model has rules for.
const CONDITIONS: [&str; 4] = [
    "connecting_slave",
    "connected_slave",
    "running_slave",
    "primary_monitor_master",
];

/// The limit on the monitors that are read.
pub(super) const MAX_MONITORS: usize = 64;

/// The replication that `mariadbmon` looks after.
fn replication(draft: &mut Draft<'_>, host: usize, monitor: &Item, topology: &Topology) -> Backend {
    let machines = &topology.machines;
    topology.start(draft, "mariadb");
    let name = draft.name("replication");
    monitor.used(format!("protocol.{name}"));
    let automatic = monitor
        .get("auto_failover")
        .filter(|item| item.is_on() || item.value == "safe");
    let mut protocol = draft.protocol(&name, "maxscale", machines);
    match automatic {
        Some(item) => protocol.from("managers", quoted("proc.maxscale"), item),
        None => protocol.put("needs_managers", "false", "auto_failover is off"),
    };
    protocol.put(
        "written",
        quoted(&format!("{name}.writable")),
        "MaxScale writes to one server",
    );
    protocol.time("monitor.interval", monitor.get("monitor_interval"));
    protocol.time("monitor.timeout", monitor.get("backend_connect_timeout"));
    protocol.time(
        "master_failure_timeout",
        monitor.get("master_failure_timeout"),
    );
    match monitor.get("failcount") {
        Some(item) if item.value == "0" => protocol.from("failcount", "1", item),
        item => protocol.number("failcount", item),
    };
    for key in ["auto_rejoin", "verify_master_failure"] {
        protocol.flag(key, monitor.get(key));
    }
    if automatic.is_some() {
        let locks = ["none", "majority_of_all", "majority_of_running"].map(|word| (word, word));
        let key = "cooperative_monitoring_locks";
        protocol.word(key, monitor.get(key), &locks);
        if let Some(item) = monitor.get("master_conditions") {
            // Other conditions make no difference to the model, or are not valid.
            let words = item.value.split(',').map(str::trim);
            let words = Vec::from_iter(words.filter(|word| CONDITIONS.contains(word)));
            protocol.from("master_conditions", quoted(&words.join(", ")), item);
        }
    }
    if let Some(item) = monitor.get("servers_no_promotion") {
        let addresses = routed::addresses(routed::listed(draft.host(host), Some(item)));
        let never = addresses.iter().filter_map(|who| draft.machines.find(who));
        let never: Vec<usize> = never.filter(|one| machines.contains(one)).collect();
        if !never.is_empty() {
            protocol.from("never_promoted", quoted(&draft.set(&never)), item);
        }
    }
    let backend = managed::offer(
        draft,
        &name,
        protocol,
        "mariadb",
        machines,
        automatic.is_some(),
    );
    Backend {
        healthy: backend.writes.clone(),
        ..backend
    }
}

/// The services that spread schemas over their targets.
fn shard_services(host: &Host) -> impl Iterator<Item = &Item> {
    host.items("maxscale")
        .filter(|item| item.text("router") == Some("schemarouter"))
        .at_most(MAX_MONITORS, "MaxScale sections of one type")
}

/// The servers that a service names directly, or through their monitor.
fn targets<'a>(host: &'a Host, service: &Item) -> Vec<&'a Item> {
    let monitor = host
        .items("maxscale")
        .find(|item| Some(item.name.as_str()) == service.text("cluster"));
    let list = monitor
        .unwrap_or(service)
        .get("servers")
        .or(service.get("targets"));
    list.map(|list| routed::listed(host, Some(list)))
        .unwrap_or_default()
}

/// The `members` that the services for writes, or those for replicas only, list. `None` unless they leave some out.
fn subset(
    draft: &mut Draft<'_>,
    host: &Host,
    members: &[usize],
    for_reads: bool,
) -> Option<Vec<usize>> {
    let services = routed::sections(host, "service")
        .at_most(MAX_MONITORS, "MaxScale sections of one type")
        .filter(|one| for_reads == (one.text("router_options") == Some("slave")));
    let servers = Vec::from_iter(services.flat_map(|one| targets(host, one)));
    let is_listed = |server: &&Item| servers.iter().any(|one| one.name == server.name);
    if routed::listed(host, None).iter().all(is_listed) {
        return None;
    }
    let machine = |server: &&Item| {
        draft
            .machines
            .find(server.text("address")?)
            .filter(|one| draft.takes_part(*one) || members.contains(one))
    };
    let listed = Vec::from_iter(servers.iter().map(machine));
    if listed.contains(&None) {
        draft.assume_that("maxscale-service-servers");
        return None;
    }
    let kept = Vec::from_iter(
        members
            .iter()
            .copied()
            .filter(|one| listed.contains(&Some(*one))),
    );
    (1..members.len()).contains(&kept.len()).then_some(kept)
}

/// The databases of some servers, each with the members that MaxScale uses. Missing ones are added.
fn databases(
    draft: &mut Draft<'_>,
    host: usize,
    monitor: Option<&Item>,
    servers: &[&Item],
    is_only: bool,
) -> Vec<(Backend, Vec<usize>)> {
    let (site, peers) = (draft.site, routed::addresses(servers.iter().copied()));
    let taken: Vec<usize> = routed::databases(draft)
        .into_iter()
        .flat_map(|one| one.machines)
        .collect();
    let mut hosts = candidates(site);
    hosts.retain(|host| !taken.contains(&draft.machines.of_host(*host)));
    let known: Vec<usize> = peers
        .iter()
        .filter_map(|who| draft.machines.find(who))
        .collect();
    let module = monitor
        .and_then(|monitor| monitor.text("module"))
        .unwrap_or_default()
        .to_lowercase();
    let replicates = ["mariadbmon", "mysqlmon"].contains(&module.as_str());
    let has_galera_monitor =
        !routed::cluster(site, "mysql_galera_hostgroups", "galeramon").is_empty();
    if replicates && has_galera_monitor && !is_only && known.iter().any(|one| taken.contains(one)) {
        let mut replicas = draft.instances_at(&peers, host);
        replicas.retain(|one| !taken.contains(one));
        topology::add_followers(draft, &replicas);
        return Vec::new();
    }
    // A cluster keeps its own protocol, whichever monitor watches it.
    if known.iter().any(|one| taken.contains(one))
        || !taken.is_empty() && (is_only && hosts.is_empty() || module == "galeramon")
    {
        let found = routed::behind(draft, &peers, host);
        if replicates && !found.is_empty() {
            draft.assume_that("maxscale-monitor");
        }
        return found;
    }
    if !is_only || known.len() == peers.len() {
        hosts.retain(|host| known.contains(&draft.machines.of_host(*host)));
    }
    let endpoints = routed::endpoints(servers);
    let peers = endpoints.iter().map(String::as_str).collect();
    let (mut machines, _) = Cluster::of(hosts, peers).machines(draft);
    if machines.is_empty() {
        machines = draft.instances_at(&Vec::from_iter(endpoints.iter().map(String::as_str)), host);
    }
    let is_doubtful = machines.len() != servers.len();
    let machines = members::settled(draft, "mysql", "mariadb", (machines, is_doubtful));
    if machines.is_empty() {
        return Vec::new();
    }
    let is_shard = |server: &&Item| {
        shard_services(&site.hosts[host]).any(|one| {
            targets(&site.hosts[host], one)
                .iter()
                .any(|target| target.name == server.name)
        })
    };
    let mut topology = Topology::of(draft, machines.clone());
    if topology.is_guessed
        && let Some(writers) = subset(draft, &site.hosts[host], &machines, false)
    {
        topology.machines.order_by_key(|one| !writers.contains(one));
    }
    let has_failover = monitor
        .and_then(|monitor| monitor.get("auto_failover"))
        .is_some_and(Item::is_on);
    if servers.iter().all(is_shard) && !has_failover {
        let shard = |machine: &usize| {
            let topology = Topology {
                machines: vec![*machine],
                primaries: 1,
                is_guessed: false,
                is_incomplete: false,
            };
            let work = unmanaged::offer(draft, topology);
            draft.role(*machine, &work.process, "shard");
            (work, vec![*machine])
        };
        return machines.iter().map(shard).collect();
    }
    let work = match monitor.filter(|_| replicates) {
        Some(monitor) => replication(
            draft,
            host,
            monitor,
            &Topology {
                primaries: 1,
                ..topology
            },
        ),
        None => unmanaged::offer(draft, topology),
    };
    vec![(work, machines)]
}

/// Puts containers whose configuration is not in the input in front of the first database.
fn write_unconfigured(draft: &mut Draft<'_>) {
    let router = Router {
        name: "maxscale",
        ports: vec![4006],
    };
    if router.containers(draft).is_empty() {
        return;
    }
    unmanaged::write(draft);
    let Some(work) = routed::databases(draft).into_iter().next() else {
        return;
    };
    draft.assume_that("maxscale-unconfigured");
    let machines = router.start(draft, &[]);
    let name = route(draft, &machines, &work, &work.machines, None);
    draft.proxies.push(router.offer(name, &machines, work));
}

/// Adds the protocol that routes to these servers, and returns its name.
fn route(
    draft: &mut Draft<'_>,
    machines: &[usize],
    work: &Backend,
    servers: &[usize],
    monitor: Option<&Item>,
) -> String {
    let name = draft.name("maxscale");
    let mut protocol = draft.protocol(&name, "readwritesplit", machines);
    protocol.put("server_process", quoted(&work.process), "");
    protocol.put("servers", quoted(&draft.set(servers)), "");
    protocol.put("primary", quoted(routed::primary(work)), "");
    protocol.time(
        "retry",
        monitor.and_then(|monitor| monitor.get("monitor_interval")),
    );
    draft.add(Part::Protocols, protocol.table);
    name
}

/// Writes a router for the servers of each monitor.
fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let Some((first, host)) = site.with("maxscale").next() else {
        return write_unconfigured(draft);
    };
    let mut sections = site.items("maxscale");
    if sections.any(|one| one.name.contains(' ') && !one.name.contains(['{', '<'])) {
        draft.assume_that("maxscale-names");
    }
    let mut monitors: Vec<Option<&Item>> = routed::sections(host, "monitor")
        .at_most(MAX_MONITORS, "MaxScale sections of one type")
        .map(Some)
        .collect();
    if monitors.is_empty() {
        monitors.push(None);
    }
    let mut routes: Vec<(Option<&Item>, Backend, Vec<usize>)> = Vec::new();
    for &monitor in &monitors {
        let servers = routed::listed(host, monitor.and_then(|monitor| monitor.get("servers")));
        for item in servers.iter().filter_map(|server| server.get("address")) {
            item.used("protocol.maxscale.servers");
        }
        for (work, members) in databases(draft, first, monitor, &servers, monitors.len() == 1) {
            if routes
                .iter()
                .all(|(_, known, _)| known.writes != work.writes)
            {
                routes.push((monitor, work, members));
            }
        }
    }
    if routes.is_empty() {
        return draft.assume_about("mysql-proxy-left-out", "maxscale");
    }
    let ports = routed::sections(host, "listener")
        .at_most(MAX_MONITORS, "MaxScale sections of one type")
        .filter_map(|one| one.text("port")?.parse::<u16>().ok());
    let router = Router {
        name: "maxscale",
        ports: ports.collect(),
    };
    let machines = router.start(draft, &[]);
    routed::check_alike(
        draft,
        "maxscale",
        &["server", "monitor", "service"],
        &[
            "address",
            "port",
            "module",
            "servers",
            "targets",
            "auto_failover",
            "auto_rejoin",
            "cooperative_monitoring_locks",
        ],
    );
    if let Some(service) = routed::sections(host, "service").next() {
        service.used("protocol.maxscale.on");
    }
    let (mut proxies, mut read_services) = (Vec::new(), Vec::new());
    for (monitor, work, servers) in routes {
        let readers = subset(draft, host, &servers, true);
        let writers = subset(draft, host, &servers, false);
        if let Some(writers) = &writers {
            draft.assume_about_nodes("maxscale-writers", writers);
        }
        let name = route(
            draft,
            &machines,
            &work,
            writers.as_ref().unwrap_or(&servers),
            monitor,
        );
        let mut proxy = router.offer(name, &machines, work);
        let mut reads_on = |servers: Option<Vec<usize>>| {
            Some(format!(
                "{} & {}",
                draft.set(&servers?),
                proxy.reads.as_ref()?
            ))
        };
        if let Some(writes) = reads_on(readers) {
            read_services.push(Proxy {
                name: format!("{}_reads", proxy.name),
                writes,
                reads: None,
                ..proxy.clone()
            });
        }
        proxy.reads = reads_on(writers).or(proxy.reads);
        proxies.push(proxy);
    }
    if let Some(router) = shard_services(host).find_map(|service| service.get("router"))
        && proxies.len() > 1
    {
        router.used("service.all_shards");
        let others: Vec<String> = proxies[1..]
            .iter()
            .map(|one| format!("any({})", one.writes))
            .collect();
        let needs = Some(others.join(" and "));
        draft.proxies.push(Proxy {
            name: "all_shards".to_owned(),
            reads: None,
            needs,
            ..proxies[0].clone()
        });
    }
    draft
        .proxies
        .extend(proxies.into_iter().chain(read_services));
}
