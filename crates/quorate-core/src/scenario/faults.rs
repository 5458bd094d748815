//! Fault scripts: what `quorate replay` does to a cluster, and when.
//!
//! ```toml
//! [[fault]]
//! at = "60s"                    # or at = ["60s", "62s"]: uniform between the two
//! do = "power_off"
//! nodes = ["server1"]
//!
//! [[fault]]
//! after = { signal = "vip", is = ["server2"], plus = "1s" }
//! do = "start"
//! nodes = ["server1"]
//! ```

use super::dependency::DEPENDENCY;
use super::document::{self, Item, Value};
use super::error::{Origin, Result, ScenarioError};
use super::gray::ProcessFault;
use super::gray::read::{KINDS, Kind};
use super::gray::script::Injection;
use super::reader::{self, Reader};
use crate::automaton::{KillTarget, Nanos};
use crate::sort::Sort;

/// At most this many faults in one script.
const MAX_FAULTS: usize = 10_000;
/// How long the timeline goes on after the last fault, where the script does not say.
const DEFAULT_TAIL: Nanos = Nanos(300 * 1_000_000_000);

/// A list of names, each with its place in the file.
pub type Names = Vec<(String, Origin)>;

/// A checked fault script. Names of nodes and processes are looked up by the model.
#[derive(Clone, Debug)]
pub struct FaultScript {
    /// What it shows, in words.
    pub name: String,
    /// The end of the timeline.
    pub until: Nanos,
    /// The faults, in the order of the file.
    pub faults: Vec<Fault>,
}

/// One fault.
#[derive(Clone, Debug)]
pub struct Fault {
    /// When it happens.
    pub when: When,
    /// What happens.
    pub action: Action,
    /// Where the fault stands in the file.
    pub origin: Origin,
}

/// When a fault happens.
#[derive(Clone, Debug)]
pub enum When {
    /// At this time, or anywhere between two times (a fresh phase for each replication).
    At { low: Nanos, high: Nanos },
    /// So long after a signal has had these members for the first time since
    /// the previous fault of the script.
    After {
        signal: String,
        is: Names,
        plus: Nanos,
        origin: Origin,
    },
}

/// What happens.
#[derive(Clone, Debug)]
pub enum Action {
    /// To whole nodes, or to one process on them. A dependency is named `dependency.NAME`.
    Do {
        verb: Verb,
        nodes: Names,
        process: Option<(String, Origin)>,
    },
    /// A cable is pulled, or packets are filtered (`carrier = true`).
    CutNodes { nodes: Names, carrier: bool },
    /// The path between two places; "clients" is where the users are.
    CutLink((String, Origin), (String, Origin)),
    /// The network falls into these groups; "clients" may be a member of one.
    Partition(Vec<Names>),
    /// Cuts are undone: of these nodes, or all.
    Heal(Names),
    /// The cut of one path is undone.
    HealLink((String, Origin), (String, Origin)),
    /// Triggers an event that is otherwise random, e.g. `rack1.failure`.
    Happen((String, Origin)),
    /// A round of maintenance begins.
    Maintain { name: (String, Origin), bad: bool },
    /// A person acts.
    Operator {
        protocol: Option<(String, Origin)>,
        action: (String, Origin),
        nodes: Names,
    },
}

/// What is done to a node or a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verb {
    /// Nodes only.
    PowerOff,
    /// Nodes only.
    Crash,
    /// Processes only.
    Kill(KillTarget),
    /// Nodes or processes.
    Stop,
    /// Nodes or processes.
    Start,
    /// Processes only: a stop and a start.
    Restart,
    /// Nodes or processes.
    Freeze,
    /// Nodes or processes.
    Thaw,
}

#[derive(Clone, Copy)]
enum Word {
    Verb(Verb),
    Gray(Kind),
    Fix,
    Heal,
    Partition,
    Operator,
    Maintain,
    Happen,
}

