//! Outside `api` and `automaton`, no path becomes public.
//!
//! This reads the formatted source of the crate `quorate`, and sees modules, their items and named
//! re-exports. `.ci/record-interfaces --check` also sees members, globs and macros.

use crate::support::paths::repository;
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

const KEYWORDS: [&str; 11] = [
    "async", "const", "enum", "fn", "mod", "static", "struct", "trait", "type", "union", "unsafe",
];

/// The names that a declaration introduces; `text` begins after its `pub`.
fn declared_names(text: &str) -> Vec<&str> {
    let is_separator = |letter: char| !letter.is_alphanumeric() && letter != '_';
    let Some(imports) = text.strip_prefix("use ") else {
        return Vec::from_iter(
            text.split(is_separator)
                .find(|word| !KEYWORDS.contains(word)),
        );
    };
    let (imports, _) = imports.split_once(';').expect("the end of the declaration");
    (imports.split([',', '}']))
        .filter_map(|import| import.trim_end().rsplit(is_separator).next())
        .filter(|name| !["", "_", "self"].contains(name))
        .collect()
}

/// The public paths in `source`, the body of `module`, whose submodules are in `folder`.
fn public_paths(module: &str, source: &str, folder: &Path) -> Vec<String> {
    let mut paths = Vec::new();
    let starts = source.match_indices("pub ").map(|(start, _)| start);
    for start in starts.filter(|start| *start == 0 || source[..*start].ends_with('\n')) {
        let text = &source[start + "pub ".len()..];
        let mut attributes = source[..start]
            .lines()
            .rev()
            .take_while(|line| line.starts_with(['#', '/']));
        // All internal modules of the root are hidden, and are released all the same.
        if module != "quorate" && attributes.any(|line| line == "#[doc(hidden)]") {
            continue;
        }
        for name in declared_names(text) {
            let path = format!("{module}::{name}");
            if text.starts_with("mod ") && path != "quorate::api" {
                let folder = folder.join(name);
                paths.extend(public_paths(&path, &body(text, &folder), &folder));
            }
            paths.push(path);
        }
    }
    paths
}

/// The body of the module whose declaration begins `text`, without indentation.
fn body(text: &str, folder: &Path) -> String {
    let mut lines = text.lines();
    if lines.next().is_some_and(|line| line.ends_with(';')) {
        return fs::read_to_string(folder.with_extension("rs"))
            .or_else(|_| fs::read_to_string(folder.join("mod.rs")))
            .expect("the file of a module");
    }
    let inner = lines.filter(|line| !line.is_empty());
    Vec::from_iter(inner.map_while(|line| line.strip_prefix("    "))).join("\n")
}

#[test]
fn no_new_path_is_public_outside_the_documented_api() {
    let recorded = BTreeSet::from_iter(include_str!("../../data/public-paths.txt").lines());
    for (folder, file) in [("src", "lib.rs"), ("src/compat", "mod.rs")] {
        let folder = repository(folder);
        let source = fs::read_to_string(folder.join(file)).expect("a module");
        let mut paths = public_paths("quorate", &source, &folder);
        assert!(paths.len() > 100, "{file} was not followed: {paths:?}");
        paths.retain(|path| !recorded.contains(path.as_str()));
        assert!(
            paths.is_empty(),
            "make these pub(crate), or move them to `api`: {paths:#?}"
        );
    }
}

#[test]
fn items_and_re_exports_are_found_unless_private_or_hidden() {
    let source = "\
pub const fn function() {}
pub(crate) fn private() {}
#[doc(hidden)]
pub struct Hidden;
pub mod inner {
    pub use other::{
        First, nested::{Old as Second},
    };
}
";
    assert_eq!(
        public_paths("m", source, Path::new("")),
        [
            "m::function",
            "m::inner::First",
            "m::inner::Second",
            "m::inner"
        ]
    );
}
