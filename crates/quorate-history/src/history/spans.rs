//! Sets of times, as sorted spans that do not overlap.

/// From and to, in seconds.
pub(super) type Span = (f64, f64);

/// The times in any of some spans, which may come in any order.
pub(super) fn union(mut spans: Vec<Span>) -> Vec<Span> {
    spans.retain(|span| span.0 < span.1);
    spans.sort_unstable_by(|a, b| a.0.total_cmp(&b.0));
    spans.dedup_by(|next, kept| {
        let touches = next.0 <= kept.1;
        if touches {
            kept.1 = kept.1.max(next.1);
        }
        touches
    });
    spans
}

/// The times in `spans` that are not in `holes`.
pub(super) fn without(spans: &[Span], holes: &[Span]) -> Vec<Span> {
    let mut rest = Vec::new();
    for &(mut from_s, to_s) in spans {
        let first = holes.partition_point(|hole| hole.1 <= from_s);
        for hole in holes[first..].iter().take_while(|hole| hole.0 < to_s) {
            rest.extend((from_s < hole.0).then_some((from_s, hole.0)));
            from_s = hole.1;
        }
        rest.extend((from_s < to_s).then_some((from_s, to_s)));
    }
    rest
}

pub(super) fn length_s(spans: &[Span]) -> f64 {
    spans.iter().fold(0.0, |sum, span| sum + (span.1 - span.0))
}
