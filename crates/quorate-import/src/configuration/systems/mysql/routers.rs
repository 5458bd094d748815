//! What ProxySQL, MaxScale and MySQL Router have in common: where they run, and how they are reached.

use super::{members, names, routed};
use crate::configuration::draft::{Backend, Draft, Proxy};
use crate::configuration::formats::compose;
use crate::configuration::machines::{dedup, is_self};
use crate::configuration::syntax::tokens::is_host;
use crate::configuration::systems::{haproxy, keepalived};
use crate::data::import;

/// A router and its ports for clients.
pub struct Router {
    pub name: &'static str,
    pub ports: Vec<u16>,
}

impl Router {
    /// The containers whose name or image is that of the router.
    pub fn containers(&self, draft: &mut Draft<'_>) -> Vec<usize> {
        let (site, system) = (draft.site, import::system_in(&[self.name]));
        site.started()
            .filter(|(_, one)| system.is_some() && compose::system(one) == system)
            .map(|(host, one)| draft.container(one, host))
            .collect()
    }

    /// Adds its process. Where files and containers do not show its machines, they are its `peers`,
    /// the servers of a balancer on its port, or the hosts that are named after it.
    pub fn start(&self, draft: &mut Draft<'_>, peers: &[&str]) -> Vec<usize> {
        let (site, name) = (draft.site, self.name);
        let hosts = Vec::from_iter(site.with(name).map(|(host, _)| host));
        let mut machines = match hosts.is_empty() {
            true => self.containers(draft),
            false => hosts
                .iter()
                .flat_map(|host| draft.running(*host, name))
                .collect(),
        };
        let mut is_doubtful = false;
        if machines
            .iter()
            .all(|one| draft.machines.is_placeholder(*one))
        {
            let mut listed = peers.to_vec();
            listed.retain(|who| is_host(who) && !is_self(who));
            for port in self.ports.iter().filter(|port| **port != routed::PORT) {
                if listed.is_empty() {
                    listed = haproxy::members::balanced(site, *port);
                }
            }
            if listed.is_empty() {
                listed = names::in_host_lists(site, |who| {
                    who.contains(name.trim_start_matches("mysql"))
                });
                is_doubtful = !listed.is_empty() || machines.is_empty();
            }
            if !listed.is_empty() {
                machines = listed
                    .iter()
                    .map(|who| draft.machines.meet(who, 0))
                    .collect();
            } else if machines.is_empty() {
                machines.push(draft.machines.meet(name, 0));
            }
        }
        if let [host] = hosts[..]
            && machines.len() == 1
            && site.hosts[host].has("keepalived")
        {
            machines = keepalived::with_absent_peers(draft, host, machines);
            is_doubtful |= machines.len() > 1;
        }
        dedup(&mut machines);
        let machines = members::settled(draft, name, name, (machines, is_doubtful));
        draft.process(name, &machines);
        machines
    }

    /// What its protocol offers of a database. A balancer may use it as a backend.
    pub fn offer(&self, protocol: String, machines: &[usize], work: Backend) -> Proxy {
        // A pool with a MySQL health check counts as one on the usual port.
        let ports = self.ports.iter().chain([&routed::PORT]);
        Proxy {
            binds: ports.map(|port| format!("0.0.0.0:{port}")).collect(),
            ..Proxy::router(protocol, machines.to_vec(), work)
        }
    }
}
