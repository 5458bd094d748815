//! Kubernetes manifests, operators and kubeadm.

use super::case::Case;
use serde_json::json;

fn stateful(name: &str, replicas: usize, container: &str) -> String {
    format!(
        "---\napiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{name: {name}}}\nspec:\n  replicas: {replicas}\n  \
         template:\n    spec:\n      containers: [{{{container}}}]\n"
    )
}

#[test]
fn members_option_sets_the_nodes_and_the_pod_placement() {
    let case = Case::stored("cnpg");
    assert_eq!(
        case.guesses(),
        [
            "kubernetes-managed",
            "kubernetes-workers",
            "kubernetes-placement"
        ]
    );
    assert_eq!(case.running("etcd"), [""; 0]);
    assert!(case.scenario()["service"]["api"].is_null());
    let ledger = &case.scenario()["protocol"]["ledger"];
    assert_eq!(ledger["kind"], "cloudnativepg");
    assert_eq!(ledger["synchronous_number"], 1);
    let settled = case.with(&[
        "--members=control-plane=1",
        "--members=worker=a,b,c,d",
        "--members=ledger=b,c,d",
        "--strict",
    ]);
    assert_eq!(settled.running("postgres"), ["b", "c", "d"]);
}

#[test]
fn known_operators_map_to_protocols_and_unknown_ones_to_a_guess() {
    let case = Case::stored("operators");
    let scenario = case.scenario();
    for (name, kind, members) in [
        ("accounts", "patroni", 2),
        ("orders", "galera", 3),
        ("carts_rs0", "mongodb", 6),
        ("events", "kraft", 3),
        ("clicks_partition", "kafka", 2),
    ] {
        let protocol = &scenario["protocol"][name];
        assert_eq!(protocol["kind"], kind);
        assert_eq!(protocol["on"].as_array().map(Vec::len), Some(members));
    }
    assert!(
        scenario["service"]["orders"]["up"]
            .to_string()
            .contains("orders_haproxy")
    );
    assert!(case.guesses().contains(&"kubernetes-resources"));
    assert!(case.findings().contains(&"Q2068"));
}

#[test]
fn a_stateful_set_gets_the_protocol_of_its_daemon() {
    for (kind, container) in [
        ("etcd", "image: etcd"),
        ("consul", "image: consul, args: [agent, -server]"),
        (
            "failover_manager",
            "image: mariadb, args: [--master-host=db-0]",
        ),
        (
            "group_replication",
            "image: mysql, args: [--group-replication-start-on-boot]",
        ),
        (
            "repmgr",
            "image: repmgr, env: [{name: NUM_SYNCHRONOUS_REPLICAS, value: '1'}]",
        ),
        ("rabbitmq", "image: rabbitmq, args: [join_cluster]"),
        (
            "redis_cluster",
            "image: redis, args: [--cluster-enabled, 'yes']",
        ),
        (
            "redis_sentinel",
            "image: redis}, {name: sentinel, image: redis",
        ),
    ] {
        let case = Case::of(
            &format!("pods-{kind}"),
            &[("a.yaml", stateful("db", 3, container))],
        );
        let protocol = &case.scenario()["protocol"]["db"];
        assert_eq!(protocol["kind"], kind);
        assert_eq!(protocol["on"], json!(["worker", "worker1", "worker2"]));
    }
    let unknown = Case::of(
        "pods-unknown",
        &[("a.yaml", stateful("db", 3, "image: cassandra"))],
    );
    assert!(unknown.guesses().contains(&"kubernetes-any-pod"));
}

#[test]
fn numbered_single_pods_are_one_cluster_and_larger_sets_are_not() {
    let member = "image: etcd, args: [--discovery-srv=a]";
    let sets = [("etcd-1", 1), ("etcd-2", 1), ("locks-1", 3), ("locks-2", 3)];
    let text = sets
        .map(|(name, pods)| stateful(name, pods, member))
        .concat()
        + "---\nkind: [\n";
    let case = Case::of("pods-numbered", &[("a.yaml", text)]);
    assert_eq!(
        ["etcd", "etcd_locks_1", "etcd_locks_2"].map(|name| case.running(name).len()),
        [2, 3, 3]
    );
    assert!(case.guesses().contains(&"kubernetes-unread"));
}

