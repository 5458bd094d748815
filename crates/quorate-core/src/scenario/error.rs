//! What a user can get wrong, and how it is shown: file, line, column, a caret,
//! why, and what to do.

use super::nearest::suggestion;
use crate::diagnostic::Wording;
use miette::{Diagnostic, NamedSource, SourceSpan};
use serde::Serialize;
use std::fmt;
use std::ops::Range;
use std::sync::Arc;

/// A text that values come from: a file, or an option such as an override.
#[derive(Debug, PartialEq, Eq)]
pub struct SourceText {
    /// Path or description, as shown to the user.
    pub name: String,
    /// The whole text.
    pub text: String,
}

impl SourceText {
    /// The argument of an option, after the option's neutral name and a space.
    pub(crate) fn of_option(option: &str, argument: &str) -> Arc<SourceText> {
        Arc::new(SourceText {
            name: COMMAND_LINE.to_owned(),
            text: format!("{option} {argument}"),
        })
    }
}

/// Where a value was written.
#[derive(Clone)]
pub struct Origin {
    /// The text it stands in.
    pub source: Arc<SourceText>,
    /// The bytes that it covers.
    pub span: Range<usize>,
}

// Omits the location: parts of scenarios are compared by their `Debug` text.
impl fmt::Debug for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Origin")
    }
}

/// The source name of values that come from arguments instead of a file.
pub const COMMAND_LINE: &str = "command line";

impl Origin {
    pub(crate) fn new(source: &Arc<SourceText>, span: Range<usize>) -> Origin {
        let source = source.clone();
        Origin { source, span }
    }

    /// Whether the value came from a command-line argument.
    pub fn is_typed(&self) -> bool {
        self.source.name == COMMAND_LINE
    }

    /// The source text of the value.
    pub fn written(&self) -> &str {
        self.source.text.get(self.span.clone()).unwrap_or_default()
    }

    /// `file:line` of the value.
    pub fn line(&self) -> String {
        let line = self.source.text[..self.span.start.min(self.source.text.len())]
            .matches('\n')
            .count();
        format!("{}:{}", self.source.name, line + 1)
    }
}

/// An error in a scenario, a profile, a parameter set or a fault script.
#[derive(Debug, Diagnostic, thiserror::Error)]
#[error("{message}")]
pub struct ScenarioError {
    message: String,
    label: String,
    #[help]
    help: Option<String>,
    /// `help` as data, where it names an option that front ends spell differently.
    advice: Option<crate::diagnostic::Diagnostic>,
    /// The valid values, if there are only a few.
    choices: Vec<String>,
    #[source_code]
    source_code: NamedSource<String>,
    #[label("{label}")]
    span: SourceSpan,
}

/// Where an error is, why, and what to do.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct Place<'a> {
    /// The file, or what stands for it.
    pub file: &'a str,
    /// From 1 on.
    pub line: usize,
    /// In characters, from 1 on.
    pub column: usize,
    /// The whole line.
    pub text: &'a str,
    /// What is wrong there.
    pub label: &'a str,
    /// What to do.
    pub help: Option<&'a str>,
}

impl ScenarioError {
    /// The valid values, if there are only a few; otherwise empty.
    pub fn choices(&self) -> &[String] {
        &self.choices
    }

