//! The settings of a Redis or Valkey container: its flags, the lines that its command or entrypoint
//! writes to a file, and the variables of Bitnami's images.

use super::{instances, script, twemproxy};
use crate::configuration::container::{Container, words_of};
use crate::configuration::formats::redis::{CONTAINER, OWN, REDIS, SENTINEL, SETUP};
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::site::File;
use crate::configuration::source::{Source, file_name};
use crate::configuration::syntax::shell;
use crate::configuration::syntax::statements::{Word, statements};
use crate::configuration::syntax::tokens::{self, Token};
use std::collections::BTreeSet;
use std::sync::Arc;

pub const PROGRAMS: [&str; 4] = [
    "redis-server",
    "valkey-server",
    "redis-sentinel",
    "valkey-sentinel",
];

/// The settings that the model or an audit rule needs, besides those that begin with `PREFIXES`.
const SETTINGS: [&str; 16] = [
    "daemonize",
    "dbfilename",
    "masteruser",
    "port",
    "tls-port",
    "bind",
    "replicaof",
    "slaveof",
    "appendonly",
    "appendfsync",
    "save",
    "dir",
    "requirepass",
    "masterauth",
    "primaryauth",
    "protected-mode",
];
const PREFIXES: [&str; 6] = [
    "cluster-",
    "min-",
    "replica-",
    "slave-",
    "repl-",
    "maxmemory",
];

/// A variable of Bitnami's Redis images, or its counterpart for Valkey.
fn variable<'a>(container: &'a Container, name: &str) -> Option<&'a Item> {
    let names = [
        format!("REDIS_{name}"),
        format!("VALKEY_{}", name.replace("MASTER", "PRIMARY")),
        format!("VALKEY_{name}"),
    ];
    names.iter().find_map(|name| container.variable(name))
}

/// A setting from such a variable, or with the image's default.
fn setting(container: &Container, key: &str, name: &str, default: &str) -> Item {
    match variable(container, name) {
        Some(item) => Item::at(key, &item.value, &item.place),
        None => Item::at(key, default, &container.place),
    }
}

fn master(container: &Container, key: &str) -> Item {
    let mut item = setting(container, key, "MASTER_HOST", "redis");
    item.value = format!(
        "{} {}",
        item.value,
        setting(container, "", "MASTER_PORT_NUMBER", "6379").value
    );
    item
}

pub fn read(container: &Container) -> Vec<File> {
    let lookup = |name: &str| container.value(name);
    let mut facts = script::facts(&tokens::of_words(&container.command));
    for source in container
        .scripts
        .iter()
        .filter(|source| script::is_relevant(source))
    {
        facts.extend(script::facts(&tokens::of_setup(source, &lookup)));
    }
    if let Some(nodes) = variable(container, "NODES")
        .filter(|_| variable(container, "CLUSTER_CREATOR").is_some_and(Item::is_on))
    {
        let names = nodes
            .value
            .split([' ', ',', ';'])
            .filter(|name| !name.is_empty());
        let mut items: Vec<Item> = names
            .map(|name| Item::at("node", name, &nodes.place))
            .collect();
        items.push(setting(container, "replicas", "CLUSTER_REPLICAS", "1"));
        facts.push(Item::at("create", "", &nodes.place).with(items));
    }
    let mut files = daemons(container);
    files.extend(twemproxy::from_variables(container));
    files.push(container.file(&SETUP, facts));
    files.retain(|file| !file.root.items.is_empty());
    files
}

/// The tokens of the scripts that start the container, its variables with flags, and its command.
fn startup(container: &Container) -> Vec<Token> {
    let mut all = Vec::new();
    for source in &container.scripts {
        if container.programs().any(|name| name == source.name()) || source.name() == "Dockerfile" {
            let mut own = tokens::of(source, &|name| container.value(name));
            remove_skipped_sources(&mut own, source, container);
            all.extend(own);
        }
    }
    let flags = ["ARGS", "EXTRA_FLAGS"]
        .into_iter()
        .filter_map(|name| variable(container, name));
    let words: Vec<Item> = container.command.iter().chain(flags).cloned().collect();
    all.extend(tokens::of_words(&words));
    all
}

