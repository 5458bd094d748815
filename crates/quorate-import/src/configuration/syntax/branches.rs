//! Which branches of a shell script run. `None` stands for unknown throughout.

use super::chains::LABEL;
use super::statements::Word;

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

/// What a command skips the rest of.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub enum Jump {
    Iteration,
    Loop,
    Function,
    Script,
}

#[derive(Default)]
pub struct Branches {
    /// The choices around the current command, outermost first.
    choices: Vec<Choice>,
    /// The jump of the previous command. It counts only at the end of a branch, since an `exit`
    /// elsewhere is usually the input of another program.
    pending: Option<Jump>,
    /// The jump that skips the current command, and whether it is certain.
    taken: Option<(Jump, bool)>,
}

impl Branches {
    /// Whether the current command runs.
    pub fn runs(&self) -> Option<bool> {
        let goes_on = self
            .taken
            .map_or(Some(true), |(_, is_certain)| is_certain.then_some(false));
        both(
            goes_on,
            self.choices.last().map_or(Some(true), |choice| choice.runs),
        )
    }

    /// Notes the end of an iteration, a loop or a function.
    pub fn leave(&mut self, part: Jump) {
        self.pending = None;
        self.taken.take_if(|(jump, _)| *jump <= part);
    }

    /// The jump of a command. Error exits, and guards against a second run, are taken not to happen.
    fn jump(&self, words: &[&str]) -> Option<Jump> {
        let is_certain = self.runs() == Some(true);
        match words {
            _ if !self.runs().unwrap_or(self.is_comparing()) || self.taken.is_some() => None,
            ["continue"] => Some(Jump::Iteration),
            ["break"] => Some(Jump::Loop),
            ["return"] | ["return", "0"] => Some(Jump::Function),
            ["exit", "0"] => Some(Jump::Script),
            ["exit"] if is_certain => Some(Jump::Script),
            ["exec", program, ..]
                if is_certain && !program.contains(['<', '>']) && !words.contains(&"$0") =>
            {
                Some(Jump::Script)
            }
            _ => None,
        }
    }

    /// Follows the keywords of an expanded command. Returns how many of its words they take.
    pub fn follow(&mut self, line: &[Word]) -> usize {
        let words = Vec::from_iter(line.iter().map(|word| word.text.as_str()));
        if let (Some(jump), ["fi" | "else" | "elif" | "esac" | LABEL, ..]) =
            (self.pending, &words[..])
        {
            self.taken = Some((jump, self.runs().is_some()));
        }
        self.pending = self.jump(&words);
        match &words[..] {
            ["else"] => self.enter(Some(true)),
            ["if", test @ ..] => {
                self.open(None, holds(test).is_none() && is_comparison(test));
                self.enter(holds(test));
            }
            ["elif", test @ ..] => {
                if let Some(choice) = self.choices.last_mut() {
                    choice.is_comparing |= holds(test).is_none() && is_comparison(test);
                }
                self.enter(holds(test));
            }
            ["case", subject, ..] => self.open(Some((*subject).to_owned()), !is_known(subject)),
            ["fi" | "esac", ..] => _ = self.choices.pop(),
            [LABEL, label, ..] => {
                let subject = self
                    .choices
                    .last()
                    .and_then(|choice| choice.subject.as_deref());
                if let Some(matches) = subject.map(|subject| selects(label, subject)) {
                    self.enter(matches);
                }
            }
            _ => return 0,
        }
        line.len()
    }

    /// Whether the current command depends on a comparison with an unknown outcome.
    pub fn is_comparing(&self) -> bool {
        self.taken.is_some()
            || self
                .choices
                .last()
                .is_some_and(|choice| choice.is_comparing)
    }

    fn open(&mut self, subject: Option<String>, compares: bool) {
        let is_comparing = compares || self.is_comparing();
        let is_reached = self.runs();
        self.choices.push(Choice {
            subject,
            is_reached,
            is_open: Some(true),
            runs: both(is_reached, None),
            is_comparing,
        });
    }

    fn enter(&mut self, holds: Option<bool>) {
        if let Some(choice) = self.choices.last_mut() {
            choice.runs = both(choice.is_reached, both(choice.is_open, holds));
            choice.is_open = both(choice.is_open, holds.map(|holds| !holds));
        }
    }
}

fn both(a: Option<bool>, b: Option<bool>) -> Option<bool> {
    match (a, b) {
        (Some(false), _) | (_, Some(false)) => Some(false),
        _ => a.and(b),
    }
}

fn is_known(word: &str) -> bool {
    !word.contains(['$', '`', '*', '?', '{', '['])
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
