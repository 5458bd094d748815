//! The tunable settings of a scenario, each with its `--set` path: times, other quantities
//! (probabilities, rates, amounts), counts and options.

pub mod ranges;

use super::profile::Profile;
use super::{Merged, ReadContext, environment, merged, vm_tables};
use crate::scenario::Scenario;
use crate::scenario::document::{Entry, Item, Value};
use crate::scenario::error::Result;
use crate::scenario::parameters::RELEASE;
use crate::scenario::reader::Reader;
use crate::scenario::{CLIENTS, path::instance_name};
use crate::scenario::{Files, delay, document, range, units};

/// The path of the factor on all demands.
pub const LOAD_SCALE: &str = "load.scale";
/// Top-level keys that are not searched for settings. Most say how a scenario is run and judged. A
/// dependency is run by another party, so no analysis may improve it.
const SKIPPED_KEYS: [&str; 10] = [
    CLIENTS,
    "dependency",
    "run",
    "claim",
    "service",
    "signal",
    "tally",
    "load",
    "protocol",
    "schema",
];
/// The node keys whose defaults come from the profile.
const OF_NODES: [&str; 3] = ["failure", "repair", "boot"];
/// The tables of a profile that `--set` does not reach.
const OF_PROFILE: [&str; 5] = ["component", "shock", "partition", "coverage", "maintenance"];

/// The numbers of a demand that are whole. Others may only be written without a fraction.
const INTEGER_KEYS: [&str; 5] = ["workers", "cores", "queue", "attempts", "max"];

/// The keys of a distribution that stay when it is scaled, and those that are scaled.
const SHAPES: [&str; 3] = ["dist", "shape", "sigma"];
const TIMES: [&str; 6] = ["mean", "value", "median", "scale", "low", "high"];

/// A value that `--set` can change.
#[derive(Clone, Debug)]
pub struct Setting {
    /// Its path, as `--set` takes it.
    pub path: String,
    /// Its value as it was written; a range is given by its central value.
    pub value: String,
    /// The protocol that it belongs to.
    pub protocol: Option<String>,
    kind: Kind,
    /// The value with its ranges, if it has any.
    uncertain: Option<Item>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// A length of time.
    Time,
    /// A distribution of times.
    Distribution,
    /// A number with a unit behind it, or none: a probability, a rate, an amount.
    Quantity,
    /// A whole number.
    Count(i64),
    /// True or false.
    Flag(bool),
    /// A text. Only its reader knows whether it is one of a few words.
    Text,
}

impl Setting {
    /// Whether it can be scaled by any factor.
    pub fn is_continuous(&self) -> bool {
        matches!(self.kind, Kind::Time | Kind::Distribution | Kind::Quantity)
    }

    /// The value multiplied by `factor`.
    pub fn scaled(&self, factor: f64) -> Option<String> {
        match self.kind {
            Kind::Time => {
                let seconds = units::duration_s(&self.value).ok()?;
                Some(format!("{}s", seconds * factor))
            }
            Kind::Distribution => Some(format!(
                "{{ dist = \"scaled\", factor = {factor}, of = {} }}",
                self.value
            )),
            Kind::Quantity => {
                let (number, unit) = quantity(&self.value)?;
                Some(format!("{:?}{unit}", number * factor))
            }
            Kind::Count(_) | Kind::Flag(_) | Kind::Text => None,
        }
    }

    /// The value multiplied by `factor`, rounded to three significant digits.
    pub fn written(&self, factor: f64) -> Option<String> {
        match self.kind {
            Kind::Time => Some(short_time(units::duration_s(&self.value).ok()? * factor)),
            Kind::Distribution => distribution(&self.value, factor).or_else(|| self.scaled(factor)),
            Kind::Quantity => {
                let (number, unit) = quantity(&self.value)?;
                Some(format!("{}{unit}", three_digits(number * factor)))
            }
            Kind::Count(_) | Kind::Flag(_) | Kind::Text => None,
        }
    }

    /// The factor by which the value of [`Self::written`] really is larger.
    #[doc(hidden)]
    pub fn written_factor(&self, factor: f64) -> f64 {
        let size = |text: &str| match self.kind {
            Kind::Time => units::duration_s(text).ok(),
            _ => quantity(text).map(|(number, _)| number),
        };
        let ratio = || Some(size(&self.written(factor)?)? / size(&self.value)?);
        ratio().unwrap_or(factor)
    }

