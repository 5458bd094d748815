//! `--set nodes=N` keeps sites, racks, feeds and protocols, or refuses.

use crate::{ask, json, program, template, unwrapped};

fn nodes(count: usize) -> String {
    format!(
        "schema = 1\nname = \"design\"\n[[node]]\nname = \"db\"\ncount = {count}\n\
         failure = {{ dist = \"exponential\", mean = \"30d\" }}\n\
         repair = {{ dist = \"exponential\", mean = \"1d\" }}\n"
    )
}

fn list(members: &[usize]) -> String {
    let names: Vec<String> = members.iter().map(|n| format!("\"db{n}\"")).collect();
    format!("[{}]", names.join(", "))
}

fn component(name: &str, kind: &str, members: &[usize]) -> String {
    format!(
        "[[component]]\nname = \"{name}\"\nkind = \"{kind}\"\nnodes = {}\n\
         failure = {{ dist = \"exponential\", mean = \"20d\" }}\n\
         repair = {{ dist = \"exponential\", mean = \"1d\" }}\n",
        list(members)
    )
}

const MAJORITY: &str = "[service.db]\nup = \"majority(node.up & net.clients)\"\n";

/// The resized design simulates to the same figures as the written one. Returns what `run` says.
#[track_caller]
fn assert_resized(from: &str, set: &[&str], written: &str) -> String {
    let effort = ["--replications", "4", "--horizon", "2y"];
    let resized = json("run", from, &[set, &effort].concat());
    assert_eq!(
        resized["services"],
        json("run", written, &effort)["services"],
        "{from}"
    );
    resized["notes"].to_string()
}

#[track_caller]
fn refusal(scenario: &str, count: usize) -> String {
    let ran = ask("check", scenario, &["--set", &format!("nodes={count}")]);
    assert_eq!(ran.code, Some(2), "{}", ran.stdout);
    unwrapped(&ran.stderr)
}

#[test]
fn five_nodes_in_two_sites_fail_with_the_site_that_holds_the_majority() {
    let three = crate::in_listed_sites("patroni", "db", &[&[1, 3], &[2]]);
    let run = json(
        "run",
        &three,
        &["--set", "nodes=5", "--replications", "400"],
    );
    let down = &run["services"]["write"]["downtime_s_per_year"];
    // The first site is down for 4 h once in 5 years; failovers add about 2 min.
    let site = 4.0 * 3600.0 / 5.0;
    assert!(
        down["low"].as_f64() < Some(site + 180.0) && down["high"].as_f64() > Some(site),
        "{down}"
    );
    let said = "db is resized from 3 to 5: site1 has db1, db3, db5; site2 has db2, db4";
    assert!(run["notes"].to_string().contains(said), "{}", run["notes"]);
}

#[test]
fn a_resized_template_equals_the_template_of_that_size() {
    for (name, from, to, sites) in [
        ("patroni", 3, 5, 2),
        ("etcd", 5, 3, 3),
        ("galera", 4, 7, 3),
        ("redis-sentinel", 3, 5, 2),
        ("redis-sentinel", 5, 3, 1),
        ("pair", 2, 4, 2),
        ("server", 1, 3, 1),
        ("group-replication", 3, 4, 2),
        ("kubernetes", 4, 3, 2),
    ] {
        let of = |count: usize| {
            let (count, sites) = (count.to_string(), sites.to_string());
            template(
                name,
                &["--nodes", &count, "--sites", &sites, "--fails-every", "20d"],
            )
        };
        assert_resized(&of(from), &["--set", &format!("nodes={to}")], &of(to));
    }
}

#[test]
fn two_node_follows_the_number_of_members() {
    let design = |count: usize| {
        format!(
            "{}[process.corosync]\n[protocol.ring]\nkind = \"corosync\"\n\
             quorum.two_node = {}\n[service.db]\nup = \"any(ring.quorate)\"\n",
            nodes(count),
            count == 2
        )
    };
    let said = assert_resized(&design(2), &["--set", "nodes=3"], &design(3));
    assert!(
        said.contains("ring.quorum.two_node becomes false"),
        "{said}"
    );
    assert_resized(&design(3), &["--set", "nodes=2"], &design(2));
}

