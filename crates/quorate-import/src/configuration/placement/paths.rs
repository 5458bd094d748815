//! What the names of folders and files suggest about machines.

use crate::configuration::container::words_of;
use crate::configuration::formats::FORMATS;
use crate::data::import::placement;
use std::net::Ipv4Addr;

fn letters(word: &str) -> &str {
    word.trim_end_matches(|c: char| c.is_ascii_digit())
}

/// Whether a word is the name of a daemon or of a kind of folder.
fn is_general(word: &str) -> bool {
    FORMATS.iter().any(|format| format.name == word)
        || placement(|lists| &lists.daemons, word)
        || placement(|lists| &lists.folders, word)
}

/// What is left of a name to tell machines apart: `keepalived-master.conf` gives `master`, and
/// `patroni01.yml` gives `1`.
pub fn label(name: &str) -> String {
    let name = name.to_lowercase();
    let kept = words_of(&name).filter_map(|word| {
        let stem = letters(word);
        match stem.is_empty() || is_general(stem) {
            _ if is_general(word) => None,
            true => Some(word[stem.len()..].parse::<u64>().ok()?.to_string()),
            false => Some(word.to_owned()),
        }
    });
    Vec::from_iter(kept).join("-")
}

/// Whether a label is only a number or a role, which each daemon may give to a different machine.
pub fn is_weak(label: &str) -> bool {
    let mut stems = words_of(label).map(letters);
    stems.all(|stem| stem.is_empty() || placement(|lists| &lists.roles, stem))
}

/// Whether a label is written like that of a machine, with a number or a role.
pub fn is_like_machine(label: &str) -> bool {
    let is_mark = |word: &str| letters(word) != word || word.len() == 1 || is_weak(word);
    !is_variant(label) && words_of(label).any(is_mark)
}

/// Whether a name marks one of several environments or examples.
pub fn is_variant(name: &str) -> bool {
    words_of(&name.to_lowercase()).any(|word| placement(|lists| &lists.variants, letters(word)))
}

/// The IPv4 address in the name of a folder or file.
pub fn address_in(name: &str) -> Option<&str> {
    let parts = name.split(|c: char| !c.is_ascii_digit() && c != '.');
    let mut parts = parts.map(|part| part.trim_matches('.'));
    parts.find(|part| part.parse::<Ipv4Addr>().is_ok())
}

/// The name of a file or folder for a guess, without an address or a domain.
pub fn shown(name: &str) -> String {
    let name = address_in(name).map_or(name.to_owned(), |address| name.replace(address, "*"));
    let parts = name.split('.').enumerate();
    let parts = parts.map(|(at, part)| {
        if at == 0 || is_general(part) {
            part
        } else {
            "*"
        }
    });
    Vec::from_iter(parts).join(".")
}

/// The length of the folders with which all paths begin.
pub fn common_length<'a>(mut paths: impl Iterator<Item = &'a str>) -> usize {
    let first = paths.next().unwrap_or_default().as_bytes();
    let shared = |path: &str| path.bytes().zip(first).take_while(|(a, b)| a == *b).count();
    let length = paths.map(shared).min().unwrap_or(first.len());
    let slash = first[..length].iter().rposition(|byte| *byte == b'/');
    slash.map_or(0, |at| at + 1)
}