#[test]
fn the_production_overlay_is_built() {
    let base = ["a", "b", "c"]
        .map(|name| stateful(name, 1, "image: shop"))
        .concat();
    let overlay = "resources: [../base]\nreplicas: [{name: a, count: 2}]\npatches:\n- path: b.yaml\n\
                   - target: {name: c}\n  patch: '[{op: replace, path: /spec/replicas, value: 4}]'\n";
    let case = Case::of(
        "overlays",
        &[
            ("base/all.yaml", base.as_str()),
            ("base/kustomization.yaml", "resources: [all.yaml]\n"),
            ("dev/kustomization.yaml", "resources: [../base]\n"),
            ("prod/kustomization.yaml", overlay),
            (
                "prod/b.yaml",
                "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: b}\nspec: {replicas: 3}\n",
            ),
        ],
    );
    let workloads = &case.scenario()["protocol"]["kubernetes"]["workload"];
    assert_eq!(
        ["a", "b", "c"].map(|name| &workloads[name]["replicas"]),
        [2, 3, 4]
    );
    assert!(case.guesses().contains(&"kustomize-overlays"));
    assert!(!case.guesses().contains(&"kustomize-partial"));
}

#[test]
fn control_planes_come_from_the_balancer_or_the_static_pods() {
    let two = Case::stored("kubeadm-flat");
    assert_eq!(two.running("etcd"), ["cp_a", "cp_b"]);
    assert!(two.findings().contains(&"Q2030"));
    let three = Case::stored("kubeadm-etc");
    assert_eq!(three.running("etcd"), ["cp_a", "cp_b", "cp_c"]);
    assert_eq!(three.guesses(), ["kubernetes-no-workers"]);
    assert_eq!(three.findings(), [""; 0]);
    let one = Case::stored("kubeadm");
    assert_eq!(one.running("etcd"), ["cp1"]);
    assert!(one.guesses().contains(&"kubernetes-control-plane"));
}

fn with_claims(class: &str) -> String {
    stateful("db", 3, "image: zookeeper, args: [--servers=3]")
        + &format!("  volumeClaimTemplates: [{{spec: {{storageClassName: {class}}}}}]\n")
}

#[test]
fn local_volumes_place_their_pods() {
    let import = |nodes: [&str; 3]| {
        let mut text = with_claims("disks");
        for (index, node) in nodes.iter().enumerate() {
            let test = json!({"key": "kubernetes.io/hostname", "operator": "In", "values": [node]});
            let affinity =
                json!({"required": {"nodeSelectorTerms": [{"matchExpressions": [test]}]}});
            text += &format!(
                "---\napiVersion: v1\nkind: PersistentVolume\nmetadata: {{name: v{index}}}\nspec:\n  \
                 storageClassName: disks\n  local: {{path: /d}}\n  nodeAffinity: {affinity}\n"
            );
        }
        Case::of(&format!("volumes-{}", nodes.concat()), &[("a.yaml", text)])
    };
    let apart = import(["a", "b", "c"]);
    assert_eq!(apart.running("zookeeper"), ["a", "b", "c"]);
    assert!(!apart.findings().contains(&"Q2035"));
    assert!(!apart.guesses().contains(&"kubernetes-placement"));
    let together = import(["a"; 3]);
    assert_eq!(together.running("zookeeper"), ["a", "a_pod2", "a_pod3"]);
    assert!(together.findings().contains(&"Q2040"));
}

#[test]
fn an_nfs_storage_class_is_reported_as_a_guess_and_a_finding() {
    for (class, is_nfs) in [("nfs-client", true), ("fast", false)] {
        let case = Case::of(&format!("class-{class}"), &[("a.yaml", with_claims(class))]);
        assert_eq!(case.guesses().contains(&"kubernetes-nfs"), is_nfs);
        assert_eq!(case.findings().contains(&"Q2077"), is_nfs);
    }
}

