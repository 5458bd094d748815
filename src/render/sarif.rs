//! Findings as SARIF 2.1.0, with the properties that GitHub code scanning requires.

use crate::render::audit::{AuditReport, FindingReport};
use crate::render::audit_details::cost_text;
use quorate_core::automaton::fnv::fnv1a;
use quorate_import::configuration::audit::Rules;
use serde_json::{Value, json};
use std::collections::HashMap;
use std::fmt::Write;

/// GitHub's limit for a description, in characters.
const MAX_DESCRIPTION: usize = 1024;

/// The log of an audit, for code review tools.
pub fn sarif(report: &AuditReport, rules: &Rules) -> Value {
    let summaries = rules.summaries();
    let descriptors = summaries.iter().map(|rule| {
        let mut help = vec![rule.text.clone()];
        if !rule.write.is_empty() {
            help.push(format!("Fix: {}", rule.write));
        }
        help.push(rules.basis(rule.code, rule.source));
        let cut = |text: &str| text.chars().take(MAX_DESCRIPTION).collect::<String>();
        json!({
            "id": rule.code,
            "shortDescription": message(&cut(&rule.text)),
            "fullDescription": message(&cut(&help.join("\n"))),
            "help": message(&help.join("\n")),
            "defaultConfiguration": { "level": rule.severity.name() },
        })
    });
    let mut seen: HashMap<(&str, u64), usize> = HashMap::new();
    let results = report.findings.iter().map(|finding| {
        // Identifies an alert across commits that move its line.
        let hash = fnv1a(finding.code.bytes().chain(finding.written.trim().bytes()));
        let occurrence = seen.entry((&finding.file, hash)).or_default();
        *occurrence += 1;
        json!({
            "ruleId": finding.code,
            "level": finding.severity,
            "message": message(&text(finding)),
            "locations": [{ "physicalLocation": {
                "artifactLocation": { "uri": uri(&finding.file) },
                "region": {
                    "startLine": finding.line,
                    "startColumn": finding.column,
                    "endLine": finding.line,
                    "endColumn": finding.column + finding.width,
                },
            }}],
            "partialFingerprints": { "primaryLocationLineHash": format!("{hash:016x}:{occurrence}") },
        })
    });
    json!({
        "$schema": "https://json.schemastore.org/sarif-2.1.0.json",
        "version": "2.1.0",
        "runs": [{
            "tool": { "driver": {
                "name": "quorate",
                "version": env!("CARGO_PKG_VERSION"),
                "rules": descriptors.collect::<Vec<_>>(),
            }},
            "columnKind": "unicodeCodePoints",
            "results": results.collect::<Vec<_>>(),
        }],
    })
}

fn text(finding: &FindingReport) -> String {
    let mut text = format!("{}.", finding.message.trim_end_matches('.'));
    if let Some(cost) = &finding.cost {
        let _ = write!(text, " Effect: {}.", cost_text(cost));
    }
    if !finding.message.contains(&finding.write) {
        let _ = write!(text, " Fix: {}", finding.write);
    }
    text
}

/// In a message single braces mark placeholders (section 3.11.5), and `[text](target)` is a link.
fn message(text: &str) -> Value {
    let text = text.replace('{', "{{").replace('}', "}}");
    json!({ "text": text.replace("](", "] (") })
}

/// A path as a URI reference (RFC 3986): relative if the path is, else a `file` URI.
fn uri(path: &str) -> String {
    let path = path.replace(std::path::MAIN_SEPARATOR, "/");
    let drive = path
        .get(..2)
        .filter(|two| cfg!(windows) && two.ends_with(':'));
    let (mut uri, rest) = match drive {
        Some(drive) => (format!("file:///{drive}"), &path[2..]),
        None if path.starts_with('/') => ("file://".to_owned(), path.as_str()),
        None => {
            let relative = path.trim_start_matches("./").trim_start_matches('/');
            (String::new(), relative)
        }
    };
    for byte in rest.bytes() {
        if byte.is_ascii_alphanumeric() || b"-._~/".contains(&byte) {
            uri.push(char::from(byte));
        } else {
            let _ = write!(uri, "%{byte:02X}");
        }
    }
    uri
}
