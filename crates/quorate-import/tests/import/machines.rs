//! Files get their machines by what they say, however they are arranged.

use super::case::Case;

fn patroni(name: &str, address: &str, offset: u16) -> String {
    format!(
        "scope: shop\nname: {name}\nrestapi:\n  connect_address: {address}:{}\n\
         etcd3:\n  hosts: 192.0.2.90:2379\npostgresql:\n  connect_address: {address}:{}\n",
        8008 + offset,
        5432 + offset
    )
}

fn haproxy(servers: &[&str]) -> String {
    let line = |(at, address)| format!("  server s{at} {address} check\n");
    let lines: String = servers.iter().enumerate().map(line).collect();
    format!("listen front\n  bind :5000\n  mode tcp\n{lines}")
}

fn keepalived(priority: u8, more: &str) -> String {
    format!(
        "vrrp_script alive {{\n script \"pidof haproxy\"\n}}\nvrrp_instance A {{\n virtual_router_id 7\n \
         priority {priority}\n virtual_ipaddress {{\n 192.0.2.100\n }}\n track_script {{\n alive\n }}\n{more}}}\n"
    )
}

fn galera(members: &str) -> String {
    format!(
        "[mysqld]\nwsrep_on=ON\nwsrep_provider=/usr/lib/g.so\nwsrep_cluster_address=gcomm://{members}\n"
    )
}

