//! Option files of MariaDB and MySQL. The options of the Galera provider stand in one text.

use super::{Format, Looks, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::options::{self, Dialect};
use crate::configuration::syntax::yaml;
use std::sync::Arc;

pub const FORMAT: Format = Format {
    is,
    read,
    times: &[
        ("evs.suspect_timeout", Unit::Seconds),
        ("evs.inactive_timeout", Unit::Seconds),
        ("evs.inactive_check_period", Unit::Seconds),
        ("evs.keepalive_period", Unit::Seconds),
        ("evs.install_timeout", Unit::Seconds),
        ("evs.join_retrans_period", Unit::Seconds),
        ("gmcast.peer_timeout", Unit::Seconds),
        ("pc.wait_prim_timeout", Unit::Seconds),
        ("slave_net_timeout", Unit::Seconds),
        ("group_replication_member_expel_timeout", Unit::Seconds),
        (
            "group_replication_unreachable_majority_timeout",
            Unit::Seconds,
        ),
        ("connect_timeout", Unit::Seconds),
        ("wait_timeout", Unit::Seconds),
        ("interactive_timeout", Unit::Seconds),
        ("innodb_lock_wait_timeout", Unit::Seconds),
        ("rpl_semi_sync_master_timeout", Unit::Milliseconds),
        ("rpl_semi_sync_source_timeout", Unit::Milliseconds),
    ],
    ..Format::named("mysql", "MariaDB or MySQL option file")
};

pub const ROUTER: Format = Format {
    name: "mysqlrouter",
    says: "mysqlrouter.conf",
    is: |looks| looks.any(&["[routing", "[routing]"]) && looks.directive(&["destinations"]),
    read: read_router,
    apart: true,
    times: &[("ttl", Unit::Seconds)],
};

/// What commands in scripts, or the saved output of `SHOW REPLICA STATUS`, say about the whole cluster.
pub const SETUP: Format = Format {
    is: is_status,
    read: read_status,
    times: super::proxysql::FORMAT.times,
    ..Format::named("mysql-setup", "MySQL setup commands or replica status")
};
/// Marks a container that `runs` a server, with or without options.
pub const CONTAINER: Format = Format::named("mysql-container", "MariaDB or MySQL container");

/// The file of `SET PERSIST`, in JSON. It overrides the option files.
const PERSISTED: &str = "mysqld-auto.cnf";

const DIALECT: Dialect = Dialect {
    comments: &['#', ';'],
    inline_comments: true,
    separators: &['='],
    quotes: true,
    joins: false,
};

/// Groups that the server reads.
pub const SERVER: [&str; 6] = [
    "mysqld", "server", "mariadb", "mariadbd", "galera", "global",
];

fn is(looks: &Looks<'_>) -> bool {
    let groups = [
        "[mysqld]",
        "[mariadb]",
        "[mariadbd]",
        "[galera]",
        "[mysqld_safe]",
    ];
    looks.directive(&groups)
        || looks.name == PERSISTED
        || looks.directive(&[
            "wsrep_provider",
            "wsrep_cluster_address",
            "wsrep-cluster-address",
        ])
        || looks.directive(&["!includedir", "!include"])
        || looks.text.contains("\n[client") && looks.name.ends_with(".cnf")
}

/// Notes that also have the commands are read as a script.
fn is_status(looks: &Looks<'_>) -> bool {
    (looks.all(&["Master_Host", "Slave_IO_Running"])
        || looks.all(&["Source_Host", "Replica_IO_Running"]))
        && !looks.text.to_ascii_lowercase().contains("change ")
}

/// The source of each row. Other fields are skipped, because error messages quote statements.
fn read_status(source: &Arc<Source>) -> Reading {
    let (mut rows, mut start) = (Vec::<Item>::new(), 0);
    for line in source.text.split_inclusive('\n') {
        let (field, value) = line.trim().split_once(": ").unwrap_or_default();
        let item = |key, value| Item::new(key, value, source, start..start + line.trim_end().len());
        match (field.split_once('_'), rows.last_mut()) {
            (Some(("Master" | "Source", "Host")), _) => {
                rows.push(item("source", value).with(vec![item("saved_on", &source.host)]));
            }
            (Some(("Master" | "Source", "Port")), Some(row)) => row.items.push(item("port", value)),
            (Some((_, "IO_Running" | "SQL_Running")), Some(row)) if value != "Yes" => {
                row.items.push(item("stopped", "yes"))
            }
            _ => {}
        }
        start += line.len();
    }
    (rows, Vec::new())
}

/// The variables of all sections of mysqld-auto.cnf, as a group of options.
fn read_persisted(source: &Arc<Source>) -> Reading {
    let (sections, problems) = yaml::read(source);
    let mut options = Vec::new();
    for section in &sections {
        section.walk(&mut |_, item| {
            // The whole file is one line, which may hold secrets.
            let option = |value| Item::at(&item.key, value, &source.unquoted(item.place.line()));
            options.extend(item.text("Value").map(option));
        });
    }
    options.iter_mut().for_each(split_options);
    (
        vec![Item::at("mysqld", "", &source.unquoted(1)).with(options)],
        problems,
    )
}

fn read(source: &Arc<Source>) -> Reading {
    if source.name() == PERSISTED {
        return read_persisted(source);
    }
    let (mut items, problems) = options::read(source, &DIALECT);
    items.iter_mut().for_each(split_options);
    // A repeated option replaces the earlier one as a whole.
    for group in &mut items {
        let lists = group
            .items
            .iter_mut()
            .filter(|item| item.is("wsrep_provider_options"));
        lists.rev().skip(1).for_each(|item| item.items.clear());
    }
    (items, problems)
}

/// A section `[routing:NAME]` has the key `routing`.
fn read_router(source: &Arc<Source>) -> Reading {
    let (mut sections, problems) = options::read(source, &DIALECT);
    for section in &mut sections {
        if let Some((key, name)) = section.key.split_once(':') {
            (section.key, section.name) = (key.to_owned(), name.to_owned());
        }
    }
    (sections, problems)
}

/// `wsrep_provider_options = "a=1; b=2"`: every option with its own place.
pub fn split_options(item: &mut Item) {
    item.items.iter_mut().for_each(split_options);
    // The prefix only says that the server need not know the option.
    if let Some(key) = item
        .key
        .strip_prefix("loose")
        .and_then(|rest| rest.strip_prefix(['-', '_']))
    {
        item.key = key.to_owned();
    }
    let start = item.place.span.start;
    if !item.is("wsrep_provider_options") {
        return;
    }
    // A flag in a Compose file may be spelt differently there.
    let offset = item.place.text().find(&item.value);
    let mut at = start + offset.unwrap_or(0);
    let source = Arc::clone(&item.place.source);
    for option in item.value.split(';') {
        let from = at + option.len() - option.trim_start().len();
        at += option.len() + 1;
        if let Some((key, value)) = option.split_once('=') {
            let span = offset.map_or(item.place.span.clone(), |_| {
                from..from + option.trim().len()
            });
            let one = Item::new(key.trim(), value.trim(), &source, span);
            item.items.push(one);
        }
    }
}
