//! Whatever configuration files contain, their readers neither panic nor hang, every place is in the
//! file, and a scenario that comes out is sound. Examples of all rules and the clusters of the tests are
//! mangled by a seeded generator; a failure prints the seed and the input.
//!
//! The long run, 60 s for each format: `cargo test --release --test import fuzz_configuration:: -- --ignored`.
//! `QUORATE_FUZZ_SECONDS` sets that time. `QUORATE_FUZZ_READER` selects formats by name, whole clusters as
//! `folder/NAME`, and other inputs of rules as `examples/NAME`; it is a list of prefixes with commas between them.

use crate::pipeline::try_import;
use crate::support::paths::{folder, repository};
use quorate_core::scenario::{NoFiles, read};
use quorate_import::configuration::audit::{self, Rules};
use quorate_import::configuration::formats::{FORMATS, Format, recognise};
use quorate_import::configuration::import;
use quorate_import::configuration::listing::settings;
use quorate_import::configuration::site::{ClusterConfig, File};
use quorate_import::configuration::source::Source;
use quorate_model::protocol::CATALOGUE;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::sync::LazyLock;
use std::time::{Duration, Instant};

/// Pieces that have hurt readers before.
const SPLICES: [&str; 42] = [
    "{",
    "}",
    "(",
    ")",
    "[",
    "]",
    "\"",
    "'",
    "\\",
    "\\\n",
    "#",
    "!",
    ";",
    "=",
    ":",
    ",",
    "\t",
    "\r\n",
    "\u{feff}",
    "\0",
    "\u{e9}\u{4e2d}\u{1f600}",
    "$X",
    "${X:-1}",
    "0",
    "-1",
    "1e400",
    "<",
    "&a",
    "*a",
    "--",
    "{{",
    "}}",
    "{% if x %}",
    "${",
    "<<EOF\n",
    " >> ",
    "[0:99999999]",
    "../",
    "*",
    "\n---\n",
    "\n  ",
    "18446744073709551615",
];

static RULES: LazyLock<Rules> = LazyLock::new(|| Rules::built_in().expect("rules"));

/// SplitMix64: small, and the same on every machine.
struct Dice(u64);

