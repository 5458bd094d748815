//! HAProxy: an instance of the model for each set of servers that is looked at in the same way.

mod doubts;
mod generated;
mod hosts;
mod image;
pub(super) mod members;
pub(super) mod others;

use super::descriptor::{Aliases, Program, Role, System};
use super::keepalived;
use super::pools::{self, behind};
use crate::configuration::amount;
use crate::configuration::draft::{Backend, Draft, Part, Protocol, Proxy, quoted};
use crate::configuration::formats::inherited;
use crate::configuration::item::Item;
use crate::configuration::machines::{dedup, is_self, port_of, whole};
use crate::configuration::site::Host;
use crate::grouping::group_entry;
use std::collections::{BTreeMap, BTreeSet};

pub const SYSTEM: System = System {
    write,
    from_container: image::from_container,
    aliases: Aliases {
        rank: 70,
        find: aliases,
    },
    inherited: Some(inherited),
    programs: &[Program {
        units: &["haproxy"],
        restart: "always",
        start: "500ms",
        role: Role::Balancer,
        ..Program::named("haproxy")
    }],
    ..System::named("haproxy")
};

/// Instances of the model at most; what comes later has the same servers, mostly.
const MOST: usize = 12;

/// Milliseconds in 31 bits.
const LONGEST: f64 = 2_147_483.0;

/// Ports on which a helper tells how a database is, and not the database itself.
const HELPERS: [u16; 5] = [9200, 8008, 8009, 8091, 33060];

/// Checks that ask for more than a connection.
const CHECKS: [&str; 9] = [
    "httpchk",
    "mysql-check",
    "pgsql-check",
    "redis-check",
    "tcp-check",
    "ldap-check",
    "smtpchk",
    "ssl-hello-chk",
    "external-check",
];

/// A backend, and where users find it.
struct Pool<'a> {
    name: String,
    section: &'a Item,
    /// The section and the defaults that hold for it.
    scopes: Vec<&'a Item>,
    servers: Vec<&'a Item>,
    binds: Vec<&'a Item>,
}

/// The machines behind a pool.
struct Servers {
    all: Vec<usize>,
    backups: Vec<usize>,
    /// As scenarios write them.
    set: String,
}

/// Writes all balancers.
fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    // Hosts with the same sections stand in for each other.
    let mut groups: Vec<(BTreeSet<String>, Vec<usize>)> = Vec::new();
    for (place, host) in site.with("haproxy") {
        let sections = host
            .items("haproxy")
            .filter(|section| section.get("server").is_some());
        let names: BTreeSet<String> = sections.map(|section| section.name.clone()).collect();
        group_entry(&mut groups, names).push(place);
    }
    let is_alone = groups.len() == 1;
    for (names, hosts) in groups {
        if !names.is_empty() {
            write_balancers(draft, &hosts);
        } else if is_alone {
            generated::write(draft, &hosts);
        }
    }
}

/// The machines that run the files of these hosts.
fn balancers(draft: &mut Draft<'_>, hosts: &[usize]) -> Vec<usize> {
    let mut machines: Vec<usize> = Vec::new();
    for host in hosts {
        machines.extend(draft.running(*host, "haproxy"));
    }
    if let Some(managed) = hosts::managed(draft, "haproxy", &machines) {
        return managed;
    }
    let host = draft.host(hosts[0]);
    if host.has("keepalived") {
        // A peer whose files are missing takes over the address in order to balance as well.
        machines = keepalived::with_absent_peers(draft, hosts[0], machines);
        if let Some(peer) = draft.stand_in.filter(|peer| machines.contains(peer)) {
            draft.mark_guessed(&[peer], "haproxy");
        }
        if !hosts::are_complete(draft, hosts[0]) {
            hosts::add_peers(draft, "haproxy", hosts[0], &mut machines);
        }
        for machine in keepalived::peers_without(draft, hosts[0], "haproxy", &machines) {
            let name = draft.machines.get(machine).name.clone();
            draft.assume_about("haproxy-not-on-peer", name);
        }
    } else if let [only] = machines[..]
        && draft.machines.is_placeholder(only)
        && pools(host)
            .iter()
            .flat_map(|pool| &pool.servers)
            .map(|server| is_self(&server.value))
            .min()
            != Some(true)
    {
        draft.assume_that("haproxy-machine");
        draft.mark_guessed(&[only], "haproxy");
    }
    dedup(&mut machines);
    machines
}

