//! What a fault script does, in words.

use super::dependency;
use super::faults::{Action, Names, Verb};
use crate::automaton::KillTarget;
use crate::data::words;
use std::fmt;

/// A sentence in which `{0}`, `{1}` and so on stand for names and values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultWords {
    /// The sentence before its names are filled in.
    pub sentence: &'static str,
    korean: &'static str,
    about: Vec<String>,
    /// How long a gray failure lasts.
    lasts: Option<String>,
}

impl FaultWords {
    /// An action in words.
    pub fn of(action: &Action) -> FaultWords {
        let gray = action.gray();
        let (key, about) = gray
            .as_ref()
            .map(super::gray::words::describe)
            .unwrap_or_else(|| {
                let (key, first, second) = describe(action);
                (key, vec![first, second])
            });
        let lasts = gray.and_then(|injection| injection.change.lasts());
        let text = &words::common().faults[key];
        FaultWords {
            sentence: &text.en,
            korean: &text.ko,
            about,
            lasts: lasts.map(|time| super::gray::words::time(time.seconds())),
        }
    }

    /// The sentence in Korean, with its names.
    #[doc(hidden)]
    pub fn in_korean(&self) -> String {
        self.completed(self.korean, |text| &text.ko)
    }

    /// Another sentence, such as one in another language, with the same names.
    pub fn told_as(&self, sentence: &str) -> String {
        let values = self.about.iter().enumerate();
        values.fold(sentence.to_owned(), |text, (index, value)| {
            text.replace(&format!("{{{index}}}"), value)
        })
    }

    /// Fills in the sentence. A gray failure may apply to all nodes and have a duration.
    fn completed(&self, sentence: &str, language: fn(&words::Text) -> &str) -> String {
        let [all, lasting] =
            ["all_nodes", "lasting"].map(|key| language(&words::common().faults[key]));
        let nodes = if self.about[0].is_empty() { all } else { "{0}" };
        let text = self.told_as(&sentence.replace("{0}", nodes));
        match &self.lasts {
            Some(length) => lasting.replace("{1}", length).replace("{0}", &text),
            None => text,
        }
    }
}

impl fmt::Display for FaultWords {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.completed(self.sentence, |text| &text.en))
    }
}

/// The key in `[faults]` of `models/common/words.toml`, and the names that the sentence takes.
fn describe(action: &Action) -> (&'static str, String, String) {
    let none = String::new;
    if let Action::Do { verb, nodes, .. } = action
        && let Some(names) = dependencies(nodes)
    {
        return match verb {
            Verb::Start | Verb::Thaw => ("dependency_up", names, none()),
            _ => ("dependency_down", names, none()),
        };
    }
    match action {
        Action::Do {
            verb,
            nodes,
            process: None,
        } => (of_nodes(*verb), list(nodes), none()),
        Action::Do {
            verb,
            nodes,
            process: Some((process, _)),
        } => (of_process(*verb), list(nodes), process.clone()),
        Action::CutNodes {
            nodes,
            carrier: false,
        } => ("pull_cable", list(nodes), none()),
        Action::CutNodes {
            nodes,
            carrier: true,
        } => ("drop_packets", list(nodes), none()),
        Action::CutLink((a, _), (b, _)) => ("cut_link", a.clone(), b.clone()),
        Action::HealLink((a, _), (b, _)) => ("heal_link", a.clone(), b.clone()),
        Action::Partition(groups) => {
            let groups: Vec<_> = groups.iter().map(list).collect();
            ("partition", groups.join(" | "), none())
        }
        Action::Heal(nodes) if nodes.is_empty() => ("heal_network", none(), none()),
        Action::Heal(nodes) => ("heal_nodes", list(nodes), none()),
        Action::Happen((event, _)) => ("happen", event.clone(), none()),
        Action::Maintain {
            name: (name, _),
            bad: false,
        } => ("maintain", name.clone(), none()),
        Action::Maintain {
            name: (name, _),
            bad: true,
        } => ("maintain_bad", name.clone(), none()),
        Action::Operator {
            action: (action, _),
            nodes,
            ..
        } => {
            if nodes.is_empty() {
                ("operator", action.clone(), none())
            } else {
                ("operator_on_nodes", action.clone(), list(nodes))
            }
        }
    }
}

/// The list of these names, if all are dependencies.
fn dependencies(names: &Names) -> Option<String> {
    let names = names.iter().map(|(name, _)| dependency::of_signal(name));
    let names: Vec<&str> = names.collect::<Option<_>>()?;
    (!names.is_empty()).then(|| names.join(", "))
}

/// The word of a verb in fault scripts.
pub(super) fn of_nodes(verb: Verb) -> &'static str {
    match verb {
        Verb::PowerOff => "power_off",
        Verb::Crash => "crash",
        Verb::Kill(_) => "kill",
        Verb::Stop => "stop",
        Verb::Start => "start",
        Verb::Restart => "restart",
        Verb::Freeze => "freeze",
        Verb::Thaw => "thaw",
    }
}

fn of_process(verb: Verb) -> &'static str {
    match verb {
        Verb::Kill(KillTarget::Parent) => "kill_parent",
        Verb::Kill(KillTarget::Child) => "kill_child",
        Verb::Kill(KillTarget::All) | Verb::PowerOff | Verb::Crash => "kill_process",
        Verb::Stop => "stop_process",
        Verb::Start => "start_process",
        Verb::Restart => "restart_process",
        Verb::Freeze => "freeze_process",
        Verb::Thaw => "thaw_process",
    }
}

fn list(names: &Names) -> String {
    let names: Vec<&str> = names.iter().map(|(name, _)| name.as_str()).collect();
    names.join(", ")
}
