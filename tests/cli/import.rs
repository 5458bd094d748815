//! Configuration files of whole clusters (`tests/data/clusters`, written for these tests) become
//! scenarios that are sound, and that react to a fault as fast as their files say.

#[path = "../support/import_case.rs"]
mod case;
mod disclosure;
#[path = "../support/import_fixtures.rs"]
mod fixtures;
mod guesses;
mod library;
mod options;
mod replays;
mod reports;
mod sarif;
mod single_points;
mod sizes;

use crate::support::program::{self, folder, run, succeeds};
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

fn cluster(name: &str) -> String {
    format!("tests/data/clusters/{name}")
}

/// The JSON of `quorate import`. Its scenario, if there is one, must be valid.
fn import_json(path: &str, options: &[&str]) -> Value {
    let text = succeeds(&[&["import", path, "--format=json"], options].concat());
    let json: Value = serde_json::from_str(&text).expect("JSON");
    assert!(
        !text.contains("import-scenario-invalid"),
        "{}",
        json["warnings"]
    );
    json
}

/// The scenario of a cluster, in a file of its own.
fn imported(name: &str) -> PathBuf {
    // Tests share the file, so it is written once.
    static FILES: Mutex<BTreeMap<String, PathBuf>> = Mutex::new(BTreeMap::new());
    let mut files = FILES.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(file) = files.get(name) {
        return file.clone();
    }
    let file = folder(&format!("import-{name}")).join("cluster.toml");
    let path = file.to_string_lossy().into_owned();
    succeeds(&[
        "import",
        &cluster(name),
        "--profile=commodity-server",
        "-o",
        &path,
    ]);
    succeeds(&["check", "--strict", &path]);
    files.insert(name.to_owned(), file.clone());
    file
}

/// How long a service is down after a fault, in several replications.
fn outages(scenario: &Path, service: &str, fault: &str) -> Vec<f64> {
    let script = scenario.with_file_name("fault.toml");
    let text = format!("until = \"20m\"\n[[fault]]\nat = [\"60s\", \"70s\"]\n{fault}\n");
    std::fs::write(&script, text).expect("written");
    let paths = [scenario, &script].map(|path| path.to_string_lossy().into_owned());
    let mut found = Vec::new();
    for seed in 1..=8 {
        let seed = seed.to_string();
        let told = succeeds(&[
            "replay", &paths[0], &paths[1], "--format", "json", "--seed", &seed,
        ]);
        let told: Value = serde_json::from_str(&told).expect("JSON");
        let course = told["services"][service].as_array().expect("the service");
        let at = |is_up: bool, after: f64| {
            let mut all = course
                .iter()
                .map(|change| (change["t_s"].as_f64(), &change["state"]));
            all.find_map(|(t, s)| t.filter(|t| *t > after && (*s == "up") == is_up))
        };
        let down = at(false, 1.0).expect("an outage");
        let up = at(true, down).expect("an end");
        found.push(up - down);
    }
    found
}

#[track_caller]
fn assert_within(found: &[f64], low: f64, high: f64) {
    let is_within = |value: &f64| (low..=high).contains(value);
    assert!(
        found.iter().all(is_within),
        "{found:?}, not {low} to {high}"
    );
}

#[test]
fn the_virtual_ip_moves_after_three_advertisements_plus_skew_time() {
    let file = imported("web-pair");
    let found = outages(&file, "pages", "do = \"power_off\"\nnodes = [\"lb1\"]");
    // advert_int 1, priority 140: 3 s + 116/256 s after the last advertisement.
    assert_within(&found, 2.4, 3.7);
}

#[test]
fn databases_and_pods_fail_over_in_the_times_of_their_files() {
    for (name, service, nodes, low, high) in [
        // ttl 60 from the election of etcd, 2 s for the race, two checks.
        ("patroni", "primary", "'pg1'", 67.0, 73.0),
        // Expelled at once after 5 s, and half a second until ProxySQL looks.
        ("group", "database", "'my1'", 6.0, 7.8),
        // Three attempts of 2 s, 5 s apart.
        ("repmgr", "postgresql", "'pg1'", 17.0, 21.0),
        // A ping and four passes of 3 s each, without a pause.
        ("maxscale", "database", "'db1'", 16.0, 20.5),
        // 40 s of grace and 60 s of toleration.
        ("kubeadm", "pods", "'worker', 'worker1'", 95.0, 124.0),
    ] {
        let found = outages(
            &imported(name),
            service,
            &format!("do = 'power_off'\nnodes = [{nodes}]"),
        );
        assert_within(&found, low, high);
        for words in [
            ["import", "--format", "json"],
            ["audit", "--no-cost", "--details"],
        ] {
            let told = succeeds(&[&words[..], &[&cluster(name)]].concat());
            assert!(!told.contains("hunter2"), "{name}: {told}");
        }
    }
}

