//! Adds state-dependent rate multipliers (paces), counters and transitions.

use super::{Builder, Count, locate};
use crate::scenario::error::{Origin, Result};
use crate::scenario::expression::CountExpression;
use crate::scenario::pace::{Applies as AppliesSpec, FactorSpec, PaceRule};
use crate::world::node::Paces;
use crate::world::pace::{Applies, Factor, Pace};
use crate::world::transition::{Place, Transitions};

impl<const W: usize> Builder<'_, W> {
    fn factor(&self, spec: &FactorSpec) -> Result<Factor<W>> {
        let count = |count: &CountExpression, origin: &Origin| {
            Count::compile(count, &self.registry, &self.groups)
                .map_err(|error| locate(error, origin))
        };
        Ok(match spec {
            FactorSpec::Number(number) => Factor::Number(*number),
            FactorSpec::Counts(top, bottom, origin) => {
                let bottom = bottom.as_ref().map(|bottom| count(bottom, origin));
                Factor::Counts(count(top, origin)?, bottom.transpose()?)
            }
        })
    }

    pub(super) fn pace(&self, rules: &[PaceRule]) -> Result<Pace<W>> {
        let rules = rules.iter().map(|rule| {
            let applies = match &rule.applies {
                AppliesSpec::Always => Applies::Always,
                AppliesSpec::In(set) => Applies::In(self.compile_set(set)?),
                AppliesSpec::If(test) => Applies::If(self.compile_test(test)?),
            };
            Ok((applies, self.factor(&rule.times)?))
        });
        Ok(Pace::new(rules.collect::<Result<_>>()?))
    }

    /// Installs the nodes' automaton, with its failure and repair rate multipliers.
    pub(super) fn link_paces(&mut self) -> Result<()> {
        let Some(mut nodes) = self.nodes.take() else {
            return Ok(());
        };
        let specs = &self.scenario.nodes;
        let depends = |spec: &crate::scenario::NodeSpec| {
            !spec.failure_pace.is_empty() || !spec.repair_pace.is_empty()
        };
        if specs.iter().any(depends) {
            let failure = specs.iter().map(|spec| self.pace(&spec.failure_pace));
            let repair = specs.iter().map(|spec| self.pace(&spec.repair_pace));
            let paces = Paces {
                failure: failure.collect::<Result<_>>()?,
                repair: repair.collect::<Result<_>>()?,
            };
            nodes.set_paces(paces);
        }
        // The nodes are the first automaton of every model.
        self.automata[0] = Box::new(nodes);
        Ok(())
    }

    /// Registers the counters, so that expressions can name them.
    pub(super) fn name_counters(&mut self) {
        if self.scenario.counters.is_empty() {
            return;
        }
        self.net_owner = self.claim_owner();
        for spec in &self.scenario.counters {
            let place = Place::register(&mut self.registry, spec);
            self.places.push(place);
        }
        self.add(super::Placeholder);
    }

    pub(super) fn link_transitions(&mut self) -> Result<()> {
        if self.places.is_empty() {
            return Ok(());
        }
        let specs = &self.scenario.transitions;
        let rules = specs.iter().map(|spec| {
            let when = spec.when.as_ref().map(|test| self.compile_test(test));
            let pace = spec.pace.as_ref().map(|times| self.factor(times));
            Ok((when.transpose()?, pace.transpose()?))
        });
        let rules = rules.collect::<Result<Vec<_>>>()?;
        self.registry
            .set_owner(crate::automaton::Owner(self.net_owner as u32));
        let places = std::mem::take(&mut self.places);
        let net = Transitions::new(&mut self.registry, places, specs, rules);
        self.automata[self.net_owner] = Box::new(net);
        Ok(())
    }
}
