//! The times in which no file says anything about a node.

use crate::history::spans::{self, Span};
use crate::history::{History, Record, Unobserved};

const ALWAYS: Span = (f64::NEG_INFINITY, f64::INFINITY);

/// For each node of a record, the times that the record covers.
pub(super) fn observed(record: &Record) -> Vec<Vec<Span>> {
    let mut gaps = vec![Vec::new(); record.nodes.len()];
    for gap in &record.unobserved {
        gaps[gap.node as usize].push((gap.from_s, gap.to_s));
    }
    let complement = |gaps| spans::without(&[ALWAYS], &spans::union(gaps));
    gaps.into_iter().map(complement).collect()
}

/// An outage that lasts until one file ends is over if the next file begins there without it.
pub(super) fn close_at_seams(history: &mut History, periods: &[Span], observed: &[Vec<Span>]) {
    let is_cut = |end_s: f64| end_s < history.to_s && periods.iter().any(|span| span.1 == end_s);
    for outage in history
        .outages
        .iter_mut()
        .filter(|outage| outage.is_open && is_cut(outage.end_s))
    {
        let mut spans = observed[outage.node as usize].iter();
        outage.is_open = !spans.any(|span| span.0 == outage.end_s);
    }
}

/// The times of the period in which a node is neither `observed` nor in an outage.
pub(super) fn gaps(history: &History, mut observed: Vec<Vec<Span>>) -> Vec<Unobserved> {
    for outage in &history.outages {
        let covered = &mut observed[outage.node as usize];
        if covered.first() != Some(&ALWAYS) {
            covered.push((outage.start_s, outage.end_s));
        }
    }
    let period = [(history.from_s, history.to_s)];
    let of_node = |(node, covered)| {
        let gaps = spans::without(&period, &spans::union(covered));
        gaps.into_iter()
            .map(move |(from_s, to_s)| Unobserved { node, from_s, to_s })
    };
    (0..).zip(observed).flat_map(of_node).collect()
}
