//! A scenario out of the files of a cluster.

use super::draft::{Catalogue, Draft};
use super::site::Site;
use super::systems;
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
pub fn import(site: &Site, title: &str, profile: &str, catalogue: Catalogue<'_>) -> Imported {
    let text = library::profile(profile).unwrap_or_default();
    import_with(site, title, (profile, text), catalogue)
}

/// The same with a profile that need not be built in: its name or path, and its text.
pub(crate) fn import_with(
    site: &Site,
    title: &str,
    (profile, profile_text): (&str, &str),
    catalogue: Catalogue<'_>,
) -> Imported {
    let mut draft = Draft::new(site, catalogue);
    systems::write(&mut draft);
    draft.assumed.insert(0, "how often machines fail, and how soon they are back: `profile`, or `failure` and `repair` of a [[node]]".to_owned());
    let machines = draft.machine_count();
    let scenario = (machines > 0).then(|| draft.write_with(title, profile, profile_text));
    Imported {
        scenario,
        assumed: draft.assumed,
        unknown: draft.unknown,
        machines,
    }
}
