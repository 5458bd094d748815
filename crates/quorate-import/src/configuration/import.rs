//! A scenario out of the files of a cluster.

use super::assumption::{ABSENT_HOSTS, Assumption, REPLICATION};
use super::draft::guesses::Guesses;
use super::draft::overview::ImportedMachine;
use super::draft::{Catalogue, Draft};
use super::hints::Hints;
use super::limits::recording;
use super::machines::Machines;
use super::site::ClusterConfig;
use super::{systems, vagrant};
use crate::scenario::library;

/// What the files of a cluster come to.
pub struct Imported {
    /// The scenario, if the files tell enough for one.
    pub scenario: Option<String>,
    /// What is assumed where no file says anything.
    pub assumed: Vec<String>,
    /// Systems that were recognised and that no model knows.
    pub unknown: Vec<String>,
    /// The machines that are part of it.
    pub machines: usize,
}

/// Writes the scenario of a cluster; `catalogue` has the defaults of the models.
pub fn import(
    site: &ClusterConfig,
    title: &str,
    profile: &str,
    catalogue: Catalogue<'_>,
) -> Imported {
    let text = library::profile(profile).unwrap_or_default();
    import_with(
        site,
        &[],
        &Hints::default(),
        title,
        (profile, text),
        catalogue,
        &|_| None,
    )
    .0
}

/// The same with a profile that need not be built in: its name or path, and its text.
/// `refused_line` gives the number of the line that makes a scenario invalid.
pub fn import_with(
    site: &ClusterConfig,
    assumptions: &[Assumption],
    hints: &Hints,
    title: &str,
    (profile, profile_text): (&str, &str),
    catalogue: Catalogue<'_>,
    refused_line: &dyn Fn(&str) -> Option<usize>,
) -> (Imported, Guesses, Vec<ImportedMachine>) {
    let machines = Machines::with_hints(site, hints);
    let mut draft = Draft::with_machines(site, machines, catalogue);
    draft.assume_about("failure-rates", profile);
    draft.hints = Some(hints);
    let (evidence, others): (Vec<_>, Vec<_>) =
        assumptions.iter().partition(|one| one.key == REPLICATION);
    let (copies, others): (Vec<_>, Vec<_>) =
        others.into_iter().partition(|one| one.key == ABSENT_HOSTS);
    for one in others {
        draft.assume_about(one.key, &one.about);
    }
    let ((), cuts) = recording(|| systems::write(&mut draft));
    vagrant::compare(site, &mut draft);
    for one in [std::mem::take(&mut draft.machines.assumptions), cuts].concat() {
        draft.assume_about(one.key, one.about);
    }
    draft.report_absent_hosts(&copies);
    draft.report_omissions(&evidence);
    let overview = draft.overview();
    let machines = draft.machine_count();
    let scenario =
        (machines > 0).then(|| draft.write_with(title, profile, profile_text, refused_line));
    let guesses = draft.guesses();
    let imported = Imported {
        scenario,
        assumed: draft.assumed,
        unknown: draft.unknown,
        machines,
    };
    (imported, guesses, overview)
}

// These constructors are here, above the systems, because the systems depend on both types.
impl Machines {
    /// Finds out from all files which names and addresses belong together.
    pub fn of(site: &ClusterConfig) -> Machines {
        Machines::with_hints(site, &Hints::default())
    }

    pub(super) fn with_hints(site: &ClusterConfig, hints: &Hints) -> Machines {
        Machines::identify(site, hints, systems::own_names, systems::aliases)
    }
}

impl<'a> Draft<'a> {
    /// An empty draft for the machines of a site.
    pub fn new(site: &'a ClusterConfig, catalogue: Catalogue<'a>) -> Draft<'a> {
        Draft::with_machines(site, Machines::of(site), catalogue)
    }
}
