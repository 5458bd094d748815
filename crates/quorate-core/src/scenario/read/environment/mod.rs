//! `[environment]`: causes of downtime that fit any design, expanded into the parts of a scenario.
//!
//! A profile and a scenario write it in the same words. The scenario's own tables add to a section
//! or replace it. See docs/reference/scenario/profiles.md#operating-environment.

pub(super) mod conditions;
pub(super) mod gray;
mod hosted;
mod infrastructure;
mod planned;
mod response;
mod roles;
mod software;

use super::names::{Names, NodeNames, free_name, named_tables};
use super::overlap::Overlaps;
use super::zones::Layout;
use crate::automaton::Distribution;
use crate::diagnostic::Diagnostic;
use crate::scenario::document::{Entry, Item, Table, Value};
use crate::scenario::error::Result;
use crate::scenario::range::{self, Range, Scores};
use crate::scenario::rate_sources::{EnvironmentRates, RateBasis};
use crate::scenario::reader::{self, Reader};
use crate::scenario::{Files, Scenario, delay, extend};
use crate::sort::Sort;
use roles::Usage;

pub(super) const KEY: &str = "environment";

/// The spread of a duration that is given by its mean: between that of LANL's repair times (1.4) and
/// that of a fixed procedure.
const SIGMA: f64 = 1.0;

/// Adds one section to the scenario, and returns whether that had any effect.
type Section = fn(&mut Expansion<'_>, &Reader<'_>) -> Result<bool>;

/// `on_call` follows the planned work, because operators leave nodes under maintenance alone.
const SECTIONS: [(&str, Section); 23] = [
    ("crashes", software::crashes),
    ("hangs", software::hangs),
    ("patching", planned::patching),
    ("deploys", planned::deploys),
    ("upgrades", planned::upgrades),
    ("on_call", response::on_call),
    ("failover", response::failover),
    ("operator_error", response::operator_error),
    ("correlated_failures", infrastructure::correlated_failures),
    ("partitions", infrastructure::partitions),
    ("power", infrastructure::power),
    ("switch", infrastructure::switch),
    ("zones", infrastructure::zones),
    ("region", infrastructure::region),
    ("site_links", infrastructure::site_links),
    ("arp_cache", infrastructure::arp_cache),
    ("pauses", gray::pauses),
    ("packet_loss", gray::packet_loss),
    ("one_way_cuts", gray::one_way_cuts),
    ("flapping_links", gray::flapping_links),
    ("slow_disks", gray::slow_disks),
    ("stalled_disks", gray::stalled_disks),
    ("full_disks", gray::full_disks),
];

/// The keys that say how often the events of a section occur, and the mishaps of its maintenance.
const RATES: [&str; 5] = ["mtbf", "every", "share", "works", "probability"];
const MAINTENANCE_ERRORS: [&str; 2] = ["bad.probability", "wrong_node"];

/// The sections that apply to software.
const OF_SOFTWARE: [&str; 4] = ["crashes", "hangs", "deploys", "upgrades"];

