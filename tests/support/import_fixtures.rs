//! Files and queries that the tests of the importer and of the commands share.

use super::case::Case;
use serde_json::Value;

pub fn case_of(name: &str, example: &str) -> Case {
    let files = example
        .split("=== ")
        .filter_map(|part| part.trim_start_matches('/').split_once('\n'));
    Case::of(name, &Vec::from_iter(files))
}

/// A Compose file whose containers are machines, from lines of the form `NAME: SETTINGS`.
pub fn compose(name: &str, services: &[&str], files: &[(&str, &str)]) -> Case {
    let lines = services
        .iter()
        .map(|line| format!("  {} }}\n", line.replacen(": ", ": { ", 1)));
    let text = format!("services:\n{}", String::from_iter(lines));
    Case::of(name, &[&[("compose.yaml", text.as_str())], files].concat())
        .with(&["--containers=machines"])
}

pub fn router(more: &str) -> String {
    format!(
        "vrrp_instance A {{\n virtual_router_id 7\n virtual_ipaddress {{ 192.0.2.9 }}\n{more}\n}}\n"
    )
}

/// A service's `up`, or its path as `a > b` and then its `needs`.
pub fn definition(service: &Value) -> String {
    let steps = service["path"].as_array().into_iter().flatten();
    let path = Vec::from_iter(steps.filter_map(Value::as_str)).join(" > ");
    let first = service["up"].as_str().unwrap_or(&path);
    Vec::from_iter([first].into_iter().chain(service["needs"].as_str())).join(" and ")
}

pub fn services(case: &Case) -> Vec<String> {
    let scenario = case.scenario();
    let all = scenario["service"].as_object().expect("services").values();
    all.map(definition).collect()
}

/// The files of three hosts, and others.
pub fn three_hosts(name: &str, host: impl Fn(usize) -> String, more: &str) -> Case {
    case_of(name, &(String::from_iter((1..=3).map(host)) + more))
}

/// A Compose file with three services, in which `#` is their number, and further ones.
pub fn three_services(service: &str, others: &str) -> (&'static str, String) {
    let services = ["1", "2", "3"].map(|number| service.replace('#', number));
    (
        "compose.yml",
        format!("services:\n{}{others}", services.concat()),
    )
}

pub fn script(name: &str, commands: &str) -> Case {
    let text = format!(
        "#!/bin/sh\npcs cluster setup a,a2 b,b2 --name web --wait=60 >/dev/null 2>&1\n\
        pcs resource create ip IPaddr2 ip=10.0.0.9\n{commands}\n"
    );
    Case::of(&format!("managers-{name}"), &[("setup.sh", text)])
}

pub fn condition(case: &Case, service: &str) -> String {
    case.scenario()["service"][service]["up"].to_string()
}

pub const GALERA: &str = "[mysqld]\nwsrep_on=ON\nwsrep_cluster_address=gcomm://a,b,c\n";

pub const SENTINELS: &str = "\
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
