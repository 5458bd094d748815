//! Notes, warnings and errors as data: a code, the services concerned, and values.
//!
//! Code decides by [`Diagnostic::code`], never by the wording. The texts are in
//! `assets/diagnostics/*.toml`, whose format `assets/diagnostics/README.md` describes, and are
//! filled in only when a diagnostic is shown.
//!
//! ```
//! use quorate_core::diagnostic::{Diagnostic, Language, Wording};
//!
//! let stopped = Diagnostic::warning("run-interrupted").value("replications", 12);
//! assert_eq!(stopped.to_string(), "the run was interrupted: the result covers only 12 simulation runs");
//! assert!(stopped.text(Wording::neutral(Language::Korean)).contains("12회"));
//! ```

mod catalogue;
mod lists;
pub mod numbers;
pub mod saved;
mod template;
mod terms;
#[cfg(test)]
mod tests;
pub mod wrap;

pub use catalogue::templates;
pub use lists::{Diagnosed, diagnosed};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use std::fmt;

/// A remark about an input or a result. `Display` gives its English text.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Diagnostic {
    /// Stable identifier of the kind of remark, e.g. `no-downtime-seen`.
    pub code: String,
    /// How much it matters.
    pub severity: Severity,
    /// The services that it concerns; empty if it concerns the whole result.
    #[serde(default)]
    pub services: Vec<String>,
    /// Numbers, names, lists and nested diagnostics. Durations are in seconds, shares in 0..1.
    #[serde(default)]
    pub values: BTreeMap<String, Value>,
}

/// How much a [`Diagnostic`] matters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Severity {
    /// Says how a result was computed.
    Note,
    /// There is no result.
    Error,
    /// Should be read before the numbers are trusted. A severity that this release does not know
    /// is read as a warning.
    #[serde(other)]
    Warning,
}

/// A language in which diagnostics can be shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Language {
    /// `en`.
    #[default]
    #[serde(rename = "en")]
    English,
    /// `ko`.
    #[serde(rename = "ko")]
    Korean,
}

impl Language {
    /// The language with this ISO 639-1 code, if there are texts in it.
    pub fn from_code(code: &str) -> Option<Language> {
        match code {
            "en" => Some(Language::English),
            "ko" => Some(Language::Korean),
            _ => None,
        }
    }

    #[doc(hidden)]
    pub fn code(self) -> &'static str {
        match self {
            Language::English => "en",
            Language::Korean => "ko",
        }
    }
}

/// How diagnostics are put into words: the language, and the spelling of options.
#[derive(Clone, Copy, Debug)]
pub struct Wording {
    language: Language,
    option: fn(&str, Option<&str>) -> String,
}

impl Wording {
    /// English with neutral option names, as in `notes` and `warnings` of JSON.
    pub const NEUTRAL: Wording = Wording::neutral(Language::English);

    /// Options appear under their names in the library: `` `rel_err` ``, `` `engine=rare` ``.
    pub const fn neutral(language: Language) -> Wording {
        Wording::new(language, |name, value| match value {
            Some(value) => format!("`{name}={value}`"),
            None => format!("`{name}`"),
        })
    }

    /// Options appear as `option` spells them, from the neutral name and the value, if any.
    pub const fn new(language: Language, option: fn(&str, Option<&str>) -> String) -> Wording {
        Wording { language, option }
    }

    /// The same spelling of options in another language.
    #[doc(hidden)]
    pub const fn in_language(self, language: Language) -> Wording {
        Wording { language, ..self }
    }

    /// The language.
    #[doc(hidden)]
    pub const fn language(self) -> Language {
        self.language
    }

    /// The spelling of an option, from its neutral name and its value, if any.
    pub fn option(self, name: &str, value: Option<&str>) -> String {
        (self.option)(name, value)
    }
}

/// A sentence or label of a report. It has a text in the catalogue like any diagnostic, but no
/// result carries it, so its code and values may change.
pub fn message(code: &str) -> Diagnostic {
    Diagnostic::note(code)
}

impl Diagnostic {
    /// A note without services or values.
    pub fn note(code: &str) -> Diagnostic {
        Diagnostic::new(code, Severity::Note)
    }

    /// A warning without services or values.
    pub fn warning(code: &str) -> Diagnostic {
        Diagnostic::new(code, Severity::Warning)
    }

    /// An error without services or values.
    pub fn error(code: &str) -> Diagnostic {
        Diagnostic::new(code, Severity::Error)
    }

    fn new(code: &str, severity: Severity) -> Diagnostic {
        Diagnostic {
            code: code.to_owned(),
            severity,
            services: Vec::new(),
            values: BTreeMap::new(),
        }
    }

    /// Adds a service that it concerns.
    #[must_use]
    pub fn service(self, name: impl AsRef<str>) -> Diagnostic {
        self.services([name])
    }

    /// Adds several services that it concerns.
    #[must_use]
    pub fn services(mut self, names: impl IntoIterator<Item = impl AsRef<str>>) -> Diagnostic {
        let names = names.into_iter().map(|name| name.as_ref().to_owned());
        self.services.extend(names);
        self
    }

    /// Sets a value: a number, a name, a diagnostic, or a list of those. What JSON cannot hold,
    /// such as an infinite number, becomes `null`.
    #[must_use]
    pub fn value(mut self, name: &str, value: impl Serialize) -> Diagnostic {
        let value = serde_json::to_value(value).unwrap_or_default();
        self.values.insert(name.to_owned(), value);
        self
    }

    /// Whether it has this code.
    pub fn is(&self, code: &str) -> bool {
        self.code == code
    }

    /// Whether it concerns this service, or the whole result.
    pub fn concerns(&self, service: &str) -> bool {
        self.services.is_empty() || self.services.iter().any(|name| name == service)
    }

    /// Whether it came from reading the design. Results carry such diagnostics, but do not repeat
    /// them in `notes` and `warnings`.
    pub fn is_about_input(&self) -> bool {
        catalogue::entry(&self.code).is_some_and(|entry| entry.input)
    }

    /// The text, without a final full stop. A code from a later release is shown with its values.
    pub fn text(&self, wording: Wording) -> String {
        match catalogue::entry(&self.code) {
            Some(entry) => template::render(entry.template(wording.language), self, wording),
            None => template::render_unknown(self, wording),
        }
    }
}

impl fmt::Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(Wording::NEUTRAL))
    }
}
