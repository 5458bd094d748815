//! The tiers of a design in request order, and the parts that could take their places.

use super::edit::Edit;
use super::layout::{Layout, names};
use super::{localise, tiers};
use crate::lab::devices;
use crate::lab::failed::Failed;
use crate::lab::language::Language;
use quorate_core::data::parts::{self, Tier};
use quorate_core::scenario::stack::Stack;
use quorate_core::scenario::{Scenario, expression};
use quorate_runner::sandbox::load;
use quorate_runner::sandbox::rounding::rounded;
use serde_json::{Value, json};

struct Row {
    label: String,
    tier: Option<Tier>,
    nodes: Vec<usize>,
}

pub(super) fn describe(layout: &Layout, language: &Language) -> Result<Value, Failed> {
    let (scenario, stack) = (layout.scenario, tiers::recognise(layout));
    let path = names(layout.of_service("path"));
    let mut rows = match &stack {
        Some(stack) => of_stack(layout, stack, language),
        None => Vec::from_iter(path.iter().filter_map(|step| of_step(scenario, step))),
    };
    let steps = rows.len();
    rows.extend(beside_path(layout, &rows));
    let utilisations = load::at_peak(layout.scenario, layout.design.files())?;
    let rows = rows.iter().enumerate().map(|(index, row)| {
        let loads = row
            .nodes
            .iter()
            .filter_map(|node| utilisations.get(*node).copied());
        let busiest = loads
            .reduce(f64::max)
            .filter(|share| *share > 0.0 && !row.tier.is_some_and(Tier::forwards));
        let machines = row.nodes.iter().map(|node| &scenario.nodes[*node].name);
        json!({
            "label": row.label, "tier": row.tier, "machines": Vec::from_iter(machines),
            "utilisation": busiest.and_then(rounded), "is_step": index < steps,
        })
    });
    Ok(json!({
        "tiers": rows.collect::<Value>(),
        "has_path": steps > 0,
        "limit": scenario.load.limit,
        "stack": stack.map(|stack| json!({ "name": tiers::name(&stack), "is_shared": tiers::is_shared(&stack), "choices": choices(&stack, language) })),
    }))
}

fn nodes_of(layout: &Layout, group: &str) -> Vec<usize> {
    let is_member = |node: &usize| {
        layout
            .group_of(&layout.scenario.nodes[*node].name)
            .is_ok_and(|owner| owner.name == group)
    };
    (0..layout.scenario.nodes.len()).filter(is_member).collect()
}

fn of_stack(layout: &Layout, stack: &Stack, language: &Language) -> Vec<Row> {
    let rows = stack.parts.iter().map(|placed| Row {
        label: placed.part.label.get(language.of_texts()).to_owned(),
        tier: Some(placed.part.tier),
        nodes: match placed.part.process() {
            Some(_) => nodes_of(layout, &placed.group),
            None => Vec::new(),
        },
    });
    rows.collect()
}

/// A step of any other path is drawn on the nodes of the process or protocol that it names first.
fn of_step(scenario: &Scenario, step: &str) -> Option<Row> {
    let signal = &step[expression::words(step).next()?];
    let name = tiers::owner(signal);
    let nodes = if signal.starts_with("proc.") {
        let mut processes = scenario.processes.iter();
        &processes.find(|process| process.name == name)?.nodes
    } else {
        let mut protocols = scenario.protocols.iter();
        let owner =
            protocols.find(|spec| spec.name == name || devices::address(spec) == Some(signal));
        &owner?.nodes
    };
    Some(Row {
        label: name.to_owned(),
        tier: None,
        nodes: nodes.clone(),
    })
}

/// The groups that need a row of their own: all without a path, and otherwise the hosts that run no step.
fn beside_path(layout: &Layout, steps: &[Row]) -> Vec<Row> {
    let is_idle_host = |node: &usize| {
        layout.scenario.vms.is_host(*node) && steps.iter().all(|step| !step.nodes.contains(node))
    };
    let rows = layout.groups.iter().map(|group| Row {
        label: group.name.clone(),
        tier: None,
        nodes: nodes_of(layout, &group.name),
    });
    rows.filter(|row| steps.is_empty() || row.nodes.iter().any(is_idle_host))
        .collect()
}

/// For each tier, no part and each of its parts, as edits.
fn choices(stack: &Stack, language: &Language) -> Value {
    let of_tier = |tier: Tier| {
        let chosen = stack
            .parts
            .iter()
            .find(|placed| placed.part.tier == tier)
            .map(|placed| &placed.part.name);
        let parts = parts::all()
            .iter()
            .filter(|part| part.tier == tier)
            .map(Some);
        let options = [None].into_iter().chain(parts).map(|part| {
            let name = part.map(|part| part.name.clone());
            let why_not = tiers::replaced(stack, tier, name.as_deref()).err();
            json!({
                "label": part.map_or("", |part| part.label.get(language.of_texts())),
                "is_chosen": name.as_ref() == chosen,
                "why_not": why_not.map(|why| localise(&why, language)),
                "edit": Edit::SetPart { tier, part: name },
            })
        });
        json!({ "tier": tier, "options": options.collect::<Value>() })
    };
    Tier::ALL.into_iter().map(of_tier).collect()
}
