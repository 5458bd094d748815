//! Configuration files that exist only as code blocks in Markdown.

use super::file::File;
use super::intake::{Intake, is_in_etc};
use super::source::{Generated, Source};
use super::syntax::shape::{Shape, extension, is_among, is_command};
use super::templates::is_of_daemon;
use super::{scripts, systems};
use crate::data::import::{companions, placement};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Documents with more files than this describe more than one cluster, and are not read.
const MAX_FILES: usize = 32;
/// A block with fewer settings only illustrates them.
const MIN_SETTINGS: usize = 4;

/// Reads the files that documents quote, as a guess, if there is no other file of a daemon or if they
/// are the missing companions of plain files.
pub(super) fn read_quoted(intake: &mut Intake<'_>) {
    let tree = intake.tree;
    let real = intake.files.iter().filter(|file| is_of_daemon(file));
    let is_plain = |file: &File| {
        let source = &file.root.place.source;
        !is_in_etc(&source.path)
            && !matches!(source.shape(), Shape::Compose | Shape::Manifest)
            && tree.hosts.get(&source.path) == Some(&source.host)
    };
    if !real.clone().all(is_plain) {
        return;
    }
    let present = BTreeSet::from_iter(real.map(|file| file.format.name));
    let documents = tree
        .hosts
        .iter()
        .filter(|(path, _)| is_among(extension(path), "md markdown") && !is_in_etc(path));
    let mut seen = BTreeSet::new();
    let files = documents
        .filter_map(|(path, host)| tree.read(host, path))
        .flat_map(|one| quoted(&one))
        .filter(|file| present.is_empty() || is_missing(file, &present))
        .filter(|file| seen.insert((file.format.name, file.root.place.source.text.clone())));
    let files = Vec::from_iter(files.take(MAX_FILES + 1));
    if files.len() <= MAX_FILES {
        intake.assume_about_files("files-in-document", files.iter().map(File::path));
        intake.files.extend(files);
    }
}

/// Whether a quoted file is of a daemon that has none, and belongs with one of the formats `present`.
fn is_missing(file: &File, present: &BTreeSet<&str>) -> bool {
    let name = file.format.name;
    let has_companion = |format: &str| companions(format).any(|one| present.contains(one));
    let is_wanted =
        |format: &&str| !has_companion(format) && companions(format).next() == Some(name);
    // The commands of a README are read in a later step.
    let is_later = scripts::is_readme(file.path()) && placement(|lists| &lists.cluster_wide, name);
    !present.contains(name) && !is_later && (has_companion(name) || present.iter().any(is_wanted))
}

/// The files that the commands of a document write, and its blocks that are files themselves.
fn quoted(document: &Source) -> Vec<File> {
    let code = Source::new(
        &document.host,
        &document.path,
        scripts::code_blocks(&document.text),
    );
    let mut files = scripts::written(&code);
    let blocks = blocks(document)
        .into_iter()
        .filter(|block| !block.text.contains("<<"));
    files.extend(
        blocks
            .filter_map(|block| File::read(&block))
            .filter(|file| file.problems.is_empty()),
    );
    // Commands build on those of earlier blocks.
    if let Some(commands) =
        scripts::as_commands(&code).filter(|file| file.root.get("primitive").is_some())
    {
        files.retain(|file| file.format.name != commands.format.name);
        files.push(commands);
    }
    files.extend(systems::from_script(&code));
    files.retain(|file| {
        let settings = file.root.count_inside();
        // The steps that read containers and manifests are over.
        let is_plain = !matches!(
            file.root.place.source.shape(),
            Shape::Compose | Shape::Manifest
        );
        settings >= MIN_SETTINGS && is_plain && is_of_daemon(file)
    });
    files
}

/// The fenced and indented blocks without their shell commands. Each may be only a part of its file.
fn blocks(document: &Source) -> Vec<Arc<Source>> {
    let (mut all, mut open, mut is_fenced) = (Vec::new(), None, false);
    for (index, line) in document.text.lines().enumerate() {
        let line = line.strip_prefix("> ").unwrap_or(line);
        let is_fence = scripts::is_fence(line);
        is_fenced ^= is_fence;
        let is_indented =
            line.starts_with("    ") || line.starts_with('\t') || line.trim().is_empty();
        let has_prompt =
            line.trim_start().starts_with('[') && (line.contains("]#") || line.contains("]$"));
        if is_fence || !is_fenced && !is_indented {
            all.extend(open.take());
        } else if line.contains("<<") || !has_prompt && !is_command(line) && !line.trim().is_empty()
        {
            open.get_or_insert_with(|| Generated::new("block", true))
                .push(line, index + 1);
        }
    }
    let all = all.into_iter().chain(open);
    all.map(|block| block.into_source(&document.host, &document.path))
        .collect()
}
