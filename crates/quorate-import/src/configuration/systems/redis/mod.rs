//! Redis Cluster, and Redis with Sentinel.

mod allocation;
mod cluster;
mod container;
mod instances;
mod replication;
mod repository;
mod script;
mod sentinel;
mod twemproxy;

use super::descriptor::{Aliases, Program, System};
use crate::configuration::draft::Draft;
use crate::configuration::intake::is_in_etc;
use crate::configuration::item::Item;
use crate::configuration::machines::alias;
use crate::configuration::site::{File, Host};
use replication::Replication;
use std::collections::BTreeSet;

pub const SYSTEM: System = System {
    write,
    instance,
    from_container: container::read,
    from_script: script::read,
    refine: repository::refine,
    own_names,
    aliases: Aliases {
        rank: 50,
        find: aliases,
    },
    programs: &[
        Program {
            units: &["redis-server", "redis", "valkey-server", "valkey"],
            restart: "always",
            start: "300ms",
            port: Some(6379),
            ..Program::named("redis_server")
        },
        Program {
            units: &["redis-sentinel", "valkey-sentinel"],
            restart: "always",
            start: "300ms",
            ..Program::named("redis_sentinel")
        },
        Program {
            units: &["nutcracker", twemproxy::NAME],
            start: "300ms",
            ..Program::named(twemproxy::NAME)
        },
    ],
    ..System::named("redis")
};

fn write(draft: &mut Draft<'_>) {
    let sentinels = instances::read(draft, "sentinel", 26379);
    let servers = instances::read(draft, "redis", 6379).into_iter();
    let (mut clustered, mut others): (Vec<_>, Vec<_>) =
        servers.partition(|one| one.get("cluster-enabled").is_some_and(Item::is_on));
    if sentinels.is_empty()
        && others.iter().all(|one| one.port == others[0].port)
        && draft.site.hosts.iter().any(has_resource)
    {
        others.retain(|one| one.is_container);
    }
    // A single file beside containers without settings is that of their image.
    let is_of_image = matches!(&clustered[..], [one] if !one.is_container)
        && others.iter().all(|one| one.files.is_empty());
    if (clustered.is_empty() || is_of_image)
        && sentinels.is_empty()
        && others.len() > 2
        && others
            .iter()
            .all(|one| one.is_container && one.replica_of().is_none())
        && cluster::creations(draft.site).next().is_some()
    {
        if let Some(image) = clustered.pop() {
            others
                .iter_mut()
                .for_each(|one| one.files.clone_from(&image.files));
        }
        clustered.append(&mut others);
        draft.assume_that("redis-cluster-implied");
    }
    let is_original = |one: &instances::Instance<'_>| {
        !one.is_container
            && one.replica_of().is_none()
            && one
                .files
                .iter()
                .all(|root| repository::is_stock(root) && !is_in_etc(&root.place.source.path))
    };
    if clustered.len() > 2
        && sentinels.is_empty()
        && !others.is_empty()
        && others.iter().all(is_original)
    {
        others.clear();
        draft.assume_that("redis-cluster-original");
    }
    let mut replication = Replication::new(draft, others, sentinels);
    let pools = twemproxy::read(draft, &mut replication);
    replication.adopt_strays(draft);
    sentinel::write(draft, &mut replication);
    twemproxy::write(draft, &replication, pools);
    cluster::write(draft, clustered);
}

/// Whether Pacemaker starts the servers and gives them their roles.
fn has_resource(host: &Host) -> bool {
    host.items("pacemaker")
        .any(|item| item.key == "primitive" && item.value.rsplit(':').next() == Some("redis"))
}

/// Instances at one address are told apart by their ports, which is left to the importer.
fn instance(file: &File) -> Option<String> {
    let is_own = ["redis", "sentinel"].contains(&file.format.name);
    instances::addresses(file.root.items.iter().filter(|_| is_own))
        .next()
        .map(str::to_owned)
}

fn own_names(host: &Host) -> Vec<&str> {
    instances::addresses(host.items("redis").chain(host.items("sentinel"))).collect()
}

fn aliases(host: &Host) -> Vec<BTreeSet<String>> {
    let nodes = host.items("cluster-nodes");
    nodes
        .filter_map(|node| alias([&node.value, node.text("hostname").unwrap_or_default()]))
        .collect()
}
