//! The commands that a shell script carries out, as far as that can be told without running it:
//! functions where they are called, variables that are set in the script, loops over a list.

use super::branches::{Branches, Jump};
use super::statements::{Dialect, Statement, Word, statements};
use super::{arithmetic, chains};
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::contains_any;
use std::collections::HashMap;
use std::sync::Arc;

pub const DIALECT: Dialect = Dialect {
    comments: &['#'],
    quotes: &['"', '\''],
    escapes: true,
    joins: true,
    long_quotes: true,
    ..Dialect::PLAIN
};

/// Functions inside functions, and commands in all.
const MAX_DEPTH: usize = 8;
const MAX_COMMANDS: usize = 20_000;
/// Bytes of all words after expansion; each counts as at least [`WORD`].
const MAX_BYTES: usize = 16 << 20;
const WORD: usize = 32;
/// Values of one loop.
const MAX_VALUES: usize = 1000;

/// Words in front of a command.
const BEFORE: [&str; 9] = ["then", "do", "else", "if", "!", "sudo", "exec", "time", "{"];
/// Words in front of an assignment.
const SETTERS: [&str; 5] = ["export", "local", "readonly", "declare", "typeset"];

/// Stands for a `$` that the shell does not expand.
pub(crate) const LITERAL_DOLLAR: &str = "\u{3}";

type Line = Vec<Word>;

/// The commands of a script, whatever its syntax errors.
pub fn of(source: &Arc<Source>) -> Vec<Line> {
    commands(&statements(source, &DIALECT).0)
}

/// The commands of a script in their order.
pub fn commands(statements: &[Statement]) -> Vec<Line> {
    let found = match arguments(statements) {
        Some(_) => decided(statements, HashMap::new()).found,
        None => expand(statements, Shell::default()).found,
    };
    found.into_iter().map(|(line, _)| line).collect()
}

/// The arguments of a script that begins with `set --`. They make its branches worth deciding.
fn arguments(statements: &[Statement]) -> Option<Vec<String>> {
    let mut words = statements
        .first()?
        .words
        .iter()
        .map(|word| word.text.clone());
    words
        .by_ref()
        .take(2)
        .eq(["set", "--"])
        .then(|| words.collect())
}

fn decided(lines: &[Statement], variables: HashMap<String, String>) -> Shell {
    let lines = chains::rewritten(&Vec::from_iter(lines.iter().map(arithmetic::normalised)));
    let branches = Some(Branches::default());
    expand(
        &lines,
        Shell {
            variables,
            branches,
            ..Shell::default()
        },
    )
}

/// The commands that may run, and whether each is free of comparisons with an unknown outcome. Other
/// tests, as for a file, usually only skip work that is already done.
pub(crate) fn intended(lines: Vec<Statement>) -> Vec<(Line, bool)> {
    let shell = decided(&lines, HashMap::new());
    let all = shell.found.into_iter().enumerate();
    all.map(|(at, (line, _))| (line, shell.compared.binary_search(&at).is_err()))
        .collect()
}

/// The commands that may run with these variables, and whether each certainly does.
pub(crate) fn reached(
    lines: &[Statement],
    variables: HashMap<String, String>,
) -> Vec<(Line, bool)> {
    decided(lines, variables).found
}

/// A line that keeps its meaning without its quotes: it has [`LITERAL_DOLLAR`], and `;` ends only commands.
pub(crate) fn unambiguous(line: &str) -> String {
    let (mut text, mut quote, mut letters) = (String::new(), None, line.chars());
    while let Some(letter) = letters.next() {
        match (letter, quote) {
            ('$', Some('\'')) => text.push_str(LITERAL_DOLLAR),
            (';', None) if letters.as_str().starts_with(char::is_alphabetic) => text.push_str("; "),
            (';', Some(open))
                if letters.as_str().starts_with(open)
                    && (open == '\'' || text.trim_end_matches('g').ends_with('/')) =>
            {
                text.push_str("; ")
            }
            ('\\', None | Some('"')) => match letters.next() {
                Some('$') => text.push_str(LITERAL_DOLLAR),
                next => text.extend([letter].into_iter().chain(next)),
            },
            _ => text.push(letter),
        }
        if DIALECT.quotes.contains(&letter) && quote.is_none_or(|open| open == letter) {
            quote = quote.xor(Some(letter));
        }
    }
    text
}

