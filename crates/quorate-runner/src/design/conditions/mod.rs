//! The failed part of a service's expression (a `cause` in `attribution`) as a clause in English
//! and Korean.
//!
//! A service is up while a condition on sets of nodes holds. A *signal* is a named set. The model's
//! own signals have dotted names, such as `galera.writable`; a scenario may define further ones, with
//! plain names, from those. `Meet` is the intersection of sets, and `Join` their union.
//!
//! A cause is either a condition that is false, or one operand of an intersection that has too few members.

mod signals;
#[cfg(test)]
mod tests;

use quorate_core::data::words::{Text, phrase};
use quorate_core::scenario::Scenario;
use quorate_core::scenario::expression::{
    Comparison, Condition, CountExpression, Name, SetExpression, parse_condition, parse_set,
};
use quorate_core::sort::Sort;
use quorate_model::model::measure::EVERY_NODE_DOWN;
use signals::Signal;
pub(crate) use signals::system_of;

/// A longer clause is replaced by a general one.
const MAX_CHARS: usize = 120;
/// The most servers that a clause names.
const NAMED_NODES: usize = 3;
/// How many levels of the scenario's own signals are replaced by their definitions. More levels are
/// more specific, but make the clause longer.
const EXPANSION_DEPTH: usize = 2;

/// Why `service` is down while `cause`, a part of its expression, is false.
pub fn describe(scenario: &Scenario, service: &str, cause: &str) -> Text {
    let spec = scenario.service(service);
    let describer = Describer {
        scenario: Some(scenario),
    };
    describer.cause(cause, spec.map(|spec| &spec.up))
}

/// Like [`describe`], for results whose scenario is not available.
pub fn infer(cause: &str) -> Text {
    Describer { scenario: None }.cause(cause, None)
}

/// How many members of a set a service needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Need {
    AtLeast(u64),
    Majority,
    /// A quorum rule, or different numbers in different places.
    Several,
}

impl Need {
    /// What `up` needs of the sets that contain the signal `name`.
    fn of(up: &Condition, name: &str) -> Option<Need> {
        if let Condition::And(parts) = up {
            let needs = parts.iter().filter_map(|part| Need::of(part, name));
            return needs.reduce(|a, b| if a == b { a } else { Need::Several });
        }
        let need = match up {
            Condition::Any(_) => Need::AtLeast(1),
            Condition::Majority(_) => Need::Majority,
            Condition::Compare(CountExpression::Count(_), sign, CountExpression::Number(n, _)) => {
                match Bound::of(*sign, *n, true) {
                    Bound::AtLeast(count) => Need::AtLeast(count),
                    _ => return None,
                }
            }
            // These are causes as a whole, so they never blame one of their operands.
            Condition::Not(_) | Condition::Or(_) | Condition::All(_) => return None,
            _ => Need::Several,
        };
        let mut names = Vec::new();
        up.names(&mut names);
        names.iter().any(|other| other.text == name).then_some(need)
    }
}

/// What is known of a count.
#[derive(Clone, Copy)]
enum Bound {
    Fewer(u64),
    AtLeast(u64),
    Equal(u64),
    Different(u64),
}

impl Bound {
    /// From a comparison with `number` that holds, or does not.
    fn of(sign: Comparison, number: u64, holds: bool) -> Bound {
        let next = number.saturating_add(1);
        match (sign, holds) {
            (Comparison::AtLeast, true) | (Comparison::LessThan, false) => Bound::AtLeast(number),
            (Comparison::AtLeast, false) | (Comparison::LessThan, true) => Bound::Fewer(number),
            (Comparison::MoreThan, true) | (Comparison::AtMost, false) => Bound::AtLeast(next),
            (Comparison::MoreThan, false) | (Comparison::AtMost, true) => Bound::Fewer(next),
            (Comparison::Equal, true) | (Comparison::Different, false) => Bound::Equal(number),
            (Comparison::Equal, false) | (Comparison::Different, true) => Bound::Different(number),
        }
    }

    fn key_and_count(self) -> (&'static str, Text) {
        let (key, count) = match self {
            Bound::Fewer(count) => ("fewer", count),
            Bound::AtLeast(count) => ("at_least", count),
            Bound::Equal(count) => ("equal", count),
            Bound::Different(count) => ("different", count),
        };
        (key, Text::same(&count.to_string()))
    }

    fn of_members(self, members: &Text) -> Text {
        let (key, count) = self.key_and_count();
        let key = match self {
            Bound::Fewer(1) | Bound::Equal(0) => "none",
            Bound::AtLeast(1) | Bound::Different(0) => "some",
            _ => key,
        };
        phrase(key, &[("members", members), ("count", &count)])
    }

