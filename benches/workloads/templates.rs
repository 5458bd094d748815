//! Default commands about the templates on one thread, in units of 1e8 events of the quickest loop
//! by hand; and the time that plain simulation needs for the precision of incident sampling.

use super::by_hand;
use quorate::protocol::CATALOGUE;
use quorate::runner::{NoProgress, RunConfig, select};
use quorate::scenario::template::TEMPLATES;
use quorate::scenario::{NoFiles, read};
use serde_json::Value;
use std::process::Command;
use std::time::Instant;

/// The plain simulation whose error is extrapolated.
const PLAIN_RUNS: u64 = 300;
const MANY_VMS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/benches/vms80.toml");

pub fn print() {
    let unit_s = 1e8 / by_hand::w1_in_an_array(30_000_000);
    println!("a unit is {unit_s:.2} s");
    println!("{:20} {:>7} {:>7} {:>7}", "run", "units", "error", "gain");
    let mut gains = Vec::new();
    // A managed service is solved exactly, so it has no error to compare.
    for template in TEMPLATES.iter().filter(|template| template.has_nodes()) {
        let name = template.name;
        let file = written(name);
        let (took_s, result) = quorate(&["run", &file, "--format", "json"]);
        let gain = cost(&file, Some(PLAIN_RUNS)) / cost(&file, None);
        let (units, percent) = (took_s / unit_s, 100.0 * error(&result));
        println!("{name:20} {units:7.1} {percent:6.1}% {gain:7.0}");
        gains.push(gain);
    }
    gains.sort_by(f64::total_cmp);
    println!("median gain: {:.0}", gains[gains.len() / 2]);
    for question in ["explain", "advise", "plan --target 99.99%"] {
        let arguments = Vec::from_iter(question.split(' ').chain(["galera.toml"]));
        println!("{question:20} {:7.1}", quorate(&arguments).0 / unit_s);
    }
}

/// The commands whose time users feel most, with default settings: `compare` of each template and of
/// the reference design, and `run` of a cluster with many VMs.
pub fn print_comparisons() {
    let unit_s = 1e8 / by_hand::w1_in_an_array(30_000_000);
    println!("{:28} {:>7} {:>7}", "command", "s", "units");
    let print = |label: &str, took_s: f64| {
        println!("{label:28} {took_s:7.1} {:7.1}", took_s / unit_s);
    };
    let mut all = Vec::new();
    for name in TEMPLATES.iter().map(|template| template.name) {
        let (took_s, _) = quorate(&["compare", name]);
        print(&format!("compare {name}"), took_s);
        all.push(took_s);
    }
    all.sort_by(f64::total_cmp);
    print("median of the templates", all[all.len() / 2]);
    print("compare full-copy", quorate(&["compare", "full-copy"]).0);
    print("run vms80.toml", quorate(&["run", MANY_VMS]).0);
}

/// Writes a template, and returns the name of its file.
fn written(name: &str) -> String {
    let (file, (_, text)) = (format!("{name}.toml"), quorate(&["new", name, "-o", "-"]));
    std::fs::write(folder().join(&file), text).expect("the folder is writable");
    file
}

/// Seconds times the squared error of the central estimate, which does not depend on the effort.
fn cost(file: &str, replications: Option<u64>) -> f64 {
    let text = std::fs::read_to_string(folder().join(file)).expect("it was written");
    let around = read::Surroundings {
        files: &NoFiles,
        catalogue: CATALOGUE,
        profile: None,
        overrides: &[],
    };
    let scenario = read::scenario(file, &text, &around).expect("a template is sound");
    let runs = replications.unwrap_or(scenario.run.replications);
    let config = RunConfig {
        limit: select::PRECISION_LIMIT,
        ..RunConfig::counted(&scenario.run, runs)
    };
    let one_thread = rayon::ThreadPoolBuilder::new().num_threads(1).build();
    let (began, is_plain) = (Instant::now(), replications.is_some());
    let run = || {
        select::auto_refined(
            &scenario,
            &NoFiles,
            &config,
            is_plain,
            &NoProgress::default(),
        )
    };
    let outcome = one_thread.expect("a thread").install(run).expect("it runs");
    let error = outcome.services[0].1.unavailability.relative_half_width();
    began.elapsed().as_secs_f64() * error * error
}

fn folder() -> &'static std::path::Path {
    env!("CARGO_TARGET_TMPDIR").as_ref()
}

/// The seconds that a command takes, and its output.
fn quorate(arguments: &[&str]) -> (f64, String) {
    let began = Instant::now();
    let answer = Command::new(env!("CARGO_BIN_EXE_quorate"))
        .args(arguments)
        .current_dir(folder())
        .env("RAYON_NUM_THREADS", "1")
        .output()
        .expect("the program is built with its benchmarks");
    assert!(answer.status.code() < Some(2), "{arguments:?}: {answer:?}");
    let text = String::from_utf8_lossy(&answer.stdout).into_owned();
    (began.elapsed().as_secs_f64(), text)
}

/// The relative half width of the first service's expected downtime.
fn error(json: &str) -> f64 {
    let result: Value = serde_json::from_str(json).expect("JSON");
    let services = result["services"].as_object().expect("services");
    let forecast = &services.values().next().expect("a service")["forecast"];
    let ends = &forecast["mean_interval"];
    let [low, estimate, high] =
        [&ends[0], &forecast["mean"], &ends[1]].map(|value| value.as_f64().unwrap_or(f64::NAN));
    0.5 * (high - low) / estimate
}
