//! Cause attribution: names the root causes of downtime and the mechanisms that prolong it, and
//! computes their shares. `engine::causes` defines both.
//!
//! See docs/contributing/algorithms.md#cause-attribution.

use crate::design::waits::TimerRule;
use crate::record::causes::{Causes, Named, RootName, UNKNOWN};
use quorate_core::automaton::Timer;
use quorate_core::scenario::Scenario;
use quorate_core::scenario::waits::WaitWords;
use quorate_engine::engine::causes::{CauseTimes, Kind, Manner, Mechanism, Root, Source, Sources};
use quorate_model::model::Model;
use quorate_model::protocol::OPERATOR_WAIT;
use std::collections::BTreeMap;
use std::sync::OnceLock;

/// If crashes of servers without a role cost this fraction of what crashes of the primary or active
/// server cost, the role is not reported.
const ANY_SERVER: f64 = 0.5;

/// Overlapping crashes count as a cause if they cost this many times what coincidence explains.
/// Coincidence then accounts for at most half.
const BEYOND_COINCIDENCE: f64 = 2.0;

/// The names behind the numbers of one model's root causes and mechanisms.
pub(crate) struct Names {
    sources: Vec<Source>,
    /// See [`Sources::coincidence_odds`].
    coincidence: Vec<f64>,
    /// The rule of each row of timers, and whether it waits for a repair or a person.
    rules: BTreeMap<Timer, (TimerRule, bool)>,
}

fn time_of(times: &CauseTimes, root: Root) -> f64 {
    let cells = times.0.iter().filter(|((other, _), _)| *other == root);
    cells.map(|(_, time)| time).sum()
}

impl Names {
    pub fn new<const W: usize>(
        model: &Model<W>,
        scenario: &Scenario,
        sources: &Sources<W>,
    ) -> Names {
        static WORDS: OnceLock<WaitWords> = OnceLock::new();
        let words =
            WORDS.get_or_init(|| WaitWords::built_in().expect("they are part of the program"));
        let registry = model.registry();
        let mut rules = BTreeMap::new();
        for &timer in sources.rows() {
            let rule = TimerRule::of(model, scenario, words, timer);
            let is_repair = registry.is_random(timer) || rule.timer == OPERATOR_WAIT;
            rules.insert(timer, (rule, is_repair));
        }
        Names {
            sources: sources.list().to_vec(),
            coincidence: sources.coincidence_odds(scenario),
            rules,
        }
    }

    /// Converts downtime by cause into named shares.
    pub fn causes(&self, times: &CauseTimes) -> Causes {
        let mut named = Named::new();
        self.add(times, &mut named);
        Causes::of(named)
    }

    /// Adds `times` to `named`, after merging the overlaps and roles that make no difference.
    fn add(&self, times: &CauseTimes, named: &mut Named) {
        let rule = |mechanism: &Mechanism| match mechanism {
            Mechanism::Timer(timer) => self.rules.get(timer),
            Mechanism::Unknown => None,
        };
        let mut merged = CauseTimes::default();
        for cells in times.0.chunk_by(|(a, _), (b, _)| a.0 == b.0) {
            // A failover takes as long whether or not some other server is down: failures overlap in
            // a way that matters only where the outages mostly wait for something to come back, or
            // outweigh those of all single failures.
            let balance = cells.iter().map(|((_, mechanism), time)| {
                if rule(mechanism).is_none_or(|(_, is_repair)| *is_repair) {
                    *time
                } else {
                    -*time
                }
            });
            let ((mut root, _), _) = cells[0];
            let [alone, overlapping] =
                [false, true].map(|overlaps| time_of(times, Root { overlaps, ..root }));
            let is_coincidence =
                overlapping < BEYOND_COINCIDENCE * self.coincidence[root.source as usize] * alone;
            let mostly_awaits_repair = balance.sum::<f64>() > 0.0;
            root.overlaps &= (mostly_awaits_repair || overlapping > alone) && !is_coincidence;
            for ((_, mechanism), time) in cells {
                merged.add((root, *mechanism), *time);
            }
        }
        for cells in merged.0.chunk_by(|(a, _), (b, _)| a.0.source == b.0.source) {
            let time_in = |manners: &[Manner]| -> f64 {
                let matching = cells
                    .iter()
                    .filter(|((root, _), _)| !root.overlaps && manners.contains(&root.manner));
                matching.map(|(_, time)| time).sum()
            };
            let roles = [Manner::Primary, Manner::Active];
            let is_any_server = time_in(&[Manner::Plain]) >= ANY_SERVER * time_in(&roles);
            for &((mut root, mechanism), time) in cells {
                if is_any_server && roles.contains(&root.manner) {
                    root.manner = Manner::Plain;
                }
                let rule = rule(&mechanism).map(|(rule, _)| rule.clone());
                let of_root = named.entry(self.root(root)).or_default();
                *of_root.entry(rule).or_default() += time;
            }
        }
    }

