//! Text as pixels: which font draws which letter, how letters join, and in which direction they run.
//!
//! plotters knows one font for a text, and neither bearings nor ligatures.

use super::font;
use super::installed::{self, Font};
use super::scene::Label;
use ab_glyph::{Font as _, FontRef, GlyphId, PxScale, point};
use rustybuzz::{Direction, Face, UnicodeBuffer};
use unicode_bidi::{BidiClass, Level, ParagraphBidiInfo, bidi_class};

/// Letters of one font and one direction.
struct Run {
    font: Font,
    text: String,
    right_to_left: bool,
}

/// A glyph with its distance from the start of the line and above the baseline, in ems.
type Placed = (GlyphId, f32, f32);

/// Is there a letter that no font of this machine draws?
pub(super) fn lacks(label: &Label) -> bool {
    let foreign = |letter: &char| !is_invisible(*letter) && !font::has(*letter, label.bold);
    let mut letters = label.text.chars().filter(foreign);
    letters.any(|letter| installed::with_letter(letter, label.bold).is_none())
}

/// Tells `ink` how much of each point a label covers, on a grid of `per_px` points a pixel.
pub(super) fn draw(label: &Label, per_px: f64, ink: &mut dyn FnMut((i32, i32), f32)) {
    let (runs, ems) = set(&label.text, label.bold);
    // Layout is the same on every machine, so what is wider than was foreseen is condensed.
    let natural = f64::from(ems) * label.px;
    let width = natural.min(font::width(&label.text, label.px, label.bold));
    if width <= 0.0 {
        return;
    }
    let left = (label.left_end(width) * per_px) as f32;
    let baseline = (label.baseline * per_px).round() as f32;
    let high = (label.px * per_px) as f32;
    let wide = high * (width / natural) as f32;
    for (outlines, glyphs) in runs {
        // ab_glyph scales the height of a line, not the em.
        let line = outlines.height_unscaled() / font::units_per_em(&outlines);
        let scale = PxScale {
            x: wide * line,
            y: high * line,
        };
        for (id, x, y) in glyphs {
            let place = point(left + x * wide, baseline - y * high);
            if let Some(glyph) = outlines.outline_glyph(id.with_scale_and_position(scale, place)) {
                let corner = glyph.px_bounds().min;
                let (left, top) = (corner.x as i32, corner.y as i32);
                glyph.draw(|x, y, cover| ink((left + x as i32, top + y as i32), cover));
            }
        }
    }
}

