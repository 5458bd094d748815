//! A guess is shown, stored, repeated, and settled by the option that it names.

use super::case::Case;
use crate::support::program::{folder, run, succeeds};

const ROUTER: &str = "vrrp_instance web {\n interface eth0\n virtual_router_id 7\n priority 150\n virtual_ipaddress {\n  192.0.2.9\n }\n}\n";

fn lone_router(name: &str) -> Case {
    Case::of(name, &[("lb1/etc/keepalived/keepalived.conf", ROUTER)])
}

#[test]
fn strict_refuses_a_guess_until_it_is_resolved_or_accepted() {
    let case = lone_router("strict");
    assert_eq!(case.guesses(), ["keepalived-peer"]);
    let ran = run(&["import", &case.path]);
    assert!(ran.stderr.contains("keepalived="), "{}", ran.stderr);
    assert!(ran.stderr.contains("?: guessed"), "{}", ran.stderr);
    for command in ["import", "audit"] {
        let ran = run(&[command, &case.path, "--strict"]);
        assert_eq!(
            (ran.code, ran.stdout.as_str()),
            (Some(2), ""),
            "{}",
            ran.stderr
        );
    }
    let three = case.with(&["--strict", "--members=keepalived=lb1,lb2,lb3"]);
    assert_eq!(three.running("keepalived"), ["lb1", "lb2", "lb3"]);
    assert_eq!(
        case.with(&["--strict", "--members=keepalived=1"])
            .machines(),
        ["lb1"]
    );
    let accepted = case.with(&["--strict", "--accept=keepalived-peer"]);
    assert!(!accepted.text().contains("[[guess]]"));
}

#[test]
fn run_audit_and_the_report_repeat_a_guess() {
    let case = lone_router("repeated");
    let out = folder("guess-repeated");
    let [scenario, results, page] =
        ["s.toml", "results", "page.html"].map(|name| out.join(name).display().to_string());
    std::fs::write(&scenario, case.text()).expect("written");
    let text = |key: &str| case.json["guesses"][0][key].as_str().expect("a text");
    let quick = ["run", &scenario, "--replications=2", "--horizon=30d"];
    for (command, key) in [
        (&[&quick[..], &["--out", &results]].concat(), "text"),
        (
            &vec!["audit", &scenario, "--no-cost", "--lang=ko"],
            "text_ko",
        ),
        (&vec!["audit", &case.path, "--no-cost"], "text"),
    ] {
        let ran = run(command);
        assert!(ran.stderr.contains(text(key)), "{}", ran.stderr);
    }
    succeeds(&["report", &results, "-o", &page]);
    let page = std::fs::read_to_string(page).expect("written");
    assert!(page.contains(&format!("uess: {}", text("text"))));
}

#[test]
fn options_without_effect_warn_and_env_values_stay_secret() {
    let case = lone_router("idle-facts");
    for (option, value) in [
        ("--members", "galera=3"),
        ("--containers", "machines"),
        ("--env", "WORD=hunter2"),
        ("--exclude", "nowhere"),
        ("--accept", "nothing"),
    ] {
        for format in ["--format=json", "--format=human"] {
            let ran = run(&["import", &case.path, option, value, format]);
            assert!(
                ran.stderr.contains(&format!("{option} has no effect")),
                "{}",
                ran.stderr
            );
            assert!(!(ran.stdout + &ran.stderr).contains("hunter2"));
        }
    }
}

#[test]
fn an_impossible_list_of_members_is_refused() {
    let case = lone_router("bad-members");
    for list in ["0", "-1", "2.5", "5000", "", "a,a", "a,...", "a,,b"] {
        let ran = run(&[
            "import",
            &case.path,
            &format!("--members=keepalived={list}"),
        ]);
        assert!(
            ran.code == Some(2) && ran.stderr.contains("1 to 1024"),
            "{list}: {}",
            ran.stderr
        );
    }
}

#[test]
fn hosts_whose_files_conflict_are_not_silently_made_equal() {
    let guesses = |name: &str, interval: u8, second_server: &str| {
        let backup = ROUTER.replace("150", &format!("100\n advert_int {interval}"));
        let pool = |more| format!("listen web\n bind :80\n server a web1:80 check\n{more}");
        let files = [
            (
                "lb1/etc/keepalived.conf",
                ROUTER.replace("150", "150\n advert_int 1"),
            ),
            ("lb2/etc/keepalived.conf", backup),
            ("lb1/etc/haproxy.cfg", pool(" server b web2:80 check\n")),
            ("lb2/etc/haproxy.cfg", pool(second_server)),
        ];
        Case::of(name, &files).guesses().join(" ")
    };
    assert_eq!(guesses("hosts-equal", 1, " server b web2:80 check\n"), "");
    assert_eq!(
        guesses("hosts-unequal", 3, ""),
        "hosts-conflict haproxy-servers-differ"
    );
}

#[test]
fn stated_nodes_keep_the_name_of_a_workload_and_must_fit_its_pods() {
    let manifests = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: api}\n\
        spec: {replicas: 2, template: {spec: {containers: [{name: api, image: shop}]}}}\n---\n\
        apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\nmetadata: {name: db}\nspec: {instances: 2}\n";
    let case = Case::of("stated-nodes", &[("all.yaml", manifests)]);
    for (list, fits) in [("w1,w2", true), ("w1,w9", false), ("w1,w2,w3", false)] {
        let members = format!("--members=db={list}");
        let case = case.with(&[
            "--members=control-plane=c1",
            "--members=worker=w1,w2,w3",
            &members,
        ]);
        assert_eq!(
            case.guesses().contains(&"kubernetes-members-misfit"),
            !fits,
            "{list}"
        );
        assert!(case.text().contains("[service.kubernetes_api]"));
    }
}

#[test]
fn a_guess_is_in_the_answer_and_not_only_on_stderr() {
    let file = folder("guess-in-answer").join("mine.toml");
    let scenario = r#"
schema = 1
name = "mine"
node = [{ name = "web", count = 2, mtbf = "1y", mttr = "8h" }]
service.web.up = "any(node.up)"
guess = [{ key = "fatal-mistake", text = "The daemons start" }]
"#;
    std::fs::write(&file, scenario).expect("written");
    let file = file.to_str().expect("UTF-8");
    for command in [
        &["run"][..],
        &["explain"],
        &["advise"],
        &["compare", "--nodes=2,3"],
    ] {
        let text = succeeds(&[command, &[file, "--effort=quick"]].concat());
        assert!(text.contains("guess: The daemons start"), "{text}");
    }
}
