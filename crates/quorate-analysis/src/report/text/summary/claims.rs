//! The summary of `claims`: how many claims are refuted, which ones, and why.

use super::targets;
use super::{AssumptionStyle, Shown, Summary, Topic};
use crate::analysis::claims::Verdict;
use crate::analysis::claims::result::{ClaimReport, ClaimsReport};
use crate::report::document::{Table, Tone};
use crate::report::text::layout::{WIDTH, display_width, first_items};
use quorate_core::diagnostic::{Diagnostic, Language, Severity, Wording, message};
use quorate_core::sort::Sort;

/// The verdicts, the most urgent first.
const ORDER: [Verdict; 5] = [
    Verdict::Refuted,
    Verdict::Undecided,
    Verdict::Depends,
    Verdict::Supported,
    Verdict::Unbound,
];
/// Ids in the verdict at most.
const IDS: usize = 8;
/// Reasons below the table at most.
const REASONS: usize = 3;
/// The table has the claims that are in doubt, within these limits.
const MIN_ROWS: usize = 3;
const MAX_ROWS: usize = 8;
/// Columns of an id in the table at most.
const ID_WIDTH: usize = 24;
/// Columns of a row besides the id and the claim.
const ROW_OVERHEAD: usize = 20;

/// The claims, the most urgent first.
pub fn by_urgency(report: &ClaimsReport) -> Vec<&ClaimReport> {
    let mut claims = Vec::from_iter(&report.claims);
    claims.order_by_key(|claim| ORDER.iter().position(|verdict| *verdict == claim.verdict));
    claims
}

fn label(verdict: Verdict) -> Diagnostic {
    message(match verdict {
        Verdict::Supported => "claims-supported",
        Verdict::Refuted => "claims-refuted",
        Verdict::Depends => "claims-conditional",
        Verdict::Undecided => "claims-undecided",
        Verdict::Unbound => "claims-not-testable",
    })
}

/// The beginning of a text, in at most `width` columns.
fn clipped(text: &str, width: usize) -> String {
    let text = Vec::from_iter(text.split_whitespace()).join(" ");
    if display_width(&text) <= width {
        return text;
    }
    let mut used = 0;
    let fits = |letter: &char| {
        used += display_width(letter.encode_utf8(&mut [0; 4]));
        used < width
    };
    format!(
        "{}…",
        String::from_iter(text.chars().take_while(fits)).trim_end()
    )
}

pub fn of(report: &ClaimsReport, wording: Wording) -> Summary {
    let claims = by_urgency(report);
    let is_settled = |verdict| matches!(verdict, Verdict::Supported | Verdict::Unbound);
    let in_doubt = claims.iter().filter(|claim| !is_settled(claim.verdict));
    let mut summary = Summary::new(wording)
        .with_max_rows(in_doubt.count().clamp(MIN_ROWS, MAX_ROWS))
        .with_assumptions(AssumptionStyle::Short);
    targets::note_interruption(&mut summary, report.interrupted);
    add_verdict(&mut summary, &claims);
    let id_width = claims
        .iter()
        .map(|claim| display_width(&id(claim)))
        .fold(2, usize::max);
    let row = |claim: &&ClaimReport| {
        let text = clipped(&claim.text, usize::from(WIDTH) - ROW_OVERHEAD - id_width);
        vec![id(claim), summary.text(&label(claim.verdict)), text]
    };
    let header = ["claims-column-id", "claims-column-verdict", "column-claim"];
    let table = Table::of_texts(
        header.map(|code| summary.text(&message(code))).into(),
        claims.iter().map(row).collect(),
    );
    summary.table(table);
    add_reasons(&mut summary, &claims);
    let is_warning = |note: &&Diagnostic| note.severity != Severity::Note;
    for claim in &claims {
        let warnings = claim.diagnostics.iter().filter(is_warning);
        for text in claim.what_decides.iter().chain(warnings) {
            summary.caution(
                &message("claims-reason")
                    .value("id", id(claim))
                    .value("reason", text),
            );
        }
    }
    let fragile = report
        .claims
        .iter()
        .filter(|claim| claim.gray_failure.is_some());
    let ids = Vec::from_iter(fragile.map(id));
    if !ids.is_empty() {
        let ids = super::timeline::at_most(ids, wording.language());
        summary.finding(&message("claims-broken-by-gray-failure").value("ids", ids));
    }
    summary.add_cautions(report.diagnostics.iter().filter(is_warning));
    summary
}

fn id(claim: &ClaimReport) -> String {
    clipped(&claim.id, ID_WIDTH)
}

/// Adds the reason of the most urgent claim, and of the next ones as far as they fit.
fn add_reasons(summary: &mut Summary, claims: &[&ClaimReport]) {
    for (index, claim) in claims.iter().take(REASONS).enumerate() {
        let reason = match summary.language() {
            Language::Korean => &claim.reason.ko,
            _ => &claim.reason.en,
        };
        let sentence = message("claims-reason")
            .value("id", id(claim))
            .value("reason", reason);
        summary.fact(Topic::Why.with(Shown::always_if(index == 0, Shown::IfRoom), sentence));
    }
}

fn add_verdict(summary: &mut Summary, claims: &[&ClaimReport]) {
    let with = |verdict| claims.iter().filter(move |claim| claim.verdict == verdict);
    let count = |verdict| with(verdict).count();
    let (total, refuted) = (claims.len(), count(Verdict::Refuted));
    let ids = Vec::from_iter(with(Verdict::Refuted).map(|claim| id(claim)));
    let is_open = count(Verdict::Undecided) + count(Verdict::Depends) > 0;
    let tone = match refuted {
        0 if is_open || count(Verdict::Supported) == 0 => Tone::Undecided,
        0 => Tone::Good,
        _ => Tone::Bad,
    };
    let headline = match claims {
        [only] => message("claims-one")
            .value("id", id(only))
            .value("verdict", label(only.verdict)),
        [] => message("claims-none"),
        _ if count(Verdict::Supported) == total => message("claims-all-supported"),
        _ if refuted == 0 => message("claims-none-refuted"),
        _ => message("claims-some-refuted")
            .value("count", refuted)
            .value("ids", first_items(&ids, IDS)),
    };
    summary.verdict(tone, &headline.value("total", total));
    let others = ORDER[1..].iter().filter(|verdict| count(**verdict) > 0);
    let others = Vec::from_iter(others.map(|verdict| {
        let counted = message("claims-count").value("count", count(*verdict));
        counted.value("verdict", label(*verdict))
    }));
    if total > 1 && count(Verdict::Supported) < total && !others.is_empty() {
        let rest = message("claims-counts").value("counts", others);
        summary.verdict(tone, &rest.value("has_refuted", refuted > 0));
    }
}
