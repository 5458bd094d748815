//! The commands and settings with which a provisioner makes its machine follow another.

use super::provision::Provisioned;
use super::ruby::UNKNOWN;
use crate::configuration::intake::Intake;
use crate::configuration::item::Item;
use crate::configuration::machines::{bare, is_address, is_self};
use crate::configuration::site::File;
use crate::configuration::syntax::shape::is_among;
use crate::configuration::systems;
use crate::data::import::placement;
use std::collections::{BTreeMap, BTreeSet};

/// The keys of items whose value begins with the machine that is followed.
const LINKS: &str = "source replicaof slaveof monitor";

type Machines = BTreeMap<String, Provisioned>;

/// Replaces each such command by one for each machine that runs it, which `run_on` names. Returns whether any does.
pub fn assign(intake: &mut Intake<'_>, machines: &Machines) -> bool {
    let key = |file: &File| (file.path().to_owned(), file.format.name);
    let is_link = |item: &Item| is_among(&item.key, LINKS);
    let mut runs = BTreeMap::<_, Vec<Item>>::new();
    for (host, done) in machines.iter().filter(|_| machines.len() > 1) {
        let queries = done
            .named
            .iter()
            .filter(|path| path.ends_with(".sql"))
            .filter_map(|path| intake.tree.read(host, path));
        let scripts = done.commands.iter().cloned().chain(queries);
        let mut files = Vec::from_iter(scripts.flat_map(|script| systems::from_script(&script)));
        hide_arguments(&mut files, machines);
        for file in files {
            let links = runs.entry(key(&file)).or_default();
            for mut link in file.root.items.into_iter().filter(is_link) {
                link.items.push(Item::at("run_on", host, &link.place));
                links.push(link);
            }
        }
    }
    let mut is_any = false;
    for file in &mut intake.files {
        if placement(|lists| &lists.cluster_wide, file.format.name)
            && let Some(links) = runs.remove(&key(file)).filter(|links| !links.is_empty())
        {
            let general = file.root.items.extract_if(.., |item| is_link(item));
            let places = BTreeMap::from_iter(general.map(|item| (item.place.line(), item.place)));
            // A finding quotes the line as written, without the values of its variables.
            for mut link in links {
                let line = link.place.line();
                link.place = places.range(line..).next().map_or_else(
                    || link.place.source.unquoted(line),
                    |(_, place)| place.clone(),
                );
                link.items
                    .iter_mut()
                    .for_each(|item| item.place = link.place.clone());
                file.root.items.push(link);
            }
            is_any = true;
        }
    }
    is_any
}

/// Hides an argument in place of a host unless it is an address or a machine: it may be a misplaced password.
pub fn hide_arguments(files: &mut [File], machines: &Machines) {
    let names = BTreeSet::from_iter(machines.keys().map(|name| bare(name)));
    for file in files {
        let Some(done) = machines.get(&file.root.place.source.host) else {
            continue;
        };
        let is_stray = |who: &str| {
            !who.is_empty()
                && done.arguments.contains(who)
                && !is_address(who)
                && !is_self(who)
                && !names.contains(&bare(who))
        };
        let mut pending = vec![&mut file.root];
        while let Some(item) = pending.pop() {
            if let Some(value) = without_hosts(item, is_stray) {
                item.value = value;
                item.place = item.place.source.unquoted(item.place.line());
            }
            pending.extend(&mut item.items);
        }
    }
}

/// The value of a link or of a list such as `SCHEME://a,b:1` with these hosts unknown, if it has any.
fn without_hosts(item: &Item, is_hidden: impl Fn(&str) -> bool) -> Option<String> {
    const ENDS: [char; 3] = [',', ':', '?'];
    if is_among(&item.key, LINKS) {
        let who = item.words().next().filter(|who| is_hidden(who))?;
        return Some(item.value.replacen(who, UNKNOWN, 1));
    }
    let (scheme, list) = item.value.split_once("://")?;
    let mut value = format!("{scheme}://");
    for entry in list.split_inclusive(',') {
        match entry
            .split(ENDS)
            .next()
            .map(str::trim)
            .filter(|who| is_hidden(who))
        {
            Some(who) => value.push_str(&entry.replacen(who, UNKNOWN, 1)),
            None => value.push_str(entry),
        }
    }
    (value != item.value).then_some(value)
}
