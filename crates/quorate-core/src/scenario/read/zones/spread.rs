//! `zones` and `regions` of each node group: as written, or assumed.

use super::super::names::{NodeNames, check_name};
use super::super::overlap::stated;
use super::super::vm_tables::is_vm;
use crate::scenario::document::{Item, Value};
use crate::scenario::error::{Origin, Result, ScenarioError};
use crate::scenario::{Group, reader};
use crate::sort::Sort;

pub(in crate::scenario) const ZONES: &str = "zones";
pub(in crate::scenario) const REGIONS: &str = "regions";

/// The most zones, and the most regions, of one group.
const MAX_LISTED: usize = 32;

/// The value of `zones` or `regions`; `false` has no names.
#[derive(Clone)]
pub(super) struct List {
    pub names: Vec<String>,
    pub origin: Origin,
}

/// How one group is spread. `None` is a key that nothing sets.
#[derive(Clone, Default)]
pub(super) struct Spread {
    pub zones: Option<List>,
    pub regions: Option<List>,
    /// Whether its own table has one of the keys.
    pub is_own: bool,
    /// Whether it was placed because the environment has outages for every node.
    pub is_assumed: bool,
    /// Whether its nodes are VMs, which are wherever their hosts are.
    pub is_virtual: bool,
}

impl List {
    fn read(item: &Item, key: &str) -> Result<List> {
        let stem = key.trim_end_matches('s');
        let names = match &item.value {
            Value::Boolean(false) => Vec::new(),
            Value::Integer(_) => numbered(stem, reader::integer(item, 1, MAX_LISTED as i64)?),
            Value::Text(_) => named(item)?,
            Value::Array(items) if !items.is_empty() => {
                reader::list_up_to(item, MAX_LISTED)?;
                named(item)?
            }
            _ => {
                let message = format!("`{key}` must be a number, a list of names or false");
                let section = if key == ZONES { ZONES } else { stem };
                return Err(item.error(message, "not understood").help(format!(
                    "write {key} = 2 or {key} = [\"a\", \"b\"]; `mtbf` and `mttr` belong in \
                         [environment.{section}] or [{stem}.NAME]"
                )));
            }
        };
        Ok(List {
            names,
            origin: item.origin.clone(),
        })
    }
}

fn numbered(stem: &str, count: i64) -> Vec<String> {
    (1..=count).map(|n| format!("{stem}{n}")).collect()
}

fn named(item: &Item) -> Result<Vec<String>> {
    let mut names: Vec<String> = Vec::new();
    for (name, origin) in reader::texts(item)? {
        check_name(name, origin)?;
        if names.iter().any(|other| other == name) {
            let message = format!("`{name}` is listed twice");
            return Err(ScenarioError::at(origin, message, "duplicate")
                .help("a group is spread evenly; for an uneven spread, write several groups"));
        }
        names.push(name.to_owned());
    }
    Ok(names)
}

fn names_of(list: &Option<List>) -> &[String] {
    list.as_ref().map_or(&[], |list| &list.names)
}

impl Spread {
    /// The spread of a `[[node]]` table; the top of the scenario has the defaults.
    pub fn read(scenario: &Item, table: &Item) -> Result<Spread> {
        let list = |key| {
            let item = table.child(key).or(scenario.child(key));
            let item = item.filter(|_| !is_vm(table));
            item.map(|item| List::read(item, key)).transpose()
        };
        Ok(Spread {
            zones: list(ZONES)?,
            regions: list(REGIONS)?,
            is_own: table.child(ZONES).or(table.child(REGIONS)).is_some(),
            is_assumed: false,
            is_virtual: is_vm(table),
        })
    }

    pub fn is_stated(&self) -> bool {
        self.zones.is_some() || self.regions.is_some()
    }

    pub fn zone_names(&self) -> &[String] {
        names_of(&self.zones)
    }

    pub fn region_names(&self) -> &[String] {
        names_of(&self.regions)
    }

    /// The region and the zone of the node that is dealt out at `turn`. Regions alternate first.
    pub fn place(&self, turn: usize) -> (Option<&String>, Option<&String>) {
        let (regions, zones) = (self.region_names(), self.zone_names());
        (
            regions.get(turn % regions.len().max(1)),
            zones.get(turn / regions.len().max(1) % zones.len().max(1)),
        )
    }
}

