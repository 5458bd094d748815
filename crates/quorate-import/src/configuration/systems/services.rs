//! What users want: what is behind an address, behind a balancer, or simply there.

use super::descriptor::Role;
use super::{has_role, processes, programs, storage};
use crate::configuration::draft::Backend;
use crate::configuration::draft::{Draft, Part, Proxy, Table, list, quoted};
use crate::configuration::machines::{bare, free_name, is_address, is_self};
use std::collections::BTreeSet;

/// Services at most: a table with more is hard to read.
const MOST: usize = 16;

/// The first step of a path whose clients try a list of hosts.
const HOSTS: &str = "hosts";

impl Draft<'_> {
    /// Adds a backend whose clients try a list of its hosts, unless they find a proxy.
    pub(super) fn add_backend_with_host_list(&mut self, backend: Backend) {
        self.host_lists.insert(backend.writes.clone());
        self.backends.push(backend);
    }
}

/// A service, and other names under which it is offered.
struct Service {
    name: String,
    up: String,
    reads: Option<String>,
    /// The same as a path, if it can be written as one.
    path: Option<Path>,
    also: Vec<String>,
}

struct Path {
    steps: Vec<String>,
    /// The servers that replace the last step for reads, or a condition.
    reads: Option<String>,
    needs: Option<String>,
}

/// How users find a balancer.
struct Entrance {
    condition: String,
    /// The steps of a path before the balancer; none if a path cannot express it.
    steps: Option<Vec<String>>,
}

impl Entrance {
    fn by_address(signal: &str, proxy: &Proxy) -> Entrance {
        let is_single = !signal.contains(' ') && !signal.starts_with("proc.");
        Entrance {
            condition: format!("any({signal} & {}.serving & net.clients)", proxy.balancer),
            steps: is_single.then(|| vec![signal.to_owned()]),
        }
    }
}

impl Service {
    fn new(name: &str, up: String, reads: Option<String>) -> Service {
        Service {
            name: name.to_owned(),
            up,
            reads,
            path: None,
            also: Vec::new(),
        }
    }

    /// What a balancer offers to those who reach it.
    fn through(draft: &Draft<'_>, proxy: &Proxy, entrance: Entrance) -> Service {
        let needs = proxy
            .needs
            .as_ref()
            .map_or(String::new(), |needs| format!(" and {needs}"));
        let up = |behind: &str| format!("{} and any({behind}){needs}", entrance.condition);
        let servers = |behind: &str| {
            let (routed, servers) = behind.split_once(" & ")?;
            (routed.split_once('.')?.0 == proxy.balancer).then(|| servers.to_owned())
        };
        let path = |(mut steps, last): (Vec<String>, String)| {
            steps.extend([proxy.balancer.clone(), acknowledging(draft, last)]);
            Path {
                steps,
                reads: proxy.reads.as_deref().and_then(servers),
                needs: proxy.needs.clone(),
            }
        };
        let reads = proxy.reads.as_deref().map(up);
        Service {
            path: entrance.steps.clone().zip(servers(&proxy.writes)).map(path),
            ..Service::new(&proxy.name, up(&proxy.writes), reads)
        }
    }

    fn write(self, draft: &mut Draft<'_>, table: &mut Table) {
        let mut mounted = |condition: String| {
            let mounts = storage::needed_mounts(draft, &condition);
            (condition, mounts)
        };
        let joined =
            |(first, rest): (String, Vec<String>)| [vec![first], rest].concat().join(" and ");
        let up = mounted(self.up);
        let Some(path) = self.path else {
            let (up, reads) = (joined(up), self.reads.map(mounted).map(joined));
            table.put("up", quoted(&up), "");
            if let Some(reads) = reads.filter(|reads| *reads != up) {
                table.put("read_only", quoted(&reads), "");
            }
            return;
        };
        table.put("path", list(&path.steps), "");
        let needs = Vec::from_iter(path.needs.into_iter().chain(up.1));
        if !needs.is_empty() {
            table.put("needs", quoted(&needs.join(" and ")), "");
        }
        if let Some(reads) = path.reads.filter(|one| Some(one) != path.steps.last()) {
            table.put("read_only", quoted(&reads), "");
        }
    }
}

/// The servers on which a client sees its writes succeed, given those that keep them.
fn acknowledging(draft: &Draft<'_>, writes: String) -> String {
    let backend = draft.backends.iter().find(|one| one.writes == writes);
    (backend.and_then(|one| one.acknowledges.clone())).unwrap_or(writes)
}

/// Whether a balancer may listen on every address of its machines.
fn is_open(proxy: &Proxy) -> bool {
    proxy.binds.is_empty()
        || proxy
            .binds
            .iter()
            .any(|bind| is_self(bind) || bind.contains('$'))
}

