//! Rasterises a scene and encodes it as PNG, with tiny-skia.

use super::error::PlotError;
use super::palette::{Colour, PAPER};
use super::scene::{BAND_OPACITY, Mark, Point, Scene};
use super::size::Size;
use super::text;
use tiny_skia::{
    Color, FillRule, LineCap, Paint, Path, PathBuilder, Pixmap, Rect, Stroke, Transform,
};

/// The scene as the bytes of a PNG file that states its resolution.
pub(super) fn png(scene: &Scene, size: Size) -> Result<Vec<u8>, PlotError> {
    /// The signature and the header chunk, which must come first.
    const HEADER: usize = 33;
    let encoded = pixels(scene, size.scale)?.encode_png();
    let mut file = encoded.map_err(|error| PlotError::Drawing(error.to_string()))?;
    file.splice(HEADER..HEADER, resolution_chunk(size.dpi));
    Ok(file)
}

/// A `pHYs` chunk, which tiny-skia does not write.
fn resolution_chunk(dpi: f64) -> Vec<u8> {
    const METRE: u8 = 1;
    let per_metre = ((dpi / 0.0254).round() as u32).to_be_bytes();
    let body = [&b"pHYs"[..], &per_metre, &per_metre, &[METRE]].concat();
    // The CRC-32 that ends every PNG chunk, computed bit by bit.
    let crc = !body.iter().fold(u32::MAX, |crc, byte| {
        let bit = |crc: u32, _| (crc >> 1) ^ (0xedb8_8320 * (crc & 1));
        (0..8).fold(crc ^ u32::from(*byte), bit)
    });
    [&9_u32.to_be_bytes()[..], &body, &crc.to_be_bytes()].concat()
}

fn pixels(scene: &Scene, scale: f64) -> Result<Pixmap, PlotError> {
    let [width, height] = [scene.width, scene.height].map(|side| (side * scale).round() as u32);
    let mut canvas = Pixmap::new(width, height)
        .ok_or_else(|| PlotError::Drawing(format!("invalid size {width} x {height}")))?;
    canvas.fill(opaque(PAPER));
    for mark in &scene.marks {
        let (colour, shape) = filled_shape(mark, scale);
        // A mark without area has no shape.
        let Some(shape) = shape else { continue };
        let mut paint = Paint::default();
        paint.set_color(colour);
        canvas.fill_path(
            &shape,
            &paint,
            FillRule::Winding,
            Transform::identity(),
            None,
        );
    }
    Ok(canvas)
}

/// The colour of a mark, and its outline in pixels of the picture.
fn filled_shape(mark: &Mark, scale: f64) -> (Color, Option<Path>) {
    let at = |(x, y): &Point| (x * scale, y * scale);
    match mark {
        Mark::Rectangle(from, to, colour) => (opaque(*colour), rectangle(at(from), at(to))),
        Mark::Polygon(corners, colour) => (opaque(*colour), polyline(corners.iter().map(at))),
        Mark::Translucent(corners, colour) => {
            let mut colour = opaque(*colour);
            colour.set_alpha(BAND_OPACITY as f32);
            (colour, polyline(corners.iter().map(at)))
        }
        Mark::Disc(centre, radius, colour) => {
            let (x, y) = at(centre);
            let disc = PathBuilder::from_circle(x as f32, y as f32, (radius * scale) as f32);
            (opaque(*colour), disc)
        }
        Mark::Path(points, width, colour) => {
            (opaque(*colour), line(points.iter().map(at), width * scale))
        }
        Mark::Text(label) => {
            let scaled = Transform::from_scale(scale as f32, scale as f32);
            let outline = text::outline(label).and_then(|path| path.transform(scaled));
            (opaque(label.colour), outline)
        }
    }
}

/// A rectangle of whole pixels, at least one: anti-aliased edges leave seams between the cells of
/// a heat map.
fn rectangle(from: Point, to: Point) -> Option<Path> {
    let (left, top) = (from.0.round() as f32, from.1.round() as f32);
    let right = (to.0.round() as f32).max(left + 1.0);
    let bottom = (to.1.round() as f32).max(top + 1.0);
    Rect::from_ltrb(left, top, right, bottom).map(PathBuilder::from_rect)
}

/// The outline of a line. Axes and grid lines run through pixel centres, which keeps them sharp.
fn line(points: impl Iterator<Item = Point>, width: f64) -> Option<Path> {
    let snap = |at: f64| if width <= 1.0 { at.floor() + 0.5 } else { at };
    let stroke = Stroke {
        width: width as f32,
        line_cap: LineCap::Square,
        ..Stroke::default()
    };
    polyline(points.map(|(x, y)| (snap(x), snap(y))))?.stroke(&stroke, 1.0)
}

fn polyline(mut points: impl Iterator<Item = Point>) -> Option<Path> {
    let mut path = PathBuilder::new();
    let (x, y) = points.next()?;
    path.move_to(x as f32, y as f32);
    for (x, y) in points {
        path.line_to(x as f32, y as f32);
    }
    path.finish()
}

fn opaque(Colour(r, g, b): Colour) -> Color {
    Color::from_rgba8(r, g, b, u8::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    const RED: Colour = Colour(255, 0, 0);

    /// The first row of the scene's PNG file, decoded.
    fn first_row(scene: &Scene) -> Vec<Colour> {
        let image = Pixmap::decode_png(&png(scene, Size::DEFAULT).unwrap()).unwrap();
        assert_eq!(image.height(), scene.height as u32);
        let row = image.pixels()[..image.width() as usize].iter();
        row.map(|pixel| Colour(pixel.red(), pixel.green(), pixel.blue()))
            .collect()
    }

    #[test]
    fn pixels_have_the_scene_size_and_the_drawn_colour() {
        let mut scene = Scene::new(4.0, 6.0);
        scene.rectangle((1.0, 0.0), (2.9, 3.9), RED);
        assert_eq!(first_row(&scene), [PAPER, RED, RED, PAPER]);
    }

    #[test]
    fn adjacent_rectangles_leave_no_seam() {
        let mut scene = Scene::new(3.0, 1.0);
        scene.rectangle((0.0, 0.0), (1.5, 1.0), RED);
        scene.rectangle((1.5, 0.0), (3.0, 1.0), RED);
        assert_eq!(first_row(&scene), [RED; 3]);
    }

    #[test]
    fn a_grid_line_covers_one_column() {
        let mut scene = Scene::new(3.0, 4.0);
        scene.path(vec![(1.2, 0.0), (1.2, 4.0)], 1.0, RED);
        assert_eq!(first_row(&scene), [PAPER, RED, PAPER]);
    }

    #[test]
    fn the_png_phys_chunk_matches_reference_bytes() {
        let at_72_dpi = b"\0\0\0\x09pHYs\0\0\x0b\x13\0\0\x0b\x13\x01\0\x9a\x9c\x18";
        assert_eq!(resolution_chunk(72.0), at_72_dpi);
    }

    #[test]
    fn a_blank_page_is_small() {
        let file = png(&Scene::new(1200.0, 700.0), Size::DEFAULT).unwrap();
        assert!(file.len() < 20_000, "{} bytes", file.len());
    }

    #[test]
    fn an_empty_scene_is_an_error() {
        assert!(matches!(
            png(&Scene::new(0.0, 0.0), Size::DEFAULT),
            Err(PlotError::Drawing(_))
        ));
    }
}
