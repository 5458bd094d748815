//! Which machines an imported service depends on.

use super::case::Case;

#[test]
fn maxscale_uses_only_the_servers_of_its_services() {
    let text = "[maxscale]\nthreads=1\n[a]\ntype=server\naddress=a\n[b]\ntype=server\naddress=b\n\
        [watch]\ntype=monitor\nmodule=mariadbmon\nservers=a,b\n\
        [rw]\ntype=service\nrouter=readwritesplit\nservers=a\n\
        [ro]\ntype=service\nrouter=readconnroute\nrouter_options=slave\nservers=b\n";
    let scenario = Case::of("serving-maxscale", &[("maxscale.cnf", text)]).scenario();
    assert_eq!(scenario["protocol"]["maxscale"]["servers"], "{a}");
    assert!(
        scenario["service"]["database_reads"]["up"]
            .to_string()
            .contains("{b}")
    );
}

#[test]
fn positive_script_weights_raise_the_keepalived_priority() {
    let files = [("a", 100, 30), ("b", 110, 5)].map(|(host, priority, weight)| (
        format!("{host}/etc/keepalived/keepalived.conf"),
        format!("vrrp_script own {{\n script /opt/own\n weight {weight}\n}}\nvrrp_instance one {{\n virtual_router_id 7\n priority {priority}\n virtual_ipaddress {{\n 10.0.0.9\n }}\n track_script {{\n own\n }}\n}}\n"),
    ));
    let case = Case::of("serving-weights", &files);
    assert!(case.text().contains("{ a = 125, b = 110 }"));
    assert!(case.guesses().contains(&"keepalived-weights"));
}

#[test]
fn a_pooler_needs_its_database() {
    let text = "apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\nmetadata:\n  name: shop\nspec:\n  instances: 3\n---\n\
        apiVersion: postgresql.cnpg.io/v1\nkind: Pooler\nmetadata:\n  name: front\nspec:\n  cluster:\n    name: shop\n";
    let scenario = Case::of("serving-pooler", &[("shop.yaml", text)]).scenario();
    let up = |name: &str| scenario["service"][name]["up"].as_str().expect("a service");
    assert!(up("front").ends_with(up("shop")));
}

#[test]
fn redis_under_pacemaker_is_one_service_on_a_running_node() {
    let crm = "node 1: a\nnode 2: b\nprimitive cache ocf:heartbeat:redis op monitor interval=10s\nms caches cache\nproperty stonith-enabled=false\n";
    let case = Case::of(
        "serving-resource",
        &[
            ("a/etc/crm.txt", crm),
            (
                "a/etc/redis.conf",
                "port 6379\nappendonly yes\ndaemonize no\n",
            ),
        ],
    );
    let services = &case.scenario()["service"];
    assert_eq!(services.as_object().expect("services").len(), 1);
    assert!(services["cache"]["up"].to_string().contains("node.running"));
}

#[test]
fn a_lone_compute_node_is_modelled_and_a_scripted_address_is_a_guess() {
    let case = Case::of(
        "serving-slurm",
        &[
            (
                "slurm.conf",
                "ClusterName=c\nSlurmctldHost=head\nNodeName=work CPUs=4\n",
            ),
            (
                "move.sh",
                "#!/bin/sh\nip addr add 10.0.0.9/24 dev eth0\narping -U 10.0.0.9\n",
            ),
        ],
    );
    assert_eq!(case.running("slurmd"), ["work"]);
    assert!(case.guesses().contains(&"unread-no-reader"));
}
