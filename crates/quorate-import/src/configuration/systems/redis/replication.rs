//! Which servers replicate from which master, and which Sentinels monitor it.

use super::instances::{self, Instance, MAX_INSTANCES, endpoint};
use crate::configuration::draft::Draft;
use crate::configuration::formats::redis::SETUP;
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::machines::{is_address, is_self};
use crate::configuration::syntax::tokens::is_host;
use std::collections::{BTreeMap, BTreeSet};

const MASTER_NAMES: [&str; 2] = ["master", "primary"];
pub const REPLICA_NAMES: [&str; 3] = ["slave", "replica", "secondary"];

/// What belongs to one master, as indexes of instances.
#[derive(Default)]
pub struct Group<'a> {
    pub replicas: BTreeSet<usize>,
    pub sentinels: BTreeSet<usize>,
    /// The settings of its first Sentinel for it; later ones override.
    pub settings: Vec<&'a Item>,
    /// Whether its master or replicas were chosen without evidence.
    pub is_guessed: bool,
    /// Whether a proxy stores a part of its keys there.
    pub is_shard: bool,
}

/// The servers outside a Redis Cluster, and the Sentinels.
pub struct Replication<'a> {
    pub servers: Vec<Instance<'a>>,
    pub sentinels: Vec<Instance<'a>>,
    /// By the index of the master.
    pub groups: BTreeMap<usize, Group<'a>>,
    master_of: BTreeMap<usize, usize>,
    /// The servers that were matched to addresses of no known machine.
    matched: BTreeMap<(&'a str, u16), usize>,
    guessed: BTreeSet<usize>,
}

impl<'a> Replication<'a> {
    pub fn new(
        draft: &mut Draft<'a>,
        servers: Vec<Instance<'a>>,
        sentinels: Vec<Instance<'a>>,
    ) -> Self {
        let mut all = Replication {
            servers,
            sentinels,
            groups: BTreeMap::new(),
            master_of: BTreeMap::new(),
            matched: BTreeMap::new(),
            guessed: BTreeSet::new(),
        };
        all.join_on_loopback();
        all.read_replicas(draft);
        for index in 0..all.sentinels.len() {
            all.read_sentinel(draft, index);
        }
        for server in 0..all.servers.len() {
            let master = all.root(server);
            let group = all.groups.entry(master).or_default();
            group.replicas.extend((server != master).then_some(server));
            group.is_guessed |= all.guessed.contains(&server);
        }
        all.adopt_sentinels(draft);
        all
    }

    /// Marks the group of a server as a shard, and returns its master.
    pub fn shard(&mut self, server: usize) -> usize {
        let master = self.root(server);
        self.groups.entry(master).or_default().is_shard = true;
        master
    }

    /// Many images write sentinel.conf at startup. Beside a single replicated master, they monitor that.
    fn adopt_sentinels(&mut self, draft: &mut Draft<'_>) {
        for (index, sentinel) in self.sentinels.iter().enumerate() {
            if self
                .groups
                .values()
                .any(|group| group.sentinels.contains(&index))
            {
                continue;
            }
            let mut replicated = self
                .groups
                .values_mut()
                .filter(|group| !group.replicas.is_empty());
            match (replicated.next(), replicated.next()) {
                (Some(group), None) if sentinel.is_container => {
                    group.sentinels.insert(index);
                    draft.assume_that("redis-sentinel-implied");
                }
                _ => draft.assume_that("redis-sentinel-unread"),
            }
        }
    }

    /// Instances with different ports that reach each other only by loopback share a machine.
    fn join_on_loopback(&mut self) {
        let all = || self.servers.iter().chain(&self.sentinels);
        let monitors = all()
            .flat_map(Instance::items)
            .filter_map(|item| item.get("monitor"));
        let links: Vec<&Item> = all()
            .filter_map(Instance::replica_of)
            .chain(monitors)
            .collect();
        let mut ports = BTreeSet::new();
        let is_local = !links.is_empty()
            && links.iter().all(|item| is_self(endpoint(&item.value).0))
            && all().all(|one| !one.is_container && ports.insert(one.port));
        let home = all().next().map(|one| (one.host, one.machine));
        if let Some(home) = home.filter(|_| is_local) {
            for one in self.servers.iter_mut().chain(&mut self.sentinels) {
                (one.host, one.machine) = home;
            }
        }
    }

