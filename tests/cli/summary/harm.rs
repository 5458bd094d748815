//! The search of `explore` for harm: what it finds, that `replay` agrees, and what it admits.

use super::{file, follow, summary, unwrapped};
use crate::support::program::{folder, succeeds};
use serde_json::{Value, json};

const KAFKA: &str = r#"
node = [{ name = "broker", count = 3 }, { name = "controller" }]
process.kafka.on = "broker"
protocol.topic = { kind = "kafka", on = "broker", controller = "controller & node.up" }
service.produce.up = "any(topic.writable & net.clients)"
"#;

const WEB: &str = r#"
node = [{ name = "web", count = 2 }]
process.app = {}
service.site.up = "any(proc.app & net.clients)"
"#;

fn design(name: &str, text: &str) -> String {
    let head = "schema = 1\nname = 'harm'\nprofile = 'textbook-99'";
    file(&format!("harm-{name}.toml"), &format!("{head}\n{text}"))
}

fn answer(arguments: &[&str]) -> Value {
    serde_json::from_str(&succeeds(&[arguments, &["--format", "json"]].concat())).expect("JSON")
}

fn harm(design: &str, order: &str, more: &[&str]) -> Value {
    let arguments = ["explore", design, "--lost", "1", "--order", order];
    answer(&[&arguments, more].concat())["harm"].take()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn findings<'v>(found: &'v Value, harm: &str) -> Vec<&'v Value> {
    let all = list(&found["findings"]).iter();
    all.filter(|finding| finding["harm"] == harm).collect()
}

fn coverage<'v>(found: &'v Value, kind: &str) -> &'v Value {
    let mut all = list(&found["faults"]).iter();
    all.find(|fault| fault["kind"] == kind).expect("a kind")
}

/// The timeline of a script in the simulation run of a finding, as JSON text.
fn replayed(name: &str, design: &str, finding: &Value, script: &str) -> String {
    let script = file(&format!("harm-{name}-script.toml"), script);
    let run = finding["replication"].as_u64().expect("a number") as usize;
    let runs = (run + 2).to_string();
    answer(&["replay", design, &script, "--replications", &runs])["replications"][run].to_string()
}

fn assert_replays(name: &str, design: &str, finding: &Value) {
    let script = finding["script"].as_str().expect("text");
    let timeline = replayed(name, design, finding, script);
    let reason = finding["reason"]["en"].as_str().expect("text");
    let sentence = reason.split(" [").next().expect("text");
    assert!(timeline.contains(sentence), "{finding}\n{timeline}");
}

#[test]
fn one_broken_path_pauses_one_rabbitmq_node() {
    let every_node = "service.every_node.up = 'all(rabbit.running)'";
    let text = format!("schema = 1\nname = 'harm'\nextends = '@stores/rabbitmq'\n{every_node}");
    let design = file("harm-rabbitmq.toml", &text);
    let found = harm(&design, "1", &[]);
    let mut outages = findings(&found, "outage");
    outages.retain(|finding| finding["kinds"] == json!(["path"]));
    assert!(!outages.is_empty(), "{found}");
    for outage in outages {
        // The queue goes on with the other two.
        assert_eq!(outage["subject"], "every_node");
        assert_replays("rabbitmq", &design, outage);
    }
    assert_eq!(coverage(&found, "path")["tried"], 3);
    assert_eq!(coverage(&found, "second_fault")["tried"], 0);
}

#[test]
fn only_an_unclean_election_loses_writes_and_each_fault_is_needed() {
    let clean = harm(&design("clean", KAFKA), "2", &[]);
    assert!(findings(&clean, "lost_writes").is_empty(), "{clean}");
    assert_eq!(clean["replicated"], json!(["topic"]));

    let unclean = KAFKA.replace("kind =", "unclean_leader_election = true, kind =");
    let unclean = design("unclean", &unclean);
    let found = harm(&unclean, "2", &[]);
    let loss = findings(&found, "lost_writes")[0];
    assert_replays("unclean", &unclean, loss);
    let parts = Vec::from_iter(loss["script"].as_str().expect("text").split("[[fault]]"));
    assert!(parts.len() > 2, "{loss}");
    for omitted in 1..parts.len() {
        let script = [&parts[..omitted], &parts[omitted + 1..]]
            .concat()
            .join("[[fault]]");
        let timeline = replayed("unclean", &unclean, loss, &script);
        assert!(!timeline.contains("writes are lost"), "{script}");
    }
}

