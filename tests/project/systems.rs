//! A system lives in four places: its model, its data folder, its importer and its tests. Shared code
//! knows it only through a registration line.

use quorate::configuration::formats::FORMATS;
use quorate::protocol::CATALOGUE;
use quorate::scenario::defaults::presets;
use std::collections::BTreeSet;
use std::path::Path;

/// The files that a data folder may have. Any other would be ignored without notice.
const DATA_FILES: [&str; 15] = [
    "advice.toml",
    "audit.toml",
    "circumstances.toml",
    "departures.toml",
    "design.toml",
    "import.toml",
    "keywords.toml",
    "metadata.toml",
    "omissions.toml",
    "operations.toml",
    "parameters.toml",
    "parts.toml",
    "schema.toml",
    "template.jinja",
    "words.toml",
];
const COMMON_FILES: [&str; 6] = [
    "cost.toml",
    "load.toml",
    "machines.jinja",
    "profiles.toml",
    "stack.jinja",
    "workload.jinja",
];

/// The clients and the platform that every system has, which shared code may know.
const PLATFORM: [&str; 9] = [
    "client",
    "compose",
    "exports",
    "firewall",
    "fstab",
    "hosts",
    "interfaces",
    "sysctl",
    "systemd",
];

/// Names of systems that are neither a kind nor a format.
const OTHER_NAMES: [&str; 3] = ["mariadb", "postgres", "valkey"];

/// The folders in which each system has a file or folder with its name.
const HOMES: [&str; 3] = [
    "crates/quorate-model/src/protocol/",
    "crates/quorate-import/src/configuration/formats/",
    "crates/quorate-import/src/configuration/systems/",
];

fn read(path: &str) -> String {
    let full = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
    std::fs::read_to_string(full).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// The names in a folder, of folders or of files, without hidden ones.
fn entries(folder: &str, of_folders: bool) -> Vec<String> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder);
    let entries = std::fs::read_dir(folder).expect("a folder");
    let mut names: Vec<String> = entries
        .map(|entry| entry.expect("an entry"))
        .filter(|entry| entry.path().is_dir() == of_folders)
        .map(|entry| entry.file_name().to_string_lossy().into_owned())
        .filter(|name| !name.starts_with('.'))
        .collect();
    names.sort();
    names
}

/// The path and code of each file below a folder, without comment lines and tests.
fn sources(folder: &str) -> Vec<(String, String)> {
    let mut all = Vec::new();
    for name in entries(folder, false) {
        if name.ends_with(".rs") && name != "tests.rs" {
            let path = format!("{folder}/{name}");
            let text = read(&path);
            let code = text.split("#[cfg(test)]\nmod ").next().unwrap_or_default();
            let lines = code.lines().filter(|line| !line.trim().starts_with("//"));
            all.push((path, lines.collect::<Vec<_>>().join("\n")));
        }
    }
    for name in entries(folder, true).iter().filter(|name| *name != "tests") {
        all.extend(sources(&format!("{folder}/{name}")));
    }
    all
}

fn all_sources() -> Vec<(String, String)> {
    let mut all: Vec<_> = crate::SOURCE_FOLDERS
        .into_iter()
        .flat_map(sources)
        .collect();
    all.retain(|(path, _)| !path.starts_with("src/compat/") || path.ends_with("renamed.rs"));
    all
}

/// Splits code into its string literals and the rest, which loses its trailing comments.
fn split_literals(code: &str) -> (Vec<String>, String) {
    let (mut literals, mut rest) = (Vec::new(), String::new());
    let code = code.replace("'\"'", "' '").replace("'\\\"'", "' '");
    let mut chars = code.chars().peekable();
    while let Some(c) = chars.next() {
        match c {
            '"' => {
                let mut literal = String::new();
                while let Some(c) = chars.next().filter(|c| *c != '"') {
                    literal.extend(if c == '\\' { chars.next() } else { Some(c) });
                }
                literals.push(literal);
            }
            '/' if chars.peek() == Some(&'/') => rest.extend(chars.find(|c| *c == '\n')),
            c => rest.push(c),
        }
    }
    (literals, rest)
}

fn system_names() -> BTreeSet<&'static str> {
    let kinds = CATALOGUE.iter().map(|(kind, _)| *kind);
    let names = kinds.chain(FORMATS.iter().map(|format| format.name));
    let names = names.chain(OTHER_NAMES);
    names.filter(|name| !PLATFORM.contains(name)).collect()
}

/// The systems that a piece of shared code names: in a string that is no sentence, as in a comparison
/// or a table, or as a module in a path. Messages may mention systems as examples.
fn systems_named(code: &str) -> Vec<&'static str> {
    let (literals, rest) = split_literals(code);
    let literals = literals.iter().filter(|text| !text.contains(' '));
    let literals: Vec<String> = literals.map(|text| text.to_lowercase()).collect();
    let is_named = |name: &&str| {
        let in_literal = |text: &String| {
            let mut parts = text.split(['.', '_', '-']);
            text == name || parts.next() == Some(name)
        };
        let is_module = |(at, _): (usize, &str)| {
            !rest[..at].ends_with(|c: char| c.is_alphanumeric() || c == '_')
        };
        literals.iter().any(in_literal) || rest.match_indices(&format!("{name}::")).any(is_module)
    };
    system_names().into_iter().filter(is_named).collect()
}

