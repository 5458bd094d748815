//! Kafka, ZooKeeper, Consul, Vault and Nomad as repositories keep them, and the commands that start Compose.

use super::case::Case;
use super::fixtures::case_of;
use serde_json::json;

const BROKER: &str = "services:\n  k: {image: wurstmeister/kafka, environment: ['KAFKA_ZOOKEEPER_CONNECT=z:2181']}\n";
const STORE: &str = "services:\n  z: {image: zookeeper}\n";

/// Three copies of a text, in which `#` is their number.
fn thrice(text: &str) -> String {
    ["1", "2", "3"]
        .map(|number| text.replace('#', number))
        .concat()
}

#[test]
fn a_readme_merges_and_scales_compose_files() {
    let readme = "Run `docker compose -f a.yml -f b.yml up --scale k=3`.\n";
    let case = Case::of(
        "usage-scale",
        &[("a.yml", STORE), ("b.yml", BROKER), ("README.md", readme)],
    );
    assert_eq!(case.running("kafka"), ["k_1", "k_2", "k_3"]);
    assert_eq!(case.scenario()["protocol"]["topic"]["on"], json!(["k_1"]));
    assert!(
        case.guesses().contains(&"compose-command")
            && case.guesses().contains(&"kafka-default-factor")
    );
    assert_eq!(case.with(&["--exclude=README.md"]).running("kafka"), ["k"]);
}

#[test]
fn a_compose_file_that_another_depends_on_is_not_a_variant() {
    let case = Case::of(
        "usage-linked",
        &[("compose.yml", BROKER), ("compose.z.yml", STORE)],
    );
    assert_eq!(case.guesses(), ["containers-share-host"]);
}

#[test]
fn a_makefile_builds_an_image() {
    let files = "=== compose.yml\nservices:\n  a: {image: 'me/x:1.0'}\n\
        === Makefile\nall:\n\tcd image && docker build -t me/x:1.0 .\n=== image/Dockerfile\nFROM zookeeper\n";
    assert_eq!(case_of("usage-build", files).running("zookeeper"), ["a"]);
}

#[test]
fn scripts_for_windows_add_no_containers() {
    let run = "docker run -d --name c# consul agent -server -retry-join c1\n";
    let files = thrice(&format!("=== sh/c#.sh\n{run}=== bat/c#.bat\n{run}"));
    assert_eq!(
        case_of("run-windows", &files).running("consul"),
        ["c1", "c2", "c3"]
    );
}

#[test]
fn custom_images_form_an_ensemble_with_brokers() {
    let services = thrice(
        "  z#: {image: me/zookeeper-ha, command: 'z1,z2,z3 #'}\n  k#: {image: me/kafka-node, environment: [BROKER_ID=#]}\n",
    );
    let case = Case::of(
        "custom-images",
        &[("compose.yml", format!("services:\n{services}"))],
    );
    assert_eq!(
        case.scenario()["protocol"]["ensemble"]["on"],
        json!(["z1", "z2", "z3"])
    );
    assert_eq!(case.running("kafka"), ["k1", "k2", "k3"]);
    assert!(case.guesses().contains(&"kafka-without-quorum"));
}

#[test]
fn brokers_are_inferred_from_a_single_server_properties_file() {
    let file = "=== server.properties\nbroker.id=1\nzookeeper.connect=a:2181,b:2181,c:2181\n";
    let case = case_of("brokers-beside", file);
    assert_eq!(case.running("kafka"), ["a", "b", "c"]);
    assert!(case.guesses().contains(&"kafka-beside-zookeeper"));
    assert!(
        !case
            .with(&["--members=kafka=a"])
            .guesses()
            .contains(&"kafka-beside-zookeeper")
    );
    let files = format!("{file}=== producer.properties\nbootstrap.servers=x:9092,y:9092\n");
    assert_eq!(
        case_of("brokers-listed", &files).running("kafka"),
        ["x", "y"]
    );
}

#[test]
fn copies_of_the_kafka_directory_share_one_zookeeper() {
    let files = thrice(
        "=== n#/server.properties\nbroker.id=#\nlisteners=PLAINTEXT://:909#\nzookeeper.connect=localhost:2181\n\
        === n#/zookeeper.properties\ndataDir=/z\nclientPort=2181\n",
    );
    let case = case_of("kafka-copies", &files);
    assert_eq!(
        (case.running("kafka").len(), case.running("zookeeper").len()),
        (3, 1)
    );
}

