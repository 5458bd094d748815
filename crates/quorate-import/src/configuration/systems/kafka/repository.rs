//! Kafka as repositories keep it: with leftovers of the distribution, or one file for all brokers.

use super::{NAME, addresses, id};
use crate::configuration::draft::Draft;
use crate::configuration::formats::kafka::{EDITS, FORMAT};
use crate::configuration::intake::{Intake, Tree, is_in_etc, label};
use crate::configuration::item::Item;
use crate::configuration::machines::{dedup, is_distinctive, is_self, port_of};
use crate::configuration::site::File;
use crate::configuration::systems::ensemble::{self, Instance, endpoint, entries, is_literal};
use std::collections::{BTreeMap, BTreeSet};

/// The brokers that clients list, where these are more than have files.
const LISTED: &str = "x-brokers";

pub fn refine(intake: &mut Intake<'_>) {
    add_edited(intake);
    let mut own = (intake.files.iter())
        .filter(|file| file.format.name == NAME)
        .peekable();
    if own.peek().is_none() || !own.all(|file| intake.is_unassigned(file)) {
        return;
    }
    if !intake.tree.hosts.keys().any(|path| is_in_etc(path)) {
        remove_leftovers(intake);
    }
    let mut own = Vec::from_iter(
        intake
            .files
            .iter_mut()
            .filter(|file| file.format.name == NAME),
    );
    if let Some(list) =
        longest_client_list(intake.tree).filter(|list| entries(&list.value).count() > own.len())
    {
        own[0].root.items.push(list);
    }
}

/// Where no broker has a file, each machine whose scripts set an id in that of the distribution is one.
fn add_edited(intake: &mut Intake<'_>) {
    let mut edits = intake.take(EDITS.name);
    let has_files = intake.has(NAME);
    edits.retain(|file| !has_files && !intake.is_unassigned(file) && !file.root.is_in_container);
    let mut by_host: BTreeMap<String, Vec<Item>> = BTreeMap::new();
    for file in edits {
        by_host
            .entry(file.root.place.source.host.clone())
            .or_default()
            .extend(file.root.items);
    }
    let mut scripts = BTreeSet::new();
    for items in by_host.into_values() {
        if let Some(id) = items
            .iter()
            .find(|item| item.is("broker.id") || item.is("node.id"))
        {
            scripts.insert(label(&id.place.source.path));
            intake
                .files
                .push(File::derived(&FORMAT, &id.place.clone(), items));
        }
    }
    intake.assume_about_all("kafka-edits", scripts);
}

/// Removes the stock file of a broker that has an edited one or whose peers use another ZooKeeper,
/// and further copies of the file of the only ZooKeeper server.
fn remove_leftovers(intake: &mut Intake<'_>) {
    let brokers = || intake.of(NAME);
    let is_first = |file: &File| {
        id(&file.root) == Some("0")
            && addresses(&file.root).all(|one| one.ends_with(":9092"))
            && file.root.get("port").is_none()
    };
    let is_stock = |file: &File| {
        file.root.text("log.dirs") == Some("/tmp/kafka-logs")
            && addresses(&file.root).next().is_none()
    };
    let has_local_store = |file: &File| {
        matches!(
            file.root.text("zookeeper.connect"),
            Some("localhost:2181" | "127.0.0.1:2181")
        )
    };
    let is_edited = brokers().any(|file| is_first(file) && !is_stock(file));
    let is_local = brokers().all(has_local_store);
    let is_remote = brokers()
        .filter(|file| !is_stock(file) && !has_local_store(file))
        .count()
        > 2;
    let (mut has_server, mut removed) = (false, Vec::new());
    for file in std::mem::take(&mut intake.files) {
        let is_server = is_local
            && file.root.text("clientPort") == Some("2181")
            && file.root.get("server").is_none()
            && intake.is_unassigned(&file);
        let is_replaced = is_edited && is_first(&file) || is_remote && has_local_store(&file);
        match is_replaced && is_stock(&file) || is_server && has_server {
            true => removed.push(label(file.path())),
            false => intake.files.push(file),
        }
        has_server |= is_server;
    }
    intake.assume_about_all("versions-left-out", removed.into_iter().collect());
}

