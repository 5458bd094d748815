//! Regular expressions in the conditions of rules.

use minijinja::{Environment, Error, ErrorKind, Value};
use regex::{Regex, RegexBuilder};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

/// A pattern may be built from the input, so the cache needs a bound.
const MAX_CACHED: usize = 1000;

thread_local! {
    static CACHE: RefCell<BTreeMap<String, Rc<Regex>>> = RefCell::default();
}

fn compiled(pattern: &str) -> Result<Rc<Regex>, Error> {
    CACHE.with_borrow_mut(|cache| {
        if let Some(regex) = cache.get(pattern) {
            return Ok(regex.clone());
        }
        let regex = RegexBuilder::new(pattern).multi_line(true).build();
        let invalid = |error: regex::Error| Error::new(ErrorKind::SyntaxError, error.to_string());
        let regex = Rc::new(regex.map_err(invalid)?);
        if cache.len() == MAX_CACHED {
            cache.clear();
        }
        cache.insert(pattern.to_owned(), regex.clone());
        Ok(regex)
    })
}

/// The first group of each match, or the whole match if there is no group.
fn captures(text: Value, pattern: &str) -> Result<Vec<String>, Error> {
    let (regex, text) = (compiled(pattern)?, text.to_string());
    let matches = regex.captures_iter(&text);
    let groups = matches.filter_map(|one| one.iter().skip(1).flatten().next().or(one.get(0)));
    Ok(groups.map(|group| group.as_str().to_owned()).collect())
}

pub(super) fn add_filters(environment: &mut Environment<'static>) {
    environment.add_test("matching", |text: Value, pattern: &str| {
        compiled(pattern).map(|regex| regex.is_match(&text.to_string()))
    });
    environment.add_filter("captures", captures);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn captures_are_the_first_group_of_each_line() {
        let found = |pattern| captures(Value::from("a=1\nb=22"), pattern).ok();
        assert_eq!(found(r"^\w=(\d+)$"), Some(vec!["1".into(), "22".into()]));
        assert_eq!(found("b=."), Some(vec!["b=2".into()]));
        assert_eq!(found("("), None);
    }
}