    /// The master at the top of a server's chain.
    fn root(&self, server: usize) -> usize {
        let chain = std::iter::successors(Some(server), |one| self.master_of.get(one).copied());
        chain.last().unwrap_or(server)
    }

    /// Records a link, unless it would close a cycle or demote a monitored master.
    fn follow(&mut self, replica: usize, master: usize) {
        let master = self.root(master);
        if master != replica && !self.groups.contains_key(&replica) {
            self.master_of.entry(replica).or_insert(master);
        }
    }

    /// The server that a setting names as a master.
    fn master(&mut self, draft: &mut Draft<'a>, item: &'a Item, host: usize) -> usize {
        let (who, port) = endpoint(&item.value);
        let known = instances::find(draft, &self.servers, &item.value, host);
        if let Some(index) = known.or_else(|| self.matched.get(&(who, port)).copied()) {
            return index;
        }
        let has_files = draft
            .machines
            .find(who)
            .is_some_and(|one| draft.machines.get(one).host.is_some());
        let mut candidates: Vec<usize> = (0..self.servers.len()).collect();
        candidates.retain(|index| {
            let one = &self.servers[*index];
            let fits = one.is_container || one.port == port && !has_files;
            one.replica_of().is_none() && (fits && one.may_be(who) || !is_host(who))
        });
        let is_followed = |index: &usize| self.master_of.values().any(|master| master == index);
        let rank = |index: &usize| {
            let one = &self.servers[*index];
            let is_taken = self.matched.values().any(|taken| taken == index);
            let is_master = one.is_called(draft, &MASTER_NAMES);
            (
                one.is_called(draft, &REPLICA_NAMES),
                is_taken && is_host(who),
                !is_followed(index),
                !is_master,
            )
        };
        let index = match candidates.iter().copied().min_by_key(rank) {
            Some(index) => index,
            None if is_host(who) => {
                instances::add(&mut self.servers, draft.machines.meet(who, host), port)
            }
            None => instances::add(&mut self.servers, draft.machines.invent("master"), port),
        };
        if candidates.len() > 1 || candidates.is_empty() && !is_host(who) {
            self.guessed.insert(index);
        }
        if is_host(who) && !self.servers[index].is_container {
            let machine = self.servers[index].machine;
            if draft.machines.has_address(machine)
                && is_address(who)
                && !is_self(who)
                && draft.machines.find(who) != Some(machine)
            {
                let name = draft.machines.final_name(machine);
                draft.assume_about("redis-master-address", name);
            }
            draft.machines.call(machine, who);
        }
        self.matched.insert((who, port), index);
        index
    }

    fn read_replicas(&mut self, draft: &mut Draft<'a>) {
        for index in 0..self.servers.len() {
            if let Some(item) = self.servers[index].replica_of() {
                let master = self.master(
                    draft,
                    item.used("protocol.sentinel.on"),
                    self.servers[index].host,
                );
                self.follow(index, master);
            }
        }
        let site = draft.site;
        for (index, host) in site.with(SETUP.name) {
            for item in host
                .items(SETUP.name)
                .filter(|item| item.is("replicaof"))
                .at_most(MAX_INSTANCES, "Redis instances")
            {
                let (who, port) = endpoint(item.text("on").unwrap_or_default());
                let who = item.text("run_on").filter(|_| is_self(who)).unwrap_or(who);
                let replica =
                    instances::find(draft, &self.servers, &format!("{who} {port}"), index);
                if let Some(replica) = replica {
                    let master = self.master(draft, item.used("protocol.sentinel.on"), index);
                    self.follow(replica, master);
                }
            }
        }
    }

