//! What the boot logs of one host have in common.

use crate::history::{Outage, Record, Unobserved};

/// Words in the name of a file that say what it holds, not whose it is.
const NO_HOST: &str = "txt text log out output json last x xf f wtmp wtmpdb iso full boot boots \
    reboot reboots list journal journalctl history";

/// The host of `db1.txt`, `last-db1.log` or `db1/last.txt`.
fn host_name(file: &str) -> &str {
    let named = |part| Some(without_common_words(part)).filter(|name| !name.is_empty());
    let mut parts = file.rsplit(['/', '\\']).take(2);
    parts.find_map(named).unwrap_or(file)
}

fn without_common_words(mut name: &str) -> &str {
    const SEPARATORS: [char; 4] = ['.', '-', '_', ' '];
    let is_common = |word: &str| {
        NO_HOST
            .split(' ')
            .any(|listed| listed.eq_ignore_ascii_case(word))
    };
    // A single letter after the host is likelier a part of its name, as in `node-f`.
    let is_suffix = |rest: &str, word: &str| {
        is_common(word) && (word.len() > 2 || rest.to_lowercase().ends_with("last"))
    };
    while let Some((rest, _)) = name
        .rsplit_once(SEPARATORS)
        .filter(|(a, b)| is_suffix(a, b))
    {
        name = rest;
    }
    while let Some((_, rest)) = name
        .split_once(SEPARATORS)
        .filter(|(word, _)| is_common(word))
    {
        name = rest;
    }
    if name.len() > 2 && is_common(name) {
        ""
    } else {
        name.trim_matches('.')
    }
}

/// The record of the host of a file, whose entries span a period. Nothing is known before it.
pub(super) fn record(file: &str, period_s: (f64, f64)) -> Record {
    Record {
        nodes: vec![host_name(file).to_owned()],
        lists_all_nodes: true,
        period_s: Some(period_s),
        unobserved: vec![gap(f64::NEG_INFINITY, period_s.0)],
        ..Record::default()
    }
}

pub(super) fn gap(from_s: f64, to_s: f64) -> Unobserved {
    Unobserved {
        node: 0,
        from_s,
        to_s,
    }
}

/// A failure that is known only by the boot that ended it, so its length is unknown.
pub(super) fn crash(boot_s: f64) -> Outage {
    Outage {
        is_open: true,
        ..Outage::failure(0, boot_s, boot_s)
    }
}
