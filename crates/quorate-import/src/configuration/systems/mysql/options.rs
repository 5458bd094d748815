//! What the option files, containers and setup scripts say about a server.

use super::names;
use crate::configuration::formats::SERVER_GROUPS;
use crate::configuration::formats::mysql::{CONTAINER, SETUP};
use crate::configuration::item::Item;
use crate::configuration::site::{ClusterConfig, Host};

/// An option of the server: of several the last one in the order in which files are read.
pub fn option<'a>(host: &'a Host, key: &str) -> Option<&'a Item> {
    let is_read = |group: &&Item| {
        let name = group.key.split(['-', '.']).next().unwrap_or_default();
        SERVER_GROUPS.contains(&group.key.as_str())
            || ["mysqld", "mariadb"].contains(&name) && group.key != "mysqld_safe"
    };
    let groups = host.items("mysql").filter(is_read);
    let found = groups.filter_map(|group| group.get(key)).last();
    // Some keep these options in a file without groups.
    found.or_else(|| host.items("mysql").filter(|item| item.is(key)).last())
}

/// The port of a database.
pub fn port(host: &Host, otherwise: u16) -> u16 {
    let item = option(host, "port");
    item.and_then(|item| item.used("the port of the database").value.parse().ok())
        .unwrap_or(otherwise)
}

/// Whether a boolean option is set. One without a value is on.
pub fn is_set(host: &Host, key: &str) -> bool {
    option(host, key).is_some_and(|item| item.is_on() || item.value.is_empty())
}

/// The server program of a container: `mysql` or `mariadb`.
pub fn contained(host: &Host) -> Option<&str> {
    host.setting(CONTAINER.name, &["runs"])
        .map(|item| item.value.as_str())
}

/// Whether a host has options that a client would not have.
pub fn is_server(host: &Host) -> bool {
    let has = |keys: &[&str]| keys.iter().any(|key| option(host, key).is_some());
    // A container that replicates nothing is an application's own database, not a cluster.
    let is_replicated = has(&[
        "server_id",
        "log_bin",
        "relay_log",
        "read_only",
        "gtid_mode",
    ]);
    match contained(host) {
        Some(_) => is_replicated,
        None => is_replicated || has(&["datadir", "innodb_buffer_pool_size"]),
    }
}

/// The hosts with a server's options, and containers that are named for a role. If fewer than two have
/// options, all containers of a server.
pub fn candidates(site: &ClusterConfig) -> Vec<usize> {
    let is_enough = site.hosts.iter().filter(|host| is_server(host)).count() > 1;
    let containers = site.hosts.iter().filter_map(contained).count();
    // Beside containers, a file that a script writes is theirs and no further server.
    let is_written = |host: &Host| {
        host.of("mysql")
            .all(|file| file.root.place.source.installed_path() != file.path())
    };
    // Files that no container mounts may already stand for these containers.
    let has_loose = site
        .hosts
        .iter()
        .any(|host| contained(host).is_none() && is_server(host) && !is_written(host));
    let fits = |host: &Host| match contained(host) {
        Some(_) => {
            is_server(host)
                || !is_enough
                || !has_loose && (names::is_replica(&host.name) || names::is_primary(&host.name))
        }
        None => is_server(host) && !(containers > 1 && is_written(host)),
    };
    (0..site.hosts.len())
        .filter(|index| fits(&site.hosts[*index]))
        .collect()
}

/// The facts with this key in all setup scripts.
pub fn facts<'a>(site: &'a ClusterConfig, key: &str) -> impl Iterator<Item = &'a Item> {
    let items = site.items(SETUP.name);
    items.filter(move |item| item.is(key))
}
