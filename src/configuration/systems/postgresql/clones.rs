//! Standbys outside containers that only a `pg_basebackup` command shows.

use super::container::base_backup;
use crate::configuration::formats::postgresql::{CLONE, SERVER};
use crate::configuration::intake::{Intake, is_in_etc, label};
use crate::configuration::machines::is_self;
use crate::configuration::site::File;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::is_among;
use crate::configuration::systems::launch;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Parts of the names of scripts that run after a failure, or take backups.
const OPERATIONS: [&str; 7] = [
    "fail", "rejoin", "follow", "recover", "switch", "restore", "backup",
];

/// The standby that a script creates.
pub(super) fn read(script: &Arc<Source>) -> Option<File> {
    if is_in_etc(&script.path) || OPERATIONS.iter().any(|word| script.name().contains(word)) {
        return None;
    }
    let makes_standby = |word: &str| {
        word == "--write-recovery-conf"
            || word.starts_with('-') && word.len() < 6 && word.contains('R')
    };
    let has_signal = script.text.contains("standby.signal");
    let commands = launch::script_commands(script, &["pg_basebackup"]);
    let mut items = commands
        .iter()
        .filter(|words| has_signal || words.iter().any(|one| one.words().any(makes_standby)))
        .map(|words| base_backup(words, None))
        .find(|items| !items.is_empty())?;
    let source = items[0].connection("host").filter(|host| !is_self(host))?;
    if source.is_empty() || source.contains(['$', '{', '<']) {
        items[0].value = "host=primary".to_owned();
    }
    for item in &mut items {
        // The line may have a password.
        item.place = script.unquoted(item.place.line());
    }
    launch::setup_file(&CLONE, items).pop()
}

/// Keeps these standbys unless files, containers or a cluster manager say more.
pub(super) fn refine(intake: &mut Intake<'_>) {
    let mut clones = Vec::from_iter(
        intake
            .files
            .extract_if(.., |file| file.format.name == CLONE.name),
    );
    let servers = Vec::from_iter(
        intake
            .files
            .iter()
            .filter(|file| file.format.name == SERVER.name),
    );
    let is_managed = |file: &File| {
        is_among(file.format.name, "patroni repmgr") || file.root.get("primitive").is_some()
    };
    if intake.files.iter().any(is_managed)
        || servers
            .iter()
            .any(|file| file.root.is_in_container || file.root.get("primary_conninfo").is_some())
    {
        return;
    }
    let is_loose = |file: &File| intake.is_unassigned(file);
    let is_placed = servers.is_empty() || !servers.iter().all(|file| is_loose(file));
    let is_only = servers.len() < 2
        && servers.iter().all(|file| is_loose(file))
        && clones.iter().all(is_loose)
        && !intake
            .files
            .iter()
            .any(|file| is_among(file.format.name, "compose pgpool haproxy"));
    let mut hosts = BTreeSet::new();
    clones.retain_mut(|file| {
        file.format = &SERVER;
        let is_usable = if is_loose(file) { is_only } else { is_placed };
        is_usable && !file.root.is_in_container && hosts.insert(file.root.place.source.host.clone())
    });
    if is_only {
        intake.assume_about_all(
            "script-hosts",
            clones.iter().map(|file| label(file.path())).collect(),
        );
    }
    intake.files.extend(clones);
}
