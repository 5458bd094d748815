//! `[[component]]`, `[[shock]]` and `[[partition]]`: faults that affect several nodes. Scenarios
//! and failure profiles use the same syntax.

use super::names::{Names, NodeNames};
use super::overlap::REPLACES;
use super::{MAX_ENTRIES, ReadContext, ages};
use crate::automaton::{Distribution, MAX_NODES, Nanos};
use crate::scenario::dependency::Dependency;
use crate::scenario::document::{Item, Value};
use crate::scenario::error::Result;
use crate::scenario::mean_times::{MTBF, MTTR};
use crate::scenario::reader::{self, Reader};
use crate::scenario::{
    Battery, Component, ComponentKind, Files, Hits, PartitionSpec, Shock, Split, delay, shorthand,
};
use std::collections::BTreeMap;

/// Storage takes neither power nor network from nodes.
const KINDS: [(&str, Option<ComponentKind>); 4] = [
    ("power", Some(ComponentKind::Power)),
    ("switch", Some(ComponentKind::Switch)),
    ("site", Some(ComponentKind::Site)),
    ("storage", None),
];

/// The faults that affect several nodes at once.
#[derive(Default)]
pub struct SharedFaults {
    /// Shared components.
    pub components: Vec<Component>,
    /// Components of kind `storage`.
    pub storage: Vec<Dependency>,
    /// Events that hit several nodes at one instant.
    pub shocks: Vec<Shock>,
    /// Spontaneous partitions.
    pub partitions: Vec<PartitionSpec>,
    /// The yearly prices of components.
    pub prices: BTreeMap<String, f64>,
}

impl SharedFaults {
    /// Adds what a scenario or a profile says.
    pub fn read(
        &mut self,
        reader: &Reader<'_>,
        resolver: &NodeNames<'_>,
        names: &mut Names,
        context: &ReadContext<'_>,
    ) -> Result<()> {
        for item in reader.list_up_to("component", MAX_ENTRIES)? {
            let table = Reader::new(item, "a component")?;
            let name = names.claim_field(&table, "a component")?;
            self.prices.extend(price(&table, &name)?);
            match reader::word(table.required("kind")?, &KINDS)? {
                Some(kind) => {
                    self.components
                        .push(component(&table, name, kind, resolver, context)?);
                    table.flag_if_any(REPLACES)?;
                }
                None => self.storage.push(storage(&table, name, context)?),
            }
            table.finish()?;
        }
        for item in reader.list_up_to("shock", MAX_ENTRIES)? {
            let table = Reader::new(item, "a correlated failure")?;
            let name = names.claim_field(&table, "a correlated failure")?;
            self.shocks.push(shock(&table, name, resolver, context)?);
            table.flag_if_any(REPLACES)?;
            table.finish()?;
        }
        for item in reader.list_up_to("partition", MAX_ENTRIES)? {
            let table = Reader::new(item, "a partition")?;
            let name = names.claim_field(&table, "a partition")?;
            self.partitions.push(PartitionSpec {
                name,
                every: delay::interval(table.required("every")?, context.files)?,
                lasts: delay::distribution(table.required("lasts")?, context.files)?,
                split: split(&table, resolver)?,
            });
            table.flag_if_any(REPLACES)?;
            table.finish()?;
        }
        Ok(())
    }
}

/// The yearly `price` of a part, with its name.
pub(super) fn price(table: &Reader<'_>, name: &str) -> Result<Option<(String, f64)>> {
    let per_hour = table.item("price").map(reader::per_hour).transpose();
    let per_hour = per_hour.map_err(|error| {
        error.help("write an amount, a slash and a unit of time, e.g. \"2400/y\"")
    })?;
    let cents = per_hour.map(|price| (100.0 * price * Nanos::SECONDS_PER_YEAR / 3600.0).round());
    Ok(cents.map(|cents| (name.to_owned(), cents / 100.0)))
}

/// A component of kind `storage`. Those that use it name it, so it has no nodes.
fn storage(table: &Reader<'_>, name: String, context: &ReadContext<'_>) -> Result<Dependency> {
    if let Some(item) = table.item("nodes") {
        let message = "a storage component has no `nodes`";
        return Err(item.error(message, "does not apply").help(format!(
            "write storage = \"{name}\" in a group of VMs, or any(component.{name}) in a service"
        )));
    }
    Ok(Dependency {
        name,
        failure: delay::interval(MTBF.required(table)?, context.files)?,
        repair: delay::distribution(MTTR.required(table)?, context.files)?,
        ages: ages::ages(table)?,
        is_component: true,
        is_data: false,
    })
}

fn component(
    table: &Reader<'_>,
    name: String,
    kind: ComponentKind,
    resolver: &NodeNames<'_>,
    context: &ReadContext<'_>,
) -> Result<Component> {
    let battery_item = table.item("battery");
    if let (ComponentKind::Switch, Some(item)) = (kind, battery_item) {
        let message = "a battery covers a power outage, not a switch failure";
        return Err(item
            .error(message, "does not apply")
            .help("give the battery to a component of kind \"power\" or \"site\""));
    }
    Ok(Component {
        name,
        kind,
        nodes: resolver.resolve(table.item("nodes"))?,
        failure: delay::interval(MTBF.required(table)?, context.files)?,
        ages: ages::ages(table)?,
        repair: delay::distribution(MTTR.required(table)?, context.files)?,
        battery: battery_item.map(battery).transpose()?,
        redundancy: table.text_if_any("redundancy")?.map(str::to_owned),
    })
}