    /// Like [`Self::written`] for a value with ranges, which are scaled and keep their draws.
    #[doc(hidden)]
    pub fn scaled_ranges(&self, factor: f64) -> Option<String> {
        self.uncertain
            .as_ref()
            .map(|item| ranges::scaled(item, factor))
    }

    /// Its value, if that may be a probability: a plain number or a percentage, below 1.
    #[doc(hidden)]
    pub fn probability(&self) -> Option<f64> {
        share(&self.value).filter(|share| self.kind == Kind::Quantity && *share < 1.0)
    }

    fn high_probability(&self) -> Option<f64> {
        self.probability().filter(|share| *share > 0.5)
    }

    /// The factor for a finite difference. Downtime follows the complement of a probability near 1,
    /// so that is divided by the `usual` factor instead.
    #[doc(hidden)]
    pub fn step(&self, usual: f64) -> f64 {
        self.high_probability()
            .map_or(usual, |share| (1.0 - (1.0 - share) / usual) / share)
    }

    /// The value that is one [`Self::step`] larger. Its ranges move with it and keep their draws.
    #[doc(hidden)]
    pub fn stepped(&self, usual: f64) -> Option<String> {
        let Some(item) = &self.uncertain else {
            return self.scaled(self.step(usual));
        };
        let closer = self
            .high_probability()
            .and_then(|_| ranges::closer_to_one(item, usual));
        closer.or_else(|| self.scaled_ranges(self.step(usual)))
    }

    /// Whether it contains the range with this label.
    #[doc(hidden)]
    pub fn has_range(&self, label: &str) -> bool {
        let mut ranges = Vec::new();
        self.uncertain
            .clone()
            .is_some_and(|mut item| range::draw(&mut item, "", &|_| 0.0, &mut ranges).is_ok())
            && ranges.iter().any(|range| range.label() == label)
    }

    /// Its mean in seconds, if it is a distribution of times.
    #[doc(hidden)]
    pub fn mean_s(&self, files: &dyn Files) -> Option<f64> {
        let table = document::parse("", &format!("value = {}", self.value)).ok()?;
        Some(
            delay::distribution(table.child("value")?, files)
                .ok()?
                .mean(),
        )
    }

    /// Its value, if that is a whole number.
    pub fn count(&self) -> Option<u64> {
        match self.kind {
            Kind::Count(count) => u64::try_from(count).ok(),
            _ => None,
        }
    }

    /// Its other values; `words` finds the words that would fit in place of a text.
    pub fn others(&self, words: impl FnOnce() -> Vec<String>) -> Vec<String> {
        match self.kind {
            Kind::Flag(set) => vec![(!set).to_string()],
            Kind::Count(count) => [count - 1, count + 1]
                .into_iter()
                .filter(|other| *other >= 0)
                .map(|other| other.to_string())
                .collect(),
            Kind::Text => {
                let mut words = words();
                words.retain(|word| *word != self.value);
                words
            }
            Kind::Time | Kind::Distribution | Kind::Quantity => Vec::new(),
        }
    }
}

fn three_digits(number: f64) -> f64 {
    format!("{number:.2e}").parse().unwrap_or(number)
}

/// A duration in the largest unit in which it is at least 1.
fn short_time(seconds: f64) -> String {
    const USUAL: [&str; 7] = ["y", "d", "h", "min", "s", "ms", "us"];
    let in_unit = |unit: &'static str| Some((seconds / units::unit_s(unit).ok()?, unit));
    let mut sizes = USUAL.into_iter().filter_map(in_unit);
    let largest = sizes.clone().find(|(number, _)| *number >= 1.0);
    let (number, unit) = largest.or(sizes.next_back()).unwrap_or((seconds, "s"));
    format!("{}{unit}", three_digits(number))
}

/// A distribution with its times multiplied by `factor`, if it has only times and shapes.
fn distribution(value: &str, factor: f64) -> Option<String> {
    let mut table: ::toml::Table = ::toml::from_str(&format!("value = {value}")).ok()?;
    let ::toml::Value::Table(mut fields) = table.remove("value")? else {
        return None;
    };
    for (key, value) in &mut fields {
        if TIMES.contains(&key.as_str()) {
            let seconds = units::mean_s(value.as_str()?).ok()?;
            *value = ::toml::Value::String(short_time(seconds * factor));
        } else if !SHAPES.contains(&key.as_str()) {
            return None;
        }
    }
    Some(::toml::Value::Table(fields).to_string())
}

