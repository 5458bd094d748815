//! What import and audit know about the files of each system: `models/*/import.toml`.

use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::LazyLock;

static ALL: LazyLock<Vec<ImportData>> = LazyLock::new(|| {
    super::files("import.toml")
        .map(super::File::parse)
        .collect()
});

/// The content of one file; `models/common/import.toml` explains the tables.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ImportData {
    pub printable: Printable,
    pub secrets: Secrets,
    containers: Containers,
    placement: Placement,
    database: Database,
    sample: Vec<Sample>,
    store: Vec<Store>,
    format: BTreeMap<String, Format>,
    assumption: BTreeMap<String, AssumptionText>,
    milliseconds: BTreeMap<String, Vec<String>>,
    include: BTreeMap<String, Include>,
    module: BTreeMap<String, String>,
    pub service_ports: BTreeMap<String, String>,
    sign: BTreeMap<String, Sign>,
    pub replication: BTreeMap<String, Replication>,
    settings: BTreeMap<String, Vec<Setting>>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Database {
    kinds: String,
}

/// Whether a protocol of this kind keeps the data of a database.
pub(crate) fn is_database(kind: &str) -> bool {
    all().any(|data| {
        data.database
            .kinds
            .split_whitespace()
            .any(|one| one == kind)
    })
}

/// A setting of a daemon that its model has; `models/common/import.toml` explains the fields.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Setting {
    pub parameter: String,
    names: String,
    pub in_pods: String,
    #[serde(rename = "type")]
    pub kind: ValueType,
    pub words: String,
    pub images: String,
    pub positive: bool,
    pub needs: Option<String>,
    pub unless: Option<String>,
    pub absent: Option<String>,
    pub always: bool,
    pub indirect: bool,
    pub per_member: bool,
    pub after_master: bool,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum ValueType {
    #[default]
    Word,
    Flag,
    Present,
    Count,
    Seconds,
    Milliseconds,
    Bytes,
    Mebibytes,
    Segments,
    Release,
    Series,
}

impl Setting {
    /// Its names in the daemon's files.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        let names = if self.names.is_empty() {
            &self.parameter
        } else {
            &self.names
        };
        names.split_whitespace()
    }

    pub fn is_release(&self) -> bool {
        matches!(self.kind, ValueType::Release | ValueType::Series)
    }
}

pub(crate) fn all_settings() -> impl Iterator<Item = &'static Setting> {
    all().flat_map(|data| data.settings.values().flatten())
}

/// One table of `[settings]`; empty if there is none of this name.
pub(crate) fn settings(table: &str) -> &'static [Setting] {
    let found = all().find_map(|data| data.settings.get(table));
    found.map_or(&[], Vec::as_slice)
}

/// The sentence of an assumption, and for a guess the option that settles it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct AssumptionText {
    pub en: String,
    pub ko: String,
    pub settle: Option<String>,
}

/// The allow-list of settings whose values may be printed. Each field is names separated by whitespace.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Printable {
    pub opaque: String,
    pub prefixes: String,
    pub variables: String,
    pub quantities: String,
    pub checks: String,
    pub known: String,
    pub flags: String,
}

/// Words that tell what a container does; `models/compose/import.toml` explains them.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Containers {
    pub tools: String,
    pub jobs: String,
    pub clients: String,
    pub servers: String,
    pub official: String,
    pub harmless: String,
    pub balancers: String,
    pub proxies: String,
    pub web_proxies: String,
    pub companions: String,
    pub stateless: String,
    pub qualifiers: String,
    pub not_data: String,
    pub monitors: String,
    pub tiers: String,
    pub parts: String,
    pub peers: String,
    pub outsiders: String,
    pub own_ids: String,
    pub own_names: String,
    pub own_addresses: String,
    pub upstreams: String,
    pub first_only: String,
    pub ranks: String,
    pub not_copied: String,
    systems: Vec<(String, String)>,
}

/// Where a daemon in a container keeps its data; `models/compose/import.toml` explains the fields.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Store {
    pub name: String,
    pub words: String,
    pub settings: String,
    pub options: String,
    pub relative: String,
    pub images: Vec<[String; 3]>,
}

pub(crate) fn stores() -> impl Iterator<Item = &'static Store> {
    all().flat_map(|data| &data.store)
}

/// Whether one of the lists about containers has this word.
pub(crate) fn lists(list: fn(&Containers) -> &str, word: &str) -> bool {
    all().any(|data| {
        list(&data.containers)
            .split_whitespace()
            .any(|one| one == word)
    })
}

/// The first listed system that one of these words stands for.
pub(crate) fn system_in(words: &[&str]) -> Option<&'static str> {
    let mut systems = all().flat_map(|data| &data.containers.systems);
    let found = systems.find(|(_, own)| own.split(' ').any(|word| words.contains(&word)));
    found.map(|(name, _)| name.as_str())
}

