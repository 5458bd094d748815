//! Finds the texts that describe a signal, from its name. A signal is a named set of nodes, such as
//! `galera.writable`. The texts are in `[members]` and `[conditions]` of `models/*/words.toml`: one
//! file for each kind of protocol, and a common one.
//!
//! A name is split at its first dot into `first` and `rest`, and has one of these forms:
//! - `node.up`, `proc.NAME`, ...: a signal of the environment, which belongs to no protocol;
//! - `INSTANCE.SIGNAL`: a signal of a protocol instance, or of a resource that it manages;
//! - a single word, such as `vip`: the holders of a virtual IP;
//! - `NAME` or `NAME.STATE` of a *coverage*: a set of nodes that take over from each other, with
//!   some probability of success. The scenario chooses its name, so it has no fixed prefix.

use quorate_core::data::words::{self, Text, Words};
use quorate_core::scenario::environment::FAILED_FAILOVER;
use quorate_core::scenario::{ProtocolSpec, Scenario};

/// The key and the parameter of a virtual IP, whose signal has no prefix.
const ADDRESS: &str = "address";
/// The default name of that signal.
const USUAL_ADDRESS: &str = "vip";
/// Prefixes of signals that belong to no system, and are followed by a name of the scenario.
const NAMED_PARTS: [&str; 5] = ["proc", "component", "dependency", "load", "maintenance"];

/// The product that a protocol stands for: its preset (a product's defaults for a generic model), or
/// else the product after which the instance is named. Without a preset, `preset()` is the kind.
pub(crate) fn system_of(protocol: &ProtocolSpec) -> &str {
    let preset = protocol.parameters.preset();
    let is_product = words::of(&protocol.kind).names.contains_key(&protocol.name);
    if preset == protocol.kind && is_product {
        &protocol.name
    } else {
        preset
    }
}

/// A signal with its texts.
pub(super) struct Signal<'a> {
    words: &'static Words,
    key: String,
    /// The process, resource or component that it is about.
    about: &'a str,
    /// The kind or preset of its protocol.
    system: &'a str,
    /// Its instance, if the scenario has several of the same system.
    instance: Option<&'a str>,
}

