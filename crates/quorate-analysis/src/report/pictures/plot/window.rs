//! The data area of a panel, and clipping to it.

use super::scene::{Point, between};

/// The ends of both axes in pixels: left and right, bottom and top.
#[derive(Clone, Copy)]
pub(super) struct Window {
    pub(super) across: (f64, f64),
    pub(super) up: (f64, f64),
}

impl Window {
    /// The point at these shares of the axes.
    pub(super) fn at(self, x: f64, y: f64) -> Point {
        let ((left, right), (bottom, top)) = (self.across, self.up);
        (left + x * (right - left), bottom + y * (top - bottom))
    }

    /// The inverse of [`Window::at`].
    pub(super) fn shares(self, (x, y): Point) -> Point {
        let ((left, right), (bottom, top)) = (self.across, self.up);
        ((x - left) / (right - left), (y - bottom) / (top - bottom))
    }

    /// How far a point lies inside each edge. One on the edge is inside despite rounding.
    fn depths(self, (x, y): Point) -> [f64; 4] {
        let ((left, right), (bottom, top)) = (self.across, self.up);
        [x - left, right - x, bottom - y, y - top].map(|depth| depth + 1e-6)
    }

    pub(super) fn contains(self, point: Point) -> bool {
        self.depths(point).iter().all(|depth| *depth >= 0.0)
    }

    /// The pieces of a line on the inner side of one edge.
    fn cut(self, points: &[Point], edge: usize) -> Vec<Vec<Point>> {
        let (mut pieces, mut piece) = (Vec::new(), Vec::new());
        for (index, to) in points.iter().enumerate() {
            let from = points[index.saturating_sub(1)];
            let (before, depth) = (self.depths(from)[edge], self.depths(*to)[edge]);
            if before * depth < 0.0 {
                piece.push(between(from, *to, before / (before - depth)));
            }
            if depth >= 0.0 {
                piece.push(*to);
            } else {
                pieces.push(std::mem::take(&mut piece));
            }
        }
        pieces.push(piece);
        pieces.retain(|piece| piece.len() > 1);
        pieces
    }

    /// The visible pieces of a line.
    pub(super) fn line(self, points: Vec<Point>) -> Vec<Vec<Point>> {
        (0..4).fold(vec![points], |pieces, edge| {
            pieces
                .iter()
                .flat_map(|piece| self.cut(piece, edge))
                .collect()
        })
    }

    /// The visible part of a polygon (Sutherland and Hodgman).
    pub(super) fn polygon(self, mut corners: Vec<Point>) -> Vec<Point> {
        for edge in 0..4 {
            corners.extend(corners.first().copied());
            corners = self.cut(&corners, edge).concat();
        }
        corners.dedup();
        corners
    }
}
