//! A Compose file as `docker compose config` resolves it: variables, `include`, `extends` and the
//! override file.

use super::usage::Start;
use crate::configuration::formats::compose::{self, MAX_SERVICES};
use crate::configuration::intake::{Intake, folder, joined, label};
use crate::configuration::item::Item;
use crate::configuration::source::{Problem, Source, file_name};
use crate::configuration::syntax::variables::Substitution;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;

/// Levels of `include` and of `extends`.
const MAX_DEPTH: usize = 8;
/// The bytes of settings that `include`, `extends` and `env_file` may add to one project.
const MAX_COPIED: usize = 32 << 20;
/// Endings of the samples that repositories keep in place of an environment file.
const SAMPLES: [&str; 5] = [".example", ".sample", ".template", ".dist", "-example"];
/// Lists that an override adds to. It replaces all others.
const APPENDED: [&str; 9] = [
    "volumes",
    "ports",
    "configs",
    "secrets",
    "env_file",
    "links",
    "extra_hosts",
    "networks",
    "depends_on",
];

/// The resolved settings of a Compose file.
pub struct Project {
    pub source: Arc<Source>,
    /// Its top level without the services.
    pub top: Item,
    pub services: Vec<Item>,
    pub problems: Vec<Problem>,
    /// The other Compose files and the environment files that it consists of.
    pub parts: BTreeSet<String>,
    /// Variables without a value.
    pub unset: BTreeSet<String>,
    /// The value of `COMPOSE_PROFILES`.
    pub profiles: Option<String>,
    /// The names of environment files that do not exist, by service.
    pub missing: BTreeMap<String, String>,
    /// The names of samples that were read in place of environment files.
    pub samples: BTreeSet<String>,
    /// The names of the scripts and READMEs whose commands add files or replicas.
    pub commands: BTreeSet<String>,
    /// Whether a limit was reached.
    pub is_cut: bool,
}

struct Loader<'a> {
    intake: &'a Intake<'a>,
    project: Project,
    variables: BTreeMap<String, String>,
    substitution: Substitution,
    documents: BTreeMap<String, Rc<Vec<Item>>>,
    room: usize,
    /// The environment file of one host, which overrides `.env`.
    own_variables: Option<Vec<Item>>,
}

/// Resolves a Compose file, or the `services` that a script starts. `environment` is the path of the
/// environment file of one host.
pub fn load(
    intake: &Intake<'_>,
    source: &Arc<Source>,
    services: Option<Vec<Item>>,
    starts: &[&Start],
    environment: Option<&str>,
) -> Project {
    let mut loader = Loader {
        intake,
        project: Project {
            source: Arc::clone(source),
            top: Item::new("", "", source, 0..0),
            services: Vec::new(),
            problems: Vec::new(),
            parts: BTreeSet::new(),
            unset: BTreeSet::new(),
            profiles: None,
            missing: BTreeMap::new(),
            samples: BTreeSet::new(),
            commands: BTreeSet::new(),
            is_cut: false,
        },
        variables: BTreeMap::new(),
        substitution: Substitution::new(),
        documents: BTreeMap::new(),
        room: MAX_COPIED,
        own_variables: None,
    };
    loader.own_variables = environment.and_then(|path| loader.environment_file(path));
    for item in loader.own_variables.iter().flatten() {
        loader
            .variables
            .insert(item.key.clone(), item.value.clone());
    }
    if let Some(services) = services {
        let section = Item::new("services", "", source, 0..0).with(services);
        loader.substitute(&source.path, vec![section]);
    }
    loader.add(&source.path, 0);
    let listed = lookup(intake, &loader.variables, "COMPOSE_FILE").unwrap_or_default();
    let listed = listed
        .split([':', ';'])
        .map(|name| joined(folder(&source.path), name));
    let mut overrides: Vec<String> = listed.collect();
    if overrides.first() != Some(&source.path) {
        let stem = source.path.rsplit_once('.').map_or("", |(stem, _)| stem);
        overrides = ["yml", "yaml"]
            .map(|end| format!("{stem}.override.{end}"))
            .into();
        // Further files are optional if some command does without them.
        let fewest = starts.iter().min_by_key(|one| one.files.len());
        if let Some(start) = fewest.filter(|one| one.files.len() > 1) {
            overrides.clone_from(&start.files);
            loader.project.commands.insert(label(&start.origin));
        }
    }
    for path in overrides.iter().filter(|path| **path != source.path) {
        loader.add(path, 0);
    }
    let mut services = std::mem::take(&mut loader.project.services);
    for service in &mut services {
        loader.environment(service);
        loader.project.commands.extend(scale(service, starts));
    }
    loader.documents.remove(&source.path);
    loader.project.parts.extend(loader.documents.into_keys());
    Project {
        services,
        profiles: lookup(intake, &loader.variables, "COMPOSE_PROFILES"),

        unset: loader.substitution.unset,
        is_cut: loader.room == 0,
        ..loader.project
    }
}

