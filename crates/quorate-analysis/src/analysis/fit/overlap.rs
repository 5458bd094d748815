//! How long several nodes were down at once, and the correlated failures that reproduce it.
//!
//! Downtime of a redundant design depends on overlap, whether it comes from one event, from a burst
//! or from a bad month. So the fit matches the time for which pairs of nodes were down, and does not
//! count events. See docs/contributing/readers.md#correlated-failures.

use quorate_core::automaton::special::{exp, log, log1p};
use quorate_core::sort::sort_numbers;
use quorate_history::history::{History, Outage};

/// An outage of this share of the other nodes too is one of the whole fleet.
const FLEET_WIDE: f64 = 0.75;
/// The classes of correlated failures, and the share of the fleet below which each lies.
const CLASSES: [(&str, f64); 3] = [
    ("small_bursts", 0.1),
    ("medium_bursts", 0.4),
    ("large_bursts", f64::INFINITY),
];
/// With fewer hits, nearly all simulated events would miss a small cluster.
const MIN_HITS: f64 = 0.02;
/// The share of all failures that correlated failures may take from the nodes' own rate.
const MAX_SHARE: f64 = 0.5;
/// The period is cut into this many blocks, to tell one bad episode from a steady pattern.
const BLOCKS: usize = 16;

/// The size of a fleet and the period in which it was observed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Frame {
    pub nodes: usize,
    pub from_s: f64,
    pub to_s: f64,
}

impl Frame {
    pub fn of(history: &History) -> Frame {
        Frame {
            nodes: history.fleet.max(1),
            from_s: history.from_s,
            to_s: history.to_s.max(history.from_s + 1.0),
        }
    }

    pub fn length_s(&self) -> f64 {
        self.to_s - self.from_s
    }

    /// Which of `count` equal parts of the period holds an instant.
    pub fn part(&self, at_s: f64, count: usize) -> usize {
        (((at_s - self.from_s) / self.length_s() * count as f64) as usize).min(count - 1)
    }

    /// Visits each stretch of the period with its start, its end and the number of nodes down.
    fn sweep(
        &self,
        spans: impl Iterator<Item = (f64, f64)>,
        mut visit: impl FnMut(f64, f64, usize),
    ) {
        let clipped = spans.map(|(start, end)| (start.max(self.from_s), end.min(self.to_s)));
        let (mut starts, mut ends): (Vec<f64>, Vec<f64>) =
            clipped.filter(|(start, end)| start < end).unzip();
        sort_numbers(&mut starts);
        sort_numbers(&mut ends);
        let (mut begun, mut ended, mut now_s) = (0, 0, self.from_s);
        while ended < ends.len() {
            let is_start = begun < starts.len() && starts[begun] <= ends[ended];
            let next_s = if is_start { starts[begun] } else { ends[ended] };
            if next_s > now_s {
                visit(now_s, next_s, (begun - ended).min(self.nodes));
                now_s = next_s;
            }
            *(if is_start { &mut begun } else { &mut ended }) += 1;
        }
        if now_s < self.to_s {
            visit(now_s, self.to_s, 0);
        }
    }

    /// The probability that `group` nodes, drawn from the fleet, are all among `down` of them.
    fn all_among(&self, down: usize, group: usize) -> f64 {
        let draw = |taken: usize| down.saturating_sub(taken) as f64 / (self.nodes - taken) as f64;
        (0..group).map(draw).product()
    }

    /// The probability that exactly `down` independent nodes are down.
    fn binomial(&self, down: usize, unavailability: f64) -> f64 {
        let (n, k) = (self.nodes as f64, down as f64);
        let p = unavailability.clamp(1e-300, 1.0 - 1e-12);
        let ways = libm::lgamma(n + 1.0) - libm::lgamma(k + 1.0) - libm::lgamma(n - k + 1.0);
        exp(ways + k * log(p) + (n - k) * log1p(-p))
    }
}

pub(super) fn span(outage: &Outage) -> (f64, f64) {
    (outage.start_s, outage.end_s)
}

