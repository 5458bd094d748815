//! What all charts share: the page, its margins, the heading and the key.

use super::caption::Caption;
use super::font::{BOLD, REGULAR};
use super::key::Key;
use super::names;
use super::palette::FAINT_INK;
use super::scene::{Label, MARGIN, Scene, TEXT_PX};
use quorate_core::diagnostic::Language;

/// Free pixels at the foot of a chart.
pub(super) const BELOW_KEY: f64 = 16.0;

/// The room in which a chart is laid out. Text has the same size on every page.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Page {
    /// In pixels, from [`Page::NARROWEST`] to that of [`Page::DEFAULT`].
    pub(super) width: f64,
    /// The factor by which data areas are taller than usual.
    pub(super) stretch: f64,
    pub(super) language: Language,
    pub(super) has_subtitle: bool,
}

impl Page {
    pub(super) const DEFAULT: Page = Page {
        width: 1200.0,
        stretch: 1.0,
        language: Language::English,
        has_subtitle: true,
    };
    /// The least width for which every chart has a layout.
    pub(super) const NARROWEST: f64 = 520.0;

    /// Whether there is no room for anything beside the data.
    pub(super) fn is_narrow(self) -> bool {
        self.width < 900.0
    }

    /// The right margin.
    pub(super) fn right(self) -> f64 {
        self.width - MARGIN
    }

    /// The width between the margins.
    pub(super) fn room(self) -> f64 {
        self.width - 2.0 * MARGIN
    }

    /// The height of a data area that is `usual` pixels tall on the default page.
    pub(super) fn flexible(self, usual: f64, min: f64) -> f64 {
        let narrowed = (self.width / Page::DEFAULT.width).sqrt();
        (usual * narrowed * self.stretch).max(min)
    }

    /// A scene with title and subtitle, and the first free position below them.
    pub(super) fn begin(self, caption: &Caption) -> (Scene, f64) {
        let (title_px, subtitle_px) = if self.is_narrow() {
            (17.0, TEXT_PX)
        } else {
            (22.0, 15.0)
        };
        let mut scene = Scene::new(self.width, 0.0);
        scene.language = self.language;
        let mut y = 12.0;
        for line in BOLD.sized(title_px).wrap(&caption.title, self.room()) {
            y += title_px + 6.0;
            scene.text(Label::new(line, MARGIN, y).px(title_px).bold());
        }
        y += 4.0;
        let subtitle = if self.has_subtitle {
            &caption.subtitle
        } else {
            ""
        };
        for line in REGULAR.sized(subtitle_px).wrap(subtitle, self.room()) {
            y += subtitle_px + 5.0;
            scene.text(
                Label::new(line, MARGIN, y)
                    .px(subtitle_px)
                    .colour(FAINT_INK),
            );
        }
        (scene, y + 22.0)
    }

    /// Draws the key from `top` on, and ends the scene below it.
    pub(super) fn finish(self, mut scene: Scene, key: &Key, top: f64) -> Scene {
        let bottom = key.draw(&mut scene, top);
        scene.height = (names::footnotes(&mut scene).draw(&mut scene, bottom) + BELOW_KEY).ceil();
        scene
    }
}
