//! Adds and removes sites, and moves machines between them.

use super::Refusable;
use super::layout::{Domain, LINKS, Layout};
use crate::api::draft::Draft;
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::scenario::mean_times;

/// The failure times of the link between two sites, and of a site, as `new` writes them.
const LINK: [(&str, &str); 2] = [("mtbf", "2y"), ("mttr", "1h")];
const SITE_MTBF: (&str, &str) = ("mtbf", "5y");
const SITE_MTTR: (&str, &str) = ("mttr", "4h");

/// The first site holds all machines. A further one takes some from the others.
/// Virtual machines are in no list, because they follow their hosts.
pub(super) fn add(layout: &Layout, witnesses: &[String], draft: &mut Draft) -> Refusable {
    check_editable(layout)?;
    let is_free = |name: &String| {
        layout
            .scenario
            .components
            .iter()
            .all(|component| component.name != *name)
    };
    let numbers = 1..=layout.scenario.components.len() + 1;
    let name = numbers
        .map(|number| format!("site{number}"))
        .find(is_free)
        .unwrap_or_default();
    let physical = &layout.scenario.nodes[..layout.scenario.machines()];
    let mut machines = Vec::from_iter(physical.iter().map(|node| node.name.clone()));
    let mut domains = layout.domains.clone();
    if !layout.sites.is_empty() {
        machines = machines_to_move(layout, machines, witnesses)?;
        for machine in &machines {
            check_movable(layout, machine)?;
            move_to_site(&mut domains, machine, &name);
            draft.report(placed(machine, &name));
        }
        if layout.sites.len() == 1 && layout.document.at(LINKS).is_none() {
            set_assumed_times(LINKS, &LINK, draft)?;
        }
    }
    let path = format!("component.{name}");
    draft.set(&format!("{path}.kind"), "site".into())?;
    domains.push(Domain {
        name,
        is_site: true,
        machines,
    });
    layout.write(&domains, draft)?;
    if let Some(first) = layout.sites.first() {
        return copy_times(layout, &format!("component.{}", first.name), &path, draft);
    }
    draft.report(message("board-first-site"));
    // Such a profile gives each site its own power and switch, which are its outages.
    if layout.scenario.environment.applied.contains(&"power") {
        draft.set(&format!("{path}.failure"), "never".into())?;
        return set_assumed_times(&path, &[SITE_MTTR], draft);
    }
    set_assumed_times(&path, &[SITE_MTBF, SITE_MTTR], draft)
}

/// What a further site takes: a witness, or else its share of each group, or else one machine of the
/// fullest site.
fn machines_to_move(
    layout: &Layout,
    machines: Vec<String>,
    witnesses: &[String],
) -> Refusable<Vec<String>> {
    let site_size = |machine: &str| {
        layout
            .site_of(machine)
            .map_or(usize::MAX, |site| site.machines.len())
    };
    let spare = machines
        .into_iter()
        .filter(|machine| site_size(machine) > 1);
    let chosen = spare.max_by_key(|machine| (witnesses.contains(machine), site_size(machine)));
    let machine = chosen.ok_or_else(|| message("board-no-machine-for-site"))?;
    let share = share_of_groups(layout);
    if share.is_empty() || witnesses.contains(&machine) {
        return Ok(vec![machine]);
    }
    Ok(share)
}

/// Without the power and the switch of a profile, a site needs failures of its own.
pub(super) fn without_profile(layout: &Layout, draft: &mut Draft) -> Refusable {
    for site in &layout.sites {
        let path = format!("component.{}", site.name);
        let failure = format!("{path}.failure");
        if layout
            .document
            .at(&failure)
            .is_some_and(|item| item.toml().trim_matches('"') == "never")
        {
            draft.unset(&failure);
            set_assumed_times(&path, &[SITE_MTBF], draft)?;
        }
    }
    Ok(())
}

fn set_assumed_times(path: &str, times: &[(&str, &str)], draft: &mut Draft) -> Refusable {
    times.iter().try_for_each(|&(key, time)| {
        let value = toml_edit::Value::from(time).decorated(" ", "                # assumed");
        draft.set(&format!("{path}.{key}"), value)
    })
}

/// The machines that one more site takes, so that every group is spread evenly. No site is emptied.
fn share_of_groups(layout: &Layout) -> Vec<String> {
    let mut taken = Vec::new();
    for group in layout.physical_groups() {
        let of_site = |site: &Domain| {
            Vec::from_iter(group.machines.iter().filter(|machine| site.holds(machine)))
        };
        let mut by_site = Vec::from_iter(layout.sites.iter().map(of_site));
        for _ in 0..group.machines.len() / (layout.sites.len() + 1) {
            let fullest = by_site
                .iter_mut()
                .filter(|peers| peers.len() > 1)
                .max_by_key(|peers| peers.len());
            taken.extend(fullest.and_then(Vec::pop).cloned());
        }
    }
    taken
}

pub(super) fn remove(layout: &Layout, name: &str, draft: &mut Draft) -> Refusable {
    let site = named(layout, name)?;
    let mut domains = layout.domains.clone();
    domains.retain(|domain| domain.name != name);
    for machine in &site.machines {
        if let Some(other) = emptiest(&domains, &layout.group_of(machine)?.machines) {
            check_movable(layout, machine)?;
            move_to_site(&mut domains, machine, &other);
            draft.report(placed(machine, &other));
        }
    }
    if layout.sites.len() == 1 {
        draft.report(message("board-last-site"));
    }
    draft.remove(&format!("component.{name}"));
    layout.write(&domains, draft)
}

