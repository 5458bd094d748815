//! Incident sampling against closed forms and plain simulation, and the decisions that rest on it.

use crate::support::program::{folder, run, succeeds};
use crate::support::shards::shard;
use quorate::api::{self, Design, Estimate, NoProgress, RunOptions};
use quorate::estimate::Moments;
use quorate::runner::outcome::ServiceOutcome;
use quorate::runner::{RunConfig, select};
use quorate::scenario::template::TEMPLATES;
use quorate::scenario::{NoFiles, Scenario, read};
use quorate_core::automaton::special::normal_quantile;
use quorate_runner::forecast::Forecast;
use serde_json::Value;
use std::collections::BTreeMap;

const YEAR_H: f64 = 8766.0;
const HEAVY_TAIL: &str = "repair = { dist = 'lognormal', mean = '8h', sigma = 1.8 }";
/// Makes a scenario realistic, and adds next to no downtime.
const RARE_POWER: &str = "[environment.power]\nmtbf = '1e9y'\nmttr = '1s'";

fn nodes(count: u32, node: &str, up: &str, rest: &str) -> String {
    format!(
        "schema = 1\nname = 't'\nages = 'mixed'\n[run]\nreplications = 100\n\
         [[node]]\nname = 'n'\ncount = {count}\n{node}\n[service.s]\nup = '{up}'\n{rest}"
    )
}

fn template(name: &str, options: &[&str]) -> String {
    succeeds(&[&["new", name, "-o", "-"], options].concat())
}

fn written(name: &str, text: &str) -> String {
    let path = folder(&format!("incidents-{name}")).join(format!("{name}.toml"));
    std::fs::write(&path, text).unwrap();
    path.to_string_lossy().into_owned()
}

fn json(arguments: &[&str]) -> Value {
    serde_json::from_str(&succeeds(&[arguments, &["--format", "json"]].concat())).unwrap()
}

fn scenario(text: &str, profile: Option<&str>) -> Scenario {
    let around = read::Surroundings {
        files: &NoFiles,
        catalogue: quorate::protocol::CATALOGUE,
        profile,
        overrides: &[],
    };
    read::scenario("t.toml", text, &around).unwrap_or_else(|error| panic!("{error}"))
}

/// The services at the central values, by default or from a fixed number of plain runs.
fn central(scenario: &Scenario, seed: u64, plain: Option<u64>) -> Vec<ServiceOutcome> {
    let config = RunConfig {
        seed,
        limit: select::PRECISION_LIMIT,
        ..RunConfig::counted(&scenario.run, plain.unwrap_or(scenario.run.replications))
    };
    let silent = quorate::runner::NoProgress::default();
    let outcome = select::auto_refined(scenario, &NoFiles, &config, plain.is_some(), &silent);
    let services = outcome.unwrap().services.into_iter();
    services.map(|(_, service)| service).collect()
}

/// At least 16 of 20 intervals must contain the truth, and the mean of all must be close to it.
#[track_caller]
fn assert_covers(text: &str, truth: f64, tolerance: f64) {
    let scenario = scenario(text, None);
    let services = Vec::from_iter((0..20).map(|seed| central(&scenario, seed, None).remove(0)));
    assert!(services.iter().all(|service| !service.risks.is_empty()));
    let all = Vec::from_iter(services.iter().map(|service| service.unavailability));
    let covers = |interval: &&Estimate| (interval.low..=interval.high).contains(&truth);
    let mean = all.iter().map(|interval| interval.estimate).sum::<f64>() / 20.0;
    assert!(all.iter().filter(covers).count() >= 16, "{truth}: {all:?}");
    assert!((mean / truth - 1.0).abs() < tolerance, "{mean} {truth}");
}

#[test]
fn a_heavy_tailed_repair_time_gives_the_closed_form() {
    let text = nodes(
        1,
        &format!("mtbf = '1y'\n{HEAVY_TAIL}"),
        "any(node.up)",
        RARE_POWER,
    );
    // The horizon cuts off 0.1% of such repairs' time.
    assert_covers(&text, 0.999 * 8.0 / (YEAR_H + 8.0), 0.004);
}

#[test]
fn overlapping_failures_of_ageing_nodes_give_the_closed_form() {
    let node = "failure = { dist = 'weibull', shape = 2.5, mean = '0.5y' }\n\
                repair = { dist = 'lognormal', mean = '8h', sigma = 1 }";
    let down: f64 = 8.0 / (0.5 * YEAR_H + 8.0);
    let text = nodes(3, node, "majority(node.up)", RARE_POWER);
    assert_covers(&text, 3.0 * down.powi(2) - 2.0 * down.powi(3), 0.01);
}

