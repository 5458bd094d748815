//! Which PostgreSQL servers replicate from each other.

use super::{evidence, pgpool};
use crate::configuration::draft::Draft;
use crate::configuration::formats::postgresql::WITNESS;
use crate::configuration::item::Item;
use crate::configuration::machines::dedup;
use crate::configuration::partners::connect;
use crate::configuration::site::Host;
use crate::configuration::syntax::shape::contains_any;
use crate::configuration::systems::shares_disks;
use crate::sort::Sort;

/// A primary and its standbys.
pub struct Cluster {
    /// The primary first.
    pub machines: Vec<usize>,
    /// Those that have files, in the same order.
    pub hosts: Vec<usize>,
    pub witnesses: Vec<usize>,
    /// Whether files say that all but the first are standbys, or have repmgr manage them.
    pub is_certain: bool,
    /// The host of a Pgpool in front of it.
    pub proxy: Option<usize>,
}

/// A setting of the server: its command line wins over `ALTER SYSTEM`, that over included files, and
/// these over the main one.
pub fn setting<'a>(host: &'a Host, key: &str) -> Option<&'a Item> {
    let rank = |path: &str| {
        (
            path.ends_with("auto.conf"),
            !path.ends_with("base.conf"),
            !path.ends_with("postgresql.conf"),
        )
    };
    let files = host
        .of("postgresql")
        .filter(|file| file.root.get(key).is_some());
    files
        .max_by_key(|file| {
            (
                file.root.is_from_variable,
                rank(file.root.place.source.installed_path()),
            )
        })?
        .root
        .get(key)
}

/// The endpoint that a standby follows.
pub fn upstream(host: &Host) -> Option<String> {
    let Some(link) = setting(host, "primary_conninfo") else {
        return Some(
            host.setting("repmgr", &["upstream"])?
                .used("protocol.postgresql.on")
                .value
                .clone(),
        );
    };
    link.used("protocol.postgresql.on");
    match link.connection("host").or(link.connection("hostaddr")) {
        // A script that all containers share writes it only where the variable is set.
        Some(name)
            if name.contains('$') && host.files.iter().any(|file| file.root.is_in_container) =>
        {
            None
        }
        Some(name) if name.contains(':') => Some(name.to_owned()),
        Some(name) => Some(format!(
            "{}:{}",
            name.split(',').next()?,
            link.connection("port").unwrap_or("5432")
        )),
        None => Some(
            link.value
                .split_once("://")?
                .1
                .rsplit('@')
                .next()?
                .split(['/', '?'])
                .next()?
                .to_owned(),
        ),
    }
}

fn is_witness(host: &Host) -> bool {
    let says = |key| {
        host.setting("repmgr", &[key])
            .is_some_and(|item| item.value.contains("witness"))
    };
    says("type")
        || says("node_name")
        || host.name.contains("witness") && host.has("repmgr")
        || host.has(WITNESS.name)
}

fn has_standby_name(host: &Host) -> bool {
    contains_any(&host.name, &["replica", "standby", "slave", "secondary"])
}

/// The groups of servers that share a pool of HAProxy.
fn balanced(draft: &Draft<'_>, servers: &[(usize, usize)]) -> Vec<Vec<usize>> {
    let sections = draft.site.items("haproxy");
    let pools = sections.map(|section| {
        let listed = section
            .all("server")
            .filter_map(|one| draft.machines.find(&one.value));
        Vec::from_iter(listed.filter(|one| servers.iter().any(|(_, server)| server == one)))
    });
    pools.filter(|pool| pool.len() > 1).collect()
}

