//! Splits a comparison into *cases*, one for each combination of the listed conditions and goals.
//!
//! A user cannot choose a condition, such as the failure rate, and a laxer goal is no better design. So each
//! combination is a question of its own, and designs compete only within it.

use super::result::{Conditions, DecisionCase};
use super::{Decision, DesignFigures};
use quorate_core::grouping::group_entry;

/// Decides each case by itself. `conditions` has the conditions and goals of each design, and `decide` gets those
/// of one case with the indices of its designs.
///
/// A single case gives its decision directly. Several give a decision that holds theirs, and lists all designs in
/// their original order. None if any case has no decision.
pub fn by_case<E>(
    conditions: &[Conditions],
    mut decide: impl FnMut(&Conditions, &[usize]) -> Result<Option<Decision>, E>,
) -> Result<Option<Decision>, E> {
    let mut groups: Vec<(&Conditions, Vec<usize>)> = Vec::new();
    for (design, values) in conditions.iter().enumerate() {
        group_entry(&mut groups, values).push(design);
    }
    if let [(values, designs)] = &groups[..] {
        return decide(values, designs);
    }
    let mut figures = vec![DesignFigures::default(); conditions.len()];
    let mut cases = Vec::new();
    for (values, designs) in groups {
        let Some(decision) = decide(values, &designs)? else {
            return Ok(None);
        };
        for (index, design) in designs.into_iter().zip(&decision.designs) {
            // With a `size` or `group_size`, reports call a design by its number of nodes alone, such as "3 nodes".
            // That is unique only within a case, so the list of all designs falls back on the full names.
            figures[index] = DesignFigures {
                size: None,
                group_size: None,
                ..design.clone()
            };
        }
        cases.push(DecisionCase {
            conditions: values.clone(),
            decision,
        });
    }
    Ok(Decision::of_cases(cases, figures))
}

impl Decision {
    /// The decision that holds several cases. It chooses nothing itself, and has what they share: the rule, service
    /// and currency of the first, and the prices if all agree on them. None without cases.
    fn of_cases(cases: Vec<DecisionCase>, designs: Vec<DesignFigures>) -> Option<Decision> {
        let first = &cases.first()?.decision;
        let all = || cases.iter().map(|case| &case.decision);
        let has_one_price = all().all(|other| other.prices == first.prices);
        let shared = |price: Option<f64>| price.filter(|_| has_one_price);
        let common = Decision {
            rule: first.rule,
            service: first.service.clone(),
            label: first.label.clone(),
            is_by_requests: first.is_by_requests,
            interrupted: all().any(|case| case.interrupted),
            currency: first.currency.clone(),
            has_example_prices: first.has_example_prices,
            downtime_cost_per_hour: shared(first.downtime_cost_per_hour),
            example_downtime_cost_per_hour: shared(first.example_downtime_cost_per_hour),
            prices: first.prices.filter(|_| has_one_price),
            designs,
            ..Decision::blank()
        };
        Some(Decision { cases, ..common })
    }
}
