//! A dependency is in series with the design in every engine, and is never treated as a server.

use crate::zones::{assert_close, codes, downtime, refusal, replayed, solved};
use crate::{ask, json};

const SHOP: &str = r#"
schema = 1
name = "shop"
run = { horizon = "1y", replications = 40 }
node = [{ name = "web", count = 2, availability = "99%", mttr = "10h" }]
dependency.payments = { availability = "99.9%", mttr = "30min" }
dependency.mail = { mtbf = "995h", mttr = "5h" }
service.s.up = "any(node.up) and any(dependency.payments) and any(dependency.mail)"
"#;

const SERIES: f64 = 1.0 - 0.9999 * 0.999 * 0.995;

fn with_up(up: &str) -> String {
    let start = SHOP.find("service.s.up").expect("a service");
    format!("{}service.s.up = \"{up}\"\n", &SHOP[..start])
}

#[test]
fn every_engine_multiplies_the_availabilities_of_serial_dependencies() {
    assert_close(solved(SHOP, &[]), SERIES);
    for engine in ["simulate", "rare"] {
        let run = json("run", SHOP, &["--engine", engine]);
        let found = &run["services"]["s"]["unavailability"];
        let [low, high] = ["low", "high"].map(|end| found[end].as_f64().expect("a number"));
        let miss = (downtime(&run) - SERIES).abs();
        assert!(
            miss < high - low && miss < 0.2 * SERIES,
            "{engine}: {found}"
        );
    }
}

#[test]
fn alternatives_are_in_parallel() {
    let either = with_up("any(dependency.payments | dependency.mail)");
    assert_close(solved(&either, &[]), 0.001 * 0.005);
    let both = with_up("if(any(dependency.payments)) + if(any(dependency.mail)) >= 2");
    assert_close(solved(&both, &[]), 1.0 - 0.999 * 0.995);
}

#[test]
fn a_dependency_keeps_its_availability_when_its_mttr_changes() {
    let shorter = ["--set", "dependency.payments.mttr=1min"];
    assert_close(solved(SHOP, &shorter), SERIES);
    let perfect = ["--set", "dependency.mail.availability=100%"];
    assert_close(solved(SHOP, &perfect), 1.0 - 0.9999 * 0.999);
}

#[test]
fn node_and_zone_failures_do_not_affect_a_dependency() {
    let alone = with_up("any(dependency.payments)").replace("\"1y\"", "\"60d\"");
    let run = |more: &[&str]| json("run", &alone, &[&["--engine=simulate"], more].concat());
    let harsh = run(&[
        "--profile=cloud-region",
        "--set=zones=2",
        "--set=environment.failover.works=1%",
    ]);
    assert_close(downtime(&harsh), downtime(&run(&[])));
    let cause = &harsh["services"]["s"]["root_causes"][0];
    assert_eq!(cause["kind"], "dependency");
    assert_eq!(cause["subject"], "payments");
    assert_eq!(harsh["design"]["nodes"].as_array().map(Vec::len), Some(2));
}

#[test]
fn dependency_outages_count_as_unplanned_downtime() {
    let patched = with_up("any(node.up) and any(dependency.mail)").replace("\"99%\"", "\"100%\"")
        + "maintenance.patch = { every = \"30d\", do = \"reboot\", takes = \"1min\" }\n";
    let run = json("run", &patched, &["--engine=simulate", "--replications=4"]);
    assert!(downtime(&run) > 0.0);
    assert_eq!(
        run["services"]["s"]["planned_downtime_s_per_year"]["estimate"],
        0.0
    );
}

#[test]
fn sensitivity_analysis_and_solve_for_never_vary_a_dependency() {
    let explained = json("explain", SHOP, &[]);
    assert_eq!(explained["importance"][0]["component"], "mail");
    assert_eq!(explained["importance"][0]["kind"], "dependency");
    assert!(!explained["sensitivity"].to_string().contains("dependency"));
    let by_name = ["solve-for", "dependency.mail.mttr", "-", "--target=99.9%"];
    let ran = crate::with_input(&by_name, SHOP);
    assert!(crate::unwrapped(&ran.stderr).contains("never varied"));
    // Faster repairs of everything would reach this target.
    let ran = crate::with_input(&["solve-for", "repair", "-", "--target=99.9%"], SHOP);
    assert!(ran.stdout.contains("does not reach"), "{}", ran.stdout);
}

#[test]
fn explore_finds_a_dependency_as_a_single_point_of_failure() {
    let said = crate::unwrapped(&ask("explore", SHOP, &[]).stdout);
    assert!(
        said.contains("Single points of failure: payments, mail."),
        "{said}"
    );
}

#[test]
fn a_fault_script_stops_and_starts_a_dependency() {
    let faults = r#"fault = [
        { at = "10s", do = "stop", dependency = "payments" },
        { at = "20s", do = "stop", dependency = ["payments", "mail"] },
        { at = "30s", do = "start", dependency = "payments" },
        { at = "70s", do = "start", dependency = "mail" },
    ]"#;
    assert_eq!(replayed(SHOP, faults), [10.0, 70.0]);
}

#[test]
fn invalid_or_unused_dependencies_are_reported() {
    assert_eq!(
        codes(&with_up("any(dependency.mail)"), &[]),
        ["design-dependency-unused"]
    );
    for (scenario, why) in [
        (with_up("count(dependency.mail) >= 2"), "no nodes to count"),
        (with_up("majority(node.up | dependency.mail)"), "no nodes"),
        (with_up("any(mail)"), "write any(dependency.mail)"),
        (SHOP.replace(", mttr = \"5h\"", ""), "mttr"),
        (
            SHOP.replace("mtbf = \"995h\", ", ""),
            "needs `availability`",
        ),
        (SHOP.replace("dependency.mail", "dependency.web"), "already"),
    ] {
        let said = refusal(&scenario, &[]);
        assert!(said.contains(why), "{said}");
    }
}
