//! The hosts of a Compose file that is run on each of several.

use super::project::Project;
use super::service::Member;
use crate::configuration::container::words_of;
use crate::configuration::file::File;
use crate::configuration::formats::compose;
use crate::configuration::intake::{Intake, folder};
use crate::configuration::item::Item;
use crate::configuration::machines::{is_address, is_distinctive, whole};
use crate::configuration::source::file_name;
use crate::configuration::syntax::shape::is_among;
use crate::data::import::{self, Containers};
use regex::{Captures, Regex};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// With more hosts, the file is read once.
const MAX_HOSTS: usize = 16;

/// Environment files whose paths differ only in a number, letter or role, by the name of their host.
pub(super) fn environments(intake: &Intake<'_>, project: &Project) -> BTreeMap<String, String> {
    let home = project.source.path.trim_end_matches(project.source.name());
    let mut groups: BTreeMap<String, BTreeMap<String, String>> = BTreeMap::new();
    for path in intake.tree.starting_with(home) {
        let relative = &path[home.len()..];
        let is_filler =
            |word: &str| word.is_empty() || is_among(word, "env example sample template dist");
        if !words_of(file_name(path)).any(|word| word == "env") || project.parts.contains(path) {
            continue;
        }
        let words = file_name(path)
            .split(['.', '-', '_'])
            .filter(|word| !is_filler(word));
        let name = Some(Vec::from_iter(words).join("-")).filter(|name| !name.is_empty());
        let name = name.unwrap_or_else(|| file_name(folder(relative)).to_owned());
        let common = relative
            .split(|c: char| !c.is_alphabetic())
            .filter(|word| word.len() > 1 && !import::placement(|lists| &lists.roles, word));
        if !name.is_empty() {
            // The dots of an address must not survive as dashes in a machine's name.
            let dotted = name.replace('-', ".");
            let name = if dotted.matches('.').count() > 2 {
                dotted
            } else {
                name
            };
            groups
                .entry(common.collect())
                .or_default()
                .insert(name, path.clone());
        }
    }
    let groups = groups
        .into_values()
        .filter(|group| (2..=MAX_HOSTS).contains(&group.len()));
    groups.max_by_key(BTreeMap::len).unwrap_or_default()
}

/// Whether a name is like `node2` or `replica`, and so no release or stage.
pub(super) fn is_host_name(name: &str) -> bool {
    name.split(|c: char| !c.is_alphabetic()).any(|word| {
        is_among(word, "node host server machine vm")
            || import::placement(|lists| &lists.roles, word)
    })
}

/// An entry of a list of members.
pub(super) struct Peer {
    pub host: String,
    /// Its id or name in that list; may be empty.
    label: String,
}

/// Whether a list of `FORMAT.KEY` has this setting.
fn is_in(list: fn(&Containers) -> &str, format: &str, key: &str) -> bool {
    let key = key.to_lowercase().replace(['-', '.'], "_");
    let key = key
        .strip_prefix(format)
        .map_or(&*key, |rest| rest.trim_start_matches('_'));
    import::lists(list, &format!("{format}.{key}"))
}

/// The settings of a file that are in such a list.
pub(super) fn settings(file: &File, list: fn(&Containers) -> &str) -> Vec<Item> {
    let mut found = Vec::new();
    file.root.walk(&mut |_, item| {
        if is_in(list, file.format.name, &item.key) {
            found.push(Item::at(&item.key, &item.value, &item.place).named(&item.name));
        }
    });
    found
}

/// The members that a file lists, unless it is that of a client or another outsider.
fn listed(file: &File) -> Vec<Peer> {
    let mut peers = Vec::new();
    for item in settings(file, |lists| &lists.peers) {
        for entry in item.value.split(',').map(str::trim).take(MAX_HOSTS + 1) {
            let (label, address) = entry.split_once(['=', '@']).unwrap_or((&item.name, entry));
            let host = whole(address.split(';').next().unwrap_or_default());
            peers.push(Peer {
                host,
                label: label.to_owned(),
            });
        }
    }
    let is_number = |text: &str| text.parse::<u64>().is_ok();
    let is_other = |id: &Item| {
        is_number(&id.value)
            && peers
                .iter()
                .all(|one| is_number(&one.label) && one.label != id.value)
    };
    let has_other_role = |item: &Item| {
        is_in(
            |lists| &lists.outsiders,
            file.format.name,
            &format!("{}={}", item.key, item.value),
        )
    };
    if settings(file, |lists| &lists.own_ids)
        .last()
        .is_some_and(is_other)
        || file.root.items.iter().any(has_other_role)
    {
        peers.clear();
    }
    peers
}

