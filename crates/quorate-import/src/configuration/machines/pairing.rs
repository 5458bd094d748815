//! Matches machines whose files do not state their address with the entries of a list of members.

use super::{Machines, is_address, is_self};
use crate::sort::Sort;
use std::collections::BTreeSet;

/// A name or an address without its last number, and that number.
fn numbered(name: &str) -> (&str, Option<u32>) {
    let stem = name.trim_end_matches(|c: char| c.is_ascii_digit());
    (stem, name[stem.len()..].parse().ok())
}

impl Machines {
    /// The machines behind a list of addresses. Hosts whose own address no file states take the
    /// entries that are left over.
    pub fn meet_all(&mut self, addresses: &[&str], hosts: &[usize]) -> Vec<usize> {
        let members: Vec<usize> = hosts.iter().map(|host| self.of_host(*host)).collect();
        self.pair(addresses, &members, true);
        let host = hosts.first().copied().unwrap_or(0);
        let mut seen = BTreeSet::new();
        let found = addresses.iter().map(|who| self.meet(who, host));
        let found: Vec<usize> = found.filter(|machine| seen.insert(*machine)).collect();
        // A file that names no machine adds none to a list whose members are all known.
        for host in hosts {
            let machine = self.of_host(*host);
            if let Some(first) = found.first()
                && self.is_placeholder(machine)
                && !seen.contains(&machine)
            {
                self.absorb(*first, machine);
            }
        }
        found
    }

    /// Gives the entries of a list that no machine answers to, to the members that it seems to omit.
    /// With `may_replace`, the members are not in the scenario yet and can give way to other machines.
    pub(crate) fn pair(&mut self, addresses: &[&str], members: &[usize], may_replace: bool) {
        let listed = BTreeSet::from_iter(addresses.iter().filter_map(|who| self.find(who)));
        let mut seen = BTreeSet::new();
        let mut silent: Vec<usize> = members.iter().map(|one| self.physical(*one)).collect();
        silent.retain(|one| !listed.contains(one) && seen.insert(*one));
        let mut keys = BTreeSet::new();
        let mut open: Vec<&str> = addresses.to_vec();
        open.retain(|who| {
            let is_free = |one: usize| {
                let machine = &self.all[one];
                !members.contains(&one)
                    && !self.outer.values().any(|outer| *outer == one)
                    && machine.host.is_none()
                    && (may_replace || !machine.is_met)
            };
            !is_self(who) && self.find(who).is_none_or(is_free) && keys.insert(self.key(who))
        });
        silent.retain(|one| !open.iter().any(|who| self.is_neighbour(*one, who)));
        // A second network explains other addresses only if the list has one for every member.
        if !may_replace && silent.len() != open.len() && open.iter().all(|who| is_address(who)) {
            silent.retain(|one| !self.all[*one].known_as.iter().any(|name| is_address(name)));
        }
        silent.order_by_key(|one| self.is_placeholder(*one));
        // The order is of no consequence if nothing else refers to these machines.
        let is_certain = may_replace
            && silent.len() == open.len()
            && (open.len() == 1 || members.len() == self.of_host.len());
        let mut guessed = Vec::new();
        for machine in silent.into_iter().take(open.len()) {
            let number = numbered(&self.all[machine].name).1;
            let is_alike = |who: &&str| number.is_some() && numbered(&self.key(who)).1 == number;
            let who = open.remove(open.iter().position(is_alike).unwrap_or(0));
            let is_guess = !is_certain && !self.is_placeholder(machine);
            let machine = self.take_entry(machine, who, may_replace);
            guessed.extend(is_guess.then(|| self.all[machine].name.clone()));
        }
        if !guessed.is_empty() {
            self.assume_about("paired-by-order", guessed.join(", "));
        }
    }

    /// Lets a host take a name from a list if its own, that of a folder, is unlike all of them.
    pub(crate) fn prefer_listed_name(&mut self, host: usize, names: &[&str]) {
        let machine = self.of_host(host);
        let is_unlike = |who: &&str| {
            !is_address(who) && !self.is_known_as(machine, who) && !self.is_neighbour(machine, who)
        };
        if !names.is_empty() && names.iter().all(is_unlike) && !self.all[machine].is_met {
            self.all[machine].is_placeholder = true;
        }
    }

    /// Gives a machine an address, unless one with files or a part in the scenario has it.
    pub(crate) fn assign(&mut self, machine: usize, who: &str) {
        let other = self.find(who).map(|other| &self.all[other]);
        if other.is_none_or(|other| other.host.is_none() && !other.is_met) {
            self.take_entry(machine, who, false);
        }
    }

    /// Whether a machine differs from `who` in the last number alone, and so is another one.
    fn is_neighbour(&self, machine: usize, who: &str) -> bool {
        let key = self.key(who);
        let (stem, number) = numbered(&key);
        let mut names = self.all[machine].known_as.iter().map(|name| numbered(name));
        number.is_some() && names.any(|own| own.0 == stem && own.1.is_some() && own.1 != number)
    }

    /// Makes a machine the one that `who` means, and returns the machine that remains.
    fn take_entry(&mut self, machine: usize, who: &str, may_replace: bool) -> usize {
        let is_nameless = may_replace && self.is_placeholder(machine) && !self.all[machine].is_met;
        let name = match self.find(who) {
            Some(other) if self.all[other].is_met => {
                self.absorb(other, machine);
                return other;
            }
            Some(other) => {
                self.absorb(machine, other);
                std::mem::take(&mut self.all[other].name)
            }
            None => {
                self.call(machine, who);
                who.to_owned()
            }
        };
        if is_nameless {
            self.all[machine].name.clear();
            self.all[machine].name = self.free(&name);
        }
        self.all[machine].is_placeholder = false;
        machine
    }

    /// Whether `address` leads to a machine whose own files state only other addresses.
    pub(crate) fn contradicts(&self, machine: usize, address: &str) -> bool {
        let mut own = self.all[machine].known_as.iter();
        is_address(address)
            && !is_self(address)
            && !self.stated.contains(&self.key(address))
            && own.any(|one| is_address(one) && self.stated.contains(one))
    }
}
