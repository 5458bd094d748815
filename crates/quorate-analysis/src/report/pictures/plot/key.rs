//! The key under a chart: small pictures with their meaning, flowing over lines.

use super::font::REGULAR;
use super::palette::{AXIS, Colour, FAINT_INK, INK, PAPER, ink_on, tint};
use super::scene::{Label, MARGIN, Scene};
use super::style::Style;

/// Height in pixels of one line of the key, and of each further line of a wrapped text.
const LINE: f64 = 24.0;
const WRAPPED_LINE: f64 = 19.0;
/// Width in pixels reserved for the picture.
const PICTURE: f64 = 36.0;
/// Length of the sample of a curve, which holds a whole pattern of dashes.
const CURVE: f64 = 48.0;
const GAP: f64 = 28.0;

/// The small picture beside an explanation.
#[derive(Clone, Copy, Debug)]
pub(super) enum Picture {
    /// A filled square.
    Swatch(Colour),
    /// A striped square.
    Hatched(Colour),
    /// A filled square with a letter.
    Lettered(char, Colour),
    /// A letter alone.
    Letter(char),
    /// A filled marker on an error bar.
    Estimate,
    /// A filled marker on a broad bar.
    Forecast,
    /// A tick on a thin error bar.
    Central,
    /// An open marker with an arrow to the right.
    Bound,
    /// A dashed line.
    Dashed(Colour),
    /// A dashed horizontal line.
    Dashes,
    /// A horizontal line.
    Line,
    /// A horizontal line in a colour.
    #[cfg(feature = "terminal")]
    Stroke(Colour),
    /// A filled marker alone.
    Filled,
    /// An open marker alone.
    Open,
    /// The marker of a series.
    Marker(Style),
    /// The dashes and the marker of a series.
    Curve(Style),
    /// An empty square.
    Blank,
    /// A square with diagonal hatching.
    Striped,
    Bullseye,
    /// A mark on an axis.
    Pointer,
    /// No picture: the text is a footnote.
    Note,
}

#[derive(Clone, Debug)]
struct Item {
    picture: Picture,
    text: String,
    is_alone: bool,
}

/// Explanations in the order in which they are shown.
#[derive(Clone, Debug, Default)]
pub(super) struct Key {
    items: Vec<Item>,
}

impl Key {
    pub(super) fn add(&mut self, picture: Picture, text: impl Into<String>) {
        self.push(picture, text.into(), false);
    }

    /// Adds an explanation on a line of its own.
    pub(super) fn add_line(&mut self, picture: Picture, text: impl Into<String>) {
        self.push(picture, text.into(), true);
    }

    fn push(&mut self, picture: Picture, text: String, is_alone: bool) {
        self.items.push(Item {
            picture,
            text,
            is_alone,
        });
    }

    /// Draws the key with its upper edge at `top`, and returns its lower edge.
    pub(super) fn draw(&self, scene: &mut Scene, top: f64) -> f64 {
        let right = scene.width - MARGIN;
        let (mut x, mut bottom) = (right, top);
        for item in &self.items {
            let (indent, colour) = match item.picture {
                Picture::Note => (0.0, FAINT_INK),
                Picture::Curve(_) => (CURVE + 14.0, INK),
                _ => (PICTURE, INK),
            };
            let width = indent + REGULAR.width(&item.text);
            if item.is_alone || x + width > right {
                (x, bottom) = (MARGIN, bottom + LINE);
            }
            item.picture.draw(scene, x, bottom - LINE / 2.0);
            let lines = REGULAR.wrap(&item.text, right - x - indent + 0.01);
            for (number, line) in lines.into_iter().enumerate() {
                bottom += if number > 0 { WRAPPED_LINE } else { 0.0 };
                scene.text(Label::new(line, x + indent, bottom - 7.0).colour(colour));
            }
            x += if item.is_alone { right } else { width + GAP };
        }
        bottom
    }
}

impl Picture {
    fn draw(self, scene: &mut Scene, x: f64, y: f64) {
        let centre = (x + PICTURE / 2.0 - 4.0, y);
        let (top_left, bottom_right) = ((x + 10.0, y - 9.0), (x + 28.0, y + 9.0));
        let letter = |letter: char| Label::centred(letter, x + 19.0, y + 5.0);
        match self {
            Picture::Swatch(colour) => scene.rectangle(top_left, bottom_right, colour),
            Picture::Hatched(colour) => scene.hatched(top_left, bottom_right, colour),
            Picture::Lettered(name, colour) => {
                scene.rectangle(top_left, bottom_right, colour);
                scene.text(letter(name).colour(ink_on(colour)));
            }
            Picture::Letter(name) => scene.text(letter(name).bold()),
            Picture::Estimate => {
                scene.path(vec![(x, y), (x + 28.0, y)], 2.0, FAINT_INK);
                scene.disc(centre, 6.0, FAINT_INK);
            }
            Picture::Forecast => {
                scene.rectangle((x, y - 6.0), (x + 28.0, y + 6.0), tint(FAINT_INK));
                scene.disc(centre, 6.0, FAINT_INK);
            }
            Picture::Central => {
                scene.path(vec![(x + 5.0, y), (x + 23.0, y)], 1.5, INK);
                scene.path(vec![(centre.0, y - 3.5), (centre.0, y + 3.5)], 1.5, INK);
            }
            Picture::Bound => {
                scene.arrow_right((x + 7.0, y), 22.0, FAINT_INK);
                scene.disc((x + 7.0, y), 7.0, FAINT_INK);
                scene.disc((x + 7.0, y), 4.0, PAPER);
            }
            Picture::Dashed(colour) => scene.dashed_vertical(centre.0, y - 9.0, y + 9.0, colour),
            Picture::Dashes => {
                for piece in [0.0, 11.0, 22.0] {
                    let ends = vec![(x + piece, y), (x + piece + 7.0, y)];
                    scene.path(ends, 1.5, FAINT_INK);
                }
            }
            Picture::Line => scene.path(vec![(x, y), (x + 28.0, y)], 1.5, INK),
            #[cfg(feature = "terminal")]
            Picture::Stroke(colour) => scene.path(vec![(x, y), (x + 28.0, y)], 2.0, colour),
            Picture::Marker(style) => style.filled(scene, centre),
            Picture::Filled => scene.disc(centre, 6.0, FAINT_INK),
            Picture::Open => {
                scene.disc(centre, 7.0, FAINT_INK);
                scene.disc(centre, 4.0, PAPER);
            }
            Picture::Curve(style) => {
                style.line(scene, &[(x, y), (x + CURVE, y)], 2.5);
                style.filled(scene, (x + CURVE, y));
            }
            Picture::Blank => scene.outline(top_left, bottom_right, AXIS),
            Picture::Striped => {
                scene.stripes(top_left, bottom_right, &|_| Some(PAPER));
                scene.outline(top_left, bottom_right, AXIS);
            }
            Picture::Bullseye => scene.bullseye((x + 19.0, y)),
            Picture::Pointer => scene.pointer((x + 19.0, y - 4.0), (0.0, 1.0)),
            Picture::Note => {}
        }
    }
}
