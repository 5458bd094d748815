//! What each code means, for `audit --explain` and SARIF.

use super::keywords::{MISSPELT, UNFIT};
use super::rules::{BROKEN, DRIFT, INCOMPLETE, INCOMPLETE_TEXT};
use super::{Evidence, Rules, Severity, model_rules, traps};
use crate::data;
use crate::diagnostic::Language;
use crate::sort::Sort;

const DRIFT_TEXT: &str = "configuration drift: one host has a setting differently from all its peers, which may show only after a failover";

/// A template with names in place of its expressions.
fn plain(template: &str) -> String {
    let mut parts = template.split("{{");
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| {
        let (expression, rest) = part.split_once("}}").unwrap_or((part, ""));
        let name = expression
            .trim()
            .trim_start_matches("it.")
            .trim_start_matches("file.");
        let is_name = name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
        let name = if is_name {
            name.to_uppercase()
        } else {
            "...".to_owned()
        };
        text + &name + rest
    })
}

/// What a code means, without the values of any one finding.
pub struct Summary<'a> {
    pub code: &'a str,
    pub severity: Severity,
    pub text: String,
    pub write: String,
    pub source: &'a str,
}

impl Rules {
    /// Every code that a finding can have.
    #[doc(hidden)]
    pub fn summaries(&self) -> Vec<Summary<'_>> {
        let keywords = "models/*/keywords.toml";
        let of_readers = [
            (
                BROKEN,
                "a file has a syntax error",
                "the daemon's file format",
            ),
            (INCOMPLETE, INCOMPLETE_TEXT, "docs/reference/audit.md"),
            (MISSPELT, "a keyword is misspelt", keywords),
            (
                UNFIT,
                "a setting has a value that the daemon does not accept",
                keywords,
            ),
        ];
        let of_readers = of_readers.map(|(code, text, source)| Summary {
            code,
            severity: Severity::Warning,
            text: text.to_owned(),
            write: String::new(),
            source,
        });
        let of_rules = self.all().map(|rule| Summary {
            code: &rule.code,
            severity: rule.severity,
            text: plain(&rule.text),
            write: plain(&rule.write),
            source: &rule.source,
        });
        let of_agreements = self.agreements.iter().map(|one| Summary {
            code: &one.code,
            severity: one.severity,
            text: match one.same.is_empty() {
                true => format!(
                    "{} must differ between hosts: {}",
                    one.different.join(", "),
                    one.text
                ),
                false => format!(
                    "{} must be the same on all hosts: {}",
                    one.same.join(", "),
                    one.text
                ),
            },
            write: String::new(),
            source: &one.source,
        });
        let of_traps = data::parameters::traps().map(|(_, trap)| Summary {
            code: &trap.code,
            severity: traps::severity(trap),
            text: traps::text(trap, Language::English),
            write: trap.write.en.clone(),
            source: &trap.source,
        });
        let mut all: Vec<Summary<'_>> = of_readers.into();
        all.push(Summary {
            code: DRIFT,
            severity: Severity::Note,
            text: DRIFT_TEXT.to_owned(),
            write: String::new(),
            source: "a comparison of the hosts' files (docs/reference/audit.md)",
        });
        all.extend(of_rules.chain(of_agreements).chain(of_traps));
        all.extend(model_rules::ALL.map(|rule| Summary {
            code: rule.code,
            severity: rule.severity,
            text: rule.text.to_owned(),
            write: String::new(),
            source: model_rules::SOURCE,
        }));
        all.order_by(|a, b| a.code.cmp(b.code));
        all.dedup_by_key(|one| one.code);
        all
    }

    /// The evidence for a code, unless its findings come from reading a file or from a simulation.
    #[doc(hidden)]
    pub fn evidence(&self, code: &str) -> Option<Evidence<'_>> {
        let agreement = || self.agreements.iter().find(|one| one.code == code);
        let trap = || data::parameters::traps().find(|(_, trap)| trap.code == code);
        let source = (self.get(code).map(|rule| &rule.source))
            .or_else(|| Some(&agreement()?.source))
            .or_else(|| Some(&trap()?.1.source))?;
        let confirmed = self.confirmed.get(code).map(String::as_str);
        Some(Evidence::of(source, confirmed))
    }

    /// The lines about the source of a code and its evidence.
    #[doc(hidden)]
    pub fn basis(&self, code: &str, source: &str) -> String {
        match self.evidence(code) {
            Some(Evidence::Read(_)) => format!("Source: {source}\nEvidence: read in that source"),
            Some(evidence) => format!("Source: {source}\nEvidence: {evidence}"),
            None => format!("Source: {source}"),
        }
    }

    /// Why a code is no longer used, and the rule that this names as its successor.
    fn tell_retired(&self, code: &str) -> Option<String> {
        let (code, reason) = self.retired.get_key_value(&code.to_uppercase())?;
        let mut words = reason.split(|c: char| !c.is_ascii_alphanumeric());
        let successor = words.find_map(|word| self.tell(&self.get(word)?.code));
        let successor = successor.map_or(String::new(), |text| format!("\n{text}"));
        Some(format!("{code}, retired\n\n{reason}\n{successor}"))
    }

    /// A rule in words: what it says, who says so, and how to see it. None if there is no such code.
    pub fn tell(&self, code: &str) -> Option<String> {
        if code.eq_ignore_ascii_case(BROKEN) {
            return Some(format!(
                "{BROKEN}, error or warning\n\nA file is truncated or has a line that cannot be parsed.\nIt is an error if the daemon is known to refuse it, and the file is not a template.\n"
            ));
        }
        if code.eq_ignore_ascii_case(INCOMPLETE) {
            return Some(format!("{INCOMPLETE}, warning\n\n{INCOMPLETE_TEXT}\n"));
        }
        if code.eq_ignore_ascii_case(DRIFT) {
            return Some(format!("{DRIFT}, note\n\n{DRIFT_TEXT}\n"));
        }
        if code.eq_ignore_ascii_case(MISSPELT) {
            return Some(format!(
                "{MISSPELT}, warning\n\nA keyword looks like a misspelling of one in models/*/keywords.toml.\nHAProxy and DRBD refuse to start; keepalived and Corosync ignore the line.\n"
            ));
        }
        if code.eq_ignore_ascii_case(UNFIT) {
            return Some(format!(
                "{UNFIT}, error or warning\n\nA value is not a valid duration or IPv4 address, is out of range, or is not one of the allowed keywords.\nSource: models/*/keywords.toml\n"
            ));
        }
        let agreement = self
            .agreements
            .iter()
            .find(|one| one.code.eq_ignore_ascii_case(code));
        if let Some(one) = agreement {
            let keys: Vec<&str> = one
                .same
                .iter()
                .chain(&one.different)
                .map(String::as_str)
                .collect();
            let must = if one.same.is_empty() {
                "must differ"
            } else {
                "must be the same"
            };
            let (code, severity, text) = (&one.code, one.severity.name(), &one.text);
            return Some(format!(
                "{code}, {severity} ({})\n\nThese settings {must} across hosts: {}; {text}.\n{}\n",
                one.format,
                keys.join(", "),
                self.basis(code, &one.source)
            ));
        }
        let Some(rule) = self.get(code) else {
            return traps::describe(code, self)
                .or_else(|| model_rules::describe(code))
                .or_else(|| self.tell_retired(code));
        };
        let mut text = format!(
            "{}, {} ({})\n\n{}\n",
            rule.code,
            rule.severity.name(),
            rule.format,
            plain(&rule.text)
        );
        if !rule.write.is_empty() {
            text.push_str(&format!("Fix: {}\n", plain(&rule.write)));
        }
        text.push_str(&format!("{}\n", self.basis(&rule.code, &rule.source)));
        if !rule.example.is_empty() {
            let lines = rule
                .example
                .trim()
                .lines()
                .map(|line| format!("  {line}\n"));
            text.push_str(&format!("\nFor example:\n\n{}", lines.collect::<String>()));
        }
        if let Some(story) = self.story(rule) {
            let name = rule.shows.as_deref().unwrap_or_default();
            text.push_str(&format!(
                "\n{}\nSave this as {name}.toml, and simulate it with: quorate replay {} {name}.toml\n\n{}",
                story.text,
                story.design,
                story.script.trim_start()
            ));
        }
        Some(text)
    }
}
