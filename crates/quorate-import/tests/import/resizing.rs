//! `nodes=N` on imported clusters.

use super::case::Case;
use super::pipeline::built;
use quorate_core::scenario::{document, overrides};

fn nodes(count: usize) -> [(String, String); 1] {
    [("nodes".to_owned(), count.to_string())]
}

/// The resized scenario on one line, without quotes.
fn resized(text: &str, count: usize) -> Result<String, String> {
    let mut scenario = document::parse("imported.toml", text).expect("TOML");
    overrides::apply_all(&mut scenario, &nodes(count)).map_err(|error| error.to_string())?;
    Ok(scenario.toml().replace('"', ""))
}

const REFUSED: [(&str, &str); 2] = [
    ("operators", "`process.patroni.on` has only worker, worker1"),
    ("pgbouncer-sidecars", "a separate condition for each member"),
];

const VALUES: [(&str, usize, &str); 15] = [
    (
        "ansible",
        4,
        "on = [lb_a, lb_b], servers = {db01, db02, db03, db04}, backup = {db02, db03, db04}",
    ),
    (
        "cnpg",
        2,
        "on = [control, control1, control2, worker, worker1]",
    ),
    ("envoy", 3, "backup = {app2, app3}"),
    ("innodb-cluster", 4, "nodes = [a, b, c, node4, gate]"),
    (
        "mongodb-arbiter",
        3,
        "arbiters = {c}, priority = { a = 2, b = 1, c = 1, node3 = 1 }",
    ),
    (
        "mysql-status",
        3,
        "up = any(proc.mariadb & {a} & net.clients)",
    ),
    (
        "nginx-pair",
        4,
        "servers = {app1, app2, app3, app4}, backup = {app3}",
    ),
    ("patroni", 2, "kind = raft, on = [pg1, pg2]"),
    ("patroni-variables", 2, "kind = raft, on = [kv1, kv2, kv3]"),
    ("sentinel-echo", 3, "redis_server = { on = [a, b, node3]"),
    ("sentinel-echo", 1, "redis_server = { on = [b]"),
    ("storage-pair", 3, "two_node = false"),
    (
        "storage-pair",
        3,
        "shoot_beta_node3 = { targets = {node3} }",
    ),
    (
        "vagrant-ansible",
        4,
        "lb2 = 120, lb1 = 110, lb3 = 109, lb4 = 108",
    ),
    ("web-pair", 2, "on = [lb1, lb2], servers = {web1, web2}"),
];

#[test]
fn every_stored_cluster_is_resized_or_refused_with_the_difference() {
    for folder in std::fs::read_dir(super::cluster("")).expect("a folder") {
        let name = folder
            .expect("an entry")
            .file_name()
            .into_string()
            .expect("a name");
        let case = Case::stored(&name);
        let text = case.text();
        if let Some((_, why)) = REFUSED.iter().find(|(known, _)| *known == name) {
            let error = resized(text, 4).expect_err(&name);
            assert!(error.contains(why), "{name}: {error}");
            continue;
        }
        let present = built(text, &[]).expect("valid");
        let size = present
            .placement
            .cluster
            .map_or(1, |cluster| cluster.members.len());
        for count in 2..=4 {
            if count == size {
                let unchanged = document::parse("", text).expect("TOML").toml();
                assert_eq!(resized(text, count), Ok(unchanged.replace('"', "")));
                continue;
            }
            let other =
                built(text, &nodes(count)).unwrap_or_else(|error| panic!("{name}: {error}"));
            assert_eq!(
                other.nodes.len() + size,
                present.nodes.len() + count,
                "{name}"
            );
        }
        for (_, count, value) in VALUES.iter().filter(|(known, ..)| *known == name) {
            let scenario = resized(text, *count).expect(&name);
            assert!(scenario.contains(value), "{value} in {scenario}");
        }
    }
}

#[test]
fn members_may_differ_in_zones_and_weights_but_not_in_hardware() {
    let text = "node = [{ name = 'db1', zones = 'a' }, { name = 'db2', zones = 'a' }, { name = 'db3', zones = 'b' }]
        protocol.galera = { kind = 'galera', pc.weight = [3, 2, 4] }";
    let [two, four] = [2, 4].map(|count| resized(text, count).expect("alike"));
    assert!(!two.contains("db2") && two.contains("[3, 4]"), "{two}");
    assert!(
        four.contains("name = db4, zones = b") && four.contains("[3, 2, 4, 2]"),
        "{four}"
    );
    let error = resized(&text.replace("zones = 'b'", "size = 2"), 4).expect_err("unlike");
    assert!(
        error.contains("`db3` has size = 2, and `db2` does not"),
        "{error}"
    );
}

#[test]
fn per_node_components_are_added_and_removed_with_their_nodes() {
    let text = "node = [{ name = 'db1' }, { name = 'db2' }]
        component = [{ name = 'a_itself', nodes = ['db1'] }, { name = 'b_itself', nodes = ['db2'] }]";
    let [single, three] = [1, 3].map(|count| resized(text, count).expect("alike"));
    assert!(!single.contains("b_itself"), "{single}");
    assert!(
        three.contains("name = db3_itself, nodes = [db3]"),
        "{three}"
    );
}

#[test]
fn shards_and_fixed_thresholds_are_refused() {
    let hosts = "node = [{ name = 'a' }, { name = 'b' }, { name = 'c' }]";
    let partitions = "protocol = { p = { kind = 'kafka', on = ['a', 'b'] }, q = { kind = 'kafka', on = ['b', 'c'] } }
        service.topic.up = 'any(p.writable) and any(q.writable)'";
    for (tables, why) in [
        (partitions, "has only a, b"),
        (
            "process.osd = {}\nservice.pool.up = 'count(proc.osd & {a, b, c}) >= 2'",
            "a fixed number",
        ),
        (
            "protocol.redis.masters = ['a', 'b', 'c']",
            "a different shard",
        ),
    ] {
        let error = resized(&format!("{hosts}\n{tables}"), 4).expect_err(why);
        assert!(error.contains(why), "{error}");
    }
}