/// Writes the services, and the processes that all of this needs.
pub fn write(draft: &mut Draft<'_>) {
    let proxies = std::mem::take(&mut draft.proxies);
    let mut found: Vec<Service> = Vec::new();
    let mut used = BTreeSet::new();
    let is_inner = |proxy: &Proxy| {
        let serving = format!(" & {}.serving", proxy.balancer);
        proxies.iter().any(|one| one.writes.ends_with(&serving))
    };
    for proxy in proxies.iter().filter(|one| !is_inner(one)) {
        let entrance = entrance(draft, proxy, &mut used);
        let service = Service::through(draft, proxy, entrance);
        // Several doors to the same servers are one service.
        match found.iter_mut().find(|one| one.up == service.up) {
            Some(known) => known.also.push(proxy.name.clone()),
            None => found.push(service),
        }
    }
    let behind: BTreeSet<String> = proxies.iter().map(|proxy| proxy.writes.clone()).collect();
    for backend in draft.backends.clone() {
        if behind
            .iter()
            .any(|writes| writes.ends_with(&backend.writes))
        {
            continue;
        }
        // A store below another system serves nobody else.
        let serves = !has_role(&backend.name, Role::Store)
            || draft
                .backends
                .iter()
                .all(|one| has_role(&one.name, Role::Store));
        let address = draft.addresses.iter().find(|one| {
            one.machines
                .iter()
                .any(|machine| backend.machines.contains(machine))
        });
        let vip = address.map_or(String::new(), |one| {
            used.insert(one.signal.clone());
            format!("{} & ", one.signal)
        });
        let needs = backend
            .needs
            .as_ref()
            .map_or(String::new(), |needs| format!(" and {needs}"));
        let up = |who: &str| format!("any({vip}{who} & net.clients){needs}");
        let floating = address.filter(|one| !one.signal.contains([' ', '.']));
        let path = floating.map(|address| Path {
            steps: vec![
                address.signal.clone(),
                acknowledging(draft, backend.writes.clone()),
            ],
            reads: backend.reads.clone(),
            needs: backend.needs.clone(),
        });
        let is_listed = draft.host_lists.contains(&backend.writes)
            && address.is_none()
            && backend.machines.len() > 1;
        let path = path.or_else(|| {
            is_listed.then(|| {
                draft.assume_about("clients-list-hosts", &backend.name);
                Path {
                    steps: vec![HOSTS.to_owned(), backend.writes.clone()],
                    reads: backend.reads.as_deref().map(up),
                    needs: backend.needs.clone(),
                }
            })
        });
        if serves {
            let reads = backend.reads.as_deref().map(up);
            found.push(Service {
                path,
                ..Service::new(&backend.name, up(&backend.writes), reads)
            });
        }
    }
    let has_others = !draft.services.is_empty();
    let others = std::mem::take(&mut draft.services).into_iter();
    found.extend(others.map(|(name, up)| Service::new(&name, up, None)));
    let has_services = !found.is_empty();
    for address in &draft.addresses.clone() {
        if used.contains(&address.signal) {
            continue;
        }
        // A balancer that listens everywhere serves each further address of its machines too.
        let fits = |one: &&Proxy| {
            is_open(one) && address.machines.iter().all(|at| one.machines.contains(at))
        };
        if let Some(proxy) = proxies.iter().find(fits) {
            let entrance = Entrance::by_address(&address.signal, proxy);
            found.push(Service::through(draft, proxy, entrance));
            continue;
        }
        // What serves behind an address that nothing else explains.
        let served = draft.processes.iter().find(|one| {
            !has_role(&one.name, Role::ClusterManager)
                && one
                    .machines
                    .iter()
                    .any(|machine| address.machines.contains(machine))
        });
        let behind = served.map_or("node.running".to_owned(), |one| {
            format!("proc.{}", one.name)
        });
        match served.map(|one| one.name.clone()) {
            None if has_services && !address.signal.contains(".writable") => {
                draft.assume_about_nodes("virtual-ip-apart", &address.machines);
            }
            None => draft.assume_that("service-behind-virtual-ip"),
            // The process may belong to a service that does not use the address.
            Some(name) if has_others && !has_role(&name, Role::Balancer) => {
                draft.assume_about("process-behind-virtual-ip", name);
            }
            Some(name)
                if programs().any(|one| one.process == name && one.port.is_some())
                    && draft.backends.is_empty() =>
            {
                draft.assume_about("server-behind-virtual-ip", name);
            }
            Some(_) => {}
        }
        let up = format!("any({} & {behind} & net.clients)", address.signal);
        let holders = address
            .signal
            .split(" & ")
            .filter(|one| !one.ends_with(".writable"));
        let name = Vec::from_iter(holders).join("_and_");
        let name = name.rsplit('.').next().unwrap_or_default();
        let path = (!address.signal.contains([' ', '.'])).then(|| Path {
            steps: vec![address.signal.clone(), behind],
            reads: None,
            needs: None,
        });
        found.push(Service {
            path,
            ..Service::new(&format!("address_{name}"), up, None)
        });
    }
    if found.len() > MOST {
        draft.assume_about("services-left-out", MOST);
        found.truncate(MOST);
    }
    let mut names = BTreeSet::new();
    if let Some(clients) = clients(&found) {
        draft.add(Part::Services, clients);
    }
    for service in found {
        let name = free_name(&service.name, "service", |name| names.contains(name));
        let mut table = Table::new(format!("service.{name}"));
        if !service.also.is_empty() {
            table.remark(format!("The same servers: {}.", service.also.join(", ")));
        }
        service.write(draft, &mut table);
        names.insert(name);
        draft.add(Part::Services, table);
    }
    processes::write(draft);
}