pub fn find(draft: &mut Draft<'_>) -> Vec<Cluster> {
    let site = draft.site;
    let has = |at: usize, format| site.hosts[at].has(format);
    let hosts: Vec<usize> = (0..site.hosts.len())
        .filter(|at| has(*at, "postgresql") || has(*at, "repmgr"))
        .collect();
    let is_container = |at: usize| {
        site.started()
            .any(|(_, one)| one.name == site.hosts[at].name)
    };
    let plain: Vec<usize> = hosts
        .iter()
        .copied()
        .filter(|at| !is_container(*at))
        .collect();
    let links: Vec<(usize, String)> = (hosts.iter())
        .filter_map(|at| Some((*at, upstream(&site.hosts[*at])?)))
        .collect();
    // A primary's files seldom state the address by which its standbys know it.
    let mut primaries = plain
        .iter()
        .filter(|at| links.iter().all(|(standby, _)| standby != *at));
    if let Some(primary) =
        primaries.find(|at| !has_standby_name(&site.hosts[**at]) && !is_witness(&site.hosts[**at]))
    {
        let primary = draft.running(*primary, "postgres")[0];
        links
            .iter()
            .take(1)
            .for_each(|(_, source)| draft.machines.call(primary, source));
    }
    let proxies: Vec<(usize, Vec<usize>)> = site
        .with("pgpool")
        .map(|(at, _)| (at, pgpool::servers(draft, at, &plain)))
        .collect();
    let (mut groups, mut standbys, mut managed) = (Vec::new(), Vec::new(), Vec::new());
    let servers = Vec::from_iter(
        plain
            .iter()
            .copied()
            .filter(|at| !is_witness(&site.hosts[*at])),
    );
    if proxies.is_empty() && !servers.is_empty() && !shares_disks(site) {
        let mut listed = evidence::balanced_servers(draft, &servers);
        dedup(&mut listed);
        if servers
            .iter()
            .all(|at| listed.contains(&draft.machines.of_host(*at)))
        {
            connect(&mut groups, listed);
        }
    }
    let own: Vec<(usize, usize)> = hosts
        .iter()
        .map(|at| (*at, draft.running(*at, "postgres")[0]))
        .collect();
    let mut sources = Vec::new();
    for &(at, machine) in &own {
        let host = &site.hosts[at];
        if let Some((_, source)) = links.iter().find(|(standby, _)| *standby == at) {
            let source = draft.machines.meet(source, at);
            if source != machine {
                standbys.push(machine);
                sources.push(source);
                connect(&mut groups, vec![source, machine]);
            }
        }
        if let Some(name) =
            setting(host, "primary_conninfo").and_then(|item| item.connection("application_name"))
        {
            draft.machines.call(machine, name);
        }
        match host.setting("repmgr", &["nodes"]) {
            Some(list) => {
                let names = list.used("protocol.postgresql.on").value.split([',', ';']);
                let partners = names.map(|name| draft.machines.meet(name, at));
                connect(&mut groups, partners.chain([machine]).collect());
            }
            None if has(at, "repmgr") => managed.push(machine),
            None => {}
        }
    }
    connect(&mut groups, managed);
    if groups.is_empty() && proxies.is_empty() {
        for servers in balanced(draft, &own) {
            connect(&mut groups, servers);
        }
    }
    for (_, servers) in &proxies {
        connect(&mut groups, servers.clone());
    }
    // A README or a script on the host may clone the standbys, without saying which they are.
    let mut origins = evidence::named(draft, "origin");
    origins.retain(|origin| {
        own.iter()
            .any(|(at, one)| one == origin && !has_standby_name(&site.hosts[*at]))
    });
    if sources.is_empty()
        && let Some(&(origin, source)) = own.iter().find(|(_, one)| origins == [*one])
    {
        let stem = |at: usize| evidence::stem(&site.hosts[at].name);
        let copies = own.iter().filter(|(at, _)| {
            own.len() == 2 || stem(*at) == stem(origin) || has_standby_name(&site.hosts[*at])
        });
        let copies = Vec::from_iter(copies.map(|(_, one)| *one));
        if copies.len() > 1 {
            sources.push(source);
            connect(&mut groups, copies);
        }
    }
    let named_witnesses = evidence::named(draft, "witness");
    // Containers that nothing links are separate databases, unless their names say otherwise.
    let mut loose: Vec<(usize, usize)> = own
        .iter()
        .copied()
        .filter(|(_, one)| !groups.iter().any(|group| group.contains(one)))
        .collect();
    let is_suggested = groups.is_empty()
        && loose
            .iter()
            .any(|(at, _)| has_standby_name(&site.hosts[*at]));
    loose.retain(|(at, _)| is_suggested || plain.contains(at));
    let first = groups.first().map(|group| group[0]);
    connect(
        &mut groups,
        first
            .into_iter()
            .chain(loose.iter().map(|(_, one)| *one))
            .collect(),
    );

    let host_of = |machine: &usize| {
        own.iter()
            .find(|(_, one)| one == machine)
            .map(|(at, _)| *at)
    };
    let is = |machine: &usize, test: fn(&Host) -> bool| {
        host_of(machine).is_some_and(|at| test(&site.hosts[at]))
    };
    let clusters = groups.into_iter().map(|group| {
        let (witnesses, mut machines): (Vec<usize>, Vec<usize>) = group
            .iter()
            .partition(|one| is(one, is_witness) || named_witnesses.contains(one));
        machines.order_by_key(|one| {
            (
                standbys.contains(one),
                !sources.contains(one),
                is(one, has_standby_name),
                host_of(one).is_none_or(|at| {
                    !site.hosts[at].name.contains("master")
                        && !site.hosts[at].name.contains("primary")
                }),
                proxies
                    .first()
                    .and_then(|(_, servers)| servers.iter().position(|it| it == one))
                    .unwrap_or(usize::MAX),
                host_of(one).unwrap_or(usize::MAX),
            )
        });
        let follows = |one: &usize| {
            standbys.contains(one) || host_of(one).is_some_and(|at| has(at, "repmgr"))
        };
        // Among containers, a primary without files is a name that nothing explains.
        let is_stranger = |one: &usize| host_of(one).is_none() && plain.is_empty();
        Cluster {
            hosts: machines.iter().filter_map(host_of).collect(),
            is_certain: machines.iter().skip(1).all(follows) && !machines.iter().any(is_stranger),
            proxy: proxies
                .iter()
                .find(|(_, servers)| servers.iter().any(|one| group.contains(one)))
                .map(|(at, _)| *at),
            machines,
            witnesses,
        }
    });
    clusters.filter(|one| !one.machines.is_empty()).collect()
}