#[test]
fn commands_start_consul_agents() {
    let case = Case::stored("consul-commands");
    assert_eq!(case.running("consul"), ["n1", "n2", "n3", "web"]);
    assert_eq!(
        case.scenario()["protocol"]["consul_raft"]["on"],
        json!(["n1", "n2", "n3"])
    );
    assert_eq!(case.guesses(), ["consul-commands"]);
    assert!(case.findings().contains(&"Q1477") && !case.json.to_string().contains("hunter2"));
}

#[test]
fn vault_needs_consul_and_nomad_has_its_own_quorum() {
    let case = Case::stored("vault-nomad");
    let scenario = case.scenario();
    assert_eq!(
        scenario["protocol"]["nomad_raft"]["on"],
        json!(["a", "b", "c"])
    );
    let up = scenario["service"]["vault"]["up"].to_string();
    assert!(
        up.contains("consul_raft.writable") && up.contains("proc.consul & {a}"),
        "{up}"
    );
    assert!(case.guesses().contains(&"vault-unseal") && !case.json.to_string().contains("hunter2"));
}

#[test]
fn vault_replicates_with_the_peers_that_it_joins() {
    let joins = thrice("retry_join {\nleader_api_addr = \"https://v#:8200\"\n}\n");
    let file = format!("disable_mlock = true\nstorage \"raft\" {{\n{joins}}}\n");
    let scenario = Case::of("vault-raft", &[("vault.hcl", file)]).scenario();
    assert_eq!(
        scenario["protocol"]["vault_raft"]["on"],
        json!(["v1", "v2", "v3"])
    );
}

#[test]
fn hosts_whose_script_edits_server_properties_are_brokers() {
    let machines =
        thrice("c.vm.define 'n#' do |n|\nn.vm.provision 'shell', path: 'k.sh', args: '#'\nend\n");
    let script = "sed -i \"s/broker.id=0/broker.id=$1/\" server.properties\n\
        sed -i 's|^zookeeper.connect=.*|zookeeper.connect=n1:2181|' server.properties\n";
    let files =
        format!("=== Vagrantfile\nVagrant.configure(2) do |c|\n{machines}end\n=== k.sh\n{script}");
    let case = case_of("kafka-sed", &files);
    assert_eq!(case.running("kafka"), ["n1", "n2", "n3"]);
    assert_eq!(case.running("zookeeper"), ["n1"]);
}

#[test]
fn brokers_with_a_local_zookeeper_share_its_machine() {
    let files = thrice("=== b#/server.properties\nbroker.id=#\nzookeeper.connect=localhost:2181\n");
    let case = case_of("kafka-same-port", &files);
    assert!(case.guesses().contains(&"kafka-one-machine"));
    assert_eq!(
        case.scenario()["component"][0]["nodes"],
        json!(case.machines())
    );
}

#[test]
fn an_entrypoint_needs_no_extension() {
    let files = "=== compose.yml\nservices:\n  a: {image: debian, command: /start, volumes: ['./start:/start']}\n\
        === start\n#!/bin/sh\nexec consul agent -server -bootstrap\n";
    assert_eq!(case_of("consul-entrypoint", files).running("consul"), ["a"]);
}

#[test]
fn replicas_are_where_the_description_of_their_topic_shows_them() {
    let mut files = Vec::from_iter((1..=3).map(|id| {
        (
            format!("k{id}/etc/kafka/server.properties"),
            format!("broker.id={id}\nzookeeper.connect=z:2181\nmin.insync.replicas=3\n"),
        )
    }));
    let topics = "Topic: t PartitionCount: 1 ReplicationFactor: 2\n Topic: t Partition: 0 Leader: 3 Replicas: 3,2 Isr: 3,2\n";
    files.push(("k1/topics.txt".to_owned(), topics.to_owned()));
    let case = Case::of("kafka-placement", &files);
    assert_eq!(
        case.scenario()["protocol"]["topic"]["on"],
        serde_json::json!(["k3", "k2"])
    );
    assert!(case.guesses().contains(&"kafka-too-few-replicas"));
}

#[test]
fn the_consul_image_runs_in_development_mode_despite_mounted_settings() {
    let compose =
        "services:\n  a: {image: hashicorp/consul, volumes: ['./a.hcl:/consul/config/a.hcl']}\n";
    let case = Case::of(
        "consul-default-command",
        &[
            ("compose.yml", compose),
            ("a.hcl", "server = true\ndatacenter = \"dc1\"\n"),
        ],
    );
    assert!(case.findings().contains(&"Q1476"));
}
