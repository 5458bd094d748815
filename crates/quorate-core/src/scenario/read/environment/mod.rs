//! `[environment]`: causes of downtime that fit any design, expanded into the parts of a scenario.
//!
//! A profile and a scenario write it in the same words. Each section yields to the scenario's own
//! parts of the same kind. See docs/reference/scenario/profiles.md#operating-environment-environment.

mod conditions;
pub(super) mod gray;
mod infrastructure;
mod planned;
mod response;
mod software;

use super::names::{Names, NodeNames, named_tables};
use super::zones::Layout;
use crate::automaton::Distribution;
use crate::diagnostic::Diagnostic;
use crate::scenario::document::{Entry, Item, Table, Value};
use crate::scenario::error::{Result, ScenarioError};
use crate::scenario::range::{self, Range, Scores};
use crate::scenario::reader::{self, Reader};
use crate::scenario::{Files, Scenario, delay, extend};

pub(super) const KEY: &str = "environment";

/// The spread of a duration that is given by its mean: between that of LANL's repair times (1.4) and
/// that of a fixed procedure.
const SIGMA: f64 = 1.0;

/// Adds one section to the scenario, and returns whether that had any effect.
type Section = fn(&mut Expansion<'_>, &Reader<'_>) -> Result<bool>;

/// `on_call` follows the planned work, because operators leave nodes under maintenance alone.
const SECTIONS: [(&str, Section); 20] = [
    ("crashes", software::crashes),
    ("hangs", software::hangs),
    ("patching", planned::patching),
    ("deploys", planned::deploys),
    ("on_call", response::on_call),
    ("failover", response::failover),
    ("operator_error", response::operator_error),
    ("correlated_failures", infrastructure::correlated_failures),
    ("partitions", infrastructure::partitions),
    ("power", infrastructure::power),
    ("switch", infrastructure::switch),
    ("zones", infrastructure::zones),
    ("region", infrastructure::region),
    ("pauses", gray::pauses),
    ("packet_loss", gray::packet_loss),
    ("one_way_cuts", gray::one_way_cuts),
    ("flapping_links", gray::flapping_links),
    ("slow_disks", gray::slow_disks),
    ("stalled_disks", gray::stalled_disks),
    ("full_disks", gray::full_disks),
];

/// What merging leaves to be settled once it is known which sections apply.
#[derive(Default)]
pub(super) struct Pending {
    /// The sections that the scenario or an override sets.
    own: Vec<String>,
    /// Whether they set the number of zones.
    has_zone_count: bool,
    ranges: Vec<(String, Vec<Range>)>,
}

impl Pending {
    /// Lays the scenario's table over the profile's, and removes the sections that are off.
    pub fn merge(scenario: &mut Item, profile: Option<Entry>, files: &dyn Files) -> Pending {
        let mut pending = Pending::default();
        let Value::Table(top) = &mut scenario.value else {
            return pending;
        };
        let mut merged = Table {
            entries: profile.into_iter().collect(),
        };
        let mut own = Table {
            entries: take(top).into_iter().collect(),
        };
        if let Some(Value::Table(sections)) = own.get(KEY).map(|item| &item.value) {
            let set = sections.entries.iter().filter(|one| !is_flag(one, false));
            pending.own = set.map(|one| one.key.clone()).collect();
        }
        pending.has_zone_count = own
            .get(KEY)
            .is_some_and(|own| own.at("zones.count").is_some());
        keep_inherited(&mut own, &merged);
        extend::lay(&mut merged, &own, files);
        merged.entries.retain(|one| !is_flag(one, false));
        if let Some(Value::Table(sections)) = merged.get_mut(KEY).map(|item| &mut item.value) {
            sections.entries.retain(|one| !is_flag(one, false));
        }
        top.entries.extend(merged.entries);
        pending
    }

    /// Replaces the ranges of each section by their values at `scores`.
    pub fn draw(&mut self, scenario: &mut Item, scores: Scores<'_>) -> Result<()> {
        let Some(Value::Table(sections)) = scenario.at_mut(KEY).map(|item| &mut item.value) else {
            return Ok(());
        };
        for section in &mut sections.entries {
            let mut found = Vec::new();
            range::draw(&mut section.item, &section.key, scores, &mut found)?;
            self.ranges.push((section.key.clone(), found));
        }
        Ok(())
    }

    /// A warning if declared zones take the place of the number that the scenario sets here.
    pub fn unused_zone_count(&self, layout: &Layout) -> Option<Diagnostic> {
        (self.has_zone_count && !layout.uses_count())
            .then(|| Diagnostic::warning("design-zone-count-unused"))
    }

    /// Adds the ranges of the sections that apply, and warns about those set in vain.
    pub fn settle(self, applied: &[&str], ranges: &mut Vec<Range>) -> Vec<Diagnostic> {
        let is_applied = |section: &str| applied.contains(&section);
        let used = self.ranges.into_iter().filter(|(key, _)| is_applied(key));
        for range in used.flat_map(|(_, found)| found) {
            match ranges.iter_mut().find(|known| known.name == range.name) {
                Some(known) => known.is_of_load = false,
                None => ranges.push(range),
            }
        }
        let is_section = |key: &str| SECTIONS.iter().any(|(known, _)| *known == key);
        let unused = (self.own.iter()).filter(|key| is_section(key) && !is_applied(key));
        unused
            .map(|key| Diagnostic::warning("design-environment-unused").value("section", key))
            .collect()
    }
}

