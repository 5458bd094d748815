//! How the plays run each named task and handler, for the audit.

use super::data;
use super::scope::Scope;
use crate::configuration::file::File;
use crate::configuration::syntax::shape::is_among;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The modules whose arguments rules look at.
const INSPECTED: &str = "file service systemd systemd_service shell command";

#[derive(Default)]
pub struct Run {
    /// Whether it runs on some host whatever the state of that host.
    pub is_unconditional: bool,
    /// The most hosts on which it runs at the same time.
    pub parallel: usize,
    /// Its arguments with their variables filled in.
    pub arguments: BTreeSet<String>,
}

#[derive(Default)]
pub struct Runs {
    /// By file and name. A handler is notified by its name alone, so its file is empty.
    tasks: BTreeMap<(String, String), Run>,
    /// The Compose files whose containers are imported as daemons of their hosts.
    pub projects: Vec<File>,
}

fn key(path: &str, name: &str) -> (String, String) {
    let name = name.to_lowercase().replace(['"', '\'', ' '], "");
    (path.to_owned(), name)
}

impl Runs {
    pub fn get(&self, path: &str, name: &str) -> Option<&Run> {
        let task = self.tasks.get(&key(path, name));
        task.or_else(|| self.tasks.get(&key("", name)))
    }

    /// Records a task, with one scope for each host and item. `is_serial`: its play takes hosts in turn.
    pub(super) fn add(&mut self, path: &str, task: &Value, scopes: &[Scope], is_serial: bool) {
        let certain = scopes.iter().filter(|scope| !scope.is_undecided);
        let hosts = BTreeSet::from_iter(certain.map(|scope| scope.host)).len();
        let parallel = if is_serial { 1 } else { hosts };
        for handler in data::list(&task["notify"]) {
            let run = self.tasks.entry(key("", &data::text(handler))).or_default();
            run.parallel = run.parallel.max(parallel);
        }
        let Some(name) = task["name"].as_str() else {
            return;
        };
        let run = self.tasks.entry(key(path, name)).or_default();
        run.parallel = run.parallel.max(parallel);
        run.is_unconditional |= scopes.iter().any(|scope| !scope.is_conditional);
        for (module, given) in data::entries(task) {
            if is_among(module.rsplit('.').next().unwrap_or_default(), INSPECTED) {
                let of_first = scopes.iter().filter(|one| one.host == scopes[0].host);
                let filled = of_first.filter_map(|scope| scope.data(given));
                run.arguments.extend(filled.map(|all| data::text(&all)));
            }
        }
    }
}
