//! Compose projects: variables, merged files, mounts, builds and hosts.

use super::case::Case;

const PRIMARY: &str = "services:\n  a: {image: postgres}\n";
const STANDBY: &str = "{image: bitnami/postgresql, environment: [POSTGRESQL_MASTER_HOST=a]}";

#[test]
fn containers_are_assumed_to_share_a_host_unless_specified() {
    let case = Case::stored("etcd-three");
    assert_eq!(case.running("etcd"), ["kv1", "kv2", "kv3"]);
    assert_eq!(case.guesses(), ["containers-share-host"]);
    for (choice, is_shared) in [("machines", false), ("one-host", true)] {
        let case = case.with(&["--containers", choice, "--strict"]);
        assert_eq!(case.text().contains("[[component]]"), is_shared);
    }
}

#[test]
fn variables_come_from_files_and_options_but_not_from_the_process() {
    let text = format!(
        "{PRIMARY}  b:\n    image: postgres\n    env_file: b.env\n    scale: ${{N:-${{M}}}}\n    command: -c cluster_name=$DB_PASSWORD -c odd=$ODD\n"
    );
    let case = Case::of(
        "compose-variables",
        &[
            ("compose.yml", text.as_str()),
            (".env", "M=2\nDB_PASSWORD=hunter2\nODD=731942\n"),
            ("b.env", "REPLICATE_FROM=${HOME}\n"),
        ],
    );
    assert!(case.guesses().contains(&"compose-variable"));
    let case = case.with(&["--env", "HOME=a"]);
    assert_eq!(case.running("postgres"), ["a", "b_1", "b_2"]);
    assert_eq!(case.guesses(), ["containers-share-host"]);
    let printed = case.json.to_string();
    assert!(!printed.contains("hunter2") && !printed.contains("731942"));
}

#[test]
fn environment_files_may_have_a_byte_order_mark_and_see_earlier_ones() {
    let text = format!(
        "{PRIMARY}  b:\n    image: postgres\n    env_file: [a.env, b.env]\n    scale: $N\n"
    );
    let case = Case::of(
        "compose-environment-files",
        &[
            ("compose.yml", text.as_str()),
            (".env", "\u{feff}N=2\n"),
            ("a.env", "SOURCE=a\n"),
            ("b.env", "REPLICATE_FROM=${SOURCE}\n"),
        ],
    );
    assert_eq!(case.running("postgres"), ["a", "b_1", "b_2"]);
    assert_eq!(case.guesses(), ["containers-share-host"]);
}

#[test]
fn includes_and_overrides_are_merged_and_variants_are_not() {
    let case = Case::of("compose-merged", &[
        ("compose.yml", "include: [parts/a.yml]\nservices:\n  b:\n    extends: {file: base.yml, service: standby}\n".to_owned()),
        ("parts/a.yml", PRIMARY.to_owned()),
        ("base.yml", format!("services:\n  standby: {STANDBY}\n")),
        ("compose.override.yml", "services:\n  b: {restart: always, scale: 2}\n".to_owned()),
        ("compose.small.yml", format!("{PRIMARY}  z: {STANDBY}\n")),
    ]);
    assert_eq!(case.running("postgres"), ["a", "b_1", "b_2"]);
    assert!(case.guesses().contains(&"compose-alternatives"));
}

#[test]
fn jobs_and_inactive_profiles_are_not_cluster_members() {
    let text = format!(
        "{PRIMARY}  b: &b {STANDBY}\n  c: {{<<: *b, profiles: [more]}}\n  load: {{<<: *b, command: psql -h a}}\n"
    );
    let case = Case::of("compose-jobs", &[("compose.yml", text)]);
    assert_eq!(case.running("postgres"), ["a", "b"]);
    assert_eq!(
        case.guesses(),
        ["compose-profiles", "containers-share-host"]
    );
    assert_eq!(
        case.with(&["--env", "COMPOSE_PROFILES=more"])
            .running("postgres"),
        ["a", "b", "c"]
    );
}

#[test]
fn a_version_1_file_builds_a_standby_from_a_script() {
    let case = Case::of(
        "compose-built",
        &[
            (
                "docker-compose.yml",
                "a:\n  image: postgres\nb:\n  build: copy\n  links: ['a:origin']\n",
            ),
            (
                "copy/Dockerfile",
                "FROM postgres:16\nENV FROM=origin\nCOPY start.sh /\nCMD [\"/start.sh\"]\n",
            ),
            (
                "copy/start.sh",
                "#!/bin/sh\npg_basebackup -R -h \"$FROM\" -D /data\nexec postgres\n",
            ),
        ],
    );
    assert_eq!(case.running("postgres"), ["a", "b"]);
    assert_eq!(case.guesses(), ["containers-share-host"]);
}

