//! What a repository says about MongoDB outside its configuration: start scripts and seed lists.

use crate::configuration::formats::mongodb::{FORMAT, REPLICA_SET};
use crate::configuration::intake::{Intake, folder, label};
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::site::File;
use crate::configuration::syntax::tokens::is_host;
use crate::configuration::systems::ensemble::MAX_MEMBERS;
use crate::configuration::systems::launch;
use crate::configuration::systems::loose::Daemon;
use std::collections::BTreeMap;

const OPTIONS: [&str; 19] = [
    "replSet",
    "port",
    "bind_ip",
    "bind_ip_all",
    "dbpath",
    "configdb",
    "configsvr",
    "shardsvr",
    "nojournal",
    "journal",
    "oplogSize",
    "auth",
    "keyFile",
    "storageEngine",
    "fork",
    "smallfiles",
    "noprealloc",
    "rest",
    "httpinterface",
];

const DAEMON: Daemon = Daemon {
    format: &FORMAT,
    programs: &["mongod", "mongos"],
    default_port: "27017",
    options,
    is_spare: |file, twin| {
        folder(file.path()) == folder(twin.path())
            && twin.root.get("replSet").is_some()
            && ["replSet", "configdb"]
                .iter()
                .all(|key| file.root.get(key).is_none())
    },
};

/// Whether the model or an audit rule needs an option.
pub fn is_read(option: &Item) -> bool {
    OPTIONS.iter().any(|key| option.is(key))
}

fn options(words: &[Item]) -> Option<Vec<Item>> {
    let all = launch::options(words);
    let exits = all
        .iter()
        .any(|item| ["shutdown", "repair", "version", "remove"].contains(&item.key.as_str()));
    (!exits).then(|| all.into_iter().filter(is_read).collect())
}

pub fn refine(intake: &mut Intake<'_>) {
    DAEMON.refine(intake);
    for seeds in longest_seeds(intake) {
        intake.assume_about("mongodb-seeds", label(&seeds.place.source.path));
        intake.files.push(File::derived(
            &REPLICA_SET,
            &seeds.place.clone(),
            vec![seeds],
        ));
    }
}

/// The set and the hosts in `SET/HOST,...` or in a connection string.
fn seeds(word: &str) -> Option<(&str, Vec<&str>)> {
    let (name, hosts) = match word.split_once("mongodb://") {
        Some((_, rest)) => {
            let (hosts, query) = rest.rsplit('@').next()?.split_once(['/', '?'])?;
            (query.split_once("replicaSet=")?.1.split('&').next()?, hosts)
        }
        None => word.rsplit('=').next()?.split_once('/')?,
    };
    let hosts = Vec::from_iter(hosts.split(',').at_most(MAX_MEMBERS, "MongoDB members"));
    hosts
        .iter()
        .all(|host| is_host(host))
        .then_some((name, hosts))
}

/// For each set whose members nothing lists, the longest seed list that has more hosts than it has files.
fn longest_seeds(intake: &Intake<'_>) -> Vec<Item> {
    let mut sizes: BTreeMap<&str, usize> = BTreeMap::new();
    for name in DAEMON
        .files(intake)
        .into_iter()
        .flatten()
        .filter_map(|file| file.root.text("replSet"))
    {
        *sizes.entry(name).or_default() += 1;
    }
    for list in intake
        .files
        .iter()
        .flat_map(|file| file.root.all("replica_set"))
    {
        sizes.retain(|name, _| is_host(&list.name) && *name != list.name);
    }
    let mut found = BTreeMap::new();
    if sizes.is_empty() {
        return Vec::new();
    }
    for (source, _) in intake.tree.sources() {
        let lines = source.text.lines().enumerate();
        for (index, line) in lines.filter(|(_, line)| !line.trim_start().starts_with(['#', '/'])) {
            for (name, hosts) in line.split([' ', '"', '\'', '`']).filter_map(seeds) {
                if let Some(size) = sizes.get_mut(name).filter(|size| **size < hosts.len()) {
                    *size = hosts.len();
                    let place = source.unquoted(index + 1);
                    let member = |host| {
                        Item::at("members", "", &place).with(vec![Item::at("host", host, &place)])
                    };
                    let list = Item::at("seeds", "", &place).named(name);
                    found.insert(
                        name.to_owned(),
                        list.with(hosts.into_iter().map(member).collect()),
                    );
                }
            }
        }
    }
    found.into_values().collect()
}
