//! slurm.conf and slurmdbd.conf: `Key=Value`, several in a line where a line is about one node.

use super::{Format, Looks, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::statements::{Dialect, Statement, statements};
use std::sync::Arc;

pub const SLURM: Format = Format {
    is,
    read,
    times: &[
        ("SlurmctldTimeout", Unit::Seconds),
        ("SlurmdTimeout", Unit::Seconds),
        ("MessageTimeout", Unit::Seconds),
        ("TCPTimeout", Unit::Seconds),
        ("InactiveLimit", Unit::Seconds),
        ("KillWait", Unit::Seconds),
        ("MinJobAge", Unit::Seconds),
        ("ResumeTimeout", Unit::Seconds),
        ("SuspendTime", Unit::Seconds),
    ],
    ..Format::named("slurm", "slurm.conf")
};

pub const SLURMDBD: Format = Format {
    is: |looks| {
        let own = ["DbdHost", "DbdAddr", "StorageLoc", "StoragePass"];
        looks.directive(&own) || looks.name == "slurmdbd.conf"
    },
    read,
    times: &[("MessageTimeout", Unit::Seconds)],
    ..Format::named("slurmdbd", "slurmdbd.conf")
};

const DIALECT: Dialect = Dialect {
    comments: &['#'],
    quotes: &['"'],
    joins: true,
    ..Dialect::PLAIN
};

fn is(looks: &Looks<'_>) -> bool {
    let own = [
        "SlurmctldHost",
        "ControlMachine",
        "SlurmctldPort",
        "SlurmdPort",
        "PartitionName",
        "SlurmUser",
        "NodeName",
    ];
    looks.directive(&own) || looks.name == "slurm.conf"
}

/// Lines about one thing that has a name.
const NAMED: [&str; 5] = [
    "NodeName",
    "PartitionName",
    "NodeSet",
    "DownNodes",
    "FrontendName",
];

fn read(source: &Arc<Source>) -> Reading {
    let (found, problems) = statements(source, &DIALECT);
    let items = found.iter().flat_map(|line| settings(line, source));
    (items.collect(), problems)
}

fn settings(line: &Statement, source: &Arc<Source>) -> Vec<Item> {
    let mut found: Vec<Item> = Vec::new();
    if line.word(0).eq_ignore_ascii_case("include") {
        return vec![Item::new(
            "Include",
            line.rest(1, source),
            source,
            line.span(),
        )];
    }
    for (at, word) in line.words.iter().enumerate() {
        let is_sign = |at: usize| line.word(at) == "=";
        match word.text.split_once('=') {
            // `SlurmctldTimeout = 600`
            Some(("", "")) => {}
            None if is_sign(at + 1) => {
                found.push(Item::new(&word.text, "", source, word.span.clone()));
            }
            None if at > 0 && is_sign(at - 1) => found.last_mut().into_iter().for_each(|item| {
                item.value.clone_from(&word.text);
            }),
            Some((key, value)) => found.push(Item::new(key, value, source, word.span.clone())),
            // A value with a blank, without quotes.
            None => found.last_mut().into_iter().for_each(|item| {
                item.value = format!("{} {}", item.value, word.text);
            }),
        }
    }
    let is_named = |item: &Item| NAMED.iter().any(|key| item.is(key));
    if found.first().is_some_and(is_named) {
        let inside = found.split_off(1);
        let first = found.remove(0);
        let value = first.value.clone();
        return vec![first.named(&value).with(inside)];
    }
    found
}

/// The names that `n[1-3,07],login` stands for; none where it stands for too many.
pub fn hosts(list: &str) -> Option<Vec<String>> {
    const MOST: usize = 4096;
    let mut found = Vec::new();
    let (mut depth, mut from) = (0, 0);
    for (at, c) in list.char_indices().chain([(list.len(), ',')]) {
        match c {
            '[' => depth += 1,
            ']' => depth -= 1,
            ',' if depth == 0 => {
                found.extend(expanded(
                    list[from..at].trim(),
                    MOST.checked_sub(found.len())?,
                )?);
                from = at + 1;
            }
            _ => {}
        }
    }
    (found.len() <= MOST).then_some(found)
}

fn expanded(name: &str, most: usize) -> Option<Vec<String>> {
    let Some((before, rest)) = name.split_once('[') else {
        return Some(vec![name.to_owned()]);
    };
    // No host name is longer, and each further range is a level of recursion.
    let (inside, behind) = rest
        .split_once(']')
        .filter(|(_, behind)| before.len() + behind.len() < 256)?;
    let mut found = Vec::new();
    for range in inside.split(',') {
        let (first, last) = range.split_once('-').unwrap_or((range, range));
        let width = first.trim().len();
        let (first, last): (usize, usize) = (first.trim().parse().ok()?, last.trim().parse().ok()?);
        if last.saturating_sub(first) >= most {
            return None;
        }
        for number in first..=last {
            let name = format!("{before}{number:0width$}{behind}");
            found.extend(expanded(&name, most.checked_sub(found.len())?)?);
        }
    }
    Some(found)
}

#[cfg(test)]
mod tests {
    use super::hosts;

    #[test]
    fn lists_of_hosts_are_written_out() {
        let all = |list| hosts(list).unwrap_or_default().join(" ");
        assert_eq!(all("n[1-3],login"), "n1 n2 n3 login");
        assert_eq!(all("n[08-10,12]-ib"), "n08-ib n09-ib n10-ib n12-ib");
        assert_eq!(all("r[1-2]n[1-2]"), "r1n1 r1n2 r2n1 r2n2");
        assert_eq!(hosts("n[1-1000000]"), None);
        assert_eq!(hosts("n[1-4000][1-4000][1-4000]"), None);
    }
}
