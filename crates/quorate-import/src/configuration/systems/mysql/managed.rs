//! What MaxScale and Orchestrator have in common as failover managers.

use super::options::{is_set, option, port};
use crate::configuration::draft::{Backend, Draft, Part, Protocol};
use crate::configuration::site::Host;
use crate::configuration::systems::parameters;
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
        .filter_map(|one| draft.files_of(*one))
        .collect();
    // Any server may become the source, so one that is set to wait stands for all.
    parameters::write(&mut protocol, "mysql", |name| {
        let waiting = hosts
            .iter()
            .filter(|host| name.ends_with("_enabled") && is_set(host, name));
        waiting.chain(&hosts).find_map(|host| option(host, name))
    });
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
