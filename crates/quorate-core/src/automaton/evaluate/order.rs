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
    fn tokens(&self, tokens: &mut Vec<Token<W>>);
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

/// Sorts the operands of an associative operator; `split` unpacks nested uses of it.
pub(super) fn flattened<const W: usize, T: Operand<W>>(
    parts: Vec<T>,
    split: impl Fn(T) -> Vec<T>,
) -> Vec<T> {
    sorted(parts.into_iter().flat_map(split).collect())
}

fn operator<'a, const W: usize, T: Operand<W> + 'a>(
    name: &'static str,
    parts: impl IntoIterator<Item = &'a T, IntoIter: ExactSizeIterator>,
    tokens: &mut Vec<Token<W>>,
) {
    let parts = parts.into_iter();
    tokens.push(Token::Operator(name, parts.len() as u64));
    parts.for_each(|part| part.tokens(tokens));
}

impl<const W: usize> Operand<W> for Set<W> {
    fn tokens(&self, tokens: &mut Vec<Token<W>>) {
        match self {
            Set::Signal(id) => tokens.push(Token::Signal(*id)),
            Set::Fixed(nodes) => tokens.push(Token::Nodes(*nodes)),
            Set::Meet(parts) => operator("&", parts, tokens),
            Set::Join(parts) => operator("|", parts, tokens),
            Set::Without(a, b) => operator("-", [&**a, &**b], tokens),
        }
    }
}

impl<const W: usize> Operand<W> for Test<W> {
    fn tokens(&self, tokens: &mut Vec<Token<W>>) {
        match self {
            Test::Constant(value) => tokens.push(Token::Operator("constant", u64::from(*value))),
            Test::Any(set) => operator("any", [set], tokens),
            Test::AtLeast(set, needed) => {
                tokens.push(Token::Operator("at least", *needed as u64));
                set.tokens(tokens);
            }
            Test::Holds(set, nodes) => {
                operator("all", [set], tokens);
                tokens.push(Token::Nodes(*nodes));
            }
            Test::Compare(a, comparison, b) => operator(comparison.sign(), [a, b], tokens),
            Test::And(parts) => operator("and", parts, tokens),
            Test::Or(parts) => operator("or", parts, tokens),
            Test::Not(part) => operator("not", [&**part], tokens),
        }
    }
}

impl<const W: usize> Operand<W> for Count<W> {
    fn tokens(&self, tokens: &mut Vec<Token<W>>) {
        match self {
            Count::Of(set) => operator("count", [set], tokens),
            Count::Level(level, _) => tokens.push(Token::Signal(level.changed)),
            Count::If(test) => operator("if", [&**test], tokens),
            Count::Sum(parts) => operator("+", parts, tokens),
            Count::Product(a, b) => operator("*", [&**a, &**b], tokens),
            Count::Difference(a, b) => operator("-", [&**a, &**b], tokens),
            Count::Greatest(a, b) => operator("max", [&**a, &**b], tokens),
            Count::Least(a, b) => operator("min", [&**a, &**b], tokens),
            Count::Number(value) => tokens.push(Token::Operator("number", *value)),
        }
    }
}
