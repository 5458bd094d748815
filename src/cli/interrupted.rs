//! Marks what a command prints after a signal, whichever phase the signal has reached.

use super::{Invocation, progress, say};
use quorate_analysis::report::files::json;
use serde::Serialize;
use std::io::Write;
use std::sync::atomic::{AtomicBool, Ordering};

/// Whether anything was written to stdout.
static PRINTED: AtomicBool = AtomicBool::new(false);

const CLOSING_LINE: &str = "Interrupted: the results above may be incomplete.";

/// Records that stdout has a result, or part of one.
pub(super) fn note_printed() {
    PRINTED.store(true, Ordering::Relaxed);
}

/// A result as a JSON object, with `"interrupted": true` after a signal.
pub(super) fn marked_json(result: &impl Serialize) -> String {
    #[derive(Serialize)]
    struct Marked<'a, T> {
        #[serde(flatten)]
        result: &'a T,
        /// Outranks the result's key of this name, which knows only of signals during the simulation.
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        interrupted: bool,
    }
    let interrupted = progress::is_signalled();
    json::indented(&Marked {
        result,
        interrupted,
    })
}

/// Ends the output of an interrupted command with a line that says so: on stdout where people
/// read it, and on stderr where it would break a format such as CSV.
pub(super) fn close(invocation: &Invocation) {
    if !PRINTED.load(Ordering::Relaxed) {
        say::always("interrupted");
    } else if matches!(
        invocation.format.as_deref(),
        Some("human" | "md" | "markdown")
    ) {
        // The reader may be gone.
        let _ = writeln!(std::io::stdout(), "\n{CLOSING_LINE}");
    } else {
        say::always(CLOSING_LINE);
    }
}