/// Whether the expansion of a script reaches a limit, so that its later commands are missing.
pub(crate) fn is_cut(source: &Arc<Source>) -> bool {
    expand(&statements(source, &DIALECT).0, Shell::default()).is_cut
}

fn expand(statements: &[Statement], mut shell: Shell) -> Shell {
    let lines = with_whole_arrays(
        statements
            .iter()
            .flat_map(|one| split(&arithmetic::normalised(one).words)),
    );
    let mut functions: HashMap<String, Vec<Line>> = HashMap::new();
    let mut main = Vec::new();
    let mut open: Option<(String, Vec<Line>)> = None;
    for line in lines {
        if let Some((name, first)) = definition(&line) {
            open = Some((name, first.into_iter().collect()));
            continue;
        }
        let is_end = line.first().is_some_and(|word| word.text == "}");
        match &mut open {
            Some(_) if is_end => {
                functions.extend(open.take());
            }
            Some((_, body)) => body.push(line),
            None => main.push(line),
        }
    }
    functions.extend(open);
    shell.functions = functions;
    shell.run(&main, &arguments(statements).unwrap_or_default(), 0);
    shell
}

/// Joins the lines of each `NAME=(` up to its `)`.
fn with_whole_arrays(lines: impl Iterator<Item = Line>) -> Vec<Line> {
    let (mut all, mut is_open) = (Vec::<Line>::new(), false);
    for line in lines {
        let stays_open = line.last().is_some_and(|word| word.text.ends_with("=("))
            || is_open && !line.iter().any(|word| word.text.contains(')'));
        match all.last_mut().filter(|_| is_open) {
            Some(last) => last.extend(line),
            None => all.push(line),
        }
        is_open = stays_open;
    }
    all
}

/// `a && b; c` are three commands.
fn split(words: &[Word]) -> Vec<Line> {
    let mut found: Vec<Line> = vec![Vec::new()];
    for word in words {
        let is_end = ["&&", "||", "|", "&", ";"].contains(&word.text.as_str());
        let text = word.text.trim_end_matches(';');
        if !is_end
            && !text.is_empty()
            && let Some(line) = found.last_mut()
        {
            line.push(Word {
                text: text.to_owned(),
                span: word.span.clone(),
            });
        }
        if is_end || word.text.ends_with(';') {
            found.push(Vec::new());
        }
    }
    found.retain(|line| !line.is_empty());
    found
}

/// `name() { first command`: the name, and the command if there is one.
fn definition(line: &[Word]) -> Option<(String, Option<Line>)> {
    let first = line.first()?.text.as_str();
    let second = line.get(1).map_or("", |word| word.text.as_str());
    let (name, from) = match first.trim_end_matches('{').strip_suffix("()") {
        Some(name) => (name, 1),
        None if first == "function" => (second.trim_end_matches(['(', ')', '{']), 2),
        None if second == "()" => (first, 2),
        None => return None,
    };
    let rest = line[from.min(line.len())..]
        .iter()
        .skip_while(|word| ["{", "()"].contains(&word.text.as_str()));
    let rest: Line = rest.cloned().collect();
    Some((name.to_owned(), (!rest.is_empty()).then_some(rest)))
}

#[derive(Default)]
struct Shell {
    functions: HashMap<String, Vec<Line>>,
    variables: HashMap<String, String>,
    /// None if all branches are taken to run.
    branches: Option<Branches>,
    found: Vec<(Line, bool)>,
    /// The indices of those that depend on a comparison with an unknown outcome.
    compared: Vec<usize>,
    bytes: usize,
    is_cut: bool,
}

impl Shell {
    /// Whether the current command runs, if that is known.
    fn runs(&self) -> Option<bool> {
        self.branches.as_ref().map_or(Some(true), Branches::runs)
    }

    fn leave(&mut self, part: Jump) {
        if let Some(branches) = &mut self.branches {
            branches.leave(part);
        }
    }

