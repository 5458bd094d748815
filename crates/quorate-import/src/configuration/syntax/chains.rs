//! Rewrites `a && b`, `a || b` and the labels of `case` into the forms that `Branches` follows.

use super::shape::is_among;
use super::statements::{Statement, Word};

/// Stands before the patterns of a label.
pub const LABEL: &str = "\u{5}";
/// Commands that are run for their exit status.
const TESTS: &str = "[ [[ test grep which hostname";

fn is_operator(word: &Word) -> bool {
    word.text == "&&" || word.text == "||"
}

#[derive(Default)]
struct Rewriter {
    done: Vec<Statement>,
    expects_label: bool,
    /// The open `{` that have become an `if`.
    groups: usize,
}

pub fn rewritten(lines: &[Statement]) -> Vec<Statement> {
    let mut rewriter = Rewriter::default();
    for line in lines {
        for words in line.words.split_inclusive(|word| word.text.ends_with(';')) {
            let rest = rewriter.take_keywords(words);
            rewriter.chain(rest);
            rewriter.expects_label |= words.last().is_some_and(|word| word.text.ends_with(";;"));
        }
    }
    rewriter.done
}

impl Rewriter {
    fn push(&mut self, keywords: &[&str], words: &[Word]) {
        let span = words.first().map_or(0..0, |word| word.span.clone());
        let keywords = keywords.iter().map(|text| Word {
            text: (*text).to_owned(),
            span: span.clone(),
        });
        self.done.push(Statement {
            words: keywords.chain(words.iter().cloned()).collect(),
            block: None,
        });
    }

    /// Makes statements of the keywords and labels before a command, and returns the rest.
    fn take_keywords<'a>(&mut self, mut words: &'a [Word]) -> &'a [Word] {
        while let Some(first) = words.first() {
            let position = |fits: fn(&str) -> bool| words.iter().position(|word| fits(&word.text));
            let is_label = std::mem::take(&mut self.expects_label);
            let end = match first.text.as_str() {
                _ if is_label => position(|text| text.ends_with(')')),
                "case" => position(|text| text == "in"),
                "then" | "do" | "else" => Some(0),
                _ => None,
            };
            let Some(end) = end else { break };
            if is_label {
                let label = String::from_iter(words[..=end].iter().map(|word| word.text.as_str()));
                self.push(&[LABEL, label.trim_start_matches('(')], &[]);
            } else {
                self.expects_label = first.text == "case";
                self.push(&[], &words[..=end]);
            }
            words = &words[end + 1..];
        }
        words
    }

    fn chain(&mut self, words: &[Word]) {
        let has = |list: &str| {
            words
                .iter()
                .any(|word| is_among(word.text.trim_end_matches(';'), list))
        };
        let first = words
            .first()
            .map_or("", |word| word.text.trim_end_matches(';'));
        if first == "}" && self.groups > 0 {
            self.groups -= 1;
            return self.push(&["fi"], &[]);
        }
        let Some(at) = words.iter().position(is_operator) else {
            return self.push(&[], words);
        };
        let (head, tail) = (&words[..at], &words[at + 1..]);
        let is_bracket =
            is_among(first, "[ [[") && head.last().is_some_and(|word| is_among(&word.text, "] ]]"));
        let is_only_test = !tail
            .iter()
            .any(|word| word.text == "||" || is_among(&word.text, TESTS));
        if is_among(first, "if elif") {
            // An empty test is an unknown comparison.
            return self.push(&[first, ";"], &words[1..]);
        } else if has("if for while until case") && !is_among(first, TESTS) {
            return self.push(&[], words);
        } else if is_bracket
            && is_only_test
            && !(has("&&") && has("||"))
            && !has("if for while until case")
        {
            self.push(&["if"], head);
            self.push(&[if has("||") { "else" } else { "then" }, ";"], tail);
        } else if is_among(first, TESTS) {
            self.push(&["if", ";"], words);
        } else if has("|| exit return break continue") {
            let at = words
                .iter()
                .position(|word| word.text == "||")
                .unwrap_or(at);
            self.push(&[], &words[..at]);
            self.push(&["if", "$?", ";"], &words[at + 1..]);
        } else {
            // The steps of a setup are taken to succeed.
            return self.push(&[], words);
        }
        match words
            .windows(2)
            .any(|pair| is_operator(&pair[0]) && pair[1].text == "{")
            && !has("}")
        {
            true => self.groups += 1,
            false => self.push(&["fi"], &[]),
        }
    }
}
