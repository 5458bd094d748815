//! Containers that stand in front of a cluster and have no importer.

use crate::configuration::draft::Draft;
use crate::configuration::formats::compose::{self, UPSTREAM};
use crate::configuration::item::Item;
use crate::configuration::machines::port_of;
use std::collections::{BTreeMap, BTreeSet};

/// Makes a proxy that lists all members of a system, with their port, a condition of its service.
pub fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let mut entries: BTreeMap<usize, Vec<(usize, &Item, String)>> = BTreeMap::new();
    for (place, service) in site.started() {
        let machine = draft.container(service, place);
        let Some(process) = compose::proxy(service).filter(|_| !draft.takes_part(machine)) else {
            continue;
        };
        let listed: BTreeSet<_> = service
            .all(UPSTREAM)
            .filter_map(|one| draft.machines.find(&one.value).zip(port_of(&one.value)))
            .collect();
        for (index, work) in draft.backends.iter().enumerate() {
            if !listed.is_empty()
                && work
                    .machines
                    .iter()
                    .all(|one| listed.contains(&(*one, work.port)))
                && !draft
                    .proxies
                    .iter()
                    .any(|one| one.writes.ends_with(&work.writes))
            {
                entries
                    .entry(index)
                    .or_default()
                    .push((machine, service, process.clone()));
            }
        }
    }
    for (index, proxies) in entries {
        let mut ways = Vec::new();
        for (machine, service, process) in proxies {
            draft.process(&process, &[machine]);
            draft.role(machine, &process, "proxy");
            service.used(format!("process.{process}.on"));
            let name = draft.nodes(&[machine]).concat();
            ways.push(format!("any(proc.{process} & {{{name}}} & net.clients)"));
            draft.assume_about("proxy-as-entry", name);
        }
        let needs = &mut draft.backends[index].needs;
        require(needs, &format!("({})", ways.join(" or ")));
    }
}

/// Adds a condition to those of a service.
pub fn require(needs: &mut Option<String>, condition: &str) {
    let others = needs.take().map(|one| one + " and ").unwrap_or_default();
    *needs = Some(others + condition);
}

/// Whether a container is a proxy that is not known to lead elsewhere, or publishes the port of a system.
pub fn may_be_entry(draft: &Draft<'_>, service: &Item) -> bool {
    let is_member = |one: &Item| {
        draft
            .machines
            .find(&one.value)
            .is_some_and(|machine| draft.takes_part(machine))
    };
    let leads_here = service.get(UPSTREAM).is_none() || service.all(UPSTREAM).any(is_member);
    let ports = service.all("ports").flat_map(|one| {
        one.text("published")
            .unwrap_or(&one.value)
            .split([':', '/'])
    });
    let mut ports = ports.filter_map(|port| port.parse::<u16>().ok());
    compose::proxy(service).is_some() && leads_here
        || ports.any(|port| draft.backends.iter().any(|one| one.port == port))
}
