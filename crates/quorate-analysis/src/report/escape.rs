//! Escapes untrusted text, such as names, claims and reasons, for each output format.
//!
//! A terminal interprets escape sequences, a spreadsheet evaluates cells that begin with `=`,
//! Markdown splits cells at `|`, and a shell splits words at spaces.

use std::borrow::Cow;

/// Escapes a text for one terminal line. Line breaks and tabs become spaces; other control and
/// bidirectional characters become Unicode escapes.
pub fn terminal(text: &str) -> Cow<'_, str> {
    escape_controls(text, &[])
}

/// Escapes control characters other than tabs and line feeds.
pub(crate) fn without_controls(text: &str) -> Cow<'_, str> {
    escape_controls(text, &['\n', '\t'])
}

/// Escapes a text for an element or an attribute of an SVG file. Control characters become spaces.
pub(crate) fn svg(text: &str) -> String {
    text.replace(char::is_control, " ")
        .replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
}

fn escape_controls<'a>(text: &'a str, kept: &[char]) -> Cow<'a, str> {
    let is_harmful = |c: char| is_control(c) && !kept.contains(&c);
    if !text.contains(is_harmful) {
        return Cow::Borrowed(text);
    }
    let mut plain = String::with_capacity(text.len());
    for c in text.replace("\r\n", "\n").chars() {
        match c {
            c if kept.is_empty() && breaks(c) => plain.push(' '),
            c if is_harmful(c) => plain.extend(c.escape_unicode()),
            c => plain.push(c),
        }
    }
    Cow::Owned(plain)
}

/// Whether a terminal would interpret the character rather than print it.
fn is_control(c: char) -> bool {
    let direction =
        matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    c.is_control() || breaks(c) || direction
}

fn breaks(c: char) -> bool {
    matches!(c, '\t'..='\r' | '\u{85}' | '\u{2028}' | '\u{2029}')
}

/// A cell of a CSV table: what a spreadsheet would take for a formula gets an apostrophe
/// before it. Numbers stay numbers. Quotes and separators are left to the writer of CSV.
pub fn csv_cell(text: &str) -> Cow<'_, str> {
    // After blanks, too: some programs trim cells before they look at them.
    let formula = text
        .trim_start()
        .starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠']);
    if formula && text.trim().parse::<f64>().is_err() {
        Cow::Owned(format!("'{text}"))
    } else {
        Cow::Borrowed(text)
    }
}

/// A cell of a Markdown table: one line, in which only code between backticks has a
/// meaning of its own.
pub fn markdown_cell(text: &str) -> String {
    let line = terminal(text);
    let mut cell = String::with_capacity(line.len());
    let mut rest: &str = &line;
    while let Some((before, code, after)) = code_span(rest) {
        plain(before, &mut cell);
        cell.push_str(&code.replace('|', "\\|"));
        rest = after;
    }
    plain(rest, &mut cell);
    cell
}

/// Splits a text into the parts before, in and after its first code span, which keeps its
/// backticks.
fn code_span(text: &str) -> Option<(&str, &str, &str)> {
    let from = text.find('`')?;
    let length = text[from + 1..].find('`')?;
    let until = from + length + 2;
    let code = &text[from..until];
    // A table cannot hold a backslash before a bar inside code; and `` has rules of its own.
    let simple = length > 0 && !code.contains('\\') && !text[until..].starts_with('`');
    simple.then(|| (&text[..from], code, &text[until..]))
}

/// Appends `text` with its Markdown syntax escaped.
fn plain(text: &str, cell: &mut String) {
    let mut before = ' ';
    for (at, c) in text.char_indices() {
        let after = text[at + c.len_utf8()..].chars().next().unwrap_or(' ');
        let is_markup = match c {
            '|' | '<' | '*' | '`' | '~' => true,
            '\\' => after.is_ascii_punctuation() || after == ' ',
            // `server_up` is a word, `_this_` is emphasis.
            '_' => !(before.is_alphanumeric() && after.is_alphanumeric()),
            '&' => after.is_ascii_alphabetic() || after == '#',
            // Without it no link or image begins.
            ']' => matches!(after, '(' | '[' | ':'),
            _ => false,
        };
        if is_markup {
            cell.push('\\');
        }
        cell.push(c);
        before = c;
    }
}

/// JSON that may stand between script tags: no text in it can end the element or open a
/// comment.
pub fn inside_script(value: &serde_json::Value) -> String {
    value
        .to_string()
        .replace('<', "\\u003c")
        .replace('\u{2028}', "\\u2028")
        .replace('\u{2029}', "\\u2029")
}

/// One word of a command, in quotation marks where a shell would read more into it.
pub fn shell_word(text: &str) -> Cow<'_, str> {
    let safe = |c: char| c.is_ascii_alphanumeric() || "_@%+=:,./-".contains(c);
    if !text.is_empty() && text.chars().all(safe) {
        Cow::Borrowed(text)
    } else {
        Cow::Owned(format!("'{}'", text.replace('\'', r"'\''")))
    }
}

/// A line of a Markdown table, in which every cell stays text.
pub fn table_row<T: AsRef<str>>(cells: impl IntoIterator<Item = T>) -> String {
    let cells = cells.into_iter().map(|cell| markdown_cell(cell.as_ref()));
    format!("| {} |\n", cells.collect::<Vec<_>>().join(" | "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn terminal_controls_are_escaped() {
        assert_eq!(terminal("서버 1: 99.9 % …"), "서버 1: 99.9 % …");
        assert_eq!(terminal("a\nb\r\nc\td"), "a b c d");
        assert_eq!(terminal("\u{1b}[31mred"), "\\u{1b}[31mred");
        assert_eq!(terminal("\u{9b}2J\u{7}"), "\\u{9b}2J\\u{7}");
        assert_eq!(terminal("a\u{202e}b\u{2028}c"), "a\\u{202e}b c");
    }

    #[test]
    fn csv_formulas_are_escaped() {
        for formula in [
            "=1+1",
            "+cmd|' /C calc'!A0",
            "@x",
            "- 2 | x",
            " =1",
            "\t=1",
            "-2+3",
        ] {
            assert_eq!(csv_cell(formula), format!("'{formula}"));
        }
        for text in ["-2", "+1e5", "a=b", "", "1-2", "-2.5"] {
            assert_eq!(csv_cell(text), text);
        }
    }

    #[test]
    fn markdown_syntax_in_a_cell_is_escaped() {
        assert_eq!(markdown_cell("a | b\nc"), "a \\| b c");
        assert_eq!(
            markdown_cell("`any(a | b) & <c>` <b>"),
            "`any(a \\| b) & <c>` \\<b>"
        );
        assert_eq!(markdown_cell(r"a\|b"), r"a\\\|b");
        assert_eq!(markdown_cell("one ` alone"), "one \\` alone");
        assert_eq!(markdown_cell(r"`a\|b`"), r"\`a\\\|b\`");
        assert_eq!(markdown_cell("![x](http://y)"), "![x\\](http://y)");
        assert_eq!(
            markdown_cell("server_up _is_ 2 & 3 &amp;"),
            "server_up \\_is\\_ 2 & 3 \\&amp;"
        );
    }

    #[test]
    fn unsafe_shell_words_are_quoted() {
        assert_eq!(shell_word("runs/a-1.toml"), "runs/a-1.toml");
        assert_eq!(shell_word("nodes=5"), "nodes=5");
        assert_eq!(shell_word("a b"), "'a b'");
        assert_eq!(shell_word("it's $HOME"), r"'it'\''s $HOME'");
        assert_eq!(shell_word(""), "''");
    }
}
