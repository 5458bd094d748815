//! What the commands print about single systems: quoted lines, findings of the model, and refusals.

use super::case::Case;
use super::fixtures::{
    GALERA, SENTINELS, case_of, compose, condition, router, script, services, three_hosts,
    three_services,
};
use crate::support::program::{folder, quorate, run, succeeds};

#[test]
fn a_lone_balancer_is_reported_once_unless_a_second_is_stated() {
    let case = Case::stored("database");
    let text = succeeds(&["audit", &case.path, "--no-cost"]);
    assert!(text.contains("Q0209") && !text.contains("Q9001"), "{text}");
    assert!(
        !case
            .with(&["--members=haproxy=2"])
            .findings()
            .contains(&"Q0209")
    );
}

#[test]
fn too_many_hosts_are_refused() {
    let root = folder("too-many-hosts");
    for host in 0..301 {
        let etc = root.join(format!("lb{host}/etc"));
        std::fs::create_dir_all(&etc).expect("created");
        std::fs::write(etc.join("keepalived.conf"), router("")).expect("written");
    }
    assert!(
        run(&["audit", &root.to_string_lossy()])
            .stderr
            .contains("at most 300")
    );
}

#[test]
fn findings_point_at_the_server_and_quote_no_line_of_nginx() {
    let case = Case::of(
        "proxy-lines",
        &[
            (
                "haproxy.cfg",
                "listen web\n server a 192.0.2.1:80\n timeout server 1m\n",
            ),
            (
                "nginx.conf",
                "upstream app { server a; server b max_fails=0; } # hunter2\n",
            ),
        ],
    );
    let text = succeeds(&["audit", &case.path, "--no-cost", "--details"]);
    assert!(
        text.contains("Q3586") && !text.contains("hunter2"),
        "{text}"
    );
    assert!(
        text.contains("Q0204") && !text.contains("haproxy.cfg:3"),
        "{text}"
    );
}

#[test]
fn the_sites_of_nginx_run_behind_the_virtual_ip() {
    let case = Case::stored("nginx-pair");
    assert_eq!(case.running("nginx"), ["backup", "master"]);
    assert_eq!(case.running("application"), ["app1", "app2", "app3"]);
    assert!(case.guesses().is_empty(), "{:?}", case.guesses());
    let pool = &case.scenario()["protocol"]["nginx_shop"];
    assert_eq!(pool["backup"], "{app3}");
    assert_eq!(pool["check"]["downinter"], "20s");
    assert_eq!(services(&case).len(), 2);
    assert!(services(&case).iter().all(|up| up.contains("vip > nginx_")));
    assert!(!succeeds(&["import", &case.path, "--format=json"]).contains("hunter2"));
}

#[test]
fn an_unreachable_sentinel_quorum_means_no_failover() {
    let host = |n| format!("=== h{n}/etc/redis/sentinel.conf\nsentinel monitor m h1 6379 4\n");
    let case = three_hosts(
        "high-quorum",
        host,
        "=== h2/etc/redis/redis.conf\nreplicaof h1 6379\n",
    )
    .with(&["--members=sentinel=h1,h2,h3"]);
    assert!(!case.guesses().contains(&"redis-quorum"));
    assert!(case.text().contains("never_promoted"));
    assert!(case.json.to_string().contains("no failover at all"));
}

#[test]
fn a_replica_that_declines_failover_is_never_promoted() {
    let host = |n| {
        format!(
            "=== h{n}/etc/redis/redis.conf\ncluster-enabled yes\n=== r{n}/etc/redis/redis.conf\ncluster-enabled yes\n"
        )
    };
    let case = three_hosts("no-failover", host, "cluster-slave-no-failover yes\n");
    let barred = case.scenario()["protocol"]["redis"]["never_promoted"].to_string();
    assert!(barred.contains("r3") && !barred.contains("r2"), "{barred}");
    let audit = succeeds(&["audit", &case.path, "--no-cost", "--details"]);
    assert!(audit.contains("excluded from failover"), "{audit}");
}

