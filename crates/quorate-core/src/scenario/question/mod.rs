//! The inputs of a question. Flags, `--set`, studies, Python and the drawing board name them alike, and
//! read them here.
//!
//! An input is a choice, a condition or a goal. Only choices compete: a list of conditions or goals is a
//! list of questions. See docs/reference/commands.md#common-inputs.

pub(super) mod bursts;
mod criteria;
pub mod knowable;
mod lost;
mod plausible;
mod values;

pub use criteria::StatedCriteria;
pub(super) use criteria::downtime_cost_per_hour;
pub use lost::Lost;
pub use plausible::ambiguous_comma;
pub(super) use plausible::warnings;
use values::Kind;
pub use values::{FailoverLimit, hourly, unquoted};
pub use values::{Refusal, availability};

pub const NODES: &str = "nodes";
pub const DOWNTIME_COST: &str = "downtime_cost";
pub const RPO: &str = "rpo";
pub const SERVER_COST: &str = "server_cost";
pub const FAILOVER: &str = "failover";
pub const LOST: &str = "lost";

/// What an input is to a decision.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// The user can have any of its values: a size, a number of sites, a setting.
    Choice,
    /// The user has to live with it: a failure rate, a demand, a price.
    Condition,
    /// A design must meet it.
    Goal,
}

/// An input with a short name, which means the same in every scenario.
#[derive(Debug)]
pub struct Input {
    /// The path of its override.
    pub path: &'static str,
    pub role: Role,
    kind: Kind,
}

const fn input(path: &'static str, role: Role, kind: Kind) -> Input {
    Input { path, role, kind }
}

pub static INPUTS: [Input; 14] = [
    input("mtbf", Role::Condition, Kind::MeanTime),
    input("mttr", Role::Condition, Kind::MeanTime),
    input(NODES, Role::Choice, Kind::Size),
    input("sites", Role::Choice, Kind::Sites),
    input("data_size", Role::Condition, Kind::Data),
    input("write_rate", Role::Condition, Kind::DataRate),
    input("target", Role::Goal, Kind::Availability),
    input(RPO, Role::Goal, Kind::Time),
    input("peak", Role::Condition, Kind::Rate),
    input("per_server", Role::Condition, Kind::Rate),
    input(DOWNTIME_COST, Role::Condition, Kind::PricePerHour),
    input(SERVER_COST, Role::Condition, Kind::PricePerYear),
    input(FAILOVER, Role::Goal, Kind::Failover),
    input(LOST, Role::Goal, Kind::Lost),
];

impl Input {
    pub fn named(path: &str) -> Option<&'static Input> {
        INPUTS.iter().find(|input| input.path == path)
    }
}

/// The role of any override. One that is not known to be a condition or a goal is a setting, and so a choice.
pub fn role(path: &str) -> Role {
    if let Some(input) = Input::named(path) {
        return input.role;
    }
    let segments = Vec::from_iter(path.trim_end_matches(".mean").split('.'));
    match segments[..] {
        ["service", _, "target" | "rpo"]
        | ["service", _, "demand", "latency"]
        | ["data", _, "rpo" | "rto"]
        | ["load", "limit"] => Role::Goal,
        [
            "service",
            _,
            "demand",
            ..,
            "rate" | "peak" | "per_server" | "busy" | "time",
        ]
        | ["load", "scale" | "growth" | "after"]
        | ["data", _, "size"]
        | ["profile"] => Role::Condition,
        // The parameters of software are settings, whatever they are called.
        [
            "node" | "component" | "dependency" | "environment",
            ..,
            "mtbf" | "mttr" | "failure" | "repair" | "availability" | "works" | "price",
        ] => Role::Condition,
        _ => Role::Choice,
    }
}

/// Those of these overrides that are conditions or goals.
pub fn conditions(overrides: &[(String, String)]) -> Vec<(String, String)> {
    let others = overrides
        .iter()
        .filter(|(path, _)| role(path) != Role::Choice);
    others.cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_path_has_the_role_of_its_short_form() {
        for (short, full) in [
            ("mtbf", "node.db.failure.mean"),
            ("mttr", "node.db.mttr"),
            ("peak", "service.web.demand.rate"),
            ("per_server", "service.web.demand.tiers.app.per_server"),
            ("target", "service.web.target"),
            ("rpo", "data.orders.rpo"),
            ("nodes", "node.db.count"),
            ("sites", "zones"),
        ] {
            assert_eq!(role(full), role(short), "{full}");
        }
        assert_eq!(role("pg.ttl"), Role::Choice);
        assert_eq!(role("protocol.ceph.size"), Role::Choice);
    }
}
