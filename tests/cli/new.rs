//! `quorate new`, started in an empty folder.

mod environment;
mod equal_causes;
mod gray;
mod properties;
mod stacks;

use std::path::{Path, PathBuf};
use std::process::{Command, Output};

fn empty_folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).expect("a folder");
    folder
}

fn quorate(folder: &Path, arguments: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_quorate"))
        .args(arguments)
        .current_dir(folder)
        .output()
        .expect("it starts")
}

fn succeeds(folder: &Path, arguments: &[&str]) -> String {
    let output = quorate(folder, arguments);
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{arguments:?}: {errors}");
    String::from_utf8(output.stdout).expect("text")
}

#[test]
fn every_template_runs_at_once() {
    let folder = empty_folder("new-templates");
    let list = succeeds(&folder, &["new", "--list"]);
    let templates = list
        .lines()
        .skip(1)
        .take_while(|line| line.starts_with("  "));
    let mut count = 0;
    for template in templates
        .filter_map(|line| line.split_whitespace().next())
        .filter(|name| *name != "managed")
    {
        succeeds(
            &folder,
            &["new", template, "--profile=none", "--fails-every", "90d"],
        );
        let file = format!("{template}.toml");
        let text = std::fs::read_to_string(folder.join(&file)).expect("written");
        let (top, _) = text.split_once("[[node]]").expect("machines");
        assert!(top.contains("\nages = \"mixed\""), "{text}");
        let run = ["run", &file, "--replications", "3", "--format", "json"];
        assert!(succeeds(&folder, &run).contains("outages_per_year"));
        count += 1;
    }
    assert_eq!(count, 19);
}

#[test]
fn new_accepts_an_availability_in_place_of_mtbf() {
    let folder = empty_folder("new-availability");
    let exact = ["--nodes", "1", "--availability", "99", "--repair", "10h"];
    succeeds(
        &folder,
        &[&["new", "server", "--profile=none"], &exact[..]].concat(),
    );
    let text = std::fs::read_to_string(folder.join("server.toml")).expect("written");
    assert!(text.contains("\navailability = \"99%\""), "{text}");
    let bare = text
        .replace("boot = \"60s\"", "")
        .replace("proc.nginx", "node.up");
    std::fs::write(folder.join("server.toml"), bare).expect("written");
    let solved = ["run", "server.toml", "--engine", "solve", "--format=json"];
    let result: serde_json::Value =
        serde_json::from_str(&succeeds(&folder, &solved)).expect("JSON");
    let availability = result["services"]["web"]["availability"]["estimate"].as_f64();
    assert!((availability.expect("a number") - 0.99).abs() < 5e-5);
}

#[test]
fn a_profile_path_option_is_relative_to_the_working_directory() {
    let folder = empty_folder("new-typed");
    let design = folder.join("design");
    std::fs::create_dir(&design).expect("a folder");
    succeeds(
        &folder,
        &["new", "server", "--profile=none", "-o", "design/web.toml"],
    );
    let text = std::fs::read_to_string(design.join("web.toml")).expect("written");
    let text = text.replace("mtbf = ", "#").replace("mttr = ", "#");
    std::fs::write(design.join("web.toml"), text).expect("written");
    let profile =
        |mean: &str| format!("name = \"p\"\n[node]\nfailure = \"{mean}\"\nrepair = \"1h\"\n");
    std::fs::write(design.join("p.toml"), profile("10h")).expect("written");
    std::fs::write(folder.join("p.toml"), profile("7y")).expect("written");
    let checked = [
        "check",
        "design/web.toml",
        "--profile",
        "p.toml",
        "--parameters",
    ];
    let used = succeeds(&folder, &checked);
    assert!(used.contains("\"7y\""), "{used}");
    let run = [
        "run",
        "design/web.toml",
        "--profile",
        "p.toml",
        "--replications",
        "3",
    ];
    let table = succeeds(&folder, &[&run[..], &["--format", "json"]].concat());
    let found: serde_json::Value = serde_json::from_str(&table).expect("JSON");
    let outages = &found["services"]["web"]["outages_per_year"]["estimate"];
    // Once in seven years and some crashes, and not every eleven hours.
    assert!(outages.as_f64().expect("a number") < 20.0, "{outages}");
}

