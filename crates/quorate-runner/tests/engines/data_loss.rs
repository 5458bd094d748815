//! Lost writes: what arithmetic says, and what no order of faults may bring about.

use crate::support;
use crate::support::Lab;
use crate::support::catalogue;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

/// A cluster of a `cases.toml`, the signals in one of which every node is when all is well, and what
/// a person does at the end.
struct Cluster<'a> {
    name: &'a str,
    group: &'a str,
    processes: &'a [&'a str],
    whole: &'a [&'a str],
    repairs: &'a str,
}

impl Cluster<'_> {
    /// The storms in which writes are lost. It has to be whole again after each.
    fn losing(&self, set: &[(&str, &str)]) -> Vec<String> {
        let mut losing = Vec::new();
        for count in [3, 5] {
            let size = (format!("node.{}.count", self.group), count.to_string());
            let lab = Lab::with(
                &catalogue::cluster(self.name),
                &[set, &[(&size.0, &size.1)]].concat(),
            );
            for seed in 0..500 {
                let script = storm(seed, self.group, count, self.processes, self.repairs);
                let run = &lab.replay(&script, 1)[0];
                let well: Vec<String> = self
                    .whole
                    .iter()
                    .flat_map(|signal| run.members(signal, 21_000.0))
                    .collect();
                assert!(
                    self.whole.is_empty() || well.len() == count,
                    "{set:?}: {well:?} after {script}"
                );
                losing.extend((!run.losses.is_empty()).then(|| format!("{count} nodes: {script}")));
            }
        }
        losing
    }

    fn loses_nothing(&self, set: &[(&str, &str)]) {
        if let Some(script) = self.losing(set).into_iter().min_by_key(String::len) {
            panic!("{set:?} loses writes, {script}");
        }
    }

    fn loses_often(&self, set: &[(&str, &str)]) {
        assert!(self.losing(set).len() > 100, "{set:?}");
    }
}

/// Faults seconds or minutes apart; then everything is repaired.
fn storm(seed: u64, group: &str, count: usize, processes: &[&str], repairs: &str) -> String {
    let mut dice = Xoshiro256PlusPlus::seed_from_u64(seed);
    let mut script = "until = \"6h\"\nfault = [\n".to_owned();
    let mut at = 10;
    for _ in 0..dice.random_range(1..25) {
        let longest = [3, 30, 120][dice.random_range(0..3)];
        at += dice.random_range(0..longest);
        let one = dice.random_range(1..=count);
        let (node, next) = (
            format!("'{group}{one}'"),
            format!("'{group}{}'", one % count + 1),
        );
        let process = processes[dice.random_range(0..processes.len())];
        let what = match dice.random_range(0..17) {
            n @ 0..7 => format!(
                "'{}', nodes = [{node}]",
                ["crash", "stop", "freeze", "thaw", "start", "start", "start"][n]
            ),
            n @ 7..13 => format!(
                "'{}', nodes = [{node}], process = '{process}'",
                ["kill", "restart", "freeze", "thaw", "start", "start"][n - 7]
            ),
            13 => format!("'partition', groups = [[{node}]]"),
            14 => format!("'cut', link = [{node}, {next}]"),
            _ => "'heal'".to_owned(),
        };
        script += &format!("{{ at = '{at}s', do = {what} }},\n");
    }
    for verb in ["thaw", "start"] {
        script += &format!("{{ at = '1h', do = '{verb}', nodes = ['{group}'] }},\n");
        for process in processes {
            script += &format!(
                "{{ at = '65min', do = '{verb}', nodes = ['{group}'], process = '{process}' }},\n"
            );
        }
    }
    for (hour, action) in (2..).zip(repairs.split_whitespace()) {
        script += &format!("{{ at = '{hour}h', do = 'operator', action = '{action}' }},\n");
    }
    script + "{ at = '1h', do = 'heal' }]"
}

