//! Small multiples: one quantity over another in panels with the same axes, as lines or as a cloud of
//! samples, perhaps with their Pareto front.

use super::bands::{Band, Intervals};
use super::caption::Caption;
use super::chart::Chart;
use super::frame::Page;
use super::grid::Grid;
use super::key::{Key, Picture};
use super::palette::{FAINT_INK, PAPER};
use super::scale::Scale;
use super::scene::{Anchor, Label, Point, Scene};
use super::style::{MARKER_PITCH, Style};
use super::window::Window;
use quorate_core::diagnostic::Language;
use std::collections::HashSet;

/// The maximum number of labelled designs on a front, and their minimum distance in pixels.
const MAX_NAMED: usize = 10;
const MIN_SPACING: f64 = 30.0;
/// Half the width of the cap of an error bar.
const CAP: f64 = 5.0;

/// An estimate over a value.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Dot {
    pub x: f64,
    pub y: f64,
    pub low: f64,
    pub high: f64,
    /// Too few outages were observed, so `y` is only a bound.
    pub is_bound: bool,
}

/// Input of the chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Panels {
    pub caption: Caption,
    /// What bands and bars are, e.g. `95% confidence interval`.
    pub interval: String,
    pub x: Scale,
    pub y: Scale,
    /// The names of the series; one without a name is not in the key.
    pub series: Vec<String>,
    /// Each panel with its title, and the dots of each series from left to right.
    pub panels: Vec<(String, Vec<Vec<Dot>>)>,
    /// Whether dots are joined by lines. Otherwise they form a scatter plot.
    pub joined: bool,
    /// The Pareto front in the first panel from left to right, with names.
    pub front: Vec<(Dot, String)>,
}

/// What [`Panels`] may show besides its data.
#[derive(Clone, Debug, Default)]
pub(crate) struct PanelOptions {
    /// Whether intervals are drawn. By default bands are left out if they would hide each other.
    pub bands: Option<bool>,
    /// Labelled points of the first panel at which curves cross.
    pub crossings: Vec<(f64, f64, String)>,
    /// The only values of x that get markers, because the other dots are interpolated.
    pub marked: Option<Vec<f64>>,
}

impl PanelOptions {
    /// Shifted curves would cross in the wrong place, or reach beyond the limits of the axis.
    fn may_shift(&self, x: &Scale) -> bool {
        self.marked.is_none() && self.crossings.is_empty() && !x.is_limited()
    }

    fn marks(&self, dot: &Dot) -> bool {
        let is_here = |x: &f64| (x - dot.x).abs() <= 1e-9 * x.abs();
        self.marked
            .as_ref()
            .is_none_or(|marked| marked.iter().any(is_here))
    }
}

impl Panels {
    /// Lays the chart out.
    pub fn chart(&self) -> Chart {
        self.chart_with(&PanelOptions::default())
    }

    pub(crate) fn chart_with(&self, options: &PanelOptions) -> Chart {
        let (data, options, intervals) = (self.clone(), options.clone(), self.intervals(options));
        Chart::new(&self.caption, move |page| {
            data.scene(page, &options, intervals)
        })
    }

    /// All panels show intervals in the same way, because they share the key.
    fn intervals(&self, options: &PanelOptions) -> Intervals {
        let share = |y: f64| self.y.place(y, (0.0, 1.0));
        let band = |dots: &Vec<Dot>| -> Band {
            let estimates = dots.iter().filter(|dot| !dot.is_bound);
            estimates
                .map(|dot| [dot.x, share(dot.low), share(dot.high)])
                .collect()
        };
        let chosen = self.panels.iter().map(|(_, series)| {
            Intervals::choose(
                &Vec::from_iter(series.iter().map(band)),
                options.may_shift(&self.x),
            )
        });
        match options.bands {
            Some(false) => Intervals::Unwanted,
            None if self.joined && self.x.is_continuous() => {
                chosen.max().unwrap_or(Intervals::Bands)
            }
            _ => Intervals::Bands,
        }
    }