/// Removes `replicaof` from the branches that a container does not take: one script often serves all roles.
fn remove_skipped_sources(tokens: &mut Vec<Token>, script: &Arc<Source>, container: &Container) {
    let names_source = |word: &str| word.contains("replicaof") || word.contains("slaveof");
    if !tokens.iter().any(|token| names_source(&token.text)) {
        return;
    }
    let variables = container.environment.iter();
    let variables = variables.map(|item| (item.key.clone(), item.value.clone()));
    let lines = statements(script, &shell::DIALECT).0;
    let starts = |commands: Vec<Vec<Word>>| {
        let words = commands
            .into_iter()
            .flatten()
            .filter(|word| names_source(&word.text));
        BTreeSet::from_iter(words.map(|word| word.span.start))
    };
    let reached = shell::reached(&lines, variables.collect());
    let reached = starts(reached.into_iter().map(|(line, _)| line).collect());
    let written = starts(shell::commands(&lines));
    tokens.retain(|token| {
        let is_in =
            |starts: &BTreeSet<usize>| starts.range(token.place.span.clone()).next().is_some();
        !names_source(&token.text) || is_in(&reached) || !is_in(&written)
    });
}

fn daemons(container: &Container) -> Vec<File> {
    let tokens = startup(container);
    let count = |names: &[&str]| {
        tokens
            .iter()
            .filter(|token| names.contains(&file_name(&token.text)))
            .count()
    };
    let mounts = |format: &str| container.has_file(format);
    let image: Vec<&str> = words_of(container.image_name()).collect();
    let is_image = image.iter().any(|word| ["redis", "valkey"].contains(word))
        && image.iter().all(|word| {
            [
                "redis", "valkey", "stack", "server", "cluster", "sentinel", "docker", "alpine",
            ]
            .contains(word)
        });
    let (servers, modes) = (
        count(&["redis-server", "valkey-server"]),
        count(&["--sentinel"]),
    );
    let starts_sentinel = modes > 0 && (is_image || servers > 0)
        || count(&["redis-sentinel", "valkey-sentinel"]) > 0 && is_image;
    let is_sentinel = starts_sentinel
        || image.contains(&"sentinel")
            && (is_image
                || container
                    .first_variable(&["SENTINEL_QUORUM", "QUORUM"])
                    .is_some())
        || mounts("sentinel") && (servers == 0 || !mounts("redis"));
    // Older Bitnami clusters are created by a container that exits.
    let is_job = variable(container, "CLUSTER_CREATOR")
        .or(variable(container, "NODES"))
        .is_some()
        && container.name.contains("init");
    let is_server = match is_sentinel {
        true => starts_sentinel && servers > modes || !starts_sentinel && mounts("redis"),
        false => !is_job && (is_image || servers > 0 || mounts("redis")),
    };
    let is_bitnami = container.image.contains("bitnami") && servers == 0 && !starts_sentinel;
    let (of_sentinel, of_server) = match (is_server, is_sentinel) {
        (true, true) => split_by_daemon(&tokens),
        _ => (tokens.clone(), tokens.clone()),
    };
    let mut files = Vec::new();
    if is_server {
        let mut items = if is_bitnami {
            bitnami_server(container)
        } else {
            Vec::new()
        };
        items.extend(server_settings(&of_server));
        files.push(container.file(&REDIS, items));
    }
    if is_sentinel {
        let mut items = sentinel_settings(&tokens);
        if is_bitnami && items.is_empty() && !mounts("sentinel") {
            items = bitnami_sentinel(container);
        }
        items.extend(server_settings(&of_sentinel));
        items.extend(filled_placeholders(container));
        files.push(container.file(&SENTINEL, items));
    }
    let runs = files
        .iter()
        .map(|file| Item::at("runs", file.format.name, &container.place));
    files.push(container.file(&CONTAINER, runs.chain(starts(&tokens)).collect()));
    files
}