#[test]
fn patroni_loses_nothing_in_strict_modes() {
    let cluster = Cluster {
        name: "patroni",
        group: "db",
        processes: &["patroni", "postgres", "etcd"],
        whole: &["pg.writable", "pg.streaming"],
        repairs: "",
    };
    cluster.loses_often(&[]);
    cluster.loses_often(&[
        ("pg.failsafe_mode", "true"),
        ("pg.watchdog.mode", "required"),
    ]);
    // In quorum mode a primary without its Patroni gets confirmations until the last replica has turned away.
    for (mode, processes) in [("true", cluster.processes), ("quorum", &["etcd"])] {
        let cluster = Cluster {
            processes,
            ..cluster
        };
        cluster.loses_nothing(&[
            ("pg.release", "4.1"),
            ("pg.synchronous_mode", mode),
            ("pg.synchronous_mode_strict", "true"),
        ]);
    }
}

#[test]
fn a_group_loses_nothing() {
    let cluster = Cluster {
        name: "group_replication",
        group: "db",
        processes: &["mysql"],
        whole: &["group.online"],
        repairs: "recover",
    };
    cluster.loses_nothing(&[]);
    cluster.loses_nothing(&[
        ("group.unreachable_majority_timeout", "10s"),
        ("group.single_primary_mode", "false"),
    ]);
}

#[test]
fn kafka_loses_nothing_with_acks_all() {
    let cluster = Cluster {
        name: "kafka",
        group: "broker",
        processes: &["kafka"],
        whole: &["topic.isr"],
        repairs: "",
    };
    cluster.loses_nothing(&[]);
    cluster.loses_often(&[
        ("topic.acks", "1"),
        ("topic.unclean_leader_election", "true"),
    ]);
}

#[test]
fn mongodb_loses_no_majority_write() {
    let cluster = Cluster {
        name: "mongodb",
        group: "db",
        processes: &["mongod"],
        whole: &["set.writable", "set.streaming"],
        repairs: "",
    };
    cluster.loses_nothing(&[]);
    cluster.loses_often(&[("set.w", "1")]);
}

#[test]
fn consensus_loses_nothing() {
    let cluster = Cluster {
        name: "store",
        group: "n",
        processes: &["server"],
        whole: &["store.writable"],
        repairs: "",
    };
    for kind in ["etcd", "consul"] {
        cluster.loses_nothing(&[("store.kind", kind)]);
    }
}

#[test]
fn galera_loses_nothing_without_a_bootstrap() {
    let cluster = Cluster {
        name: "galera",
        group: "db",
        processes: &["mariadb"],
        whole: &[],
        repairs: "",
    };
    cluster.loses_nothing(&[]);
}

#[test]
fn gluster_loses_nothing_with_a_quorum() {
    let cluster = Cluster {
        name: "bricks",
        group: "n",
        processes: &["glusterfsd"],
        whole: &[],
        repairs: "",
    };
    cluster.loses_nothing(&[]);
}

#[test]
fn an_operator_repairs_what_a_manager_leaves() {
    let cluster = Cluster {
        name: "failover_manager",
        group: "db",
        processes: &["mysql"],
        whole: &["sql.writable", "sql.streaming"],
        repairs: "promote rejoin",
    };
    for kind in ["orchestrator", "maxscale", "cloudnativepg"] {
        cluster.loses_often(&[("sql.kind", kind)]);
    }
}

#[test]
fn two_stale_primaries_lose_each_second_once() {
    let lab = Lab::with(&catalogue::cluster("sentinel"), &[("node.n.count", "5")]);
    // Whichever replica is promoted after n1 is cut off, it is cut off in one of these scripts.
    let lost = |second: u32| {
        let script = format!(
            "until = '1000s'\nfault = [{{ at = '100s', do = 'partition', groups = [['n1']] }}, \
             {{ at = '300s', do = 'partition', groups = [['n1'], ['n{second}']] }}]"
        );
        lab.replay(&script, 1)[0].losses.iter().sum::<f64>()
    };
    // n1 acknowledges writes from 100 s to the end.
    support::within(&[2, 3, 4, 5].map(lost), 900.0, 900.1);
}