pub(super) fn move_machine(
    layout: &Layout,
    machine: &str,
    site: &str,
    draft: &mut Draft,
) -> Refusable {
    if layout.is_virtual(&layout.group_of(machine)?.name) {
        return Err(message("board-move-host").value("name", machine).into());
    }
    if named(layout, site)?.holds(machine) {
        return Ok(());
    }
    check_movable(layout, machine)?;
    let mut domains = layout.domains.clone();
    move_to_site(&mut domains, machine, site);
    layout.write(&domains, draft)
}

/// The domains with a new machine in `site`, or else in the site with the fewest of its peers.
pub(super) fn with_machine(
    layout: &Layout,
    machine: &str,
    peers: &[String],
    site: Option<&str>,
) -> Refusable<Vec<Domain>> {
    let mut domains = layout.domains.clone();
    let site = match site {
        Some(name) => Some(named(layout, name)?.name.clone()),
        None => emptiest(&domains, peers),
    };
    if let Some(site) = site {
        check_editable(layout)?;
        move_to_site(&mut domains, machine, &site);
    }
    Ok(domains)
}

/// After groups have come, gone or changed their sizes: spreads the new machines over the sites.
pub(super) fn regroup(
    layout: &Layout,
    old: &[(String, u16)],
    new: &[(String, u16)],
    draft: &mut Draft,
) -> Refusable {
    let machines = |(name, count): &(String, u16)| {
        Vec::from_iter((1..=*count).map(|number| format!("{name}{number}")))
    };
    let [before, after] = [old, new].map(|groups| Vec::from_iter(groups.iter().flat_map(machines)));
    let mut domains = layout.domains.clone();
    for domain in &mut domains {
        domain
            .machines
            .retain(|name| after.contains(name) || !before.contains(name));
    }
    let is_physical = |(name, _): &&(String, u16)| !layout.is_virtual(name);
    for peers in new.iter().filter(is_physical).map(machines) {
        for machine in peers.iter().filter(|name| !before.contains(name)) {
            if let Some(site) = emptiest(&domains, &peers) {
                move_to_site(&mut domains, machine, &site);
            }
        }
    }
    layout.write(&domains, draft)
}

/// Makes the node or component at the path `to` fail and recover like the one at `from`.
pub(super) fn copy_times(layout: &Layout, from: &str, to: &str, draft: &mut Draft) -> Refusable {
    for (key, item) in layout
        .document
        .at(from)
        .into_iter()
        .flat_map(mean_times::of_node)
    {
        draft.set_toml(&format!("{to}.{key}"), &item.toml())?;
    }
    Ok(())
}

/// With `zones`, each group continues where the one before ends, so a resize moves other machines.
pub(super) fn shifted(before: &Layout, after: &Layout) -> Vec<Diagnostic> {
    let mut moves = Vec::new();
    for site in after.sites.iter().filter(|_| before.has_zones()) {
        let has_moved = |machine: &&String| {
            before
                .site_of(machine)
                .is_some_and(|old| old.name != site.name)
        };
        moves.extend(
            site.machines
                .iter()
                .filter(has_moved)
                .map(|machine| placed(machine, &site.name)),
        );
    }
    moves
}

pub(super) fn placed(machine: &str, domain: &str) -> Diagnostic {
    message("board-placed")
        .value("machine", machine)
        .value("name", domain)
}

/// A machine cannot leave its site and stay connected to a switch or power feed inside it.
pub(super) fn check_movable(layout: &Layout, machine: &str) -> Refusable {
    let Some(site) = layout.site_of(machine) else {
        return Ok(());
    };
    let is_tie = |domain: &&Domain| {
        let is_shared = !domain.is_site && domain.machines.len() > 1 && domain.holds(machine);
        is_shared && domain.machines.iter().all(|other| site.holds(other))
    };
    match layout.domains.iter().find(is_tie) {
        Some(tie) => Err(message("board-tied")
            .value("machine", machine)
            .value("name", &tie.name)
            .into()),
        None => Ok(()),
    }
}

fn check_editable(layout: &Layout) -> Refusable {
    if layout.has_zones() {
        return Err(message("board-zones").into());
    }
    for node in &layout.scenario.nodes {
        let sites = layout.domains.iter().filter(|domain| domain.is_site);
        if sites.filter(|site| site.holds(&node.name)).count() > 1 {
            return Err(message("board-nested-sites")
                .value("name", &node.name)
                .into());
        }
    }
    Ok(())
}

fn named<'a>(layout: &'a Layout, name: &str) -> Refusable<&'a Domain> {
    check_editable(layout)?;
    let site = layout.sites.iter().find(|site| site.name == name);
    Ok(site.ok_or_else(|| message("board-unknown").value("name", name))?)
}

/// The site with the fewest of these peers, and among those with the fewest machines.
fn emptiest(domains: &[Domain], peers: &[String]) -> Option<String> {
    let sites = domains.iter().filter(|domain| domain.is_site);
    let emptiest = sites.min_by_key(|site| {
        let peer_count = peers.iter().filter(|peer| site.holds(peer)).count();
        (peer_count, site.machines.len())
    })?;
    Some(emptiest.name.clone())
}

fn move_to_site(domains: &mut [Domain], machine: &str, site: &str) {
    for domain in domains.iter_mut().filter(|domain| domain.is_site) {
        domain.machines.retain(|name| name != machine);
        if domain.name == site {
            domain.machines.push(machine.to_owned());
        }
    }
}
