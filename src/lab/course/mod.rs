//! The course: chapters of narrated steps, each with a challenge that the engine judges.

mod budget;
mod chapter;
mod faults;
#[cfg(feature = "terminal")]
pub(super) mod recorded;

use super::failed::Failed;
use super::language::Language;
use chapter::{Chapter, Rules};
use faults::Fault;
use quorate_core::diagnostic::{self, Diagnostic, Wording};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// A chapter as lists of exercises and answer sheets need it.
#[cfg_attr(
    not(feature = "terminal"),
    expect(dead_code, reason = "answer sheets read the challenge")
)]
pub(crate) struct Outline {
    pub title: String,
    pub exercises: Vec<String>,
    /// Optional exercises.
    pub further: Vec<String>,
    pub challenge: String,
    pub solution: String,
}

/// The chapters, in order.
pub(crate) fn outline(language: diagnostic::Language) -> Result<Vec<Outline>, String> {
    let mut outlines = Vec::new();
    for name in chapter::names() {
        let chapter = Chapter::read(name, language)?;
        outlines.push(Outline {
            title: chapter.title,
            exercises: chapter.exercises,
            further: chapter.further,
            challenge: chapter.challenge.task,
            solution: chapter.challenge.solution,
        });
    }
    Ok(outlines)
}

/// Answers the request `course`.
pub(super) fn chapters(language: &Language) -> Result<Value, Failed> {
    let mut chapters = Vec::new();
    for name in chapter::names() {
        let mut chapter = json!(Chapter::read(name, language.of_texts())?.with_subjects()?);
        chapter["name"] = name.into();
        chapters.push(chapter);
    }
    Ok(json!({ "chapters": chapters }))
}

/// The fields of the request `challenge`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Attempt {
    chapter: String,
    #[serde(default)]
    faults: Vec<Fault>,
    /// The index of one option for each choice.
    #[serde(default)]
    choices: Vec<usize>,
    /// Return only the chosen design and its cost.
    #[serde(default)]
    preview: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "kebab-case")]
enum Verdict {
    Met,
    Missed,
    /// The interval of the estimate contains the target.
    Undecided,
    /// The attempt breaks a rule of the challenge.
    Refused,
}

/// Answers the request `challenge`.
pub(super) fn judge(attempt: &Attempt, language: &Language) -> Result<Value, Failed> {
    let chapter = Chapter::read(&attempt.chapter, language.of_texts())?;
    let wrong_kind = |field: &str| {
        let name = &attempt.chapter;
        Failed::says(format!("the challenge of {name} takes only {field}"))
    };
    let mut answer = match &chapter.challenge.rules {
        Rules::Faults(rules) if attempt.choices.is_empty() && !attempt.preview => {
            let loaded = chapter.subject(&chapter.challenge.cluster)?.open()?;
            rules.judge(&loaded, &attempt.faults, language)?
        }
        Rules::Budget(rules) if attempt.faults.is_empty() => {
            let mut cluster = chapter.challenge.cluster.clone();
            let cost = rules.choose(&attempt.choices, &mut cluster.with)?;
            let subject = chapter.subject(&cluster)?;
            if attempt.preview {
                return Ok(json!({ "subject": subject, "cost": cost }));
            }
            rules.judge(&subject.open()?, cost, language)?
        }
        Rules::Faults(_) => return Err(wrong_kind("`faults`")),
        Rules::Budget(_) => return Err(wrong_kind("`choices` and `preview`")),
    };
    if answer["verdict"] == json!(Verdict::Met) {
        answer["solution"] = chapter.challenge.solution.into();
    }
    Ok(answer)
}

fn feedback(verdict: Verdict, reasons: &[Diagnostic], language: &Language) -> Value {
    let wording = Wording::neutral(language.of_texts());
    let texts: Value = reasons.iter().map(|reason| reason.text(wording)).collect();
    json!({ "verdict": verdict, "says": texts })
}
