//! A design as the drawing board sees it: groups, machines and the components that hold them.

use super::Refusable;
use crate::api::Design;
use crate::api::draft::Draft;
use quorate_core::diagnostic::message;
use quorate_core::scenario::document::{self, Item};
use quorate_core::scenario::error::Result;
use quorate_core::scenario::{ComponentKind, Scenario, extend, reader, resize, witness};

/// Edits do not grow a design beyond this size.
const MAX_MACHINES: usize = 64;

/// The table with the failures of the links between sites.
pub(super) const LINKS: &str = "environment.site_links";

/// One `[[node]]` table.
pub(super) struct Group {
    pub name: String,
    /// Whether it has a `count`, so that its machines are numbered.
    pub is_numbered: bool,
    pub machines: Vec<String>,
}

/// A site, or a switch or power feed that lists its machines one by one.
#[derive(Clone)]
pub(super) struct Domain {
    pub name: String,
    pub is_site: bool,
    pub machines: Vec<String>,
}

impl Domain {
    pub fn holds(&self, machine: &str) -> bool {
        self.machines.iter().any(|name| name == machine)
    }
}

pub(super) struct Layout<'a> {
    pub design: &'a Design,
    pub scenario: &'a Scenario,
    /// The text merged with the files that it extends, with short forms expanded.
    pub document: Item,
    pub groups: Vec<Group>,
    /// The failure domains that are `[[component]]` tables.
    pub domains: Vec<Domain>,
    /// All sites, including availability zones.
    pub sites: Vec<Domain>,
}

impl<'a> Layout<'a> {
    pub fn of(design: &'a Design) -> Result<Layout<'a>> {
        let scenario = design.scenario();
        let document = merged(design, design.text())?;
        let domain = |name: &str, is_site, nodes: &[usize]| Domain {
            name: name.to_owned(),
            is_site,
            machines: nodes
                .iter()
                .map(|node| scenario.nodes[*node].name.clone())
                .collect(),
        };
        let mut domains = Vec::new();
        for part in &scenario.components {
            if let Some(table) = document.at(&format!("component.{}", part.name)) {
                let candidate = domain(&part.name, part.kind == ComponentKind::Site, &part.nodes);
                if candidate.is_site
                    || names(table.child("nodes"))
                        .iter()
                        .any(|name| candidate.holds(name))
                {
                    domains.push(candidate);
                }
            }
        }
        let tables = document.child("node").map(reader::list).transpose()?;
        let groups = tables
            .unwrap_or_default()
            .iter()
            .filter_map(group)
            .collect();
        let zones = scenario.zones();
        let sites = zones
            .iter()
            .map(|zone| domain(&zone.name, true, &zone.members))
            .collect();
        Ok(Layout {
            design,
            scenario,
            document,
            groups,
            domains,
            sites,
        })
    }

    pub fn group_of(&self, machine: &str) -> Refusable<&Group> {
        let group = self
            .groups
            .iter()
            .find(|group| group.machines.iter().any(|name| name == machine));
        Ok(group.ok_or_else(|| message("board-unknown").value("name", machine))?)
    }

    /// The groups that are not virtual machines.
    pub fn physical_groups(&self) -> impl Iterator<Item = &Group> {
        self.groups
            .iter()
            .filter(|group| !self.is_virtual(&group.name))
    }

    pub fn is_virtual(&self, group: &str) -> bool {
        self.scenario.vms.has_group(group)
    }

    /// The service that the board draws: the main one, or else the first.
    pub fn service(&self) -> Refusable<&'a str> {
        let service = self
            .scenario
            .main_service()
            .or(self.scenario.services.first());
        Ok(&service.ok_or_else(|| message("board-no-service"))?.name)
    }

    /// The value of a key in the table of [`Self::service`].
    pub fn of_service(&self, key: &str) -> Option<&Item> {
        self.document
            .at(&format!("service.{}.{key}", self.service().ok()?))
    }

    pub fn site_of(&self, machine: &str) -> Option<&Domain> {
        self.sites.iter().find(|site| site.holds(machine))
    }

    /// Whether `zones` or a profile places the machines, and not lists in the text.
    pub fn has_zones(&self) -> bool {
        self.sites
            .iter()
            .any(|site| self.domains.iter().all(|domain| domain.name != site.name))
    }

    pub fn check_size_limit(&self) -> Refusable {
        if self.scenario.nodes.len() < MAX_MACHINES {
            Ok(())
        } else {
            Err(message("board-too-many")
                .value("count", MAX_MACHINES)
                .into())
        }
    }

    /// The paths of all processes and protocols, each with what its `on` names.
    pub fn software(&self) -> Vec<(String, Vec<String>)> {
        let placements = witness::placements(&self.document).into_iter();
        placements
            .map(|(path, nodes)| (path, nodes.into_iter().map(str::to_owned).collect()))
            .collect()
    }

    /// Writes the members of these domains, and removes those that are empty.
    pub fn write(&self, domains: &[Domain], draft: &mut Draft) -> Refusable {
        for domain in domains {
            let table = format!("component.{}", domain.name);
            let path = format!("{table}.nodes");
            if domain.machines.is_empty() {
                draft.remove(&table);
                draft.report(message("board-emptied").value("name", &domain.name));
            } else if names(self.document.at(&path)) != domain.machines {
                draft.set_names(&path, &domain.machines)?;
            }
        }
        let sites = domains
            .iter()
            .filter(|domain| domain.is_site && !domain.machines.is_empty());
        let sites = sites.count();
        if sites < 2 && self.sites.len() >= 2 && !self.has_zones() {
            draft.unset(LINKS);
        }
        if sites != self.sites.len() {
            draft.reword(
                format!("# {} sites (", self.sites.len()),
                "# Sites (".to_owned(),
            );
        }
        Ok(())
    }

    /// Keeps quorum settings right after the members of protocols have changed in the draft.
    pub fn follow_quorums(&self, draft: &mut Draft) -> Refusable {
        let after = merged(self.design, &draft.text())
            .map_err(|error| message("board-invalid").value("why", error.to_string()))?;
        for (path, value) in resize::quorums(&self.document, &after) {
            let origin = after.origin.clone();
            draft.adjust(&path, &Item { value, origin }.toml())?;
        }
        Ok(())
    }
}

/// A version of a design's text, merged with the files that it extends.
pub(super) fn merged(design: &Design, text: &str) -> Result<Item> {
    extend::whole(
        document::parse(design.source().name(), text)?,
        design.files(),
    )
}

fn group(table: &Item) -> Option<Group> {
    let name = table.name()?.to_owned();
    let count = table
        .child("count")
        .and_then(|count| reader::integer(count, 1, i64::MAX).ok());
    let machines = match count {
        Some(count) => (1..=count)
            .map(|number| format!("{name}{number}"))
            .collect(),
        None => vec![name.clone()],
    };
    Some(Group {
        name,
        is_numbered: count.is_some(),
        machines,
    })
}

/// The names in a value that is a name or a list of names.
pub(super) fn names(item: Option<&Item>) -> Vec<String> {
    let texts = item
        .and_then(|item| reader::texts(item).ok())
        .unwrap_or_default();
    texts.iter().map(|(name, _)| (*name).to_owned()).collect()
}
