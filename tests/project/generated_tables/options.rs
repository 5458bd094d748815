//! The page of options, from the definitions of the command line.

use super::{Row, check_page, table};
use clap::{Arg, Command, CommandFactory};
use quorate::report::escape::markdown_cell;
use std::collections::{BTreeMap, BTreeSet};

/// A flag with the same help in this many commands is described once.
const SHARED_BY: usize = 5;

fn flag_row(flag: &Arg) -> Option<Row> {
    let mut name = format!("--{}", flag.get_long().filter(|_| !flag.is_hide_set())?);
    let mut help = flag.get_help()?.to_string();
    if flag.get_action().takes_values() {
        name.extend(flag.get_value_names().map(|names| format!(" {}", names[0])));
        let choices = flag
            .get_possible_values()
            .into_iter()
            .filter(|value| !value.is_hide_set());
        let choices: Vec<_> = choices
            .map(|value| format!("`{}`", value.get_name()))
            .collect();
        help.extend((!choices.is_empty()).then(|| format!(" ({})", choices.join(", "))));
        help.extend(
            flag.get_default_values()
                .first()
                .map(|value| format!(" [default: {}]", value.display())),
        );
    }
    Some(Row {
        name: markdown_cell(&format!("`{name}`")),
        meaning: markdown_cell(&help),
    })
}

fn add_flags(prefix: &str, parent: &Command, all: &mut BTreeMap<String, Vec<Row>>) {
    for command in parent.get_subcommands() {
        let name = format!("{prefix}{}", command.get_name());
        add_flags(&format!("{name} "), command, all);
        all.insert(name, command.get_arguments().filter_map(flag_row).collect());
    }
}

#[test]
fn the_page_of_options_is_current() {
    let (program, mut commands) = (quorate::cli::Arguments::command(), BTreeMap::new());
    add_flags("", &program, &mut commands);
    let is_shared =
        |row: &Row| commands.values().filter(|rows| rows.contains(row)).count() >= SHARED_BY;
    let shared = BTreeSet::from_iter(
        commands
            .values()
            .flatten()
            .filter(|row| is_shared(row))
            .cloned(),
    );
    let mut text = format!(
        "# Options · 옵션\n\n\
         `quorate COMMAND --help` prints the same. [Commands](../reference/commands.md) says what each command is for.\n\n\
         ## Options of every command\n{}\n## Options that several commands share\n{}",
        table(
            "option | meaning",
            program.get_arguments().filter_map(flag_row)
        ),
        table("option | meaning", shared),
    );
    for (name, rows) in &commands {
        let (shared, own): (Vec<_>, Vec<_>) = rows.iter().cloned().partition(is_shared);
        text += &format!("\n## {name}\n{}", table("option | meaning", own));
        let names = Vec::from_iter(shared.iter().map(|row| row.name.replace("\\|", "|")));
        if !names.is_empty() {
            text += &format!("\nShared options: {}.\n", names.join(", "));
        } else if rows.is_empty() {
            text += "\nNo options of its own.\n";
        }
    }
    check_page("options", "the definitions in src/cli/", &text);
}

#[test]
fn the_manual_has_a_heading_for_every_command() {
    let page = include_str!("../../../docs/reference/commands.md");
    let headings = Vec::from_iter(page.lines().filter(|line| line.starts_with("##")));
    for command in quorate::cli::Arguments::command().get_subcommands() {
        let name = command.get_name();
        let names_it = |heading: &&str| heading.split([' ', '`', ',']).any(|word| word == name);
        assert!(headings.iter().any(names_it), "{name}");
    }
}
