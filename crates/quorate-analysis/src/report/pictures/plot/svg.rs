//! Writes a scene as SVG, through the back end of plotters.

use super::error::PlotError;
use super::font::{self, Weight};
use super::palette::{Colour, PAPER};
use super::scene::{Anchor, BAND_OPACITY, Label, Mark, Point, Scene};
use super::size::Size;
use crate::report::escape;
use plotters::backend::SVGBackend;
use plotters::coord::Shift;
use plotters::drawing::{DrawingArea, DrawingAreaErrorKind, IntoDrawingArea};
use plotters::element::{Circle, PathElement, Polygon, Rectangle, Text};
use plotters::style::text_anchor::{HPos, Pos, VPos};
use plotters::style::{Color, FontDesc, FontFamily, FontStyle, RGBColor, ShapeStyle, TextStyle};

/// SVG user units per scene pixel: plotters draws at integer coordinates only.
const UNITS_PER_PX: f64 = 4.0;

type Area<'a> = DrawingArea<SVGBackend<'a>, Shift>;
type Drawn = Result<(), DrawingAreaErrorKind<std::io::Error>>;

/// The scene as an SVG document, labelled with `title` for screen readers.
pub(super) fn document(scene: &Scene, title: &str, shown: Size) -> Result<String, PlotError> {
    let size = (length(scene.width), length(scene.height));
    let mut text = String::new();
    let area = SVGBackend::with_string(&mut text, size).into_drawing_area();
    paint(scene, &area).map_err(|error| PlotError::Drawing(error.to_string()))?;
    drop(area);
    // The view box keeps the fine units; the document is shown at the chosen size.
    let drawn = format!("width=\"{}\" height=\"{}\"", size.0, size.1);
    let shown = format!(
        "width=\"{}\" height=\"{}\" role=\"img\" aria-label=\"{}\"",
        shown.shown(scene.width),
        shown.shown(scene.height),
        escape::svg(title)
    );
    Ok(with_lines_joined(&text).replacen(&drawn, &shown, 1))
}

/// Joins consecutive lines of one style into a path: hatching and dashes have thousands of them.
fn with_lines_joined(document: &str) -> String {
    let (mut joined, mut last_style) = (String::new(), None);
    for element in document.lines() {
        let line = element
            .strip_prefix("<polyline")
            .and_then(|rest| rest.split_once("points=\""));
        match line {
            Some((style, points)) if last_style == Some(style) => {
                joined.truncate(joined.len() - "\"/>\n".len());
                joined.extend(["M", points]);
            }
            Some((style, points)) => joined.extend(["<path", style, "d=\"M", points]),
            None => joined.push_str(element),
        }
        joined.push('\n');
        last_style = line.map(|(style, _)| style);
    }
    joined
}

fn paint(scene: &Scene, area: &Area<'_>) -> Drawn {
    area.fill(&rgb(PAPER))?;
    for mark in &scene.marks {
        paint_mark(mark, area)?;
    }
    area.present()
}

fn paint_mark(mark: &Mark, area: &Area<'_>) -> Drawn {
    let all = |points: &[Point]| points.iter().copied().map(at).collect::<Vec<_>>();
    match mark {
        Mark::Rectangle(from, to, colour) => {
            area.draw(&Rectangle::new([at(*from), at(*to)], rgb(*colour).filled()))
        }
        Mark::Polygon(corners, colour) => {
            area.draw(&Polygon::new(all(corners), rgb(*colour).filled()))
        }
        Mark::Translucent(corners, colour) => {
            let style = rgb(*colour).mix(BAND_OPACITY).filled();
            area.draw(&Polygon::new(all(corners), style))
        }
        Mark::Disc(centre, radius, colour) => {
            let style = rgb(*colour).filled();
            area.draw(&Circle::new(at(*centre), length(*radius), style))
        }
        Mark::Path(points, width, colour) => {
            let style = ShapeStyle::from(&rgb(*colour)).stroke_width(length(*width));
            area.draw(&PathElement::new(all(points), style))
        }
        Mark::Text(label) => paint_text(label, area),
    }
}

fn paint_text(label: &Label, area: &Area<'_>) -> Drawn {
    /// plotters divides font sizes by this factor.
    const SIZE: f64 = 1.24;
    /// plotters places the baseline this many ems below the given position.
    const TOP_TO_BASELINE: f64 = 0.76;
    let horizontal = match label.anchor {
        Anchor::Start => HPos::Left,
        Anchor::Middle => HPos::Center,
        Anchor::End => HPos::Right,
    };
    let weight = match label.weight {
        Weight::Bold => FontStyle::Bold,
        Weight::Regular => FontStyle::Normal,
    };
    let size = label.px * UNITS_PER_PX * SIZE;
    let colour = rgb(label.colour);
    let style = TextStyle::from(FontDesc::new(FontFamily::Name(font::FAMILY), size, weight))
        .color(&colour)
        .pos(Pos::new(horizontal, VPos::Top));
    let position = at((label.x, label.baseline - label.px * TOP_TO_BASELINE));
    area.draw(&Text::new(label.text.as_str(), position, style))
}

fn length(px: f64) -> u32 {
    (px * UNITS_PER_PX).round() as u32
}

fn at((x, y): Point) -> (i32, i32) {
    let units = |px: f64| (px * UNITS_PER_PX).round() as i32;
    (units(x), units(y))
}

fn rgb(Colour(r, g, b): Colour) -> RGBColor {
    RGBColor(r, g, b)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_dashes_of_a_line_are_one_element() {
        let mut scene = Scene::new(10.0, 6.0);
        scene.dashed(&[(0.0, 1.0), (3.0, 1.0)], &[1.0, 1.0], 1.0, PAPER);
        let text = document(&scene, "", Size::DEFAULT).unwrap();
        assert!(text.contains(" d=\"M0,4 4,4 M8,4 12,4 \"/>"), "{text}");
    }

    #[test]
    fn svg_is_shown_at_scene_size_and_names_its_title_safely() {
        let text = document(&Scene::new(10.0, 6.0), "a < \"b\"", Size::DEFAULT).unwrap();
        assert!(text.starts_with(
            "<svg width=\"10\" height=\"6\" role=\"img\" aria-label=\"a &lt; &quot;b&quot;\" viewBox=\"0 0 40 24\""
        ));
        assert!(text.trim_end().ends_with("</svg>"));
    }
}
