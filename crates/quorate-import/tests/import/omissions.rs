//! What the scenario lacks or replaces is a guess.

use super::case::Case;

const HAPROXY: &str =
    "defaults\n  mode tcp\nlisten web\n  bind *:80\n  server a a:80 check\n  server b b:80 check\n";

fn etcd_with(service: &str) -> String {
    let members = ["a", "b", "c"].map(|name| format!("  {name}:\n    image: quay.io/coreos/etcd\n    command: etcd --name {name} --initial-cluster a=http://a:2380,b=http://b:2380,c=http://c:2380\n"));
    format!("services:\n{}  front:\n{service}", members.concat())
}

fn workload(name: &str, image: &str, replicas: usize, argument: &str) -> String {
    format!(
        "---\napiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: {name}\nspec:\n  replicas: {replicas}\n  template:\n    spec:\n      containers:\n      - name: main\n        image: {image}\n        args: ['{argument}']\n"
    )
}

#[test]
fn a_proxy_that_lists_all_members_is_required_by_their_service() {
    let compose = etcd_with(
        "    image: caddy\n    volumes:\n    - C:\\My files\\front.conf:/etc/caddy/Caddyfile:ro\n",
    );
    let upstream = "reverse_proxy a:2379 b:2379 c:2379\n";
    let case = Case::of(
        "entry",
        &[("compose.yml", &*compose), ("front.conf", upstream)],
    );
    assert_eq!(case.running("caddy"), ["front"]);
    assert!(
        case.scenario()["service"]["etcd"]["up"]
            .to_string()
            .contains("proc.caddy")
    );
}

#[test]
fn other_containers_are_a_guess_if_they_may_be_an_entry() {
    for (image, port, is_guess) in [
        ("traefik", 80, true),
        ("own", 2379, true),
        ("shop", 80, false),
    ] {
        let compose = etcd_with(&format!(
            "    image: {image}\n    ports: ['{port}:{port}']\n"
        ));
        let case = Case::of(&format!("entry-{image}"), &[("compose.yml", compose)]);
        assert_eq!(
            case.guesses().contains(&"proxy-not-modelled"),
            is_guess,
            "{image}"
        );
    }
}

#[test]
fn separate_and_unmodelled_workloads_are_reported_as_guesses() {
    let all = [
        ("red", "mysql", 1),
        ("blue", "mysql", 1),
        ("front", "proxysql", 1),
        ("idle", "redis", 0),
    ];
    let all = all
        .map(|(name, image, replicas)| workload(name, image, replicas, "-v"))
        .concat();
    let case = Case::of(
        "unrelated",
        &[
            ("all.yml", &*all),
            (
                "join.sql",
                "CREATE SUBSCRIPTION s CONNECTION '' PUBLICATION p;\n",
            ),
        ],
    );
    for key in [
        "separate-instances",
        "proxy-not-modelled",
        "kubernetes-no-replicas",
        "replication-not-modelled",
    ] {
        assert!(case.guesses().contains(&key), "{key}");
    }
}

#[test]
fn single_pods_of_a_group_are_joined() {
    let all = ["red", "blue"]
        .map(|name| workload(name, "mysql", 1, "--group-replication-group-seeds=red,blue"));
    let case = Case::of("single-pods", &[("all.yml", all.concat())]);
    assert!(case.text().contains("kind = \"group_replication\""));
    assert!(!case.guesses().contains(&"replication-not-modelled"));
}

#[test]
fn refused_values_and_placeholders_are_guesses() {
    for (key, from, to) in [
        ("value-refused", "check", "check on-marked-down nonsense"),
        ("placeholder-name", "b b:", "YOUR_HOST YOUR_HOST:"),
    ] {
        let case = Case::of(key, &[("haproxy.cfg", HAPROXY.replace(from, to))]);
        assert!(case.guesses().contains(&key), "{key}");
    }
}

#[test]
fn a_comment_may_follow_a_quote_directly() {
    let compose = etcd_with("    image: \"traefik\"# the entry\n");
    assert!(
        !Case::of("tight-comment", &[("compose.yml", compose)])
            .guesses()
            .contains(&"file-broken")
    );
}

