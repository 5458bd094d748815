//! Settings that one host has differently from its peers.

use super::case::Case;

/// The messages of Q0004 for three servers, each with these further lines.
fn drift(name: &str, lines: [&str; 3]) -> Vec<String> {
    let files = [1, 2, 3].map(|n| {
        let text = format!("bind 192.0.2.{n}\nport 6379\nappendonly yes\ndatabases 16\ntcp-backlog 511\nlogfile {n}.log\n{}\n", lines[n - 1]);
        (format!("kv{n}/etc/redis/redis.conf"), text)
    });
    let case = Case::of(&format!("drift-{name}"), &files);
    let all = case.json["findings"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|finding| finding["code"] == "Q0004");
    all.map(|finding| {
        finding["message"]
            .as_str()
            .unwrap()
            .replace("configuration drift: ", "")
    })
    .collect()
}

#[test]
fn the_host_that_differs_is_named() {
    assert_eq!(
        drift("value", ["hz 1", "hz 10", "hz 10"]),
        ["`hz` is `1` on kv1, but `10` on kv2, kv3"]
    );
    assert_eq!(
        drift("added", ["", "hz 1", ""]),
        ["`hz` is set like this on kv2, but not on kv1, kv3"]
    );
    assert_eq!(
        drift("missing", ["hz 1", "hz 1", ""]),
        ["`hz` is set like this on kv1, kv2, but not on kv3"]
    );
}

#[test]
fn roles_and_values_of_each_host_are_not_drift() {
    let replica = "replicaof 192.0.2.1 6379";
    assert!(drift("role", ["", replica, replica]).is_empty());
    assert!(drift("own", ["hz 1", "hz 2", "hz 3"]).is_empty());
}

#[test]
fn text_that_may_be_secret_is_not_printed() {
    let found = drift(
        "secret",
        ["loadmodule hunter2", "loadmodule b", "loadmodule b"],
    );
    assert_eq!(found, ["`loadmodule` on kv1 differs from that on kv2, kv3"]);
}

#[test]
fn members_of_different_shards_are_not_peers() {
    let file = |set, size| {
        format!(
            "net:\n  port: 27017\n  bindIp: 0.0.0.0\n  maxIncomingConnections: {size}\nstorage:\n  engine: wiredTiger\nreplication:\n  oplogSizeMB: 9000\n  replSetName: {set}\n"
        )
    };
    for (set, has_drift) in [("red", true), ("blue", false)] {
        let files = [
            ("a/etc/mongod.conf", file("red", 9000)),
            ("b/etc/mongod.conf", file(set, 8000)),
        ];
        let case = Case::of(&format!("drift-shard-{set}"), &files);
        assert_eq!(case.findings().contains(&"Q0004"), has_drift);
    }
}