    /// Makes a value unknown. If branches are decided, it still counts as set, so no default replaces it.
    fn forget(&mut self, name: &str) {
        match self.branches {
            Some(_) => self.variables.insert(name.to_owned(), "$".to_owned()),
            None => self.variables.remove(name),
        };
    }

    /// Forgets the variables that a command computes.
    fn forget_computed(&mut self, line: &[Word]) {
        let mut words = line
            .iter()
            .map(|word| word.text.as_str())
            .skip_while(|word| SETTERS.contains(word));
        let first = words.next().unwrap_or_default();
        if ["read", "let", "(("].contains(&first) {
            words.for_each(|word| self.forget(variable(word)));
        } else if contains_any(first, &["((", "+=", "=$(", "=`"]) {
            self.forget(variable(first));
        }
    }

    fn call(&mut self, body: &[Line], arguments: &[String], depth: usize) {
        let locals = body
            .iter()
            .filter(|line| line[0].text == "local")
            .flat_map(|line| &line[1..]);
        let outer = Vec::from_iter(locals.filter_map(|word| {
            let name = variable(&word.text);
            let value = self
                .variables
                .get(name)
                .filter(|_| self.bytes <= MAX_BYTES)?;
            self.bytes += value.len();
            Some((name.to_owned(), value.clone()))
        }));
        self.run(body, arguments, depth + 1);
        self.variables.extend(outer);
        self.leave(Jump::Function);
    }

    fn run(&mut self, lines: &[Line], mut arguments: &[String], depth: usize) {
        // The body of a loop without a list runs once.
        let (mut at, mut open_loops) = (0, 0);
        while let Some(line) = lines.get(at) {
            at += 1;
            if self.found.len() >= MAX_COMMANDS || self.bytes > MAX_BYTES || depth > 2 * MAX_DEPTH {
                self.is_cut = true;
                return;
            }
            self.bytes += WORD * line.len();
            let mut line = self.filled(line, arguments);
            for word in line
                .iter_mut()
                .filter(|word| open_loops == 0 && word.text.contains("$(("))
            {
                word.text = arithmetic::evaluated(&word.text, &self.variables);
            }
            if let Some(branches) = &mut self.branches {
                line.drain(..branches.follow(&line));
            }
            if open_loops > 0
                && line
                    .first()
                    .is_some_and(|word| variable(&word.text) == "done")
            {
                open_loops -= 1;
                self.leave(Jump::Loop);
            }
            if self.runs() == Some(false) {
                continue;
            }
            let before = line
                .iter()
                .take_while(|word| BEFORE.contains(&word.text.as_str()));
            line.drain(..before.count());
            let Some(first) = line.first().map(|word| word.text.clone()) else {
                continue;
            };
            if first == "for" && line.get(2).is_some_and(|word| word.text == "in") {
                let length = body(&lines[at..]);
                let inside = &lines[at..at + length];
                at += length;
                let values = values(&line[3..]);
                self.is_cut |= values.len() > MAX_VALUES;
                for value in values.into_iter().take(MAX_VALUES) {
                    self.bytes += WORD + line[1].text.len();
                    self.variables.insert(line[1].text.clone(), value);
                    self.run(inside, arguments, depth + 1);
                    self.leave(Jump::Iteration);
                }
                self.leave(Jump::Loop);
            } else if first == "shift" {
                let count = line
                    .get(1)
                    .map_or(Some(1), |word| word.text.parse::<usize>().ok());
                arguments = self
                    .runs()
                    .and(count)
                    .and_then(|count| arguments.get(count..))
                    .unwrap_or_default();
            } else if let Some(body) = self.functions.get(&first).filter(|_| depth < MAX_DEPTH) {
                let body = body.clone();
                let given: Vec<String> = line[1..].iter().map(|word| word.text.clone()).collect();
                self.call(&body, &given, depth);
            } else if !self.assign(&line) {
                open_loops += usize::from(["for", "while", "until"].contains(&variable(&first)));
                self.forget_computed(&line);
                if self.branches.as_ref().is_some_and(Branches::is_comparing) {
                    self.compared.push(self.found.len());
                }
                self.found.push((line, self.runs().is_some()));
            }
        }
    }

