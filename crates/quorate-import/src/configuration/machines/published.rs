//! Containers that are reached through a port of their host.

use super::{Machines, is_address, is_self, own_ports};
use crate::configuration::formats::compose;
use crate::configuration::item::Item;
use crate::configuration::site::ClusterConfig;
use std::collections::{BTreeMap, BTreeSet};

/// The name of the host inside its containers.
const GATEWAY: &str = "host.docker.internal";

/// The host's port in `[ADDRESS:]PUBLISHED:TARGET`, or in the long form.
fn published(port: &Item) -> Option<u16> {
    port.text("published")
        .or(port.value.rsplit(':').nth(1))?
        .parse()
        .ok()
}

impl Machines {
    /// The container or instance behind a port of a host. Loopback and a variable mean the only such host.
    pub(crate) fn behind_port(&self, who: &str, port: u16) -> Option<usize> {
        let (host, port) = (self.find(who).filter(|_| !is_self(who)), port.to_string());
        if let Some(host) = host {
            return self.instances.get(&(host, port)).copied();
        }
        let mut all = self.instances.iter().filter(|((_, own), _)| *own == port);
        let (_, first) = all.next()?;
        ((is_self(who) || who.starts_with('$')) && all.next().is_none()).then_some(*first)
    }

    /// Makes `HOST:PORT` mean the container behind that port. An address is that of the host if the
    /// files use it with the ports of several of its containers.
    pub(super) fn add_published_ports(&mut self, site: &ClusterConfig, own: &[Vec<&str>]) {
        let mut owners: BTreeMap<u16, BTreeSet<(usize, usize)>> = BTreeMap::new();
        for (outer, service) in site
            .started()
            .filter(|(_, one)| one.get(compose::HOST).is_none())
        {
            let Some(inner) = site.hosts.iter().position(|one| one.name == service.name) else {
                continue;
            };
            let mut ports = BTreeSet::from_iter(service.all("ports").filter_map(published));
            if service.text("network_mode") == Some("host") {
                self.outer.insert(inner, outer);
                ports.extend(
                    site.hosts[inner]
                        .files
                        .iter()
                        .flat_map(|file| own_ports(file, &own[inner])),
                );
            }
            for port in ports {
                self.instances.insert((outer, port.to_string()), inner);
                owners.entry(port).or_default().insert((outer, inner));
            }
        }
        owners.retain(|_, all| all.len() == 1);
        let mut uses: BTreeMap<(&str, usize), BTreeSet<usize>> = BTreeMap::new();
        let mut addresses: BTreeMap<usize, BTreeSet<&str>> = BTreeMap::new();
        for file in site.files().filter(|_| !owners.is_empty()) {
            file.root.walk(&mut |_, item| {
                let words = item
                    .value
                    .split([' ', ',', ':', '=', '/', '@', '"', '\''])
                    .filter(|word| *word != "port");
                for (name, port) in words.clone().zip(words.skip(1)) {
                    if let Some((outer, inner)) = port
                        .parse()
                        .ok()
                        .and_then(|port: u16| owners.get(&port)?.first())
                        && (name == GATEWAY
                            || name.starts_with('$')
                            || name.contains('.') && is_address(name) && !is_self(name))
                    {
                        uses.entry((name, *outer)).or_default().insert(*inner);
                        addresses.entry(*inner).or_default().insert(name);
                    }
                }
            });
        }
        let fixed: BTreeSet<&str> = site
            .started()
            .flat_map(|(_, one)| compose::names(one))
            .collect();
        for ((name, outer), containers) in uses {
            // One port with several addresses is that of the same daemon on other hosts.
            let exclusive = containers.iter().filter(|one| addresses[*one].len() == 1);
            if name == GATEWAY || exclusive.count() > 1 && !fixed.contains(name) {
                self.call(outer, name);
            }
        }
    }
}
