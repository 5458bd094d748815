//! Every figure of the list is in each output, unless the list says that the output lacks it.

use crate::support::paths::{folder, repository};
use crate::support::program::{Ran, quorate};
use quorate_core::diagnostic::Language;
use quorate_core::figures::{
    self, ColumnGroup, Figure, InJson, InStudy, Interval, RowFormat, Unit,
};
use quorate_core::scenario::study::{LOSS_MEASURES, MEASURES, SCRIPT_MEASURES, Study};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

const LOADED: &str = "tests/data/figures/loaded.toml --set nodes=2,3 --effort quick";
/// Together, these comparisons have every figure, and room for it on the first page of a report.
const COMPARISONS: [&str; 4] = [
    LOADED,
    "galera --nodes 3,4 --sites 3 --target 99.9% --profile none --replications 4",
    "patroni --nodes 2,3,4,5,6 --sites 3 --profile none --replications 8",
    "ceph --nodes 3 --set ceph.min_size=1,2 --profile none --replications 2",
];

/// How the rows begin that formatters write for released figures.
const RELEASED_ROWS: [(&str, &str); 24] = [
    ("expected_unavailability", "Availability"),
    ("expected_downtime_s_per_year", "Expected downtime per year"),
    ("expected_failed_share", "Failed requests"),
    ("downtime_range_s", "90% range"),
    ("failures_tolerated", "Node failures tolerated at once"),
    (
        "failures_tolerated_in_sequence",
        "Node failures tolerated in sequence",
    ),
    ("survives_site_loss", "If one site is lost"),
    ("failover_cluster_s", "Failover time of the cluster"),
    ("failover_clients_s", "Failover time for clients"),
    ("failover_manual_share", "Crashes that need an operator"),
    ("failover_manual_s", "Mean outage after those"),
    ("utilisation_one_lost", "Peak utilisation, one node lost"),
    ("utilisation_in_planning_year", "Busiest hour of the year"),
    ("load_factor_one_lost", "Load of the busiest node"),
    ("rpo_s", "RPO / RTO of orders"),
    ("rto_s", "RPO / RTO of orders"),
    ("permanent_loss_per_year", "Permanent loss of orders"),
    ("data_risks", "Data at risk"),
    ("lost_writes_per_year", "Lost writes"),
    ("lost_writes_by_store", "Usual loss"),
    ("targets_met", "Targets"),
    ("cost_per_year", "Cost per year"),
    ("total_cost_per_year", "Total, with downtime"),
    ("break_even_per_hour", "Break-even per hour"),
];

fn output(line: &str, more: &[&str]) -> String {
    let mut command = quorate(&Vec::from_iter(line.split(' ')));
    let ran = Ran::from(command.args(more).output().unwrap());
    assert!(!ran.stdout.is_empty(), "{line}: {}", ran.stderr);
    ran.stdout
}

#[track_caller]
fn assert_none_missing(output: &str, is_missing: impl Fn(&Figure) -> bool) {
    let missing = figures::all().iter().filter(|figure| is_missing(figure));
    let keys = Vec::from_iter(missing.map(|figure| &figure.key));
    assert!(keys.is_empty(), "{output} lacks {keys:?}");
}

/// The beginning of its row, in lower case.
fn row_title(figure: &Figure) -> Option<String> {
    let title = match figure.row {
        RowFormat::None => return None,
        RowFormat::Plain | RowFormat::Minor => figure.title(Language::English),
        _ => BTreeMap::from(RELEASED_ROWS)[figure.key.as_str()],
    };
    Some(title.to_lowercase())
}

fn json_path(figure: &Figure) -> Option<&str> {
    match &figure.json {
        InJson::Field | InJson::Key => Some(&figure.key),
        InJson::At(path) => Some(path),
        InJson::None => None,
    }
}

#[test]
fn a_comparison_shows_each_figure_in_the_terminal_the_report_and_json() {
    let (mut terminal, mut report, mut designs) = (String::new(), String::new(), Vec::new());
    for (index, comparison) in COMPARISONS.iter().enumerate() {
        let out = folder(&format!("figure-list-{index}"));
        let read = |name: &str| std::fs::read_to_string(out.join(name)).unwrap();
        let line = format!("compare {comparison} --details --out");
        terminal += &output(&line, &[out.to_str().unwrap()]).to_lowercase();
        report += &read("report.html").to_lowercase().replace('\u{2003}', "");
        let result: Value = serde_json::from_str(&read("compare.json")).unwrap();
        designs.extend(result["decision"]["designs"].as_array().unwrap().clone());
    }
    assert_none_missing("the terminal", |figure| {
        row_title(figure).is_some_and(|title| !terminal.contains(&format!("\n{title}")))
    });
    // The report holds the cells of its tables as JSON.
    assert_none_missing("the report", |figure| {
        row_title(figure).is_some_and(|title| !report.contains(&format!("[{{\"text\":\"{title}")))
    });
    assert_none_missing("JSON", |figure| {
        json_path(figure).is_some_and(|path| {
            let pointer = format!("/{}", path.replace('.', "/"));
            let mut values = designs.iter().filter_map(|design| design.pointer(&pointer));
            values.all(Value::is_null)
        })
    });
}

