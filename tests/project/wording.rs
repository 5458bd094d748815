//! What users read uses the terms of docs/reference/glossary.md, not paraphrases of them.

use crate::support::program::succeeds;
use clap::CommandFactory;
use std::path::{Path, PathBuf};

/// Each paraphrase with the term to use instead.
const PARAPHRASES: [(&str, &str); 17] = [
    ("somebody", "operator"),
    ("wakes the cluster", "bootstraps"),
    ("shot", "fenced"),
    ("shoots", "fences"),
    ("mend", "repair"),
    ("in good order", "gracefully"),
    ("stands still", "hangs"),
    ("told from chance", "statistically significant"),
    ("take-over", "failover"),
    ("time-out", "timeout"),
    ("floating address", "virtual IP"),
    ("the document", "the reference design"),
    ("made frequent", "rare-event sampling"),
    ("costs most", "main cause"),
    ("장애 조치", "페일오버"),
    ("떠다니는 주소", "가상 IP"),
    ("프로필", "프로파일"),
];

/// A complaint for each paraphrase that `text` has as whole words.
fn complaints(origin: &str, text: &str) -> Vec<String> {
    let text = Vec::from_iter(text.to_lowercase().split_whitespace()).join(" ");
    let is_letter = |c: char| c.is_ascii_alphanumeric() || "_-".contains(c);
    let occurs = |phrase: &str| {
        text.match_indices(phrase).any(|(start, _)| {
            let after = &text[start + phrase.len()..];
            let after = after.strip_prefix('s').unwrap_or(after);
            !text[..start].ends_with(is_letter) && !after.starts_with(is_letter)
        })
    };
    let found = PARAPHRASES.iter().filter(|(phrase, _)| occurs(phrase));
    found
        .map(|(phrase, term)| format!("{origin}: write \"{term}\" for \"{phrase}\""))
        .collect()
}

/// The files below a folder of the repository that have this extension.
pub(super) fn files(folder: &Path, extension: &str) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).expect("a folder");
    let paths = entries.map(|entry| entry.expect("an entry").path());
    paths
        .flat_map(|path| {
            if path.is_dir() {
                files(&path, extension)
            } else {
                Vec::from_iter(
                    path.extension()
                        .is_some_and(|e| e == extension)
                        .then_some(path),
                )
            }
        })
        .collect()
}

/// The strings of a TOML value that have several words; the others are identifiers.
fn sentences(value: &toml::Value) -> String {
    match value {
        toml::Value::String(text) if text.contains(' ') => format!("{text}\n"),
        toml::Value::Array(items) => items.iter().map(sentences).collect(),
        toml::Value::Table(table) => table.values().map(sentences).collect(),
        _ => String::new(),
    }
}

/// The comments of a TOML file, including those at the end of a line.
fn comments(text: &str) -> String {
    text.lines()
        .filter_map(|line| line.split_once('#'))
        .map(|(_, comment)| format!("{comment}\n"))
        .collect()
}

#[test]
fn a_paraphrase_is_found_as_whole_words_only() {
    assert_eq!(
        complaints("x", "Somebody sets\ntime-outs in  good order").len(),
        3
    );
    assert!(complaints("x", "a snapshot, the documentation, recommend").is_empty());
}

#[test]
fn the_manual_and_the_texts_use_standard_terms() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut paths = vec![root.join("README.md"), root.join("README.ko.md")];
    let folders = [
        ("docs", "md"),
        ("scenarios", "md"),
        ("python/quorate", "py"),
        ("models", "jinja"),
        ("assets", "toml"),
        ("crates/quorate-analysis/assets", "toml"),
        ("crates/quorate-core/assets", "toml"),
        ("exercises", "toml"),
        ("course", "toml"),
    ];
    for (folder, extension) in folders {
        paths.extend(files(&root.join(folder), extension));
    }
    let texts = ["words.toml", "audit.toml", "advice.toml", "import.toml"];
    let of_systems = files(&root.join("models"), "toml").into_iter();
    paths.extend(of_systems.filter(|path| texts.iter().any(|name| path.ends_with(name))));
    let mut found = Vec::new();
    for path in paths {
        let mut text = std::fs::read_to_string(&path).expect("a file");
        if path
            .extension()
            .is_some_and(|extension| extension == "toml")
        {
            text = sentences(&toml::Value::Table(text.parse().expect("TOML")));
        }
        found.extend(complaints(&path.to_string_lossy(), &text));
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn scenarios_profiles_and_parameters_use_standard_terms() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let names = ["parameters.toml", "metadata.toml", "load.toml"];
    let mut paths = files(&root.join("models"), "toml");
    paths.retain(|path| names.iter().any(|name| path.ends_with(name)));
    paths.extend(files(&root.join("models/profiles"), "toml"));
    paths.extend(files(&root.join("scenarios"), "toml"));
    let mut found = Vec::new();
    for path in paths {
        let text = std::fs::read_to_string(&path).expect("a file");
        let mut table: toml::Table = text.parse().expect("TOML");
        // Stored results refer to names, and claims quote their source.
        table.remove("name");
        table.remove("claim");
        let prose = comments(&text) + &sentences(&toml::Value::Table(table));
        found.extend(complaints(&path.to_string_lossy(), &prose));
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn help_schema_and_descriptions_of_systems_use_standard_terms() {
    let program = quorate::cli::Arguments::command();
    let mut lines = vec![
        vec!["--help"],
        vec!["schema"],
        vec!["protocols"],
        vec!["new", "--list"],
    ];
    lines.extend(
        program
            .get_subcommands()
            .map(|command| vec![command.get_name(), "--help"]),
    );
    let kinds = quorate::protocol::CATALOGUE.iter();
    lines.extend(kinds.map(|(kind, _)| vec!["protocols", *kind]));
    let found: Vec<String> = (lines.iter())
        .flat_map(|line| complaints(&line.join(" "), &succeeds(line)))
        .collect();
    assert!(found.is_empty(), "{found:#?}");
}
