//! The lab's drawing board: edits, estimates and comparisons.

mod sizes;
mod stacks;

use quorate::api::{self, Design, NoProgress, RunOptions};
use quorate::lab::request::answer;
use quorate::scenario::template::TEMPLATES;
use serde_json::{Value, json};

fn ask(question: Value) -> Value {
    serde_json::from_str(&answer(&question.to_string())).expect("JSON")
}

#[track_caller]
fn ok(response: Value) -> Value {
    assert!(response["error"].is_null(), "{response}");
    response
}

fn list(value: &Value) -> &[Value] {
    value.as_array().expect("a list")
}

#[track_caller]
fn contains(text: &Value, part: &str) {
    assert!(
        text.as_str().is_some_and(|text| text.contains(part)),
        "{part:?} is not in {text}"
    );
}

/// A template in which only machines fail.
fn template(name: &str, nodes: u16) -> Value {
    ok(ask(
        json!({ "ask": "design", "profile": "none", "subject": { "template": name, "nodes": nodes } }),
    ))
}

fn written(text: &str) -> Value {
    ok(ask(
        json!({ "ask": "design", "subject": { "name": "mine", "text": text } }),
    ))
}

fn text(drawing: &Value) -> &str {
    drawing["text"].as_str().expect("a text")
}

fn subject(drawing: &Value) -> Value {
    json!({ "name": drawing["name"], "text": drawing["text"] })
}

fn edit(drawing: &Value, edit: Value) -> Value {
    ask(json!({ "ask": "edit", "subject": subject(drawing), "edit": edit }))
}

#[track_caller]
fn after(drawing: &Value, action: &str) -> Value {
    ok(edit(drawing, json!({ "do": action })))
}

fn without(drawing: &Value, machine: &str) -> Value {
    edit(
        drawing,
        json!({ "do": "remove-machine", "machine": machine }),
    )
}

fn set(drawing: &Value, slider: &str, value: f64) -> Value {
    edit(
        drawing,
        json!({ "do": "set", "slider": slider, "value": value }),
    )
}

fn estimate(drawing: &Value, stage: &str) -> Value {
    ok(ask(
        json!({ "ask": "estimate", "subject": subject(drawing), "stage": stage }),
    ))
}

fn compare(a: &Value, b: &Value, language: &str) -> Value {
    let designs = json!([{ "name": "A", "estimate": a }, { "name": "B", "estimate": b }]);
    ok(ask(
        json!({ "ask": "compare", "designs": designs, "language": language }),
    ))
}

/// Whether all services are up 20 minutes after these machines have failed together.
fn survives(drawing: &Value, machines: Value) -> bool {
    let faults = format!("[[fault]]\nat = '10s'\ndo = 'crash'\nnodes = {machines}\n");
    let played = ok(ask(
        json!({ "ask": "play", "subject": subject(drawing), "faults": faults, "until_s": 1200 }),
    ));
    let mut last = serde_json::Map::new();
    for frame in list(&played["frames"]) {
        last.extend(frame["services"].as_object().cloned().unwrap_or_default());
    }
    last.values()
        .all(|service| service["state"] == "up" || service["state"] == "degraded")
}

#[test]
fn machines_and_sites_of_every_template_can_be_added_moved_and_removed_without_a_trace() {
    for shipped in TEMPLATES.iter().filter(|template| template.has_nodes()) {
        let start = template(shipped.name, shipped.nodes);
        let grown = after(&start, "add-machine");
        assert_eq!(
            list(&grown["machines"]).len(),
            list(&start["machines"]).len() + 1
        );
        assert!(grown["cost"]["per_year"].as_f64() > start["cost"]["per_year"].as_f64());
        let first = start["machines"][0]["name"].as_str().expect("a name");
        let spread = after(&after(&grown, "add-site"), "add-site");
        assert!(text(&spread).contains("[environment.site_links]"));
        assert_eq!(list(&spread["sites"]).len(), 2);
        let moved = ok(edit(
            &spread,
            json!({ "do": "move", "machine": first, "site": "site2" }),
        ));
        assert_eq!(moved["machines"][0]["site"], "site2");
        let mut back = ok(without(&moved, first));
        assert_eq!(back["machines"][0]["site"], moved["machines"][1]["site"]);
        while let Some(site) = list(&back["sites"]).first() {
            back = ok(edit(&back, site["remove"]["edit"].clone()));
        }
        assert_eq!(text(&back), text(&start));
    }
}

