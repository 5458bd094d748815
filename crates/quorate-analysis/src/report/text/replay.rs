//! The result of a replay as text, and as CSV for comparison with the real daemons.

use crate::diagnostic::{Diagnostic, Language, Wording, message};
use crate::engine::chronicle::{Incident, IncidentKind};
use crate::report::files::csv::Rows;
use crate::report::text::layout::{display_width, wrapped};
use crate::report::text::replay_load::{self, Moment};
use crate::runner::analysis::replay::{self as analysis, Replay, is_selected};
use crate::scenario::dependency;
use std::fmt::{self, Write};

/// The timelines of a replay, with the services and signals that it selects.
pub fn report(replay: &Replay) -> String {
    report_in(replay, Language::English)
}

/// [`report`] in a language.
pub fn report_in(replay: &Replay, language: Language) -> String {
    let title = message("timeline-title").value("script", &replay.script);
    let title = said(&title.value("scenario", &replay.scenario), language);
    let signals = (!replay.all_signals).then_some(replay.signals.as_slice());
    human_in(
        &title,
        &replay.timelines,
        &replay.services,
        signals,
        language,
    )
}

impl fmt::Display for Replay {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&report(self))?;
        write!(f, "{}", self.assumed)
    }
}

/// Timelines as text: one line for each change, one block for each replication. It shows the given
/// services (empty: all) and signals (`None`: all).
pub fn human(
    title: &str,
    timelines: &[analysis::Timeline],
    services: &[String],
    signals: Option<&[String]>,
) -> String {
    human_in(title, timelines, services, signals, Language::English)
}

fn human_in(
    title: &str,
    timelines: &[analysis::Timeline],
    services: &[String],
    signals: Option<&[String]>,
    language: Language,
) -> String {
    let mut more = String::new();
    if (timelines.iter()).any(|one| one.rules(services).next().is_some()) {
        more += &said(&message("timeline-key-reasons"), language);
    }
    if timelines.iter().any(|one| !one.incidents().is_empty()) {
        more += &said(&message("timeline-key-incidents"), language);
    }
    let key = said(&message("timeline-key").value("more", more), language);
    let mut text = format!("{title}\n{key}\n");
    for timeline in timelines {
        if timelines.len() > 1 {
            let run = message("timeline-run").value("number", timeline.replication());
            let _ = writeln!(text, "\n{}", said(&run, language));
        }
        text.push_str(&timeline.lines_in(services, signals, language));
        let moments = replay_load::moments(timeline, services);
        if !moments.is_empty() {
            let _ = writeln!(
                text,
                "\n{}",
                said(&message("replay-load-heading"), language)
            );
        }
        for Moment {
            service, sample, ..
        } in moments
        {
            let load = said(&replay_load::sentence(service, sample), language);
            let _ = writeln!(text, "{:>10.3} s  {load}", sample.t_s);
        }
    }
    text
}

impl analysis::Timeline {
    /// A line for each change, and one for the end. It shows the given services (empty: all) and
    /// signals (`None`: all).
    pub fn lines(&self, services: &[String], signals: Option<&[String]>) -> String {
        self.lines_in(services, signals, Language::English)
    }

    /// [`Timeline::lines`](Self::lines) in a language.
    pub fn lines_in(
        &self,
        services: &[String],
        signals: Option<&[String]>,
        language: Language,
    ) -> String {
        let mut lines = Lines::default();
        for (t_s, event) in self.events() {
            let words = match event {
                analysis::Event::Fault(fault) => format!("** {}", self.fault_in(fault, language)),
                analysis::Event::Signal(name, nodes)
                    if signals.is_none_or(|names| names.contains(name)) =>
                {
                    format!("   {name} = {}", signal_value(name, nodes, language))
                }
                analysis::Event::Service(name, word, success) if is_selected(services, name) => {
                    format!("=> {name}: {}", said(&state(word, *success), language))
                }
                _ => continue,
            };
            lines.add(t_s, words);
        }
        let rules = self.rules(services).filter(|rule| !rule.at_end);
        lines.explain(self.incidents(), rules, language);
        lines.add(self.until_s(), said(&message("timeline-end"), language));
        let mut text = lines.text(|t_s| format!("{t_s:>10.3} s"));
        for (part, losses) in self.losses() {
            for loss in losses {
                let lost = message("timeline-loss").value("part", part);
                let lost = lost.value("lost", loss.lost.seconds());
                let _ = writeln!(
                    text,
                    "{}",
                    said(&lost.value("at", loss.at.seconds()), language)
                );
            }
        }
        for rule in self.rules(services).filter(|rule| rule.at_end) {
            let names = rule.services.iter();
            let names = names.filter(|name| is_selected(services, name));
            let line = message("timeline-still-down").services(names);
            let line = line.value("reason", full_reason(rule, language));
            let _ = writeln!(text, "{}", said(&line, language));
        }
        text
    }
}

