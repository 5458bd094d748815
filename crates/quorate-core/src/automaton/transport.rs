//! How often, and for how long, packet loss silences a heartbeat. See models/common/README.md#method.
//!
//! Packets are lost independently. The gap between two heartbeats that arrive then depends only on
//! the number of failed attempts in a row, so no packet has to be simulated.

use crate::automaton::Nanos;
use libm::{floor, pow};

/// Linux's `TCP_RTO_MIN`, which is added to the round-trip time, in seconds.
const RTO_MIN: f64 = 0.2;
/// Linux's `TCP_RTO_MAX`, in seconds.
const RTO_MAX: f64 = 120.0;
/// The first retransmission timeout of a SYN (RFC 6298), in seconds.
const SYN_RTO: f64 = 1.0;
/// Linux's `tcp_retries2`: the retransmissions after which a connection is given up.
const RETRIES: u32 = 15;
/// The number of distinct silence lengths; longer silences are merged into their mean.
const LENGTHS: u32 = 24;
/// A lower bound on the probability of a reconnection, which keeps a silence finite.
const MIN_SUCCESS: f64 = 1e-6;
/// Rarer silences, per second, are ignored: about one in 30,000 years of packet loss.
const MIN_RATE: f64 = 1e-12;

/// One direction of a path.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Quality {
    /// The probability that a packet is lost.
    pub loss: f64,
    pub delay_s: f64,
}

impl Quality {
    /// Two stretches in series.
    #[inline]
    pub fn then(self, next: Quality) -> Quality {
        Quality {
            loss: either(self.loss, next.loss),
            delay_s: self.delay_s + next.delay_s,
        }
    }
}

/// The probability of at least one of two independent events.
#[inline]
fn either(a: f64, b: f64) -> f64 {
    1.0 - (1.0 - a) * (1.0 - b)
}

/// Both directions of a path.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Path {
    pub forward: Quality,
    pub back: Quality,
}

impl Path {
    #[inline]
    pub fn is_healthy(&self) -> bool {
        *self == Path::default()
    }

    /// Loss and delay of a packet and its answer.
    #[inline]
    pub fn round_trip(&self) -> Quality {
        self.forward.then(self.back)
    }

    fn rto(&self) -> f64 {
        RTO_MIN + self.round_trip().delay_s
    }

    /// The probability that a request on an open TCP connection is answered within this time.
    pub fn answers_within(&self, seconds: f64) -> f64 {
        let left = seconds - self.round_trip().delay_s;
        let reply = |left| delivery_probability(self.back.loss, self.rto(), left, &|_| 1.0);
        delivery_probability(self.forward.loss, self.rto(), left, &reply)
    }

    /// The probability that a request on a new connection is answered within this time.
    pub fn connects_within(&self, seconds: f64) -> f64 {
        self.connects_in_stages(seconds, seconds)
    }

    /// Like [`Self::connects_within`], with a shorter timeout for the handshake.
    pub fn connects_in_stages(&self, handshake_s: f64, total_s: f64) -> f64 {
        let Quality { loss, delay_s } = self.round_trip();
        delivery_probability(loss, SYN_RTO, handshake_s - delay_s, &|left| {
            self.answers_within(left + (total_s - handshake_s))
        })
    }

    /// The probability that a TCP connection is established within this time.
    pub fn opens_within(&self, seconds: f64) -> f64 {
        let Quality { loss, delay_s } = self.round_trip();
        delivery_probability(loss, SYN_RTO, seconds - delay_s, &|_| 1.0)
    }

    /// Whether most requests on new connections are answered in time.
    pub fn is_usable(&self, timeout: Nanos) -> bool {
        self.is_healthy() || self.connects_within(timeout.seconds()) > 0.5
    }
}