fn write_balancers(draft: &mut Draft<'_>, hosts: &[usize]) {
    let machines = balancers(draft, hosts);
    draft.process("haproxy", &machines);
    doubts::report_other_pools(draft, "haproxy", hosts);
    doubts::report_pools(draft, hosts[0]);
    let first = listed_servers(draft, hosts[0]);
    if (hosts[1..].iter()).any(|host| listed_servers(draft, *host) != first) {
        let name = &draft.machines.get(draft.machines.of_host(hosts[0])).name;
        draft.assume_about("haproxy-servers-differ", name.clone());
    } else if let Some(pool) = differing_pool(draft, hosts) {
        let name = &draft.machines.get(draft.machines.of_host(hosts[0])).name;
        draft.assume_about("haproxy-pools-differ", format!("`{pool}` ({name})"));
    }
    let mut known: Vec<(String, String)> = Vec::new();
    for pool in pools(draft.host(hosts[0])) {
        let servers = servers(draft, &pool, hosts[0], &machines);
        let work = behind(draft, &pool.name, pool.service_port(), &servers.all);
        if pool.mixes_roles(&servers, &work) {
            draft.assume_about("haproxy-any-role", &pool.name);
        }
        // The same servers, looked at in the same way, fail and return together.
        let mut tried = draft.protocol("tried", "haproxy", &machines);
        tried.marks = false;
        write_pool(&mut tried, &pool, &servers, &work);
        let looks = tried.table.said(&[]);
        let same = known
            .iter()
            .find(|(one, _)| *one == looks)
            .map(|(_, name)| name.clone());
        if same.is_none() && known.len() == MOST {
            let name = &pool.name;
            draft.assume_about("haproxy-backends-left-out", name);
            break;
        }
        let name = same.clone().unwrap_or_else(|| {
            let is_first = !draft
                .proxies
                .iter()
                .any(|one| one.balancer.starts_with("haproxy"));
            let wanted = if is_first {
                "haproxy".to_owned()
            } else {
                format!("haproxy_{}", work.name)
            };
            draft.balancer_name(&wanted, &machines)
        });
        let mut protocol = draft.protocol(&name, "haproxy", &machines);
        write_pool(&mut protocol, &pool, &servers, &work);
        if same.is_none() {
            known.push((looks, name.clone()));
            draft.add(Part::Protocols, protocol.table);
        }
        draft.proxies.push(offered(&pool, &work, &name, &machines));
    }
}

/// The pool and address of each server in a host's files.
fn listed_servers(draft: &Draft<'_>, host: usize) -> BTreeSet<(String, String)> {
    let pools = pools(draft.host(host));
    let servers = pools.iter().flat_map(|pool| {
        (pool.servers.iter()).map(|server| (pool.name.clone(), whole(&server.value)))
    });
    servers.collect()
}

/// A pool whose ports, backups or health check differ between the hosts.
fn differing_pool(draft: &Draft<'_>, hosts: &[usize]) -> Option<String> {
    let routing = |host: &usize| {
        BTreeSet::from_iter(pools(draft.host(*host)).iter().map(|pool| {
            let servers = BTreeSet::from_iter(pool.servers.iter().map(|server| {
                let options = ["check", "port", "backup"].map(|key| {
                    let item = server.get(key).or_else(|| pool.of_all(key));
                    item.map(|item| item.value.clone())
                });
                (whole(&server.value), port_of(&server.value), options)
            }));
            let check = pool.check().map(|item| item.value.clone());
            (
                pool.name.clone(),
                servers,
                check,
                pool.dialogue().join("\n"),
            )
        }))
    };
    let first = routing(&hosts[0]);
    hosts[1..].iter().find_map(|host| {
        first
            .difference(&routing(host))
            .next()
            .map(|pool| pool.0.clone())
    })
}

