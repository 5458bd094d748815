//! The output of `ping -D`, `pgbench -P` and `sysbench --report-interval`. An interval with a transaction is a
//! success at its end.

use crate::diagnostic::Diagnostic;
use crate::history::probes::{Clock, ProbeLog};
use crate::history::read::{MAX_ROWS, too_many_rows};
use crate::history::read_options::{MAX_UNIX_S, UNIX_FROM_S};

/// None if no line is of these tools.
pub(super) fn read(file: &str, text: &str) -> Option<Result<ProbeLog, Diagnostic>> {
    let (mut probes, mut last_reply) = (Vec::new(), None);
    for line in text.lines().map(str::trim) {
        if let Some((time_s, sequence)) = ping(line) {
            // ping prints nothing for a lost packet.
            if let Some(sequence) = sequence
                && let Some((last_s, last)) = last_reply.replace((time_s, sequence))
                && sequence > last + 1.0
            {
                probes.push((f64::midpoint(last_s, time_s), false));
            }
            probes.push((time_s, sequence.is_some()));
        }
        if let Some((time_s, rate)) = pgbench(line).or_else(|| sysbench(line)) {
            probes.push((time_s, rate > 0.0));
        }
        if probes.len() > MAX_ROWS {
            return Some(Err(too_many_rows(file)));
        }
    }
    let clock = if probes.first()?.0 < UNIX_FROM_S {
        Clock::Elapsed(1.0)
    } else {
        Clock::Instant(None)
    };
    Some(Ok(ProbeLog {
        file: file.to_owned(),
        probes,
        clock,
        diagnostics: Vec::new(),
    }))
}

/// The number with which a text begins, if it can be a time or a rate.
fn leading_number(text: &str) -> Option<f64> {
    let digits = text
        .trim_start()
        .split(|c: char| !c.is_ascii_digit() && c != '.')
        .next()?;
    digits.parse().ok().filter(|number| *number < MAX_UNIX_S)
}

/// The time, and the sequence number if the line is a reply.
fn ping(line: &str) -> Option<(f64, Option<f64>)> {
    let (head, sequence) = line.strip_prefix('[')?.split_once("icmp_seq=")?;
    Some((
        leading_number(head)?,
        leading_number(sequence).filter(|_| sequence.contains("ttl=")),
    ))
}

/// `progress: 1.0 s, 900.0 tps, ...`
fn pgbench(line: &str) -> Option<(f64, f64)> {
    let (time, rate) = line.strip_prefix("progress:")?.split_once(" s,")?;
    leading_number(time).zip(leading_number(rate))
}

/// `[ 1s ] thds: 4 tps: 900.00 ...`
fn sysbench(line: &str) -> Option<(f64, f64)> {
    let (time, rate) = line.strip_prefix('[')?.split_once(" tps:")?;
    leading_number(time).zip(leading_number(rate))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn damaged_lines_give_finite_times(
            text in r"((\[|progress:)([0-9.]{0,12}| s,| tps:|icmp_seq=|ttl=|\PC){0,8}\n){0,9}"
        ) {
            let probes = read("log", &text).map_or(Vec::new(), |log| log.unwrap().probes);
            prop_assert!(probes.iter().all(|(time_s, _)| (0.0..7e9).contains(time_s)));
        }
    }
}