/// The commands that start Sentinel or write its file, with their here-documents, and all others.
fn split_by_daemon(tokens: &[Token]) -> (Vec<Token>, Vec<Token>) {
    let (mut of_sentinel, mut of_server) = (Vec::new(), Vec::new());
    let mut rest = tokens;
    while !rest.is_empty() {
        let (head, length) = next_command(rest);
        let is_for = |daemon: &str| {
            let mut names = head.iter().map(|token| file_name(&token.text));
            names.any(|name| name.contains(daemon))
        };
        let starts_server = is_for("-server") && !is_for("--sentinel");
        let owner = if is_for("sentinel") && !starts_server {
            &mut of_sentinel
        } else {
            &mut of_server
        };
        owner.extend_from_slice(&rest[..length]);
        rest = &rest[length..];
    }
    (of_sentinel, of_server)
}

/// The words of the first command, and its length with a here-document.
fn next_command(tokens: &[Token]) -> (&[Token], usize) {
    // A quoted text of several lines is part of its command, and has the same place.
    let ends = |pair: &[Token]| {
        pair[0].is(&[";", "&"]) || pair[0].is(&["\n"]) && pair[0].place.span != pair[1].place.span
    };
    let end = tokens
        .windows(2)
        .position(ends)
        .map_or(tokens.len(), |at| at + 1);
    let head = &tokens[..end];
    let opening = head
        .windows(3)
        .find(|words| words[0].is(&["<"]) && words[1].is(&["<"]));
    let body = opening.and_then(|words| {
        let delimiter = words[2].text.trim_start_matches('-');
        tokens[end..]
            .iter()
            .position(|token| token.text == delimiter)
    });
    (head, end + body.unwrap_or(0))
}

/// A `start` with the flags of each instance, if three or more are started on different ports.
fn starts(tokens: &[Token]) -> Vec<Item> {
    let start = |command: &[Token]| {
        let at = command
            .iter()
            .position(|token| PROGRAMS.contains(&file_name(&token.text)))?;
        let (words, place) = (&command[at..], &command[at].place);
        let is_sentinel = words.iter().any(|token| token.text.ends_with("-sentinel"));
        let (format, port) = if is_sentinel {
            (SENTINEL.name, "26379")
        } else {
            (REDIS.name, "6379")
        };
        // These override the container's file, which has the flags of all instances.
        let mut items = vec![
            Item::at("port", port, place),
            Item::at("replicaof", "no one", place),
        ];
        items.extend(server_settings(words));
        Some(Item::at("start", format, place).with(items))
    };
    let all = Vec::from_iter(tokens.split(Token::is_mark).filter_map(start));
    let ports = BTreeSet::from_iter(all.iter().filter_map(instances::port));
    if all.len() > 2 && ports.len() == all.len() {
        all
    } else {
        Vec::new()
    }
}

/// The words up to the next mark or flag.
fn arguments(tokens: &[Token]) -> Vec<&str> {
    let words = tokens
        .iter()
        .take(8)
        .take_while(|token| !token.is_mark() && !token.text.starts_with("--"));
    words.map(|token| token.text.as_str()).collect()
}

/// `--KEY VALUE`, and `KEY VALUE` at the start of a line or of an `echo`.
pub fn server_settings(tokens: &[Token]) -> Vec<Item> {
    let mut items = Vec::new();
    let mut is_client = false;
    for (index, token) in tokens.iter().enumerate() {
        is_client = token.text.ends_with("-cli") || is_client && !token.is_mark();
        let begins_line = index > 0 && tokens[index - 1].is(&["echo", "-e", "printf", "\n", ";"]);
        let key = token
            .text
            .strip_prefix("--")
            .or(begins_line.then_some(&token.text))
            .unwrap_or_default();
        if is_client
            || !SETTINGS.contains(&key) && !PREFIXES.iter().any(|prefix| key.starts_with(prefix))
        {
            continue;
        }
        let mut words = arguments(&tokens[index + 1..]);
        let is_number = |word: &&&str| word.parse::<u64>().is_ok();
        words.truncate(match key {
            "save" => words.iter().take_while(is_number).count().max(2),
            "replicaof" | "slaveof" | "bind" => 2,
            _ => 1,
        });
        items.push(Item::at(key, &words.join(" "), &token.place));
    }
    items
}

