//! Validates the audit rules that predict an outage against the model.
//!
//! A file of `tests/data/rule-replays` has sound clusters, fault scripts, and a `[case.CODE]` for each
//! rule (`CODE-NAME` for a further one). `mistake` and `fix` replace texts in the cluster; an empty
//! text appends. Only the mistake has the finding, and it `shows` in the replay of `service`.
//! `[not_shown]` says why the model cannot show a rule.

use super::fixtures::case_of;
use crate::support::paths::repository;
use crate::support::program::{folder, succeeds};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct File {
    cluster: BTreeMap<String, String>,
    faults: BTreeMap<String, String>,
    case: BTreeMap<String, Case>,
    not_shown: BTreeMap<String, String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    cluster: String,
    #[serde(default)]
    mistake: Vec<[String; 2]>,
    #[serde(default)]
    fix: Vec<[String; 2]>,
    faults: String,
    service: String,
    shows: Harm,
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Harm {
    StaysDown,
    /// By a fifth, and by a second.
    Longer,
    MoreOutages,
    SplitBrain,
}

#[derive(Debug, Default)]
struct Outcome {
    is_reported: bool,
    ends_down: bool,
    down_s: f64,
    outages: usize,
    has_split_brain: bool,
}

fn files() -> Vec<File> {
    let entries = std::fs::read_dir(repository("tests/data/rule-replays")).expect("a folder");
    let texts = entries.map(|entry| std::fs::read_to_string(entry.expect("a file").path()));
    texts
        .map(|text| toml::from_str(&text.expect("a text")).expect("cases"))
        .collect()
}

fn code(name: &str) -> &str {
    name.split('-').next().expect("a code")
}

fn edited(cluster: &str, replacements: &[[String; 2]]) -> String {
    replacements
        .iter()
        .fold(cluster.to_owned(), |text, [old, new]| {
            assert!(text.contains(old), "the cluster has no {old:?}");
            if old.is_empty() {
                text + new
            } else {
                text.replace(old, new)
            }
        })
}

/// `options` are further options of `quorate replay`.
fn replay(name: &str, cluster: &str, faults: &str, service: &str, options: &[&str]) -> Outcome {
    let imported = case_of(name, cluster);
    let place = folder(&format!("replay-{name}"));
    let [scenario, script] =
        [("scenario.toml", imported.text()), ("faults.toml", faults)].map(|(file, text)| {
            std::fs::write(place.join(file), text).expect("written");
            place.join(file).to_string_lossy().into_owned()
        });
    let json = succeeds(&[&["replay", &scenario, &script, "--format", "json"], options].concat());
    let json: Value = serde_json::from_str(&json).expect("JSON");
    let mut events = json["events"].as_array().into_iter().flatten();
    let mut outcome = Outcome {
        is_reported: imported.findings().contains(&code(name)),
        has_split_brain: events.any(|event| event["kind"] == "split_brain"),
        ..Outcome::default()
    };
    let states = json["services"][service].as_array().expect("the service");
    let ends = states
        .iter()
        .skip(1)
        .map(|next| &next["t_s"])
        .chain([&json["until_s"]]);
    for (state, end) in states.iter().zip(ends) {
        let is_down = state["state"] != "up";
        if is_down {
            outcome.down_s +=
                end.as_f64().expect("a time") - state["t_s"].as_f64().expect("a time");
            outcome.outages += usize::from(!outcome.ends_down);
        }
        outcome.ends_down = is_down;
    }
    outcome
}

#[test]
#[ignore = "imports and replays 500 clusters"]
fn the_model_shows_what_each_rule_predicts() {
    let mut wrong = Vec::new();
    for file in files() {
        for (name, case) in &file.case {
            let [bad, good] =
                [("mistake", &case.mistake), ("fix", &case.fix)].map(|(side, edits)| {
                    let cluster = edited(&file.cluster[&case.cluster], edits);
                    replay(
                        &format!("{name}-{side}"),
                        &cluster,
                        &file.faults[&case.faults],
                        &case.service,
                        &[],
                    )
                });
            let is_shown = match case.shows {
                Harm::StaysDown => bad.ends_down && !good.ends_down,
                Harm::Longer => bad.down_s >= (1.2 * good.down_s).max(good.down_s + 1.0),
                Harm::MoreOutages => bad.outages > good.outages,
                Harm::SplitBrain => bad.has_split_brain && !good.has_split_brain,
            };
            if !is_shown || !bad.is_reported || good.is_reported {
                wrong.push(format!("{name}: {bad:?}, and with the fix {good:?}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// The cases of these rules use faults that close connections. A power loss closes none, so the
/// clients also wait for their own read timeout, which `import` assumes to be 30 s.
#[test]
fn after_a_power_loss_faster_detection_helps_only_clients_with_a_short_read_timeout() {
    let files = files();
    for (code, power_loss) in [("Q0413", "r1-fails"), ("Q3051", "pg1-fails")] {
        let file = files
            .iter()
            .find(|file| file.case.contains_key(code))
            .expect(code);
        let (case, faults) = (&file.case[code], &file.faults[power_loss]);
        let saved_s = |read_timeout: &str| {
            let options = ["--set", &format!("clients.read_timeout={read_timeout}")];
            let [bad, good] =
                [("mistake", &case.mistake), ("fix", &case.fix)].map(|(side, edits)| {
                    let cluster = edited(&file.cluster[&case.cluster], edits);
                    let name = format!("{code}-{side}-{read_timeout}");
                    replay(&name, &cluster, faults, &case.service, &options).down_s
                });
            bad - good
        };
        assert!(saved_s("2s") > 5.0, "{code}");
        assert!(saved_s("30s").abs() < 1.0, "{code}");
    }
}

#[test]
fn every_rule_with_a_fault_script_or_a_simulated_fix_is_replayed_or_has_a_reason() {
    let files = files();
    let names = files
        .iter()
        .flat_map(|file| file.case.keys().chain(file.not_shown.keys()));
    let listed = Vec::from_iter(names.map(|name| code(name)));
    let rules = quorate::configuration::audit::Rules::built_in().expect("rules");
    let unknown = Vec::from_iter(listed.iter().filter(|code| rules.evidence(code).is_none()));
    assert!(unknown.is_empty(), "no such rules: {unknown:?}");
    let simulated = rules
        .all()
        .filter(|rule| rule.shows.is_some() || rule.mended_by.is_some());
    let lacking = Vec::from_iter(
        simulated
            .map(|rule| rule.code.as_str())
            .filter(|code| !listed.contains(code)),
    );
    assert!(lacking.is_empty(), "{lacking:?}");
}
