//! What status tables, setup commands, access rules and host lists say about the members of a cluster.

use crate::configuration::draft::Draft;
use crate::configuration::formats::postgresql::EVIDENCE;
use crate::configuration::intake::Intake;
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::machines::{bare, dedup, is_address, is_self, port_of};
use crate::configuration::secret::has_secret;
use crate::configuration::site::{ClusterConfig, File};
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::{Shape, contains_any, is_among, is_backup};
use crate::configuration::systems::launch;
use std::collections::BTreeSet;

/// The limit on the hints that are kept, and on the members that are taken from them.
const MAX_HINTS: usize = 256;
const MAX_MEMBERS: usize = 9;
/// The states of a member in a status table.
const STATES: &str = "running streaming starting stopped crashed failed unreachable";

/// The hints in all files, as `listed`, `replicates`, `origin`, `witness` and `votes`.
pub(super) fn collect(intake: &Intake<'_>) -> Vec<File> {
    let mut files = intake.files.iter();
    let Some(first) = files.find(|file| is_among(file.format.name, "patroni repmgr postgresql"))
    else {
        return Vec::new();
    };
    let (mut items, mut seen) = (Vec::new(), BTreeSet::new());
    for (source, shape) in intake.tree.sources() {
        // A script that promotes a server describes the roles after a failover.
        if is_backup(source.name()) || shape == Shape::Script && source.text.contains("pg_promote(")
        {
            continue;
        }
        for (index, line) in source.text.lines().enumerate() {
            if let Some((key, value)) = hint(&source, shape, line.trim())
                && items.len() < MAX_HINTS
                && seen.insert((key, value.clone()))
            {
                items.push(Item::at(key, &value, &source.unquoted(index + 1)));
            }
        }
    }
    let files = launch::setup_file(&EVIDENCE, items);
    files
        .iter()
        .map(|file| file.on_host(&first.root.place.source.host))
        .collect()
}

fn hint(source: &Source, shape: Shape, line: &str) -> Option<(&'static str, String)> {
    if matches!(shape, Shape::Document | Shape::Lines)
        && let Some(row) = status_row(line)
    {
        return Some(row);
    }
    let lower = line.to_lowercase();
    if shape == Shape::Document
        && let Some(names) = described_voter(&lower)
    {
        return Some(("votes", names));
    }
    let marks = ["replication", "witness", "pg_basebackup", "clone"];
    if line.starts_with('#') || !marks.iter().any(|mark| lower.contains(mark)) {
        return None;
    }
    let words = lower.split([' ', '\t', '=', '"', '\'']);
    let words = Vec::from_iter(words.filter(|word| !["", "-", "export"].contains(word)));
    let after = |keys: &str| {
        let mut rest = words.windows(2).skip_while(|pair| !is_among(pair[0], keys));
        let operand =
            rest.find(|pair| !pair[1].starts_with('-') && !is_among(pair[0], "-u --user -l -p"))?;
        operand[1].rsplit('@').next()
    };
    let (key, value) = match words[..] {
        ["host" | "hostssl", "replication", _, address, ..] if shape != Shape::Document => {
            let address = address.split('/').next()?;
            let is_network = address.ends_with(".0")
                || address.ends_with("::")
                || is_among(address, "all samenet samehost");
            ("replicates", (!is_network).then_some(address)?)
        }
        [variable, host]
            if is_among(
                &variable.replace('_', ""),
                "witness witnesshost witnessnode witnessip",
            ) =>
        {
            ("witness", host)
        }
        _ if lower.contains("witness register") => ("witness", after("exec ssh")?),
        _ if contains_any(source.name(), &["failover", "rejoin", "follow", "recover"]) => {
            return None;
        }
        _ if lower.contains("pg_basebackup ") || lower.contains("standby clone") => {
            ("origin", after("-h --host")?)
        }
        _ => return None,
    };
    (!is_self(value) && !value.contains(['$', '{'])).then(|| (key, value.to_owned()))
}

/// The numbered names and addresses in the clause of a text that describes a machine without data.
fn described_voter(line: &str) -> Option<String> {
    let mut clauses = line.split([',', ';']).flat_map(|part| part.split(". "));
    let clause = clauses.find(|part| is_voter(part))?;
    if clause.contains('=') || clause.contains("witness register") || has_secret(line) {
        return None;
    }
    let words = clause.split(|c: char| !c.is_alphanumeric() && !".-_".contains(c));
    let words = Vec::from_iter(words.map(|word| word.trim_matches('.')));
    let names = words
        .iter()
        .copied()
        .filter(|word| word.contains(|c: char| c.is_ascii_digit()));
    let names = Vec::from_iter(names.at_most(MAX_MEMBERS, "PostgreSQL servers"));
    let is_denied = words
        .windows(2)
        .any(|pair| is_among(pair[0], "no not without") && (pair[1] == "a" || is_voter(pair[1])));
    (!names.is_empty() && !is_denied).then(|| names.join(" "))
}

