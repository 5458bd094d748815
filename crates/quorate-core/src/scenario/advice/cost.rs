//! A price list: what the items that a change needs cost.

use crate::scenario::amount;
use crate::scenario::document::{self, Item, Value};
use crate::scenario::error::Result;
use crate::scenario::nearest::suggestion;
use crate::scenario::reader::Reader;
use serde::{Deserialize, Serialize};

const PRICES: &str = crate::data::text("common", "cost.toml");
const NAME: &str = "models/common/cost.toml";

const VM: &str = "vm";
/// Work that recurs. Unless a list has this item, it costs a whole `day` in each year.
const DAY_PER_YEAR: &str = "day_per_year";

const SERVER: &str = "node";
/// The item of a machine that only votes.
pub const WITNESS: &str = "small_machine";
const DOWNTIME_HOUR: &str = "downtime_hour";
/// The item of an hour of acknowledged writes that are lost.
pub const LOST_WRITES_HOUR: &str = "lost_writes_hour";
/// The item of losing all data.
pub const DATA_LOSS: &str = "data_loss";
/// The items that price what goes wrong. Each is paid `once` every time, and is not amortised.
pub const OUTAGE_ITEMS: [&str; 3] = [DOWNTIME_HOUR, LOST_WRITES_HOUR, DATA_LOSS];

/// What a price list says of downtime and lost data. Its field names are JSON keys.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct OutagePrices {
    /// The example that applies if the user states no price.
    pub downtime_per_hour: f64,
    /// None if it follows the price of downtime.
    pub lost_writes_per_hour: Option<f64>,
    /// Of losing all data. None if it follows the price of downtime.
    pub data_loss: Option<f64>,
}

/// A price list.
#[derive(Clone, Debug)]
pub struct Costs {
    /// The currency of every price.
    pub currency: String,
    /// The amortisation period of one-time costs, in years.
    pub years: f64,
    /// The prices by item.
    pub prices: Vec<(String, Price)>,
}

/// The price of one item.
#[derive(Clone, Debug, PartialEq)]
pub struct Price {
    /// What it is.
    pub text: String,
    /// Paid at the beginning.
    pub once: f64,
    /// Paid each year.
    pub per_year: f64,
}

impl Costs {
    /// The price list that comes with the program: assumptions.
    pub fn built_in() -> Result<Costs> {
        Costs::read(NAME, PRICES)
    }

    /// Converts the prices; `rate` is the units of `currency` per unit of the current one.
    #[doc(hidden)]
    #[must_use]
    pub fn converted(mut self, currency: &str, rate: f64) -> Costs {
        currency.clone_into(&mut self.currency);
        for (_, price) in &mut self.prices {
            price.once *= rate;
            price.per_year *= rate;
        }
        self
    }

    /// With another yearly price of a server. If the list `is_example`, the witness and the hour of downtime
    /// keep their ratio to it.
    #[doc(hidden)]
    #[must_use]
    pub fn with_server_cost(mut self, per_year: f64, is_example: bool) -> Costs {
        let before = self
            .yearly(SERVER)
            .filter(|before| is_example && *before > 0.0);
        let ratio = before.map_or(1.0, |before| per_year / before);
        self.prices.retain(|(item, _)| item != SERVER);
        for (item, price) in &mut self.prices {
            if [WITNESS, DOWNTIME_HOUR].contains(&item.as_str()) {
                price.once *= ratio;
                price.per_year *= ratio;
            }
        }
        let server = Price {
            text: "a server".to_owned(),
            once: 0.0,
            per_year,
        };
        self.prices.insert(0, (SERVER.to_owned(), server));
        self
    }

    /// The yearly price of a witness, if the list has one.
    #[doc(hidden)]
    pub fn of_witness(&self) -> Option<f64> {
        self.yearly(WITNESS)
    }

    /// A list without an hour of downtime gets the built-in one, in the same ratio to its server.
    #[doc(hidden)]
    pub fn outage_prices(&self) -> OutagePrices {
        let in_ratio = || {
            let example = Costs::built_in().ok()?;
            // Without servers, only the currency tells the scale.
            let scale = match self.dearest_server() {
                Some(server) => server / example.yearly(SERVER)?,
                None => amount::currency(&self.currency).map_or(1.0, |(_, rate)| rate),
            };
            Some(scale * example.each_time(DOWNTIME_HOUR)?)
        };
        OutagePrices {
            downtime_per_hour: (self.each_time(DOWNTIME_HOUR).or_else(in_ratio))
                .expect("the built-in list prices a server and downtime"),
            lost_writes_per_hour: self.each_time(LOST_WRITES_HOUR),
            data_loss: self.each_time(DATA_LOSS),
        }
    }

    /// The yearly price of `node`, or else the highest of any `node_GROUP`.
    fn dearest_server(&self) -> Option<f64> {
        let groups = self
            .prices
            .iter()
            .filter(|(item, _)| item.starts_with("node_"));
        let of_groups = groups.filter_map(|(item, _)| self.yearly(item));
        let prices = self.yearly(SERVER).filter(|price| *price > 0.0);
        prices.or(of_groups.reduce(f64::max).filter(|price| *price > 0.0))
    }

    fn yearly(&self, item: &str) -> Option<f64> {
        self.per_year(&[(item.to_owned(), 1.0)]).ok()
    }

    fn each_time(&self, wanted: &str) -> Option<f64> {
        let (_, price) = self.prices.iter().find(|(item, _)| item == wanted)?;
        Some(price.once)
    }

