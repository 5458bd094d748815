//! A file whose `server` lines are added when it is installed.

use super::{MOST, Servers, balancers, offered, sections, write_pool};
use crate::configuration::draft::{Draft, Part};
use crate::configuration::limits::Limited;

/// Gives each section the members of the only system that its port or health check fits.
pub fn write(draft: &mut Draft<'_>, hosts: &[usize]) {
    let mut known = None;
    for pool in sections(draft.host(hosts[0]))
        .iter()
        .at_most(MOST, "HAProxy backends")
    {
        let mut fitting = draft
            .backends
            .iter()
            .filter(|one| one.port > 0 && one.port == pool.service_port());
        let (Some(work), None, None) = (
            fitting.next().cloned(),
            fitting.next(),
            pool.section.get("stats"),
        ) else {
            continue;
        };
        let machines = known.get_or_insert_with(|| balancers(draft, hosts));
        draft.process("haproxy", machines);
        draft.assume_about("haproxy-servers-added", &work.name);
        let servers = Servers {
            all: work.machines.clone(),
            backups: Vec::new(),
            set: draft.set(&work.machines),
        };
        let name = draft.balancer_name("haproxy", machines);
        let mut protocol = draft.protocol(&name, "haproxy", machines);
        write_pool(&mut protocol, pool, &servers, &work);
        draft.add(Part::Protocols, protocol.table);
        draft.proxies.push(offered(pool, &work, &name, machines));
    }
}
