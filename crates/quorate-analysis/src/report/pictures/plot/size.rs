//! The size and resolution of figure files, and how they map to a page and a scale.

use super::frame::Page;
use super::scene::TEXT_PX;
use quorate_core::diagnostic::Diagnostic;

const MM_PER_INCH: f64 = 25.4;
const POINTS_PER_INCH: f64 = 72.0;
/// The resolution of CSS pixels.
const SCREEN_DPI: f64 = 96.0;
const PRINT_DPI: f64 = 300.0;
/// The size of the smallest text in print: what is aimed at, and what journals still accept.
const TEXT_POINTS: f64 = 7.0;
const MIN_TEXT_POINTS: f64 = 6.0;
/// The longest side that can be asked for, in pixels.
const LONGEST_SIDE: f64 = 10_000.0;
/// Drawing and encoding a PNG takes 8 bytes for each pixel.
pub(super) const MAX_PIXELS: f64 = 50e6;

/// A width or a height.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Length {
    Pixels(f64),
    Inches(f64),
}

impl Length {
    /// Reads `1600`, `1600px`, `85mm`, `8.5cm`, `7in` or `240pt`.
    pub fn parse(text: &str) -> Option<Length> {
        let digits = text.trim().trim_end_matches(char::is_alphabetic);
        let number: f64 = digits.trim().parse().ok()?;
        let length = match &text.trim()[digits.len()..] {
            "" | "px" if number.fract() == 0.0 => Length::Pixels(number),
            "mm" => Length::Inches(number / MM_PER_INCH),
            "cm" => Length::Inches(10.0 * number / MM_PER_INCH),
            "in" => Length::Inches(number),
            "pt" => Length::Inches(number / POINTS_PER_INCH),
            _ => return None,
        };
        (number > 0.0 && number.is_finite()).then_some(length)
    }

    fn pixels(self, dpi: f64) -> f64 {
        match self {
            Length::Pixels(pixels) => pixels,
            Length::Inches(inches) => (inches * dpi).round(),
        }
    }
}

/// How large figures are written.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Size {
    /// The width of the layout, in its own pixels.
    pub(super) page_width: f64,
    /// The height of the layout, unless it follows the data.
    pub(super) page_height: Option<f64>,
    /// Pixels of the PNG for each pixel of the layout.
    pub(super) scale: f64,
    pub(super) dpi: f64,
    /// Whether the size is one on paper, so that the SVG states it in millimetres.
    pub(super) is_physical: bool,
    pub(super) has_subtitle: bool,
}

impl Size {
    pub const DEFAULT: Size = Size {
        page_width: Page::DEFAULT.width,
        page_height: None,
        scale: 1.0,
        dpi: SCREEN_DPI,
        is_physical: false,
        has_subtitle: true,
    };

    /// Refuses a size at which text would not be legible, or that would take too much memory.
    pub fn new(
        width: Option<Length>,
        height: Option<Length>,
        dpi: Option<f64>,
    ) -> Result<Size, Diagnostic> {
        let on_paper = |length| matches!(length, Some(Length::Inches(_)));
        let is_physical = dpi.is_some() || on_paper(width) || on_paper(height);
        let dpi = dpi.unwrap_or(if is_physical { PRINT_DPI } else { SCREEN_DPI });
        let default = Length::Inches(Page::DEFAULT.width / SCREEN_DPI);
        let pixels = width.unwrap_or(default).pixels(dpi);
        let height = height.map(|height| height.pixels(dpi));
        let is_too_long = pixels.max(height.unwrap_or(0.0)) > LONGEST_SIDE;
        if is_too_long || pixels * height.unwrap_or(0.0) > MAX_PIXELS {
            return Err(Diagnostic::error("figure-too-large")
                .value("side", LONGEST_SIDE)
                .value("pixels", MAX_PIXELS));
        }
        let points = pixels / dpi * POINTS_PER_INCH;
        let min_points = Page::NARROWEST * MIN_TEXT_POINTS / TEXT_PX;
        if points < min_points {
            let min_mm = (min_points / POINTS_PER_INCH * MM_PER_INCH).ceil();
            if is_physical {
                return Err(Diagnostic::error("figure-too-narrow")
                    .value("mm", (points / POINTS_PER_INCH * MM_PER_INCH).floor())
                    .value("dpi", dpi)
                    .value("points", MIN_TEXT_POINTS)
                    .value("least_mm", min_mm));
            }
        }
        if pixels < Page::NARROWEST {
            return Err(Diagnostic::error("figure-too-few-pixels")
                .value("pixels", pixels)
                .value("least", Page::NARROWEST));
        }
        let page_width = (points * TEXT_PX / TEXT_POINTS)
            .min(pixels)
            .clamp(Page::NARROWEST, Page::DEFAULT.width)
            .round();
        let scale = pixels / page_width;
        Ok(Size {
            page_width,
            page_height: height.map(|height| height / scale),
            scale,
            dpi,
            is_physical,
            has_subtitle: true,
        })
    }

    /// The same size, with or without the line below the title.
    #[must_use]
    pub fn with_subtitle(self, has_subtitle: bool) -> Size {
        Size {
            has_subtitle,
            ..self
        }
    }

    /// A length of the layout as an attribute of an SVG.
    pub(super) fn shown(self, length: f64) -> String {
        let pixels = (length * self.scale).round();
        if self.is_physical {
            format!(
                "{}mm",
                (pixels / self.dpi * MM_PER_INCH * 10.0).round() / 10.0
            )
        } else {
            pixels.to_string()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn size(width: &str, dpi: Option<f64>) -> Result<Size, String> {
        Size::new(Length::parse(width), None, dpi).map_err(|refusal| refusal.code)
    }

    #[test]
    fn a_journal_column_has_a_narrow_layout_with_legible_text() {
        let column = size("85mm", None).unwrap();
        assert_eq!((column.page_width, column.dpi), (Page::NARROWEST, 300.0));
        assert_eq!(column.shown(column.page_width), "85mm");
        assert!(TEXT_PX * column.scale / column.dpi * POINTS_PER_INCH > 6.4);
        assert_eq!(size("1004", Some(300.0)), Ok(column));
        assert_eq!(size("7in", None).unwrap().page_width, 1008.0);
    }

    #[test]
    fn a_pixel_width_narrows_the_layout_or_scales_it_up() {
        assert_eq!(Size::new(None, None, None), Ok(Size::DEFAULT));
        let layout = |size: Size| (size.page_width, size.scale);
        assert_eq!(size("800px", None).map(layout), Ok((800.0, 1.0)));
        assert_eq!(size("2400", None).map(layout), Ok((1200.0, 2.0)));
        assert_eq!(size("", Some(192.0)).map(layout), Ok((1200.0, 2.0)));
    }

    #[test]
    fn illegible_huge_or_malformed_sizes_are_rejected() {
        for (width, dpi, code) in [
            ("60mm", None, "figure-too-narrow"),
            ("1200", Some(600.0), "figure-too-narrow"),
            ("200", None, "figure-too-few-pixels"),
            ("85mm", Some(72.0), "figure-too-few-pixels"),
            ("1e9", None, "figure-too-large"),
            ("40in", None, "figure-too-large"),
        ] {
            assert_eq!(size(width, dpi), Err(code.to_owned()), "{width}");
        }
        for text in [
            "", "0", "-5mm", "inf", "NaN", "12.5", "3 feet", "mm", "5밀리",
        ] {
            assert_eq!(Length::parse(text), None, "{text}");
        }
    }
}
