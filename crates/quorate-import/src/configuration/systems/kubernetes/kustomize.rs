//! The part of kustomize that decides availability: resources, namespaces, replicas and patches.

use super::objects::{Doubts, Fields, is_production, short};
use crate::configuration::formats::kubernetes::{FORMAT, is_kustomization, relocate};
use crate::configuration::intake::{Tree, folder, joined};
use crate::configuration::item::Item;
use crate::configuration::source::{Place, Source, file_name};
use crate::sort::Sort;
use std::collections::{BTreeMap, BTreeSet};

/// The most layers below an overlay.
const MAX_DEPTH: usize = 16;
/// The bytes that patches and generated files may add in all.
const MAX_BYTES: usize = 32 << 20;
const PATCHES: [&str; 3] = ["patches", "patchesStrategicMerge", "patchesJson6902"];

/// Kustomizations by folder.
type Layers = BTreeMap<String, Item>;

fn resources(layer: &Item) -> Vec<String> {
    let listed = ["resources", "bases", "components"].map(|key| layer.each(key));
    let path = |item: &&Item| joined(folder(&layer.place.source.path), &item.value);
    listed.iter().flatten().map(path).collect()
}

/// Adds the folders and files that a layer is built from.
fn reach(layers: &Layers, path: String, depth: usize, found: &mut BTreeSet<String>) {
    let layer = layers.get(&path).filter(|_| depth < MAX_DEPTH);
    if found.insert(path) {
        for below in layer.into_iter().flat_map(resources) {
            reach(layers, below, depth + 1, found);
        }
    }
}

fn patch_file(layer: &Item, patch: &Item) -> String {
    let name = patch.text("path").unwrap_or(&patch.value);
    joined(folder(&layer.place.source.path), name)
}

fn title(path: &str) -> String {
    short(file_name(path))
}

/// The objects after all kustomizations. Of overlays that share a base, one is built.
pub(super) fn build(objects: Vec<Item>, tree: &Tree<'_>, doubts: &mut Doubts) -> Vec<Item> {
    let (mut layers, mut files) = (Layers::new(), BTreeMap::<String, Vec<Item>>::new());
    for object in objects {
        let path = object.place.source.path.clone();
        match is_kustomization(object.place.source.name()) {
            true => _ = layers.insert(folder(&path).to_owned(), object),
            false => files.entry(path).or_default().push(object),
        }
    }
    let included: BTreeSet<String> = layers.values().flat_map(resources).collect();
    let mut roots = Vec::from_iter(layers.keys().filter(|path| !included.contains(*path)));
    roots.retain(|path| layers[*path].word("kind") != "Component");
    roots.order_by_key(|path| !is_production(path));
    let mut builder = Builder {
        tree,
        doubts,
        layers: &layers,
        files,
        built: BTreeSet::new(),
        size: 0,
    };
    let mut found = Vec::new();
    for root in roots {
        let mut parts = BTreeSet::new();
        reach(&layers, root.clone(), 0, &mut parts);
        if parts.is_disjoint(&builder.built) {
            found.extend(builder.layer(root, Vec::new(), 0));
        } else {
            builder
                .doubts
                .assume_about("kustomize-overlays", title(root));
        }
    }
    let mut files = builder.files;
    files.retain(|path, _| !included.contains(path));
    for layer in layers.values() {
        for patch in PATCHES.iter().flat_map(|key| layer.all(key)) {
            files.remove(&patch_file(layer, patch));
        }
    }
    for (path, objects) in &mut files {
        if layers.contains_key(folder(path)) {
            objects
                .iter_mut()
                .for_each(|one| one.note("unlisted", true));
        }
    }
    found.extend(files.into_values().flatten());
    found
}

struct Builder<'a> {
    tree: &'a Tree<'a>,
    doubts: &'a mut Doubts,
    layers: &'a Layers,
    files: BTreeMap<String, Vec<Item>>,
    built: BTreeSet<String>,
    size: usize,
}

