//! What MaxScale and Orchestrator have in common as failover managers.

use super::options::{is_set, option, port};
use crate::configuration::draft::{Backend, Draft, Part, Protocol};
use crate::configuration::site::Host;
use crate::configuration::systems::replicated;

/// Completes the protocol `name` with the servers' own options, and adds it as a database.
pub fn offer(
    draft: &mut Draft<'_>,
    name: &str,
    mut protocol: Protocol,
    process: &str,
    machines: &[usize],
    is_automatic: bool,
) -> Backend {
    let hosts: Vec<&Host> = machines
        .iter()
        .filter_map(|one| Some(draft.host(draft.machines.get(*one).host?)))
        .collect();
    let spellings = |key: &str| [key.to_owned(), key.replace("master", "source")];
    let said = |key: &str| {
        hosts
            .iter()
            .find_map(|host| spellings(key).iter().find_map(|key| option(host, key)))
    };
    let semi_sync = "rpl_semi_sync_master_enabled";
    let is_on = hosts
        .iter()
        .any(|host| spellings(semi_sync).iter().any(|key| is_set(host, key)));
    protocol.flag_if("semi_sync", said(semi_sync).filter(|_| is_on));
    protocol.time("semi_sync_timeout", said("rpl_semi_sync_master_timeout"));
    protocol.number("source_retry_count", said("master_retry_count"));
    draft.add(Part::Protocols, protocol.table);
    let port = hosts.first().map_or(3306, |host| port(host, 3306));
    let backend = Backend::new(
        "database",
        port,
        machines.to_vec(),
        process,
        format!("{name}.writable"),
    );
    replicated::offer(draft, name, is_automatic, backend)
}
