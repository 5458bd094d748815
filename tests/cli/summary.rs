//! The one-screen answers of the commands, and the checks that all of them must pass.

mod advise;
mod answer;
mod audit;
mod capacity;
mod check;
mod claims;
mod compare;
mod explain;
mod explore;
mod forecast;
mod harm;
mod import;
mod incidents;
mod labels;
mod latency_targets;
mod load;
mod plan;
mod qualifiers;
mod replay;
mod run;
mod slo;
mod sweep;
mod terminal;
mod tiers;
mod timeline;

use crate::support::program::{Ran, quorate, run, unwrapped};
use std::path::Path;
use unicode_width::UnicodeWidthStr;

/// What precedes the suggested command, in each language.
const NEXT: [&str; 2] = ["Next:    quorate ", "다음:    quorate "];

fn is_next_command(line: &str) -> bool {
    NEXT.iter().any(|next| line.starts_with(next))
}

/// Runs a command and returns its summary, after checking what every summary must satisfy.
fn summary(arguments: &[&str], max_lines: usize) -> String {
    let Ran { stdout, stderr, .. } = run(arguments);
    assert!(
        !stdout.is_empty() && !stderr.contains("panicked"),
        "{stderr}"
    );
    assert!(stdout.lines().count() <= max_lines, "{stdout}");
    let mut prose = stdout.lines().filter(|line| !is_next_command(line));
    assert!(prose.all(|line| line.width() <= 100), "{stdout}");
    assert!(stdout.matches("Caution:").count() <= 3, "{stdout}");
    for unwanted in ["\u{1b}", "NaN", " summary-", " 1 nodes"] {
        assert!(!stdout.contains(unwanted), "{unwanted} in {stdout}");
    }
    let has_exponent = |word: &str| {
        let number = word.trim_matches(|c: char| !c.is_ascii_digit());
        word.contains('%') && number.contains('e') && number.parse::<f64>().is_ok()
    };
    assert!(!stdout.split_whitespace().any(has_exponent), "{stdout}");
    stdout
}

/// The same in Korean.
fn korean(arguments: &[&str], max_lines: usize) -> String {
    let text = summary(&[arguments, &["--lang", "ko"]].concat(), max_lines);
    let verdict = text.lines().next().unwrap_or_default();
    assert!(
        verdict.chars().any(|c| ('가'..='힣').contains(&c)),
        "{text}"
    );
    assert!(
        !text.contains("Next:") && !text.contains("Caution:"),
        "{text}"
    );
    text
}

/// The arguments of the suggested command, as a shell would split them.
pub(crate) fn next_command(text: &str) -> Vec<String> {
    let last = text.lines().last().unwrap_or_default();
    let command = NEXT.iter().find_map(|next| last.strip_prefix(next));
    let command = command.unwrap_or_else(|| panic!("no next command in {text}"));
    let (mut words, mut word, mut is_quoted) = (Vec::new(), String::new(), false);
    let mut characters = command.chars();
    while let Some(character) = characters.next() {
        match character {
            '\'' => is_quoted = !is_quoted,
            '\\' if !is_quoted => word.extend(characters.next()),
            ' ' if !is_quoted => words.push(std::mem::take(&mut word)),
            other => word.push(other),
        }
    }
    words.push(word);
    words
}

/// Runs the suggested command, which must succeed. `extra` arguments can make it cheaper.
fn follow(text: &str, extra: &[&str]) -> Ran {
    let words = next_command(text);
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let ran = run(&[&words, extra].concat());
    assert_eq!(ran.code, Some(0), "{words:?}: {}", ran.stderr);
    ran
}

/// Checks that colour can be forced, that `NO_COLOR` wins, and that colour changes no word.
fn assert_colour(arguments: &[&str]) {
    let with = |variables: &[&str]| {
        let mut command = quorate(arguments);
        command.envs(variables.iter().map(|name| (name, "1")));
        Ran::from(command.output().expect("starts")).stdout
    };
    let coloured = with(&["CLICOLOR_FORCE"]);
    let (start, sequences) = coloured.split_once('\u{1b}').expect("an escape sequence");
    let texts = sequences.split('\u{1b}');
    let rest: String = (texts.filter_map(|text| Some(text.split_once('m')?.1))).collect();
    assert_eq!(
        with(&["CLICOLOR_FORCE", "NO_COLOR"]),
        format!("{start}{rest}")
    );
}

/// Writes a scratch file and returns its path. Tests run in parallel, so each needs its own name.
fn file(name: &str, text: &str) -> String {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("summaries");
    std::fs::create_dir_all(&folder).expect("a folder");
    let path = folder.join(name);
    std::fs::write(&path, text).expect("written");
    path.to_string_lossy().into_owned()
}
