//! The sample files of a distribution, left unchanged beside the files of a cluster.

use crate::configuration::intake::{Intake, label};
use crate::configuration::machines::is_loopback;
use crate::configuration::site::File;
use crate::data::import::{Sample, samples};

fn sample(file: &File) -> Option<&'static Sample> {
    let holds = |setting: &str| {
        let (key, values) = setting.split_once('=').unwrap_or_default();
        let own = file.root.text(key).unwrap_or_default();
        values.split('|').any(|value| value == own)
    };
    samples()
        .find(|one| one.format == file.format.name && one.settings.split_whitespace().all(holds))
}

/// Removes the samples that the edited files have no use for, and records a guess that names them.
pub fn remove(intake: &mut Intake<'_>, files: &mut Vec<File>) {
    let edited = Vec::from_iter(files.iter().filter(|file| sample(file).is_none()));
    let is_unused = |file: &File| {
        let is_named = intake
            .hints
            .named_hosts
            .contains(&file.root.place.source.host);
        let Some(sample) = sample(file).filter(|_| !is_named) else {
            return false;
        };
        let mut users = edited
            .iter()
            .filter(|one| one.format.name == sample.user)
            .peekable();
        let refers = |one: &&File| {
            let mut values = sample
                .links
                .split_whitespace()
                .filter_map(|key| one.root.text(key));
            values.any(|value| {
                sample.user != sample.format
                    || !value.contains(',')
                        && is_loopback(value.rsplit('@').next().unwrap_or(value))
            })
        };
        users.peek().is_some() && !users.any(refers)
    };
    let mut unused = Vec::from_iter(files.iter().map(is_unused)).into_iter();
    let removed = files.extract_if(.., |_| unused.next() == Some(true));
    intake.assume_about_all(
        "samples-left-out",
        removed.map(|file| label(file.path())).collect(),
    );
}
