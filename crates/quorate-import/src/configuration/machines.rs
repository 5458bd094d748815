//! The machines of a cluster, and the names and addresses by which files refer to them.

mod identify;
mod pairing;
mod published;

pub(super) use identify::{instance_host, own_ports, placeholder_host};

use super::assumption::Assumption;
use crate::scenario::CLIENTS;
use crate::scenario::expression::RESERVED;
use crate::scenario::read::WORLD;
use std::collections::{BTreeMap, BTreeSet};

/// A machine of the cluster, with or without files of its own.
#[derive(Default)]
pub struct Machine {
    /// Its name in the scenario.
    pub name: String,
    /// What others call it: names without domains, and addresses.
    known_as: BTreeSet<String>,
    /// Whose files are its own.
    pub host: Option<usize>,
    /// Whether it only holds files that name no machine.
    is_placeholder: bool,
    /// Whether an importer has asked for it, so that its name may be in the scenario.
    is_met: bool,
}

/// All machines that the files name.
#[derive(Default)]
pub struct Machines {
    all: Vec<Machine>,
    /// The machine of each host.
    of_host: Vec<usize>,
    /// Names as they are written, by how they are compared.
    written: BTreeMap<String, String>,
    /// The instances that share a machine, by that machine and their port or label.
    instances: BTreeMap<(usize, String), usize>,
    /// The machine of each instance that has files of its own.
    pub(super) outer: BTreeMap<usize, usize>,
    /// The machine of each name and address.
    index: BTreeMap<String, usize>,
    /// First labels that several machines have.
    ambiguous: BTreeSet<String>,
    /// Names and addresses that a machine's own files, or the user, give it.
    stated: BTreeSet<String>,
    pub(super) assumptions: Vec<Assumption>,
}

/// What a name or an address is compared by: without port, scheme and domain.
pub fn bare(who: &str) -> String {
    let whole = whole(who);
    match whole.split_once('.') {
        Some((name, _)) if !is_address(&whole) => name.to_owned(),
        _ => whole,
    }
}

/// The same with its domain, for hosts that have their first name in common.
pub(super) fn whole(who: &str) -> String {
    let who = who.trim().trim_matches(['"', '\'', ',']);
    let who = who.rsplit("://").next().unwrap_or(who);
    let who = who.split('/').next().unwrap_or(who);
    if let Some(v6) = who.strip_prefix('[') {
        return v6.split(']').next().unwrap_or(v6).to_ascii_lowercase();
    }
    // Ports follow the first colon, unless the address is IPv6.
    let is_v6 = who.contains("::") || who.matches(':').count() > 3;
    let who = match who.split_once(':') {
        Some((host, _)) if !is_v6 => host,
        _ => who,
    };
    who.to_ascii_lowercase()
}

/// The port in `HOST:PORT` or in a URL.
pub(crate) fn port_of(who: &str) -> Option<u16> {
    let who = who.trim().trim_matches(['"', '\'', ',']);
    let authority = who.rsplit("://").next()?.split('/').next()?;
    let (host, port) = authority.rsplit_once(':')?;
    let is_port = !host.contains(':') || host.ends_with(']');
    port.parse().ok().filter(|_| is_port)
}

/// Is this the machine that says it?
pub fn is_self(who: &str) -> bool {
    ["", "0.0.0.0", "::", "*"].contains(&bare(who).as_str()) || is_loopback(who)
}

pub(super) fn is_loopback(who: &str) -> bool {
    let who = bare(who);
    ["localhost", "::1"].contains(&who.as_str()) || who.starts_with("127.")
}

/// Whether it is a numeric address and no name.
pub(super) fn is_address(who: &str) -> bool {
    let who = whole(who);
    who.contains(':') || who.contains('.') && who.chars().all(|c| c.is_ascii_digit() || c == '.')
}

/// Whether it is a variable or a blank to fill in.
fn is_unresolved(who: &str) -> bool {
    who.contains(['$', '{', '<', '%', '`']) || who.starts_with("__")
}

/// Whether a name can tell one host from another.
pub(super) fn is_distinctive(who: &str) -> bool {
    !is_unresolved(who) && who != "default" && !is_self(who)
}

/// Removes repeated machines, and keeps the order.
pub(crate) fn dedup(machines: &mut Vec<usize>) {
    let mut seen = BTreeSet::new();
    machines.retain(|machine| seen.insert(*machine));
}

