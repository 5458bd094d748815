//! State-dependent rate multipliers for ageing, repairs and transitions, with names unresolved.

use super::error::Origin;
use super::expression::CountExpression;
use super::maintenance::LocatedCondition;
use super::parameters::LocatedSet;

/// A number that may follow the state: a constant, a count, or one count over another.
#[derive(Clone, Debug)]
pub enum FactorSpec {
    /// Always the same; finite, not negative.
    Number(f64),
    /// `count` or `count / count`; 0 where the second is 0.
    Counts(CountExpression, Option<CountExpression>, Origin),
}

/// The nodes and states to which a rule applies.
#[derive(Clone, Debug)]
pub enum Applies {
    /// Always, to all nodes.
    Always,
    /// To the nodes in a set.
    In(LocatedSet),
    /// To all nodes while a condition holds.
    If(LocatedCondition),
}

/// One rate multiplier. The factors of all rules that apply are multiplied.
#[derive(Clone, Debug)]
pub struct PaceRule {
    /// Where it applies.
    pub applies: Applies,
    /// The multiplier; 0 suspends the timer.
    pub times: FactorSpec,
}
