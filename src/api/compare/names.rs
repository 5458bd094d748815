//! Names designs that stand side by side by what differs between them.

use super::is_one_scenario;
use crate::api::Design;
use quorate_analysis::report::text::numbers::counted;
use quorate_core::scenario::advice::assignments;
use quorate_core::scenario::document::{Item, Value};
use quorate_core::scenario::{Scenario, name_apart};
use quorate_runner::design::inventory::Inventory;
use std::collections::BTreeSet;

/// Limits on the number of parts in a label, and on the characters in each, so that names fit into a table.
const MAX_PARTS: usize = 3;
const MAX_PART_CHARS: usize = 40;

/// Extracts the features that may distinguish a design from the others.
type Parts = fn(&Design) -> BTreeSet<String>;

/// The scenarios of the designs under distinct names.
///
/// 1. A variant is named after its compared values, such as `nodes=3`, and also after its scenario if there are
///    several.
/// 2. Designs that still share a name get a label of what differs between them, such as `(3 nodes, 2 sites)`.
/// 3. Any that remain alike are numbered.
pub(in crate::api) fn named_scenarios(designs: &[Design]) -> Vec<Scenario> {
    let mut scenarios = Vec::from_iter(designs.iter().map(|design| design.scenario().clone()));
    for (scenario, design) in scenarios.iter_mut().zip(designs) {
        if design.varied().is_empty() {
            continue;
        }
        let values = assignments(design.varied());
        let name = (!is_one_scenario(designs)).then(|| scenario.name.clone());
        scenario.name = Vec::from_iter(name.into_iter().chain(values)).join(" ");
    }

    let mut labels: Vec<Vec<String>> = vec![Vec::new(); designs.len()];
    let have_same_name = |a: usize, b: usize| scenarios[a].name == scenarios[b].name;
    // A user who picks a design has to provide both its machines and its sites. So each is named wherever it
    // differs, even if the other alone would tell the designs apart.
    extend_labels(&mut labels, designs, machines, have_same_name);
    extend_labels(&mut labels, designs, sites, have_same_name);
    // Settings are long, so they are named only between designs that are still alike.
    let so_far = labels.clone();
    extend_labels(&mut labels, designs, settings, |a, b| {
        have_same_name(a, b) && so_far[a] == so_far[b]
    });

    for (scenario, label) in scenarios.iter_mut().zip(labels) {
        if !label.is_empty() {
            scenario.name = format!("{} ({})", scenario.name, label.join(", "));
        }
    }
    name_apart(scenarios.iter_mut());
    scenarios
}

/// Adds to the label of each design those of its `parts` that a design which is alike lacks. `are_alike` takes two
/// indices.
fn extend_labels(
    labels: &mut [Vec<String>],
    designs: &[Design],
    parts: Parts,
    are_alike: impl Fn(usize, usize) -> bool,
) {
    let all = Vec::from_iter(designs.iter().map(parts));
    for (index, label) in labels.iter_mut().enumerate() {
        let alike = Vec::from_iter((0..designs.len()).filter(|other| are_alike(*other, index)));
        let differs = |part: &&String| !alike.iter().all(|other| all[*other].contains(*part));
        let distinct = all[index]
            .iter()
            .filter(differs)
            .filter(|part| part.chars().count() <= MAX_PART_CHARS);
        label.extend(distinct.take(MAX_PARTS - label.len()).cloned());
    }
}

/// The machines of a design, such as `2 nodes + witness`.
fn machines(design: &Design) -> BTreeSet<String> {
    let (servers, witnesses) = Inventory::of(design.scenario()).servers_and_witnesses();
    let servers = counted(servers, "node");
    BTreeSet::from([match witnesses {
        0 => servers,
        1 => format!("{servers} + witness"),
        _ => format!("{servers} + {witnesses} witnesses"),
    }])
}

/// The number of its sites (availability zones), if it has any.
fn sites(design: &Design) -> BTreeSet<String> {
    let count = design.scenario().zones().len();
    BTreeSet::from_iter((count > 0).then(|| counted(count, "site")))
}

/// Each value in its scenario as `PATH=VALUE`, but for the description, which is prose.
fn settings(design: &Design) -> BTreeSet<String> {
    let mut all = BTreeSet::new();
    if let Ok(document) = design.variant().document() {
        add_leaves(&document, "", &mut all);
    }
    all.retain(|setting| !setting.starts_with("description="));
    all
}

/// Adds each value under `item` as `PATH=VALUE`. The items of an array have paths only if all have names; otherwise
/// the array is one value.
fn add_leaves(item: &Item, path: &str, all: &mut BTreeSet<String>) {
    let children: Option<Vec<(&str, &Item)>> = match &item.value {
        Value::Table(table) => Some(
            table
                .entries
                .iter()
                .map(|entry| (&*entry.key, &entry.item))
                .collect(),
        ),
        Value::Array(items) => items
            .iter()
            .map(|item| Some((item.name()?, item)))
            .collect(),
        _ => None,
    };
    let Some(children) = children else {
        all.insert(format!("{path}={}", item.toml().trim_matches('"')));
        return;
    };
    for (key, child) in children {
        add_leaves(child, format!("{path}.{key}").trim_start_matches('.'), all);
    }
}