impl Dice {
    fn below(&mut self, n: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let x = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let x = (x ^ (x >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((x ^ (x >> 31)) % n.max(1) as u64) as usize
    }
}

/// Sound texts, with the names of their files.
fn samples() -> Vec<(String, String)> {
    let mut found: Vec<(String, String)> = (RULES.all())
        .filter(|rule| !rule.example.is_empty())
        .map(|rule| (rule.format.clone(), rule.example.clone()))
        .collect();
    let mut folders = vec![repository("tests/data/clusters")];
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(folder).expect("folder") {
            let path = entry.expect("entry").path();
            if path.is_dir() {
                folders.push(path);
            } else {
                let text = std::fs::read_to_string(&path).expect("text");
                found.push((path.to_string_lossy().into_owned(), text));
            }
        }
    }
    found.sort();
    found
}

fn mangle(text: &str, dice: &mut Dice) -> String {
    let mut letters: Vec<char> = text.chars().collect();
    for _ in 0..=dice.below(4) {
        let at = dice.below(letters.len() + 1);
        let length = dice.below(20).min(letters.len() - at);
        match dice.below(5) {
            0 => letters.truncate(at),
            1 => drop(letters.drain(at..at + length)),
            2 => {
                let again: Vec<char> = letters[at..at + length].to_vec();
                letters.splice(at..at, again);
            }
            _ => {
                let splice = SPLICES[dice.below(SPLICES.len())];
                letters.splice(at..at, splice.chars());
            }
        }
    }
    letters.into_iter().collect()
}

/// Reads a text in one format, whatever it looks like, and uses every place.
fn look(format: &'static Format, path: &str, text: &str) -> File {
    let source = Source::new("host", path, text.to_owned());
    let (items, problems) = format.items(&source);
    let root = quorate_import::configuration::item::Item::new("", "", &source, 0..0).with(items);
    for problem in &problems {
        assert!(problem.place.line() >= 1 && problem.place.column() >= 1);
        let _ = problem.place.text();
    }
    let lines = text.matches('\n').count() + 1;
    for setting in settings(&root) {
        assert!((1..=lines).contains(&setting.line), "{setting:?}");
    }
    File {
        format,
        root,
        problems,
    }
}

fn one_case((path, text): &(String, String), only: Option<&'static Format>, dice: &mut Dice) {
    let text = mangle(text, dice);
    let recognised = recognise(path, &text);
    let format = only
        .or(recognised)
        .unwrap_or(FORMATS[dice.below(FORMATS.len())]);
    let done = catch_unwind(AssertUnwindSafe(|| {
        let site = ClusterConfig::new(vec![look(format, path, &text)]);
        let made = import(&site, "x", "textbook-99", CATALOGUE);
        if let Some(scenario) = made.scenario {
            let around = read::ReadContext {
                files: &NoFiles,
                catalogue: CATALOGUE,
                profile: None,
                overrides: &[],
            };
            if let Err(error) = read::scenario("x.toml", &scenario, &around) {
                panic!("{error}\n{scenario}");
            }
        }
        audit::findings(&site, &RULES).expect("rules can be evaluated");
    }));
    assert!(done.is_ok(), "{} cannot read {path}:\n{text}", format.name);
}

#[test]
fn fuzzed_files_do_not_panic_or_give_invalid_scenarios() {
    let samples = samples();
    for seed in 0..3000 {
        let dice = &mut Dice(seed);
        one_case(&samples[dice.below(samples.len())], None, dice);
    }
}

/// The files of each stored cluster, by their paths in it.
fn clusters(samples: &[(String, String)]) -> BTreeMap<&str, Vec<(&str, &str)>> {
    let mut all: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (path, text) in samples {
        let inside = path.split_once("tests/data/clusters/");
        if let Some((name, path)) = inside.and_then(|(_, rest)| rest.split_once('/')) {
            all.entry(name).or_default().push((path, text.as_str()));
        }
    }
    all
}

/// Imports a cluster with some files mangled, which reaches the steps that relate files to each other:
/// includes, Compose projects, scripts and playbooks.
fn one_folder(root: &Path, files: &[(&str, &str)], dice: &mut Dice) {
    let chosen = [dice.below(files.len()), dice.below(2 * files.len())];
    let mut changed = String::new();
    for (index, (path, text)) in files.iter().enumerate() {
        let mut text = (*text).to_owned();
        if chosen.contains(&index) {
            text = mangle(&text, dice);
            changed.push_str(&format!("==> {path}\n{text}\n"));
        }
        // In the example of a rule, a file without a host begins with a slash.
        let path = root.join(path.trim_start_matches('/'));
        std::fs::create_dir_all(path.parent().expect("a folder")).expect("created");
        std::fs::write(path, text).expect("written");
    }
    let done = catch_unwind(|| try_import(root, &[]));
    assert!(done.is_ok(), "cannot import {}:\n{changed}", root.display());
}

#[test]
fn importing_fuzzed_cluster_directories_does_not_panic() {
    for (name, files) in clusters(&samples()) {
        let root = folder(&format!("fuzz-{name}"));
        (0..4).for_each(|seed| one_folder(&root, &files, &mut Dice(seed)));
    }
}

/// Repeats the cases of a selected reader until its time is over; false at the first that fails.
fn survives(reader: &str, case: impl Fn(&mut Dice)) -> bool {
    let selected = std::env::var("QUORATE_FUZZ_READER").unwrap_or_default();
    if !selected.split(',').any(|prefix| reader.starts_with(prefix)) {
        return true;
    }
    let seconds =
        std::env::var("QUORATE_FUZZ_SECONDS").map_or(60.0, |text| text.parse().expect("seconds"));
    let (begun, mut count) = (Instant::now(), 0);
    while begun.elapsed() < Duration::from_secs_f64(seconds) {
        if catch_unwind(AssertUnwindSafe(|| case(&mut Dice(1_000_000 + count)))).is_err() {
            return false;
        }
        count += 1;
    }
    println!("{reader}: {count} cases");
    true
}

#[test]
#[ignore = "60 s for each format"]
fn mangled_files_are_read_for_long() {
    let samples = samples();
    let fails = |format: &&'static Format| {
        let is_own = |(path, text): &&(String, String)| {
            path == format.name
                || recognise(path, text).is_some_and(|recognised| recognised.says == format.says)
        };
        let own = Vec::from_iter(samples.iter().filter(is_own));
        !survives(format.name, |dice| {
            // Mostly its own files, because those of other daemons do not get far.
            let sample = own
                .get(dice.below(own.len()))
                .copied()
                .filter(|_| dice.below(5) > 0);
            one_case(
                sample.unwrap_or(&samples[dice.below(samples.len())]),
                Some(*format),
                dice,
            );
        })
    };
    let failed = Vec::from_iter(FORMATS.into_iter().filter(fails).map(|format| format.says));
    assert!(failed.is_empty(), "{failed:?}");
}

#[test]
#[ignore = "60 s for each cluster"]
fn mangled_clusters_are_imported_for_long() {
    let samples = samples();
    let mut failed = clusters(&samples);
    failed.retain(|name, files| {
        let root = folder(&format!("fuzz-long-{name}"));
        !survives(&format!("folder/{name}"), |dice| {
            one_folder(&root, files, dice)
        })
    });
    assert!(failed.is_empty(), "{:?}", failed.keys());
}

/// Scripts, the fields of manifests and the files of proxies are read only as part of a folder.
#[test]
#[ignore = "60 s for each kind of input"]
fn mangled_examples_are_imported_for_long() {
    let mut failed: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for rule in RULES.all().filter(|rule| rule.example.starts_with("=== ")) {
        if FORMATS.iter().all(|format| format.name != rule.format) {
            failed.entry(&rule.format).or_default().push(&rule.example);
        }
    }
    failed.retain(|name, examples| {
        !survives(&format!("examples/{name}"), |dice| {
            let index = dice.below(examples.len());
            let files = examples[index]
                .split("=== ")
                .filter_map(|part| part.split_once('\n'));
            let root = folder(&format!("fuzz-example-{name}-{index}"));
            one_folder(&root, &Vec::from_iter(files), dice);
        })
    });
    assert!(failed.is_empty(), "{:?}", failed.keys());
}
