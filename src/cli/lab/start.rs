//! What the lab starts with: the page, the link into it, and the user's files.

use crate::api::{Design, DesignOptions, Source};
use crate::cli::exercise::file::ExerciseFile;
use crate::cli::exercise::pack::{PAGE, Page};
use crate::cli::{Failure, say};
use crate::lab::opened::{self, Opened};
use serde_json::{Value, json};
use std::path::Path;
use std::sync::Arc;

/// The longest link that carries a scenario's text. Some systems pass no more to a browser.
const MAX_LINK: usize = 2000;

pub(super) struct Start {
    pub page: String,
    /// The end of the address, with its `#`.
    pub hash: String,
    pub opened: Option<Opened>,
}

impl Start {
    /// Reads everything that will be served. The disk is not read after this.
    pub fn with(path: Option<&Path>) -> Result<Start, Failure> {
        let mut start = Start {
            page: PAGE.to_owned(),
            hash: String::new(),
            opened: None,
        };
        let Some(path) = path else {
            return Ok(start);
        };
        let source = Source::from_path(path)?;
        if let Some(design) = source.name().strip_prefix('@').filter(|_| !path.exists()) {
            start.hash = link(&json!({ "design": design.trim_end_matches(".toml") }));
            return Ok(start);
        }
        let (name, scenarios) = match ExerciseFile::detect(source.name(), source.text())? {
            Some(file) => start.exercise(file)?,
            None => start.scenario(path, &source),
        };
        let scenarios: Vec<&str> = scenarios.iter().map(String::as_str).collect();
        let copies = opened::copies(&scenarios, &source.files(std::iter::empty()));
        start.opened = Some(Opened {
            name,
            text: source.text().to_owned(),
            copies: Arc::new(copies),
        });
        Ok(start)
    }

    /// Returns the name in requests, and the scenario of each variation.
    fn exercise(&mut self, file: ExerciseFile) -> Result<(String, Vec<String>), Failure> {
        let (name, mut scenarios) = (file.name().to_owned(), Vec::new());
        for variation in file.variations() {
            scenarios.push(file.exercise.task(variation, "en")?.scenario);
        }
        self.hash = format!("#exercise={}", percent_encoded(&name));
        self.page = Page::read(PAGE)
            .expect("the page is part of the program")
            .with(&[file], "");
        Ok((name, scenarios))
    }

    /// Returns the name in requests, and the text. An invalid scenario opens too, to show its
    /// error.
    fn scenario(&mut self, path: &Path, source: &Source) -> (String, Vec<String>) {
        if let Err(error) = Design::load(source.clone(), &DesignOptions::default()) {
            say::warning(format_args!("{}: {error}", source.name()));
        }
        let name = path.file_stem().unwrap_or_default().to_string_lossy();
        self.hash = link(&json!({ "text": source.text(), "name": name }));
        if self.hash.len() > MAX_LINK {
            self.hash = link(&json!({ "design": name }));
        }
        (name.into_owned(), vec![source.text().to_owned()])
    }
}

fn link(subject: &Value) -> String {
    format!(
        "#{}",
        percent_encoded(&json!({ "subject": subject }).to_string())
    )
}

fn percent_encoded(text: &str) -> String {
    let encoded = |byte: u8| {
        if byte.is_ascii_alphanumeric() || b"-_.~".contains(&byte) {
            char::from(byte).to_string()
        } else {
            format!("%{byte:02X}")
        }
    };
    text.bytes().map(encoded).collect()
}
