//! PgBouncer: beside each server, in front of a proxy, or as the proxy itself.

use crate::configuration::container::Container;
use crate::configuration::draft::{Backend, Draft, Part, Proxy, quoted};
use crate::configuration::formats::postgresql::PGBOUNCER;
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::machines::{bare, dedup, is_self, port_of};
use crate::configuration::site::{ClusterConfig, File, Host};
use crate::configuration::systems::descriptor::{Program, System};
use crate::configuration::systems::entries::require;
use std::collections::BTreeSet;

const NAME: &str = "pgbouncer";
const RUNNING: &str = "proc.pgbouncer";
/// Entries of `[databases]` that are read.
const MAX_DATABASES: usize = 64;

pub const SYSTEM: System = System {
    prepare,
    write,
    finish,
    from_container,
    own_names,
    programs: &[Program {
        units: &[NAME],
        start: "1s",
        ..Program::named(NAME)
    }],
    ..System::named(NAME)
};

struct Pooler<'a> {
    host: &'a Host,
    machine: usize,
    port: u16,
    /// The host and port of each database; the host is empty for a Unix socket.
    targets: Vec<(String, u16)>,
}

/// How a pooler reaches the database.
#[derive(Clone, Copy, PartialEq)]
enum Route {
    /// The server on its own machine.
    Local,
    Member(usize),
    /// A balancer, by its index among the proxies.
    Proxy(usize),
    VirtualIp,
    /// A name that no file explains, such as one in DNS.
    Unknown,
}

fn from_container(container: &Container) -> Vec<File> {
    let is_mounted = container.has_file(NAME);
    if is_mounted || !container.runs(NAME) {
        return Vec::new();
    }
    let url = container.first_variable(&["DATABASE_URL", "DATABASE_URLS"]);
    let host =
        container.first_variable(&["DB_HOST", "POSTGRESQL_HOST", "DATABASES_HOST", "DATABASES"]);
    let Some(target) = url.or(host) else {
        return Vec::new();
    };
    let address = target
        .connection("host")
        .or(target.value.rsplit('@').next())
        .unwrap_or_default();
    let port = container.first_variable(&["DB_PORT", "POSTGRESQL_PORT", "DATABASES_PORT"]);
    let port = target
        .connection("port")
        .or(port.map(|item| item.value.as_str()));
    let port = port_of(address)
        .or(port.and_then(|text| text.parse().ok()))
        .unwrap_or(5432);
    let database = Item::at(
        "*",
        &format!("host={} port={port}", bare(address)),
        &target.place,
    );
    let settings = container.settings(&[
        ("listen_port", "LISTEN_PORT", ""),
        ("listen_port", "PGBOUNCER_PORT", ""),
        ("listen_port", "PGBOUNCER_LISTEN_PORT", ""),
    ]);
    let sections = [("databases", vec![database]), (NAME, settings)];
    let sections = sections.map(|(key, items)| Item::at(key, "", &container.place).with(items));
    vec![container.file(&PGBOUNCER, sections.into())]
}

fn own_names(host: &Host) -> Vec<&str> {
    let list = host.setting(NAME, &[NAME, "listen_addr"]).into_iter();
    list.flat_map(|item| item.value.split(','))
        .filter(|one| !is_self(one))
        .take(1)
        .collect()
}

fn target(database: &Item) -> (String, u16) {
    database.used("process.pgbouncer.on");
    let compact = Item::at(
        "",
        &database.value.replace(" =", "=").replace("= ", "="),
        &database.place,
    );
    let host = compact
        .connection("host")
        .and_then(|list| list.split(',').next());
    let port = compact
        .connection("port")
        .and_then(|text| text.parse().ok());
    (host.unwrap_or_default().to_owned(), port.unwrap_or(5432))
}