/// The entries of `extra_hosts` that differ from a container's host name only in their number.
fn namesakes(service: &Item) -> Vec<Peer> {
    let stem = |name: &str| name.replace(char::is_numeric, "");
    let names =
        compose::links(service).filter(|[_, address]| !address.starts_with(char::is_alphabetic));
    let mut names = Vec::from_iter(names.map(|[name, _]| name));
    match service.text("hostname") {
        Some(own) if is_distinctive(own) => names.insert(0, own),
        Some(_) => {}
        None => names.clear(),
    }
    let first = names.first().map(|name| stem(name));
    let alike = BTreeSet::from_iter(names.into_iter().filter(|name| Some(stem(name)) == first));
    alike
        .into_iter()
        .map(|name| Peer {
            host: whole(name),
            label: String::new(),
        })
        .collect()
}

/// The hosts of a cluster of which these containers are one member, and whose others have no files.
pub(super) fn peers(intake: &Intake<'_>, members: &[Member]) -> Vec<Peer> {
    let system = |file: &File| import::system_in(&Vec::from_iter(words_of(file.format.name)));
    let names = BTreeSet::from_iter(members.iter().flat_map(|one| compose::names(&one.item)));
    let own = || members.iter().flat_map(|one| &one.files);
    let paths = BTreeSet::from_iter(own().map(File::path));
    let mut lists = Vec::new();
    for Member { item, files, .. } in members.iter().filter(|one| !one.is_auxiliary()) {
        let is_outside =
            item.text("network_mode") == Some("host") || item.get("extra_hosts").is_some();
        let Some(file) = files.iter().find(|file| system(file).is_some()) else {
            continue;
        };
        let others = intake
            .files
            .iter()
            .filter(|one| !paths.contains(one.path()));
        if others
            .clone()
            .filter(|one| one.format.name == file.format.name)
            .count()
            > 1
        {
            return Vec::new();
        }
        let is_setup =
            |one: &&File| one.format.name != file.format.name && system(one) == system(file);
        let setup = others.chain(own()).filter(is_setup);
        let found = std::iter::once(namesakes(item)).chain(setup.chain(files).map(listed));
        lists.extend(found.filter(|list| {
            let hosts = BTreeSet::from_iter(list.iter().map(|one| one.host.as_str()));
            let is_listed = item.text("hostname").is_some_and(|own| {
                own != item.name && (hosts.contains(own) || !is_distinctive(own))
            });
            let is_remote = |host: &&str| {
                is_distinctive(host)
                    && (is_outside
                        || (is_listed || host.contains('.')) && item.get("ports").is_some())
            };
            (2..=MAX_HOSTS).contains(&list.len())
                && hosts.len() == list.len()
                && hosts.iter().all(is_remote)
                && hosts.intersection(&names).count() < 2
        }));
    }
    lists.into_iter().max_by_key(Vec::len).unwrap_or_default()
}

/// Gives a daemon the id, name, address and role of the peer with this index.
pub(super) fn personalise(file: &mut File, peers: &[Peer], index: usize) {
    static HOST: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"(^|//|@|,)([A-Za-z0-9_.${}<>-]+)").expect("a valid pattern"));
    let (format, own) = (file.format.name, listed(file));
    let host = &peers[index].host;
    let label = &own
        .iter()
        .find(|one| one.host == *host)
        .unwrap_or(&peers[index])
        .label;
    let id = label.parse().unwrap_or(index + 1);
    let is_name = label.parse::<usize>().is_err() && peers[0].label != peers[1].label;
    let name = match (is_name, is_address(host)) {
        (true, _) => label.clone(),
        (false, true) => format!("node{id}"),
        (false, false) => host.clone(),
    };
    let address = |found: &Captures<'_>| {
        let is_own = found[2].contains(['$', '<']) || peers.iter().any(|one| one.host == found[2]);
        format!(
            "{}{}",
            &found[1],
            if is_own { host.as_str() } else { &found[2] }
        )
    };
    let is_for_others = |item: &Item| {
        index > 0 && is_in(|lists| &lists.first_only, format, &item.key)
            || is_in(|lists| &lists.not_copied, format, &item.key)
            || is_in(|lists| &lists.upstreams, format, &item.key)
                && item.value.split_whitespace().next() == Some(host)
    };
    let mut pending = vec![&mut file.root];
    while let Some(item) = pending.pop() {
        if is_in(|lists| &lists.own_ids, format, &item.key) {
            item.value = id.to_string();
        } else if is_in(|lists| &lists.own_names, format, &item.key) {
            item.value.clone_from(&name);
        } else if is_in(|lists| &lists.own_addresses, format, &item.key) {
            item.value = HOST.replace_all(&item.value, &address).into_owned();
        } else if is_in(|lists| &lists.ranks, format, &item.key)
            && let Ok(rank) = item.value.parse::<usize>()
            && rank > index
        {
            item.value = (rank - index).to_string();
        }
        item.items.retain(|one| !is_for_others(one));
        pending.extend(&mut item.items);
    }
}