/// What assigns files to hosts. Each text is names separated by whitespace.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Placement {
    pub cluster_wide: String,
    pub auxiliary: String,
    pub main_sections: String,
    pub by_port: String,
    pub by_site: String,
    pub daemons: String,
    pub folders: String,
    pub roles: String,
    pub variants: String,
    pub retired: String,
    pub placeholders: String,
    beside: BTreeMap<String, String>,
}

/// Whether one of the lists of `[placement]` has a word.
pub(crate) fn placement(list: fn(&Placement) -> &String, word: &str) -> bool {
    all().any(|data| {
        list(&data.placement)
            .split_ascii_whitespace()
            .any(|one| one == word)
    })
}

/// The formats beside whose daemons that of a format runs, the most likely first.
pub(crate) fn companions(name: &str) -> impl Iterator<Item = &'static str> + Clone {
    let list = all().find_map(|data| data.placement.beside.get(name));
    list.map_or("", String::as_str).split_whitespace()
}

/// A file as its distribution ships it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Sample {
    pub format: String,
    pub settings: String,
    pub user: String,
    pub links: String,
}

pub(crate) fn samples() -> impl Iterator<Item = &'static Sample> {
    all().flat_map(|data| &data.sample)
}

/// What marks a secret in the files of one system.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Secrets {
    pub keys: Vec<String>,
    pub key_parts: Vec<String>,
    pub password_clients: Vec<String>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Format {
    in_container: bool,
    audit_only: bool,
    table: Option<String>,
    missing: Option<String>,
}

/// How the files of a format include others.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Include {
    pub files: Vec<String>,
    pub optional: Vec<String>,
    pub folders: BTreeMap<String, String>,
    pub implied: BTreeMap<String, String>,
    pub sections: bool,
    pub variant: Option<String>,
}

/// What shows that a cluster has a system.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Sign {
    pub formats: String,
    pub groups: String,
    names: String,
    marks: Vec<String>,
}

impl Sign {
    /// Whether a text has a word that begins with one of the system's names.
    pub fn is_named_in(&self, text: &str) -> bool {
        let text = text.to_lowercase();
        let mut matches = self
            .names
            .split_whitespace()
            .flat_map(|name| text.match_indices(name));
        matches.any(|(at, _)| !text[..at].ends_with(char::is_alphabetic))
    }

    pub fn is_shown_by(&self, text: &str) -> bool {
        has_mark(text, &self.marks)
    }
}

/// What shows a way of replicating, and what stands for it in a scenario.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Replication {
    pub marks: Vec<String>,
    pub models: String,
}

/// Whether a text in lower case has all parts of one of the marks.
pub(crate) fn has_mark(text: &str, marks: &[String]) -> bool {
    marks
        .iter()
        .any(|mark| mark.split('&').all(|part| text.contains(part)))
}

pub(crate) fn include(format: &str) -> Option<&'static Include> {
    all().find_map(|data| data.include.get(format))
}

/// The template of the command that does the same as a module of Ansible.
pub(crate) fn module_command(name: &str) -> Option<&'static str> {
    all()
        .find_map(|data| data.module.get(name))
        .map(String::as_str)
}

/// The signs of all systems, with the names by which users know them.
pub(crate) fn signs() -> impl Iterator<Item = (&'static String, &'static Sign)> {
    all().flat_map(|data| &data.sign)
}

/// Whether nothing in a scenario comes from files of this format.
pub(crate) fn is_audit_only(name: &str) -> bool {
    format(name).is_some_and(|format| format.audit_only)
}

/// The data of all folders.
pub(crate) fn all() -> impl Iterator<Item = &'static ImportData> {
    ALL.iter()
}

fn format(name: &str) -> Option<&'static Format> {
    all().find_map(|data| data.format.get(name))
}

/// The sentence of an assumption of an importer.
pub(crate) fn assumption(key: &str) -> &'static AssumptionText {
    let text = all().find_map(|data| data.assumption.get(key));
    text.expect("a test checks the keys that importers use")
}

/// Whether a container image with the name of this format runs its daemon.
pub(crate) fn runs_in_container(name: &str) -> bool {
    format(name).is_some_and(|format| format.in_container)
}

/// The kind or table that stands for the daemon of a format in a scenario.
pub fn scenario_table(name: &str) -> &str {
    let table = format(name).and_then(|format| format.table.as_deref());
    table.unwrap_or(name)
}

/// What files of this format alone do not say, and what to add.
pub fn missing_fact(name: &str) -> Option<&'static str> {
    format(name)?.missing.as_deref()
}

/// Settings of other systems that occur in files of this format and are counted in milliseconds.
pub(crate) fn milliseconds(name: &str) -> impl Iterator<Item = &'static str> {
    let lists = all().filter_map(move |data| data.milliseconds.get(name));
    lists.flatten().map(String::as_str)
}
