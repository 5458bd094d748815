//! A request-level simulator: Poisson clients with timeouts and retries, a load balancer that
//! picks at random, and FIFO servers with exponential service times. It shares no code with the
//! model.

use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

pub const SERVERS: usize = 3;
/// The retries that a budget can save up, and the requests that a shedding server admits at once.
const BURST: f64 = 20.0;

/// Three equal servers, the first of which is stopped for a while. Times are in seconds.
#[derive(Clone, Copy, Debug)]
pub struct Setup {
    /// The utilisation by first attempts with all servers.
    pub load: f64,
    pub workers: usize,
    pub time: f64,
    pub timeout: f64,
    pub attempts: u32,
    /// The longest wait before the first retry. It doubles for each further one.
    pub backoff: f64,
    /// The share of each wait that is random.
    pub jitter: f64,
    /// Retries for each request.
    pub budget: Option<f64>,
    /// Whether servers drop the requests of clients that have timed out.
    pub cancels: bool,
    /// The utilisation up to which a server admits requests.
    pub shed: Option<f64>,
    /// The requests that can wait at a server.
    pub queue: Option<usize>,
    pub stop_at: f64,
    pub stop_for: f64,
    pub until: f64,
}

impl Setup {
    pub fn per_server(&self) -> f64 {
        self.workers as f64 / self.time
    }

    pub fn rate(&self) -> f64 {
        self.load * SERVERS as f64 * self.per_server()
    }
}

/// The requests that ended in one second.
#[derive(Clone, Copy, Debug, Default)]
pub struct Second {
    pub succeeded: u32,
    pub failed: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    Arrival,
    /// With the number of the attempt.
    Retry(u32),
    /// These two with the index of the attempt.
    Timeout(usize),
    Done(usize),
    Stop,
    Start,
}

struct Attempt {
    number: u32,
    server: usize,
    is_awaited: bool,
}

#[derive(Default)]
struct Server {
    /// Includes cancelled attempts, which are skipped.
    queue: VecDeque<usize>,
    waiting: usize,
    working: Vec<usize>,
    tokens: f64,
    refilled: f64,
}

struct Simulation {
    setup: Setup,
    random: Xoshiro256PlusPlus,
    now: f64,
    /// The bits of a time that is not negative sort like the time.
    events: BinaryHeap<Reverse<(u64, Event)>>,
    attempts: Vec<Attempt>,
    servers: [Server; SERVERS],
    is_stopped: bool,
    retry_tokens: f64,
    seconds: Vec<Second>,
}

pub fn simulate(setup: Setup, seed: u64) -> Vec<Second> {
    let mut simulation = Simulation {
        setup,
        random: Xoshiro256PlusPlus::seed_from_u64(seed),
        now: 0.0,
        events: BinaryHeap::new(),
        attempts: Vec::new(),
        servers: Default::default(),
        is_stopped: false,
        retry_tokens: BURST,
        seconds: vec![Second::default(); setup.until as usize],
    };
    simulation.after(0.0, Event::Arrival);
    simulation.after(setup.stop_at, Event::Stop);
    simulation.after(setup.stop_at + setup.stop_for, Event::Start);
    while let Some(Reverse((at, event))) = simulation.events.pop() {
        simulation.now = f64::from_bits(at);
        simulation.handle(event);
    }
    simulation.seconds
}

impl Simulation {
    fn after(&mut self, seconds: f64, event: Event) {
        let at = self.now + seconds;
        if at < self.setup.until {
            self.events.push(Reverse((at.to_bits(), event)));
        }
    }

    fn exponential(&mut self, mean: f64) -> f64 {
        -mean * libm::log(1.0 - self.random.random::<f64>())
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::Arrival => {
                let gap = self.exponential(1.0 / self.setup.rate());
                self.after(gap, Event::Arrival);
                let earned = self.setup.budget.unwrap_or(0.0);
                self.retry_tokens = (self.retry_tokens + earned).min(BURST);
                self.send(1);
            }
            Event::Retry(number) => self.send(number),
            Event::Timeout(attempt) if self.attempts[attempt].is_awaited => {
                self.fail(attempt);
                if self.setup.cancels {
                    let server = self.attempts[attempt].server;
                    if !self.release(attempt) {
                        self.servers[server].waiting -= 1;
                    }
                    self.dispatch(server);
                }
            }
            Event::Timeout(_) => {}
            Event::Done(attempt) => {
                if self.release(attempt) && std::mem::take(&mut self.attempts[attempt].is_awaited) {
                    self.seconds[self.now as usize].succeeded += 1;
                }
                self.dispatch(self.attempts[attempt].server);
            }
            Event::Stop => {
                self.is_stopped = true;
                let lost = std::mem::take(&mut self.servers[0]);
                for attempt in lost.working.into_iter().chain(lost.queue) {
                    if self.attempts[attempt].is_awaited {
                        self.fail(attempt);
                    }
                }
            }
            Event::Start => self.is_stopped = false,
        }
    }

    fn send(&mut self, number: u32) {
        let (setup, attempt) = (self.setup, self.attempts.len());
        let index = (self.random).random_range(usize::from(self.is_stopped)..SERVERS);
        self.attempts.push(Attempt {
            number,
            server: index,
            is_awaited: true,
        });
        let server = &mut self.servers[index];
        let admitted = setup.shed.unwrap_or(0.0) * setup.per_server();
        server.tokens = (server.tokens + admitted * (self.now - server.refilled)).min(BURST);
        server.refilled = self.now;
        let is_full = setup.queue.is_some_and(|most| server.waiting >= most);
        if is_full || (setup.shed.is_some() && server.tokens < 1.0) {
            return self.fail(attempt);
        }
        server.tokens -= 1.0;
        server.waiting += 1;
        server.queue.push_back(attempt);
        self.after(setup.timeout, Event::Timeout(attempt));
        self.dispatch(index);
    }

    /// Frees the worker of an attempt; returns whether it had one.
    fn release(&mut self, attempt: usize) -> bool {
        let working = &mut self.servers[self.attempts[attempt].server].working;
        let worker = working.iter().position(|running| *running == attempt);
        worker.map(|worker| working.swap_remove(worker)).is_some()
    }

    fn dispatch(&mut self, server: usize) {
        while self.servers[server].working.len() < self.setup.workers
            && let Some(attempt) = self.servers[server].queue.pop_front()
        {
            if self.attempts[attempt].is_awaited || !self.setup.cancels {
                self.servers[server].waiting -= 1;
                self.servers[server].working.push(attempt);
                let time = self.exponential(self.setup.time);
                self.after(time, Event::Done(attempt));
            }
        }
    }

    fn fail(&mut self, attempt: usize) {
        let (setup, number) = (self.setup, self.attempts[attempt].number);
        self.attempts[attempt].is_awaited = false;
        if number == setup.attempts || (setup.budget.is_some() && self.retry_tokens < 1.0) {
            self.seconds[self.now as usize].failed += 1;
            return;
        }
        self.retry_tokens -= 1.0;
        let longest = setup.backoff * f64::from(1 << (number - 1));
        let wait = longest * (1.0 - setup.jitter * self.random.random::<f64>());
        self.after(wait, Event::Retry(number + 1));
    }
}
