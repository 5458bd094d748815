//! `quorate exercise`: predict how a cluster behaves, then check the prediction.
//!
//! `--lang` applies to the exercise and its timeline. Usage errors and warnings are in English.

pub(super) mod check;
mod collect;
pub(super) mod file;
pub(super) mod pack;
mod scores;
mod sheet;
mod source_map;

use super::interrupted::marked_json;
use super::progress::{self, Progress};
use super::terminal;
use super::threads::ThreadOptions;
use super::{Ending, Failure, Outcome, output};
use crate::cli::say;
use crate::lab::course;
use crate::lab::exercise::{self, Exercise};
use crate::lab::key::{Choice, Key};
use crate::lab::results::{Given, Results, SCHEMA, variation_of};
use crate::lab::tell as report;
use clap::{Args, Subcommand, ValueEnum};
use collect::{CollectArguments, collect};
use quorate_analysis::report::escape::terminal;
use quorate_analysis::report::files::json;
use quorate_analysis::report::page::LANGUAGES;
use quorate_core::diagnostic::{Language, Wording, message};
use quorate_core::scenario::disk::{DiskFiles, read_text};
use serde::Serialize;
use serde_json::{Value, json};
use std::io::{BufRead, IsTerminal, Write};
use std::path::{Path, PathBuf};

/// Arguments of `quorate exercise`.
#[derive(Clone, Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub struct ExerciseArguments {
    #[command(subcommand)]
    action: Option<Action>,
    /// The name of a built-in exercise, or an exercise file; omit it to list the exercises
    #[arg(value_name = "NAME|FILE")]
    name: Option<String>,
    /// Give the answer here instead of being prompted for it
    #[arg(long, value_name = "TEXT")]
    answer: Option<String>,
    /// Which variation of the exercise [default: derived from --student, or 1]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    variation: Option<u64>,
    /// The name of the student, which --save records
    #[arg(long, value_name = "TEXT", default_value = "")]
    student: String,
    /// Append the answer to this results file
    #[arg(long, value_name = "FILE")]
    save: Option<PathBuf>,
    /// Output format; json gives the question, and with --answer also the solution
    #[arg(long, value_enum, default_value = "human")]
    format: AnswerFormat,
    /// Language of the exercise and its timeline
    #[arg(long, default_value = "en", value_parser = clap::builder::PossibleValuesParser::new(LANGUAGES))]
    lang: String,
    #[command(flatten)]
    threads: ThreadOptions,
}

/// Subcommands of `quorate exercise`.
#[derive(Clone, Debug, Subcommand)]
enum Action {
    /// Grade the results files in a folder and print a table of the class
    Collect(CollectArguments),
    /// Print the answers to every variation, and solutions to the challenges of the course
    Sheet(sheet::SheetArguments),
    /// Write one HTML file with the course or your own exercises
    Pack(pack::PackArguments),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum AnswerFormat {
    Human,
    Json,
}

/// Lists exercises, asks one, or runs a subcommand for teachers.
pub fn exercise(arguments: &ExerciseArguments) -> Outcome {
    arguments.threads.start()?;
    match &arguments.action {
        Some(Action::Collect(arguments)) => return collect(arguments),
        Some(Action::Sheet(arguments)) => return sheet::sheet(arguments),
        Some(Action::Pack(arguments)) => return pack::pack(arguments),
        None => {}
    }
    let language = Language::from_code(&arguments.lang).unwrap_or_default();
    match &arguments.name {
        Some(name) => attempt(name, arguments, language),
        None => list(language, arguments.format == AnswerFormat::Json),
    }
}

/// The text of a built-in exercise, or else of the file of that name.
fn text_of(name: &str) -> Result<String, String> {
    match exercise::shipped_text(name) {
        Some(text) => Ok(text.to_owned()),
        None if Path::new(name).exists() => read_text(Path::new(name)),
        None => Err(format!(
            "there is no exercise or file {name}; `quorate exercise` lists the exercises"
        )),
    }
}

/// The student who answers: `--student`, or else the owner of the results file.
fn student_name(arguments: &ExerciseArguments) -> Result<String, Failure> {
    let mut student = arguments.student.trim().to_owned();
    if let Some(file) = &arguments.save {
        let owner = saved(file, &student)?.student.trim().to_owned();
        if owner != student {
            say::warning(format_args!(
                "no --student is given, so this answer is booked to {}, whose file {} is",
                terminal(&owner),
                file.display()
            ));
            student = owner;
        }
    }
    Ok(student)
}

/// The JSON of a question.
#[derive(Serialize)]
struct QuestionJson<'a> {
    schema: u32,
    exercise: &'a str,
    variation: usize,
    title: &'a str,
    situation: &'a str,
    question: &'a str,
    hint: &'a str,
    choices: &'a [Choice],
}

/// The JSON of a question with the student's answer and the solution.
#[derive(Serialize)]
struct GradedJson<'a> {
    #[serde(flatten)]
    question: QuestionJson<'a>,
    /// The student's answer.
    said: &'a str,
    correct: bool,
    /// The right answer.
    answer: String,
    /// The right answer as a student would give it.
    says: String,
    notes: Vec<String>,
    timeline: Vec<&'a str>,
    explanation: &'a str,
    rule: &'a str,
}

