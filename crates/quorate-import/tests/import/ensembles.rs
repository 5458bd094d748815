//! Kafka, ZooKeeper, MongoDB, RabbitMQ, Consul and Proxmox VE.

use super::case::Case;
use super::fixtures::three_services;
use serde_json::json;

#[test]
fn kafka_uses_the_ensemble_and_topics_of_its_files() {
    let case = Case::stored("kafka-zookeeper");
    assert_eq!(case.running("kafka"), ["a", "b"]);
    assert_eq!(case.running("zookeeper"), ["a", "b", "c", "d"]);
    assert_eq!(case.guesses(), [""; 0]);
    let protocols = &case.scenario()["protocol"];
    assert_eq!(protocols["ensemble"]["learners"], "{d}");
    assert_eq!(protocols["topic"]["controller"], "ensemble.committing");
    assert_eq!(protocols["topic"]["min_insync_replicas"], 2);
    assert!(case.findings().contains(&"Q2366") && !case.findings().contains(&"Q1450"));
}

#[test]
fn controllers_and_tools_are_not_brokers() {
    let voters = "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=9@c:9093";
    let file = three_services(
        &format!(
            "  k#:\n    image: bitnami/kafka\n    environment: [KAFKA_CFG_NODE_ID=#, KAFKA_CFG_PROCESS_ROLES=broker, {voters}]\n"
        ),
        &format!(
            "  c:\n    image: bitnami/kafka\n    environment: [KAFKA_CFG_NODE_ID=9, KAFKA_CFG_PROCESS_ROLES=controller, {voters}]\n  \
            init:\n    image: bitnami/kafka\n    command: kafka-topics.sh --create --topic t --replication-factor 3\n"
        ),
    );
    let case = Case::of("kraft", &[file]).with(&["--containers=machines", "--strict"]);
    assert_eq!(case.running("kafka"), ["c", "k1", "k2", "k3"]);
    assert_eq!(case.scenario()["protocol"]["kraft"]["on"], json!(["c"]));
    assert_eq!(
        case.scenario()["protocol"]["topic"]["on"],
        json!(["k1", "k2", "k3"])
    );
    assert!(case.findings().contains(&"Q2357"));
}

#[test]
fn servers_on_localhost_share_a_machine() {
    let servers = "server.1=localhost:2881:3881\nserver.2=localhost:2882:3882\nserver.3=localhost:2883:3883\n";
    let files = [1, 2, 3].map(|n| {
        (
            format!("zoo{n}.cfg"),
            format!("dataDir=/z{n}\nclientPort=218{n}\n{servers}"),
        )
    });
    let case = Case::of("zookeeper-local", &files);
    assert_eq!(case.running("zookeeper").len(), 3);
    assert_eq!(
        case.scenario()["component"][0]["nodes"],
        json!(case.running("zookeeper"))
    );
}

#[test]
fn a_replica_set_has_its_arbiter_and_priorities() {
    let case = Case::stored("mongodb-arbiter");
    assert_eq!(case.running("mongod"), ["a", "b", "c"]);
    let set = &case.scenario()["protocol"]["shop"];
    assert_eq!(
        (
            &set["arbiters"],
            &set["priority"]["a"],
            &set["election_timeout"]
        ),
        (&json!("{c}"), &json!(2), &json!("5s"))
    );
    assert_eq!(case.findings(), ["Q2251"]);
    assert!(case.guesses().contains(&"mongodb-write-concern"));
}

#[test]
fn a_sharded_cluster_needs_every_shard() {
    let file = three_services(
        "  m#:\n    image: mongo\n    command: mongod --shardsvr --replSet s#\n",
        "  c:\n    image: mongo\n    command: mongod --configsvr --replSet cfg\n  r:\n    image: mongo\n    command: mongos --configdb cfg/c\n",
    );
    let up = Case::of("mongodb-shards", &[file]).scenario()["service"]["mongodb"]["up"].to_string();
    for signal in ["proc.mongos", "s1.writable", "s3.writable", "cfg.readable"] {
        assert!(up.contains(signal), "{up}");
    }
}

#[test]
fn rabbitmq_reads_the_classic_format_and_definitions() {
    let case = Case::stored("rabbitmq-classic");
    assert_eq!(case.running("rabbitmq"), ["a", "b", "c"]);
    assert_eq!(case.guesses(), [""; 0]);
    let protocols = &case.scenario()["protocol"];
    assert_eq!(
        protocols["rabbit_cluster"]["cluster_partition_handling"],
        "pause_minority"
    );
    assert_eq!(protocols["queue"]["kind"], "quorum_queue");
}

#[test]
fn consul_clients_do_not_vote() {
    let case = Case::stored("consul-agents");
    assert_eq!(
        case.scenario()["protocol"]["consul_raft"]["on"],
        json!(["a"])
    );
    assert_eq!(case.findings(), ["Q1470"]);
}

#[test]
fn consul_servers_without_files_are_a_guess() {
    let case = Case::of(
        "consul-count",
        &[(
            "a/etc/consul.d/server.hcl",
            "server = true\nbootstrap_expect = 3\n",
        )],
    );
    assert_eq!(
        (case.running("consul").len(), case.guesses()),
        (3, vec!["ensemble-unlisted"])
    );
    assert_eq!(
        case.with(&["--members=consul=a,b,c", "--strict"])
            .running("consul"),
        ["a", "b", "c"]
    );
}

#[test]
fn a_proxmox_guest_runs_only_where_its_disks_are() {
    let case = Case::stored("proxmox");
    assert_eq!(case.running("pve_ha_lrm"), ["a", "b", "c"]);
    assert_eq!(case.guesses(), [""; 0]);
    let guests = &case.scenario()["protocol"]["ha"]["guest"];
    assert_eq!(
        (&guests["vm100"]["needs"], &guests["vm101"]["needs"]),
        (&json!("{a, b}"), &json!("{b}"))
    );
    assert_eq!(guests["vm100"]["priority"], json!({"a": 2, "b": 0}));
    assert_eq!(
        case.findings()
            .iter()
            .filter(|code| **code == "Q2853")
            .count(),
        1
    );
}

#[test]
fn a_sample_file_in_a_mounted_folder_starts_no_daemon() {
    let compose = "services:\n  k:\n    image: wurstmeister/kafka\n    volumes: ['./config:/opt/kafka/config']\n  z:\n    image: zookeeper\n";
    let files = [
        ("compose.yml", compose),
        (
            "config/server.properties",
            "broker.id=1\nzookeeper.connect=z:2181\n",
        ),
        (
            "config/zookeeper.properties",
            "dataDir=/tmp/zookeeper\nclientPort=2181\n",
        ),
    ];
    assert_eq!(
        Case::of("kafka-samples", &files).running("zookeeper"),
        ["z"]
    );
}
