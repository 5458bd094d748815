use super::catalogue::AREAS;
use super::template::{Piece, formatted, pieces, render};
use super::*;
use serde_json::json;
use std::collections::BTreeSet;
use std::path::Path;

/// The values and options that a template shows. Panics on a format that does not exist.
fn placeholders(code: &str, template: &str) -> BTreeSet<String> {
    let mut shown = BTreeSet::new();
    for piece in pieces(template) {
        match piece {
            Piece::Text(_) => {}
            // Korean has no plural, so a choice of words is no placeholder of its own.
            Piece::Value { format, .. } if format.contains('|') && !format.contains('#') => {}
            Piece::Value { name, format } => {
                let fits = |value| formatted(&value, format, Wording::NEUTRAL).is_some();
                let is_known = format.is_empty() || fits(json!(1)) || fits(json!([1]));
                assert!(is_known, "{code}: no format `{format}`");
                shown.insert(name.to_owned());
            }
            Piece::Option { name, value } => {
                assert!(!name.contains('-'), "{code}: options are in snake_case");
                shown.insert(format!("option {name} {value:?}"));
            }
        }
    }
    shown
}

/// All Rust source below `folder`, without white space and without this file.
fn source(folder: &Path) -> String {
    let entries = std::fs::read_dir(folder).into_iter().flatten();
    let text = |path: &Path| match path.extension() {
        None => source(path),
        Some(rust) if rust == "rs" && !path.ends_with("diagnostic/tests.rs") => {
            let text = std::fs::read_to_string(path).expect("source");
            text.split_whitespace().collect()
        }
        Some(_) => String::new(),
    };
    entries.map(|e| text(&e.expect("entry").path())).collect()
}

#[test]
fn every_code_is_defined_once_in_both_languages_with_the_same_placeholders() {
    let mut codes = BTreeSet::new();
    for (code, entry) in AREAS.iter().flat_map(|area| area.entries()) {
        assert!(codes.insert(code), "{code} is defined twice");
        let [english, korean] = [Language::English, Language::Korean].map(|l| entry.template(l));
        assert!(!english.is_empty() && !korean.is_empty(), "{code}");
        let is_flag = |word: &str| {
            let name = word.trim_start_matches(['(', '`']).strip_prefix("--");
            name.is_some_and(|name| name.starts_with(char::is_alphabetic))
        };
        let mut words = english.split(' ').chain(korean.split(' '));
        assert!(
            !words.any(is_flag),
            "{code}: write a flag as {{option:name}}"
        );
        let (en, ko) = (placeholders(code, english), placeholders(code, korean));
        assert_eq!(en, ko, "{code}");
    }
    assert!(!codes.is_empty());
}

#[test]
fn the_source_and_the_catalogue_have_the_same_codes() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    // Configuration items have a method `is` too, and their keys look like codes.
    let importers = source(&root.join("crates/quorate-import/src"));
    let source = std::fs::read_dir(root.join("crates"))
        .expect("a folder")
        .map(|entry| entry.expect("a crate").path())
        .chain([root.join("python"), root])
        .map(|package| source(&package.join("src")))
        .collect::<String>();
    let constructors = ["note", "warning", "error"].map(|name| format!("Diagnostic::{name}(\""));
    let codes = BTreeSet::from_iter(
        AREAS
            .iter()
            .flat_map(|area| area.entries().keys().map(String::as_str)),
    );
    let quoted = BTreeSet::from_iter(source.split('"'));
    let mut faults = Vec::new();
    for call in constructors
        .iter()
        .map(String::as_str)
        .chain(["message(\"", "text!(\"", ".is(\""])
    {
        for after in source.split(call).skip(1) {
            let code = after.split('"').next().unwrap_or_default();
            // Other types have a method `is` too; every code has a hyphen.
            let is_key = || importers.contains(&format!(".is(\"{code}\")"));
            let is_code = || call.starts_with("Diagnostic") || (code.contains('-') && !is_key());
            if !codes.contains(code) && is_code() {
                faults.push(format!("{code} has no text"));
            }
        }
    }
    for code in codes {
        // Stored results still need these texts.
        let is_retired = [
            "forecast-rare-overloads",
            "forecast-splitting-failed",
            "forecast-without-splitting",
            "solve-for-central-values",
        ]
        .contains(&code);
        // A part is looked up by its name, and the report's script has a test of its own.
        let is_indirect = code.starts_with("part-") || code.starts_with("page-");
        if !is_retired && !is_indirect && !quoted.contains(code) {
            faults.push(format!("{code} is not used"));
        }
    }
    assert_eq!(faults, [""; 0]);
}

