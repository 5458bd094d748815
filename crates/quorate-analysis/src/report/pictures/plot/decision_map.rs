//! The decision map: which design wins where, over two inputs.

use super::caption::Caption;
use super::chart::Chart;
use super::font::REGULAR;
use super::frame::Page;
use super::grid::Grid;
use super::key::{Key, Picture};
use super::palette::{AXIS, Colour, INK, PAPER, ink_on, ranked, tint};
use super::regions::{Column, Regions, Run};
use super::scale::Scale;
use super::scene::{Label, Point, Scene};
use super::style::Style;
use super::window::Window;
use crate::report::series_styles;
use quorate_core::diagnostic::Language;

/// Darker than any design, also in greyscale.
const NONE_WILL_DO: Colour = Colour(0x38, 0x38, 0x38);
/// Half the width of the widest letter in pixels.
const LETTER: f64 = 8.0;
const OUTLINE: f64 = 1.25;

/// The verdict at one point. Numbers are indices into [`DecisionMap::designs`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Winner {
    Clear(usize),
    Close(usize),
    NoneWillDo,
    /// Not computed, and left blank.
    Unknown,
}

impl Winner {
    fn is_close(self) -> bool {
        matches!(self, Winner::Close(_))
    }

    fn as_clear(self) -> Winner {
        match self {
            Winner::Close(design) => Winner::Clear(design),
            other => other,
        }
    }
}

/// One map, in shares of its axes.
#[derive(Clone, Debug)]
pub(crate) struct MapPanel {
    title: String,
    /// The x and y of the scenario as written. With only one of them, it is drawn as a line.
    scenario_at: [Option<f64>; 2],
    verdicts: Regions<Winner>,
    /// `verdicts` with close calls merged into their design's region.
    choices: Regions<Winner>,
}

/// Input of the chart: maps that share their axes and their key.
#[derive(Clone, Debug)]
pub(crate) struct DecisionMap {
    pub caption: Caption,
    pub x: Scale,
    pub y: Scale,
    /// The cheapest first.
    pub designs: Vec<String>,
    /// The values of each axis that were simulated; empty for an exact axis.
    pub simulated: [Vec<f64>; 2],
    pub panels: Vec<MapPanel>,
}

impl MapPanel {
    /// Finds the regions. `winner` gets only values within the axes, and whole numbers for names.
    pub(crate) fn trace(
        title: String,
        axes: [&Scale; 2],
        scenario_at: [Option<f64>; 2],
        winner: &dyn Fn(f64, f64) -> Winner,
    ) -> MapPanel {
        let axes = axes.map(Scale::without_inset);
        let verdicts = Regions::trace(&|x, y| winner(axes[0].value(x), axes[1].value(y)));
        MapPanel {
            title,
            scenario_at: [0, 1]
                .map(|axis| Some(axes[axis].position(scenario_at[axis]?, (0.0, 1.0)))),
            choices: verdicts.merged(Winner::as_clear),
            verdicts,
        }
    }

    fn is_scenario_outside(&self) -> bool {
        self.scenario_at
            .iter()
            .flatten()
            .any(|share| (share - 0.5).abs() > 0.5 + 1e-9)
    }

    fn visible_scenario(&self) -> [Option<f64>; 2] {
        if self.is_scenario_outside() {
            [None; 2]
        } else {
            self.scenario_at
        }
    }