#[test]
fn members_are_the_same_in_every_arrangement() {
    let layouts = [
        "NAME.yml",
        "patroni/NAME.yml",
        ".docker/conf/NAME/patroni.yml",
        "etc/patroni-NAME.yml",
    ];
    for (index, layout) in layouts.into_iter().enumerate() {
        let files = [
            (
                layout.replace("NAME", "ash"),
                patroni("ash", "192.0.2.1", 0),
            ),
            (
                layout.replace("NAME", "elm"),
                patroni("elm", "192.0.2.2", 0),
            ),
            (
                "haproxy/haproxy.cfg".into(),
                haproxy(&["192.0.2.1:6432", "192.0.2.2:6432"]),
            ),
        ];
        let case = Case::of(&format!("arrangement-{index}"), &files);
        assert_eq!(case.running("patroni"), ["ash", "elm"], "{layout}");
        assert!(
            case.text()
                .contains(r#"["haproxy", "postgresql.writable"]"#)
        );
        assert!(case.guesses().contains(&"haproxy-machine"));
        let settled = case.with(&["--members", "haproxy=ash,elm"]);
        assert_eq!(settled.running("haproxy"), ["ash", "elm"]);
        assert!(!settled.guesses().contains(&"haproxy-machine"));
    }
}

#[test]
fn instances_at_one_address_fail_together() {
    for address in ["127.0.0.1", "192.0.2.1"] {
        let servers = [5432, 5433].map(|port| format!("{address}:{port}"));
        let files = [
            ("a.yml", patroni("ash", address, 0)),
            ("b.yml", patroni("elm", address, 1)),
            ("haproxy.cfg", haproxy(&[&servers[0], &servers[1]])),
        ];
        let scenario = Case::of(&format!("instances-{address}"), &files).scenario();
        assert_eq!(scenario["protocol"]["haproxy"]["servers"], "{ash, elm}");
        let together = scenario["component"][0]["nodes"].to_string();
        assert!(together.contains("ash") && together.contains("elm"));
    }
}

#[test]
fn a_shared_file_belongs_to_each_router() {
    let files = [
        (
            "keepalived/master.conf",
            keepalived(110, "unicast_peer {\n192.0.2.2\n}\n"),
        ),
        (
            "keepalived/backup.conf",
            keepalived(100, "unicast_peer {\n192.0.2.1\n}\n"),
        ),
        (
            "haproxy/haproxy.cfg",
            haproxy(&["192.0.2.1:80", "192.0.2.2:80"]),
        ),
    ];
    let case = Case::of("shared-balancer", &files);
    assert_eq!(case.running("haproxy"), ["backup", "master"]);
    assert_eq!(case.machines(), ["backup", "master"]);
    assert_eq!(case.guesses(), [""; 0]);
}

#[test]
fn an_assumed_keepalived_peer_is_a_guess_and_also_runs_haproxy() {
    let files = [
        ("keepalived.conf", keepalived(110, "")),
        ("haproxy.cfg", haproxy(&["web:80"])),
    ];
    let case = Case::of("lone-router", &files);
    assert_eq!(case.guesses(), ["keepalived-peer"]);
    assert_eq!(case.running("haproxy").len(), 2);
    for members in ["keepalived=3", "keepalived=a,b,c"] {
        let settled = case.with(&["--members", members]);
        assert_eq!(settled.guesses(), [""; 0]);
        assert_eq!(settled.machines().len(), 4);
        assert_eq!(settled.running("haproxy"), settled.running("keepalived"));
    }
}

#[test]
fn names_that_differ_in_their_domain_are_different_machines() {
    let files = [(
        "conf/my.cnf",
        galera("db.a.example,db.b.example,db.c.example"),
    )];
    let case = Case::of("first-label", &files);
    assert_eq!(case.machines(), ["db", "db1", "db2"]);
    assert!(!case.text().contains(".example"));
}

#[test]
fn pairing_by_order_is_a_guess_that_the_address_option_resolves() {
    let text = galera("192.0.2.1,192.0.2.2");
    let files = [
        ("red/etc/my.cnf", text.clone()),
        ("blue/etc/my.cnf", text),
        ("gate/etc/haproxy.cfg", haproxy(&["192.0.2.1:3306"])),
    ];
    let case = Case::of("by-order", &files);
    assert_eq!(case.running("mariadb"), ["blue", "red"]);
    assert_eq!(case.guesses(), ["paired-by-order"]);
    let settled = case.with(&["--address", "red=192.0.2.1"]);
    assert_eq!(settled.guesses(), [""; 0]);
    assert_eq!(
        settled.scenario()["protocol"]["haproxy"]["servers"],
        "{red}"
    );
}

#[test]
fn environments_are_not_merged() {
    let files = [
        ("dev/my.cnf", galera("a,b")),
        ("prod/my.cnf", galera("x,y,z")),
    ];
    let case = Case::of("environments", &files);
    assert_eq!(case.machines(), ["x", "y", "z"]);
    assert_eq!(case.guesses(), ["alternatives-left-out"]);
    let settled = case.with(&["--exclude", &format!("{}/prod", case.path)]);
    assert_eq!(settled.machines(), ["a", "b"]);
    assert_eq!(settled.guesses(), [""; 0]);
}

#[test]
fn a_variable_as_a_member_is_a_guess() {
    let files = [("haproxy.cfg", haproxy(&["a:80", "${OTHER}:80"]))];
    let case = Case::of("variable-member", &files);
    assert!(case.guesses().contains(&"unresolved-name"));
    let settled = case.with(&["--address", "b=${OTHER}"]);
    assert_eq!(settled.running("application"), ["a", "b"]);
    assert!(!settled.guesses().contains(&"unresolved-name"));
}

#[test]
fn a_script_creates_a_volume() {
    let script =
        "#!/bin/sh\nsudo gluster volume create www replica 2 arbiter 1 a:/b b:/b c:/b force\n";
    let case = Case::of("gluster-script", &[("setup.sh", script)]);
    assert_eq!(case.machines(), ["a", "b", "c"]);
    assert_eq!(case.scenario()["protocol"]["www"]["arbiter"], true);
}

#[test]
fn images_are_configured_by_variables() {
    let router = |name: &str, priority: u8| {
        format!(
            "  {name}:\n    image: osixia/keepalived\n    environment:\n      KEEPALIVED_PRIORITY: {priority}\n      \
             KEEPALIVED_VIRTUAL_IPS: \"#PYTHON2BASH:['192.0.2.9']\"\n"
        )
    };
    let text = format!(
        "services:\n{}{}  gate:\n    image: eeacms/haproxy\n    environment:\n      BACKENDS: a b\n",
        router("a", 90),
        router("b", 80)
    );
    let scenario = Case::of("balancer-images", &[("compose.yml", text)]).scenario();
    assert_eq!(scenario["protocol"]["keepalived"]["priority"]["b"], 80);
    assert_eq!(scenario["protocol"]["haproxy"]["servers"], "{a, b}");
}

#[test]
fn complete_files_in_one_folder_are_not_fragments() {
    let whole = |servers| format!("global\n  daemon\n{}", haproxy(servers));
    let files = [
        ("shop.cfg", whole(&["a:80"])),
        ("mail.cfg", whole(&["b:25"]).replace("front", "smtp")),
    ];
    let case = Case::of("unrelated-balancers", &files);
    assert_eq!(case.running("haproxy"), ["mail", "shop"]);
    assert_eq!(case.guesses(), ["machine-for-each-file"]);
}

#[test]
fn a_virtual_address_is_no_machine() {
    let files = [
        ("a/etc/keepalived.conf", keepalived(110, "")),
        ("b/etc/keepalived.conf", keepalived(100, "")),
        ("gate/etc/haproxy.cfg", haproxy(&["192.0.2.100:80"])),
    ];
    assert_eq!(
        Case::of("virtual-server", &files).machines(),
        ["a", "b", "gate"]
    );
}

#[test]
fn an_arbitrator_is_read_or_reported() {
    let case =
        |name, text: &str| Case::of(name, &[("my.cnf", galera("a,b")), (name, text.to_owned())]);
    let read = case("third-vote.cfg", "group = shop\naddress = gcomm://a,b\n");
    assert_eq!(read.running("mariadb"), ["a", "b"]);
    assert_eq!((read.running("garbd").len(), read.machines().len()), (1, 3));
    for (name, text) in [
        ("third-vote.sh", "#!/bin/sh\ngarbd -a gcomm://a,b\n"),
        (
            "third-vote.service",
            "[Service]\nExecStart=/bin/garbd -a gcomm://a,b\n",
        ),
    ] {
        assert!(
            case(name, text).guesses().contains(&"unread-system"),
            "{name}"
        );
    }
}

#[test]
fn overridden_provider_options_have_no_effect() {
    let text = galera("a,b,c")
        + "wsrep_provider_options=\"evs.suspect_timeout=PT50S\"\nwsrep_provider_options=\"gcache.size=1G\"\n";
    let case = Case::of("options-twice", &[("my.cnf", text)]);
    assert!(case.findings().contains(&"Q0330") && !case.findings().contains(&"Q0310"));
}

#[test]
fn a_check_script_is_judged_by_what_it_tests() {
    for (name, body) in [
        ("check_apiserver.sh", ""),
        (
            "check_etcd.sh",
            "P=5000\ncurl -u me:hunter2 http://localhost:${P}/ || exit 1",
        ),
        ("check_nginx.sh", ""),
        ("nginx.sh", "ps -ef | grep haproxy"),
        ("probe.sh", "if ! pgrep -x haproxy; then exit 1; fi"),
    ] {
        let router =
            |priority| keepalived(priority, "").replace("pidof haproxy", &format!("/opt/{name}"));
        let case = Case::of(
            name,
            &[
                ("keepalived-master.conf", router(101)),
                ("keepalived-backup.conf", router(100)),
                (
                    "haproxy.cfg",
                    haproxy(&["192.0.2.1:6443", "192.0.2.2:6443"]),
                ),
                (name, format!("#!/bin/sh\n{body}\n")),
            ],
        )
        .with(&["--members=keepalived=master,backup"]);
        assert_eq!(
            case.scenario()["protocol"]["keepalived"]["track_script"]["ok"],
            if body.contains("grep") {
                "proc.haproxy.present"
            } else {
                "proc.haproxy"
            },
            "{name}"
        );
        assert_eq!(case.running("kube_apiserver"), ["s0", "s1"]);
        assert!(!case.json.to_string().contains("hunter2"));
    }
}

#[test]
fn a_server_without_files_does_not_displace_the_primary() {
    let case = Case::of(
        "pgpool-third",
        &[
            ("master/postgresql.conf", "wal_level = replica\n"),
            (
                "slave/recovery.conf",
                "primary_conninfo = 'host=192.0.2.1'\n",
            ),
            (
                "pgpool.conf",
                "backend_hostname0 = 'a'\nbackend_hostname1 = 'b'\nbackend_hostname2 = 'c'\n",
            ),
        ],
    );
    let mut machines = case.json["cluster"].as_array().expect("a list").iter();
    let primary = machines.find(|machine| machine["systems"][0]["role"] == "primary");
    assert_eq!(primary.expect("a primary")["name"], "master");
    assert!(!case.guesses().contains(&"machine-for-each-file"));
}

#[test]
fn the_host_of_a_lone_proxy_is_a_guess_that_options_resolve() {
    let servers = "mysql_servers = ({ address=\"a\" }, { address=\"b\" }, { address=\"c\" })\n";
    let case = Case::of(
        "lone-proxy",
        &[
            ("my.cnf", galera("a,b,c")),
            ("proxysql.cnf", servers.to_owned()),
        ],
    );
    assert!(case.guesses().contains(&"mysql-proxy-machine"));
    for option in [
        "--members=proxysql=a",
        &format!("--host=a={}/./proxysql.cnf", case.path),
    ] {
        let settled = case.with(&[option]);
        assert_eq!(settled.running("proxysql"), ["a"]);
        assert_eq!(settled.machines().len(), 3);
        assert!(!settled.guesses().contains(&"mysql-proxy-machine"));
    }
}

#[test]
fn a_database_that_pacemaker_moves_is_one_service_on_nodes_matched_by_id() {
    let corosync = "totem {\n version: 2\n}\nnodelist {\n node {\n ring0_addr: 192.0.2.1\n nodeid: 1\n }\n \
                    node {\n ring0_addr: 192.0.2.2\n nodeid: 2\n }\n}\n";
    let crm = "node $id=\"1\" east\nnode $id=\"2\" west\nprimitive db ocf:heartbeat:mysql op monitor interval=10s\n\
               location home db 100: west\n";
    let case = Case::of(
        "moved-database",
        &[
            ("corosync.conf", corosync),
            ("cluster.crm", crm),
            ("my.cnf", "[mysqld]\nserver_id=1\ndatadir=/srv/db\n"),
        ],
    );
    assert_eq!(case.running("pacemaker"), ["east", "west"]);
    assert!(case.running("mariadb").is_empty());
    assert!(case.text().contains("db prefers west=100"));
}

#[test]
fn a_script_that_mounts_the_files_in_containers_is_a_guess() {
    for (mounted, is_guess) in [("galera.cnf", true), ("site", false)] {
        let script = format!("#!/bin/sh\ndocker run -d \\\n -v $PWD/{mounted}:/mnt/x image\n");
        let case = Case::of(
            &format!("docker-run-{is_guess}"),
            &[("galera.cnf", galera("a,b,c")), ("up.sh", script)],
        );
        assert_eq!(case.guesses().contains(&"script-containers"), is_guess);
    }
}

#[test]
fn an_address_after_the_name_of_a_frontend_is_its_bind() {
    for (address, is_missing) in [("*:80", false), ("", true)] {
        let text = format!(
            "frontend f {address}\n default_backend b\nbackend b\n server a 192.0.2.1:80\n"
        );
        let case = Case::of(&format!("old-bind-{is_missing}"), &[("haproxy.cfg", text)]);
        assert_eq!(case.findings().contains(&"Q0215"), is_missing);
    }
}

#[test]
fn a_subfolder_that_reuses_the_ports_is_an_alternative() {
    let file = |folder, port| {
        (
            format!("{folder}redis-{port}.conf"),
            format!("port {port}\ncluster-enabled yes\n"),
        )
    };
    let files = ["", "tuned/"].map(|folder| [7001, 7002, 7003].map(|port| file(folder, port)));
    let case = Case::of("ports-reused", &files.concat());
    assert!(case.guesses().contains(&"alternatives-left-out"));
    assert_eq!(case.machines(), case.with(&["--exclude=tuned"]).machines());
}

#[test]
fn a_sample_is_a_member_only_if_it_fits_the_edited_files() {
    let files = [
        (
            "server.properties",
            "broker.id=0\nlog.dirs=/tmp/kafka-logs\nzookeeper.connect=localhost:2181\n",
        ),
        (
            "server-1.properties",
            "broker.id=1\nlisteners=PLAINTEXT://:9094\nzookeeper.connect=localhost:2181\n",
        ),
        (
            "kraft/server.properties",
            "process.roles=broker,controller\nnode.id=1\ncontroller.quorum.voters=1@localhost:9093\nlog.dirs=/tmp/kraft-combined-logs\n",
        ),
    ];
    let case = Case::of("samples", &files);
    assert_eq!(case.running("kafka").len(), 2);
    assert!(case.guesses().contains(&"samples-left-out"));
    assert!(!case.guesses().contains(&"ensemble-several"));
}
