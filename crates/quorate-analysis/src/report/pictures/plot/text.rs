//! Turns a label into outlines: splits it into runs of one font and direction, and has harfrust
//! shape each run.

use super::font::{self, Weight};
use super::installed;
use super::scene::Label;
use harfrust::font::glyph::outline::{DrawMemory, DrawOptions, PathSink};
use harfrust::{Direction, Font, GlyphId};
use tiny_skia::{Path, PathBuilder, Transform};
use unicode_bidi::{BidiClass, Level, ParagraphBidiInfo, bidi_class};

/// Characters of one font and one direction.
struct Run {
    font: &'static Font,
    text: String,
    right_to_left: bool,
}

/// A shaped glyph, with its distance from the start of the line and above the baseline in ems.
struct Glyph {
    font: &'static Font,
    id: GlyphId,
    x: f32,
    y: f32,
}

/// Whether the label has a character that neither the embedded font nor an installed one draws.
pub(super) fn has_missing_glyph(label: &Label) -> bool {
    let foreign = |letter: &char| !is_invisible(*letter) && !font::has(*letter, label.weight);
    let mut letters = label.text.chars().filter(foreign);
    letters.any(|letter| installed::with_letter(letter, label.weight).is_none())
}

/// The outlines of a label in scene pixels, or `None` if nothing of it is visible.
pub(super) fn outline(label: &Label) -> Option<Path> {
    let (glyphs, ems) = shape_line(&label.text, label.weight);
    let mut line = PathBuilder::new();
    for path in glyphs.iter().filter_map(Glyph::outline) {
        line.push_path(&path);
    }
    // Layout is the same on every machine, so text that a fallback font makes wider is condensed.
    let natural = f64::from(ems) * label.px;
    let width = natural.min(label.face().width(&label.text));
    let (left, baseline) = (label.left_end(width), label.baseline.round());
    let to_scene = Transform::from_scale((label.px * width / natural) as f32, -label.px as f32)
        .post_translate(left as f32, baseline as f32);
    line.finish()?.transform(to_scene)
}

/// The glyphs of a line from left to right, and its width in ems.
fn shape_line(text: &str, weight: Weight) -> (Vec<Glyph>, f32) {
    let (mut glyphs, mut pen) = (Vec::new(), 0.0);
    for run in runs(text, weight) {
        let direction = if run.right_to_left {
            Direction::RightToLeft
        } else {
            Direction::LeftToRight
        };
        let shaped = font::shape(run.font, &run.text, direction, None);
        let ems = |units: i32| units as f32 / f32::from(run.font.units_per_em());
        for (glyph, position) in shaped.glyph_infos().iter().zip(shaped.glyph_positions()) {
            glyphs.push(Glyph {
                font: run.font,
                id: GlyphId::new(glyph.glyph_id),
                x: pen + ems(position.x_offset),
                y: ems(position.y_offset),
            });
            pen += ems(position.x_advance);
        }
    }
    (glyphs, pen)
}

/// Splits a line into runs, in visual order (Unicode Bidirectional Algorithm, UAX #9).
fn runs(text: &str, weight: Weight) -> Vec<Run> {
    let directions = ParagraphBidiInfo::new(text, Some(Level::ltr()));
    let (levels, pieces) = directions.visual_runs(0..text.len());
    let mut all = Vec::new();
    for piece in pieces {
        let right_to_left = levels[piece.start].is_rtl();
        let mut runs: Vec<Run> = Vec::new();
        for letter in text[piece].chars() {
            let font = font_of(letter, weight, runs.last().map(|run| run.font));
            match runs.last_mut() {
                Some(run) if std::ptr::eq(run.font, font) => run.text.push(letter),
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

/// The font for a character. A word stays in its font if it can, because glyphs of two fonts do
/// not join.
fn font_of(letter: char, weight: Weight, previous: Option<&'static Font>) -> &'static Font {
    let embedded = font::embedded(weight);
    // The embedded font has Arabic letters, but not the tables that join them.
    if bidi_class(letter) == BidiClass::AL {
        return installed::with_letter(letter, weight).unwrap_or(embedded);
    }
    let continues = |font| is_invisible(letter) || installed::draws(font, letter);
    match previous {
        Some(font) if !letter.is_ascii() && continues(font) => font,
        _ if font::has(letter, weight) => embedded,
        _ => installed::with_letter(letter, weight).unwrap_or(embedded),
    }
}

fn is_invisible(letter: char) -> bool {
    letter.is_whitespace() || bidi_class(letter) == BidiClass::BN
}

impl Glyph {
    /// The outline at its position in the line, in ems.
    fn outline(&self) -> Option<Path> {
        let mut sink = Sink(PathBuilder::new());
        let outline = self.font.outline_glyphs().get(self.id)?;
        let drawn = outline.draw(&DrawOptions::new(), DrawMemory::Scratch, &mut sink);
        let scale = f32::from(self.font.units_per_em()).recip();
        let to_line = Transform::from_scale(scale, scale).post_translate(self.x, self.y);
        drawn.ok().and(sink.0.finish())?.transform(to_line)
    }
}

/// Adapts the path builder of tiny-skia to the font reader.
struct Sink(PathBuilder);

impl PathSink for Sink {
    fn move_to(&mut self, x: f32, y: f32) {
        self.0.move_to(x, y);
    }

    fn line_to(&mut self, x: f32, y: f32) {
        self.0.line_to(x, y);
    }

    fn quad_to(&mut self, cx: f32, cy: f32, x: f32, y: f32) {
        self.0.quad_to(cx, cy, x, y);
    }

    fn curve_to(&mut self, cx0: f32, cy0: f32, cx1: f32, cy1: f32, x: f32, y: f32) {
        self.0.cubic_to(cx0, cy0, cx1, cy1, x, y);
    }

    fn close(&mut self) {
        self.0.close();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn glyphs(text: &str) -> Vec<u32> {
        let all = shape_line(text, Weight::Regular).0;
        all.iter().map(|glyph| glyph.id.to_u32()).collect()
    }

    /// The left and right edge of the ink.
    fn inked(label: &Label) -> (i32, i32) {
        let bounds = outline(label).unwrap().bounds();
        (bounds.left() as i32, bounds.right() as i32)
    }

    #[test]
    fn glyphs_start_at_their_left_side_bearing() {
        // By fontTools, in units of which 2048 are an em.
        for (letter, bearing) in [("n", 186), ("t", 55), ("W", 68)] {
            let (left, _) = inked(&Label::new(letter, 0.0, 0.0).px(2048.0));
            assert!((left - bearing).abs() <= 1, "{letter}: {left}");
        }
    }

    #[test]
    fn hebrew_runs_from_the_right_and_arabic_joins() {
        assert_eq!(glyphs("aאב"), ["a", "ב", "א"].map(glyphs).concat());
        if installed::with_letter('خ', Weight::Regular).is_some() {
            assert_ne!(glyphs("خا"), ["ا", "خ"].map(glyphs).concat());
        }
    }

    #[test]
    fn installed_fonts_draw_what_the_embedded_one_lacks() {
        for word in ["서버", "सर्वर", "เซิร์ฟเวอร์"] {
            let label = Label::new(word, 100.0, 50.0);
            if has_missing_glyph(&label) {
                assert!(std::env::var_os("CI").is_none(), "{word}");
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
