//! Roles, `replaces`, and what a comparison of unequal designs says.

use super::environment::{assert_downtime, minutes, nodes, read, simulate, template};
use crate::support::cases::load_with_profile;
use crate::support::program::{folder, run, succeeds};
use quorate::automaton::Distribution;
use quorate::scenario::{NoFiles, Scenario};
use serde_json::{Value, json};

const WEB: &str = "[process.nginx]\nrestart = 'always'\n[service.s]\nup = 'majority(proc.nginx)'\n";

/// A template whose nodes hardly ever fail, with these sections of an environment.
fn with_only(name: &str, sections: &str) -> String {
    let text = template(name, &["--profile=none", "--mtbf=250y", "--mttr=1s"]);
    format!(
        "{}\n[environment]\n{sections}\n",
        text.replace("mtbf = \"90d\"", "")
    )
}

fn releases(section: &str, takes: &str) -> String {
    format!(
        "{section} = {{ every = '0.05y', takes = '{takes}', \
         bad = {{ probability = '20%', rollback = '1h' }} }}"
    )
}

/// The processes of a maintenance task.
fn released<'a>(scenario: &'a Scenario, task: &str) -> Vec<&'a str> {
    let tasks = scenario
        .maintenances
        .iter()
        .filter(|maintenance| maintenance.name == task);
    (tasks.flat_map(|task| &task.processes).map(String::as_str)).collect()
}

fn components(scenario: &Scenario) -> Vec<&str> {
    scenario
        .components
        .iter()
        .map(|component| &*component.name)
        .collect()
}

fn write(test: &str, name: &str, text: &str) -> String {
    let path = folder(&format!("{test}-{name}")).join(format!("{name}.toml"));
    std::fs::write(&path, text).expect("written");
    path.to_string_lossy().into_owned()
}

#[test]
fn a_bad_release_costs_the_same_in_a_process_a_pod_a_guest_and_a_resource() {
    for name in ["server", "kubernetes", "proxmox", "wsfc", "pacemaker-drbd"] {
        let text = with_only(name, &releases("deploys", "1s"));
        let text = text.replace("role = \"database\"", "");
        assert_downtime(&text, 4.0 * 60.0, "bad_release");
    }
}

#[test]
fn a_bad_release_is_the_root_cause_of_an_outage_that_began_with_its_restart() {
    let text = with_only("server", &releases("deploys", "1min"));
    let service = &simulate(&read(&text, None, &[]), &NoFiles, 20)[0];
    let planned = &service["root_causes"][1];
    assert_eq!(planned["kind"], "maintenance");
    // The 16 good releases of a year take 61 s each.
    let found = planned["share"].as_f64().expect("a share") * minutes(service);
    assert!((found / 16.3 - 1.0).abs() < 0.1, "{found}");
}

#[test]
fn hosted_software_hangs_until_a_monitor_or_the_operator_ends_it() {
    let sections = "hangs.mtbf = '0.1y'\non_call = { notices = '10min', acts = '20min' }";
    let downtime = |name: &str, process: &str, set: &[(&str, &str)]| {
        let text = with_only(
            name,
            &format!("{sections}\nhangs.processes = ['{process}']"),
        );
        minutes(&simulate(&read(&text, None, set), &NoFiles, 30)[0])
    };
    let unmonitored = [("pacemaker.resource.db.monitor", "0s")];
    for (found, expected) in [
        (downtime("proxmox", "ha.vm100", &[]), 300.0),
        (
            downtime(
                "kubernetes",
                "k8s.web",
                &[("k8s.workload.web.replicas", "1")],
            ),
            300.0,
        ),
        (
            downtime("pacemaker-drbd", "pacemaker.db", &unmonitored),
            300.0,
        ),
        // Half a monitor interval of 10 s, its timeout of 20 s, and a start of 5 s.
        (
            downtime("pacemaker-drbd", "pacemaker.db", &[]),
            10.0 * 30.5 / 60.0,
        ),
    ] {
        assert!((found / expected - 1.0).abs() < 0.15, "{found} {expected}");
    }
}

#[test]
fn roles_follow_from_the_services_unless_they_are_stated() {
    let stack = read(&template("small-stack", &[]), None, &[]);
    assert_eq!(released(&stack, "deploys"), ["app"]);
    assert_eq!(released(&stack, "upgrades").len(), 7);
    let galera = read(&template("galera", &[]), None, &[]);
    assert!(released(&galera, "deploys").is_empty());
    assert_eq!(released(&galera, "upgrades"), ["mariadb"]);
    let stated = [("process.nginx.role", "database")];
    let server = read(&template("server", &[]), None, &stated);
    assert!(released(&server, "deploys").is_empty());
    assert_eq!(released(&server, "upgrades"), ["nginx"]);
    let pair = read(&template("pacemaker-drbd", &[]), None, &[]);
    assert_eq!(
        released(&pair, "upgrades"),
        ["corosync", "pacemaker", "pacemaker.db"]
    );
}