/// After how many nodes the zones and regions of a group repeat; 1 if it is not spread.
pub(in crate::scenario) fn period(scenario: &Item, table: &Item) -> usize {
    let spread = Spread::read(scenario, table).unwrap_or_default();
    spread.zone_names().len().max(1) * spread.region_names().len().max(1)
}

/// Places the groups that say nothing, if outages of zones or regions apply to all nodes: leaving
/// a group out would spare it those outages. `has_profile_site` says that the profile has a zone.
pub(super) fn assume(
    spreads: &mut [Spread],
    scenario: &Item,
    resolver: &NodeNames<'_>,
    in_sites: &[usize],
    has_profile_site: bool,
) {
    let first = |of: fn(&Spread) -> &Option<List>| {
        let mut lists = spreads.iter().filter_map(|spread| of(spread).as_ref());
        lists.find(|list| !list.names.is_empty()).cloned()
    };
    let (zones, regions) = (
        first(|spread| &spread.zones),
        first(|spread| &spread.regions),
    );
    let section = scenario.at("environment.zones");
    let zones = (section.is_some() || has_profile_site).then(|| {
        let count = section.and_then(|section| section.child("count"));
        let count = count.and_then(|item| reader::integer(item, 1, MAX_LISTED as i64).ok());
        zones.unwrap_or_else(|| List {
            names: numbered("zone", count.unwrap_or(1)),
            origin: scenario.origin.clone(),
        })
    });
    let has_outages = zones.is_some() || scenario.at("environment.region").is_some();
    let regions = regions.filter(|_| has_outages);
    let scope = resolver.resolve(scenario.at("environment.nodes")).ok();
    for (spread, group) in spreads.iter_mut().zip(resolver.groups) {
        let is_covered = |node: &usize| scope.as_ref().is_none_or(|scope| scope.contains(node));
        let mut members = group.members.iter();
        if spread.is_virtual || !members.any(|node| is_covered(node) && !in_sites.contains(node)) {
            continue;
        }
        if !spread.is_stated() && regions.is_some() {
            (spread.regions, spread.is_assumed) = (regions.clone(), true);
        }
        if spread.zones.is_none() && zones.is_some() {
            (spread.zones, spread.is_assumed) = (zones.clone(), true);
        }
    }
}

/// The nodes in those of the scenario's sites that take the place of zones.
pub(super) fn in_own_sites(
    scenario: &Item,
    resolver: &NodeNames<'_>,
    machines: usize,
) -> Vec<usize> {
    let nodes = |site: &Item| {
        let nodes = resolver.resolve(site.child("nodes")).ok()?;
        let is_partial = nodes.len() < machines;
        stated(site).unwrap_or(is_partial).then_some(nodes)
    };
    sites(scenario).filter_map(nodes).flatten().collect()
}

/// The scenario's sites that hold only some of the nodes, the smallest first.
pub(super) fn partial_sites(
    scenario: &Item,
    resolver: &NodeNames<'_>,
    machines: usize,
) -> Vec<Group> {
    let group = |site: &Item| {
        Some(Group {
            name: site.name()?.to_owned(),
            members: resolver.resolve(site.child("nodes")).ok()?,
        })
    };
    let mut partial = Vec::from_iter(sites(scenario).filter_map(group));
    partial.retain(|site| site.members.len() < machines);
    partial.order_by_key(|site| site.members.len());
    partial
}

/// The components of kind `site` in a scenario or a profile.
pub(super) fn sites(document: &Item) -> impl Iterator<Item = &Item> {
    let components = document.list_at("component").iter();
    components.filter(|item| item.text_at("kind") == Some("site"))
}

/// A zone belongs to one region, so a group cannot name zones alone where others name regions.
pub(super) fn check_regions(spreads: &[Spread], resolver: &NodeNames<'_>) -> Result<()> {
    let Some(region) = spreads
        .iter()
        .find_map(|spread| spread.region_names().first())
    else {
        return Ok(());
    };
    for (spread, group) in spreads.iter().zip(resolver.groups) {
        if let (Some(zones), None) = (&spread.zones, &spread.regions)
            && !zones.names.is_empty()
        {
            let message = format!("the region of the zones of `{}` is unknown", group.name);
            return Err(
                ScenarioError::at(&zones.origin, message, "other groups have `regions`").help(
                    format!("add e.g. regions = \"{region}\" to `{}`", group.name),
                ),
            );
        }
    }
    Ok(())
}