#[test]
fn two_writers_are_found_without_a_service_for_them() {
    let out = folder("explore-harm");
    let (design, out) = ("@pacemaker-drbd/as-printed", out.to_str().expect("a path"));
    let text = summary(
        &[
            "explore", design, "--lost", "1", "--order", "1", "--out", out,
        ],
        40,
    );
    assert!(
        unwrapped(&text).contains("split brain from 1 fault"),
        "{text}"
    );
    assert!(text.contains("/harm-"), "{text}");
    let replay = unwrapped(&follow(&text, &[]).stdout).to_lowercase();
    assert!(replay.contains("split brain"), "{replay}");
}

#[test]
fn galera_survives_two_crashes_only_if_the_first_failover_is_over() {
    let text = "node = [{ name = 'db', count = 4 }]\nprocess.mariadb.ready = 'galera.ready'\n\
        protocol.galera.kind = 'galera'\nservice.write.up = 'any(galera.writable & net.clients)'";
    let galera = design("galera", text);
    let found = harm(&galera, "2", &[]);
    let mut outages = findings(&found, "outage").into_iter();
    let race = outages.find(|finding| finding["kinds"] == json!(["crash", "crash"]));
    assert_replays("galera", &galera, race.expect("a finding"));
}

#[test]
fn a_bad_release_is_an_outage_unless_the_rollout_has_a_health_check() {
    let outages = |name: &str, check: &str| {
        let round = "[maintenance.deploy]\nevery = '7d'\ndo = 'restart'\nprocesses = ['app']\n\
            pause = '10s'\nbad = { probability = 0.01, rollback = '10min' }";
        let found = harm(&design(name, &format!("{WEB}{round}\n{check}")), "1", &[]);
        assert_eq!(coverage(&found, "bad_release")["tried"], 1);
        Vec::from_iter(findings(&found, "outage").into_iter().cloned())
    };
    let down_s = outages("unchecked", "")[0]["seconds"].as_f64();
    assert!(
        (540.0..620.0).contains(&down_s.expect("a number")),
        "{down_s:?}"
    );
    assert!(outages("checked", "check = 'all(proc.app)'\ngives_up = '1h'").is_empty());
}

#[test]
fn a_fault_that_the_model_ignores_is_unknown_and_not_survived() {
    let text = unwrapped(&summary(&["explore", &design("bare", WEB)], 30));
    for part in [
        "Lost writes were not checked",
        "Tried: crashes, paths to clients, hangs, a second fault during failover.",
        "Not tried: bad releases, packet loss",
        "slow disks, stalled disks and full disks (web)",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
    let needs_disks = WEB.replace("any(proc.app & net.clients)", "all(node.disk_ok)");
    let found = harm(&design("disks", &needs_disks), "1", &[]);
    let outages = findings(&found, "outage");
    assert!(
        outages
            .iter()
            .any(|finding| finding["kinds"][0] == "full_disk" && finding["similar"] == 1)
    );
    assert_eq!(
        coverage(&found, "client_path")["not_modelled"],
        json!(["site"])
    );
}

#[test]
fn symmetry_and_the_budget_limit_the_search() {
    let large = design("large", &WEB.replace("count = 2", "count = 12"));
    let found = harm(&large, "1", &[]);
    assert_eq!(list(&found["nodes"]).len(), 4);
    assert_eq!(found["complete"], true);
    let found = harm(&large, "1", &["--budget", "0.002"]);
    assert_eq!(found["complete"], false);
    assert_eq!(coverage(&found, "crash")["skipped"], 3);
}
