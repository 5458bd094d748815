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

static REGULAR_FILE: &[u8] = include_bytes!("../../../../assets/fonts/DejaVuSans.ttf");
static BOLD_FILE: &[u8] = include_bytes!("../../../../assets/fonts/DejaVuSans-Bold.ttf");

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Weight {
    Regular,
    Bold,
}

/// The size and weight in which text is set.
#[derive(Clone, Copy, Debug)]
pub(super) struct Face {
    /// Pixels per em.
    pub(super) px: f64,
    pub(super) weight: Weight,
}

/// Text of the smallest size.
pub(super) const REGULAR: Face = Face {
    px: 14.0,
    weight: Weight::Regular,
};
pub(super) const BOLD: Face = Face {
    px: REGULAR.px,
    weight: Weight::Bold,
};

pub(super) fn embedded(weight: Weight) -> &'static Font {
    static FONTS: LazyLock<[Font; 2]> = LazyLock::new(|| {
        [REGULAR_FILE, BOLD_FILE]
            .map(|file| Font::new(file, 0).expect("the embedded fonts are valid"))
    });
    &FONTS[weight as usize]
}

/// The glyph of `font` for this character, if it has one.
pub(super) fn glyph(font: &Font, letter: char) -> Option<GlyphId> {
    let id = font.charmap().map_unicode(letter)?;
    (id != GlyphId::NOTDEF).then_some(id)
}

/// Whether the embedded font has a glyph for this character.
pub(super) fn has(letter: char, weight: Weight) -> bool {
    glyph(embedded(weight), letter).is_some()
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

impl Face {
    pub(super) fn sized(self, px: f64) -> Face {
        Face { px, ..self }
    }

    /// Advance width of `text` in pixels.
    ///
    /// A character that the embedded font lacks counts as one em, whichever font draws it later.
    pub(super) fn width(self, text: &str) -> f64 {
        const MAX_CACHED: usize = 10_000;
        thread_local! {
            // Layout measures the same texts again and again, and shaping takes most of its time.
            static WIDTHS: RefCell<HashMap<(String, Weight), f64>> = RefCell::default();
        }
        WIDTHS.with_borrow_mut(|cache| {
            if cache.len() >= MAX_CACHED {
                cache.clear();
            }
            let entry = cache.entry((text.to_owned(), self.weight));
            *entry.or_insert_with(|| width_in_ems(text, self.weight)) * self.px
        })
    }

    /// The largest width among `texts`; 0 if there are none.
    pub(super) fn widest(self, texts: impl IntoIterator<Item: AsRef<str>>) -> f64 {
        let widths = texts.into_iter().map(|text| self.width(text.as_ref()));
        widths.fold(0.0, f64::max)
    }

    /// `text` itself if it fits in `max_width` pixels, otherwise its beginning and an ellipsis.
    pub(super) fn clip(self, text: &str, max_width: f64) -> String {
        if self.width(text) <= max_width {
            return text.to_owned();
        }
        let ends = Vec::from_iter(text.char_indices().map(|(end, _)| end));
        let shorter = |end: &usize| text[..*end].trim_end().trim_end_matches('…').to_owned() + "…";
        let fitting = ends.partition_point(|end| self.width(&shorter(end)) <= max_width);
        ends[..fitting].last().map(shorter).unwrap_or_default()
    }

    /// `text` in lines of at most `max_width` pixels, broken at spaces. What does not fit is clipped.
    pub(super) fn wrap(self, text: &str, max_width: f64) -> Vec<String> {
        const MAX_LINES: usize = 5;
        let mut lines: Vec<String> = Vec::new();
        // A bound stays with its number.
        let text = text.replace("> ", ">\u{a0}").replace("< ", "<\u{a0}");
        let fits = |line: &str| self.width(line) <= max_width;
        for word in text.split(' ') {
            // One em per byte is a generous estimate, which saves shaping short words.
            let is_short = word.len() as f64 * self.px <= max_width;
            // A setting that is too long for any line breaks after its punctuation.
            let pieces = if is_short || fits(word) {
                vec![word]
            } else {
                words(word)
            };
            for (number, piece) in pieces.into_iter().enumerate() {
                let (is_last, space) =
                    (lines.len() == MAX_LINES, if number == 0 { " " } else { "" });
                match lines.last_mut() {
                    Some(line) if is_last || fits(&format!("{line}{space}{piece}")) => {
                        line.extend([space, piece])
                    }
                    _ => lines.push(piece.to_owned()),
                }
            }
        }
        let plain = lines.iter().map(|line| line.replace('\u{a0}', " "));
        let clipped = plain.map(|line| self.clip(&line, max_width));
        clipped.collect()
    }
}

fn width_in_ems(text: &str, weight: Weight) -> f64 {
    let font = embedded(weight);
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

/// The parts of a text, each with the space or punctuation after it. Numbers stay whole.
pub(super) fn words(text: &str) -> Vec<&str> {
    let mut previous = ' ';
    let ends_word = |letter: char| {
        let is_in_number = std::mem::replace(&mut previous, letter).is_ascii_digit();
        " =_".contains(letter) || (".-".contains(letter) && !is_in_number)
    };
    text.split_inclusive(ends_word).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wrap_breaks_at_spaces() {
        let room = REGULAR.width("one two");
        assert_eq!(REGULAR.wrap("one two three", room), ["one two", "three"]);
    }

    #[test]
    fn both_embedded_fonts_are_accepted() {
        assert!(has('a', Weight::Regular) && has('a', Weight::Bold));
    }

    #[test]
    fn width_grows_with_text_and_size() {
        assert!(REGULAR.width("mm") > REGULAR.width("m"));
        assert!((REGULAR.sized(28.0).width("quad") - 2.0 * REGULAR.width("quad")).abs() < 1e-9);
        assert!(BOLD.width("quad") > REGULAR.width("quad"));
    }

    #[test]
    fn glyphs_missing_from_the_font_still_have_a_width() {
        assert!(
            !has('서', Weight::Regular) && "Größe ≥ 3".chars().all(|c| has(c, Weight::Regular))
        );
        assert_eq!(REGULAR.width("서버"), 28.0);
        assert!(REGULAR.width("a 서버") > 32.0);
    }

    #[test]
    fn clip_keeps_short_text_and_shortens_long_text() {
        assert_eq!(REGULAR.clip("quad", 100.0), "quad");
        let clipped = REGULAR.clip("a name that never ends", 80.0);
        assert!(clipped.ends_with('…') && clipped.starts_with("a name"));
        assert!(REGULAR.width(&clipped) <= 80.0);
        assert_eq!(REGULAR.clip("quad", 1.0), "");
    }
}
