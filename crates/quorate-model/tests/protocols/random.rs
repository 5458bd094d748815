//! Seeded random fault scripts for every kind and every pair of values of its main options, which
//! `crates/quorate-model/tests/protocols/KIND/random.toml` lists.
//!
//! A script injects faults, leaves them in place for a while, then heals and starts everything. If the
//! service is still down, an operator applies the recoveries of `models/KIND/operations.toml`.

use crate::support::catalogue::{self, Case};
use crate::support::{Lab, Timeline};
use quorate_core::scenario::Scenario;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};

/// Scripts for each combination of options; `QUORATE_SCRIPTS` gives another number.
const SCRIPTS: u64 = 6;
/// Seconds for which a cluster is left alone, to come to rest or to recover.
const REST_S: f64 = 7200.0;
/// Rounds of operator actions after the healing.
const ROUNDS: usize = 6;

/// Gray failures of a node.
const GRAY: [&str; 10] = [
    "do = 'cut', direction = 'incoming'",
    "do = 'cut', direction = 'outgoing'",
    "do = 'degrade', loss = '30%'",
    "do = 'degrade', loss = '70%'",
    "do = 'degrade', delay = '2s'",
    "do = 'flap', down = '7s', up = '11s'",
    "do = 'disk', state = 'slow', latency = '2s'",
    "do = 'disk', state = 'stalled'",
    "do = 'disk', state = 'full'",
    "do = 'pause', length = '8s', every = '30s'",
];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Designs {
    design: Vec<Design>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Design {
    /// A name in `[cluster]` of `cases.toml`; without it `cluster.toml`.
    cluster: Option<String>,
    /// As `--set PATH=VALUE`.
    #[serde(default)]
    set: Vec<String>,
    /// The service that must return; `work` by default.
    service: Option<String>,
    /// A signal that must come to rest, even while faults last.
    leader: Option<String>,
    /// The values of the main options, by path.
    #[serde(default)]
    options: BTreeMap<String, Vec<String>>,
    /// Settings under which crashes lose no acknowledged write.
    #[serde(default)]
    safe: Vec<Vec<String>>,
}

test_each_kind!(withstands_random_faults);

fn withstands_random_faults(kind: &Case) {
    let scripts =
        std::env::var("QUORATE_SCRIPTS").map_or(SCRIPTS, |n| n.parse().expect("a number"));
    let designs: Designs = toml::from_str(&kind.read("random.toml")).expect("random.toml");
    let mut wrong = Vec::new();
    let (mut seeds, mut gray_seeds) = (0.., 0..);
    for design in &designs.design {
        let text = design.text(kind);
        for options in all_pairs(&design.options) {
            let set = [design.set.clone(), options].concat();
            let cluster = Cluster::new(&text, &set, design);
            let mut some = || Vec::from_iter(seeds.by_ref().take(scripts as usize));
            wrong.extend(
                some()
                    .into_iter()
                    .find_map(|seed| cluster.recovers(cluster.faults(seed, false)).err()),
            );
            for seed in gray_seeds.by_ref().take(scripts.div_ceil(3) as usize) {
                wrong.extend(cluster.recovers(cluster.gray_faults(seed)).err());
                wrong.extend(cluster.ignores_later_gray_faults(seed).err());
            }
            for safe in &design.safe {
                let cluster = Cluster::new(&text, &[&set[..], safe].concat(), design);
                wrong.extend(
                    some()
                        .into_iter()
                        .find_map(|seed| cluster.keeps_writes(seed).err()),
                );
            }
        }
    }
    let count = wrong.len();
    wrong.truncate(3);
    assert!(
        wrong.is_empty(),
        "{count} designs fail\n\n{}",
        wrong.join("\n\n")
    );
}

impl Design {
    fn text(&self, kind: &Case) -> String {
        let Some(name) = &self.cluster else {
            return kind.scenario();
        };
        let cases: toml::Table = toml::from_str(&kind.read("cases.toml")).expect("TOML");
        let own = cases["cluster"].get(name).and_then(toml::Value::as_str);
        own.map_or_else(|| catalogue::cluster(name), str::to_owned)
    }
}

/// Combinations of overrides in which every pair of values occurs, found greedily.
fn all_pairs(options: &BTreeMap<String, Vec<String>>) -> Vec<Vec<String>> {
    let overrides = |(path, values): (&String, &Vec<String>)| {
        Vec::from_iter(values.iter().map(|value| format!("{path}={value}")))
    };
    let options: Vec<Vec<String>> = options.iter().map(overrides).collect();
    let mut open = BTreeSet::new();
    for (place, first) in options.iter().enumerate() {
        for a in first {
            // A value with itself, so that a single option is covered too.
            open.insert((a, a));
            open.extend(options[place + 1..].iter().flatten().map(|b| (a, b)));
        }
    }
    let mut rows = Vec::new();
    while let Some(&(a, b)) = open.first() {
        let mut row: Vec<&String> = Vec::new();
        for values in &options {
            let gain = |value: &&String| {
                let is_open = |other: &&&String| open.contains(&(**other, *value));
                (
                    *value == a || *value == b,
                    row.iter().filter(is_open).count(),
                )
            };
            row.push(values.iter().max_by_key(gain).expect("a value"));
        }
        open.retain(|(a, b)| !(row.contains(a) && row.contains(b)));
        rows.push(row.into_iter().cloned().collect());
    }
    if rows.is_empty() {
        rows.push(Vec::new());
    }
    rows
}

/// A fault script that is being written.
struct Script {
    faults: Vec<String>,
    now: f64,
}

impl Script {
    fn add(&mut self, fault: &str) {
        self.faults
            .push(format!("  {{ at = \"{:.1}s\", {fault} }},\n", self.now));
    }

    fn text(&self) -> String {
        format!(
            "until = \"{:.1}s\"\nfault = [\n{}]\n",
            self.now,
            self.faults.concat()
        )
    }
}

/// A design with one combination of options.
struct Cluster<'a> {
    lab: Lab,
    design: &'a Design,
    set: Vec<String>,
    /// Operator actions; the service `recoveryN` is up while the Nth is called for.
    recoveries: Vec<String>,
}