    fn of_counter(self, name: &str) -> Text {
        let (key, count) = self.key_and_count();
        let values = [("about", &Text::same(name)), ("count", &count)];
        phrase(&format!("counter_{key}"), &values)
    }
}

struct Describer<'a> {
    scenario: Option<&'a Scenario>,
}

impl Describer<'_> {
    /// The clause for a cause, or a general one if it has none that is short.
    fn cause(&self, cause: &str, up: Option<&Condition>) -> Text {
        if cause == EVERY_NODE_DOWN {
            return phrase("every_node_down", &[]);
        }
        let (set, condition) = (parse_set(cause).ok(), parse_condition(cause).ok());
        let mut names = Vec::new();
        let clause = match (&condition, &set) {
            (Some(condition), _) => {
                condition.names(&mut names);
                self.condition(condition, false)
            }
            (None, Some(set)) => {
                set.names(&mut names);
                // A bare set does not say how many members were needed, so look that up in `up`. As a
                // heuristic, its first name locates it there; mostly it has only one. If that fails,
                // assume the usual form of a service, `any(..)`, which needs one member.
                let need = up.zip(names.first());
                let need = need.and_then(|(up, name)| Need::of(up, &name.text));
                Some(self.too_small(set, need.unwrap_or(Need::AtLeast(1))))
            }
            (None, None) => None,
        };
        let clause = clause.filter(|clause| clause.en.chars().count() <= MAX_CHARS);
        clause.unwrap_or_else(|| self.in_general(&names))
    }

    /// A general clause for quorum rules and arithmetic, whose full text would not help. A rule over
    /// just one of the model's signals is taken for a quorum of its members.
    fn in_general(&self, names: &[&Name]) -> Text {
        let is_model_signal = |name: &&&Name| name.text.contains('.');
        let mut signals = names.iter().filter(is_model_signal).map(|name| &name.text);
        match signals.next() {
            Some(only) if signals.all(|other| other == only) => {
                phrase("no_quorum", &[("members", &self.signal(only).members())])
            }
            _ => phrase("not_met", &[]),
        }
    }

    /// The clause for a condition being true or false; none if it has no short form.
    fn condition(&self, condition: &Condition, holds: bool) -> Option<Text> {
        let of_members = |key, set| phrase(key, &[("members", &self.members(set))]);
        Some(match (condition, holds) {
            (Condition::Not(inner), _) => self.condition(inner, !holds)?,
            (Condition::Any(set), false) => self.lacking(set, EXPANSION_DEPTH),
            (Condition::Any(set), true) => of_members("some", set),
            (Condition::All(set), false) => of_members("not_all", set),
            (Condition::All(set), true) => of_members("all", set),
            (Condition::Compare(count, sign, CountExpression::Number(number, _)), _) => {
                self.count(count, Bound::of(*sign, *number, holds))?
            }
            (Condition::And(parts) | Condition::Or(parts), _) => {
                let [first, second] = parts.as_slice() else {
                    return None;
                };
                // De Morgan: a false `or` means that both parts are false, a false `and` that either is.
                let is_both = matches!(condition, Condition::And(_)) == holds;
                let key = if is_both { "both" } else { "either" };
                let (first, second) = (self.condition(first, holds), self.condition(second, holds));
                pair(key, &first?, &second?)
            }
            _ => return None,
        })
    }

    /// The clause for a bound on a count; none for votes and arithmetic.
    fn count(&self, count: &CountExpression, bound: Bound) -> Option<Text> {
        Some(match count {
            CountExpression::Count(set) => bound.of_members(&self.members(set)),
            // A level is an integer that the model keeps. One with a plain name is a counter that the
            // scenario declares, and has no words but that name.
            CountExpression::Level(name) if !name.text.contains('.') => {
                bound.of_counter(&name.text)
            }
            // One with a dotted name, such as `queue.waiting`, is built in. Like a signal, it has a
            // plural noun for what it counts.
            CountExpression::Level(name) => bound.of_members(&self.signal(&name.text).members()),
            _ => return None,
        })
    }

    /// The clause for a set with fewer members than the service needs.
    fn too_small(&self, set: &SetExpression, need: Need) -> Text {
        match need {
            // Naming the listed nodes tells more than a count would, whatever the need.
            _ if let SetExpression::Literal(nodes) = set => unavailable(nodes),
            Need::AtLeast(0 | 1) => self.lacking(set, EXPANSION_DEPTH),
            Need::AtLeast(count) => Bound::Fewer(count).of_members(&self.members(set)),
            Need::Majority => phrase("no_majority", &[("members", &self.members(set))]),
            Need::Several => phrase("too_few", &[("members", &self.members(set))]),
        }
    }

    /// What is wrong when a set has no member that the service can use. Expands up to `levels` levels
    /// of the scenario's own signals.
    fn lacking(&self, set: &SetExpression, levels: usize) -> Text {
        let none = || phrase("none", &[("members", &self.members(set))]);
        match set {
            SetExpression::Name(name) => self
                .expanded(&name.text, levels)
                .or_else(|| self.signal(&name.text).lacking())
                .unwrap_or_else(none),
            SetExpression::Literal(nodes) => unavailable(nodes),
            SetExpression::Join(a, b) => {
                pair("both", &self.lacking(a, levels), &self.lacking(b, levels))
            }
            SetExpression::Meet(..) | SetExpression::Without(..) => none(),
        }
    }

    /// Why a signal that the scenario defines is empty, from the operands of the intersection that
    /// defines it. None unless they are all signals, and few enough for a short clause.
    fn expanded(&self, name: &str, levels: usize) -> Option<Text> {
        let (scenario, levels) = (self.scenario?, levels.checked_sub(1)?);
        let definition = scenario.signals.iter().find(|spec| spec.name == name)?;
        // A node or a group is a fixed set. It only restricts the others and cannot fail, so a clause
        // that blames it would be wrong.
        let signal_of = |set: &SetExpression| match set {
            SetExpression::Name(name) if !is_node_set(scenario, &name.text) => {
                Some(name.text.clone())
            }
            _ => None,
        };
        // The words must not depend on the order in which the operands are written.
        let mut operands = operands(&definition.expression);
        operands.order_by_key(|operand| operand.to_string());
        let names: Vec<String> = operands
            .iter()
            .copied()
            .map(signal_of)
            .collect::<Option<_>>()?;
        match operands.as_slice() {
            [only] => Some(self.lacking(only, levels)),
            // If each operand says that some process works, one phrase covers any number of them:
            // "one of the NAME processes is down or hangs".
            _ if names.iter().all(|name| self.signal(name).is_process()) => {
                Some(phrase("process_of", &[("about", &Text::same(name))]))
            }
            [a, b] => {
                let (a, b) = (self.lacking(a, levels), self.lacking(b, levels));
                Some(pair("either", &a, &b))
            }
            _ => None,
        }
    }

    /// A set as a plural noun.
    fn members(&self, set: &SetExpression) -> Text {
        let both = |key, a, b| pair(key, &self.members(a), &self.members(b));
        let is_liveness = |set: &SetExpression| matches!(set, SetExpression::Name(name) if self.signal(&name.text).is_liveness());
        match set {
            SetExpression::Name(name) => self.signal(&name.text).members(),
            SetExpression::Literal(nodes) => phrase("nodes", &[("names", &listed(nodes))]),
            // In `x & node.up`, "that are up" goes without saying. The left operand is always kept,
            // because it supplies the noun that the right one qualifies.
            SetExpression::Meet(a, b) if is_liveness(b) => self.members(a),
            SetExpression::Meet(a, b) => both("meet", a, b),
            SetExpression::Join(a, b) => both("join", a, b),
            SetExpression::Without(a, b) => both("without", a, b),
        }
    }

    fn signal<'a>(&'a self, name: &'a str) -> Signal<'a> {
        Signal::named(name, self.scenario)
    }
}

