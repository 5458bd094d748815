//! Numbers with a decimal point or a decimal comma.

use serde::{Deserialize, Serialize};

/// What stands between the whole part of a number and its fraction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum DecimalMark {
    /// `1,234.5`
    Point,
    /// `1.234,5`
    Comma,
}

impl DecimalMark {
    #[doc(hidden)]
    pub fn other(self) -> DecimalMark {
        match self {
            DecimalMark::Point => DecimalMark::Comma,
            DecimalMark::Comma => DecimalMark::Point,
        }
    }

    /// A finite number, whose thousands may be grouped.
    pub(crate) fn parse(self, text: &str) -> Option<f64> {
        let (mark, grouping) = match self {
            DecimalMark::Point => ('.', ','),
            DecimalMark::Comma => (',', '.'),
        };
        let is_grouping = |c: char| c == grouping || " '’\u{a0}\u{202f}".contains(c);
        let (whole, fraction) = text.split_once(mark).unwrap_or((text, ""));
        let is_grouped = whole.contains(is_grouping);
        if is_grouped {
            let mut groups = whole.trim_start_matches('-').split(is_grouping);
            let first = groups.next()?;
            let is_triple =
                |group: &str| group.len() == 3 && group.bytes().all(|b| b.is_ascii_digit());
            if !(1..=3).contains(&first.len()) || first.starts_with('0') || !groups.all(is_triple) {
                return None;
            }
        }
        let value: f64 = if is_grouped || (mark == ',' && whole.len() < text.len()) {
            format!("{}.{fraction}", whole.replace(is_grouping, "")).parse()
        } else {
            text.parse()
        }
        .ok()?;
        value.is_finite().then_some(value)
    }
}

/// A number with either mark; `1,234` is taken as a thousand and more.
pub(crate) fn any(text: &str) -> Option<f64> {
    let point = DecimalMark::Point.parse(text);
    point.or_else(|| DecimalMark::Comma.parse(text))
}
