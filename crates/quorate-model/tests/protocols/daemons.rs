//! What the real daemons do where a model once did something else, and the options that decide how
//! real clusters behave: each with a small cluster, faults, and what must come of them, with the
//! option and without it. Each system has them in `crates/quorate-model/tests/protocols/KIND/cases.toml`.

use crate::support::catalogue;
use crate::support::{Lab, Timeline};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::path::Path;

#[derive(Deserialize)]
struct Table {
    /// Small clusters by name.
    cluster: BTreeMap<String, String>,
    case: Vec<Case>,
    /// The questions that have no meaning for this system, each with the reason.
    #[serde(default)]
    inapplicable: BTreeMap<Question, String>,
}

/// Mistakes that models tend to make. Every kind has a case for each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Question {
    /// Does a decision take effect without reaching those who must act on it?
    UnheardDecision,
    /// Is a one-time decision modelled as a standing condition?
    OneTimeDecision,
    /// Is a graceful shutdown treated as a crash?
    OrderlyStop,
    /// What happens at a cold start with some members missing?
    ColdStart,
    /// What happens to a member that returns after a long absence?
    LongAbsence,
    /// What happens when retries run out?
    RetriesExhausted,
    /// Does a preset inherit a rule that its system lacks? Asked of each preset.
    Preset,
}

const OF_EVERY_KIND: [Question; 6] = [
    Question::UnheardDecision,
    Question::OneTimeDecision,
    Question::OrderlyStop,
    Question::ColdStart,
    Question::LongAbsence,
    Question::RetriesExhausted,
];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    what: String,
    /// Where the daemon says so.
    source: String,
    /// The questions that it answers.
    #[serde(default)]
    checks: Vec<Question>,
    cluster: String,
    /// As `--set PATH=VALUE`.
    #[serde(default)]
    set: Vec<String>,
    faults: String,
    until: String,
    then: Vec<Expected>,
    /// The same without what is set.
    #[serde(default)]
    without: Vec<Expected>,
}

/// What must be true in nearly all replications.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Expected {
    /// Seconds; or the whole time.
    at: Option<f64>,
    signal: Option<String>,
    service: Option<String>,
    /// The members of the signal, or the condition of the service.
    is: Option<String>,
    /// Seconds that the service is down in all, on average.
    down: Option<[f64; 2]>,
    /// Seconds of acknowledged writes that are lost, in every replication.
    lost: Option<[f64; 2]>,
    /// In which share of the replications.
    share: Option<[f64; 2]>,
}

const REPLICATIONS: u64 = 40;

impl Expected {
    fn check(&self, what: &str, runs: &[Timeline<'_>], until: f64) -> Result<(), String> {
        if let Some([least, most]) = self.lost {
            let mut all = runs.iter().map(|run| run.losses.iter().sum::<f64>());
            return match all.find(|lost| !(least..=most).contains(lost)) {
                Some(lost) => Err(format!("{what}: {lost} s are lost, not {least} to {most}")),
                None => Ok(()),
            };
        }
        if let (Some(service), Some([least, most])) = (&self.service, self.down) {
            let down = |run: &Timeline<'_>| -> f64 {
                let mut changes: Vec<(f64, bool)> = ["up", "degraded", "read_only", "down"]
                    .iter()
                    .flat_map(|now| {
                        let times = run.service_changes(service, now, 0.0).into_iter();
                        times.map(move |at| (at, *now == "down"))
                    })
                    .collect();
                changes.sort_by(|a, b| a.0.total_cmp(&b.0));
                changes.push((until, false));
                changes
                    .windows(2)
                    .filter(|pair| pair[0].1)
                    .map(|pair| pair[1].0 - pair[0].0)
                    .sum()
            };
            let mean = runs.iter().map(down).sum::<f64>() / runs.len() as f64;
            return if (least..=most).contains(&mean) {
                Ok(())
            } else {
                Err(format!(
                    "{what}: {service} is down for {mean:.1} s, not {least} to {most}"
                ))
            };
        }
        let at = self.at.expect("a time");
        let wanted = self.is.as_deref().expect("a value");
        let found = |run: &Timeline<'_>| match (&self.signal, &self.service) {
            (Some(signal), _) => run.members(signal, at).join(" "),
            (_, Some(service)) => run.service(service, at),
            _ => panic!("{what}: a signal or a service"),
        };
        let all: Vec<String> = runs.iter().map(found).collect();
        let share = all.iter().filter(|found| *found == wanted).count() as f64 / all.len() as f64;
        let [least, most] = self.share.unwrap_or([0.9, 1.0]);
        if (least..=most).contains(&share) {
            Ok(())
        } else {
            Err(format!(
                "{what}: `{wanted}` at {at} s in {share:.2} of the replications; others: {:?}",
                all.iter().find(|found| *found != wanted)
            ))
        }
    }
}