    /// Reads a price list.
    pub fn read(name: &str, text: &str) -> Result<Costs> {
        let item = document::parse(name, text)?;
        let reader = Reader::new(&item, "a price list")?;
        let currency = reader.text("currency")?.to_owned();
        let years = number(reader.required("years")?)?;
        if years <= 0.0 {
            let message = "up-front costs are amortised over `years`, which must be above 0";
            return Err(item
                .error(message, "not above 0")
                .help("write the amortisation period, e.g. years = 4"));
        }
        let items = Reader::new(reader.required("item")?, "the items of a price list")?;
        let prices = items
            .entries()
            .map(|(name, _, item)| Ok((name.to_owned(), price(name, item)?)))
            .collect::<Result<_>>()?;
        reader.finish()?;
        Ok(Costs {
            currency,
            years,
            prices,
        })
    }

    /// The item that prices a machine of this group: `node_GROUP` if the list has it; else
    /// `small_machine` for a witness, if the list has that; else `node`.
    #[doc(hidden)]
    pub fn machine_item(&self, group: &str, is_witness: bool) -> String {
        let witness = is_witness.then(|| WITNESS.to_owned());
        let mut items = [format!("node_{group}")].into_iter().chain(witness);
        let listed = items.find(|item| self.has(item));
        listed.unwrap_or_else(|| SERVER.to_owned())
    }

    #[doc(hidden)]
    pub fn has(&self, item: &str) -> bool {
        self.prices.iter().any(|(name, _)| name == item)
    }

    /// The item for a VM of this group, which is free unless the list has `node_GROUP` or `vm`.
    #[doc(hidden)]
    pub fn vm_item(&self, group: &str) -> String {
        match self.machine_item(group, false) {
            item if item == SERVER => VM.to_owned(),
            item => item,
        }
    }

    /// The annual cost of these items, with one-time costs amortised. Fails on an unlisted item.
    pub fn per_year(&self, items: &[(String, f64)]) -> std::result::Result<f64, String> {
        items
            .iter()
            .map(|(name, count)| {
                let listed = |name: &str| self.prices.iter().find(|(item, _)| item == name);
                // Price lists of earlier releases have no further site.
                let entry = listed(name).or_else(|| listed(SERVER).filter(|_| name == "site"));
                if entry.is_none() && name == VM {
                    return Ok(0.0);
                }
                if let Some((_, day)) =
                    listed("day").filter(|_| entry.is_none() && name == DAY_PER_YEAR)
                {
                    return Ok(count * (day.once + day.per_year));
                }
                let (_, price) = entry.ok_or_else(|| {
                    let items = self.prices.iter().map(|(item, _)| item);
                    let help = suggestion(name, items).unwrap_or_default();
                    format!("the price list has no item `{name}`; {help}")
                })?;
                Ok(count * (price.once / self.years + price.per_year))
            })
            .sum()
    }
}

fn price(name: &str, item: &Item) -> Result<Price> {
    let reader = Reader::new(item, "an item of a price list")?;
    let price = Price {
        text: reader.text("text")?.to_owned(),
        once: number(reader.required("once")?)?,
        per_year: number(reader.required("per_year")?)?,
    };
    if OUTAGE_ITEMS.contains(&name) && (price.per_year != 0.0 || price.once < 0.0) {
        let message = format!("`{name}` is paid each time, and not by the year");
        return Err(item
            .error(message, "this item")
            .help("write its price as `once`, and per_year = 0"));
    }
    // The source is only for readers of the file, but it is required.
    reader.text("source")?;
    reader.finish()?;
    Ok(price)
}

pub(super) fn number(item: &Item) -> Result<f64> {
    match item.value {
        Value::Integer(number) => Ok(number as f64),
        Value::Float(number) if number.is_finite() => Ok(number),
        _ => Err(item
            .error("this is not a number", "a price")
            .help("write a number without a currency, e.g. 8000")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_time_costs_are_amortised() {
        let costs = Costs::built_in().expect("sound");
        let of = |name: &str| {
            costs
                .prices
                .iter()
                .find(|(n, _)| n == name)
                .expect("there")
                .1
                .clone()
        };
        let node = of("node");
        let expected = 2.0 * (node.once / costs.years + node.per_year);
        assert_eq!(costs.per_year(&[("node".to_owned(), 2.0)]), Ok(expected));
        assert!(
            costs
                .per_year(&[("nodes".to_owned(), 1.0)])
                .is_err_and(|error| error.contains("`node`"))
        );
    }

    #[test]
    fn the_example_price_of_downtime_keeps_its_ratio_to_a_server() {
        let example = Costs::built_in().expect("sound");
        assert_eq!(example.outage_prices().downtime_per_hour, 5000.0);
        let cheap = example.with_server_cost(350.0, true);
        assert!((cheap.outage_prices().downtime_per_hour - 500.0).abs() < 1e-9);
        let text = "currency = 'KRW'\nyears = 1\n\
                    item.node = { text = 'x', once = 0, per_year = 7e6, source = 'x' }";
        let own = Costs::read("own.toml", text).expect("sound");
        assert_eq!(own.outage_prices().downtime_per_hour, 1e7);
    }

    #[test]
    fn a_price_without_a_source_is_refused() {
        let text =
            "currency = \"EUR\"\nyears = 1\n[item.x]\ntext = \"x\"\nonce = 1\nper_year = 0\n";
        assert!(Costs::read("own.toml", text).is_err());
    }
}