/// The times of the first attempt and of each retransmission, with exponential backoff.
fn attempt_times(rto: f64) -> impl Iterator<Item = f64> {
    let waits = (0..RETRIES).map(move |done| (rto * f64::from(1 << done)).min(RTO_MAX));
    std::iter::once(0.0).chain(waits.scan(0.0, |time, wait| {
        *time += wait;
        Some(*time)
    }))
}

/// A whole power by multiplication, which is many times faster than `pow`.
fn power(base: f64, exponent: u32) -> f64 {
    (0..exponent).fold(1.0, |product, _| product * base)
}

/// The probability that a packet gets through within `limit`, and that `rest` succeeds in the time
/// that is then left.
fn delivery_probability(loss: f64, rto: f64, limit: f64, rest: &dyn Fn(f64) -> f64) -> f64 {
    let times = (0..).zip(attempt_times(rto).map(|time| limit - time));
    times
        .take_while(|(_, left)| *left >= 0.0)
        .map(|(lost, left)| power(loss, lost) * (1.0 - loss) * rest(left))
        .sum()
}

/// How a heartbeat travels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Transport {
    /// A datagram without an answer, like a VRRP advertisement. A lost one is not repeated.
    Datagram,
    /// A datagram and its answer.
    Ping,
    /// A message on an open TCP connection, without an answer.
    Stream,
    /// A `Stream` that reconnects after a silence of this length.
    Reconnecting(Nanos),
    /// A request and its answer on an open TCP connection.
    Request,
    /// A `Request` that is retried on a new connection after `after`, then once per `every`.
    Retried { after: Nanos, every: Nanos },
    /// A request on a new TCP connection, which fails after this time.
    Connect(Nanos),
}

/// A failure detector.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Detector {
    pub transport: Transport,
    /// The time between heartbeats.
    pub interval: Nanos,
    /// The shortest gap between two successful heartbeats that has an effect.
    pub timeout: Nanos,
}

/// The gaps between heartbeats that exceed a detector's timeout.
#[derive(Debug)]
pub struct Silences {
    /// How many begin per second of time without one.
    pub rate: f64,
    /// Their possible lengths in seconds, each with its probability per heartbeat.
    pub lengths: Vec<(f64, f64)>,
}

impl Silences {
    /// Ends each stall after `limit` seconds, with connection attempts that take as long at most.
    fn reconnecting(mut self, path: &Path, limit: f64) -> Silences {
        let long = self.lengths.iter().filter(|(gap, _)| *gap > limit);
        let close_probability: f64 = long.map(|(_, probability)| probability).sum();
        let success = path.connects_within(limit).max(MIN_SUCCESS);
        self.lengths.retain(|(gap, _)| *gap <= limit);
        self.lengths.extend((0..=LENGTHS).map(|count| {
            let failed = f64::from(count);
            let reached = close_probability * power(1.0 - success, count);
            match count {
                LENGTHS => (limit * (failed + 1.0 / success), reached),
                _ => (limit * (failed + 1.0) + SYN_RTO, reached * success),
            }
        }));
        self
    }
}

impl Detector {
    /// The assumed time between the messages of a busy connection, as in the TCP measurements.
    pub const BUSY_INTERVAL: Nanos = Nanos(100_000_000);

    /// Whether the two directions of a path fall silent separately.
    #[inline]
    pub fn is_directed(&self) -> bool {
        matches!(
            self.transport,
            Transport::Datagram | Transport::Stream | Transport::Reconnecting(_)
        )
    }

    /// The probability that one attempt fails.
    fn failure(&self, path: &Path) -> f64 {
        match self.transport {
            Transport::Datagram => path.forward.loss,
            Transport::Connect(limit) => 1.0 - path.connects_within(limit.seconds()),
            _ => path.round_trip().loss,
        }
    }

    /// The gap in seconds that a delay opens when it sets in, if that exceeds the timeout.
    #[inline]
    pub fn gap_of_delay(&self, path: &Path) -> Option<f64> {
        let delay = if self.is_directed() {
            path.forward.delay_s
        } else {
            path.round_trip().delay_s
        };
        let gap = self.interval.seconds() + delay;
        (delay > 0.0 && gap > self.timeout.seconds()).then_some(gap)
    }

