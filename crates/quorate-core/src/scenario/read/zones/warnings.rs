//! Warnings about zones and regions that have no effect, and about nodes whose place is a guess.

use super::super::nodes::COMMON_CAUSE;
use super::spread::Spread;
use super::{Area, Layout};
use crate::diagnostic::Diagnostic;
use crate::scenario::{Component, Group, Scenario};

impl Layout {
    pub(super) fn warnings(&self, scenario: &Scenario) -> Vec<Diagnostic> {
        let failing: Vec<&Component> = scenario
            .components
            .iter()
            .filter(|part| !part.failure.is_never() && !part.name.ends_with(COMMON_CAUSE))
            .collect();
        // A power feed or a switch for exactly its nodes is an outage of the place too.
        let never_fails = |area: &Area| {
            let members = &area.set.members;
            let is_its_own = |part: &&Component| {
                part.nodes.len() == members.len()
                    && members.iter().all(|node| part.nodes.contains(node))
            };
            !members.is_empty() && !area.has_own_rate && !failing.iter().any(is_its_own)
        };
        let is_empty = |area: &Area| area.set.members.is_empty();
        let mut empty = named(&self.zones, is_empty);
        empty.extend(named(&self.regions, is_empty));
        empty.extend(self.unreached.iter().map(String::as_str));
        let groups = |is_meant: &dyn Fn(&Spread, &Group) -> bool| -> Vec<&str> {
            let all = self.spreads.iter().zip(&scenario.groups);
            all.filter(|(spread, group)| !spread.is_virtual && is_meant(spread, group))
                .map(|(_, group)| group.name.as_str())
                .collect()
        };
        let has_zones = self
            .spreads
            .iter()
            .any(|spread| !spread.zone_names().is_empty());
        let has_regions = self
            .spreads
            .iter()
            .any(|spread| !spread.region_names().is_empty());
        let is_outside = |spread: &Spread, group: &Group| {
            let in_no_site = !group
                .members
                .iter()
                .all(|node| self.in_sites.contains(node));
            has_zones && spread.zones.is_none() && in_no_site || has_regions && !spread.is_stated()
        };
        let all = [
            (
                Diagnostic::warning("design-zones-never-fail"),
                named(&self.zones, never_fails),
            ),
            (
                Diagnostic::warning("design-regions-never-fail"),
                named(&self.regions, never_fails),
            ),
            (Diagnostic::warning("design-zones-empty"), empty),
            (
                Diagnostic::warning("design-zones-assumed"),
                groups(&|spread, _| spread.is_assumed),
            ),
            (
                Diagnostic::warning("design-groups-outside-zones"),
                groups(&is_outside),
            ),
        ];
        let raised = all.into_iter().filter(|(_, names)| !names.is_empty());
        raised
            .map(|(warning, names)| warning.value("names", names))
            .collect()
    }

    /// Whether `count` in `[environment.zones]` decides where any group is.
    pub(in crate::scenario::read) fn uses_count(&self) -> bool {
        let has_list = |spread: &Spread| !spread.is_assumed && !spread.zone_names().is_empty();
        !self.spreads.iter().any(has_list)
    }
}

fn named(areas: &[Area], is_meant: impl Fn(&Area) -> bool) -> Vec<&str> {
    let meant = areas.iter().filter(|area| is_meant(area));
    meant.map(|area| area.set.name.as_str()).collect()
}
