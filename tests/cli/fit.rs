//! `quorate fit`, on generated records.

mod fleets;
mod generated;

use crate::support::program::{folder, run, succeeds};
use generated::{FROM, HOURS_PER_YEAR, Random, Tickets};
use quorate::api::{
    self, Bounds, Design, DesignOptions, Fit, FitOptions, GroupDowntime, NoProgress, OutageRecord,
    RunOptions, Source,
};

const MINUTES_PER_YEAR: f64 = 60.0 * HOURS_PER_YEAR;

fn contains(bounds: Bounds, value: f64) -> bool {
    (bounds.low..=bounds.high).contains(&value)
}

#[track_caller]
fn assert_near(value: f64, expected: f64, factor: f64) {
    let is_near = value < factor * expected && expected < factor * value;
    assert!(is_near, "{value} is not within {factor} of {expected}");
}

fn warns(fit: &Fit, code: &str) -> bool {
    fit.diagnostics.iter().any(|diagnostic| diagnostic.is(code))
}

fn row(fit: &Fit, group: (usize, usize)) -> GroupDowntime {
    let mut rows = fit.together.iter();
    *rows
        .find(|row| (row.down, row.group) == group)
        .expect("a row")
}

/// A design with the fitted profile that is down while `down` of its `nodes` are.
fn design(fit: &Fit, name: &str, (down, nodes): (usize, usize)) -> Design {
    let profile = folder(&format!("fit-{name}")).join("site.toml");
    std::fs::write(&profile, &fit.profile).expect("is written");
    let text = format!(
        "schema = 1\nname = 'group'\nnode = [{{ name = 'n', count = {nodes} }}]\n\
         service.group.up = 'count(node.up) > {}'",
        nodes - down
    );
    let mut options = DesignOptions::default();
    options.profile = Some(profile.display().to_string());
    let design = Design::load(Source::from_text("group.toml", text), &options);
    design.unwrap_or_else(|error| panic!("{error}\n{}", fit.profile))
}

/// The low end, the median and the high end of that design's forecast, and its mean, in minutes a year.
fn forecasts(fit: &Fit, name: &str, group: (usize, usize), runs: Option<u64>) -> ([f64; 3], f64) {
    let mut options = RunOptions::default();
    options.simulation.replications = runs;
    let run = api::run(&design(fit, name, group), &options, &NoProgress::default()).expect("runs");
    let service = &run.outcome.services[0].1;
    let forecast = service.forecast.as_ref().expect("a forecast");
    let ends = [forecast.low, forecast.median, forecast.high];
    (
        ends.map(|end| end * MINUTES_PER_YEAR),
        forecast.mean * MINUTES_PER_YEAR,
    )
}

/// A repair time with this mean: exponential, heavy-tailed, or with a few very long repairs.
fn repair(random: &mut Random, mean: f64, kind: usize) -> f64 {
    match kind % 4 {
        0 => random.exponential(mean),
        1 => random.lognormal(mean, 1.4),
        2 => random.lognormal(mean, 1.8),
        _ if random.uniform() < 0.05 => random.lognormal(10.5 * mean, 1.0),
        _ => random.lognormal(0.5 * mean, 1.2),
    }
}

/// The true means vary from trial to trial, and most are far from those of the prior.
fn check_coverage(incidents: f64, nodes: [usize; 2]) {
    let mut random = Random(incidents as u64);
    let mut hits = [0; 4];
    for trial in 0..200 {
        let mut tickets = Tickets::new(nodes[trial / 4 % 2], 2);
        let mtbf = tickets.hours() * tickets.nodes as f64 / incidents;
        let mttr = 0.25 * 100f64.powf(random.uniform());
        tickets.fail(&mut random, mtbf, |random| repair(random, mttr, trial));
        let fit = tickets.fit();
        let (up, down) = (fit.mtbf_hours, fit.mttr_hours);
        let ranges = [up.recorded, up.future, down.recorded, down.future];
        for (index, range) in ranges.into_iter().enumerate() {
            hits[index] += usize::from(contains(range, [mtbf, mttr][index / 2]));
        }
    }
    println!("{incidents} incidents: MTBF, its future, MTTR, its future: {hits:?} of 200");
    assert!(hits.iter().all(|count| *count >= 170), "{hits:?}");
}

#[test]
fn ranges_contain_the_truth_with_3_incidents() {
    check_coverage(3.0, [1, 20]);
}

#[test]
fn ranges_contain_the_truth_with_30_incidents() {
    check_coverage(30.0, [3, 200]);
}

#[test]
#[ignore = "reads 600,000 rows; a unit test checks the same estimators without the reader"]
fn ranges_contain_the_truth_with_3000_incidents() {
    check_coverage(3000.0, [50, 2000]);
}

