//! Fencing, split brain and lost writes each get a sentence when they happen, and reasons are true.

use super::{file, unwrapped};
use crate::support::program::succeeds;
use serde_json::{Value, json};

/// Two file servers that fence by powering off.
pub(super) const PAIR: &str = r#"
schema = 1
name = "pair"
node = [{ name = "fs", count = 2, boot = "60s" }]
[process.corosync]
[process.pacemaker]
requires = ["corosync"]
[protocol.corosync]
kind = "corosync"
quorum.two_node = true
[protocol.crm]
kind = "pacemaker"
stonith_action = "off"
resource.Files.start = "10s"
stonith.socket.shared_power = false
[service.files]
up = "any(crm.Files & net.clients)"
"#;

pub(super) const CUT_PAIR: &str = r#"{ at = "60s", do = "cut", link = ["fs1", "fs2"] }"#;

/// Writes a script of ten minutes with these faults.
pub(super) fn script(name: &str, faults: &str) -> String {
    let text = format!("name = \"-\"\nuntil = \"10min\"\nfault = [{faults}]\n");
    file(&format!("{name}-faults.toml"), &text)
}

fn replay(design: &str, faults: &str, set: &[&str]) -> Value {
    let mut arguments = vec!["replay", design, faults, "--format", "json"];
    arguments.extend(set.iter().flat_map(|setting| ["--set", setting]));
    serde_json::from_str(&succeeds(&arguments)).expect("JSON")
}

fn list<'a>(replay: &'a Value, key: &str) -> &'a [Value] {
    replay[key].as_array().map_or(&[], Vec::as_slice)
}

/// The first event of a kind whose sentence has these words.
fn event<'a>(replay: &'a Value, kind: &str, words: &str) -> &'a Value {
    let events = list(replay, "events");
    let says = |event: &&Value| event["text"]["en"].as_str().expect("text").contains(words);
    let found = events
        .iter()
        .filter(|event| event["kind"] == kind)
        .find(says);
    let found = found.unwrap_or_else(|| panic!("no {kind} with `{words}` in {events:#?}"));
    let korean = found["text"]["ko"].as_str().expect("text");
    assert!(korean.ends_with('다') || korean.ends_with(')'), "{korean}");
    found
}

/// When a signal first has exactly these nodes.
fn time_of(replay: &Value, signal: &str, nodes: &[&str]) -> Value {
    let changes = list(&replay["signals"], signal);
    let found = changes
        .iter()
        .find(|change| change["nodes"] == json!(nodes));
    found.unwrap_or_else(|| panic!("{changes:?}"))["t_s"].clone()
}

fn reasons(replay: &Value) -> Vec<&str> {
    let all = list(replay, "reasons").iter();
    all.filter_map(|reason| reason["says"].as_str()).collect()
}

#[test]
fn a_fence_race_says_which_node_fenced_which() {
    let (design, faults) = (file("race.toml", PAIR), script("race", CUT_PAIR));
    let told = replay(&design, &faults, &[]);
    let first = event(&told, "fencing", "fs1 fences fs2 by powering it off");
    assert_eq!(
        (&first["by"], &first["nodes"]),
        (&json!(["fs1"]), &json!(["fs2"]))
    );
    assert_eq!(first["t_s"], time_of(&told, "node.up", &["fs1"]));
    let second = event(&told, "fencing", "that fs2 issued before going down");
    assert_eq!(second["t_s"], time_of(&told, "node.up", &[]));
    assert_eq!(
        reasons(&told),
        ["fs1 and fs2 fenced each other (a fence race) and are still down"]
    );
    let details = succeeds(&["replay", &design, &faults, "--details"]);
    assert!(
        details.contains("!! Fencing - crm: fs1 fences fs2"),
        "{details}"
    );
}

#[test]
fn fencing_is_not_blamed_for_a_node_that_had_crashed() {
    let crashes = r#"{ at = "60s", do = "crash", nodes = ["fs1"] },
        { at = "5min", do = "crash", nodes = ["fs2"] }"#;
    let told = replay(
        &file("crashed.toml", PAIR),
        &script("crashed", crashes),
        &[],
    );
    event(&told, "fencing", "fs2 fences fs1");
    let last = *reasons(&told).last().expect("a reason");
    assert!(!last.contains("fenced"), "{last}");
}