    fn draw_regions(&self, scene: &mut Scene, window: Window, fill: &dyn Fn(Winner) -> Colour) {
        let mut outlines = Vec::new();
        for section in self.choices.columns.chunk_by(Column::is_like) {
            let edge = |run: usize| {
                straightened(
                    section
                        .iter()
                        .map(|column| window.at(column.x, column.bottom(run)))
                        .collect(),
                )
            };
            for (run, Run { value: winner, .. }) in section[0].runs.iter().enumerate() {
                let (lower, upper) = (edge(run), edge(run + 1));
                // It reaches under the next section, because abutting edges leave a seam.
                let lap = [lower[lower.len() - 1], upper[upper.len() - 1]]
                    .map(|(x, y)| ((x + 2.0).min(window.across.1), y));
                let corners = lower.iter().chain(&lap).chain(upper.iter().rev());
                scene.polygon(corners.copied().collect(), fill(*winner));
                if run > 0 {
                    outlines.push(lower);
                }
            }
        }
        if self.verdicts.has(&Winner::is_close) {
            scene.stripes(window.at(0.0, 1.0), window.at(1.0, 0.0), &|point| {
                let (x, y) = window.shares(point);
                self.verdicts
                    .at(x, y)
                    .filter(|winner| winner.is_close())
                    .map(fill)
            });
        }
        // The vertical boundaries between sections.
        for pair in self
            .choices
            .columns
            .windows(2)
            .filter(|pair| !pair[0].is_like(&pair[1]))
        {
            for ends in pair[0].differences(&pair[1]) {
                outlines.push(ends.map(|y| window.at(pair[0].x, y)).into());
            }
        }
        for outline in outlines {
            scene.path(outline, OUTLINE, INK);
        }
        scene.outline(window.at(0.0, 1.0), window.at(1.0, 0.0), AXIS);
    }

    fn draw_scenario(&self, scene: &mut Scene, window: Window) {
        let ends = match self.visible_scenario() {
            [Some(x), Some(y)] => return scene.bullseye(window.at(x, y)),
            [Some(x), None] => [window.at(x, 0.0), window.at(x, 1.0)],
            [None, Some(y)] => [window.at(0.0, y), window.at(1.0, y)],
            [None, None] => return,
        };
        scene.path(ends.into(), 3.5, PAPER);
        scene.dashed(&ends, &[7.0, 5.0], 1.5, INK);
    }

    /// The centre of the place in a region with the most room around a text, if the text fits.
    fn room_for(&self, half_width: f64, winner: Winner, window: Window) -> Option<Point> {
        const STEPS: u32 = 64;
        let (marker, corner) = (self.visible_scenario(), window.at(0.0, 0.0));
        let in_shares = |x: f64, y: f64| window.shares((corner.0 + x, corner.1 - y));
        let fits = |(x, y): Point, margin: f64| {
            let half = in_shares(half_width + margin, 7.0 + margin);
            let holds = |(other, [bottom, top]): (Winner, [f64; 2])| {
                other == winner && bottom <= y - half.1 && y + half.1 <= top
            };
            [-1.0, 1.0, 0.0, -0.5, 0.5]
                .iter()
                .all(|across| self.choices.spans(x + across * half.0).any(holds))
        };
        let reach = in_shares(half_width + 12.0, 20.0);
        let covers_marker = |(x, y): Point| {
            marker != [None; 2]
                && marker[0].is_none_or(|at| (at - x).abs() < reach.0)
                && marker[1].is_none_or(|at| (at - y).abs() < reach.1)
        };
        // From the middle outwards, so that the most central of equal places wins.
        let share = |step: u32| {
            0.5 + [1.0, -1.0][step as usize % 2] * f64::from(step.div_ceil(2)) / f64::from(STEPS)
        };
        // A letter may touch the outline, so that thin regions are named too.
        let (mut best, mut margin) = (None, if half_width < LETTER { -2.0 } else { 2.0 });
        for x in (0..STEPS).map(share) {
            for (_, [bottom, top]) in self.choices.spans(x).filter(|span| span.0 == winner) {
                for centre in [0.5, 0.25, 0.75].map(|part| (x, bottom + part * (top - bottom))) {
                    // The margin only grows, so a later centre wins only if it has more room.
                    while !covers_marker(centre) && fits(centre, margin) {
                        (best, margin) = (Some(centre), 1.15 * margin + 1.0);
                    }
                }
            }
        }
        best.map(|(x, y)| window.at(x, y))
    }

    /// Writes a text into a region, and returns whether there was room.
    fn name(
        &self,
        scene: &mut Scene,
        window: Window,
        winner: Winner,
        text: &str,
        fill: Colour,
    ) -> bool {
        let half = REGULAR.width(text) / 2.0;
        self.room_for(half, winner, window).is_some_and(|(x, y)| {
            let label = Label::centred(text, x, y + 5.0).colour(ink_on(fill));
            if half < LETTER {
                scene.text_if_free(label.bold())
            } else {
                scene.text_on(label, fill)
            }
        })
    }
}

