//! Counters and transitions (`[counter.NAME]`, `[transition.NAME]`), checked: a
//! stochastic Petri net, of which counters are the places.

use super::error::Origin;
use super::maintenance::LocatedCondition;
use super::pace::FactorSpec;
use crate::automaton::Distribution;

/// A whole number that transitions change.
#[derive(Clone, Debug)]
pub struct CounterSpec {
    /// Its name, for `level(NAME)`.
    pub name: String,
    /// Its value at the beginning.
    pub start: u64,
    /// The largest value that it can have.
    pub limit: u64,
}

/// One way in which a transition can end.
#[derive(Clone, Debug)]
pub struct OutcomeSpec {
    /// Its probability is this over the sum of all.
    pub weight: f64,
    /// What is added to counters, by their index.
    pub changes: Vec<(usize, i64)>,
}

/// Something that happens to counters after a time.
#[derive(Clone, Debug)]
pub struct TransitionSpec {
    /// Its name.
    pub name: String,
    /// The delay from being enabled until it fires.
    pub after: Distribution,
    /// An additional guard condition.
    pub when: Option<LocatedCondition>,
    /// Its rate multiplier.
    pub pace: Option<FactorSpec>,
    /// Whether it keeps its elapsed time while it is disabled.
    pub keeps_age: bool,
    /// How it can end; at least one.
    pub outcomes: Vec<OutcomeSpec>,
    /// Where the table was written.
    pub origin: Origin,
}
