//! What all readers of records share: limits, quoting for messages, and the numbering of names.

use crate::diagnostic::Diagnostic;
use std::collections::HashMap;

/// The most rows of one file, and the most outages of all files together.
pub const MAX_ROWS: usize = 2_000_000;
/// The largest file; also the largest workbook after unpacking.
pub const MAX_BYTES: u64 = 512 << 20;

pub fn too_large(file: &str) -> Diagnostic {
    let error = Diagnostic::error("record-too-large").value("file", file);
    error.value("mebibytes", MAX_BYTES >> 20)
}

pub fn too_many_rows(file: &str) -> Diagnostic {
    let error = Diagnostic::error("record-too-many-rows").value("file", file);
    error.value("limit", MAX_ROWS)
}

/// The warning for an option that has no effect on a file.
pub(super) fn unused(file: &str, option: &str) -> Diagnostic {
    let warning = Diagnostic::warning("record-option-unused");
    warning.value("file", file).value("option", option)
}

/// A user's text, short enough and on one line for a message.
pub fn excerpt(text: &str) -> String {
    let plain = |c: char| if c.is_control() { ' ' } else { c };
    let mut short: String = text.chars().take(60).map(plain).collect();
    if text.chars().nth(60).is_some() {
        short += "...";
    }
    short
}

/// The first few of some texts, quoted for a message.
pub fn examples<'a>(texts: impl IntoIterator<Item = &'a str>) -> Vec<String> {
    quoted(texts, 5)
}

pub(super) fn quoted<'a>(texts: impl IntoIterator<Item = &'a str>, limit: usize) -> Vec<String> {
    let shown = |(index, text)| {
        if index < limit {
            format!("`{}`", excerpt(text))
        } else {
            "...".to_owned()
        }
    };
    texts
        .into_iter()
        .take(limit + 1)
        .enumerate()
        .map(shown)
        .collect()
}

/// Numbers names in the order in which they first appear.
#[derive(Debug, Default)]
pub(crate) struct Names(HashMap<String, u32>);

impl Names {
    pub fn index(&mut self, name: &str) -> u32 {
        if let Some(index) = self.0.get(name) {
            return *index;
        }
        let index = self.0.len() as u32;
        self.0.insert(name.to_owned(), index);
        index
    }

    pub fn into_vec(self) -> Vec<String> {
        let mut names = vec![String::new(); self.0.len()];
        for (name, index) in self.0 {
            names[index as usize] = name;
        }
        names
    }
}
