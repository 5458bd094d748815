//! What the real daemons refuse is said in their words, and nothing that comes with the program needs
//! to be told.

use crate::support::cases;
use crate::support::program;
use crate::support::program::{run, succeeds};
use quorate::scenario::refused;

#[test]
fn no_shipped_scenario_has_a_refused_value() {
    for path in cases::shipped("scenarios") {
        let (scenario, _) = cases::load(&path, &[]);
        let found = refused::all(&scenario);
        assert!(found.is_empty(), "{path}: {}", found[0]);
    }
}

#[test]
fn a_refused_value_is_a_warning_and_with_strict_an_error() {
    let set = [
        "@full-copy/3-node",
        "--set",
        "galera.evs.suspect_timeout=2s",
    ];
    let warned = run(&[&["check"], &set[..]].concat());
    assert_eq!(warned.code, Some(0), "{}", warned.stderr);
    let words = "galera.evs.keepalive_period = 1s is more than suspect_timeout / 3 = 667ms: MariaDB does not \
                 start again";
    assert!(warned.stderr.contains(words), "{}", warned.stderr);
    let strict = run(&[&["check", "--strict"], &set[..]].concat());
    assert_eq!(strict.code, Some(2));
    assert!(
        strict.stderr.contains("does not start again"),
        "{}",
        strict.stderr
    );
    let both = [&set[..], &["--set", "galera.evs.keepalive_period=500ms"]].concat();
    succeeds(&[&["check", "--strict"], &both[..]].concat());
}

#[test]
fn a_release_changes_defaults_but_not_explicit_settings() {
    let printed = |set: &[&str]| {
        let ask = ["check", "@full-copy/4-node", "--parameters"];
        succeeds(&[&ask[..], set].concat())
    };
    let line = |text: &str, name: &str| {
        let found = text.lines().find(|line| line.contains(name));
        found
            .unwrap_or_else(|| panic!("no {name} in {text}"))
            .to_owned()
    };
    let old = printed(&[]);
    let new = printed(&["--set", "keepalived.release=2.3.3"]);
    assert!(line(&old, "track_script.overlap").contains("run"));
    assert!(line(&new, "track_script.overlap").contains("skip"));
    let own = [
        "--set",
        "keepalived.release=2.3.3",
        "--set",
        "keepalived.track_script.overlap=run",
    ];
    assert!(line(&printed(&own), "track_script.overlap").contains("run"));
}

#[test]
fn templates_need_no_warning() {
    let folder = program::folder("refused-templates");
    for template in [
        "server",
        "pair",
        "galera",
        "pacemaker-drbd",
        "redis-sentinel",
        "etcd",
    ] {
        let file = folder.join(format!("{template}.toml"));
        let file = file.to_str().expect("UTF-8");
        let _ = std::fs::remove_file(file);
        succeeds(&["new", template, "--profile=none", "-o", file]);
        succeeds(&["check", "--strict", file]);
    }
}
