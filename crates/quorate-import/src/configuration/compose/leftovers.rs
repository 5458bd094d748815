//! Files beside a Compose project whose daemon no container runs.

use super::stack::Stack;
use crate::configuration::container::words_of;
use crate::configuration::formats::compose;
use crate::configuration::intake::{Intake, is_in_etc, label};
use crate::configuration::source::file_name;
use crate::data::import;
use std::collections::{BTreeMap, BTreeSet};

/// Removes a lone file and those of a service that is commented out, and returns their names.
/// Several files, that of a balancer, and one in /etc stay as a guess.
pub(super) fn remove(intake: &mut Intake<'_>, stacks: &[Stack]) -> Vec<String> {
    let mut running = BTreeSet::new();
    for stack in stacks {
        running.extend(
            stack
                .members
                .iter()
                .filter_map(|one| compose::system(&one.item)),
        );
        running.extend(
            stack
                .daemons
                .keys()
                .filter_map(|name| import::system_in(&[name])),
        );
    }
    let images = stacks.iter().flat_map(disabled_images);
    let disabled = BTreeSet::from_iter(
        images.filter_map(|image| import::system_in(&Vec::from_iter(words_of(image)))),
    );
    let mut by_system: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for file in &intake.files {
        if let Some(system) = import::system_in(&[file.format.name])
            && (!running.contains(system) || is_disabled(file.format.name, stacks))
            && !intake
                .hints
                .named_hosts
                .contains(&file.root.place.source.host)
            && file.root.place.span.is_empty()
            && stacks.iter().any(|one| {
                (one.is_redundant() || disabled.contains(system) && !is_in_etc(file.path()))
                    && one.is_above(file.path())
            })
        {
            by_system
                .entry(system)
                .or_default()
                .push(file.path().to_owned());
        }
    }
    let (mut leftovers, mut outside) = (Vec::new(), BTreeSet::new());
    for (system, paths) in by_system {
        let is_lone = matches!(&paths[..], [path] if !is_in_etc(path))
            && !import::lists(|lists| &lists.balancers, system);
        let paths = BTreeSet::from_iter(paths);
        let names = paths.iter().map(|path| label(path));
        if is_lone || disabled.contains(system) {
            intake.files.retain(|file| !paths.contains(file.path()));
            leftovers.extend(names);
        } else {
            outside.extend(names);
        }
    }
    intake.assume_about_all("compose-outside-files", outside);
    leftovers
}

/// Whether only a service that is commented out has an image named after this daemon.
fn is_disabled(daemon: &str, stacks: &[Stack]) -> bool {
    let is_named = |origin: &str| words_of(origin).any(|word| word == daemon);
    let is_used = |stack: &Stack| {
        let mut lines = stack
            .project
            .source
            .text
            .lines()
            .filter_map(|line| line.split('#').next());
        stack.daemons.contains_key(daemon) || lines.any(is_named)
    };
    stacks.iter().flat_map(disabled_images).any(is_named) && !stacks.iter().any(is_used)
}

/// The images and build folders of the services that are commented out.
fn disabled_images(stack: &Stack) -> impl Iterator<Item = &str> {
    stack.project.source.text.lines().filter_map(|line| {
        let comment = line.trim_start().strip_prefix('#')?.trim_start();
        comment
            .strip_prefix("image:")
            .or(comment.strip_prefix("build:"))
            .map(file_name)
    })
}
