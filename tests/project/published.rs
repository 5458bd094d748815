//! Released interfaces stay: flags, JSON keys, items of the library and stored files.
//!
//! `.ci/record-interfaces` extends the lists `tests/data/public-*`. To cover more JSON, add
//! `"COMMAND LINE" = []` to `public-keys.toml` and run it.

mod earlier_models;
mod first_release;
mod new_paths;
mod paths;
mod release_13ca2ad4;
mod stored;

use crate::support::program::{Ran, folder, run};
use clap::{Command, CommandFactory};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// The flags of each command, or the JSON keys of each command line.
type Record = BTreeMap<String, BTreeSet<String>>;

/// Objects whose keys are data: a scenario's names, sentences, or the values of a diagnostic.
const NAMED: [&str; 11] = [
    "services",
    "signals",
    "tallies",
    "start",
    "distance",
    "set",
    "maintenance",
    "alternatives",
    "english",
    "korean",
    "values",
];

fn names(value: &Value, place: &str, found: &mut BTreeSet<String>) {
    match value {
        Value::Object(fields) => {
            let last = place.rsplit('.').next().unwrap_or_default();
            let is_named = NAMED.contains(&last);
            for (key, value) in fields {
                let key = if is_named { "*" } else { key };
                let dot = if place.is_empty() { "" } else { "." };
                let place = format!("{place}{dot}{key}");
                names(value, &place, found);
                found.insert(place);
            }
        }
        Value::Array(items) => items
            .iter()
            .for_each(|item| names(item, &format!("{place}[]"), found)),
        _ => {}
    }
}

fn data(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/data")
        .join(name)
}

fn read_record(file: &str) -> Record {
    toml::from_str(&std::fs::read_to_string(data(file)).expect("a record")).expect("TOML")
}

/// Fails if `found` lacks a recorded name, or has an entry for which nothing is recorded.
fn check_record(file: &str, found: &Record) {
    let mut record = read_record(file);
    if std::env::var_os("QUORATE_RECORD_INTERFACES").is_some() {
        for (entry, names) in found {
            record
                .entry(entry.clone())
                .or_default()
                .extend(names.clone());
        }
        let text = toml::to_string_pretty(&record).expect("TOML");
        std::fs::write(data(file), text).expect("a writable record");
    }
    for entry in found.keys() {
        let is_recorded = record.get(entry).is_some_and(|names| !names.is_empty());
        assert!(is_recorded, "run .ci/record-interfaces for `{entry}`");
    }
    for (entry, names) in &record {
        assert!(found.contains_key(entry), "`{entry}` is gone");
        let gone: Vec<_> = names.difference(&found[entry]).collect();
        assert!(gone.is_empty(), "`{entry}` lacks {gone:#?}");
    }
}

/// The program and all its commands by their full names, such as `quorate study plan`.
fn commands() -> BTreeMap<String, Command> {
    let mut program = quorate::cli::Arguments::command();
    program.build();
    let mut commands = BTreeMap::new();
    let mut pending = vec![("quorate".to_owned(), program)];
    while let Some((name, command)) = pending.pop() {
        for child in command.get_subcommands() {
            if child.get_name() != "help" {
                pending.push((format!("{name} {}", child.get_name()), child.clone()));
            }
        }
        commands.insert(name, command);
    }
    commands
}

/// Long and short flags, with their aliases.
fn flags(command: &Command) -> BTreeSet<String> {
    let mut flags = BTreeSet::new();
    for flag in command.get_arguments() {
        let long = flag.get_all_aliases().into_iter().flatten();
        flags.extend(long.chain(flag.get_long()).map(|name| format!("--{name}")));
        let short = flag.get_all_short_aliases().into_iter().flatten();
        flags.extend(short.chain(flag.get_short()).map(|name| format!("-{name}")));
    }
    flags
}

fn prints_json(command: &Command) -> bool {
    command
        .get_arguments()
        .flat_map(|flag| flag.get_possible_values())
        .any(|value| value.get_name() == "json")
}

/// Runs `quorate ARGUMENTS...`, split at spaces. `$DATA` and `$13CA2AD4` are the folders of the
/// stored files of commits 4abdff47 and 13ca2ad4.
fn run_line(line: &str, out: &Path) -> Ran {
    let line = line.replace("$DATA", stored::DATA);
    let line = line.replace("$13CA2AD4", "tests/data/release-13ca2ad4");
    let out = out.to_str().expect("UTF-8");
    let words = line.split(' ').skip(1);
    let words: Vec<&str> = words
        .map(|word| if word == "$OUT" { out } else { word })
        .collect();
    run(&words)
}

#[test]
fn every_flag_is_still_there() {
    let found = commands()
        .into_iter()
        .map(|(name, command)| (name, flags(&command)));
    check_record("public-flags.toml", &found.collect());
}

#[test]
fn every_json_key_is_still_there() {
    let mut found = Record::new();
    for line in read_record("public-keys.toml").into_keys() {
        let ran = run_line(&line, &folder("public-keys"));
        let json: Value = serde_json::from_str(&ran.stdout)
            .unwrap_or_else(|error| panic!("{line}: {error}: {}", ran.stderr));
        names(&json, "", found.entry(line).or_default());
    }
    check_record("public-keys.toml", &found);

    let commands = commands();
    // The last match is the longest, so a line of `study plan` does not count for `study`.
    let command_of = |line: &String| commands.keys().rfind(|name| line.starts_with(*name));
    let covered: BTreeSet<_> = found.keys().filter_map(command_of).collect();
    for (name, command) in &commands {
        assert!(
            covered.contains(name) || !prints_json(command),
            "public-keys.toml needs a command line for `{name}`"
        );
    }
}
