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