    fn scene(&self, page: Page, options: &PanelOptions, intervals: Intervals) -> Scene {
        let (mut scene, top) = page.begin(&self.caption);
        let count = self.panels.len().max(1);
        let columns = match (page.is_narrow(), self.x.is_continuous()) {
            (true, false) => 1,
            (false, _) if count != 4 => count.min(3),
            _ => count.min(2),
        };
        let height = page.flexible(if count > columns { 250.0 } else { 440.0 }, 130.0);
        let grid = Grid {
            x: &self.x,
            y: &self.y,
            titles: self.panels.iter().map(|(title, _)| &**title).collect(),
            columns,
            height,
        };
        let (windows, key_top) = grid.draw(&mut scene, page, top);
        for ((_, series), window) in self.panels.iter().zip(&windows) {
            if self.joined {
                self.draw_lines(&mut scene, *window, series, options, intervals);
                continue;
            }
            for (number, dots) in series.iter().enumerate() {
                self.draw_cloud(&mut scene, *window, dots, number);
            }
        }
        let mut key = self.key(page.language, options, intervals);
        self.draw_front(&mut scene, windows[0], &mut key);
        self.draw_crossings(&mut scene, windows[0], options, &mut key);
        page.finish(scene, &key, key_top)
    }

    fn at(&self, window: Window, x: f64, y: f64) -> Point {
        (
            self.x.position(x, window.across),
            self.y.position(y, window.up),
        )
    }

    fn curve(&self, window: Window, dots: &[Dot]) -> Vec<Point> {
        let at = |dot: &Dot| self.at(window, dot.x, dot.y);
        dots.iter().map(at).collect()
    }

    /// Offsets a series sideways, so that equal series do not hide each other.
    fn aside(&self, window: Window, series: usize) -> Window {
        let step = match (self.x.is_continuous(), self.joined) {
            (true, false) => 0.0,
            (true, true) => 5.0,
            (false, _) => 12.0,
        };
        let count = self.series.len() as f64;
        let by = (step * count).min(0.1 * (window.across.1 - window.across.0)) / count
            * (series as f64 - (count - 1.0) / 2.0);
        Window {
            across: (window.across.0 + by, window.across.1 + by),
            ..window
        }
    }

    /// All intervals, then all lines, then all markers: none hides another kind.
    fn draw_lines(
        &self,
        scene: &mut Scene,
        window: Window,
        series: &[Vec<Dot>],
        options: &PanelOptions,
        intervals: Intervals,
    ) {
        let mut runs = Vec::new();
        for (number, dots) in series.iter().enumerate() {
            // Only bars need room beside each other.
            let window = if intervals == Intervals::Bars || !self.x.is_continuous() {
                self.aside(window, number)
            } else {
                window
            };
            let style = Style::among(&self.series, number);
            let joined = dots.chunk_by(|a, b| self.x.is_continuous() && !a.is_bound && !b.is_bound);
            runs.extend(joined.map(|run| (run, window, style)));
        }
        for &(run, window, style) in runs.iter().filter(|(run, ..)| !run[0].is_bound) {
            let upper = run.iter().map(|dot| self.at(window, dot.x, dot.high));
            let lower = run.iter().map(|dot| self.at(window, dot.x, dot.low));
            match intervals {
                Intervals::Bands if run.len() > 1 => scene.translucent(
                    window.polygon(upper.chain(lower.rev()).collect()),
                    style.colour,
                ),
                Intervals::Bands | Intervals::Bars => {
                    for bar in upper
                        .zip(lower)
                        .flat_map(|(high, low)| window.line(vec![high, low]))
                    {
                        scene.path(bar, if run.len() > 1 { 1.25 } else { 2.0 }, style.colour);
                    }
                }
                Intervals::LeftOut | Intervals::Unwanted => {}
            }
        }
        for &(run, window, style) in &runs {
            for piece in window.line(self.curve(window, run)) {
                if self.is_dashed(options) {
                    style.line(scene, &piece, 2.5);
                } else {
                    scene.path(piece, 2.5, style.colour);
                }
            }
        }
        for (run, window, style) in runs {
            let marked = run.iter().filter(|dot| options.marks(dot));
            let mut markers = Vec::from_iter(marked.map(|dot| self.at(window, dot.x, dot.y)));
            markers.retain(|at| window.contains(*at));
            markers.dedup_by(|next, kept| next.0 - kept.0 < MARKER_PITCH);
            for at in markers {
                style.marker(scene, at, run[0].is_bound);
            }
        }
    }