#[test]
fn a_failover_manager_without_an_importer_is_named() {
    let script = "#!/bin/sh\n/usr/bin/replication-manager monitor\n";
    let case = Case::of(
        "foreign-manager",
        &[("haproxy.cfg", HAPROXY), ("run.sh", script)],
    );
    assert!(case.guesses().contains(&"unread-no-reader"));
    assert!(case.text().contains("replication-manager (run.sh)"));
}

#[test]
fn commands_in_notes_are_a_guess() {
    let commands = "sudo apt update\nsudo gluster volume create v replica 2 a:/v b:/v\n";
    for (name, is_guess) in [("notes.txt", true), ("setup.sh", false)] {
        let case = Case::of(&format!("tried-{name}"), &[(name, commands)]);
        assert_eq!(case.guesses().contains(&"commands-in-document"), is_guess);
    }
}

#[test]
fn a_manager_that_is_commented_out_adds_no_members() {
    let compose = "services:\n  # old:\n  #   image: patroni\n  db:\n    image: postgres\n";
    let patroni = "scope: pg\nname: old\nrestapi:\n  listen: 0.0.0.0:8008\netcd:\n  host: etcd:2379\npostgresql:\n  listen: 0.0.0.0:5432\n";
    let case = Case::of(
        "manager-commented-out",
        &[("compose.yml", compose), ("patroni.yml", patroni)],
    );
    assert!(case.running("patroni").is_empty());
    assert!(case.guesses().contains(&"compose-unused-files"));
}

#[test]
fn replication_that_only_a_proxy_expects_is_a_guess() {
    let server = |name| format!("[{name}]\ntype=server\naddress={name}\n");
    let maxscale = format!(
        "[maxscale]\n[m]\ntype=monitor\nmodule=mariadbmon\nservers=a,b\n{}{}",
        server("a"),
        server("b")
    );
    for (option, is_guess) in [("--port=3306", true), ("--server-id=2", false)] {
        let compose = format!(
            "services:\n  a:\n    image: mariadb\n  b:\n    image: mariadb\n    command: {option}\n  proxy:\n    image: mariadb/maxscale\n    volumes: ['./maxscale.cnf:/etc/maxscale.cnf']\n"
        );
        let files = [("compose.yml", &compose), ("maxscale.cnf", &maxscale)];
        let case = Case::of(&format!("implied-replication-{is_guess}"), &files);
        assert_eq!(
            case.guesses().contains(&"mysql-replication-implied"),
            is_guess
        );
    }
}

#[test]
fn unsatisfiable_pod_anti_affinity_is_a_guess() {
    let cluster = "apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\nmetadata: {name: pg}\nspec: {instances: 3, affinity: {podAntiAffinityType: required}}\n";
    let case = Case::of("pending-pod", &[("pg.yaml", cluster)]);
    for (workers, is_guess) in [("worker=a,b", true), ("worker=a,b,c", false)] {
        let case = case.with(&["--members", workers]);
        assert_eq!(
            case.guesses().contains(&"kubernetes-anti-affinity"),
            is_guess
        );
    }
}

#[test]
fn the_zalando_operator_caps_instances_and_owns_its_pods() {
    let head = "---\napiVersion: acid.zalan.do/v1\nmetadata: {name: pg}\nkind:";
    let objects = format!(
        "{head} postgresql\nspec: {{numberOfInstances: 3}}\n{head} OperatorConfiguration\nconfiguration: {{max_instances: 2}}\n\
        ---\napiVersion: v1\nkind: Pod\nmetadata: {{name: pg-0, labels: {{cluster-name: pg}}}}\nspec: {{containers: [{{name: a, image: postgres}}]}}\n"
    );
    let case = Case::of("operator-limit", &[("all.yaml", objects)]);
    assert_eq!(case.running("patroni").len(), 2);
    assert!(!case.findings().contains(&"Q2057"));
}

#[test]
fn a_folder_named_old_is_left_out() {
    let heartbeat = "keepalive 2\ndeadtime 30\nauto_failback on\nnode x\nnode y\n";
    let case = Case::of(
        "old-folder",
        &[("haproxy.cfg", HAPROXY), ("old/ha.cf", heartbeat)],
    );
    assert!(case.guesses().contains(&"alternatives-left-out"));
    assert!(!case.machines().contains(&"x"));
}
