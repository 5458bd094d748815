//! `mtbf` and `mttr` in every layer of a scenario, and the hints that lead from standard terms to keys.

use quorate::automaton::Distribution;
use quorate::scenario::error::ScenarioError;
use quorate::scenario::{Files, Scenario, read};

const HOUR: f64 = 3600.0;

/// The two spellings of an MTBF and an MTTR of so many hours.
fn spellings(mtbf: u32, mttr: u32) -> [String; 2] {
    let long = |hours| format!("{{ dist = 'exponential', mean = '{hours}h' }}");
    [
        format!("mtbf = '{mtbf}h'\nmttr = '{mttr}h'\n"),
        format!("failure = {}\nrepair = {}\n", long(mtbf), long(mttr)),
    ]
}

fn exponentials(mtbf: f64, mttr: f64) -> [Distribution; 2] {
    [mtbf, mttr].map(|hours| Distribution::Exponential { mean: hours * HOUR })
}

/// Every path leads to this text.
struct Other(String);

impl Files for Other {
    fn read(&self, _: &str) -> Result<String, String> {
        Ok(self.0.clone())
    }
}

fn design(top: &str, node: &str) -> String {
    format!("schema = 1\nname = 'x'\n{top}\n[[node]]\nname = 'db'\n{node}")
}

fn try_read(text: &str, other: &str, set: &[&str]) -> Result<Scenario, Box<ScenarioError>> {
    let pairs = set.iter().filter_map(|setting| setting.split_once('='));
    let overrides: Vec<_> = pairs.map(|(a, b)| (a.to_owned(), b.to_owned())).collect();
    let around = read::Surroundings {
        files: &Other(other.to_owned()),
        catalogue: &[],
        profile: None,
        overrides: &overrides,
    };
    read::scenario("x.toml", text, &around)
}

#[track_caller]
fn times(text: &str, other: &str, set: &[&str]) -> [Distribution; 2] {
    let node = try_read(text, other, set).expect(text).nodes.remove(0);
    [node.failure, node.repair]
}

#[test]
fn a_later_layer_wins_in_either_spelling() {
    for below in spellings(100, 1) {
        let profile = format!("name = 'p'\n[node]\n{below}");
        let base = design("", &below);
        for (top, other) in [("profile = 'p'", &profile), ("extends = 'b'", &base)] {
            let plain = design(top, "");
            assert_eq!(times(&plain, other, &[]), exponentials(100.0, 1.0));
            let mut designs = vec![plain];
            for own in spellings(200, 2) {
                let text = design(top, &own);
                assert_eq!(times(&text, other, &[]), exponentials(200.0, 2.0));
                designs.push(text);
            }
            for set in [
                &["node.db.mtbf=300h", "node.db.mttr=3h"][..],
                &["node.db.failure.mean=300h", "node.db.repair.mean=3h"],
                &[
                    "node.db.availability=9%",
                    "node.db.mtbf=300h",
                    "node.db.mttr=3h",
                ],
                &[
                    "node.db={name='db',mtbf='1h',mttr='3h'}",
                    "node.db.failure.mean=300h",
                ],
            ] {
                for text in &designs {
                    assert_eq!(times(text, other, set), exponentials(300.0, 3.0), "{set:?}");
                }
            }
        }
    }
}

#[test]
fn components_and_processes_take_mean_times() {
    let [short, _] = spellings(100, 1);
    let parts =
        format!("[component]\nname = 'ups'\nkind = 'power'\n{short}[process.p]\nmtbf = '5h'");
    let set = ["component.ups.mttr=2h"];
    let mut read = try_read(&design("", &parts), "", &set).expect("valid");
    let ups = read.components.remove(0);
    assert_eq!([ups.failure, ups.repair], exponentials(100.0, 2.0));
    assert_eq!(read.processes[0].failure, exponentials(5.0, 5.0)[0]);
}

#[test]
fn availability_with_mttr_sets_the_mtbf_and_mtbf_accepts_never() {
    let text = design("", "availability = '99%'\nmttr = '10h'");
    assert_eq!(times(&text, "", &[]), exponentials(990.0, 10.0));
    assert_eq!(
        times(&text, "", &["node.db.mttr=1h"]),
        exponentials(990.0, 1.0)
    );
    assert_eq!(
        times(&text, "", &["node.db.mtbf=never"])[0],
        Distribution::Never
    );
}

