//! The options of a MySQL or MariaDB container: its flags, and the variables of widespread images.

use super::{names, script};
use crate::configuration::container::{Container, programs_in, split, words_of};
use crate::configuration::formats::mysql::{CONTAINER, FORMAT, SETUP, split_options};
use crate::configuration::item::Item;
use crate::configuration::site::File;
use crate::configuration::source::file_name;
use crate::configuration::syntax::tokens;
use crate::configuration::systems::launch;

/// Options, and the variables that set them in the images of Bitnami, Percona, Codership and others.
const VARIABLES: [(&str, &[&str]); 10] = [
    ("replication_mode", &["REPLICATION_MODE"]),
    ("master_host", SOURCE_HOST),
    ("server_id", &["SERVER_ID"]),
    ("port", &["PORT_NUMBER", "TCP_PORT"]),
    ("group_replication_group_name", &["GROUP_NAME"]),
    ("group_replication_group_seeds", &["GROUP_SEEDS"]),
    (
        "wsrep_cluster_address",
        &[
            "GALERA_CLUSTER_ADDRESS",
            "WSREP_CLUSTER_ADDRESS",
            "CLUSTER_ADDRESS",
            "CLUSTER_JOIN",
            "WSREP_JOIN",
        ],
    ),
    (
        "wsrep_cluster_name",
        &["GALERA_CLUSTER_NAME", "WSREP_CLUSTER_NAME", "CLUSTER_NAME"],
    ),
    (
        "wsrep_node_address",
        &["GALERA_NODE_ADDRESS", "WSREP_NODE_ADDRESS"],
    ),
    (
        "wsrep_sst_method",
        &["GALERA_SST_METHOD", "WSREP_SST_METHOD"],
    ),
];
const SOURCE_HOST: &[&str] = &["MASTER_HOST", "MASTER_SERVICE_NAME", "SOURCE_HOST"];
/// The options that list the members of a cluster.
const LISTS: [&str; 2] = ["wsrep_cluster_address", "group_replication_group_seeds"];
const SERVERS: [&str; 4] = ["mysqld", "mariadbd", "mysqld_safe", "mariadbd-safe"];
const GALERA_IMAGES: [&str; 3] = ["galera", "xtradb", "pxc"];
/// Words in the names of images that accompany a server.
const OTHER_IMAGES: [&str; 14] = [
    "garb",
    "garbd",
    "router",
    "exporter",
    "backup",
    "xtrabackup",
    "shell",
    "client",
    "proxy",
    "haproxy",
    "maxscale",
    "orchestrator",
    "mongodb",
    "postgresql",
];

fn variable<'a>(container: &'a Container, names: &[&str]) -> Option<&'a Item> {
    let mut names = names
        .iter()
        .flat_map(|name| ["MARIADB_", "MYSQL_", ""].map(|prefix| format!("{prefix}{name}")));
    names.find_map(|name| container.variable(&name))
}

fn has_image(container: &Container, words: &[&str]) -> bool {
    words_of(container.image_name())
        .any(|word| words.contains(&word.trim_end_matches(char::is_numeric)))
}

fn runs_server(container: &Container) -> bool {
    let has_options = container.has_file(FORMAT.name);
    let is_server = has_options
        || has_image(container, &["mysql", "mariadb", "percona", "innodb"])
        || has_image(container, &GALERA_IMAGES)
        || names::has_word(&container.name, "mysql mariadb galera")
            && variable(container, &["SERVER_ID", "GROUP_NAME", "GROUP_SEEDS"]).is_some()
        || scripted_start(container).is_some();
    container.programs().any(|name| SERVERS.contains(&name))
        || is_server
            && !has_image(container, &OTHER_IMAGES)
            && !names::has_word(&container.name, "router mysqlrouter proxysql maxscale")
            && !container
                .programs()
                .any(|name| ["garbd", "mysqlrouter"].contains(&name))
}

pub fn read(container: &Container) -> Vec<File> {
    let is_server = runs_server(container);
    let command = tokens::of_words(&container.command);
    let server = tokens::target(&command)
        .filter(|_| container.scripts.len() < 3)
        .or(is_server.then_some(&container.name));
    let mut facts = Vec::new();
    for source in &container.scripts {
        facts.extend(script::facts(source, &|name| container.value(name), server));
    }
    let mut files = Vec::new();
    if is_server {
        let is_primary =
            variable(container, &["REPLICATION_MODE"]).is_some_and(|mode| mode.value == "master");
        if let Some(item) = variable(container, SOURCE_HOST).filter(|_| !is_primary) {
            let on = Item::at("on", &container.name, &item.place);
            facts.push(Item::at("source", &item.value, &item.place).with(vec![on]));
        }
        let mut options = from_variables(container);
        options.extend(from_entrypoint(container, &options));
        options.extend(from_flags(container));
        options.iter_mut().for_each(split_options);
        if !options.is_empty() {
            files.push(container.file(
                &FORMAT,
                vec![Item::at("mysqld", "", &container.place).with(options)],
            ));
        }
        let program = if has_image(container, &["mysql", "percona"]) {
            "mysql"
        } else {
            "mariadb"
        };
        files.push(container.file(
            &CONTAINER,
            vec![Item::at("runs", program, &container.place)],
        ));
    }
    files.extend((!facts.is_empty()).then(|| container.file(&SETUP, facts)));
    files
}

