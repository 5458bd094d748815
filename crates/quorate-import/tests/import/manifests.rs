//! The rules about the fields of manifests, and the daemons' rules in pods.

use super::case::Case;
use super::fixtures::SENTINELS;
use quorate_import::configuration::audit::Rules;

const MONITOR: &str = "sentinel monitor m 10.0.0.1 6379 2";
const HASTY: &str = "sentinel down-after-milliseconds m 100";

pub(super) fn lines(case: &Case, code: &str) -> Vec<u64> {
    let all = case.json["findings"].as_array().expect("a list").iter();
    all.filter(|finding| finding["code"] == code)
        .filter_map(|finding| finding["line"].as_u64())
        .collect()
}

#[test]
fn a_daemons_rule_points_at_its_line_once_in_every_form() {
    let map = format!(
        "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: settings}}\ndata:\n  sentinel.conf: |\n    {MONITOR}\n    {HASTY}\n"
    );
    let script = [
        "cat >/d/sentinel.conf <<EOF",
        MONITOR,
        HASTY,
        "EOF",
        "redis-sentinel /d/sentinel.conf",
    ]
    .join("\n            ");
    let command = format!(
        "          command:\n          - sh\n          - -c\n          - |\n            {script}\n"
    );
    for (name, rest, line) in [("pod-map", map, 22), ("pod-script", command, 21)] {
        let case = Case::of(name, &[("a.yaml", format!("{SENTINELS}{rest}"))]);
        assert_eq!(lines(&case, "Q0412"), [line], "{name}");
    }
    let files = [
        ("a.yaml", SENTINELS),
        ("watch.txt", &format!("{MONITOR}\n{HASTY}\n")),
        (
            "up.sh",
            "kubectl create configmap settings --from-file=sentinel.conf=watch.txt\n",
        ),
    ];
    assert_eq!(lines(&Case::of("pod-created-map", &files), "Q0412"), [2]);
}

#[test]
fn a_job_that_sets_a_system_up_is_checked() {
    let servers = SENTINELS
        .replace("sentinel", "db")
        .replace("redis:7", "mongo:7\n          args: [--replSet, one]");
    let job = "apiVersion: batch/v1\nkind: Job\nmetadata: {name: init}\nspec:\n  template:\n    spec:\n      containers:\n      - image: mongo:7\n        command:\n        - sh\n        - -c\n        - |\n          mongosh --eval 'rs.initiate({_id: \"two\", members: [{_id: 0, host: \"db-0.db\"}]})'\n";
    let case = Case::of("pod-job", &[("a.yaml", servers.as_str()), ("b.yaml", job)]);
    assert_eq!(lines(&case, "Q2267"), [13]);
}

#[test]
fn what_kustomize_adds_is_valid() {
    let layer = "resources: [a.yaml]\nconfigMapGenerator:\n- name: settings\n  literals: [A=1]\npatches:\n- patch: |-\n    - {op: add, path: /spec/serviceName, value: a}\n  target: {kind: StatefulSet}\n";
    let case = Case::of(
        "manifest-patched",
        &[("a.yaml", SENTINELS), ("kustomization.yaml", layer)],
    );
    assert!(
        !case.findings().iter().any(|code| code.starts_with("Q340")),
        "{:?}",
        case.findings()
    );
}

#[test]
fn corrected_examples_are_not_reported() {
    let rules = Rules::built_in().expect("rules");
    for (code, wrong, right) in [
        (
            "Q3401",
            "podAntiAffinity: {}",
            "affinity: {podAntiAffinity: {}}",
        ),
        ("Q3403", "value: 1", "value: '1'"),
        ("Q3407", "app: b", "app: a"),
        ("Q3409", "500m", "2500m"),
        ("Q3414", "name: conf}", "name: conf, optional: true}"),
        ("Q3415", "key: c", "key: a"),
        ("Q3416", "replicas: 3", "replicas: 1"),
        ("Q3417", "a-3", "a-2"),
        ("Q3427", "env: [", "env: [{name: POD, value: a}, "),
        ("Q3443", "Xmx1G", "Xmx512M"),
        ("Q3445", "/mnt", "/var/lib"),
    ] {
        let example = rules
            .get(code)
            .expect("a rule")
            .example
            .replace(wrong, right);
        let text = example.trim_start_matches("=== a.yaml\n");
        let case = Case::of(&format!("corrected-{code}"), &[("a.yaml", text)]);
        assert!(!case.findings().contains(&code), "{code}");
    }
}

