//! MariaDB and MySQL: what the importers of their clusters, managers and proxies share, and servers
//! that have none of those.

mod container;
pub(super) mod managed;
pub(super) mod members;
pub(super) mod names;
pub(super) mod options;
pub(super) mod peers;
pub(super) mod routed;
pub(super) mod routers;
mod script;
mod tables;
pub(super) mod topology;
pub(super) mod unmanaged;

use super::descriptor::{Program, System};
use crate::configuration::machines::is_distinctive;
use crate::configuration::site::{File, Host};

pub const SYSTEM: System = System {
    write: unmanaged::write,
    instance,
    from_container: container::read,
    from_script: script::read,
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

fn instance(file: &File) -> Option<String> {
    let groups = || {
        file.root
            .items
            .iter()
            .filter(|_| file.format.name == "mysql")
    };
    let keys = [
        "wsrep_node_name",
        "wsrep_node_address",
        "group_replication_local_address",
        "report_host",
        "server_id",
    ];
    let mut values = keys
        .iter()
        .filter_map(|key| groups().rev().find_map(|group| group.text(key)));
    values
        .find(|value| is_distinctive(value))
        .map(str::to_owned)
}

fn own_names(host: &Host) -> Vec<&str> {
    let names = host.items("mysql").flat_map(|group| {
        let address = group
            .get("bind_address")
            .filter(|item| !item.value.contains(','));
        [group.get("report_host"), address]
    });
    names.flatten().map(|item| item.value.as_str()).collect()
}
