//! Every command on every kind of design. A cell agrees with the record, or refuses with a reason.

use super::*;
use crate::summary::next_command;
use clap::CommandFactory;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::PathBuf;

const YEAR_S: f64 = 31_557_600.0;
/// They read no design, or only what another command has stored.
const WITHOUT_DESIGN: [&str; 11] = [
    "new",
    "import",
    "fit",
    "protocols",
    "merge",
    "reproduce",
    "exercise",
    "schema",
    "completions",
    "man",
    "help",
];

/// A folder with one design as `d.toml`.
struct Row {
    folder: PathBuf,
    service: String,
    /// The design's line in the decision of `compare`, and its service in `run`.
    figures: Value,
    record: Value,
    /// The commands that have run, with their output; none for a refusal.
    known: RefCell<BTreeMap<Vec<String>, Option<String>>>,
}

impl Row {
    fn new(name: &str, design: &str) -> Row {
        let folder = folder(&format!("matrix-{name}"));
        let mut design: toml_edit::DocumentMut = design.parse().unwrap();
        design["run"] = "{ replications = 16, horizon = '2y' }".parse().unwrap();
        std::fs::write(folder.join("d.toml"), design.to_string()).unwrap();
        let mut row = Row {
            folder,
            service: String::new(),
            figures: Value::Null,
            record: Value::Null,
            known: RefCell::default(),
        };
        let run = row.json("run d.toml").unwrap();
        (row.service, row.record) = run["services"]
            .as_object()
            .unwrap()
            .clone()
            .into_iter()
            .next()
            .unwrap();
        row.figures = row
            .json("compare d.toml --set recovery_deadline=1h,61min --out compared")
            .unwrap()["decision"]["designs"][0]
            .clone();
        row
    }

    fn write(&self, name: &str, text: &str) {
        std::fs::write(self.folder.join(name), text).unwrap();
    }

    fn run(&self, words: Vec<String>) -> Option<String> {
        let output = |words: &Vec<String>| {
            let ran = Ran::from(
                quorate(&[])
                    .args(words)
                    .current_dir(&self.folder)
                    .output()
                    .unwrap(),
            );
            let is_refused = ran.code == Some(2)
                && ["no nodes", "demand"]
                    .iter()
                    .any(|reason| ran.stderr.contains(reason));
            assert!(
                is_refused || matches!(ran.code, Some(0 | 1 | 3)),
                "{words:?}: {}",
                ran.stderr
            );
            (!is_refused).then_some(ran.stdout)
        };
        self.known
            .borrow_mut()
            .entry(words)
            .or_insert_with_key(output)
            .clone()
    }

    fn text(&self, line: &str) -> Option<String> {
        self.run(line.split_whitespace().map(str::to_owned).collect())
    }

    fn json(&self, line: &str) -> Option<Value> {
        Some(serde_json::from_str(&self.text(&format!("{line} --format json"))?).unwrap())
    }

    /// The expected unavailability.
    fn down(&self) -> f64 {
        mean_or(&self.record, || {
            number(&self.record["unavailability"]["estimate"])
        })
    }

    /// The share that a target is about.
    fn judged(&self) -> f64 {
        self.record["load"]["failed_share"]["estimate"]
            .as_f64()
            .unwrap_or_default()
            .max(self.down())
    }

    fn survives(&self) -> Option<bool> {
        Some(self.figures["failures_tolerated"].as_u64()? > 0)
    }

