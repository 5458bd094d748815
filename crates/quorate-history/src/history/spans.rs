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
        for &(hole_from_s, hole_to_s) in holes[first..].iter().take_while(|hole| hole.0 < to_s) {
            if from_s < hole_from_s {
                rest.push((from_s, hole_from_s));
            }
            from_s = hole_to_s;
        }
        if from_s < to_s {
            rest.push((from_s, to_s));
        }
    }
    rest
}

/// The shortest span that contains both.
pub(super) fn hull(a: Span, b: Span) -> Span {
    (a.0.min(b.0), a.1.max(b.1))
}

pub(super) fn length_s(spans: &[Span]) -> f64 {
    spans.iter().fold(0.0, |sum, span| sum + (span.1 - span.0))
}
