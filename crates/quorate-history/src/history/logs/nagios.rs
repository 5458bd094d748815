//! The log of Nagios, Icinga 1 and Naemon. Its changes of state are read as the rows of a table.

use super::objects::add_row;
use crate::diagnostic::Diagnostic;
use crate::history::{ReadOptions, Record, table};
use std::collections::{BTreeMap, BTreeSet};

/// The longest time that one listing of all states takes.
const LISTING_S: u64 = 60;

const OF_HOSTS: [&str; 3] = ["HOST ALERT", "CURRENT HOST STATE", "INITIAL HOST STATE"];
const OF_SERVICES: [&str; 3] = [
    "SERVICE ALERT",
    "CURRENT SERVICE STATE",
    "INITIAL SERVICE STATE",
];

/// A log line such as `[1708700200] HOST ALERT: db1;DOWN;HARD;3;no reply`.
struct Entry<'a> {
    time: &'a str,
    kind: &'a str,
    fields: &'a str,
}

fn entry(line: &str) -> Option<Entry<'_>> {
    let (time, rest) = line.trim_start().strip_prefix('[')?.split_once("] ")?;
    let (kind, fields) = rest.split_once(": ")?;
    Some(Entry { time, kind, fields })
}

fn is_state(kind: &str) -> bool {
    OF_HOSTS.contains(&kind) || OF_SERVICES.contains(&kind)
}

pub(super) fn is_log(text: &str) -> bool {
    text.trim_start().starts_with('[')
        && text
            .lines()
            .filter_map(entry)
            .any(|entry| is_state(entry.kind))
}

/// Rotated logs. Those of one server are read as one, because an outage goes on from one into the next.
#[derive(Default)]
pub(in crate::history) struct Archives<'a>(Vec<(&'a str, String)>);

impl<'a> Archives<'a> {
    /// Keeps a text if it is such a log.
    pub fn add(&mut self, file: &'a str, text: &str) -> bool {
        let is_kept = is_log(text);
        if is_kept {
            self.0.push((file, text.to_owned() + "\n"));
        }
        is_kept
    }

    /// For each server, the name of its oldest log and the text of all. Logs that share a host are of one server.
    pub fn joined(mut self) -> Vec<(&'a str, String)> {
        let start = |text: &str| text.lines().find_map(entry)?.time.parse::<u64>().ok();
        self.0.sort_by_cached_key(|(_, text)| start(text));
        let mut servers: Vec<(&str, String)> = Vec::new();
        let mut server_of = BTreeMap::new();
        for (file, text) in &self.0 {
            let hosts = hosts(text);
            let existing = hosts.iter().find_map(|host| server_of.get(host).copied());
            let server = existing.unwrap_or_else(|| {
                servers.push((file, String::new()));
                servers.len() - 1
            });
            servers[server].1 += text;
            server_of.extend(hosts.into_iter().map(|host| (host, server)));
        }
        servers
    }
}

/// The hosts that tell the server of a log. Without a listing of them, a log also has the empty name.
fn hosts(text: &str) -> BTreeSet<&str> {
    let (mut hosts, mut has_listing) = (BTreeSet::new(), false);
    for Entry { kind, fields, .. } in text.lines().filter_map(entry) {
        let host = fields.split(';').next().unwrap_or_default();
        // Every server monitors itself under this name.
        if is_state(kind) && host != "localhost" {
            hosts.insert(host);
            has_listing |= !kind.ends_with("ALERT");
        }
    }
    if !has_listing {
        hosts.insert("");
    }
    hosts
}

pub(super) fn read(file: &str, text: &str, options: &ReadOptions) -> Result<Record, Diagnostic> {
    let has_hosts = text
        .lines()
        .filter_map(entry)
        .any(|entry| OF_HOSTS.contains(&entry.kind));
    let mut columns = options.select.iter().map(|condition| &condition.column);
    let reads_services = !has_hosts || columns.any(|name| name.eq_ignore_ascii_case("service"));
    let (kinds, downtime) = if reads_services {
        (OF_SERVICES, "SERVICE DOWNTIME ALERT")
    } else {
        (OF_HOSTS, "HOST DOWNTIME ALERT")
    };
    let mut csv = "time,host,service,state,planned\n".to_owned();
    let mut in_downtime = BTreeSet::new();
    // The last line of what is down, and the times at which all states are listed.
    let (mut down, mut listings) = (BTreeMap::new(), BTreeSet::new());
    for Entry { time, kind, fields } in text.lines().filter_map(entry) {
        let mut fields = fields.split(';');
        let mut next = || fields.next().unwrap_or_default();
        let host = next();
        let service = if reads_services { next() } else { "" };
        let (state, attempt) = (next(), next());
        let time_s = time.parse::<u64>().unwrap_or_default();
        let [_alert, current_state, initial_state] = kinds;
        if kind == current_state || kind == initial_state {
            listings.insert(time_s);
        }
        if kind == downtime && state == "STARTED" {
            in_downtime.insert((host, service));
        } else if kind == downtime {
            in_downtime.remove(&(host, service));
        } else if kinds.contains(&kind) && (attempt == "HARD" || matches!(state, "UP" | "OK")) {
            if matches!(state, "UP" | "OK") {
                down.remove(&(host, service));
            } else {
                down.insert((host, service), time_s);
            }
            let is_planned = in_downtime.contains(&(host, service));
            let planned = if is_planned { "yes" } else { "no" };
            add_row(&mut csv, [time, host, service, state, planned].iter());
        }
    }
    // A target missing from a later listing is no longer monitored, so no line ends its outage.
    let mut removed = BTreeSet::new();
    for ((host, service), last_s) in down {
        if let Some(end_s) = listings.range(last_s.saturating_add(LISTING_S)..).next() {
            removed.insert(host);
            add_row(
                &mut csv,
                [&end_s.to_string(), host, service, "UP", "no"].iter(),
            );
        }
    }
    let mut record = table::read_text(file, &csv, options)?;
    let note = Diagnostic::note("nagios-read").value("file", file);
    record.diagnostics.retain(|note| !note.is("record-columns"));
    record
        .diagnostics
        .insert(0, note.value("services", reads_services));
    if let Some(first) = removed.first() {
        let warning = Diagnostic::warning("nagios-removed").value("file", file);
        record
            .diagnostics
            .push(warning.value("name", *first).value("count", removed.len()));
    }
    Ok(record)
}
