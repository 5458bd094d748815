//! Words in cells, in English, Korean, German and French.

use crate::history::samples::has_word;
use crate::history::time::folded;

/// Shares of a service for the impact words of status pages. They are assumptions.
#[rustfmt::skip]
const IMPACTS: [(&[&str], f32); 4] = [
    (&["none", "operational", "up", "no impact", "없음"], 0.0),
    (&["minor", "degraded", "degraded performance", "minor outage", "경미"], 0.1),
    (&["major", "partial", "partial outage", "부분 장애"], 0.5),
    (&["critical", "major outage", "full outage", "outage", "down", "심각", "전체 장애"], 1.0),
];

fn is_among(cell: &str, words: &[&str]) -> bool {
    let spaced = || folded(cell).map(|c| if c == '_' { ' ' } else { c });
    let first = spaced().next();
    words
        .iter()
        .any(|word| word.chars().next() == first && spaced().eq(word.chars()))
}

/// Whether a cell says that there is no value.
#[rustfmt::skip]
pub(super) fn is_missing(cell: &str) -> bool {
    let words = [
        "-", "--", "–", "—", "?", "n/a", "na", "#n/a", "null", "(null)", "nil", "none", "nan", "nat",
        "\\n", "(empty)", "tbd", "없음", "미정", "0000-00-00 00:00:00",
    ];
    cell.is_empty() || is_among(cell, &words)
}

/// Whether an end or a status says that the outage goes on.
#[rustfmt::skip]
pub(super) fn is_open(cell: &str) -> bool {
    let words = [
        "open", "still open", "ongoing", "active", "unresolved", "not resolved", "new", "pending",
        "in progress", "on hold", "problem", "firing", "triggered", "acknowledged", "investigating",
        "still down", "진행중", "진행 중", "처리중", "처리 중", "조치중", "미해결", "미복구", "offen",
        "laufend", "ouvert", "en cours",
    ];
    is_among(cell, &words)
}

#[rustfmt::skip]
pub(super) fn is_resolved(status: &str) -> bool {
    let words = [
        "resolved", "closed", "done", "fixed", "completed", "완료", "해결", "종료", "복구", "gelost",
        "geschlossen", "erledigt", "resolu", "ferme",
    ];
    is_among(status, &words)
}

/// Whether a status says that there was no outage.
#[rustfmt::skip]
pub(super) fn is_cancelled(status: &str) -> bool {
    let words = [
        "cancelled", "canceled", "rejected", "false alarm", "false positive", "취소", "오탐",
        "storniert", "annule",
    ];
    is_among(status, &words)
}

/// Whether the severity of an alert, such as `Warning` or `5 - Info`, says that the node was up.
#[rustfmt::skip]
pub(super) fn is_no_outage(severity: &str) -> bool {
    let words = [
        "information", "informational", "info", "notice", "debug", "warning", "warn",
        "not classified", "unclassified", "none", "ok", "정보", "알림", "경고", "주의", "미분류",
        "분류되지 않음", "분류 안 됨", "없음", "정상", "warnung", "hinweis", "nicht klassifiziert",
        "avertissement", "non classe",
    ];
    is_among(severity.trim_matches(|c: char| !c.is_alphabetic()), &words)
}

/// Whether a state says that a node works, and cannot mean that a ticket is closed.
#[rustfmt::skip]
pub(super) fn is_up(state: &str) -> bool {
    let words = ["up", "online", "available", "operational", "healthy", "host up (hard)", "가동"];
    is_among(state, &words)
}

/// Whether a state may say that a node works, or that an alert is over.
pub(super) fn is_ok(state: &str) -> bool {
    let words = [
        "ok",
        "service ok (hard)",
        "normal",
        "정상",
        "1",
        "0",
        "true",
        "false",
        "200",
    ];
    is_among(state, &words)
}

/// Whether a state says that a monitor has no result.
pub(super) fn is_unmonitored(state: &str) -> bool {
    is_missing(state)
        || is_among(
            state,
            &["paused", "started", "pending", "unknown", "no data"],
        )
}

/// Whether the type or resolution of a ticket says that it is no outage, or only a partial one.
#[rustfmt::skip]
pub(super) fn is_other_work(kind: &str) -> bool {
    let words = [
        "task", "sub-task", "subtask", "story", "epic", "request", "service request", "change",
        "inquiry / help", "improvement", "degradation", "degraded", "duplicate", "declined",
        "won't do", "won't fix", "cannot reproduce", "요청", "문의", "중복",
    ];
    is_among(kind, &words)
}

/// Whether the name of a column means the severity of an alert. A status of `OK` or an impact of
/// `none` does not say that the node was up.
pub(super) fn names_severity(header: &str) -> bool {
    let name: String = folded(header).collect();
    let stems = ["severit", "심각도", "schweregrad", "gravite"];
    stems.iter().any(|stem| name.contains(stem))
}

