//! `mtbf` and `mttr`: short forms of an exponential `failure` and `repair`.
//!
//! Each layer is expanded before it is merged, so a later layer wins whichever form it uses, and
//! the rest of the program sees only `failure` and `repair`.

use super::document::{Entry, Item, Table, Value};
use super::error::{Result, ScenarioError};
use super::range;
use super::reader::{self, Reader};

/// A key that gives the mean of an exponential time.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct MeanTime {
    pub key: &'static str,
    /// The key of the distribution that it stands for.
    pub expands_to: &'static str,
    /// Other keys that set the same thing.
    conflicts: &'static [&'static str],
    meaning: &'static str,
    example: &'static str,
}

pub const MTBF: MeanTime = MeanTime {
    key: "mtbf",
    expands_to: "failure",
    conflicts: &["failure", "availability"],
    meaning: "the time between failures",
    example: "2y",
};

pub const MTTR: MeanTime = MeanTime {
    key: "mttr",
    expands_to: "repair",
    conflicts: &["repair"],
    meaning: "the repair time",
    example: "4h",
};

/// The top-level keys whose tables take mean times. A process is restarted, not repaired.
const OWNERS: [(&str, &[MeanTime]); 6] = [
    ("node", &[MTBF, MTTR]),
    ("component", &[MTBF, MTTR]),
    ("process", &[MTBF]),
    ("zone", &[MTBF, MTTR]),
    ("region", &[MTBF, MTTR]),
    ("dependency", &[MTBF, MTTR]),
];

/// Expands the mean times of a scenario, a fragment or a profile.
pub(super) fn expand(document: &mut Item) -> Result<()> {
    for (owner, times) in OWNERS {
        let tables: Vec<&mut Item> = match document.at_mut(owner) {
            Some(Item {
                value: Value::Table(named),
                ..
            }) if !["node", "component"].contains(&owner) => named
                .entries
                .iter_mut()
                .map(|entry| &mut entry.item)
                .collect(),
            Some(Item {
                value: Value::Array(items),
                ..
            }) => items.iter_mut().collect(),
            single => single.into_iter().collect(),
        };
        for item in tables {
            if let Value::Table(table) = &mut item.value {
                times.iter().try_for_each(|time| time.expand_in(table))?;
            }
        }
    }
    Ok(())
}

/// The mean time that a path such as `node.db.mtbf` ends in.
pub(super) fn at_path(path: &str) -> Option<MeanTime> {
    let [owner, _, key] = path.split('.').collect::<Vec<_>>()[..] else {
        return None;
    };
    let (_, times) = OWNERS.iter().find(|(name, _)| *name == owner)?;
    times.iter().find(|time| time.key == key).copied()
}

/// `node.db.failure` for `node.db.mtbf`, `repair` for `mttr`. Other names stay as they are.
pub fn expanded_path(path: &str) -> String {
    let bare = [MTBF, MTTR].into_iter().find(|time| time.key == path);
    match bare.or_else(|| at_path(path)) {
        Some(time) => format!(
            "{}{}",
            &path[..path.len() - time.key.len()],
            time.expands_to
        ),
        None => path.to_owned(),
    }
}

/// An exponential distribution, located where its mean was written.
pub(super) fn exponential(mean: Item) -> Item {
    let origin = mean.origin.clone();
    let field = |key: &str, value| {
        let origin = origin.clone();
        Entry::generated(key, Item { value, origin })
    };
    let entries = vec![
        field("dist", Value::Text("exponential".to_owned())),
        field("mean", mean.value),
    ];
    Item {
        value: Value::Table(Table { entries }),
        origin,
    }
}

/// The mean of a distribution that `mtbf` or `mttr` can stand for.
pub fn exponential_mean(distribution: &Item) -> Option<&Item> {
    let is_plain = matches!(&distribution.value, Value::Table(table) if table.entries.len() == 2);
    let is_exponential =
        matches!(&distribution.child("dist")?.value, Value::Text(name) if name == "exponential");
    distribution
        .child("mean")
        .filter(|_| is_plain && is_exponential)
}