#[test]
fn the_command_chooses_among_the_files_of_a_shared_folder() {
    let service = |name, file| {
        format!(
            "  {name}: {{image: patroni, volumes: ['./conf:/c'], command: patroni /c/{file}.yml}}\n"
        )
    };
    let file = |tag| {
        format!(
            "scope: s\nname: $HOSTNAME\nrestapi: {{listen: ':8008'}}\ntags: {{nofailover: {tag}}}\n"
        )
    };
    let case = Case::of(
        "compose-shared",
        &[
            (
                "compose.yml",
                format!("services:\n{}{}", service("a", "x"), service("b", "y")),
            ),
            ("conf/x.yml", file(false)),
            ("conf/y.yml", file(true)),
        ],
    );
    assert_eq!(
        case.scenario()["protocol"]["postgresql"]["tags"]["nofailover"],
        "{b}"
    );
}

#[test]
fn one_file_for_each_host_gives_machines() {
    let list = "e1=http://10.0.0.1:2380,e2=http://10.0.0.2:2380,e3=http://10.0.0.3:2380";
    let files = [1, 2, 3].map(|n| (format!("n{n}/compose.yml"), format!("services:\n  kv:\n    image: etcd\n    command: etcd --name e{n} --initial-cluster {list}\n")));
    let case = Case::of("compose-hosts", &files).with(&["--strict"]);
    assert_eq!(case.running("etcd"), ["n1", "n2", "n3"]);
}

#[test]
fn published_ports_identify_containers() {
    let text = "services:\n  a: {image: postgres, ports: ['5441:5432']}\n  b: {image: postgres, ports: ['5442:5432'], environment: [REPLICATE_FROM=a]}\n  lb: {image: haproxy, volumes: ['./lb:/etc/haproxy.cfg']}\n";
    let balancer = "defaults\n  mode tcp\nlisten db\n  bind :5432\n  server x 10.0.0.9:5441 check\n  server y 10.0.0.9:5442 check\n";
    let case = Case::of("compose-ports", &[("compose.yml", text), ("lb", balancer)]);
    assert_eq!(case.machines(), ["a", "b", "lb"]);
}

#[test]
fn a_system_that_is_not_read_is_named() {
    let text =
        "services:\n  a: {image: cassandra, ports: ['9042:9042']}\n  b: {image: cassandra}\n";
    let case = Case::of("compose-unread", &[("compose.yml", text)]);
    assert!(
        case.json["guesses"]
            .to_string()
            .contains("Cassandra (a, b)")
    );
}

/// A primary and a standby in containers, with one more file.
fn beside_cluster(name: &str, path: &str, text: &str) -> Case {
    let compose = format!("{PRIMARY}  b: {STANDBY}\n");
    Case::of(name, &[("compose.yml", compose.as_str()), (path, text)])
}

#[test]
fn a_leftover_file_of_another_system_is_no_machine() {
    let case = beside_cluster(
        "compose-leftover",
        "my.cnf",
        "[mysqld]\nserver-id=1\nlog-bin=bin\n",
    );
    assert_eq!(case.machines(), ["a", "b"]);
    assert!(case.guesses().contains(&"compose-unused-files"));
    let case = beside_cluster(
        "compose-outside",
        "haproxy.cfg",
        "listen db\n  bind :5432\n  server a a:5432 check\n",
    );
    assert!(case.guesses().contains(&"compose-outside-files"));
}

#[test]
fn application_code_is_no_replica_set() {
    let case = beside_cluster(
        "compose-application",
        "app.js",
        "users.add('ann');\nusers.remove('bob');\n",
    );
    assert_eq!(case.machines(), ["a", "b"]);
    assert_eq!(case.guesses(), ["containers-share-host"]);
}

#[test]
fn a_script_beyond_the_nesting_limit_is_reported_as_a_guess() {
    let script = "for i in 1; do\n".repeat(20) + "echo $i\n" + &"done\n".repeat(20);
    let case = beside_cluster("compose-cut-script", "setup.sh", &script);
    assert!(case.guesses().contains(&"script-limit"));
}

