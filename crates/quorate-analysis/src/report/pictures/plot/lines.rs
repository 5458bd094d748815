//! Unavailability against a swept value: one line for each service, with a band
//! for its interval. Better is up.

use super::bands::{Band, Intervals};
use super::caption::Caption;
use super::chart::Chart;
use super::duration;
use super::font::{BOLD, REGULAR};
use super::frame::Page;
use super::key::{Key, Picture};
use super::nines::NinesAxis;
use super::palette::{AXIS, FAINT_GRID, FAINT_INK, GRID};
use super::scene::{Label, MARGIN, Point, Scene};
use super::style::{MARKER_PITCH, Style};
use super::swept::{Swept, spread};
use quorate_core::diagnostic::Language;
use quorate_core::sort::Sort;
use quorate_engine::estimate::Estimate;

/// Where data are drawn, in pixels, with an upright axis of nines.
pub(super) struct Area {
    pub(super) left: f64,
    pub(super) right: f64,
    pub(super) top: f64,
    pub(super) bottom: f64,
    pub(super) axis: NinesAxis,
}

const LINE_WIDTH: f64 = 2.5;
const ARROW_LENGTH: f64 = 30.0;
/// Beyond this number, values would be closer together than the width of a line.
const MAX_VALUES: usize = 500;

/// The result at one swept value.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct LinePoint {
    /// The index of the value on the swept axis.
    pub value: usize,
    /// Share of time; 0: no downtime seen, `high` is a bound.
    pub unavailability: f64,
    /// Ends of the interval.
    pub low: f64,
    /// See `low`.
    pub high: f64,
}

impl LinePoint {
    pub(crate) fn new(value: usize, share: Estimate) -> LinePoint {
        LinePoint {
            value,
            unavailability: share.estimate,
            low: share.low,
            high: share.high,
        }
    }

    pub(super) fn estimate(&self) -> Estimate {
        duration::estimate(self.unavailability, self.low, self.high)
    }

    /// The unavailability that a marker stands for: the bound where nothing was seen.
    pub(crate) fn marked(&self) -> f64 {
        if self.is_bound() {
            self.high
        } else {
            self.unavailability
        }
    }

    pub(crate) fn is_bound(&self) -> bool {
        self.unavailability == 0.0
    }

    /// Whether it has a position on the axis of nines.
    pub(super) fn is_sound(&self) -> bool {
        self.marked() > 0.0 && self.marked() <= 1.0
    }
}

/// One service over all values.
#[derive(Clone, Debug, PartialEq)]
pub struct ServiceLine {
    /// The service.
    pub service: String,
    /// In the order of the values; values without a result are left out.
    pub points: Vec<LinePoint>,
}

/// Input of the chart "one swept value".
#[derive(Clone, Debug, PartialEq)]
pub struct Lines {
    /// Title and origin of the numbers.
    pub caption: Caption,
    /// What the bands are, e.g. `95% confidence interval`.
    pub interval: String,
    /// The horizontal axis.
    pub swept: Swept,
    /// The services.
    pub lines: Vec<ServiceLine>,
}

/// A point with its horizontal position in pixels.
struct Placed {
    x: f64,
    point: LinePoint,
}

impl Lines {
    /// Lays the chart out; `None` without a point, or with too many values.
    pub fn chart(&self) -> Option<Chart> {
        if self.points().next().is_none() || self.swept.labels.len() > MAX_VALUES {
            return None;
        }
        let data = self.clone();
        Some(Chart::new(&self.caption, move |page| data.scene(page)))
    }

    fn scene(&self, page: Page) -> Scene {
        let (mut scene, top) = page.begin(&self.caption);
        let area = Area::enclosing(self.axis_values(), page, top);
        area.draw(&mut scene);
        self.draw_x_axis(&mut scene, &area);
        let lines = 0..self.lines.len();
        let placed: Vec<Vec<Placed>> = lines.map(|i| self.placed(i, &area)).collect();
        let intervals = self.intervals(&area);
        // All intervals, then all lines, then all markers: none hides another kind.
        let draw_intervals = match intervals {
            Intervals::Bands => draw_band,
            Intervals::Bars => draw_bars,
            _ => |_: &mut Scene, _: &NinesAxis, _: &[Placed], _| {},
        };
        for draw in [draw_intervals, draw_line, draw_markers] {
            for (i, points) in placed.iter().enumerate() {
                for segment in self.segments(points) {
                    draw(&mut scene, &area.axis, segment, Style::of(i));
                }
            }
        }
        page.finish(
            scene,
            &self.key(page.language, intervals),
            area.bottom + 60.0,
        )
    }