#[test]
fn a_loop_of_docker_run_is_a_cluster_on_one_host() {
    let script = "NAMES=(a b c)\nfor i in 0 1 2; do\n\
        docker run -itd --name ${NAMES[$i]} --health-cmd 'probe hunter2' -e X=hunter2 etcd:v3.5.9 \\\n\
        etcd --name ${NAMES[$i]} --initial-cluster a=http://a:2380,b=http://b:2380,c=http://c:2380\n\
        done\ndocker run --rm etcd:v3.5.9 etcdctl member list\n";
    let case = Case::of("docker-loop", &[("up.sh", script)]);
    assert_eq!(case.running("etcd"), ["a", "b", "c"]);
    assert!(case.guesses().contains(&"containers-share-host"));
    assert!(case.findings().contains(&"Q1201"));
    let audit = succeeds(&["audit", &case.path, "--no-cost", "--details"]);
    assert!(!format!("{}{audit}", case.json).contains("hunter2"));
}

#[test]
fn a_stack_file_imports_only_referenced_files_within_its_folder() {
    let stack = "services:\n  a: &db\n    image: mariadb\n    env_file: [db.env, ../outer.env]\n    \
        volumes: ['./conf:/etc/mysql/conf.d']\n  b: *db\n  c: *db\nnetworks:\n  default: {driver: overlay}\n";
    let case = Case::of(
        "docker-alone",
        &[
            ("app/stack.yml", stack),
            ("app/conf/g.cnf", GALERA),
            ("app/db.env", "INNER_PORT=1\n"),
            ("app/redis.conf", "port 6379\nappendonly yes\n"),
            ("outer.env", "OUTER_PORT=1\n"),
        ],
    );
    let text = succeeds(&[
        "import",
        &format!("{}/app/stack.yml", case.path),
        "--format=json",
    ]);
    for word in ["wsrep_cluster_address", "INNER_PORT", "swarm-placement"] {
        assert!(text.contains(word), "{word}");
    }
    assert!(!text.contains("OUTER_PORT") && !text.contains("appendonly"));
}

#[test]
fn an_init_script_determines_the_members_of_a_replica_set() {
    let file = three_services("  m#:\n    image: mongo\n    command: --replSet rs\n", "");
    assert!(
        Case::of("mongodb-unlisted", std::slice::from_ref(&file))
            .guesses()
            .contains(&"ensemble-unlisted")
    );
    let script = "LAST=m3\nmongosh -p hunter2 --eval \"rs.initiate(); rs.add(\\\"m2\\\"); rs.addArb('$LAST:27017')\"\n# rs.add('m4')\n";
    let case = Case::of("mongodb-script", &[file, ("init.sh", script.to_owned())]).with(&[
        "--containers=machines",
        "--accept=mongodb-write-concern",
        "--strict",
    ]);
    assert_eq!(case.running("mongod"), ["m1", "m2", "m3"]);
    assert_eq!(case.scenario()["protocol"]["rs"]["arbiters"], "{m3}");
    let audit = succeeds(&["audit", &case.path, "--no-cost", "--details"]);
    assert!(
        audit.contains("Q2251") && !format!("{audit}{}", case.json).contains("hunter2"),
        "{audit}"
    );
}

#[test]
fn a_dump_with_nodes_and_pods_needs_no_guess() {
    let case = Case::stored("manifests");
    assert_eq!(case.guesses(), [""; 0]);
    assert_eq!(case.running("zookeeper"), ["east", "east_pod2", "west"]);
    let protocols = &case.scenario()["protocol"];
    assert_eq!(protocols["zk"]["tick_time"], "3s");
    let api = &protocols["kubernetes"]["workload"]["api1"];
    assert_eq!(api["on"], "{east, west}");
    assert_eq!([&api["replicas"], &api["max_unavailable"]], [2, 0]);
    assert!(case.text().contains("zones = \"zone_c\"") && !case.text().contains("192"));
    let audit = succeeds(&["audit", &case.path, "--no-cost", "--details"]);
    assert!(
        audit.contains("Q2035") && audit.contains("Q2044"),
        "{audit}"
    );
    assert!(!format!("{audit}{}", case.json).contains("hunter2"));
}

