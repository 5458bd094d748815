//! The embedded font, and text measurement for layout.
//!
//! DejaVu Sans is part of the program, so that figures have text on a machine without fonts, and
//! the same layout everywhere.

use harfrust::{Buffer, Direction, Font, GlyphId, Script, ShapeOptions, ShaperFont};
use std::cell::RefCell;
use std::collections::HashMap;
use std::sync::LazyLock;

/// The `font-family` of SVG text. Verdana has the same widths as DejaVu Sans.
pub(super) const FAMILY: &str = "DejaVu Sans, Verdana, sans-serif";

static REGULAR: &[u8] = include_bytes!("../../../../assets/fonts/DejaVuSans.ttf");
static BOLD: &[u8] = include_bytes!("../../../../assets/fonts/DejaVuSans-Bold.ttf");

pub(super) fn embedded(bold: bool) -> &'static Font {
    static FONTS: LazyLock<[Font; 2]> = LazyLock::new(|| {
        [REGULAR, BOLD].map(|file| Font::new(file, 0).expect("the embedded fonts are valid"))
    });
    &FONTS[usize::from(bold)]
}

/// The glyph of `font` for this character, if it has one.
pub(super) fn glyph(font: &Font, letter: char) -> Option<GlyphId> {
    let id = font.charmap().map_unicode(letter)?;
    (id != GlyphId::NOTDEF).then_some(id)
}

/// Whether the embedded font has a glyph for this character.
pub(super) fn has(letter: char, bold: bool) -> bool {
    glyph(embedded(bold), letter).is_some()
}

/// Shapes text of one direction. The buffer is empty if the font cannot be shaped with.
pub(super) fn shape(
    font: &Font,
    text: &str,
    direction: Direction,
    script: Option<Script>,
) -> Buffer {
    let mut buffer = Buffer::new();
    buffer.push_str(text);
    buffer.set_direction(direction);
    match script {
        Some(script) => buffer.set_script(Some(script)),
        None => buffer.guess_segment_properties(),
    }
    match harfrust::shape(&ShaperFont::new(font), &mut buffer, ShapeOptions::new()) {
        Ok(()) => buffer,
        Err(_) => Buffer::new(),
    }
}

/// Advance width in pixels of `text` set at `px` pixels per em.
///
/// A character that the embedded font lacks counts as one em, whichever font draws it later.
pub(super) fn width(text: &str, px: f64, bold: bool) -> f64 {
    const MAX_CACHED: usize = 10_000;
    thread_local! {
        // Layout measures the same texts again and again, and shaping takes most of its time.
        static WIDTHS: RefCell<HashMap<(String, bool), f64>> = RefCell::default();
    }
    WIDTHS.with_borrow_mut(|cache| {
        if cache.len() >= MAX_CACHED {
            cache.clear();
        }
        *cache
            .entry((text.to_owned(), bold))
            .or_insert_with(|| width_in_ems(text, bold))
            * px
    })
}

fn width_in_ems(text: &str, bold: bool) -> f64 {
    let font = embedded(bold);
    let em = i32::from(font.units_per_em());
    // As Latin, so that the shaper neither reorders nor inserts glyphs.
    let shaped = shape(font, text, Direction::LeftToRight, Some(Script::LATIN));
    let glyphs = shaped.glyph_infos().iter().zip(shaped.glyph_positions());
    let units: f64 = glyphs
        .map(|(glyph, position)| match glyph.glyph_id {
            0 => f64::from(em),
            _ => f64::from(position.x_advance),
        })
        .sum();
    units / f64::from(em)
}

/// `text` itself if it fits in `max_width` pixels, otherwise its beginning and an ellipsis.
pub(super) fn clip(text: &str, px: f64, bold: bool, max_width: f64) -> String {
    if width(text, px, bold) <= max_width {
        return text.to_owned();
    }
    let ends = Vec::from_iter(text.char_indices().map(|(end, _)| end));
    let shorter = |end: &usize| text[..*end].trim_end().trim_end_matches('…').to_owned() + "…";
    let fitting = ends.partition_point(|end| width(&shorter(end), px, bold) <= max_width);
    ends[..fitting].last().map(shorter).unwrap_or_default()
}

/// The parts of a text, each with the space or punctuation after it. Numbers stay whole.
pub(super) fn words(text: &str) -> Vec<&str> {
    let mut previous = ' ';
    let ends_word = |letter: char| {
        let is_in_number = std::mem::replace(&mut previous, letter).is_ascii_digit();
        " =_".contains(letter) || (".-".contains(letter) && !is_in_number)
    };
    text.split_inclusive(ends_word).collect()
}

/// `text` in lines of at most `max_width` pixels, broken at spaces. What does not fit is clipped.
pub(super) fn wrap(text: &str, px: f64, bold: bool, max_width: f64) -> Vec<String> {
    const MAX_LINES: usize = 5;
    let mut lines: Vec<String> = Vec::new();
    // A bound stays with its number.
    let text = text.replace("> ", ">\u{a0}").replace("< ", "<\u{a0}");
    let fits = |line: &str| width(line, px, bold) <= max_width;
    for word in text.split(' ') {
        // One em per byte is a generous estimate, which saves shaping short words.
        let is_short = word.len() as f64 * px <= max_width;
        // A setting that is too long for any line breaks after its punctuation.
        let pieces = match is_short || fits(word) {
            true => vec![word],
            false => words(word),
        };
        for (number, piece) in pieces.into_iter().enumerate() {
            let (is_last, space) = (lines.len() == MAX_LINES, if number == 0 { " " } else { "" });
            match lines.last_mut() {
                Some(line) if is_last || fits(&format!("{line}{space}{piece}")) => {
                    line.extend([space, piece])
                }
                _ => lines.push(piece.to_owned()),
            }
        }
    }
    let plain = lines.iter().map(|line| line.replace('\u{a0}', " "));
    let clipped = plain.map(|line| clip(&line, px, bold, max_width));
    clipped.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wrap_breaks_at_spaces() {
        let room = width("one two", 14.0, false);
        assert_eq!(
            wrap("one two three", 14.0, false, room),
            ["one two", "three"]
        );
    }

    #[test]
    fn both_embedded_fonts_are_accepted() {
        assert!(has('a', false) && has('a', true));
    }

    #[test]
    fn width_grows_with_text_and_size() {
        assert!(width("mm", 14.0, false) > width("m", 14.0, false));
        assert!((width("quad", 28.0, false) - 2.0 * width("quad", 14.0, false)).abs() < 1e-9);
        assert!(width("quad", 14.0, true) > width("quad", 14.0, false));
    }

    #[test]
    fn letters_of_other_fonts_have_room() {
        assert!(!has('서', false) && "Größe ≥ 3".chars().all(|c| has(c, false)));
        assert_eq!(width("서버", 14.0, false), 28.0);
        assert!(width("a 서버", 14.0, false) > 32.0);
    }

    #[test]
    fn clip_keeps_short_text_and_shortens_long_text() {
        assert_eq!(clip("quad", 14.0, false, 100.0), "quad");
        let clipped = clip("a name that never ends", 14.0, false, 80.0);
        assert!(clipped.ends_with('…') && clipped.starts_with("a name"));
        assert!(width(&clipped, 14.0, false) <= 80.0);
        assert_eq!(clip("quad", 14.0, false, 1.0), "");
    }
}
