//! The summary of an audit: how many findings there are, and which cause the most downtime.

use super::import_summary as import;
use crate::render::audit::{AuditReport, FindingReport, grouped, severity_counts};
use quorate_analysis::report::document::{Table, Tone};
use quorate_analysis::report::text::numbers;
use quorate_analysis::report::text::summary::{Summary, Topic};
use quorate_core::diagnostic::{Diagnostic, Wording, message};
use quorate_import::configuration::audit::model_rules::AVAILABILITY;

/// A finding takes about three lines.
const MAX_ROWS: usize = 5;

/// The table leaves out shared folders until no path is longer than this.
const LONGEST_PATH: usize = 40;

/// A finding and its repeats.
type Group<'a> = Vec<&'a FindingReport>;

/// The finding to look at first.
pub(crate) fn first_finding(report: &AuditReport) -> Option<&FindingReport> {
    grouped(report).first().map(|group| group[0])
}

pub(crate) fn of(report: &AuditReport, diagnostics: &[Diagnostic], wording: Wording) -> Summary {
    let mut summary = Summary::new(wording).with_max_rows(MAX_ROWS);
    let groups = grouped(report);
    let [errors, warnings, notes] = severity_counts(&groups);
    let is_partial = diagnostics.iter().any(import::is_about_unread_file);
    let tone = match (errors, warnings) {
        (0, 0) if !is_partial => Tone::Good,
        (0, _) => Tone::Undecided,
        _ => Tone::Bad,
    };
    let verdict = if groups.is_empty() && is_partial {
        message("summary-audit-clean-so-far")
    } else if groups.is_empty() {
        message("summary-audit-clean")
    } else {
        message("summary-audit-counts")
            .value("errors", errors)
            .value("warnings", warnings)
            .value("notes", notes)
    };
    summary.verdict(tone, &verdict);
    if diagnostics.iter().any(|note| note.is("audit-interrupted")) {
        summary.verdict(tone, &Diagnostic::warning("audit-interrupted"));
    } else if let Some(sentence) = most_downtime(&groups, wording) {
        summary.verdict(tone, &sentence);
    }
    summary.table(table(&by_rule(&groups), diagnostics, wording));
    if let Some(first) =
        first_finding(report).filter(|finding| !finding.message.contains(&finding.write))
    {
        let fix = message("summary-audit-fix").value("code", &first.code);
        let [_, write] = first.texts(wording.language());
        summary.fact(Topic::Improve.always(fix.value("fix", write)));
    }
    summary.add_verdicts(tone, import::guess_count(diagnostics));
    summary.add_cautions(import::unread_files(diagnostics));
    for note in diagnostics {
        let is_unknown = note.is("audit-costs-unknown") || note.is("audit-fix-not-simulated");
        if is_unknown || import::is_other_warning(note) && !note.is("audit-interrupted") {
            summary.caution(note);
        }
    }
    summary
}

