//! `zones`, `regions`, `[zone.NAME]` and `[region.NAME]`: where the nodes are, and how often those
//! places fail. Each place that holds nodes becomes a component of kind `site`.
//!
//! A place takes its rates from its own table, else from `[environment]`, else from a site of the
//! profile. See docs/reference/scenario/hardware.md#zones-and-regions.

pub(super) mod bursts;
mod spread;
mod warnings;

use super::names::{Names, NodeNames, named_tables};
use super::overlap::REPLACES;
use super::trouble;
use crate::automaton::{Distribution, MAX_NODES};
use crate::diagnostic::Diagnostic;
use crate::scenario::document::Item;
use crate::scenario::error::{Origin, Result, ScenarioError};
use crate::scenario::nearest::suggestion;
use crate::scenario::reader::Reader;
use crate::scenario::zones::Placement;
use crate::scenario::{Component, ComponentKind, Files, Group, Scenario};
use spread::Spread;
pub(in crate::scenario) use spread::{REGIONS, ZONES, period};

/// A zone or a region.
struct Area {
    set: Group,
    failure: Option<Distribution>,
    repair: Option<Distribution>,
    /// Whether its own table gives its failure rate.
    has_own_rate: bool,
    origin: Origin,
}

/// The zones and regions of a scenario while it is read. It is empty if none are declared.
#[derive(Default)]
pub(super) struct Layout {
    zones: Vec<Area>,
    regions: Vec<Area>,
    /// The spread of each group.
    spreads: Vec<Spread>,
    /// The nodes in those of the scenario's own sites that take the place of zones.
    in_sites: Vec<usize>,
    /// Its own sites that hold only some of the nodes, the smallest first.
    sites: Vec<Group>,
    /// The profile's site for all nodes, which stands for each zone.
    profile_site: Option<Component>,
    /// The number of nodes that are not VMs.
    machines: usize,
    /// Tables of numbered places that the current count does not reach.
    unreached: Vec<String>,
}

impl Area {
    fn new(name: &str, origin: &Origin) -> Area {
        Area {
            set: Group {
                name: name.to_owned(),
                members: Vec::new(),
            },
            failure: None,
            repair: None,
            has_own_rate: false,
            origin: origin.clone(),
        }
    }

    /// Takes the times that it lacks, and returns whether that has any effect.
    fn complete(&mut self, outages: &Component) -> bool {
        let lacks = self.failure.is_none() || self.repair.is_none();
        self.failure.get_or_insert_with(|| outages.failure.clone());
        self.repair.get_or_insert_with(|| outages.repair.clone());
        lacks && !self.set.members.is_empty()
    }

    /// It exists even without a failure rate, so that expressions and fault scripts can name it.
    fn component(&self) -> Result<Component> {
        let failure = self.failure.clone().unwrap_or(Distribution::Never);
        if self.repair.is_none() && !failure.is_never() {
            let message = format!("the outages of `{}` have no duration", self.set.name);
            return Err(
                ScenarioError::at(&self.origin, message, "`mttr` is missing")
                    .help("add e.g. mttr = \"2h\""),
            );
        }
        Ok(Component {
            name: self.set.name.clone(),
            kind: ComponentKind::Site,
            nodes: self.set.members.clone(),
            failure,
            ages: None,
            repair: self.repair.clone().unwrap_or(Distribution::Never),
            battery: None,
            redundancy: None,
        })
    }
}

/// A zone of a region carries the name of that region: `eu_zone1`.
fn zone_name(region: Option<&String>, zone: &str) -> String {
    region.map_or_else(|| zone.to_owned(), |region| format!("{region}_{zone}"))
}

fn find<'a>(areas: &'a mut [Area], name: &str) -> Option<&'a mut Area> {
    areas.iter_mut().find(|area| area.set.name == name)
}

impl Layout {
    /// Reads the zones and regions of the nodes in `document`.
    pub fn read(
        reader: &Reader<'_>,
        document: &Item,
        profile: Option<&Item>,
        resolver: &NodeNames<'_>,
        names: &mut Names,
        files: &dyn Files,
    ) -> Result<Layout> {
        let _ = (reader.item(ZONES), reader.item(REGIONS));
        let tables = super::nodes::tables(reader)?.iter();
        let spreads = tables.map(|table| Spread::read(document, table));
        let mut spreads = spreads.collect::<Result<Vec<_>>>()?;
        let groups = spreads.iter().zip(resolver.groups);
        let vms = groups.filter(|(spread, _)| spread.is_virtual);
        let machines =
            resolver.nodes.len() - vms.map(|(_, group)| group.members.len()).sum::<usize>();
        let mut layout = Layout {
            sites: spread::partial_sites(document, resolver, machines),
            machines,
            ..Layout::default()
        };
        if spreads.iter().any(Spread::is_stated) {
            let mut sites = profile.into_iter().flat_map(spread::sites);
            let has_site = sites.any(|site| site.child("nodes").is_none());
            spread::check_regions(&spreads, resolver)?;
            layout.in_sites = spread::in_own_sites(document, resolver, machines);
            spread::assume(&mut spreads, document, resolver, &layout.in_sites, has_site);
            for spread in &spreads {
                layout.declare(spread, names)?;
            }
            layout.spreads = spreads;
            layout.assign_round_robin(resolver.groups);
        }
        layout.read_rates(reader, "zone", files)?;
        layout.read_rates(reader, "region", files)?;
        Ok(layout)
    }

