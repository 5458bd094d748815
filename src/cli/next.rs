//! The command that a summary suggests, ready to be pasted into a shell.

use super::common_inputs;
use super::invocation::Invocation;
use super::options::ScenarioOptions;
use clap::CommandFactory;
use quorate_analysis::report::command_line::CommandLine;
use quorate_core::scenario::Scenario;
use std::fmt;
use std::path::{Path, PathBuf};

/// A command line of the program. It ends with the `--lang` of the current one.
pub(super) struct Next {
    line: CommandLine,
    repeats_language: bool,
    /// The current command line, whose options can be repeated.
    current: Invocation,
}

impl Next {
    pub fn new(command: &str, current: &Invocation) -> Next {
        Next {
            line: CommandLine::new(command, &[]),
            repeats_language: true,
            current: current.clone(),
        }
    }

    /// The command that was typed, writing to a file `STEM.toml` that does not exist yet.
    pub fn writing(command: &str, stem: &str, current: &Invocation) -> Option<Next> {
        let names = (1..).map(|number| match number {
            1 => format!("{stem}.toml"),
            _ => format!("{stem}-{number}.toml"),
        });
        let free = names.take(100).find(|name| !Path::new(name).exists())?;
        let next = Next::new(command, current).word("-o").word(free);
        Some(next.typed_words(current.words_after(command)))
    }

    /// Adds a positional argument or a flag without a value.
    pub fn word(mut self, word: impl Into<String>) -> Next {
        self.line.words.push(word.into());
        self
    }

    /// Adds words of the current command line, which has any `--lang` among them.
    pub fn typed_words(mut self, words: &[String]) -> Next {
        self.line.words.extend_from_slice(words);
        self.without_language()
    }

    pub fn without_language(mut self) -> Next {
        self.repeats_language = false;
        self
    }

    /// Adds a file or folder. Standard input stays `-`: the user pipes the scenario again.
    pub fn path(self, path: &Path) -> Next {
        match path.to_string_lossy() {
            name if name.starts_with('-') && name != "-" => self.word(format!("./{name}")),
            name => self.word(name),
        }
    }

    /// Adds several files or folders.
    pub fn paths(self, paths: &[PathBuf]) -> Next {
        paths.iter().fold(self, |next, path| next.path(path))
    }

    /// Adds `--name value`.
    pub fn option(mut self, name: &str, value: impl fmt::Display) -> Next {
        self.line.add_option(name, value);
        self
    }

    /// Adds `--name value` for each value of a list or an `Option`.
    pub fn options(mut self, name: &str, values: impl IntoIterator<Item: fmt::Display>) -> Next {
        self.line.add_options(name, values);
        self
    }

    /// Adds a scenario with its profile and overrides, so that the command is about the same design.
    pub fn scenario(self, path: &Path, options: &ScenarioOptions) -> Next {
        let next = self.path(path).options("profile", &options.profile);
        let program = super::Arguments::command();
        let set = common_inputs::as_options(
            &options.set,
            program.find_subcommand(next.line.command()),
            |flag| next.current.is_typed(flag),
        );
        set.into_iter()
            .fold(next, |next, (flag, value)| next.option(flag, value))
    }

    /// Adds `--set` for each of these `PATH=VALUE` that the command reads.
    pub fn overrides(self, set: &[String]) -> Next {
        let command = self.line.command().to_owned();
        let is_read = |setting: &&String| {
            common_inputs::is_read(&command, setting.split('=').next().unwrap_or_default())
        };
        self.options("set", set.iter().filter(is_read))
    }

    /// Drops each `--set` that a later one replaces.
    pub fn without_superseded(mut self, scenario: &Scenario) -> Next {
        let first = scenario.groups.first().map_or("", |group| &group.name);
        let path = |pair: &[String]| match pair[1].split_once('=').filter(|_| pair[0] == "--set") {
            Some(("nodes", _)) if scenario.placement.cluster.is_none() => {
                Some(format!("node.{first}.count"))
            }
            other => other.map(|(path, _)| path.to_owned()),
        };
        let paths = Vec::from_iter(self.line.words.windows(2).map(path));
        for (index, path) in paths.iter().enumerate().rev() {
            if path.is_some() && paths[index + 1..].contains(path) {
                self.line.words.drain(index..index + 2);
            }
        }
        self
    }

    /// Repeats each named single-valued option that the user typed, such as `effort`.
    pub fn keeping(mut self, names: &[&str]) -> Next {
        for name in names {
            let typed = self.current.typed_text(name).map(str::to_owned);
            self = self.options(name, typed);
        }
        self
    }
}

impl fmt::Display for Next {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.line.fmt(f)?;
        match self.current.typed_text("lang") {
            Some(code) if self.repeats_language => write!(f, " --lang {code}"),
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_suggested_command_keeps_scenario_options_and_quotes_the_path() {
        let options = ScenarioOptions {
            profile: Some("cloud-vm".to_owned()),
            set: vec![("nodes".to_owned(), "3".to_owned())],
        };
        let next = Next::new("advise", &Invocation::default())
            .scenario(Path::new("-my $(shop).toml"), &options);
        assert_eq!(
            next.to_string(),
            "quorate advise './-my $(shop).toml' --profile cloud-vm --set nodes=3"
        );
    }
}
