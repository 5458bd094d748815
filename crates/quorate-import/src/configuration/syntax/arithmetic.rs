//! The shell's ways of counting: `$((7000 + i))` and `for ((i = 0; i < 3; i++))`.

use super::statements::{Statement, Word};
use std::collections::HashMap;

/// The limit on the words of an expression or of the head of a loop.
const MAX_WORDS: usize = 16;
/// The limit on the bytes of a number.
const MAX_DIGITS: usize = 20;

type Variables = HashMap<String, String>;

/// A statement in which each expression is one word, and a counting loop goes over a range.
pub fn normalised(statement: &Statement) -> Statement {
    let (mut words, rest) =
        counting_loop(&statement.words).unwrap_or((Vec::new(), &statement.words[..]));
    let mut is_open = false;
    for word in rest {
        match words.last_mut().filter(|_| is_open) {
            Some(last) => {
                last.text.push_str(&word.text);
                last.span.end = word.span.end.max(last.span.end);
            }
            None => words.push(word.clone()),
        }
        is_open = match word.text.rsplit_once("$((") {
            Some((_, inside)) => !inside.contains(')'),
            None => is_open && !word.text.contains(')'),
        };
    }
    Statement { words, block: None }
}

/// The head of a loop in steps of one as `for NAME in {FIRST..LAST};`, and the words after it.
fn counting_loop(words: &[Word]) -> Option<(Vec<Word>, &[Word])> {
    let span = &words
        .first()
        .filter(|word| word.text.starts_with("for"))?
        .span;
    let end = words
        .iter()
        .take(MAX_WORDS)
        .position(|word| word.text.contains("))"))?;
    let head = String::from_iter(words[..=end].iter().map(|word| word.text.as_str()));
    let mut parts = head.strip_prefix("for((")?.split(';');
    let (name, first) = parts.next()?.split_once('=')?;
    let bound = parts.next()?.strip_prefix(name)?.strip_prefix('<')?;
    parts.next().filter(|step| step.contains("++"))?;
    let last = bound
        .strip_prefix('=')
        .map_or(format!("{bound}-1"), str::to_owned);
    let range = format!("{{$(({first}))..$(({last}))}};");
    let head = ["for", name, "in", &range].map(|text| Word {
        text: text.to_owned(),
        span: span.clone(),
    });
    Some((head.into(), &words[end + 1..]))
}

/// A text with the results of those expressions whose operands are known.
pub fn evaluated(text: &str, variables: &Variables) -> String {
    let mut parts = text.split("$((");
    let mut done = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part
            .split_once("))")
            .and_then(|(inside, rest)| Some((sum(inside, variables)?, rest)))
        {
            Some((result, rest)) => done.extend([result.to_string().as_str(), rest]),
            None => done.extend(["$((", part]),
        }
    }
    done
}

/// The value of an expression with `+`, `-` and `*`.
fn sum(expression: &str, variables: &Variables) -> Option<i64> {
    let product = |term: &str| {
        term.split('*')
            .map(str::trim)
            .try_fold(1_i64, |result, factor| {
                let digits = variables.get(factor).map_or(factor, String::as_str);
                (digits.len() <= MAX_DIGITS).then_some(())?;
                result.checked_mul(digits.parse().ok()?)
            })
    };
    expression.split('+').try_fold(0_i64, |total, part| {
        let mut terms = part.split('-').map(product);
        let total = total.checked_add(terms.next()??)?;
        terms.try_fold(total, |total, term| total.checked_sub(term?))
    })
}
