//! How results are shown to people: summary or details, language, colour.

use super::next::Next;
use super::options::Format;
use super::{invocation, say};
use crate::api::Assumed;
use anstream::stream::RawStream;
use anstream::{AutoStream, ColorChoice};
use clap::{Arg, ArgAction};
use quorate_analysis::report::document::{Details, Document};
use quorate_analysis::report::text::summary::Summary;
use quorate_core::diagnostic::{Diagnostic, Language, Wording};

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

/// Whether `--details` was given.
pub(super) fn wants_details() -> bool {
    invocation::is_typed("details")
}

/// The chosen language, with options spelled as flags.
pub(super) fn wording() -> Wording {
    let language = invocation::value("lang").and_then(Language::from_code);
    say::FLAGS.in_language(language.unwrap_or_default())
}

pub(super) fn language() -> Language {
    wording().language()
}

/// Whether a stream gets colour: a terminal does, unless `NO_COLOR` is set.
pub(super) fn has_colour(stream: &impl RawStream) -> bool {
    AutoStream::choice(stream) != ColorChoice::Never
}

/// The text for people. Markdown and `--details` give the `details` in full; otherwise it is the summary
/// and the next command. Each ends with what the result assumes.
pub(super) fn text(
    format: Format,
    details: &[&dyn Details],
    assumed: &Assumed,
    summary: impl FnOnce(Wording) -> Summary,
    next: Option<Next>,
) -> String {
    if format == Format::Md || wants_details() {
        return in_full(format, &[details, &[assumed]].concat());
    }
    let next = next.map(|next| next.to_string());
    summary(wording())
        .assuming(assumed)
        .render(next.as_deref(), has_colour(&std::io::stdout()))
}

/// Lays out the sections as Markdown if that is the format, and otherwise for a terminal.
pub(super) fn in_full(format: Format, sections: &[&dyn Details]) -> String {
    let document = sections
        .iter()
        .copied()
        .fold(Document::new(wording()), Document::with);
    if format == Format::Md {
        document.markdown()
    } else {
        document.terminal()
    }
}

/// Says where `--details` or `--lang` does less than the user may expect.
pub(super) fn warn_of_unused_options() {
    if !wants_details() {
        return;
    }
    match invocation::format().filter(|format| *format != "human") {
        Some(format) => {
            let unused = Diagnostic::warning("option-only-for-people").value("name", "details");
            say::diagnostic(&unused.value("format", format));
        }
        None if wording().language() != Language::English && !prints_timeline() => {
            say::diagnostic(&Diagnostic::note("details-in-english"));
        }
        None => {}
    }
}

/// Whether the details are a timeline, which is translated.
fn prints_timeline() -> bool {
    let mut words = invocation::words().into_iter().skip(1);
    let command = words.find(|word| !word.starts_with('-'));
    command.as_deref() == Some("replay")
        || invocation::is_typed("outage")
        || invocation::is_typed("risk")
}