/// A `mod` line, an entry in the table of a `mod.rs`, or a re-export.
fn is_registration(line: &str) -> bool {
    let line = line.trim();
    let is_entry = line.starts_with('&') || line.starts_with('"') && line.contains("\" => ");
    is_entry && line.ends_with(',')
        || line.starts_with("pub use ")
        || line.starts_with("pub(crate) use ")
}

#[test]
fn the_system_name_scanner_finds_names_in_code_but_not_in_prose() {
    assert_eq!(systems_named("if kind == \"patroni\" {}"), ["patroni"]);
    assert_eq!(systems_named("[\"ETCD_NAME\", '\"']"), ["etcd"]);
    assert_eq!(systems_named("super::galera::write(draft)"), ["galera"]);
    assert!(systems_named("f(\"e.g. galera\"); // \"galera\"").is_empty());
}

#[test]
fn shared_code_knows_no_system_by_name() {
    let names = system_names();
    let (mut wrong, mut shared) = (Vec::new(), 0);
    for (path, mut code) in all_sources().into_iter().chain(sources("python/src")) {
        let inside = HOMES.iter().find_map(|home| path.strip_prefix(home));
        let is_own = inside.is_some_and(|file| names.iter().any(|name| file.starts_with(name)));
        // `study submit` hands jobs to Slurm, and `fit` reads what Slurm and Prometheus recorded. There
        // they are tools and not modelled systems.
        if is_own
            || path.contains("/submit")
            || path.starts_with("crates/quorate-history/src/history/logs/")
        {
            continue;
        }
        if inside == Some("mod.rs") {
            let lines = code.lines().filter(|line| !is_registration(line));
            code = lines.collect::<Vec<_>>().join("\n");
        }
        shared += 1;
        let named = systems_named(&code).into_iter();
        wrong.extend(named.map(|name| format!("{path} names {name}")));
    }
    assert!(shared > 250, "only {shared} shared files were found");
    assert!(
        wrong.is_empty(),
        "move this knowledge into the system's descriptor or data folder:\n{}",
        wrong.join("\n")
    );
}

fn data_folders() -> Vec<String> {
    let mut folders = entries("models", true);
    folders.retain(|folder| folder != "profiles");
    folders
}

/// A data file as a table; empty if the folder has none.
fn data(folder: &str, name: &str) -> toml::Table {
    if !entries(&format!("models/{folder}"), false).contains(&name.to_owned()) {
        return toml::Table::new();
    }
    let path = format!("models/{folder}/{name}");
    (read(&path).parse()).unwrap_or_else(|error| panic!("{path}: {error}"))
}

fn list<'a>(table: &'a toml::Table, key: &str) -> &'a [toml::Value] {
    table
        .get(key)
        .map_or(&[], |list| list.as_array().expect(key))
}

fn keys(value: Option<&toml::Value>) -> Vec<&str> {
    let table = value.map(|value| value.as_table().expect("a table"));
    table
        .into_iter()
        .flat_map(|table| table.keys())
        .map(String::as_str)
        .collect()
}

fn is_format(name: &str) -> bool {
    let is_declared =
        |(_, code): &(String, String)| code.contains(&format!("Format::named({name:?}"));
    FORMATS.iter().any(|format| format.name == name)
        || sources("crates/quorate-import/src/configuration/formats")
            .iter()
            .any(is_declared)
}

#[test]
fn every_data_folder_belongs_to_a_system_and_has_only_known_files() {
    let folders = data_folders();
    for folder in &folders {
        let is_common = folder == "common";
        let is_kind = CATALOGUE.iter().any(|(kind, _)| kind == folder);
        assert!(
            is_common || is_kind || is_format(folder),
            "models/{folder}/ is named after no kind and no format"
        );
        for name in entries(&format!("models/{folder}"), false) {
            let name = name.as_str();
            let is_known = DATA_FILES.contains(&name)
                || name == "README.md"
                || name.ends_with(".template.jinja")
                || name.ends_with("decisive.toml")
                || is_common && COMMON_FILES.contains(&name);
            assert!(is_known, "nothing reads models/{folder}/{name}");
        }
    }
    for (kind, _) in CATALOGUE {
        assert!(
            folders.iter().any(|folder| folder == kind),
            "models/{kind}/words.toml is missing"
        );
    }
}

