//! The rows of a decision on the costs of machines, downtime and lost data.

use super::{Decisive, Digest, FigureRows, Plain, both};
use super::{has_data_costs, has_step_row, imprecise_interval};
use crate::analysis::decision::{Decision, DecisionRule, DesignFigures, Prices, downtime_cost};
use crate::report::text::numbers;
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnostic, message};

impl FigureRows<'_> {
    pub(super) fn add_costs(&mut self) {
        let (decision, wording) = (self.decision, self.wording);
        let money = |amount: f64| numbers::money_in(amount, &decision.currency);
        let title = message("decision-cost").value("example", decision.has_example_prices);
        let cost = |design: &DesignFigures, money: &dyn Fn(f64) -> String| match design
            .cost_at_least_per_year
        {
            None => design.cost_per_year.map(money),
            Some(0.0) => Some(message("decision-unknown").text(wording)),
            Some(min) => Some(format!("> {}", money(min))),
        };
        let brief = brief_title(decision);
        self.add(Decisive, [title, brief.clone()], |design| {
            cost(design, &money)
        });
        self.narrow(&brief, |design| cost(design, &numbers::money));
        // Totals do not matter between designs that cannot serve their demand.
        let mut ranked = decision.designs.iter().filter(|design| design.is_ranked);
        if decision.closest.is_some() && ranked.all(DesignFigures::is_overloaded) {
            return;
        }
        self.add(Plain, both(message("decision-data-cost")), |design| {
            let cost = design
                .data_cost_per_year
                .filter(|_| has_data_costs(decision))?;
            Some(money(numbers::rounded(cost.estimate.round(), 2)))
        });
        let title = match price_of_downtime(decision) {
            Some(price) => {
                message("decision-total").value("price", money(numbers::rounded(price, 3)))
            }
            None => message("decision-total-of-cases"),
        };
        // Beside a target, and without data, the total is the cost of the machines.
        let adds_to_cost = decision.rule != DecisionRule::Targets || has_data_costs(decision);
        self.add(Plain, both(title), |design| {
            total_cost(decision, design)
                .filter(|_| adds_to_cost)
                .map(money)
        });
        // With an example price, the band of prices tells more than a total.
        if decision.downtime_cost_per_hour.is_some() && decision.rule == DecisionRule::TotalCost {
            self.add_sum();
        }
        self.add(Plain, both(message("decision-break-even")), |design| {
            let is_shown = has_step_row(decision) || decision.price_band.is_some();
            let step = design.step.as_ref().filter(|_| is_shown)?;
            // A cell has no room for a range.
            let price = step.break_even_per_hour.map(|price| {
                if imprecise_interval(step).is_some() {
                    format!("~{}", money(numbers::rounded(price, 1)))
                } else {
                    money(numbers::rounded(price, 2))
                }
            });
            let otherwise = if step.saved_s_per_year.estimate > 0.0 {
                message("decision-unknown")
            } else {
                message("frequency-never")
            };
            Some(price.unwrap_or_else(|| otherwise.text(wording)))
        });
    }

    /// The two rows that lead from the cost of the machines to the total.
    fn add_sum(&mut self) {
        let decision = self.decision;
        let losses = message("decision-plus-losses").value("has_data", has_data_costs(decision));
        self.add(Digest, both(losses), |design| {
            cost_of_losses(decision, design).map(numbers::money)
        });
        self.add(Digest, both(message("decision-equals-total")), |design| {
            total_cost(decision, design).map(numbers::money)
        });
    }
}

/// The title of the cost of the machines in a summary, whose cells have no currency.
pub(super) fn brief_title(decision: &Decision) -> Diagnostic {
    message("decision-cost-brief")
        .value("example", decision.has_example_prices)
        .value("currency", &decision.currency)
}

/// The price of an hour of downtime in the totals, if they share one.
pub(crate) fn price_of_downtime(decision: &Decision) -> Option<f64> {
    Prices::in_force(decision.downtime_cost_per_hour, decision.prices)
}

/// The cost of machines, downtime and lost data. It is the sum of the rounded figures, so that they add up.
pub(crate) fn total_cost(decision: &Decision, design: &DesignFigures) -> Option<f64> {
    Some(cost_of_losses(decision, design)? + design.cost()?.per_year)
}

/// The cost of downtime and lost data. It gets more digits than its interval supports if rounding would
/// hide or double the lead of the chosen design.
fn cost_of_losses(decision: &Decision, design: &DesignFigures) -> Option<f64> {
    let rough_total =
        |one: &DesignFigures| Some(rough_losses(decision, one)? + one.cost()?.per_year);
    let distorts = |chosen: &DesignFigures, other: &DesignFigures| {
        let lead = other.total_cost_per_year? - chosen.total_cost_per_year?;
        let shown = rough_total(other)? - rough_total(chosen)?;
        Some(lead > 0.0 && (shown - lead).abs() >= lead)
    };
    let is_distorted = decision.featured().is_some_and(|(_, chosen)| {
        (decision.designs.iter()).any(|other| distorts(chosen, other) == Some(true))
    });
    if is_distorted {
        let losses = design.total_cost_per_year? - design.cost()?.per_year;
        return Some(numbers::rounded(losses, 3));
    }
    rough_losses(decision, design)
}

/// The same with the digits that its interval supports.
fn rough_losses(decision: &Decision, design: &DesignFigures) -> Option<f64> {
    let mut cases = decision.cases.iter().map(|case| &case.decision);
    let decision = cases
        .find(|case| case.design(&design.name).is_some())
        .unwrap_or(decision);
    let unavailability = design
        .downtime_s_per_year
        .map(|time| time.scaled(1.0 / Nanos::SECONDS_PER_YEAR));
    let of_downtime = downtime_cost(
        price_of_downtime(decision).unwrap_or_default(),
        design.failed_share.or(unavailability)?.half_width(),
    );
    // The high end of a loss that was hardly seen would hide even the cost of the machines.
    let of_data = design
        .data_cost_per_year
        .map_or(0.0, |cost| cost.estimate - cost.low);
    Some(numbers::supported(
        design.total_cost_per_year? - design.cost()?.per_year,
        libm::hypot(of_downtime, of_data),
    ))
}
