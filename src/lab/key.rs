//! The answer key of one variation: which answers are offered, and which are accepted.

use super::answer::{
    self, Answer, Findings, Flaw, NINES_TOLERANCE, RUNS, Solution, TOLERANCE, TaskError, nines,
};
use super::exercise::{Ask, Exercise, Task};
use super::{reply, tell};
use crate::api::{Estimate, Progress};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnostic, Language, message};
use quorate_core::grouping::distinct;
use quorate_core::scenario::{Files, Scenario};
use quorate_runner::experiments::replay::text::{localised, node_list, state};
use serde::Serialize;
use std::ops::RangeInclusive;

/// An answer that is offered.
#[derive(Serialize)]
pub(crate) struct Choice {
    /// The language-independent value that is graded and saved.
    pub(super) said: String,
    label: String,
}

/// How a question is answered. It is found without simulating, so it cannot give the answer away.
pub(crate) struct Form {
    /// Empty if the answer is a number.
    pub choices: Vec<Choice>,
    /// A sentence on what to type.
    pub help: String,
    pub(super) nodes: Vec<String>,
    yes_no: bool,
    /// Without a `read_only` rule, "down" includes a service that still answers reads.
    has_read_only: bool,
}

impl Form {
    pub(super) fn of(
        exercise: &Exercise,
        ask: &Ask,
        scenario: &Scenario,
        language: Language,
    ) -> Form {
        let yes_no = exercise.yes_no;
        let name = answer::service(ask);
        let service = name.and_then(|name| scenario.service(name));
        let has_read_only = service.is_some_and(|spec| spec.read_only.is_some());
        let can_degrade = service.is_some_and(|spec| spec.success.is_some());
        let nodes: Vec<String> = scenario
            .nodes
            .iter()
            .map(|node| node.name.clone())
            .collect();
        let mut choices = Vec::new();
        let mut offer = |value: &str, label: String| {
            choices.push(Choice {
                said: value.to_owned(),
                label,
            });
        };
        let help = match ask {
            Ask::State { .. } if yes_no => {
                offer("yes", localised(&yes_or_no("up"), language));
                offer("no", localised(&yes_or_no("down"), language));
                message("exercise-choose-one")
            }
            Ask::State { .. } => {
                let states = [
                    ("up", true),
                    ("degraded", can_degrade),
                    ("read_only", has_read_only),
                    ("down", true),
                ];
                for (word, _) in states.into_iter().filter(|(_, is_possible)| *is_possible) {
                    offer(
                        &word.replace('_', " "),
                        localised(&state(word, 1.0), language),
                    );
                }
                message("exercise-choose-one")
            }
            Ask::Nodes { .. } | Ask::Next { .. } => {
                nodes.iter().for_each(|node| offer(node, node.clone()));
                offer("nobody", node_list(&[], language));
                match ask {
                    Ask::Next { .. } => message("exercise-choose-one"),
                    _ => message("exercise-choose-all"),
                }
            }
            Ask::Number { .. } => message("exercise-give-count").value("nodes", nodes.len()),
            Ask::Seconds { .. } => message("exercise-give-seconds").value("near", TOLERANCE),
            Ask::Nines { .. } => message("exercise-give-nines").value("near", NINES_TOLERANCE),
        };
        let labels: Vec<String> = choices.iter().map(|item| item.label.clone()).collect();
        let mut help = localised(&help.value("answers", labels), language);
        if !exercise.mistakes.is_empty() {
            help = format!(
                "{help} {}",
                localised(&message("exercise-give-closely"), language)
            );
        }
        Form {
            choices,
            help,
            nodes,
            yes_no,
            has_read_only,
        }
    }
}

fn yes_or_no(state: &str) -> Diagnostic {
    match state {
        "up" | "degraded" => message("exercise-yes"),
        _ => message("exercise-no"),
    }
}

/// One variation in one language, with every answer that is true.
pub(crate) struct Key {
    pub task: Task,
    pub form: Form,
    pub warnings: Vec<Diagnostic>,
    pub(super) findings: Findings,
    mistakes: Vec<f64>,
    language: Language,
}

impl Key {
    /// Simulates a variation.
    pub fn find(
        exercise: &Exercise,
        variation: usize,
        files: &dyn Files,
        progress: &dyn Progress,
        language: Language,
    ) -> Result<Key, TaskError> {
        let task = exercise
            .task(variation, language.code())
            .map_err(TaskError::Play)?;
        let design = answer::design(&task, files)?;
        let mut findings = answer::simulate(&task, &design, progress, language)?;
        if let Some(flaw) = findings.flaw {
            let warning = match flaw {
                Flaw::Unfinished { .. } => Diagnostic::warning("exercise-unfinished-outage"),
                Flaw::AlreadyDown => Diagnostic::warning("exercise-already-down"),
            };
            findings
                .warnings
                .push(warning.value("variation", variation));
        }
        Ok(Key {
            form: Form::of(exercise, &task.ask, design.scenario(), language),
            mistakes: exercise.mistakes(variation).map_err(TaskError::Play)?,
            task,
            warnings: std::mem::take(&mut findings.warnings),
            findings,
            language,
        })
    }