    /// Adds the places that a group is the first to name.
    fn declare(&mut self, spread: &Spread, names: &mut Names) -> Result<()> {
        let mut add = |areas: &mut Vec<Area>, name: &str, origin: &Origin, what| {
            if find(areas, name).is_some() {
                return Ok(());
            }
            if areas.len() == MAX_NODES {
                let label = format!("the limit is {MAX_NODES} of each");
                let message = "too many zones or regions";
                return Err(ScenarioError::at(origin, message, label));
            }
            areas.push(Area::new(name, origin));
            names.claim(name, origin, what)
        };
        let mut regions: Vec<Option<&String>> = Vec::new();
        if let Some(list) = &spread.regions {
            for name in &list.names {
                add(&mut self.regions, name, &list.origin, "a region")?;
                regions.push(Some(name));
            }
        }
        if regions.is_empty() {
            regions.push(None);
        }
        if let Some(list) = &spread.zones {
            for region in regions {
                for zone in &list.names {
                    let name = zone_name(region, zone);
                    add(&mut self.zones, &name, &list.origin, "a zone")?;
                }
            }
        }
        Ok(())
    }

    /// A group with a spread of its own begins in its first zone. The others are dealt out by
    /// node number, so that small groups do not all end up in one zone.
    fn assign_round_robin(&mut self, groups: &[Group]) {
        for (spread, group) in self.spreads.iter().zip(groups) {
            for (rank, node) in group.members.iter().enumerate() {
                let turn = if spread.is_own { rank } else { *node };
                let (region, zone) = spread.place(turn);
                let zone = zone.and_then(|zone| find(&mut self.zones, &zone_name(region, zone)));
                let region = region.and_then(|region| find(&mut self.regions, region));
                for area in zone.into_iter().chain(region) {
                    area.set.members.push(*node);
                }
            }
        }
    }

    /// Reads the tables `[zone.NAME]` or `[region.NAME]`.
    fn read_rates(&mut self, reader: &Reader<'_>, key: &str, files: &dyn Files) -> Result<()> {
        let areas = match key {
            "zone" => &mut self.zones,
            _ => &mut self.regions,
        };
        let how = format!(
            "spread nodes with {key}s = 2 or {key}s = [\"a\", \"b\"] in [[node]]; a table such as \
             [{key}.a] then gives the `mtbf` and `mttr` of one {key}"
        );
        for (name, origin, item) in
            named_tables(reader, key).map_err(|error| error.or_help(&how))?
        {
            let table =
                Reader::new(item, &format!("a {key}")).map_err(|error| error.or_help(&how))?;
            let (failure, repair) = trouble::outage_times(&table, files)?;
            if key == "zone" {
                table.flag_if_any(REPLACES)?;
            }
            table.finish()?;
            // A sweep over the count must not fail on the tables of the higher numbers.
            let stem = |name: &str| {
                name.trim_end_matches(|c: char| c.is_ascii_digit())
                    .to_owned()
            };
            let is_numbered = stem(name).ends_with(key)
                && areas.iter().any(|area| stem(&area.set.name) == stem(name));
            match find(areas, name) {
                Some(area) => {
                    (area.has_own_rate, area.origin) = (failure.is_some(), origin.clone());
                    (area.failure, area.repair) = (failure, repair);
                }
                None if is_numbered => self.unreached.push(name.to_owned()),
                None => {
                    let names = areas.iter().map(|area| &area.set.name);
                    let help = suggestion(name, names).filter(|_| !areas.is_empty());
                    let message = format!("there is no {key} `{name}`");
                    let error = ScenarioError::at(origin, message, "unknown");
                    return Err(error.help(help.unwrap_or(how)));
                }
            }
        }
        Ok(())
    }

    pub fn is_declared(&self) -> bool {
        !self.spreads.is_empty()
    }

    /// The zones and regions, for looking up names.
    pub fn node_sets(&self) -> impl Iterator<Item = Group> {
        self.zones
            .iter()
            .chain(&self.regions)
            .map(|area| area.set.clone())
    }