/// The share of the period for which each number of nodes was down.
pub(super) struct Levels {
    frame: Frame,
    shares: Vec<f64>,
    /// For each block: its share of the period, and its parts of `all_down(1)` and `all_down(2)`.
    blocks: [[f64; 3]; BLOCKS],
}

impl Levels {
    pub fn of(frame: Frame, spans: impl Iterator<Item = (f64, f64)>) -> Levels {
        let (mut shares, mut blocks) = (Vec::new(), [[0.0; 3]; BLOCKS]);
        frame.sweep(spans, |start_s, end_s, down| {
            let share = (end_s - start_s) / frame.length_s();
            shares.resize(shares.len().max(down + 1), 0.0);
            shares[down] += share;
            let sums = blocks[frame.part(start_s, BLOCKS)].iter_mut();
            for (group, sum) in sums.enumerate().take(frame.nodes + 1) {
                *sum += share * frame.all_among(down, group);
            }
        });
        Levels {
            frame,
            shares,
            blocks,
        }
    }

    /// The share of time for which a group of nodes was all down, averaged over all such groups.
    pub fn all_down(&self, group: usize) -> f64 {
        let levels = self.shares.iter().enumerate();
        levels
            .map(|(down, share)| share * self.frame.all_among(down, group))
            .sum()
    }

    /// How much longer a pair was down than two independent nodes would have been.
    pub fn excess(&self) -> f64 {
        match self.frame.nodes {
            1 => 0.0,
            _ => (self.all_down(2) - self.all_down(1) * self.all_down(1)).max(0.0),
        }
    }

    /// The effective number of separate episodes that the excess comes from.
    pub fn episodes(&self) -> f64 {
        let mean = self.all_down(1);
        let excess = |[time, single, pair]: [f64; 3]| {
            (pair - 2.0 * mean * single + mean * mean * time).max(0.0)
        };
        let parts = self.blocks.map(excess);
        let (sum, squares) = parts
            .iter()
            .fold((0.0, 0.0), |(a, b), x| (a + x, b + x * x));
        if squares > 0.0 {
            sum * sum / squares
        } else {
            1.0
        }
    }

    /// Whether the excess is beyond two standard errors of the overlap of independent outages.
    fn is_significant(&self, outages: usize) -> bool {
        let mean = self.all_down(1);
        let chance_overlaps = outages as f64 * (self.frame.nodes - 1) as f64 * mean;
        self.excess() * chance_overlaps.sqrt() > 4.0 * mean * mean
    }

    /// For each class: its part of the excess, and the share of the fleet that it typically takes.
    fn classes(&self) -> [(f64, f64); 3] {
        let (frame, mean) = (self.frame, self.all_down(1));
        let mut sums = [(0.0, 0.0); 3];
        for (down, share) in self.shares.iter().enumerate().skip(2) {
            let above = down as f64 / frame.nodes as f64 - mean;
            let pairs = frame.all_among(down, 2) - mean * (2.0 * above + mean);
            let surplus = share - frame.binomial(down, mean);
            if above > 0.0 && pairs > 0.0 && surplus > 0.0 {
                let class = CLASSES.iter().position(|(_, below)| above < *below);
                let (excess, size) = &mut sums[class.unwrap_or(0)];
                *excess += pairs * surplus;
                *size += pairs * surplus * above;
            }
        }
        let total: f64 = sums.iter().map(|(excess, _)| excess).sum();
        sums.map(|(excess, size)| {
            if excess > 0.0 {
                (excess / total * self.excess(), size / excess)
            } else {
                (0.0, 0.0)
            }
        })
    }
}

/// A correlated failure, relative to the failure rate of a node.
#[derive(Clone, Copy, Debug)]
pub(super) struct Burst {
    pub name: &'static str,
    /// The probability that an event takes each node.
    pub hits: f64,
    /// Its share of a node's failures.
    pub share: f64,
}

