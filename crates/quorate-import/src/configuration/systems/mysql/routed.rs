//! What the files of proxies say about the servers behind them.

use super::options::facts;
use super::peers::{MAX_PEERS, peers};
use crate::configuration::container::words_of;
use crate::configuration::draft::{Backend, Draft};
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::machines::is_self;
use crate::configuration::site::{ClusterConfig, Host};
use crate::configuration::syntax::tokens::is_host;
use crate::configuration::systems::haproxy::members::balanced;
use crate::sort::Sort;
use std::collections::BTreeSet;

/// The usual port of a server.
pub const PORT: u16 = 3306;

/// The servers of the proxy that is nearest to them, however they replicate.
pub fn servers(site: &ClusterConfig) -> Vec<&str> {
    let of_maxscale = site
        .with("maxscale")
        .flat_map(|(_, host)| listed(host, None));
    let lists = [
        addresses(rows(site, "mysql_servers")),
        addresses(of_maxscale),
        destinations(site),
    ];
    lists
        .into_iter()
        .find(|list| !list.is_empty())
        .unwrap_or_else(|| balanced(site, PORT))
}

/// The rows of a table of ProxySQL, in its files and in setup scripts.
pub fn rows<'a>(site: &'a ClusterConfig, table: &'a str) -> Vec<&'a Item> {
    let items = site.items("proxysql");
    items
        .filter(|item| item.is(table))
        .chain(facts(site, table))
        .at_most(MAX_PEERS, "MySQL servers")
        .collect()
}

/// The distinct addresses of servers of ProxySQL or MaxScale.
pub fn addresses<'a>(servers: impl IntoIterator<Item = &'a Item>) -> Vec<&'a str> {
    let mut all = Vec::new();
    for server in servers.into_iter().at_most(MAX_PEERS, "MySQL servers") {
        let address = server.text("address").or_else(|| server.text("hostname"));
        all.extend(address.filter(|who| !all.contains(who)));
    }
    all
}

/// `ADDRESS:PORT` of each server of MaxScale, or its name where several have the same blank to fill in.
pub fn endpoints(servers: &[&Item]) -> Vec<String> {
    let endpoint = |server: &&Item| {
        let address = server.text("address")?;
        let is_blank = !is_host(address) || address.to_lowercase().ends_with(".x");
        let alike = servers.iter().filter(|one| {
            one.text("address") == Some(address) && one.text("port") == server.text("port")
        });
        Some(match is_blank && alike.count() > 1 {
            true => server.name.clone(),
            false => format!("{address}:{}", server.text("port").unwrap_or("3306")),
        })
    };
    servers.iter().filter_map(endpoint).collect()
}

/// The addresses in ProxySQL's writer host group: the one that a table names, or else the lowest.
pub fn writers(site: &ClusterConfig) -> Vec<&str> {
    let group = |server: &&Item| {
        server
            .get("hostgroup")
            .or_else(|| server.get("hostgroup_id"))?
            .number()
    };
    let first = |table, key| {
        rows(site, table)
            .iter()
            .find_map(|row| row.get(key)?.number())
    };
    let servers = rows(site, "mysql_servers");
    let wanted = first("mysql_replication_hostgroups", "writer_hostgroup")
        .or_else(|| first("mysql_users", "default_hostgroup"))
        .or_else(|| servers.iter().filter_map(group).reduce(f64::min));
    addresses(servers.into_iter().filter(|server| group(server) == wanted))
}

/// MaxScale's sections of one type, each once: an image may have a file and its template.
pub fn sections<'a>(host: &'a Host, kind: &'a str) -> impl Iterator<Item = &'a Item> {
    let mut seen = BTreeSet::new();
    host.items("maxscale")
        .filter(move |item| item.is(kind) && seen.insert(item.name.clone()))
}

/// The servers of MaxScale that a setting lists; without one, all.
pub fn listed<'a>(host: &'a Host, list: Option<&Item>) -> Vec<&'a Item> {
    let is_listed = |server: &&Item| {
        list.is_none_or(|list| list.value.split(',').any(|name| name.trim() == server.name))
    };
    sections(host, "server")
        .at_most(MAX_PEERS, "MySQL servers")
        .filter(is_listed)
        .collect()
}

