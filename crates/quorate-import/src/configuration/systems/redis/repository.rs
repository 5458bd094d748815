//! How scripts start servers and Sentinels, and which of their files are templates.

use super::container::{PROGRAMS, server_settings};
use super::{instances, script};
use crate::configuration::formats::redis::{REDIS, SENTINEL};
use crate::configuration::intake::{Intake, folder, label};
use crate::configuration::item::Item;
use crate::configuration::machines::port_of;
use crate::configuration::site::File;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::Shape;
use crate::configuration::syntax::tokens;
use crate::configuration::systems::loose::Daemon;
use std::collections::BTreeSet;

const SERVER: Daemon = Daemon {
    format: &REDIS,
    programs: &PROGRAMS,
    default_port: "6379",
    options: |words| options(words, false),
    is_spare,
};

pub fn refine(intake: &mut Intake<'_>) {
    SERVER.refine(intake);
    let sentinel = Daemon {
        format: &SENTINEL,
        default_port: "26379",
        options: |words| options(words, true),
        ..SERVER
    };
    sentinel.refine(intake);
    add_documented_creation(intake);
}

/// If nothing lists the members of a cluster, takes the first command in any document that fits their ports.
fn add_documented_creation(intake: &mut Intake<'_>) {
    let roots = intake.files.iter().map(|file| &file.root);
    let members = roots.filter(|root| {
        !root.is_in_container && root.get("cluster-enabled").is_some_and(Item::is_on)
    });
    let ports = BTreeSet::from_iter(members.filter_map(instances::port));
    let has_list =
        |file: &File| file.format.name == "cluster-nodes" || file.root.get("create").is_some();
    if ports.is_empty() || intake.files.iter().any(has_list) {
        return;
    }
    let fits = |create: &Item| {
        create.all("node").count() > 2
            && create
                .all("node")
                .all(|node| port_of(&node.value).is_some_and(|port| ports.contains(&port)))
    };
    let documents = intake
        .tree
        .sources()
        .filter(|(_, shape)| *shape == Shape::Document);
    let found = documents
        .flat_map(|(one, _)| {
            script::read(&Source::new(
                &one.host,
                &one.path,
                creation_lines(&one.text),
            ))
        })
        .find_map(|mut file| {
            file.root.items = vec![
                std::mem::take(&mut file.root.items)
                    .into_iter()
                    .find(fits)?,
            ];
            Some(file)
        });
    if let Some(file) = found {
        intake.assume_about("commands-in-document", label(file.path()));
        intake.files.push(file);
    }
}

/// A document with empty lines in place of all but its `--cluster create` commands.
fn creation_lines(document: &str) -> String {
    let mut text = String::new();
    for line in document.lines() {
        if line.contains("--cluster create") || text.ends_with("\\\n") {
            text.push_str(line.trim_matches(['`', '$', ' ']));
        }
        text.push('\n');
    }
    text
}

fn options(words: &[Item], of_sentinel: bool) -> Option<Vec<Item>> {
    let has = |flag: &str| words.iter().any(|word| word.value == flag);
    let is_sentinel = has("--sentinel") || words[0].value.ends_with("-sentinel");
    // A variable may be a file, which has the port.
    let is_unknown = words
        .get(1)
        .is_some_and(|word| word.value.starts_with(['$', '%']) && !word.value.contains('.'));
    (is_sentinel == of_sentinel && !is_unknown && !has("--version") && !has("-v"))
        .then(|| server_settings(&tokens::of_words(words)))
}

/// Whether a file has the name that the distribution gives it.
pub fn is_stock(root: &Item) -> bool {
    [
        "redis.conf",
        "valkey.conf",
        "sentinel.conf",
        "redis.windows.conf",
        "redis.windows-service.conf",
    ]
    .contains(&root.place.source.name())
}

/// The original of a copy, beside or below it, that is named after its port.
fn is_spare(file: &File, twin: &File) -> bool {
    let below = twin.path().strip_prefix(folder(file.path()));
    is_stock(&file.root)
        && below
            .zip(twin.root.text("port"))
            .is_some_and(|(path, port)| path.contains(port))
}
