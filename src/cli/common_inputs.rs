//! `--nodes`, `--mtbf` and the other flags that stand for an input of the question.

use clap::{Arg, ArgMatches, Command};
use quorate_analysis::report::files::json::Settings;
use quorate_core::scenario::overrides::WITNESS;
use quorate_core::scenario::question::{FAILOVER, Input, LOST, NODES, SERVER_COST};
use quorate_core::scenario::size::Size;
use quorate_core::scenario::study::axis::DOWNTIME_COST;
use serde_json::Value;

pub(super) struct Flag {
    /// The id of the argument: the override's path and `=`, which no field of a command can have.
    pub id: &'static str,
    pub name: &'static str,
    value: &'static str,
    help: &'static str,
    /// The commands that read it. Empty for all.
    only_for: &'static [&'static str],
}

impl Flag {
    pub fn path(&self) -> &'static str {
        self.id.trim_end_matches('=')
    }

    pub fn input(&self) -> &'static Input {
        Input::named(self.path()).expect("each flag is an input")
    }

    fn of(path: &str) -> Option<&'static Flag> {
        FLAGS.iter().find(|flag| flag.path() == path)
    }
}

pub(super) const FLAGS: [Flag; 14] = [
    Flag {
        id: "mtbf=",
        name: "mtbf",
        value: "TIME",
        help: "Mean time between failures of each server, e.g. 2y",
        only_for: &[],
    },
    Flag {
        id: "mttr=",
        name: "mttr",
        value: "TIME",
        help: "Mean time to repair a server, e.g. 8h",
        only_for: &[],
    },
    Flag {
        id: "nodes=",
        name: "nodes",
        value: "SIZE",
        help: "Number of nodes, e.g. 3 or 2+witness",
        only_for: &[],
    },
    Flag {
        id: "sites=",
        name: "sites",
        value: "N",
        help: "Number of sites to spread the nodes over",
        only_for: &[],
    },
    Flag {
        id: "data_size=",
        name: "data-size",
        value: "SIZE",
        help: "Amount of data that a full copy transfers, e.g. 200GB",
        only_for: &[],
    },
    Flag {
        id: "write_rate=",
        name: "write-rate",
        value: "RATE",
        help: "Bytes written to the replication log, e.g. 1MB/s",
        only_for: &[],
    },
    Flag {
        id: "target=",
        name: "target",
        value: "SHARE",
        help: "Availability target, e.g. 99.99%",
        only_for: &[],
    },
    Flag {
        id: "rpo=",
        name: "rpo",
        value: "TIME",
        help: "How much of the latest writes may be lost, e.g. 0 or 5s",
        only_for: &[],
    },
    Flag {
        id: "peak=",
        name: "peak",
        value: "RATE",
        help: "Requests in the busiest hour, e.g. 2000/s",
        only_for: &[],
    },
    Flag {
        id: "per_server=",
        name: "per-server",
        value: "RATE",
        help: "Requests that one server handles at most, e.g. 1500/s",
        only_for: &[],
    },
    Flag {
        id: "downtime_cost=",
        name: "downtime-cost",
        value: "AMOUNT/TIME",
        help: "What downtime costs, e.g. 10/h,100k/h; more prices take no more simulation",
        only_for: &["sweep"],
    },
    Flag {
        id: "server_cost=",
        name: "server-cost",
        value: "AMOUNT/TIME",
        help: "What a server costs, e.g. 300/month; the example price of downtime keeps its ratio to it",
        only_for: &["compare", "sweep", "plan", "advise"],
    },
    Flag {
        id: "failover=",
        name: "failover",
        value: "TIME",
        help: "Limit on failovers: a time such as 30s for the 99th percentile of the automatic ones, or \"95% under 30s\" for all",
        only_for: &["compare", "sweep"],
    },
    Flag {
        id: "lost=",
        name: "lost",
        value: "K",
        help: "Servers that may be lost at once, or zone or region; a demand must be carried after that [default with a demand: 1]",
        only_for: &["compare", "sweep"],
    },
];

/// The inputs that a command takes, as part of a design, but that cannot change its result.
const IGNORED: [(&str, &[&str]); 9] = [
    ("run", &["target"]),
    ("explain", &["target", "rpo"]),
    ("slo", &["rpo"]),
    ("verify", &["target", "rpo"]),
    (
        "explore",
        &["mtbf", "mttr", "target", "rpo", "peak", "per_server"],
    ),
    ("replay", &["mtbf", "mttr", "target", "rpo"]),
    (
        "load",
        &["mtbf", "mttr", "data_size", "write_rate", "target", "rpo"],
    ),
    (
        "capacity",
        &["mtbf", "mttr", "data_size", "write_rate", "target", "rpo"],
    ),
    // The record gives the failures and the repairs.
    (
        "backtest",
        &["mtbf", "mttr", "target", "rpo", "peak", "per_server"],
    ),
];

/// Whether an override of this path can change the result of a command.
pub(super) fn is_read(command: &str, path: &str) -> bool {
    let readers: &[&str] = match path {
        DOWNTIME_COST => &["compare", "sweep", "plan", "advise", "check"],
        SERVER_COST => &["compare", "sweep", "plan", "advise", "capacity", "check"],
        FAILOVER | LOST => &["compare", "sweep", "plan", "check"],
        _ => {
            return !IGNORED
                .iter()
                .any(|(name, paths)| *name == command && paths.contains(&path));
        }
    };
    readers.contains(&command)
}

