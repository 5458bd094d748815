//! Replaces include directives by the settings of the files that they name. A directive that stays in
//! a file is one that could not be followed.

use super::file::File;
use super::formats::{FORMATS, Format, plain};
use super::intake::{Intake, Tree, folder, is_in_etc, joined, label};
use super::item::Item;
use super::source::{Problem, Source};
use super::syntax::flags;
use super::systems;
use crate::data::import::{self, Include};
use glob::{MatchOptions, Pattern};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Limits on the nesting of includes, and on their total number and size.
const MAX_DEPTH: usize = 10;
const MAX_INCLUDES: usize = 10_000;
const MAX_BYTES: usize = 16 << 20;
/// What an included setting counts as besides its text, since it takes that much memory.
const ITEM_BYTES: usize = 256;
/// A longer path, or one with more wildcards, is not looked for.
const MAX_PATH: usize = 256;
const MAX_WILDCARDS: usize = 4;

/// Follows the includes of all files, and removes the files that are only parts of others.
pub(super) fn follow(intake: &mut Intake<'_>) {
    let mut reader = Reader {
        tree: intake.tree,
        open: Vec::new(),
        included: BTreeSet::new(),
        folders: BTreeSet::new(),
        problems: Vec::new(),
        count: 0,
        bytes: 0,
    };
    for file in &mut intake.files {
        // Of files that include each other, the first one stays.
        if !reader.included.contains(file.path()) {
            reader.file(file);
        }
    }
    let (parts, whole): (Vec<File>, Vec<File>) = (std::mem::take(&mut intake.files).into_iter())
        .partition(|file| reader.included.contains(file.path()));
    let instances: Vec<File> = parts
        .into_iter()
        .filter(|part| runs_by_itself(part, &whole))
        .collect();
    for file in whole {
        let place = (file.format.name, folder(file.path()).to_owned());
        match reader.folders.contains(&place) && !reader.is_exhausted() {
            true => intake.assume_about("include-passes-over", label(file.path())),
            false => intake.files.push(file),
        }
    }
    intake.files.extend(instances);
    if reader.is_exhausted() {
        intake.assume_about("include-limit", MAX_INCLUDES);
    }
}

/// Whether an included file is an instance too: other files refer to a port that only it has.
fn runs_by_itself(part: &File, others: &[File]) -> bool {
    let Some(port) = part.root.text("port").filter(|_| part.format.apart) else {
        return false;
    };
    let others = || {
        others
            .iter()
            .filter(|file| file.format.name == part.format.name)
    };
    others().all(|file| file.root.text("port") != Some(port))
        && (others().flat_map(|file| &file.root.items))
            .any(|item| item.words().nth(1) == Some(port))
}

/// Removes a file that a container mounts only because another of its files includes it.
pub(super) fn remove_mounted_parts(intake: &mut Intake<'_>) {
    let key = |file: &File, path: &str| {
        (
            file.root.place.source.host.clone(),
            file.format.name,
            path.to_owned(),
        )
    };
    let is_mounted = |file: &&File| {
        !file.root.is_from_variable
            && intake.tree.hosts.get(file.path()) != Some(&file.root.place.source.host)
    };
    let mut parts = BTreeSet::new();
    for file in intake.files.iter().filter(is_mounted) {
        file.root.walk(&mut |_, item| {
            if item.place.source.path != file.path() {
                parts.insert(key(file, &item.place.source.path));
            }
        });
    }
    intake
        .files
        .retain(|file| file.root.is_from_variable || !parts.contains(&key(file, file.path())));
}

/// Records a guess for each include that is missing, once all files have their hosts.
pub(super) fn report_missing(intake: &mut Intake<'_>) {
    let mut counts: BTreeMap<(&str, &str), usize> = BTreeMap::new();
    for file in &intake.files {
        *counts
            .entry((&file.root.place.source.host, file.format.name))
            .or_default() += 1;
    }
    let mut lacking = BTreeSet::new();
    for file in &intake.files {
        let source = &file.root.place.source;
        let rule = import::include(file.format.name);
        let is_copy = is_in_etc(file.path());
        // A container or a playbook may install the other file under the name that is included.
        let has_parts =
            !is_copy && !file.format.apart && counts[&(source.host.as_str(), file.format.name)] > 1;
        let lacks_settings = |format: &&Format| {
            source.name().starts_with(format.name)
                && !counts.keys().any(|(_, name)| *name == format.name)
        };
        file.root.walk(&mut |_, item| {
            let may_be_empty = is_copy && item.value.contains('*');
            let is_missing = match rule {
                Some(rule) => is_one_of(item, &rule.files) && !has_parts && !may_be_empty,
                None => {
                    item.is("EnvironmentFile")
                        && !item.value.starts_with('-')
                        && FORMATS.iter().any(lacks_settings)
                }
            };
            if is_missing {
                lacking.insert(format!(
                    "{}:{}",
                    label(&item.place.source.path),
                    item.place.line()
                ));
            }
        });
    }
    intake.assume_about_all("include-missing", lacking);
}