#[test]
fn a_watchdog_fences_its_own_node() {
    let three = PAIR.replace("count = 2", "count = 3");
    let three = three.replace("quorum.two_node = true", "");
    let three = three.replace(
        "stonith.socket.shared_power = false",
        "stonith_watchdog_timeout = '10s'",
    );
    let design = file("watchdogs.toml", &three);
    let hang = script("hang", r#"{ at = "60s", do = "freeze", nodes = ["fs1"] }"#);
    let told = replay(&design, &hang, &[]);
    event(&told, "fencing", "fs1 self-fences: it hangs");
    event(&told, "fencing", "that the watchdog has fenced fs1");
    let apart = script(
        "apart",
        r#"{ at = "60s", do = "partition", groups = [["fs1"]] }"#,
    );
    event(
        &replay(&design, &apart, &[]),
        "fencing",
        "fs1 self-fences: it has lost quorum",
    );

    let agent = r#"{ at = "60s", do = "freeze", process = "patroni", nodes = ["db1"] }"#;
    let set = ["protocol.pg.watchdog.mode=required"];
    let told = replay("@patroni/three-nodes", &script("agent", agent), &set);
    event(
        &told,
        "fencing",
        "db1 self-fences: it has not renewed the leader key",
    );
}

#[test]
fn every_other_kind_of_fencing_has_a_sentence() {
    let mold = |faults: &str| {
        replay(
            "@mold/as-described",
            &format!("scenarios/mold/faults/{faults}.toml"),
            &[],
        )
    };
    let told = mold("host1-off-oobm");
    event(&told, "fencing", "resets host1");
    event(&told, "fencing", "fences host1");
    event(&mold("storage-off"), "fencing", "storage heartbeat");

    let isolated = "scenarios/patroni/faults/partition.toml";
    let told = replay(
        "@mysql/maxscale",
        isolated,
        &[
            "protocol.sql.isolation_timeout=5s",
            "protocol.sql.managers=node.up - db1",
        ],
    );
    event(&told, "fencing", "db1 self-fences");

    let broker = script(
        "broker",
        r#"{ at = "60s", do = "crash", nodes = ["server1"] }"#,
    );
    event(
        &replay("@stores/kafka", &broker, &[]),
        "fencing",
        "broker on server1",
    );

    let mirror = r#"
schema = 1
name = "mirror"
node = [{ name = "n", count = 2 }]
service.write.up = "any(r0.writable)"
[protocol.r0]
kind = "drbd"
primary = "n1"
disk = { fencing = "resource-only", fence_peer = "30s" }
net.connect_int = "60s"
"#;
    let cut = r#"{ at = "60s", do = "cut", link = ["n1", "n2"] }, { at = "80s", do = "heal" }"#;
    let told = replay(&file("mirror.toml", mirror), &script("mirror", cut), &[]);
    event(
        &told,
        "fencing",
        "n1 fences n2 by marking its data as outdated",
    );
}

#[test]
fn a_partition_makes_a_second_master_and_a_second_controller() {
    let cache = r#"
schema = 1
name = "cache"
node = [{ name = "server", count = 3 }]
process = { redis_server = {}, redis_sentinel = {} }
protocol.cache = { kind = "redis_sentinel", never_promoted = "server3" }
service.write.up = "any(cache.writable)"
"#;
    let faults = script(
        "second",
        r#"{ at = "60s", do = "partition", groups = [["server1"]] }"#,
    );
    let told = replay(&file("second-master.toml", cache), &faults, &[]);
    event(
        &told,
        "split_brain",
        "server1 and server2 accept writes independently",
    );
    let told = replay("@full-copy/3-node-with-replicas", &faults, &[]);
    event(
        &told,
        "split_brain",
        "server1 and server2 act as controller",
    );

    let (isolated, one) = (
        "scenarios/patroni/faults/partition.toml",
        "protocol.proxy.every_primary=false",
    );
    let told = replay("@mysql/orchestrator", isolated, &[one]);
    event(
        &told,
        "routing",
        "writes go to db1, although it is not the only primary",
    );
    event(&told, "routing", "the routers disagree");
}

#[test]
fn lost_writes_say_how_much_and_why() {
    let told = replay(
        "@patroni/three-nodes",
        "scenarios/patroni/faults/partition.toml",
        &[],
    );
    let lost = event(
        &told,
        "lost_writes",
        "became primary before receiving them from db1",
    );
    assert_eq!(
        lost["lost_seconds"],
        told["data_loss"]["pg"]["lost_seconds"]
    );
    let heir = lost["nodes"][0].as_str().expect("a node");
    assert_eq!(lost["t_s"], time_of(&told, "pg.writable", &[heir]));

    let told = replay(
        "@patroni/repmgr",
        "scenarios/patroni/faults/partition.toml",
        &[],
    );
    event(
        &told,
        "lost_writes",
        "the old primary db1 still acknowledges writes",
    );
    let second = event(&told, "split_brain", "db1 and db2 run as primary");
    assert_eq!(second["t_s"], time_of(&told, "pg.primary", &["db1", "db2"]));
}

#[test]
fn a_clean_switchover_has_no_incident() {
    let told = replay(
        "@patroni/three-nodes",
        "scenarios/patroni/faults/switchover.toml",
        &[],
    );
    assert_eq!(told["events"], Value::Null);
}

#[test]
fn a_split_brain_has_a_beginning_and_an_end() {
    let partition = "scenarios/pacemaker-drbd/faults/partition.toml";
    let told = replay("@pacemaker-drbd/as-printed", partition, &[]);
    event(&told, "split_brain", "WebFS is active on node1 and node2");
    event(&told, "split_brain", "DRBD is promoted on node1 and node2");
    event(
        &told,
        "split_brain",
        "node1 and node2 accept writes independently",
    );
    event(
        &told,
        "lost_writes",
        "without those that node2 had acknowledged",
    );

    let told = replay(
        "@patroni/with-haproxy",
        "scenarios/patroni/faults/partition.toml",
        &[],
    );
    let two = event(&told, "split_brain", "db1 and db2 hold the virtual IP");
    assert_eq!(two["t_s"], time_of(&told, "vip", &["db1", "db2"]));
    let end = event(&told, "split_brain_end", "over vip ends");
    assert!(end["t_s"].as_f64() >= Some(180.0), "{end}");
}

#[test]
fn a_proxy_writes_to_an_old_primary_that_is_not_read_only() {
    let faults = "scenarios/mysql/faults/primary-off.toml";
    let told = replay("@mysql/orchestrator", faults, &[]);
    let both = event(&told, "routing", "the old primary still has read_only off");
    assert_eq!(both["t_s"], time_of(&told, "proxy.target", &["db1", "db2"]));
    event(
        &told,
        "lost_writes",
        "the old primary db1 acknowledges writes",
    );

    let safe = replay(
        "@mysql/orchestrator",
        faults,
        &["protocol.sql.restarts_as=read_only"],
    );
    let kinds = list(&safe, "events").iter().map(|event| &event["kind"]);
    assert_eq!(Vec::from_iter(kinds), ["lost_writes"]);
}

#[test]
fn a_manager_waits_while_replicas_still_stream() {
    let design = r#"
schema = 1
name = "watched"
node = [{ name = "db", count = 2 }, { name = "admin" }]
process.mysql.on = "db"
process.orchestrator.on = "admin"
protocol.sql = { kind = "orchestrator", on = "db", managers = "proc.orchestrator" }
service.write.up = "any(sql.writable & net.clients)"
"#;
    let cuts = r#"{ at = "60s", do = "cut", link = ["db1", "admin"] },
        { at = "60s", do = "cut", link = ["db1", "clients"] }"#;
    let told = replay(&file("watched.toml", design), &script("watched", cuts), &[]);
    let last = list(&told, "reasons").last().expect("a reason");
    let reasons = reasons(&told);
    assert_eq!(reasons[0], "clients cannot reach a working server");
    assert!(
        reasons[1..]
            .iter()
            .all(|says| says.contains("replicas still")),
        "{last}"
    );
    assert_eq!(
        (&last["at_end"], &last["nodes"]),
        (&json!(true), &json!(["db2"]))
    );
}

#[test]
fn no_operator_is_called_for_a_process_that_something_else_restarts() {
    let kill = r#"{ at = "60s", do = "kill", process = "postgres", nodes = ["db1"] }"#;
    let told = replay("@patroni/three-nodes", &script("postgres", kill), &[]);
    assert_eq!(
        list(&told["services"], "write").len(),
        3,
        "up, read-only, up"
    );
    assert_eq!(reasons(&told), [""; 0]);
    // A paused Patroni starts nothing.
    let paused = format!(r#"{{ at = "30s", do = "operator", action = "pause" }}, {kill}"#);
    let told = replay("@patroni/three-nodes", &script("paused", &paused), &[]);
    assert!(
        reasons(&told).iter().any(|says| says.contains("Restart=")),
        "{told}"
    );

    let design = r#"
schema = 1
name = "updated"
node = [{ name = "web" }]
process.nginx = {}
maintenance.update = { every = "30d", do = "restart", takes = "1min" }
service.site.up = "any(proc.nginx)"
"#;
    let round = script(
        "updated",
        r#"{ at = "60s", do = "maintain", name = "update" }"#,
    );
    let text = succeeds(&["replay", &file("updated.toml", design), &round, "--details"]);
    assert!(
        unwrapped(&text).contains("site: down") && !text.contains("operator"),
        "{text}"
    );
}
