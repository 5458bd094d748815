//! One traversal of compiled expressions, for everything that asks what they mention.

use super::{Count, Set, Share, Test};
use crate::automaton::{Alike, Level, NodeSet, Registry, SetId};

/// An operand of a condition, a count or a share that is not one itself.
#[derive(Clone, Copy)]
pub enum Term<'a, const W: usize> {
    /// A set expression.
    Set(&'a Set<W>),
    /// The nodes that `all(...)` requires.
    Nodes(NodeSet<W>),
    /// An integer signal.
    Level(Level),
}

impl<const W: usize> Term<'_, W> {
    /// The nodes that can ever be members.
    pub fn domain(self, registry: &Registry<W>) -> NodeSet<W> {
        match self {
            Term::Set(set) => set.domain(registry),
            Term::Nodes(nodes) => nodes,
            Term::Level(_) => NodeSet::EMPTY,
        }
    }

    /// Splits the symmetry classes by the nodes that it names.
    pub fn tell_apart(self, alike: &mut Alike<W>) {
        match self {
            Term::Set(set) => set.tell_apart(alike),
            Term::Nodes(nodes) => alike.tell_apart(nodes),
            Term::Level(_) => {}
        }
    }

    /// Adds the signals that its value depends on.
    pub fn signals(self, signals: &mut Vec<SetId>) {
        match self {
            Term::Set(set) => set.signals(signals),
            Term::Nodes(_) => {}
            Term::Level(level) => signals.push(level.changed),
        }
    }
}

impl<const W: usize> Test<W> {
    /// Visits its terms from left to right.
    #[doc(hidden)]
    pub fn each_term(&self, visit: &mut dyn FnMut(Term<'_, W>)) {
        match self {
            Test::Constant(_) => {}
            Test::Any(set) | Test::AtLeast(set, _) => visit(Term::Set(set)),
            Test::Holds(set, nodes) => {
                visit(Term::Set(set));
                visit(Term::Nodes(*nodes));
            }
            Test::Compare(left, _, right) => {
                left.each_term(visit);
                right.each_term(visit);
            }
            Test::And(parts) | Test::Or(parts) => {
                parts.iter().for_each(|part| part.each_term(visit));
            }
            Test::Not(part) => part.each_term(visit),
        }
    }
}

impl<const W: usize> Count<W> {
    /// Visits its terms from left to right.
    #[doc(hidden)]
    pub fn each_term(&self, visit: &mut dyn FnMut(Term<'_, W>)) {
        match self {
            Count::Of(set) => visit(Term::Set(set)),
            Count::Level(level, _) => visit(Term::Level(*level)),
            Count::If(test) => test.each_term(visit),
            Count::Sum(parts) => parts.iter().for_each(|part| part.each_term(visit)),
            Count::Product(a, b)
            | Count::Difference(a, b)
            | Count::Greatest(a, b)
            | Count::Least(a, b) => {
                a.each_term(visit);
                b.each_term(visit);
            }
            Count::Number(_) => {}
        }
    }
}

impl<const W: usize> Share<W> {
    /// Visits its terms from left to right.
    #[doc(hidden)]
    pub fn each_term(&self, visit: &mut dyn FnMut(Term<'_, W>)) {
        match self {
            Share::Of(a, b) => {
                visit(Term::Set(a));
                visit(Term::Set(b));
            }
            Share::Ratio(a, b) => {
                a.each_term(visit);
                b.each_term(visit);
            }
            Share::Constant(_) => {}
            Share::Sum(parts) => parts.iter().for_each(|part| part.each_term(visit)),
            Share::Product(a, b) | Share::Least(a, b) => {
                a.each_term(visit);
                b.each_term(visit);
            }
            Share::If(test) => test.each_term(visit),
        }
    }
}