const WORDS: [(&str, Word); 14] = [
    ("power_off", Word::Verb(Verb::PowerOff)),
    ("crash", Word::Verb(Verb::Crash)),
    ("kill", Word::Verb(Verb::Kill(KillTarget::All))),
    ("stop", Word::Verb(Verb::Stop)),
    ("start", Word::Verb(Verb::Start)),
    ("restart", Word::Verb(Verb::Restart)),
    ("freeze", Word::Verb(Verb::Freeze)),
    ("thaw", Word::Verb(Verb::Thaw)),
    ("heal", Word::Heal),
    ("partition", Word::Partition),
    ("operator", Word::Operator),
    ("maintain", Word::Maintain),
    ("happen", Word::Happen),
    ("fix", Word::Fix),
];

/// These words mean `start` only as verbs: among keys, `start` is a duration.
fn suggest_start(error: Box<ScenarioError>, verb: &Item) -> Box<ScenarioError> {
    let written = reader::text(verb).unwrap_or_default().to_lowercase();
    match written.replace(['_', '-', ' '], "").as_str() {
        "poweron" | "powerup" | "turnon" | "switchon" | "boot" | "repair" | "restore"
        | "recover" => error.help("did you mean `start` (bring a node or process back)?"),
        _ => error,
    }
}

/// A script without faults.
pub fn calm() -> FaultScript {
    FaultScript {
        name: String::new(),
        until: DEFAULT_TAIL,
        faults: Vec::new(),
    }
}

/// Reads a fault script.
pub fn script(name: &str, text: &str) -> Result<FaultScript> {
    let item = document::parse(name, text)?;
    if text.trim().is_empty() {
        let help = "a script needs at least one [[fault]], or `until` for a run without faults";
        return Err(item.error(format!("{name} is empty"), "empty").help(help));
    }
    let reader = Reader::new(&item, "a fault script")?;
    if let Some(schema) = reader.item("schema") {
        reader::integer(schema, 1, 1)?;
    }
    let title = reader.text_if_any("name")?.unwrap_or(name).to_owned();
    let until = reader.item("until");
    let list = reader.list_if_any("fault")?;
    if let Some(extra) = list.get(MAX_FAULTS) {
        let message = format!("the script has too many faults: {}", list.len());
        return Err(extra.error(message, format!("the limit is {MAX_FAULTS}")));
    }
    let faults = list.iter().map(fault).collect::<Result<Vec<_>>>()?;
    reader.finish()?;
    Ok(FaultScript {
        name: title,
        until: end(until, &faults)?,
        faults,
    })
}

/// The end of the timeline: what the script says, or some minutes after its
/// last fault, as far as that can be known beforehand.
fn end(until: Option<&Item>, faults: &[Fault]) -> Result<Nanos> {
    let last = faults
        .iter()
        .fold(Nanos::ZERO, |last, fault| match &fault.when {
            When::At { high, .. } => last.max(*high),
            When::After { plus, .. } => last + *plus,
        });
    let Some(item) = until else {
        let lengths = faults
            .iter()
            .filter_map(|fault| fault.action.gray()?.change.lasts());
        return Ok(last + lengths.max().unwrap_or_default() + DEFAULT_TAIL);
    };
    let until = reader::duration(item)?;
    let late = faults
        .iter()
        .find(|fault| matches!(fault.when, When::At { high, .. } if high > until));
    match late {
        None => Ok(until),
        Some(fault) => Err(ScenarioError::at(
            &fault.origin,
            "this fault would happen after the end of the script",
            format!("the script ends at {until}"),
        )
        .help("increase `until`, or omit it")),
    }
}

