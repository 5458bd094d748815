//! Safe designs lose no acknowledged write, in seeded simulations with frequent faults.
//! `QUORATE_LOSS_RUNS=50` multiplies the number of runs. Many more runs also find the rare losses that
//! `docs/reference/systems.md` lists under "Safe settings".

use crate::support::catalogue;
use quorate_core::automaton::Nanos;
use quorate_core::scenario::template::{Answers, TEMPLATES, Template};
use quorate_core::scenario::{NoFiles, read};
use quorate_engine::engine::simulate::Simulator;
use quorate_model::model::build;
use quorate_model::protocol::CATALOGUE;

const PROFILES: [&str; 3] = ["data-centre", "on-premises", "cloud-region"];
const DAY_S: f64 = 86_400.0;
const SYNCHRONOUS_PATRONI: &str = "pg.synchronous_mode=true pg.synchronous_mode_strict=true";
const FENCED_DRBD: &str = "drbd.fencing=resource-and-stonith";

struct Design {
    name: &'static str,
    scenario: String,
    /// As `--set PATH=VALUE`, separated by spaces.
    set: String,
    /// Holds from the instant at which the last member has caught up.
    check: &'static str,
    /// A replicated system that may lose writes.
    except: &'static str,
}

impl Design {
    /// A cluster of a `cases.toml`.
    fn of(name: &'static str, set: &str, check: &'static str) -> Self {
        Design {
            name,
            scenario: catalogue::cluster(name),
            set: set.to_owned(),
            check,
            except: "",
        }
    }

    /// What `quorate new` writes. Without a profile, its nodes hardly ever fail.
    fn from_template(name: &'static str, set: &str, profile: Option<&str>) -> Self {
        let template = Template::named(name).expect("a template");
        let unless_profile = |time: &str| profile.map_or(time, |_| "").to_owned();
        let answers = Answers {
            name: name.to_owned(),
            nodes: template.nodes,
            fails_every: unless_profile("1000y"),
            availability: None,
            repair: unless_profile("4h"),
            sites: 1,
        };
        Design {
            name,
            scenario: template.render_with(&answers, profile),
            set: set.to_owned(),
            check: "",
            except: "",
        }
    }

    /// The first loss of any replicated system, with `more` added to the scenario.
    fn first_loss(
        &self,
        more: &str,
        profile: Option<&str>,
        runs: u64,
        days: f64,
    ) -> Option<String> {
        let pairs = (self.set.split_whitespace()).map(|pair| pair.split_once('=').expect("a pair"));
        let overrides = Vec::from_iter(pairs.map(|(path, value)| (path.into(), value.into())));
        let around = read::ReadContext {
            files: &NoFiles,
            catalogue: CATALOGUE,
            profile,
            overrides: &overrides,
        };
        let what = format!("{} {} {profile:?}\n{more}", self.name, self.set);
        let scenario = read::scenario("safe.toml", &format!("{}{more}", self.scenario), &around)
            .unwrap_or_else(|error| panic!("{what}: {error}"));
        let model = build::model::<1>(&scenario, &NoFiles).expect(&what);
        if model.replicated().is_empty() {
            assert!(self.check.is_empty(), "nothing is replicated in {what}");
            return None;
        }
        let horizon = Nanos::from_seconds(days * DAY_S);
        let mut simulator = Simulator::new(&model, 1, Nanos::ZERO, horizon, 100_000_000);
        let factor = std::env::var("QUORATE_LOSS_RUNS").map_or(1, |n| n.parse().expect("a number"));
        (0..runs * factor).find_map(|run| {
            let record = simulator.replicate(run).expect(&what);
            assert!(record.events > 20, "nothing disturbs {what}");
            let mut systems = model.replicated().iter().zip(&record.ledgers);
            systems.find_map(|(system, ledger)| {
                let loss = ledger
                    .losses
                    .first()
                    .filter(|_| system.name != self.except)?;
                let (name, lost, at) = (&system.name, loss.lost, loss.at);
                Some(format!("{name} loses {lost} at {at} of run {run}: {what}"))
            })
        })
    }

    /// Rounds that stop the next node as soon as the check holds.
    fn rolling(&self, work: &str, every: &str) -> String {
        format!(
            "[maintenance.update]\nevery = '{every}'\ndo = '{work}'\ntakes = '10min'\ncheck = '{}'\n",
            self.check
        )
    }

    fn first_loss_with_gray_faults(&self, pause: &str) -> Option<String> {
        let faults = format!(
            "[environment]\npauses = {{ mtbf = '20min', length = '{pause}' }}\n\
             packet_loss = {{ mtbf = '2h', mttr = '1min', loss = '35%' }}\n"
        );
        self.first_loss(&(faults + &self.rolling("reboot", "2h")), None, 2, 0.25)
    }
}

