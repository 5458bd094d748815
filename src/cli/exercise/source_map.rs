//! Maps a position in a rendered template back to the TOML string that holds the template.
//!
//! Loops and conditions shift lines, so the template is filled in once more with a marker before
//! each word. A marker holds the word's offset in the file.

use quorate_core::scenario::document::Item;
use quorate_core::scenario::error::{Origin, Place};
use std::fmt::Write;
use std::ops::Range;

/// The private-use character that delimits an offset.
const MARK: char = '\u{e000}';
const TAGS: [(&str, &str); 3] = [("{{", "}}"), ("{%", "%}"), ("{#", "#}")];

/// The bytes between the quotes, without the line break that TOML drops after the opening ones.
fn content(string: &Item) -> Range<usize> {
    let (written, span) = (string.origin.written(), &string.origin.span);
    let is_long = written.starts_with("'''") || written.starts_with("\"\"\"");
    let quotes = if is_long { 3 } else { 1 };
    let dropped = ["\n", "\r\n"]
        .into_iter()
        .find(|end| written[quotes..].starts_with(end));
    span.start + quotes + dropped.map_or(0, str::len)..span.end - quotes
}

fn rest_of_line(string: &Item, start: usize) -> Origin {
    let source = string.origin.source.clone();
    let rest = source
        .text
        .get(start..content(string).end)
        .unwrap_or_default();
    let span = start..start + rest.lines().next().map_or(0, str::len);
    Origin { source, span }
}

/// A line of the template itself, counted from 1.
pub(super) fn line_of(string: &Item, line: usize) -> Origin {
    let content = content(string);
    let breaks = string.origin.source.text[content.clone()]
        .trim_end()
        .match_indices('\n');
    let before = breaks.take(line.saturating_sub(1)).last();
    rest_of_line(string, content.start + before.map_or(0, |(at, _)| at + 1))
}

/// Where the text at `location` was written; the template's first line if that cannot be traced.
pub(super) fn origin(
    string: &Item,
    location: &Place<'_>,
    fill: &dyn Fn(&str) -> Option<String>,
) -> Origin {
    let marked = marked(string).parse::<toml::Value>().ok();
    let filled = marked
        .and_then(|template| fill(template.as_str()?))
        .unwrap_or_default();
    let (mut position, mut start) = ((1, 1), content(string).start);
    // The pieces alternate between rendered text and the offset in a marker.
    for (index, piece) in filled.split(MARK).enumerate() {
        if index % 2 == 0 {
            position = piece.chars().fold(position, |(line, column), c| match c {
                '\n' => (line + 1, 1),
                _ => (line, column + 1),
            });
        } else if position <= (location.line, location.column) {
            start = piece.parse::<u32>().map_or(start, |offset| offset as usize);
        }
    }
    rest_of_line(string, start)
}

/// The TOML string with markers. None is put where it would change the result: inside a tag or an
/// escape sequence, or between a tag and the white space that it trims.
fn marked(string: &Item) -> String {
    let (text, span, content) = (
        &string.origin.source.text,
        &string.origin.span,
        content(string),
    );
    let mut marked = text[span.start..content.start].to_owned();
    let (mut tag_end, mut previous) = (0, ' ');
    for (offset, c) in text[content.clone()].char_indices() {
        let at = content.start + offset;
        let rest = &text[at..content.end];
        let is_marked = match TAGS.iter().find(|(open, _)| rest.starts_with(open)) {
            _ if at < tag_end => false,
            Some((open, close)) => {
                tag_end = at + rest.find(close).map_or(rest.len(), |end| end + close.len());
                *open == "{{" && !rest.starts_with("{{-")
            }
            None => {
                !(c.is_whitespace() || c == '\\' || previous == '\\' || previous.is_alphanumeric())
            }
        };
        if is_marked {
            let _ = write!(marked, "{MARK}{at}{MARK}");
        }
        marked.push(c);
        previous = c;
    }
    marked + &text[content.end..span.end]
}