#[test]
fn four_tickets_give_a_wide_range_around_their_own_mtbf() {
    let mut tickets = Tickets::new(6, 3);
    for (node, start, length) in [(4, 5e3, 3.0), (1, 6e3, 0.9), (1, 9e3, 0.8), (4, 1e4, 1.2)] {
        tickets.add(node, start, length, "disk\" # \u{1b}[2J");
    }
    let fit = tickets.fit();
    let mtbf = fit.mtbf_hours;
    assert_near(mtbf.estimate / HOURS_PER_YEAR, 4.5, 1.1);
    assert_near(mtbf.future.high / mtbf.future.low, 12.0, 1.5);
    assert_eq!((fit.failures, fit.nodes_without_failure), (4, 4));
    assert!(warns(&fit, "fit-few-failures") && !fit.profile.contains('\u{1b}'));
    design(&fit, "four", (2, 3));
}

#[test]
fn a_record_without_failures_only_rules_out_a_short_mtbf() {
    let fit = Tickets::new(6, 3).fit();
    let Bounds { low, high, .. } = fit.mtbf_hours.future;
    assert_near(low / HOURS_PER_YEAR, 6.0, 1.6);
    assert!(high > 20.0 * low && warns(&fit, "fit-no-failures"));
    assert_eq!(fit.mttr_hours.observed, None);
    design(&fit, "none", (1, 1));
}

#[test]
fn the_mean_of_a_long_tail_is_kept_and_independence_is_recognised() {
    let mut tickets = Tickets::new(100, 2);
    tickets.fail(&mut Random(1), 1000.0, |random| repair(random, 4.0, 3));
    let fit = tickets.fit();
    let one = row(&fit, (1, 1));
    assert_near(one.fitted, one.recorded, 1.02);
    assert!(fit.repair.parts.len() > 1, "{:?}", fit.repair);
    assert!(fit.correlated.iter().all(|mode| !mode.is_recorded));
    // The future is still expected to have some of the overlap that is usual on real fleets.
    let pair = row(&fit, (2, 2));
    assert!((1.1..1.6).contains(&(pair.fitted / pair.independent)));
    assert!(fit.warnings.is_empty(), "{:?}", fit.warnings);
    assert_eq!(fit.checks.repair_fits, Some(true));
}

/// Independent failures, and 40 bursts that each take this share of the fleet.
fn fleet_with_bursts(hits: f64) -> Tickets {
    let (mut tickets, mut random) = (Tickets::new(40, 4), Random(2));
    tickets.fail(&mut random, 2000.0, |random| random.exponential(3.0));
    for event in 0..40 {
        for node in 0..tickets.nodes {
            if random.uniform() < hits {
                let start = 100.0 + 850.0 * f64::from(event);
                tickets.add(node, start, random.exponential(3.0), "network");
            }
        }
    }
    tickets
}

fn fleet_with_bursts_and_a_power_cut() -> Tickets {
    let mut tickets = fleet_with_bursts(0.25);
    (0..40).for_each(|node| tickets.add(node, 7777.0, 6.0, "power"));
    tickets
}

/// Frequent failures, brief outages of all nodes, and two long outages of about half of them.
fn troubled_fleet() -> Tickets {
    let (mut tickets, mut random) = (Tickets::new(57, 2), Random(6));
    tickets.fail(&mut random, 200.0, |random| {
        if random.uniform() < 0.7 {
            0.16
        } else {
            random.lognormal(15.0, 2.0)
        }
    });
    for event in 0..40 {
        let start = 50.0 + 430.0 * f64::from(event);
        let length = if event == 7 { 48.0 } else { 0.2 };
        (0..57).for_each(|node| tickets.add(node, start, length, "power"));
    }
    for start in [3500.0, 12_200.0] {
        for node in 0..tickets.nodes {
            if random.uniform() < 0.55 {
                tickets.add(node, start, 240.0, "cooling");
            }
        }
    }
    tickets
}