#[test]
fn failed_failovers_and_bad_releases_have_their_own_rows() {
    let rest = "[process.app]\n[environment]\n\
                failover = { works = '98%', intervenes = '1h' }\n\
                deploys = { every = '0.1y', bad = { probability = '1%', rollback = '30min' } }\n\
                power = { mtbf = '10y', mttr = '2h' }";
    let text = nodes(2, "mtbf = '1y'\nmttr = '4h'", "any(proc.app)", rest);
    let service = central(&scenario(&text, None), 1, None).remove(0);
    let row = |kind: &str| service.risks.iter().find(|risk| risk.kind == kind).unwrap();
    for (kind, per_year, each_s) in [("component", 0.1, 7200.0), ("bad_release", 0.1, 1800.0)] {
        assert!(
            (row(kind).per_year / per_year - 1.0).abs() < 0.005,
            "{kind}"
        );
        assert!(
            (row(kind).downtime_s_each / each_s - 1.0).abs() < 0.02,
            "{kind}"
        );
        assert_eq!(row(kind).is_common_to_all_nodes, kind == "component");
    }
    // The node that fails is the serving one in half of the cases.
    let failover = row("failed_failover");
    assert!(
        (failover.per_year / 0.02 - 1.0).abs() < 0.01,
        "{failover:?}"
    );
    assert!(!failover.is_common_to_all_nodes);
}

#[test]
fn a_failed_failover_has_a_row_only_where_it_adds_downtime() {
    let rest = "[environment]\nfailover = { works = '30%', intervenes = '1h' }";
    let failovers = |up| {
        let text = nodes(2, "mtbf = '1y'\nrepair = '4h'", up, rest);
        let service = central(&scenario(&text, None), 1, None).remove(0);
        assert!(!service.risks.is_empty());
        let mut risks = service.risks.into_iter();
        risks.find(|risk| risk.kind == "failed_failover")
    };
    let frequent = failovers("any(node.up)").unwrap();
    assert!((frequent.per_year / 0.7 - 1.0).abs() < 0.01, "{frequent:?}");
    // Without a majority, the service waits for the repair anyway.
    assert_eq!(failovers("majority(node.up)"), None);
}

#[test]
fn a_hang_after_maintenance_is_unplanned() {
    let rest = "[process.app]\n[maintenance.m]\nevery = '7d'\nnodes = ['n2']\ndo = 'reboot'\n\
                [environment]\nhangs = { mtbf = '30d' }\n\
                on_call = { notices = '10min', acts = '20min' }";
    let text = nodes(2, "mtbf = '1e6y'\nmttr = '1h'", "any(proc.app & n1)", rest);
    let service = central(&scenario(&text, None), 1, Some(4)).remove(0);
    assert!(service.downtime_s_per_year.estimate > 3600.0);
    let planned = service.planned.unwrap().planned_downtime_s_per_year;
    assert_eq!(planned.estimate, 0.0);
}

/// `explain` and `advise` measure changes from this estimate, so it is more than a detail there.
#[test]
fn the_downtime_that_explain_starts_from_is_within_three_percent() {
    // Rare full copies of a large database would widen the interval.
    let workload = ["--data-size", "283MB", "--write-rate", "20kB/s"];
    let result = json(&[&["explain", "galera", "--service", "write"][..], &workload].concat());
    let [estimate, low, high] =
        ["estimate", "low", "high"].map(|key| result["downtime_s_per_year"][key].as_f64().unwrap());
    assert!(high - low < 0.06 * estimate, "{low} {estimate} {high}");
}