#[test]
fn overrides_with_side_effects_get_a_diagnostic() {
    let codes = |top: &str, node: &str, set: &[&str]| {
        let read = try_read(&design(top, node), "", set).expect("valid");
        Vec::from_iter(
            read.diagnostics
                .into_iter()
                .map(|diagnostic| diagnostic.code),
        )
    };
    let [short, _] = spellings(100, 1);
    assert!(codes("", &short, &["node.db.mtbf=1y"]).is_empty());
    let twice = ["node.db.failure.mean=2y", "node.db.mtbf=1y"];
    assert_eq!(codes("", &short, &twice), ["design-override-superseded"]);
    let weibull = codes("profile = 'commodity-server'", "", &["node.db.mtbf=1y"]);
    assert_eq!(weibull, ["design-shape-replaced"]);
    assert_eq!(codes("", "mttr = '1h'", &[]), ["design-repair-unused"]);
}

#[test]
fn mistakes_get_a_message_and_a_hint() {
    for (node, message, help) in [
        (
            "mtbf = '1y'\nfailure = '1y'",
            "both set the time between",
            "keep one",
        ),
        (
            "availability = 0.9\nmtbf = '1y'",
            "`mtbf` and `availability`",
            "keep one",
        ),
        (
            "mttr = '1h'\nrepair = '1h'",
            "both set the repair time",
            "keep one",
        ),
        ("mtbf = 8760", "needs a unit", "mtbf = \"8760h\""),
        ("mttr = '4'", "needs a unit", "mttr = \"4h\""),
        ("mtbf = { mean = '1y' }", "not a table", "use `failure`"),
        ("mttr = '0s'", "greater than zero", "repair = \"0s\""),
        ("mtbf = '1y'", "needs `mttr` or `repair`", "mttr = \"4h\""),
        ("MTBF = '1y'\nmttr = '1h'", "`MTBF`", "mean `mtbf`"),
        ("mtbf = '1y'\nMTTR = '1h'", "`MTTR`", "mean `mttr`"),
        ("mttf = '1y'\nmttr = '1h'", "`mttf`", "mean `mtbf`"),
        ("[process.p]\nmttr = '1h'", "`mttr`", "mean `restart`"),
        (
            "rate_multiplier = 2",
            "`rate_multiplier`",
            "mean `failure_pace`",
        ),
        (
            "[[correlated_failures]]",
            "`correlated_failures`",
            "mean `shock`",
        ),
        ("[statistic.s]", "`statistic`", "mean `tally`"),
        (
            "[partition]\nname = 'p'\nmtbf = '1y'",
            "`mtbf`",
            "mean `every`",
        ),
    ] {
        let error = try_read(&design("", node), "", &[]).expect_err(node);
        assert!(error.to_string().contains(message), "{node}: {error}");
        let hint = error.place().help.unwrap_or_default();
        assert!(hint.contains(help), "{node}: {hint}");
    }
}

#[test]
fn a_handful_of_gaps_between_failures_gets_a_warning() {
    let recorded = "{ dist = 'empirical', file = 'gaps.csv', column = 'days', unit = 'd' }";
    let warnings = |node: &str, samples: usize| -> Vec<String> {
        let gaps = format!("days\n{}", "160\n".repeat(samples));
        let scenario = try_read(&design("", node), &gaps, &[]).expect(node);
        let all = scenario.diagnostics.iter();
        let found = all.filter(|diagnostic| diagnostic.is("design-few-failure-samples"));
        found.map(ToString::to_string).collect()
    };
    let failure = format!("count = 3\nmttr = '1h'\nfailure = {recorded}");
    let found = warnings(&failure, 2);
    assert_eq!(found.len(), 1, "{found:?}");
    assert!(found[0].contains("of db is drawn from only 2") && found[0].contains("quorate fit"));
    assert!(warnings(&failure, 30).is_empty());
    assert!(warnings(&format!("mtbf = '1y'\nrepair = {recorded}"), 2).is_empty());
    let scaled = format!("{{ dist = 'scaled', factor = 2, of = {recorded} }}");
    let shock = format!(
        "mtbf = '1y'\nmttr = '1h'\n[[shock]]\nname = 'power'\nhits = '50%'\nevery = {scaled}"
    );
    assert!(warnings(&shock, 5)[0].contains("of power"));
}
