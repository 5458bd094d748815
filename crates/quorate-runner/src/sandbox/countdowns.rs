//! The timers that a replay waited for, with the daemons' names for them and the nodes that run
//! them, from `countdown` in `words.toml`.

use super::scene::{named_nodes, numbers};
use crate::design::waits::TimerRule;
use quorate_core::automaton::{Nanos, Node, NodeSet};
use quorate_core::data::words::{self, Countdown};
use quorate_core::scenario::Scenario;
use quorate_model::model::Model;
use serde_json::{Value, json};

/// One run of a timer.
pub(super) struct TimerRun {
    pub from: Nanos,
    pub until: Nanos,
    /// The node that the model keeps the timer for.
    pub node: Option<Node>,
    pub rule: TimerRule,
}

pub(super) fn describe<const W: usize>(
    model: &Model<W>,
    scenario: &Scenario,
    waits: &[TimerRun],
) -> Vec<Value> {
    let describe = |wait: &TimerRun| {
        let mut object = json!({
            "from_s": wait.from.seconds(),
            "until_s": wait.until.seconds(),
            "node": wait.node.map(|node| node.0),
            "part": wait.rule.part,
            "says": wait.rule.words,
        });
        let Some(entry) = words::wait(&wait.rule.kind, &wait.rule.timer) else {
            return object;
        };
        if let Some(name) = &entry.countdown.name {
            object["name"] = json!(name);
        }
        if let Some(nodes) = runners(model, scenario, wait, &entry.countdown) {
            object["runs_on"] = numbers(nodes);
        }
        if let Some(index) = continuation(waits, wait, &entry.countdown) {
            object["continues_in"] = json!(index);
        }
        object
    };
    waits.iter().map(describe).collect()
}

/// The nodes that run a timer, unless that is just the timer's own node.
fn runners<const W: usize>(
    model: &Model<W>,
    scenario: &Scenario,
    wait: &TimerRun,
    countdown: &'static Countdown,
) -> Option<NodeSet<W>> {
    let mut protocols = scenario.protocols.iter();
    let spec = protocols.find(|spec| spec.name == wait.rule.part)?;
    if let Some(selector) = &countdown.runs_on {
        return Some(named_nodes(model, spec, selector));
    }
    let watchers = named_nodes(model, spec, countdown.watched_by.as_ref()?);
    Some(wait.node.map_or(watchers, |node| watchers.without(node)))
}

/// The index of the wait that is the next stage of the same timer of the daemon.
fn continuation(waits: &[TimerRun], wait: &TimerRun, countdown: &Countdown) -> Option<usize> {
    let timer = countdown.continues_in.as_ref()?;
    waits.iter().position(|next| {
        next.from == wait.until && next.rule.part == wait.rule.part && next.rule.timer == *timer
    })
}
