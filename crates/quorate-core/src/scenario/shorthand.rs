//! Short forms, expanded before anything else reads a document: `[node]` for a single `[[node]]`,
//! `mtbf` and `mttr`, and `availability = "99%"` in place of the time between failures.

use super::document::{Entry, Item, Table, Value};
use super::error::{Result, ScenarioError};
use super::{Files, delay, mean_times, range, reader};
use crate::automaton::Distribution;

/// The lists of tables of a scenario.
const LISTS: [&str; 6] = ["node", "crew", "component", "shock", "partition", "claim"];
/// The lists whose elements fail and are repaired.
const FAILING: [&str; 2] = ["node", "component"];
/// The two ways to say how often something fails.
const FAILURE_KEYS: [&str; 2] = ["failure", "availability"];
/// The two ways to say when a service is available.
const AVAILABLE: [&str; 2] = ["up", "path"];
/// The ways to give the scale of a distribution.
const SCALE: [&str; 4] = ["mean", "rate", "scale", "median"];
/// Unavailability is rounded to 16 decimals, so that 1 - 0.99 is exactly 0.01.
const DIGITS: f64 = 1e16;

/// Expands the short forms of a scenario.
pub fn scenario(item: &mut Item, files: &dyn Files) -> Result<()> {
    lists(item, &LISTS);
    range::name_all(item, "");
    mean_times::expand(item)?;
    for key in FAILING {
        expand_availabilities(item, key, files)?;
    }
    Ok(())
}

/// Expands the short forms of a failure profile, whose `[node]` is a single table.
pub fn profile(item: &mut Item, files: &dyn Files) -> Result<()> {
    lists(item, &LISTS[1..]);
    range::name_all(item, "");
    mean_times::expand(item)?;
    expand_availabilities(item, "component", files)?;
    match entry(item, "node").and_then(Item::as_table_mut) {
        Some(node) => expand_availability(node, files),
        None => Ok(()),
    }
}

/// `[name]` under these names is a list of one.
pub fn lists(item: &mut Item, names: &[&str]) {
    for name in names {
        if let Some(list) = entry(item, name)
            && matches!(list.value, Value::Table(_))
        {
            list.value = Value::Array(vec![list.clone()]);
        }
    }
}

fn entry<'i>(item: &'i mut Item, key: &str) -> Option<&'i mut Item> {
    item.as_table_mut()?.get_mut(key)
}

fn expand_availabilities(item: &mut Item, key: &str, files: &dyn Files) -> Result<()> {
    let Some(Value::Array(items)) = entry(item, key).map(|list| &mut list.value) else {
        return Ok(());
    };
    items
        .iter_mut()
        .filter_map(Item::as_table_mut)
        .try_for_each(|table| expand_availability(table, files))
}

/// Converts `availability` and the repair time beside it to a time between failures. This happens
/// before merging, so overriding the repair time changes the availability, not the failure rate.
fn expand_availability(table: &mut Table, files: &dyn Files) -> Result<()> {
    let Some(availability) = table.get("availability") else {
        return Ok(());
    };
    if table.get("failure").is_some() {
        return Err(set_twice(availability));
    }
    if table.get("repair").is_none() {
        return Ok(());
    }
    let entries = table.entries.iter();
    let terms = entries.filter(|entry| ["availability", "repair", "boot"].contains(&&*entry.key));
    let terms = Item {
        value: Value::Table(Table {
            entries: terms.cloned().collect(),
        }),
        origin: availability.origin.clone(),
    };
    // With ranges the mean is known only once they are drawn, so its terms stand in for it.
    let mut item = mean_times::exponential(terms);
    derive_means(&mut item, files)?;
    let entries = table.entries.iter_mut();
    for entry in entries.filter(|entry| entry.key == "availability") {
        "failure".clone_into(&mut entry.key);
        entry.item = item.clone();
    }
    Ok(())
}

/// The error for an `availability` beside a `failure`.
pub(super) fn set_twice(availability: &Item) -> Box<ScenarioError> {
    let message = "`failure` and `availability` both set the time between failures";
    availability
        .error(message, "set a second time")
        .help("keep one of them; the MTBF is derived from `availability` and the repair time")
}

