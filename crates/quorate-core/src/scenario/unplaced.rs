//! Warnings about demands whose serving nodes are a guess.

use super::Scenario;
use crate::diagnostic::Diagnostic;

/// With several node groups, a demand without `on` may land on the wrong tier.
pub(super) fn warnings(scenario: &Scenario) -> Vec<Diagnostic> {
    let has_tiers = (scenario.nodes.windows(2)).any(|pair| pair[0].group != pair[1].group);
    let warning = |follows_up: bool| {
        let unplaced = scenario.services.iter().filter(|service| {
            let has_no_on = service.demand.as_ref().is_some_and(|one| one.on.is_none());
            has_tiers && has_no_on && service.up.single_set().is_some() == follows_up
        });
        let warning = Diagnostic::warning("design-demand-unplaced").value("follows_up", follows_up);
        let warning = unplaced.fold(warning, |warning, service| warning.service(&service.name));
        (!warning.services.is_empty()).then_some(warning)
    };
    [false, true].into_iter().filter_map(warning).collect()
}
