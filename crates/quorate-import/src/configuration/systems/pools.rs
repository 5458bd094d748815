//! What is behind a balancer: a database that is known, or a process on each server.

use super::descriptor::Role;
use super::{has_role, processes, programs};
use crate::configuration::draft::{Backend, Draft};
use crate::configuration::machines::{is_self, port_of};
use crate::sort::Sort;

/// The process of what no file tells anything about: one on each machine, whatever its ports.
pub const ANYTHING: &str = "application";

/// The machine of each server of a balancer on `host`. Members of the system on that port whose files
/// state no address take the addresses that nothing explains.
pub fn servers(draft: &mut Draft<'_>, addresses: &[&str], port: u16, host: usize) -> Vec<usize> {
    let mut systems = draft
        .backends
        .iter()
        .filter(|one| one.port == port && port > 0);
    if let (Some(system), None) = (systems.next(), systems.next()) {
        let mut members = system.machines.clone();
        // Lists usually begin with the primary.
        members.order_by_key(|one| !system.writers.contains(one));
        draft.machines.pair(addresses, &members, false);
    }
    addresses
        .iter()
        .map(|who| draft.machines.meet(who, host))
        .collect()
}

/// The known system that a pool leads to: by its port, else by its name, else because the servers are
/// containers or instances that run nothing else.
fn known(draft: &Draft<'_>, name: &str, port: u16, machines: &[usize]) -> Option<Backend> {
    let shared = |one: &Backend| {
        machines
            .iter()
            .filter(|at| one.machines.contains(at))
            .count()
    };
    let there = draft.backends.iter().filter(|one| shared(one) > 0);
    let program = program(port);
    let on_port = there.clone().filter(|one| port > 0 && one.port == port);
    let mut everywhere = there
        .clone()
        .filter(|one| one.port > 0 && shared(one) == machines.len());
    let is_dedicated = everywhere.clone().count() == 1
        && machines
            .iter()
            .all(|one| draft.inside.iter().any(|(inner, _)| inner == one));
    let name = name.to_lowercase();
    let is_meant = |one: &&Backend| {
        is_dedicated
            || program == Some(&one.process)
            || name.contains(&one.name)
            || name.contains(&one.process)
    };
    let is_alike = |one: &&Backend| one.port == 0 && one.machines == machines && program.is_none();
    (on_port.rev().max_by_key(|one| shared(one)))
        .or_else(|| everywhere.find(is_meant))
        .or_else(|| there.clone().find(is_alike))
        .cloned()
}

/// Another balancer that listens on this port of all these machines, with what it leads to.
fn next_balancer(draft: &Draft<'_>, name: &str, port: u16, machines: &[usize]) -> Option<Backend> {
    let proxy = draft.proxies.iter().find(|one| {
        machines.iter().all(|at| one.machines.contains(at))
            && one
                .binds
                .iter()
                .any(|bind| is_self(bind) && port_of(bind) == Some(port))
    })?;
    let process = [Role::Balancer, Role::WebServer]
        .into_iter()
        .find_map(|role| {
            draft.processes.iter().find(|one| {
                has_role(&one.name, role)
                    && proxy.machines.iter().all(|at| one.machines.contains(at))
            })
        })?;
    let others = proxy.needs.iter().map(|needs| format!(" and {needs}"));
    Some(Backend {
        needs: Some(format!(
            "any({}){}",
            proxy.writes,
            String::from_iter(others)
        )),
        ..Backend::new(
            name,
            port,
            machines.to_vec(),
            &process.name,
            format!("{}.serving", proxy.balancer),
        )
    })
}

/// What answers on a port of these machines.
pub fn behind(draft: &mut Draft<'_>, name: &str, port: u16, machines: &[usize]) -> Backend {
    let known = known(draft, name, port, machines);
    if known.as_ref().is_none_or(|one| one.port != port)
        && let Some(balancer) = next_balancer(draft, name, port, machines)
    {
        return balancer;
    }
    let on_port = || {
        draft
            .backends
            .iter()
            .find(|one| port > 0 && one.port == port)
    };
    let system = known.as_ref().or_else(on_port);
    // Servers outside a known cluster must not join it by running its process.
    let program = program(port).filter(|_| system.is_none());
    let is_stranger = |one: &usize| system.is_some_and(|system| !system.machines.contains(one));
    let strangers = Vec::from_iter(machines.iter().copied().filter(is_stranger));
    if !strangers.is_empty() {
        draft.assume_about_nodes("backend-not-member", &strangers);
    }
    if let Some(program) = program.filter(|_| machines.len() > 1) {
        draft.assume_about("backend-without-files", program);
    }
    if let Some(mut backend) = known {
        // Others may call the machine that takes writes by a name that nobody explains.
        let has_writer = backend.writers.iter().any(|one| machines.contains(one));
        if !backend.writers.is_empty() && !has_writer {
            (backend.writes, backend.reads) = (format!("proc.{}", backend.process), None);
        }
        return backend;
    }
    let process = program
        .map(str::to_owned)
        .or_else(|| web_server(draft, machines));
    let process = process.unwrap_or(ANYTHING.to_owned());
    draft.process(&process, machines);
    let works = format!("proc.{process}");
    let port = if program.is_some() { port } else { 0 };
    let backend = Backend::new(name, port, machines.to_vec(), &process, works);
    draft.backends.push(backend.clone());
    backend
}

/// The program that listens on a port, if others seldom do.
pub fn program(port: u16) -> Option<&'static str> {
    programs()
        .find(|one| one.port == Some(port))
        .map(|one| one.process)
}

/// The web server whose unit is among the files of these machines.
fn web_server(draft: &Draft<'_>, machines: &[usize]) -> Option<String> {
    let hosts = machines.iter().filter_map(|index| draft.files_of(*index));
    let files = hosts.flat_map(|host| host.of("systemd"));
    let units = files.flat_map(|file| file.root.place.source.installed_path().split('/'));
    let mut names = units.filter_map(|part| processes::named(part.trim_end_matches(".d")));
    let name = names.find(|name| has_role(name, Role::WebServer));
    name.map(str::to_owned)
}