    /// The declared places between which traffic crosses a wide-area link: regions, or else zones.
    pub fn linked_sites(&self) -> Vec<Group> {
        let occupied = |areas: &[Area]| {
            let sets = areas.iter().map(|area| area.set.clone());
            Vec::from_iter(sets.filter(|set| !set.members.is_empty()))
        };
        Some(occupied(&self.regions))
            .filter(|regions| regions.len() > 1)
            .unwrap_or_else(|| occupied(&self.zones))
    }

    /// The zones that have a failure rate of their own.
    pub fn rated_zones(&self) -> impl Iterator<Item = &Group> {
        let rated = self.zones.iter().filter(|zone| zone.has_own_rate);
        rated.map(|zone| &zone.set)
    }

    /// Gives each zone these outages, and returns whether any takes them.
    pub fn fail_zones(&mut self, outages: &Component) -> bool {
        let zones = self.zones.iter_mut();
        zones.fold(false, |any, zone| zone.complete(outages) | any)
    }

    /// Gives each region these outages. If none is declared, the nodes of `outages` form one.
    pub fn fail_regions(
        &mut self,
        outages: &Component,
        scenario: &Scenario,
        origin: &Origin,
        name: impl FnOnce() -> Result<String>,
    ) -> Result<bool> {
        if self.regions.is_empty() {
            let mut region = Area::new(&name()?, origin);
            let is_in = |node: &usize| self.spreads[scenario.nodes[*node].group].regions.is_none();
            region.set.members = outages.nodes.iter().copied().filter(is_in).collect();
            self.regions.push(region);
        }
        let regions = self.regions.iter_mut();
        Ok(regions.fold(false, |any, region| region.complete(outages) | any))
    }

    /// One copy of a component for each zone, site, or region without either, that has some of its
    /// nodes, and one for the nodes elsewhere. The copies are named `PLACE_NAME`.
    pub fn divide(&self, component: Component) -> Vec<Component> {
        let mut left = component.nodes.clone();
        left.retain(|node| *node < self.machines);
        let mut parts = Vec::new();
        let [zones, regions] =
            [&self.zones, &self.regions].map(|all| all.iter().map(|area| &area.set));
        for set in zones.chain(&self.sites).chain(regions) {
            let nodes: Vec<usize>;
            (nodes, left) = left.iter().partition(|node| set.members.contains(node));
            parts.push((format!("{}_{}", set.name, component.name), nodes));
        }
        parts.push((component.name.clone(), left));
        parts.retain(|(_, nodes)| !nodes.is_empty());
        let copy = |(name, nodes)| Component {
            name,
            nodes,
            ..component.clone()
        };
        parts.into_iter().map(copy).collect()
    }

    /// A profile describes one place, so each zone gets what the profile has for all nodes.
    pub fn localise(
        &mut self,
        of_profile: Vec<Component>,
        nodes: usize,
        names: &mut Names,
        origin: &Origin,
    ) -> Result<Vec<Component>> {
        let mut local = Vec::new();
        for component in of_profile {
            let is_site = component.kind == ComponentKind::Site && component.battery.is_none();
            if !self.is_declared() || component.nodes.len() < nodes {
                local.push(component);
            } else if is_site && self.profile_site.is_none() {
                self.profile_site = Some(component);
            } else {
                let name = component.name.clone();
                for part in self.divide(component) {
                    if part.name != name {
                        names.claim(&part.name, origin, "a component of the profile")?;
                    }
                    local.push(part);
                }
            }
        }
        Ok(local)
    }

    /// Adds the places to the scenario, and returns the warnings about them.
    pub fn finish(mut self, scenario: &mut Scenario) -> Result<Vec<Diagnostic>> {
        if !self.is_declared() {
            return Ok(Vec::new());
        }
        if let Some(site) = self.profile_site.take() {
            self.fail_zones(&site);
        }
        for area in self.zones.iter().chain(&self.regions) {
            let component = area.component()?;
            if !component.nodes.is_empty() {
                scenario.components.push(component);
            }
        }
        let sets = |areas: &[Area]| areas.iter().map(|area| area.set.clone()).collect();
        scenario.placement = Placement {
            zones: sets(&self.zones),
            regions: sets(&self.regions),
            is_declared: true,
            cluster: None,
        };
        Ok(self.warnings(scenario))
    }
}

/// A warning where a site of the profile holds all of the scenario's own sites.
pub(super) fn one_zone_warning(
    scenario: &Scenario,
    document: &Item,
    profile: Option<&Item>,
) -> Option<Diagnostic> {
    let site = spread::sites(profile?).find(|site| site.child("nodes").is_none())?;
    (!scenario.placement.is_declared && spread::sites(document).count() > 1).then(|| {
        Diagnostic::warning("design-profile-one-zone")
            .value("profile", scenario.profile.as_deref().unwrap_or_default())
            .value("name", site.name().unwrap_or_default())
    })
}