fn poolers<'a>(draft: &mut Draft<'a>) -> Vec<Pooler<'a>> {
    let (site, mut found) = (draft.site, Vec::new());
    for (place, host) in site.with(NAME) {
        let sections = host.items(NAME).filter(|one| one.is("databases"));
        let databases = sections
            .flat_map(|one| &one.items)
            .filter(|one| !one.key.starts_with('%'));
        let targets = Vec::from_iter(
            databases
                .at_most(MAX_DATABASES, "PgBouncer databases")
                .map(target),
        );
        let port = host
            .setting(NAME, &[NAME, "listen_port"])
            .and_then(|item| item.value.parse().ok());
        found.extend(
            draft
                .running(place, NAME)
                .into_iter()
                .map(|machine| Pooler {
                    host,
                    machine,
                    port: port.unwrap_or(6432),
                    targets: targets.clone(),
                }),
        );
    }
    found
}

/// The lines with this key in HAProxy's sections, each with its host and section.
fn balancer_lines<'a>(
    site: &'a ClusterConfig,
    key: &'a str,
) -> impl Iterator<Item = (usize, &'a Item, &'a Item)> {
    site.with("haproxy").flat_map(move |(place, host)| {
        host.items("haproxy")
            .flat_map(move |section| section.all(key).map(move |line| (place, section, line)))
    })
}

impl Pooler<'_> {
    /// None if it serves another database.
    fn route(&self, draft: &Draft<'_>, work: &Backend) -> Option<Route> {
        let routes = self
            .targets
            .iter()
            .filter_map(|(host, port)| self.route_to(draft, work, host, *port));
        let best = routes.min_by_key(|route| match route {
            Route::Proxy(index) => !draft.proxies[*index].writes.ends_with(&work.writes),
            route => *route == Route::Unknown,
        });
        best.or(self.targets.is_empty().then_some(Route::Unknown))
    }

    fn route_to(&self, draft: &Draft<'_>, work: &Backend, host: &str, port: u16) -> Option<Route> {
        let machine = if is_self(host) {
            Some(self.machine)
        } else {
            draft.machines.find(host)
        };
        let address = draft
            .addresses
            .iter()
            .find(|one| one.addresses.iter().any(|it| bare(it) == bare(host)));
        let is_member = machine.is_some_and(|one| work.machines.contains(&one));
        let is_nameless = is_self(host) && !is_member;
        let is_direct = port == work.port && (is_member || is_nameless);
        let is_target = |proxy: &Proxy| {
            let is_there = machine.is_some_and(|one| proxy.machines.contains(&one));
            let listens = proxy.binds.iter().any(|bind| port_of(bind) == Some(port));
            leads_to(proxy, work)
                && !is_direct
                && (listens && (is_there || is_nameless || address.is_some() || machine.is_none())
                    || proxy.binds.is_empty() && is_there)
        };
        match (draft.proxies.iter().position(is_target), machine) {
            (Some(index), _) => Some(Route::Proxy(index)),
            _ if address.is_some() => Some(Route::VirtualIp),
            (_, Some(one)) if one == self.machine => Some(Route::Local),
            (_, Some(one)) if is_member => Some(Route::Member(one)),
            (_, Some(one)) if draft.machines.get(one).host.is_some() => None,
            _ => Some(Route::Unknown),
        }
    }

    /// Whether it has a machine of its own that HAProxy lists as a server.
    fn is_balanced(&self, draft: &Draft<'_>, work: &Backend) -> bool {
        !work.machines.contains(&self.machine)
            && balancer_lines(draft.site, "server").any(|(_, _, server)| {
                draft.machines.is_known_as(self.machine, &server.value)
                    && port_of(&server.value).is_some_and(|port| port == self.port || port == 5432)
            })
    }
}

fn leads_to(proxy: &Proxy, work: &Backend) -> bool {
    work.reads
        .iter()
        .chain([&work.writes])
        .any(|signal| proxy.writes.ends_with(signal))
}

