//! Says where the nodes of a resized group stand.

use super::Resize;
use crate::scenario::expression::{Comparison, Condition, CountExpression};
use crate::scenario::{Scenario, Split};

/// Longer lists of nodes are given as a count.
const MOST_NAMED: usize = 6;

impl Resize {
    /// One sentence; none where the design does not depend on which nodes there are.
    pub(crate) fn summary(&self, scenario: &Scenario) -> Option<String> {
        let group = scenario.groups.iter().find(|g| g.name == self.group)?;
        let components = scenario.components.iter().map(|c| (&c.name, &c.nodes));
        let shocks = scenario.shocks.iter().map(|s| (&s.name, &s.nodes));
        let sides = scenario.partitions.iter().filter_map(|p| match &p.split {
            Split::Groups(sides) => Some((&p.name, sides.first()?)),
            Split::OneNode | Split::Halves => None,
        });
        let protocols = scenario.protocols.iter().map(|p| (&p.name, &p.nodes));
        let mut parts = Vec::new();
        for (name, nodes) in components.chain(shocks).chain(sides).chain(protocols) {
            let own: Vec<&str> = (group.members.iter())
                .filter(|member| nodes.contains(member))
                .map(|member| scenario.nodes[*member].name.as_str())
                .collect();
            let is_listed = |path: &String| path.split('.').nth(1) == Some(name);
            let is_listed = self.rewritten.iter().any(is_listed);
            let is_everywhere = nodes.len() == scenario.nodes.len();
            if own.is_empty() || (is_everywhere && !is_listed) {
                continue;
            }
            parts.push(match own.len() {
                count if count == self.to && count > 1 && !is_listed => format!("{name} has all"),
                count if count > MOST_NAMED => format!("{name} has {count} of them"),
                _ => format!("{name} has {}", own.join(", ")),
            });
        }
        parts.extend(self.adjusted.iter().cloned());
        let (was, is) = (self.from / 2 + 1, self.to / 2 + 1);
        for service in &scenario.services {
            if was != is && was > 1 && needs_count(&service.up, was as u64) {
                parts.push(format!(
                    "service {} still needs {was} nodes (write majority(...) if that is a quorum)",
                    service.name
                ));
            }
        }
        let Resize {
            group, from, to, ..
        } = self;
        (!parts.is_empty()).then(|| {
            format!(
                "{group} is resized from {from} to {to}: {}",
                parts.join("; ")
            )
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
