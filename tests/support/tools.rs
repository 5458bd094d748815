//! External tools that some tests need.

use std::io::Write;

/// Reports a missing tool before its test returns early. Panics if `CI` is set.
#[track_caller]
pub fn missing(tool: &str, install: &str) {
    let message = format!("{tool} is missing ({install})");
    assert!(std::env::var_os("CI").is_none(), "{message}");
    // The test harness would capture `eprintln!`.
    writeln!(std::io::stderr(), "SKIPPED: {message}").expect("written");
}