/// The columns that have a value in some row.
fn filled_columns(csv: &str) -> BTreeSet<String> {
    let mut reader = csv::Reader::from_reader(csv.as_bytes());
    let rows = reader.deserialize::<BTreeMap<String, String>>();
    let cells = rows.flat_map(Result::unwrap);
    cells
        .filter_map(|(column, cell)| (!cell.is_empty()).then_some(column))
        .collect()
}

#[test]
fn a_sweep_or_study_fills_the_columns_of_each_figure() {
    let csv = ["--format", "csv"];
    let mut filled = filled_columns(&output(&format!("sweep {LOADED}"), &csv));
    for study in ["losses", "script"] {
        let line = format!("study tests/data/figures/{study}.toml");
        filled.extend(filled_columns(&output(&line, &csv)));
    }
    assert_none_missing("a sweep", |figure| {
        let mut columns = (figure.suffixes().iter()).map(|end| format!("{}{end}", figure.key));
        figure.columns != ColumnGroup::None && !columns.all(|column| filled.contains(&column))
    });
    assert_none_missing("a study", |figure| {
        let text = format!(
            "schema = 1\nscenarios = ['a']\nmeasures = ['{}']",
            figure.key
        );
        let is_optional = matches!(figure.study, InStudy::Ranked(_) | InStudy::Optional);
        is_optional && Study::read("study", &text).is_err()
    });
}

#[test]
fn python_reads_each_figure_and_each_field_of_a_design() {
    let class = |path: &str, start: &str, end: &str| {
        let source = std::fs::read_to_string(repository(path)).unwrap();
        let (_, rest) = source.split_once(start).unwrap();
        rest.split_once(end).unwrap().0.to_owned()
    };
    let python = class(
        "python/quorate/_decision.py",
        "class DesignFigures:",
        "\n@dataclass",
    );
    let has = |name: &str| {
        python.contains(&format!("\n    {name}: ")) && python.contains(&format!(" {name}="))
    };
    assert_none_missing("Python", |figure| {
        json_path(figure).is_some_and(|path| !has(path.split('.').next().unwrap()))
    });
    let result = "crates/quorate-analysis/src/analysis/decision/result.rs";
    let rust = class(result, "pub struct DesignFigures {", "\n}");
    let fields = rust
        .lines()
        .filter_map(|line| line.strip_prefix("    pub ")?.split_once(':'));
    let (found, missing): (Vec<_>, Vec<_>) =
        fields.map(|(name, _)| name).partition(|name| has(name));
    assert!(
        !found.is_empty() && missing.is_empty(),
        "Python lacks {missing:?}"
    );
}

#[test]
fn the_list_agrees_with_the_released_constants_and_names_nothing_twice() {
    let keys = |group| {
        let members = figures::all().iter().filter(|one| one.columns == group);
        Vec::from_iter(members.map(|figure| figure.key.as_str()))
    };
    assert_eq!(keys(ColumnGroup::Usual), MEASURES);
    assert_eq!(keys(ColumnGroup::CentralLosses), LOSS_MEASURES);
    assert_eq!(keys(ColumnGroup::Script), SCRIPT_MEASURES);
    let distinct = BTreeSet::from_iter(figures::all().iter().map(|figure| &figure.key));
    assert_eq!(distinct.len(), figures::all().len());
    // An accessor gives one estimate, from which no range or list can be made.
    for figure in figures::all() {
        if figure.interval == Interval::Range || figure.unit == Unit::List {
            let places = (&figure.json, figure.columns);
            assert_eq!(
                places,
                (&InJson::Field, ColumnGroup::None),
                "{}",
                figure.key
            );
        }
    }
    // Stored files resume only while new columns come last.
    let mut new = (figures::all().iter()).skip_while(|figure| figure.columns != ColumnGroup::Own);
    assert!(new.all(|figure| matches!(figure.columns, ColumnGroup::Own | ColumnGroup::None)));
}
