//! What the conditions of rules can say.

use crate::configuration::amount;
use crate::configuration::machines::bare;
use crate::configuration::syntax::placeholders::is_placeholder;
use crate::scenario::nearest;
use crate::scenario::standby_names::StandbyNames;
use minijinja::value::{Rest, ValueKind};
use minijinja::{Environment, UndefinedBehavior, Value};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// What conditions can be made of, besides what minijinja has.
pub fn environment() -> Environment<'static> {
    let mut environment = Environment::new();
    environment.set_undefined_behavior(UndefinedBehavior::Chainable);
    let is_on = |value: Value| amount::is_on(&value.to_string());
    environment.add_test("on", is_on);
    environment.add_test("off", |value: Value| {
        let words = ["no", "off", "false", "0", "disabled", "disable"];
        words.contains(&value.to_string().trim().to_lowercase().as_str())
    });
    environment.add_test("placeholder", |value: Value| {
        texts(&value).iter().any(|text| is_placeholder(text))
    });
    environment.add_test("mentioning", |value: Value, parts: Rest<String>| {
        let text = value.to_string().to_lowercase();
        parts.iter().any(|part| text.contains(&part.to_lowercase()))
    });
    environment.add_filter("pluck", |all: Value, paths: Rest<String>| {
        pluck(&all, &paths)
    });
    environment.add_filter("flatten", |all: Value| flatten(&all));
    environment.add_filter("max_repeats", |all: Value| {
        let mut counts: BTreeMap<String, usize> = BTreeMap::new();
        for text in texts(&all).into_iter().filter(|text| !is_placeholder(text)) {
            *counts.entry(text).or_default() += 1;
        }
        counts.into_values().max().unwrap_or(0)
    });
    environment.add_test("containing", |text: String, part: String| {
        text.contains(&part)
    });
    environment.add_test("saying", |all: Value, key: String| says(&all, &key));
    // Does `synchronous_standby_names` leave no standby to spare, among so many hosts?
    environment.add_test("awaiting_all", |text: String, hosts: usize| {
        StandbyNames::parse(&text).is_some_and(|read| {
            match read.names.iter().any(|name| name == "*") {
                true => hosts > 1 && read.count >= hosts - 1,
                false => read.count >= read.names.len().max(1),
            }
        })
    });
    // Those of a list that do not have this setting, which may be one inside another.
    environment.add_filter("without", |all: Vec<Value>, path: String| {
        let has = |one: &Value| {
            let step = |at: Value, key| at.get_attr(key).unwrap_or_default();
            !path.split('.').fold(one.clone(), step).is_undefined()
        };
        all.into_iter().filter(|one| !has(one)).collect::<Vec<_>>()
    });
    environment.add_filter("host", |value: Value| bare(&value.to_string()));
    environment.add_filter("strangers", strangers);
    environment.add_filter("forgetful", forgetful);
    environment.add_test("unmounted", is_unmounted);
    environment.add_test("misspelling", |word: String, known: Rest<String>| {
        nearest::slip(&word, known.iter().map(String::as_str)).is_some() && !known.contains(&word)
    });
    environment.add_filter("unfenced", unfenced);
    super::patterns::add_filters(&mut environment);
    environment
}

/// The values in nested lists, without those that are undefined or empty.
fn flatten(value: &Value) -> Vec<Value> {
    match value.kind() {
        ValueKind::Seq | ValueKind::Iterable => {
            let inside = value.try_iter().into_iter().flatten();
            inside.flat_map(|one| flatten(&one)).collect()
        }
        ValueKind::Undefined | ValueKind::None => Vec::new(),
        _ if value.as_str() == Some("") => Vec::new(),
        _ => vec![value.clone()],
    }
}

pub(super) fn texts(value: &Value) -> Vec<String> {
    flatten(value).iter().map(Value::to_string).collect()
}

/// For each table, the values at the first of these paths that it has. A path may lead through lists.
fn pluck(tables: &Value, paths: &[String]) -> Vec<Value> {
    let step = |level: Vec<Value>, key: &str| -> Vec<Value> {
        let below = level.iter().filter_map(|one| one.get_attr(key).ok());
        below.flat_map(|one| flatten(&one)).collect()
    };
    let of_table = |table: Value| {
        let mut found = paths
            .iter()
            .map(|path| path.split('.').fold(vec![table.clone()], step));
        found.find(|values| !values.is_empty())
    };
    flatten(tables)
        .into_iter()
        .filter_map(of_table)
        .flatten()
        .collect()
}

