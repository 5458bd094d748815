//! `key = value` in lines, with or without `[sections]`: option files of MySQL, systemd, Java
//! properties, environment files.

use crate::configuration::item::Item;
use crate::configuration::source::{Place, Problem, Source};
use std::sync::Arc;

/// What is special to a daemon.
#[derive(Clone, Copy, Default)]
pub struct Dialect {
    /// Begin a comment where a line begins.
    pub comments: &'static [char],
    /// Does a `#` begin one in the middle of a line, too?
    pub inline_comments: bool,
    /// What separates a key from its value; the first one counts.
    pub separators: &'static [char],
    /// Do quotes around a value belong to the file and not to the value?
    pub quotes: bool,
    /// Does a backslash at the end of a line join it with the next one?
    pub joins: bool,
}

/// Java properties. Java takes the first `=` or `:`.
pub(crate) const PROPERTIES: Dialect = Dialect {
    comments: &['#', '!'],
    inline_comments: false,
    separators: &['=', ':'],
    quotes: false,
    joins: true,
};

/// Sections, and settings before the first of them.
pub fn read(source: &Arc<Source>, dialect: &Dialect) -> (Vec<Item>, Vec<Problem>) {
    let (mut found, mut problems): (Vec<Item>, Vec<Problem>) = (Vec::new(), Vec::new());
    let mut is_inside = false;
    let put = |item: Item, is_inside: bool, found: &mut Vec<Item>| match found.last_mut() {
        Some(section) if is_inside => section.items.push(item),
        _ => found.push(item),
    };
    let mut lines = Lines::new(source, dialect);
    while let Some((from, to)) = lines.next() {
        let (line, at) = trimmed(&source.text[from..to], from);
        if line.is_empty() || line.starts_with(dialect.comments) {
            continue;
        }
        if let Some(name) = line.strip_prefix('[') {
            let Some((name, _)) = name.split_once(']') else {
                let place = Place::new(source, at..at + line.len());
                problems.push(Problem::new(place, "the section header lacks its `]`"));
                continue;
            };
            found.push(Item::new(name.trim(), "", source, at..at + line.len()));
            is_inside = true;
            continue;
        }
        // `!include PATH`, `%include PATH`
        let separators: &[char] = if line.starts_with('!') || line.starts_with("%include ") {
            &[' ', '\t']
        } else {
            dialect.separators
        };
        let (key, value) = line.split_once(separators).unwrap_or((line, ""));
        // Where blanks will do, `=` may stand among them.
        let sign = value
            .trim_start()
            .strip_prefix('=')
            .filter(|_| dialect.separators.contains(&' '));
        let value = value_of(sign.unwrap_or(value).trim(), dialect);
        let item = Item::new(key.trim(), &value, source, at..at + line.len());
        put(item, is_inside, &mut found);
    }
    (found, problems)
}

/// The lines of a file, joined where a backslash says so.
struct Lines<'a> {
    text: &'a str,
    joins: bool,
    at: usize,
}

impl Lines<'_> {
    fn new<'a>(source: &'a Source, dialect: &Dialect) -> Lines<'a> {
        Lines {
            text: &source.text,
            joins: dialect.joins,
            at: 0,
        }
    }

    fn next(&mut self) -> Option<(usize, usize)> {
        let from = self.at;
        if from >= self.text.len() {
            return None;
        }
        loop {
            let rest = &self.text[self.at..];
            let length = rest.find('\n').unwrap_or(rest.len());
            let line = rest[..length].trim_end_matches('\r');
            let to = self.at + line.len();
            self.at = (self.at + length + 1).min(self.text.len() + 1);
            if !(self.joins && line.ends_with('\\') && self.at < self.text.len()) {
                return Some((from, to));
            }
        }
    }
}

fn trimmed(line: &str, from: usize) -> (&str, usize) {
    let left = line.trim_start_matches(|c: char| c.is_whitespace() || c == '\u{feff}');
    (left.trim_end(), from + line.len() - left.len())
}

fn value_of(value: &str, dialect: &Dialect) -> String {
    let quote = value
        .chars()
        .next()
        .filter(|c| dialect.quotes && "\"'".contains(*c));
    if let Some(quote) = quote
        && value[1..].contains(quote)
    {
        // A quote that is doubled stands for itself.
        let (mut text, mut rest) = (String::new(), value[1..].chars());
        while let Some(next) = rest
            .next()
            .filter(|next| *next != quote || rest.next() == Some(quote))
        {
            text.push(next);
        }
        return text;
    }
    // `#{name}` is a blank that a Vagrantfile fills in.
    let mut marks = value.match_indices('#').map(|(at, _)| at);
    let comment = marks.find(|at| !value[*at..].starts_with("#{") || value[..*at].ends_with(' '));
    let value = match comment {
        Some(at) if dialect.inline_comments => value[..at].trim_end(),
        _ => value,
    };
    if dialect.joins && value.contains('\n') {
        let parts = value
            .split('\n')
            .map(|line| line.trim().trim_end_matches('\\').trim());
        return parts.collect::<Vec<_>>().join(" ");
    }
    value.to_owned()
}
