//! One row to each (design, service), grouped by service, names to the left.

use super::designs::{Designs, in_order};
use super::font;
use super::frame::Page;
use super::names;
use super::palette::{FAINT_GRID, PAPER};
use super::scene::{Label, MARGIN, Scene, TEXT_PX};
use super::style::Style;
use crate::sort::Sort;

/// Widest name in pixels before it is shortened: about 28 ordinary characters.
const WIDEST_NAME: f64 = 240.0;
/// Size of service names in pixels per em.
const SERVICE_PX: f64 = 15.0;
/// Distance in pixels of design names from the margin; markers stand in it.
const INDENT: f64 = 30.0;
/// Height in pixels of a group's own name and of the space between groups.
const GROUP_NAME: f64 = 26.0;
const GROUP_GAP: f64 = 10.0;
const MIN_PITCH: f64 = 22.0;
const MAX_PITCH: f64 = 34.0;
/// Height in pixels that the rows fill where they may.
const ROOM: f64 = 440.0;

/// A row of a chart that belongs to a design and a service.
pub(super) trait Row {
    fn design(&self) -> &str;
    fn service(&self) -> &str;
}

/// Where one row is drawn.
pub(super) struct Slot<'a, T> {
    pub(super) row: &'a T,
    /// Its position among the rows that were given.
    pub(super) index: usize,
    /// Colour and marker of the design.
    pub(super) style: Style,
    /// Vertical middle in pixels, relative to the top of all rows.
    pub(super) middle: f64,
}

/// All rows with their vertical positions.
pub(super) struct Rows<'a, T> {
    pub(super) slots: Vec<Slot<'a, T>>,
    /// Services with the position of their names.
    groups: Vec<(&'a str, f64)>,
    /// Distance between the middles of neighbouring rows in pixels.
    pub(super) pitch: f64,
    /// Total height in pixels.
    pub(super) height: f64,
    page: Page,
}

impl<'a, T: Row> Rows<'a, T> {
    pub(super) fn arrange(rows: &'a [T], page: Page, designs: &Designs) -> Self {
        let order = in_order(rows.iter().map(Row::design));
        let services = in_order(rows.iter().map(Row::service));
        let overhead = services.len() as f64 * (GROUP_NAME + GROUP_GAP);
        let usual = ((ROOM - overhead) / rows.len() as f64).clamp(MIN_PITCH, MAX_PITCH);
        let pitch = page.flexible(usual, MIN_PITCH - 3.0);
        let (mut slots, mut groups, mut y) = (Vec::new(), Vec::new(), GROUP_GAP / 2.0);
        for service in services {
            groups.push((service, y));
            y += GROUP_NAME;
            let mut members: Vec<(usize, &T)> = rows.iter().enumerate().collect();
            members.retain(|(_, row)| row.service() == service);
            members
                .order_by_key(|(_, row)| order.iter().position(|design| *design == row.design()));
            for (index, row) in members {
                slots.push(Slot {
                    row,
                    index,
                    style: designs.style(row.design()),
                    middle: y + pitch / 2.0,
                });
                y += pitch;
            }
            y += GROUP_GAP;
        }
        let height = y - GROUP_GAP / 2.0;
        Rows {
            slots,
            groups,
            pitch,
            height,
            page,
        }
    }

    /// Where the data area begins: right of the longest name.
    pub(super) fn data_left(&self) -> f64 {
        let design = |slot: &Slot<T>| font::width(slot.row.design(), TEXT_PX, false);
        let widest = self.slots.iter().map(design).fold(0.0, f64::max);
        MARGIN + INDENT + widest.min(self.name_room()) + 18.0
    }

    fn name_room(&self) -> f64 {
        WIDEST_NAME.min(0.27 * self.page.width)
    }

    /// Writes design names, with each design's marker if `marked`, and shades every second row as
    /// a guide for the eye.
    pub(super) fn draw_names(&self, scene: &mut Scene, top: f64, marked: bool) {
        let designs = Vec::from_iter(self.slots.iter().map(|slot| slot.row.design()));
        let designs = names::clip(scene, &designs, TEXT_PX, false, self.name_room());
        for (i, slot) in self.slots.iter().enumerate() {
            let middle = top + slot.middle;
            if i % 2 == 0 {
                let half = self.pitch / 2.0;
                let corners = ((MARGIN, middle - half), (self.page.right(), middle + half));
                scene.rectangle(corners.0, corners.1, FAINT_GRID);
            }
            if marked {
                slot.style.filled(scene, (MARGIN + 14.0, middle));
            }
            scene.text(Label::new(&designs[i], MARGIN + INDENT, middle + 5.0));
        }
    }

    /// Writes service names. They may reach into the data area, so they come after its grid.
    pub(super) fn draw_services(&self, scene: &mut Scene, top: f64) {
        let services = Vec::from_iter(self.groups.iter().map(|group| group.0));
        let services = names::clip(scene, &services, SERVICE_PX, true, self.page.room());
        for (name, (_, y)) in services.iter().zip(&self.groups) {
            let label = Label::new(name, MARGIN, top + y + 19.0)
                .px(SERVICE_PX)
                .bold();
            let corner = (label.extent().1 + 4.0, label.baseline + 5.0);
            scene.rectangle((MARGIN, label.baseline - SERVICE_PX), corner, PAPER);
            scene.text(label);
        }
    }
}
