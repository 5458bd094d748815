//! What scripts and documents add to the files of a cluster: the files that they write, and the
//! clusters that their commands set up.

use super::file::File;
use super::formats;
use super::intake::{Intake, label};
use super::source::{Source, file_name};
use super::syntax::shape::{Shape, extension, is_among};
use super::syntax::{redirects, shell, tokens};
use super::systems;
use crate::data::import;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Files that one script may write.
const MAX_WRITTEN: usize = 200;
/// Formats that describe a host, and so add no member to any cluster.
pub(super) const OF_HOST: &str = "exports firewall interfaces hosts fstab sysctl systemd";

/// Adds what the scripts in the tree say, except those that a playbook has already assigned to hosts.
pub(super) fn read(intake: &mut Intake<'_>, deployed: &BTreeSet<String>) {
    let known: BTreeSet<String> = intake
        .files
        .iter()
        .map(|file| file.path().to_owned())
        .collect();
    let real: Vec<Outline> = intake.files.iter().map(Outline::of).collect();
    for (source, shape) in intake
        .tree
        .sources()
        .filter(|(source, _)| !deployed.contains(&source.path))
    {
        let suffix = extension(&source.path);
        let has_commands = match shape {
            Shape::Script | Shape::Compose => true,
            Shape::Code => is_among(suffix, "sql js mjs py"),
            Shape::Lines => ["", "txt"].contains(&suffix) && !known.contains(&source.path),
            _ => false,
        };
        if has_commands {
            let files = systems::from_script(&source);
            // Notes also keep the commands that were only tried.
            if suffix == "txt" && !files.is_empty() && shape == Shape::Script {
                intake.assume_about("commands-in-document", label(&source.path));
            }
            intake.files.extend(files);
        }
        if shape == Shape::Script {
            if source.text.len() > tokens::MAX_BYTES || shell::is_cut(&source) {
                intake.assume_about("script-limit", label(&source.path));
            }
            let mut files = written(&source);
            if files.len() > MAX_WRITTEN {
                files.truncate(MAX_WRITTEN);
                intake.assume_about("file-broken", label(&source.path));
            }
            files.retain(|file| {
                let outline = Outline::of(file);
                !real.iter().any(|one| one.replaces(&outline))
            });
            intake.files.extend(files);
        }
    }
}

/// The configuration files that a script writes.
pub(super) fn written(script: &Arc<Source>) -> Vec<File> {
    let mut seen = BTreeSet::new();
    let all = redirects::written(script).into_iter();
    let sources = all.map(|one| one.into_source(&script.host, &script.path));
    // What goes to no file may be a help text.
    let sources =
        sources.filter(|one| !one.installed_path().is_empty() || one.shape() == Shape::Manifest);
    let sources = sources.filter(|one| {
        one.shape() != Shape::Script
            && seen.insert((one.installed_path().to_owned(), one.text.clone()))
    });
    let mut files: Vec<File> = sources.filter_map(|source| File::read(&source)).collect();
    // The shell is only approximated, so a syntax error in its output is not certain.
    files.iter_mut().for_each(|file| file.problems.clear());
    files
}

/// What tells whether two files are versions of one.
struct Outline {
    format: &'static str,
    name: String,
    /// Empty for formats in which unrelated files have the same keys.
    keys: BTreeSet<String>,
}

impl Outline {
    fn of(file: &File) -> Outline {
        let (source, format) = (&file.root.place.source, file.format.name);
        let mut keys = BTreeSet::new();
        if !is_among(format, OF_HOST) && source.shape() != Shape::Manifest {
            file.root
                .walk(&mut |_, item| _ = keys.insert(item.key.clone()));
        }
        Outline {
            format,
            name: source.name().to_owned(),
            keys,
        }
    }

    fn replaces(&self, written: &Outline) -> bool {
        self.format == written.format
            && (self.name == written.name
                || 2 * self.keys.intersection(&written.keys).count() > written.keys.len())
    }
}

/// Records a guess for files that a script writes on hosts that neither a container nor a playbook names.
pub(super) fn report_unassigned(intake: &mut Intake<'_>) {
    let files = intake
        .files
        .iter()
        .filter(|file| !is_among(file.format.name, OF_HOST) && !file.root.is_in_container);
    let sources = files.map(|file| &file.root.place.source).filter(|source| {
        source.installed_path() != source.path
            && intake.tree.hosts.get(&source.path) == Some(&source.host)
            && !intake.hints.named_hosts.contains(&source.host)
            && source.shape() != Shape::Manifest
    });
    let names = sources.map(|source| label(&source.path)).collect();
    intake.assume_about_all("script-hosts", names);
}