/// Gives a service without a number of replicas that of the first command with one, and names its file.
fn scale(service: &mut Item, starts: &[&Start]) -> Option<String> {
    let (start, count) = starts
        .iter()
        .find_map(|one| Some((one, one.scales.get(&service.name)?)))?;
    let fixed = [&["container_name"][..], &["scale"], &["deploy", "replicas"]];
    if fixed.iter().any(|path| service.below(path).is_some()) {
        return None;
    }
    service
        .items
        .push(Item::at("scale", &count.to_string(), &service.place));
    Some(label(&start.origin))
}

/// The environment of this process is never read: it is not that of the cluster's host.
fn lookup(intake: &Intake<'_>, variables: &BTreeMap<String, String>, name: &str) -> Option<String> {
    let stated = intake.hints.variables.get(name).map(|hint| hint.used());
    let value = stated.or_else(|| variables.get(name)).cloned();
    value.or_else(|| (name == "PWD").then(|| ".".to_owned()))
}

/// The path that a setting names, relative to the file in which it stands.
pub fn path_in(item: &Item, relative: &str) -> String {
    joined(folder(&item.place.source.path), relative)
}

/// The bytes of a copy of an item.
pub fn size(item: &Item) -> usize {
    let own = size_of::<Item>() + item.key.len() + item.name.len() + item.value.len();
    own + item.items.iter().map(size).sum::<usize>()
}

