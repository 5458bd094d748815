//! Marks what a command prints after a signal, whichever phase the signal has reached.

use super::{invocation, progress};
use crate::cli::say;
use serde_json::Value;
use std::borrow::Cow;
use std::io::Write;
use std::sync::atomic::{AtomicBool, Ordering};

/// Whether anything was written to stdout.
static PRINTED: AtomicBool = AtomicBool::new(false);

const CLOSING_LINE: &str = "Interrupted: the results above may be incomplete.";

/// Records that stdout has a result, or part of one.
pub(super) fn note_printed() {
    PRINTED.store(true, Ordering::Relaxed);
}

/// Text for stdout; a JSON result gets `"interrupted": true` after a signal.
pub(super) fn marked_for_stdout(text: &str) -> Cow<'_, str> {
    match progress::is_signalled() && invocation::format() == Some("json") {
        true => marked_json(text),
        false => text.into(),
    }
}

/// Text for a file of the output folder; JSON is marked as in [`marked_for_stdout`].
pub(super) fn marked_for_file<'t>(name: &str, text: &'t str) -> Cow<'t, str> {
    match progress::is_signalled() && name.ends_with(".json") {
        true => marked_json(text),
        false => text.into(),
    }
}

fn marked_json(text: &str) -> Cow<'_, str> {
    match serde_json::from_str(text) {
        Ok(Value::Object(mut result)) => {
            result.insert("interrupted".to_owned(), true.into());
            format!("{:#}\n", Value::Object(result)).into()
        }
        _ => text.into(),
    }
}

/// Ends the output of an interrupted command with a line that says so: on stdout where people
/// read it, and on stderr where it would break a format such as CSV.
pub(super) fn close() {
    if !PRINTED.load(Ordering::Relaxed) {
        say::always("interrupted");
    } else if matches!(invocation::format(), Some("human" | "md")) {
        // The reader may be gone.
        let _ = writeln!(std::io::stdout(), "\n{CLOSING_LINE}");
    } else {
        say::always(CLOSING_LINE);
    }
}
