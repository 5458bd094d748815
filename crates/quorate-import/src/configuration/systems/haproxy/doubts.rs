//! Guesses about what the files of a balancer say and the model cannot express.

use super::pools;
use crate::configuration::draft::Draft;
use crate::configuration::systems::keepalived;
use std::collections::BTreeSet;

/// Reports a balancer that shares the virtual IP of `hosts` but not their pools.
pub fn report_other_pools(draft: &mut Draft<'_>, daemon: &str, hosts: &[usize]) {
    let site = draft.site;
    if keepalived::sharing_address(site, hosts[0])
        .any(|peer| !hosts.contains(&peer) && site.hosts[peer].has(daemon))
    {
        draft.assume_about("proxy-pools-differ", daemon);
    }
}

/// Reports pools that check only some servers, and backends to which nothing leads.
pub fn report_pools(draft: &mut Draft<'_>, host: usize) {
    let host = draft.host(host);
    let routes = host.items("haproxy").flat_map(|section| {
        section
            .all("default_backend")
            .chain(section.all("use_backend"))
    });
    let targets = BTreeSet::from_iter(routes.map(|line| line.value.as_str()));
    let are_known = !targets.is_empty() && !targets.iter().any(|one| one.contains(['%', '$']));
    for pool in pools(host).iter().take(super::MOST) {
        let checked = pool
            .servers
            .iter()
            .filter(|one| one.get("check").or(one.get("track")).is_some());
        if pool.of_all("check").is_none() && (1..pool.servers.len()).contains(&checked.count()) {
            draft.assume_about("haproxy-partly-checked", &pool.name);
        }
        if are_known && pool.section.is("backend") && !targets.contains(pool.name.as_str()) {
            draft.assume_about("haproxy-backend-unused", &pool.name);
        }
    }
}
