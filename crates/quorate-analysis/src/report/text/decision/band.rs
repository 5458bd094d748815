//! The sentence on the prices of downtime at which a choice holds.

use super::name;
use super::table::{has_data_costs, price_of_downtime};
use crate::analysis::decision::{Decision, PriceBoundary};
use crate::report::text::forecast;
use quorate_core::diagnostic::{Diagnostic, message};

pub(super) fn sentence(decision: &Decision) -> Option<Diagnostic> {
    let band = decision.price_band.as_ref()?;
    let winner = |boundary: &PriceBoundary| decision.design(&boundary.design).map(name);
    let price = |boundary: &PriceBoundary| forecast::number(boundary.known_per_hour());
    let is_measured = |boundary: &PriceBoundary| boundary.high.is_some();
    let is_passed = |to: &PriceBoundary| price_of_downtime(decision) > Some(to.known_per_hour());
    let sentence = match (&band.from, &band.to) {
        (None, None) => {
            return decision
                .close_rival
                .is_none()
                .then(|| message("decision-band-any"));
        }
        // A band that ends below the price in force would seem to contradict the choice.
        (_, Some(to)) if !is_measured(to) && is_passed(to) => message("decision-band-likely"),
        (Some(_), None) => message("decision-band-from"),
        (None, Some(to)) if is_measured(to) => message("decision-band-to"),
        (None, Some(_)) => message("decision-band-to-at-least"),
        (Some(_), Some(to)) if is_measured(to) => message("decision-band"),
        (Some(_), Some(_)) => message("decision-band-at-least"),
    };
    let from = band.from.as_ref();
    let sentence = sentence
        .value(
            "from",
            from.and_then(|from| from.per_hour).map(forecast::number),
        )
        .value("cheaper", from.and_then(winner))
        .value("to", band.to.as_ref().map(price))
        .value("dearer", band.to.as_ref().and_then(winner));
    // Without this, a reader who divides a cost by a downtime finds other prices.
    let sentence = sentence.value("has_data", has_data_costs(decision));
    Some(sentence.value("currency", &decision.currency))
}
