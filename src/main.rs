//! The `quorate` program. `cli` parses the command line, calls `api` and prints the result;
//! `docs/contributing/architecture.md` follows a question through the layers.

mod glibc;

use std::process::ExitCode;

fn main() -> ExitCode {
    ExitCode::from(quorate::cli::main(std::env::args_os().collect(), None))
}
