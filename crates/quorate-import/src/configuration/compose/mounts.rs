//! The files that a container sees, and those of them that its daemon reads.

use super::image::Image;
use super::project::{Project, path_in, size};
use super::usage::Usage;
use crate::configuration::container::{Container, embedded, words_of};
use crate::configuration::edits::{self, Editor};
use crate::configuration::file::File;
use crate::configuration::formats;
use crate::configuration::intake::{Intake, folder};
use crate::configuration::item::Item;
use crate::configuration::secret::is_secret_key;
use crate::configuration::source::{Source, file_name};
use crate::configuration::syntax::shape::Shape;
use crate::configuration::syntax::variables::Substitution;
use crate::data::import;
use crate::sort::Sort;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The bytes that are read and copied for all containers together.
const MAX_BYTES: usize = 192 << 20;
/// Larger scripts are dumps of data.
const MAX_SCRIPT: usize = 256 << 10;
const TEMPLATES: [&str; 5] = [".template", ".tmpl", ".tpl", ".in", ".example"];
const CONFIGURATIONS: [&str; 9] = [
    ".conf",
    ".cnf",
    ".cfg",
    ".yml",
    ".yaml",
    ".properties",
    ".hcl",
    ".sh",
    ".js",
];
const SCRIPTS: [&str; 4] = [".sh", ".bash", ".sql", ".js"];

/// A file of the tree inside a container.
struct Entry<'a> {
    path: &'a str,
    target: String,
    /// Whether it is named itself, and not by its folder or a pattern.
    is_single: bool,
    is_built_in: bool,
    /// Whether it comes with the whole folder of the project.
    is_incidental: bool,
}

/// Hands out the files of the tree.
pub struct Mounts<'a> {
    intake: &'a Intake<'a>,
    recognised: BTreeMap<&'a str, Vec<&'a File>>,
    by_name: BTreeMap<&'a str, Vec<&'a str>>,
    texts: BTreeMap<&'a str, Option<Arc<Source>>>,
    /// The paths that some container can read.
    pub visible: BTreeSet<String>,
    /// The paths of files that a script edits in a way that is not known.
    pub doubtful: BTreeSet<String>,
    pub usage: Usage,
    room: usize,
    room_for_edits: usize,
}