/// Whether a file has an include at its top level that could not be followed.
pub(super) fn lacks_part(file: &File) -> bool {
    import::include(file.format.name).is_some_and(|rule| {
        file.root
            .items
            .iter()
            .any(|item| is_one_of(item, &rule.files) && !item.value.contains('*'))
    })
}

fn is_one_of(item: &Item, keys: &[String]) -> bool {
    keys.iter().any(|key| item.is(key))
}

struct Reader<'a> {
    tree: &'a Tree<'a>,
    /// The files that are being read, the outermost first.
    open: Vec<String>,
    included: BTreeSet<String>,
    /// Folders of which a daemon reads only the files with a certain suffix, with its format.
    folders: BTreeSet<(&'static str, String)>,
    problems: Vec<Problem>,
    count: usize,
    bytes: usize,
}

impl Reader<'_> {
    fn is_exhausted(&self) -> bool {
        self.count > MAX_INCLUDES || self.bytes > MAX_BYTES
    }

    fn load(&mut self, host: &str, path: &str) -> Option<Arc<Source>> {
        if self.is_exhausted() {
            return None;
        }
        let source = self.tree.read(host, path)?;
        self.count += 1;
        self.bytes += source.text.len();
        Some(source)
    }

    fn file(&mut self, file: &mut File) {
        if file.format.name == "systemd" {
            file.root
                .items
                .iter_mut()
                .for_each(|section| self.environment(section));
        }
        let Some(rule) = import::include(file.format.name) else {
            return;
        };
        self.open = vec![file.path().to_owned()];
        let before = self.count;
        self.splice(&mut file.root.items, file.format, rule);
        let source = &file.root.place.source;
        if let Some(pattern) = rule.implied.get(source.name()) {
            let more = self.read(source, pattern, file.format, rule);
            file.root.items.extend(more.into_iter().flatten());
        }
        file.problems.append(&mut self.problems);
        if rule.sections && self.count > before {
            file.root.items = merged(std::mem::take(&mut file.root.items));
        }
        let variant = FORMATS
            .into_iter()
            .find(|one| Some(one.name) == rule.variant.as_deref());
        if let Some(format) =
            variant.filter(|one| self.count > before && file.root.get(one.name).is_some())
        {
            file.format = format;
            format.mark_times(&mut file.root.items);
        }
    }

    fn splice(&mut self, items: &mut Vec<Item>, format: &'static Format, rule: &Include) {
        for mut item in std::mem::take(items) {
            let pattern = if is_one_of(&item, &rule.files) || is_one_of(&item, &rule.optional) {
                Some(item.value.clone())
            } else {
                let names = rule.folders.get(&item.key);
                names.map(|names| format!("{}/{names}", item.value.trim_end_matches('/')))
            };
            match pattern.and_then(|pattern| self.read(&item.place.source, &pattern, format, rule))
            {
                Some(included) => items.extend(included.into_iter().map(|mut one| {
                    one.only = one.only.take().or_else(|| item.only.clone());
                    one
                })),
                None => {
                    self.splice(&mut item.items, format, rule);
                    items.push(item);
                }
            }
        }
    }

    /// The settings of the files that a pattern names; none if they cannot all be read.
    fn read(
        &mut self,
        from: &Source,
        pattern: &str,
        format: &'static Format,
        rule: &Include,
    ) -> Option<Vec<Item>> {
        let paths = self.resolve(from, pattern)?;
        if self.open.len() > MAX_DEPTH || paths.iter().any(|path| self.open.contains(path)) {
            return None;
        }
        let files = paths
            .iter()
            .map(|path| Some(File::read_as(format, &self.load(&from.host, path)?)));
        let files: Vec<File> = files.collect::<Option<_>>()?;
        if !is_in_etc(&from.path) {
            // A repository may keep the files of all members in the folder that each of them includes.
            if BTreeSet::from_iter(files.iter().filter_map(systems::instance)).len() > 1 {
                return None;
            }
        } else if pattern.contains('*') && folder(&paths[0]) != folder(&self.open[0]) {
            self.folders
                .insert((format.name, folder(&paths[0]).to_owned()));
        }
        let mut items = Vec::new();
        for mut file in files {
            self.bytes += ITEM_BYTES * file.root.count_inside();
            self.open.push(file.path().to_owned());
            self.splice(&mut file.root.items, format, rule);
            self.included.extend(self.open.pop());
            self.problems.append(&mut file.problems);
            items.append(&mut file.root.items);
        }
        Some(items)
    }

    /// Finds a path of the host in the tree. A repository seldom has its first folders, so the longest
    /// end of it counts that exists beside or above the including file.
    fn resolve(&mut self, from: &Source, pattern: &str) -> Option<Vec<String>> {
        self.count += 1;
        if self.is_exhausted()
            || pattern.len() > MAX_PATH
            || pattern.matches('*').count() > MAX_WILDCARDS
        {
            return None;
        }
        let owner = self.tree.hosts.get(&from.path)?;
        let own = folder(&from.path);
        if !pattern.starts_with('/') {
            // Some daemons look in their working directory, which no file names.
            let above = (!is_in_etc(&from.path) && !pattern.contains('*')).then(|| folder(own));
            let mut bases = std::iter::once(own)
                .chain(self.open.first().map(|path| folder(path)))
                .chain(above);
            return bases.find_map(|base| self.matching(base, pattern));
        }
        let ends = pattern.match_indices('/').map(|(at, _)| &pattern[at + 1..]);
        let mut ends = ends.filter(|end| end.contains('/') || !end.contains('*'));
        let is_own = |path: &String| {
            *path != from.path && (!is_in_etc(&from.path) || self.tree.hosts[path] == *owner)
        };
        ends.find_map(|end| {
            let above = from
                .path
                .rmatch_indices('/')
                .map(|(at, _)| &from.path[..at.max(1)]);
            (above
                .chain([""])
                .filter_map(|base| self.matching(base, end)))
            .find(|paths| paths.iter().all(is_own))
        })
    }

    /// The files below a folder that match a pattern, in alphabetical order.
    fn matching(&self, base: &str, pattern: &str) -> Option<Vec<String>> {
        let whole = joined(base, pattern);
        if self.tree.hosts.contains_key(&whole) {
            return Some(vec![whole]);
        }
        let prefix = &whole[..whole.find(['*', '?', '['])?];
        let pattern = Pattern::new(&joined(&Pattern::escape(base), pattern)).ok()?;
        let options = MatchOptions {
            case_sensitive: true,
            require_literal_separator: true,
            require_literal_leading_dot: true,
        };
        let paths = self
            .tree
            .starting_with(prefix)
            .filter(|path| pattern.matches_with(path, options));
        Some(paths.cloned().collect::<Vec<_>>()).filter(|paths| !paths.is_empty())
    }

    /// Reads the environment files of a unit, and expands their variables in its command.
    fn environment(&mut self, section: &mut Item) {
        let mut variables = BTreeMap::new();
        for item in section
            .items
            .iter_mut()
            .filter(|item| item.is("EnvironmentFile"))
        {
            let from = Arc::clone(&item.place.source);
            self.open.clear();
            let paths = self.resolve(&from, item.value.trim_start_matches('-'));
            for path in paths.into_iter().flatten() {
                let Some(source) = self.load(&from.host, &path) else {
                    continue;
                };
                let (settings, _) = plain::environment(&source);
                variables.extend(settings.iter().map(|one| (one.key.clone(), one.clone())));
                "Environment".clone_into(&mut item.key);
                item.value.clear();
                // A file in a daemon's format is already among the files.
                if File::read(&source).is_none() {
                    item.items.extend(settings);
                }
            }
        }
        for start in section.items.iter_mut().filter(|item| item.is("ExecStart")) {
            for flag in &mut start.items {
                let mut parts = flag.value.split("${");
                let mut value = parts.next().unwrap_or_default().to_owned();
                for part in parts {
                    let known = part
                        .split_once('}')
                        .and_then(|(name, rest)| Some((variables.get(name)?, rest)));
                    match known.filter(|_| !self.is_exhausted()) {
                        Some((variable, rest)) => {
                            self.bytes += variable.value.len();
                            value.extend([variable.value.as_str(), rest]);
                        }
                        None => value.extend(["${", part]),
                    }
                }
                flag.value = value;
            }
            // `$NAME` as a word of its own is split into arguments.
            let words = start.value.split_whitespace();
            for list in words.filter_map(|word| variables.remove(word.strip_prefix('$')?)) {
                let flags = flags::of(&list.value).into_iter();
                start
                    .items
                    .extend(flags.map(|flag| Item::at(flag.key, flag.value, &list.place)));
            }
        }
    }
}

/// Moves the sections that were included inside a section to the top level, and resumes it after them.
fn hoist(mut section: Item, into: &mut Vec<Item>) {
    let items = std::mem::take(&mut section.items);
    let is_section = |item: &Item| item.place.text().starts_with('[');
    let mut settings = Vec::new();
    for item in items {
        if is_section(&item) {
            into.push(section.clone().with(std::mem::take(&mut settings)));
            hoist(item, into);
        } else {
            settings.push(item);
        }
    }
    into.push(section.with(settings));
}

/// Joins the sections that have one key and name.
fn merged(items: Vec<Item>) -> Vec<Item> {
    let mut flat = Vec::new();
    items.into_iter().for_each(|item| hoist(item, &mut flat));
    let mut result: Vec<Item> = Vec::new();
    let mut sections: BTreeMap<(String, String), usize> = BTreeMap::new();
    for item in flat {
        let index = match item.value.is_empty() {
            true => *sections
                .entry((item.key.clone(), item.name.clone()))
                .or_insert(result.len()),
            false => result.len(),
        };
        match result.get_mut(index) {
            Some(section) => section.items.extend(item.items),
            None => result.push(item),
        }
    }
    result
}
