//! Warnings about demands whose serving nodes are a guess.

use super::Scenario;
use super::zones::is_witness_name;
use crate::diagnostic::Diagnostic;

/// With several node groups, a demand without `on` may land on the wrong tier.
pub(super) fn warnings(scenario: &Scenario) -> Vec<Diagnostic> {
    let tiers = scenario
        .groups
        .iter()
        .filter(|group| !is_witness_name(&group.name))
        .count();
    let warning = |follows_up: bool| {
        let unplaced = scenario.services.iter().filter(|service| {
            let has_no_on = service
                .demand
                .as_ref()
                .is_some_and(|demand| demand.on.is_none());
            // A witness serves nothing, but would be among the running nodes.
            let groups = if follows_up {
                tiers
            } else {
                scenario.groups.len()
            };
            groups > 1 && has_no_on && service.up.single_set().is_some() == follows_up
        });
        let warning = Diagnostic::warning("design-demand-unplaced").value("follows_up", follows_up);
        let warning = unplaced.fold(warning, |warning, service| warning.service(&service.name));
        (!warning.services.is_empty()).then_some(warning)
    };
    [false, true].into_iter().filter_map(warning).collect()
}
