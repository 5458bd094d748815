//! What bare `quorate` prints, and the list of commands in `quorate --help`, grouped by job.

use clap::{Command, CommandFactory};
use quorate_analysis::report::text::layout::wrapped_to;
use quorate_analysis::report::text::summary::Screen;
use std::fmt::Write;

const GROUPS: [(&str, &[&str]); 8] = [
    (
        "Everyday commands",
        &["compare", "new", "run", "explain", "advise", "lab"],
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
    ("Report and teach", &["report", "exercise"]),
    ("Set up", &["schema", "completions", "man"]),
];

/// A question and the command that answers it.
struct Example {
    question: &'static str,
    command: &'static str,
}

const EXAMPLES: [Example; 3] = [
    Example {
        question: "How many Galera nodes do I need?",
        command: "quorate compare galera",
    },
    Example {
        question: "Which PostgreSQL cluster loses no writes?",
        command: "quorate compare patroni --rpo 0",
    },
    Example {
        question: "Do four servers at 99% give 99.999999%?",
        command: "quorate compare full-copy",
    },
];

/// The columns of a command's name in a list, with its indent.
const NAME_WIDTH: usize = 11;

/// Three examples and the everyday commands.
pub(super) fn first_screen(screen: Screen) -> String {
    let width = usize::from(screen.width);
    let about = "Quorate compares high-availability clusters by downtime, data loss and cost.";
    let mut text = wrapped_to(width, about, 0, 0) + "\n\nExamples:\n";
    for Example { question, command } in EXAMPLES {
        let _ = writeln!(text, "  # {question}\n  {command}");
    }
    let (program, (heading, names)) = (super::Arguments::command(), GROUPS[0]);
    let _ = writeln!(text, "\n{heading}:");
    for name in names {
        let about = wrapped_to(width, &about_of(&program, name), NAME_WIDTH, NAME_WIDTH);
        let _ = writeln!(text, "{:NAME_WIDTH$}{about}", format!("  {name}"));
    }
    text + "\nAll commands: quorate --help\nAll systems:  quorate new --list\n"
}

fn about_of(program: &Command, name: &str) -> String {
    let about = program.find_subcommand(name).and_then(Command::get_about);
    about.expect("a test lists the commands").to_string()
}

/// clap has only one heading for commands, so this returns the program with its commands under the
/// headings of [`GROUPS`].
pub(super) fn grouped(program: Command) -> Command {
    let styles = program.get_styles();
    let (header, literal) = (styles.get_header(), styles.get_literal());
    let mut template = "{about-with-newline}\n{usage-heading} {usage}\n".to_owned();
    for (heading, names) in GROUPS {
        let _ = writeln!(template, "\n{header}{heading}:{header:#}");
        for name in names {
            let about = about_of(&program, name);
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
