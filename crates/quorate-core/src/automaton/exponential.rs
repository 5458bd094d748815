//! A table-based `exp` for sampling, for the same reasons as [`logarithm`](super::logarithm). It
//! takes a third of the time of the portable one in [`special`](super::special).

use std::f64::consts::LN_2;

const BITS: u32 = 7;
const SIZE: usize = 1 << BITS;
/// `ln 2` in two parts, the first with so few bits that its multiples are exact.
const LN_2_HIGH: f64 = f64::from_bits(0x3fe6_2e42_fee0_0000);
const LN_2_LOW: f64 = f64::from_bits(0x3dea_39ef_3579_3c76);
/// Adding this rounds to an integer, which lands in the low bits of the mantissa.
const ROUND: f64 = (3u64 << 51) as f64;

/// `2^(i / SIZE)`, by the series with its smallest terms first.
static TABLE: [f64; SIZE] = {
    let mut table = [1.0; SIZE];
    let mut i = 0;
    while i < SIZE {
        let mut n = 20;
        while n > 0 {
            table[i] = 1.0 + table[i] * (i as f64 / SIZE as f64 * LN_2) / n as f64;
            n -= 1;
        }
        i += 1;
    }
    table
};

/// `e^x`, to within three units in the last place.
#[inline(always)]
pub fn exp(x: f64) -> f64 {
    if !(-700.0..700.0).contains(&x) {
        return super::special::exp(x);
    }
    let rounded = x * (SIZE as f64 / LN_2) + ROUND;
    let (k, bits) = ((rounded - ROUND) / SIZE as f64, rounded.to_bits());
    // |r| < 2^-8, so the series may end with the fifth power.
    let r = (x - k * LN_2_HIGH) - k * LN_2_LOW;
    let r2 = r * r;
    let series = r + r2 * ((0.5 + r * (1.0 / 6.0)) + r2 * (1.0 / 24.0 + r * (1.0 / 120.0)));
    let entry = TABLE[bits as usize % SIZE].to_bits();
    let power = f64::from_bits(entry.wrapping_add(bits >> BITS << 52));
    power + power * series
}

#[cfg(test)]
mod tests {
    use super::exp;

    #[test]
    fn exp_matches_the_standard_library() {
        for step in -100_000..100_000 {
            for x in [7.05e-3, 1e-5].map(|width| f64::from(step) * width) {
                assert!((exp(x) / x.exp() - 1.0).abs() <= 3.0 * f64::EPSILON, "{x}");
            }
        }
        let ends = [f64::NEG_INFINITY, 0.0, 1e9];
        assert_eq!(ends.map(exp), [0.0, 1.0, f64::INFINITY]);
    }
}
