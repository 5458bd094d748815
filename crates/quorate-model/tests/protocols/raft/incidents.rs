//! The casebook entries about etcd, ZooKeeper and Kubernetes.

use crate::support::paths::repository;
use crate::support::{Lab, within};

/// The seconds for which a service is down in each replication: as it happened, and with the
/// prevention that the entry names.
fn downtimes(name: &str, service: &str) -> [Vec<f64>; 2] {
    let [text, script] = ["", "faults/"].map(|folder| {
        let path = repository(&format!("scenarios/incidents/{folder}{name}.toml"));
        std::fs::read_to_string(path).expect(name)
    });
    let prevention = text
        .lines()
        .find_map(|line| line.split_once("--set ")?.1.split_once('='));
    [
        Lab::new(&text),
        Lab::with(&text, &[prevention.expect("a prevention")]),
    ]
    .map(|lab| {
        let timelines = lab.replay(&script, 20);
        Vec::from_iter(timelines.iter().map(|timeline| {
            let [down, up] =
                ["down", "up"].map(|state| timeline.service_changes(service, state, 1.0));
            assert_eq!(down.len(), up.len(), "{name}: {service} does not recover");
            up.iter().zip(down).map(|(up, down)| up - down).sum::<f64>()
        }))
    })
}

fn assert_prevented(name: &str, service: &str, low_s: f64, high_s: f64) {
    let [happened, prevented] = downtimes(name, service);
    within(&happened, low_s, high_s);
    within(&prevented, 0.0, 0.0);
}

#[test]
fn etcd_revokes_all_leases_until_their_next_renewal() {
    assert_prevented("etcd-15247", "locks", 6.6, 6.7);
}

#[test]
fn a_lossy_follower_deposes_the_leader_without_pre_vote() {
    assert_prevented("cloudflare-2020", "write", 0.9, 60.0);
}

#[test]
fn new_zookeeper_hosts_form_a_second_ensemble() {
    assert_prevented("github-2020", "one_ensemble", 9110.0, 9120.0);
}

#[test]
fn expired_certificates_stop_the_api_but_no_pods() {
    assert_prevented("kubeadm-1651", "api", 14_400.0, 14_400.0);
    assert_prevented("kubeadm-1651", "web", 0.0, 0.0);
}

#[test]
fn a_dead_connection_causes_downtime_of_toleration_plus_pod_start() {
    assert_prevented("kubernetes-48638", "web", 305.0, 340.0);
}
