//! The queue that a call meets at one server: losses, waiting time and response time.
//!
//! | file | content |
//! | --- | --- |
//! | `wait` | the distribution of the waiting time |
//! | `call` | waiting plus service, also under processor sharing |
//! | `deadline` | calls that time out while they are served |
//! | `request` | calls to several servers and tiers, and retries |
//!
//! See docs/contributing/load-model.md#latency for what is exact, and for the accuracy of the rest.

mod call;
mod deadline;
mod request;
mod wait;

pub(crate) use request::{Pool, Retried};
pub use request::{Response, exceeded_by};

use super::queueing::{Station, Waiting, erlang_c};
use crate::scenario::load::Discipline;
use crate::scenario::service_time::{Balance, ServiceTime, Shape};
use call::Call;
use wait::Wait;

/// One server, as the calls of one tier see it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Queue<'a> {
    pub workers: u32,
    /// By all the work of the server.
    pub utilisation: f64,
    /// The mean service time of all calls that share the workers, in seconds.
    pub mixed_s: f64,
    /// The mean service time of this tier's calls, in seconds.
    pub service_s: f64,
    /// The shape of their distribution.
    pub time: &'a ServiceTime,
    pub discipline: Discipline,
    /// The size of the pool, in servers like this one.
    pub peers: f64,
    pub places: Option<u32>,
    /// A call that has waited this long leaves the queue.
    pub patience_s: Option<f64>,
}

impl<'a> Queue<'a> {
    fn with_time<'b>(&self, time: &'b ServiceTime) -> Queue<'b> {
        Queue {
            workers: self.workers,
            utilisation: self.utilisation,
            mixed_s: self.mixed_s,
            service_s: self.service_s,
            time,
            discipline: self.discipline,
            peers: self.peers,
            places: self.places,
            patience_s: self.patience_s,
        }
    }

    /// A single server has nothing to balance.
    fn balance(&self) -> Balance {
        if self.peers > 1.0 {
            self.time.balance
        } else {
            Balance::Random
        }
    }

    /// The shape that determines the waits. Those of processor sharing do not depend on it.
    fn shape(&self) -> Option<&'a Shape> {
        let is_queued = self.discipline == Discipline::FirstComeFirstServed;
        self.time.shape.as_deref().filter(|_| is_queued)
    }

    fn pool_workers(&self) -> u32 {
        (f64::from(self.workers) * self.peers).round() as u32
    }

    /// A shared queue makes one server of the pool.
    fn pooled(&self) -> Queue<'a> {
        if self.balance() != Balance::SharedQueue {
            return *self;
        }
        Queue {
            workers: self.pool_workers(),
            places: self
                .places
                .map(|places| (f64::from(places) * self.peers).round() as u32),
            peers: 1.0,
            ..*self
        }
    }

    /// The mean service time that determines the delay of this tier's calls.
    fn delaying_s(&self) -> f64 {
        match self.discipline {
            Discipline::FirstComeFirstServed => self.mixed_s,
            // Processor sharing delays a call in proportion to its size.
            Discipline::ProcessorSharing => self.service_s,
        }
    }

    /// Losses and waits. `late` are the calls that wait longer than `slow_s`.
    pub fn waiting(&self, slow_s: f64) -> Waiting {
        if self.delaying_s() <= 0.0 {
            return Waiting {
                lost: 0.0,
                late: 0.0,
                mean_s: 0.0,
            };
        }
        let queue = self.pooled();
        if queue.shape().is_none() && queue.balance() == Balance::Random {
            return queue.markovian(slow_s);
        }
        let endless = Waiting {
            lost: 0.0,
            late: 1.0,
            mean_s: f64::INFINITY,
        };
        Wait::of(self).map_or(endless, |wait| Waiting {
            lost: wait.lost,
            late: (1.0 - wait.lost) * wait.above(slow_s),
            mean_s: wait.mean_s(),
        })
    }

    /// Like [`Self::waiting`], for exponential service times and random balancing.
    fn markovian(&self, slow_s: f64) -> Waiting {
        let station = Station {
            servers: self.workers,
            offered: self.utilisation * f64::from(self.workers),
            service_s: self.delaying_s(),
        };
        // Calls that leave after their timeout never fill a queue that takes longer to serve.
        let can_fill = |places: &u32| {
            let full_s = f64::from(*places) * station.service_s / f64::from(self.workers);
            self.patience_s
                .is_none_or(|patience_s| full_s <= patience_s)
        };
        match (self.patience_s, self.places.filter(can_fill)) {
            (None, None) => station.without_limit(slow_s),
            (Some(timeout), None) => station.with_patience(timeout, slow_s.min(timeout)),
            (None, Some(places)) => station.with_places(places, slow_s),
            (Some(timeout), Some(places)) => {
                let all = station.with_places(places, slow_s.min(timeout));
                let impatient = station.with_places(places, timeout).late;
                Waiting {
                    lost: all.lost + impatient,
                    late: (all.late - impatient).max(0.0),
                    mean_s: all.mean_s.min(timeout),
                }
            }
        }
    }

    /// The share of the served calls whose response time exceeds `seconds`.
    pub fn slower_than(&self, seconds: f64) -> f64 {
        Call::at(self, 1.0).map_or(1.0, |call| call.above(seconds))
    }

    /// The share of the served calls that a server aborts at the end of their patience. It is exact for
    /// exponential service times. Others stand for the exponential one that exceeds the patience as often.
    pub(crate) fn overrun(&self, patience_s: f64) -> f64 {
        if self.service_s <= 0.0 {
            return 0.0;
        }
        let (workers, relative) = (self.pooled().workers, patience_s / self.service_s);
        let deadline = self
            .time
            .shape
            .as_ref()
            .map_or(relative, |shape| -libm::log(shape.survival.above(relative)));
        deadline::overrun(workers, self.utilisation * f64::from(workers), deadline)
    }

    /// The variance of the work that arrives in a second, in seconds squared of queueing delay.
    pub fn work_variance(&self) -> f64 {
        let (arrivals, queues) = match self.balance() {
            Balance::Random => (1.0, 1.0),
            Balance::RoundRobin => (1.0 / self.peers, 1.0),
            // All queues rise and fall together.
            Balance::LeastConnections | Balance::SharedQueue => (1.0, self.peers),
        };
        self.mixed_s * (arrivals + self.time.scv()) / (f64::from(self.workers) * queues)
    }

    /// How often per second chance alone takes the queueing delay to `level_s`: the inverse of the
    /// mean first passage time of reflected Brownian motion (Harrison 1985). Servers whose queues
    /// move together each have their share of one such rate.
    pub fn overflow_rate(&self, level_s: f64) -> f64 {
        let variance = self.work_variance();
        if variance <= 0.0 {
            return 0.0;
        }
        let x = 2.0 * (1.0 - self.utilisation).max(0.0) * level_s / variance;
        let barrier = if x < 1e-3 {
            1.0
        } else {
            2.0 * (libm::expm1(x) - x) / (x * x)
        };
        let (workers, share) = match self.balance() {
            Balance::Random | Balance::RoundRobin => (self.workers, 1.0),
            _ => (self.pool_workers(), 1.0 / self.peers),
        };
        let busy = erlang_c(workers, self.utilisation * f64::from(workers));
        share * busy * variance / (level_s * level_s * barrier)
    }
}
