//! The verdict of a comparison with a list of conditions or goals: one for each value.

use super::{Standing, Verdict, sentences, verdict};
use crate::analysis::decision::{Decision, DecisionCase};
use crate::report::text::inputs;
use quorate_core::diagnostic::{Diagnostic, Wording, message};

/// What a case's own verdict says beyond these is in `--details`.
const KEPT: [&str; 14] = [
    "decision-site-stops-others",
    "decision-some-need-change",
    "decision-no-failover-for-limit",
    "decision-failovers-manual",
    "decision-failovers-slow",
    "decision-clients-slow",
    "decision-avoids-losses",
    "decision-loses-data",
    "decision-close-call",
    "decision-cheaper-undecided",
    "decision-needs-change",
    "decision-needs-servers",
    "decision-needs-larger",
    "decision-unsafe",
];

pub(super) fn verdict(decision: &Decision, wording: Wording) -> Verdict {
    if decision.interrupted {
        return Verdict::open(vec![message("compare-partial")]);
    }
    if decision
        .cases
        .iter()
        .all(|case| case.decision.designs.len() < 2)
    {
        return Verdict::open(vec![message("decision-only-conditions")]);
    }
    let mut standing = Standing::Clear;
    let mut all = Vec::new();
    for case in &decision.cases {
        let own = verdict::of(&case.decision, wording);
        if own.standing != Standing::Clear {
            standing = Standing::Open;
        }
        let mut text = own.into_sentences();
        let first = text.remove(0);
        text.retain(|sentence| KEPT.iter().any(|code| sentence.is(code)));
        text.insert(0, first);
        let sentence = message("decision-case").value("conditions", title(case, wording));
        all.push(sentence.value("verdict", sentences(&text, wording)));
    }
    Verdict {
        standing,
        ..Verdict::open(all)
    }
}

pub(super) fn title(case: &DecisionCase, wording: Wording) -> Vec<Diagnostic> {
    let described = |(path, value): &(String, String)| {
        inputs::described(path, std::slice::from_ref(value), wording.language())
    };
    case.conditions.iter().map(described).collect()
}