fn fault(item: &Item) -> Result<Fault> {
    let reader = Reader::new(item, "a fault")?;
    let when = when(&reader)?;
    let word_item = reader.required("do")?;
    let gray = KINDS.map(|(word, kind)| (word, Word::Gray(kind)));
    let is_plain = || {
        ["one_way", "direction", "lasts"]
            .iter()
            .all(|key| reader.item(key).is_none())
    };
    let word = reader::word(word_item, &[&WORDS[..], &gray].concat());
    let action = match word.map_err(|error| suggest_start(error, word_item))? {
        Word::Verb(verb) => verb_action(&reader, verb, word_item)?,
        Word::Gray(Kind::Cut) if is_plain() => cut(&reader)?,
        Word::Gray(kind) => Injection::read(kind, &reader)?.into(),
        Word::Fix => Injection::read_fix(&reader)?.into(),
        Word::Heal => match reader.item("link") {
            Some(item) => {
                let (a, b) = link(item)?;
                Action::HealLink(a, b)
            }
            None => Action::Heal(reader.item("nodes").map_or(Ok(Vec::new()), names)?),
        },
        Word::Partition => Action::Partition(groups(reader.required("groups")?)?),
        Word::Happen => Action::Happen(name(reader.required("event")?)?),
        Word::Maintain => Action::Maintain {
            name: name(reader.required("name")?)?,
            bad: reader.flag_if_any("bad")?.unwrap_or(false),
        },
        Word::Operator => Action::Operator {
            protocol: reader.item("protocol").map(name).transpose()?,
            action: name(reader.required("action")?)?,
            nodes: reader.item("nodes").map_or(Ok(Vec::new()), members)?,
        },
    };
    reader.finish()?;
    Ok(Fault {
        when,
        action,
        origin: item.origin.clone(),
    })
}

fn when(reader: &Reader<'_>) -> Result<When> {
    match (reader.item("at"), reader.item("after")) {
        (Some(item), None) => match &item.value {
            Value::Array(pair) => window(item, pair),
            _ => {
                let at = reader::duration(item)?;
                Ok(When::At { low: at, high: at })
            }
        },
        (None, Some(item)) => {
            let after = Reader::new(item, "`after`")?;
            let signal = after.required("signal")?;
            let when = When::After {
                signal: reader::text(signal)?.to_owned(),
                is: members(after.required("is")?)?,
                plus: after.duration_if_any("plus")?.unwrap_or(Nanos::ZERO),
                origin: signal.origin.clone(),
            };
            after.finish()?;
            Ok(when)
        }
        _ => Err(reader.error("a fault needs either `at` or `after`, and not both", "this fault")
            .help("write at = \"60s\", or after = { signal = \"vip\", is = [\"server2\"], plus = \"1s\" }")),
    }
}

/// `["60s", "62s"]`: somewhere between the two.
fn window(item: &Item, pair: &[Item]) -> Result<When> {
    let [first, second] = pair else {
        let message = "a time window needs a start and an end";
        return Err(item
            .error(message, format!("{} here", pair.len()))
            .help("write at = [\"60s\", \"62s\"]"));
    };
    let (low, high) = (reader::duration(first)?, reader::duration(second)?);
    if low > high {
        let message = "the time window ends before it starts";
        return Err(second.error(message, "earlier than the start"));
    }
    Ok(When::At { low, high })
}

fn groups(item: &Item) -> Result<Vec<Names>> {
    let groups: Vec<Names> = reader::list(item)?
        .iter()
        .map(names)
        .collect::<Result<_>>()?;
    if groups.is_empty() {
        return Err(item
            .error("a partition needs at least one group", "empty")
            .help("nodes that are not listed form one more group"));
    }
    let mut all: Vec<&(String, Origin)> = groups.iter().flatten().collect();
    all.order_by(|a, b| a.0.cmp(&b.0));
    match all.windows(2).find(|pair| pair[0].0 == pair[1].0) {
        None => Ok(groups),
        Some(pair) => Err(ScenarioError::at(
            &pair[1].1,
            format!("`{}` is listed twice in a partition", pair[1].0),
            "duplicate",
        )),
    }
}

