//! Start scripts that set a daemon's parameters in a way that its reader does not follow.

use crate::configuration::container::Container;
use crate::configuration::intake::label;
use crate::configuration::source::Source;
use crate::configuration::syntax::statements::{Word, statements};
use crate::configuration::syntax::{shell, tokens};
use crate::data::import;
use std::collections::{BTreeSet, HashMap};
use std::sync::LazyLock;

/// Shorter names of settings are also ordinary words.
const SHORTEST_NAME: usize = 9;

static SETTINGS: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    let names = import::all_settings().flat_map(|setting| setting.names());
    let names = names.filter_map(|name| name.rsplit('/').next()).map(plain);
    names.filter(|name| name.len() >= SHORTEST_NAME).collect()
});

/// The first such script of a container, with the setting.
pub(super) fn unevaluated(container: &Container) -> Option<String> {
    let is_started = |script: &&std::sync::Arc<Source>| {
        let mut words = container.command.iter();
        script.text.len() <= tokens::MAX_BYTES
            && words.any(|word| word.value.ends_with(script.name()))
    };
    container
        .scripts
        .iter()
        .filter(is_started)
        .find_map(|script| {
            let text = plain(&script.text);
            let names = Vec::from_iter(SETTINGS.iter().filter(|name| text.contains(*name)));
            let name = (!names.is_empty()).then(|| affected(container, script, &names))??;
            Some(format!("{} ({name})", label(&script.path)))
        })
}

/// Readers take every branch of a script, and no variable that it exports.
fn affected<'a>(
    container: &Container,
    script: &Source,
    names: &[&'a String],
) -> Option<&'a String> {
    let expanded = Source::new("", "", container.expand(&script.text));
    let lines = statements(&expanded, &shell::DIALECT).0;
    let read = shell::commands(&lines);
    let run = Vec::from_iter(
        shell::reached(&lines, HashMap::new())
            .into_iter()
            .map(|(line, _)| line),
    );
    names.iter().copied().find(|name| {
        let is_exported = |line: &str| {
            line.split("export ").skip(1).any(|rest| {
                let variable = rest.split('=').next().unwrap_or_default();
                // One that an option repeats is compared below.
                let is_passed = || {
                    run.iter()
                        .flatten()
                        .any(|word| word.text.starts_with('-') && plain(&word.text).contains(*name))
                };
                plain(variable).ends_with(*name) && !is_passed()
            })
        };
        let values = values_of(name, &read);
        values.len() > 1 || values != values_of(name, &run) || script.text.lines().any(is_exported)
    })
}

/// The words that set something, each with the next one. Edits of files are followed exactly elsewhere.
fn values_of(name: &str, commands: &[Vec<Word>]) -> BTreeSet<String> {
    let starts = commands.iter().filter(|words| {
        !words
            .iter()
            .any(|word| word.text == "sed" || word.text.starts_with('>'))
    });
    let uses = starts.flat_map(|words| {
        let is_option = move |at: &usize| {
            words[*at].text.starts_with('-') && plain(&words[*at].text).contains(name)
        };
        (0..words.len()).filter(is_option).map(|at| {
            let count = if words[at].text.contains('=') { 1 } else { 2 };
            String::from_iter(
                words[at..]
                    .iter()
                    .take(count)
                    .map(|word| word.text.as_str()),
            )
        })
    });
    uses.collect()
}

fn plain(text: &str) -> String {
    text.to_ascii_lowercase().replace(['-', '.'], "_")
}
