//! The log of Nagios, Icinga 1 and Naemon. Its changes of state are read as the rows of a table.

use super::objects::add_row;
use crate::diagnostic::Diagnostic;
use crate::history::{ReadOptions, Record, table};
use std::collections::BTreeSet;

const OF_HOSTS: [&str; 3] = ["HOST ALERT", "CURRENT HOST STATE", "INITIAL HOST STATE"];
const OF_SERVICES: [&str; 3] = [
    "SERVICE ALERT",
    "CURRENT SERVICE STATE",
    "INITIAL SERVICE STATE",
];

/// The time, the kind and the fields of `[1708700200] HOST ALERT: db1;DOWN;HARD;3;no reply`.
fn entry(line: &str) -> Option<(&str, &str, &str)> {
    let (time, rest) = line.trim_start().strip_prefix('[')?.split_once("] ")?;
    let (kind, fields) = rest.split_once(": ")?;
    Some((time, kind, fields))
}

pub(super) fn is_log(text: &str) -> bool {
    let is_state = |kind| OF_HOSTS.contains(&kind) || OF_SERVICES.contains(&kind);
    text.trim_start().starts_with('[') && text.lines().filter_map(entry).any(|one| is_state(one.1))
}

pub(super) fn read(file: &str, text: &str, options: &ReadOptions) -> Result<Record, Diagnostic> {
    let has_hosts = (text.lines().filter_map(entry)).any(|one| OF_HOSTS.contains(&one.1));
    let mut columns = options.select.iter().map(|one| &one.column);
    let reads_services = !has_hosts || columns.any(|name| name.eq_ignore_ascii_case("service"));
    let (kinds, downtime) = match reads_services {
        true => (OF_SERVICES, "SERVICE DOWNTIME ALERT"),
        false => (OF_HOSTS, "HOST DOWNTIME ALERT"),
    };
    let mut csv = "time,host,service,state,planned\n".to_owned();
    let mut in_downtime = BTreeSet::new();
    for (time, kind, fields) in text.lines().filter_map(entry) {
        let mut fields = fields.split(';');
        let mut next = || fields.next().unwrap_or_default();
        let host = next();
        let service = if reads_services { next() } else { "" };
        let (state, attempt) = (next(), next());
        if kind == downtime && state == "STARTED" {
            in_downtime.insert((host, service));
        } else if kind == downtime {
            in_downtime.remove(&(host, service));
        } else if kinds.contains(&kind) && (attempt == "HARD" || matches!(state, "UP" | "OK")) {
            let planned = ["no", "yes"][usize::from(in_downtime.contains(&(host, service)))];
            add_row(&mut csv, [time, host, service, state, planned].iter());
        }
    }
    let mut record = table::read_text(file, &csv, options)?;
    let note = Diagnostic::note("nagios-read").value("file", file);
    record.diagnostics.retain(|one| !one.is("record-columns"));
    (record.diagnostics).insert(0, note.value("services", reads_services));
    Ok(record)
}
