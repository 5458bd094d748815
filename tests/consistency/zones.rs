//! Groups keep their spread over zones and regions, whose outages agree with the arithmetic.

use crate::{ask, json, unwrapped, with_input};
use serde_json::{Value, json as value};

/// The nodes never fail, and a zone is down for 1% of the time.
const WEB: &str = r#"
schema = 1
name = "web"
node = [{ name = "web", count = 3, zones = 3 }]
environment.zones = { mtbf = "99h", mttr = { dist = "exponential", mean = "1h" } }
service.s.up = "count(node.up & web) >= 2"
"#;

/// Two groups without any failure rate.
const BARE: &str = r#"
schema = 1
name = "bare"
node = [{ name = "web", count = 4, zones = ["a", "b"] }, { name = "db", count = 2, zones = ["b", "c"] }]
service.s.up = "any(node.up & web)"
"#;

pub fn downtime(run: &Value) -> f64 {
    let share = run["services"]["s"]["unavailability"]["estimate"].as_f64();
    share.expect("a number")
}

pub fn solved(scenario: &str, more: &[&str]) -> f64 {
    downtime(&json(
        "run",
        scenario,
        &[&["--engine=solve"], more].concat(),
    ))
}

/// The margin allows for a run that starts with everything working.
#[track_caller]
pub fn assert_close(found: f64, expected: f64) {
    assert!((found / expected - 1.0).abs() < 2e-3, "{found} {expected}");
}

fn checked(scenario: &str, more: &[&str]) -> Value {
    json("check", scenario, more)["scenarios"][0].take()
}

/// The codes of the warnings.
pub fn codes(scenario: &str, more: &[&str]) -> Vec<String> {
    let checked = checked(scenario, more);
    let all = checked["diagnostics"].as_array().expect("a list").iter();
    all.filter(|diagnostic| diagnostic["severity"] == "warning")
        .filter_map(|diagnostic| Some(diagnostic["code"].as_str()?.to_owned()))
        .collect()
}

pub fn refusal(scenario: &str, more: &[&str]) -> String {
    let ran = ask("check", scenario, more);
    assert_eq!(ran.code, Some(2), "{scenario}");
    unwrapped(&ran.stderr)
}

/// The times at which a script changes the state of the service.
pub fn replayed(scenario: &str, faults: &str) -> Vec<f64> {
    let folder = tempfile::tempdir().expect("a folder");
    let script = folder.path().join("faults.toml");
    std::fs::write(&script, faults).expect("written");
    let script = script.to_str().expect("UTF-8");
    let ran = with_input(&["replay", "-", script, "--format=csv"], scenario);
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    let rows = ran.stdout.lines().filter(|row| row.contains(",service,"));
    let times = rows.filter_map(|row| row.split(',').nth(1)?.parse().ok());
    times.filter(|t_s| *t_s > 0.0).collect()
}

#[test]
fn zones_fail_independently_at_any_size() {
    let (p, q) = (0.01, 0.99);
    assert_close(solved(WEB, &[]), 3.0 * p * p * q + p * p * p);
    assert_close(solved(WEB, &["--set=nodes=6"]), p * p * p);
    assert_close(solved(WEB, &["--set=nodes=2"]), 1.0 - q * q);
    assert_close(solved(WEB, &["--set=node.web.zones=2"]), p);
    let own = "--set=zone.zone1={ availability = \"90%\", mttr = \"1h\" }";
    assert_close(solved(WEB, &["--set=nodes=6", own]), 0.1 * p * p);
}

#[test]
fn a_failed_link_stops_a_cluster_only_if_it_leaves_no_majority() {
    let on_sites = |nodes: &str| {
        let etcd = crate::template("etcd", &["--sites=2", nodes, "--mtbf=250y", "--mttr=1min"]);
        let only_links = ["--set=environment.zones.mtbf=never", "--replications=2000"];
        let run = json("run", &etcd, &only_links);
        run["services"]["write"]["downtime_s_per_year"]["estimate"].as_f64()
    };
    // One hour in two years.
    assert!((1500.0..2100.0).contains(&on_sites("--nodes=4").expect("a number")));
    assert!(on_sites("--nodes=3") < Some(10.0));
}

#[test]
fn a_witness_has_a_stated_site_and_advise_prices_a_third() {
    let stretched = crate::template("proxmox", &["--sites=2", "--nodes=2"]);
    let details = ask("run", &stretched, &["--details", "--replications=10"]).stdout;
    assert!(
        details.contains("witness qdevice: at the site zone1"),
        "{details}"
    );
    let advice = json("advise", &stretched, &["--effort=quick"]);
    let mut changes = advice["changes"].as_array().expect("a list").iter();
    let moved = changes.find(|change| change["id"] == "witness-at-third-site");
    let moved = moved.expect("that change");
    assert_eq!(moved["cost_per_year"], 6700.0);
    // The site of the witness is down for 4 h in 5 years.
    assert!(
        moved["saved_minutes_per_year"]["estimate"].as_f64() > Some(40.0),
        "{moved}"
    );
}

#[test]
fn a_third_site_is_tried_wherever_the_two_are_written() {
    let group = "count = 3, mtbf = '100y', mttr = '1h'";
    for nodes in [
        format!("zones = 2\nnode = [{{ name = 'n', {group} }}]"),
        format!("node = [{{ name = 'n', {group}, zones = ['a', 'b'] }}]"),
    ] {
        let text = format!(
            "schema = 1\nname = 't'\n{nodes}\nenvironment.zones = {{ mtbf = '1y', mttr = '1h' }}\n\
             service.s.up = 'count(node.up) >= 2'"
        );
        let advice = json("advise", &text, &["--change=third-site"]);
        // The site with the majority is down for an hour a year.
        let saved = advice["changes"][0]["saved_minutes_per_year"]["estimate"].as_f64();
        assert!((50.0..70.0).contains(&saved.expect("a saving")), "{advice}");
    }
}

