//! Everything that a page without an engine needs, computed in advance: exercises, and the course if
//! it is wanted. `lab/page/exercises/recorded.ts` answers the page's requests from it.

use super::answer::Answer;
use super::exercise::{self, Ask, Exercise};
use super::failed::Failed;
use super::key::Key;
use super::language::Language;
use super::loaded::{LoadedCluster, Subject};
use super::opened::Readable;
use super::{course, quiz};
use crate::api::NoProgress;
use quorate_analysis::report::page::LANGUAGES;
use rayon::prelude::*;
use serde_json::{Map, Value, json};

/// The minimum length of a playback, in seconds.
pub(super) const MIN_PLAYBACK_S: f64 = 3600.0;

/// An exercise under the name that links and saved answers give it.
#[derive(Clone, Copy)]
pub(crate) struct Named<'a> {
    pub name: &'a str,
    pub text: &'a str,
}

/// By language: each variation of these `exercises`, and the `responses` to the requests of the course.
pub(crate) fn recorded(own: &[Named], has_course: bool) -> Result<Value, Failed> {
    let mut files = own.to_vec();
    if has_course {
        files.extend(exercise::shipped()?.into_iter().filter_map(|(name, _)| {
            let text = exercise::shipped_text(name)?;
            Some(Named { name, text })
        }));
    }
    let mut all = json!({});
    for code in LANGUAGES {
        let language = Language::named(code)?;
        let of_file = |file: &Named| Ok((file.name.to_owned(), variations(*file, &language)?));
        let exercises: Result<Vec<_>, Failed> = files.par_iter().map(of_file).collect();
        all[code]["exercises"] = Value::Object(Map::from_iter(exercises?));
        if has_course {
            all[code]["responses"] = course::recorded::responses(&language)?;
        }
    }
    Ok(all)
}

fn variations(file: Named, language: &Language) -> Result<Value, Failed> {
    let exercise = Exercise::read(file.name, file.text)?;
    (1..=exercise.variations())
        .map(|number| variation(file, &exercise, number, language))
        .collect()
}

fn variation(
    Named { name, text }: Named,
    exercise: &Exercise,
    number: usize,
    language: &Language,
) -> Result<Value, Failed> {
    let (files, progress) = (Readable::by(name, None), NoProgress::default());
    let key = Key::find(exercise, number, &files, &progress, language.of_texts())?;
    let loaded = LoadedCluster::open(&Subject::Text {
        text: key.task.scenario.clone(),
        name: name.to_owned(),
    })?;
    // A typed number or a set of nodes changes only `correct`, which the page works out from `accepted`.
    let replies = match key.task.ask {
        Ask::State { .. } | Ask::Next { .. } => {
            Vec::from_iter(key.form.choices.iter().map(|choice| choice.said.as_str()))
        }
        _ => vec![""],
    };
    let (mut graded, mut plays) = (Map::new(), Map::new());
    for reply in replies {
        let verdict = quiz::graded(&key, reply, key.accepts(reply) == Some(true), language);
        let (faults, at_s) = (
            verdict["show"]["faults"].as_str(),
            verdict["show"]["at_s"].as_f64(),
        );
        for script in faults.into_iter().chain([""]) {
            if !plays.contains_key(script) {
                let until_s = at_s
                    .filter(|_| !script.is_empty())
                    .unwrap_or_default()
                    .max(MIN_PLAYBACK_S);
                plays.insert(
                    script.to_owned(),
                    loaded.play(script, Some(until_s), language)?,
                );
            }
        }
        graded.insert(reply.to_owned(), verdict);
    }
    Ok(json!({
        "asked": quiz::ask(&quiz::Request::of_file(name, text, number), language, None)?,
        "bench": loaded.describe(language)?,
        "graded": graded,
        "accepted": accepted(&key),
        "plays": plays,
    }))
}

/// The `ranges` of right numbers, where `null` is no limit, and the right `sets` of nodes.
fn accepted(key: &Key) -> Value {
    let ranges = key.ranges().into_iter().flatten();
    let mut ranges = Vec::from_iter(ranges.map(|range| [*range.start(), *range.end()]));
    let mut sets = Vec::new();
    for answer in key.answers() {
        match answer {
            Answer::Number(count) => ranges.push([*count as f64; 2]),
            Answer::Nodes(names) => sets.push(names),
            _ => {}
        }
    }
    json!({ "ranges": ranges, "sets": sets })
}