/// Sections with servers that users can reach.
fn pools(host: &Host) -> Vec<Pool<'_>> {
    let mut found = sections(host);
    found.retain(|pool| !pool.servers.is_empty());
    if !found.iter().all(Pool::is_sample) {
        found.retain(|pool| !pool.is_sample());
    }
    found
}

/// Sections that can have servers.
fn sections(host: &Host) -> Vec<Pool<'_>> {
    let mut found = Vec::new();
    for sections in host.of("haproxy").map(|file| &file.root.items) {
        let kinds = ["listen", "backend"];
        for section in sections
            .iter()
            .filter(|one| kinds.contains(&one.key.as_str()))
        {
            // An agent can raise a weight of 0, and `use-server` ignores it.
            let is_static = ["agent-check", "use-server"]
                .iter()
                .all(|key| section.descendants(key).is_empty());
            let is_on = |server: &&Item| {
                server.get("disabled").is_none()
                    && !(is_static && server.text("weight") == Some("0"))
            };
            let servers: Vec<&Item> = section.all("server").filter(is_on).collect();
            let leads_here = |front: &&Item| {
                let words = ["default_backend", "use_backend"];
                words
                    .iter()
                    .any(|word| front.all(word).any(|item| item.value == section.name))
            };
            let fronts = sections
                .iter()
                .filter(|one| one.key == "frontend")
                .filter(leads_here);
            let binds = section
                .all("bind")
                .chain(fronts.flat_map(|front| front.all("bind")));
            found.push(Pool {
                name: section.name.clone(),
                section,
                scopes: inherited(sections, section),
                servers,
                binds: binds.collect(),
            });
        }
    }
    found
}

impl<'a> Pool<'a> {
    /// Whether it is left over from the file that Red Hat's package installs.
    fn is_sample(&self) -> bool {
        matches!(
            (&*self.name, &*self.servers[0].value, self.servers.len()),
            ("static", "127.0.0.1:4331", 1) | ("app", "127.0.0.1:5001", 4)
        )
    }