    /// Whether no heartbeat ever succeeds. Late ones that need no answer still arrive regularly.
    pub fn is_blocked(&self, path: &Path) -> bool {
        let is_late = match self.transport {
            // The delay closes the connection when it sets in, and no new one opens in time.
            Transport::Reconnecting(limit) => {
                path.forward.delay_s.max(path.back.delay_s) > limit.seconds()
            }
            _ => !self.is_directed() && self.gap_of_delay(path).is_some(),
        };
        is_late || self.failure(path) >= 1.0
    }

    /// The silences on a path that is not blocked; none if it loses too little.
    pub fn silences(&self, path: &Path) -> Option<Silences> {
        let failure = self.failure(path);
        if failure <= 0.0 {
            return None;
        }
        let silences = match self.transport {
            Transport::Stream | Transport::Request => self.stalls(path),
            Transport::Reconnecting(limit) => self.stalls(path).reconnecting(path, limit.seconds()),
            Transport::Retried { after, every } => {
                self.failed_retries(path, after, every.seconds())
            }
            _ => self.runs_of_misses(failure),
        };
        (silences.rate > MIN_RATE).then_some(silences)
    }

    /// Heartbeats that fail independently: the waiting time for a run of `needed` failures.
    fn runs_of_misses(&self, failure: f64) -> Silences {
        let interval = self.interval.seconds();
        let needed = floor(self.timeout.0 as f64 / self.interval.0 as f64).max(1.0);
        let mean_run = 1.0 / (1.0 - failure);
        let length = |more: u32| {
            let missed = needed + f64::from(more);
            match more {
                LENGTHS => (interval * (missed + mean_run), pow(failure, missed)),
                _ => (interval * (missed + 1.0), pow(failure, missed) / mean_run),
            }
        };
        let long_probability = pow(failure, needed);
        // The mean gap, less the part that the long gaps contribute.
        let short_gaps_s = interval * (mean_run - long_probability * (needed + mean_run));
        Silences {
            rate: long_probability / short_gaps_s.max(interval / mean_run),
            lengths: (0..=LENGTHS).map(length).collect(),
        }
    }

    /// TCP loses nothing but stalls, twice as long with each failed retransmission.
    fn stalls(&self, path: &Path) -> Silences {
        let (mut short_gaps_s, mut lengths) = (0.0, Vec::new());
        for (count, backoff) in (0..).zip(attempt_times(path.rto())) {
            let gap = self.interval.seconds() + backoff;
            let probability = self.stall(path, count) - self.stall(path, count + 1);
            if count > 0 && gap > self.timeout.seconds() {
                lengths.push((gap, probability))
            } else {
                short_gaps_s += gap * probability
            }
        }
        let long_probability: f64 = lengths.iter().map(|(_, probability)| probability).sum();
        Silences {
            rate: long_probability / short_gaps_s,
            lengths,
        }
    }

    /// The stalls that new connections fail to end before the timeout.
    fn failed_retries(&self, path: &Path, after: Nanos, every: f64) -> Silences {
        /// The ratio of two neighbouring lengths.
        const GROWTH: f64 = 1.25;
        let first = Detector {
            transport: Transport::Request,
            timeout: self.interval + after,
            ..*self
        };
        let stalls = first.stalls(path);
        let close_probability: f64 = stalls.lengths.iter().map(|(_, share)| share).sum();
        let failure = 1.0 - path.connects_within(every);
        let length = |index: u32| self.timeout.seconds() * power(GROWTH, index);
        // The probability that every retry within this length fails, the unfinished one included.
        let outlasts = |index: u32| {
            let spent = length(index) - first.timeout.seconds();
            let last = 1.0 - path.connects_within(spent % every);
            pow(failure, floor(spent / every)) * last
        };
        let survival = Vec::from_iter((0..LENGTHS).map(outlasts).chain([0.0]));
        let shares = survival
            .windows(2)
            .map(|pair| close_probability * (pair[0] - pair[1]).max(0.0));
        Silences {
            rate: survival[0] / (1.0 / stalls.rate + (1.0 - survival[0]) * first.timeout.seconds()),
            lengths: (1..).map(length).zip(shares).collect(),
        }
    }