/// The lines of a full timeline. Those of one instant keep the order in which they were added.
#[derive(Default)]
pub(super) struct Lines {
    /// The time, the text, and whether it is a sentence that may be wrapped.
    lines: Vec<(f64, String, bool)>,
}

impl Lines {
    pub fn add(&mut self, t_s: f64, words: String) {
        self.lines.push((t_s, words, false));
    }

    /// Adds incidents and reasons, after the changes of their instants.
    pub fn explain<'a>(
        &mut self,
        incidents: &[Incident],
        rules: impl Iterator<Item = &'a analysis::RuleLine>,
        language: Language,
    ) {
        for one in incidents {
            let kind = said(&incident_kind(one), language);
            let words = format!("!! {kind} - {}", incident(one, language));
            self.lines.push((one.t_s, words, true));
        }
        for rule in rules {
            let words = format!("-- {}", full_reason(rule, language));
            self.lines.push((rule.t_s, words, true));
        }
    }

    /// All lines in the order of time, each after its `time`.
    pub fn text(mut self, time: impl Fn(f64) -> String) -> String {
        self.lines.sort_by(|a, b| a.0.total_cmp(&b.0));
        let mut text = String::new();
        for (t_s, words, is_sentence) in self.lines {
            let lead = format!("{}  ", time(t_s));
            let begun = display_width(&lead);
            let _ = match is_sentence {
                true => writeln!(text, "{lead}{}", wrapped(&words, begun, begun + 3)),
                false => writeln!(text, "{lead}{words}"),
            };
        }
        text
    }
}

/// The text of a message that names no option.
pub fn said(message: &Diagnostic, language: Language) -> String {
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
        [] => said(&message("timeline-no-nodes"), language),
        nodes => nodes.join(", "),
    }
}

/// The members of a signal, or for a dependency whether it is up.
pub(crate) fn signal_value(name: &str, nodes: &[String], language: Language) -> String {
    match dependency::of_signal(name) {
        Some(_) => {
            let state = message("timeline-dependency-state").value("is_up", !nodes.is_empty());
            said(&state, language)
        }
        None => node_list(nodes, language),
    }
}

pub(super) fn incident_kind(incident: &Incident) -> Diagnostic {
    match incident.kind {
        IncidentKind::Fencing => message("timeline-fencing"),
        IncidentKind::LostWrites => message("timeline-lost-writes"),
        _ => message("timeline-split-brain"),
    }
}

pub(super) fn incident(incident: &Incident, language: Language) -> String {
    format!("{}: {}", incident.part, said(&incident.sentence, language))
}

/// A reason after the name of its protocol, if it has one, and with the nodes that it does not name.
pub(super) fn reason(rule: &analysis::RuleLine, language: Language) -> String {
    let has_protocol = !["node", "proc"].contains(&rule.part.as_str()) && !rule.is_condition;
    match has_protocol {
        true => format!("{}: {}", rule.part, rule.with_nodes(language)),
        false => rule.with_nodes(language),
    }
}

/// English timelines also name the parts of the environment, as JSON does.
fn full_reason(rule: &analysis::RuleLine, language: Language) -> String {
    match language {
        Language::English => rule.to_string(),
        _ => reason(rule, language),
    }
}

/// A row `replication,t_s,kind,name,value` for every change; nodes are separated by spaces.
pub fn csv(timelines: &[analysis::Timeline]) -> String {
    let mut rows = Rows::new(["replication", "t_s", "kind", "name", "value"]);
    let mut write = |row: [&str; 5]| rows.add(row);
    for timeline in timelines {
        for (t_s, event) in timeline.events() {
            let (replication, t_s) = (timeline.replication().to_string(), t_s.to_string());
            match event {
                analysis::Event::Fault(text) => {
                    write([&replication, &t_s, "fault", "script", text])
                }
                analysis::Event::Signal(name, nodes) => {
                    write([&replication, &t_s, "signal", name, &nodes.join(" ")]);
                }
                analysis::Event::Service(name, state, _) => {
                    write([&replication, &t_s, "service", name, state])
                }
            }
        }
    }
    rows.text()
}
