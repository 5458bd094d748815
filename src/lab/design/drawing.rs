//! The responses to `design` and `edit`: what to draw, and which edits are possible.

use super::cost::Cost;
use super::edit::{self, Edit};
use super::layout::Layout;
use super::{amounts, architecture, fields, localise, sliders, witness};
use crate::api::Design;
use crate::api::draft::Draft;
use crate::lab::diagnostics;
use crate::lab::failed::Failed;
use crate::lab::language::Language;
use crate::lab::loaded::LoadedCluster;
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::scenario::meaning;
use quorate_core::scenario::study::axis::DOWNTIME_COST;
use quorate_runner::sandbox::rounding::rounded;
use serde_json::{Value, json};

pub(crate) fn describe(loaded: &LoadedCluster, language: &Language) -> Result<Value, Failed> {
    edit::check(loaded.design())?;
    drawing(loaded.design(), &[], language)
}

pub(crate) fn describe_edited(
    loaded: &LoadedCluster,
    edit: &Edit,
    language: &Language,
) -> Result<Value, Failed> {
    let (design, changes) = edit.apply(loaded.design(), language)?;
    drawing(&design, &changes, language)
}

fn drawing(design: &Design, changes: &[Diagnostic], language: &Language) -> Result<Value, Failed> {
    let (layout, draft) = (Layout::of(design)?, Draft::new(design.text())?);
    let scenario = layout.scenario;
    let witnesses = witness::all(&layout);
    let offer = |(edit, label): (Edit, Diagnostic)| {
        let why_not = edit
            .write(&layout, &mut draft.clone())
            .err()
            .map(|why| localise(&why, language));
        json!({ "edit": edit, "label": localise(&label, language), "why_not": why_not })
    };
    let removal = |edit, name: &str| offer((edit, message("board-remove").value("name", name)));
    let machines = scenario.nodes.iter().enumerate().map(|(index, node)| {
        let name = &node.name;
        let group = layout.group_of(name).ok().filter(|group| group.is_numbered);
        let host = scenario.vms.homes.get(index).filter(|host| **host != index);
        let processes = scenario
            .declared_processes()
            .iter()
            .filter(|process| process.nodes.contains(&index));
        json!({
            "name": name,
            "group": group.map(|group| &group.name),
            "witness": witnesses.contains(name),
            "site": layout.site_of(name).map(|site| &site.name),
            "host": host.map(|host| &scenario.nodes[*host].name),
            "processes": processes.map(|process| process.name.as_str()).collect::<Value>(),
            "remove": removal(Edit::RemoveMachine { machine: name.clone() }, name),
        })
    });
    let sites = layout.sites.iter().map(|site| {
        let remove = removal(
            Edit::RemoveSite {
                site: site.name.clone(),
            },
            &site.name,
        );
        json!({ "name": site.name, "machines": site.machines, "remove": remove })
    });
    let dependencies = scenario.dependencies.iter().filter(|part| !part.is_data);
    let sliders = sliders::all(&layout).into_iter().map(|slider| {
        let [min, max] = slider.range().map(rounded);
        json!({
            "id": slider.id, "section": slider.section,
            "label": localise(&slider.label, language), "help": localise(&slider.help, language),
            "value": rounded(slider.value), "min": min, "max": max,
        })
    });
    // Tells the page that an edit has changed only the price, so that the figures still hold.
    let mut unpriced = draft.clone();
    unpriced.unset(DOWNTIME_COST);
    Ok(json!({
        "name": design.source().name(),
        "title": design.scenario().name,
        "text": design.text(),
        "machines": machines.collect::<Value>(),
        "sites": sites.collect::<Value>(),
        "dependencies": dependencies.map(|part| part.name.as_str()).collect::<Value>(),
        "offers": toolbar(&layout, &witnesses).into_iter().map(offer).collect::<Value>(),
        "architecture": architecture::describe(&layout, language)?,
        "profile": fields::profile(&layout),
        "fields": fields::all(&layout),
        "sliders": sliders.collect::<Value>(),
        "amounts": amounts::all(&layout),
        "unpriced": format!("{:016x}", meaning::of_text(&unpriced.text())),
        "cost": Cost::of(scenario)?.json(language),
        "changes": changes.iter().map(|change| localise(change, language)).collect::<Value>(),
        "diagnostics": diagnostics::with_texts(design.diagnostics()),
    }))
}

/// The edits that concern no single machine or site, with their labels.
fn toolbar(layout: &Layout, witnesses: &[String]) -> Vec<(Edit, Diagnostic)> {
    let mut groups: Vec<_> = layout.groups.iter().collect();
    groups.retain(|group| {
        group.is_numbered && !group.machines.iter().any(|name| witnesses.contains(name))
    });
    if groups.is_empty() {
        // Its refusal says how to make the design resizable.
        groups.extend(layout.groups.first());
    }
    let mut edits = Vec::new();
    for group in &groups {
        let label = match groups.len() {
            1 => message("board-add-machine"),
            _ => message("board-add-to-group").value("name", &group.name),
        };
        let group = Some(group.name.clone());
        edits.push((Edit::AddMachine { group, site: None }, label));
    }
    edits.push(match witnesses {
        [] => (
            Edit::AddWitness { site: None },
            message("board-add-witness"),
        ),
        _ => (Edit::RemoveWitness, message("board-remove-witness")),
    });
    edits.push((Edit::AddSite, message("board-add-site")));
    edits
}