/// Computes each time between failures that is given by an availability, a repair time and a boot
/// time, unless one of those is still a range.
pub(super) fn derive_means(item: &mut Item, files: &dyn Files) -> Result<()> {
    if let Some(terms) = item.child("mean").filter(|terms| !range::occurs_in(terms))
        && let Some(availability) = terms.child("availability")
    {
        let mut down_s = 0.0;
        for time in ["repair", "boot"].iter().filter_map(|key| terms.child(key)) {
            down_s += delay::distribution(time, files)?.mean();
        }
        let written = |text: String| Item::new(Value::Text(text), &availability.origin);
        *item = match between_failures(availability, down_s)? {
            Distribution::Exponential { mean } => {
                mean_times::exponential(written(format!("{mean}s")))
            }
            _ => written("never".to_owned()),
        };
        return Ok(());
    }
    match &mut item.value {
        Value::Table(table) => table
            .entries
            .iter_mut()
            .try_for_each(|entry| derive_means(&mut entry.item, files)),
        Value::Array(items) => items
            .iter_mut()
            .try_for_each(|item| derive_means(item, files)),
        _ => Ok(()),
    }
}

/// A copy of a distribution with every range at its central value.
pub(super) fn central(item: &Item, files: &dyn Files) -> Result<Item> {
    let mut copy = range::central(item, "")?;
    derive_means(&mut copy, files)?;
    Ok(copy)
}

/// The exponential time between failures that gives this availability with outages of `down_s`.
pub fn between_failures(availability: &Item, down_s: f64) -> Result<Distribution> {
    let share = reader::share(availability)?;
    let refused = |message: &str, help: &str| {
        let label = "cannot derive an MTBF";
        Err(availability.error(message, label).help(help))
    };
    if share >= 1.0 {
        return Ok(Distribution::Never);
    }
    if share <= 0.0 {
        return refused(
            "`availability` must be greater than zero",
            "write e.g. availability = \"99%\"",
        );
    }
    if !down_s.is_finite() || down_s <= 0.0 {
        return refused(
            "`availability` needs a finite repair time greater than zero",
            "write the mean time to repair, e.g. mttr = \"4h\"",
        );
    }
    let unavailability = ((1.0 - share) * DIGITS).round() / DIGITS;
    let mean = down_s * share / unavailability;
    Ok(Distribution::Exponential { mean })
}

/// Removes the fields that say the same as `key` in another way: `availability` for `failure`, or
/// the `rate` of a distribution for its `mean`.
pub fn displace(table: &mut Table, key: &str) {
    let alternatives: &[&str] = match table.get("dist") {
        Some(_) => &SCALE,
        None if AVAILABLE.contains(&key) => &AVAILABLE,
        None => &FAILURE_KEYS,
    };
    if alternatives.contains(&key) {
        let other = |entry: &Entry| alternatives.contains(&entry.key.as_str()) && entry.key != key;
        // Tables of these names are services or protocols themselves.
        let is_named =
            |entry: &Entry| AVAILABLE.contains(&key) && matches!(entry.item.value, Value::Table(_));
        table
            .entries
            .retain(|entry| !other(entry) || is_named(entry));
    }
}

#[cfg(test)]
mod tests {
    use super::super::{NoFiles, document};
    use super::*;

    fn written_out(text: &str) -> Result<Item> {
        let mut item = document::parse("test.toml", text)?;
        scenario(&mut item, &NoFiles)?;
        Ok(item)
    }

    fn first_mean(text: &str) -> f64 {
        let mut item = written_out(text).expect("understood");
        let Some(Item {
            value: Value::Array(nodes),
            ..
        }) = entry(&mut item, "node")
        else {
            panic!("a list");
        };
        let failure = entry(&mut nodes[0], "failure").expect("worked out");
        delay::distribution(failure, &NoFiles).expect("one").mean()
    }

    #[test]
    fn mtbf_is_derived_from_availability_and_repair_time() {
        let node = "[node]\nname = \"a\"\navailability = \"99%\"\nrepair = \"10h\"\n";
        assert_eq!(first_mean(node), 990.0 * 3600.0);
        let boots = node.replace("\"10h\"", "\"9h\"\nboot = \"1h\"");
        assert_eq!(first_mean(&boots), 990.0 * 3600.0);
        let eight = node.replace("99%", "99.999999%");
        assert!((first_mean(&eight) / (36000.0 * 99_999_999.0) - 1.0).abs() < 1e-7);
        assert_eq!(first_mean(&node.replace("99%", "100%")), f64::INFINITY);
    }

    #[test]
    fn invalid_availabilities_are_refused() {
        for wrong in [
            "availability = 0\nrepair = \"4h\"",
            "availability = \"99%\"\nrepair = \"never\"",
            "availability = \"99%\"\nrepair = \"0s\"",
            "availability = \"99%\"\nrepair = \"4h\"\nfailure = \"2y\"",
            "availability = 99\nrepair = \"4h\"",
        ] {
            assert!(
                written_out(&format!("[[node]]\n{wrong}\n")).is_err(),
                "{wrong}"
            );
        }
    }
}