impl<'a> Cluster<'a> {
    fn new(text: &str, set: &[String], design: &'a Design) -> Self {
        let pairs = Vec::from_iter(
            set.iter()
                .map(|pair| pair.split_once('=').expect("PATH=VALUE")),
        );
        let (conditions, recoveries): (Vec<_>, Vec<_>) =
            recoveries(Lab::with(text, &pairs).scenario())
                .into_iter()
                .unzip();
        let services = conditions.iter().enumerate();
        let services = services.map(|(n, up)| format!("\n[service.recovery{n}]\nup = {up:?}\n"));
        Cluster {
            lab: Lab::with(&(text.to_owned() + &String::from_iter(services)), &pairs),
            design,
            set: set.to_vec(),
            recoveries,
        }
    }

    fn service(&self) -> &str {
        self.design.service.as_deref().unwrap_or("work")
    }

    fn replay(&self, script: &Script) -> Timeline<'_> {
        self.lab.replay(&script.text(), 1).remove(0)
    }

    fn failure(&self, what: &str, script: &Script) -> String {
        let cluster = self.design.cluster.as_deref().unwrap_or("cluster.toml");
        let set = String::from_iter(self.set.iter().map(|pair| format!(" --set '{pair}'")));
        format!("{what}: {cluster}{set}\n{}", script.text())
    }

    /// The leader comes to rest during any faults, and the service returns after them.
    fn recovers(&self, mut script: Script) -> Result<(), String> {
        script.now += REST_S;
        let mut rests = vec![script.now];
        self.repair(&mut script);
        for round in 0..=ROUNDS {
            script.now += REST_S;
            rests.push(script.now);
            let timeline = self.replay(&script);
            if rests
                .iter()
                .any(|end| self.moves_before(&timeline, *end) > 4)
            {
                return Err(self.failure("the leader keeps changing", &script));
            }
            if timeline.service(self.service(), script.now) != "down" {
                return Ok(());
            }
            let is_due =
                |n: &usize| timeline.service(&format!("recovery{n}"), script.now) != "down";
            let due = Vec::from_iter((0..self.recoveries.len()).filter(is_due));
            if round < ROUNDS {
                self.start_all(&mut script);
                due.into_iter()
                    .for_each(|n| script.add(&self.recoveries[n]));
            }
        }
        Err(self.failure("the service does not return", &script))
    }

    /// Changes of the leader in the second half of a period of rest.
    fn moves_before(&self, timeline: &Timeline<'_>, end: f64) -> usize {
        let Some(leader) = &self.design.leader else {
            return 0;
        };
        let mut changes = timeline.changes(leader);
        changes.retain(|(at, nodes)| (end - REST_S / 2.0..end).contains(at) && !nodes.is_empty());
        changes.dedup_by(|a, b| a.1 == b.1);
        changes.len()
    }

    /// Crashes lose no acknowledged write, as long as no operator forces anything.
    fn keeps_writes(&self, seed: u64) -> Result<(), String> {
        let mut script = self.faults(seed, true);
        script.now += REST_S;
        self.repair(&mut script);
        script.now += REST_S;
        if self.replay(&script).losses.is_empty() {
            Ok(())
        } else {
            Err(self.failure("acknowledged writes are lost", &script))
        }
    }

    /// Two to eight faults and partial repairs, from a second to half an hour apart.
    fn faults(&self, seed: u64, only_crashes: bool) -> Script {
        let scenario = self.lab.scenario();
        let mut dice = Xoshiro256PlusPlus::seed_from_u64(seed);
        let mut script = Script {
            faults: Vec::new(),
            now: 60.0,
        };
        let name = |node: usize| &scenario.nodes[node].name;
        let mut undo: Vec<String> = Vec::new();
        for _ in 0..dice.random_range(2..=8) {
            script.now += dice.random_range(0.0..7.5_f64).exp();
            if !undo.is_empty() && dice.random_bool(0.4) {
                script.add(&undo.swap_remove(dice.random_range(0..undo.len())));
                continue;
            }
            let [a, b] = [(); 2].map(|()| name(dice.random_range(0..scenario.nodes.len())));
            let all = Vec::from_iter((0..scenario.nodes.len()).map(name));
            let node = format!("nodes = [{a:?}]");
            let process = scenario.processes.choose(&mut dice).and_then(|process| {
                let node = name(*process.nodes.choose(&mut dice)?);
                Some(format!("nodes = [{node:?}], process = {:?}", process.name))
            });
            let any = process
                .clone()
                .filter(|_| dice.random_bool(0.6))
                .unwrap_or(node.clone());
            let (verb, repair, target) = match (
                dice.random_range(0..if only_crashes { 6 } else { 12 }),
                process,
            ) {
                (0, _) => {
                    // After a power cut the nodes return one by one.
                    script.add(&format!("do = \"power_off\", nodes = {all:?}"));
                    undo.extend(
                        all.iter()
                            .map(|node| format!("do = \"start\", nodes = [{node:?}]")),
                    );
                    continue;
                }
                (1 | 2, Some(process)) => ("kill", "start", process),
                (6 | 7, _) => ("stop", "start", any),
                (8, _) => ("freeze", "thaw", any),
                (9, _) => ("cut", "heal", node),
                (10, _) if a != b => ("cut", "heal", format!("link = [{a:?}, {b:?}]")),
                (11, _) if all.len() > 1 => {
                    let side = if a == b || all.len() == 2 {
                        vec![a]
                    } else {
                        vec![a, b]
                    };
                    script.add(&format!("do = \"partition\", groups = [{side:?}]"));
                    undo.push("do = \"heal\"".to_owned());
                    continue;
                }
                _ => ("power_off", "start", node),
            };
            script.add(&format!("do = {verb:?}, {target}"));
            undo.push(format!("do = {repair:?}, {target}"));
        }
        script
    }

    /// Four gray failures that may overlap, and that end within ten minutes.
    fn gray_faults(&self, seed: u64) -> Script {
        let scenario = self.lab.scenario();
        let mut dice = Xoshiro256PlusPlus::seed_from_u64(seed);
        let mut script = Script {
            faults: Vec::new(),
            now: 60.0,
        };
        for _ in 0..4 {
            script.now += dice.random_range(0.0..6.0_f64).exp();
            let (fault, node) = match scenario.processes.choose(&mut dice) {
                Some(process) if dice.random_bool(0.25) => {
                    let verb = ["crash_loop", "refuse", "expire"][dice.random_range(0..3)];
                    let fault = format!("do = {verb:?}, process = {:?}", process.name);
                    (fault, *process.nodes.choose(&mut dice).expect("a node"))
                }
                _ => (
                    GRAY[dice.random_range(0..GRAY.len())].to_owned(),
                    dice.random_range(0..scenario.nodes.len()),
                ),
            };
            let (node, lasts) = (&scenario.nodes[node].name, dice.random_range(1..600));
            script.add(&format!("{fault}, nodes = {node:?}, lasts = '{lasts}s'"));
        }
        script
    }

    /// A model that is prepared for gray failures behaves as before until one begins.
    fn ignores_later_gray_faults(&self, seed: u64) -> Result<(), String> {
        let outages = |script: &Script| {
            let timeline = self.replay(script);
            ["down", "up"].map(|state| timeline.service_changes(self.service(), state, 0.0))
        };
        let mut script = self.faults(seed, false);
        script.now += 600.0;
        let before = outages(&script);
        for fault in GRAY {
            script.add(&format!(
                "{fault}, nodes = {:?}",
                self.lab.scenario().nodes[0].name
            ));
        }
        if outages(&script) == before {
            Ok(())
        } else {
            Err(self.failure("faults at the end change the timeline", &script))
        }
    }

    /// Heals the network, and resumes and starts every node and process.
    fn repair(&self, script: &mut Script) {
        let scenario = self.lab.scenario();
        let nodes = Vec::from_iter(scenario.nodes.iter().map(|node| &node.name));
        script.add("do = \"heal\"");
        script.add(&format!("do = \"thaw\", nodes = {nodes:?}"));
        self.for_processes("thaw", script);
        self.start_all(script);
    }

    fn start_all(&self, script: &mut Script) {
        let nodes = Vec::from_iter(self.lab.scenario().nodes.iter().map(|node| &node.name));
        script.add(&format!("do = \"start\", nodes = {nodes:?}"));
        script.now += 600.0;
        self.for_processes("start", script);
        script.now += 60.0;
    }

    fn for_processes(&self, verb: &str, script: &mut Script) {
        let scenario = self.lab.scenario();
        for process in &scenario.processes {
            let nodes =
                Vec::from_iter(process.nodes.iter().map(|node| &scenario.nodes[*node].name));
            script.add(&format!(
                "do = {verb:?}, nodes = {nodes:?}, process = {:?}",
                process.name
            ));
        }
    }
}

