//! Where resources go, beside the original: `crm_simulate` links the real scheduler of Pacemaker.
//! Random small clusters with preferences, colocations, orders, groups, stickiness, failures,
//! nodes that are off or in standby, and resources that already run somewhere must get the same
//! places.
//!
//! Without the program (Debian: `apt-get install pacemaker-cli-utils`) nothing is compared, and the
//! test says so.

use crate::support::tools;
use quorate_core::automaton::{Node, NodeSet};
use quorate_model::protocol::pacemaker::constraint::{INFINITY, Score};
use quorate_model::protocol::pacemaker::schedule::{
    ColocationRule, OrderingRule, Policy, Primitive, ResourceStatus,
};
use std::fmt::Write as _;
use std::process::Command;

const PROGRAM: &str = "crm_simulate";
const CLUSTERS: u64 = 400;
/// Clusters that may differ, see ORIGIN.md.
const TOLERATED: usize = 10;

type Nodes = NodeSet<1>;

/// Small numbers that are the same everywhere.
struct Dice(u64);

impl Dice {
    fn roll(&mut self, sides: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((mixed ^ (mixed >> 31)) % sides as u64) as usize
    }

    fn of<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.roll(choices.len())]
    }
}

/// A cluster as both see it.
struct Cluster {
    nodes: usize,
    /// Off, in standby.
    off: Nodes,
    standby: Nodes,
    policy: Policy,
    known: Vec<ResourceStatus<1>>,
    /// The text of `<resources>` and `<constraints>`.
    resources: String,
    constraints: String,
}

fn name(resource: usize) -> String {
    format!("r{resource}")
}

fn score(value: Score) -> String {
    match value {
        INFINITY => "INFINITY".to_owned(),
        value if value == -INFINITY => "-INFINITY".to_owned(),
        value => value.to_string(),
    }
}

impl Cluster {
    fn random(seed: u64) -> Cluster {
        let mut dice = Dice(seed);
        let nodes = 2 + dice.roll(3);
        let count = 1 + dice.roll(5);
        let mut pick = |share: usize| -> Nodes {
            (0..nodes as u16)
                .map(Node)
                .filter(|_| dice.roll(share) == 0)
                .collect()
        };
        let (off, standby) = (pick(5), pick(6));
        let mut policy = Policy::default();
        let mut known = Vec::new();
        for _ in 0..count {
            policy.resources.push(Primitive {
                stickiness: dice.of(&[0, 0, 1, 50, 100, INFINITY]),
                is_clone: false,
                interleave: false,
                promoted_max: 0,
                location: vec![0; nodes],
            });
            let at = Node(dice.roll(nodes) as u16);
            let runs = dice.roll(3) > 0 && !off.contains(at);
            let banned = Node(dice.roll(nodes) as u16);
            known.push(ResourceStatus {
                located: if runs {
                    NodeSet::single(at)
                } else {
                    NodeSet::EMPTY
                },
                banned: match dice.roll(6) {
                    0 if !off.contains(banned) => NodeSet::single(banned),
                    _ => NodeSet::EMPTY,
                },
                ..ResourceStatus::default()
            });
        }
        let mut cluster = Cluster {
            nodes,
            off,
            standby,
            policy,
            known,
            resources: String::new(),
            constraints: String::new(),
        };
        let grouped = cluster.group(&mut dice);
        cluster.constrain(grouped, &mut dice);
        cluster
    }

    fn primitive(&self, resource: usize) -> String {
        let sticks = score(self.policy.resources[resource].stickiness);
        let name = name(resource);
        format!(
            "<primitive id=\"{name}\" class=\"ocf\" provider=\"heartbeat\" type=\"Dummy\">\
             <meta_attributes id=\"{name}-m\"><nvpair id=\"{name}-s\" name=\"resource-stickiness\" value=\"{sticks}\"/>\
             <nvpair id=\"{name}-t\" name=\"migration-threshold\" value=\"1\"/></meta_attributes></primitive>"
        )
    }

    /// Sometimes the first two or three are a group, which has to run in one place.
    fn group(&mut self, dice: &mut Dice) -> usize {
        let count = self.policy.resources.len();
        let grouped = if count > 1 && dice.roll(3) == 0 {
            2 + dice.roll(count - 1)
        } else {
            0
        };
        let members: Vec<usize> = (0..grouped).collect();
        self.policy.group(&members);
        if grouped > 0 {
            let place = self.known[0].located;
            let running = dice.roll(grouped + 1);
            for (member, known) in self.known[..grouped].iter_mut().enumerate() {
                known.located = if member < running {
                    place
                } else {
                    NodeSet::EMPTY
                };
            }
            self.resources += "<group id=\"g\">";
            members
                .iter()
                .for_each(|m| self.resources += &self.primitive(*m));
            self.resources += "</group>";
        }
        (grouped..count).for_each(|other| self.resources += &self.primitive(other));
        grouped
    }

