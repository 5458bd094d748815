//! The variables, commands and mounted files of the containers of a pod.

use super::objects::{Fields, Objects, line_at};
use crate::configuration::intake::{Tree, folder, joined};
use crate::configuration::item::Item;
use crate::configuration::limits::{self, Limited};
use crate::configuration::source::{Generated, Source, file_name};
use crate::configuration::syntax::shape::Shape;
use std::sync::Arc;

/// The most variables, and the most mounted files, of one container.
const MAX_PARTS: usize = 200;
/// The bytes of all files that commands turn into ConfigMaps.
const MAX_BYTES: usize = 4 << 20;

/// Adds the ConfigMaps that scripts and documents make with `kubectl create configmap --from-file`.
pub(super) fn add_created_maps(all: &mut Vec<Item>, tree: &Tree<'_>) {
    if !all
        .iter()
        .any(|one| one.has("spec.template.spec.volumes.configMap"))
    {
        return;
    }
    let mut room = MAX_BYTES;
    for (source, _) in tree
        .sources()
        .filter(|(_, shape)| matches!(shape, Shape::Script | Shape::Document))
    {
        let text = source
            .text
            .replace("\\\n", " ")
            .replace("--from-file ", "--from-file=");
        for line in text
            .lines()
            .filter(|line| line.contains("--from-file="))
            .at_most(MAX_PARTS, "variables or files of a pod")
        {
            let map = created_map(line, &source, tree, &mut room);
            all.extend(map.filter(|map| {
                !all.iter()
                    .any(|one| one.id() == map.id() && one.word("kind") == "ConfigMap")
            }));
        }
    }
}

fn created_map(line: &str, script: &Source, tree: &Tree<'_>, room: &mut usize) -> Option<Item> {
    let mut words = line.split([' ', '`']).filter(|word| !word.is_empty());
    words.find(|word| ["configmap", "cm"].contains(word))?;
    let place = script.unquoted(1);
    let name = Item::at("name", words.next()?, &place);
    let mut data = Vec::new();
    for argument in words.filter_map(|word| word.strip_prefix("--from-file=")) {
        let (key, path) = argument
            .split_once('=')
            .unwrap_or((file_name(argument), argument));
        *room = room.checked_sub(1)?;
        let file = tree.read("", &joined(folder(&script.path), path))?;
        *room = room.saturating_sub(file.text.len());
        data.push(Item::at(key, &file.text, &file.whole()));
    }
    let section = |key, items| Item::at(key, "", &place).with(items);
    Some(section(
        "object",
        vec![
            Item::at("kind", "ConfigMap", &place),
            section("metadata", vec![name]),
            section("data", data),
        ],
    ))
}

/// A pod template with the object that it is part of.
pub(super) struct Pod<'a> {
    pub spec: &'a Item,
    pub owner: &'a Item,
    pub objects: &'a Objects<'a>,
}

impl<'a> Pod<'a> {
    pub fn containers(&self) -> impl Iterator<Item = &'a Item> {
        self.spec
            .all("initContainers")
            .chain(self.spec.all("containers"))
    }

    fn entries(&self, reference: &Item) -> &'a [Item] {
        let map = self
            .objects
            .named("ConfigMap", reference.word("name"), self.owner);
        map.and_then(|map| map.get("data"))
            .map_or(&[], |data| &data.items)
    }

    /// The variables with their values. One from a Secret or from the running pod is `${NAME}`.
    pub fn variables(&self, container: &Item) -> Vec<Item> {
        let is_short = |one: &&Item| one.value.len() < 4096;
        let maps = container.each("envFrom.configMapRef").into_iter();
        let entries = maps
            .flat_map(|map| self.entries(map))
            .filter(is_short)
            .filter(|one| !one.value.contains('\n'));
        let mut found = Vec::from_iter(
            entries
                .at_most(MAX_PARTS, "variables or files of a pod")
                .cloned(),
        );
        for variable in container
            .all("env")
            .at_most(MAX_PARTS, "variables or files of a pod")
        {
            let name = variable.word("name");
            let mapped = variable
                .field("valueFrom.configMapKeyRef")
                .and_then(|reference| {
                    self.entries(reference)
                        .iter()
                        .find(|one| one.key == reference.word("key"))
                });
            found.push(match variable.get("value").or(mapped).filter(is_short) {
                Some(item) => Item::at(name, &item.value, &item.place),
                None => Item::at(name, &format!("${{{name}}}"), &variable.place),
            });
        }
        found
    }

    /// The entries of ConfigMaps that a container mounts, by path.
    pub fn mounted(&self, container: &Item) -> Vec<(String, &'a Item)> {
        let mut found = Vec::new();
        for mount in container
            .all("volumeMounts")
            .at_most(MAX_PARTS, "variables or files of a pod")
        {
            let volume = self
                .spec
                .all("volumes")
                .find(|one| one.word("name") == mount.word("name"));
            let maps = volume.map(|one| {
                ["configMap", "projected.sources.configMap"]
                    .map(|path| one.each(path))
                    .concat()
            });
            for map in maps.unwrap_or_default() {
                let files = self
                    .entries(map)
                    .iter()
                    .filter_map(|entry| Some((mounted_path(mount, map, &entry.key)?, entry)));
                found.extend(files);
                if found.len() > MAX_PARTS {
                    limits::exceeded(MAX_PARTS, "variables or files of a pod");
                    found.truncate(MAX_PARTS);
                    return found;
                }
            }
        }
        found
    }

    /// A container as the Compose service that would start the same process on `host`.
    pub fn service(&self, container: &Item, host: &str) -> Item {
        let mut service = Item::at("", "", &container.place).named(host);
        service.note("image", container.word("image"));
        service
            .items
            .push(Item::at("environment", "", &container.place).with(self.variables(container)));
        for (from, to) in [("command", "entrypoint"), ("args", "command")] {
            service.items.extend(
                container
                    .all(from)
                    .map(|word| Item::at(to, &word.value, &word.place)),
            );
        }
        service
    }
}

fn mounted_path(mount: &Item, map: &Item, key: &str) -> Option<String> {
    let name = match map.has("items") {
        true => map
            .all("items")
            .find(|one| one.word("key") == key)?
            .word("path"),
        false => key,
    };
    let target = mount.word("mountPath");
    match mount.word("subPath") {
        "" => Some(joined(target, name)),
        only => (only == name).then(|| target.to_owned()),
    }
}

/// An entry of a ConfigMap as the file at `path`, with the line numbers of its manifest.
pub(super) fn file(path: &str, entry: &Item) -> Arc<Source> {
    let mut file = Generated::new(path, false);
    for (index, line) in entry.value.lines().enumerate() {
        file.push(line, line_at(&entry.place, index).line());
    }
    file.into_source("", &entry.place.source.path)
}
