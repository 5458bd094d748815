//! The harm that `quorate explore` found, and the extent of its search, as text.

use super::explore::{fold, human};
use crate::analysis::explore::harm::{
    FaultCoverage, FullExploration, HarmFinding, HarmKind, HarmSearch,
};
use crate::diagnostic::{Diagnostic, Wording, message};
#[cfg(feature = "terminal")]
use crate::report::escape::table_row;
use std::fmt;

/// One finding, whose subjects have these display names.
pub(super) fn finding(one: &HarmFinding, subjects: &[String]) -> Diagnostic {
    let sentence = match one.harm {
        HarmKind::LostWrites => message("harm-lost-writes"),
        HarmKind::SplitBrain => message("harm-split-brain").value("seconds", one.seconds),
        HarmKind::Outage => message("harm-outage"),
    };
    let sentence = (sentence.value("subjects", subjects))
        .value("faults", &one.faults)
        .value("reason", &one.reason);
    match one.not_modelled.is_empty() {
        true => sentence,
        false => message("harm-uncertain")
            .value("text", sentence)
            .value("systems", &one.not_modelled),
    }
}

/// What was tried, what was not, and what is unknown. `list` turns names into display names.
pub(super) fn extent(
    found: &HarmSearch,
    nodes: usize,
    list: &dyn Fn(&[String]) -> Vec<String>,
) -> Vec<Diagnostic> {
    let with_kinds = |sentence: Diagnostic, is_meant: &dyn Fn(&FaultCoverage) -> bool| {
        let kinds = found.faults.iter().filter(|one| is_meant(one));
        let names = Vec::from_iter(kinds.map(|one| &one.name));
        (!names.is_empty()).then(|| sentence.value("kinds", names))
    };
    let is_begun = |one: &FaultCoverage| one.tried + one.unknown > 0;
    let mut subjects: Vec<&Vec<String>> = Vec::new();
    for one in &found.faults {
        if !one.not_modelled.is_empty() && !subjects.contains(&&one.not_modelled) {
            subjects.push(&one.not_modelled);
        }
    }
    let unknown = Vec::from_iter(subjects.into_iter().filter_map(|names| {
        let reaction = message("harm-reaction").value("subjects", list(names));
        with_kinds(reaction, &|one| one.not_modelled == *names)
    }));
    let sentences = [
        with_kinds(message("harm-tried"), &|one| {
            one.tried > 0 && one.unknown + one.skipped == 0
        }),
        with_kinds(message("harm-partly-tried"), &|one| {
            is_begun(one) && one.skipped > 0
        }),
        (found.nodes.len() < nodes).then(|| {
            message("harm-some-nodes")
                .value("count", found.nodes.len())
                .value("nodes", nodes)
        }),
        with_kinds(message("harm-not-tried"), &|one| !is_begun(one)),
        (!unknown.is_empty()).then(|| message("harm-unknown").value("reactions", &unknown)),
    ];
    sentences.into_iter().flatten().collect()
}

/// What is known of lost writes, if none were found.
pub(super) fn no_lost_writes(found: &HarmSearch) -> Option<Diagnostic> {
    let is_lost = found
        .findings
        .iter()
        .any(|one| one.harm == HarmKind::LostWrites);
    (!is_lost).then(|| match found.replicated.is_empty() {
        true => message("harm-writes-not-modelled"),
        false => message("harm-no-lost-writes").value("systems", &found.replicated),
    })
}

/// Each finding with the file name of its script.
pub fn scripts(found: &FullExploration) -> impl Iterator<Item = (String, &HarmFinding)> {
    let kinds = (found.harm.iter()).flat_map(|all| all.findings.chunk_by(|a, b| a.harm == b.harm));
    kinds
        .flat_map(|findings| findings.iter().enumerate())
        .map(|(index, one)| {
            let harm = match one.harm {
                HarmKind::LostWrites => "lost-writes",
                HarmKind::SplitBrain => "split-brain",
                HarmKind::Outage => "outage",
            };
            (format!("harm-{harm}-{}.toml", index + 1), one)
        })
}

fn remarks(found: &FullExploration, wording: Wording) -> String {
    let nodes = found.exploration.nodes.len();
    let sentences = found.harm.iter().flat_map(|harm| {
        (no_lost_writes(harm).into_iter()).chain(extent(harm, nodes, &<[String]>::to_vec))
    });
    sentences.map(|one| one.text(wording) + ".\n").collect()
}

/// A finding with its number of similar cases and its simulation run.
fn in_full(one: &HarmFinding) -> String {
    let mut text = finding(one, std::slice::from_ref(&one.subject)).to_string();
    if one.similar > 0 {
        text += &format!(" (and {} similar)", one.similar);
    }
    if one.replication > 0 {
        text += &format!(
            " (depends on timing: replay it {} times)",
            one.replication + 1
        );
    }
    text
}

/// All findings, then the extent of the search.
pub fn details(found: &FullExploration, wording: Wording) -> String {
    if found.harm.is_none() {
        return String::new();
    }
    let mut text = String::from("harm from other faults, without operators:\n");
    for (file, one) in scripts(found) {
        text += &format!("[{file}] {}\n", in_full(one));
    }
    fold(&(text + &remarks(found, wording)))
}

/// [`details`] for documents.
#[cfg(feature = "terminal")]
pub fn markdown(found: &FullExploration, wording: Wording) -> String {
    let rows = scripts(found).map(|(file, one)| table_row(vec![in_full(one), file]));
    let mut text: String = rows.collect();
    if !text.is_empty() {
        text.insert_str(0, "\n| harm | script |\n| --- | --- |\n");
    }
    if found.harm.is_some() {
        text += &format!("\n{}", remarks(found, wording));
    }
    text
}

impl fmt::Display for FullExploration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&human(&self.exploration))?;
        f.write_str(&details(self, Wording::NEUTRAL))?;
        write!(f, "{}", self.exploration.assumed)
    }
}