    /// The source with this index, as the cause of a whole incident.
    pub fn initiator(&self, source: u32) -> RootName {
        self.root(Root {
            source,
            manner: Manner::Plain,
            overlaps: false,
        })
    }

    pub fn root(&self, root: Root) -> RootName {
        let source = &self.sources[root.source as usize];
        let kind = match (source.kind, root.manner) {
            (Kind::Node, _) if root.overlaps => "overlapping_crashes",
            (Kind::Node, Manner::Primary) => "primary_crash",
            (Kind::Node, Manner::Active) => "active_crash",
            (Kind::Node, Manner::Return) => "server_return",
            (Kind::Node, _) => "server_crash",
            (Kind::Maintenance, Manner::BadRelease) => "bad_release",
            (Kind::Maintenance, _) => "maintenance",
            (Kind::Component, _) => "component",
            (Kind::Dependency, _) => "dependency",
            (Kind::Shock, _) => "shock",
            (Kind::Partition, _) => "partition",
            (Kind::Process, _) => "process_crash",
            (Kind::Gray, _) => "gray_failure",
            (Kind::Hang, _) => "process_hang",
            (Kind::HumanError, _) => "human_error",
            (Kind::Transition, _) => "transition",
            (Kind::Load, _) => "load",
            (Kind::Protocol, _) => "protocol_fault",
            (Kind::Start, _) => "start",
            (Kind::Unknown, _) => UNKNOWN,
        };
        // A role passes from node to node: it is one cause, whichever node had it.
        if source.is_single && kind != "server_crash" {
            (kind, String::new())
        } else {
            (kind, source.subject.clone())
        }
    }
}

/// The times of one service over replications, which may come from several models of a design.
#[derive(Default)]
pub(crate) struct CauseSum {
    /// Downtime from earlier models, kept by name because their indices differ.
    earlier: Named,
    pub times: CauseTimes,
    /// The times of the first replications, which also stand for those that were not traced.
    sample: CauseTimes,
    untraced_s: f64,
}

impl CauseSum {
    /// Adds a replication with this downtime; `times` is empty if it was not traced.
    pub fn add(&mut self, times: &CauseTimes, down_s: f64) {
        if times.0.is_empty() {
            self.untraced_s += down_s
        } else {
            self.times.add_all(times)
        }
    }

    /// From now on only unusual replications are traced.
    pub fn end_sample(&mut self) {
        self.sample = self.times.clone();
    }

    /// The traced times, and the rest of the downtime in the proportions of the sample.
    fn all_times(&self) -> CauseTimes {
        let sampled_s: f64 = self.sample.0.iter().map(|(_, time)| time).sum();
        let mut all = self.times.clone();
        for (key, time) in &self.sample.0 {
            all.add(*key, time * self.untraced_s / sampled_s);
        }
        all
    }

    /// Stores the times under the current model's `names`, before switching to another model.
    pub fn leave_model(&mut self, names: &Names) {
        names.add(&self.all_times(), &mut self.earlier);
        *self = CauseSum {
            earlier: std::mem::take(&mut self.earlier),
            ..CauseSum::default()
        };
    }

    /// The shares; unknown where there was downtime that was not traced.
    pub fn causes(&self, names: &Names, was_down: bool) -> Causes {
        let mut named = self.earlier.clone();
        names.add(&self.all_times(), &mut named);
        if was_down && named.is_empty() {
            Causes::unknown()
        } else {
            Causes::of(named)
        }
    }
}
