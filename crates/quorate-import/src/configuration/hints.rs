//! What the user states about a cluster where its files are silent or ambiguous.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};

/// The options that settle guesses. Each remembers whether it was read, so that one without effect
/// gets a warning.
#[derive(Debug, Default)]
pub struct Hints {
    /// Whether each container is a machine of its own, if the user said so.
    pub containers_are_machines: Option<Hint<bool>>,
    /// All machines that run a system, by its name.
    pub members: BTreeMap<String, Hint<Members>>,
    /// A machine, and another name or address of it.
    pub addresses: Vec<Hint<(String, String)>>,
    /// Variables for the substitution in Compose files.
    pub variables: BTreeMap<String, Hint<String>>,
    /// Files and folders that are not part of the cluster.
    pub excluded: Vec<Hint<std::path::PathBuf>>,
    /// The keys of guesses that the user confirms.
    pub accepted: Vec<Hint<String>>,
    /// Hosts whose files the user named, which therefore keep them.
    pub named_hosts: Vec<String>,
}

#[derive(Debug)]
pub enum Members {
    Named(Vec<String>),
    Count(usize),
}

#[derive(Debug)]
pub struct Hint<T> {
    pub value: T,
    is_used: AtomicBool,
}

impl<T> From<T> for Hint<T> {
    fn from(value: T) -> Hint<T> {
        let is_used = AtomicBool::new(false);
        Hint { value, is_used }
    }
}

impl<T> Hint<T> {
    pub fn is_used(&self) -> bool {
        self.is_used.load(Ordering::Relaxed)
    }

    /// The value, for a caller on which it has an effect.
    pub fn used(&self) -> &T {
        self.is_used.store(true, Ordering::Relaxed);
        &self.value
    }
}

/// Members of one system.
pub const MAX_MEMBERS: usize = 1024;

/// Parses a number of members, or their names with commas between them.
pub fn parse_members(list: &str) -> Option<Members> {
    if let Ok(count) = list.trim().parse::<f64>() {
        let is_valid = count.fract() == 0.0 && (1.0..=MAX_MEMBERS as f64).contains(&count);
        return is_valid.then_some(Members::Count(count as usize));
    }
    let names = Vec::from_iter(list.split(',').map(|name| name.trim().to_owned()));
    let distinct: BTreeSet<_> = (names.iter())
        .filter(|name| name.contains(char::is_alphanumeric))
        .collect();
    (distinct.len() == names.len() && names.len() <= MAX_MEMBERS).then_some(Members::Named(names))
}