fn verb_action(reader: &Reader<'_>, verb: Verb, word_item: &Item) -> Result<Action> {
    if let Some(item) = reader.item(DEPENDENCY) {
        return dependency_action(reader, verb, item, word_item);
    }
    let process = reader.item("process").map(name).transpose()?;
    let verb = match verb {
        Verb::Kill(_) => {
            const TARGETS: [(&str, KillTarget); 3] = [
                ("all", KillTarget::All),
                ("parent", KillTarget::Parent),
                ("child", KillTarget::Child),
            ];
            Verb::Kill(
                reader
                    .word_if_any("which", &TARGETS)?
                    .unwrap_or(KillTarget::All),
            )
        }
        Verb::Freeze | Verb::Thaw => {
            const IS_PARENT: [(&str, bool); 2] = [("all", false), ("parent", true)];
            if reader.word_if_any("which", &IS_PARENT)? == Some(true) {
                reader.required("process")?;
                reader.required("nodes")?;
                // The parent accepts connections, and its children serve the open ones.
                if verb == Verb::Freeze {
                    return Ok(
                        Injection::read(Kind::Process(ProcessFault::Refuses), reader)?.into(),
                    );
                }
            }
            verb
        }
        other => other,
    };
    match (verb, &process) {
        (Verb::Kill(_), None) => {
            return Err(word_item
                .error("`kill` needs a `process`", "`process` is missing")
                .help("to take down a whole node, use power_off or crash"));
        }
        (Verb::Restart, None) => {
            return Err(word_item
                .error("`restart` needs a `process`", "`process` is missing")
                .help("to reboot a node, use a `stop` fault and a later `start` fault"));
        }
        (Verb::PowerOff | Verb::Crash, Some((_, origin))) => {
            let message = "power_off and crash apply to nodes, not to processes";
            return Err(ScenarioError::at(origin, message, "a process")
                .help("use kill, stop or freeze for a process"));
        }
        _ => {}
    }
    Ok(Action::Do {
        verb,
        nodes: names(reader.required("nodes")?)?,
        process,
    })
}

fn dependency_action(reader: &Reader<'_>, verb: Verb, item: &Item, word: &Item) -> Result<Action> {
    if let Some(other) = reader.item("nodes").or(reader.item("process")) {
        let message = "a fault applies either to a dependency or to nodes, and not to both";
        return Err(other
            .error(message, "beside `dependency`")
            .help("write two faults with the same `at`"));
    }
    if matches!(verb, Verb::Kill(_) | Verb::Restart) {
        let message = "a dependency has no processes to kill or restart";
        return Err(word
            .error(message, "does not apply")
            .help("use `stop` to begin an outage and `start` to end it"));
    }
    let signal = |(name, origin)| (format!("{DEPENDENCY}.{name}"), origin);
    Ok(Action::Do {
        verb,
        nodes: names(item)?.into_iter().map(signal).collect(),
        process: None,
    })
}

fn cut(reader: &Reader<'_>) -> Result<Action> {
    match (reader.item("nodes"), reader.item("link")) {
        (Some(item), None) => Ok(Action::CutNodes {
            nodes: names(item)?,
            carrier: reader.flag_if_any("carrier")?.unwrap_or(false),
        }),
        (None, Some(item)) => {
            let (a, b) = link(item)?;
            Ok(Action::CutLink(a, b))
        }
        _ => Err(reader.error(
            "`cut` needs either `nodes` or `link`, and not both",
            "this fault",
        )),
    }
}

fn link(item: &Item) -> Result<((String, Origin), (String, Origin))> {
    let ends = names(item)?;
    match <[(String, Origin); 2]>::try_from(ends) {
        Ok([a, b]) if a.0 == b.0 => Err(ScenarioError::at(
            &b.1,
            "a link needs two different nodes",
            "the same node twice",
        )),
        Ok([a, b]) => Ok((a, b)),
        Err(ends) => {
            let message = "a link needs exactly two nodes";
            Err(item
                .error(message, format!("{} here", ends.len()))
                .help("write link = [\"server1\", \"server2\"]"))
        }
    }
}

fn name(item: &Item) -> Result<(String, Origin)> {
    Ok((reader::text(item)?.to_owned(), item.origin.clone()))
}

/// Names of nodes, or none: a script may wait until a signal has no members.
fn members(item: &Item) -> Result<Names> {
    Ok(reader::texts(item)?
        .into_iter()
        .map(|(text, origin)| (text.to_owned(), origin.clone()))
        .collect())
}

fn names(item: &Item) -> Result<Names> {
    let names = members(item)?;
    if names.is_empty() {
        return Err(item.error("at least one name is needed here", "empty"));
    }
    Ok(names)
}
