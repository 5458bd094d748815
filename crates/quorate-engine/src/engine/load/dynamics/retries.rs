//! The lag between failed attempts and their retries.
//!
//! The k-th retry of a request arrives now if each earlier attempt failed, at times that follow from
//! the timeout and the backoff. The probability of failure is a step function of time, so its recent
//! steps are all that must be kept.

use crate::automaton::Nanos;
use crate::world::workload::Stream;

/// A smaller change of the probability takes effect at once.
const NEGLIGIBLE: f64 = 0.01;
/// After a change, the attempts are updated this many times until the last retry is made. More updates
/// follow the backoff more closely, but each costs a step.
const STEPS: f64 = 16.0;

#[derive(Clone)]
pub(super) struct Retries {
    /// The shortest and longest time from each attempt to the next, in seconds.
    intervals: Vec<[f64; 2]>,
    /// The longest time from the first attempt to the last.
    span: Nanos,
    max_attempts: f64,
    /// The probability of failure from each time on, in seconds. The first holds for all the past.
    failures: Vec<(f64, f64)>,
    /// From this time on, only the last probability matters.
    settles: Nanos,
}

impl Retries {
    pub fn new(stream: &Stream) -> Retries {
        let retry = &stream.clients.retry;
        let intervals: Vec<[f64; 2]> = retry.intervals(stream.timeout_s.unwrap_or(0.0)).collect();
        Retries {
            span: Nanos::from_seconds(intervals.iter().map(|[_, longest]| longest).sum()),
            intervals,
            max_attempts: 1.0 + retry.budget,
            failures: vec![(f64::NEG_INFINITY, 0.0)],
            settles: Nanos::ZERO,
        }
    }

    /// Forgets the past, as if attempts had always failed with this probability.
    pub fn reset(&mut self, failure: f64) {
        self.failures.truncate(1);
        self.failures[0].1 = failure;
        self.settles = Nanos::ZERO;
    }

    /// Sets the probability that an attempt fails from `now` on.
    pub fn fail(&mut self, now: Nanos, failure: f64) {
        let oldest = now.seconds() - self.span.seconds();
        let obsolete = self.failures.partition_point(|(from, _)| *from < oldest);
        self.failures.drain(..obsolete - 1);
        self.failures[0].0 = f64::NEG_INFINITY;
        match self.failures.last_mut() {
            Some(last) if (last.1 - failure).abs() < NEGLIGIBLE => last.1 = failure,
            _ => {
                self.failures.push((now.seconds(), failure));
                self.settles = now + self.span;
            }
        }
    }

    fn step(&self) -> Nanos {
        Nanos::from_seconds(self.span.seconds() / STEPS).max(Nanos(1))
    }

    /// When the attempts must be updated next, if they are changing. `at_once`: only their mean
    /// matters.
    pub fn next_step(&self, now: Nanos, at_once: bool) -> Option<Nanos> {
        let step = if at_once { self.span } else { self.step() };
        (now < self.settles).then(|| (now + step).min(self.settles))
    }

    /// The mean attempts for each new request between two times, by the midpoint rule.
    pub fn mean_attempts(&self, from: Nanos, to: Nanos) -> f64 {
        let parts = ((to - from).0 / self.step().0).max(1);
        let part_s = (to - from).seconds() / parts as f64;
        let middle = |part: u64| self.attempts(from.seconds() + (part as f64 + 0.5) * part_s);
        (0..parts).map(middle).sum::<f64>() / parts as f64
    }

    /// The attempts for each new request at a time, in seconds.
    pub fn attempts(&self, at_s: f64) -> f64 {
        let of_retry = |retry: usize| {
            let (mut from, mut to, mut share) = (at_s, at_s, 1.0);
            for [shortest, longest] in self.intervals[..retry].iter().rev() {
                (from, to) = (from - longest, to - shortest);
                share *= self.mean_failure(from, to);
            }
            share
        };
        (1.0 + (1..=self.intervals.len()).map(of_retry).sum::<f64>()).min(self.max_attempts)
    }

    fn mean_failure(&self, from: f64, to: f64) -> f64 {
        let last = self.failures.partition_point(|(since, _)| *since <= to) - 1;
        if self.failures[last].0 <= from {
            return self.failures[last].1;
        }
        let (mut end, mut sum) = (to, 0.0);
        for (since, failure) in self.failures[..=last].iter().rev() {
            sum += failure * (end - since.max(from));
            end = since.max(from);
        }
        sum / (to - from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::traffic::{Clients, Retry};

    fn three_attempts(jitter: f64) -> Retries {
        let retry = Retry {
            attempts: 3,
            backoff_s: 2.0,
            jitter,
            ..Retry::default()
        };
        Retries::new(&Stream {
            rate_per_s: 1.0,
            timeout_s: Some(1.0),
            clients: Clients {
                retry,
                ..Clients::default()
            },
            stages: Vec::new(),
        })
    }

    #[test]
    fn each_retry_follows_its_timeout_and_backoff() {
        let mut retries = three_attempts(0.0);
        retries.fail(Nanos::from_seconds(100.0), 1.0);
        let attempts = [102.9, 103.1, 107.9, 108.1].map(|at| retries.attempts(at));
        assert_eq!(attempts, [1.0, 2.0, 2.0, 3.0]);
        retries.fail(Nanos::from_seconds(200.0), 0.0);
        let attempts = [202.9, 203.1, 204.9, 205.1].map(|at| retries.attempts(at));
        assert_eq!(attempts, [3.0, 2.0, 2.0, 1.0]);
    }

    #[test]
    fn jitter_spreads_the_retries() {
        let mut retries = three_attempts(1.0);
        retries.fail(Nanos::from_seconds(100.0), 1.0);
        assert_eq!([101.0, 102.0].map(|at| retries.attempts(at)), [1.0, 1.5]);
    }
}
