//! The numbers beside each figure of a batch.

use crate::support::program::{folder, succeeds};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

type Row = BTreeMap<String, String>;

/// One server is down for the share MTTR / (MTBF + MTTR) of the time.
const SERVER: &str = r#"
schema = 1
name = "server"
node = [{ name = "web", count = 1, mtbf = "1000h", mttr = "1h" }]
service.web.up = "any(node.up)"
"#;
const YEAR_S: f64 = 365.25 * 86_400.0;
const HOUR_S: f64 = 3600.0;

fn rows(file: &Path) -> Vec<Row> {
    let mut reader = csv::Reader::from_path(file).expect("a table");
    reader
        .deserialize()
        .map(|row| row.expect("a row"))
        .collect()
}

fn number(row: &Row, column: &str) -> f64 {
    row[column].parse().expect(column)
}

#[track_caller]
fn assert_close(found: f64, expected: f64) {
    assert!(
        (found / expected - 1.0).abs() < 1e-4,
        "{found} for {expected}"
    );
}

/// The unavailability of the server of a row.
fn share_down(row: &Row) -> f64 {
    let mtbf_s = (row.get("mtbf_s")).map_or(1000.0 * HOUR_S, |_| number(row, "mtbf_s"));
    number(row, "mttr_s") / (mtbf_s + number(row, "mttr_s"))
}

/// Runs a study in a folder that has the server, and returns the folder of its results.
fn study(place: &Path, text: &str, options: &[&str]) -> PathBuf {
    std::fs::write(place.join("server.toml"), SERVER).expect("written");
    let (file, out) = (place.join("study.toml"), place.join("out"));
    std::fs::write(&file, format!("schema = 1\n{text}")).expect("written");
    let line = [
        "study",
        file.to_str().unwrap(),
        "--out",
        out.to_str().unwrap(),
    ];
    succeeds(&[&line, options].concat());
    out
}

const GRID: &str = r#"
scenarios = ["server.toml"]
vary = { mttr = ["1d", "1h", "3d", "8h"], mtbf = ["100d", "2y"] }
"#;

#[test]
fn each_kind_of_figure_has_the_values_of_the_formula() {
    let figures = r#"
figure = [
  { x = "mttr", by = "mtbf", measure = "downtime_s_per_year" },
  { x = "mttr", y = "mtbf", measure = "unavailability" },
  { kind = "pareto", cost = "mtbf / mttr", measure = "downtime_s_per_year" },
  { kind = "tornado", measure = "downtime_s_per_year" },
]"#;
    let place = folder("figure-data-kinds");
    let out = study(&place, &format!("{GRID}{figures}"), &["--lang=ko"]);
    let [lines, heat, pareto, tornado] =
        [1, 2, 3, 4].map(|number| rows(&out.join(format!("study-{number}-web.data.csv"))));
    assert_eq!([&lines, &heat, &pareto].map(Vec::len), [8; 3]);
    for row in lines.iter().chain(&pareto) {
        assert_close(number(row, "downtime_s_per_year"), share_down(row) * YEAR_S);
        assert!(row.values().all(|cell| cell.is_ascii()), "{row:?}");
    }
    for row in &heat {
        assert_close(number(row, "nines"), -share_down(row).log10());
    }
    // The downtime falls with this cost, so no point is beaten by a cheaper one.
    for row in &pareto {
        assert_close(
            number(row, "cost"),
            number(row, "mtbf_s") / number(row, "mttr_s"),
        );
        assert_eq!(row["is_on_front"], "true");
    }
    let hourly = lines.iter().filter(|row| number(row, "mttr_s") == HOUR_S);
    let mean = hourly
        .map(|row| number(row, "downtime_s_per_year"))
        .sum::<f64>()
        / 2.0;
    let best = tornado
        .iter()
        .find(|row| row["path"] == "mttr")
        .expect("a bar");
    assert_close(number(best, "downtime_s_per_year"), mean);

    // The data go with their figure.
    let fewer = r#"figure = [{ x = "mttr", by = "mtbf" }]"#;
    study(&place, &format!("{GRID}{fewer}"), &[]);
    assert!(out.join("study-1-web.data.csv").exists());
    assert!(!out.join("study-2-web.data.csv").exists());
}

#[test]
fn a_sweep_has_the_data_of_its_lines_or_its_heat_map() {
    for (lists, figure, count) in [
        (&["--mttr=1d,1h,8h"][..], "sweep", 3),
        (&["--mttr=1d,1h,8h", "--mtbf=100d,2y"], "sweep-web", 6),
    ] {
        let place = folder(&format!("figure-data-{figure}"));
        let file = place.join("server.toml");
        std::fs::write(&file, SERVER).expect("written");
        let line = [
            "sweep",
            file.to_str().unwrap(),
            "--out",
            place.to_str().unwrap(),
        ];
        succeeds(&[&line, lists].concat());
        let rows = rows(&place.join(format!("{figure}.data.csv")));
        assert_eq!(rows.len(), count);
        for row in &rows {
            assert_close(number(row, "nines"), -share_down(row).log10());
        }
    }
}

