//! Containers that a playbook starts. With one on each of several hosts, they are daemons of those hosts.

use super::data;
use crate::configuration::compose::daemon_files;
use crate::configuration::file::File;
use crate::configuration::formats::compose::document;
use serde_json::Value;
use std::collections::BTreeSet;

/// Arguments of `docker_container` and `podman_container`, with their keys in a Compose file.
const KEYS: [(&str, &str); 10] = [
    ("image", "image"),
    ("env", "environment"),
    ("command", "command"),
    ("entrypoint", "entrypoint"),
    ("hostname", "hostname"),
    ("network_mode", "network_mode"),
    ("ports", "ports"),
    ("published_ports", "ports"),
    ("volumes", "volumes"),
    ("restart_policy", "restart"),
];

/// The lines of a Compose service that does the same as such a task.
pub(super) fn service(arguments: &Value) -> Option<String> {
    let stays = arguments["state"] != "absent"
        && arguments["state"] != "stopped"
        && arguments["detach"] != false;
    arguments.get("image").filter(|_| stays)?;
    let lines = KEYS
        .iter()
        .filter_map(|(given, key)| Some(format!("\n    {key}: {}", arguments.get(given)?)));
    Some(format!(
        "  {}:{}",
        data::text(arguments.get("name")?),
        String::from_iter(lines)
    ))
}

/// The files of the daemons that a Compose file starts on its host. None if it needs further files
/// for its variables, or holds a whole cluster.
pub(super) fn daemons(project: &File) -> Option<Vec<File>> {
    let source = &project.root.place.source;
    if source.text.contains("${") || source.text.contains("env_file") {
        return None;
    }
    let (mut found, mut seen) = (Vec::new(), BTreeSet::new());
    let (top_level, _) = document(source);
    for service in &top_level.iter().find(|one| one.is("services"))?.items {
        let files = daemon_files(service, &[]).0;
        for format in BTreeSet::from_iter(files.iter().map(|file| file.format.name)) {
            seen.insert(format).then_some(())?;
        }
        found.extend(files.iter().map(|file| file.on_host(&source.host)));
    }
    Some(found)
}
