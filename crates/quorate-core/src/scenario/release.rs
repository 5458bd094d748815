//! Releases of real software, as `release = "7.4"` names them.

use super::document::{Item, Value};
use super::error::Result;
use serde::{Serialize, Serializer};
use std::fmt;

/// A release: `7.4`, or `valkey 9.1` where a fork has numbers of its own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Release {
    fork: String,
    numbers: Vec<u32>,
}

impl Release {
    /// Reads `"24.05"`, and what TOML takes for a number, as it was written.
    pub fn read(item: &Item) -> Result<Release> {
        let written = match &item.value {
            Value::Text(text) => text.as_str(),
            Value::Integer(_) | Value::Float(_) => item.origin.written(),
            _ => "",
        };
        Self::parse(written).ok_or_else(|| {
            let message = "a release consists of numbers and dots, e.g. \"7.4\"";
            item.error(message, "invalid release")
        })
    }

    pub(super) fn parse(text: &str) -> Option<Release> {
        let text = text.trim();
        let (fork, numbers) = text.rsplit_once(' ').unwrap_or(("", text));
        let numbers = numbers.split('.').map(str::parse);
        Some(Release {
            fork: fork.trim().to_lowercase(),
            numbers: numbers.collect::<std::result::Result<_, _>>().ok()?,
        })
    }

    /// Whether this is `since` or a later release of the same fork: 7 < 7.4 < 7.10.
    pub fn has(&self, since: &Release) -> bool {
        self.fork == since.fork && self.numbers >= since.numbers
    }

    /// [`Release::has`] for a release in a text; false if it is none.
    #[doc(hidden)]
    pub fn is_at_least(&self, text: &str) -> bool {
        Release::parse(text).is_some_and(|other| self.has(&other))
    }

    /// Whether it lies from `first` to `last`, including the patch releases of `last`.
    pub(super) fn is_within(&self, first: &Release, last: &Release) -> bool {
        let shared = self.numbers.len().min(first.numbers.len());
        let is_late_enough = self.numbers[..shared] >= first.numbers[..shared];
        let is_early_enough =
            self.numbers <= last.numbers || self.numbers.starts_with(&last.numbers);
        self.fork == first.fork && is_late_enough && is_early_enough
    }

    /// The sort key: fork, then version numbers.
    pub fn order(&self) -> (&str, &[u32]) {
        (&self.fork, &self.numbers)
    }
}

impl Serialize for Release {
    fn serialize<S: Serializer>(&self, serializer: S) -> std::result::Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.fork.is_empty() {
            write!(f, "{} ", self.fork)?;
        }
        // Slurm and others write the months of a year with two digits.
        let by_date = self.numbers.first().is_some_and(|year| *year >= 20);
        for (index, number) in self.numbers.iter().enumerate() {
            match index {
                0 => write!(f, "{number}")?,
                1 if by_date => write!(f, ".{number:02}")?,
                _ => write!(f, ".{number}")?,
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::document;

    #[test]
    fn releases_are_compared_by_their_numbers() {
        let release = |text| Release::parse(text).expect("a release");
        assert!(release("7.4").has(&release("7")) && !release("7").has(&release("7.4")));
        assert!(release("7.10").has(&release("7.4")));
        assert!(!release("22.05.8").has(&release("23.11")));
        assert!(release("Valkey 9.1").has(&release("valkey 8.1")));
        assert!(!release("9.1").has(&release("valkey 8.1")));
        let is_checked = |text| release(text).is_within(&release("3.4.2"), &release("3.6"));
        assert!(
            ["3", "3.4", "3.5", "3.6", "3.6.9"]
                .into_iter()
                .all(is_checked)
        );
        assert!(
            !["3.3", "3.4.1", "3.7", "4", "valkey 3.5"]
                .into_iter()
                .any(is_checked)
        );
        assert_eq!(release("24.05").to_string(), "24.05");
        assert_eq!(release("2.3.3").to_string(), "2.3.3");
        for wrong in ["", "seven", "7.", "7-rc1"] {
            assert_eq!(Release::parse(wrong), None, "{wrong}");
        }
    }

    #[test]
    fn a_number_is_read_as_it_was_written() {
        let table = document::parse("test", "a = 3.10\nb = [7]").expect("TOML");
        let Value::Table(table) = table.value else {
            panic!("a table")
        };
        let read = |key| Release::read(table.get(key).expect("there"));
        assert_eq!(read("a").expect("a release").to_string(), "3.10");
        assert!(read("b").is_err());
    }
}
