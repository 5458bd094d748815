//! Exports of traffic, and guards around the files that commands read and write.

use crate::support::{paths, program};
use std::fs;
use std::path::{Path, PathBuf};

const PAIR: &str =
    "schema = 1\nname = 'pair'\nnode = [{ name = 'n', count = 2, mtbf = '1y', mttr = '1d' }]
service.s.up = 'any(node.up)'\n";

/// Whether the command succeeded, and all that it printed.
fn run(folder: &Path, line: &str) -> (bool, String) {
    let mut command = program::quorate(&Vec::from_iter(line.split(' ')));
    let done = command.current_dir(folder).output().expect("it starts");
    let text = String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).into_owned();
    (done.status.success(), text)
}

fn folder(name: &str, files: &[(&str, &str)]) -> PathBuf {
    let folder = paths::folder(&format!("guards-{name}"));
    for (name, text) in files {
        let path = folder.join(name);
        fs::create_dir_all(path.parent().expect("a parent")).expect("a folder");
        fs::write(path, text).expect("written");
    }
    folder
}

#[test]
fn a_result_replaces_only_an_earlier_result() {
    let record = "host,start,end\ndb1,2024-03-05 14:30,2024-03-05 17:27\n";
    let files = [
        ("pair.toml", PAIR),
        ("notes.html", "<!doctype html>mine"),
        ("own/run.json", "{\"a\": 1}"),
        ("fit.json", record),
    ];
    let folder = folder("results", &files);
    let succeeds = |line| run(&folder, line).0;
    for line in [
        "run pair.toml --out r",
        "report r -o r.html",
        "report r --format json -o r.json",
    ] {
        assert!(succeeds(line) && succeeds(line), "{line}");
    }
    for line in [
        "report r -o pair.toml",
        "report r -o notes.html",
        "report r --format json -o pair.toml",
        "run pair.toml --out own",
        "fit fit.json --nodes 2 --out .",
    ] {
        let (is_done, said) = run(&folder, line);
        assert!(
            !is_done && said.contains("choose another"),
            "{line}: {said}"
        );
    }
    for (name, text) in files {
        assert_eq!(fs::read_to_string(folder.join(name)).expect("kept"), text);
    }
}

#[test]
fn a_dash_as_the_output_prints_the_result() {
    let exercise = fs::read_to_string(paths::repository("exercises/majority.toml")).unwrap();
    let files = [
        ("pair.toml", PAIR),
        ("haproxy.cfg", BALANCER),
        ("mine.toml", &exercise),
    ];
    let folder = folder("dash", &files);
    assert!(run(&folder, "run pair.toml --out r").0);
    for (line, expected) in [
        ("report r -o -", "id=\"data\""),
        ("import haproxy.cfg -o -", "[[node]]"),
        ("exercise pack ./mine.toml -o -", "id=\"quorate-exercises\""),
    ] {
        let (is_done, printed) = run(&folder, line);
        assert!(is_done && printed.contains(expected), "{line}: {printed}");
        assert!(!folder.join("-").exists(), "{line}");
    }
}

const BALANCER: &str =
    "backend b\n server marker1 10.0.0.1:80 check\n server marker2 10.0.0.2:80 check\n";

#[cfg(unix)]
#[test]
fn links_do_not_lead_out_of_an_imported_folder() {
    let folder = folder(
        "links",
        &[("outside/haproxy.cfg", BALANCER), ("linked/README", "")],
    );
    for (target, link) in [
        ("../outside/haproxy.cfg", "linked/haproxy.cfg"),
        ("../outside", "linked/lb1"),
    ] {
        std::os::unix::fs::symlink(target, folder.join(link)).expect("a link");
    }
    let (_, said) = run(&folder, "import linked");
    assert!(
        !said.contains("marker1") && said.contains("leads out"),
        "{said}"
    );
    assert!(run(&folder, "import linked outside").1.contains("marker1"));
}

#[test]
fn a_template_with_a_very_long_expression_does_not_overflow_the_stack() {
    let template = format!("{BALANCER}# {{{{{}1}}}}\n", "1+".repeat(30_000));
    let play = "- hosts: all\n  tasks:\n    - template: {src: haproxy.cfg.j2, dest: /etc/haproxy/haproxy.cfg}\n";
    let folder = folder(
        "chain",
        &[
            ("hosts", "[lb]\nlb1\n"),
            ("site.yml", play),
            ("templates/haproxy.cfg.j2", &template),
        ],
    );
    let (_, said) = run(&folder, "import .");
    assert!(
        said.contains("haproxy.cfg") && !said.contains("overflow"),
        "{said}"
    );
}

#[test]
fn csv_output_escapes_terminal_control_sequences() {
    let folder = folder(
        "escapes",
        &[("lb/\u{1b}[2Jhaproxy.cfg", &BALANCER.replace(" check", ""))],
    );
    let (_, said) = run(&folder, "audit lb --no-cost --format csv");
    assert!(
        said.contains("\\u{1b}[2J") && !said.contains('\u{1b}'),
        "{said}"
    );
}

#[test]
fn traffic_exports_give_the_same_rate_in_any_unit_or_are_refused() {
    let hours =
        || (0..24 * 14).map(|hour| format!("2024-03-{:02}T{:02}:00:00Z", 4 + hour / 24, hour % 24));
    let table = |header: &str, rows: &[&str]| {
        let at = |time: String| String::from_iter(rows.iter().map(|row| format!("{time},{row}\n")));
        format!("Time,{header}\n{}", String::from_iter(hours().map(at)))
    };
    let sums =
        Vec::from_iter(hours().map(
            |time| serde_json::json!({"Timestamp": time, "Sum": 1200 * 3600, "Unit": "Count"}),
        ));
    let data = serde_json::json!({"MetricDataResults": [{"Label": "RequestCount", "Timestamps": Vec::from_iter(hours()), "Values": vec![1200 * 3600; 24 * 14]}]});
    let statistics = table("Series,req/s", &["Average,1200", "Maximum,1440"]);
    for (text, flags) in [
        (table("kreq/s", &["1.2"]), ""),
        (table("Requests per second (thousands)", &["1.2"]), ""),
        (table("req/s [10^3]", &["1.2"]), ""),
        (table("M req/h", &["4.32"]), ""),
        (table("requests", &["1.2 kreq/s"]), ""),
        (table("req/m", &["72000"]), ""),
        (statistics.clone(), " --select Series=Average"),
        (
            serde_json::json!({"Label": "RequestCount", "Datapoints": sums}).to_string(),
            "",
        ),
        (data.to_string(), ""),
    ] {
        let (_, said) = run(
            &folder("traffic", &[("t", &text)]),
            &format!("fit t --demand -q --format json{flags}"),
        );
        let fit = serde_json::Deserializer::from_str(&said)
            .into_iter::<serde_json::Value>()
            .next();
        let mean = fit.and_then(|fit| fit.ok()?["mean_per_s"]["estimate"].as_f64());
        assert!(
            mean.is_some_and(|mean| (mean - 1200.0).abs() < 1.0),
            "{}: {said}",
            &text[..60]
        );
    }
    let averages = data
        .to_string()
        .replace("RequestCount", "RequestCount Average");
    let (is_done, said) = run(&folder("traffic", &[("t", &averages)]), "fit t --demand");
    assert!(!is_done && said.contains("statistic Sum"), "{said}");
    let (is_done, said) = run(&folder("traffic", &[("t", &statistics)]), "fit t --demand");
    assert!(
        !is_done && said.contains("statistics of the same"),
        "{said}"
    );
}
