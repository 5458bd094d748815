//! Demand against capacity over time: a line, a staircase with a step for each delivery, and bands.

use super::caption::Caption;
use super::chart::Chart;
use super::font::{BOLD, REGULAR};
use super::frame::Page;
use super::key::{Key, Picture};
use super::palette::{AXIS, Colour, FAINT_INK, GRID, INK, PAPER, fill, tint};
use super::scale::round_step;
use super::scene::{Label, MARGIN, Point, Scene};
use super::style::Style;
use crate::report::text::numbers::{grouped, significant};

const DAYS_PER_MONTH: f64 = 365.25 / 12.0;
/// A band raises the axis to at most this multiple of the highest line.
const BAND_REACH: f64 = 1.5;

/// A rate from or at a day.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Rate {
    pub day: f64,
    pub value: f64,
    pub band: Option<[f64; 2]>,
}

/// A purchase that goes into service.
#[derive(Clone, Debug)]
pub(crate) struct Delivery {
    pub day: f64,
    /// The day of the order, if there is a lead time.
    pub ordered: Option<f64>,
    pub label: String,
}

/// Input of the chart "demand against capacity".
#[derive(Clone, Debug)]
pub(crate) struct Outlook {
    pub caption: Caption,
    /// What day 0 is, unless it is today.
    pub day_zero: Option<String>,
    pub horizon_days: f64,
    pub demand: Vec<Rate>,
    /// Steps, from today's on.
    pub capacity: Vec<Rate>,
    pub deliveries: Vec<Delivery>,
    pub shortfall_day: Option<f64>,
}

/// The data area in pixels, and the values at its right and upper edge.
struct Area {
    left: f64,
    right: f64,
    top: f64,
    bottom: f64,
    days: f64,
    max: f64,
}

impl Area {
    fn at(&self, day: f64, value: f64) -> Point {
        (
            self.left + (self.right - self.left) * (day / self.days).min(1.0),
            self.bottom - (self.bottom - self.top) * (value / self.max).min(1.0),
        )
    }
}

impl Outlook {
    /// Lays the chart out; `None` without requests.
    pub fn chart(mut self) -> Option<Chart> {
        self.capacity.retain(|step| step.day <= self.horizon_days);
        self.deliveries.retain(|item| item.day <= self.horizon_days);
        let is_sound = self.max() > 0.0 && self.max().is_finite() && !self.capacity.is_empty();
        is_sound.then(|| Chart::new(&self.caption.clone(), move |page| self.scene(page)))
    }

    fn max(&self) -> f64 {
        let all = || self.demand.iter().chain(&self.capacity);
        let lines = all().map(|rate| rate.value).fold(0.0, f64::max);
        let bands = all().filter_map(|rate| rate.band).map(|band| band[1]);
        1.08 * bands.fold(lines, f64::max).min(BAND_REACH * lines)
    }

    /// The corners of the capacity's staircase.
    fn stairs(&self) -> Vec<Rate> {
        let ends = self.capacity.iter().skip(1).map(|next| next.day);
        let steps = self.capacity.iter().zip(ends.chain([self.horizon_days]));
        steps
            .flat_map(|(step, day)| [*step, Rate { day, ..*step }])
            .collect()
    }

    fn scene(&self, page: Page) -> Scene {
        let (mut scene, top) = page.begin(&self.caption);
        let title = text!("figure-peak-rate", page.language);
        let title = BOLD.clip(&title, page.room());
        scene.text(Label::new(title, MARGIN, top + 10.0).bold());
        let (top, max) = (top + 28.0, self.max());
        let step = round_step(max / 7.0);
        let ticks = (0..).map(|tick| f64::from(tick) * step);
        let ticks = Vec::from_iter(ticks.take_while(|value| *value <= max));
        let area = Area {
            left: MARGIN + 10.0 + REGULAR.widest(ticks.iter().copied().map(number)),
            right: page.right() - 10.0,
            top,
            bottom: top + page.flexible(420.0, 150.0),
            days: self.horizon_days,
            max,
        };
        for value in ticks {
            let (_, y) = area.at(0.0, value);
            scene.y_tick(number(value), y, (area.left, area.right));
        }
        let today = text!("figure-today", page.language);
        draw_time(&mut scene, &area, self.day_zero.as_ref().unwrap_or(&today));
        let key = self.draw_data(&mut scene, &area);
        page.finish(scene, &key, area.bottom + 60.0)
    }

    fn draw_data(&self, scene: &mut Scene, area: &Area) -> Key {
        let (stairs, mut key, mut bands) = (self.stairs(), Key::default(), Vec::new());
        let language = scene.language;
        let lines = [
            (&self.demand, &text!("figure-demand", language), fill(1)),
            (&stairs, &text!("figure-capacity", language), fill(0)),
        ];
        for (rates, name, colour) in lines {
            key.add(Picture::Stroke(colour), name);
            if draw_band(scene, area, rates, colour) {
                bands.push((name, colour));
            }
        }
        if self.capacity.len() > 1 {
            let today = [0.0, area.days].map(|day| area.at(day, self.capacity[0].value));
            scene.dashed(&today, &[7.0, 4.0], 1.5, FAINT_INK);
            key.add(Picture::Dashes, text!("figure-no-purchases", language));
        }
        for (name, colour) in bands {
            let label = text!("figure-range-of", language, name);
            key.add(Picture::Swatch(tint(colour)), label);
        }
        for (rates, _, colour) in lines {
            let points = Vec::from_iter(rates.iter().map(|rate| area.at(rate.day, rate.value)));
            for pair in points.windows(2).filter(|pair| pair[0] != pair[1]) {
                scene.slanted(pair[0], pair[1], 2.5, colour);
            }
        }
        self.draw_markers(scene, area, &mut key);
        self.draw_labels(scene, area);
        key
    }

