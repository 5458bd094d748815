//! The response to `compare`: the summary of `quorate compare` for the pinned designs.

use crate::api::{self, CompareOptions, Compared, Design, NoProgress};
use crate::lab::bench::{Bench, Subject};
use crate::lab::failed::Failed;
use crate::lab::language::Language;
use crate::lab::opened::Opened;
use quorate_core::diagnostic::Wording;
use serde::Deserialize;
use serde_json::{Value, json};

/// More do not fit side by side, and take too long.
const MAX_DESIGNS: usize = 12;

/// A design, given directly or by its response to `estimate`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Side {
    /// Replaces the name in its scenario.
    name: Option<String>,
    subject: Option<Subject>,
    estimate: Option<Estimated>,
}

#[derive(Debug, Deserialize)]
struct Estimated {
    subject: Subject,
}

impl Side {
    fn design(&self, opened: Option<&Opened>) -> Result<Design, Failed> {
        let subject = self
            .subject
            .as_ref()
            .or(self.estimate.as_ref().map(|one| &one.subject));
        let subject = subject.ok_or_else(|| Failed::says("each design needs a `subject`"))?;
        let name = self
            .name
            .iter()
            .map(|name| ("name".to_owned(), json!(name).to_string()));
        Ok(Bench::load(subject, name.collect(), opened)?
            .design()
            .clone())
    }
}

pub(crate) fn compare(
    sides: &[Side],
    language: &Language,
    opened: Option<&Opened>,
) -> Result<Value, Failed> {
    if !(2..=MAX_DESIGNS).contains(&sides.len()) {
        return Err(Failed::says(format!(
            "a comparison takes 2 to {MAX_DESIGNS} designs"
        )));
    }
    let designs: Vec<Design> = sides
        .iter()
        .map(|side| side.design(opened))
        .collect::<Result<_, _>>()?;
    let compared = api::compare(&designs, &CompareOptions::default(), &NoProgress::default())?;
    let summary = compared
        .summary(Wording::neutral(language.of_texts()))
        .parts();
    let names = Vec::from_iter(compared.comparison.designs.iter().map(|one| &one.scenario));
    let recommended = compared
        .decision
        .as_ref()
        .and_then(|one| one.recommended.as_ref());
    let verdict = verdict(&compared);
    Ok(json!({
        "names": names,
        "verdict": verdict,
        "better": names.iter().position(|name| Some(*name) == recommended).filter(|_| verdict == "better"),
        "says": summary.verdict.join(" "),
        "summary": summary,
    }))
}

/// The standing of the decision in a word.
fn verdict(compared: &Compared) -> &'static str {
    let is_unequal = compared
        .diagnostics()
        .any(|one| one.is("compare-spared-causes"));
    match compared.decision.as_ref().filter(|_| !is_unequal) {
        None => "incomparable",
        Some(found) if found.other_services.iter().any(|one| one.prefers.is_some()) => "mixed",
        Some(found) if found.recommended.is_none() || found.close_rival.is_some() => "undecided",
        Some(_) => "better",
    }
}