/// The recoveries of a scenario's protocols: the condition, and the action as a fault.
fn recoveries(scenario: &Scenario) -> Vec<(String, String)> {
    let mut all = Vec::new();
    for protocol in &scenario.protocols {
        let kind = catalogue::cases().find(|case| case.kind == protocol.kind);
        let operations = kind.expect("a kind").data("operations.toml");
        let listed = operations.get("recovery").and_then(toml::Value::as_array);
        for recovery in listed.into_iter().flatten() {
            let text = |key: &str| recovery.get(key).and_then(toml::Value::as_str);
            let when = text("when").expect("when").replace("NAME", &protocol.name);
            let action = text("action").expect("action");
            let fault = format!(
                "do = \"operator\", protocol = {:?}, action = {action:?}",
                protocol.name
            );
            let once = [String::new()];
            let each = text("each").map_or(&once[..], |of| protocol.parameters.names(of));
            all.extend(
                each.iter()
                    .map(|instance| (when.replace("EACH", instance), fault.clone())),
            );
        }
    }
    all
}

#[test]
fn every_pair_of_values_is_tried() {
    let values = |count: usize| Vec::from_iter((0..count).map(|value| value.to_string()));
    let sizes = [("a", 2), ("b", 3), ("c", 2), ("d", 4), ("e", 2)];
    let rows = all_pairs(
        &sizes
            .map(|(path, count)| (path.to_owned(), values(count)))
            .into(),
    );
    let pairs = rows.iter().flat_map(|row| {
        row.iter()
            .flat_map(move |a| row.iter().map(move |b| (a, b)))
    });
    let pairs = BTreeSet::from_iter(pairs.filter(|(a, b)| a < b));
    assert_eq!(pairs.len(), (13 * 13 - (4 + 9 + 4 + 16 + 4)) / 2);
    assert!(rows.len() <= 20, "{} of 96 combinations", rows.len());
}