#[test]
fn computed_members_of_a_replica_set_are_a_guess() {
    let compose = "services:\n  a: {image: mongo, command: --replSet rs}\n  b: {image: mongo, command: --replSet rs}\n";
    for (script, guess) in [
        (
            "rs.initiate();\nrs.add('b');\nrs.remove('b');\n",
            "mongodb-changes",
        ),
        (
            "rs.initiate();\nfor (const peer of peers) rs.add(peer);\n",
            "ensemble-unlisted",
        ),
    ] {
        let case = Case::of(
            &format!("compose-{guess}"),
            &[("compose.yml", compose), ("init.js", script)],
        );
        assert_eq!(case.machines(), ["a", "b"]);
        assert!(case.guesses().contains(&guess), "{script}");
    }
}

#[test]
fn different_routers_and_routes_are_guesses() {
    let compose = "services:\n  a: {image: mysql, command: --server-id=1 --log-bin}\n  b: {image: mysql, command: --server-id=2 --read-only}\n  \
        r1: {image: mysql/mysql-router, volumes: ['./1.conf:/etc/mysqlrouter.conf']}\n  \
        r2: {image: mysql/mysql-router, volumes: ['./2.conf:/etc/mysqlrouter.conf']}\n";
    let writes = "[routing:rw]\ndestinations = a:3306,b:3306\n";
    let both = format!("[routing:ro]\ndestinations = b:3306\n{writes}");
    for (first, differs) in [(writes, false), (both.as_str(), true)] {
        let case = Case::of(
            &format!("compose-routers-{differs}"),
            &[
                ("compose.yml", compose),
                ("1.conf", first),
                ("2.conf", writes),
            ],
        );
        for guess in ["mysql-proxies-differ", "mysql-router-routes"] {
            assert_eq!(case.guesses().contains(&guess), differs, "{guess}");
        }
    }
}

#[test]
fn a_service_that_is_commented_out_does_not_run() {
    let (path, text) = (
        "etc/haproxy/haproxy.cfg",
        "listen db\n  bind :5432\n  server a a:5432 check\n",
    );
    assert!(
        beside_cluster("compose-etc", path, text)
            .guesses()
            .contains(&"compose-outside-files")
    );
    let compose = format!("{PRIMARY}  b: {STANDBY}\n# lb:\n#   image: haproxy:2\n");
    let case = Case::of(
        "compose-disabled",
        &[("compose.yml", compose.as_str()), (path, text)],
    );
    assert_eq!(case.machines(), ["a", "b"]);
    assert!(case.guesses().contains(&"compose-unused-files"));
}

#[test]
fn a_shared_env_file_does_not_make_a_container_a_cluster_member() {
    let services = [
        ("z", "zookeeper"),
        ("a", "bitnami/kafka:3.5"),
        ("b", "bitnami/kafka:3.5"),
        ("web", "shop"),
    ]
    .map(|(name, image)| format!("  {name}: {{image: '{image}', env_file: .env}}\n"));
    let compose = format!("services:\n{}", services.concat());
    let variables = "KAFKA_CFG_ZOOKEEPER_CONNECT=z:2181\nKAFKA_CFG_LISTENERS=PLAINTEXT://:9092\n";
    let case = Case::of(
        "compose-common-env",
        &[("compose.yml", compose.as_str()), (".env", variables)],
    );
    assert_eq!(case.running("kafka"), ["a", "b"]);
}

#[test]
fn one_container_that_differs_is_reported() {
    let services = [("a", "always", "hunter2"), ("b", "no", "hunter2"), ("c", "always", "hunter3")].map(|(name, policy, key)| {
        format!("  {name}:\n    image: consul:1.15\n    restart: '{policy}'\n    command: agent -server -retry-join=a -encrypt={key}\n")
    });
    let case = Case::of(
        "compose-odd-one",
        &[("compose.yml", format!("services:\n{}", services.concat()))],
    );
    assert_eq!(case.scenario()["process"]["consul"]["restart"], "no");
    assert!(case.guesses().contains(&"container-restart-differs"));
    assert!(case.findings().contains(&"Q1227") && case.findings().contains(&"Q3347"));
    assert!(!case.json.to_string().contains("hunter"));
}

