//! A template stands for a scenario, and is compared at its usual sizes.

use super::workspace::Workspace;

use quorate::api::Design;
use serde_json::Value;

pub const CHEAP: &str = "--profile none --engine simulate --replications 16";

pub fn downtime(run: &Value) -> f64 {
    let first = run["services"]
        .as_object()
        .unwrap()
        .values()
        .next()
        .unwrap();
    first["unavailability"]["estimate"].as_f64().unwrap()
}

#[test]
fn each_system_has_the_sizes_that_it_allows() {
    for (templates, sizes) in [
        (
            "galera patroni mongodb redis-sentinel proxmox proxmox-zfs wsfc small-stack Keepalived+HAProxy+App+Galera",
            "1,2,2+witness,3,4,5",
        ),
        (
            "server pair etcd kafka kubernetes group-replication three-tier",
            "1,2,3,4,5",
        ),
        ("pacemaker-drbd", "2,2+witness,3,4,5"),
        ("ceph hyperconverged redis-cluster", "3,4,5"),
    ] {
        for template in templates.split(' ') {
            let designs = Design::to_compare(vec![Design::from_path(template).unwrap()]);
            let found = designs
                .iter()
                .map(|design| design.options().set.last().unwrap().1.as_str());
            assert_eq!(Vec::from_iter(found).join(","), sizes, "{template}");
        }
    }
}

#[test]
fn a_witness_gives_two_nodes_a_majority_for_the_price_of_a_small_machine() {
    let place = Workspace::new("witness", &[]);
    for template in [
        "galera",
        "patroni",
        "mongodb",
        "redis-sentinel",
        "proxmox",
        "wsfc",
    ] {
        let compared = place.json(&format!("compare {template} --nodes 2,2+witness {CHEAP}"));
        for (index, cost) in [7000.0, 7300.0].into_iter().enumerate() {
            let design = &compared["decision"]["designs"][index];
            assert_eq!(design["failures_tolerated"], index, "{template}");
            assert_eq!(design["cost_per_year"], cost, "{template}");
        }
        place.run(&format!("new {template} --nodes 2+witness --profile none"));
        let written = place.json(&format!(
            "compare {template}.toml --nodes 2,2+witness {CHEAP}"
        ));
        for index in [0, 1] {
            assert_eq!(
                downtime(&written["designs"][index]),
                downtime(&compared["designs"][index]),
                "{template}"
            );
        }
    }
}

#[test]
fn one_server_is_down_for_its_repairs_and_waits_for_no_operator() {
    let place = Workspace::new("standalone", &[]);
    for template in ["galera", "group-replication", "patroni", "kafka"] {
        let run = place.json(&format!(
            "run {template} --nodes 1 --mtbf 10d --mttr 1h {CHEAP}"
        ));
        // An hour of repair and a minute of booting in 241 hours.
        assert!(
            (downtime(&run) * 241.0 / 1.02 - 1.0).abs() < 0.06,
            "{template}: {}",
            downtime(&run)
        );
    }
}

#[test]
fn a_file_comes_before_a_template_and_a_list_before_the_usual_sizes() {
    let place = Workspace::new(
        "namesake",
        &[
            ("mine", "extends = 'server'"),
            ("arbiter", "extends = '@stores/mongodb-arbiter.toml'"),
        ],
    );
    std::fs::rename(place.0.join("mine.toml"), place.0.join("galera")).unwrap();
    place.says("check galera arbiter.toml", &["mine"]);
    let exact = place.decision(&format!("wsfc --set nodes=2,3 {CHEAP}"));
    assert_eq!(exact["designs"].as_array().unwrap().len(), 2);
    assert_eq!(exact["designs"][1]["cost_per_year"], 10_800.0);
    place.write(
        "study",
        "schema = 1\nname = 's'\nscenarios = ['server']\n[vary]\nmttr = ['1h', '2h']",
    );
    place.says("study plan study.toml", &["2 points"]);
}

