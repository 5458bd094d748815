//! `quorate exercise collect`: the table of a class, with every answer graded again.

use super::scores::{self, Score};
use crate::cli::interrupted::marked_json;
use crate::cli::progress::{self, Progress};
use crate::cli::{Ending, Failure, Outcome, output, say};
use crate::lab::exercise::{self, Exercise};
use crate::lab::key::Key;
use crate::lab::results::{Given, Results, SCHEMA, variation_of};
use crate::lab::tell;
use clap::{Args, ValueEnum};
use quorate_analysis::report::escape::terminal;
use quorate_core::diagnostic::Language;
use quorate_core::scenario::disk::{DiskFiles, read_text};
use quorate_core::sort::Sort;
use serde_json::json;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// Arguments of `quorate exercise collect`.
#[derive(Clone, Debug, Args)]
pub(super) struct CollectArguments {
    /// The folder with the results files
    folder: PathBuf,
    /// An exercise file, needed to grade the answers to your own exercise (repeatable)
    #[arg(long, value_name = "FILE")]
    exercise: Vec<PathBuf>,
    /// Output format
    #[arg(long, value_enum, default_value = "human")]
    format: TableFormat,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum TableFormat {
    Human,
    Json,
    Csv,
    Md,
}

/// Prints the table of a class.
pub(super) fn collect(arguments: &CollectArguments) -> Outcome {
    let mut class = read_class(&arguments.folder)?;
    let mut unused: Vec<&PathBuf> = arguments.exercise.iter().collect();
    for given in class.iter_mut().flat_map(|results| &mut results.answers) {
        // Students keep the file of an exercise in different folders.
        let name = given
            .exercise
            .rsplit(['/', '\\'])
            .next()
            .unwrap_or_default();
        let has_name = |file: &&PathBuf| file.file_name().is_some_and(|base| base == name);
        if let Some(file) = arguments.exercise.iter().find(has_name) {
            given.exercise = file.display().to_string();
            unused.retain(|other| *other != file);
        }
    }
    for file in unused {
        warn(&format!(
            "--exercise {} has no effect: no answer refers to a file of that name",
            file.display()
        ));
    }
    let answers = class.iter().flat_map(|results| &results.answers);
    let names: BTreeSet<String> = answers.map(|given| given.exercise.clone()).collect();
    let mut ungraded = Vec::new();
    for name in &names {
        let graded = grade(name, &mut class);
        if progress::is_stopped() {
            return Err(Failure::Interrupted);
        }
        if let Err(why) = graded {
            warn(&format!(
                "the answers to {name} are not graded and give no points: {why}"
            ));
            let answers = class.iter_mut().flat_map(|results| &mut results.answers);
            answers
                .filter(|given| given.exercise == *name)
                .for_each(|given| given.correct = false);
            ungraded.push(name.clone());
        }
    }
    let scores = names
        .iter()
        .map(|name| Score::of(name, &class, !ungraded.contains(name)));
    let scores: Vec<Score<'_>> = scores.collect();
    output::print(&match arguments.format {
        TableFormat::Human => scores::human(&class, scores),
        TableFormat::Json => marked_json(
            &json!({ "schema": SCHEMA, "class": class, "not_graded": ungraded, "exercises": scores }),
        ),
        TableFormat::Csv => tell::graded_csv(&class, &ungraded),
        TableFormat::Md => {
            tell::graded_markdown(&class, &ungraded) + &scores::markdown_row(&scores)
        }
    })?;
    Ok(Ending::Ok)
}

fn warn(text: &str) {
    say::warning(terminal(text));
}

/// The results in a folder, one for each student. A file counts by its content, not by its name.
fn read_class(folder: &Path) -> Result<Vec<Results>, Failure> {
    let failed = |error| format!("cannot read {}: {error}", folder.display());
    let mut files = Vec::new();
    for entry in std::fs::read_dir(folder).map_err(failed)? {
        files.push(entry.map_err(failed)?.path());
    }
    files.order();
    let mut class: Vec<Results> = Vec::new();
    for file in &files {
        let name = file.display().to_string();
        let results = if file.is_file() {
            read_text(file)
                .map_err(|_| format!("{name} cannot be read as text"))
                .and_then(|text| Results::read(&name, &text))
        } else {
            Err(format!("{name} is not a file"))
        };
        match results {
            Ok(results) => add(&mut class, results, &name),
            Err(why) => warn(&format!("{why}; skipped")),
        }
    }
    if class.is_empty() {
        Err(format!("there are no results in {}", folder.display()).into())
    } else {
        Ok(class)
    }
}

/// Adds a file to the class. A student's second file contributes only its new answers.
fn add(class: &mut Vec<Results>, results: Results, file: &str) {
    let student = results.student.trim();
    let is_same = |other: &&mut Results| !student.is_empty() && other.student.trim() == student;
    let Some(earlier) = class.iter_mut().find(is_same) else {
        if student.is_empty() {
            warn(&format!("{file} does not name its student"));
        }
        return class.push(results);
    };
    let same = |(a, b): &(&Given, &Given)| {
        (&a.exercise, a.variation, &a.said) == (&b.exercise, b.variation, &b.said)
    };
    let pairs = earlier.answers.iter().zip(&results.answers);
    let shared = pairs.take_while(same).count();
    warn(
        &if shared == earlier.answers.len().min(results.answers.len()) {
            format!("{file} repeats an earlier file of {student}; its answers count once")
        } else {
            format!(
                "{file} and an earlier file of {student} have different answers; those of the earlier \
             file count first"
            )
        },
    );
    earlier
        .answers
        .extend(results.answers.into_iter().skip(shared));
}

fn find(name: &str) -> Result<Exercise, String> {
    exercise::named(name).or_else(|_| {
        if Path::new(name).is_file() {
            Exercise::read(name, &read_text(Path::new(name))?)
        } else {
            Err("there is no such exercise here; name its file with --exercise".to_owned())
        }
    })
}

/// Grades all answers to one exercise by simulating it, whatever the files claim.
fn grade(name: &str, class: &mut [Results]) -> Result<(), String> {
    let exercise = find(name)?;
    let files = DiskFiles::around(Path::new(name));
    let mut solved: BTreeMap<usize, Key> = BTreeMap::new();
    for results in class {
        let student = results.student.trim();
        let assigned = variation_of(student, exercise.variations());
        let answers = results
            .answers
            .iter_mut()
            .filter(|given| given.exercise == name);
        for (attempt, given) in answers.enumerate() {
            let right = match solved.entry(given.variation) {
                Entry::Occupied(entry) => entry.into_mut(),
                Entry::Vacant(entry) => {
                    let progress = Progress::start(name, true);
                    let key = Key::find(
                        &exercise,
                        given.variation,
                        &files,
                        &progress,
                        Language::English,
                    );
                    entry.insert(key.map_err(|error| error.to_string())?)
                }
            };
            let correct = right.accepts(&given.said) == Some(true);
            if correct != std::mem::replace(&mut given.correct, correct) {
                let (is, marked) = if correct {
                    ("correct", "incorrect")
                } else {
                    ("incorrect", "correct")
                };
                let answer = &given.said;
                warn(&format!(
                    "{student}, {name}: `{answer}` is marked {marked} in the file, and is {is}"
                ));
            }
            if attempt == 0 && given.variation != assigned {
                let chosen = given.variation;
                warn(&format!(
                    "{student}, {name}: answered variation {chosen}, but the name gives {assigned}"
                ));
            }
        }
    }
    Ok(())
}