    fn constrain(&mut self, grouped: usize, dice: &mut Dice) {
        let count = self.policy.resources.len();
        let members: Vec<usize> = (0..grouped).collect();
        for number in 0..dice.roll(2 * count + 1) {
            let resource = dice.roll(count);
            let node = dice.roll(self.nodes);
            let value = dice.of(&[10, 50, 100, 200, -50, INFINITY, -INFINITY]);
            let (id, who) = if resource < grouped {
                ("g".to_owned(), members.clone())
            } else {
                (name(resource), vec![resource])
            };
            self.policy.locate(&who, Node(node as u16), value);
            let _ = write!(
                self.constraints,
                "<rsc_location id=\"l{number}\" rsc=\"{id}\" node=\"n{}\" score=\"{}\"/>",
                node + 1,
                score(value)
            );
        }
        // Later ones depend on earlier ones, so that there is no circle.
        for dependent in grouped.max(1)..count {
            let with = dice.roll(dependent);
            if with < grouped || dice.roll(3) > 0 {
                continue;
            }
            let value = dice.of(&[INFINITY, INFINITY, -INFINITY, 30, -30]);
            self.policy.together.push(ColocationRule {
                dependent,
                dependent_promoted: false,
                with,
                with_promoted: false,
                score: value,
            });
            let _ = write!(
                self.constraints,
                "<rsc_colocation id=\"c{dependent}\" rsc=\"{}\" with-rsc=\"{}\" score=\"{}\"/>",
                name(dependent),
                name(with),
                score(value)
            );
        }
        for then in grouped.max(1)..count {
            let first = dice.roll(then);
            if first < grouped || dice.roll(4) > 0 {
                continue;
            }
            self.policy.sequences.push(OrderingRule {
                first,
                first_promoted: false,
                then,
                then_promoted: false,
                per_node: false,
            });
            let _ = write!(
                self.constraints,
                "<rsc_order id=\"o{then}\" first=\"{}\" then=\"{}\"/>",
                name(first),
                name(then)
            );
        }
        self.policy.arrange().expect("no circle");
    }

    fn usable(&self) -> Nodes {
        NodeSet::first_n(self.nodes) - self.off - self.standby
    }

    fn ours(&self) -> Vec<Nodes> {
        let places = self.policy.places(self.usable(), &self.known, false);
        places.iter().map(|place| place.nodes).collect()
    }

    fn xml(&self) -> String {
        let mut nodes = String::new();
        let mut status = String::new();
        for node in 0..self.nodes {
            let (id, at) = (node + 1, Node(node as u16));
            let standby = if self.standby.contains(at) {
                format!(
                    "<instance_attributes id=\"a{id}\"><nvpair id=\"s{id}\" name=\"standby\" value=\"on\"/></instance_attributes>"
                )
            } else {
                String::new()
            };
            let _ = write!(nodes, "<node id=\"{id}\" uname=\"n{id}\">{standby}</node>");
            if self.off.contains(at) {
                let _ = write!(
                    status,
                    "<node_state id=\"{id}\" uname=\"n{id}\" in_ccm=\"false\" crmd=\"offline\" join=\"down\" expected=\"down\"/>"
                );
                continue;
            }
            let (mut fails, mut running) = (String::new(), String::new());
            for (resource, known) in self.known.iter().enumerate() {
                let name = name(resource);
                if known.banned.contains(at) {
                    let _ = write!(
                        fails,
                        "<nvpair id=\"f{id}{name}\" name=\"fail-count-{name}#monitor_10000\" value=\"1\"/>\
                        <nvpair id=\"t{id}{name}\" name=\"last-failure-{name}#monitor_10000\" value=\"1700000000\"/>"
                    );
                }
                let (operation, code) = if known.located.contains(at) {
                    ("start", 0)
                } else {
                    ("monitor", 7)
                };
                let key = "1:1:0:00000000-0000-0000-0000-000000000000";
                let _ = write!(
                    running,
                    "<lrm_resource id=\"{name}\" class=\"ocf\" provider=\"heartbeat\" type=\"Dummy\">\
                    <lrm_rsc_op id=\"{name}_last_0\" operation_key=\"{name}_{operation}_0\" operation=\"{operation}\" crm_feature_set=\"3.16.2\" \
                    transition-key=\"{key}\" transition-magic=\"0:{code};{key}\" on_node=\"n{id}\" call-id=\"5\" rc-code=\"{code}\" op-status=\"0\" \
                    interval=\"0\" last-rc-change=\"1700000000\"/></lrm_resource>"
                );
            }
            let _ = write!(
                status,
                "<node_state id=\"{id}\" uname=\"n{id}\" in_ccm=\"true\" crmd=\"online\" join=\"member\" expected=\"member\">\
                <transient_attributes id=\"{id}\"><instance_attributes id=\"x{id}\">{fails}</instance_attributes></transient_attributes>\
                <lrm id=\"{id}\"><lrm_resources>{running}</lrm_resources></lrm></node_state>"
            );
        }
        format!(
            "<cib crm_feature_set=\"3.16.2\" validate-with=\"pacemaker-3.8\" epoch=\"1\" num_updates=\"0\" admin_epoch=\"0\" have-quorum=\"1\" dc-uuid=\"1\">\
             <configuration><crm_config><cluster_property_set id=\"set\"><nvpair id=\"fencing\" name=\"stonith-enabled\" value=\"false\"/></cluster_property_set></crm_config>\
             <nodes>{nodes}</nodes><resources>{}</resources><constraints>{}</constraints></configuration><status>{status}</status></cib>",
            self.resources, self.constraints
        )
    }

