//! What `[environment]` adds to a scenario besides ordinary parts.

use super::expression::{Comparison, Condition, CountExpression, SetExpression};
use crate::automaton::Distribution;

/// The action of an operator who kills a hung process, and starts it wherever it is missing.
pub const RECOVER: &str = "recover";
/// The signal `SERVICE.failed_failover`: the lost nodes, while a failed failover keeps it down.
pub const FAILED_FAILOVER: &str = "failed_failover";

/// The operating environment of a scenario.
#[derive(Clone, Debug, Default)]
pub struct Environment {
    /// The sections that have an effect, such as `deploys`.
    pub applied: Vec<&'static str>,
    pub hangs: Option<Hangs>,
    pub failover: Option<Failover>,
    /// The revision of the models in which the failure profile, or its base, last changed.
    pub profile_revision: u32,
}

/// Processes that stop responding, and stay so until they are killed or restarted.
#[derive(Clone, Debug)]
pub struct Hangs {
    /// Time between hangs of one process on one node.
    pub every: Distribution,
    pub processes: Vec<String>,
}

/// Failovers that may not work, for every service.
#[derive(Clone, Debug)]
pub struct Failover {
    /// The probability that one works.
    pub works: f64,
    /// Time from a failed one until an operator has restored the service.
    pub intervenes: Distribution,
}

/// The sets of which a condition needs only some nodes, so that one can replace another.
pub fn redundant_sets(up: &Condition) -> Vec<&SetExpression> {
    match up {
        Condition::Any(set)
        | Condition::Majority(set)
        | Condition::MostVotes(set)
        | Condition::Tree(set)
        | Condition::Covers(set, _)
        | Condition::Grid(set, _)
        | Condition::Hierarchical(set, _)
        | Condition::Compare(
            CountExpression::Count(set) | CountExpression::Votes(set),
            Comparison::AtLeast | Comparison::MoreThan,
            _,
        )
        | Condition::Compare(
            _,
            Comparison::AtMost | Comparison::LessThan,
            CountExpression::Count(set) | CountExpression::Votes(set),
        ) => vec![set],
        Condition::And(parts) | Condition::Or(parts) => {
            parts.iter().flat_map(redundant_sets).collect()
        }
        _ => Vec::new(),
    }
}
