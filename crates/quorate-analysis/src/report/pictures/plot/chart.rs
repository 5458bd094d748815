//! A finished chart: its caption, its SVG and PNG forms, and how they reach the disk.

use super::caption::Caption;
use super::error::PlotError;
use super::frame::{BELOW_KEY, Page};
use super::key::{Key, Picture};
use super::scene::{Mark, Scene};
use super::size::{MAX_PIXELS, Size};
use super::{raster, svg, text};
use crate::analysis::numeric::bisect;
use crate::report::files::replace::replace;
use quorate_core::diagnostic::{Diagnostic, Language};
use std::fmt;
use std::panic::RefUnwindSafe;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Where a chart was written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Written {
    /// The SVG file.
    pub svg: PathBuf,
    /// The PNG file.
    pub png: PathBuf,
}

/// A laid-out chart. The same input gives the same bytes.
#[derive(Clone)]
pub struct Chart {
    title: String,
    /// The layout on the default page.
    pub(super) scene: Scene,
    lay_out: Arc<dyn Fn(Page) -> Scene + Send + Sync + RefUnwindSafe>,
    /// What it shows, as CSV.
    data: Option<Arc<str>>,
}

impl fmt::Debug for Chart {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut chart = f.debug_struct("Chart");
        chart.field("title", &self.title).finish_non_exhaustive()
    }
}

impl Chart {
    pub(super) fn new(
        caption: &Caption,
        lay_out: impl Fn(Page) -> Scene + Send + Sync + RefUnwindSafe + 'static,
    ) -> Self {
        Chart {
            title: caption.title.clone(),
            scene: lay_out(Page::DEFAULT),
            lay_out: Arc::new(lay_out),
            data: None,
        }
    }

    /// The same chart with the numbers that it shows, as CSV.
    pub(crate) fn with_data(self, csv: String) -> Self {
        Chart {
            data: Some(csv.into()),
            ..self
        }
    }

    /// The numbers of a figure of a sweep or a study, as CSV.
    #[doc(hidden)]
    pub fn data(&self) -> Option<&str> {
        self.data.as_deref()
    }

    /// The same chart with its axes and its key in this language. The texts in its data stay.
    pub(crate) fn in_language(mut self, language: Language) -> Self {
        if language != self.scene.language {
            self.scene = (self.lay_out)(Page {
                language,
                ..Page::DEFAULT
            });
        }
        self
    }

    /// The same chart with a footnote below its key.
    pub(crate) fn with_note(self, note: &str) -> Self {
        let mut key = Key::default();
        key.add_line(Picture::Note, note);
        let lay_out = move |page: Page| {
            let scene = (self.lay_out)(page);
            let top = scene.height - BELOW_KEY;
            page.finish(scene, &key, top)
        };
        Chart {
            title: self.title,
            scene: lay_out(Page {
                language: self.scene.language,
                ..Page::DEFAULT
            }),
            lay_out: Arc::new(lay_out),
            data: self.data,
        }
    }

    /// Width and height in pixels; the height follows the amount of data.
    pub fn size(&self) -> (u32, u32) {
        (self.scene.width as u32, self.scene.height as u32)
    }

    /// The chart as an SVG document.
    pub fn svg(&self) -> Result<String, PlotError> {
        svg::document(&self.scene, &self.title, Size::DEFAULT)
    }

    /// The chart as an SVG document whose text is legible across a sheet of A4.
    pub(crate) fn svg_for_paper(&self) -> Result<String, PlotError> {
        const WIDTH: f64 = 860.0;
        let size = Size {
            page_width: WIDTH,
            ..Size::DEFAULT
        };
        svg::document(&self.scene_at(size), &self.title, size)
    }

    /// The chart as the bytes of a PNG file.
    pub fn png(&self) -> Result<Vec<u8>, PlotError> {
        png_beside(&self.scene, Size::DEFAULT, "the SVG file")
    }

    /// Writes `stem.svg` and `stem.png` into the existing directory `dir`.
    ///
    /// Both are drawn before the first file is touched, and each appears complete
    /// or not at all; an older file of the same name survives every failure.
    pub fn write(&self, dir: &Path, stem: &str) -> Result<Written, PlotError> {
        Ok(self.write_at(dir, stem, Size::DEFAULT)?.0)
    }

    /// Like [`Self::write`], at a given size. Warns if that could not be met.
    #[doc(hidden)]
    pub fn write_at(
        &self,
        dir: &Path,
        stem: &str,
        size: Size,
    ) -> Result<(Written, Vec<Diagnostic>), PlotError> {
        let scene = self.scene_at(size);
        let mut warnings = Vec::new();
        if size.page_height.is_some_and(|height| scene.height > height) {
            let needed = size.shown(scene.height);
            warnings.push(Diagnostic::warning("figure-taller").value("height", needed));
        }
        if shortened(&scene) > shortened(&self.scene) {
            warnings.push(Diagnostic::warning("figure-labels-shortened"));
        }
        let mut png_size = size;
        let max_scale = (MAX_PIXELS / (scene.width * scene.height)).sqrt().max(1.0);
        if size.scale > max_scale {
            (png_size.scale, png_size.dpi) = (max_scale, size.dpi * max_scale / size.scale);
            warnings.push(Diagnostic::warning("figure-coarser").value("dpi", png_size.dpi.round()));
        }
        let svg = svg::document(&scene, &self.title, size)?;
        let png = png_beside(&scene, png_size, &format!("{stem}.svg"))?;
        let written = Written {
            svg: dir.join(format!("{stem}.svg")),
            png: dir.join(format!("{stem}.png")),
        };
        write_file(&written.svg, svg.as_bytes())?;
        write_file(&written.png, &png)?;
        let named = warnings.into_iter().map(|note| note.value("figure", stem));
        Ok((written, named.collect()))
    }

