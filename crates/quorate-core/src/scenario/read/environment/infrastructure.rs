//! `power`, `switch`, `zones`, `region`, `site_links`, `partitions`, `correlated_failures` and
//! `arp_cache`.

use super::{Expansion, free_name};
use crate::automaton::{Distribution, MAX_NODES};
use crate::scenario::error::Result;
use crate::scenario::quantities::ARP_CACHE;
use crate::scenario::read::nodes::COMMON_CAUSE;
use crate::scenario::read::trouble;
use crate::scenario::reader::{self, Reader};
use crate::scenario::template::MAX_LINKED_SITES;
use crate::scenario::{Component, ComponentKind, Group, Hits, PartitionSpec, Shock, Split};

pub(super) fn power(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    let mut feed = env.component(table, ComponentKind::Power)?;
    feed.battery = table.item("battery").map(trouble::battery).transpose()?;
    env.add_to_each_zone("power", feed, table)
}

pub(super) fn switch(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    let switch = env.component(table, ComponentKind::Switch)?;
    env.add_to_each_zone("switch", switch, table)
}

/// The outages of each declared zone. Otherwise it adds `count` zones: the nodes of a group are
/// consecutive, so dealing them out spreads every group evenly.
pub(super) fn zones(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    let count = table.integer_if_any("count", 1, MAX_NODES as i64)?;
    let mut all = env.component(table, ComponentKind::Site)?;
    if env.layout.is_declared() {
        return Ok(env.layout.fail_zones(&all));
    }
    env.remove_replaced(&mut all, "zones");
    let Some(count) = count.map(|count| count as usize) else {
        let message = "[environment.zones] needs zones to apply to";
        return Err(table
            .error(message, "no zones")
            .help("write e.g. zones = 3 in [[node]], or count = 3 here"));
    };
    for index in 0..count.min(all.nodes.len()) {
        let nodes = all.nodes[index..].iter().step_by(count);
        let zone = Component {
            nodes: nodes.copied().collect(),
            ..all.clone()
        };
        let added = env.add(&format!("zone{}", index + 1), zone, table)?;
        env.scenario.placement.zones.extend(added);
    }
    Ok(!all.nodes.is_empty())
}

/// An outage of all declared zones of a region. Where none are declared, it is a network outage of
/// all nodes, including those in the scenario's own sites.
pub(super) fn region(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    let region = env.component(table, ComponentKind::Switch)?;
    if env.layout.is_declared() {
        let name = || {
            let name = free_name("region", |name| env.names.is_taken(name));
            env.names
                .claim(&name, table.origin(), "a region")
                .map(|()| name)
        };
        return env
            .layout
            .fail_regions(&region, env.scenario, table.origin(), name);
    }
    let added = env.add("region", region, table)?;
    env.scenario.placement.regions.extend(added);
    Ok(!env.nodes.is_empty())
}

/// One link for each pair of sites. Clients reach both ends of one that has failed.
pub(super) fn site_links(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    let (every, lasts) = (env.interval(table, "mtbf")?, env.duration(table, "mttr")?);
    let mut sites = env.layout.linked_sites();
    if sites.is_empty() {
        sites = env.scenario.zones();
        sites.retain(|site| site.members.len() < env.scenario.machines());
    }
    if sites.len() > MAX_LINKED_SITES {
        let message = format!("{} sites have too many links", sites.len());
        let label = format!("the limit is {MAX_LINKED_SITES} sites");
        let error = table.error(message, label);
        return Err(error.help("write site_links = false in [environment]"));
    }
    for (index, second) in sites.iter().enumerate() {
        let is_disjoint = |first: &&Group| {
            first
                .members
                .iter()
                .all(|node| !second.members.contains(node))
        };
        for first in sites[..index].iter().filter(is_disjoint) {
            let name = env.claim(&format!("{}_{}_link", first.name, second.name), table)?;
            env.scenario.environment.site_links.push(name.clone());
            env.scenario.partitions.push(PartitionSpec {
                name,
                every: every.clone(),
                lasts: lasts.clone(),
                split: Split::Groups(vec![first.members.clone(), second.members.clone()]),
            });
        }
    }
    Ok(!env.scenario.environment.site_links.is_empty())
}

pub(super) fn partitions(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    let (every, lasts) = (env.interval(table, "mtbf")?, env.duration(table, "mttr")?);
    let stated = env.scenario.partitions.iter().map(|spec| &spec.name);
    if env.overlaps.any_replaces("partition", stated, "partitions") {
        return Ok(false);
    }
    let name = env.claim("isolated_node", table)?;
    env.scenario.partitions.push(PartitionSpec {
        name,
        every,
        lasts,
        split: Split::OneNode,
    });
    Ok(true)
}

