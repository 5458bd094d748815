//! Orchestrator: promotes a MySQL replica, alone or as the leader of its own Raft cluster.

use super::descriptor::{Program, Role, System};
use super::mysql::members::{self, Cluster};
use super::mysql::options::option;
use super::mysql::peers::MAX_PEERS;
use super::mysql::{managed, topology};
use crate::configuration::draft::{Draft, Part, quoted};
use crate::configuration::formats::orchestrator::FILTERS;
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::machines::is_distinctive;
use crate::configuration::site::Host;

const NAME: &str = "orchestrator";
/// The process of the MySQL server with Orchestrator's own data.
const DATABASE: &str = "orchestrator_db";

pub const SYSTEM: System = System {
    write,
    own_names: |host| {
        host.of(NAME)
            .filter_map(|file| address(&file.root))
            .collect()
    },
    instance: |file| {
        address(&file.root)
            .filter(|_| file.format.name == NAME)
            .map(str::to_owned)
    },
    programs: &[Program {
        units: &[NAME],
        start: "1s",
        role: Role::ClusterManager,
        ..Program::named(NAME)
    }],
    ..System::named(NAME)
};

fn address(root: &Item) -> Option<&str> {
    ["RaftAdvertise", "RaftBind"]
        .iter()
        .find_map(|key| root.text(key).filter(|who| is_distinctive(who)))
}

/// Adds the instances, and returns the expression for those that may act.
fn managers(draft: &mut Draft<'_>, hosts: Vec<usize>, first: &Host) -> String {
    let is_raft = first
        .setting(NAME, &["RaftEnabled"])
        .is_some_and(Item::is_on);
    let found = if is_raft {
        let nodes = first
            .items(NAME)
            .filter(|item| item.is("RaftNodes"))
            .at_most(MAX_PEERS, "Orchestrator nodes");
        let peers = nodes
            .map(|item| item.used("protocol.orchestrator_raft.on").value.as_str())
            .collect();
        Cluster::of(hosts, peers).machines(draft)
    } else {
        (
            hosts
                .iter()
                .flat_map(|host| draft.running(*host, NAME))
                .collect(),
            false,
        )
    };
    let machines = members::settled(draft, NAME, NAME, found);
    draft.process(NAME, &machines);
    if let Some(machine) = topology::manager_database(draft) {
        draft.process(DATABASE, &[machine]);
        let name = draft.nodes(&[machine]).concat();
        draft.assume_about("orchestrator-database", name);
        return format!("proc.{NAME}");
    }
    if !is_raft {
        draft.assume_that("orchestrator-backend");
        return format!("proc.{NAME}");
    }
    let name = draft.name("orchestrator_raft");
    let mut protocol = draft.protocol(&name, "raft", &machines);
    protocol.put("process", quoted(NAME), "");
    draft.add(Part::Protocols, protocol.table);
    format!("{name}.committing")
}

fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let Some((_, host)) = site.with(NAME).next() else {
        return;
    };
    let setting = |key: &str| host.setting(NAME, &[key]);
    let topologies = topology::find(draft, true);
    if topologies.is_empty() {
        return draft.assume_that("orchestrator-servers");
    }
    let managers = managers(
        draft,
        site.with(NAME).map(|(index, _)| index).collect(),
        host,
    );
    // The sample configuration has a pattern that matches no cluster.
    let is_filter =
        |item: &&Item| item.is(FILTERS) && !["", "_master_pattern_"].contains(&item.value.as_str());
    let filter = host.items(NAME).find(is_filter);
    if site
        .with(NAME)
        .any(|(_, other)| other.items(NAME).any(|item| is_filter(&item)) != filter.is_some())
    {
        draft.assume_that("orchestrator-filters-differ");
    }
    if filter.is_some_and(|item| !["*", ".*"].contains(&item.value.as_str())) {
        draft.assume_that("orchestrator-filter");
    }
    for mut topology in topologies {
        if topology.machines.len() < 2 {
            draft.assume_about("mysql-members", "mysql");
        }
        topology.primaries = 1;
        topology.start(draft, "mysql");
        let starts_read_only = (topology.machines.iter())
            .all(|machine| topology::has(draft, *machine, topology::is_read_only));
        let name = draft.name("replication");
        let mut protocol = draft.protocol(&name, NAME, &topology.machines);
        match filter {
            Some(item) => protocol.from("managers", quoted(&managers), item),
            None => protocol.put("managers", quoted(&managers), "").put(
                "auto_failover",
                "false",
                "RecoverMasterClusterFilters matches no cluster",
            ),
        };
        for key in [
            "InstancePollSeconds",
            "MySQLDiscoveryReadTimeoutSeconds",
            "RecoveryPeriodBlockSeconds",
            "FailMasterPromotionOnLagMinutes",
        ] {
            protocol.time(key, setting(key).filter(|item| item.value != "0"));
        }
        protocol.flag(
            "RecoverNonWriteableMaster",
            setting("RecoverNonWriteableMaster"),
        );
        let timeout = site.hosts.iter().find_map(|host| {
            option(host, "replica_net_timeout").or(option(host, "slave_net_timeout"))
        });
        protocol.time("replica_net_timeout", timeout);
        if starts_read_only {
            let why = "read_only is on for all servers";
            protocol.put("restarts_as", quoted("read_only"), why);
        }
        managed::offer(
            draft,
            &name,
            protocol,
            "mysql",
            &topology.machines,
            filter.is_some(),
        );
    }
}
