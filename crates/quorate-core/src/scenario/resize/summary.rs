//! Says where the nodes of a resized group stand.

use super::Resize;
use crate::data::parameters;
use crate::diagnostic::Diagnostic;
use crate::scenario::expression::{Comparison, Condition, CountExpression};
use crate::scenario::{Component, Group, ProtocolSpec, Scenario, Split, facts};

/// Longer lists of nodes are given as a count.
const MAX_NAMED: usize = 6;

impl Resize {
    fn members(&self, scenario: &Scenario) -> Vec<usize> {
        let is_member = |index: &usize| {
            let node = &scenario.nodes[*index];
            self.hosts.contains(&node.name) || scenario.groups[node.group].name == self.group
        };
        (0..scenario.nodes.len()).filter(is_member).collect()
    }

    /// What a design that was written for this size would have besides, such as a tie-breaker.
    pub(crate) fn warnings(&self, scenario: &Scenario) -> Vec<Diagnostic> {
        let members = self.members(scenario);
        let mut warnings = Vec::new();
        for protocol in scenario.protocols.iter().filter(|_| self.from != self.to) {
            for rule in &parameters::of(&protocol.kind).resized {
                let holds = || facts::holds(&rule.when, &facts::of(scenario, protocol));
                if protocol.nodes.iter().any(|node| members.contains(node))
                    && holds().unwrap_or(false)
                {
                    let warning = Diagnostic::warning("design-resized-differs");
                    let warning = warning.value("name", &protocol.name);
                    warnings.push(warning.value("text", &rule.text));
                }
            }
        }
        warnings
    }

    /// None if the design does not depend on which nodes there are.
    pub(crate) fn summary(&self, scenario: &Scenario) -> Option<Diagnostic> {
        let mut members = self.members(scenario);
        // Named hosts stay where they are, and `adjusted` has the rest.
        members.retain(|_| self.hosts.is_empty());
        // The power feed and the switch of a zone would only repeat its nodes.
        let is_repeated = |component: &&Component| {
            let is_its_zone =
                |zone: &Group| zone.name != component.name && zone.members == component.nodes;
            scenario.placement.is_declared && scenario.placement.zones.iter().any(is_its_zone)
        };
        let components = scenario
            .components
            .iter()
            .filter(|component| !is_repeated(component));
        let components = components.map(|spec| (&spec.name, &spec.nodes));
        let shocks = scenario
            .shocks
            .iter()
            .map(|shock| (&shock.name, &shock.nodes));
        let sides = scenario
            .partitions
            .iter()
            .filter_map(|spec| match &spec.split {
                _ if scenario.environment.site_links.contains(&spec.name) => None,
                Split::Groups(sides) => Some((&spec.name, sides.first()?)),
                Split::OneNode | Split::Halves => None,
            });
        // A replication factor says itself how many members there are.
        let is_limited = |spec: &ProtocolSpec| {
            parameters::of(&spec.kind)
                .members
                .as_ref()
                .is_some_and(|key| spec.parameters.item(key).toml() != "0")
        };
        let protocols = scenario
            .protocols
            .iter()
            .filter(|spec| !is_limited(spec))
            .map(|spec| (&spec.name, &spec.nodes));
        let mut parts = Vec::new();
        for (name, nodes) in components.chain(shocks).chain(sides).chain(protocols) {
            let hosts: Vec<&str> = members
                .iter()
                .filter(|member| nodes.contains(member))
                .map(|member| scenario.nodes[*member].name.as_str())
                .collect();
            let is_listed = |path: &String| path.split('.').nth(1) == Some(name);
            let is_listed = self.rewritten.iter().any(is_listed);
            let is_everywhere = nodes.len() == scenario.nodes.len();
            if hosts.is_empty() || (is_everywhere && !is_listed) {
                continue;
            }
            let part = match hosts.len() {
                count if count == self.to && count > 1 && !is_listed => {
                    Diagnostic::note("design-resized-has-all")
                }
                count if count > MAX_NAMED => {
                    Diagnostic::note("design-resized-has-count").value("count", count)
                }
                _ => Diagnostic::note("design-resized-has-nodes").value("nodes", hosts),
            };
            parts.push(part.value("name", name));
        }
        parts.extend(self.adjusted.iter().cloned());
        let (old_majority, new_majority) = (self.from / 2 + 1, self.to / 2 + 1);
        for service in &scenario.services {
            if old_majority != new_majority
                && old_majority > 1
                && needs_count(&service.up, old_majority as u64)
            {
                let note = Diagnostic::note("design-resized-count-unchanged");
                parts.push(note.service(&service.name).value("count", old_majority));
            }
        }
        // That a part of the whole group follows its size is only worth saying beside other effects.
        let is_news = |part: &Diagnostic| !part.is("design-resized-has-all");
        parts.iter().any(is_news).then(|| {
            Diagnostic::note("design-resized")
                .value("group", &self.group)
                .value("from", self.from)
                .value("to", self.to)
                .value("effects", parts)
        })
    }
}

fn needs_count(condition: &Condition, count: u64) -> bool {
    match condition {
        Condition::Compare(CountExpression::Count(_), sign, CountExpression::Number(number, _)) => {
            (*sign, *number) == (Comparison::AtLeast, count)
                || (*sign, *number) == (Comparison::MoreThan, count - 1)
        }
        Condition::And(parts) | Condition::Or(parts) => {
            parts.iter().any(|part| needs_count(part, count))
        }
        _ => false,
    }
}