    fn intervals(&self, area: &Area) -> Intervals {
        let Some(numbers) = &self.swept.numbers else {
            return Intervals::Bars;
        };
        let share = |value: f64| (area.axis.x(value) - area.top) / (area.bottom - area.top);
        let band = |line: usize| -> Band {
            let points = self
                .placed(line, area)
                .into_iter()
                .map(|placed| placed.point);
            points
                .filter(|point| !point.is_bound())
                .map(|point| [numbers[point.value], share(point.low), share(point.high)])
                .collect()
        };
        Intervals::choose(&Vec::from_iter((0..self.lines.len()).map(band)), true)
    }

    fn points(&self) -> impl Iterator<Item = &LinePoint> {
        let points = self.lines.iter().flat_map(|line| &line.points);
        points.filter(|point| point.is_sound())
    }

    /// The values that the axis must cover. An interval that reaches almost to zero does not
    /// stretch it: at most one nine beyond the estimates is shown.
    fn axis_values(&self) -> impl Iterator<Item = f64> {
        let min = self.points().map(LinePoint::marked).fold(1.0, f64::min);
        let ends = move |point: &LinePoint| {
            if point.is_bound() {
                // Room for the arrow.
                [point.marked(), point.marked() / 2.0]
            } else {
                [point.high.min(1.0), point.low.max(min / 10.0)]
            }
        };
        let marked = self.points().map(LinePoint::marked);
        self.points().flat_map(ends).chain(marked)
    }

    /// Splits points into segments that a line joins. No line crosses a bound or joins categories.
    fn segments<'a>(&self, points: &'a [Placed]) -> Vec<&'a [Placed]> {
        let continuous = self.swept.is_continuous();
        let joined =
            |a: &Placed, b: &Placed| continuous && !a.point.is_bound() && !b.point.is_bound();
        points.chunk_by(joined).collect()
    }

    /// The points of a line, offset sideways so that equal services do not hide each other.
    fn placed(&self, line: usize, area: &Area) -> Vec<Placed> {
        let xs = self.swept.positions(area.left, area.right);
        let spread_width = 0.7 * (area.right - area.left) / xs.len().max(1) as f64;
        let max_step = if self.swept.is_continuous() {
            8.0
        } else {
            18.0
        };
        let step = (spread_width / self.lines.len() as f64).min(max_step);
        let offset = step * (line as f64 - (self.lines.len() - 1) as f64 / 2.0);
        let mut placed: Vec<Placed> = self.lines[line]
            .points
            .iter()
            .filter(|point| point.is_sound() && point.value < xs.len())
            .map(|point| Placed {
                x: xs[point.value] + offset,
                point: *point,
            })
            .collect();
        placed.order_by(|a, b| a.x.total_cmp(&b.x));
        placed
    }

    fn draw_x_axis(&self, scene: &mut Scene, area: &Area) {
        let xs = self.swept.positions(area.left, area.right);
        scene.path(
            vec![(area.left, area.bottom), (area.right, area.bottom)],
            1.0,
            AXIS,
        );
        for x in &xs {
            scene.path(vec![(*x, area.bottom), (*x, area.bottom + 5.0)], 1.0, AXIS);
        }
        for (x, label) in spread(
            scene,
            &self.swept.labels,
            &xs,
            self.swept.room(area.left, area.right),
        ) {
            scene.text_if_free(Label::centred(label, x, area.bottom + 22.0));
        }
        let name = BOLD.clip(
            &self.swept.title(scene.language),
            scene.width - 2.0 * MARGIN,
        );
        scene.x_title(name, scene.width / 2.0, area.bottom + 46.0);
    }

    fn key(&self, language: Language, intervals: Intervals) -> Key {
        let mut key = Key::default();
        for (i, line) in self.lines.iter().enumerate() {
            key.add(Picture::Marker(Style::of(i)), &line.service);
        }
        if self.points().any(|point| !point.is_bound()) {
            intervals.explain(&mut key, &self.interval, language);
        }
        if self.points().any(LinePoint::is_bound) {
            key.add(Picture::Open, text!("figure-bound", language));
        }
        key
    }
}

