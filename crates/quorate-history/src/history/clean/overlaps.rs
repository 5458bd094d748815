//! Makes the outages of one node disjoint.

use crate::history::{Outage, spans};
use std::collections::BinaryHeap;

/// The outages of one node, given by rising start, without duplicates and overlaps. Where planned
/// work and a failure overlap, the time belongs to the failure. Returns how many were merged away.
pub(super) fn merge(of_node: &[Outage], into: &mut Vec<Outage>) -> usize {
    let of_kind = |is_planned| {
        of_node
            .iter()
            .filter(move |outage| outage.is_planned == is_planned)
    };
    let (failures, planned) = (joined(of_kind(false)), joined(of_kind(true)));
    let mut merged = of_node.len() - failures.len() - planned.len();
    let holes = Vec::from_iter(
        failures
            .iter()
            .map(|failure| (failure.start_s, failure.end_s)),
    );
    for work in planned {
        let parts = spans::without(&[(work.start_s, work.end_s)], &holes);
        merged += usize::from(parts.is_empty());
        into.extend(parts.into_iter().map(|(start_s, end_s)| Outage {
            start_s,
            end_s,
            is_open: work.is_open && end_s == work.end_s,
            ..work
        }));
    }
    into.extend(failures);
    merged
}

/// One outage for each stretch in which the node was never up. It has the first recorded cause.
fn joined<'a>(outages: impl Iterator<Item = &'a Outage>) -> Vec<Outage> {
    let mut outages = outages.peekable();
    let (mut stretches, mut parts) = (Vec::new(), Vec::new());
    while let Some(first) = outages.next() {
        let mut stretch = *first;
        parts.clear();
        parts.push(first);
        while let Some(next) = outages.next_if(|next| next.start_s <= stretch.end_s) {
            if next.end_s > stretch.end_s {
                (stretch.end_s, stretch.is_open) = (next.end_s, next.is_open);
            } else if next.end_s == stretch.end_s {
                stretch.is_open &= next.is_open;
            }
            stretch.cause = stretch.cause.or(next.cause);
            parts.push(next);
        }
        if parts.iter().any(|part| part.severity != first.severity) {
            stretch.severity = (weighted_s(&parts) / (stretch.end_s - stretch.start_s)) as f32;
        }
        stretches.push(stretch);
    }
    stretches
}

/// The time that overlapping incidents cover, each moment weighted by the worst severity in it.
fn weighted_s(parts: &[&Outage]) -> f64 {
    // The bits of positive floats are in the order of their values.
    let mut active = BinaryHeap::new();
    let (mut now_s, mut total_s) = (parts[0].start_s, 0.0);
    for (index, part) in parts.iter().enumerate() {
        active.push((part.severity.to_bits(), index));
        let next_s = parts
            .get(index + 1)
            .map_or(f64::INFINITY, |next| next.start_s);
        while let Some(&(_, worst)) = active.peek().filter(|_| now_s < next_s) {
            let until_s = parts[worst].end_s.min(next_s).max(now_s);
            total_s += (until_s - now_s) * f64::from(parts[worst].severity);
            now_s = until_s;
            if parts[worst].end_s <= now_s {
                active.pop();
            }
        }
    }
    total_s
}