fn is_voter(text: &str) -> bool {
    let text = text.to_lowercase().replace(['-', '_', ' '], "");
    contains_any(
        &text,
        &[
            "witness",
            "arbiter",
            "tiebreaker",
            "etcdonly",
            "onlyetcd",
            "quorumonly",
        ],
    )
}

/// Whether its name or a document says that a server of the store has no database.
fn only_votes(draft: &Draft<'_>, machine: usize) -> bool {
    let is_about = |item: &Item| {
        let known = item.words().filter_map(|name| draft.machines.find(name));
        BTreeSet::from_iter(known) == BTreeSet::from([machine])
    };
    is_voter(&draft.machines.get(machine).name)
        || hints(draft.site, "votes")
            .chain(hints(draft.site, "witness"))
            .any(is_about)
}

/// The name and address in a row of `patronictl list` or `repmgr cluster show`.
fn status_row(line: &str) -> Option<(&'static str, String)> {
    let cells = Vec::from_iter(line.split_once('|')?.1.split('|').map(str::trim));
    let state = cells
        .iter()
        .position(|cell| is_among(cell.trim_start_matches(['*', '-', '?', '!', ' ']), STATES))?;
    let (key, names) = match cells[..state] {
        [.., name, "witness"] => ("witness", vec![name]),
        [.., name, "primary" | "standby"] => ("listed", vec![name]),
        [
            ..,
            name,
            address,
            "Leader" | "Replica" | "Sync Standby" | "Quorum Standby" | "",
        ] => ("listed", vec![name, address]),
        _ => return None,
    };
    names
        .iter()
        .all(|one| !one.is_empty() && !one.contains(' '))
        .then(|| (key, names.join(" ")))
}

fn hints<'a>(site: &'a ClusterConfig, key: &'a str) -> impl Iterator<Item = &'a Item> {
    site.items(EVIDENCE.name).filter(move |item| item.is(key))
}

/// The known machines that hints of one kind name.
pub(super) fn named(draft: &Draft<'_>, key: &str) -> Vec<usize> {
    let mut found =
        Vec::from_iter(hints(draft.site, key).filter_map(|item| draft.machines.find(&item.value)));
    dedup(&mut found);
    found
}

/// The witnesses that hints name, also those without files.
pub(super) fn witnesses(draft: &mut Draft<'_>, host: usize) -> Vec<usize> {
    let first = hints(draft.site, "witness")
        .find(|item| !is_among(&item.value, "true false yes no on off 0 1"));
    Vec::from_iter(first.map(|item| draft.machines.meet(&item.value, host)))
}

/// Adds the members without files, if a status table lists them beside all of `machines`.
pub fn add_listed(
    draft: &mut Draft<'_>,
    machines: &mut Vec<usize>,
    host: usize,
    process: &'static str,
) -> bool {
    let site = draft.site;
    let rows = Vec::from_iter(hints(site, "listed").map(|row| Vec::from_iter(row.words())));
    let find = |row: &Vec<&str>| row.iter().find_map(|name| draft.machines.find(name));
    let listed = Vec::from_iter(rows.iter().map(find));
    // A Compose file is a complete list.
    if rows.len() > MAX_MEMBERS
        || site.started().next().is_some()
        || !machines.iter().all(|one| listed.contains(&Some(*one)))
    {
        return false;
    }
    let count = machines.len();
    for (row, known) in rows.iter().zip(listed) {
        let (Some(name), Some(address)) = (row.first(), row.last()) else {
            continue;
        };
        if known.is_some_and(|one| machines.contains(&one)) {
            continue;
        }
        let machine = draft.machines.introduce(name, address, host);
        draft.mark_guessed(&[machine], process);
        machines.push(machine);
    }
    dedup(machines);
    machines.len() > count
}

/// The machines of a host list or inventory that are named after a program, except its clients.
pub fn named_after(draft: &mut Draft<'_>, program: &str, host: usize) -> Vec<usize> {
    let site = draft.site;
    let entries = site.hosts.iter().flat_map(|one| one.items("hosts"));
    let servers = entries.filter_map(|entry| {
        let name = entry.words().next()?;
        let stem = stem(name.split('.').next()?);
        let is_server = stem.trim_end_matches("server").ends_with(program);
        (is_server && !is_self(&entry.name)).then_some((name, entry.name.as_str()))
    });
    let servers = BTreeSet::from_iter(servers)
        .into_iter()
        .at_most(MAX_MEMBERS, "PostgreSQL servers");
    let mut found = Vec::from_iter(
        servers.map(|(name, address)| draft.machines.introduce(name, address, host)),
    );
    dedup(&mut found);
    found
}

