//! Other load balancers, for which the model of HAProxy stands in.

use super::doubts::report_other_pools;
use super::{MOST, hosts, members, virtual_servers};
use crate::configuration::draft::{Backend, Draft, Part, Protocol, Proxy, quoted};
use crate::configuration::item::Item;
use crate::configuration::machines::{dedup, port_of};
use crate::configuration::site::Host;
use crate::configuration::systems::{keepalived, pools};
use std::collections::{BTreeMap, BTreeSet};

/// Ports of management interfaces, which the clients of a system do not use.
const CONSOLES: [u16; 2] = [15671, 15672];

/// A group of servers.
pub struct Upstream<'a> {
    pub name: &'a str,
    pub section: &'a Item,
    pub servers: Vec<Server<'a>>,
    /// Where clients connect, as `ADDRESS:PORT`; empty if that is not known.
    pub binds: Vec<String>,
    /// Blocks elsewhere whose settings apply to its requests, the nearest first.
    pub scopes: Vec<&'a Item>,
}

pub struct Server<'a> {
    pub line: &'a Item,
    /// `HOST:PORT`
    pub address: String,
    pub is_backup: bool,
}

/// How the files of one program are imported.
pub struct Balancer {
    /// The name of its format and its process.
    pub daemon: &'static str,
    pub upstreams: fn(&Host) -> Vec<Upstream<'_>>,
    /// Writes how failed servers are detected.
    pub write_checks: fn(&mut Protocol, &Upstream<'_>),
}

impl Balancer {
    /// Writes all instances. Hosts with upstreams of the same names stand in for each other.
    pub fn write(&self, draft: &mut Draft<'_>) {
        let site = draft.site;
        let mut groups: BTreeMap<BTreeSet<&str>, Vec<usize>> = BTreeMap::new();
        for (place, host) in site.with(self.daemon) {
            let names = (self.upstreams)(host).into_iter().map(|one| one.name);
            groups.entry(names.collect()).or_default().push(place);
        }
        for (_, hosts) in groups.iter().filter(|(names, _)| !names.is_empty()) {
            self.write_group(draft, hosts);
        }
    }

    fn write_group(&self, draft: &mut Draft<'_>, hosts: &[usize]) {
        let site = draft.site;
        let machines = self.machines(draft, hosts);
        draft.process(self.daemon, &machines);
        draft.roles(&machines, self.daemon, "proxy");
        draft.assume_about("proxy-approximated", self.daemon);
        report_other_pools(draft, self.daemon, hosts);
        let versions = BTreeSet::from_iter(hosts.iter().map(|host| {
            let servers = (self.upstreams)(&site.hosts[*host])
                .into_iter()
                .flat_map(|one| one.servers);
            BTreeSet::from_iter(servers.map(|one| (one.address, one.is_backup)))
        }));
        if versions.len() > 1 {
            draft.assume_about("proxy-servers-differ", self.daemon);
        }
        let upstreams = (self.upstreams)(&site.hosts[hosts[0]]);
        if upstreams.len() > MOST {
            draft.assume_about("proxy-upstreams-left-out", MOST);
        }
        for upstream in upstreams.iter().take(MOST) {
            self.write_upstream(draft, upstream, hosts[0], &machines);
        }
    }

    fn machines(&self, draft: &mut Draft<'_>, hosts: &[usize]) -> Vec<usize> {
        let mut machines = Vec::from_iter(
            hosts
                .iter()
                .flat_map(|host| draft.running(*host, self.daemon)),
        );
        dedup(&mut machines);
        if let Some(managed) = hosts::managed(draft, self.daemon, &machines) {
            return managed;
        }
        if draft.host(hosts[0]).has("keepalived") {
            hosts::add_peers(draft, self.daemon, hosts[0], &mut machines);
            return keepalived::with_absent_peers(draft, hosts[0], machines);
        }
        if let [only] = machines[..]
            && draft.machines.is_placeholder(only)
        {
            let is_inner = self
                .balanced_port(draft, hosts[0])
                .is_some_and(|port| members::complete(draft, &mut machines, port));
            draft.assume_about(
                if is_inner {
                    "proxy-on-servers"
                } else {
                    "proxy-machine"
                },
                self.daemon,
            );
            draft.mark_guessed(&machines, self.daemon);
        }
        machines
    }

    /// A port of this host on which HAProxy has servers, unless the two balance the same ones.
    fn balanced_port(&self, draft: &Draft<'_>, host: usize) -> Option<u16> {
        let upstreams = (self.upstreams)(draft.host(host));
        let servers = upstreams.iter().flat_map(|one| &one.servers);
        let own = BTreeSet::from_iter(servers.map(|one| one.address.trim_end_matches(":80")));
        let binds = upstreams.iter().flat_map(|one| &one.binds).take(MOST);
        binds.filter_map(|bind| port_of(bind)).find(|port| {
            let pool = members::balanced(draft.site, *port);
            !pool.is_empty()
                && !pool
                    .iter()
                    .any(|who| own.contains(who.trim_end_matches(":80")))
        })
    }

    fn write_upstream(
        &self,
        draft: &mut Draft<'_>,
        upstream: &Upstream<'_>,
        host: usize,
        machines: &[usize],
    ) {
        let addresses = Vec::from_iter(upstream.servers.iter().map(|one| one.address.as_str()));
        let port = addresses.iter().find_map(|one| port_of(one)).unwrap_or(80);
        let mut all = virtual_servers(draft, &addresses)
            .unwrap_or_else(|| pools::servers(draft, &addresses, port, host));
        let active = upstream
            .servers
            .iter()
            .zip(&all)
            .filter(|(one, _)| !one.is_backup);
        let active = BTreeSet::from_iter(active.map(|(_, machine)| *machine));
        dedup(&mut all);
        let backups = Vec::from_iter(all.iter().copied().filter(|one| !active.contains(one)));
        // An upstream is often named for the domain of its site.
        let label = upstream.name.split('.').next().unwrap_or_default();
        let mut work = pools::behind(draft, label, port, &all);
        let running = format!("proc.{}", work.process);
        if CONSOLES.contains(&port) {
            work = Backend::new(label, port, all.clone(), &work.process, running.clone());
        }
        if active.len() > 1 && work.reads.is_some() && !work.writes.starts_with("galera") {
            draft.assume_about("haproxy-any-role", label);
        }
        let name = draft.name(&format!("{}_{label}", self.daemon));
        upstream.section.used(format!("protocol.{name}.on"));
        for server in &upstream.servers {
            server.line.used(format!("protocol.{name}.servers"));
        }
        let mut protocol = draft.protocol(&name, "haproxy", machines);
        protocol
            .table
            .remark(format!("The HAProxy model approximates {}.", self.daemon));
        protocol.put("process", quoted(self.daemon), "");
        protocol.from("servers", quoted(&draft.set(&all)), upstream.section);
        if !backups.is_empty() && !active.is_empty() {
            protocol.put("backup", quoted(&draft.set(&backups)), "");
            protocol.put("allbackups", "true", "");
        }
        protocol.put("check.ok", quoted(&running), "");
        (self.write_checks)(&mut protocol, upstream);
        draft.add(Part::Protocols, protocol.table);
        draft.proxies.push(Proxy {
            name: label.to_owned(),
            machines: machines.to_vec(),
            binds: upstream.binds.clone(),
            writes: format!("{name}.pool & {}", work.writes),
            reads: work.reads.map(|reads| format!("{name}.pool & {reads}")),
            needs: work.needs,
            balancer: name,
        });
    }
}
