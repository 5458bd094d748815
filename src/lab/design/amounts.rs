//! The sliders that are no durations: the price of downtime and the size of the data.

use super::Refusable;
use super::layout::Layout;
use crate::api::draft::Draft;
use quorate_core::diagnostic::message;
use quorate_core::scenario::advice::Costs;
use quorate_core::scenario::question::knowable::Knowable;
use quorate_core::scenario::study::axis::DOWNTIME_COST;
use quorate_runner::sandbox::rounding::rounded;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The significant digits of a size in the text.
const DIGITS: usize = 3;

#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Amount {
    /// For an hour.
    Price,
    /// In bytes.
    DataSize,
}

/// Those of the amounts that the design has, each with its value, or the typical one of its range.
pub(super) fn all(layout: &Layout) -> Value {
    let example = || Some(Costs::built_in().ok()?.outage_prices().downtime_per_hour);
    let price = layout.scenario.downtime_cost_per_hour;
    let size = Knowable::DataSize.assumed_by(&layout.design.variant(), layout.scenario);
    let size = size.ok();
    let amounts = [
        (Amount::Price, price.or_else(example), price.is_none()),
        (
            Amount::DataSize,
            size.map(|size| size.central),
            size.is_some_and(|size| size.range.is_some()),
        ),
    ];
    let described = |(amount, value, is_assumed): (Amount, Option<f64>, bool)| {
        Some(json!({ "amount": amount, "value": rounded(value?), "is_assumed": is_assumed }))
    };
    amounts.into_iter().filter_map(described).collect()
}

pub(super) fn set(layout: &Layout, amount: Amount, value: f64, draft: &mut Draft) -> Refusable {
    match amount {
        Amount::Price => draft.set(DOWNTIME_COST, format!("{value}/h").into()),
        Amount::DataSize => {
            let (size, paths) = (
                Knowable::DataSize,
                Knowable::DataSize.targets(&layout.document),
            );
            if paths.is_empty() {
                return Err(message("board-unknown").value("name", size.path()).into());
            }
            (paths.iter()).try_for_each(|path| draft.set(path, size.text(value, DIGITS).into()))
        }
    }
}
