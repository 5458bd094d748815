//! Warnings for options that were typed and have no effect.

use crate::cli::Arguments;
use clap::CommandFactory;
use clap::parser::ValueSource;

/// The long names of the options on the command line. Parsed values cannot tell a default from the
/// same value typed.
fn typed() -> Option<Vec<String>> {
    let program = Arguments::command();
    let matches = program.clone().try_get_matches().ok()?;
    let (name, given) = matches.subcommand()?;
    let options = program.find_subcommand(name)?.get_arguments();
    let typed = options
        .filter(|one| given.value_source(one.get_id().as_str()) == Some(ValueSource::CommandLine));
    Some(
        typed
            .filter_map(|one| Some(one.get_long()?.to_owned()))
            .collect(),
    )
}

/// Was this option typed?
pub(crate) fn is_typed(option: &str) -> bool {
    typed().is_some_and(|typed| typed.iter().any(|one| one == option))
}

/// Warns of each of these options that was typed.
pub(crate) fn warn(options: &[&str], why: &str) {
    for option in typed().unwrap_or_default() {
        if options.contains(&option.as_str()) {
            eprintln!("warning: --{option} has no effect: {why}");
        }
    }
}
