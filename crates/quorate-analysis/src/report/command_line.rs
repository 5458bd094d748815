//! A command that a result offers, ready to be pasted into a shell.

use super::escape::shell_word;
use std::fmt;

#[derive(Clone, Debug)]
pub struct CommandLine {
    /// Not quoted yet. The first two are the program and its command.
    pub words: Vec<String>,
}

impl CommandLine {
    pub fn new(command: &str, arguments: &[&str]) -> CommandLine {
        let words = ["quorate", command]
            .into_iter()
            .chain(arguments.iter().copied());
        CommandLine {
            words: words.map(str::to_owned).collect(),
        }
    }

    pub fn command(&self) -> &str {
        &self.words[1]
    }

    /// Adds `--name value`.
    pub fn add_option(&mut self, name: &str, value: impl fmt::Display) {
        match value.to_string() {
            // As a word of its own, it would be taken for another option.
            value if value.starts_with('-') => self.words.push(format!("--{name}={value}")),
            value => self.words.extend([format!("--{name}"), value]),
        }
    }

    /// Adds `--name value` for each value of a list or an `Option`.
    pub fn add_options(&mut self, name: &str, values: impl IntoIterator<Item: fmt::Display>) {
        for value in values {
            self.add_option(name, value);
        }
    }
}

/// Quoted for a shell.
impl fmt::Display for CommandLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words = Vec::from_iter(self.words.iter().map(|word| shell_word(word)));
        f.write_str(&words.join(" "))
    }
}
