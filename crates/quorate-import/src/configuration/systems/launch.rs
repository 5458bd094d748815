//! How a container or a script starts a program: its options and variables as settings.

use crate::configuration::container::{Container, commands_in};
use crate::configuration::formats::Format;
use crate::configuration::item::Item;
use crate::configuration::site::File;
use crate::configuration::source::{Source, file_name};
use crate::configuration::syntax::variables::Substitution;
use std::collections::HashMap;
use std::sync::Arc;

/// The commands of a script that mentions one of some programs, with the words as values.
pub fn script_commands(script: &Arc<Source>, programs: &[&str]) -> Vec<Vec<Item>> {
    if !programs.iter().any(|program| script.text.contains(program)) {
        return Vec::new();
    }
    commands_in(script)
}

/// The commands of a container and of the scripts that they name.
pub fn commands(container: &Container, programs: &[&str]) -> Vec<Vec<Item>> {
    let own = container
        .command
        .split_inclusive(|word| word.value.ends_with([';', '&', '|']));
    let mut all: Vec<Vec<Item>> = own.map(<[Item]>::to_vec).collect();
    for script in &container.scripts {
        if container
            .command
            .iter()
            .any(|word| word.value.trim_end_matches(';').ends_with(script.name()))
        {
            all.extend(script_commands(script, programs));
        }
    }
    let mut substitution = Substitution::new();
    for word in all.iter_mut().flatten() {
        word.value = substitution.text(word.value.trim_end_matches(';'), &|name| {
            Some(container.variable(name)?.value.clone())
        });
    }
    all
}

/// Whether a word is one of some programs.
pub fn is_program(word: &Item, programs: &[&str]) -> bool {
    programs.contains(
        &word
            .value
            .rsplit('/')
            .next()
            .unwrap_or_default()
            .trim_end_matches(".sh")
            .trim_end_matches(".exe"),
    )
}

/// The options of the daemon, if the container starts it. `is_default` says that its image does so
/// unless it is given another command.
pub fn daemon_options(
    container: &Container,
    programs: &[&str],
    is_default: bool,
) -> Option<Vec<Item>> {
    let all = commands(container, programs);
    let starts = all.iter().filter_map(|words| {
        let index = words.iter().position(|word| is_program(word, programs))?;
        // The name may also be that of a host or a user, or part of a message.
        let others = [
            "echo", "--host", "-h", "chown", "pgrep", "pkill", "grep", "ping",
        ];
        let is_argument = words[index.saturating_sub(3)..index]
            .iter()
            .any(|word| is_program(word, &others));
        let has_options = words
            .get(index + 1)
            .is_some_and(|word| word.value.starts_with('-'));
        let is_host = index > 0 && words[index - 1].value == "--host";
        (!is_host && (has_options || !is_argument)).then(|| options(&words[index + 1..]))
    });
    let keeps_default = || {
        let is_wrapper = |word: &Item| {
            word.value.ends_with("docker-entrypoint.sh")
                || word.value.starts_with("/opt/bitnami/scripts/")
        };
        container
            .command
            .first()
            .is_none_or(|word| word.value.starts_with('-'))
            || all.iter().flatten().any(is_wrapper)
    };
    starts
        .max_by_key(Vec::len)
        .or_else(|| (is_default && keeps_default()).then(|| options(&container.command)))
}

/// `-key=value` and `-key value`, with one dash or two. A switch has the value `true`.
pub fn options(words: &[Item]) -> Vec<Item> {
    let option = |(index, word): (usize, &Item)| {
        let text = word.value.strip_prefix('-')?.trim_start_matches('-');
        let next = words
            .get(index + 1)
            .filter(|next| !next.value.is_empty() && !next.value.starts_with(['-', '&', '|', '>']));
        let (key, value) = text
            .split_once(['=', ' '])
            .unwrap_or((text, next.map_or("true", |next| &next.value)));
        Some(Item::at(key, value.trim_matches(['"', '\'']), &word.place))
    };
    words.iter().enumerate().filter_map(option).collect()
}

/// The settings that variables give, from pairs of a variable and its setting.
pub fn variables(container: &Container, names: &[(&str, &str)]) -> Vec<Item> {
    let setting = |(name, key): &(&str, &str)| {
        let variable = container.variable(name)?;
        Some(Item::at(
            key,
            variable.value.trim().trim_matches(['"', '\'']),
            &variable.place,
        ))
    };
    names.iter().filter_map(setting).collect()
}

/// The file of a daemon in a container. Its `image` tells it from the file of a host.
pub fn daemon_file(container: &Container, format: &'static Format, mut items: Vec<Item>) -> File {
    items.push(Item::at(
        "image",
        file_name(&container.image),
        &container.place,
    ));
    container.file(format, items)
}

/// The file for what a script sets up, if it sets up anything.
pub fn setup_file(format: &'static Format, items: Vec<Item>) -> Vec<File> {
    let place = items.first().map(|item| item.place.clone());
    Vec::from_iter(place.map(|place| File::derived(format, &place, items)))
}

/// Fills in the variables that a shell script or JavaScript assigns, in items that were read from its text.
pub fn fill_assigned(items: &mut [Item], script: &str) {
    let assignments = script.lines().filter_map(|line| {
        let (name, value) = line.trim().split_once('=')?;
        Some(match name.split_once(' ') {
            Some(("export" | "var" | "let" | "const", name)) => (name.trim(), value.trim()),
            _ => (name, value),
        })
    });
    let values: HashMap<&str, &str> = assignments.collect();
    let lookup = |name: &str| {
        let value = values
            .get(name)
            .filter(|value| !value.contains([' ', '`', '(']))?;
        Some(value.trim_matches(['"', '\'', ';']).to_owned())
    };
    Substitution::new().items(items, &lookup);
}