#[test]
fn a_data_folder_is_about_its_own_system() {
    for folder in &data_folders() {
        let model = CATALOGUE.iter().find(|(kind, _)| kind == folder);
        let mut own: Vec<&str> = model
            .into_iter()
            .flat_map(|(_, text)| presets(text))
            .collect();
        own.push(folder);
        let advice = data(folder, "advice.toml");
        for change in list(&advice, "change") {
            let kind = change.get("for").and_then(toml::Value::as_str);
            let kind = kind.filter(|kind| !["overloaded demand", "overloaded tier"].contains(kind));
            assert!(
                (kind.unwrap_or("common").split(' ')).all(|kind| own.contains(&kind)),
                "{folder}: the change {}",
                change["id"]
            );
        }
        for table in ["settings", "durations"] {
            for kind in keys(advice.get("tuning").and_then(|tuning| tuning.get(table))) {
                let is_kind = CATALOGUE.iter().any(|(known, _)| *known == kind);
                assert!(
                    kind == folder || folder == "common" && !is_kind,
                    "{folder}: the tuning of {kind}"
                );
            }
        }
        for entry in list(&data(folder, "circumstances.toml"), "circumstance") {
            assert_eq!(entry["protocol"].as_str(), Some(folder.as_str()));
        }
        let words = data(folder, "words.toml");
        for table in ["parts", "faults", "causes"] {
            assert!(
                folder == "common" || !words.contains_key(table),
                "{folder}: [{table}]"
            );
        }
        let described = data(folder, "metadata.toml");
        assert!(
            model.is_some() || described.is_empty(),
            "{folder} has no parameters"
        );
    }
}

#[test]
fn data_files_name_formats_that_exist_and_define_nothing_twice() {
    let mut defined = BTreeSet::new();
    for folder in &data_folders() {
        let mut define = |what: &'static str, name: &str| {
            assert!(
                defined.insert((what, name.to_owned())),
                "{folder}: a second {what} {name}"
            );
        };
        let [audit, import, keywords, advice] =
            ["audit.toml", "import.toml", "keywords.toml", "advice.toml"]
                .map(|name| data(folder, name));
        let rules = list(&audit, "rule").iter().chain(list(&audit, "agreement"));
        let mut formats: Vec<&str> = rules
            .map(|rule| rule["in"].as_str().expect("a text"))
            .filter(|format| !["step", "line", "manifest"].contains(format))
            .collect();
        formats.extend(keys(import.get("milliseconds")));
        for format in keys(import.get("format")) {
            define("format", format);
            formats.push(format);
        }
        for format in keywords.keys() {
            define("list of keywords", format);
            formats.push(format);
        }
        for format in formats {
            assert!(is_format(format), "{folder}: there is no format {format}");
        }
        for story in keys(audit.get("story")) {
            define("story", story);
        }
        for change in list(&advice, "change") {
            define("change", change["id"].as_str().expect("a text"));
        }
    }
    assert!(defined.len() > 100, "{}", defined.len());
}

#[test]
fn the_keys_of_reasons_in_code_and_data_agree() {
    let mut folders = data_folders();
    folders.retain(|folder| !data(folder, "words.toml").is_empty());
    let mut used = BTreeSet::new();
    for (path, code) in all_sources() {
        assert!(
            !code.contains("Reason::new(") || path == "crates/quorate-core/src/automaton/reason.rs",
            "{path}: use Reason::keyed, so that the reason can be translated"
        );
        if path.starts_with("crates/quorate-model/src/protocol/") || code.contains("Reason::keyed(")
        {
            let is_key = |text: &String| {
                let parts = text.split_once('.').filter(|_| !text.contains([' ', '/']));
                parts.is_some_and(|(folder, _)| folders.iter().any(|known| known == folder))
            };
            used.extend(split_literals(&code).0.into_iter().filter(is_key));
        }
    }
    let mut defined = BTreeSet::new();
    for folder in &folders {
        let words = data(folder, "words.toml");
        defined.extend(
            keys(words.get("reasons"))
                .iter()
                .map(|key| format!("{folder}.{key}")),
        );
    }
    let missing: Vec<_> = used.difference(&defined).collect();
    assert!(
        missing.is_empty(),
        "[reasons] of words.toml lacks {missing:?}"
    );
    let unused: Vec<_> = defined.difference(&used).collect();
    assert!(unused.is_empty(), "no code uses the reasons {unused:?}");
    assert!(used.len() > 90, "only {} reasons were found", used.len());
}

#[test]
fn every_test_folder_is_run() {
    let main = read("crates/quorate-model/tests/protocols/main.rs");
    let systems = data_folders();
    for folder in entries("crates/quorate-model/tests/protocols", true) {
        assert!(
            systems.contains(&folder),
            "crates/quorate-model/tests/protocols/{folder}/ belongs to no system"
        );
        let files = entries(
            &format!("crates/quorate-model/tests/protocols/{folder}"),
            false,
        );
        let line = format!("mod {folder};");
        assert!(
            !files.contains(&"mod.rs".to_owned()) || main.contains(&line),
            "crates/quorate-model/tests/protocols/main.rs lacks `{line}`"
        );
    }
}