#[test]
fn a_balancer_that_avoids_the_api_port_runs_on_the_control_plane() {
    let import = |port: u16| {
        let haproxy = format!(
            "defaults\n mode tcp\nfrontend api\n bind *:{port}\n default_backend api\nbackend api\n server a a:6443 check\n server b b:6443 check\n"
        );
        let files = [
            ("haproxy.cfg", haproxy.as_str()),
            (
                "keepalived.conf",
                "vrrp_instance A {\n interface eth0\n virtual_router_id 1\n virtual_ipaddress {\n 10.0.0.9\n }\n}\n",
            ),
            (
                "setup.sh",
                "#!/bin/sh\nkubeadm init --control-plane-endpoint api --token hunter2\n",
            ),
        ];
        Case::of(&format!("api-port-{port}"), &files)
    };
    let case = import(8443);
    for process in ["etcd", "haproxy", "keepalived"] {
        assert_eq!(case.running(process), ["a", "b"], "{process}");
    }
    assert!(case.guesses().contains(&"kubernetes-balancers"));
    let audit = succeeds(&["audit", &case.path, "--no-cost", "--details"]);
    assert!(audit.contains("Q2030") && !format!("{audit}{}", case.json).contains("hunter2"));
    assert_eq!(
        case.with(&["--members=keepalived=x,y"]).running("haproxy"),
        ["x", "y"]
    );
    assert!(!import(6443).running("haproxy").contains(&"a"));
}

#[test]
fn too_many_settings_are_refused() {
    let path = folder("too-many-settings").join("haproxy.cfg");
    let text = "backend b\n  server s 10.0.0.1:80 check\n".repeat(30_000);
    std::fs::write(&path, text).expect("written");
    let output = quorate(&["import", &path.to_string_lossy()])
        .output()
        .expect("ran");
    assert_eq!(output.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&output.stderr).contains("--exclude"));
}

#[test]
fn the_password_of_pcs_is_not_quoted() {
    let case = script(
        "login",
        "pcs host auth a b -u admin -p hunter22 && pcs property set stonith-enabled=false",
    );
    let report = succeeds(&["audit", &case.path, "--no-cost", "--details"]);
    assert!(report.contains("Q0602") && !report.contains("hunter22"));
}

/// The single points of failure, each with its message and line.
fn single_points(case: &Case) -> Vec<String> {
    let report = succeeds(&["audit", &case.path, "--no-cost", "--details"]);
    let findings = report
        .split("\n\n")
        .filter(|finding| finding.contains("[Q9001]"));
    findings.map(str::to_owned).collect()
}

#[test]
fn gluster_counts_bricks_and_the_peers_of_the_pool() {
    for (name, bricks, needs_a) in [
        ("doubled", "replica 3 a:/1 b:/1 a:/2", true),
        ("pair", "replica 2 a:/1 b:/1", false),
        (
            "even",
            "disperse 6 redundancy 2 a:/1 b:/1 c:/1 a:/2 b:/2 c:/2",
            false,
        ),
        ("sets", "disperse 3 a:/1 b:/1 c:/1 a:/2 a:/3 b:/2", true),
    ] {
        let text = format!(
            "gluster volume create v {bricks}\n\
            gluster volume set v cluster.server-quorum-type server\n\
            gluster volume create w replica 3 a:/w b:/w c:/w\n"
        );
        let points = single_points(&Case::of(
            &format!("managers-bricks-{name}"),
            &[("setup.sh", text)],
        ));
        assert_eq!(points.len(), usize::from(needs_a), "{name}: {points:?}");
        assert!(
            points
                .iter()
                .all(|point| point.contains("loss of a stops") && point.contains("setup.sh:1"))
        );
    }
}

#[test]
fn proxmox_guests_need_their_efi_disks_and_devices() {
    let files = [
        ("ha/groups.cfg", "group: g\n nodes a,b,c\n"),
        ("ha/resources.cfg", "vm: 100\n\nvm: 101\n"),
        (
            "storage.cfg",
            "lvmthin: thin\n content images\n\nrbd: pool\n content images\n",
        ),
        ("ceph.conf", "[global]\nosd pool default min size = 1\n"),
        (
            "nodes/a/qemu-server/100.conf",
            "ostype: l26\nscsi0: pool:d\nhostpci0: 01:00\n",
        ),
        (
            "nodes/b/qemu-server/101.conf",
            "ostype: l26\nefidisk0: thin:e\nscsi0: pool:f\n",
        ),
    ];
    let case = Case::of(
        "managers-guests",
        &files.map(|(path, text)| (format!("a/etc/pve/{path}"), text)),
    );
    assert!(condition(&case, "vm100").contains("{a, b, c} & net.clients) >= 2"));
    for guess in ["proxmox-ceph", "proxmox-devices"] {
        assert!(case.guesses().contains(&guess), "{guess}");
    }
    let points = single_points(&case);
    assert!(
        points.len() == 1 && points[0].contains("resources.cfg:3"),
        "{points:?}"
    );
}

