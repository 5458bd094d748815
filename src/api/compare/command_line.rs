//! A command that a result offers, so that its reader can check a statement.

use quorate_analysis::report::escape::shell_word;
use std::fmt;

pub(super) struct CommandLine {
    words: Vec<String>,
}

impl CommandLine {
    pub fn new(command: &str, scenarios: &[&str]) -> CommandLine {
        let words = ["quorate", command]
            .into_iter()
            .chain(scenarios.iter().copied());
        CommandLine {
            words: words.map(str::to_owned).collect(),
        }
    }

    pub fn add_option(&mut self, name: &str, value: String) {
        self.words.extend([format!("--{name}"), value]);
    }
}

/// Quoted for a shell.
impl fmt::Display for CommandLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words = Vec::from_iter(self.words.iter().map(|word| shell_word(word)));
        f.write_str(&words.join(" "))
    }
}