#[test]
fn the_rows_of_a_template_multiply_and_add_up() {
    let path = written("rows", &template("galera", &[]));
    // Rare full copies of a large database would widen the interval that is checked below.
    let workload = ["--data-size", "283MB", "--write-rate", "20kB/s"];
    let run = ["run", &path, "--set", "environment.switch.mtbf=20y"];
    let result = json(&[&run[..], &workload].concat());
    let service = &result["services"]["write"];
    let (number, mut total) = (|value: &Value| value.as_f64().unwrap(), 0.0);
    let mut rates = BTreeMap::new();
    for risk in service["risks"].as_array().unwrap() {
        let yearly = number(&risk["downtime_s_per_year"]["estimate"]);
        let product = number(&risk["per_year"]) * number(&risk["downtime_s_each"]);
        assert!((product - yearly).abs() <= 1e-9 * yearly, "{risk}");
        total += yearly;
        rates.insert(
            risk["cause"].as_str().unwrap(),
            risk["rate_basis"].as_str().unwrap(),
        );
    }
    let downtime = &service["downtime_s_per_year"];
    assert!((total / number(&downtime["estimate"]) - 1.0).abs() < 1e-9);
    let [low, high] = [0, 1].map(|end| number(&service["forecast"]["mean_interval"][end]));
    assert!(high < 1.25 * low, "{low} {high}");
    for (cause, basis) in [
        ("failure of power", "cited"),
        ("crash of a server", "measured"),
        ("gray failure (slow_disks)", "cited"),
        ("gray failure (pauses)", "assumed"),
        ("bad release in upgrades", "assumed"),
        ("failed failover", "assumed"),
        ("failure of switch", "user"),
    ] {
        assert_eq!(rates[cause], basis, "{cause}");
    }
}

#[test]
fn causes_keep_their_names_where_an_input_changes_the_model() {
    let path = written("layout", &template("hyperconverged", &[]));
    let result = json(&["run", &path, "--effort=quick"]);
    let (_, service) = result["services"]
        .as_object()
        .unwrap()
        .iter()
        .next()
        .unwrap();
    let roots = service["expected"]["root_causes"]
        .as_array()
        .unwrap()
        .iter();
    let named = roots.filter(|root| root["kind"] != "unknown");
    assert!(
        named
            .map(|root| root["share"].as_f64().unwrap())
            .sum::<f64>()
            > 0.97
    );
}

#[test]
fn the_risk_table_says_what_it_counts_and_what_a_fit_assumed() {
    let design = |shock: &str| {
        let rest = format!(
            "{RARE_POWER}\n[[shock]]\nname = '{shock}'\nhits = '100%'\n\
             every = {{ dist = 'exponential', mean = '5y' }}"
        );
        let node = "mtbf = '1000y'\nmttr = { between = ['1h', '4h'] }";
        written(shock, &nodes(2, node, "any(node.up)", &rest))
    };
    let unwrapped =
        |arguments: &[&str]| Vec::from_iter(succeeds(arguments).split_whitespace()).join(" ");
    let note = "unseen_common_cause (99% of the downtime) is not in your outage record";
    let fitted = design("unseen_common_cause");
    let summary = unwrapped(&["explain", &fitted]);
    assert!(summary.contains(note), "{summary}");
    let own = unwrapped(&["explain", &design("flood")]);
    assert!(
        own.contains("flood") && !own.contains("outage record"),
        "{own}"
    );

    let out = folder("incidents-risk-notes");
    let out = out.to_str().unwrap();
    succeeds(&["run", &fitted, "--out", out]);
    let path = format!("{out}/report.html");
    succeeds(&["report", out, "-o", &path]);
    let page = std::fs::read_to_string(path).unwrap();
    let details = unwrapped(&["explain", &fitted, "--details"]);
    for sentence in [
        note,
        "counts incidents, not outages",
        "can be several times the central",
    ] {
        assert!(page.contains(sentence), "{sentence}");
        assert!(details.contains(sentence), "{sentence}: {details}");
    }
}

#[test]
fn a_row_can_be_shown_as_a_timeline() {
    let rest = "[environment]\nfailover = { works = '95%', intervenes = '1h' }\n\
                power = { mtbf = '5y', mttr = '2h' }";
    let path = written(
        "timeline",
        &nodes(2, "mtbf = '1y'\nrepair = '1d'", "any(node.up)", rest),
    );
    let first = json(&["explain", &path, "--risk", "1"]);
    assert_eq!(first["root_cause"]["cause"], "failure of power");
    let number = first["outage"]["number"].to_string();
    assert_eq!(
        json(&["explain", &path, "--outage", &number])["outage"],
        first["outage"]
    );
    let explained = json(&["explain", &path]);
    let mut risks = explained["risks"].as_array().unwrap().iter();
    let row = 1 + risks
        .position(|risk| risk["kind"] == "failed_failover")
        .unwrap();
    let failover = json(&["explain", &path, "--risk", &row.to_string()]);
    assert_eq!(failover["outage"]["waited_for"][0]["timer"], "intervention");
    let refused = run(&["explain", &path, "--risk", "9"]);
    assert!(
        refused.stderr.contains("there is no risk 9"),
        "{}",
        refused.stderr
    );
    let table = succeeds(&["explain", &path]);
    assert!(table.contains("No number of nodes removes 2"), "{table}");
    assert!(
        succeeds(&["explain", &path, "--format", "csv"])
            .contains("risk_per_year,\"failed failover\",0.0")
    );
}

