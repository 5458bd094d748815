//! The requests that the pages of the course send, with their responses, for a page without an engine.

use super::chapter::{self, Chapter, Rendered, Rules, Step};
use super::faults::{self, Fault};
use super::{budget, chapters};
use crate::api::NoProgress;
use crate::lab::failed::Failed;
use crate::lab::language::Language;
use crate::lab::packed::MIN_PLAYBACK_S;
use crate::lab::request::respond;
use quorate_core::sort::Sort;
use rayon::prelude::*;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// A request without its language. A playback lists its `faults` instead of a script, because the
/// page writes scripts in its own way.
#[derive(Clone, PartialEq, Serialize)]
#[serde(tag = "ask", rename_all = "kebab-case")]
enum Request {
    Menu,
    Open {
        subject: Rendered,
    },
    Play {
        subject: Rendered,
        faults: Vec<Fault>,
        until_s: f64,
    },
    Study {
        subject: Rendered,
    },
    Year {
        subject: Rendered,
    },
    #[serde(rename = "challenge")]
    JudgeFaults {
        chapter: &'static str,
        faults: Vec<Fault>,
    },
    #[serde(rename = "challenge")]
    JudgeChoices {
        chapter: &'static str,
        choices: Vec<usize>,
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        preview: bool,
    },
}

/// The part of a step that the board plays, with times in seconds.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Script {
    faults: Vec<Fault>,
    from: f64,
    until: f64,
    /// With a task, the student injects the faults after `from`, one by one.
    task: Option<String>,
}

/// An attempt at a challenge that the student can choose.
#[derive(Serialize)]
struct Offer {
    faults: Vec<Fault>,
    /// The faults in words.
    says: Vec<String>,
}

/// A list of `question` and `answer`.
pub(in crate::lab) fn responses(language: &Language) -> Result<Value, Failed> {
    let mut course = chapters(language)?;
    let mut requests = Requests(vec![Request::Menu]);
    for (index, name) in chapter::names().into_iter().enumerate() {
        let chapter = Chapter::read(name, language.of_texts())?;
        for step in &chapter.steps {
            requests.add_step(&chapter, step)?;
        }
        match &chapter.challenge.rules {
            Rules::Faults(rules) => {
                let offers = offers(&chapter, rules, language)?;
                requests.add_offers(name, &chapter, &offers)?;
                course["chapters"][index]["challenge"]["attempts"] = json!(offers);
            }
            Rules::Budget(rules) => requests.add_designs(name, &chapter, rules)?,
        }
    }
    let exchange = |request: &Request| {
        Ok(json!({ "question": request, "answer": request.response(language)? }))
    };
    let all: Result<Vec<Value>, Failed> = requests.0.par_iter().map(exchange).collect();
    let course = json!({ "question": { "ask": "course" }, "answer": course });
    Ok(all?.into_iter().chain([course]).collect())
}

/// The known attempts that the board would accept. The file lists the solution first, so they are sorted.
fn offers(
    chapter: &Chapter,
    rules: &faults::Rules,
    language: &Language,
) -> Result<Vec<Offer>, Failed> {
    let loaded = chapter.subject(&chapter.challenge.cluster)?.open()?;
    let mut offers = Vec::new();
    for attempt in &chapter.challenge.attempts {
        let faults = attempt.faults.clone();
        if !faults.is_empty() && rules.broken_rule(&loaded, &faults).is_none() {
            let playback = loaded.play(&faults::script(&faults)?.0, None, language)?;
            let says = Vec::deserialize(&playback["faults"]).map_err(|error| error.to_string())?;
            offers.push(Offer { faults, says });
        }
    }
    offers.order_by_key(|offer| offer.says.clone());
    Ok(offers)
}

impl Request {
    fn response(&self, language: &Language) -> Result<Value, Failed> {
        let mut question = json!(self);
        question["language"] = language.code().into();
        if let Request::Play { faults, .. } = self {
            question["faults"] = faults::script(faults)?.0.into();
            question["busiest_hour"] = true.into();
        }
        respond(&question.to_string(), None, &NoProgress::default())
    }
}

/// Each request once.
struct Requests(Vec<Request>);

impl Requests {
    fn add(&mut self, request: Request) {
        if !self.0.contains(&request) {
            self.0.push(request);
        }
    }

    /// What the board needs to show these faults, at least until this time.
    fn add_board(
        &mut self,
        subject: Rendered,
        faults: &[Fault],
        until_s: f64,
    ) -> Result<(), String> {
        let (_, last_s) = faults::script(faults)?;
        self.add(Request::Open {
            subject: subject.clone(),
        });
        self.add(Request::Play {
            subject,
            faults: faults.to_vec(),
            until_s: until_s.max(last_s + MIN_PLAYBACK_S),
        });
        Ok(())
    }

    fn add_step(&mut self, chapter: &Chapter, step: &Step) -> Result<(), String> {
        let script = Script::deserialize(&step.narration).map_err(|error| error.to_string())?;
        let is_earlier = |fault: &&Fault| fault["at"].as_f64().is_some_and(|at| at < script.from);
        let (earlier, all) = (
            script.faults.iter().filter(is_earlier).count(),
            script.faults.len(),
        );
        // The goals and the summary of a chapter show the cluster of a step without its faults.
        let is_shown = |count: &usize| {
            [0, earlier, all].contains(count) || (script.task.is_some() && *count > earlier)
        };
        for count in (0..=all).filter(is_shown) {
            let subject = chapter.subject(&step.cluster)?;
            self.add_board(subject, &script.faults[..count], script.until)?;
        }
        for row in &step.estimates {
            let subject = chapter.subject(&row.cluster)?;
            self.add(Request::Study {
                subject: subject.clone(),
            });
            self.add(Request::Year { subject });
        }
        Ok(())
    }

    fn add_offers(
        &mut self,
        name: &'static str,
        chapter: &Chapter,
        offers: &[Offer],
    ) -> Result<(), String> {
        let subject = chapter.subject(&chapter.challenge.cluster)?;
        self.add_board(subject.clone(), &[], 0.0)?;
        for Offer { faults, .. } in offers {
            self.add_board(subject.clone(), faults, 0.0)?;
            self.add(Request::JudgeFaults {
                chapter: name,
                faults: faults.clone(),
            });
        }
        Ok(())
    }

    fn add_designs(
        &mut self,
        name: &'static str,
        chapter: &Chapter,
        rules: &budget::Rules,
    ) -> Result<(), String> {
        for choices in rules.combinations() {
            let mut cluster = chapter.challenge.cluster.clone();
            let cost = rules.choose(&choices, &mut cluster.with)?;
            let subject = chapter.subject(&cluster)?;
            self.add_board(subject.clone(), &[], 0.0)?;
            // A design over the budget is refused without an estimate.
            if cost <= rules.limit {
                self.add(Request::Study { subject });
            }
            for preview in [true, false] {
                self.add(Request::JudgeChoices {
                    chapter: name,
                    choices: choices.clone(),
                    preview,
                });
            }
        }
        Ok(())
    }
}