impl Machines {
    /// A machine that has no name yet.
    fn add(&mut self) -> usize {
        self.all.push(Machine::default());
        self.all.len() - 1
    }

    /// What a name or an address is compared by.
    fn key(&self, who: &str) -> String {
        let short = bare(who);
        match self.ambiguous.contains(&short) {
            true => whole(who),
            false => short,
        }
    }

    /// The machine with this name or address, if it is known.
    pub(crate) fn find(&self, who: &str) -> Option<usize> {
        self.index.get(&self.key(who)).copied()
    }

    /// The machine that an instance runs on; any other machine itself.
    pub(super) fn physical(&self, machine: usize) -> usize {
        self.outer.get(&machine).copied().unwrap_or(machine)
    }

    /// Whether a machine only stands for whichever one has some files.
    pub(crate) fn is_placeholder(&self, machine: usize) -> bool {
        self.all[machine].is_placeholder
    }

    /// The name of a machine, which it keeps from now on.
    pub(super) fn final_name(&mut self, machine: usize) -> String {
        self.all[machine].is_met = true;
        self.all[machine].name.clone()
    }

    /// Whether any file gives a machine an IP address.
    pub(super) fn has_address(&self, machine: usize) -> bool {
        self.all[machine].known_as.iter().any(|one| is_address(one))
    }

    /// Moves the names and files of `other` to a machine that turns out to be the same.
    pub(super) fn absorb(&mut self, machine: usize, other: usize) {
        if machine == other {
            return;
        }
        for name in std::mem::take(&mut self.all[other].known_as) {
            self.index.insert(name.clone(), machine);
            self.all[machine].known_as.insert(name);
        }
        self.all[machine].host = self.all[machine].host.or(self.all[other].host);
        for owner in self.of_host.iter_mut().filter(|owner| **owner == other) {
            *owner = machine;
        }
    }

    fn assume_about(&mut self, key: &'static str, about: String) {
        self.assumptions.push(Assumption { key, about });
    }

    /// A name that scenarios can use and nobody has.
    fn free(&self, wanted: &str) -> String {
        let wanted = self
            .written
            .get(&bare(wanted))
            .filter(|_| !wanted.is_empty())
            .map_or(wanted, String::as_str);
        let wanted = match is_address(wanted) {
            true => "",
            false => wanted.rsplit("://").next().unwrap_or(wanted),
        };
        let wanted = wanted.split(':').next().unwrap_or(wanted);
        let taken = BTreeSet::from_iter(self.all.iter().map(|one| one.name.as_str()));
        let is_taken = |name: &str| is_of_world(name) || taken.contains(name);
        free_name(wanted, "server", is_taken)
    }

    /// The machine with this place.
    pub fn get(&self, place: usize) -> &Machine {
        &self.all[place]
    }

    /// Others call it so, unless that is somebody else.
    pub fn call(&mut self, place: usize, who: &str) {
        if !is_self(who) && self.find(who).is_none() {
            let key = self.key(who);
            self.index.insert(key.clone(), place);
            self.all[place].known_as.insert(key);
        }
    }

    /// Do others call it so?
    pub fn is_known_as(&self, place: usize, who: &str) -> bool {
        self.find(who) == Some(place)
    }

    /// How many there are.
    pub fn count(&self) -> usize {
        self.all.len()
    }

    /// The machine whose files these are.
    pub fn of_host(&self, host: usize) -> usize {
        self.of_host[host]
    }

    /// The machine that a host means by a name or an address; a new one if nobody knows it.
    pub fn meet(&mut self, who: &str, host: usize) -> usize {
        let port = port_of(who);
        let machine = match self.find(who) {
            _ if is_self(who) && port.is_some() => self.physical(self.of_host(host)),
            _ if is_self(who) => self.of_host(host),
            Some(known) => known,
            None => {
                let new = self.invent(&bare(who));
                self.call(new, who);
                new
            }
        };
        let is_stated = self.stated.contains(&self.key(who));
        let one = &mut self.all[machine];
        one.is_met = true;
        if is_unresolved(&whole(who)) && one.host.is_none() && !is_stated {
            let name = one.name.clone();
            self.assume_about("unresolved-name", name);
        }
        let instance = port.and_then(|port| self.instances.get(&(machine, port.to_string())));
        instance.copied().unwrap_or(machine)
    }