    /// The layout of this size; it is taller than asked if the data need more room.
    pub(super) fn scene_at(&self, size: Size) -> Scene {
        let (width, language) = (size.page_width, self.scene.language);
        let stretched = |stretch| {
            (self.lay_out)(Page {
                width,
                stretch,
                language,
                has_subtitle: size.has_subtitle,
            })
        };
        let Some(height) = size.page_height else {
            return if width == self.scene.width && size.has_subtitle {
                self.scene.clone()
            } else {
                stretched(1.0)
            };
        };
        // Bisect for the largest stretch at which the chart still fits.
        let (largest, _) = bisect((0.0, 16.0), 12, |factor| stretched(factor).height <= height);
        let mut scene = stretched(largest);
        scene.height = scene.height.max(height);
        scene
    }
}

/// The number of labels that were cut short.
fn shortened(scene: &Scene) -> usize {
    let is_cut = |mark: &&Mark| matches!(mark, Mark::Text(label) if label.text.contains('…'));
    scene.marks.iter().filter(is_cut).count()
}

/// Where letters are missing, a note under the picture names the file that has them.
fn png_beside(scene: &Scene, size: Size, svg: &str) -> Result<Vec<u8>, PlotError> {
    let is_incomplete =
        |mark: &Mark| matches!(mark, Mark::Text(label) if text::has_missing_glyph(label));
    if !scene.marks.iter().any(is_incomplete) {
        return raster::png(scene, size);
    }
    let mut note = Key::default();
    // In English, because a Korean note would be boxes too.
    let text = format!("Boxes are letters that no installed font has: {svg} shows them.");
    note.add_line(Picture::Note, text);
    let mut noted = scene.clone();
    noted.height = note.draw(&mut noted, scene.height);
    raster::png(&noted, size)
}

fn write_file(path: &Path, bytes: &[u8]) -> Result<(), PlotError> {
    replace(path, bytes).map_err(|source| {
        let path = path.to_owned();
        PlotError::Io { path, source }
    })
}

#[cfg(test)]
mod tests {
    use super::super::scene::Label;
    use super::*;
    use std::fs;

    fn chart() -> Chart {
        let mut scene = Scene::new(600.0, 20.0);
        scene.disc((15.0, 10.0), 5.0, super::super::palette::INK);
        Chart::new(&Caption::new("t", "e", None, 0), move |_| scene.clone())
    }

    fn fresh_directory(name: &str) -> PathBuf {
        let dir = std::env::temp_dir().join(format!("quorate-{name}-{}", std::process::id()));
        fs::create_dir_all(&dir).unwrap();
        dir
    }

    #[test]
    fn captions_name_the_engine_the_runs_and_the_seed() {
        let runs = super::super::Runs {
            count: 1_000_000,
            years: Some(10.0),
            is_per_point: true,
        };
        let simulated = Caption::of_runs("t", "simulate", Some(7), runs, Language::English);
        assert_eq!(
            simulated.subtitle,
            "1,000,000 simulation runs of 10 years per point · seed 7"
        );
        assert_eq!(
            Caption::new("t", "markov", None, 0).subtitle,
            "engine markov"
        );
    }

    #[test]
    fn writing_leaves_two_files_and_nothing_else() {
        let dir = fresh_directory("chart-write");
        let written = chart().write(&dir, "one").unwrap();
        assert_eq!(fs::read(&written.png).unwrap(), chart().png().unwrap());
        assert_eq!(
            fs::read_to_string(&written.svg).unwrap(),
            chart().svg().unwrap()
        );
        assert_eq!(fs::read_dir(&dir).unwrap().count(), 2);
        fs::remove_dir_all(dir).unwrap();
    }

    #[test]
    fn a_png_with_missing_glyphs_refers_to_the_svg() {
        let mut lacking = chart();
        lacking.scene.text(Label::new("서버\u{efff0}", 2.0, 12.0));
        let height = |png: &[u8]| u32::from_be_bytes(png[20..24].try_into().unwrap());
        let (whole, noted) = (chart().png().unwrap(), lacking.png().unwrap());
        assert_eq!(height(&whole) + 24, height(&noted));
        assert!(lacking.svg().unwrap().contains("서버"));
    }

    #[test]
    fn failing_to_write_names_the_path_and_leaves_nothing() {
        let dir = fresh_directory("chart-fail");
        // A directory in the place of the file makes the rename fail.
        fs::create_dir_all(dir.join("one.svg/full")).unwrap();
        let error = chart().write(&dir, "one").unwrap_err();
        assert!(error.to_string().contains("one.svg"), "{error}");
        assert_eq!(fs::read_dir(&dir).unwrap().count(), 1);
        fs::remove_dir_all(&dir).unwrap();
        let error = chart().write(&dir, "one").unwrap_err();
        assert!(error.to_string().contains("one.svg"), "{error}");
    }
}
