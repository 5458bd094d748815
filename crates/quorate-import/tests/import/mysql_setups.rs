//! MySQL clusters that option files alone do not describe.

use super::case::Case;
use super::fixtures::{compose, definition};
use serde_json::json;

const SERVERS: [&str; 2] = [
    "a: image: mysql, ports: ['3307:3306']",
    "b: image: mysql, ports: ['3308:3306']",
];
const GALERA: &str = "[mysqld]\nwsrep_on=ON\nwsrep_cluster_address=gcomm://";

fn haproxy(port: u16, servers: &[&str]) -> String {
    let lines = servers
        .iter()
        .map(|server| format!(" server {server} {server}:{port} check\n"));
    format!(
        "defaults\n mode tcp\nlisten database\n bind *:3306\n{}",
        String::from_iter(lines)
    )
}

fn assert_needs(case: &Case, part: &str) {
    let up = definition(&case.scenario()["service"]["database"]);
    assert!(up.contains(part), "{up}");
}

#[test]
fn a_balancer_in_front_of_routers_is_the_only_entry() {
    let case = Case::of(
        "balanced-routers",
        &[
            ("haproxy.cfg", haproxy(6033, &["p1", "p2"]).as_str()),
            (
                "setup.sql",
                "INSERT INTO mysql_servers VALUES (0,'a',3306),(1,'b',3306);",
            ),
        ],
    );
    assert_eq!(case.running("proxysql"), ["p1", "p2"]);
    assert_eq!(case.scenario()["service"].as_object().unwrap().len(), 1);
    assert_needs(&case, "haproxy > proxysql.serving and any(proxysql.target");
}

#[test]
fn haproxy_backends_complete_the_galera_member_list() {
    let case = Case::of(
        "pool-members",
        &[
            ("galera.cnf", GALERA),
            ("haproxy.cfg", &haproxy(3306, &["a", "b", "c"])),
        ],
    );
    assert_eq!(case.running("mariadb"), ["a", "b", "c"]);
    assert!(case.guesses().contains(&"mysql-listed-members"));
}

#[test]
fn a_replica_of_galera_is_no_member_and_no_service() {
    let case = Case::of(
        "galera-follower",
        &[
            ("a/etc/my.cnf", format!("{GALERA}a,b,c").as_str()),
            ("copy/etc/my.cnf", "[mysqld]\nserver_id=9\nread_only=1"),
        ],
    );
    assert_eq!(case.running("mariadb"), ["a", "b", "c"]);
    assert_eq!(case.running("mysql_replica"), ["copy"]);
    assert_eq!(case.scenario()["service"].as_object().unwrap().len(), 1);
}

#[test]
fn the_primary_is_inferred_from_replication_commands() {
    for (name, text) in [
        (
            "Makefile",
            "FROM := b\nup:\n\t@docker exec a mysql -e \"CHANGE MASTER TO MASTER_HOST='$(FROM)'\"",
        ),
        (
            "ports.sh",
            "mysql -P3307 -e \"CHANGE MASTER TO MASTER_HOST='host.docker.internal', MASTER_PORT=3308\"",
        ),
        (
            "shell.sh",
            "mysqlsh root@b:3306 -e \"dba.createReplicaSet('x').addInstance('a:3306')\"",
        ),
    ] {
        assert_needs(
            &compose(&format!("primary-by-{name}"), &SERVERS, &[(name, text)]),
            "{b}",
        );
    }
}

#[test]
fn roles_are_guessed_from_container_names_and_images() {
    let case = compose(
        "named-roles",
        &[
            "writer: image: mysql",
            "reader: image: mysql",
            "front: image: mariadb/maxscale",
        ],
        &[],
    );
    assert_needs(&case, "maxscale > proc.mysql & {writer}");
    assert!(
        case.guesses().contains(&"mysql-roles")
            && case.guesses().contains(&"maxscale-unconfigured")
    );
}

#[test]
fn a_cluster_set_has_several_groups_and_a_bootstrapped_router() {
    let script = "shell.connect('a:3306')\nc=dba.createCluster('x')\nc.addInstance('b:3306')\n\
        d=c.createClusterSet('s').createReplicaCluster('c:3306','y')\nd.addInstance('d:3306')";
    let case = Case::of(
        "cluster-set",
        &[
            ("setup.js", script),
            ("start.sh", "mysqlrouter --bootstrap root@a"),
        ],
    );
    assert_eq!(
        case.scenario()["protocol"]["group"]["on"],
        json!(["a", "b"])
    );
    assert_eq!(case.running("mysql"), ["a", "b", "c", "d"]);
    assert_needs(&case, "mysql_router > group.writable");
}

#[test]
fn the_entrypoint_of_a_custom_image_makes_members() {
    let case = compose(
        "galera-entrypoint",
        &["a: build: .", "b: build: ."],
        &[
            (
                "Dockerfile",
                "FROM debian\nENV PEERS=a,b\nCOPY start.sh /\nENTRYPOINT [\"/start.sh\"]",
            ),
            (
                "start.sh",
                "exec mysqld --wsrep-cluster-address=gcomm://$PEERS",
            ),
        ],
    );
    assert_eq!(
        case.scenario()["protocol"]["galera"]["on"],
        json!(["a", "b"])
    );
}

