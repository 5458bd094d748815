//! A pool as evidence of the members of a system whose own files do not list them.

use crate::configuration::draft::Draft;
use crate::configuration::limits::Limited;
use crate::configuration::machines::{dedup, is_self, port_of};
use crate::configuration::site::ClusterConfig;
use crate::configuration::syntax::tokens::is_host;
use crate::configuration::systems::ensemble::MAX_MEMBERS;

/// The enabled servers of the largest pool on a port.
pub fn balanced(site: &ClusterConfig, port: u16) -> Vec<&str> {
    let sections = site.items("haproxy");
    let pools = sections.map(|section| {
        let servers = section
            .all("server")
            .filter(|one| one.get("disabled").is_none());
        let addresses = servers.map(|one| one.value.as_str());
        Vec::from_iter(
            addresses
                .filter(|who| port_of(who) == Some(port) && is_host(who) && !is_self(who))
                .at_most(MAX_MEMBERS, "servers of an HAProxy backend"),
        )
    });
    pools.max_by_key(Vec::len).unwrap_or_default()
}

/// Adds the servers of the largest pool on a port, if it has more than were found. Returns whether it has.
pub fn complete(draft: &mut Draft<'_>, found: &mut Vec<usize>, port: u16) -> bool {
    let pool = balanced(draft.site, port);
    if pool.len() <= found.len() {
        return false;
    }
    let mut outside = found.clone();
    outside.retain(|one| !pool.iter().any(|who| draft.machines.is_known_as(*one, who)));
    // Members that the pool lacks may be in it under other names, and would be counted twice.
    if outside
        .iter()
        .any(|one| !draft.machines.is_placeholder(*one))
    {
        return false;
    }
    found.retain(|one| !outside.contains(one));
    found.extend(pool.iter().map(|who| draft.machines.meet(who, 0)));
    dedup(found);
    true
}