    /// An `option`, unless `no option` is nearer.
    fn option(&self, name: &str) -> Option<&'a Item> {
        for scope in &self.scopes {
            let is_it = |item: &&Item| {
                let keys = ["option", "no option"];
                keys.contains(&item.key.as_str()) && item.words().next() == Some(name)
            };
            if let Some(item) = scope.items.iter().rfind(is_it) {
                return Some(item).filter(|item| item.key == "option");
            }
        }
        None
    }

    fn setting(&self, key: &str, name: &str) -> Option<&'a Item> {
        let mut scopes = self.scopes.iter();
        scopes.find_map(|scope| match name {
            "" => scope.get(key),
            name => scope.one(key, name),
        })
    }

    /// What `default-server` says, in the section or in its defaults.
    fn of_all(&self, key: &str) -> Option<&'a Item> {
        let mut scopes = self.scopes.iter();
        let said = |scope: &&'a Item| {
            scope
                .all("default-server")
                .filter_map(|item| item.get(key))
                .next_back()
        };
        scopes.find_map(said)
    }

    /// What the first server says of itself, or `default-server` of all.
    fn of_first(&self, key: &str) -> Option<&'a Item> {
        self.servers
            .first()
            .and_then(|one| one.get(key))
            .or_else(|| self.of_all(key))
    }

    /// What any server says, or `default-server`.
    fn of_any(&self, key: &str) -> Option<&'a Item> {
        let own = self.servers.iter().find_map(|server| server.get(key));
        own.or_else(|| self.of_all(key))
    }

    fn port(&self) -> u16 {
        // A server without a port is reached on the one that the client used.
        let mut lines = self.servers.iter().take(1).chain(&self.binds);
        lines
            .find_map(|line| line.value.rsplit(':').next()?.parse().ok())
            .unwrap_or(0)
    }

    /// The usual port of the database that the check asks, which a pooler or another port may hide.
    fn service_port(&self) -> u16 {
        let helper = self.of_any("port").map(|item| item.value.as_str());
        match () {
            () if self.option("mysql-check").is_some() => 3306,
            () if self.option("pgsql-check").is_some() || helper == Some("8008") => 5432,
            () if self.option("redis-check").is_some() || self.asks(&["role:master"]) => 6379,
            () if self.port() == 6432 => 5432,
            () => self.port(),
        }
    }

    /// What a check says and expects, line by line.
    fn dialogue(&self) -> Vec<&'a str> {
        let is_told = |item: &&Item| item.key.ends_with("-check");
        let lines = self
            .scopes
            .iter()
            .flat_map(|scope| scope.items.iter().filter(is_told));
        lines.map(|item| item.value.as_str()).collect()
    }

    /// What a check asks for, where it asks for more than a connection.
    fn check(&self) -> Option<&'a Item> {
        let found = CHECKS.iter().find_map(|name| self.option(name))?;
        let is_silent = || {
            !self
                .dialogue()
                .iter()
                .any(|line| line.starts_with("expect"))
        };
        let only_connects = found.value == "tcp-check" && is_silent();
        (!only_connects).then_some(found)
    }

    fn asks(&self, words: &[&str]) -> bool {
        let option = self.check().map(|item| item.value.as_str());
        let mut texts = self.dialogue().into_iter().chain(option);
        texts.any(|text| words.iter().any(|word| text.contains(word)))
    }

    /// Does the check ask a helper beside the server, or for a role?
    fn asks_for_role(&self) -> bool {
        let port = self
            .of_any("port")
            .and_then(|item| item.value.parse::<u16>().ok());
        let helpers = HELPERS.map(|helper| format!("port {helper}"));
        let helpers: Vec<&str> = helpers.iter().map(String::as_str).collect();
        port.is_some_and(|port| port != self.port())
            || self.asks(&helpers)
            || self.asks(&[
                "/primary",
                "/master",
                "/leader",
                "/read-write",
                "/readyz",
                "/healthz",
                "role:master",
            ])
    }

    /// Does the check use an endpoint of Patroni that answers in every role?
    fn asks_any_member(&self, work: &Backend) -> bool {
        work.process == "patroni" && self.asks(&["/health", "/liveness", "/readiness", "/patroni"])
    }

    fn is_for_reads(&self) -> bool {
        let name = self.name.to_lowercase();
        let words = ["read", "replica", "slave", "standby"];
        words.iter().any(|word| name.contains(word)) && !name.contains("write")
            || name.split(['_', '-']).any(|word| word == "ro")
    }

    /// Can a connection that is meant for PostgreSQL's primary reach a replica?
    fn mixes_roles(&self, servers: &Servers, work: &Backend) -> bool {
        let finds_primary =
            self.check().is_some() && self.asks_for_role() && !self.asks_any_member(work);
        work.name == "postgresql"
            && work.reads.is_some()
            && servers.all.len() > 1
            && !(self.is_for_reads() || finds_primary || self.asks_for_copies())
    }

    /// Does the check pass where Patroni denies being the leader?
    fn expects_refusal(&self) -> bool {
        self.service_port() == 5432
            && self.asks(&["expect status 503"])
            && !self.asks(&["/replica"])
    }

    fn asks_for_copies(&self) -> bool {
        self.expects_refusal()
            || self.asks(&[
                "/replica",
                "/sync",
                "/async",
                "/standby",
                "/slave",
                "/read-only",
                "role:slave",
            ])
    }
}

/// Does a section of HAProxy look for the primary of PostgreSQL?
pub fn looks_for_postgres(host: &Host) -> bool {
    pools(host)
        .iter()
        .any(|pool| pool.service_port() == 5432 && pool.check().is_some() && pool.asks_for_role())
}

