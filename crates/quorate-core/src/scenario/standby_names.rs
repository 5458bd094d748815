//! PostgreSQL's `synchronous_standby_names`: `ANY 2 (a, b, c)`, `FIRST 1 (a, b)`, `2 (a, b)`, `a, b`.

/// The standbys that a commit waits for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StandbyNames {
    /// How many standbys; 0 for an empty setting.
    pub count: usize,
    /// Whether any standbys count (`ANY`), or only the first connected ones (`FIRST`).
    pub is_quorum: bool,
    /// `*` stands for all.
    pub names: Vec<String>,
}

impl StandbyNames {
    /// None where the text has none of these forms.
    pub fn parse(text: &str) -> Option<StandbyNames> {
        let (head, list) = match text.trim().split_once('(') {
            Some((head, list)) => (head, list.strip_suffix(')')?),
            None if text.trim().is_empty() => return Some(StandbyNames::default()),
            None => ("1", text),
        };
        let (is_quorum, count) = match head.split_whitespace().collect::<Vec<_>>()[..] {
            [method, count] if method.eq_ignore_ascii_case("any") => (true, count),
            [method, count] if method.eq_ignore_ascii_case("first") => (false, count),
            [count] => (false, count),
            _ => return None,
        };
        let name = |name: &str| {
            let quoted = name
                .strip_prefix('"')
                .and_then(|rest| rest.strip_suffix('"'));
            let plain = (!name.contains([' ', '"', '(', ')'])).then_some(name);
            quoted
                .or(plain)
                .filter(|name| !name.is_empty())
                .map(str::to_owned)
        };
        Some(StandbyNames {
            count: count.parse().ok().filter(|count| *count > 0)?,
            is_quorum,
            names: list
                .split(',')
                .map(str::trim)
                .map(name)
                .collect::<Option<_>>()?,
        })
    }
}

impl std::fmt::Display for StandbyNames {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let method = if self.is_quorum { "ANY" } else { "FIRST" };
        match self.count {
            0 => Ok(()),
            count => write!(f, "{method} {count} ({})", self.names.join(", ")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn reads_every_form() {
        for (text, plain) in [
            (" ", ""),
            ("*", "FIRST 1 (*)"),
            ("a,b", "FIRST 1 (a, b)"),
            ("2(a, b)", "FIRST 2 (a, b)"),
            ("any 1 (\"pg-1\", b)", "ANY 1 (pg-1, b)"),
        ] {
            assert_eq!(StandbyNames::parse(text).unwrap().to_string(), plain);
        }
        for text in ["ANY (a)", "ANY 0 (a)", "ANY 1 a", "1 (a", "1 ()", "a,,b"] {
            assert_eq!(StandbyNames::parse(text), None, "{text}");
        }
    }

    proptest! {
        #[test]
        fn parse_and_display_round_trip(text in "(ANY|first|[ (),*a가12]){0,9}") {
            if let Some(read) = StandbyNames::parse(&text) {
                prop_assert_eq!(StandbyNames::parse(&read.to_string()), Some(read));
            }
        }
    }
}
