//! Paces: state-dependent rate multipliers for timers.

use crate::automaton::evaluate::{Count, Set, Test};
use crate::automaton::{Node, SetId, State};

/// A number that may follow the state.
#[derive(Clone, Debug)]
pub enum Factor<const W: usize> {
    /// A constant.
    Number(f64),
    /// A count, or a ratio of counts; 0 if the divisor is 0.
    Counts(Count<W>, Option<Count<W>>),
}

/// The nodes and states to which a rule applies.
#[derive(Clone, Debug)]
pub enum Applies<const W: usize> {
    /// Always, to all nodes.
    Always,
    /// To the nodes in a set.
    In(Set<W>),
    /// To all nodes while a condition holds.
    If(Test<W>),
}

/// Rules with their names looked up; all that apply are multiplied.
#[derive(Clone, Debug, Default)]
pub struct Pace<const W: usize> {
    rules: Vec<(Applies<W>, Factor<W>)>,
}

impl<const W: usize> Factor<W> {
    /// The number in this state: finite, not negative.
    pub fn value(&self, state: &State<W>) -> f64 {
        match self {
            Factor::Number(number) => *number,
            Factor::Counts(count, None) => count.value(state) as f64,
            Factor::Counts(count, Some(divisor)) => match divisor.value(state) {
                0 => 0.0,
                divisor => count.value(state) as f64 / divisor as f64,
            },
        }
    }

    /// Adds the signals that it depends on.
    pub fn signals(&self, reads: &mut Vec<SetId>) {
        if let Factor::Counts(count, divisor) = self {
            count.signals(reads);
            if let Some(divisor) = divisor {
                divisor.signals(reads);
            }
        }
    }
}

impl<const W: usize> Pace<W> {
    /// A pace of these rules.
    pub fn new(rules: Vec<(Applies<W>, Factor<W>)>) -> Self {
        Pace { rules }
    }

    /// Whether there are no rules, so that the multiplier is always 1.
    pub fn is_normal(&self) -> bool {
        self.rules.is_empty()
    }

    /// The rate multiplier for this node.
    pub fn of(&self, node: Node, state: &State<W>) -> f64 {
        self.rules
            .iter()
            .filter(|(applies, _)| match applies {
                Applies::Always => true,
                Applies::In(set) => set.value(state).contains(node),
                Applies::If(test) => test.holds(state),
            })
            .map(|(_, factor)| factor.value(state))
            .product()
    }

    /// Adds the signals that it depends on.
    pub fn signals(&self, reads: &mut Vec<SetId>) {
        for (applies, factor) in &self.rules {
            match applies {
                Applies::Always => {}
                Applies::In(set) => set.signals(reads),
                Applies::If(test) => test.signals(reads),
            }
            factor.signals(reads);
        }
    }
}
