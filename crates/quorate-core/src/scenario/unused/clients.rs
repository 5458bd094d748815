//! Settings of clients that have no effect, or that defeat their path.

use crate::data::operations;
use crate::diagnostic::Diagnostic;
use crate::scenario::document::Item;
use crate::scenario::path::{self, Entrance};
use crate::scenario::{CLIENTS, ProtocolSpec, Scenario, ServiceSpec};

pub(super) fn warnings(scenario: &Scenario, document: &Item) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    let is_dns = |entrance: &Entrance| matches!(entrance, Entrance::Dns);
    // `[clients]` is for all services, and `[service.NAME.clients]` for one.
    let per_service = scenario.services.iter().map(|spec| {
        let table = document.at(&format!("service.{}.{CLIENTS}", spec.name));
        (table, std::slice::from_ref(spec))
    });
    for (table, services) in per_service.chain([(document.child(CLIENTS), &scenario.services[..])])
    {
        let Some(table) = table else { continue };
        let entrances = Vec::from_iter(
            services
                .iter()
                .filter_map(|spec| scenario.entrance_of(spec)),
        );
        if entrances.is_empty() {
            warnings.push(Diagnostic::warning("design-clients-unused"));
        } else if table.child("dns").is_some() && !entrances.iter().any(is_dns) {
            warnings.push(Diagnostic::warning("design-clients-dns-unused"));
        } else if !entrances
            .iter()
            .any(|entrance| matches!(entrance, Entrance::Hosts))
        {
            let keys = ["unreachable_after", "discovery_timeout"]
                .into_iter()
                .filter(|key| table.child(key).is_some());
            warnings.extend(
                keys.map(|key| {
                    Diagnostic::warning("design-clients-hosts-unused").value("key", key)
                }),
            );
        } else if table.child("discovery_timeout").is_some()
            && scenario
                .systems()
                .all(|system| operations::of(&system.kind).discovery.is_none())
        {
            warnings.push(Diagnostic::warning("design-clients-discovery-unused"));
        }
    }
    warnings.dedup();
    let services = scenario.services.iter();
    warnings.extend(services.filter_map(|spec| late_second_host(scenario, spec)));
    warnings
}

/// Warns if a request is over before it has got past one unresponsive host of a list.
fn late_second_host(scenario: &Scenario, service: &ServiceSpec) -> Option<Diagnostic> {
    let ProtocolSpec { parameters, .. } = scenario.clients_of(service)?;
    let connect = parameters.duration("connect_timeout").ok()?;
    let timeout = path::request_timeout(parameters, scenario.gray.client_timeout).ok()?;
    let is_list = matches!(scenario.entrance_of(service)?, Entrance::Hosts);
    let is_new = parameters.text_if_any("connections") == Some("new");
    (is_list && is_new && connect >= timeout).then(|| {
        Diagnostic::warning("design-second-host-too-late")
            .value("service", &service.name)
            .value("connect_s", connect.seconds())
            .value("timeout_s", timeout.seconds())
    })
}
