//! Files that conflict with each other, or with what the user states.

use super::case::Case;
use super::rules::case_of;

/// The files of three hosts, and others.
fn three(name: &str, host: impl Fn(usize) -> String, more: &str) -> Case {
    case_of(name, &(String::from_iter((1..=3).map(host)) + more))
}

#[test]
fn instances_at_different_addresses_are_not_said_to_share_a_machine() {
    let host = |n| format!("=== 700{n}/redis.conf\nport 700{n}\ncluster-enabled yes\n");
    let create = "=== up.sh\nredis-cli --cluster create 10.0.0.1:7001 10.0.0.2:7002 10.0.0.3:7003 --cluster-replicas 0\n";
    assert_eq!(
        three("spread", host, create).guesses(),
        ["redis-cluster-spread"]
    );
}

#[test]
fn an_unreachable_quorum_promotes_nobody() {
    let host = |n| format!("=== h{n}/etc/redis/sentinel.conf\nsentinel monitor m h1 6379 4\n");
    let case = three(
        "high-quorum",
        host,
        "=== h2/etc/redis/redis.conf\nreplicaof h1 6379\n",
    )
    .with(&["--members=sentinel=h1,h2,h3"]);
    assert!(!case.guesses().contains(&"redis-quorum"));
    assert!(case.text().contains("never_promoted"));
    assert!(case.json.to_string().contains("no failover at all"));
}

#[test]
fn a_replica_that_declines_failover_is_never_promoted() {
    let host = |n| {
        format!(
            "=== h{n}/etc/redis/redis.conf\ncluster-enabled yes\n=== r{n}/etc/redis/redis.conf\ncluster-enabled yes\n"
        )
    };
    let case = three("no-failover", host, "cluster-slave-no-failover yes\n");
    let barred = case.scenario()["protocol"]["redis"]["never_promoted"].to_string();
    assert!(barred.contains("r3") && !barred.contains("r2"), "{barred}");
    let audit = crate::support::program::succeeds(&["audit", &case.path, "--no-cost", "--details"]);
    assert!(audit.contains("excluded from failover"), "{audit}");
}

fn assert_stray(case: &Case, process: &str) {
    assert_eq!(case.running(process), ["h1", "h2", "h3"]);
    assert!(case.guesses().contains(&"ensemble-stray"));
    assert!(!case.guesses().contains(&"ensemble-several"));
}

#[test]
fn a_duplicate_id_adds_no_machine() {
    let host = |n: usize| {
        format!(
            "=== h{n}/compose.yml\nservices:\n  kafka:\n    image: apache/kafka\n    network_mode: host\n    \
             environment:\n      KAFKA_NODE_ID: {}\n      KAFKA_PROCESS_ROLES: broker,controller\n      \
             KAFKA_CONTROLLER_QUORUM_VOTERS: 1@10.0.0.1:9093,2@10.0.0.2:9093,3@10.0.0.3:9093\n      \
             KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://10.0.0.{n}:9092\n",
            n.min(2)
        )
    };
    assert_stray(&three("stray-id", host, ""), "kafka");
}

#[test]
fn another_path_in_zookeeper_adds_no_cluster() {
    let host = |n: usize| {
        format!(
            "=== h{n}/etc/kafka/server.properties\nbroker.id={n}\nzookeeper.connect=zk:2181/k{}\n",
            n / 3
        )
    };
    assert_stray(&three("stray-path", host, ""), "kafka");
}

#[test]
fn another_set_name_adds_no_instance() {
    let host = |n: usize| {
        format!(
            "=== h{n}/etc/mongod.conf\nreplication:\n  replSetName: rs{}\n",
            n / 3
        )
    };
    let list = "=== h1/root/init.js\nrs.initiate({_id: 'rs0', members: [{host: 'h1'}, {host: 'h2'}, {host: 'h3'}]})\n";
    assert_stray(&three("stray-set", host, list), "mongod");
}

#[test]
fn placeholders_of_repmgr_are_named() {
    let text = "node_id=1\nnode_name='<name>'\nconninfo='host=<this node> user=repmgr'\n";
    let case = Case::of("repmgr-blanks", &[("repmgr.conf", text)]);
    assert!(case.text().contains("placeholders in node_name, conninfo"));
    assert!(
        !case
            .with(&["--members=postgresql=2"])
            .guesses()
            .contains(&"repmgr-template")
    );
}