#[test]
fn persisted_variables_override_option_files() {
    let case = Case::stored("mysql-persisted");
    assert_eq!(case.scenario()["protocol"]["group"]["autorejoin_tries"], 7);
}

#[test]
fn galera_is_inferred_from_proxy_configuration_alone() {
    let pool = haproxy(3306, &["a", "b", "c"]).replace("database", "galera");
    let monitor = "[a]\ntype=server\naddress=<IP>\n[b]\ntype=server\naddress=<IP>\n[c]\ntype=server\naddress=<IP>\n\
        [watch]\ntype=monitor\nmodule=galeramon\nservers=a,b,c";
    for (name, text) in [("haproxy.cfg", pool.as_str()), ("maxscale.cnf", monitor)] {
        let case = Case::of(&format!("galera-by-{name}"), &[(name, text)]);
        assert_eq!(
            case.scenario()["protocol"]["galera"]["on"],
            json!(["a", "b", "c"])
        );
    }
}

#[test]
fn a_plugin_or_cluster_address_flag_makes_containers_members() {
    for (name, flag) in [
        ("group", "plugin-load=group_replication.so"),
        ("galera", "wsrep-cluster-address=gcomm://a"),
    ] {
        let [b, c] = ["b", "c"].map(|name| format!("{name}: image: mysql, command: '--{flag}'"));
        let case = compose(&format!("bare-{name}"), &[SERVERS[0], &b, &c], &[]);
        assert_eq!(
            case.scenario()["protocol"][name]["on"],
            json!(["a", "b", "c"])
        );
    }
}

#[test]
fn the_peer_of_a_virtual_ip_runs_the_same_daemon() {
    let vrrp = "vrrp_instance V {\n virtual_router_id 1\n virtual_ipaddress {\n 192.0.2.9\n }\n}";
    for (process, path, text) in [
        (
            "mariadb",
            "a/etc/my.cnf",
            "[mysqld]\nserver_id=1\nauto_increment_increment=2",
        ),
        (
            "maxscale",
            "a/etc/maxscale.cnf",
            "[db]\ntype=server\naddress=db",
        ),
    ] {
        let case = Case::of(
            &format!("peer-of-{process}"),
            &[(path, text), ("a/etc/keepalived.conf", vrrp)],
        );
        assert_eq!(case.running(process), ["a", "backup"]);
    }
}

#[test]
fn the_port_of_another_container_names_no_source() {
    let script = "mysql -e \"CHANGE MASTER TO MASTER_HOST='relay', MASTER_PORT=3308\"";
    let case = compose(
        "foreign-port",
        &[SERVERS[0], SERVERS[1], "relay: image: debian"],
        &[("setup.sh", script)],
    );
    assert!(case.guesses().contains(&"mysql-roles"));
}

#[test]
fn a_check_script_adds_no_second_server() {
    let vrrp = "vrrp_script db {\n script /etc/check_mysql.sh\n}\nvrrp_instance V {\n virtual_router_id 1\n\
        virtual_ipaddress {\n 192.0.2.9\n }\n track_script {\n db\n }\n}";
    let case = Case::of(
        "checked-mysql",
        &[
            ("a/etc/my.cnf", "[mysqld]\ngtid_mode=ON"),
            ("a/etc/keepalived.conf", vrrp),
        ],
    );
    assert!(
        case.text().contains("track_script.ok = \"proc.mysql\""),
        "{}",
        case.text()
    );
}

#[test]
fn saved_status_outweighs_a_writable_replica() {
    let case = Case::stored("mysql-status");
    assert_needs(&case, "proc.mariadb & {a}");
    assert!(!case.guesses().contains(&"mysql-roles"));
}

#[test]
fn an_unrelated_database_is_no_replica() {
    let services = [
        "master: image: mysql",
        "slave: image: mysql",
        "wiki: image: mysql",
    ];
    let case = compose("unrelated-database", &services, &[]);
    assert_eq!(case.running("mysql"), ["master", "slave"]);
    assert!(case.guesses().contains(&"mysql-unrelated"));
    let stated = case.with(&["--members=mysql=master,slave,wiki"]);
    assert_eq!(stated.running("mysql").len(), 3);
}

#[test]
fn the_database_of_orchestrator_is_no_replica() {
    let others = [
        "store: image: mysql",
        "manager: image: orchestrator, volumes: ['./o.json:/etc/orchestrator.conf.json']",
    ];
    let settings =
        "{\n\"MySQLOrchestratorHost\": \"store\",\n\"RecoverMasterClusterFilters\": [\"*\"]\n}";
    let case = compose(
        "orchestrator-database",
        &[SERVERS, others].concat(),
        &[("o.json", settings)],
    );
    assert_eq!(case.running("mysql"), ["a", "b"]);
    assert_eq!(case.running("orchestrator_db"), ["store"]);
    assert!(case.guesses().contains(&"orchestrator-database"));
}