impl<'a> Signal<'a> {
    /// Looks a name up. Without a scenario, as for a saved result, the system is inferred from it.
    pub fn named(name: &'a str, scenario: Option<&'a Scenario>) -> Signal<'a> {
        let (first, rest) = name.split_once('.').unwrap_or((name, ""));
        let signal = Signal::of_world(name, first, rest).or_else(|| match scenario {
            Some(scenario) => Signal::of_scenario(scenario, name, first, rest),
            None => Signal::inferred(first, rest),
        });
        // Two general texts cover the names that are not found. A single word is a condition that
        // the scenario defines, and is quoted (`signal`). Otherwise only the system is named
        // (`unknown`), because its internal state names would mean nothing to a reader.
        let key = if rest.is_empty() { "signal" } else { "unknown" };
        signal.unwrap_or_else(|| Signal::new(words::common(), key, first))
    }

    /// The members of the signal, as a plural noun.
    pub fn members(&self) -> Text {
        self.fill(&self.words.members[&self.key])
    }

    /// What is wrong when a service lacks it, if there is a sentence for that.
    pub fn lacking(&self) -> Option<Text> {
        Some(self.fill(self.words.conditions.get(&self.key)?))
    }

    /// Whether it says that a process works.
    pub fn is_process(&self) -> bool {
        self.key == "proc"
    }

    /// Whether it only says that a server is up.
    pub fn is_liveness(&self) -> bool {
        matches!(self.key.as_str(), "node.up" | "node.running")
    }

    fn new(words: &'static Words, key: &str, about: &'a str) -> Signal<'a> {
        Signal {
            words,
            key: key.to_owned(),
            about,
            system: "",
            instance: None,
        }
    }

    /// The signal with this key, if `words` has texts for it.
    fn lookup(words: &'static Words, key: &str, about: &'a str) -> Option<Signal<'a>> {
        words
            .members
            .contains_key(key)
            .then(|| Signal::new(words, key, about))
    }

    /// A signal `NAME` or `NAME.STATE` of a family whose names the scenario chooses.
    fn of_family(words: &'static Words, family: &str, name: &'a str) -> Option<Signal<'a>> {
        match name.split_once('.') {
            Some((about, state)) => Signal::lookup(words, &format!("{family}.{state}"), about),
            None => Signal::lookup(words, family, name),
        }
    }

    /// A signal of the environment. Fixed names come first, or `load.unresponsive` would be taken for
    /// the load of something named `unresponsive`.
    fn of_world(name: &str, first: &str, rest: &'a str) -> Option<Signal<'a>> {
        match first {
            // The environment adds `SERVICE.failed_failover` to each service whose failover may
            // fail. Its text is the same for all.
            _ if rest == FAILED_FAILOVER => Signal::lookup(words::common(), FAILED_FAILOVER, ""),
            "load" if rest == "unresponsive" => Signal::lookup(words::common(), name, ""),
            "node" | "net" => Signal::lookup(words::common(), name, ""),
            _ if NAMED_PARTS.contains(&first) && !rest.is_empty() => {
                Signal::of_family(words::common(), first, rest)
            }
            _ => None,
        }
    }

    /// A signal of a protocol: one of its fixed signals, or else that of a resource named in `rest`.
    fn of_system(words: &'static Words, system: &'a str, rest: &'a str) -> Option<Signal<'a>> {
        // These keys are templates for names that the scenario chooses, so they never match literally.
        let is_family = |key: &str| key == ADDRESS || key.split('.').next() == Some("resource");
        let exact = Signal::lookup(words, rest, "").filter(|_| !is_family(rest));
        let signal = exact.or_else(|| Signal::of_family(words, "resource", rest))?;
        Some(Signal { system, ..signal })
    }

    /// A signal of one of the scenario's coverages or protocols. Coverages are tried first, because a
    /// name without a dot is otherwise looked up as a virtual IP.
    fn of_scenario(
        scenario: &'a Scenario,
        name: &'a str,
        first: &'a str,
        rest: &'a str,
    ) -> Option<Signal<'a>> {
        if scenario.coverages.iter().any(|spec| spec.name == first) {
            return Signal::of_family(words::common(), "coverage", name);
        }
        let is_owner = |spec: &&ProtocolSpec| {
            if rest.is_empty() {
                spec.parameters.text_if_any(ADDRESS) == Some(name)
            } else {
                spec.name == first
            }
        };
        let protocol = scenario.protocols.iter().find(is_owner)?;
        let (words, system) = (words::of(&protocol.kind), system_of(protocol));
        let signal = if rest.is_empty() {
            Signal::lookup(words, ADDRESS, "")?
        } else {
            Signal::of_system(words, system, rest)?
        };
        let is_sibling = |spec: &&ProtocolSpec| system_of(spec) == system;
        let has_siblings = scenario.protocols.iter().filter(is_sibling).count() > 1;
        Some(Signal {
            instance: has_siblings.then_some(first),
            ..signal
        })
    }

    /// Guesses the system without a scenario: the one after which the instance is named, or else the
    /// only one with such a signal.
    fn inferred(first: &'a str, rest: &'a str) -> Option<Signal<'a>> {
        if rest.is_empty() {
            let mut addresses =
                words::all().filter_map(|(_, texts)| Signal::lookup(texts, ADDRESS, ""));
            return addresses.next().filter(|_| first == USUAL_ADDRESS);
        }
        let is_namesake =
            |kind: &str, texts: &Words| kind == first || texts.names.contains_key(first);
        if let Some((_, words)) = words::all().find(|(kind, texts)| is_namesake(kind, texts)) {
            return Signal::of_system(words, first, rest);
        }
        let mut owners = words::all().filter(|(_, texts)| texts.members.contains_key(rest));
        let (kind, words) = owners.next().filter(|_| owners.next().is_none())?;
        Signal::of_system(words, kind, rest)
    }

    /// Fills the placeholders of a text, and names the instance if it must be told from its siblings.
    fn fill(&self, text: &Text) -> Text {
        let unnamed = Text::same(self.system);
        let system = self.words.names.get(self.system).unwrap_or(&unnamed);
        let text = text.with(&[("about", &Text::same(self.about)), ("system", system)]);
        match self.instance {
            Some(instance) => text.named(instance),
            None => text,
        }
    }
}