/// Their rate follows that of the nodes, whether it comes from the profile or not.
pub(super) fn correlated_failures(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    let nodes = env.failing_nodes();
    let share = reader::share(table.required("share")?)?;
    let sizes = trouble::sizes(table.required("sizes")?, nodes.len())?;
    let stated = env.scenario.shocks.iter().map(|spec| &spec.name);
    if nodes.len() < 2
        || env.scenario.components.iter().any(is_common_cause)
        || env
            .overlaps
            .any_replaces("shock", stated, "correlated_failures")
    {
        return Ok(false);
    }
    let rate_of = |node: &usize| 1.0 / env.scenario.nodes[*node].failure.mean();
    let mean = 1.0 / (share * nodes.iter().map(rate_of).sum::<f64>());
    let name = env.claim("multi_node_event", table)?;
    env.scenario.shocks.push(Shock {
        name,
        every: if mean.is_finite() {
            Distribution::Exponential { mean }
        } else {
            Distribution::Never
        },
        nodes,
        hits: Hits::Sizes(sizes),
    });
    Ok(true)
}

/// How long the network keeps sending packets for a virtual IP to its former holder.
pub(super) fn arp_cache(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    let timeout = table.required("timeout")?;
    reader::duration(timeout)?;
    let mut is_applied = false;
    for protocol in env.scenario.protocols.iter_mut() {
        if protocol.nodes.len() > 1 {
            is_applied |= protocol.parameters.set_default(ARP_CACHE, timeout);
        }
    }
    Ok(is_applied)
}

fn is_common_cause(component: &Component) -> bool {
    component.name.ends_with(COMMON_CAUSE)
}

impl Expansion<'_> {
    /// A component for all nodes.
    fn component(&self, table: &Reader<'_>, kind: ComponentKind) -> Result<Component> {
        Ok(Component {
            name: String::new(),
            kind,
            nodes: self.servers(),
            failure: self.interval(table, "mtbf")?,
            ages: None,
            repair: self.duration(table, "mttr")?,
            battery: None,
            redundancy: None,
        })
    }

    /// Takes the nodes from the component of a section for which the scenario has its own.
    fn remove_replaced(&mut self, component: &mut Component, section: &'static str) {
        let scenario = &*self.scenario;
        // A power component of nodes that never fail by themselves stands for their host.
        let is_host = |spec: &Component| {
            let never_fails = |node: &usize| scenario.nodes[*node].failure.is_never();
            spec.kind == ComponentKind::Power && spec.nodes.iter().all(never_fails)
        };
        for stated in &scenario.components[..self.own_components] {
            let by_default = match (stated.kind, component.kind) {
                // Sites that divide the nodes are zones. One for all nodes is a further risk.
                (ComponentKind::Site, ComponentKind::Site) => {
                    stated.nodes.len() < scenario.machines()
                }
                (ComponentKind::Site, _) => false,
                (kind, wanted) if kind == wanted && !is_common_cause(stated) => !is_host(stated),
                _ => continue,
            };
            let is_covered = stated.nodes.iter().any(|node| self.covers(*node));
            if is_covered
                && self
                    .overlaps
                    .replaces("component", &stated.name, section, by_default)
            {
                component.nodes.retain(|node| !stated.nodes.contains(node));
            }
        }
    }

    /// Adds a power feed or a switch. Zones and sites share none.
    fn add_to_each_zone(
        &mut self,
        section: &'static str,
        mut all: Component,
        table: &Reader<'_>,
    ) -> Result<bool> {
        section.clone_into(&mut all.name);
        self.remove_replaced(&mut all, section);
        for zone in self.layout.rated_zones() {
            if self.overlaps.replaces("zone", &zone.name, section, false) {
                all.nodes.retain(|node| !zone.members.contains(node));
            }
        }
        let is_applied = !all.nodes.is_empty();
        for part in self.layout.divide(all) {
            self.add(&part.name.clone(), part, table)?;
        }
        Ok(is_applied)
    }

    /// Adds a component unless it has no nodes, and returns its name and nodes.
    fn add(
        &mut self,
        name: &str,
        mut part: Component,
        table: &Reader<'_>,
    ) -> Result<Option<Group>> {
        if part.nodes.is_empty() {
            return Ok(None);
        }
        part.name = self.claim(name, table)?;
        let added = Group {
            name: part.name.clone(),
            members: part.nodes.clone(),
        };
        self.scenario.components.push(part);
        Ok(Some(added))
    }
}
