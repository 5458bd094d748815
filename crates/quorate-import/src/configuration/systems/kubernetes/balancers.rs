//! What a load balancer in front of the API servers shows about the control plane.

use super::nodes::{API_PORT, balanced};
use super::objects::Fields;
use super::provisioning::lists_nodes;
use crate::configuration::draft::Draft;
use crate::configuration::formats::kubeadm;
use crate::configuration::intake::{Intake, label};
use crate::configuration::item::Item;
use crate::configuration::machines::{placeholder_host, port_of};
use crate::configuration::site::{File, Host};
use crate::configuration::source::{Place, Source};
use crate::configuration::syntax::flags;
use crate::configuration::syntax::shape::is_among;
use std::sync::Arc;

/// Takes a `kubeadm init` in a script or in notes for the configuration of the balanced or listed API servers.
pub(super) fn read_init(intake: &mut Intake<'_>) {
    if intake.has("kubeadm") {
        return;
    }
    let commands = intake
        .tree
        .sources()
        .filter_map(|(source, _)| init(&source));
    // The flag for the endpoint excludes `--config`, without which etcd is stacked.
    let is_stacked = |file: &File| file.root.has("controlPlaneEndpoint");
    if let Some(file) = commands.min_by_key(|file| !is_stacked(file))
        && (is_stacked(&file) || !intake.has("etcd"))
        && (!balanced(&intake.files).is_empty() || lists_nodes(intake))
    {
        intake.assume_about("kubernetes-init", label(file.path()));
        intake
            .files
            .push(file.on_host(&placeholder_host("kubeadm")));
    }
}

fn init(source: &Arc<Source>) -> Option<File> {
    let start = source.text.find("kubeadm init")?;
    let flag = flags::of(&source.text[start..])
        .into_iter()
        .find(|flag| flag.key == "control-plane-endpoint");
    let span = flag.as_ref().map_or(0..1, |flag| flag.span.clone());
    let place = Place::new(source, start + span.start..start + span.end);
    let mut items =
        Vec::from_iter(flag.map(|flag| Item::at("controlPlaneEndpoint", flag.value, &place)));
    // A redacted setting keeps findings from quoting the line, which may hold a token.
    items.push(Item::at("content", "other fields", &place));
    Some(File::derived(&kubeadm::FORMAT, &place, items))
}

/// Puts balancers of unknown location on the API servers if they avoid their port, as they must there.
pub(super) fn place(draft: &mut Draft<'_>) {
    let site = draft.site;
    let (addresses, hosts) = (
        balanced(site.files()),
        Vec::from_iter(site.with("keepalived")),
    );
    let fits = |(at, host): &(usize, &Host)| {
        let binds = Vec::from_iter(host.items("haproxy").flat_map(|one| one.all("bind")));
        let is_role = is_among(&host.name, "master backup slave")
            && host
                .files
                .iter()
                .all(|file| !file.path().contains("etc/") && !file.root.is_in_container);
        let mut peers = host
            .items("keepalived")
            .flat_map(|one| one.each("unicast_peer"));
        (is_role || draft.machines.is_placeholder(draft.machines.of_host(*at)))
            && !draft.hints.is_some_and(|hints| {
                hints.named_hosts.contains(&host.name)
                    || hints
                        .members
                        .keys()
                        .any(|name| is_among(name, "keepalived haproxy"))
            })
            && peers.next().is_none()
            && !binds.is_empty()
            && binds.iter().all(|bind| {
                bind.words()
                    .next()
                    .and_then(port_of)
                    .is_some_and(|port| port != API_PORT)
            })
    };
    if hosts.is_empty() || addresses.len() < hosts.len().max(2) || !hosts.iter().all(fits) {
        return;
    }
    let servers = draft.machines.meet_all(&addresses, &[]);
    for (server, (host, _)) in servers.iter().zip(hosts) {
        draft.machines.absorb(*server, draft.machines.of_host(host));
    }
    draft.mark_guessed(&servers, "keepalived");
    draft.mark_guessed(&servers, "haproxy");
    draft.assume_that("kubernetes-balancers");
    draft.self_balanced = servers;
}
