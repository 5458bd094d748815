//! Placeholders in files that are filled in before use.

/// Whether a text has a variable, a template expression or a blank to fill in.
pub fn is_placeholder(text: &str) -> bool {
    let encloses = |(open, close): (&str, &str)| {
        text.match_indices(open).any(|(at, _)| {
            let rest = &text[at + open.len()..];
            let after = rest.trim_start_matches(|c: char| c.is_alphanumeric() || "_- ".contains(c));
            rest.starts_with(char::is_alphabetic) && after.starts_with(close)
        })
    };
    let marks = ["$", "{{", "{%", "<%", "__", "...", "x.x", "X.X"];
    let pairs = [("<", ">"), ("{", "}"), ("%", "%"), ("@", "@")];
    marks.iter().any(|mark| text.contains(mark)) || pairs.into_iter().any(encloses)
}

/// A line with `${NAME}`, which all readers take for one word, in place of `{{ NAME }}`.
pub fn as_variables(line: &str) -> String {
    let is_name = |name: &str| {
        name.trim()
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || c == '_')
    };
    let mut parts = line.split("{{");
    let mut text = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.split_once("}}").filter(|(name, _)| is_name(name)) {
            Some((name, rest)) => text.extend(["${", name.trim(), "}", rest]),
            None => text.extend(["{{", part]),
        }
    }
    text
}