/// The machines that can hold the only server of a pool, if that is a virtual IP.
fn virtual_servers(draft: &mut Draft<'_>, addresses: &[&str]) -> Option<Vec<usize>> {
    let [only] = addresses else { return None };
    keepalived::is_virtual(draft.site, only).then(|| {
        draft.assume_that("haproxy-virtual-server");
        let hosts = keepalived::holders(draft.site, only);
        hosts.map(|host| draft.machines.of_host(host)).collect()
    })
}

fn servers(draft: &mut Draft<'_>, pool: &Pool<'_>, host: usize, balancers: &[usize]) -> Servers {
    let (mut all, mut backups) = (Vec::new(), Vec::new());
    let addresses = pool
        .servers
        .iter()
        .map(|server| match server.value.as_str() {
            "" => server.name.as_str(),
            address => address,
        });
    let addresses = Vec::from_iter(addresses);
    if let Some(all) = virtual_servers(draft, &addresses) {
        let set = draft.set(&all);
        return Servers { all, backups, set };
    }
    let machines = pools::servers(draft, &addresses, pool.service_port(), host);
    for (server, machine) in pool.servers.iter().zip(machines) {
        if draft.machines.contradicts(machine, &server.value) {
            let name = draft.machines.get(machine).name.clone();
            draft.assume_about("haproxy-server-by-name", name);
        }
        server.used("protocol.haproxy.servers");
        if all.contains(&machine) {
            continue;
        }
        all.push(machine);
        if let Some(flag) = server.get("backup") {
            flag.used("protocol.haproxy.backup");
            backups.push(machine);
        }
    }
    if balancers.len() > 1
        && addresses.iter().all(|who| is_self(who))
        && all.iter().all(|one| balancers.contains(one))
    {
        draft.assume_that("haproxy-local-servers");
        (all, backups) = (balancers.to_vec(), Vec::new());
    }
    let set = draft.set(&all);
    Servers { all, backups, set }
}

fn write_pool(protocol: &mut Protocol, pool: &Pool<'_>, servers: &Servers, work: &Backend) {
    protocol.table.put(
        "servers",
        quoted(&servers.set),
        &pool.section.place.to_string(),
    );
    if servers.backups.len() == servers.all.len() && pool.option("allbackups").is_none() {
        let why = "all servers are `backup`: one takes all traffic";
        protocol.table.put("balance", quoted("first"), why);
    } else {
        if !servers.backups.is_empty() {
            // The set of all, less those that are no backup.
            let names = servers.set.trim_matches(['{', '}']).split(", ");
            let names = names
                .zip(&servers.all)
                .filter(|(_, one)| servers.backups.contains(one));
            let names: Vec<&str> = names.map(|(name, _)| name).collect();
            protocol
                .table
                .put("backup", quoted(&format!("{{{}}}", names.join(", "))), "");
        }
        if let Some(item) = pool.setting("balance", "") {
            let known = [
                "roundrobin",
                "static-rr",
                "random",
                "leastconn",
                "source",
                "first",
            ];
            let word = item.words().next().unwrap_or_default();
            // All that look at the request send the same client to the same server.
            let word = known
                .iter()
                .find(|known| **known == word)
                .unwrap_or(&"source");
            protocol.from("balance", quoted(word), item);
        }
    }
    protocol.number("retries", pool.setting("retries", ""));
    protocol.flag_if("redispatch", pool.option("redispatch"));
    protocol.flag_if("allbackups", pool.option("allbackups"));
    // 0 is for ever, and what its clock cannot count HAProxy refuses.
    let limited = |name: &str| {
        let is_time = |item: &&Item| {
            let seconds = item.seconds().unwrap_or_default();
            seconds > 0.0 && seconds < LONGEST
        };
        pool.setting("timeout", name).filter(is_time)
    };
    protocol.time("timeout.connect", limited("connect"));
    protocol.time(
        "timeout.queue",
        limited("queue").filter(|_| pool.of_first("maxconn").is_some()),
    );
    protocol.time("timeout.server", limited("server"));
    protocol.number("maxconn", pool.of_first("maxconn"));
    protocol.text("on_marked_down", pool.of_any("on-marked-down"));
    write_check(protocol, pool, work);
}

