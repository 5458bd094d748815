//! The result of a replay as text, and as CSV for comparison with the real daemons.

use crate::analysis::replay::Replay;
use crate::diagnostic::{Language, message};
use crate::experiment::replay::text::localised;
use crate::experiment::replay::{Event, Timeline};
use crate::report::files::csv::Rows;
use crate::report::text::replay_load::{self, Moment};
use std::fmt::{self, Write};

/// The timelines of a replay, with the services and signals that it selects.
pub fn report(replay: &Replay) -> String {
    report_in(replay, Language::English)
}

/// [`report`] in a language.
pub fn report_in(replay: &Replay, language: Language) -> String {
    let title = message("timeline-title").value("script", &replay.script);
    let title = localised(&title.value("scenario", &replay.scenario), language);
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
    timelines: &[Timeline],
    services: &[String],
    signals: Option<&[String]>,
) -> String {
    human_in(title, timelines, services, signals, Language::English)
}

fn human_in(
    title: &str,
    timelines: &[Timeline],
    services: &[String],
    signals: Option<&[String]>,
    language: Language,
) -> String {
    let mut more = String::new();
    if (timelines.iter()).any(|run| run.rules(services).next().is_some()) {
        more += &localised(&message("timeline-key-reasons"), language);
    }
    if timelines.iter().any(|run| !run.incidents().is_empty()) {
        more += &localised(&message("timeline-key-incidents"), language);
    }
    let key = localised(&message("timeline-key").value("more", more), language);
    let mut text = format!("{title}\n{key}\n");
    for timeline in timelines {
        if timelines.len() > 1 {
            let run = message("timeline-run").value("number", timeline.replication());
            let _ = writeln!(text, "\n{}", localised(&run, language));
        }
        text.push_str(&timeline.lines_in(services, signals, language));
        let moments = replay_load::moments(timeline, services);
        if !moments.is_empty() {
            let _ = writeln!(
                text,
                "\n{}",
                localised(&message("replay-load-heading"), language)
            );
        }
        for Moment {
            service, sample, ..
        } in moments
        {
            let load = localised(&replay_load::sentence(service, sample), language);
            let _ = writeln!(text, "{:>10.3} s  {load}", sample.t_s);
        }
    }
    text
}

/// A row `replication,t_s,kind,name,value` for every change; nodes are separated by spaces.
pub fn csv(timelines: &[Timeline]) -> String {
    let mut rows = Rows::new(["replication", "t_s", "kind", "name", "value"]);
    let mut write = |row: [&str; 5]| rows.add(row);
    for timeline in timelines {
        for (t_s, event) in timeline.events() {
            let (replication, t_s) = (timeline.replication().to_string(), t_s.to_string());
            match event {
                Event::Fault(text) => write([&replication, &t_s, "fault", "script", text]),
                Event::Signal(name, nodes) => {
                    write([&replication, &t_s, "signal", name, &nodes.join(" ")]);
                }
                Event::Service(name, state, _) => {
                    write([&replication, &t_s, "service", name, state])
                }
            }
        }
    }
    rows.text()
}
