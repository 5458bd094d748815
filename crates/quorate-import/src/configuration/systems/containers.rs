//! Compose files: what runs on one machine, and what starts again by itself.

use super::entries::may_be_entry;
use crate::configuration::container::words_of;
use crate::configuration::draft::{Draft, quoted};
use crate::configuration::formats::compose;
use crate::configuration::item::Item;
use crate::configuration::machines::free_name;
use crate::configuration::site::Host;
use crate::data::import;
use std::collections::{BTreeMap, BTreeSet};

/// The containers that an assumption names.
const MAX_NAMED: usize = 8;

/// Whether each container is a machine, if the user said so.
fn are_machines(draft: &Draft<'_>) -> Option<bool> {
    Some(*draft.hints?.containers_are_machines.as_ref()?.used())
}

fn is_global(service: &Item) -> bool {
    service
        .below(&["deploy", "mode"])
        .is_some_and(|mode| mode.value == "global")
}

/// Whether a Swarm spreads the containers of this host's Compose file over its nodes.
fn is_spread(host: &Host) -> bool {
    let networks = host.items("compose").filter(|item| item.is("networks"));
    let keys = ["placement", "endpoint_mode", "update_config"];
    networks
        .flat_map(|item| &item.items)
        .any(|one| one.text("driver") == Some("overlay"))
        || host.containers().any(|one| {
            is_global(one) || keys.iter().any(|key| one.below(&["deploy", key]).is_some())
        })
}

/// The node of a Swarm to which a constraint ties a container. A label of replicas may be on several.
fn pinned(service: &Item) -> Option<String> {
    let is_single = service.get(compose::SERVICE).is_none();
    service
        .below(&["deploy", "placement"])?
        .all("constraints")
        .find_map(|item| {
            let (key, value) = item.value.split_once("==")?;
            match key.trim().strip_prefix("node.")? {
                "hostname" | "id" => Some(value.trim().to_owned()),
                key => Some(format!(
                    "{}_{}",
                    key.strip_prefix("labels.").filter(|_| is_single)?,
                    value.trim()
                )),
            }
        })
}

/// Puts the containers on their hosts.
pub fn begin(draft: &mut Draft<'_>) {
    let site = draft.site;
    let mut nodes = BTreeMap::new();
    for (place, service) in site.started() {
        let inner = draft.container(service, place);
        let outer = match (are_machines(draft), pinned(service)) {
            _ if service.get(compose::HOST).is_some() => continue,
            (None | Some(true), Some(node)) => *nodes
                .entry(node)
                .or_insert_with_key(|node| draft.machines.invent(node)),
            (Some(true), None) => {
                draft.inside.retain(|(one, _)| *one != inner);
                continue;
            }
            (None, None) if is_spread(&site.hosts[place]) => continue,
            _ => draft.machines.of_host(place),
        };
        if inner != outer && !draft.inside.contains(&(inner, outer)) {
            draft.inside.push((inner, outer));
        }
    }
}

/// Says what became of the containers. Where nothing else is known, each is a plain process.
pub fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let mut by_system: BTreeMap<Option<&str>, (usize, Vec<&str>)> = BTreeMap::new();
    let (mut hosts, mut entries) = (BTreeSet::new(), BTreeSet::new());
    let mut users = BTreeSet::new();
    for (place, service) in site.started() {
        let (machine, system) = (draft.container(service, place), compose::system(service));
        let is_process = service.get(compose::HOST).is_some();
        let files = draft.files_of(machine).map_or(&[][..], |host| &host.files);
        let is_read = !is_process
            || files
                .iter()
                .any(|file| import::system_in(&[file.format.name]) == system);
        let has_instances = draft.inside.iter().any(|(_, outer)| *outer == machine);
        let (count, left_out) = by_system.entry(system).or_default();
        *count += 1;
        if !(is_read && (draft.takes_part(machine) || has_instances)) {
            left_out.push(&service.name);
            users.extend(is_application(draft, service).then_some(service.name.as_str()));
            entries.extend(may_be_entry(draft, service).then_some(service.name.as_str()));
        } else if is_global(service) {
            draft.assume_about("swarm-global", &service.name);
        } else if !is_process && are_machines(draft).is_none() && pinned(service).is_none() {
            if is_spread(&site.hosts[place]) {
                draft.assume_that("swarm-placement");
            } else if !hosts.insert(place) {
                draft.assume_that("containers-share-host");
            }
        }
    }
    report_strangers(draft);
    let is_empty = draft.machine_count() == 0;
    let mut others = Vec::new();
    for (system, (count, left_out)) in by_system {
        let matters =
            |name: &&str| is_empty || count > 1 || import::lists(|lists| &lists.balancers, name);
        match system.filter(matters).filter(|_| !left_out.is_empty()) {
            Some(name) => draft.assume_about(
                "containers-not-modelled",
                format!("{name} ({})", some(&left_out)),
            ),
            None => others.extend(left_out),
        }
    }
    if is_empty {
        return write_processes(draft);
    }
    let (proxies, others): (Vec<&str>, Vec<&str>) =
        others.into_iter().partition(|name| entries.contains(name));
    if !proxies.is_empty() {
        draft.assume_about("proxy-not-modelled", some(&proxies));
    }
    let (applications, others): (Vec<&str>, Vec<&str>) =
        others.into_iter().partition(|name| users.contains(name));
    if !applications.is_empty() {
        draft.assume_about("applications-not-modelled", some(&applications));
    }
    if !others.is_empty() {
        draft.assume_about("containers-left-out", some(&others));
    }
}

