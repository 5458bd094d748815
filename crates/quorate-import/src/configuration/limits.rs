//! Limits on the length of lists, which keep readers linear. Each one that cuts a list becomes a guess.
//!
//! Most lists are cut deep inside functions that have nowhere to report to, so the cuts are collected
//! for the thread, during [`recording`].

use super::assumption::Assumption;
use std::cell::RefCell;
use std::collections::BTreeSet;

thread_local! {
    static CUTS: RefCell<Option<BTreeSet<String>>> = const { RefCell::new(None) };
}

/// Runs `work`, and returns its result with a guess for each limit that it went beyond.
pub(super) fn recording<T>(work: impl FnOnce() -> T) -> (T, Vec<Assumption>) {
    let outer = CUTS.replace(Some(BTreeSet::new()));
    let result = work();
    let cuts = CUTS.replace(outer).into_iter().flatten();
    let guesses = cuts.map(|about| Assumption {
        key: "input-limit",
        about,
    });
    (result, guesses.collect())
}

/// Records that there are more than `limit` of `what`, and that the rest is left out.
pub(super) fn exceeded(limit: usize, what: &str) {
    CUTS.with_borrow_mut(|cuts| {
        cuts.as_mut()
            .map(|cuts| cuts.insert(format!("{limit} {what}")))
    });
}

pub(super) trait Limited: Iterator + Sized {
    /// Like `take`, but records it if an element beyond the limit is asked for and exists.
    fn at_most(self, limit: usize, what: &'static str) -> AtMost<Self> {
        AtMost {
            elements: self.enumerate(),
            limit,
            what,
        }
    }
}

impl<I: Iterator> Limited for I {}

#[derive(Clone)]
pub(super) struct AtMost<I> {
    elements: std::iter::Enumerate<I>,
    limit: usize,
    what: &'static str,
}

impl<I: Iterator> Iterator for AtMost<I> {
    type Item = I::Item;

    fn next(&mut self) -> Option<I::Item> {
        let (index, element) = self.elements.next()?;
        if index >= self.limit {
            exceeded(self.limit, self.what);
            return None;
        }
        Some(element)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_list_that_is_cut_is_recorded() {
        let count = |length: usize| recording(|| (0..length).at_most(3, "servers").count());
        assert_eq!(count(3), (3, Vec::new()));
        let (kept, guesses) = count(4);
        assert_eq!((kept, guesses[0].about.as_str()), (3, "3 servers"));
        assert_eq!((0..9).at_most(3, "servers").count(), 3);
        assert_eq!(count(2), (2, Vec::new()));
    }
}