#[test]
fn with_ranges_the_downtime_is_the_headline_of_the_rows() {
    let text = r#"
scenarios = ["pair"]
vary = { mttr = ["1h", "1d"] }
figure = [{ x = "mttr", measure = "downtime_s_per_year" }]"#;
    let out = study(&folder("figure-data-ranges"), text, &["--effort=quick"]);
    let (plotted, all) = (
        rows(&out.join("study-1-web.data.csv")),
        rows(&out.join("sweep.csv")),
    );
    assert_eq!((plotted.len(), all.len()), (2, 2));
    for (marker, row) in plotted.iter().zip(&all) {
        let value = number(marker, "downtime_s_per_year");
        assert_close(value, number(row, "expected_downtime_s_per_year"));
        assert!(number(marker, "low") < value && value < number(marker, "high"));
        assert!(marker["interval"].contains("90%"), "{marker:?}");
    }
}

#[test]
fn a_subtitle_can_be_replaced_or_left_out() {
    let figures = r#"
figure = [{ x = "mttr" }, { x = "mttr", subtitle = "Mine" }, { x = "mttr", subtitle = "" }]"#;
    let out = study(&folder("figure-subtitle"), &format!("{GRID}{figures}"), &[]);
    let [usual, own, none] = [1, 2, 3].map(|number| {
        std::fs::read_to_string(out.join(format!("study-{number}-web.svg"))).expect("a figure")
    });
    assert!(usual.contains("4 points") && !own.contains("4 points") && own.contains("Mine"));
    let texts = |svg: &str| svg.matches("<text").count();
    assert_eq!(texts(&none) + 1, texts(&own));
}

#[test]
fn an_option_leaves_out_the_subtitle_of_every_figure() {
    let text = format!("{GRID}figure = [{{ x = 'mttr' }}]");
    let out = study(&folder("figure-no-subtitle"), &text, &["--no-subtitle"]);
    let svg = std::fs::read_to_string(out.join("study-1-web.svg")).expect("a figure");
    assert!(svg.contains("MTTR") && !svg.contains("4 points"), "{svg}");
}

/// One server costs 3,500 EUR a year. A second one removes nearly all of its 8.76 h of downtime.
const BREAK_EVEN: f64 = 3500.0 / (YEAR_S / HOUR_S / 1001.0 * (1.0 - 1.0 / 1001.0));

fn sweep_of_sizes(name: &str, lists: &[&str]) -> Vec<Row> {
    let place = folder(&format!("figure-data-{name}"));
    let file = place.join("server.toml");
    std::fs::write(&file, SERVER).expect("written");
    let (file, out) = (file.to_str().unwrap(), place.to_str().unwrap());
    let line = [
        "sweep",
        file,
        "--nodes=1,2",
        "--downtime-cost=10/h,10k/h",
        "--out",
        out,
    ];
    succeeds(&[&line, lists].concat());
    rows(&place.join(format!("{name}.data.csv")))
}

#[test]
fn the_total_cost_of_each_size_has_the_values_of_the_formula() {
    for row in sweep_of_sizes("total-cost", &[]) {
        let servers = if row["size"] == "1 node" { 1 } else { 2 };
        let hours = YEAR_S / HOUR_S / 1001.0_f64.powi(servers);
        let total = 3500.0 * f64::from(servers) + hours * number(&row, "downtime_cost_per_h");
        assert_close(number(&row, "total_cost_per_year"), total);
    }
}

#[test]
fn a_decision_map_changes_its_size_at_the_break_even_price() {
    let mut rows = sweep_of_sizes("decision-map", &["--mttr=1h,8h"]);
    rows.retain(|row| number(row, "mttr_s") == HOUR_S);
    assert_eq!(rows.len(), 41);
    for row in &rows {
        let pays = number(row, "downtime_cost_per_h") > BREAK_EVEN;
        assert_eq!(
            row["recommended"],
            if pays { "2 nodes" } else { "1 node" },
            "{row:?}"
        );
    }
}

#[test]
fn a_study_prints_the_measure_of_its_figure() {
    let printed = |mtbfs: &str, options: &[&str]| {
        let place = folder("figure-measure-printed");
        std::fs::write(place.join("server.toml"), SERVER).expect("written");
        let text = format!(
            "schema = 1\nscenarios = ['server.toml']\nvary.mtbf = {mtbfs}\n\
             figure = [{{ x = 'mtbf', measure = 'outages_per_year' }}]"
        );
        let file = place.join("study.toml");
        std::fs::write(&file, text).expect("written");
        let output = succeeds(&[&["study", file.to_str().unwrap()], options].concat());
        Vec::from_iter(output.split_whitespace()).join(" ")
    };
    // A year has 8,766 h, and each cycle takes the MTBF and one hour.
    let few = "['99h', '999h']";
    let points = printed(few, &[]);
    assert!(
        points.contains("Outages per year 99h 87.7 999h 8.77"),
        "{points}"
    );
    let details = printed(few, &["--details"]);
    assert!(
        details.contains("outages_per_year") && details.contains("87.7 (87.7..87.7)"),
        "{details}"
    );
    let ends = printed("{ from = '99h', to = '999h', steps = 20 }", &[]);
    assert!(ends.contains("Outages per year 8.77 20 87.7 1"), "{ends}");
}
