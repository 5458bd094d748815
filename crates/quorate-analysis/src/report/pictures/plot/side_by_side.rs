//! Several figures of the same designs: a row for each design, and a panel for each figure.

use super::caption::Caption;
use super::chart::Chart;
use super::font::{BOLD, REGULAR};
use super::frame::Page;
use super::key::{Key, Picture};
use super::names;
use super::palette::{FAINT_GRID, FAINT_INK, INK};
use super::scale::Scale;
use super::scene::{Label, MARGIN, Scene};
use super::style::Style;
use quorate_core::diagnostic::Language;

/// Pixels between panels, of a row, of a title and each further line of it, and of an axis.
const GAP: f64 = 30.0;
const ROW: f64 = 54.0;
const TITLE: f64 = 26.0;
const TITLE_LINE: f64 = 18.0;
const AXIS: f64 = 44.0;
const WIDEST_NAME: f64 = 220.0;
/// The least width of a panel in pixels.
const NARROWEST: f64 = 180.0;

/// One figure of one design.
#[derive(Clone, Debug, Default)]
pub(crate) struct Reading {
    /// The figure in words, or why there is none.
    pub text: String,
    pub value: Option<f64>,
    /// The ends of a bar through the value.
    pub bar: Option<(f64, f64)>,
    /// Whether the value is only an upper bound.
    pub is_bound: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct Panel {
    /// None if no design has a value.
    pub scale: Option<Scale>,
    pub title: String,
    pub limit: Option<f64>,
    pub readings: Vec<Reading>,
}

#[derive(Clone, Debug)]
pub(crate) struct SideBySide {
    pub caption: Caption,
    pub designs: Vec<String>,
    pub chosen: Option<usize>,
    pub panels: Vec<Panel>,
    /// What bars and limits are.
    pub bars: String,
    pub limits: String,
}

impl SideBySide {
    pub fn chart(self) -> Chart {
        let caption = self.caption.clone();
        Chart::new(&caption, move |page| self.scene(page))
    }

    fn scene(&self, page: Page) -> Scene {
        let (mut scene, top) = page.begin(&self.caption);
        let max_name = WIDEST_NAME.min(0.27 * page.width);
        let name_room = BOLD.widest(&self.designs).min(max_name);
        let left = MARGIN + name_room + 24.0;
        let fit = ((page.right() - left + GAP) / (NARROWEST + GAP)).max(1.0) as usize;
        // Panels that do not fit in one line are spread evenly over several.
        let columns = self.panels.len().div_ceil(self.panels.len().div_ceil(fit));
        let width = (page.right() - left + GAP) / columns as f64 - GAP;
        let pitch = page.flexible(ROW, 42.0);
        let lines = self
            .panels
            .iter()
            .map(|panel| panel.title(width, page.language).len());
        let title = TITLE + TITLE_LINE * (lines.max().unwrap_or(1) - 1) as f64;
        let height = title + pitch * self.designs.len() as f64 + AXIS;
        for (index, panel) in self.panels.iter().enumerate() {
            let top = top + (index / columns) as f64 * height + title;
            if index % columns == 0 {
                self.draw_names(&mut scene, page, (top, pitch), name_room);
            }
            let from = left + (index % columns) as f64 * (width + GAP);
            panel.draw(
                &mut scene,
                &self.designs,
                (from, from + width),
                (top, pitch),
            );
        }
        let bottom = top + self.panels.len().div_ceil(columns) as f64 * height;
        page.finish(scene, &self.key(page.language), bottom)
    }

    fn draw_names(&self, scene: &mut Scene, page: Page, (top, pitch): (f64, f64), room: f64) {
        let designs = names::clip(scene, &self.designs, BOLD, room + 1.0);
        for (row, name) in designs.iter().enumerate() {
            let (from, is_chosen) = (top + pitch * row as f64, self.chosen == Some(row));
            if is_chosen {
                scene.rectangle(
                    (MARGIN - 8.0, from),
                    (page.right(), from + pitch),
                    FAINT_GRID,
                );
            }
            let label = Label::new(name, MARGIN, from + 0.5 * pitch + 5.0);
            scene.text(if is_chosen { label.bold() } else { label });
        }
    }

    fn key(&self, language: Language) -> Key {
        let mut key = Key::default();
        key.add(Picture::Estimate, &self.bars);
        let mut readings = self.panels.iter().flat_map(|panel| &panel.readings);
        if readings.any(|reading| reading.is_bound) {
            key.add(Picture::Open, text!("figure-upper-bound", language));
        }
        if self.panels.iter().any(|panel| panel.limit.is_some()) {
            key.add(Picture::Dashed(INK), &self.limits);
        }
        if self.chosen.is_some() {
            let label = text!("figure-recommended", language);
            key.add(Picture::Swatch(FAINT_GRID), label);
        }
        key
    }
}

impl Panel {
    /// The lines of its title.
    fn title(&self, room: f64, language: Language) -> Vec<String> {
        let title = self
            .scale
            .as_ref()
            .map(|scale| scale.title(f64::INFINITY, language));
        BOLD.wrap(title.as_ref().unwrap_or(&self.title), room)
    }

    fn draw(
        &self,
        scene: &mut Scene,
        designs: &[String],
        across: (f64, f64),
        (top, pitch): (f64, f64),
    ) {
        let (room, bottom) = (
            across.1 - across.0,
            top + pitch * self.readings.len() as f64,
        );
        let lines = self.title(room, scene.language);
        for (above, line) in (0..lines.len()).rev().zip(lines) {
            let baseline = top - 10.0 - TITLE_LINE * above as f64;
            scene.text(Label::new(line, across.0, baseline).bold());
        }
        if let Some(scale) = &self.scale {
            scale.draw_across(scene, across, bottom, bottom);
        }
        let to_x = |value: f64| Some(self.scale.as_ref()?.place(value, across));
        for (row, reading) in self.readings.iter().enumerate() {
            let (style, y) = (
                Style::among(designs, row),
                top + pitch * (row as f64 + 0.5) + 10.0,
            );
            if let Some(x) = self.limit.and_then(to_x) {
                scene.dashed_vertical(x, y - 8.0, y + 14.0, INK);
            }
            let text = REGULAR.clip(&reading.text, room);
            let Some(x) = reading.value.and_then(to_x) else {
                scene.text(Label::new(text, across.0, y - 5.0).colour(FAINT_INK));
                continue;
            };
            let ends = reading
                .bar
                .and_then(|(low, high)| to_x(low).zip(to_x(high)));
            if let Some((low, high)) = ends {
                scene.path(vec![(low, y), (high, y)], 3.0, style.colour);
            }
            style.marker(scene, (x, y), reading.is_bound);
            let half = (0.5 * REGULAR.width(&text)).min(0.5 * room);
            let middle = x.max(across.0 + half).min(across.1 - half);
            scene.text(Label::centred(text, middle, y - 13.0));
        }
    }
}
