//! Short overrides that expand to full paths in any scenario, such as `mtbf=2y` or `sites=3`.
//! See docs/reference/commands.md#common-inputs.

use super::document::Item;
use super::reader;

use super::template::{LINK_OUTAGES, MAX_LINKED_SITES, SITE_OUTAGES};
use super::vms::HOST_SUFFIX;
use super::witness;
use crate::data::parameters::{self, Workload};
use crate::data::{design, parts};
use crate::diagnostic::{Diagnostic, message};

/// The requests that wait at one server of a new demand. Without a limit, an overload would fail none.
const QUEUE: u32 = 1000;

/// What a short override stands for.
#[derive(Default)]
pub(super) struct Expansion {
    pub overrides: Vec<(String, String)>,
    pub assumptions: Vec<Diagnostic>,
}

impl Expansion {
    fn set(&mut self, path: impl Into<String>, value: impl ToString) {
        self.overrides.push((path.into(), value.to_string()));
    }
}

/// None for any other path. `is_given` says whether another override has this last key.
pub(super) fn expand(
    scenario: &Item,
    path: &str,
    value: &str,
    is_given: &dyn Fn(&str) -> bool,
) -> Result<Option<Expansion>, Box<Diagnostic>> {
    let mut expansion = Expansion::default();
    match path {
        "mtbf" | "mttr" => {
            for server in servers(scenario) {
                expansion.set(format!("{server}.{path}"), value);
            }
        }
        "data_size" => set_workload(scenario, path, value, |of| &of.data_size, &mut expansion),
        "write_rate" => set_workload(scenario, path, value, |of| &of.write_rate, &mut expansion),
        "sites" => spread(scenario, value, &mut expansion)?,
        "target" | "rpo" => {
            for service in main_services(scenario) {
                expansion.set(format!("service.{service}.{path}"), value);
            }
        }
        "peak" | "per_server" => {
            let service = loaded_service(scenario)?;
            let demand = format!("service.{service}.demand");
            if scenario.at(&demand).is_none() {
                if !is_given("per_server") || !(is_given("peak") || is_given("rate")) {
                    return Err(message("demand-incomplete").into());
                }
                // A provider's capacity is not that of the user's servers.
                if scenario.child("node").is_none() {
                    return Ok(Some(expansion));
                }
                assume_demand(scenario, service, &mut expansion);
            }
            expansion.set(format!("{demand}.{path}"), value);
        }
        _ => return Ok(None),
    }
    Ok(Some(expansion))
}

/// The tables of the physical machines. VMs and imported containers fail with their hosts.
fn servers(scenario: &Item) -> Vec<String> {
    let hosts = scenario
        .children("component")
        .filter(|(name, _)| name.ends_with(HOST_SUFFIX));
    let containers = Vec::from_iter(
        hosts
            .clone()
            .flat_map(|(_, host)| witness::names(host.child("nodes"))),
    );
    let nodes = scenario
        .children("node")
        .filter(|(name, table)| table.child("hosts").is_none() && !containers.contains(name));
    nodes
        .map(|(name, _)| format!("node.{name}"))
        .chain(hosts.map(|(name, _)| format!("component.{name}")))
        .collect()
}

/// Gives the amount of data or the write rate to each system that has such a `parameter`.
fn set_workload(
    scenario: &Item,
    path: &str,
    value: &str,
    parameter: fn(&Workload) -> &Option<String>,
    expansion: &mut Expansion,
) {
    let mut systems = Vec::from_iter(scenario.children("protocol").filter_map(|(name, table)| {
        let description = parameters::of_kind_or_preset(table.text_at("kind")?);
        Some((name, description.workload.as_ref()?))
    }));
    // A data set states the size itself if its system has no such parameter.
    let data_sets = scenario.children("data");
    for (name, _) in
        data_sets.filter(|(_, table)| path == "data_size" && table.child("size").is_some())
    {
        expansion.set(format!("data.{name}.size"), value);
    }
    // A cache holds far less than the database behind it.
    if !expansion.overrides.is_empty() || systems.iter().any(|(_, workload)| !workload.is_cache) {
        systems.retain(|(_, workload)| !workload.is_cache);
    }
    for (name, workload) in systems {
        if let Some(parameter) = parameter(workload) {
            expansion.set(format!("protocol.{name}.{parameter}"), value);
        }
    }
    if expansion.overrides.is_empty() {
        let warning = Diagnostic::warning("design-workload-unused").value("input", path);
        expansion.assumptions.push(warning);
    }
}

