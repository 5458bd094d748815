//! How results are shown: the format, summary or details, and colour.

use super::interrupted::marked_json;
use super::next::Next;
use super::options::{Format, OutputOptions};
use super::output::{self, Output};
use super::{Failure, Invocation, say, terminal};
use crate::api::Assumed;
use clap::{Arg, ArgAction};
use quorate_analysis::report::document::{Details, Document};
use quorate_analysis::report::text::summary::Summary;
use quorate_core::diagnostic::{Diagnostic, Language, Wording};
use serde::Serialize;
use std::path::Path;

/// `--details` and `--lang`, for `#[command(args = ...)]`. They are not fields, because programs
/// fill in the structs of arguments.
pub(super) fn options() -> [Arg; 2] {
    [
        Arg::new("details")
            .long("details")
            .action(ArgAction::SetTrue)
            .help("Print all tables, confidence intervals and notes instead of the summary"),
        Arg::new("lang")
            .long("lang")
            .value_name("LANG")
            .value_parser(["en", "ko"])
            .help("Language of text, figures and warnings [default: en]"),
    ]
}

/// Prints a result in the chosen format, and saves it in the folder of `--out`.
///
/// A command offers each form of its result. A form is computed only if it is printed or saved.
pub(super) struct Presenter<'a> {
    invocation: &'a Invocation,
    /// None if the result is only saved.
    format: Option<Format>,
    folder: Option<Output>,
    /// The name and text of the files that [`Self::save`] writes.
    json: Option<(&'static str, String)>,
    csv: Option<(&'static str, String)>,
}

impl<'a> Presenter<'a> {
    /// Prepares the folder, so that an unusable one is refused before a long run.
    pub fn new(
        format: impl Into<Option<Format>>,
        out: Option<&Path>,
        invocation: &'a Invocation,
    ) -> Result<Self, Failure> {
        Ok(Presenter {
            invocation,
            format: format.into(),
            folder: Output::requested(out, invocation)?,
            json: None,
            csv: None,
        })
    }

    /// [`Self::new`] for the usual options.
    pub fn of(options: &OutputOptions, invocation: &'a Invocation) -> Result<Self, Failure> {
        Presenter::new(options.format, options.out.as_deref(), invocation)
    }

    /// Offers the result for people; see [`Invocation::text`].
    pub fn text(
        &self,
        details: &[&dyn Details],
        assumed: &Assumed,
        summary: impl FnOnce(Wording) -> Summary,
        next: impl FnOnce() -> Option<Next>,
    ) -> Result<(), Failure> {
        let Some(format @ (Format::Human | Format::Md)) = self.format else {
            return Ok(());
        };
        output::print(
            &self
                .invocation
                .text(format, details, assumed, summary, next()),
        )
    }

    /// Offers the result as JSON, which is saved as `file`.
    pub fn json(&mut self, file: &'static str, result: &impl Serialize) -> Result<(), Failure> {
        self.json = self.offer(Format::Json, file, || marked_json(result))?;
        Ok(())
    }

    /// Offers the main table, which is saved as `file`.
    pub fn csv(&mut self, file: &'static str, csv: impl FnOnce() -> String) -> Result<(), Failure> {
        self.csv = self.offer(Format::Csv, file, csv)?;
        Ok(())
    }

    /// Offers a main table that is not saved.
    pub fn unsaved_csv(&self, csv: impl FnOnce() -> String) -> Result<(), Failure> {
        if self.format == Some(Format::Csv) {
            output::print(&csv())?;
        }
        Ok(())
    }

    /// Prints a form if it has the chosen format, and returns its file if there is a folder.
    fn offer(
        &self,
        format: Format,
        file: &'static str,
        render: impl FnOnce() -> String,
    ) -> Result<Option<(&'static str, String)>, Failure> {
        let is_printed = self.format == Some(format);
        if !is_printed && self.folder.is_none() {
            return Ok(None);
        }
        let text = render();
        if is_printed {
            output::print(&text)?;
        }
        Ok(self.folder.is_some().then_some((file, text)))
    }

    /// With `--out`: writes the JSON and CSV, and returns the folder for further files.
    pub fn save(&self) -> Result<Option<&Output>, Failure> {
        if let Some(folder) = &self.folder {
            for (file, text) in self.json.iter().chain(&self.csv) {
                folder.text(file, text)?;
            }
        }
        Ok(self.folder.as_ref())
    }

    /// The JSON that [`Self::save`] writes.
    pub fn saved_json(&self) -> &str {
        self.json.as_ref().map_or("", |(_, text)| text)
    }
}

impl Invocation {
    /// The text for people. Markdown and `--details` give the `details` in full; otherwise it is the
    /// summary and the next command. Each ends with what the result assumes.
    pub(super) fn text(
        &self,
        format: Format,
        details: &[&dyn Details],
        assumed: &Assumed,
        summary: impl FnOnce(Wording) -> Summary,
        next: Option<Next>,
    ) -> String {
        if format == Format::Md || self.wants_details {
            return self.in_full(format, &[details, &[assumed]].concat());
        }
        let next = next.map(|next| next.to_string());
        self.completed(summary(self.wording()), assumed)
            .render(next.as_deref(), terminal::stdout())
    }

    /// A summary with the inputs as they were read, and with what the result assumes.
    pub(super) fn completed(&self, summary: Summary, assumed: &Assumed) -> Summary {
        summary.with_inputs(self.inputs_as_read()).assuming(assumed)
    }

    /// Lays out the sections as Markdown if that is the format, and otherwise for a terminal.
    pub(super) fn in_full(&self, format: Format, sections: &[&dyn Details]) -> String {
        let document = Document::of_all(sections, self.wording());
        if format == Format::Md {
            document.markdown()
        } else {
            document.terminal_at(terminal::stdout().width)
        }
    }

    /// Says where `--details` or `--lang` does less than the user may expect. Of all details, only a
    /// timeline is translated.
    pub(super) fn warn_of_unused_details(&self, prints_timeline: bool) {
        if !self.wants_details {
            return;
        }
        match self.format.as_deref().filter(|format| *format != "human") {
            Some(format) => {
                let unused = Diagnostic::warning("option-only-for-people").value("name", "details");
                say::diagnostic(&unused.value("format", format));
            }
            None if self.language != Language::English && !prints_timeline => {
                say::diagnostic(&Diagnostic::note("details-in-english"));
            }
            None => {}
        }
    }
}