/// The index of the first PostgreSQL cluster among the backends.
fn database(draft: &Draft<'_>) -> Option<usize> {
    draft
        .backends
        .iter()
        .position(|one| ["patroni", "postgres"].contains(&one.process.as_str()))
}

/// Gives HAProxy's servers on PgBouncer's port to as many hosts that run only the pooler.
fn prepare(draft: &mut Draft<'_>) {
    let site = draft.site;
    let is_dedicated = |host: &Host| {
        ["patroni", "postgresql", "repmgr"]
            .iter()
            .all(|format| !host.has(format))
    };
    let hosts = Vec::from_iter(
        site.with(NAME)
            .filter(|(_, host)| is_dedicated(host))
            .map(|(place, _)| place),
    );
    let servers = balancer_lines(site, "server").map(|(_, _, server)| server.value.as_str());
    let addresses = Vec::from_iter(BTreeSet::from_iter(
        servers.filter(|one| port_of(one) == Some(6432)),
    ));
    let is_remote = poolers(draft)
        .iter()
        .flat_map(|one| &one.targets)
        .all(|(host, _)| !is_self(host));
    if is_remote && hosts.len() > 1 && hosts.len() == addresses.len() {
        draft.machines.meet_all(&addresses, &hosts);
    }
}

/// Tells HAProxy where it runs, and which of its servers are poolers.
fn write(draft: &mut Draft<'_>) {
    let Some(work) = database(draft).map(|index| draft.backends[index].clone()) else {
        return;
    };
    let (site, mut all) = (draft.site, poolers(draft));
    for (host, port) in all
        .iter()
        .flat_map(|one| &one.targets)
        .filter(|(_, port)| *port != work.port)
    {
        if let Some(machine) = draft.machines.find(host)
            && let Some((place, ..)) = balancer_lines(site, "bind")
                .find(|(_, _, bind)| port_of(&bind.value) == Some(*port))
            && draft.machines.is_placeholder(draft.machines.of_host(place))
            && draft.takes_part(machine)
        {
            draft
                .machines
                .absorb(machine, draft.machines.of_host(place));
        }
    }
    all.retain(|one| one.is_balanced(draft, &work));
    if !all.is_empty() {
        let machines = Vec::from_iter(all.iter().map(|one| one.machine));
        draft.process(NAME, &machines);
        let port = if all[0].port == 6432 {
            5432
        } else {
            all[0].port
        };
        draft.backends.push(Backend {
            needs: Some("true".to_owned()),
            ..Backend::new(NAME, port, machines, NAME, RUNNING.to_owned())
        });
    }
}

