//! MySQL and MariaDB clusters, with their managers and proxies.

use super::case::Case;
use super::fixtures::{compose, definition};
use serde_json::json;

pub fn assert_certain(case: &Case) {
    assert!(case.guesses().is_empty(), "{:?}", case.guesses());
}

fn maxscale(router: &str) -> String {
    format!(
        "[a]\ntype=server\naddress=a\n[b]\ntype=server\naddress=b\n\
         [watch]\ntype=monitor\nmodule=mariadbmon\nservers=a,b\n\
         [route]\ntype=service\nrouter={router}\nservers=a,b\n"
    )
}

fn galera(peers: &str) -> String {
    format!("[mysqld]\nwsrep_on=ON\nwsrep_cluster_address=gcomm://{peers}\n")
}

#[test]
fn containers_that_name_only_a_seed_are_one_galera_cluster() {
    let case = compose(
        "pxc",
        &[
            "a: image: percona/percona-xtradb-cluster",
            "b: image: percona/percona-xtradb-cluster, environment: [CLUSTER_JOIN=a]",
            "c: image: percona/percona-xtradb-cluster, environment: [CLUSTER_JOIN=a]",
        ],
        &[],
    );
    assert_eq!(
        case.scenario()["protocol"]["galera"]["on"],
        json!(["a", "b", "c"])
    );
    assert_certain(&case);
}

#[test]
fn two_galera_clusters_stay_apart() {
    let case = Case::of(
        "two-galeras",
        &[
            ("a/etc/my.cnf", galera("a,b,c")),
            ("x/etc/my.cnf", galera("x,y,z")),
        ],
    );
    assert_eq!(case.running("mariadb"), ["a", "b", "c"]);
    assert_eq!(case.running("mariadb2"), ["x", "y", "z"]);
}

#[test]
fn a_galera_member_without_peers_is_a_guess() {
    let case = Case::of("galera-alone", &[("a/etc/my.cnf", galera(""))]);
    // An empty gcomm:// also bootstraps at every start, which the model lacks.
    assert_eq!(case.guesses(), ["risk-not-modelled", "mysql-members"]);
    let case = case.with(&["--members=galera=a,b,c"]);
    assert_eq!(case.running("mariadb"), ["a", "b", "c"]);
    assert_eq!(case.guesses(), ["risk-not-modelled"]);
}

#[test]
fn mariadbmon_adds_no_replication_to_galera() {
    let files = [
        ("a/etc/my.cnf", galera("a,b")),
        ("gate/etc/maxscale.cnf", maxscale("readwritesplit")),
    ];
    let case = Case::of("galera-mariadbmon", &files);
    assert!(case.scenario()["protocol"]["replication"].is_null());
    assert_eq!(case.guesses(), ["maxscale-monitor"]);
}

#[test]
fn all_shards_are_needed() {
    let case = Case::of(
        "shards",
        &[("gate/etc/maxscale.cnf", maxscale("schemarouter"))],
    );
    let up = definition(&case.scenario()["service"]["all_shards"]);
    assert!(up.contains("{a} and any(") && up.contains("{b})"), "{up}");
    assert!(!case.text().contains("promote"));
}

#[test]
fn a_script_shows_the_primary_and_the_servers_of_proxysql() {
    let script = "#!/bin/sh\nSOURCE=b\ndocker exec a mysql -phunter22 <<EOF\n\
        CHANGE REPLICATION SOURCE TO\nSOURCE_HOST='$SOURCE',\nSOURCE_PASSWORD='hunter22';\nEOF\n";
    let sql = "INSERT INTO mysql_servers (hostname, hostgroup_id) VALUES ('a', 1),\n('b', 1);\n\
        INSERT INTO mysql_replication_hostgroups (writer_hostgroup, reader_hostgroup) VALUES (1, 2);\n";
    let services = [
        "a: image: mysql",
        "b: image: mysql",
        "gate: image: proxysql/proxysql",
    ];
    let case = compose(
        "change-source",
        &services,
        &[("setup.sh", script), ("proxy.sql", sql)],
    );
    assert_eq!(
        case.scenario()["protocol"]["proxysql"]["primary"],
        "proc.mysql & {b}"
    );
    assert!(!case.json.to_string().contains("hunter22"));
    assert_certain(&case);
}

#[test]
fn roles_without_evidence_are_a_guess() {
    let files = [
        ("a/etc/my.cnf", "[mysqld]\nserver_id=1\n"),
        ("b/etc/my.cnf", "[mysqld]\nserver_id=2\n"),
    ];
    let case = Case::of("mysql-roles", &files);
    assert_eq!(case.guesses(), ["mysql-roles"]);
    let case = case.with(&["--members=mysql=b,a"]);
    assert!(case.text().contains("proc.mariadb & {b} &"));
    assert_certain(&case);
}

#[test]
fn mysql_shell_creates_a_group_behind_mysql_router() {
    let case = Case::stored("innodb-cluster").with(&["--containers=machines"]);
    let protocols = &case.scenario()["protocol"];
    assert_eq!(protocols["group"]["on"], json!(["a", "b", "c"]));
    assert_eq!(protocols["mysql_router"]["primary"], "group.primary");
    assert!(!case.json.to_string().contains("hunter22"));
    assert_certain(&case);
}

#[test]
fn the_raft_leader_of_orchestrator_manages_the_replicas() {
    let case = Case::stored("orchestrator");
    let replication = &case.scenario()["protocol"]["replication"];
    assert_eq!(replication["on"], json!(["db2", "db1"]));
    assert_eq!(replication["managers"], "orchestrator_raft.committing");
    assert_eq!(case.running("orchestrator"), ["db1", "db2", "watch"]);
    assert_eq!(case.running("mysqlrouter"), ["watch"]);
    assert_certain(&case);
}

#[test]
fn group_replication_that_is_never_started_is_not_modelled() {
    let options = "[mysqld]\nlog_bin\ngroup_replication_group_seeds=a:1,b:1\ngroup_replication_start_on_boot=off\n";
    let sql = "CHANGE MASTER TO MASTER_HOST='a';\n";
    let case = Case::of(
        "dormant-group",
        &[
            ("a/etc/my.cnf", options),
            ("b/etc/my.cnf", options),
            ("b/setup.sql", sql),
        ],
    );
    assert_eq!(case.guesses(), ["group-not-started"]);
    assert!(case.scenario()["protocol"]["group"].is_null());
    let case = case.with(&["--members=group_replication=a,b"]);
    assert_eq!(
        case.scenario()["protocol"]["group"]["on"],
        json!(["a", "b"])
    );
}

#[test]
fn a_galera_monitor_without_a_usable_address_gives_no_empty_cluster() {
    let text = "[db1]\ntype=server\naddress=10.0.0=x\nmodule=galeramon\nservers=db1\n";
    let case = Case::of("no-usable-address", &[("maxscale.cnf", text)]);
    assert!(!case.json["scenario"].to_string().contains("on = []"));
}
