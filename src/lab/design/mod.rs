//! The drawing board: describes, edits, estimates and compares designs.
//!
//! The scenario text is the only state. An edit returns a new text, which is read like any other,
//! so the page cannot show a design that the command line would read differently.

mod amounts;
mod architecture;
mod compare;
mod cost;
mod drawing;
mod edit;
mod estimate;
mod fields;
mod figures;
mod incident;
mod layout;
mod machines;
mod merge;
mod sites;
mod sliders;
mod tables;
mod tiers;
mod witness;

pub(super) use compare::{Comparison, compare};
pub(super) use drawing::{describe, describe_edited};
pub(super) use edit::Edit;
pub(super) use estimate::{Stage, estimate};
pub(super) use fields::profiles;
pub(super) use incident::{RiskRow, incident};

use super::language::Language;
use crate::api::draft::Refusable;
use quorate_core::diagnostic::{Diagnostic, Wording};

fn localise(text: &Diagnostic, language: &Language) -> String {
    text.text(Wording::neutral(language.of_texts()))
}
