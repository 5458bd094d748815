//! The variables that a script loads from another file with `source`.

use super::intake::{Tree, folder, joined};
use super::secret::is_secret_key;
use super::source::{Generated, Source, file_name};
use std::sync::Arc;

/// The limits on the files that one script loads, and on the bytes of each.
const MAX_FILES: usize = 4;
const MAX_BYTES: usize = 32 << 10;

/// A script with the assignments of the files that it loads, if these are beside it or one folder up.
pub(super) fn with_variables(tree: &Tree<'_>, script: Arc<Source>) -> Arc<Source> {
    let (mut text, mut loaded) = (Generated::new(&script.path, false), 0);
    for (line, number) in script.text.lines().zip(1..) {
        text.push(line, number);
        if loaded < MAX_FILES
            && let Some(file) = loaded_by(tree, folder(&script.path), line)
        {
            loaded += 1;
            for assignment in file
                .text
                .lines()
                .filter(|line| file.text.len() <= MAX_BYTES && is_assignment(line))
            {
                text.push(assignment, number);
            }
        }
    }
    match loaded {
        0 => script,
        _ => text.into_source(&script.host, &script.path),
    }
}

fn loaded_by(tree: &Tree<'_>, folder: &str, line: &str) -> Option<Arc<Source>> {
    let line = line.trim();
    let path = line
        .strip_prefix("source ")
        .or(line.strip_prefix(". "))?
        .trim_matches(['"', '\'', ' ']);
    // The first part is often a variable for the script's folder.
    let below = path.split_once('/').map_or(path, |(_, rest)| rest);
    let name = file_name(path);
    [path, below, name, &format!("../{name}")]
        .iter()
        .find_map(|path| tree.read("", &joined(folder, path)))
}

/// Whether a line is a whole assignment, unindented and of no secret.
fn is_assignment(line: &str) -> bool {
    line.trim_start_matches("export ")
        .split_once('=')
        .is_some_and(|(name, value)| {
            let count = |mark: char| value.matches(mark).count();
            name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
                && !is_secret_key(name)
                && count('"') % 2 + count('\'') % 2 == 0
                && count('(') == count(')')
                && !value.ends_with('\\')
        })
}
