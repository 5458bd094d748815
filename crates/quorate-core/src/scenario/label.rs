//! Display names of services: `label` in `[service.NAME]`. No result depends on them.

use super::Scenario;
use super::document::{Item, Value};
use super::error::Result;
use super::reader::{self, Reader};
use crate::data::words::{Text, phrase};
use crate::diagnostic::Language;

/// The key in a service's table.
pub(super) const KEY: &str = "label";

/// The most characters of a label, which has to fit a column of a table.
const MAX_CHARS: usize = 40;

impl Text {
    /// The name of a part, which is translated if the environment has generated it.
    pub fn of_part(name: &str) -> Text {
        Text {
            en: name.to_owned(),
            ko: Language::Korean.part(name),
        }
    }

    /// The text followed by a name in parentheses.
    pub fn named(&self, name: &str) -> Text {
        phrase("named", &[("text", self), ("name", &Text::of_part(name))])
    }

    /// The text in one language.
    pub fn get(&self, language: Language) -> &str {
        match language {
            Language::English => &self.en,
            Language::Korean => &self.ko,
        }
    }
}

impl Scenario {
    /// The display name of a service, or else its identifier.
    #[doc(hidden)]
    pub fn label<'a>(&'a self, service: &'a str, language: Language) -> &'a str {
        let label = self.labels.get(service);
        label.map_or(service, |label| label.get(language))
    }

    /// The identifier of the service with this display name, in either language and any case.
    #[doc(hidden)]
    pub fn service_labelled(&self, text: &str) -> Option<&str> {
        let text = text.trim().to_lowercase();
        let matches = |label: &Text| {
            [&label.en, &label.ko]
                .map(|name| name.to_lowercase())
                .contains(&text)
        };
        let (name, _) = self.labels.iter().find(|(_, label)| matches(label))?;
        Some(name)
    }
}

/// Reads a text, or a table by language. A missing language takes the text of the other.
pub(super) fn read(item: &Item) -> Result<Text> {
    let invalid = || {
        let message = "a label must be a string, or a table with `en`, `ko` or both";
        item.error(message, "here")
            .help("write label = \"Order database\" or label = { en = \"...\", ko = \"...\" }")
    };
    match &item.value {
        Value::Text(_) => Ok(Text::same(one_line(item)?)),
        Value::Table(_) => {
            let table = Reader::new(item, "a label")?;
            let en = table.item("en").map(one_line).transpose()?;
            let ko = table.item("ko").map(one_line).transpose()?;
            table.finish()?;
            let (en, ko) = en.or(ko).zip(ko.or(en)).ok_or_else(invalid)?;
            Ok(Text {
                en: en.to_owned(),
                ko: ko.to_owned(),
            })
        }
        _ => Err(invalid()),
    }
}

/// Refuses a label that results would also print for the service `other`.
pub(super) fn check_distinct(
    label: &Text,
    item: &Item,
    other: &str,
    other_label: Option<&Text>,
) -> Result<()> {
    for language in [Language::English, Language::Korean] {
        let text = label.get(language);
        let what = match other_label {
            _ if text == other => "the name of another service".to_owned(),
            Some(taken) if taken.get(language) == text => {
                format!("already the label of the service `{other}`")
            }
            _ => continue,
        };
        let error = item.error(format!("`{text}` is {what}"), "this label");
        return Err(error.help("choose another label, so that results tell the services apart"));
    }
    Ok(())
}

fn one_line(item: &Item) -> Result<&str> {
    let text = reader::text(item)?.trim();
    if text.is_empty() || text.chars().count() > MAX_CHARS || text.chars().any(char::is_control) {
        let message = "a label must be short and on one line";
        return Err(item.error(message, format!("1 to {MAX_CHARS} characters")));
    }
    Ok(text)
}
