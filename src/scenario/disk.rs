//! Finds the files that a scenario names. Relative paths start at the folder of the scenario
//! that is run; what the command line names may also start at the working folder.
//! `@full-copy/4-node` is a design that comes with the program.

use super::{Files, encoding, library};
use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

/// The longest file that is read: a million recorded values fit, a device that
/// never ends does not.
const MAX_BYTES: u64 = 32 << 20;
/// Stands for what comes through a pipe.
const STANDARD_INPUT: &str = "-";

/// Files on the disk, seen from a scenario.
pub struct DiskFiles {
    folder: PathBuf,
    /// The command line, where its author may have typed a path as he sees it; none: who names a path
    /// outside of the scenario has always typed it.
    typed: Option<Vec<String>>,
}

impl DiskFiles {
    /// The surroundings of a scenario file.
    pub fn around(scenario: &Path) -> DiskFiles {
        let typed = std::env::args_os().skip(1);
        DiskFiles {
            folder: scenario.parent().map(Path::to_path_buf).unwrap_or_default(),
            typed: Some(typed.map(|a| a.to_string_lossy().into_owned()).collect()),
        }
    }

    /// The same where no command line names files, such as inside of another program.
    pub fn beside(scenario: &Path) -> DiskFiles {
        DiskFiles {
            typed: None,
            ..DiskFiles::around(scenario)
        }
    }

    /// Where a file is that a scenario names, or the command line.
    fn find(&self, path: &str, typed: bool) -> Result<PathBuf, String> {
        let here = Path::new(path);
        let by_whom = self.typed.as_ref();
        let is_here = typed && by_whom.is_none_or(|all| is_typed(all, path)) && here.exists();
        if is_here || shipped_name(here).is_some() {
            return Ok(here.to_owned());
        }
        let beside = self.folder.join(path);
        if beside.exists() || shipped_name(&beside).is_some() || !here.exists() {
            return Ok(beside);
        }
        Err(format!(
            "there is no {}; the {path} in the working folder is another file, because paths in a \
             scenario start at the folder of the scenario",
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

/// Does the command line name this path, as a profile or in a value that is set?
fn is_typed(arguments: &[String], path: &str) -> bool {
    let mut follows = false;
    arguments.iter().any(|argument| {
        let own = ["--profile=", "--set="];
        let own = own.iter().find_map(|option| argument.strip_prefix(option));
        let value = if follows {
            Some(argument.as_str())
        } else {
            own
        };
        follows = !follows && ["--profile", "--set"].contains(&argument.as_str());
        value.is_some_and(|value| {
            let mut words = value.split(['=', ',', '"', '\'', '{', '}']);
            words.any(|word| word.trim() == path)
        })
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
        let text = library::shipped(name).map(|text| text.as_bytes().to_vec());
        return text.ok_or_else(|| {
            format!("no design `{name}` comes with the program; quorate new --list shows them")
        });
    }
    let mut bytes = Vec::new();
    if path == Path::new(STANDARD_INPUT) {
        return standard_input();
    }
    std::fs::File::open(path)
        .and_then(|file| file.take(MAX_BYTES + 1).read_to_end(&mut bytes))
        .map_err(|error| format!("cannot read {}: {error}", path.display()))?;
    fits(path, bytes)
}

/// What comes through a pipe comes once, and a scenario may be read several times.
fn standard_input() -> Result<Vec<u8>, String> {
    static READ: OnceLock<Result<Vec<u8>, String>> = OnceLock::new();
    let read = || {
        let mut bytes = Vec::new();
        let read = std::io::stdin()
            .lock()
            .take(MAX_BYTES + 1)
            .read_to_end(&mut bytes);
        read.map_err(|error| format!("cannot read the standard input: {error}"))?;
        fits(Path::new("the standard input"), bytes)
    };
    READ.get_or_init(read).clone()
}

fn fits(path: &Path, bytes: Vec<u8>) -> Result<Vec<u8>, String> {
    if bytes.len() as u64 > MAX_BYTES {
        let limit = MAX_BYTES >> 20;
        return Err(format!(
            "{} is longer than {limit} MiB; no scenario, script or table of values is",
            path.display()
        ));
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_is_typed_starts_at_the_working_folder() {
        let typed = |arguments: &[&str]| {
            let arguments: Vec<String> = arguments.iter().map(|a| (*a).to_owned()).collect();
            is_typed(&arguments, "my.toml")
        };
        assert!(typed(&["run", "a.toml", "--profile", "my.toml"]));
        assert!(typed(&["run", "a.toml", "--profile=my.toml"]));
        assert!(typed(&[
            "run",
            "--set",
            r#"node.a.repair={file="my.toml"}"#
        ]));
        assert!(typed(&["run", "--set=profile='my.toml'"]));
        assert!(typed(&["sweep", "--set", "profile=textbook-99, my.toml"]));
        assert!(!typed(&["run", "my.toml", "--profile", "their-my.toml"]));
        assert!(!typed(&["compare", "--set", "nodes=3", "my.toml"]));
    }
}
