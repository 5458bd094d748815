//! The value that just reaches a target: for people, as a table, and as JSON.

use crate::automaton::Nanos;
use crate::estimate::Estimate;
use crate::report::escape::markdown_cell;
use crate::report::numbers;
use crate::report::table::{folded, plain_table};
use crate::runner::outcome::SCHEMA;
use crate::runner::solve_for::{Solved, Tried};
use crate::sort::OrderBy;
use serde::Serialize;
use std::fmt::Write;

/// What was asked, and how it was answered.
pub struct About<'a> {
    /// The name of the scenario.
    pub scenario: &'a str,
    /// The service that is to reach the target.
    pub service: &'a str,
    /// Did nobody name it, though there are others?
    pub why_service: bool,
    /// Its availability.
    pub target: f64,
    /// What is sought, as it was asked for.
    pub what: &'a str,
    /// Paths that are turned, and their values as they are.
    pub settings: Vec<(String, String)>,
    /// The same as they reach the target.
    pub set: Vec<(String, String)>,
    /// The downtime with exactly these.
    pub check: Option<Estimate>,
    /// The seed of all streams.
    pub seed: u64,
    /// Replications of each run.
    pub replications: u64,
    /// Was it stopped before it was complete?
    pub interrupted: bool,
}

/// An answer under the names that scripts rely on.
#[derive(Clone, Debug, Serialize)]
pub struct SolveForReport {
    /// Version of this format.
    pub schema: u32,
    /// Version of the program.
    pub version: &'static str,
    /// The name of the scenario.
    pub scenario: String,
    /// The service that is to reach the target.
    pub service: String,
    /// Its availability.
    pub target: f64,
    /// What was sought.
    pub what: String,
    /// Does any value reach the target?
    pub reached: bool,
    /// So many times the value as it is, or the count that is needed.
    pub at: Option<Estimate>,
    /// What was turned.
    pub turned: Vec<Turned>,
    /// The unavailability with these settings as they are written here.
    pub unavailability: Option<Estimate>,
    /// Everything that was tried.
    pub tried: Vec<TriedReport>,
    /// The seed of all streams.
    pub seed: u64,
    /// Replications of each run.
    pub replications: u64,
    /// Was it stopped before it was complete?
    pub interrupted: bool,
    /// What a reader should know.
    pub notes: Vec<String>,
}

/// A setting.
#[derive(Clone, Debug, Serialize)]
pub struct Turned {
    /// Its path, as `--set` takes it.
    pub path: String,
    /// Its value as it is.
    pub now: String,
    /// Its value where the target is reached.
    pub then: Option<String>,
}

/// A value that was tried.
#[derive(Clone, Debug, Serialize)]
pub struct TriedReport {
    /// So many times the value as it is, or a count.
    pub at: f64,
    /// Share of time in which the service is not up.
    pub unavailability: Estimate,
}

impl SolveForReport {
    /// A report of an answer.
    pub fn new(solved: &Solved, about: About<'_>) -> SolveForReport {
        let mut tried = solved.tried.clone();
        tried.order_by(|a, b| a.at.total_cmp(&b.at));
        let then = |path: &String| {
            let mut set = about.set.iter();
            set.find(|(of, _)| of == path)
                .map(|(_, value)| value.clone())
        };
        let turned = about.settings.iter().map(|(path, now)| Turned {
            path: path.clone(),
            now: now.clone(),
            then: then(path),
        });
        let mut notes = Vec::new();
        if solved.at.is_none() {
            notes.push(why_not(solved, &about));
        }
        if about.why_service {
            notes.push(format!(
                "this is about {}, the last service of the scenario; --service NAME takes another",
                about.service
            ));
        }
        SolveForReport {
            schema: SCHEMA,
            version: env!("CARGO_PKG_VERSION"),
            scenario: about.scenario.to_owned(),
            service: about.service.to_owned(),
            target: about.target,
            what: about.what.to_owned(),
            reached: solved.at.is_some(),
            at: solved.at,
            turned: turned.collect(),
            unavailability: about.check.or_else(|| of(solved)),
            tried: tried.iter().map(TriedReport::of).collect(),
            seed: about.seed,
            replications: about.replications,
            interrupted: about.interrupted,
            notes,
        }
    }

