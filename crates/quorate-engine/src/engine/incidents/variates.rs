//! Uniform numbers for the incidents of a stratum: a Latin hypercube of unlimited dimension.
//!
//! Each draw of an incident, such as its first repair time, is a dimension with its own scrambled
//! Sobol sequence. A dimension is named after its purpose, so two designs get the same repair time
//! in the same incident, whichever node fails.
//!
//! Reference: Burley, "Practical hash-based Owen scrambling" (2020).

use crate::automaton::fnv::fnv1a;
use crate::automaton::{Node, Registry, StreamId};
use crate::engine::streams::split_mix;
use std::collections::{BTreeMap, BTreeSet};

/// The longest sequence that `sobol_burley` supports.
pub(super) const MAX_SAMPLES: u32 = 1 << 16;
/// The spacing of its `f32` samples, which have 23 bits. A hash supplies the lower bits.
const RESOLUTION: f64 = 1.0 / (1 << 23) as f64;

/// One incident among the samples of a stratum in a replication.
#[derive(Clone, Copy, Default)]
pub(super) struct Point {
    pub seed: u64,
    pub index: u32,
}

/// The draws that decide how an incident starts or deviates.
#[derive(Clone, Copy)]
pub(super) enum Decision {
    Roulette,
    Origin,
    Timer,
    Time,
    Tilt,
}

impl Point {
    pub fn decide(self, decision: Decision) -> f64 {
        self.uniform(decision as u64)
    }

    /// A uniform number, 0 <= u < 1.
    #[inline]
    pub fn uniform(self, dimension: u64) -> f64 {
        let hash = split_mix(self.seed ^ dimension);
        let coarse = f64::from(sobol_burley::sample(self.index, 0, hash as u32));
        coarse + RESOLUTION * (hash >> 34) as f64 / (1 << 30) as f64
    }
}

pub(super) struct Variates {
    point: Point,
    /// The purpose of each timer's stream, and of each other stream, as an index into `keys`.
    timer_purposes: Vec<usize>,
    other_purposes: Vec<usize>,
    keys: Vec<u64>,
    /// For each purpose, the draws of the current incident so far.
    drawn: Vec<u32>,
}

impl Variates {
    pub fn new<const W: usize>(registry: &Registry<W>) -> Variates {
        let nodes = (0..registry.nodes()).map(|node| registry.node_name(Node(node as u16)));
        let nodes = BTreeSet::from_iter(nodes);
        let (mut keys, mut indices) = (Vec::new(), BTreeMap::new());
        let [timer_purposes, other_purposes] = [registry.timer_streams(), registry.extra_streams()]
            .map(|streams| {
                let purposes = streams.iter().map(|stream| {
                    let component = Some(&*stream.component).filter(|name| !nodes.contains(name));
                    let name = [component.unwrap_or(""), " ", &stream.purpose];
                    let key = fnv1a(name.into_iter().flat_map(str::bytes));
                    *indices.entry(key).or_insert_with(|| {
                        keys.push(key);
                        keys.len() - 1
                    })
                });
                purposes.collect()
            });
        Variates {
            point: Point::default(),
            timer_purposes,
            other_purposes,
            drawn: vec![0; keys.len()],
            keys,
        }
    }

    pub fn begin(&mut self, point: Point) {
        self.point = point;
        self.drawn.fill(0);
    }

    #[inline]
    pub fn uniform(&mut self, stream: StreamId) -> f64 {
        let purpose = match stream.place() {
            Ok(index) => self.timer_purposes[index],
            Err(index) => self.other_purposes[index],
        };
        self.drawn[purpose] += 1;
        let ordinal = u64::from(self.drawn[purpose]);
        self.point
            .uniform(self.keys[purpose].wrapping_add(ordinal << 32))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn numbers(seed: u64, dimension: u64) -> impl Iterator<Item = f64> {
        (0..16).map(move |index| Point { seed, index }.uniform(dimension))
    }

    #[test]
    fn variates_of_sixteen_incidents_are_stratified() {
        for seed in 0..20 {
            let cells = BTreeSet::from_iter(numbers(seed, 7).map(|u| (u * 16.0) as u32));
            assert_eq!(cells, BTreeSet::from_iter(0..16));
        }
    }

    #[test]
    fn dimensions_are_independent() {
        let pairs =
            (0..5000).flat_map(|seed| numbers(split_mix(seed), 1).zip(numbers(split_mix(seed), 2)));
        let both_small = pairs.filter(|(a, b)| *a < 0.1 && *b < 0.1).count();
        // The expected count is 800, with a standard deviation of 28.
        assert!((715..885).contains(&both_small), "{both_small}");
    }
}
