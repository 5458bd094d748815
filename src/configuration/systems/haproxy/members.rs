//! A pool as evidence of the members of a system whose own files do not list them.

use crate::configuration::draft::Draft;
use crate::configuration::machines::{dedup, is_self, port_of};
use crate::configuration::syntax::tokens::is_host;
use crate::configuration::systems::ensemble::MAX_MEMBERS;

/// Adds the servers of the largest pool on a port, if it has more than were found. Returns whether it has.
pub fn complete(draft: &mut Draft<'_>, found: &mut Vec<usize>, port: u16) -> bool {
    let site = draft.site;
    let pools = site
        .hosts
        .iter()
        .flat_map(|host| host.items("haproxy"))
        .map(|pool| {
            let servers = pool.all("server").map(|server| server.value.as_str());
            Vec::from_iter(
                servers
                    .filter(|who| is_host(who) && !is_self(who) && port_of(who) == Some(port))
                    .take(MAX_MEMBERS),
            )
        });
    let Some(pool) = pools
        .max_by_key(Vec::len)
        .filter(|pool| pool.len() > found.len())
    else {
        return false;
    };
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