#[test]
fn racks_stay_in_their_sites_and_sites_stay_even() {
    let design = |count, sites: [&[usize]; 2], racks: [&[usize]; 4]| {
        let racks = racks.iter().zip(["r1", "r2", "r3", "r4"]);
        let racks = racks.filter(|(members, _)| !members.is_empty());
        let racks: String = racks
            .map(|(of, name)| component(name, "switch", of))
            .collect();
        let sites = component("east", "site", sites[0]) + &component("west", "site", sites[1]);
        nodes(count) + &racks + &sites + MAJORITY
    };
    let four = design(4, [&[1, 2], &[3, 4]], [&[1], &[2], &[3], &[4]]);
    let six = design(6, [&[1, 2, 5], &[3, 4, 6]], [&[1, 5], &[2], &[3, 6], &[4]]);
    assert_resized(&four, &["--set", "nodes=6"], &six);
    // Without its last two nodes the design would stand in one site.
    let two = design(2, [&[1], &[2]], [&[1], &[], &[2], &[]]);
    let said = assert_resized(&four, &["--set", "nodes=2"], &two);
    assert!(
        said.contains("west has db2") && said.contains("r4 has no nodes left"),
        "{said}"
    );
}

#[test]
fn a_grid_of_racks_and_feeds_stays_even() {
    let design = |count, racks: [&[usize]; 2], feeds: [&[usize]; 2]| {
        let racks = component("r1", "switch", racks[0]) + &component("r2", "switch", racks[1]);
        let feeds = component("a", "power", feeds[0]) + &component("b", "power", feeds[1]);
        nodes(count) + &racks + &feeds + MAJORITY
    };
    let four = design(4, [&[1, 2], &[3, 4]], [&[1, 3], &[2, 4]]);
    let eight = design(
        8,
        [&[1, 2, 5, 7], &[3, 4, 6, 8]],
        [&[1, 3, 5, 8], &[2, 4, 6, 7]],
    );
    assert_resized(&four, &["--set", "nodes=8"], &eight);
}

#[test]
fn a_resize_updates_members_priorities_partitions_and_set_literals() {
    let design = |count: usize, sides: [&[usize]; 2], priority: &str| {
        let all: Vec<usize> = (1..=count).collect();
        let literal = list(&all)
            .replace('"', "")
            .replace('[', "{")
            .replace(']', "}");
        let backwards: Vec<usize> = all.iter().rev().copied().collect();
        format!(
            "{}[[node]]\nname = \"client\"\n[process.keepalived]\non = {all}\n\
             [protocol.vrrp]\nkind = \"keepalived\"\non = {all}\npriority = {priority}\n\
             [[partition]]\nname = \"split\"\nevery = \"50d\"\nlasts = \"1d\"\ngroups = [{}, {}]\n\
             [maintenance.patch]\nevery = \"30d\"\ndo = \"reboot\"\ntakes = \"1h\"\nnodes = {}\n\
             [service.web]\nup = \"any(vip & {literal} & net.clients)\"\n",
            nodes(count),
            list(sides[0]),
            list(sides[1]),
            list(&backwards),
            all = list(&all),
        )
    };
    let four = design(4, [&[1, 3], &[2, 4]], "[100, 90, 80, 70]");
    for priority in ["[100, 90]", "{ db1 = 100, db2 = 90 }"] {
        let two = design(2, [&[1], &[2]], priority);
        assert_resized(&two, &["--set", "nodes=4"], &four);
        assert_resized(&four, &["--set", "nodes=2"], &two);
    }
}

#[test]
fn a_second_group_and_a_single_node_can_be_resized() {
    let design = |count: &str| {
        let cache = "[[node]]\nname = \"cache\"\navailability = \"90%\"\nrepair = \"1d\"\n";
        format!(
            "{}{cache}{count}[service.s]\nup = \"any(node.up & cache)\"\n",
            nodes(2)
        )
    };
    assert_resized(
        &design(""),
        &["--set", "node.cache.count=3"],
        &design("count = 3\n"),
    );
}

