//! The files of a cluster between discovery and the site, while each is assigned to its host.

use super::assumption::Assumption;
use super::declared::Declared;
use super::file::File;
use super::hints::Hints;
use super::item::Item;
use super::source::{Source, file_name};
use super::syntax::shape::{Shape, is_among};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// An assumption names this many things, and counts the others.
const MAX_NAMED: usize = 5;
/// Parts of file names that are no parts of domains.
const SUFFIXES: &str = "auto bak base bash cf cfg cnf conf dist env erb example hcl ini j2 jinja jinja2 js json md old orig properties \
    res sample service sh sql template tf tmpl toml tpl txt xml yaml yml";

/// All files below the given paths, also those in no known format. Nothing outside it is read.
#[derive(Clone)]
pub struct Tree<'a> {
    /// Each path, with the host that its folder suggests.
    pub hosts: BTreeMap<String, String>,
    /// The paths that were skipped, such as binary files.
    pub unreadable: Vec<String>,
    pub load: &'a dyn Fn(&str) -> Option<String>,
    /// Many steps go through all files, and a shape takes longer to find than a file to read.
    pub shapes: RefCell<BTreeMap<String, Shape>>,
}

impl Tree<'_> {
    /// Reads all its files, one at a time.
    pub fn sources(&self) -> impl Iterator<Item = (Arc<Source>, Shape)> {
        self.hosts.iter().filter_map(|(path, host)| {
            let source = self.read(host, path)?;
            let shape = *self
                .shapes
                .borrow_mut()
                .entry(path.clone())
                .or_insert_with(|| source.shape());
            Some((source, shape))
        })
    }

    /// The paths that begin with a text, in alphabetical order.
    pub fn starting_with(&self, prefix: &str) -> impl Iterator<Item = &String> {
        let paths = self.hosts.range(prefix.to_owned()..).map(|(path, _)| path);
        paths.take_while(move |path| path.starts_with(prefix))
    }

    /// The text of one of its files, as a file of `host`.
    pub fn read(&self, host: &str, path: &str) -> Option<Arc<Source>> {
        self.hosts.get(path)?;
        Some(Source::new(host, path, (self.load)(path)?))
    }
}

/// What the steps of [`assemble`](super::assemble) work on.
pub(crate) struct Intake<'a> {
    /// The files outside Helm charts.
    pub tree: &'a Tree<'a>,
    pub with_charts: &'a Tree<'a>,
    pub hints: &'a Hints,
    /// The recognised files. Each belongs to the host of its root's source.
    pub files: Vec<File>,
    /// Files that no container is given, although one runs their daemon.
    pub left_out: Vec<File>,
    pub assumptions: Vec<Assumption>,
    pub declared: Declared,
    /// The machines of the Vagrantfile: items with their name, and their address as the value.
    pub guests: Vec<Item>,
    /// The hosts of the inventory likewise, with an item `group` for each of their groups.
    pub inventory: Vec<Item>,
}

impl Intake<'_> {
    /// The files of a format.
    pub fn of<'s>(&'s self, format: &'s str) -> impl Iterator<Item = &'s File> + Clone {
        self.files
            .iter()
            .filter(move |file| file.format.name == format)
    }

    /// Whether there is a file of this format.
    pub fn has(&self, format: &str) -> bool {
        self.of(format).next().is_some()
    }

    /// Removes the files of a format.
    pub fn take(&mut self, format: &str) -> Vec<File> {
        self.files
            .extract_if(.., |file| file.format.name == format)
            .collect()
    }

    /// Whether only its folder suggests the host of a file.
    pub fn is_unassigned(&self, file: &File) -> bool {
        let host = &file.root.place.source.host;
        self.tree.hosts.get(file.path()) == Some(host)
            && !self.hints.named_hosts.contains(host)
            && !file.root.is_in_container
    }

    /// Records one assumption about the files with these paths, if there are any.
    pub fn assume_about_files(
        &mut self,
        key: &'static str,
        paths: impl IntoIterator<Item = impl AsRef<str>>,
    ) {
        let labels = paths.into_iter().map(|path| label(path.as_ref()));
        self.assume_about_all(key, labels.collect());
    }

    /// Records one assumption about all of these, if there are any.
    pub fn assume_about_all(&mut self, key: &'static str, names: BTreeSet<String>) {
        if !names.is_empty() {
            self.assume_about(key, abridged(names));
        }
    }

    /// Records an assumption that names something.
    pub fn assume_about(&mut self, key: &'static str, about: impl ToString) {
        let about = about.to_string();
        self.assumptions.push(Assumption { key, about });
    }
}

/// The first names, and the number of the others.
pub(super) fn abridged(names: BTreeSet<String>) -> String {
    let more = names.len().saturating_sub(MAX_NAMED);
    let mut shown = Vec::from_iter(names.into_iter().take(MAX_NAMED));
    shown.extend((more > 0).then(|| format!("+{more}")));
    shown.join(", ")
}

/// The folder of a file; empty if its path names none.
pub(crate) fn folder(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(folder, _)| folder)
}

/// A path relative to a folder, spelt as in the [`Tree`].
pub(crate) fn joined(folder: &str, relative: &str) -> String {
    let mut parts: Vec<&str> = folder.split_terminator('/').collect();
    for part in relative.split('/') {
        match part {
            "" | "." => {}
            ".." if parts
                .last()
                .is_some_and(|last| !["", ".", ".."].contains(last)) =>
            {
                _ = parts.pop()
            }
            part => parts.push(part),
        }
    }
    parts.join("/")
}

/// Whether a file is in a copy of a host's /etc, where it has the path at which its daemon finds it.
pub(crate) fn is_in_etc(path: &str) -> bool {
    folder(path).split('/').any(|part| part == "etc")
}

/// The name of a file for an assumption, with `*` for what may be an address or a domain.
pub(crate) fn label(path: &str) -> String {
    let mut parts = Vec::from_iter(file_name(path).split('.'));
    for part in parts
        .iter_mut()
        .skip(1)
        .filter(|part| !is_among(part, SUFFIXES))
    {
        *part = "*";
    }
    parts.dedup();
    parts.join(".")
}