/// The clients of the paths, if there are any. Those of host lists alone are as in the templates.
fn clients(services: &[Service]) -> Option<Table> {
    let paths = Vec::from_iter(services.iter().filter_map(|service| service.path.as_ref()));
    let listed = paths.iter().filter(|path| path.steps[0] == HOSTS).count();
    let mut table = Table::new("clients");
    if listed == paths.len() {
        table.put(
            "connections",
            quoted("pooled"),
            "assumed; \"new\" for one connection per request",
        );
        table.put("read_timeout", quoted("30s"), "assumed");
    } else {
        table.put(
            "connections",
            quoted("new"),
            "assumed; \"pooled\" if applications keep them open",
        );
    }
    if listed > 0 {
        table.put("connect_timeout", quoted("2s"), "assumed");
    }
    (!paths.is_empty()).then_some(table)
}

/// How users find a balancer: by an address that moves, or by one that is always right.
fn entrance(draft: &mut Draft<'_>, proxy: &Proxy, used: &mut BTreeSet<String>) -> Entrance {
    let serving = format!("{}.serving & net.clients", proxy.balancer);
    let listens = |address: &str| {
        proxy
            .binds
            .iter()
            .any(|bind| bare(bind) == bare(address) && !address.is_empty())
    };
    let is_here = |machines: &[usize]| {
        proxy
            .machines
            .iter()
            .any(|machine| machines.contains(machine))
    };
    // A name that no machine has is that of the virtual IP.
    let is_public = |bind: &String| !is_address(bind) && draft.machines.find(bind).is_none();
    let open = is_open(proxy) || proxy.binds.iter().any(is_public);
    let mut addresses = draft.addresses.iter().filter(|one| is_here(&one.machines));
    let exact = addresses
        .clone()
        .find(|one| one.addresses.iter().any(|address| listens(address)));
    let address = exact.or_else(|| addresses.next().filter(|_| open));
    if let Some(address) = address {
        used.insert(address.signal.clone());
        return Entrance::by_address(&address.signal, proxy);
    }
    if let Some(signal) = address_of_host(draft, proxy).filter(|_| open) {
        used.insert(signal.clone());
        return Entrance {
            condition: format!("any({signal} & node.running & net.clients) and any({serving})"),
            steps: None,
        };
    }
    if proxy.machines.len() > 1 && !draft.addresses.is_empty() {
        draft.assume_about_nodes("balancers-without-address", &proxy.machines);
    } else if proxy.machines.len() > 1 {
        draft.assume_that("clients-find-load-balancer");
    }
    Entrance {
        condition: format!("any({serving})"),
        steps: Some(Vec::new()),
    }
}

/// The virtual IP that other containers put on the host through which a balancer's containers are reached.
fn address_of_host(draft: &mut Draft<'_>, proxy: &Proxy) -> Option<String> {
    let site = draft.site;
    let (mut on_host, mut exposed) = (BTreeSet::new(), BTreeSet::new());
    for (host, service) in site.started() {
        let machine = draft.container(service, host);
        let shares_network = service.text("network_mode") == Some("host");
        on_host.extend(shares_network.then_some((host, machine)));
        if proxy.machines.contains(&machine) && (shares_network || service.get("ports").is_some()) {
            exposed.insert(host);
        }
    }
    let address = draft.addresses.iter().find(|one| {
        on_host
            .iter()
            .any(|(host, machine)| exposed.contains(host) && one.machines.contains(machine))
    });
    address.map(|one| one.signal.clone())
}