/// What is kept from merging until it is known which sections apply.
#[derive(Default)]
pub(super) struct Pending {
    /// The sections that the scenario or an override sets.
    stated_sections: Vec<String>,
    /// Whether they set the number of zones.
    has_zone_count: bool,
    /// The ranges of each section.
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
        let mut stated = Table {
            entries: top.take(KEY).into_iter().collect(),
        };
        if let Some(Value::Table(sections)) = stated.get(KEY).map(|item| &item.value) {
            let set = sections
                .entries
                .iter()
                .filter(|entry| !is_flag(entry, false));
            pending.stated_sections = set.map(|entry| entry.key.clone()).collect();
        }
        pending.has_zone_count = stated
            .get(KEY)
            .is_some_and(|stated| stated.at("zones.count").is_some());
        keep_inherited(&mut stated, &merged);
        extend::merge_tables(&mut merged, &stated, files);
        merged.entries.retain(|entry| !is_flag(entry, false));
        if let Some(Value::Table(sections)) = merged.get_mut(KEY).map(|item| &mut item.value) {
            sections.entries.retain(|entry| !is_flag(entry, false));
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
            let mut drawn = Vec::new();
            range::draw(&mut section.item, &section.key, scores, &mut drawn)?;
            self.ranges.push((section.key.clone(), drawn));
        }
        Ok(())
    }

    /// A warning if declared zones take the place of the number that the scenario sets here.
    pub fn unused_zone_count(&self, layout: &Layout) -> Option<Diagnostic> {
        (self.has_zone_count && !layout.uses_count())
            .then(|| Diagnostic::warning("design-zone-count-unused"))
    }

    /// Adds the ranges of the sections that apply, and warns about stated sections that do not.
    pub fn finish(self, scenario: &mut Scenario, ranges: &mut Vec<Range>) -> Vec<Diagnostic> {
        let environment = &mut scenario.environment;
        // In a design with one node to each zone, no burst is left.
        if scenario.shocks.is_empty() {
            environment
                .applied
                .retain(|key| *key != "correlated_failures");
        }
        let is_applied = |section: &str| environment.applied.contains(&section);
        let is_given = |section: &str| self.ranges.iter().any(|(key, _)| key == section);
        let sections = SECTIONS.into_iter().map(|(key, _)| key);
        environment.skipped = sections
            .filter(|key| is_given(key) && !is_applied(key))
            .collect();
        let used = self.ranges.into_iter().filter(|(key, _)| is_applied(key));
        for range in used.flat_map(|(_, drawn)| drawn) {
            match ranges.iter_mut().find(|seen| seen.name == range.name) {
                Some(seen) => seen.is_of_load = false,
                None => ranges.push(range),
            }
        }
        let is_section = |key: &str| SECTIONS.iter().any(|(name, _)| *name == key);
        let unused = self
            .stated_sections
            .iter()
            .filter(|key| is_section(key) && !is_applied(key));
        unused
            .map(|key| Diagnostic::warning("design-environment-unused").value("section", key))
            .collect()
    }
}

fn is_flag(entry: &Entry, value: bool) -> bool {
    matches!(entry.item.value, Value::Boolean(flag) if flag == value)
}

/// `true` for the table or a section keeps what is below it, so that a sweep can try both.
pub(super) fn keep_inherited(stated: &mut Table, below: &Table) {
    let Some(inherited) = below.get(KEY) else {
        return;
    };
    stated
        .entries
        .retain(|entry| entry.key != KEY || !is_flag(entry, true));
    if let Some(Value::Table(sections)) = stated.get_mut(KEY).map(|item| &mut item.value) {
        sections
            .entries
            .retain(|entry| !is_flag(entry, true) || inherited.child(&entry.key).is_none());
    }
}

/// A scenario while its environment is added.
struct Expansion<'a> {
    scenario: &'a mut Scenario,
    layout: &'a mut Layout,
    names: &'a mut Names,
    overlaps: &'a mut Overlaps,
    files: &'a dyn Files,
    usage: Usage,
    /// The nodes that the environment applies to, in ascending order.
    nodes: Vec<usize>,
    /// How many components and maintenance tasks the scenario has of its own.
    own_components: usize,
    own_maintenances: usize,
    /// The processes for which the scenario says how often they crash, even if that is never.
    with_own_crashes: Vec<String>,
    /// Whether a `[coverage.NAME]` takes its `works` from `failover`.
    gives_coverage: bool,
}

