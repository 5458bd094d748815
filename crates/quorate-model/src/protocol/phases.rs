//! Waits for periodic events whose offsets are unknown.

use crate::automaton::Distribution;

/// The smaller of two independent uniform phases: F(x) = 1 - (1 - x/a)^2.
pub(super) fn smaller_of_two(width: f64) -> Distribution {
    // Each point holds 0.4% of the probability; more would only lengthen the table.
    const POINTS: u32 = 256;
    let sorted = (0..POINTS)
        .map(|i| 1.0 - (1.0 - (f64::from(i) + 0.5) / f64::from(POINTS)).sqrt())
        .map(|share| share * width)
        .collect();
    Distribution::Empirical { sorted }
}
