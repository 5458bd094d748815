//! The command line of this process, parsed once: its words, the options that were typed, and the
//! record of them that results carry. It is global because the released function of each command takes
//! only a struct of arguments, which cannot gain a field.

use super::{Arguments, common_inputs};
use clap::parser::ValueSource;
use clap::{ArgAction, ArgMatches, CommandFactory, FromArgMatches};
use quorate_analysis::report::files::json::{FILES, Settings, record_revision};
use serde_json::Value;
use std::ffi::OsString;
use std::sync::OnceLock;

/// Options that affect only the presentation and the speed, not the result.
const WITHOUT_EFFECT: [&str; 12] = [
    "details",
    "dpi",
    "figure-height",
    "figure-width",
    "lang",
    "format",
    "junit",
    "markdown",
    "no-progress",
    "out",
    "threads",
    "timelines",
];

static CURRENT: OnceLock<Invocation> = OnceLock::new();

/// The facts about the command line that the parsed arguments lose.
struct Invocation {
    words: Vec<String>,
    /// The command that starts the program, where that is not the running executable.
    launcher: Option<Vec<OsString>>,
    /// The options of the command that were typed, by their long names.
    typed: Settings,
    /// The overrides that flags such as `--nodes` stand for.
    inputs: Vec<(String, String)>,
    /// The value of `--format`, typed or by default.
    format: Option<String>,
}

/// Parses a command line, and remembers it for the rest of the process.
pub(super) fn parse(
    words: Vec<OsString>,
    launcher: Option<Vec<OsString>>,
) -> Result<Arguments, clap::Error> {
    let (arguments, invocation) = read(words)?;
    CURRENT.get_or_init(|| Invocation {
        launcher,
        ..invocation
    });
    Ok(arguments)
}

fn read(words: Vec<OsString>) -> Result<(Arguments, Invocation), clap::Error> {
    let mut program = super::help::grouped(Arguments::command());
    let matches = program.clone().try_get_matches_from(&words)?;
    let arguments =
        Arguments::from_arg_matches(&matches).map_err(|error| error.format(&mut program))?;
    let words = words.iter().map(|word| word.to_string_lossy().into_owned());
    let invocation = Invocation {
        words: words.collect(),
        launcher: None,
        typed: typed_options(&program, &matches).unwrap_or_default(),
        inputs: (matches.subcommand())
            .map(|(_, given)| common_inputs::overrides(given))
            .unwrap_or_default(),
        format: format_of(&matches),
    };
    Ok((arguments, invocation))
}

/// None in a program that parses its own arguments and is not called like `quorate`.
fn current() -> Option<&'static Invocation> {
    if CURRENT.get().is_none() {
        parse(std::env::args_os().collect(), None).ok()?;
    }
    CURRENT.get()
}

/// The program's name and its arguments.
pub(super) fn words() -> Vec<String> {
    current().map(|call| call.words.clone()).unwrap_or_default()
}

/// The command that starts the program again.
pub(super) fn launcher() -> std::io::Result<Vec<OsString>> {
    match current().and_then(|call| call.launcher.clone()) {
        Some(words) => Ok(words),
        None => Ok(vec![std::env::current_exe()?.into()]),
    }
}

/// The value of `--format`, typed or by default.
pub(super) fn format() -> Option<&'static str> {
    current()?.format.as_deref()
}

/// The long names of the options that were typed. Parsed values cannot tell a default from the
/// same value typed.
pub(super) fn typed() -> impl Iterator<Item = &'static str> {
    let names = current().into_iter().flat_map(|call| call.typed.keys());
    names.map(String::as_str).filter(|name| *name != FILES)
}

/// Whether the option with this long name was typed.
pub(super) fn is_typed(option: &str) -> bool {
    typed().any(|name| name == option)
}

/// The value of an option that was typed.
pub(super) fn value(option: &str) -> Option<&'static str> {
    current()?.typed.get(option)?.as_str()
}

/// Replaces the settings of a result by the files and options as they were typed.
pub(super) fn record(settings: &mut Settings) {
    if let Some(invocation) = current() {
        *settings = invocation.settings();
    }
}

impl Invocation {
    /// The files and the typed options on which a result can depend.
    fn settings(&self) -> Settings {
        let mut settings = self.typed.clone();
        settings.retain(|name, _| !WITHOUT_EFFECT.contains(&name.as_str()));
        common_inputs::record(&self.inputs, &mut settings);
        // The value of a variable may be a secret.
        let variables = settings.get_mut("env").and_then(Value::as_array_mut);
        for variable in variables.into_iter().flatten() {
            let name = variable.as_str().and_then(|text| text.split('=').next());
            *variable = format!("{}=VALUE", name.unwrap_or_default()).into();
        }
        record_revision(&mut settings);
        settings
    }
}

fn format_of(matches: &ArgMatches) -> Option<String> {
    let mut given = matches;
    while let Some((_, inner)) = given.subcommand() {
        given = inner;
    }
    let format = given.try_get_raw("format").ok()??.next()?;
    Some(format.to_string_lossy().into_owned())
}

fn typed_options(program: &clap::Command, matches: &ArgMatches) -> Option<Settings> {
    let (name, given) = matches.subcommand()?;
    let mut settings = Settings::new();
    for argument in program.find_subcommand(name)?.get_arguments() {
        let id = argument.get_id().as_str();
        if given.value_source(id) != Some(ValueSource::CommandLine) {
            continue;
        }
        let key = argument.get_long().unwrap_or(FILES);
        let texts = given.get_raw(id).into_iter().flatten();
        let mut texts = texts.map(|text| Value::from(text.to_string_lossy()));
        let value = match argument.get_action() {
            ArgAction::SetTrue => Some(Value::Bool(true)),
            ArgAction::Set if !argument.is_positional() => texts.next(),
            _ => Some(texts.collect()),
        };
        match (settings.get_mut(key), value) {
            // `replay` has a scenario and a script.
            (Some(Value::Array(files)), Some(Value::Array(more))) => files.extend(more),
            (_, Some(value)) => {
                settings.insert(key.to_owned(), value);
            }
            (_, None) => {}
        }
    }
    Some(settings)
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_core::data::revision::LATEST;
    use serde_json::json;

    fn asked(line: &str) -> Option<Value> {
        let (_, invocation) = read(line.split(' ').map(OsString::from).collect()).ok()?;
        Some(Value::Object(invocation.settings()))
    }

    #[test]
    fn every_option_that_was_given_is_a_setting_unless_nothing_depends_on_it() {
        let run = "quorate run a.toml --set nodes=3 --threads 1 --set x.y=2s --out there --seed 7";
        assert_eq!(
            asked(run),
            Some(
                json!({ "files": ["a.toml"], "set": ["nodes=3", "x.y=2s"], "seed": "7", "model-revision": LATEST })
            )
        );
        let explain = "quorate explain a.toml --outage 3 --at-least 1min --all --format json";
        assert_eq!(
            asked(explain),
            Some(
                json!({ "files": ["a.toml"], "outage": "3", "at-least": "1min", "all": true, "model-revision": LATEST })
            )
        );
        let compare = "quorate compare a.toml b.toml --service x,y";
        assert_eq!(
            asked(compare),
            Some(
                json!({ "files": ["a.toml", "b.toml"], "service": ["x", "y"], "model-revision": LATEST })
            )
        );
        assert_eq!(
            asked("quorate replay a.toml f.toml").unwrap()["files"],
            json!(["a.toml", "f.toml"])
        );
        assert_eq!(asked("something else"), None);
    }
}
