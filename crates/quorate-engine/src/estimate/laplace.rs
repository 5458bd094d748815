//! Functions from their Laplace transforms, by the Euler algorithm.
//!
//! Abate and Whitt (2006), "A unified framework for numerically inverting Laplace
//! transforms", INFORMS J. Computing 18:408: a Fourier series along a line to the right
//! of all singularities, summed with Euler's acceleration. With `M` = 12 a smooth
//! function has about seven digits of its largest value; beside a jump it has fewer.

use std::f64::consts::PI;
use std::ops::{Add, AddAssign, Div, Mul, Sub};

/// The `M` of the algorithm. Weights grow as `10^(M/3)`, so 12 loses four digits to rounding.
const M: usize = 12;
/// Number of points at which a transform is evaluated.
pub const POINTS: usize = 2 * M + 1;

/// A complex number.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Complex {
    /// The real part.
    pub re: f64,
    /// The imaginary part.
    pub im: f64,
}

impl Complex {
    /// A real number.
    pub const fn real(re: f64) -> Complex {
        Complex { re, im: 0.0 }
    }

    /// The conjugate.
    pub fn conjugate(self) -> Complex {
        Complex {
            re: self.re,
            im: -self.im,
        }
    }

    /// Multiplied by a real number.
    pub fn scaled(self, factor: f64) -> Complex {
        Complex {
            re: self.re * factor,
            im: self.im * factor,
        }
    }
}

impl Add for Complex {
    type Output = Complex;
    #[inline]
    fn add(self, other: Complex) -> Complex {
        Complex {
            re: self.re + other.re,
            im: self.im + other.im,
        }
    }
}

impl Sub for Complex {
    type Output = Complex;
    #[inline]
    fn sub(self, other: Complex) -> Complex {
        Complex {
            re: self.re - other.re,
            im: self.im - other.im,
        }
    }
}

impl AddAssign for Complex {
    #[inline]
    fn add_assign(&mut self, other: Complex) {
        *self = *self + other;
    }
}

impl Mul for Complex {
    type Output = Complex;
    #[inline]
    fn mul(self, other: Complex) -> Complex {
        Complex {
            re: self.re * other.re - self.im * other.im,
            im: self.re * other.im + self.im * other.re,
        }
    }
}

impl Div for Complex {
    type Output = Complex;
    #[inline]
    fn div(self, other: Complex) -> Complex {
        let square = other.re * other.re + other.im * other.im;
        (self * other.conjugate()).scaled(1.0 / square)
    }
}

/// The points and weights of one inversion: `f(t) = 1/t sum Re(weight F(point / t))`.
fn terms() -> [(Complex, f64); POINTS] {
    let mut later = [0.0; M];
    let last = 0.5f64.powi(M as i32);
    let (mut sum, mut choose) = (last, 1.0);
    for (k, weight) in later.iter_mut().enumerate() {
        *weight = sum;
        choose *= (M - k) as f64 / (k + 1) as f64;
        sum += last * choose;
    }
    let scale = 10f64.powf(M as f64 / 3.0);
    std::array::from_fn(|k| {
        let weight = match k {
            0 => 0.5,
            k if k <= M => 1.0,
            k => later[2 * M - k],
        };
        let sign = if k % 2 == 0 { 1.0 } else { -1.0 };
        let point = Complex {
            re: M as f64 * 10f64.ln() / 3.0,
            im: PI * k as f64,
        };
        (point, sign * weight * scale)
    })
}

/// A real function at a time above zero, from its transform.
pub fn invert(time: f64, transform: impl Fn(Complex) -> Complex) -> f64 {
    let terms = terms();
    let terms = terms.iter();
    let sum: f64 = terms
        .map(|(point, weight)| weight * transform(point.scaled(1.0 / time)).re)
        .sum();
    sum / time
}

/// A complex function at a time above zero, from its transform.
pub fn invert_complex(time: f64, transform: impl Fn(Complex) -> Complex) -> Complex {
    let mut sum = Complex::default();
    for (point, weight) in terms() {
        let point = point.scaled(1.0 / time);
        let both = transform(point) + transform(point.conjugate());
        sum += both.scaled(0.5 * weight / time);
    }
    sum
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inverts_exponential_and_erlang_transforms() {
        let unit = Complex::real(1.0);
        for time in [0.1, 1.0, 7.0] {
            let value = invert(time, |s| unit / (s + unit));
            assert!((value - (-time).exp()).abs() < 1e-7, "{value}");
            let value = invert(time, |s| {
                let stage = unit / (s + unit);
                stage * stage
            });
            assert!((value - time * (-time).exp()).abs() < 1e-7, "{value}");
        }
    }

    #[test]
    fn inverts_a_complex_exponential() {
        // exp(i t) has the transform 1 / (s - i).
        let i = Complex { re: 0.0, im: 1.0 };
        let value = invert_complex(2.0, |s| Complex::real(1.0) / (s - i));
        assert!((value.re - 2f64.cos()).abs() < 1e-6, "{value:?}");
        assert!((value.im - 2f64.sin()).abs() < 1e-6, "{value:?}");
    }
}