#[test]
fn bursts_and_outages_of_the_fleet_reach_a_cluster_of_three() {
    let fit = fleet_with_bursts_and_a_power_cut().fit();
    let outages = fit.fleet_wide.expect("one outage of the fleet");
    assert_eq!(outages.count, 1);
    assert_near(outages.mean_hours.estimate, 6.0, 1.1);
    let recorded = || fit.correlated.iter().filter(|mode| mode.is_recorded);
    let main = recorded().max_by(|a, b| a.share_of_failures.total_cmp(&b.share_of_failures));
    assert_near(main.expect("bursts").hits, 0.25, 1.5);
    assert_near(row(&fit, (1, 1)).fitted, row(&fit, (1, 1)).recorded, 1.1);

    let majority = row(&fit, (2, 3));
    let ([low, _, high], mean) = forecasts(&fit, "bursts", (2, 3), Some(200));
    assert_near(mean, majority.recorded, 1.5);
    assert_near(majority.fitted, majority.recorded, 1.15);
    // One outage makes up most of the overlap, so the low end is near independence.
    assert!(low < 0.05 * majority.recorded, "{low}");
    assert!(high > 3.0 * majority.recorded, "{high}");
    assert_eq!(fit.causes[0].name.as_deref(), Some("hardware"));
}

#[test]
fn the_ranges_of_large_bursts_do_not_inflate_the_downtime_of_one_node() {
    let fit = fleet_with_bursts_and_a_power_cut().fit();
    let (_, mean) = forecasts(&fit, "bursts-one", (1, 1), Some(200));
    assert_near(mean, row(&fit, (1, 1)).recorded, 1.5);
}

#[test]
fn a_pair_of_a_troubled_fleet_is_expected_to_be_down_as_long_as_recorded() {
    let fit = troubled_fleet().fit();
    let (_, mean) = forecasts(&fit, "troubled", (2, 2), Some(200));
    assert_near(mean, row(&fit, (2, 2)).recorded, 1.5);
}

#[test]
fn a_model_that_misses_groups_of_four_warns() {
    const CODE: &str = "fit-large-groups-missed";
    let fit = troubled_fleet().fit();
    let four = row(&fit, (4, 4));
    assert!(four.fitted > 1.5 * four.recorded, "{four:?}");
    assert!(warns(&fit, CODE), "{:?}", fit.warnings);
    assert!(fit.profile.contains("# Caution: 4 nodes were all down"));
    assert!(!warns(&fleet_with_bursts_and_a_power_cut().fit(), CODE));
}

#[test]
fn small_bursts_and_the_assumed_cause_keep_the_model_at_their_centre() {
    let fit = fleet_with_bursts(0.1).fit();
    let profile: toml::Table = fit.profile.parse().expect("TOML");
    // The geometric mean of the ends of a range, in years or per year.
    let centre = |range: &toml::Value| {
        let ends = [0, 1].map(|end| {
            let text = range["between"][end].as_str().expect("a quantity");
            let (number, unit) = text.split_at(text.find(['/', 'y', 'd']).expect("a unit"));
            number.parse::<f64>().expect("a number") / if unit == "d" { 365.25 } else { 1.0 }
        });
        (ends[0] * ends[1]).sqrt()
    };
    assert!(fit.correlated.iter().any(|mode| mode.is_recorded));
    let mut own_share = 1.0;
    for (index, mode) in fit.correlated.iter().enumerate() {
        let every = &profile["shock"][index]["every"]["of"];
        let per_year = if mode.is_recorded {
            1.0 / centre(&every["mean"])
        } else {
            centre(&every["rate"])
        };
        assert_near(per_year, mode.per_year, 1.01);
        own_share -= mode.share_of_failures;
    }
    let mtbf_hours = centre(&profile["node"]["mtbf"]) * HOURS_PER_YEAR;
    assert_near(mtbf_hours * own_share, fit.mtbf_hours.estimate, 1.01);
}

#[test]
fn planned_work_is_fitted_apart() {
    let mut tickets = Tickets::new(4, 2);
    (0..4).for_each(|node| tickets.add(node, 400.0 + 1440.0 * node as f64, 2.0, "disk"));
    for (round, node) in (0..24).flat_map(|round| (0..4).map(move |node| (round, node))) {
        let offset = if round % 2 == 0 { node as f64 } else { 0.0 };
        let start = 50.0 + 720.0 * f64::from(round) + offset;
        tickets.add(node, start, 0.5, "maintenance");
    }
    let fit = tickets.fit();
    let planned = fit.planned.expect("planned work");
    assert_eq!((fit.failures, planned.count), (4, 96));
    assert_near(planned.per_year.estimate, 12.0, 1.05);
    assert_near(planned.together, 0.5, 1.05);
    assert_eq!(fit.profile.matches("\n[maintenance.").count(), 2);
    design(&fit, "planned", (2, 3));
}

#[test]
fn a_trend_in_the_failure_rate_sets_the_drift_and_warns() {
    let (mut tickets, mut random) = (Tickets::new(50, 2), Random(4));
    tickets.fail(&mut random, 20_000.0, |_| 2.0);
    assert!(!tickets.fit().drift.from_record);
    for index in 0..400 {
        tickets.add(index % 50, 10.0 * index as f64, 2.0, "early life");
    }
    let fit = tickets.fit();
    assert!(fit.drift.from_record && warns(&fit, "fit-rate-trend"));
}