#[test]
fn a_balancer_removes_a_dead_database_after_three_health_checks() {
    let file = imported("database");
    let found = outages(&file, "orders", "do = \"power_off\"\nnodes = [\"db1\"]");
    // Checks of a silent machine take 2 s each, and are 2 s apart; the third one decides.
    assert_within(&found, 10.0, 12.1);
}

#[test]
fn a_pair_of_servers_waits_for_corosync_and_fencing() {
    let file = imported("storage-pair");
    let found = outages(&file, "server", "do = \"crash\"\nnodes = [\"alpha\"]");
    // A token of 5 s, the consensus of 6 s, and a fence device that waits 15 s before it shoots alpha;
    // it needs a few seconds, and three starts follow.
    assert_within(&found, 26.0, 33.0);
}

#[test]
fn sentinels_replace_a_master_after_down_after_milliseconds() {
    let file = imported("sessions");
    // A pooled client would wait for its read timeout.
    let text = std::fs::read_to_string(&file).expect("text");
    let file = file.with_extension("new.toml");
    std::fs::write(&file, text.replace("= \"pooled\"", "= \"new\"")).expect("written");
    let found = outages(&file, "redis", "do = \"power_off\"\nnodes = [\"cache1\"]");
    // 4 s of silence, up to a second until the next ping, votes and the promotion.
    assert_within(&found, 4.0, 8.5);
}

#[test]
fn secrets_appear_in_no_import_or_audit_output() {
    for name in ["web-pair", "database", "storage-pair", "sessions"] {
        let scenario = std::fs::read_to_string(imported(name)).expect("text");
        let json = succeeds(&["import", &cluster(name), "--format", "json"]);
        let audit = succeeds(&["audit", &cluster(name), "--no-cost"]);
        let details = succeeds(&["audit", &cluster(name), "--no-cost", "--details"]);
        for text in [&scenario, &json, &audit, &details] {
            for secret in ["hunter22", "ops@", "example.org"] {
                assert!(!text.contains(secret), "{name} tells {secret}");
            }
        }
    }
}

#[test]
fn imported_settings_list_their_file_line_value_and_use() {
    let told = succeeds(&["import", &cluster("web-pair"), "--format", "json"]);
    let told: Value = serde_json::from_str(&told).expect("JSON");
    assert_eq!(
        told["hosts"],
        serde_json::json!(["lb1", "lb2", "web1", "web2", "web3"])
    );
    let values = told["values"].as_array().expect("values");
    let one = |file: &str, key: &str| {
        let mut all = values.iter();
        let is_it = |entry: &&Value| {
            entry["file"]
                .as_str()
                .is_some_and(|path| path.ends_with(file))
                && entry["key"] == key
        };
        all.find(is_it)
            .unwrap_or_else(|| panic!("{key} is missing"))
    };
    let priority = one(
        "lb2/etc/keepalived/keepalived.conf",
        "vrrp_instance.OUTSIDE.priority",
    );
    assert_eq!(
        (&priority["line"], &priority["value"]),
        (&20.into(), &140.into())
    );
    assert_eq!(priority["used_as"], "protocol.keepalived.priority");
    let pass = one(
        "keepalived.conf",
        "vrrp_instance.OUTSIDE.authentication.auth_pass",
    );
    assert_eq!(
        (&pass["value"], &pass["secret"]),
        (&Value::Null, &true.into())
    );
    let inter = one("haproxy.cfg", "defaults.default-server.inter");
    assert_eq!(
        (&inter["value"], &inter["unit"]),
        (&1500.into(), &"ms".into())
    );
    assert_eq!(one("haproxy.cfg", "global.maxconn")["ignored"], true);
}