fn raft_designs(count: usize) -> [Design; 5] {
    ["etcd", "consul", "zookeeper", "kraft", "quorum_queue"].map(|kind| {
        let set = format!("store.kind={kind} node.n.count={count}");
        Design::of("store", &set, "count(store.writable) == count(store.voter)")
    })
}

fn safe_designs() -> Vec<Design> {
    let mut all = Vec::from(raft_designs(3));
    for mode in ["true", "quorum"] {
        let set =
            format!("pg.release=4.1 pg.synchronous_mode={mode} pg.synchronous_mode_strict=true");
        all.push(Design::of("patroni", &set, "count(pg.streaming) == 2"));
    }
    all.extend([
        Design::of("galera", "", "all(galera.writable)"),
        Design::of("group_replication", "", "all(group.online)"),
        Design::of("mongodb", "", "count(set.streaming) == 2"),
        Design::of(
            "kafka",
            "topic.min_insync_replicas=2",
            "count(topic.isr) == 3",
        ),
        Design::of("gluster", "", "all(gluster.healthy)"),
        Design::of(
            "cloudnativepg",
            "pg.synchronous_number=1 pg.failover_quorum=true",
            "count(pg.streaming) == 2",
        ),
        Design::of(
            "under-pacemaker",
            "drbd.quorum.minimum_redundancy=majority",
            "all(drbd.up_to_date)",
        ),
        Design {
            check: "all(drbd.up_to_date)",
            ..Design::from_template("pacemaker-drbd", FENCED_DRBD, None)
        },
    ]);
    all
}

fn asynchronous_patroni() -> Design {
    Design::of("patroni", "", "count(pg.streaming) == 2")
}

fn assert_none(losses: impl IntoIterator<Item = Option<String>>) {
    let losses = Vec::from_iter(losses.into_iter().flatten());
    assert!(losses.is_empty(), "{}", losses.join("\n"));
}

#[test]
fn rolling_maintenance_loses_nothing() {
    let mut designs = safe_designs();
    designs.extend(raft_designs(5));
    // A graceful stop also flushes asynchronous replication.
    designs.extend([
        asynchronous_patroni(),
        Design::of("mongodb", "set.w=1", "count(set.streaming) == 2"),
        Design::of("kafka", "topic.acks=1", "count(topic.isr) == 3"),
        Design::of(
            "sentinel",
            "redis.min_replicas_to_write=1",
            "count(redis.replicas) == 2",
        ),
        Design::of("shards", "", "count(redis.replicas) == 3"),
    ]);
    assert_none(designs.iter().flat_map(|design| {
        ["restart", "reboot"]
            .map(|work| design.first_loss(&design.rolling(work, "6h"), None, 1, 10.0))
    }));
}

#[test]
fn pauses_and_packet_loss_lose_nothing() {
    assert!(
        asynchronous_patroni()
            .first_loss_with_gray_faults("1min")
            .is_some()
    );
    assert_none(
        safe_designs().iter().flat_map(|design| {
            ["3s", "1min"].map(|pause| design.first_loss_with_gray_faults(pause))
        }),
    );
}

#[test]
fn the_profiles_lose_nothing() {
    assert_none(safe_designs().iter().flat_map(|design| {
        PROFILES.map(|profile| design.first_loss("", Some(profile), 1, 3650.0))
    }));
}

#[test]
fn templates_with_safe_settings_lose_nothing() {
    let first_loss = |design: Design| design.first_loss("", None, 1, 3650.0);
    let mut losses = Vec::new();
    for template in &TEMPLATES {
        // Redis and ZFS have no safe setting: they never wait for a replica.
        let (set, except) = match template.name {
            "redis-sentinel" | "redis-cluster" | "proxmox-zfs" => continue,
            "small-stack" | "three-tier" => (SYNCHRONOUS_PATRONI, "redis"),
            "patroni" => (SYNCHRONOUS_PATRONI, ""),
            "pacemaker-drbd" => (FENCED_DRBD, ""),
            _ => ("", ""),
        };
        losses.extend(PROFILES.map(|profile| {
            let design = Design::from_template(template.name, set, Some(profile));
            first_loss(Design { except, ..design })
        }));
    }
    assert_none(losses);
    for name in ["patroni", "redis-sentinel"] {
        let design = Design::from_template(name, "", Some(PROFILES[0]));
        assert!(first_loss(design).is_some(), "{name}");
    }
}
