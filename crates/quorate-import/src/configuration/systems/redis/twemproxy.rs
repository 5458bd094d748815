//! twemproxy: each pool is a service that needs a proxy and the masters of its shards.

use super::instances::{self, Instance, MAX_INSTANCES};
use super::replication::{Replication, recorded};
use crate::configuration::container::Container;
use crate::configuration::draft::{Backend, Draft};
use crate::configuration::formats::twemproxy::{FORMAT, address};
use crate::configuration::item::Item;
use crate::configuration::machines::{dedup, is_self, port_of};
use crate::configuration::site::File;
use crate::configuration::syntax::tokens::is_host;
use crate::configuration::systems::{ensemble, haproxy};
use std::collections::BTreeSet;

pub const NAME: &str = "twemproxy";

/// The pools of all proxies that have the same servers.
pub struct Pool<'a> {
    settings: &'a Item,
    proxies: Vec<usize>,
    /// Indexes of instances.
    servers: BTreeSet<usize>,
}

/// Many images write one pool from a variable such as `REDIS_SERVERS`.
pub fn from_variables(container: &Container) -> Option<File> {
    let is_proxy =
        container.files.is_empty() && (container.runs(NAME) || container.runs("nutcracker"));
    let list = container.variable("REDIS_SERVERS").filter(|_| is_proxy)?;
    let mut items = container.settings(&[("auto_eject_hosts", "AUTO_EJECT_HOSTS", "")]);
    items.push(Item::at("redis", "true", &list.place));
    items.extend(
        ensemble::entries(&list.value).map(|one| Item::at("servers", address(one), &list.place)),
    );
    Some(container.file(
        &FORMAT,
        vec![Item::at("pool", "", &list.place).named("redis").with(items)],
    ))
}

/// The instances of a pool, which are added if they have no files. None if it leads to something else.
fn servers(
    draft: &mut Draft<'_>,
    all: &mut Vec<Instance<'_>>,
    pool: &Item,
    host: usize,
) -> Option<Vec<usize>> {
    let listed = ensemble::limited(draft, pool.all("servers"));
    let has_files = draft.site.has("redis") || all.iter().any(|one| one.is_container);
    let is_other = |item: &&Item| {
        let is_described = is_self(&item.value)
            || draft
                .machines
                .find(&item.value)
                .is_some_and(|one| draft.machines.get(one).host.is_some());
        !is_host(&item.value)
            || has_files && is_described && instances::find(draft, all, &item.value, host).is_none()
    };
    if listed.is_empty() || all.len() > MAX_INSTANCES || listed.iter().any(is_other) {
        return None;
    }
    let mut found = Vec::new();
    for item in listed {
        found.push(recorded(
            draft,
            all,
            item.used("process.redis_server.on"),
            host,
            &found,
        ));
    }
    Some(found)
}

/// The pools for Redis. Their masters are marked as shards.
pub fn read<'a>(draft: &mut Draft<'a>, all: &mut Replication<'a>) -> Vec<Pool<'a>> {
    let site = draft.site;
    let found = site
        .with(NAME)
        .flat_map(|(index, host)| host.items(NAME).map(move |pool| (index, pool)));
    let mut pools: Vec<Pool<'a>> = Vec::new();
    for (host, settings) in ensemble::limited(draft, found) {
        let is_redis = settings.get("redis").is_some_and(Item::is_on);
        let listed = is_redis
            .then(|| servers(draft, &mut all.servers, settings, host))
            .flatten();
        let Some(listed) = listed else {
            draft.assume_about("twemproxy-pool-left-out", &settings.place);
            continue;
        };
        let servers = BTreeSet::from_iter(listed.into_iter().map(|server| all.shard(server)));
        let proxies = draft.running(host, NAME);
        match pools.iter_mut().find(|pool| pool.servers == servers) {
            Some(pool) => pool.proxies.extend(proxies),
            None => pools.push(Pool {
                settings,
                proxies,
                servers,
            }),
        }
    }
    pools
}

/// Replaces the services of the shards by those of the pools.
pub fn write(draft: &mut Draft<'_>, all: &Replication<'_>, pools: Vec<Pool<'_>>) {
    let is_shard = |backend: &Backend, pool: &Pool<'_>| {
        backend.name == "redis"
            && pool
                .servers
                .iter()
                .any(|at| backend.machines.contains(&all.servers[*at].machine))
    };
    let shards = Vec::from_iter(
        draft
            .backends
            .extract_if(.., |one| pools.iter().any(|pool| is_shard(one, pool))),
    );
    for pool in pools {
        let own = shards.iter().filter(|one| is_shard(one, &pool));
        let needs = Vec::from_iter(own.map(|one| format!("any({} & net.clients)", one.writes)));
        let ejects = pool
            .settings
            .get("auto_eject_hosts")
            .is_some_and(Item::is_on);
        if needs.len() > 1 {
            draft.assume_that(if ejects {
                "twemproxy-ejects"
            } else {
                "twemproxy-shards"
            });
        }
        for group in pool
            .servers
            .iter()
            .map(|at| &all.groups[at])
            .filter(|group| !group.sentinels.is_empty())
        {
            match group
                .settings
                .iter()
                .any(|item| item.is("client-reconfig-script"))
            {
                true => draft.assume_that("twemproxy-script"),
                false => draft.assume_that("twemproxy-follows"),
            }
        }
        let port = pool
            .settings
            .text("listen")
            .and_then(port_of)
            .unwrap_or_default();
        let machines = proxies(draft, pool.proxies, port);
        pool.settings.used("process.twemproxy.on");
        let works = format!("proc.{NAME} & {}", draft.set(&machines));
        draft.backends.push(Backend {
            needs: (!needs.is_empty())
                .then(|| format!("({})", needs.join(if ejects { " or " } else { " and " }))),
            ..Backend::new(&pool.settings.name, port, machines, NAME, works)
        });
    }
}

fn proxies(draft: &mut Draft<'_>, mut found: Vec<usize>, port: u16) -> Vec<usize> {
    dedup(&mut found);
    let is_open = haproxy::members::complete(draft, &mut found, port)
        || found.iter().any(|one| draft.machines.is_placeholder(*one));
    let machines = ensemble::settle(
        draft,
        NAME,
        NAME,
        &found,
        is_open.then_some(ensemble::Doubt::Unlisted),
    );
    draft.roles(&machines, NAME, "proxy");
    machines
}