impl Builder<'_> {
    /// Builds a layer. A component starts with the `objects` of the layer that names it.
    fn layer(&mut self, path: &str, mut objects: Vec<Item>, depth: usize) -> Vec<Item> {
        let layers = self.layers;
        let layer = &layers[path];
        let mut is_whole = !["helmCharts", "replacements", "transformers"]
            .iter()
            .any(|key| layer.has(key));
        for below in resources(layer) {
            if depth == MAX_DEPTH || !self.built.insert(below.clone()) {
                is_whole = false;
            } else if let Some(inner) = layers.get(&below) {
                match inner.word("kind") {
                    "Component" => objects = self.layer(&below, objects, depth + 1),
                    _ => objects.extend(self.layer(&below, Vec::new(), depth + 1)),
                }
            } else {
                is_whole &= self.tree.hosts.contains_key(&below);
                objects.extend(self.files.remove(&below).unwrap_or_default());
            }
        }
        for generator in layer.all("configMapGenerator") {
            is_whole &= self.generate(path, generator, &mut objects).is_some();
        }
        for patch in PATCHES.iter().flat_map(|key| layer.all(key)) {
            is_whole &= self.patch(layer, patch, &mut objects).is_some();
        }
        objects.retain(|object| object.word("$patch") != "delete");
        for object in &mut objects {
            if let Some(item) = layer.get("namespace") {
                section(object, "metadata").set("namespace", short(&item.value), &item.place);
            }
            let scaled = layer
                .all("replicas")
                .find(|one| one.word("name") == object.id());
            if let Some(count) = scaled
                .and_then(|one| one.get("count"))
                .filter(|_| object.has("spec.template"))
            {
                section(object, "spec").set("replicas", &count.value, &count.place);
            }
            // These labels go into selectors and templates alike, so a selector need not test them.
            let common = layer.get("commonLabels");
            let gets_selector = object.has("spec.selector")
                || object.word("kind") == "Service" && !object.has("spec.externalName");
            if let Some(common) = common.filter(|_| gets_selector) {
                let selector = section(section(object, "spec"), "selector");
                selector.items.retain(|one| common.get(&one.key).is_none());
                section(selector, "matchLabels")
                    .items
                    .retain(|one| common.get(&one.key).is_none());
            }
        }
        if !is_whole {
            self.doubts.assume_about("kustomize-partial", title(path));
        }
        objects
    }

    fn spend(&mut self, bytes: usize) -> Option<()> {
        self.size += bytes;
        (self.size <= MAX_BYTES).then_some(())
    }

    fn generate(&mut self, path: &str, generator: &Item, objects: &mut Vec<Item>) -> Option<()> {
        let mut map = Item::at("object", "", &generator.place);
        map.note("kind", "ConfigMap");
        section(&mut map, "metadata").note("name", generator.word("name"));
        let data = &mut section(&mut map, "data").items;
        for literal in generator.all("literals") {
            let (key, value) = literal.value.split_once('=')?;
            data.push(Item::at(key, value, &literal.place));
        }
        for file in generator.all("files").chain(generator.all("envs")) {
            self.spend(0)?;
            let source = self
                .tree
                .read("", &joined(path, file.value.rsplit('=').next()?))?;
            self.spend(source.text.len())?;
            data.push(Item::at(source.name(), &source.text, &file.place));
        }
        match objects
            .iter_mut()
            .find(|one| one.word("kind") == "ConfigMap" && one.id() == map.id())
        {
            Some(known) if generator.word("behavior") == "merge" => merge(known, &map),
            Some(known) => *known = map,
            None => objects.push(map),
        }
        Some(())
    }

    /// None if the patch could not be applied in full.
    fn patch(&mut self, layer: &Item, patch: &Item, objects: &mut [Item]) -> Option<()> {
        self.spend(0)?;
        let inline = patch.get("patch").unwrap_or(patch);
        let file = self.tree.read("", &patch_file(layer, patch));
        let text = file.as_ref().map_or(&inline.value, |file| &file.text);
        let mut documents = FORMAT.items(&Source::new("", "", text.clone())).0;
        let size = relocate(&mut documents, &|span| match &file {
            Some(file) => Place::new(file, span.clone()),
            None => inline.place.clone(),
        });
        self.spend(size + text.len())?;
        if documents.is_empty()
            || patch.has("target.labelSelector")
            || patch.has("target.annotationSelector")
        {
            return None;
        }
        for document in &documents {
            let (kind, name) = match patch.get("target") {
                Some(target) => (target.word("kind"), target.word("name")),
                None => (document.word("kind"), document.id()),
            };
            let fits = |wanted: &str, value: &str| ["", ".*", value].contains(&wanted);
            let mut is_applied = false;
            for object in objects
                .iter_mut()
                .filter(|one| fits(kind, one.word("kind")) && fits(name, one.id()))
            {
                self.spend(size)?;
                is_applied = document.key == "object";
                if document.has("op") {
                    // The YAML reader joins the members of a list at the top level.
                    let first = &document.items[0].key;
                    for fields in document.items.chunk_by(|_, next| next.key != *first) {
                        operate(
                            object,
                            &Item::at("", "", &document.place).with(fields.to_vec()),
                        )?;
                    }
                } else {
                    let name = object.id().to_owned();
                    merge(object, document);
                    section(object, "metadata").note("name", name);
                }
            }
            is_applied.then_some(())?;
        }
        Some(())
    }
}

