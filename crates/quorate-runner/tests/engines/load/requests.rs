//! A simulation of single requests through tiers of servers. It shares no code with the library.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

/// Service times.
#[derive(Clone, Copy, Debug)]
pub enum Times {
    /// Mean in seconds, and coefficient of variation.
    Gamma(f64, f64),
    /// Median and 99th percentile, in seconds.
    Lognormal(f64, f64),
}

#[derive(Clone, Copy, Debug)]
pub struct Tier {
    pub servers: usize,
    pub workers: usize,
    pub times: Times,
    pub balance: &'static str,
    pub calls: f64,
    pub queue: Option<usize>,
}

#[derive(Clone, Debug, Default)]
pub struct System {
    pub rate_per_s: f64,
    pub tiers: Vec<Tier>,
    pub timeout_s: Option<f64>,
    pub shares_processor: bool,
    /// Attempts after the first, with a backoff that doubles and full jitter.
    pub retries: u32,
    pub backoff_s: f64,
}

struct Random(u64);

impl Random {
    fn uniform(&mut self) -> f64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let z = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (((z ^ (z >> 31)) >> 11) as f64 + 0.5) / (1u64 << 53) as f64
    }

    fn normal(&mut self) -> f64 {
        (-2.0 * self.uniform().ln()).sqrt() * (std::f64::consts::TAU * self.uniform()).cos()
    }

    /// Marsaglia and Tsang (2000).
    fn gamma(&mut self, shape: f64) -> f64 {
        if shape < 1.0 {
            return self.gamma(shape + 1.0) * self.uniform().powf(1.0 / shape);
        }
        let d = shape - 1.0 / 3.0;
        loop {
            let x = self.normal();
            let v = (1.0 + x / (9.0 * d).sqrt()).powi(3);
            if v > 0.0 && self.uniform().ln() < 0.5 * x * x + d * (1.0 - v + v.ln()) {
                return d * v;
            }
        }
    }
}

impl Times {
    fn sigma(median: f64, p99: f64) -> f64 {
        (p99 / median).ln() / 2.326_348
    }

    pub fn mean_s(self) -> f64 {
        match self {
            Times::Gamma(mean, _) => mean,
            Times::Lognormal(median, p99) => {
                median * (0.5 * Times::sigma(median, p99).powi(2)).exp()
            }
        }
    }

    fn draw(self, random: &mut Random) -> f64 {
        match self {
            Times::Gamma(mean, 0.0) => mean,
            Times::Gamma(mean, 1.0) => -mean * random.uniform().ln(),
            Times::Gamma(mean, cv) => mean * cv * cv * random.gamma(1.0 / (cv * cv)),
            Times::Lognormal(median, p99) => {
                median * (Times::sigma(median, p99) * random.normal()).exp()
            }
        }
    }
}

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Request {
    began: u64,
    attempt: u32,
    /// The tier after the current one, and the calls that remain to the current one.
    next_tier: usize,
    calls: u32,
    /// The bits of the time at which the current call times out, and whether its service lasts until then.
    deadline: u64,
    is_aborted: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    Arrival,
    Retry(Request),
    /// Tier, server, and the version of the server that the event is for.
    Done(usize, usize, u64),
    Timeout(usize, usize),
}

#[derive(Clone, Default)]
struct Server {
    /// With the work that remains, in seconds.
    running: Vec<(f64, Request)>,
    /// With the time of their timeout.
    waiting: VecDeque<(f64, Request)>,
    since: f64,
    version: u64,
}

struct Simulation<'a> {
    system: &'a System,
    tiers: Vec<Tier>,
    servers: Vec<Vec<Server>>,
    turns: Vec<usize>,
    events: BinaryHeap<Reverse<(u64, Event)>>,
    random: Random,
    now: f64,
    times: Vec<f64>,
    failed: usize,
}

/// The sorted response times of the served requests, and the share that failed.
pub fn simulate(system: &System, requests: usize) -> (Vec<f64>, f64) {
    let pooled = |tier: &Tier| match tier.balance {
        "shared_queue" => Tier {
            servers: 1,
            workers: tier.servers * tier.workers,
            queue: tier.queue.map(|places| places * tier.servers),
            ..*tier
        },
        _ => *tier,
    };
    let tiers: Vec<Tier> = system.tiers.iter().map(pooled).collect();
    let mut run = Simulation {
        system,
        servers: (tiers.iter().map(|t| vec![Server::default(); t.servers])).collect(),
        turns: vec![0; tiers.len()],
        tiers,
        events: BinaryHeap::from([Reverse((0, Event::Arrival))]),
        random: Random(1),
        now: 0.0,
        times: Vec::new(),
        failed: 0,
    };
    while run.times.len() + run.failed < requests {
        run.step();
    }
    let mut times = run.times.split_off(run.times.len() / 50);
    times.sort_unstable_by(f64::total_cmp);
    (times, run.failed as f64 / requests as f64)
}