/// The service that is marked as the main one, or else all.
fn main_services(scenario: &Item) -> Vec<&str> {
    let (main, others): (Vec<_>, Vec<_>) = scenario
        .children("service")
        .partition(|(_, table)| table.is_true("main"));
    let chosen = if main.is_empty() { others } else { main };
    chosen.into_iter().map(|(name, _)| name).collect()
}

/// The only service that has a demand, or else the main one.
fn loaded_service(scenario: &Item) -> Result<&str, Box<Diagnostic>> {
    let loaded = Vec::from_iter(
        scenario
            .children("service")
            .filter(|(_, table)| table.child("demand").is_some()),
    );
    match (&loaded[..], &main_services(scenario)[..]) {
        ([(name, _)], _) | (_, [name]) => Ok(name),
        (_, names) => Err(message("demand-service-ambiguous")
            .value("names", names)
            .into()),
    }
}

fn assume_demand(scenario: &Item, service: &str, expansion: &mut Expansion) {
    let demand = format!("service.{service}.demand");
    expansion.set(format!("{demand}.queue"), QUEUE);
    let writes = repeated_writes(scenario, service);
    if let Some(share) = writes {
        expansion.set(format!("{demand}.writes"), share);
        expansion.assumptions.push(
            Diagnostic::warning("design-writes-assumed")
                .value("share", share)
                .value("setting", format!("{demand}.writes=...")),
        );
    }
    expansion
        .assumptions
        .push(Diagnostic::note("design-queue-assumed").value("count", QUEUE));
}

/// The share of the work that every member repeats, in the system that serves a service.
fn repeated_writes(scenario: &Item, service: &str) -> Option<&'static String> {
    let path = scenario.at(&format!("service.{service}.path"));
    let steps = path
        .and_then(|path| reader::texts(path).ok())
        .unwrap_or_default();
    let mut texts = Vec::from_iter(steps.into_iter().map(|(step, _)| step));
    // Clients with a list of hosts all use one of them.
    if texts.contains(&"hosts") {
        return None;
    }
    texts.extend(scenario.text_at(&format!("service.{service}.up")));
    parts::all().iter().find_map(|part| {
        let (kind, signal) = (part.kind, part.serving_signal()?);
        let serves = |(name, table): (&str, &Item)| {
            let signal = format!("{name}.{signal}");
            table
                .text_at("kind")
                .is_some_and(|own| parameters::kind_of(own) == kind)
                && texts.iter().any(|text| text.contains(&signal))
        };
        let writes = part.work.as_ref()?.writes.as_ref();
        writes.filter(|_| scenario.children("protocol").any(serves))
    })
}

/// Whether `[[component]]` tables place the nodes in sites.
pub(super) fn lists_sites(scenario: &Item) -> bool {
    scenario
        .children("component")
        .any(|(_, table)| table.text_at("kind") == Some("site") && table.child("nodes").is_some())
}

/// The sites and links that a new scenario gets.
fn spread(scenario: &Item, value: &str, expansion: &mut Expansion) -> Result<(), Box<Diagnostic>> {
    let count = value
        .parse::<u16>()
        .ok()
        .filter(|count| *count > 0)
        .ok_or_else(|| message("sites-invalid"))?;
    if lists_sites(scenario) {
        return Err(message("sites-already-placed").into());
    }
    let mut components = scenario.children("component");
    if count > 1 && components.any(|(name, _)| name.ends_with(HOST_SUFFIX)) {
        return Err(message("sites-of-containers").into());
    }
    if scenario.child("node").is_none()
        || count == 1 && scenario.child("zones").is_none() && scenario.child("profile").is_some()
    {
        return Ok(());
    }
    expansion.set("zones", count);
    for (table, (mtbf, mttr), is_needed) in [
        (
            "environment.zones",
            SITE_OUTAGES,
            scenario.child("profile").is_none(),
        ),
        (
            "environment.site_links",
            LINK_OUTAGES,
            (2..=MAX_LINKED_SITES).contains(&usize::from(count)),
        ),
    ] {
        if is_needed && scenario.at(table).is_none() {
            expansion.set(format!("{table}.mtbf"), mtbf);
            expansion.set(format!("{table}.mttr"), mttr);
            expansion.assumptions.push(
                Diagnostic::warning("design-sites-assumed")
                    .value("table", table)
                    .value("mtbf", mtbf)
                    .value("mttr", mttr),
            );
        }
    }
    for (name, table) in scenario.children("protocol").filter(|_| count > 1) {
        for (parameter, value) in
            &design::of(table.text_at("kind").unwrap_or_default()).across_sites
        {
            expansion.set(format!("protocol.{name}.{parameter}"), value);
        }
    }
    Ok(())
}
