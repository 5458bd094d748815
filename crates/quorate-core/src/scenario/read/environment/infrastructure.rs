//! `power`, `switch`, `zones`, `region`, `partitions` and `correlated_failures`.

use super::{Expansion, free_name};
use crate::automaton::{Distribution, MAX_NODES};
use crate::scenario::error::{Result, ScenarioError};
use crate::scenario::read::nodes::COMMON_CAUSE;
use crate::scenario::read::trouble;
use crate::scenario::reader::{self, Reader};
use crate::scenario::{Component, ComponentKind, Group, Hits, PartitionSpec, Shock, Split};

pub(super) fn power(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let mut feed = x.component(t, ComponentKind::Power)?;
    feed.battery = t.item("battery").map(trouble::battery).transpose()?;
    x.add_to_each_zone("power", feed, t)
}

pub(super) fn switch(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let switch = x.component(t, ComponentKind::Switch)?;
    x.add_to_each_zone("switch", switch, t)
}

/// The outages of each declared zone. Otherwise it adds `count` zones: the nodes of a group are
/// consecutive, so dealing them out spreads every group evenly.
pub(super) fn zones(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let count = t.integer_if_any("count", 1, MAX_NODES as i64)?;
    let all = x.component(t, ComponentKind::Site)?;
    if x.layout.is_declared() {
        return Ok(x.layout.fail_zones(&all));
    }
    let Some(count) = count.map(|count| count as usize) else {
        let message = "[environment.zones] needs zones to apply to";
        return Err(ScenarioError::at(t.origin(), message, "no zones")
            .help("write e.g. zones = 3 in [[node]], or count = 3 here"));
    };
    for index in 0..count.min(all.nodes.len()) {
        let nodes = all.nodes[index..].iter().step_by(count);
        let zone = Component {
            nodes: nodes.copied().collect(),
            ..all.clone()
        };
        let added = x.add(&format!("zone{}", index + 1), zone, t)?;
        x.scenario.placement.zones.extend(added);
    }
    Ok(!all.nodes.is_empty())
}

/// An outage of all declared zones of a region. Where none are declared, it is a network outage of
/// all nodes, including those in the scenario's own sites.
pub(super) fn region(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let region = Component {
        nodes: x.nodes.clone(),
        ..x.component(t, ComponentKind::Switch)?
    };
    if x.layout.is_declared() {
        let name = || {
            let name = free_name("region", |name| x.names.is_taken(name));
            (x.names.claim(&name, t.origin(), "a region")).map(|()| name)
        };
        return x.layout.fail_regions(&region, x.scenario, t.origin(), name);
    }
    let added = x.add("region", region, t)?;
    x.scenario.placement.regions.extend(added);
    Ok(!x.nodes.is_empty())
}

pub(super) fn partitions(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let (every, lasts) = (x.interval(t, "mtbf")?, x.duration(t, "mttr")?);
    if !x.scenario.partitions.is_empty() {
        return Ok(false);
    }
    let name = x.claim("isolated_node", t)?;
    x.scenario.partitions.push(PartitionSpec {
        name,
        every,
        lasts,
        split: Split::OneNode,
    });
    Ok(true)
}

/// Their rate follows that of the nodes, whether it comes from the profile or not.
pub(super) fn correlated_failures(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let nodes = x.failing_nodes();
    let share = reader::share(t.required("share")?)?;
    let sizes = trouble::sizes(t.required("sizes")?, nodes.len())?;
    let has_own =
        !x.scenario.shocks.is_empty() || x.scenario.components.iter().any(is_common_cause);
    if has_own || nodes.len() < 2 {
        return Ok(false);
    }
    let rate_of = |node: &usize| 1.0 / x.scenario.nodes[*node].failure.mean();
    let mean = 1.0 / (share * nodes.iter().map(rate_of).sum::<f64>());
    let name = x.claim("multi_node_event", t)?;
    x.scenario.shocks.push(Shock {
        name,
        every: match mean.is_finite() {
            true => Distribution::Exponential { mean },
            false => Distribution::Never,
        },
        nodes,
        hits: Hits::Sizes(sizes),
    });
    Ok(true)
}

fn is_common_cause(component: &Component) -> bool {
    component.name.ends_with(COMMON_CAUSE)
}

impl Expansion<'_> {
    /// A component for the nodes that are in no site and in no component of this kind.
    fn component(&self, t: &Reader<'_>, kind: ComponentKind) -> Result<Component> {
        // A power component of nodes that never fail by themselves stands for their host.
        let is_host = |one: &Component| {
            let never_fails = |node: &usize| self.scenario.nodes[*node].failure.is_never();
            one.kind == ComponentKind::Power && one.nodes.iter().all(never_fails)
        };
        let mut is_supplied = vec![false; self.scenario.nodes.len()];
        for own in &self.scenario.components[..self.own_components] {
            let replaces = own.kind == kind || own.kind == ComponentKind::Site;
            if replaces && !is_common_cause(own) && !is_host(own) {
                own.nodes.iter().for_each(|node| is_supplied[*node] = true);
            }
        }
        let nodes = self.nodes.iter().copied();
        Ok(Component {
            name: String::new(),
            kind,
            nodes: nodes.filter(|node| !is_supplied[*node]).collect(),
            failure: self.interval(t, "mtbf")?,
            ages: None,
            repair: self.duration(t, "mttr")?,
            battery: None,
            redundancy: None,
        })
    }

    /// Adds a power feed or a switch. Declared zones share none, and a zone's own failure rate
    /// includes them, like that of a site.
    fn add_to_each_zone(&mut self, name: &str, mut all: Component, t: &Reader<'_>) -> Result<bool> {
        name.clone_into(&mut all.name);
        all.nodes.retain(|node| !self.layout.has_own_zone(*node));
        let is_applied = !all.nodes.is_empty();
        for part in self.layout.divide(all) {
            self.add(&part.name.clone(), part, t)?;
        }
        Ok(is_applied)
    }

    /// Adds a component unless it has no nodes, and returns its name and nodes.
    fn add(&mut self, name: &str, mut one: Component, t: &Reader<'_>) -> Result<Option<Group>> {
        if one.nodes.is_empty() {
            return Ok(None);
        }
        one.name = self.claim(name, t)?;
        let added = Group {
            name: one.name.clone(),
            members: one.nodes.clone(),
        };
        self.scenario.components.push(one);
        Ok(Some(added))
    }
}
