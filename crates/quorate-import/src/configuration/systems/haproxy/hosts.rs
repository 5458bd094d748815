//! The machines that run a balancer besides those that have its file.

use crate::configuration::draft::Draft;
use crate::configuration::intake::is_in_etc;
use crate::configuration::systems::keepalived;

/// The machines of a balancer, if the user or a cluster manager decides them.
pub fn managed(draft: &mut Draft<'_>, daemon: &str, found: &[usize]) -> Option<Vec<usize>> {
    if let Some(stated) = draft.stated_members(daemon, found) {
        return Some(stated);
    }
    let cluster = ["pacemaker", "corosync"]
        .into_iter()
        .find_map(|name| draft.processes.iter().find(|one| one.name == name))?;
    let nodes = Vec::from_iter(cluster.machines.iter().copied());
    let mut resources = draft.site.items("pacemaker");
    if resources.any(|item| item.key == "primitive" && item.value.contains(daemon)) {
        return Some(nodes);
    }
    // A file of no particular host, beside those of the cluster, is that of every node.
    let is_common = draft
        .site
        .with(daemon)
        .all(|(_, host)| host.name.is_empty());
    (is_common && found.iter().all(|one| nodes.contains(one))).then(|| {
        draft.assume_about("proxy-on-peer", daemon);
        nodes
    })
}

/// Adds, as a guess, the other machines that can hold the virtual IP of a host.
pub fn add_peers(draft: &mut Draft<'_>, daemon: &str, host: usize, machines: &mut Vec<usize>) {
    for peer in keepalived::peers_without(draft, host, daemon, machines) {
        draft.assume_about("proxy-on-peer", daemon);
        draft.mark_guessed(&[peer], daemon);
        machines.push(peer);
    }
}

/// Whether the input shows what the peers of a host lack, as containers and copies of /etc do.
pub fn are_complete(draft: &Draft<'_>, host: usize) -> bool {
    let mut files = draft.host(host).of("keepalived");
    files
        .any(|file| file.root.is_in_container || is_in_etc(file.root.place.source.installed_path()))
}
