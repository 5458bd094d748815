//! The diagnostics of a saved result, whichever release wrote it.
//!
//! Earlier releases saved only sentences. This is the one place that recognises any of them.

use super::Diagnostic;
use serde::Deserialize;
use serde_json::Value;

/// The note that earlier releases wrote for `static-model`.
const STATIC_MODEL: &str =
    "only nodes fail here and nothing has to react: this is arithmetic and no cluster";

/// The note that earlier releases wrote for `declared-static-model`.
const DECLARED_STATIC_MODEL: &str =
    "this scenario only repeats somebody's arithmetic, and is no design";

/// The `diagnostics` of a result in JSON. Without that key, the diagnostics that its `notes` stand
/// for, as far as any behaviour depends on them.
pub fn diagnostics(result: &Value) -> Vec<Diagnostic> {
    if let Some(saved) = result["diagnostics"].as_array() {
        let read = |json| Diagnostic::deserialize(json).ok();
        return saved.iter().filter_map(read).collect();
    }
    let notes = result["notes"].as_array().into_iter().flatten();
    notes.filter_map(|note| of_note(note.as_str()?)).collect()
}

/// The diagnostic that a note of an earlier release stands for.
pub fn of_note(note: &str) -> Option<Diagnostic> {
    match note {
        STATIC_MODEL => Some(Diagnostic::note("static-model")),
        DECLARED_STATIC_MODEL => Some(Diagnostic::note("declared-static-model")),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn legacy_notes_are_used_only_if_a_result_has_no_diagnostics() {
        let old = json!({ "notes": ["anything", STATIC_MODEL] });
        assert_eq!(diagnostics(&old), [Diagnostic::note("static-model")]);
        let declared = Diagnostic::note("declared-static-model");
        let new = json!({ "notes": [STATIC_MODEL], "diagnostics": [declared] });
        assert_eq!(diagnostics(&new), [declared]);
    }
}