/// A line without the points that do not visibly bend it (Douglas and Peucker).
fn straightened(points: Vec<Point>) -> Vec<Point> {
    let (from, to) = (points[0], points[points.len() - 1]);
    let (dx, dy) = (to.0 - from.0, to.1 - from.1);
    let offset = |at: usize| ((points[at].0 - from.0) * dy - (points[at].1 - from.1) * dx).abs();
    match (1..points.len() - 1).max_by(|a, b| offset(*a).total_cmp(&offset(*b))) {
        Some(bend) if offset(bend) > 0.3 * libm::hypot(dx, dy) => {
            let [left, right] =
                [&points[..=bend], &points[bend..]].map(|half| straightened(half.to_vec()));
            [&left, &right[1..]].concat()
        }
        _ => vec![from, to],
    }
}

impl DecisionMap {
    pub(crate) fn chart(&self) -> Chart {
        let mut data = self.clone();
        (data.x, data.y) = (self.x.without_inset(), self.y.without_inset());
        Chart::new(&self.caption, move |page| data.scene(page))
    }

    fn scene(&self, page: Page) -> Scene {
        let (mut scene, top) = page.begin(&self.caption);
        let count = self.panels.len().max(1);
        let columns = match count {
            _ if page.is_narrow() => count.min(2),
            4 => 2,
            7 | 8 | 10.. => 4,
            _ => count.min(3),
        };
        let grid = Grid {
            x: &self.x,
            y: &self.y,
            titles: self.panels.iter().map(|panel| &*panel.title).collect(),
            columns,
            height: page.flexible([520.0, 300.0, 260.0, 210.0][columns - 1], 130.0),
        };
        let (windows, key_top) = grid.draw(&mut scene, page, top);
        let fills = self.fills();
        for (panel, window) in self.panels.iter().zip(&windows) {
            panel.draw_regions(&mut scene, *window, &fills);
            self.draw_ticks(&mut scene, *window);
            panel.draw_scenario(&mut scene, *window);
        }
        let mut key = self.name_regions(&mut scene, &windows);
        self.explain(&mut key, page.language);
        page.finish(scene, &key, key_top)
    }

    /// The fill of each region. A design has the same colour whichever others appear.
    fn fills(&self) -> impl Fn(Winner) -> Colour {
        let styles = series_styles::of_sizes(&self.designs);
        let last_rank = (self.designs.len().max(3) - 1) as f64;
        move |winner| match winner {
            Winner::Clear(design) | Winner::Close(design) => match &styles {
                Some(styles) => tint(Style::of(styles[design]).colour),
                None => ranked(design as f64 / last_rank),
            },
            Winner::NoneWillDo => NONE_WILL_DO,
            Winner::Unknown => PAPER,
        }
    }

    /// The regions cover the grid, so the axes need stronger ticks. Pointers mark simulated values.
    fn draw_ticks(&self, scene: &mut Scene, window: Window) {
        let Window { across, up } = window;
        for (x, _) in self.x.ticks(across, scene.language) {
            scene.path(vec![(x, up.0), (x, up.0 + 5.0)], 1.0, INK);
        }
        for (y, _) in self.y.ticks(up, scene.language) {
            scene.path(vec![(across.0 - 5.0, y), (across.0, y)], 1.0, INK);
        }
        let below = self.simulated[0]
            .iter()
            .map(|x| ((self.x.position(*x, across), up.0), (0.0, 1.0)));
        let beside = self.simulated[1]
            .iter()
            .map(|y| ((across.0, self.y.position(*y, up)), (-1.0, 0.0)));
        for (tip, outwards) in below.chain(beside).filter(|(tip, _)| window.contains(*tip)) {
            scene.pointer(tip, outwards);
        }
    }

    /// Returns the key of the regions. One that is too small for its name gets a letter.
    fn name_regions(&self, scene: &mut Scene, windows: &[Window]) -> Key {
        let none = text!("figure-map-none", scene.language);
        let fills = self.fills();
        let designs = (0..).map(Winner::Clear).zip(&self.designs);
        let (mut key, mut letters) = (Key::default(), ('A'..).peekable());
        for (winner, name) in designs.chain([(Winner::NoneWillDo, &none)]) {
            let fill = fills(winner);
            let letter = *letters
                .peek()
                .filter(|_| winner != Winner::NoneWillDo)
                .unwrap_or(&'×');
            let (mut appears, mut is_lettered) = (false, false);
            for (panel, window) in self.panels.iter().zip(windows) {
                if panel.choices.has(&|other| other == winner) {
                    let mut write = |text: &str| panel.name(scene, *window, winner, text, fill);
                    is_lettered |= !write(name) && write(&letter.to_string());
                    appears = true;
                }
            }
            if is_lettered {
                key.add(Picture::Lettered(letter, fill), name);
                letters.next();
            } else if appears {
                key.add(Picture::Swatch(fill), name);
            }
        }
        key
    }

