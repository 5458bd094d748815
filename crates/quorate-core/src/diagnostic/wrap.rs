//! Breaks lines to the width of a terminal.

use unicode_width::UnicodeWidthStr;

/// The widest table that is printed.
pub const WIDTH: u16 = 100;

/// Terminal columns of a text: two for a Hangul syllable.
pub fn display_width(text: &str) -> usize {
    UnicodeWidthStr::width(text)
}

/// Wraps a line at [`WIDTH`]. It starts at column `offset`, and continues at column `indent`.
pub fn wrapped(line: &str, offset: usize, indent: usize) -> String {
    wrapped_to(WIDTH.into(), line, offset, indent)
}

/// [`wrapped`] for lines of another length.
pub fn wrapped_to(width: usize, line: &str, offset: usize, indent: usize) -> String {
    let mut out = String::new();
    let mut length = offset;
    for (index, word) in line.split(' ').enumerate() {
        let is_first = index == 0 || length == 0;
        if !is_first && length + 1 + display_width(word) > width {
            out.push('\n');
            out.push_str(&" ".repeat(indent));
            length = indent;
        } else if !is_first {
            out.push(' ');
            length += 1;
        }
        out.push_str(word);
        length += display_width(word);
    }
    out
}