    /// The answer and the timeline of the run that is shown.
    pub fn solution(&self) -> &Solution {
        &self.findings.solution
    }

    /// The answers of all runs, that of the shown one first.
    pub(super) fn answers(&self) -> impl Iterator<Item = &Answer> {
        std::iter::once(&self.solution().answer).chain(&self.findings.other_answers)
    }

    /// The numbers that are accepted; none if the answer is no time and no number of nines.
    pub(super) fn ranges(&self) -> Option<Vec<RangeInclusive<f64>>> {
        if let Some((down, _)) = &self.findings.unavailability {
            let (low, high) = bounds(down);
            let near = answer::near_nines(low, high);
            return Some(vec![self.without_mistakes(near, low, high)]);
        }
        let mut times = Vec::new();
        for accepted in self.answers().chain(&self.findings.with_read_only) {
            let Answer::Seconds { low, high } = *accepted else {
                return None;
            };
            times.push((low, high));
        }
        if let Some(Flaw::Unfinished { min_s }) = self.findings.flaw {
            times.push((min_s, f64::INFINITY));
        }
        let range = |(low, high): (f64, f64)| {
            let near = match answer::losing_protocol(&self.task.ask) {
                // An outage may be off by a second, but a small loss is not the same as none.
                Some(_) => low * (1.0 - TOLERANCE)..=high * (1.0 + TOLERANCE),
                None => answer::near_seconds(low, high),
            };
            self.without_mistakes(near, low, high)
        };
        Some(times.into_iter().map(range).collect())
    }

    /// Ends a tolerance half-way between the true values and a mistake.
    fn without_mistakes(
        &self,
        near: RangeInclusive<f64>,
        low: f64,
        high: f64,
    ) -> RangeInclusive<f64> {
        let below = self.mistakes.iter().filter(|mistake| **mistake < low);
        let above = self.mistakes.iter().filter(|mistake| **mistake > high);
        let start = below
            .map(|mistake| mistake.midpoint(low))
            .fold(*near.start(), f64::max);
        let end = above
            .map(|mistake| mistake.midpoint(high))
            .fold(*near.end(), f64::min);
        start..=end
    }

    /// Whether `text` is correct. `None` if it does not answer the question, which costs no
    /// attempt.
    pub fn accepts(&self, text: &str) -> Option<bool> {
        if let Some(ranges) = self.ranges() {
            let readings = match self.findings.flaw {
                _ if self.findings.unavailability.is_some() => [reply::nines(text)?; 2],
                Some(Flaw::Unfinished { .. }) if reply::is_endless(text) => return Some(true),
                _ => reply::seconds(text)?,
            };
            return Some(
                ranges
                    .iter()
                    .any(|range| readings.iter().any(|value| range.contains(value))),
            );
        }
        let nodes = &self.form.nodes;
        let meant = match &self.solution().answer {
            Answer::State(_) => match reply::state(text)? {
                "down" if self.form.yes_no => "no".to_owned(),
                "read_only" if !self.form.has_read_only => "no".to_owned(),
                state => state.to_owned(),
            },
            Answer::Number(_) if reply::is_every_node(text) => nodes.len().to_string(),
            Answer::Nodes(_) | Answer::Next(_) if reply::is_every_node(text) => nodes.join(","),
            _ => text.to_owned(),
        };
        let all = self.answers().chain(&self.findings.with_read_only);
        let is_down = matches!(self.findings.flaw, Some(Flaw::AlreadyDown));
        // If the service is down already, any node is a right answer.
        let any_node = is_down.then(|| Answer::Next(nodes.iter().cloned().collect()));
        all.chain(&any_node).map(|answer| answer.is(&meant)).max()?
    }

    fn in_words(&self, answer: &Answer) -> String {
        match (answer, &self.findings.unavailability) {
            (Answer::State(state), _) if self.form.yes_no => {
                localised(&yes_or_no(state), self.language)
            }
            (Answer::Nines(nines), Some((down, _))) if !nines.is_finite() => {
                let (low, _) = bounds(down);
                if low.is_finite() {
                    localised(
                        &message("exercise-at-least-nines").value("nines", low),
                        self.language,
                    )
                } else {
                    "100%".to_owned()
                }
            }
            _ => tell::in_words(answer, self.language),
        }
    }

    fn all_in_words(&self) -> Vec<String> {
        distinct(self.answers().map(|answer| self.in_words(answer)))
    }

