//! The verdicts of `claims` on the statements of a document.

use super::Composer;
use crate::diagnostic::{Language, message};
use crate::report::page::saved::{list, text};
use crate::report::page::sheet::{Cell, Sheet, Table, Tone};
use serde_json::Value;

/// Claims that are quoted where the first page has no other table, the refuted ones first.
const MAX_QUOTED: usize = 6;

pub fn add(sheet: &mut Sheet, page: &Composer<'_>) {
    let words = page.words;
    let results = page.found.of_kind("claims");
    let claims: Vec<&Value> = results.flat_map(|(_, one)| list(&one["claims"])).collect();
    if claims.is_empty() {
        return;
    }
    let with = |verdict: &'static str| claims.iter().filter(move |one| one["verdict"] == verdict);
    let verdicts = [
        ("refuted", message("report-claims-refuted")),
        ("supported", message("report-claims-supported")),
        ("depends", message("report-claims-conditional")),
        ("undecided", message("report-claims-undecided")),
        ("unbound", message("report-claims-not-testable")),
    ];
    let counts = verdicts.map(|(verdict, text)| (with(verdict).count(), text));
    let tone = match (counts[0].0, counts[1].0) {
        (0, supported) if supported == claims.len() => Tone::Good,
        (0, _) => Tone::Open,
        _ => Tone::Bad,
    };
    let parts = counts.into_iter().filter(|(count, _)| *count > 0);
    let parts: Vec<_> = parts.map(|(n, text)| text.value("count", n)).collect();
    let answer = message("report-claims").value("count", claims.len());
    (sheet.answers).push(words.answer(tone, answer.value("parts", parts)));
    if sheet.tables.is_empty() {
        let labels = [
            ("refuted", message("report-refuted"), Tone::Bad),
            ("depends", message("report-conditional"), Tone::Open),
            ("undecided", message("report-undecided"), Tone::Open),
            ("supported", message("report-supported"), Tone::Good),
            ("unbound", message("report-not-testable"), Tone::Plain),
        ];
        let mut rows = Vec::new();
        for (verdict, label, tone) in labels {
            let label = words.cell(label).tone(tone);
            for claim in with(verdict) {
                let statement = Cell::new(text(&claim["text"]));
                let reason = Cell::new(claim_reason(claim, words.language()));
                rows.push(vec![statement, label.clone(), reason]);
            }
        }
        let hidden = rows.len().saturating_sub(MAX_QUOTED);
        rows.truncate(MAX_QUOTED);
        let more = (hidden > 0).then(|| message("report-more-claims").value("count", hidden));
        let header = [
            message("report-statement"),
            message("report-verdict"),
            message("report-finding"),
        ];
        sheet.tables.push(Table {
            title: words.text(message("report-checked-claims")),
            header: header.map(|label| words.cell(label)).to_vec(),
            text_columns: 3,
            rows,
            foot: Vec::new(),
            legend: more.into_iter().map(|one| words.sentence(one)).collect(),
        });
    }
}

/// Why a claim has its verdict.
fn claim_reason(claim: &Value, language: Language) -> String {
    let reason = match language {
        Language::Korean => &claim["reason"]["ko"],
        _ => &claim["reason"]["en"],
    };
    (reason.as_str().unwrap_or(text(&claim["because"]))).to_owned()
}