fn write_check(protocol: &mut Protocol, pool: &Pool<'_>, work: &Backend) {
    let asks_server = pool.option("httpchk").is_none() && !pool.asks_for_role();
    let process = match work.process.as_str() {
        // Only a check of the REST API asks Patroni itself.
        "patroni" if asks_server => "proc.postgres".to_owned(),
        process => format!("proc.{process}"),
    };
    let generated = pool.servers.is_empty().then_some(pool.section);
    let Some(check) = pool.of_any("check").or(generated) else {
        protocol.put("check.ok", quoted(&process), "");
        protocol.put(
            "check.inter",
            quoted("1y"),
            "no server has `check`: no health checks",
        );
        return;
    };
    check.used("protocol.haproxy.check");
    match pool.check() {
        Some(item) => {
            let asks_work = !pool.asks_for_copies() && pool.asks_for_role();
            // The primary never answers a question for copies.
            let copies = match work.healthy == process {
                true => process.clone(),
                false => format!("{process} - {}", work.healthy),
            };
            let ok = match () {
                () if pool.asks_any_member(work) && pool.asks(&["/liveness"]) => &process,
                () if pool.asks_any_member(work) => work.reads.as_ref().unwrap_or(&process),
                () if pool.expects_refusal() => &copies,
                () if asks_work => &work.healthy,
                () if pool.asks(&["/replica", "/standby", "/sync", "/async"]) => &copies,
                () => &process,
            };
            protocol.put("check.ok", quoted(ok), &item.place.to_string());
        }
        None => {
            protocol.put("check.ok", quoted(&process), "");
            protocol.put(
                "check.layer",
                quoted("tcp"),
                "plain `check`: a TCP connection is enough",
            );
        }
    }
    for key in ["inter", "fastinter", "downinter"] {
        protocol.time(&format!("check.{key}"), pool.of_first(key));
    }
    for key in ["fall", "rise"] {
        protocol.number(&format!("check.{key}"), pool.of_first(key));
    }
    if let Some(item) = pool.setting("timeout", "check")
        && let Some(seconds) = item.seconds().filter(|seconds| *seconds > 0.0)
    {
        protocol.from("check.timeout", quoted(&amount::written(seconds)), item);
    }
}

/// What a pool offers to users.
fn offered(pool: &Pool<'_>, work: &Backend, name: &str, machines: &[usize]) -> Proxy {
    let of_copies = pool.asks_for_copies() || work.name == "postgresql" && pool.is_for_reads();
    let process = format!("proc.{}", work.process);
    let (writes, reads) = match of_copies {
        true => (work.reads.clone().unwrap_or(process), None),
        false => (work.writes.clone(), work.reads.clone()),
    };
    Proxy {
        name: pool.name.clone(),
        balancer: name.to_owned(),
        machines: machines.to_vec(),
        binds: pool.binds.iter().map(|bind| bind.value.clone()).collect(),
        writes: format!("{name}.pool & {writes}"),
        reads: reads.map(|reads| format!("{name}.pool & {reads}")),
        needs: work.needs.clone().filter(|_| !of_copies),
    }
}

/// Names of servers that stand for one address each.
fn aliases(host: &Host) -> Vec<BTreeSet<String>> {
    let mut addresses: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for server in host
        .items("haproxy")
        .flat_map(|section| section.all("server"))
    {
        let address = whole(&server.value);
        addresses
            .entry(whole(&server.name))
            .or_default()
            .insert(address);
    }
    let alone = addresses
        .into_iter()
        .filter(|(_, addresses)| addresses.len() == 1);
    let pairs = alone.map(|(name, mut addresses)| {
        addresses.insert(name);
        addresses
    });
    pairs.collect()
}
