//! Files that conflict with each other, or with what the user states.

use super::case::Case;
use super::fixtures::three_hosts;

#[test]
fn instances_at_different_addresses_are_not_said_to_share_a_machine() {
    let host = |n| format!("=== 700{n}/redis.conf\nport 700{n}\ncluster-enabled yes\n");
    let create = "=== up.sh\nredis-cli --cluster create 10.0.0.1:7001 10.0.0.2:7002 10.0.0.3:7003 --cluster-replicas 0\n";
    assert_eq!(
        three_hosts("spread", host, create).guesses(),
        ["redis-cluster-spread"]
    );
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
    assert_stray(&three_hosts("stray-id", host, ""), "kafka");
}

#[test]
fn another_path_in_zookeeper_adds_no_cluster() {
    let host = |n: usize| {
        format!(
            "=== h{n}/etc/kafka/server.properties\nbroker.id={n}\nzookeeper.connect=zk:2181/k{}\n",
            n / 3
        )
    };
    assert_stray(&three_hosts("stray-path", host, ""), "kafka");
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
    assert_stray(&three_hosts("stray-set", host, list), "mongod");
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
