//! Servers that no failover manager looks after.

use super::options::{contained, is_set, option, port};
use super::topology::{self, Topology, has, is_read_only};
use crate::configuration::draft::{Backend, Draft};
use crate::configuration::site::{ClusterConfig, Host};
use crate::configuration::systems::keepalived;

const UNITS: [&str; 3] = ["mysql", "mysqld", "mariadb"];

/// Whether the option files are those of one server that a cluster manager moves between its nodes.
fn is_resource(site: &ClusterConfig) -> bool {
    let items = || site.items("pacemaker");
    let resource = items().find(|item| {
        let agent = item.value.rsplit(':').next().unwrap_or_default();
        item.key == "primitive" && UNITS.contains(&agent.trim_end_matches(".service"))
    });
    let mut clones = items().filter(|item| item.key == "clone" || item.key == "ms");
    let groups = site.items("heartbeat");
    let mut moved = groups.flat_map(|group| group.all("resource"));
    (resource.is_some_and(|one| !clones.any(|clone| clone.words().any(|id| id == one.name)))
        || site.has("drbd") && moved.any(|one| UNITS.contains(&one.value.as_str())))
        && !site.hosts.iter().any(is_read_only)
        && ["mysql-setup", "proxysql"]
            .iter()
            .all(|format| !site.has(format))
}

pub fn write(draft: &mut Draft<'_>) {
    let is_ndb = draft
        .site
        .hosts
        .iter()
        .any(|host| is_set(host, "ndbcluster"));
    if is_ndb && !draft.assumes("unread-no-reader") {
        draft.assume_about("unread-no-reader", "MySQL NDB Cluster");
    }
    if is_resource(draft.site) {
        return;
    }
    for mut topology in topology::find(draft, false) {
        add_partner(draft, &mut topology);
        offer(draft, topology);
    }
}

/// The other holders of its virtual IP are the partners of a lone server that replicates.
fn add_partner(draft: &mut Draft<'_>, topology: &mut Topology) {
    if let [only] = topology.machines[..]
        && topology.is_incomplete
        && let Some(host) = draft.machines.get(only).host
        && draft.host(host).has("keepalived")
    {
        topology.machines = keepalived::with_absent_peers(draft, host, vec![only]);
        topology.primaries = topology.machines.len();
        topology.is_guessed = topology.primaries > 1;
    }
}

/// The process of these servers: `mysql` if an image or an option shows that, or else `mariadb`.
pub fn process(draft: &Draft<'_>, machines: &[usize]) -> &'static str {
    let is_mysql =
        |host: &Host| contained(host) == Some("mysql") || option(host, "gtid_mode").is_some();
    match machines.iter().any(|one| has(draft, *one, is_mysql)) {
        true => "mysql",
        false => "mariadb",
    }
}

/// Whether a server takes writes when it gets a virtual IP: it is writable, or a script runs then.
fn takes_over(host: &Host) -> bool {
    let mut sections = host.items("keepalived").peekable();
    let has_address = sections.peek().is_some();
    has_address && !is_read_only(host)
        || sections.any(|one| one.get("notify_master").or(one.get("notify")).is_some())
}

/// Adds the servers as a database whose primaries never change.
pub fn offer(draft: &mut Draft<'_>, topology: Topology) -> Backend {
    let process = process(draft, &topology.machines);
    topology.start(draft, process);
    let machines = topology.machines;
    if topology.is_incomplete {
        draft.assume_about("mysql-members", "mysql");
    }
    if topology.is_guessed {
        let primaries = draft.nodes(&machines[..topology.primaries]).join(", ");
        draft.assume_about("mysql-roles", primaries);
        draft.mark_guessed(&machines, process);
    }
    let mut writers = Vec::new();
    for (index, &machine) in machines.iter().enumerate() {
        if index == 0 || index < topology.primaries && !has(draft, machine, is_read_only) {
            writers.push(machine);
        } else if has(draft, machine, takes_over) {
            draft.assume_that("mysql-virtual-ip");
            writers.push(machine);
        }
    }
    let hosts: Vec<&Host> = machines
        .iter()
        .filter_map(|one| draft.files_of(*one))
        .collect();
    for item in hosts
        .iter()
        .flat_map(|host| ["server_id", "read_only"].map(|key| option(host, key)))
        .flatten()
    {
        item.used("protocol.database.on");
    }
    let port = hosts.first().map_or(3306, |host| port(host, 3306));
    let mut backend = Backend::new(
        "database",
        port,
        machines,
        process,
        format!("proc.{process}"),
    );
    backend.writes = format!("proc.{process} & {}", draft.set(&writers));
    if writers.len() < backend.machines.len() {
        draft.assume_that("mysql-no-failover");
        backend.reads = Some(format!("proc.{process} & {}", draft.set(&backend.machines)));
        backend.writers = writers;
    }
    draft.backends.push(backend.clone());
    backend
}