/// Is a setting there, at any depth?
fn says(all: &Value, key: &str) -> bool {
    let mut inside = all.try_iter().into_iter().flatten();
    match all.kind() {
        ValueKind::Map => {
            let has =
                |map: &Value, name: &str| map.get_attr(name).is_ok_and(|at| !at.is_undefined());
            // What is below `NAME` is also below `NAME_all`: searching both doubles the work at each level.
            has(all, key)
                || inside.any(|name| {
                    let below = all.get_item(&name).unwrap_or_default();
                    if has(all, &format!("{name}_all")) {
                        has(&below, key)
                    } else {
                        says(&below, key)
                    }
                })
        }
        ValueKind::Seq | ValueKind::Iterable => inside.any(|one| says(&one, key)),
        _ => false,
    }
}

/// Names that no container answers to. Others than plain ones are known to somebody outside.
fn strangers(names: Vec<String>, containers: Vec<String>) -> Vec<String> {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
    let is_stranger = |name: &String| {
        name.starts_with(|c: char| c.is_ascii_alphabetic())
            && name.chars().all(is_plain)
            && name != "localhost"
// `MASTER_HOST` is left for `sed`.
&& name.contains(char::is_lowercase)
            // `project_web_1` is a container of `web`.
            && !containers.iter().any(|known| name.to_lowercase().contains(&known.to_lowercase()))
    };
    match containers.is_empty() {
        true => Vec::new(),
        false => names.into_iter().filter(is_stranger).collect(),
    }
}

/// Nodes that no fence device is for. A device without a list may be for any.
fn unfenced(nodes: Vec<Value>, primitives: Vec<Value>) -> Vec<String> {
    let text = |value: &Value, key: &str| {
        let value = value.get_attr(key).unwrap_or_default();
        value.as_str().unwrap_or_default().to_owned()
    };
    // These tell others that a node is gone, and switch nothing off.
    let is_device = |one: &&Value| {
        let kind = text(one, "value");
        let only_tells = ["fence_compute", "fence_evacuate"];
        kind.starts_with("stonith") && !only_tells.iter().any(|end| kind.ends_with(end))
    };
    let lists = primitives.iter().filter(is_device).map(|device| {
        let params = device.get_attr("params").unwrap_or_default();
        // `alpha:1;beta:2` has the ports behind the names.
        text(&params, "pcmk_host_list") + " " + &text(&params, "pcmk_host_map")
    });
    let lists: Vec<String> = lists.collect();
    if lists.is_empty()
        || lists
            .iter()
            .any(|list| list.trim().is_empty() || list.contains('$'))
    {
        return Vec::new();
    }
    let words = lists.iter().flat_map(|list| list.split([' ', ',', ';']));
    let known: BTreeSet<String> = words.map(bare).collect();
    let names = nodes.iter().map(|node| text(node, "name"));
    let names = names.filter(|name| !name.is_empty() && !known.contains(&bare(name)));
    names.collect::<BTreeSet<String>>().into_iter().collect()
}

/// Containers of these daemons whose data is on no lasting volume, unless a setting is the cause.
fn forgetful(mut services: Vec<Value>, daemons: Vec<String>) -> Vec<Value> {
    services.retain(|service| {
        let text = |key| service.get_attr(key).unwrap_or_default().to_string();
        daemons.contains(&text("x_store"))
            && !["", "setting"].contains(&text("x_volatile").as_str())
    });
    services
}

/// The targets of the named volumes and bind mounts of a container, if all are known.
fn lasting_mounts(service: &Value) -> Option<Vec<String>> {
    let get = |value: &Value, key: &str| value.get_attr(key).unwrap_or_default();
    if ["extends", "volumes_from"]
        .iter()
        .any(|key| get(service, key).is_true())
    {
        return None;
    }
    let mut targets = Vec::new();
    for volume in flatten(&get(service, "volumes_all")) {
        let target = match volume.as_str() {
            // An anonymous volume is not attached again after `docker compose down`.
            Some(text) if text.starts_with('/') && !text.contains(':') => continue,
            Some(text) => text
                .rsplit(':')
                .find(|part| part.contains(['/', '$']))?
                .to_owned(),
            None => get(&volume, "target").as_str()?.to_owned(),
        };
        targets.push(target);
    }
    Some(targets)
}

/// Whether a directory is certainly on no lasting volume of a container.
fn is_unmounted(folder: Value, service: Value) -> bool {
    let is_plain =
        |path: &str| path.starts_with('/') && !path.contains(',') && !is_placeholder(path);
    let Some(folder) = folder.as_str().filter(|folder| is_plain(folder)) else {
        return false;
    };
    let is_apart = |target: &String| {
        is_plain(target)
            && !Path::new(folder).starts_with(target)
            && !Path::new(target).starts_with(folder)
    };
    service.is_true() && lasting_mounts(&service).is_some_and(|all| all.iter().all(is_apart))
}