#[test]
fn hosts_can_be_named_on_the_command_line() {
    let conf = "etc/keepalived/keepalived.conf";
    let host = |name: &str| format!("--host={name}={}/{name}/{conf}", cluster("web-pair"));
    let scenario = succeeds(&["import", &host("lb1"), &host("lb2")]);
    assert!(
        scenario.contains("priority = { lb1 = 150, lb2 = 140 }"),
        "{scenario}"
    );
}

#[test]
fn unusable_files_are_skipped_with_one_message_each() {
    let etc = folder("import-odd").join("etc");
    std::fs::create_dir_all(etc.join("haproxy")).expect("folder");
    let good = "tests/data/clusters/web-pair/lb1/etc/haproxy/haproxy.cfg";
    std::fs::copy(good, etc.join("haproxy/haproxy.cfg")).expect("copied");
    std::fs::write(etc.join("image.bin"), [0_u8, 1, 2, 255, 254, 0, 7]).expect("written");
    let long = std::fs::File::create(etc.join("long.cfg")).expect("created");
    long.set_len(1 << 30).expect("a hole of 1 GiB");
    std::os::unix::fs::symlink("..", etc.join("loop")).expect("linked");
    let _socket = std::os::unix::net::UnixListener::bind(etc.join("socket")).expect("bound");
    let cut = "vrrp_instance A {\n  priority 5";
    std::fs::write(etc.join("keepalived.conf"), cut).expect("written");
    let ran = run(&[
        "import",
        &etc.to_string_lossy(),
        "-o",
        &etc.join("../x.toml").to_string_lossy(),
    ]);
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    for (name, why) in [
        ("image.bin", "a binary file"),
        ("long.cfg", "larger than 8 MiB"),
        ("loop", "forms a cycle"),
        ("socket", "not a regular file"),
        ("keepalived.conf:", "is not closed"),
    ] {
        let told = ran
            .stderr
            .lines()
            .any(|line| line.contains(name) && line.contains(why));
        assert!(told, "{name}: {why} is not told:\n{}", ran.stderr);
    }
}

#[test]
fn a_folder_with_nothing_to_import_is_refused_with_the_reason() {
    let folder = folder("import-missing");
    let path = folder.to_string_lossy().into_owned();
    let ran = run(&["import", &path]);
    assert_eq!(ran.code, Some(2));
    assert!(
        ran.stderr.contains("no readable file was found"),
        "{}",
        ran.stderr
    );
    let file = folder.join("prometheus.yml");
    std::fs::write(&file, "scrape_configs:\n- job_name: a\n").expect("written");
    let ran = run(&["import", &path]);
    assert_eq!(ran.code, Some(2));
    assert!(
        ran.stderr.contains("they describe monitoring"),
        "{}",
        ran.stderr
    );
}

#[test]
fn a_finding_has_a_line_a_downtime_cost_and_an_exit_code() {
    let web = cluster("web-pair");
    let told = succeeds(&[
        "audit",
        &web,
        "--format=json",
        "--replications=100",
        "--profile=commodity-server",
    ]);
    let told: Value = serde_json::from_str(&told).expect("JSON");
    let findings = told["findings"].as_array().expect("findings");
    let moves = findings
        .iter()
        .find(|finding| finding["code"] == "Q0101")
        .expect("Q0101");
    assert_eq!(
        (&moves["line"], &moves["severity"]),
        (&17.into(), &"warning".into())
    );
    let minutes = moves["cost"]["minutes_per_year"]["high"].as_f64();
    assert!(minutes.is_some_and(|minutes| minutes < 60.0), "{moves}");
    let fails = |level: &str| run(&["audit", &web, "--no-cost", "--fail-on", level]).code;
    assert_eq!((fails("error"), fails("warning")), (Some(0), Some(1)));
    let sarif = succeeds(&["audit", &web, "--no-cost", "--format", "sarif"]);
    let sarif: Value = serde_json::from_str(&sarif).expect("JSON");
    let results = &sarif["runs"][0]["results"];
    assert_eq!(results.as_array().map(Vec::len), Some(findings.len()));
}

