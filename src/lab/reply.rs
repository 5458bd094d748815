//! Reads what a student has typed, in English or Korean. `None` means that it is not understood.

use quorate_core::scenario::units;
use std::collections::BTreeSet;

/// The words for each state, and for yes and no, without spaces, hyphens and underscores.
const STATES: [(&str, &[&str]); 6] = [
    ("yes", &["yes", "y", "예", "네", "응", "가능", "가능합니다"]),
    (
        "no",
        &[
            "no",
            "n",
            "아니요",
            "아니오",
            "아뇨",
            "아니",
            "불가",
            "불가능",
            "불가능합니다",
        ],
    ),
    ("up", &["up", "works", "정상"]),
    ("degraded", &["degraded", "저하", "성능저하"]),
    ("read_only", &["readonly", "읽기전용"]),
    ("down", &["down", "중단"]),
];
const NO_NODE: [&str; 7] = [
    "nobody",
    "none",
    "no node",
    "neither",
    "없음",
    "없다",
    "없습니다",
];
const EVERY_NODE: [&str; 6] = ["all", "both", "모두", "전부", "둘 다", "둘다"];
const ENDLESS: [&str; 12] = [
    "forever",
    "for ever",
    "never",
    "never ends",
    "indefinitely",
    "infinite",
    "infinity",
    "inf",
    "∞",
    "영원히",
    "무한",
    "계속",
];

/// Lowercases a reply and strips filler such as "about" and final punctuation.
fn bare(reply: &str) -> String {
    let reply = reply.to_lowercase();
    let reply = reply.trim().trim_end_matches(['.', '!']);
    let reply = reply
        .trim_start_matches("about ")
        .trim_start_matches(['약', '~']);
    reply.trim_end_matches("입니다").trim().to_owned()
}

fn without_unit<'a>(reply: &'a str, units: &[&str]) -> &'a str {
    let number = units.iter().find_map(|unit| reply.strip_suffix(unit));
    number.unwrap_or(reply).trim_end()
}

fn number(text: &str) -> Option<f64> {
    text.parse()
        .ok()
        .filter(|number: &f64| number.is_finite() && *number >= 0.0)
}

/// A state as timelines name it, `yes` or `no`.
pub(super) fn state(reply: &str) -> Option<&'static str> {
    let reply = bare(reply).replace([' ', '-', '_'], "");
    let entry = STATES
        .iter()
        .find(|(_, words)| words.contains(&reply.as_str()));
    entry.map(|(state, _)| *state)
}

pub(super) fn is_every_node(reply: &str) -> bool {
    EVERY_NODE.contains(&bare(reply).as_str())
}

pub(super) fn is_endless(reply: &str) -> bool {
    ENDLESS.contains(&bare(reply).as_str())
}

/// Names of nodes, in lower case.
pub(super) fn names(reply: &str) -> Option<BTreeSet<String>> {
    let reply = bare(reply);
    if NO_NODE.contains(&reply.as_str()) {
        return Some(BTreeSet::new());
    }
    let words = reply.split([',', ' ', ';', '+', '와', '과']);
    let names = words.filter(|word| !["", "and", "or", "및", "또는"].contains(word));
    let names: BTreeSet<String> = names.map(str::to_owned).collect();
    (!names.is_empty()).then_some(names)
}

pub(super) fn count(reply: &str) -> Option<usize> {
    let reply = bare(reply);
    if NO_NODE.contains(&reply.as_str()) {
        return Some(0);
    }
    without_unit(&reply, &["servers", "server", "nodes", "node", "대", "개"])
        .parse()
        .ok()
}

/// Two readings, because the comma of `1,050` may be a decimal mark or a thousands separator.
pub(super) fn seconds(reply: &str) -> Option<[f64; 2]> {
    let mut reply = bare(reply);
    for (word, unit) in [("밀리초", "ms"), ("초", "s"), ("분", "min"), ("시간", "h")] {
        reply = reply.replace(word, unit);
    }
    let read = |text: String| number(&text).or_else(|| units::duration_s(&text).ok());
    let decimal = read(reply.replace(',', "."));
    let is_group = |after: &str| after.bytes().take_while(u8::is_ascii_digit).count() == 3;
    let is_grouped = !reply.starts_with('0') && reply.split(',').skip(1).all(is_group);
    let grouped = read(reply.replace(',', "")).filter(|_| is_grouped);
    Some([decimal.or(grouped)?, grouped.or(decimal)?])
}

/// Nines, or an availability in percent.
pub(super) fn nines(reply: &str) -> Option<f64> {
    let reply = bare(reply).replace(',', ".");
    match reply.strip_suffix('%') {
        Some(percent) => {
            let percent = number(percent.trim_end()).filter(|percent| *percent <= 100.0)?;
            Some(-(1.0 - percent / 100.0).log10())
        }
        None => number(without_unit(&reply, &["nines", "nine", "나인"])),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_combination_of_fragments_panics_or_gives_a_negative_number() {
        let fragments = [
            "", "0", "100", "1e999", "nan", "-", ",", ".", " ", "%", "초", "h", "약", "İ",
        ];
        let size = fragments.len();
        for index in 0..size.pow(4) {
            let text: String = (0..4)
                .map(|place| fragments[index / size.pow(place) % size])
                .collect();
            let mut numbers = seconds(&text).into_iter().flatten().chain(nines(&text));
            assert!(numbers.all(|number| number >= 0.0), "{text}");
            assert!(count(&text).is_none() || text.contains('0'), "{text}");
            assert!(
                !names(&text).is_some_and(|names| names.is_empty()),
                "{text}"
            );
            assert_eq!(state(&text), None, "{text}");
        }
    }
}
