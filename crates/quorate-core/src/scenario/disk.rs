//! Finds the files that a scenario names. Relative paths start at the folder of the scenario
//! that is run; a path in a profile option or an override may also start at the working folder.
//! `@full-copy/4-node` is a design that comes with the program.

use super::{Files, encoding, library, stack};
use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

/// The longest file that is read: a million recorded values fit, a device that
/// never ends does not.
pub const MAX_BYTES: u64 = 32 << 20;
/// The path that means standard input.
const STANDARD_INPUT: &str = "-";

/// Files on the disk, seen from a scenario.
pub struct DiskFiles {
    folder: PathBuf,
    /// The profile and the override values that the user gave. Only a path among them may start at
    /// the working folder, not one in a generated override. None: all overrides are the user's.
    given: Option<Vec<String>>,
}

impl DiskFiles {
    /// The files around a scenario file.
    pub fn around(scenario: &Path) -> DiskFiles {
        DiskFiles {
            folder: scenario.parent().map(Path::to_path_buf).unwrap_or_default(),
            given: None,
        }
    }

    /// The same as [`DiskFiles::around`].
    pub fn beside(scenario: &Path) -> DiskFiles {
        DiskFiles::around(scenario)
    }

    /// The files in a folder, for a scenario that is read with this profile and these override
    /// values.
    #[doc(hidden)]
    pub fn in_folder<'a>(folder: &Path, given: impl Iterator<Item = &'a str>) -> DiskFiles {
        DiskFiles {
            folder: folder.to_owned(),
            given: Some(given.map(str::to_owned).collect()),
        }
    }

    /// Locates a file; `typed` says that a profile option or an override names it.
    fn find(&self, path: &str, typed: bool) -> Result<PathBuf, String> {
        let here = Path::new(path);
        let is_given = |all: &Vec<String>| all.iter().any(|value| names(value, path));
        let is_here = typed && self.given.as_ref().is_none_or(is_given) && here.exists();
        if is_here || shipped_name(here).is_some() {
            return Ok(here.to_owned());
        }
        let beside = self.folder.join(path);
        if beside.exists() || shipped_name(&beside).is_some() || !here.exists() {
            return Ok(beside);
        }
        Err(format!(
            "{} does not exist; {path} is in the working folder, but paths in a scenario are relative to the scenario's folder",
            beside.display()
        ))
    }
}

impl Files for DiskFiles {
    fn read(&self, path: &str) -> Result<String, String> {
        read_text(&self.find(path, false)?)
    }

    fn bytes(&self, path: &str, typed: bool) -> Result<Vec<u8>, String> {
        read_bytes(&self.find(path, typed)?)
    }
}

/// The scenario that a file in this folder names: a file, or else a shipped design, a template or a stack.
pub fn scenario_in(folder: &Path, name: &str) -> PathBuf {
    let file = folder.join(name);
    if !file.is_file() && (name.starts_with('@') || stack::scenario(name, true).is_some()) {
        return format!("@{}", name.trim_start_matches('@')).into();
    }
    file
}

/// Whether a value is this path, or holds it as a whole word, as in `{ file = "repairs.csv" }`.
fn names(value: &str, path: &str) -> bool {
    const DELIMITERS: [char; 6] = ['=', ',', '"', '\'', '{', '}'];
    value.match_indices(path).any(|(start, _)| {
        let before = value[..start].trim_end();
        let after = value[start + path.len()..].trim_start();
        (before.is_empty() || before.ends_with(DELIMITERS))
            && (after.is_empty() || after.starts_with(DELIMITERS))
    })
}

/// The name of a design that comes with the program, where this is one: `@full-copy/4-node`.
fn shipped_name(path: &Path) -> Option<&str> {
    path.to_str()?.strip_prefix('@').filter(|_| !path.exists())
}

/// The text of a file, or why there is none.
pub fn read_text(path: &Path) -> Result<String, String> {
    encoding::text_of(&path.display().to_string(), read_bytes(path)?)
}

fn read_bytes(path: &Path) -> Result<Vec<u8>, String> {
    if let Some(name) = shipped_name(path) {
        let text = library::shipped(name)
            .map(str::to_owned)
            .or_else(|| stack::scenario(name, true)?.ok());
        return text
            .map(String::into_bytes)
            .ok_or_else(|| format!("there is no shipped design `{name}`"));
    }
    if path == Path::new(STANDARD_INPUT) {
        return standard_input();
    }
    read_limited(&path.display().to_string(), std::fs::File::open(path))
}

/// Reads standard input once and caches it, because a scenario may be read several times.
fn standard_input() -> Result<Vec<u8>, String> {
    static READ: OnceLock<Result<Vec<u8>, String>> = OnceLock::new();
    let read = || read_limited("the standard input", Ok(std::io::stdin().lock()));
    READ.get_or_init(read).clone()
}

/// Reads at most [`MAX_BYTES`]. `name` stands for the source in messages.
fn read_limited(name: &str, source: std::io::Result<impl Read>) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    source
        .and_then(|source| source.take(MAX_BYTES + 1).read_to_end(&mut bytes))
        .map_err(|error| format!("cannot read {name}: {error}"))?;
    if bytes.len() as u64 > MAX_BYTES {
        let limit = MAX_BYTES >> 20;
        return Err(format!(
            "{name} is larger than {limit} MiB, the limit for scenarios, scripts and CSV files"
        ));
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_matches_only_as_a_whole_word_in_a_value() {
        assert!(names("my.toml", "my.toml"));
        assert!(names(r#"{file="my.toml"}"#, "my.toml"));
        assert!(names("'my.toml'", "my.toml"));
        assert!(names("textbook-99, my.toml", "my.toml"));
        assert!(names("a=1,b/my.toml", "a=1,b/my.toml"));
        assert!(!names("their-my.toml", "my.toml"));
        assert!(!names("my.toml.old", "my.toml"));
        assert!(!names("3", "my.toml"));
    }
}