    /// The machine with a name and an address, either of which may be known.
    pub fn introduce(&mut self, name: &str, address: &str, host: usize) -> usize {
        let known = self.find(address).map(|_| self.meet(address, host));
        let machine = known.unwrap_or_else(|| match name.is_empty() {
            true => self.meet(address, host),
            false => self.meet(name, host),
        });
        self.call(machine, name);
        self.call(machine, address);
        self.name(machine, name);
        machine
    }

    /// Gives a machine a name that has none of its own.
    fn name(&mut self, place: usize, who: &str) {
        let is_name = who.chars().any(|c| c.is_ascii_alphabetic()) && !who.contains(':');
        let is_nameless = self.all[place].name.starts_with("server")
            && self.all[place].name["server".len()..]
                .chars()
                .all(|c| c.is_ascii_digit())
            && self.all[place]
                .known_as
                .iter()
                .all(|one| *one != self.all[place].name);
        if is_name && is_nameless {
            self.all[place].name = String::new();
            self.all[place].name = self.free(who);
        }
    }

    /// The instance with this port or label on a machine; a new one if it is not known.
    pub(super) fn instance(&mut self, outer: usize, label: &str) -> usize {
        let key = (outer, label.to_owned());
        if let Some(known) = self.instances.get(&key) {
            return *known;
        }
        let name = format!("{}_{label}", self.all[outer].name);
        let inner = self.invent(&name);
        self.instances.insert(key, inner);
        inner
    }

    /// One more machine, of which no file tells anything.
    pub fn invent(&mut self, name: &str) -> usize {
        let machine = self.add();
        self.all[machine].name = self.free(name);
        machine
    }
}

/// Makes a name out of any text: letters, digits and `_`.
pub fn free_name(wanted: &str, otherwise: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let first = wanted.split('.').next().unwrap_or_default();
    let plain: String = (first.chars())
        .map(|c| if c.is_ascii_alphanumeric() { c } else { '_' })
        .take(48)
        .collect();
    let plain = plain.trim_matches('_');
    let is_word = plain.starts_with(|c: char| c.is_ascii_alphabetic());
    let base = match (plain, is_word) {
        ("", _) => otherwise.to_owned(),
        (plain, true) => plain.to_owned(),
        (plain, false) => format!("{otherwise}_{plain}"),
    };
    let is_free = |name: &str| !is_taken(name) && !RESERVED.contains(&name);
    let numbered = (1..).map(|number| format!("{base}{number}"));
    let mut names = std::iter::once(base.clone()).chain(numbered);
    names.find(|name| is_free(name)).unwrap_or(base)
}

/// Does the simulated world call something of its own so?
pub fn is_of_world(name: &str) -> bool {
    WORLD.contains(&name) || [CLIENTS, "vip"].contains(&name)
}

/// Names and addresses of one machine; none unless at least two remain without placeholders.
pub(super) fn alias<'a>(names: impl IntoIterator<Item = &'a str>) -> Option<BTreeSet<String>> {
    let names = names
        .into_iter()
        .filter(|name| !name.is_empty() && !name.contains('$'));
    let names: BTreeSet<String> = names.map(whole).collect();
    (names.len() > 1).then_some(names)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_compared_without_ports_schemes_and_domains() {
        for (written, bare_name) in [
            ("db1.example.org:3306", "db1"),
            ("https://10.0.0.12:2380", "10.0.0.12"),
            ("[fd00::1]:7789", "fd00::1"),
            ("fd00::1", "fd00::1"),
            ("192.168.0.1/24", "192.168.0.1"),
        ] {
            assert_eq!(bare(written), bare_name);
        }
        assert!(is_self("127.0.0.1:6379") && is_self("localhost") && !is_self("10.0.0.1"));
    }

    #[test]
    fn any_text_becomes_a_name() {
        let free = |wanted: &str| free_name(wanted, "machine", |name| name == "db");
        assert_eq!(free("HA-node1"), "HA_node1");
        assert_eq!(free("db.example.org"), "db1");
        assert_eq!(free("10"), "machine_10");
        assert_eq!(free("all"), "all1");
        assert_eq!(free(""), "machine");
    }
}
