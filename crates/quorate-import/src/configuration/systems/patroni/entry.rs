//! Ways to the leader that read its name from the store.

use crate::configuration::draft::Draft;
use crate::configuration::formats::compose;
use crate::configuration::formats::patroni::VIP_MANAGER;
use crate::configuration::systems::entries::require;

pub(super) fn write(draft: &mut Draft<'_>) {
    let index = draft
        .backends
        .iter()
        .position(|one| one.process == "patroni");
    if let Some(index) = index.filter(|_| draft.proxies.is_empty()) {
        generated_balancers(draft, index);
        vip_manager(draft, index);
    }
}

/// HAProxy containers without a file. In Patroni's own image, confd writes it from the store.
fn generated_balancers(draft: &mut Draft<'_>, index: usize) {
    let site = draft.site;
    let services = site
        .started()
        .filter(|(_, one)| compose::proxy(one).as_deref() == Some("haproxy"));
    let mut machines = Vec::from_iter(services.map(|(place, one)| draft.container(one, place)));
    machines.retain(|one| !draft.takes_part(*one));
    if machines.is_empty() {
        return;
    }
    draft.process("haproxy", &machines);
    let condition = draft.reachable("proc.haproxy", &machines);
    require(&mut draft.backends[index].needs, &condition);
    draft.assume_about_nodes("proxy-as-entry", &machines);
}

fn vip_manager(draft: &mut Draft<'_>, index: usize) {
    let site = draft.site;
    let Some(address) = site.setting(VIP_MANAGER.name, &["ip"]) else {
        return;
    };
    address.used("process.vip_manager.on");
    let work = draft.backends[index].clone();
    draft.process("vip_manager", &work.machines);
    let condition = format!("any(proc.vip_manager & {})", work.healthy);
    require(&mut draft.backends[index].needs, &condition);
    draft.assume_that("vip-manager");
}