#[test]
fn a_component_that_implicitly_replaces_a_profile_section_warns() {
    let feed = "[[component]]\nname = 'nas'\nkind = 'power'\nmtbf = '50y'\nmttr = '4h'\n";
    let with = |rest: &str| {
        read(
            &nodes(3, &format!("{WEB}{feed}{rest}")),
            Some("data-centre"),
            &[],
        )
    };
    let silent = with("");
    assert_eq!(components(&silent), ["nas", "switch"]);
    assert!(silent.diagnostics[0].is("design-replaces-environment"));
    assert_eq!(
        silent.diagnostics[0].values["sections"],
        json!(["environment.power"])
    );
    for (rest, expected) in [
        ("replaces = true", &["nas", "switch"][..]),
        ("replaces = false", &["nas", "power", "switch"]),
    ] {
        let stated = with(rest);
        assert_eq!(components(&stated), expected);
        assert_eq!(stated.diagnostics, []);
    }
}

#[test]
fn each_site_has_its_own_power_switch_and_bursts() {
    let site = |name: &str, members: &str| {
        format!(
            "[[component]]\nname = '{name}'\nkind = 'site'\nnodes = {members}\nmtbf = '90y'\nmttr = '1d'\n"
        )
    };
    let sites = site("a", "['n1', 'n2']") + &site("b", "['n3']");
    let scenario = read(
        &nodes(3, &format!("{WEB}{sites}")),
        Some("data-centre"),
        &[],
    );
    assert_eq!(
        components(&scenario),
        ["a", "b", "b_power", "a_power", "b_switch", "a_switch"]
    );
    let room = read(&nodes(3, WEB), Some("data-centre"), &[]);
    let [burst] = &scenario.shocks[..] else {
        panic!("{:?}", scenario.shocks);
    };
    assert_eq!(burst.nodes, [0, 1]);
    assert!((burst.every.mean() / room.shocks[0].every.mean() - 1.5).abs() < 1e-9);
    for profile in ["data-centre", "cloud-region", "commodity-server"] {
        let apart = read(&template("etcd", &["--sites=3"]), Some(profile), &[]);
        assert!(apart.shocks.is_empty(), "{profile}");
    }
}

#[test]
fn the_arp_cache_is_a_range_unless_the_scenario_sets_it() {
    let has_range = |set: &[(&str, &str)]| {
        let scenario = read(&template("pair", &[]), None, set);
        let cache = scenario.protocols[0].parameters.duration("arp_cache");
        let mut names = scenario.ranges().iter().map(|range| range.name.as_str());
        (
            names.any(|name| name == "ARP cache timeout"),
            cache.unwrap().seconds().round(),
        )
    };
    // The geometric mean of 30 s and 4 h.
    assert_eq!(has_range(&[]), (true, 657.0));
    assert_eq!(
        has_range(&[("keepalived.arp_cache", "1min")]),
        (false, 60.0)
    );
}

#[test]
fn waits_keep_their_names_when_the_range_of_the_arp_cache_spans_the_refresh_period() {
    let text = succeeds(&["run", "pair", "--replications=10", "--format=json"]);
    let waits = "waiting for a bad release to be rolled back";
    assert!(
        text.contains(&format!("Most of that time is spent {waits}")),
        "{text}"
    );
}

#[test]
fn a_drain_waits_for_the_switchover_of_cloudnativepg() {
    let design = "scenarios/databases/cloudnativepg.toml";
    let script = "until = '1h'\n[[fault]]\nat = '1min'\ndo = 'maintain'\nname = 'patching'";
    let text = succeeds(&[
        "replay",
        design,
        &write("drain", "round", script),
        "--details",
    ]);
    assert!(text.contains("write: down"), "{text}");
    assert!(!text.contains("the primary is down"), "{text}");
}

#[test]
fn the_operator_unblocks_a_pacemaker_node_that_starts_without_its_peer() {
    let sections = "crashes.mtbf = '30d'\non_call = { notices = '10min', acts = '20min' }";
    let mut scenario = read(&with_only("pacemaker-drbd", sections), None, &[]);
    let days = |days: f64| Distribution::Deterministic {
        value: days * 86_400.0,
    };
    (scenario.nodes[1].failure, scenario.nodes[1].repair) = (days(10.0), days(20.0));
    let longest_s = simulate(&scenario, &NoFiles, 1)[0]["outage_s"]["max"].as_f64();
    assert!(
        longest_s.is_some_and(|s| (600.0..86_400.0).contains(&s)),
        "{longest_s:?}"
    );
}

#[test]
fn the_operator_starts_a_process_that_did_not_return_from_maintenance() {
    // The database gives up before its storage is ready, and takes the application with it.
    for work in [
        "do = 'restart'\nprocesses = ['storage', 'db']",
        "do = 'reboot'",
    ] {
        let software = format!(
            "mtbf = 'never'\nmttr = '1s'\n\
             [process.storage]\nstart = '80s'\n\
             [process.db]\nready = 'proc.storage'\nstart_timeout = '1min'\n\
             [process.app]\nrequires = ['db']\n\
             [service.s]\nup = 'any(proc.app & proc.db & proc.storage)'\n\
             [maintenance.update]\nevery = '30d'\n{work}\n\
             [environment.on_call]\n\
             notices = {{ dist = 'deterministic', value = '10min' }}\n\
             acts = {{ dist = 'deterministic', value = '20min' }}"
        );
        let service = &simulate(&read(&nodes(1, &software), None, &[]), &NoFiles, 1)[0];
        let longest_s = service["outage_s"]["max"].as_f64().expect("outages");
        assert!((1860.0..1862.0).contains(&longest_s), "{work}: {longest_s}");
    }
}