impl Area {
    /// The area below `top` whose axis holds these unavailabilities.
    pub(super) fn enclosing(values: impl Iterator<Item = f64>, page: Page, top: f64) -> Area {
        let top = top + 34.0;
        let bottom = top + page.flexible(450.0, 150.0);
        let axis = NinesAxis::enclosing(values, bottom, top);
        let rungs = axis.rungs();
        let labels = rungs
            .iter()
            .flat_map(|rung| [rung.percent.clone(), rung.nines_text(page.language)]);
        let downtimes = rungs.iter().map(|rung| rung.downtime(page.language));
        Area {
            left: MARGIN + REGULAR.widest(labels) + 10.0,
            right: page.right() - REGULAR.widest(downtimes).max(62.0),
            top,
            bottom,
            axis,
        }
    }

    /// Draws the axis of nines with its grid, and the downtime to the right of it.
    pub(super) fn draw(&self, scene: &mut Scene) {
        let (left, right, axis) = (self.left, self.right, &self.axis);
        if axis.high - axis.low <= 2 {
            for y in axis.minor_lines() {
                scene.path(vec![(left, y), (right, y)], 1.0, FAINT_GRID);
            }
        }
        for rung in axis.rungs() {
            let y = rung.at;
            scene.path(vec![(left - 5.0, y), (right + 5.0, y)], 1.0, GRID);
            let beside = |text: String, y| Label::right_aligned(text, left - 10.0, y);
            scene.text(beside(rung.nines_text(scene.language), y + 21.0).colour(FAINT_INK));
            let downtime = rung.downtime(scene.language);
            scene.text(beside(rung.percent, y + 5.0));
            scene.text(Label::new(downtime, right + 10.0, y + 5.0).colour(FAINT_INK));
        }
        let name = text!("figure-availability", scene.language);
        scene.text(Label::new(name, MARGIN, self.top - 18.0).bold());
        let name = text!("measure-downtime", scene.language);
        let downtime = Label::right_aligned(name, scene.width - MARGIN, self.top - 18.0);
        scene.text(downtime.colour(FAINT_INK));
    }
}

/// A band, or a bar where a point stands alone.
fn draw_band(scene: &mut Scene, axis: &NinesAxis, segment: &[Placed], style: Style) {
    if segment.len() == 1 {
        return draw_bars(scene, axis, segment, style);
    }
    let upper = segment.iter().map(|at| (at.x, axis.x(at.point.low)));
    let lower = segment.iter().rev().map(|at| (at.x, axis.x(at.point.high)));
    scene.translucent(upper.chain(lower).collect(), style.colour);
}

fn draw_bars(scene: &mut Scene, axis: &NinesAxis, segment: &[Placed], style: Style) {
    for Placed { x, point } in segment.iter().filter(|placed| !placed.point.is_bound()) {
        let ends = vec![(*x, axis.x(point.low)), (*x, axis.x(point.high))];
        scene.path(
            ends,
            if segment.len() > 1 { 1.25 } else { 2.0 },
            style.colour,
        );
    }
}

fn draw_line(scene: &mut Scene, axis: &NinesAxis, segment: &[Placed], style: Style) {
    let at = |placed: &Placed| -> Point { (placed.x, axis.x(placed.point.marked())) };
    for pair in segment.windows(2) {
        scene.slanted(at(&pair[0]), at(&pair[1]), LINE_WIDTH, style.colour);
    }
}

fn draw_markers(scene: &mut Scene, axis: &NinesAxis, segment: &[Placed], style: Style) {
    let mut last = f64::NEG_INFINITY;
    for Placed { x, point } in segment {
        if x - last < MARKER_PITCH {
            continue;
        }
        last = *x;
        let at = (*x, axis.x(point.marked()));
        if point.is_bound() {
            scene.arrow_up(at, ARROW_LENGTH, style.colour);
        }
        style.marker(scene, at, point.is_bound());
    }
}
