//! The requests `exercise` and `answer`.

use super::answer::{self, Answer, STABILISATION};
use super::exercise::{self, Exercise};
use super::failed::Failed;
use super::key::{Form, Key};
use super::language::Language;
use super::opened::{Opened, Readable};
use super::results::variation_of;
use super::{reply, tell};
use crate::api::NoProgress;
use serde::Deserialize;
use serde_json::{Value, json};
use std::fmt::Write;

/// The fields of both requests.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Request {
    name: String,
    /// The file, unless the exercise is shipped.
    text: Option<String>,
    /// By default the one that `student` selects.
    variation: Option<usize>,
    #[serde(default)]
    student: String,
    said: Option<String>,
}

impl Request {
    #[cfg(feature = "terminal")]
    pub fn of_file(name: &str, text: &str, variation: usize) -> Request {
        Request {
            name: name.to_owned(),
            text: Some(text.to_owned()),
            variation: Some(variation),
            student: String::new(),
            said: None,
        }
    }

    fn read(&self) -> Result<(Exercise, usize), Failed> {
        let exercise = match &self.text {
            Some(text) => Exercise::read(&self.name, text)?,
            None => exercise::named(&self.name)?,
        };
        let assigned = variation_of(self.student.trim(), exercise.variations());
        Ok((exercise, self.variation.unwrap_or(assigned)))
    }
}

/// The question, without its answer.
pub(super) fn ask(
    request: &Request,
    language: &Language,
    opened: Option<&Opened>,
) -> Result<Value, Failed> {
    let (exercise, variation) = request.read()?;
    let task = exercise.task(variation, language.code())?;
    let design = answer::design(&task, &Readable::by(&request.name, opened))?;
    let form = Form::of(&exercise, &task.ask, design.scenario(), language.of_texts());
    let subject = match request.text {
        Some(_) => json!({ "text": task.scenario, "name": request.name }),
        None => json!({ "exercise": request.name, "variation": variation }),
    };
    Ok(json!({
        "title": task.title, "situation": task.situation, "question": task.question,
        "hint": task.hint, "faults": task.faults, "ask": task.ask,
        "variation": variation, "variations": exercise.variations(), "subject": subject,
        "service": answer::service(&task.ask), "choices": form.choices, "help": form.help,
    }))
}

/// The verdict, and what the board is to show.
pub(super) fn judge(
    request: &Request,
    language: &Language,
    opened: Option<&Opened>,
) -> Result<Value, Failed> {
    let text = request.said.as_deref();
    let text = text.ok_or_else(|| Failed::says("the request `answer` needs the field `said`"))?;
    let (exercise, variation) = request.read()?;
    let (files, progress) = (Readable::by(&request.name, opened), NoProgress::default());
    let key = Key::find(&exercise, variation, &files, &progress, language.of_texts())?;
    Ok(match key.accepts(text) {
        Some(correct) => graded(&key, text, correct, language),
        None => json!({ "correct": null, "says": tell::not_understood(language.code()) }),
    })
}

pub(super) fn graded(key: &Key, text: &str, correct: bool, language: &Language) -> Value {
    let (mut faults, mut at_s) = (open_ended(&key.task.faults), key.findings.at_s);
    let lost = lost_node(key, text, correct);
    if let Some(node) = lost {
        let nodes = json!([node]);
        let _ = writeln!(
            faults,
            "[[fault]]\nat = \"{at_s}s\"\ndo = \"power_off\"\nnodes = {nodes}"
        );
        at_s += STABILISATION.seconds();
    }
    json!({
        "correct": correct,
        "answer": tell::right(&key.solution().answer, language.code()),
        "says": key.answer_text(), "notes": key.notes(text),
        "explanation": key.task.explanation, "rule": key.task.rule,
        "show": { "faults": faults, "at_s": at_s, "lost": lost },
    })
}

/// The node whose loss illustrates the answer to a `next` question: the student's, unless it is
/// wrong and another one stops the service.
fn lost_node<'a>(key: &'a Key, text: &str, correct: bool) -> Option<&'a String> {
    let Answer::Next(fatal) = &key.solution().answer else {
        return None;
    };
    let (nodes, named) = (&key.form.nodes, reply::names(text)?);
    let chosen = nodes
        .iter()
        .find(|node| named.contains(&node.to_lowercase()));
    chosen
        .filter(|_| correct)
        .or(fatal.first())
        .or(chosen)
        .or(nodes.first())
}

/// A valid script as `[[fault]]` tables without `until`, so that later faults can be appended.
fn open_ended(script: &str) -> String {
    let script: toml::Table = toml::from_str(script).unwrap_or_default();
    let faults = match script.get("fault") {
        Some(toml::Value::Array(all)) => all.as_slice(),
        Some(single) => std::slice::from_ref(single),
        None => &[],
    };
    let mut text = String::new();
    for fault in faults.iter().filter_map(toml::Value::as_table) {
        text += "[[fault]]\n";
        for (name, value) in fault {
            let _ = writeln!(text, "{name} = {value}");
        }
    }
    text
}