    /// Marks one-off peaks, order dates and the first shortfall.
    fn draw_markers(&self, scene: &mut Scene, area: &Area, key: &mut Key) {
        let language = scene.language;
        // A short peak is a vertical line, which the step that it causes would hide.
        let spikes = self.demand.windows(3).filter(|three| {
            let is_short = area.at(three[2].day, 0.0).0 - area.at(three[0].day, 0.0).0 < 3.0;
            is_short && three[1].value > 1.01 * three[2].value
        });
        let spikes = Vec::from_iter(spikes.map(|three| area.at(three[1].day, three[1].value)));
        spikes
            .iter()
            .for_each(|top| Style::of(1).filled(scene, *top));
        if !spikes.is_empty() {
            let label = text!("figure-one-off-peak", language);
            key.add(Picture::Marker(Style::of(1)), label);
        }
        let orders = Vec::from_iter(self.deliveries.iter().filter_map(|item| item.ordered));
        for day in &orders {
            scene.disc(area.at(*day, 0.0), 5.5, FAINT_INK);
            scene.disc(area.at(*day, 0.0), 3.0, PAPER);
        }
        if !orders.is_empty() {
            key.add(Picture::Open, text!("figure-order-date", language));
        }
        if let Some(day) = self.shortfall_day {
            scene.disc(area.at(day, self.capacity[0].value), 6.0, FAINT_INK);
            let when = match day.floor() as u64 {
                0 if self.day_zero.is_none() => text!("figure-today", language),
                day => text!("figure-day", language, day),
            };
            key.add(Picture::Filled, text!("figure-shortfall", language, when));
        }
    }

    /// Names each step above its left corner, where there is room.
    fn draw_labels(&self, scene: &mut Scene, area: &Area) {
        let mut deliveries = self.deliveries.iter().peekable();
        for step in &self.capacity[1..] {
            let due = std::iter::from_fn(|| deliveries.next_if(|item| item.day <= step.day));
            let text = Vec::from_iter(due.map(|item| item.label.as_str())).join(", ");
            let (x, y) = area.at(step.day, step.value);
            let x = x.min(area.right - REGULAR.width(&text));
            scene.text_if_free(Label::new(text, x.max(area.left + 4.0), y - 10.0).colour(INK));
        }
    }
}

/// Returns whether the band has any width.
fn draw_band(scene: &mut Scene, area: &Area, rates: &[Rate], colour: Colour) -> bool {
    let edge = |end: usize| {
        rates
            .iter()
            .filter_map(move |rate| Some(area.at(rate.day, rate.band?[end])))
    };
    let is_wide = edge(0).zip(edge(1)).any(|(low, high)| low.1 - high.1 > 1.0);
    if is_wide {
        scene.translucent(edge(1).chain(edge(0).rev()).collect(), colour);
    }
    is_wide
}

fn draw_time(scene: &mut Scene, area: &Area, day_zero: &str) {
    let (unit, code, steps): (f64, &str, &[f64]) = match area.days / DAYS_PER_MONTH {
        ..3.0 => (1.0, "figure-days-from", &[1.0, 2.0, 7.0, 14.0, 28.0]),
        ..=48.0 => (DAYS_PER_MONTH, "figure-months-from", &[1.0, 3.0, 6.0, 12.0]),
        _ => (
            12.0 * DAYS_PER_MONTH,
            "figure-years-from",
            &[1.0, 2.0, 5.0, 10.0],
        ),
    };
    let pixels = |step: f64| (area.right - area.left) * step * unit / area.days;
    let step = steps.iter().find(|step| pixels(**step) >= 50.0);
    let step = step.unwrap_or(&steps[steps.len() - 1]);
    let ticks = (0..).map(|tick| f64::from(tick) * step);
    for tick in ticks.take_while(|tick| tick * unit <= area.days * (1.0 + 1e-9)) {
        let (x, y) = area.at(tick * unit, 0.0);
        scene.path(vec![(x, area.top), (x, y + 5.0)], 1.0, GRID);
        scene.text_if_free(Label::centred(number(tick), x, y + 24.0));
    }
    let corner = (area.left, area.bottom);
    scene.path(vec![(area.left, area.top), corner], 1.0, AXIS);
    scene.path(vec![corner, (area.right, area.bottom)], 1.0, AXIS);
    let middle = area.left.midpoint(area.right);
    let title = text!(code, scene.language, day_zero);
    scene.x_title(title, middle, area.bottom + 46.0);
}

fn number(value: f64) -> String {
    if (value - value.round()).abs() <= 1e-9 * value {
        grouped(value.round() as u64)
    } else {
        significant(value, 2)
    }
}