    fn is_count(&self) -> bool {
        self.turned.iter().all(|one| one.now.parse::<u64>().is_ok())
    }
}

impl TriedReport {
    fn of(tried: &Tried) -> TriedReport {
        TriedReport {
            at: tried.at,
            unavailability: tried.unavailability,
        }
    }
}

/// The downtime of the count that was found.
fn of(solved: &Solved) -> Option<Estimate> {
    let at = solved.at?.estimate;
    let mut tried = solved.tried.iter();
    Some(tried.find(|one| one.at == at)?.unavailability)
}

fn why_not(solved: &Solved, about: &About<'_>) -> String {
    let allowed = 1.0 - about.target;
    let down = |one: &Tried| one.unavailability.estimate;
    let best = solved
        .tried
        .iter()
        .min_by(|a, b| down(a).total_cmp(&down(b)));
    let Some(best) = best else {
        return "the scenario could not be run".to_owned();
    };
    let what = about.what;
    if down(best) <= allowed {
        return format!(
            "{} is better than the target with every {what} that was tried",
            about.service
        );
    }
    let percent = numbers::availability(&best.unavailability).0;
    format!(
        "{what} alone does not reach the target: {percent} is the best that was seen; `quorate \
         explain` tells what the rest of the downtime is made of"
    )
}

/// The answer in a sentence, and what was tried.
pub fn human(report: &SolveForReport) -> String {
    let mut text = folded(&lead(report));
    let mut table = plain_table();
    let first = match report.is_count() {
        true => report.what.clone(),
        false => format!("{} times", report.what),
    };
    table.set_header([first.as_str(), "availability", "downtime/year"]);
    for tried in &report.tried {
        let seconds = tried.unavailability.scaled(Nanos::SECONDS_PER_YEAR);
        table.add_row([
            numbers::significant(tried.at, 3),
            numbers::one_line(numbers::availability(&tried.unavailability)),
            numbers::one_line(numbers::duration(&seconds)),
        ]);
    }
    for column in table.column_iter_mut() {
        column.set_padding((0, 2));
    }
    let _ = writeln!(text, "{table}");
    for note in &report.notes {
        text.push_str(&folded(&format!("Note: {note}.")));
    }
    if report.interrupted {
        text.push_str("stopped: the search was not complete\n");
    }
    text
}

fn lead(report: &SolveForReport) -> String {
    let asked = format!(
        "{}: {} of {}%",
        report.scenario,
        report.service,
        numbers::trimmed_percent(report.target)
    );
    let Some(at) = report.at else {
        return format!(
            "{asked}. No {} that was tried just reaches it.\n",
            report.what
        );
    };
    if report.is_count() {
        return format!("{asked} needs {} = {:.0}.\n", report.what, at.estimate);
    }
    let mut text = format!(
        "{asked} needs {} {} times what it is now ({} to {}):\n",
        report.what,
        numbers::significant(at.estimate, 3),
        numbers::significant(at.low, 3),
        numbers::significant(at.high, 3),
    );
    for one in &report.turned {
        if let Some(then) = &one.then {
            let _ = writeln!(text, "  {} = {then}, now {}", one.path, one.now);
        }
    }
    if let Some(down) = &report.unavailability {
        let availability = numbers::one_line(numbers::availability(down));
        let _ = writeln!(text, "That gives {availability}.");
    }
    text
}

/// A row for each value that was tried.
pub fn csv(report: &SolveForReport) -> String {
    let mut text = String::from("at,unavailability,low,high\n");
    for tried in &report.tried {
        let u = &tried.unavailability;
        let _ = writeln!(text, "{},{},{},{}", tried.at, u.estimate, u.low, u.high);
    }
    text
}

/// The settings that reach the target, for documents.
pub fn markdown(report: &SolveForReport) -> String {
    let mut text = String::from("| setting | now | for the target |\n| --- | --- | --- |\n");
    for one in &report.turned {
        let then = one.then.as_deref().unwrap_or("not reached");
        let cells = [&one.path, &one.now, then].map(markdown_cell);
        let _ = writeln!(text, "| {} |", cells.join(" | "));
    }
    text
}