/// A name without its number.
pub(super) fn stem(name: &str) -> String {
    bare(name).replace(|letter: char| !letter.is_alphabetic(), "")
}

/// Lists of possible members, the most reliable first. Each entry has the names of one machine.
fn lists<'a>(
    draft: &Draft<'a>,
    own: usize,
    is_template: bool,
) -> [(&'static str, Vec<Vec<&'a str>>); 3] {
    let site = draft.site;
    let hinted = |key| Vec::from_iter(hints(site, key).map(|item| Vec::from_iter(item.words())));
    let entries = site.items("hosts").filter(|one| !is_self(&one.name));
    let mut hosts =
        Vec::from_iter(entries.map(|one| Vec::from_iter(one.words().chain([one.name.as_str()]))));
    let own_entry = hosts
        .iter()
        .find(|names| draft.machines.is_known_as(own, names[0]));
    let own_stem = own_entry.map(|names| stem(names[0]));
    hosts.retain(|names| {
        !is_address(names[0])
            && match &own_stem {
                Some(own) => stem(names[0]) == *own,
                None => {
                    is_template
                        && is_among(
                            &stem(names[0]),
                            "pg db node pgnode pgsql psql postgres postgresql patroni",
                        )
                }
            }
    });
    [
        ("`patronictl list`, `repmgr cluster show`", hinted("listed")),
        ("hosts, Vagrantfile", hosts),
        ("pg_hba", hinted("replicates")),
    ]
}

/// Guesses all members of a cluster of which only `host` has a file. `addresses` are those in that file,
/// and `store` are the machines of its DCS. Returns the members and the kind of evidence.
pub fn members(
    draft: &mut Draft<'_>,
    host: usize,
    addresses: &[&str],
    store: &[usize],
) -> Option<(Vec<usize>, &'static str)> {
    let own = draft.machines.of_host(host);
    let is_template =
        !draft.takes_part(own) && !addresses.iter().any(|one| is_address(one) && !is_self(one));
    let has_data = |draft: &Draft<'_>, one: &usize| {
        *one == own || !store.contains(one) || !only_votes(draft, *one)
    };
    for (kind, list) in lists(draft, own, is_template) {
        let is_own = |name: &&str| {
            draft.machines.is_known_as(own, name)
                || addresses.iter().any(|one| bare(one) == bare(name))
        };
        let position = list.iter().position(|names| names.iter().any(is_own));
        if !(2..=MAX_MEMBERS).contains(&list.len())
            || position.is_none() && !is_template && kind != "pg_hba"
        {
            continue;
        }
        for name in position.iter().flat_map(|at| &list[*at]) {
            draft.machines.assign(own, name);
        }
        let mut found = Vec::from_iter(list.iter().map(|names| {
            draft
                .machines
                .introduce(names[0], names[names.len() - 1], host)
        }));
        if position.is_none() && is_template && (kind != "pg_hba" || !addresses.is_empty()) {
            draft.machines.absorb(found[0], own);
        } else {
            found.insert(0, own);
        }
        dedup(&mut found);
        found.retain(|one| has_data(draft, one));
        return Some((found, kind));
    }
    let found = Vec::from_iter(store.iter().copied().filter(|one| has_data(draft, one)));
    (found.len() > 1 && found.contains(&own)).then_some((found, "DCS"))
}

/// HAProxy's database servers. The `unnamed` hosts state no address, and are among them.
pub fn balanced_servers(draft: &mut Draft<'_>, unnamed: &[usize]) -> Vec<usize> {
    let site = draft.site;
    let mut found = Vec::new();
    for (place, host) in site.with("haproxy") {
        let servers = host
            .items("haproxy")
            .flat_map(|section| section.all("server"));
        let servers = servers.filter(|server| {
            let host = draft
                .machines
                .find(&server.value)
                .and_then(|one| draft.files_of(one));
            let has = |format| host.is_some_and(|host| host.has(format));
            (matches!(port_of(&server.value), Some(5432 | 6432))
                || server.text("port") == Some("8008"))
                && (has("patroni") || !has("pgbouncer") && !has("pgpool"))
        });
        let mut seen = BTreeSet::new();
        let addresses: Vec<&str> = servers
            .map(|server| server.value.as_str())
            .filter(|one| seen.insert(*one))
            .collect();
        draft.machines.meet_all(&addresses, unnamed);
        found.extend(addresses.iter().map(|who| draft.machines.meet(who, place)));
    }
    found
}