/// The correlated failures that reproduce the excess overlap, and the overlap that they cannot.
/// `together` is the time for which two nodes that fail together are both down, in mean repairs.
pub(super) fn bursts(levels: &Levels, outages: usize, together: f64) -> (Vec<Burst>, f64) {
    if !levels.is_significant(outages) {
        return (Vec::new(), 0.0);
    }
    // An event that takes a node takes its partner with the probability `hits`.
    let overlap_per_unit = levels.all_down(1) * together;
    let classes = CLASSES.iter().zip(levels.classes());
    let classes = classes.filter(|(_, (excess, _))| *excess > 0.01 * levels.excess());
    let mut bursts: Vec<Burst> = classes
        .map(|((name, _), (excess, size))| {
            let hits = size.clamp(MIN_HITS, 1.0);
            let share = excess / overlap_per_unit / hits;
            Burst { name, hits, share }
        })
        .collect();
    // Outages that overlap for longer than repairs usually do need fewer but wider events.
    let total = |bursts: &[Burst]| bursts.iter().map(|burst| burst.share).sum::<f64>();
    while total(&bursts) > MAX_SHARE && bursts.iter().any(|burst| burst.hits < 1.0) {
        for burst in &mut bursts {
            let hits = (burst.hits * 1.05).min(1.0);
            (burst.share, burst.hits) = (burst.share * burst.hits / hits, hits);
        }
    }
    let surplus = (total(&bursts) - MAX_SHARE).max(0.0);
    let kept = MAX_SHARE / (MAX_SHARE + surplus);
    bursts.iter_mut().for_each(|burst| burst.share *= kept);
    (bursts, surplus * overlap_per_unit)
}

/// Separates outages of nearly the whole fleet, which begin and end together, from those of nodes.
/// Returns the former as outages of one imaginary node, and whether each outage belongs to one.
pub(super) fn fleet_wide(
    frame: Frame,
    outages: &[&Outage],
    levels: &Levels,
) -> (Vec<Outage>, Vec<bool>) {
    let min_down = (1.0 + FLEET_WIDE * (frame.nodes - 1) as f64).ceil() as usize;
    let high = min_down..levels.shares.len();
    let seen: f64 = high.clone().map(|down| levels.shares[down]).sum();
    let mean = levels.all_down(1);
    let by_chance: f64 = high.map(|down| frame.binomial(down, mean)).sum();
    if frame.nodes < 2 || seen <= 3.0 * by_chance {
        return (Vec::new(), vec![false; outages.len()]);
    }
    // The periods in which at least `min_down` nodes are down.
    let mut windows: Vec<(f64, f64)> = Vec::new();
    let spans = outages.iter().map(|outage| span(outage));
    frame.sweep(spans, |start_s, end_s, down| match windows.last_mut() {
        _ if down < min_down => {}
        Some(last) if last.1 == start_s => last.1 = end_s,
        _ => windows.push((start_s, end_s)),
    });
    let length_s = |outage: &Outage| outage.end_s - outage.start_s.max(frame.from_s);
    // An outage belongs to a window that holds at least half of it.
    let window_of = |outage: &&Outage| {
        let index = windows.partition_point(|window| window.1 <= outage.start_s);
        let (start_s, end_s) = windows.get(index)?;
        let shared_s = outage.end_s.min(*end_s) - outage.start_s.max(*start_s);
        let is_timed = !outage.is_open || outage.end_s >= frame.to_s;
        (is_timed && shared_s > 0.0 && shared_s >= 0.5 * length_s(outage)).then_some(index)
    };
    let indices: Vec<Option<usize>> = outages.iter().map(window_of).collect();
    let mut members = vec![(0, 0.0); windows.len()];
    for (outage, window) in outages.iter().zip(&indices) {
        if let Some(index) = *window {
            let (count, down_s) = &mut members[index];
            *count += 1;
            *down_s += length_s(outage);
        }
    }
    let event = |((start_s, end_s), (count, down_s)): (&(f64, f64), &(usize, f64))| {
        (*count >= min_down).then(|| Outage {
            node: 0,
            start_s: *start_s,
            end_s: start_s + down_s / frame.nodes as f64,
            is_open: *end_s >= frame.to_s,
            cause: None,
            is_planned: false,
            severity: 1.0,
        })
    };
    let events = windows.iter().zip(&members).filter_map(event).collect();
    let belongs = |window: &Option<usize>| window.is_some_and(|index| members[index].0 >= min_down);
    (events, indices.iter().map(belongs).collect())
}