/// The finding with the largest significant downtime. Nothing if no fix was simulated.
fn most_downtime(groups: &[Group<'_>], wording: Wording) -> Option<Diagnostic> {
    let findings = groups.iter().map(|group| group[0]);
    let simulated =
        findings.filter(|finding| finding.cost.is_some() && finding.code != AVAILABILITY.code);
    // On a tie, `min_by` takes the first in the table, where `max_by` would take the last.
    let worst = simulated.min_by(|a, b| b.minutes().total_cmp(&a.minutes()))?;
    let Some(cost) = worst.significant_cost() else {
        return Some(message("summary-audit-nothing-significant"));
    };
    let seconds = cost.minutes_per_year.scaled(60.0);
    let interval = numbers::duration_interval(&seconds, wording.language());
    let downtime = if interval.is_empty() {
        message("summary-audit-downtime-exact")
    } else {
        message("summary-audit-downtime").value("interval", interval)
    };
    let sentence = message("summary-audit-most-downtime")
        .value("code", &worst.code)
        .value("service", &cost.service);
    Some(sentence.value(
        "downtime",
        downtime.value("time", numbers::duration(&seconds)),
    ))
}

fn table(groups: &[Group<'_>], diagnostics: &[Diagnostic], wording: Wording) -> Table {
    let text = |label: Diagnostic| label.text(wording);
    let files: Vec<&str> = groups.iter().map(|group| &*group[0].file).collect();
    let folder = shared_folder(&files);
    let row = |group: &Group<'_>| {
        let first = group[0];
        let location = format!("{}:{}", &first.file[folder.len()..], first.line);
        let finding = match group.len() - 1 {
            0 => message("summary-audit-finding"),
            more => message("summary-audit-finding-repeated").value("more", more),
        };
        let [problem, _] = first.texts(wording.language());
        vec![
            text(first.severity_label()),
            first.code.clone(),
            downtime(first, wording),
            text(finding.value("place", location).value("text", problem)),
        ]
    };
    let header = [
        message("summary-audit-severity"),
        message("summary-audit-rule"),
        message("summary-audit-downtime-per-year"),
        message("summary-audit-location"),
    ];
    let mut legend = Vec::new();
    if !folder.is_empty() {
        legend.push(message("summary-audit-folder").value("folder", folder));
    }
    let findings = || groups.iter().map(|group| group[0]);
    if findings().any(|finding| finding.cost.is_some()) {
        legend.push(message("summary-audit-legend"));
        let basis = diagnostics
            .iter()
            .find(|note| note.is("audit-costs-of-import"));
        legend.extend(basis.cloned());
    }
    if findings().any(|finding| finding.cost.is_none() && !finding.about_data) {
        legend.push(message("summary-audit-legend-unknown"));
    }
    Table {
        numeric: vec![2],
        legend: legend.into_iter().map(text).collect(),
        ..Table::of_texts(header.map(text).to_vec(), groups.iter().map(row).collect())
    }
}

fn downtime(finding: &FindingReport, wording: Wording) -> String {
    match &finding.cost {
        Some(cost) if cost.is_significant() => {
            numbers::duration(&cost.minutes_per_year.scaled(60.0))
        }
        _ if finding.about_data => message("summary-audit-data-risk").text(wording),
        Some(cost) if cost.minutes_per_year.high > 0.0 => {
            let mut at_most = cost.minutes_per_year.scaled(60.0);
            // An estimate of zero is shown as its upper bound.
            (at_most.estimate, at_most.low) = (0.0, 0.0);
            numbers::duration(&at_most)
        }
        Some(_) => message("summary-audit-no-downtime").text(wording),
        None => "?".to_owned(),
    }
}

/// The shared folder, with its final slash, that the table leaves out. As little as possible,
/// because the rest of a path names the host.
fn shared_folder<'a>(files: &[&'a str]) -> &'a str {
    let longest = files.iter().copied().max_by_key(|file| file.len());
    let (longest, mut shared) = (longest.unwrap_or_default(), "");
    for (at, _) in longest.match_indices('/') {
        let folder = &longest[..=at];
        let is_short = longest.len() - shared.len() <= LONGEST_PATH;
        if is_short || !files.iter().all(|file| file.starts_with(folder)) {
            break;
        }
        shared = folder;
    }
    shared
}

/// One group for each rule, so that a rule that applies to many hosts leaves room for the others.
fn by_rule<'a>(groups: &[Group<'a>]) -> Vec<Group<'a>> {
    let mut merged: Vec<Group<'a>> = Vec::new();
    for group in groups {
        let rule = |group: &Group<'a>| (&group[0].code, group[0].severity);
        match merged
            .iter_mut()
            .find(|other| rule(other) == rule(group) && !group[0].is_of_model())
        {
            Some(other) => other.extend(group),
            None => merged.push(group.clone()),
        }
    }
    merged
}
