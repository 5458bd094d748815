//! Which names and addresses in the files of a site belong to one machine.

use super::{Machines, alias, bare, is_address, is_distinctive, is_self, port_of, whole};
use crate::configuration::hints::Hints;
use crate::configuration::site::{ClusterConfig, File, Host};
use std::collections::{BTreeMap, BTreeSet};

/// The name of a host that stands for whichever machine runs a daemon.
pub(crate) fn placeholder_host(daemon: &str) -> String {
    format!("({daemon})")
}

/// The name of a host that holds the files of one of several instances on a machine.
pub(crate) fn instance_host(instance: &str, machine: &str) -> String {
    format!("{instance}@{machine}")
}

fn is_placeholder_host(name: &str) -> bool {
    name.is_empty() || name.starts_with('(')
}

/// The ports on which the daemon of a file listens, given the names that it has there.
pub(crate) fn own_ports(file: &File, own_names: &[&str]) -> BTreeSet<u16> {
    let mut ports = BTreeSet::from_iter(own_names.iter().filter_map(|name| port_of(name)));
    let top = file.root.items.iter();
    let settings = top.clone().chain(top.flat_map(|item| &item.items));
    let stated = settings.filter(|item| item.is("port") || item.is("clientPort"));
    let stated = stated.chain(file.root.all("ports").flat_map(|list| &list.items));
    ports.extend(stated.filter_map(|item| item.value.parse::<u16>().ok()));
    ports
}

impl Machines {
    /// Finds out which names and addresses belong together, from the names that each host gives itself
    /// and the groups of aliases in its files.
    pub(in crate::configuration) fn identify(
        site: &ClusterConfig,
        hints: &Hints,
        own_names: fn(&Host) -> Vec<&str>,
        aliases: fn(&Host) -> Vec<BTreeSet<String>>,
    ) -> Machines {
        let own: Vec<Vec<&str>> = site.hosts.iter().map(own_names).collect();
        let mut machines = Machines {
            written: written(site),
            ambiguous: ambiguous(site, &own),
            ..Machines::default()
        };
        machines.add_hosts(site);
        machines.add_published_ports(site, &own);
        machines.add_own_names(site, &own);
        let fixed = machines.count();
        for hint in &hints.addresses {
            let (name, address) = hint.used();
            machines.state(name, address);
        }
        let containers = site.container_aliases().into_iter().filter_map(alias);
        for names in containers.chain(site.hosts.iter().flat_map(aliases)) {
            machines.join(&names, fixed);
        }
        for machine in 0..machines.count() {
            let one = &machines.all[machine];
            if one.name.is_empty() && !one.known_as.is_empty() {
                let mut names = one.known_as.iter();
                let name = names.find(|name| !is_address(name) && is_distinctive(name));
                machines.all[machine].name = machines.free(name.map_or("", String::as_str));
            }
        }
        machines
    }

    fn add_hosts(&mut self, site: &ClusterConfig) {
        for (place, host) in site.hosts.iter().enumerate() {
            let name = host.name.split('@').next().unwrap_or_default();
            let machine = self.add_host(name);
            self.all[machine].host = Some(place);
            self.of_host.push(machine);
        }
        let names = site.hosts.iter().map(|host| host.name.as_str());
        let mut by_name: BTreeMap<&str, usize> = names.zip(0..).collect();
        for (inner, host) in site.hosts.iter().enumerate() {
            if let Some((_, name)) = host.name.split_once('@') {
                let outer = *by_name.entry(name).or_insert_with(|| self.add_host(name));
                self.outer.insert(inner, outer);
            }
        }
    }

    fn add_host(&mut self, name: &str) -> usize {
        let machine = self.add();
        if is_placeholder_host(name) {
            self.all[machine].is_placeholder = true;
            self.all[machine].name = self.free(&name.replace(')', "_host"));
            return machine;
        }
        self.call(machine, name);
        // An address gives way to a name that an alias may bring.
        if !is_address(name) || self.find(name) != Some(machine) {
            self.all[machine].name = self.free(name);
        }
        machine
    }

