//! The colour and the marker of each design, which stay apart for colour-blind readers and in grey
//! print.

use super::palette::{AXIS, Colour, FILLS, OKABE_ITO, PAPER};
use super::scene::{Point, Scene};
use crate::report::series_styles;

/// The least distance between the markers of a line in pixels: more would hide it.
pub(super) const MARKER_PITCH: f64 = 20.0;

/// The shape of a marker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Shape {
    Disc,
    Square,
    Triangle,
    Diamond,
    InvertedTriangle,
    Plus,
    /// Used only for claims.
    Cross,
}

const SHAPES: [Shape; 6] = [
    Shape::Disc,
    Shape::Square,
    Shape::Triangle,
    Shape::Diamond,
    Shape::InvertedTriangle,
    Shape::Plus,
];

/// Dashes and gaps of curves.
const DASHES: [&[f64]; 5] = [
    &[],
    &[10.0, 7.0],
    &[2.0, 6.0],
    &[12.0, 6.0, 2.0, 6.0],
    &[22.0, 7.0],
];

/// Colour, marker and dashes of one design, see [`Designs`](super::Designs).
#[derive(Clone, Copy, Debug)]
pub(super) struct Style {
    pub(super) colour: Colour,
    shape: Shape,
    dashes: &'static [f64],
}

impl Style {
    /// Style of the `index`-th design; 7 colours and 6 shapes repeat together only after 42.
    pub(super) fn of(index: usize) -> Self {
        Style {
            colour: OKABE_ITO[index % (FILLS - 1)],
            shape: SHAPES[index % SHAPES.len()],
            dashes: DASHES[index % DASHES.len()],
        }
    }

    /// The style of the design at `position` among `names`. A size has the same in every chart.
    pub(super) fn among(names: &[String], position: usize) -> Self {
        Style::of(series_styles::index(names, position))
    }

    /// The style of a claim, which is grey.
    pub(super) fn claim() -> Self {
        Style {
            colour: AXIS,
            shape: Shape::Cross,
            dashes: DASHES[DASHES.len() - 1],
        }
    }

    /// A filled marker: a measured value.
    pub(super) fn filled(self, scene: &mut Scene, at: Point) {
        // The white rim keeps markers apart where they overlap.
        self.draw(scene, at, 7.5, PAPER);
        self.draw(scene, at, 6.0, self.colour);
    }

    /// A small marker: one of a cloud.
    pub(super) fn small(self, scene: &mut Scene, at: Point) {
        self.draw(scene, at, 3.8, self.colour);
    }

    /// A curve with the dashes of this style.
    pub(super) fn line(self, scene: &mut Scene, points: &[Point], width: f64) {
        scene.dashed(points, self.dashes, width, self.colour);
    }

    /// An open marker: a bound, or the second of two quantiles.
    pub(super) fn open(self, scene: &mut Scene, at: Point) {
        self.draw(scene, at, 7.0, self.colour);
        self.draw(scene, at, 4.0, PAPER);
    }

    /// An open marker for a bound, else a filled one.
    pub(super) fn marker(self, scene: &mut Scene, at: Point, is_bound: bool) {
        if is_bound {
            self.open(scene, at);
        } else {
            self.filled(scene, at);
        }
    }

    fn draw(self, scene: &mut Scene, (x, y): Point, r: f64, colour: Colour) {
        // Radii are scaled so that all shapes look equally large.
        let scaled = |corners: &[Point], r: f64| -> Vec<Point> {
            corners
                .iter()
                .map(|(dx, dy)| (x + r * dx, y + r * dy))
                .collect()
        };
        match self.shape {
            Shape::Disc => scene.disc((x, y), r, colour),
            Shape::Square => {
                let half = 0.88 * r;
                scene.rectangle((x - half, y - half), (x + half, y + half), colour);
            }
            Shape::Triangle => {
                let corners = [(0.0, -1.0), (0.95, 0.75), (-0.95, 0.75)];
                scene.polygon(scaled(&corners, 1.15 * r), colour);
            }
            Shape::InvertedTriangle => {
                let corners = [(0.0, 1.0), (0.95, -0.75), (-0.95, -0.75)];
                scene.polygon(scaled(&corners, 1.15 * r), colour);
            }
            Shape::Diamond => {
                let corners = [(0.0, -1.0), (1.0, 0.0), (0.0, 1.0), (-1.0, 0.0)];
                scene.polygon(scaled(&corners, 1.25 * r), colour);
            }
            Shape::Cross => {
                // Half a diagonal arm from the corner, and the waist between two arms.
                const T: f64 = 0.55;
                let quarter = [(-1.0, -1.0 + T), (-1.0 + T, -1.0), (0.0, -T)];
                let turned = |(x, y): Point, times: usize| match times {
                    0 => (x, y),
                    1 => (-y, x),
                    2 => (-x, -y),
                    _ => (y, -x),
                };
                let corners: Vec<Point> = (0..4)
                    .flat_map(|times| quarter.map(|corner| turned(corner, times)))
                    .collect();
                scene.polygon(scaled(&corners, 0.95 * r), colour);
            }
            Shape::Plus => {
                let (long, thin) = (1.1 * r, 0.45 * r);
                scene.rectangle((x - long, y - thin), (x + long, y + thin), colour);
                scene.rectangle((x - thin, y - long), (x + thin, y + long), colour);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_designs_differ_without_colour() {
        let styles: Vec<Style> = (0..30).map(Style::of).collect();
        for (i, a) in styles.iter().enumerate() {
            assert!(
                styles[..i]
                    .iter()
                    .all(|b| a.dashes != b.dashes || a.shape != b.shape)
            );
        }
    }

    #[test]
    fn no_two_of_the_first_designs_share_colour_and_shape() {
        let styles: Vec<Style> = (0..42).map(Style::of).collect();
        for (i, a) in styles.iter().enumerate() {
            for b in &styles[..i] {
                assert!(a.colour != b.colour || a.shape != b.shape);
            }
        }
    }
}
