//! The settings of PostgreSQL and repmgr in the variables, command and scripts of a container.

use crate::configuration::container::{Container, words_of};
use crate::configuration::formats::postgresql::{REPMGR, SERVER};
use crate::configuration::item::Item;
use crate::configuration::site::File;
use crate::configuration::source::{Place, file_name};
use crate::configuration::syntax::shape::is_among;

/// Variables with which images name the server that a standby follows.
const UPSTREAM: [&str; 7] = [
    "POSTGRESQL_MASTER_HOST",
    "POSTGRES_MASTER_HOST",
    "REPLICATE_FROM",
    "REPLICATION_HOST",
    "PG_PRIMARY_HOST",
    "PG_MASTER_HOST",
    "POSTGRESQL_MASTER_SERVICE_NAME",
];
/// Settings that are taken from scripts, which append them to a file or use `ALTER SYSTEM`.
const SCRIPTED: [&str; 12] = [
    "full_page_writes",
    "max_wal_senders",
    "max_replication_slots",
    "recovery_min_apply_delay",
    "primary_conninfo",
    "primary_slot_name",
    "synchronous_standby_names",
    "synchronous_commit",
    "wal_keep_size",
    "wal_keep_segments",
    "restore_command",
    "wal_level",
];
/// Settings of repmgr with their variables and defaults in Bitnami's image.
const MANAGER: [(&str, &str, &str); 7] = [
    ("failover", "REPMGR_FAILOVER", "automatic"),
    ("reconnect_attempts", "REPMGR_RECONNECT_ATTEMPTS", "3"),
    ("reconnect_interval", "REPMGR_RECONNECT_INTERVAL", "5"),
    ("priority", "REPMGR_NODE_PRIORITY", ""),
    ("location", "REPMGR_NODE_LOCATION", ""),
    ("node_id", "REPMGR_NODE_ID", ""),
    (
        "primary_visibility_consensus",
        "REPMGR_PRIMARY_VISIBILITY_CONSENSUS",
        "",
    ),
];

pub fn files(container: &Container) -> Vec<File> {
    let has = |name: &str| container.has_file(name);
    let images = [
        "postgres",
        "postgresql",
        "postgis",
        "timescaledb",
        "pgvector",
        "repmgr",
    ];
    let is_managed = has("patroni")
        || container.runs("patroni")
        || container
            .environment
            .iter()
            .any(|one| one.key.starts_with("PATRONI_"));
    let is_server = has(SERVER.name)
        || is_custom_server(container)
        || container.variable("REPMGR_NODE_NAME").is_some()
        || images.iter().any(|name| container.runs(name));
    if is_managed
        || !is_server
        || container.runs("pgpool")
        || container.image_name().contains("pgbouncer")
        || container.is_other_than("postgres")
    {
        return Vec::new();
    }
    let commands = container.commands();
    let mut items = Vec::new();
    if container
        .files
        .iter()
        .all(|file| file.root.get("primary_conninfo").is_none())
    {
        items.extend(
            commands
                .iter()
                .flat_map(|words| base_backup(words, container.variable("PGHOST"))),
        );
    }
    items.extend(scripted(container));
    let is_start = |words: &&Vec<Item>| {
        words
            .iter()
            .take(3)
            .any(|word| word.value.ends_with("postgres") || word.value.ends_with(".sh"))
            || words
                .first()
                .is_some_and(|word| word.value.starts_with('-'))
    };
    items.extend(
        commands
            .iter()
            .filter(is_start)
            .flat_map(|words| options(words)),
    );
    // A script that all servers share also has the branch for standbys.
    items.retain(|item| {
        let is_other = |host: &str| !host.contains('$') && host != container.name;
        item.key != "primary_conninfo" || item.connection("host").is_some_and(is_other)
    });
    items.splice(0..0, variables(container));
    let mut files = vec![container.file(&SERVER, items)];
    files.extend(manager(container, has(REPMGR.name)));
    files
}

/// Whether a private image is started like the official one, under a name such as `pg_replica`.
fn is_custom_server(container: &Container) -> bool {
    let is_called = |list: &str| {
        words_of(&container.name)
            .any(|word| is_among(word.trim_end_matches(char::is_numeric), list))
    };
    container.variable("POSTGRES_PASSWORD").is_some()
        && container
            .first_variable(&["POSTGRES_HOST", "DATABASE_URL"])
            .is_none()
        && is_called("pg psql pgsql postgres postgresql db")
        && is_called("primary master standby slave replica secondary")
}

fn follows(host: &str, port: Option<&Item>, place: &Place) -> Item {
    let port = port.map_or("5432", |item| &item.value);
    Item::at(
        "primary_conninfo",
        &format!("host={host} port={port}"),
        place,
    )
}

