//! "Did you mean ...?" suggestions for misspelled names.

use crate::diagnostic::{Diagnostic, message};
use crate::sort::Sort;

/// Longer words are not treated as typos, and comparing them is slow.
const MAX_LENGTH: usize = 100;
/// At most this many names are listed where none is near.
const MAX_LISTED: usize = 32;

/// Suggests the candidate nearest to `written`. If none is near, lists them all, if they are few.
pub fn suggestion(
    written: &str,
    candidates: impl IntoIterator<Item = impl Into<String>>,
) -> Option<String> {
    suggest(written, candidates.into_iter().map(Into::into).collect())
}

/// The error for a service name that is not among `candidates`. `labelled` is the service that has
/// it as its label, if any.
pub fn no_such_service<'a>(
    name: &str,
    candidates: impl IntoIterator<Item = &'a str>,
    labelled: Option<&str>,
) -> Diagnostic {
    let error = Diagnostic::error("no-such-service").value("name", name);
    match labelled {
        Some(service) => error.value(
            "help",
            message("use-name-of-service").value("name", service),
        ),
        None => error.value("help", suggestion(name, candidates).unwrap_or_default()),
    }
}

/// Whether [`suggestion`] would offer `candidate` for `written`.
pub(super) fn is_near(written: &str, candidate: &str) -> bool {
    best_match(written, &[candidate.to_owned()]).is_some()
}

fn best_match<'a>(written: &str, names: &'a [String]) -> Option<&'a String> {
    nearest(written, names).or_else(|| containing_word(written, names))
}

/// The non-generic part of [`suggestion`], so that it is compiled only once.
fn suggest(written: &str, mut names: Vec<String>) -> Option<String> {
    names.order();
    names.dedup();
    if let Some(name) = best_match(written, &names) {
        return Some(format!("did you mean `{name}`?"));
    }
    match names.len() {
        0 => None,
        n if n <= MAX_LISTED => Some(format!("expected one of: {}", names.join(", "))),
        _ => None,
    }
}

/// The candidate of which `written` is a typo: at most one edit away, or two from 8 bytes on.
pub fn slip<'a>(written: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    if !(3..=MAX_LENGTH).contains(&written.len()) {
        return None;
    }
    let distance = |word: &str| strsim::damerau_levenshtein(written, word);
    let allowed = if written.len() < 8 { 1 } else { 2 };
    let distances = candidates.into_iter().map(|word| (distance(word), word));
    distances
        .min()
        .filter(|(distance, _)| *distance <= allowed)
        .map(|(_, word)| word)
}

fn nearest<'a>(written: &str, names: &'a [String]) -> Option<&'a String> {
    if written.is_empty() || written.len() > MAX_LENGTH {
        return None;
    }
    let lower = written.to_lowercase();
    let near = |distance: usize, name: &str| {
        // A third of the letters may differ; of words with three letters, one.
        distance <= (lower.len().max(name.len()) / 3).max(1) && distance < lower.len()
    };
    names
        .iter()
        .filter(|name| *name != written)
        .map(|name| (distance(&lower, name), name))
        .min()
        .filter(|(distance, name)| near(*distance, name))
        .map(|(_, name)| name)
}

/// The only name that has what was written as a part of it: `drbd` in `pacemaker-drbd`.
fn containing_word<'a>(written: &str, names: &'a [String]) -> Option<&'a String> {
    let lower = written.to_lowercase();
    let mut matches = names.iter().filter(|name| {
        let mut words = name.split(|c: char| !c.is_alphanumeric());
        words.any(|word| word.to_lowercase() == lower)
    });
    matches.next().filter(|_| matches.next().is_none())
}

/// The edit distance; the last part of a dotted name may stand for the whole.
fn distance(written: &str, name: &str) -> usize {
    let tail = name.rsplit('.').next().unwrap_or(name);
    if tail == written {
        return 1;
    }
    strsim::damerau_levenshtein(written, &name.to_lowercase())
}

#[cfg(test)]
mod tests {
    use super::suggestion;

    #[test]
    fn suggests_the_only_name_containing_the_word() {
        let names = ["pacemaker-drbd", "redis-sentinel", "one-redis", "etcd"];
        let help = suggestion("drbd", names).expect("a name");
        assert_eq!(help, "did you mean `pacemaker-drbd`?");
        let two = suggestion("redis", names).expect("a list");
        assert!(two.starts_with("expected one of"), "{two}");
    }

    #[test]
    fn suggests_the_nearest_name_or_lists_all_names() {
        assert_eq!(
            suggestion("galera.primray", ["galera.primary", "vip"]).unwrap(),
            "did you mean `galera.primary`?"
        );
        assert_eq!(
            suggestion("zzzzzz", ["vip", "web"]).unwrap(),
            "expected one of: vip, web"
        );
        assert_eq!(
            suggestion("xx", ["on", "kind"]).unwrap(),
            "expected one of: kind, on"
        );
        assert_eq!(
            suggestion("Primary", ["galera.primary", "vip"]).unwrap(),
            "did you mean `galera.primary`?"
        );
        assert!(suggestion(&"x".repeat(1_000_000), (0..100).map(|i| i.to_string())).is_none());
    }
}
