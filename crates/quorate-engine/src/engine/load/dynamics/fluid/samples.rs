//! Utilisation, queue, goodput and latency over time, for a replay.

use super::Fluid;
use crate::automaton::Nanos;
use crate::engine::load::chart::HOUR;
use crate::engine::load::latency::{Percentiles, Route};
use crate::engine::load::steady::{Network, Steady};
use crate::engine::memo::{Fingerprint, digest};
use serde::Serialize;
use std::collections::BTreeMap;

/// Number of equidistant samples in a replay.
const REGULAR_SAMPLES: u64 = 200;
/// The most samples at the ends of steps; later steps get only the regular ones.
const MAX_AT_STEPS: usize = 1000;

/// A smaller share of successes is rounding error.
const MIN_SUCCESS: f64 = 1e-9;

/// One demand at one instant.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Sample {
    pub t_s: f64,
    /// New requests.
    pub requests_per_s: f64,
    /// Requests and their retries.
    pub attempts_per_s: f64,
    /// Requests that succeed.
    pub goodput_per_s: f64,
    /// The work offered to its busiest node; above 1 in an overload.
    pub utilisation: f64,
    /// Attempts that wait at a node or for the service.
    pub queue: f64,
    /// Latency of the requests that succeed; `None` if none does.
    pub latency_s: Option<Percentiles>,
}

#[derive(Clone)]
pub(super) struct Sampler {
    interval: Nanos,
    /// By demand.
    samples: Vec<Vec<Sample>>,
    at_steps: usize,
    /// The steady percentiles by demand and route, which are costly.
    percentiles: BTreeMap<Fingerprint, Percentiles>,
}

