//! Splits a failover by the phase of each rule on its critical path (`phase` in `models/*/words.toml`).

use crate::automaton::Timer;
use crate::data::words::{self, Phase};
use crate::engine::loss::Recovery;
use crate::model::Model;
use crate::runner::failover_time::FailoverPhases;
use crate::runner::waits::Rule;
use crate::scenario::Scenario;
use crate::scenario::waits::WaitWords;
use std::collections::BTreeMap;

/// The mean length of each phase. `recoveries` must not be empty.
pub(super) fn mean<const W: usize>(
    recoveries: &[Recovery],
    model: &Model<W>,
    scenario: &Scenario,
) -> FailoverPhases {
    let mut by_timer: BTreeMap<Timer, f64> = BTreeMap::new();
    for wait in recoveries.iter().flat_map(|recovery| &recovery.waits) {
        *by_timer.entry(wait.timer).or_default() += wait.to.since(wait.from).seconds();
    }
    let words = WaitWords::built_in().expect("they are part of the program");
    let mut phases = FailoverPhases::default();
    for (timer, seconds) in by_timer {
        let rule = Rule::of(model, scenario, &words, timer);
        let phase = match words::wait(&rule.kind, &rule.timer).and_then(|wait| wait.phase) {
            Some(Phase::Detection) => &mut phases.detection,
            Some(Phase::Election) => &mut phases.election,
            Some(Phase::Fencing) => &mut phases.fencing,
            Some(Phase::Promotion) => &mut phases.promotion,
            Some(Phase::Redirection) => &mut phases.redirection,
            None => &mut phases.other,
        };
        *phase += seconds / recoveries.len() as f64;
    }
    phases
}
