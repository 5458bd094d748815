//! Client downtime against real stacks: single experiments (`tests/measure/stack`) and soak tests
//! (`tests/measure/soak`). `QUORATE_VALIDATION=FOLDER` writes every case there as CSV.

use crate::support::program::{folder, succeeds};
use quorate::api::{
    self, Agreement, ComparedOutage, Design, MeasuredOptions, NoProgress, OutageComparison,
    OutageRecord, Source,
};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::{Path, PathBuf};

const CLIENTS: [&str; 2] = ["new", "pooled"];
/// Seconds between a client's requests.
const PERIOD_S: f64 = 0.2;
/// Simulation runs behind a prediction.
const RUNS: u64 = 41;

fn measured(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/measure")
        .join(path)
}

fn rows<T: DeserializeOwned>(path: &str) -> Vec<T> {
    let mut reader = csv::Reader::from_path(measured(path)).expect(path);
    reader.deserialize().map(|row| row.expect(path)).collect()
}

fn save(name: &str, text: &str) {
    if let Some(folder) = std::env::var_os("QUORATE_VALIDATION") {
        std::fs::write(Path::new(&folder).join(name), text).expect("the folder exists");
    }
}

/// The imported configuration, with the timeout of the real client and nodes that boot at once.
fn imported(config: &str, test: &str) -> Design {
    let file =
        folder(&format!("validation-{test}-{}", config.replace('/', "-"))).join("stack.toml");
    let [input, output] = [&measured(config), &file].map(|path| path.display().to_string());
    succeeds(&["import", &input, "-o", &output]);
    let design = Design::from_path(file).and_then(|design| design.with("client_timeout", "2s"));
    let nodes = std::fs::read_dir(measured(config)).expect(config).count();
    let boot = |design: Design, node| design.with(&format!("node.node{node}.boot"), "0s");
    (design.and_then(|design| (1..=nodes).try_fold(design, boot))).expect(config)
}

/// The prediction for a script, beside a client that saw these outages.
fn compare(
    design: &Design,
    script: &str,
    service: &str,
    gaps: &[(f64, f64)],
    runs: u64,
) -> OutageComparison {
    let script = Source::from_path(measured(script)).expect(script);
    let table: toml::Table = script.text().parse().expect("TOML");
    let until = table["until"]
        .as_str()
        .and_then(|text| text.strip_suffix('s'));
    let until_s: f64 = until.and_then(|text| text.parse().ok()).expect("seconds");
    let mut log = "time,success\n".to_owned();
    let mut from_s = 0.0;
    for (start_s, end_s) in gaps.iter().copied().chain([(until_s, until_s)]) {
        let ticks = (0..).map(|tick| from_s + PERIOD_S * f64::from(tick));
        for time_s in ticks
            .take_while(|time_s| *time_s < start_s)
            .chain([start_s])
        {
            // A gap that is open at the end is not closed by a success.
            let _ = writeln!(log, "{time_s:.2},{}", u8::from(time_s < until_s - 0.01));
        }
        // The samples count every gap as an outage, so each gets a failed probe.
        let _ = writeln!(log, "{:.2},0", start_s.midpoint(end_s));
        from_s = end_s;
    }
    let mut options = MeasuredOptions::default();
    options.service = Some(service.to_owned());
    options.replications = Some(runs);
    let log = OutageRecord::from_bytes("client.csv", log);
    let result = api::replay_measured(design, &script, &log, &options, &NoProgress::default());
    result.expect(service).comparison
}

fn is_close(predicted_s: f64, measured_s: f64) -> bool {
    (predicted_s - measured_s).abs() <= (0.25 * measured_s).max(1.5)
}

fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

#[derive(Deserialize)]
struct Trial {
    experiment: String,
    system: String,
    client: String,
    down_s: f64,
    recovered: u8,
}

