//! Keeps the correlated failures of a profile within one site or zone, where they were measured.

use super::super::names::{Names, free_name};
use crate::scenario::error::{Origin, Result};
use crate::scenario::{Group, Hits, Scenario, Shock};
use crate::sort::Sort;
use std::collections::BTreeMap;

/// Replaces each of these correlated failures by one for each place. Their names are `PLACE_NAME`.
pub(in crate::scenario::read) fn localise(
    scenario: &mut Scenario,
    is_of_profile: impl Fn(usize) -> bool,
    names: &mut Names,
    origin: &Origin,
) -> Result<()> {
    let mut areas = [scenario.zones(), scenario.regions()].concat();
    areas.order_by_key(|area| area.members.len());
    for (index, shock) in std::mem::take(&mut scenario.shocks).into_iter().enumerate() {
        let by_area = nodes_by_area(&shock.nodes, &areas);
        if by_area.len() < 2 || !is_of_profile(index) {
            scenario.shocks.push(shock);
            continue;
        }
        for (area, nodes) in by_area {
            let Some(mut part) = part(&shock, nodes, scenario) else {
                continue;
            };
            if let Some(area) = area {
                let wanted = format!("{area}_{}", shock.name);
                part.name = free_name(&wanted, |name| names.is_taken(name));
                names.claim(&part.name, origin, "a correlated failure of the profile")?;
            }
            scenario.shocks.push(part);
        }
    }
    Ok(())
}

/// The nodes by the first of `areas` that holds them.
fn nodes_by_area<'a>(nodes: &[usize], areas: &'a [Group]) -> Vec<(Option<&'a str>, Vec<usize>)> {
    let mut by_area: BTreeMap<Option<usize>, Vec<usize>> = BTreeMap::new();
    for node in nodes {
        let area = areas.iter().position(|area| area.members.contains(node));
        by_area.entry(area).or_default().push(*node);
    }
    let named = |(area, nodes): (Option<usize>, _)| (area.map(|index| &*areas[index].name), nodes);
    by_area.into_iter().map(named).collect()
}

/// A correlated failure restricted to `nodes`; none if its bursts would hit a single node.
fn part(whole: &Shock, nodes: Vec<usize>, scenario: &Scenario) -> Option<Shock> {
    let Hits::Sizes(sizes) = &whole.hits else {
        // Each node is hit as often as before.
        return Some(Shock {
            nodes,
            ..whole.clone()
        });
    };
    // A burst begins with the failure of one of the nodes.
    let rate = |nodes: &[usize]| -> f64 {
        let rates = nodes
            .iter()
            .map(|node| 1.0 / scenario.nodes[*node].failure.mean());
        rates.sum()
    };
    let factor = Some(rate(&whole.nodes) / rate(&nodes)).filter(|factor| factor.is_finite());
    let factor = factor.unwrap_or(whole.nodes.len() as f64 / nodes.len() as f64);
    let mut weights: BTreeMap<usize, f64> = BTreeMap::new();
    for (size, weight) in sizes {
        *weights.entry(nodes.len().min(*size)).or_default() += weight;
    }
    (nodes.len() > 1).then(|| Shock {
        name: whole.name.clone(),
        every: whole.every.clone().scaled(factor),
        nodes,
        hits: Hits::Sizes(weights.into_iter().collect()),
    })
}
