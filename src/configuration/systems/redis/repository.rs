//! How scripts start servers and Sentinels, and which of their files are templates.

use super::container::{PROGRAMS, server_settings};
use crate::configuration::formats::redis::{REDIS, SENTINEL};
use crate::configuration::intake::{Intake, folder};
use crate::configuration::item::Item;
use crate::configuration::site::File;
use crate::configuration::syntax::tokens;
use crate::configuration::systems::loose::Daemon;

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
