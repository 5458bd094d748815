//! The downtime of each design as one bar on a linear axis of time, stacked by groups of causes.

use super::caption::Caption;
use super::chart::Chart;
use super::font::BOLD;
use super::frame::Page;
use super::key::{Key, Picture};
use super::names;
use super::palette::{AXIS, Colour, OKABE_ITO, PAPER, ink_on};
use super::scene::{Label, MARGIN, Scene};
use super::time_axis::TimeAxis;
use crate::report::cause_groups::{CauseBar, CauseGroup};

const WIDEST_NAME: f64 = 240.0;
/// Pixels from one bar to the next, and the least on a low page.
const PITCH: f64 = 38.0;
const MIN_PITCH: f64 = 24.0;
/// A narrower segment has no letter.
const LETTER_ROOM: f64 = 15.0;

impl CauseGroup {
    fn colour(self) -> Colour {
        let [blue, vermilion, green, purple, orange, sky, _, yellow] = OKABE_ITO;
        match self {
            CauseGroup::Common => Colour(0x6b, 0x72, 0x7c),
            CauseGroup::Infrastructure => green,
            CauseGroup::Maintenance => orange,
            CauseGroup::Gray => sky,
            CauseGroup::Overload => yellow,
            CauseGroup::FailedFailover => purple,
            CauseGroup::Overlapping => vermilion,
            CauseGroup::OneServer => blue,
            CauseGroup::Other => Colour(0xd0, 0xd0, 0xd0),
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct CauseBars {
    pub caption: Caption,
    /// With their names.
    pub groups: Vec<(CauseGroup, String)>,
    pub bars: Vec<CauseBar>,
}

impl CauseBars {
    pub fn chart(self) -> Chart {
        Chart::new(&self.caption.clone(), move |page| self.scene(page))
    }

    fn scene(&self, page: Page) -> Scene {
        let (mut scene, top) = page.begin(&self.caption);
        let designs = Vec::from_iter(self.bars.iter().map(|bar| &bar.design));
        let name_room = BOLD
            .widest(&designs)
            .min(WIDEST_NAME.min(0.27 * page.width));
        let designs = names::clip(&mut scene, &designs, BOLD, name_room + 1.0);
        let ending = |bar: &CauseBar| {
            if bar.is_recommended {
                let mark = text!("figure-recommended", page.language);
                format!("{} · {mark}", bar.total)
            } else {
                bar.total.clone()
            }
        };
        let left = MARGIN + name_room + 14.0;
        let sum = |bar: &CauseBar| bar.seconds.iter().sum::<f64>();
        let longest = self.bars.iter().map(sum).fold(0.0, f64::max);
        // The axis is as long as leaves room for the text at the end of every bar.
        let length = |bar: &CauseBar| {
            (page.right() - left - BOLD.width(&ending(bar)) - 8.0) * longest / sum(bar)
        };
        let length = (self.bars.iter().map(length)).fold(page.right() - left - 30.0, f64::min);
        let axis = TimeAxis::fitting(std::iter::once(longest), left, left + length);
        let pitch = page.flexible(PITCH, MIN_PITCH);
        let bottom = top + pitch * self.bars.len() as f64;
        for tick in axis.ticks(page.language) {
            scene.x_tick(tick.label, tick.x, top, bottom);
        }
        scene.path(vec![(left, bottom), (axis.right(), bottom)], 1.0, AXIS);
        for (row, (bar, name)) in self.bars.iter().zip(designs).enumerate() {
            let middle = top + pitch * (row as f64 + 0.5);
            let end = self.draw_segments(&mut scene, &axis, bar, middle, 0.36 * pitch);
            let marked = |label: Label| {
                if bar.is_recommended {
                    label.bold()
                } else {
                    label
                }
            };
            scene.text(marked(Label::right_aligned(
                name,
                left - 14.0,
                middle + 5.0,
            )));
            scene.text_on(
                marked(Label::new(ending(bar), end + 8.0, middle + 5.0)),
                PAPER,
            );
        }
        let mut key = Key::default();
        for (letter, (group, name)) in ('A'..).zip(&self.groups) {
            key.add(Picture::Lettered(letter, group.colour()), name);
        }
        page.finish(scene, &key, bottom + 36.0)
    }

    /// Returns the right end of the bar.
    fn draw_segments(
        &self,
        scene: &mut Scene,
        axis: &TimeAxis,
        bar: &CauseBar,
        middle: f64,
        half_height: f64,
    ) -> f64 {
        let mut sum_s = 0.0;
        for ((letter, (group, _)), seconds) in ('A'..).zip(&self.groups).zip(&bar.seconds) {
            let (from, to) = (axis.x(sum_s), axis.x(sum_s + seconds));
            sum_s += seconds;
            if to > from {
                let (upper, lower) = (middle - half_height, middle + half_height);
                scene.rectangle((from, upper), (to, lower), group.colour());
            }
            if to - from >= LETTER_ROOM {
                let label = Label::centred(letter, from.midpoint(to), middle + 5.0);
                scene.text(label.colour(ink_on(group.colour())));
            }
        }
        axis.x(sum_s)
    }
}
