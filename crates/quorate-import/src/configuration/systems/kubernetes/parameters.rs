//! Finds the settings of the tables `[settings]` in pods. Only their interpreted values are kept,
//! so no other content of a variable is.

use super::objects::Doubts;
use super::settings::Settings;
use crate::configuration::draft::Protocol;
use crate::configuration::item::Item;
use crate::configuration::source::Place;
use crate::configuration::systems::parameters::{self, value};
use crate::data::import::{self, Setting, ValueType};
use crate::scenario::standby_names::StandbyNames;

const UNKNOWN: &str = "unknown";

/// The tables of a system's main protocol.
pub(super) fn tables(system: &str) -> Vec<&str> {
    match system {
        "orchestrator" => vec!["mysql"],
        "repmgr" | "patroni" => vec!["postgresql", system],
        "redis_sentinel" | "redis_cluster" => vec!["redis", system],
        _ => vec![system],
    }
}

/// The values that the pods of a cluster give to the settings of some tables, by parameter.
pub(super) fn read(tables: &[&str], pods: &[&Settings], doubts: &mut Doubts) -> Vec<Item> {
    let mut found: Vec<Item> = Vec::new();
    let settings = tables.iter().flat_map(|table| import::settings(table));
    for setting in settings.filter(|setting| !setting.is_release()) {
        let name = setting.parameter.as_str();
        let names = setting.in_pods.split_whitespace().chain(setting.names());
        let uses = Vec::from_iter(names.flat_map(|key| pods.iter().flat_map(|pod| pod.uses(key))));
        let Some((_, place)) = uses
            .first()
            .filter(|_| !found.iter().any(|it| it.key == name))
        else {
            continue;
        };
        let interpreted = match name {
            "save" => save_points(&uses),
            "synchronous_standby_names" => standby_names(uses[0].0).map(|names| (names, *place)),
            _ => uses
                .iter()
                .find_map(|(rest, place)| Some((first_value(setting, rest)?, *place))),
        };
        if setting.per_member {
            if !uses
                .iter()
                .all(|(rest, _)| first_value(setting, rest).is_some())
            {
                doubts.assume_about("kubernetes-member-settings", format!("{name} ({place})"));
            }
        } else if let Some((value, place)) = interpreted {
            found.push(Item::at(name, &value, place));
        } else {
            doubts.assume_about("default-for-unknown-value", place);
            found.push(Item::at(name, UNKNOWN, place));
        }
    }
    found
}

/// The value among the words after the name of a setting.
fn first_value(setting: &Setting, rest: &str) -> Option<String> {
    let mut words = rest.split_whitespace();
    if setting.after_master {
        // The master's name and address come first, and its port is no quorum.
        let is_port = |word: &&str| {
            setting.kind == ValueType::Count && word.parse::<u32>().is_ok_and(|it| it > 255)
        };
        return words
            .take(8)
            .filter(|word| !is_port(word))
            .find_map(|word| value(setting, word));
    }
    // An option without a value is switched on.
    let bare = if setting.kind == ValueType::Flag {
        "true"
    } else {
        ""
    };
    value(setting, words.next().unwrap_or(bare))
}

/// Redis adds up its save points, and `save ""` removes the earlier ones. `uses` has the last first.
fn save_points<'a>(uses: &[(&str, &'a Place)]) -> Option<(String, &'a Place)> {
    let mut points = Vec::new();
    for (rest, _) in uses {
        let words = rest.split_whitespace();
        let numbers = Vec::from_iter(words.take_while(|word| word.parse::<u64>().is_ok()));
        if numbers.len() % 2 == 1 || rest.starts_with(['$', '?']) {
            return None;
        }
        if numbers.is_empty() {
            break;
        }
        points.insert(0, numbers.join(" "));
    }
    Some((points.join(" "), uses.first()?.1))
}

/// Pods are alike, so any standby stands for those that are named.
fn standby_names(rest: &str) -> Option<String> {
    let words = Vec::from_iter(rest.split_whitespace());
    let count = match words[..] {
        [] => 0,
        ["any" | "first", count, ..] => count.parse().ok()?,
        [first, ..] if first.starts_with(['$', '?']) => return None,
        [first, ..] => first.parse().unwrap_or(1),
    };
    let names = StandbyNames {
        count,
        is_quorum: words.first() == Some(&"any"),
        names: vec!["*".to_owned()],
    };
    Some(names.to_string())
}

/// A value of [`read`], unless it could not be interpreted.
pub(super) fn known<'a>(values: Option<&'a Item>, parameter: &str) -> Option<&'a Item> {
    values?.get(parameter).filter(|item| item.value != UNKNOWN)
}

/// Writes the values of [`read`] that belong to some tables.
pub(super) fn write(protocol: &mut Protocol, tables: &[&str], values: Option<&Item>) {
    for table in tables {
        parameters::write_values(protocol, table, |setting| {
            known(values, &setting.parameter).map(|item| (item, Some(item.value.clone())))
        });
    }
}
