//! Why a rule is believed, and how certain its words may be.

/// The beginnings of sources that are no statement of the daemon or its makers.
const OWN_SOURCES: [&str; 3] = ["follows from", "derived", "the model"];

/// The evidence for a rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Evidence<'a> {
    /// This program and version behave so.
    Confirmed(&'a str),
    /// It stands in this source code or manual.
    Read(&'a str),
    /// It follows from this, and was not checked.
    Reasoned(&'a str),
}

impl<'a> Evidence<'a> {
    pub(super) fn of(source: &'a str, confirmed: Option<&'a str>) -> Evidence<'a> {
        match confirmed.or(source.strip_prefix("measured on ")) {
            Some(program) => Evidence::Confirmed(program),
            None if OWN_SOURCES.iter().any(|start| source.starts_with(start)) => {
                Evidence::Reasoned(source)
            }
            None => Evidence::Read(source),
        }
    }

    /// Its kind, as in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Evidence::Confirmed(_) => "confirmed",
            Evidence::Read(_) => "read",
            Evidence::Reasoned(_) => "reasoned",
        }
    }

    /// The text of a rule that has this evidence.
    pub(super) fn qualify(self, text: &str) -> String {
        match self {
            Evidence::Reasoned(_) => format!("likely: {text}"),
            _ => text.to_owned(),
        }
    }
}

impl std::fmt::Display for Evidence<'_> {
    fn fmt(&self, to: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Evidence::Confirmed(program) => write!(to, "confirmed on {program}"),
            Evidence::Read(source) => write!(to, "read in a source ({source})"),
            Evidence::Reasoned(_) => write!(to, "reasoned, not confirmed"),
        }
    }
}
