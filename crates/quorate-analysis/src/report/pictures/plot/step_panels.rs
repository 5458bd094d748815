//! Step curves of shares over time, in one or several panels above one another. Each has a table
//! as its legend: beside the data, or on a narrow page below them.

use super::caption::Caption;
use super::font::{BOLD, REGULAR};
use super::frame::Page;
use super::key::Key;
use super::palette::{AXIS, FAINT_INK, GRID};
use super::scene::{Label, MARGIN, Point, Scene};
use super::style::Style;
use super::swept::axis_title;
use super::time_axis::TimeAxis;
use super::{duration, names};

/// Left end of the data area in pixels.
const LEFT: f64 = MARGIN + 52.0;
/// Width of the piece of a curve that a legend shows, and of that with the gap after it.
const SAMPLE: f64 = 52.0;
const NAMES: f64 = SAMPLE + 8.0;
const WIDEST_NAME: f64 = 190.0;
const COLUMN_GAP: f64 = 14.0;
const LEGEND_LINE: f64 = 21.0;
/// A change of a share that is too small to see, and so does not stretch the time axis.
const INVISIBLE: f64 = 0.002;

/// The percentiles that get the filled and the open marker.
pub(super) const QUANTILES: [f64; 2] = [0.5, 0.99];

/// A time in a legend, or a dash.
pub(super) fn time_cell(seconds: Option<f64>) -> String {
    seconds.map_or("–".to_owned(), duration::rough)
}

/// One curve and its entry in the legend.
pub(super) struct Curve {
    pub(super) style: Style,
    pub(super) name: String,
    /// Numbers in the columns of the legend, as many as there are column names.
    pub(super) cells: Vec<String>,
    /// (seconds, share from there on), ascending in time; the first share holds
    /// from the left end of the axis. Empty if no curve is drawn.
    pub(super) steps: Vec<(f64, f64)>,
    /// (seconds, share) of filled markers.
    pub(super) filled: Vec<(f64, f64)>,
    /// (seconds, share) of open markers.
    pub(super) open: Vec<(f64, f64)>,
}

/// Curves that share a data area.
pub(super) struct Panel {
    /// Written above the data area; empty for none.
    pub(super) name: String,
    pub(super) curves: Vec<Curve>,
}

/// All panels over one time axis.
pub(super) struct StepPanels {
    pub(super) is_always_logarithmic: bool,
    pub(super) time_name: String,
    pub(super) share_name: String,
    /// Names of the columns of numbers in every legend.
    pub(super) columns: Vec<String>,
    pub(super) panels: Vec<Panel>,
    pub(super) key: Key,
}

/// Vertical extent of one data area.
#[derive(Clone, Copy)]
struct Area {
    top: f64,
    bottom: f64,
}

impl Area {
    fn y(self, share: f64) -> f64 {
        self.bottom - share.clamp(0.0, 1.0) * (self.bottom - self.top)
    }
}

/// Horizontal positions in all legends.
struct Legend {
    left: f64,
    name_room: f64,
    /// Right ends of the columns of numbers.
    columns: Vec<f64>,
}

impl StepPanels {
    fn curves(&self) -> impl Iterator<Item = &Curve> + Clone {
        self.panels.iter().flat_map(|panel| &panel.curves)
    }

    pub(super) fn scene(&self, page: Page, caption: &Caption) -> Scene {
        let (mut scene, mut y) = page.begin(caption);
        let legend = self.legend(page);
        let right = if page.is_narrow() {
            page.right() - 12.0
        } else {
            legend.left - 36.0
        };
        let axis = self.axis(right);
        scene.text(Label::new(&self.share_name, MARGIN, y + 8.0).colour(FAINT_INK));
        y += 14.0;
        let height = page.flexible((480.0 / self.panels.len() as f64).max(130.0), 70.0);
        let titles = Vec::from_iter(self.panels.iter().map(|panel| &*panel.name));
        let titles = names::clip(&mut scene, &titles, BOLD.sized(15.0), right - MARGIN);
        for (number, panel) in (1..).zip(&self.panels) {
            let name = &titles[number - 1];
            scene.text(Label::new(name, MARGIN, y + 18.0).px(15.0).bold());
            let top = y + if panel.name.is_empty() { 14.0 } else { 36.0 };
            let lines = LEGEND_LINE * panel.curves.len() as f64;
            let bottom = top + height.max(if page.is_narrow() { 0.0 } else { lines });
            let area = Area { top, bottom };
            draw_grid(&mut scene, &axis, area);
            draw_curves(&mut scene, &axis, panel, area);
            y = bottom + 30.0;
            if number == self.panels.len() || page.is_narrow() {
                let name = axis_title(&self.time_name, axis.is_logarithmic(), page.language);
                scene.text(Label::centred(name, (LEFT + right) / 2.0, y + 14.0));
                y += 26.0;
            }
            if page.is_narrow() {
                self.draw_legend(&mut scene, &legend, panel, y + 20.0);
                y += lines + 28.0;
            } else {
                self.draw_legend(&mut scene, &legend, panel, top);
            }
        }
        page.finish(scene, &self.key, y)
    }