impl<'a> Mounts<'a> {
    pub fn new(intake: &'a Intake<'a>) -> Mounts<'a> {
        let mut recognised: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for file in intake
            .files
            .iter()
            .filter(|file| file.format.name != "compose")
        {
            recognised.entry(file.path()).or_default().push(file);
        }
        let mut by_name: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for path in intake.tree.hosts.keys() {
            by_name
                .entry(file_name(path))
                .or_default()
                .push(path.as_str());
        }
        Mounts {
            intake,
            recognised,
            by_name,
            texts: BTreeMap::new(),
            visible: BTreeSet::new(),
            doubtful: BTreeSet::new(),
            usage: Usage::read(intake.tree),
            room: MAX_BYTES,
            room_for_edits: edits::MAX_BYTES,
        }
    }

    /// Counts bytes against the limit; false once it is reached.
    pub fn fits(&mut self, bytes: usize) -> bool {
        self.room = self.room.saturating_sub(bytes);
        self.room > 0
    }

    pub fn image(&mut self, service: &Item, all: &[Item]) -> Image {
        let spellings = ["Dockerfile", "DockerFile", "dockerfile", "Containerfile"];
        let dockerfiles = spellings.iter().filter_map(|name| self.by_name.get(name));
        let dockerfiles = Vec::from_iter(dockerfiles.flatten().copied());
        let image = super::image::of(self.intake.tree, &self.usage, &dockerfiles, service, all);
        self.fits(image.dockerfile.as_ref().map_or(0, |one| one.text.len()));
        image
    }

    fn text(&mut self, path: &'a str) -> Option<Arc<Source>> {
        let read = || {
            self.intake
                .tree
                .read("", path)
                .filter(|one| one.text.len() <= MAX_SCRIPT)
        };
        let source = self.texts.entry(path).or_insert_with(read).clone()?;
        self.fits(source.text.len()).then_some(source)
    }

    /// The path in the tree for the source of a mount. One that is absolute or has a variable is found
    /// by its end, if only one file fits best.
    fn locate(&self, item: &Item, from: &str) -> Option<String> {
        if !from.starts_with(['/', '~', '$']) {
            let path = from.contains(['.', '/']).then(|| path_in(item, from))?;
            if let Some((original, _)) = self.usage.copies.get(&path) {
                return Some(original.clone());
            }
            // The file systems of Windows and macOS ignore case.
            let alike = self
                .by_name
                .get(file_name(from))
                .into_iter()
                .flatten()
                .filter(|one| one.eq_ignore_ascii_case(&path));
            return Some(
                alike
                    .max_by_key(|one| **one == path)
                    .map_or(path.clone(), |one| (*one).to_owned()),
            );
        }
        let own = folder(&item.place.source.path);
        let fit = |path: &str| {
            let pairs = path.rsplit('/').zip(from.rsplit('/'));
            (
                pairs.take_while(|(a, b)| a == b).count(),
                path.starts_with(own),
            )
        };
        let Some(paths) = self.by_name.get(file_name(from)) else {
            let mut ends = from
                .match_indices('/')
                .map(|(at, _)| path_in(item, &from[at..]));
            return ends
                .find(|path| path != own && self.below(&format!("{path}/")).next().is_some());
        };
        let best = paths.iter().map(|path| fit(path)).max()?;
        let mut found = paths.iter().filter(|path| fit(path) == best);
        let first = found.next()?;
        found.next().is_none().then(|| (*first).to_owned())
    }

    fn below(&self, prefix: &str) -> impl Iterator<Item = &'a str> + use<'a> {
        let prefix = prefix.to_owned();
        let paths = self.intake.tree.hosts.range(prefix.clone()..);
        paths
            .map(|(path, _)| path.as_str())
            .take_while(move |path| path.starts_with(&prefix))
    }

    /// The files in a container. A later mount hides an earlier one at the same path.
    fn entries(&mut self, project: &Project, service: &Item, image: &Image) -> Vec<Entry<'a>> {
        let mut sources = image.copies.clone();
        sources.extend(
            image
                .dockerfile
                .iter()
                .map(|one| (one.path.clone(), "/".to_owned())),
        );
        let built_in = sources.len();
        for volume in service.all("volumes") {
            if let Some((from, to)) = ends(volume) {
                sources.extend(self.locate(volume, &from).map(|from| (from, to.to_owned())));
            }
        }
        for (definition, to) in configs(project, service) {
            let from = definition
                .get("file")
                .and_then(|file| self.locate(file, &file.value));
            sources.extend(from.map(|from| (from, to.to_owned())));
        }
        let mut found = BTreeMap::new();
        for (index, (from, to)) in sources.iter().enumerate() {
            let (start, pattern) = match from.find(['*', '?']) {
                Some(at) => (&from[..at], from.rsplit(['*', '?']).next()),
                None => (from.as_str(), None),
            };
            for path in self.below(start) {
                if !self.fits(path.len() + to.len()) {
                    break;
                }
                let (rest, directory) = (&path[start.len()..], to.trim_end_matches('/'));
                let target = match pattern {
                    Some(end) if rest.ends_with(end) => format!("{directory}/{}", file_name(path)),
                    None if rest.is_empty() && to.ends_with('/') => {
                        format!("{to}{}", file_name(path))
                    }
                    None if rest.is_empty() || rest.starts_with('/') => {
                        format!("{directory}{rest}")
                    }
                    None if start.is_empty() => format!("{directory}/{rest}"),
                    _ => continue,
                };
                let entry = Entry {
                    path,
                    target: target.clone(),
                    is_single: rest.is_empty(),
                    is_built_in: index < built_in,
                    is_incidental: from.is_empty()
                        || project.source.path.starts_with(&format!("{from}/")),
                };
                // `COPY a.conf /etc` may name a folder, so it hides nothing.
                let is_folder = entry.is_built_in && !file_name(&target).contains('.');
                found.insert((target, is_folder.then_some(path)), entry);
            }
        }
        found.into_values().collect()
    }

    /// The names of the configuration files and scripts that a service mounts and the tree lacks.
    pub fn missing(&self, service: &Item) -> Vec<String> {
        let mounts = Vec::from_iter(service.all("volumes").filter_map(ends));
        let is_exact_copy = |from: &str| {
            matches!(
                self.usage.copies.get(&path_in(service, from)),
                Some((_, false))
            )
        };
        let names = mounts
            .iter()
            .filter(|(from, _)| !is_exact_copy(from))
            .map(|(from, _)| file_name(from))
            .filter(|name| CONFIGURATIONS.iter().any(|end| name.ends_with(end)));
        names
            .filter(|name| !self.by_name.contains_key(name))
            .map(str::to_owned)
            .collect()
    }

    /// Gives a container its files and scripts.
    pub fn fill(
        &mut self,
        container: &mut Container,
        project: &Project,
        service: &Item,
        image: &Image,
    ) {
        let entries = self.entries(project, service, image);
        let settings = container.command.iter().chain(&container.environment);
        let direct: BTreeSet<String> = settings.flat_map(|item| paths_in(&item.value)).collect();
        let mut indirect = BTreeSet::new();
        for entry in entries.iter().filter(|entry| entry.rank(&direct) > 0) {
            if let Some(script) = self.text(entry.path) {
                indirect.extend(paths_in(&container.expand(&script.text)));
            }
        }
        let program = container.programs().last().unwrap_or_default().to_owned();

        let description = format!("{} {} {program}", container.image_name(), container.name);
        let mut candidates: Vec<(usize, &Entry<'_>, File)> = Vec::new();
        for entry in &entries {
            let has_own_name = || {
                entry
                    .target
                    .split(['/', '.'])
                    .any(|part| part == container.name)
            };
            let rank = match (entry.rank(&direct), entry.rank(&indirect)) {
                (0, 0) => usize::from(has_own_name()),
                (0, rank) => 1 + rank,
                (rank, _) => NAMED + rank,
            };
            let is_script = SCRIPTS.iter().any(|end| entry.path.ends_with(end));
            // A build renders the templates that it copies, unless the result is there too.
            let is_rendered = entry.is_built_in
                && !entry.is_incidental
                && [".template", ".tmpl", ".tpl"]
                    .iter()
                    .filter_map(|end| entry.path.strip_suffix(end))
                    .any(|path| !self.recognised.contains_key(path));
            let is_wanted =
                entry.is_single || is_rendered || rank > 1 || entry.target.contains("initdb.d/");
            if is_script && !is_wanted {
                continue;
            }
            let mut files = Vec::new();
            for file in self.recognised.get(entry.path).cloned().unwrap_or_default() {
                self.visible.insert(entry.path.to_owned());
                if self.fits(size(&file.root) + file.root.place.source.text.len()) {
                    files.push(file.on_host(&container.name));
                }
            }
            if is_wanted
                && let Some(source) = self.text(entry.path)
                && (is_script
                    || files.is_empty()
                    || source.shape() == Shape::Script && source.text.starts_with("#!"))
            {
                match read_at(&entry.target, &source, container).filter(|_| !is_script) {
                    Some(file) => files.push(file),
                    None => container.scripts.push(source),
                }
            }
            files.retain(|file| {
                let system = import::system_in(&[file.format.name]);
                // One image or folder may serve several daemons, of which the command starts one.
                let is_foreign = container.is_other_than(file.format.name)
                    && !(rank > 1
                        && container
                            .programs()
                            .any(|one| import::lists(|lists| &lists.companions, one)))
                    && !import::lists(|lists| &lists.companions, file.format.name)
                    && (import::system_in(&[&program]).is_some() || !entry.is_single);
                let is_meant = words_of(&description)
                    .any(|word| system.is_some() && import::system_in(&[word]) == system);
                rank > NAMED
                    || entry.is_single && !entry.is_built_in
                    || !is_foreign && (!entry.is_incidental || rank > 1 || is_meant)
            });
            candidates.extend(files.into_iter().map(|file| (rank, entry, file)));
        }
        let sole = (candidates.iter())
            .find(|(rank, entry, file)| *rank > NAMED && is_read_alone(container, entry, file))
            .map(|(_, entry, file)| (entry.path, file.format.name));
        if let Some((path, format)) = sole {
            candidates.retain(|(_, entry, file)| entry.path == path || file.format.name != format);
        }
        container.files = choose(candidates);
        let started = entries.iter().filter(|entry| {
            entry.rank(&direct) + entry.rank(&indirect) > 0 || entry.target.contains("initdb.d/")
        });
        let started = Vec::from_iter(started.filter_map(|entry| self.text(entry.path)));
        self.edit(container, &entries, image.dockerfile.iter().chain(&started));
        for (definition, to) in configs(project, service) {
            if let Some(source) = definition.get("content").map(embedded)
                && self.fits(source.text.len())
            {
                match read_at(to, &source, container) {
                    Some(file) => container.files.push(file),
                    None => container.scripts.push(source),
                }
            }
        }
        let (mut files, mut substitution) =
            (std::mem::take(&mut container.files), Substitution::new());
        // A daemon reads drop-in files by their names in the container, not by those in the project.
        let mut drop_ins =
            Vec::from_iter(entries.iter().filter(|entry| entry.target.contains(".d/")));
        drop_ins.order_by(|a, b| a.target.cmp(&b.target));
        let order = BTreeMap::from_iter(drop_ins.iter().map(|entry| entry.path).zip(1u32..));
        for file in &mut files {
            file.root.drop_in_order = order.get(file.path()).copied().unwrap_or(0);
            substitution.items(&mut file.root.items, &|name| container.value(name));
        }
        container.files = files;
    }

    /// Applies the edits that these scripts and its command make to the files of a container.
    fn edit<'s>(
        &mut self,
        container: &mut Container,
        entries: &[Entry<'_>],
        scripts: impl Iterator<Item = &'s Arc<Source>>,
    ) {
        let scripts = scripts.filter(|one| one.shape() == Shape::Script);
        let mut scripts = Vec::from_iter(scripts.map(|one| one.text.as_str()));
        let command = String::from_iter(
            container
                .command
                .iter()
                .map(|word| format!("\"{}\" ", word.value.replace('"', "\\\""))),
        );
        scripts.push(&command);
        if !scripts.iter().any(|text| {
            words_of(text).any(|word| matches!(word, "sed" | "perl" | "awk" | "crudini"))
        }) {
            return;
        }
        let own = container
            .files
            .iter()
            .map(|file| &file.root.place.source)
            .chain(&container.scripts);
        let own =
            own.filter(|one| one.installed_path() == one.path && one.shape() != Shape::Script);
        let own = BTreeMap::from_iter(own.map(|one| (one.path.as_str(), one)));
        let mut by_name = BTreeMap::new();
        for entry in entries {
            if let Some(source) = own.get(entry.path) {
                by_name.extend(
                    [
                        &entry.target,
                        file_name(&entry.target),
                        file_name(entry.path),
                    ]
                    .map(|name| (name, *source)),
                );
            }
        }
        let find = |path: &str| {
            by_name
                .get(path)
                .or(by_name.get(file_name(path)))
                .copied()
                .cloned()
        };
        let variables = container
            .environment
            .iter()
            .filter(|item| !is_secret_key(&item.key) && !item.value.is_empty());
        let variables = variables
            .map(|item| (item.key.clone(), item.value.clone()))
            .collect();
        let mut editor = Editor::new(&find, &mut self.room_for_edits);
        editor
            .mounted
            .extend(entries.iter().map(|entry| entry.target.clone()));
        for script in scripts {
            editor.run(script, &variables, true);
        }
        let mut edited = editor.finish(&container.name);
        edited.replace(&mut container.files);
        self.doubtful.extend(edited.doubtful);
    }
}