#[test]
fn every_slider_of_every_template_reaches_both_ends() {
    let replica_set = written(
        "schema = 1\nname = 'set'\n[node]\nname = 'db'\ncount = 3\n[process.mongod]\n\
         [protocol.set]\nkind = 'mongodb'\n[service.write]\nup = 'any(set.writable)'\n",
    );
    let templates = TEMPLATES
        .iter()
        .filter(|template| template.has_nodes())
        .map(|shipped| template(shipped.name, shipped.nodes));
    for start in templates.chain([replica_set]) {
        let start = after(&start, "add-site");
        let has_timeouts = list(&start["sliders"])
            .iter()
            .any(|slider| slider["section"] == "timeouts");
        assert_eq!(has_timeouts, text(&start).contains("[protocol."));
        for end in ["min", "max"] {
            let mut drawing = start.clone();
            for (index, slider) in list(&start["sliders"]).iter().enumerate() {
                drawing = ok(edit(
                    &drawing,
                    json!({ "do": "set", "slider": slider["id"], "value": slider[end] }),
                ));
                assert_eq!(drawing["sliders"][index]["value"], slider[end], "{slider}");
            }
            assert_eq!(
                text(&drawing).matches('#').count(),
                text(&start).matches('#').count()
            );
        }
    }
}

#[test]
fn a_witness_decides_whether_two_machines_survive_the_loss_of_one() {
    let mut refused = Vec::new();
    for shipped in TEMPLATES
        .iter()
        .filter(|template| template.has_nodes())
        .filter(|template| template.range.0 <= 2)
    {
        let mut pair = template(shipped.name, 2);
        match shipped.name {
            "three-tier" => pair = ok(without(&pair, "db3")),
            "proxmox" | "proxmox-zfs" | "wsfc" => pair = after(&pair, "remove-witness"),
            _ => {}
        }
        let with = edit(&pair, json!({ "do": "add-witness" }));
        if let Some(error) = with.get("error") {
            assert_eq!(pair["offers"][1]["why_not"], error["message"]);
            refused.push(shipped.name);
            continue;
        }
        let lost = if shipped.name == "three-tier" {
            json!("db1")
        } else {
            pair["machines"][0]["name"].clone()
        };
        assert!(survives(&with, json!([lost])), "{}", text(&with));
        assert!(
            !survives(&with, json!([lost, "witness"])),
            "{}",
            text(&with)
        );
        assert_eq!(with["cost"]["items"][1]["count"], 1);
        let back = after(&with, "remove-witness");
        assert_eq!(back["machines"], pair["machines"]);
        assert_eq!(
            survives(&back, json!([lost])),
            survives(&pair, json!([lost])),
            "{}",
            text(&back)
        );
    }
    assert_eq!(
        refused,
        [
            "server",
            "pair",
            "etcd",
            "group-replication",
            "kafka",
            "kubernetes"
        ]
    );
}

#[test]
fn quorum_settings_follow_the_voters() {
    for action in ["add-machine", "add-witness"] {
        let four = after(&template("redis-sentinel", 3), action);
        contains(&four["text"], "quorum = 3 ");
        assert!(list(&four["changes"]).contains(&json!("sentinel.quorum is now 3.")));
        contains(
            &after(&template("pacemaker-drbd", 2), action)["text"],
            "two_node = false",
        );
    }
    let odd = after(&template("proxmox", 2), "add-machine");
    assert!(!text(&odd).contains("qdevice"), "{}", text(&odd));
    contains(&odd["offers"][1]["why_not"], "even number");
}

#[test]
fn handwritten_text_is_edited_or_refused_with_a_reason() {
    let start = written(
        "schema = 1\nname = 'mine'\n\
         component = [{ name = 'rack', kind = 'power', nodes = ['db1', 'db2'], mtbf = '9y', mttr = '1h' }]\n\
         # Bought in May.\n[node]\nname = 'db'\ncount = 3\navailability = '99%'\nmttr = '1h'\n[process.mariadb]\n\
         [protocol.g]\nkind = 'galera'\npc = { weight = [1, 2, 3] }\n[service.write]\nup = 'any(g.writable)'\n",
    );
    let grown = after(&start, "add-machine");
    contains(&grown["text"], "[1, 2, 3, 4]");
    contains(&grown["text"], "# Bought in May.");
    contains(
        &ok(set(&start, "node.db.mtbf", 90.0 * 86400.0))["text"],
        "mtbf = \"90d\"",
    );
    let sites = after(&after(&start, "add-site"), "add-site");
    let zones = written(&format!("zones = 3\n{}", text(&template("etcd", 3))));
    for (response, why) in [
        (without(&start, "db1"), "Remove the last one, db3"),
        (without(&start, "db9"), "has no db9"),
        (without(&template("server", 1), "server1"), "last machine"),
        (set(&start, "node.db.mttr", -1.0), "must be between"),
        (
            edit(
                &sites,
                json!({ "do": "move", "machine": "db1", "site": "site2" }),
            ),
            "shares rack",
        ),
        (edit(&zones, json!({ "do": "add-site" })), "`zones`"),
        (
            edit(
                &template("group-replication", 9),
                json!({ "do": "add-machine" }),
            ),
            "at most 9",
        ),
    ] {
        contains(&response["error"]["message"], why);
    }
}

