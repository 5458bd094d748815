//! External and managed services. They have no nodes, and nothing in the scenario affects them.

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
    /// Always settled in a scenario that has been read.
    pub ages: Option<Ages>,
}

impl Dependency {
    /// `dependency.NAME`, which also names its automaton.
    pub fn signal(&self) -> String {
        format!("{DEPENDENCY}.{}", self.name)
    }
}

/// `payments` for `dependency.payments`.
pub fn of_signal(signal: &str) -> Option<&str> {
    signal.strip_prefix(DEPENDENCY)?.strip_prefix('.')
}