#[test]
fn single_faults_agree_as_often_as_the_validation_page_says() {
    let mut cases: BTreeMap<_, Vec<Trial>> = BTreeMap::new();
    for trial in rows::<Trial>("stack/samples.csv") {
        let key = [&trial.experiment, &trial.system, &trial.client].map(String::clone);
        cases.entry(key).or_default().push(trial);
    }
    let mut designs = BTreeMap::new();
    let mut table = "experiment,system,client,measured_s,predicted_s,agrees\n".to_owned();
    let mut misses = BTreeMap::from(CLIENTS.map(|client| (client, Vec::new())));
    for ([experiment, system, client], trials) in &cases {
        let (config, _) = experiment.split_once('-').expect("CONFIG-FAULT");
        let design = designs
            .entry(config)
            .or_insert_with(|| imported(&format!("stack/config/{config}"), "single"));
        let mut design = design.with("clients.connections", client).expect(client);
        if experiment.ends_with("_sst") {
            // The real node lost its state, which a fault script cannot say.
            design = design.with("galera.gcache.size", "1kB").expect("a size");
        }
        let found = compare(
            &design,
            &format!("stack/faults/{experiment}.toml"),
            system,
            &[],
            RUNS,
        );
        let predicted_s = found.predicted.median_s;
        let recovers = found
            .predicted_outages
            .iter()
            .all(|outage| outage.recovered);
        let measured_s = median(trials.iter().map(|trial| trial.down_s).collect());
        let recovered = median(trials.iter().map(|trial| trial.recovered.into()).collect()) > 0.0;
        let agrees = recovers == recovered && is_close(predicted_s, measured_s);
        let row =
            format!("{experiment},{system},{client},{measured_s},{predicted_s:.1},{agrees}\n");
        table += &row;
        misses
            .get_mut(client.as_str())
            .expect(client)
            .extend((!agrees).then_some(row));
    }
    save("experiments.csv", &table);
    assert_eq!(cases.len(), 2 * 45);
    for (client, most) in [("new", 3), ("pooled", 7)] {
        assert!(misses[client].len() <= most, "{}", misses[client].concat());
    }
}

#[derive(Deserialize)]
struct Outage {
    design: String,
    part: u8,
    system: String,
    client: String,
    start_s: f64,
    end_s: f64,
}

/// The design, the database and the kind of client; the part of the schedule.
type LogKey = ([String; 3], u8);

/// The outages of each client.
fn soak_logs(file: &str) -> BTreeMap<LogKey, Vec<(f64, f64)>> {
    let mut logs: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for measured in rows::<Outage>(&format!("soak/{file}")) {
        let key = (
            [measured.design, measured.system, measured.client],
            measured.part,
        );
        logs.entry(key)
            .or_default()
            .push((measured.start_s, measured.end_s));
    }
    logs
}

/// The comparisons for the logs in a seed's file of outages.
fn soak(seed: &str, file: &str, runs: u64) -> BTreeMap<LogKey, OutageComparison> {
    let mut designs = BTreeMap::new();
    let mut found = BTreeMap::new();
    for (key, gaps) in soak_logs(&format!("{seed}/{file}")) {
        let ([name, system, client], part) = &key;
        let design = designs
            .entry(name.clone())
            .or_insert_with(|| imported(&format!("soak/config/{name}"), seed));
        let mut design = design.with("clients.connections", client).expect(client);
        if client == "pooled" {
            design = design.with("clients.read_timeout", "30s").expect("a time");
        }
        if name == "patroni" {
            design = design.with("postgresql.release", "3.0.2").expect(name);
        }
        let script = format!("soak/{seed}/faults/{name}-{part}.toml");
        let comparison = compare(&design, &script, system, &gaps, runs);
        found.insert(key, comparison);
    }
    found
}

#[derive(Default)]
struct Totals {
    measured_s: f64,
    predicted_s: f64,
    mean_s: f64,
    /// Outages between the 5th and the 95th percentile, plus two probe intervals.
    inside: usize,
    outages: usize,
    agreeing: usize,
    /// Outages that agree, or lie in the predicted range.
    in_range: usize,
}

