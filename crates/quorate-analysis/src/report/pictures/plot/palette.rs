//! Colours that stay apart for colour-blind readers and in grey print.

/// An opaque sRGB colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Colour(pub(super) u8, pub(super) u8, pub(super) u8);

pub(super) const INK: Colour = Colour(0x1a, 0x1a, 0x1a);
pub(super) const FAINT_INK: Colour = Colour(0x55, 0x55, 0x55);
pub(super) const AXIS: Colour = Colour(0x80, 0x80, 0x80);
pub(super) const GRID: Colour = Colour(0xd9, 0xd9, 0xd9);
pub(super) const FAINT_GRID: Colour = Colour(0xf0, 0xf0, 0xf0);
pub(super) const PAPER: Colour = Colour(0xff, 0xff, 0xff);
/// Fill of everything that is folded into "other".
pub(super) const OTHER: Colour = Colour(0xb3, 0xb3, 0xb3);

/// Okabe and Ito's palette, the pale yellow last because it is weak on white.
pub(super) const OKABE_ITO: [Colour; 8] = [
    Colour(0x00, 0x72, 0xb2),
    Colour(0xd5, 0x5e, 0x00),
    Colour(0x00, 0x9e, 0x73),
    Colour(0xcc, 0x79, 0xa7),
    Colour(0xe6, 0x9f, 0x00),
    Colour(0x56, 0xb4, 0xe9),
    Colour(0x00, 0x00, 0x00),
    Colour(0xf0, 0xe4, 0x42),
];

/// How many fills can be told apart in one stacked bar.
pub(super) const FILLS: usize = OKABE_ITO.len();

/// Fill of the `index`-th segment of a stacked bar.
pub(super) fn fill(index: usize) -> Colour {
    OKABE_ITO[index % FILLS]
}

/// Viridis: its brightness rises evenly, for every kind of colour vision and in grey.
const VIRIDIS: [Colour; 9] = [
    Colour(0x44, 0x01, 0x54),
    Colour(0x47, 0x2d, 0x7b),
    Colour(0x3b, 0x52, 0x8b),
    Colour(0x2c, 0x72, 0x8e),
    Colour(0x21, 0x91, 0x8c),
    Colour(0x28, 0xae, 0x80),
    Colour(0x5e, 0xc9, 0x62),
    Colour(0xad, 0xdc, 0x30),
    Colour(0xfd, 0xe7, 0x25),
];

/// A colour for a share from 0 (dark) to 1 (bright).
pub(super) fn sequential(share: f64) -> Colour {
    blend(&VIRIDIS, share)
}

/// A fill for a rank from 0 (pale) to 1 (dark), so that the order also shows in grey.
pub(super) fn ranked(share: f64) -> Colour {
    const STOPS: [Colour; 6] = [
        Colour(0xfd, 0xf3, 0xc0),
        Colour(0xbf, 0xe3, 0xa0),
        Colour(0x78, 0xc8, 0xb8),
        Colour(0x58, 0xa2, 0xd4),
        Colour(0x6e, 0x74, 0xc0),
        Colour(0x86, 0x48, 0x90),
    ];
    blend(&STOPS, share)
}

fn blend(stops: &[Colour], share: f64) -> Colour {
    let position = share.clamp(0.0, 1.0) * (stops.len() - 1) as f64;
    let below = (position as usize).min(stops.len() - 2);
    let part = position - below as f64;
    let (a, b) = (stops[below], stops[below + 1]);
    let mix = |a: u8, b: u8| (f64::from(a) + part * (f64::from(b) - f64::from(a))).round() as u8;
    Colour(mix(a.0, b.0), mix(a.1, b.1), mix(a.2, b.2))
}

/// A lighter shade, on which a marker of the colour itself stands out.
pub(super) fn tint(Colour(r, g, b): Colour) -> Colour {
    let lighter = |channel: u8| 255 - (u16::from(255 - channel) * 2 / 5) as u8;
    Colour(lighter(r), lighter(g), lighter(b))
}

/// The colour of hatching: visible on `background`, but weaker than an outline.
pub(super) fn stripes_on(background: Colour) -> Colour {
    blend(&[background, ink_on(background)], 0.5)
}

/// Black or white, whichever is readable on `background`.
pub(super) fn ink_on(background: Colour) -> Colour {
    // Relative luminance; at 0.2 both have about the same contrast.
    let linear = |channel: u8| libm::pow(f64::from(channel) / 255.0, 2.2);
    let Colour(r, g, b) = background;
    let luminance = 0.2126 * linear(r) + 0.7152 * linear(g) + 0.0722 * linear(b);
    if luminance > 0.2 { INK } else { PAPER }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_sequential_palette_gets_brighter_all_the_way() {
        let brightness = |Colour(r, g, b): Colour| {
            0.2126 * f64::from(r) + 0.7152 * f64::from(g) + 0.0722 * f64::from(b)
        };
        let steps: Vec<f64> = (0..=64)
            .map(|i| brightness(sequential(f64::from(i) / 64.0)))
            .collect();
        assert!(steps.is_sorted());
        assert_eq!(sequential(-1.0), VIRIDIS[0]);
        assert_eq!(sequential(2.0), VIRIDIS[8]);
    }

    #[test]
    fn text_on_a_fill_contrasts_with_it() {
        assert_eq!(ink_on(PAPER), INK);
        assert_eq!(ink_on(INK), PAPER);
        assert_eq!(ink_on(fill(0)), PAPER);
        assert_eq!(ink_on(fill(7)), INK);
    }
}
