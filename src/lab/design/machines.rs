//! Adds and removes machines.

use super::layout::{Group, Layout};
use super::{Refusable, sites};
use crate::api::draft::{Draft, not_editable};
use quorate_core::diagnostic::message;
use quorate_core::scenario::document::{Item, Value};
use quorate_core::scenario::{expression, overrides};

pub(super) fn add(
    layout: &Layout,
    group: Option<&str>,
    site: Option<&str>,
    draft: &mut Draft,
) -> Refusable {
    let matching = layout
        .groups
        .iter()
        .find(|other| group.is_none_or(|name| name == other.name));
    let group = matching.ok_or_else(|| message("board-unknown").value("name", group))?;
    if !group.is_numbered {
        return Err(message("board-no-count").value("name", &group.name).into());
    }
    layout.check_size_limit()?;
    let count = group.machines.len() + 1;
    resize(layout, group, count, draft)?;
    if layout.is_virtual(&group.name) {
        // A virtual machine gets its site, switch and power from its host.
        return Ok(());
    }
    let machine = format!("{}{count}", group.name);
    let mut domains = sites::with_machine(layout, &machine, &group.machines, site)?;

    // The new machine shares the switches and power feeds of its least crowded peer, in its own
    // site if possible.
    let site = domains
        .iter()
        .find(|domain| domain.is_site && domain.holds(&machine))
        .cloned();
    let is_near = |peer: &str| site.as_ref().is_none_or(|site| site.holds(peer));
    let crowd = |peer: &&String| {
        let shared = layout.domains.iter().filter(|domain| domain.holds(peer));
        (
            !is_near(peer),
            shared.map(|domain| domain.machines.len()).sum::<usize>(),
        )
    };
    if let Some(peer) = group.machines.iter().min_by_key(crowd) {
        if !is_near(peer) {
            sites::check_movable(layout, peer)?;
        }
        for domain in domains
            .iter_mut()
            .filter(|domain| !domain.is_site && domain.holds(peer))
        {
            domain.machines.push(machine.clone());
            draft.report(sites::placed(&machine, &domain.name));
        }
    }
    layout.write(&domains, draft)
}

pub(super) fn remove(layout: &Layout, machine: &str, draft: &mut Draft) -> Refusable {
    let group = layout.group_of(machine)?;
    if group.machines.len() == 1 {
        return remove_group(layout, group, draft);
    }
    let index = group
        .machines
        .iter()
        .position(|name| name == machine)
        .unwrap_or_default();
    let shifted = &group.machines[index..];
    let has_lists = resize(layout, group, group.machines.len() - 1, draft)?;
    if let [_, .., last] = shifted {
        // A resize drops the last machine, which is equivalent only if the machines are symmetric.
        let text = without_domains(layout).toml();
        let is_named = expression::words(&text)
            .any(|word| shifted.iter().any(|name| *name == text[word.clone()]));
        if has_lists || is_named || layout.has_zones() && layout.sites.len() > 1 {
            return Err(message("board-only-last").value("name", last).into());
        }
        draft.report(message("board-renumbered").value("name", machine));
    }
    let mut domains = layout.domains.clone();
    for domain in &mut domains {
        domain.machines.retain(|name| name != machine);
        for name in &mut domain.machines {
            if let Some(pair) = shifted.windows(2).find(|pair| pair[1] == *name) {
                name.clone_from(&pair[0]);
            }
        }
    }
    layout.write(&domains, draft)
}

/// Removes the `[[node]]` table of a single machine.
pub(super) fn remove_group(layout: &Layout, group: &Group, draft: &mut Draft) -> Refusable {
    let is_gone = |name: &String| *name == group.name || group.machines.contains(name);
    let needed = || {
        Err(message("board-last-machine")
            .value("name", &group.machines)
            .into())
    };
    if layout.groups.len() == 1 {
        return needed();
    }
    for (path, mut on) in layout.software() {
        if on.iter().any(is_gone) && !draft.removed.contains(&path) {
            on.retain(|name| !is_gone(name));
            if on.is_empty() {
                return needed();
            }
            draft.set_names(&format!("{path}.on"), &on)?;
        }
    }
    draft.remove(&format!("node.{}", group.name));
    let mut domains = layout.domains.clone();
    for domain in &mut domains {
        domain.machines.retain(|name| !is_gone(name));
    }
    layout.write(&domains, draft)?;
    layout.follow_quorums(draft)
}

/// Changes a count as an override does. Returns whether a list with an entry per machine changed.
fn resize(layout: &Layout, group: &Group, count: usize, draft: &mut Draft) -> Refusable<bool> {
    let name = &group.name;
    let path = format!("node.{name}.count");
    draft.set_toml(&path, &count.to_string())?;
    let comment = |count: usize| match count {
        1 => format!("# {name}1;"),
        _ => format!("# {name}1 to {name}{count};"),
    };
    draft.reword(comment(group.machines.len()), comment(count));

    let mut document = without_domains(layout);
    let applied = overrides::apply_all(&mut document, &[(path, count.to_string())])
        .map_err(|error| message("board-invalid").value("why", error.to_string()))?;
    let mut has_lists = false;
    for path in applied.resizes.iter().flat_map(|resize| &resize.rewritten) {
        let new = document.at(path).ok_or_else(|| not_editable(path))?;
        if layout.document.at(path).map(Item::toml) != Some(new.toml()) {
            has_lists |= matches!(new.value, Value::Array(_));
            draft.adjust(path, &new.toml())?;
        }
    }
    for service in &layout.scenario.services {
        if service.up_origin.written().contains("count(") {
            draft.report(message("board-check-condition").value("name", &service.name));
        }
    }
    Ok(has_lists)
}

/// The board places machines itself, because an override refuses an uneven spread.
fn without_domains(layout: &Layout) -> Item {
    let mut document = layout.document.clone();
    if let Some(Value::Array(tables)) = document.at_mut("component").map(|item| &mut item.value) {
        tables.retain(|table| {
            layout
                .domains
                .iter()
                .all(|domain| table.name() != Some(&domain.name))
        });
    }
    document
}