#[test]
fn the_soak_test_agrees_as_well_as_the_validation_page_says() {
    let mut totals: BTreeMap<String, Totals> = BTreeMap::new();
    let mut table = "design,part,system,client,at_s,measured_s,predicted_s,agrees\n".to_owned();
    for ((key, part), found) in soak("seed-2", "outages.csv", RUNS) {
        let [name, system, client] = &key;
        let outages =
            (found.rows.iter()).filter(|row| row.measured_s + row.predicted.median_s > 0.0);
        let agrees = |row: &&ComparedOutage| is_close(row.predicted.median_s, row.measured_s);
        for row in outages.clone() {
            let (at_s, measured_s) = (row.step.at_s, row.measured_s);
            let cells = format!("{at_s:.1},{measured_s:.1},{:.1}", row.predicted.median_s);
            let _ = writeln!(
                table,
                "{name},{part},{system},{client},{cells},{}",
                agrees(&row)
            );
        }
        let is_in_range =
            |row: &&ComparedOutage| agrees(row) || row.agreement != Agreement::Disagrees;
        for group in [key.join(" "), name.clone(), "all".to_owned()] {
            let total = totals.entry(group).or_default();
            total.measured_s += found.measured_s;
            total.predicted_s += found.predicted.median_s;
            total.mean_s += found.predicted.mean_s;
            let is_inside = |row: &&ComparedOutage| {
                (row.predicted.low_s..=row.predicted.high_s + 2.0 * PERIOD_S)
                    .contains(&row.measured_s)
            };
            total.inside += outages.clone().filter(is_inside).count();
            total.outages += outages.clone().count();
            total.agreeing += outages.clone().filter(agrees).count();
            total.in_range += outages.clone().filter(is_in_range).count();
        }
    }
    save("soak.csv", &table);
    let mut table =
        "group,measured_s,predicted_s,agreeing,in_range,outages,mean_s,inside\n".to_owned();
    for (group, total) in &totals {
        let (measured_s, predicted_s) = (total.measured_s, total.predicted_s);
        let counts = format!("{},{},{}", total.agreeing, total.in_range, total.outages);
        let _ = writeln!(
            table,
            "{group},{measured_s:.0},{predicted_s:.0},{counts},{:.0},{}",
            total.mean_s, total.inside
        );
    }
    save("soak-totals.csv", &table);
    for (name, least) in [
        ("two", 0.95),
        ("three", 0.75),
        ("four", 0.73),
        ("patroni", 0.72),
    ] {
        let share = totals[name].predicted_s / totals[name].measured_s;
        assert!((least..1.15).contains(&share), "{name}\n{table}");
    }
    let [two, three, four, all] = ["two", "three", "four", "all"].map(|name| &totals[name]);
    assert!(two.measured_s > three.measured_s && three.measured_s > four.measured_s);
    assert!(
        two.predicted_s > three.predicted_s && three.predicted_s > four.predicted_s,
        "{table}"
    );
    assert!(100 * all.agreeing >= 73 * all.outages, "{table}");
    assert!(
        all.mean_s > 0.84 * all.measured_s && 100 * all.inside >= 69 * all.outages,
        "{table}"
    );
    assert!(100 * all.in_range >= 85 * all.outages, "{table}");
}

/// This limits how many single outages any model can predict.
#[test]
fn a_repeated_schedule_agrees_with_itself_in_three_of_four_outages() {
    let files = ["outages.csv", "outages-repeated.csv"];
    let [first, second] = files.map(|file| soak("seed-1", file, 1));
    let mut pairs: BTreeMap<_, [f64; 2]> = BTreeMap::new();
    for (side, logs) in [first, second].iter().enumerate() {
        for (key, found) in logs {
            for row in found.rows.iter().filter(|row| row.measured_s > 0.0) {
                let step = (key.clone(), row.step.at_s.to_bits());
                pairs.entry(step).or_default()[side] = row.measured_s;
            }
        }
    }
    let agreeing = pairs.values().filter(|[one, other]| is_close(*one, *other));
    assert_eq!((agreeing.count(), pairs.len()), (335, 453));
}
