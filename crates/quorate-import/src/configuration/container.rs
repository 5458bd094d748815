//! A container as its daemon sees it, whichever tool starts it.

use super::file::File;
use super::formats::Format;
use super::item::Item;
use super::source::{Place, Source, file_name};
use super::syntax::shell::{self, DIALECT};
use super::syntax::statements::statements;
use super::syntax::variables::Substitution;
use crate::data::import;
use std::sync::Arc;

/// Words of a command line after which the name of a program follows.
const WRAPPERS: [&str; 20] = [
    ";",
    "&&",
    "||",
    "|",
    "(",
    "&",
    "sh",
    "bash",
    "exec",
    "env",
    "then",
    "else",
    "do",
    "if",
    "until",
    "while",
    "!",
    "tini",
    "dumb-init",
    "--",
];

/// One container, after the substitution of variables.
pub(crate) struct Container {
    /// The host that its files belong to. Other containers reach it by this name.
    pub name: String,
    /// Its image, or the base image of its Dockerfile, in lower case; empty if unknown.
    pub image: String,
    /// Where it is defined.
    pub place: Place,
    /// One item for each variable; of two with one name the later counts.
    pub environment: Vec<Item>,
    /// The words of its entrypoint and command as values, with `sh -c "..."` split into words.
    pub command: Vec<Item>,
    /// The recognised files that it mounts or is built with.
    pub files: Vec<File>,
    /// Its other text files, such as entrypoint scripts and SQL.
    pub scripts: Vec<Arc<Source>>,
}

impl Container {
    /// Whether it mounts a file of this format.
    pub(crate) fn has_file(&self, format: &str) -> bool {
        self.files.iter().any(|file| file.format.name == format)
    }

    /// The name of its image without registry, owner and tag.
    pub fn image_name(&self) -> &str {
        let last = file_name(&self.image);
        last.split([':', '@']).next().unwrap_or_default()
    }

    /// A variable, unless it is unset or empty.
    pub fn variable(&self, name: &str) -> Option<&Item> {
        let found = self.environment.iter().rfind(|item| item.key == name);
        found.filter(|item| !item.value.is_empty())
    }

    /// The first of these variables that is set.
    pub fn first_variable(&self, names: &[&str]) -> Option<&Item> {
        names.iter().find_map(|name| self.variable(name))
    }

    /// Settings from a table of their keys, variables and defaults. An empty default sets nothing.
    pub fn settings(&self, table: &[(&str, &str, &str)]) -> Vec<Item> {
        let items = table
            .iter()
            .map(|(key, name, default)| match self.variable(name) {
                Some(item) => Item::at(key, &item.value, &item.place),
                None => Item::at(key, default, &self.place),
            });
        items.filter(|item| !item.value.is_empty()).collect()
    }

    /// Whether its image is named after a program, or its command starts it.
    pub fn runs(&self, program: &str) -> bool {
        words_of(self.image_name())
            .chain(self.programs())
            .any(|word| word == program)
    }

    /// Whether its command, or else its name, shows it to run another system than `daemon`. Images and
    /// variables are often shared by all containers of a project.
    pub fn is_other_than(&self, daemon: &str) -> bool {
        let system = |word: &str| import::system_in(&[word]);
        let mut systems: Vec<&str> = self.programs().filter_map(system).collect();
        if systems.is_empty() {
            systems.extend(
                self.name
                    .rsplit(|c: char| !c.is_alphabetic())
                    .find_map(system),
            );
        }
        !systems.is_empty() && system(daemon).is_some_and(|own| !systems.contains(&own))
    }

    /// Its scripts with the values of its variables.
    pub fn expanded_scripts(&self) -> impl Iterator<Item = Arc<Source>> {
        self.scripts
            .iter()
            .map(|one| Source::new(&one.host, &one.path, self.expand(&one.text)))
    }

    /// The words of each command in its scripts, and then in its own command.
    pub fn commands(&self) -> Vec<Vec<Item>> {
        let own = self
            .command
            .split(|word| [";", "&&", "||", "|"].contains(&word.value.as_str()));
        let scripted = self
            .expanded_scripts()
            .flat_map(|script| commands_in(&script));
        scripted.chain(own.map(<[Item]>::to_vec)).collect()
    }