/// Makes the poolers a condition of the services that pass through them.
fn finish(draft: &mut Draft<'_>) {
    let Some(index) = database(draft) else {
        return;
    };
    let work = draft.backends[index].clone();
    let all = poolers(draft);
    let routed = Vec::from_iter(
        all.iter()
            .filter_map(|one| Some((one, one.route(draft, &work)?))),
    );
    let (balanced, routed): (Vec<_>, Vec<_>) = routed
        .into_iter()
        .partition(|(one, _)| one.is_balanced(draft, &work));
    let (fronts, direct): (Vec<_>, Vec<_>) = routed
        .into_iter()
        .partition(|(_, route)| matches!(route, Route::Proxy(_)));
    for proxy in 0..draft.proxies.len() {
        let leads_here = |one: &&Pooler<'_>| {
            one.targets.iter().any(|(host, port)| {
                one.route_to(draft, &work, host, *port) == Some(Route::Proxy(proxy))
            })
        };
        let own = Vec::from_iter(fronts.iter().map(|(one, _)| *one).filter(leads_here));
        before_proxy(draft, proxy, &own);
    }
    let (local, remote): (Vec<_>, Vec<_>) =
        direct.iter().partition(|(_, route)| *route == Route::Local);
    let is_listed = |(one, _): &(&Pooler<'_>, Route)| {
        work.machines.contains(&one.machine)
            && balancer_lines(draft.site, "server")
                .any(|(_, _, server)| port_of(&server.value) == Some(one.port))
    };
    if direct.iter().all(is_listed) {
        assume_redirection(draft, &direct);
        beside_servers(draft, index, &direct);
    } else if remote
        .iter()
        .any(|(one, _): &(&Pooler<'_>, Route)| work.machines.contains(&one.machine))
    {
        // Poolers on all servers may name the current primary, for which that is its own address.
        as_entry(draft, index, &direct);
    } else {
        beside_servers(draft, index, &local);
        as_entry(draft, index, &remote);
    }
    behind_balancer(draft, index, &balanced);
}

/// Adds the process. A file that names no machine runs on those that are `likely`.
fn place(draft: &mut Draft<'_>, mut machines: Vec<usize>, likely: &[usize]) -> Vec<usize> {
    dedup(&mut machines);
    if let Some(stated) = draft.stated_members(NAME, &machines) {
        machines = stated;
    } else if machines
        .iter()
        .all(|one| draft.machines.is_placeholder(*one) && !draft.takes_part(*one))
    {
        if !likely.is_empty() {
            machines = likely.to_vec();
        }
        let names = draft.nodes(&machines).join(", ");
        draft.assume_about("pgbouncer-machines", names);
        draft.mark_guessed(&machines, NAME);
    }
    draft.process(NAME, &machines);
    machines
}

fn reachable(draft: &mut Draft<'_>, machines: &[usize], besides: &str) -> String {
    format!(
        "any({besides}{RUNNING} & {} & net.clients)",
        draft.set(machines)
    )
}

fn before_proxy(draft: &mut Draft<'_>, index: usize, own: &[&Pooler<'_>]) {
    if own.is_empty() {
        return;
    }
    let proxy = draft.proxies[index].clone();
    let machines = place(
        draft,
        own.iter().map(|one| one.machine).collect(),
        &proxy.machines,
    );
    let address = draft
        .addresses
        .iter()
        .find(|one| one.machines.iter().all(|it| machines.contains(it)));
    let mut besides = address.map_or(String::new(), |one| format!("{} & ", one.signal));
    if machines == proxy.machines {
        besides += &format!("{}.serving & ", proxy.balancer);
    }
    let condition = reachable(draft, &machines, &besides);
    require(&mut draft.proxies[index].needs, &condition);
    draft.assume_that("pgbouncer-on-path");
}

fn beside_servers(draft: &mut Draft<'_>, index: usize, own: &[(&Pooler<'_>, Route)]) {
    let Some((first, _)) = own.first() else {
        return;
    };
    let (site, work) = (draft.site, draft.backends[index].clone());
    let lines = balancer_lines(site, "server")
        .filter(|(_, _, server)| port_of(&server.value) == Some(first.port));
    let pools = Vec::from_iter(lines.map(|(_, section, _)| &section.name));
    let mut machines = Vec::from_iter(own.iter().map(|(one, _)| one.machine));
    // One file may stand for those of all servers.
    if !work.machines.iter().all(|one| machines.contains(one)) {
        machines = if pools.is_empty() {
            Vec::new()
        } else {
            work.machines.clone()
        };
    }
    place(draft, machines, &work.machines);
    let through = |writes: &mut String, reads: &mut Option<String>| {
        for signal in reads.iter_mut().chain([writes]) {
            *signal = format!("{RUNNING} & {signal}");
        }
    };
    for proxy in draft
        .proxies
        .iter_mut()
        .filter(|one| pools.contains(&&one.name))
    {
        through(&mut proxy.writes, &mut proxy.reads);
    }
    if !draft.proxies.iter().any(|one| leads_to(one, &work)) {
        let backend = &mut draft.backends[index];
        through(&mut backend.writes, &mut backend.reads);
    } else if pools.is_empty() {
        return draft.assume_that("pgbouncer-bypassed");
    }
    draft.assume_that("pgbouncer-on-path");
}