    /// Where a line may have few markers or none, dashes tell it from the others in greyscale.
    fn is_dashed(&self, options: &PanelOptions) -> bool {
        let is_sparse = options.marked.is_some() || self.x.is_limited() || self.y.is_limited();
        self.joined && self.x.is_continuous() && is_sparse
    }

    /// Unless all labels find room clear of the curves, they move to the key.
    fn draw_crossings(
        &self,
        scene: &mut Scene,
        window: Window,
        options: &PanelOptions,
        key: &mut Key,
    ) {
        let placed = options
            .crossings
            .iter()
            .map(|(x, y, text)| (self.at(window, *x, *y), text));
        let crossings = Vec::from_iter(placed.filter(|(at, _)| window.contains(*at)));
        if crossings.is_empty() {
            return;
        }
        key.add(Picture::Bullseye, text!("figure-crossing", scene.language));
        crossings.iter().for_each(|(at, _)| scene.bullseye(*at));
        let is_clear = |label: &Label| {
            let (left, right) = label.extent();
            let up = (label.baseline + 6.0, label.baseline - 15.0);
            let area = Window {
                across: (left - 4.0, right + 4.0),
                up,
            };
            let mut series = self.panels.iter().take(1).flat_map(|panel| &panel.1);
            window.contains((left, up.0))
                && window.contains((right, up.1))
                && series.all(|dots| area.line(self.curve(window, dots)).is_empty())
        };
        let labels_near = |(x, y): Point, text: &str| {
            [
                (0.0, 26.0, Anchor::Middle),
                (6.0, 24.0, Anchor::Start),
                (-6.0, 24.0, Anchor::End),
                (-8.0, -12.0, Anchor::End),
                (8.0, -12.0, Anchor::Start),
            ]
            .map(|(dx, dy, anchor)| Label::new(text, x + dx, y + dy).anchor(anchor))
        };
        let unlabelled = scene.marks.len();
        if crossings.iter().all(|(at, text)| {
            labels_near(*at, text)
                .into_iter()
                .filter(is_clear)
                .any(|label| scene.text_on(label, PAPER))
        }) {
            return;
        }
        scene.marks.truncate(unlabelled);
        for (letter, (at, text)) in ('A'..).zip(crossings) {
            let labels = labels_near(at, &letter.to_string());
            for label in labels.iter().filter(|label| is_clear(label)).chain(&labels) {
                if scene.text_on(label.clone().bold(), PAPER) {
                    break;
                }
            }
            key.add(Picture::Letter(letter), text);
        }
    }

    fn draw_cloud(&self, scene: &mut Scene, window: Window, dots: &[Dot], series: usize) {
        let (style, window) = (
            Style::among(&self.series, series),
            self.aside(window, series),
        );
        // Dots on top of each other are drawn once: the file stays small however many there are.
        let mut taken = HashSet::new();
        for dot in dots {
            let (x, y) = self.at(window, dot.x, dot.y);
            if window.contains((x, y)) && taken.insert(((x / 3.0) as i32, (y / 3.0) as i32)) {
                if dot.is_bound {
                    style.open(scene, (x, y));
                } else {
                    style.small(scene, (x, y));
                }
            }
        }
    }