/// The number with which a text begins, and the unit that follows it.
fn quantity(text: &str) -> Option<(f64, &str)> {
    let is_number = |c: char| c.is_ascii_digit() || c == '.' || c == 'e' || c == '-';
    let end = text.find(|c: char| !is_number(c)).unwrap_or(text.len());
    let (number, unit) = text.split_at(end);
    let is_unit = unit.chars().all(|c| c.is_alphabetic() || " %/".contains(c));
    let number: f64 = number.parse().ok()?;
    (is_unit && number > 0.0).then_some((number, unit))
}

/// A plain number or a percentage.
fn share(text: &str) -> Option<f64> {
    match quantity(text)? {
        (number, "") => Some(number),
        (number, "%") => Some(number / 100.0),
        _ => None,
    }
}

/// All settings of a scenario, nodes first, and the parts that `--set` cannot reach.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// The tunable settings.
    pub list: Vec<Setting>,
    /// Parts whose times are left out.
    pub left_out: Vec<String>,
}

/// Collects the tunable settings. `scenario` is the result of reading `text`.
pub fn settings(
    name: &str,
    text: &str,
    context: &ReadContext<'_>,
    scenario: &Scenario,
) -> Result<Settings> {
    let Merged {
        mut item, profile, ..
    } = merged(name, text, context)?;
    if let Some(Value::Table(sections)) = item.at_mut(environment::KEY).map(|env| &mut env.value) {
        let applied = &scenario.environment.applied;
        sections
            .entries
            .retain(|entry| applied.contains(&entry.key.as_str()));
    }
    let reader = Reader::new(&item, "a scenario")?;
    let (mut collected, files) = (Settings::default(), context.files);
    if let Value::Table(table) = &item.value {
        if let Some(nodes) = table.get("node") {
            collected.of_nodes(nodes, &profile, files);
        }
        let parts = table.entries.iter();
        let is_part = |part: &&Entry| {
            let is_group = matches!(part.item.value, Value::Table(_) | Value::Array(_));
            is_group && !SKIPPED_KEYS.contains(&part.key.as_str())
        };
        for part in parts.filter(is_part) {
            collected.walk(&part.key, &part.item, None, files);
        }
    }
    // Another kind of fault or of component is no variation of this one.
    let is_excluded = |path: &str| {
        path.starts_with("gray_failure.") && path.ends_with(".do")
            || path.starts_with("component.")
                && (path.ends_with(".kind") || path.ends_with(".price"))
    };
    collected.list.retain(|setting| !is_excluded(&setting.path));
    for protocol in &scenario.protocols {
        // The instance that follows a service's path has no table under `protocol`.
        let service = scenario
            .services
            .iter()
            .find(|service| instance_name(&service.name) == protocol.name);
        let table = format!("protocol.{}", protocol.name);
        let of_clients = service
            .filter(|_| item.at(&table).is_none())
            .map(|service| format!("service.{}.{CLIENTS}", service.name));
        for (key, parameter) in protocol.parameters.iter() {
            let under = |table: &str| format!("{table}.{key}");
            let path = match &of_clients {
                Some(_) if key == crate::scenario::path::KEY => continue,
                Some(clients) => under(clients),
                None => under(&table),
            };
            // A protocol holds central values; the document still has the ranges.
            let shared = of_clients.as_ref().and_then(|_| item.at(&under(CLIENTS)));
            let value = item
                .at(&path)
                .or(shared)
                .filter(|written| range::occurs_in(written));
            let value = value.unwrap_or(&parameter.item);
            // The short form, where it means nothing else.
            let is_short = of_clients.is_none() && reader.item(&protocol.name).is_none();
            let path = if is_short {
                under(&protocol.name)
            } else {
                path
            };
            collected.walk(&path, value, Some(&protocol.name), files);
            // A version such as 10.11 only looks like a number.
            if key == RELEASE
                && let Some(version) = collected.list.last_mut().filter(|last| last.path == path)
            {
                version.kind = Kind::Text;
            }
        }
    }
    for part in OF_PROFILE {
        if profile.top(part).is_some() {
            let name = profile.name.as_deref().unwrap_or_default();
            collected
                .left_out
                .push(format!("[{part}] of the profile {name}"));
        }
    }
    Ok(collected)
}

