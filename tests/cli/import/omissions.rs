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
fn a_proxy_that_lists_all_members_is_their_entry() {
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
fn unrelated_workloads_are_named() {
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