#[test]
fn first_estimates_contain_the_downtime_of_a_long_simulation() {
    let known: Value =
        toml::from_str(include_str!("../data/template-downtime.toml")).expect("TOML");
    let rates = &known["rates"][0];
    let (mut checked, mut missed) = (0, Vec::new());
    // The template `server` also has process crashes.
    for shipped in TEMPLATES
        .iter()
        .filter(|template| template.has_nodes())
        .skip(1)
    {
        let text = text(&template(shipped.name, shipped.nodes))
            .replace("\"1y\"", &rates["fails_every"].to_string());
        let first = estimate(&written(&text), "first");
        contains(&first["scope"], "Only machines fail");
        for service in list(&first["services"]) {
            let name = service["name"].as_str().expect("a name");
            let truth = rates["downtime"][shipped.name][name]["estimate"].as_f64();
            let [low, high] = [1, 2].map(|end| service["downtime_s_per_year"][end].as_f64());
            checked += usize::from(truth.is_some());
            missed.extend(
                truth
                    .filter(|_| truth < low || truth > high)
                    .map(|_| shipped.name),
            );
        }
    }
    assert!(checked >= 10 && missed.len() <= 1, "{missed:?}");
}

#[test]
fn a_first_estimate_under_a_profile_is_the_mean_like_the_refined_one() {
    let drawing = written(
        "schema = 1\nname = 'db'\nprofile = 'data-centre'\n[[node]]\nname = 'db'\ncount = 3\n\
         [process.db]\n[service.db]\nup = 'majority(proc.db)'\n",
    );
    let first = estimate(&drawing, "first");
    assert_eq!(first["is_central"], false);
    let [first, refined] = [first, estimate(&drawing, "refined")].map(|estimate| {
        estimate["services"][0]["downtime_s_per_year"][0]
            .as_f64()
            .unwrap()
    });
    assert!((first / refined - 1.0).abs() < 0.25, "{first} {refined}");
}

#[test]
fn refined_estimates_equal_a_run_and_are_compared_fairly() {
    let one = written(
        "schema = 1\nname = 'web'\n[[node]]\nname = 'web'\ncount = 1\nmtbf = '1y'\nmttr = '4h'\n\
         [service.web]\nup = 'any(node.up)'\n",
    );
    let two = after(&one, "add-machine");
    let housed = after(&two, "add-site");
    let spread = estimate(&after(&housed, "add-site"), "refined");
    let design = Design::from_text("mine", text(&housed)).expect("a design");
    let run = api::run(&design, &RunOptions::default(), &NoProgress::default()).expect("a run");
    let [one, two, housed] = [one, two, housed].map(|drawing| estimate(&drawing, "refined"));
    let shown = housed["services"][0]["downtime_s_per_year"][0]
        .as_f64()
        .expect("a time");
    assert!((shown / run.outcome.services[0].1.downtime_s_per_year.estimate - 1.0).abs() < 1e-7);

    let better = compare(&one, &two, "en");
    assert_eq!(better["better"], 1);
    // The second server costs 3,500 EUR a year and saves 4 hours.
    contains(&better["says"], "Choose B.");
    contains(&better["says"], "over about 880 EUR");
    contains(&compare(&two, &one, "ko")["says"], "880 EUR");
    // 6.68 nines are rounded down.
    assert_eq!(two["services"][0]["shown"]["nines"][0], "6.6");
    contains(&housed["scope"], "Only machines and sites fail");
    // The second site saves 48 min a year, which is worth less than it costs.
    let sites = compare(&housed, &spread, "en");
    assert_eq!(sites["better"], 0);
    contains(&sites["says"], "Above that, choose B");
    assert_eq!(compare(&two, &spread, "en")["verdict"], "incomparable");
    let unfair = compare(&two, &housed, "en");
    assert_eq!(unfair["verdict"], "incomparable");
    contains(&unfair["summary"]["cautions"][0], "site failures");

    let pair = |web: &str, mail: &str| {
        let text = format!(
            "schema = 1\nname = 'pair'\nnode = [{{ name = 'n', count = 2, mtbf = '1y', mttr = '4h' }}]\n\
             service = {{ web.up = '{web}(node.up)', mail.up = '{mail}(node.up)' }}\n"
        );
        estimate(&written(&text), "first")
    };
    let opposed = compare(&pair("any", "all"), &pair("all", "any"), "en");
    assert_eq!(opposed["verdict"], "mixed");
}

#[test]
fn the_main_cause_names_sites_that_matter_together() {
    let mut text = "schema = 1\nname = 'x'\nservice.s.up = 'count(node.up) >= 3'\n\
        node = [{ name = 'a', count = 5, mtbf = '1y', mttr = '4h' }]\n"
        .to_owned();
    for (index, nodes) in ["'a1', 'a2'", "'a3', 'a4'", "'a5'"].iter().enumerate() {
        text += &format!(
            "[[component]]\nname = 'site{index}'\nkind = 'site'\nnodes = [{nodes}]\nmtbf = '5y'\nmttr = '4h'\n"
        );
    }
    let found = estimate(&written(&text), "refined");
    contains(
        &found["services"][0]["main_cause"],
        "Losing a site, such as site",
    );
}
