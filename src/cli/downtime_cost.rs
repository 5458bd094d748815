//! `--downtime-cost` of `compare`, `plan` and `advise`.

use super::say;
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::scenario::{amount, units};

#[derive(Clone, Debug, clap::Args)]
pub(super) struct DowntimeCost {
    /// What downtime costs, e.g. 5000/h: recommends the lowest expected total cost
    /// [default: `downtime_cost` of the scenario]
    #[arg(long, value_name = "AMOUNT/TIME", value_parser = checked_price)]
    downtime_cost: Option<String>,
}

fn checked_price(text: &str) -> Result<String, String> {
    let checked = units::money_per_hour(text).map(|_| text.to_owned());
    checked.map_err(|error| {
        if text.starts_with([',', '/', 'k']) {
            message("price-lost-digit").to_string()
        } else {
            format!(
                "{}; write an amount, a slash and a unit of time, e.g. 5000/h or '2,500.50 USD/h'",
                error.message
            )
        }
    })
}

impl DowntimeCost {
    /// The price of an hour and its currency, as far as they were typed.
    pub(super) fn price(&self) -> (Option<f64>, Option<String>) {
        let Some((text, (price, currency))) = self
            .downtime_cost
            .as_deref()
            .and_then(|text| Some((text, units::money_per_hour(text).ok()?)))
        else {
            return (None, None);
        };
        if price == 0.0 || text.starts_with('0') && !text.starts_with("0.") {
            say::diagnostic(
                &Diagnostic::warning("price-begins-with-zero")
                    .value("price", price.to_string())
                    .value("hint", message("price-lost-digit")),
            );
        } else if amount::may_group_with_point(text) {
            say::diagnostic(&Diagnostic::warning("amount-ambiguous").value("text", text));
        }
        (Some(price), currency.map(str::to_owned))
    }
}