    fn read_sentinel(&mut self, draft: &mut Draft<'a>, index: usize) {
        let host = self.sentinels[index].host;
        let mut masters: BTreeMap<&str, Vec<&'a Item>> = BTreeMap::new();
        for section in self.sentinels[index]
            .items()
            .filter(|item| item.is("sentinel"))
        {
            masters
                .entry(&section.name)
                .or_default()
                .extend(&section.items);
        }
        masters.retain(|_, settings| settings.iter().any(|item| item.is("monitor")));
        for settings in masters.into_values() {
            if self.servers.len().max(self.sentinels.len()) + settings.len() > MAX_INSTANCES {
                return draft.assume_about("redis-limit", MAX_INSTANCES);
            }
            let Some(monitor) = settings.iter().copied().rfind(|item| item.is("monitor")) else {
                continue;
            };
            let master = self.master(draft, monitor.used("protocol.sentinel.on"), host);
            let master = self.root(master);
            let (mut sentinels, mut servers) = (vec![index], vec![master]);
            // The addresses that Sentinel recorded of containers are those of an earlier run.
            let is_current = !self.sentinels[index].is_container;
            for item in settings.iter().filter(|_| is_current) {
                if item.is("known-sentinel") {
                    sentinels.push(recorded(draft, &mut self.sentinels, item, host, &sentinels));
                } else if item.is("known-replica") || item.is("known-slave") {
                    let replica = recorded(draft, &mut self.servers, item, host, &servers);
                    servers.push(replica);
                    self.follow(replica, master);
                }
            }
            let group = self.groups.entry(master).or_default();
            group.sentinels.extend(sentinels);
            if group.settings.is_empty() {
                group.settings = settings;
            }
        }
    }

    /// Servers without `replicaof` beside a single master were probably attached at run time. That is
    /// the monitored server, or without Sentinel the one with such a name.
    pub fn adopt_strays(&mut self, draft: &Draft<'_>) {
        let is_monitored = !self.sentinels.is_empty();
        let mut masters = self
            .groups
            .iter()
            .filter(|(index, group)| match is_monitored {
                true => !group.sentinels.is_empty(),
                false => self.servers[**index].is_called(draft, &MASTER_NAMES),
            });
        let (Some((&master, group)), None) = (masters.next(), masters.next()) else {
            return;
        };
        let is_stray = |(index, own): &(&usize, &Group<'_>)| {
            let one = &self.servers[**index];
            let has_sentinel = self
                .sentinels
                .iter()
                .any(|other| other.machine == one.machine);
            let is_likely = is_monitored && group.replicas.is_empty()
                || has_sentinel
                || one.is_called(draft, &REPLICA_NAMES);
            **index != master && own.replicas.is_empty() && !own.is_shard && is_likely
        };
        let strays: Vec<usize> = self
            .groups
            .iter()
            .filter(is_stray)
            .map(|(index, _)| *index)
            .collect();
        self.groups.retain(|index, _| !strays.contains(index));
        let group = self.groups.entry(master).or_default();
        group.is_guessed |= !strays.is_empty();
        group.replicas.extend(strays);
    }
}

/// The instance at the address in a line such as `known-replica`, which is none of `except`.
pub fn recorded(
    draft: &mut Draft<'_>,
    all: &mut Vec<Instance<'_>>,
    item: &Item,
    host: usize,
    except: &[usize],
) -> usize {
    let (who, port) = endpoint(&item.used("protocol.sentinel.on").value);
    instances::find(draft, all, &item.value, host).unwrap_or_else(|| {
        let fits = |index: &usize| {
            let one = &all[*index];
            !except.contains(index)
                && one.port == port
                && one.may_be(who)
                && !draft.machines.contradicts(one.machine, who)
        };
        if let Some(index) = (0..all.len()).find(fits) {
            draft.machines.call(all[index].machine, who);
        }
        instances::add(all, draft.machines.meet(who, host), port)
    })
}