#[test]
fn an_open_outage_adds_its_time_but_is_no_repair() {
    let mut tickets = Tickets::new(3, 1);
    tickets.add(0, 100.0, 2.0, "");
    tickets.add(1, 900.0, 4.0, "");
    tickets.add(2, tickets.hours() - 10.0, f64::INFINITY, "");
    let fit = tickets.fit();
    assert_near(fit.mttr_hours.observed.expect("repairs"), 8.0, 1.001);
    assert!(fit.open_outages == 1 && warns(&fit, "fit-open-outages"));
}

#[test]
fn a_service_is_one_node_without_correlated_failures() {
    let csv = "start,end,severity\n2020-02-01 10:00,2020-02-01 12:00,0.5\n\
               2020-06-01 10:00,2020-06-01 13:00,1\n";
    let mut options = FitOptions::default();
    options.record.whole_service = true;
    let fit = api::fit(&[OutageRecord::from_bytes("status.csv", csv)], &options).expect("is read");
    assert_eq!(fit.mttr_hours.observed, Some(2.0));
    assert!(fit.correlated.is_empty());
    design(&fit, "service", (1, 1));
}

#[test]
fn the_command_writes_a_profile_once_and_suggests_a_valid_design() {
    let mut tickets = Tickets::new(8, 2);
    tickets.fail(&mut Random(5), 3000.0, |random| repair(random, 4.0, 1));
    let folder = folder("fit-command");
    let [record, profile] =
        ["a.csv", "site.toml"].map(|name| folder.join(name).display().to_string());
    std::fs::write(&record, &tickets.csv).expect("is written");
    let to = tickets.to();
    let command = ["fit", &record, "--nodes", "8", "--from", FROM, "--to", &to];
    let with = |more: &[&str]| run(&[&command[..], more].concat());

    let summary = with(&["-o", &profile]).stdout;
    assert!(summary.lines().count() <= 30, "{summary}");
    let design = "@patroni/three-nodes";
    assert!(summary.contains(&format!("Next:    quorate run {design}")));
    succeeds(&["check", design, "--profile", &profile]);
    let again = with(&["-o", &profile]);
    assert!(again.code == Some(2) && again.stderr.contains("already exists"));

    let written = std::fs::read_to_string(&profile).expect("is there");
    assert_eq!(with(&["-o", "-"]).stdout, written);
    let json: serde_json::Value =
        serde_json::from_str(&with(&["--format", "json"]).stdout).unwrap();
    assert_eq!(json["profile"], written);
    assert!(with(&["--details"]).stdout.contains("if independent"));
    assert!(with(&["--lang", "ko"]).stdout.contains("예상 MTBF"));
    assert_eq!(with(&["--prior", "no-such-profile"]).code, Some(2));
}

#[test]
fn alerts_that_are_no_outages_are_left_out() {
    let fit = |header: &str, severities: &[&str], options: &[&str]| {
        let mut text = format!("{header},host,start,end\n");
        for (day, severity) in (10..).zip(severities) {
            text += &format!("{severity},db1,2024-03-{day} 10:00,2024-03-{day} 11:00\n");
        }
        let file = folder("fit-severities").join("alerts.csv");
        std::fs::write(&file, text).expect("is written");
        let command = ["fit", file.to_str().expect("UTF-8"), "--nodes", "3"];
        let ran = run(&[&command, options, &["--format", "json"]].concat());
        let result: serde_json::Value = serde_json::from_str(&ran.stdout).unwrap_or_default();
        (result["failures"].as_u64(), ran.stdout + &ran.stderr)
    };
    let mixed = ["High", "Information", "경고", "Low", "5 - Info", "High"];
    let (failures, text) = fit("Severity", &mixed, &[]);
    assert_eq!(failures, Some(3), "{text}");
    assert!(
        text.contains("left out 3 rows") && text.contains("`High` (2), `Low` (1)"),
        "{text}"
    );
    assert_eq!(
        fit("Severity", &mixed, &["--severity-column", "none"]).0,
        Some(6)
    );
    assert_eq!(
        fit("Level", &mixed, &["--severity-column", "Level"]).0,
        Some(3)
    );
    assert_eq!(fit("Impact", &["none", "minor"], &[]).0, Some(2));
    assert_eq!(fit("Status", &["OK", "OK"], &[]).0, Some(2));
    let (_, text) = fit("Severity", &["Warning"], &[]);
    assert!(text.contains("no row has the severity"), "{text}");
}
