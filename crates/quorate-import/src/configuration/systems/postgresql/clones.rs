//! Standbys outside containers that only a `pg_basebackup` command shows.

use super::container::base_backup;
use crate::configuration::formats::postgresql::{CLONE, SERVER};
use crate::configuration::intake::{Intake, is_in_etc};
use crate::configuration::machines::is_self;
use crate::configuration::site::File;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::{Shape, contains_any, is_among};
use crate::configuration::systems::launch;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Parts of the names of scripts that run after a failure, or take backups.
const OPERATIONS: [&str; 7] = [
    "fail", "rejoin", "follow", "recover", "switch", "restore", "backup",
];

/// The standby that a playbook or provisioner creates on a host.
pub(super) fn provisioned(script: &Arc<Source>) -> Option<File> {
    script.is_generated().then(|| read(script))?
}

/// The first standby that any script or README creates.
fn anywhere(intake: &Intake<'_>) -> Option<File> {
    let mut sources = intake
        .tree
        .sources()
        .filter(|(one, _)| one.text.contains("pg_basebackup"));
    sources.find_map(|(source, shape)| match shape {
        Shape::Script => read(&source),
        _ if source.is_readme() => {
            let lines = source.text.lines().map(|line| {
                if line.contains("pg_basebackup -") {
                    line
                } else {
                    ""
                }
            });
            read(&Source::new(
                &source.host,
                &source.path,
                Vec::from_iter(lines).join("\n"),
            ))
        }
        _ => None,
    })
}

fn read(script: &Arc<Source>) -> Option<File> {
    if is_in_etc(&script.path) || contains_any(script.name(), &OPERATIONS) {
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
    let mut clones = intake.take(CLONE.name);
    let servers = Vec::from_iter(intake.of(SERVER.name));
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
    let loose = servers
        .iter()
        .filter(|file| intake.is_unassigned(file))
        .count();
    let is_alone = |file: &File| is_among(file.format.name, "postgresql hosts systemd sysctl");
    if clones.is_empty() && loose == servers.len() && loose < 2 && intake.files.iter().all(is_alone)
    {
        clones.extend(anywhere(intake));
        intake.assume_about_files("script-hosts", clones.iter().map(File::path));
    } else if loose > 0 && loose == servers.len() {
        return;
    }
    let mut hosts = BTreeSet::new();
    clones.retain_mut(|file| {
        file.format = &SERVER;
        !file.root.is_in_container && hosts.insert(file.root.place.source.host.clone())
    });
    intake.files.extend(clones);
}
