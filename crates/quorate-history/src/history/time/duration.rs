//! Lengths of time: `2:57:00`, `1d 2h`, `2시간 30분`, `PT2H57M`.

use super::number::DecimalMark;
use super::{DAY_S, folded, leading};
use crate::scenario::units;

const MONTH_S: f64 = 30.0 * DAY_S;

/// Units that scenarios do not have.
const UNITS: [(&str, f64); 6] = [
    ("초 sek sekunde sekunden seconde secondes", 1.0),
    ("분 mn minuten", 60.0),
    ("시간 std stunde stunden heure heures", 3600.0),
    ("일 tag tage tagen j jour jours", DAY_S),
    ("주 woche wochen semaine semaines", 7.0 * DAY_S),
    ("개월 month months monat monate mois", MONTH_S),
];

/// The length of a unit, from its sign or its name in English, Korean, German or French.
pub(crate) fn unit_s(word: &str) -> Option<f64> {
    let is_match = |name: &str| folded(word).eq(name.chars());
    let foreign = || {
        UNITS
            .iter()
            .find(|(names, _)| names.split(' ').any(is_match))
    };
    match word {
        "" | "a" | "A" => None,
        _ => units::unit_s(word)
            .ok()
            .or_else(|| foreign().map(|(_, seconds)| *seconds)),
    }
}

/// A length of time with units or colons. `2:57` is hours and minutes.
pub(crate) fn seconds(text: &str) -> Option<f64> {
    with_mark(text, DecimalMark::Point).or_else(|| with_mark(text, DecimalMark::Comma))
}

/// Like [`seconds`], with a fixed decimal mark.
pub(crate) fn with_mark(text: &str, mark: DecimalMark) -> Option<f64> {
    let text = text.trim();
    let (sign, text) = text
        .strip_prefix('-')
        .map_or((1.0, text), |rest| (-1.0, rest));
    let (is_iso, mut rest) = text
        .strip_prefix('P')
        .map_or((false, text), |rest| (true, rest));
    let mut total = None;
    // Units fall from left to right.
    let mut previous_s = f64::INFINITY;
    let mut is_after_t = false;
    while !rest.is_empty() {
        if let Some(after) = rest.strip_prefix('T').filter(|_| is_iso) {
            (is_after_t, rest) = (true, after);
        }
        let (digits, after) = leading(rest, |c| c.is_ascii_digit() || ".,".contains(c));
        if after.starts_with([':', '-', '+']) && previous_s >= DAY_S {
            return Some(sign * (total.unwrap_or(0.0) + with_colons(rest)?));
        }
        let is_unit = |c: char| c.is_alphabetic() && !(is_iso && c == 'T');
        let (word, after) = leading(after.trim_start(), is_unit);
        let unit_s = match word {
            // `2h30`
            "" if previous_s == 3600.0 && after.is_empty() => 60.0,
            "M" if is_after_t || previous_s <= DAY_S => 60.0,
            // Zabbix writes months as `1M 2d`. Alone, it could as well be minutes.
            "M" if is_iso || after.contains(['d', 'h', 'm']) => MONTH_S,
            _ => unit_s(word)?,
        };
        if unit_s >= previous_s {
            return None;
        }
        total = Some(total.unwrap_or(0.0) + mark.parse(digits)? * unit_s);
        previous_s = unit_s;
        rest = after.trim_start_matches(|c: char| c.is_whitespace() || ",.".contains(c));
        let joined = ["and ", "und ", "et "].map(|word| rest.strip_prefix(word));
        rest = joined.into_iter().flatten().next().unwrap_or(rest);
    }
    total.map(|total| sign * total)
}

/// `2:57`, `2:57:00.5`, and with days `1:02:57:00`, `1.02:57:00`, `1-02:57:00`, `1+02:57`.
fn with_colons(text: &str) -> Option<f64> {
    let whole = |digits: &str| digits.parse::<u32>().ok().map(f64::from);
    let (first, rest) = text.split_once(':')?;
    let (days, hours, rest) = match first.split_once(['.', '-', '+']) {
        Some((days, hours)) => (days, hours, rest),
        None if rest.matches(':').count() == 2 => {
            let (hours, rest) = rest.split_once(':')?;
            (first, hours, rest)
        }
        None => ("0", first, rest),
    };
    let (minutes, seconds) = rest.split_once(':').unwrap_or((rest, "0"));
    let minutes = whole(minutes).filter(|minutes| *minutes < 60.0)?;
    let seconds = seconds
        .parse()
        .ok()
        .or_else(|| DecimalMark::Comma.parse(seconds));
    let seconds = seconds.filter(|seconds| (0.0..60.0).contains(seconds))?;
    Some(whole(days)? * DAY_S + whole(hours)? * 3600.0 + minutes * 60.0 + seconds)
}