    /// The places that the real scheduler gives.
    fn theirs(&self, seed: u64) -> Vec<Nodes> {
        let file =
            std::env::temp_dir().join(format!("quorate-crm-{}-{seed}.xml", std::process::id()));
        std::fs::write(&file, self.xml()).expect("a file");
        let output = Command::new(PROGRAM)
            .args(["--run", "--output-as=xml", "--xml-file"])
            .arg(&file)
            .output()
            .expect("it runs");
        let _ = std::fs::remove_file(&file);
        let text = String::from_utf8_lossy(&output.stdout);
        assert!(
            text.contains("<actions"),
            "{text}{}",
            String::from_utf8_lossy(&output.stderr)
        );
        let mut places: Vec<Nodes> = self.known.iter().map(|known| known.located).collect();
        for line in text.lines().filter(|line| line.contains("<rsc_action ")) {
            let value = |key: &str| {
                let after = line.split_once(&format!(" {key}=\""))?.1;
                Some(after.split('"').next().unwrap_or_default().to_owned())
            };
            let resource = value("resource").expect("a resource");
            let Some(index) = resource
                .strip_prefix('r')
                .and_then(|n| n.parse::<usize>().ok())
            else {
                continue;
            };
            let node = |key: &str| {
                let number: u16 = value(key)?.strip_prefix('n')?.parse().ok()?;
                Some(NodeSet::single(Node(number - 1)))
            };
            // What another resource must be started for, and cannot.
            if value("blocked").as_deref() == Some("true") {
                continue;
            }
            match value("action").as_deref() {
                Some("start") => places[index] = node("node").expect("a node"),
                Some("move" | "migrate") => places[index] = node("dest").expect("a node"),
                Some("stop") => places[index] = NodeSet::EMPTY,
                Some("restart" | "recover" | "reload") => {}
                other => panic!("{other:?} in {line}"),
            }
        }
        places
    }
}

#[test]
fn resources_go_where_the_real_scheduler_puts_them() {
    if Command::new(PROGRAM).arg("--version").output().is_err() {
        tools::missing(PROGRAM, "apt-get install pacemaker-cli-utils");
        return;
    }
    let mut different = Vec::new();
    for seed in 0..CLUSTERS {
        let cluster = Cluster::random(seed);
        let (ours, theirs) = (cluster.ours(), cluster.theirs(seed));
        if ours != theirs {
            let show = |places: &[Nodes]| -> String {
                let one = |nodes: &Nodes| {
                    nodes
                        .first()
                        .map_or("-".to_owned(), |n| format!("n{}", n.0 + 1))
                };
                places.iter().map(one).collect::<Vec<_>>().join(" ")
            };
            let now: Vec<Nodes> = cluster.known.iter().map(|known| known.located).collect();
            different.push(format!(
                "{seed}: now {}, ours {}, theirs {}\n{}\n{}\n",
                show(&now),
                show(&ours),
                show(&theirs),
                cluster.resources,
                cluster.constraints
            ));
        }
    }
    println!(
        "{} of {CLUSTERS} differ\n{}",
        different.len(),
        different.join("\n")
    );
    assert!(
        different.len() <= TOLERATED,
        "{} of {CLUSTERS} differ",
        different.len()
    );
}