    /// Whether the question is about a state, and timing makes each state a right answer.
    #[cfg(feature = "terminal")]
    pub fn accepts_every_state(&self) -> bool {
        let has_third = self.form.has_read_only && !self.form.yes_no;
        let states = if has_third { 3 } else { 2 };
        matches!(self.solution().answer, Answer::State(_)) && self.all_in_words().len() >= states
    }

    /// The right answers in words.
    pub fn answer_text(&self) -> String {
        let answers = self.all_in_words().join(" / ");
        let text = match self.findings.flaw {
            Some(Flaw::Unfinished { .. }) => message("exercise-or-longer"),
            Some(Flaw::AlreadyDown) => message("exercise-or-any-node"),
            None => return answers,
        };
        localised(&text.value("answer", answers), self.language)
    }

    /// Sentences on how the answer was found, and on how `text` was graded.
    pub fn notes(&self, text: &str) -> Vec<String> {
        let mut notes = Vec::new();
        if let [shown, _, ..] = self.all_in_words().as_slice() {
            notes.push(
                message("exercise-by-chance")
                    .value("runs", RUNS)
                    .value("answer", shown),
            );
        }
        if matches!(self.solution().answer, Answer::Seconds { low, high } if high - low >= 0.1) {
            notes.push(message("exercise-range-of-runs").value("runs", RUNS));
        }
        if let Some(other) = &self.findings.with_read_only {
            notes.push(message("exercise-with-read-only").value("answer", self.in_words(other)));
        }
        if reply::state(text) == Some("read_only") && !self.form.has_read_only {
            let down = self.in_words(&Answer::State("down".to_owned()));
            notes.push(message("exercise-reads-not-asked").value("answer", down));
        }
        if !self.mistakes.is_empty() {
            let mistakes = Vec::from_iter(self.mistakes.iter().map(f64::to_string));
            notes.push(message("exercise-misconception").value("mistake", mistakes));
        }
        let sentence = |note: &Diagnostic| localised(note, self.language);
        let mut notes: Vec<String> = notes.iter().map(sentence).collect();
        if let Some((down, cause)) = &self.findings.unavailability {
            notes.extend(
                [nines_calculation(down), Some(interval(down))]
                    .iter()
                    .flatten()
                    .map(sentence),
            );
            notes.extend(cause.iter().map(|cause| format!("{cause}.")));
            // Other questions have their warnings in the timeline.
            for warning in &self.warnings {
                notes.push(sentence(
                    &message("exercise-warning").value("warning", sentence(warning)),
                ));
            }
        }
        notes
    }
}

/// The confidence interval in nines.
fn bounds(down: &Estimate) -> (f64, f64) {
    (nines(down.high.min(1.0)), nines(down.low.max(0.0)))
}

fn nines_calculation(down: &Estimate) -> Option<Diagnostic> {
    let share = Some(down.estimate).filter(|share| *share > 0.0)?;
    // An exact power of ten must not round up to a further decimal.
    let decimals = (nines(share) - 1e-6).ceil() as usize + 1;
    let note = message("exercise-arithmetic").value("down", share);
    let note = note.value("share", format!("{share:.decimals$}"));
    Some(
        note.value("nines", nines(share))
            .value("downtime", share * Nanos::SECONDS_PER_YEAR),
    )
}

fn interval(down: &Estimate) -> Diagnostic {
    if down.high - down.low <= 1e-6 * down.estimate {
        return message("exercise-exact");
    }
    let (low, high) = bounds(down);
    let note = if high.is_finite() {
        message("exercise-interval").value("high", high)
    } else {
        message("exercise-open-interval")
    };
    note.value("low", low).value("confidence", down.confidence)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::NoProgress;
    use crate::lab::{exercise, opened::Readable};

    #[test]
    fn no_tolerance_accepts_the_misconception_of_its_exercise() {
        for (name, exercise) in exercise::shipped().expect("valid") {
            let task = exercise.task(1, "en").expect("valid");
            // This one only practises a definition.
            if !matches!(task.ask, Ask::Seconds { .. } | Ask::Nines { .. })
                || name == "one-server-nines"
            {
                continue;
            }
            assert!(!exercise.mistakes.is_empty(), "{name}");
            for variation in 1..=exercise.variations() {
                let (files, progress) = (Readable::by(name, None), NoProgress::default());
                let key = Key::find(&exercise, variation, &files, &progress, Language::English)
                    .expect("valid");
                for mistake in &key.mistakes {
                    assert_eq!(
                        key.accepts(&mistake.to_string()),
                        Some(false),
                        "{name} {variation}: {mistake}"
                    );
                }
                let right = match key.solution().answer {
                    Answer::Seconds { low, high } => format!("{:.0}", low.midpoint(high)),
                    Answer::Nines(nines) => format!("{nines:.1}"),
                    _ => unreachable!(),
                };
                assert_eq!(
                    key.accepts(&right),
                    Some(true),
                    "{name} {variation}: {right}"
                );
            }
        }
    }
}