#[test]
fn plain_simulation_remains_where_it_is_asked_for_or_needed() {
    let usual = nodes(
        2,
        &format!("mtbf = '1y'\n{HEAVY_TAIL}"),
        "any(node.up)",
        RARE_POWER,
    );
    let path = written("plain", &usual);
    let has_risks = |more: &[&str]| {
        let result = json(&[&["run", &path], more].concat());
        result["services"]["s"].get("risks").is_some()
    };
    assert!(has_risks(&[]));
    assert!(!has_risks(&["--replications", "100"]));
    assert!(!has_risks(&["--engine", "simulate"]));
    assert!(
        json(&["explain", &path, "--replications", "20"])
            .get("risks")
            .is_none()
    );

    let node = format!("mtbf = '300h'\n{HEAVY_TAIL}");
    let rarely_healthy = nodes(60, &node, "any(node.up & n1)", RARE_POWER);
    let process = format!("[process.app]\nmtbf = '300y'\n{RARE_POWER}");
    let node = format!("mtbf = '1e6y'\n{HEAVY_TAIL}");
    let never_repaired = nodes(1, &node, "any(proc.app)", &process);
    for text in [rarely_healthy, never_repaired] {
        let path = written("fallback", &text);
        let result = json(&["run", &path, "--effort", "quick"]);
        assert!(
            result["notes"].to_string().contains("no risk table"),
            "{}",
            result["notes"]
        );
        assert_eq!(result["replications"], 32);
    }
}

#[test]
fn threads_do_not_change_the_result() {
    let path = written("threads", &template("pair", &[]));
    let with = |threads| {
        succeeds(&[
            "run",
            &path,
            "--effort=quick",
            "--format=json",
            "--threads",
            threads,
        ])
    };
    assert_eq!(with("1"), with("3"));
}

#[test]
fn downtime_and_lost_writes_agree_with_plain_simulation() {
    let text = template("redis-sentinel", &[]);
    let scenario = scenario(&text, None);
    let [sampled, plain] = [None, Some(600)].map(|runs| central(&scenario, 1, runs).remove(0));
    assert!(sampled.unavailability.relative_half_width() < 0.05);
    let measures = |service: &ServiceOutcome| {
        let lost = service.lost_writes.unwrap();
        [
            service.unavailability,
            service.outages_per_year,
            lost.data_loss_events,
            lost.lost_seconds,
        ]
    };
    for (sampled, plain) in measures(&sampled).into_iter().zip(measures(&plain)) {
        assert!(
            sampled.estimate > 0.0 && sampled.overlaps(&plain),
            "{sampled:?} {plain:?}"
        );
    }
    let verified = json(&[
        "verify",
        &written("verify", &template("server", &[])),
        "--replications",
        "40",
    ]);
    assert_eq!(verified["engines"][4]["engine"], "incidents");
    assert_eq!(verified["agrees"], true);
}

#[test]
fn three_nodes_beat_four_on_a_plain_majority() {
    let text = |count| {
        let text = nodes(count, "", "majority(node.up)", "").replace("'t'", &format!("'n{count}'"));
        text.replace(
            "[run]\nreplications = 100",
            "profile = 'data-centre'\n[run]\nreplications = 300",
        )
    };
    let [three, four] = [3, 4].map(|count| written(&format!("n{count}"), &text(count)));
    let result = json(&["compare", &three, &four]);
    let probability = &result["differences"][0]["probability_a_better"];
    assert!(probability.as_f64().unwrap() > 0.95, "{probability}");
}

#[test]
fn a_forecast_captures_power_outages_that_outlast_the_battery() {
    // Short power outages do no harm until the battery runs out.
    let power = "[environment.power]\nmtbf = '1y'\n\
                 mttr = { dist = 'lognormal', mean = { between = ['1min', '30min'] }, sigma = 0.3 }\n\
                 battery = { autonomy = '8min', fail_on_demand = 0.002 }";
    let node = "mtbf = '1e6y'\nrepair = { dist = 'lognormal', mean = '1min', sigma = 1 }";
    let text = nodes(
        1,
        node,
        "any(node.up)",
        &format!("[maintenance.m]\nevery = '200y'\ndo = 'reboot'\n{power}"),
    );
    let result = json(&["run", &written("threshold", &text)]);
    let service = &result["services"]["s"];
    assert!(service.get("risks").is_some());
    let minutes = service["forecast"]["high"].as_f64().unwrap() * YEAR_H * 60.0;
    assert!((minutes / 22.0 - 1.0).abs() < 0.25, "{minutes}");
}