    /// `NAME=value` or `NAME=(a b)`
    fn assign(&mut self, line: &[Word]) -> bool {
        let setters = line
            .iter()
            .take_while(|word| SETTERS.contains(&word.text.as_str()))
            .count();
        let is_name = |name: &str| {
            name.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_')
                && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
        };
        if let Some((name, first)) = line
            .get(setters)
            .and_then(|word| word.text.split_once("=("))
            && is_name(name)
            && name.len() <= WORD
            && line.last().is_some_and(|word| word.text.ends_with(')'))
        {
            let rest = line[setters + 1..].iter().map(|word| word.text.as_str());
            let values = [first]
                .into_iter()
                .chain(rest)
                .map(|one| one.trim_end_matches(')'));
            let values = Vec::from_iter(values.filter(|one| !one.is_empty()));
            for (index, value) in values.iter().enumerate() {
                self.variables
                    .insert(format!("{name}[{index}]"), (*value).to_owned());
            }
            self.variables
                .insert(format!("{name}[@]"), values.join(" "));
            return true;
        }
        if let [first, ends @ ..] = &line[setters..]
            && let Some((name, command @ ("$(seq" | "`seq"))) = first.text.split_once('=')
            && let Some(numbers) = range(&Vec::from_iter(
                [command]
                    .into_iter()
                    .chain(ends.iter().map(|word| word.text.as_str())),
            ))
            && self.runs().is_some()
        {
            self.bytes += WORD * numbers.len();
            self.variables.insert(name.to_owned(), numbers.join(" "));
            return true;
        }
        let pairs = line[setters..].iter().map(|word| word.text.split_once('='));
        let pairs: Option<Vec<(&str, &str)>> = pairs.collect();
        let pairs =
            pairs.filter(|pairs| !pairs.is_empty() && pairs.iter().all(|(name, _)| is_name(name)));
        // A line of SQL such as `MASTER_HOST='db',` is no assignment.
        let is_sql = |(name, value): &(&str, &str)| {
            name.to_lowercase().ends_with("_host") && value.ends_with(',')
        };
        let Some(pairs) = pairs.filter(|pairs| !pairs.iter().any(is_sql)) else {
            return false;
        };
        for (name, value) in pairs {
            // What a command prints is not known.
            let is_known = !value.contains(['`', '$']) && self.runs().is_some();
            match is_known {
                true => _ = self.variables.insert(name.to_owned(), value.to_owned()),
                false => self.forget(name),
            }
        }
        true
    }

    /// The words with values in place of variables. A list that stands alone becomes several words.
    fn filled(&mut self, line: &[Word], arguments: &[String]) -> Line {
        let mut found = Vec::new();
        for word in line {
            let text = self.value(&word.text, arguments);
            let is_list =
                word.text.starts_with('$') && text.contains(' ') && !word.text.contains('=');
            let parts: Vec<&str> = match is_list {
                true => text.split_whitespace().collect(),
                false => vec![&text],
            };
            self.bytes += text.len() + WORD * parts.len().max(1);
            found.extend(parts.into_iter().map(|part| Word {
                text: part.to_owned(),
                span: word.span.clone(),
            }));
        }
        found
    }

