//! Special functions for sampling, bit-identical on every platform.
//!
//! The standard library calls the C library, whose last digit varies by platform, and one
//! nanosecond can reorder events. So event times use only this module,
//! [`logarithm`](super::logarithm) and operations that IEEE 754 defines exactly.

pub use libm::{exp, expm1, log, log1p, pow, tgamma as gamma};

/// Term limit of a series or continued fraction; a few dozen usually suffice.
const MAX_TERMS: usize = 100_000;
/// Iteration limit for a quantile; about six usually suffice.
const MAX_STEPS: usize = 200;

/// The probability that a standard normal variate lies below `z`.
pub fn normal_below(z: f64) -> f64 {
    0.5 * libm::erfc(-z * std::f64::consts::FRAC_1_SQRT_2)
}

/// The probability that a standard normal variate lies above `z`.
pub fn normal_above(z: f64) -> f64 {
    normal_below(-z)
}

/// The value below which a standard normal variate lies with probability `p`, to 16 digits
/// (Wichura 1988, algorithm AS 241).
pub fn normal_quantile(p: f64) -> f64 {
    let q = p - 0.5;
    if q.abs() <= 0.425 {
        return q * ratio(0.180_625 - q * q, &CENTRE);
    }
    let r = (-log(p.min(1.0 - p))).sqrt();
    let size = if r <= 5.0 {
        ratio(r - 1.6, &MIDDLE)
    } else if r.is_finite() {
        ratio(r - 5.0, &TAIL)
    } else {
        f64::INFINITY
    };
    size.copysign(q)
}

/// Coefficients of a numerator and a denominator, the constant ones first.
type Ratio = [[f64; 8]; 2];

#[inline(always)]
fn ratio(x: f64, [numerator, denominator]: &Ratio) -> f64 {
    let (mut top, mut bottom) = (numerator[7], denominator[7]);
    for power in (0..7).rev() {
        top = top * x + numerator[power];
        bottom = bottom * x + denominator[power];
    }
    top / bottom
}

#[allow(clippy::excessive_precision)] // As they are printed.
const CENTRE: Ratio = [
    [
        3.387_132_872_796_366_608,
        1.331_416_678_917_843_774_5e2,
        1.971_590_950_306_551_442_7e3,
        1.373_169_376_550_946_112_5e4,
        4.592_195_393_154_987_145_7e4,
        6.726_577_092_700_870_085_3e4,
        3.343_057_558_358_812_810_5e4,
        2.509_080_928_730_122_672_7e3,
    ],
    [
        1.0,
        4.231_333_070_160_091_125_2e1,
        6.871_870_074_920_579_083_0e2,
        5.394_196_021_424_751_107_7e3,
        2.121_379_430_158_659_586_7e4,
        3.930_789_580_009_271_061_0e4,
        2.872_908_573_572_194_267_4e4,
        5.226_495_278_852_854_561_0e3,
    ],
];
#[allow(clippy::excessive_precision)]
const MIDDLE: Ratio = [
    [
        1.423_437_110_749_683_577_34,
        4.630_337_846_156_545_295_90,
        5.769_497_221_460_691_405_50,
        3.647_848_324_763_204_605_04,
        1.270_458_252_452_368_382_58,
        2.417_807_251_774_506_117_70e-1,
        2.272_384_498_926_918_458_33e-2,
        7.745_450_142_783_414_076_40e-4,
    ],
    [
        1.0,
        2.053_191_626_637_758_821_87,
        1.676_384_830_183_803_849_40,
        6.897_673_349_851_000_045_50e-1,
        1.481_039_764_274_800_745_90e-1,
        1.519_866_656_361_645_719_66e-2,
        5.475_938_084_995_344_946_00e-4,
        1.050_750_071_644_416_843_24e-9,
    ],
];
#[allow(clippy::excessive_precision)]
const TAIL: Ratio = [
    [
        6.657_904_643_501_103_777_20,
        5.463_784_911_164_114_369_90,
        1.784_826_539_917_291_335_80,
        2.965_605_718_285_048_912_30e-1,
        2.653_218_952_657_612_309_30e-2,
        1.242_660_947_388_078_438_60e-3,
        2.711_555_568_743_487_578_15e-5,
        2.010_334_399_292_288_132_65e-7,
    ],
    [
        1.0,
        5.998_322_065_558_879_376_90e-1,
        1.369_298_809_227_358_053_10e-1,
        1.487_536_129_085_061_485_25e-2,
        7.868_691_311_456_132_591_00e-4,
        1.846_318_317_510_054_681_80e-5,
        1.421_511_758_316_445_888_70e-7,
        2.044_263_103_389_939_785_64e-15,
    ],
];

/// The regularised lower incomplete gamma function: the probability that a gamma variate of this
/// shape (and scale 1) lies below `x`.
pub fn gamma_below(shape: f64, x: f64) -> f64 {
    match x {
        _ if x <= 0.0 => 0.0,
        f64::INFINITY => 1.0,
        _ if x < shape + 1.0 => series(shape, x),
        _ => 1.0 - fraction(shape, x),
    }
}

/// The complement of [`gamma_below`], precise in the upper tail.
pub fn gamma_above(shape: f64, x: f64) -> f64 {
    match x {
        _ if x <= 0.0 => 1.0,
        f64::INFINITY => 0.0,
        _ if x < shape + 1.0 => 1.0 - series(shape, x),
        _ => fraction(shape, x),
    }
}