#[test]
fn a_template_is_a_part_of_a_stack() {
    let place = Workspace::new("parts", &[]);
    place.run("check haproxy+app+redis-sentinel+patroni pair+galera app+redis-cluster+kafka app+etcd app+pacemaker-drbd server+managed haproxy+etcd+patroni");
    assert!(
        Design::from_path("app+ceph")
            .unwrap_err()
            .to_string()
            .contains("platform")
    );
}

#[test]
fn a_managed_service_has_its_availability_and_its_price() {
    let place = Workspace::new("managed", &[]);
    place.run("new managed --availability 99.9% --price 500/month");
    let decision = place.decision("managed.toml galera --profile none --replications 100");
    let managed = &decision["designs"][0];
    assert!((managed["cost_per_year"].as_f64().unwrap() - 6000.0).abs() < 0.01);
    assert!(
        (managed["downtime_s_per_year"]["estimate"].as_f64().unwrap() / 31_558.0 - 1.0).abs()
            < 0.05
    );
}

#[test]
fn a_replication_factor_limits_the_failures_that_more_brokers_tolerate() {
    let place = Workspace::new("kafka", &[]);
    let decision = place.decision(&format!(
        "kafka --nodes 5 --set topic.replication_factor=2,3,4 {CHEAP}"
    ));
    // Two replicas have to be in sync.
    for spare in 0..3 {
        assert_eq!(decision["designs"][spare]["failures_tolerated"], spare);
    }
}

#[test]
fn a_tier_of_voters_is_no_witness_and_containers_fail_with_their_host() {
    let design = "node = [{ name = 'db', count = 2 }, { name = 'a' }, { name = 'b' }, { name = 'c' }]
        component = [{ name = 'host_itself', kind = 'power', nodes = ['a', 'b', 'c'], mtbf = '1y', mttr = '1h' }]
        process = { redis_server.on = 'db', redis_sentinel.on = ['a', 'b', 'c'] }
        protocol.redis.kind = 'redis_sentinel'
        service.s.up = 'any(redis.writable)'";
    let place = Workspace::new("voters", &[("apart", design)]);
    let run = place.json("run apart.toml --nodes 3 --mtbf 2y --mttr 1h --replications 2");
    assert_eq!(run["nodes"], 6);
    assert_eq!(run["design"]["components"][0]["mtbf_s"], 63_115_200.0);
    assert!(run["design"]["nodes"][1]["mtbf_s"].is_null());
}

#[test]
fn an_imported_arbiter_leaves_with_its_priority() {
    let place = Workspace::new("arbiter", &[]);
    place.run(&format!(
        "import {} -o set.toml",
        crate::support::paths::repository("tests/data/clusters/mongodb-arbiter").display()
    ));
    for size in ["3", "2+witness"] {
        assert_eq!(
            place.json(&format!(
                "run set.toml --nodes {size} --profile textbook-99 --replications 2"
            ))["nodes"],
            3
        );
    }
}

#[test]
fn an_imported_pacemaker_cluster_gets_two_node_at_two_nodes() {
    let place = Workspace::new("two-node", &[]);
    let nodes = ["a", "b", "c"]
        .map(|name| format!("node {{\nring0_addr: {name}\n}}\n"))
        .concat();
    let corosync = format!(
        "totem {{\nversion: 2\n}}\nnodelist {{\n{nodes}}}\nquorum {{\nprovider: corosync_votequorum\n}}\n"
    );
    let resources = "primitive vip IPaddr2 params ip=192.0.2.9\nproperty stonith-enabled=false\n";
    for (file, text) in [
        ("corosync.conf", corosync.as_str()),
        ("cluster.crm", resources),
    ] {
        std::fs::write(place.0.join(file), text).unwrap();
    }
    place.run("import corosync.conf cluster.crm -o cluster.toml");
    let decision =
        place.decision("cluster.toml --nodes 2,3 --profile textbook-99 --replications 2");
    assert_eq!(decision["designs"][0]["failures_tolerated"], 1);
}
