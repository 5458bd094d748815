//! The output of `patronictl show-config`, and patroni.dynamic.json. They replace `bootstrap.dcs`.

use crate::configuration::formats::patroni::{FORMAT, STORED};
use crate::configuration::intake::Intake;
use crate::configuration::item::Item;
use crate::configuration::site::File;
use crate::configuration::syntax::shape::{Shape, contains_any, is_backup};
use std::collections::{BTreeMap, BTreeSet};

/// The largest output that is copied to each member.
const MAX_BYTES: usize = 32 << 10;

fn saved(intake: &Intake<'_>) -> Vec<File> {
    let sources = intake.tree.sources().filter(|(source, shape)| {
        matches!(shape, Shape::Yaml | Shape::Lines | Shape::Document)
            && source.text.len() <= MAX_BYTES
            && source.text.contains("loop_wait")
            && !is_backup(source.name())
            && !contains_any(&source.path, &["vars/", "defaults/"])
    });
    let files = sources.map(|(source, _)| File::read_as(&FORMAT, &source));
    let is_stored = |file: &File| {
        let has = |key: &str| file.root.get(key).is_some();
        file.problems.is_empty()
            && has("ttl")
            && has("loop_wait")
            && !has("scope")
            && !has("restapi")
    };
    files.filter(is_stored).collect()
}

fn host(file: &File) -> &str {
    &file.root.place.source.host
}

fn scope(file: &File) -> Option<String> {
    file.root.text("scope").map(str::to_owned)
}

/// Gives the members of each scope what was saved on one of their hosts, or anywhere if there is one scope.
pub(super) fn apply(intake: &mut Intake<'_>) {
    let members = intake.of(FORMAT.name);
    let scopes = BTreeSet::from_iter(members.clone().filter_map(scope));
    if scopes.is_empty() {
        return;
    }
    let by_host = BTreeMap::from_iter(members.filter_map(|file| Some((host(file), scope(file)?))));
    let mut by_scope: BTreeMap<String, Vec<File>> = BTreeMap::new();
    for file in saved(intake) {
        let own = by_host.get(host(&file)).filter(|_| !host(&file).is_empty());
        if let Some(scope) = own.or(scopes.first().filter(|_| scopes.len() == 1)) {
            by_scope.entry(scope.clone()).or_default().push(file);
        }
    }
    let mut read = BTreeMap::new();
    for member in intake
        .files
        .iter_mut()
        .filter(|file| file.format.name == FORMAT.name)
    {
        let Some(all) = scope(member).and_then(|scope| by_scope.get(&scope)) else {
            continue;
        };
        let own = all.iter().find(|file| host(file) == host(member));
        let mut stored = own.unwrap_or(&all[0]).on_host(host(member)).root;
        read.insert(
            stored.place.source.path.clone(),
            File::derived(&STORED, &stored.place, Vec::new()),
        );
        stored.key = "dcs".to_owned();
        match member
            .root
            .items
            .iter_mut()
            .rfind(|one| one.is("bootstrap"))
        {
            Some(section) => {
                section.items.retain(|one| !one.is("dcs"));
                section.items.push(stored);
            }
            None => member
                .root
                .items
                .push(Item::at("bootstrap", "", &stored.place).with(vec![stored])),
        }
    }
    intake.files.extend(read.into_values());
}