#[test]
fn an_nfs_server_is_reported_at_its_mount() {
    let case = script(
        "nfs",
        "mount 10.0.0.5:/www /www\npcs property set stonith-enabled=false",
    );
    assert!(case.guesses().contains(&"nfs-address"));
    assert!(
        single_points(&case)
            .iter()
            .any(|point| point.contains("setup.sh:4"))
    );
    assert_eq!(case.with(&["--address=a=10.0.0.5"]).running("nfs"), ["a"]);
}

#[test]
fn invalid_fields_are_not_quoted() {
    let text = format!("{SENTINELS}          env: [{{name: A, value: 73519046, hunter2: x}}]\n");
    let case = Case::of("manifest-secret", &[("a.yaml", text)]);
    let output = succeeds(&["audit", &case.path, "--no-cost", "--details"]);
    assert!(
        output.contains("Q3401") && output.contains("Q3403"),
        "{output}"
    );
    assert!(
        !output.contains("73519046") && !output.contains("hunter2"),
        "{output}"
    );
}

#[test]
fn proxysql_is_audited_with_its_sql() {
    for (group, interval, is_wrong) in [(2, 2000, false), (3, 90000, true)] {
        let sql = format!(
            "INSERT INTO mysql_servers VALUES (1, 'a', 3306), -- the writer\n(2, 'b', 3306);\n\
             INSERT INTO mysql_users (username, password, default_hostgroup) VALUES ('u', 'hidden', {group}), ('v', 'x,hidden', 1);\n\
             SET mysql-monitor_password='hidden'; SET mysql-monitor_ping_interval={interval};\n"
        );
        let services = [
            "a: image: mysql",
            "b: image: mysql",
            "p: image: proxysql/proxysql",
        ];
        let case = compose("proxysql-admin-sql", &services, &[("admin.sql", &sql)]);
        for code in ["Q1507", "Q1509"] {
            assert_eq!(case.findings().contains(&code), is_wrong, "{code}");
        }
        let details = succeeds(&["audit", &case.path, "--no-cost", "--details"]);
        assert!(!format!("{details}{}", case.json).contains("hidden"));
    }
}

#[test]
fn containers_that_are_machines_share_no_host() {
    let path = "tests/data/clusters/etcd-three";
    assert!(Case::stored("etcd-three").findings().contains(&"Q1202"));
    let text = succeeds(&[
        "audit",
        path,
        "--no-cost",
        "--details",
        "--containers=machines",
    ]);
    assert!(!text.contains("Q1202"), "{text}");
}

#[test]
fn an_unsupported_system_is_refused_by_name_with_a_hint() {
    let root = folder("import-only-unread");
    std::fs::write(
        root.join("node.yaml"),
        "seed_provider:\n  - class_name: x\n",
    )
    .expect("written");
    let ran = run(&["import", &root.to_string_lossy()]);
    assert_ne!(ran.code, Some(0));
    assert!(
        ran.stderr.contains("Cassandra") && ran.stderr.contains("--list"),
        "{}",
        ran.stderr
    );
}

#[test]
fn a_playbook_module_mirrors_queues() {
    let case = case_of(
        "rabbitmq-policy",
        "=== inventory\n[brokers]\na\nb\n=== site.yml\n- hosts: brokers\n  tasks:\n  \
         - command: rabbitmqctl join_cluster rabbit@a\n  \
         - rabbitmq_policy: { name: ha, pattern: '.*', tags: { ha-mode: all } }\n",
    );
    assert!(case.findings().contains(&"Q2455"));
    let audit = succeeds(&["audit", &case.path, "--no-cost", "--details"]);
    assert!(!audit.contains("set_policy"), "{audit}");
}
