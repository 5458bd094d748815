//! The keys of a scenario that change no figure, but the choice among designs: prices and goals.

use super::values::{FailoverLimit, Refusal, cents};
use super::{DOWNTIME_COST, FAILOVER, LOST, Lost, SERVER_COST};
use crate::automaton::Nanos;
use crate::scenario::document::Item;
use crate::scenario::error::Result;
use crate::scenario::reader::{self, Reader};

/// The prices and goals that a scenario states. Each is None if it does not.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct StatedCriteria {
    /// What a server costs in a year.
    pub server_cost_per_year: Option<f64>,
    /// The currency that the price of a server or of downtime names.
    pub currency: Option<&'static str>,
    /// The loss after which the peak demand must still be carried: a number of nodes, a zone or a region.
    pub lost: Option<Lost>,
    /// The limit on the outage after a crash.
    pub failover: Option<FailoverLimit>,
}

impl StatedCriteria {
    /// Reads the keys. The price of downtime is read here only for its currency: costs are added up, so both prices
    /// must have the same one.
    pub(in crate::scenario) fn read(reader: &Reader<'_>) -> Result<StatedCriteria> {
        let price = |key| reader.item(key).map(reader::money_per_hour).transpose();
        let (of_server, of_downtime) = (price(SERVER_COST)?, price(DOWNTIME_COST)?);
        let [of_server_in, of_downtime_in] =
            [of_server, of_downtime].map(|price| price.and_then(|(_, currency)| currency));
        if let Some((first, second)) = of_server_in.zip(of_downtime_in)
            && first != second
        {
            let message = format!("a server is priced in {first}, but downtime in {second}");
            let error = reader.required(SERVER_COST)?.error(message, "this price");
            return Err(error.help("give both in one currency"));
        }
        let hours_per_year = Nanos::SECONDS_PER_YEAR / 3600.0;
        Ok(StatedCriteria {
            server_cost_per_year: of_server.map(|(per_hour, _)| cents(per_hour * hours_per_year)),
            currency: of_server_in.or(of_downtime_in),
            lost: reader.item(LOST).map(lost).transpose()?,
            failover: reader.item(FAILOVER).map(failover).transpose()?,
        })
    }
}

/// The stated price of an hour of downtime. Its currency is in [`StatedCriteria`].
pub(in crate::scenario) fn downtime_cost_per_hour(reader: &Reader<'_>) -> Result<Option<f64>> {
    let price = reader.item(DOWNTIME_COST).map(reader::money_per_hour);
    Ok(price.transpose()?.map(|(per_hour, _)| per_hour))
}

/// Reads `lost = 2`, `lost = "zone"` or `lost = "region"`.
fn lost(item: &Item) -> Result<Lost> {
    // The value may be an integer or a string. `toml` writes either as text, with a string in double quotes.
    let parsed = item.toml().trim_matches('"').parse();
    parsed.map_err(|why: String| item.error(why, "no kind of loss"))
}

/// Reads a limit such as `failover = "5s"`. An error points at the value, and has the parser's reason as its
/// advice.
fn failover(item: &Item) -> Result<FailoverLimit> {
    let limit = FailoverLimit::parse(reader::text(item)?);
    limit.map_err(|Refusal(why)| {
        let error = item.error("this is no limit on failovers", "this limit");
        error.advising(*why)
    })
}
