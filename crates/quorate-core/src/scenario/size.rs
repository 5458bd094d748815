//! The size of a design as users write it: `3`, or `2+witness`.

use super::document::Item;
use super::resize::members;
use super::witness::Edits;
use crate::data::design;
use crate::diagnostic::Diagnostic;
use std::fmt;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Size {
    pub nodes: u16,
    pub has_witness: bool,
}

/// What the systems call a witness.
const WITNESS_WORDS: [&str; 6] = [
    "witness",
    "w",
    "arbiter",
    "arbitrator",
    "qdevice",
    "위트니스",
];

impl Size {
    /// The default sizes of a comparison.
    pub fn usual() -> [Size; 6] {
        [
            (1, false),
            (2, false),
            (2, true),
            (3, false),
            (4, false),
            (5, false),
        ]
        .map(|(nodes, has_witness)| Size { nodes, has_witness })
    }

    /// Also reads a size as results print it, such as `2 nodes + witness`.
    pub fn parse(text: &str) -> Option<Size> {
        let text = text.trim_matches('"').to_lowercase();
        let (count, extra) = match text.split_once('+') {
            Some((count, extra)) => (count.trim(), Some(extra.trim())),
            None => (text.trim(), None),
        };
        let bare = ["nodes", "node", "노드"]
            .iter()
            .find_map(|noun| count.strip_suffix(noun));
        extra
            .is_none_or(|word| WITNESS_WORDS.contains(&word))
            .then_some(Size {
                nodes: bare.unwrap_or(count).trim().parse().ok()?,
                has_witness: extra.is_some(),
            })
    }
}

/// A single server has no peer to wait for, so it starts without the operator that a cluster needs.
pub fn standalone(scenario: &Item) -> Edits {
    let mut edits = Edits::default();
    for (name, table) in scenario.children("protocol") {
        let recovery = &design::of(table.text_at("kind").unwrap_or_default()).starts_alone;
        if recovery.is_empty() || members(scenario, table).len() > 1 {
            continue;
        }
        let stated = recovery
            .iter()
            .map(|(key, value)| (key.as_str(), value.as_str()));
        for (key, value) in stated.chain([("protocol", "NAME"), ("notices", "0s"), ("acts", "10s")])
        {
            edits.set(
                format!("operator.{name}_at_start.{key}"),
                value.replace("NAME", name),
            );
        }
        edits
            .remarks
            .push(Diagnostic::note("design-standalone").value("name", name));
    }
    edits
}

impl fmt::Display for Size {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{}{}",
            self.nodes,
            if self.has_witness { "+witness" } else { "" }
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_are_read_as_typed_and_as_printed() {
        for text in [
            "2+witness",
            "2 + Witness",
            "2 nodes + witness",
            "2+qdevice",
            "2노드+위트니스",
        ] {
            assert_eq!(Size::parse(text).expect(text).to_string(), "2+witness");
        }
        for text in [
            "",
            "+witness",
            "2+",
            "2+1",
            "2.5",
            "-1",
            "2+witness+witness",
        ] {
            assert_eq!(Size::parse(text), None, "{text}");
        }
    }
}
