//! `--key=value` and `--key value` in a command: some daemons have no other configuration.

use std::ops::Range;

/// An argument with a name.
pub struct Flag<'a> {
    pub key: &'a str,
    pub value: &'a str,
    /// Where it stands in the command.
    pub span: Range<usize>,
}

/// The arguments with names in a command.
pub fn of(command: &str) -> Vec<Flag<'_>> {
    let mut found = Vec::new();
    let mut words = words(command).peekable();
    while let Some((at, word)) = words.next() {
        let Some(option) = word.strip_prefix("--").filter(|option| !option.is_empty()) else {
            continue;
        };
        let next = words.peek().filter(|(_, next)| !next.starts_with('-'));
        let (key, value) = match option.split_once('=') {
            Some(pair) => pair,
            None => (option, next.map_or("", |(_, next)| *next)),
        };
        found.push(Flag {
            key,
            value: value.trim_matches(['"', '\'']),
            span: at..at + word.len(),
        });
    }
    found
}

fn words(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let parts = text.split_inclusive(char::is_whitespace);
    let placed = parts.scan(0, |at, part| {
        let from = *at;
        *at += part.len();
        Some((from, part.trim()))
    });
    placed.filter(|(_, word)| !word.is_empty() && *word != "\\")
}
