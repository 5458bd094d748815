//! Shell completions, manual pages, and a schema for editors.

use super::{Arguments, Ending, Outcome, output, say};
use crate::render::schema;
use clap::{Args, CommandFactory};
use clap_complete::Shell;
use quorate_analysis::report::files::json;
use std::path::PathBuf;

/// Arguments of `quorate completions`.
#[derive(Clone, Debug, Args)]
pub struct CompletionsArguments {
    /// The shell, e.g. bash: quorate completions bash > ~/.local/share/bash-completion/completions/quorate
    #[arg(value_name = "SHELL")]
    shell: Shell,
}

/// Arguments of `quorate man`.
#[derive(Clone, Debug, Args)]
pub struct ManArguments {
    /// Target folder, e.g. ~/.local/share/man/man1; created if it does not exist
    #[arg(value_name = "DIR")]
    folder: PathBuf,
}

/// Prints the script of one shell.
pub fn completions(arguments: &CompletionsArguments) -> Outcome {
    let mut script = Vec::new();
    clap_complete::generate(
        arguments.shell,
        &mut Arguments::command(),
        "quorate",
        &mut script,
    );
    output::print(&String::from_utf8_lossy(&script))?;
    Ok(Ending::Ok)
}

/// Writes `quorate.1` and a page for each command.
pub fn man(arguments: &ManArguments) -> Outcome {
    let folder = &arguments.folder;
    let failed = |error: std::io::Error| format!("cannot write {}: {error}", folder.display());
    std::fs::create_dir_all(folder).map_err(failed)?;
    clap_mangen::generate_to(Arguments::command(), folder).map_err(failed)?;
    say::note(&format!(
        "Wrote the manual pages to {}; start with: man quorate",
        folder.display()
    ));
    Ok(Ending::Ok)
}

/// Prints the schema of scenario files.
pub fn schema() -> Outcome {
    output::print(&json::indented(&schema::schema()?))?;
    Ok(Ending::Ok)
}