test_each_kind!(behaves_like_its_daemon);

fn behaves_like_its_daemon(kind: &catalogue::Case) {
    let (path, text) = (kind.path("cases.toml"), kind.read("cases.toml"));
    let mut wrong = check(&path, &text);
    wrong.extend(unanswered(kind, &read(&path, &text)));
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn cases_of_systems_without_their_own_protocol_pass() {
    let is_kind = |path: &Path| catalogue::cases().any(|kind| kind.path("cases.toml") == path);
    let mut tables = catalogue::case_tables();
    tables.retain(|(path, _)| !is_kind(path));
    assert!(!tables.is_empty());
    let wrong: Vec<String> = tables
        .iter()
        .flat_map(|(path, text)| check(path, text))
        .collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// The questions for which a kind has no case.
fn unanswered(kind: &catalogue::Case, table: &Table) -> Vec<String> {
    let cases = |question| (table.case.iter()).filter(move |case| case.checks.contains(&question));
    let is_open = |question: &Question| {
        cases(*question).next().is_none() && !table.inapplicable.contains_key(question)
    };
    let of_kind = OF_EVERY_KIND.into_iter().filter(is_open);
    let is_tried = |preset: &str| {
        cases(Question::Preset).any(|case| {
            let is_written = table.cluster[&case.cluster].contains(&format!("kind = \"{preset}\""));
            let is_set = |pair: &String| pair.replace('"', "").ends_with(&format!("kind={preset}"));
            is_written || case.set.iter().any(is_set)
        })
    };
    let of_presets = kind
        .presets()
        .into_iter()
        .filter(|preset| !is_tried(preset));
    (of_kind.map(|question| format!("no case checks {question:?}")))
        .chain(of_presets.map(|preset| format!("no case checks the preset {preset}")))
        .collect()
}

#[test]
fn every_case_has_a_source_and_an_expectation() {
    let mut count = 0;
    for (path, text) in catalogue::case_tables() {
        for case in read(&path, &text).case {
            assert!(!case.source.is_empty(), "{}", case.what);
            assert!(!case.then.is_empty(), "{}", case.what);
            count += 1;
        }
    }
    assert!(count >= 155, "only {count} cases were found");
}

fn read(path: &Path, text: &str) -> Table {
    toml::from_str(text).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// The expectations of one table that are not met.
fn check(path: &Path, text: &str) -> Vec<String> {
    let table = read(path, text);
    let mut wrong = Vec::new();
    for case in &table.case {
        let text = &table
            .cluster
            .get(&case.cluster)
            .unwrap_or_else(|| panic!("{}", case.cluster));
        let script = format!("until = \"{}\"\n{}", case.until, case.faults);
        let until = quorate_core::scenario::units::duration_s(&case.until).expect("a time");
        let set: Vec<(&str, &str)> = (case.set.iter())
            .map(|pair| pair.split_once('=').expect("PATH=VALUE"))
            .collect();
        let sides = [
            (&set[..], &case.then, ""),
            (&[][..], &case.without, " (without)"),
        ];
        for (set, expected, side) in sides.into_iter().filter(|side| !side.1.is_empty()) {
            let lab = Lab::with(text, set);
            let runs = lab.replay(&script, REPLICATIONS);
            let what = format!("{}: {}{side}", path.display(), case.what);
            let checked = expected
                .iter()
                .map(|expectation| expectation.check(&what, &runs, until));
            wrong.extend(checked.filter_map(Result::err));
        }
    }
    wrong
}