#[test]
fn an_ambiguous_resize_is_refused_with_what_to_write() {
    let site = |name, members: &[usize]| component(name, "site", members);
    let uneven = nodes(4) + &site("main", &[1, 2, 3]) + &site("spare", &[4]) + MAJORITY;
    let partial = nodes(3) + &component("feed", "power", &[1, 2]) + MAJORITY;
    let some = nodes(3) + "[process.pg]\non = [\"db1\", \"db2\"]\n" + MAJORITY;
    let spelled = nodes(2) + "[service.db]\nup = \"any(node.up & db1) or any(node.up & db2)\"\n";
    let last = nodes(3) + "[process.monitor]\non = \"db3\"\n" + MAJORITY;
    for (scenario, count, why, path) in [
        (&uneven, 6, "unevenly (3 + 1)", "component.main.nodes"),
        (&partial, 4, "in no power list", "component.feed.nodes"),
        (&some, 4, "names several", "process.pg.on"),
        (&spelled, 3, "names several", "service.db.up"),
        (&last, 2, "needs `db3`", "process.monitor.on"),
    ] {
        let said = refusal(scenario, count);
        assert!(
            said.contains(why) && said.contains(&format!("--set {path}=")),
            "{said}"
        );
    }
    // What the message advises works, in either order.
    let written = nodes(6) + &site("main", &[1, 2, 3, 5, 6]) + &site("spare", &[4]) + MAJORITY;
    let main = format!("component.main.nodes={}", list(&[1, 2, 3, 5, 6]));
    assert_resized(&uneven, &["--set", "nodes=6", "--set", &main], &written);
    assert_resized(&uneven, &["--set", &main, "--set", "nodes=6"], &written);
}

#[test]
fn hosts_with_a_table_each_are_resized_together() {
    let hosts = "schema = 1\nname = \"hosts\"\nnode = [{ name = \"ash\" }, { name = \"elm\" }]\n\
                 [process.etcd]\n[protocol.etcd]\nkind = \"raft\"\n";
    let two = hosts.to_owned() + MAJORITY;
    let three = two.replace(" }]", " }, { name = \"node3\" }]");
    let notes = assert_resized(&two, &["--set", "nodes=3"], &three);
    assert!(notes.contains("node3 is added"), "{notes}");
}

#[test]
fn a_fixed_threshold_that_was_a_majority_is_pointed_out() {
    let design = nodes(3) + "[service.db]\nup = \"count(node.up) >= 2\"\n";
    let ran = ask("run", &design, &["--set", "nodes=5"]);
    assert!(
        unwrapped(&ran.stdout).contains("db still needs 2 nodes"),
        "{}",
        ran.stdout
    );
}

#[test]
fn a_sweep_reports_the_site_placement_of_resized_nodes() {
    let file = program::folder("resize-sweep").join("two-sites.toml");
    std::fs::write(
        &file,
        crate::in_listed_sites("etcd", "etcd", &[&[1, 3], &[2]]),
    )
    .expect("written");
    let file = file.to_str().expect("text");
    let ran = program::run(&["sweep", file, "--set", "nodes=3,5", "--replications", "2"]);
    assert!(ran.stderr.contains("site1 has"), "{}", ran.stderr);
}

#[test]
fn plan_refuses_an_ambiguous_size_where_the_answer_depends_on_it() {
    let partial = nodes(3) + &component("feed", "power", &[1, 2]) + MAJORITY;
    let plan = |more: &[&str]| {
        ask(
            "plan",
            &partial,
            &[more, &["--replications", "10"]].concat(),
        )
    };
    let met = plan(&["--target", "50%"]);
    assert_eq!(met.code, Some(0), "{}", met.stderr);
    assert!(
        unwrapped(&met.stdout).contains("a size was not tried"),
        "{}",
        met.stdout
    );
    for more in [
        &["--target", "50%", "--nodes", "3..4"][..],
        &["--target", "99.99%"],
    ] {
        let refused = plan(more);
        assert_eq!(refused.code, Some(2), "{more:?}");
        assert!(
            unwrapped(&refused.stderr).contains("--set component.feed.nodes="),
            "{}",
            refused.stderr
        );
    }
}
