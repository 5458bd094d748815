//! mongod.conf, and replica sets as `rs.conf()` prints them or a script sets them up.

use super::plain::environment;
use super::{Format, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::{Place, Source};
use crate::configuration::syntax::literals::{Reader, place_in, without_comments};
use crate::configuration::syntax::yaml;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The settings that matter have the names of their command-line options, in either syntax.
pub const FORMAT: Format = Format {
    is: |looks| {
        let sections = ["storage", "replication", "sharding", "systemLog"];
        looks.key(&sections) && looks.any(&["replSetName", "configDB"])
            || looks.key(&["storage"]) && looks.key(&["net", "systemLog"]) && looks.any(&["dbPath"])
            || looks.directive(&["replSet", "configdb"])
            || looks.directive(&["dbpath"]) && looks.directive(&["logpath", "bind_ip"])
    },
    read,
    apart: true,
    ..Format::named("mongodb", "mongod.conf")
};

/// Has a `replica_set` with `members` and `settings` for each set. One without a name lists only the
/// members that `rs.add()` adds. `changes` marks a script that changes members in ways that are not read.
pub const REPLICA_SET: Format = Format {
    is: |looks| {
        looks
            .text
            .lines()
            .take(16)
            .any(|line| line.starts_with('{'))
            && ["members", "_id", "host"]
                .iter()
                .all(|key| looks.text.contains(key))
            && !replica_sets(looks.text, &Source::new("", "", String::new()).whole()).is_empty()
    },
    read: |source| (replica_sets(&source.text, &source.whole()), Vec::new()),
    times: &[
        ("electionTimeoutMillis", Unit::Milliseconds),
        ("heartbeatIntervalMillis", Unit::Milliseconds),
        ("catchUpTimeoutMillis", Unit::Milliseconds),
    ],
    ..Format::named("mongodb-setup", "MongoDB replica set configuration")
};

/// Section, key and option.
const OPTIONS: [(&str, &str, &str); 12] = [
    ("replication", "oplogSizeMB", "oplogSize"),
    ("security", "keyFile", "keyFile"),
    ("security", "authorization", "auth"),
    ("storage", "engine", "storageEngine"),
    ("replication", "replSetName", "replSet"),
    ("replication", "replSet", "replSet"),
    ("net", "port", "port"),
    ("net", "bindIp", "bind_ip"),
    ("net", "bindIpAll", "bind_ip_all"),
    ("storage", "dbPath", "dbpath"),
    ("sharding", "configDB", "configdb"),
    ("sharding", "clusterRole", "clusterRole"),
];

fn read(source: &Arc<Source>) -> Reading {
    let first = source
        .text
        .lines()
        .map(str::trim)
        .find(|line| !line.is_empty() && !line.starts_with('#'));
    if first
        .and_then(|line| line.split_once('='))
        .is_some_and(|(key, _)| !key.contains(':'))
    {
        let mut items = environment(source).0;
        for item in &mut items {
            item.value = item
                .value
                .split('#')
                .next()
                .unwrap_or_default()
                .trim()
                .to_owned();
        }
        return (items, Vec::new());
    }
    let (sections, problems) = yaml::read(source);
    let mut items = Vec::new();
    for mut section in sections {
        for (_, key, option) in OPTIONS.iter().filter(|(name, ..)| section.key == *name) {
            let moved = section.items.extract_if(.., |item| item.key == *key);
            items.extend(moved.map(|item| Item::at(option, &item.value, &item.place)));
        }
        if !section.items.is_empty() || !section.value.is_empty() {
            items.push(section);
        }
    }
    (items, problems)
}

/// The replica sets in JavaScript, which may be part of a shell command.
pub fn replica_sets(text: &str, whole: &Place) -> Vec<Item> {
    let text = without_comments(text, &["#", "//"]);
    let mut reader = Reader::new(&text, whole);
    let mut sets: Vec<Item> = Vec::new();
    while let Some(next) = reader.rest().chars().next() {
        let rest = reader.rest();
        let place = place_in(whole, &text, reader.at..reader.at + next.len_utf8());
        if begins_configuration(rest) {
            for mut set in reader.value("replica_set", &place, 0) {
                set.name = set.text("_id").unwrap_or_default().to_owned();
                set.items
                    .retain(|item| !item.is("members") || item.get("host").is_some());
                sets.extend(set.get("members").is_some().then_some(set));
            }
        } else if rest.starts_with("rs.") && !begins_name(&text, reader.at) {
            reader.at += 1;
        } else if rest.starts_with("rs.initiate()") {
            reader.skip_past(")");
            sets.push(Item::at("replica_set", "", &place));
        } else if rest.starts_with("rs.add(") || rest.starts_with("rs.addArb(") {
            let added = added_members(&mut reader, &place);
            match sets.last_mut() {
                Some(set) => set.items.extend(added),
                None => sets.push(Item::at("replica_set", "", &place).with(added)),
            }
        } else if rest.starts_with(".members[") {
            reader.skip_past("[");
            assign(reader.rest(), &place, &mut sets);
        } else if rest.starts_with("/* ") || rest.starts_with("/*\n") {
            // After a word it is a shell pattern.
            let is_comment = reader.at == 0 || text[..reader.at].ends_with(char::is_whitespace);
            reader.skip_past(if is_comment { "*/" } else { "*" });
        } else {
            reader.at += next.len_utf8();
        }
    }
    sets.retain(|set| set.get("members").is_some());
    sets.iter_mut().for_each(unwrap_numbers);
    mark_variables(&mut sets, &text);
    sets
}

/// Whether a name begins at this byte: `users.add(` is no call of `rs.add(`.
pub fn begins_name(text: &str, at: usize) -> bool {
    let before = &text[..at];
    before.ends_with("\\n") || !before.ends_with(|c: char| c.is_alphanumeric() || "_.".contains(c))
}

/// Marks as unknown the hosts that are JavaScript variables: names that no string begins with.
fn mark_variables(sets: &mut [Item], text: &str) {
    let is_name = |c: char| c.is_alphanumeric() || "_.[]".contains(c);
    let strings = text.split(['"', '\'', '`']).skip(1);
    let quoted: BTreeSet<&str> = strings
        .filter_map(|rest| rest.split(|c| !is_name(c)).next())
        .collect();
    let members = sets.iter_mut().flat_map(|set| &mut set.items);
    for host in members.flat_map(|member| &mut member.items) {
        if host.is("host")
            && host.value.chars().all(is_name)
            && !quoted.contains(host.value.as_str())
        {
            host.value.insert(0, '+');
        }
    }
}

fn begins_configuration(text: &str) -> bool {
    let is_blank = |c: char| c.is_whitespace() || "\"'\\".contains(c);
    let inside = text
        .strip_prefix('{')
        .unwrap_or_default()
        .trim_start_matches(is_blank);
    let keys = [
        "_id",
        "members",
        "version",
        "protocolVersion",
        "configsvr",
        "settings",
    ];
    keys.iter()
        .filter_map(|key| inside.strip_prefix(key))
        .any(|rest| rest.trim_start_matches(is_blank).starts_with(':'))
}

fn added_members(reader: &mut Reader<'_>, place: &Place) -> Vec<Item> {
    let is_arbiter = reader.rest().starts_with("rs.addArb");
    reader.skip_past("(");
    let mut members = reader.value("members", place, 0);
    let is_arbiter = is_arbiter
        || reader
            .rest()
            .trim_start_matches([',', ' '])
            .starts_with("true");
    for member in &mut members {
        let host = std::mem::take(&mut member.value);
        member
            .items
            .extend((!host.is_empty()).then(|| Item::at("host", &host, place)));
        member
            .items
            .extend(is_arbiter.then(|| Item::at("arbiterOnly", "true", place)));
    }
    members.retain(|member| member.get("host").is_some());
    members
}

/// Applies `1].priority = 2`, the rest of an assignment to a member of the last set.
fn assign(text: &str, place: &Place, sets: &mut [Item]) -> Option<()> {
    let statement: String = text
        .chars()
        .take(80)
        .take_while(|c| !";\n\"'".contains(*c))
        .collect();
    let (index, rest) = statement.split_once("].")?;
    let (key, value) = rest.split_once('=')?;
    let value = value
        .split_whitespace()
        .next()
        .filter(|value| !value.starts_with('='))?;
    let set = sets.last_mut()?;
    let index = index
        .parse::<u8>()
        .ok()?
        .checked_sub(u8::from(set.name.is_empty()))?;
    let member = set
        .items
        .iter_mut()
        .take(256)
        .filter(|item| item.is("members"))
        .nth(index.into())?;
    member.items.push(Item::at(key.trim(), value, place));
    Some(())
}

/// `NumberLong(1)`, `Long("1")` and `{"$numberInt": "1"}` are 1.
fn unwrap_numbers(item: &mut Item) {
    if let Some(number) = item.items.pop_if(|inner| inner.key.starts_with("$number")) {
        item.value = number.value;
    } else if let Some((_, number)) = item
        .value
        .strip_suffix(')')
        .and_then(|call| call.split_once('('))
        && number.parse::<f64>().is_ok()
    {
        item.value = number.to_owned();
    }
    item.items.iter_mut().for_each(unwrap_numbers);
}
