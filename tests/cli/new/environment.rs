//! `[environment]`, and the profiles that templates use. Results are at the central values.

use crate::support::cases::{alone, effort, load_with_profile, shipped};
use crate::support::program::{folder, run, succeeds};
use quorate::automaton::Nanos;
use quorate::model::build;
use quorate::protocol::CATALOGUE;
use quorate::runner;
use quorate::scenario::template::TEMPLATES;
use quorate::scenario::{Files, NoFiles, Scenario, read};
use serde_json::{Value, json};

pub const PROFILES: [&str; 3] = ["on-premises", "data-centre", "cloud-region"];
const MINUTES_PER_YEAR: f64 = 525_960.0;

pub fn read(text: &str, profile: Option<&str>, set: &[(&str, &str)]) -> Scenario {
    let owned = |(path, value): &(&str, &str)| ((*path).to_owned(), (*value).to_owned());
    let around = read::Surroundings {
        files: &NoFiles,
        catalogue: CATALOGUE,
        profile,
        overrides: &set.iter().map(owned).collect::<Vec<_>>(),
    };
    read::scenario("test.toml", text, &around).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

pub fn nodes(count: usize, rest: &str) -> String {
    format!("schema = 1\nname = 'test'\n[[node]]\nname = 'n'\ncount = {count}\n{rest}\n")
}

pub fn template(name: &str, options: &[&str]) -> String {
    succeeds(&[&["new", name, "-o", "-"], options].concat())
}

/// The results of all services over simulation runs of ten years each.
pub fn simulate(scenario: &Scenario, files: &dyn Files, replications: u64) -> Vec<Value> {
    let mut config = effort(scenario);
    (config.replications, config.limit) = (replications, replications);
    (config.horizon, config.warm_up) = (Nanos::from_seconds(10.0 * 31_557_600.0), Nanos::ZERO);
    // A timer that restarts itself would exceed this.
    config.max_events = 2_000_000.max(200_000 * scenario.nodes.len() as u64);
    let outcome = runner::run(scenario, files, &config, &alone());
    let outcome = json!(outcome.unwrap_or_else(|error| panic!("{}: {error}", scenario.name)));
    let services = outcome["services"].as_object().expect("services");
    services.values().cloned().collect()
}

pub fn minutes(service: &Value) -> f64 {
    service["unavailability"]["estimate"].as_f64().unwrap() * MINUTES_PER_YEAR
}

#[track_caller]
pub fn assert_downtime(text: &str, expected_minutes: f64, cause: &str) {
    let service = &simulate(&read(text, None, &[]), &NoFiles, 40)[0];
    let found = minutes(service);
    assert!((found / expected_minutes - 1.0).abs() < 0.12, "{found}");
    assert_eq!(service["root_causes"][0]["kind"], cause);
}

#[test]
fn the_on_call_operator_ends_a_hang_and_a_crash() {
    let rest = "[process.app]\n[service.s]\nup = 'any(proc.app)'\n\
                [environment]\non_call = { notices = '10min', acts = '20min' }\n";
    for (section, cause) in [("hangs", "process_hang"), ("crashes", "process_crash")] {
        let text = nodes(1, &format!("{rest}{section}.mtbf = '0.2y'"));
        assert_downtime(&text, 5.0 * 30.0, cause);
    }
}

#[test]
fn failed_failovers_of_a_symmetric_cluster_do_not_grow_with_its_size() {
    let rest = "mtbf = '0.05y'\nrepair = '2h'\n[service.s]\nup = 'any(node.up)'\n\
                [environment]\nfailover = { works = '80%', intervenes.dist = 'deterministic', \
                intervenes.value = '30min' }";
    for count in [3, 9] {
        assert_downtime(&nodes(count, rest), 20.0 * 0.2 * 30.0, "server_crash");
    }
    // A failed failover ends at the latest when the node is back.
    let slow = rest.replace("30min", "9d");
    assert_downtime(&nodes(3, &slow), 20.0 * 0.2 * 120.0, "server_crash");
    let single = read(&nodes(1, rest), None, &[]);
    assert!(single.diagnostics[0].is("design-environment-unused"));
}

#[test]
fn a_bad_release_stops_every_node_with_or_without_processes() {
    let deploys = "[environment.deploys]\nevery = '0.05y'\n\
                   bad = { probability = '20%', rollback = '30min' }";
    for service in [
        "[service.s]\nup = 'any(node.up)'",
        "[process.app]\n[service.s]\nup = 'any(proc.app)'",
    ] {
        let text = nodes(3, &format!("{service}\n{deploys}"));
        assert_downtime(&text, 4.0 * 30.0, "bad_release");
    }
}

#[test]
fn patching_reboots_a_single_node_and_never_two_of_a_cluster() {
    let rest = "boot = '4min'\n[service.s]\nup = 'majority(node.up)'\n\
                [environment]\npatching = { every = '0.1y', takes = '1min' }";
    assert_downtime(&nodes(1, rest), 10.0 * 5.0, "maintenance");
    let cluster = simulate(&read(&nodes(3, rest), None, &[]), &NoFiles, 4);
    assert_eq!(minutes(&cluster[0]), 0.0);
}

#[test]
fn zones_scale_with_the_node_count_unless_a_site_replaces_them() {
    let zones = |scenario: &Scenario| -> Vec<usize> {
        let all = scenario.components.iter();
        let zones = all.filter(|component| component.name.starts_with("zone"));
        zones.map(|component| component.nodes.len()).collect()
    };
    for (size, expected) in [
        ("1", &[1][..]),
        ("5", &[2, 2, 1]),
        ("1024", &[342, 341, 341]),
    ] {
        let text = nodes(3, "[process.app]\n[service.s]\nup = 'any(proc.app)'");
        let scenario = read(&text, Some("cloud-region"), &[("nodes", size)]);
        assert_eq!(zones(&scenario), expected);
        build::model::<16>(&scenario, &NoFiles).unwrap();
    }
    let own =
        "[[component]]\nname = 'region'\nkind = 'site'\nmtbf = '9y'\nmttr = '1h'\nreplaces = true";
    let scenario = read(&nodes(3, own), Some("cloud-region"), &[]);
    let names: Vec<&str> = scenario.components.iter().map(|c| &*c.name).collect();
    assert_eq!(names, ["region", "region_2"]);
}

#[test]
fn each_section_can_be_changed_or_switched_off() {
    let text = template("pair", &[]);
    let tasks = |set: &[(&str, &str)]| -> Vec<(String, f64)> {
        let tasks = read(&text, None, set).maintenances.into_iter();
        (tasks.map(|task| (task.name, task.every.mean() / 86_400.0))).collect()
    };
    let set = [
        ("environment.patching", "false"),
        ("environment.upgrades", "false"),
        ("environment.deploys.every", "30d"),
    ];
    assert_eq!(tasks(&set), [("deploys".to_owned(), 30.0)]);
    assert_eq!(tasks(&[("environment.patching", "true")]), tasks(&[]));
    assert!(tasks(&[("environment", "false")]).is_empty());
    let own = read(&text, None, &[("process.nginx.mtbf", "never")]);
    assert!(own.processes[0].failure.is_never() && !own.processes[1].failure.is_never());
}

#[test]
fn a_profile_extends_another() {
    let place = folder("profile-extends");
    let write = |name: &str, text: &str| {
        std::fs::write(place.join(name), text).unwrap();
        place.join(name).to_string_lossy().into_owned()
    };
    write(
        "base.toml",
        "name = 'base'\nextends = 'data-centre'\nenvironment.power = false",
    );
    let site = "name = 'site'\nextends = 'base.toml'\nnode.mtbf = '1000h'\n\
                [maintenance.recorded]\nevery = '9d'\ndo = 'reboot'";
    let design = write("design.toml", &nodes(3, ""));
    let (scenario, _) = load_with_profile(&design, Some(&write("site.toml", site)), &[]);
    assert_eq!(scenario.nodes[0].failure.mean(), 3.6e6);
    let components = scenario.components.iter().map(|component| &*component.name);
    let tasks = scenario.maintenances.iter().map(|task| &*task.name);
    let names: Vec<&str> = components.chain(tasks).collect();
    assert_eq!(names, ["switch", "recorded", "deploys"]);
    let cycle = write("cycle.toml", "name = 'c'\nextends = 'cycle.toml'");
    let refused = run(&["check", &design, "--profile", &cycle]);
    assert!(refused.stderr.contains("extend each other"));
}

#[test]
fn every_template_has_three_to_five_nines_and_no_warning() {
    for name in TEMPLATES
        .iter()
        .filter(|template| template.has_nodes())
        .map(|template| template.name)
    {
        let scenario = read(&template(name, &[]), None, &[]);
        assert_eq!(scenario.profile.as_deref(), Some("data-centre"));
        assert_eq!(scenario.diagnostics, [], "{name}");
        for service in simulate(&scenario, &NoFiles, 8) {
            assert!((5.0..526.0).contains(&minutes(&service)), "{name}");
        }
    }
    for options in [
        ["--mtbf=2y", "--mttr=4h"],
        ["--availability=99%", "--sites=2"],
    ] {
        let scenario = read(&template("galera", &options), None, &[]);
        assert_eq!(scenario.diagnostics, [], "{options:?}");
    }
}

#[test]
fn the_application_templates_have_no_warning_at_any_size() {
    for (name, zones) in [
        ("small-stack", "1"),
        ("three-tier", "1"),
        ("three-tier", "3"),
    ] {
        for profile in ["data-centre", "cloud-region", "none"] {
            let text = template(name, &["--nodes=3", "--zones", zones, "--profile", profile]);
            for nodes in ["2", "3", "4"] {
                let scenario = read(&text, None, &[("nodes", nodes)]);
                build::model::<1>(&scenario, &NoFiles).unwrap();
                let mut remarks = scenario.diagnostics.iter();
                let warning = remarks.find(|diagnostic| !diagnostic.is("design-resized"));
                assert_eq!(warning, None, "{name} {zones} {profile} {nodes}");
            }
        }
    }
    let two = read(&template("small-stack", &["--nodes=2"]), None, &[]);
    let three = read(&template("small-stack", &[]), None, &[]);
    let [two, three] = [two, three].map(|scenario| minutes(&simulate(&scenario, &NoFiles, 2)[0]));
    assert!(
        two > 3.0 * three,
        "two servers have no quorum: {two} {three}"
    );
}

#[test]
#[ignore = "simulates every template and shipped cluster under three profiles, for minutes"]
fn no_design_stays_down_under_these_profiles() {
    let mut stuck = Vec::new();
    let mut check = |name: &str, scenario: &Scenario, files: &dyn Files| {
        for service in simulate(scenario, files, 20) {
            let mechanism = &service["mechanisms"][0];
            if mechanism["kind"] == "unknown" || mechanism["timer"] == "somebody" {
                stuck.push(format!("{name} under {:?}", scenario.profile));
            }
        }
    };
    for profile in PROFILES {
        for name in TEMPLATES
            .iter()
            .filter(|template| template.has_nodes())
            .map(|template| template.name)
        {
            let scenario = read(&template(name, &[]), Some(profile), &[]);
            check(name, &scenario, &NoFiles);
        }
        // Textbook models include systems that are never repaired, and `tag-on-nobody` shows a
        // setting with which VMs have no host to restart on.
        for path in shipped("scenarios")
            .iter()
            .filter(|p| !p.contains("/textbook/") && !p.ends_with("tag-on-nobody.toml"))
        {
            let (scenario, files) = load_with_profile(path, Some(profile), &[]);
            check(path, &scenario, &files);
        }
    }
    assert!(stuck.is_empty(), "{stuck:#?}");
}

#[test]
fn explore_finds_that_the_galera_template_tolerates_a_node_failure() {
    let path = folder("environment-search").join("galera.toml");
    std::fs::write(&path, template("galera", &[])).expect("written");
    let path = path.to_string_lossy();
    let text = succeeds(&["explore", &path, "--lost", "1", "--order", "1"]);
    assert!(text.contains("tolerates at least 1 node"), "{text}");
    assert!(!text.contains("unrecoverable"), "{text}");
}
