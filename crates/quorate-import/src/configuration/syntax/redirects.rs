//! The files that a shell script writes with here-documents, `echo` and `printf`.

use super::shell::{self, LITERAL_DOLLAR};
use super::statements::{Statement, Word, statements};
use crate::configuration::source::{Generated, Place, Source};
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

/// Stands for the `<<WORD` of a here-document while the script is split into commands.
const OPERATOR: &str = "\u{1}";
/// Begins the word that holds the text of a here-document.
const BODY: char = '\u{2}';
/// Commands whose here-document is a file. That of `ssh` or `bash` is more of the script.
const WRITERS: [&str; 3] = ["cat", "tee", "kubectl"];

/// The statements of a script, in which each here-document is one word.
pub(crate) fn with_documents(script: &Source) -> Vec<Statement> {
    let (text, mut bodies) = here_documents(&script.text);
    let (mut lines, _) = statements(&Source::new("", "", text), &shell::DIALECT);
    for line in &mut lines {
        for word in std::mem::take(&mut line.words) {
            let at = bodies.range(word.span.clone()).next().map(|(at, _)| *at);
            line.words.extend(at.and_then(|at| bodies.remove(&at)));
            line.words.push(word);
        }
    }
    lines
}

/// The files that a script writes. A here-document that goes to a program has an empty target.
pub fn written(script: &Arc<Source>) -> Vec<Generated> {
    let commands = shell::commands(&with_documents(script));
    let mut files: Vec<Generated> = Vec::new();
    let mut latest: HashMap<String, usize> = HashMap::new();
    for (index, words) in commands.iter().enumerate() {
        let Some((text, start, rest)) = output(words) else {
            continue;
        };
        let piped = commands
            .get(index + 1)
            .filter(|next| next.first().is_some_and(|word| word.text == "tee"));
        let (target, appends) = match target(rest).or_else(|| target(piped?)) {
            Some(found) => found,
            None if words.iter().any(|word| word.text.starts_with(BODY)) => (String::new(), false),
            None => continue,
        };
        // A file that is written twice is kept twice: these are usually the branches for two hosts.
        if !appends || !latest.contains_key(&target) {
            latest.insert(target.clone(), files.len());
            files.push(Generated::new(&target, appends));
        }
        let first = Place::new(script, start..start).line();
        for (offset, line) in text.lines().enumerate() {
            files[latest[&target]].push(&line.replace('\r', "\n"), first + offset);
        }
    }
    files
}

/// What a command prints, where that text begins, and the words that may redirect it. A line break that
/// the script spells `\n` is a carriage return.
pub(crate) fn output(words: &[Word]) -> Option<(String, usize, &[Word])> {
    if let Some(body) = words.iter().find(|word| word.text.starts_with(BODY)) {
        return Some((
            body.text[1..].replace(LITERAL_DOLLAR, "$"),
            body.span.start,
            words,
        ));
    }
    let at = words
        .iter()
        .position(|word| ["echo", "printf"].contains(&word.text.as_str()))?;
    let options = words[at + 1..]
        .iter()
        .take_while(|word| ["-e", "-n", "-en", "-ne"].contains(&word.text.as_str()));
    let rest = &words[at + 1 + options.count()..];
    let end = rest.iter().position(|word| word.text.starts_with('>'));
    let (printed, rest) = rest.split_at(end.unwrap_or(rest.len()));
    let start = printed.first()?.span.start;
    let texts: Vec<&str> = printed.iter().map(|word| word.text.as_str()).collect();
    let text = match (words[at].text.as_str(), texts[0]) {
        ("echo", _) => texts.join(" "),
        (_, "%s\\n") => texts[1..].join("\r"),
        (_, format) => {
            let values = texts[1..].iter().copied().chain(std::iter::repeat(""));
            format
                .split("%s")
                .zip(values)
                .flat_map(<[&str; 2]>::from)
                .collect()
        }
    };
    let text = text
        .replace("\\n\\\n", "\n")
        .replace("\\n", "\r")
        .replace("\\t", "\t");
    Some((text, start, rest))
}

/// The file that a command writes to, and whether it appends.
pub(crate) fn target(words: &[Word]) -> Option<(String, bool)> {
    let texts = words
        .iter()
        .map(|word| word.text.as_str())
        .filter(|text| !text.starts_with(BODY));
    let line = Vec::from_iter(texts)
        .join(" ")
        .replace(OPERATOR, "")
        .replace("2>", "");
    let line = line.replace('>', " > ");
    let mut rest = line
        .split_whitespace()
        .skip_while(|word| !["tee", ">"].contains(word))
        .skip(1)
        .peekable();
    let appends = rest
        .next_if(|word| [">", "-a", "--append"].contains(word))
        .is_some();
    let path = rest
        .next()
        .filter(|path| !path.starts_with('&') && !path.starts_with("/dev/"))?;
    Some((path.trim_matches(['"', '\'']).to_owned(), appends))
}

/// The script with blanks in place of its here-documents, and these by the position of their operator.
fn here_documents(script: &str) -> (String, BTreeMap<usize, Word>) {
    let (mut text, mut bodies) = (String::new(), BTreeMap::new());
    let mut lines = script.split_inclusive('\n');
    while let Some(line) = lines.next() {
        let (before, after) = line.split_once("<<").unwrap_or((line, ""));
        let spelt = after.trim_start_matches(['-', ' ']);
        let (spelt, rest) = spelt.split_at(
            spelt
                .find(|c: char| c.is_whitespace() || "<>|;)".contains(c))
                .unwrap_or(spelt.len()),
        );
        let end = spelt.trim_matches(['"', '\'', '\\']);
        let writes = before
            .split(|c: char| !c.is_alphanumeric())
            .any(|word| WRITERS.contains(&word));
        if end.is_empty() || !writes || line.trim_start().starts_with('#') {
            text.push_str(line);
            continue;
        }
        let operator = text.len() + before.len() + 1;
        text.extend([
            before,
            " ",
            OPERATOR,
            &" ".repeat(after.len() - rest.len()),
            rest,
        ]);
        let (start, mut body) = (text.len(), String::from(BODY));
        for line in lines.by_ref() {
            // The quote of a surrounding `sh -c` may close after the last word.
            if line.trim().trim_end_matches(['"', '\'']) == end {
                text.push_str(line);
                break;
            }
            text.push_str(&" ".repeat(line.len()));
            body.push_str(if after.starts_with('-') {
                line.trim_start_matches('\t')
            } else {
                line
            });
        }
        let body = match spelt == end {
            true => body.replace("\\$", LITERAL_DOLLAR).replace("\\\\", "\\"),
            false => body.replace('$', LITERAL_DOLLAR),
        };
        bodies.insert(
            operator,
            Word {
                text: body,
                span: start..start,
            },
        );
    }
    (text, bodies)
}