/// Adds the environment of `document` to the scenario that was read from it.
/// Returns the warnings about software that it leaves alone.
pub(super) fn expand(
    reader: &Reader<'_>,
    document: &Item,
    scenario: &mut Scenario,
    layout: &mut Layout,
    names: &mut Names,
    overlaps: &mut Overlaps,
    files: &dyn Files,
) -> Result<Vec<Diagnostic>> {
    let usage = Usage::of(scenario, document)?;
    let Some(item) = reader.item(KEY) else {
        return Ok(Vec::new());
    };
    let sections = table(item, "[environment]")?;
    let node_sets = Vec::from_iter(scenario.groups.iter().cloned().chain(layout.node_sets()));
    let resolver = NodeNames {
        nodes: &scenario.nodes,
        groups: &node_sets,
    };
    let mut nodes = resolver.resolve(sections.item("nodes"))?;
    nodes.order();
    if !scenario.has_nodes {
        nodes.clear();
    }
    if sections.flag_if_any("needs_software")?.unwrap_or(false) && usage.is_bare() {
        return Ok(Vec::new());
    }
    let has = |item: &Item, key| item.child(key).is_some();
    let processes = named_tables(reader, "process")?.into_iter();
    let crashing = processes.filter(|(.., item)| has(item, "failure"));
    let coverages = named_tables(reader, "coverage")?;
    let mut expansion = Expansion {
        with_own_crashes: crashing.map(|(name, ..)| name.to_owned()).collect(),
        gives_coverage: coverages.iter().any(|(.., item)| !has(item, "works")),
        own_components: scenario.components.len(),
        own_maintenances: scenario.maintenances.len(),
        scenario,
        layout,
        names,
        overlaps,
        files,
        usage,
        nodes,
    };
    let mut warnings = Vec::new();
    if OF_SOFTWARE.iter().any(|key| has(item, key)) {
        warnings.extend(expansion.add_hosted()?);
        warnings.extend(expansion.unused_warning());
    }
    expansion.record_roles();
    let zones = expansion.layout.rated_zones().map(|zone| zone.name.clone());
    let own_coverages = coverages.iter().filter(|(.., item)| has(item, "works"));
    let mut rates = EnvironmentRates {
        with_stated_rate: zones
            .chain(own_coverages.map(|(name, ..)| (*name).to_owned()))
            .chain(expansion.with_own_crashes.iter().cloned())
            .collect(),
        ..EnvironmentRates::default()
    };
    rates.note_added(expansion.scenario, "");
    for (key, section) in SECTIONS {
        let Some(item) = sections.item(key) else {
            continue;
        };
        let fields = table(item, &format!("[environment.{key}]"))?;
        if section(&mut expansion, &fields)? {
            expansion.scenario.environment.applied.push(key);
            let basis = |paths: &[&str]| {
                let rate = paths.iter().find_map(|path| item.at(path))?;
                Some((key, RateBasis::of(key, &rate.origin)))
            };
            rates.sections.extend(basis(&RATES));
            rates.mishaps.extend(basis(&MAINTENANCE_ERRORS));
            rates.note_added(expansion.scenario, key);
        }
        fields.finish()?;
    }
    scenario.environment.rates = rates;
    sections.finish()?;
    Ok(warnings)
}

fn table<'i>(item: &'i Item, what: &str) -> Result<Reader<'i>> {
    if matches!(item.value, Value::Boolean(true)) {
        let message = format!("the failure profile has no {what} to switch on");
        return Err(item
            .error(message, "no values")
            .help("write its values, or use a profile that has them, such as data-centre"));
    }
    Reader::new(item, what).map_err(|error| error.or_help("to switch it off, write false"))
}

impl Expansion<'_> {
    /// The time between random events: a distribution, or the mean of an exponential one.
    fn interval(&self, table: &Reader<'_>, key: &str) -> Result<Distribution> {
        let item = table.required(key)?;
        match plain_mean(item)? {
            Some(mean) => Ok(Distribution::Exponential { mean }),
            None => delay::interval(item, self.files),
        }
    }

    /// How long something takes: a distribution, or the mean of a lognormal one.
    fn duration(&self, table: &Reader<'_>, key: &str) -> Result<Distribution> {
        let item = table.required(key)?;
        match plain_mean(item)? {
            Some(mean) => Ok(Distribution::Lognormal {
                median: mean * libm::exp(-0.5 * SIGMA * SIGMA),
                sigma: SIGMA,
            }),
            None => delay::distribution(item, self.files),
        }
    }

    /// Its nodes that are not VMs.
    fn servers(&self) -> Vec<usize> {
        let machines = self.scenario.machines();
        Vec::from_iter(self.nodes.iter().copied().filter(|node| *node < machines))
    }

    /// Its physical nodes that can fail.
    fn failing_nodes(&self) -> Vec<usize> {
        let fails = |node: &usize| !self.scenario.nodes[*node].failure.is_never();
        self.servers().into_iter().filter(fails).collect()
    }

    fn covers(&self, node: usize) -> bool {
        self.nodes.binary_search(&node).is_ok()
    }

    /// Takes a name in the namespace of expressions and random streams.
    fn claim(&mut self, wanted: &str, table: &Reader<'_>) -> Result<String> {
        let name = free_name(wanted, |name| self.names.is_taken(name));
        self.names
            .claim(&name, table.origin(), "a part of the environment")?;
        Ok(name)
    }
}

/// The seconds of a plain duration above zero.
fn plain_mean(item: &Item) -> Result<Option<f64>> {
    match &item.value {
        Value::Text(text) if text != "never" => {
            Ok(Some(reader::mean_s(item)?).filter(|mean| *mean > 0.0))
        }
        _ => Ok(None),
    }
}
