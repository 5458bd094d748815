//! Parts without nodes, which nothing in the scenario affects: external and managed services,
//! shared storage, and the restores of a data set.

use super::ages::Ages;
use crate::automaton::Distribution;

/// The table of dependencies, and the first word of their signals.
pub const DEPENDENCY: &str = "dependency";

/// A service that the design needs and does not run.
#[derive(Clone, Debug)]
pub struct Dependency {
    pub name: String,
    /// Time from the end of an outage to the next.
    pub failure: Distribution,
    /// Duration of an outage.
    pub repair: Distribution,
    /// Always `Some` in a scenario that has been read.
    pub ages: Option<Ages>,
    /// Whether it belongs to the design, and so is no external service.
    pub is_component: bool,
    /// Whether its outages are the restores of a data set.
    pub is_data: bool,
}

impl Dependency {
    /// `dependency.NAME` or `component.NAME`, which also names its automaton.
    pub fn signal(&self) -> String {
        if self.is_component {
            format!("component.{}", self.name)
        } else {
            format!("{DEPENDENCY}.{}", self.name)
        }
    }
}

/// `payments` for `dependency.payments`.
pub fn of_signal(signal: &str) -> Option<&str> {
    signal.strip_prefix(DEPENDENCY)?.strip_prefix('.')
}