    fn explain(&self, key: &mut Key, language: Language) {
        let any = |holds: &dyn Fn(&MapPanel) -> bool| self.panels.iter().any(holds);
        if any(&|panel| panel.verdicts.has(&Winner::is_close)) {
            key.add(Picture::Striped, text!("figure-map-close", language));
        }
        if any(&|panel| panel.verdicts.has(&|winner| winner == Winner::Unknown)) {
            key.add(Picture::Blank, text!("figure-not-computed", language));
        }
        for (coordinates, picture) in [(2, Picture::Bullseye), (1, Picture::Dashes)] {
            if any(&|panel| panel.visible_scenario().iter().flatten().count() == coordinates) {
                key.add(picture, text!("figure-map-own", language));
            }
        }
        if self.simulated.iter().any(|values| !values.is_empty()) {
            key.add(Picture::Pointer, text!("figure-map-simulated", language));
        }
        let outside = self
            .panels
            .iter()
            .filter(|panel| panel.is_scenario_outside());
        let titles = Vec::from_iter(outside.map(|panel| &*panel.title));
        let note = match titles.len() {
            0 => return,
            count if count == self.panels.len() => text!("figure-map-outside", language),
            _ => text!(
                "figure-map-outside-of",
                language,
                panels = titles.join("; ")
            ),
        };
        key.add_line(Picture::Note, note);
    }
}

#[cfg(test)]
mod tests {
    use super::super::scale::Unit;
    use super::*;

    #[test]
    fn traced_boundaries_match_the_closed_form() {
        let x = Scale::new("", Unit::Number, &[1.0, 100.0]).unwrap();
        let y = Scale::new("", Unit::Number, &[10.0, 1e6]).unwrap();
        let boundary = |x: f64| 500.0 + 30.0 * x * x;
        let calls = std::cell::Cell::new(0);
        let panel = MapPanel::trace(String::new(), [&x, &y], [None; 2], &|x, y| {
            calls.set(calls.get() + 1);
            assert!((1.0..=100.0).contains(&x) && (10.0..=1e6).contains(&y));
            match y / boundary(x) {
                _ if x < 2.0 => Winner::NoneWillDo,
                ..1.0 => Winner::Clear(0),
                // Far thinner than a step of the scan.
                ..1.05 => Winner::Close(1),
                _ => Winner::Clear(1),
            }
        });
        let at = |x: f64, y: f64| {
            panel
                .verdicts
                .at(x.log10() / 2.0, (y.log10() - 1.0) / 5.0)
                .unwrap()
        };
        for x in (201..10_000).step_by(7).map(|step| f64::from(step) / 100.0) {
            assert_eq!(
                [0.99, 1.01, 1.04, 1.06].map(|factor| at(x, factor * boundary(x))),
                [
                    Winner::Clear(0),
                    Winner::Close(1),
                    Winner::Close(1),
                    Winner::Clear(1)
                ],
                "{x}"
            );
        }
        assert_eq!(at(1.99, 1e3), Winner::NoneWillDo);
        assert!(calls.get() < 6_000, "{calls:?}");
    }

    #[test]
    fn categorical_axes_have_equal_cells() {
        let names = Scale::new("", Unit::Names(vec![String::new(); 5]), &[0.0]).unwrap();
        let panel = MapPanel::trace(String::new(), [&names; 2], [None; 2], &|x, y| {
            assert!(x <= 4.0 && y >= 0.0);
            Winner::Clear((5.0 * x + y) as usize)
        });
        assert_eq!(panel.verdicts.at(0.199, 0.801), Some(Winner::Clear(4)));
        assert_eq!(panel.verdicts.at(0.201, 0.799), Some(Winner::Clear(8)));
    }
}