/// The servers that a proxy treats as a cluster, by ProxySQL's table or MaxScale's monitor module.
pub fn cluster<'a>(site: &'a ClusterConfig, table: &'a str, module: &str) -> Vec<&'a str> {
    if !rows(site, table).is_empty() {
        return addresses(rows(site, "mysql_servers"));
    }
    let monitored = site.hosts.iter().find_map(|host| {
        let monitor = host
            .items("maxscale")
            .find(|item| item.text("module") == Some(module))?;
        Some(addresses(listed(host, monitor.get("servers"))))
    });
    monitored.unwrap_or_default()
}

/// The MySQL and MariaDB databases that are in the scenario so far.
pub fn databases(draft: &Draft<'_>) -> Vec<Backend> {
    let is_one = |one: &&Backend| one.process == "mysql" || one.process.starts_with("mariadb");
    draft.backends.iter().filter(is_one).cloned().collect()
}

/// The databases behind a proxy on `host`, each with the members that the proxy uses.
pub fn behind(
    draft: &mut Draft<'_>,
    addresses: &[&str],
    host: usize,
) -> Vec<(Backend, Vec<usize>)> {
    let databases = databases(draft);
    let is_member = |machine: &usize| databases.iter().any(|one| one.machines.contains(machine));
    let member = |who: &&str| match is_self(who) {
        true => Some(draft.machines.of_host(host)).filter(is_member),
        false => draft.machines.find(who).filter(is_member),
    };
    let mut used: Vec<usize> = addresses.iter().filter_map(member).collect();
    let unknown = addresses.len() - used.len();
    if (unknown > 0 || used.is_empty())
        && let Some(first) = databases.first()
    {
        // A placeholder or a single address may stand for any number of servers.
        let is_counted = addresses.len() > 1 && addresses.iter().all(|who| is_host(who));
        let others = first.machines.iter().filter(|one| !used.contains(one));
        let others: Vec<usize> = others
            .take(if is_counted { unknown } else { MAX_PEERS })
            .copied()
            .collect();
        used.extend(others);
        if unknown > 0 {
            draft.assume_that("mysql-proxy-addresses");
        }
    }
    let with_members = databases.into_iter().map(|database| {
        let members: Vec<usize> = database
            .machines
            .iter()
            .copied()
            .filter(|one| used.contains(one))
            .collect();
        (database, members)
    });
    with_members
        .filter(|(_, members)| !members.is_empty())
        .collect()
}

/// The servers of MySQL Router's first route for writes, if it lists them.
pub fn destinations(site: &ClusterConfig) -> Vec<&str> {
    let is_for_reads = |route: &&Item| {
        let name = route.name.to_lowercase();
        route.text("mode") == Some("read-only")
            || words_of(&name).any(|word| ["ro", "only", "readonly", "secondary"].contains(&word))
    };
    let sections = site.items("mysqlrouter");
    let routes = sections.filter(|route| route.get("destinations").is_some());
    let list = routes
        .min_by_key(is_for_reads)
        .and_then(|route| route.get("destinations"));
    list.filter(|item| !item.value.contains("://"))
        .map(peers)
        .unwrap_or_default()
}

/// The servers to which a proxy that monitors roles sends writes.
pub fn primary(database: &Backend) -> &str {
    // A read-only replica passes the check for health, but gets no writes.
    match database.writers.is_empty() {
        true => &database.healthy,
        false => &database.writes,
    }
}

/// Warns if a proxy has more ports in its list than it has servers in the scenario.
pub fn check_ports(draft: &mut Draft<'_>, servers: &[&Item], modelled: usize) {
    let mut endpoints: Vec<_> = servers
        .iter()
        .map(|server| (addresses([*server]), server.text("port").unwrap_or("3306")))
        .collect();
    endpoints.order();
    endpoints.dedup();
    if endpoints.len() > modelled.max(addresses(servers.iter().copied()).len()) {
        draft.assume_that("mysql-shared-address");
    }
}

/// Warns if the instances of a proxy, which are modelled alike, differ in these keys of these sections.
pub fn check_alike(draft: &mut Draft<'_>, format: &str, sections: &[&str], keys: &[&str]) {
    let site = draft.site;
    let entries =
        |list: &str| BTreeSet::from_iter(list.split(',').map(|one| one.trim().to_owned()));
    let variants = site.with(format).map(|(_, host)| {
        host.items(format)
            .filter(|item| sections.iter().any(|key| item.is(key)))
            .map(|item| Vec::from_iter(keys.iter().map(|key| item.text(key).map(entries))))
            .collect::<BTreeSet<_>>()
    });
    if BTreeSet::from_iter(variants).len() > 1 {
        draft.assume_about("mysql-proxies-differ", format);
    }
}
