//! Messages on stderr: notes unless `-q` is given, progress details with `-v`, and always warnings
//! and errors.

use crate::api::{Diagnostic, Severity};
use quorate_core::diagnostic::Language;
use std::fmt::Display;
use std::io::Write;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU8, Ordering};

pub(crate) use crate::render::FLAGS;

const QUIET: u8 = 0;
const NORMAL: u8 = 1;
const VERBOSE: u8 = 2;

static LEVEL: AtomicU8 = AtomicU8::new(NORMAL);
static LANGUAGE: OnceLock<Language> = OnceLock::new();

/// Sets the verbosity of the process.
pub fn set(quiet: bool, verbose: bool) {
    let level = match (quiet, verbose) {
        (true, _) => QUIET,
        (_, true) => VERBOSE,
        _ => NORMAL,
    };
    LEVEL.store(level, Ordering::Relaxed);
}

/// Sets the language of diagnostics, once in a process.
pub(super) fn set_language(language: Language) {
    LANGUAGE.get_or_init(|| language);
}

/// Whether only results, warnings and errors are printed.
pub fn is_quiet() -> bool {
    LEVEL.load(Ordering::Relaxed) == QUIET
}

pub(super) fn is_verbose() -> bool {
    LEVEL.load(Ordering::Relaxed) == VERBOSE
}

/// Prints a line, also with `-q`.
pub fn always(text: impl Display) {
    unterminated(format_args!("{text}\n"));
}

/// Unlike `eprint!`, this lets the command finish its files if the reader has gone (`2>&1 | head`).
pub fn unterminated(text: impl Display) {
    let _ = write!(std::io::stderr(), "{text}");
}

pub fn warning(text: impl Display) {
    always(format_args!("warning: {text}"));
}

/// Prints a note, unless `-q` is given.
pub fn note(text: &str) {
    if !is_quiet() {
        always(text);
    }
}

/// Prints a progress detail, only with `-v`.
pub fn detail(text: impl FnOnce() -> String) {
    if is_verbose() {
        always(text());
    }
}

/// Prints diagnostics, except those about the input, which are printed when it is read.
pub(super) fn diagnostics_of_result(diagnostics: &[Diagnostic]) {
    let of_result = diagnostics.iter().filter(|note| !note.is_about_input());
    of_result.for_each(diagnostic);
}

/// Prints a diagnostic, after the name of its design if it has one.
pub(super) fn diagnostic(diagnostic: &Diagnostic) {
    let design = diagnostic
        .values
        .get("design")
        .and_then(|name| name.as_str());
    let language = LANGUAGE.get().copied().unwrap_or_default();
    let text = diagnostic.text(FLAGS.in_language(language));
    let text = match design.filter(|_| diagnostic.is_about_input()) {
        Some(design) => format!("{design}: {text}"),
        None => text,
    };
    match diagnostic.severity {
        Severity::Note => note(&format!("note: {text}")),
        _ => warning(text),
    }
}
