//! Splits a failover by the phase of each rule on its critical path (`phase` in `models/*/words.toml`).

use crate::automaton::Timer;
use crate::data::words::{self, Phase};
use crate::engine::loss::Recovery;
use crate::model::Model;
use crate::runner::analysis::explain::waits::Rule;
use crate::scenario::Scenario;
use crate::scenario::waits::WaitWords;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The mean seconds of a failover in each phase. They add up to the mean failover time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FailoverPhases {
    /// Until the cluster treats the node as lost.
    pub detection: f64,
    /// Agreeing on the membership and on a successor.
    pub election: f64,
    /// Making sure that the lost node has stopped.
    pub fencing: f64,
    /// Promoting the successor, or starting the service on it.
    pub promotion: f64,
    /// Until clients, proxies and load balancers use it.
    pub redirection: f64,
    /// Waits that belong to none of these.
    pub other: f64,
}

impl FailoverPhases {
    /// The means over at least one recovery.
    pub(super) fn mean<const W: usize>(
        recoveries: &[Recovery],
        model: &Model<W>,
        scenario: &Scenario,
    ) -> FailoverPhases {
        let mut by_timer: BTreeMap<Timer, f64> = BTreeMap::new();
        for wait in recoveries.iter().flat_map(|one| &one.waits) {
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
}
