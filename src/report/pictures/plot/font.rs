//! The embedded font: text measurement and clipping.
//!
//! DejaVu Sans is part of the program, so that figures have text on a machine without fonts, and
//! the same layout everywhere.

use ab_glyph::{Font, FontRef, GlyphId};
use std::sync::LazyLock;

/// What an SVG asks its reader for: Verdana has the same widths as DejaVu Sans.
pub(super) const FAMILY: &str = "DejaVu Sans, Verdana, sans-serif";

// Half as large as the fonts themselves (zlib, level 9), and unpacked in milliseconds.
static REGULAR: LazyLock<Vec<u8>> = LazyLock::new(|| {
    unpacked(include_bytes!(
        "../../../../assets/fonts/DejaVuSans.ttf.zlib"
    ))
});
static BOLD: LazyLock<Vec<u8>> = LazyLock::new(|| {
    unpacked(include_bytes!(
        "../../../../assets/fonts/DejaVuSans-Bold.ttf.zlib"
    ))
});

fn unpacked(bytes: &[u8]) -> Vec<u8> {
    miniz_oxide::inflate::decompress_to_vec_zlib(bytes)
        .expect("the fonts are part of the program, and tested")
}

pub(super) fn file(bold: bool) -> &'static [u8] {
    if bold { &BOLD } else { &REGULAR }
}

pub(super) fn outlines(bold: bool) -> &'static FontRef<'static> {
    static BOTH: LazyLock<[FontRef<'static>; 2]> = LazyLock::new(|| {
        [false, true].map(|bold| FontRef::try_from_slice(file(bold)).expect("it is tested"))
    });
    &BOTH[usize::from(bold)]
}

pub(super) fn units_per_em(font: &FontRef<'_>) -> f32 {
    font.units_per_em().unwrap_or(font.height_unscaled())
}

/// Does the font know this letter?
pub(super) fn has(letter: char, bold: bool) -> bool {
    outlines(bold).glyph_id(letter).0 != 0
}

/// Advance width in pixels of `text` set at `px` pixels per em.
pub(super) fn width(text: &str, px: f64, bold: bool) -> f64 {
    f64::from(advance(text, bold, |_, _| {})) * px
}

/// Tells `place` where each glyph begins, and returns where the last one ends, in ems. Letters
/// that the font lacks come from another one where there is one; most of them fill a square.
pub(super) fn advance(text: &str, bold: bool, mut place: impl FnMut(GlyphId, f32)) -> f32 {
    let font = outlines(bold);
    let em = units_per_em(font);
    let (mut pen, mut before) = (0.0, None);
    for letter in text.chars() {
        let id = font.glyph_id(letter);
        pen += before.map_or(0.0, |before| font.kern_unscaled(before, id));
        place(id, pen / em);
        pen += match id.0 {
            0 => em,
            _ => font.h_advance_unscaled(id),
        };
        before = Some(id);
    }
    pen / em
}

/// `text` itself if it fits in `max_width` pixels, otherwise its beginning and an ellipsis.
pub(super) fn clip(text: &str, px: f64, bold: bool, max_width: f64) -> String {
    if width(text, px, bold) <= max_width {
        return text.to_owned();
    }
    let mut kept: Vec<char> = text.chars().collect();
    while kept.pop().is_some() {
        let shorter: String = kept.iter().collect::<String>().trim_end().to_owned() + "…";
        if width(&shorter, px, bold) <= max_width {
            return shorter;
        }
    }
    String::new()
}

#[cfg(test)]
mod tests {
    use super::*;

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
