//! Root causes and mechanisms of downtime, checked against arithmetic in every engine.

use crate::support::program::{folder, succeeds};
use serde_json::Value;
use std::path::Path;

const STACK: &str = "tests/data/causes/stack.toml";

pub fn json(arguments: &[&str]) -> Value {
    let text = succeeds(&[arguments, &["--format", "json"]].concat());
    serde_json::from_str(&text).expect("JSON")
}

pub fn written(folder: &Path, name: &str, tables: &str) -> String {
    let path = folder.join(format!("{name}.toml"));
    std::fs::write(&path, format!("schema = 1\nname = \"x\"\n{tables}")).expect("written");
    path.to_str().expect("UTF-8").to_owned()
}

/// The result of the first service.
fn service(file: &str, more: &[&str]) -> Value {
    let ran = json(&[&["run", file], more].concat());
    let services = ran["services"].as_object().expect("services");
    let found = services.values().next().expect("a service").clone();
    for list in ["root_causes", "mechanisms"] {
        let sum = share(&found[list], &|_| true);
        assert!((sum - 1.0).abs() < 1e-9, "{list} add up to {sum}");
    }
    found
}

fn share(list: &Value, is_meant: &dyn Fn(&Value) -> bool) -> f64 {
    let entries = list.as_array().expect("a list").iter();
    let meant = entries.filter(|entry| is_meant(entry));
    meant
        .map(|entry| entry["share"].as_f64().expect("a share"))
        .sum()
}

fn of_kind(service: &Value, kind: &str) -> f64 {
    share(&service["root_causes"], &|root| root["kind"] == kind)
}

fn of_timer(service: &Value, timer: &str) -> f64 {
    share(&service["mechanisms"], &|wait| wait["timer"] == timer)
}

#[track_caller]
fn near(found: f64, wanted: f64, within: f64, what: &str) {
    assert!(
        (found - wanted).abs() <= within,
        "{what}: {found} is not {wanted}"
    );
}

fn exponential(mean: &str) -> String {
    format!("{{ dist = \"exponential\", mean = \"{mean}\" }}")
}

fn servers(count: usize, failure: &str, repair: &str) -> String {
    let (failure, repair) = (exponential(failure), exponential(repair));
    format!("[[node]]\nname = \"s\"\ncount = {count}\nfailure = {failure}\nrepair = {repair}\n")
}

fn rack(failure: &str, repair: &str) -> String {
    let (failure, repair) = (exponential(failure), exponential(repair));
    format!(
        "[[component]]\nname = \"rack\"\nkind = \"power\"\nfailure = {failure}\nrepair = {repair}\n"
    )
}

const ANY: &str = "[service.web]\nup = \"any(node.up)\"\n";

#[test]
fn every_engine_splits_downtime_between_a_rack_and_a_pair_of_servers() {
    // Both servers are down 1e-4 of the time, the rack 3e-4.
    let tables = servers(2, "990h", "10h") + &rack("10000h", "3h") + ANY;
    let file = written(&folder("causes-pair"), "pair", &tables);
    for (engine, within) in [
        (&["--engine", "solve"][..], 0.001),
        (&["--engine", "auto"], 0.001),
        (&["--engine", "rare", "--method", "biasing"], 0.001),
        (&["--engine", "rare", "--replications", "300"], 0.03),
        (&["--engine", "simulate", "--replications", "2000"], 0.02),
    ] {
        let found = service(&file, engine);
        let what = engine.join(" ");
        near(of_kind(&found, "component"), 0.75, within, &what);
        near(of_kind(&found, "overlapping_crashes"), 0.25, within, &what);
        near(of_timer(&found, "fate"), 0.25, within, &what);
    }
}

#[test]
fn outages_too_rare_to_simulate_still_get_root_causes() {
    // Three servers are down 1e-12 of the time, and so is the rack.
    let tables = servers(3, "9999h", "1h") + &rack("1000000000h", "3.6s") + ANY;
    let found = service(&written(&folder("causes-unseen"), "three", &tables), &[]);
    near(of_kind(&found, "component"), 0.5, 0.001, "rack");
    near(
        of_kind(&found, "overlapping_crashes"),
        0.5,
        0.001,
        "servers",
    );
}

#[test]
fn a_repair_and_the_boot_after_it_share_an_outage_by_their_lengths() {
    let tables = servers(1, "1000h", "3h") + "boot = \"1h\"\n" + ANY;
    let file = written(&folder("causes-boot"), "one", &tables);
    for engine in ["solve", "simulate"] {
        let found = service(&file, &["--engine", engine]);
        near(of_kind(&found, "server_crash"), 1.0, 1e-6, engine);
        near(of_timer(&found, "fate"), 0.75, 0.01, engine);
        near(of_timer(&found, "boot"), 0.25, 0.01, engine);
    }
}