    fn value(&self, text: &str, arguments: &[String]) -> String {
        let mut found = String::new();
        let mut rest = text;
        while let Some(at) = rest
            .find('$')
            .filter(|_| self.bytes + found.len() <= MAX_BYTES)
        {
            found.push_str(&rest[..at]);
            let behind = &rest[at + 1..];
            let (name, length) = match behind
                .strip_prefix('{')
                .and_then(|inner| inner.split_once('}'))
            {
                Some((inner, _)) => (inner, inner.len() + 2),
                None => {
                    let is_number =
                        behind.starts_with(|c: char| c.is_ascii_digit() || c == '@' || c == '*');
                    let end = behind.find(|c: char| !c.is_ascii_alphanumeric() && c != '_');
                    let length = if is_number {
                        1
                    } else {
                        end.unwrap_or(behind.len())
                    };
                    (&behind[..length], length)
                }
            };
            let (name, otherwise) = name
                .split_once(":-")
                .map_or((name, None), |(name, value)| (name, Some(value)));
            let argument = || {
                arguments
                    .get(name.parse::<usize>().ok()?.checked_sub(1)?)
                    .cloned()
            };
            let known = match name {
                "@" | "*" if !arguments.is_empty() => Some(arguments.join(" ")),
                _ if name.contains("[$") => {
                    self.variables.get(&self.value(name, arguments)).cloned()
                }
                _ => self.variables.get(name).cloned().or_else(argument),
            };
            // An argument that nobody knows stays what it is called here.
            match known
                .filter(|value| !value.is_empty() || otherwise.is_none())
                .or(otherwise.map(str::to_owned))
                .filter(|value| !value.contains('$'))
            {
                Some(value) => found.push_str(&value),
                None => found.push_str(&rest[at..at + 1 + length]),
            }
            rest = &behind[length..];
        }
        found + rest
    }
}

/// The name in `N=1` or `((N++))`.
fn variable(word: &str) -> &str {
    let mut parts = word
        .trim_start_matches(['(', '+'])
        .split(|c: char| !c.is_alphanumeric() && c != '_');
    parts.next().unwrap_or_default()
}

/// The values of a loop: a range of numbers, or its words.
fn values(words: &[Word]) -> Vec<String> {
    let texts = Vec::from_iter(words.iter().map(|word| word.text.as_str()));
    range(&texts).unwrap_or_else(|| texts.into_iter().map(str::to_owned).collect())
}

/// The numbers of `{1..3}` or `$(seq 1 3)`.
fn range(texts: &[&str]) -> Option<Vec<String>> {
    let ends = match *texts {
        [range] => range
            .strip_prefix('{')
            .and_then(|range| range.split_once("..")),
        ["$(seq" | "`seq", last] => Some(("1", last)),
        ["$(seq" | "`seq", first, last] => Some((first, last)),
        _ => None,
    };
    let number = |text: &str| text.trim_end_matches(['}', ')', '`']).parse::<u32>().ok();
    let (first, last) = ends?;
    let (numbers, width) = (number(first)?..=number(last)?, first.len().min(10));
    Some(
        numbers
            .take(MAX_VALUES + 1)
            .map(|one| format!("{one:0width$}"))
            .collect(),
    )
}

/// Lines up to the end of a loop, with it.
fn body(lines: &[Line]) -> usize {
    let mut depth = 1;
    for (at, line) in lines.iter().enumerate() {
        let first = line.first().map_or("", |word| word.text.as_str());
        depth += usize::from(["for", "while", "until"].contains(&first));
        if first == "done" {
            depth -= 1;
        }
        if depth == 0 {
            return at + 1;
        }
    }
    lines.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn conditions_on_known_values_select_a_branch() {
        for (script, expected) in [
            (
                "if [ $N -gt 2 ]; then a; elif [[ $N == 2 ]]; then b; else c; fi; d",
                "b, d",
            ),
            ("if [ $X = 1 ]; then a; else b; fi; c", "a?, b?, c"),
            (
                "if [ $N = 1 ] || [ $N = 2 ]; then a; fi",
                "[ 2 = 1 ]?, [ 2 = 2 ]?, a?",
            ),
            (
                "if [ $N = 1 ]; then if [ $N = 2 ]; then a; else b; fi; fi; c",
                "c",
            ),
            ("test -f x && a\nb", "test -f x?, a?, b"),
            ("case $N in\n1) a;;\n2|3) b;;\n*) c;;\nesac", "b"),
            ("if [ -f x ]; then N=3; fi; a $N", "a $N"),
        ] {
            let (lines, _) = statements(&Source::new("", "", script.to_owned()), &DIALECT);
            let found = reached(&lines, [("N".to_owned(), "2".to_owned())].into());
            let shown = found.iter().map(|(line, is_certain)| {
                Vec::from_iter(line.iter().map(|word| word.text.as_str())).join(" ")
                    + if *is_certain { "" } else { "?" }
            });
            assert_eq!(Vec::from_iter(shown).join(", "), expected, "{script}");
        }
    }
}
