//! The keys of a gray failure, which a fault script and `[gray_failure.NAME]` share.

use super::{
    Arrival, Cycle, DEFAULT_CLIENT_TIMEOUT, DEFAULT_COMMIT_RATE, DEFAULT_LEASE_TTL, Direction,
    Disk, Effect, GrayFailures, GrayFault, MAX_NETWORK_NODES, Peer, ProcessFault,
};
use crate::automaton::{Distribution, Nanos};
use crate::scenario::document::{Item, Value};
use crate::scenario::error::{Origin, Result, ScenarioError};
use crate::scenario::nearest::suggestion;
use crate::scenario::reader::{self, Reader};
use crate::scenario::{CLIENTS, Files, Scenario, delay};

/// The values of `do`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Cut,
    Degrade,
    Flap,
    Disk,
    Pause,
    Process(ProcessFault),
}

pub(crate) const KINDS: [(&str, Kind); 10] = [
    ("cut", Kind::Cut),
    ("degrade", Kind::Degrade),
    ("flap", Kind::Flap),
    ("disk", Kind::Disk),
    ("pause", Kind::Pause),
    ("fail_start", Kind::Process(ProcessFault::FailsToStart)),
    ("crash_loop", Kind::Process(ProcessFault::CrashLoop)),
    ("refuse", Kind::Process(ProcessFault::Refuses)),
    ("expire", Kind::Process(ProcessFault::ExpiredCertificate)),
    (
        "misconfigure",
        Kind::Process(ProcessFault::BadConfiguration),
    ),
];

/// The nodes or the link of a fault, as written. No names stand for all nodes.
#[derive(Clone, Debug)]
pub struct Place {
    pub names: Vec<(String, Origin)>,
    pub is_link: bool,
}

impl Place {
    pub fn read(reader: &Reader<'_>, allows_link: bool) -> Result<Place> {
        let link = allows_link.then(|| reader.item("link")).flatten();
        let item = match (reader.item("nodes"), link) {
            (Some(_), Some(link)) => {
                let message = "a fault has either `nodes` or `link`, and not both";
                return Err(link.error(message, "beside `nodes`"));
            }
            (nodes, link) => nodes.or(link),
        };
        let names = item.map(reader::texts).transpose()?.unwrap_or_default();
        if let Some(item) = link.filter(|_| names.len() != 2 || names[0].0 == names[1].0) {
            let message = "a link needs exactly two different nodes";
            return Err(item
                .error(message, "not a link")
                .help("write link = [\"server1\", \"server2\"]"));
        }
        if let Some(item) = item.filter(|_| names.is_empty()) {
            let message = "at least one name is needed here";
            return Err(item.error(message, "empty"));
        }
        let owned = |(name, origin): (&str, &Origin)| (name.to_owned(), origin.clone());
        Ok(Place {
            names: names.into_iter().map(owned).collect(),
            is_link: link.is_some(),
        })
    }

    /// Its nodes in the order written, restricted to those of the process if there is one.
    pub fn nodes(
        &self,
        process: Option<&str>,
        scenario: &Scenario,
        at: &Origin,
    ) -> Result<Vec<usize>> {
        let mut nodes = Vec::new();
        for name in &self.names {
            nodes.extend(members(name, scenario)?);
        }
        if self.names.is_empty() {
            nodes.extend(0..scenario.nodes.len());
        }
        let mut seen = vec![false; scenario.nodes.len()];
        nodes.retain(|node| !std::mem::replace(&mut seen[*node], true));
        let Some(name) = process else {
            return Ok(nodes);
        };
        let processes = || scenario.processes.iter();
        let Some(spec) = processes().find(|spec| spec.name == name) else {
            let message = format!("the scenario has no [process.{name}]");
            return Err(ScenarioError::at(at, message, "unknown process")
                .maybe_help(suggestion(name, processes().map(|spec| &spec.name))));
        };
        nodes.retain(|node| spec.nodes.contains(node));
        if nodes.is_empty() {
            let message = format!("the process `{name}` runs on none of these nodes");
            return Err(ScenarioError::at(at, message, "not on these nodes"));
        }
        Ok(nodes)
    }

