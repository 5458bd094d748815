//! Replays two power losses in a Galera cluster, as `quorate replay` does, and prints when the
//! service changed its state and why it stayed down.
//!
//! Run it with `cargo run --release --example replay`.

use quorate::api::{self, Design, NoProgress, ReplayOptions, Source, Timeline};

const SCENARIO: &str = r#"
schema = 1
name = "three-databases"

[[node]]
name = "db"
count = 3

[process.mariadb]
ready = "galera.ready"

[protocol.galera]
kind = "galera"

[service.write]
up = "any(galera.writable)"
"#;

/// The cluster survives the first loss. The second leaves one of two members, which is no majority.
const FAULTS: &str = r#"
until = "10min"

[[fault]]
at = "1min"
do = "power_off"
nodes = ["db1"]

[[fault]]
at = "5min"
do = "power_off"
nodes = ["db2"]
"#;

fn replay() -> Result<Timeline, api::Error> {
    let design = Design::from_text("three-databases.toml", SCENARIO)?;
    let faults = Source::from_text("two-losses.toml", FAULTS);
    let options = ReplayOptions::default();
    let mut replay = api::replay(&design, &faults, &options, &NoProgress::default())?;
    // There is one timeline for each replication, and one replication by default.
    Ok(replay.timelines.swap_remove(0))
}

fn main() -> Result<(), api::Error> {
    let timeline = replay()?;
    for change in timeline.changes_of("write") {
        println!("{:6.1} s  write is {}", change.t_s, change.state);
    }
    for rule in timeline.rules(&[]).filter(|rule| rule.at_end) {
        println!("It stays down because of {}: {}", rule.part, rule.says);
    }
    Ok(())
}

#[test]
fn the_first_loss_stalls_writes_and_the_second_stops_them() {
    main().unwrap();
    let timeline = replay().unwrap();
    let changes = timeline.changes_of("write");
    let states = Vec::from_iter(changes.iter().map(|change| change.state));
    assert_eq!(states, ["up", "down", "up", "down"]);
    assert!(timeline.rules(&[]).any(|rule| rule.at_end));
}