fn static_pod(name: &str, flag: &str) -> (String, String) {
    let text = format!(
        "apiVersion: v1\nkind: Pod\nmetadata: {{name: {name}, namespace: kube-system}}\nspec:\n  containers:\n  - name: {name}\n    image: {name}\n    args: [{flag}]\n    volumeMounts: [{{name: a, mountPath: /data}}]\n  volumes: [{{name: a, hostPath: {{path: /srv/etcd}}}}]\n"
    );
    (format!("manifests/{name}.yaml"), text)
}

#[test]
fn the_static_pods_of_one_folder_share_a_node() {
    let files = [
        static_pod("kube-apiserver", "--advertise-address=10.0.0.1"),
        static_pod("kube-scheduler", "--leader-elect"),
        static_pod("etcd", "--data-dir=/data"),
    ];
    let case = Case::of("static-folder", &files);
    assert_eq!(
        case.guesses(),
        ["kubernetes-control-plane", "kubernetes-no-workers"]
    );
}

#[test]
fn the_data_of_etcd_is_followed_to_the_hosts_file_system() {
    for (name, directory, in_memory, expected) in [
        ("static-disk", "/data/a", "/srv/et", vec![]),
        ("static-tmpfs", "/data/a", "/srv/etcd", vec![10]),
        ("static-unmounted", "/data2", "/tmp", vec![8]),
    ] {
        let pod = static_pod("etcd", &format!("--data-dir={directory}")).1;
        let files = [
            ("a/etc/kubernetes/manifests/etcd.yaml", pod),
            (
                "a/etc/fstab",
                format!("tmpfs {in_memory} tmpfs defaults 0 0\n"),
            ),
        ];
        assert_eq!(lines(&Case::of(name, &files), "Q3490"), expected, "{name}");
    }
}

#[test]
fn only_a_hard_spread_constraint_avoids_the_placement_guess() {
    for (action, is_guess) in [("DoNotSchedule", false), ("ScheduleAnyway", true)] {
        let text = SENTINELS
            .replace("sentinel", "db")
            .replace("redis:7", "etcd")
            + &format!(
                "      topologySpreadConstraints: [{{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: {action}, labelSelector: {{matchLabels: {{app: a}}}}}}]\n"
            );
        let case = Case::of(&format!("spread-{action}"), &[("a.yaml", text)]);
        assert_eq!(case.guesses().contains(&"kubernetes-placement"), is_guess);
    }
}

#[test]
fn findings_about_resources_point_at_the_cause() {
    let cluster = "apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\nmetadata: {name: a}\nspec:\n  instances: 3\n  affinity:\n    enablePodAntiAffinity: false\n";
    let case = Case::of("affinity-off", &[("a.yaml", cluster)]);
    assert_eq!(lines(&case, "Q2035"), [7]);
    let pasted = format!("{cluster}---\n{cluster}  kubectl get pods\n");
    let case = Case::of("pasted-command", &[("a.yaml", pasted)]);
    assert!(case.findings().contains(&"Q3405"));
    let separated = format!("{cluster}---\n{cluster}  storage:\u{2028}\n    size: 1Gi\n");
    let case = Case::of("line-separator", &[("a.yaml", separated)]);
    assert!(!case.findings().contains(&"Q3405"));
}

pub(super) fn workload(name: &str, image: &str, replicas: &str, arguments: &str) -> String {
    format!(
        "---\napiVersion: apps/v1\nkind: StatefulSet\nmetadata:\n  name: {name}\nspec:\n  replicas: {replicas}\n  template:\n    spec:\n      containers:\n      - name: main\n        image: {image}\n        args: [{arguments}]\n"
    )
}