#[test]
fn templates_are_ranked_by_their_main_services_with_cautions() {
    let paths = ["etcd", "kubernetes"].map(|name| write("main", name, &template(name, &[])));
    let line = [
        "compare",
        &paths[0],
        &paths[1],
        "--replications=4",
        "--horizon=30d",
        "--engine=simulate",
    ];
    let text = succeeds(&line)
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ");
    for part in [
        "The main service is write in etcd, web in kubernetes",
        "in etcd, the result leaves out causes that another design faces: application deploys",
        "in etcd, clients are assumed to find a working node at once",
    ] {
        assert!(text.contains(part), "{part}\n{text}");
    }
    let result: Value =
        serde_json::from_str(&succeeds(&[&line[..], &["--format=json"]].concat())).unwrap();
    assert_eq!(result["differences"][0]["service"], "main");
    let etcd = &result["designs"][0]["services"];
    assert_eq!(
        etcd["main"]["unavailability"],
        etcd["write"]["unavailability"]
    );
}

#[test]
fn a_resized_template_is_the_design_of_that_size_or_says_how_it_differs() {
    for shipped in &quorate::scenario::template::TEMPLATES {
        for size in
            (shipped.range.0.max(2)..=shipped.range.1.min(4)).filter(|size| *size != shipped.nodes)
        {
            let size = size.to_string();
            let resized = read(&template(shipped.name, &[]), None, &[("nodes", &size)]);
            let written = read(&template(shipped.name, &["--nodes", &size]), None, &[]);
            let design = |scenario: &Scenario| {
                let parameters = scenario.protocols.iter().flat_map(|p| p.parameters.iter());
                let values =
                    parameters.map(|(path, parameter)| format!("{path} {}", parameter.item.toml()));
                (scenario.nodes.len(), Vec::from_iter(values))
            };
            let is_told = (resized.diagnostics.iter()).any(|d| d.is("design-resized-differs"));
            assert!(
                is_told || design(&resized) == design(&written),
                "{} {size}",
                shipped.name
            );
        }
    }
}

#[test]
fn an_omission_that_can_change_the_answer_is_in_the_summary() {
    let design = write("omission", "patroni", &template("patroni", &[]));
    let replay = |name: &str, fault: &str| {
        let script = write(
            "omission",
            name,
            &format!("[[fault]]\nat = '1min'\n{fault}"),
        );
        run(&["replay", &design, &script]).stdout
    };
    let limit = "Model limit: here PostgreSQL hangs";
    assert!(
        replay(
            "hang",
            "do = 'freeze'\nprocess = 'postgres'\nnodes = ['db1']"
        )
        .contains(limit)
    );
    let crash = replay("crash", "do = 'crash'\nnodes = ['db1']");
    assert!(
        crash.contains("and recovered") && !crash.contains(limit),
        "{crash}"
    );
}

#[test]
fn a_fitted_profile_keeps_the_causes_that_its_record_does_not_cover() {
    let profile = |name: &str, fleet_down_until: &str| {
        let mut record = "node,start,end\n".to_owned();
        for node in 1..=9 {
            record += &format!("n{node},2024-0{node}-10 10:00,2024-0{node}-10 14:00\n");
            record += &format!("n{node},2023-06-01 10:00,2023-06-01 {fleet_down_until}\n");
        }
        let place = folder(&format!("fitted-causes-{name}"));
        let [csv, toml] = ["record.csv", "fitted.toml"].map(|file| place.join(file));
        std::fs::write(&csv, record).expect("written");
        let [csv, toml] = [csv, toml].map(|path| path.to_string_lossy().into_owned());
        succeeds(&[
            "fit",
            &csv,
            "--nodes=9",
            "--from=2023-01-01",
            "--to=2026-01-01",
            "-o",
            &toml,
        ]);
        toml
    };
    let galera = write("fitted-causes", "galera", &template("galera", &[]));
    let bare = nodes(3, "[service.s]\nup = 'any(node.up)'");
    let bare = write("fitted-causes", "bare", &bare);
    let (brief, long) = (profile("brief", "10:02"), profile("long", "16:00"));
    for (design, profile, expected, has_upgrades) in [
        (
            &galera,
            &brief,
            &["fleet_wide_outage", "power", "switch"][..],
            true,
        ),
        (&galera, &long, &["fleet_wide_outage"], true),
        (&bare, &brief, &["fleet_wide_outage"], false),
    ] {
        let (scenario, _) = load_with_profile(design, Some(profile), &[]);
        assert_eq!(components(&scenario), expected);
        assert_eq!(!released(&scenario, "upgrades").is_empty(), has_upgrades);
        assert_eq!(scenario.environment.hangs.is_some(), has_upgrades);
        assert!(scenario.human_errors.is_empty());
    }
}
