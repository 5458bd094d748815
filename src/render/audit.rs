//! The findings of an audit with their costs, their order, and their JSON and CSV.

use quorate_analysis::report::escape::{csv_cell, terminal};
use quorate_analysis::report::files::csv::Rows;
use quorate_core::diagnostic::{Diagnostic, Language, message};
use quorate_core::sort::Sort;
use quorate_engine::estimate::Estimate;
use quorate_import::configuration::audit::{Finding, Severity, model_rules};
use quorate_import::configuration::listing::Setting;
use quorate_import::configuration::secret;
use quorate_import::configuration::source::Place;
use serde::Serialize;
use std::cmp::Ordering;

/// The downtime that a finding causes.
#[derive(Clone, Debug, Serialize)]
pub struct Cost {
    /// The service that gains most from the fix.
    pub service: String,
    /// Minutes of downtime a year that the fix saves.
    pub minutes_per_year: Estimate,
}

impl Cost {
    /// Whether the saving is statistically significant.
    pub(super) fn is_significant(&self) -> bool {
        self.minutes_per_year.low > 0.0
    }
}

/// One finding of an audit rule.
#[derive(Clone, Debug, Serialize)]
pub struct FindingReport {
    /// The code of the rule.
    pub code: String,
    /// error, warning or note.
    pub severity: &'static str,
    /// The file, as it was found.
    pub file: String,
    /// The line, from 1.
    pub line: usize,
    /// The character in the line, from 1.
    pub column: usize,
    /// The problem and its consequence.
    pub message: String,
    /// What to write instead.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub write: String,
    /// Whether it risks data loss, whatever its effect on availability.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub about_data: bool,
    /// The cost, if it was simulated.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cost: Option<Cost>,
    /// The evidence for the rule: `confirmed` on the daemon, `read` in a source, or `reasoned`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub evidence: Option<&'static str>,
    /// The evidence in words.
    #[serde(skip)]
    pub(crate) basis: Option<String>,
    /// The line as it is written, without secrets.
    #[serde(skip)]
    pub(crate) written: String,
    /// The number of characters to underline.
    #[serde(skip)]
    pub(crate) width: usize,
    /// `message` and `write` in Korean, where the rule has them.
    #[serde(skip)]
    pub(crate) korean: Option<[String; 2]>,
}

impl FindingReport {
    /// A finding, and what it costs if that is known.
    pub fn new(finding: &Finding, cost: Option<Cost>) -> FindingReport {
        let location = &finding.place;
        FindingReport {
            code: finding.code.clone(),
            severity: finding.severity.name(),
            file: location.source.path.clone(),
            line: location.line(),
            column: location.column(),
            message: finding.message.clone(),
            write: finding.write.clone(),
            about_data: finding.about_data,
            cost,
            evidence: None,
            basis: None,
            korean: None,
            written: line_of(location),
            width: location
                .text()
                .lines()
                .next()
                .map_or(1, |text| text.chars().count().max(1)),
        }
    }

    /// Adds the evidence for the finding's rule.
    #[cfg(feature = "files")]
    pub(crate) fn with_evidence(self, rules: &quorate_import::configuration::audit::Rules) -> Self {
        let evidence = rules.evidence(&self.code);
        FindingReport {
            evidence: evidence.map(|evidence| evidence.name()),
            basis: evidence.map(|evidence| evidence.to_string()),
            ..self
        }
    }

    /// `message` and `write` in a language, or else in English.
    pub(crate) fn texts(&self, language: Language) -> [&str; 2] {
        let korean = self
            .korean
            .as_ref()
            .filter(|_| language == Language::Korean);
        korean.map_or([&self.message, &self.write], |[message, write]| {
            [message, write]
        })
    }

    pub(super) fn severity_label(&self) -> Diagnostic {
        match self.severity {
            name if name == Severity::Error.name() => message("summary-audit-error"),
            name if name == Severity::Warning.name() => message("summary-audit-warning"),
            _ => message("summary-audit-note"),
        }
    }

    /// Whether it comes from the model. Two such findings are never repeats of each other.
    pub(super) fn is_of_model(&self) -> bool {
        model_rules::ALL.iter().any(|rule| rule.code == self.code)
    }

    pub(super) fn significant_cost(&self) -> Option<&Cost> {
        self.cost.as_ref().filter(|cost| cost.is_significant())
    }

    /// Its statistically significant downtime, in minutes a year.
    pub(super) fn minutes(&self) -> f64 {
        self.significant_cost()
            .map_or(0.0, |cost| cost.minutes_per_year.estimate)
    }