/// The source and target of a mount. A Windows path loses its drive and gets forward slashes.
pub fn ends(volume: &Item) -> Option<(String, &str)> {
    let text = volume.text("source").unwrap_or(&volume.value);
    let target = volume.text("target");
    let has_drive = matches!(text.as_bytes(), [letter, b':', b'/' | b'\\', ..] if letter.is_ascii_alphabetic())
        && (target.is_some() || text[2..].contains(":/"));
    let mut parts = text.split(':').skip(usize::from(has_drive));
    Some((parts.next()?.replace('\\', "/"), target.or(parts.next())?))
}

/// Ranks above this are of files that the command or a variable names.
const NAMED: usize = 3;

impl Entry<'_> {
    /// 2 if its path is among `names`, 1 if its file name is.
    fn rank(&self, names: &BTreeSet<String>) -> usize {
        let in_folder = || format!("{}/{}", self.target, file_name(self.path));
        match names.contains(&self.target) || self.is_single && names.contains(&in_folder()) {
            true => 2,
            false => usize::from(names.contains(file_name(&self.target))),
        }
    }
}

/// The words of a text that may be paths, and their file names.
fn paths_in(text: &str) -> impl Iterator<Item = String> {
    let words = text.split(|c: char| !c.is_alphanumeric() && !"/._-".contains(c));
    let paths = words.filter(|word| word.contains(['.', '/']));
    paths.flat_map(|path| [path.to_owned(), file_name(path).to_owned()])
}

