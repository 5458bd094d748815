//! The sections that rules name in `at`. Each is found and converted once, however many rules ask.

use super::context;
use crate::configuration::item::Item;
use crate::configuration::site::{ClusterConfig, File};
use crate::configuration::syntax::statements::CUT_OFF;
use crate::configuration::systems::inherited;
use minijinja::Value;
use std::cell::OnceCell;
use std::collections::BTreeSet;

pub(super) struct Section<'a> {
    file: &'a File,
    pub item: &'a Item,
    /// The entries of `at` that select it.
    selectors: Vec<&'a str>,
    table: OnceCell<Value>,
    peers: OnceCell<Value>,
}

impl<'a> Section<'a> {
    /// All complete sections that one of the selectors names, in the order of the files.
    pub fn all(files: &[&'a File], selectors: &BTreeSet<&'a str>) -> Vec<Section<'a>> {
        let mut found = Vec::new();
        for file in files {
            file.root.walk(&mut |path, item| {
                let fitting = selectors.iter().filter(|at| selects(at, path, item));
                let selectors = Vec::from_iter(fitting.copied());
                if !selectors.is_empty() && (item.key.is_empty() || !is_cut_off(files, item)) {
                    found.push(Section {
                        file,
                        item,
                        selectors,
                        table: OnceCell::new(),
                        peers: OnceCell::new(),
                    });
                }
            });
        }
        found
    }

    /// All settings of an instance as one section, for the rules without `at`.
    pub fn whole(files: &[&'a File], item: &'a Item, table: Value) -> Option<Section<'a>> {
        (item.key.is_empty() || !is_cut_off(files, item)).then(|| Section {
            file: files[0],
            item,
            selectors: Vec::new(),
            table: table.into(),
            peers: OnceCell::new(),
        })
    }

    pub fn is_selected(&self, at: &[String]) -> bool {
        match at.is_empty() {
            true => self.selectors.is_empty(),
            false => at.iter().any(|one| self.selectors.contains(&one.as_str())),
        }
    }

    /// Its settings with those that it inherits.
    pub fn table(&self) -> Value {
        let File { format, root, .. } = self.file;
        let table = || context::table(&inherited(format.name, &root.items, self.item)).into();
        self.table.get_or_init(table).clone()
    }

    /// The same section on the other hosts.
    pub fn peers(&self, site: &ClusterConfig) -> Value {
        let peers = || context::peers(site, self.file.format.name, self.item).into();
        self.peers.get_or_init(peers).clone()
    }
}

/// `services.*` selects what is inside `services`, whatever its name.
fn selects(selector: &str, path: &str, item: &Item) -> bool {
    match selector.strip_suffix('*') {
        Some(above) => item.key.is_empty() && path.strip_prefix(above) == Some(&item.name),
        None => item.is(selector),
    }
}

/// Whether the file ends inside this section, so that its content is not known.
fn is_cut_off(files: &[&File], section: &Item) -> bool {
    let problems = files.iter().flat_map(|file| &file.problems);
    problems
        .filter(|problem| problem.message == CUT_OFF)
        .any(|problem| {
            let mut end = section.place.span.end;
            section.walk(&mut |_, item| end = end.max(item.place.span.end));
            let is_here = problem.place.source.path == section.place.source.path;
            is_here && (section.place.span.start..=end).contains(&problem.place.span.start)
        })
}
