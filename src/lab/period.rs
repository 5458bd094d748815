//! Periods of a simulation, as their start and end in seconds.

/// The longest period in which a condition holds, from its changes; among equals the first.
pub(super) fn longest(
    changes: impl Iterator<Item = (f64, bool)>,
    end_s: f64,
) -> Option<(f64, f64)> {
    let (mut since, mut best) = (None, None);
    for (at, is_true) in changes.chain([(end_s, false)]) {
        if is_true {
            since = since.or(Some(at));
        } else if let Some(from) = since.take()
            && at - from > length(best)
        {
            best = Some((from, at));
        }
    }
    best
}

pub(super) fn length(span: Option<(f64, f64)>) -> f64 {
    span.map_or(0.0, |(from, to)| to - from)
}
