//! Sensitivity: a bar for each setting, from its value with the lowest result to that with the highest.

use super::caption::Caption;
use super::chart::Chart;
use super::font::{BOLD, REGULAR};
use super::frame::Page;
use super::key::{Key, Picture};
use super::names;
use super::palette::INK;
use super::scale::Scale;
use super::scene::{Anchor, Label, MARGIN, Scene};
use super::style::Style;

const ROW: f64 = 48.0;
/// Room for the name of a setting, and for a value at each end of its bar.
const NAME: f64 = 280.0;
const VALUE: f64 = 160.0;

/// A setting, and the mean result at two of its values, the lesser first.
#[derive(Clone, Debug, PartialEq)]
pub struct Swing {
    pub path: String,
    pub ends: [(f64, String); 2],
}

/// Input of the chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Tornado {
    pub caption: Caption,
    pub scale: Scale,
    /// The mean of all designs.
    pub middle: f64,
    pub more_is_better: bool,
    /// The widest first.
    pub swings: Vec<Swing>,
}

impl Tornado {
    /// Lays the chart out.
    pub fn chart(&self) -> Chart {
        let data = self.clone();
        Chart::new(&self.caption, move |page| data.scene(page))
    }

    fn scene(&self, page: Page) -> Scene {
        let (mut scene, top) = page.begin(&self.caption);
        let (better, worse) = (Style::of(0).colour, Style::of(1).colour);
        let (mut key, language) = (Key::default(), page.language);
        key.add(
            Picture::Hatched(worse),
            text!("figure-worst-value", language),
        );
        let label = text!("figure-best-value", language);
        key.add(Picture::Swatch(better), label);
        key.add(Picture::Dashed(INK), text!("figure-overall-mean", language));
        // On a narrow page a name stands above its bar.
        let (above, beside, name_room) = if page.is_narrow() {
            (20.0, 0.0, page.room())
        } else {
            (0.0, NAME + 12.0, NAME)
        };
        let pitch = above + page.flexible(ROW, 26.0);
        let half = (0.3 * (pitch - above)).clamp(9.0, 20.0);
        let bottom = top + pitch * self.swings.len() as f64;
        let values = self.swings.iter().flat_map(|swing| &swing.ends);
        let widest = REGULAR.widest(values.map(|(_, value)| value));
        let value_room = widest.min(VALUE).min(0.25 * page.width) + 1.0;
        let across = (MARGIN + beside + value_room, page.right() - value_room);
        self.scale.draw_across(&mut scene, across, bottom, bottom);
        let middle = self.scale.place(self.middle, across);
        let paths = Vec::from_iter(self.swings.iter().map(|swing| &*swing.path));
        let paths = names::clip(&mut scene, &paths, BOLD, name_room);
        for (row, swing) in self.swings.iter().enumerate() {
            let (from, to) = (
                top + pitch * row as f64 + above,
                top + pitch * (row + 1) as f64,
            );
            let y = (from + to) / 2.0;
            let baseline = if page.is_narrow() {
                from - 3.0
            } else {
                y + 5.0
            };
            scene.text(Label::new(&paths[row], MARGIN, baseline).bold());
            let sides = [
                (Anchor::End, -8.0, self.more_is_better),
                (Anchor::Start, 8.0, !self.more_is_better),
            ];
            let values = names::clip(
                &mut scene,
                &[&swing.ends[0].1, &swing.ends[1].1],
                REGULAR,
                value_room,
            );
            for (((mean, _), value), (anchor, gap, is_worst)) in
                swing.ends.iter().zip(values).zip(sides)
            {
                let x = self.scale.place(*mean, across);
                let (left, right) = (x.min(middle), x.max(middle));
                if is_worst {
                    scene.hatched((left, y - half), (right, y + half), worse);
                } else {
                    scene.rectangle((left, y - half), (right, y + half), better);
                }
                let end = if gap < 0.0 { left } else { right };
                scene.text(Label::new(value, end + gap, y + 5.0).anchor(anchor));
            }
            scene.dashed_vertical(middle, from + 2.0, to - 2.0, INK);
        }
        let room = page.room() - beside;
        let title = self.scale.title(room, language);
        scene.x_title(title, (across.0 + across.1) / 2.0, bottom + 48.0);
        page.finish(scene, &key, bottom + 62.0)
    }
}
