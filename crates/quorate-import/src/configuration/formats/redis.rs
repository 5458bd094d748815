//! redis.conf and sentinel.conf, also those of Valkey.

use super::{Format, Looks, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::{Place, Problem, Source};
use crate::configuration::syntax::statements::{Dialect, Statement, statements};
use std::sync::Arc;

pub const REDIS: Format = Format {
    name: "redis",
    says: "redis.conf",
    is,
    read,
    apart: true,
    times: &[
        ("cluster-node-timeout", Unit::Milliseconds),
        ("repl-timeout", Unit::Seconds),
        ("repl-ping-replica-period", Unit::Seconds),
        ("repl-ping-slave-period", Unit::Seconds),
        ("repl-diskless-sync-delay", Unit::Seconds),
        ("min-replicas-max-lag", Unit::Seconds),
        ("min-slaves-max-lag", Unit::Seconds),
        ("timeout", Unit::Seconds),
        ("tcp-keepalive", Unit::Seconds),
    ],
};

pub const SENTINEL: Format = Format {
    name: "sentinel",
    says: "sentinel.conf",
    is: |looks| {
        let is_setting = |line: &str| {
            let mut words = line.split_whitespace();
            words
                .next()
                .is_some_and(|word| word.eq_ignore_ascii_case("sentinel"))
                && words.next().is_some_and(|word| {
                    word.starts_with(char::is_alphabetic) && word.contains('-')
                        || word.eq_ignore_ascii_case("monitor")
                })
        };
        looks.directive(&["sentinel", "SENTINEL"]) && looks.text.lines().any(is_setting)
    },
    read,
    apart: true,
    times: &[
        ("down-after-milliseconds", Unit::Milliseconds),
        ("failover-timeout", Unit::Milliseconds),
    ],
};

/// What calls of `redis-cli` in scripts say about the whole cluster.
pub const SETUP: Format = Format::named("redis-setup", "Redis setup commands");
/// Marks a container that `runs` a server or a Sentinel, with or without settings.
pub const CONTAINER: Format = Format::named("redis-container", "Redis container");

const DIALECT: Dialect = Dialect {
    line_comments: &['#'],
    quotes: &['"', '\''],
    ..Dialect::PLAIN
};

fn is(looks: &Looks<'_>) -> bool {
    // The output of INFO has `maxmemory:0`.
    if looks.text.contains("\nredis_version:") {
        return false;
    }
    let settings = [
        "appendonly",
        "cluster-enabled",
        "cluster-config-file",
        "slaveof",
        "replicaof",
        "maxmemory",
        "maxmemory-policy",
        "dbfilename",
        "requirepass",
        "masterauth",
        "protected-mode",
        "slave-serve-stale-data",
        "replica-serve-stale-data",
        "tls-port",
    ];
    let file = looks.name.contains("redis") || looks.name.contains("valkey");
    looks.directive(&settings)
        && looks.directive(&["port", "bind", "dir", "save", "include", "daemonize"])
        || looks.directive(&["replicaof", "slaveof", "cluster-enabled"])
        || looks.directive(&["port"])
            && looks.any(&["include"])
            && !looks.text.contains(['=', ';', '{'])
        || file && (looks.directive(&settings) || looks.directive(&["port", "include"]))
}

fn read(source: &Arc<Source>) -> Reading {
    let (found, mut problems) = statements(source, &DIALECT);
    let mut items: Vec<Item> = Vec::new();
    for statement in &found {
        let comment = statement
            .words
            .iter()
            .skip(1)
            .find(|word| word.text.starts_with('#'));
        if let Some(word) = comment {
            let place = Place::new(source, word.span.clone());
            let message = "Redis reads a trailing comment as an extra argument, and does not start";
            problems.push(Problem::new(place, message));
        }
        if statement.word(0).eq_ignore_ascii_case("sentinel") {
            sentinel(statement, source, &mut items);
        } else {
            let value = statement.rest(1, source);
            items.push(Item::new(
                statement.word(0),
                value,
                source,
                statement.span(),
            ));
        }
    }
    (items, problems)
}

/// Settings of Sentinel itself; all others begin with the name of a master.
pub const OWN: [&str; 9] = [
    "myid",
    "deny-scripts-reconfig",
    "resolve-hostnames",
    "announce-hostnames",
    "announce-ip",
    "announce-port",
    "current-epoch",
    "sentinel-user",
    "sentinel-pass",
];

/// `sentinel down-after-milliseconds mymaster 5000` belongs to the master.
fn sentinel(statement: &Statement, source: &Arc<Source>, items: &mut Vec<Item>) {
    let (key, span) = (statement.word(1), statement.span());
    if OWN.iter().any(|own| own.eq_ignore_ascii_case(key)) {
        let value = statement.rest(2, source);
        return items.push(Item::new(key, value, source, span));
    }
    let name = statement.word(2);
    let known = items
        .iter()
        .position(|item| item.key == "sentinel" && item.name == name);
    let place = known.unwrap_or_else(|| {
        items.push(Item::new("sentinel", "", source, span.clone()).named(name));
        items.len() - 1
    });
    let master = &mut items[place].items;
    if key.eq_ignore_ascii_case("monitor") {
        let address = format!("{} {}", statement.word(3), statement.word(4));
        master.push(Item::new(key, &address, source, span));
        if let Some(quorum) = statement.words.get(5) {
            master.push(Item::new(
                "quorum",
                &quorum.text,
                source,
                quorum.span.clone(),
            ));
        }
    } else {
        master.push(Item::new(key, statement.rest(3, source), source, span));
    }
}