fn from_variables(container: &Container) -> Vec<Item> {
    let is_mounted = |key: &str| {
        container
            .files
            .iter()
            .flat_map(|file| &file.root.items)
            .any(|group| group.get(key).is_some())
    };
    let mut options = Vec::new();
    let has_discovery = container.variable("DISCOVERY_SERVICE").is_some();
    if has_image(container, &GALERA_IMAGES) || has_discovery {
        options.push(Item::at("wsrep_on", "ON", &container.place));
    }
    if has_image(container, &["xtradb"]) {
        options.push(Item::at(
            "wsrep_sst_method",
            "xtrabackup-v2",
            &container.place,
        ));
    } else if container.image.contains("bitnami") && has_image(container, &["galera"]) {
        options.push(Item::at(
            "wsrep_sst_method",
            "mariabackup",
            &container.place,
        ));
    }
    for (key, names) in VARIABLES {
        if let Some(item) = variable(container, names) {
            let lacks_scheme = key == "wsrep_cluster_address" && !item.value.contains("://");
            let scheme = if lacks_scheme { "gcomm://" } else { "" };
            options.push(Item::at(
                key,
                &format!("{scheme}{}", item.value),
                &item.place,
            ));
        }
    }
    // Custom images have their own names for the list of members.
    let list = container
        .environment
        .iter()
        .rfind(|item| item.value.starts_with("gcomm://"));
    if let Some(item) = list
        && !options.iter().any(|one| one.is(LISTS[0]))
    {
        options.push(Item::at(LISTS[0], &item.value, &item.place));
    }
    options.retain(|item| !is_mounted(&item.key));
    options
}

/// The options with which its entrypoint starts a server. Of several branches, the one that says most.
fn scripted_start(container: &Container) -> Option<Vec<Item>> {
    let starts = launch::commands(container, &SERVERS)
        .into_iter()
        .filter(|words| {
            programs_in(words.iter().map(|word| word.value.as_str()))
                .any(|name| SERVERS.contains(&name))
        });
    starts
        .map(|words| launch::options(&words))
        .max_by_key(|options| options.iter().map(|item| item.value.len()).sum::<usize>())
}

/// The options of its entrypoint, if they alone make it a member of a cluster.
fn from_entrypoint(container: &Container, known: &[Item]) -> Vec<Item> {
    let is_list = |item: &Item| LISTS.iter().any(|key| item.is(key));
    let groups = container.files.iter().flat_map(|file| &file.root.items);
    let is_known = groups
        .flat_map(|group| &group.items)
        .chain(known)
        .any(is_list)
        || container.programs().any(|name| SERVERS.contains(&name))
            && !from_flags(container).is_empty();
    let mut options = scripted_start(container).unwrap_or_default();
    options.iter_mut().for_each(split_options);
    let is_used = !is_known && options.iter().any(is_list);
    // A bootstrap usually depends on a condition, which is not read.
    options
        .retain(|item| is_used && !item.is("wsrep_new_cluster") && !item.key.contains("bootstrap"));
    options
}

/// The flags that reach the server: those after its name, or after an entrypoint, or alone.
fn from_flags(container: &Container) -> Vec<Item> {
    let mut words = Vec::new();
    if let Some(item) = variable(container, &["EXTRA_FLAGS"]) {
        words.extend(
            split(&item.value)
                .concat()
                .iter()
                .map(|word| Item::at("", word, &item.place)),
        );
    }
    let mut is_for_server = true;
    for word in &container.command {
        match file_name(&word.value) {
            _ if word.value.starts_with('-') => words.extend(is_for_server.then(|| word.clone())),
            name if SERVERS.contains(&name) || name.contains("entrypoint") => is_for_server = true,
            "&&" | "||" | "|" | "&" | "mysql" | "mariadb" | "mysqladmin" | "mysqlsh"
            | "mysqldump" => is_for_server = false,
            _ => words.extend(is_for_server.then(|| word.clone())),
        }
    }
    let option = |(index, word): (usize, &Item)| {
        let flag = word.value.strip_prefix("--")?;
        let next = words
            .get(index + 1)
            .filter(|next| !next.value.starts_with(['-', ';']));
        let (key, value) = flag
            .split_once('=')
            .unwrap_or((flag, next.map_or("", |next| &next.value)));
        Some(Item::at(key, value.trim_matches(['"', '\'']), &word.place))
    };
    words.iter().enumerate().filter_map(option).collect()
}