/// Whether a container serves users with the help of the cluster. Two of three signs suffice: it names a
/// member, is built here, or has a port.
fn is_application(draft: &Draft<'_>, service: &Item) -> bool {
    let description = format!(
        "{} {}",
        service.name,
        service.text("image").unwrap_or_default()
    );
    let is_tool = words_of(&description).any(|word| {
        import::lists(|lists| &lists.tools, word)
            || import::lists(|lists| &lists.monitors, word)
            || import::lists(|lists| &lists.jobs, word)
    });
    let names_member = service.any_inside(&|item| {
        let words = item
            .value
            .split([',', ':', '/', '@', ' ', '=', ';'])
            .chain([item.key.as_str()]);
        words
            .filter_map(|word| draft.machines.find(word))
            .any(|one| draft.takes_part(one))
    });
    let signs = [
        names_member,
        service.get("build").is_some(),
        service.get("ports").or(service.get("expose")).is_some(),
    ];
    let first_replica = service
        .text(compose::SERVICE)
        .and_then(|name| draft.machines.find(name));
    !is_tool
        && !first_replica.is_some_and(|one| draft.takes_part(one))
        && service.get(compose::AUXILIARY).is_none()
        && signs.iter().filter(|sign| **sign).count() > 1
}

/// Records guesses for members that have neither a container nor files, and for
/// replicas that are only reached by the name of their service.
fn report_strangers(draft: &mut Draft<'_>) {
    let site = draft.site;
    let (mut containers, mut replicated) = (BTreeSet::new(), BTreeSet::new());
    for (place, service) in site
        .started()
        .filter(|(_, one)| one.get(compose::HOST).is_none())
    {
        let machine = draft.container(service, place);
        containers.insert(machine);
        match service.text(compose::SERVICE) {
            Some(name) if draft.takes_part(machine) => _ = replicated.insert(name),
            Some(name) if replicated.contains(name) => draft.assume_about("compose-replicas", name),
            _ => {}
        }
    }
    let (known, others): (Vec<usize>, Vec<usize>) = (0..draft.machines.count())
        .filter(|one| draft.takes_part(*one))
        .partition(|one| containers.contains(one));
    let is_stranger = |one: &usize| {
        draft.machines.get(*one).host.is_none()
            && !draft
                .inside
                .iter()
                .any(|(inner, outer)| inner == one && containers.contains(outer))
    };
    let strangers: Vec<usize> = others.into_iter().filter(is_stranger).collect();
    let is_stated = draft.hints.is_some_and(|hints| !hints.members.is_empty());
    if known.len() > 1 && !strangers.is_empty() && !is_stated {
        let names = draft.nodes(&strangers);
        draft.assume_about(
            "compose-strangers",
            some(&Vec::from_iter(names.iter().map(String::as_str))),
        );
    }
}

fn some(names: &[&str]) -> String {
    let names: Vec<&str> = names
        .iter()
        .filter_map(|name| name.split('.').next())
        .collect();
    let more = if names.len() > MAX_NAMED { ", ..." } else { "" };
    names[..names.len().min(MAX_NAMED)].join(", ") + more
}

fn write_processes(draft: &mut Draft<'_>) {
    let site = draft.site;
    for (place, service) in site.started() {
        draft.assume_that("containers-are-processes");
        let machine = match are_machines(draft) {
            Some(true) => draft.container(service, place),
            _ => draft.machines.of_host(place),
        };
        let name = free_name(&service.name, "container", |name| draft.has_process(name));
        let process = draft.process(&name, &[machine]);
        if let Some(item) = restart_policy(&site.hosts[place], service) {
            let word = quoted(restart_word(item));
            process
                .settings
                .push(("restart", word, "its restart policy"));
            item.used(format!("process.{name}.restart"));
        }
        if let Some(ports) = service.get("ports") {
            ports.used(format!("service.{name}"));
            draft.service(name.clone(), format!("any(proc.{name} & net.clients)"));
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

/// What starts a container again: `restart`, or in a Swarm the policy of its deployment, which is
/// there unless somebody says otherwise.
pub fn restart_policy<'a>(host: &'a Host, service: &'a Item) -> Option<&'a Item> {
    let mut deployed = host.containers().filter_map(|one| one.get("deploy"));
    let only_swarm = ["mode", "restart_policy"];
    let is_swarm = is_spread(host)
        || deployed.any(|deploy| only_swarm.iter().any(|key| deploy.get(key).is_some()));
    if is_swarm {
        let condition = service
            .get("deploy")
            .and_then(|deploy| deploy.get("restart_policy")?.get("condition"));
        let is_off = condition.is_some_and(|item| item.value == "none");
        return (!is_off).then(|| condition.or(service.get("deploy")).unwrap_or(service));
    }
    service.get("restart").filter(|item| item.value != "no")
}