/// The glyphs of a line from left to right, font by font, and its width in ems.
fn set(text: &str, bold: bool) -> (Vec<(FontRef<'static>, Vec<Placed>)>, f32) {
    // Shaping takes milliseconds, and nearly all labels are numbers and Latin words.
    let plain = |letter| matches!(letter, ..'\u{300}' | '‐'..='…' | '←'..='⋿');
    if text.chars().all(|c| plain(c) && font::has(c, bold)) {
        let mut glyphs = Vec::new();
        let ems = font::advance(text, bold, |id, x| glyphs.push((id, x, 0.0)));
        return (vec![(font::outlines(bold).clone(), glyphs)], ems);
    }
    let mut pen = 0.0;
    let runs = runs(text, bold);
    let shaped = runs.iter().filter_map(|run| shape(run, &mut pen)).collect();
    (shaped, pen)
}

fn shape(run: &Run, pen: &mut f32) -> Option<(FontRef<'static>, Vec<Placed>)> {
    let Font { file, index } = run.font;
    let outlines = FontRef::try_from_slice_and_index(file, index).ok()?;
    let ems = |units: i32| units as f32 / font::units_per_em(&outlines);
    let mut letters = UnicodeBuffer::new();
    letters.push_str(&run.text);
    letters.set_direction(match run.right_to_left {
        true => Direction::RightToLeft,
        false => Direction::LeftToRight,
    });
    let shaped = rustybuzz::shape(&Face::from_slice(file, index)?, &[], letters);
    let mut glyphs = Vec::new();
    for (glyph, place) in shaped.glyph_infos().iter().zip(shaped.glyph_positions()) {
        let id = GlyphId(glyph.glyph_id as u16);
        glyphs.push((id, *pen + ems(place.x_offset), ems(place.y_offset)));
        *pen += ems(place.x_advance);
    }
    Some((outlines, glyphs))
}

/// The runs of a line from left to right.
fn runs(text: &str, bold: bool) -> Vec<Run> {
    let directions = ParagraphBidiInfo::new(text, Some(Level::ltr()));
    let (levels, pieces) = directions.visual_runs(0..text.len());
    let mut all = Vec::new();
    for piece in pieces {
        let right_to_left = levels[piece.start].is_rtl();
        let mut runs: Vec<Run> = Vec::new();
        for letter in text[piece].chars() {
            let font = font_of(letter, bold, runs.last().map(|run| run.font));
            match runs.last_mut() {
                Some(run) if run.font.is(font) => run.text.push(letter),
                _ => runs.push(Run {
                    font,
                    text: letter.into(),
                    right_to_left,
                }),
            }
        }
        if right_to_left {
            runs.reverse();
        }
        all.append(&mut runs);
    }
    all
}

/// A word stays in its font as long as it can: letters of two fonts do not join.
fn font_of(letter: char, bold: bool, before: Option<Font>) -> Font {
    let embedded = Font {
        file: font::file(bold),
        index: 0,
    };
    // The embedded font has Arabic letters, but not the tables that join them.
    if bidi_class(letter) == BidiClass::AL {
        return installed::with_letter(letter, bold).unwrap_or(embedded);
    }
    match before {
        Some(font) if !letter.is_ascii() && (is_invisible(letter) || font.draws(letter)) => font,
        _ if font::has(letter, bold) => embedded,
        _ => installed::with_letter(letter, bold).unwrap_or(embedded),
    }
}

fn is_invisible(letter: char) -> bool {
    letter.is_whitespace() || bidi_class(letter) == BidiClass::BN
}

#[cfg(test)]
mod tests {
    use super::*;

    fn glyphs(text: &str) -> Vec<u16> {
        let all = set(text, false).0.into_iter().flat_map(|run| run.1);
        all.map(|(id, ..)| id.0).collect()
    }

    fn inked(label: &Label) -> (i32, i32) {
        let (mut left, mut right) = (i32::MAX, i32::MIN);
        draw(label, 1.0, &mut |(x, _), cover| {
            if cover > 0.0 {
                (left, right) = (left.min(x), right.max(x));
            }
        });
        (left, right)
    }

    #[test]
    fn a_letter_begins_after_its_bearing() {
        // By fontTools, in units of which 2048 are an em.
        for (letter, bearing) in [("n", 186), ("t", 55), ("W", 68)] {
            let (left, _) = inked(&Label::new(letter, 0.0, 0.0).px(2048.0));
            assert!((left - bearing).abs() <= 1, "{letter}: {left}");
        }
    }

    #[test]
    fn hebrew_runs_from_the_right_and_arabic_joins() {
        assert_eq!(glyphs("aאב"), ["a", "ב", "א"].map(glyphs).concat());
        if installed::with_letter('خ', false).is_some() {
            assert_ne!(glyphs("خا"), ["ا", "خ"].map(glyphs).concat());
        }
    }

    #[test]
    fn installed_fonts_draw_what_the_embedded_one_lacks() {
        for word in ["서버", "सर्वर", "เซิร์ฟเวอร์"] {
            let label = Label::new(word, 100.0, 50.0);
            if lacks(&label) {
                assert!(std::env::var_os("QUORATE_TEST_FONTS").is_none(), "{word}");
                eprintln!("SKIPPED: no font has {word}");
                continue;
            }
            assert!(!glyphs(word).contains(&0), "{word} has a box");
            let (left, right) = inked(&label);
            assert!(left >= 99 && right > 115, "{word}: {left} to {right}");
            assert!(f64::from(right) <= label.extent().1 + 1.0, "{word}");
        }
    }
}
