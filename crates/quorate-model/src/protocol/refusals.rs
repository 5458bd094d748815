//! A process that refuses new connections and keeps those that are open.

use super::ProtocolContext;
use super::daemons::Daemons;
use crate::automaton::{NodeSet, Registry, SetId, Step};
use crate::data::parameters::GrayKind;

/// The set of nodes on which it refuses; none if it never does, or if the preset has no rule for it.
#[derive(Clone, Copy)]
pub(crate) struct Refusals(pub Option<SetId>);

impl Refusals {
    pub fn of<const W: usize>(
        ctx: &ProtocolContext<'_>,
        daemons: &Daemons<W>,
        registry: &Registry<W>,
    ) -> Self {
        let basis = ctx.parameters.basis();
        let has_rule = basis.is_some_and(|basis| basis.gray.contains(&GrayKind::Refusal));
        Refusals(
            registry
                .gray
                .refusing(daemons.process.works)
                .filter(|_| has_rule),
        )
    }

    pub fn nodes<const W: usize>(self, step: &Step<'_, W>) -> NodeSet<W> {
        self.0.map_or(NodeSet::EMPTY, |set| step.get(set))
    }
}