#[test]
fn values_are_shown_in_their_formats() {
    let inner = Diagnostic::warning("run-interrupted").value("replications", 1);
    let diagnostic = Diagnostic::note("any")
        .services(["read", "write", "login"])
        .value("seconds", 419_142.31)
        .value("share", 0.25)
        .value("whole", 12.0)
        .value("endless", f64::INFINITY)
        .value("inner", &inner);
    for (template, expected) in [
        (
            "{services:prefix}{whole:one|# times}",
            "read, write, login: 12 times",
        ),
        (
            "{services:and} {services:is|are}",
            "read, write and login are",
        ),
        ("{services:count}: {services:;}", "3: read; write; login"),
        ("{seconds:duration} {seconds:count}", "4.85 d 419,142"),
        (
            "{seconds:.1} {seconds:.0e} {share:e}",
            "419142.3 4e5 2.5e-1",
        ),
        (
            "{share:percent} {share:.1%} {share:number}",
            "25% 25.0% 0.250",
        ),
        ("{{ {whole} }} {endless:.1} {absent}", "{ 12 } ? ?"),
        ("{inner}", &inner.to_string()),
    ] {
        assert_eq!(render(template, &diagnostic, Wording::NEUTRAL), expected);
    }
}

#[test]
fn options_are_spelled_by_the_caller() {
    let diagnostic = Diagnostic::note("any").value("name", "lost").value("n", 2);
    let template = "{option:rel_err}, {option:engine=rare}, {option:$name=$n}";
    let shouted = Wording::new(Language::English, |name, value| {
        format!("{}({})", name.to_uppercase(), value.unwrap_or_default())
    });
    assert_eq!(
        render(template, &diagnostic, Wording::NEUTRAL),
        "`rel_err`, `engine=rare`, `lost=2`"
    );
    assert_eq!(
        render(template, &diagnostic, shouted),
        "REL_ERR(), ENGINE(rare), LOST(2)"
    );
}

#[test]
fn a_diagnostic_of_a_later_release_loads_and_shows() {
    let later = json!({
        "code": "leap-second", "severity": "hint", "services": ["write"],
        "values": { "years": 12.5 }, "more": true,
    });
    let later: Diagnostic = serde_json::from_value(later).expect("it loads");
    assert_eq!(later.severity, Severity::Warning);
    assert_eq!(later.to_string(), "write: leap-second (years = 12.5)");
    let saved = serde_json::to_string(&later).expect("JSON");
    assert_eq!(serde_json::from_str::<Diagnostic>(&saved).ok(), Some(later));
}

#[test]
fn notes_and_warnings_follow_the_diagnostics() {
    #[derive(Default)]
    struct Report {
        diagnostics: Vec<Diagnostic>,
        notes: Vec<String>,
        warnings: Vec<String>,
    }
    diagnosed!(Report, notes, warnings);
    let stopped = Diagnostic::warning("run-interrupted").value("replications", 3);
    let mut report = Report::default();
    report.diagnose([stopped.clone(), Diagnostic::note("any"), stopped.clone()]);
    assert_eq!(report.notes, ["any"]);
    assert_eq!(report.warnings, [stopped.to_string()]);
    report.reword(Wording::neutral(Language::Korean));
    assert!(!report.warnings[0].is_ascii());
    report.edit_diagnostics(|all| all.retain(|entry| entry.severity == Severity::Note));
    assert!(report.warnings.is_empty());
}