#[test]
fn cross_host_audit_rules_produce_findings() {
    let codes = |path: &str| {
        let told = succeeds(&["audit", path, "--no-cost", "--format", "json"]);
        let told: Value = serde_json::from_str(&told).expect("JSON");
        let findings = told["findings"].as_array().expect("findings").iter();
        let codes: Vec<String> = findings
            .map(|finding| finding["code"].as_str().unwrap_or_default().to_owned())
            .collect();
        codes
    };
    // One HAProxy for three databases.
    assert!(codes(&cluster("database")).contains(&"Q0209".to_owned()));
    let folder = folder("audit-hosts");
    let put = |path: &str, text: &str| {
        let path = folder.join(path);
        std::fs::create_dir_all(path.parent().expect("folder")).expect("folder");
        std::fs::write(path, text).expect("written");
    };
    let router = |id: u8, priority: u8| {
        let settings = format!("virtual_router_id {id}\n  priority {priority}");
        format!("vrrp_instance A {{\n  state MASTER\n  {settings}\n}}\n")
    };
    put("pair/a/etc/keepalived.conf", &router(1, 100));
    put("pair/b/etc/keepalived.conf", &router(2, 100));
    let found = codes(&folder.join("pair").to_string_lossy());
    assert!(
        found.contains(&"Q0191".to_owned()) && found.contains(&"Q0192".to_owned()),
        "{found:?}"
    );
    put("one/a/etc/keepalived.conf", &router(1, 100));
    put(
        "one/b/etc/haproxy.cfg",
        "listen web\n  server x 10.0.0.1:80 check\n",
    );
    assert!(codes(&folder.join("one").to_string_lossy()).contains(&"Q0109".to_owned()));
    let sentinel = "sentinel monitor m 127.0.0.1 6379 2\n";
    put("two/a/etc/sentinel.conf", sentinel);
    put("two/b/etc/sentinel.conf", sentinel);
    let found = codes(&folder.join("two").to_string_lossy());
    assert!(
        found.contains(&"Q0415".to_owned()) && found.contains(&"Q0416".to_owned()),
        "{found:?}"
    );
}

#[test]
fn every_audit_fault_script_replays_and_is_used_by_a_rule() {
    let told = succeeds(&["audit", "--explain", "q0101"]);
    assert!(
        told.contains("keepalived.conf(5)") && told.contains("[[fault]]"),
        "{told}"
    );
    let files = std::fs::read_dir("models").expect("models");
    let files = files
        .filter_map(|entry| std::fs::read_to_string(entry.ok()?.path().join("audit.toml")).ok());
    let files: Vec<toml::Table> = files.map(|text| text.parse().expect("TOML")).collect();
    let stories = files
        .iter()
        .filter_map(|file| file.get("story")?.as_table());
    let stories: Vec<_> = stories.flatten().collect();
    assert!(stories.len() >= 20, "{}", stories.len());
    let rules = quorate::configuration::audit::Rules::built_in().expect("rules");
    let folder = folder("audit-stories");
    for (name, story) in stories {
        let file = folder.join(format!("{name}.toml"));
        std::fs::write(&file, story["script"].as_str().expect("a script")).expect("written");
        let design = story["design"].as_str().expect("a design");
        succeeds(&["replay", design, &file.to_string_lossy()]);
        assert!(
            rules.all().any(|rule| rule.shows.as_ref() == Some(name)),
            "nothing shows {name}"
        );
    }
}

#[test]
fn a_second_balancer_is_simulated_whatever_the_first_is_called() {
    let files = "=== compose.yaml\nservices:\n  web1: {image: nginx}\n  web2: {image: nginx}
  haproxy: {image: haproxy, volumes: ['./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg']}\n=== haproxy.cfg
listen shop\n  bind :80\n  server web1 web1:80 check\n  server web2 web2:80 check\n";
    let case = fixtures::case_of("named-balancer", files);
    let json = succeeds(&[
        "audit",
        &case.path,
        "--containers=machines",
        "--replications",
        "20",
        "--format",
        "json",
    ]);
    let json: Value = serde_json::from_str(&json).expect("JSON");
    let mut findings = json["findings"].as_array().expect("findings").iter();
    let lone = findings
        .find(|finding| finding["code"] == "Q0209")
        .expect("found");
    assert!(
        lone["cost"]["minutes_per_year"]["estimate"].as_f64() > Some(0.0),
        "{lone}"
    );
    assert_eq!(lone["evidence"], "reasoned");
}
