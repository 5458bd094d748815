//! Fault challenges: cause a given harm with a few faults. They are judged on the frames that the
//! board shows, so the verdict cannot contradict the picture.

use super::{Verdict, feedback};
use crate::lab::failed::Failed;
use crate::lab::language::Language;
use crate::lab::loaded::LoadedCluster;
use crate::lab::period::{self, length};
use quorate_core::diagnostic::{Diagnostic, message};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// How long the cluster is watched after the last fault, in seconds.
const WATCH_S: f64 = 600.0;
/// The latest time of a fault, in seconds.
const LATEST_S: f64 = 86_400.0;

/// A step of a fault script, with `at` in seconds.
pub(super) type Fault = Map<String, Value>;

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Rules {
    /// The maximum number of actions.
    limit: usize,
    /// The maximum number of actions of each kind, by `do`. Other kinds are refused.
    allowed: Map<String, Value>,
    goal: Goal,
    /// The service of an outage; otherwise the signal of the role that only one node may have.
    of: String,
    seconds: f64,
}

#[derive(Clone, Copy, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
enum Goal {
    Outage,
    SplitBrain,
    /// Data loss without a split brain, which would lose any amount with one action.
    LostWrites,
}

impl Rules {
    pub fn judge(
        &self,
        loaded: &LoadedCluster,
        faults: &[Fault],
        language: &Language,
    ) -> Result<Value, Failed> {
        if let Some(rule) = self.broken_rule(loaded, faults) {
            return Ok(feedback(Verdict::Refused, &[rule], language));
        }
        let (script, last_s) = script(faults)?;
        let end_s = last_s + WATCH_S;
        let playback = loaded.play(&script, Some(end_s), language)?;
        let frames = playback["frames"].as_array().map_or(&[][..], Vec::as_slice);
        let split = longest(frames, end_s, &|frame| {
            Some(frame["signals"][&self.of].as_array()?.len() > 1)
        });
        let (seconds, mut reasons) = match self.goal {
            Goal::Outage => self.outage(frames, end_s),
            Goal::SplitBrain => {
                let seen = match split {
                    None => message("course-no-split"),
                    Some((_, to)) if to >= end_s => message("course-lasting-split"),
                    Some(_) => message("course-split").value("seconds", length(split)),
                };
                (length(split), vec![seen])
            }
            Goal::LostWrites if split.is_some() => {
                let rule = message("course-two-primaries");
                return Ok(feedback(Verdict::Refused, &[rule], language));
            }
            Goal::LostWrites => {
                let lost = frames
                    .iter()
                    .rev()
                    .find_map(|frame| frame["harm"]["lost_s"].as_f64());
                let lost =
                    lost.ok_or_else(|| Failed::says("this cluster does not track writes"))?;
                let seen = if lost > 0.0 {
                    message("course-lost").value("seconds", lost)
                } else {
                    message("course-nothing-lost")
                };
                (lost, vec![seen])
            }
        };
        if seconds >= self.seconds {
            return Ok(feedback(Verdict::Met, &reasons, language));
        }
        reasons.extend(remaining_votes(frames));
        reasons.push(message("course-goal").value("seconds", self.seconds));
        Ok(feedback(Verdict::Missed, &reasons, language))
    }

    pub fn broken_rule(&self, loaded: &LoadedCluster, faults: &[Fault]) -> Option<Diagnostic> {
        if faults.len() > self.limit {
            let rule = message("course-too-many").value("count", faults.len());
            return Some(rule.value("limit", self.limit));
        }
        faults.iter().enumerate().find_map(|(index, fault)| {
            let kind = fault.get("do");
            let limit = kind.and_then(|kind| self.allowed.get(kind.as_str()?)?.as_u64());
            let used = faults[..=index]
                .iter()
                .filter(|other| other.get("do") == kind)
                .count();
            let rule = match limit {
                None => message("course-not-allowed"),
                Some(limit) if used as u64 > limit => {
                    message("course-too-often").value("limit", limit)
                }
                Some(_) if !has_one_target(loaded, fault) => message("course-one-target"),
                Some(_) => return None,
            };
            Some(rule.value("action", index + 1))
        })
    }