fn longest_client_list(tree: &Tree<'_>) -> Option<Item> {
    let is_list =
        |word: &&str| entries(word).all(|one| is_distinctive(one) && port_of(one).is_some());
    let lists = tree.sources().filter_map(|(source, _)| {
        let lists = source.text.lines().enumerate().filter_map(|(index, line)| {
            let keys = [
                "bootstrap-server",
                "bootstrap.servers",
                "bootstrap_servers",
                "broker-list",
            ];
            let (before, rest) = keys.iter().find_map(|key| line.split_once(key))?;
            let mut words = rest
                .split([' ', '=', '"', '\'', '`'])
                .filter(|word| word.len() > 1);
            let is_other = before.starts_with('#') || before.ends_with("quorum.");
            Some((index, words.next().filter(is_list).filter(|_| !is_other)?))
        });
        let (index, list) = lists.max_by_key(|(_, list)| entries(list).count())?;
        Some(Item::at(LISTED, list, &source.unquoted(index + 1)))
    });
    lists.max_by_key(|list| entries(&list.value).count())
}

/// The machines of the brokers, if the files alone leave some out or do not say where they run: those
/// that clients list, or else those of the ZooKeeper ensemble.
pub fn likely_brokers(
    draft: &mut Draft<'_>,
    cluster: &[Instance<'_>],
    found: &[usize],
    store: Option<&str>,
) -> Option<Vec<usize>> {
    let is_loose = cluster.iter().all(|one| {
        let host = draft.host(one.host);
        let is_named = draft
            .hints
            .is_some_and(|hints| hints.named_hosts.contains(&host.name));
        !one.is_container()
            && !is_named
            && host
                .files
                .iter()
                .all(|file| !is_in_etc(file.path()) && file.format.name != "hosts")
    });
    let mut own = cluster
        .iter()
        .flat_map(|one| &one.roots)
        .flat_map(|root| addresses(root));
    let is_anonymous = is_loose && own.all(|one| is_self(endpoint(one).0) || !is_literal(one));
    if let Some(list) = cluster.iter().find_map(|one| one.get(LISTED)) {
        let listed = ensemble::limited(draft, entries(&list.value));
        let is_listed = |machine: &usize| {
            listed
                .iter()
                .any(|one| ensemble::known(draft, one) == Some(*machine))
        };
        if listed.len() > found.len()
            && (is_anonymous && store.is_some() || found.iter().all(is_listed))
        {
            let mut machines = draft.instances_at(&listed, cluster[0].host);
            dedup(&mut machines);
            draft.assume_about("kafka-listed-brokers", label(&list.place.source.path));
            return Some(machines);
        }
    }
    let writes = format!("{}.writable", store?);
    let servers = &draft
        .backends
        .iter()
        .find(|one| one.writes == writes)?
        .machines;
    if let [server] = servers[..]
        && is_anonymous
        && found.len() > 1
        && draft.inside.is_empty()
        && cluster.iter().all(|one| {
            one.get("zookeeper.connect")
                .is_some_and(|list| is_self(&list.value))
        })
    {
        draft.assume_that("kafka-one-machine");
        return Some(
            (1..=found.len())
                .map(|number| draft.instance_on(server, &number.to_string()))
                .collect(),
        );
    }
    // Machines with such names run ZooKeeper alone.
    let is_dedicated = entries(cluster[0].text("zookeeper.connect"))
        .any(|one| is_self(one) || one.contains("zk") || one.contains("zoo"));
    let is_nowhere =
        is_anonymous && !is_dedicated && !found.iter().any(|one| servers.contains(one));
    let fits = match found {
        [only] => is_nowhere || is_loose && servers.contains(only),
        _ => {
            is_nowhere
                && found.len() == servers.len()
                && servers
                    .iter()
                    .any(|one| draft.machines.get(*one).host.is_none())
        }
    };
    let machines = (fits && servers.len() > 1).then(|| servers.clone())?;
    draft.assume_that("kafka-beside-zookeeper");
    Some(machines)
}
