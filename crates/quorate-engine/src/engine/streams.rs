//! Random-number streams for common random numbers: one generator per (seed, replication,
//! component, purpose).
//!
//! A stream depends only on names, so two designs draw the same numbers for the servers that they
//! share. The generator is xoshiro256++, seeded through SplitMix64.
//!
//! References: Law, *Simulation Modeling and Analysis*, 5th ed. (2015), chapter 11; Blackman and
//! Vigna, "Scrambled linear pseudorandom number generators" (2021).

use super::delays::pick;
use crate::automaton::fnv::fnv1a;
use crate::automaton::registry::StreamInfo;

use crate::automaton::{Delay, Distribution, DistributionId, Nanos, Registry, StreamId};
use rand::{Rng, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

/// The name of the generator, for result files.
pub const GENERATOR: &str = "xoshiro256++ (SplitMix64 seeded)";

/// Maximum number of variates that a stream draws at once. Larger blocks would enlarge every stream, and
/// leave more draws unused at the end of a replication.
const BLOCK: usize = 16;
/// Marks a stream without precomputed delays.
const NO_DISTRIBUTION: DistributionId = DistributionId(u32::MAX);

/// One generator with a block of precomputed variates.
///
/// The next event depends on the delay just drawn, so computing it would stall the CPU. The delays
/// of a block are independent and computed in parallel. Nearly every stream uses one distribution.
/// Most are used only once or twice per replication, so blocks start at size one and double.
// The fields that every draw needs share the first cache line.
#[derive(Clone, Debug)]
#[repr(C, align(64))]
struct Stream {
    /// Seeded at the first draw, since most streams of a large design are never used.
    generator: Xoshiro256PlusPlus,
    seed: u64,
    distribution: DistributionId,
    /// Index of the first unused variate, or `BLOCK`.
    next: u8,
    /// Size of the last block.
    drawn: u8,
    /// Delays under the block's distribution. A short block occupies the end of the array.
    delays: [Nanos; BLOCK],
    uniforms: [f64; BLOCK],
}

impl Stream {
    fn new() -> Stream {
        Stream {
            generator: Xoshiro256PlusPlus::seed_from_u64(0),
            seed: 0,
            uniforms: [0.0; BLOCK],
            delays: [Nanos::ZERO; BLOCK],
            distribution: NO_DISTRIBUTION,
            next: BLOCK as u8,
            drawn: 0,
        }
    }

    fn seed(&mut self, seed: u64) {
        self.seed = seed;
        self.distribution = NO_DISTRIBUTION;
        self.next = BLOCK as u8;
        self.drawn = 0;
    }

    /// A uniform number, 0 <= u < 1.
    #[inline]
    fn uniform(&mut self) -> f64 {
        if usize::from(self.next) < BLOCK {
            let index = self.take();
            return self.uniforms[index];
        }
        // Draw singly: there is nothing to precompute, and a block would touch another cache line.
        if self.drawn == 0 {
            self.begin();
            self.drawn = 1;
        }
        next_uniform(&mut self.generator)
    }

    #[cold]
    fn begin(&mut self) {
        self.generator = Xoshiro256PlusPlus::seed_from_u64(self.seed);
    }

    /// Consumes the next variate of a non-empty block and returns its index.
    #[inline]
    fn take(&mut self) -> usize {
        let index = usize::from(self.next) % BLOCK;
        self.next += 1;
        index
    }

    /// Draws the uniform numbers of a block.
    #[inline(never)]
    fn refill(&mut self) {
        let size = (2 * usize::from(self.drawn)).clamp(1, BLOCK);
        let first = BLOCK - size;
        if self.drawn == 0 {
            self.begin();
        }
        let mut generator = self.generator.clone();
        for uniform in &mut self.uniforms[first..] {
            *uniform = next_uniform(&mut generator);
        }
        self.generator = generator;
        self.next = first as u8;
        self.drawn = size as u8;
    }

    /// The delay for the next uniform number, by inversion.
    #[inline]
    fn delay(&mut self, id: DistributionId, distributions: &[Distribution]) -> Nanos {
        match self.delays.get(usize::from(self.next)) {
            Some(delay) if self.distribution == id => {
                self.next += 1;
                *delay
            }
            _ => self.first_delay(id, distributions),
        }
    }

    /// Slow path for a delay that was not precomputed. Starts a new block unless the quantile
    /// function is costly, since half of a block may never be used.
    #[inline(never)]
    fn first_delay(&mut self, id: DistributionId, distributions: &[Distribution]) -> Nanos {
        let distribution = &distributions[id.0 as usize];
        let is_cheap = matches!(
            distribution,
            Distribution::Exponential { .. }
                | Distribution::Weibull { .. }
                | Distribution::Lognormal { .. }
        );
        if usize::from(self.next) < BLOCK || !is_cheap {
            return Nanos::from_seconds(distribution.quantile(self.uniform()));
        }
        self.refill();
        let (first, mut times_s) = (usize::from(self.next) % BLOCK, self.uniforms);
        distribution.quantiles(&mut times_s[first..]);
        for (index, time_s) in times_s[first..].iter().enumerate() {
            self.delays[first + index] = Nanos::from_seconds(*time_s);
        }
        self.distribution = id;
        let index = self.take();
        self.delays[index]
    }
}

#[inline(always)]
pub(super) fn next_uniform(generator: &mut Xoshiro256PlusPlus) -> f64 {
    // 53 bits fit in a signed integer, whose conversion is cheaper.
    let bits = (generator.next_u64() >> 11) as i64;
    bits as f64 * (1.0 / (1u64 << 53) as f64)
}

/// The streams of one replication.
#[derive(Clone, Debug)]
pub struct Streams {
    timers: Vec<Stream>,
    extra: Vec<Stream>,
    timer_keys: Vec<u64>,
    extra_keys: Vec<u64>,
    distributions: Vec<Distribution>,
}

impl Streams {
    /// Streams for a model; call [`Streams::seed`] before drawing.
    pub fn new<const W: usize>(registry: &Registry<W>) -> Streams {
        let timer_keys: Vec<u64> = registry.timer_streams().iter().map(key).collect();
        let extra_keys: Vec<u64> = registry.extra_streams().iter().map(key).collect();
        Streams {
            timers: vec![Stream::new(); timer_keys.len()],
            extra: vec![Stream::new(); extra_keys.len()],
            timer_keys,
            extra_keys,
            distributions: registry.distributions().to_vec(),
        }
    }

    /// Seeds all streams for one replication.
    pub fn seed(&mut self, seed: u64, replication: u64) {
        let root = split_mix(split_mix(seed) ^ replication);
        let all = self
            .timers
            .iter_mut()
            .zip(&self.timer_keys)
            .chain(self.extra.iter_mut().zip(&self.extra_keys));
        for (stream, key) in all {
            stream.seed(split_mix(root ^ key));
        }
    }

    #[inline]
    fn stream(&mut self, id: StreamId) -> &mut Stream {
        match id.place() {
            Ok(index) => &mut self.timers[index],
            Err(index) => &mut self.extra[index],
        }
    }

    /// A uniform number, 0 <= u < 1.
    #[inline(always)]
    pub fn uniform(&mut self, stream: StreamId) -> f64 {
        self.stream(stream).uniform()
    }

    /// Draws a delay. One uniform number, whatever the distribution.
    // Always inlined into its one hot call site.
    #[inline(always)]
    pub fn delay(&mut self, delay: Delay, stream: StreamId) -> Nanos {
        let (fixed, id) = match delay {
            Delay::Fixed(time) => return time,
            Delay::Uniform { low, high } => {
                let u = self.uniform(stream);
                return Nanos(low.0 + ((high.0 - low.0) as i64 as f64 * u) as i64 as u64);
            }
            Delay::Drawn(id) => (Nanos::ZERO, id),
            Delay::FixedThenDrawn(fixed, id) => (fixed, id),
        };
        fixed + self.drawn(id, stream)
    }

    /// Draws from a registered distribution.
    #[inline(always)]
    pub fn drawn(&mut self, id: DistributionId, stream: StreamId) -> Nanos {
        let streams = match stream.place() {
            Ok(index) => &mut self.timers[index],
            Err(index) => &mut self.extra[index],
        };
        streams.delay(id, &self.distributions)
    }

    /// The index of one of `weights`, with a probability in proportion to it.
    pub fn choose(&mut self, stream: StreamId, weights: &[f64]) -> usize {
        pick(weights, self.uniform(stream))
    }
}

/// A hash of both names, with a separator that no name contains.
fn key(stream: &StreamInfo) -> u64 {
    fnv1a(
        stream
            .component
            .bytes()
            .chain([0xff])
            .chain(stream.purpose.bytes()),
    )
}

/// The output function of SplitMix64 (Steele, Lea and Flood 2014).
pub fn split_mix(x: u64) -> u64 {
    let x = x.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let x = (x ^ (x >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let x = (x ^ (x >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    x ^ (x >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::automaton::{Registry, StreamId, TimerClass};

    fn streams(names: &[&str]) -> Streams {
        let mut registry = Registry::<1>::new(names.iter().map(|n| (*n).to_owned()).collect());
        registry.timers_per_node("failure", TimerClass::Chance);
        Streams::new(&registry)
    }

    fn first_draw(names: &[&str], node: u32, seed: u64, replication: u64) -> f64 {
        let mut streams = streams(names);
        streams.seed(seed, replication);
        streams.uniform(StreamId::of_timer(crate::automaton::Timer(node)))
    }

    #[test]
    fn a_component_draws_the_same_numbers_in_every_design() {
        let two = first_draw(&["server1", "server2"], 1, 7, 3);
        let four = first_draw(&["server1", "lb", "server3", "server2"], 3, 7, 3);
        assert_eq!(two, four);
    }

    #[test]
    fn streams_differ_by_component_seed_and_replication() {
        let names = ["server1", "server2"];
        let base = first_draw(&names, 0, 7, 3);
        for other in [
            first_draw(&names, 1, 7, 3),
            first_draw(&names, 0, 8, 3),
            first_draw(&names, 0, 7, 4),
        ] {
            assert_ne!(base, other);
        }
    }

    #[test]
    fn delays_drawn_ahead_are_the_quantiles_of_the_stream_in_its_order() {
        let all = [
            Distribution::Exponential { mean: 3.0 },
            Distribution::weibull_with_mean(0.7, 5.0),
            Distribution::lognormal_with_mean(10.0, 1.0),
            Distribution::Gamma {
                shape: 2.5,
                mean: 4.0,
            },
        ];
        let mut registry = Registry::<1>::new(vec!["server1".to_owned()]);
        registry.timers_per_node("failure", TimerClass::Chance);
        let ids = all.clone().map(|delay| registry.distribution(delay));
        let mut streams = Streams::new(&registry);
        streams.seed(7, 3);
        let mut plain = Xoshiro256PlusPlus::seed_from_u64(streams.timers[0].seed);
        let stream = StreamId::of_timer(crate::automaton::Timer(0));
        // Long runs of one distribution, interrupted at every block position by another one or by a
        // plain uniform number.
        for draw in 0..2000 {
            let u = (plain.next_u64() >> 11) as f64 / (1u64 << 53) as f64;
            let index = draw / 40 % 4;
            if draw % 13 == 0 {
                assert_eq!(streams.uniform(stream), u, "draw {draw}");
                continue;
            }
            let index = if draw % 7 == 0 { 3 - index } else { index };
            let delay = streams.drawn(ids[index], stream);
            let expected = Nanos::from_seconds(all[index].quantile(u));
            assert_eq!(delay, expected, "draw {draw}");
        }
    }

    #[test]
    fn choices_follow_the_weights() {
        let mut streams = streams(&["server1"]);
        streams.seed(1, 1);
        let stream = StreamId::of_timer(crate::automaton::Timer(0));
        let mut hits = [0u32; 3];
        for _ in 0..30_000 {
            hits[streams.choose(stream, &[1.0, 0.0, 2.0])] += 1;
        }
        assert_eq!(hits[1], 0);
        assert!((f64::from(hits[0]) / 30_000.0 - 1.0 / 3.0).abs() < 0.01);
    }
}