    fn axis(&self, right: f64) -> TimeAxis {
        let times = self.curves().flat_map(|curve| {
            let start = curve.steps.first().map_or(0.0, |(_, share)| *share);
            let steps = curve.steps.iter();
            let visible = steps.filter(move |(_, share)| (share - start).abs() >= INVISIBLE);
            visible.map(|(seconds, _)| *seconds)
        });
        if self.is_always_logarithmic {
            TimeAxis::logarithmic(times, LEFT, right)
        } else {
            TimeAxis::fitting(times, LEFT, right)
        }
    }

    fn legend(&self, page: Page) -> Legend {
        let mut columns = vec![0.0; self.columns.len()];
        let mut x = page.right();
        for (i, name) in self.columns.iter().enumerate().rev() {
            columns[i] = x;
            let cells = self
                .curves()
                .map(|curve| page.language.times(&curve.cells[i]));
            x -= REGULAR.widest(cells).max(REGULAR.width(name)) + COLUMN_GAP;
        }
        let names = self.curves().map(|curve| &curve.name);
        let widest = REGULAR.widest(names).min(WIDEST_NAME) + 1.0;
        let left = if page.is_narrow() {
            MARGIN
        } else {
            x - widest - NAMES
        };
        Legend {
            left,
            name_room: x - left - NAMES,
            columns,
        }
    }

    /// The names of the columns stand above `top`.
    fn draw_legend(&self, scene: &mut Scene, legend: &Legend, panel: &Panel, top: f64) {
        for (name, x) in self.columns.iter().zip(&legend.columns) {
            scene.text(Label::right_aligned(name, *x, top - 6.0).colour(FAINT_INK));
        }
        let names = Vec::from_iter(panel.curves.iter().map(|curve| &*curve.name));
        let names = names::clip(scene, &names, REGULAR, legend.name_room);
        for (line, curve) in panel.curves.iter().enumerate() {
            let middle = top + LEGEND_LINE * (line as f64 + 0.5);
            if !curve.steps.is_empty() {
                let ends = [(legend.left, middle), (legend.left + SAMPLE - 12.0, middle)];
                curve.style.line(scene, &ends, 2.2);
                curve
                    .style
                    .filled(scene, (legend.left + SAMPLE - 6.0, middle));
            }
            scene.text(Label::new(&names[line], legend.left + NAMES, middle + 5.0));
            for (cell, x) in curve.cells.iter().zip(&legend.columns) {
                let label = Label::right_aligned(scene.language.times(cell), *x, middle + 5.0);
                scene.text(label);
            }
        }
    }
}

fn draw_grid(scene: &mut Scene, axis: &TimeAxis, area: Area) {
    let tall = area.bottom - area.top > 200.0;
    for percent in (0..=100).step_by(if tall { 25 } else { 50 }) {
        let y = area.y(f64::from(percent) / 100.0);
        scene.path(vec![(LEFT - 5.0, y), (axis.right(), y)], 1.0, GRID);
        let label = Label::right_aligned(format!("{percent}%"), LEFT - 10.0, y + 5.0);
        scene.text(label);
    }
    for tick in axis.ticks(scene.language) {
        scene.x_tick(tick.label, tick.x, area.top, area.bottom);
    }
    let corner = [
        (LEFT, area.top),
        (LEFT, area.bottom),
        (axis.right(), area.bottom),
    ];
    scene.path(corner.into(), 1.0, AXIS);
}

fn draw_curves(scene: &mut Scene, axis: &TimeAxis, panel: &Panel, area: Area) {
    let count = panel.curves.len();
    for (i, curve) in panel.curves.iter().enumerate() {
        // Earlier curves are thicker and stay visible under identical later ones.
        let width = 1.8 + 1.2 * (count - 1 - i) as f64 / count as f64;
        let points = staircase(axis, &curve.steps, area);
        curve.style.line(scene, &points, width);
    }
    for curve in &panel.curves {
        let at = |(seconds, share): &(f64, f64)| (axis.x(*seconds), area.y(*share));
        for point in &curve.filled {
            curve.style.filled(scene, at(point));
        }
        for point in &curve.open {
            curve.style.open(scene, at(point));
        }
    }
}

/// The steps as a line of horizontal and vertical pieces, without steps too small to see.
fn staircase(axis: &TimeAxis, steps: &[(f64, f64)], area: Area) -> Vec<Point> {
    const MIN_STEP: f64 = 0.5;
    let Some((_, first)) = steps.first() else {
        return Vec::new();
    };
    let (mut last_x, mut y) = (axis.left(), area.y(*first));
    let mut points = vec![(last_x, y)];
    for (i, (seconds, share)) in steps.iter().enumerate().skip(1) {
        let x = axis.x(*seconds);
        let next = steps.get(i + 1).map(|(s, _)| axis.x(*s));
        let crowded = next.is_some_and(|next| next - last_x < MIN_STEP);
        let new_y = area.y(*share);
        if crowded || new_y == y {
            continue;
        }
        points.extend([(x, y), (x, new_y)]);
        (last_x, y) = (x, new_y);
    }
    points.push((axis.right(), y));
    points
}