const HEADING: &str = "Common inputs (compare, load and sweep take lists)";

/// Adds the flags to a command that takes overrides, except those that it has with a meaning of its own.
pub(super) fn add(command: Command) -> Command {
    let has = |name| {
        command
            .get_arguments()
            .any(|argument| argument.get_long() == Some(name))
    };
    let wanted = FLAGS
        .iter()
        .filter(|flag| has("set") && has("profile") && !has(flag.name))
        .filter(|flag| flag.only_for.is_empty() || flag.only_for.contains(&command.get_name()));
    let arguments = Vec::from_iter(wanted.map(|flag| {
        let input = flag.input();
        Arg::new(flag.id)
            .long(flag.name)
            .value_name(flag.value)
            .help(flag.help)
            .help_heading(HEADING)
            .value_parser(move |text: &str| input.read_all(text).map(|values| values.join(",")))
    }));
    if arguments.is_empty() {
        return command;
    }
    // clap lists options without a heading first, and other headings in the order in which they appear.
    let others = Vec::from_iter(
        command
            .get_arguments()
            .filter(|one| !one.is_positional())
            .cloned(),
    );
    let below = |command: Command, other: &Arg| {
        // This also moves the option to the end.
        command.mut_arg(other.get_id(), |option| match option.get_help_heading() {
            Some(_) => option,
            None => option.help_heading("Other options"),
        })
    };
    others.iter().fold(command.args(arguments), below)
}

/// The overrides of the flags that were given.
pub(super) fn overrides(matches: &ArgMatches) -> Vec<(String, String)> {
    let mut all = Vec::new();
    for flag in &FLAGS {
        if let Ok(Some(value)) = matches.try_get_one::<String>(flag.id) {
            // Unlike the override `nodes`, a size says whether there is a witness.
            if flag.path() == NODES {
                all.push((WITNESS.to_owned(), false.to_string()));
            }
            all.push((flag.path().to_owned(), value.clone()));
        }
    }
    all
}

/// The inverse of [`overrides`]: the options of `command` that give `set`. Sizes and values that
/// were typed as a flag become flags; the others become `--set`. What the command does not read is left out.
pub(super) fn as_options(
    set: &[(String, String)],
    command: Option<&Command>,
    is_typed: impl Fn(&str) -> bool,
) -> Vec<(&'static str, String)> {
    let arguments = || command.into_iter().flat_map(Command::get_arguments);
    let flag = |path: &str| {
        let flag = Flag::of(path)?;
        // A command's own flag for a price or a goal takes the same values.
        let is_same = |argument: &Arg| {
            argument.get_id() == flag.id
                || !flag.only_for.is_empty() && argument.get_long() == Some(flag.name)
        };
        arguments().any(is_same).then_some(flag.name)
    };
    let name = command.map_or("", Command::get_name);
    let read = set.iter().filter(|(path, _)| is_read(name, path));
    let (mut set, mut options) = (read.peekable(), Vec::new());
    while let Some((path, value)) = set.next() {
        let removes_witness = path == WITNESS && value == "false";
        let size = set.next_if(|(then, _)| removes_witness && flag(then) == Some(NODES));
        let adds_witness = |(then, size): &&(String, String)| {
            then == NODES && Size::parse(size).is_some_and(|size| size.has_witness)
        };
        if size.is_none() && removes_witness && set.peek().is_some_and(adds_witness) {
            continue;
        }
        options.push(match (size, flag(path)) {
            (Some((_, size)), _) => (NODES, size.clone()),
            (None, Some(flag)) if flag != NODES && is_typed(flag) => (flag, value.clone()),
            _ => ("set", format!("{path}={value}")),
        });
    }
    options
}

/// Replaces the flags by their `overrides`, which apply before `--set`. Reports and the API know only those.
pub(super) fn record(overrides: &[(String, String)], settings: &mut Settings) {
    for (path, value) in overrides.iter().rev() {
        settings.retain(|name, _| Flag::of(path).is_none_or(|flag| flag.name != name));
        if let Value::Array(set) = settings.entry("set").or_insert(Value::Array(Vec::new())) {
            set.insert(0, format!("{path}={value}").into());
        }
    }
}

/// The parser of a flag that takes a single value of the input `path`.
pub(super) fn one_of(path: &str) -> impl Fn(&str) -> Result<String, String> + Clone + use<> {
    let input = Input::named(path).expect("a common input");
    move |text| input.read_one(text).map_err(|why| why.to_string())
}

pub(super) fn parse_size(text: &str) -> Result<Size, String> {
    let size = one_of(NODES)(text)?;
    Size::parse(&size).ok_or_else(|| "write one size, e.g. 3 or 2+witness".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_input_has_a_flag() {
        let paths = Vec::from_iter(FLAGS.iter().map(Flag::path));
        assert_eq!(
            paths,
            Vec::from_iter(
                quorate_core::scenario::question::INPUTS
                    .iter()
                    .map(|input| input.path)
            )
        );
    }
}
