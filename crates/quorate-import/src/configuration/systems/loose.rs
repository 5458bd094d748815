//! The files of a repository that runs several instances on one host: the options with which scripts
//! start them, and spare copies.

use super::ensemble::MAX_MEMBERS;
use super::launch;
use crate::configuration::formats::Format;
use crate::configuration::intake::{Intake, is_in_etc, label};
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::site::File;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::Shape;
use crate::sort::Sort;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// What these steps need to know about a daemon.
pub struct Daemon {
    pub format: &'static Format,
    pub programs: &'static [&'static str],
    pub default_port: &'static str,
    /// The settings in a command that begins with one of the programs; none if it starts no such daemon.
    pub options: fn(&[Item]) -> Option<Vec<Item>>,
    /// Whether the first of two files with one port is not in use.
    pub is_spare: fn(&File, &File) -> bool,
}

/// One command that starts the daemon.
struct Start<'a> {
    file: Option<&'a File>,
    options: Item,
}

impl Daemon {
    /// Its files; none if one of them already has a host, or there are too many.
    pub fn files<'a>(&self, intake: &'a Intake<'_>) -> Option<Vec<&'a File>> {
        let own = Vec::from_iter(intake.of(self.format.name));
        let is_loose = |file: &&File| intake.is_unassigned(file) && !is_in_etc(file.path());
        let has_containers = intake.files.iter().any(|file| file.root.is_in_container);
        (!has_containers && own.len() <= MAX_MEMBERS && own.iter().all(is_loose)).then_some(own)
    }

    pub fn refine(&self, intake: &mut Intake<'_>) {
        if let Some((replaced, started, scripts)) = self
            .started(intake, false)
            .or_else(|| self.started(intake, true))
        {
            self.remove(intake, &replaced);
            intake.files.extend(started);
            intake.assume_about_all("started-by-script", scripts);
        }
        let spare = self.spare(&self.files(intake).unwrap_or_default());
        self.remove(intake, &spare);
        intake.assume_about_files("port-twins-left-out", &spare);
    }

    fn remove(&self, intake: &mut Intake<'_>, paths: &BTreeSet<String>) {
        intake
            .files
            .retain(|file| file.format.name != self.format.name || !paths.contains(file.path()));
    }