/// The numbers of `[load]` and of all demands. `load.scale` is among them even if it is not written.
pub fn of_load(document: &Item, scenario: &Scenario, files: &dyn Files) -> Vec<Setting> {
    let mut collected = Settings::default();
    let demands = scenario
        .behaviours()
        .map(|(name, _)| format!("service.{name}.demand"));
    for path in demands.chain(["load".to_owned()]) {
        if let Some(item) = document.at(&path) {
            collected.walk(&path, item, None, files);
        }
    }
    if document.at(LOAD_SCALE).is_none() {
        collected.list.push(Setting {
            path: LOAD_SCALE.to_owned(),
            value: "1.0".to_owned(),
            protocol: None,
            kind: Kind::Quantity,
            uncertain: None,
        });
    }
    for setting in &mut collected.list {
        let is_whole = INTEGER_KEYS
            .iter()
            .any(|key| setting.path.ends_with(&format!(".{key}")));
        if setting.count().is_some_and(|count| count > 0) && !is_whole {
            (setting.value, setting.kind) = (format!("{}.0", setting.value), Kind::Quantity);
        }
    }
    collected.list
}

/// The merged document, with the profile's repair time in each node that uses it, if it has a range.
pub(crate) fn with_uncertain_repairs(
    name: &str,
    text: &str,
    context: &ReadContext<'_>,
) -> Result<Item> {
    let Merged {
        mut item, profile, ..
    } = merged(name, text, context)?;
    let repair = profile.node_default("repair");
    if let Some(repair) = repair.filter(|repair| range::occurs_in(repair))
        && let Some(Value::Array(groups)) = item.at_mut("node").map(|list| &mut list.value)
    {
        for group in groups.iter_mut().filter(|group| !vm_tables::is_vm(group)) {
            if let Value::Table(table) = &mut group.value
                && table.get("repair").is_none()
            {
                table
                    .entries
                    .push(Entry::generated("repair", repair.clone()));
            }
        }
    }
    Ok(item)
}

impl Settings {
    /// Adds the settings that servers inherit from the profile. VMs inherit none.
    fn of_nodes(&mut self, nodes: &Item, profile: &Profile, files: &dyn Files) {
        let Value::Array(groups) = &nodes.value else {
            return;
        };
        for group in groups.iter().filter(|group| !vm_tables::is_vm(group)) {
            let (Some(name), Value::Table(table)) = (group.name(), &group.value) else {
                continue;
            };
            for key in OF_NODES.into_iter().filter(|key| table.get(key).is_none()) {
                if let Some(item) = profile.node_default(key) {
                    self.walk(&format!("node.{name}.{key}"), item, None, files);
                }
            }
        }
    }

