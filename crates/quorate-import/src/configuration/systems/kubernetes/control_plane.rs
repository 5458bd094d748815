//! The control plane and its etcd, with the settings of kubeadm.

use super::super::etcd;
use super::nodes::{Nodes, stated};
use super::objects::Fields;
use crate::configuration::amount;
use crate::configuration::draft::{Draft, Protocol, quoted};
use crate::configuration::item::Item;
use crate::configuration::site::ClusterConfig;

pub(super) fn setting<'a>(site: &'a ClusterConfig, path: &[&str]) -> Option<&'a Item> {
    site.with("kubeadm")
        .find_map(|(_, host)| host.setting("kubeadm", path))
}

/// The signal of the members of etcd that take writes, and whether they are the control-plane nodes.
fn store(draft: &mut Draft<'_>, control: &[usize]) -> (String, bool) {
    let site = draft.site;
    let endpoints = stated(site.files(), "etcd.external.endpoints");
    let host = site.with("kubeadm").next().map_or(0, |(at, _)| at);
    let mut members = etcd::members(draft, endpoints.into_iter(), host);
    let is_stacked = members.is_empty();
    if is_stacked {
        members = control.to_vec();
    }
    let is_it =
        |machines: &[usize]| !is_stacked || control.iter().all(|one| machines.contains(one));
    let known = draft
        .backends
        .iter()
        .find(|one| one.process == "etcd" && is_it(&one.machines));
    let signal = known.map(|one| one.writes.clone()).unwrap_or_else(|| {
        let flag = |flag: &str| setting(site, &["etcd", "local", "extraArgs", flag]);
        etcd::write_store(draft, "etcd", members, &flag)
    });
    (signal, is_stacked)
}

/// Adds etcd and the processes, and returns the table of the protocol `name` without workloads.
pub(super) fn write(draft: &mut Draft<'_>, name: &str, nodes: &Nodes, facts: &[&Item]) -> Protocol {
    let (site, all) = (draft.site, nodes.all());
    let (store, is_stacked) = match nodes.is_managed() {
        // No file shows a member of etcd, so there is no quorum to lose.
        true => ("proc.kube_apiserver".to_owned(), true),
        false => store(draft, &nodes.control),
    };
    draft.process("kube_apiserver", &nodes.control);
    draft.process("kube_controller", &nodes.control);
    draft.process("kubelet", &all);
    draft.assume_that("kubernetes-endpoint");
    let mut protocol = draft.protocol(name, "kubernetes", &all);
    protocol.put("store", quoted(&store), "");
    if !is_stacked {
        protocol.put("topology", quoted("external"), "");
    }
    let of_nodes = facts.iter().find_map(|fact| fact.field("version"));
    if let Some(item) = setting(site, &["kubernetesVersion"]).or(of_nodes)
        && let Some(Ok(minor)) = item.value.split('.').nth(1).map(str::parse::<u16>)
    {
        protocol.from("release", quoted(&format!("1.{minor}")), item);
    }
    write_settings(&mut protocol, site);
    protocol
}

fn write_settings(protocol: &mut Protocol, site: &ClusterConfig) {
    for key in [
        "node_monitor_period",
        "node_monitor_grace_period",
        "leader_elect.lease_duration",
        "leader_elect.renew_deadline",
        "leader_elect.retry_period",
    ] {
        // Written even where it is the default, which depends on the release.
        let flag = setting(
            site,
            &["controllerManager", "extraArgs", &key.replace('.', "-")],
        );
        if let Some((item, seconds)) = flag.and_then(|item| Some((item, item.seconds()?))) {
            protocol
                .table
                .from(key, quoted(&amount::written(seconds)), item);
        }
    }
    let flag = |name| setting(site, &["controllerManager", "extraArgs", name]);
    for (key, name, unit) in [
        ("node_eviction_rate", "node-eviction-rate", Some("/s")),
        (
            "secondary_node_eviction_rate",
            "secondary-node-eviction-rate",
            Some("/s"),
        ),
        ("unhealthy_zone_threshold", "unhealthy-zone-threshold", None),
    ] {
        let Some((item, number)) = flag(name).and_then(|item| Some((item, item.number()?))) else {
            continue;
        };
        match unit {
            Some(unit) if (0.0..1e6).contains(&number) => {
                protocol.from(key, quoted(&format!("{number}{unit}")), item);
            }
            None if (0.0..=1.0).contains(&number) => {
                protocol.from(key, format!("{number:?}"), item);
            }
            _ => {}
        }
    }
    protocol.number(
        "large_cluster_size_threshold",
        flag("large-cluster-size-threshold"),
    );
    protocol.flag(
        "disable_force_detach_on_timeout",
        flag("disable-force-detach-on-timeout"),
    );
    if let Some(item) = setting(site, &["nodeLeaseDurationSeconds"])
        && let Some(seconds) = item.seconds().filter(|seconds| *seconds > 0.0)
    {
        protocol.from(
            "node_lease_renewal",
            quoted(&amount::written(seconds / 4.0)),
            item,
        );
    }
}
