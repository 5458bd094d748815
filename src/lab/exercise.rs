//! The format of exercise files: texts, a cluster, a fault script, a question, and numbers for each
//! variation. The files hold no answers; those come from simulation.

use include_dir::{Dir, include_dir};
use minijinja::value::Serde;
use minijinja::{Environment, UndefinedBehavior, Value};
use quorate_core::scenario::jinja;
use quorate_core::sort::Sort;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The built-in exercises.
static EXERCISES: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/exercises");
/// Template instructions for one text, so that a runaway loop ends with an error.
const MAX_FUEL: u64 = 1_000_000;

/// A text in several languages.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Text {
    en: String,
    ko: Option<String>,
}

impl Text {
    /// The text in this language, falling back to English.
    pub fn in_language(&self, language: &str) -> &str {
        let korean = self.ko.as_ref().filter(|_| language == "ko");
        korean.unwrap_or(&self.en)
    }
}

/// The kind of question.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(tag = "what", rename_all = "kebab-case", deny_unknown_fields)]
pub enum Ask {
    /// Is the service up, read only or down at the end of the script?
    State { service: String },
    /// Which nodes have the signal at the end of the script?
    Nodes { signal: String },
    /// How many nodes have the signal at the end of the script?
    Number { signal: String },
    /// How long is the service down? For `PROTOCOL.lost_seconds`: how many seconds of writes are lost?
    Seconds { service: String },
    /// Which node, lost after the script, stops the service?
    Next { service: String },
    /// How many nines does the service have?
    Nines { service: String },
}

/// An exercise as its file has it.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Exercise {
    schema: u32,
    /// The position in the course.
    pub lesson: u32,
    title: Text,
    situation: Text,
    question: Text,
    hint: Text,
    explanation: Text,
    rule: Text,
    scenario: String,
    #[serde(default)]
    faults: String,
    ask: Ask,
    /// The question about a state is worded so that "yes" means up.
    #[serde(default)]
    pub(super) yes_no: bool,
    /// The numbers that common misconceptions lead to, as templates. An empty one does not apply.
    #[serde(default)]
    pub(super) mistakes: Vec<String>,
    /// Numbers by name, one for each variation: `{{ name }}` stands for them in all texts.
    #[serde(default)]
    numbers: BTreeMap<String, Vec<toml::Value>>,
}

/// One variation in one language.
#[derive(Clone, Debug)]
pub struct Task {
    pub title: String,
    pub situation: String,
    pub question: String,
    pub hint: String,
    pub explanation: String,
    pub rule: String,
    /// The text of the scenario.
    pub scenario: String,
    /// The text of the fault script; empty if failures are random.
    pub faults: String,
    pub ask: Ask,
}

impl Exercise {
    /// Parses and validates an exercise. Errors refer to it as `file`.
    pub fn read(file: &str, text: &str) -> Result<Exercise, String> {
        let exercise: Exercise =
            toml::from_str(text).map_err(|error| format!("{file}: {error}"))?;
        if exercise.schema != 1 {
            return Err(format!(
                "{file}: schema {} is unknown; write schema = 1",
                exercise.schema
            ));
        }
        if exercise.numbers.values().any(Vec::is_empty) {
            return Err(format!("{file}: a list under [numbers] is empty"));
        }
        if exercise.yes_no && !matches!(exercise.ask, Ask::State { .. }) {
            return Err(format!(
                "{file}: `yes_no` applies only to a question with what = \"state\"; remove it"
            ));
        }
        let is_estimate = matches!(exercise.ask, Ask::Seconds { .. } | Ask::Nines { .. });
        if !exercise.mistakes.is_empty() && !is_estimate {
            return Err(format!(
                "{file}: `mistakes` applies only to a question about seconds or nines; remove it"
            ));
        }
        Ok(exercise)
    }

    /// The wrong answers of a variation that no tolerance may accept.
    pub(super) fn mistakes(&self, variation: usize) -> Result<Vec<f64>, String> {
        let mut all = Vec::new();
        for template in &self.mistakes {
            let text = self
                .fill(template, variation)
                .map_err(|error| format!("mistakes: {error:#}"))?;
            if !text.trim().is_empty() {
                let number = text
                    .trim()
                    .parse::<f64>()
                    .ok()
                    .filter(|number| number.is_finite());
                all.push(number.ok_or_else(|| {
                    format!(
                        "mistakes: `{text}` is not a number; write seconds or nines without a unit"
                    )
                })?);
            }
        }
        Ok(all)
    }

    /// How many variations there are.
    pub fn variations(&self) -> usize {
        self.numbers.values().map(Vec::len).max().unwrap_or(1)
    }

    /// The title in a language.
    pub fn title(&self, language: &str) -> String {
        self.title.in_language(language).to_owned()
    }

    /// A template with the numbers of a variation.
    pub(crate) fn fill(&self, text: &str, variation: usize) -> Result<String, minijinja::Error> {
        if jinja::has_long_chain(text) {
            let detail = format!("an expression has over {} operators", jinja::MAX_OPERATORS);
            return Err(minijinja::Error::new(
                minijinja::ErrorKind::SyntaxError,
                detail,
            ));
        }
        let at = variation.max(1) - 1;
        let numbers: BTreeMap<&String, &toml::Value> = self
            .numbers
            .iter()
            .map(|(name, list)| (name, &list[at % list.len()]))
            .collect();
        let numbers = Value::from(Serde(&numbers));
        let mut environment = Environment::new();
        environment.set_undefined_behavior(UndefinedBehavior::Strict);
        environment.set_fuel(Some(MAX_FUEL));
        environment.render_str(text, numbers)
    }

    /// Renders one variation, counted from 1. Numbers beyond the last wrap around.
    pub fn task(&self, variation: usize, language: &str) -> Result<Task, String> {
        let render = |text: &str| {
            let filled = self.fill(text, variation);
            filled.map_err(|error| format!("{error:#}"))
        };
        let text = |text: &Text| render(text.in_language(language).trim());
        Ok(Task {
            title: text(&self.title)?,
            situation: text(&self.situation)?,
            question: text(&self.question)?,
            hint: text(&self.hint)?,
            explanation: text(&self.explanation)?,
            rule: text(&self.rule)?,
            scenario: render(&self.scenario)?,
            faults: render(&self.faults)?,
            ask: self.ask.clone(),
        })
    }
}

/// The file of a built-in exercise.
pub(crate) fn shipped_text(name: &str) -> Option<&'static str> {
    EXERCISES.get_file(format!("{name}.toml"))?.contents_utf8()
}

/// The built-in exercise of this name.
pub fn named(name: &str) -> Result<Exercise, String> {
    let text = shipped_text(name);
    Exercise::read(
        name,
        text.ok_or_else(|| format!("there is no exercise {name}"))?,
    )
}

/// The built-in exercises with their names, in the order of the course.
pub fn shipped() -> Result<Vec<(&'static str, Exercise)>, String> {
    let mut exercises = Vec::new();
    for file in EXERCISES.files() {
        let name = file.path().file_stem().and_then(|name| name.to_str());
        if let (Some(name), Some(text)) = (name, file.contents_utf8()) {
            exercises.push((name, Exercise::read(name, text)?));
        }
    }
    exercises.order_by_key(|(name, exercise)| (exercise.lesson, *name));
    Ok(exercises)
}
