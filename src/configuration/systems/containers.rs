//! Compose files: what runs on one machine, and what starts again by itself.

use crate::configuration::draft::{Draft, quoted};
use crate::configuration::item::Item;
use crate::configuration::machines::free_name;
use crate::configuration::site::Host;

/// Containers with files of their own, or that others mean, are parts of their machine.
pub fn begin(draft: &mut Draft<'_>) {
    let site = draft.site;
    for (place, host) in site.with("compose") {
        let outer = draft.machines.of_host(place);
        for service in host.containers() {
            if service.get("profiles").is_some() {
                continue;
            }
            let inner = draft.container(service, place);
            if inner != outer {
                draft.inside.push((inner, outer));
            }
        }
    }
}

/// Where nothing else is known, every container is a process of its machine.
pub fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    if draft.machine_count() > 0 {
        return leave_out(draft);
    }
    for (place, host) in site.with("compose") {
        let machine = draft.machines.of_host(place);
        for service in host.containers() {
            let taken: Vec<String> = draft.processes.iter().map(|one| one.name.clone()).collect();
            let name = free_name(&service.name, "container", |name| {
                taken.iter().any(|one| one == name)
            });
            let policy = restart_policy(host, service);
            let process = draft.process(&name, &[machine]);
            if let Some(item) = policy {
                let word = quoted(restart_word(item));
                process
                    .settings
                    .push(("restart", word, "its restart policy"));
                item.used(format!("process.{name}.restart"));
            }
            if let Some(ports) = service.get("ports") {
                ports.used(format!("service.{name}"));
                draft
                    .services
                    .push((name.clone(), format!("any(proc.{name} & net.clients)")));
            }
        }
    }
}

/// The policy of systemd that does the same.
pub fn restart_word(policy: &Item) -> &'static str {
    match policy.value.split(':').next() {
        Some("on-failure") => "on-failure",
        _ => "always",
    }
}

/// Says which containers have no part in a cluster that other files describe.
fn leave_out(draft: &mut Draft<'_>) {
    let site = draft.site;
    let mut others: Vec<&str> = Vec::new();
    for (place, host) in site.with("compose") {
        for service in host.containers() {
            let machine = draft.container(service, place);
            let is_process = draft.processes.iter().any(|one| one.name == service.name);
            if !draft.takes_part(machine) && !is_process {
                others.push(&service.name);
            }
        }
    }
    if !others.is_empty() {
        let named = others.len().min(8);
        let more = if others.len() > named { ", ..." } else { "" };
        let others = others[..named].join(", ");
        draft.assume_about("containers-left-out", format!("{others}{more}"));
    }
}

/// What starts a container again: `restart`, or in a Swarm the policy of its deployment, which is
/// there unless somebody says otherwise.
pub fn restart_policy<'a>(host: &'a Host, service: &'a Item) -> Option<&'a Item> {
    let mut deployed = host.containers().filter_map(|one| one.get("deploy"));
    let only_swarm = [
        "placement",
        "mode",
        "update_config",
        "restart_policy",
        "endpoint_mode",
    ];
    let is_swarm = deployed.any(|deploy| only_swarm.iter().any(|key| deploy.get(key).is_some()));
    if is_swarm {
        let condition = service
            .get("deploy")
            .and_then(|deploy| deploy.get("restart_policy")?.get("condition"));
        let is_off = condition.is_some_and(|item| item.value == "none");
        return (!is_off).then(|| condition.or(service.get("deploy")).unwrap_or(service));
    }
    service.get("restart").filter(|item| item.value != "no")
}
