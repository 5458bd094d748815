//! The machines besides the controllers: compute nodes and accounting.

use crate::configuration::draft::Draft;
use crate::configuration::formats::hosts_of_slurm;
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::machines::{dedup, is_address, is_self};
use crate::configuration::syntax::shape::is_among;
use crate::configuration::systems::{ensemble, storage};
use std::collections::{BTreeMap, BTreeSet};

/// More compute nodes hardly change the chance that one of them works.
const MAX_COMPUTE: usize = 32;

/// The slurm.conf of one cluster.
pub struct Cluster<'a> {
    pub items: &'a [&'a Item],
    pub primary: usize,
}

impl Cluster<'_> {
    fn all(&self, key: &'static str) -> impl Iterator<Item = &Item> {
        let items = self.items.iter().copied();
        items.filter(move |item| item.is(key) && !item.value.is_empty())
    }

    fn machine(&self, draft: &mut Draft<'_>, name: &str) -> usize {
        match is_self(name) {
            true => self.primary,
            false => draft.machines.meet(name, 0),
        }
    }

    /// The compute nodes, and those of them that take jobs.
    pub fn compute_nodes(&self, draft: &mut Draft<'_>) -> (Vec<usize>, Vec<usize>) {
        let (mut nodes, mut is_cut) = (Vec::new(), false);
        let lines = self.all("NodeName").filter(|line| defines_nodes(line));
        for line in lines.at_most(ensemble::MAX_MEMBERS, "node lists of Slurm") {
            let names = hosts_of_slurm(&line.name).unwrap_or_default();
            let room = MAX_COMPUTE - nodes.len();
            is_cut |= names.is_empty() || names.len() > room;
            let hosts = line
                .text("NodeAddr")
                .or(line.text("NodeHostname"))
                .and_then(hosts_of_slurm)
                .unwrap_or_default();
            for (index, name) in names.iter().enumerate().take(room) {
                let machine = match hosts.get(index).or(hosts.last()) {
                    Some(host) if is_self(host) => self.primary,
                    Some(host) if ensemble::is_literal(host) && !is_self(name) => {
                        draft.machines.introduce(name, host, 0)
                    }
                    _ => self.machine(draft, name),
                };
                nodes.push(machine);
            }
            match nodes
                .last()
                .filter(|one| names.len() == 1 && **one != self.primary)
            {
                Some(only) => line.used(format!("node.{}", draft.machines.get(*only).name)),
                None => line.used("protocol.slurm.compute"),
            };
            dedup(&mut nodes);
        }
        if let Some(stated) = draft.stated_members("slurmd", &nodes) {
            return (stated.clone(), stated);
        }
        if nodes.is_empty() && (is_cut || self.all("PartitionName").next().is_some()) {
            draft.assume_that("slurm-compute-nodes");
        } else if is_cut {
            draft.assume_about("slurm-compute-limit", nodes.len());
        }
        let mut usable = nodes.clone();
        if let Some(listed) = self.in_partitions(draft) {
            usable.retain(|one| listed.contains(one));
        }
        let down = self
            .all("NodeName")
            .filter(|line| is_closed(line))
            .chain(self.all("DownNodes"));
        let down = known(draft, down.map(|line| line.name.as_str()));
        usable.retain(|one| !down.contains(one));
        if usable.is_empty() && !nodes.is_empty() {
            draft.assume_that("slurm-no-usable-node");
            usable.clone_from(&nodes);
        }
        (nodes, usable)
    }

    /// The nodes of the open partitions; none if that may be all nodes.
    fn in_partitions(&self, draft: &Draft<'_>) -> Option<BTreeSet<usize>> {
        self.all("PartitionName").next()?;
        let sets = BTreeMap::from_iter(
            self.all("NodeSet")
                .map(|set| (set.name.as_str(), set.text("Nodes"))),
        );
        let open = self.all("PartitionName").filter(|one| !is_closed(one));
        let mut lists = Vec::new();
        for list in open
            .filter_map(|one| one.text("Nodes"))
            .at_most(ensemble::MAX_MEMBERS, "node lists of Slurm")
        {
            lists.push(list);
            for name in hosts_of_slurm(list).filter(|_| !list.eq_ignore_ascii_case("ALL"))? {
                match sets.get(name.as_str()) {
                    Some(nodes) => lists.push((*nodes)?),
                    None => _ = draft.machines.find(&name)?,
                }
            }
        }
        Some(known(draft, lists.into_iter()))
    }

    /// Adds slurmdbd and its database as a service. Jobs run without them.
    pub fn write_accounting(&self, draft: &mut Draft<'_>) {
        let site = draft.site;
        let own = |key: &str| site.setting("slurmdbd", &[key]);
        let is_remote = |item: &&Item| !is_self(&item.value);
        let is_used = match self.all("AccountingStorageType").last() {
            Some(kind) => kind.value.ends_with("slurmdbd"),
            None => self.all("AccountingStorageHost").next().is_some(),
        };
        if !is_used && own("DbdHost").is_none() {
            return;
        }
        let host = |key, other| {
            self.all(key)
                .last()
                .into_iter()
                .chain(own(other))
                .find(is_remote)
        };
        let first = host("AccountingStorageHost", "DbdHost");
        // The controller tries only the hosts that slurm.conf names.
        let is_named = |key| self.all(key).next().is_some();
        let backup = host("AccountingStorageBackupHost", "DbdBackupHost").filter(|_| {
            is_named("AccountingStorageBackupHost") || !is_named("AccountingStorageHost")
        });
        let floating = first.and_then(|item| storage::behind_address(draft, &item.value));
        let mut up = floating.unwrap_or_else(|| {
            let mut machines =
                vec![first.map_or(self.primary, |item| self.accountant(draft, item))];
            machines.extend(backup.map(|item| self.machine(draft, &item.value)));
            dedup(&mut machines);
            draft.process("slurmdbd", &machines);
            draft.reachable("proc.slurmdbd", &machines)
        });
        if let Some(first) = own("StorageHost").filter(is_remote) {
            let hosts = [first]
                .into_iter()
                .chain(own("StorageBackupHost").filter(is_remote));
            let each = Vec::from_iter(hosts.map(|item| database(draft, item)));
            up = format!("{up} and ({})", each.join(" or "));
        }
        for item in site
            .hosts
            .iter()
            .filter_map(|host| host.setting("slurmdbd", &["DbdHost"]))
        {
            item.used("process.slurmdbd");
        }
        draft.assume_that("slurm-accounting");
        draft.service("accounting", up);
    }

    /// An unknown address may be that of the controller, if slurm.conf gives it none.
    /// So may an unknown name, if both the controller and slurmdbd call themselves localhost.
    fn accountant(&self, draft: &mut Draft<'_>, host: &Item) -> usize {
        let has_address = self.all("ControlAddr").next().is_some()
            || self.all("SlurmctldHost").any(|one| one.value.contains('('));
        let is_local = self
            .all("SlurmctldHost")
            .chain(self.all("ControlMachine"))
            .any(|one| is_self(&one.value))
            && draft
                .site
                .hosts
                .iter()
                .filter_map(|one| one.setting("slurmdbd", &["DbdHost"]))
                .any(|one| is_self(&one.value));
        if (is_local || is_address(&host.value) && !has_address)
            && draft.machines.find(&host.value).is_none()
        {
            draft.assume_that("slurm-accounting-host");
            draft.mark_guessed(&[self.primary], "slurmdbd");
            draft.machines.call(self.primary, &host.value);
        }
        let machine = self.machine(draft, &host.value);
        host.used(if machine == self.primary {
            "process.slurmdbd"
        } else {
            "service.accounting.on"
        });
        machine
    }
}

