//! Slurm's side of a submission: the syntax of `#SBATCH` lines, the limit of an array, and `sbatch`.

use crate::cli::Failure;
use std::fmt;
use std::io::Write;
use std::process::{Command, Stdio};

/// slurm.conf(5): the default of `MaxArraySize`. The highest index of a task is one less.
const DEFAULT_MAX_ARRAY_SIZE: u32 = 1001;
/// Options that size or log the parts, and mean something else or nothing for the merge job.
const FOR_PARTS: &str = "--mem --mem-per-cpu --mem-per-gpu --exclusive --cpus-per-task -c --mincpus \
    --nodes -N --ntasks -n --ntasks-per-node --gres --gpus -G --gpus-per-node --gpus-per-task \
    --cpus-per-gpu --output -o --error -e";

/// One option of sbatch.
pub(super) struct SbatchOption {
    /// `--time` or `-t`.
    name: String,
    value: Option<String>,
}

impl SbatchOption {
    /// The options in some arguments, each of which may hold several: `--time=1:00 -p long`.
    pub fn all(arguments: &[String]) -> Result<Vec<SbatchOption>, Failure> {
        let mut options = Vec::new();
        for argument in arguments {
            let mut rest = argument.trim();
            if !begins_option(rest) || rest.contains(char::is_control) {
                return Err(format!(
                    "{argument:?} is not an sbatch option: write one line such as --sbatch=--partition=long"
                )
                .into());
            }
            while !rest.is_empty() {
                let (option, after) = SbatchOption::first(rest);
                options.push(option);
                rest = after.trim_start();
            }
        }
        Ok(options)
    }

    /// The option with which a text begins, and the rest.
    fn first(text: &str) -> (SbatchOption, &str) {
        let length = if text.starts_with("--") {
            text.find(['=', ' ']).unwrap_or(text.len())
        } else {
            2
        };
        let (name, rest) = text.split_at(length);
        let (value, rest) = match rest.strip_prefix('=') {
            Some(rest) => value(rest),
            None if ends_option(rest) => (None, rest),
            None => value(rest.trim_start()),
        };
        let (name, value) = (name.to_owned(), value.map(str::to_owned));
        (SbatchOption { name, value }, rest)
    }

    /// sbatch takes any unambiguous prefix of a name.
    pub fn is_array(&self) -> bool {
        self.name == "-a" || self.name.len() > 3 && "--array".starts_with(&self.name)
    }

    pub fn is_for_parts(&self) -> bool {
        self.is_array() || FOR_PARTS.split(' ').any(|name| name == self.name)
    }
}

fn begins_option(text: &str) -> bool {
    let name = text.strip_prefix("--").or(text.strip_prefix('-'));
    name.is_some_and(|name| name.starts_with(|first: char| first.is_ascii_alphabetic()))
}

/// Whether nothing or another option follows.
fn ends_option(rest: &str) -> bool {
    rest.is_empty() || rest.starts_with(' ') && begins_option(rest.trim_start())
}

/// A value, in quotes or up to the next option, and the rest.
fn value(text: &str) -> (Option<&str>, &str) {
    for quote in ['"', '\''] {
        let quoted = text
            .strip_prefix(quote)
            .and_then(|tail| tail.split_once(quote));
        if let Some((value, rest)) = quoted.filter(|(_, rest)| ends_option(rest)) {
            return (Some(value), rest);
        }
    }
    let mut spaces = text.match_indices(' ').map(|(at, _)| at);
    let end = spaces
        .find(|at| ends_option(&text[*at..]))
        .unwrap_or(text.len());
    (Some(&text[..end]), &text[end..])
}

/// The syntax of an `#SBATCH` line, where spaces separate, `#` begins a comment and `\` escapes.
impl fmt::Display for SbatchOption {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = &self.name;
        let Some(value) = &self.value else {
            return write!(f, "{name}");
        };
        let between = if name.starts_with("--") { '=' } else { ' ' };
        if !value.is_empty() && !value.contains(|c: char| c.is_whitespace() || "#\"'\\".contains(c))
        {
            return write!(f, "{name}{between}{value}");
        }
        let escaped = value.replace('\\', "\\\\").replace('"', "\\\"");
        write!(f, "{name}{between}\"{escaped}\"")
    }
}

/// Refuses an array that the cluster would refuse. `given` is its `MaxArraySize`, if the user knows it.
pub(super) fn check_array_size(tasks: u16, given: Option<u32>) -> Result<(), Failure> {
    let (size, source) = match given {
        Some(size) => (size, "--max-array-size"),
        None => match configured_array_size() {
            Some(size) => (size, "scontrol show config"),
            None => (
                DEFAULT_MAX_ARRAY_SIZE,
                "Slurm's default, as scontrol gave no answer; --max-array-size sets another",
            ),
        },
    };
    if u32::from(tasks) < size {
        return Ok(());
    }
    let advice = match size.saturating_sub(1) {
        0 => "job arrays are turned off, so submit `quorate study --shard K/N` yourself".to_owned(),
        max => format!("use --tasks {max} or fewer"),
    };
    Err(format!("--tasks {tasks} does not fit MaxArraySize = {size} ({source}): {advice}").into())
}

fn configured_array_size() -> Option<u32> {
    let mut scontrol = Command::new("scontrol");
    let shown = scontrol.args(["show", "config"]).output().ok()?;
    let shown = String::from_utf8_lossy(&shown.stdout);
    let size = |line: &str| {
        let value = line.strip_prefix("MaxArraySize")?;
        value.trim_start_matches([' ', '=']).trim().parse().ok()
    };
    shown.lines().find_map(size)
}

/// Submits a script, and returns the job id.
pub(super) fn sbatch(script: &str, options: &[&str]) -> Result<String, Failure> {
    let failed =
        |error: std::io::Error| format!("sbatch cannot be run: {error}; --dry-run shows the jobs");
    let mut child = Command::new("sbatch")
        .arg("--parsable")
        .args(options)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .map_err(failed)?;
    if let Some(mut stdin) = child.stdin.take() {
        stdin.write_all(script.as_bytes()).map_err(failed)?;
    }
    let done = child.wait_with_output().map_err(failed)?;
    let stdout = String::from_utf8_lossy(&done.stdout);
    if done.status.success() {
        // With several clusters, sbatch prints `NUMBER;CLUSTER`.
        Ok(stdout
            .trim()
            .split(';')
            .next()
            .unwrap_or_default()
            .to_owned())
    } else {
        Err("sbatch rejected the job".to_owned().into())
    }
}
