//! Diagnostics in the form that the page shows.

use quorate_core::diagnostic::{Diagnostic, Language, Wording};
use quorate_runner::sandbox::rounding::rounded_json;
use serde_json::{Value, json};

/// Each diagnostic with its text in both languages, so that a result that the page keeps follows
/// a change of language.
pub(super) fn with_texts(diagnostics: &[Diagnostic]) -> Value {
    let with_text = |diagnostic: &Diagnostic| {
        let text = |language| diagnostic.text(Wording::neutral(language));
        let mut json = rounded_json(json!(diagnostic));
        json["text"] = json!({ "en": text(Language::English), "ko": text(Language::Korean) });
        json
    };
    diagnostics.iter().map(with_text).collect()
}
