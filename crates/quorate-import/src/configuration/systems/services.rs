//! What users want: what is behind an address, behind a balancer, or simply there.

use super::descriptor::Role;
use super::{has_role, processes, programs, storage};
use crate::configuration::draft::{Draft, Part, Proxy, Table, quoted};
use crate::configuration::machines::{bare, free_name, is_address, is_self};
use std::collections::BTreeSet;

/// Services at most: a table with more is hard to read.
const MOST: usize = 16;

/// A service, and other names under which it is offered.
struct Service {
    name: String,
    up: String,
    reads: Option<String>,
    also: Vec<String>,
}

impl Service {
    fn new(name: &str, up: String, reads: Option<String>) -> Service {
        Service {
            name: name.to_owned(),
            up,
            reads,
            also: Vec::new(),
        }
    }

    /// What a balancer offers to those who reach it.
    fn through(proxy: &Proxy, entrance: &str) -> Service {
        let needs = proxy
            .needs
            .as_ref()
            .map_or(String::new(), |needs| format!(" and {needs}"));
        let up = |behind: &str| format!("{entrance} and any({behind}){needs}");
        Service::new(
            &proxy.name,
            up(&proxy.writes),
            proxy.reads.as_deref().map(up),
        )
    }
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
        let service = Service::through(proxy, &entrance(draft, proxy, &mut used));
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
        if serves {
            found.push(Service::new(
                &backend.name,
                up(&backend.writes),
                backend.reads.as_deref().map(up),
            ));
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
            let entrance = format!(
                "any({} & {}.serving & net.clients)",
                address.signal, proxy.balancer
            );
            found.push(Service::through(proxy, &entrance));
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
        let behind = served.map_or("node.running & ".to_owned(), |one| {
            format!("proc.{} & ", one.name)
        });
        match served.map(|one| one.name.clone()) {
            None if has_services && !address.signal.contains(".writable") => {
                let names = draft.nodes(&address.machines).join(", ");
                draft.assume_about("virtual-ip-apart", names);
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
        let up = format!("any({} & {behind}net.clients)", address.signal);
        let holders = address
            .signal
            .split(" & ")
            .filter(|one| !one.ends_with(".writable"));
        let name = Vec::from_iter(holders).join("_and_");
        let name = name.rsplit('.').next().unwrap_or_default();
        found.push(Service::new(&format!("address_{name}"), up, None));
    }
    if found.len() > MOST {
        draft.assume_about("services-left-out", MOST);
        found.truncate(MOST);
    }
    let mut names = BTreeSet::new();
    for Service {
        name,
        up,
        reads,
        also,
    } in found
    {
        let name = free_name(&name, "service", |name| names.contains(name));
        let mut table = Table::new(format!("service.{name}"));
        if !also.is_empty() {
            table.remark(format!("The same servers: {}.", also.join(", ")));
        }
        let up = storage::with_mounts(draft, up);
        let reads = reads.map(|reads| storage::with_mounts(draft, reads));
        table.put("up", quoted(&up), "");
        if let Some(reads) = reads.filter(|reads| *reads != up) {
            table.put("read_only", quoted(&reads), "");
        }
        names.insert(name);
        draft.add(Part::Services, table);
    }
    processes::write(draft);
}

/// How users find a balancer: by an address that moves, or by one that is always right.
fn entrance(draft: &mut Draft<'_>, proxy: &Proxy, used: &mut BTreeSet<String>) -> String {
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
        return format!("any({} & {serving})", address.signal);
    }
    if let Some(signal) = address_of_host(draft, proxy).filter(|_| open) {
        used.insert(signal.clone());
        return format!("any({signal} & node.running & net.clients) and any({serving})");
    }
    if proxy.machines.len() > 1 && !draft.addresses.is_empty() {
        let names = draft.nodes(&proxy.machines).join(", ");
        draft.assume_about("balancers-without-address", names);
    } else if proxy.machines.len() > 1 {
        draft.assume_that("clients-find-load-balancer");
    }
    format!("any({serving})")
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
