//! Checks through the commands that designs keep their meaning and that no input is ignored.

mod backups;
mod dependencies;
mod designs;
mod destroyed_copies;
mod diagnostics;
mod honesty;
#[path = "../support/paths.rs"]
mod paths;
#[path = "../support/program.rs"]
mod program;
mod properties;
mod resize;
mod unused;
mod vms;
mod zones;

use program::{Ran, unwrapped, with_input};
use serde_json::Value;

/// Runs a command on a scenario that comes through the pipe.
fn ask(command: &str, scenario: &str, more: &[&str]) -> Ran {
    with_input(&[&[command, "-"], more].concat(), scenario)
}

/// The JSON result of a command that must succeed.
#[track_caller]
fn json(command: &str, scenario: &str, more: &[&str]) -> Value {
    let ran = ask(command, scenario, &[more, &["--format", "json"]].concat());
    assert_eq!(ran.code, Some(0), "{more:?}: {}\n{scenario}", ran.stderr);
    serde_json::from_str(&ran.stdout).expect("JSON")
}

/// The scenario of a template without a profile, with options of `quorate new`.
fn template(name: &str, options: &[&str]) -> String {
    program::succeeds(&[&["new", name, "--profile=none", "-o", "-"], options].concat())
}

/// A template of three nodes that lists them in site components, as earlier releases wrote it.
fn in_listed_sites(name: &str, group: &str, sites: &[&[usize]]) -> String {
    let site = |(number, members): (usize, &&[usize])| {
        let nodes = Vec::from_iter(members.iter().map(|member| format!("{group}{member}")));
        format!(
            "\n[[component]]\nname = 'site{number}'\nkind = 'site'\nnodes = {nodes:?}\n\
             mtbf = '5y'\nmttr = '4h'\n"
        )
    };
    template(name, &["--nodes=3"]) + &String::from_iter((1..).zip(sites).map(site))
}
