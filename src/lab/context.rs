//! What all requests have in common.

use super::failed::Failed;
use super::language::Language;
use super::loaded::{LoadedCluster, Subject};
use super::opened::Opened;
use crate::api::Progress;

pub(super) struct Context<'a> {
    pub language: &'a Language,
    /// The failure profile of templates.
    pub profile: &'a str,
    pub opened: Option<&'a Opened>,
    pub progress: &'a dyn Progress,
}

impl Context<'_> {
    /// Reads a design whose availability matters, so a template gets the failure profile.
    pub fn design(
        &self,
        subject: &Subject,
        set: Vec<(String, String)>,
    ) -> Result<LoadedCluster, Failed> {
        LoadedCluster::load(&subject.under(self.profile)?, set, self.opened)
    }
}