impl Fluid<'_> {
    /// Takes samples from now on, for a replay that lasts `until`.
    pub fn start_sampling(&mut self, until: Nanos) {
        self.sampler = Some(Sampler {
            interval: Nanos((until.0 / REGULAR_SAMPLES).max(1)),
            samples: vec![Vec::new(); self.demands.len()],
            at_steps: 0,
            percentiles: BTreeMap::new(),
        });
    }

    /// The samples of each demand up to `until`, before which nothing may be due.
    pub fn take_samples(&mut self, until: Nanos) -> Vec<Vec<Sample>> {
        if let Some(sampler) = &mut self.sampler {
            sampler.at_steps = 0;
        }
        self.integrate(until);
        self.sampler
            .take()
            .map_or(Vec::new(), |sampler| sampler.samples)
    }

    /// Samples the step from now to `to`.
    pub(super) fn sample(&mut self, to: Nanos) {
        let Some(mut sampler) = self.sampler.take_if(|_| to > self.now) else {
            return;
        };
        let interval = sampler.interval;
        let regular = (self.now.0 / interval.0 + 1..).map(|count| interval.times(count));
        let mut times: Vec<Nanos> = regular.take_while(|at| *at < to).collect();
        if sampler.at_steps < MAX_AT_STEPS {
            sampler.at_steps += 2;
            times.insert(0, self.now);
            times.push(to);
        }
        let (placement, day) = (&*self.placement, &self.workload.settings.day);
        let network = Network::new(
            self.workload,
            &placement.members,
            &placement.readings,
            &self.regime,
        );
        for same_hour in times.chunk_by(|a, b| hour(*a, to) % day.len() == hour(*b, to) % day.len())
        {
            let steady = network.solve(day[hour(same_hour[0], to) % day.len()]);
            for (index, samples) in sampler.samples.iter_mut().enumerate() {
                let route = Route::of(&steady, index);
                let entry = sampler.percentiles.entry(digest(&(index, &route)));
                let percentiles = *entry.or_insert_with(|| route.latency().percentiles());
                for at in same_hour {
                    let sample =
                        self.sample_of(&network, &steady, index, *at, percentiles, route.service_s);
                    if samples.last() != Some(&sample) {
                        samples.push(sample);
                    }
                }
            }
        }
        self.sampler = Some(sampler);
    }

    fn sample_of(
        &self,
        network: &Network<'_>,
        steady: &Steady<'_>,
        index: usize,
        at: Nanos,
        percentiles: Percentiles,
        service_s: f64,
    ) -> Sample {
        let (demand, solved) = (&self.demands[index], &steady.demands[index]);
        let requests_per_s = solved.flow.arrivals_per_s;
        let attempts = |index: usize| self.demands[index].retries.attempts(at.seconds());
        let utilisation = |node: usize| {
            let loads = network.loads.iter().zip(&steady.demands).enumerate();
            let work = loads.map(|(other, (load, solved))| {
                load[node].cpu * attempts(other).min(solved.admissible)
            });
            network.base[node].cpu + steady.factor * work.sum::<f64>()
        };
        let servers = (0..network.base.len()).filter(|node| network.loads[index][*node].cpu > 0.0);
        let (backlog, delay_s) = self.backlog(network, index, at);
        let mut sample = Sample {
            t_s: at.seconds(),
            requests_per_s,
            attempts_per_s: requests_per_s * attempts(index),
            goodput_per_s: 0.0,
            utilisation: servers.map(utilisation).fold(0.0, f64::max),
            queue: backlog,
            latency_s: None,
        };
        if let Some(since) = demand.down_since {
            let waited_s = (at - since)
                .seconds()
                .min(demand.stream.timeout_s.unwrap_or(0.0));
            sample.queue += sample.attempts_per_s * waited_s;
            return sample;
        }
        let success = solved.success * (1.0 - solved.flow.unserved());
        if success < MIN_SUCCESS {
            return sample;
        }
        sample.goodput_per_s = requests_per_s * success;
        // In an overload the steady queue is where the backlog ends, not where it is now.
        if sample.utilisation <= 1.0 {
            sample.queue = backlog.max(sample.goodput_per_s * solved.flow.wait_s);
        }
        let deadline_s = demand.stream.patience_s();
        let delayed = |steady_s: f64| {
            if steady_s.is_finite() {
                let delayed_s = steady_s + (delay_s - solved.flow.wait_s).max(0.0);
                delayed_s.min(deadline_s.unwrap_or(f64::INFINITY).max(steady_s))
            } else if delay_s > 0.0 {
                delay_s + service_s
            } else {
                steady_s
            }
        };
        sample.latency_s = Some(Percentiles {
            p50: delayed(percentiles.p50),
            p95: delayed(percentiles.p95),
            p99: delayed(percentiles.p99),
        });
        sample
    }

    /// The calls that wait at the servers of a demand, and the delay that they add to a request: in
    /// each tier the longest of a server that is not stalled.
    fn backlog(&self, network: &Network<'_>, index: usize, at: Nanos) -> (f64, f64) {
        let seconds = (at - self.now).seconds();
        let (mut calls, mut delay_s) = (0.0, 0.0);
        let mut counted = vec![false; self.backlogs_s.len()];
        for servers in &network.servers[index] {
            let mut longest_s: f64 = 0.0;
            for server in servers.iter().filter(|server| server.mixed_s > 0.0) {
                let backlog_s = self.backlogs_s[server.node] + self.drifts[server.node] * seconds;
                let backlog_s = backlog_s.clamp(0.0, self.outlook.nodes[server.node].limit_s);
                if !std::mem::replace(&mut counted[server.node], true) {
                    calls += backlog_s * f64::from(server.workers) / server.mixed_s;
                    longest_s = longest_s.max(if server.is_stalled { 0.0 } else { backlog_s });
                }
            }
            delay_s += longest_s;
        }
        (calls, delay_s)
    }
}

/// The hour of a sample. The end of a step belongs to the hour before it.
fn hour(at: Nanos, end: Nanos) -> usize {
    ((at.0 - u64::from(at == end)) / HOUR.0) as usize
}