/// Whether the command restricts the daemon to this file, which includes no other.
fn is_read_alone(container: &Container, entry: &Entry<'_>, file: &File) -> bool {
    let Some(rule) = import::include(file.format.name) else {
        return false;
    };
    let mut named =
        (container.command.iter()).filter_map(|word| word.value.strip_prefix("--defaults-file="));
    let includes = |line: &str| {
        let mut directives = rule.files.iter().chain(rule.folders.keys());
        directives.any(|key| line.trim_start().starts_with(key.as_str()))
    };
    // Among several programs, the flag may be that of a client.
    named.any(|path| path == entry.target)
        && container.programs().count() < 2
        && !file.root.place.source.text.lines().any(includes)
}

/// Of the files that configure one instance each, those that the container names most directly.
fn choose(candidates: Vec<(usize, &Entry<'_>, File)>) -> Vec<File> {
    let strength = |rank: usize, entry: &Entry<'_>| (rank, !entry.is_built_in, entry.is_single);
    let system = |file: &File| import::system_in(&[file.format.name]);
    let (mut best, mut named) = (BTreeMap::new(), BTreeSet::new());
    for (rank, entry, file) in &candidates {
        let known = best.entry(file.format.name).or_insert((0, false, false));
        *known = strength(*rank, entry).max(*known);
        named.extend(system(file).filter(|_| *rank > NAMED && file.format.apart));
    }
    let is_read = |(rank, entry, file): &(usize, &Entry<'_>, File)| {
        let best = best[file.format.name];
        match file.format.apart {
            true => {
                strength(*rank, entry) == best
                    && (*rank > 1 || system(file).is_none_or(|one| !named.contains(one)))
            }
            false => *rank == best.0 || entry.is_single || folder(&entry.target).ends_with(".d"),
        }
    };
    candidates
        .into_iter()
        .filter(is_read)
        .map(|(.., file)| file)
        .collect()
}

/// The definitions of the configs and secrets of a service, each with its path in the container.
fn configs<'a>(
    project: &'a Project,
    service: &'a Item,
) -> impl Iterator<Item = (&'a Item, &'a str)> {
    service
        .all("configs")
        .chain(service.all("secrets"))
        .filter_map(|item| {
            let name = item.text("source").unwrap_or(&item.value);
            let definition = project
                .top
                .all(&item.key)
                .rev()
                .find_map(|all| all.get(name))?;
            Some((definition, item.text("target").unwrap_or(name)))
        })
}

/// Reads a file as what it is under its name in the container.
fn read_at(target: &str, source: &Arc<Source>, container: &Container) -> Option<File> {
    let name = TEMPLATES
        .iter()
        .find_map(|end| target.strip_suffix(end))
        .unwrap_or(target);
    let format = formats::recognise(name, &container.expand(&source.text))?;
    let mut file = File::read_as(format, source);
    if name != target {
        // The daemon never sees a template as it is.
        file.problems.clear();
    }
    (format.name != "compose").then_some(file)
}