#[test]
#[ignore = "long: many simulations"]
fn a_faster_rollback_always_helps() {
    for name in ["server", "galera"] {
        let path = written(&format!("rollback-{name}"), &template(name, &[]));
        let result = json(&["advise", &path]);
        let mut changes = result["changes"].as_array().unwrap().iter();
        let rollback = changes
            .find(|change| change["id"] == "faster-rollback")
            .unwrap();
        assert_eq!(rollback["over_ranges"]["helps"], "always", "{name}");
    }
}

#[test]
fn gate_resolves_small_regressions_by_incident_sampling() {
    let design = |name: &str, rollback: &str| {
        let rest = format!(
            "[process.app]\n[environment]\npower = {{ mtbf = '20y', mttr = '10h' }}\n\
             deploys = {{ every = '0.01y', bad = {{ probability = '0.1%', rollback = '{rollback}' }} }}"
        );
        let node = format!("mtbf = '100y'\n{HEAVY_TAIL}");
        written(name, &nodes(2, &node, "any(proc.app)", &rest))
    };
    // Power costs 30 min a year, and a tenth of a rollback comes on top.
    let baseline = design("gate-old", "60min");
    for (rollback, added_min, verdict) in [("66min", 0.6, "pass"), ("108min", 4.8, "fail")] {
        let path = design(&format!("gate-{rollback}"), rollback);
        let options = ["--tolerance", "10%", "--format", "json"];
        let ran = run(&[&["gate", &path, "--against", &baseline], &options[..]].concat());
        let result: Value = serde_json::from_str(&ran.stdout).expect(&ran.stderr);
        let check = &result["checks"][0];
        assert_eq!(check["verdict"], verdict, "{check}");
        assert_eq!(check["method"], "incidents", "{check}");
        let minutes = |end: &str| check["change"][end].as_f64().unwrap() * YEAR_H * 60.0;
        assert!(
            (minutes("low")..minutes("high")).contains(&added_min),
            "{check}"
        );
    }
}

/// Each of 20 default estimates against a plain simulation.
#[test]
#[ignore = "half an hour of CPU time in a release build"]
fn incidents_agree_with_plain_simulation_on_every_template() {
    let (mut covered, mut all, mut failures) = (0, 0, Vec::new());
    for name in shard(TEMPLATES.iter().filter(|template| template.has_nodes()))
        .map(|template| template.name)
    {
        for profile in ["data-centre", "on-premises", "cloud-region"] {
            let scenario = scenario(&template(name, &[]), Some(profile));
            let runs = if scenario.services[0].demand.is_some() {
                300
            } else {
                3_000
            };
            let plain = central(&scenario, 9001, Some(runs))
                .remove(0)
                .unavailability;
            let found =
                (1..=20).map(|seed| central(&scenario, seed, None).remove(0).unavailability);
            let found = Vec::from_iter(found);
            // Their mean is far more precise than plain simulation, which checks it for bias.
            let mean = found.iter().map(|interval| interval.estimate).sum::<f64>() / 20.0;
            let count = (found
                .iter()
                .filter(|interval| (interval.low..=interval.high).contains(&mean)))
            .count();
            let distance = (mean - plain.estimate) / plain.half_width();
            println!(
                "{name} {profile}: {count} of 20, ratio {:.3}, {distance:+.1} half widths",
                mean / plain.estimate
            );
            (covered, all) = (covered + count, all + 20);
            if distance.abs() > 1.7 || count < 15 {
                failures.push(format!("{name} under {profile}"));
            }
        }
    }
    println!("{covered} of {all}");
    assert!(
        failures.is_empty() && 10 * covered >= 9 * all,
        "{failures:?}"
    );
}

fn forecast(text: &str, seed: Option<u64>) -> Forecast {
    let design = Design::from_text("t.toml", text).unwrap();
    let mut options = RunOptions::default();
    options.simulation.seed = seed;
    let run = api::run(&design, &options, &NoProgress::default()).unwrap();
    run.outcome.services[0].1.forecast.clone().unwrap()
}

