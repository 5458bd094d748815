//! The words of a script regardless of its quoting, for commands that are nested in another language:
//! SQL in a shell string, JavaScript in a here-document, settings in `echo`.

use super::shell;
use super::variables::{Lookup, Substitution};
use crate::configuration::item::Item;
use crate::configuration::source::{Place, Source};
use crate::configuration::syntax::shape::contains_any;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Larger scripts are dumps of data, and are not read.
pub const MAX_BYTES: usize = 256 << 10;
/// The limit on the tokens of one command.
pub const MAX_COMMAND: usize = 2000;
/// Characters that are tokens of their own.
const MARKS: &str = "\n(),;=|&<>{}";

/// A word without quotes, or a mark.
#[derive(Clone)]
pub struct Token {
    pub text: String,
    pub place: Place,
}

impl Token {
    /// Whether it is one of these words, in any case.
    pub fn is(&self, words: &[&str]) -> bool {
        words
            .iter()
            .any(|word| self.text.eq_ignore_ascii_case(word))
    }

    pub fn is_mark(&self) -> bool {
        self.text.starts_with(|c| MARKS.contains(c))
    }

    /// A setting that has it as its value.
    pub fn item(&self, key: &str) -> Item {
        Item::at(key, &self.text, &self.place)
    }
}

fn split(text: &str, place: &Place, tokens: &mut Vec<Token>) {
    let mut push = |text: String| {
        tokens.extend((!text.is_empty()).then(|| Token {
            text,
            place: place.clone(),
        }))
    };
    let (mut word, mut is_reference) = (String::new(), false);
    for c in text.replace("\\n", "\n").chars() {
        if is_reference && c != '\n' || word.ends_with('$') && "{(".contains(c) {
            is_reference = !"})".contains(c);
            word.push(c);
        } else if c.is_whitespace() || "\"'`\\".contains(c) || MARKS.contains(c) {
            is_reference = false;
            push(std::mem::take(&mut word));
            push(String::from_iter(MARKS.contains(c).then_some(c)));
        } else {
            word.push(c);
        }
    }
    push(word);
}

/// The tokens of the words of a command.
pub fn of_words(words: &[Item]) -> Vec<Token> {
    let mut tokens = Vec::new();
    for word in words {
        split(&word.value, &word.place, &mut tokens);
    }
    tokens
}

/// A line of a Makefile, with its assignments and references as a shell would write them.
fn from_make(line: &str) -> String {
    let is_name = |name: &str| name.chars().all(|c| c.is_alphanumeric() || c == '_');
    let assignment = line
        .split_once('=')
        .map(|(name, value)| (name.trim_end_matches([':', '?', ' ', '\t']), value.trim()));
    let line = match assignment {
        Some((name, value)) if is_name(name) => format!("{name}={value}"),
        _ => line.trim_start_matches('@').replace("$$", "$"),
    };
    let mut parts = line.split("$(");
    let start = parts.next().unwrap_or_default().to_owned();
    parts.fold(start, |text, part| match part.split_once(')') {
        Some((name, rest)) if is_name(name) => text + "${" + name + "}" + rest,
        _ => text + "$(" + part,
    })
}

