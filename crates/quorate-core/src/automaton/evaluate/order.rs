//! The canonical order of commutative operands, so that nothing that reads a compiled expression
//! depends on how it was spelled. Signals sort by declaration, not by name.

use super::{Count, Set, Test};
use crate::automaton::{NodeSet, SetId};
use crate::sort::Sort;

/// One step of an expression in prefix notation.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Token<const W: usize> {
    Signal(SetId),
    /// An operator, with its number of operands or its constant.
    Operator(&'static str, u64),
    Nodes(NodeSet<W>),
}

/// An expression that can be compared with others of its type.
pub(super) trait Operand<const W: usize> {
    fn tokens(&self, found: &mut Vec<Token<W>>);
}

/// The operands of a commutative operator in canonical order.
pub(super) fn sorted<const W: usize, T: Operand<W>>(parts: Vec<T>) -> Vec<T> {
    let with_key = |part: T| {
        let mut key = Vec::new();
        part.tokens(&mut key);
        (key, part)
    };
    let mut keyed: Vec<_> = parts.into_iter().map(with_key).collect();
    keyed.order_by(|a, b| a.0.cmp(&b.0));
    keyed.into_iter().map(|(_, part)| part).collect()
}

/// The same for an associative operator too: `split` gives the operands of a nested use of it.
pub(super) fn flattened<const W: usize, T: Operand<W>>(
    parts: Vec<T>,
    split: impl Fn(T) -> Vec<T>,
) -> Vec<T> {
    sorted(parts.into_iter().flat_map(split).collect())
}

fn operator<'a, const W: usize, T: Operand<W> + 'a>(
    name: &'static str,
    parts: impl IntoIterator<Item = &'a T, IntoIter: ExactSizeIterator>,
    found: &mut Vec<Token<W>>,
) {
    let parts = parts.into_iter();
    found.push(Token::Operator(name, parts.len() as u64));
    parts.for_each(|part| part.tokens(found));
}

impl<const W: usize> Operand<W> for Set<W> {
    fn tokens(&self, found: &mut Vec<Token<W>>) {
        match self {
            Set::Signal(id) => found.push(Token::Signal(*id)),
            Set::Fixed(nodes) => found.push(Token::Nodes(*nodes)),
            Set::Meet(parts) => operator("&", parts, found),
            Set::Join(parts) => operator("|", parts, found),
            Set::Without(a, b) => operator("-", [&**a, &**b], found),
        }
    }
}

impl<const W: usize> Operand<W> for Test<W> {
    fn tokens(&self, found: &mut Vec<Token<W>>) {
        match self {
            Test::Constant(value) => found.push(Token::Operator("constant", u64::from(*value))),
            Test::Any(set) => operator("any", [set], found),
            Test::AtLeast(set, needed) => {
                found.push(Token::Operator("at least", *needed as u64));
                set.tokens(found);
            }
            Test::Holds(set, nodes) => {
                operator("all", [set], found);
                found.push(Token::Nodes(*nodes));
            }
            Test::Compare(a, comparison, b) => operator(comparison.sign(), [a, b], found),
            Test::And(parts) => operator("and", parts, found),
            Test::Or(parts) => operator("or", parts, found),
            Test::Not(part) => operator("not", [&**part], found),
        }
    }
}

impl<const W: usize> Operand<W> for Count<W> {
    fn tokens(&self, found: &mut Vec<Token<W>>) {
        match self {
            Count::Of(set) => operator("count", [set], found),
            Count::Level(level, _) => found.push(Token::Signal(level.changed)),
            Count::If(test) => operator("if", [&**test], found),
            Count::Sum(parts) => operator("+", parts, found),
            Count::Product(a, b) => operator("*", [&**a, &**b], found),
            Count::Difference(a, b) => operator("-", [&**a, &**b], found),
            Count::Greatest(a, b) => operator("max", [&**a, &**b], found),
            Count::Least(a, b) => operator("min", [&**a, &**b], found),
            Count::Number(value) => found.push(Token::Operator("number", *value)),
        }
    }
}
