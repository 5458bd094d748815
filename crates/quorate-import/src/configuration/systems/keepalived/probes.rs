//! What the health check scripts among the files test. Their names often mislead.

use crate::configuration::intake::Intake;
use crate::configuration::item::Item;
use crate::configuration::machines::{is_loopback, port_of};
use crate::configuration::script_index::ScriptIndex;
use crate::configuration::site::File;
use crate::configuration::source::{Source, file_name};
use crate::configuration::syntax::shape::is_among;
use crate::configuration::syntax::shell;
use crate::configuration::systems::processes;
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The key under which a `vrrp_script` holds the local port or the daemon that its file tests.
pub const TESTED: &str = "tested_by_script";
/// The key under which it holds the [`method`] of its file.
pub const METHOD: &str = "method_of_script";
/// A flag of a `vrrp_script` whose file stops keepalived, which releases the address whatever the weight.
pub const STOPS: &str = "script_stops_keepalived";
/// A flag of a `vrrp_script` that is defined below a section that tracks it, and so is ignored there.
pub const LATE: &str = "defined_after_use";

/// Client programs, and the daemon or default port that they test.
const CLIENTS: [(&str, &str); 3] = [
    ("psql pg_isready", "5432"),
    ("mysqladmin", "mysqld"),
    ("redis-cli", "redis"),
];

/// Adds [`TESTED`] and flags from the script that each check runs. Takes no files.
pub fn attach(intake: &mut Intake<'_>) -> Vec<File> {
    let tree = intake.tree;
    let scripts = LazyCell::new(|| ScriptIndex::new(tree.sources()));
    let mut cache = BTreeMap::new();
    let files = intake
        .files
        .iter_mut()
        .filter(|file| file.format.name == "keepalived");
    for section in files.flat_map(|file| {
        mark_late(&mut file.root.items);
        &mut file.root.items
    }) {
        let Some(command) = section.get("script") else {
            continue;
        };
        let found = scripts
            .find(&command.value, &command.place.source.path)
            .map(|script| {
                cache
                    .entry(Arc::as_ptr(script))
                    .or_insert_with(|| facts(script))
                    .clone()
            });
        let items = found
            .into_iter()
            .flatten()
            .map(|(key, value)| Item::at(key, &value, &command.place));
        let items = Vec::from_iter(items);
        section.items.extend(items);
    }
    Vec::new()
}

fn mark_late(sections: &mut [Item]) {
    let mut tracked = BTreeSet::new();
    for section in sections {
        let path = &section.place.source.path;
        let lines = section.all("track_script").flat_map(|list| &list.items);
        tracked
            .extend(lines.filter_map(|line| Some((path.clone(), line.words().next()?.to_owned()))));
        if section.key == "vrrp_script" && tracked.contains(&(path.clone(), section.name.clone())) {
            section.items.push(Item::at(LATE, "true", &section.place));
        }
    }
}

/// What the model and the audit rules need to know of a script, as settings.
fn facts(script: &Arc<Source>) -> Vec<(&'static str, String)> {
    let lines = script.text.lines().map(str::trim);
    let lines = Vec::from_iter(lines.filter(|line| !line.starts_with('#')));
    let stops = |line: &&str| {
        line.contains("keepalived")
            && line
                .split([' ', '/', ';'])
                .any(|word| is_among(word, "stop kill pkill killall"))
            && !line.contains(" -0")
            && !line.starts_with("echo")
    };
    let flags = [
        (STOPS, lines.iter().any(stops)),
        ("script_lacks_variable", lacks_variable(&lines)),
    ];
    let flags = flags.into_iter().filter(|(_, is_set)| *is_set);
    flags
        .map(|(key, _)| (key, "true".to_owned()))
        .chain(
            tested(script)
                .or_else(|| client_in(&lines))
                .map(|value| (TESTED, value)),
        )
        .chain(method(&lines.join(" ")).map(|signal| (METHOD, signal.to_owned())))
        .collect()
}

/// For commands that send no request, the signal of a process that they also pass on: its
/// existence, the state of its unit, or a connection that the kernel accepts for it.
pub fn method(commands: &str) -> Option<&'static str> {
    let words = commands.split([' ', '\t', '"', '\'', '`', ';', '(', ')', '|', '=']);
    let has = |names: &str| words.clone().any(|word| is_among(file_name(word), names));
    match () {
        () if has("curl wget") || CLIENTS.iter().any(|(clients, _)| has(clients)) => None,
        () if has("nc ncat netcat ss netstat lsof") || commands.contains("/dev/tcp/") => {
            Some("frozen")
        }
        () if has("pidof pgrep killall pkill ps") => Some("present"),
        () if has("is-active status") => Some("active"),
        () => None,
    }
}

/// Whether the URL of a request has a `${VARIABLE}` that the script neither sets nor can have loaded.
fn lacks_variable(lines: &[&str]) -> bool {
    let is_part = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let words = lines.iter().flat_map(|line| line.split_whitespace());
    let set = BTreeSet::from_iter(
        words
            .clone()
            .filter_map(|word| word.split(['=', ';']).next()),
    );
    let mut used = words
        .filter(|word| word.contains("://"))
        .flat_map(|url| url.split("${").skip(1))
        .filter_map(|rest| rest.split('}').next());
    !["source", ".", ":", "eval"]
        .iter()
        .any(|word| set.contains(word))
        && used.any(|name| name.contains('_') && name.chars().all(is_part) && !set.contains(name))
}

/// What a client tests that is run through a variable or inside quotes.
fn client_in(lines: &[&str]) -> Option<String> {
    let mut words = lines
        .iter()
        .flat_map(|line| line.split([' ', '/', '=', '"', '\'', '`', '(']));
    let (_, daemon) =
        words.find_map(|word| CLIENTS.iter().find(|(clients, _)| is_among(word, clients)))?;
    Some((*daemon).to_owned())
}

/// The first test of a script. Only a port or a known name is kept, because scripts hold passwords.
fn tested(script: &Arc<Source>) -> Option<String> {
    shell::of(script).iter().find_map(|line| {
        let words = line
            .iter()
            .flat_map(|word| word.text.split([' ', '`', '(', ')']));
        let mut words = words.filter(|word| !word.is_empty());
        let mut names = words
            .clone()
            .map(|word| file_name(word.trim_start_matches('|')));
        if let Some((_, daemon)) =
            names.find_map(|name| CLIENTS.iter().find(|(clients, _)| is_among(name, clients)))
        {
            return Some((*daemon).to_owned());
        }
        let command = words.by_ref().map(file_name).find(|word| {
            is_among(
                word,
                "curl wget pidof pgrep killall ps grep is-active status",
            )
        })?;
        if is_among(command, "curl wget") {
            return words
                .filter(|word| is_loopback(word))
                .find_map(port_of)
                .map(|port| port.to_string());
        }
        words
            .find(|word| *word != "keepalived" && processes::named(word).is_some())
            .map(str::to_owned)
    })
}