/// The tokens of a script without its comments, with its own variables and those of `outer` filled in.
pub fn of(source: &Arc<Source>, outer: Lookup<'_>) -> Vec<Token> {
    let (mut tokens, mut end) = (Vec::new(), 0);
    if source.text.len() > MAX_BYTES {
        return tokens;
    }
    let mut variables: BTreeMap<String, String> = BTreeMap::new();
    let mut substitution = Substitution::new();
    for line in source.text.split_inclusive('\n') {
        end += line.len();
        let (start, line) = (end - line.trim_start().len(), line.trim());
        if line.is_empty()
            || ["#", "-- ", "//", "/*"]
                .iter()
                .any(|mark| line.starts_with(mark))
        {
            continue;
        }
        let place = Place::new(source, start..start + line.len());
        let code = line.split(" #").next().unwrap_or(line);
        let code = match source.name() {
            "Makefile" => from_make(code),
            _ => code.to_owned(),
        };
        let mut text = substitution.text(&code, &|name| {
            variables.get(name).cloned().or_else(|| outer(name))
        });
        if let Some((name, value)) = text.trim_start_matches("export ").split_once('=')
            // A line of SQL such as `MASTER_HOST='db',` is no assignment.
            && !name.contains(' ') && !value.ends_with(',')
        {
            let value = match value.contains('`') || value.contains("$(") {
                true => format!("${name}"),
                false => value.trim_matches(['"', '\'', ';']).to_owned(),
            };
            variables.insert(name.to_owned(), value);
        }
        text.push(if line.ends_with('\\') { ' ' } else { '\n' });
        split(&text, &place, &mut tokens);
    }
    tokens
}

/// The tokens of a script that sets a cluster up, followed by those of its expanded loops and
/// functions. Scripts for later changes of roles have none.
pub fn of_setup(source: &Arc<Source>, outer: Lookup<'_>) -> Vec<Token> {
    let name = source.name().to_lowercase();
    if contains_any(
        &name,
        &[
            "failover", "failback", "promot", "switch", "recover", "rejoin",
        ],
    ) {
        return Vec::new();
    }
    let mut tokens = of(source, outer);
    if name.ends_with(".sh") && !tokens.is_empty() {
        for command in shell::of(source) {
            let is_expanded = command
                .iter()
                .any(|word| source.text[word.span.clone()].contains('$'));
            if let Some(first) = command
                .first()
                .filter(|_| is_expanded && tokens.len() < MAX_BYTES)
            {
                let words: Vec<&str> = command.iter().map(|word| word.text.as_str()).collect();
                split(
                    &(words.join(" ") + "\n"),
                    &Place::new(source, first.span.clone()),
                    &mut tokens,
                );
            }
        }
    }
    tokens
}

/// The word that follows the first of these words, with or without `=` or `:`.
pub fn after<'a>(tokens: &'a [Token], words: &[&str]) -> Option<&'a Token> {
    let mut rest = tokens.iter().skip_while(|token| !token.is(words)).skip(1);
    rest.find(|token| !token.is(&["=", ":"]))
        .filter(|token| !token.is_mark())
}

/// The tokens before the first of these marks.
pub fn until<'a>(tokens: &'a [Token], marks: &[&str]) -> &'a [Token] {
    &tokens[..tokens
        .iter()
        .take(MAX_COMMAND)
        .take_while(|token| !token.is(marks))
        .count()]
}

/// Where a client in this line connects to: its option `-h`, or else the container of `docker exec`.
pub fn target(line: &[Token]) -> Option<&str> {
    let host = after(line, &["-h", "--host"]).map(|token| token.text.as_str());
    let host = host.or_else(|| line.iter().find_map(|token| token.text.strip_prefix("-h")));
    let container = || {
        let rest = &line[line
            .iter()
            .position(|token| token.is(&["docker", "docker-compose", "podman"]))?..];
        let rest = &rest[rest.iter().position(|token| token.is(&["exec"]))?..];
        let is_name = |pair: &&[Token]| {
            !pair[0].is(&["-e", "-u", "="]) && !pair[1].is_mark() && !pair[1].text.starts_with('-')
        };
        rest.windows(2)
            .find(is_name)
            .map(|pair| pair[1].text.as_str())
    };
    host.filter(|host| !["localhost", "127.0.0.1"].contains(host))
        .or_else(container)
}

/// Whether a text can be a host name or an address, and is no placeholder.
pub fn is_host(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_alphanumeric() || c == '[' || c == ':')
        && text
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || ".:-_[]".contains(c))
        && !text.to_lowercase().contains(".xx")
}
