//! The program itself, as users start it.

pub use super::paths::folder;
use std::io::Write;
use std::process::{Command, Output, Stdio};

/// The program, ready to be given arguments, in the folder of the repository.
pub fn quorate(arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
    command
        .args(arguments)
        .current_dir(super::paths::repository(""))
        .env_remove("COLUMNS")
        .env_remove("NO_COLOR")
        .env_remove("RAYON_NUM_THREADS")
        .stdin(Stdio::null());
    command
}

/// What a run of the program left behind.
pub struct Ran {
    pub code: Option<i32>,
    pub stdout: String,
    pub stderr: String,
}

impl From<Output> for Ran {
    fn from(output: Output) -> Ran {
        Ran {
            code: output.status.code(),
            stdout: String::from_utf8(output.stdout).expect("UTF-8"),
            stderr: String::from_utf8(output.stderr).expect("UTF-8"),
        }
    }
}

/// An output without its line breaks, and without the frame around a message.
pub fn unwrapped(text: &str) -> String {
    let words = text.split_whitespace().filter(|word| *word != "│");
    Vec::from_iter(words).join(" ")
}

/// Runs the program to its end.
pub fn run(arguments: &[&str]) -> Ran {
    Ran::from(quorate(arguments).output().expect("starts"))
}

/// The same with a text on its standard input.
pub fn with_input(arguments: &[&str], input: &str) -> Ran {
    let mut program = quorate(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("starts");
    let mut pipe = program.stdin.take().expect("a pipe");
    pipe.write_all(input.as_bytes()).expect("is read");
    drop(pipe);
    Ran::from(program.wait_with_output().expect("ends"))
}

/// Runs it and returns stdout; anything but success is a failure of the test.
#[track_caller]
pub fn succeeds(arguments: &[&str]) -> String {
    let ran = run(arguments);
    assert_eq!(ran.code, Some(0), "{arguments:?}: {}", ran.stderr);
    ran.stdout
}
