//! The M/M/c queue whose calls are aborted at a deadline, whether they wait or are being served.
//!
//! Times are in mean service times. With the offered load `a`, a call that starts `y` before the deadline `h` has
//! the density `a exp((a - c)(h - y)) (1 - exp(-y))^(c - 1)`, and is aborted with the probability `exp(-y)`.

use crate::estimate::queueing::{Station, erlang_b};
use libm::{exp, expm1, log};

/// A share of `exp(-x)` is rounding error from this `x` on: `exp(-36)` is about `f64::EPSILON`.
const NEGLIGIBLE: f64 = 36.0;
/// Steps of the trapezoidal rule to each side, on a logistic scale that resolves both ends. With
/// [`STEP`] they reach log-odds of 24, within 4e-11 of each end.
const STEPS: i32 = 96;
const STEP: f64 = 0.25;

/// The share that the deadline aborts in service, among calls that a limit on waiting would serve.
pub(super) fn overrun(servers: u32, offered: f64, deadline: f64) -> f64 {
    let decay = (offered - f64::from(servers)).abs().min(1.0);
    if deadline.is_infinite() || decay * (deadline - log(f64::from(servers))) > NEGLIGIBLE {
        return 0.0;
    }
    if deadline <= 0.0 {
        return 1.0;
    }
    let impatient = Station {
        servers,
        offered,
        service_s: 1.0,
    }
    .with_patience(deadline, 0.0)
    .lost;
    ((aborted(servers, offered, deadline) - impatient) / (1.0 - impatient)).clamp(0.0, 1.0)
}

fn aborted(servers: u32, offered: f64, deadline: f64) -> f64 {
    let (excess, in_time) = (offered - f64::from(servers), -expm1(-deadline));
    // Weights are relative to the calls that start at once.
    let log_first = log(offered * erlang_b(servers - 1, offered * in_time));
    let points = Vec::from_iter((-STEPS..=STEPS).map(|index| {
        let odds = exp(f64::from(index) * STEP);
        let (waited, left) = (deadline / (1.0 + odds), deadline * odds / (1.0 + odds));
        let log_density =
            log_first + excess * waited + f64::from(servers - 1) * log(-expm1(-left) / in_time);
        (left, log_density + log(STEP * waited * left / deadline))
    }));
    // All are divided by the largest, so that none overflows.
    let scale = points.iter().fold(0.0, |max, (_, weight)| weight.max(max));
    let waiting: f64 = points.iter().map(|(_, weight)| exp(weight - scale)).sum();
    let late = if excess > 0.0 {
        // Integration by parts, because an overload has a peak that may be narrower than a step.
        (excess * waiting + in_time * exp(log_first - scale)) / offered
    } else {
        points
            .iter()
            .map(|(left, weight)| exp(weight - left - scale))
            .sum()
    };
    (exp(-deadline - scale) + late) / (exp(-scale) + waiting)
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::{Rng, SeedableRng};
    use rand_xoshiro::Xoshiro256PlusPlus;

    fn simulated(servers: u32, offered: f64, deadline: f64) -> f64 {
        const CALLS: u32 = 1_000_000;
        let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
        let mut exponential = || -log((f64::from(random.next_u32()) + 1.0) / 2f64.powi(32));
        let (mut free_at, mut now, mut aborted) = (vec![0f64; servers as usize], 0.0, 0);
        for _ in 0..CALLS {
            now += exponential() / offered;
            let first = free_at.iter_mut().min_by(|a, b| a.total_cmp(b)).unwrap();
            let end = first.max(now) + exponential();
            aborted += u32::from(end > now + deadline);
            *first = end.min(now + deadline);
        }
        f64::from(aborted) / f64::from(CALLS)
    }

    #[test]
    fn losses_agree_with_a_simulation_of_each_call() {
        for (servers, offered, deadline) in [
            (1, 0.5, 3.0),
            (4, 3.5, 4.0),
            (4, 4.0, 10.0),
            (4, 6.0, 10.0),
            (4, 6.0, 0.7),
            (30, 29.0, 5.0),
            (30, 90.0, 100.0),
        ] {
            let (computed, measured) = (
                aborted(servers, offered, deadline),
                simulated(servers, offered, deadline),
            );
            assert!(
                (computed / measured - 1.0).abs() < 0.04,
                "{servers} {offered} {deadline}: {computed} against {measured}"
            );
        }
    }

    #[test]
    fn an_idle_server_aborts_the_calls_that_are_longer_than_the_deadline() {
        for offered in [0.0, 1e-9] {
            assert!((overrun(1000, offered, 2.0) - exp(-2.0)).abs() < 1e-9);
        }
    }
}
