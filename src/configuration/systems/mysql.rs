//! MariaDB and MySQL: the options of a server, and servers that are in no cluster.

use super::descriptor::{Program, System};
use crate::configuration::draft::{Backend, Draft};
use crate::configuration::formats::SERVER_GROUPS;
use crate::configuration::item::Item;
use crate::configuration::site::Host;

pub const SYSTEM: System = System {
    write,
    own_names,
    programs: &[
        // The first program with a unit name gets it, so `mysqld` means MariaDB.
        Program {
            units: &["mariadb", "mysql", "mysqld"],
            executables: &["mariadbd"],
            restart: "on-abnormal",
            restart_delay: "5s",
            start: "2s",
            port: Some(3306),
            ..Program::named("mariadb")
        },
        Program {
            units: &["mysql", "mysqld"],
            restart: "on-failure",
            start: "5s",
            ..Program::named("mysql")
        },
    ],
    ..System::named("mysql")
};

/// Hosts with MariaDB or MySQL without Galera. Those that are read-only are copies of the others.
fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let known: Vec<usize> = (draft.backends.iter())
        .flat_map(|backend| backend.machines.clone())
        .collect();
    let is_server = |host: &Host| {
        let settings = [
            "datadir",
            "server_id",
            "log_bin",
            "innodb_buffer_pool_size",
            "read_only",
        ];
        settings.iter().any(|key| option(host, key).is_some())
    };
    let hosts = site.with("mysql").filter(|(_, host)| is_server(host));
    let hosts: Vec<usize> = hosts.map(|(at, _)| at).collect();
    let (mut machines, mut writers) = (Vec::new(), Vec::new());
    for host in &hosts {
        let machine = draft.running(*host, "mysql")[0];
        if known.contains(&machine) || machines.contains(&machine) {
            continue;
        }
        machines.push(machine);
        let read_only = option(&site.hosts[*host], "read_only");
        if !read_only
            .is_some_and(|item| item.used("protocol.database").is_on() || item.value.is_empty())
        {
            writers.push(machine);
        }
    }
    let Some(host) = hosts.first().filter(|_| !machines.is_empty()) else {
        return;
    };
    let has_copies = !writers.is_empty() && writers.len() < machines.len();
    if machines.len() > 1 {
        match has_copies {
            true => draft.assume_that("mysql-no-failover"),
            false => draft.assume_that("mysql-any-server"),
        }
    }
    draft.process("mariadb", &machines);
    let writes = match has_copies {
        true => format!("proc.mariadb & {}", draft.set(&writers)),
        false => "proc.mariadb".to_owned(),
    };
    let works = "proc.mariadb".to_owned();
    let port = port(&site.hosts[*host], 3306);
    draft.backends.push(Backend {
        writes,
        reads: has_copies.then(|| works.clone()),
        writers: if has_copies { writers } else { Vec::new() },
        ..Backend::new("database", port, machines, "mariadb", works)
    });
}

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

fn own_names(host: &Host) -> Vec<&str> {
    let names = host.items("mysql").flat_map(|group| {
        let address = group
            .get("bind_address")
            .filter(|item| !item.value.contains(','));
        [address, group.get("report_host")]
    });
    names.flatten().map(|item| item.value.as_str()).collect()
}