/// If the poolers name different servers: the condition that one of them runs and its server has `signal`.
fn paired(draft: &mut Draft<'_>, own: &[(&Pooler<'_>, Route)], signal: &str) -> Option<String> {
    let pairs = own.iter().map(|(one, route)| match route {
        Route::Member(server) => Some((one.machine, *server)),
        _ => None,
    });
    let pairs: Vec<(usize, usize)> = pairs.collect::<Option<_>>()?;
    pairs.iter().find(|(_, server)| *server != pairs[0].1)?;
    let ways = Vec::from_iter(pairs.iter().map(|(pooler, server)| {
        format!(
            "{} and any({} & {signal})",
            reachable(draft, &[*pooler], ""),
            draft.set(&[*server])
        )
    }));
    Some(format!("({})", ways.join(" or ")))
}

/// Records that something outside the files makes the poolers follow the primary.
fn assume_redirection(draft: &mut Draft<'_>, own: &[(&Pooler<'_>, Route)]) {
    for (_, route) in own {
        match route {
            Route::Member(server) => {
                let name = draft.nodes(&[*server]).concat();
                draft.assume_about("pgbouncer-fixed-server", name);
            }
            Route::Unknown => draft.assume_that("pgbouncer-unknown-server"),
            _ => {}
        }
    }
}

fn as_entry(draft: &mut Draft<'_>, index: usize, own: &[(&Pooler<'_>, Route)]) {
    let Some((first, route)) = own.first() else {
        return;
    };
    let work = draft.backends[index].clone();
    let machines = place(draft, own.iter().map(|(one, _)| one.machine).collect(), &[]);
    let is_single = work.machines.len() == 1;
    let condition = match *route == Route::VirtualIp || is_single {
        true => Some(reachable(draft, &machines, "")),
        false => paired(draft, own, &work.writes),
    };
    if let Some(condition) = condition {
        require(&mut draft.backends[index].needs, &condition);
        return match draft.proxies.iter().any(|one| leads_to(one, &work)) {
            true => draft.assume_that("pgbouncer-bypassed"),
            false => draft.assume_that("pgbouncer-on-path"),
        };
    }
    assume_redirection(draft, own);
    let name = draft.name("pooler");
    let mut protocol = draft.protocol(&name, NAME, &machines);
    protocol.put("servers", quoted(&draft.set(&work.machines)), "");
    protocol.put("primary", quoted(&work.healthy), "");
    for (key, _) in PGBOUNCER.times {
        protocol.time(
            key,
            first
                .host
                .setting(NAME, &[NAME, key])
                .filter(|item| item.seconds() > Some(0.0)),
        );
    }
    draft.add(Part::Protocols, protocol.table);
    draft.proxies.push(Proxy {
        reads: None,
        ..Proxy::router(name, machines, work)
    });
}

fn behind_balancer(draft: &mut Draft<'_>, index: usize, own: &[(&Pooler<'_>, Route)]) {
    let work = draft.backends[index].clone();
    for at in 0..draft.proxies.len() {
        let proxy = draft.proxies[at].clone();
        if !proxy.writes.ends_with(RUNNING) {
            continue;
        }
        // HAProxy keeps the conditions of a backend only for the pools that take writes.
        let signal = work
            .reads
            .as_ref()
            .filter(|_| proxy.needs.is_none())
            .unwrap_or(&work.writes);
        let needs = paired(draft, own, signal).unwrap_or_else(|| {
            assume_redirection(draft, own);
            format!("any({})", proxy.writes)
        });
        let signal = match own.first() {
            Some((_, Route::Proxy(next))) => draft.proxies[*next].writes.clone(),
            _ => signal.clone(),
        };
        let proxy = &mut draft.proxies[at];
        (proxy.writes, proxy.needs) = (signal, Some(needs));
        draft.assume_that("pgbouncer-on-path");
    }
    draft.backends.retain(|one| one.process != NAME);
}
