//! Adds the warnings that only the comparison of all designs can give. A comparison has no list of warnings of its
//! own, so they go into the *records*, the results of the single designs.

use super::fairness;
use crate::api::{Design, Diagnostic, ineffective};
use quorate_analysis::analysis::assumptions::Assumed;
use quorate_core::scenario::Scenario;
use quorate_core::scenario::advice::Costs;
use quorate_runner::record::RunOutcome;

/// The first record gets the warnings about the prices and the compared values. After an interruption, the last one
/// names the designs that were not run. `outcomes` has at least one record.
pub(super) fn with_warnings_of_the_whole(
    mut outcomes: Vec<RunOutcome>,
    designs: &[Design],
    scenarios: &[Scenario],
    of_prices: Vec<Diagnostic>,
) -> Vec<RunOutcome> {
    let missing = Vec::from_iter((scenarios.iter().skip(outcomes.len())).map(|each| &each.name));
    if let Some(last) = outcomes.pop_if(|_| !missing.is_empty()) {
        let warning = Diagnostic::warning("compare-interrupted").value("designs", missing);
        outcomes.push(last.cut_short(Some(warning)));
    }
    // If the varied input has no effect, the whole comparison is moot, so that warning goes before all others.
    let without_effect = equal_variants(&outcomes, designs);
    let first = outcomes.remove(0).with_diagnostics(of_prices);
    outcomes.insert(0, first.with_first_diagnostics(without_effect));
    outcomes
}

/// Warns each design that is not modelled on equal terms with its rivals, because it:
///
/// - is spared a cause of failure that they face;
/// - is measured at its servers, while they include the path from their clients;
/// - does not pay for its operators, while the price of a managed service includes them;
/// - has no operator who restores a lost quorum, while they have one;
/// - or has a model without rules for how its software reacts to a gray failure, such as a slow disk, while theirs
///   has.
pub(super) fn with_warnings_of_fairness(
    outcomes: Vec<RunOutcome>,
    assumed: &[(String, Assumed)],
    scenarios: &[Scenario],
    costs: &Costs,
) -> Vec<RunOutcome> {
    let spared = fairness::spared_causes(&outcomes, assumed, scenarios);
    let designs = outcomes.into_iter().zip(spared).zip(scenarios);
    let warned = designs.map(|((outcome, spared), scenario)| {
        let at_servers = fairness::missing_client_path(&outcome, scenario, scenarios);
        let warnings = (spared.into_iter().chain(at_servers))
            .chain(fairness::unpaid_staff(scenario, scenarios, costs))
            .chain(fairness::missing_operator(scenario, scenarios))
            .chain(fairness::missing_rules(scenario, scenarios));
        outcome.with_diagnostics(warnings)
    });
    warned.collect()
}

/// The warning that all designs have the same figures, so that the compared values probably do not apply. Prices and
/// goals only judge the figures, and are not expected to change them. Neither are the *criteria*, a limit on the
/// failover time or a loss of servers to survive, which separate experiments check.
fn equal_variants(outcomes: &[RunOutcome], designs: &[Design]) -> Option<Diagnostic> {
    let varied = designs.first().map_or(&[][..], Design::varied);
    let (first, others) = outcomes.split_first()?;
    if others.is_empty()
        || varied
            .iter()
            .all(|(path, _)| ineffective::only_judges(path) || ineffective::is_criterion(path))
    {
        return None;
    }
    let figures = ineffective::figures(first);
    let paths = Vec::from_iter(varied.iter().map(|(path, _)| path));
    (others
        .iter()
        .all(|other| ineffective::figures(other) == figures))
    .then(|| Diagnostic::warning("compare-values-ineffective").value("paths", paths))
}