    fn port<'a>(&self, file: &'a File) -> &'a str {
        file.root.text("port").unwrap_or(self.default_port)
    }

    /// The paths of the files without which each instance has a port of its own.
    fn spare(&self, files: &[&File]) -> BTreeSet<String> {
        let (spare, rest): (Vec<&File>, Vec<&File>) = files.iter().partition(|one| {
            files.iter().any(|twin| {
                self.port(one) == self.port(twin)
                    && one.path() != twin.path()
                    && (self.is_spare)(one, twin)
            })
        });
        let ports = BTreeSet::from_iter(rest.iter().map(|one| self.port(one)));
        let is_one_host = rest.len() > 1 && ports.len() == rest.len();
        spare
            .iter()
            .filter(|_| is_one_host)
            .map(|one| one.path().to_owned())
            .collect()
    }

    /// The lines that start the daemon with an option, after at most a prompt or a label.
    fn commands_in_notes(&self, notes: &Source) -> Arc<Source> {
        let lines = notes.text.lines().map(|line| {
            let start = self.programs.iter().find_map(|program| line.find(program));
            let start = start.filter(|at| line[..*at].split_whitespace().count() < 2);
            let command = start.and_then(|at| line[at..].split('`').next());
            command
                .filter(|command| command.contains(" --"))
                .unwrap_or_default()
        });
        Source::new(&notes.host, &notes.path, Vec::from_iter(lines).join("\n"))
    }

    fn start<'a>(&self, command: &[Item], files: &[&'a File]) -> Option<Start<'a>> {
        let first = command
            .iter()
            .position(|word| !["nohup", "start", "/b"].contains(&word.value.as_str()))?;
        let words =
            Some(&command[first..]).filter(|words| launch::is_program(&words[0], self.programs))?;
        let mut options = (self.options)(words)?;
        // The line may have a password in an option that is not read.
        let place = words[0].place.source.unquoted(words[0].place.line());
        options
            .iter_mut()
            .for_each(|item| item.place = place.clone());
        let is_file = |word: &&Item| {
            [".conf", ".cfg", ".cnf", ".yml", ".yaml"]
                .iter()
                .any(|end| word.value.ends_with(end))
                && options.iter().all(|item| item.value != word.value)
        };
        let file = match words.iter().find(is_file) {
            Some(word) => Some(named(files, &word.value)?),
            None => None,
        };
        Some(Start {
            file,
            options: Item::at("", "", &place).with(options),
        })
    }

    /// If scripts start instances on several ports: the paths of the files that they read, a file for
    /// each instance, and the names of the scripts that give options.
    fn started(
        &self,
        intake: &Intake<'_>,
        in_notes: bool,
    ) -> Option<(BTreeSet<String>, Vec<File>, BTreeSet<String>)> {
        // Notes only complete a cluster that has files, and do not override several of them.
        let files = self
            .files(intake)
            .filter(|own| !in_notes || own.len() < 2 && !intake.files.is_empty())?;
        let scripts = intake
            .tree
            .sources()
            .filter(|(source, _)| !is_in_etc(&source.path))
            .filter_map(|(source, shape)| match in_notes {
                true => (source.is_readme() || source.name() == "Procfile")
                    .then(|| self.commands_in_notes(&source)),
                false => (shape == Shape::Script).then_some(source),
            });
        let commands = scripts.flat_map(|source| launch::script_commands(&source, self.programs));
        let mut starts = Vec::from_iter(
            commands
                .filter_map(|words| self.start(&words, &files))
                .at_most(MAX_MEMBERS, "start commands of a daemon"),
        );
        // A server is often started with fewer options first, to create its users.
        starts.order_by_key(|start| start.options.items.len());
        let mut by_port = BTreeMap::new();
        for start in &starts {
            let port = start
                .options
                .text("port")
                .or(start.file.map(|file| self.port(file)))
                .unwrap_or(self.default_port);
            let is_described =
                start.file.is_none() && files.iter().any(|file| self.port(file) == port);
            if !is_described
                && let Some(twin) = by_port.insert(port.parse::<u16>().ok()?, start)
                && twin.file.map(File::path) != start.file.map(File::path)
            {
                return None;
            }
        }
        let with_options = by_port.values().filter(|start| {
            start
                .options
                .items
                .iter()
                .any(|item| !item.is("daemonize") && !item.is("fork"))
        });
        let scripts =
            BTreeSet::from_iter(with_options.map(|start| label(&start.options.place.source.path)));
        let read = by_port
            .values()
            .filter_map(|start| Some(start.file?.path().to_owned()));
        let merged = by_port.values().map(|start| start.merged(self.format));
        (by_port.len() > 1 && !scripts.is_empty())
            .then(|| (read.collect(), merged.collect(), scripts))
    }
}

impl Start<'_> {
    fn merged(&self, format: &'static Format) -> File {
        let options = File::derived(format, &self.options.place, self.options.items.clone());
        let Some(file) = self.file else {
            return options;
        };
        let mut file = file.on_host(&file.root.place.source.host);
        file.root.overlay(options.root.items);
        file
    }
}

/// The file whose path ends most like this one, unless several do.
fn named<'a>(files: &[&'a File], path: &str) -> Option<&'a File> {
    let likeness = |file: &File| {
        let parts = file.path().rsplit('/').zip(path.rsplit(['/', '\\', '=']));
        parts.take_while(|(a, b)| a == b).count()
    };
    let best = files.iter().map(|file| likeness(file)).max()?.max(1);
    let mut found = files.iter().copied().filter(|file| likeness(file) == best);
    found.next().filter(|_| found.next().is_none())
}
