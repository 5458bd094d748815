//! The members of clusters whose servers list their peers: Galera, Group Replication, Orchestrator.

use super::options::contained;
use super::routed;
use crate::configuration::draft::Draft;
use crate::configuration::machines::{bare, is_address, is_self};
use crate::configuration::site::Host;
use crate::configuration::syntax::tokens::is_host;
use crate::sort::Sort;
use std::collections::BTreeSet;

/// A cluster as the files of some hosts describe it.
#[derive(Default)]
pub struct Cluster<'a> {
    pub name: Option<&'a str>,
    pub hosts: Vec<usize>,
    pub peers: Vec<&'a str>,
}

impl<'a> Cluster<'a> {
    /// A cluster without a name.
    pub fn of(hosts: Vec<usize>, peers: Vec<&'a str>) -> Cluster<'a> {
        let name = None;
        Cluster { name, hosts, peers }
    }

    fn absorb(&mut self, mut other: Cluster<'a>) {
        self.name = self.name.or(other.name);
        self.hosts.extend(other.hosts);
        self.hosts.order();
        if other.peers.len() > self.peers.len() {
            std::mem::swap(&mut self.peers, &mut other.peers);
        }
        for who in other.peers {
            // A list of names and a list of addresses may mean the same machines.
            let is_comparable = self
                .peers
                .iter()
                .any(|one| is_address(one) == is_address(who));
            if is_comparable && self.peers.iter().all(|one| bare(one) != bare(who)) {
                self.peers.push(who);
            }
        }
    }

    /// Completes its list from `monitored`, which a proxy treats as this cluster, or else, as a guess,
    /// from the servers of any proxy.
    pub fn complete(&mut self, draft: &mut Draft<'a>, monitored: Vec<&'a str>) {
        let is_guess = monitored.is_empty();
        let listed = if is_guess {
            routed::servers(draft.site)
        } else {
            monitored
        };
        let is_listed = |who: &&str| listed.iter().any(|one| bare(one) == bare(who));
        let is_open = self.peers.len() < 2
            || !self.peers.iter().any(|who| is_host(who))
            || !is_guess && self.peers.iter().all(is_listed);
        let known = self
            .peers
            .len()
            .max(if is_guess { self.hosts.len() } else { 1 });
        if is_open && listed.len() > known {
            self.peers = listed;
            if is_guess && !self.is_in_containers(draft) {
                draft.assume_that("mysql-listed-members");
            }
        }
    }

    /// Whether several containers are its members. They also reach each other by aliases and by the
    /// ports of their host, so an unknown address is no further member.
    fn is_in_containers(&self, draft: &Draft<'_>) -> bool {
        self.hosts.len() > 1
            && self
                .hosts
                .iter()
                .all(|host| contained(draft.host(*host)).is_some())
    }

    /// Its machines, and the addresses that belong to no known machine.
    fn identities(&self, draft: &Draft<'_>) -> BTreeSet<Result<usize, String>> {
        let peers = self
            .peers
            .iter()
            .map(|who| draft.machines.find(who).ok_or_else(|| bare(who)));
        peers
            .chain(
                self.hosts
                    .iter()
                    .map(|host| Ok(draft.machines.of_host(*host))),
            )
            .collect()
    }

    /// Its machines, and whether the files leave doubt that these are all.
    pub fn machines(&self, draft: &mut Draft<'_>) -> (Vec<usize>, bool) {
        let mut machines = BTreeSet::new();
        let mut peers = self.peers.clone();
        let is_local = peers.len() > 1 && peers.iter().all(|who| is_self(who));
        peers.retain(|who| is_host(who) && (is_local || !is_self(who)));
        let are_containers = self
            .hosts
            .iter()
            .all(|host| contained(draft.host(*host)).is_some());
        let is_complete = self.is_in_containers(draft);
        if is_complete {
            // A listed container may get all its options from its image.
            let is_bare = |host: &Host| contained(host).is_some() && !host.has("mysql");
            let listed = peers.iter().filter_map(|who| draft.machines.find(who));
            machines.extend(listed.filter(|one| draft.files_of(*one).is_some_and(is_bare)));
        } else {
            draft.machines.meet_all(&peers, &self.hosts);
            machines.extend(draft.instances_at(&peers, self.hosts.first().copied().unwrap_or(0)));
        }
        for machine in self.hosts.iter().map(|host| draft.machines.of_host(*host)) {
            if !draft
                .inside
                .iter()
                .any(|(inner, outer)| *outer == machine && machines.contains(inner))
            {
                machines.insert(machine);
            }
        }
        // A container on its host's network has the address of that host.
        for (inner, outer) in draft.inside.iter().filter(|_| are_containers) {
            if machines.contains(inner) {
                machines.remove(outer);
            }
        }
        let has_placeholder = !is_complete && self.peers.iter().any(|who| !is_host(who));
        // A template with a blank for each member still tells their number. A loop does not.
        let is_entry = |who: &&str| !who.contains([' ', '(', '\'', '"', '%']);
        if has_placeholder && !are_containers && self.peers.iter().all(is_entry) {
            for index in machines.len()..BTreeSet::from_iter(&self.peers).len() {
                machines.insert(draft.machines.invent(&format!("member{}", index + 1)));
            }
        }
        let is_doubtful = has_placeholder && self.hosts.len() != self.peers.len()
            || self.hosts.len() == 1 && self.peers.len() == 1
            || machines.len() < self.peers.len().max(2);
        (machines.into_iter().collect(), is_doubtful)
    }
}

/// Joins the views of single hosts into clusters, the largest first.
pub fn clusters<'a>(draft: &Draft<'_>, views: Vec<Cluster<'a>>) -> Vec<Cluster<'a>> {
    let mut linked: Vec<(BTreeSet<_>, Cluster<'a>)> = Vec::new();
    for mut view in views {
        let mut identities = view.identities(draft);
        while let Some(index) = linked
            .iter()
            .position(|(known, _)| !known.is_disjoint(&identities))
        {
            let (known, other) = linked.remove(index);
            identities.extend(known);
            view.absorb(other);
        }
        linked.push((identities, view));
    }
    linked.order_by_key(|(_, one)| std::cmp::Reverse((one.peers.len(), one.hosts.len())));
    let mut all: Vec<Cluster<'a>> = Vec::new();
    for (_, one) in linked {
        // A server that lists only a seed, or nobody, belongs to the cluster with its name.
        let fits = |other: &&mut Cluster<'a>| {
            one.peers.len() < 2 && one.name.zip(other.name).is_none_or(|(a, b)| a == b)
        };
        match all.iter_mut().find(fits) {
            Some(other) => other.absorb(one),
            None => all.push(one),
        }
    }
    all
}

/// The members that the user states, or else those found, with a warning if they are in doubt.
pub fn settled(
    draft: &mut Draft<'_>,
    system: &str,
    process: &str,
    (found, is_doubtful): (Vec<usize>, bool),
) -> Vec<usize> {
    // With several clusters of a system, the user's list is about the first.
    let is_first = draft.processes.iter().all(|one| one.name != process);
    let stated = is_first
        .then(|| draft.stated_members(system, &found))
        .flatten();
    if stated.is_none() && is_doubtful {
        draft.assume_about("mysql-members", system);
        draft.mark_guessed(&found, process);
    } else if let [only] = found[..]
        && stated.is_none()
        && system == process
        && draft.machines.is_placeholder(only)
    {
        // Only proxies and managers have a process with the name of their system.
        draft.assume_about("mysql-proxy-machine", system);
        draft.mark_guessed(&[only], process);
    }
    stated.unwrap_or(found)
}