    /// The probability that a heartbeat waits for at least `count` retransmission timeouts.
    fn stall(&self, path: &Path, count: u32) -> f64 {
        let all_lost = |loss| power(loss, count);
        match (count, self.transport) {
            (0, _) => 1.0,
            _ if count > RETRIES => 0.0,
            (_, Transport::Request) => {
                // Fitted to measurements: lost acknowledgements leave some backoff for the next try.
                let stalls = |data: f64, ack: f64| all_lost(data * (1.0 + ack * (1.0 - data)));
                let (forward, back) = (path.forward.loss, path.back.loss);
                either(stalls(forward, back), stalls(back, forward))
            }
            // After a timeout the window is one segment, so a lost acknowledgement stalls it too.
            _ => path.round_trip().loss * all_lost(path.round_trip().loss),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lossy(loss: f64) -> Path {
        let both = Quality { loss, delay_s: 0.0 };
        Path {
            forward: both,
            back: both,
        }
    }

    /// Silences per second of all time, their own included.
    fn frequency(transport: Transport, interval_s: f64, timeout_s: f64, loss: f64) -> f64 {
        let [interval, timeout] = [interval_s, timeout_s].map(Nanos::from_seconds);
        let detector = Detector {
            transport,
            interval,
            timeout,
        };
        let Silences { rate, lengths } = detector.silences(&lossy(loss)).expect("loss");
        let total: f64 = lengths.iter().map(|(_, weight)| weight).sum();
        let mean: f64 = lengths
            .iter()
            .map(|(gap, weight)| gap * weight / total)
            .sum();
        1.0 / (1.0 / rate + mean)
    }

    #[test]
    fn datagram_timeout_rate_matches_the_consecutive_loss_formula() {
        for loss in [0.01, 0.3, 0.9, 0.999] {
            let expected = (1.0 - loss) * loss * loss * loss / 2.0;
            let actual = frequency(Transport::Datagram, 2.0, 7.0, loss);
            assert!((actual / expected - 1.0).abs() < 1e-6, "{loss}: {actual}");
        }
    }

    #[test]
    fn a_connection_needs_a_handshake_a_request_and_an_answer() {
        // In 0.3 s there is one SYN, and time for one retransmission of the request or the answer.
        let expected = 0.25 * (0.25 + 2.0 * 0.125);
        assert!((lossy(0.5).connects_within(0.3) - expected).abs() < 1e-12);
    }

    #[test]
    fn tcp_stalls_as_often_as_measured() {
        let samples = include_str!("../../../quorate-analysis/tests/measure/gray/tcp.csv");
        for (pattern, transport) in [
            ("stream", Transport::Stream),
            ("request", Transport::Request),
        ] {
            for timeout_s in [1.0, 5.0, 10.0] {
                let (mut stalls, mut seconds) = (0.0, 0.0);
                for row in samples
                    .lines()
                    .filter(|row| row.starts_with(&format!("{pattern},30,")))
                {
                    let cells: Vec<&str> = row.split([',', ' ']).collect();
                    let waits = cells[5..]
                        .iter()
                        .filter_map(|cell| cell.parse::<f64>().ok());
                    stalls += waits.filter(|wait| *wait > timeout_s).count() as f64;
                    seconds += cells[3].parse::<f64>().expect("a length");
                }
                let ratio = frequency(transport, 0.1, timeout_s, 0.3) * seconds / stalls;
                assert!(
                    (0.5..2.0).contains(&ratio),
                    "{pattern}, {timeout_s} s: {ratio}"
                );
            }
        }
    }
}
