//! The rules about the fields of manifests, and the daemons' rules in pods.

use super::case::Case;
use crate::support::program::succeeds;
use quorate::configuration::audit::Rules;

const SENTINELS: &str = "\
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: sentinel}
spec:
  replicas: 3
  selector: {matchLabels: {app: a}}
  template:
    metadata: {labels: {app: a}}
    spec:
      volumes: [{name: c, configMap: {name: settings}}]
      containers:
        - name: sentinel
          image: redis:7
          volumeMounts: [{name: c, mountPath: /c}]
";
const MONITOR: &str = "sentinel monitor m 10.0.0.1 6379 2";
const HASTY: &str = "sentinel down-after-milliseconds m 100";

fn lines(case: &Case, code: &str) -> Vec<u64> {
    let all = case.json["findings"].as_array().expect("a list").iter();
    all.filter(|one| one["code"] == code)
        .filter_map(|one| one["line"].as_u64())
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
fn only_a_hard_spread_constraint_settles_the_placement() {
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