    fn walk(&mut self, path: &str, item: &Item, protocol: Option<&str>, files: &dyn Files) {
        let is_value = range::is_range(item) || item.child("dist").is_some();
        let uncertain = (is_value && range::occurs_in(item)).then_some(item);
        let key = path.rsplit('.').next().unwrap_or(path);
        let central = uncertain.map(|item| ranges::central(item, key, files));
        let item = central.as_ref().unwrap_or(item);
        let mut add = |value: String, kind| {
            self.list.push(Setting {
                path: path.to_owned(),
                value,
                protocol: protocol.map(str::to_owned),
                kind,
                uncertain: uncertain.cloned(),
            });
        };
        match &item.value {
            Value::Text(text) if units::duration_s(text).is_ok_and(|seconds| seconds > 0.0) => {
                add(text.clone(), Kind::Time);
            }
            Value::Text(text) if quantity(text).is_some() => add(text.clone(), Kind::Quantity),
            Value::Text(text) => add(text.clone(), Kind::Text),
            Value::Float(number) if *number > 0.0 => {
                add(format!("{number:?}"), Kind::Quantity);
            }
            Value::Integer(count) => add(count.to_string(), Kind::Count(*count)),
            Value::Boolean(set) => add(set.to_string(), Kind::Flag(*set)),
            Value::Table(table) if table.get("dist").is_some() => {
                add(item.toml(), Kind::Distribution);
            }
            Value::Table(table) => {
                let is_setting = |entry: &&Entry| entry.key != "name" && !entry.key.contains('.');
                for entry in table.entries.iter().filter(is_setting) {
                    self.walk(
                        &format!("{path}.{}", entry.key),
                        &entry.item,
                        protocol,
                        files,
                    );
                }
            }
            Value::Array(items) => {
                for item in items.iter().filter(|item| !range::is_range(item)) {
                    if let Some(name) = item.name().filter(|name| !name.contains('.')) {
                        self.walk(&format!("{path}.{name}"), item, protocol, files);
                    }
                }
            }
            Value::Float(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{NoFiles, read};

    const TEXT: &str = r#"
        schema = 1
        name = "small"
        profile = "textbook-99"
        [run]
        horizon = "1y"
        [[node]]
        name = "server"
        count = 2
        boot = "60s"
        [process.web]
        start = "2s"
        failure = { dist = "uniform", low = "1h", high = "10h" }
        enabled = true
        [service.web]
        up = "any(proc.web)"
    "#;

    #[test]
    fn quantities_have_a_number_and_a_unit() {
        assert_eq!(quantity("125MB"), Some((125.0, "MB")));
        assert_eq!(quantity("5%"), Some((5.0, "%")));
        assert_eq!(quantity("20 / h"), Some((20.0, " / h")));
        assert_eq!(quantity("0.5"), Some((0.5, "")));
        for none in ["0MB", "server1", "192.0.2.1", "3-node", "any(node.up)"] {
            assert_eq!(quantity(none), None, "{none}");
        }
    }

    #[test]
    fn scaled_values_are_rounded_for_display() {
        let written = |value: &str, kind, factor| {
            let setting = Setting {
                path: String::new(),
                value: value.to_owned(),
                protocol: None,
                kind,
                uncertain: None,
            };
            setting.written(factor).expect("a value")
        };
        assert_eq!(written("4h", Kind::Time, 0.3333), "1.33h");
        assert_eq!(written("1s", Kind::Time, 0.01), "10ms");
        assert_eq!(written("5%", Kind::Quantity, 0.5), "2.5%");
        let lognormal = "{ dist = \"lognormal\", mean = \"2h\", sigma = 1.5 }";
        let shorter = written(lognormal, Kind::Distribution, 0.25);
        assert!(shorter.contains("mean = \"30min\"") && shorter.contains("sigma = 1.5"));
        let recorded = "{ dist = \"empirical\", file = \"repairs.csv\" }";
        assert!(written(recorded, Kind::Distribution, 0.5).contains("factor = 0.5"));
    }

    #[test]
    fn a_vm_has_no_settings_from_the_profile() {
        let hosts = TEXT.replace("enabled = true", "on = 'server'");
        let text =
            format!("{hosts}\n[[node]]\nname = 'vm'\nhosts = 'server'\nrestart_after = '2min'");
        let context = ReadContext {
            files: &NoFiles,
            catalogue: &[],
            profile: None,
            overrides: &[],
        };
        let scenario = read::scenario("vm.toml", &text, &context).unwrap();
        let list = settings("vm.toml", &text, &context, &scenario)
            .unwrap()
            .list;
        let has = |path| list.iter().any(|setting| setting.path == path);
        assert!(has("node.server.failure") && has("node.vm.restart_after"));
        assert!(!has("node.vm.failure") && !has("node.vm.repair"));
    }

    #[test]
    fn every_setting_can_be_overridden_and_read_again() {
        let read = |set: &[(String, String)]| {
            let context = ReadContext {
                files: &NoFiles,
                catalogue: &[],
                profile: None,
                overrides: set,
            };
            let scenario = read::scenario("small.toml", TEXT, &context)?;
            let collected = settings("small.toml", TEXT, &context, &scenario)?;
            Result::Ok((scenario, collected))
        };
        let (plain, collected) = read(&[]).expect("read");
        let paths: Vec<&str> = collected
            .list
            .iter()
            .map(|setting| setting.path.as_str())
            .collect();
        assert_eq!(
            paths,
            [
                "node.server.failure",
                "node.server.repair",
                "node.server.count",
                "node.server.boot",
                "process.web.start",
                "process.web.failure",
                "process.web.enabled",
            ]
        );
        for setting in &collected.list {
            let to = if setting.is_continuous() {
                setting.scaled(1.25).expect("a time")
            } else {
                setting.others(Vec::new).remove(0)
            };
            let (turned, _) = read(&[(setting.path.clone(), to)]).expect(&setting.path);
            if setting.path == "node.server.count" {
                assert_eq!(turned.nodes.len(), 1);
                continue;
            }
            let means = |scenario: &Scenario| {
                let (node, web) = (&scenario.nodes[0], &scenario.processes[0]);
                let times = [
                    &node.failure,
                    &node.repair,
                    &node.boot,
                    &web.start,
                    &web.failure,
                ];
                (times.map(|time| time.mean()), web.enabled)
            };
            let (before, after) = (means(&plain), means(&turned));
            let ratios: Vec<f64> = before.0.iter().zip(after.0).map(|(a, b)| b / a).collect();
            let changed = ratios.iter().filter(|ratio| **ratio != 1.0);
            if setting.is_continuous() {
                let changed: Vec<&f64> = changed.collect();
                assert_eq!(changed.len(), 1, "{}", setting.path);
                assert!((changed[0] - 1.25).abs() < 1e-9, "{}", setting.path);
            } else {
                assert_ne!(before.1, after.1);
            }
        }
    }
}