#[test]
fn differences_between_proxies_and_their_servers_are_guesses() {
    let maxscale = |servers: &str| {
        format!(
            "[a]\ntype=server\naddress=a\n[b]\ntype=server\naddress=b\n\
             [watch]\ntype=monitor\nmodule=galeramon\nservers=a,b\n\
             [route]\ntype=service\nrouter=readwritesplit\nservers={servers}\n"
        )
    };
    for (servers, differs) in [("b, a", false), ("a", true)] {
        let files = [
            ("a/etc/my.cnf", "[mysqld]\nserver_id=1".to_owned()),
            ("p1/etc/maxscale.cnf", maxscale("a,b")),
            ("p2/etc/maxscale.cnf", maxscale(servers)),
        ];
        let case = Case::of(&format!("services-differ-{differs}"), &files);
        assert_eq!(case.guesses().contains(&"mysql-proxies-differ"), differs);
        assert!(case.guesses().contains(&"galera-without-options"));
    }
}

#[test]
fn proxysql_does_not_use_an_offline_server() {
    let servers = "mysql_servers=({address=\"a\"},{address=\"b\",status=\"OFFLINE_HARD\"})";
    let case = Case::of(
        "offline-server",
        &[
            ("a/etc/my.cnf", format!("{GALERA}a,b,c").as_str()),
            ("p/etc/proxysql.cnf", servers),
        ],
    );
    assert_eq!(case.scenario()["protocol"]["proxysql"]["servers"], "{a}");
}

#[test]
fn an_image_named_after_innodb_runs_a_server() {
    let services = [
        "a: image: x/innodb-cluster, environment: [GROUP_NAME=g]",
        "b: image: x/innodb-cluster, environment: [GROUP_NAME=g, 'GROUP_SEEDS=a:6606']",
        "router: image: x/innodb-cluster",
    ];
    assert_eq!(
        compose("innodb-image", &services, &[]).running("mysql"),
        ["a", "b"]
    );
}

#[test]
fn a_copied_file_is_read_despite_an_unrendered_variable() {
    let options = format!("{GALERA}a,b,c\n") + "wsrep_node_name={{ ansible_hostname }}\n";
    let case = Case::of(
        "copied-variable",
        &[
            ("inventory", "[db]\na\nb\nc\n"),
            (
                "site.yml",
                "- hosts: db\n  tasks:\n  - copy: src=my.cnf dest=/etc/my.cnf\n",
            ),
            ("files/my.cnf", options.as_str()),
        ],
    );
    assert_eq!(case.running("mariadb"), ["a", "b", "c"]);
    assert!(case.guesses().contains(&"template-incomplete"));
}

#[test]
fn a_disabled_proxy_before_a_single_server_does_not_run() {
    let services = "services:\n  a:\n    image: mariadb\n    command: --server-id=1\n  # proxy:\n  #   build: ./maxscale\n";
    let proxy = "[maxscale]\n[a]\ntype=server\naddress=a\n";
    let case = Case::of(
        "disabled-proxy",
        &[("compose.yaml", services), ("maxscale/maxscale.cnf", proxy)],
    );
    assert!(!case.text().contains("[process.maxscale]"));
    assert!(case.guesses().contains(&"compose-unused-files"));
}

#[test]
fn the_host_of_a_lone_container_is_no_second_member() {
    let project = "services:\n  db: {image: mariadb, network_mode: host, volumes: ['./g.cnf:/etc/mysql/conf.d/g.cnf']}\n";
    let options = "[mysqld]\nwsrep_on=ON\nwsrep_cluster_address=gcomm://192.0.2.1\nwsrep_node_name=one\nwsrep_node_address=127.0.0.1\n";
    let case = Case::of(
        "galera-host-network",
        &[("compose.yml", project), ("g.cnf", options)],
    );
    assert_eq!(case.running("mariadb"), ["db"]);
    assert!(case.guesses().contains(&"mysql-members"));
}

#[test]
fn orchestrator_does_not_manage_an_unrelated_server() {
    let case = Case::of(
        "orchestrator-unrelated",
        &[
            ("db1/etc/my.cnf", "[mysqld]\nserver_id=1\nlog_bin=bin\n"),
            (
                "db2/etc/my.cnf",
                "[mysqld]\nserver_id=2\nlog_bin=bin\nread_only=1\n",
            ),
            ("wiki/etc/my.cnf", "[mysqld]\ndatadir=/srv/wiki\n"),
            (
                "orc/etc/orchestrator.conf.json",
                r#"{"MySQLTopologyUser": "orc", "RecoverMasterClusterFilters": ["*"]}"#,
            ),
        ],
    );
    assert_eq!(case.running("mysql"), ["db1", "db2"]);
    assert!(case.guesses().contains(&"mysql-unrelated"));
}