fn variables(container: &Container) -> Vec<Item> {
    let variable = |name: &str| {
        container.first_variable(&[&format!("POSTGRESQL_{name}"), &format!("POSTGRES_{name}")])
    };
    let mut items = Vec::new();
    let is_primary = variable("REPLICATION_MODE").is_some_and(|mode| mode.value == "master");
    if let Some(host) = container.first_variable(&UPSTREAM).filter(|_| !is_primary) {
        items.push(follows(
            &host.value,
            variable("MASTER_PORT_NUMBER"),
            &host.place,
        ));
    }
    if let Some(mode) = variable("REPLICATION_MODE") {
        // Bitnami's image sets this for every replicated server.
        items.push(Item::at("wal_keep_size", "128MB", &mode.place));
    }
    if let Some(count) =
        variable("NUM_SYNCHRONOUS_REPLICAS").filter(|item| item.number() > Some(0.0))
    {
        items.push(Item::at(
            "synchronous_standby_names",
            &format!("{} (*)", count.value),
            &count.place,
        ));
    }
    for (key, name) in [
        ("synchronous_commit", "SYNCHRONOUS_COMMIT_MODE"),
        ("port", "PORT_NUMBER"),
        ("fsync", "FSYNC"),
    ] {
        items.extend(variable(name).map(|item| Item::at(key, &item.value, &item.place)));
    }
    items
}

/// The source and slot of `pg_basebackup`.
pub(super) fn base_backup(words: &[Item], default_host: Option<&Item>) -> Vec<Item> {
    let parts = words.iter().flat_map(|word| {
        word.value
            .split([' ', '='])
            .map(move |part| (part, &word.place))
    });
    let parts: Vec<_> = parts
        .skip_while(|(part, _)| file_name(part) != "pg_basebackup")
        .collect();
    let option = |names: &[&str]| {
        let (value, place) = parts.windows(2).find(|pair| names.contains(&pair[0].0))?[1];
        Some(Item::at(
            "primary_slot_name",
            value.trim_matches(['"', '\'']),
            place,
        ))
    };
    let default = default_host.filter(|_| !parts.is_empty()).cloned();
    let host = option(&["-h", "--host", "host"]).or(default);
    let link = host.map(|host| {
        follows(
            &host.value,
            option(&["-p", "--port", "port"]).as_ref(),
            &host.place,
        )
    });
    link.into_iter().chain(option(&["-S", "--slot"])).collect()
}

fn scripted(container: &Container) -> Vec<Item> {
    let mut items = Vec::new();
    for script in container.expanded_scripts() {
        for (index, line) in script
            .text
            .lines()
            .enumerate()
            .filter(|(_, line)| !line.trim_start().starts_with(['#', '-']))
        {
            items.extend(SCRIPTED.iter().filter_map(|key| {
                let rest = line.rsplit_once(key)?.1.trim_start();
                let rest = ["=", "TO ", "to "]
                    .iter()
                    .find_map(|sign| rest.strip_prefix(sign))?
                    .trim_start();
                let value = match rest.strip_prefix('\'') {
                    Some(quoted) => quoted.split('\'').next()?,
                    None => rest
                        .split([' ', '"', '\'', ';', '/', '\\'])
                        .next()
                        .filter(|word| !word.is_empty())?,
                };
                let start = script.at(index + 1, 0);
                Some(Item::new(
                    key,
                    &value.replace('\\', ""),
                    &script,
                    start..start + line.len(),
                ))
            }));
        }
    }
    items
}

/// `-c name=value` and `--name=value`.
fn options(words: &[Item]) -> Vec<Item> {
    let before = [""]
        .into_iter()
        .chain(words.iter().map(|word| word.value.as_str()));
    let settings = before.zip(words).filter_map(|(before, word)| {
        let attached = ["--", "-c"]
            .iter()
            .find_map(|sign| word.value.strip_prefix(sign));
        let (key, value) = attached
            .or((before == "-c").then_some(&word.value))?
            .trim()
            .split_once('=')?;
        (!key.contains(' ')).then(|| {
            Item::at(
                &key.replace('-', "_"),
                value.trim_matches('\''),
                &word.place,
            )
        })
    });
    settings.collect()
}

/// The repmgr.conf that Bitnami's image writes unless one is mounted. `type`, `upstream` and `nodes`
/// stand for what repmgr keeps in its database.
fn manager(container: &Container, is_mounted: bool) -> Option<File> {
    container.first_variable(&["REPMGR_PRIMARY_HOST", "REPMGR_PARTNER_NODES"])?;
    let mut items = container.settings(&[
        ("type", "REPMGR_NODE_TYPE", ""),
        ("upstream", "REPMGR_PRIMARY_HOST", ""),
        ("nodes", "REPMGR_PARTNER_NODES", ""),
    ]);
    if !is_mounted {
        items.extend(container.settings(&[("node_name", "REPMGR_NODE_NAME", &container.name)]));
        items.extend(container.settings(&MANAGER));
        let address = container.variable("REPMGR_NODE_NETWORK_NAME");
        items.extend(
            address.map(|item| Item::at("conninfo", &format!("host={}", item.value), &item.place)),
        );
    }
    Some(container.file(&REPMGR, items))
}
