//! Redis with Sentinel, and Redis Cluster.

use super::case::Case;
use super::fixtures::compose;
use super::mysql::assert_certain;
use serde_json::json;

#[test]
fn a_command_writes_the_file_of_sentinel() {
    let case = Case::stored("sentinel-echo").with(&["--containers=machines"]);
    assert_eq!(case.running("redis_server"), ["a", "b"]);
    assert_eq!(case.running("redis_sentinel").len(), 3);
    let sentinel = &case.scenario()["protocol"]["sentinel"];
    assert_eq!(sentinel["master"], "b");
    assert_eq!(sentinel["down_after_milliseconds"], "4s");
    assert!(!case.json.to_string().contains("hunter22"));
    assert_certain(&case);
}

#[test]
fn no_sentinel_is_invented_for_the_quorum() {
    let case = compose(
        "bitnami-sentinel",
        &[
            "a: image: bitnami/redis",
            "b: image: bitnami/redis, environment: [REDIS_REPLICATION_MODE=slave, REDIS_MASTER_HOST=a]",
            "s: image: bitnami/redis-sentinel, environment: [REDIS_MASTER_HOST=a]",
        ],
        &[],
    );
    assert_eq!(case.running("redis_sentinel"), ["s"]);
    assert_eq!(case.guesses(), ["redis-quorum"]);
    let case = case.with(&["--containers=machines", "--members=sentinel=3"]);
    assert_eq!(case.running("redis_sentinel").len(), 3);
    assert_certain(&case);
}

#[test]
fn each_monitored_master_has_its_own_protocol() {
    let case = Case::of(
        "two-masters",
        &[
            (
                "s/etc/sentinel.conf",
                "sentinel monitor one a 6379 1\nsentinel monitor two x 6379 1\n",
            ),
            ("b/etc/redis.conf", "port 6379\nreplicaof a 6379\n"),
            ("y/etc/redis.conf", "port 6379\nreplicaof x 6379\n"),
        ],
    );
    assert_eq!(case.running("redis_server"), ["a", "b"]);
    assert_eq!(case.running("redis_server2"), ["x", "y"]);
}

#[test]
fn instances_of_a_cluster_share_their_machines() {
    let (mut files, mut nodes) = (Vec::new(), Vec::new());
    for (host, address) in [("a", "10.0.0.1"), ("b", "10.0.0.2"), ("c", "10.0.0.3")] {
        for port in [7001, 7002] {
            let text = format!("bind {address} 127.0.0.1\nport {port}\ncluster-enabled yes\n");
            files.push((format!("{host}/etc/redis-{port}.conf"), text));
            nodes.push(format!("{address}:{port}"));
        }
    }
    let computed = "#!/bin/sh\nredis-cli --cluster create $ARGUMENTS\n";
    files.push(("computed.sh".to_owned(), computed.to_owned()));
    assert_eq!(
        Case::of("cluster-unlisted", &files).guesses(),
        ["redis-cluster-roles"]
    );
    let script = format!(
        "#!/bin/sh\nredis-cli --cluster create {} \\\n --cluster-replicas 1\n",
        nodes.join(" ")
    );
    files.push(("create.sh".to_owned(), script));
    let case = Case::of("cluster-created", &files);
    assert_eq!(case.machines(), ["a", "b", "c"]);
    let scenario = case.scenario();
    assert_eq!(
        scenario["protocol"]["redis"]["replicas"],
        json!({"a": "c", "b": "a", "c": "b"})
    );
    assert_eq!(scenario["process"]["redis_server2"]["restart"], "always");
    assert_certain(&case);
}

#[test]
fn a_script_that_counts_its_ports_starts_an_instance_on_each() {
    for (name, head) in [
        (
            "counted",
            "N=3\nfor (( i = 0; i < N; i++ )); do\nP=$(( 7000 + i ))",
        ),
        (
            "array",
            "ALL=(\n7000\n7001\n7002\n)\nfor P in ${ALL[@]}; do",
        ),
        ("seq", "ALL=$(seq 7000 7002)\nfor P in $ALL; do"),
    ] {
        let script =
            format!("{head}\ncat > $P/redis.conf <<E\nport $P\ncluster-enabled yes\nE\ndone\n");
        let case = Case::of(
            &format!("redis-{name}-ports"),
            &[
                ("start.sh", script.as_str()),
                ("ports.sh", "ALL='7000 7001 7002'\n"),
            ],
        );
        assert_eq!(
            case.scenario()["protocol"]["redis"]["masters"]
                .as_array()
                .map(Vec::len),
            Some(3),
            "{name}"
        );
    }
}

#[test]
fn redis_roles_come_from_folder_names_and_info_output_is_ignored() {
    let case = Case::of(
        "redis-named-roles",
        &[
            ("master/redis.conf", "port 6379\n"),
            ("slave/redis.conf", "port 6379\n"),
            ("redis-info", "# Server\nredis_version:7.2.0\nmaxmemory:0\n"),
        ],
    );
    assert_eq!(case.machines(), ["master", "slave"]);
    assert_eq!(case.json["cluster"][1]["systems"][0]["role"], "replica");
    assert!(case.guesses().contains(&"redis-roles"));
}