/// Asks the question, then grades and saves the answer.
fn attempt(name: &str, arguments: &ExerciseArguments, language: Language) -> Outcome {
    let is_json = arguments.format == AnswerFormat::Json;
    let exercise = Exercise::read(name, &text_of(name)?)?;
    // Checked before the answer is shown, so that a refusal does not cost the first attempt.
    let student = &student_name(arguments)?;
    let assigned = variation_of(student, exercise.variations());
    let variation = arguments
        .variation
        .map_or(assigned, |number| number as usize);
    let files = DiskFiles::around(Path::new(name));
    let key = Key::find(
        &exercise,
        variation,
        &files,
        &Progress::start(name, true),
        language,
    )
    .map_err(|error| Failure::Other(error.to_string()))?;
    let task = &key.task;
    let question = QuestionJson {
        schema: SCHEMA,
        exercise: name,
        variation,
        title: &task.title,
        situation: &task.situation,
        question: &task.question,
        hint: &task.hint,
        choices: &key.form.choices,
    };
    if !is_json {
        output::print(&report::question_with_help(task, &key.form.help))?;
    } else if arguments.answer.is_none() {
        output::print(&marked_json(&question))?;
        return Ok(Ending::Ok);
    }
    let answer = match &arguments.answer {
        Some(answer) => answer.clone(),
        None => ask(&key, language)?,
    };
    let Some(correct) = key.accepts(&answer) else {
        let refusal = message("exercise-invalid-answer")
            .value("answer", &answer)
            .value("help", &key.form.help);
        return Err(Failure::Other(refusal.text(Wording::neutral(language))));
    };
    let (solution, notes) = (key.solution(), key.notes(&answer));
    let timeline = &solution.timeline;
    if is_json {
        output::print(&marked_json(&GradedJson {
            question,
            said: &answer,
            correct,
            answer: report::right(&solution.answer, language.code()),
            says: key.answer_text(),
            notes,
            timeline: timeline.lines().collect(),
            explanation: &task.explanation,
            rule: &task.rule,
        }))?;
    } else {
        output::print(&report::verdict(
            task,
            &key.answer_text(),
            &notes,
            timeline,
            correct,
            language,
        ))?;
    }
    if let Some(file) = &arguments.save {
        let given = Given {
            exercise: name.to_owned(),
            variation,
            said: answer,
            correct,
        };
        save(file, student, given)?;
    }
    Ok(if correct { Ending::Ok } else { Ending::Refuted })
}

/// Prints the shipped exercises by chapter.
fn list(language: Language, is_json: bool) -> Outcome {
    let chapters = course::outline(language)?;
    let mut list = report::empty_list(language);
    let mut all: Vec<Value> = Vec::new();
    for (number, chapter) in (1_usize..).zip(&chapters) {
        list.heading(format!("{number}. {}", chapter.title));
        for name in chapter.exercises.iter().chain(&chapter.further) {
            let exercise = exercise::named(name)?;
            let (title, variations) = (exercise.title(language.code()), exercise.variations());
            report::add_to_list(&mut list, name, &title);
            all.push(json!({ "name": name, "title": title, "variations": variations, "chapter": number }));
        }
    }
    output::print(&if is_json {
        json::indented(&json!({ "schema": SCHEMA, "exercises": all }))
    } else {
        list.terminal_at(terminal::stdout().width)
    })?;
    Ok(Ending::Ok)
}

/// Prompts until the answer can be understood.
fn ask(key: &Key, language: Language) -> Result<String, Failure> {
    progress::release();
    let stdin = std::io::stdin();
    loop {
        say::unterminated("> ");
        let _ = std::io::stderr().flush();
        let mut line = String::new();
        let read = stdin.lock().read_line(&mut line);
        if read.map_err(|error| Failure::Other(error.to_string()))? == 0 {
            let message = "no answer was entered; give it with --answer".to_owned();
            return Err(Failure::Other(message));
        }
        match line.trim() {
            "" | "?" => say::always(terminal(&key.task.hint)),
            // Without a terminal there is no second prompt.
            answer if key.accepts(answer).is_some() || !stdin.is_terminal() => {
                return Ok(answer.to_owned());
            }
            _ => say::always(report::not_understood(language.code())),
        }
    }
}

/// The results so far in a file, unless they are those of another student.
fn saved(file: &Path, student: &str) -> Result<Results, Failure> {
    if !file.exists() {
        return Ok(Results::of(student));
    }
    let results = Results::read(&file.display().to_string(), &read_text(file)?)?;
    let owner = results.student.trim();
    if student.is_empty() || student == owner {
        return Ok(results);
    }
    let whose = match owner {
        "" => "answers without a name".to_owned(),
        _ => format!("the answers of {}", terminal(owner)),
    };
    Err(Failure::Other(format!(
        "{} has {whose}, not those of {}: give --save another file",
        file.display(),
        terminal(student)
    )))
}

fn save(file: &Path, student: &str, given: Given) -> Result<(), Failure> {
    let mut results = saved(file, student)?;
    results.answers.push(given);
    let text = json::indented(&results);
    super::overwrite::write_unchecked(file, text.as_bytes())
}
