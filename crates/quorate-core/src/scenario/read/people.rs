//! `[operator.NAME]`: people who notice and act.

use super::ReadContext;
use super::names::{NodeNames, named_tables};
use super::services::{changing_condition, last_origin};
use crate::scenario::coverage::CoverageSpec;
use crate::scenario::error::{Result, ScenarioError};
use crate::scenario::nearest::suggestion;
use crate::scenario::reader::{self, Reader};
use crate::scenario::{Notice, OperatorSpec, ProcessSpec, ProtocolSpec, Target, delay};

/// Protocols, coverages, signals and operators are automata, of which a model has at most
/// 128; the world needs some of them.
const MAX_PARTS: usize = 120;

/// What operators can act upon.
type Targets<'a> = (&'a [ProtocolSpec], &'a [CoverageSpec], &'a [ProcessSpec]);

/// Reads all `[operator.NAME]` tables.
pub fn operators(
    reader: &Reader<'_>,
    resolver: &NodeNames<'_>,
    targets: Targets<'_>,
    context: &ReadContext<'_>,
) -> Result<Vec<OperatorSpec>> {
    let mut operators: Vec<OperatorSpec> = Vec::new();
    for (name, _, item) in named_tables(reader, "operator")? {
        let table = Reader::new(item, "an operator")?;
        let when = table.required("when")?;
        let target = target(&table, targets)?;
        let action = table.required("action")?;
        if matches!(target, Target::Process(_)) {
            reader::word(action, &[("start", ()), ("restart", ())])?;
        }
        operators.push(OperatorSpec {
            name: name.to_owned(),
            when: changing_condition(when, resolver)?,
            when_origin: when.origin.clone(),
            notices: notice(&table, context)?,
            acts: delay::distribution(table.required("acts")?, context.files)?,
            target,
            action: reader::text(action)?.to_owned(),
            action_origin: action.origin.clone(),
        });
        table.finish()?;
    }
    Ok(operators)
}

fn notice(table: &Reader<'_>, context: &ReadContext<'_>) -> Result<Notice> {
    match (table.item("notices"), table.item("looks")) {
        (_, None) => {
            let notices = table.required("notices")?;
            delay::distribution(notices, context.files).map(Notice::After)
        }
        (None, Some(item)) => delay::interval(item, context.files).map(Notice::Looking),
        (Some(_), Some(item)) => Err(item.error("an operator takes `notices` (detection time) or `looks` (inspection interval), not both",
            "remove one of the two",
        )),
    }
}

fn target(table: &Reader<'_>, (protocols, coverages, processes): Targets<'_>) -> Result<Target> {
    let Some(item) = table.item("process") else {
        return protocol(table, protocols, coverages).map(Target::Protocol);
    };
    let name = reader::text(item)?;
    if let Some(other) = table.item("protocol") {
        let message = "an operator acts on a `process` or on a `protocol`, not both";
        return Err(other.error(message, "remove one of the two"));
    }
    if processes.iter().any(|spec| spec.name == name) {
        return Ok(Target::Process(name.to_owned()));
    }
    let names = processes.iter().map(|spec| spec.name.as_str());
    Err(ScenarioError::no_such(
        &item.origin,
        "process",
        name,
        "unknown process",
        names,
    ))
}

fn protocol(
    table: &Reader<'_>,
    protocols: &[ProtocolSpec],
    coverages: &[CoverageSpec],
) -> Result<String> {
    let item = table.required("protocol")?;
    let name = reader::text(item)?;
    let protocols = protocols.iter().map(|spec| spec.name.as_str());
    let names: Vec<&str> = protocols
        .chain(coverages.iter().map(|spec| spec.name.as_str()))
        .collect();
    if names.contains(&name) {
        return Ok(name.to_owned());
    }
    let help = suggestion(name, names)
        .unwrap_or_else(|| format!("an operator acts on a protocol: add [protocol.{name}]"));
    Err(item
        .error(format!("there is no protocol `{name}` here"), "unknown")
        .help(help))
}

/// Refuses a scenario with more moving parts than a model can have.
pub fn check_number_of_parts(reader: &Reader<'_>, total: usize) -> Result<()> {
    if total <= MAX_PARTS {
        return Ok(());
    }
    let origin = [
        "operator",
        "human_error",
        "signals",
        "coverage",
        "maintenance",
        "protocol",
        "dependency",
    ]
    .iter()
    .find_map(|key| last_origin(reader, key));
    Err(ScenarioError::at(
        origin.unwrap_or(reader.origin()),
        format!(
            "too many protocols, coverages, dependencies, signals, maintenance tasks, operators and human errors: {total}"
        ),
        format!("the limit is {MAX_PARTS} in total"),
    )
    .maybe_help(reader.item("environment").map(|_| {
        "the on-call operator counts once for each process: set environment.on_call = false"
            .to_owned()
    })))
}