impl Loader<'_> {
    fn fits(&mut self, bytes: usize) -> bool {
        self.room = self.room.saturating_sub(bytes);
        self.room > 0
    }

    fn read(&self, path: &str) -> Option<Arc<Source>> {
        let own = &self.project.source;
        match path == own.path {
            true => Some(Arc::clone(own)),
            false => self
                .intake
                .tree
                .read(&own.host, path)
                .filter(|_| self.room > 0),
        }
    }

    fn document(&mut self, path: &str) -> Option<Rc<Vec<Item>>> {
        if !self.documents.contains_key(path) {
            let (items, problems) = compose::document(&self.read(path)?);
            self.project.problems.extend(problems);
            self.substitute(path, items);
        }
        self.documents.get(path).cloned()
    }

    /// Stores a document with the values of its variables.
    fn substitute(&mut self, path: &str, mut items: Vec<Item>) {
        for item in self
            .environment_file(&joined(folder(path), ".env"))
            .unwrap_or_default()
        {
            self.variables.entry(item.key).or_insert(item.value);
        }
        let value = |name: &str| lookup(self.intake, &self.variables, name);
        self.substitution.items(&mut items, &value);
        self.documents.insert(path.to_owned(), Rc::new(items));
    }

    /// Merges a file, after those that it includes, into the project.
    fn add(&mut self, path: &str, depth: usize) {
        let Some(document) = self.document(path) else {
            return;
        };
        if depth > MAX_DEPTH || !self.fits(document.iter().map(size).sum()) {
            self.room = 0;
            return;
        }
        for include in document.iter().filter(|item| item.key == "include") {
            for one in include.all("path").chain([include]) {
                self.add(&path_in(one, &one.value), depth + 1);
            }
        }
        for item in document.iter() {
            if item.key != "services" {
                self.project.top.items.push(item.clone());
                continue;
            }
            for service in &item.items {
                let service = self.extended(service, 0);
                let services = &mut self.project.services;
                match services.iter().position(|one| one.name == service.name) {
                    Some(at) => merge(&mut services[at], service),
                    None if services.len() < MAX_SERVICES => services.push(service),
                    None => self.room = 0,
                }
            }
        }
    }

    fn extended(&mut self, service: &Item, depth: usize) -> Item {
        let mut result = service.clone();
        if let Some(base) = self.base(service, depth) {
            result.items = base.items;
            merge(&mut result, service.clone());
        }
        result
    }

    fn base(&mut self, service: &Item, depth: usize) -> Option<Item> {
        let extends = service
            .get("extends")
            .filter(|_| depth < MAX_DEPTH && self.room > 0)?;
        let file = extends.text("file").unwrap_or(extends.place.source.name());
        let name = extends.text("service").unwrap_or(&extends.value);
        let document = self.document(&path_in(extends, file))?;
        let services = document.iter().find(|item| item.key == "services")?;
        let base = services.one("", name)?;
        self.fits(size(base))
            .then(|| self.extended(base, depth + 1))
    }

    /// The variables of an environment file, or else of its sample.
    fn environment_file(&mut self, path: &str) -> Option<Vec<Item>> {
        let mut endings = std::iter::once("").chain(SAMPLES).filter(|_| self.room > 0);
        let source = endings.find_map(|end| self.read(&format!("{path}{end}")))?;
        self.project.parts.insert(source.path.clone());
        if source.path != path {
            self.project.samples.insert(source.name().to_owned());
        }
        let mut own: BTreeMap<String, Item> = BTreeMap::new();
        let mut end = 0;
        for line in source.text.split_inclusive('\n') {
            let span = end..end + line.trim_end().len();
            end += line.len();
            let line = line.trim().trim_start_matches("export ");
            let Some((key, value)) = line
                .split_once(['=', ':'])
                .filter(|_| !line.starts_with('#'))
            else {
                continue;
            };
            let (key, value) = (key.trim(), value.trim());
            let known = |name: &str| {
                lookup(self.intake, &self.variables, name)
                    .or_else(|| Some(own.get(name)?.value.clone()))
            };
            let value = match value.chars().next() {
                Some('\'') => value.split('\'').nth(1).unwrap_or_default().to_owned(),
                Some('"') => self
                    .substitution
                    .text(value.split('"').nth(1).unwrap_or_default(), &known),
                _ => self
                    .substitution
                    .text(value.split(" #").next().unwrap_or_default().trim(), &known),
            };
            own.insert(key.to_owned(), Item::new(key, &value, &source, span));
        }
        let bytes = source.text.len() + own.values().map(size).sum::<usize>();
        self.fits(bytes).then(|| own.into_values().collect())
    }

    /// Puts the variables of `env_file` before those of `environment`, and fills those that are only named.
    fn environment(&mut self, service: &mut Item) {
        let mut variables = Vec::new();
        for item in service.all("env_file") {
            let path = item.text("path").unwrap_or(&item.value);
            let mut items = self.environment_file(&path_in(item, path));
            if (items.is_none() || file_name(path) == ".env")
                && let Some(own) = self.own_variables.clone().filter(|_| self.room > 0)
                && self.fits(own.iter().map(size).sum())
            {
                items.get_or_insert_default().extend(own);
            }
            match items {
                Some(items) => variables.extend(items),
                None if item.text("required") == Some("false") => {}
                None => {
                    let name = file_name(path);
                    self.project
                        .missing
                        .insert(service.name.clone(), name.to_owned());
                }
            }
        }
        let own = service
            .items
            .iter_mut()
            .filter(|item| item.key == "environment");
        for item in own.flat_map(|item| &mut item.items) {
            if ["", "~"].contains(&item.value.as_str()) && !item.place.text().contains('=') {
                let value = |name: &str| lookup(self.intake, &self.variables, name);
                item.value = self
                    .substitution
                    .text(&format!("${{{}-}}", item.key), &value);
            }
        }
        add_defaults(service, variables);
    }
}

/// Gives a service variables that its own override.
pub fn add_defaults(service: &mut Item, variables: Vec<Item>) {
    match service
        .items
        .iter_mut()
        .find(|item| item.key == "environment")
    {
        Some(own) => _ = own.items.splice(0..0, variables),
        None if variables.is_empty() => {}
        None => service
            .items
            .push(Item::at("environment", "", &service.place).with(variables)),
    }
}

fn merge(base: &mut Item, over: Item) {
    let is_replaced = |item: &&Item| !APPENDED.contains(&item.key.as_str());
    let keys: BTreeSet<&String> = over
        .items
        .iter()
        .filter(is_replaced)
        .map(|item| &item.key)
        .collect();
    let replaced = base.items.extract_if(.., |item| keys.contains(&item.key));
    let mut replaced: BTreeMap<String, Item> =
        replaced.map(|item| (item.key.clone(), item)).collect();
    for item in over.items {
        match replaced
            .remove(&item.key)
            .filter(|_| !item.items.is_empty())
        {
            Some(mut section) => {
                merge(&mut section, item);
                base.items.push(section);
            }
            None => base.items.push(item),
        }
    }
}

/// Whether the paths of two projects first differ in names such as `machine-a` and `machine-b`.
pub fn name_two_hosts(one: &str, other: &str) -> bool {
    let is_host = |name: &str| {
        name.split(|c: char| !c.is_alphabetic())
            .any(|word| ["machine", "host", "vm"].contains(&word))
    };
    let mut parts = one.split('/').zip(other.split('/'));
    parts
        .find(|(a, b)| a != b)
        .is_some_and(|(a, b)| is_host(a) && is_host(b))
}
