//! Which branches of a shell script run. `None` stands for unknown throughout.

use super::statements::{Statement, Word};

/// One open `if` or `case`.
struct Choice {
    /// The word that a `case` compares.
    subject: Option<String>,
    /// Whether the `if` or `case` itself runs.
    is_reached: Option<bool>,
    /// Whether none of its branches so far runs.
    is_open: Option<bool>,
    /// Whether its current branch runs.
    runs: Option<bool>,
    /// Whether it, or a choice around it, compares an unknown value.
    is_comparing: bool,
}

/// The choices around the current command, outermost first.
#[derive(Default)]
pub struct Branches(Vec<Choice>);

impl Branches {
    /// Whether the current command runs.
    pub fn runs(&self) -> Option<bool> {
        self.0.last().map_or(Some(true), |choice| choice.runs)
    }

    /// Follows the keywords of an expanded command. Returns how many of its words they take.
    pub fn follow(&mut self, line: &[Word]) -> usize {
        let words = Vec::from_iter(line.iter().map(|word| word.text.as_str()));
        let start = usize::from(matches!(words[..], ["then" | "do" | "else", ..]));
        if words.first() == Some(&"else") {
            self.enter(Some(true));
        }
        match &words[start..] {
            ["if", test @ ..] => {
                self.open(None, holds(test).is_none() && is_comparison(test));
                self.enter(holds(test));
            }
            ["elif", test @ ..] => self.enter(holds(test)),
            ["case", subject, ..] => self.open(Some((*subject).to_owned()), !is_known(subject)),
            ["fi" | "esac", ..] => _ = self.0.pop(),
            [label, ..] if label.ends_with(')') && !label.contains('(') => {
                let subject = self.0.last().and_then(|choice| choice.subject.as_deref());
                if let Some(matches) = subject.map(|subject| selects(label, subject)) {
                    self.enter(matches);
                }
                return start + 1;
            }
            _ => return start,
        }
        line.len()
    }

    /// Whether the current command depends on a comparison with an unknown outcome.
    pub fn is_comparing(&self) -> bool {
        self.0.last().is_some_and(|choice| choice.is_comparing)
    }

    fn open(&mut self, subject: Option<String>, compares: bool) {
        let is_comparing = compares || self.is_comparing();
        let is_reached = self.runs();
        self.0.push(Choice {
            subject,
            is_reached,
            is_open: Some(true),
            runs: both(is_reached, None),
            is_comparing,
        });
    }

    fn enter(&mut self, holds: Option<bool>) {
        if let Some(choice) = self.0.last_mut() {
            choice.runs = both(choice.is_reached, both(choice.is_open, holds));
            choice.is_open = both(choice.is_open, holds.map(|holds| !holds));
        }
    }
}

/// Rewrites a condition with `&&` or `||` as an unknown `if`, because commands are split at these words.
pub fn hide_compound_condition(statement: &mut Statement) {
    let words = &mut statement.words;
    if !words
        .iter()
        .any(|word| word.text == "&&" || word.text == "||")
    {
        return;
    }
    let span = words[0].span.clone();
    let word = |text: &str| Word {
        text: text.to_owned(),
        span: span.clone(),
    };
    match words[0].text.as_str() {
        "if" | "elif" => words.insert(1, word(";")),
        "[" | "[[" | "test" | "grep" => {
            words.insert(0, word("if;"));
            words.extend([word(";"), word("fi")]);
        }
        _ => {}
    }
}

fn both(a: Option<bool>, b: Option<bool>) -> Option<bool> {
    match (a, b) {
        (Some(false), _) | (_, Some(false)) => Some(false),
        _ => a.and(b),
    }
}

fn is_known(word: &str) -> bool {
    !word.contains(['$', '`', '*', '?', '{'])
}

/// Whether a test may compare a name or role. That of a compound condition is empty.
fn is_comparison(test: &[&str]) -> bool {
    let has = |words: &[&str]| test.iter().any(|word| words.contains(word));
    test.is_empty()
        || has(&["=", "==", "!=", "=~", "-eq", "-ne", "-gt", "hostname"]) && !has(&["$?", "$#"])
}

fn holds(test: &[&str]) -> Option<bool> {
    let (["[" | "[[", words @ .., "]" | "]]"] | ["test", words @ ..]) = test else {
        return None;
    };
    match words {
        _ if !words.iter().copied().all(is_known) => None,
        ["-n", value] | ["!", "-z", value] => Some(!value.is_empty()),
        ["-z", value] => Some(value.is_empty()),
        [a, "=" | "==", b] => Some(a == b),
        [a, "!=", b] => Some(a != b),
        [a, operator, b] => {
            let order = a.parse::<i64>().ok()?.cmp(&b.parse().ok()?);
            match *operator {
                "-eq" => Some(order.is_eq()),
                "-ne" => Some(order.is_ne()),
                "-lt" => Some(order.is_lt()),
                "-le" => Some(order.is_le()),
                "-gt" => Some(order.is_gt()),
                "-ge" => Some(order.is_ge()),
                _ => None,
            }
        }
        _ => None,
    }
}

/// Whether a label such as `a|b*)` matches the subject of a `case`.
fn selects(label: &str, subject: &str) -> Option<bool> {
    let is_simple = !label.contains(['$', '`']) && label.matches('*').count() <= 2;
    let mut patterns = label
        .trim_end_matches(')')
        .split('|')
        .flat_map(glob::Pattern::new);
    (is_simple && is_known(subject) && subject.len() < 256)
        .then(|| patterns.any(|one| one.matches(subject)))
}
