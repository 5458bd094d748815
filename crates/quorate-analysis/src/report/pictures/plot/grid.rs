//! Panels in rows and columns that share both axes.

use super::font::REGULAR;
use super::frame::Page;
use super::names;
use super::palette::{FAINT_INK, GRID};
use super::scale::Scale;
use super::scene::{Label, MARGIN, Scene, TEXT_LINE};
use super::window::Window;

const GAP: f64 = 36.0;

pub(super) struct Grid<'a> {
    pub(super) x: &'a Scale,
    pub(super) y: &'a Scale,
    pub(super) titles: Vec<&'a str>,
    pub(super) columns: usize,
    /// The height of one data area, in pixels.
    pub(super) height: f64,
}

impl Grid<'_> {
    /// Draws axes and titles below `top`. Returns at least one data area, and where the key begins.
    pub(super) fn draw(&self, scene: &mut Scene, page: Page, top: f64) -> (Vec<Window>, f64) {
        let (heights, labels): (Vec<f64>, Vec<String>) = self
            .y
            .ticks((self.height, 0.0), page.language)
            .into_iter()
            .unzip();
        let labels = names::clip(scene, &labels, REGULAR, 0.25 * page.width);
        let first_left = MARGIN + REGULAR.widest(&labels).max(16.0) + 8.0;
        let width = (page.right() - first_left + GAP) / self.columns as f64 - GAP;
        let mut titles = names::wrap(scene, &self.titles, width);
        titles.resize(titles.len().max(1), Vec::new());
        scene.text(Label::new(self.y.title(page.room(), page.language), MARGIN, top + 12.0).bold());
        let (mut windows, mut free) = (Vec::new(), top + 28.0);
        for row in titles.chunks(self.columns) {
            let top = match row.iter().map(Vec::len).max() {
                Some(lines @ 1..) => free + 6.0 + TEXT_LINE * lines as f64,
                _ => free,
            };
            for (column, title) in row.iter().enumerate() {
                let left = first_left + column as f64 * (width + GAP);
                let (across, up) = ((left, left + width), (top + self.height, top));
                for (y, label) in heights.iter().zip(&labels) {
                    scene.path(vec![(left - 5.0, top + y), (across.1, top + y)], 1.0, GRID);
                    if column == 0 {
                        let label = Label::right_aligned(label, left - 8.0, top + y + 5.0);
                        scene.text_if_free(label);
                    }
                }
                self.x.draw_across(scene, across, top, up.0);
                if let Some(y) = self.y.saturation(up) {
                    scene.path(vec![(across.0, y), (across.1, y)], 2.0, FAINT_INK);
                }
                for (above, line) in title.iter().rev().enumerate() {
                    let baseline = top - 10.0 - TEXT_LINE * above as f64;
                    scene.text(Label::new(line, left, baseline).bold().colour(FAINT_INK));
                }
                windows.push(Window { across, up });
            }
            free = top + self.height + 42.0;
        }
        let name = self.x.title(page.room(), page.language);
        scene.x_title(name, page.width / 2.0, free + 4.0);
        (windows, free + 20.0)
    }
}
