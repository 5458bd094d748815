//! Where the MTBF and MTTR of the nodes come from.

use serde::Serialize;

/// The source of one value, over all nodes. Overrides are part of the scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum RateSource {
    Profile,
    Scenario,
    /// It differs between groups.
    Both,
}

#[derive(Clone, Copy)]
pub struct RateSources {
    pub mtbf: RateSource,
    pub mttr: RateSource,
    /// Whether the profile has faults besides those of single nodes.
    pub has_other_faults: bool,
}

// Scenarios are compared by their debug text, which must not depend on how they were written.
impl std::fmt::Debug for RateSources {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RateSources").finish_non_exhaustive()
    }
}
