//! Templates and samples that no container, playbook or provisioner has claimed.

use super::edits::{self, Edited, Editor};
use super::file::File;
use super::intake::{Intake, is_in_etc};
use super::source::file_name;
use super::syntax::shape::{Shape, is_among};
use crate::data::import::{placement, system_in};
use std::collections::{BTreeMap, BTreeSet, HashMap};

const SUFFIXES: &str = "sample example dist template tmpl tpl";

/// The path of the file that is made from a template or sample.
fn target(path: &str) -> Option<&str> {
    let (target, suffix) = path.rsplit_once('.')?;
    is_among(suffix, SUFFIXES).then_some(target)
}

/// Whether it configures a daemon, or is the unit of one.
pub(super) fn is_of_daemon(file: &File) -> bool {
    let unit = file.root.place.source.name().strip_suffix(".service");
    !placement(|lists| &lists.auxiliary, file.format.name) || system_in(unit.as_slice()).is_some()
}

/// Fills in the placeholders that scripts replace. Any other edit is a guess, because nothing says on
/// which hosts a script runs.
pub(super) fn fill(intake: &mut Intake<'_>) {
    let tree = intake.tree;
    let is_open = |file: &&File| {
        let source = &file.root.place.source;
        tree.hosts.get(&source.path) == Some(&source.host)
            && !file.root.is_in_container
            && source.installed_path() == source.path
            && matches!(source.shape(), Shape::Lines | Shape::Yaml)
    };
    let read = BTreeSet::from_iter(intake.files.iter().chain(&intake.left_out).map(File::path));
    let names = BTreeSet::from_iter(read.iter().map(|path| file_name(path)));
    let unread = tree.hosts.keys().map(String::as_str).filter(|path| {
        !read.contains(path)
            && target(path).is_some_and(|target| !names.contains(file_name(target)))
    });
    let open = intake
        .files
        .iter()
        .filter(is_open)
        .filter(|file| is_of_daemon(file))
        .map(File::path);
    let mut by_name: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for path in open.chain(unread).filter(|path| !is_in_etc(path)) {
        by_name.entry(file_name(path)).or_default().insert(path);
    }
    if by_name.is_empty() {
        return;
    }
    let find = |path: &str| {
        tree.read(
            "",
            by_name
                .get(file_name(path))
                .filter(|all| all.len() == 1)?
                .first()?,
        )
    };
    let (mut all, mut room) = (Edited::default(), edits::MAX_BYTES);
    for (script, _) in tree
        .sources()
        .filter(|(one, shape)| *shape == Shape::Script && one.text.contains("sed "))
    {
        let mut editor = Editor::new(&find, &mut room);
        editor.run(&script.text, &HashMap::new(), false);
        let edited = editor.finish("");
        all.doubtful.extend(edited.doubtful);
        for (path, files) in edited.files {
            let host = &tree.hosts[&path];
            all.files
                .entry(path)
                .or_default()
                .extend(files.iter().map(|file| file.on_host(host)));
        }
    }
    all.replace(&mut intake.files);
    edits::report(intake, &all.doubtful);
}

/// Reads samples and templates, as a guess, if there is no other file of a daemon.
pub(super) fn read_samples(intake: &mut Intake<'_>) {
    let tree = intake.tree;
    // What the commands of a script imply has no text of its own.
    let is_real = |file: &File| {
        target(file.path()).is_none()
            && !matches!(file.root.place.source.shape(), Shape::Script | Shape::Code)
    };
    if intake
        .files
        .iter()
        .any(|file| is_of_daemon(file) && is_real(file))
    {
        return;
    }
    let read = BTreeSet::from_iter(intake.files.iter().map(File::path));
    let samples = tree
        .hosts
        .iter()
        .filter(|(path, _)| !is_in_etc(path) && !read.contains(path.as_str()));
    let files = Vec::from_iter(samples.filter_map(|(path, host)| {
        let (target, source) = (target(path)?, tree.read(host, path)?);
        edits::filled(&Vec::from_iter(source.text.lines()), &source, target, host)
            .filter(is_of_daemon)
    }));
    intake.assume_about_files("samples-read", files.iter().map(File::path));
    intake.files.extend(files);
}