#[test]
fn lists_of_hosts_give_kubeadm_its_nodes() {
    let init = (
        "init.sh",
        "kube-vip manifest pod --controlplane\nkubeadm init --control-plane-endpoint api:6443\n",
    );
    for list in [
        (
            "hosts.ini",
            "[masters]\ncp1 ansible_host=10.0.0.1\ncp2\n[workers]\nnode1\n[lb]\nnode9\n",
        ),
        (
            "README.md",
            "| cp1 | 10.0.0.1 |\n| cp2 | 10.0.0.2 |\n| Worker | 10.0.0.3 | node1 |\n| master-vip | 10.0.0.9 |\n",
        ),
    ] {
        let case = Case::of(&format!("kubeadm-{}", list.0), &[init, list]);
        assert_eq!(case.running("kubelet"), ["cp1", "cp2", "node1"]);
        assert_eq!(case.running("etcd"), ["cp1", "cp2"]);
        assert_eq!(case.running("kube_vip"), ["cp1", "cp2"]);
    }
}

#[test]
fn vault_pods_vote_only_with_their_own_storage() {
    for (storage, votes) in [("raft", true), ("consul", false)] {
        let text = workload(
            "vault",
            "hashicorp/vault:1.15",
            "2",
            &format!("'storage \"{storage}\"'"),
        );
        let case = Case::of(&format!("vault-pods-{storage}"), &[("a.yaml", text)]);
        assert_eq!(case.running("vault").len(), 2);
        assert_eq!(case.findings().contains(&"Q2048"), votes);
    }
}

#[test]
fn roles_of_pods_do_not_depend_on_their_image_or_a_common_name() {
    let pods = [("cache-master", "1"), ("copy-slave", "1"), ("watch", "3")];
    let text = pods
        .map(|(name, count)| workload(name, "a/redis-sentinel", count, ""))
        .concat();
    let case = Case::of("one-image", &[("a.yaml", text)]);
    assert_eq!(case.running("redis_server").len(), 2);
    assert_eq!(case.running("redis_sentinel").len(), 3);
}

#[test]
fn other_files_about_the_same_pods_add_no_machines() {
    let text =
        workload("zk", "zookeeper", "3", "--servers=3") + &workload("front", "haproxy", "2", "");
    let case = Case::of(
        "pods-and-compose",
        &[
            ("a.yaml", text.as_str()),
            ("compose.yaml", "services:\n  zk:\n    image: zookeeper\n"),
            (
                "haproxy.cfg",
                "listen zk\n  bind :2181\n  server a zk-0.zk:2181 check\n  server b zk-1.zk:2181 check\n",
            ),
        ],
    );
    assert_eq!(case.machines(), case.running("kubelet"));
    assert!(case.guesses().contains(&"kubernetes-over-compose"));
}

#[test]
fn slurm_nodes_with_one_host_are_one_machine() {
    let text = "SlurmctldHost=head\nNodeName=a[1-2] NodeHostname=localhost\nNodeName=b[1-2] NodeAddr=10.0.0.5\nNodeName=c[1-2] NodeAddr=10.0.0.[6-7]\n";
    let case = Case::of("slurm-hostnames", &[("slurm.conf", text)]);
    assert_eq!(case.running("slurmd"), ["b1", "c1", "c2", "head"]);
}

#[test]
fn replicating_pods_join_a_lone_master() {
    let text = workload("redis-master", "redis", "1", "")
        + &workload("near", "redis", "2", "--replicaof, redis-master");
    let case = Case::of(
        "lone-master",
        &[("a.yaml", text.replace("spec:\n", "spec:\u{2028}\n"))],
    );
    assert_eq!(case.running("redis_server").len(), 3);
}

#[test]
fn pods_that_require_each_other_share_a_node() {
    let text = workload("a", "web", "3", "")
        + "      affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: a}}}]}}\n    metadata: {labels: {app: a}}\n";
    let case = Case::of("self-affinity", &[("a.yaml", text)]);
    assert_eq!(lines(&case, "Q2040"), [14]);
    assert!(case.text().contains("modelled as one pod"));
}

#[test]
fn a_local_slurmdbd_under_another_name_adds_no_machine() {
    let case = Case::of(
        "slurm-local-accounting",
        &[
            (
                "slurm.conf",
                "ClusterName=a\nSlurmctldHost=localhost\nAccountingStorageHost=head\n",
            ),
            (
                "slurmdbd.conf",
                "DbdHost=localhost\nStorageType=accounting_storage/mysql\n",
            ),
        ],
    );
    assert_eq!(case.running("slurmdbd"), case.running("slurmctld"));
    assert!(case.guesses().contains(&"slurm-accounting-host"));
}