    /// A fault at this place that lasts until it is undone. A link is kept at its first node in
    /// the scenario, so that both spellings of it are equal.
    pub fn fault(&self, effect: Effect, scenario: &Scenario, at: &Origin) -> Result<GrayFault> {
        if effect.is_of_network() && scenario.nodes.len() > MAX_NETWORK_NODES {
            let message = format!(
                "gray network faults need a design of at most {MAX_NETWORK_NODES} nodes, and this one has {}",
                scenario.nodes.len()
            );
            return Err(ScenarioError::at(at, message, "too many nodes")
                .help("model the affected part of the design with fewer nodes"));
        }
        let (effect, nodes, peer) = match &self.names[..] {
            [from, to] if self.is_link => {
                match (link_end(from, scenario)?, link_end(to, scenario)?) {
                    (Some(a), Some(b)) if a < b => (effect, vec![a], Peer::Node(b)),
                    (Some(a), Some(b)) if a > b => (effect.reversed(), vec![b], Peer::Node(a)),
                    (Some(a), None) => (effect, vec![a], Peer::Clients),
                    (None, Some(b)) => (effect.reversed(), vec![b], Peer::Clients),
                    _ => {
                        let message = "a link needs two different nodes";
                        return Err(ScenarioError::at(&to.1, message, "the same node twice"));
                    }
                }
            }
            _ => {
                let nodes = self.nodes(effect.process(), scenario, at)?;
                (effect, nodes, Peer::All)
            }
        };
        Ok(GrayFault {
            name: String::new(),
            effect,
            nodes,
            peer,
            arrival: None,
            lasts: Distribution::Never,
        })
    }
}

fn members((name, origin): &(String, Origin), scenario: &Scenario) -> Result<Vec<usize>> {
    if let Some(node) = scenario.nodes.iter().position(|node| node.name == *name) {
        return Ok(vec![node]);
    }
    let group = scenario.node_sets().find(|group| group.name == *name);
    group.map(|group| group.members.clone()).ok_or_else(|| {
        let nodes = scenario.nodes.iter().map(|node| &node.name);
        let candidates = nodes.chain(scenario.node_sets().map(|group| &group.name));
        ScenarioError::no_such(origin, "node or group", name, "unknown", candidates)
    })
}

/// A node, or `None` for the clients.
fn link_end(written: &(String, Origin), scenario: &Scenario) -> Result<Option<usize>> {
    let (name, origin) = written;
    if name == CLIENTS {
        return Ok(None);
    }
    match members(written, scenario)?[..] {
        [node] => Ok(Some(node)),
        ref nodes => {
            let message = format!("`{}` stands for {} nodes", name, nodes.len());
            Err(ScenarioError::at(
                origin,
                message,
                "one node is needed here",
            ))
        }
    }
}

impl Kind {
    pub fn allows_link(self) -> bool {
        matches!(self, Kind::Cut | Kind::Degrade | Kind::Flap)
    }

    /// Reads the effect. A pause has no cycle yet: scripts and scenarios time it differently.
    pub fn effect(self, reader: &Reader<'_>, target: &Place) -> Result<Effect> {
        Ok(match self {
            Kind::Cut => Effect::Cut(direction(reader, target)?),
            Kind::Degrade => {
                let (loss, delay) = (
                    reader.share_if_any("loss")?,
                    reader.duration_if_any("delay")?,
                );
                if loss.is_none() && delay.is_none() {
                    let message = "`degrade` needs `loss`, `delay` or both";
                    return Err(reader
                        .error(message, "this fault")
                        .help("write loss = \"20%\" or delay = \"200ms\""));
                }
                Effect::Degrade {
                    direction: direction(reader, target)?,
                    loss: loss.unwrap_or_default(),
                    delay_s: delay.map_or(0.0, Nanos::seconds),
                }
            }
            Kind::Flap => Effect::Flap {
                cycle: Cycle {
                    on_s: seconds(reader.required("down")?)?,
                    off_s: seconds(reader.required("up")?)?,
                },
                carrier: target.is_link || reader.flag_if_any("carrier")?.unwrap_or(false),
            },
            Kind::Disk => {
                let states = [
                    ("slow", None),
                    ("stalled", Some(Disk::Stalled)),
                    ("full", Some(Disk::Full)),
                ];
                Effect::Disk(match reader::word(reader.required("state")?, &states)? {
                    Some(state) => state,
                    None => Disk::Slow {
                        latency_s: seconds(reader.required("latency")?)?,
                    },
                })
            }
            Kind::Pause => Effect::Pause {
                process: reader.text_if_any("process")?.map(str::to_owned),
                cycle: None,
            },
            Kind::Process(fault) => Effect::Process {
                process: reader.text("process")?.to_owned(),
                fault,
                stagger_s: reader.item("stagger").map(seconds).transpose()?,
            },
        })
    }
}

/// `one_way = true` is from the first end of a link to the second; nodes name a `direction`.
fn direction(reader: &Reader<'_>, target: &Place) -> Result<Direction> {
    const WORDS: [(&str, Direction); 5] = [
        ("incoming", Direction::Incoming),
        ("outgoing", Direction::Outgoing),
        ("both", Direction::Both),
        ("in", Direction::Incoming),
        ("out", Direction::Outgoing),
    ];
    let one_way = reader.flag_if_any("one_way")?;
    let (message, help) = match (
        target.is_link,
        one_way,
        reader.word_if_any("direction", &WORDS)?,
    ) {
        (true, Some(true), None) => return Ok(Direction::Outgoing),
        (_, None | Some(false), None) => return Ok(Direction::Both),
        (true, _, Some(_)) => (
            "`direction` applies to nodes, not to a link",
            "write one_way = true, which affects the packets from the first node to the second",
        ),
        (false, Some(true), None) => (
            "a one-way fault of nodes needs a `direction`",
            "write direction = \"incoming\" or \"outgoing\"",
        ),
        (false, _, Some(way)) if one_way != Some(way == Direction::Both) => return Ok(way),
        (false, _, Some(_)) => ("`one_way` contradicts `direction`", "remove `one_way`"),
    };
    Err(reader.error(message, "this fault").help(help))
}