#[test]
fn a_quorum_above_the_sentinels_is_lowered_and_reported() {
    let pod = "image: redis}, {name: sentinel, image: redis, env: [{name: QUORUM, value: '4'}]";
    let case = Case::of("pods-quorum", &[("a.yaml", stateful("db", 3, pod))]);
    assert_eq!(case.scenario()["protocol"]["db"]["quorum"], 3);
    assert!(case.guesses().contains(&"kubernetes-sentinel-quorum"));
}

#[test]
fn common_labels_give_a_service_its_selector() {
    let service =
        "---\napiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec:\n  ports: [{port: 80}]\n";
    for (labels, is_served) in [("commonLabels: {app: web}\n", true), ("", false)] {
        let layer = format!(
            "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources: [a.yaml]\n{labels}"
        );
        let files = [
            ("a.yaml", stateful("web", 2, "image: shop") + service),
            ("kustomization.yaml", layer),
        ];
        let case = Case::of(&format!("common-labels-{is_served}"), &files);
        assert_eq!(case.findings().contains(&"Q2056"), is_served);
    }
}

#[test]
fn force_new_cluster_counts_only_when_it_is_on() {
    for is_on in [true, false] {
        let pod = format!("image: etcd, args: [--discovery-srv=a, --force-new-cluster={is_on}]");
        let case = Case::of(
            &format!("forced-{is_on}"),
            &[("a.yaml", stateful("db", 3, &pod))],
        );
        assert_eq!(case.findings().contains(&"Q2081"), is_on);
    }
}

#[test]
fn a_node_pool_has_its_own_template_and_nodes() {
    let import = |version: &str| {
        let head = format!("---\napiVersion: kafka.strimzi.io/{version}\nkind: Kafka");
        let mut text = format!(
            "{head}\nmetadata: {{name: k}}\nspec:\n  kafka:\n    template:\n      pod:\n        topologySpreadConstraints: [{{maxSkew: 1}}]\n"
        );
        for (pool, cluster) in [("p", "k"), ("q", "missing")] {
            text += &format!(
                "{head}NodePool\nmetadata:\n  name: {pool}\n  labels: {{strimzi.io/cluster: {cluster}}}\nspec:\n  replicas: 2\n  roles: [broker, controller]\n  template:\n    kafkaContainer: {{env: [{{name: A}}]}}\n"
            );
        }
        Case::of(&format!("pool-{version}"), &[("a.yaml", text)])
    };
    assert!(!import("v1").findings().contains(&"Q2035"));
    let case = import("v1beta2").with(&["--members=worker=a,b,c", "--members=k-p=b,c"]);
    assert!(case.findings().contains(&"Q2035"));
    assert_eq!(case.running("kafka"), ["b", "c"]);
    for key in ["kubernetes-pool-template", "kubernetes-resources"] {
        assert!(case.guesses().contains(&key), "{key}");
    }
}

#[test]
fn an_idle_container_is_no_member() {
    for (command, members) in [("exec tail -f /dev/null", 0), ("sleep 5; etcd", 3)] {
        let pod = format!("image: etcd, command: [sh, -c, '{command}']");
        let case = Case::of(
            &format!("idle-{members}"),
            &[("a.yaml", stateful("db", 3, &pod))],
        );
        assert_eq!(case.running("etcd").len(), members);
    }
}

#[test]
fn switches_add_the_pooler_and_backups_of_zalando() {
    for is_on in [true, false] {
        let text = format!(
            "apiVersion: acid.zalan.do/v1\nkind: postgresql\nmetadata: {{name: db}}\nspec:\n  numberOfInstances: 2\n  enableConnectionPooler: {is_on}\n  enableLogicalBackup: {is_on}\n"
        );
        let case = Case::of(&format!("zalando-{is_on}"), &[("a.yaml", text)]);
        assert_eq!(case.text().contains("db_connectionpooler"), is_on);
        assert_eq!(case.findings().contains(&"Q2072"), !is_on);
    }
}

