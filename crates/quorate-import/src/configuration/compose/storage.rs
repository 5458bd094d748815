//! Whether the data of a container's daemon outlasts the container.

use super::image::Image;
use super::mounts::ends;
use crate::configuration::container::{Container, words_of};
use crate::configuration::file::File;
use crate::configuration::formats::compose;
use crate::configuration::intake::joined;
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::source::file_name;
use crate::configuration::syntax::shape::{contains_any, is_among};
use crate::data::import::{self, Store};
use std::path::Path;

/// The most mounts, directories and `VOLUME`s of a container that are compared with each other.
const MAX_PATHS: usize = 64;

/// A named volume or bind mount.
struct Mount<'a> {
    source: String,
    target: &'a str,
    item: &'a Item,
}

impl Mount<'_> {
    /// Whether it may be meant for data, and not for settings, scripts or logs.
    fn may_hold_data(&self) -> bool {
        let name = file_name(self.target);
        let is_other = |word| import::lists(|lists| &lists.not_data, word);
        let is_system = [
            "/etc", "/run", "/var/run", "/var/log", "/sys", "/dev", "/lib",
        ]
        .iter()
        .any(|folder| is_within(self.target, folder));
        !self.item.value.ends_with(":ro")
            && !words_of(name).last().is_some_and(is_other)
            && (name.contains("data") || !is_system)
    }
}

fn is_within(path: &str, folder: &str) -> bool {
    Path::new(path).starts_with(folder)
}

/// The keys `x-store`, `x-volatile` and `x-kept-in` of a service; models/compose/audit.toml explains them.
pub fn describe(container: &Container, service: &Item, image: &Image, files: &[File]) -> Vec<Item> {
    let Some(store) = store_of(container, service, files) else {
        return Vec::new();
    };
    let mut items = vec![Item::at("x-store", &store.name, &service.place)];
    if let Some(mounts) = mounts(service) {
        items.extend(verdict(store, container, service, image, files, &mounts));
    }
    items
}

/// The stateful daemon of a container, by its files, its command, its image or the name of its build.
fn store_of(container: &Container, service: &Item, files: &[File]) -> Option<&'static Store> {
    let name = container.name.to_lowercase();
    let command = container.command.iter().map(|word| file_name(&word.value));
    let by_file = import::stores().any(|one| files.iter().any(|file| file.format.name == one.name));
    let modes = container
        .environment
        .iter()
        .filter(|item| item.key.ends_with("_MODE"));
    let mut words = (name.split(|c: char| !c.is_alphabetic()))
        .chain(words_of(container.image_name()).filter(|_| !by_file))
        .chain(modes.map(|item| item.value.as_str()))
        .chain(container.programs())
        .chain(command.take(3));
    if service.get(compose::AUXILIARY).is_some()
        || words.any(|word| import::lists(|lists| &lists.stateless, word))
    {
        return None;
    }
    let is_named = |store: &Store, name: &str| {
        let mut words = name
            .split(|c: char| !c.is_alphabetic())
            .filter(|word| word.len() > 1);
        let is_own = |word: &str| is_among(word, &store.words);
        words.clone().any(is_own)
            && words.all(|word| is_own(word) || import::lists(|lists| &lists.qualifiers, word))
    };
    let stores = || import::stores().filter(|one| !container.is_other_than(&one.name));
    let is_built = service.get("build").is_some();
    stores()
        .find(|one| files.iter().any(|file| file.format.name == one.name))
        .or_else(|| {
            stores().find(|one| container.programs().any(|word| is_among(word, &one.words)))
        })
        .or_else(|| stores().find(|one| is_named(one, container.image_name())))
        .or_else(|| stores().find(|one| is_built && is_named(one, &name)))
}

/// The mounts that are attached again to a new container, if all are known.
fn mounts(service: &Item) -> Option<Vec<Mount<'_>>> {
    let mut found = Vec::new();
    for item in service.all("volumes") {
        match ends(item) {
            Some((_, target)) if !target.starts_with('/') => return None,
            Some((source, target)) if !source.is_empty() || item.items.is_empty() => {
                let target = target.trim_end_matches('/');
                found.push(Mount {
                    source,
                    target,
                    item,
                });
            }
            None if !item.items.is_empty() || item.value.contains('$') => return None,
            _ => {}
        }
    }
    let inherits = service.get("volumes_from").or(service.get("extends"));
    (inherits.is_none() && found.len() <= MAX_PATHS).then_some(found)
}