#[test]
fn a_process_that_nothing_restarts_does_not_wait_for_the_repair_that_ends_its_outage() {
    let process = format!("[process.web]\nfailure = {}\n", exponential("1000h"));
    let tables = servers(1, "1000h", "1h") + &process + "[service.web]\nup = \"any(proc.web)\"\n";
    let file = written(&folder("causes-stuck"), "stuck", &tables);
    for engine in ["solve", "simulate"] {
        // Of each cycle of 1001 h, the process is dead for 500 h and the server for 1 h.
        let found = service(&file, &["--engine", engine]);
        near(
            of_kind(&found, "process_crash"),
            500.5 / 501.0,
            0.002,
            engine,
        );
        near(
            of_timer(&found, "start_limit"),
            500.0 / 501.0,
            0.002,
            engine,
        );
    }
}

#[test]
fn downtime_is_attributed_to_the_operator_only_once_acting_helps() {
    let (crash, minutes) = (exponential("1000h"), exponential("3min"));
    let tables = servers(1, "1000h", "10h")
        + &format!(
            "[run]\nreplications = 20\n[process.web]\nfailure = {crash}\n[service.web]\nup = \"any(proc.web)\"\n\
             [operator.admin]\nwhen = \"not any(proc.web)\"\nnotices = {minutes}\nacts = {minutes}\n\
             process = \"web\"\naction = \"start\"\n"
        );
    let file = written(&folder("causes-operator"), "operator", &tables);
    // The exact answer needs no long horizon.
    for (engine, horizon) in [("solve", "30d"), ("simulate", "10y")] {
        let found = service(&file, &["--engine", engine, "--horizon", horizon]);
        near(of_timer(&found, "notice"), 0.1 / 10.1, 0.002, engine);
        near(of_kind(&found, "process_crash"), 0.1 / 10.1, 0.002, engine);
    }
}

#[test]
fn a_shock_and_planned_maintenance_are_root_causes() {
    // A year has one shock of 4 h, and 12 reboots of 1 h.
    let tables = format!(
        "[[node]]\nname = \"s\"\nfailure = \"never\"\nrepair = \"4h\"\n\
         [[shock]]\nname = \"flood\"\nevery = {}\nhits = 1.0\n\
         [maintenance.patch]\nevery = \"730.5h\"\ndo = \"reboot\"\ntakes = \"1h\"\n{ANY}",
        exponential("1y")
    );
    let found = service(&written(&folder("causes-planned"), "planned", &tables), &[]);
    assert_eq!(
        found["root_causes"][0]["cause"],
        "planned maintenance patch"
    );
    near(of_kind(&found, "shock"), 0.25, 0.015, "shock");
}

#[test]
fn patroni_is_down_after_a_crash_of_the_primary_until_the_leader_key_expires() {
    let file = folder("causes-patroni").join("patroni.toml");
    let file = file.to_str().expect("UTF-8");
    succeeds(&[
        "new",
        "patroni",
        "--profile=none",
        "--fails-every",
        "2y",
        "-o",
        file,
    ]);
    // Failovers take 16.5 s a year; two of three servers are down for 3 (4 h / 2 y)^2 of it, 5.0 s.
    let found = service(file, &[]);
    near(
        of_kind(&found, "primary_crash"),
        16.5 / 21.5,
        0.06,
        "primary",
    );
    near(
        of_kind(&found, "overlapping_crashes"),
        5.0 / 21.5,
        0.06,
        "two down",
    );
    assert_eq!(found["root_causes"][0]["mechanisms"][0]["timer"], "ttl");
}

#[test]
fn the_role_of_a_server_is_no_cause_where_any_crash_stops_the_service() {
    let tables = servers(3, "1000h", "10h")
        + "[process.keepalived]\n[protocol.keepalived]\nkind = \"keepalived\"\n\
           [service.web]\nup = \"any(vip) and all(node.up)\"\n";
    let file = written(&folder("causes-roles"), "roles", &tables);
    let found = service(&file, &["--replications", "10"]);
    near(of_kind(&found, "server_crash"), 1.0, 0.001, "any server");
}

#[test]
fn the_switch_is_the_top_root_cause_and_appears_in_the_timeline() {
    // It fails once in 20 years for 4 h e^0.5 on average.
    let found = service(STACK, &["--engine", "simulate"]);
    let down_s = found["downtime_s_per_year"]["estimate"]
        .as_f64()
        .expect("a number");
    let switch_s = 0.05 * 4.0 * 3600.0 * 0.5f64.exp();
    near(
        of_kind(&found, "component") * down_s / switch_s,
        1.0,
        0.2,
        "switch",
    );
    assert_eq!(
        found["root_causes"][0]["cause"],
        "failure of top_of_rack_switch"
    );
    let story = succeeds(&[
        "explain",
        STACK,
        "--outage",
        "1",
        "--at-least",
        "1h",
        "--details",
    ]);
    assert!(story.contains("** top_of_rack_switch fails"), "{story}");
    assert!(
        story.contains("** root cause: failure of top_of_rack_switch"),
        "{story}"
    );
}