    /// The location, for programs that render errors themselves.
    pub fn place(&self) -> Place<'_> {
        let text = self.source_code.inner();
        let start = self.span.offset();
        let line_start = text[..start].rfind('\n').map_or(0, |end| end + 1);
        Place {
            file: self.source_code.name(),
            line: text[..start].matches('\n').count() + 1,
            column: text[line_start..start].chars().count() + 1,
            text: text[line_start..].lines().next().unwrap_or_default(),
            label: &self.label,
            help: self.help.as_deref(),
        }
    }

    /// The place, the message and the advice, for a report that cannot show the source.
    #[doc(hidden)]
    pub fn on_one_line(&self, wording: Wording) -> String {
        let at = self.place();
        let location = match at.text.split_once(' ').filter(|_| at.file == COMMAND_LINE) {
            Some((option, argument)) => format!("{} {argument}", wording.option(option, None)),
            None => format!("{}:{}:{}", at.file, at.line, at.column),
        };
        let advice = self.advice.as_ref().map(|advice| advice.text(wording));
        let help = advice.as_deref().or(at.help);
        let help = help.map(|help| format!("; {help}")).unwrap_or_default();
        format!("{location}: {}{help}", self.message).replace('\n', " ")
    }

    /// Sets the list of valid values.
    pub fn with_choices<'a>(
        mut self: Box<Self>,
        choices: impl Iterator<Item = &'a str>,
    ) -> Box<Self> {
        self.choices = choices.map(str::to_owned).collect();
        self
    }

    /// An error at a place: the message says what is wrong, the label why.
    pub fn at(origin: &Origin, message: impl Into<String>, label: impl Into<String>) -> Box<Self> {
        let text = &origin.source.text;
        // At the very end there is nothing to point at: take the last character.
        let start = char_boundary(
            text,
            origin
                .span
                .start
                .min(text.trim_end().len().saturating_sub(1)),
        );
        let end = char_boundary(text, origin.span.end).max(start);
        Box::new(ScenarioError {
            message: shortened(message.into()),
            label: label.into(),
            help: None,
            advice: None,
            choices: Vec::new(),
            source_code: NamedSource::new(&origin.source.name, text.clone()),
            span: (start, end - start).into(),
        })
    }

    /// The error for a name that no `what` has. It suggests one of the `candidates`.
    #[doc(hidden)]
    pub fn no_such(
        origin: &Origin,
        what: &str,
        name: &str,
        label: &str,
        candidates: impl IntoIterator<Item = impl Into<String>>,
    ) -> Box<Self> {
        Self::at(origin, format!("there is no {what} `{name}`"), label)
            .maybe_help(suggestion(name, candidates))
    }

    /// Spells options as `wording` does: in the advice, and where the error is in an argument.
    pub fn worded(mut self: Box<Self>, wording: Wording) -> Box<Self> {
        if let Some(advice) = &self.advice {
            self.help = Some(advice.text(wording));
        }
        let is_option = self.source_code.name() == COMMAND_LINE;
        let split = self.source_code.inner().split_once(' ');
        if let Some((neutral, argument)) = split.filter(|_| is_option) {
            let option = wording.option(neutral, None);
            let start = match self.span.offset().checked_sub(neutral.len()) {
                Some(after_name) => option.len() + after_name,
                None => 0,
            };
            self.span = (start, self.span.len()).into();
            self.source_code = NamedSource::new(COMMAND_LINE, format!("{option} {argument}"));
        }
        self
    }

    /// Replaces the message.
    pub fn saying(mut self: Box<Self>, message: impl Into<String>) -> Box<Self> {
        self.message = shortened(message.into());
        self
    }

    /// Sets the advice.
    pub fn help(mut self: Box<Self>, help: impl Into<String>) -> Box<Self> {
        (self.help, self.advice) = (Some(help.into()), None);
        self
    }

    /// Sets advice that names an option.
    pub(crate) fn advising(self: Box<Self>, advice: crate::diagnostic::Diagnostic) -> Box<Self> {
        let mut error = self.help(advice.to_string());
        error.advice = Some(advice);
        error
    }

    /// The message and the advice, as one diagnostic that another can quote.
    #[doc(hidden)]
    pub fn with_advice(&self) -> Option<crate::diagnostic::Diagnostic> {
        let whole = crate::diagnostic::Diagnostic::error("error-with-advice");
        let whole = whole.value("error", self.message.as_str());
        Some(whole.value("advice", self.advice.as_ref()?))
    }

    /// Appends to the message the point, out of several, at which the error occurs.
    pub fn at_point(mut self: Box<Self>, point: &str) -> Box<Self> {
        self.message = format!("{}, at {point}", self.message);
        self
    }

    /// Sets the advice unless there is some already.
    pub fn or_help(mut self: Box<Self>, help: impl Into<String>) -> Box<Self> {
        self.help.get_or_insert_with(|| help.into());
        self
    }

    /// Sets or clears the advice.
    pub fn maybe_help(mut self: Box<Self>, help: Option<String>) -> Box<Self> {
        (self.help, self.advice) = (help, None);
        self
    }
}

/// The last place at or before `at` where a character begins.
fn char_boundary(text: &str, at: usize) -> usize {
    (0..=at.min(text.len()))
        .rev()
        .find(|i| text.is_char_boundary(*i))
        .unwrap_or(0)
}

/// Messages quote what was written, and that can be a whole file in one string.
fn shortened(mut message: String) -> String {
    const MAX_BYTES: usize = 600;
    if message.len() > MAX_BYTES {
        message.truncate(char_boundary(&message, MAX_BYTES));
        message.push_str(" ...");
    }
    message
}

/// What readers of scenarios return.
pub type Result<T> = std::result::Result<T, Box<ScenarioError>>;