    /// Gives each word of a script in a literal block the place of its own line.
    pub fn locate_words(&mut self) {
        let mut command = std::mem::take(&mut self.command);
        for words in command.chunk_by_mut(|a, b| a.place.span == b.place.span) {
            let block = words[0].place.clone();
            let Some((_, body)) = block
                .text()
                .strip_prefix('|')
                .and_then(|text| text.split_once('\n'))
            else {
                continue;
            };
            let script = Source::new("", "", self.expand(body));
            let (lines, _) = statements(&script, &DIALECT);
            let written = lines
                .into_iter()
                .flat_map(|line| line.words)
                .filter(|word| word.text != ";");
            for (word, origin) in words
                .iter_mut()
                .filter(|word| word.value != ";")
                .zip(written)
            {
                word.place = block
                    .source
                    .unquoted(block.line() + Place::new(&script, origin.span).line());
            }
        }
        self.command = command;
    }

    /// The value of a variable, for substitution.
    pub fn value(&self, name: &str) -> Option<String> {
        self.variable(name).map(|item| item.value.clone())
    }

    /// A text as a shell in the container would expand it.
    pub fn expand(&self, text: &str) -> String {
        Substitution::new().text(text, &|name| self.value(name))
    }

    /// The programs that its command starts, without their folders.
    pub fn programs(&self) -> impl Iterator<Item = &str> {
        programs_in(self.command.iter().map(|word| word.value.as_str()))
    }

    /// The file that would configure its daemon with these settings.
    pub fn file(&self, format: &'static Format, items: Vec<Item>) -> File {
        File::derived(format, &self.place, items)
    }
}

/// The programs among the words of a command line, without their folders.
pub(crate) fn programs_in<'a>(
    words: impl Iterator<Item = &'a str>,
) -> impl Iterator<Item = &'a str> {
    // The number of words before the next program, if one is due.
    let (mut due, mut is_wrapped) = (Some(0), false);
    words.filter_map(move |word| {
        let name = file_name(word);
        match due {
            _ if WRAPPERS.contains(&name) => (due, is_wrapped) = (Some(0), true),
            _ if ["gosu", "su-exec"].contains(&name) => due = Some(1),
            Some(0) if word.starts_with('-') => due = due.filter(|_| is_wrapped),
            Some(0) if word.contains('=') => {}
            Some(0) => {
                (due, is_wrapped) = (name.contains("entrypoint").then_some(0), false);
                return Some(name);
            }
            _ => due = due.map(|_| 0),
        }
        None
    })
}

/// The runs of letters and digits in a name.
pub(crate) fn words_of(name: &str) -> impl Iterator<Item = &str> {
    name.split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty())
}

/// The words of each line of a shell command.
pub(crate) fn split(text: &str) -> Vec<Vec<String>> {
    let (lines, _) = statements(&Source::new("", "", text.to_owned()), &DIALECT);
    lines
        .into_iter()
        .map(|line| line.words.into_iter().map(|word| word.text).collect())
        .collect()
}

/// The text in a YAML value as a file of its own, with the line numbers of the file around it.
pub(crate) fn embedded(item: &Item) -> Arc<Source> {
    let Place { source, span } = &item.place;
    let is_block = source.text[span.end..]
        .trim_start_matches([':', ' '])
        .starts_with(['|', '>'])
        || item.place.text().starts_with(['|', '>']);
    let padding = "\n".repeat(item.place.line() - usize::from(!is_block));
    Source::new(&source.host, &source.path, padding + &item.value + "\n")
}

/// The words of each command of a script, as values.
pub(crate) fn commands_in(script: &Arc<Source>) -> Vec<Vec<Item>> {
    let lines = shell::of(script).into_iter();
    lines
        .map(|line| {
            line.into_iter()
                .map(|word| Item::new("", &word.text, script, word.span))
                .collect()
        })
        .collect()
}