pub(super) fn is_readme(path: &str) -> bool {
    file_name(path).to_lowercase().starts_with("readme")
}

/// The commands of a document as one file, if a format consists of such commands.
pub(super) fn as_commands(code: &Arc<Source>) -> Option<File> {
    let mut file = File::read_as(formats::recognise("commands.sh", &code.text)?, code);
    file.problems.clear();
    Some(file)
}

/// Adds, as a guess, what only the commands in a README say.
pub(super) fn read_documents(intake: &mut Intake<'_>) {
    let tree = intake.tree;
    for (path, host) in tree.hosts.iter().filter(|(path, _)| is_readme(path)) {
        let Some(document) = tree.read(host, path).filter(|_| !intake.files.is_empty()) else {
            continue;
        };
        let code = Source::new(host, path, code_blocks(&document.text));
        let mut files = systems::from_script(&code);
        files.extend(as_commands(&code));
        files.retain_mut(|file| {
            file.problems.clear();
            let others = intake.of(file.format.name);
            let known = BTreeSet::from_iter(
                others
                    .flat_map(|one| &one.root.items)
                    .map(|item| item.key.as_str()),
            );
            // A status adds nothing to the resources that another file configures.
            if file.format.name.ends_with("-status")
                && intake
                    .files
                    .iter()
                    .any(|one| one.root.get("primitive").is_some())
            {
                return false;
            }
            // Scripts often form the cluster and leave its resources to the reader.
            if file.root.get("primitive").is_some() && !known.contains("primitive") {
                file.root
                    .items
                    .retain(|item| !known.contains(item.key.as_str()));
            }
            let items = &file.root.items;
            !items.is_empty() && items.iter().all(|item| !known.contains(item.key.as_str()))
        });
        if !files.is_empty() {
            intake.assume_about("commands-in-document", label(path));
            intake.files.extend(files);
        }
    }
}

/// A line of prose without its prompt, if it calls a method or gives options to a client program.
fn unmarked_command(line: &str) -> Option<&str> {
    let command = match line.split_once(' ') {
        Some((prompt, rest)) if prompt.ends_with(['>', '$']) => rest,
        _ => line,
    };
    let first = command.split(' ').next()?;
    let is_method = |name: &str| {
        name.contains('.') && name.chars().all(|c| c.is_ascii_alphabetic() || c == '.')
    };
    let is_call = first
        .split_once('(')
        .is_some_and(|(name, _)| is_method(name))
        && command.contains(')');
    let is_client =
        import::lists(|lists| &lists.clients, file_name(first)) && command.contains(" -");
    (is_call || is_client).then_some(command)
}

/// Whether a line of Markdown opens or closes a code block.
pub(super) fn is_fence(line: &str) -> bool {
    let line = line.trim_start();
    line.starts_with("~~~") || line.starts_with("```") && line.matches("```").count() == 1
}

/// The fenced and indented lines of a document, with empty lines in place of the others.
pub(super) fn code_blocks(document: &str) -> String {
    let (mut code, mut is_fenced) = (String::new(), false);
    for line in document.lines() {
        let trimmed = line.trim_start();
        if is_fence(line) {
            is_fenced = !is_fenced;
        } else if let Some(command) = cluster_command(trimmed) {
            code.push_str(command);
        } else if is_fenced || line.starts_with("    ") || line.starts_with('\t') {
            code.push_str(trimmed.strip_prefix("$ ").unwrap_or(line));
        } else if trimmed.starts_with('`') {
            code.push_str(trimmed.trim_end().trim_matches('`'));
        } else {
            code.push_str(unmarked_command(trimmed).unwrap_or_default());
        }
        code.push('\n');
    }
    code
}

/// A line that calls a cluster's command-line tool, without its prompt or list marker. Not a sentence.
fn cluster_command(line: &str) -> Option<&str> {
    let prompt = ["]# ", "]$ ", "> `", ") `"]
        .iter()
        .find_map(|end| line.split_once(end));
    let line = prompt.map_or(line, |(_, rest)| rest);
    let command = line.trim_start_matches(['#', '$', '>', '-', '*', '`', ' ']);
    let command = command.trim_end().trim_end_matches('`');
    let mut words = command.split(' ').skip_while(|word| *word == "sudo");
    let subjects = "cluster resource property constraint stonith quorum configure volume -f";
    (is_among(words.next()?, "pcs crm gluster")
        && is_among(words.next()?, subjects)
        && !words.any(|word| is_among(word, "the is will command to and"))
        && !command.contains('`'))
    .then_some(command)
}
