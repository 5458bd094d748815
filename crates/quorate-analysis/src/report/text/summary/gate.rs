//! The summary of `gate`: the verdict, and one row for each check.

use super::Summary;
use super::design::shortened;
use crate::analysis::gate::result::{GateReport, GateVerdict};
use crate::report::document::{Table, Tone};
use crate::report::text::gate::Words;
use quorate_core::diagnostic::Wording;

pub fn of(report: &GateReport, wording: Wording) -> Summary {
    let words = Words::new(report, wording);
    let mut summary = Summary::new(wording);
    let tone = match report.verdict {
        GateVerdict::Pass => Tone::Good,
        GateVerdict::Fail => Tone::Bad,
        GateVerdict::Undecided => Tone::Undecided,
    };
    summary.verdict(tone, &words.headline());
    let checks = words.ranked();
    if report.verdict != GateVerdict::Pass || checks.len() == 1 {
        summary.verdict(tone, &words.sentence(checks[0]));
    }
    summary.add_verdicts(tone, words.downtime());
    let (header, mut rows) = words.table(false);
    rows.iter_mut().for_each(|row| row[0] = shortened(&row[0]));
    let legend = words.legend().into_iter();
    summary.table(Table {
        numeric: (3..header.len()).collect(),
        legend: legend.map(|line| words.text(&line) + ".").collect(),
        ..Table::of_texts(header, rows)
    });
    summary.add_findings(words.advice());
    summary.add_cautions(words.cautions());
    summary
}
