//! A parameter that is a set expression, or empty.

use super::{ProtocolContext, Resolver};
use crate::automaton::evaluate::Set;
use crate::automaton::{NodeSet, SetId, State, Step};
use crate::scenario::error::Result;
use crate::scenario::parameters::LocatedSet;

/// A set expression that may be left empty.
pub struct OptionalSet<const W: usize> {
    text: Option<LocatedSet>,
    set: Set<W>,
}

impl<const W: usize> OptionalSet<W> {
    /// Reads the parameter `path`; `otherwise` is its value where it is empty.
    pub fn read(ctx: &ProtocolContext<'_>, path: &str, otherwise: NodeSet<W>) -> Result<Self> {
        Ok(Self::new(ctx.parameters.set(path)?, otherwise))
    }

    pub(super) fn new(text: Option<LocatedSet>, otherwise: NodeSet<W>) -> Self {
        let set = Set::Fixed(otherwise);
        OptionalSet { text, set }
    }

    /// Reads a parameter that has no default; `help` says what to write.
    pub fn required(ctx: &ProtocolContext<'_>, path: &str, help: &str) -> Result<Self> {
        let message = format!("`{}` needs `{path}`", ctx.name);
        Self::read_or_refuse(ctx, path, &message, help)
    }

    /// Like [`required`](Self::required), with another message for a missing value.
    pub(super) fn read_or_refuse(
        ctx: &ProtocolContext<'_>,
        path: &str,
        message: &str,
        help: &str,
    ) -> Result<Self> {
        let set = Self::read(ctx, path, NodeSet::EMPTY)?;
        if !set.is_given() {
            return Err(ctx.parameters.error(path, message).help(help));
        }
        Ok(set)
    }

    /// Its value in a state.
    pub fn in_state(&self, state: &State<W>) -> NodeSet<W> {
        self.set.value(state)
    }

    /// Looks up its signals.
    pub fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        if let Some(text) = &self.text {
            self.set = resolve(text)?;
        }
        Ok(())
    }

    /// Whether the scenario gives an expression.
    pub fn is_given(&self) -> bool {
        self.text.is_some()
    }

    /// Its value now.
    #[inline]
    pub fn value(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.value(&self.set)
    }

    /// The signals that it reads.
    pub fn signals(&self, reads: &mut Vec<SetId>) {
        self.set.signals(reads);
    }
}
