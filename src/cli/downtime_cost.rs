//! `--downtime-cost` of `compare`, `plan` and `advise`. It is no field of their arguments, like the
//! options of [`presentation::options`](super::presentation::options).

use super::invocation;
use clap::Arg;
use quorate_core::scenario::units;

const NAME: &str = "downtime-cost";

pub(super) fn option() -> Arg {
    let price = |text: &str| {
        let checked = units::per_hour(text).map(|_| text.to_owned());
        checked.map_err(|_| "write an amount, a slash and a unit of time, e.g. 5000/h")
    };
    Arg::new(NAME)
        .long(NAME)
        .value_name("AMOUNT/TIME")
        .value_parser(price)
        .help(
            "What downtime costs, e.g. 5000/h: recommends the lowest expected total cost \
         [default: `downtime_cost` of the scenario]",
        )
}

/// The price of an hour, if it was typed.
pub(super) fn per_hour() -> Option<f64> {
    units::per_hour(invocation::value(NAME)?).ok()
}