#[test]
fn a_region_takes_down_all_its_zones() {
    let region = "--set=environment.region={ mtbf = \"999h\", mttr = { dist = \"exponential\", mean = \"1h\" } }";
    let six = ["--set=nodes=6", region];
    assert_close(solved(WEB, &six), 1.0 - 0.999 * (1.0 - 1e-6));
    let two = WEB.replace("zones = 3", "regions = 2, zones = 1");
    let each: f64 = 1.0 - 0.999 * 0.99;
    assert_close(solved(&two, &["--set=nodes=4", region]), each * each);
}

#[test]
fn groups_share_zones_and_keep_them_when_resized() {
    let zones = |more: &[&str]| checked(BARE, more)["zones"].clone();
    assert_eq!(
        zones(&["--set=nodes=3", "--set=node.db.count=3"]),
        value!({ "a": ["web1", "web3"], "b": ["web2", "db1", "db3"], "c": ["db2"] })
    );
    let dealt = "schema = 1\nname = \"x\"\nzones = 3\n\
                 node = [{ name = \"db\", count = 2 }, { name = \"witness\" }]";
    assert_eq!(checked(dealt, &[])["zones"]["zone3"][0], "witness");
}

#[test]
fn a_rack_stays_in_its_zone_when_the_group_is_resized() {
    let rack = |name: &str, nodes: &str| {
        format!(
            "[[component]]\nname = \"{name}\"\nkind = \"switch\"\nnodes = [{nodes}]\n\
             mtbf = \"1y\"\nmttr = \"1h\"\n"
        )
    };
    let racks = [rack("in_a", "'web1', 'web3'"), rack("in_b", "'web2'")].concat();
    let scenario = BARE.replace("count = 4", "count = 3") + &racks;
    for size in ["--set=nodes=2", "--set=nodes=7"] {
        let checked = checked(&scenario, &[size]);
        assert_eq!(checked["signals"]["component.in_a"], checked["zones"]["a"]);
    }
}

#[test]
fn profiles_apply_to_each_zone() {
    let of = |profile: &str| checked(BARE, &["--profile", profile])["signals"].clone();
    let in_c = value!(["db2"]);
    let cloud = of("cloud-vm");
    assert!(cloud["component.zone"].is_null());
    assert_eq!(cloud["component.c"], in_c);
    assert_eq!(of("data-centre")["component.c_power"], in_c);
    assert_eq!(of("small-server-room")["component.c_room_switch"], in_c);
    let region = &of("cloud-region")["component.region"];
    assert_eq!(region.as_array().map(Vec::len), Some(6));
    let run = json("run", BARE, &["--profile=cloud-vm", "--replications=2"]);
    let each = value!({ "kind": "site", "count": 3, "mtbf_s": 31557600.0, "mttr_s": 3156.0 });
    assert_eq!(run["design"]["components"], value!([each]));
}

#[test]
fn a_zone_is_a_set_of_nodes() {
    let in_b = BARE.replace("any(node.up & web)", "any(proc.app)") + "process.app.on = \"b\"\n";
    let faults = r#"fault = [
        { at = "10s", do = "power_off", nodes = "a" },
        { at = "20s", do = "power_off", nodes = "b" },
        { at = "30s", do = "start", nodes = "b" },
        { at = "40s", do = "happen", event = "b.failure" },
    ]"#;
    assert_eq!(replayed(&in_b, faults), [20.0, 30.0, 40.0]);
}

#[test]
fn assumed_or_ineffective_zone_settings_get_a_warning() {
    assert_eq!(codes(WEB, &[]), [""; 0]);
    assert_eq!(codes(BARE, &[]), ["design-zones-never-fail"]);
    let db = "--set=node.db={ name = \"db\" }";
    assert_eq!(codes(WEB, &[db]), ["design-zones-assumed"]);
    assert_eq!(codes(WEB, &[db, "--set=node.db.zones=false"]), [""; 0]);
    for (scenario, set, code) in [
        (BARE, db, "design-groups-outside-zones"),
        (WEB, "--set=nodes=2", "design-zones-empty"),
        (WEB, "--set=zone.zone4.mtbf=1y", "design-zones-empty"),
        (WEB, "--set=regions=1", "design-regions-never-fail"),
        (
            WEB,
            "--set=environment.zones.count=2",
            "design-zone-count-unused",
        ),
    ] {
        assert!(codes(scenario, &[set]).contains(&code.to_owned()), "{set}");
    }
    let sites = crate::in_listed_sites("patroni", "db", &[&[1], &[2], &[3]]);
    let said = codes(&sites, &["--profile=cloud-vm"]);
    assert!(said.contains(&"design-profile-one-zone".to_owned()));
}

#[test]
fn invalid_zone_settings_are_refused_with_a_reason() {
    for (set, why) in [
        ("zone.d.mtbf=1y", "there is no zone `d`"),
        ("zone.a.mtbf=1y", "have no duration"),
        ("node.db.zones=0", "between 1 and 32"),
        ("node.db.zones=[]", "a list of names"),
        ("node.db.zones=['x', 'x']", "listed twice"),
        ("node.db.zones=web", "already used"),
        ("node.db.regions=eu", "region of the zones of `web`"),
    ] {
        let said = refusal(BARE, &["--set", set]);
        assert!(said.contains(why), "{said}");
    }
}
