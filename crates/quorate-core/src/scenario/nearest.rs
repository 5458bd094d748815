//! "Did you mean ...?"

use crate::diagnostic::{Diagnostic, message};
use crate::sort::Sort;

/// Longer words than this were no slip of the finger, and comparing them costs time.
const MAX_LENGTH: usize = 100;
/// At most this many names are listed where none is near.
const MAX_LISTED: usize = 32;

/// Of the known names the one nearest to what was written, as a question; where
/// none is near, the list of all that there are, if it is short.
pub fn suggestion(
    written: &str,
    known: impl IntoIterator<Item = impl Into<String>>,
) -> Option<String> {
    suggest(written, known.into_iter().map(Into::into).collect())
}

/// The error for a service name that is not among the `known` ones. `labelled` is the service that
/// has it as its label, if any.
pub fn no_such_service<'a>(
    name: &str,
    known: impl IntoIterator<Item = &'a str>,
    labelled: Option<&str>,
) -> Diagnostic {
    let error = Diagnostic::error("no-such-service").value("name", name);
    match labelled {
        Some(service) => error.value(
            "help",
            message("use-name-of-service").value("name", service),
        ),
        None => error.value("help", suggestion(name, known).unwrap_or_default()),
    }
}

/// Whether [`suggestion`] would offer `known` as what was meant by `written`.
pub(super) fn is_near(written: &str, known: &str) -> bool {
    best_match(written, &[known.to_owned()]).is_some()
}

fn best_match<'a>(written: &str, names: &'a [String]) -> Option<&'a String> {
    nearest(written, names).or_else(|| holding(written, names))
}

/// Apart, so that it is compiled once and not for every kind of list.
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

/// Of the known words the one that differs from what was written by a slip of the finger: a letter that
/// is missing, too many, another one, or in the wrong place.
pub fn slip<'a>(written: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    if !(3..=MAX_LENGTH).contains(&written.len()) {
        return None;
    }
    let distance = |word: &str| strsim::damerau_levenshtein(written, word);
    let allowed = if written.len() < 8 { 1 } else { 2 };
    let found = known.into_iter().map(|word| (distance(word), word));
    found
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
fn holding<'a>(written: &str, names: &'a [String]) -> Option<&'a String> {
    let lower = written.to_lowercase();
    let mut found = (names.iter()).filter(|name| {
        let mut words = name.split(|c: char| !c.is_alphanumeric());
        words.any(|word| word.to_lowercase() == lower)
    });
    found.next().filter(|_| found.next().is_none())
}

/// Letters that differ; the last part of a dotted name may stand for the whole.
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
    fn offers_the_only_name_with_that_word() {
        let names = ["pacemaker-drbd", "redis-sentinel", "one-redis", "etcd"];
        let found = suggestion("drbd", names).expect("a name");
        assert_eq!(found, "did you mean `pacemaker-drbd`?");
        let two = suggestion("redis", names).expect("a list");
        assert!(two.starts_with("expected one of"), "{two}");
    }

    #[test]
    fn offers_the_nearest_or_the_list() {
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
