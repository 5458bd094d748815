//! The list of commands in `quorate --help`, grouped by job. clap has only one heading for them.

use clap::Command;
use std::fmt::Write;

const GROUPS: [(&str, &[&str]); 8] = [
    (
        "Everyday commands",
        &["new", "run", "compare", "explain", "advise", "report"],
    ),
    (
        "Describe a cluster",
        &["import", "fit", "check", "protocols"],
    ),
    ("Find weaknesses", &["audit", "explore", "replay", "load"]),
    (
        "Plan for a target",
        &["plan", "solve-for", "slo", "capacity"],
    ),
    (
        "Check a claim or a result",
        &["claims", "gate", "backtest", "verify"],
    ),
    ("Run batches", &["sweep", "study", "merge", "reproduce"]),
    ("Teach and learn", &["lab", "exercise"]),
    ("Set up", &["schema", "completions", "man"]),
];

/// The program with its commands under the headings of [`GROUPS`].
pub(super) fn grouped(program: Command) -> Command {
    let styles = program.get_styles();
    let (header, literal) = (styles.get_header(), styles.get_literal());
    let mut template = "{about-with-newline}\n{usage-heading} {usage}\n".to_owned();
    for (heading, names) in GROUPS {
        let _ = writeln!(template, "\n{header}{heading}:{header:#}");
        for name in names {
            let about = program.find_subcommand(name).and_then(Command::get_about);
            let about = about.expect("a test lists the commands");
            let _ = writeln!(template, "  {literal}{name:12}{literal:#} {about}");
        }
    }
    let _ = write!(
        template,
        "\nFor the options of a command: quorate help COMMAND\n\n\
         {header}Options:{header:#}\n{{options}}{{after-help}}"
    );
    program.help_template(template)
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::CommandFactory;

    #[test]
    fn every_command_is_in_one_group() {
        let program = crate::cli::Arguments::command();
        let mut commands: Vec<_> = program.get_subcommands().map(Command::get_name).collect();
        let mut grouped = GROUPS.map(|(_, names)| names).concat();
        commands.sort_unstable();
        grouped.sort_unstable();
        assert_eq!(grouped, commands);
    }
}