/// The known machines in lists such as `n[1-3]`.
fn known<'a>(draft: &Draft<'_>, lists: impl Iterator<Item = &'a str>) -> BTreeSet<usize> {
    let names = lists
        .at_most(ensemble::MAX_MEMBERS, "node lists of Slurm")
        .filter_map(hosts_of_slurm)
        .flatten();
    names
        .filter_map(|name| draft.machines.find(&name))
        .collect()
}

/// Whether the state of a node or partition keeps new jobs from running.
fn is_closed(line: &Item) -> bool {
    line.text("State")
        .is_some_and(|state| is_among(&state.to_lowercase(), "down drain fail failing inactive"))
}

/// The lines of gres.conf begin with `NodeName` too.
fn defines_nodes(line: &Item) -> bool {
    !line.name.eq_ignore_ascii_case("DEFAULT")
        && line.get("Name").or(line.get("AutoDetect")).is_none()
        && !line
            .text("State")
            .is_some_and(|state| state.eq_ignore_ascii_case("FUTURE"))
}

/// The condition that the accounting database on a host works.
fn database(draft: &mut Draft<'_>, host: &Item) -> String {
    host.used("service.accounting.on");
    storage::behind_address(draft, &host.value).unwrap_or_else(|| {
        let machine = draft.machines.meet(&host.value, 0);
        draft.role(machine, "database", "accounting");
        draft.reachable("node.running", &[machine])
    })
}
