//! A labelled line of a summary.

use quorate_core::diagnostic::{Diagnostic, message};

/// The columns and lines of a small terminal.
pub(super) const SMALL_WIDTH: u16 = 80;
pub(super) const SMALL_HEIGHT: usize = 24;
/// The columns of a label, with its colon and a space.
pub(super) const LABEL_WIDTH: usize = 9;
/// The columns that a fact has for one line in a small terminal.
pub(super) const FACT_WIDTH: usize = SMALL_WIDTH as usize - LABEL_WIDTH;

/// What a fact is about. It gives the label, and facts are shown in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topic {
    /// A reason for the verdict.
    Why,
    /// The main cause of downtime or of failed requests.
    Cause,
    /// How the chosen design differs from the one that the user has.
    Change,
    /// What users see when a server or a site is lost.
    Outage,
    Load,
    /// What data can be lost.
    Data,
    Improve,
    /// How far the uncertain inputs leave the result open.
    Range,
    Note,
    /// A reason to distrust the answer.
    Caution,
    /// The inputs as they were read.
    Inputs,
    Assumed,
    /// A condition under which the verdict would be wrong.
    Revisit,
    /// That a search has found no such condition.
    Checked,
    /// The command to run next.
    Next,
}

impl Topic {
    pub fn label(self) -> Diagnostic {
        match self {
            Topic::Why => message("topic-why"),
            Topic::Cause => message("topic-cause"),
            Topic::Change => message("topic-change"),
            Topic::Outage => message("topic-outage"),
            Topic::Load => message("topic-load"),
            Topic::Data => message("topic-data"),
            Topic::Improve => message("topic-improve"),
            Topic::Range => message("topic-range"),
            Topic::Note => message("topic-note"),
            Topic::Caution => message("topic-caution"),
            Topic::Inputs => message("topic-inputs"),
            Topic::Assumed => message("topic-assumed"),
            Topic::Revisit => message("topic-revisit"),
            Topic::Checked => message("topic-checked"),
            Topic::Next => message("topic-next"),
        }
    }

    /// A fact that every summary shows.
    pub fn always(self, sentence: Diagnostic) -> Fact {
        self.with(Shown::Always, sentence)
    }

    pub fn if_room(self, sentence: Diagnostic) -> Fact {
        self.with(Shown::IfRoom, sentence)
    }

    pub fn with(self, shown: Shown, sentence: Diagnostic) -> Fact {
        Fact {
            topic: self,
            shown,
            sentence,
        }
    }
}

/// Where a fact is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shown {
    Always,
    /// In a summary only while that fits a small terminal. Earlier facts get the room first.
    IfRoom,
    /// Only in the details and in JSON.
    InDetails,
}

impl Shown {
    pub fn always_if(is_needed: bool, otherwise: Shown) -> Shown {
        if is_needed { Shown::Always } else { otherwise }
    }
}

/// One sentence below the table.
#[derive(Clone, Debug)]
pub struct Fact {
    pub topic: Topic,
    pub shown: Shown,
    pub sentence: Diagnostic,
}

/// A sentence with the value `risk`, but without the code of its audit rule, which the details have.
pub(super) fn without_rule_code(mut sentence: Diagnostic) -> Diagnostic {
    if let Some(risk) = sentence.values.get_mut("risk")
        && risk["code"] == "data-risk"
    {
        *risk = risk["values"]["text"].take();
    }
    sentence
}