    /// The designs of the front that beat all cheaper ones at the worse end of their intervals: a
    /// lucky estimate is no reason to pay more.
    fn assured_front(&self) -> Vec<&(Dot, String)> {
        let mut pairs = self.front.windows(2);
        let is_falling = pairs.any(|pair| pair[1].0.y < pair[0].0.y);
        let assured = |(dot, _): &(Dot, String)| if is_falling { -dot.high } else { dot.low };
        let mut front: Vec<_> = self.front.iter().collect();
        front.dedup_by(|costlier, kept| assured(costlier) <= assured(kept));
        front
    }

    /// All designs of a short front, or else some at even distances along it.
    fn named<'a>(
        &self,
        mut front: Vec<&'a (Dot, String)>,
        window: Window,
    ) -> Vec<&'a (Dot, String)> {
        let distance = |(dot, _): &(Dot, String)| {
            let (x, y) = self.at(window, dot.x, dot.y);
            x - y
        };
        if front.len() > MAX_NAMED {
            let step =
                (distance(front[front.len() - 1]) - distance(front[0])) / (MAX_NAMED - 1) as f64;
            front.reverse();
            front.dedup_by(|next, kept| distance(kept) - distance(next) < step.max(MIN_SPACING));
            front.reverse();
        }
        front
    }

    fn draw_front(&self, scene: &mut Scene, window: Window, key: &mut Key) {
        let mut front = self.assured_front();
        for pair in front.windows(2) {
            let [from, to] = [pair[0].0, pair[1].0].map(|dot| self.at(window, dot.x, dot.y));
            // Dashed, so that an error bar on it stays distinct.
            for piece in window.line(vec![from, (to.0, from.1), to]) {
                scene.dashed(&piece, &[7.0, 4.0], 1.5, FAINT_INK);
            }
        }
        front.retain(|(dot, _)| window.contains(self.at(window, dot.x, dot.y)));
        for (letter, (dot, name)) in ('A'..).zip(self.named(front, window)) {
            let (x, y) = self.at(window, dot.x, dot.y);
            let mut series = self.panels.iter().take(1).flat_map(|panel| &panel.1);
            let style = Style::among(
                &self.series,
                series.position(|dots| dots.contains(dot)).unwrap_or(0),
            );
            if !dot.is_bound {
                let bar = [dot.low, dot.high].map(|end| self.at(window, dot.x, end));
                for piece in window.line(bar.into()) {
                    scene.path(piece, 2.5, style.colour);
                }
                for (x, y) in bar.into_iter().filter(|end| window.contains(*end)) {
                    scene.path(vec![(x - CAP, y), (x + CAP, y)], 2.0, style.colour);
                }
            }
            style.marker(scene, (x, y), dot.is_bound);
            let above = Label::right_aligned(letter, x - 7.0, y - 7.0);
            if !scene.text_if_free(above.bold()) {
                scene.text_if_free(Label::new(letter, x + 8.0, y + 16.0).bold());
            }
            key.add_line(Picture::Letter(letter), name);
        }
    }

    fn key(&self, language: Language, options: &PanelOptions, intervals: Intervals) -> Key {
        let picture = if self.is_dashed(options) {
            Picture::Curve
        } else {
            Picture::Marker
        };
        let mut key = Key::default();
        for (number, name) in self
            .series
            .iter()
            .enumerate()
            .filter(|(_, name)| !name.is_empty())
        {
            key.add(picture(Style::among(&self.series, number)), name);
        }
        if self.joined {
            intervals.explain(&mut key, &self.interval, language);
        } else if self.front.is_empty() {
            key.add_line(Picture::Note, text!("figure-markers", language));
        } else {
            key.add(Picture::Dashes, text!("figure-pareto-front", language));
            key.add(Picture::Estimate, &self.interval);
        }
        if self
            .panels
            .iter()
            .flat_map(|panel| &panel.1)
            .flatten()
            .any(|dot| dot.is_bound)
        {
            key.add(Picture::Open, text!("figure-bound", language));
        }
        key
    }
}