impl Simulation<'_> {
    fn after(&mut self, seconds: f64, event: Event) {
        self.events
            .push(Reverse(((self.now + seconds).to_bits(), event)));
    }

    fn step(&mut self) {
        let Reverse((at, event)) = self.events.pop().expect("an arrival");
        self.now = f64::from_bits(at);
        match event {
            Event::Arrival => {
                let gap = -self.random.uniform().ln() / self.system.rate_per_s;
                self.after(gap, Event::Arrival);
                self.call(Request {
                    began: at,
                    ..Request::default()
                });
            }
            Event::Retry(request) => self.call(request),
            Event::Done(tier, index, version) if self.servers[tier][index].version == version => {
                self.work(tier, index);
                let running = &mut self.servers[tier][index].running;
                let first =
                    (0..running.len()).min_by(|a, b| running[*a].0.total_cmp(&running[*b].0));
                let (_, request) = running.swap_remove(first.expect("a call"));
                let next = self.servers[tier][index].waiting.pop_front();
                self.start(tier, index, next.map(|(_, request)| request));
                if request.is_aborted {
                    self.fail(request);
                } else {
                    self.call(request);
                }
            }
            Event::Done(..) => {}
            Event::Timeout(tier, index) => {
                let waiting = &mut self.servers[tier][index].waiting;
                if let Some(&(_, request)) = waiting.front().filter(|queued| queued.0 <= self.now) {
                    waiting.pop_front();
                    self.fail(request);
                }
            }
        }
    }

    fn fail(&mut self, request: Request) {
        if request.attempt == self.system.retries {
            self.failed += 1;
            return;
        }
        let wait = self.system.backoff_s * f64::from(1 << request.attempt) * self.random.uniform();
        let (attempt, began) = (request.attempt + 1, request.began);
        self.after(
            wait,
            Event::Retry(Request {
                began,
                attempt,
                ..Request::default()
            }),
        );
    }

    /// Makes the next call of a request, or completes it.
    fn call(&mut self, mut request: Request) {
        while request.calls == 0 {
            let Some(tier) = self.tiers.get(request.next_tier) else {
                return self.times.push(self.now - f64::from_bits(request.began));
            };
            request.calls = (tier.calls + self.random.uniform()) as u32;
            request.next_tier += 1;
        }
        request.calls -= 1;
        let timeout_s = self.system.timeout_s.unwrap_or(f64::INFINITY);
        request.deadline = (self.now + timeout_s).to_bits();
        let number = request.next_tier - 1;
        let (tier, servers) = (self.tiers[number], &self.servers[number]);
        let any = (self.random.uniform() * tier.servers as f64) as usize;
        self.turns[number] += 1;
        let index = match tier.balance {
            "round_robin" => self.turns[number] % tier.servers,
            "least_connections" => (any..any + tier.servers)
                .map(|index| index % tier.servers)
                .min_by_key(|index| servers[*index].running.len() + servers[*index].waiting.len())
                .expect("a server"),
            _ => any,
        };
        let server = &mut self.servers[number][index];
        if server.running.len() < tier.workers || self.system.shares_processor {
            self.work(number, index);
            self.start(number, index, Some(request));
        } else if tier.queue == Some(server.waiting.len()) {
            self.fail(request);
        } else {
            server.waiting.push_back((self.now + timeout_s, request));
            if timeout_s.is_finite() {
                self.after(timeout_s, Event::Timeout(number, index));
            }
        }
    }

    fn speed(&self, tier: usize, index: usize) -> f64 {
        (self.tiers[tier].workers as f64 / self.servers[tier][index].running.len() as f64).min(1.0)
    }

    /// Accounts for the work that a server has done since its last change.
    fn work(&mut self, tier: usize, index: usize) {
        let speed = self.speed(tier, index);
        let server = &mut self.servers[tier][index];
        let done = speed * (self.now - std::mem::replace(&mut server.since, self.now));
        server.running.iter_mut().for_each(|call| call.0 -= done);
    }

    /// Starts a call, if any, and schedules the next completion.
    fn start(&mut self, tier: usize, index: usize, request: Option<Request>) {
        let call = request.map(|request| {
            let work_s = self.tiers[tier].times.draw(&mut self.random);
            let left_s = f64::from_bits(request.deadline) - self.now;
            (
                work_s.min(left_s),
                Request {
                    is_aborted: work_s > left_s,
                    ..request
                },
            )
        });
        let server = &mut self.servers[tier][index];
        server.running.extend(call);
        server.version += 1;
        let done = Event::Done(tier, index, server.version);
        if let Some(least) = server.running.iter().map(|call| call.0).reduce(f64::min) {
            self.after(least.max(0.0) / self.speed(tier, index), done);
        }
    }
}