#[test]
fn new_refuses_existing_files_and_invalid_requests_with_a_reason() {
    let folder = empty_folder("new-twice");
    succeeds(&folder, &["new", "pair"]);
    for (arguments, says) in [
        (vec!["new", "pair"], "pair.toml already exists"),
        (
            vec!["new", "pacemaker-drbd", "--nodes", "9"],
            "needs 2 to 8 nodes, not 9",
        ),
        (
            vec!["new", "galera", "--sites", "4"],
            "3 nodes cannot be spread over 4 sites",
        ),
        (vec!["new", "galerra"], "galera"),
        (
            vec!["new", "full-copy/4-node", "--nodes", "5"],
            "copied unchanged",
        ),
    ] {
        let output = quorate(&folder, &arguments);
        let errors = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(2), "{errors}");
        assert!(errors.contains(says), "{errors}");
    }
}

#[test]
fn shipped_designs_resolve_from_any_working_directory() {
    let folder = empty_folder("new-shipped");
    // A file of that name in the working folder is another one.
    std::fs::write(folder.join("4-node.toml"), "nonsense").expect("a file");
    let shipped = succeeds(
        &folder,
        &["check", "@full-copy/4-node-repaired", "--details"],
    );
    succeeds(
        &folder,
        &["new", "full-copy/4-node-repaired", "-o", "mine.toml"],
    );
    assert_eq!(
        succeeds(&folder, &["check", "mine.toml", "--details"]),
        shipped
    );
    let unknown = quorate(&folder, &["check", "@full-copy/5-node"]);
    assert!(String::from_utf8_lossy(&unknown.stderr).contains("quorate new --list"));
}

#[test]
fn mtbf_and_mttr_work_as_flags_keys_and_solve_for_variables() {
    let folder = empty_folder("new-mtbf");
    let new = |flags: [&str; 2]| {
        let line = [
            "new",
            "server",
            "--profile=none",
            flags[0],
            "30d",
            flags[1],
            "2h",
            "-o",
            "-",
        ];
        succeeds(&folder, &line)
    };
    let text = new(["--mtbf", "--mttr"]);
    assert_eq!(text, new(["--fails-every", "--repair"]));
    assert!(text.contains("\nmtbf = \"30d\"") && text.contains("\nmttr = \"2h\""));
    std::fs::write(folder.join("s.toml"), text).expect("written");
    let solved = |name: &str| {
        let options = ["--target=99.9%", "--replications=4", "--format=json"];
        let line = [&["solve-for", name, "s.toml"], &options[..]].concat();
        let mut result: serde_json::Value =
            serde_json::from_str(&succeeds(&folder, &line)).expect("JSON");
        let fields = result.as_object_mut().expect("an object");
        fields.retain(|key, value| key != "settings" && value != name);
        result
    };
    assert_eq!(solved("mttr"), solved("repair"));
    assert_eq!(solved("node.server.mtbf"), solved("node.server.failure"));
}

#[test]
fn the_list_has_one_line_for_each_family_and_leads_to_every_design() {
    let folder = empty_folder("new-families");
    let list = succeeds(&folder, &["new", "--list"]);
    let (_, families) = list.split_once("Shipped designs").expect("a heading");
    let mut designs = Vec::new();
    for line in families.lines().filter(|line| line.starts_with("  ")) {
        let family = line.split_whitespace().next().expect("a name");
        let members = succeeds(&folder, &["new", "--list", family]);
        designs.extend(
            members
                .lines()
                .filter(|line| !line.starts_with(' '))
                .map(str::to_owned),
        );
    }
    assert_eq!(designs, quorate::scenario::library::shipped_names());
}

#[test]
#[ignore = "long: many simulations"]
fn a_forecast_from_few_runs_is_the_same_on_any_number_of_threads() {
    let folder = empty_folder("new-few-runs");
    succeeds(&folder, &["new", "galera"]);
    let [serial, parallel] = ["--threads=1", "--threads=3"].map(|threads| {
        let designs = ["compare", "galera.toml", "@full-copy/3-node"];
        succeeds(
            &folder,
            &[designs, ["--replications=4", "--format=json", threads]].concat(),
        )
    });
    assert!(serial.contains("mean_interval"));
    assert!(serial == parallel);
}
