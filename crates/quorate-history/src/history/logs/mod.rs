//! Outage records that are not tables: JSON, monitoring data, boot logs and scheduler events.

mod boots;
mod cloudwatch;
mod event_keys;
mod events;
mod journal;
mod json;
mod last;
mod nagios;
mod objects;
mod probe_tools;
mod probes;
mod prometheus;
mod samples;
mod slurm;
#[cfg(test)]
mod tests;

pub(super) use nagios::Archives;
pub(super) use probes::read_probes;
pub(super) use samples::read_samples;

use super::table::header::Role;
use super::{ReadOptions, Record, planned, read};
use crate::diagnostic::Diagnostic;

/// The record in a text; none if it has none of these formats.
pub(super) fn read(
    file: &str,
    text: &str,
    options: &ReadOptions,
) -> Option<Result<Record, Diagnostic>> {
    if nagios::is_log(text) {
        return Some(nagios::read(file, text, options));
    }
    if json::is_json(text) {
        return Some(objects::read(file, text, options));
    }
    let record = if journal::is_output(text) {
        journal::read(file, text, options)
    } else if let Some(layout) = slurm::Layout::of(text) {
        slurm::read(file, text, &layout, options)
    } else if last::is_output(text) {
        last::read(file, text, options)
    } else {
        return None;
    };
    Some(record.map(|record| finished(file, record, options, &[])))
}

/// Marks planned work by its cause, and warns of the column options other than the `used` ones.
fn finished(file: &str, mut record: Record, options: &ReadOptions, used: &[&str]) -> Record {
    planned::mark(file, &mut record, options);
    let given = Role::ALL.iter().map(|role| role.option(options));
    let given = given.chain([("select", options.select.first().map(|rule| &*rule.column))]);
    let unused = given.filter(|(option, name)| name.is_some() && !used.contains(option));
    record
        .diagnostics
        .extend(unused.map(|(option, _)| read::unused(file, option)));
    record
}

fn several_hosts(file: &str, line: usize) -> Diagnostic {
    let error = Diagnostic::error("boots-of-several-hosts").value("file", file);
    error.value("line", line)
}