fn sentinel_settings(tokens: &[Token]) -> Vec<Item> {
    let mut items: Vec<Item> = Vec::new();
    let starts = tokens
        .iter()
        .enumerate()
        .filter(|(_, token)| token.is(&["sentinel", "--sentinel"]));
    for (index, token) in starts.at_most(tokens::MAX_COMMAND, "Sentinel settings in a script") {
        let item = |key: &str, value: &str| Item::at(key, value, &token.place);
        let (name, settings) = match arguments(&tokens[index + 1..])[..] {
            ["monitor", name, host, port, quorum, ..] => (
                name,
                vec![
                    item("monitor", &format!("{host} {port}")),
                    item("quorum", quorum),
                ],
            ),
            [
                key @ ("down-after-milliseconds"
                | "failover-timeout"
                | "parallel-syncs"
                | "auth-pass"),
                name,
                value,
                ..,
            ] => (name, vec![item(key, value)]),
            [key, value, ..] if OWN.contains(&key) => {
                items.push(item(key, value));
                continue;
            }
            _ => continue,
        };
        match items.iter_mut().find(|section| section.name == name) {
            Some(section) => section.items.extend(settings),
            None => items.push(item("sentinel", "").named(name).with(settings)),
        }
    }
    items
}

/// The settings of a mounted sentinel.conf in which `sed` replaces `NAME`, `{{NAME}}` or `%NAME%`.
fn filled_placeholders(container: &Container) -> Vec<Item> {
    let value = |word: &str| {
        let value = container.value(word.trim_matches(|c: char| !c.is_alphanumeric()));
        value.unwrap_or_else(|| word.to_owned())
    };
    let filled = |item: &Item| {
        let text = Vec::from_iter(item.words().take(2).map(value)).join(" ");
        (text != item.value).then(|| Item::at(&item.key, &text, &item.place))
    };
    let sections = container
        .files
        .iter()
        .flat_map(|file| file.root.all("sentinel"));
    let sections = sections.map(|section| {
        let keys = [
            "monitor",
            "quorum",
            "down-after-milliseconds",
            "failover-timeout",
        ];
        let items = keys.iter().filter_map(|key| filled(section.get(key)?));
        Item::at("sentinel", "", &section.place)
            .named(&section.name)
            .with(items.collect())
    });
    sections
        .filter(|section| !section.items.is_empty())
        .collect()
}

fn bitnami_server(container: &Container) -> Vec<Item> {
    let is_cluster = container.image_name().ends_with("cluster");
    let mut items = vec![
        setting(container, "port", "PORT_NUMBER", ""),
        setting(container, "appendonly", "AOF_ENABLED", "yes"),
        setting(container, "requirepass", "PASSWORD", ""),
    ];
    let is_replica = variable(container, "REPLICATION_MODE")
        .is_some_and(|mode| ["slave", "replica"].contains(&mode.value.as_str()));
    items.push(setting(
        container,
        "masterauth",
        if is_replica {
            "MASTER_PASSWORD"
        } else {
            "PASSWORD"
        },
        "",
    ));
    items.extend(is_replica.then(|| master(container, "replicaof")));
    items.extend(is_cluster.then(|| Item::at("cluster-enabled", "yes", &container.place)));
    items.retain(|item| !item.value.is_empty());
    items
}

fn bitnami_sentinel(container: &Container) -> Vec<Item> {
    let mut settings = vec![
        master(container, "monitor"),
        setting(container, "quorum", "SENTINEL_QUORUM", "2"),
        setting(
            container,
            "down-after-milliseconds",
            "SENTINEL_DOWN_AFTER_MILLISECONDS",
            "60000",
        ),
        setting(
            container,
            "failover-timeout",
            "SENTINEL_FAILOVER_TIMEOUT",
            "180000",
        ),
        setting(container, "auth-pass", "MASTER_PASSWORD", ""),
    ];
    settings.retain(|item| !item.value.is_empty());
    let name = setting(container, "", "MASTER_SET", "mymaster");
    let mut items = vec![
        Item::at("sentinel", "", &name.place)
            .named(&name.value)
            .with(settings),
        setting(container, "port", "SENTINEL_PORT_NUMBER", "26379"),
        setting(
            container,
            "resolve-hostnames",
            "SENTINEL_RESOLVE_HOSTNAMES",
            "yes",
        ),
    ];
    items.extend(
        variable(container, "SENTINEL_ANNOUNCE_IP")
            .map(|item| Item::at("announce-ip", &item.value, &item.place)),
    );
    items
}