/// A duration of at least a microsecond, in seconds.
pub(crate) fn seconds(item: &Item) -> Result<f64> {
    match reader::duration(item)?.seconds() {
        seconds if seconds >= 1e-6 => Ok(seconds),
        _ => Err(item.error("this duration must be above zero", "too short")),
    }
}

/// The settings of a scenario, without its faults.
pub(crate) fn settings(reader: &Reader<'_>, document: &Item) -> Result<GrayFailures> {
    let timeout = reader.item("client_timeout").map(seconds).transpose()?;
    let ttl = reader.item("lease_ttl").map(seconds).transpose()?;
    let [disks, refusals, leases] =
        ["node.disk_", ".accepting", ".leases"].map(|name| mentions(document, name));
    Ok(GrayFailures {
        client_timeout: timeout.map_or(DEFAULT_CLIENT_TIMEOUT, Nanos::from_seconds),
        commit_rate: reader
            .item("commit_rate")
            .map_or(Ok(DEFAULT_COMMIT_RATE), reader::rate)?,
        lease_ttl: ttl.map_or(DEFAULT_LEASE_TTL, Nanos::from_seconds),
        has_signals: disks || refusals || leases,
        reads_disks: disks,
        reads_refusals: refusals,
        has_idle_repair: false,
        faults: Vec::new(),
    })
}

fn mentions(item: &Item, name: &str) -> bool {
    match &item.value {
        Value::Text(text) => text.contains(name),
        Value::Array(items) => items.iter().any(|child| mentions(child, name)),
        Value::Table(table) => table
            .entries
            .iter()
            .any(|entry| mentions(&entry.item, name)),
        _ => false,
    }
}

/// A table `[gray_failure.NAME]`.
pub(crate) fn random(
    name: &str,
    item: &Item,
    scenario: &Scenario,
    files: &dyn Files,
) -> Result<GrayFault> {
    let reader = Reader::new(item, &format!("[gray_failure.{name}]"))?;
    let kind = reader::word(reader.required("do")?, &KINDS)?;
    let target = Place::read(&reader, kind.allows_link())?;
    let effect = kind.effect(&reader, &target)?;
    let at = effect.process().and_then(|_| reader.item("process"));
    let at = at.map_or(&item.origin, |process| &process.origin);
    let is_staged = matches!(
        effect,
        Effect::Process {
            stagger_s: Some(_),
            ..
        }
    );
    let is_shared = matches!(
        kind,
        Kind::Process(ProcessFault::ExpiredCertificate | ProcessFault::BadConfiguration)
    );
    let together = reader
        .flag_if_any("together")?
        .unwrap_or(is_shared || is_staged);
    if is_staged && !together {
        let message = "`stagger` needs a fault that spreads over its nodes";
        return Err(item
            .error(message, "together = false")
            .help("remove `together` or `stagger`"));
    }
    let every = time(&reader, "mtbf", "every", delay::interval, files)?;
    let key = if kind == Kind::Pause {
        "length"
    } else {
        "lasts"
    };
    let fault = GrayFault {
        name: name.to_owned(),
        arrival: Some(Arrival { every, together }),
        lasts: time(&reader, "mttr", key, delay::distribution, files)?,
        ..target.fault(effect, scenario, at)?
    };
    reader.flag_if_any("replaces")?;
    reader.finish()?;
    Ok(fault)
}

/// The mean of an exponential time under the first key, or any distribution under the second.
fn time(
    reader: &Reader<'_>,
    mean: &str,
    any: &str,
    distribution: fn(&Item, &dyn Files) -> Result<Distribution>,
    files: &dyn Files,
) -> Result<Distribution> {
    match (reader.item(mean), reader.item(any)) {
        (Some(item), None) if reader::text(item).is_ok_and(|text| text == "never") => {
            Ok(Distribution::Never)
        }
        (Some(item), None) => Ok(Distribution::Exponential {
            mean: delay::positive_mean(item)?,
        }),
        (None, Some(item)) => distribution(item, files),
        (None, None) => Err(reader.missing_both(mean, any)),
        (Some(_), Some(item)) => {
            let message = format!("`{mean}` and `{any}` give the same time");
            Err(item.error(message, "set twice").help("remove one of them"))
        }
    }
}