    /// The length of the longest outage, and what to say about it.
    fn outage(&self, frames: &[Value], end_s: f64) -> (f64, Vec<Diagnostic>) {
        let span = longest(frames, end_s, &|frame| {
            let state = frame["services"][&self.of]["state"].as_str()?;
            Some(matches!(state, "down" | "read_only"))
        });
        let reasons = match span {
            None => vec![message("course-no-outage")],
            Some((_, to)) if to < end_s => {
                vec![message("course-outage").value("seconds", length(span))]
            }
            Some(_) => {
                let last = frames
                    .iter()
                    .rev()
                    .find_map(|frame| frame["services"].get(&self.of));
                let cause = last.and_then(|seen| seen["why"]["says"].as_str());
                let mut reasons = vec![message("course-lasting-outage")];
                reasons.extend(cause.map(|cause| message("course-cause").value("cause", cause)));
                reasons
            }
        };
        (length(span), reasons)
    }
}

/// A group or a list of nodes would be several faults in one, and a cut link to the clients would
/// be an outage that the cluster has no part in.
fn has_one_target(loaded: &LoadedCluster, fault: &Fault) -> bool {
    let nodes = &loaded.scenario().nodes;
    let are_nodes = |names: &Value, count: usize| {
        let is_node = |name: &Value| nodes.iter().any(|node| *name == node.name);
        names
            .as_array()
            .is_some_and(|names| names.len() == count && names.iter().all(is_node))
    };
    match (fault.get("nodes"), fault.get("link")) {
        (Some(names), None) => are_nodes(names, 1),
        (None, Some(ends)) => are_nodes(ends, 2),
        (None, None) => fault.contains_key("event") || fault.contains_key("groups"),
        (Some(_), Some(_)) => false,
    }
}

/// The fault script, and the time of its last fault in seconds.
pub(super) fn script(faults: &[Fault]) -> Result<(String, f64), String> {
    let (mut lines, mut last_s) = (Vec::new(), 0.0_f64);
    for (index, fault) in faults.iter().enumerate() {
        let at = fault.get("at").and_then(Value::as_f64);
        let at = at
            .filter(|at| (0.0..=LATEST_S).contains(at))
            .ok_or_else(|| {
                format!(
                    "fault {} needs `at`, from 0 to {LATEST_S} seconds",
                    index + 1
                )
            })?;
        last_s = last_s.max(at);
        lines.push(format!("[[fault]]\nat = \"{at:.6}s\""));
        // Strings, numbers and lists are written in TOML as in JSON.
        let fields = fault.iter().filter(|(key, _)| *key != "at");
        lines.extend(fields.map(|(key, value)| format!("{} = {value}", Value::from(key.as_str()))));
    }
    Ok((lines.join("\n"), last_s))
}

/// The start and end of the longest time for which a condition holds. `holds` returns `None` for
/// a frame that does not change it.
fn longest(
    frames: &[Value],
    end_s: f64,
    holds: &dyn Fn(&Value) -> Option<bool>,
) -> Option<(f64, f64)> {
    let changes = frames
        .iter()
        .filter_map(|frame| Some((frame["t_s"].as_f64()?, holds(frame)?)));
    period::longest(changes, end_s)
}

/// The final count of the first vote meter, if it still shows a quorum.
fn remaining_votes(frames: &[Value]) -> Option<Diagnostic> {
    let side = frames
        .iter()
        .rev()
        .find_map(|frame| frame["votes"]["0"].get(0))?;
    (side["quorate"] == true).then(|| {
        message("course-votes")
            .value("votes", &side["votes"])
            .value("total", &side["total"])
            .value("needed", &side["needed"])
    })
}
