//! Reasons: why a system keeps a service down, as a sentence with numbers.
//!
//! What a rule forbids is part of an automaton's steps. Beside it stands a [`Reason`]: the
//! sentence that tells of the rule, with its numbers. Only engines that tell a story ask for it
//! ([`Automaton::reasons`](super::Automaton::reasons)); no step ever does.

use super::{NodeSet, SetId};
use crate::data::words;
use std::fmt;

/// Numbers at most in one sentence.
const NUMBERS: usize = 4;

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
    numbers: [u64; NUMBERS],
    about: &'a str,
    /// Does it only pass on what somebody else lacks, such as quorum or a check that passes?
    pub is_consequence: bool,
    /// Does nobody but a person get round it?
    pub needs_somebody: bool,
    /// The nodes that the rule is about, such as those that it keeps waiting.
    pub nodes: NodeSet<W>,
    /// The signals that it holds down; none: whichever its system has.
    pub signals: &'a [SetId],
}

/// What a reason says, without the nodes: two that say the same are one line of a story.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Saying {
    says: Sentence,
    numbers: [u64; NUMBERS],
    about: String,
}

impl<'a, const W: usize> Reason<'a, W> {
    /// What it says, to be compared.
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
        let mut says = sentence.replace("{about}", self.about);
        for (place, number) in self.numbers.iter().enumerate() {
            says = says.replace(&format!("{{{place}}}"), &number.to_string());
        }
        let mut numbers = self.numbers.iter();
        let mut text = String::with_capacity(says.len());
        for (place, part) in says.split("{}").enumerate() {
            if place > 0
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
    pub fn new(says: &'static str, nodes: NodeSet<W>) -> Self {
        Reason {
            says: Sentence::Literal(says),
            numbers: [0; NUMBERS],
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

    /// The rule only passes on what somebody else lacks: a reason of theirs explains more.
    pub fn follows(mut self) -> Self {
        self.is_consequence = true;
        self
    }

    /// Nothing in the model ever gets round the rule, no repair either: a person has to act.
    pub fn until_somebody_acts(mut self) -> Self {
        self.needs_somebody = true;
        self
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
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        to.write_str(&self.told_as(self.sentence()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_and_names_stand_where_the_sentence_has_them() {
        let nodes = NodeSet::<1>::EMPTY;
        let votes = Reason::new("{} of {} votes are no majority", nodes).with([2, 4]);
        assert_eq!(votes.to_string(), "2 of 4 votes are no majority");
        let name = "WebFS".to_owned();
        let blocked = Reason::new("{about} could not be stopped", nodes).about(&name);
        assert_eq!(blocked.to_string(), "WebFS could not be stopped");
    }
}
