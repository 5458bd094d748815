//! What SQL and MySQL Shell commands say about a cluster that is set up at run time.

use super::tables;
use crate::configuration::formats::mysql::SETUP;
use crate::configuration::item::Item;
use crate::configuration::machines::port_of;
use crate::configuration::site::File;
use crate::configuration::source::{Place, Source, file_name};
use crate::configuration::syntax::shape::contains_any;
use crate::configuration::syntax::tokens::{self, MAX_COMMAND, Token, after, target, until};
use crate::configuration::syntax::variables::Lookup;
use std::sync::Arc;

/// The limit on the commands that are read from one script.
const MAX_FACTS: usize = 1000;

pub fn read(source: &Arc<Source>) -> Vec<File> {
    let items = facts(source, &|_| None, None);
    Vec::from_iter(
        (!items.is_empty()).then(|| File::derived(&SETUP, &Place::new(source, 0..0), items)),
    )
}

/// The facts of a script. Its commands go to `server` unless they name another.
pub fn facts(source: &Arc<Source>, variables: Lookup<'_>, server: Option<&str>) -> Vec<Item> {
    let text = source.text.to_ascii_lowercase();
    if !contains_any(
        &text,
        &[
            "master_host",
            "source_host",
            "group_replication",
            "dba",
            "mysqlsh",
            ":3306",
            "mysqlrouter",
            "proxysql_servers",
            "mysql_servers",
            "_hostgroups",
            "mysql_users",
            "mysql_query_rules",
            "mysql-monitor_",
        ],
    ) {
        return Vec::new();
    }
    let tokens = tokens::of_setup(source, variables);
    let (mut items, mut index, mut on) = (Vec::new(), 0, server);
    let mut port = None;
    for line in tokens.split_inclusive(|token| token.is(&["\n", ";", "&"])) {
        if line
            .iter()
            .any(|token| ["mysql", "mariadb"].contains(&file_name(&token.text)))
        {
            on = target(line).or(server);
            port = client_port(line);
        } else if line.get(1).is_some_and(|token| token.is(&["="])) {
            // SQL in a variable goes to a client that is called later.
            (on, port) = (server, None);
        }
        for _ in line {
            if items.len() < MAX_FACTS {
                items.extend(command(&tokens[index..], on, port).unwrap_or_default());
            }
            index += 1;
        }
    }
    tables::merge_variables(items)
}

/// The port that a client in this line connects to.
fn client_port(line: &[Token]) -> Option<&str> {
    let start = line
        .iter()
        .position(|token| token.text.starts_with("-P") || token.is(&["--port"]))?;
    let words = line[start..].iter().take(3);
    words
        .map(|token| token.text.trim_start_matches("-P"))
        .find(|word| word.parse::<u16>().is_ok())
}

/// The facts of the command that begins with the first token, if any does.
fn command(tokens: &[Token], on: Option<&str>, port: Option<&str>) -> Option<Vec<Item>> {
    let [first, second, rest @ ..] = tokens else {
        return None;
    };
    let word = first.text.rsplit('.').next()?.to_lowercase();
    let fact = |key: &str, value: &str| Item::at(key, value, &first.place);
    let item = match word.replace(['_', '-'], "").as_str() {
        "change" if second.is(&["master", "replication"]) => {
            let options = until(rest, &[";", "change"]);
            let source = after(options, &["master_host", "source_host"])?;
            let details = [
                on.map(|on| fact("on", on)),
                port.map(|port| fact("on_port", port)),
                after(options, &["master_port", "source_port"]).map(|token| token.item("port")),
            ];
            source
                .item("source")
                .with(details.into_iter().flatten().collect())
        }
        "into" => return tables::rows(second, rest),
        "set" => tables::variables(&tokens[1..])?,
        "start" if second.is(&["group_replication"]) => fact("group", ""),
        "createcluster" if first.text.contains("dba.") || word.contains('-') => {
            let options = until(rest, &[")", ";"]);
            let multi = after(options, &["multiPrimary", "multiPrimary:"])
                .filter(|token| token.is(&["true"]));
            let mode = multi.map(|_| fact("group_replication_single_primary_mode", "off"));
            return Some([fact("group", "")].into_iter().chain(mode).collect());
        }
        "createreplicaset" => fact("replica_set", ""),
        "createreplicacluster" => fact("replica_cluster", instance(&tokens[1..])),
        "mysqlsh" => fact("seed", founder(until(&tokens[1..], &["\n"]))?),
        name if file_name(name) == "mysqlrouter" => {
            after(until(tokens, &["\n"]), &["--bootstrap", "-B"])?;
            fact("router", "")
        }
        "addinstance" if !second.is(&["("]) => {
            fact("added", instance(until(&tokens[1..], &["\n"])))
        }
        "addinstance" => fact("added", instance(&tokens[1..])),
        "connect" if first.text.starts_with("shell.") => fact("seed", instance(&tokens[1..])),
        // The bootstrap flag is on only while the script runs.
        _ if word.starts_with("group_replication_")
            && second.is(&["="])
            && !word.contains("bootstrap") =>
        {
            let is_list = word.ends_with("seeds");
            let values = until(rest, &[";", "\n"])
                .iter()
                .filter(|token| !is_list || token.text.contains([':', '$']));
            let values = values
                .take(if is_list { MAX_COMMAND } else { 1 })
                .map(|token| token.text.as_str());
            fact(&word, &Vec::from_iter(values).join(","))
        }
        _ => return None,
    };
    Some(vec![item])
}

/// The server that a call of MySQL Shell connects to, if the same line creates a cluster.
fn founder(line: &[Token]) -> Option<&str> {
    let creates = [
        "dba.createCluster",
        "dba.create_cluster",
        "create-cluster",
        "dba.createReplicaSet",
    ];
    let options = &line[..line.iter().position(|token| token.is(&creates))?];
    // A password may contain `@` too, so only a URI with a port counts.
    let mut uris = options
        .iter()
        .filter(|token| !token.text.starts_with('-'))
        .filter_map(|token| token.text.rsplit_once('@'));
    uris.find(|(_, host)| port_of(host).is_some())
        .map(|(_, host)| host)
        .or_else(|| target(options))
}

/// The host in the first argument of a call, which is a URI or a dictionary; empty if it is computed.
fn instance(tokens: &[Token]) -> &str {
    let tokens = until(tokens, &[")", "}", ";"]);
    let mut words = tokens.iter().filter(|token| !token.is(&["(", "\n"]));
    let host = match words.next() {
        Some(token) if token.is(&["{"]) => {
            after(tokens, &["host", "host:"]).map(|token| token.text.as_str())
        }
        // Anything else after the URI means that a password was split, or that strings are joined.
        Some(token)
            if words
                .next()
                .is_none_or(|next| next.is(&[","]) || next.text.starts_with("--")) =>
        {
            let host = token.text.rsplit('@').next();
            host.filter(|host| {
                host.split_once(':')
                    .map_or(token.text.contains('@'), |(_, port)| {
                        port.parse::<u16>().is_ok()
                    })
            })
        }
        _ => None,
    };
    host.unwrap_or_default()
}