#[test]
fn the_kubernetes_nodes_are_inferred_from_a_readme() {
    for (index, (readme, members)) in [
        (
            "Run `minikube start`.",
            ["node1", "node1_pod2", "node1_pod3"],
        ),
        (
            "k3d cluster create \\\n --agents 1",
            ["node1", "node1_pod2", "node2"],
        ),
        (
            "eksctl create cluster --nodes=$N",
            ["worker", "worker1", "worker2"],
        ),
        (
            "a Ready master 1d v1.30\nb Ready <none> 1d v1.30\nc Ready <none> 1d v1.30",
            ["b", "b_pod2", "c"],
        ),
    ]
    .into_iter()
    .enumerate()
    {
        let case = Case::of(
            &format!("hinted-{index}"),
            &[("README.md", readme), ("a.yaml", &with_claims("disks"))],
        );
        assert_eq!(case.running("zookeeper"), members);
        assert_eq!(
            case.guesses().contains(&"kubernetes-nodes-hinted"),
            index != 2
        );
        assert_eq!(
            case.with(&["--members=worker=x,y,z"]).running("zookeeper"),
            ["x", "y", "z"]
        );
    }
}

#[test]
fn rabbitmq_pods_without_a_join_command_are_standalone() {
    for (readme, members) in [("", 0), ("rabbitmqctl join_cluster rabbit@db-0", 3)] {
        let case = Case::of(
            &format!("standalone-{members}"),
            &[
                ("README.md", readme),
                ("a.yaml", &stateful("db", 3, "image: rabbitmq")),
            ],
        );
        assert_eq!(case.running("rabbitmq").len(), members);
        assert_eq!(
            case.guesses().contains(&"kubernetes-standalone"),
            members == 0
        );
    }
}

#[test]
fn a_service_needs_its_proxy_its_shards_and_its_nfs_server() {
    let shards = ["a", "b"].map(|set| {
        stateful(
            set,
            3,
            &format!("image: mongo, args: [--shardsvr, --replSet={set}]"),
        )
    });
    let text = shards.concat() + &stateful("mongos", 1, "image: mongo") + &with_claims("nfs");
    let services = &Case::of("pods-tiers", &[("a.yaml", text)]).scenario()["service"];
    for (service, part) in [
        ("mongodb_sharded", "a.writable"),
        ("mongodb_sharded", "b.writable"),
        ("mongodb_sharded", "kubernetes.mongos"),
        ("db", "proc.nfs_volumes"),
    ] {
        assert!(
            services[service]["up"].to_string().contains(part),
            "{services}"
        );
    }
}

#[test]
fn further_operators_give_their_members() {
    for (group, kind, spec, process, count) in [
        (
            "databases.spotahome.com",
            "RedisFailover",
            "sentinel: {replicas: 5}",
            "redis_sentinel",
            5,
        ),
        (
            "redis.redis.opstreelabs.in",
            "RedisReplication",
            "clusterSize: 2, sentinel: {size: 3}",
            "redis_server",
            2,
        ),
        (
            "redis.redis.opstreelabs.in",
            "RedisCluster",
            "clusterSize: 3",
            "redis_server",
            6,
        ),
        (
            "zookeeper.pravega.io",
            "ZookeeperCluster",
            "replicas: 5",
            "zookeeper",
            5,
        ),
        (
            "etcd.database.coreos.com",
            "EtcdCluster",
            "size: 5",
            "etcd",
            5,
        ),
        (
            "mysql.presslabs.org",
            "MysqlCluster",
            "replicas: 2",
            "mysql",
            2,
        ),
        ("stackgres.io", "SGCluster", "instances: 2", "patroni", 2),
        (
            "kafka.strimzi.io",
            "KafkaConnect",
            "replicas: 2",
            "pods/db",
            3,
        ),
    ] {
        let text = format!(
            "apiVersion: {group}/v1\nkind: {kind}\nmetadata: {{name: db}}\nspec: {{{spec}}}\n"
        );
        assert_eq!(
            Case::of(kind, &[("a.yaml", text)]).running(process).len(),
            count,
            "{kind}"
        );
    }
}
