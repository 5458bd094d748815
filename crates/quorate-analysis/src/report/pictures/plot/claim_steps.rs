//! The steps from a claimed availability to the result, as bars on an axis of nines.

use super::caption::Caption;
use super::chart::Chart;
use super::font::{BOLD, REGULAR};
use super::frame::Page;
use super::key::Key;
use super::names;
use super::nines::NinesAxis;
use super::palette::{AXIS, Colour, FAINT_INK, OKABE_ITO, PAPER};
use super::scene::{Label, MARGIN, Scene};

/// Pixels of a step with a name and a cause, and of each further line of the cause.
const PITCH: f64 = 48.0;
const LINE: f64 = 17.0;
const HALF_BAR: f64 = 12.0;
/// The share of the width that names and causes may take.
const TEXT_SHARE: f64 = 0.46;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StepKind {
    Claim,
    Service,
    /// The result that the claim is judged by.
    Result,
    Recommended,
}

#[derive(Clone, Debug)]
pub(crate) struct ClaimStep {
    pub kind: StepKind,
    pub name: String,
    /// May be empty.
    pub cause: String,
    pub unavailability: f64,
    /// The downtime a year in words.
    pub downtime: String,
}

#[derive(Clone, Debug)]
pub(crate) struct ClaimSteps {
    pub caption: Caption,
    pub steps: Vec<ClaimStep>,
}

impl ClaimSteps {
    pub fn chart(self) -> Chart {
        Chart::new(&self.caption.clone(), move |page| self.scene(page))
    }

    fn scene(&self, page: Page) -> Scene {
        let (mut scene, top) = page.begin(&self.caption);
        let steps = || self.steps.iter();
        let widest = (BOLD.widest(steps().map(|step| &step.name)))
            .max(REGULAR.widest(steps().map(|step| &step.cause)));
        let room = (widest + 1.0).min(TEXT_SHARE * page.width);
        let names = Vec::from_iter(steps().map(|step| &step.name));
        let names = names::clip(&mut scene, &names, BOLD, room);
        let causes = Vec::from_iter(steps().map(|step| REGULAR.wrap(&step.cause, room)));
        let height = |lines: &Vec<String>| PITCH + LINE * lines.len().saturating_sub(1) as f64;
        let bottom = top + causes.iter().map(height).sum::<f64>();
        let left = MARGIN + room + 18.0;
        let right = page.right() - BOLD.widest(steps().map(|step| &step.downtime)) - 8.0;
        // Bars start at an availability of 0, so that their lengths are their nines.
        let shares = steps().map(|step| step.unavailability).chain([1.0]);
        let axis = NinesAxis::enclosing(shares, left, right);
        let ticks = axis.ticks(0.0);
        let widest_tick = REGULAR.widest(ticks.iter().map(|tick| &tick.percent));
        for tick in axis.ticks(widest_tick + 8.0) {
            scene.x_tick(tick.percent, tick.at, top, bottom);
        }
        scene.path(vec![(left, bottom), (right, bottom)], 1.0, AXIS);
        let mut y = top;
        for ((step, name), lines) in steps().zip(names).zip(&causes) {
            let middle = y + 0.5 * height(lines);
            let mut baseline = if step.cause.is_empty() {
                middle + 5.0
            } else {
                y + 20.0
            };
            scene.text(Label::new(name, MARGIN, baseline).bold());
            for line in lines {
                baseline += LINE;
                scene.text(Label::new(line, MARGIN, baseline).colour(FAINT_INK));
            }
            let end = axis.x(step.unavailability);
            let fill = step.kind.colour();
            scene.rectangle((left, middle - HALF_BAR), (end, middle + HALF_BAR), fill);
            scene.text_on(
                Label::new(&step.downtime, end + 8.0, middle + 5.0).bold(),
                PAPER,
            );
            y += height(lines);
        }
        let title = text!("figure-claim-axis", page.language);
        scene.text(Label::centred(title, left.midpoint(right), bottom + 44.0));
        page.finish(scene, &Key::default(), bottom + 48.0)
    }
}

impl StepKind {
    fn colour(self) -> Colour {
        let [_, vermilion, green, ..] = OKABE_ITO;
        match self {
            StepKind::Claim => Colour(0xc4, 0xc9, 0xd1),
            StepKind::Service => Colour(0x8a, 0x91, 0x9b),
            StepKind::Result => vermilion,
            StepKind::Recommended => green,
        }
    }
}
