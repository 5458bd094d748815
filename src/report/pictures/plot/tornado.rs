//! What matters most: a bar for each path, from its value with the least result to that with the most.

use super::caption::Caption;
use super::chart::Chart;
use super::font;
use super::frame::{self, BODY_TOP, MARGIN, WIDTH};
use super::key::{Key, Picture};
use super::palette::INK;
use super::scale::Scale;
use super::scene::{Anchor, Label, Scene, TEXT_PX};
use super::style::Style;

const ROW: f64 = 48.0;
/// Room for the name of a path, and for a value at each end of its bar.
const NAME: f64 = 280.0;
const VALUE: f64 = 180.0;

/// A path, and the mean result at two of its values, the lesser first.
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
        let (better, worse) = (Style::of(0).colour, Style::of(1).colour);
        let mut key = Key::default();
        key.add(
            Picture::Swatch(worse),
            "mean of the designs with its worst value",
        );
        key.add(Picture::Swatch(better), "with its best value");
        key.add(Picture::Dashed(INK), "mean of all designs");
        let colours = if self.more_is_better {
            [worse, better]
        } else {
            [better, worse]
        };
        let bottom = BODY_TOP + ROW * self.swings.len() as f64;
        let mut scene = Scene::new(WIDTH, bottom + 64.0 + key.height() + MARGIN);
        frame::heading(&mut scene, &self.caption);
        let across = (MARGIN + NAME + VALUE - 20.0, WIDTH - MARGIN - VALUE + 20.0);
        self.scale.draw_across(&mut scene, across, bottom, bottom);
        let middle = self.scale.place(self.middle, across);
        for (row, swing) in self.swings.iter().enumerate() {
            let y = BODY_TOP + ROW * (row as f64 + 0.5);
            scene.text(
                Label::new(
                    font::clip(&swing.path, TEXT_PX, true, NAME),
                    MARGIN,
                    y + 5.0,
                )
                .bold(),
            );
            let sides = [(Anchor::End, -8.0), (Anchor::Start, 8.0)];
            for (((mean, value), colour), (anchor, gap)) in
                swing.ends.iter().zip(colours).zip(sides)
            {
                let x = self.scale.place(*mean, across);
                scene.rectangle((x.min(middle), y - 14.0), (x.max(middle), y + 14.0), colour);
                scene.text(
                    Label::new(font::clip(value, TEXT_PX, false, VALUE), x + gap, y + 5.0)
                        .anchor(anchor),
                );
            }
        }
        scene.dashed_vertical(middle, BODY_TOP, bottom, INK);
        let title = Label::new(
            self.scale.title(across.1 - across.0),
            (across.0 + across.1) / 2.0,
            bottom + 48.0,
        );
        scene.text(title.anchor(Anchor::Middle).bold());
        key.draw(&mut scene, bottom + 64.0);
        Chart::new(&self.caption, scene)
    }
}