/// A mapping inside another, which is created if it is missing.
fn section<'a>(item: &'a mut Item, key: &str) -> &'a mut Item {
    let known = item.items.iter().position(|one| one.key == key);
    let at = known.unwrap_or_else(|| {
        item.items.push(Item::at(key, "", &item.place));
        item.items.len() - 1
    });
    &mut item.items[at]
}

/// A strategic merge patch: mappings and named members of lists are merged, the rest is replaced.
fn merge(object: &mut Item, patch: &Item) {
    for list in patch.items.chunk_by(|a, b| a.key == b.key) {
        let first = &list[0];
        if first.items.is_empty() || list.len() > 1 && !first.has("name") {
            object.items.retain(|one| one.key != first.key);
            object
                .items
                .extend(list.iter().filter(|one| one.value != "null").cloned());
            continue;
        }
        for new in list {
            let is_same = |old: &Item| {
                old.key == new.key
                    && (new.key == "metadata"
                        || !new.has("name")
                        || old.word("name") == new.word("name"))
            };
            match (object.items.iter().position(is_same), new.word("$patch")) {
                (Some(at), "delete") => _ = object.items.remove(at),
                (Some(at), "replace") => object.items[at] = new.clone(),
                (Some(at), _) => merge(&mut object.items[at], new),
                (None, _) => object.items.push(new.clone()),
            }
        }
    }
}

/// One `add`, `replace` or `remove` of a JSON patch.
fn operate(mut object: &mut Item, operation: &Item) -> Option<()> {
    let verb = operation.word("op");
    ["add", "replace", "remove"].contains(&verb).then_some(())?;
    let mut steps = operation.word("path").split('/').skip(1).peekable();
    for _ in 0..MAX_DEPTH {
        let key = steps.next()?.replace("~1", "/");
        let index = steps.next_if(|step| *step == "-" || step.parse::<usize>().is_ok());
        let nth = index.and_then(|index| index.parse().ok()).unwrap_or(0);
        let at = (0..object.items.len())
            .filter(|at| object.items[*at].key == key)
            .nth(nth);
        if steps.peek().is_some() {
            object = &mut object.items[at?];
            continue;
        }
        match index {
            None => object.items.retain(|one| one.key != key),
            Some(_) if verb != "add" => _ = object.items.remove(at?),
            Some(_) => {}
        }
        for value in operation.all("value") {
            object
                .items
                .push(Item::at(&key, &value.value, &value.place).with(value.items.clone()));
        }
        return Some(());
    }
    None
}