    fn add_own_names(&mut self, site: &ClusterConfig, own: &[Vec<&str>]) {
        let mut claims: BTreeMap<String, BTreeSet<usize>> = BTreeMap::new();
        let mut ports: BTreeMap<(usize, u16), BTreeSet<usize>> = BTreeMap::new();
        for (host, names) in own.iter().enumerate() {
            for name in names.iter().filter(|name| is_distinctive(name)) {
                claims.entry(self.key(name)).or_default().insert(host);
            }
            if let Some(outer) = self.outer.get(&host) {
                let files = site.hosts[host].files.iter();
                for port in files.flat_map(|file| own_ports(file, names)) {
                    ports.entry((*outer, port)).or_default().insert(host);
                }
            }
        }
        for (name, mut hosts) in claims {
            if hosts.len() > 1 || is_address(&name) {
                hosts = hosts.iter().map(|host| self.physical(*host)).collect();
            }
            // A file that was copied from host to host gives all of them one name.
            if let [machine] = Vec::from_iter(hosts)[..] {
                self.call(machine, &name);
                self.stated.insert(name);
            }
        }
        for ((outer, port), hosts) in ports {
            if let [inner] = Vec::from_iter(hosts)[..] {
                self.instances.insert((outer, port.to_string()), inner);
            }
        }
    }

    /// Gives a machine another name or address because the user says so.
    fn state(&mut self, name: &str, address: &str) {
        let find = |machines: &Machines, who: &str| {
            let named = machines.all.iter().position(|one| one.name == who);
            named.or_else(|| machines.find(who))
        };
        let machine = find(self, name).unwrap_or_else(|| self.invent(name));
        if let Some(other) = find(self, address) {
            self.absorb(machine, other);
        }
        self.call(machine, name);
        self.call(machine, address);
        self.all[machine].is_placeholder = false;
        self.stated.insert(self.key(address));
    }

    /// Makes one machine of all that have one of these names, but never of two of the first `fixed`.
    fn join(&mut self, names: &BTreeSet<String>, fixed: usize) {
        if names.iter().filter(|name| !is_self(name)).count() < 2 {
            return;
        }
        let known: BTreeSet<usize> = names.iter().filter_map(|name| self.find(name)).collect();
        let machine = known.first().copied().unwrap_or_else(|| self.add());
        for other in known.range(fixed..) {
            if self.all[*other].host.is_none() {
                self.absorb(machine, *other);
            }
        }
        for name in names {
            self.call(machine, name);
        }
    }
}

/// First labels that need their domain, because the hosts or one list have them in several domains.
fn ambiguous(site: &ClusterConfig, own: &[Vec<&str>]) -> BTreeSet<String> {
    let hosts = site.hosts.iter().map(|host| host.name.as_str());
    let mut lists = vec![hosts.collect(), own.concat()];
    for file in site.files() {
        let mut by_key: BTreeMap<String, Vec<&str>> = BTreeMap::new();
        file.root.walk(&mut |_, item| {
            let texts = [&item.name, &item.value].into_iter();
            let texts = texts.filter(|text| text.contains('.'));
            let words = texts.flat_map(|text| text.split([' ', ',', '=', '@']));
            let key = item.key.replace(|c: char| c.is_ascii_digit(), "");
            by_key.entry(key).or_default().extend(words);
        });
        lists.extend(by_key.into_values());
    }
    let mut found = BTreeSet::new();
    for list in lists {
        let qualified = list.into_iter().filter(|name| name.contains('.'));
        let names = Vec::from_iter(BTreeSet::from_iter(qualified.map(whole)));
        for pair in names.windows(2) {
            let is_shortened = pair[1].starts_with(&format!("{}.", pair[0]));
            if bare(&pair[0]) == bare(&pair[1]) && !is_shortened {
                found.insert(bare(&pair[0]));
            }
        }
    }
    found
}

/// The names of members as their files spell them.
fn written(site: &ClusterConfig) -> BTreeMap<String, String> {
    let mut found = BTreeMap::new();
    for file in site.files() {
        file.root.walk(&mut |_, item| {
            let name = match item.key.as_str() {
                "node" | "on" | "server" => &item.name,
                "name" => &item.value,
                _ => return,
            };
            found.entry(bare(name)).or_insert_with(|| name.clone());
        });
    }
    found
}
