//! The output of `journalctl --list-boots`, as text or as JSON.

use super::boots;
use crate::diagnostic::Diagnostic;
use crate::history::Outage;
use crate::history::read::excerpt;
use crate::history::read_options::{MAX_UNIX_S, UNIX_FROM_S};
use crate::history::{ReadOptions, Record};
use crate::sort::Sort;
use serde::Deserialize;

/// One boot, as the JSON has it. Times are in microseconds.
#[derive(Deserialize)]
pub(super) struct Boot {
    index: i32,
    first_entry: f64,
    last_entry: f64,
    #[serde(skip)]
    pub line: usize,
}

pub(super) fn is_output(text: &str) -> bool {
    // A hint about permissions may come first.
    let has_boot = |line: &str| index_and_times(line).is_some_and(|(_, rest)| has_date(rest));
    text.lines().take(20).any(has_boot)
}

/// A table may also begin with a number and a hash, but its dates follow no weekday.
fn has_date(times: &str) -> bool {
    let weekday = times.split_whitespace().next().unwrap_or("");
    !weekday.contains(|c: char| c.is_ascii_digit()) && dates(times).next().is_some()
}

/// The index of the boot in a line, and what follows its ID.
fn index_and_times(line: &str) -> Option<(i32, &str)> {
    let (index, rest) = line.trim_start().split_once(' ')?;
    let (id, times) = rest.trim_start().split_once(' ')?;
    let is_id = id.len() == 32 && id.bytes().all(|byte| byte.is_ascii_hexdigit());
    Some((index.parse().ok().filter(|_| is_id)?, times))
}

/// Each `2024-03-05 14:30:00 CET` in a text. Before systemd 251, a dash joins the two.
fn dates(text: &str) -> impl Iterator<Item = &str> {
    const SHAPE: &[u8] = b"0000-00-00 00:00:00";
    let fits =
        |(byte, shape): (&u8, &u8)| byte == shape || (*shape == b'0' && byte.is_ascii_digit());
    let windows = text.as_bytes().windows(SHAPE.len()).enumerate();
    let starts = windows.filter(move |(_, window)| window.iter().zip(SHAPE).all(fits));
    starts.map(|(at, _)| {
        let rest = &text[at + SHAPE.len()..];
        let zone = rest.strip_prefix(' ').unwrap_or(rest);
        let name = zone.strip_prefix(['+', '-']).unwrap_or(zone);
        let after = name.trim_start_matches(|c: char| c.is_ascii_alphanumeric());
        &text[at..text.len() - after.len()]
    })
}

pub(super) fn read(file: &str, text: &str, options: &ReadOptions) -> Result<Record, Diagnostic> {
    let mut list = Vec::new();
    for (line, content) in (1usize..).zip(text.lines()) {
        let Some((index, times)) = index_and_times(content) else {
            continue;
        };
        let error = |text: &str| {
            let error = Diagnostic::error("journal-bad-time").value("file", file);
            error.value("line", line).value("text", excerpt(text))
        };
        let mut dates = dates(times);
        let mut next = || {
            let date = dates.next().ok_or_else(|| error(times))?;
            Ok::<_, Diagnostic>(1e6 * options.time(date).ok_or_else(|| error(date))?)
        };
        list.push(Boot {
            index,
            first_entry: next()?,
            last_entry: next()?,
            line,
        });
    }
    record(file, list)
}

pub(super) fn record(file: &str, mut list: Vec<Boot>) -> Result<Record, Diagnostic> {
    list.order_by_key(|boot| boot.index);
    if let Some(pair) = list.windows(2).find(|pair| pair[0].index == pair[1].index) {
        return Err(super::several_hosts(file, pair[1].line));
    }
    // A host without a clock begins each boot in 1970.
    let is_set = |time_us: &f64| (1e6 * UNIX_FROM_S..1e6 * MAX_UNIX_S).contains(time_us);
    let times =
        |boot: &Boot| [boot.first_entry, boot.last_entry].map(|us| is_set(&us).then_some(us / 1e6));
    let all = || list.iter().flat_map(times).flatten();
    let (Some(from_s), Some(to_s)) = (all().reduce(f64::min), all().reduce(f64::max)) else {
        return Err(Diagnostic::error("journal-without-boots").value("file", file));
    };
    let mut record = boots::record(file, (from_s, to_s));
    record.unobserved.push(boots::gap(to_s, f64::INFINITY));
    let mut unknown = 0;
    for pair in list.windows(2) {
        let is_next = pair[0].index.checked_add(1) == Some(pair[1].index);
        let ([_, last_entry_s], [first_entry_s, _]) = (times(&pair[0]), times(&pair[1]));
        match (last_entry_s, first_entry_s) {
            (Some(down_s), Some(up_s)) if down_s < up_s => {
                if is_next {
                    record.outages.push(Outage::failure(0, down_s, up_s));
                } else {
                    record.unobserved.push(boots::gap(down_s, up_s));
                }
            }
            (down_s, up_s) => {
                record.outages.extend(down_s.or(up_s).map(boots::crash));
                unknown += 1;
            }
        }
    }
    let notes = [
        Some(match list.len() {
            1 => Diagnostic::warning("journal-one-boot"),
            _ => Diagnostic::warning("journal-reboots").value("count", record.outages.len()),
        }),
        (unknown > 0).then(|| Diagnostic::warning("journal-clock-wrong").value("count", unknown)),
    ];
    let notes = notes.into_iter().flatten();
    record
        .diagnostics
        .extend(notes.map(|note| note.value("file", file)));
    Ok(record)
}