const ONE_HOST: &str = "services:
  keeper:
    image: zookeeper
    network_mode: host
    environment:
      ZOO_MY_ID: ${ID}
      ZOO_SERVERS: server.1=n1:2888:3888 server.2=n2:2888:3888 server.3=n3:2888:3888
  broker:
    image: bitnami/kafka
    network_mode: host
    environment:
      KAFKA_BROKER_ID: ${ID}
      KAFKA_ZOOKEEPER_CONNECT: n1:2181,n2:2181,n3:2181
";

#[test]
fn one_compose_file_is_instantiated_for_each_host() {
    let file = ("compose.yml", ONE_HOST);
    let own = [
        file,
        (".env.n1", "ID=1"),
        (".env.n2", "ID=2"),
        (".env.n3", "ID=3"),
    ];
    let stages = [file, (".env.dev", "ID=1"), (".env.prod", "ID=2")];
    for (key, files) in [
        ("compose-each-environment", &own[..]),
        ("compose-each-peer", &stages[..]),
    ] {
        let case = Case::of(key, files);
        assert_eq!(case.running("kafka"), ["n1", "n2", "n3"]);
        assert_eq!(case.running("zookeeper"), case.machines());
        assert_eq!(case.guesses(), [key, "kafka-default-factor"]);
    }
}

#[test]
fn a_topics_replication_factor_is_read_from_application_code() {
    for (name, code, is_read) in [
        ("A.java", "new NewTopic(name, 12, (short) 3);", true),
        ("b.js", "createTopics({replicationFactor: 3})", true),
        ("c.py", "# NewTopic(name, replication_factor=3)", false),
    ] {
        let case = Case::of(
            &format!("topics-{name}"),
            &[("compose.yml", ONE_HOST), (name, code)],
        );
        let replicas = case.scenario()["protocol"]["topic"]["on"].to_string();
        assert_eq!(replicas.contains("n3"), is_read, "{name}: {replicas}");
    }
}

#[test]
fn a_cluster_is_preferred_to_a_single_server_in_another_folder() {
    let cluster = format!("{PRIMARY}  b: {STANDBY}\n");
    let case = Case::of(
        "compose-reduced",
        &[("compose.yml", PRIMARY), ("ha/compose.yml", &cluster)],
    );
    assert_eq!(case.machines(), ["a", "b"]);
}

#[test]
fn an_application_that_is_left_out_is_a_guess() {
    for (image, is_guess) in [("shop", true), ("grafana", false)] {
        let text = format!(
            "{PRIMARY}  b: {STANDBY}\n  c: {{image: {image}, ports: [80], depends_on: [a]}}\n"
        );
        let case = Case::of(&format!("compose-{image}"), &[("compose.yml", text)]);
        assert_eq!(
            case.guesses().contains(&"applications-not-modelled"),
            is_guess
        );
    }
}

#[test]
fn the_parts_of_a_sharded_cluster_may_have_a_file_each() {
    let file = |name: &str, command: &str| {
        let text = format!("services:\n  {name}: {{image: mongo, scale: 2, command: {command}}}\n");
        (format!("{name}/compose.yml"), text)
    };
    let files = [
        file("meta", "mongod --configsvr --replSet meta"),
        file("data", "mongod --shardsvr --replSet data"),
        file("front", "mongos --configdb meta/meta"),
        ("mongod.conf".into(), "dbpath=/d\nlogpath=/l\n".into()),
    ];
    let case = Case::of("compose-shards", &files);
    assert_eq!(
        case.running("mongod"),
        ["data_1", "data_2", "meta_1", "meta_2"]
    );
    assert_eq!(case.running("mongos"), ["front_1", "front_2"]);
    assert_eq!(case.text().matches("[[component]]").count(), 1);
}

#[test]
fn drop_in_files_are_read_in_the_order_of_their_mount_points() {
    for (position, is_on) in [(1, false), (3, true)] {
        let compose = format!(
            "services:\n  db:\n    image: mysql\n    volumes:\n    - ./a.cnf:/etc/mysql/conf.d/{position}.cnf\n    - ./b.cnf:/etc/mysql/conf.d/2.cnf\n"
        );
        let file = |value| format!("[mysqld]\ngroup_replication_bootstrap_group={value}\n");
        let files = [
            ("compose.yml", compose),
            ("a.cnf", file("ON")),
            ("b.cnf", file("OFF")),
        ];
        let case = Case::of(&format!("mount-order-{position}"), &files);
        assert_eq!(case.findings().contains(&"Q2101"), is_on);
    }
}
