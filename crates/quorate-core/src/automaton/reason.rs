//! Reasons: why a system keeps a service down, as a sentence with numbers.
//!
//! An automaton enforces its rules in its steps; a [`Reason`] only describes such a rule. Engines
//! query reasons for timelines ([`Automaton::reasons`](super::Automaton::reasons)); steps never do.

use super::{NodeSet, SetId};
use crate::data::words;
use std::fmt;

/// The maximum number of values in one sentence.
const MAX_NUMBERS: usize = 4;

/// Where the sentence of a reason comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Sentence {
    /// `FOLDER.KEY` in `models/FOLDER/words.toml`. It is looked up only when it is shown.
    Key(&'static str),
    Literal(&'static str),
}

/// A rule that holds now and keeps something from working.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reason<'a, const W: usize> {
    /// The sentence. `{}` stands for a number, `{about}` for the thing that it is about.
    says: Sentence,
    numbers: [u64; MAX_NUMBERS],
    about: &'a str,
    /// Whether it only follows from another automaton's problem, such as lost quorum.
    pub is_consequence: bool,
    /// Whether only an operator can clear it.
    pub needs_somebody: bool,
    /// The nodes that the rule is about, such as those that it keeps waiting.
    pub nodes: NodeSet<W>,
    /// The signals that it blocks; if empty, all signals of its system.
    pub signals: &'a [SetId],
}

/// A reason's message without its nodes. Equal messages share one line of a timeline.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Saying {
    says: Sentence,
    numbers: [u64; MAX_NUMBERS],
    about: String,
}

impl<'a, const W: usize> Reason<'a, W> {
    /// The message, for comparison.
    pub fn saying(&self) -> Saying {
        Saying {
            says: self.says,
            numbers: self.numbers,
            about: self.about.to_owned(),
        }
    }

    /// The English sentence before its numbers are filled in. An unknown key stands for itself.
    pub fn sentence(&self) -> &'static str {
        match self.says {
            Sentence::Key(key) => words::reason(key).map_or(key, |text| &text.en),
            Sentence::Literal(sentence) => sentence,
        }
    }

    /// The sentence in Korean, with its numbers; in English if the reason has no key.
    #[doc(hidden)]
    pub fn in_korean(&self) -> String {
        let text = match self.says {
            Sentence::Key(key) => words::reason(key),
            Sentence::Literal(_) => None,
        };
        self.told_as(text.map_or(self.sentence(), |text| &text.ko))
    }

    /// Another sentence, such as one in another language, with the same numbers: `{}` for the next
    /// one, or `{0}`, `{1}` where their order is another.
    pub fn told_as(&self, sentence: &str) -> String {
        let mut template = sentence.replace("{about}", self.about);
        for (index, number) in self.numbers.iter().enumerate() {
            template = template.replace(&format!("{{{index}}}"), &number.to_string());
        }
        let mut numbers = self.numbers.iter();
        let mut text = String::with_capacity(template.len());
        for (index, part) in template.split("{}").enumerate() {
            if index > 0
                && let Some(number) = numbers.next()
            {
                text += &number.to_string();
            }
            text += part;
        }
        text
    }

    /// A rule whose sentence is `KEY` in `[reasons]` of `models/FOLDER/words.toml`, given as
    /// `"FOLDER.KEY"`, and the nodes that it is about.
    pub fn keyed(key: &'static str, nodes: NodeSet<W>) -> Self {
        Reason {
            says: Sentence::Key(key),
            ..Reason::new("", nodes)
        }
    }

    /// A rule with a sentence that is not translated, for automata outside of this crate. `{}`
    /// stands for the numbers of [`Reason::with`].
    pub fn new(sentence: &'static str, nodes: NodeSet<W>) -> Self {
        Reason {
            says: Sentence::Literal(sentence),
            numbers: [0; MAX_NUMBERS],
            about: "",
            is_consequence: false,
            needs_somebody: false,
            signals: &[],
            nodes,
        }
    }

    /// The numbers in the sentence, in their order.
    ///
    /// # Panics
    /// With more than four numbers, and in debug builds if the sentence wants another number of
    /// them.
    pub fn with<const N: usize>(mut self, numbers: [usize; N]) -> Self {
        debug_assert_eq!(self.sentence().matches("{}").count(), N, "{:?}", self.says);
        for (slot, number) in self.numbers[..N].iter_mut().zip(numbers) {
            *slot = number as u64;
        }
        self
    }

    /// Marks it as a consequence of another automaton's problem, whose reason explains more.
    pub fn follows(mut self) -> Self {
        self.is_consequence = true;
        self
    }

    /// Marks it as needing an operator: nothing in the model clears it, not even a repair.
    pub fn needs_operator(mut self) -> Self {
        self.needs_somebody = true;
        self
    }

    #[doc(hidden)] // The released name.
    pub fn until_somebody_acts(self) -> Self {
        self.needs_operator()
    }

    /// The rule says nothing about services that depend on none of these signals.
    pub fn only_for(mut self, signals: &'a [SetId]) -> Self {
        self.signals = signals;
        self
    }

    /// What the sentence calls `{about}`, where a system has several of them.
    pub fn about(mut self, name: &'a str) -> Self {
        self.about = name;
        self
    }
}

impl<const W: usize> fmt::Display for Reason<'_, W> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.told_as(self.sentence()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn placeholders_are_filled_with_numbers_and_names() {
        let nodes = NodeSet::<1>::EMPTY;
        let votes = Reason::new("{} of {} votes are no majority", nodes).with([2, 4]);
        assert_eq!(votes.to_string(), "2 of 4 votes are no majority");
        let name = "WebFS".to_owned();
        let blocked = Reason::new("{about} could not be stopped", nodes).about(&name);
        assert_eq!(blocked.to_string(), "WebFS could not be stopped");
    }
}
