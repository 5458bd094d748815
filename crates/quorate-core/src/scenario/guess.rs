//! The tables `[[guess]]`: assumptions about the topology, which every result repeats as warnings.

use super::error::Result;
use super::reader::Reader;
use crate::data::words::Text;
use crate::diagnostic::Diagnostic;

/// The warning about one guess. `settle` is an option of `import`, as `OPTION=VALUE`.
pub fn warning(key: &str, text: &Text, settle: Option<&str>) -> Diagnostic {
    let remedy = match settle.and_then(|settle| settle.split_once('=')) {
        Some(("accept", _)) => Diagnostic::note("guess-accept").value("key", key),
        Some((option, value)) => Diagnostic::note("guess-settle")
            .value("name", option)
            .value("value", value),
        None => Diagnostic::note("guess-remove"),
    };
    Diagnostic::warning("design-guess")
        .value("key", key)
        .value("text", text)
        .value("remedy", remedy)
}

pub(super) fn warnings(scenario: &Reader<'_>) -> Result<Vec<Diagnostic>> {
    let mut warnings = Vec::new();
    for item in scenario.list_if_any("guess")? {
        let reader = Reader::new(item, "a guess")?;
        let english = reader.text("text")?;
        let text = Text {
            en: english.to_owned(),
            ko: reader.text_if_any("text_ko")?.unwrap_or(english).to_owned(),
        };
        warnings.push(warning(
            reader.text("key")?,
            &text,
            reader.text_if_any("settle")?,
        ));
        reader.finish()?;
    }
    Ok(warnings)
}
