//! What an import takes to be true although no file says it.

use crate::data;
use crate::diagnostic::Language;
use serde::Serialize;

/// The key of evidence of replication, about `NAME (FILE)`. It is dropped if the scenario accounts for it.
pub(super) const REPLICATION: &str = "replication-not-modelled";
/// Names hosts of the input. It holds only for those that the finished scenario lacks.
pub(super) const ABSENT_HOSTS: &str = "hosts-not-modelled";

/// One assumption. It is a guess, and so a warning, if its table has `settle`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assumption {
    /// Its table `[assumption.KEY]` in `models/*/import.toml`.
    pub key: &'static str,
    /// The value of `{name}`. It is stored in the scenario, so it holds no address, domain or secret.
    pub about: String,
}

/// An assumption of an import that changes the answer.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Guess {
    /// The kind of guess.
    pub key: String,
    /// What was guessed.
    pub text: String,
    /// The same in Korean.
    pub text_ko: String,
    /// The option that settles it, as `OPTION=VALUE`.
    pub settle: String,
}

impl Assumption {
    pub fn as_guess(&self) -> Option<Guess> {
        let settle = match data::import::assumption(self.key).settle.as_deref()? {
            "accept" => format!("accept={}", self.key),
            option => option.replace("{name}", &self.about),
        };
        Some(Guess {
            key: self.key.to_owned(),
            text: self.text(Language::English),
            text_ko: self.text(Language::Korean),
            settle,
        })
    }

    pub fn text(&self, language: Language) -> String {
        let text = data::import::assumption(self.key);
        let sentence = match language {
            Language::Korean => &text.ko,
            _ => &text.en,
        };
        sentence.replace("{name}", &self.about)
    }
}
