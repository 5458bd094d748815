//! Take-overs that may not work: `[coverage.NAME]`, checked.

use super::error::Origin;
use super::parameters::LocatedSet;
use crate::automaton::Distribution;

/// What brings a cluster back after a take-over that did not work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ends {
    /// An operator intervenes, or the lost node serves again, whichever comes first.
    Return,
    /// Only an operator's intervention (a reboot of the whole group).
    Intervention,
}

/// A set whose members take over from each other, not always with success.
#[derive(Clone, Debug)]
pub struct CoverageSpec {
    /// Its name, which also names the signal of the nodes that actually serve.
    pub name: String,
    /// The nodes that would serve if every take-over worked, e.g. `vip`.
    pub of: LocatedSet,
    /// The healthy nodes; by default all running ones. A member that leaves `of` while healthy was
    /// moved on purpose.
    pub healthy: Option<LocatedSet>,
    /// The probability that a take-over works.
    pub works: f64,
    /// How long a take-over that works takes, besides what `of` takes for it.
    pub switching: Distribution,
    /// The time from a failed take-over until an operator has fixed it.
    pub intervenes: Distribution,
    /// What ends the trouble.
    pub ends: Ends,
    /// Where the table was written.
    pub origin: Origin,
}