/// `x^shape e^-x / gamma(shape)`.
fn power(shape: f64, x: f64) -> f64 {
    exp(shape * log(x) - x - libm::lgamma(shape))
}

/// The power series of the lower incomplete gamma function.
fn series(shape: f64, x: f64) -> f64 {
    let mut term = 1.0 / shape;
    let mut sum = term;
    for n in 1..MAX_TERMS {
        term *= x / (shape + n as f64);
        sum += term;
        if term < sum * f64::EPSILON {
            break;
        }
    }
    (sum * power(shape, x)).min(1.0)
}

/// Legendre's continued fraction, by the method of Lentz.
fn fraction(shape: f64, x: f64) -> f64 {
    let mut b = x + 1.0 - shape;
    let mut c = 1.0 / f64::MIN_POSITIVE;
    let mut d = 1.0 / b;
    let mut product = d;
    for n in 1..MAX_TERMS {
        let n = n as f64;
        let a = -n * (n - shape);
        b += 2.0;
        let nonzero = |x: f64| if x == 0.0 { f64::MIN_POSITIVE } else { x };
        d = 1.0 / nonzero(a * d + b);
        c = nonzero(b + a / c);
        product *= c * d;
        if (c * d - 1.0).abs() < f64::EPSILON {
            break;
        }
    }
    (product * power(shape, x)).min(1.0)
}

/// The value below which a gamma variate of this shape (and scale 1) lies with probability `p`.
pub fn gamma_quantile(shape: f64, p: f64) -> f64 {
    if p <= 0.0 {
        return 0.0;
    }
    // The smaller tail is more precise.
    let above = |x: f64| {
        if p < 0.5 {
            gamma_below(shape, x) - p
        } else {
            1.0 - p - gamma_above(shape, x)
        }
    };
    // The first term of the series gives a lower bound, which is tight for small shapes.
    let mut low = exp((log(p) + libm::lgamma(shape + 1.0)) / shape);
    let mut high = low.max(shape).max(1.0);
    while above(high) < 0.0 && high < 1e300 {
        low = high;
        high *= 2.0;
    }
    let mut x = low;
    for _ in 0..MAX_STEPS {
        let value = above(x);
        if value < 0.0 {
            low = x;
        } else {
            high = x;
        }
        // Newton's step, or bisection if that would leave the bracket.
        let mut next = x - value * x / power(shape, x);
        if !(next > low && next < high) {
            next = 0.5 * (low + high);
        }
        if (next - x).abs() <= 4.0 * f64::EPSILON * x {
            return next;
        }
        x = next;
    }
    x
}

/// All `k`-subsets of `0..n`, in lexicographic order.
#[doc(hidden)]
pub fn combinations(n: usize, k: usize) -> Vec<Vec<usize>> {
    let mut all = Vec::new();
    if k > n {
        return all;
    }
    let mut picked: Vec<usize> = (0..k).collect();
    loop {
        all.push(picked.clone());
        let Some(at) = (0..k).rev().find(|i| picked[*i] < n - k + i) else {
            return all;
        };
        picked[at] += 1;
        for i in at + 1..k {
            picked[i] = picked[i - 1] + 1;
        }
    }
}

/// The number of ways to choose `k` of `n`.
#[doc(hidden)]
pub fn binomial(n: usize, k: usize) -> f64 {
    if k > n {
        return 0.0;
    }
    (0..k.min(n - k)).fold(1.0, |product, i| product * (n - i) as f64 / (i + 1) as f64)
}

#[cfg(test)]
mod tests {
    use super::*;
    use statrs::distribution::{ContinuousCDF, Gamma, Normal};

    fn near(actual: f64, expected: f64, what: &str) {
        let error = (actual - expected).abs() / expected.abs().max(1e-300);
        assert!(error < 1e-10, "{what}: {actual} is not {expected}");
    }

    #[test]
    fn the_normal_distribution_matches_a_reference_library() {
        let normal = Normal::standard();
        for p in [
            1e-300, 1e-20, 1e-9, 0.001, 0.07, 0.08, 0.3, 0.6, 0.92, 0.93, 0.999_999,
        ] {
            near(normal_quantile(p), normal.inverse_cdf(p), "quantile");
            near(normal_below(normal_quantile(p)), p, "back");
        }
        assert_eq!(normal_quantile(0.5), 0.0);
        assert_eq!(normal_quantile(0.0), f64::NEG_INFINITY);
        for z in [-8.0, -1.0, 0.0, 0.3, 5.0] {
            near(normal_below(z), normal.cdf(z), "below");
            near(normal_above(z), normal.sf(z), "above");
        }
    }

    #[test]
    fn the_gamma_distribution_matches_a_reference_library() {
        for shape in [0.1, 0.7, 1.0, 2.5, 30.0, 900.0] {
            let library = Gamma::new(shape, 1.0).expect("gamma");
            for times in [0.01, 0.5, 0.99, 1.0, 1.1, 3.0] {
                let x = shape * times;
                if library.cdf(x) > 1e-250 {
                    near(gamma_below(shape, x), library.cdf(x), "below");
                }
                if library.sf(x) > 1e-250 {
                    near(gamma_above(shape, x), library.sf(x), "above");
                }
            }
            for p in [1e-9, 0.01, 0.4, 0.5, 0.9, 0.999_999] {
                near(gamma_below(shape, gamma_quantile(shape, p)), p, "back");
            }
        }
    }
}