    /// None for a refusal.
    fn check(&self, command: &str) -> Option<()> {
        let service = self.service.as_str();
        let agrees = |found: f64, wanted: f64| {
            assert!(
                (found - wanted).abs() <= 1e-6 * wanted,
                "{command}: {found} for {wanted}"
            )
        };
        let estimate = |value: &Value| number(&value["estimate"]);
        let ask = |options: &str| self.json(&format!("{command} d.toml {options}"));
        match command {
            "run" | "compare" => agrees(
                estimate(&self.figures["downtime_s_per_year"]) / YEAR_S,
                self.down(),
            ),
            "explain" => {
                let found = ask("")?;
                agrees(
                    mean_or(&found, || estimate(&found["downtime_s_per_year"]) / YEAR_S),
                    self.down(),
                );
            }
            "advise" => {
                let found = ask("")?;
                agrees(
                    mean_or(&found, || {
                        60.0 * estimate(&found["baseline"][service]["downtime_minutes_per_year"])
                            / YEAR_S
                    }),
                    self.down(),
                );
            }
            "slo" => {
                let found = &ask("--target 90%")?["services"][service];
                agrees(
                    mean_or(found, || {
                        1.0 - estimate(
                            found
                                .get("request_availability")
                                .unwrap_or(&found["availability"]),
                        )
                    }),
                    self.judged(),
                );
            }
            "gate" => agrees(
                estimate(&ask("--target 90%")?["checks"][0]["value"]),
                self.judged(),
            ),
            "plan" => {
                let found = ask("--target 90%")?;
                let mut designs = found["designs"].as_array().unwrap().iter();
                let current = designs.find(|design| design["set"][0].is_null()).unwrap();
                agrees(estimate(&current["expected_share"]), self.judged());
                if let Some(cost) = self.figures["cost_per_year"].as_f64() {
                    agrees(number(&current["cost_per_year"]), cost);
                }
            }
            "solve-for" => {
                let found = self.json("solve-for nodes d.toml --target 90%")?;
                let set = found["turned"]
                    .as_array()
                    .unwrap()
                    .iter()
                    .filter(|set| set["now"] != set["then"])
                    .map(|set| {
                        format!(
                            " --set {}={}",
                            set["path"].as_str().unwrap(),
                            set["then"].as_str().unwrap()
                        )
                    });
                let run = &self
                    .json(&format!("run d.toml{}", String::from_iter(set)))
                    .unwrap()["services"][service];
                agrees(
                    estimate(&found["unavailability"]),
                    mean_or(run, || estimate(&run["unavailability"])),
                );
            }
            "sweep" => agrees(
                first_row(
                    &self.text("sweep d.toml --set recovery_deadline=1h,61min --format csv")?,
                ),
                self.down(),
            ),
            "study" => {
                self.write("study.toml", "schema = 1\nname = 's'\nscenarios = ['d.toml']\nvary.recovery_deadline = ['1h', '61min']");
                self.text("study study.toml --out studied")?;
                agrees(
                    first_row(
                        &std::fs::read_to_string(self.folder.join("studied/sweep.csv")).unwrap(),
                    ),
                    self.down(),
                );
            }
            "lab" => {
                let text = std::fs::read_to_string(self.folder.join("d.toml")).unwrap();
                let question = serde_json::json!({ "ask": "estimate", "stage": "refined", "subject": { "name": "d", "text": text } });
                let found: Value =
                    serde_json::from_str(&::quorate::lab::request::answer(&question.to_string()))
                        .unwrap();
                agrees(
                    found["services"][0]["downtime_s_per_year"][0]
                        .as_f64()
                        .unwrap_or_default()
                        / YEAR_S,
                    self.down(),
                );
            }
            "report" => {
                self.text("report compared -o page.html")?;
                let page = std::fs::read_to_string(self.folder.join("page.html")).unwrap();
                assert!(page.contains("quorate compare d.toml --set recovery_deadline=1h,61min\""));
            }
            "claims" => {
                assert!(has_number(
                    &self.claim(&format!("unavailability({service}) < 10%"))?,
                    self.down()
                ));
                let survives = self.survives()?;
                assert_eq!(
                    self.claim(&format!("survives({service}, any 1 at once)"))?["verdict"]
                        == "supported",
                    survives
                );
            }
            "explore" => {
                let text = self.text("explore d.toml --lost 1")?;
                assert_eq!(
                    !text.contains("A single node failure can stop"),
                    self.survives()?,
                    "{text}"
                );
            }
            "audit" => {
                let found = ask("")?;
                let findings = found["findings"]
                    .as_array()
                    .unwrap()
                    .iter()
                    .filter(|finding| finding["code"] == "Q9001");
                let is_shared = |finding: String| {
                    finding.contains("shared storage") || finding.contains("the site a ")
                };
                assert_eq!(
                    findings.map(Value::to_string).all(is_shared),
                    self.survives()?
                );
            }
            "load" => {
                let found = ask("")?;
                assert!(has_number(&found, self.figures["utilisation"].as_f64()?));
            }
            "verify" => assert_eq!(ask("")?["agrees"], true),
            // These state no figure of the record.
            "check" | "capacity" => drop(self.text(&format!("{command} d.toml"))?),
            "replay" => {
                self.write(
                    "faults.toml",
                    "name = 'none'\nuntil = '1h'\nfault = [{ at = '1min', do = 'heal' }]",
                );
                assert!(
                    self.text("replay d.toml faults.toml")?
                        .contains("No service went down")
                );
            }
            "backtest" => {
                std::fs::copy(
                    repository(DESIGNS).join("host-outages.csv"),
                    self.folder.join("outages.csv"),
                )
                .unwrap();
                ask("outages.csv --nodes 8 --from 2024-01-01 --to 2025-01-01")?;
            }
            other => assert!(WITHOUT_DESIGN.contains(&other), "`{other}` needs a cell"),
        }
        Some(())
    }

