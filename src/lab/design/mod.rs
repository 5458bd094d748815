//! The drawing board: describes, edits, estimates and compares designs.
//!
//! The scenario text is the only state. An edit returns a new text, which is read like any other,
//! so the page cannot show a design that the command line would read differently.

mod compare;
mod cost;
mod draft;
mod drawing;
mod edit;
mod estimate;
mod layout;
mod machines;
mod sites;
mod sliders;
mod witness;

pub(super) use compare::{Side, compare};
pub(super) use drawing::{describe, describe_edited};
pub(crate) use edit::Edit;
pub(super) use estimate::{Stage, estimate};

use super::bench::{Bench, Subject};
use super::failed::Failed;
use super::language::Language;
use crate::diagnostic::{Diagnostic, Wording};

/// A result, or the reason why an edit is refused.
type Refusable<T = ()> = Result<T, Box<Diagnostic>>;

/// The yearly cost of a design's machines.
pub(crate) fn cost_per_year(bench: &Bench) -> Result<f64, Failed> {
    Ok(cost::Cost::of(bench.scenario())?.per_year())
}

/// A subject after several edits.
pub(crate) fn edited(
    subject: &Subject,
    edits: &[Edit],
    language: &Language,
) -> Result<Subject, Failed> {
    let mut design = Bench::open(subject)?.design().clone();
    for edit in edits {
        design = edit.apply(&design, language)?.0;
    }
    Ok(Subject::Text {
        text: design.text().to_owned(),
        name: design.source().name().to_owned(),
    })
}

fn say(text: &Diagnostic, language: &Language) -> String {
    text.text(Wording::neutral(language.of_texts()))
}