/// The time between outages and their duration, as far as a table gives them. An `availability`
/// is converted only here, so it stays what it is when a later layer changes the duration.
pub(super) fn outage_times(
    table: &Reader<'_>,
    files: &dyn Files,
) -> Result<(Option<Distribution>, Option<Distribution>)> {
    let repair = MTTR.of(table).map(|item| delay::distribution(item, files));
    let repair = repair.transpose()?;
    let failure = match (MTBF.of(table), table.item("availability")) {
        (Some(_), Some(availability)) => return Err(shorthand::set_twice(availability)),
        (Some(item), None) => Some(delay::interval(item, files)?),
        (None, Some(availability)) => {
            let down_s = repair.as_ref().map_or(0.0, Distribution::mean);
            Some(shorthand::between_failures(availability, down_s)?)
        }
        (None, None) => None,
    };
    Ok((failure, repair))
}

pub(super) fn battery(item: &Item) -> Result<Battery> {
    let table = Reader::new(item, "a battery")?;
    let battery = Battery {
        autonomy: reader::duration(table.required("autonomy")?)?,
        fail_on_demand: table.share_if_any("fail_on_demand")?.unwrap_or(0.0),
    };
    table.finish()?;
    Ok(battery)
}

fn shock(
    table: &Reader<'_>,
    name: String,
    resolver: &NodeNames<'_>,
    context: &ReadContext<'_>,
) -> Result<Shock> {
    let nodes = resolver.resolve(table.item("nodes"))?;
    let every = match (table.item("every"), table.item("rate_per_node")) {
        (Some(item), None) => delay::interval(item, context.files)?,
        (None, Some(item)) => match reader::rate(item)? {
            0.0 => Distribution::Never,
            // Shocks that spread from any of the nodes come as one Poisson process.
            rate => Distribution::Exponential {
                mean: 1.0 / (rate * nodes.len() as f64),
            },
        },
        _ => {
            return Err(table.error("a correlated failure needs either `every` (the time between events) or `rate_per_node`, and not both",
                "this [[shock]]",
            ));
        }
    };
    let hits = match (table.item("hits"), table.item("sizes")) {
        (Some(item), None) => Hits::Each(reader::share(item)?),
        (None, Some(item)) => Hits::Sizes(sizes(item, nodes.len())?),
        _ => {
            return Err(table.error("a correlated failure needs either `hits` (a probability for each node) or `sizes`, and not both",
                "this [[shock]]",
            )
            .help("write hits = \"50%\", or sizes = [{ nodes = 2, weight = 0.9 }, { nodes = [3, 5], weight = 0.1 }]"));
        }
    };
    Ok(Shock {
        name,
        every,
        nodes,
        hits,
    })
}

/// How many nodes a shock hits. Sizes beyond the number of nodes in its reach
/// hit all of them, so that a profile fits clusters of any size.
pub(super) fn sizes(item: &Item, reach: usize) -> Result<Vec<(usize, f64)>> {
    let mut weights: BTreeMap<usize, f64> = BTreeMap::new();
    for entry in reader::list_up_to(item, MAX_ENTRIES)? {
        let fields = Reader::new(entry, "a size")?;
        let (low, high) = size_range(fields.required("nodes")?)?;
        let weight = reader::positive(fields.required("weight")?)?;
        fields.finish()?;
        let each = weight / (high - low + 1) as f64;
        for size in low..=high {
            *weights.entry(size.min(reach)).or_default() += each;
        }
    }
    if weights.is_empty() {
        return Err(item.error("at least one size is needed", "empty"));
    }
    Ok(weights.into_iter().collect())
}

/// `2`, or `[4, 5]` for each number from 4 to 5 with an equal part of the weight.
fn size_range(item: &Item) -> Result<(usize, usize)> {
    let size = |item: &Item| reader::integer(item, 1, MAX_NODES as i64).map(|n| n as usize);
    let Value::Array(ends) = &item.value else {
        return size(item).map(|n| (n, n));
    };
    match ends.as_slice() {
        [low, high] if size(low)? <= size(high)? => Ok((size(low)?, size(high)?)),
        _ => Err(item
            .error("a size range must be [smallest, largest]", "not a range")
            .help("write nodes = [4, 5]")),
    }
}

fn split(table: &Reader<'_>, resolver: &NodeNames<'_>) -> Result<Split> {
    let (item, groups) = match (table.item("split"), table.item("groups")) {
        (Some(item), None) => {
            const WORDS: [(&str, bool); 2] = [("one_node", true), ("halves", false)];
            return Ok(if reader::word(item, &WORDS)? {
                Split::OneNode
            } else {
                Split::Halves
            });
        }
        (None, Some(item)) => (item, reader::list_up_to(item, MAX_NODES)?),
        _ => {
            return Err(table.error("a partition needs either `split` (\"one_node\" or \"halves\") or `groups`, and not both",
                "this partition",
            ));
        }
    };
    let mut sides: Vec<Vec<usize>> = Vec::new();
    for group in groups {
        let members = resolver.resolve(Some(group))?;
        if let Some(twice) = members
            .iter()
            .find(|member| sides.iter().any(|other| other.contains(member)))
        {
            let name = &resolver.nodes[*twice].name;
            let message = format!("`{name}` is in two groups");
            return Err(group.error(message, "duplicate"));
        }
        sides.push(members);
    }
    if sides.is_empty() {
        return Err(item
            .error("a partition needs at least one group", "empty")
            .help("nodes that are not listed form one more group; clients reach the first group"));
    }
    Ok(Split::Groups(sides))
}