/// Removes the `environment` entry of a scenario or a profile.
pub(super) fn take(top: &mut Table) -> Option<Entry> {
    let place = top.entries.iter().position(|entry| entry.key == KEY)?;
    Some(top.entries.remove(place))
}

fn is_flag(entry: &Entry, value: bool) -> bool {
    matches!(entry.item.value, Value::Boolean(flag) if flag == value)
}

/// `true` for the table or a section keeps what is below it, so that a sweep can try both.
pub(super) fn keep_inherited(own: &mut Table, below: &Table) {
    let Some(inherited) = below.get(KEY) else {
        return;
    };
    (own.entries).retain(|one| one.key != KEY || !is_flag(one, true));
    if let Some(Value::Table(sections)) = own.get_mut(KEY).map(|item| &mut item.value) {
        (sections.entries).retain(|one| !is_flag(one, true) || inherited.child(&one.key).is_none());
    }
}

/// A scenario while its environment is added.
struct Expansion<'a> {
    scenario: &'a mut Scenario,
    layout: &'a mut Layout,
    names: &'a mut Names,
    files: &'a dyn Files,
    /// The nodes that the environment applies to, in ascending order.
    nodes: Vec<usize>,
    /// How many components and maintenance tasks the scenario has of its own.
    own_components: usize,
    own_maintenances: usize,
    /// The processes for which the scenario says how often they crash, even if that is never.
    with_own_crashes: Vec<&'a str>,
    /// Whether a `[coverage.NAME]` takes its `works` from `failover`.
    gives_coverage: bool,
}

/// Adds the environment of the document to the scenario that was read from it.
pub(super) fn expand(
    r: &Reader<'_>,
    scenario: &mut Scenario,
    layout: &mut Layout,
    names: &mut Names,
    files: &dyn Files,
) -> Result<()> {
    let Some(item) = r.item(KEY) else {
        return Ok(());
    };
    let t = table(item, "[environment]")?;
    let node_sets = Vec::from_iter(scenario.groups.iter().cloned().chain(layout.node_sets()));
    let places = NodeNames {
        nodes: &scenario.nodes,
        groups: &node_sets,
    };
    let mut nodes = places.resolve(t.item("nodes"))?;
    nodes.sort_unstable();
    let has = |item: &Item, key| item.child(key).is_some();
    let processes = named_tables(r, "process")?.into_iter();
    let crashing = processes.filter(|(.., item)| has(item, "failure"));
    let coverages = named_tables(r, "coverage")?;
    let mut expansion = Expansion {
        with_own_crashes: crashing.map(|(name, ..)| name).collect(),
        gives_coverage: coverages.iter().any(|(.., item)| !has(item, "works")),
        own_components: scenario.components.len(),
        own_maintenances: scenario.maintenances.len(),
        scenario,
        layout,
        names,
        files,
        nodes,
    };
    for (key, section) in SECTIONS {
        let Some(item) = t.item(key) else { continue };
        let s = table(item, &format!("[environment.{key}]"))?;
        if section(&mut expansion, &s)? {
            expansion.scenario.environment.applied.push(key);
        }
        s.finish()?;
    }
    t.finish()
}

fn table<'i>(item: &'i Item, what: &str) -> Result<Reader<'i>> {
    if matches!(item.value, Value::Boolean(true)) {
        let message = format!("the failure profile has no {what} to switch on");
        return Err(ScenarioError::at(&item.origin, message, "no values")
            .help("write its values, or use a profile that has them, such as data-centre"));
    }
    Reader::new(item, what).map_err(|error| error.or_help("to switch it off, write false"))
}

impl Expansion<'_> {
    /// The time between random events: a distribution, or the mean of an exponential one.
    fn interval(&self, t: &Reader<'_>, key: &str) -> Result<Distribution> {
        let item = t.required(key)?;
        match plain_mean(item)? {
            Some(mean) => Ok(Distribution::Exponential { mean }),
            None => delay::interval(item, self.files),
        }
    }

    /// How long something takes: a distribution, or the mean of a lognormal one.
    fn duration(&self, t: &Reader<'_>, key: &str) -> Result<Distribution> {
        let item = t.required(key)?;
        match plain_mean(item)? {
            Some(mean) => Ok(Distribution::Lognormal {
                median: mean * libm::exp(-0.5 * SIGMA * SIGMA),
                sigma: SIGMA,
            }),
            None => delay::distribution(item, self.files),
        }
    }

    /// Its nodes that can fail.
    fn failing_nodes(&self) -> Vec<usize> {
        let fails = |node: &usize| !self.scenario.nodes[*node].failure.is_never();
        self.nodes.iter().copied().filter(fails).collect()
    }

    fn covers(&self, node: usize) -> bool {
        self.nodes.binary_search(&node).is_ok()
    }

    /// Takes a name in the namespace of expressions and random streams.
    fn claim(&mut self, wanted: &str, t: &Reader<'_>) -> Result<String> {
        let name = free_name(wanted, |name| self.names.is_taken(name));
        (self.names).claim(&name, t.origin(), "a part of the environment")?;
        Ok(name)
    }
}

/// The seconds of a plain duration above zero.
fn plain_mean(item: &Item) -> Result<Option<f64>> {
    match &item.value {
        Value::Text(text) if text != "never" => {
            Ok(Some(reader::mean_s(item)?).filter(|s| *s > 0.0))
        }
        _ => Ok(None),
    }
}

/// `wanted`, with a number if the scenario already uses that name.
fn free_name(wanted: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let mut name = wanted.to_owned();
    let mut number = 1;
    while is_taken(&name) {
        number += 1;
        name = format!("{wanted}_{number}");
    }
    name
}
