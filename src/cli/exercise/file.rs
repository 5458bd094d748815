//! An exercise with its source text, so that errors point into the file that the teacher wrote.

use super::source_map;
use crate::cli::progress::{self, Progress};
use crate::cli::{Failure, say};
use crate::lab::answer::{SCENARIO, SCRIPT, TaskError};
use crate::lab::exercise::Exercise;
use crate::lab::key::Key;
use quorate_core::diagnostic::Language;
use quorate_core::scenario::Files;
use quorate_core::scenario::document::{self, Item, Value};
use quorate_core::scenario::error::ScenarioError;

/// The fields that have a template for each language.
const TEXTS: [&str; 6] = [
    "title",
    "situation",
    "question",
    "hint",
    "explanation",
    "rule",
];

/// An exercise whose templates can be filled in for every variation and language.
pub(in crate::cli) struct ExerciseFile {
    pub exercise: Exercise,
    pub(super) document: Item,
}

impl ExerciseFile {
    /// Reads a text if it is meant as an exercise. Anything else is left to the scenario reader.
    pub fn detect(name: &str, text: &str) -> Result<Option<ExerciseFile>, Failure> {
        let has_question = |item: Item| item.child("ask").or(item.child("question")).is_some();
        let is_exercise = document::parse(name, text).is_ok_and(has_question);
        is_exercise
            .then(|| ExerciseFile::parse(name, text))
            .transpose()
    }

    /// A built-in exercise, or else a file.
    pub(super) fn find(name: &str) -> Result<ExerciseFile, Failure> {
        ExerciseFile::parse(name, &super::text_of(name)?)
    }

    fn parse(name: &str, text: &str) -> Result<ExerciseFile, Failure> {
        let file = ExerciseFile {
            document: document::parse(name, text)?,
            exercise: Exercise::read(name, text)?,
        };
        for variation in file.variations() {
            for (item, template) in file.templates() {
                if let Err(error) = file.exercise.fill(template, variation) {
                    let origin = source_map::line_of(item, error.line().unwrap_or(1));
                    let message = format!("variation {variation}: {} in a template", error.kind());
                    let label = error.detail().unwrap_or("cannot be filled in");
                    let help =
                        "write a value as {{ name }}, and give each name a list under [numbers]";
                    return Err(ScenarioError::at(&origin, message, label).help(help).into());
                }
            }
        }
        Ok(file)
    }

    /// The path as it was given.
    pub(super) fn path(&self) -> &str {
        &self.document.origin.source.name
    }

    /// The name in links and saved answers: that of the file, without its folder.
    pub fn name(&self) -> &str {
        self.path().rsplit(['/', '\\']).next().unwrap_or_default()
    }

    pub fn text(&self) -> &str {
        &self.document.origin.source.text
    }

    pub fn variations(&self) -> std::ops::RangeInclusive<usize> {
        1..=self.exercise.variations()
    }

    /// Every string in which numbers are filled in.
    pub(super) fn templates(&self) -> impl Iterator<Item = (&Item, &str)> {
        let texts = TEXTS.iter().filter_map(|field| self.document.child(field));
        let texts = texts.flat_map(|text| [text.child("en"), text.child("ko")]);
        let all = texts.chain(["scenario", "faults"].map(|field| self.document.child(field)));
        all.flatten().filter_map(|item| match &item.value {
            Value::Text(text) => Some((item, text.as_str())),
            _ => None,
        })
    }

    /// Simulates every variation.
    pub(super) fn keys(&self, files: &dyn Files, language: Language) -> Result<Vec<Key>, Failure> {
        let key = |variation| {
            let progress = Progress::start(self.name(), true);
            let key = Key::find(&self.exercise, variation, files, &progress, language);
            if progress::is_stopped() {
                Err(Failure::Interrupted)
            } else {
                key.map_err(|error| self.locate(error, variation))
            }
        };
        self.variations().map(key).collect()
    }

    /// Moves an error in a filled-in scenario or script to its place in this file.
    pub(super) fn locate(&self, error: TaskError, variation: usize) -> Failure {
        let failure = match error {
            TaskError::Scenario(error) => Failure::Scenario(error),
            TaskError::Run(error) => error.into(),
            TaskError::Play(why) => {
                let ask = self.document.child("ask").unwrap_or(&self.document);
                ScenarioError::at(&ask.origin, why, "this question cannot be answered").into()
            }
        };
        let error = match failure {
            Failure::Scenario(error) => error.worded(say::FLAGS),
            Failure::Other(why) => {
                return format!("{}, variation {variation}: {why}", self.path()).into();
            }
            Failure::Interrupted => return Failure::Interrupted,
        };
        let (location, message) = (error.place(), format!("variation {variation}: {error}"));
        let template = match location.file {
            SCENARIO => self.document.child("scenario"),
            SCRIPT => self.document.child("faults"),
            _ => None,
        };
        let Some(template) = template else {
            return error.saying(message).into();
        };
        let fill = |text: &str| self.exercise.fill(text, variation).ok();
        let origin = source_map::origin(template, &location, &fill);
        let moved = ScenarioError::at(&origin, message, location.label);
        moved.maybe_help(location.help.map(str::to_owned)).into()
    }
}