/// The first service's unavailability at unweighted Sobol points.
fn at_drawn_inputs(scenario: &Scenario, count: u32, plain: Option<u64>) -> Vec<f64> {
    quorate_runner::execution::parallel::map(&Vec::from_iter(0..count), |&point| {
        let score = |input| normal_quantile(sobol_burley::sample(point, input, 3).into());
        let scores = Vec::from_iter((0..scenario.ranges().len() as u32).map(score));
        let place = |name: &str| {
            scenario
                .ranges()
                .iter()
                .position(|range| range.name == name)
        };
        let score = |name: &str| place(name).map_or(0.0, |place| scores[place]);
        let drawn = quorate_core::scenario::read::drawn(scenario, &NoFiles, &score).unwrap();
        central(&drawn, point.into(), plain)[0]
            .unavailability
            .estimate
    })
}

#[test]
#[ignore = "half an hour of CPU time in a release build"]
fn five_seeds_of_each_template_agree_with_nested_plain_simulation() {
    let mut failures = Vec::new();
    for name in shard(TEMPLATES.iter().filter(|template| template.has_nodes()))
        .map(|template| template.name)
    {
        let text = template(name, &[]);
        let scenario = scenario(&text, None);
        let (draws, factor) = match scenario.services[0].demand {
            Some(_) => (512, 1.25),
            None => (1024, 1.15),
        };
        let (mut seeds, mut plain) = (Moments::new(), Moments::new());
        (1..=5).for_each(|seed| seeds.push(forecast(&text, Some(seed)).mean));
        at_drawn_inputs(&scenario, draws, Some(1))
            .into_iter()
            .for_each(|value| plain.push(value));
        let (spread, ratio) = (seeds.max() / seeds.min(), seeds.mean() / plain.mean());
        let error = plain.standard_error().hypot(seeds.standard_error()) / plain.mean();
        println!(
            "{name}: seeds within {spread:.3}, ratio {ratio:.3} with a standard error of {error:.3}"
        );
        if spread > factor || (ratio - 1.0).abs() > 3.0 * error {
            failures.push(name);
        }
    }
    assert!(failures.is_empty(), "{failures:?}");
}

/// The ascending estimates of a template's text at `count` points. With independent draws
/// instead of 1,024 Sobol points, the 95th percentile of this reference would be off by up to 10%.
fn nested(text: &str, count: u32) -> Vec<f64> {
    let scenario = scenario(
        &text.replace("replications = 300", "replications = 12"),
        None,
    );
    let mut values = at_drawn_inputs(&scenario, count, None);
    values.sort_by(f64::total_cmp);
    values
}

#[test]
#[ignore = "1,024 runs"]
fn second_faults_count_fully_in_the_mean_of_a_forecast() {
    // With a site for each node, no single fault is a long outage.
    let site = |n| {
        format!(
            "[[component]]\nname = 's{n}'\nkind = 'site'\nnodes = ['db{n}']\nmtbf = '5y'\nmttr = '4h'\n"
        )
    };
    let text = template("patroni", &[]) + &String::from_iter((1..=3).map(site));
    let found = (1..=8).map(|seed| forecast(&text, Some(seed)).mean / 8.0);
    let ratio = found.sum::<f64>() / (nested(&text, 1024).iter().sum::<f64>() / 1024.0);
    println!("{ratio:.3}");
    assert!((ratio - 1.0).abs() < 0.08, "{ratio}");
}

#[test]
#[ignore = "256 runs"]
fn thresholds_do_not_inflate_the_mean_of_a_forecast() {
    let text = template("hyperconverged", &[]);
    let expected = nested(&text, 256).iter().sum::<f64>() / 256.0;
    for seed in 1..=8 {
        let ratio = forecast(&text, Some(seed)).mean / expected;
        println!("{ratio:.3}");
        assert!((ratio - 1.0).abs() < 0.15, "seed {seed}: {ratio}");
    }
}

#[test]
#[ignore = "minutes of CPU time in a release build"]
fn forecasts_from_incidents_agree_with_nested_simulation() {
    for name in ["galera", "pacemaker-drbd"] {
        let text = template(name, &[]);
        let (found, values) = (forecast(&text, None), nested(&text, 1024));
        let ratios = [
            found.low / values[51],
            found.median / values[512],
            found.high / values[972],
        ];
        println!("{name}: {ratios:.3?}");
        assert!(
            ratios.iter().all(|ratio| (ratio - 1.0).abs() < 0.1),
            "{name}: {ratios:?}"
        );
    }
}
