//! A timeline as lines of text. This is here, and not among the reports, because `lines` is a public method of
//! [`Timeline`].
//!
//! A mark tells the kind of each line: `**` a fault, `=>` the state of a service, `!!` an incident such as fencing,
//! and `--` the reason why a service is down. Lines without a mark show a signal, which is a named set of nodes.

use super::timeline::{Event, RuleLine, Timeline, is_selected};
use quorate_core::diagnostic::wrap::{display_width, wrapped};
use quorate_core::diagnostic::{Diagnostic, Language, Wording, message};
use quorate_core::scenario::dependency;
use quorate_core::sort::Sort;
use quorate_engine::engine::chronicle::{Incident, IncidentKind};
use std::fmt::Write;

/// The width of a mark and its space. A wrapped sentence continues below its text, past the mark.
const MARK_WIDTH: usize = 3;
/// The parts of every model that simulate the machines and their processes. Unlike protocols, they have no name
/// in the user's scenario.
const BUILT_IN_PARTS: [&str; 2] = ["node", "proc"];

impl Timeline {
    /// A line for each change, and one for the end. It shows the given services (empty: all) and
    /// signals (`None`: all).
    pub fn lines(&self, services: &[String], signals: Option<&[String]>) -> String {
        self.lines_in(services, signals, Language::English)
    }

    /// [`Timeline::lines`](Self::lines) in a language. After the end it lists the lost writes, and why services are
    /// still down.
    pub fn lines_in(
        &self,
        services: &[String],
        signals: Option<&[String]>,
        language: Language,
    ) -> String {
        let mut lines = Lines::default();
        for (t_s, event) in self.events() {
            let words = match event {
                Event::Fault(fault) => format!("** {}", self.fault_in(fault, language)),
                Event::Signal(name, nodes) if signals.is_none_or(|names| names.contains(name)) => {
                    format!("   {name} = {}", signal_value(name, nodes, language))
                }
                Event::Service(name, word, success) if is_selected(services, name) => {
                    format!("=> {name}: {}", localised(&state(word, *success), language))
                }
                _ => continue,
            };
            lines.add(t_s, words);
        }
        let rules = self.rules(services).filter(|rule| !rule.at_end);
        lines.explain(self.incidents(), rules, language);
        lines.add(
            self.until_s(),
            localised(&message("timeline-end"), language),
        );
        let mut text = lines.text(|t_s| format!("{t_s:>10.3} s"));
        for (part, losses) in self.losses() {
            for loss in losses {
                let lost = message("timeline-loss").value("part", part);
                let lost = lost.value("lost", loss.lost.seconds());
                let _ = writeln!(
                    text,
                    "{}",
                    localised(&lost.value("at", loss.at.seconds()), language)
                );
            }
        }
        for rule in self.rules(services).filter(|rule| rule.at_end) {
            let names = rule.services.iter();
            let names = names.filter(|name| is_selected(services, name));
            let line = message("timeline-still-down").services(names);
            let line = line.value("reason", full_reason(rule, language));
            let _ = writeln!(text, "{}", localised(&line, language));
        }
        text
    }
}

/// The lines of a full timeline. Those of one instant keep the order in which they were added.
#[derive(Default)]
pub struct Lines {
    lines: Vec<TimedLine>,
}

struct TimedLine {
    t_s: f64,
    words: String,
    /// Only sentences are wrapped.
    is_sentence: bool,
}

impl Lines {
    pub fn add(&mut self, t_s: f64, words: String) {
        self.lines.push(TimedLine {
            t_s,
            words,
            is_sentence: false,
        });
    }

    /// Adds incidents and reasons, after the changes of their instants.
    pub fn explain<'a>(
        &mut self,
        incidents: &[Incident],
        rules: impl Iterator<Item = &'a RuleLine>,
        language: Language,
    ) {
        for event in incidents {
            let kind = localised(&incident_kind(event), language);
            let words = format!("!! {kind} - {}", incident(event, language));
            self.lines.push(TimedLine {
                t_s: event.t_s,
                words,
                is_sentence: true,
            });
        }
        for rule in rules {
            let words = format!("-- {}", full_reason(rule, language));
            self.lines.push(TimedLine {
                t_s: rule.t_s,
                words,
                is_sentence: true,
            });
        }
    }

    /// All lines in the order of time, each after its `time`.
    pub fn text(mut self, time: impl Fn(f64) -> String) -> String {
        self.lines.order_by(|a, b| a.t_s.total_cmp(&b.t_s));
        let mut text = String::new();
        for TimedLine {
            t_s,
            words,
            is_sentence,
        } in self.lines
        {
            let lead = format!("{}  ", time(t_s));
            let column = display_width(&lead);
            let _ = if is_sentence {
                writeln!(
                    text,
                    "{lead}{}",
                    wrapped(&words, column, column + MARK_WIDTH)
                )
            } else {
                writeln!(text, "{lead}{words}")
            };
        }
        text
    }
}

/// The text of a message. The wording is neutral: front ends spell the names of options differently, but these
/// messages name none.
pub fn localised(message: &Diagnostic, language: Language) -> String {
    message.text(Wording::neutral(language))
}

/// The state of a service, from its word in JSON and the share of requests that succeed.
pub fn state(word: &str, success: f64) -> Diagnostic {
    match word {
        "up" => message("state-up"),
        "degraded" if success < 1.0 => message("state-degraded-to").value("success", success),
        "degraded" => message("state-degraded"),
        "read_only" => message("state-read-only"),
        _ => message("state-down"),
    }
}

pub fn node_list(nodes: &[String], language: Language) -> String {
    match nodes {
        [] => localised(&message("timeline-no-nodes"), language),
        nodes => nodes.join(", "),
    }
}

/// The members of a signal. The signal of an external dependency has no real nodes, and is empty while that is
/// down, so it is shown as up or down.
pub fn signal_value(name: &str, nodes: &[String], language: Language) -> String {
    match dependency::of_signal(name) {
        Some(_) => {
            let state = message("timeline-dependency-state").value("is_up", !nodes.is_empty());
            localised(&state, language)
        }
        None => node_list(nodes, language),
    }
}

pub fn incident_kind(incident: &Incident) -> Diagnostic {
    match incident.kind {
        IncidentKind::Fencing => message("timeline-fencing"),
        IncidentKind::LostWrites => message("timeline-lost-writes"),
        _ => message("timeline-split-brain"),
    }
}

pub fn incident(incident: &Incident, language: Language) -> String {
    format!(
        "{}: {}",
        incident.part,
        localised(&incident.sentence, language)
    )
}

/// Why a service is down, with the nodes concerned. The rule of a protocol begins with the protocol's name.
pub fn reason(rule: &RuleLine, language: Language) -> String {
    // Where no rule explains an outage, the reason `is_condition`: it only describes the false part of the
    // service's own expression, which is not the statement of a protocol.
    let has_protocol = !BUILT_IN_PARTS.contains(&rule.part.as_str()) && !rule.is_condition;
    if has_protocol {
        format!("{}: {}", rule.part, rule.with_nodes(language))
    } else {
        rule.with_nodes(language)
    }
}

/// The reason for a full timeline. In English it always begins with its part, even one of the [`BUILT_IN_PARTS`],
/// to match the JSON output. That output is English, so other languages use the shorter [`reason`].
fn full_reason(rule: &RuleLine, language: Language) -> String {
    match language {
        Language::English => rule.to_string(),
        _ => reason(rule, language),
    }
}
