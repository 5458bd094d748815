//! What `[environment]` adds to a scenario besides ordinary parts.

use super::Scenario;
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
    /// The sections that have nothing to apply to, or that other tables replace.
    pub skipped: Vec<&'static str>,
    /// The processes that get deploys or upgrades if there are any.
    pub roles: Vec<(String, Role)>,
    /// The processes that no service depends on. Health checks ignore them.
    pub unused: Vec<String>,
    /// The name of the maintenance task of `upgrades`.
    pub upgrades: Option<String>,
    /// The partitions that cut only the link between their two groups, and no client.
    pub site_links: Vec<String>,
    /// The maintenance tasks that follow the runbooks of their systems.
    pub runbooks: Vec<String>,
    pub hangs: Option<Hangs>,
    pub failover: Option<Failover>,
    /// The revision of the models in which the failure profile, or its base, last changed.
    pub profile_revision: u32,
    pub rates: super::rate_sources::EnvironmentRates,
}

/// Which changes software gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// Deploys.
    Application,
    /// Upgrades: a database or cluster software.
    Platform,
    /// None, and no crashes or hangs either: an address or a mount, for example.
    None,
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

impl Scenario {
    /// The sets of a condition whose failovers the environment decides: those without a coverage.
    #[doc(hidden)]
    pub fn failover_sets<'a>(&'a self, up: &'a Condition) -> Vec<&'a SetExpression> {
        let mut sets = redundant_sets(up);
        sets.retain(|set| {
            let mut names = Vec::new();
            set.names(&mut names);
            let signals = self.signals_behind(names);
            self.coverages
                .iter()
                .all(|coverage| !signals.contains(coverage.name.as_str()))
        });
        sets
    }
}

/// The sets of which a condition needs only some nodes, so that one can replace another.
fn redundant_sets(up: &Condition) -> Vec<&SetExpression> {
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
