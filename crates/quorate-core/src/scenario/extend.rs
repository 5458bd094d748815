//! `extends = "4-node.toml"`: a scenario that says only what differs from another.
//!
//! Its values override those of the base file. Tables are merged by key, and named list elements
//! (nodes, crews, components, claims) by name. All other values replace the old ones. So does a
//! complete distribution, in which leftover keys of another kind would be invalid.

use super::document::{self, Item, Table, Value};
use super::error::Result;
use super::{Files, delay, range, reader, shorthand, stack};

/// The maximum length of a chain of `extends`.
const MAX_CHAIN: usize = 8;

/// The scenario as if it had been written in one file.
pub fn whole(scenario: Item, files: &dyn Files) -> Result<Item> {
    resolve(scenario, files, 0, "")
}

/// Merges a fragment into a scenario, as if the fragment extended it.
pub(crate) fn merge(scenario: &mut Item, mut fragment: Item, files: &dyn Files) -> Result<()> {
    shorthand::scenario(&mut fragment, files)?;
    if let (Value::Table(below), Value::Table(over)) = (&mut scenario.value, &fragment.value) {
        merge_tables(below, over, files);
    }
    Ok(())
}

/// `family` is the folder of `scenario` if that is a shipped design, such as `@stores/`.
fn resolve(mut scenario: Item, files: &dyn Files, depth: usize, family: &str) -> Result<Item> {
    shorthand::scenario(&mut scenario, files)?;
    let Value::Table(table) = &mut scenario.value else {
        return Ok(scenario);
    };
    let Some(entry) = table.take("extends") else {
        return Ok(scenario);
    };
    let path = reader::text(&entry.item)?;
    let path = &[if path.starts_with('@') { "" } else { family }, path].concat();
    let family = path
        .rfind('/')
        .filter(|_| path.starts_with('@'))
        .map_or("", |slash| &path[..=slash]);
    let refuse = |message: String, label: &str| entry.item.error(message, label.to_owned());
    if depth == MAX_CHAIN {
        let message = format!("more than {MAX_CHAIN} scenarios extend each other");
        return Err(refuse(message, "the chain is too long").help("check `extends` for a cycle"));
    }
    let text = files
        .read(path)
        .or_else(|why| {
            stack::scenario(path, true)
                .and_then(|text| text.ok())
                .ok_or(why)
        })
        .map_err(|why| refuse(format!("cannot read the scenario `{path}`"), &why))?;
    let below = resolve(document::parse(path, &text)?, files, depth + 1, family)?;
    let Value::Table(mut merged) = below.value else {
        return Ok(scenario);
    };
    merge_tables(&mut merged, table, files);
    scenario.value = Value::Table(merged);
    Ok(scenario)
}

pub(super) fn merge_tables(below: &mut Table, over: &Table, files: &dyn Files) {
    for entry in &over.entries {
        shorthand::displace(below, &entry.key);
        let Some(item) = below.get_mut(&entry.key) else {
            below.entries.push(entry.clone());
            continue;
        };
        let is_whole = range::is_range(item) || range::is_range(&entry.item);
        match (&mut item.value, &entry.item.value) {
            (Value::Table(below), Value::Table(over))
                if !is_whole && !is_distribution(&entry.item, files) =>
            {
                merge_tables(below, over, files);
            }
            (Value::Array(below), Value::Array(over)) if all_named(below) && all_named(over) => {
                merge_named(below, over, files);
            }
            _ => *item = entry.item.clone(),
        }
    }
}

/// Whether the item is a complete distribution.
fn is_distribution(item: &Item, files: &dyn Files) -> bool {
    matches!(&item.value, Value::Table(table) if table.get("dist").is_some())
        && shorthand::central(item, files)
            .and_then(|item| delay::distribution(&item, files))
            .is_ok()
}

fn all_named(items: &[Item]) -> bool {
    !items.is_empty() && items.iter().all(|item| item.name().is_some())
}

fn merge_named(below: &mut Vec<Item>, over: &[Item], files: &dyn Files) {
    for item in over {
        let same = below.iter_mut().find(|old| old.name() == item.name());
        match (same.and_then(Item::as_table_mut), &item.value) {
            (Some(old), Value::Table(new)) => merge_tables(old, new, files),
            _ => below.push(item.clone()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::automaton::Distribution;

    struct Base(&'static str);

    impl Files for Base {
        fn read(&self, _: &str) -> std::result::Result<String, String> {
            Ok(self.0.to_owned())
        }
    }

    fn extended(base: &'static str, scenario: &str) -> Table {
        let scenario = document::parse("own.toml", scenario).expect("parses");
        match whole(scenario, &Base(base)).expect("extends").value {
            Value::Table(table) => table,
            _ => panic!("a table"),
        }
    }

    #[test]
    fn tables_and_named_elements_are_merged_and_values_replaced() {
        let table = extended(
            "name = \"a\"\n[[node]]\nname = \"x\"\ncount = 4\n[run]\nseed = 1\nhorizon = \"1y\"\n",
            "extends = \"a\"\nname = \"b\"\n[[node]]\nname = \"x\"\nboot = \"1m\"\n\
             [[node]]\nname = \"y\"\n[run]\nseed = 2\n",
        );
        assert!(table.get("extends").is_none());
        assert!(matches!(&table.get("name").unwrap().value, Value::Text(t) if t == "b"));
        let Value::Array(nodes) = &table.get("node").unwrap().value else {
            panic!("a list")
        };
        assert_eq!(nodes.len(), 2);
        let Value::Table(first) = &nodes[0].value else {
            panic!("a table")
        };
        assert_eq!(first.entries.len(), 3);
        let Value::Table(run) = &table.get("run").unwrap().value else {
            panic!("a table")
        };
        assert!(matches!(run.get("seed").unwrap().value, Value::Integer(2)));
        assert_eq!(run.entries.len(), 2);
    }

    #[test]
    fn a_complete_distribution_replaces_and_a_partial_one_merges() {
        let repair = |value: &str| {
            let base = "repair = { dist = \"lognormal\", median = \"1h\", sigma = 1.2 }\n";
            let table = extended(base, &format!("extends = \"a\"\nrepair = {value}\n"));
            delay::distribution(table.get("repair").expect("there"), &Base("")).expect("sound")
        };
        let whole = repair("{ dist = \"exponential\", mean = \"4h\" }");
        assert_eq!(whole, Distribution::Exponential { mean: 14_400.0 });
        // One value of it changes only that.
        let wider = Distribution::Lognormal {
            median: 3600.0,
            sigma: 2.0,
        };
        assert_eq!(repair("{ sigma = 2.0 }"), wider);
        assert_eq!(repair("{ dist = \"lognormal\", sigma = 2.0 }"), wider);
    }

    #[test]
    fn a_cycle_is_refused() {
        let scenario = document::parse("own.toml", "extends = \"own.toml\"\n").expect("parses");
        let error = whole(scenario, &Base("extends = \"own.toml\"\n")).expect_err("a circle");
        assert!(error.to_string().contains("extend each other"));
    }
}