/// Whether a name is that of a node or of a fixed group of nodes, and so no signal.
fn is_node_set(scenario: &Scenario, name: &str) -> bool {
    scenario.node_sets().any(|group| group.name == name)
        || scenario.nodes.iter().any(|node| node.name == name)
}

/// The operands of an intersection.
fn operands(set: &SetExpression) -> Vec<&SetExpression> {
    match set {
        SetExpression::Meet(a, b) => [operands(a), operands(b)].concat(),
        other => vec![other],
    }
}

fn pair(key: &str, first: &Text, second: &Text) -> Text {
    phrase(key, &[("first", first), ("second", second)])
}

/// The clause that names these nodes as unavailable.
fn unavailable(nodes: &[Name]) -> Text {
    let key = match nodes.len() {
        1 => "node_unavailable",
        _ => "nodes_unavailable",
    };
    phrase(key, &[("names", &listed(nodes))])
}

/// The names of nodes; a long list is shortened to its first names, an ellipsis and the last.
fn listed(nodes: &[Name]) -> Text {
    let mut names: Vec<&str> = nodes.iter().map(|node| node.text.as_str()).collect();
    if names.len() > NAMED_NODES {
        names.splice(NAMED_NODES - 1..names.len() - 1, ["..."]);
    }
    Text::same(&names.join(", "))
}