    /// Errors that cannot be simulated come first, because their daemon does not start. The others
    /// follow by downtime, severity and data risk.
    fn order(&self, other: &FindingReport) -> Ordering {
        let is = |finding: &FindingReport, severity: Severity| finding.severity == severity.name();
        let key = |finding: &FindingReport| {
            let is_error = is(finding, Severity::Error);
            let severity = (is_error, is(finding, Severity::Warning));
            (
                is_error && finding.cost.is_none(),
                finding.minutes(),
                severity,
                finding.about_data,
            )
        };
        key(other)
            .partial_cmp(&key(self))
            .unwrap_or(Ordering::Equal)
    }

    /// Omits the quoted line if it is among these files and line numbers.
    #[cfg(feature = "files")]
    pub(crate) fn without_quoting(
        mut self,
        lines: &std::collections::HashSet<(String, usize)>,
    ) -> Self {
        if lines.contains(&(self.file.clone(), self.line)) {
            self.written.clear();
        }
        self
    }
}

/// The source line at a location; empty if it might contain a secret.
fn line_of(location: &Place) -> String {
    let text = &location.source.text;
    let start = text[..location.span.start]
        .rfind('\n')
        .map_or(0, |at| at + 1);
    let line = text[start..].lines().next().unwrap_or_default();
    if secret::has_secret(line) {
        String::new()
    } else {
        terminal(&line.trim_end().replace('\t', " ")).into_owned()
    }
}

/// All findings of a cluster.
#[derive(Clone, Debug, Serialize)]
pub struct AuditReport {
    /// Version of this format.
    pub schema: u32,
    /// The findings, by cost.
    pub findings: Vec<FindingReport>,
    /// Remarks on how the costs were computed, or why they are missing.
    pub notes: Vec<String>,
}

impl AuditReport {
    /// The number of findings of at least this severity.
    pub fn count(&self, min: Severity) -> usize {
        let names = [Severity::Error, Severity::Warning, Severity::Note];
        let names: Vec<&str> = names
            .into_iter()
            .filter(|severity| *severity >= min)
            .map(Severity::name)
            .collect();
        self.findings
            .iter()
            .filter(|finding| names.contains(&finding.severity))
            .count()
    }
}

#[cfg(feature = "files")]
pub(crate) fn by_cost(mut findings: Vec<FindingReport>) -> Vec<FindingReport> {
    findings.order_by(FindingReport::order);
    findings
}

/// The findings by cost, each with its repeats.
pub(super) fn grouped(report: &AuditReport) -> Vec<Vec<&FindingReport>> {
    let mut groups: Vec<Vec<&FindingReport>> = Vec::new();
    for finding in &report.findings {
        let is_same = |group: &&mut Vec<&FindingReport>| {
            let is_repeat = |other: &&FindingReport| {
                other.file == finding.file && !other.is_of_model()
                    || other.message == finding.message
            };
            group[0].code == finding.code && group.iter().any(is_repeat)
        };
        match groups.iter_mut().find(is_same) {
            Some(group) => group.push(finding),
            None => groups.push(vec![finding]),
        }
    }
    groups.order_by(|a, b| a[0].order(b[0]));
    groups
}

/// The numbers of errors, warnings and notes, without repeats.
pub(super) fn severity_counts(groups: &[Vec<&FindingReport>]) -> [usize; 3] {
    [Severity::Error, Severity::Warning, Severity::Note].map(|severity| {
        groups
            .iter()
            .filter(|group| group[0].severity == severity.name())
            .count()
    })
}

/// A row for each finding.
pub fn csv(report: &AuditReport) -> String {
    let mut rows = Rows::new([
        "code",
        "severity",
        "file",
        "line",
        "column",
        "message",
        "minutes_per_year",
    ]);
    for finding in &report.findings {
        let minutes = finding.cost.as_ref().map_or(String::new(), |cost| {
            format!("{}", cost.minutes_per_year.estimate)
        });
        let (file, message) = (csv_cell(&finding.file), csv_cell(&finding.message));
        rows.add([
            &finding.code,
            finding.severity,
            &*file,
            &finding.line.to_string(),
            &finding.column.to_string(),
            &*message,
            &minutes,
        ]);
    }
    rows.text()
}

/// A scenario that was imported, with the settings that it was made from.
#[derive(Debug, Serialize)]
pub struct ImportReport {
    /// Version of this format.
    pub schema: u32,
    /// Hosts with files, by name.
    pub hosts: Vec<String>,
    /// One entry for each setting.
    pub values: Vec<Setting>,
    /// The findings of the audit rules, without costs.
    pub findings: Vec<FindingReport>,
    /// The assumptions that stand in for what no file says.
    pub assumed: Vec<String>,
    /// Systems that were recognised and that have no model.
    pub unknown: Vec<String>,
    /// The scenario, if the files are sufficient for one.
    pub scenario: Option<String>,
}