/// Whether a name says that its value holds now, and not during the period of its row.
pub(in crate::history) fn names_present(name: &str) -> bool {
    has_word(name, "recent latest last current final update")
}

/// Whether a cell is the label of a row of totals.
#[rustfmt::skip]
pub(super) fn is_total(cell: &str) -> bool {
    let words = [
        "total", "totals", "subtotal", "grand", "sum", "average", "mean", "count", "합계", "총계",
        "소계", "총", "계", "평균", "summe", "gesamt", "gesamtergebnis", "ergebnis", "somme",
        "moyenne",
    ];
    let first = cell.split([' ', ':', '(']).next().unwrap_or_default();
    is_among(first, &words)
}

/// Whether a cell stands for every node, without naming them.
#[rustfmt::skip]
pub(super) fn is_everything(cell: &str) -> bool {
    let words = [
        "all", "all nodes", "all hosts", "all servers", "*", "multiple", "various", "unknown", "전체",
        "alle", "tous",
    ];
    is_among(cell, &words)
}

#[rustfmt::skip]
pub(super) fn yes_or_no(cell: &str) -> Option<bool> {
    let yes = ["yes", "y", "true", "t", "1", "x", "✓", "예", "네", "ja", "j", "wahr", "oui", "vrai"];
    let no = ["no", "n", "false", "f", "0", "아니오", "아니요", "nein", "falsch", "non", "faux"];
    is_among(cell, &yes).then_some(true).or_else(|| is_among(cell, &no).then_some(false))
}

/// Whether a probe succeeded, from a word, 1 or 0, or an HTTP status. No value is no success.
#[rustfmt::skip]
pub(in crate::history) fn is_success(cell: &str) -> Option<bool> {
    let good = ["ok", "up", "success", "succeeded", "pass", "passed", "o", "성공", "정상"];
    let bad = [
        "fail", "failed", "failure", "error", "err", "down", "timeout", "timed", "refused", "reset",
        "closed", "unreachable", "not", "nok", "ko", "x", "실패", "오류", "장애",
    ];
    let mut words = cell.split([' ', ':', '_', '-']);
    match words.clone().next()?.parse::<f64>() {
        Ok(0.0 | 400.0..600.0) => Some(false),
        Ok(1.0 | 200.0..400.0) => Some(true),
        _ if is_missing(cell) || words.any(|word| is_among(word, &bad)) => Some(false),
        _ if is_among(cell, &good) => Some(true),
        _ => yes_or_no(cell),
    }
}

/// The share of a service that an impact word stands for.
pub(super) fn impact(cell: &str) -> Option<f32> {
    let entry = IMPACTS.iter().find(|(words, _)| is_among(cell, words));
    entry.map(|(_, share)| *share)
}

/// Calls `each` with every host of `db1, db2`, `db1 db2` or `db[1-3]`.
pub(super) fn hosts(cell: &str, each: &mut impl FnMut(&str)) {
    if cell
        .bytes()
        .all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
    {
        return each(cell);
    }
    let mut depth = 0;
    let is_separator = |c: char| {
        depth += i32::from("([".contains(c)) - i32::from(")]".contains(c));
        depth == 0 && ",;|\n+".contains(c)
    };
    let parts = cell
        .split(is_separator)
        .flat_map(|part| part.split(" and "));
    let parts = parts.flat_map(|part| part.split(" & "));
    for part in parts.flat_map(|part| part.split(" / ")).map(str::trim) {
        // `db1 db2` are two hosts, `Server 1` and `rack1/node2` are one.
        fn stem(name: &str) -> Option<&str> {
            let digit = name.find(|c: char| c.is_ascii_digit());
            digit.filter(|at| *at > 0).map(|at| &name[..at])
        }
        let names = || part.split([' ', '/']).filter(|name| !name.is_empty());
        if names().all(|name| stem(name).is_some() && stem(name) == stem(part)) {
            names().for_each(|name| numbered(name, each));
        } else {
            numbered(part, each);
        }
    }
}

/// Expands `db[01-03,07]`.
fn numbered(name: &str, each: &mut impl FnMut(&str)) {
    let expanded = || {
        let (before, rest) = name.split_once('[')?;
        let (list, after) = rest.split_once(']')?;
        let mut names = Vec::new();
        for range in list.split(',').map(str::trim) {
            let (first, last) = range.split_once('-').unwrap_or((range, range));
            let numbers = first.parse::<u16>().ok()?..=last.parse().ok()?;
            let width = first.len();
            names.extend(numbers.map(|number| format!("{before}{number:0width$}{after}")));
        }
        (!names.is_empty()).then_some(names)
    };
    match expanded() {
        Some(names) => names.iter().for_each(|name| each(name)),
        None => each(name),
    }
}