/// The keys of a `[[node]]` table that say how it fails and is repaired, in their short forms.
pub fn of_node(table: &Item) -> impl Iterator<Item = (&'static str, &Item)> {
    let keys = [
        "failure",
        "availability",
        "repair",
        "boot",
        "repair_hours",
        "crew",
    ];
    keys.into_iter().filter_map(|key| {
        let item = table.child(key)?;
        let short = [MTBF, MTTR].into_iter().find(|time| time.expands_to == key);
        short
            .map(|time| time.key)
            .zip(exponential_mean(item))
            .or(Some((key, item)))
    })
}

impl MeanTime {
    /// The distribution in an expanded table, whichever way it was written.
    pub(super) fn of<'a>(self, table: &Reader<'a>) -> Option<&'a Item> {
        // Asking makes the short key known to the hints for unknown ones.
        let _ = table.item(self.key);
        table.item(self.expands_to)
    }

    /// Like [`Self::of`], but a missing distribution is an error.
    pub(super) fn required<'a>(self, table: &Reader<'a>) -> Result<&'a Item> {
        let (key, long, example) = (self.key, self.expands_to, self.example);
        self.of(table).ok_or_else(|| {
            let help = format!("add e.g. {key} = \"{example}\", or a distribution as `{long}`");
            table.missing_both(key, long).or_help(help)
        })
    }

    fn expand_in(self, table: &mut Table) -> Result<()> {
        let find = |keys: &[&str]| {
            table
                .entries
                .iter()
                .position(|entry| keys.contains(&&*entry.key))
        };
        let Some(index) = find(&[self.key]) else {
            return Ok(());
        };
        let distribution = self.distribution(&table.entries[index].item)?;
        if let Some(other) = find(self.conflicts) {
            let message = format!(
                "`{}` and `{}` both set {}",
                self.key, table.entries[other].key, self.meaning
            );
            let later = &table.entries[index.max(other)].key_origin;
            let help = format!(
                "keep one of them; {} = \"{2}\" is short for {} = {{ dist = \"exponential\", mean = \"{2}\" }}",
                self.key, self.expands_to, self.example
            );
            return Err(ScenarioError::at(later, message, "set a second time").help(help));
        }
        let entry = &mut table.entries[index];
        self.expands_to.clone_into(&mut entry.key);
        entry.item = distribution;
        Ok(())
    }

    /// The distribution that a value of this key stands for.
    pub(super) fn distribution(self, mean: &Item) -> Result<Item> {
        let (key, long, example) = (self.key, self.expands_to, self.example);
        if range::is_range(mean) {
            self.distribution(&range::central(mean, key)?)?;
            return Ok(exponential(mean.clone()));
        }
        let refuse =
            |message: String, label: &str, help: String| Err(mean.error(message, label).help(help));
        let bare_number = match &mean.value {
            Value::Text(text) if text == "never" => return Ok(mean.clone()),
            Value::Text(text) => text.trim().parse::<f64>().ok(),
            Value::Integer(_) | Value::Float(_) => reader::number(mean).ok(),
            other => {
                return refuse(
                    format!("`{key}` must be a duration, not {}", other.kind()),
                    "expected a duration",
                    format!(
                        "write {key} = \"{example}\"; for another distribution use `{long}`, e.g. \
                         {long} = {{ dist = \"weibull\", shape = 0.7, mean = \"{example}\" }}"
                    ),
                );
            }
        };
        if let Some(number) = bare_number.filter(|number| *number > 0.0 && number.is_finite()) {
            return refuse(
                format!("`{key}` needs a unit"),
                "no unit",
                format!(
                    "write {key} = \"{number}h\" for hours; other units are s, min, d, w and y"
                ),
            );
        }
        if bare_number == Some(0.0) || reader::mean_s(mean)? <= 0.0 {
            let help = if self == MTBF {
                "for something that never fails, write mtbf = \"never\""
            } else {
                "for an instant repair, write repair = \"0s\""
            };
            let message = format!("`{key}` must be greater than zero");
            return refuse(message, "zero", help.to_owned());
        }
        Ok(exponential(mean.clone()))
    }
}
