//! Seeded properties of every template under every realistic profile. The property that safe
//! settings lose no write is in `crates/quorate-model/tests/protocols/lost_writes.rs`.

use super::environment::{PROFILES, minutes, read, simulate, template};
use quorate::model::build;
use quorate::scenario::template::TEMPLATES;
use quorate::scenario::{NoFiles, Scenario};
use quorate_analysis::analysis::assumptions::{Assumed, Basis};
use serde_json::Value;

/// Calls `check` with the text of each template, a profile, and a name for messages.
fn for_each_design(check: impl Fn(&str, &str, &str)) {
    for name in TEMPLATES
        .iter()
        .filter(|template| template.has_nodes())
        .map(|template| template.name)
    {
        let text = template(name, &[]);
        for profile in PROFILES {
            check(&text, profile, &format!("{name} under {profile}"));
        }
    }
}

fn results(text: &str, profile: &str, set: &[(&str, &str)], runs: u64) -> Vec<Value> {
    let mut scenario = read(text, Some(profile), set);
    scenario.counts_data_loss = false;
    simulate(&scenario, &NoFiles, runs)
}

#[test]
fn an_unused_process_changes_nothing() {
    for_each_design(|text, profile, what| {
        // Beside VMs, a process must say where it runs.
        let on = if text.contains("\nhosts = ") {
            "on = 'pve'"
        } else {
            ""
        };
        let more = format!("{text}\n[process.exporter]\nstart = '80s'\n{on}\n");
        let [before, after] = [text, &more].map(|source| results(source, profile, &[], 2));
        for (before, after) in before.iter().zip(&after) {
            for key in ["unavailability", "outages_per_year", "root_causes"] {
                assert_eq!(before[key], after[key], "{key} of {what}");
            }
        }
        let warnings = read(&more, Some(profile), &[]).diagnostics;
        assert!(warnings[0].is("design-process-unused"), "{what}");
    });
}

const RISKS: [&str; 7] = [
    "[[component]]\nname = 'building'\nkind = 'site'\nmtbf = '200y'\nmttr = '8h'",
    "[maintenance.certificates]\nevery = '3y'\ndo = 'restart'\npause = '10min'",
    "[[component]]\nname = 'pdu'\nkind = 'power'\nmtbf = '200y'\nmttr = '1h'\nreplaces = false",
    "[[shock]]\nname = 'flood'\nevery = '200y'\nhits = '50%'\nreplaces = false",
    "[[partition]]\nname = 'split'\nevery = '200y'\nlasts = '1min'\nsplit = 'halves'\nreplaces = false",
    "[human_error.slip]\nprobability = '0.01%'\nhits = 'same'\nreplaces = false",
    "[gray_failure.gc]\ndo = 'pause'\nmtbf = '200y'\nlength = '1s'\nreplaces = false",
];

#[test]
fn an_added_risk_removes_no_cause_and_does_not_lower_the_downtime() {
    for_each_design(|text, profile, what| {
        let assumed = |text: &str| {
            let all = Assumed::of(&read(text, Some(profile), &[]), Basis::Central).assumptions;
            let has_rate = |key: &str| ["mtbf_s", "every_s", "probability"].contains(&key);
            Vec::from_iter(
                (all.into_iter()).filter(|entry| entry.values.keys().any(|k| has_rate(k))),
            )
        };
        let more = format!("{text}\n{}\n", RISKS.join("\n"));
        let after = assumed(&more);
        // The rate of restores follows from the other rates.
        for cause in (assumed(text).into_iter()).filter(|entry| !entry.is("assumed-restores")) {
            assert!(after.contains(&cause), "{what} loses {cause:?}");
        }
        let [before, after] = [text, &more].map(|source| results(source, profile, &[], 3));
        for (before, after) in before.iter().zip(&after) {
            // The same random numbers give both nearly the same outages.
            let [before, after] = [before, after].map(minutes);
            assert!(after > 0.8 * before, "{what}: {before} falls to {after}");
        }
    });
}

/// The names of the signals that the services read, or the protocols and signals behind them.
fn read_signals(scenario: &Scenario) -> Vec<String> {
    let model = build::model::<1>(scenario, &NoFiles).expect("a model");
    let mut read = Vec::new();
    for (index, service) in model.services().iter().enumerate() {
        service.signals(&mut read);
        let automata = model.automata().enumerate();
        let behind = automata.filter(|(place, _)| model.read_by(index) >> place & 1 == 1);
        for (_, automaton) in behind {
            if scenario
                .protocols
                .iter()
                .any(|p| p.name == automaton.name())
            {
                read.extend(automaton.reads());
            }
        }
    }
    let names = read.into_iter().map(|id| model.registry().set_info(id));
    names.map(|info| info.name.clone()).collect()
}

#[test]
fn each_assumed_cause_reaches_a_service_or_is_listed_as_not_applying() {
    for_each_design(|text, profile, what| {
        let scenario = read(text, Some(profile), &[]);
        let assumed = Assumed::of(&scenario, Basis::Central).assumptions;
        let signals = read_signals(&scenario);
        let codes = [
            "process",
            "process-monitored",
            "process-without-restart",
            "hangs",
        ];
        let is_of_software = |code: &str| {
            codes
                .iter()
                .any(|suffix| code == format!("assumed-{suffix}"))
        };
        for entry in assumed.iter().filter(|entry| is_of_software(&entry.code)) {
            let signal = format!("proc.{}", entry.values["name"].as_str().expect("a name"));
            assert!(
                signals.contains(&signal),
                "nothing in {what} reads {signal}"
            );
        }
        let skipped = assumed
            .iter()
            .find(|entry| entry.is("assumed-not-applying"));
        for section in ["deploys", "upgrades"] {
            let task = scenario
                .maintenances
                .iter()
                .find(|task| task.name == section);
            let is_skipped = skipped.is_some_and(|entry| {
                (entry.values["sections"].as_array().expect("a list")).contains(&section.into())
            });
            assert_ne!(task.is_some(), is_skipped, "{section} of {what}");
            for process in task.iter().flat_map(|task| &task.processes) {
                assert!(signals.contains(&format!("proc.{process}")), "{what}");
            }
        }
    });
}

#[test]
fn no_design_stays_down_while_an_operator_is_on_call() {
    // Frequent faults, and no planned work whose restarts would end an outage by chance.
    let set = [
        ("environment.crashes.mtbf", "60d"),
        ("environment.hangs.mtbf", "60d"),
        ("environment.partitions.mtbf", "60d"),
        ("environment.patching", "false"),
        ("environment.deploys.every", "300d"),
        ("environment.deploys.bad.probability", "50%"),
        ("environment.upgrades.every", "300d"),
        ("environment.upgrades.bad.probability", "50%"),
    ];
    for_each_design(|text, profile, what| {
        let mut scenario = read(text, Some(profile), &set);
        (scenario.traces_causes, scenario.counts_data_loss) = (false, false);
        let hour = quorate::automaton::Distribution::Deterministic { value: 3600.0 };
        (scenario.nodes.iter_mut()).for_each(|node| node.repair = hour.clone());
        for service in simulate(&scenario, &NoFiles, 2) {
            let longest_days = service["outage_s"]["max"].as_f64().expect("outages") / 86_400.0;
            assert!(longest_days < 4.0, "{what}: {longest_days} days");
        }
    });
}