    fn claim(&self, holds: &str) -> Option<Value> {
        let name = holds.replace(|c: char| !c.is_alphanumeric(), "") + ".toml";
        self.write(&name, &format!("schema = 1\nname = 'book'\ndesign.d.scenario = 'd.toml'\nclaim = [{{ id = 'c', text = 'c', holds = '{holds}' }}]"));
        Some(self.json(&format!("claims {name}"))?["claims"][0].clone())
    }

    /// Runs what each summary suggests next. That must not be refused.
    fn follow_suggestions(&self) {
        for command in [
            "check",
            "run",
            "explain",
            "advise",
            "audit",
            "explore",
            "load",
            "slo",
            "plan --target 90%",
            "gate --target 90%",
            "solve-for nodes --target 90%",
        ] {
            let text = self.text(&format!("{command} d.toml")).unwrap_or_default();
            for line in text
                .lines()
                .filter(|line| line.starts_with("Next:    quorate "))
            {
                assert!(self.run(next_command(line)).is_some(), "{command}: {line}");
            }
        }
    }
}

fn mean_or(result: &Value, central: impl Fn() -> f64) -> f64 {
    result["forecast"]["mean"].as_f64().unwrap_or_else(central)
}

fn has_number(value: &Value, wanted: f64) -> bool {
    match value {
        Value::Array(items) => items.iter().any(|item| has_number(item, wanted)),
        Value::Object(items) => items.values().any(|item| has_number(item, wanted)),
        _ => value
            .as_f64()
            .is_some_and(|found| (found - wanted).abs() <= 1e-6 * wanted),
    }
}

/// The expected unavailability in the first row of a sweep.
fn first_row(table: &str) -> f64 {
    let row: BTreeMap<String, String> = csv::Reader::from_reader(table.as_bytes())
        .deserialize()
        .next()
        .unwrap()
        .unwrap();
    row.get("expected_unavailability")
        .unwrap_or(&row["unavailability"])
        .parse()
        .unwrap()
}

fn check_all(name: &str, design: &str) {
    let row = Row::new(name, design);
    for command in ::quorate::cli::Arguments::command().get_subcommands() {
        let may_refuse = name == "managed" || ["load", "capacity"].contains(&command.get_name());
        assert!(
            row.check(command.get_name()).is_some() || may_refuse,
            "{command} refuses"
        );
    }
    row.follow_suggestions();
}

macro_rules! rows {
    ($($name:ident)*) => {$(
        #[test]
        fn $name() {
            check_all(stringify!($name), include_str!(concat!("../../data/agreement/", stringify!($name), ".toml")));
        }
    )*};
}

rows!(plain profile slow tiers vms ceph sites backups managed);

#[test]
fn imported() {
    let file = folder("matrix-import").join("d.toml");
    run_with(
        "import ../clusters/etcd-three --containers machines --profile textbook-99 -o",
        Some(&file),
    );
    check_all("imported", &std::fs::read_to_string(file).unwrap());
}