/// The data directory in the daemon's settings.
fn configured<'a>(store: &Store, files: &'a [File]) -> Option<&'a str> {
    let mut found = None;
    for file in files.iter().filter(|file| file.format.name == store.name) {
        file.root.walk(&mut |path, item| {
            let is_it = |key| item.is(key) || path == key;
            if store.settings.split_whitespace().any(is_it) {
                found = Some(item.value.as_str());
            }
        });
    }
    found
}

/// The data directory in the container's command, or else in its variables.
fn passed<'a>(store: &Store, container: &'a Container) -> Option<&'a str> {
    let mut words = container
        .command
        .iter()
        .flat_map(|word| word.value.split(['=', ' ']));
    let option = words.find(|word| word.starts_with('-') && is_among(word, &store.options));
    option.and(words.next()).or_else(|| {
        let names = Vec::from_iter(store.options.split_whitespace());
        Some(container.first_variable(&names)?.value.as_str())
    })
}

/// Whether a script or an unrecognised file may move the data to a mount.
fn is_scripted(container: &Container, mount: &Mount<'_>) -> bool {
    let is_use = |line: &&str| {
        let line = line.to_lowercase();
        let has = |parts: &str| parts.split(',').any(|part| line.contains(part));
        has("dir,data,path,=,ln ,cd ,sed , -d")
            && !has("mkdir,chown,chmod,volume ")
            && !line.starts_with('#')
    };
    let lines = container.scripts.iter().flat_map(|one| one.text.lines());
    lines.filter(is_use).any(|line| line.contains(mount.target))
}

fn verdict(
    store: &Store,
    container: &Container,
    service: &Item,
    image: &Image,
    files: &[File],
    mounts: &[Mount<'_>],
) -> Option<Item> {
    let name = container
        .image
        .trim_start_matches("docker.io/")
        .trim_start_matches("library/");
    let name = format!("{name}:");
    let known = store
        .images
        .iter()
        .find(|[starts, ..]| starts.split(' ').any(|start| name.starts_with(start)));
    let (defaults, volumes) = known.map_or(("", ""), |[_, folders, volumes]| (folders, volumes));
    let volumes = volumes
        .split_whitespace()
        .chain(image.volumes.iter().map(String::as_str))
        .at_most(MAX_PATHS, "data directories of a container");

    let setting = configured(store, files);
    let stated = passed(store, container)
        .or(setting)
        .map(|text| text.trim_matches(['"', '\'']));
    let working = service.text("working_dir").or(image.directory.as_deref());
    let folders: Vec<String> = match (stated.unwrap_or(&store.relative), working) {
        (text, _) if text.contains(['$', '{', '<', '%']) => Vec::new(),
        (text, _) if text.starts_with('/') => text
            .split(',')
            .at_most(MAX_PATHS, "data directories of a container")
            .map(str::to_owned)
            .collect(),
        (text, Some(working)) if !text.is_empty() => vec![joined(working, text)],
        ("" | "." | "./", _) => defaults.split_whitespace().map(str::to_owned).collect(),
        _ => Vec::new(),
    };

    let volatile = |reason: &str, item: &Item| Some(Item::at("x-volatile", reason, &item.place));
    let mut hidden = None;
    for folder in &folders {
        let above = mounts.iter().filter(|one| is_within(folder, one.target));
        if let Some(mount) = above.max_by_key(|one| one.target.len()) {
            let hides = |volume| is_within(folder, volume) && !is_within(mount.target, volume);
            if !volumes.clone().any(hides) {
                let rest = folder.get(mount.target.len()..).unwrap_or_default();
                return Some(Item::at(
                    "x-kept-in",
                    &joined(&mount.source, rest),
                    &mount.item.place,
                ));
            }
            hidden = Some(mount);
        }
    }
    let mut candidates = mounts.iter().filter(|one| one.may_hold_data());
    let Some(first) = hidden.or(candidates.clone().next()) else {
        return volatile("unmounted", service);
    };
    let has_unread_settings = stated.is_none()
        && files.iter().all(|file| file.root.is_from_variable)
        && mounts
            .iter()
            .any(|one| contains_any(one.target, &["conf", ".cnf", ".cfg", ".properties"]));
    let may_be_used = |mount: &Mount<'_>| {
        mount.target.contains('$')
            || folders.iter().any(|folder| is_within(mount.target, folder))
            || hidden.is_none() && is_scripted(container, mount)
    };
    match hidden {
        _ if folders.is_empty() || has_unread_settings || candidates.any(may_be_used) => None,
        Some(_) => volatile("hidden", first.item),
        None if stated == setting && setting.is_some_and(|text| text.starts_with('/')) => {
            volatile("setting", first.item)
        }
        None => volatile("elsewhere", first.item),
    }
}
